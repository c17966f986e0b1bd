//! Unary calls: context, request ids and attempts. Streams have their own drivers in `stream/`.

mod attempt;
mod budget;
mod context;
mod erased;
mod keys;
mod repetition;
mod request_ids;
mod response;
mod run;
mod running;
mod unary;

use std::{future::Future, sync::Arc, time::Duration};

use alert_proto::{OlderData, TraceContext, Unary, v1 as pb};
use bytes::Bytes;
use tonic::{Request, Response, Status, metadata::AsciiMetadataValue, transport::Channel};

pub use self::context::CallDefaults;
pub(crate) use self::{
    context::{await_own_writes, fill_context, fill_read, takes_old},
    erased::{AnyAnswer, AnyCall, answer_of},
    keys::outcome,
    repetition::{Basis, UnsettledWrites, hash},
    request_ids::RequestIds,
    run::{Budgets, Manner, backoff, find_cluster, run},
    unary::unary,
};

/// Returns the current token of an officer.
pub(crate) type OfficerToken = Arc<dyn Fn() -> String + Send + Sync>;

/// The headers that a handle sends with its calls.
#[derive(Clone, Default)]
pub(crate) struct Headers {
    pub officer_token: Option<OfficerToken>,
    pub trace: Option<TraceContext>,
    pub run: Option<uuid::Uuid>,
    pub accepts_age: Option<Duration>,
}

impl Headers {
    pub fn request<M>(&self, message: M) -> Request<M> {
        self.empty_request().map(|()| message)
    }

    fn empty_request(&self) -> Request<()> {
        let mut request = Request::new(());
        if let Some(token) = &self.officer_token {
            // The node refuses and records a malformed token.
            let header = format!("Bearer {}", token().trim()).parse();
            let mut header = header.unwrap_or(AsciiMetadataValue::from_static("Bearer malformed"));
            header.set_sensitive(true);
            request.metadata_mut().insert("authorization", header);
        }
        if let Some(trace) = self.trace {
            trace.add_to_metadata(request.metadata_mut());
        }
        if let Some(run) = self.run {
            request.metadata_mut().insert(pb::RunMetadata::HEADER, run.to_string().parse().expect("a UUID is ASCII"));
        }
        if let Some(age) = self.accepts_age {
            request.metadata_mut().insert(OlderData::HEADER, age.as_secs().into());
        }
        request
    }
}

/// Where a call may go and when it may be repeated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    /// Any node; repeated freely.
    Read,
    /// The leader, under a request id; repeated under that id.
    Write,
    /// The leader; repeated only when nothing can have happened.
    Admin,
    /// Any node, administration; repeated freely.
    AdminRead,
}

/// A unary call: its request message, and how it is sent.
pub(crate) trait Call: Clone + Send + Sync + 'static {
    /// The answer's message.
    type Answer: Send + 'static;
    /// For spans and errors.
    const METHOD: &'static str;
    /// Where it goes.
    const KIND: Kind;

    /// Whether it carries or reads megabytes: it has more time, each attempt may take all of it, and no read of these is
    /// asked of two nodes at once.
    const IS_LARGE: bool = false;

    /// Whether a node reads every record for it: another one would begin anew, so the first attempt has all the time.
    const IS_SCAN: bool = false;

    /// How a multiplexed stream carries it; `None` if it is always sent on its own.
    const FRAMING: Option<Framing<Self>> = None;

    /// The context field, in calls that have one.
    fn context_mut(&mut self) -> Option<&mut Option<pb::CallContext>> {
        None
    }

    /// The read options, in calls that have them.
    fn read_mut(&mut self) -> Option<&mut Option<pb::ReadOptions>> {
        None
    }

    /// The answer's context, where it has one.
    fn answer_context(_: &Self::Answer) -> Option<&pb::AnswerContext> {
        None
    }

    /// Sends it once. All attempts share the message.
    fn send(
        channel: Channel,
        request: Request<Arc<Self>>,
    ) -> impl Future<Output = Result<Response<Self::Answer>, Status>> + Send;
}

