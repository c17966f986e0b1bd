//! The fixtures of the tests with real processes, for the short tier in this package and the long tier beside it.
//!
//! The tests start the programs of the same build. `KEEP=1` keeps a cluster's files.

pub mod curl;
pub mod desk;
pub mod pages;
pub mod probes;
pub mod stage;
