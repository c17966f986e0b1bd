//! `alertctl agreement`.

use std::{path::PathBuf, time::SystemTime};

use alert_client::{
    pb::{self, preview_policy_request::Change},
    present,
    state::Standing,
};
use clap::{Args, Subcommand};

use super::{
    agreement_report::{
        Report, {self},
    },
    copies,
};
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
        #[command(flatten)]
        decoding: input::Decoding,
        /// The version that the JSON is based on, or 0 for a new agreement; default: the version in the JSON.
        #[arg(long)]
        expected_version: Option<u64>,
        /// Show the effect on the stored alerts; change nothing.
        #[arg(long)]
        dry_run: bool,
    },
    /// Show one agreement, and how promptly each of the partner's copies acknowledges changes.
    Get {
        /// The agreement's id.
        id: String,
        /// With `-o json`, print the whole response, with the state of the copies and of the purge; default: only the
        /// agreement, which `put` accepts.
        #[arg(long)]
        status: bool,
    },
    /// List all agreements.
    List,
    /// Count the searches, disclosures, hits, late changes and actions under an agreement.
    Report(Report),
    /// List the partner's copies and their proofs of purge.
    Copies(copies::Copies),
    /// Show or set the daily quota for the whole cluster. The quota in the agreement applies on each node.
    Quota {
        /// The agreement's id.
        id: String,
        /// Calls per day (UTC) on all nodes together; 0 removes the quota.
        #[arg(long, value_name = "CALLS")]
        per_day: Option<u64>,
    },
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
    /// End an agreement permanently: erase the alerts received under it, and order the partner to purge.
    End {
        /// The agreement's id.
        id: String,
        /// The partner's purge statement, if you have one. Run the command again when it arrives.
        #[arg(long, requires = "stated_by")]
        statement: Option<String>,
        /// The author of the statement.
        #[arg(long, requires = "statement")]
        stated_by: Option<String>,
        /// Hash of the purged data, if available.
        #[arg(long, requires = "statement")]
        contents_hash: Option<String>,
    },
}

pub async fn run(app: &App, agreement: Agreement) -> Result<Exit, Failure> {
    let client = &app.client;
    let with_status = matches!(agreement.verb, Verb::Get { status: true, .. });
    let mut held = pb::CopiesResponse::default();
    let mut quota = pb::ClusterQuotaResponse::default();
    let answer = match agreement.verb {
        Verb::List => return list(app).await,
        Verb::Report(report) => return agreement_report::run(app, report).await,
        Verb::Copies(arguments) => return copies::run(app, arguments).await,
        Verb::Quota { id: agreement_id, per_day } => {
            let quota = match per_day {
                Some(per_day) => {
                    client
                        .put_cluster_quota(pb::PutClusterQuotaRequest { context: None, agreement_id, per_day })
                        .await?
                }
                None => client.cluster_quota(pb::GetClusterQuotaRequest { agreement_id, ..Default::default() }).await?,
            };
            app.output.message(&quota, cluster_quota)?;
            return Ok(Exit::Ok);
        }
        Verb::Put { file, decoding, expected_version, dry_run } => {
            let agreement: pb::Agreement = input::message(&file, decoding, "agreement")?;
            let expected_version = expected_version.unwrap_or(agreement.version);
            let request =
                pb::PutAgreementRequest { agreement: Some(agreement), expected_version, ..Default::default() };
            if let Some(exit) = app.guard_policy(Change::Agreement(request.clone()), dry_run, "").await? {
                return Ok(exit);
            }
            client.put_agreement(request).await?
        }
        Verb::Get { id, .. } => {
            if !app.output.is_json() {
                let request = pb::ListCopiesRequest { agreement_id: id.clone(), ..Default::default() };
                held = client.copies(request).await?;
                let request = pb::GetClusterQuotaRequest { agreement_id: id.clone(), ..Default::default() };
                quota = client.cluster_quota(request).await?;
                let reports = client.comparisons(Default::default()).await?.comparisons;
                if reports.iter().any(|it| it.agreement_id == id && super::sharing::differs(it)) {
                    crate::output::say(
                        "warning: the partner's store differs from ours; run: alertctl exchange differences",
                    );
                }
            }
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
            let current = client.agreement(pb::GetAgreementRequest { agreement_id: id.clone(), ..Default::default() });
            let consequences = consequences(&current.await?.agreement.unwrap_or_default());
            app.guard_policy(Change::EndedAgreement(id.clone()), false, &consequences).await?;
            let purge_proof = statement.zip(stated_by).map(|(statement, stated_by)| {
                let contents_hash = contents_hash.unwrap_or_default();
                pb::PurgeProof { statement, stated_by, stated_at: None, contents_hash }
            });
            let request = pb::EndAgreementRequest { agreement_id: id, purge_proof, ..Default::default() };
            client.end_agreement(request).await?
        }
    };
    warn(app, answer.agreement.as_slice()).await;
    if app.output.is_json() && !with_status {
        app.output.message(&answer.agreement.unwrap_or_default(), |_| String::new())?;
    } else {
        app.output.message(&answer, one)?;
    }
    if quota.per_day > 0 {
        app.output.message(&quota, |quota| format!("\n{}", cluster_quota(quota)))?;
    }
    if !held.copies.is_empty() {
        app.output.message(&held, |held| format!("\n{}", copies::text(held)))?;
    }
    Ok(Exit::Ok)
}

