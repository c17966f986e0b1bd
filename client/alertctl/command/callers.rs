//! `alertctl cluster callers`.

use std::collections::BTreeMap;

use alert_base::time::field_ms;
use alert_client::{Timestamp, json, pb, present};
use futures::future::join_all;

use super::cluster::{NO_CLUSTER, STATUS_PATIENCE};
use crate::{
    App,
    exit::{Exit, Failure},
    output::{say, table},
};

/// Joins the lists of all members.
pub async fn run(app: &App) -> Result<Exit, Failure> {
    let nodes = app.client.admin().topology().await?.nodes;
    let admin = app.client.with_deadline(app.client.defaults().deadline.unwrap_or(STATUS_PATIENCE)).admin();
    let mut reports = join_all(nodes.iter().map(|node| admin.access_of(node, true))).await;
    if reports.iter().all(Result::is_err) {
        let no_cluster = Failure { exit: Exit::Unavailable, message: NO_CLUSTER.into() };
        return Err(reports.pop().and_then(Result::err).map_or(no_cluster, Failure::from));
    }
    let mut all = BTreeMap::new();
    for it in reports.iter().flatten().flat_map(|it| &it.callers) {
        all.entry((&it.subject, &it.issuer, &it.serial))
            .and_modify(|known| merge(known, it))
            .or_insert_with(|| it.clone());
    }
    let mut report = pb::AccessReport { callers: all.into_values().collect(), ..Default::default() };
    report.callers.sort_by_key(|it| (!it.is_locked_out, !it.is_expiring));
    let callers = json::to_value(&report).get("callers").cloned().unwrap_or(serde_json::json!([]));
    app.output.value(&serde_json::json!({ "callers": callers }), || {
        table(
            ["WARNING", "CALLER", "ISSUER", "SERIAL", "EXPIRES", "LAST ADMITTED", "REFUSALS", "LAST REFUSAL"],
            report.callers.iter().map(row),
        )
    })?;
    for (node, error) in nodes.iter().zip(&reports).filter_map(|(node, it)| Some((node, it.as_ref().err()?))) {
        say(format_args!("MISSING: the callers of {}: {error}", node.name));
    }
    Ok(if reports.iter().all(Result::is_ok) { Exit::Ok } else { Exit::Partial })
}

fn merge(known: &mut pb::RecentCaller, more: &pb::RecentCaller) {
    known.refusals += more.refusals;
    known.is_locked_out |= more.is_locked_out;
    known.is_expiring |= more.is_expiring;
    if field_ms(&more.admitted_at) > field_ms(&known.admitted_at) {
        (known.admitted_at, known.expires_at, known.identity) =
            (more.admitted_at, more.expires_at, more.identity.clone());
    }
    if field_ms(&more.refused_at) > field_ms(&known.refused_at) {
        (known.refused_at, known.reason) = (more.refused_at, more.reason.clone());
    }
}

fn row(it: &pb::RecentCaller) -> [String; 8] {
    let time = |at: &Option<Timestamp>| at.as_ref().map(present::time).unwrap_or_default();
    [
        if it.is_locked_out {
            "REFUSED"
        } else if it.is_expiring {
            "EXPIRING"
        } else {
            ""
        }
        .into(),
        if it.identity.is_empty() { &it.subject } else { &it.identity }.clone(),
        it.issuer.clone(),
        it.serial.clone(),
        time(&it.expires_at),
        time(&it.admitted_at),
        it.refusals.to_string(),
        format!("{} {}", time(&it.refused_at), it.reason),
    ]
}
