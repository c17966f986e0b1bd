//! The multiplexed stream against a fake cluster, in virtual time. The tests of calls and routing use it too.

use std::{
    io,
    sync::{Arc, Mutex},
    time::Duration,
};

use alert_client::{AlertClient, AlertClientBuilder, BoxFuture, Connector, Error, Io, codes, limits, pb};
use futures::future::{join_all, try_join_all};
use tokio::{
    task::JoinSet,
    time::{sleep, timeout},
};
use tonic::{Code, Status};

use crate::fake::{FakeCluster, MemoryConnector, passport, refusal};

const SECOND: Duration = Duration::from_secs(1);

fn create(reference: &str) -> pb::CreateRequest {
    pb::CreateRequest { alert: Some(passport(reference, 1)), ..Default::default() }
}

async fn search(client: &AlertClient) -> Result<pb::SearchResponse, Error> {
    client.search(pb::SearchRequest::default()).await
}

/// Returns once all tasks are idle.
async fn settle() {
    sleep(Duration::from_millis(10)).await;
}

/// A client after its first call, which starts the stream.
async fn connected(builder: AlertClientBuilder) -> AlertClient {
    let client = builder.build().unwrap();
    search(&client).await.unwrap();
    settle().await;
    client
}

/// The number of calls in each frame that had any, since the last look.
fn frames(cluster: &FakeCluster) -> Vec<usize> {
    let frames = std::mem::take(&mut cluster.state().frames);
    frames.iter().map(|frame| frame.calls.len()).filter(|calls| *calls > 0).collect()
}

/// Connects through a relay, so that a test can cut the connections.
struct Relay {
    nodes: MemoryConnector,
    tasks: Mutex<JoinSet<()>>,
}

impl Relay {
    fn to(cluster: &FakeCluster) -> Arc<Self> {
        Arc::new(Self { nodes: cluster.connector(), tasks: Mutex::default() })
    }

    fn cut(&self) {
        self.tasks.lock().unwrap().abort_all();
    }
}

impl Connector for Relay {
    fn connect(&self, address: &str) -> BoxFuture<io::Result<Box<dyn Io>>> {
        let (connecting, (near, mut far)) = (self.nodes.connect(address), tokio::io::duplex(1 << 20));
        self.tasks.lock().unwrap().spawn(async move {
            if let Ok(mut node) = connecting.await {
                drop(tokio::io::copy_bidirectional(&mut far, &mut node).await);
            }
        });
        Box::pin(async { Ok(Box::new(near) as Box<dyn Io>) })
    }
}

#[tokio::test(start_paused = true)]
async fn waiting_calls_share_a_frame_and_each_gets_its_own_result() {
    let cluster = FakeCluster::in_memory(1);
    let client = connected(cluster.builder()).await;
    let references: Vec<_> = (0..50).map(|number| number.to_string()).collect();
    let written = try_join_all(references.iter().map(|reference| client.create(create(reference)))).await.unwrap();
    assert_eq!(frames(&cluster).iter().sum::<usize>(), 50);

    let ids = written.iter().map(|written| written.alert_id.clone()).take(9).chain(["missing".to_owned()]);
    let gets = ids.map(|alert_id| client.get(pb::GetRequest { alert_id, ..Default::default() }));
    let mut results = join_all(gets).await;
    assert_eq!(results.pop().unwrap().unwrap_err().code, "NOT_FOUND");
    for (result, reference) in results.into_iter().zip(&references) {
        assert_eq!(&result.unwrap().record.unwrap().alert.unwrap().core.unwrap().source.unwrap().reference, reference);
    }
    assert_eq!((frames(&cluster), cluster.state().streams_requested), (vec![10], 1));
}

#[tokio::test(start_paused = true)]
async fn a_lone_call_is_sent_at_once_with_its_deadline() {
    let cluster = FakeCluster::in_memory(1);
    let client = connected(cluster.builder()).await;
    search(&client).await.unwrap();
    assert_eq!(u128::from(cluster.state().frames[0].calls[0].timeout_us), limits::READ_DEADLINE.as_micros());
}

#[tokio::test(start_paused = true)]
async fn large_requests_and_methods_outside_the_terms_are_unary() {
    let cluster = FakeCluster::in_memory(1);
    let client = connected(cluster.builder()).await;
    client.create(create(&"9".repeat(limits::FRAMED_REQUEST_BYTES_MAX))).await.unwrap();
    client.list(pb::ListRequest::default()).await.unwrap();
    assert_eq!(frames(&cluster), [0; 0]);

    let large = |number| client.create(create(&format!("{number}{}", "9".repeat(25_000))));
    try_join_all((0..30).map(large)).await.unwrap();
    let sizes: Vec<_> = cluster.state().frames.iter().map(prost::Message::encoded_len).collect();
    let most = limits::CALL_FRAME_BYTES + limits::FRAMED_REQUEST_BYTES_MAX;
    assert!(sizes.len() > 1 && sizes.iter().all(|bytes| *bytes <= most), "{sizes:?}");
}

#[tokio::test(start_paused = true)]
async fn multiplexing_can_be_switched_off() {
    let cluster = FakeCluster::in_memory(1);
    let client = connected(cluster.builder().without_multiplexing()).await;
    search(&client).await.unwrap();
    assert_eq!(cluster.state().streams_requested, 0);
}

