//! The conditions of one node, and the list of checks for `/readyz`, the status, the console and the metrics.

use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_core::{
    alert::time::from_ms,
    pb::{self, Check},
    state::warnings::{Acknowledgement, Acknowledgements},
};
use alert_proto::NodeNames;
use parking_lot::Mutex;
use tokio::{sync::watch, time::Instant};

use super::{
    Condition, Effect,
    journal::{Journal, SavedEvents, Subject, check_name},
    supervisor::Supervisor,
};

/// A load balancer that checks less often would not notice a drain in time.
const POLL_GAP_MAX: Duration = Duration::from_millis(2500);

/// Which searches a node can answer. Later is better.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Readiness {
    #[default]
    Unable,
    /// Only those that may have older data.
    Stale,
    Fresh,
}

impl Readiness {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Unable => "unable",
            Self::Stale => "stale",
            Self::Fresh => "fresh",
        }
    }
}

/// The conditions and tasks of one node. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct Health(pub(super) Arc<Shared>);

#[derive(Debug, Default)]
pub(super) struct Shared {
    findings: Mutex<Findings>,
    /// These two are locked after `findings`, in this order.
    acknowledgements: Mutex<Acknowledgements>,
    journal: Mutex<Journal>,
    /// One bit for each raised condition.
    raised: [AtomicU64; 2],
    /// One bit for each of their effects.
    effects: AtomicU32,
    may_serve_stale: AtomicBool,
    readiness: watch::Sender<Readiness>,
    changes: watch::Sender<u128>,
    is_ready: watch::Sender<bool>,
    sends_away_since: watch::Sender<Option<Instant>>,
    polled_at: Mutex<Option<Instant>>,
    pub supervisor: Supervisor,
}

type Findings = BTreeMap<Subject, Finding>;

#[derive(Debug)]
struct Finding {
    is_raised: bool,
    detail: String,
    expires: Option<Instant>,
}

impl Finding {
    fn is_warning(&self, condition: Condition) -> bool {
        self.is_raised && condition.effects().contains(&Effect::Warn)
    }

    fn acknowledgement<'a>(&self, condition: Condition, all: &'a Acknowledgements) -> Option<&'a Acknowledgement> {
        all.get(condition.check()).filter(|it| self.is_warning(condition) && it.texts.contains(&self.detail))
    }
}

impl Health {
    /// Raises a condition, or lists its check as passing. Returns true if this call raised it.
    pub fn report(&self, condition: Condition, is_raised: bool, detail: impl Into<String>) -> bool {
        self.put(condition, Finding { is_raised, detail: detail.into(), expires: None })
    }

    /// Returns true unless it was raised before. Callers see the reason for a refusal, so that names no address.
    pub fn raise(&self, condition: Condition, reason: impl Into<String>) -> bool {
        self.report(condition, true, reason)
    }

    /// [`Self::raise`] for a condition that ends unless it is seen again within `time`.
    pub fn raise_for(&self, condition: Condition, reason: String, time: Duration) -> bool {
        self.put(condition, Finding { is_raised: true, detail: reason, expires: Some(Instant::now() + time) })
    }

    /// For tests: raises a condition so that its detector does not clear it.
    #[cfg(any(test, debug_assertions))]
    pub fn pin(&self, condition: Condition) {
        self.report_members(condition, vec![(99, true, "pinned".into())]);
    }

    /// Clears the conditions of [`Self::raise_for`] that have ended.
    pub fn expire(&self) {
        self.change(|all| all.retain(|_, it| it.expires.is_none_or(|at| Instant::now() <= at)));
    }

    /// Records a request for `/readyz`.
    pub fn note_poll(&self) {
        *self.0.polled_at.lock() = Some(Instant::now());
    }

    /// Whether a load balancer seems to check this node.
    pub fn is_polled(&self) -> bool {
        self.0.polled_at.lock().is_some_and(|at| at.elapsed() < POLL_GAP_MAX)
    }

