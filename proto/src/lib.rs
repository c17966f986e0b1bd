//! The contracts of the alert store (`alertstore/v1/*.proto`) as generated Rust types, and how their services read messages.

#![warn(missing_docs)]

mod codec;
mod constructors;

pub use constructors::InvalidDate;

/// Package `alertstore.v1`: messages, clients and servers. What each field holds, in which unit, and when it is empty, is said
/// in the contracts and stands here word for word.
#[allow(clippy::all, clippy::pedantic)]
pub mod v1 {
    tonic::include_proto!("alertstore.v1");
}

/// The encoded `FileDescriptorSet` of the package, for reflection, JSON and the check against breaking changes.
pub const DESCRIPTOR_SET: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/descriptor.bin"));

/// The request of a unary call, of every service but the nodes' own.
pub trait Unary: prost::Message {
    /// The call's answer.
    type Answer: prost::Message + Default;
    /// The call's full name: `/package.Service/Method`.
    const PATH: &str;
}

include!(concat!(env!("OUT_DIR"), "/unary.rs"));
