//! The multiplexed stream, driven frame by frame. Time is virtual: a sleep returns only once the node is idle.

use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_api::{AdmissionLimits, ApiOptions, Class, detail_of};
use alert_core::{
    alert::Caller,
    pb,
    pb::{multiplex_service_client::MultiplexServiceClient, search_service_client::SearchServiceClient},
};
use alert_proto::Unary;
use alert_runtime::{
    backend::Level,
    health::Condition,
    limits::{ANSWER_STEP, CALL_FRAME_BYTES_MAX, FRAMED_REQUEST_BYTES_MAX, GROUP_SEARCHES_MAX, RESULT_FRAME_BYTES},
};
use hyper_util::rt::TokioIo;
use prost::Message;
use tokio::{
    sync::mpsc,
    time::{Instant, sleep},
};
use tokio_stream::wrappers::UnboundedReceiverStream;
use tonic::{
    Code, Status, Streaming,
    transport::{Channel, Endpoint},
};

use super::{World, context, create, nca, partner, search, under};

struct Client {
    terms: pb::MultiplexTerms,
    calls: mpsc::UnboundedSender<pb::CallFrame>,
    results: Streaming<pb::ResultFrame>,
}

impl Client {
    async fn of(world: &World, caller: Caller) -> Self {
        Self::over(world.channel(caller).await).await.unwrap()
    }

    async fn over(channel: Channel) -> Result<Self, Status> {
        let (calls, frames) = mpsc::unbounded_channel();
        let opened = MultiplexServiceClient::new(channel).open(UnboundedReceiverStream::new(frames)).await?;
        let mut results = opened.into_inner();
        let terms = results.message().await?.unwrap().terms.unwrap();
        Ok(Self { terms, calls, results })
    }

    fn call<M: Unary>(&self, id: u64, request: &M) -> pb::FramedCall {
        let method = self.terms.methods.iter().position(|method| method == M::PATH).unwrap() as u32;
        pb::FramedCall { id, method, timeout_us: 0, request: request.encode_to_vec().into() }
    }

    fn send(&self, calls: impl IntoIterator<Item = pb::FramedCall>) {
        self.calls.send(pb::CallFrame { calls: calls.into_iter().collect(), cancelled: Vec::new() }).unwrap();
    }

    fn cancel(&self, cancelled: &[u64]) {
        self.calls.send(pb::CallFrame { calls: Vec::new(), cancelled: cancelled.to_vec() }).unwrap();
    }

    /// The next `count` results, by id.
    async fn results(&mut self, count: usize) -> BTreeMap<u64, pb::FramedResult> {
        let mut results = Vec::new();
        while results.len() < count {
            results.extend(self.results.message().await.unwrap().unwrap().results);
        }
        assert_eq!(results.len(), count, "{results:?}");
        results.into_iter().map(|result| (result.id, result)).collect()
    }

    /// The ids and outcomes of the next `count` results, as "1 Ok, 2 NOT_FOUND".
    async fn outcomes(&mut self, count: usize) -> String {
        let results = self.results(count).await;
        results.iter().map(|(id, result)| format!("{id} {}", outcome(result))).collect::<Vec<_>>().join(", ")
    }

    /// The error code with which the stream ends next.
    async fn end(&mut self) -> String {
        code_of(&self.results.message().await.unwrap_err())
    }
}

fn code_of(status: &Status) -> String {
    detail_of(status).map_or_else(|| format!("{:?}", status.code()), |detail| detail.code)
}

fn status(result: &pb::FramedResult) -> Status {
    Status::with_details(result.code.into(), &result.error, result.error_details.clone())
}

fn outcome(result: &pb::FramedResult) -> String {
    code_of(&status(result))
}

fn searched(result: &pb::FramedResult) -> pb::SearchResponse {
    assert_eq!(outcome(result), "Ok");
    pb::SearchResponse::decode(result.response.clone()).unwrap()
}

