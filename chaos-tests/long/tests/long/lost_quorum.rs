//! A lost quorum is named as such and can be recovered from, and separate clusters are never mixed.

use std::time::Duration;

use alert_client::{AlertClient, codes};
use alert_harness::{
    process::{NodeProcess, wait_until},
    traffic,
};
use alert_proto::v1 as pb;
use alert_synth::known;

use crate::{
    desk::{Desk, Form},
    membership::{list_initial_members, started, steady_three, wait_members},
    stage::{LIMIT, bureau},
};

const RUNBOOK: &str = "docs/operating.md#lost-quorum";

/// `alertd recover`: whether it succeeded, and all that it printed.
fn recover(node: &NodeProcess, arguments: &[&str]) -> (bool, String) {
    let output = node.run_verb(&[&["recover"], arguments].concat()).unwrap();
    (output.status.success(), String::from_utf8([output.stderr, output.stdout].concat()).unwrap())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_survivor_is_recovered_into_a_cluster_that_refuses_the_old_members() {
    let cluster = steady_three();
    list_initial_members(&cluster);
    cluster.start_all().unwrap();
    cluster.wait_all_ready().await.unwrap();
    let [wiped, survivor, old] = [1, 2, 3].map(|id| cluster.node(id).unwrap());
    let (client, desk) = (bureau(&cluster), Desk::new(&cluster));
    let mut written = Vec::new();
    for number in 0..5 {
        written.push(traffic::create(&client, known::numbered("before", number)).await.unwrap());
    }
    cluster.wait_same_state().await.unwrap();

    let (done, said) = recover(&survivor, &["--yes"]);
    assert!(!done && said.contains("recovery needs a stopped node"), "{said}");
    survivor.kill().unwrap();
    let (done, said) = recover(&survivor, &["--yes"]);
    assert!(!done && said.contains("the quorum is not lost"), "{said}");
    started(&survivor).await;
    survivor.wait_ready().await.unwrap();

    // Writes, reads and administration all name the cause, although most attempts meet a closed port.
    wiped.kill().unwrap();
    old.kill().unwrap();
    wait_until("the status to name the lost quorum", LIMIT, || async {
        Ok(desk.run("operator", &["status"]).data.contains("no quorum: node2 reaches 1 of 3 voters").then_some(()))
    })
    .await
    .unwrap();
    desk.refused("operator", &["cluster", "remove", "3", "--yes"], 4, RUNBOOK);
    let hurried = client.with_deadline(Duration::from_secs(3));
    let get = pb::GetRequest { alert_id: written[0].alert_id.clone(), ..Default::default() };
    let strict = hurried.with_read_level(pb::ReadLevel::Linearizable);
    let (write, read) = tokio::join!(traffic::create(&hurried, known::numbered("lost", 0)), strict.get(get));
    for error in [write.unwrap_err(), read.unwrap_err()] {
        assert!(error.message.starts_with("no quorum") && error.message.contains(RUNBOOK), "{error}");
    }

    // An empty node under an old id does not count towards a quorum.
    wiped.wipe().unwrap();
    started(&wiped).await;
    survivor.kill().unwrap();
    let (done, said) = recover(&survivor, &[]);
    assert!(!done && said.contains("MAY BE LOST") && said.ends_with("pass --yes; nothing changed\n"), "{said}");
    assert!(said.contains("Removed for good: node 1 (node1), node 3 (node3)"), "{said}");
    let (done, said) = recover(&survivor, &["--yes"]);
    assert!(done && said.contains("cluster 'dev' recovered in epoch"), "{said}");
    started(&survivor).await;
    survivor.wait_ready().await.unwrap();
    written.push(traffic::create(&client, known::numbered("after", 0)).await.unwrap());
    assert!(cluster.status(1).await.unwrap().members.is_empty());
    wiped.kill().unwrap();

    // An old member comes back with its disk. It cannot be recovered too, and does not serve.
    let (done, said) = recover(&old, &["--yes"]);
    assert!(!done && said.contains("node 2 was already recovered"), "{said}");
    old.start().unwrap();
    old.wait_for_log("node2 runs a restored or recovered copy").await.unwrap();
    let local = client.at_node(old.client_address().unwrap()).with_deadline(Duration::from_secs(2));
    // The last attempt of a call may reach its deadline before the reason arrives.
    let says_why = || async {
        let error = local.get(pb::GetRequest::new(&written[0].alert_id)).await.unwrap_err();
        Ok(error.message.contains("was a member before this cluster was recovered").then_some(()))
    };
    wait_until("the reason of the refusal", LIMIT, says_why).await.unwrap();
    old.kill().unwrap();

    let new = cluster.write_node().unwrap();
    desk.done("operator", Form::Table, &["cluster", "add", &started(&new).await]);
    wait_members(&cluster, 4, &[2, 4], &[]).await;
    cluster.wait_same_state().await.unwrap();
    assert_eq!(
        traffic::held_by_every_node(&cluster, &client.with_deadline(LIMIT), &written).await.unwrap(),
        [(2, 6), (4, 6)]
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_client_never_mixes_separate_clusters_behind_its_seeds() {
    // Node 1 was initialised by mistake: an empty cluster with the same id, in the clients' own data centre.
    let cluster = steady_three();
    let [stray, second, third] = [1, 2, 3].map(|id| cluster.node(id).unwrap());
    tokio::join!(started(&stray), started(&second), started(&third));
    tokio::try_join!(cluster.init(1), cluster.init(2)).unwrap();
    let desk = Desk::new(&cluster);
    let refused = || async {
        let status = desk.run("operator", &["status"]);
        Ok((status.code == 1 && status.talk.contains("separate clusters")).then_some(()))
    };
    wait_until("the status to fail on one seed against one", LIMIT, refused).await.unwrap();
    let search = pb::SearchRequest { query: Some(known::no_hit()), ..Default::default() };
    let undecided = || async {
        let error = cluster.client("search")?.search(search.clone()).await.err();
        Ok(error.filter(|error| error.code == codes::OTHER_CLUSTER).map(drop))
    };
    wait_until("a new client to refuse both", LIMIT, undecided).await.unwrap();

    let (real, joining) = (second.client_address().unwrap(), third.config().unwrap().raft_address());
    desk.done("operator", Form::Table, &["cluster", "add", &joining, "--node", &real]);
    third.wait_ready().await.unwrap();
    wait_members(&cluster, 3, &[2, 3], &[]).await;
    let client = bureau(&cluster).with_deadline(LIMIT);
    let written = traffic::create(&client, known::numbered("real", 0)).await.unwrap();
    let get = pb::GetRequest { alert_id: written.alert_id, ..Default::default() };
    for _ in 0..20 {
        assert_ne!(client.get(get.clone()).await.unwrap().answer.unwrap().node, "node1");
    }
    let status = desk.run("operator", &["status"]).shows(&["node2", "node3"]);
    assert!(status.code == 1 && status.talk.contains(&stray.client_address().unwrap()), "{status:?}");

    // When the real cluster is down, the stray node's "not found" is no substitute.
    second.kill().unwrap();
    third.kill().unwrap();
    let error = client.with_deadline(Duration::from_secs(1)).get(get.clone()).await.unwrap_err();
    assert!(error.is_unavailable(), "{error}");
    let named: AlertClient = client.at_node(stray.client_address().unwrap());
    assert!(named.with_read_level(pb::ReadLevel::Local).get(get).await.unwrap_err().is_not_found());
}
