//! The HTTP/JSON API. Each request is transcoded to protobuf and passed in-process to the gRPC services. Roles,
//! agreements, quotas, deadlines, audit, response-time padding and forwarding therefore exist only once.
//!
//! * `server`: connections; `router`: the checks that all requests pass
//! * `routes`: the table of paths, from which `openapi` generates `proto/openapi.json`
//! * `transcode`: one call; `batch`: the streamed response of a batch search
//! * `json`: reads requests; `writer`: writes responses; `failure`: error responses
//! * `callers`: those whose search results have no verdict; `contracts`: tests against released clients

mod batch;
mod callers;
#[cfg(test)]
pub(super) mod contracts;
mod failure;
mod json;
#[cfg(test)]
mod openapi;
mod router;
mod routes;
mod server;
mod transcode;
pub(super) mod writer;

pub use callers::Callers;
pub use server::{serve, serve_with};
