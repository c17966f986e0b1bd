//! The passenger list workload: one batch search for the passport MRZs of 300 passengers.

use std::sync::Arc;

use alert_client::{AlertClient, BatchOptions};
use alert_cluster_config::identity::roles;
use alert_proto::v1 as pb;
use alert_synth::Questions;
use futures::future::BoxFuture;

use crate::{
    load::{Done, Work},
    target::{Records, Target},
};

/// People of one flight.
pub const PASSENGERS: u64 = 300;

/// See the module.
pub struct Passengers {
    clients: Vec<AlertClient>,
    queries: Vec<pb::Query>,
}

impl Passengers {
    /// Over `connections` clients.
    ///
    /// # Errors
    /// A client's files are missing, or no query was generated.
    pub fn new(target: &Target, records: &Records, connections: usize) -> anyhow::Result<Self> {
        let questions = Questions::new(records.generator(), 0, 13).only(|query| !query.mrz.is_empty());
        let queries = questions.into_strangers();
        anyhow::ensure!(!queries.is_empty(), "no passenger queries were generated");
        Ok(Self { clients: target.clients(roles::SEARCH, connections)?, queries })
    }

    /// As something that can be run.
    pub fn work(self) -> Arc<dyn Work> {
        Arc::new(self)
    }
}

impl Work for Passengers {
    fn once(&self, client: usize, number: u64) -> BoxFuture<'_, Result<Done, String>> {
        Box::pin(async move {
            let queries: Vec<pb::KeyedQuery> = (0..PASSENGERS)
                .map(|seat| {
                    let query = &self.queries[(number * PASSENGERS + seat) as usize % self.queries.len()];
                    pb::KeyedQuery { key: seat.to_string(), query: Some(query.clone()) }
                })
                .collect();
            let client = &self.clients[client % self.clients.len()];
            let mut answers = client.search_batch(BatchOptions::default(), futures::stream::iter(queries));
            let mut units = 0;
            while let Some(answer) = answers.next().await {
                let found = answer.map_err(|error| error.to_string())?;
                if let Some(error) = found.answer.error {
                    return Err(error.message);
                }
                units += 1;
            }
            Ok(Done { kind: "list of 300", node: String::new(), units })
        })
    }
}
