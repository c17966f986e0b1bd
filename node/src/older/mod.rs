//! Serves searches from a state that is not fresh, up to the maximum age of this node's site, and checks them again later.
//!
//! * `age`: the age of the state, also after a restart; `dates`: the searches whose time is in doubt
//! * `recheck`: finds those searches in the audit log once the node has caught up; `search`: checks one of them
//! * `report`: stores the findings through the leader

mod age;
mod dates;
mod recheck;
pub(crate) mod report;
mod search;

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering::SeqCst},
    },
    time::Duration,
};

use alert_core::{
    alert::time::iso_text,
    state::{
        MACHINE_ID_LEVEL,
        findings::open_doubts,
        read_command_level,
        sites::{read_reports, read_sites},
    },
};
use alert_raft::RaftNode;
use alert_runtime::{
    backend::{
        ReadHandle, Store,
        older::{Older, OlderStates},
    },
    health::{Condition, Duty, Round},
    limits::CUT_OFF_AFTER,
    seam::Lane,
};
use alert_storage::data_directory::replace_file;
use parking_lot::Mutex;
use tokio::time::Instant;

use self::age::{Ages, Now};
use crate::audit::AuditLog;

const INTERVAL: Duration = Duration::from_millis(200);
/// After a restart, the state may count as this much older than it is.
const SAVE_INTERVAL: Duration = Duration::from_secs(5);
/// Beside the Raft log, so that it goes wherever the data goes.
const AGE_FILE: &str = "confirmed-at";
/// A report from before feature version 6 cannot be closed. It raises a warning for this long, which covers a weekend.
const WARN_FOR_MS: u64 = 3 * 24 * 3600 * 1000;

pub(crate) struct OlderData {
    node: RaftNode,
    ages: Mutex<Ages>,
    /// Set once `recheck` would find a search, even after a crash.
    is_armed: AtomicBool,
    /// The number of older states that were given out.
    reads: AtomicU64,
    /// Each of them holds a clone until its audit record is queued.
    pending: Arc<()>,
}

pub(crate) async fn start(node: &RaftNode, audit: &Arc<AuditLog>) -> Arc<OlderData> {
    let (host, path) = (node.host().clone(), node.storage().directory.log_root().join(AGE_FILE));
    let read = move || (host.files.read(&path).unwrap_or_default(), host.clock.machine_id());
    let (saved, machine_id) = node.host().run(Lane::Snapshot, read).await;
    let older = Arc::new(OlderData {
        node: node.clone(),
        ages: Mutex::new(Ages::load(&saved, node.cluster().epoch, machine_id.as_deref(), Now::of(&*node.host().clock))),
        is_armed: false.into(),
        reads: 0.into(),
        pending: Arc::default(),
    });
    let recheck = recheck::Recheck::load(&older, audit.clone()).await;
    node.health().job("recheck").repeat(&older, recheck);
    let keeper = Keeper { machine_id, saved: None };
    node.health().job("older data").repeat(&older, keeper);
    older
}

impl OlderData {
    /// The limit of this node's site in `state`; `None` if it has none.
    fn max_age(&self, state: &ReadHandle) -> Result<Option<Duration>, String> {
        let sites = read_sites(&*state.view).map_err(|_| "its state cannot be read")?;
        Ok(sites.max_age(&self.node.options().node.data_centre))
    }

