//! Commands for ownership, links and consent: `link`, `unlink`, `transfer-owner`, `withdraw-consent`, `duplicates`.

use std::path::PathBuf;

use alert_client::{pb, present};
use clap::Args;

use super::change::{version, written};
use crate::{
    App, countries,
    exit::{Exit, Failure},
    input,
    output::facts,
};

/// Arguments of `link`.
#[derive(Args)]
pub struct Link {
    /// The id of one of your alerts.
    id: String,
    /// The id of the other alert.
    other: String,
    /// A value of the code list "link-kind".
    #[arg(long)]
    kind: String,
    /// A note.
    #[arg(long, default_value = "", hide_default_value = true)]
    note: String,
}

pub async fn link(app: &App, arguments: Link) -> Result<Exit, Failure> {
    let request = pb::LinkRequest {
        alert_a: arguments.id,
        alert_b: arguments.other,
        kind: Some(pb::Code::new("link-kind", arguments.kind)),
        note: arguments.note,
        ..Default::default()
    };
    let answer = app.client.link(request).await?;
    app.output.message(&answer, |answer| {
        let link = answer.link.clone().unwrap_or_default();
        facts([
            ("link", link.id),
            ("alerts", format!("{} - {}", link.alert_a, link.alert_b)),
            ("kind", link.kind.unwrap_or_default().value),
            ("note", link.note),
        ])
    })?;
    Ok(Exit::Ok)
}

/// Arguments of `unlink`.
#[derive(Args)]
pub struct Unlink {
    /// The link's id, as `get --links` shows it.
    link_id: String,
}

pub async fn unlink(app: &App, arguments: Unlink) -> Result<Exit, Failure> {
    let request = pb::UnlinkRequest { link_id: arguments.link_id.clone(), ..Default::default() };
    let answer = app.client.unlink(request).await?;
    app.output.message(&answer, |_| format!("link {} removed", arguments.link_id))?;
    Ok(Exit::Ok)
}

/// Arguments of `transfer-owner`.
#[derive(Args)]
pub struct TransferOwner {
    /// The alert's id.
    id: String,
    /// The new owner's country or organisation; default: this cluster's country.
    #[arg(long)]
    party: Option<String>,
    /// The new owner's authority: a value of the code list "authority".
    #[arg(long)]
    authority: String,
    /// The name of the new owner's contact.
    #[arg(long, default_value = "", hide_default_value = true)]
    contact_name: String,
    /// The contact's phone number.
    #[arg(long, default_value = "", hide_default_value = true)]
    contact_phone: String,
    /// The contact's email address.
    #[arg(long, default_value = "", hide_default_value = true)]
    contact_email: String,
    /// The contact is staffed 24 hours a day.
    #[arg(long)]
    available_24h: bool,
    /// Fail unless the alert has this version; default: the current version.
    #[arg(long)]
    expected_version: Option<u64>,
}

pub async fn transfer_owner(app: &App, arguments: TransferOwner) -> Result<Exit, Failure> {
    let party = if let Some(party) = arguments.party { party } else { app.home().await? };
    let new = format!("{} {}", countries::named(&party), arguments.authority);
    app.confirm(&format!("This transfers alert {} to {new}: you can no longer change it.", arguments.id))?;
    let contact = pb::Contact {
        name: arguments.contact_name,
        phone: arguments.contact_phone,
        email: arguments.contact_email,
        available_24h: arguments.available_24h,
    };
    let new_owner = pb::Owner {
        party: Some(pb::Party::new(party)),
        authority: Some(pb::Code::new("authority", arguments.authority)),
        contact: (contact != pb::Contact::default()).then_some(contact),
    };
    let request = pb::TransferOwnerRequest {
        expected_version: version(app, &arguments.id, arguments.expected_version).await?,
        alert_id: arguments.id,
        new_owner: Some(new_owner),
        ..Default::default()
    };
    written(app, &app.client.transfer_owner(request).await?)
}

/// Arguments of `withdraw-consent`.
#[derive(Args)]
pub struct WithdrawConsent {
    /// The alert's id.
    id: String,
    /// The victim's index in the alert, starting at 0.
    victim: u32,
    /// A value of the code list "victim-field"; may be given several times; default: all of that victim's data.
    #[arg(long = "field")]
    fields: Vec<String>,
    /// Fail unless the alert has this version; default: the current version.
    #[arg(long)]
    expected_version: Option<u64>,
}

pub async fn withdraw_consent(app: &App, arguments: WithdrawConsent) -> Result<Exit, Failure> {
    app.confirm("This removes the victim's data, including from earlier versions. It cannot be undone.")?;
    let request = pb::WithdrawConsentRequest {
        expected_version: version(app, &arguments.id, arguments.expected_version).await?,
        alert_id: arguments.id,
        victim_index: arguments.victim,
        field_categories: arguments.fields.into_iter().map(|field| pb::Code::new("victim-field", field)).collect(),
        ..Default::default()
    };
    written(app, &app.client.withdraw_consent(request).await?)
}

/// Arguments of `duplicates`.
#[derive(Args)]
pub struct Duplicates {
    /// A file with one alert as JSON; "-" for standard input.
    file: PathBuf,
    #[command(flatten)]
    decoding: input::Decoding,
}

pub async fn duplicates(app: &App, arguments: Duplicates) -> Result<Exit, Failure> {
    let alert: pb::Alert = input::message(&arguments.file, arguments.decoding, "alert")?;
    let request = pb::CheckDuplicatesRequest { alert: Some(alert), ..Default::default() };
    let answer = app.client.check_duplicates(request).await?;
    app.output.message(&answer, |answer| {
        let found =
            pb::SearchResponse { sources: answer.sources.clone(), answer: answer.answer.clone(), ..Default::default() };
        present::search(&found)
    })?;
    // More candidates than fit are no failure.
    let is_cut = answer.sources.iter().flat_map(|it| &it.truncation).any(|it| it.limit != "candidates");
    Ok(if is_cut { Exit::Partial } else { Exit::Ok })
}
