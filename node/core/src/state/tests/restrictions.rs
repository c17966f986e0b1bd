//! The restrictions of feature version 5, which outlast their alerts. `register` has those of later versions.

use std::collections::BTreeSet;

use proptest::prelude::*;

use super::{
    followed::{core, dutch},
    runs::{erase, undo},
    *,
};
use crate::state::{
    Erasure, ViewError,
    approval::read_rule,
    command::Rejection,
    exchange::{ExchangeCommand, Incoming},
    full_hash, next_due_ms, read_command_level, read_version,
    register::stored_in_reach,
    restrictions::{has_inherited, scan_entries},
};

const NAMES: [&str; 4] = ["Harrowgill", "Sampleton", "Oxenbourne", "Quillfeather"];

/// An entry of a list: one of four persons, under any reference.
pub fn listed(reference: u8, subject: u8, version: u64) -> pb::Alert {
    let mut alert = pb::Alert { id: String::new(), ..bearer(reference, "arrest", &format!("PY700007{subject}")) };
    alert.identities.as_mut().unwrap().identities[0].names[0].parts[1].text = NAMES[usize::from(subject)].into();
    core(&mut alert).source.as_mut().unwrap().source_version = version;
    alert
}

pub fn import(number: u8, alert: &pb::Alert) -> Command {
    Command::Import { id: id(number), alert: alert.encode_to_vec(), line_hash: 0 }
}

fn restrict(number: u8, kind: pb::RestrictionKind) -> Command {
    let restriction = pb::Restriction { kind: kind.into(), decision: "Order 17".into(), ..Default::default() };
    Command::Restrict { id: id(number), expected_version: 0, restriction: restriction.encode_to_vec() }
}

impl Store {
    /// Alert 1 has reference 1 and subject 1.
    fn with_block(level: u32) -> Self {
        let mut store = Self::following(level);
        store.run(import(1, &listed(1, 1, 1))).unwrap();
        store.run(restrict(1, pb::RestrictionKind::Blocked)).unwrap();
        store
    }

    fn registered(&self) -> Vec<u8> {
        let mut found = Vec::new();
        scan_entries(&self.view, None, |id, entry| {
            found.extend(entry.standing(self.now_ms).map(|_| id.as_bytes()[0]));
            Ok::<_, ViewError>(true)
        })
        .unwrap();
        found
    }

    fn holds_back(&mut self, number: u8, alert: &pb::Alert) -> bool {
        self.run(create_alert(number, alert)).unwrap();
        let is_restricted = !self.lifecycle(number).restrictions.is_empty();
        assert_eq!(has_inherited(&self.view, id(number), 1).unwrap(), is_restricted);
        is_restricted
    }

    pub(super) fn in_reach(&self, by: &str, number: u8, restriction: &pb::Restriction) -> Vec<u8> {
        let rules = crate::state::read_rules(&self.view).unwrap().unwrap();
        let viewer = crate::alert::Viewer::of_authority(bureau(by), None, &rules);
        let found = stored_in_reach(&self.view, (&rules, Default::default()), &viewer, id(number), restriction);
        found.unwrap().iter().map(|it| it.id.as_bytes()[0]).collect()
    }

    pub(super) fn pass_days(&mut self, days: u64) {
        self.now_ms += days * DAY_MS;
        while self.due() == Outcome::Changed {}
    }
}

#[test]
fn an_entry_that_returns_has_its_restriction_once_and_one_lift_ends_it() {
    for end in [Some(cancel(1)), Some(erase(1)), None] {
        for again in [create_alert, import] {
            let mut store = Store::with_block(5);
            match end.clone() {
                Some(command) => drop(store.run(command).unwrap()),
                None => store.pass_days(1900),
            }
            store.run(again(2, &listed(1, 1, 2))).unwrap();
            assert!(store.is_blocked(2), "{end:?}");
            assert_eq!((store.registered(), store.review_of(2)), (vec![2], None), "{end:?}");
            assert_eq!(store.lifecycle(2).restrictions[0].decision == "Order 17", end != Some(erase(1)));
            store.lift_block(2);
            store.run(cancel(2)).unwrap();
            assert!(!store.holds_back(3, &listed(1, 1, 3)));
        }
    }
}

