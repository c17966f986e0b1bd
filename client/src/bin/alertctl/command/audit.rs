//! `alertctl audit`: verifies audit logs, in files or on running nodes, and queries them.

use std::{
    fs,
    path::{Path, PathBuf},
};

use alert_base::{
    audit::{Anchor, End, Report, Verifier, first_sequence, merge_attempts},
    time::{field_ms, iso_text},
};
use alert_client::{AlertClient, json, pb, present};
use clap::{Args, Subcommand};
use data_encoding::HEXLOWER;

use crate::{
    App,
    arguments::{read_text, time},
    exit::{Exit, Failure},
    output::{Output, facts, say, table},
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
        span: Span,
    },
    /// Show the audit record for a receipt, including a partner's encrypted receipt.
    Receipt {
        /// The full receipt.
        #[arg(value_parser = crate::arguments::receipt)]
        receipt: String,
    },
    /// List the requests of one caller.
    Asked {
        /// The caller's country.
        #[arg(long)]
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
        span: Span,
    },
}

#[derive(Args)]
struct Span {
    /// Start of the time range.
    #[arg(long, value_parser = time)]
    from: Option<prost_types::Timestamp>,
    /// End of the time range.
    #[arg(long, value_parser = time)]
    until: Option<prost_types::Timestamp>,
}

/// Checks files, which needs no cluster; `None` when running nodes are meant.
pub fn offline(audit: &Audit, output: &Output) -> Option<Result<Exit, Failure>> {
    match &audit.verb {
        Verb::Verify { paths, cluster, name, anchors, node_id } if !paths.is_empty() => {
            let anchors = anchors.as_ref().map(|file| read_anchors(file, *node_id)).transpose();
            let node = cluster.as_deref().zip(name.as_deref());
            Some(anchors.and_then(|anchors| verify_files(paths, node, anchors.unwrap_or_default(), output)))
        }
        _ => None,
    }
}

pub async fn run(app: &App, audit: Audit) -> Result<Exit, Failure> {
    match audit.verb {
        Verb::Verify { .. } => verify_nodes(app).await,
        Verb::Anchors { node_id } => anchors(app, node_id).await,
        Verb::WhoSaw { id, span } => {
            let request = pb::WhoSawRequest {
                alert_id: id,
                from: span.from,
                until: span.until,
                page_size: PAGE_RECORDS,
                ..Default::default()
            };
            let found = ask_nodes(app, async |client, page_token| {
                client.who_saw(pb::WhoSawRequest { page_token, ..request.clone() }).await
            });
            records(app, found.await?, |_| true)
        }
        Verb::Asked { country, authority, system, by, span } => {
            let caller = pb::AuditCaller {
                country: Some(pb::Party::new(country)),
                authority,
                system,
                ..pb::AuditCaller::default()
            };
            let request = pb::WhatDidAskRequest {
                caller: Some(caller),
                from: span.from,
                until: span.until,
                page_size: PAGE_RECORDS,
                ..Default::default()
            };
            let found = ask_nodes(app, async |client, page_token| {
                client.what_did_ask(pb::WhatDidAskRequest { page_token, ..request.clone() }).await
            });
            let officer = |record: &pb::AuditRecord| record.context.as_ref().map(|context| context.officer_ref.clone());
            records(app, found.await?, |record| by.is_none() || officer(record) == by)
        }
        Verb::Receipt { receipt } => {
            let request = pb::WhatDidAskRequest { receipt, page_size: PAGE_RECORDS, ..Default::default() };
            let found = ask_nodes(app, async |client, page_token| {
                client.what_did_ask(pb::WhatDidAskRequest { page_token, ..request.clone() }).await
            });
            let found = found.await?;
            if found.0.records.is_empty() && found.1 == Exit::Ok {
                return Err(Failure { exit: Exit::NotFound, message: "no record has this receipt".to_owned() });
            }
            records(app, found, |_| true)
        }
    }
}

