//! Lists a node's recent callers, and the settings that it should share with the others.

use alert_cluster_config::identity::RecentCaller;
use alert_core::{alert::time::from_ms, pb};

use super::Maintenance;

pub(super) fn report(node: &Maintenance, with_callers: bool) -> pb::AccessReport {
    let in_force = node.config.under(crate::cluster::settings::applied(&node.node).unwrap_or_default());
    let settings = in_force.shared_settings().into_iter().chain(node.shared_options.clone());
    let now_s = (node.host.clock.wall_ms() / 1000) as i64;
    let callers = node.transport.tls().filter(|_| with_callers).map(|tls| tls.callers().list(now_s));
    pb::AccessReport {
        node_id: node.node.id(),
        settings: settings.map(|(name, value)| pb::SharedSetting { name, value }).collect(),
        callers: callers.into_iter().flatten().map(to_proto).collect(),
        answer: None,
    }
}

fn to_proto(it: RecentCaller) -> pb::RecentCaller {
    let time = |seconds: i64| (seconds > 0).then(|| from_ms(seconds as u64 * 1000));
    pb::RecentCaller {
        subject: it.subject,
        issuer: it.issuer,
        serial: it.serial,
        identity: it.identity.map(|it| [it.country, it.authority, it.system, it.role].join("/")).unwrap_or_default(),
        expires_at: time(it.expires_s),
        admitted_at: time(it.admitted_s),
        refused_at: time(it.refused_s),
        refusals: it.refusals,
        reason: it.reason,
        is_locked_out: it.is_locked_out,
        is_expiring: it.is_expiring,
    }
}