    /// Clears a condition, and no longer lists it.
    pub fn clear(&self, condition: Condition) {
        self.change(|all| all.remove(&(condition, 0)));
    }

    /// Raises a condition, or clears it with `None`.
    pub fn set(&self, condition: Condition, reason: Option<impl Into<String>>) {
        match reason {
            Some(reason) => drop(self.raise(condition, reason)),
            None => self.clear(condition),
        }
    }

    /// Raises a condition if there is a `problem`, and otherwise lists it as `passing`.
    pub fn check(&self, condition: Condition, problem: Option<String>, passing: &str) {
        self.report(condition, problem.is_some(), problem.unwrap_or_else(|| passing.into()));
    }

    /// [`Self::report`] for each member. Other members are no longer listed.
    pub fn report_members(&self, condition: Condition, members: Vec<(u64, bool, String)>) {
        self.change(|all| {
            all.retain(|(other, _), _| *other != condition);
            for (id, is_raised, detail) in members {
                all.insert((condition, id), Finding { is_raised, detail, expires: None });
            }
        });
    }

    /// True while a condition with this effect is raised.
    pub fn has(&self, effect: Effect) -> bool {
        self.0.effects.load(Ordering::Acquire) & 1 << effect as u32 != 0
    }

    /// True while this condition is raised.
    pub fn is_raised(&self, condition: Condition) -> bool {
        self.raised() & condition.bit() != 0
    }

    /// The reason of a raised condition.
    pub fn reason(&self, condition: Condition) -> Option<String> {
        self.first(condition.bit()).map(|(_, reason)| reason)
    }

    /// The reason of the first raised condition with this effect.
    pub fn cause(&self, effect: Effect) -> Option<String> {
        self.first(effect.mask()).map(|(_, reason)| reason)
    }

    /// Why the node refuses calls, in words that any caller may see.
    pub fn refusal(&self) -> Option<String> {
        self.refusal_among(u128::MAX)
    }

    /// The same for a search of older data. A later history in the backup store would not change this node's past.
    pub fn refusal_of_older_data(&self) -> Option<String> {
        self.refusal_among(!Condition::STALE_ONLY)
    }

    fn refusal_among(&self, conditions: u128) -> Option<String> {
        self.first(Effect::RefuseCalls.mask() & conditions).map(|(condition, reason)| match condition {
            Condition::StateDamaged => "its state is damaged".into(),
            Condition::UnknownDisk => "its disk was wiped or replaced".into(),
            _ => reason,
        })
    }

    /// Waits until `find` gives a result. It is called whenever a condition is raised or cleared.
    pub async fn until<T>(&self, find: impl Fn(&Self) -> Option<T>) -> T {
        let mut changes = self.0.changes.subscribe();
        loop {
            match find(self) {
                Some(found) => return found,
                None => changes.changed().await.expect("this registry holds the sender"),
            }
        }
    }

    /// Waits for a condition with this effect, and returns its reason.
    pub async fn wait_for(&self, effect: Effect) -> String {
        self.until(|health| health.cause(effect)).await
    }

    /// True unless the process must exit, with the checks that decide that.
    pub fn live(&self) -> (bool, Vec<Check>) {
        let all = self.0.findings.lock();
        (!self.has(Effect::Exit), checks(&all, Effect::Exit.mask(), &Acknowledgements::new()))
    }

    /// The readiness, with all checks. A node is not ready before its first check.
    pub fn ready(&self) -> (bool, Vec<Check>) {
        let all = self.0.findings.lock();
        (*self.0.is_ready.borrow(), checks(&all, u128::MAX, &self.0.acknowledgements.lock()))
    }

    /// Sets the acknowledgements that are in force.
    pub fn set_acknowledgements(&self, in_force: Acknowledgements) {
        let (mut known, mut journal) = (self.0.acknowledgements.lock(), self.0.journal.lock());
        for check in known.keys().filter(|check| !in_force.contains_key(*check)) {
            journal.note_acknowledgement(check, None);
        }
        for (check, new) in in_force.iter().filter(|(check, new)| known.get(*check) != Some(new)) {
            journal.note_acknowledgement(check, Some(&new.reason));
        }
        *known = in_force;
    }

