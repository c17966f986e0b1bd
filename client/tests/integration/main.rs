//! The client and `alertctl` against a fake cluster. One program, so that it is compiled and linked once.

mod alertctl;
mod balancer;
mod blocking;
mod calls;
mod constructors;
mod distant;
mod every_field;
mod fake;
mod fuzz_import;
mod json;
mod multiplex;
mod observed;
mod present;
mod routing;
#[path = "../../../node/tests/scenarios/raft/shaping.rs"]
mod shaping;
mod streams;
mod tls;
