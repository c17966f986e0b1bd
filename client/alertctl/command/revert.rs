//! `alertctl revert`, and the advice that leads to it after an undo.

use alert_client::{pb, present::one_line};
use clap::Args;

use super::change::{version, written};
use crate::{
    App,
    exit::{Exit, Failure},
    output::say,
};

const IDS_PER_CALL: usize = 100;

/// Arguments of `revert`.
#[derive(Args)]
pub struct Revert {
    /// The alert's id.
    id: String,
    /// The version whose content returns, as `history` shows it. Attachments that were added since are deleted.
    #[arg(long, value_name = "VERSION")]
    to: u64,
    /// Fail unless the alert has this version; default: the current version.
    #[arg(long)]
    expected_version: Option<u64>,
    /// Also take the bureau's cancellation of the alert back.
    #[arg(long)]
    revive: bool,
}

pub async fn run(app: &App, Revert { id, to, expected_version, revive }: Revert) -> Result<Exit, Failure> {
    let expected_version = version(app, &id, expected_version).await?;
    let request = pb::RevertRequest { context: None, alert_id: id, expected_version, to_version: to, revive };
    let answer = app.client.revert(request).await?;
    let exit = written(app, &answer)?;
    if !app.output.is_json() {
        super::sharing::recipients(app, &answer.alert_id).await.into_iter().for_each(say);
    }
    Ok(exit)
}

/// What these alerts were before a run.
pub async fn before_run(app: &App, run_id: &str, ids: &[String]) -> Result<Vec<pb::AlertBeforeRun>, Failure> {
    let mut found = Vec::new();
    for ids in ids.chunks(IDS_PER_CALL) {
        let request = pb::BeforeRunRequest { run_id: run_id.into(), alert_ids: ids.to_vec(), ..Default::default() };
        found.extend(app.client.before_run(request).await?.alerts);
    }
    Ok(found)
}

/// Names an alert by its reference and subject.
pub fn describe(alert: &pb::AlertBeforeRun) -> String {
    let pb::AlertBeforeRun { reference, subject, subject_before, .. } = alert;
    let before = match alert.version_before {
        0 => "; the run created it".to_owned(),
        _ if subject == subject_before => String::new(),
        _ => format!("; before the run: {subject_before}"),
    };
    one_line(&format!("{reference}: {subject}{before}")).into_owned()
}

/// The command that undoes the run's change, and all later ones.
pub fn remedy(alert: &pb::AlertBeforeRun) -> Option<String> {
    let pb::AlertBeforeRun { alert_id, version, .. } = alert;
    match (alert.version_before, alert.state()) {
        (_, pb::AlertState::Expired) | (0, pb::AlertState::Deleted) => None,
        (0, _) => Some(format!("alertctl cancel {alert_id} --reason error")),
        (before, state) => {
            let revive = if state == pb::AlertState::Deleted { " --revive" } else { "" };
            Some(format!("alertctl revert {alert_id} --to {before} --expected-version {version}{revive}"))
        }
    }
}
