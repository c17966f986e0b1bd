//! The API. It reaches the rest of the node only through the traits of [`alert_runtime::backend`]. Each module imports
//! only those listed after it.
//!
//! * `transport`: gRPC, HTTP, the multiplexed stream and forwarded writes
//! * `services`: the handlers of the [operations](alert_core::operations)
//! * `pipeline`: the state and the steps that all handlers share
//! * `outbound`: connections to other stores; `admission`: quotas, queues and connection slots
//! * `request`: the caller, context, deadline and tokens of a call
//! * `errors`: the error codes of docs/errors.md

mod admission;
mod errors;
mod outbound;
mod pipeline;
mod request;
mod services;
mod transport;

pub use admission::{Account, Admission, AdmissionLimits, Class};
pub use errors::{ApiError, ApiResult, ErrorCode, detail_of};
pub use pipeline::{
    access::{AccessBackend, Circumstances},
    api::{Api, ApiOptions, ApiParts},
    call::Call,
    extent::may_match,
    officer::{OfficerPolicy, Verified},
    stream::AnswerStream,
    worker::Gone,
};
pub use request::{
    peer::Peer,
    public::PublicRequest,
    tokens::{TokenKind, TokenSealer},
};
pub use services::{alerts::Filter, feed::revision_of_cursor, statistics::Counter};
pub use transport::{methods::Served, server::serve};

/// The HTTP port, and the parts from which its OpenAPI file is generated.
pub mod http {
    pub use crate::transport::http::{
        json::message,
        routes::{ROUTES, Route},
        serve,
        transcode::TIMEOUT_HEADER,
    };
}
