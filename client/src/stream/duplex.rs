//! Bidirectional streams of keyed items. Each item gets one response, even across lost connections.

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    fmt,
    future::Future,
    panic::resume_unwind,
    pin::Pin,
    sync::Arc,
    task::{Context, Poll, ready},
    time::Duration,
};

use alert_proto::v1 as pb;
use futures::{
    Stream, StreamExt,
    stream::{BoxStream, Peekable},
};
use tokio::{
    sync::mpsc,
    task::{JoinError, JoinHandle},
    time::{Instant, sleep_until},
};
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming, transport::Channel};
use tracing::debug;

use super::course::Course;
use crate::{codes, error::Error, limits, routing::Node};

/// Messages on their way into a connection; what waits behind them is in the window.
const MESSAGES_QUEUED: usize = 2;

/// How long items wait for others to share a message with, while the node has something to do. One at a time, each would
/// cost a message of its own.
const GATHER: Duration = Duration::from_millis(2);

/// One kind of two-way stream.
pub(crate) trait Duplex: Send + Sync + 'static {
    type Item: Clone + Send + Sync + 'static;
    type Key: Ord + Clone + fmt::Display + Send + Sync + 'static;
    type Outcome: Send + 'static;
    type Request: Send + 'static;
    type Response: Send + 'static;

    /// A label of metrics.
    const NAME: &'static str;
    /// Whether it goes to the leader.
    const TO_LEADER: bool;
    /// Items sent and unanswered, at most.
    const WINDOW: usize;
    /// Items of one message, at most.
    const MESSAGE_ITEMS: usize;
    /// Bytes of the items of one message, at most.
    const MESSAGE_BYTES: usize;

    fn key(item: &Self::Item) -> Self::Key;
    /// Items of one order key take effect in their order: each waits for the answer to the one before.
    fn order_key(_: &Self::Item) -> Option<(String, String)> {
        None
    }
    fn bytes(item: &Self::Item) -> usize;
    /// How many of [`Self::MESSAGE_ITEMS`] it counts as.
    fn weight(_: &Self::Item) -> usize {
        1
    }
    /// The answer to an item that is too large, which is never sent: a message that is too large ends the stream.
    fn refusal(item: &Self::Item) -> Option<Self::Outcome>;
    /// The first message of a connection carries the context. Each item comes with its position in the source.
    fn message(&self, is_first: bool, items: Vec<(u64, Self::Item)>) -> Self::Request;
    fn answers(response: Self::Response) -> Answered<Self::Key, Self::Outcome>;
    /// True when the answers of any node will do, however old.
    fn takes_old(&self) -> bool;
    fn open(
        channel: Channel,
        requests: Request<ReceiverStream<Self::Request>>,
    ) -> impl Future<Output = Result<Response<Streaming<Self::Response>>, Status>> + Send;
}

/// What one message of answers holds.
pub(crate) struct Answered<K, T> {
    pub context: Option<Arc<pb::AnswerContext>>,
    pub outcomes: Vec<(K, T)>,
}

/// The responses of a bidirectional stream, in any order. The stream ends after the last response or after one error.
/// It panics if its source panicked. Dropping it cancels the call, but items already sent may still be applied.
pub struct Answers<T> {
    receiver: mpsc::Receiver<Result<T, Error>>,
    /// `None` once it has ended.
    task: Option<JoinHandle<()>>,
    writes: bool,
}

impl<T> Stream for Answers<T> {
    type Item = Result<T, Error>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        if let Some(answer) = ready!(self.receiver.poll_recv(context)) {
            return Poll::Ready(Some(answer));
        }
        // The source was read to its end, or it panicked: then these are not all the answers there would be.
        if let Some(task) = &mut self.task {
            let ended = ready!(Pin::new(task).poll(context));
            self.task = None;
            match ended.map_err(JoinError::try_into_panic) {
                Ok(()) => {}
                Err(Ok(panic)) => resume_unwind(panic),
                Err(Err(_)) => {
                    let mut error = Error::runtime_gone();
                    error.maybe_applied = self.writes;
                    return Poll::Ready(Some(Err(error)));
                }
            }
        }
        Poll::Ready(None)
    }
}

impl<T> Answers<T> {
    pub(super) fn new(receiver: mpsc::Receiver<Result<T, Error>>, task: JoinHandle<()>, writes: bool) -> Self {
        Self { receiver, task: Some(task), writes }
    }

    /// Returns the next response, or `None` after the last.
    pub async fn next(&mut self) -> Option<Result<T, Error>> {
        StreamExt::next(self).await
    }
}

