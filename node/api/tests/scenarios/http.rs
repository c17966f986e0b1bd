//! The HTTP/JSON API over in-memory connections: the same results and rules as gRPC, and its own checks.

mod contracts;
mod copy;
mod openapi;

use std::{io, sync::atomic::Ordering, time::Duration};

use alert_api::{ApiOptions, Class};
use alert_core::{
    alert::{Caller, Role},
    pb,
};
use alert_runtime::{
    limits::{
        ANSWER_STEP, HTTP_BODY_BYTES_MAX, HTTP_PART_TIMEOUT, JSON_INLINE_BYTES_MAX, MESSAGE_BYTES_MAX,
        REQUEST_BYTES_MAX,
    },
    seam::Accepted,
};
use bytes::Bytes;
use http::{HeaderMap, Request, Response, request};
use http_body_util::{BodyExt, Full, StreamBody};
use hyper::{
    body::{Frame, Incoming},
    client::conn::{http1, http2},
};
use hyper_util::rt::{TokioExecutor, TokioIo};
use prost::Message;
use prost_reflect::{DescriptorPool, DynamicMessage};
use serde_json::{Value, json};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt, DuplexStream, duplex},
    sync::mpsc,
    task::JoinHandle,
    time::Instant,
};

use super::{
    World, agreement, caller, change, code, context, create, hit, nca, partner, search, under,
    world::{MemoryListener, accepted},
};
use crate::http::contracts::assert_valid;

/// The HTTP port of a node.
struct Port {
    connect: mpsc::UnboundedSender<Accepted>,
    served: JoinHandle<io::Result<()>>,
}

#[derive(Debug)]
struct Reply {
    status: u16,
    headers: HeaderMap,
    body: Value,
}

impl Reply {
    /// Reads a response, and checks the headers that every response has.
    async fn read(response: Response<Incoming>) -> Self {
        let (parts, body) = response.into_parts();
        assert_eq!(parts.headers["cache-control"], "no-store");
        assert_eq!(parts.headers["content-type"], "application/json");
        assert!(!parts.headers.contains_key("access-control-allow-origin"));
        let body = serde_json::from_slice(&body.collect().await.unwrap().to_bytes()).unwrap();
        Self { status: parts.status.as_u16(), headers: parts.headers, body }
    }

    #[track_caller]
    fn ok(self) -> Value {
        assert_eq!(self.status, 200, "{self:?}");
        self.body
    }

    /// The status, the error code and the code of the first validation error.
    fn error(&self) -> String {
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let error = &self.body["error"];
        format!("{} {} {}", self.status, text(&error["code"]), text(&error["faults"][0]["code"])).trim().into()
    }
}

impl Port {
    fn of(world: &World) -> Self {
        let (connect, connections) = mpsc::unbounded_channel();
        Self {
            connect,
            served: tokio::spawn(alert_api::http::serve(world.api.clone(), Box::new(MemoryListener(connections)))),
        }
    }

    fn connection(&self, caller: Caller) -> DuplexStream {
        let (client, server) = duplex(64 * 1024);
        self.connect.send(accepted(caller, server)).unwrap();
        client
    }

    /// Sends a request over HTTP/1.1, and returns once the response's headers have arrived.
    async fn start(&self, caller: Caller, request: request::Builder, body: String) -> Response<Incoming> {
        let (mut sender, connection) = http1::handshake(TokioIo::new(self.connection(caller))).await.unwrap();
        tokio::spawn(connection);
        sender.send_request(request.body(Full::new(Bytes::from(body))).unwrap()).await.unwrap()
    }

    async fn send(&self, caller: Caller, request: request::Builder, body: impl ToString) -> Reply {
        let path = request.uri_ref().unwrap().path().to_owned();
        let reply = Reply::read(self.start(caller, request, body.to_string()).await).await;
        assert_valid(&path, reply.status, std::slice::from_ref(&reply.body));
        reply
    }

    async fn post<M: Message>(&self, caller: Caller, path: &str, message: M) -> Reply {
        self.send(caller, post(path), json_of(&message)).await
    }
}

fn post(path: &str) -> request::Builder {
    Request::post(path).header("content-type", "application/json")
}

