//! Searches through the HTTP/JSON API, over HTTP/1.1 with keep-alive: one connection for each concurrent call.

use std::{
    collections::{BTreeMap, btree_map::Entry},
    sync::{Arc, Mutex},
};

use alert_client::json;
use alert_cluster_config::identity::roles;
use alert_proto::v1 as pb;
use anyhow::Context;
use futures::future::BoxFuture;
use reqwest::{Url, header};
use serde::{Deserialize, de::DeserializeOwned};

use super::{
    context::{new_search_id, officer},
    searches::is_searched,
};
use crate::{
    load::{Done, Work},
    target::Target,
};

/// The part of a response that the benchmark checks.
#[derive(Deserialize)]
struct Searched {
    sources: [Source; 1],
}

#[derive(Deserialize)]
struct Source {
    status: String,
}

/// The same queries again and again, in their order.
pub struct HttpSearches {
    clients: HttpClients,
    url: Url,
    /// As JSON.
    queries: Vec<String>,
}

impl HttpSearches {
    /// At the node whose client address is `at`.
    ///
    /// # Errors
    /// The cluster was not started here, or the client's files are missing.
    pub fn new(target: &Target, at: &str, queries: &[pb::Query]) -> anyhow::Result<Self> {
        let nodes = target.cluster().context("the HTTP address of an external cluster is unknown")?.nodes();
        let node = nodes.iter().find(|node| node.client_address().is_ok_and(|address| address == at));
        let address = node.with_context(|| format!("no node listens at {at}"))?.http_address()?;
        Ok(Self {
            clients: HttpClients::new(target)?,
            url: format!("https://{address}/v1/search").parse()?,
            queries: queries.iter().map(|query| to_json(query.clone())).collect(),
        })
    }

    async fn search(&self, caller: usize, number: u64) -> anyhow::Result<()> {
        const PURPOSE: &str = r#""purpose":{"list":"purpose","value":"border-control"}"#;
        let query = &self.queries[number as usize % self.queries.len()];
        let (id, officer) = (new_search_id(), officer(number));
        let body = format!(r#"{{"context":{{"searchId":"{id}","officerRef":"{officer}",{PURPOSE}}},"query":{query}}}"#);
        let Searched { sources: [source] } = self.clients.post(caller, &self.url, body).await?;
        let status = pb::SourceStatus::from_str_name(&source.status);
        anyhow::ensure!(status.is_some_and(is_searched), "not searched: {}", source.status);
        Ok(())
    }
}

/// An HTTP/1.1 client for each caller, so that each keeps one connection. They present the `search` certificate if a
/// URL asks for TLS.
pub(crate) struct HttpClients {
    tls: tokio_rustls::rustls::ClientConfig,
    clients: Mutex<BTreeMap<usize, reqwest::Client>>,
}

impl HttpClients {
    pub fn new(target: &Target) -> anyhow::Result<Self> {
        let mut tls = Arc::unwrap_or_clone(target.tls(roles::SEARCH)?.config());
        tls.alpn_protocols = vec![b"http/1.1".to_vec()];
        Ok(Self { tls, clients: Mutex::default() })
    }

    /// Posts JSON over the connection of `caller`, and parses the response.
    pub async fn post<T: DeserializeOwned>(&self, caller: usize, url: &Url, body: String) -> anyhow::Result<T> {
        let client = match self.clients.lock().expect("a caller that panics ends the run").entry(caller) {
            Entry::Occupied(known) => known.get().clone(),
            Entry::Vacant(new) => new
                .insert(reqwest::Client::builder().no_proxy().tls_backend_preconfigured(self.tls.clone()).build()?)
                .clone(),
        };
        let json = header::HeaderValue::from_static("application/json");
        let response = client.post(url.clone()).header(header::CONTENT_TYPE, json).body(body).send().await?;
        let bytes = response.bytes().await?;
        serde_json::from_slice(&bytes)
            .with_context(|| format!("unexpected response: {}", String::from_utf8_lossy(&bytes)))
    }
}

fn to_json(query: pb::Query) -> String {
    json::to_value(&pb::SearchRequest { query: Some(query), ..Default::default() })["query"].to_string()
}

impl Work for HttpSearches {
    fn once(&self, caller: usize, number: u64) -> BoxFuture<'_, Result<Done, String>> {
        Box::pin(async move {
            self.search(caller, number).await.map(|()| Done::one("search")).map_err(|error| format!("{error:#}"))
        })
    }
}