    /// Sets the names by which events call the members.
    pub fn set_names(&self, names: NodeNames) {
        self.0.journal.lock().names = names;
    }

    /// Logs and keeps an event that is no condition. "node 7" in its texts becomes that member's name.
    pub fn record(&self, kind: pb::NodeEventKind, summary: &str, cause: &str) {
        self.0.journal.lock().record(kind, summary, cause);
    }

    /// The count of this process's events, and all events for a file. `None` if that count is still `saved_count`.
    pub fn save_events(&self, now_ms: u64, saved_count: u64) -> Option<(u64, SavedEvents)> {
        self.0.journal.lock().save(now_ms, saved_count)
    }

    /// Adds the events of earlier processes.
    pub fn load_events(&self, saved: SavedEvents) {
        self.0.journal.lock().load(saved);
    }

    /// The warnings and the newest events.
    pub fn observation(&self, now_ms: u64, asked: &pb::ObservationRequest) -> pb::Observation {
        let (all, acknowledgements) = (self.0.findings.lock(), self.0.acknowledgements.lock());
        let warnings = all.iter().filter(|(subject, it)| it.is_warning(subject.0)).map(|(subject, it)| {
            let acknowledgement = it.acknowledgement(subject.0, &acknowledgements);
            pb::NodeWarning {
                check: check_name(*subject),
                text: it.detail.clone(),
                acknowledged_until: acknowledgement.map(|it| from_ms(it.until_ms)),
                reason: acknowledgement.map(|it| it.reason.clone()).unwrap_or_default(),
            }
        });
        pb::Observation { warnings: warnings.collect(), ..self.0.journal.lock().observation(now_ms, asked) }
    }

    /// The readiness, as it changes.
    pub fn watch_ready(&self) -> watch::Receiver<bool> {
        self.0.is_ready.subscribe()
    }

    /// Says whether a policy lets this node answer searches from the state that it has.
    pub fn set_may_serve_stale(&self, may: bool) {
        self.change(|_| self.0.may_serve_stale.store(may, Ordering::Relaxed));
    }

    pub fn readiness(&self) -> watch::Receiver<Readiness> {
        self.0.readiness.subscribe()
    }

    /// Waits until callers are sent away, and returns since when they are.
    pub fn sends_away(&self) -> impl Future<Output = Instant> + use<> {
        let since = self.0.sends_away_since.clone();
        async move { since.subscribe().wait_for(Option::is_some).await.ok().and_then(|since| *since).expect("it is set") }
    }

    fn raised(&self) -> u128 {
        let [low, high] = self.0.raised.each_ref().map(|it| u128::from(it.load(Ordering::Acquire)));
        high << u64::BITS | low
    }

    fn first(&self, mask: u128) -> Option<(Condition, String)> {
        if self.raised() & mask == 0 {
            return None;
        }
        let all = self.0.findings.lock();
        let found = all.iter().find(|((condition, _), it)| it.is_raised && condition.bit() & mask != 0);
        found.map(|((condition, _), it)| (*condition, it.detail.clone()))
    }

    fn put(&self, condition: Condition, finding: Finding) -> bool {
        let is_raised = finding.is_raised;
        self.change(|all| all.insert((condition, 0), finding)).is_none_or(|before| !before.is_raised) && is_raised
    }

