//! The short tier of the tests with real `alertd` processes, with one module per guarantee. `make test` runs it.
//!
//! A test here needs no root and takes seconds. Any other belongs in `chaos-tests/long`.

mod added_callers;
mod audit;
mod backup;
mod damaged_log;
mod decisions;
mod diag;
mod entry_points;
mod every_role;
mod exchange;
mod fixtures;
mod formation;
mod gaps;
mod http_api;
mod incident;
mod killed;
mod options;
mod own_writes;
mod readme;
mod refused_callers;
mod request_ids;
mod versions;
mod visibility;

use alert_process_tests::{curl, desk, pages, probes, stage};
