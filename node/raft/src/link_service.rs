//! Answers the measurements of `transport::link`.

use std::sync::atomic::Ordering;

use alert_core::pb::{self, peer_link_service_server::PeerLinkService};
use alert_runtime::health::{Condition, Phase};
use futures::{
    StreamExt,
    stream::{self, BoxStream},
};
use tokio::time::{Instant, sleep};
use tonic::{Request, Response, Status};

use super::{
    service::{RaftRpc, connection},
    transport::{
        link::{LINKS_HEADER, LOSSY_HEADER, OFFER_HEADER, PROGRESS_BYTES_MIN, RECHECK_HEADER, STOP_HEADER},
        wire,
    },
};

/// Reports within the progress timeout. They come before the sender's HTTP/2 keep-alive is due, whose ping would wait
/// behind its own data.
const REPORTS_PER_TIMEOUT: u32 = 4;

#[tonic::async_trait]
impl PeerLinkService for RaftRpc {
    type ReceivedStream = BoxStream<'static, Result<pb::PeerReceived, Status>>;

    async fn ping(&self, request: Request<pb::PeerPing>) -> Result<Response<pb::PeerPong>, Status> {
        self.caller(&request)?;
        let (pong, offer) = self.handler.pong();
        let mut response = Response::new(pb::PeerPong { held: self.node.hello.held.entries(), ..pong });
        wire::put_header(response.metadata_mut(), OFFER_HEADER, &offer);
        let health = &self.node.options.health;
        let wants_to_stop = health.is_raised(Condition::StopDelayed) || health.is_raised(Condition::Stopping);
        wire::put_header(response.metadata_mut(), STOP_HEADER, &wants_to_stop);
        wire::put_header(response.metadata_mut(), RECHECK_HEADER, &health.is_raised(Condition::RecheckPending));
        let links = self.node.links();
        wire::put_header(response.metadata_mut(), LINKS_HEADER, &links);
        if !links.lossy.is_empty() {
            wire::put_header(response.metadata_mut(), LOSSY_HEADER, &links.lossy);
        }
        Ok(response)
    }

    async fn rejoin(&self, request: Request<pb::PeerRejoin>) -> Result<Response<pb::PeerRejoinAnswer>, Status> {
        let (peer, handler) = (connection(&request)?.peer.clone(), self.handler.clone());
        // A task of its own, so that a caller that hangs up does not stop it between the removal and the addition.
        let decided = tokio::spawn(async move { handler.rejoin(peer, request.into_inner()).await }).await;
        decided
            .map_err(|error| Status::internal(error.to_string()))?
            .map(Response::new)
            .map_err(|error| Status::failed_precondition(error.to_string()))
    }

    async fn report_loss(&self, request: Request<pb::PeerLoss>) -> Result<Response<pb::PeerLossRecorded>, Status> {
        let node_id = self.member(&request)?.node_id;
        self.handler.record_loss(request.into_inner()).await.map_err(|error| Status::unavailable(error.to_string()))?;
        tracing::error!(node_id, "a member knows of acknowledged writes that this cluster has lost");
        Ok(Response::new(pb::PeerLossRecorded {}))
    }

    async fn received(
        &self,
        request: Request<pb::PeerReceivedRequest>,
    ) -> Result<Response<Self::ReceivedStream>, Status> {
        let interval = self.node.options.timings.no_progress / REPORTS_PER_TIMEOUT;
        let (sender, peers) = (self.caller(&request)?.node_id, self.node.peers.clone());
        let reports = stream::repeat(connection(&request)?.received_bytes.clone()).then(move |bytes| {
            // The sender may not know yet that the link is a port's, so bytes are reported at a voter's pace.
            let (before, timings) = (bytes.load(Ordering::Relaxed), peers.timings(sender));
            async move {
                let until = Instant::now() + timings.no_progress / REPORTS_PER_TIMEOUT;
                loop {
                    sleep(interval).await;
                    let bytes = bytes.load(Ordering::Relaxed);
                    if bytes >= before + PROGRESS_BYTES_MIN || Instant::now() >= until {
                        return Ok(pb::PeerReceived { bytes });
                    }
                }
            }
        });
        let stopping = self.node.options.health.stopping(Phase::Consensus);
        Ok(Response::new(reports.take_until(stopping.cancelled_owned()).boxed()))
    }
}
