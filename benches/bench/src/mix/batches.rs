//! The batch workload: each call searches for a whole list of queries.

use std::sync::Arc;

use alert_client::{AlertClient, BatchOptions};
use alert_cluster_config::identity::roles;
use alert_proto::v1 as pb;
use alert_synth::Questions;
use futures::future::BoxFuture;

use super::context::officer;
use crate::{
    load::{Done, Work},
    target::{Records, Target},
};

/// People of one flight.
pub const PASSENGERS: u64 = 300;

/// Repeats its queries in order.
pub struct Batches {
    pub(super) clients: Vec<AlertClient>,
    pub(super) queries: Vec<pb::Query>,
    /// The queries in one list.
    pub(super) length: u64,
}

impl Batches {
    /// Lists of the passport MRZs of one flight, over `connections` clients.
    ///
    /// # Errors
    /// A client's files are missing, or no query was generated.
    pub fn of_passengers(target: &Target, records: &Records, connections: usize) -> anyhow::Result<Self> {
        let questions = Questions::new(records.generator(), 0, 13).only(|query| !query.mrz.is_empty());
        let queries = questions.into_strangers();
        anyhow::ensure!(!queries.is_empty(), "no passenger queries were generated");
        Ok(Self { clients: target.clients(roles::SEARCH, connections)?, queries, length: PASSENGERS })
    }

    /// As something that can be run.
    pub fn work(self) -> Arc<dyn Work> {
        Arc::new(self)
    }
}

impl Work for Batches {
    fn once(&self, client: usize, number: u64) -> BoxFuture<'_, Result<Done, String>> {
        Box::pin(async move {
            let queries: Vec<pb::KeyedQuery> = (0..self.length)
                .map(|position| {
                    let query = &self.queries[(number * self.length + position) as usize % self.queries.len()];
                    pb::KeyedQuery { key: position.to_string(), query: Some(query.clone()) }
                })
                .collect();
            let client = &self.clients[client % self.clients.len()];
            let context = Some(pb::CallContext { officer_ref: officer(number), ..Default::default() });
            let options = BatchOptions { context, ..Default::default() };
            let mut answers = client.search_batch(options, futures::stream::iter(queries));
            let mut units = 0;
            while let Some(answer) = answers.next().await {
                let found = answer.map_err(|error| error.to_string())?;
                if let Some(error) = found.answer.error {
                    return Err(error.message);
                }
                units += 1;
            }
            Ok(Done { kind: "list", node: String::new(), units })
        })
    }
}