#[test]
fn a_partial_match_gets_a_copy_and_a_review_and_its_lift_leaves_the_original() {
    for (reference, subject) in [(2, 1), (1, 2)] {
        let mut store = Store::with_block(5);
        store.run(cancel(1)).unwrap();
        assert!(store.holds_back(2, &listed(reference, subject, 2)));
        assert_eq!(store.review_of(2).unwrap().blocked_like, Some(id(1)));
        assert_ne!(store.lifecycle(2).restrictions[0].decision, "Order 17");
        store.lift_block(2);
        store.run(import(9, &listed(reference, subject, 3))).unwrap();
        assert_eq!((store.is_blocked(2), store.registered(), store.review_of(2)), (false, vec![1], None));

        store.run(import(9, &listed(reference, 3, 4))).unwrap();
        store.run(import(9, &listed(reference, 1, 5))).unwrap();
        assert!(store.is_blocked(2), "the lift was for the earlier content");
    }
}

#[test]
fn a_changed_subject_restricts_new_alerts_at_once_and_stored_ones_once_the_bureau_confirms_it() {
    let mut store = Store::with_block(5);
    [5, 6].into_iter().for_each(|it| assert!(!store.holds_back(it, &listed(it, 3, 1))));
    store.run(import(9, &listed(1, 2, 2))).unwrap();
    assert!(store.review_of(1).unwrap().has_changed_subject && store.holds_back(2, &listed(2, 2, 1)));
    store.run(import(9, &listed(5, 2, 2))).unwrap();
    store.run(ExchangeCommand::CloseReview { id: id(1), expected_version: 0 }.into()).unwrap();
    store.run(import(9, &listed(6, 2, 2))).unwrap();
    assert_eq!([5, 6].map(|it| store.is_blocked(it)), [false, true]);
    assert!(store.holds_back(3, &listed(3, 2, 1)) && store.holds_back(4, &listed(4, 1, 1)));
}

#[test]
fn an_order_that_arrives_while_the_entry_is_off_its_list_holds_when_it_returns() {
    let mut store = Store::following(5);
    [import(1, &listed(1, 1, 1)), cancel(1)].into_iter().for_each(|it| _ = store.run(it).unwrap());
    store.run(restrict(1, pb::RestrictionKind::Blocked)).unwrap();
    assert!(store.holds_back(2, &listed(1, 1, 2)) && store.registered() == [2]);
    let refused = store.run(restrict(1, pb::RestrictionKind::Blocked));
    assert!(matches!(refused, Err(Rejection::WrongState { .. })), "its successor needs the restriction");
}

#[test]
fn a_restore_keeps_the_restriction_of_an_ended_alert() {
    let mut store = Store::following(5);
    store.run(import(1, &listed(1, 1, 1))).unwrap();
    let later = vec![cancel(1), restrict(1, pb::RestrictionKind::Blocked)];
    assert_eq!(store.go_back_over(later), []);
    assert!(store.holds_back(2, &listed(1, 1, 2)));
}

#[test]
fn a_restore_from_before_the_upgrade_takes_the_feature_version_and_keeps_what_needs_it() {
    let (upgrade, block) = (|| Command::Enable { level: 5 }, || restrict(1, pb::RestrictionKind::Blocked));
    let rule = Command::PutApprovalRule { categories: ["missing".into()].into() };
    let erased = [Erasure { id: id(1), ground: "court".into(), by: "desk".into(), at_ms: START_MS }];
    // Blocked before, the later epochs, their erasures, the feature version, and whether the subject stays blocked.
    for (was_blocked, epochs, erasures, level, is_held) in [
        (false, vec![vec![upgrade(), cancel(1)]], &erased[..], 5, false),
        (false, vec![vec![block()]], &[], 4, false),
        (false, vec![vec![upgrade(), cancel(1), block()]], &[], 5, true),
        (false, vec![vec![upgrade()], vec![cancel(1), block()]], &[], 5, true),
        (false, vec![vec![upgrade(), block()]], &erased, 5, true),
        (true, vec![vec![upgrade()]], &erased, 5, true),
        (false, vec![vec![upgrade(), rule]], &[], 5, false),
    ] {
        let (mut store, case) = (Store::following(4), format!("{epochs:?}"));
        store.run(import(1, &listed(1, 1, 1))).unwrap();
        if was_blocked {
            store.run(block()).unwrap();
        }
        store.restore_before(Some(bureau("nca")), epochs, erasures);
        store.pass_days(0);
        let reached = read_command_level(&store.view).unwrap();
        assert_eq!((reached, store.holds_back(2, &listed(2, 1, 1))), (level, is_held), "{case}");
        assert_eq!(read_rule(&store.view).unwrap().contains("missing"), case.contains("missing"), "{case}");
    }
}

