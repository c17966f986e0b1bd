//! The machines that all clients share.
//!
//! In every step, turmoil visits each host and each pair of hosts. With a host for each client, that is a third of a
//! seed's time. Faults treat all clients alike, so two hosts lose nothing: their links still fail independently.

use futures::future::LocalBoxFuture;
use tokio::{sync::mpsc, task::JoinSet};
use turmoil::Sim;

use super::net::CLIENT_HOSTS;

type Work = LocalBoxFuture<'static, turmoil::Result>;

/// The queues of new clients, in the order of [`CLIENT_HOSTS`].
pub(super) struct ClientHosts([mpsc::UnboundedSender<Work>; CLIENT_HOSTS.len()]);

impl ClientHosts {
    pub fn start(sim: &mut Sim<'static>) -> Self {
        Self(CLIENT_HOSTS.map(|name| {
            let (queue, arrivals) = mpsc::unbounded_channel();
            sim.client(name, run_clients(arrivals));
            queue
        }))
    }

    /// Starts `work` in the next step. If it fails, so does the simulation.
    pub fn spawn(&self, host: usize, work: impl Future<Output = turmoil::Result> + 'static) {
        assert!(self.0[host].send(Box::pin(work)).is_ok(), "a client host runs as long as the simulation");
    }
}

async fn run_clients(mut arrivals: mpsc::UnboundedReceiver<Work>) -> turmoil::Result {
    let mut clients = JoinSet::new();
    loop {
        tokio::select! {
            biased;
            Some(work) = arrivals.recv() => drop(clients.spawn_local(work)),
            Some(ended) = clients.join_next() => ended??,
            else => return Ok(()),
        }
    }
}
