//! The review commands: `submit`, `approve`, `reject` and `due`.

use alert_client::pb;
use clap::Args;

use super::{
    alert::alerts,
    change::{version, written},
};
use crate::{
    App,
    arguments::time,
    exit::{Exit, Failure},
};

/// A step of the review of one alert.
#[derive(Args)]
pub struct Step {
    /// The alert's id.
    id: String,
    /// A note for the officer who takes the next step.
    #[arg(long, default_value = "", hide_default_value = true)]
    note: String,
    /// Fail unless the alert has this version; default: the current version.
    #[arg(long)]
    expected_version: Option<u64>,
}

pub async fn submit(app: &App, step: Step) -> Result<Exit, Failure> {
    let expected_version = version(app, &step.id, step.expected_version).await?;
    let Step { id: alert_id, note, .. } = step;
    let request = pb::SubmitRequest { alert_id, expected_version, note, ..Default::default() };
    written(app, &app.client.submit(request).await?)
}

pub async fn approve(app: &App, step: Step) -> Result<Exit, Failure> {
    let expected_version = version(app, &step.id, step.expected_version).await?;
    let Step { id: alert_id, note, .. } = step;
    let request = pb::ApproveRequest { alert_id, expected_version, note, ..Default::default() };
    written(app, &app.client.approve(request).await?)
}

pub async fn reject(app: &App, step: Step) -> Result<Exit, Failure> {
    let expected_version = version(app, &step.id, step.expected_version).await?;
    let Step { id: alert_id, note, .. } = step;
    let request = pb::RejectRequest { alert_id, expected_version, note, ..Default::default() };
    written(app, &app.client.reject(request).await?)
}

/// Arguments of `due`.
#[derive(Args)]
pub struct Due {
    /// Only alerts that expire before this time; default: alerts whose expiry warning is due.
    #[arg(long, value_parser = time)]
    before: Option<prost_types::Timestamp>,
    /// Maximum number of alerts.
    #[arg(long, default_value_t = 100)]
    limit: u32,
}

pub async fn due(app: &App, arguments: Due) -> Result<Exit, Failure> {
    let request = pb::DueForReviewRequest { before: arguments.before, ..Default::default() };
    alerts(app, app.client.collect_pages(request, arguments.limit as usize).await?)
}
