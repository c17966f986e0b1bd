//! The gRPC services. They reach the rest of the node only through the traits of [`alert_runtime::backend`].
//!
//! * `server`: the client port; `http`: the HTTP/JSON API in front of the same services; `port`: their connections
//! * `methods`: the table of methods that both ports call; `grpc`: their framing on the client port
//! * `request`: the caller, context and deadline of a call; `admission`: quotas, queues and connection slots
//! * `pipeline`: the steps that all services share; `services`: one module for each service
//! * `live`: calls to live sources; `exchange`: the leader's tasks that follow feeds and deliver hits
//! * `errors`: the error codes of docs/errors.md; `tokens`, `receipts`: encrypted tokens, cursors and audit receipts

mod admission;
mod direct_search;
mod error_format;
mod errors;
mod exchange;
mod grpc;
mod http;
#[doc(hidden)]
pub mod internal;
mod live;
mod methods;
mod pipeline;
mod port;
mod receipts;
mod rejections;
mod request;
mod server;
mod services;
mod tokens;

pub use admission::AdmissionLimits;
pub use errors::{ApiError, CodeRow, ErrorCode, detail_of};
pub use http::{Callers, serve as serve_http, serve_with as serve_http_with};
pub use pipeline::unary::{Api, ApiOptions, ApiParts};
pub use request::peer::Peer;
pub use server::serve;
pub use tokens::{TokenKind, TokenSealer};