fn json_of<M: Message>(message: &M) -> Value {
    static POOL: std::sync::OnceLock<DescriptorPool> = std::sync::OnceLock::new();
    let pool = POOL.get_or_init(|| DescriptorPool::decode(alert_proto::DESCRIPTOR_SET).unwrap());
    let name = std::any::type_name::<M>().rsplit("::").next().unwrap();
    let descriptor = pool.get_message_by_name(&format!("alertstore.v1.{name}")).unwrap();
    serde_json::to_value(DynamicMessage::decode(descriptor, message.encode_to_vec().as_slice()).unwrap()).unwrap()
}

fn get(context: Option<pb::CallContext>, id: &str) -> pb::GetRequest {
    pb::GetRequest { context, alert_id: id.into(), ..Default::default() }
}

fn batch(queries: usize) -> pb::SearchBatchRequest {
    let keyed = |key: usize| pb::KeyedQuery { key: key.to_string(), query: search(None).query };
    pb::SearchBatchRequest { context: context(), queries: (0..queries).map(keyed).collect(), ..Default::default() }
}

/// A hundred queries that also have a name, and so take several slices.
fn batch_in_parts() -> pb::SearchBatchRequest {
    let mut request = batch(100);
    let queries = request.queries.iter_mut().filter_map(|it| it.query.as_mut());
    queries.for_each(|query| query.person = pb::Query::person("Nell Ashgrove").person);
    request
}

/// The results of a batch, in the order of their keys.
fn answers(body: &Value) -> Vec<&Value> {
    let parts = body["parts"].as_array().unwrap();
    let mut answers: Vec<_> = parts.iter().flat_map(|part| part["answers"].as_array().unwrap()).collect();
    answers.sort_by_key(|answer| answer["key"].as_str().unwrap().parse::<usize>().unwrap());
    answers
}

#[tokio::test]
async fn an_alert_is_created_found_read_updated_reported_and_cancelled_through_a_follower() {
    let leader = World::new();
    let follower = leader.follower();
    let port = Port::of(&follower);
    let created = port.post(nca(), "/v1/alerts/create", create(1, 1)).await.ok();
    let id = created["alertId"].as_str().unwrap();
    assert_eq!(leader.store.committed()[0].0.operation, "create");
    let repeated = port.post(nca(), "/v1/alerts/create", create(1, 1)).await.ok();
    assert_eq!((&repeated["alertId"], &repeated["repeatedRequest"]), (&json!(id), &json!(true)));
    assert_eq!(port.post(nca(), "/v1/alerts/create", create(1, 2)).await.error(), "400 REQUEST_ID_REUSED");

    let found = port.post(nca(), "/v1/search", search(context())).await.ok();
    assert_eq!(found["sources"][0]["candidates"][0]["alertId"], id);
    let mut alert = port.post(nca(), "/v1/alerts/get", get(context(), id)).await.ok()["record"]["alert"].take();
    alert["internal"]["note"] = "changed".into();
    let update =
        |sequence| json!({"context": json_of(&change(sequence).unwrap()), "alert": alert, "expectedVersion": 1});
    assert_eq!(port.send(nca(), post("/v1/alerts/update"), update(2)).await.ok()["version"], "2");
    assert_eq!(port.send(nca(), post("/v1/alerts/update"), update(3)).await.error(), "409 VERSION_CONFLICT");

    let report = pb::ReportHitRequest { context: change(4), hit: Some(hit(id)) };
    assert_eq!(port.post(nca(), "/v1/hits/report", report).await.ok()["hit"]["alertId"], id);
    let reason = code("deletion-reason", "executed");
    let cancel = pb::CancelRequest { context: change(5), alert_id: id.into(), reason, ..Default::default() };
    port.post(nca(), "/v1/alerts/cancel", cancel).await.ok();
    let source = port.post(nca(), "/v1/search", search(context())).await.ok()["sources"][0].take();
    assert_eq!((&source["status"], &source["candidates"]), (&json!("SOURCE_STATUS_COMPLETE"), &json!([])));
}

#[tokio::test]
async fn every_search_result_has_a_verdict() {
    let world = World::new();
    let id = world.create(1, "arrest");
    let port = Port::of(&world);
    let one = port.post(nca(), "/v1/search", search(context())).await.ok();
    let many = port.post(nca(), "/v1/search/batch", batch(40)).await.ok();
    for result in answers(&many).into_iter().chain([&one]) {
        assert_eq!(result["sources"][0]["candidates"][0]["alertId"], id);
        assert_eq!((&result["verdict"], &result["reasons"]), (&json!("CANDIDATES"), &json!([])));
    }
}

