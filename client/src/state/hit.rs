//! A hit's turn and notices.

use std::{collections::BTreeMap, time::SystemTime};

use alert_base::spelling::fold;

use crate::{
    AlertClient, Error,
    pb::{self, AnswerDifference},
    present::{self, Compared},
    typed::HitId,
};

const IDS_PER_CALL: usize = 100;

/// A hit as an inbox shows it. Each text is on one line, and is empty if it is not known.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct HitStatus {
    /// The hit.
    pub id: HitId,
    /// Its alert.
    pub alert_id: String,
    /// A value of the code list "hit-outcome".
    pub outcome: String,
    /// The side that must write next. `Unspecified` if that could not be found out.
    pub turn: pb::HitTurn,
    /// True if it has the urgent deadline, or an unread notice.
    pub is_urgent: bool,
    /// When the owner's reply is due, if one is owed.
    pub due_at: Option<SystemTime>,
    /// The oldest first.
    pub unread_notices: Vec<HitNotice>,
    /// The subject's name or first number.
    pub subject: String,
    /// The alert's category.
    pub category: String,
    /// Who was checked.
    pub traveller: String,
    /// The officer who reported it.
    pub officer: String,
    /// Where.
    pub place: String,
    /// Whom the owner can call.
    pub contact: String,
    /// Whom the reporter can call.
    pub owners_contact: String,
}

/// Tells a hit's reporter that its alert has ended or changed. Each text is on one line.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct HitNotice {
    /// Names it within its hit.
    pub id: u64,
    /// What has changed. `Unspecified` is a difference that only a later release knows.
    pub differences: Vec<AnswerDifference>,
    /// Its time and its differences.
    pub heading: String,
    /// What the officer should do.
    pub text: String,
}

fn joined<const N: usize>(parts: [String; N]) -> String {
    present::one_line(&Vec::from_iter(parts.into_iter().filter(|part| !part.is_empty())).join(", ")).into_owned()
}

fn notice(message: &pb::HitMessage) -> Option<HitNotice> {
    let (notice, at) = (message.notice.as_ref()?, message.sent_at.as_ref().map(present::time).unwrap_or_default());
    Some(HitNotice {
        id: notice.id,
        differences: notice.differences.iter().map(|it| (*it).try_into().unwrap_or_default()).collect(),
        heading: format!("{at}: {}", present::differences(&notice.differences, Compared::Notice)),
        text: present::one_line(&message.text).into_owned(),
    })
}

impl HitStatus {
    /// The status in an entry of an inbox.
    pub fn of(entry: &pb::InboxEntry) -> Self {
        let hit = entry.hit.clone().unwrap_or_default();
        let report = hit.report.unwrap_or_default();
        let place = report.place.unwrap_or_default();
        let contact = |it: Option<pb::Contact>| it.map(|it| joined([it.name, it.phone, it.email])).unwrap_or_default();
        Self {
            id: HitId::new(hit.id),
            alert_id: hit.alert_id,
            outcome: joined([hit.outcome.unwrap_or_default().value]),
            turn: entry.turn(),
            is_urgent: entry.is_urgent,
            due_at: entry.due_at.and_then(|at| at.try_into().ok()),
            unread_notices: entry.unread_notices.iter().filter_map(notice).collect(),
            subject: joined([entry.subject.clone()]),
            category: joined([entry.category.clone().unwrap_or_default().value]),
            traveller: hit.traveller.iter().map(present::traveller).collect(),
            officer: joined([entry.officer.clone()]),
            place: joined([place.text, place.city, place.region, present::country(&place.country.unwrap_or_default())]),
            contact: contact(report.contact),
            owners_contact: contact(entry.owner.clone().and_then(|owner| owner.contact)),
        }
    }

    /// The turn in words, such as "owner, URGENT".
    pub fn waits_for(&self) -> String {
        let urgent = if self.is_urgent { ", URGENT" } else { "" };
        match self.turn {
            pb::HitTurn::Owner => format!("owner{urgent}"),
            pb::HitTurn::Reporter => format!("reporter{urgent}"),
            pb::HitTurn::Nobody => "nobody".to_owned(),
            pb::HitTurn::Unspecified => "unknown".to_owned(),
        }
    }

    /// How late the owner's reply is at `now`, if it is.
    pub fn overdue(&self, now: SystemTime) -> Option<std::time::Duration> {
        now.duration_since(self.due_at?).ok()
    }
}

