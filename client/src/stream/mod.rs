//! Streaming calls.
//!
//! `duplex` drives the bidirectional streams (import, batch search). It keeps unanswered items in a bounded window and
//! resends them to another node if a connection is lost. `resume` drives the server streams (export, feed, watch
//! of a list), which resume from their last position on any node. `course` handles failover for both. A stream times
//! out only if it makes no progress.

mod batch;
mod course;
mod duplex;
mod export;
mod import;
mod pages;
mod resume;
mod spread;
mod watch;
mod watch_list;

pub use self::{
    batch::{BatchAnswer, BatchOptions},
    duplex::Answers,
    export::ExportStream,
    import::ImportStream,
    pages::{Listing, Paged, Pages},
    watch::WatchStream,
    watch_list::WatchListStream,
};
