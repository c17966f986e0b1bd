//! Hits after their report: the inbox, answers, messages and notices.

use std::{fmt, time::SystemTime};

use alert_base::spelling::fold;

use super::write::superseded;
use crate::{
    AlertClient, Error,
    call::Call,
    codes, pb,
    state::{self, HitNotice, HitStatus},
};

/// The id of a hit.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct HitId(String);

impl HitId {
    /// The id with this text, such as the `id` of a reported [`Hit`](pb::Hit).
    pub fn new(id: impl Into<String>) -> Self {
        Self(id.into())
    }
}

impl fmt::Display for HitId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

/// The hits that wait for their alert's owner or for their reporter.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct WaitingHits {
    /// The most urgent first.
    pub hits: Vec<HitStatus>,
    /// True if more hits wait, or the node could not confirm that its data is current.
    pub is_incomplete: bool,
}

/// One hit with all that was said about it.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Conversation {
    /// Whose turn it is, and the unread notices.
    pub status: HitStatus,
    /// Show this first. It stays true after its notice is read.
    pub alert_has_ended: bool,
    /// The answer, other messages and the notices, oldest first.
    pub messages: Vec<Said>,
}

/// One message of a [`Conversation`].
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Said {
    /// The sender's country.
    pub country: String,
    /// The sender's officer.
    pub officer: String,
    /// When it was stored.
    pub at: Option<SystemTime>,
    /// As it was written. It may have any characters: see [`one_line`](crate::present::one_line).
    pub text: String,
    /// True if the store wrote it.
    pub is_notice: bool,
}

fn said(message: &pb::HitMessage) -> Said {
    Said {
        country: message.from.clone().unwrap_or_default().code,
        officer: message.sent_by.clone(),
        at: message.sent_at.and_then(|at| at.try_into().ok()),
        text: message.text.clone(),
        is_notice: message.notice.is_some(),
    }
}

/// # Typed API: hits
///
/// After an [unknown outcome](crate::ErrorKind::OutcomeUnknown), [repeat](crate::typed#repeat-a-write) the call.
impl AlertClient {
    /// The waiting hits on this caller's alerts, and those that its authority has reported. Poll it, because a notice
    /// arrives nowhere else. An answered hit leaves it: see [`answered_hits`](Self::answered_hits).
    ///
    /// # Errors
    /// The caller has no hits in its role, or no node responded.
    pub async fn waiting_hits(&self) -> Result<WaitingHits, Error> {
        let inbox = self.named_inbox(pb::GetInboxRequest::default()).await?;
        let is_incomplete = inbox.is_truncated || inbox.answer.is_some_and(|it| it.without_quorum);
        Ok(WaitingHits { hits: inbox.entries.iter().map(HitStatus::of).collect(), is_incomplete })
    }

    /// The hits that were reported after `since`, and have an answer. Read it with [`conversation`](Self::conversation).
    ///
    /// # Errors
    /// As [`waiting_hits`](Self::waiting_hits).
    pub async fn answered_hits(&self, since: SystemTime) -> Result<Vec<HitStatus>, Error> {
        let mut request = pb::ListRecentHitsRequest { from: Some(since.into()), ..Default::default() };
        let mut answered = Vec::new();
        loop {
            let page = self.recent_hits(request.clone()).await?;
            let hits = Vec::from_iter(page.hits.iter().filter(|hit| hit.answered_at.is_some()));
            answered.extend(self.inbox_entries(&hits).await?.iter().map(HitStatus::of));
            if page.next_page_token.is_empty() {
                return Ok(answered);
            }
            request.page_token = page.next_page_token;
        }
    }

    /// Fetches one hit.
    ///
    /// # Errors
    /// The hit was not found, or no node responded.
    pub async fn conversation(&self, hit: &HitId) -> Result<Conversation, Error> {
        let response = self.hit(pb::GetHitRequest { hit_id: hit.to_string(), ..Default::default() }).await?;
        let hit = response.hit.ok_or_else(|| Error::protocol("the response has no hit"))?;
        Ok(Conversation {
            status: HitStatus::of(&self.inbox_entry(&hit).await),
            alert_has_ended: state::alert_has_ended(&hit),
            messages: hit.conversation.iter().map(said).collect(),
        })
    }

    /// Gives the owner's answer to a hit.
    ///
    /// # Errors
    /// The caller does not own the alert, the alert is erased, or no node responded.
    pub async fn answer(&self, hit: &HitId, text: &str) -> Result<(), Error> {
        self.send_text(pb::AnswerHitRequest { context: None, hit_id: hit.to_string(), text: text.into() }, text).await
    }

    /// Adds a message, as the reporter or the owner. It marks no notice as read.
    ///
    /// # Errors
    /// The hit was not found, its alert is erased, or no node responded.
    pub async fn say(&self, hit: &HitId, text: &str) -> Result<(), Error> {
        let request = pb::ConverseRequest { hit_id: hit.to_string(), text: text.into(), ..Default::default() };
        self.send_text(request, text).await
    }

    /// Marks exactly these notices as read. Call it once an officer has seen them.
    ///
    /// # Errors
    /// The caller is not the hit's reporter, or no node responded.
    pub async fn mark_as_read(&self, hit: &HitId, notices: &[HitNotice]) -> Result<(), Error> {
        if notices.is_empty() {
            return Ok(());
        }
        let notice_ids = notices.iter().map(|it| it.id).collect();
        self.send_text(pb::ConverseRequest { hit_id: hit.to_string(), notice_ids, ..Default::default() }, "").await
    }

    async fn send_text<C: Call<Answer = pb::HitResponse> + prost::Message>(
        &self,
        request: C,
        text: &str,
    ) -> Result<(), Error> {
        let confirm = async |response: pb::HitResponse| {
            let last = response.hit.iter().flat_map(|it| &it.conversation).rfind(|it| it.notice.is_none());
            let is_last = text.is_empty() || last.is_none_or(|it| fold(&it.text) == fold(text));
            if is_last || state::is_discarded(text, &response) { Ok(response) } else { Err(superseded("this message")) }
        };
        match self.write_once(request, None, confirm).await? {
            response if state::is_discarded(text, &response) => Err(Error::local(codes::WRONG_STATE, state::DISCARDED)),
            _ => Ok(()),
        }
    }
}
