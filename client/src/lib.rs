//! The client library of the alert store. The crate also contains `alertctl`.
//!
//! **Start with [`typed`]**, which covers a service's whole job: searches, hits, alerts and the feed.
//!
//! ```no_run
//! use alert_client::{AlertClient, ClientConfig, Config, typed::*};
//!
//! # async fn example() -> Result<(), Box<dyn std::error::Error>> {
//! let config = ClientConfig::load("client.toml".as_ref())?;
//! let client = AlertClient::builder().config(&config).build()?;
//! let query = Query::person("Anna Eriksson").born("1974-08-12".parse()?);
//! let result = client.check(query).await?;
//! if result.verdict() != Verdict::Clear {
//!     print!("Refer search {} to an officer.\n{result}", result.id());
//! }
//! for candidate in result.candidates() {
//!     // Once the officer has compared the subject with `candidate.record()`:
//!     candidate.report(Outcome::confirmed("Dover, lane 4")).await?;
//! }
//! # Ok(())
//! # }
//! ```
//!
//! [`AlertClient`] discovers the nodes from a few seeds. It sends writes to the leader, spreads reads over healthy
//! nodes, and retries until a deadline. [`present`] formats results for an officer, and [`state`] judges a hit, a
//! source, an agreement or a cluster. Programs without `async` use [`blocking`].
//!
//! # Other calls, by role
//!
//! These are the main other methods of [`AlertClient`]. They take and return the messages in [`pb`].
//!
//! | Role | Job | Calls |
//! |---|---|---|
//! | `search`, `search-open` | lists | [`search_batch`](AlertClient::search_batch), [`watch_list`](AlertClient::watch_list) |
//! |  | records | [`get`](AlertClient::get), [`list`](AlertClient::list), [`pages`](AlertClient::pages), [`get_attachment`](AlertClient::get_attachment) |
//! |  | hits | [`hits`](AlertClient::hits), [`recent_hits`](AlertClient::recent_hits), [`hit_changes`](AlertClient::hit_changes), [`hit_deliveries`](AlertClient::hit_deliveries), [`findings`](AlertClient::findings) |
//! | `partner` | a copy | [`export`](AlertClient::export), [`watch`](AlertClient::watch), [`acknowledge`](AlertClient::acknowledge), [`register_copy`](AlertClient::register_copy), [`terms`](AlertClient::terms), [`erasures`](AlertClient::erasures) |
//! | `bureau` | loads | [`import`](AlertClient::import), [`validate`](AlertClient::validate), [`check_duplicates`](AlertClient::check_duplicates), [`sources`](AlertClient::sources), [`put_source`](AlertClient::put_source) |
//! |  | decisions | [`restrict`](AlertClient::restrict), [`lift_restriction`](AlertClient::lift_restriction), [`link`](AlertClient::link), [`transfer_owner`](AlertClient::transfer_owner), [`erase`](AlertClient::erase) |
//! |  | reviews | [`history`](AlertClient::history), [`due_for_review`](AlertClient::due_for_review), [`recipients`](AlertClient::recipients), [`close_finding`](AlertClient::close_finding), [`statistics`](AlertClient::statistics) |
//! |  | mistakes | [`preview_alerts`](AlertClient::preview_alerts), [`undo`](AlertClient::undo), [`revert`](AlertClient::revert) |
//! | `policy` | partners | [`agreements`](AlertClient::agreements), [`put_agreement`](AlertClient::put_agreement), [`suspend_agreement`](AlertClient::suspend_agreement), [`end_agreement`](AlertClient::end_agreement), [`agreement_report`](AlertClient::agreement_report) |
//! |  | rules | [`rules`](AlertClient::rules), [`put_rules`](AlertClient::put_rules), [`put_exchange_rules`](AlertClient::put_exchange_rules), [`put_approval_rule`](AlertClient::put_approval_rule) |
//! | `auditor` | the audit log | [`find_audit`](AlertClient::find_audit), [`describe_audit`](AlertClient::describe_audit), [`audit_anchors`](AlertClient::audit_anchors), [`retire_audit`](AlertClient::retire_audit) |
//! | `operator` | the cluster | [`admin`](AlertClient::admin), [`diagnostics`](AlertClient::diagnostics), [`drain_site`](AlertClient::drain_site) |
//!
//! # Features
//!
//! | Feature | Default | Adds |
//! |---|---|---|
//! | `json` | yes | the module `json` |
//! | `screening` | yes | the module `screening`, which reads, screens and watches passenger lists |
//! | `cli` | yes | the program `alertctl` |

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
mod error_kind;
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
    error_kind::ErrorKind,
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