impl<T> Drop for Answers<T> {
    fn drop(&mut self) {
        if let Some(task) = &self.task {
            task.abort();
        }
    }
}

pub(super) fn double_key(key: impl fmt::Display) -> Error {
    Error::local(codes::REQUEST, format!("two items in flight have the key {key}; keys must be unique"))
}

/// Starts a stream of `kind` over the items of `source`, which is read only as fast as answers come.
pub(super) fn start<D: Duplex>(
    course: Course,
    kind: D,
    source: impl Stream<Item = D::Item> + Send + 'static,
) -> Answers<D::Outcome> {
    let (sender, receiver) = mpsc::channel(D::MESSAGE_ITEMS);
    let refusals = sender.clone();
    // Refused within the source: while the listener is slow, nothing else waits.
    let source = source.filter_map(move |item| {
        let refusal = D::refusal(&item).map(|outcome| (refusals.clone(), outcome));
        async move {
            let Some((refusals, outcome)) = refusal else { return Some(item) };
            // Whoever does not listen any more needs no answer.
            let _ = refusals.send(Ok(outcome)).await;
            None
        }
    });
    let driver = Driver {
        course,
        kind,
        window: Window::default(),
        source: Some(source.boxed().peekable()),
        out: sender,
        has_begun: false,
        in_turn: None,
        message_bytes: D::MESSAGE_BYTES,
    };
    Answers::new(receiver, tokio::spawn(driver.run()), D::TO_LEADER)
}

type Source<T> = Peekable<BoxStream<'static, T>>;

/// What is sent, or about to be, and unanswered.
struct Window<D: Duplex> {
    /// Boxed, because a B-tree moves its values, and an alert takes kilobytes.
    items: BTreeMap<u64, Box<D::Item>>,
    places: BTreeMap<D::Key, u64>,
    order_keys: BTreeSet<(String, String)>,
    last: u64,
}

impl<D: Duplex> Default for Window<D> {
    fn default() -> Self {
        Self { items: BTreeMap::new(), places: BTreeMap::new(), order_keys: BTreeSet::new(), last: 0 }
    }
}

impl<D: Duplex> Window<D> {
    /// Its place; `None` when an unanswered item has the same key.
    fn add(&mut self, item: D::Item) -> Option<u64> {
        let key = D::key(&item);
        if self.places.contains_key(&key) {
            return None;
        }
        self.last += 1;
        self.places.insert(key, self.last);
        self.order_keys.extend(D::order_key(&item));
        self.items.insert(self.last, Box::new(item));
        Some(self.last)
    }

    /// True when `item` has to wait for the answer to an earlier one.
    fn holds_up(&self, item: &D::Item) -> bool {
        D::order_key(item).is_some_and(|key| self.order_keys.contains(&key))
    }

    /// True when the item was waiting for its answer.
    fn answered(&mut self, key: &D::Key) -> bool {
        let Some(item) = self.places.remove(key).and_then(|place| self.items.remove(&place)) else { return false };
        if let Some(key) = D::order_key(&item) {
            self.order_keys.remove(&key);
        }
        true
    }
}

struct Driver<D: Duplex> {
    course: Course,
    kind: D,
    window: Window<D>,
    /// `None` when all of it has been read.
    source: Option<Source<D::Item>>,
    out: mpsc::Sender<Result<D::Outcome, Error>>,
    /// A node may have worked on what has no answer.
    has_begun: bool,
    /// It shrinks after a timeout, because the link may be too thin for a whole message.
    message_bytes: usize,
    /// Set once a quota ran out: a message has at most so many items and leaves when the one before it is answered. What
    /// else is under way when a quota runs out was counted, and its answers are lost with the connection.
    in_turn: Option<usize>,
}

/// Why a connection ended before every item had its answer.
enum End {
    /// Nobody waits for answers any more, or the last word has been said.
    Stop,
    Lost(Error),
}