    fn check(&self, accepted: Duration) -> Result<(ReadHandle, Older), String> {
        let (node, site) = (&self.node, &self.node.options().node.data_centre);
        let state = node.unconfirmed().map_err(|error| error.to_string())?;
        let allowed = self.max_age(&state)?.ok_or_else(|| format!("the site {site} has no maximum age"))?;
        if !self.is_armed.load(SeqCst) {
            return Err("it cannot yet check such searches again".into());
        }
        // The quorum may be that of a cluster which was restored elsewhere, and then it says nothing of the age.
        if state.proven_at.is_some() && node.health().is_raised(Condition::StoreUnchecked) {
            return Err("it has not yet checked its backup store".into());
        }
        let now = Now::of(&*node.host().clock);
        let ages = self.ages.lock();
        let age = match state.age_at(now.boot()) {
            Some(age) => age,
            None if node.view().time_guard().problem().is_some() => return Err(age::CLOCK_IN_DOUBT.into()),
            None => ages.since_restart(state.applied_index, now)?,
        };
        let Some(left) = allowed.min(accepted).checked_sub(age) else {
            let (who, limit) =
                if allowed <= accepted { ("its site allows", allowed) } else { ("the caller accepts", accepted) };
            return Err(format!("its data is {} s old, and {who} {} s", age.as_secs(), limit.as_secs()));
        };
        let older =
            Older { age, at_ms: ages.cluster_ms(now), expires_at: now.boot() + left, pending: self.pending.clone() };
        Ok((state, older))
    }
}

impl OlderStates for OlderData {
    fn age(&self, accepted: Duration) -> Result<Duration, String> {
        self.check(accepted).map(|(_, older)| older.age)
    }

    fn read(&self, accepted: Duration) -> Result<(ReadHandle, Older), String> {
        let (state, older) = self.check(accepted)?;
        self.reads.fetch_add(1, SeqCst);
        self.ages.lock().note_search(older.at_ms, Now::of(&*self.node.host().clock));
        Ok((state, older))
    }
}

/// Keeps the conditions of this node's site up to date, and saves the age of the state.
struct Keeper {
    machine_id: Option<String>,
    /// When the age was last saved, and the `ReadHandle::proven_at` of that time.
    saved: Option<(Instant, Duration)>,
}

impl Duty<Arc<OlderData>> for Keeper {
    async fn round(&mut self, older: &Arc<OlderData>) -> Round {
        let (node, health, site) = (&older.node, older.node.health(), &older.node.options().node.data_centre);
        let read = node
            .inspect("the sites", |view| Ok((read_sites(view)?, read_reports(view)?.pop(), open_doubts(view)?.len())))
            .await;
        let age = older
            .age(Duration::MAX)
            .ok()
            .or_else(|| node.state_age().filter(|_| node.serves_without_quorum() && node.served().is_ok()));
        health.set_may_serve_stale(age.is_some());
        let stale = |age: Duration| {
            format!("its data is {} s old; it answers only the searches that may have older data", age.as_secs())
        };
        health.set(Condition::Stale, age.filter(|age| *age >= CUT_OFF_AFTER).map(stale));

        let ((sites, report, doubts), state, now) = (read?, node.newest().ok()?, Now::of(&*node.host().clock));
        let unchecked = "searches of older data could not be fully checked again";
        let report = report.filter(|it| state.meta.time_ms < it.at_ms + WARN_FOR_MS);
        let warning = match doubts {
            0 => report.map(|it| format!("{unchecked}, last on {}; see 'alertctl site list'", iso_text(it.at_ms))),
            doubts => Some(format!("{unchecked}; open doubts: {doubts}; see 'alertctl finding list'")),
        };
        health.set(Condition::SearchesUnchecked, warning);

        older.ages.lock().observe(state.meta.time_ms, state.age_at(now.boot()), now);
        if let Some(proven_at) = state.proven_at.filter(|_| sites.max_age(site).is_some())
            && self.saved.is_none_or(|(at, saved)| at.elapsed() >= SAVE_INTERVAL && saved != proven_at)
        {
            let machine_id = self
                .machine_id
                .as_deref()
                .filter(|_| read_command_level(&*state.view).is_ok_and(|it| it >= MACHINE_ID_LEVEL));
            let bytes = older.ages.lock().save(node.cluster().epoch, state.applied_index, proven_at, machine_id, now);
            self.saved = Some((Instant::now(), proven_at));
            drop(state);
            let (files, path) = (node.host().files.clone(), node.storage().directory.log_root().join(AGE_FILE));
            let saved = node.host().run(Lane::Snapshot, move || replace_file(&*files, &path, &bytes)).await;
            saved.inspect_err(|error| tracing::warn!(%error, "failed to save the age of the state")).ok()?;
        }
        Some(INTERVAL)
    }
}
