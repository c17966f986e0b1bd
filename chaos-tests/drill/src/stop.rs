//! Requests to end a drill early, from a signal or an abort condition.

use std::io;

use tokio::{
    signal::unix::{SignalKind, signal},
    sync::watch,
};

use crate::progress::say;

/// The reason that a signal gives.
pub const INTERRUPTED: &str = "interrupted by a signal";

#[derive(Debug, Default)]
struct Requests {
    first_reason: Option<String>,
    signals: u32,
}

/// All clones share one state.
#[derive(Debug, Clone, Default)]
pub struct Stop(watch::Sender<Requests>);

impl Stop {
    /// From now on, SIGINT, SIGTERM and SIGHUP request a stop and no longer end the process.
    pub fn on_signals() -> io::Result<Self> {
        let stop = Self::default();
        for kind in [SignalKind::interrupt(), SignalKind::terminate(), SignalKind::hangup()] {
            let (mut signals, stop) = (signal(kind)?, stop.clone());
            tokio::spawn(async move {
                while signals.recv().await.is_some() {
                    say("Stopping. Faults are healed first. A second Ctrl-C skips the wait for recovery.");
                    stop.0.send_modify(|requests| requests.signals += 1);
                    stop.request(INTERRUPTED);
                }
            });
        }
        Ok(stop)
    }

    /// Only the first reason is kept.
    pub fn request(&self, reason: impl Into<String>) {
        self.0.send_modify(|requests| {
            requests.first_reason.get_or_insert(reason.into());
        });
    }

    pub fn reason(&self) -> Option<String> {
        self.0.borrow().first_reason.clone()
    }

    /// Runs `work` until a stop is requested. Returns `None` if it did not finish.
    pub async fn unless_requested<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        self.unless(|requests| requests.first_reason.is_some(), work).await
    }

    /// Runs `work` until the second signal. Returns `None` if it did not finish.
    pub async fn unless_repeated<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        self.unless(|requests| requests.signals > 1, work).await
    }

    async fn unless<T>(&self, ends: fn(&Requests) -> bool, work: impl Future<Output = T>) -> Option<T> {
        let mut requests = self.0.subscribe();
        tokio::select! {
            biased;
            _ = requests.wait_for(ends) => None,
            done = work => Some(done),
        }
    }
}
