//! Hits with their subject, their officer and whose turn it is.

use std::collections::HashSet;

use alert_base::spelling::fold;
use alert_client::{
    AlertClient, Error, pb,
    present::{self, Compared},
};

const IDS_PER_CALL: usize = 100;

/// The hits that wait for either side, most urgent first.
pub async fn waiting(client: &AlertClient, limit: usize) -> Result<pb::Inbox, Error> {
    client.inbox(pb::GetInboxRequest { limit: limit as u32, ..Default::default() }).await
}

/// Appends an entry for each of `hits` that `entries` lacks, in their order.
pub async fn append(client: &AlertClient, entries: &mut Vec<pb::InboxEntry>, hits: &[pb::Hit]) -> Result<(), Error> {
    let known: HashSet<_> = self::hits(entries).into_iter().map(|hit| hit.id).collect();
    for hits in Vec::from_iter(hits.iter().filter(|hit| !known.contains(&hit.id))).chunks(IDS_PER_CALL) {
        let request =
            pb::GetInboxRequest { hit_ids: hits.iter().map(|hit| hit.id.clone()).collect(), ..Default::default() };
        let found = client.inbox(request).await?.entries;
        let find = |id| found.iter().find(|entry| entry.hit.as_ref().is_some_and(|it| it.id == id)).cloned();
        entries.extend(hits.iter().map(|hit| find(hit.id.as_str()).unwrap_or_else(|| plain(hit))));
    }
    Ok(())
}

/// The entry of a hit that is already fetched or stored, so a failure only leaves its turn unknown.
pub async fn entry(client: &AlertClient, hit: &pb::Hit) -> pb::InboxEntry {
    let mut entries = Vec::new();
    let found = append(client, &mut entries, std::slice::from_ref(hit)).await.ok().and(entries.pop());
    found.unwrap_or_else(|| pb::InboxEntry { turn: pb::HitTurn::Unspecified.into(), ..plain(hit) })
}

/// As much as the hit itself says.
pub fn plain(hit: &pb::Hit) -> pb::InboxEntry {
    let due_at = hit.answer_due_at.filter(|_| hit.answered_at.is_none());
    let after_answer = |it: &&pb::HitMessage| {
        it.sent_at.map(|at| (at.seconds, at.nanos)) > hit.answered_at.map(|at| (at.seconds, at.nanos))
    };
    let is_reopened = hit.conversation.last().filter(after_answer).is_some_and(|it| it.from == hit.reported_by);
    let is_unread = |it: &&pb::HitMessage| it.notice.as_ref().is_some_and(|it| it.is_unread);
    let unread_notices = Vec::from_iter(hit.conversation.iter().filter(is_unread).cloned());
    let turn = match unread_notices.is_empty() {
        false => pb::HitTurn::Reporter,
        true if due_at.is_some() || is_reopened => pb::HitTurn::Owner,
        true => pb::HitTurn::Nobody,
    };
    pb::InboxEntry { hit: Some(hit.clone()), turn: turn.into(), due_at, unread_notices, ..Default::default() }
}

/// Why a message was accepted but not stored.
pub const DISCARDED: &str = "The alert is erased, so its hit stores no more messages. Call the alert's owner.";

/// True if the response to a message shows that the store has not kept it.
pub fn is_discarded(text: &str, response: &pb::HitResponse) -> bool {
    let is_kept = |hit: &pb::Hit| hit.conversation.iter().any(|it| fold(&it.text) == fold(text));
    !text.trim().is_empty() && response.hit.as_ref().is_some_and(|hit| !is_kept(hit))
}

/// An unread notice in words, each on one line.
pub struct Notice {
    pub id: u64,
    /// Its time and its differences.
    pub heading: String,
    pub text: String,
}

/// The oldest first.
pub fn unread(entry: &pb::InboxEntry) -> Vec<Notice> {
    let words = |message: &pb::HitMessage| {
        let (notice, at) = (message.notice.as_ref()?, message.sent_at.as_ref().map(present::time).unwrap_or_default());
        let heading = format!("{at}: {}", present::differences(&notice.differences, Compared::Notice));
        Some(Notice { id: notice.id, heading, text: present::one_line(&message.text).into_owned() })
    };
    entry.unread_notices.iter().filter_map(words).collect()
}

/// The ids of `notices`, with spaces between them.
pub fn ids(notices: &[Notice]) -> String {
    Vec::from_iter(notices.iter().map(|it| it.id.to_string())).join(" ")
}

pub fn hits(entries: &[pb::InboxEntry]) -> Vec<pb::Hit> {
    entries.iter().filter_map(|entry| entry.hit.clone()).collect()
}

/// An entry in words, each on one line.
pub struct Words {
    pub turn: String,
    pub subject: String,
    pub category: String,
    pub traveller: String,
    pub officer: String,
    pub place: String,
    pub contact: String,
    pub owners_contact: String,
}

fn joined<const N: usize>(parts: [String; N]) -> String {
    present::one_line(&Vec::from_iter(parts.into_iter().filter(|part| !part.is_empty())).join(", ")).into_owned()
}

impl Words {
    pub fn of(entry: &pb::InboxEntry) -> Self {
        let report = entry.hit.clone().and_then(|hit| hit.report).unwrap_or_default();
        let place = report.place.unwrap_or_default();
        let contact = |it: Option<pb::Contact>| it.map(|it| joined([it.name, it.phone, it.email])).unwrap_or_default();
        let urgent = if entry.is_urgent { ", URGENT" } else { "" };
        Self {
            turn: match entry.turn() {
                pb::HitTurn::Owner => format!("owner{urgent}"),
                pb::HitTurn::Reporter => format!("reporter{urgent}"),
                pb::HitTurn::Nobody => "nobody".to_owned(),
                pb::HitTurn::Unspecified => "unknown".to_owned(),
            },
            subject: present::one_line(&entry.subject).into_owned(),
            category: present::one_line(&entry.category.clone().unwrap_or_default().value).into_owned(),
            traveller: entry.hit.iter().flat_map(|hit| &hit.traveller).map(present::traveller).collect(),
            officer: present::one_line(&entry.officer).into_owned(),
            place: joined([place.text, place.city, place.region, present::country(&place.country.unwrap_or_default())]),
            contact: contact(report.contact),
            owners_contact: contact(entry.owner.clone().and_then(|owner| owner.contact)),
        }
    }
}