#[tokio::test(start_paused = true)]
async fn a_refused_stream_is_tried_again_after_a_pause() {
    let cluster = FakeCluster::in_memory(1);
    cluster.behave(1, |node| node.refuses_multiplexing = Some(Status::unavailable("")));
    let client = connected(cluster.builder()).await;
    for (pause, requested) in [(Duration::ZERO, 1), (limits::MULTIPLEX_REOPEN_PAUSE, 2)] {
        sleep(pause).await;
        search(&client).await.unwrap();
        settle().await;
        assert_eq!(cluster.state().streams_requested, requested);
    }
}

#[tokio::test(start_paused = true)]
async fn calls_beyond_the_limit_wait_and_a_dropped_call_is_cancelled_or_never_sent() {
    let cluster = FakeCluster::in_memory(1);
    cluster.behave(1, |node| node.multiplexed_calls_max = Some(2));
    let client = connected(cluster.builder()).await;
    cluster.behave(1, |node| node.takes = SECOND / 10);
    try_join_all((0..5).map(|_| search(&client))).await.unwrap();
    let sent = frames(&cluster);
    assert!(sent.iter().sum::<usize>() == 5 && sent.iter().all(|calls| *calls <= 2), "{sent:?}");

    let abandoned = join_all(["1", "2", "3"].map(|reference| client.create(create(reference))));
    timeout(SECOND / 20, abandoned).await.unwrap_err();
    sleep(SECOND).await;
    let cancelled: usize = cluster.state().frames.iter().map(|frame| frame.cancelled.len()).sum();
    assert_eq!((frames(&cluster), cancelled, cluster.state().effects), (vec![2], 2, 0));
    try_join_all((0..2).map(|_| search(&client))).await.unwrap();
    assert_eq!(frames(&cluster), [2], "the cancelled calls have freed their slots");
}

#[tokio::test(start_paused = true)]
async fn a_write_on_a_broken_stream_is_retried_under_its_request_id() {
    let cluster = FakeCluster::in_memory(1);
    let client = connected(cluster.builder()).await;
    // Whatever the stream's error says, it is not about this call.
    let detail = pb::ErrorDetail { code: "REQUEST_INVALID".into(), ..Default::default() };
    cluster.behave(1, |node| node.ends_multiplexing = Some(refusal(Code::InvalidArgument, detail)));
    assert!(client.create(create("1")).await.unwrap().repeated_request);
    assert_eq!(cluster.state().effects, 1);
    settle().await;
    search(&client).await.unwrap();
    assert_eq!((frames(&cluster), cluster.state().streams_requested), (vec![1, 1], 2));
}

#[tokio::test(start_paused = true)]
async fn only_a_write_that_was_sent_before_the_connection_broke_may_have_been_applied() {
    let cluster = FakeCluster::in_memory(1);
    cluster.behave(1, |node| node.multiplexed_calls_max = Some(1));
    let relay = Relay::to(&cluster);
    let client = connected(cluster.builder().connector(relay.clone())).await;
    cluster.behave(1, |node| node.hangs = true);
    let cut = async {
        settle().await;
        // Every further attempt is rejected before the log is asked.
        let detail = pb::ErrorDetail { code: "NOT_PERMITTED".into(), ..Default::default() };
        cluster.behave(1, |node| node.errors = vec![refusal(Code::PermissionDenied, detail); 2].into());
        relay.cut();
    };
    let (sent, unsent, ()) = tokio::join!(biased; client.create(create("1")), client.create(create("2")), cut);
    let (sent, unsent) = (sent.unwrap_err(), unsent.unwrap_err());
    assert_eq!((sent.code.as_str(), sent.maybe_applied), ("NOT_PERMITTED", true));
    assert_eq!((unsent.code.as_str(), unsent.maybe_applied), ("NOT_PERMITTED", false));
}

#[tokio::test(start_paused = true)]
async fn a_write_without_a_result_from_a_stopping_node_was_not_applied() {
    let cluster = FakeCluster::in_memory(1);
    let client = connected(cluster.builder()).await;
    let stopping = pb::ErrorDetail { code: codes::STOPPING.into(), retryable: true, ..Default::default() };
    let rejected = pb::ErrorDetail { code: "NOT_PERMITTED".into(), ..Default::default() };
    cluster.behave(1, |node| {
        node.ends_multiplexing = Some(refusal(Code::Unavailable, stopping));
        node.errors = vec![refusal(Code::PermissionDenied, rejected); 2].into();
    });
    let error = client.create(create("1")).await.unwrap_err();
    assert_eq!((error.attempts, error.maybe_applied), (2, false));
}

#[tokio::test(start_paused = true)]
async fn each_connection_has_one_stream_and_it_ends_with_the_client() {
    let cluster = FakeCluster::in_memory(1);
    let client = connected(cluster.builder().connections_per_node(2)).await;
    try_join_all((0..20).map(|_| search(&client))).await.unwrap();
    settle().await;
    assert_eq!(cluster.state().streams_open, 2);
    drop(client);
    settle().await;
    assert_eq!(cluster.state().streams_open, 0);
}
