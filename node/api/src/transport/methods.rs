//! The handlers of the operations, by gRPC path. Every transport calls them with encoded messages, so its code exists
//! once. tonic's generated servers would repeat it for each method.

use std::{collections::HashMap, sync::LazyLock};

use alert_base::{operation_table, row_message};
use alert_core::{
    operations::{Declared, Operation},
    pb,
};
use alert_proto::{Parts, Unary as _};
use alert_runtime::backend::BoxFuture;
use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, future::ok, stream::once};
use prost::Message;
use tonic::{Request, Response, Status};

use crate::pipeline::{api::Api, erased::Unary, stream::AnswerStream};

/// The encoded response messages of a call.
pub type Messages = AnswerStream<Vec<u8>>;

type Started<'a, T> = BoxFuture<'a, Result<Response<T>, Status>>;

/// How a call starts.
pub enum Handler {
    /// Through the pipeline for unary calls.
    Unary(Unary),
    /// In a group of searches.
    Search,
    /// With its only request message.
    One(fn(&Api, Request<Bytes>) -> Started<'_, Messages>),
    /// With a stream of request messages.
    Many(fn(&Api, Request<AnswerStream<Bytes>>) -> Started<'_, Messages>),
}

impl Handler {
    /// Starts a call that has one request message.
    pub fn start<'a>(&'static self, api: &'a Api, request: Request<Bytes>) -> Started<'a, Messages> {
        match self {
            Self::Search => Box::pin(async move {
                let (metadata, extensions, message) = request.into_parts();
                let response = api.search_encoded(Request::from_parts(metadata, extensions, ()), message).await?;
                Ok(response.map(|reply| only(reply.into())))
            }),
            Self::Unary(unary) => Box::pin(async move {
                let response = api.any_unary(decoded(request, unary.decode)?).await?;
                Ok(response.map(|reply| only((unary.encode)(reply))))
            }),
            Self::One(start) => start(api, request),
            Self::Many(start) => start(api, request.map(|message| once(ok(message)).boxed())),
        }
    }
}

/// A request, or a stream of them, that this node's handlers answer.
pub trait Served: Sized {
    /// The reply, or a stream of them.
    type Response;

    fn serve(api: &Api, request: Request<Self>) -> Started<'_, Self::Response>;
}

impl Api {
    /// Calls the handler of `request` without a transport. The request's extensions need a [`Peer`](crate::Peer).
    ///
    /// # Errors
    /// The call's error, as a gRPC client would get it.
    pub fn call<M: Served>(&self, request: Request<M>) -> Started<'_, M::Response> {
        M::serve(self, request)
    }
}

/// The type of a row's `Message` or `[Message]`, as its handler takes or returns it.
macro_rules! messages {
    ([$message:ident]) => { AnswerStream<pb::$message> };
    ($message:ident) => { pb::$message };
}

macro_rules! serve {
    (administer, $api:ident, $request:ident) => {
        $api.administer($request, |reply| &mut reply.answer)
    };
    ($handler:ident, $api:ident, $request:ident) => {
        $api.$handler($request)
    };
}

macro_rules! handler {
    (search, $request:ident, $reply:tt) => {
        Handler::Search
    };
    (unary, $request:ident, $reply:tt) => {
        Handler::Unary(Unary::of::<pb::$request>())
    };
    ($handler:ident, $request:ident, $reply:tt) => {
        Handler::One(|api, request| {
            Box::pin(async move {
                Ok(api.call(decoded(request, alert_proto::decode::<pb::$request>)?).await?.map(encode!($reply)))
            })
        })
    };
    ($handler:ident, [$request:ident], $reply:tt) => {
        Handler::Many(|api, request| {
            let started = api.call(request.map(each_decoded::<pb::$request>));
            Box::pin(async move { Ok(started.await?.map(encode!($reply))) })
        })
    };
}

macro_rules! encode {
    ([$reply:ident]) => {
        streamed
    };
    ($reply:ident) => {
        single
    };
}

/// How the leader decodes a write that a follower has forwarded. It needs `Operate`, so a write whose handler cannot run
/// on the leader does not compile.
macro_rules! forwarded {
    (administer, $kind:ident, $request:tt) => {
        None
    };
    ($handler:ident, Read, $request:tt) => {
        None
    };
    ($handler:ident, BoundedRead, $request:tt) => {
        None
    };
    ($handler:ident, $write:ident, $request:tt) => {
        Some(Unary::of::<row_message!($request)>())
    };
}

pub struct Method {
    pub operation: &'static Operation,
    pub handler: Handler,
    pub forwarded: Option<Unary>,
}

macro_rules! methods {
    ($($service:ident {
        $($method:ident($request:tt) -> $reply:tt = $handler:ident, $name:literal, $kind:ident, $roles:ident
            $(, $path:literal)? $([$($property:ident),+])?;)*
    })*) => {
        $($(impl Served for messages!($request) {
            type Response = messages!($reply);

            #[inline] // Only tests call most of these, so only they compile them.
            fn serve(api: &Api, request: Request<Self>) -> Started<'_, Self::Response> {
                Box::pin(serve!($handler, api, request))
            }
        })*)*

        pub static METHODS: &[Method] = &[$($(Method {
            operation: <row_message!($request)>::OPERATION,
            handler: handler!($handler, $request, $reply),
            forwarded: forwarded!($handler, $kind, $request),
        },)*)*];
    };
}

