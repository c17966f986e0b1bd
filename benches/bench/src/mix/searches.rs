//! A search-only workload from one kind of caller.

use std::sync::Arc;

use alert_client::AlertClient;
use alert_cluster_config::identity::roles;
use alert_proto::v1 as pb;
use alert_synth::Questions;
use futures::future::BoxFuture;

use super::{Batches, context::officer, stub::StubSearches};
use crate::{
    floor::channels,
    load::{Done, Work},
    target::{Records, Target},
};

/// Repeats its queries in order. Each call names another officer.
pub struct Searches {
    clients: Vec<AlertClient>,
    queries: Vec<pb::Query>,
    level: pb::ReadLevel,
}

impl Searches {
    /// Over `connections` clients, each with a connection to every node, at the node `at` or at any.
    ///
    /// # Errors
    /// A client's files are missing, or there is nothing to ask.
    pub fn new(
        target: &Target,
        queries: Vec<pb::Query>,
        level: pb::ReadLevel,
        connections: usize,
        at: Option<&str>,
    ) -> anyhow::Result<Self> {
        anyhow::ensure!(!queries.is_empty(), "there is no query of this kind");
        let clients = target.clients(roles::SEARCH, connections)?;
        let clients = clients.into_iter().map(|client| match at {
            Some(address) => client.at_node(address),
            None => client,
        });
        Ok(Self { clients: clients.collect(), queries, level })
    }

    /// Through one client, at its own read level.
    pub fn of_client(client: AlertClient, queries: Vec<pb::Query>) -> Self {
        Self { clients: vec![client], queries, level: pb::ReadLevel::Unspecified }
    }

    /// For subjects that no alert is about, of the border's questions those that `is_asked` lets pass.
    ///
    /// # Errors
    /// As [`Self::new`].
    pub fn for_strangers(
        target: &Target,
        records: &Records,
        level: pb::ReadLevel,
        connections: usize,
        at: Option<&str>,
        is_asked: impl Fn(&pb::Query) -> bool,
    ) -> anyhow::Result<Self> {
        let questions = Questions::new(records.generator(), 0, 11).only(is_asked);
        Self::new(target, questions.into_strangers(), level, connections, at)
    }

    /// The same searches at the node `at`, sent as unary calls.
    ///
    /// # Errors
    /// A client's files are missing.
    pub fn unary(self, target: &Target, at: &str) -> anyhow::Result<Self> {
        let clients = self.clients.iter().map(|_| Ok(target.unary_client(roles::SEARCH)?.at_node(at)));
        Ok(Self { clients: clients.collect::<anyhow::Result<_>>()?, ..self })
    }

    /// The same searches by a partner. They are counted against quotas that they do not exhaust.
    pub(crate) async fn by_partner(self, target: &Target, at: &str) -> anyhow::Result<Self> {
        let id = target.agree_with_quotas().await?;
        let clients = target.clients(&alert_harness::demo::partner_name(), self.clients.len())?;
        let clients = clients.iter().map(|client| client.at_node(at).with_defaults(|it| it.agreement_id = id.clone()));
        Ok(Self { clients: clients.collect(), ..self })
    }

    /// The same searches at the node `at`, through its HTTP API and at the default read level.
    ///
    /// # Errors
    /// The node has no HTTP API.
    pub fn over_http(self, target: &Target, at: &str) -> anyhow::Result<Arc<dyn Work>> {
        Ok(Arc::new(super::http::HttpSearches::new(target, at, &self.queries)?))
    }

    /// The same searches at the node `at`, through a generated stub and at the default read level. `caller` names the
    /// certificate, which must be the partner's after [`Self::by_partner`].
    pub(crate) async fn through_stub(self, target: &Target, caller: &str, at: &str) -> anyhow::Result<Arc<dyn Work>> {
        let channels = channels(target, caller, at, self.clients.len()).await?;
        Ok(Arc::new(StubSearches::new(channels, self.clients[0].defaults().agreement_id.clone(), self.queries)))
    }

    /// The same searches in batches of `length`, at the default read level.
    pub(crate) fn in_batches(self, length: u64) -> Arc<dyn Work> {
        Batches { clients: self.clients, queries: self.queries, length }.work()
    }

    /// Runs each query once, and keeps those with a candidate.
    pub(crate) async fn only_matching(self) -> anyhow::Result<Self> {
        let mut queries = Vec::new();
        for query in self.queries {
            let request = pb::SearchRequest { query: Some(query.clone()), ..Default::default() };
            let response = self.clients[0].search(request).await?;
            queries.extend(response.sources.iter().any(|source| !source.candidates.is_empty()).then_some(query));
        }
        anyhow::ensure!(!queries.is_empty(), "no query matches an alert");
        Ok(Self { queries, ..self })
    }

    /// As something that can be run.
    pub fn work(self) -> Arc<dyn Work> {
        Arc::new(self)
    }
}

impl Work for Searches {
    fn once(&self, client: usize, number: u64) -> BoxFuture<'_, Result<Done, String>> {
        Box::pin(async move {
            let query = self.queries[number as usize % self.queries.len()].clone();
            let node = ask(&self.clients[client % self.clients.len()], query, self.level, number).await?;
            Ok(Done { kind: "search", node, units: 1 })
        })
    }
}

/// Searches as the officer of call `number`, and returns the node that answered. Fails if a source was not searched.
pub(crate) async fn ask(
    client: &AlertClient,
    query: pb::Query,
    level: pb::ReadLevel,
    number: u64,
) -> Result<String, String> {
    let request = pb::SearchRequest {
        context: Some(pb::CallContext { officer_ref: officer(number), ..Default::default() }),
        query: Some(query),
        read: Some(pb::ReadOptions { level: level as i32, ..Default::default() }),
        ..Default::default()
    };
    answering_node(client.search(request).await.map_err(|error| error.to_string())?)
}

/// An error unless the node searched every source.
pub(super) fn answering_node(answer: pb::SearchResponse) -> Result<String, String> {
    if answer.sources.is_empty() || !answer.sources.iter().all(|source| is_searched(source.status())) {
        return Err("a source was not searched".into());
    }
    Ok(answer.answer.map(|context| context.node).unwrap_or_default())
}

/// True if the source ran the search. A few random numbers look like remarks, and their answers are truncated.
pub(super) fn is_searched(status: pb::SourceStatus) -> bool {
    matches!(status, pb::SourceStatus::Complete | pb::SourceStatus::Truncated)
}
