//! A real alert store node inside a test process. It has the validation, search, visibility rules, feed and audit log
//! of `alertd`, on the in-memory engine. It needs neither RocksDB nor certificates.
//!
//! `docs/testing-a-service.md` has an example.

#![warn(missing_docs)]

mod faults;
mod node;
pub mod samples;

use std::{net::SocketAddr, time::Duration};

use alert_client::{
    AlertClient, ClientConfig, ClientTlsSection,
    config::client::{CallerSection, ClusterSection},
    pb,
};

pub use self::faults::Fault;
use self::node::RunningNode;

/// An empty store on a free loopback port. Dropping it stops the node, which its clients see as an outage.
///
/// The methods panic on any failure, which fails the test. Those that return a client need a Tokio runtime.
#[must_use = "the node stops when this is dropped"]
pub struct TestStore(RunningNode);

impl TestStore {
    /// Starts a node, and blocks until it serves. It works with or without an async runtime.
    pub fn start() -> Self {
        Self(RunningNode::start().unwrap_or_else(|error| panic!("failed to start the test store: {error}")))
    }

    /// The address of the node's client port.
    pub fn address(&self) -> SocketAddr {
        self.0.address
    }

    /// The configuration of a caller, for a service that builds its own client. `caller` stands for the certificate, as
    /// `country/authority/system/role`: "GB/border-force/gate/search-open".
    pub fn config(&self, caller: &str, purpose: &str) -> ClientConfig {
        ClientConfig {
            cluster: ClusterSection {
                seeds: vec![self.address().to_string()],
                data_centre: None,
                cluster_id: Some(self.0.cluster_id.clone()),
            },
            caller: CallerSection {
                officer: Some("test-officer".into()),
                purpose: Some(purpose.into()),
                agreement_id: None,
            },
            tls: ClientTlsSection { plaintext: true, plaintext_as: Some(caller.into()), ..Default::default() },
        }
    }

    /// A client of any caller; see [`TestStore::config`].
    #[track_caller]
    pub fn client(&self, caller: &str, purpose: &str) -> AlertClient {
        AlertClient::builder().config(&self.config(caller, purpose)).build().expect("failed to build the client")
    }

    /// A client of a UK border system, which also sees covert alerts.
    pub fn searcher(&self) -> AlertClient {
        self.client("GB/border-force/test/search", "border-control")
    }

    /// A client of the bureau that owns the [`samples`].
    pub fn bureau(&self) -> AlertClient {
        self.client("GB/nca/test/bureau", "alert-management")
    }

    /// A client that manages agreements and rules.
    pub fn policy(&self) -> AlertClient {
        self.client("GB/home-office/test/policy", "alert-management")
    }

    /// Stores `agreement`, and returns a client of its partner, with its first authority and purpose.
    pub async fn partner(&self, agreement: pb::Agreement) -> AlertClient {
        let request = pb::PutAgreementRequest { agreement: Some(agreement), ..Default::default() };
        let stored = self.policy().put_agreement(request).await.expect("the store refused the agreement");
        let pb::Agreement { id, partner, authorities, purposes, .. } = stored.agreement.unwrap_or_default();
        let (country, authority) =
            (partner.unwrap_or_default().code, authorities.first().map_or("police", |authority| &authority.value));
        let purpose = purposes.first().map_or("", |purpose| &purpose.value);
        self.client(&format!("{country}/{authority}/test/partner"), purpose)
            .with_defaults(|defaults| defaults.agreement_id = id)
    }

    /// Creates `alert` as the [`bureau`](TestStore::bureau), and returns its id. The next search finds it.
    pub async fn create(&self, alert: pb::Alert) -> String {
        self.bureau().create(pb::CreateRequest::new(alert)).await.expect("the store refused the alert").alert_id
    }

    /// Replaces any earlier fault. It lasts until [`heal`](TestStore::heal).
    pub fn inject(&self, fault: Fault) {
        self.0.fault.send_replace(Some(fault));
    }

    /// Ends the injected fault.
    pub fn heal(&self) {
        self.0.fault.send_replace(None);
    }

    /// Makes a source a watch list whose sync is overdue. That of the [`samples`] is "UK". It gets one stolen number
    /// plate and one cancelled missing person. The searches of callers who may see these are not fully searched.
    pub async fn make_stale(&self, source: &str) {
        const MAX_AGE: Duration = Duration::from_millis(1);
        let listed = |mut alert: pb::Alert| {
            alert.core.get_or_insert_default().source.get_or_insert_default().system = source.into();
            self.create(alert)
        };
        listed(samples::stolen_plate("GB", "ZZ70QQZ")).await;
        // A list that has never had a person leaves searches for travellers complete.
        let person = listed(samples::missing_person("Zeddra", "Quorvane", pb::PartialDate::ymd(1970, 3, 4))).await;
        self.bureau().cancel_alert(&person, "located").await.expect("the store refused the cancellation");
        self.put_source(source, MAX_AGE).await;
        // The test's own clock may be paused.
        std::thread::sleep(3 * MAX_AGE);
    }

    /// Undoes [`make_stale`](TestStore::make_stale).
    pub async fn make_fresh(&self, source: &str) {
        self.put_source(source, Duration::ZERO).await;
    }

    async fn put_source(&self, source: &str, max_age: Duration) {
        let (sync, max_age) = (Some(pb::SourceSync::default()), max_age.try_into().ok());
        let request = pb::PutSourceRequest { source: source.into(), sync, max_age, ..Default::default() };
        self.bureau().put_source(request).await.expect("the store refused the source");
    }
}

/// The guide's code runs.
#[cfg(doctest)]
#[doc = include_str!("../../../docs/first-hour-service.md")]
struct Guide;

#[cfg(doctest)]
#[doc = include_str!("../../../README.md")]
struct Readme;
