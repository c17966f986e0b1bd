//! Sends log entries to one peer over one stream per connection. Replies arrive in request order.
//!
//! openraft opens and drops replication *sessions* at any time. Each session submits its requests here and awaits its
//! own replies, so a dropped session leaves nothing behind that could take the next session's requests.

use std::{
    collections::VecDeque,
    sync::{Arc, Mutex},
    time::Duration,
};

use alert_core::pb::{RaftFrame, raft_service_client::RaftServiceClient};
use bytes::Bytes;
use thiserror::Error;
use tokio::sync::{mpsc, oneshot, watch};
use tokio_stream::wrappers::UnboundedReceiverStream;

use super::{channel::Channel, link::Progress};

/// Why a request got no reply.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum LinkError {
    /// The stream or its connection ended.
    #[error("the append stream ended: {0}")]
    Ended(String),
    /// Nothing came back for so long.
    #[error("no progress on the append stream for {0:?}")]
    NoProgress(Duration),
}

struct State {
    /// Replies that are owed, oldest first.
    owed: VecDeque<oneshot::Sender<Bytes>>,
    ended: Option<String>,
}

/// A handle on the append stream of one connection.
#[derive(Clone)]
pub struct AppendLink {
    frames: mpsc::UnboundedSender<RaftFrame>,
    state: Arc<Mutex<State>>,
    /// Also counts each reply, and the first request of an idle stream.
    progress: Progress,
    no_progress: Duration,
    /// Told when the stream must be given up.
    give_up: Arc<watch::Sender<bool>>,
    /// Closed when the stream is gone.
    alive: watch::Receiver<()>,
}

/// A reply that is owed.
pub struct Reply {
    receiver: oneshot::Receiver<Bytes>,
    link: AppendLink,
}

impl AppendLink {
    /// Opens the stream on a connection that has said hello.
    ///
    /// # Errors
    /// The peer refused it.
    pub async fn open(
        mut client: RaftServiceClient<Channel>,
        progress: Progress,
        no_progress: Duration,
    ) -> Result<Self, tonic::Status> {
        let (frames, requests) = mpsc::unbounded_channel();
        let mut replies = client.append(UnboundedReceiverStream::new(requests)).await?.into_inner();
        let state = Arc::new(Mutex::new(State { owed: VecDeque::new(), ended: None }));
        let (life, alive) = watch::channel(());
        let give_up = Arc::new(watch::channel(false).0);
        let link = Self { frames, state: state.clone(), progress: progress.clone(), no_progress, give_up, alive };
        let mut given_up = link.give_up.subscribe();
        tokio::spawn(async move {
            let why = loop {
                let reply = tokio::select! {
                    biased;
                    _ = given_up.wait_for(|given_up| *given_up) => break "abandoned by this node".to_owned(),
                    reply = replies.message() => reply,
                };
                match reply {
                    Ok(Some(frame)) => {
                        let mut state = state.lock().expect("held for these lines only");
                        progress.note();
                        let Some(owed) = state.owed.pop_front() else {
                            break "received an unexpected reply".to_owned();
                        };
                        // A session that has ended no longer waits.
                        let _ = owed.send(frame.payload);
                    }
                    Ok(None) => break "closed by the peer".to_owned(),
                    Err(status) => break status.message().to_owned(),
                }
            };
            let mut state = state.lock().expect("held for these lines only");
            state.ended = Some(why);
            // Their receivers see the end.
            state.owed.clear();
            drop(life);
        });
        Ok(link)
    }

    /// Puts a request on the stream. Requests leave in the order of these calls.
    pub fn submit(&self, payload: Bytes) -> Reply {
        let (sender, receiver) = oneshot::channel();
        let mut state = self.state.lock().expect("held for these lines only");
        if state.ended.is_none() {
            if state.owed.is_empty() {
                self.progress.note();
            }
            // Under the lock: the order of the queue is the order of the wire.
            if self.frames.send(RaftFrame { payload }).is_ok() {
                state.owed.push_back(sender);
            }
        }
        Reply { receiver, link: self.clone() }
    }

    /// Ends the stream: who waits for a reply gets none.
    pub fn give_up(&self) {
        self.give_up.send_replace(true);
    }

    /// Comes back when the stream is gone.
    pub async fn ended(&self) {
        let mut alive = self.alive.clone();
        while alive.changed().await.is_ok() {}
    }

    fn end(&self) -> String {
        let state = self.state.lock().expect("held for this line only");
        state.ended.clone().unwrap_or_else(|| "closed".to_owned())
    }
}

impl Reply {
    /// The reply, once the stream comes to it. Gives the stream up when it has made no progress for too long.
    ///
    /// # Errors
    /// See [`LinkError`].
    pub async fn wait(self) -> Result<Bytes, LinkError> {
        let Self { receiver, link } = self;
        let Some(reply) = link.progress.unless_stalled(link.no_progress, receiver).await else {
            link.give_up();
            return Err(LinkError::NoProgress(link.no_progress));
        };
        reply.map_err(|_| LinkError::Ended(link.end()))
    }
}
