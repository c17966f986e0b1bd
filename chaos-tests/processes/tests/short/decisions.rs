//! `alertctl sync` keeps the bureau's decisions, and reports them without opening a gap.

use alert_process_tests::desk::Form;

use crate::{desk::Desk, probes::until_metric, stage::three};

const NAMES: [&str; 4] = ["Abernault", "Birchenall", "Drelincourt", "Elsworthy"];

fn rows(prefix: &str, names: &[&str]) -> String {
    let row = |(at, name)| format!("{prefix}/{at},GB,missing,+44 20 7946 0100,{name},Ines,196{at}-05-17\n");
    let head = "Reference,Owner country,Category,Contact phone,Surname,Forenames,Date of birth\n";
    head.to_owned() + &String::from_iter(names.iter().enumerate().map(row))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sync_revives_nothing_that_the_bureau_ended_and_cancels_nothing_that_it_wrote() {
    let cluster = three().start().await.unwrap();
    for node in cluster.nodes() {
        until_metric(&node, "alertstore_feature_version", |version| version >= 6.0).await;
    }
    let desk = Desk::new(&cluster);
    let done = |arguments: &[&str]| {
        desk.done(
            if arguments[0] == "search" { "search" } else { "bureau" },
            Form::Json,
            &[arguments, &["--read-level", "linearizable"]].concat(),
        )
        .json()
    };
    let sync = |prefix| {
        let list = desk.file("list.csv", rows(prefix, &NAMES));
        desk.run("bureau", &["sync", "--source", "LIST", "--yes", "-o", "json", &list])
    };
    let id_of = |reference| {
        done(&["get", "--source", "LIST", "--reference", reference])["record"]["info"]["id"]
            .as_str()
            .unwrap()
            .to_owned()
    };
    assert_eq!(sync("L").code, 0);
    done(&["cancel", &id_of("L/0"), "--reason", "revoked", "--yes"]);
    done(&["erase", &id_of("L/1"), "--ground", "Order 9", "--yes"]);
    done(&["import", "--set", "Source=LIST", &desk.file("own.csv", rows("OWN", &["Dunmorrow"]))]);

    // The second list renumbers every entry. Without a warrant, the cancelled one may be a new case.
    for (prefix, is_doubtful) in [("L", false), ("M", true), ("M", false)] {
        let ran = sync(prefix);
        assert_eq!(
            (ran.code, ran.talk.contains("M/0 is NOT stored")),
            (5 * i32::from(is_doubtful), is_doubtful),
            "{ran:?}"
        );
        let report = ran.json();
        assert_eq!([&report["heldBack"], &report["kept"], &report["rejected"]], [2, 1, 0], "{report}");
        let subjects = NAMES.into_iter().zip(0..).chain([("Dunmorrow", 0)]);
        let verdicts = subjects.map(|(name, at)| {
            let (name, born) = (format!("Ines {name}"), format!("196{at}-05-17"));
            done(&["search", "person", &name, "--born", &born])["verdict"].clone()
        });
        assert_eq!(
            Vec::from_iter(verdicts),
            ["NO_HIT", "NO_HIT", "CANDIDATES", "CANDIDATES", "CANDIDATES"],
            "{prefix}"
        );
    }
}
