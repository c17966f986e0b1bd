//! Keeps a list of queries under watch, as one reader.

use alert_base::time::from_ms;
use alert_core::pb;
use futures::StreamExt;
use tonic::Status;

use super::{
    super::{
        content::{Hour, Query},
        model::differences::Differences,
    },
    node::{Node, request},
    readers::Station,
    records,
};

/// After the end of every sequence.
const UNTIL: Hour = 48;
const POLLS_MAX: usize = 10;

/// One result that a watch has sent.
pub struct News {
    pub query: Query,
    pub is_first: bool,
    /// It is not "not fully searched".
    pub is_complete: bool,
    /// The candidates.
    pub ids: Vec<String>,
    /// By alert id.
    pub changes: Vec<(String, Differences)>,
}

impl Station {
    /// Continues a watch from `token` until it has caught up. Also returns the gaps that it then names.
    pub async fn poll(
        &self,
        node: &Node,
        queries: &[Query],
        token: &mut Vec<u8>,
    ) -> Result<(Vec<News>, Vec<String>), Status> {
        let keyed = |it: &Query| pb::KeyedQuery { key: it.to_string(), query: Some(records::query(*it)) };
        let mut news = Vec::new();
        for _ in 0..POLLS_MAX {
            let message = pb::WatchListRequest {
                context: self.context.clone(),
                queries: queries.iter().map(keyed).collect(),
                until: Some(from_ms(records::hour_ms(UNTIL))),
                token: token.clone(),
                ..Default::default()
            };
            let mut stream = node.api.call(request(self.caller.clone(), message)).await?.into_inner();
            let response = stream.next().await.ok_or_else(|| Status::aborted("the stream has no message"))??;
            *token = response.token;
            for pb::WatchedAnswer { result, changes, is_first } in response.answers {
                let pb::KeyedAnswer { key, sources, error, .. } = result.unwrap_or_default();
                let query = queries.iter().find(|it| it.to_string() == key && error.is_none());
                let change = |it: &pb::CandidateChange| (it.alert_id.clone(), records::differences(it.differences()));
                news.push(News {
                    query: *query.ok_or_else(|| Status::unknown(format!("the key '{key}' has the error {error:?}")))?,
                    is_first,
                    is_complete: sources.iter().all(|it| it.status() == pb::SourceStatus::Complete),
                    ids: sources.into_iter().flat_map(|it| it.candidates).map(|it| it.alert_id).collect(),
                    changes: changes.iter().map(change).collect(),
                });
            }
            if response.as_of.is_some() {
                return Ok((news, response.reasons));
            }
        }
        Err(Status::deadline_exceeded(format!("it has not caught up after {POLLS_MAX} calls")))
    }
}
