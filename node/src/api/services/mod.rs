//! The gRPC services, one module each.

pub(super) mod agreements;
pub(super) mod alerts;
pub(super) mod audit;
mod audit_coverage;
pub(super) mod cluster;
pub(super) mod exchange;
pub(super) mod feed;
pub(super) mod hits;
mod maintenance;
mod multiplex;
mod recovery;
pub(super) mod rules;
pub(super) mod search;
pub(super) mod search_batch;
pub(super) mod sources;
pub(super) mod statistics;
mod subject_access;
mod trust;
mod upgrade;
