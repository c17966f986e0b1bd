//! The API for services: [`check`](crate::AlertClient::check) a subject, [`report`](Candidate::report) a hit, and follow
//! the [`feed`](crate::AlertClient::feed). Bureaux [create](crate::AlertClient::create_alert),
//! [change](crate::AlertClient::change_alert) and [cancel](crate::AlertClient::cancel_alert) alerts. `docs/client.md`
//! starts with examples.

mod feed;
mod hit;
mod search;
mod write;

pub use self::{
    feed::{Event, Feed, FeedOptions},
    hit::Outcome,
    search::{Candidate, SearchResult, Verdict},
    write::Stored,
};
pub use crate::{Grade, pb::Query};
