//! The effect of each command on the state.

pub(super) mod additions;
pub(super) mod amend;
pub(super) mod attachments;
pub(super) mod hit_notices;
pub(super) mod hit_status;
pub(super) mod hits;
pub(super) mod links;
pub(super) mod notice_messages;
mod notices_of_version_5;
pub(super) mod policy;
pub(super) mod purge;
pub(super) mod received;
pub(super) mod remove;
pub(super) mod revert;
pub(super) mod sources;
pub(super) mod subject;
pub(super) mod upsert;
