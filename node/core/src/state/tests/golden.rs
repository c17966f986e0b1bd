//! Golden tests for the bytes on disk and in the log. An unnoticed change, such as a variant inserted in the middle of
//! an enum or a different key format, would make existing logs and stores unreadable.
//!
//! `golden_bytes.txt` has one line for each kind of command, and one for each entry of a state that uses every stored
//! column family. Once a store is in use, an intended change needs an upgrade path. To regenerate the file:
//! `cargo test -p alert-core --lib -- --ignored rewrites_the_golden_bytes`

use std::{collections::BTreeSet, fmt::Write};

use data_encoding::HEXLOWER;
use prost::Message;

use super::{Store, bureau, cancel, create, create_alert, id, person};
use crate::{
    alert::attachment,
    codec, pb,
    state::{
        Meta,
        caller_certificates::CallerCertificate,
        command::{Answer, Batch, Command, Done, LinePosition, Outcome, Proposal, Rejection, RequestKey, SyncStep},
        exchange::{Delivery, ExchangeCommand, HitSync, Incoming, Phase, Progress, Right},
        family::{Family, is_hashed},
        layout::{
            LayoutEdit, Machine,
            Role::{ReadReplica, Removed, Undecided, Voter},
            Settings, Values,
        },
        leases::{Lease, Target},
        prepared::Shortcut,
        sites::{SiteCommand, Unchecked},
    },
};

const GOLDEN: &str = include_str!("golden_bytes.txt");
/// Values that are longer are told by their hash.
const SHOWN_BYTES: usize = 96;

fn shown(bytes: &[u8]) -> String {
    if bytes.len() <= SHOWN_BYTES {
        HEXLOWER.encode(bytes)
    } else {
        format!("{} bytes {}", bytes.len(), &blake3::hash(bytes).to_hex()[..32])
    }
}

fn text(value: &str) -> String {
    value.to_owned()
}

