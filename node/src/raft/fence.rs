//! Reasons why a node with a healthy state must neither serve reads nor take writes.

use std::{collections::BTreeMap, sync::Arc};

use arc_swap::ArcSwap;

/// Who set a fence. Each is lifted separately.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fence {
    /// A later epoch has everything that this node has.
    Superseded,
    /// This node is a fork of a cluster that may still work.
    Fork,
    /// The backup store may have a history that this node lacks. An empty node forms no cluster then.
    Store,
    /// The backup store has a later epoch, and searches do not warn of that yet.
    UnreportedLoss,
    /// The backup store proves a rollback. The node also grants no votes.
    RolledBack,
}

/// The fences of one node. Clones share them.
#[derive(Clone, Default)]
pub struct Fences(Arc<ArcSwap<BTreeMap<Fence, String>>>);

impl Fences {
    /// Sets a fence, or lifts it with `None`. Callers see the reason, so it names no address.
    pub fn set(&self, fence: Fence, reason: Option<&str>) {
        self.0.rcu(|fences| {
            let others = fences.iter().filter(|(other, _)| **other != fence).map(|(other, why)| (*other, why.clone()));
            others.chain(reason.map(|reason| (fence, reason.to_owned()))).collect::<BTreeMap<_, _>>()
        });
    }

    /// True while `fence` is set.
    pub fn has(&self, fence: Fence) -> bool {
        self.0.load().contains_key(&fence)
    }

    /// The reason of the first fence that is set.
    pub fn reason(&self) -> Option<String> {
        self.0.load().values().next().cloned()
    }
}
