//! The long tier of the tests with real `alertd` processes, with one module per guarantee: power loss, lost disks,
//! corrupt files, disasters and call histories. Also runs the demo, the guides and the examples.

mod agreements;
mod approval;
mod audit_changes;
mod audit_coverage;
mod audit_export;
mod audit_sealing;
mod balancer;
mod changed_answers;
mod console;
mod damaged_state;
mod demo;
mod disasters;
mod encrypted_backup;
mod examples;
mod guides;
mod health;
mod histories;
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
mod refused_starts;
mod rejoin;
mod resuming;
mod sick_disk;
mod standard_clients;
mod stopping;
mod subject_access;
mod tool;
mod traces;
mod trust;
mod undo;
mod watch_lists;
mod wrong_clocks;

use alert_process_tests::{curl, desk, pages, probes, stage};
