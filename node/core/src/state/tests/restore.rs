//! Going back in time never grants sight, loosens a limit or loses a hit.

use pb::{
    AgreementState::{Active, Ended, Suspended},
    AlertState::Deleted,
};

use super::{
    followed::{SOURCE, core, dutch},
    preview::{set_state, update},
    runs::{block, erase, line, sync, undo},
    *,
};
use crate::{
    alert::SourceSync,
    state::{
        COMMAND_LEVEL, Erasure, HashMark, HitStatus, erase_again,
        exchange::{ExchangeCommand, Incoming, Right, read_following},
        full_hash, read_agreement, read_attachment_chunk, read_barred, read_divergence, read_hit, read_label,
        read_revoked, read_source_records,
        repeat::Repeat,
        rewind::{
            Rewind,
            Rewound::{self, Cancelled, Kept, WentBack},
        },
        runs::read_change_limit,
    },
};

/// With an agreement, and alert 1 from a list.
fn store_at(level: u32) -> Store {
    let mut store = Store::following(level);
    [store.terms(|_| ()), line(1, 1)].into_iter().for_each(|it| drop(store.run(it)));
    store
}

fn store() -> Store {
    store_at(COMMAND_LEVEL)
}

impl Store {
    fn rewind(&mut self, earlier: &MemoryView, keep: &[u8]) -> Vec<(u8, Rewound)> {
        let mut rewind = Rewind::new(&self.view, earlier, &keep.iter().map(|it| id(*it)).collect()).unwrap();
        while let Some(writes) = rewind.next_writes(&self.view, &mut self.caches).unwrap() {
            self.view.write(writes);
        }
        assert_eq!(full_hash(&self.view).unwrap(), self.meta().state_hash);
        rewind.outcomes.into_iter().map(|(id, outcome)| (id.as_bytes()[0], outcome)).collect()
    }

    /// Runs these commands a day later, and goes back to before them.
    pub(super) fn go_back_over(&mut self, later: Vec<Command>) -> Vec<(u8, Rewound)> {
        let earlier = self.view.clone();
        self.now_ms += DAY_MS;
        later.into_iter().for_each(|it| _ = self.run(it).unwrap());
        self.now_ms += DAY_MS;
        self.run(Command::Tick).unwrap();
        self.rewind(&earlier, &[])
    }

    /// Returns the problems.
    fn repeat(&mut self, mut repeat: Repeat<'_>, caller: Option<Caller>, commands: Vec<Command>) -> Vec<String> {
        let batches = Vec::from_iter(commands.into_iter().map(|it| self.proposal(caller.clone(), None, it)));
        self.view.write(repeat.run(&self.view, &mut self.caches, batches));
        repeat.problems
    }

    pub(super) fn repeat_after_hole(&mut self, caller: Option<Caller>, commands: Vec<Command>) -> Vec<String> {
        self.repeat(Repeat::default(), caller, commands)
    }

    /// Restores the current state from a store that has these other epochs and erasures.
    pub(super) fn restore_before(&mut self, caller: Option<Caller>, epochs: Vec<Vec<Command>>, erasures: &[Erasure]) {
        let earlier = self.view.clone();
        self.now_ms += DAY_MS;
        for commands in epochs {
            let (first, mut repeat) = (self.view.clone(), Repeat::default());
            repeat.unknown_versions = Some([&earlier, &first]);
            self.repeat(repeat, caller.clone(), commands);
        }
        self.view.write(erase_again(&self.view, &mut self.caches, erasures).unwrap());
        self.rewind(&earlier, &[]);
    }

    fn hides(&self, number: u8) -> bool {
        read_label(&self.view, self.stored(number).unwrap().header.label).unwrap().blocked
    }

    fn surname(&self, number: u8) -> String {
        self.content(number).identities.unwrap().identities[0].names[0].parts[1].text.clone()
    }

    /// The bureau's edit of the alert's current content.
    fn edited(&self, number: u8, change: impl FnOnce(&mut pb::Alert)) -> Command {
        let mut alert = pb::Alert { lifecycle: None, ..self.content(number) };
        change(&mut alert);
        update(number, &alert)
    }
}

/// Another line for the reference of alert `number`.
fn changed_line(number: u8, subject: u8, line_hash: u64, change: impl FnOnce(&mut pb::Alert)) -> Command {
    let Command::Import { id, alert, .. } = line(number, subject) else { unreachable!() };
    let mut alert = pb::Alert::decode(&alert[..]).unwrap();
    change(&mut alert);
    Command::Import { id, alert: alert.encode_to_vec(), line_hash }
}

