//! `alertctl restrictions`.

use alert_client::{pb, present};

use super::alert::state_name;
use crate::{
    App,
    exit::{Exit, Failure},
    output::{say, shortened, table},
};

const TEXT_CHARACTERS_MAX: usize = 40;

pub async fn run(app: &App) -> Result<Exit, Failure> {
    let all = app.client.collect_pages(pb::ListRestrictionsRequest::default(), usize::MAX).await?;
    app.output.message(&all, |all| {
        let rows = all.alerts.iter().flat_map(|alert| alert.restrictions.iter().map(move |it| row(alert, it)));
        table(["ID", "NUMBER", "RESTRICTION", "ALERT", "REFERENCE", "SUBJECT", "DECISION"], rows)
    })?;
    Ok(Exit::Ok)
}

/// For the summary of an import, a sync or their preview.
pub fn warn_of_held_back(alerts: usize) {
    if alerts > 0 {
        say(format_args!(
            "warning: earlier decisions hold back {alerts} of these alerts; run: alertctl restrictions; alertctl decisions"
        ));
    }
}

fn row(alert: &pb::RestrictedAlert, restriction: &pb::Restriction) -> [String; 7] {
    let mut words = vec![restriction.kind().as_str_name().trim_start_matches("RESTRICTION_KIND_").to_lowercase()];
    let territories = Vec::from_iter(restriction.territories.iter().map(|it| it.code.as_str()));
    words.extend((!territories.is_empty()).then(|| format!("in {}", territories.join(", "))));
    words.extend(restriction.whole_person().then(|| "in every category".into()));
    words.extend(restriction.from.map(|it| format!("from {}", present::time(&it))));
    words.extend(restriction.until.map(|it| format!("until {}", present::time(&it))));
    [
        alert.alert_id.clone(),
        restriction.number.to_string(),
        words.join(" "),
        if alert.state() == pb::AlertState::Unspecified {
            "erased, transferred or hidden".into()
        } else {
            state_name(alert.state())
        },
        format!("{} {}", alert.source, alert.reference),
        shortened(&alert.subject, TEXT_CHARACTERS_MAX),
        shortened(&restriction.decision, TEXT_CHARACTERS_MAX),
    ]
}
