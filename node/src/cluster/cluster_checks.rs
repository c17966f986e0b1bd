//! The checks that compare the members: fault tolerance, backups, trust settings and token keys.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::atomic::{AtomicBool, Ordering},
};

use alert_cluster_config::identity::Issued;
use alert_core::{
    pb::{self, PeerCondition},
    state::{Revoked, leases::Lease, warnings::read_acknowledgements},
};
use alert_raft::RaftNode;
use alert_runtime::{
    backend::AdminError,
    health::{Condition, Effect},
};
use parking_lot::Mutex;

use super::{leases, may_stop::may_stop};

fn fingerprint(bytes: &[u8]) -> u64 {
    u64::from_le_bytes(
        *blake3::derive_key("alertstore peer condition", bytes).first_chunk().expect("a key has 32 bytes"),
    )
}

/// What this node publishes for the comparisons.
pub struct ClusterChecks {
    node: RaftNode,
    /// Those that events have reported.
    reported_leases: Mutex<Vec<Lease>>,
    published: Mutex<PeerCondition>,
    /// The revocations in force.
    pub revoked: Mutex<Revoked>,
    /// Peers count this node as stopped.
    pub is_leaving: AtomicBool,
}

impl ClusterChecks {
    pub fn new(node: RaftNode) -> Self {
        Self {
            node,
            reported_leases: Mutex::default(),
            published: Mutex::default(),
            revoked: Mutex::default(),
            is_leaving: false.into(),
        }
    }

    /// Tells the peers which TLS settings are in force here.
    #[cfg(feature = "rocksdb")]
    pub fn publish_trust(&self, tls: &alert_cluster_config::tls::NodeTlsSet) {
        // Nodes with the same keys accept each other's tokens, whichever key is first.
        let mut keys = [&[tls.token_key], tls.other_token_keys()].concat();
        keys.sort_unstable();
        keys.dedup();
        let (trust, token_key) = (fingerprint(tls.trust_summary().as_bytes()), fingerprint(keys.as_flattened()));
        let (serial, issuer) =
            tls.issued().map_or((0, 0), |own| (fingerprint(own.serial.as_bytes()), fingerprint(&own.issuer)));
        let mut condition = self.published.lock();
        *condition = PeerCondition { trust, token_key, serial, issuer, ..*condition };
    }

    /// Tells the peers whether backups are taken here.
    pub fn publish_backups(&self, has_backups: bool) {
        self.published.lock().has_backups = has_backups;
    }

    /// This node's facts, as of now.
    pub fn condition(&self) -> PeerCondition {
        let published = self.published.lock();
        // Under the lock, so that an older result never replaces a newer one.
        self.node.detect_conditions();
        PeerCondition { is_ready: self.is_ready(), ..*published }
    }

    /// Unlike `/readyz`, it is false as soon as the quorum is late.
    pub fn is_ready(&self) -> bool {
        !self.node.health().has(Effect::Unready) && !self.is_leaving.load(Ordering::SeqCst) && self.node.is_serving()
    }

    /// Pings the members, and says why `ids` may not stop.
    pub async fn may_stop(&self, ids: &[u64]) -> Result<(), String> {
        let others = self.node.pongs().await.into_iter().filter_map(|(id, pong)| Some((id, pong?.condition)));
        let connected = others.chain([(self.node.id(), Some(self.condition()))]).collect();
        let leases = leases::open(&self.node).ok_or("this node cannot read which nodes are in maintenance")?;
        may_stop(
            ids,
            self.node.view().membership().membership().get_joint_config(),
            &ready(&connected),
            &leases::members(&self.node, &leases),
        )
    }

