//! Spreads a batch over several nodes. Each gets a stream, which fails over by itself.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_proto::v1 as pb;
use futures::{
    StreamExt,
    stream::{BoxStream, SelectAll},
};
use tokio::{sync::mpsc, time::timeout};
use tokio_stream::wrappers::UnboundedReceiverStream;

use super::{
    batch::{Batch, BatchAnswer},
    course::{Course, Place},
    duplex::{self, Answers, Duplex},
};
use crate::{
    error::Error,
    limits::{BATCH_MESSAGE_NUMBERS, BATCH_MESSAGE_QUERIES, BATCH_WINDOW_QUERIES},
    routing::Batched,
};

/// With fewer queries in flight, a batch keeps to its stream. Each stream takes one of its node's slots.
const SPREAD_FROM: usize = 2 * BATCH_MESSAGE_QUERIES;
const STREAMS_MAX: usize = 8;
/// If the caller reads no result for this long, the queries in flight wait for it, and not for their nodes.
const READER_PAUSE: Duration = Duration::from_millis(20);

/// One stream of the batch.
struct Part {
    place: Place,
    /// The window bounds it.
    queries: mpsc::UnboundedSender<pb::KeyedQuery>,
}

struct Spread {
    course: Course,
    batch: Batch,
    parts: Vec<Part>,
    /// The part that got the last queries.
    last: usize,
    results: SelectAll<Answers<BatchAnswer>>,
    /// By key. `None` once the query no longer counts as its node's load.
    in_flight: BTreeMap<String, Option<Batched>>,
}

pub(super) fn start(course: Course, batch: Batch, queries: BoxStream<'static, pb::KeyedQuery>) -> Answers<BatchAnswer> {
    let (out, receiver) = mpsc::channel(BATCH_MESSAGE_NUMBERS);
    let (parts, results, in_flight) = Default::default();
    let spread = Spread { course, batch, parts, last: 0, results, in_flight };
    Answers::new(receiver, tokio::spawn(spread.run(queries, out)), false)
}

impl Spread {
    /// After an error, the other streams still deliver their results, because those count against the quota.
    async fn run(mut self, queries: BoxStream<'static, pb::KeyedQuery>, out: mpsc::Sender<Result<BatchAnswer, Error>>) {
        let (mut messages, mut is_reading, mut failure) = (queries.ready_chunks(BATCH_MESSAGE_NUMBERS), true, None);
        loop {
            let has_room = self.in_flight.len() + BATCH_MESSAGE_NUMBERS <= BATCH_WINDOW_QUERIES;
            let error = tokio::select! {
                biased;
                Some(result) = self.results.next() => match result {
                    Ok(found) => {
                        self.in_flight.remove(&found.answer.key);
                        if out.capacity() == 0 && timeout(READER_PAUSE, out.reserve()).await.is_err() {
                            self.in_flight.values_mut().for_each(|load| *load = None);
                        }
                        if out.send(Ok(found)).await.is_err() {
                            return;
                        }
                        continue;
                    }
                    Err(error) => Some(error),
                },
                message = messages.next(), if is_reading && has_room => match message {
                    Some(message) => match self.send(message).await {
                        Ok(()) => continue,
                        Err(error) => Some(error),
                    },
                    None => None,
                },
                else => break,
            };
            (is_reading, failure) = (false, failure.or(error));
            self.parts.clear();
        }
        if let Some(error) = failure {
            // The caller may have left.
            let _ = out.send(Err(error)).await;
        }
    }

    async fn send(&mut self, message: Vec<pb::KeyedQuery>) -> Result<(), Error> {
        if self.parts.is_empty() {
            self.course.find_cluster(false).await?;
        }
        let mut room = 0;
        for query in message {
            // Each node gets as much as one message holds.
            if room < Batch::weight(&query) {
                room = Batch::MESSAGE_ITEMS;
                if self.parts.is_empty() || self.in_flight.len() >= SPREAD_FROM {
                    self.choose_part();
                }
            }
            room -= Batch::weight(&query);
            let part = &self.parts[self.last];
            let load = part.place.lock().add_to_batch();
            if self.in_flight.insert(query.key.clone(), Some(load)).is_some() {
                return Err(duplex::double_key(query.key));
            }
            // A stream that has failed reports that among its results.
            let _ = part.queries.send(query);
        }
        Ok(())
    }

    fn choose_part(&mut self) {
        let node = self.course.choose(false);
        match self.parts.iter().position(|part| Arc::ptr_eq(&part.place.lock(), &node)) {
            Some(found) => self.last = found,
            None if self.parts.len() == STREAMS_MAX => self.last = (self.last + 1) % STREAMS_MAX,
            None => {
                let ((queries, source), place) = (mpsc::unbounded_channel(), Place::new(node.into()));
                let mut course = self.course.clone();
                course.place = Some(place.clone());
                self.results.push(duplex::start(course, self.batch.clone(), UnboundedReceiverStream::new(source)));
                self.last = self.parts.len();
                self.parts.push(Part { place, queries });
            }
        }
    }
}
