//! Unary searches through tonic's generated stub, without the client's routing, retries and hedging. etcd is called in
//! the same way.

use alert_proto::v1::{self as pb, search_service_client::SearchServiceClient};
use futures::future::BoxFuture;
use tonic::transport::Channel;

use super::searches::answering_node;
use crate::{
    floor::channel,
    load::{Done, Work},
    target::Target,
};

/// Repeats its queries in order.
pub struct StubSearches {
    stubs: Vec<SearchServiceClient<Channel>>,
    queries: Vec<pb::Query>,
}

impl StubSearches {
    /// Opens `connections` connections to the node whose client address is `at`.
    pub async fn new(target: &Target, at: &str, connections: usize, queries: Vec<pb::Query>) -> anyhow::Result<Self> {
        let mut stubs = Vec::new();
        for _ in 0..connections {
            stubs.push(SearchServiceClient::new(channel(target, at).await?));
        }
        Ok(Self { stubs, queries })
    }
}

impl Work for StubSearches {
    fn once(&self, client: usize, number: u64) -> BoxFuture<'_, Result<Done, String>> {
        Box::pin(async move {
            let context = Some(pb::CallContext {
                search_id: format!("00000000-0000-4000-9000-{:012x}", number % (1 << 48)),
                officer_ref: "bench".into(),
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
