//! Each released example is a module here. See `Cargo.toml`.

#![allow(dead_code, reason = "the examples are compiled, not run")]
#![allow(deprecated, reason = "the examples cannot change, and a deprecated item still works")]

include!(concat!(env!("OUT_DIR"), "/modules.rs"));
