//! Tests the store's guarantees with real `alertd` processes: kills, power loss, lost disks, corrupt files,
//! unauthorised callers and invalid configuration. Also runs the demo and the examples.
//!
//! The tests form one binary, so that it is linked once, with one module per guarantee. They start programs from the
//! same build, so run `cargo build --workspace --bins --examples` first. `KEEP=1` keeps a cluster's files.

mod agreements;
mod audit;
mod audit_changes;
mod audit_coverage;
mod audit_export;
mod audit_sealing;
mod backup;
mod balancer;
mod console;
mod damaged_log;
mod damaged_state;
mod demo;
mod desk;
mod diag;
mod disasters;
mod encrypted_backup;
mod entry_points;
mod examples;
mod exchange;
mod fixtures;
mod formation;
mod gaps;
mod guides;
mod health;
mod http_api;
mod killed;
mod live_sources;
mod logs;
mod lost_disk;
mod lost_quorum;
mod membership;
mod national_copy;
mod officers;
mod ordinary_certificates;
mod overload;
mod package;
mod pki;
mod power_loss;
mod python_partner;
mod refused_callers;
mod refused_starts;
mod rejoin;
mod request_ids;
mod resuming;
mod sick_disk;
mod simulation;
mod stage;
mod standard_clients;
mod stopping;
mod subject_access;
mod tool;
mod traces;
mod trust;
mod undo;
mod versions;
mod visibility;
mod watch_lists;
mod wrong_clocks;
