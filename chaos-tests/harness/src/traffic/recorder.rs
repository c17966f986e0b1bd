//! The recording client: sends writes and reads to real nodes, and records them as a [`History`] for the checkers.

use std::{
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

use alert_client::{AlertClient, Error};
use alert_history::{Call, Change, Expects, History, Level, Operation, Outcome};
use alert_proto::v1 as pb;

/// The history of all callers of one run.
#[derive(Debug)]
pub struct Recorder {
    started: Instant,
    value_of: fn(&pb::Alert) -> u64,
    history: Mutex<History>,
}

impl Recorder {
    /// Times count from `started`. `value_of` extracts the value that identifies the write of an alert's content.
    pub fn new(started: Instant, value_of: fn(&pb::Alert) -> u64) -> Self {
        Self { started, value_of, history: Mutex::default() }
    }

    /// The time on the history's clock.
    pub fn now_us(&self) -> u64 {
        self.started.elapsed().as_micros() as u64
    }

    /// Returns a client that sends through `api`. The history knows it as number `client`, and its alert as `alert`.
    pub fn client<'a>(&'a self, api: &'a AlertClient, client: u32, alert: &'a str) -> RecordingClient<'a> {
        RecordingClient { recorder: self, api, client, alert }
    }

    /// The calls that have ended so far.
    pub fn history(&self) -> History {
        self.lock().clone()
    }

    /// Counts the recorded calls that match, without copying the history.
    pub fn count(&self, matches: impl Fn(&Operation) -> bool) -> usize {
        self.lock().operations.iter().filter(|operation| matches(operation)).count()
    }

    fn lock(&self) -> MutexGuard<'_, History> {
        self.history.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// One client's calls on one alert.
pub struct RecordingClient<'a> {
    recorder: &'a Recorder,
    api: &'a AlertClient,
    client: u32,
    alert: &'a str,
}

impl RecordingClient<'_> {
    /// Creates the alert. Returns the recorded outcome and the call's result.
    pub async fn create(&self, request: pb::CreateRequest) -> (Outcome, Result<pb::WriteResponse, Error>) {
        let value = self.value(request.alert.as_ref());
        self.write(Expects::Absent, value, async { self.api.create(request).await }).await
    }

    /// Updates the alert if it has the expected version. Returns the recorded outcome and the call's result.
    pub async fn update(&self, request: pb::UpdateRequest) -> (Outcome, Result<pb::WriteResponse, Error>) {
        let (expects, value) = (Expects::Version(request.expected_version), self.value(request.alert.as_ref()));
        self.write(expects, value, async { self.api.update(request).await }).await
    }

    async fn write(
        &self,
        expects: Expects,
        value: u64,
        send: impl Future<Output = Result<pb::WriteResponse, Error>>,
    ) -> (Outcome, Result<pb::WriteResponse, Error>) {
        let called_us = self.recorder.now_us();
        let result = send.await;
        let outcome = match &result {
            Ok(response) => Outcome::Written { version: response.version },
            Err(error) if error.maybe_applied => Outcome::Unknown,
            Err(error) if error.code == "VERSION_CONFLICT" || error.is_not_found() => Outcome::Conflict,
            Err(_) => Outcome::Refused,
        };
        self.record(called_us, None, Call::Write { expects, change: Change::Set(value) }, outcome);
        (outcome, result)
    }

    /// Reads the alert with the id `id`, and returns the recorded outcome.
    ///
    /// `node` is the node that the client is pinned to. Without it, the node is taken from its name in the response,
    /// which is `nodeN` in a local cluster.
    ///
    /// # Errors
    /// The read failed. It proves nothing and is not recorded.
    pub async fn read(&self, id: &str, level: Level, node: Option<u64>) -> Result<Outcome, Error> {
        let read = Some(level.read_options());
        let request = pb::GetRequest { alert_id: id.to_owned(), read, ..Default::default() };
        let called_us = self.recorder.now_us();
        let (outcome, responder) = match self.api.get(request).await {
            Ok(response) => {
                let (record, context) = (response.record.unwrap_or_default(), response.answer.unwrap_or_default());
                let staleness = context.staleness_bound.and_then(|bound| Duration::try_from(bound).ok());
                let found = Outcome::Found {
                    value: self.value(record.alert.as_ref()),
                    version: record.info.map_or(0, |info| info.version),
                    staleness_us: staleness.map(|staleness| staleness.as_micros() as u64),
                };
                (found, context.node.strip_prefix("node").and_then(|number| number.parse().ok()))
            }
            Err(error) if error.is_not_found() => (Outcome::Absent { staleness_us: None }, None),
            Err(error) => return Err(error),
        };
        self.record(called_us, node.or(responder), Call::Read { level }, outcome);
        Ok(outcome)
    }

    fn value(&self, alert: Option<&pb::Alert>) -> u64 {
        alert.map_or(0, self.recorder.value_of)
    }

    fn record(&self, called_us: u64, node: Option<u64>, call: Call, outcome: Outcome) {
        let returned_us = (outcome != Outcome::Unknown).then(|| self.recorder.now_us());
        let (client, alert) = (self.client, self.alert.to_owned());
        self.recorder.lock().operations.push(Operation { client, called_us, returned_us, node, alert, call, outcome });
    }
}