/// One command of each kind, in the order in which they are declared.
fn commands() -> Vec<Command> {
    let (id, hash, bytes) = (id(7), [9; 32], || vec![1, 2, 3]);
    let (by, note, version) = (|| text("by"), || text("note"), 300);
    let machine = |role| Machine { id: 3, name: text("a"), site: text("b"), raft_address: text("c"), role };
    let values = Values::from([(text("a"), text("b"))]);
    let settings = Settings { shared: values.clone(), own: [(text("c"), values)].into() };
    vec![
        Command::Create { id, alert: bytes(), as_draft: true },
        Command::Update { id, expected_version: version, alert: bytes() },
        Command::Import { id, alert: bytes(), line_hash: 300 },
        Command::Submit { id, expected_version: version, by: by(), note: note() },
        Command::Approve { id, expected_version: version, by: by(), note: note() },
        Command::Reject { id, expected_version: version, by: by(), note: note() },
        Command::Extend { id, expected_version: version, until_ms: Some(5), reviewed_by: by(), assessment: note() },
        Command::Restrict { id, expected_version: version, restriction: bytes() },
        Command::LiftRestriction { id, expected_version: version, number: 2, by: by() },
        Command::Cancel { id, expected_version: version, reason: note(), by: by() },
        Command::Erase { id, ground: note(), by: by() },
        Command::WithdrawConsent {
            id,
            expected_version: version,
            victim_index: 1,
            field_categories: vec![text("a"), text("b")],
        },
        Command::TransferOwner { id, expected_version: version, owner: bytes() },
        Command::Link { id, link: bytes() },
        Command::Unlink { id },
        Command::Due,
        Command::PutAgreement { agreement: bytes(), expected_version: version },
        Command::SetAgreementState { id: text("FR-1"), state: 2, purge_proof: Some(bytes()) },
        Command::PutRules { rules: bytes(), expected_version: version },
        Command::ReportHit { id, hit: bytes() },
        Command::HitMessage { id, message: bytes(), answers: true },
        Command::AcknowledgeFeed { agreement: text("FR-1"), revision: 300, oldest_ms: Some(7) },
        Command::AnchorAudit { node_id: 3, sequence: 300, head: hash },
        Command::CompactFeed { before_revision: 300 },
        Command::Tick,
        Command::PutAttachmentChunk { id, hash, number: 2, bytes: bytes() },
        Command::SealAttachment { id, hash },
        Command::Found { rules: vec![bytes(), bytes()] },
        Command::SwitchNormaliser { version: 3 },
        Command::Enable { level: 300 },
        Command::MarkHash,
        Command::ConfirmHash { mark: crate::state::HashMark { round: 300, hash: 5 } },
        Command::SetTime { to_ms: 300 },
        Command::RetireAudit { before_ms: 300 },
        put_source(),
        Command::ForgetSource { system: text("LIST") },
        Command::ReportLoss { loss: crate::state::Loss { from_ms: 5, to_ms: 300 } },
        Command::AcceptLoss { loss: crate::state::Loss { from_ms: 5, to_ms: 300 } },
        Command::FoundAbroad { home: text("NL"), rules: vec![bytes()] },
        ExchangeCommand::PutRules { rules: bytes() }.into(),
        Command::Audited { node_id: 2, record: bytes(), command: Box::new(Command::Tick) },
        Command::TrimOutbox { before: [(2, 300)].into() },
        Command::RevokeCertificate { serial: text("a1"), issuer: bytes(), undo: false },
        Command::PutSourceGap {
            system: text("LIST"),
            missing: 300,
            entries: [None, Some(super::sources::missing("arrest"))].into(),
            replaces: Some(1),
            sync: Some(crate::alert::SourceSync { list_date_ms: None, entries: 2, rejected: 0 }),
        },
        Command::DueFirst { keys: vec![vec![7]] },
        Command::PutClusterQuota { agreement: text("a"), per_day: 300 },
        Command::ReserveQuota { agreement: text("a"), calls: 2 },
        Command::InRun { run: super::id(9), command: Box::new(Command::Tick) },
        Command::Undo { run: super::id(9), id, by: text("desk") },
        Command::PutChangeLimit { alerts: 300 },
        Command::NoteStore { location: text("/s"), id: text("a") },
        Command::VerifiedReview {
            id,
            expected_version: version,
            by: by(),
            note: note(),
            verified_by: text("v"),
            approves: true,
        },
        Command::BarRejoin { node_id: 3 },
        Command::Revert { id: super::id(1), expected_version: version, alert: vec![1, 2] },
        Command::PutApprovalRule { categories: [text("a")].into() },
        Command::DraftChange { id, of: super::id(1), expected_version: version, alert: vec![1, 2] },
        Command::PutCaller { name: text("a"), caller: Some(vec![1, 2]), expected_version: version },
        Command::PutOfficerPolicy { policy: Some(vec![1, 2]), expected_version: version },
        Command::Site(SiteCommand::PutMaxAge { site: text("a"), max_age_s: 300 }.into()),
        Command::Site(SiteCommand::Drain { site: text("a"), undo: true }.into()),
        Command::Site(SiteCommand::Demote { node_id: 3 }.into()),
        Command::Site(SiteCommand::ReportRecheck { id, hit: vec![1, 2], was_shown: true }.into()),
        Command::Site(
            SiteCommand::ReportUnchecked(Unchecked {
                node: text("a"),
                searches: 1,
                from_ms: 2,
                until_ms: 3,
                reason: note(),
            })
            .into(),
        ),
        Command::Site(SiteCommand::ReportFinding { finding: vec![1, 2] }.into()),
        Command::Site(SiteCommand::CloseFinding { id, by: text("a"), note: note() }.into()),
        prepared(&Store::new()),
        Command::Group { commands: vec![Command::Import { id, alert: vec![1, 2], line_hash: 3 }] },
        Command::AcceptAuditGap { hash: [7; 32], acceptance: vec![1, 2] },
        Command::NameOfficer { verified_by: text("v"), officer: text("a"), name: text("b") },
        Command::AcknowledgeWarnings {
            check: text("a"),
            acknowledgement: Some(crate::state::warnings::Acknowledgement {
                texts: [text("b")].into(),
                until_ms: 300,
                reason: note(),
            }),
        },
        Command::RestrictAll { id, expected_version: version, restriction: bytes(), others: vec![id], as_of: 300 },
        Command::Revive { id, expected_version: version, alert: bytes() },
        Command::NoteSync { system: text("a"), list_hash: 300, step: SyncStep::Begin { pending: [None].into() } },
        Command::NoteSync {
            system: text("a"),
            list_hash: 300,
            step: SyncStep::End { is_whole: true, is_delta: false },
        },
        Command::Ordered { position: LinePosition { sender: 300, position: 2 }, command: Command::Tick.into() },
        prepared(&Store::with_decisions()),
        Command::AwaitLoad,
        Command::DoubtHash,
        Command::AcknowledgeNotices { id, notice_ids: vec![300], message: Some(vec![1, 2]), reads_covert: true },
        Command::Layout(LayoutEdit::Adopt([Voter, ReadReplica, Undecided, Removed].map(machine).into()).into()),
        Command::Layout(LayoutEdit::Put(machine(Voter)).into()),
        Command::Layout(LayoutEdit::Describe { machines: vec![machine(Voter)], settings }.into()),
        Command::TakeLease(Box::new(Lease {
            target: Target::Site(text("a")),
            has_voters: true,
            holder: text("b"),
            reason: note(),
            since_ms: 2,
            until_ms: 300,
        })),
        Command::EndLease(Target::Node(text("a"))),
        Command::NoteCertificates {
            admitted: vec![CallerCertificate {
                holder: [7; 32],
                issued_ms: 2,
                expires_ms: 300,
                chain: vec![vec![1, 2]],
            }],
            refused: vec![[8; 32]],
        },
    ]
}

