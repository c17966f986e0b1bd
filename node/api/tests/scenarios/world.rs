//! Fixture: a node with its client port, and clients.

use std::{
    io,
    sync::{Arc, atomic::AtomicU64},
};

use alert_api::{Api, ApiOptions, ApiParts, TokenKind, TokenSealer, serve};
use alert_core::{
    alert::StoredAlert,
    alert::{AlertId, Caller, RuleSet},
    pb::{
        self, agreement_service_client::AgreementServiceClient, alert_service_client::AlertServiceClient,
        search_service_client::SearchServiceClient,
    },
    state::{
        Meta,
        command::{Command, Done, Proposal},
    },
    state::{View, family::Family, read_agreement},
};
use alert_runtime::{
    backend::Leadership,
    seam::{Accepted, Host, OsRandom, PeerIdentity},
};
pub(super) use alert_test_support::{MemoryListener, START_MS};
use hyper_util::rt::TokioIo;
use prost::Message;
use tokio::{
    io::{AsyncReadExt, DuplexStream, duplex},
    sync::{mpsc, oneshot},
};
use tonic::transport::{Channel, Endpoint};
use tower::service_fn;

use super::{
    FakeAudit, FakeStore, agreement,
    fake::{FakeAdmin, FakeClock, Replicated},
    nca, person,
};

/// One node and everything around it.
pub(crate) struct World {
    pub store: Arc<FakeStore>,
    pub audit: Arc<FakeAudit>,
    pub clock: Arc<FakeClock>,
    pub api: Api,
    replicated: Arc<Replicated>,
    connect: mpsc::UnboundedSender<Accepted>,
    /// Dropped with the world: the server stops.
    _stop: oneshot::Sender<()>,
}

impl World {
    /// A node that leads.
    pub fn new() -> Self {
        Self::with(ApiOptions::default())
    }

    pub fn with(options: ApiOptions) -> Self {
        let clock = Arc::new(FakeClock(AtomicU64::new(START_MS)));
        Self::node(1, Arc::default(), clock, options)
    }

    /// A node of this country's cluster, at the newest feature version.
    pub fn of(home: &str, clock: Arc<FakeClock>) -> Self {
        let world = Self::node(1, Arc::new(Replicated::of(home)), clock, ApiOptions::default());
        world.run(nca(), Command::Enable { level: alert_core::state::COMMAND_LEVEL });
        world
    }

    /// A node that leads, at the newest feature version.
    pub fn current() -> Self {
        Self::of("GB", Arc::new(FakeClock(AtomicU64::new(START_MS))))
    }

    /// A node with the data of the first release.
    pub fn below_floor() -> Self {
        let clock = Arc::new(FakeClock(AtomicU64::new(START_MS)));
        Self::node(1, Arc::new(Replicated::at(0, "GB")), clock, ApiOptions::default())
    }

    /// Another node over the same state.
    pub fn second_node(&self) -> Self {
        Self::node(2, Arc::clone(&self.replicated), Arc::clone(&self.clock), ApiOptions::default())
    }

    /// The same, which knows this one as the leader.
    pub fn follower(&self) -> Self {
        let follower = self.second_node();
        let hint = pb::LeaderHint { node_id: 1, address: "a:1".into(), term: 1 };
        follower.store.leadership.send_replace(Leadership::Other(hint));
        *follower.store.peer.lock() = Some(self.api.clone());
        follower
    }

    fn node(node_id: u64, replicated: Arc<Replicated>, clock: Arc<FakeClock>, options: ApiOptions) -> Self {
        let store = Arc::new(FakeStore::new(Arc::clone(&replicated), Arc::clone(&clock), node_id));
        let audit = Arc::new(FakeAudit::default());
        let api = Api::new(ApiParts {
            store: store.clone(),
            audit: audit.clone(),
            audit_log: audit.clone(),
            admin: Arc::new(FakeAdmin),
            host: Host { clock: clock.clone(), ..Host::real() },
            sealer: TokenSealer::new([3; 32], Arc::new(OsRandom)),
            options,
        });
        api.set_range_entries(2);
        let (connect, connections) = mpsc::unbounded_channel();
        let (stop, stopped) = oneshot::channel::<()>();
        let listener = Box::new(MemoryListener(connections));
        tokio::spawn(serve(api.clone(), listener, api.store().ready(), async { drop(stopped.await) }));
        Self { store, audit, clock, api, replicated, connect, _stop: stop }
    }

    /// A connection of `caller`.
    pub async fn channel(&self, caller: Caller) -> Channel {
        let connect = self.connect.clone();
        let connector = service_fn(move |_| {
            let (client, server) = duplex(1024 * 1024);
            let sent = connect.send(accepted(caller.clone(), server));
            async move {
                sent.map_err(|_| io::Error::other("the server is gone"))?;
                Ok::<_, io::Error>(TokioIo::new(client))
            }
        });
        Endpoint::from_static("http://node").connect_with_connector(connector).await.unwrap()
    }

    /// The client's end of a new connection of `caller`.
    pub fn connection(&self, caller: Caller) -> DuplexStream {
        let (client, server) = duplex(1024 * 1024);
        assert!(self.connect.send(accepted(caller, server)).is_ok(), "the server is gone");
        client
    }

    /// A connection of `caller` over which nothing is asked; `None` where the node closes it at once.
    pub async fn idle_connection(&self, caller: Caller) -> Option<DuplexStream> {
        let (mut client, server) = duplex(1024);
        self.connect.send(accepted(caller, server)).ok()?;
        // In HTTP/2 the server says its settings without being asked.
        client.read_u8().await.ok()?;
        Some(client)
    }

