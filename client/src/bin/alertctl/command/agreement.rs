//! `alertctl agreement`.

use std::path::PathBuf;

use alert_client::{pb, present};
use clap::{Args, Subcommand};

use crate::{
    App,
    exit::{Exit, Failure},
    input,
    output::{facts, table},
};

/// Arguments of `agreement`.
#[derive(Args)]
pub struct Agreement {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    /// Create an agreement, or a new version of one, from JSON.
    Put {
        /// A file with one agreement as JSON; "-" for standard input.
        file: PathBuf,
        /// The version that the JSON is based on, or 0 for a new agreement; default: the version in the JSON.
        #[arg(long)]
        expected_version: Option<u64>,
    },
    /// Show one agreement.
    Get {
        /// The agreement's id.
        id: String,
    },
    /// List all agreements.
    List,
    /// Suspend an agreement immediately.
    Suspend {
        /// The agreement's id.
        id: String,
        /// The reason for the suspension.
        #[arg(long)]
        reason: String,
    },
    /// Resume a suspended agreement.
    Resume {
        /// The agreement's id.
        id: String,
    },
    /// End an agreement permanently, with the partner's proof that its copies are purged.
    End {
        /// The agreement's id.
        id: String,
        /// The partner's purge statement.
        #[arg(long)]
        statement: String,
        /// The author of the statement.
        #[arg(long)]
        stated_by: String,
        /// Hash of the purged data, if available.
        #[arg(long, default_value = "", hide_default_value = true)]
        contents_hash: String,
    },
}

pub async fn run(app: &App, agreement: Agreement) -> Result<Exit, Failure> {
    let client = &app.client;
    let answer = match agreement.verb {
        Verb::List => return list(app).await,
        Verb::Put { file, expected_version } => {
            let agreement: pb::Agreement = input::message(&file, "agreement")?;
            let expected_version = expected_version.unwrap_or(agreement.version);
            let request =
                pb::PutAgreementRequest { agreement: Some(agreement), expected_version, ..Default::default() };
            client.put_agreement(request).await?
        }
        Verb::Get { id } => {
            client.agreement(pb::GetAgreementRequest { agreement_id: id, ..Default::default() }).await?
        }
        Verb::Suspend { id, reason } => {
            let request = pb::SuspendAgreementRequest { agreement_id: id, reason, ..Default::default() };
            client.suspend_agreement(request).await?
        }
        Verb::Resume { id } => {
            client.resume_agreement(pb::ResumeAgreementRequest { agreement_id: id, ..Default::default() }).await?
        }
        Verb::End { id, statement, stated_by, contents_hash } => {
            app.confirm(&format!("This ends agreement {id} permanently: the partner loses all access under it."))?;
            let purge_proof = Some(pb::PurgeProof { statement, stated_by, stated_at: None, contents_hash });
            let request = pb::EndAgreementRequest { agreement_id: id, purge_proof, ..Default::default() };
            client.end_agreement(request).await?
        }
    };
    if app.output.is_json() {
        app.output.message(&answer.agreement.unwrap_or_default(), |_| String::new())?;
    } else {
        app.output.text(&one(&answer.agreement.unwrap_or_default()))?;
    }
    Ok(Exit::Ok)
}

async fn list(app: &App) -> Result<Exit, Failure> {
    let answer = app.client.agreements(pb::ListAgreementsRequest::default()).await?;
    app.output.message(&answer, |answer| {
        let rows = answer.agreements.iter().map(|agreement| {
            [
                agreement.id.clone(),
                agreement.version.to_string(),
                state(agreement),
                agreement.partner.clone().unwrap_or_default().code,
                values(&agreement.categories),
                agreement.valid_until.as_ref().map(present::time).unwrap_or_default(),
            ]
        });
        table(["ID", "VERSION", "STATE", "PARTNER", "CATEGORIES", "VALID UNTIL"], rows)
    })?;
    Ok(Exit::Ok)
}

fn state(agreement: &pb::Agreement) -> String {
    agreement.state().as_str_name().trim_start_matches("AGREEMENT_STATE_").to_lowercase()
}

fn values(codes: &[pb::Code]) -> String {
    codes.iter().map(|code| code.value.as_str()).collect::<Vec<_>>().join(", ")
}

fn one(agreement: &pb::Agreement) -> String {
    let quota = agreement.quota.unwrap_or_default();
    let limit = |value: u64| if value == 0 { "no limit".to_owned() } else { value.to_string() };
    let parties = |parties: &[pb::Party]| parties.iter().map(present::country).collect::<Vec<_>>().join(", ");
    let home =
        if agreement.sources.is_empty() && agreement.owners.is_empty() { "owned by the United Kingdom" } else { "" };
    facts([
        ("id", agreement.id.clone()),
        ("version", agreement.version.to_string()),
        ("state", state(agreement)),
        ("partner", present::country(&agreement.partner.clone().unwrap_or_default())),
        ("authorities", values(&agreement.authorities)),
        ("alerts", home.to_owned()),
        ("sources", agreement.sources.join(", ")),
        ("owners", parties(&agreement.owners)),
        ("categories", values(&agreement.categories)),
        ("object classes", values(&agreement.object_classes)),
        ("covert", if agreement.covert { "yes" } else { "no" }.to_owned()),
        ("purposes", values(&agreement.purposes)),
        ("legal regime", agreement.legal_regime.clone()),
        ("transfer basis", agreement.transfer_basis.clone()),
        ("quota/second", limit(quota.per_second.into())),
        ("quota/day", limit(quota.per_day)),
        ("valid from", agreement.valid_from.as_ref().map(present::time).unwrap_or_default()),
        ("valid until", agreement.valid_until.as_ref().map(present::time).unwrap_or_default()),
    ])
}
