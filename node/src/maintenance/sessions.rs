//! The backups that `alertctl` is reading. Each holds a snapshot on disk, so their number and lifetime are bounded.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_runtime::{
    backend::{AdminError, Deadline},
    seam::Host,
};
use parking_lot::Mutex;
use tokio::{sync::watch, time::Instant};
use tokio_util::task::AbortOnDropHandle;

use super::prepare::{Prepared, Preparer};

/// A further session replaces the one that has been idle longest.
const SESSIONS_MAX: usize = 4;
/// A session ends after this long without a call.
const IDLE_MAX: Duration = Duration::from_secs(600);
/// A session ends after this long in any case, because its snapshot may hold erased data.
pub const LIFETIME_MAX: Duration = Duration::from_secs(12 * 3600);
/// How long one call waits for the verification.
const WAIT_MAX: Duration = Duration::from_secs(5);

/// `None` while the verification runs.
type Outcome = Option<Result<Arc<Prepared>, String>>;

struct Session {
    outcome: watch::Receiver<Outcome>,
    begun: Instant,
    used: Instant,
    _task: AbortOnDropHandle<()>,
}

#[derive(Default)]
pub struct Sessions(Mutex<BTreeMap<String, Session>>);

impl Sessions {
    /// Starts to prepare a backup, and returns the session's id, which cannot be guessed.
    pub fn begin(&self, host: &Host, preparer: Arc<Preparer>) -> String {
        let id = host.random_hex(16);
        let (sender, outcome) = watch::channel(None);
        let task = AbortOnDropHandle::new(tokio::spawn(async move {
            sender.send_replace(Some(preparer.prepare(false).await.map(Arc::new)));
        }));
        let mut sessions = self.0.lock();
        if sessions.len() >= SESSIONS_MAX
            && let Some(idlest) = sessions.iter().min_by_key(|(_, session)| session.used).map(|(id, _)| id.clone())
        {
            sessions.remove(&idlest);
        }
        sessions.insert(id.clone(), Session { outcome, begun: Instant::now(), used: Instant::now(), _task: task });
        id
    }

    fn outcome(&self, id: &str) -> Result<watch::Receiver<Outcome>, AdminError> {
        let mut sessions = self.0.lock();
        let unknown = || AdminError::Refused("this backup session has ended; start the backup again".into());
        let session = sessions.get_mut(id).ok_or_else(unknown)?;
        session.used = Instant::now();
        Ok(session.outcome.clone())
    }

    /// Waits for the verification, for at most half of the time until `deadline`.
    pub async fn wait(&self, id: &str, deadline: Deadline) -> Result<Option<Arc<Prepared>>, AdminError> {
        let mut outcome = self.outcome(id)?;
        let limit = WAIT_MAX.min(deadline.saturating_duration_since(Instant::now()) / 2);
        let ended = tokio::time::timeout(limit, async { outcome.wait_for(Option::is_some).await.is_err() }).await;
        if ended == Ok(true) {
            return Err(AdminError::Refused("the backup was interrupted; start it again".into()));
        }
        outcome.borrow().clone().transpose().map_err(AdminError::Refused)
    }

    /// Returns the verified backup of a session.
    pub fn prepared(&self, id: &str) -> Result<Arc<Prepared>, AdminError> {
        let outcome = self.outcome(id)?.borrow().clone();
        outcome.unwrap_or_else(|| Err("the snapshot is still being verified".into())).map_err(AdminError::Refused)
    }

    pub fn end(&self, id: &str) {
        self.0.lock().remove(id);
    }

    pub fn release_idle(&self) {
        self.0.lock().retain(|_, session| session.used.elapsed() < IDLE_MAX && session.begun.elapsed() < LIFETIME_MAX);
    }
}
