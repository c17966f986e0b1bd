//! Tests of the audit log on real files.

use std::{
    collections::BTreeSet,
    fs,
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_core::{
    alert::{AlertId, Caller, Role},
    audit::{ASKED_BYTES_MAX, ASKED_IN_VAIN_BYTES_MAX, Anchor, Chain, GroupEntry, read_frame},
    pb,
};
use alert_runtime::{
    backend::{AuditBackend, AuditEntry, AuditGroup, AuditPage, AuditQuestion, AuditSink, Receipt},
    limits,
    seam::{Blocking, Clock, Host, Lane, SystemClock, Threads},
};
use alert_test_support::filler::{Filler, fields_of, fields_set};
use prost::Message;
use prost_reflect::DynamicMessage;
use tokio::{sync::mpsc, time::timeout};

use super::{AuditLog, AuditOptions, OpenError};

fn options(directory: &Path) -> AuditOptions {
    AuditOptions {
        directory: directory.into(),
        cluster_id: "c".into(),
        node_name: "lon-1".into(),
        history_file: directory.join("history"),
    }
}

async fn open(directory: &Path) -> Result<AuditLog, OpenError> {
    AuditLog::open(Host::real(), options(directory), &Default::default()).await
}

fn entry(number: u8) -> AuditEntry {
    AuditEntry {
        search_id: AlertId::from_bytes([number; 16]),
        at_ms: 1_790_000_000_000 + u64::from(number),
        caller: Caller { country: "FR".into(), authority: "pn".into(), system: "s".into(), role: Role::Partner },
        certificate_serial: "0a".into(),
        context: pb::CallContext::default(),
        operation: "search",
        asked: vec![number],
        disclosed: vec![pb::AuditDisclosure {
            alert_id: AlertId::from_bytes([number % 2; 16]).to_string(),
            version: 1,
            what: "candidate".into(),
        }],
        revision: 7,
        outcome: tonic::Code::Ok,
        officer_verified_by: String::new(),
        may_have_changed: false,
        members: Vec::new(),
    }
}

fn only_file(directory: &Path) -> std::path::PathBuf {
    let mut files: Vec<_> = fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path()).collect();
    files.retain(|file| !file.ends_with("history") && !file.ends_with(alert_core::audit::LOG_ID_FILE));
    assert_eq!(files.len(), 1, "{files:?}");
    files.remove(0)
}

#[tokio::test]
async fn every_record_is_on_disk_before_its_receipt_and_the_chain_goes_on_after_a_restart() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    let first = log.record(entry(1)).await.unwrap();
    assert!(first.0.starts_with("lon-1-1-") && first.sequence() == Some(1), "{first:?}");
    let size = fs::metadata(only_file(directory.path())).unwrap().len();
    assert!(size > 0);
    // Many at once share writes and keep their places.
    let records = (2..100).map(|number| log.record(entry(number)));
    let receipts = futures::future::join_all(records).await;
    assert_eq!(receipts.last().unwrap().as_ref().unwrap().sequence(), Some(99));
    assert_eq!(log.head().borrow().0, 99);
    drop(log);
    let log = open(directory.path()).await.unwrap();
    assert_eq!(log.record(entry(1)).await.unwrap().sequence(), Some(100));
    let verdict = log.verify(None, Vec::new()).await.unwrap();
    assert_eq!((verdict.intact, verdict.records, verdict.first_fault.as_str()), (true, 100, ""));
}

#[tokio::test]
async fn records_handed_over_together_get_their_own_receipts_and_count_against_the_queue() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    let batches = [1..4, 4..4, 4..6].map(|numbers| log.record_all(numbers.map(entry).collect()));
    let receipts = futures::future::try_join_all(batches).await.unwrap();
    let sequences: Vec<Vec<_>> =
        receipts.iter().map(|batch| batch.iter().filter_map(Receipt::sequence).collect()).collect();
    assert_eq!(sequences, [vec![1, 2, 3], vec![], vec![4, 5]]);
    assert_eq!(log.head().borrow().0, 5);
    let too_many = vec![entry(6); limits::AUDIT_QUEUE_RECORDS_MAX + 1];
    assert_eq!(log.record_all(too_many).await, Err(alert_runtime::backend::AuditError::Overloaded));
    assert_eq!(log.record(entry(6)).await.unwrap().sequence(), Some(6));
}

