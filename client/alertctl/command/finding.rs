//! `alertctl finding`: the findings of a port's second checks.

use alert_client::pb;
use clap::{Args, Subcommand};

use crate::{
    App,
    exit::{Exit, Failure},
    findings::{self, HEAD, SEARCH_HEAD, table},
    output::{facts, say},
};

/// Arguments of `finding`.
#[derive(Args)]
pub struct Finding {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    /// List the open findings that concern you.
    List {
        /// Also list closed findings.
        #[arg(long)]
        all: bool,
        /// Maximum number of findings.
        #[arg(long, default_value_t = 1000)]
        limit: u32,
    },
    /// Show one finding with all its searches.
    Get {
        /// The finding's id.
        #[arg(value_parser = clap::builder::NonEmptyStringValueParser::new())]
        id: String,
    },
    /// Close a finding on your alert, or a doubt.
    Close {
        /// The finding's id.
        id: String,
        /// What was done about it.
        #[arg(long)]
        note: String,
    },
}

pub async fn run(app: &App, finding: Finding) -> Result<Exit, Failure> {
    match finding.verb {
        Verb::List { all, limit } => {
            let request = pb::ListFindingsRequest { with_closed: all, ..Default::default() };
            let found = app.client.collect_pages(request, limit as usize).await?;
            app.output.message(&found, |found| table(HEAD, found.findings.iter().map(findings::row)))?;
            if !found.next_page_token.is_empty() {
                say("More results exist: raise --limit.");
            }
        }
        Verb::Get { id } => {
            let missing = || Failure { exit: Exit::NotFound, message: "there is no such finding".into() };
            app.output.message(&findings::one(&app.client, &id, usize::MAX).await?.ok_or_else(missing)?, text)?;
        }
        Verb::Close { id: finding_id, note } => {
            let closed = app.client.close_finding(pb::CloseFindingRequest { context: None, finding_id, note }).await?;
            app.output.message(&closed.finding.unwrap_or_default(), text)?;
        }
    }
    Ok(Exit::Ok)
}

fn text(finding: &pb::Finding) -> String {
    let text = facts(findings::facts(finding));
    if finding.searches.is_empty() {
        return text;
    }
    format!("{text}\n\n{}", table(SEARCH_HEAD, finding.searches.iter().map(findings::search_row)))
}