/// In the form of the store's feature version.
fn prepared(store: &Store) -> Command {
    let (alert, rules) = (super::bearer(1, "arrest", "ZX9812345"), crate::alert::sample::rules());
    let shortcut = Shortcut::of(&store.view, &alert, (rules, Default::default()), true).unwrap();
    Shortcut::around(shortcut, Command::Import { id: id(7), alert: vec![1, 2], line_hash: 3 })
}

fn write_register(lines: &mut String) {
    let store = Store::with_decisions();
    let records = store.view.entries(Family::Rules).filter(|(key, _)| *key == b"s" || key.starts_with(b"revision"));
    for (key, value) in store.view.entries(Family::Sources).chain(records) {
        writeln!(lines, "register {} {}", HEXLOWER.encode(key), shown(value)).unwrap();
    }
}

/// One of each kind, in an order that leaves every kind of entry in the store of [`lived`].
fn exchange_commands() -> Vec<ExchangeCommand> {
    let followed = vec![pb::FollowedSource { name: text("NL-ALERTS"), ..Default::default() }];
    let mut alert = person(20, "arrest");
    alert.core.as_mut().unwrap().purposes.extend(super::code("purpose", "immigration"));
    let changes = vec![
        (id(30), Incoming::Alert { new_id: id(20), version: 300, content: alert.encode_to_vec() }),
        (id(31), Incoming::Rejected { version: 2, reason: text("why") }),
        (id(32), Incoming::Removed),
        (id(33), Incoming::Erased),
    ];
    let progress = Some(Progress {
        erasure_cursor: vec![8],
        phase: Phase::Watch,
        position: vec![7],
        generation: 2,
        rules_version: 3,
        right: Right::Suspended,
        as_of_ms: 300,
        owes_proof: true,
        problem: text("what"),
    });
    let (source, agreement, holder) = (|| text("LIVE"), || text("FR-1"), || bureau("pj"));
    let delivery = Delivery {
        source: source(),
        alert_id: text("R1"),
        version: 2,
        purpose: Some(text("immigration")),
        is_covert: true,
        unchecked: Some(holder()),
        delivered: Some((text("H1"), 300)),
        sent: 3,
        problem: text("what"),
    };
    let hit = pb::Hit { alert_id: text("LIVE:R1"), ..Default::default() }.encode_to_vec();
    let sync =
        HitSync { delivery: delivery.clone(), messages: vec![Vec::new()], is_answered: true, is_finished: false };
    vec![
        ExchangeCommand::PutRules { rules: pb::ExchangeRules { followed, ..Default::default() }.encode_to_vec() },
        ExchangeCommand::Receive { source: text("NL-ALERTS"), sequence: 1, changes, progress },
        ExchangeCommand::ReportRemoteHit { id: id(21), hit, is_urgent: true, category: text("arrest"), delivery },
        ExchangeCommand::SyncHit { id: id(21), sync },
        ExchangeCommand::NoteHitChanges { source: source(), cursor: vec![7], hits: vec![id(21)], has_others: true },
        ExchangeCommand::RegisterCopy { agreement: agreement(), holder: holder(), id: text("a"), was_unnamed: true },
        ExchangeCommand::ProvePurge { agreement: agreement(), holder: holder(), id: text("a"), proof: Vec::new() },
    ]
}

