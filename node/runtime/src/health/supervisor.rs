//! Starts every long-lived task, handles its panics, reports it when it is overdue, and stops it in its phase.
//!
//! A round of a periodic task is never abandoned for the next one. So a task that hangs holds a constant number of
//! threads, and cannot use up the pool that searches share.

use std::{collections::BTreeMap, panic::AssertUnwindSafe, pin::pin, time::Duration};

use futures::{FutureExt, future::BoxFuture};
use parking_lot::Mutex;
use tokio::{
    sync::watch,
    task::JoinHandle,
    time::{Instant, sleep, timeout},
};
use tokio_util::{sync::CancellationToken, task::TaskTracker};

use super::{Condition, Health};

/// By default, a periodic task is overdue when it has tried this long without a success.
const OVERDUE_AFTER: Duration = Duration::from_secs(60);
/// By default, the pause after a failed round doubles between these bounds.
const RETRY_AFTER: (Duration, Duration) = (Duration::from_millis(20), Duration::from_secs(1));
/// The same after a panic.
const RESTART_AFTER: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(60));
/// A restart fails its check for this long, so that an alert rule sees it.
const RESTART_SHOWN_FOR: Duration = Duration::from_secs(900);

/// The steps of a shutdown, in order.
#[derive(Debug, Clone, Copy)]
pub enum Phase {
    Calls,
    Jobs,
    Consensus,
    /// The last copies to the backup store.
    Shipping,
    /// These tasks end by themselves, or with the process.
    Exit,
}

/// The pause until the next round; `None` if this round failed.
pub type Round = Option<Duration>;

/// A periodic task. An async function of the context is one too.
pub trait Duty<Context>: Send + 'static {
    fn round(&mut self, context: &Context) -> impl Future<Output = Round> + Send;
}

impl<Context: Clone, F: FnMut(Context) -> R + Send + 'static, R: Future<Output = Round> + Send> Duty<Context> for F {
    fn round(&mut self, context: &Context) -> impl Future<Output = Round> + Send {
        self(context.clone())
    }
}

#[derive(Debug, Default)]
pub(super) struct Supervisor {
    phases: [(CancellationToken, TaskTracker); Phase::Exit as usize + 1],
    is_leading: watch::Sender<bool>,
    progress: Mutex<BTreeMap<&'static str, Progress>>,
}

#[derive(Debug, Default)]
struct Progress {
    succeeded_at: Option<Instant>,
    is_overdue: bool,
}

/// The terms on which a task runs.
#[derive(Clone)]
#[must_use]
pub struct Task {
    health: Health,
    name: &'static str,
    phase: Phase,
    grace: Duration,
    only_leading: bool,
    restarts: bool,
    overdue_after: Duration,
    retry_after: (Duration, Duration),
}

impl Health {
    /// A task that is dropped when its phase begins. If it panics, the node exits.
    pub fn task(&self, name: &'static str, phase: Phase) -> Task {
        Task {
            health: self.clone(),
            name,
            phase,
            grace: Duration::ZERO,
            only_leading: false,
            restarts: false,
            overdue_after: OVERDUE_AFTER,
            retry_after: RETRY_AFTER,
        }
    }

    /// A periodic task that is restarted after a panic. An exit would take down each node in turn, if replicated data
    /// were the cause.
    pub fn job(&self, name: &'static str) -> Task {
        Task { restarts: true, ..self.task(name, Phase::Jobs) }
    }

    /// Is cancelled when `phase` begins.
    pub fn stopping(&self, phase: Phase) -> CancellationToken {
        self.0.supervisor.phases[phase as usize].0.clone()
    }

    /// Begins `phase`, and waits for its tasks, for at most their grace periods.
    pub async fn stop_tasks(&self, phase: Phase) {
        let (stopping, tracker) = &self.0.supervisor.phases[phase as usize];
        stopping.cancel();
        tracker.close();
        tracker.wait().await;
    }

    /// Resumes or suspends the tasks of [`Task::while_leading`].
    pub fn set_leading(&self, leads: bool) {
        self.0.supervisor.is_leading.send_if_modified(|before| std::mem::replace(before, leads) != leads);
    }

    /// The last success of each periodic task.
    pub fn successes(&self) -> Vec<(&'static str, Instant)> {
        self.0.supervisor.progress.lock().iter().filter_map(|(name, it)| Some((*name, it.succeeded_at?))).collect()
    }
}