operation_table!(methods);

static TOPOLOGY: Handler = Handler::One(|api, request| {
    Box::pin(async move { Ok(api.topology(decoded(request, alert_proto::decode)?).await?.map(single)) })
});

/// The methods of the multiplexed stream. A call names its position here.
pub static MULTIPLEXED: LazyLock<Vec<&Method>> =
    LazyLock::new(|| METHODS.iter().filter(|method| method.operation.multiplexed).collect());

pub fn handler(path: &str) -> Option<&'static Handler> {
    static HANDLERS: LazyLock<HashMap<&str, &Handler>> = LazyLock::new(|| {
        let declared = METHODS.iter().map(|method| (method.operation.method, &method.handler));
        declared.chain([(pb::TopologyRequest::PATH, &TOPOLOGY)]).collect()
    });
    HANDLERS.get(path).copied()
}

fn decoded<M>(request: Request<Bytes>, decode: fn(Bytes) -> Result<M, Status>) -> Result<Request<M>, Status> {
    let (metadata, extensions, message) = request.into_parts();
    Ok(Request::from_parts(metadata, extensions, decode(message)?))
}

fn each_decoded<M: Message + Default + Parts + 'static>(messages: AnswerStream<Bytes>) -> AnswerStream<M> {
    messages.map(|message| alert_proto::decode(message?)).boxed()
}

fn single(message: impl Message + 'static) -> Messages {
    only(alert_proto::encode(message))
}

fn only(message: Vec<u8>) -> Messages {
    once(ok(message)).boxed()
}

fn streamed(messages: AnswerStream<impl Message + 'static>) -> Messages {
    messages.map_ok(alert_proto::encode).boxed()
}

#[cfg(test)]
mod tests {
    use alert_proto::json::CONTRACT;

    use super::*;

    #[test]
    fn every_method_of_the_client_port_has_a_handler_for_its_messages() {
        // The Raft port serves the first two, and the generated server the third.
        let elsewhere = ["RaftService", "PeerLinkService", "MultiplexService"];
        for service in CONTRACT.services().filter(|service| !elsewhere.contains(&service.name())) {
            for method in service.methods() {
                let path = format!("/{}/{}", service.full_name(), method.name());
                let handler = handler(&path).unwrap_or_else(|| panic!("add {path} to the table of operations"));
                assert_eq!(matches!(handler, Handler::Many(_)), method.is_client_streaming(), "{path}");
            }
        }
        assert!(MULTIPLEXED.iter().all(|method| matches!(method.handler, Handler::Unary(_) | Handler::Search)));
    }
}
