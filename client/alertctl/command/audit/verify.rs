//! `verify`: checks the hash chain on running nodes or in files.

use std::path::{Path, PathBuf};

use alert_audit::{LogFile, RealDisk, completeness::Facts};
use alert_base::{
    audit::{Anchor, End, Report, Verifier, first_sequence},
    time::{field_ms, iso_text},
};
use alert_client::{AlertClient, json, pb, present};
use alert_cluster_config::identity::first_id;
use data_encoding::HEXLOWER;

use super::{
    copy::LogCopy,
    coverage::Coverage,
    directory::log_files,
    nodes,
    scan::{Scan, Scans, Wanted},
};
use crate::{
    App,
    exit::{Exit, Failure},
    input, limits,
    output::{Output, facts, say, shortened, table},
};

/// The part of a hash that a table shows.
const HEAD_DIGITS: usize = 16;

/// The anchors of one node out of a file.
pub fn read_anchors(file: &Path, node_id: Option<u64>) -> Result<Vec<Anchor>, Failure> {
    let wrong = |what: &str| Failure::usage(format!("{}: {what}", file.display()));
    let read: pb::AuditAnchorsResponse = input::message_within(file, Default::default(), "anchors", limits::ANCHORS)?;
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

/// Returns false if it is damaged. Anchors name no log, so they are compared only if the store shows that their node had
/// just one.
async fn verify_archive(app: &App, scan: &mut Scan) -> Result<bool, Failure> {
    let (copy, mut anchors) = (scan.archive().clone(), Vec::new());
    if copy.is_stored() && !copy.has_siblings && !copy.is_abandoned {
        anchors = app
            .client
            .audit_anchors(pb::AuditAnchorsRequest { node_id: copy.node_id, ..Default::default() })
            .await?
            .anchors;
    }
    let heads = std::collections::BTreeMap::from_iter(anchors.into_iter().map(|it| (it.sequence + 1, it.head_hash)));
    while let Some(records) = scan.next_block()? {
        if let Some(next) =
            records.iter().find(|it| heads.get(&it.sequence).is_some_and(|head| *head != it.previous_hash))
        {
            say(format_args!("archive {} is DAMAGED: record {} differs from its anchor", copy.name, next.sequence - 1));
            return Ok(false);
        }
    }
    Ok(true)
}

/// Asks each node (or the one given with `--node`) to check its own log.
pub async fn verify_nodes(app: &App, copies: &[LogCopy], mut coverage: Coverage) -> Result<Exit, Failure> {
    let mut answers = Vec::new();
    for (address, responded) in nodes::probe(app, &[]).await? {
        let answer = match responded {
            Ok(()) => verify_node(&app.client.at_node(&address)).await,
            Err(error) => Err(error),
        };
        match &answer {
            Ok(answer) => coverage.facts.add_node(answer.coverage.clone()),
            Err(error) => coverage.add_unreachable(&address, &error.message),
        }
        answers.push((address, answer));
    }
    if answers.iter().all(|(_, answer)| answer.is_err())
        && let Some((_, Err(error))) = answers.pop()
    {
        return Err(error.into());
    }
    // Every record is read, so that a damaged archive fills no gap.
    let mut is_damaged = answers.iter().any(|(_, answer)| answer.as_ref().is_ok_and(|answer| !answer.intact));
    for mut scan in Scans::new(copies, Wanted::new(Default::default(), &coverage)).due(&coverage) {
        if verify_archive(app, &mut scan).await? {
            scan.finish(&mut coverage);
        } else {
            is_damaged = true;
        }
    }
    coverage.add_review(app, None, None).await;
    let gaps = coverage.assess().gaps;
    let is_complete = |answer: &pb::VerifyAuditResponse| {
        answer
            .coverage
            .as_ref()
            .is_none_or(|node| gaps.iter().all(|(gap, _)| first_id(gap.node_id) != first_id(node.node_id)))
    };
    let values: Vec<_> = answers
        .iter()
        .map(|(address, answer)| match answer {
            Ok(answer) => serde_json::json!({ "node": address, "complete": is_complete(answer), "answer": json::to_value(answer) }),
            Err(error) => serde_json::json!({ "node": address, "error": error.code, "message": error.message }),
        })
        .collect();
    app.output.value(&serde_json::Value::Array(values), || {
        let rows = answers.iter().map(|(address, answer)| match answer {
            Ok(answer) => {
                let state = state(answer.intact, is_complete(answer));
                [
                    answer.coverage.as_ref().map_or(address, |it| &it.node).clone(),
                    state.to_owned(),
                    answer.records.to_string(),
                    answer.anchored_until.as_ref().map(present::time).unwrap_or_default(),
                    shortened(&HEXLOWER.encode(&answer.head_hash), HEAD_DIGITS),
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
    let exit = coverage.report(app.output);
    Ok(if is_damaged { Exit::Failed } else { exit })
}

fn state(is_intact: bool, is_complete: bool) -> &'static str {
    match (is_intact, is_complete) {
        (false, _) => "DAMAGED",
        (true, false) => "INCOMPLETE",
        (true, true) => "intact",
    }
}

/// Records from before `from_ms` need not be there.
pub fn verify_files(
    paths: &[PathBuf],
    node: Option<(&str, &str)>,
    anchors: Vec<Anchor>,
    from_ms: u64,
    output: &Output,
) -> Result<Exit, Failure> {
    let mut files = Vec::new();
    for path in paths {
        if path.is_dir() { files.extend(log_files(path)?) } else { files.push(path.clone()) }
    }
    // An index is checked with its sealed file.
    files.retain(|path| path.extension().is_none_or(|extension| extension != "index"));
    // The name carries the first sequence; files named otherwise keep the order in which they were given.
    files.sort_by_key(|path| first_sequence(path.with_extension("log").file_name()?.to_str()?));
    if files.is_empty() {
        return Err(Failure::usage("no audit log files found in the given paths"));
    }
    let mut verifier = match node {
        Some((cluster, name)) => Verifier::new(cluster, name),
        None => Verifier::unnamed(),
    }
    .against(anchors);
    for (number, path) in files.iter().enumerate() {
        if LogFile::is_sealed(path) {
            let verified =
                LogFile::of_sealed(path).verify_sealed(&RealDisk, &path.display().to_string(), &mut verifier);
            verified.map_err(|error| Failure::usage(error.to_string()))?;
            continue;
        }
        let bytes = input::bytes(path, limits::AUDIT_FILE_BYTES_MAX)?;
        let end = if number + 1 == files.len() { End::MayBeCut } else { End::Whole };
        verifier.file(&path.display().to_string(), &bytes, end);
    }
    let report = verifier.finish();
    let is_complete = report.first.is_some_and(|first| Facts::of_files(first, from_ms).assess().is_complete());
    tell(&report, files.len(), is_complete, output)?;
    Ok(match (report.faults.is_empty(), is_complete) {
        (false, _) => Exit::Failed,
        (true, false) => Exit::Partial,
        (true, true) => Exit::Ok,
    })
}

fn tell(report: &Report, files: usize, is_complete: bool, output: &Output) -> Result<(), Failure> {
    let faults: Vec<_> = report
        .faults
        .iter()
        .map(|fault| serde_json::json!({ "file": fault.file, "offset": fault.offset, "what": fault.what }))
        .collect();
    let value = serde_json::json!({
        "intact": faults.is_empty(),
        "complete": is_complete,
        "firstSequence": report.first.map(|(sequence, _)| sequence),
        "from": report.first.map(|(_, at_ms)| iso_text(at_ms)),
        "until": report.first.map(|_| iso_text(report.last_ms)),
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
        let state = state(report.faults.is_empty(), is_complete);
        let period = report.first.map(|(_, at_ms)| format!("{} to {}", iso_text(at_ms), iso_text(report.last_ms)));
        let mut text = facts([
            ("log", state.to_owned()),
            ("files", files.to_string()),
            ("records", report.records.to_string()),
            ("last sequence", report.last_sequence.to_string()),
            ("head", HEXLOWER.encode(&report.head)),
            ("anchored until", report.anchored_until_ms.map(iso_text).unwrap_or_default()),
            ("covers", period.unwrap_or_default()),
        ]);
        if let Some((first, _)) = report.first.filter(|_| !is_complete) {
            text.push_str(&format!(
                "\nrecords 1 to {} are not in these files; use --from if they were retired",
                first - 1
            ));
        }
        if report.unfinished_bytes > 0 {
            let bytes = report.unfinished_bytes;
            text.push_str(&format!(
                "\nthe last {bytes} bytes are an incomplete record: the node stopped during a write, or the file was \
                 truncated; use --anchors to find out which"
            ));
        }
        for fault in &report.faults {
            let line = format!("{} at byte {}: {}", fault.file, fault.offset, fault.what);
            text.push_str(&format!("\n{}", alert_client::present::one_line(&line)));
        }
        text
    })
}
