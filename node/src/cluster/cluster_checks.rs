//! The checks that compare the members: fault tolerance, backups, trust settings and token keys.

use std::collections::{BTreeMap, BTreeSet};

use alert_cluster_config::{identity::Issued, tls::NodeTlsSet};
use alert_core::{
    pb::{self, Check, PeerCondition},
    state::Revoked,
};
use futures::future::join_all;
use tokio::time::timeout;

use super::{
    node::{Inner, RaftNode},
    tasks::feature_gate::other_members,
};
use crate::backend::AdminError;

fn fingerprint(bytes: &[u8]) -> u64 {
    u64::from_le_bytes(
        *blake3::derive_key("alertstore peer condition", bytes).first_chunk().expect("a key has 32 bytes"),
    )
}

impl RaftNode {
    /// Tells the peers which TLS settings are in force here.
    pub fn publish_trust(&self, tls: &NodeTlsSet) {
        let (trust, token_key) = (fingerprint(tls.trust_summary().as_bytes()), fingerprint(&tls.token_key));
        let (serial, issuer) =
            tls.issued().map_or((0, 0), |own| (fingerprint(own.serial.as_bytes()), fingerprint(&own.issuer)));
        let mut condition = self.0.profile.condition.lock();
        *condition = PeerCondition { trust, token_key, serial, issuer, ..*condition };
    }

    /// Tells the peers whether backups are taken here.
    pub fn publish_backups(&self, has_backups: bool) {
        self.0.profile.condition.lock().has_backups = has_backups;
    }

    /// Tells operators that these revocations are in force here.
    pub fn publish_revocations(&self, revoked: Revoked) {
        *self.0.profile.revoked.lock() = revoked;
    }
}

impl Inner {
    pub(super) fn condition(&self) -> PeerCondition {
        let published = *self.profile.condition.lock();
        PeerCondition { is_ready: self.is_ready(), ..published }
    }

    /// Pings every other member now; `None` for one that does not answer.
    pub(super) async fn pongs(&self) -> Vec<(u64, Option<pb::PeerPong>)> {
        join_all(other_members(&self.cluster, &self.peers).await.into_iter().map(|(id, connection)| async move {
            let ping = async { connection.ok()?.link_client().ping(pb::PeerPing {}).await.ok() };
            (id, timeout(self.peers.reply_timeout(id), ping).await.ok().flatten().map(tonic::Response::into_inner))
        }))
        .await
    }

    pub(super) async fn check_unused(&self, certificate: &Issued) -> Result<(), AdminError> {
        let others = self.pongs().await.into_iter().filter_map(|(id, pong)| Some((id, pong?.condition?)));
        let user = others.chain([(self.options.node_id, self.condition())]).find(|(_, it)| {
            it.serial == fingerprint(certificate.serial.as_bytes())
                && (certificate.issuer.is_empty() || it.issuer == fingerprint(&certificate.issuer))
        });
        user.map_or(Ok(()), |(id, _)| {
            Err(AdminError::Refused(format!(
                "node {id} uses this certificate; first give it a new one, or remove the node"
            )))
        })
    }

    pub(super) fn cluster_checks(&self) -> Vec<Check> {
        let (membership, own) = (self.cluster.membership(), self.condition());
        // The connected members. One of an older release tells nothing.
        let mut connected = BTreeMap::from([(self.options.node_id, Some(own))]);
        connected.extend(membership.nodes().filter_map(|(id, _)| Some((*id, self.peers.measured(*id)?.condition))));
        let is_up = |id| connected.get(&id).is_some_and(|it| it.is_none_or(|it| it.is_ready));
        let voters = Vec::from_iter(
            membership.voter_ids().filter_map(|id| Some((&*membership.get_node(&id)?.data_centre, is_up(id)))),
        );
        if voters.is_empty() {
            return Vec::new();
        }
        let mut checks = vec![tolerance(&voters)];
        checks.extend(majority_site(&voters).map(|site| {
            Check::warn(
                "sites",
                &format!("the loss of site {site} stops the cluster: it has half or more of the voters"),
            )
        }));
        if connected.values().flatten().all(|it| !it.has_backups) {
            checks.push(Check::warn("backups", "no connected node reports backups; set backup.store (docs/backup.md)"));
        }
        let compare = |name: &str, what: &str, of: fn(&PeerCondition) -> u64| {
            let list = |is_wanted: &dyn Fn(Option<u64>) -> bool| {
                let ids = membership
                    .nodes()
                    .map(|(id, _)| id)
                    .filter(|id| is_wanted(connected.get(id).and_then(Option::as_ref).map(of)));
                Vec::from_iter(ids.map(|id| format!("node {id}"))).join(", ")
            };
            match (list(&|other| other.is_some_and(|other| other != of(&own))), list(&|other| other.is_none())) {
                (differing, _) if !differing.is_empty() => {
                    Check { name: name.into(), ok: false, detail: format!("{what} on {differing}") }
                }
                (_, unknown) if !unknown.is_empty() => Check::warn(name, &format!("not compared with {unknown}")),
                _ => Check { name: name.into(), ok: true, detail: "the same on every node".into() },
            }
        };
        checks
            .push(compare("trust settings", "the CAs, their rights or their revocations are different", |it| it.trust));
        checks.push(compare("token key", "the token key is different", |it| it.token_key));
        checks
    }
}

/// `voters`: the site of each, and whether it is ready.
fn tolerance(voters: &[(&str, bool)]) -> Check {
    let needed = voters.len() / 2 + 1;
    let ready_outside = |lost: &str| voters.iter().filter(|(site, is_ready)| *is_ready && *site != lost).count();
    let sites = BTreeSet::from_iter(voters.iter().map(|(site, _)| *site).filter(|site| ready_outside(site) >= needed));
    let sites = if sites.is_empty() {
        "no site may fail".into()
    } else {
        format!("one of these sites may fail: {}", Vec::from_iter(sites).join(", "))
    };
    let (ready, all) = (ready_outside(""), voters.len());
    let detail =
        format!("{ready} of {all} voters are ready, and {} more may fail; {sites}", ready.saturating_sub(needed));
    if ready > needed {
        Check { name: "tolerance".into(), ok: true, detail }
    } else {
        Check::warn("tolerance", &detail)
    }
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
            tolerance(&voters).detail,
            "5 of 5 voters are ready, and 2 more may fail; one of these sites may fail: a, b, c"
        );
        voters[0].1 = false;
        assert_eq!(
            tolerance(&voters).detail,
            "4 of 5 voters are ready, and 1 more may fail; one of these sites may fail: a, c"
        );
        voters[2].1 = false;
        assert_eq!(
            tolerance(&voters).warning(),
            Some("3 of 5 voters are ready, and 0 more may fail; no site may fail")
        );
        assert_eq!([5, 4, 3].map(|count| majority_site(&voters[..count])), [None, Some("a"), Some("a")]);
    }
}