/// Each search has another officer, and a request of `bytes` bytes.
fn group(numbers: impl Iterator<Item = u8>, bytes: usize) -> AuditGroup {
    let one = |number| {
        let AuditEntry { search_id, disclosed, .. } = entry(number);
        let (officer_ref, officer_verified_by) = (format!("PC{number}"), format!("issuer-{number}"));
        let context = pb::CallContext { search_id: search_id.to_string(), officer_ref, ..Default::default() };
        let (context, asked) = (context.encode_to_vec(), vec![number; bytes]);
        (search_id, GroupEntry { context, asked, disclosed, attempt: 0, officer_verified_by })
    };
    AuditGroup { common: entry(0), entries: numbers.map(one).collect() }
}

#[tokio::test]
async fn a_group_is_one_frame_and_reads_like_its_single_records() {
    let mut found = Vec::new();
    for is_grouped in [true, false] {
        let directory = tempfile::tempdir().unwrap();
        let (log, group) = (open(directory.path()).await.unwrap(), group([1, 2, 3, 1].into_iter(), 10));
        let receipts = if is_grouped { log.record_group(group) } else { log.record_all(group.into_entries()) };
        let receipts = receipts.await.unwrap();
        let first = read_frame(&fs::read(only_file(directory.path())).unwrap()).unwrap();
        assert_eq!(first.records.len(), if is_grouped { 4 } else { 1 });
        drop(log);

        let log = open(directory.path()).await.unwrap();
        assert_eq!(log.record(entry(9)).await.unwrap().sequence(), Some(5));
        let verdict = log.verify(None, Vec::new()).await.unwrap();
        assert_eq!((verdict.intact, verdict.records), (true, 5));
        let mut records = Vec::new();
        for receipt in receipts {
            let [record] = log.find(behind(receipt), 0, u64::MAX, 0, 10).await.unwrap().records.try_into().unwrap();
            records.push(pb::AuditRecord { previous_hash: vec![], receipt: String::new(), attempts: vec![], ..record });
        }
        found.push(records);
    }
    assert_eq!(found[0], found[1]);
    let numbers = Vec::from_iter(found[0].iter().map(|it| (it.sequence, it.attempt)));
    assert_eq!(numbers, [(1, 1), (2, 1), (3, 1), (4, 2)]);
}

#[tokio::test]
async fn a_group_that_exceeds_a_frame_takes_several() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    let count = alert_core::audit::RECORD_BYTES_MAX / 100_000 + 1;
    let receipts = log.record_group(group(1..=count as u8, 100_000)).await.unwrap();
    assert!(receipts.iter().filter_map(Receipt::sequence).eq(1..=count as u64));
    assert_eq!(log.verify(None, Vec::new()).await.unwrap().records, count as u64);
}

#[tokio::test]
async fn a_torn_end_is_cut_and_damage_before_it_is_refused_with_the_way_out() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    for number in 1..=5 {
        log.record(entry(number)).await.unwrap();
    }
    drop(log);
    let path = only_file(directory.path());
    let whole = fs::read(&path).unwrap();
    for cut in [1, 7, 40] {
        fs::write(&path, &whole[..whole.len() - cut]).unwrap();
        let log = open(directory.path()).await.unwrap();
        assert_eq!(log.record(entry(9)).await.unwrap().sequence(), Some(5), "cut by {cut}");
        assert!(log.verify(None, Vec::new()).await.unwrap().intact);
    }
    let mut damaged = whole.clone();
    damaged[60] ^= 1;
    fs::write(&path, damaged).unwrap();
    let error = open(directory.path()).await.err().unwrap().to_string();
    assert!(error.contains("corrupt at byte 0") && error.contains("empty audit directory"), "{error}");
}

