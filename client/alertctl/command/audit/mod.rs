//! `alertctl audit`: verifies, queries and retires audit logs.

mod accept;
#[cfg(feature = "parquet")]
mod columns;
pub mod copy;
pub mod coverage;
mod directory;
#[cfg(feature = "parquet")]
mod export;
pub mod names;
pub mod nodes;
mod print;
pub mod query;
pub mod scan;
mod source;
mod table;
mod verify;

use std::path::PathBuf;

use alert_audit::Filter;
use alert_base::{party, time::field_ms};
use alert_client::{pb, present};
use clap::{Args, Subcommand, builder::NonEmptyStringValueParser};
use data_encoding::HEXLOWER;

use self::{
    copy::{Archives, Stored},
    coverage::Coverage,
    print::Printer,
    query::Query,
    verify::{read_anchors, verify_files, verify_nodes},
};
use crate::{
    App,
    arguments::time,
    exit::{Exit, Failure},
    output::{Output, say, table},
};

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
        #[arg(conflicts_with = "copies")]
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
        /// The alert's id, or its owner's reference.
        id: String,
        #[command(flatten)]
        scope: Scope,
    },
    /// Show the audit record for a receipt, including a partner's encrypted receipt.
    Receipt {
        /// The full receipt.
        #[arg(value_parser = crate::arguments::receipt)]
        receipt: String,
        #[command(flatten)]
        archives: Archives,
    },
    /// List the requests of a caller, an officer or a case, or the searches for a number or a name.
    Asked {
        #[command(flatten)]
        terms: Terms,
        #[command(flatten)]
        scope: Scope,
    },
    /// Record that the records of a gap are lost for good, so that it no longer causes exit code 5.
    Accept {
        /// The gap's id, from an incomplete answer. Give the reason with --justification.
        gap: String,
        #[command(flatten)]
        archives: Archives,
    },
    /// Verify archives, and export their new records as Parquet files, partitioned by day.
    Export(Export),
    /// State that a log is complete, by adding its closing record.
    Close {
        /// The audit directory of a node that has stopped for good, or a copy made after that.
        directory: PathBuf,
        /// The person who vouches for it.
        #[arg(long, value_name = "OFFICER", value_parser = NonEmptyStringValueParser::new())]
        by: String,
    },
    /// Compress and index the closed files of an archive in place, and rebuild its indexes.
    Seal {
        /// A copy of a node's audit directory. A node seals its own files.
        directory: PathBuf,
    },
}

#[derive(Args)]
struct Export {
    /// Copies of the nodes' audit directories.
    #[arg(required_unless_present = "store")]
    archives: Vec<PathBuf>,
    /// A directory, or s3://BUCKET/PREFIX. The files are not encrypted.
    #[arg(long, value_name = "LOCATION")]
    to: String,
    /// Also check the records against these anchors, the output of `audit anchors -o json`.
    #[arg(long, value_name = "FILE")]
    anchors: Option<PathBuf>,
    /// Records from before this time were retired, and do not count as missing.
    #[arg(long, value_parser = time)]
    from: Option<prost_types::Timestamp>,
    #[command(flatten)]
    stored: Stored,
}

#[cfg(not(feature = "parquet"))]
impl Export {
    async fn run(&self, _: Output) -> Result<Exit, Failure> {
        Err(Failure::usage(
            "this alertctl was built without Parquet: install the package, or build it with --features parquet",
        ))
    }
}

/// A request must match all that are given.
#[derive(Args)]
#[group(required = true, multiple = true)]
struct Terms {
    /// The caller's country, by code or name.
    #[arg(long, value_parser = country)]
    country: Option<String>,
    /// The caller's authority, by code or name.
    #[arg(long)]
    authority: Option<String>,
    /// The caller's system.
    #[arg(long)]
    system: Option<String>,
    /// The officer, as named by the caller. For a verified officer this is the subject, not the readable name.
    #[arg(long, value_name = "OFFICER", value_parser = NonEmptyStringValueParser::new())]
    by: Option<String>,
    /// The case reference that the caller gave.
    #[arg(long, value_name = "CASE", value_parser = NonEmptyStringValueParser::new())]
    for_case: Option<String>,
    /// A number that was searched for. Only letters and digits count.
    #[arg(long, value_parser = NonEmptyStringValueParser::new())]
    number: Option<String>,
    /// Words of a name that was searched for, in any order. Misspellings are not found.
    #[arg(long, value_parser = NonEmptyStringValueParser::new())]
    name: Option<String>,
}

/// The records that an answer must cover. The exit code is 5 if some of them are missing.
#[derive(Args)]
struct Scope {
    /// Start of the time range.
    #[arg(long, value_parser = time)]
    from: Option<prost_types::Timestamp>,
    /// End of the time range.
    #[arg(long, value_parser = time)]
    until: Option<prost_types::Timestamp>,
    /// Read only the archives, and contact no node.
    #[arg(long, requires = "copies")]
    offline: bool,
    #[command(flatten)]
    archives: Archives,
}

