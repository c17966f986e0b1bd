//! No command of `alertctl` gives a negative result while the store has a gap.

use alert_client::json;
use alert_synth::plain;

use crate::{
    desk::Desk,
    probes::{until_metric, until_readyz},
    stage::{form_when_serving, three},
};

const HEAD: &str = "Reference,Category,Surname,Forenames,Date of birth,Contact phone\n";

#[track_caller]
fn assert_reads(desk: &Desk<'_>, gap: Option<&str>) {
    let alert = desk.file("alert.json", json::to_string(&plain::person(7, "REF-7".into())));
    let list = desk.file("list.csv", "surname,given,born\nHarrowgill,Edmer,1971-03-04\n");
    for (arguments, usual) in [
        (&["search", "number", "ZX9930417"][..], 0),
        (&["screen", &list], 0),
        (&["duplicates", &alert], 0),
        (&["get", "--reference", "REF-7"], 3),
        (&["list"], 0),
        (&["export"], 0),
        (&["copy", "copy.db", "--once"], 0),
    ] {
        let ran = desk.run("bureau", &[&["--read-level", "linearizable"], arguments].concat());
        assert_eq!(ran.code, gap.map_or(usual, |_| 5), "{ran:?}");
        assert!(gap.is_none_or(|gap| ran.data.contains(gap) || ran.talk.contains(gap)), "{ran:?}");
    }
    let copy = rusqlite::Connection::open(desk.path("copy.db")).unwrap();
    let state: String = copy.query_row("SELECT state FROM status", [], |row| row.get(0)).unwrap();
    assert_eq!(state, gap.map_or("current", |_| "stale"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_store_and_a_list_with_rejected_entries_clear_nobody() {
    let cluster = three().write().unwrap();
    for node in cluster.nodes() {
        // As a hand-written configuration has no options.
        std::fs::remove_file(node.config_path().with_extension("options")).unwrap();
        node.start().unwrap();
    }
    form_when_serving(&cluster).await;
    for node in cluster.nodes() {
        until_metric(&node, "alertstore_feature_version", |version| version >= 4.0).await;
        until_readyz(&node, 200, "[FAILED] load").await;
    }
    let desk = Desk::new(&cluster);
    assert_reads(&desk, Some("not been declared loaded"));
    desk.run("bureau", &["sources", "loaded", "--allow-empty", "--yes"]).shows(&["INITIAL-LOAD"]);
    assert_reads(&desk, None);

    // Most entries are rejected, so the sync is not a complete one.
    for (category, gap) in [("unheard-of", Some("could not be stored")), ("missing", None)] {
        let row = |number, category| format!("M/{number},{category},Quorvane,Ida,03/02/198{number},+44 20 7946 0100\n");
        let rows = [HEAD.into(), row(1, "missing"), row(2, category), row(3, category)].concat();
        let ran = desk
            .run("bureau", &["sync", "--source", "LIST", "--set", "Owner country=GB", &desk.file("entries.csv", rows)]);
        assert_eq!(ran.code, gap.map_or(0, |_| 5), "{ran:?}");
        assert_reads(&desk, gap);
        // The rejected entries are persons of another source.
        for unconcerned in
            ["export --source UK", "list --source UK", "list --class vehicle", "search vehicle --plate QX11AAB"]
        {
            let ran = desk.run("bureau", &Vec::from_iter(unconcerned.split(' ')));
            assert_eq!(ran.code, 0, "{ran:?}");
        }
    }
    let record = || desk.run("bureau", &["sources", "--output", "json"]).json()["sources"][1]["syncedAt"].clone();
    let synced_at = record();
    assert!(synced_at.is_string());
    let swallowed = format!("{HEAD}M/1,locate,Quorvane,\"Ida,03/02/1981,\nM/4,locate,Vexley,Bram\",09/05/1983,\n");
    desk.run(
        "bureau",
        &["sync", "--source", "LIST", "--set", "Owner country=GB", &desk.file("entries.csv", swallowed)],
    );
    assert_reads(&desk, Some("could not be stored"));
    assert_eq!(desk.run("search", &["sources", "--read-level", "linearizable"]).code, 5);
    assert_eq!(record(), synced_at);
}