#[tokio::test]
async fn a_gap_is_a_header() {
    let world = World::new();
    let request = pb::GetRequest { context: context(), ..pb::GetRequest::new(world.create(1, "arrest")) };
    world.api.await_load();
    let reply = Port::of(&world).post(nca(), "/v1/alerts/get", request).await;
    assert_eq!(reply.headers["alertstore-gap"], "NOT_LOADED; uk-alert-store; the store has not been declared loaded");
}

#[tokio::test]
async fn http2_is_served_and_audited_exactly_as_grpc() {
    let world = World::new();
    let id = world.create(1, "arrest");
    let port = Port::of(&world);
    let io = TokioIo::new(port.connection(nca()));
    let (mut sender, connection) = http2::handshake(TokioExecutor::new(), io).await.unwrap();
    tokio::spawn(connection);
    let body = Full::new(Bytes::from(json_of(&search(context())).to_string()));
    let response = sender.send_request(post("https://node/v1/search").body(body).unwrap()).await.unwrap();
    assert_eq!(Reply::read(response).await.ok()["sources"][0]["candidates"][0]["alertId"], id);
    world.search(nca()).await.search(search(context())).await.unwrap();
    let entries = world.audit.entries.lock();
    assert_eq!(entries.len(), 2);
    assert_eq!(format!("{:?}", entries[0]), format!("{:?}", entries[1]));
}

#[tokio::test]
async fn roles_agreements_quotas_and_the_audit_log_apply() {
    let world = World::new();
    let (open, covert) = (world.create(1, "arrest"), world.create(2, "discreet-check"));
    let port = Port::of(&world);
    let operator = caller(Role::Operator, "home-office");
    assert_eq!(port.post(operator, "/v1/search", search(context())).await.error(), "403 NOT_PERMITTED");
    assert_eq!(port.post(partner(), "/v1/alerts/create", create(1, 3)).await.error(), "403 NOT_PERMITTED");
    assert_eq!(port.post(nca(), "/v1/search", search(None)).await.error(), "400 CONTEXT_INVALID REQUIRED");
    assert_eq!(port.post(partner(), "/v1/search", search(under("fr-1"))).await.error(), "403 AGREEMENT_UNKNOWN");

    let quota = Some(pb::Quota { per_second: 1, burst: 3, per_day: 0 });
    world.put_agreement(&pb::Agreement { quota, ..agreement("fr-1") });
    let read = async |id: &str| port.post(partner(), "/v1/alerts/get", get(under("fr-1"), id)).await;
    let record = read(&open).await.ok().to_string();
    assert!(record.contains("500000001") && !record.contains("for the bureau alone"), "{record}");
    let (hidden, absent) = (read(&covert).await, read("01890000-0000-7000-8000-000000000000").await);
    assert_eq!((hidden.error(), hidden.body), ("404 NOT_FOUND".into(), absent.body));
    world.clock.0.fetch_add(250, Ordering::Relaxed);
    let refused = read(&open).await;
    assert_eq!(refused.error(), "429 QUOTA_EXCEEDED");
    assert_eq!(refused.body["error"]["retryAfter"], "0.750s");
    assert_eq!(refused.headers["retry-after"], "1");

    *world.audit.broken.lock() = true;
    let withheld = port.post(nca(), "/v1/search", search(context())).await;
    assert_eq!(
        (withheld.error(), &withheld.body["error"]["retryable"]),
        ("503 AUDIT_UNAVAILABLE".into(), &json!(true))
    );
}

#[tokio::test(start_paused = true)]
async fn padding_and_deadlines_apply() {
    let world = World::new();
    world.agree("fr-1");
    let port = Port::of(&world);
    let started = Instant::now();
    port.post(partner(), "/v1/search", search(under("fr-1"))).await.ok();
    assert_eq!(started.elapsed(), ANSWER_STEP);

    *world.store.hangs.lock() = true;
    let (request, started) = (post("/v1/alerts/create").header("alertstore-timeout-ms", "500"), Instant::now());
    let late = port.send(nca(), request, json_of(&create(1, 1))).await;
    assert_eq!((late.error(), &late.body["error"]["maybeApplied"]), ("504 DEADLINE_EXCEEDED".into(), &json!(true)));
    assert!(started.elapsed() <= Duration::from_millis(500));
}

