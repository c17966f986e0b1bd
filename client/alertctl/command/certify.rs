//! `alertctl certify` and `withdraw`: the effect of a foreign alert in the United Kingdom.

use alert_base::{party, spelling::fold};
use alert_client::pb;
use clap::Args;

use super::change::written;
use crate::{
    App,
    exit::{Exit, Failure},
};

/// Arguments of `certify`.
#[derive(Args)]
pub struct Certify {
    /// The foreign alert's id.
    id: String,
    /// Where it has effect: england-and-wales, scotland, northern-ireland or uk-wide; default: the whole country.
    #[arg(long)]
    jurisdiction: Option<String>,
    /// The action that officers are shown; default: the alert's own.
    #[arg(long)]
    action: Option<String>,
    /// The legal provision, such as "Extradition Act 2003 s.74A".
    #[arg(long)]
    legal_basis: String,
    /// The certificate's reference.
    #[arg(long, default_value = "", hide_default_value = true)]
    certificate: String,
    /// The certifying officer; default: the caller's officer.
    #[arg(long)]
    certified_by: Option<String>,
    /// Fail unless the alert has this version; default: the current version.
    #[arg(long)]
    expected_version: Option<u64>,
}

/// Arguments of `withdraw`.
#[derive(Args)]
pub struct Withdraw {
    /// The foreign alert's id.
    id: String,
    /// Withdraw only the effect certified for this jurisdiction; default: all.
    #[arg(long)]
    jurisdiction: Option<String>,
    /// Fail unless the alert has this version; default: the current version.
    #[arg(long)]
    expected_version: Option<u64>,
}

/// An alert as it is stored.
struct Current {
    alert: pb::Alert,
    version: u64,
    /// A second ago. The replicated time trails the clocks a little, and a later time would delay the change.
    now: prost_types::Timestamp,
}

impl Current {
    async fn get(app: &App, id: &str, expected_version: Option<u64>) -> Result<Self, Failure> {
        let response = app.client.get(pb::GetRequest::new(id)).await?;
        let record = response.record.unwrap_or_default();
        let (info, mut alert) = (record.info.unwrap_or_default(), record.alert.unwrap_or_default());
        let owner = alert.core.as_ref().and_then(|core| core.owner.as_ref()?.party.as_ref());
        let home = app.home().await?;
        if owner.is_some_and(|owner| party::normalise(&owner.code) == Some(&home)) {
            return Err(Failure::failed("only a foreign alert has a local effect; this alert's own action applies"));
        }
        alert.id = info.id;
        let now = prost_types::Timestamp { seconds: jiff::Timestamp::now().as_second() - 1, nanos: 0 };
        Ok(Self { alert, version: expected_version.unwrap_or(info.version), now })
    }

    /// Withdraws the effects in force in a jurisdiction, or in all. Returns how many there were.
    fn withdraw(&mut self, jurisdiction: Option<&str>) -> usize {
        let key = |time: &prost_types::Timestamp| (time.seconds, time.nanos);
        let mut count = 0;
        for effect in &mut self.alert.action.get_or_insert_default().local_effects {
            let here = effect.jurisdiction.as_ref().map_or("", |code| &code.value);
            if jurisdiction.is_none_or(|wanted| fold(wanted) == fold(here))
                && effect.withdrawn_at.is_none_or(|ends| key(&ends) > key(&self.now))
            {
                effect.withdrawn_at = effect.certified_at.into_iter().chain([self.now]).max_by_key(key);
                count += 1;
            }
        }
        count
    }

    async fn store(self, app: &App) -> Result<Exit, Failure> {
        let request = pb::UpdateRequest { alert: Some(self.alert), expected_version: self.version, context: None };
        written(app, &app.client.update(request).await?)
    }
}

pub async fn certify(app: &App, arguments: Certify) -> Result<Exit, Failure> {
    let mut current = Current::get(app, &arguments.id, arguments.expected_version).await?;
    let whole = if app.home().await? == "GB" { "uk-wide" } else { "national" };
    let jurisdiction = arguments.jurisdiction.unwrap_or_else(|| whole.into());
    // A new certificate replaces the earlier one for its jurisdiction, which stays on record.
    current.withdraw(Some(&jurisdiction));
    let section = current.alert.action.get_or_insert_default();
    section.local_effects.push(pb::LocalEffect {
        jurisdiction: Some(pb::Code::new("jurisdiction", jurisdiction)),
        action: arguments.action.map(|action| pb::Code::new("action", action)).or_else(|| section.action.clone()),
        legal_basis: arguments.legal_basis,
        certificate_reference: arguments.certificate,
        certified_by: arguments.certified_by.unwrap_or_else(|| app.client.defaults().officer_ref.clone()),
        certified_at: Some(current.now),
        withdrawn_at: None,
    });
    current.store(app).await
}

pub async fn withdraw(app: &App, arguments: Withdraw) -> Result<Exit, Failure> {
    let mut current = Current::get(app, &arguments.id, arguments.expected_version).await?;
    if current.withdraw(arguments.jurisdiction.as_deref()) == 0 {
        let scope = arguments.jurisdiction.map(|name| format!(" that was certified for '{name}'")).unwrap_or_default();
        return Err(Failure::failed(format!("the alert has no local effect in force{scope}; `get` shows its effects")));
    }
    current.store(app).await
}