    /// Every node warns of every lease, because its own nodes may be down.
    fn detect_leases(&self, leases: &[Lease]) {
        let (health, own) = (self.node.health(), &self.node.options().node);
        let mut reported = self.reported_leases.lock();
        for lease in leases.iter().filter(|it| !reported.contains(it) && self.node.view().leads()) {
            health.record(pb::NodeEventKind::Membership, &lease.to_proto().describe(), "");
        }
        for ended in
            reported.iter().filter(|it| leases.iter().all(|open| open.target != it.target) && self.node.view().leads())
        {
            let cause = if self.node.host().clock.wall_ms() < ended.until_ms {
                "an operator ended it"
            } else {
                "its time is up"
            };
            health.record(
                pb::NodeEventKind::Membership,
                &format!("the maintenance of {} is over", ended.target.name()),
                cause,
            );
        }
        leases.clone_into(&mut reported);
        // The ops port shows the checks, so they name no person.
        let text = |it: &Lease| {
            let described = pb::Lease { holder: String::new(), reason: String::new(), ..it.to_proto() }.describe();
            format!("{described}; end that with 'alertctl cluster undrain {}'", it.target.name())
        };
        let text = (!leases.is_empty()).then(|| Vec::from_iter(leases.iter().map(text)).join("; "));
        let is_covered = leases.iter().any(|it| it.target.covers(&own.name, &own.data_centre));
        health.set(Condition::Drained, text.clone().filter(|_| is_covered));
        health.set(Condition::OthersDrained, text.filter(|_| !is_covered));
    }

    pub(super) async fn check_unused(&self, certificate: &Issued) -> Result<(), AdminError> {
        let others = self.node.pongs().await.into_iter().filter_map(|(id, pong)| Some((id, pong?.condition?)));
        let user = others.chain([(self.node.id(), self.condition())]).find(|(_, it)| {
            it.serial == fingerprint(certificate.serial.as_bytes())
                && (certificate.issuer.is_empty() || it.issuer == fingerprint(&certificate.issuer))
        });
        user.map_or(Ok(()), |(id, _)| {
            Err(AdminError::Refused(format!(
                "node {id} uses this certificate; first give it a new one, or remove the node"
            )))
        })
    }

    /// Updates the conditions of consensus and of the cluster. Returns true if this node may stop.
    pub(super) fn detect(&self) -> bool {
        let health = self.node.health();
        let stored = self.node.storage().state.read().ok().and_then(|view| read_acknowledgements(&view).ok());
        let (mut in_force, now_ms) = (stored.unwrap_or_default(), self.node.host().clock.wall_ms());
        in_force.retain(|_, it| now_ms < it.until_ms);
        health.set_acknowledgements(in_force);
        let leases = leases::open(&self.node);
        leases.iter().for_each(|it| self.detect_leases(it));
        health.set(Condition::AddressOutdated, outdated_address(&self.node));
        let (membership, own) = (self.node.view().membership(), self.condition());
        // The connected members. One of an older release tells nothing.
        let mut connected = BTreeMap::from([(self.node.id(), Some(own))]);
        connected
            .extend(membership.nodes().filter_map(|(id, _)| Some((*id, self.node.peers().measured(*id)?.condition))));
        let ready = ready(&connected);
        let voters = Vec::from_iter(membership.voter_ids().filter_map(|id| {
            Some((
                &*membership.get_node(&id)?.data_centre,
                ready.contains(&id) || connected.get(&id).is_some_and(Option::is_none),
            ))
        }));
        if voters.is_empty() {
            return true;
        }
        health.clear(Condition::FormationWaits);
        let (is_exhausted, detail) = tolerance(&voters);
        health.report(Condition::NoTolerance, is_exhausted, detail);
        let risk = |site| format!("the loss of site {site} stops the cluster: it has half or more of the voters");
        health.set(Condition::MajoritySite, majority_site(&voters).map(risk));
        let advice = "no connected node reports backups; set backup.store (docs/backup.md)";
        health.set(Condition::NoBackups, connected.values().flatten().all(|it| !it.has_backups).then_some(advice));
        let compare = |differs, uncompared, what: &str, of: fn(&PeerCondition) -> u64| {
            let list = |is_wanted: &dyn Fn(Option<u64>) -> bool| {
                let ids = membership
                    .nodes()
                    .map(|(id, _)| id)
                    .filter(|id| is_wanted(connected.get(id).and_then(Option::as_ref).map(of)));
                Vec::from_iter(ids.map(|id| format!("node {id}"))).join(", ")
            };
            let (differing, unknown) =
                (list(&|other| other.is_some_and(|other| other != of(&own))), list(&|other| other.is_none()));
            health.check(
                differs,
                (!differing.is_empty()).then(|| format!("{what} on {differing}")),
                "the same on every node",
            );
            health.set(uncompared, (!unknown.is_empty()).then(|| format!("not compared with {unknown}")));
        };
        let what = "the CAs, their rights or their revocations are different";
        compare(Condition::TrustDiffers, Condition::TrustUncompared, what, |it| it.trust);
        compare(Condition::TokenKeyDiffers, Condition::TokenKeyUncompared, "the token key is different", |it| {
            it.token_key
        });
        let configs = membership.membership().get_joint_config();
        self.node.is_serving()
            && leases.is_some_and(|it| {
                may_stop(&[self.node.id()], configs, &ready, &leases::members(&self.node, &it)).is_ok()
            })
    }
}

