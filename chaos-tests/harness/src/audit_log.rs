//! A long audit log of synthetic searches, written straight to a node's files.

use std::{
    fs,
    hash::{DefaultHasher, Hash, Hasher},
    path::{Path, PathBuf},
    time::{Duration, SystemTime},
};

use alert_base::{
    audit::{Chain, file_name, read_frame},
    time::from_ms,
};
use alert_proto::v1 as pb;
use prost::Message;

use crate::process::{NodeProcess, wait_until};

/// The alert that [`SIGHTINGS`] searches disclose, however long the log is.
pub const ALERT: &str = "0190a7c8-0000-7000-8000-000000000001";
pub const SIGHTINGS: u64 = 50;
/// The officer who makes [`OFFICER_SEARCHES`] searches, spread over the whole log.
pub const OFFICER: &str = "PC-WATCHED";
pub const OFFICER_SEARCHES: u64 = 500;
pub const AUTHORITY: &str = "ports-police";
const SEARCHES_PER_SECOND: u64 = 475;

fn random(number: u64, of: &str) -> u64 {
    let mut hasher = DefaultHasher::new();
    (number, of).hash(&mut hasher);
    hasher.finish()
}

/// The document number in search `number`.
pub fn document(number: u64) -> String {
    format!("{:09}", random(number, "document") % 1_000_000_000)
}

/// The name in search `number`: one of 4,096 forenames and 262,144 surnames.
pub fn name(number: u64) -> String {
    let word = |of, syllables| -> String {
        let syllable = |place: u64| {
            let bits = (random(number, of) >> (6 * place)) as usize;
            [b"BDFGHJKLMNPRSTVZ"[bits & 15], b"AEIO"[bits >> 4 & 3]].map(char::from)
        };
        (0..syllables).flat_map(syllable).collect()
    };
    format!("{}N {}SKI", word("forename", 2), word("surname", 3))
}

fn uuid(number: u64, of: &str) -> String {
    let hex = format!("{:016x}{:016x}", random(number, of), random(!number, of));
    [&hex[..8], &hex[8..12], &hex[12..16], &hex[16..20], &hex[20..]].join("-")
}

/// A passport check by one of 20,000 officers. One in five has a case, and one in a hundred a candidate.
fn search(number: u64, total: u64) -> pb::AuditRecord {
    let (search_id, pick) = (uuid(number, "search"), |of, count: u64| random(number, of) % count);
    let mut query =
        pb::Query { document: pb::Query::document(document(number)).document, ..pb::Query::person(name(number)) };
    let [year, month, day] = [1940 + pick("year", 70), 1 + pick("month", 12), 1 + pick("day", 28)].map(|it| it as u32);
    query.person.get_or_insert_default().birth_date = Some(pb::PartialDate::ymd(year, month, day));
    let is_watched = number.is_multiple_of(total / OFFICER_SEARCHES);
    let context = pb::CallContext {
        search_id: search_id.clone(),
        officer_ref: if is_watched { OFFICER.into() } else { format!("PC-{}", pick("officer", 20_000)) },
        case_ref: if pick("has case", 5) == 0 { format!("CASE-{}", pick("case", 1_000_000)) } else { String::new() },
        purpose: Some(pb::Code::new("purpose", "border-control")),
        ..Default::default()
    };
    let caller = pb::AuditCaller {
        country: Some(pb::Party::new("GB")),
        authority: AUTHORITY.into(),
        system: format!("port-{}", pick("port", 20)),
        role: "search".into(),
        certificate_serial: uuid(pick("port", 20), "serial").replace('-', ""),
    };
    let alerts = [
        number.is_multiple_of(total / SIGHTINGS).then(|| ALERT.into()),
        (pick("has candidate", 100) == 0).then(|| uuid(pick("alert", 100_000), "alert")),
    ];
    let candidate = |alert_id| pb::AuditDisclosure { alert_id, version: 1, what: "candidate".into() };
    pb::AuditRecord {
        search_id,
        caller: Some(caller),
        context: Some(context),
        operation: "search".into(),
        asked: pb::SearchRequest::new(query).encode_to_vec(),
        disclosed: alerts.into_iter().flatten().map(candidate).collect(),
        revision: 1_000_000 + number / 500,
        attempt: 1,
        outcome: "Ok".into(),
        ..Default::default()
    }
}

/// Continues the log of a stopped node with `total` searches that end now, in new files of `file_bytes`. The log must
/// have a record, and `total` must be a multiple of [`OFFICER_SEARCHES`].
pub fn append(node: &NodeProcess, total: u64, file_bytes: usize) -> anyhow::Result<()> {
    let (last, name) = (node.audit_log_file()?, node.config()?.node.name);
    let (held, mut chain, mut offset) = (fs::read(&last)?, Chain::new("", ""), 0);
    while let Ok(frame) = read_frame(&held[offset..]) {
        chain.follow(&frame);
        offset += frame.length;
    }
    let (now_ms, mut first, mut bytes) =
        (SystemTime::UNIX_EPOCH.elapsed()?.as_millis() as u64, chain.next_sequence, Vec::new());
    for number in 0..total {
        let at = Some(from_ms(now_ms - (total - number) * 1000 / SEARCHES_PER_SECOND));
        chain.append(&mut pb::AuditRecord { at, node: name.clone(), ..search(number, total) }, &mut bytes);
        if bytes.len() >= file_bytes || number + 1 == total {
            fs::write(last.with_file_name(file_name(first)), &bytes)?;
            first = chain.next_sequence;
            bytes.clear();
        }
    }
    Ok(())
}

/// The files of a directory with this extension, oldest first.
pub fn files(directory: &Path, extension: &str) -> anyhow::Result<Vec<PathBuf>> {
    let mut paths = fs::read_dir(directory)?.map(|entry| Ok(entry?.path())).collect::<anyhow::Result<Vec<_>>>()?;
    paths.retain(|path| path.extension().is_some_and(|it| it == extension));
    paths.sort();
    Ok(paths)
}

/// Waits until only the node's own short first file and the last one are plain.
pub async fn until_sealed(directory: &Path, limit: Duration) -> anyhow::Result<()> {
    wait_until("the audit files to be sealed", limit, || async {
        Ok((files(directory, "log")?.len() <= 2).then_some(()))
    })
    .await
}
