//! `alertctl audit`: verifies, queries and retires audit logs.

mod archive;
pub mod coverage;
mod query;
mod verify;

use std::path::PathBuf;

use alert_base::{
    audit::{discloses, is_by},
    party,
    time::field_ms,
};
use alert_client::{pb, present};
use clap::{Args, Subcommand};
use data_encoding::HEXLOWER;

use self::{
    coverage::Coverage,
    query::ask_nodes,
    verify::{read_anchors, verify_files, verify_nodes},
};
use crate::{
    App,
    arguments::time,
    exit::{Exit, Failure},
    output::{Output, say, table},
};

/// Records of one page.
const PAGE_RECORDS: u32 = 500;

/// Arguments of `audit`.
#[derive(Args)]
pub struct Audit {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    /// Find any altered, missing or reordered record.
    Verify {
        /// One node's log files or audit directory; default: verify on the running nodes (all, or --node).
        #[arg(conflicts_with = "archive")]
        paths: Vec<PathBuf>,
        /// The cluster that the files belong to; enables checking the first record's chain link.
        #[arg(long, requires = "name")]
        cluster: Option<String>,
        /// The name of the node that wrote the files.
        #[arg(long, requires = "cluster")]
        name: Option<String>,
        /// Also check the files against these anchors, the output of `audit anchors -o json`.
        #[arg(long, value_name = "FILE", requires = "paths")]
        anchors: Option<PathBuf>,
        /// Use the anchors of this node; required if the file has anchors of several nodes.
        #[arg(long, requires = "anchors")]
        node_id: Option<u64>,
        #[command(flatten)]
        scope: Scope,
    },
    /// Let all nodes delete audit records from before a time. Needs the role "policy".
    Retire {
        /// Records from before this time need not be kept.
        #[arg(long, value_parser = time)]
        before: prost_types::Timestamp,
    },
    /// Show the replicated anchors (chain heads) of the nodes' logs, for verifying copies.
    Anchors {
        /// Only this node; default: all.
        #[arg(long, default_value_t = 0, hide_default_value = true)]
        node_id: u64,
    },
    /// List every disclosure of one alert.
    WhoSaw {
        /// The alert's id.
        id: String,
        #[command(flatten)]
        scope: Scope,
    },
    /// Show the audit record for a receipt, including a partner's encrypted receipt.
    Receipt {
        /// The full receipt.
        #[arg(value_parser = crate::arguments::receipt)]
        receipt: String,
    },
    /// List the requests of one caller.
    Asked {
        /// The caller's country, by code or name.
        #[arg(long, value_parser = country)]
        country: String,
        /// The caller's authority.
        #[arg(long)]
        authority: String,
        /// The caller's system; default: all.
        #[arg(long, default_value = "", hide_default_value = true)]
        system: String,
        /// Only calls by this officer, as named by the caller; default: all.
        #[arg(long, value_name = "OFFICER")]
        by: Option<String>,
        #[command(flatten)]
        scope: Scope,
    },
}

/// The records that an answer must cover. The exit code is 5 if some of them are missing.
#[derive(Args, Default)]
struct Scope {
    /// Start of the time range.
    #[arg(long, value_parser = time)]
    from: Option<prost_types::Timestamp>,
    /// End of the time range.
    #[arg(long, value_parser = time)]
    until: Option<prost_types::Timestamp>,
    /// Also read this copy of a node's audit directory; may be repeated.
    #[arg(long, value_name = "DIRECTORY")]
    archive: Vec<PathBuf>,
    /// Read only the archives, and contact no node.
    #[arg(long, requires = "archive")]
    offline: bool,
}

impl Verb {
    /// True if the record answers this query.
    fn wants(&self, record: &pb::AuditRecord) -> bool {
        match self {
            Self::WhoSaw { id, .. } => discloses(record, &canonical(id)),
            Self::Asked { country, authority, system, by, .. } => {
                let officer = record.context.as_ref().map(|context| &context.officer_ref);
                is_by(record, [country, authority, system, ""]) && by.as_ref().is_none_or(|by| officer == Some(by))
            }
            _ => false,
        }
    }
}

