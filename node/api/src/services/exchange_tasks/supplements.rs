//! Fetches the links and attachments of followed alerts, beside the feed, so that they never delay an alert.
//!
//! The queues are not replicated. Each leader starts with a comparison, which finds everything that is missing.

use std::{
    collections::{BTreeSet, VecDeque},
    convert::Infallible,
    time::Duration,
};

use alert_core::{
    alert::{
        AlertId, StoredAlert,
        attachment::{chunks, parse_hash},
        sections,
    },
    limits::{ATTACHMENT_CHUNK_BYTES, CODE_BYTES_MAX, PAGE_RECORDS_MAX},
    pb,
    state::{
        ViewError,
        command::Command,
        exchange::{ExchangeCommand, read_absent_attachments, read_mirrored_id, read_owners_links},
        family::Family,
    },
};
use alert_runtime::backend::Deadline;
use parking_lot::Mutex;
use prost::Message;
use tokio::time::sleep;

use super::{
    POLL,
    courier::{Courier, Here, Problem, Step},
    deliver::is_outage,
    feed,
    terms::Terms,
};
use crate::{outbound::link::Failure, pipeline::write::changed, services::live::untrusted};

const RETRY: Duration = Duration::from_secs(5);
const REFUSED_RETRY: Duration = Duration::from_secs(60);
/// A chunk takes long on a thin link.
const CHUNK_TIMEOUT: Duration = Duration::from_secs(160);

/// The owner's ids of the alerts to look at.
#[derive(Default)]
pub struct Queue {
    waiting: Mutex<BTreeSet<AlertId>>,
    /// They wait again if their work is cancelled.
    taken: Mutex<Vec<AlertId>>,
    /// The owner refused them, and they wait again from this time.
    refused: Mutex<VecDeque<(Deadline, Vec<AlertId>)>>,
}

impl Queue {
    pub fn add(&self, ids: impl IntoIterator<Item = AlertId>) {
        self.waiting.lock().extend(ids);
    }

    /// Gives `work` the newest alerts first.
    async fn run<F: Future<Output = Step>>(
        &self,
        courier: &Courier,
        batch: usize,
        work: impl Fn(Vec<AlertId>) -> F,
    ) -> Infallible {
        loop {
            self.add(std::mem::take(&mut *self.taken.lock()));
            self.add(
                self.refused.lock().pop_front_if(|(at, _)| *at <= Deadline::now()).into_iter().flat_map(|(_, ids)| ids),
            );
            let ids = Vec::from_iter(std::iter::from_fn(|| self.waiting.lock().pop_last()).take(batch));
            let is_full = ids.len() == batch;
            self.taken.lock().clone_from(&ids);
            match if ids.is_empty() { Ok(()) } else { work(ids).await } {
                Ok(()) => {}
                Err(problem) => {
                    tracing::warn!(source = courier.source.name, %problem, "failed to fetch links or attachments");
                    if is_outage(&problem) {
                        sleep(RETRY).await;
                        continue;
                    }
                    self.refused.lock().push_back((Deadline::now() + REFUSED_RETRY, self.taken.lock().clone()));
                }
            }
            self.taken.lock().clear();
            if !is_full {
                sleep(POLL).await;
            }
        }
    }
}

#[derive(Default)]
pub struct Supplements {
    pub links: Queue,
    pub attachments: Queue,
}

impl Supplements {
    pub async fn run(&self, courier: &Courier, terms: &Terms) -> Infallible {
        let links = self.links.run(courier, PAGE_RECORDS_MAX, |ids| self.fetch_links(courier, terms, ids));
        let attachments = self.attachments.run(courier, 1, |ids| fetch_attachments(courier, terms, ids[0]));
        tokio::join!(links, attachments).0
    }