    fn change<T>(&self, change: impl FnOnce(&mut Findings) -> T) -> T {
        let mut all = self.0.findings.lock();
        let result = change(&mut all);
        let raised = all.iter().filter(|(_, it)| it.is_raised).fold(0u128, |bits, (key, _)| bits | key.0.bit());
        if self.raised() != raised {
            self.0.raised[0].store(raised as u64, Ordering::Release);
            self.0.raised[1].store((raised >> u64::BITS) as u64, Ordering::Release);
            self.0.effects.store(Effect::bits_of(raised), Ordering::Release);
            self.0.changes.send_replace(raised);
            let now = self.has(Effect::SendAway).then(Instant::now);
            if self.0.sends_away_since.borrow().is_some() != now.is_some() {
                self.0.sends_away_since.send_replace(now);
            }
        }
        let is_ready = !all.is_empty() && !self.has(Effect::Unready);
        self.0.is_ready.send_if_modified(|before| std::mem::replace(before, is_ready) != is_ready);
        let is_only_stale = raised & Effect::Unready.mask() & !Condition::STALE_ONLY == 0;
        let readiness = if is_ready && raised & Condition::Stale.bit() == 0 {
            Readiness::Fresh
        } else if is_only_stale && self.0.may_serve_stale.load(Ordering::Relaxed) {
            Readiness::Stale
        } else {
            Readiness::Unable
        };
        self.0.readiness.send_if_modified(|before| std::mem::replace(before, readiness) != readiness);
        if !all.is_empty() {
            report_changes(&mut self.0.journal.lock(), &all, raised, readiness);
        }
        result
    }
}

fn report_changes(journal: &mut Journal, all: &Findings, raised: u128, readiness: Readiness) {
    // The readiness tells of a start or a stop, and says enough. A warning may then rest on parts that are not running.
    let implied = if raised & Condition::IN_TRANSITION == 0 { 0 } else { Condition::ORDINARY | Effect::Warn.mask() };
    let findings = || all.iter().filter(|(_, it)| it.is_raised);
    for (subject, finding) in findings().filter(|(subject, _)| subject.0.bit() & implied == 0) {
        journal.note_raised(*subject, &finding.detail);
    }
    let ended = journal.note_ended(|subject| all.get(subject).map(|it| it.is_raised));
    journal.note_readiness(readiness, || {
        let lowers = |condition: Condition| condition.bit() & (Effect::Unready.mask() | Condition::Stale.bit()) != 0;
        match (findings().find(|(subject, _)| lowers(subject.0)), ended) {
            (Some((_, finding)), _) => finding.detail.clone(),
            (None, Some(subject)) => format!("check '{}' was the last to recover", check_name(subject)),
            (None, None) => "the start is complete".into(),
        }
    });
}

/// Conditions with the same check share it. It has the worst result, with the reason of each failure.
fn checks(all: &Findings, mask: u128, acknowledgements: &Acknowledgements) -> Vec<Check> {
    let mut checks: Vec<Check> = Vec::new();
    for (subject, finding) in all.iter().filter(|(key, _)| key.0.bit() & mask != 0) {
        let name = check_name(*subject);
        let is_acknowledged = finding.acknowledgement(subject.0, acknowledgements).is_some();
        let own = match finding.is_warning(subject.0) {
            true if is_acknowledged => Check { name, ok: true, detail: format!("{} (acknowledged)", finding.detail) },
            true => Check::warn(&name, &finding.detail),
            false => Check { name, ok: !finding.is_raised, detail: finding.detail.clone() },
        };
        match checks.iter_mut().find(|check| check.name == own.name) {
            Some(same) if same.warning().is_some() && is_acknowledged => {}
            Some(same) if same.ok && finding.is_raised => *same = own,
            Some(same) if !own.ok && !same.detail.contains(&own.detail) => same.detail += &format!("; {}", own.detail),
            Some(_) => {}
            None => checks.push(own),
        }
    }
    checks
}

/// One line for each check.
pub fn check_lines(checks: &[Check]) -> String {
    let line = |check: &Check| match check.warning() {
        Some(risk) => format!("[WARNING] {}: {risk}\n", check.name),
        None => format!("[{}] {}: {}\n", if check.ok { "ok" } else { "FAILED" }, check.name, check.detail),
    };
    checks.iter().map(line).collect()
}
