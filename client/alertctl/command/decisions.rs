//! `alertctl decisions`: certificates and restrictions of foreign alerts that need a review.

use alert_client::{pb, present};
use clap::{Args, Subcommand};

use super::change::written;
use crate::{
    App,
    exit::{Exit, Failure},
    output::{say, shortened, table},
};

const SUBJECT_CHARACTERS_MAX: usize = 40;

/// Arguments of `decisions`.
#[derive(Args)]
pub struct Decisions {
    #[command(subcommand)]
    pub verb: Option<Verb>,
}

#[derive(Subcommand)]
pub enum Verb {
    /// Close a review, and leave the alert as it is. To change the alert, use `certify` or `lift` instead.
    Close {
        /// The alert's id.
        id: String,
        /// Fail unless the alert has this version; default: any.
        #[arg(long)]
        expected_version: Option<u64>,
    },
}

pub async fn run(app: &App, Decisions { verb }: Decisions) -> Result<Exit, Failure> {
    if let Some(Verb::Close { id: alert_id, expected_version }) = verb {
        let request =
            pb::CloseDecisionReviewRequest { context: None, alert_id, expected_version: expected_version.unwrap_or(0) };
        return written(app, &app.client.close_decision_review(request).await?);
    }
    let all = app.client.collect_pages(pb::ListDecisionReviewsRequest::default(), usize::MAX).await?;
    app.output.message(&all, |all| {
        table(["ID", "VERSION", "SINCE", "CATEGORY", "SUBJECT", "REASON"], all.reviews.iter().map(row))
    })?;
    Ok(Exit::Ok)
}

/// Names the alerts that have an unreviewed copy of this alert's restrictions.
pub async fn name_copies(app: &App, id: &str) {
    // It follows a successful write, which a failure here must not hide.
    let all = app.client.collect_pages(pb::ListDecisionReviewsRequest::default(), usize::MAX).await.unwrap_or_default();
    for copy in all.reviews.into_iter().filter(|it| it.blocked_like == id).filter_map(|it| it.record?.info) {
        say(format_args!("warning: alert {} has inherited a restriction of this alert; lift it there too", copy.id));
    }
}

fn row(review: &pb::DecisionReview) -> [String; 6] {
    let record = review.record.clone().unwrap_or_default();
    let (info, alert) = (record.info.unwrap_or_default(), record.alert.unwrap_or_default());
    let blocked = format!("held back: same subject or reference as {}", review.blocked_like);
    let reasons = [
        review.has_lapsed_certificate.then_some("its certificate has lapsed"),
        review.has_changed_subject.then_some("its subject or category may have changed under a decision"),
        review.has_lost_attachments.then_some("our attachments were deleted while it was not in force"),
        (!review.blocked_like.is_empty()).then_some(blocked.as_str()),
    ];
    let subject = shortened(&present::subject(&alert), SUBJECT_CHARACTERS_MAX);
    [
        info.id,
        info.version.to_string(),
        review.since.as_ref().map(present::time).unwrap_or_default(),
        alert.core.and_then(|core| core.category).unwrap_or_default().value,
        subject,
        Vec::from_iter(reasons.into_iter().flatten()).join("; "),
    ]
}
