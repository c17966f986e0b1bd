//! Derives the checks and metrics of everything that expires from one list.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_cluster_config::expiry::{Expiry, Kind};
use alert_core::{
    alert::{lapse, time::field_ms},
    pb,
    state::{ViewError, read_agreements},
};
use alert_raft::RaftNode;
use alert_runtime::{
    health::{Condition, Duty, Round},
    net::Transport,
    ops::metric,
    seam::Lane,
};
use metrics::gauge;

const INTERVAL: Duration = Duration::from_secs(1);

fn of_files(node: &RaftNode, transport: Option<&Transport>) -> Vec<Expiry> {
    let now_s = (node.host().clock.wall_ms() / 1000) as i64;
    transport.and_then(Transport::tls).map(|tls| tls.expiries(now_s)).unwrap_or_default()
}

/// As this node's own state has them. Blocks.
fn of_agreements(node: &RaftNode) -> Result<Vec<Expiry>, ViewError> {
    let view = node.storage().state.read().map_err(|error| ViewError(error.to_string()))?;
    let now_ms = view.meta().time_ms.max(node.host().clock.wall_ms());
    let entry = |agreement: pb::Agreement| {
        let ends_ms = field_ms(&agreement.valid_until).filter(|_| agreement.state() != pb::AgreementState::Ended)?;
        let warning = lapse::warning(&agreement, now_ms);
        Some(Expiry::of_agreement(agreement.id, (ends_ms / 1000) as i64, warning))
    };
    let agreements = read_agreements(&view)?;
    // The rule takes the minimum over the nodes, so every agreement has a series. Registering one does not change it.
    agreements.iter().for_each(|it| gauge!(metric::AGREEMENT_LAPSING, "agreement" => it.id.clone()).increment(0));
    Ok(agreements.into_iter().filter_map(entry).collect())
}

/// The earliest comes first. Blocks.
#[cfg(feature = "rocksdb")]
pub(crate) fn list(node: &RaftNode, transport: &Transport) -> Result<Vec<Expiry>, ViewError> {
    let mut all = [of_files(node, Some(transport)), of_agreements(node)?].concat();
    all.sort_by_key(|it| it.expires_s);
    Ok(all)
}

#[derive(Default)]
pub(super) struct Expiries {
    transport: Option<Arc<Transport>>,
    /// They stay while the state cannot be read.
    agreements: Vec<Expiry>,
    gauges: BTreeMap<(Kind, String), Gauges>,
}

#[derive(Clone, Copy)]
struct Gauges {
    expires_s: f64,
    is_due: bool,
}

/// A series cannot be removed, so what is gone gets values that raise no alert.
const GONE: Gauges = Gauges { expires_s: f64::INFINITY, is_due: false };

impl Duty<RaftNode> for Expiries {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let reader = node.clone();
        if let Ok(agreements) = node.host().run(Lane::Read, move || of_agreements(&reader)).await {
            self.agreements = agreements;
        }
        let all = [of_files(node, self.transport.as_deref()), self.agreements.clone()].concat();
        check(node, &all);
        self.export(&all);
        Some(INTERVAL)
    }
}

fn check(node: &RaftNode, all: &[Expiry]) {
    let now_s = (node.host().clock.wall_ms() / 1000) as i64;
    let warnings = |kinds: &[Kind]| {
        let due = all.iter().filter(|it| kinds.contains(&it.kind) && !it.breaks_trust(now_s));
        Some(Vec::from_iter(due.filter_map(|it| it.warning.clone()))).filter(|it| !it.is_empty())
    };
    let health = node.health();
    health.set(Condition::ExpiresSoon, warnings(&[Kind::Node, Kind::Source, Kind::Ca]).map(|it| it.join("; ")));
    health.set(Condition::AgreementLapses, warnings(&[Kind::Agreement]).map(|it| it.join(". ")));
    // Callers may be persons, so this check only counts.
    let count =
        |all: Vec<_>| format!("certificates that expire within 14 days: {}; see 'alertctl cluster callers'", all.len());
    health.set(Condition::CallersExpiring, warnings(&[Kind::Caller]).map(count));
}

impl Expiries {
    pub fn new(transport: Option<Arc<Transport>>) -> Self {
        Self { transport, ..Self::default() }
    }

    fn export(&mut self, all: &[Expiry]) {
        self.gauges.values_mut().for_each(|it| *it = GONE);
        for it in all {
            let name = if it.kind == Kind::Caller { String::new() } else { it.name.clone() };
            if it.kind == Kind::Ca {
                self.gauges.entry((Kind::Crl, name.clone())).or_insert(GONE);
            }
            // Files in different directories can have the same name, and the worst value counts.
            let gauges = self.gauges.entry((it.kind, name)).or_insert(GONE);
            gauges.expires_s = gauges.expires_s.min(it.expires_s as f64);
            gauges.is_due |= it.warning.is_some();
        }
        for ((kind, name), &Gauges { expires_s, is_due }) in &self.gauges {
            gauge!(metric::EXPIRES, "kind" => kind.name(), "name" => name.clone()).set(expires_s);
            match kind {
                Kind::Node => gauge!(metric::CERTIFICATE_EXPIRES).set(expires_s),
                Kind::Ca => gauge!(metric::CA_EXPIRES, "ca" => name.clone()).set(expires_s),
                Kind::Crl => gauge!(metric::CRL_NEXT_UPDATE, "ca" => name.clone()).set(expires_s),
                Kind::Agreement => gauge!(metric::AGREEMENT_LAPSING, "agreement" => name.clone()).set(u8::from(is_due)),
                _ => {}
            }
        }
    }
}