#[tokio::test]
async fn a_request_that_breaks_the_http_rules_reaches_no_service() {
    let world = World::new();
    let port = Port::of(&world);
    let body = json_of(&search(context()));
    let typed = |content_type| Request::post("/v1/search").header("content-type", content_type);
    for (request, expected) in [
        (post("/v1/search?number=500000001"), "400 REQUEST_INVALID QUERY_STRING"),
        (post("/v1/search/500000001"), "404 REQUEST_INVALID UNKNOWN_PATH"),
        (post("/alertstore.v1.SearchService/Search"), "404 REQUEST_INVALID UNKNOWN_PATH"),
        (Request::get("/v1/search"), "405 REQUEST_INVALID WRONG_METHOD"),
        (Request::post("/v1/search"), "415 REQUEST_INVALID WRONG_CONTENT_TYPE"),
        (typed("text/plain; application/json"), "415 REQUEST_INVALID WRONG_CONTENT_TYPE"),
        (typed("application/x-www-form-urlencoded"), "415 REQUEST_INVALID WRONG_CONTENT_TYPE"),
        (typed("application/json; charset=latin1"), "415 REQUEST_INVALID WRONG_CONTENT_TYPE"),
        (post("/v1/search").header("content-encoding", "gzip"), "415 REQUEST_INVALID WRONG_CONTENT_TYPE"),
        (post("/v1/search").header("origin", "https://page.example"), "403 NOT_PERMITTED"),
        (Request::options("/v1/search").header("origin", "null"), "403 NOT_PERMITTED"),
        (post("/v1/search").header("alertstore-timeout-ms", "5s"), "400 REQUEST_INVALID MALFORMED"),
        (post("/v1/alerts/get"), "400 REQUEST_INVALID UNKNOWN_FIELD"),
    ] {
        let reply = port.send(nca(), request, &body).await;
        assert_eq!(reply.error(), expected);
        assert!(!reply.body.to_string().contains("500000001"), "{reply:?}");
    }
    let padded = |bytes: usize| format!("{body}{}", " ".repeat(bytes - body.to_string().len()));
    let too_large = port.send(nca(), post("/v1/search"), padded(HTTP_BODY_BYTES_MAX + 1)).await;
    assert_eq!(too_large.error(), "413 REQUEST_INVALID TOO_LARGE");
    assert!(world.audit.entries.lock().is_empty());

    port.send(nca(), post("/v1/search"), padded(HTTP_BODY_BYTES_MAX)).await.ok();
    let request = typed("Application/JSON; charset=UTF-8").header("alertstore-timeout-ms", u32::MAX);
    port.send(nca(), request, &body).await.ok();
}

#[tokio::test]
async fn a_large_record_is_written_and_read() {
    let world = World::new();
    let port = Port::of(&world);
    let mut request = create(1, 1);
    let offence = pb::Offence { description: "theft ".repeat(160).trim().into(), ..Default::default() };
    request.alert.as_mut().unwrap().core.as_mut().unwrap().offences = vec![offence; 20];
    assert!(request.encoded_len() > JSON_INLINE_BYTES_MAX);
    let id = port.post(nca(), "/v1/alerts/create", request).await.ok()["alertId"].take();
    let read = port.post(nca(), "/v1/alerts/get", get(context(), id.as_str().unwrap())).await.ok();
    assert_eq!(read["record"]["alert"]["core"]["offences"].as_array().unwrap().len(), 20);
}

#[tokio::test]
async fn a_batch_has_one_result_for_each_query() {
    let world = World::new();
    let id = world.create(1, "arrest");
    let port = Port::of(&world);
    let mut request = batch(100);
    request.queries[7].query = None;
    let body = port.post(nca(), "/v1/search/batch", request).await.ok();
    assert_eq!((answers(&body).len(), &body["failedQueries"]), (100, &json!(1)));
    for (key, answer) in answers(&body).into_iter().enumerate() {
        match key {
            7 => assert_eq!(answer["error"]["code"], "REQUEST_INVALID"),
            _ => assert_eq!(answer["sources"][0]["candidates"][0]["alertId"], id),
        }
    }

    let refused = async |request| port.post(nca(), "/v1/search/batch", request).await.error();
    assert_eq!(refused(batch(0)).await, "400 REQUEST_INVALID REQUIRED");
    assert_eq!(refused(batch(101)).await, "400 REQUEST_INVALID TOO_MANY");
    let mut twice = batch(2);
    twice.queries[1].key = "0".into();
    assert_eq!(refused(twice).await, "400 REQUEST_INVALID DUPLICATE");
    *world.audit.broken.lock() = true;
    assert_eq!(refused(batch(2)).await, "503 AUDIT_UNAVAILABLE");
}