#[test]
fn every_stored_alert_in_the_reach_of_a_restriction_is_found() {
    let mut store = Store::following(5);
    let by_name = |number, change: &dyn Fn(&mut pb::Alert)| {
        let mut alert = listed(number, 1, 1);
        alert.identities.as_mut().unwrap().identities[0].documents.clear();
        change(&mut alert);
        alert
    };
    let mut by_number = listed(3, 1, 1);
    by_number.identities.as_mut().unwrap().identities[0].names[0].parts[1].text = NAMES[2].into();
    let starts = Some(from_ms(store.now_ms + DAY_MS));
    let alerts = [
        listed(1, 1, 1),
        by_name(2, &|it| it.identities.as_mut().unwrap().identities[0].names[0].parts[1].text = "SÁMPLETON".into()),
        by_number,
        by_name(4, &|it| core(it).valid_from = starts),
        by_name(5, &|it| core(it).category = code("category", "discreet-check")),
        by_name(6, &|it| core(it).source.as_mut().unwrap().system = "UK-OTHER".into()),
        by_name(7, &|_| {}),
    ];
    (1..).zip(&alerts).for_each(|(number, it)| _ = store.run(create_alert(number, it)).unwrap());
    // More namesakes than a search shows.
    for number in 20..250 {
        let born = |it: &mut pb::Alert| {
            it.identities.as_mut().unwrap().identities[0].birth_dates[0].year = Some(1910 + u32::from(number % 40));
        };
        store.run(create_alert(number, &by_name(number, &born))).unwrap();
    }
    store.run(create_draft(8, &by_name(8, &|_| {}))).unwrap();
    [cancel(7), cancel(1)].into_iter().for_each(|it| _ = store.run(it).unwrap());
    assert_ne!(store.state(4), pb::AlertState::Active);
    let [of_category, of_person] = [false, true]
        .map(|whole_person| pb::Restriction { whole_person: whole_person.then_some(true), ..Default::default() });
    assert_eq!(store.in_reach("nca", 1, &of_category), [2, 3, 4, 6]);
    assert_eq!(store.in_reach("nca", 1, &of_person), [2, 3, 4, 5, 6]);
    assert_eq!(store.in_reach("met", 1, &of_person), [0; 0]);
}

#[test]
fn the_undo_of_a_successor_keeps_its_reference_restricted() {
    let mut store = Store::with_block(5);
    store.run(import(2, &listed(2, 1, 1))).unwrap();
    store.now_ms += 1000;
    [restrict(2, pb::RestrictionKind::Blocked), cancel(1)].into_iter().for_each(|it| _ = store.run(it).unwrap());
    store.in_run(200, import(3, &listed(1, 1, 2))).unwrap();
    store.run(undo(200, 3)).unwrap();
    assert!(store.holds_back(4, &listed(1, 2, 3)));
}

#[test]
fn an_undo_removes_a_copy_only_while_the_original_holds() {
    let mut store = Store::with_block(5);
    store.in_run(200, import(2, &listed(2, 1, 1))).unwrap();
    store.run(undo(200, 2)).unwrap();
    assert_eq!(store.registered(), [1]);

    store.run(import(3, &listed(3, 2, 1))).unwrap();
    store.in_run(201, import(9, &listed(3, 1, 2))).unwrap();
    store.lift_block(1);
    assert!(store.run(undo(201, 3)).is_err() && store.is_blocked(3));
}

#[test]
fn a_restriction_reaches_no_other_owner_or_source_and_a_flag_no_other_category() {
    use pb::RestrictionKind::{Blocked, Flagged, Suspended};
    for kind in [Blocked, Suspended, Flagged] {
        let mut store = Store::following(5);
        store.run(import(1, &listed(1, 1, 1))).unwrap();
        store.run(restrict(1, kind)).unwrap();
        let [mut owner, mut source, mut category] = [1, 1, 4].map(|reference| listed(reference, 1, 1));
        core(&mut owner).owner.as_mut().unwrap().authority = code("authority", "met");
        core(&mut source).source.as_mut().unwrap().system = "UK-OTHER".into();
        core(&mut category).category = code("category", "discreet-check");
        store.run_as(bureau("met"), create_alert(2, &owner)).unwrap();
        assert!(store.lifecycle(2).restrictions.is_empty() && !store.holds_back(3, &source));
        assert_eq!(store.holds_back(4, &category), kind != Flagged);
        assert!(store.holds_back(5, &listed(5, 1, 1)));
    }
}

