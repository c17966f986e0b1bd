//! Each released example is a module here. See `Cargo.toml`.

#![allow(dead_code, reason = "the examples are compiled, not run")]

include!(concat!(env!("OUT_DIR"), "/modules.rs"));
