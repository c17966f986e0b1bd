//! The border workload: 640 searches per write. One partner sends a quarter of the searches.

use std::sync::Arc;

use alert_client::AlertClient;
use alert_cluster_config::identity::roles;
use alert_harness::demo::partner_name;
use alert_proto::v1 as pb;
use alert_synth::Questions;
use futures::future::BoxFuture;

use super::{Write, searches::ask};
use crate::{
    load::{Done, Work},
    target::{Records, Target},
};

/// Searches for each write (Schengen Information System, 2024).
const SEARCHES_PER_WRITE: u64 = 640;
/// One search in four is the partner's.
const PARTNER_EVERY: u64 = 4;

/// See the module.
pub struct Border {
    questions: Questions,
    own: Vec<AlertClient>,
    partner: Vec<AlertClient>,
    level: pb::ReadLevel,
    writes: Write,
}

impl Border {
    /// Over `connections` clients, each with a connection to every node.
    ///
    /// # Errors
    /// A client's files are missing.
    pub async fn new(
        target: &Target,
        records: &Records,
        stored: u64,
        level: pb::ReadLevel,
        connections: usize,
    ) -> anyhow::Result<Self> {
        target.agree().await?;
        Ok(Self {
            questions: Questions::new(records.generator(), stored, 11),
            own: target.clients(roles::SEARCH, connections)?,
            partner: target.clients(&partner_name(), connections.div_ceil(PARTNER_EVERY as usize))?,
            level,
            writes: Write::few(target, records, 1)?,
        })
    }

    /// As something that can be run.
    pub fn work(self) -> Arc<dyn Work> {
        Arc::new(self)
    }
}

impl Work for Border {
    fn once(&self, client: usize, number: u64) -> BoxFuture<'_, Result<Done, String>> {
        Box::pin(async move {
            if number % (SEARCHES_PER_WRITE + 1) == SEARCHES_PER_WRITE {
                return self.writes.once(client, number).await;
            }
            let is_partner = number.is_multiple_of(PARTNER_EVERY);
            let callers = if is_partner { &self.partner } else { &self.own };
            // A partner may not ask for `local`.
            let level = match self.level {
                pb::ReadLevel::Local if is_partner => pb::ReadLevel::Unspecified,
                level => level,
            };
            let node = ask(&callers[client % callers.len()], self.questions.at(number), level, number).await?;
            Ok(Done { kind: if is_partner { "partner search" } else { "search" }, node, units: 1 })
        })
    }
}
