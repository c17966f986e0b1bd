//! Fakes for the clock, the audit log and cluster administration.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_core::{
    audit::{Anchor, Chain},
    pb,
};
use alert_runtime::{
    backend::{
        AdminBackend, AdminError, AuditBackend, AuditEntry, AuditError, AuditGroup, AuditPage, AuditQuestion,
        AuditSink, AuditVerdict, BoxFuture, Deadline, Receipt,
    },
    seam::Clock,
};
use parking_lot::Mutex;

/// A clock that stands until it is moved.
pub struct FakeClock(pub AtomicU64);

impl Clock for FakeClock {
    fn wall_ms(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }

    fn boot(&self) -> Duration {
        Duration::from_millis(self.wall_ms())
    }
}

/// Remembers what it is told.
#[derive(Default)]
pub struct FakeAudit {
    pub entries: Mutex<Vec<AuditEntry>>,
    pub intents: Mutex<Vec<AuditEntry>>,
    /// The size of each group that was handed over as one.
    pub groups: Mutex<Vec<usize>>,
    pub broken: Mutex<bool>,
    /// The log breaks once it has so many records.
    pub capacity: Mutex<Option<usize>>,
    /// No record becomes durable.
    pub hangs: Mutex<bool>,
    /// Each record takes so many milliseconds of this clock.
    pub takes: Mutex<Option<(Arc<FakeClock>, u64)>>,
}

impl FakeAudit {
    async fn sync(&self, list: &Mutex<Vec<AuditEntry>>, node: &str, entry: AuditEntry) -> Result<Receipt, AuditError> {
        if *self.hangs.lock() {
            std::future::pending::<()>().await;
        }
        if *self.broken.lock() || *self.capacity.lock() == Some(list.lock().len()) {
            return Err(AuditError::Unwritable("no space".into()));
        }
        if let Some((clock, ms)) = &*self.takes.lock() {
            clock.0.fetch_add(*ms, Ordering::Relaxed);
        }
        let mut entries = list.lock();
        entries.push(entry);
        Ok(Receipt::new(node, entries.len() as u64, &[0; 32]))
    }
}

impl AuditSink for FakeAudit {
    fn record(&self, entry: AuditEntry) -> BoxFuture<'_, Result<Receipt, AuditError>> {
        Box::pin(self.sync(&self.entries, "receipt", entry))
    }

    fn record_group(&self, group: AuditGroup) -> BoxFuture<'_, Result<Vec<Receipt>, AuditError>> {
        self.groups.lock().push(group.entries.len());
        self.record_all(group.into_entries())
    }

    fn record_intent(&self, entry: AuditEntry) -> BoxFuture<'_, Result<Receipt, AuditError>> {
        Box::pin(self.sync(&self.intents, "intent", entry))
    }
}

impl FakeAudit {
    /// Waits for at least `count` entries, because an early refusal does not wait for its own.
    pub async fn outcomes(&self, count: usize) -> Vec<tonic::Code> {
        while self.entries.lock().len() < count {
            tokio::task::yield_now().await;
        }
        self.entries.lock().iter().map(|it| it.outcome).collect()
    }
}

impl AuditBackend for FakeAudit {
    fn copy_outbox(&self, _: Arc<dyn alert_core::state::View + Send + Sync>) -> BoxFuture<'_, Result<(), AuditError>> {
        Box::pin(async { Ok(()) })
    }

    fn coverage(&self) -> BoxFuture<'_, Result<pb::AuditCoverage, AuditError>> {
        Box::pin(async { Ok(pb::AuditCoverage::default()) })
    }

    fn retire(&self, _: u64) -> BoxFuture<'_, Result<(), AuditError>> {
        Box::pin(async { Ok(()) })
    }

    fn verify(&self, _: Option<Chain>, anchors: Vec<Anchor>) -> BoxFuture<'_, Result<AuditVerdict, AuditError>> {
        let verdict = AuditVerdict {
            intact: true,
            records: self.entries.lock().len() as u64,
            head_hash: [1; 32],
            anchors_met: anchors.len() as u64,
            anchored_until_ms: anchors.last().map(|anchor| anchor.at_ms),
            first_fault: String::new(),
            next: None,
        };
        Box::pin(async move { Ok(verdict) })
    }

    fn find(&self, _: AuditQuestion, _: u64, _: u64, _: u64, _: usize) -> BoxFuture<'_, Result<AuditPage, AuditError>> {
        Box::pin(async { Err(AuditError::Unreadable("it cannot be looked through".into())) })
    }
}

/// A cluster that is never in a state for anything.
pub struct FakeAdmin;

fn refused<'a, T: Send + 'a>() -> BoxFuture<'a, Result<T, AdminError>> {
    Box::pin(async { Err(AdminError::Refused("another change is under way".into())) })
}

impl AdminBackend for FakeAdmin {
    fn init(&self, _: Deadline) -> BoxFuture<'_, Result<pb::InitResponse, AdminError>> {
        Box::pin(async { Ok(pb::InitResponse { cluster_id: "test-cluster".into(), formed_now: true, answer: None }) })
    }

    fn status(&self) -> BoxFuture<'_, Result<pb::StatusResponse, AdminError>> {
        Box::pin(async { Ok(pb::StatusResponse { role: "leader".into(), ..Default::default() }) })
    }

    fn join(&self, _: pb::JoinRequest, _: Deadline) -> BoxFuture<'_, Result<pb::JoinResponse, AdminError>> {
        refused()
    }

    fn add_learner(
        &self,
        _: pb::AddLearnerRequest,
        _: Deadline,
    ) -> BoxFuture<'_, Result<pb::MembershipResponse, AdminError>> {
        refused()
    }

    fn promote(&self, node_id: u64, _: Deadline) -> BoxFuture<'_, Result<pb::MembershipResponse, AdminError>> {
        Box::pin(async move { Err(AdminError::UnknownNode(node_id)) })
    }

    fn remove(&self, _: u64, _: Deadline) -> BoxFuture<'_, Result<pb::MembershipResponse, AdminError>> {
        refused()
    }

    fn transfer_leader(&self, _: u64, _: Deadline) -> BoxFuture<'_, Result<pb::TransferLeaderResponse, AdminError>> {
        let hint = Some(pb::LeaderHint { node_id: 2, address: "b:1".into(), term: 3 });
        Box::pin(async move { Err(AdminError::NotLeader { hint }) })
    }

    fn enforced_revocations(&self) -> alert_core::state::Revoked {
        Default::default()
    }

    fn check_unused<'a>(
        &'a self,
        _: &'a alert_cluster_config::identity::Issued,
    ) -> BoxFuture<'a, Result<(), AdminError>> {
        refused()
    }

    fn versions(&self) -> Result<pb::Versions, AdminError> {
        Ok(pb::Versions::default())
    }

    fn accept_loss(&self, _: String, _: Deadline) -> BoxFuture<'_, Result<pb::AcceptLossResponse, AdminError>> {
        refused()
    }

    fn finalise_upgrade(&self, _: Deadline) -> BoxFuture<'_, Result<pb::FinaliseUpgradeResponse, AdminError>> {
        Box::pin(async { Ok(pb::FinaliseUpgradeResponse::default()) })
    }

    fn set_time(&self, _: Deadline) -> BoxFuture<'_, Result<pb::SetTimeResponse, AdminError>> {
        refused()
    }

    fn trigger_snapshot(&self, _: Deadline) -> BoxFuture<'_, Result<pb::TriggerSnapshotResponse, AdminError>> {
        refused()
    }
}