#[tokio::test]
async fn a_node_keeps_the_name_that_its_log_was_begun_with() {
    let directory = tempfile::tempdir().unwrap();
    open(directory.path()).await.unwrap().record(entry(1)).await.unwrap();
    let renamed = AuditOptions { node_name: "lon-9".into(), ..options(directory.path()) };
    let refused = AuditLog::open(Host::real(), renamed, &Default::default()).await.err().unwrap().to_string();
    assert!(refused.contains("as 'lon-1', but node.name is 'lon-9': restore the old name"), "{refused}");
    assert!(open(directory.path()).await.unwrap().verify(None, Vec::new()).await.unwrap().intact);
}

#[tokio::test]
async fn a_verdict_names_what_was_altered_behind_the_log_s_back() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    for number in 1..=5 {
        log.record(entry(number)).await.unwrap();
    }
    let path = only_file(directory.path());
    let mut bytes = fs::read(&path).unwrap();
    bytes[60] ^= 1;
    fs::write(&path, bytes).unwrap();
    let verdict = log.verify(None, Vec::new()).await.unwrap();
    assert!(!verdict.intact && verdict.first_fault.contains("altered"), "{verdict:?}");
}

#[tokio::test]
async fn an_auditor_finds_who_saw_an_alert_and_what_a_caller_asked() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    for number in 1..=6 {
        log.record(entry(number)).await.unwrap();
    }
    let who_saw = AuditQuestion::WhoSaw { alert_id: AlertId::from_bytes([1; 16]) };
    let found = log.find(who_saw.clone(), 0, u64::MAX, 0, 10).await.unwrap().records;
    assert_eq!(found.iter().map(|record| record.sequence).collect::<Vec<_>>(), [1, 3, 5]);
    let page = log.find(who_saw, 0, u64::MAX, 1, 1).await.unwrap().records;
    assert_eq!(page[0].sequence, 3);
    let asked = |authority: &str| AuditQuestion::WhatDidAsk {
        country: "FR".into(),
        authority: authority.into(),
        system: String::new(),
        role: String::new(),
    };
    assert_eq!(log.find(asked("pn"), 0, u64::MAX, 0, 10).await.unwrap().records.len(), 6);
    assert_eq!(log.find(asked("other"), 0, u64::MAX, 0, 10).await.unwrap().records.len(), 0);
}

/// Any record at all.
pub(super) fn everything() -> AuditQuestion {
    AuditQuestion::WhatDidAsk {
        country: String::new(),
        authority: String::new(),
        system: String::new(),
        role: String::new(),
    }
}

/// The record behind a receipt.
fn behind(receipt: Receipt) -> AuditQuestion {
    let sequence = receipt.sequence().expect("a receipt of the log");
    AuditQuestion::Receipt { receipt, sequence }
}

#[tokio::test]
async fn pages_under_an_agreement_hold_each_request_of_its_partner_once() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    for number in 1..=24 {
        let mut entry = AuditEntry { asked: vec![number; 512 * 1024], ..entry(number) };
        entry.context.agreement_id = if number == 2 { "other" } else { "fr-1" }.into();
        entry.caller.country = if number == 3 { "DE" } else { "FR" }.into();
        log.record(entry).await.unwrap();
    }
    let question = AuditQuestion::UnderAgreement { agreement_id: "fr-1".into(), country: "FR".into() };
    let (mut sequences, mut pages, mut next) = (Vec::new(), 0, Some(0));
    while let Some(after) = next {
        let page = log.find(question.clone(), 0, u64::MAX, after, usize::MAX).await.unwrap();
        sequences.extend(page.records.iter().map(|record| record.sequence));
        (pages, next) = (pages + 1, page.next);
    }
    assert!(pages > 1);
    assert_eq!(sequences, Vec::from_iter([1].into_iter().chain(4..=24)));
}

