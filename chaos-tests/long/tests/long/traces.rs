//! A caller's trace context reaches the leader on every path, and the exported spans hold no personal data.

use std::{process::Command, sync::Arc};

use alert_client::{StreamExt, TraceContext, json, pb};
use alert_harness::{
    process::{not_run, wait_until},
    traffic::create,
};
use alert_synth::known;
use http_body_util::BodyExt;
use hyper::{Request, Response, body::Incoming, server::conn::http1, service::service_fn};
use hyper_util::rt::TokioIo;
use opentelemetry_proto::tonic::{collector::trace::v1::ExportTraceServiceRequest, common::v1::any_value::Value};
use parking_lot::Mutex;
use prost::Message;
use tokio::net::TcpListener;

use crate::stage::{LIMIT, bureau, ours, three};

const CREATE: &str = "alertstore.v1.AlertService/Create";

/// The bodies of all OTLP requests. Concatenated, they are one valid message.
#[derive(Clone, Default)]
struct Collector(Arc<Mutex<Vec<u8>>>);

impl Collector {
    async fn serve(self, listener: TcpListener) {
        while let Ok((stream, _)) = listener.accept().await {
            let collector = self.clone();
            let service = service_fn(move |request| collector.clone().receive(request));
            tokio::spawn(http1::Builder::new().serve_connection(TokioIo::new(stream), service));
        }
    }

    async fn receive(self, request: Request<Incoming>) -> hyper::Result<Response<String>> {
        assert_eq!(request.uri().path(), "/v1/traces");
        let body = request.into_body().collect().await?.to_bytes();
        self.0.lock().extend(body);
        Ok(Response::default())
    }

    /// True if `parent` has a line of descendants with these nodes and names.
    fn has(&self, trace_id: &[u8], parent: &[u8], line: &[(u64, &str)]) -> bool {
        let [(node, name), rest @ ..] = line else { return true };
        let received = ExportTraceServiceRequest::decode(self.0.lock().as_slice()).unwrap().resource_spans;
        let instance = Some(Value::StringValue(format!("node{node}")));
        let of_node = received.into_iter().filter(|spans| {
            let attributes = &spans.resource.as_ref().unwrap().attributes;
            attributes.iter().flat_map(|attribute| &attribute.value).any(|value| value.value == instance)
        });
        of_node
            .flat_map(|spans| spans.scope_spans)
            .flat_map(|scope| scope.spans)
            .filter(|span| span.trace_id == trace_id && span.parent_span_id == parent && span.name == *name)
            .any(|span| self.has(trace_id, &span.span_id, rest))
    }

    async fn wait_for(&self, root: TraceContext, line: &[(u64, &str)]) {
        let found = || async { Ok(self.has(&root.trace_id, &root.span_id, line).then_some(())) };
        wait_until(&format!("the spans {line:?} of {root}"), LIMIT, found).await.unwrap();
    }
}

fn root(number: u8) -> TraceContext {
    TraceContext::new([number; 16], [number; 8], true).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_is_traced_through_a_follower_to_the_leader() {
    let (collector, listener) = (Collector::default(), TcpListener::bind("127.0.0.1:0").await.unwrap());
    let url = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(collector.clone().serve(listener));
    let builder = three().http().environment("ALERTD_OTLP_ENDPOINT", &url).environment("OTEL_BSP_SCHEDULE_DELAY", "50");
    // The expected spans name the leader, so a busy machine must not cause an election.
    let cluster = builder.configure(|config| config.raft.round_trip_ms = 150).start().await.unwrap();
    let leader = cluster.wait_leader().await.unwrap();
    let follower = cluster.node(leader % 3 + 1).unwrap();
    let forwarded = [(follower.id(), CREATE), (follower.id(), "forward"), (leader, CREATE), (leader, "replicate")];
    let client = bureau(&cluster).at_node(follower.client_address().unwrap());
    let traced = |number| client.with_trace_context(move || Some(root(number)));

    // The first call is unary, and opens the multiplexed stream.
    let alert_id = create(&traced(1), ours(known::misspelt().alert, "SECRET-REFERENCE")).await.unwrap().alert_id;
    collector.wait_for(root(1), &forwarded).await;
    let search = pb::SearchRequest::new(pb::Query::person("Wendelin Vostermann"));
    let multiplexed = || async {
        traced(2).search(search.clone()).await?;
        Ok(follower.ops("/metrics").await?.body.contains("\nalertstore_multiplexed_calls_total").then_some(()))
    };
    wait_until("a multiplexed call", LIMIT, multiplexed).await.unwrap();
    collector
        .wait_for(root(2), &[(follower.id(), "alertstore.v1.SearchService/Search"), (follower.id(), "audit")])
        .await;
    let unsampled = client.with_trace_context(|| TraceContext::new([9; 16], [9; 8], false));
    create(&unsampled, known::numbered("traced", 9)).await.unwrap();
    traced(2).get(pb::GetRequest::new("SECRET-ID")).await.unwrap_err();
    create(&traced(3), known::numbered("traced", 3)).await.unwrap();
    collector.wait_for(root(3), &forwarded).await;
    assert!(!collector.has(&[9; 16], &[9; 8], &forwarded[..1]));

    traced(4).export(pb::ExportRequest::default()).next().await.unwrap().unwrap();
    collector.wait_for(root(4), &[(follower.id(), "alertstore.v1.AlertService/Export")]).await;

    let context = serde_json::json!({
        "officerRef": "SECRET-OFFICER",
        "purpose": "alert-management",
        "searchId": "01890000-0000-7000-8000-000000000001",
        "requestId": {"session": "AAECAwQFBgcICQoLDA0ODw==", "sequence": 1},
    });
    let body = serde_json::json!({"context": context, "alert": json::to_value(&known::numbered("traced", 5))});
    let curl = Command::new("curl")
        .current_dir(cluster.directory())
        .args(["--fail-with-body", "--cacert", "ca/cluster.pem", "--cert", "tls/bureau.pem", "--key", "tls/bureau.key"])
        .args(["-H", &format!("traceparent: {}", root(5)), "-H", "tracestate: name=SECRET"])
        .args(["-H", "content-type: application/json", "--data-binary", &body.to_string()])
        .arg(format!("https://{}/v1/alerts/create", follower.http_address().unwrap()))
        .output();
    let Ok(curl) = curl else { return not_run("a trace over HTTP", "it needs curl") };
    assert!(curl.status.success(), "{curl:?}");
    collector.wait_for(root(5), &forwarded).await;

    let exported = String::from_utf8_lossy(&collector.0.lock()).to_lowercase();
    for private in ["secret", "vostermann", "bureau-desk", &alert_id] {
        assert!(!exported.contains(private), "{private}");
    }
}
