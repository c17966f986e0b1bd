//! Checks an empty answer for an alert, so that a mistyped id or source never means "nobody saw it".

use alert_base::time::from_ms;
use alert_client::{StreamExt, pb};

use super::{nodes, query::Query};
use crate::{
    App,
    exit::{Exit, Failure},
    output::say,
};

/// Fails unless the store or a log knows the alert.
async fn check_id(evidence: Query, app: Option<&App>, alert_id: &str) -> Result<(), Failure> {
    let Some(app) = app else {
        say("No record has this id. With --offline, it cannot be checked.");
        return Ok(());
    };
    let alerts = vec![pb::AuditDisclosure { alert_id: alert_id.into(), ..Default::default() }];
    let request = pb::RecogniseAlertsRequest { context: evidence.request.context.clone(), read: None, alerts };
    let filter = pb::AuditFilter { alert_id: alert_id.into(), ..Default::default() };
    if app.client.recognise_alerts(request).await?.known == [true] || has_record(evidence, Some(app), filter).await? {
        return Ok(());
    }
    let message = format!("the store has no alert {alert_id}, and no audit record that was read names it");
    Err(Failure { exit: Exit::NotFound, message })
}

/// For SOURCE:ID, fails unless SOURCE is a live source now, or the logs show that it was one.
pub async fn check(query: &Query, app: Option<&App>) -> Result<(), Failure> {
    let Some(alert_id) = query.request.filter.as_ref().map(|it| &it.alert_id).filter(|it| !it.is_empty()) else {
        return Ok(());
    };
    let (mut evidence, mut refusal) = (query.clone(), None);
    (evidence.request.from, evidence.request.until) = (None, None);
    let Some((source, id)) = alert_id.split_once(':') else { return check_id(evidence, app, alert_id).await };
    if let Some(app) = app {
        for (address, _) in nodes::probe(app, &query.skipped).await? {
            match confirm(app, &address, &query.request).await {
                Ok(()) => return Ok(()),
                Err(error) => refusal = Some(error),
            }
        }
    }
    if let Some(refusal) = refusal {
        let is_former = has_record(evidence, app, pb::AuditFilter { source: source.into(), ..Default::default() });
        return if is_former.await? { Ok(()) } else { Err(refusal.into()) };
    }
    // Archives do not list the live sources, but they show whether the id is that of a stored alert.
    if let Ok(id) = uuid::Uuid::parse_str(id)
        && has_record(query.clone(), app, pb::AuditFilter { alert_id: id.to_string(), ..Default::default() }).await?
    {
        return Err(Failure::usage(format!("{id} is a stored alert; give the UUID alone")));
    }
    say(format_args!("No record has this id. With --offline, the source name '{source}' cannot be checked."));
    Ok(())
}

/// Asks one node whether the source is live. The time range is empty, so it reads no records.
async fn confirm(app: &App, address: &str, request: &pb::FindAuditRequest) -> Result<(), alert_client::Error> {
    let time = Some(from_ms(1));
    let request = pb::FindAuditRequest { require_live_source: true, from: time, until: time, ..request.clone() };
    app.client.at_node(address).pages(request).next().await.transpose().map(drop)
}

async fn has_record(mut query: Query, app: Option<&App>, filter: pb::AuditFilter) -> Result<bool, Failure> {
    query.request.filter = Some(filter);
    let mut is_found = false;
    let stop = |_| {
        is_found = true;
        Err(Failure::failed("one record is enough"))
    };
    let result = query.read(app, stop).await;
    if is_found { Ok(true) } else { result.map(|_| false) }
}