#[tokio::test]
async fn a_batch_that_fails_after_its_first_part_gives_each_remaining_query_the_error() {
    let world = World::new();
    world.create(1, "arrest");
    let port = Port::of(&world);
    *world.audit.capacity.lock() = Some(1);
    let response = port.start(nca(), post("/v1/search/batch"), json_of(&batch_in_parts()).to_string()).await;
    let body = Reply::read(response).await.ok();
    let answers = answers(&body);
    let (failed, searched): (Vec<&Value>, Vec<&Value>) = answers.iter().partition(|answer| answer["error"].is_object());
    assert!(answers.len() == 100 && !failed.is_empty() && !searched.is_empty(), "{} failed", failed.len());
    assert_eq!(body["failedQueries"], failed.len());
    assert!(
        failed.iter().all(|answer| answer["error"]["code"] == "AUDIT_UNAVAILABLE" && answer["sources"] == json!([]))
    );
}

#[tokio::test(start_paused = true)]
async fn long_queries_do_not_push_the_others_of_a_batch_out_of_the_audit_log() {
    let (world, mut request) = (World::new(), batch(100));
    let long = pb::Query { any_number: "7".repeat(16_000), ..Default::default() };
    request.queries[..80].iter_mut().for_each(|it| it.query = Some(long.clone()));
    assert_eq!(answers(&Port::of(&world).post(nca(), "/v1/search/batch", request).await.ok()).len(), 100);
    assert!(world.audit.entries.lock().iter().all(|it| it.asked.len() <= alert_core::audit::ASKED_BYTES_MAX));
}

#[tokio::test(start_paused = true)]
async fn searches_and_batches_are_counted() {
    use super::outcomes::{assert_counted, batch, searches};
    assert_counted(async |world| drop(Port::of(world).post(nca(), "/v1/search/batch", batch()).await)).await;
    assert_counted(async |world| {
        for request in searches() {
            Port::of(world).post(nca(), "/v1/search", request).await;
        }
    })
    .await;
}

/// All that the node sends until it closes the connection.
async fn until_closed(mut connection: DuplexStream) -> String {
    let mut received = String::new();
    let read = tokio::time::timeout(Duration::from_secs(600), connection.read_to_string(&mut received));
    read.await.expect("the node closes the connection").unwrap();
    received
}

const HEAD: &str =
    "POST /v1/search HTTP/1.1\r\nhost: node\r\ncontent-type: application/json\r\ncontent-length: 2\r\n\r\n";

