//! `alertd init`: asks the running node on this machine to initialise the cluster. A node's own certificate authorises
//! this one call on its Raft port, so setup needs no operator certificate.

use std::{io::ErrorKind, sync::Arc, time::Duration};

use alert_cluster_config::NodeConfig;
use alert_core::pb::{InitRequest, InitResponse, raft_service_client::RaftServiceClient};
use alert_raft::{Timings, transport::channel::Channel};
use alert_runtime::{
    net::{TcpConnector, Transport},
    seam::{Connector, PeerTarget},
};
use http::Uri;
use tokio::time::{Instant, sleep};
use tonic::Request;

/// A node that has only just been started opens its disks before its ports.
const STARTING: Duration = Duration::from_secs(10);
/// Between two tries to reach it.
const AGAIN: Duration = Duration::from_millis(100);

/// Forms the cluster with the node of `config`, and tells in one sentence whether it was done now. A cluster that is
/// formed already stays as it is.
///
/// # Errors
/// One sentence: the node does not answer, or would not.
pub fn init(config: &NodeConfig) -> Result<String, String> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| format!("failed to start the async runtime: {error}"))?;
    let answer = runtime.block_on(ask(config))?;
    let (cluster, node) = (&answer.cluster_id, &config.node.name);
    Ok(if answer.formed_now {
        format!("cluster '{cluster}' initialised with node '{node}'; add the other nodes with 'alertctl cluster add'")
    } else {
        format!("node '{node}' already belongs to cluster '{cluster}': nothing was changed")
    })
}

async fn ask(config: &NodeConfig) -> Result<InitResponse, String> {
    let transport = Arc::new(Transport::open(config).map_err(|error| error.to_string())?);
    let target = PeerTarget { node_id: config.node.id, address: config.raft_address() };
    let unanswered = |cause: &dyn std::fmt::Display| {
        format!("no response from the node at {}: {cause}; is it running?", target.address)
    };
    let connector = TcpConnector::new(transport);
    let given_up = Instant::now() + STARTING;
    let stream = loop {
        match connector.connect(target.clone()).await {
            Ok(stream) => break stream,
            Err(error)
                if [ErrorKind::ConnectionRefused, ErrorKind::TimedOut].contains(&error.kind())
                    && Instant::now() < given_up =>
            {
                sleep(AGAIN).await;
            }
            Err(error) => return Err(unanswered(&error)),
        }
    };
    let patience = Timings::from(config.raft_times()).form_patience();
    let (channel, _driver) = Channel::open(stream, patience).await.map_err(|error| unanswered(&error))?;
    let mut request = Request::new(InitRequest::default());
    request.set_timeout(patience);
    let origin = Uri::try_from(format!("http://node-{}", config.node.id)).map_err(|error| error.to_string())?;
    let answer = RaftServiceClient::with_origin(channel, origin).form(request).await;
    Ok(answer.map_err(|status| format!("failed to initialise the cluster: {}", status.message()))?.into_inner())
}