#[tokio::test]
async fn the_attempts_of_one_question_are_one_record() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    let failed = AuditEntry { outcome: tonic::Code::Unavailable, disclosed: Vec::new(), ..entry(1) };
    log.record(failed).await.unwrap();
    log.record(entry(2)).await.unwrap();
    let receipt = log.record(entry(1)).await.unwrap();
    let found = log.find(everything(), 0, u64::MAX, 0, 10).await.unwrap().records;
    assert_eq!(found.iter().map(|record| record.sequence).collect::<Vec<_>>(), [1, 2]);
    let attempts: Vec<_> = found[0].attempts.iter().map(|one| (one.sequence, one.attempt)).collect();
    assert_eq!(attempts, [(1, 1), (3, 2)]);
    assert_eq!((found[0].outcome.as_str(), found[0].disclosed.len()), ("Ok", 1), "what the caller learned in the end");
    assert_eq!(found[0].receipt, receipt.0, "the receipt that the caller holds");
    // A page does not tear a question apart, and the next one does not tell it again.
    let first = log.find(everything(), 0, u64::MAX, 0, 1).await.unwrap().records;
    assert_eq!((first.len(), first[0].attempts.len()), (1, 2));
    let second = log.find(everything(), 0, u64::MAX, 1, 10).await.unwrap().records;
    assert_eq!(second.iter().map(|record| record.sequence).collect::<Vec<_>>(), [2]);
    let by_receipt = log.find(behind(receipt), 0, u64::MAX, 0, 10).await.unwrap().records;
    assert_eq!(by_receipt[0].sequence, 3);
}

#[tokio::test]
async fn an_intent_and_its_outcome_are_one_attempt_and_an_intent_alone_is_still_found() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    let intent = |number| log.record_intent(AuditEntry { revision: 0, ..entry(number) });
    // All three name one alert: a write that is applied, one that is rejected, and one that a crash interrupts.
    let (applied, _, _) = (intent(1).await.unwrap(), intent(3).await.unwrap(), intent(5).await.unwrap());
    log.record(AuditEntry { outcome: tonic::Code::Aborted, disclosed: Vec::new(), ..entry(3) }).await.unwrap();
    log.record(entry(1)).await.unwrap();
    let find = async |question| {
        let records = log.find(question, 0, u64::MAX, 0, 10).await.unwrap().records;
        assert!(records.iter().all(|record| record.attempts.len() == 1 && record.attempt == 1), "{records:?}");
        records
            .iter()
            .map(|record| format!("{} {} {}", record.sequence, record.outcome, record.revision))
            .collect::<Vec<_>>()
    };
    assert_eq!(find(everything()).await, ["1 Ok 7", "2 Aborted 7", "3 Proposed 0"]);
    assert_eq!(
        find(AuditQuestion::WhoSaw { alert_id: AlertId::from_bytes([1; 16]) }).await,
        ["1 Ok 7", "3 Proposed 0"]
    );
    assert_eq!(find(behind(applied)).await, ["1 Ok 7"]);
    // A write whose caller left may have been applied.
    intent(2).await.unwrap();
    log.record(AuditEntry { outcome: tonic::Code::Cancelled, disclosed: Vec::new(), ..entry(2) }).await.unwrap();
    assert_eq!(find(AuditQuestion::WhoSaw { alert_id: AlertId::from_bytes([0; 16]) }).await, ["6 Cancelled 7"]);
}