/// The links, attachments, differences and hit states of feature version 4.
fn write_comparisons(lines: &mut String) {
    let (mut store, source) = (Store::following(4), || super::followed::SOURCE.to_owned());
    let mut alert = super::followed::dutch(1, "arrest", "PY1000011");
    super::followed::attach(&mut alert, "a");
    (1..=3).for_each(|number| {
        store.receive(number, &super::followed::dutch(number, "arrest", &format!("PY200002{number}")))
    });
    store.receive(1, &alert);
    store.report_hit(9);
    store.run(Command::Erase { id: id(2), ground: "court".into(), by: "desk".into() }).unwrap();
    store.put_block(3);
    store.receive_change(3, crate::state::exchange::Incoming::Erased);
    let [id_text, alert_a, alert_b] = [7, 101, 104].map(|it| id(it).to_string());
    let hit = pb::Hit { alert_id: alert_a.clone(), ..Default::default() }.encode_to_vec();
    let links = vec![pb::Link { id: id_text, alert_a, alert_b, ..Default::default() }.encode_to_vec()];
    let report =
        pb::Comparison { agreement_id: "a".into(), holder: "b/c".into(), ..Default::default() }.encode_to_vec();
    for command in [
        ExchangeCommand::PutLinks { source: source(), remote: id(101), links },
        ExchangeCommand::RecoverHit { source: source(), id: id(8), hit },
        ExchangeCommand::NoteComparison { source: source(), epoch: 2 },
        ExchangeCommand::ReportComparison { report, epoch: 2 },
    ]
    .map(Command::from)
    {
        writeln!(lines, "comparisons command {}", shown(&codec::encode(&command))).unwrap();
        store.run(command).unwrap();
    }
    let change = crate::state::Change::Linked { ends: (id(1), id(2)) };
    writeln!(lines, "comparisons change {}", shown(&codec::encode(&change))).unwrap();
    for (family, prefix) in [
        (Family::Rules, "checks/"),
        (Family::Rules, "comparisons/"),
        (Family::Sources, "missing "),
        (Family::Sources, "mirrored links"),
        (Family::Sources, "owner's "),
        (Family::Sources, "blocked subjects"),
        (Family::Hits, "s"),
    ] {
        for (key, value) in store.view.entries(family).filter(|(key, _)| key.starts_with(prefix.as_bytes())) {
            writeln!(lines, "comparisons {} {}", HEXLOWER.encode(key), shown(value)).unwrap();
        }
    }
}

