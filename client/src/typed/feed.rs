//! The change feed as flat events.

use std::{
    collections::VecDeque,
    future::poll_fn,
    pin::Pin,
    task::{Context, Poll, ready},
    time::SystemTime,
};

use futures::{Stream, StreamExt};

use crate::{
    AlertClient, BoxFuture, Error, ExportStream, Gap, Gaps, WatchStream, codes,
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
    start: Start,
    filter: Option<pb::AlertFilter>,
}

enum Start {
    Now,
    After(Vec<u8>),
    WithStored,
}

enum Source {
    Export(ExportStream),
    Watch(WatchStream),
}

/// # Typed API: the feed
impl AlertClient {
    /// Once awaited, the feed has every later change, however late it is read. It resumes on any node.
    pub fn feed(&self) -> FeedOptions {
        FeedOptions { client: self.clone(), start: Start::Now, filter: None }
    }
}

impl FeedOptions {
    /// Continues after an earlier [`Feed::cursor`], or the feed cursor of an export. An empty cursor is an error.
    pub fn after(mut self, cursor: impl Into<Vec<u8>>) -> Self {
        self.start = Start::After(cursor.into());
        self
    }

    /// Delivers each stored alert as [`Event::Changed`], and then the changes. Until the last stored one, the cursor is
    /// empty.
    pub fn with_stored(mut self) -> Self {
        self.start = Start::WithStored;
        self
    }

    /// Selects the alerts.
    pub fn filter(mut self, filter: pb::AlertFilter) -> Self {
        self.filter = Some(filter);
        self
    }
}

impl IntoFuture for FeedOptions {
    type Output = Result<Feed, Error>;
    type IntoFuture = BoxFuture<Self::Output>;

    fn into_future(self) -> Self::IntoFuture {
        Box::pin(async move {
            let ((client, gaps), filter) = (self.client.with_gaps(), self.filter);
            let cursor = if let Start::After(cursor) = &self.start { cursor.clone() } else { Vec::new() };
            let source = match &self.start {
                Start::After(_) if cursor.is_empty() => {
                    let message = "the feed's cursor is empty; to get the stored alerts first, use `with_stored`";
                    return Err(Error::local(codes::REQUEST, message));
                }
                Start::After(_) | Start::Now => watch(&client, cursor.clone(), filter.clone()),
                Start::WithStored => {
                    Source::Export(client.export(pb::ExportRequest { filter: filter.clone(), ..Default::default() }))
                }
            };
            let mut feed = Feed { client, filter, source, gaps, cursor, queued: VecDeque::new(), end: None };
            poll_fn(|context| feed.poll_receive(context)).await?;
            if matches!(self.start, Start::Now) {
                // The first message fixes the start. Its changes were made before this future returns.
                feed.cursor = feed.queued.drain(..).next_back().map(|(_, cursor)| cursor).unwrap_or_default();
            }
            Ok(feed)
        })
    }
}

fn watch(client: &AlertClient, cursor: Vec<u8>, filter: Option<pb::AlertFilter>) -> Source {
    Source::Watch(client.watch(pb::WatchRequest { context: None, cursor, filter }))
}

/// A running feed. As a [`Stream`], it ends after its first error.
pub struct Feed {
    client: AlertClient,
    filter: Option<pb::AlertFilter>,
    source: Source,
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
    /// `TOKEN_INVALID`, `TOKEN_EPOCH` or `TOKEN_FROM_FUTURE`, start again
    /// [`with_stored`](FeedOptions::with_stored) and an empty copy.
    pub async fn next(&mut self) -> Result<Event, Error> {
        let event = StreamExt::next(self).await;
        event.unwrap_or_else(|| Err(self.end.clone().expect("the stream ends only after an error")))
    }

    /// The position after the last event that was returned.
    pub fn cursor(&self) -> &[u8] {
        &self.cursor
    }

    fn queue_stored(&mut self, page: pb::ExportResponse) {
        for record in page.records {
            let id = record.info.as_ref().map(|it| it.id.clone()).unwrap_or_default();
            self.queued.push_back((Some(Event::Changed(id, record.into())), Vec::new()));
        }
        if page.resume_token.is_empty() {
            self.queued.push_back((None, page.feed_cursor.clone()));
            self.source = watch(&self.client, page.feed_cursor, self.filter.clone());
        }
    }

    fn poll_receive(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Error>> {
        let unknown = || Error::protocol("the feed has an unknown kind of message; upgrade this client");
        let message = match &mut self.source {
            Source::Watch(messages) => ready!(messages.poll_next_unpin(context)).ok_or_else(unknown)??,
            Source::Export(pages) => {
                let page = ready!(pages.poll_next_unpin(context)).ok_or_else(unknown)??;
                self.queue_stored(page);
                return Poll::Ready(Ok(()));
            }
        };
        let gaps = self.gaps.take();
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
            Item::Restart(restart) => return Poll::Ready(Err(Error::local(codes::TOKEN_INVALID, restart.how))),
        }
        Poll::Ready(Ok(()))
    }
}

impl Stream for Feed {
    type Item = Result<Event, Error>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        loop {
            while let Some((event, cursor)) = self.queued.pop_front() {
                self.cursor = cursor;
                if let Some(event) = event {
                    return Poll::Ready(Some(Ok(event)));
                }
            }
            if self.end.is_some() {
                return Poll::Ready(None);
            }
            if let Err(error) = ready!(self.poll_receive(context)) {
                self.end = Some(error.clone());
                return Poll::Ready(Some(Err(error)));
            }
        }
    }
}
