//! Replicates the latest certificate of each caller, and lists those that the cluster remembers on this node.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_cluster_config::identity::RecentCaller;
use alert_core::{
    codec, pb,
    state::{
        caller_certificates::{CallerCertificate, read_caller_certificates},
        command::Command,
    },
};
use alert_raft::RaftNode;
use alert_runtime::{
    health::{Duty, Round},
    net::Transport,
    seam::Lane,
};
use tokio::time::{Instant, timeout};

/// `ForwardRequest::method`; no method of the client port has this name.
pub(crate) const METHOD: &str = "/alertstore.internal/NoteCertificates";
const INTERVAL: Duration = Duration::from_secs(1);
const READ_INTERVAL: Duration = Duration::from_secs(5);
/// Each certificate's signature is verified again this often, so a revocation ends its warning within this time.
const VERIFY_INTERVAL: Duration = Duration::from_secs(60);
const SEND_TIMEOUT: Duration = Duration::from_secs(2);
/// This node's state may lag, or the leader's files may refuse a certificate. Neither must fill the log or a port's link.
const RESEND_AFTER: Duration = Duration::from_secs(600);
const PER_MESSAGE_MAX: usize = 16;

pub(crate) struct CallerCertificates {
    transport: Arc<Transport>,
    stored: BTreeMap<[u8; 32], CallerCertificate>,
    read_at: Option<Instant>,
    /// The certificates that were last verified, each with whether this node admits it.
    verified: Vec<(CallerCertificate, bool)>,
    verified_at: Instant,
    /// When the leader took each certificate, by its holder and expiry.
    sent_at: BTreeMap<([u8; 32], u64), Instant>,
}

fn certificate(caller: &RecentCaller) -> Option<CallerCertificate> {
    let (identity, chain) = (caller.identity.as_ref()?, caller.current_chain()?.to_vec());
    let holder = codec::encode(&[&identity.country, &identity.authority, &identity.system, &caller.subject]);
    let [issued_ms, expires_ms] = [caller.issued_s, caller.expires_s].map(|it| u64::try_from(it).unwrap_or(0) * 1000);
    Some(CallerCertificate { holder: *blake3::hash(&holder).as_bytes(), issued_ms, expires_ms, chain })
}

impl CallerCertificates {
    pub fn new(transport: Arc<Transport>) -> Self {
        Self {
            transport,
            stored: BTreeMap::new(),
            read_at: None,
            verified: Vec::new(),
            verified_at: Instant::now(),
            sent_at: BTreeMap::new(),
        }
    }
}

impl Duty<RaftNode> for CallerCertificates {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let (Some(tls), now_ms) = (self.transport.tls(), node.host().clock.wall_ms()) else {
            return Some(READ_INTERVAL);
        };
        if self.read_at.is_none_or(|at| at.elapsed() >= READ_INTERVAL)
            && let Some(stored) = node.inspect("the callers' certificates", read_caller_certificates).await
        {
            (self.stored, self.read_at) = (stored, Some(Instant::now()));
        }
        let mut seen = tls.callers().list((now_ms / 1000) as i64);
        seen.retain(|it| it.admitted_s > 0 && it.expires_s > (now_ms / 1000) as i64);
        let news = seen.iter().filter_map(certificate).filter(|it| it.is_news(&self.stored));
        let all = Vec::from_iter(self.stored.values().cloned().chain(news));
        if self.verified_at.elapsed() >= VERIFY_INTERVAL || !all.iter().eq(self.verified.iter().map(|(it, _)| it)) {
            let anchors = tls.current().client_anchors.clone();
            let verify = move || {
                let admitted = anchors.recall(&Vec::from_iter(all.iter().map(|it| &it.chain[..])), now_ms / 1000);
                all.into_iter().zip(admitted).collect()
            };
            (self.verified, self.verified_at) = (node.host().run(Lane::Snapshot, verify).await, Instant::now());
        }
        let (stored, news) = self.verified.split_at(self.stored.len());
        self.sent_at.retain(|_, at| at.elapsed() < RESEND_AFTER);
        let key = |it: &CallerCertificate| (it.holder, it.expires_ms);
        let unsent = news.iter().filter(|it| it.1 && !self.sent_at.contains_key(&key(&it.0)));
        let admitted = Vec::from_iter(unsent.take(PER_MESSAGE_MAX).map(|it| it.0.clone()));
        // Only the leader's files count, or two nodes with different ones would undo each other's changes at once.
        let refused = Vec::from_iter(stored.iter().filter(|it| !it.1 && node.view().leads()).map(|it| it.0.holder));
        if !(admitted.is_empty() && refused.is_empty()) {
            let keys = Vec::from_iter(admitted.iter().map(key));
            if note(node, admitted, refused).await.is_none() {
                return Some(READ_INTERVAL);
            }
            self.sent_at.extend(keys.into_iter().map(|it| (it, Instant::now())));
            self.read_at = None;
        }
        Some(INTERVAL)
    }
}

/// Makes one attempt. `None` unless it is known to be applied.
async fn note(node: &RaftNode, admitted: Vec<CallerCertificate>, refused: Vec<[u8; 32]>) -> Option<()> {
    let message = codec::encode(&admitted).into();
    let command = Some(Command::NoteCertificates { admitted, refused }).filter(|it| node.proposer().takes(it))?;
    if node.view().leads() {
        return node.commit("the callers' certificates", command).await;
    }
    let mut leader = node.peers().client(node.view().leader_id()?, SEND_TIMEOUT).await.ok()?;
    let request = pb::ForwardRequest { method: METHOD.into(), message, ..Default::default() };
    timeout(SEND_TIMEOUT, leader.forward(request)).await.ok()?.ok()?.into_inner().error.is_empty().then_some(())
}

/// The leader's side.
pub(crate) async fn forwarded(node: &RaftNode, message: &[u8]) -> pb::ForwardResponse {
    let is_stored = match codec::decode(message) {
        Ok(admitted) if node.view().leads() => note(node, admitted, Vec::new()).await.is_some(),
        _ => false,
    };
    pb::ForwardResponse { error: if is_stored { "" } else { "they were not stored" }.into(), ..Default::default() }
}
