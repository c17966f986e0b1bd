//! A cluster forms itself, takes in and replaces nodes, and follows their addresses.

use std::{collections::BTreeSet, net::SocketAddr};

use alert_client::AlertClient;
use alert_cluster_config::Config;
use alert_harness::{
    process::{LocalCluster, NodeProcess, wait_until},
    traffic,
};
use alert_synth::known;
use tokio::{
    io::copy_bidirectional,
    net::{TcpListener, TcpStream},
    task::JoinSet,
};

use crate::{
    desk::{Desk, Form},
    stage::{LIMIT, bureau, three},
};

/// Three nodes with a longer election timeout, so that starting a further node on a busy machine causes no election.
pub fn steady_three() -> LocalCluster {
    three().configure(|config| config.raft.round_trip_ms = 150).write().unwrap()
}

/// Lists every node in the `cluster.initial_members` of every node.
pub fn list_initial_members(cluster: &LocalCluster) {
    let members: Vec<String> = cluster.nodes().iter().map(|node| node.config().unwrap().raft_address()).collect();
    for node in cluster.nodes() {
        node.configure(|config| config.cluster.initial_members.clone_from(&members)).unwrap();
    }
}

/// Waits until node `at` lists exactly these voters and learners.
pub async fn wait_members(cluster: &LocalCluster, at: u64, voters: &[u64], learners: &[u64]) {
    wait_until(&format!("voters {voters:?} and learners {learners:?}"), LIMIT, || async {
        let members = cluster.status(at).await.map(|status| status.members).unwrap_or_default();
        let ids = |kind| members.iter().filter(|one| one.kind == kind).map(|one| one.node_id).collect::<Vec<_>>();
        Ok((ids("voter") == voters && ids("learner") == learners).then_some(()))
    })
    .await
    .unwrap();
}

/// Starts a node, and returns its Raft address once its ports are open.
pub async fn started(node: &NodeProcess) -> String {
    node.start().unwrap();
    wait_until(&format!("node {} to serve its ports", node.id()), LIMIT, || async {
        Ok(node.ops("/readyz").await.ok().filter(|health| health.body.contains("ports are bound")).map(drop))
    })
    .await
    .unwrap();
    node.config().unwrap().raft_address()
}

/// Waits until every node's entry in its own membership has the addresses that it advertises.
async fn wait_addresses_follow(cluster: &LocalCluster) {
    for node in cluster.nodes() {
        let config = node.config().unwrap();
        wait_until(&format!("the new addresses of node {}", node.id()), LIMIT, || async {
            let status = at_listen_address(cluster, &node).admin().status().await;
            let own = status.into_iter().flat_map(|status| status.members).find(|one| one.node_id == node.id());
            Ok(own
                .filter(|own| {
                    own.raft_address == config.raft_address() && own.client_address == config.client_address()
                })
                .map(drop))
        })
        .await
        .unwrap();
    }
}

fn at_listen_address(cluster: &LocalCluster, node: &NodeProcess) -> AlertClient {
    cluster.client("operator").unwrap().at_node(node.config().unwrap().listen.client.to_string())
}

