//! The change feed as flat events.

use std::{collections::VecDeque, time::SystemTime};

use futures::StreamExt;

use crate::{
    AlertClient, BoxFuture, Error, Gap, Gaps, WatchStream, codes,
    pb::{self, feed_event::Change, watch_response::Item},
};

/// One item of the feed.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub enum Event {
    /// The id and the record of an alert that was created or changed. A bureau also gets its own drafts and ended
    /// alerts, so it must check the record's state.
    Changed(String, Box<pb::AlertRecord>),
    /// The id of an alert that the caller may no longer see. For all but its owner, that includes an ended one.
    Removed(String),
    /// Every change before this time has been delivered. It comes about every 2 s.
    CaughtUp(SystemTime),
    /// Comes instead of `CaughtUp` while the store itself may lack alerts.
    Incomplete(Vec<Gap>),
}

/// A feed that starts when it is awaited.
#[must_use = "await it to start the feed"]
pub struct FeedOptions {
    client: AlertClient,
    request: pb::WatchRequest,
}

impl AlertClient {
    /// Once awaited, the feed has every later change, however late it is read. It resumes on any node.
    pub fn feed(&self) -> FeedOptions {
        FeedOptions { client: self.clone(), request: pb::WatchRequest::default() }
    }
}

impl FeedOptions {
    /// Continues after an earlier [`Feed::cursor`], or the feed cursor of an export.
    pub fn after(mut self, cursor: impl Into<Vec<u8>>) -> Self {
        self.request.cursor = cursor.into();
        self
    }

    /// Selects the alerts.
    pub fn filter(mut self, filter: pb::AlertFilter) -> Self {
        self.request.filter = Some(filter);
        self
    }
}

impl IntoFuture for FeedOptions {
    type Output = Result<Feed, Error>;
    type IntoFuture = BoxFuture<Self::Output>;

    fn into_future(self) -> Self::IntoFuture {
        Box::pin(async move {
            let ((client, gaps), cursor) = (self.client.with_gaps(), self.request.cursor.clone());
            let mut feed =
                Feed { messages: client.watch(self.request), gaps, cursor, queued: VecDeque::new(), end: None };
            feed.receive().await?;
            if feed.cursor.is_empty() {
                // The first message fixes the start. Its changes were made before this future returns.
                feed.cursor = feed.queued.drain(..).next_back().map(|(_, cursor)| cursor).unwrap_or_default();
            }
            Ok(feed)
        })
    }
}

/// A running feed.
pub struct Feed {
    messages: WatchStream,
    gaps: Gaps,
    cursor: Vec<u8>,
    /// Each with the cursor after it.
    queued: VecDeque<(Option<Event>, Vec<u8>)>,
    end: Option<Error>,
}

impl Feed {
    /// Waits for the next event. Dropping the future loses none.
    ///
    /// # Errors
    /// Any error ends the feed. After a retryable one, open another feed at [`cursor`](Self::cursor). After
    /// `TOKEN_INVALID`, `TOKEN_EPOCH` or `TOKEN_FROM_FUTURE`, start again with an export.
    pub async fn next(&mut self) -> Result<Event, Error> {
        loop {
            while let Some((event, cursor)) = self.queued.pop_front() {
                self.cursor = cursor;
                if let Some(event) = event {
                    return Ok(event);
                }
            }
            if let Some(error) = &self.end {
                return Err(error.clone());
            }
            self.end = self.receive().await.err();
        }
    }

    /// The position after the last event that was returned.
    pub fn cursor(&self) -> &[u8] {
        &self.cursor
    }

    async fn receive(&mut self) -> Result<(), Error> {
        let unknown = || Error::protocol("the feed has an unknown kind of message; upgrade this client");
        let (message, gaps) = (self.messages.next().await.ok_or_else(unknown)??, self.gaps.take());
        match message.item.ok_or_else(unknown)? {
            Item::Events(events) => {
                for pb::FeedEvent { cursor, alert_id, change } in events.events {
                    let event = match change.ok_or_else(unknown)? {
                        Change::Upsert(record) => Event::Changed(alert_id, record.into()),
                        Change::Removal(_) => Event::Removed(alert_id),
                    };
                    self.queued.push_back((Some(event), cursor));
                }
            }
            Item::Progress(progress) => {
                let caught_up = progress.as_of.and_then(|time| time.try_into().ok()).map(Event::CaughtUp);
                let event = if gaps.is_empty() { caught_up } else { Some(Event::Incomplete(gaps)) };
                self.queued.push_back((event, progress.cursor));
            }
            Item::Restart(restart) => return Err(Error::local(codes::TOKEN_INVALID, restart.how)),
        }
        Ok(())
    }
}
