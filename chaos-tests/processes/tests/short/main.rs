//! The short tier of the tests with real `alertd` processes, with one module per guarantee. `make test` runs it.
//!
//! A test here needs no root and takes seconds. Any other belongs in `chaos-tests/long`.

mod backup;
mod entry_points;
mod fixtures;
mod formation;
mod gaps;
mod http_api;
mod killed;
mod readme;
mod refused_callers;
mod visibility;

use alert_process_tests::{curl, desk, pages, probes, stage};