#[test]
fn only_hashes_outlast_the_content_and_only_those_of_references_outlast_the_history_period() {
    for end in [cancel(1), erase(1)] {
        let mut store = Store::with_block(5);
        store.run(end.clone()).unwrap();
        let has_texts = |store: &Store| [NAMES[1], "REF-1", "Order 17"].map(|it| !store.families_with(it).is_empty());
        assert_eq!(has_texts(&store), [end == cancel(1); 3]);
        store.pass_days(1100);
        assert_eq!(has_texts(&store), [false; 3]);
        assert!(!store.holds_back(2, &listed(2, 1, 1)) && store.holds_back(3, &listed(1, 1, 2)));
        assert!(store.review_of(3).unwrap().has_changed_subject);
        store.lift_block(3);
        assert!(
            store.families_with("restriction index").is_empty() && store.families_with("restrictions of").is_empty()
        );
    }
}

#[test]
fn only_its_bureau_lifts_the_restriction_of_an_ended_alert() {
    let lift = |number| Command::LiftRestriction { id: id(1), expected_version: 0, number, by: "desk".into() };
    for is_erased in [false, true] {
        let mut store = Store::with_block(5);
        if is_erased { store.run(erase(1)) } else { store.in_run(200, cancel(1)) }.unwrap();
        assert_eq!(store.run_as(bureau("met"), lift(1)), Err(Rejection::NotFound));
        assert_eq!(store.run(lift(2)), Err(Rejection::NotFound));
        store.run(lift(1)).unwrap();
        assert!(store.registered().is_empty() && !store.holds_back(2, &listed(2, 1, 1)));
        if !is_erased {
            store.run(undo(200, 1)).unwrap();
            assert_eq!((store.state(1), store.is_blocked(1)), (pb::AlertState::Active, false));
        }
    }
}

#[test]
fn the_blocks_of_followed_alerts_hold_from_the_first_moment_of_feature_version_5() {
    let alert = |number, subject| dutch(number, "arrest", &format!("PY100001{subject}"));
    for level in [4, 5] {
        let mut store = Store::following(level);
        for number in 1..=3 {
            store.receive(number, &alert(number, number));
            store.put_block(number);
        }
        store.receive_change(2, Incoming::Removed);
        store.receive_change(3, Incoming::Erased);
        store.run(Command::Enable { level: 5 }).unwrap();
        assert!(store.families_with("blocked ").is_empty());
        for subject in 1..=4 {
            store.receive(10 + subject, &alert(10 + subject, subject));
            assert_eq!(store.is_blocked(10 + subject), subject < 4, "{subject} from level {level}");
        }
        store.receive(2, &alert(2, 2));
        assert_eq!(store.registered(), [1, 2, 3, 11, 12, 13]);
    }
}

#[test]
fn earlier_restrictions_are_registered_and_feature_version_4_writes_no_entry() {
    let mut store = Store::with_block(4);
    for number in [2, 3] {
        store.run(import(number, &listed(number, number, 1))).unwrap();
        store.put_block(number);
        store.run(cancel(number)).unwrap();
    }
    assert!(store.registered().is_empty() && store.families_with("restricted scopes").is_empty());
    store.run(Command::Enable { level: 5 }).unwrap();
    assert!(store.holds_back(4, &listed(3, 3, 2)), "a reference does not wait for the migration");
    assert_eq!(next_due_ms(&store.view).unwrap(), Some(0));
    store.pass_days(0);
    assert_eq!(store.registered(), [1, 2, 4]);
    assert!(store.holds_back(5, &listed(5, 1, 1)) && store.holds_back(6, &listed(6, 2, 1)));
}

#[test]
fn the_migration_does_not_revive_a_restriction_that_was_lifted_on_a_successor() {
    let mut store = Store::with_block(4);
    store.pass_days(1900);
    store.run(import(2, &listed(1, 1, 2))).unwrap();
    store.lift_block(2);
    store.run(Command::Enable { level: 5 }).unwrap();
    store.pass_days(0);
    assert!(store.registered().is_empty());
}

