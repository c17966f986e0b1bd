//! Generates the gRPC service configuration from the table of operations, and checks that the file is current.

use std::{env, fs};

use alert_core::{
    alert::Role,
    operations::{ALL, Kind, Operation},
};
use serde_json::json;

const FILE: &str = "../../cluster-config/deploy/grpc-service-config.json";

/// An operator's change without a request id might take effect twice.
fn is_safe_to_repeat(operation: &Operation) -> bool {
    operation.kind != Kind::KeyedWrite || !operation.roles.contains(&Role::Operator)
}

#[test]
fn the_service_config_retries_every_safe_method() {
    let name = |operation: &Operation| {
        let (service, method) = operation.method[1..].split_once('/').unwrap();
        format!(r#"        {{"service": "{service}", "method": "{method}"}}"#)
    };
    let mut names = Vec::from_iter(ALL.iter().filter(|it| is_safe_to_repeat(it)).map(|it| name(it)));
    names.sort();
    let policy = json!({
        "maxAttempts": 5,
        "initialBackoff": "0.2s",
        "maxBackoff": "4s",
        "backoffMultiplier": 3,
        "retryableStatusCodes": ["UNAVAILABLE"],
    });
    // A channel takes the first policy that it knows. Outlier detection leaves a silent node without keepalive pings.
    // It counts every error, so it must never eject the only address, such as a load balancer's.
    let round_robin = json!({"round_robin": {}});
    let outliers = json!({
        "interval": "1s",
        "baseEjectionTime": "30s",
        "maxEjectionPercent": 30,
        "failurePercentageEjection": {"threshold": 90, "minimumHosts": 2, "requestVolume": 1},
        "childPolicy": [round_robin],
    });
    let text = format!(
        r#"{{
  "loadBalancingConfig": [
    {{"outlier_detection_experimental": {outliers}}},
    {round_robin}
  ],
  "methodConfig": [
    {{
      "name": [
{}
      ],
      "waitForReady": true,
      "retryPolicy": {policy}
    }}
  ]
}}
"#,
        names.join(",\n")
    );
    if env::var_os("UPDATE_SERVICE_CONFIG").is_some() {
        fs::write(FILE, &text).unwrap();
    }
    assert!(
        fs::read_to_string(FILE).is_ok_and(|published| published == text),
        "{FILE} is out of date; run: \
         UPDATE_SERVICE_CONFIG=1 .ci/cargo test -p alert-api -p workspace-features --test scenarios service_config"
    );
    assert!(text.contains(r#"SourceService", "method": "Put""#) && !text.contains("TransferLeader"));
}
