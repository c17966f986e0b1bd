//! A restore to an earlier time keeps added callers and the officer policy as they were last.

use alert_client::{ClientConfig, codes};

use super::*;

const POLICY: &str = "rules = [{ callers = 'GB/met/*', roles = ['search'], officer = 'certificate' }]";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_readmits_no_removed_caller_and_keeps_a_later_officer_policy() {
    let site = Site::new(1).start_with_store().await;
    let (node, desk) = (site.node(1), Desk::new(&site.cluster));
    let add = async |name| site.cluster.add_caller(name, "search", "met").await.unwrap();
    let (kept, removed, changed) = (add("kept").await, add("removed").await, add("changed").await);
    site.shipped().await;
    let before = now().to_string();
    site.shipped().await;

    site.operator(&["caller", "remove", "removed", "--yes"]).shows(&["removed"]);
    site.operator(&["caller", "change", "changed", "--role", "search-open", "--yes"]).shows(&["changed"]);
    site.operator(&["officer-policy", "put", &desk.file("policy.toml", POLICY), "--yes"]).shows(&["stored"]);
    let (later, skipped) = (add("later").await, add("skipped").await);
    site.shipped().await;
    node.kill().unwrap();
    node.wipe().unwrap();

    site.restore(&node, &["--until", &before, "--reopen", "caller:skipped"])
        .shows(&["caller:removed", "officer-policy"]);
    site.found_after_start(&node).await;
    let role_of = async |config: &ClientConfig| {
        let client = AlertClient::builder().config(config).build().unwrap();
        client.who_am_i(Default::default()).await.map(|it| it.role).map_err(|error| error.code.clone())
    };
    assert_eq!(role_of(&kept).await.unwrap(), "search");
    assert_eq!(role_of(&changed).await.unwrap(), "search-open");
    assert_eq!(role_of(&removed).await.unwrap_err(), codes::CERTIFICATE);
    assert_eq!(role_of(&later).await.unwrap(), "search");
    assert_eq!(role_of(&skipped).await.unwrap_err(), codes::CERTIFICATE);
    site.operator(&["officer-policy", "get"]).shows(&["GB/met/*"]);
}