    async fn fetch_links(&self, courier: &Courier, terms: &Terms, mut ids: Vec<AlertId>) -> Step {
        let alert_ids = ids.iter().map(AlertId::to_string).collect();
        let told = courier.call(pb::GetLinksRequest { context: None, alert_ids }).await?;
        let here = terms.check(courier, &told.answer).await?;
        let links: Option<Vec<_>> = told.links.into_iter().map(checked).collect();
        let mut links =
            links.filter(|_| (1..=ids.len()).contains(&(told.covered as usize))).ok_or(Failure::Malformed)?;
        links.sort_by(|a, b| a.id.cmp(&b.id));
        links.dedup_by(|a, b| a.id == b.id);
        self.links.add(ids.split_off(told.covered as usize));
        let source = courier.source.name.clone();
        let changes = move |here: &Here| {
            let mut changes = Vec::new();
            for remote in ids {
                let text = remote.to_string();
                let own = links.iter().filter(|it| it.alert_a == text || it.alert_b == text);
                if own.clone().ne(&read_owners_links(&*here.view, &source, remote)?)
                    && let Some(id) = read_mirrored_id(&*here.view, &source, remote)?
                {
                    let (source, links) = (source.clone(), own.map(Message::encode_to_vec).collect());
                    changes.push((id, ExchangeCommand::PutLinks { source, remote, links }));
                }
            }
            Ok(changes)
        };
        for (id, command) in courier.work(&here, changes).await? {
            courier.receive(&here, vec![changed(id, 0)], command).await?;
        }
        Ok(())
    }
}

/// The link is untrusted input.
fn checked(link: pb::Link) -> Option<pb::Link> {
    let [id, a, b] = [link.id, link.alert_a, link.alert_b].map(|it| Some(it.parse::<AlertId>().ok()?.to_string()));
    let mut link = pb::Link { id: id?, alert_a: a?, alert_b: b?, kind: link.kind, ..Default::default() };
    link.kind.iter_mut().for_each(|kind| untrusted::clean(kind, CODE_BYTES_MAX, false));
    Some(link)
}

async fn fetch_attachments(courier: &Courier, terms: &Terms, remote: AlertId) -> Step {
    let here = courier.here().await?;
    let Some(id) = read_mirrored_id(&*here.view, &courier.source.name, remote)? else { return Ok(()) };
    let bytes = here.view.get(Family::Alerts, id.as_bytes())?.unwrap_or_default();
    let stored = StoredAlert::decode(&bytes).map_err(ViewError::from)?;
    // The alert may be hidden for the purpose in our exchange rules.
    let purposes = stored.section::<pb::Core>(sections::CORE).map_err(ViewError::from)?.purposes;
    let purpose = purposes.into_iter().find(|it| terms.owner.purposes.contains(&it.value));
    for reference in read_absent_attachments(&*here.view, id, &stored)? {
        if let Some(shortage) = courier.api.store().disk_shortage() {
            return Err(Problem::Here(shortage));
        }
        let hash = parse_hash(&reference.content_hash).ok_or(Failure::Malformed)?;
        let context = Some(pb::CallContext { purpose: purpose.clone(), ..courier.context(&here) });
        let request = pb::GetAttachmentRequest {
            context,
            read: None,
            alert_id: remote.to_string(),
            content_hash: reference.content_hash,
        };
        let mut stream = match feed::attachment(courier, &here, request, CHUNK_TIMEOUT).await {
            // The feed repeats the alert when its owner uploads the content.
            Err(Problem::Source(Failure::NotFound)) => continue,
            stream => stream?,
        };
        // The first message has no content.
        let mut content = Vec::new();
        for _ in 0..=chunks(reference.size_bytes) {
            content.extend(stream.next().await?.chunk);
        }
        if content.len() as u64 != reference.size_bytes || *blake3::hash(&content).as_bytes() != hash {
            return Err(Failure::Malformed.into());
        }
        for (number, bytes) in (0..).zip(content.chunks(ATTACHMENT_CHUNK_BYTES)) {
            courier.propose(Command::PutAttachmentChunk { id, hash, number, bytes: bytes.into() }).await?;
        }
        courier.receive(&here, vec![changed(id, 0)], Command::SealAttachment { id, hash }).await?;
    }
    Ok(())
}