/// A search that waits until its deadline.
fn slow(world: &World) -> pb::SearchRequest {
    pb::SearchRequest { read: world.ahead(), ..search(context()) }
}

async fn settle() {
    sleep(Duration::from_millis(100)).await;
}

#[tokio::test(start_paused = true)]
async fn each_call_of_a_frame_has_its_own_context_result_and_audit_record() {
    let world = World::new();
    let alert_id = world.create(1, "arrest");
    let by = |officer: &str| context().map(|context| pb::CallContext { officer_ref: officer.into(), ..context });
    let get = |officer, alert_id: &str| pb::GetRequest {
        context: by(officer),
        alert_id: alert_id.into(),
        ..Default::default()
    };
    let mut client = Client::of(&world, nca()).await;
    client.send([
        client.call(1, &search(by("a"))),
        client.call(2, &get("b", &alert_id)),
        client.call(3, &get("c", "0190b0a2-7c3d-7000-8000-00000000ffff")),
        client.call(4, &search(None)),
        client.call(5, &create(1, 2)),
        pb::FramedCall { request: vec![0xff].into(), ..client.call(6, &search(None)) },
    ]);
    let results = client.results(6).await;
    let outcomes: Vec<_> = results.values().map(outcome).collect();
    assert_eq!(outcomes, ["Ok", "Ok", "NOT_FOUND", "CONTEXT_INVALID", "Ok", "Internal"]);
    assert_eq!(searched(&results[&1]).sources[0].candidates[0].alert_id, alert_id);
    let entries = world.audit.entries.lock().clone();
    let mut logged: Vec<_> =
        entries.iter().map(|entry| (entry.context.officer_ref.as_str(), entry.operation, entry.outcome)).collect();
    logged.sort_by_key(|(officer, ..)| *officer);
    let (ok, missing) = (Code::Ok, Code::NotFound);
    assert_eq!(logged.remove(0), ("", "search", Code::InvalidArgument));
    assert_eq!(logged, [("a", "search", ok), ("b", "get", ok), ("c", "get", missing)]);
    assert_eq!(world.store.committed()[0].0.operation, "create");

    let unary = world.search(nca()).await.search(search(None)).await.unwrap_err();
    let framed = status(&results[&4]);
    assert_eq!((framed.code(), framed.message()), (unary.code(), unary.message()));
    assert_eq!(pb::ErrorDetail::decode(framed.details()).unwrap(), detail_of(&unary).unwrap());
}

#[tokio::test(start_paused = true)]
async fn each_write_of_a_frame_has_its_own_result_and_takes_effect_once() {
    let world = World::new();
    let mut client = Client::of(&world, nca()).await;
    let empty = pb::CreateRequest { alert: None, ..create(2, 2) };
    let writes = [create(1, 1), empty, create(1, 1), create(1, 3), create(3, 3)];
    client.send(writes.iter().zip(1..).map(|(write, id)| client.call(id, write)));
    let results = client.results(5).await;
    let outcomes: Vec<_> = results.values().map(outcome).collect();
    assert_eq!(outcomes, ["Ok", "REQUEST_INVALID", "Ok", "REQUEST_ID_REUSED", "Ok"]);
    let [first, again, other] = [1, 3, 5].map(|id| pb::WriteResponse::decode(results[&id].response.clone()).unwrap());
    assert!(again.repeated_request && again.alert_id == first.alert_id && other.alert_id != first.alert_id);
}