/// # Inbox entries of fetched hits
impl AlertClient {
    /// Like [`inbox`](Self::inbox). An alert may be visible only for the purpose that it was found for, so this asks
    /// again under that purpose for the caller's own hits that lack their subject.
    ///
    /// # Errors
    /// The first call was rejected, or no node responded.
    pub async fn named_inbox(&self, request: pb::GetInboxRequest) -> Result<pb::Inbox, Error> {
        let mut inbox = self.inbox(request).await?;
        let has_other_purpose =
            |hit: &&pb::Hit| hit.purpose.as_ref().is_some_and(|it| it.value != self.defaults().purpose);
        let unnamed =
            inbox.entries.iter().filter(|it| it.owner.is_none()).flat_map(|it| &it.hit).filter(has_other_purpose);
        let unnamed = Vec::from_iter(unnamed.cloned());
        if unnamed.is_empty() {
            return Ok(inbox);
        }
        let caller = self.who_am_i(Default::default()).await.unwrap_or_default();
        let mut by_purpose = BTreeMap::<_, Vec<_>>::new();
        for hit in unnamed.into_iter().filter(|hit| is_reported_by(hit, &caller)) {
            by_purpose.entry(hit.purpose.unwrap_or_default().value).or_default().push(hit.id);
        }
        for (purpose, ids) in by_purpose {
            let client = self.with_defaults(|defaults| defaults.purpose = purpose);
            for ids in ids.chunks(IDS_PER_CALL) {
                let request = pb::GetInboxRequest { hit_ids: ids.into(), ..Default::default() };
                for named in client.inbox(request).await.unwrap_or_default().entries {
                    let id = |entry: &pb::InboxEntry| entry.hit.as_ref().map(|hit| hit.id.clone());
                    if let Some(entry) = inbox.entries.iter_mut().find(|entry| id(entry) == id(&named)) {
                        (entry.subject, entry.category, entry.owner) = (named.subject, named.category, named.owner);
                    }
                }
            }
        }
        Ok(inbox)
    }

    /// The entry of each of `hits`, in their order.
    ///
    /// # Errors
    /// The call was rejected, or no node responded.
    pub async fn inbox_entries(&self, hits: &[&pb::Hit]) -> Result<Vec<pb::InboxEntry>, Error> {
        let mut entries = Vec::new();
        for hits in hits.chunks(IDS_PER_CALL) {
            let hit_ids = hits.iter().map(|hit| hit.id.clone()).collect();
            let found = self.named_inbox(pb::GetInboxRequest { hit_ids, ..Default::default() }).await?.entries;
            let find = |id| found.iter().find(|entry| entry.hit.as_ref().is_some_and(|it| it.id == id)).cloned();
            entries.extend(hits.iter().map(|hit| find(hit.id.as_str()).unwrap_or_else(|| entry_of(hit))));
        }
        Ok(entries)
    }

    /// The entry of a hit that is already fetched or stored, so a failure only leaves its turn unknown.
    pub async fn inbox_entry(&self, hit: &pb::Hit) -> pb::InboxEntry {
        let found = self.inbox_entries(&[hit]).await.ok().and_then(|mut entries| entries.pop());
        found.unwrap_or_else(|| pb::InboxEntry { turn: pb::HitTurn::Unspecified.into(), ..entry_of(hit) })
    }
}

/// True if the authority of `caller` has reported `hit`.
pub fn is_reported_by(hit: &pb::Hit, caller: &pb::CallerIdentity) -> bool {
    hit.reported_by.as_ref().is_some_and(|it| it.code == caller.country)
        && hit.reporting_authority.as_ref().is_some_and(|it| it.value == caller.authority)
}

/// An inbox entry with as much as the hit itself says.
pub fn entry_of(hit: &pb::Hit) -> pb::InboxEntry {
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

/// True if a notice, read or not, says that the alert has ended or is no longer available, and no later one says that
/// it is in force again. It needs the hit with its conversation.
pub fn alert_has_ended(hit: &pb::Hit) -> bool {
    let differences = hit.conversation.iter().flat_map(|it| &it.notice).flat_map(|it| it.differences());
    let mut ends = differences.filter(|it| matches!(it, AnswerDifference::Gone | AnswerDifference::NewCandidate));
    ends.next_back() == Some(AnswerDifference::Gone)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_alert_has_ended_until_it_is_in_force_again() {
        use AnswerDifference::{Gone, NewCandidate, OtherAction};
        let after = |differences: &[AnswerDifference]| {
            let notice = |it: &AnswerDifference| pb::Notice { differences: vec![*it as i32], ..Default::default() };
            let messages =
                differences.iter().map(|it| pb::HitMessage { notice: Some(notice(it)), ..Default::default() });
            alert_has_ended(&pb::Hit { conversation: messages.collect(), ..Default::default() })
        };
        let cases = [&[OtherAction][..], &[OtherAction, Gone], &[Gone, NewCandidate], &[Gone, NewCandidate, Gone]];
        assert_eq!(cases.map(after), [false, true, false, true]);
    }
}
