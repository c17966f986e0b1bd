//! Writes and reads drill alerts, and records each call in the history.
//!
//! An alert has one write in flight at most. So a conflict proves a lost write, and the checker's search stays small.
//! A write that finds every alert busy creates a new one, which keeps the load open-loop.

use std::time::Duration;

use alert_client::{AlertClient, Error, pb};
use alert_history::{Call, Change, Expects, History, Level, Operation, Outcome};
use parking_lot::Mutex;

use super::alerts;
use crate::{plan::Member, progress::Clock};

/// Together these stay below the checker's limit of operations on one alert.
const WRITES_PER_ALERT_MAX: u64 = 100;
const READS_PER_WRITE_MAX: u32 = 8;

/// A drill alert that was created.
#[derive(Debug, Clone)]
pub struct Register {
    reference: String,
    pub id: String,
    version: u64,
}

#[derive(Debug, Default)]
struct State {
    history: History,
    /// Every alert whose creation was acknowledged.
    created: Vec<Register>,
    creations_sent: usize,
    /// Alerts that can take another write.
    idle: Vec<Register>,
    /// The alert with the newest acknowledged write, and its remaining reads. A stale read shows there first.
    newest: Option<(Register, u32)>,
    calls: u32,
}

/// The drill alerts of one run.
pub struct Registers {
    run: String,
    authority: String,
    clock: Clock,
    state: Mutex<State>,
}

impl Registers {
    pub fn new(run: &str, authority: &str, clock: Clock) -> Self {
        Self { run: run.to_owned(), authority: authority.to_owned(), clock, state: Mutex::default() }
    }

    /// Updates an idle alert, or creates one.
    pub async fn write(&self, bureau: &AlertClient) -> Result<(), Error> {
        let Register { reference, id, version } = self.take_idle();
        let value = u64::from(self.next_number());
        let alert = Some(alerts::alert(&self.authority, &reference, &id, value));
        let called_us = self.clock.now_us();
        let (expects, result) = if version == 0 {
            (Expects::Absent, bureau.create(pb::CreateRequest { alert, as_draft: true, context: None }).await)
        } else {
            let request = pb::UpdateRequest { alert, expected_version: version, context: None };
            (Expects::Version(version), bureau.update(request).await)
        };
        let outcome = match &result {
            Ok(response) => Outcome::Written { version: response.version },
            Err(error) if error.maybe_applied => Outcome::Unknown,
            Err(error) if error.code == "VERSION_CONFLICT" || error.is_not_found() => Outcome::Conflict,
            Err(_) => Outcome::Refused,
        };
        self.record(&reference, None, called_us, Call::Write { expects, change: Change::Set(value) }, outcome);
        let mut state = self.state.lock();
        match &result {
            Ok(response) => {
                let register = Register { reference, id: response.alert_id.clone(), version: response.version };
                state.created.extend((version == 0).then(|| register.clone()));
                state.idle.extend((register.version < WRITES_PER_ALERT_MAX).then(|| register.clone()));
                state.newest = Some((register, READS_PER_WRITE_MAX));
            }
            Err(_) if outcome == Outcome::Refused && version > 0 => {
                state.idle.push(Register { reference, id, version })
            }
            // The alert's version is now unknown, so it takes no more writes.
            Err(_) => {}
        }
        result.map(drop)
    }

    /// Returns an idle alert, or a new one with version 0.
    fn take_idle(&self) -> Register {
        let mut state = self.state.lock();
        state.idle.pop().unwrap_or_else(|| {
            state.creations_sent += 1;
            Register { reference: alerts::reference(&self.run, state.creations_sent), id: String::new(), version: 0 }
        })
    }

    /// The alert to read next; `None` if it has had its share of reads since its last write.
    pub fn next_to_read(&self) -> Option<Register> {
        let mut state = self.state.lock();
        let (register, reads_left) = state.newest.as_mut()?;
        *reads_left = reads_left.checked_sub(1)?;
        Some(register.clone())
    }

    /// Reads an alert at one node. A failed read proves nothing and is not recorded.
    pub async fn read(&self, bureau: &AlertClient, node: &Member, alert: &Register, level: Level) -> Result<(), Error> {
        let request =
            pb::GetRequest { alert_id: alert.id.clone(), read: Some(level.read_options()), ..Default::default() };
        let called_us = self.clock.now_us();
        let outcome = match bureau.at_node(&node.address).get(request).await {
            Ok(response) => {
                let record = response.record.unwrap_or_default();
                let staleness = response.answer.and_then(|answer| Duration::try_from(answer.staleness_bound?).ok());
                Outcome::Found {
                    value: alerts::source_of(&record).map_or(0, |source| source.source_version),
                    version: record.info.map_or(0, |info| info.version),
                    staleness_us: staleness.map(|staleness| staleness.as_micros() as u64),
                }
            }
            Err(error) if error.is_not_found() => Outcome::Absent { staleness_us: None },
            Err(error) => return Err(error),
        };
        self.record(&alert.reference, Some(node.id), called_us, Call::Read { level }, outcome);
        Ok(())
    }

    pub fn created(&self) -> Vec<Register> {
        self.state.lock().created.clone()
    }

    pub fn history(&self) -> History {
        self.state.lock().history.clone()
    }

    /// Erases all alerts of this run, and returns their number.
    pub async fn remove_all(&self, bureau: &AlertClient) -> anyhow::Result<u64> {
        let ids: Vec<String> = self.created().into_iter().map(|register| register.id).collect();
        // Listing scans the whole store. It is needed only if a creation may have been applied without a response.
        if ids.len() < self.state.lock().creations_sent {
            return alerts::remove_drill_alerts(bureau, Some(&self.run)).await;
        }
        alerts::erase(bureau, ids).await
    }

    fn next_number(&self) -> u32 {
        let mut state = self.state.lock();
        state.calls += 1;
        state.calls
    }

    fn record(&self, alert: &str, node: Option<u64>, called_us: u64, call: Call, outcome: Outcome) {
        let returned_us = (outcome != Outcome::Unknown).then(|| self.clock.now_us());
        // Calls do not wait for each other, so each counts as a client of its own.
        let (client, alert) = (self.next_number(), alert.to_owned());
        let operation = Operation { client, called_us, returned_us, node, alert, call, outcome };
        self.state.lock().history.operations.push(operation);
    }
}