    pub async fn alerts(&self, caller: Caller) -> AlertServiceClient<Channel> {
        AlertServiceClient::new(self.channel(caller).await)
    }

    pub async fn search(&self, caller: Caller) -> SearchServiceClient<Channel> {
        SearchServiceClient::new(self.channel(caller).await)
    }

    pub async fn agreements(&self, caller: Caller) -> AgreementServiceClient<Channel> {
        AgreementServiceClient::new(self.channel(caller).await)
    }

    /// Asks for a state that this node does not reach: the read waits for it.
    pub fn ahead(&self) -> Option<pb::ReadOptions> {
        let token = self.api.sealer().seal(TokenKind::Session, &self.store.cluster.lock(), 1000u64);
        Some(pb::ReadOptions { level: pb::ReadLevel::Session as i32, token, ..Default::default() })
    }

    /// Applies a command behind the services' back.
    pub fn run(&self, caller: Caller, command: Command) -> Done {
        self.store.apply(self.proposal(caller, command)).unwrap()
    }

    /// As a node proposes it: under the rules in force.
    fn proposal(&self, caller: Caller, command: Command) -> Proposal {
        let rules_revision = Meta::read(&self.store.view()).unwrap().rules_revision;
        Proposal { caller: Some(caller), request: None, rules_revision, command }
    }

    /// Right before the next change new rules withdraw a reason: who had it keeps it, nobody else may have it.
    pub fn withdraw_reason_meanwhile(&self, reason: &str) {
        let mut rules = RuleSet::default_rules().remove(0);
        let Some(pb::rules::Rules::CodeLists(content)) = &mut rules.rules else { panic!("code lists come first") };
        let reasons = content.lists.iter_mut().find(|list| list.name == "reason").unwrap();
        reasons.entries.iter_mut().find(|entry| entry.value == reason).unwrap().withdrawn = true;
        let command = Command::PutRules { rules: rules.encode_to_vec(), expected_version: rules.version };
        *self.store.overtaken_by.lock() = Some(self.proposal(nca(), command));
    }

    /// An alert of the National Crime Agency; its id holds its number.
    pub fn create(&self, number: u8, category: &str) -> String {
        self.create_alert(number, person(number.into(), category))
    }

    pub fn create_alert(&self, number: u8, alert: pb::Alert) -> String {
        let id = AlertId::from_bytes([number; 16]);
        self.run(nca(), Command::Create { id, alert: alert.encode_to_vec(), as_draft: false });
        id.to_string()
    }

    /// Changes the content of an alert.
    pub fn edit(&self, id: &str, change: impl FnOnce(&mut pb::Alert)) {
        self.edit_as(nca(), id, change);
    }

    pub fn edit_as(&self, bureau: Caller, id: &str, change: impl FnOnce(&mut pb::Alert)) {
        let id: AlertId = id.parse().unwrap();
        let bytes = self.store.view().get(Family::Alerts, id.as_bytes()).unwrap().unwrap();
        let mut alert = pb::Alert { lifecycle: None, ..StoredAlert::decode(&bytes).unwrap().to_alert().unwrap() };
        change(&mut alert);
        self.run(bureau, Command::Update { id, expected_version: 0, alert: alert.encode_to_vec() });
    }

    pub fn erase(&self, id: &str) {
        self.run(nca(), Command::Erase { id: id.parse().unwrap(), ground: "court".into(), by: "desk".into() });
    }

    pub fn change_agreement(&self, id: &str, change: impl FnOnce(&mut pb::Agreement)) {
        let mut agreement = read_agreement(&self.store.view(), id).unwrap().unwrap();
        change(&mut agreement);
        self.run(
            nca(),
            Command::PutAgreement { expected_version: agreement.version, agreement: agreement.encode_to_vec() },
        );
    }

    pub fn cancel(&self, id: &str) {
        let (id, reason, by) = (id.parse().unwrap(), "executed".into(), "desk".into());
        self.run(nca(), Command::Cancel { id, expected_version: 0, reason, by });
    }

    /// An agreement with the partner, covering alerts for arrest.
    pub fn agree(&self, id: &str) {
        self.put_agreement(&agreement(id));
    }

    pub fn put_agreement(&self, agreement: &pb::Agreement) {
        self.run(nca(), Command::PutAgreement { agreement: agreement.encode_to_vec(), expected_version: 0 });
    }

    pub fn set_agreement(&self, id: &str, state: pb::AgreementState) {
        let command = Command::SetAgreementState { id: id.into(), state: state as i32, purge_proof: None };
        self.run(nca(), command);
    }
}

/// The node's end of a connection of `caller`.
pub(super) fn accepted(caller: Caller, server: DuplexStream) -> Accepted {
    let peer = PeerIdentity { caller, node_id: None, certificate_serial: "0a".into() };
    Accepted { stream: Box::new(server), peer, remote_address: "memory".into() }
}

#[test]
fn the_fixtures_are_valid() {
    let rules = RuleSet::defaults();
    for category in ["arrest", "discreet-check"] {
        let faults = alert_core::alert::validate::validate(&person(1, category), &rules, START_MS);
        assert!(faults.iter().all(|fault| fault.warning), "{category}: {faults:?}");
    }
    let faults = alert_core::alert::validate::validate_agreement(&agreement("fr-1"), &rules);
    assert!(faults.iter().all(|fault| fault.warning), "{faults:?}");
}
