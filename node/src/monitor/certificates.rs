//! Monitors the node's own certificate, its CAs and their CRLs.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_cluster_config::tls::{CaStatus, NodeTls};
use alert_core::alert::time::iso_text;
use metrics::gauge;

use crate::{
    health::{Condition, Duty, Health, Round},
    net::Transport,
    ops::metric,
    raft::RaftNode,
};

const INTERVAL: Duration = Duration::from_secs(1);

/// Keeps the checks `certificate` and `trust` and their metrics up to date.
pub struct Certificates {
    transport: Arc<Transport>,
    gauges: BTreeMap<String, [f64; 3]>,
    warned: Vec<String>,
}

impl Certificates {
    pub fn new(transport: Arc<Transport>) -> Self {
        Self { transport, gauges: BTreeMap::new(), warned: Vec::new() }
    }
}

impl Duty<RaftNode> for Certificates {
    async fn round(&mut self, node: &RaftNode) -> Round {
        if let Some(tls) = self.transport.tls() {
            check_own(tls, node.health());
            let set = tls.current();
            export(&set.cas, &mut self.gauges);
            check_callers(tls, node);
            let warnings =
                [set.faults(), &set.warnings(), &trust_warnings(&set.cas, node.host().clock.wall_ms())].concat();
            for warning in warnings.iter().filter(|warning| !self.warned.contains(*warning)) {
                tracing::warn!("{warning}");
            }
            let problem = (!warnings.is_empty()).then(|| warnings.join("; "));
            node.health().check(Condition::TrustProblem, problem, "no problem with CAs or CRLs");
            self.warned = warnings;
        }
        Some(INTERVAL)
    }
}

/// Verifies the certificate as a peer would. So the check also fails if the clock is before the start of its validity.
fn check_own(tls: &NodeTls, health: &Health) {
    let expires_s = tls.current().expires_s;
    gauge!(metric::CERTIFICATE_EXPIRES).set(expires_s as f64);
    let Err(error) = tls.check_own() else {
        return health.check(Condition::CertificateInvalid, None, &format!("valid until {}", date(expires_s)));
    };
    let detail = format!("{error}; renew it and reload, or correct the clock");
    if health.raise(Condition::CertificateInvalid, &detail) {
        tracing::error!("{detail}");
    }
}

/// Subjects may name persons, so the checks only count.
fn check_callers(tls: &NodeTls, node: &RaftNode) {
    let all = tls.callers().list((node.host().clock.wall_ms() / 1000) as i64);
    for (condition, count, what) in [
        (Condition::CallersRefused, all.iter().filter(|it| it.is_locked_out).count(), "refused lately"),
        (Condition::CallersExpiring, all.iter().filter(|it| it.is_expiring).count(), "that expire within 14 days"),
    ] {
        node.health().set(
            condition,
            (count > 0).then(|| format!("certificates {what}: {count}; see 'alertctl cluster callers'")),
        );
    }
}

/// The problems of CAs and CRLs that do not stop the node, each with its remedy.
pub fn trust_warnings(cas: &[CaStatus], now_ms: u64) -> Vec<String> {
    let passed = |time_s: Option<i64>| time_s.filter(|time_s| *time_s < (now_ms / 1000) as i64).map(date);
    let mut warnings = Vec::new();
    for CaStatus { name, expires_s, crl_next_update_s, without_crl, sibling_warning } in cas {
        warnings.extend(sibling_warning.clone());
        warnings.extend(
            passed(*expires_s).map(|at| format!("a certificate of the CA '{name}' expired at {at}; rotate the CA")),
        );
        warnings.extend(passed(*crl_next_update_s).map(|at| {
            format!("the CRL of the CA '{name}' was due for an update at {at}; install the current one and reload")
        }));
        warnings.extend(without_crl.iter().map(|issuer| {
            format!("the CA '{name}' has no complete CRL from '{issuer}'; add it to the CRL file and reload")
        }));
    }
    warnings
}

/// `known`: the CAs exported so far. A series cannot be removed, so a CA that is gone gets values that raise no alert.
fn export(cas: &[CaStatus], known: &mut BTreeMap<String, [f64; 3]>) {
    const HARMLESS: [f64; 3] = [f64::INFINITY, f64::INFINITY, 0.0];
    known.values_mut().for_each(|values| *values = HARMLESS);
    for ca in cas {
        // Files in different directories can have the same name: the worst value counts.
        let [expires, next_update, siblings] = known.entry(ca.name.clone()).or_insert(HARMLESS);
        *expires = ca.expires_s.map_or(*expires, |time_s| expires.min(time_s as f64));
        *next_update = ca.crl_next_update_s.map_or(*next_update, |time_s| next_update.min(time_s as f64));
        *siblings = siblings.max(f64::from(u8::from(ca.sibling_warning.is_some())));
    }
    for (name, [expires, next_update, siblings]) in known.iter() {
        gauge!(metric::CA_EXPIRES, "ca" => name.clone()).set(*expires);
        gauge!(metric::CRL_NEXT_UPDATE, "ca" => name.clone()).set(*next_update);
        gauge!(metric::CA_TRUSTS_SIBLINGS, "ca" => name.clone()).set(*siblings);
    }
}

fn date(time_s: i64) -> String {
    iso_text(u64::try_from(time_s).unwrap_or(0).saturating_mul(1000))
}
