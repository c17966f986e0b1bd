//! Waits for what a node reports on its ops port.

use alert_client::AlertClient;
use alert_harness::process::{LocalCluster, NodeProcess, wait_until};
use alert_proto::v1 as pb;
use alert_synth::known;

use crate::stage::LIMIT;

fn value(metrics: &str, series: &str) -> Option<f64> {
    metrics.lines().find(|line| line.starts_with(series))?.rsplit(' ').next()?.parse().ok()
}

/// Starts the nodes, and forms the cluster once each reports that its client port is served.
pub async fn bring_up(cluster: &LocalCluster) {
    cluster.start_all().unwrap();
    for node in cluster.nodes() {
        until_readyz(&node, 503, "[ok] started").await;
    }
    cluster.form().await.unwrap();
    cluster.wait_all_ready().await.unwrap();
}

/// Waits until `/readyz` has this status and contains `text`.
pub async fn until_readyz(node: &NodeProcess, status: u16, text: &str) {
    let says = || async {
        Ok(node.ops("/readyz").await.ok().filter(|answer| answer.status == status && answer.body.contains(text)))
    };
    if let Err(error) = wait_until(text, LIMIT, says).await {
        panic!("{error}: {:?}", node.ops("/readyz").await);
    }
}

pub async fn metric(node: &NodeProcess, series: &str) -> Option<f64> {
    value(&node.ops("/metrics").await.ok()?.body, series)
}

/// Waits until the first series that starts with `series` has a value that `is_expected`.
pub async fn until_metric(node: &NodeProcess, series: &str, is_expected: impl Fn(f64) -> bool) {
    let has = || async { Ok(metric(node, series).await.filter(|value| is_expected(*value))) };
    if let Err(error) = wait_until(series, LIMIT, has).await {
        panic!("{error}: its value is {:?}", metric(node, series).await);
    }
}

pub async fn search(client: &AlertClient) -> Result<pb::SearchResponse, alert_client::Error> {
    client.search(pb::SearchRequest { query: Some(known::no_hit()), ..Default::default() }).await
}
