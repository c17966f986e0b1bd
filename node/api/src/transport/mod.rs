//! The ways in: each turns what arrives into a call of a handler.
//!
//! * `server`: the client port; `http`: the HTTP/JSON port; `port`: the connections of both
//! * `grpc`: framing; `direct_search`: a shorter path for small searches; `request_memory`: bounds what is buffered
//! * `multiplex`: many calls on one stream; `forwarded`: writes that a follower passes to the leader
//! * `methods`: the handler of each operation

mod direct_search;
mod forwarded;
mod grpc;
pub(super) mod http;
pub(super) mod methods;
mod multiplex;
mod port;
mod request_memory;
pub(super) mod server;
