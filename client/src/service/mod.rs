//! Thin, typed wrappers for the calls of each service, one file each. Shared logic is in `call/` and `stream/`.

mod alerts;
mod attachments;
mod audit;
mod changes;
mod exchange;
mod hits;
mod maintenance;
mod observation;
mod policy;
mod search;
mod sites;
mod sources;
mod trust;

pub use self::attachments::{Attachment, NewAttachment};