#[test]
fn an_earlier_draft_inherits_at_its_approval() {
    let mut store = Store::following(5);
    let submit = Command::Submit { id: id(2), expected_version: 0, by: "a".into(), note: String::new() };
    for command in [create_draft(2, &listed(2, 1, 1)), submit, import(1, &listed(1, 1, 1))] {
        store.run(command).unwrap();
    }
    store.put_block(1);
    store.run(Command::Approve { id: id(2), expected_version: 0, by: "b".into(), note: String::new() }).unwrap();
    assert!(store.is_blocked(2));
}

#[test]
fn a_restriction_stays_in_a_former_source_and_moves_to_a_new_owner() {
    let mut store = Store::with_block(5);
    store.edit(1, |it| core(it).source.as_mut().unwrap().system = "UK-OTHER".into()).unwrap();
    assert!(store.holds_back(2, &listed(2, 1, 1)));

    let mut store = Store::with_block(5);
    let owner = pb::Owner { authority: code("authority", "met"), ..store.content(1).core.unwrap().owner.unwrap() };
    let transfer =
        |number| Command::TransferOwner { id: id(number), expected_version: 0, owner: owner.encode_to_vec() };
    store.run(transfer(1)).unwrap();
    assert!(!store.holds_back(2, &listed(1, 2, 2)) && !store.holds_back(3, &listed(3, 1, 1)));
    store.run(transfer(3)).unwrap();
    assert!(store.is_blocked(3));
}

#[test]
fn an_undone_return_gives_the_restriction_back_unless_it_was_lifted() {
    for is_lifted in [false, true] {
        let mut store = Store::with_block(5);
        store.in_run(200, cancel(1)).unwrap();
        store.in_run(201, create_alert(2, &listed(1, 1, 1))).unwrap();
        store.run(undo(201, 2)).unwrap();
        if is_lifted {
            store.lift_block(2);
        }
        store.run(undo(200, 1)).unwrap();
        assert_eq!((store.is_blocked(1), store.review_of(1)), (!is_lifted, None));
        assert_eq!(store.registered(), if is_lifted { vec![] } else { vec![1] });
    }
}

#[test]
fn a_number_that_a_restricted_alert_gains_is_restricted_until_it_is_corrected() {
    for is_undone in [false, true] {
        let (mut store, mut mixed) = (Store::with_block(5), listed(1, 2, 2));
        mixed.identities.as_mut().unwrap().identities[0].names[0].parts[1].text = NAMES[1].into();
        store.in_run(200, import(9, &mixed)).unwrap();
        if is_undone {
            store.run(undo(200, 1)).unwrap();
        }
        assert_eq!(store.holds_back(2, &listed(2, 2, 1)), !is_undone);
    }
}

#[test]
fn the_hashes_of_an_erased_subject_go_with_the_lift_or_the_history_period() {
    let mut store = Store::with_block(5);
    for command in [erase(1), create_alert(2, &listed(1, 1, 1)), erase(2)] {
        store.run(command).unwrap();
    }
    store.lift_block(2);
    assert!(store.families_with("restrictions of").is_empty());

    // Both end their history period at the same time.
    let mut store = Store::with_block(5);
    [cancel(1), erase(1)].into_iter().for_each(|it| _ = store.run(it).unwrap());
    store.pass_days(1100);
    assert!(!store.holds_back(2, &listed(2, 1, 1)));
}

#[test]
fn diacritics_do_not_make_another_subject() {
    let named = |number, surname: &str| {
        let mut alert = person(number, "arrest");
        let identity = &mut alert.identities.as_mut().unwrap().identities[0];
        (identity.names[0].parts[1].text, identity.documents) = (surname.into(), Vec::new());
        alert
    };
    for (first, second, is_same) in [
        ("Gómezar", "GOMEZAR", true),
        ("Tolliver", "Tóllivér", true),
        ("Müllerby", "Muellerby", true),
        ("Mullerby", "Müllerby", true),
        ("Łøvby", "Lovby", true),
        ("Müllerby", "Millerby", false),
    ] {
        let mut store = Store::following(5);
        store.run(create_alert(1, &named(1, first))).unwrap();
        store.put_block(1);
        assert_eq!(store.holds_back(2, &named(2, second)), is_same, "{first} and {second}");
    }
}

