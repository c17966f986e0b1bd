//! Reports hits, and reads their notices, as one reader.

use std::collections::BTreeMap;

use alert_core::pb;
use alert_test_support::requests::code;
use tonic::Status;

use super::{
    super::model::differences::Differences,
    node::{Node, request},
    readers::Station,
    records,
};

#[derive(Debug)]
pub struct Notice {
    pub id: u64,
    pub differences: Differences,
    pub is_unread: bool,
}

impl Station {
    /// `sequence` must grow with each write of any reader.
    fn write_context(&self, sequence: u64) -> Option<pb::CallContext> {
        let request_id = Some(pb::RequestId { session: vec![9; 16], sequence });
        self.context.clone().map(|it| pb::CallContext { request_id, ..it })
    }

    /// Returns the hit's id.
    pub async fn report(&self, node: &Node, sequence: u64, found: &pb::Candidate) -> Result<String, Status> {
        let hit = pb::Hit {
            alert_id: found.alert_id.clone(),
            version_seen: found.version,
            search_id: found.alert_id.clone(),
            outcome: code("hit-outcome", "not-possible"),
            reason_not_possible: "the subject had left".into(),
            ..Default::default()
        };
        let message = pb::ReportHitRequest { context: self.write_context(sequence), hit: Some(hit) };
        let hit = node.api.call(request(self.caller.clone(), message)).await?.into_inner().hit;
        hit.map(|it| it.id).ok_or_else(|| Status::not_found("the reporter does not get its new hit"))
    }

    /// Marks these notices as read. Without any, it sends a message.
    pub async fn converse(&self, node: &Node, sequence: u64, hit_id: &str, notice_ids: Vec<u64>) -> Result<(), Status> {
        let text = if notice_ids.is_empty() { "The subject is still here.".into() } else { String::new() };
        let context = self.write_context(sequence);
        let message = pb::ConverseRequest { context, hit_id: hit_id.into(), text, notice_ids };
        node.api.call(request(self.caller.clone(), message)).await.map(drop)
    }

    /// The notices of every hit that it can read, oldest first, by hit id.
    pub async fn notices(&self, node: &Node) -> Result<BTreeMap<String, Vec<Notice>>, Status> {
        // The hits of one sequence fit into one page.
        let message = pb::ListHitsRequest { context: self.context.clone(), ..Default::default() };
        let hits = node.api.call(request(self.caller.clone(), message)).await?.into_inner().hits;
        let notice = |message: pb::HitMessage| {
            let it = message.notice?;
            Some(Notice { id: it.id, differences: records::differences(it.differences()), is_unread: it.is_unread })
        };
        Ok(hits.into_iter().map(|it| (it.id, it.conversation.into_iter().filter_map(notice).collect())).collect())
    }
}