fn ready(connected: &BTreeMap<u64, Option<PeerCondition>>) -> BTreeSet<u64> {
    connected.iter().filter(|(_, it)| it.is_some_and(|it| it.is_ready)).map(|(id, _)| *id).collect()
}

fn outdated_address(node: &RaftNode) -> Option<String> {
    let (own, listed) = (&node.options().node, node.view().node(node.id())?);
    ((&listed.raft_address, &listed.client_address) != (&own.raft_address, &own.client_address)).then(|| {
        format!(
            "this node advertises {} and {}, but the membership has {} and {}; the leader updates it once it reaches \
             the advertised Raft address",
            own.client_address, own.raft_address, listed.client_address, listed.raft_address
        )
    })
}

/// `voters`: the site of each, and whether it is ready. Returns true if no further voter may fail.
fn tolerance(voters: &[(&str, bool)]) -> (bool, String) {
    let needed = voters.len() / 2 + 1;
    let ready_outside = |lost: &str| voters.iter().filter(|(site, is_ready)| *is_ready && *site != lost).count();
    let sites = BTreeSet::from_iter(
        voters.iter().filter(|(site, is_ready)| *is_ready && ready_outside(site) >= needed).map(|(site, _)| *site),
    );
    let sites = if sites.is_empty() {
        "no site may fail".into()
    } else {
        format!("one of these sites may fail: {}", Vec::from_iter(sites).join(", "))
    };
    let (ready, all) = (ready_outside(""), voters.len());
    let detail =
        format!("{ready} of {all} voters are ready, and {} more may fail; {sites}", ready.saturating_sub(needed));
    (ready <= needed, detail)
}

fn majority_site<'a>(voters: &[(&'a str, bool)]) -> Option<&'a str> {
    voters
        .iter()
        .map(|(site, _)| *site)
        .find(|site| 2 * voters.iter().filter(|(other, _)| other == site).count() >= voters.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tolerance_counts_only_ready_voters() {
        let mut voters = [("a", true), ("a", true), ("b", true), ("b", true), ("c", true)];
        assert_eq!(
            tolerance(&voters).1,
            "5 of 5 voters are ready, and 2 more may fail; one of these sites may fail: a, b, c"
        );
        voters[0].1 = false;
        assert_eq!(
            tolerance(&voters).1,
            "4 of 5 voters are ready, and 1 more may fail; one of these sites may fail: a, c"
        );
        voters[2].1 = false;
        assert_eq!(tolerance(&voters), (true, "3 of 5 voters are ready, and 0 more may fail; no site may fail".into()));
        assert_eq!([5, 4, 3].map(|count| majority_site(&voters[..count])), [None, Some("a"), Some("a")]);
    }
}
