//! Service scenarios: real tonic clients and servers over in-memory connections, with the real state machine and no
//! consensus.

mod administration;
mod admission;
mod agreements;
mod approval;
mod attachments;
mod audit_review;
mod calls;
mod clearances;
mod costs;
mod exchange;
mod fairness;
mod fake;
mod forwarding;
mod gathering;
mod http;
mod import_export;
mod list_watch;
mod live_sources;
mod multiplex;
mod notices;
mod outcomes;
mod partners;
mod reading;
mod refusals;
mod restrictions;
mod service_config;
mod serving;
mod sources;
mod spelling;
mod statistics;
mod watching;
mod world;
mod writing;

use alert_api::detail_of;
use alert_core::{
    alert::{Caller, Role},
    pb,
};
use alert_synth::plain;
use alert_test_support::requests::*;
use fake::{FakeAudit, FakeStore};
use tonic::{Response, Status};
use world::World;
