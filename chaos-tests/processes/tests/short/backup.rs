//! Restores a cluster from a backup after all nodes are lost.

use std::{path::Path, sync::Arc};

use alert_harness::{
    process::{NodeProcess, wait_until},
    traffic,
};
use alert_proto::v1 as pb;
use futures::StreamExt;

use crate::stage::{LIMIT, SOME, WRITE_EVERY, bureau, three};

/// `alertd` with these words, on a node's machine: its one sentence, and whether it is good news.
async fn alertd(node: &Arc<NodeProcess>, words: &[&str]) -> (bool, String) {
    let node = Arc::clone(node);
    let words: Vec<String> = words.iter().map(|word| (*word).to_owned()).collect();
    let output = tokio::task::spawn_blocking(move || node.run_verb(&words)).await.unwrap().unwrap();
    let said = if output.status.success() { output.stdout } else { output.stderr };
    let said = String::from_utf8(said).unwrap();
    println!("{said}");
    (output.status.success(), said)
}

fn text(path: &Path) -> &str {
    path.to_str().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_backup_brings_the_store_back_without_what_was_erased_since() {
    let cluster = three().start().await.unwrap();
    let (client, admin) = (bureau(&cluster), cluster.client("operator").unwrap().admin());
    let [first, second, third] = [1, 2, 3].map(|id| cluster.node(id).unwrap());
    let writes = traffic::writes(client.clone(), "before", WRITE_EVERY);
    writes.more(2 * SOME, LIMIT).await.unwrap();
    let before = writes.stop().await.unwrap();

    // On a node that runs and is written to; then one alert is erased, and a list says so.
    let place = tempfile::tempdir().unwrap();
    let (backup, list) = (place.path().join("backup"), place.path().join("erasures"));
    let writes = traffic::writes(client.clone(), "meanwhile", WRITE_EVERY);
    let at_second = admin.at(second.client_address().unwrap());
    at_second.trigger_snapshot().await.unwrap();
    assert!(alertd(&second, &["backup", "--to", text(&backup)]).await.0);
    writes.more(SOME, LIMIT).await.unwrap();
    assert_eq!(writes.stop().await.unwrap().failed, Vec::<String>::new(), "the node served all the time");
    let (erased, kept) = before.acknowledged.split_first().unwrap();
    let erasure =
        pb::EraseRequest { alert_id: erased.alert_id.clone(), ground: "court order".into(), ..Default::default() };
    client.erase(erasure).await.unwrap();
    cluster.wait_same_state().await.unwrap();
    at_second.trigger_snapshot().await.unwrap();
    assert!(alertd(&second, &["backup", "--erasures-only", "--to", text(&list)]).await.0);
    let token = client.last_token().unwrap();
    let cursor = client.export(pb::ExportRequest::default()).next().await.unwrap().unwrap().feed_cursor;

    // All are lost, but for one disk that is found later. A new machine takes the first one's place, and its addresses.
    cluster.kill_all().unwrap();
    let new = cluster.add_node().unwrap();
    // It is live before it has opened its disks.
    new.wait_for_log("node started").await.unwrap();
    new.kill().unwrap();
    let listen = first.config().unwrap().listen;
    new.configure(|config| config.listen = listen).unwrap();
    let from = ["restore", "--from", text(&backup)];
    let (_, forgotten) = alertd(&new, &from).await;
    assert!(forgotten.contains("--erasures <PATH>"), "nobody forgets what was erased: {forgotten}");
    let with_list = [&from[..], &["--erasures", text(&list)]].concat();
    let (_, in_use) = alertd(&new, &with_list).await;
    assert!(in_use.contains("is not empty: a restore needs empty directories"), "{in_use}");
    new.wipe().unwrap();
    let (restored, said) = alertd(&new, &with_list).await;
    assert!(restored && said.contains("1 erased again"), "{said}");
    new.start().unwrap();
    new.wait_ready().await.unwrap();
    for _ in 0..2 {
        let next = cluster.add_node().unwrap();
        next.wait_live().await.unwrap();
        cluster.join(&next).await.unwrap();
        next.wait_ready().await.unwrap();
    }

    // What was acknowledged before the backup is on every node, but for what was erased after it.
    cluster.wait_same_state().await.unwrap();
    let count = kept.len() as u64;
    let held = traffic::held_by_every_node(&cluster, &client, kept).await.unwrap();
    assert_eq!(held, [(4, count), (5, count), (6, count)]);
    let get = pb::GetRequest { alert_id: erased.alert_id.clone(), ..Default::default() };
    assert_eq!(client.get(get.clone()).await.unwrap_err().code, "NOT_FOUND");

    // Tokens and cursors of the old epoch say so at every node: what they point to may never have been.
    for id in 4..=6 {
        let late = bureau(&cluster).at_node(cluster.node(id).unwrap().client_address().unwrap());
        late.carry_token(token.clone());
        let session = late.with_read_level(pb::ReadLevel::Session);
        assert_eq!(session.get(get.clone()).await.unwrap_err().code, "TOKEN_EPOCH", "node {id}");
        let mut feed = late.watch(pb::WatchRequest { cursor: cursor.clone(), ..Default::default() });
        assert_eq!(feed.next().await.unwrap().unwrap_err().code, "TOKEN_EPOCH", "node {id}");
    }

    // The disk that was found is of another time: it finds the old address, and nobody there who talks to it.
    third.start().unwrap();
    third.wait_for_log("cannot connect to a peer").await.unwrap();
    let writes = traffic::writes(client.clone(), "after", WRITE_EVERY);
    writes.more(2 * SOME, LIMIT).await.unwrap();
    assert_eq!(writes.stop().await.unwrap().failed, Vec::<String>::new());
    assert_eq!(third.ops("/readyz").await.unwrap().status, 503);
    wait_until("the old node to be refused under its old id", LIMIT, || async {
        let Ok(leader) = cluster.node(cluster.status(4).await?.leader_id) else { return Ok(None) };
        let refused = admin.at(leader.client_address()?).add_learner(cluster.as_learner(&third)?).await.unwrap_err();
        Ok(refused.to_string().contains("was used before; ids are never reused").then_some(()))
    })
    .await
    .unwrap();
}
