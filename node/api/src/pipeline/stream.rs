//! Response streams. Messages are produced on demand, so a slow caller applies backpressure and a disconnect cancels
//! the work.

use std::{pin::Pin, sync::Arc, task::Waker};

use alert_core::{
    operations::{Declared, Operation},
    pb,
};
use alert_proto::TraceContext;
use alert_runtime::backend::Deadline;
use futures::{Stream, StreamExt, TryStreamExt, stream};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio_util::task::AbortOnDropHandle;
use tonic::{Request, Status};
use tracing::Instrument;

use super::api::Api;
use crate::{
    admission::{Class, Ticket},
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        call::{Call, accepted_age, peer_of, run_of},
        officer::Officer,
    },
    request::{
        deadline,
        public::{PublicRequest, permit},
    },
};

/// A stream of answers.
pub type AnswerStream<T> = Pin<Box<dyn Stream<Item = Result<T, Status>> + Send>>;

/// A streaming call that was let in.
pub struct StreamCall {
    pub call: Call,
    /// Of the whole stream; absent = as long as the caller likes.
    pub deadline: Option<Deadline>,
    /// The stream's place among those open; imports have none, the proposal queue holds them back.
    _ticket: Option<Ticket>,
}

impl StreamCall {
    /// The call of one step.
    pub fn step(&self, message: &dyn PublicRequest) -> Call {
        self.call.step(deadline::of_step(self.deadline), message)
    }

    /// True when the stream's own deadline has passed.
    pub fn is_over(&self) -> bool {
        self.deadline.is_some_and(|deadline| deadline <= Deadline::now())
    }
}

impl Api {
    /// Lets in a call that is answered by a stream. Takes the context out of `message`.
    pub(crate) async fn enter_stream<M: Declared + PublicRequest>(
        &self,
        request: Request<M>,
    ) -> Result<(StreamCall, M), Status> {
        let (metadata, extensions, mut message) = request.into_parts();
        let call = self.admit_stream(M::OPERATION, Request::from_parts(metadata, extensions, &mut message)).await?;
        Ok((call, message))
    }

    async fn admit_stream(
        &self,
        operation: &'static Operation,
        request: Request<&mut dyn PublicRequest>,
    ) -> Result<StreamCall, Status> {
        let deadline = deadline::of_stream(request.metadata());
        let (peer, officer, run) = (peer_of(&request)?, Officer::of(&request), run_of(&request)?);
        let (trace, accepts_age) = (TraceContext::from_metadata(request.metadata()), accepted_age(&request)?);
        let message = request.into_inner();
        let mut call =
            Call::enter_traced(self, operation, peer, officer, deadline::of_step(deadline), trace, message).await?;
        (call.run, call.accepts_age) = (run, accepts_age);
        let admitted = self.admission().count_caller(call.caller_key(), 1, self.now()).and_then(|()| {
            let class = if operation.is::<pb::SearchBatchRequest>() { Class::Batch } else { Class::Feed };
            operation.is_read().then(|| self.admission().enter(class, call.account())).transpose()
        });
        let _ticket = admitted.inspect_err(|error| {
            message.set_context(call.context.message.clone());
            self.refuse_entry(operation, &call.peer, &call.officer, message, error);
        })?;
        Ok(StreamCall { call, deadline, _ticket })
    }

    /// Lets in a call whose first message carries the context; gives back all of its messages, that one first.
    pub(crate) async fn enter_streams<M: Declared + PublicRequest + Default + Clone>(
        &self,
        request: Request<AnswerStream<M>>,
    ) -> Result<(StreamCall, M, impl Stream<Item = Result<M, Status>> + Send + use<M>), Status> {
        let operation = M::OPERATION;
        let (metadata, extensions, mut messages) = request.into_parts();
        // A role that does not open the call is refused before anything is read.
        let peer = peer_of(&Request::from_parts(metadata.clone(), extensions.clone(), ()))?;
        permit(operation, &peer.caller)
            .inspect_err(|error| self.refuse_entry(operation, &peer, &Officer::default(), &mut M::default(), error))?;
        let Some(first) = messages.try_next().await? else {
            let message = "the first message of the stream must carry the context";
            return Err(ApiError::field("context", "REQUIRED", message).into());
        };
        let (call, first) = self.enter_stream(Request::from_parts(metadata, extensions, first)).await?;
        let rest = messages.map_ok(|mut message: M| {
            // The first message's context counts for all.
            message.take_context();
            message
        });
        let all = stream::once(std::future::ready(Ok(first.clone()))).chain(rest);
        Ok((call, first, all))
    }

    /// One step of a stream: timed, in the call's span, its refusal in the audit log.
    pub(crate) async fn step<T>(
        &self,
        call: &Call,
        work: impl Future<Output = ApiResult<T>> + Send,
    ) -> Result<T, Status> {
        async {
            match deadline::within(call.deadline, work).await {
                Ok(answer) => Ok(answer),
                Err(error) => Err(self.refuse(call, error).await.into()),
            }
        }
        .instrument(call.span())
        .await
    }
}

/// The error of a stream whose deadline passed.
pub fn over() -> Status {
    ApiError::plain(ErrorCode::DeadlineExceeded).into()
}

/// Drops `answers` and ends with the error of `idle`, which starts again after each message.
///
/// It needs a task, because a stream is not polled while its caller does not read.
pub(crate) fn until_idle<T: Send + 'static, F: Future<Output = Status> + Send>(
    answers: AnswerStream<T>,
    idle: impl Fn() -> F + Send + 'static,
) -> AnswerStream<T> {
    let shared = Arc::new((Mutex::new((answers, Waker::noop().clone())), Notify::new()));
    let watched = shared.clone();
    let watchdog = AbortOnDropHandle::new(tokio::spawn(async move {
        let (state, sent) = &*watched;
        let error = loop {
            tokio::select! {
                biased;
                () = sent.notified() => {}
                error = idle() => break error,
            }
        };
        let (answers, reader) = &mut *state.lock();
        *answers = Box::pin(stream::iter([Err(error)]));
        reader.wake_by_ref();
    }));
    Box::pin(stream::poll_fn(move |context| {
        let ((state, sent), _watchdog) = (&*shared, &watchdog);
        let (answers, reader) = &mut *state.lock();
        reader.clone_from(context.waker());
        answers.poll_next_unpin(context).map(|answer| answer.inspect(|_| sent.notify_one()))
    }))
}
