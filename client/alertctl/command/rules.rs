//! `alertctl rules`.

use std::path::PathBuf;

use alert_client::{
    json,
    pb::{self, preview_policy_request::Change},
};
use clap::{Args, Subcommand, ValueEnum};

use crate::{
    App,
    exit::{Exit, Failure},
    input, limits,
};

/// Arguments of `rules`.
#[derive(Args)]
pub struct Rules {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    /// Show the rules of one kind, as JSON that `put` accepts.
    Get {
        /// The kind of rules.
        #[arg(value_enum, ignore_case = true)]
        kind: Kind,
    },
    /// Store a new version of one kind of rules.
    Put {
        /// A file with the rules as JSON; "-" for standard input.
        file: PathBuf,
        #[command(flatten)]
        decoding: input::Decoding,
        /// The version that the JSON is based on; default: the version in the JSON. If a version is waiting for its
        /// index, give that version.
        #[arg(long)]
        expected_version: Option<u64>,
        /// Show the effect on the stored alerts; change nothing.
        #[arg(long)]
        dry_run: bool,
    },
    /// Show or set how many alerts one import, sync, or change of terms or rules may affect.
    Limit {
        /// The new limit for all callers; 0 removes it.
        alerts: Option<u64>,
    },
    /// Show or set the categories in which a new alert, or a change of subject or action, needs two officers.
    Approval {
        /// All the categories that the rule is to cover.
        categories: Vec<String>,
        /// Switch the rule off.
        #[arg(long, conflicts_with = "categories")]
        off: bool,
    },
}

/// A kind of rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Kind {
    CodeLists,
    Retention,
    Compatibility,
    SearchProfile,
    MinimumFields,
    LiveSources,
}

impl From<Kind> for pb::RuleKind {
    fn from(kind: Kind) -> Self {
        match kind {
            Kind::CodeLists => pb::RuleKind::CodeLists,
            Kind::Retention => pb::RuleKind::Retention,
            Kind::Compatibility => pb::RuleKind::Compatibility,
            Kind::SearchProfile => pb::RuleKind::SearchProfile,
            Kind::MinimumFields => pb::RuleKind::MinimumFields,
            Kind::LiveSources => pb::RuleKind::LiveSources,
        }
    }
}

pub async fn run(app: &App, rules: Rules) -> Result<Exit, Failure> {
    match rules.verb {
        Verb::Get { kind } => {
            let request = pb::GetRulesRequest { kind: pb::RuleKind::from(kind) as i32, ..Default::default() };
            let answer = app.client.rules(request).await?;
            if let Some(next) = &answer.next {
                let version = next.version;
                eprintln!("version {version} is pending until every node has built its index");
                eprintln!("to replace or withdraw it: rules put --expected-version {version} FILE");
            }
            // Rules are documents: JSON is what a person reads, too.
            app.output.text(&json::to_string_pretty(&answer.rules.unwrap_or_default()))?;
        }
        Verb::Limit { alerts } => {
            let limit = match alerts {
                Some(alerts) => {
                    app.client.put_change_limit(pb::PutChangeLimitRequest { context: None, alerts }).await?
                }
                None => app.client.change_limit(Default::default()).await?,
            };
            app.output.message(&limit, |it| match it.alerts {
                0 => "no change limit".into(),
                alerts => format!("the change limit is {alerts} alerts"),
            })?;
        }
        Verb::Approval { categories, off } => {
            let rule = if off || !categories.is_empty() {
                app.client.put_approval_rule(pb::PutApprovalRuleRequest { context: None, categories }).await?
            } else {
                app.client.approval_rule(Default::default()).await?
            };
            app.output.message(&rule, |it| match it.categories.as_slice() {
                [] => "no category needs two officers".into(),
                categories => format!("these categories need two officers: {}", categories.join(", ")),
            })?;
        }
        Verb::Put { file, decoding, expected_version, dry_run } => {
            let rules: pb::Rules = input::message_within(&file, decoding, "rules", limits::RULES)?;
            let expected_version = expected_version.unwrap_or(rules.version);
            let request = pb::PutRulesRequest { rules: Some(rules), expected_version, ..Default::default() };
            if let Some(exit) = app.guard_policy(Change::Rules(request.clone()), dry_run, "").await? {
                return Ok(exit);
            }
            let answer = app.client.put_rules(request).await?;
            let waits = answer.next.is_some();
            let version = answer.next.or(answer.rules).unwrap_or_default().version;
            if waits {
                eprintln!("version {version} is pending until every node has built its index");
            }
            app.output
                .value(&serde_json::json!({ "version": version.to_string() }), || format!("version {version}"))?;
        }
    }
    Ok(Exit::Ok)
}