/// The name and codec of a call with one request message and one response message.
pub(crate) struct Framing<C: Call> {
    pub path: &'static str,
    /// Returns `None` if the request has more than this many bytes.
    pub encode: fn(&C, usize) -> Option<Bytes>,
    pub decode: fn(Bytes) -> Result<C::Answer, prost::DecodeError>,
}

impl<C: Call<Answer = <C as Unary>::Answer> + Unary> Framing<C> {
    pub const fn new() -> Self {
        Self {
            path: C::PATH,
            encode: |request, most| (request.encoded_len() <= most).then(|| request.encode_to_vec().into()),
            decode: prost::Message::decode,
        }
    }
}

/// Declares unary calls: a public method of the client for each, the same of the blocking client, and its [`Call`].
///
/// `read` has context and read options, `ask` has a context only and reads a node's log, `scan` is a `read` of every record, `write` has a context and goes to the leader.
macro_rules! calls {
    ($( $(#[$doc:meta])* $kind:ident $method:ident ( $request:ident ) -> $answer:ident; )*) => {
        impl $crate::AlertClient {
            $(
                $(#[$doc])*
                ///
                /// The request's context is optional: empty fields are filled in from the client's defaults.
                ///
                /// # Errors
                /// [`Error`](crate::Error) if the call was rejected or no node responded before the deadline.
                pub fn $method(
                    &self,
                    request: alert_proto::v1::$request,
                ) -> impl Future<Output = Result<alert_proto::v1::$answer, $crate::Error>> + Send {
                    // No `async fn`, whose future would keep room for the request.
                    $crate::call::calls!(@send $kind self request)
                }
            )*
        }
        impl $crate::blocking::BlockingClient {
            $(
                $(#[$doc])*
                ///
                /// The request's context is optional: empty fields are filled in from the client's defaults.
                ///
                /// # Errors
                /// [`Error`](crate::Error) if the call was rejected or no node responded before the deadline.
                pub fn $method(&self, request: alert_proto::v1::$request) -> Result<alert_proto::v1::$answer, $crate::Error> {
                    self.wait(self.inner().$method(request))
                }
            )*
        }
        $(
            impl $crate::call::Call for alert_proto::v1::$request {
                type Answer = alert_proto::v1::$answer;
                const METHOD: &'static str = stringify!($method);
                const FRAMING: Option<$crate::call::Framing<Self>> = Some($crate::call::Framing::new());
                $crate::call::calls!(@kind $kind);

                fn answer_context(answer: &Self::Answer) -> Option<&alert_proto::v1::AnswerContext> {
                    answer.answer.as_ref()
                }

                async fn send(
                    channel: tonic::transport::Channel,
                    request: tonic::Request<std::sync::Arc<Self>>,
                ) -> Result<tonic::Response<Self::Answer>, tonic::Status> {
                    $crate::call::unary(channel, request).await
                }
            }
        )*
    };
    (@send report $client:ident $request:ident) => {
        $client.report_once($request, None)
    };
    (@send $kind:ident $client:ident $request:ident) => {
        $client.call($request)
    };
    (@kind report) => {
        $crate::call::calls!(@kind write);
    };
    (@kind read) => {
        const KIND: $crate::call::Kind = $crate::call::Kind::Read;
        $crate::call::calls!(@context);
        fn read_mut(&mut self) -> Option<&mut Option<alert_proto::v1::ReadOptions>> {
            Some(&mut self.read)
        }
    };
    (@kind scan) => {
        const IS_LARGE: bool = true;
        const IS_SCAN: bool = true;
        $crate::call::calls!(@kind read);
    };
    (@kind ask) => {
        const KIND: $crate::call::Kind = $crate::call::Kind::Read;
        const IS_LARGE: bool = true;
        $crate::call::calls!(@context);
    };
    (@kind write) => {
        const KIND: $crate::call::Kind = $crate::call::Kind::Write;
        $crate::call::calls!(@context);
    };
    (@context) => {
        fn context_mut(&mut self) -> Option<&mut Option<alert_proto::v1::CallContext>> {
            Some(&mut self.context)
        }
    };
}
pub(crate) use calls;
