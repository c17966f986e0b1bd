//! `alertctl sync`, `sources`, `screen`, `certify` and `withdraw` against a real node.

use std::{
    fs,
    time::{Duration, SystemTime},
};

use alert_client::json;
use alert_harness::process::{LocalCluster, wait_until};
use alert_proto::v1 as pb;
use alert_synth::plain;
use serde_json::{Value, json};

use crate::{
    desk::{Desk, Ran},
    stage::LIMIT,
};

fn sample(name: &str) -> String {
    format!("{}/../../client/formats/tests/samples/{name}", env!("CARGO_MANIFEST_DIR"))
}

async fn cluster() -> LocalCluster {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let desk = Desk::new(&cluster);
    let is_enabled = async || Ok((bureau(&desk, &["sources"]).json()["isEnabled"] == true).then_some(()));
    wait_until("source records are enabled", LIMIT, is_enabled).await.unwrap();
    cluster
}

fn bureau(desk: &Desk, arguments: &[&str]) -> Ran {
    desk.run("bureau", &[arguments, &["--purpose", "alert-management", "-o", "json"]].concat())
}

fn officer(desk: &Desk, arguments: &[&str]) -> Ran {
    desk.run("search", &[arguments, &["--purpose", "border-control", "--read-level", "linearizable"]].concat())
}

/// Asserts the exit code, and every count that is not zero. A dry run must predict both.
#[track_caller]
fn sync(desk: &Desk, source: &str, arguments: &[&str], code: i32, counts: Value) {
    if !arguments.contains(&"--dry-run") {
        sync(desk, source, &[arguments, &["--dry-run"]].concat(), code, counts.clone());
    }
    let ran = bureau(desk, &[&["sync", "--source", source], arguments].concat());
    let names = ["added", "revived", "updated", "renewed", "cancelled", "kept", "unchanged", "rejected"];
    let mut report = ran.json().as_object().unwrap().clone();
    report.retain(|name, count| names.contains(&name.as_str()) && *count != 0);
    assert_eq!((ran.code, Value::from(report)), (code, counts), "{ran:?}");
}

/// A FollowTheMoney person whose passport number is its id.
fn entity(id: &str, referents: &[&str], last_seen: &str) -> String {
    let properties = json!({ "name": ["Odmar Voskrellin"], "passportNumber": [id] });
    json!({ "id": id, "schema": "Person", "properties": properties, "referents": referents, "last_seen": last_seen })
        .to_string()
        + "\n"
}