async fn warn(app: &App, agreements: &[pb::Agreement]) {
    let warnings = futures::future::join_all(agreements.iter().map(|it| app.client.agreement_warnings(it))).await;
    warnings.iter().flatten().for_each(|warning| crate::output::say(format_args!("warning: {warning}")));
}

pub fn cluster_quota(quota: &pb::ClusterQuotaResponse) -> String {
    match quota.per_day {
        0 => "No quota for the whole cluster.".into(),
        calls => format!("Quota for the whole cluster: {calls} calls a day, {} reserved today.", quota.reserved_today),
    }
}

fn consequences(agreement: &pb::Agreement) -> String {
    let id = &agreement.id;
    if agreement.state() == pb::AgreementState::Ended {
        return format!("Agreement {id} has already ended. A statement that you give becomes its proof of purge.");
    }
    let erased = match received(agreement).as_str() {
        "" => String::new(),
        sources => format!(" Every foreign-owned alert of {sources} will be ERASED."),
    };
    format!("This ends agreement {id} permanently: the partner loses all access, and must purge its copies.{erased}")
}

fn received(agreement: &pb::Agreement) -> String {
    agreement.received.as_ref().map(|received| received.sources.join(", ")).unwrap_or_default()
}

fn moment(time: &Option<prost_types::Timestamp>) -> String {
    time.as_ref().map(present::time).unwrap_or_default()
}

/// For example "30d", "1h 30m" or "250ms".
fn length(duration: &Option<prost_types::Duration>) -> String {
    let Some(duration) = duration else { return String::new() };
    let (seconds, ms) = (duration.seconds, i64::from(duration.nanos / 1_000_000));
    let parts = [
        (seconds / 86_400, "d"),
        (seconds / 3600 % 24, "h"),
        (seconds / 60 % 60, "m"),
        (seconds % 60, "s"),
        (ms, "ms"),
    ];
    let parts: Vec<_> =
        parts.iter().filter(|(count, _)| *count != 0).map(|(count, unit)| format!("{count}{unit}")).collect();
    if parts.is_empty() { "0s".to_owned() } else { parts.join(" ") }
}

