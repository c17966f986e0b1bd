//! Local clusters of real `alertd` processes, for tests, benchmarks and the demo. It does not link the node.
//!
//! * [`process`]: starts, kills, pauses and inspects nodes, and injects disk and network faults
//! * [`traffic`]: open-loop streams of writes and searches, and the client that records call histories
//! * [`stand_ins`]: the example adapter and a second cluster, as live sources
//! * [`upgrade`]: rolling upgrades from a release, and fixtures of its data
//! * [`demo`]: the program behind `make demo`

pub mod audit_log;
pub mod azure_server;
pub mod demo;
pub mod process;
pub mod s3_server;
pub mod stand_ins;
pub mod states;
pub mod traffic;
pub mod upgrade;