/// The owner's terms, blocked subjects and reviews of feature version 4.
fn write_decisions(lines: &mut String) {
    let mut store = Store::following(4);
    let close = ExchangeCommand::CloseReview { id: id(2), expected_version: 1 }.into();
    for command in [store.note_purposes(&["border-control"]), close] {
        writeln!(lines, "decisions command {}", shown(&codec::encode(&command))).unwrap();
    }
    store.receive(1, &super::followed::dutch(1, "arrest", "PY1000011"));
    store.put_block(1);
    store.receive(2, &super::followed::dutch(2, "arrest", "PY1000011"));
    for (key, value) in store.view.entries(Family::Rules).chain(store.view.entries(Family::Sources)) {
        if ["owner terms", "blocked", "reviews"].iter().any(|prefix| key.starts_with(prefix.as_bytes())) {
            writeln!(lines, "decisions {} {}", HEXLOWER.encode(key), shown(value)).unwrap();
        }
    }
}

fn write_runs(lines: &mut String) {
    let mut store = Store::following(4);
    store.in_run(9, super::runs::sync()).unwrap();
    [create(1), cancel(1)].into_iter().for_each(|it| drop(store.run(it)));
    store.in_run(9, create_alert(2, &person(1, "arrest"))).unwrap();
    for (key, value) in store.view.entries(Family::Sources).filter(|(key, _)| key.len() > 16) {
        writeln!(lines, "runs {} {}", HEXLOWER.encode(key), shown(value)).unwrap();
    }
}

fn write_restrictions(lines: &mut String) {
    let mut store = Store::following(5);
    for command in [create(1), super::runs::block(1), cancel(1), create_alert(2, &person(1, "arrest")), cancel(2)] {
        store.run(command).unwrap();
    }
    for (key, value) in store.view.entries(Family::Sources).filter(|(key, _)| key.starts_with(b"restrict")) {
        writeln!(lines, "restrictions {} {}", HEXLOWER.encode(key), shown(value)).unwrap();
    }
}

fn write_notices_and_approvals(lines: &mut String) {
    let mut store = Store::with_rule();
    store.report_hit(9);
    store.draft_change(2, |_| ()).unwrap();
    store.run(cancel(1)).unwrap();
    for (family, prefix) in
        [(Family::Hits, "s"), (Family::Hits, "h"), (Family::Sources, "draft"), (Family::Rules, "approval")]
    {
        for (key, value) in store.view.entries(family).filter(|(key, _)| key.starts_with(prefix.as_bytes())) {
            writeln!(lines, "notices and approvals {} {}", HEXLOWER.encode(key), shown(value)).unwrap();
        }
    }
}

fn write_callers(lines: &mut String) {
    let (before, store) = (Store::new().view, Store::with_callers());
    for (key, value) in store.view.entries(Family::Rules) {
        if before.entries(Family::Rules).all(|(known, _)| known != key) {
            writeln!(lines, "callers {} {}", HEXLOWER.encode(key), shown(value)).unwrap();
        }
    }
}

fn write_exchange(lines: &mut String) {
    let (before, mut store) = (lived().view, lived());
    store.run(Command::Enable { level: 3 }).unwrap();
    for command in exchange_commands() {
        writeln!(lines, "exchange command {}", shown(&codec::encode(&command))).unwrap();
        store.run(command.into()).unwrap();
    }
    for family in Family::ALL {
        let is_new = |key: &[u8]| is_hashed(*family, key) && before.entries(*family).all(|(old, _)| old != key);
        for (key, value) in store.view.entries(*family).filter(|(key, _)| is_new(key)) {
            writeln!(lines, "exchange {} {} {}", family.name(), HEXLOWER.encode(key), shown(value)).unwrap();
        }
    }
}

fn put_source() -> Command {
    let sync = crate::alert::SourceSync { list_date_ms: Some(300), entries: 7, rejected: 1 };
    Command::PutSource { system: text("LIST"), sync: Some(sync), max_age_ms: Some(70_000) }
}