/// The line of alert `number`, which would create the alert `new_id`.
fn line_again(new_id: u8, number: u8) -> Command {
    let Command::Import { alert, line_hash, .. } =
        changed_line(number, number, number.into(), |it| it.id = id(new_id).to_string())
    else {
        unreachable!()
    };
    Command::Import { id: id(new_id), alert, line_hash }
}

fn note(alert: &mut pb::Alert) {
    alert.internal.get_or_insert_default().note = "a mistake".into();
}

fn revoke(undo: bool) -> Command {
    Command::RevokeCertificate { serial: "a1".into(), issuer: Vec::new(), undo }
}

fn cancel_version(expected_version: u64) -> Command {
    Command::Cancel { id: id(1), expected_version, reason: "error".into(), by: "desk".into() }
}

#[test]
fn every_decision_stays_and_the_mistake_goes() {
    for level in 4..=COMMAND_LEVEL {
        let mut store = store_at(level);
        (2..=5).for_each(|it| drop(store.run(line(it, it))));
        let denied = Some(pb::Distribution { deny: sample::parties(&["DE"]), ..Default::default() });
        let (first, covert) = (store.content(1), code("category", "discreet-check"));
        let later = vec![
            line(1, 11),
            line(9, 9),
            block(2),
            cancel(3),
            store.edited(4, |it| (core(it).category, _) = (covert.clone(), note(it))),
            store.edited(5, |it| core(it).distribution = denied.clone()),
            store.terms(|it| it.categories.truncate(1)),
            set_state(Ended),
            revoke(false),
            Command::BarRejoin { node_id: 3 },
            Command::PutChangeLimit { alerts: 5 },
        ];
        assert_eq!(store.go_back_over(later), [(1, WentBack), (4, WentBack), (9, Cancelled)]);
        assert_eq!((store.content(1), store.state(9), store.state(3), store.hides(2)), (first, Deleted, Deleted, true));
        assert_eq!(
            (store.content(4).core.unwrap().category, store.content(5).core.unwrap().distribution),
            (covert, denied)
        );
        assert_eq!(store.content(4).internal, store.content(5).internal);
        let (view, agreement) = (&store.view, read_agreement(&store.view, "FR-1").unwrap().unwrap());
        assert_eq!((agreement.state(), agreement.categories.len(), read_revoked(view).unwrap().len()), (Ended, 1, 1));
        assert_eq!((read_barred(view).unwrap(), read_change_limit(view).unwrap()), ([3].into(), 5));
        assert_eq!(view.get(Family::Rules, b"barred members").unwrap().unwrap(), [1, 1, 3], "the stored form");
    }
}

#[test]
fn the_later_file_applies_again_and_its_blocked_entry_stays_hidden() {
    for level in 2..=COMMAND_LEVEL {
        let mut store = store_at(level);
        let sync = || Command::PutSource {
            system: "UK".into(),
            sync: Some(SourceSync { list_date_ms: None, entries: 1, rejected: 0 }),
            max_age_ms: None,
        };
        store.run(sync()).unwrap();
        let outcomes = store.go_back_over(vec![line(1, 11), line(2, 2), line(3, 3), sync(), block(3)]);
        assert_eq!(outcomes, [(1, WentBack), (2, Cancelled), (3, if level < 5 { Kept } else { Cancelled })]);
        let record = read_source_records(&store.view).unwrap().remove(0);
        assert_eq!(
            (record.sync.rejected, record.missing.is_empty()),
            (1, level < 4),
            "a gap, in that version's format"
        );

        assert_eq!(store.run(line(1, 1)).unwrap().outcome, Outcome::Unchanged);
        assert_eq!(store.run(line(1, 11)).unwrap().outcome, Outcome::Changed);
        assert_eq!(store.run(line_again(12, 2)).unwrap().outcome, Outcome::Created);
        let blocked = store.run(line_again(13, 3)).unwrap().id;
        assert!(store.hides(blocked.as_bytes()[0]));
    }
}

