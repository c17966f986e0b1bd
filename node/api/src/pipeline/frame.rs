//! Work that the reads of one group share: the snapshot, its session token, each caller's rights and gaps, and the
//! hand-over to the audit log. A group is a frame of a multiplexed stream, or unary searches that arrived together.

use std::{
    fmt, mem,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, Ordering},
    },
};

use alert_core::operations::Operation;
use alert_runtime::backend::{AuditEntry, AuditError, BoxFuture, Deadline, Level, ReadError, ReadHandle, Receipt};
use futures::{FutureExt, future::Shared};
use parking_lot::Mutex;
use tokio::sync::oneshot;

use super::{api::Api, read::Reading};
use crate::{errors::ApiResult, pipeline::call::Call};

/// The session token of a shared snapshot, sealed on first use.
///
/// It belongs to the snapshot and not to a revision. Tokens that were equal whenever their revisions are would show a
/// partner whether a hidden write happened between two reads.
pub type SharedToken = Arc<OnceLock<Vec<u8>>>;

type SharedRead = Shared<BoxFuture<'static, Result<(ReadHandle, SharedToken), ReadError>>>;

type AuditReply = oneshot::Sender<Result<Receipt, AuditError>>;

/// A [`Reading`], with the rest of what `Api::decide` reads of a call. The reading itself has the caller.
struct Decided {
    reading: Reading,
    operation: &'static Operation,
    purpose: String,
    agreement_id: String,
    relayed: bool,
    access_revision: u64,
}

impl Decided {
    fn holds_for(&self, call: &Call, snapshot: &SharedToken) -> bool {
        let context = &call.context.message;
        self.reading.token.as_ref().is_some_and(|token| Arc::ptr_eq(token, snapshot))
            && self.operation.method == call.operation.method
            && self.access_revision == call.access_revision
            && self.purpose == call.context.purpose()
            && self.agreement_id == context.agreement_id
            && self.relayed == context.relayed
            && self.reading.viewer.caller() == call.caller()
    }
}

/// Reads that arrived together. All of them arrived before the first one starts, so a snapshot that is fresh enough for
/// the first is fresh enough for the others.
pub struct Frame {
    arrived: Deadline,
    earliest_deadline: Deadline,
    reads: Mutex<Vec<(Level, SharedRead)>>,
    decided: Mutex<Vec<Decided>>,
    records: Mutex<Vec<(AuditEntry, AuditReply)>>,
    needs_hold: AtomicBool,
}

impl Frame {
    pub fn new(arrived: Deadline, earliest_deadline: Deadline) -> Self {
        Self {
            arrived,
            earliest_deadline,
            reads: Mutex::default(),
            decided: Mutex::default(),
            records: Mutex::default(),
            needs_hold: AtomicBool::new(false),
        }
    }

    /// When the frame arrived. Response-time padding counts from here: the start of a call would reveal how long the
    /// calls before it took.
    pub fn arrived(&self) -> Deadline {
        self.arrived
    }

    /// Asks the task that runs the frame to pause until the next padding step once it has polled all calls. A call's
    /// own timer is not enough: it can expire while the other calls still occupy the task.
    pub(crate) fn request_hold(&self) {
        self.needs_hold.store(true, Ordering::Relaxed);
    }

    /// True if a hold was requested since the last time this was called.
    pub(crate) fn take_hold_request(&self) -> bool {
        self.needs_hold.swap(false, Ordering::Relaxed)
    }

    /// The frame's snapshot at `level`. A call that has more time than the shared read continues with its own.
    pub async fn read(
        &self,
        api: &Api,
        level: Level,
        deadline: Deadline,
    ) -> Result<(ReadHandle, SharedToken), ReadError> {
        match self.shared_read(api, level).await {
            Err(_) if deadline > self.earliest_deadline && Deadline::now() >= self.earliest_deadline => {
                Ok((api.store().read(level, deadline).await?, SharedToken::default()))
            }
            result => result,
        }
    }

    fn shared_read(&self, api: &Api, level: Level) -> SharedRead {
        let mut reads = self.reads.lock();
        if let Some((_, read)) = reads.iter().find(|(started, _)| *started == level) {
            return read.clone();
        }
        let (api, deadline) = (api.clone(), self.earliest_deadline);
        let read = async move { Ok((api.store().read(level, deadline).await?, SharedToken::default())) };
        let read = read.boxed().shared();
        reads.push((level, read.clone()));
        read
    }

    /// The reading that an equal call got from this snapshot, or else the result of `decide`. Errors are not shared.
    pub fn reading(
        &self,
        call: &Call,
        snapshot: SharedToken,
        decide: impl FnOnce() -> ApiResult<Reading>,
    ) -> ApiResult<Reading> {
        let is_shared = call.scope.get().is_none();
        if let Some(decided) = self.decided.lock().iter().find(|it| is_shared && it.holds_for(call, &snapshot)) {
            return Ok(decided.reading.clone());
        }
        let mut reading = decide()?;
        reading.token = Some(snapshot);
        if is_shared {
            self.decided.lock().push(Decided {
                reading: reading.clone(),
                operation: call.operation,
                purpose: call.context.purpose().into(),
                agreement_id: call.context.message.agreement_id.clone(),
                relayed: call.context.message.relayed,
                access_revision: call.access_revision,
            });
        }
        Ok(reading)
    }

    /// Call this whenever the group's task is about to wait. A reading also depends on the time.
    pub(crate) fn forget_readings(&self) {
        self.decided.lock().clear();
    }

    /// Adds a record to the next hand-over, and returns when it is durable.
    pub async fn record(&self, entry: AuditEntry) -> Result<Receipt, AuditError> {
        let (reply, receipt) = oneshot::channel();
        self.records.lock().push((entry, reply));
        receipt.await.unwrap_or_else(|_| Err(AuditError::Unwritable("the log returned no receipt".into())))
    }

    /// Takes the waiting records, if there are any. The future passes them to the audit log when it is first polled,
    /// and then returns each receipt to its call.
    pub(crate) fn hand_over<'a>(&self, api: &'a Api) -> Option<impl Future<Output = ()> + Send + use<'a>> {
        let records = mem::take(&mut *self.records.lock());
        if records.is_empty() {
            return None;
        }
        let (entries, replies): (Vec<_>, Vec<_>) = records.into_iter().unzip();
        Some(async move {
            // A cancelled call needs no reply; its record stays.
            match api.audit_sink().record_all(entries).await {
                Ok(receipts) => replies.into_iter().zip(receipts).for_each(|(to, receipt)| drop(to.send(Ok(receipt)))),
                Err(error) => replies.into_iter().for_each(|to| drop(to.send(Err(error.clone())))),
            }
        })
    }
}

impl fmt::Debug for Frame {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Frame").field("arrived", &self.arrived).finish_non_exhaustive()
    }
}