impl Terms {
    fn filter(&self) -> pb::AuditFilter {
        let [authority, system, officer_ref, case_ref, number, name] =
            [&self.authority, &self.system, &self.by, &self.for_case, &self.number, &self.name]
                .map(|term| term.clone().unwrap_or_default());
        let caller = Some(pb::AuditCaller {
            country: self.country.as_ref().map(pb::Party::new),
            authority,
            system,
            ..Default::default()
        });
        pb::AuditFilter { caller, officer_ref, case_ref, number, name, ..Default::default() }
    }
}

/// The code of a country. An unknown value stays, because a certificate may carry it.
fn country(text: &str) -> Result<String, std::convert::Infallible> {
    Ok(party::code_for(text).unwrap_or_else(|| text.to_owned()))
}

/// Prints the matching records. Says so if none has the caller that was asked for, which may be mistyped.
async fn find(app: Option<&App>, output: Output, mut filter: pb::AuditFilter, scope: &Scope) -> Result<Exit, Failure> {
    if let Some(app) = app {
        names::resolve(app, None, &mut filter).await?;
    }
    let pb::AuditCaller { country, authority, .. } = filter.caller.clone().unwrap_or_default();
    let mut printer = Printer::new(output, Filter::new(filter.clone()).unwrap_or_default());
    let request =
        pb::FindAuditRequest { filter: Some(filter), from: scope.from, until: scope.until, ..Default::default() };
    let query = Query { request, archives: scope.archives.open(app).await?, ..Query::default() };
    let (coverage, country) = (query.run(app, |record| printer.push(record)).await?, country.unwrap_or_default().code);
    if printer.is_empty() && !country.is_empty() && party::resolve(&country).is_none() {
        return Err(Failure::failed(format!("UNKNOWN_CODE: --country {}", party::unknown(&country))));
    }
    if printer.is_empty() && !authority.is_empty() {
        let caller =
            if country.is_empty() { authority } else { format!("{} {authority}", crate::countries::named(&country)) };
        say(format_args!("No matching request by {caller}. Spell the authority as in its certificate."));
    }
    printer.finish(app, &coverage).await
}

/// An empty id must not select every record.
fn of_alert(id: &str) -> pb::AuditFilter {
    pb::AuditFilter { alert_id: if id.is_empty() { "-".into() } else { canonical(id) }, ..Default::default() }
}

/// An alert id as audit records spell it.
fn canonical(id: &str) -> String {
    uuid::Uuid::parse_str(id).map_or(id.to_owned(), |id| id.to_string())
}

/// Runs a command that needs no cluster; `None` when running nodes are meant.
pub async fn offline(audit: &Audit, output: &Output) -> Option<Result<Exit, Failure>> {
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
        Verb::WhoSaw { id, scope } if scope.offline => Some(find(None, *output, of_alert(id), scope).await),
        Verb::Asked { terms, scope } if scope.offline => Some(find(None, *output, terms.filter(), scope).await),
        Verb::Export(export) => Some(export.run(*output).await),
        Verb::Seal { directory } => Some(directory::seal(directory, *output)),
        Verb::Close { directory, by } => Some(directory::close(directory, by, *output)),
        _ => None,
    }
}

pub async fn run(app: &App, audit: Audit) -> Result<Exit, Failure> {
    match &audit.verb {
        Verb::Verify { scope, .. } => {
            let copies = scope.archives.open(Some(app)).await?;
            verify_nodes(app, &copies, Coverage::new(Some(app), &copies, &scope.from, &scope.until)).await
        }
        Verb::Anchors { node_id } => anchors(app, *node_id).await,
        Verb::Accept { gap, archives } => accept::run(app, gap, archives).await,
        Verb::Retire { before } => retire(app, *before).await,
        Verb::WhoSaw { id, scope } => find(Some(app), app.output, of_alert(id), scope).await,
        Verb::Asked { terms, scope } => find(Some(app), app.output, terms.filter(), scope).await,
        Verb::Export(export) => export.run(app.output).await,
        Verb::Seal { directory } => directory::seal(directory, app.output),
        Verb::Close { directory, by } => directory::close(directory, by, app.output),
        Verb::Receipt { receipt, archives } => {
            let mut archives = archives.open(Some(app)).await?;
            if !archives.is_empty() && scan::Wanted::of_receipt(receipt).is_none() {
                say(
                    "warning: only nodes can look up a partner's receipt; in archives, use `audit asked` with its time",
                );
                archives.clear();
            }
            let query = Query { receipt: Some(receipt.clone()), archives, ..Query::default() };
            let mut printer = Printer::new(app.output, Filter::default());
            let coverage = query.run(Some(app), |record| printer.push(record)).await?;
            let (assessment, not_found) =
                (coverage.assess(), |message: &str| Failure { exit: Exit::NotFound, message: message.into() });
            if !printer.is_empty() {
                // A receipt names one record, so nothing is missing.
                printer.finish(Some(app), &Coverage::default()).await
            } else if assessment.has_unaccepted_gap() {
                printer.finish(Some(app), &coverage).await
            } else if assessment.gaps.is_empty() {
                Err(not_found("no record has this receipt"))
            } else {
                coverage.report(app.output);
                Err(not_found("no surviving record has this receipt; it may be in an accepted gap"))
            }
        }
    }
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
