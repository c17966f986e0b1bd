//! The HTTP/JSON API. Each request is transcoded to protobuf and passed in-process to the gRPC services. Roles,
//! agreements, quotas, deadlines, audit, response-time padding and forwarding therefore exist only once.
//!
//! * `server`: connections; `router`: the checks that all requests pass
//! * `routes`: the paths, from which a test generates `proto/openapi.json`
//! * `transcode`: one call; `batch`: the streamed response of a batch search
//! * `json`: reads requests; `writer`: writes responses; `failure`: error responses

mod batch;
mod failure;
pub(crate) mod json;
mod router;
pub(crate) mod routes;
mod server;
pub(crate) mod transcode;

pub use server::serve;
