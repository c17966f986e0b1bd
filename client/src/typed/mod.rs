//! The API for services: [`check`](crate::AlertClient::check) a subject, [`report`](Candidate::report) a hit, and follow
//! the [`feed`](crate::AlertClient::feed). `docs/client.md` starts with an example.

mod feed;
mod hit;
mod search;

pub use self::{
    feed::{Event, Feed, FeedOptions},
    hit::Outcome,
    search::{Candidate, SearchResult, Verdict},
};
pub use crate::{Grade, pb::Query};
