//! Configuration of the alert store: nodes, clients, development clusters, and the trust between them.
//!
//! * [`NodeConfig`] and [`ClientConfig`]: typed configuration; [`ConfigError`] reports every error with its line
//! * [`sample`]: the sample files, made from the same field table as the types
//! * [`identity`]: the identity in a certificate, and which certificate authority (CA) may assert it
//! * [`officer_policy`]: how the officers of each caller are verified
//! * [`tls`]: mutual TLS 1.3, built on [`identity`]
//! * `expiry`: the list of everything that expires; `signing_request`: a holder's own key and request
//! * [`build_info`]: the version and commit of the running program
//! * [`resolve`]: name resolution for connections to nodes
//! * `sites` (feature `cli`): the files of a production cluster, from a short description
//! * `dev_ca` and `dev_cluster` (feature `dev`): certificates and configuration for development, tests and the demo
//!
//! The crate knows nothing about alerts. A role is only a name here ([`identity::roles`]); the node defines its rights.

#![warn(missing_docs)]

mod address;
pub mod build_info;
pub mod client;
#[cfg(feature = "dev")]
pub mod dev_ca;
#[cfg(feature = "dev")]
pub mod dev_cluster;
pub mod expiry;
mod fault;
pub mod haproxy;
pub mod identity;
mod load;
mod locate;
#[cfg(feature = "manual")]
pub mod manual;
pub mod node;
pub mod officer_policy;
pub mod plaintext;
pub mod resolve;
pub mod sample;
mod settings;
pub mod signing_request;
#[cfg(feature = "cli")]
pub mod sites;
pub mod tls;

pub use address::host_and_port;
pub use client::ClientConfig;
pub use fault::{ConfigError, Fault};
pub use load::Config;
pub use node::NodeConfig;
pub use settings::{FieldDoc, SectionDoc};
