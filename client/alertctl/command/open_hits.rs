//! Tells the owner of the open hits on alerts that it is about to end.

use std::time::Duration;

use alert_client::{codes, pb, present};

use crate::{App, output::say, preview::batch};

/// The look-up must not hold up a cancellation.
const DEADLINE: Duration = Duration::from_secs(2);
const HITS_MAX: usize = 100;
const ALERTS_SHOWN_MAX: usize = 20;

/// For alerts that are about to be cancelled or erased.
pub async fn describe(app: &App, alert_ids: &[String]) -> Vec<String> {
    let mut lines = list(app, alert_ids).await;
    if app.is_attended() {
        lines.extend(preview(app, alert_ids).await);
    }
    lines
}

/// For a run that is about to be undone. A failure is a warning, because it must not stop the undo.
pub async fn describe_undo(app: &App, run_id: &str) -> Vec<String> {
    let (mut page_token, mut ids, mut failure) = (Vec::new(), Vec::new(), None);
    loop {
        let request = pb::HitsOfUndoRequest { run_id: run_id.into(), page_token, ..Default::default() };
        let page = app.client.hits_of_undo(request).await.unwrap_or_else(|error| {
            failure = Some(format!("warning: failed to look for open hits: {error}"));
            Default::default()
        });
        ids.extend(page.alert_ids);
        page_token = page.next_page_token;
        if page_token.is_empty() {
            break;
        }
    }
    let mut lines = list(app, &ids[..ids.len().min(ALERTS_SHOWN_MAX)]).await;
    lines.extend((!ids.is_empty()).then(|| format!("warning: {}", summary(ids.len()))));
    lines.extend(failure);
    lines
}

/// One line for each open hit. After a failure it warns, and looks no further.
async fn list(app: &App, alert_ids: &[String]) -> Vec<String> {
    let (client, mut lines) = (app.client.with_deadline(DEADLINE), Vec::new());
    for alert_id in alert_ids {
        let request = pb::ListHitsRequest { alert_id: alert_id.clone(), ..Default::default() };
        let all = match client.collect_pages(request, HITS_MAX).await {
            Ok(all) => all,
            // The write reports a malformed id or a wrong role.
            Err(error) if !error.faults.is_empty() || error.code == codes::NOT_PERMITTED => continue,
            Err(error) => {
                say(format_args!("warning: failed to look for open hits: {error}"));
                break;
            }
        };
        lines.extend(all.hits.iter().filter_map(line));
        lines.extend((!all.next_page_token.is_empty()).then(|| format!("OPEN HITS on {alert_id}: there may be more")));
    }
    lines
}

/// The warnings of a preview, which also counts the hits on the alerts' children. A failure leaves them out.
async fn preview(app: &App, alert_ids: &[String]) -> Vec<String> {
    let reason = Some(pb::Code::new("deletion-reason", "error"));
    let cancel = |id: &String| pb::CancelRequest { alert_id: id.clone(), reason: reason.clone(), ..Default::default() };
    let request = pb::PreviewAlertsRequest { cancellations: batch(alert_ids.iter().map(cancel)), ..Default::default() };
    let outcomes = app.client.with_deadline(DEADLINE).preview_alerts(request).await.unwrap_or_default().outcomes;
    let warnings = outcomes.into_iter().flat_map(|it| it.faults).filter(|it| it.code == alert_base::fault::OPEN_HITS);
    warnings.map(|it| format!("warning: {}", present::fault(&it))).collect()
}

/// `None` for a hit that is not open. The hits of a preview do not name their alerts.
pub fn line(hit: &pb::Hit) -> Option<String> {
    let pb::Hit { id, alert_id, outcome, reported_by, reporting_authority, reported_at, .. } = hit.clone();
    let outcome = Some(outcome.unwrap_or_default().value).filter(|it| it != "not-the-subject")?;
    let by = format!("{} {}", reported_by.unwrap_or_default().code, reporting_authority.unwrap_or_default().value);
    let at = reported_at.as_ref().map(present::time).unwrap_or_default();
    let alert = if alert_id.is_empty() { alert_id } else { format!(" on {alert_id}") };
    Some(present::one_line(&format!("OPEN HIT {id}{alert}: {outcome}, reported {at} by {by}")).into_owned())
}

/// For the summary of a sync, or before an import, sync or undo.
pub fn summary(alerts: usize) -> String {
    format!("{alerts} of these alerts have open hits, whose reporters get a notice; run: alertctl hit list")
}
