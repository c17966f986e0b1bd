//! `audit accept`: records that the records of a gap are lost for good.

use alert_client::{json, pb, present};

use super::{
    copy::Archives,
    coverage::{accepted_by, gap_id, now_ms},
    query::Query,
};
use crate::{
    App,
    exit::{Exit, Failure},
};

/// Finds the gap again, so that the auditor accepts exactly the one that was shown.
pub async fn run(app: &App, id: &str, archives: &Archives) -> Result<Exit, Failure> {
    if app.client.defaults().justification.trim().is_empty() {
        return Err(Failure::usage("say why the gap is accepted, with --justification"));
    }
    // No record has this id, so the query reads little more than the indexes.
    let filter = Some(pb::AuditFilter { alert_id: uuid::Uuid::max().to_string(), ..Default::default() });
    let request = pb::FindAuditRequest { filter, ..Default::default() };
    let query = Query { request, archives: archives.open(Some(app)).await?, ..Query::default() };
    let coverage = query.read(Some(app), |_| Ok(())).await?;
    if coverage.facts.has_skipped_store() {
        let remedy = coverage.how_to_read_the_store();
        return Err(Failure::usage(format!("the gap cannot be accepted before the archive is read. {remedy}")));
    }
    let Some((gap, _)) = coverage.assess().gaps.into_iter().find(|(gap, _)| gap_id(gap) == id) else {
        let message = format!("no gap has the id {id} now; repeat the query, and give the same --store and --archive");
        return Err(Failure { exit: Exit::NotFound, message });
    };
    gap.check_acceptable(now_ms()).map_err(|why| Failure::failed(format!("the gap cannot be accepted: {why}")))?;
    let gap_text = coverage.explain(&gap, None);
    let (extent, reason) = (present::one_line(&gap_text.extent), present::one_line(&gap_text.reason));
    app.confirm(&format!(
        "The gap is {extent}:\n  {reason}\nAnswers will still show it, but no longer exit with 5. This cannot be undone."
    ))?;
    let (gap, has_read_archive) = (Some(gap.into()), !coverage.facts.stored_logs.is_empty());
    let answer =
        app.client.accept_audit_gap(pb::AcceptAuditGapRequest { context: None, gap, has_read_archive }).await?;
    let text = answer.accepted.as_ref().map(accepted_by).unwrap_or_default();
    app.output.value(&json::to_value(&answer), || present::wrap(&text, present::WIDTH).join("\n"))?;
    Ok(Exit::Ok)
}