#[tokio::test]
async fn filtered_pages_have_each_record_and_the_outcome_of_an_intent_from_a_later_block() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    log.record_intent(entry(1)).await.unwrap();
    for number in [3, 2, 4, 5, 6] {
        log.record(AuditEntry { asked: vec![number; 100_000], ..entry(number) }).await.unwrap();
    }
    log.record(AuditEntry { outcome: tonic::Code::Aborted, disclosed: Vec::new(), ..entry(1) }).await.unwrap();
    let terms = pb::AuditFilter { alert_id: AlertId::from_bytes([1; 16]).to_string(), ..Default::default() };
    let question = AuditQuestion::Matching(Box::new(alert_audit::Filter::new(terms).unwrap()));
    for (limit, expected) in [(1, [1, 7, 2, 5]), (10, [1, 2, 5, 7])] {
        let (mut sequences, mut next) = (Vec::new(), Some(0));
        while let Some(after) = next {
            let page = log.find(question.clone(), 0, u64::MAX, after, limit).await.unwrap();
            sequences.extend(page.records.iter().map(|record| record.sequence));
            next = page.next;
        }
        assert_eq!(sequences, expected);
    }
}

#[tokio::test]
async fn an_outcome_becomes_durable_without_another_record() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    log.record(entry(1)).await.unwrap();
    timeout(Duration::from_secs(60), log.head().wait_for(|(sequence, _)| *sequence == 1)).await.unwrap().unwrap();
}

#[tokio::test]
async fn a_receipt_of_a_replaced_machine_leads_to_no_record_of_the_next_one_with_its_name() {
    let (old, new) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let old = open(old.path()).await.unwrap().record(entry(1)).await.unwrap();
    let log = open(new.path()).await.unwrap();
    let own = log.record(entry(2)).await.unwrap();
    assert_eq!(own.sequence(), old.sequence());
    for (receipt, records) in [(old, 0), (own, 1)] {
        let found = log.find(behind(receipt.clone()), 0, u64::MAX, 0, 10).await.unwrap().records;
        assert_eq!(found.len(), records, "{receipt:?}");
        assert!(found.iter().all(|record| record.receipt == receipt.0), "as its holder has it: {found:?}");
    }
}

#[tokio::test]
async fn a_question_of_any_length_leaves_a_log_that_opens_and_pages_lead_through_all_its_files() {
    const HOUR_MS: u64 = 60 * 60 * 1000;
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    // The longest that is kept: a file is full after some sixty.
    let long = |number: u8, length| AuditEntry {
        asked: vec![number; length],
        at_ms: 1_790_000_000_000 + u64::from(number) * HOUR_MS,
        ..entry(number)
    };
    for number in 1..=70 {
        log.record(long(number, ASKED_BYTES_MAX)).await.unwrap();
    }
    let longest = log.record(long(71, limits::MESSAGE_BYTES_MAX)).await.unwrap();
    drop(log);
    let names = fs::read_dir(directory.path()).unwrap().map(|file| file.unwrap().file_name());
    assert_eq!(names.filter(|name| name.to_string_lossy().starts_with("audit-")).count(), 2);
    let log = open(directory.path()).await.unwrap();
    assert!(log.verify(None, Vec::new()).await.unwrap().intact);

    let sequences = |page: &AuditPage| page.records.iter().map(|record| record.sequence).collect::<Vec<_>>();
    let (mut found, mut after) = (Vec::new(), Some(0));
    while let Some(last) = after {
        let page = log.find(everything(), 0, u64::MAX, last, 1000).await.unwrap();
        let bytes: usize = page.records.iter().map(Message::encoded_len).sum();
        assert!(bytes < limits::MESSAGE_BYTES_MAX, "an answer that nobody could be sent");
        found.extend(sequences(&page));
        after = page.next;
    }
    assert_eq!(found, (1..=71).collect::<Vec<_>>());

    let (from_ms, until_ms) = (1_790_000_000_000 + 69 * HOUR_MS, 1_790_000_000_000 + 70 * HOUR_MS);
    let page = log.find(everything(), from_ms, until_ms, 0, 10).await.unwrap();
    assert_eq!((sequences(&page), page.next), (vec![69], None));

    // What was given out is told by each attempt and by its question.
    let many = vec![pb::AuditDisclosure { what: "candidate".into(), ..entry(1).disclosed.remove(0) }; 16_000];
    for number in 72..=75 {
        let ids = (0..).map(|id: u128| AlertId::from_bytes(id.to_be_bytes()).to_string());
        let disclosed = many.iter().zip(ids).map(|(one, alert_id)| pb::AuditDisclosure { alert_id, ..one.clone() });
        log.record(AuditEntry { disclosed: disclosed.collect(), ..long(number, 1) }).await.unwrap();
    }
    let page = log.find(everything(), 0, u64::MAX, 71, 1000).await.unwrap();
    let bytes: usize = page.records.iter().map(Message::encoded_len).sum();
    assert!(bytes < limits::MESSAGE_BYTES_MAX && page.next.is_some(), "{bytes}");
    let last = log.find(behind(longest), 0, u64::MAX, 0, 10).await.unwrap().records.remove(0);
    assert_eq!((last.asked.len(), last.asked_hash.len()), (0, 32), "too long to be kept, and still known");
}

