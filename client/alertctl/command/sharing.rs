//! The partners that get an alert, and `alertctl exchange differences`.

use alert_client::{pb, present};

use crate::{
    App,
    exit::{Exit, Failure},
    output::{facts, say, table},
};

/// A comparison is daily, and that of a national store takes hours.
const COMPARISON_AGE_MAX_S: i64 = 2 * 24 * 3600;

/// One line for each agreement. It accompanies a result that stands, so a failure is a line too.
pub async fn recipients(app: &App, alert_id: &str) -> Vec<String> {
    let request = pb::ListRecipientsRequest { alert_id: alert_id.into(), ..Default::default() };
    let line = |it: pb::Recipient| {
        let partner = format!("{} ({})", it.partner.unwrap_or_default().code, it.agreement_id);
        present::one_line(&match (it.is_shared, it.reason.as_str()) {
            (true, "") => format!("shared with {partner}"),
            (true, reason) => format!("NOT STORED by {partner}: {reason}"),
            (false, reason) => format!("NOT SHARED with {partner}: {reason}"),
        })
        .into_owned()
    };
    match app.client.recipients(request).await {
        Ok(found) => found.recipients.into_iter().map(line).collect(),
        Err(error) => vec![format!("the partners that get it could not be listed: {error}")],
    }
}

pub fn differs(comparison: &pb::Comparison) -> bool {
    comparison.is_truncated || !comparison.differences.is_empty()
}

fn is_recent(comparison: &pb::Comparison) -> bool {
    comparison.compared_at.is_some_and(|at| jiff::Timestamp::now().as_second() - at.seconds < COMPARISON_AGE_MAX_S)
}

pub async fn differences(app: &App) -> Result<Exit, Failure> {
    let (client, gaps) = app.client.with_gaps();
    let all = client.comparisons(pb::ListComparisonsRequest::default()).await?;
    app.output.message(&all, |all| match &all.comparisons[..] {
        [] => "no followed source is visible to you, and no partner's store holds a copy".to_owned(),
        all => Vec::from_iter(all.iter().map(one)).join("\n\n"),
    })?;
    let gaps = gaps.take();
    if !gaps.is_empty() {
        say(present::gaps(&gaps));
    }
    let agrees = gaps.is_empty() && all.comparisons.iter().all(|it| is_recent(it) && !differs(it));
    Ok(if agrees { Exit::Ok } else { Exit::Partial })
}

fn one(comparison: &pb::Comparison) -> String {
    let compared = match &comparison.compared_at {
        Some(at) if is_recent(comparison) => present::time(at),
        Some(at) => format!("NOT SINCE {}", present::time(at)),
        None => "NOT YET".to_owned(),
    };
    let head = facts([
        ("source", comparison.source.clone()),
        ("agreement", comparison.agreement_id.clone()),
        ("copy", comparison.holder.clone()),
        ("compared", compared),
        (
            "differences",
            format!(
                "{}{} among the alerts that you may know of",
                if comparison.is_truncated { "more than " } else { "" },
                comparison.differences.len()
            ),
        ),
    ]);
    let rows = comparison.differences.iter().cloned().map(|it| [it.alert_id, it.hit_id, it.reason]);
    if comparison.differences.is_empty() {
        head
    } else {
        format!("{head}\n{}", table(["OWNER'S ALERT", "HIT", "REASON"], rows))
    }
}
