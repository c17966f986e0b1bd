//! Unary searches through tonic's generated stub, without the client's routing, retries and hedging. etcd is called in
//! the same way.

use alert_proto::v1::{self as pb, search_service_client::SearchServiceClient};
use futures::future::BoxFuture;
use tonic::transport::Channel;

use super::{
    context::{new_search_id, officer},
    searches::answering_node,
};
use crate::load::{Done, Work};

/// Repeats its queries in order.
pub struct StubSearches {
    stubs: Vec<SearchServiceClient<Channel>>,
    /// Empty for a national caller.
    agreement_id: String,
    queries: Vec<pb::Query>,
}

impl StubSearches {
    pub fn new(channels: Vec<Channel>, agreement_id: String, queries: Vec<pb::Query>) -> Self {
        Self { stubs: channels.into_iter().map(SearchServiceClient::new).collect(), agreement_id, queries }
    }
}

impl Work for StubSearches {
    fn once(&self, client: usize, number: u64) -> BoxFuture<'_, Result<Done, String>> {
        Box::pin(async move {
            let context = Some(pb::CallContext {
                search_id: new_search_id(),
                officer_ref: officer(number),
                agreement_id: self.agreement_id.clone(),
                purpose: Some(pb::Code::new("purpose", "border-control")),
                ..Default::default()
            });
            let query = Some(self.queries[number as usize % self.queries.len()].clone());
            let mut stub = self.stubs[client % self.stubs.len()].clone();
            let response = stub.search(pb::SearchRequest { context, query, ..Default::default() }).await;
            let node = answering_node(response.map_err(|status| status.to_string())?.into_inner())?;
            Ok(Done { kind: "search", node, units: 1 })
        })
    }
}
