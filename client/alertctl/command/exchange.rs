//! `alertctl exchange`: followed sources and the exchange rules.

use std::path::PathBuf;

use alert_client::{
    json,
    pb::{self, preview_policy_request::Change},
    present,
};
use clap::{Args, Subcommand};

use crate::{
    App,
    exit::{Exit, Failure},
    input,
    output::facts,
};

/// Arguments of `exchange`.
#[derive(Args)]
pub struct Exchange {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Subcommand)]
enum Verb {
    /// Show the exchange rules, as JSON that `put` accepts: followed sources, deadlines of hits, and bulk copies.
    Get,
    /// List the alerts and hits in which a copy differs from its owner's store, for both directions.
    Differences,
    /// Store a new version of the exchange rules.
    Put {
        /// A file with the rules as JSON, with the version that they are based on; "-" for standard input.
        file: PathBuf,
        #[command(flatten)]
        decoding: input::Decoding,
        /// Show the effect on the stored alerts; change nothing.
        #[arg(long)]
        dry_run: bool,
    },
}

pub async fn run(app: &App, Exchange { verb }: Exchange) -> Result<Exit, Failure> {
    let response = app.client.exchange(pb::GetExchangeRequest::default()).await?;
    let current = response.rules.clone().unwrap_or_default();
    match verb {
        Some(Verb::Differences) => return super::sharing::differences(app).await,
        Some(Verb::Get) => app.output.text(&json::to_string_pretty(&current))?,
        Some(Verb::Put { file, decoding, dry_run }) => {
            let rules: pb::ExchangeRules = input::message(&file, decoding, "exchange rules")?;
            let consequences =
                if rules.version == current.version { consequences(&current, &rules).join(" ") } else { String::new() };
            let request = pb::PutExchangeRulesRequest { context: None, rules: Some(rules) };
            if let Some(exit) = app.guard_policy(Change::ExchangeRules(request.clone()), dry_run, &consequences).await?
            {
                return Ok(exit);
            }

            app.output.message(&app.client.put_exchange_rules(request).await?, overview)?;
        }
        None => {
            app.output.message(&response, overview)?;
            if response.followed.iter().any(|source| !source.shortfall.is_empty()) {
                return Ok(Exit::Partial);
            }
        }
    }
    Ok(Exit::Ok)
}

fn consequences(current: &pb::ExchangeRules, new: &pb::ExchangeRules) -> Vec<String> {
    let is_kept = |name: &str| new.followed.iter().any(|source| source.name.eq_ignore_ascii_case(name));
    let removed = current.followed.iter().filter(|source| !is_kept(&source.name));
    let removed = removed.map(|source| format!("Every alert of {} will be cancelled.", source.name));
    let keeps_all = |new: &pb::BulkCopyRule| {
        current.bulk_copies.as_ref().is_some_and(|old| old.allowed.iter().all(|it| new.allowed.contains(it)))
    };
    let narrows = new.bulk_copies.as_ref().is_some_and(|new| !keeps_all(new));
    removed.chain(narrows.then(|| "Partners that bulkCopies does not allow must purge their copies.".into())).collect()
}

/// The state of a followed source in a few words.
pub fn state(source: &pb::FollowedState) -> String {
    match (source.shortfall.as_str(), source.as_of) {
        ("", None) => "its agreement has ended".to_owned(),
        ("", Some(_)) => "up to date".to_owned(),
        (shortfall, _) => format!("INCOMPLETE: {shortfall}"),
    }
}

fn overview(response: &pb::ExchangeResponse) -> String {
    let head = facts([
        ("home", present::country(&response.home.clone().unwrap_or_default())),
        ("rules", format!("version {}", response.rules.as_ref().map_or(0, |rules| rules.version))),
    ]);
    let sources = response.followed.iter().map(|source| {
        let rejected = format!("{}; the latest: {}", source.rejected, source.rejection);
        facts([
            ("source", source.name.clone()),
            ("state", state(source)),
            ("as of", source.as_of.as_ref().map(present::time).unwrap_or_default()),
            ("last failure", source.problem.clone()),
            ("rejected", if source.rejected > 0 { rejected } else { String::new() }),
        ])
    });
    [head].into_iter().chain(sources).collect::<Vec<_>>().join("\n\n")
}