#[test]
fn a_hit_on_a_later_alert_stays_and_gets_its_notice() {
    let mut store = store();
    let hit = pb::Hit {
        alert_id: id(2).to_string(),
        version_seen: 1,
        outcome: code("hit-outcome", "confirmed"),
        reported_by: sample::party("GB"),
        reporting_authority: code("authority", "met"),
        ..Default::default()
    };
    let earlier = store.view.clone();
    store.run(line(2, 2)).unwrap();
    let gate = Caller { role: Role::Search, ..bureau("met") };
    store.run_as(gate, Command::ReportHit { id: id(8), hit: hit.encode_to_vec() }).unwrap();
    assert_eq!(store.rewind(&earlier, &[]), [(2, Cancelled)]);
    let hit = read_hit(&store.view, id(8)).unwrap().unwrap();
    assert_eq!(HitStatus::read(&store.view, id(8)).unwrap().turn(&hit), pb::HitTurn::Reporter);
}

#[test]
fn an_alert_keeps_its_later_version_if_the_earlier_one_shows_more() {
    type Change = fn(&mut pb::Alert);
    let changes: [Change; 3] = [
        |it| core(it).category = code("category", "locate"),
        |it| core(it).requested_expiry = Some(from_ms(START_MS + 30 * DAY_MS)),
        |it| core(it).source.as_mut().unwrap().system = "UNSHARED".into(),
    ];
    for change in changes {
        let mut store = store();
        let terms =
            store.terms(|it| (it.categories, it.sources) = (sample::codes("category", &["arrest"]), vec!["UK".into()]));
        store.run(terms).unwrap();
        assert_eq!(store.go_back_over(vec![store.edited(1, change)]), [(1, Kept)]);
        assert_eq!(store.stored(1).unwrap().header.version, 2);
    }
}

#[test]
fn a_category_goes_back_with_its_period() {
    let mut store = Store::following(COMMAND_LEVEL);
    store.run(changed_line(1, 1, 7, |it| core(it).category = code("category", "locate"))).unwrap();
    let first = store.content(1);
    assert_eq!(store.go_back_over(vec![line(1, 1)]), [(1, WentBack)]);
    assert_eq!(store.content(1), first);
}

#[test]
fn a_correction_and_a_transfer_stay() {
    let rename = |to: u8| move |it: &mut pb::Alert| it.identities = person(to, "arrest").identities;
    let mut store = store();
    (2..=4).for_each(|it| drop(store.run(line(it, it))));
    let owner = pb::Owner { authority: code("authority", "met"), ..core(&mut store.content(4)).owner.clone().unwrap() };
    let later = vec![
        store.edited(1, rename(11)),
        changed_line(1, 11, 77, note),
        // The bureau corrects another subject than the earlier one.
        line(2, 12),
        store.edited(2, rename(22)),
        line(3, 13),
        line(4, 14),
        Command::TransferOwner { id: id(4), expected_version: 0, owner: owner.encode_to_vec() },
    ];
    let earlier = store.view.clone();
    later.into_iter().for_each(|it| _ = store.run(it).unwrap());
    assert_eq!(store.rewind(&earlier, &[3]), [(1, WentBack), (2, Kept), (3, Kept), (4, WentBack)]);
    assert_eq!([1, 2, 3, 4].map(|it| store.surname(it)), [11, 22, 13, 4].map(|it| format!("Synthetic{it}")));
    assert_eq!(
        (store.content(1).internal, store.content(4).core.unwrap().owner),
        (person(1, "arrest").internal, Some(owner))
    );
}

#[test]
fn a_subject_that_a_sync_wrote_goes_back() {
    let mut store = store();
    let later = store.edited(1, |it| {
        it.identities = person(11, "arrest").identities;
        it.internal.get_or_insert_default().keywords.push("sync:2a".into());
    });
    let later = Command::InRun { run: id(9), command: Box::new(later) };
    assert_eq!((store.go_back_over(vec![later]), store.surname(1)), (vec![(1, WentBack)], "Synthetic1".into()));
}

#[test]
fn an_attachment_returns_unless_the_bureau_removed_it() {
    let (bytes, hash) = (b"a photograph".to_vec(), blake3::hash(b"a photograph"));
    let file =
        pb::AttachmentReference { content_hash: hash.to_hex().to_string(), size_bytes: 12, ..Default::default() };
    for is_by_list in [true, false] {
        let (mut store, hash) = (store(), *hash.as_bytes());
        let attach = |it: &mut pb::Alert| it.attachments.get_or_insert_default().attachments.push(file.clone());
        store.run(changed_line(1, 1, 7, attach)).unwrap();
        store.run(Command::PutAttachmentChunk { id: id(1), hash, number: 0, bytes: bytes.clone() }).unwrap();
        store.run(Command::SealAttachment { id: id(1), hash }).unwrap();
        let removal = store.edited(1, |it| (it.attachments, _) = (None, note(it)));
        assert_eq!(store.go_back_over(vec![if is_by_list { line(1, 1) } else { removal }]), [(1, WentBack)]);
        assert_eq!(store.content(1).attachments.is_some(), is_by_list);
        assert_eq!(read_attachment_chunk(&store.view, id(1), &hash, 0).unwrap(), is_by_list.then(|| bytes.clone()));
    }
}

