//! A gRPC client that is not written in Rust gets the real status of a refusal, and the real health.

use std::process::Command;

use alert_harness::process::{LocalCluster, not_run, wait_until};

use crate::stage::{LIMIT, three};

/// Calls node 1 with a bureau's certificate. Returns all that grpcurl prints.
fn grpcurl(cluster: &LocalCluster, method: &str, request: &str) -> String {
    let (tls, node) = (cluster.client_config("bureau").unwrap().tls, cluster.node(1).unwrap());
    let mut command = Command::new("grpcurl");
    for (flag, file) in [("-cacert", tls.cluster_ca), ("-cert", tls.certificate), ("-key", tls.key)] {
        command.arg(flag).arg(file.unwrap());
    }
    let output =
        command.args(["-max-time", "20", "-d", request, &node.client_address().unwrap(), method]).output().unwrap();
    String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn grpcurl_gets_the_real_status_and_health_follows_readiness() {
    if Command::new("grpcurl").arg("-version").output().is_err() {
        return not_run("a standard gRPC client", "it needs grpcurl");
    }
    let cluster = three().start().await.unwrap();
    let context = r#""context": {"officerRef": "desk", "purpose": {"list": "purpose", "value": "alert-management"},
        "searchId": "01890000-0000-7000-8000-000000000001"}"#;
    let get = format!(r#"{{{context}, "alertId": "01890000-0000-7000-8000-000000000000"}}"#);
    let assert_says = |method: &str, request: &str, parts: &[&str]| {
        let said = grpcurl(&cluster, method, request);
        assert!(parts.iter().all(|part| said.contains(part)), "{parts:?}: {said}");
    };
    assert_says("alertstore.v1.AlertService/Get", &get, &["Code: NotFound", "alertstore.v1.ErrorDetail", "NOT_FOUND"]);
    assert_says("alertstore.v1.FeedService/Watch", "{}", &["Code: InvalidArgument", "alertstore.v1.ErrorDetail"]);

    let until_health_is = |status: &'static str| {
        let cluster = &cluster;
        wait_until(status, LIMIT, move || async move {
            Ok(grpcurl(cluster, "grpc.health.v1.Health/Check", "{}").contains(status).then_some(()))
        })
    };
    until_health_is("\"SERVING\"").await.unwrap();
    for id in [2, 3] {
        cluster.node(id).unwrap().kill().unwrap();
    }
    until_health_is("\"NOT_SERVING\"").await.unwrap();
    assert_eq!(cluster.node(1).unwrap().ops("/readyz").await.unwrap().status, 503);
    assert_says("alertstore.v1.AlertService/Get", &get, &["Code: Unavailable", "google.rpc.RetryInfo"]);
    cluster.node(2).unwrap().start().unwrap();
    until_health_is("\"SERVING\"").await.unwrap();
}