#[tokio::test]
async fn of_a_long_question_in_vain_the_hash_is_kept_and_of_a_change_that_broke_off_all() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    let longest = ASKED_IN_VAIN_BYTES_MAX;
    for (number, outcome, may_have_changed, bytes, kept) in [
        (1, tonic::Code::InvalidArgument, false, longest, (longest, 0, 0)),
        (2, tonic::Code::InvalidArgument, false, longest + 1, (0, 32, longest as u64 + 1)),
        (3, tonic::Code::Ok, false, longest + 1, (longest + 1, 0, 0)),
        (4, tonic::Code::Cancelled, true, longest + 1, (longest + 1, 0, 0)),
    ] {
        let asked = AuditEntry { outcome, may_have_changed, asked: vec![number; bytes], ..entry(number) };
        let receipt = log.record(asked).await.unwrap();
        let found = log.find(behind(receipt), 0, u64::MAX, 0, 10).await.unwrap().records.remove(0);
        assert_eq!((found.asked.len(), found.asked_hash.len(), found.asked_bytes), kept, "{outcome:?} {bytes}");
    }
}

#[tokio::test]
async fn a_record_from_while_the_clock_was_far_ahead_hides_none_that_follow() {
    const HOUR_MS: u64 = 60 * 60 * 1000;
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    let begin_ms = entry(0).at_ms;
    for (number, hour) in [(1, 0), (2, 10_000), (3, 1), (4, 2), (5, 3)] {
        log.record(AuditEntry { at_ms: begin_ms + hour * HOUR_MS, ..entry(number) }).await.unwrap();
    }
    let find = async |until_ms, after, limit| {
        let page = log.find(everything(), begin_ms, until_ms, after, limit).await.unwrap();
        (page.records.iter().map(|record| record.sequence).collect::<Vec<_>>(), page.next)
    };
    assert_eq!(find(begin_ms + 3 * HOUR_MS, 0, 10).await, (vec![1, 3, 4], None));
    // Nor does a page that ends with it read on to the end of the log.
    assert_eq!(find(u64::MAX, 0, 2).await, (vec![1, 2], Some(2)));
    assert_eq!(find(u64::MAX, 2, 2).await, (vec![3, 4], Some(4)));
    assert_eq!(find(u64::MAX, 4, 2).await, (vec![5], None));
}