#[test]
fn ended_and_followed_alerts_stay_and_a_removal_from_a_list_is_a_gap() {
    let mut store = store();
    store.run(sync()).unwrap();
    store.receive(2, &dutch(2, "arrest", "PY1000011"));
    let earlier = store.view.clone();
    store.receive(2, &dutch(2, "arrest", "PY1000022"));
    store.receive(3, &dutch(3, "arrest", "PY1000033"));
    store.run(sync()).unwrap();
    assert_eq!((store.rewind(&earlier, &[]), read_source_records(&store.view).unwrap()[0].sync.rejected), (vec![], 0));
    store
        .run(Command::Cancel { id: id(1), expected_version: 0, reason: "withdrawn".into(), by: "desk".into() })
        .unwrap();
    assert_eq!((store.rewind(&earlier, &[]), read_source_records(&store.view).unwrap()[0].sync.rejected), (vec![], 1));
    assert_eq!(store.state(1), Deleted);
}

#[test]
fn a_later_alert_frees_no_erased_reference_and_ends_before_its_parent() {
    for level in 3..=COMMAND_LEVEL {
        let mut store = store_at(level);
        store.run(erase(1)).unwrap();
        let mut child = person(4, "arrest");
        core(&mut child).parent_alert_id = id(3).to_string();
        let later = vec![create_alert(2, &person(1, "arrest")), create(3), create_alert(4, &child), block(3)];
        let parent = if level < 5 { Kept } else { Cancelled };
        assert_eq!(store.go_back_over(later), [(2, Cancelled), (3, parent), (4, Cancelled)]);
        assert!(store.run(line_again(5, 1)).is_err(), "feature version {level}");
    }
}

#[test]
fn a_draft_does_not_come_into_force_without_its_review() {
    let mut store = store();
    store.run(create_draft(2, &person(2, "arrest"))).unwrap();
    let later = vec![
        store.edited(2, note),
        Command::Submit { id: id(2), expected_version: 2, by: "ann".into(), note: String::new() },
        Command::Approve { id: id(2), expected_version: 3, by: "bob".into(), note: String::new() },
    ];
    assert_eq!(store.go_back_over(later), [(2, Kept)]);
}

#[test]
fn a_contiguous_log_gives_the_state_of_the_cluster() {
    let (mut cluster, mut restored) = (store(), store());
    let mut log = Vec::new();
    for command in [line(1, 11), cancel_version(7), sync(), line(2, 2), block(2), Command::MarkHash] {
        log.push(cluster.proposal(Some(bureau("nca")), None, command));
        cluster.apply(&log[log.len() - 1..]);
    }
    let mut repeat = Repeat::default();
    repeat.is_exact = true;
    restored.view.write(repeat.run(&restored.view, &mut restored.caches, log));
    assert!(restored.view == cluster.view && repeat.is_exact && repeat.problems.is_empty());

    let other_hash = restored.proposal(None, None, Command::ConfirmHash { mark: HashMark { round: 1, hash: 1 } });
    restored.view.write(repeat.run(&restored.view, &mut restored.caches, [other_hash]));
    assert!(!repeat.is_exact && read_divergence(&restored.view).unwrap().is_none());
}

#[test]
fn a_rejected_or_reversed_decision_leaves_nothing() {
    let mut store = store();
    let lift = Command::LiftRestriction { id: id(1), expected_version: 0, number: 1, by: "desk".into() };
    let removal = Command::Cancel { id: id(1), expected_version: 0, reason: "withdrawn".into(), by: "desk".into() };
    let later = vec![
        set_state(Suspended),
        set_state(Active),
        block(1),
        lift,
        Command::InRun { run: id(9), command: Box::new(removal) },
        undo(9, 1),
        cancel_version(1),
        revoke(false),
        revoke(true),
    ];
    assert_eq!(store.repeat_after_hole(Some(bureau("nca")), later), [format!("cancel {}: version conflict", id(1))]);
    assert_eq!(store.repeat_after_hole(Some(bureau("met")), vec![cancel(1)]), [format!("cancel {}: not owner", id(1))]);
    assert!(store.state(1) != Deleted && !store.hides(1) && read_revoked(&store.view).unwrap().is_empty());
    assert_eq!(read_agreement(&store.view, "FR-1").unwrap().unwrap().state(), Active);
}

