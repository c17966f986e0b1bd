//! Writes and reads drill alerts, and records each call in the history.
//!
//! An alert has one write in flight at most. So a conflict proves a lost write, and the checker's search stays small.
//! A write that finds every alert busy creates a new one, which keeps the load open-loop.

use alert_client::{AlertClient, Error, pb};
use alert_harness::traffic::Recorder;
use alert_history::{History, Level, Outcome};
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
    recorder: Recorder,
    state: Mutex<State>,
}

impl Registers {
    pub fn new(run: &str, authority: &str, clock: Clock) -> Self {
        let recorder = Recorder::new(clock.started(), alerts::value_of);
        Self { run: run.to_owned(), authority: authority.to_owned(), recorder, state: Mutex::default() }
    }

    /// Updates an idle alert, or creates one.
    pub async fn write(&self, bureau: &AlertClient) -> Result<(), Error> {
        let Register { reference, id, version } = self.take_idle();
        let number = self.next_number();
        let alert = Some(alerts::alert(&self.authority, &reference, &id, number.into()));
        let client = self.recorder.client(bureau, number, &reference);
        let (outcome, result) = if version == 0 {
            client.create(pb::CreateRequest { alert, as_draft: true, context: None }).await
        } else {
            client.update(pb::UpdateRequest { alert, expected_version: version, context: None }).await
        };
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
        let api = bureau.at_node(&node.address);
        let client = self.recorder.client(&api, self.next_number(), &alert.reference);
        client.read(&alert.id, level, Some(node.id)).await.map(drop)
    }

    pub fn created(&self) -> Vec<Register> {
        self.state.lock().created.clone()
    }

    pub fn history(&self) -> History {
        self.recorder.history()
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

    /// Calls do not wait for each other, so each counts as a client of its own. A write uses the number as its value.
    fn next_number(&self) -> u32 {
        let mut state = self.state.lock();
        state.calls += 1;
        state.calls
    }
}
