//! The commands, one file per group.

pub mod agreement;
mod agreement_report;
pub mod alert;
pub mod attachment;
pub mod audit;
pub mod backup;
pub mod certify;
pub mod change;
pub mod cluster;
pub mod copies;
pub mod diag;
pub mod exchange;
pub mod export;
pub mod hit;
pub mod import;
mod join;
pub mod membership;
pub mod relations;
pub mod review;
pub mod rules;
pub mod screen;
pub mod search;
pub mod sources;
pub mod statistics;
pub mod status;
pub mod subject_access;
pub mod watch;