/// The code of a country. An unknown value stays, because a certificate may carry it.
fn country(text: &str) -> Result<String, std::convert::Infallible> {
    Ok(party::code_for(text).unwrap_or_else(|| text.to_owned()))
}

/// Prints the records that answer a query. Says so if none has the caller that was asked for, which may be mistyped.
fn print(verb: &Verb, output: Output, found: Vec<pb::AuditRecord>, coverage: &Coverage) -> Result<Exit, Failure> {
    if let Verb::Asked { country, authority, .. } = verb
        && found.is_empty()
    {
        if !country.is_empty() && party::resolve(country).is_none() {
            return Err(Failure::failed(format!("UNKNOWN_CODE: --country {}", party::unknown(country))));
        }
        let country = crate::countries::named(country);
        say(format_args!("No matching request by {country} {authority}. Spell the authority as in its certificate."));
    }
    query::print(output, found, coverage)
}

/// An alert id as audit records spell it.
fn canonical(id: &str) -> String {
    uuid::Uuid::parse_str(id).map_or(id.to_owned(), |id| id.to_string())
}

/// Runs a command that needs no cluster; `None` when running nodes are meant.
pub fn offline(audit: &Audit, output: &Output) -> Option<Result<Exit, Failure>> {
    match &audit.verb {
        Verb::Verify { paths, cluster, name, anchors, node_id, scope } if !paths.is_empty() => {
            let anchors = anchors.as_ref().map(|file| read_anchors(file, *node_id)).transpose();
            let (node, from_ms) = (cluster.as_deref().zip(name.as_deref()), field_ms(&scope.from).unwrap_or(0));
            Some(anchors.and_then(|anchors| verify_files(paths, node, anchors.unwrap_or_default(), from_ms, output)))
        }
        Verb::Verify { scope, .. } if scope.offline => {
            Some(Err(Failure::usage("to verify an archive without a cluster, run: audit verify DIRECTORY")))
        }
        Verb::WhoSaw { id, scope } if scope.offline && !id.contains(':') && uuid::Uuid::parse_str(id).is_err() => {
            Some(Err(Failure::usage(format!("'{id}' is not an alert id"))))
        }
        Verb::WhoSaw { scope, .. } | Verb::Asked { scope, .. } if scope.offline => {
            let read = Coverage::of_archives(scope, |record| audit.verb.wants(record));
            Some(read.and_then(|(coverage, found)| print(&audit.verb, *output, found, &coverage)))
        }
        _ => None,
    }
}

pub async fn run(app: &App, audit: Audit) -> Result<Exit, Failure> {
    let wanted = |record: &pb::AuditRecord| audit.verb.wants(record);
    match &audit.verb {
        Verb::Verify { scope, .. } => verify_nodes(app, Coverage::of_archives(scope, wanted)?.0).await,
        Verb::Anchors { node_id } => anchors(app, *node_id).await,
        Verb::Retire { before } => retire(app, *before).await,
        Verb::WhoSaw { id, scope } => {
            let (mut coverage, mut found) = Coverage::of_archives(scope, wanted)?;
            let Scope { from, until, .. } = *scope;
            let request = pb::WhoSawRequest { alert_id: id.clone(), from, until, ..Default::default() };
            found.extend(who_saw(app, &mut coverage, request).await?);
            query::print(app.output, found, &coverage)
        }
        Verb::Asked { country, authority, system, scope, .. } => {
            let (mut coverage, mut found) = Coverage::of_archives(scope, wanted)?;
            let caller = Some(pb::AuditCaller {
                country: Some(pb::Party::new(country)),
                authority: authority.clone(),
                system: system.clone(),
                ..Default::default()
            });
            let request = pb::WhatDidAskRequest { caller, from: scope.from, until: scope.until, ..Default::default() };
            found.extend(what_did_ask(app, &mut coverage, request).await?.into_iter().filter(wanted));
            print(&audit.verb, app.output, found, &coverage)
        }
        Verb::Receipt { receipt } => {
            let (mut coverage, _) = Coverage::of_archives(&Scope::default(), wanted)?;
            let request = pb::WhatDidAskRequest { receipt: receipt.clone(), ..Default::default() };
            let found = what_did_ask(app, &mut coverage, request).await?;
            match (found.is_empty(), coverage.gaps().is_empty()) {
                (true, true) => Err(Failure { exit: Exit::NotFound, message: "no record has this receipt".to_owned() }),
                (true, false) => query::print(app.output, found, &coverage),
                // A receipt names one record, so nothing is missing.
                (false, _) => query::print(app.output, found, &Coverage::default()),
            }
        }
    }
}

