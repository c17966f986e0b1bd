//! Single calls to a node that may be known only by its address. They need a node certificate but no handshake.

use std::time::Duration;

use alert_core::pb::{
    DescribeRequest, EnrolRequest, NodeReport, PeerRejoin, PeerRejoinAnswer,
    peer_link_service_client::PeerLinkServiceClient, raft_service_client::RaftServiceClient,
};
use alert_runtime::seam::{Connector, PeerTarget};
use http::Uri;
use thiserror::Error;
use tokio::time::timeout;
use tonic::{Code, Request, Response, Status};

use super::{channel::Channel, wire};

/// Time for the connection and the call.
const VISIT_TIMEOUT: Duration = Duration::from_secs(5);

/// Why there is no report.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum VisitError {
    #[error("the node at {0} runs a release before 0.5.0; upgrade it")]
    OlderRelease(String),
    #[error("failed to query a Raft port at {address}: {reason}")]
    Failed { address: String, reason: String },
    #[error("{address}: {reason}")]
    Refused { address: String, reason: String },
}

/// Asks a node for its identity and condition.
pub async fn describe(connector: &dyn Connector, target: PeerTarget) -> Result<NodeReport, VisitError> {
    visit(connector, target, |mut client| async move { client.describe(DescribeRequest::default()).await }).await
}

/// Tells a node that the caller is a member of a cluster, so that it forms no other.
pub async fn announce(connector: &dyn Connector, target: PeerTarget) -> Result<(), VisitError> {
    let request = DescribeRequest { from_member: true, ..Default::default() };
    visit(connector, target, |mut client| async move { client.describe(request).await }).await.map(drop)
}

/// Sends this many bytes on a connection of its own, which a dropped packet may block.
pub(crate) async fn probe(connector: &dyn Connector, target: PeerTarget, bytes: usize) -> Result<(), VisitError> {
    let request = DescribeRequest { padding: vec![0; bytes], ..Default::default() };
    visit(connector, target, |mut client| async move { client.describe(request).await }).await.map(drop)
}

/// The header of `Describe` that carries the notice of a fork.
pub const FORK_HEADER: &str = "alertstore-fork-bin";
/// Beside it: how many milliseconds ago the fork began to serve.
pub const SERVED_HEADER: &str = "alertstore-fork-served-bin";
/// In the response: true if the node is fenced, but has taken writes since then.
pub const STRAYS_HEADER: &str = "alertstore-fork-strays-bin";

/// Like [`describe`], with the notice of a fork. In the report, `fit_to_lead` says whether the node keeps serving.
pub async fn notify(
    connector: &dyn Connector,
    target: PeerTarget,
    notice: &impl serde::Serialize,
    served_ms: Option<u64>,
) -> Result<(NodeReport, bool), VisitError> {
    let mut request = Request::new(DescribeRequest::default());
    wire::put_header(request.metadata_mut(), FORK_HEADER, notice);
    wire::put_header(request.metadata_mut(), SERVED_HEADER, &served_ms);
    visit_as(connector, target, |channel, origin| async move {
        let response = RaftServiceClient::with_origin(channel, origin).describe(request).await?;
        let has_strays = wire::header(response.metadata(), STRAYS_HEADER).unwrap_or(false);
        Ok(response.map(|report| (report, has_strays)))
    })
    .await
}

/// Tells an empty node whether to ask for promotion.
pub async fn enrol(connector: &dyn Connector, target: PeerTarget, request: EnrolRequest) -> Result<(), VisitError> {
    visit(connector, target, |mut client| async move { client.enrol(request).await }).await.map(drop)
}

/// Asks for a place in the cluster.
pub async fn rejoin(
    connector: &dyn Connector,
    address: &str,
    request: PeerRejoin,
) -> Result<PeerRejoinAnswer, VisitError> {
    visit_as(connector, PeerTarget::any_at(address), |channel, origin| async move {
        PeerLinkServiceClient::with_origin(channel, origin).rejoin(request).await
    })
    .await
}

async fn visit<F>(
    connector: &dyn Connector,
    target: PeerTarget,
    call: impl FnOnce(RaftServiceClient<Channel>) -> F,
) -> Result<NodeReport, VisitError>
where
    F: Future<Output = Result<Response<NodeReport>, Status>>,
{
    visit_as(connector, target, |channel, origin| call(RaftServiceClient::with_origin(channel, origin))).await
}

async fn visit_as<T, F>(
    connector: &dyn Connector,
    target: PeerTarget,
    call: impl FnOnce(Channel, Uri) -> F,
) -> Result<T, VisitError>
where
    F: Future<Output = Result<Response<T>, Status>>,
{
    let address = target.address.clone();
    let failed = |reason: String| VisitError::Failed { address: address.clone(), reason };
    let attempt = async {
        let stream = connector.connect(target).await.map_err(|error| failed(error.to_string()))?;
        // The connection closes when the channel is dropped.
        let (channel, _) = Channel::open(stream, VISIT_TIMEOUT).await.map_err(|error| failed(error.to_string()))?;
        match call(channel, Uri::from_static("http://node")).await {
            Ok(report) => Ok(report.into_inner()),
            Err(status) if status.code() == Code::Unimplemented => Err(VisitError::OlderRelease(address.clone())),
            Err(status) if status.code() == Code::FailedPrecondition => {
                Err(VisitError::Refused { address: address.clone(), reason: status.message().into() })
            }
            Err(status) => Err(failed(status.message().to_owned())),
        }
    };
    timeout(VISIT_TIMEOUT, attempt).await.unwrap_or_else(|_| Err(failed(format!("no response in {VISIT_TIMEOUT:?}"))))
}
