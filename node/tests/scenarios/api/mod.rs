//! Service scenarios on real consensus. Those that need no consensus are in `alert-api`.

#[path = "../../../api/tests/scenarios/calls.rs"]
mod calls;
mod catching_up;
mod cluster;
mod conditions;
mod copies;
mod layout;
mod levels;
mod observation;
mod older;
mod procedures;
mod promise;
mod sites;

use alert_test_support::requests::*;
