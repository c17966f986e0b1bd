//! Connections between nodes: handshake, known peers, the append stream, the wire format and clock samples.

pub mod advertisements;
pub mod append_stream;
pub mod channel;
pub mod clocks;
pub mod handshake;
pub mod held;
pub mod link;
mod loss;
pub mod peers;
pub(crate) mod ports;
pub mod visit;
pub mod wire;
