//! Monitors the node's own certificate, its CAs and their CRLs.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_cluster_config::{
    expiry::Expiry,
    tls::{CaStatus, NodeTls},
};
use alert_core::alert::time::iso_text;
use alert_raft::RaftNode;
use alert_runtime::{
    health::{Condition, Duty, Health, Round},
    net::Transport,
    ops::metric,
};
use metrics::gauge;

const INTERVAL: Duration = Duration::from_secs(1);

/// Keeps the checks `certificate` and `trust` and their metrics up to date.
pub struct Certificates {
    transport: Arc<Transport>,
    gauges: BTreeMap<String, bool>,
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
            let deltas = set.delta_warnings();
            node.health().set(Condition::DeltaCrls, (!deltas.is_empty()).then(|| deltas.join("; ")));
        }
        Some(INTERVAL)
    }
}

/// Verifies the certificate as a peer would. So the check also fails if the clock is before the start of its validity.
fn check_own(tls: &NodeTls, health: &Health) {
    let expires_s = tls.current().expires_s;
    let Err(error) = tls.check_own() else {
        return health.check(Condition::CertificateInvalid, None, &format!("valid until {}", date(expires_s)));
    };
    health.raise(Condition::CertificateInvalid, format!("{error}; renew it and reload, or correct the clock"));
}

/// Subjects may name persons, so the check only counts.
fn check_callers(tls: &NodeTls, node: &RaftNode) {
    let all = tls.callers().list((node.host().clock.wall_ms() / 1000) as i64);
    let count = all.iter().filter(|it| it.is_locked_out).count();
    let problem = format!("certificates refused lately: {count}; see 'alertctl cluster callers'");
    node.health().set(Condition::CallersRefused, (count > 0).then_some(problem));
}

/// The problems of CAs and CRLs that do not stop the node, each with its remedy.
pub fn trust_warnings(cas: &[CaStatus], now_ms: u64) -> Vec<String> {
    let now_s = (now_ms / 1000) as i64;
    let passed = Expiry::of_cas(cas, now_s).into_iter().filter(|it| it.breaks_trust(now_s));
    let mut warnings = Vec::from_iter(passed.filter_map(|it| it.warning));
    for CaStatus { name, without_crl, sibling_warning, .. } in cas {
        warnings.extend(sibling_warning.clone());
        warnings.extend(without_crl.iter().map(|issuer| {
            format!("the CA '{name}' has no complete CRL from '{issuer}'; add it to the CRL file and reload")
        }));
    }
    warnings
}

/// `known`: the CAs exported so far. A series cannot be removed, so a CA that is gone gets values that raise no alert.
fn export(cas: &[CaStatus], known: &mut BTreeMap<String, bool>) {
    known.values_mut().for_each(|trusts_siblings| *trusts_siblings = false);
    for ca in cas {
        // Files in different directories can have the same name: the worst value counts.
        *known.entry(ca.name.clone()).or_default() |= ca.sibling_warning.is_some();
    }
    for (name, trusts_siblings) in known.iter() {
        gauge!(metric::CA_TRUSTS_SIBLINGS, "ca" => name.clone()).set(u8::from(*trusts_siblings));
    }
}

fn date(time_s: i64) -> String {
    iso_text(u64::try_from(time_s).unwrap_or(0).saturating_mul(1000))
}