/// Another of the ten ports that the harness reserves for each node.
fn shifted(address: SocketAddr, by: u16) -> SocketAddr {
    SocketAddr::new(address.ip(), address.port() + by)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cluster_forms_itself_and_its_nodes_are_added_and_replaced_by_address() {
    let cluster = steady_three();
    list_initial_members(&cluster);
    let desk = Desk::new(&cluster);
    let [first, second, third] = [1, 2, 3].map(|id| cluster.node(id).unwrap());
    for node in cluster.nodes() {
        node.configure(|config| {
            config.cluster.preferred_data_centres = vec!["edi".into(), "man".into()];
            config.cluster.preferred_after_s = 1;
        })
        .unwrap();
    }

    // A majority of the initial members is not enough. The last one completes the cluster without any command.
    tokio::join!(started(&third), started(&first));
    first.wait_for_log("check 'formation' fails").await.unwrap();
    assert!(cluster.status(1).await.unwrap().members.is_empty());
    started(&second).await;
    cluster.wait_all_ready().await.unwrap();
    wait_members(&cluster, 2, &[1, 2, 3], &[]).await;
    let written = [traffic::create(&bureau(&cluster), known::numbered("formed", 1)).await.unwrap()];
    let leader_in_edi = || async { Ok((cluster.wait_leader().await? == 3).then_some(())) };
    wait_until("leadership in the preferred data centre", LIMIT, leader_in_edi).await.unwrap();

    // The node that formed the cluster loses its disk, and forms no other. A new id takes over its machine.
    first.kill().unwrap();
    first.wipe().unwrap();
    started(&first).await;
    first.wait_for_log("it already belongs to a cluster").await.unwrap();
    let init = first.run_verb(&["init"]).unwrap();
    assert!(String::from_utf8_lossy(&init.stderr).contains("forms a cluster only with those nodes"), "{init:?}");
    assert!(cluster.status(1).await.unwrap().members.is_empty());
    first.kill().unwrap();
    let (fourth, old) = (cluster.write_node().unwrap(), first.config().unwrap());
    fourth.configure(|config| (config.listen, config.cluster) = (old.listen, old.cluster)).unwrap();
    let address = started(&fourth).await;
    desk.refused("operator", &["cluster", "add", &address], 1, "use 'cluster replace'");
    desk.refused("operator", &["cluster", "replace", "1", &address], 2, "pass --yes");
    desk.done("operator", Form::Table, &["cluster", "replace", "1", &address, "--yes"]);
    wait_members(&cluster, 2, &[2, 3, 4], &[]).await;

    // Values that contradict the node are refused, in both forms of the command.
    let replica = cluster.write_node().unwrap();
    let address = started(&replica).await;
    desk.refused("operator", &["cluster", "add", &address, "--id", "9"], 1, "has id 5, not 9");
    let mistyped =
        ["cluster", "add", "--id", "5", "--name", "node5", "--data-centre", "man", "--raft-address", &address];
    let mistyped = [&mistyped[..], &["--client-address", "127.0.0.2:1"]].concat();
    desk.refused("operator", &mistyped, 1, "the client address of node 5 is");
    desk.done("operator", Form::Json, &["cluster", "add", &address, "--read-replica"]);
    replica.wait_ready().await.unwrap();

    // A later learner is promoted, so the read replica would have been by then.
    let sixth = cluster.write_node().unwrap();
    started(&sixth).await;
    desk.done("operator", Form::Table, &["cluster", "add", &sixth.client_address().unwrap()]).shows(&["node6"]);
    wait_members(&cluster, 2, &[2, 3, 4, 6], &[5]).await;
    desk.done("operator", Form::Table, &["cluster", "promote", "6", "--yes"]);
    cluster.client("operator").unwrap().admin().promote(6).await.unwrap();
    desk.done("operator", Form::Table, &["cluster", "remove", "6", "--yes"]);
    sixth.kill().unwrap();

    // A learner from release 0.1.0 has no record of how it joined. It stays a learner while the leader is replaced.
    replica.kill().unwrap();
    std::fs::remove_file(replica.directories().unwrap()[0].join("joined-as")).unwrap();
    started(&replica).await;
    replica.wait_ready().await.unwrap();
    wait_until("leadership in the preferred data centre", LIMIT, leader_in_edi).await.unwrap();
    let address = started(&cluster.write_node().unwrap()).await;
    desk.done("operator", Form::Json, &["cluster", "replace", "3", &address, "--yes"]);
    third.kill().unwrap();
    wait_members(&cluster, 2, &[2, 4, 7], &[5]).await;
    assert_eq!(
        traffic::held_by_every_node(&cluster, &bureau(&cluster).with_deadline(LIMIT), &written).await.unwrap().len(),
        4
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_membership_follows_new_addresses_and_clients_need_only_their_seeds() {
    // With two voters, the membership cannot change without the vote of the node that has moved.
    let cluster = LocalCluster::builder().nodes(2).write().unwrap();
    let [first, second] = [1, 2].map(|id| cluster.node(id).unwrap());
    tokio::join!(started(&first), started(&second));
    cluster.form().await.unwrap();
    let client = bureau(&cluster);
    let mut written = vec![traffic::create(&client, known::numbered("moved", 1)).await.unwrap()];
    second.kill().unwrap();
    second
        .configure(|config| {
            config.listen.client = shifted(config.listen.client, 3);
            config.listen.raft = shifted(config.listen.raft, 3);
        })
        .unwrap();
    started(&second).await;
    wait_addresses_follow(&cluster).await;
    written.push(traffic::create(&client, known::numbered("moved", 2)).await.unwrap());
    let moved = second.client_address().unwrap();
    let follows = || async { Ok(client.nodes().iter().any(|node| node.address == moved).then_some(())) };
    wait_until("the running client to learn the address", LIMIT, follows).await.unwrap();

    // Both move at once, and find each other through the list. They now advertise client ports that accept nothing.
    cluster.kill_all().unwrap();
    let mut silent = Vec::new();
    for node in cluster.nodes() {
        let port = TcpListener::bind((node.config().unwrap().listen.client.ip(), 0)).await.unwrap();
        node.configure(|config| {
            config.listen.raft = shifted(config.listen.ops.parse().unwrap(), 3);
            config.advertise.client = Some(port.local_addr().unwrap().to_string());
        })
        .unwrap();
        silent.push(port);
    }
    list_initial_members(&cluster);
    cluster.start_all().unwrap();
    wait_addresses_follow(&cluster).await;

    // The only seed is a round-robin load balancer, at an address that no certificate names.
    let balancer = TcpListener::bind("127.0.0.9:0").await.unwrap();
    let seed = balancer.local_addr().unwrap().to_string();
    let backends = [&first, &second].map(|node| node.config().unwrap().listen.client);
    let mut balancing = JoinSet::new();
    balancing.spawn(async move {
        for backend in backends.into_iter().cycle() {
            let (mut near, _) = balancer.accept().await.unwrap();
            tokio::spawn(async move { copy_bidirectional(&mut near, &mut TcpStream::connect(backend).await?).await });
        }
    });
    for name in ["bureau", "operator"] {
        let mut config = cluster.client_config(name).unwrap();
        (config.cluster.seeds, config.tls.server_name) = (vec![seed.clone()], Some("localhost".into()));
        std::fs::write(cluster.client_config_path(name).unwrap(), config.to_toml()).unwrap();
    }
    let client = bureau(&cluster);
    written.push(traffic::create(&client, known::numbered("moved", 3)).await.unwrap());
    for write in &written {
        let get = alert_proto::v1::GetRequest { alert_id: write.alert_id.clone(), ..Default::default() };
        client.get(get).await.unwrap();
    }
    let desk = Desk::new(&cluster);
    let transfer = ["cluster", "transfer-leader", "--yes"];
    let leader = |arguments: &[&str]| desk.done("operator", Form::Json, arguments).value(Form::Json, "/leaderId", "");
    let leaders = [leader(&transfer), leader(&transfer)];
    assert_eq!(BTreeSet::from(leaders.clone()), BTreeSet::from(["1".to_owned(), "2".to_owned()]));

    // --node is used for every call of a command, although the node advertises another address.
    let direct = backends[usize::from(leaders[1] == "2")].to_string();
    assert_eq!(leader(&[&transfer[..], &["--node", &direct]].concat()), leaders[0]);
}