/// Client ports of all nodes, or the one given with `--node`.
async fn addresses(app: &App) -> Result<Vec<String>, Failure> {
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

/// Asks every node for its own part, page by page, and puts the attempts of each question together. A node that does not
/// answer leaves the rest standing, and the exit code says so; when none answers, nothing was done in part.
async fn ask_nodes(
    app: &App,
    ask: impl AsyncFn(AlertClient, Vec<u8>) -> Result<pb::AuditRecords, alert_client::Error>,
) -> Result<(pb::AuditRecords, Exit), Failure> {
    let (mut found, mut exit) = (pb::AuditRecords::default(), Exit::Ok);
    let mut unheard = Vec::new();
    let addresses = addresses(app).await?;
    let count = addresses.len();
    for address in addresses {
        let client = app.client.at_node(&address);
        let mut page_token = Vec::new();
        loop {
            match ask(client.clone(), page_token).await {
                Ok(page) => {
                    found.records.extend(page.records);
                    page_token = page.next_page_token;
                    if page_token.is_empty() {
                        break;
                    }
                }
                Err(error) => {
                    unheard.push((address, Failure::from(error)));
                    break;
                }
            }
        }
    }
    if unheard.len() == count
        && let Some((_, failure)) = unheard.pop()
    {
        return Err(failure);
    }
    for (address, failure) in unheard {
        say(format_args!("{address}: {failure}"));
        exit = Exit::Partial;
    }
    found.records = merge_attempts(found.records);
    Ok((found, exit))
}

/// Shows the records that `shown` lets through, each with what was asked in words.
fn records(
    app: &App,
    (mut found, exit): (pb::AuditRecords, Exit),
    shown: impl Fn(&pb::AuditRecord) -> bool,
) -> Result<Exit, Failure> {
    found.records.retain(shown);
    let questions: Vec<_> = found.records.iter().map(json::asked).collect();
    let mut value = json::to_value(&found);
    let told = value.get_mut("records").and_then(|records| records.as_array_mut());
    for (record, question) in told.into_iter().flatten().zip(&questions) {
        record["question"] = question.clone().unwrap_or_default();
    }
    app.output.value(&value, || {
        let rows = found.records.iter().zip(&questions).map(|(record, question)| {
            let caller = record.caller.clone().unwrap_or_default();
            let context = record.context.clone().unwrap_or_default();
            [
                field_ms(&record.at).map(iso_text).unwrap_or_default(),
                record.receipt.clone(),
                format!("{}/{}/{}", caller.country.unwrap_or_default().code, caller.authority, caller.system),
                context.officer_ref,
                [context.purpose.unwrap_or_default().value, context.justification].join(" ").trim_end().to_owned(),
                record.operation.clone(),
                record.outcome.clone(),
                record.disclosed.len().to_string(),
                record.attempts.len().to_string(),
                question.as_ref().map(|question| shortened(&question.to_string())).unwrap_or_default(),
            ]
        });
        let head =
            ["WHEN", "RECEIPT", "CALLER", "OFFICER", "WHY", "OPERATION", "OUTCOME", "DISCLOSED", "ATTEMPTS", "ASKED"];
        table(head, rows)
    })?;
    Ok(exit)
}

/// As much as fits into a table: `-o json` has all.
fn shortened(text: &str) -> String {
    const LETTERS_MAX: usize = 160;
    match text.char_indices().nth(LETTERS_MAX) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text.to_owned(),
    }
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

/// The anchors of one node out of a file.
fn read_anchors(file: &Path, node_id: Option<u64>) -> Result<Vec<Anchor>, Failure> {
    let wrong = |what: &str| Failure::usage(format!("{}: {what}", file.display()));
    let read: pb::AuditAnchorsResponse =
        json::from_str(&read_text(file)?).map_err(|error| wrong(&format!("invalid anchors: {error}")))?;
    let of_node: Vec<_> =
        read.anchors.into_iter().filter(|anchor| node_id.is_none_or(|id| id == anchor.node_id)).collect();
    if of_node.windows(2).any(|pair| pair[0].node_id != pair[1].node_id) {
        return Err(wrong("the file has anchors of several nodes: give --node-id"));
    }
    let anchors = of_node.into_iter().map(|anchor| {
        let head =
            anchor.head_hash.as_slice().try_into().map_err(|_| wrong("an anchor's head hash has the wrong length"))?;
        Ok(Anchor { sequence: anchor.sequence, head, at_ms: field_ms(&anchor.at).unwrap_or(0) })
    });
    anchors.collect()
}

/// Has one node check its log, part by part: a long one takes longer than a call may.
async fn verify_node(client: &AlertClient) -> Result<pb::VerifyAuditResponse, alert_client::Error> {
    let mut checked = client.verify_audit(pb::VerifyAuditRequest::default()).await?;
    while checked.intact && checked.next_after > 0 {
        let (after, after_hash) = (checked.next_after, checked.head_hash);
        let part = client.verify_audit(pb::VerifyAuditRequest { after, after_hash, ..Default::default() }).await?;
        checked = pb::VerifyAuditResponse {
            records: checked.records + part.records,
            anchors: checked.anchors + part.anchors,
            anchored_until: part.anchored_until.or(checked.anchored_until),
            ..part
        };
    }
    Ok(checked)
}

/// Asks each node (or the one given with `--node`) to check its own log.
async fn verify_nodes(app: &App) -> Result<Exit, Failure> {
    let mut answers = Vec::new();
    for address in addresses(app).await? {
        let answer = verify_node(&app.client.at_node(&address)).await;
        answers.push((address, answer));
    }
    if answers.iter().all(|(_, answer)| answer.is_err())
        && let Some((_, Err(error))) = answers.pop()
    {
        return Err(error.into());
    }
    let exit = if answers.iter().any(|(_, answer)| answer.as_ref().is_ok_and(|answer| !answer.intact)) {
        Exit::Failed
    } else if answers.iter().any(|(_, answer)| answer.is_err()) {
        Exit::Partial
    } else {
        Exit::Ok
    };
    let values: Vec<_> = answers
        .iter()
        .map(|(address, answer)| match answer {
            Ok(answer) => serde_json::json!({ "node": address, "answer": json::to_value(answer) }),
            Err(error) => serde_json::json!({ "node": address, "error": error.code, "message": error.message }),
        })
        .collect();
    app.output.value(&serde_json::Value::Array(values), || {
        let rows = answers.iter().map(|(address, answer)| match answer {
            Ok(answer) => {
                let state = if answer.intact { "intact" } else { "DAMAGED" };
                [
                    address.clone(),
                    state.to_owned(),
                    answer.records.to_string(),
                    answer.anchored_until.as_ref().map(present::time).unwrap_or_default(),
                    HEXLOWER.encode(&answer.head_hash),
                    answer.first_fault.clone(),
                ]
            }
            Err(error) => {
                let none = String::new;
                [address.clone(), error.code.clone(), none(), none(), none(), error.message.clone()]
            }
        });
        table(["NODE", "LOG", "RECORDS", "ANCHORED UNTIL", "HEAD", "FIRST FAULT"], rows)
    })?;
    Ok(exit)
}

fn verify_files(
    paths: &[PathBuf],
    node: Option<(&str, &str)>,
    anchors: Vec<Anchor>,
    output: &Output,
) -> Result<Exit, Failure> {
    let mut files = Vec::new();
    for path in paths {
        if path.is_dir() { files.extend(log_files(path)?) } else { files.push(path.clone()) }
    }
    // The name carries the first sequence; files named otherwise keep the order in which they were given.
    files.sort_by_key(|path| path.file_name().and_then(|name| name.to_str()).and_then(first_sequence));
    if files.is_empty() {
        return Err(Failure::usage("no audit log files found in the given paths"));
    }
    let mut verifier = match node {
        Some((cluster, name)) => Verifier::new(cluster, name),
        None => Verifier::unnamed(),
    }
    .against(anchors);
    for (number, path) in files.iter().enumerate() {
        let bytes = fs::read(path).map_err(|error| Failure::usage(format!("{}: {error}", path.display())))?;
        let end = if number + 1 == files.len() { End::MayBeCut } else { End::Whole };
        verifier.file(&path.display().to_string(), &bytes, end);
    }
    let report = verifier.finish();
    tell(&report, files.len(), output)?;
    Ok(if report.faults.is_empty() { Exit::Ok } else { Exit::Failed })
}

fn log_files(directory: &Path) -> Result<Vec<PathBuf>, Failure> {
    let wrong = |error: std::io::Error| Failure::usage(format!("{}: {error}", directory.display()));
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).map_err(wrong)? {
        let path = entry.map_err(wrong)?.path();
        if path.file_name().and_then(|name| name.to_str()).and_then(first_sequence).is_some() {
            files.push(path);
        }
    }
    Ok(files)
}

