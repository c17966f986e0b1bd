//! Runs the commands of the first-hour guides, the bureau's examples and the recipes. The service author's guide is a
//! doctest.

use std::process::Command;

use alert_harness::process::not_run;

use crate::{
    desk::Desk,
    pages::{blocks, read, run, transcript},
    stage::three,
};

fn follow(page: &str) {
    // It is never started, and only reserves ports.
    let cluster = three().write().unwrap();
    let port = cluster.node(1).unwrap().config().unwrap().listen.client.port();
    let script = blocks(page, "sh").concat().replace("port = 7100", &format!("port = {port}"));
    run(&Desk::new(&cluster), &script, &blocks(page, "text").concat());
}

#[test]
fn an_operator_goes_from_nothing_to_a_search_a_rejoin_and_a_restore() {
    follow("docs/first-hour-operator.md");
}

#[test]
fn an_sre_runs_a_drill_and_writes_one() {
    follow("docs/first-hour-sre.md");
}

/// Runs a text that starts its own cluster, and compares each command's output with the text.
fn replay(text: &str) {
    if Command::new("jq").arg("--version").output().is_err() {
        return not_run("the examples of the manual", "they need jq");
    }
    // It is never started, and only reserves ports.
    let cluster = three().write().unwrap();
    let port = cluster.node(1).unwrap().config().unwrap().listen.client.port();
    let (script, shown) = transcript(text);
    run(&Desk::new(&cluster), &script.replace("7100", &port.to_string()), &shown);
}

fn cook(heading: &str) {
    let page = read("docs/recipes.md");
    let section = |heading: &str| page.split("\n## ").find(|it| it.starts_with(heading)).unwrap();
    replay(&[section("Start a cluster"), section(heading)].concat());
}

#[test]
fn the_commands_of_a_bureau_print_what_the_manual_shows() {
    let export = "export ALERTCTL_CONFIG=dev/client-bureau.toml\n";
    let ready = format!("{export}ln -s \"$EXAMPLES/..\" client\n");
    replay(&read("docs/alertctl.md").replace("--generated", "--generated --base-port 7100").replace(export, &ready));
    assert_eq!(blocks("docs/importing.md", "json\n"), [read("client/examples/wanted-person.json")]);
}

#[test]
fn a_border_gate_refers_candidates_incomplete_searches_and_errors() {
    cook("A border gate");
}

#[test]
fn a_flight_is_watched_from_check_in_to_arrival() {
    cook("A flight from check-in");
}

#[test]
fn a_nightly_sync_survives_a_cut_off_file_and_is_undone() {
    cook("A nightly list sync");
}

#[test]
fn a_new_partner_sees_only_what_its_agreement_covers() {
    cook("A partner's onboarding");
}

#[test]
fn an_applied_description_adds_a_node_and_raises_a_limit() {
    cook("A change of the cluster");
}
