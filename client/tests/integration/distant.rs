//! A client with the default settings, 800 ms and 512 kbit/s away from the cluster, in virtual time.

use std::{io, sync::Arc, time::Duration};

use alert_client::{AlertClient, BoxFuture, Connector, Io, pb};
use futures::{StreamExt, stream};
use parking_lot::Mutex;
use tokio::{
    io::copy_bidirectional,
    time::{Instant, sleep},
};

use crate::{
    fake::{FakeCluster, passport},
    shaping::{self, Shape},
};

const ROUND_TRIP: Duration = Duration::from_millis(800);
const BITS_PER_SECOND: u32 = 512_000;

/// All connections share one link.
struct Distant<C>(C, [Arc<Mutex<Shape>>; 2]);

impl<C: Connector> Connector for Distant<C> {
    fn connect(&self, address: &str) -> BoxFuture<io::Result<Box<dyn Io>>> {
        let (node, [there, back]) = (self.0.connect(address), self.1.clone());
        Box::pin(async move {
            // TCP, TLS, and the node's first frame.
            sleep(ROUND_TRIP * 3).await;
            let (mut node, (near, mut far)) = (node.await?, shaping::connection(there, back, None));
            tokio::spawn(async move { copy_bidirectional(&mut far, &mut node).await });
            Ok(Box::new(near) as Box<dyn Io>)
        })
    }
}

fn distant_client(cluster: &FakeCluster) -> AlertClient {
    let shapes = [(); 2].map(|()| {
        let mut shape = Shape::default();
        (shape.delay, shape.bits_per_second) = (ROUND_TRIP / 2, Some(BITS_PER_SECOND));
        Arc::new(Mutex::new(shape))
    });
    cluster.builder().cluster_id("fake").connector(Arc::new(Distant(cluster.connector(), shapes))).build().unwrap()
}

#[tokio::test(start_paused = true)]
async fn every_call_succeeds_from_the_first_one_on() {
    for nodes in [1, 3] {
        let cluster = FakeCluster::in_memory(nodes);
        let client = distant_client(&cluster);
        for number in 0..30 {
            client.search(pb::SearchRequest::new(pb::Query::document("1"))).await.unwrap();
            client.create(pb::CreateRequest::new(passport(&number.to_string(), 1))).await.unwrap();
        }
        assert!(client.nodes().iter().all(|node| node.trouble.is_none()), "{:?}", client.nodes());
    }
}

#[tokio::test(start_paused = true)]
async fn an_import_and_an_export_run_at_the_speed_of_the_link() {
    for (count, note_bytes) in [(200, 6_000), (8, 240_000)] {
        let cluster = FakeCluster::in_memory(3);
        let client = distant_client(&cluster);
        let limit = Duration::from_secs(count * note_bytes * 8) / BITS_PER_SECOND * 3 / 2;
        let lines = (1..=count).map(move |line| {
            let internal = Some(pb::InternalSection { note: "x".repeat(note_bytes as usize), ..Default::default() });
            pb::ImportLine { line, alert: Some(pb::Alert { internal, ..passport(&line.to_string(), 1) }) }
        });
        let began = Instant::now();
        assert_eq!(client.import(stream::iter(lines)).map(Result::unwrap).count().await as u64, count);
        assert!(began.elapsed() < limit, "import: {:?} of {limit:?}", began.elapsed());

        let began = Instant::now();
        let export = client.export(pb::ExportRequest::default()).map(|page| page.unwrap().records).concat();
        let searches = async {
            for node in cluster.addresses().iter().cycle().take(9) {
                client.at_node(node).search(pb::SearchRequest::new(pb::Query::document("1"))).await.unwrap();
            }
        };
        let (records, ()) = tokio::join!(export, searches);
        assert_eq!(records.len() as u64, count);
        assert!(began.elapsed() < limit, "export: {:?} of {limit:?}", began.elapsed());
    }
}

#[tokio::test(start_paused = true)]
async fn a_response_counts_after_its_attempt_has_timed_out() {
    let cluster = FakeCluster::in_memory(3);
    (1..=3).for_each(|id| cluster.behave(id, |node| node.takes = Duration::from_secs(4)));
    for builder in [cluster.builder(), cluster.builder().seed(99).without_multiplexing()] {
        let client = builder.build().unwrap().with_deadline(Duration::from_secs(5));
        for _ in 0..3 {
            client.search(pb::SearchRequest::new(pb::Query::document("1"))).await.unwrap();
            let effects = cluster.state().effects;
            client.create(pb::CreateRequest::new(passport(&effects.to_string(), 1))).await.unwrap();
            sleep(Duration::from_secs(5)).await;
            assert_eq!(cluster.state().effects, effects + 1);
        }
    }
}
