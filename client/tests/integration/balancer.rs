//! A client that reaches only a load balancer. Uses a fake cluster in virtual time.

use std::{
    collections::BTreeSet,
    io,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

use alert_client::{AlertClient, BoxFuture, Connector, Io, pb};
use tokio::time::{Instant, sleep};

use crate::fake::{FakeCluster, MemoryConnector, passport};

const FRONT: &str = "balancer:1";

/// Sends each connection to the next node of `order` that accepts it.
struct Balancer {
    nodes: Arc<MemoryConnector>,
    order: &'static [u64],
    connections: Arc<AtomicUsize>,
}

impl Connector for Balancer {
    fn connect(&self, address: &str) -> BoxFuture<io::Result<Box<dyn Io>>> {
        if address != FRONT {
            return Box::pin(async { Err(io::ErrorKind::HostUnreachable.into()) });
        }
        let (nodes, order, first) = (self.nodes.clone(), self.order, self.connections.fetch_add(1, Ordering::Relaxed));
        Box::pin(async move {
            for id in order.iter().cycle().skip(first).take(order.len()) {
                if let Ok(connection) = nodes.connect(&format!("n{id}:1")).await {
                    return Ok(connection);
                }
            }
            Err(io::ErrorKind::ConnectionReset.into())
        })
    }
}

fn behind(cluster: &FakeCluster, order: &'static [u64]) -> (AlertClient, Arc<AtomicUsize>) {
    let balancer = Balancer { nodes: cluster.connector().into(), order, connections: Arc::default() };
    let connections = balancer.connections.clone();
    (cluster.builder_with_seeds(vec![FRONT.into()]).connector(Arc::new(balancer)).build().unwrap(), connections)
}

/// Searches for `seconds`, and returns the nodes that were asked in the last one. No search may take a second.
async fn searched(cluster: &FakeCluster, client: &AlertClient, seconds: u64) -> Vec<u64> {
    for _ in 0..seconds {
        cluster.state().calls.clear();
        for _ in 0..50 {
            let began = Instant::now();
            client.search(pb::SearchRequest::new(pb::Query::document("X1"))).await.unwrap();
            assert!(began.elapsed() < Duration::from_secs(1), "{:?}", began.elapsed());
            sleep(Duration::from_millis(20)).await;
        }
    }
    BTreeSet::from_iter(cluster.state().calls.iter().map(|it| it.0)).into_iter().collect()
}

#[tokio::test(start_paused = true)]
async fn reads_reach_both_followers_and_writes_the_leader_whatever_the_balancer_chooses() {
    for order in [&[1, 2, 3][..], &[1, 1, 1, 1, 2, 2, 3]] {
        let cluster = FakeCluster::in_memory(3);
        let (client, connections) = behind(&cluster, order);
        assert_eq!(searched(&cluster, &client, 3).await, [2, 3]);
        let opened = connections.load(Ordering::Relaxed);
        assert_eq!(searched(&cluster, &client, 20).await, [2, 3]);
        assert!(client.nodes().iter().all(|it| it.trouble.is_none()), "{:?}", client.nodes());
        cluster.state().calls.clear();
        client.create(pb::CreateRequest::new(passport("1", 1))).await.unwrap();
        assert_eq!((cluster.state().calls[0].0, connections.load(Ordering::Relaxed)), (1, opened));
    }
}

#[tokio::test(start_paused = true)]
async fn a_silent_node_loses_its_reads_and_gets_them_back() {
    let cluster = FakeCluster::in_memory(3);
    let (client, _) = behind(&cluster, &[1, 2, 3]);
    searched(&cluster, &client, 2).await;
    cluster.behave(2, |node| (node.hangs, node.is_down) = (true, true));
    assert_eq!(searched(&cluster, &client, 3).await, [3]);
    cluster.behave(2, |node| (node.hangs, node.is_down) = (false, false));
    assert_eq!(searched(&cluster, &client, 20).await, [2, 3]);
}

#[tokio::test(start_paused = true)]
async fn a_tunnel_to_one_node_is_not_flooded_with_connections() {
    let cluster = FakeCluster::in_memory(3);
    let (client, connections) = behind(&cluster, &[2]);
    assert_eq!(searched(&cluster, &client, 60).await, [2]);
    assert!(connections.load(Ordering::Relaxed) <= 7 + 2 * 12, "{connections:?}");
}

#[tokio::test(start_paused = true)]
async fn reads_that_must_stay_at_home_are_refused_and_writes_are_not() {
    let cluster = FakeCluster::in_memory(3);
    let balancer = Balancer { nodes: cluster.connector().into(), order: &[2, 3, 1], connections: Arc::default() };
    let builder = cluster.builder_with_seeds(vec![FRONT.into()]).connector(Arc::new(balancer));
    let client = builder.data_centre("dc-2").reads_only_at_home().build().unwrap();
    client.create(pb::CreateRequest::new(passport("1", 1))).await.unwrap();
    sleep(Duration::from_millis(100)).await;
    let query = pb::Query::document("X1");
    for error in [client.check(query.clone()).await.unwrap_err(), client.check_all([query]).await.unwrap_err()] {
        assert!(error.message.contains("only a load balancer"), "{error}");
    }
}