impl<D: Duplex> Driver<D> {
    async fn run(mut self) {
        let mut moved_at = Instant::now();
        let mut attempts = 0;
        loop {
            // No connection before there is something to send.
            if self.window.items.is_empty() {
                match self.take().await {
                    Taken::Item(_) => moved_at = Instant::now(),
                    Taken::End => return,
                    Taken::Double(error) => return self.say(error).await,
                }
            }
            let stall = self.course.stall();
            if let Err(error) = self.course.find_cluster(D::TO_LEADER).await {
                return self.say(error).await;
            }
            if D::TO_LEADER {
                self.course.client.routing().first_look(limits::TOPOLOGY_FIRST_WAIT).await;
            }
            let node = self.course.choose(D::TO_LEADER);
            attempts += 1;
            let before = moved_at;
            let mut error = match self.connection(&node, &mut moved_at).await {
                Ok(()) => continue,
                Err(End::Stop) => return,
                Err(End::Lost(error)) => error,
            };
            self.has_begun |= error.maybe_applied;
            let has_moved = moved_at > before;
            // Quotas count the items of a search; of an import they count the stream alone.
            if error.code == codes::QUOTA_EXCEEDED && !D::TO_LEADER {
                self.in_turn = Some(match self.in_turn {
                    None => D::MESSAGE_ITEMS,
                    Some(items) if has_moved => items,
                    // What may be asked at once may be less than a message.
                    Some(items) => (items / 2).max(1),
                });
            }
            error.attempts = attempts;
            debug!(node = node.address(), code = error.code, message = error.message, "stream connection lost");
            if let Some(hint) = &error.leader {
                self.course.client.routing().follow(hint);
            }
            self.course.lost(node, &mut error, D::NAME, !D::TO_LEADER);
            self.course.client.routing().refresh_soon();
            // Nothing is sent to a leader without trust; any other node sends an import on to it.
            let may_leave = !D::TO_LEADER || error.code == codes::CERTIFICATE;
            let goes_on = error.retryable || may_leave && self.course.may_go_on_elsewhere(&error);
            // With nothing to answer there is nothing that stands still.
            let is_stalled = !self.window.items.is_empty() && moved_at.elapsed() >= stall;
            if let Err(error) = self.course.pause(error, goes_on, is_stalled.then_some(stall)).await {
                return self.say(error).await;
            }
        }
    }

    /// Reads one item from the source into the window.
    async fn take(&mut self) -> Taken {
        let Some(source) = &mut self.source else { return Taken::End };
        let item = source.next().await;
        self.keep(item)
    }

    fn keep(&mut self, item: Option<D::Item>) -> Taken {
        let Some(item) = item else {
            self.source = None;
            return Taken::End;
        };
        let key = D::key(&item);
        match self.window.add(item) {
            Some(place) => Taken::Item(place),
            None => Taken::Double(double_key(key)),
        }
    }

    /// The last word.
    async fn say(&mut self, mut error: Error) {
        error.maybe_applied = D::TO_LEADER && self.has_begun && !self.window.items.is_empty();
        // Whoever does not listen any more needs no answer.
        let _ = self.out.send(Err(error)).await;
    }

    /// Tells the listener the answers of one message; true when it waited for any of them.
    async fn tell(&mut self, node: &Arc<Node>, response: D::Response) -> Result<bool, End> {
        let Answered { context, outcomes } = D::answers(response);
        self.course.check(context.as_deref()).map_err(End::Lost)?;
        // Another node may better it.
        let is_doubtful = !self.kind.takes_old()
            && context.as_ref().is_some_and(|answer| self.course.client.routing().is_doubtful(answer));
        if is_doubtful && self.course.has_another(node) {
            return Err(End::Lost(Error::doubtful()));
        }
        if let Some(context) = &context {
            self.course.note(context);
            if D::TO_LEADER {
                self.course.client.session().note_write(context);
            }
        }
        let mut has_moved = false;
        for (key, outcome) in outcomes {
            if self.window.answered(&key) {
                has_moved = true;
                self.out.send(Ok(outcome)).await.map_err(|_| End::Stop)?;
            }
        }
        if has_moved && !is_doubtful {
            self.course.begin_anew();
        }
        Ok(has_moved)
    }

