//! Calls the HTTP API with curl.

use std::process::{Command, Output};

use alert_harness::process::{ClusterBuilder, LocalCluster, not_run};
use serde_json::{Value, json};

use crate::stage::form_when_serving;

pub async fn start(builder: ClusterBuilder) -> LocalCluster {
    let cluster = builder.http().write().unwrap();
    cluster.start_all().unwrap();
    form_when_serving(&cluster).await;
    cluster
}

pub fn is_missing(program: &str) -> bool {
    let is_missing = Command::new(program).arg("--help").output().is_err();
    if is_missing {
        not_run("tests that call other programs", &format!("they need {program}"));
    }
    is_missing
}

/// A program in the cluster's directory, with the variables that the page sets for node 1.
pub fn command(cluster: &LocalCluster, program: &str) -> Command {
    let node = cluster.node(1).unwrap();
    let mut command = Command::new(program);
    command.current_dir(cluster.directory()).env("no_proxy", "*");
    command.env("HTTP", node.http_address().unwrap().to_string()).env("GRPC", node.client_address().unwrap());
    command
}

/// Posts `request` to node 1 with a context and with the certificate `tls/NAME.pem`.
pub fn curl(cluster: &LocalCluster, name: &str, options: &[&str], path: &str, mut request: Value) -> Output {
    request["context"] = json!({
        "searchId": "01890000-0000-7000-8000-000000000001",
        "officerRef": "desk",
        "purpose": {"list": "purpose", "value": "alert-management"},
        "requestId": {"session": "AAAAAAAAAAAAAAAAAAAAAA==", "sequence": 1},
    });
    let mut curl = command(cluster, "curl");
    curl.args(["-sS", "--fail-with-body", "--max-time", "30", "--cacert", "ca/cluster.pem"]).args(options);
    if !name.is_empty() {
        curl.args(["--cert", &format!("tls/{name}.pem"), "--key", &format!("tls/{name}.key")]);
    }
    curl.args(["-H", "Content-Type: application/json", "-d", &request.to_string()]);
    curl.arg(format!("https://{}{path}", cluster.node(1).unwrap().http_address().unwrap())).output().unwrap()
}