#[tokio::test]
async fn every_field_of_a_record_comes_back_from_the_disk() {
    let directory = tempfile::tempdir().unwrap();
    let mut filler = Filler::new();
    let context: pb::CallContext = filler.fill("CallContext");
    let log = open(directory.path()).await.unwrap();
    log.record(entry(2)).await.unwrap();
    let members = vec![filler.fill("AuditMember")];
    let receipt = log
        .record(AuditEntry { context: context.clone(), officer_verified_by: "certificate".into(), members, ..entry(1) })
        .await
        .unwrap();
    drop(log);
    let log = open(directory.path()).await.unwrap();
    let found = log.find(behind(receipt), 0, u64::MAX, 0, 10).await.unwrap().records;
    let [record] = &found[..] else { panic!("{found:?}") };
    assert_eq!(record.context.as_ref(), Some(&context));
    let descriptor = filler.descriptor("AuditRecord");
    let (mut set, mut all) = (BTreeSet::new(), BTreeSet::new());
    fields_of(&descriptor, &mut all);
    fields_set(&DynamicMessage::decode(descriptor, record.encode_to_vec().as_slice()).unwrap(), &mut set);
    // Set where `asked` is not.
    all.retain(|field| !field.contains(".asked_"));
    let missing: Vec<_> = all.difference(&set).collect();
    assert!(missing.is_empty(), "not set: {missing:?}");
}

#[tokio::test]
async fn what_was_anchored_is_missed_when_the_end_of_the_log_is_cut() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    let mut anchors = Vec::new();
    for number in 1..=5 {
        log.record(entry(number)).await.unwrap();
        let (sequence, head) = *log.head().borrow();
        anchors.push(Anchor { sequence, head, at_ms: 1_790_000_000_000 });
    }
    let verdict = log.verify(None, anchors.clone()).await.unwrap();
    assert_eq!((verdict.intact, verdict.anchors_met), (true, 5));
    drop(log);
    // Cut where a record ends: to the chain itself the log is whole.
    let path = only_file(directory.path());
    let bytes = fs::read(&path).unwrap();
    let mut kept = 0;
    for _ in 0..3 {
        kept += alert_core::audit::read_frame(&bytes[kept..]).unwrap().length;
    }
    fs::write(&path, &bytes[..kept]).unwrap();
    let log = open(directory.path()).await.unwrap();
    assert!(log.verify(None, Vec::new()).await.unwrap().intact);
    let verdict = log.verify(None, anchors).await.unwrap();
    assert!(!verdict.intact && verdict.first_fault.contains("records 4 to 5"), "{verdict:?}");
}

#[tokio::test]
async fn a_running_node_misses_the_last_record_of_its_log_before_any_anchor_does() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    assert!(log.verify(None, Vec::new()).await.unwrap().intact, "nothing was written");
    for number in 1..=4 {
        log.record(entry(number)).await.unwrap();
    }
    let path = only_file(directory.path());
    let without_the_last = fs::read(&path).unwrap();
    log.record(entry(5)).await.unwrap();
    let verdict = log.verify(None, Vec::new()).await.unwrap();
    assert_eq!((verdict.intact, verdict.records), (true, 5));
    assert_eq!((verdict.anchors_met, verdict.anchored_until_ms), (0, None), "what the node knows is no anchor");
    fs::write(&path, without_the_last).unwrap();
    let verdict = log.verify(None, Vec::new()).await.unwrap();
    assert!(!verdict.intact && verdict.first_fault.contains("does not end with record 5"), "{verdict:?}");
}

/// Makes two files of the only one, as after a long time; the first has one record.
fn make_two_files(directory: &Path) {
    let first = only_file(directory);
    let bytes = fs::read(&first).unwrap();
    let length = alert_core::audit::read_frame(&bytes).unwrap().length;
    fs::write(&first, &bytes[..length]).unwrap();
    fs::write(directory.join(alert_core::audit::file_name(2)), &bytes[length..]).unwrap();
}

/// By this clock everything takes long.
#[derive(Default)]
struct SlowClock(AtomicU64);

impl Clock for SlowClock {
    fn wall_ms(&self) -> u64 {
        SystemClock.wall_ms()
    }

    fn boot(&self) -> Duration {
        Duration::from_secs(10 * self.0.fetch_add(1, Ordering::Relaxed))
    }
}