impl Task {
    /// Gives the task `grace` to end by itself once `phase` begins. A periodic task gets one more round.
    pub fn finishing(self, phase: Phase, grace: Duration) -> Self {
        Self { phase, grace, ..self }
    }

    /// Starts rounds only while this node leads and takes proposals.
    pub fn while_leading(self) -> Self {
        Self { only_leading: true, ..self }
    }

    pub fn overdue_after(self, overdue_after: Duration) -> Self {
        Self { overdue_after, ..self }
    }

    pub fn retry_after(self, shortest: Duration, longest: Duration) -> Self {
        Self { retry_after: (shortest.min(longest), longest), ..self }
    }

    /// Runs `work` once.
    pub fn spawn(self, work: impl Future<Output = ()> + Send + 'static) -> JoinHandle<()> {
        self.spawn_boxed(work.boxed())
    }

    fn spawn_boxed(self, work: BoxFuture<'static, ()>) -> JoinHandle<()> {
        let Self { health, name, phase, grace, .. } = self;
        let (stopping, tracker) = health.0.supervisor.phases[phase as usize].clone();
        tracker.spawn(async move {
            let mut work = AssertUnwindSafe(work).catch_unwind();
            let ended = match stopping.run_until_cancelled(&mut work).await {
                Some(ended) => Ok(ended),
                None if grace.is_zero() => return,
                None => timeout(grace, work).await,
            };
            match ended {
                Ok(Ok(())) => {}
                Ok(Err(_)) => drop(health.raise(Condition::TaskFailed, format!("the task '{name}' panicked"))),
                Err(_) => tracing::warn!(task = name, "a task did not finish within {grace:?} of the shutdown"),
            }
        })
    }

    /// Runs the rounds of `duty`, the first one at once.
    pub fn repeat<C: Clone + Send + Sync + 'static>(self, context: &C, mut duty: impl Duty<C>) -> JoinHandle<()> {
        let (context, stopping) = (context.clone(), self.health.stopping(self.phase));
        let mut leading = self.health.0.supervisor.is_leading.subscribe();
        self.clone().spawn(async move {
            let mut failing = None;
            loop {
                if self.only_leading && !*leading.borrow() {
                    failing = None;
                    self.note(|progress| progress.is_overdue = false);
                    let _ = leading.wait_for(|leads| *leads).await;
                }
                let is_last = stopping.is_cancelled();
                let pause = self.supervise(async { duty.round(&context).await }.boxed(), &mut failing).await;
                if is_last {
                    return;
                }
                stopping.run_until_cancelled(sleep(pause)).await;
            }
        })
    }

    /// Runs one round, and returns the pause after it. `failing` holds the start of the failures, and the last pause.
    async fn supervise(&self, round: BoxFuture<'_, Round>, failing: &mut Option<(Instant, Duration)>) -> Duration {
        let (since, last_pause) = failing.take().unwrap_or((Instant::now(), Duration::ZERO));
        let mut round = pin!(AssertUnwindSafe(round).catch_unwind());
        let outcome = match timeout(self.overdue_after.saturating_sub(since.elapsed()), &mut round).await {
            Ok(outcome) => outcome,
            Err(_) => {
                self.note(|progress| progress.is_overdue = true);
                round.await
            }
        };
        let (shortest, longest) = match outcome {
            Ok(Some(pause)) => {
                self.note(|progress| *progress = Progress { succeeded_at: Some(Instant::now()), is_overdue: false });
                return pause;
            }
            Ok(None) => self.retry_after,
            Err(panic) if !self.restarts => std::panic::resume_unwind(panic),
            Err(_) => {
                let reason = format!("the task '{}' panicked and was restarted", self.name);
                tracing::error!("{reason}");
                self.health.raise_for(Condition::TaskRestarted, reason, RESTART_SHOWN_FOR);
                RESTART_AFTER
            }
        };
        self.note(|progress| progress.is_overdue = since.elapsed() >= self.overdue_after);
        failing.insert((since, (last_pause * 2).clamp(shortest, longest))).1
    }

    fn note(&self, change: impl FnOnce(&mut Progress)) {
        let mut all = self.health.0.supervisor.progress.lock();
        let own = all.entry(self.name).or_default();
        let was_overdue = own.is_overdue;
        change(own);
        if own.is_overdue != was_overdue {
            let names = Vec::from_iter(all.iter().filter(|(_, it)| it.is_overdue).map(|(name, _)| *name)).join(", ");
            self.health.set(Condition::TaskOverdue, (!names.is_empty()).then(|| format!("overdue: {names}")));
        }
    }
}
