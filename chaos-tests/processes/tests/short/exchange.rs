//! The clusters of GB and NL follow each other over mutual TLS, while leaders are killed.

use std::time::Duration;

use alert_harness::{
    process::{LocalCluster, wait_until},
    states,
};
use alert_proto::v1 as pb;
use alert_synth::plain;

use crate::{
    desk::{Desk, Form, until_shown},
    stage::{LIMIT, bureau, three},
};

async fn create(cluster: &LocalCluster, number: u64) -> String {
    let alert = states::owned_by(cluster, plain::person(number, format!("REF-{number}")));
    bureau(cluster).create(pb::CreateRequest::new(alert)).await.unwrap().alert_id
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn alerts_and_hits_cross_in_both_directions_and_outlast_the_leaders() {
    let (gb, nl) = tokio::try_join!(three().partners(&["NL"]).start(), states::netherlands().start()).unwrap();
    tokio::try_join!(states::agree(&gb, "NL"), states::agree(&nl, "GB")).unwrap();
    let (_, cancelled) = (create(&gb, 1).await, create(&nl, 2).await);
    for (home, partner) in [(&gb, &nl), (&nl, &gb)] {
        states::follow(home, partner, states::addresses(partner).unwrap()).await.unwrap();
    }
    let (london, hague) = (Desk::new(&gb), Desk::new(&nl));
    let search = |number| format!("search number {}", plain::passport(number));
    until_shown(&hague, "search", &search(1), "1 CANDIDATE: fully searched (nl-alert-store)")
        .await
        .shows(&["No power of arrest", "GB-ALERTS REF-1"]);

    // A partner's remark names the alert's passport, but guesses do not cross the border.
    let number = plain::passport(1);
    for list in
        [format!("Name,Remarks\nMaud Orlend,{number}\n"), format!("Driver: {number},\nSurname,Forename\nOrlend,Maud\n")]
    {
        let screened = london.run("partner-nl", &["screen", &london.file("list", list)]);
        assert_eq!(screened.shows(&["0 with candidates", "guesses are not sent"]).code, 5);
    }
    let list = london.file("list", "Name,Port of embarkation,Remarks\nMaud Orlend,Calais,needs a wheelchair\n");
    assert_eq!(london.run("partner-nl", &["screen", &list]).shows(&["NO HIT", "guesses are not sent"]).code, 0);

    // Node 1 serves the other state's feed, and leads unless there was an election.
    for cluster in [&gb, &nl] {
        cluster.node(cluster.wait_leader().await.unwrap()).unwrap().kill().unwrap();
    }
    hague.done("bureau", Form::Table, &["cancel", &cancelled, "--reason", "located", "--yes"]);
    let theirs = create(&nl, 3).await;
    let found = until_shown(&london, "search", &format!("{} -o json", search(3)), "REF-3").await;
    let ours = found.value(Form::Json, "/sources/0/candidates/0/alertId", "");
    until_shown(&london, "search", &search(2), "NO HIT: fully searched").await;

    nl.kill_all().unwrap();
    states::change_rules(&gb, |it| it.followed[0].max_age = Duration::from_secs(5).try_into().ok()).await.unwrap();
    let report = format!("hit report {ours} --version 1 --search-id {ours} --outcome confirmed --city Dover");
    let reported = london.done("search", Form::Table, &Vec::from_iter(report.split(' ')));
    let hit = reported.shows(&["NOT YET DELIVERED to NL-ALERTS"]).value(Form::Table, "", "hit");
    until_shown(&london, "search", &search(2), "NL-ALERTS is out of date").await;
    assert_eq!(london.run("operator", &["exchange"]).shows(&["INCOMPLETE"]).code, 5);

    nl.start_all().unwrap();
    until_shown(&hague, "bureau", &format!("hit get {hit}"), "Dover").await.shows(&[&theirs, "by GB"]);
    hague.done("bureau", Form::Table, &["hit", "answer", &hit, "Warrant follows"]);
    until_shown(&london, "search", &format!("hit get {hit}"), "Warrant follows").await;
    let report = hague.run("policy", &["agreement", "report", "agreement-gb"]).data;
    assert!(report.lines().any(|line| line.contains("not answered in time") && line.ends_with(" 0")), "{report}");
    assert_eq!(bureau(&nl).hits(Default::default()).await.unwrap().hits.len(), 1);

    hague.done("policy", Form::Table, &["agreement", "end", "agreement-gb", "--yes"]);
    until_shown(&hague, "policy", "agreement get agreement-gb", "by uk-alert-store: Every alert").await;
    london.refused("bureau", &["get", &ours], 5, "NOT_FOUND");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_is_set_up_for_another_country_does_not_serve() {
    let nl = states::netherlands().nodes(1).start().await.unwrap();
    let node = nl.node(1).unwrap();
    std::fs::write(
        node.config_path(),
        std::fs::read_to_string(node.config_path()).unwrap().replace("\"NL\"", "\"BE\""),
    )
    .unwrap();
    node.restart().unwrap();
    node.wait_for_log("the cluster was formed for NL, but this node is set up for BE").await.unwrap();
    wait_until("the check", LIMIT, || async {
        Ok(node.ops("/readyz").await?.body.contains("formed for NL").then_some(()))
    })
    .await
    .unwrap();
}