#[test]
fn undoing_a_file_with_swapped_rows_leaves_no_copy_and_no_review() {
    let mut store = Store::with_block(5);
    store.run(import(2, &listed(2, 2, 1))).unwrap();
    [1, 2].into_iter().for_each(|it| _ = store.in_run(200, import(9, &listed(it, 3 - it, 2))).unwrap());
    assert!([1, 2].iter().all(|it| store.is_blocked(*it) && store.review_of(*it).is_some()));
    [2, 1].into_iter().for_each(|it| _ = store.run(undo(200, it)).unwrap());
    assert_eq!([1, 2].map(|it| (store.is_blocked(it), store.review_of(it))), [(true, None), (false, None)]);
}

/// The references and subjects that a court has blocked.
#[derive(Default)]
struct Orders(BTreeSet<String>);

impl Orders {
    fn keys(alert: pb::Alert) -> [String; 2] {
        let surname = alert.identities.unwrap().identities[0].names[0].parts[1].text.clone();
        [alert.core.unwrap().source.unwrap().reference, surname]
    }

    /// The stored alerts that have one of them.
    fn covered(&self, store: &Store, alerts: &[u8]) -> Vec<u8> {
        let live = alerts.iter().filter(|it| store.stored(**it).is_some() && store.lifecycle(**it).tombstone.is_none());
        live.copied().filter(|it| Self::keys(store.content(*it)).iter().any(|key| self.0.contains(key))).collect()
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: proptest::test_runner::RngSeed::Fixed(alert_synth::test_seed()),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_sequence_of_writes_discloses_a_blocked_reference_or_subject(
        writes in prop::collection::vec((0..12u8, 0..5u8, 0..4u8, 0..4usize), 1..50),
    ) {
        let (mut store, mut orders, mut alerts) = (Store::following(5), Orders::default(), vec![0]);
        let mut changes = vec![(0, 0)];
        for (number, (kind, reference, subject, back)) in (1u8..).zip(writes) {
            store.now_ms += 1000;
            let mut alert = listed(reference, subject, number.into());
            core(&mut alert).requested_expiry = Some(from_ms(store.now_ms + 3 * DAY_MS));
            let (target, run) = (alerts[alerts.len().saturating_sub(back + 1)], 100 + number / 3);
            let (expected_version, content) = (store.stored(target).map_or(0, |it| it.header.version), alert.encode_to_vec());
            let answer = match kind {
                0..=2 => store.in_run(run, import(number, &alert)),
                3 => store.in_run(run, create_alert(number, &alert)),
                4 => store.in_run(run, Command::Update { id: id(target), expected_version, alert: content }),
                5 => store.run(Command::Revert { id: id(target), expected_version, alert: content }),
                6 => store.in_run(run, cancel(target)),
                7 => store.run(erase(target)),
                8 | 9 => {
                    let (run, target) = changes[changes.len().saturating_sub(back + 1)];
                    store.run(undo(run, target))
                }
                10 => {
                    store.pass_days(2);
                    Err(Rejection::NotFound)
                }
                _ => store.run(restrict(target, pb::RestrictionKind::Blocked)).inspect(|_| {
                    let with_content = expected_version - u64::from(store.lifecycle(target).tombstone.is_some());
                    let content = read_version(&store.view, id(target), with_content).unwrap().unwrap();
                    let order = Orders(Orders::keys(content.to_alert().unwrap()).into());
                    // A restriction leaves the stored alerts to the bureau, and names those on its subject.
                    let named = store.in_reach("nca", target, &Default::default());
                    named.into_iter().for_each(|it| store.put_block(it));
                    let subject = Orders([Orders::keys(content.to_alert().unwrap())[1].clone()].into());
                    assert!(subject.covered(&store, &alerts).into_iter().all(|it| store.is_blocked(it)));
                    order.covered(&store, &alerts).into_iter().for_each(|it| store.put_block(it));
                    orders.0.extend(order.0);
                }),
            };
            if let Ok(done) = answer {
                alerts.extend((done.outcome == Outcome::Created).then_some(number));
                changes.extend((kind <= 6).then_some((run, done.id.as_bytes()[0])));
            }
            for covered in orders.covered(&store, &alerts) {
                prop_assert!(store.is_blocked(covered), "write {} discloses alert {}", number, covered);
            }
        }
        prop_assert_eq!(full_hash(&store.view).unwrap(), store.meta().state_hash);
    }
}