#[tokio::test(start_paused = true)]
async fn a_request_that_does_not_decode_is_not_counted_as_an_internal_error() {
    let recorder = metrics_exporter_prometheus::PrometheusBuilder::new().build_recorder();
    let _recording = metrics::set_default_local_recorder(&recorder);
    let world = World::new();
    let mut client = Client::of(&world, nca()).await;
    let call = |id| client.call(id, &search(context()));
    client.send([call(1), pb::FramedCall { request: vec![0xff].into(), ..call(2) }, call(3)]);
    assert_eq!(client.outcomes(3).await, "1 Ok, 2 Internal, 3 Ok");
    let metrics = recorder.handle().render();
    let calls = Vec::from_iter(metrics.lines().filter(|line| line.starts_with("alertstore_calls_total")));
    assert_eq!(calls, [r#"alertstore_calls_total{method="search",code="OK"} 2"#]);
}

#[tokio::test(start_paused = true)]
async fn multiplexed_searches_are_counted() {
    super::outcomes::assert_counted(async |world| {
        let mut client = Client::of(world, nca()).await;
        client.send(super::outcomes::searches().iter().zip(1..).map(|(request, id)| client.call(id, request)));
        client.results(3).await;
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_role_opens_the_same_calls_on_the_stream_as_without_it() {
    let world = World::new();
    world.agree("fr-1");
    let mut client = Client::of(&world, partner()).await;
    client.send([client.call(1, &search(under("fr-1"))), client.call(2, &create(1, 1))]);
    assert_eq!(client.outcomes(2).await, "1 Ok, 2 NOT_PERMITTED");
}

#[tokio::test(start_paused = true)]
async fn a_frame_shares_one_snapshot_and_token_for_each_level_and_the_next_frame_has_its_own() {
    let world = World::new();
    let mut client = Client::of(&world, nca()).await;
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Linearizable as i32, ..Default::default() });
    let (bounded, linearizable) = (search(context()), pb::SearchRequest { read, ..search(context()) });
    client.send((0..6).map(|id| client.call(id, if id < 3 { &bounded } else { &linearizable })));
    let mut answers: Vec<_> = client.results(6).await.values().map(|one| searched(one).answer.unwrap()).collect();
    assert_eq!(*world.store.levels.lock(), [Level::Bounded(Duration::from_secs(1)), Level::Linearizable]);
    let receipts: Vec<_> = answers.iter().map(|answer| answer.receipt.clone()).collect();
    assert!(receipts.windows(2).all(|pair| pair[0] != pair[1]), "{receipts:?}");

    // At the same revision: equal tokens must not show that nothing was written in between.
    client.send([client.call(6, &linearizable)]);
    answers.push(searched(&client.results(1).await[&6]).answer.unwrap());
    let equal: Vec<_> = answers.chunk_by(|one, next| one.token == next.token).map(<[_]>::len).collect();
    assert_eq!(equal, [3, 3, 1]);

    world.create(1, "arrest");
    client.send([client.call(7, &linearizable)]);
    assert_eq!(searched(&client.results(1).await[&7]).sources[0].candidates.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_call_outlasts_the_shared_read_of_a_call_with_less_time() {
    let world = World::new();
    let (mut client, began) = (Client::of(&world, nca()).await, Instant::now());
    let call = |seconds| pb::FramedCall { timeout_us: seconds * 1_000_000, ..client.call(seconds, &slow(&world)) };
    client.send([call(3), call(1)]);
    for seconds in [1, 3] {
        assert!(client.results(1).await.contains_key(&seconds));
        assert_eq!(began.elapsed().as_secs_f64().round(), seconds as f64);
    }
}

#[tokio::test(start_paused = true)]
async fn a_cancelled_search_leaves_its_group_and_the_others_are_answered() {
    let world = World::new();
    world.agree("fr-1");
    let mut client = Client::of(&world, partner()).await;
    client.send((1..=3).map(|id| client.call(id, &search(under("fr-1")))));
    sleep(ANSWER_STEP / 5).await;
    client.cancel(&[2]);
    assert_eq!(client.outcomes(3).await, "1 Ok, 2 Cancelled, 3 Ok");
}

#[tokio::test(start_paused = true)]
async fn a_slow_call_delays_no_other_and_ends_at_its_own_deadline() {
    let world = World::new();
    let mut client = Client::of(&world, nca()).await;
    *world.store.hangs.lock() = true;
    client.send([
        pb::FramedCall { timeout_us: 3_000_000, ..client.call(1, &create(1, 1)) },
        pb::FramedCall { timeout_us: 2_000_000, ..client.call(2, &slow(&world)) },
        pb::FramedCall { timeout_us: 1_000_000, ..client.call(3, &slow(&world)) },
        client.call(4, &search(context())),
    ]);
    assert_eq!(client.outcomes(1).await, "4 Ok");
    assert_eq!(client.outcomes(1).await, "3 DEADLINE_EXCEEDED");
    client.send([client.call(5, &search(context()))]);
    assert_eq!(client.outcomes(1).await, "5 Ok");
    assert_eq!(client.outcomes(1).await, "2 DEADLINE_EXCEEDED");
    assert!(detail_of(&status(&client.results(1).await[&1])).unwrap().maybe_applied);
}

#[tokio::test(start_paused = true)]
async fn a_cancelled_call_and_a_dropped_stream_free_their_slots_and_audit_their_writes() {
    let world = World::new();
    let mut client = Client::of(&world, nca()).await;
    *world.store.hangs.lock() = true;
    let cancelled = || world.audit.entries.lock().iter().filter(|entry| entry.outcome == Code::Cancelled).count();
    let counts = || (world.api.admission().under_way(Class::Search), cancelled());
    client.send([1, 2].map(|id| client.call(id, &slow(&world))));
    client.send([3, 4].map(|id| client.call(id, &create(id, id))));
    settle().await;
    assert_eq!(counts(), (2, 0));
    client.cancel(&[1, 3, 99]);
    assert_eq!(client.outcomes(2).await, "1 Cancelled, 3 Cancelled");
    settle().await;
    assert_eq!(counts(), (1, 1));
    drop(client);
    settle().await;
    assert_eq!(counts(), (0, 2));
}

#[tokio::test(start_paused = true)]
async fn no_result_of_a_frame_leaves_before_its_audit_record_is_durable() {
    let world = World::new();
    world.create(1, "arrest");
    let mut client = Client::of(&world, nca()).await;
    *world.audit.hangs.lock() = true;
    client.send([1, 2].map(|id| client.call(id, &search(context()))));
    assert_eq!(client.outcomes(2).await, "1 DEADLINE_EXCEEDED, 2 DEADLINE_EXCEEDED");
    (*world.audit.hangs.lock(), *world.audit.broken.lock()) = (false, true);
    client.send([1, 2].map(|id| client.call(id, &search(context()))));
    assert_eq!(client.outcomes(2).await, "1 AUDIT_UNAVAILABLE, 2 AUDIT_UNAVAILABLE");
}

#[tokio::test(start_paused = true)]
async fn each_call_of_a_frame_counts_against_the_quotas() {
    let admission = AdmissionLimits { caller_calls_per_s: 1, caller_burst_calls: 3, ..AdmissionLimits::default() };
    let world = World::with(ApiOptions { admission, ..ApiOptions::default() });
    let quota = Some(pb::Quota { per_second: 1, burst: 2, per_day: 0 });
    world.put_agreement(&pb::Agreement { quota, ..super::agreement("fr-1") });
    let mut national = Client::of(&world, nca()).await;
    national.send((1..=4).map(|id| national.call(id, &search(context()))));
    assert_eq!(national.outcomes(4).await, "1 Ok, 2 Ok, 3 Ok, 4 QUOTA_EXCEEDED");
    let mut foreign = Client::of(&world, partner()).await;
    foreign.send((1..=3).map(|id| foreign.call(id, &search(under("fr-1")))));
    assert_eq!(foreign.outcomes(3).await, "1 Ok, 2 Ok, 3 QUOTA_EXCEEDED");
}

#[tokio::test(start_paused = true)]
async fn a_cached_viewer_serves_only_its_own_caller_and_agreement_and_ends_with_a_suspension() {
    let world = World::new();
    world.create(1, "arrest");
    world.agree("fr-1");
    let categories = vec![super::code("category", "missing").unwrap()];
    world.put_agreement(&pb::Agreement { categories, ..super::agreement("fr-2") });
    let mut client = Client::of(&world, partner()).await;
    let frame = [(1, "fr-1"), (2, "fr-2"), (3, "fr-1")].map(|(id, under_id)| client.call(id, &search(under(under_id))));
    client.send(frame.clone());
    let found: Vec<_> = client.results(3).await.values().map(|one| searched(one).sources[0].candidates.len()).collect();
    assert_eq!(found, [1, 0, 1]);
    let mut other = Client::of(&world, Caller { country: "NO".into(), ..partner() }).await;
    other.send([frame[0].clone()]);
    assert_eq!(other.outcomes(1).await, "1 AGREEMENT_UNKNOWN");
    world.set_agreement("fr-1", pb::AgreementState::Suspended);
    client.send(frame);
    assert_eq!(client.outcomes(3).await, "1 AGREEMENT_NOT_IN_FORCE, 2 Ok, 3 AGREEMENT_NOT_IN_FORCE");
}

#[tokio::test(start_paused = true)]
async fn every_result_for_a_partner_is_padded_from_the_arrival_of_its_frame() {
    let world = World::new();
    world.agree("fr-1");
    let mut client = Client::of(&world, partner()).await;
    let waiting = pb::SearchRequest { context: under("fr-1"), ..slow(&world) };
    for request in [search(under("fr-1")), search(under("fr-2")), search(None), waiting.clone()] {
        let began = Instant::now();
        client.send([client.call(1, &request)]);
        if request == waiting {
            sleep(ANSWER_STEP / 5).await;
            client.cancel(&[1]);
        }
        let outcome = client.outcomes(1).await;
        assert!((ANSWER_STEP..ANSWER_STEP * 2).contains(&began.elapsed()), "{outcome}: {:?}", began.elapsed());
    }
}

/// Two searches of a partner, at different levels so that each reads the store.
fn two_reads(client: &Client) -> [pb::FramedCall; 2] {
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Linearizable as i32, ..Default::default() });
    [client.call(1, &search(under("fr-1"))), client.call(2, &pb::SearchRequest { read, ..search(under("fr-1")) })]
}

#[tokio::test(start_paused = true)]
async fn a_pass_that_outlasts_a_step_releases_nothing_before_the_next_step() {
    let world = World::new();
    world.agree("fr-1");
    let mut client = Client::of(&world, partner()).await;
    // The first call is done within the first step, and the pass ends within the second.
    *world.store.read_takes_ms.lock() = 3;
    let (began, records) = (Instant::now(), world.audit.entries.lock().len());
    client.send(two_reads(&client));
    let early = tokio::time::timeout_at(began + Duration::from_millis(9), client.results.message()).await;
    assert!(early.is_err(), "{early:?}");
    assert_eq!(world.audit.entries.lock().len(), records);
    assert_eq!(client.outcomes(2).await, "1 Ok, 2 Ok");
    assert!((ANSWER_STEP * 2..ANSWER_STEP * 3).contains(&began.elapsed()), "{:?}", began.elapsed());
}

#[tokio::test(start_paused = true)]
async fn retry_after_does_not_depend_on_how_long_the_earlier_calls_of_the_frame_took() {
    let retry_after = |result: &pb::FramedResult| detail_of(&status(result)).unwrap().retry_after;
    let second = Some(prost_types::Duration { seconds: 1, nanos: 0 });

    let world = World::new();
    let quota = Some(pb::Quota { per_second: 1, burst: 1, per_day: 0 });
    world.put_agreement(&pb::Agreement { quota, ..super::agreement("fr-1") });
    let mut client = Client::of(&world, partner()).await;
    *world.store.read_takes_ms.lock() = 3;
    client.send(two_reads(&client));
    assert_eq!(retry_after(&client.results(2).await[&2]), second);

    // The caller's quota: in the same group, in the next group, and for a write.
    let admission = AdmissionLimits { caller_calls_per_s: 1, caller_burst_calls: 1, ..AdmissionLimits::default() };
    let world = World::with(ApiOptions { admission, ..ApiOptions::default() });
    let mut client = Client::of(&world, nca()).await;
    *world.store.read_takes_ms.lock() = 3;
    let reads = (0..=GROUP_SEARCHES_MAX as u64).map(|id| client.call(id, &search(context())));
    client.send(reads.chain([client.call(1000, &create(1, 1))]));
    for result in client.results(GROUP_SEARCHES_MAX + 2).await.values().skip(1) {
        assert_eq!(retry_after(result), second, "call {}", result.id);
    }
}

#[tokio::test(start_paused = true)]
async fn a_call_outside_the_terms_is_rejected_and_the_stream_goes_on() {
    let world = World::with(ApiOptions { calls_per_connection_max: 1, ..ApiOptions::default() });
    let channel = world.channel(nca()).await;
    let mut client = Client::over(channel.clone()).await.unwrap();
    assert_eq!(client.terms.calls_max, 1);
    let call = client.call(1, &search(context()));
    client.send([pb::FramedCall { method: client.terms.methods.len() as u32, ..call.clone() }]);
    assert_eq!(client.outcomes(1).await, "1 REQUEST_INVALID");
    client.send([pb::FramedCall { request: vec![0; FRAMED_REQUEST_BYTES_MAX + 1].into(), ..call.clone() }]);
    assert_eq!(client.outcomes(1).await, "1 REQUEST_INVALID");
    client.send([client.call(2, &slow(&world))]);
    client.send([call.clone()]);
    assert_eq!(client.outcomes(1).await, "1 OVERLOADED");
    client.cancel(&[2]);
    assert_eq!(client.outcomes(1).await, "2 Cancelled");
    client.send([call]);
    assert_eq!(client.outcomes(1).await, "1 Ok");

    // The stream leaves room for a unary call, but not for a second stream.
    SearchServiceClient::new(channel.clone()).search(search(context())).await.unwrap();
    assert_eq!(code_of(&Client::over(channel.clone()).await.err().unwrap()), "OVERLOADED");
    drop(client);
    settle().await;
    Client::over(channel).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_frame_that_violates_the_protocol_ends_the_stream() {
    let world = World::with(ApiOptions { calls_per_connection_max: 2, ..ApiOptions::default() });
    let call = Client::of(&world, nca()).await.call(1, &slow(&world));
    let with_id = |id| pb::FramedCall { id, ..call.clone() };
    let huge = pb::FramedCall { request: vec![0; CALL_FRAME_BYTES_MAX].into(), ..call.clone() };
    for (calls, end) in [
        ([1, 1].map(with_id).to_vec(), "REQUEST_INVALID"),
        ([1, 2, 3].map(with_id).to_vec(), "REQUEST_INVALID"),
        (vec![huge], "OutOfRange"),
    ] {
        let mut client = Client::of(&world, nca()).await;
        client.send(calls);
        assert_eq!(client.end().await, end);
    }
}

#[tokio::test(start_paused = true)]
async fn a_client_that_reads_no_results_is_held_back_and_holds_no_slots() {
    const OFFERED: u64 = 100_000;
    let world = World::new();
    let call = Client::of(&world, nca()).await.call(0, &search(context()));
    let sent = Arc::new(AtomicU64::new(0));
    let counted = Arc::clone(&sent);
    let frames = futures::stream::iter((0..OFFERED / 200).map(move |_| {
        let calls = (0..200).map(|_| pb::FramedCall { id: counted.fetch_add(1, Ordering::Relaxed), ..call.clone() });
        pb::CallFrame { calls: calls.collect(), cancelled: Vec::new() }
    }));
    let _unread = MultiplexServiceClient::new(world.channel(nca()).await).open(frames).await.unwrap();
    settle().await;
    // Only the flow-control windows and the send buffers have filled.
    let sent = sent.load(Ordering::Relaxed);
    assert!((1000..OFFERED / 2).contains(&sent), "{sent}");
    assert_eq!(world.api.admission().under_way(Class::Search), 0);
}

#[tokio::test(start_paused = true)]
async fn a_stopping_node_finishes_the_calls_in_flight_and_then_ends_its_streams() {
    let world = World::new();
    let (mut idle, mut busy) = (Client::of(&world, nca()).await, Client::of(&world, nca()).await);
    busy.send([busy.call(1, &slow(&world))]);
    settle().await;
    world.api.health().raise(Condition::Stopping, "draining");
    assert_eq!(idle.end().await, "STOPPING");
    busy.send([busy.call(2, &create(1, 1))]);
    assert_eq!(busy.outcomes(1).await, "2 STOPPING");
    assert_eq!(busy.outcomes(1).await, "1 DEADLINE_EXCEEDED");
    assert_eq!(busy.end().await, "STOPPING");
    assert_eq!(world.store.proposals.load(Ordering::Relaxed), 0);
    assert_eq!(code_of(&Client::over(world.channel(nca()).await).await.err().unwrap()), "STOPPING");

    // The same without a drain.
    let world = World::new();
    let mut busy = Client::of(&world, nca()).await;
    busy.send([busy.call(1, &slow(&world))]);
    settle().await;
    world.api.stop();
    assert_eq!(busy.outcomes(1).await, "1 DEADLINE_EXCEEDED");
    assert_eq!(busy.end().await, "STOPPING");
}

#[tokio::test(start_paused = true)]
async fn a_client_that_closes_its_side_still_gets_its_results() {
    let world = World::new();
    let mut client = Client::of(&world, nca()).await;
    client.send([client.call(1, &slow(&world))]);
    client.calls = mpsc::unbounded_channel().0;
    assert_eq!(client.outcomes(1).await, "1 DEADLINE_EXCEEDED");
    assert_eq!(client.results.message().await.unwrap(), None);
}

#[tokio::test(start_paused = true)]
async fn a_hit_that_waits_on_a_stalled_stream_is_not_sent_once_it_is_stale() {
    let world = World::new();
    let alert_id = world.create(1, "arrest");
    let mut connection = Some(TokioIo::new(world.connection(nca())));
    let connector = tower::service_fn(move |_| std::future::ready(connection.take().ok_or("only one connection")));
    let endpoint = Endpoint::from_static("http://node").initial_stream_window_size(64);
    let mut client = Client::over(endpoint.connect_with_connector(connector).await.unwrap()).await.unwrap();
    for number in 2..=20 {
        let mut same_passport = create(0, 1).alert.unwrap();
        same_passport.core.as_mut().unwrap().source.as_mut().unwrap().reference = format!("copy-{number}");
        world.create_alert(number, same_passport);
    }
    client.send((1..=250).map(|id| client.call(id, &search(context()))));
    settle().await;
    world.cancel(&alert_id);
    world.clock.0.fetch_add(2000, Ordering::Relaxed);
    let (sent, withheld): (Vec<_>, Vec<_>) =
        client.results(250).await.into_values().partition(|result| result.code == 0);
    let mut outcomes: Vec<_> = withheld.iter().map(outcome).collect();
    outcomes.dedup();
    assert_eq!(outcomes, ["BEHIND"]);
    let bytes: usize = sent.iter().map(Message::encoded_len).sum();
    assert!(bytes < 3 * RESULT_FRAME_BYTES, "{bytes} bytes: more than the two frames that HTTP/2 had taken");
}