/// One of each, in the order in which they are declared.
fn answers() -> Vec<Answer> {
    let done = |outcome| Ok(Done { id: id(7), version: 300, revision: 70_000, state: 2, outcome, repeated: true });
    let mut answers: Vec<Answer> = [Outcome::Created, Outcome::Changed, Outcome::Unchanged].map(done).into();
    let what = || text("what");
    answers.extend(
        [
            Rejection::NotFound,
            Rejection::AlreadyExists,
            Rejection::VersionConflict { current: 300 },
            Rejection::DuplicateSource,
            Rejection::OlderSource { current: 300 },
            Rejection::WrongState { state: 2 },
            Rejection::NotOwner,
            Rejection::UnknownCode { field_path: what(), list: what(), value: what() },
            Rejection::LimitReached { what: what() },
            Rejection::Invalid { field_path: what(), message: what() },
            Rejection::RequestIdReused,
            Rejection::RequestExpired,
            Rejection::NotFounded,
            Rejection::RulesChanged,
        ]
        .map(Err),
    );
    answers
}

fn meta() -> Meta {
    Meta {
        revision: 300,
        time_ms: 1_790_000_000_000,
        state_hash: 1 << 100,
        next_label: 4,
        rules_revision: 5,
        agreements_revision: 6,
        alerts_by_state: [(2, 7), (3, 70_000)].into(),
        feed_compacted_before: 8,
    }
}

/// A store that has something in every family that is kept.
fn lived() -> Store {
    let mut store = Store::new();
    let content = b"a picture".to_vec();
    let hash = attachment::hash_of(&content);
    let mut pictured = person(1, "arrest");
    pictured.attachments = Some(pb::AttachmentSection {
        attachments: vec![pb::AttachmentReference {
            content_hash: attachment::hash_text(&hash),
            kind: super::code("attachment-kind", "photo"),
            media_type: "image/jpeg".into(),
            size_bytes: content.len() as u64,
            ..Default::default()
        }],
    });
    let mut child = person(2, "arrest");
    child.core.as_mut().unwrap().parent_alert_id = id(1).to_string();
    let link = pb::Link { alert_a: id(1).to_string(), alert_b: id(3).to_string(), ..Default::default() };
    let hit = pb::Hit { alert_id: id(1).to_string(), version_seen: 1, ..Default::default() };
    let agreement = pb::Agreement {
        id: "FR-1".into(),
        partner: Some(pb::Party { code: "FR".into() }),
        categories: vec![super::code("category", "arrest").unwrap()],
        purposes: vec![super::code("purpose", "border-control").unwrap()],
        legal_regime: "dpa-2018-part-3".into(),
        transfer_basis: "adequacy".into(),
        ..Default::default()
    };
    for command in [
        create_alert(1, &pictured),
        create_alert(2, &child),
        create_alert(3, &person(3, "missing")),
        Command::Update { id: id(3), expected_version: 1, alert: person(3, "arrest").encode_to_vec() },
        Command::PutAttachmentChunk { id: id(1), hash, number: 0, bytes: content },
        Command::SealAttachment { id: id(1), hash },
        Command::Link { id: id(9), link: link.encode_to_vec() },
        Command::ReportHit { id: id(8), hit: hit.encode_to_vec() },
        Command::PutAgreement { agreement: agreement.encode_to_vec(), expected_version: 0 },
        Command::AcknowledgeFeed { agreement: "".into(), revision: 2, oldest_ms: Some(super::START_MS) },
        Command::AnchorAudit { node_id: 3, sequence: 300, head: [9; 32] },
        create(4),
        create(5),
        cancel(4),
        Command::Erase { id: id(5), ground: "court order".into(), by: "desk".into() },
    ] {
        let what = format!("{command:?}");
        store.run(command).unwrap_or_else(|refused| panic!("{what}: {refused:?}"));
    }
    let request = Some(RequestKey { session: [7; 16], sequence: 1, content_hash: [1; 16] });
    let kept = store.proposal(Some(bureau("nca")), request, Command::Tick);
    store.apply(&[kept]);
    store
}

