//! The handlers of the operations, one module for each service. `live` asks live sources during a call, and
//! `exchange_tasks` has the leader's tasks that follow feeds and deliver hits.

pub(super) mod agreements;
pub(super) mod alerts;
pub(super) mod audit;
mod audit_coverage;
mod audit_review;
pub(super) mod callers;
mod changes;
pub(super) mod cluster;
pub(super) mod exchange;
pub(super) mod exchange_tasks;
pub(super) mod feed;
mod find;
mod findings;
pub(super) mod hits;
mod inbox;
mod list_watch;
pub(super) mod live;
mod maintenance;
mod observation;
pub(super) mod rules;
pub(super) mod search;
pub(super) mod search_batch;
mod search_entry;
mod search_group;
mod sites;
pub(super) mod sources;
pub(super) mod statistics;
mod subject_access;
mod trust;

/// The result of a gRPC method.
pub(crate) type Reply<T> = Result<tonic::Response<T>, tonic::Status>;