/// The best candidate for a number, or null.
fn found(desk: &Desk, number: &str) -> Value {
    officer(desk, &["search", "number", number, "-o", "json"]).json()["sources"][0]["candidates"][0].clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_source_follows_its_list_and_loses_nothing_to_a_bad_file() {
    let cluster = cluster().await;
    let (desk, uk) = (&Desk::new(&cluster), "UK-SANCTIONS");
    let [day1, day2, day3, cut] =
        ["day1", "day2", "day3", "cut-off"].map(|it| sample(&format!("uk-sanctions/{it}.xml")));
    sync(desk, uk, &[&day1, "--dry-run"], 0, json!({ "added": 4 }));
    assert_eq!(found(desk, "ZX0000417"), Value::Null);
    sync(desk, uk, &[&day1], 0, json!({ "added": 4 }));
    sync(desk, uk, &[&day1], 0, json!({ "unchanged": 4 }));
    let banned = found(desk, "ZX0000417");
    assert_eq!((&banned["action"]["value"], &banned["version"]), (&json!("refuse-entry"), &json!("1")));
    assert_eq!(found(desk, "000471")["action"]["value"], "report-presence");

    sync(desk, uk, &[&day2], 0, json!({ "added": 1, "updated": 1, "cancelled": 1, "unchanged": 2 }));
    assert_eq!(found(desk, "000471"), Value::Null);
    for (file, cause) in [(&day1, "is older than"), (&cut, "truncated"), (&sample("interpol/refusal.html"), "HTML")] {
        desk.refused("bureau", &["sync", "--source", uk, file, "--purpose", "alert-management"], 5, cause);
    }
    sync(desk, uk, &[&day3], 0, json!({ "revived": 1, "unchanged": 4 }));
    assert_eq!(found(desk, "000471")["source"]["reference"], "ZZZ9002");

    let text = fs::read_to_string(&day3).unwrap();
    let nameless = desk.file("nameless.xml", text.replace("<Name6>Thawzelin</Name6>", ""));
    sync(desk, uk, &[&nameless], 5, json!({ "rejected": 1, "unchanged": 4 }));
    let short =
        desk.file("short.xml", text.split_inclusive("</Designation>").next().unwrap().to_owned() + "</Designations>");
    sync(desk, uk, &[&short], 5, json!({ "kept": 4, "unchanged": 1 }));
    sync(desk, uk, &[&short, "--partial", "--yes"], 5, json!({ "kept": 4, "unchanged": 1 }));
    sync(desk, uk, &[&short, "--yes"], 0, json!({ "cancelled": 4, "unchanged": 1 }));

    assert_eq!(bureau(desk, &["sources", "set", uk, "--max-age", "1ms"]).code, 0);
    let stale = officer(desk, &["search", "number", "ZX9999999"]).shows(&["NOT FULLY SEARCHED because UK-SANCTIONS"]);
    assert_eq!((stale.code, officer(desk, &["sources"]).shows(&["STALE", "2026-08-06"]).code), (5, 5));
    sync(desk, uk, &[&short, "--max-age", "2d"], 0, json!({ "unchanged": 1 }));
    assert_eq!(officer(desk, &["search", "number", "ZX9999999"]).code, 0);
    sync(desk, uk, &[&short, "--partial", "--max-age", "1ms"], 5, json!({ "unchanged": 1 }));
    assert_eq!(officer(desk, &["sources"]).code, 5, "an incomplete sync still sets the maximum age");
}

/// The rules know none of these source names, as in a cluster that an older release founded.
#[tokio::test(flavor = "multi_thread")]
async fn every_format_is_stored_under_any_source_name() {
    let cluster = cluster().await;
    let desk = &Desk::new(&cluster);
    for (source, file, code, count) in [
        ("A", "uk-sanctions/day3.xml", 0, 5),
        ("B", "uk-sanctions/day1.csv", 0, 4),
        ("C", "un-consolidated/list.xml", 0, 3),
        ("D", "interpol/red-list-cut.json", 5, 3),
        ("E", "interpol/yellow-detail.json", 0, 1),
        ("F", "interpol/un-person-detail.json", 0, 1),
        ("G", "ftm/entities.ftm.json", 0, 2),
    ] {
        sync(desk, source, &[&sample(file)], code, json!({ "added": count }));
        sync(desk, source, &[&sample(file)], code, json!({ "unchanged": count }));
    }
    officer(desk, &["search", "number", "QB2000005"]).shows(&["NOT FULLY SEARCHED", "D is unavailable"]);
    assert_eq!(bureau(desk, &["sources", "forget", "D", "--yes"]).code, 0);
    // A source with only partial loads has a record too, so that it goes stale.
    bureau(desk, &["sync", "--source", "D", &sample("interpol/red-list-cut.json"), "--partial"]);
    let sources = bureau(desk, &["sources"]).json()["sources"].take();
    let record = sources.as_array().unwrap().iter().find(|it| it["source"] == "D").unwrap();
    assert_eq!((&record["maxAge"], &record["syncedAt"]), (&json!("604800s"), &Value::Null));
    let before = found(desk, "ZX0000552");
    sync(desk, "G", &[&sample("ftm/entities.delta.json")], 0, json!({ "updated": 2 }));
    let after = found(desk, "ZX0000552");
    assert_eq!((&after["alertId"], &after["source"]["reference"]), (&before["alertId"], &json!("NK-inventedMerged")));
    let line = json!({ "op": "ADD", "entity": { "id": "d2", "schema": "Passport",
        "properties": { "holder": ["NK-inventedMerged"], "number": ["ZX0000999"] } } });
    sync(desk, "G", &[&desk.file("delta", line.to_string()), "--list-date", "2026-08-05"], 0, json!({ "updated": 1 }));
    assert!(["ZX0000552", "ZX0000999"].iter().all(|number| found(desk, number)["alertId"] == before["alertId"]));

    let cars = |rows: &str| desk.file("cars.csv", format!("Reference,Registration,Country of registration\n{rows}"));
    let set = ["--set=Owner country=GB", "--set=Category=object-seizure"];
    sync(desk, "H", &[&cars("1,AB12CDE,GB\n2,XY34ZZZ,Narnia\n"), set[0], set[1]], 0, json!({ "added": 2 }));
    sync(desk, "H", &[&cars("2,XY34ZZZ,Narnia\n"), set[0], set[1]], 0, json!({ "cancelled": 1, "unchanged": 1 }));
    sync(desk, "H", &[&cars("1,AB12CDE,GB\n2,XY34ZZZ,FR\n"), set[0], set[1]], 0, json!({ "revived": 1, "updated": 1 }));
    let book = sample("tables/two-sheets.xlsx");
    sync(desk, "J", &[&book, set[0], set[1]], 0, json!({ "added": 2 }));
    sync(desk, "J", &[&book, set[0], set[1], "--sheet=North", "--yes"], 5, json!({ "kept": 1, "unchanged": 1 }));

    // A bad country costs that field. A bad handling code costs the alert, which must not be shown more widely.
    let mut alerts = [1, 2].map(|number| plain::person(number, format!("R{number}")));
    alerts[0].identities.as_mut().unwrap().identities[0].nationalities = vec![pb::Party::new("914")];
    alerts[1].core.as_mut().unwrap().handling = vec![pb::Code::new("handling", "misspelt")];
    let file = desk.file("alerts", alerts.map(|alert| json::to_string(&alert)).join("\n"));
    sync(desk, "I", &[&file], 5, json!({ "added": 1, "rejected": 1 }));
    bureau(desk, &["get", found(desk, &plain::passport(1))["alertId"].as_str().unwrap()]).shows(&["unknown-country"]);
    assert_eq!(found(desk, &plain::passport(2)), Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_entry_that_returns_after_a_merge_gets_its_own_alert() {
    let cluster = cluster().await;
    let desk = &Desk::new(&cluster);
    let (old, merged, day) = ("ZX0000101", "ZX0000202", "2026-08-04");
    sync(desk, "A", &[&desk.file("1", entity(old, &[], day))], 0, json!({ "added": 1 }));
    sync(desk, "A", &[&desk.file("2", entity(merged, &[old], day))], 0, json!({ "updated": 1 }));
    let both = desk.file("3", entity(old, &[], day) + &entity(merged, &[], day));
    sync(desk, "A", &[&both], 0, json!({ "revived": 1, "unchanged": 1 }));
    for reference in [old, merged] {
        assert_eq!(found(desk, reference)["source"]["reference"], reference);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_expired_alert_is_revived_only_on_request() {
    let cluster = cluster().await;
    let desk = &Desk::new(&cluster);
    let file = |expiry: Option<SystemTime>| {
        let mut alert = plain::person(1, "R1".to_owned());
        alert.core.as_mut().unwrap().requested_expiry = expiry.map(Into::into);
        desk.file("alerts", json::to_string(&alert))
    };
    let counts_one = |change: &str, arguments: &[&str]| {
        (bureau(desk, &[&["sync", "--source", "A"], arguments].concat()).json()[change] == 1).then_some(())
    };
    let is_added = async || Ok(counts_one("added", &[&file(Some(SystemTime::now() + Duration::from_secs(3)))]));
    wait_until("a short-lived alert is added", LIMIT, is_added).await.unwrap();
    let lasting = file(None);
    wait_until("it has expired", LIMIT, async || Ok(counts_one("rejected", &[&lasting, "--dry-run"]))).await.unwrap();
    sync(desk, "A", &[&lasting], 5, json!({ "rejected": 1 }));
    assert_eq!(found(desk, &plain::passport(1)), Value::Null);
    sync(desk, "A", &[&lasting, "--revive-expired"], 0, json!({ "revived": 1 }));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_earlier_export_of_the_day_or_an_undated_delta_removes_nothing() {
    let cluster = cluster().await;
    let desk = &Desk::new(&cluster);
    let evening = ["ZX0000101", "ZX0000202"].map(|id| entity(id, &[], "2026-08-04T18:00:00")).concat();
    sync(desk, "A", &[&desk.file("evening", evening)], 0, json!({ "added": 2 }));
    let morning = desk.file("morning", entity("ZX0000101", &[], "2026-08-04T06:00:00"));
    desk.refused("bureau", &["sync", "--source", "A", &morning, "--purpose", "alert-management"], 5, "is older than");
    let delta = desk.file("delta", json!({ "op": "DEL", "entity": { "id": "ZX0000202" } }).to_string());
    sync(desk, "A", &[&delta], 5, json!({ "kept": 1 }));
    sync(desk, "A", &[&delta, "--list-date", "2026-08-05"], 0, json!({ "cancelled": 1 }));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_flight_is_screened_and_a_certificate_changes_the_action() {
    let cluster = cluster().await;
    let desk = &Desk::new(&cluster);
    let notices = sample("interpol/red-details.ndjson");
    sync(desk, "INTERPOL-RED", &[&notices], 0, json!({ "added": 3 }));
    let screen = |files: &[&str], format| {
        let files = Vec::from_iter(files.iter().map(|file| sample(file)));
        officer(desk, &[&["screen", "-o", format][..], &Vec::from_iter(files.iter().map(String::as_str))].concat())
    };
    let parts = ["paxlst/parts/part3.edi", "paxlst/parts/part1.edi", "paxlst/parts/part2.edi"];
    let first = || screen(&parts, "json").json()["travellers"][0].clone();
    let whole = screen(&parts, "json");
    assert_eq!((whole.code, &whole.json()["travellers"][3]["verdict"]), (0, &json!("NO_HIT")), "{whole:?}");
    assert_eq!((&first()["surname"], &first()["verdict"]), (&json!("VOSKRELLIN"), &json!("CANDIDATES")));
    for format in ["table", "json", "csv"] {
        assert_eq!(screen(&parts[..2], format).shows(&["part 2 is missing", "VOSKRELLIN"]).code, 5);
    }
    assert_eq!(screen(&["gar/report.xlsx"], "table").shows(&["CANDIDATES: 3 travellers"]).code, 0);
    let zone = "P<SWEVOSKRELLIN<<ODMAR<TEVIL<<<<<<<<<<<<<<<<\nZX00005520SWE8103090M3103080<<<<<<<<<<<<<<00";
    officer(desk, &["screen", &desk.file("zone", zone)]).shows(&["INTERPOL-RED 2099/90001"]);

    let action = || first()["candidates"][0]["action"]["value"].clone();
    let id = first()["candidates"][0]["alertId"].as_str().unwrap().to_owned();
    assert_eq!(action(), "locate-and-report");
    assert_eq!(bureau(desk, &["certify", &id, "--legal-basis", "Extradition Act 2003 s.74A"]).code, 0);
    assert_eq!(action(), "arrest-provisional");
    let changed = desk.file("changed", fs::read_to_string(&notices).unwrap().replace("Scar on", "Scars on"));
    sync(desk, "INTERPOL-RED", &[&changed], 0, json!({ "updated": 1, "unchanged": 2 }));
    assert_eq!(action(), "arrest-provisional", "a sync keeps the certificate");
    assert_eq!([(); 2].map(|()| bureau(desk, &["withdraw", &id]).code), [0, 1]);
    assert_eq!(action(), "locate-and-report");
}

#[tokio::test(flavor = "multi_thread")]
async fn other_names_vehicles_and_ships_are_screened_and_companies_are_not() {
    let cluster = cluster().await;
    let desk = &Desk::new(&cluster);
    let entities = [
        ("Person", json!({ "name": ["Marisol Quenneby"], "birthDate": ["1987-11-23"], "notes": ["Passport Q604417"] })),
        ("Vehicle", json!({ "registrationNumber": ["ZZ19 QXV"] })),
        ("Vessel", json!({ "name": ["Morvane Star"], "previousName": ["Keldra Bay"] })),
        ("Company", json!({ "name": ["Al Brennoc Trust"] })),
    ];
    let lines =
        entities.map(|(id, properties)| json!({ "id": id, "schema": id, "properties": properties }).to_string());
    sync(desk, "OPENSANCTIONS", &[&desk.file("list", lines.join("\n"))], 0, json!({ "added": 4 }));
    let list = desk.file(
        "ferry.csv",
        "Vessel,Keldra Bay\nSurname,Forenames,Maiden name,DOB,PPT,Registration\nBrown,Marisol,Quenneby,23/11/1987,,\n\
         Orlend,Maud,,,Q604417 (FRA),\nVantrey,Pim,,,,ZZ19 QXV\nBrennoc,Albert,,19/10/1958,,\n",
    );
    for format in ["table", "json", "csv"] {
        let shown = ["document", "Marisol Quenneby", "name and date"];
        assert_eq!(officer(desk, &["screen", &list, "-o", format]).shows(&shown).code, 0);
    }
    let ran = officer(desk, &["screen", &list, "-o", "json", "--column", "PPT=Passport number"]);
    let mut rows = ran.json()["travellers"].as_array().unwrap().clone();
    rows.sort_by_key(|row| row["number"].as_u64());
    let matches = Value::from_iter(rows.iter().map(|row| row["candidates"][0]["matchedOn"].clone()));
    assert_eq!((ran.code, matches), (0, json!(["registration", "name and date", "document", "registration", null])));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_doubtful_table_removes_no_alert_and_no_document() {
    let cluster = cluster().await;
    let (desk, source) = (&Desk::new(&cluster), "UK");
    let row = |number| format!("R{number},locate,Orlend,22/08/1951,61204750{number},GB,note {number}\n");
    let header = "Reference,Category,Surname,Date of birth,Passport number,Issuing country,Note\n";
    let text = header.to_owned() + &String::from_iter((1..=4).map(row));
    sync(desk, source, &[&desk.file("whole", &text)], 0, json!({ "added": 4 }));
    let quoted = desk.file("quoted", text.replace("note 1", "\"no").replace("note 2", "\"note 2\""));
    sync(desk, source, &[&quoted, "--yes"], 5, json!({ "updated": 1, "kept": 1, "unchanged": 2 }));
    let bare = desk.file("bare", text.replace("612047501,GB", ",").replace("612047502,GB", ","));
    desk.refused(
        "bureau",
        &["sync", "--source", source, &bare, "--purpose", "alert-management"],
        5,
        "2 of 4 documents",
    );
    assert_eq!(found(desk, "612047502")["source"]["reference"], "R2");
    let two = desk.file("two", text.replace("612047501", "612047501 / QC3777772 (FRA)"));
    sync(desk, source, &[&two], 0, json!({ "updated": 1, "unchanged": 3 }));
    assert_eq!(found(desk, "QC3777772")["source"]["reference"], "R1");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_descriptive_field_rejects_no_entry_and_a_dry_run_agrees() {
    let cluster = cluster().await;
    let desk = &Desk::new(&cluster);
    let layout = desk.file("layout", "key = ['Plate', 'Document number']\n[set]\nCategory = 'object-seizure'");
    let rows = "Plate,Vehicle type,Colour,Document number,Document type,Offence,Handling\nQX44 DDE,Saloon,Teal,,,twoc,\n\
                ,,,FX604417,Travel pass,,\n,,,FX604418,,,\nQX55 EEF,car,,,,,hush\n";
    let arguments = [&desk.file("list", rows), "--layout", &layout, "--dry-run"];
    for count in [4, 3] {
        assert_eq!(found(desk, "QX44DDE"), Value::Null);
        sync(desk, "UK", &arguments[..count], 5, json!({ "added": 3, "rejected": 1 }));
    }
    assert_eq!(
        ["QX44DDE", "FX604417", "FX604418", "QX55EEF"].map(|it| found(desk, it).is_object()),
        [true, true, true, false]
    );
    bureau(desk, &["get", found(desk, "QX44DDE")["alertId"].as_str().unwrap()]).shows(&["unreadable-field", "twoc"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn every_name_and_number_of_an_entity_is_found() {
    let cluster = cluster().await;
    let desk = &Desk::new(&cluster);
    let passport = json!({ "schema": "Passport", "properties": { "number": ["KD5509999"] } });
    let person = json!({
        "name": ["Ludmila Orsavik"], "lastName": ["Orsavik", "Trebenkova"], "innCode": ["990412077315"],
        "identification": [passport],
    });
    let entities = [
        ("Person", person),
        ("Vessel", json!({ "name": ["Morvane Star"], "callSign": ["ZQXV"], "mmsi": ["999123456"] })),
        ("Airplane", json!({ "name": ["N977QZ"], "serialNumber": ["70412"] })),
        ("Company", json!({ "name": ["Brennoc Trust"], "taxNumber": ["9904120001"] })),
    ];
    let lines =
        entities.map(|(id, properties)| json!({ "id": id, "schema": id, "properties": properties }).to_string());
    sync(desk, "OPENSANCTIONS", &[&desk.file("list", lines.join("\n"))], 0, json!({ "added": 4 }));
    for number in ["KD5509999", "990412077315", "ZQXV", "999123456", "N977QZ", "70412", "9904120001"] {
        assert!(found(desk, number).is_object(), "{number}");
    }
    officer(desk, &["search", "person", "Ludmila Trebenkova"]).shows(&["OPENSANCTIONS"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unreadable_entry_is_no_gap_for_those_who_may_not_see_it() {
    let cluster = cluster().await;
    let desk = &Desk::new(&cluster);
    for (source, handling, code) in [("HIDDEN", "counter-terrorism", 0), ("SHOWN", "domestic-only", 5)] {
        let row =
            format!("Reference,Category,Plate,Alert expiry,Handling\n1,object-seizure,QX55EEF,31/02/2090,{handling}\n");
        let core = json!({ "source": { "reference": "2" }, "purposes": 7, "handling": [{ "list": "handling", "value": handling }] });
        let files = [desk.file("rows", &row), desk.file("records", json!({ "core": core }).to_string())];
        sync(desk, source, &[&files[0], &files[1]], 5, json!({ "rejected": 2 }));
        assert_eq!(officer(desk, &["search", "number", "QX55EEF"]).code, code, "{source}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_unread_part_of_a_first_list_is_a_gap_for_all() {
    let cluster = cluster().await;
    let desk = &Desk::new(&cluster);
    let rows = desk.file("rows", "Reference,Category,Handling,Plate\n1,object-seizure,counter-terrorism,QX22BBC\n");
    sync(desk, "UK", &[&rows, &desk.file("empty", "[]")], 5, json!({ "added": 1 }));
    assert_eq!(officer(desk, &["search", "number", "QX55EEF"]).shows(&["because a list is"]).code, 5);
}

#[tokio::test(flavor = "multi_thread")]
async fn two_rows_on_one_line_remove_nothing_and_are_a_gap_for_all() {
    let cluster = cluster().await;
    let desk = &Desk::new(&cluster);
    let rows = |end: &str| {
        let rows = format!(
            "Reference,Category,Handling,Plate\n0,object-seizure,,QX11AAB\n\
             1,object-seizure,counter-terrorism,QX22BBC{end}2,object-seizure,,QX33CCD\n"
        );
        desk.file("rows", &rows)
    };
    sync(desk, "UK", &[&rows("\n")], 0, json!({ "added": 3 }));
    sync(desk, "UK", &[&rows("")], 5, json!({ "unchanged": 1, "rejected": 1, "kept": 1 }));
    assert_eq!(officer(desk, &["search", "number", "QX55EEF"]).code, 5);
}
