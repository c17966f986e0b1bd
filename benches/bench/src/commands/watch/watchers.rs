//! Keeps each flight under watch, and records the changes that arrive.

use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

use alert_client::{AlertClient, prost_types::Timestamp};
use alert_harness::process::wait_until;
use alert_proto::v1 as pb;
use anyhow::{Context, bail};
use futures::StreamExt;
use tokio::task::JoinSet;

use super::tally::Told;

/// Longer than any run.
const WATCH_DURATION_S: i64 = 24 * 3600;
/// The watches that run their first searches at once.
const OPENING_MAX: usize = 8;
const CATCH_UP_LIMIT: Duration = Duration::from_secs(120);

#[derive(Default)]
struct State {
    told: Vec<Told>,
    /// The last `as_of` of each watch, in whole seconds; 0 before its first.
    as_of_s: Vec<i64>,
    /// Why the first watch has ended.
    failure: Option<anyhow::Error>,
}

/// The watches end when this is dropped.
#[derive(Default)]
pub(super) struct Watchers {
    state: Arc<Mutex<State>>,
    tasks: JoinSet<()>,
}

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Watchers {
    /// Returns once every traveller has a first result.
    pub async fn open(clients: &[AlertClient], flights: &[&[pb::KeyedQuery]]) -> anyhow::Result<Self> {
        let mut watchers = Self::default();
        let until = Some(Timestamp { seconds: jiff::Timestamp::now().as_second() + WATCH_DURATION_S, nanos: 0 });
        for (flight, (queries, client)) in flights.iter().zip(clients.iter().cycle()).enumerate() {
            watchers.wait(1, OPENING_MAX - 1).await?;
            let request = pb::WatchListRequest { queries: queries.to_vec(), until, ..Default::default() };
            let (client, state) = (client.clone(), watchers.state.clone());
            lock(&state).as_of_s.push(0);
            watchers.tasks.spawn(async move {
                let Err(error) = follow(&client, request, flight, &state).await;
                lock(&state).failure.get_or_insert(error.context(format!("the watch of flight {flight} failed")));
            });
        }
        watchers.wait(1, 0).await?;
        Ok(watchers)
    }

    /// Waits until every watch has compared every write so far, and returns the changes since the last call.
    pub async fn catch_up(&self) -> anyhow::Result<Vec<Told>> {
        self.wait(jiff::Timestamp::now().as_second() + 1, 0).await?;
        Ok(std::mem::take(&mut lock(&self.state).told))
    }

    /// Waits until at most `behind_max` watches have not reached `as_of_s`.
    async fn wait(&self, as_of_s: i64, behind_max: usize) -> anyhow::Result<()> {
        wait_until("the watches to catch up", CATCH_UP_LIMIT, || async {
            let mut state = lock(&self.state);
            state.failure.take().map_or(Ok(()), Err)?;
            Ok((state.as_of_s.iter().filter(|it| **it < as_of_s).count() <= behind_max).then_some(()))
        })
        .await
    }
}

async fn follow(
    client: &AlertClient,
    request: pb::WatchListRequest,
    flight: usize,
    state: &Mutex<State>,
) -> anyhow::Result<std::convert::Infallible> {
    let mut responses = client.watch_list(request);
    loop {
        let response = responses.next().await.context("it has ended early")??;
        let (at, mut state) = (Instant::now(), lock(state));
        for answer in response.answers {
            let result = answer.result.unwrap_or_default();
            if let Some(error) = result.error {
                bail!("the query of traveller {} was refused: {}", result.key, error.message);
            }
            for change in answer.changes.into_iter().filter(|_| !answer.is_first) {
                let is_new = change.differences().eq([pb::AnswerDifference::NewCandidate]);
                state.told.push(Told { candidate: (result.key.parse()?, change.alert_id), is_new, at });
            }
        }
        if let Some(as_of) = response.as_of {
            state.as_of_s[flight] = as_of.seconds;
        }
    }
}
