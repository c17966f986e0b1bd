//! Searches, and keeps a copy from the feed, as one reader.

use std::collections::BTreeMap;

use alert_core::{
    alert::{Caller, Role},
    pb,
    pb::{feed_event::Change, watch_response::Item},
};
use alert_test_support::requests::{code, context};
use futures::StreamExt;
use tonic::Status;

use super::{
    super::content::{Content, Query, Reader},
    node::{Node, request},
    records,
};

pub struct Answer {
    pub candidates: Vec<pb::Candidate>,
    /// Why it is "not fully searched".
    pub gap: Option<String>,
}

pub struct Station {
    pub(super) caller: Caller,
    pub(super) context: Option<pb::CallContext>,
    /// Empty until the first export.
    cursor: Vec<u8>,
    /// By alert id.
    pub copy: BTreeMap<String, Option<Content>>,
}

impl Station {
    pub fn new(reader: Reader) -> Self {
        let (role, authority, purpose) = match reader {
            Reader::Officer => (Role::Search, "btp", "police-check"),
            Reader::Desk => (Role::SearchOpen, "border-force", "border-control"),
            Reader::France => (Role::Partner, "police", "border-control"),
            Reader::Germany => (Role::Partner, "police", "police-check"),
        };
        let caller = Caller {
            country: records::country(reader).into(),
            authority: authority.into(),
            system: "desk".into(),
            role,
        };
        let agreement_id = if role == Role::Partner { records::agreement_id(reader) } else { String::new() };
        let context = context().map(|it| pb::CallContext { purpose: code("purpose", purpose), agreement_id, ..it });
        Self { caller, context, cursor: Vec::new(), copy: BTreeMap::new() }
    }

    /// A desk of the officer's authority, without the right to covert alerts.
    pub fn open_colleague() -> Self {
        let officer = Self::new(Reader::Officer);
        Self { caller: Caller { role: Role::SearchOpen, ..officer.caller }, ..officer }
    }

    pub async fn search(&self, node: &Node, query: Query) -> Result<Answer, Status> {
        let message =
            pb::SearchRequest { context: self.context.clone(), ..pb::SearchRequest::new(records::query(query)) };
        let sources = node.api.call(request(self.caller.clone(), message)).await?.into_inner().sources;
        let gap = sources.iter().find(|it| it.status() != pb::SourceStatus::Complete);
        let gap = gap.map(|it| format!("{}: {}", it.source, it.reason));
        Ok(Answer { gap, candidates: sources.into_iter().flat_map(|it| it.candidates).collect() })
    }

    /// Brings the copy up to date.
    pub async fn follow(&mut self, node: &Node) -> Result<(), Status> {
        if self.cursor.is_empty() {
            return self.export(node).await;
        }
        let message = pb::WatchRequest { context: self.context.clone(), cursor: self.cursor.clone(), filter: None };
        let mut stream = node.api.call(request(self.caller.clone(), message)).await?.into_inner();
        // The changes of one step fit into one message.
        match stream.next().await.transpose()?.and_then(|it| it.item) {
            Some(Item::Events(pb::FeedEvents { events })) => {
                for event in events {
                    self.cursor = event.cursor;
                    match event.change {
                        Some(Change::Upsert(record)) => self.put(record),
                        _ => drop(self.copy.remove(&event.alert_id)),
                    }
                }
            }
            Some(Item::Progress(progress)) => self.cursor = progress.cursor,
            Some(Item::Restart(_)) | None => self.export(node).await?,
        }
        Ok(())
    }

    async fn export(&mut self, node: &Node) -> Result<(), Status> {
        let message = pb::ExportRequest { context: self.context.clone(), ..Default::default() };
        let mut stream = node.api.call(request(self.caller.clone(), message)).await?.into_inner();
        self.copy.clear();
        while let Some(page) = stream.next().await.transpose()? {
            page.records.into_iter().for_each(|record| self.put(record));
            self.cursor = page.feed_cursor;
        }
        Ok(())
    }

    fn put(&mut self, record: pb::AlertRecord) {
        self.copy.insert(record.info.unwrap_or_default().id, record.alert.as_ref().and_then(records::content));
    }
}
