//! The gate for outgoing calls, which is closed on a drill copy.
//!
//! A node calls out in four ways, and each asks here: links to partners and live sources, backup stores, the Raft
//! addresses in its configuration, and the export of spans. The mark is in the state, so added nodes have it too.

use std::{io, sync::Arc, time::Duration};

pub use alert_runtime::backend::gate::CALLS_NOBODY;
use alert_runtime::{
    backend::gate::CallGate,
    health::{Condition, Health},
    ops::trace,
    seam::{Connector, Io, PeerTarget},
};
use futures::future::BoxFuture;

use crate::{fork::Fork, state::StateStore};

const INTERVAL: Duration = Duration::from_secs(1);

#[derive(Clone)]
pub struct Gate(StateStore);

impl Gate {
    pub fn start(state: &StateStore, health: &Health) -> Self {
        let (gate, health) = (Self(state.clone()), health.clone());
        gate.announce(&health);
        health.job("drill notice").repeat(&gate, move |gate: Self| {
            gate.announce(&health);
            std::future::ready(Some(INTERVAL))
        });
        gate
    }

    /// `None` if the state cannot be read.
    fn is_drill(&self) -> Option<bool> {
        Some(self.0.epoch() > 1 && Fork::read(&self.0.read().ok()?).ok()?.is_some_and(|it| it.is_drill))
    }

    pub fn is_closed(&self) -> bool {
        self.is_drill() != Some(false)
    }

    fn announce(&self, health: &Health) {
        if self.is_drill() == Some(true) && health.raise(Condition::Drill, CALLS_NOBODY) {
            trace::stop_export();
            tracing::warn!("{CALLS_NOBODY}");
        }
    }

    /// `listed` are the configured initial members, which may be those of the real cluster.
    pub fn peers(&self, inner: Arc<dyn Connector>, listed: Vec<String>) -> Arc<dyn Connector> {
        Arc::new(Peers { gate: self.clone(), inner, listed })
    }
}

impl CallGate for Gate {
    fn is_closed(&self) -> bool {
        Gate::is_closed(self)
    }
}

struct Peers {
    gate: Gate,
    inner: Arc<dyn Connector>,
    listed: Vec<String>,
}

type Connecting = BoxFuture<'static, io::Result<Box<dyn Io>>>;

impl Connector for Peers {
    fn connect(&self, target: PeerTarget) -> Connecting {
        self.if_allowed(target, |target| self.inner.connect(target))
    }

    fn connect_with_segments(&self, target: PeerTarget, bytes_max: u32) -> Connecting {
        self.if_allowed(target, |target| self.inner.connect_with_segments(target, bytes_max))
    }
}

impl Peers {
    fn if_allowed(&self, target: PeerTarget, connect: impl FnOnce(PeerTarget) -> Connecting) -> Connecting {
        let is_member = || self.gate.0.raft_meta().membership.nodes().any(|(_, it)| it.raft_address == target.address);
        if self.listed.contains(&target.address) && self.gate.is_closed() && !is_member() {
            return Box::pin(async {
                Err(io::Error::other("a drill copy calls no address in cluster.initial_members"))
            });
        }
        connect(target)
    }
}
