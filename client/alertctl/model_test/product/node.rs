//! The real services over a [`MemoryStore`], and the bureaux's connections to them.

use std::{cell::OnceCell, io, sync::Arc};

use alert_api::{Api, ApiOptions, ApiParts, Peer, TokenSealer, serve};
use alert_client::{AlertClient, BoxFuture, ClientConfig, Connector, Io};
use alert_core::alert::{Caller, Role};
use alert_runtime::seam::{Accepted, Blocking, Host, Lane, PeerIdentity, Random, RealFiles};
use alert_test_support::{
    MemoryListener,
    fakes::{FakeAdmin, FakeAudit},
    requests::caller,
};
use parking_lot::Mutex;
use rand::{RngCore, SeedableRng, rngs::SmallRng};
use tokio::sync::mpsc;
use tonic::Request;

use super::{
    super::content::BUREAUX,
    store::{ADDRESS, CLUSTER_ID, MemoryStore},
};
use crate::{App, cli::Format, output::Output};

const PIPE_BYTES: usize = 64 * 1024;

/// Keeps all work on the test's thread, where mutants are planted.
struct Inline;

impl Blocking for Inline {
    fn submit(&self, _: Lane, work: Box<dyn FnOnce() + Send>) {
        work();
    }
}

struct Seeded(Mutex<SmallRng>);

impl Random for Seeded {
    fn fill(&self, bytes: &mut [u8]) {
        self.0.lock().fill_bytes(bytes);
    }
}

struct Pipe(Caller, mpsc::UnboundedSender<Accepted>);

impl Connector for Pipe {
    fn connect(&self, _: &str) -> BoxFuture<io::Result<Box<dyn Io>>> {
        let (client, server) = tokio::io::duplex(PIPE_BYTES);
        let accepted =
            Accepted { stream: Box::new(server), peer: peer(self.0.clone()), remote_address: "memory".into() };
        let sent = self.1.send(accepted).map_err(|_| io::Error::other("the node has stopped"));
        Box::pin(async move { sent.map(|()| Box::new(client) as Box<dyn Io>) })
    }
}

fn peer(caller: Caller) -> PeerIdentity {
    PeerIdentity { caller, node_id: None, certificate_serial: "0a".into() }
}

/// A request for a direct call of a service, which saves the cost of HTTP/2.
pub fn request<M>(caller: Caller, message: M) -> Request<M> {
    let mut request = Request::new(message);
    request.extensions_mut().insert(Peer(Arc::new(peer(caller))));
    request
}

pub struct Node {
    pub store: Arc<MemoryStore>,
    pub api: Api,
    port: mpsc::UnboundedSender<Accepted>,
    bureaux: [OnceCell<App>; BUREAUX.len()],
}

impl Node {
    pub fn start(store: MemoryStore) -> Self {
        let (store, audit) = (Arc::new(store), Arc::new(FakeAudit::default()));
        let random = Arc::new(Seeded(Mutex::new(SmallRng::seed_from_u64(store.epoch))));
        let api = Api::new(ApiParts {
            store: store.clone(),
            audit: audit.clone(),
            audit_log: audit,
            admin: Arc::new(FakeAdmin),
            sealer: TokenSealer::new([3; 32], random.clone()),
            host: Host { clock: store.clock.clone(), random, files: Arc::new(RealFiles), blocking: Arc::new(Inline) },
            options: ApiOptions::default(),
        });
        let (port, connections) = mpsc::unbounded_channel();
        let listener = Box::new(MemoryListener(connections));
        tokio::spawn(serve(api.clone(), listener, api.store().ready(), std::future::pending()));
        Self { store, api, port, bureaux: Default::default() }
    }

    /// `alertctl --yes` with a bureau's certificate.
    pub fn bureau(&self, authority: &str) -> &App {
        let index = BUREAUX.iter().position(|it| *it == authority).expect("a known bureau");
        self.bureaux[index].get_or_init(|| {
            let config = ClientConfig::of_caller(CLUSTER_ID, vec![ADDRESS.into()], "officer-7", "bureau", "GB");
            let pipe = Arc::new(Pipe(caller(Role::Bureau, authority), self.port.clone()));
            let seed = self.store.epoch * BUREAUX.len() as u64 + index as u64;
            let client =
                AlertClient::builder().config(&config).connector(pipe).without_hedges().seed(seed).build().unwrap();
            App { has_officer_token: false, client, config, output: Output::new(Format::Table), yes: true }
        })
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.api.stop();
    }
}
