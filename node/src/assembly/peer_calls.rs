//! Routes the calls on the Raft port that are not consensus to the modules that answer them.

use std::sync::Arc;

use alert_api::Api;
use alert_core::pb;
use alert_raft::{
    service::PeerHandler,
    transport::{
        link::{Fitness, Offer},
        visit::{FORK_HEADER, SERVED_HEADER, STRAYS_HEADER},
        wire,
    },
};
use alert_runtime::{
    backend::{AdminBackend, AdminError},
    seam::PeerIdentity,
};
use alert_storage::state::StateError;
use tokio::time::Instant;
use tonic::{Request, Response};

use crate::{
    audit::AuditLog,
    cluster::{Admin, store_id},
    jobs::{audit_anchor, reindex},
    monitor::caller_certificates,
    older,
    recovery::{fork_guard::ForkWatch, loss, readmit::Readmission},
};

pub struct PeerCalls {
    pub api: Api,
    pub admin: Admin,
    pub audit: Arc<AuditLog>,
    pub forks: Arc<ForkWatch>,
    pub readmission: Readmission,
}

#[tonic::async_trait]
impl PeerHandler for PeerCalls {
    async fn forwarded(&self, request: pb::ForwardRequest) -> pb::ForwardResponse {
        if request.method == store_id::METHOD {
            return store_id::forwarded(&self.readmission.node, &request.message).await;
        }
        if request.method == older::report::METHOD {
            return older::report::forwarded(&self.admin.node, &self.audit, &request.message).await;
        }
        if request.method == caller_certificates::METHOD {
            return caller_certificates::forwarded(&self.admin.node, &request.message).await;
        }
        #[cfg(feature = "rocksdb")]
        if request.method == crate::officers::stored::METHOD {
            let message = crate::officers::stored::read(&self.admin.node).await.into();
            return pb::ForwardResponse { message, ..Default::default() };
        }
        self.api.handle_forwarded(request).await
    }

    async fn form(&self) -> Result<pb::InitResponse, AdminError> {
        self.admin.init(Instant::now() + self.admin.node.options().timings.form_patience()).await
    }

    async fn describe(&self, request: Request<pb::DescribeRequest>) -> Response<pb::NodeReport> {
        let served_ms = wire::header(request.metadata(), SERVED_HEADER).flatten();
        let verdict = match wire::header(request.metadata(), FORK_HEADER) {
            Some(notice) => Some(self.forks.hear_of_fork(&notice, served_ms).await),
            None => None,
        };
        if request.into_inner().from_member {
            *self.admin.reporter.member_called_at.lock() = Some(Instant::now());
        }
        let report = self.admin.reporter.report().await;
        let (fit_to_lead, has_strays) = verdict.unwrap_or((report.fit_to_lead, false));
        let mut response = Response::new(pb::NodeReport { fit_to_lead, ..report });
        wire::put_header(response.metadata_mut(), STRAYS_HEADER, &has_strays);
        response
    }

    async fn enrol(&self, request: pb::EnrolRequest) -> Result<pb::NodeReport, String> {
        self.admin.reporter.enrol(request).await
    }

    async fn rejoin(&self, peer: PeerIdentity, request: pb::PeerRejoin) -> anyhow::Result<pb::PeerRejoinAnswer> {
        self.readmission.decide(peer, request).await
    }

    async fn record_loss(&self, evidence: pb::PeerLoss) -> Result<(), AdminError> {
        loss::record_loss(&self.admin.node, evidence).await
    }

    async fn anchor_audit(&self, node_id: u64, head: audit_anchor::AuditHead) -> Result<(), String> {
        audit_anchor::propose(&self.admin.node, node_id, head).await
    }

    fn next_index(&self, normaliser: u32) -> Result<wire::IndexReply, StateError> {
        reindex::progress(&self.admin.node, normaliser)
    }

    fn pong(&self) -> (pb::PeerPong, Offer) {
        let (condition, offer) = (Some(self.admin.checks.condition()), self.admin.placement.offer());
        let leader_latency_us = offer.latency.filter(|_| offer.fitness == Fitness::Fit).map(|it| it.as_micros() as u64);
        let copied =
            self.audit.copied().borrow().iter().map(|(&node_id, &next)| pb::PeerCopied { node_id, next }).collect();
        (pb::PeerPong { leader_latency_us, condition, copied, held: Vec::new() }, offer)
    }
}
