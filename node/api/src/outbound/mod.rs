//! The connections to other stores and live sources.
//!
//! * `link`: the connections to one source; `breaker`: skips a source while it is down
//! * `outgoing`: the requests; `pacer`: keeps batches within a source's quota

mod breaker;
pub(super) mod limits;
pub(super) mod link;
pub(super) mod outgoing;
mod pacer;