    /// Sends what is unanswered and what the source has over one connection until all of it has its answer.
    async fn connection(&mut self, node: &Arc<Node>, moved_at: &mut Instant) -> Result<(), End> {
        let (sender, receiver) = mpsc::channel(MESSAGES_QUEUED);
        let mut sender = Some(sender);
        let connection = if D::TO_LEADER { node.bulk_connection() } else { node.connection() };
        let mut opening =
            Box::pin(D::open(connection.channel(), self.course.headers.request(ReceiverStream::new(receiver))));
        let mut answers: Option<Streaming<D::Response>> = None;
        let mut to_send: VecDeque<u64> = self.window.items.keys().copied().collect();
        let mut is_first = true;
        let mut silent_since = Instant::now();
        let mut gather_until = silent_since;
        loop {
            if self.source.is_none() && to_send.is_empty() {
                // Half-closed: the node answers what it has and ends the stream.
                sender = None;
                if self.window.items.is_empty() {
                    return Ok(());
                }
            }
            let has_room = self.window.items.len() < D::WINDOW && to_send.len() < D::MESSAGE_ITEMS;
            let may_gather = has_room && self.source.is_some() && self.window.items.len() > to_send.len();
            let gathers = may_gather && Instant::now() < gather_until;
            let has_turn = self.in_turn.is_none() || self.window.items.len() <= to_send.len();
            let patience = node.timeout(self.course.patience());
            tokio::select! {
                biased;
                opened = &mut opening, if answers.is_none() => match opened {
                    Ok(response) => {
                        // A refusal of the whole stream comes in place of this.
                        self.has_begun = true;
                        answers = Some(response.into_inner());
                    }
                    Err(status) => return Err(End::Lost(Error::from_status(&status))),
                },
                response = next(&mut answers), if answers.is_some() => match response {
                    Ok(Some(response)) => {
                        node.heard();
                        let has_moved = self.tell(node, response).await?;
                        // The listener may have been slow: its time is not the node's.
                        silent_since = Instant::now();
                        if has_moved {
                            *moved_at = silent_since;
                        }
                    }
                    Ok(None) if self.window.items.is_empty() && self.source.is_none() => return Ok(()),
                    Ok(None) => {
                        let missing = self.window.items.len();
                        let mut error = Error::protocol(format!("the node ended the stream with {missing} items unanswered"));
                        error.retryable = true;
                        return Err(End::Lost(error));
                    }
                    Err(status) => return Err(End::Lost(Error::from_status(&status))),
                },
                item = read(&mut self.source, &self.window), if has_room && self.source.is_some() => match self.keep(item) {
                    Taken::Item(place) => {
                        if self.window.items.len() == 1 {
                            silent_since = Instant::now();
                            *moved_at = silent_since;
                        }
                        if to_send.is_empty() {
                            gather_until = Instant::now() + GATHER;
                        }
                        to_send.push_back(place);
                    }
                    Taken::End => {}
                    Taken::Double(error) => {
                        self.say(error).await;
                        return Err(End::Stop);
                    }
                },
                permit = reserve(&sender), if !to_send.is_empty() && !gathers && has_turn => {
                    let Ok(permit) = permit else {
                        // The connection is gone; its error comes from the other side.
                        to_send.clear();
                        continue;
                    };
                    // The first message shares its timeout with opening the connection.
                    let items = self.next_message(&mut to_send, self.message_bytes / if is_first { 4 } else { 1 });
                    permit.send(self.kind.message(is_first, items));
                    is_first = false;
                }
                () = sleep_until(gather_until), if gathers && !to_send.is_empty() => {}
                () = sleep_until(silent_since + patience), if !self.window.items.is_empty() => {
                    self.message_bytes = (self.message_bytes / 4).max(limits::SHRUNK_MESSAGE_BYTES_MIN);
                    return Err(End::Lost(Error::attempt_timeout(patience)));
                }
                () = node.lost() => return Err(End::Lost(Error::node_lost())),
                () = self.out.closed() => return Err(End::Stop),
            }
        }
    }

    /// Takes as many items off `to_send` as one message holds, at least one.
    fn next_message(&self, to_send: &mut VecDeque<u64>, bytes_max: usize) -> Vec<(u64, D::Item)> {
        let mut items = Vec::new();
        let (mut bytes, mut weight) = (0, 0);
        while items.len() < self.in_turn.unwrap_or(D::MESSAGE_ITEMS)
            && let Some(place) = to_send.front()
        {
            if let Some(item) = self.window.items.get(place) {
                (bytes, weight) = (bytes + D::bytes(item), weight + D::weight(item));
                if (bytes > bytes_max || weight > D::MESSAGE_ITEMS) && !items.is_empty() {
                    // The first of the next message.
                    break;
                }
                items.push((*place, D::Item::clone(item)));
            }
            to_send.pop_front();
        }
        items
    }
}

enum Taken {
    Item(u64),
    End,
    Double(Error),
}

async fn next<T>(answers: &mut Option<Streaming<T>>) -> Result<Option<T>, Status> {
    match answers {
        Some(answers) => answers.message().await,
        None => std::future::pending().await,
    }
}

/// The next item, once nothing in the window holds it up.
async fn read<D: Duplex>(source: &mut Option<Source<D::Item>>, window: &Window<D>) -> Option<D::Item> {
    let source = source.as_mut()?;
    if Pin::new(&mut *source).peek().await.is_some_and(|item| window.holds_up(item)) {
        // An answer changes the window, and then this is asked again.
        std::future::pending::<()>().await;
    }
    source.next().await
}

async fn reserve<T>(sender: &Option<mpsc::Sender<T>>) -> Result<mpsc::Permit<'_, T>, mpsc::error::SendError<()>> {
    match sender {
        Some(sender) => sender.reserve().await,
        None => std::future::pending().await,
    }
}