#[tokio::test]
async fn a_log_that_takes_longer_than_a_call_is_checked_in_several() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    for number in 1..=5 {
        log.record(entry(number)).await.unwrap();
    }
    let (sequence, head) = *log.head().borrow();
    let anchors = vec![Anchor { sequence, head, at_ms: 1_790_000_000_000 }];
    drop(log);
    make_two_files(directory.path());

    let host = Host { clock: Arc::new(SlowClock::default()), ..Host::real() };
    let log = AuditLog::open(host, options(directory.path()), &Default::default()).await.unwrap();
    let begin = log.verify(None, anchors.clone()).await.unwrap();
    assert_eq!((begin.intact, begin.records, begin.anchors_met, begin.next), (true, 1, 0, Some(1)), "{begin:?}");
    let after = |head| Some(Chain { next_sequence: 2, head });
    let rest = log.verify(after(begin.head_hash), anchors.clone()).await.unwrap();
    assert_eq!((rest.intact, rest.records, rest.anchors_met, rest.next), (true, 4, 1, None), "{rest:?}");
    assert!(!log.verify(after([7; 32]), anchors).await.unwrap().intact, "the first record was another one");
}

type Work = Box<dyn FnOnce() + Send>;

/// A machine whose reads are made by the test, whenever it likes.
struct SlowReads {
    threads: Threads,
    reads: mpsc::UnboundedSender<Work>,
}

impl Blocking for SlowReads {
    fn submit(&self, lane: Lane, work: Work) {
        match lane {
            Lane::Read => drop(self.reads.send(work)),
            _ => self.threads.submit(lane, work),
        }
    }
}

#[tokio::test]
async fn answers_are_logged_while_the_log_is_verified_and_who_has_gone_ends_that() {
    let directory = tempfile::tempdir().unwrap();
    let log = open(directory.path()).await.unwrap();
    for number in 1..=5 {
        log.record(entry(number)).await.unwrap();
    }
    drop(log);
    make_two_files(directory.path());

    let (reads, mut waiting) = mpsc::unbounded_channel();
    let blocking = Arc::new(SlowReads { threads: Threads::new(), reads });
    let log = AuditLog::open(Host { blocking, ..Host::real() }, options(directory.path()), &Default::default())
        .await
        .unwrap();
    let mut next_read = async || timeout(Duration::from_secs(20), waiting.recv()).await.expect("a read").unwrap();
    let (verdict, ()) = tokio::join!(log.verify(None, Vec::new()), async {
        // The listing, and then two files.
        for number in 6..=8 {
            let read = next_read().await;
            log.record(entry(number)).await.unwrap();
            read();
        }
    });
    let verdict = verdict.unwrap();
    assert_eq!((verdict.intact, verdict.records), (true, 6), "all that was written when it was listed");

    tokio::select! {
        _ = log.verify(None, Vec::new()) => panic!("nobody has read the log"),
        read = async {
            (next_read().await)();
            next_read().await
        } => read(),
    }
    assert!(waiting.try_recv().is_err(), "the second file is left alone");
}

#[tokio::test]
async fn a_listing_includes_the_files_and_records_that_were_written_during_it() {
    let directory = tempfile::tempdir().unwrap();
    let (reads, mut waiting) = mpsc::unbounded_channel();
    let blocking = Arc::new(SlowReads { threads: Threads::new(), reads });
    let log = AuditLog::open(Host { blocking, ..Host::real() }, options(directory.path()), &Default::default())
        .await
        .unwrap();
    let mut written = std::pin::pin!(log.written());
    // The first record starts a file, and the second extends it.
    for number in 1..=2 {
        tokio::select! {
            _ = &mut written => panic!("the directory was not listed on the readers' lane"),
            list = waiting.recv() => list.unwrap()(),
        }
        log.record(entry(number)).await.unwrap();
    }
    let ((sequence, _), files) = written.await.unwrap();
    let sizes = Vec::from_iter(files.iter().map(|file| file.size_bytes));
    assert_eq!((sequence, sizes), (2, vec![fs::metadata(only_file(directory.path())).unwrap().len()]));
}
