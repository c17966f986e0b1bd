//! The border mix during a drill, with planted hits.

use std::{
    cell::Cell,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_client::AlertClient;
use alert_proto::v1 as pb;
use alert_synth::{plain, query::person_query};
use anyhow::ensure;
use futures::future::BoxFuture;

use super::{Figures, store::Store};
use crate::{
    load::{Done, Outcome, Work, open},
    mix::Border,
};

/// One search in this many is for a planted hit.
const PLANTED_EVERY: u64 = 50;
/// The load ends with the first such period that outlasts the drill.
const PERIOD: Duration = Duration::from_secs(5);

/// Searches for planted person `number / 2`, by passport or by name in turn.
pub async fn finds_planted(client: &AlertClient, number: u64) -> Result<bool, alert_client::Error> {
    let reference = format!("planted-{}", number / 2);
    let query = if number.is_multiple_of(2) {
        pb::Query { any_number: plain::passport(number / 2), ..Default::default() }
    } else {
        let identities = plain::person(number / 2, String::new()).identities.unwrap_or_default().identities;
        pb::Query { person: identities.first().and_then(person_query), ..Default::default() }
    };
    let response = client.search(pb::SearchRequest { query: Some(query), ..Default::default() }).await?;
    Ok(response
        .sources
        .iter()
        .flat_map(|it| &it.candidates)
        .flat_map(|it| &it.source)
        .any(|it| it.reference == reference))
}

struct Checked {
    border: Border,
    client: AlertClient,
    planted: u64,
    sent: AtomicU64,
    missed: AtomicU64,
}

impl Work for Checked {
    fn once(&self, client: usize, _: u64) -> BoxFuture<'_, Result<Done, String>> {
        let number = self.sent.fetch_add(1, Ordering::Relaxed);
        if !number.is_multiple_of(PLANTED_EVERY) {
            return self.border.once(client, number);
        }
        Box::pin(async move {
            let is_found = finds_planted(&self.client, number / PLANTED_EVERY % (2 * self.planted))
                .await
                .map_err(|error| error.to_string())?;
            self.missed.fetch_add((!is_found).into(), Ordering::Relaxed);
            Ok(Done::one("planted"))
        })
    }
}

pub struct Traffic {
    work: Arc<Checked>,
    rate: u32,
}

impl Traffic {
    pub async fn new(store: &Store, rate: u32) -> anyhow::Result<Self> {
        let border =
            Border::new(&store.target, &store.records, store.progress.persons, pb::ReadLevel::Bounded, 4).await?;
        let work = Checked {
            border,
            client: store.target.client("search", 1)?,
            planted: store.planted(),
            sent: 0.into(),
            missed: 0.into(),
        };
        Ok(Self { work: work.into(), rate })
    }

    /// Adds the figures of the load to those of the drill. Only in an outage may calls fail.
    pub async fn during(
        &self,
        drill: impl Future<Output = anyhow::Result<Figures>>,
        is_outage: bool,
    ) -> anyhow::Result<Figures> {
        let (is_over, work, mut all) = (Cell::new(false), self.work.clone() as Arc<dyn Work>, Outcome::default());
        let load = async {
            while !is_over.get() {
                all.add(open(&work, self.rate.into(), 0, Duration::ZERO, PERIOD).await);
            }
        };
        let ((), figures) = tokio::join!(load, async {
            let figures = drill.await;
            is_over.set(true);
            figures
        });
        let (mut figures, failed, missed) =
            (figures?, all.failed + all.missed, self.work.missed.load(Ordering::Relaxed));
        ensure!(missed == 0, "{missed} planted hits were missed");
        figures.extend([
            ("answered calls".into(), (all.latency.len() - all.missed) as f64),
            ("planted hits found".into(), all.by_kind.get("planted").map_or(0, |it| it.len()) as f64),
            ("failed calls".into(), failed as f64),
            ("p99, ms".into(), all.ms(0.99)),
        ]);
        ensure!(
            failed == 0 || is_outage,
            "{failed} calls failed: {}\n{figures:.1?}",
            all.first_error.unwrap_or_default()
        );
        Ok(figures)
    }
}