fn one(answer: &pb::AgreementResponse) -> String {
    let agreement = answer.agreement.clone().unwrap_or_default();
    let mut parts = vec![terms(&agreement), end(answer, &agreement)];
    if !answer.acknowledgements.is_empty() {
        let rows = answer.acknowledgements.iter().map(|copy| {
            [
                format!("{}/{}", copy.authority, copy.system),
                moment(&copy.acknowledged_at),
                length(&copy.slowest),
                length(&copy.oldest_waiting),
                copy.within_timescale.map_or("", |is_within| if is_within { "yes" } else { "NO" }).to_owned(),
            ]
        });
        parts.push(table(["COPY", "LAST ACKNOWLEDGED", "SLOWEST", "OLDEST WAITING", "WITHIN TIMESCALE"], rows));
    }
    parts.retain(|part| !part.is_empty());
    parts.join("\n\n")
}

/// The state of the erasure and of the purge; empty unless the agreement has ended.
fn end(answer: &pb::AgreementResponse, agreement: &pb::Agreement) -> String {
    let Some(order) = &answer.purge_order else { return String::new() };
    let stated =
        |proof: &pb::PurgeProof| format!("{} by {}: {}", moment(&proof.stated_at), proof.stated_by, proof.statement);
    let proof = match &agreement.purge_proof {
        Some(proof) => stated(proof),
        None if order.is_overdue => "OVERDUE".to_owned(),
        None => "awaited".to_owned(),
    };
    let erasure = match (received(agreement).is_empty(), answer.is_erasing) {
        (true, _) => "",
        (false, true) => "in progress",
        (false, false) => "complete",
    };
    let copies = agreement.purged_copies.iter().map(|copy| {
        let proof = copy.proof.clone().unwrap_or_default();
        (
            "purged copy",
            format!("{}/{} at {} {}", copy.authority, copy.system, moment(&proof.stated_at), proof.contents_hash),
        )
    });
    let rows = [
        ("ended", moment(&agreement.ended_at)),
        ("erasure", erasure.to_owned()),
        ("proof due", moment(&order.proof_due_at)),
        ("proof of purge", proof),
    ];
    facts(rows.into_iter().chain(copies))
}

async fn list(app: &App) -> Result<Exit, Failure> {
    let answer = app.client.agreements(pb::ListAgreementsRequest::default()).await?;
    warn(app, &answer.agreements).await;
    app.output.message(&answer, |answer| {
        let rows = answer.agreements.iter().map(|agreement| {
            [
                agreement.id.clone(),
                agreement.version.to_string(),
                state(agreement),
                agreement.partner.clone().unwrap_or_default().code,
                values(&agreement.categories),
                moment(&agreement.valid_until),
            ]
        });
        table(["ID", "VERSION", "STATE", "PARTNER", "CATEGORIES", "VALID UNTIL"], rows)
    })?;
    Ok(Exit::Ok)
}

fn state(agreement: &pb::Agreement) -> String {
    match Standing::of(agreement, SystemTime::now()) {
        Standing::NotYetInForce => "not yet in force",
        Standing::InForce => "active",
        Standing::Lapsed => "lapsed",
        Standing::Suspended => "suspended",
        Standing::Ended => "ended",
        Standing::Unknown => "unknown",
    }
    .to_owned()
}

fn values(codes: &[pb::Code]) -> String {
    codes.iter().map(|code| code.value.as_str()).collect::<Vec<_>>().join(", ")
}

fn terms(agreement: &pb::Agreement) -> String {
    let quota = agreement.quota.unwrap_or_default();
    let limit = |value: u64| if value == 0 { "no limit".to_owned() } else { value.to_string() };
    let parties = |parties: &[pb::Party]| parties.iter().map(present::country).collect::<Vec<_>>().join(", ");
    let home = if agreement.sources.is_empty() && agreement.owners.is_empty() { "owned by this country" } else { "" };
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
        ("may watch lists", if agreement.may_watch_lists { "yes" } else { "no" }.to_owned()),
        ("sharing timescale", length(&agreement.sharing_timescale)),
        ("actions expected", values(&agreement.actions_expected)),
        ("received sources", received(agreement)),
        ("purge within", length(&agreement.purge_within)),
        ("valid from", moment(&agreement.valid_from)),
        ("valid until", moment(&agreement.valid_until)),
    ])
}
