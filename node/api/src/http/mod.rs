//! The HTTP/JSON API. Each request is transcoded to protobuf and passed in-process to the gRPC services. Roles,
//! agreements, quotas, deadlines, audit, response-time padding and forwarding therefore exist only once.
//!
//! * `server`: connections; `router`: the checks that all requests pass
//! * `routes`: the table of paths, from which a test generates `proto/openapi.json`
//! * `transcode`: one call; `batch`: the streamed response of a batch search
//! * `json`: reads requests; `writer`: writes responses; `failure`: error responses
//! * `callers`: those whose search results have no verdict

mod batch;
mod callers;
mod failure;
pub(super) mod json;
mod router;
pub(super) mod routes;
mod server;
pub(super) mod transcode;
pub(super) mod writer;

pub use callers::Callers;
pub use server::{serve, serve_with};
