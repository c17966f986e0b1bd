//! `alertctl import` and the limits on input files.

use std::{fs, process::Stdio};

use alert_client::{json, pb};
use serde_json::json;
use tokio::io::AsyncWriteExt;

use super::{Desk, Ran};

const PERSONS: &str = "Reference;Surname;Date of birth\nR/1;Ashgrove;03/02/1981\nR/2;Marsh;23/11/87\n";

fn person(reference: &str, version: u64, surname: &str) -> String {
    let identity = json!({ "names": [{ "parts": [{ "kind": "surname", "text": surname }] }] });
    let source = json!({ "system": "UK", "reference": reference, "sourceVersion": version });
    json!({ "core": { "source": source }, "identities": { "identities": [identity] } }).to_string()
}

impl Desk {
    async fn import(&self, text: &str, options: &[&str]) -> Ran {
        self.write("in", text);
        self.run(&[&["import", "in", "-o", "json"], options].concat()).await
    }

    fn rejects(&self) -> String {
        fs::read_to_string(self.path("in.rejected.ndjson")).unwrap()
    }

    fn stored(&self) -> Vec<pb::Alert> {
        self.cluster.state().alerts.values().filter_map(|record| record.alert.clone()).collect()
    }

    fn surnames(&self) -> Vec<String> {
        let surname = |alert: pb::Alert| alert.identities.unwrap().identities[0].names[0].parts[0].text.clone();
        self.stored().into_iter().map(surname).collect()
    }
}

impl Ran {
    #[track_caller]
    fn expect(&self, code: i32, messages: &[&str]) -> &Self {
        assert_eq!(self.code, code, "{}", self.talk);
        for message in messages {
            assert!(self.talk.contains(message), "expected {message:?} in {}", self.talk);
        }
        self
    }
}

