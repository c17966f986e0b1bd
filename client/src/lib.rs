//! The client library of the alert store. The crate also contains `alertctl`.
//!
//! [`AlertClient`] discovers the nodes from a few seeds. It sends writes to the leader under request ids, so that a
//! retried write is applied once. It spreads reads over healthy nodes, fails over, tracks session tokens and returns
//! typed errors.
//!
//! Start with [`typed`]: searches, hit reports and the feed.
//!
//! [`Admin`] administers the cluster. [`state`] judges a cluster, a source or an agreement. [`present`] formats
//! responses for an officer, and `json` converts records to and from JSON. The messages in [`pb`] have short
//! constructors, such as [`pb::Query::person`].
//!
//! | Feature | Default | Adds |
//! |---|---|---|
//! | `json` | yes | the module `json` |
//! | `screening` | yes | the module `screening`, which reads, screens and watches passenger lists |
//! | `cli` | yes | the program `alertctl` |
//!
//! - `call/`: one unary call: context, request ids, attempts, budgets.
//! - `multiplex/`: the stream that concurrent calls share.
//! - `routing/`: node selection and health states.
//! - `stream/`: import, batch search, export, feed, watch of a list, paged calls.
//! - `service/`: the calls of each service.

#![warn(missing_docs)]

mod admin;
pub mod blocking;
mod builder;
mod call;
mod certificates;
mod client;
pub mod codes;
mod connector;
pub mod copy;
mod error;
mod gaps;
#[cfg(feature = "json")]
pub mod json;
pub mod limits;
pub mod metric;
mod multiplex;
pub mod present;
mod random;
mod routing;
#[cfg(feature = "screening")]
pub mod screening;
mod service;
mod session;
pub mod state;
mod stream;
pub mod typed;

pub use alert_cluster_config::{
    self as config, ClientConfig, Config, ConfigError,
    client::ClientTlsSection,
    tls::{ClientPem, ClientTls},
};
pub use alert_proto::{Gap, Grade, InvalidDate, OlderData, TraceContext, v1 as pb};
// The crates whose types appear in this crate's signatures, so that callers need not match their versions.
pub use bytes::{self, Bytes};
pub use futures::{self, Stream, StreamExt};
pub use prost;
pub use prost_types::{self, Timestamp};
#[cfg(feature = "json")]
pub use serde_json;
pub use tokio;
pub use tokio_rustls::rustls;
pub use tonic;

pub use self::{
    admin::Admin,
    builder::AlertClientBuilder,
    call::CallDefaults,
    client::AlertClient,
    connector::{BoxFuture, Connector, Io, PlaintextLoopback, TlsConnector},
    error::{Error, ErrorInfo},
    gaps::Gaps,
    routing::{NodeView, TopologyView, Trouble},
    service::{Attachment, NewAttachment},
    stream::{
        Answers, BatchAnswer, BatchOptions, ExportStream, ImportStream, Listing, Paged, Pages, WatchListStream,
        WatchStream,
    },
};

/// The guide's code compiles.
#[cfg(doctest)]
#[doc = include_str!("../../docs/client.md")]
struct Guide;