/// The disclosures of one alert in the logs of the running nodes, and the coverage of that answer.
pub async fn disclosures(app: &App, request: pb::WhoSawRequest) -> Result<(Vec<pb::AuditRecord>, Coverage), Failure> {
    let scope = Scope { from: request.from, until: request.until, ..Scope::default() };
    let (mut coverage, _) = Coverage::of_archives(&scope, |_| false)?;
    Ok((who_saw(app, &mut coverage, request).await?, coverage))
}

async fn who_saw(
    app: &App,
    coverage: &mut Coverage,
    request: pb::WhoSawRequest,
) -> Result<Vec<pb::AuditRecord>, Failure> {
    ask_nodes(app, coverage, pb::WhoSawRequest { page_size: PAGE_RECORDS, ..request }).await
}

async fn what_did_ask(
    app: &App,
    coverage: &mut Coverage,
    request: pb::WhatDidAskRequest,
) -> Result<Vec<pb::AuditRecord>, Failure> {
    ask_nodes(app, coverage, pb::WhatDidAskRequest { page_size: PAGE_RECORDS, ..request }).await
}

async fn retire(app: &App, before: prost_types::Timestamp) -> Result<Exit, Failure> {
    app.confirm(&format!(
        "Every node will delete its audit files with only records from before {}. This cannot be undone.",
        present::time(&before)
    ))?;
    let answer = app.client.retire_audit(pb::RetireAuditRequest { before: Some(before), context: None }).await?;
    app.output.message(&answer, |answer| {
        format!(
            "audit records from before {} are retired",
            answer.retired_before.as_ref().map(present::time).unwrap_or_default()
        )
    })?;
    Ok(Exit::Ok)
}

/// Client ports of all nodes, or the one given with `--node`.
pub(super) async fn addresses(app: &App) -> Result<Vec<String>, Failure> {
    if let Some(address) = &app.client.defaults().only_node {
        return Ok(vec![address.clone()]);
    }
    let topology = app.client.admin().topology().await?;
    if topology.nodes.is_empty() {
        // Nobody was asked, which must not look like nothing found.
        return Err(Failure {
            exit: Exit::Unavailable,
            message: "no node belongs to a cluster, so there is no audit log to query".to_owned(),
        });
    }
    Ok(topology.nodes.into_iter().map(|node| node.client_address).collect())
}

async fn anchors(app: &App, node_id: u64) -> Result<Exit, Failure> {
    let mut request = pb::AuditAnchorsRequest { node_id, ..Default::default() };
    let mut answer = app.client.audit_anchors(request.clone()).await?;
    while answer.next_node_id > 0 {
        request.from_node_id = answer.next_node_id;
        let more = app.client.audit_anchors(request.clone()).await?;
        answer.anchors.extend(more.anchors);
        answer.next_node_id = more.next_node_id;
    }
    app.output.message(&answer, |answer| {
        let rows = answer.anchors.iter().map(|anchor| {
            [
                anchor.node_id.to_string(),
                anchor.at.as_ref().map(present::time).unwrap_or_default(),
                anchor.sequence.to_string(),
                HEXLOWER.encode(&anchor.head_hash),
            ]
        });
        table(["NODE", "WHEN", "SEQUENCE", "HEAD"], rows)
    })?;
    Ok(Exit::Ok)
}