#[tokio::test]
async fn errors_and_warnings_are_printed_with_their_lines_and_a_check_stores_nothing() {
    let desk = Desk::new().await;
    let file = [&person("1", 0, "Ash"), "", &person("2", 0, "???"), r#"{"id":"","id":""}"#, "{}"].join("\n");
    let messages = [
        "warning: line 3: identities: the name contains no letter (UNUSUAL)",
        "rejected: line 4: id: key 'id' appears twice",
        "rejected: line 5: core",
    ];
    let checked = desk.import(&file, &["--check"]).await.expect(5, &messages).json();
    assert_eq!([&checked["valid"], &checked["rejected"], &checked["warnings"]], [2, 2, 1]);
    assert!(desk.stored().is_empty() && !desk.path("in.rejected.ndjson").exists());
    let imported = desk.import(&file, &[]).await.expect(5, &messages).json();
    assert_eq!([&imported["created"], &imported["rejected"], &imported["warnings"]], [2, 2, 1]);
    assert!(desk.rejects().contains(r#""alert":{"id":"","id":""}"#), "both keys are kept: {}", desk.rejects());
}

#[tokio::test]
async fn a_frequent_warning_does_not_hide_a_rare_one() {
    let desk = Desk::new().await;
    let mut lines: Vec<_> = (0..30).map(|number| person(&number.to_string(), 0, "???")).collect();
    lines.push(person("30", 0, "Zo\u{fffd}"));
    desk.import(&lines.join("\n"), &[])
        .await
        .expect(0, &["warning: line 31: contains U+FFFD", "20 more errors and warnings"]);
    assert_eq!(desk.import(&lines.join("\n"), &["--check"]).await.talk.matches("warning: line").count(), 31);
}

#[tokio::test]
async fn a_repeated_reference_never_replaces_an_earlier_record_silently() {
    let desk = Desk::new().await;
    let file = [person("1", 0, "Ash"), person("1", 0, "Elm"), person("1", 0, "Ash")].join("\n");
    let messages = ["rejected: line 2: core.source.reference: has the same reference as line 1", "is a copy of line 1"];
    desk.import(&file, &[]).await.expect(5, &messages);
    assert_eq!(desk.surnames(), ["Ash"]);
    let rejects = desk.rejects();
    desk.import(&rejects, &[]).await.expect(5, &["still has the reference of an earlier record"]);
    desk.import(&rejects.replace(r#""reference":"1""#, r#""reference":"2""#), &[]).await.expect(0, &[]);
    assert_eq!(desk.surnames(), ["Ash", "Elm"]);
    desk.import(&file, &["--last-wins"]).await.expect(0, &["warning: line 2", "as line 1, and replaces it"]);

    let versions = [(1, "A"), (3, "B"), (2, "C"), (3, "D")].map(|(version, name)| person("3", version, name));
    let rising = desk.import(&versions[..2].join("\n"), &[]).await.expect(0, &[]).json();
    assert_eq!([&rising["created"], &rising["updated"], &rising["warnings"]], [1, 1, 0]);
    let messages =
        ["warning: line 3: core.source.reference: has the same reference as line 2 and a lower", "rejected: line 4"];
    desk.import(&versions.join("\n"), &["--last-wins"]).await.expect(5, &messages);

    // The fake node ignores owners, so to it a code and its label are one authority.
    let owned = |authority: &str| {
        person("4", 0, authority).replace("\"source\"", &format!(r#""owner":{{"authority":"{authority}"}},"source""#))
    };
    desk.import(&(owned("nca") + &owned("National Crime Agency")), &[])
        .await
        .expect(0, &["line 1, record 2", "same owner and reference as line 1"]);
}

#[tokio::test]
async fn every_spelling_of_an_owner_and_source_is_one_key() {
    let desk = Desk::new().await;
    let file = "Reference,Surname,Owner country,Authority,Source\n\
                1,Ash,,,\n1,Elm,GB,NCA,uk\n1,Oak,UK,N.C.A.,U.K.\n1,Yew,United Kingdom,,\n1,Fir,Great Britain,,\n";
    let imported = desk.import(file, &["--set", "Category=locate"]).await.expect(5, &[]).json();
    assert_eq!(imported["reasons"], json!({ "REPEATED_REFERENCE": 4 }));
    assert_eq!(desk.surnames(), ["Ash"]);
}

#[tokio::test]
async fn a_rejected_record_counts_for_repeated_references() {
    let table = |one: &str, other: &str| format!("Reference,Category,Surname,DOB\n1,locate,{one}\n1,locate,{other}\n");
    let misspelt = |surname| person("1", 0, surname).replace("\"names\"", "\"nmaes\"");
    for (file, wrong, right) in [
        (table("Ash,23/11/87", "Elm,1990"), "/87", "/1987"),
        (table("Ash,1990", "Elm,23/11/87"), "/87", "/1987"),
        (table("Ash,23/11/87", "Elm,24/11/87"), "/87", "/1987"),
        (misspelt("Ash") + "\n" + &person("1", 0, "Elm"), "nmaes", "names"),
        (person("1", 0, "Ash") + "\n" + &misspelt("Elm"), "nmaes", "names"),
    ] {
        let desk = Desk::new().await;
        desk.import(&file, &[]).await.expect(5, &["has the same reference as line"]);
        // The mark of a repeat also survives an import of the uncorrected rejects.
        desk.import(&desk.rejects(), &[]).await.expect(5, &[]);
        desk.import(&desk.rejects().replace(wrong, right), &[]).await.expect(5, &["still has the reference"]);
        assert_eq!(desk.surnames(), ["Ash"], "{file}");
    }
}

#[tokio::test]
async fn a_corrected_row_keeps_every_set_value() {
    let desk = Desk::new().await;
    let defaults =
        ["Category=locate", "Handling=restricted", "Action=caution", "Source=PNC", "Owner country=GB", "Make=ford"];
    let options: Vec<_> = defaults.into_iter().flat_map(|default| ["--set", default]).collect();
    desk.import("Reference,Surname,DOB\n1,,1990\n", &options).await.expect(5, &["the row has no name"]);
    desk.import(&desk.rejects(), &[]).await.expect(5, &["the row has no name"]);
    let corrected = desk.rejects().replace(r#""row":{"#, r#""row":{"Surname":"Ash","#);
    let imported = desk.import(&corrected, &["--set", "Urgency=immediate"]).await.expect(0, &[]).json();
    assert_eq!(imported["warnings"], 0);
    let alert = desk.stored().remove(0);
    let core = alert.core.unwrap();
    assert_eq!(core.handling, [pb::Code::new("handling", "restricted")]);
    assert_eq!((&*core.source.unwrap().system, &*core.urgency.unwrap().value), ("PNC", "immediate"));
    assert_eq!((&*alert.action.unwrap().action.unwrap().value, alert.objects), ("caution", None));
}

#[tokio::test]
async fn set_is_an_error_for_an_alert_in_json() {
    let desk = Desk::new().await;
    let alert = person("1", 0, "Ash");
    for file in [format!(r#"{{"line":1,"alert":{alert}}}"#), alert] {
        desk.import(&file, &["--set", "Handling=restricted"])
            .await
            .expect(2, &["--set cannot change an alert in JSON"]);
    }
    assert_eq!(desk.stored(), []);
}

#[tokio::test]
async fn only_invalid_records_stop_an_import_early() {
    let desk = Desk::new().await;
    for (code, created) in [
        ("INVALID", 1),
        ("DUPLICATE_SOURCE", 1),
        ("VERSION_CONFLICT", 1),
        ("WRONG_STATE", 1),
        ("NOT_OWNER", 1),
        ("UNKNOWN_CODE", 0),
    ] {
        desk.cluster.state().import_refusals = (0..120).map(|number| (number.to_string(), code)).collect();
        let refused: String = (0..120).map(|number| person(&number.to_string(), 0, "Ash") + "\n").collect();
        let imported = desk.import(&(refused + &person(code, 0, "Elm")), &[]).await.expect(5, &[]).json();
        assert_eq!(imported["created"], created, "{code}");
    }
}

#[tokio::test]
async fn a_corrected_rejects_file_is_imported() {
    let desk = Desk::new().await;
    desk.import(PERSONS, &["--set", "category=locate"]).await.expect(5, &["rejected: line 3: Date of birth"]);
    desk.import(&desk.rejects().replace("23/11/87", "23/11/1987"), &[]).await.expect(0, &[]);
    let corrected = &desk.stored()[1];
    let core = corrected.core.clone().unwrap();
    assert_eq!(core.category, Some(pb::Code::new("category", "locate")));
    assert_eq!(core.owner.unwrap().authority, Some(pb::Code::new("authority", "nca")));
    let born = &corrected.identities.as_ref().unwrap().identities[0].birth_dates;
    assert_eq!(*born, [pb::PartialDate::ymd(1987, 11, 23).into()]);

    let latin1: Vec<u8> = person("3", 0, "Zoë").chars().map(|letter| letter as u8).collect();
    fs::write(desk.path("in"), latin1).unwrap();
    desk.run(&["import", "in"]).await.expect(5, &["in: line 1 is not UTF-8", "--encoding"]);
    desk.run(&["import", "in", "--encoding", "windows-1252"]).await.expect(0, &[]);

    // As release 0.1.0 wrote it: keys in alphabetical order.
    let as_alert = format!(r#"{{"alert":{},"faults":[{{"code":"REQUIRED"}}],"line":7}}"#, person("4", 0, "Elm"));
    let as_text = json!({ "faults": [], "line": 9, "text": person("5", 0, "Oak") });
    desk.import(&format!("{as_alert}\n{as_text:#}"), &[]).await.expect(0, &[]);
    assert_eq!(desk.surnames(), ["Ashgrove", "Marsh", "Zoë", "Elm", "Oak"]);
    let exported_record = format!(r#"{{"alert":{},"info":{{}}}}"#, person("6", 0, "Yew"));
    desk.import(&exported_record, &[]).await.expect(5, &["unknown field 'alert'"]);
}

#[tokio::test]
async fn a_file_that_is_wrong_throughout_stops_early() {
    let desk = Desk::new().await;
    for wrong in ["{\"name\":\"Ash\"}\n", "{}\n"] {
        let file = wrong.repeat(150) + &person("1", 0, "Ash");
        let stopped = desk.import(&file, &[]).await.expect(5, &["first 100 records were all rejected"]).json();
        assert_eq!([&stopped["rejected"], &stopped["created"]], [100, 0]);
        assert_eq!(desk.import(&file, &["--keep-going"]).await.expect(5, &[]).json()["rejected"], 150);
        let one_good = format!("{}{}\n{}", wrong.repeat(99), person("1", 0, "Ash"), wrong.repeat(200));
        assert_eq!(desk.import(&one_good, &[]).await.expect(5, &[]).json()["rejected"], 299);
    }
}

#[tokio::test]
async fn an_unusable_file_gets_one_line_and_an_empty_one_a_warning() {
    let desk = Desk::new().await;
    for (file, cause) in
        [("%PDF-1.7\n", "PDF"), ("Ref,Surname,Category,Hat\n1,Ash,locate,\n2,Elm,locate,red\n", "'Hat'")]
    {
        let ran = desk.run(&["import", &desk.write("in", file)]).await;
        ran.expect(5, &[cause]);
        assert_eq!((ran.talk.lines().count(), ran.data.as_str()), (1, ""), "{}", ran.talk);
    }
    for empty in ["", "[]", "Reference,Surname\n"] {
        desk.import(empty, &[]).await.expect(0, &["warning: in: the file is empty"]);
    }
    assert_eq!(desk.stored(), []);
}

#[tokio::test]
async fn a_table_is_read_from_standard_input() {
    let desk = Desk::new().await;
    let mut command = desk.command(&["import", "-", "--encoding", "utf-16le", "--set", "Category=locate"]);
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let utf16: Vec<u8> = PERSONS.replace("/87", "/1987").encode_utf16().flat_map(u16::to_le_bytes).collect();
    child.stdin.take().unwrap().write_all(&utf16).await.unwrap();
    Ran::new(&child.wait_with_output().await.unwrap(), &desk).expect(0, &[]);
    assert_eq!(desk.surnames(), ["Ashgrove", "Marsh"]);
}

#[tokio::test]
async fn every_command_that_reads_text_names_and_takes_the_encoding() {
    let desk = Desk::new().await;
    let utf16: Vec<u8> = person("1", 0, "Zoë").encode_utf16().flat_map(u16::to_le_bytes).collect();
    fs::write(desk.path("in"), utf16).unwrap();
    for command in ["put", "import", "screen", "duplicates", "agreement put", "rules put", "exchange put"] {
        let arguments: Vec<_> = command.split(' ').chain(["in"]).collect();
        let refused = desk.run(&arguments).await;
        let said = refused.data + &refused.talk;
        assert!(refused.code != 0 && said.contains("line 1 has a NUL character"), "{command}: {said}");
    }
    assert_eq!(desk.stored(), []);
    desk.run(&["put", "in", "--encoding", "utf-16le"]).await.expect(0, &[]);
    assert_eq!(desk.surnames(), ["Zoë"]);
}

#[tokio::test]
async fn every_command_refuses_an_oversized_file() {
    let desk = Desk::new().await;
    desk.write("large", &" ".repeat(17 << 20));
    let texts = ["put", "duplicates", "agreement put", "rules put"].map(|command| (command, "large"));
    let others = ["attachment put an-alert", "audit verify"].map(|command| (command, "/dev/zero"));
    for (command, file) in texts.into_iter().chain(others) {
        let arguments: Vec<_> = command.split(' ').chain([file]).collect();
        desk.run(&arguments).await.expect(2, &[&format!("{file}: the file is larger than the limit")]);
    }
    desk.run(&["--config", "/dev/zero", "status"]).await.expect(2, &["found a device"]);
    let entries = json::to_string(&pb::Alert {
        identities: Some(pb::IdentitySection { identities: vec![Default::default(); 40_000], ..Default::default() }),
        ..Default::default()
    });
    desk.import(&entries, &[]).await.expect(5, &["too many list entries", "TOO_LARGE"]);
    desk.run(&["put", "in"]).await.expect(2, &["too many list entries"]);
}