fn tell(report: &Report, files: usize, output: &Output) -> Result<(), Failure> {
    let faults: Vec<_> = report
        .faults
        .iter()
        .map(|fault| serde_json::json!({ "file": fault.file, "offset": fault.offset, "what": fault.what }))
        .collect();
    let value = serde_json::json!({
        "intact": faults.is_empty(),
        "files": files,
        "records": report.records,
        "lastSequence": report.last_sequence,
        "unfinishedBytes": report.unfinished_bytes,
        "head": HEXLOWER.encode(&report.head),
        "anchors": report.anchors_met,
        "anchoredUntil": report.anchored_until_ms.map(iso_text),
        "faults": faults,
    });
    output.value(&value, || {
        let state = if report.faults.is_empty() { "intact" } else { "DAMAGED" };
        let mut text = facts([
            ("log", state.to_owned()),
            ("files", files.to_string()),
            ("records", report.records.to_string()),
            ("last sequence", report.last_sequence.to_string()),
            ("head", HEXLOWER.encode(&report.head)),
            ("anchored until", report.anchored_until_ms.map(iso_text).unwrap_or_default()),
        ]);
        if report.unfinished_bytes > 0 {
            let bytes = report.unfinished_bytes;
            text.push_str(&format!(
                "\nthe last {bytes} bytes are an incomplete record: the node stopped during a write, or the file was \
                 truncated; use --anchors to find out which"
            ));
        }
        for fault in &report.faults {
            text.push_str(&format!("\n{} at byte {}: {}", fault.file, fault.offset, fault.what));
        }
        text
    })
}
