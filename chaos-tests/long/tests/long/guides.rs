//! Runs the commands of the first-hour guides. The service author's guide is a doctest.

use crate::{
    desk::Desk,
    pages::{blocks, run},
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
