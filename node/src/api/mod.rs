//! The gRPC services: thin. Who calls, why and until when; what the state and the domain answer; typed errors.
//!
//! * [`backend`]: what the services ask of the rest of the node, as traits
//! * `operations`: every call, who may make it, how fresh it reads; `context`, `deadline`, `call`: a call is let in
//! * `core`: what all services share and the way of a unary call; `stream`: the way of a streaming one
//! * `admission`: how much work is taken on; `work`: work on threads, in its turn and only while somebody waits for it
//! * `reading`: level, agreement, viewer, answer context; `writing`: to the leader and through the log;
//!   `forwarded`: calls that another node sent on
//! * `receipts`: places in the audit log, as callers hold them
//! * `errors`: the table of codes that docs/errors.md prints; `tokens`: sealed tokens and cursors
//! * one file for each service: `alerts`, `search`, `feed`, `hits`, `agreements`, `rules`, `auditing`, `statistics`,
//!   `cluster` (topology and administration)
//! * `server`: the port; `places`: how many connections it takes, and of one caller

mod admission;
mod errors;
mod pipeline;
mod receipts;
mod request;
mod server;
mod services;
#[cfg(test)]
mod tests;
mod tokens;

pub use admission::AdmissionLimits;
pub use errors::{ApiError, CodeRow, ErrorCode, detail_of};
pub use pipeline::unary::{Api, ApiOptions, ApiParts};
pub use request::peer::Peer;
pub use server::serve;
pub use tokens::{TokenKind, TokenSealer};
