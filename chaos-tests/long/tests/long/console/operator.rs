//! The cluster page during failures.

use std::time::Duration;

use alert_proto::v1 as pb;
use alert_synth::known;

use super::{Console, browser::Browser, start};
use crate::{
    desk::Desk,
    stage::{searcher, three},
};

const SEARCH_EVERY: Duration = Duration::from_millis(100);

#[tokio::test(flavor = "multi_thread")]
async fn the_page_follows_a_leader_kill_and_a_lost_quorum_without_moving_the_focus() {
    let Some(mut browser) = Browser::start("the console's cluster page") else { return };
    let cluster = start(three().data_centres(&["lon", "man", "edi"])).await;
    let name = |id| cluster.node(id).unwrap().config().unwrap().node.name;
    let searches = cluster.nodes().into_iter().map(|node| {
        let client = searcher(&cluster).at_node(node.client_address().unwrap());
        tokio::spawn(async move {
            loop {
                client.search(pb::SearchRequest::new(known::no_hit())).await.ok();
                tokio::time::sleep(SEARCH_EVERY).await;
            }
        })
    });
    let searches: Vec<_> = searches.collect();
    let console = Console::start(&Desk::new(&cluster), "operator");
    browser.open(&console.url);
    browser.tab_to("#pause");
    browser.shows(&["Every node is ready", "Data centre lon", "Data centre man", "Data centre edi", " d left"]);
    // Each node has a line in both plots, and a search rate above zero.
    browser.wait("[...document.querySelectorAll('.series')].filter((it) => it.getTotalLength() > 0).length === 6");
    browser.wait(
        "[...document.querySelectorAll('figcaption')].every((it) => / (?!0\\.0 a)[\\d.]+ /.test(it.textContent))",
    );
    browser.inspect("cluster");

    let old = cluster.wait_leader().await.unwrap();
    cluster.node(old).unwrap().kill().unwrap();
    browser.shows(&["1 of 3 nodes needs attention", &format!("{} does not respond", name(old))]);
    let new = cluster.wait_leader().await.unwrap();
    browser.wait(&format!("document.querySelector('.node.leader').textContent.startsWith('{}')", name(new)));
    browser.shows(&["BROKEN: at ", &format!("{} is the leader in term", name(new))]);
    browser.inspect("cluster-leader-killed");
    searches.iter().for_each(|task| task.abort());

    cluster.node(new).unwrap().kill().unwrap();
    browser.shows(&["Searches and changes fail", "fails the check quorum"]);
    assert_eq!(browser.eval("document.querySelectorAll('.node.leader').length"), 0);
    assert_eq!(browser.eval("document.activeElement.id"), "pause");
    browser.wait("document.getElementById('announcement').textContent.startsWith('Searches and changes fail')");
    browser.inspect("cluster-no-quorum");

    // A console that starts without a quorum works too, and sees the recovery.
    drop(console);
    browser.shows(&["The console does not respond"]);
    let console = Console::start(&Desk::new(&cluster), "operator");
    browser.open(&console.url);
    browser.shows(&["Searches and changes fail", "Data centre edi"]);
    cluster.node(old).unwrap().start().unwrap();
    browser.shows(&["1 of 3 nodes needs attention"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_long_deadline_hides_no_killed_node_and_an_old_page_is_not_green() {
    let Some(mut browser) = Browser::start("the console under a long deadline") else { return };
    let cluster = start(three()).await;
    let console = Console::spawn(Desk::new(&cluster).command("operator", &["console", "--deadline", "20s"]));
    browser.open(&console.url);
    browser.shows(&["Every node is ready"]);
    cluster.node(3).unwrap().kill().unwrap();
    browser.shows(&["1 of 3 nodes needs attention"]);
    assert!(!browser.text().contains("The console does not respond"));
    drop(console);
    browser.shows(&["The console does not respond"]);
    assert_eq!(browser.eval("[...document.querySelectorAll('.tag.clear')].some((it) => it.checkVisibility())"), false);
}