fn golden() -> String {
    let mut lines = String::new();
    for command in commands() {
        let proposal = Proposal { caller: None, request: None, rules_revision: 0, command };
        let name = format!("{:?}", proposal.command);
        let name = name.split([' ', '(']).next().unwrap_or_default();
        writeln!(lines, "command {name} {}", HEXLOWER.encode(&codec::encode(&proposal))).unwrap();
    }
    let request = Some(RequestKey { session: [7; 16], sequence: 300, content_hash: [1; 16] });
    let proposal = Proposal { caller: Some(bureau("nca")), request, rules_revision: 300, command: Command::Tick };
    let batch = Batch { proposed_at_ms: 1_790_000_000_000, proposals: vec![proposal.clone(), proposal] };
    writeln!(lines, "batch {}", HEXLOWER.encode(&codec::encode(&batch))).unwrap();
    for answer in answers() {
        writeln!(lines, "answer {}", HEXLOWER.encode(&codec::encode(&answer))).unwrap();
    }
    writeln!(lines, "meta {}", HEXLOWER.encode(&codec::encode(&meta()))).unwrap();
    let store = lived();
    for family in Family::ALL {
        for (key, value) in store.view.entries(*family).filter(|(key, _)| is_hashed(*family, key)) {
            // What the rules say is not how they are kept.
            let value = if *family == Family::Rules { text("rules") } else { shown(value) };
            writeln!(lines, "{} {} {value}", family.name(), HEXLOWER.encode(key)).unwrap();
        }
    }
    let mut store = Store::new();
    store.run(put_source()).unwrap();
    let records = store.view.entries(Family::Rules).find(|(key, _)| *key == crate::state::family::SOURCE_RECORDS);
    writeln!(lines, "source records {}", shown(records.unwrap().1)).unwrap();
    write_exchange(&mut lines);
    write_decisions(&mut lines);
    write_comparisons(&mut lines);
    write_runs(&mut lines);
    write_restrictions(&mut lines);
    write_notices_and_approvals(&mut lines);
    write_callers(&mut lines);
    write_register(&mut lines);
    lines
}

#[test]
fn bytes_in_the_log_and_on_disk_do_not_change() {
    for (now, was) in golden().lines().zip(GOLDEN.lines()) {
        assert_eq!(now, was);
    }
    assert_eq!(golden().lines().count(), GOLDEN.lines().count(), "the bytes are now:\n{}", golden());
}

#[test]
fn what_was_written_is_read_back() {
    for command in commands() {
        assert_eq!(codec::decode::<Command>(&codec::encode(&command)), Ok(command));
    }
    for answer in answers() {
        assert_eq!(codec::decode::<Answer>(&codec::encode(&answer)), Ok(answer));
    }
}

#[test]
fn the_golden_bytes_leave_out_no_command_and_no_family() {
    // Variants are numbered from 0 without a gap: the numbers of the examples are those of the declaration.
    let mut numbers: Vec<u8> = commands().iter().map(|command| codec::encode(command)[1]).collect();
    numbers.dedup();
    assert_eq!(numbers, (0..numbers.len() as u8).collect::<Vec<_>>());
    let unknown = [codec::encode(&Command::Due)[0], numbers.len() as u8];
    let told = codec::decode::<Command>(&unknown).unwrap_err().to_string();
    assert!(told.contains("variant"), "a kind of command has no example: {told}");
    let store = lived();
    let empty: BTreeSet<_> = Family::ALL
        .iter()
        .filter(|family| family.is_primary() && store.view.entries(**family).next().is_none())
        .map(|family| family.name())
        .collect();
    assert_eq!(empty, BTreeSet::new());
}

#[test]
#[ignore = "writes the golden bytes anew"]
fn rewrites_the_golden_bytes() {
    std::fs::write("src/state/tests/golden_bytes.txt", golden()).unwrap();
}
