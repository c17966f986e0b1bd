//! Rust types generated from the alert store's contracts (`alertstore/v1/*.proto`), and the codec of their services.

#![warn(missing_docs)]

mod accessors;
mod check;
mod codec;
mod constructors;
mod findings;
mod gap;
mod grade;
#[cfg(feature = "json")]
pub mod json;
mod lease;
mod node_names;
mod notes;
mod older;
pub mod reflect;
mod run;
pub mod status;
mod trace;
pub mod values;
mod verdict;

pub use codec::{Parts, decode};
pub use constructors::{InvalidDate, QueriesOverlap};
pub use findings::Findings;
pub use gap::Gap;
pub use grade::Grade;
pub use node_names::NodeNames;
pub use notes::Note;
pub use older::OlderData;
pub use trace::TraceContext;
pub use verdict::{encode, fill_verdicts};

/// Package `alertstore.v1`: messages, clients and servers. The documentation of each item is copied from the `.proto`
/// files.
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