#[tokio::test(start_paused = true)]
async fn silent_slow_and_idle_connections_are_closed() {
    let world = World::new();
    let port = Port::of(&world);
    for (sent, status) in [("", ""), ("PRI", ""), (&HEAD[..30], ""), (HEAD, "408"), (&format!("{HEAD}{{}}"), "400")] {
        let mut connection = port.connection(nca());
        connection.write_all(sent.as_bytes()).await.unwrap();
        assert_eq!(until_closed(connection).await.split(' ').nth(1).unwrap_or_default(), status, "{sent}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_batch_whose_caller_stops_reading_is_aborted() {
    let world = World::new();
    world.create(1, "arrest");
    let port = Port::of(&world);
    let (mut stalled, server) = duplex(1024);
    port.connect.send(accepted(nca(), server)).unwrap();
    let body = json_of(&batch_in_parts()).to_string();
    let head = HEAD.replace("search", "search/batch").replace("length: 2", &format!("length: {}", body.len()));
    stalled.write_all(format!("{head}{body}").as_bytes()).await.unwrap();
    stalled.read_u8().await.unwrap();
    assert_eq!(world.api.admission().under_way(Class::Batch), 1);

    tokio::time::sleep(2 * HTTP_PART_TIMEOUT).await;
    assert_eq!(world.api.admission().under_way(Class::Batch), 0);
    let received = until_closed(stalled).await;
    assert!(received.contains("200 OK") && !received.contains("failedQueries") && !received.ends_with("\r\n0\r\n\r\n"));
}

#[tokio::test(start_paused = true)]
async fn both_ports_share_the_connection_limit() {
    let world = World::with(ApiOptions { connections_max: 1, ..ApiOptions::default() });
    let port = Port::of(&world);
    let held = world.idle_connection(nca()).await.unwrap();
    let mut refused = port.connection(nca());
    refused.write_all(format!("{HEAD}{{}}").as_bytes()).await.unwrap();
    assert_eq!(until_closed(refused).await, "");
    drop(held);
    tokio::time::sleep(Duration::from_secs(1)).await;
    port.post(nca(), "/v1/search", search(context())).await.ok();
}

#[tokio::test(start_paused = true)]
async fn a_stopping_node_finishes_the_requests_in_flight() {
    let world = World::new();
    let port = Port::of(&world);
    let (idle, mut busy) = (port.connection(nca()), port.connection(nca()));
    busy.write_all(HEAD.as_bytes()).await.unwrap();
    tokio::time::sleep(Duration::from_secs(1)).await;
    world.api.stop();
    assert_eq!(until_closed(idle).await, "");
    busy.write_all(b"{}").await.unwrap();
    assert!(until_closed(busy).await.contains("CONTEXT_INVALID"));
    port.served.await.unwrap().unwrap();
}

#[tokio::test(start_paused = true)]
async fn unfinished_large_requests_use_up_only_their_callers_memory_on_both_ports() {
    let world = World::new();
    let (port, mut flooder) = (Port::of(&world), world.search(nca()).await);
    let mut unfinished = tokio::task::JoinSet::new();
    for _ in 0..REQUEST_BYTES_MAX / MESSAGE_BYTES_MAX {
        let prefix = [&[0][..], &(MESSAGE_BYTES_MAX as u32).to_be_bytes()].concat();
        let parts = futures::StreamExt::chain(
            futures::stream::iter([io::Result::Ok(Frame::data(Bytes::from(prefix)))]),
            futures::stream::pending(),
        );
        let body = tonic::body::Body::new(StreamBody::new(parts));
        let request = Request::post("/alertstore.v1.SearchService/Search").body(body).unwrap();
        unfinished.spawn(tower::ServiceExt::oneshot(world.channel(nca()).await, request));
    }
    // Virtual time advances once the node has read all that was sent.
    tokio::time::sleep(ANSWER_STEP).await;

    let large = || pb::SearchRequest { query: Some(pb::Query::mrz("<".repeat(100_000))), ..search(context()) };
    assert_eq!(super::refusal_code(flooder.search(large()).await), "OVERLOADED");
    assert_eq!(port.send(nca(), post("/v1/search"), " ".repeat(100_000)).await.error(), "429 OVERLOADED");
    flooder.search(search(context())).await.unwrap();
    let mut other = world.search(caller(Role::Search, "border-force")).await;
    assert_eq!(super::refusal_code(other.search(large()).await), "QUERY_INVALID", "it was read");

    drop(unfinished);
    tokio::time::sleep(ANSWER_STEP).await;
    assert_eq!(super::refusal_code(flooder.search(large()).await), "QUERY_INVALID");
}

#[tokio::test(start_paused = true)]
async fn a_grpc_call_whose_message_never_arrives_ends_at_its_deadline() {
    let world = World::new();
    let body = StreamBody::new(futures::stream::pending::<io::Result<Frame<Bytes>>>());
    let request = Request::post("http://node/alertstore.v1.SearchService/Search").header("grpc-timeout", "2S");
    // tonic's channel would enforce the timeout itself.
    let stream = hyper_util::rt::TokioIo::new(world.connection(nca()));
    let (mut sender, connection) =
        hyper::client::conn::http2::handshake(hyper_util::rt::TokioExecutor::new(), stream).await.unwrap();
    tokio::spawn(connection);
    let response = sender.send_request(request.body(body).unwrap()).await.unwrap();
    assert_eq!(tonic::Status::from_header_map(response.headers()).unwrap().code(), tonic::Code::DeadlineExceeded);
}

#[tokio::test(start_paused = true)]
async fn a_large_body_may_take_minutes_unless_it_only_trickles() {
    let world = World::new();
    let port = Port::of(&world);
    let body = format!("{}{}", json_of(&search(context())), " ".repeat(3_000_000));
    let head = HEAD.replace("length: 2", &format!("length: {}", body.len()));
    for (bytes_per_second, status) in [(64_000, "200"), (1_000, "408")] {
        let mut connection = port.connection(nca());
        for chunk in format!("{head}{body}").as_bytes().chunks(bytes_per_second) {
            if connection.write_all(chunk).await.is_err() {
                break;
            }
            tokio::time::sleep(std::time::Duration::from_secs(1)).await;
        }
        assert_eq!(until_closed(connection).await.split(' ').nth(1), Some(status));
    }
}
