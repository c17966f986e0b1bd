//! Sends concurrent calls over one long-lived stream per connection. See `multiplex.proto` for the protocol.
//!
//! A call never waits for the stream to open: it goes as a unary call, and the node's response starts the stream. So
//! connection and certificate errors come from the unary path alone.

mod queue;

use std::sync::Arc;

use alert_proto::{
    TraceContext,
    v1::{
        multiplex_service_client::MultiplexServiceClient,
        {self as pb},
    },
};
use metrics::counter;
use parking_lot::Mutex;
use tokio::{
    task::AbortHandle,
    time::{Instant, timeout},
};
use tonic::{Status, Streaming, transport::Channel};
use tracing::debug;

use self::queue::{CallQueue, End};
pub(crate) use self::queue::{Outcome, PendingCall};
use crate::{call::AnyCall, codes, error::Error, limits, metric};

/// One connection to a node, with its stream. Dropping it closes the stream.
pub(crate) struct Connection {
    channel: Channel,
    multiplexes: bool,
    stream: Mutex<Option<Stream>>,
}

struct Stream {
    queue: Arc<CallQueue>,
    reader: AbortHandle,
}

impl Drop for Stream {
    fn drop(&mut self) {
        self.reader.abort();
    }
}

impl Connection {
    pub fn new(channel: Channel, multiplexes: bool) -> Self {
        Self { channel, multiplexes, stream: Mutex::default() }
    }

    pub fn channel(&self) -> Channel {
        self.channel.clone()
    }

    /// Queues a call on the stream. Returns `None` if the stream is not open or does not carry this call.
    pub fn submit(&self, request: &dyn AnyCall, until: Instant, trace: Option<TraceContext>) -> Option<PendingCall> {
        let queue = self.stream.lock().as_ref()?.queue.clone();
        queue.submit(request, until, trace)
    }

    /// Starts the stream in the background, unless it is running or was refused.
    pub fn start_stream(&self) {
        if !self.multiplexes {
            return;
        }
        let mut stream = self.stream.lock();
        let may_start = stream.as_ref().is_none_or(|old| match old.queue.end() {
            None => false,
            Some(End::Closed) => true,
            Some(End::Refused(at)) => at.elapsed() >= limits::MULTIPLEX_REOPEN_PAUSE,
        });
        if may_start {
            let queue = Arc::new(CallQueue::default());
            let reader = tokio::spawn(Reader(queue.clone()).run(self.channel())).abort_handle();
            *stream = Some(Stream { queue, reader });
        }
    }
}

/// Opens the stream and reads its results. However its task ends, no call is left waiting.
struct Reader(Arc<CallQueue>);

impl Reader {
    async fn run(self, channel: Channel) {
        let opened = timeout(limits::CONNECT_TIMEOUT, self.open(channel)).await;
        let mut frames = match opened.unwrap_or_else(|_| Err(Status::deadline_exceeded("no response"))) {
            Ok(frames) => frames,
            Err(status) => {
                debug!(%status, "failed to open the multiplexed stream; sending unary calls");
                return self.0.close(End::Refused(Instant::now()), &Error::stream_broken(status.message()));
            }
        };
        let error = loop {
            match frames.message().await {
                Ok(Some(frame)) => self.0.deliver(frame.results),
                Ok(None) => break Error::stream_broken("the node closed it"),
                Err(status) => match Error::from_status(&status) {
                    // The only end that says anything about the calls without a result: none was started.
                    error if error.code == codes::STOPPING => break error,
                    error => break Error::stream_broken(&error.message),
                },
            }
        };
        debug!(code = error.code, message = error.message, "the multiplexed stream ended");
        counter!(metric::STREAMS_LOST, "stream" => "multiplex").increment(1);
        self.0.close(End::Closed, &error);
    }

    async fn open(&self, channel: Channel) -> Result<Streaming<pb::ResultFrame>, Status> {
        let mut client = MultiplexServiceClient::new(channel).max_decoding_message_size(limits::MESSAGE_BYTES_MAX);
        let mut frames = client.open(self.0.clone().frames()).await?.into_inner();
        let terms = frames.message().await?.and_then(|first| first.terms).filter(|terms| terms.calls_max > 0);
        self.0.open(terms.ok_or_else(|| Status::internal("the first frame has no usable terms"))?);
        Ok(frames)
    }
}

impl Drop for Reader {
    fn drop(&mut self) {
        self.0.close(End::Closed, &Error::stream_broken("its task was stopped"));
    }
}
