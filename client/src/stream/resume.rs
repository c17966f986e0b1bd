//! Server streams that resume from their last position on any node.

use std::{future::Future, sync::Arc, time::Duration};

use alert_proto::{Gap, v1 as pb};
use futures::{Stream, stream::try_unfold};
use tokio::time::{Instant, timeout};
use tonic::{Request, Response, Status, Streaming};
use tracing::debug;

use super::course::Course;
use crate::{
    AlertClient,
    error::Error,
    routing::{
        Node,
        progress::{CountingChannel, Progress},
    },
    session::Demand,
};

/// One kind of one-way stream.
pub(crate) trait Resume: Clone + Send + Sync + 'static {
    type Message: Send + 'static;

    /// A label of metrics.
    const NAME: &'static str;
    /// The longest silence of a stream that is well and has nothing to tell, whatever deadline the caller set; `None` where
    /// every silence is a delay.
    const SILENCE_MAX: Option<Duration>;
    /// The stream never ends by itself: an end is a lost connection.
    const IS_ENDLESS: bool;

    /// The request's context and read options were filled in before the stream began.
    fn open(
        channel: CountingChannel,
        request: Request<Self>,
    ) -> impl Future<Output = Result<Response<Streaming<Self::Message>>, Status>> + Send;
    /// Moves the request to behind `message`.
    fn advance(&mut self, message: &Self::Message);
    fn answer_context(message: &Self::Message) -> Option<&pb::AnswerContext>;
    /// True when the answers of any node will do, however old.
    fn takes_old(&self) -> bool;
    /// Nothing comes after this message.
    fn is_last(_: &Self::Message) -> bool {
        false
    }
}

struct State<R: Resume> {
    course: Course,
    request: R,
    connection: Option<(Arc<Node>, Streaming<R::Message>)>,
    /// Those of the open connection.
    gaps: Vec<Gap>,
    received: Progress,
    is_over: bool,
}

/// The messages of the stream; ends after the last, or after one error. `demand` is what was filled in for the session.
pub(crate) fn start<R: Resume>(
    client: AlertClient,
    request: R,
    demand: Demand,
) -> impl Stream<Item = Result<R::Message, Error>> + Send + 'static {
    let state = State {
        course: Course::new(client, demand),
        request,
        connection: None,
        gaps: Vec::new(),
        received: Progress::default(),
        is_over: false,
    };
    try_unfold(state, |mut state| async move {
        if state.is_over {
            return Ok(None);
        }
        Ok(state.next().await?.map(|message| (message, state)))
    })
}

impl<R: Resume> State<R> {
    async fn next(&mut self) -> Result<Option<R::Message>, Error> {
        let stall = self.course.stall();
        let mut silence_max = stall;
        let waiting_since = Instant::now();
        loop {
            let stepped = self.step().await;
            let checked = stepped
                .and_then(|message| self.course.check(message.as_ref().and_then(R::answer_context)).map(|()| message));
            let mut error = match checked {
                // The request stays where it is: another node answers it from there.
                Ok(Some(message)) if self.is_doubtful(&message) && self.has_another() => Error::doubtful(),
                Ok(Some(message)) => {
                    if !self.is_doubtful(&message) {
                        self.course.begin_anew();
                    }
                    self.request.advance(&message);
                    self.course.client.note_gaps(&self.gaps, R::answer_context(&message));
                    self.is_over = R::is_last(&message);
                    if let Some(answer) = R::answer_context(&message) {
                        self.course.note(answer);
                    }
                    return Ok(Some(message));
                }
                Ok(None) if !R::IS_ENDLESS => return Ok(None),
                Ok(None) => {
                    let mut error = Error::protocol("the node ended the stream unexpectedly");
                    error.retryable = true;
                    error
                }
                Err(error) => error,
            };
            error.maybe_applied = false;
            debug!(code = error.code, message = error.message, "stream connection lost");
            self.course.client.routing().refresh_soon();
            if let Some((node, _)) = self.connection.take() {
                if let Some(silence) = R::SILENCE_MAX {
                    // A node may be silent for longer than a short deadline: there is time to ask each of them.
                    silence_max = stall.max(silence * self.course.client.routing().node_count() as u32);
                }
                self.course.lost(node, &mut error, R::NAME, true);
            }
            let goes_on = error.retryable || self.course.may_go_on_elsewhere(&error);
            let stalled = (waiting_since.elapsed() >= silence_max).then_some(silence_max);
            self.course.pause(error, goes_on, stalled).await?;
        }
    }

    /// True for a message that another node may better.
    fn is_doubtful(&self, message: &R::Message) -> bool {
        let answer = R::answer_context(message).filter(|_| !self.request.takes_old());
        answer.is_some_and(|answer| self.course.client.routing().is_doubtful(answer))
    }

    fn has_another(&self) -> bool {
        self.connection.as_ref().is_some_and(|(node, _)| self.course.has_another(node))
    }

    /// Waits for one message, over a new connection when there is none.
    async fn step(&mut self) -> Result<Option<R::Message>, Error> {
        let patience = self.course.patience();
        let (node, messages) = match &mut self.connection {
            Some(connection) => connection,
            None => {
                self.course.find_cluster(false).await?;
                let node = self.course.choose(false);
                let request = self.course.headers.request(self.request.clone());
                let (channel, patience) =
                    (CountingChannel(node.bulk_connection().channel(), self.received.clone()), node.timeout(patience));
                let opened = match timeout(patience, R::open(channel, request)).await {
                    Ok(opened) => opened.map_err(|status| Error::from_status(&status)),
                    Err(_) => Err(Error::attempt_timeout(patience)),
                };
                match opened {
                    Ok(response) => {
                        self.gaps = Gap::from_metadata(response.metadata());
                        self.connection.insert((node, response.into_inner()))
                    }
                    Err(mut error) => {
                        self.course.lost(node, &mut error, R::NAME, true);
                        return Err(error);
                    }
                }
            }
        };
        let silence = R::SILENCE_MAX.unwrap_or(node.timeout(patience));
        tokio::select! {
            biased;
            received = messages.message() => received.map_err(|status| Error::from_status(&status)),
            () = node.lost() => Err(Error::node_lost()),
            () = self.received.stalled(silence) => Err(Error::attempt_timeout(silence)),
        }
    }
}
