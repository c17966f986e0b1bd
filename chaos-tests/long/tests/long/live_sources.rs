//! Live sources over mutual TLS, with `alertctl`: the example adapter and a second cluster as stand-ins.

use std::fs;

use alert_harness::{
    process::{LocalCluster, wait_until},
    stand_ins::{CSV, PARTNER, PASSPORT, StandIns},
};

use crate::{
    desk::{Desk, Form, Ran, until_shown},
    stage::LIMIT,
};

/// Repeats a command until it succeeds. On a busy machine a source can miss its deadline.
async fn eventually(desk: &Desk<'_>, client: &str, command: &str) -> Ran {
    let arguments: Vec<&str> = command.split(' ').collect();
    let ran = wait_until(command, LIMIT, || async {
        Ok(Some(desk.run(client, &arguments)).filter(|ran| !matches!(ran.code, 4..=6)))
    });
    let ran = ran.await.unwrap();
    assert_eq!(ran.code, 0, "{ran:?}");
    ran
}

#[tokio::test]
async fn an_officer_searches_gets_and_reports_at_both_stand_ins_and_learns_when_one_is_down() {
    let home = LocalCluster::builder().nodes(1).start().await.unwrap();
    let mut stand_ins = StandIns::start().await.unwrap();
    stand_ins.connect(&home).await.unwrap();
    let (desk, abroad) = (Desk::new(&home), Desk::new(&stand_ins.partner));

    let found = eventually(&desk, "search", &format!("search document {PASSPORT} -o json")).await;
    let search_id = found.value(Form::Json, "/searchId", "");
    let mut hits = Vec::new();
    for (position, source) in [(1, CSV), (2, PARTNER)] {
        let field = |path: &str| found.value(Form::Json, &format!("/sources/{position}/candidates/0/{path}"), "");
        assert_eq!([field("source/system"), field("action/value")], [source, "locate-and-report"]);
        let id = field("alertId");
        eventually(&desk, "search", &format!("get {id}")).await.shows(&["Marrazinho", "locate-and-report", PASSPORT]);
        let report = format!("hit report {id} --version 1 --search-id {search_id} --outcome confirmed --city Dover");
        hits.push(eventually(&desk, "search", &report).await.value(Form::Table, "", "hit"));
        eventually(&desk, "auditor", &format!("audit who-saw {id}")).await.shows(&["border-force", "report-hit"]);
    }
    for hit in &hits {
        until_shown(&desk, "search", &format!("hit get {hit}"), "delivered to").await;
    }
    assert!(fs::read_to_string(stand_ins.adapter_hits()).unwrap().contains("Dover"));
    let at_partner = eventually(&abroad, "bureau", "hit list").await.value(Form::Table, "", "");
    eventually(&abroad, "bureau", &format!("hit answer {at_partner} warrant-follows")).await;
    eventually(&desk, "search", &format!("hit say {} thanks", hits[1])).await;
    until_shown(&desk, "search", &format!("hit get {}", hits[1]), "warrant-follows").await.shows(&["thanks"]);
    assert_eq!(eventually(&desk, "bureau", "list -o json").await.json().get("records"), None, "nothing is stored");
    let asked = eventually(&desk, "auditor", "audit asked --country GB --authority border-force -o json").await;
    asked.shows(&["live-search", PASSPORT, CSV, PARTNER]);

    eventually(&desk, "search", "search person Torrebruna Eulalia --born 1990")
        .await
        .shows(&["SYN-1004", "Do not alert the subject"]);
    eventually(&desk, "search-open", "search person Torrebruna Eulalia --born 1990").await.shows(&["NO HIT"]);
    eventually(&desk, "search", "search vehicle --vin 8W000003").await.shows(&["SYN-1003", "secure-and-report"]);

    // A guess stays in this store, so it cannot be a traveller's only document.
    let list = desk.file("list", "Name,Passport,Zwq\nMaud Orlend,TR5520871,TR6630982\nPim Vantrey,,TR7741093\n");
    let screened = desk.run("search", &["screen", &list]).shows(&["TR7741093"]);
    assert!(screened.code == 5 && screened.talk.contains("live sources were not asked"), "{screened:?}");
    eventually(&desk, "search", &format!("screen {list} --ignore-column Zwq")).await;
    let sent = eventually(&abroad, "auditor", "audit asked --country GB -o json").await.shows(&["TR5520871"]);
    assert!(!sent.data.contains("TR6630982") && !sent.data.contains("TR7741093"), "{sent:?}");

    // The adapter's certificate is for another name now.
    let rules = eventually(&desk, "policy", "rules get live-sources").await.data;
    let file = desk.file("rules.json", rules.replace("csv.stand-in.example", "other.example"));
    eventually(&desk, "policy", &format!("rules put {file}")).await;
    let nobody = ["search", "document", "NOBODY123", "--read-level", "linearizable"];
    let mistrusted = desk.run("search", &nobody);
    assert_eq!(mistrusted.code, 5, "{mistrusted:?}");
    wait_until("the reason in the log", LIMIT, || async {
        desk.run("search", &nobody);
        Ok(home.node(1)?.log_tail(200).contains("not valid for name").then_some(()))
    })
    .await
    .unwrap();

    drop(abroad);
    stand_ins.kill_adapter();
    stand_ins.connect(&home).await.unwrap();
    let down = desk.run("search", &nobody);
    assert_eq!(down.code, 5, "{down:?}");
    down.shows(&["NOT FULLY SEARCHED", CSV]);
    desk.refused("search", &["get", &format!("{CSV}:SYN-1001")], 4, "SOURCE_UNAVAILABLE");
    let metrics = home.node(1).unwrap().ops("/metrics").await.unwrap().body;
    assert!(metrics.contains(&format!("alertstore_live_source_calls_total{{source=\"{CSV}\",outcome=\"ok\"}}")));

    // A certificate with the role of a node is for the Raft port only.
    let (node, holder) =
        (home.node(1).unwrap(), alert_cluster_config::dev_ca::Holder::node(1, "node1", "home-office", &[]));
    let files = home.ca().unwrap().issue(&holder).unwrap().write(home.directory(), "with-role").unwrap();
    node.configure(|config| {
        let source = &mut config.tls.live_sources.as_mut().unwrap()[0];
        (source.certificate, source.key) = files;
    })
    .unwrap();
    node.reload().unwrap();
    node.wait_for_log("is a node certificate").await.unwrap();

    // An empty answer needs a current source, or a former one that the log knows.
    let unseen = format!("{}:SYN-9999", CSV.to_lowercase());
    assert_eq!(
        eventually(&desk, "auditor", &format!("audit who-saw {unseen} -o json")).await.json().get("records"),
        None
    );
    stand_ins.disconnect(&home).await.unwrap();
    eventually(&desk, "auditor", &format!("audit who-saw {CSV}:SYN-1003")).await.shows(&["border-force"]);
    let former = eventually(&desk, "auditor", &format!("audit who-saw {unseen} --until 2020-01-01 -o json")).await;
    assert_eq!(former.json().get("records"), None);
    desk.refused("auditor", &["audit", "who-saw", &format!("{CSV}X:SYN-1003")], 1, "not a live source");
}