#[test]
fn a_decision_beyond_a_hole_and_those_of_a_partner_stay() {
    let mut store = store();
    store.receive(2, &dutch(2, "arrest", "PY1000011"));
    let mut progress = read_following(&store.view, SOURCE).unwrap().unwrap().progress;
    (progress.right, progress.position) = (Right::Suspended, vec![70]);
    let (changes, progress) = (vec![(id(102), Incoming::Removed)], Some(progress));
    let receive = ExchangeCommand::Receive { source: SOURCE.into(), sequence: 70, changes, progress };
    assert_eq!(store.repeat_after_hole(None, vec![cancel_version(7), receive.into()]), [""; 0]);
    let progress = read_following(&store.view, SOURCE).unwrap().unwrap().progress;
    assert_eq!(
        (store.state(1), store.state(2), progress.right, progress.position),
        (Deleted, Deleted, Right::Suspended, vec![])
    );
}

#[test]
fn a_restriction_beyond_a_hole_reaches_the_alerts_that_its_leader_did_not_know() {
    let mut store = store();
    let restriction =
        pb::Restriction { kind: pb::RestrictionKind::Blocked.into(), ..Default::default() }.encode_to_vec();
    let block = Command::RestrictAll { id: id(1), expected_version: 7, restriction, others: Vec::new(), as_of: 900 };
    assert_eq!(store.repeat_after_hole(Some(bureau("nca")), vec![line(2, 1), block]), [""; 0]);
    assert!(store.hides(1) && store.hides(2));
}

#[test]
fn a_subject_does_not_return_whose_entry_the_bureau_has_erased_under_another_reference() {
    assert_eq!(store().go_back_over(vec![line(1, 11), line(2, 1), erase(2)]), [(1, Kept)]);
}

#[test]
fn the_second_of_two_writes_on_one_skipped_version_is_a_conflict() {
    let update =
        |category| Command::Update { id: id(1), expected_version: 2, alert: person(1, category).encode_to_vec() };
    let mut store = store();
    store.repeat_after_hole(Some(bureau("nca")), vec![update("discreet-check"), update("arrest")]);
    assert_eq!(store.content(1).core.unwrap().category, code("category", "discreet-check"));
}

#[test]
fn a_decision_of_another_epoch_meets_the_versions_that_it_never_saw() {
    let mut store = store();
    store.restore_before(Some(bureau("nca")), vec![vec![line(1, 11), line(1, 12)], vec![cancel_version(1)]], &[]);
    assert_eq!(store.state(1), Deleted);
}

#[test]
fn only_named_and_broken_commands_are_skipped() {
    let mut store = store();
    (2..=4).for_each(|it| drop(store.run(line(it, it))));
    let mut repeat = Repeat::default();
    (repeat.is_exact, repeat.keep) = (true, [id(2).to_string()].into());
    repeat.reopen = ["cancellations".into(), "a1".into(), id(3).to_string(), id(4).to_string()].into();
    let lines = Command::Group { commands: vec![line(3, 13), line(5, 5)] };
    let broken = Command::Create { id: id(6), alert: vec![0xff], as_draft: false };
    let newer = Command::Enable { level: COMMAND_LEVEL + 1 };
    let later = vec![broken, newer, cancel(1), cancel(2), block(3), lines, erase(4), revoke(false)];
    let problems = store.repeat(repeat, Some(bureau("nca")), later);
    assert!(problems.len() == 6 && problems[0].starts_with("create: cannot decode"), "{problems:?}");
    assert_eq!([1, 2, 5].map(|it| store.state(it) == Deleted), [false, true, false]);
    assert_eq!((store.stored(3).unwrap().header.version, store.stored(4)), (1, None));
    assert!(read_revoked(&store.view).unwrap().is_empty());
}

#[test]
fn content_that_needs_two_officers_does_not_return() {
    let mut store = store();
    let mut milder = pb::Alert { lifecycle: None, ..store.content(1) };
    milder.action.get_or_insert_default().action = code("action", "protect");
    let edit = Command::Update { id: id(1), expected_version: 0, alert: milder.encode_to_vec() };
    let rule = Command::PutApprovalRule { categories: ["arrest".into()].into() };
    assert_eq!(store.go_back_over(vec![edit, rule]), [(1, Kept)]);
}
