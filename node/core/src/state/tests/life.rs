//! Tests of creating, changing and ending an alert.

use prost::Message;

use super::{DAY_MS, START_MS, Store, bearer, bureau, cancel, code, create, create_alert, create_draft, id, person};
use crate::{
    alert::{
        AlertId, Caller, StoredAlert, sample,
        time::{add_months, from_ms},
    },
    limits, pb,
    state::{
        Change, View,
        command::{Command, Outcome, Rejection},
        family::{self, Family},
        next_due_ms, read_label,
    },
};

#[test]
fn a_created_alert_is_active_findable_and_in_the_feed() {
    let mut store = Store::new();
    let done = store.run(create(1)).unwrap();
    assert_eq!((done.id, done.version, done.revision, done.outcome), (id(1), 1, 1, Outcome::Created));
    assert_eq!(store.state(1), pb::AlertState::Active);
    assert!(store.index_entries() > 0);
    let label = store.stored(1).unwrap().header.label;
    assert_eq!(store.changes(), [Change::Alert { id: id(1), version: 1, before: None, after: Some(label) }]);
    assert_eq!(read_label(&store.view, label).unwrap().category, "arrest");
    assert_eq!(store.lifecycle(1).expires_at, Some(from_ms(add_months(START_MS, 60))));
}

#[test]
fn an_update_keeps_the_version_before_it_and_refuses_an_older_expectation() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    let update =
        |expected_version| Command::Update { id: id(1), expected_version, alert: person(1, "missing").encode_to_vec() };
    assert_eq!(store.run(update(1)).unwrap().version, 2);
    assert_eq!(store.run(update(1)), Err(Rejection::VersionConflict { current: 2 }));
    let before = store.view.get(Family::History, &family::history(id(1), 1)).unwrap().unwrap();
    assert_eq!(StoredAlert::decode(&before).unwrap().header.version, 1);
}

#[test]
fn only_the_owner_changes_an_alert() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    // Another bureau sees it and may not touch it.
    assert_eq!(store.run_as(bureau("border-force"), cancel(1)), Err(Rejection::NotOwner));
    // A draft of another bureau does not exist for it.
    let draft = create_draft(2, &person(2, "arrest"));
    store.run(draft).unwrap();
    assert_eq!(store.run_as(bureau("border-force"), cancel(2)), Err(Rejection::NotFound));
    assert_eq!(store.run_as(bureau("border-force"), create(3)), Err(Rejection::NotOwner));
}

#[test]
fn an_owner_is_the_same_by_any_of_its_codes() {
    let mut store = Store::new();
    let mut alert = person(1, "arrest");
    alert.core.as_mut().unwrap().owner.as_mut().unwrap().party.as_mut().unwrap().code = "GBR".into();
    store.run(create_alert(1, &alert)).unwrap();
    let by_alpha_3 = Caller { country: "GBR".into(), ..bureau("nca") };
    store.run_as(by_alpha_3.clone(), create(2)).unwrap();
    store.run_as(by_alpha_3, cancel(1)).unwrap();
}

#[test]
fn a_cancelled_alert_leaves_a_tombstone_without_personal_data_and_no_index_key() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    assert_eq!(store.run(cancel(1)).unwrap().state, pb::AlertState::Deleted as i32);
    assert_eq!(store.index_entries(), 0);
    let bytes = store.stored(1).unwrap().encode();
    for text in ["Synthetic1", "REF-1", "Example"] {
        assert!(!bytes.windows(text.len()).any(|window| window == text.as_bytes()), "{text} is left");
    }
    let tombstone = store.lifecycle(1).tombstone.unwrap();
    assert_eq!(tombstone.reason.unwrap().value, "executed");
    assert_eq!(store.run(cancel(1)), Err(Rejection::WrongState { state: pb::AlertState::Deleted as i32 }));
}

#[test]
fn an_old_file_imported_again_revives_nothing() {
    let mut store = Store::new();
    let import = |number, version| {
        let mut alert = person(1, "arrest");
        alert.id = id(number).to_string();
        alert.core.as_mut().unwrap().source.as_mut().unwrap().source_version = version;
        Command::Import { id: id(number), alert: alert.encode_to_vec(), line_hash: 0 }
    };
    assert_eq!(store.run(import(1, 1)).unwrap().outcome, Outcome::Created);
    let again = store.run(import(2, 1)).unwrap();
    assert_eq!((again.id, again.outcome), (id(1), Outcome::Unchanged));
    let newer = store.run(import(3, 2)).unwrap();
    assert_eq!((newer.id, newer.version, newer.outcome), (id(1), 2, Outcome::Changed));
    assert_eq!(store.stored(1).unwrap().to_alert().unwrap().id, id(1).to_string());
    store.run(cancel(1)).unwrap();
    assert_eq!(store.run(import(4, 2)).unwrap().outcome, Outcome::Unchanged);
    assert_eq!(store.state(1), pb::AlertState::Deleted);
    // A source that has something new to say begins a new alert.
    assert_eq!(store.run(import(5, 3)).unwrap().id, id(5));
    let revisions = store.meta().revision;
    assert_eq!(store.changes().len() as u64, revisions);
}

/// An alert of `authority` with the reference of [`person`] 1.
fn first_of(number: u8, authority: &str, source_version: u64) -> Vec<u8> {
    let mut alert = person(1, "arrest");
    alert.id = id(number).to_string();
    let core = alert.core.as_mut().unwrap();
    core.owner = Some(sample::owner("GB", authority));
    core.source.as_mut().unwrap().source_version = source_version;
    alert.encode_to_vec()
}

#[test]
fn owners_number_their_alerts_alike_and_neither_learns_of_the_other_nor_touches_what_it_has() {
    let mut store = Store::new();
    let create = |number, authority, as_draft| Command::Create {
        id: id(number),
        alert: first_of(number, authority, 1),
        as_draft,
    };
    let import = |number, authority, version| Command::Import {
        id: id(number),
        alert: first_of(number, authority, version),
        line_hash: 0,
    };
    store.run(create(1, "nca", true)).unwrap();
    store.run_as(bureau("met"), create(2, "met", false)).unwrap();
    let newer = store.run_as(bureau("met"), import(3, "met", 2)).unwrap();
    assert_eq!((newer.id, newer.version), (id(2), 2));
    assert_eq!((store.state(1), store.stored(1).unwrap().header.version), (pb::AlertState::Draft, 1));
    assert_eq!(store.run(create(4, "nca", false)), Err(Rejection::DuplicateSource), "its own number is taken");
    // Nor does the end of the one free the number of the other.
    store.run_as(bureau("met"), cancel(2)).unwrap();
    let draft = pb::AlertState::Draft as i32;
    assert_eq!(store.run(import(5, "nca", 1)), Err(Rejection::WrongState { state: draft }));
}

#[test]
fn the_reference_of_an_alert_goes_with_it_to_a_new_owner() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    let transfer = |number| Command::TransferOwner {
        id: id(number),
        expected_version: 0,
        owner: sample::owner("GB", "met").encode_to_vec(),
    };
    store.run(transfer(1)).unwrap();
    let line = |authority, version| Command::Import { id: id(2), alert: first_of(2, authority, version), line_hash: 0 };
    let newer = store.run_as(bureau("met"), line("met", 2)).unwrap();
    assert_eq!((newer.id, newer.outcome), (id(1), Outcome::Changed));
    // The old owner's file makes no second alert of it, and tells nothing of what became of the first.
    for version in [1, 3] {
        assert_eq!(store.run(line("nca", version)), Err(Rejection::DuplicateSource));
    }
    // It may give the number to another alert. That one cannot follow, not even when the first one has ended.
    store.run(Command::Create { id: id(3), alert: first_of(3, "nca", 1), as_draft: false }).unwrap();
    assert_eq!(store.run(transfer(3)), Err(Rejection::DuplicateSource));
    assert_eq!(store.stored(3).unwrap().header.version, 1);
    store.run_as(bureau("met"), cancel(1)).unwrap();
    assert_eq!(store.run(transfer(3)), Err(Rejection::DuplicateSource));
}

#[test]
fn an_alert_expires_when_replicated_time_says_so_and_not_before() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    let ends = next_due_ms(&store.view).unwrap().unwrap();
    store.now_ms = ends - 1;
    assert_eq!(store.due(), Outcome::Unchanged);
    assert_eq!(store.state(1), pb::AlertState::Active);
    store.now_ms = ends;
    assert_eq!(store.due(), Outcome::Changed);
    assert_eq!(store.state(1), pb::AlertState::Expired);
    assert_eq!(store.index_entries(), 0);
    // A leader whose clock runs behind does not turn time back.
    store.now_ms = START_MS;
    let tick = store.proposal(None, None, Command::Tick);
    store.apply(&[tick]);
    assert_eq!(store.meta().time_ms, ends);
    // Its history goes when its time has come, and then nothing is due any more.
    assert_eq!(store.view.entries(Family::History).count(), 1);
    store.now_ms = next_due_ms(&store.view).unwrap().unwrap();
    store.due();
    assert_eq!((store.view.entries(Family::History).count(), next_due_ms(&store.view).unwrap()), (0, None));
}

#[test]
fn an_alert_planned_for_tomorrow_is_not_findable_today() {
    let mut store = Store::new();
    let mut alert = person(1, "arrest");
    alert.core.as_mut().unwrap().valid_from = Some(from_ms(START_MS + DAY_MS));
    store.run(create_alert(1, &alert)).unwrap();
    assert_eq!((store.state(1), store.index_entries()), (pb::AlertState::Scheduled, 0));
    store.now_ms += DAY_MS;
    store.due();
    assert_eq!(store.state(1), pb::AlertState::Active);
    assert!(store.index_entries() > 0);
}

#[test]
fn a_suspension_begins_and_lapses_by_itself() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    let restriction = pb::Restriction {
        kind: pb::RestrictionKind::Suspended as i32,
        territories: vec![pb::Party { code: "FR".into() }],
        from: Some(from_ms(START_MS + DAY_MS)),
        until: Some(from_ms(START_MS + 2 * DAY_MS)),
        ..Default::default()
    };
    let restrict = Command::Restrict { id: id(1), expected_version: 1, restriction: restriction.encode_to_vec() };
    store.run(restrict).unwrap();
    let suspended_in = |store: &Store| {
        let label = store.stored(1).unwrap().header.label;
        read_label(&store.view, label).unwrap().suspended_in.clone()
    };
    assert!(suspended_in(&store).is_empty());
    for (day, expected) in [(1, vec!["FR".to_string()]), (2, vec![])] {
        store.now_ms = START_MS + day * DAY_MS;
        assert_eq!(store.due(), Outcome::Changed);
        assert_eq!(suspended_in(&store).into_iter().collect::<Vec<_>>(), expected);
        assert_eq!(store.due(), Outcome::Unchanged);
    }
}

#[test]
fn an_action_that_changes_at_a_set_time_makes_a_new_version_then() {
    let mut store = Store::new();
    let withdrawn_ms = START_MS + DAY_MS;
    let mut alert = person(1, "arrest");
    let effect = pb::LocalEffect { withdrawn_at: Some(from_ms(withdrawn_ms)), ..Default::default() };
    alert.action.as_mut().unwrap().local_effects.push(effect);
    store.run(create_alert(1, &alert)).unwrap();
    assert_eq!(next_due_ms(&store.view).unwrap(), Some(withdrawn_ms));
    store.now_ms = withdrawn_ms;
    assert_eq!([store.due(), store.due()], [Outcome::Changed, Outcome::Unchanged]);
    assert_eq!((store.state(1), store.stored(1).unwrap().header.version), (pb::AlertState::Active, 2));
}

#[test]
fn a_review_needs_a_second_pair_of_eyes() {
    let mut store = Store::new();
    store.run(create_draft(1, &person(1, "arrest"))).unwrap();
    let submit = Command::Submit { id: id(1), expected_version: 1, by: "ann".into(), note: String::new() };
    store.run(submit).unwrap();
    let approve = |by: &str| Command::Approve { id: id(1), expected_version: 2, by: by.into(), note: String::new() };
    assert!(matches!(store.run(approve("ann")), Err(Rejection::Invalid { .. })));
    assert_eq!(store.run(approve("ben")).unwrap().state, pb::AlertState::Active as i32);
}

#[test]
fn a_verified_review_needs_two_persons_of_one_directory() {
    let mut store = Store::new();
    store.run(Command::Enable { level: 4 }).unwrap();
    let step = |expected_version, approves, by: &str, verified_by: &str| {
        let (id, by, note) = (id(1), by.into(), String::new());
        match (verified_by, approves) {
            ("", false) => Command::Submit { id, expected_version, by, note },
            ("", true) => Command::Approve { id, expected_version, by, note },
            _ => Command::VerifiedReview { id, expected_version, by, note, verified_by: verified_by.into(), approves },
        }
    };
    let entries = |store: &Store| store.view.entries(Family::Rules).count();
    let before = entries(&store);
    store.run(create_draft(1, &person(1, "arrest"))).unwrap();
    store.run(step(1, false, "a", "")).unwrap();
    assert!(matches!(store.run(step(2, true, "b", "issuer")), Err(Rejection::Invalid { .. })));
    store.run(Command::Reject { id: id(1), expected_version: 2, by: "b".into(), note: String::new() }).unwrap();
    store.run(step(3, false, "a", "issuer")).unwrap();
    let stored = store.view.get(Family::Rules, &[&b"verified submitters/"[..], id(1).as_bytes()].concat()).unwrap();
    let time_ms = crate::state::Meta::read(&store.view).unwrap().time_ms;
    assert_eq!(stored.unwrap(), [&[1, 253][..], &time_ms.to_le_bytes(), b"\x06issuer"].concat(), "the stored form");
    for (by, verified_by) in [("a", "issuer"), ("A", "issuer"), ("b", "certificate"), ("b", "")] {
        assert!(
            matches!(store.run(step(4, true, by, verified_by)), Err(Rejection::Invalid { .. })),
            "{by} {verified_by}"
        );
    }
    assert_eq!(store.run(step(4, true, "b", "issuer")).unwrap().state, pb::AlertState::Active as i32);
    assert_eq!(entries(&store), before);
}

/// Alerts that are created so are on one subject.
fn bear(number: u8, category: &str) -> Command {
    create_alert(number, &bearer(number, category, "ZX9812345"))
}

#[test]
fn an_alert_of_lower_rank_waits_unseen_behind_one_it_does_not_go_with_and_is_freed_by_its_end() {
    let mut store = Store::new();
    store.run(bear(1, "discreet-check")).unwrap();
    let findable = |store: &Store, number| {
        let is_of = |bytes: &[u8]| bytes.windows(16).any(|window| window == id(number).as_bytes());
        let mut searched =
            store.view.entries(Family::Number).filter(|(key, _)| key[2] != crate::alert::Partition::Held as u8);
        searched.any(|(key, value)| is_of(key) || is_of(value))
    };
    assert!(findable(&store, 1));
    // What outranks it takes its place; what comes after that and goes with neither waits too.
    store.run(bear(2, "arrest")).unwrap();
    store.run(bear(3, "inquiry-check")).unwrap();
    let states = |store: &Store| [1, 2, 3].map(|number| store.state(number));
    assert_eq!(states(&store), [pb::AlertState::Waiting, pb::AlertState::Active, pb::AlertState::Waiting]);
    assert_eq!([1, 2, 3].map(|number| findable(&store, number)), [false, true, false], "who waits is in no index");
    // One on another subject waits for nobody.
    store.run(create_alert(4, &person(4, "discreet-check"))).unwrap();
    assert_eq!(store.state(4), pb::AlertState::Active);

    store.run(cancel(2)).unwrap();
    // The two that waited do not go with each other: the higher of them is in force, the other waits for it now.
    let waits_for_it = [pb::AlertState::Waiting, pb::AlertState::Deleted, pb::AlertState::Active];
    assert_eq!(states(&store), waits_for_it);
    assert_eq!([1, 3].map(|number| findable(&store, number)), [false, true]);
    store.run(cancel(3)).unwrap();
    assert_eq!(store.state(1), pb::AlertState::Active);
    assert!(findable(&store, 1));
    assert_eq!(store.view.entries(Family::Links).count(), 0, "nobody waits any more");
}

#[test]
fn an_alert_that_is_not_shown_here_takes_no_other_out_of_searches() {
    use pb::AlertState::{Active, Waiting};
    let mut store = Store::new();
    store.run(bear(1, "arrest")).unwrap();
    store.run(bear(2, "discreet-check")).unwrap();
    let states = |store: &Store| [1, 2].map(|number| store.state(number));
    assert_eq!(states(&store), [Active, Waiting]);
    let restriction = pb::Restriction { kind: pb::RestrictionKind::Blocked as i32, ..Default::default() };
    let restrict = Command::Restrict { id: id(1), expected_version: 0, restriction: restriction.encode_to_vec() };
    store.run(restrict).unwrap();
    assert_eq!(states(&store), [Active, Active]);
    store.run(Command::LiftRestriction { id: id(1), expected_version: 0, number: 1, by: "ann".into() }).unwrap();
    assert_eq!(states(&store), [Active, Waiting]);
    let made = &store.stored(2).unwrap().header;
    assert_eq!((made.change.as_str(), &made.changed_by), ("outranked", &None), "whose alert it was is told to nobody");

    let mut elsewhere = bearer(3, "arrest", "ZX9812399");
    let distribution = pb::Distribution { deny: sample::parties(&["GB"]), ..Default::default() };
    elsewhere.core.as_mut().unwrap().distribution = Some(distribution);
    store.run(create_alert(3, &elsewhere)).unwrap();
    store.run(create_alert(4, &bearer(4, "discreet-check", "ZX9812399"))).unwrap();
    assert_eq!([3, 4].map(|number| store.state(number)), [Active, Active]);
}

#[test]
fn with_the_owner_go_the_rights_of_the_owner() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    let owner = sample::owner("GB", "border-force").encode_to_vec();
    let transfer = Command::TransferOwner { id: id(1), expected_version: 1, owner };
    assert_eq!(store.run_as(bureau("border-force"), transfer.clone()), Err(Rejection::NotOwner));
    let done = store.run(transfer.clone()).unwrap();
    assert_eq!((done.version, done.outcome, store.state(1)), (2, Outcome::Changed, pb::AlertState::Active));
    assert_eq!(read_label(&store.view, store.stored(1).unwrap().header.label).unwrap().owner_authority, "border-force");
    // The old owner has lost them all, that of handing it over included.
    let back =
        Command::TransferOwner { id: id(1), expected_version: 2, owner: sample::owner("GB", "nca").encode_to_vec() };
    for command in [cancel(1), back, Command::Erase { id: id(1), ground: "order".into(), by: String::new() }] {
        assert_eq!(store.run(command), Err(Rejection::NotOwner));
    }
    store.run_as(bureau("border-force"), cancel(1)).unwrap();
    assert_eq!(store.state(1), pb::AlertState::Deleted);
}

#[test]
fn what_a_victim_no_longer_consents_to_is_gone_from_every_version() {
    let mut store = Store::new();
    let mut alert = person(1, "arrest");
    let misused = pb::Identity { kind: code("identity-kind", "misused"), ..sample::identity("Example", "Synthetic") };
    alert.identities.as_mut().unwrap().identities.push(misused);
    let consent = |value: &str, evidence: &str| pb::Consent {
        field_category: code("victim-field", value),
        given_at: Some(from_ms(START_MS - DAY_MS)),
        evidence: evidence.into(),
        withdrawn_at: None,
    };
    let rightful = pb::Identity { height_cm: Some(171), ..sample::identity("Rightful", "Bearersname") };
    let victim = pb::Victim {
        identity: Some(rightful),
        consents: vec![consent("names", "Form-Names-12"), consent("physical", "Form-Physical-13")],
        how_to_tell_apart: "by a scar".into(),
    };
    alert.victims = Some(pb::VictimSection { victims: vec![victim] });
    alert.core.as_mut().unwrap().source.as_mut().unwrap().source_version = 0;
    store.run(versionless_line(1, alert.clone(), 7)).unwrap();
    store.run(Command::Update { id: id(1), expected_version: 1, alert: alert.encode_to_vec() }).unwrap();
    for text in ["Bearersname", "Form-Names-12"] {
        assert_eq!(store.families_with(text), [Family::Alerts.name(), Family::History.name()], "{text}");
    }

    let withdraw = |victim_index| Command::WithdrawConsent {
        id: id(1),
        expected_version: 2,
        victim_index,
        field_categories: vec!["names".into()],
    };
    assert!(matches!(store.run(withdraw(1)), Err(Rejection::Invalid { .. })), "there is one victim");
    let unknown = Command::WithdrawConsent {
        id: id(1),
        expected_version: 2,
        victim_index: 0,
        field_categories: vec!["name".into()],
    };
    assert!(matches!(store.run(unknown), Err(Rejection::Invalid { .. })), "nothing would be withdrawn");
    assert_eq!(store.run(withdraw(0)).unwrap().version, 3);
    // The file of last night, sent again, brings nothing back.
    assert_eq!(store.run(versionless_line(2, alert, 7)).unwrap().outcome, Outcome::Unchanged);
    for text in ["Bearersname", "Form-Names-12"] {
        assert_eq!(store.families_with(text), [""; 0], "{text}");
    }
    assert_eq!(store.view.entries(Family::History).count(), 2, "what else was changed, and by whom, stays");
    // What the other consent covers stays, and the alert itself.
    let victim = store.stored(1).unwrap().to_alert().unwrap().victims.unwrap().victims.remove(0);
    assert_eq!(victim.identity.unwrap().height_cm, Some(171));
    assert_eq!([0, 1].map(|number| victim.consents[number].withdrawn_at.is_some()), [true, false]);
    assert_eq!(store.state(1), pb::AlertState::Active);

    // With the alert go the data of its victims, whatever is left of its history.
    assert_eq!(store.families_with("Form-Physical-13"), [Family::Alerts.name()]);
    store.run(cancel(1)).unwrap();
    assert_eq!(store.families_with("Form-Physical-13"), [""; 0]);
    assert_eq!(store.view.entries(Family::History).count(), 3);
}

#[test]
fn the_end_of_an_alert_ends_however_long_a_line_of_alerts_that_hang_on_it() {
    const GENERATIONS: u32 = 3_000;
    let mut store = Store::new();
    let id_of =
        |generation: u32| AlertId::from_bytes([&[7; 12][..], &generation.to_be_bytes()].concat().try_into().unwrap());
    for generation in 0..GENERATIONS {
        let mut alert = person(1, "arrest");
        let core = alert.core.as_mut().unwrap();
        core.source = None;
        if generation > 0 {
            core.parent_alert_id = id_of(generation - 1).to_string();
        }
        let create = Command::Create { id: id_of(generation), alert: alert.encode_to_vec(), as_draft: false };
        store.run(create).unwrap();
    }
    assert!(store.index_entries() > 0);
    let cancel = Command::Cancel { id: id_of(0), expected_version: 0, reason: "executed".into(), by: "desk".into() };
    store.run(cancel).unwrap();
    let deleted = pb::AlertState::Deleted as i32;
    assert_eq!(store.meta().alerts_by_state, [(deleted, u64::from(GENERATIONS))].into());
    assert_eq!(store.index_entries(), 0);
}

#[test]
fn a_parent_with_all_the_children_that_it_may_have_takes_no_more_and_lets_them_be_changed() {
    let mut store = Store::new();
    store.run(create(0)).unwrap();
    let child = |number: u8| {
        let mut alert = person(number, "arrest");
        alert.core.as_mut().unwrap().parent_alert_id = id(0).to_string();
        alert.encode_to_vec()
    };
    let id_of = |number: u16| AlertId::from_bytes([&[8; 14][..], &number.to_be_bytes()].concat().try_into().unwrap());
    for number in 0..limits::CHILDREN_MAX as u16 {
        let mut alert = pb::Alert::decode(child(1).as_slice()).unwrap();
        alert.core.as_mut().unwrap().source = None;
        let create = Command::Create { id: id_of(number), alert: alert.encode_to_vec(), as_draft: false };
        store.run(create).unwrap();
    }
    let one_more = Command::Create { id: id(1), alert: child(1), as_draft: false };
    assert!(matches!(store.run(one_more), Err(Rejection::LimitReached { .. })));
    let update = Command::Update { id: id_of(3), expected_version: 1, alert: child(3) };
    assert_eq!(store.run(update).unwrap().version, 2);
}

#[test]
fn a_record_fits_into_an_answer_however_much_was_written_about_its_life() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    let words = "x".repeat(limits::LONG_TEXT_BYTES_MAX);
    let restriction = pb::Restriction { decision: words.clone(), ..Default::default() }.encode_to_vec();
    let restrict = Command::Restrict { id: id(1), expected_version: 0, restriction };
    let extend = Command::Extend {
        id: id(1),
        expected_version: 0,
        until_ms: None,
        reviewed_by: "ann".into(),
        assessment: words,
    };
    for command in [restrict, extend] {
        let refused = std::iter::repeat_with(|| {
            // An extension counts from the day of its review.
            store.now_ms += DAY_MS;
            store.run(command.clone())
        })
        .find_map(Result::err);
        assert!(matches!(refused, Some(Rejection::LimitReached { .. })), "{refused:?}");
    }
    let bytes = store.stored(1).unwrap().encode().len();
    assert!(bytes < limits::RECORD_BYTES_MAX + 2 * limits::LIFE_BYTES_MAX, "{bytes}");
}

#[test]
fn an_alert_that_went_to_another_owner_keeps_its_parent_and_gets_no_new_one_of_somebody_else() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    store.run(create(3)).unwrap();
    let mut child = person(2, "arrest");
    let core = child.core.as_mut().unwrap();
    core.parent_alert_id = id(1).to_string();
    core.requested_expiry = Some(from_ms(START_MS + 10 * DAY_MS));
    store.run(create_draft(2, &child)).unwrap();
    let owner = sample::owner("GB", "met");
    let transfer = Command::TransferOwner { id: id(2), expected_version: 1, owner: owner.encode_to_vec() };
    store.run(transfer).unwrap();
    child.core.as_mut().unwrap().owner = Some(owner);
    let extend = Command::Extend {
        id: id(2),
        expected_version: 4,
        until_ms: Some(START_MS + 20 * DAY_MS),
        reviewed_by: "ann".into(),
        assessment: String::new(),
    };
    for command in [
        Command::Submit { id: id(2), expected_version: 2, by: "ann".into(), note: String::new() },
        Command::Approve { id: id(2), expected_version: 3, by: "ben".into(), note: String::new() },
        extend,
        Command::Update { id: id(2), expected_version: 5, alert: child.encode_to_vec() },
    ] {
        store.run_as(bureau("met"), command).unwrap();
    }
    child.core.as_mut().unwrap().parent_alert_id = id(3).to_string();
    let update = Command::Update { id: id(2), expected_version: 6, alert: child.encode_to_vec() };
    assert!(matches!(store.run_as(bureau("met"), update), Err(Rejection::Invalid { .. })));
    // It still ends with the one that it hangs on.
    store.run(cancel(1)).unwrap();
    assert_eq!(store.state(2), pb::AlertState::Deleted);
}

#[test]
fn a_draft_ends_with_its_time_and_is_refused_when_that_has_passed() {
    let mut store = Store::new();
    let ending = |ends_ms| {
        let mut alert = person(1, "arrest");
        alert.core.as_mut().unwrap().requested_expiry = Some(from_ms(ends_ms));
        alert.encode_to_vec()
    };
    let create = |ends_ms| Command::Create { id: id(1), alert: ending(ends_ms), as_draft: true };
    assert!(matches!(store.run(create(START_MS)), Err(Rejection::Invalid { .. })));
    store.run(create(START_MS + DAY_MS)).unwrap();
    let update = Command::Update { id: id(1), expected_version: 1, alert: ending(START_MS - 1) };
    assert!(matches!(store.run(update), Err(Rejection::Invalid { .. })));
    assert_eq!((store.due(), store.state(1)), (Outcome::Unchanged, pb::AlertState::Draft));
    store.now_ms += DAY_MS;
    assert_eq!((store.due(), store.state(1)), (Outcome::Changed, pb::AlertState::Deleted));
}

#[test]
fn an_alert_whose_whole_time_passed_while_nothing_was_applied_has_ended() {
    let mut store = Store::new();
    let mut alert = person(1, "arrest");
    let core = alert.core.as_mut().unwrap();
    core.valid_from = Some(from_ms(START_MS + DAY_MS));
    core.requested_expiry = Some(from_ms(START_MS + 2 * DAY_MS));
    store.run(create_alert(1, &alert)).unwrap();
    assert_eq!(store.state(1), pb::AlertState::Scheduled);
    store.now_ms += 3 * DAY_MS;
    store.due();
    assert_eq!(store.state(1), pb::AlertState::Expired);
    assert_eq!(store.families_with("Synthetic1"), [Family::History.name()]);
    // Its history goes too, and its source may tell of it anew.
    store.now_ms = next_due_ms(&store.view).unwrap().unwrap();
    store.due();
    assert_eq!((store.families_with("Synthetic1"), next_due_ms(&store.view).unwrap()), (vec![], None));
    store.run(create_alert(2, &person(1, "arrest"))).unwrap();
}

#[test]
fn a_start_that_a_draft_is_given_later_counts() {
    let mut store = Store::new();
    let mut alert = person(1, "arrest");
    store.run(create_draft(1, &alert)).unwrap();
    store.now_ms += DAY_MS;
    let starts_ms = START_MS + 7 * DAY_MS;
    alert.core.as_mut().unwrap().valid_from = Some(from_ms(starts_ms));
    store.run(Command::Update { id: id(1), expected_version: 1, alert: alert.encode_to_vec() }).unwrap();
    assert_eq!(store.state(1), pb::AlertState::Draft);
    store.run(Command::Submit { id: id(1), expected_version: 2, by: "ann".into(), note: String::new() }).unwrap();
    store.run(Command::Approve { id: id(1), expected_version: 3, by: "ben".into(), note: String::new() }).unwrap();
    assert_eq!((store.state(1), store.lifecycle(1).valid_from), (pb::AlertState::Scheduled, Some(from_ms(starts_ms))));
    store.now_ms = starts_ms;
    store.due();
    assert_eq!(store.state(1), pb::AlertState::Active);
}

/// Until the latest end that the rules allow.
fn extend(number: u8) -> Command {
    Command::Extend {
        id: id(number),
        expected_version: 0,
        until_ms: None,
        reviewed_by: "ann".into(),
        assessment: "still sought".into(),
    }
}

#[test]
fn what_hangs_on_an_alert_that_is_extended_goes_on_with_it() {
    let mut store = Store::new();
    for number in 1..=3 {
        let mut alert = person(number, "arrest");
        let core = alert.core.as_mut().unwrap();
        if number == 1 {
            core.requested_expiry = Some(from_ms(START_MS + DAY_MS));
        } else {
            core.parent_alert_id = id(number - 1).to_string();
        }
        store.run(create_alert(number, &alert)).unwrap();
    }
    let ends = |store: &Store| [1, 2, 3].map(|number| store.lifecycle(number).expires_at);
    assert_eq!(ends(&store), [Some(from_ms(START_MS + DAY_MS)); 3]);
    let done = store.run(extend(1)).unwrap();
    assert_eq!(ends(&store), [Some(from_ms(add_months(START_MS, 60))); 3]);
    assert_eq!(done.revision, store.meta().revision);
}

#[test]
fn a_child_that_was_extended_up_to_the_end_of_its_parent_goes_on_with_it_too() {
    let mut store = Store::new();
    for number in [1, 2] {
        let mut alert = person(number, "arrest");
        let core = alert.core.as_mut().unwrap();
        core.requested_expiry = Some(from_ms(START_MS + if number == 1 { 2 * DAY_MS } else { DAY_MS }));
        if number == 2 {
            core.parent_alert_id = id(1).to_string();
        }
        store.run(create_alert(number, &alert)).unwrap();
    }
    store.run(extend(2)).unwrap();
    assert_eq!(store.lifecycle(2).expires_at, Some(from_ms(START_MS + 2 * DAY_MS)));
    store.run(extend(1)).unwrap();
    assert_eq!(store.lifecycle(2).expires_at, Some(from_ms(add_months(START_MS, 60))));
}

#[test]
fn another_category_begins_a_period_of_its_own() {
    let mut store = Store::new();
    store.run(create_alert(1, &person(1, "missing"))).unwrap();
    let becomes =
        |category| Command::Update { id: id(1), expected_version: 0, alert: person(1, category).encode_to_vec() };
    // Nearly as long as a child at risk is sought without a review.
    store.now_ms = add_months(START_MS, 12) - 2 * DAY_MS;
    store.run(becomes("child-at-risk")).unwrap();
    assert_eq!(store.lifecycle(1).expires_at, Some(from_ms(add_months(store.now_ms, 12))));
    store.now_ms += 100 * DAY_MS;
    store.run(extend(1)).unwrap();
    store.run(becomes("missing")).unwrap();
    assert_eq!(store.lifecycle(1).expires_at, Some(from_ms(add_months(store.now_ms, 60))), "an extended one too");
}

#[test]
fn a_new_period_ends_when_the_owner_wishes_though_the_old_one_was_extended() {
    let wished_ms = START_MS + 100 * DAY_MS;
    let of = |category| {
        let mut alert = person(1, category);
        alert.core.as_mut().unwrap().requested_expiry = Some(from_ms(wished_ms));
        alert
    };
    let later_ms = START_MS + 110 * DAY_MS;
    // What was wished for says nothing of a period that begins after it.
    for (now_ms, ends_ms) in [(START_MS + 10 * DAY_MS, wished_ms), (later_ms, add_months(later_ms, 12))] {
        let mut store = Store::new();
        store.run(create_alert(1, &of("missing"))).unwrap();
        store.run(extend(1)).unwrap();
        store.now_ms = now_ms;
        let alert = of("child-at-risk").encode_to_vec();
        store.run(Command::Update { id: id(1), expected_version: 0, alert }).unwrap();
        assert_eq!(store.lifecycle(1).expires_at, Some(from_ms(ends_ms)));
    }
}

#[test]
fn an_earlier_end_that_is_wished_for_after_an_extension_counts() {
    let mut store = Store::new();
    let ending_after = |days: u64| {
        let mut alert = person(1, "discreet-check");
        alert.core.as_mut().unwrap().requested_expiry = Some(from_ms(START_MS + days * DAY_MS));
        alert
    };
    store.run(create_alert(1, &ending_after(10))).unwrap();
    store.run(extend(1)).unwrap();
    let extended_ms = add_months(START_MS, 12);
    // The first is the wish that the extension replaced. No wish lengthens an extension.
    for (days, ends_ms) in [(10, extended_ms), (20, START_MS + 20 * DAY_MS), (1000, extended_ms)] {
        let alert = ending_after(days).encode_to_vec();
        store.run(Command::Update { id: id(1), expected_version: 0, alert }).unwrap();
        assert_eq!(store.lifecycle(1).expires_at, Some(from_ms(ends_ms)), "{days}");
    }
}

/// A line of a source without versions.
fn versionless_line(number: u8, mut alert: pb::Alert, line_hash: u64) -> Command {
    alert.core.as_mut().unwrap().source.as_mut().unwrap().source_version = 0;
    Command::Import { id: id(number), alert: alert.encode_to_vec(), line_hash }
}

#[test]
fn a_source_without_versions_is_heard_when_it_says_something_else() {
    let mut store = Store::new();
    let import = |number, category: &str, line_hash| versionless_line(number, person(1, category), line_hash);
    assert_eq!(store.run(import(1, "arrest", 7)).unwrap().outcome, Outcome::Created);
    assert_eq!(store.run(import(2, "arrest", 7)).unwrap().outcome, Outcome::Unchanged);
    let corrected = store.run(import(3, "missing", 8)).unwrap();
    assert_eq!((corrected.id, corrected.version, corrected.outcome), (id(1), 2, Outcome::Changed));
    assert_eq!(store.run(import(4, "missing", 8)).unwrap().outcome, Outcome::Unchanged);
    // What an officer corrected since then stays, however often the source says the same.
    let mut alert = person(1, "arrest");
    alert.core.as_mut().unwrap().source.as_mut().unwrap().source_version = 0;
    store.run(Command::Update { id: id(1), expected_version: 2, alert: alert.encode_to_vec() }).unwrap();
    assert_eq!(store.run(import(5, "missing", 8)).unwrap().outcome, Outcome::Unchanged);
    store.run(cancel(1)).unwrap();
    assert_eq!(store.run(import(6, "arrest", 9)).unwrap().outcome, Outcome::Unchanged, "it revives nothing");
}

#[test]
fn who_waits_behind_an_alert_that_has_to_wait_itself_is_free_beside_the_one_that_outranks_it() {
    let mut store = Store::new();
    let mut states_with = |number, category| {
        store.run(bear(number, category)).unwrap();
        [1, 2, 3]
            .map(|number| store.stored(number).map(|stored| pb::AlertState::try_from(stored.header.state).unwrap()))
    };
    use pb::AlertState::{Active, Waiting};
    states_with(1, "unknown-wanted");
    assert_eq!(states_with(2, "asset-trace"), [Some(Active), Some(Waiting), None]);
    assert_eq!(states_with(3, "refusal-of-entry"), [Some(Waiting), Some(Active), Some(Active)]);
}

#[test]
fn an_alert_that_is_extended_in_the_instant_of_its_end_waits_no_more_for_one_that_ended_then() {
    use pb::AlertState::{Active, Deleted, Waiting};
    let mut store = Store::new();
    let ends_ms = START_MS + DAY_MS;
    for (number, category) in [(1, "arrest"), (2, "discreet-check")] {
        let mut alert = bearer(number, category, "ZX9812345");
        alert.core.as_mut().unwrap().requested_expiry = Some(from_ms(ends_ms));
        store.run(create_alert(number, &alert)).unwrap();
    }
    assert_eq!([1, 2].map(|number| store.state(number)), [Active, Waiting]);
    store.now_ms = ends_ms;
    store.run(cancel(1)).unwrap();
    assert_eq!([1, 2].map(|number| store.state(number)), [Deleted, Waiting], "its own end has come too");
    store.run(extend(2)).unwrap();
    assert_eq!(store.state(2), Active);
}

#[test]
fn a_child_whose_parent_is_extended_in_the_instant_of_their_end_waits_no_more_for_one_that_ended_then() {
    use pb::AlertState::{Active, Waiting};
    let mut store = Store::new();
    let ends_ms = START_MS + DAY_MS;
    let mut parent = person(3, "arrest");
    parent.core.as_mut().unwrap().requested_expiry = Some(from_ms(ends_ms));
    let mut child = bearer(2, "discreet-check", "ZX9812345");
    child.core.as_mut().unwrap().parent_alert_id = id(3).to_string();
    for (number, alert) in [(3, parent), (1, bearer(1, "arrest", "ZX9812345")), (2, child)] {
        store.run(create_alert(number, &alert)).unwrap();
    }
    store.now_ms = ends_ms;
    store.run(cancel(1)).unwrap();
    assert_eq!(store.state(2), Waiting, "its own end has come too");
    store.run(extend(3)).unwrap();
    assert_eq!(store.state(2), Active);
}

#[test]
fn an_update_is_answered_with_what_is_left_when_an_alert_that_waited_outranks_it_now() {
    use pb::AlertState::{Active, Waiting};
    let mut store = Store::new();
    for (number, category) in [(1, "refusal-of-entry"), (2, "unknown-wanted")] {
        store.run(bear(number, category)).unwrap();
    }
    assert_eq!([1, 2].map(|number| store.state(number)), [Active, Waiting]);
    let alert = bearer(1, "asset-trace", "ZX9812345").encode_to_vec();
    let done = store.run(Command::Update { id: id(1), expected_version: 1, alert }).unwrap();
    assert_eq!([1, 2].map(|number| store.state(number)), [Waiting, Active]);
    assert_eq!((done.version, done.state, done.revision), (3, Waiting as i32, store.meta().revision));
    assert_eq!(store.stored(1).unwrap().header.version, 3);
}

#[test]
fn a_covert_alert_takes_no_open_one_out_of_sight_and_waits_behind_one_that_outranks_it() {
    use pb::AlertState::{Active, Waiting};
    for order in
        [["judicial-procedure", "discreet-check", "arrest"], ["discreet-check", "judicial-procedure", "arrest"]]
    {
        let mut store = Store::new();
        for (number, category) in (1..).zip(order) {
            store.run(bear(number, category)).unwrap();
            let states = (1..=number).map(|number| store.stored(number).unwrap().header.state);
            let expected = order.iter().take(usize::from(number)).map(|category| match *category {
                "discreet-check" if number == 3 => Waiting as i32,
                _ => Active as i32,
            });
            assert!(states.eq(expected), "{order:?}, {number}");
        }
    }
}

#[test]
fn an_alert_waits_for_none_that_is_shown_to_fewer() {
    fn core(alert: &mut pb::Alert) -> &mut pb::Core {
        alert.core.as_mut().unwrap()
    }
    let changes: [fn(&mut pb::Alert); 7] = [
        |alert| core(alert).source.as_mut().unwrap().system = "INTERPOL-NOMINAL".into(),
        |alert| core(alert).owner = Some(sample::owner("FR", "pjudiciaire")),
        |alert| core(alert).handling = sample::codes("handling", &["medical"]),
        |alert| core(alert).jurisdictions = sample::codes("jurisdiction", &["scotland"]),
        |alert| alert.objects = sample::vehicle().objects,
        |alert| {
            let distribution = pb::Distribution { allow: sample::parties(&["FR"]), ..Default::default() };
            core(alert).distribution = Some(distribution);
        },
        |alert| {
            let distribution = pb::Distribution { deny: sample::parties(&["FR"]), ..Default::default() };
            core(alert).distribution = Some(distribution);
        },
    ];
    for (number, change) in changes.into_iter().enumerate() {
        let [mut refusal, mut sought] =
            [(1, "refusal-of-entry"), (2, "locate")].map(|(number, category)| bearer(number, category, "ZX9812345"));
        assert!(!stand_beside_each_other(&refusal, &sought));
        change(&mut refusal);
        assert!(stand_beside_each_other(&refusal, &sought), "{number}");
        change(&mut sought);
        assert!(!stand_beside_each_other(&refusal, &sought), "{number}: both are for the same");
    }
}

#[test]
fn a_partner_who_is_shown_some_sources_or_owners_alone_loses_sight_of_none_of_their_alerts() {
    let changes: [fn(&mut pb::Core); 2] = [
        |core| core.source.as_mut().unwrap().system = "INTERPOL-NOMINAL".into(),
        |core| core.owner = Some(sample::owner("FR", "pjudiciaire")),
    ];
    for (number, change) in changes.into_iter().enumerate() {
        let refusal = bearer(1, "refusal-of-entry", "ZX9812345");
        let mut sought = bearer(2, "locate", "ZX9812345");
        assert!(!stand_beside_each_other(&refusal, &sought));
        change(sought.core.as_mut().unwrap());
        assert!(stand_beside_each_other(&refusal, &sought), "{number}");
    }
}

#[test]
fn whoever_is_shown_an_alert_for_scotland_is_shown_one_for_the_whole_country() {
    let are_both_in_force = |refused_in: &str, sought_in: &str| {
        let has_effect_in = |number: u8, category: &str, jurisdiction: &str| {
            let mut alert = bearer(number, category, "ZX9812345");
            alert.core.as_mut().unwrap().jurisdictions = sample::codes("jurisdiction", &[jurisdiction]);
            alert
        };
        let refusal = has_effect_in(1, "refusal-of-entry", refused_in);
        stand_beside_each_other(&refusal, &has_effect_in(2, "locate", sought_in))
    };
    assert!(!are_both_in_force("uk-wide", "scotland"));
    assert!(are_both_in_force("scotland", "uk-wide"));
}

#[test]
fn an_alert_that_is_suspended_in_scotland_takes_no_other_out_of_sight_there() {
    use pb::AlertState::{Active, Waiting};
    let mut store = Store::new();
    store.run(bear(1, "refusal-of-entry")).unwrap();
    let restriction = pb::Restriction {
        kind: pb::RestrictionKind::Suspended as i32,
        territories: sample::parties(&["GB-SCT"]),
        ..Default::default()
    };
    let restriction = restriction.encode_to_vec();
    store.run(Command::Restrict { id: id(1), expected_version: 0, restriction }).unwrap();
    store.run(bear(2, "locate")).unwrap();
    assert_eq!([1, 2].map(|number| store.state(number)), [Active, Active]);
    store.run(Command::LiftRestriction { id: id(1), expected_version: 0, number: 1, by: "ann".into() }).unwrap();
    assert_eq!([1, 2].map(|number| store.state(number)), [Active, Waiting]);
}

#[test]
fn a_warning_or_an_unidentified_body_hides_no_missing_child() {
    for category in ["imminent-threat", "criminal-activity-warning", "unidentified-body"] {
        let child = bearer(1, "child-at-risk", "ZX9812345");
        assert!(stand_beside_each_other(&child, &bearer(2, category, "ZX9812345")), "{category}");
    }
}

/// Both are in force, whichever came first.
fn stand_beside_each_other(first: &pb::Alert, second: &pb::Alert) -> bool {
    [[first, second], [second, first]].into_iter().all(|order| {
        let mut store = Store::new();
        for alert in order {
            let id = alert.id.parse().unwrap();
            store.run(Command::Create { id, alert: alert.encode_to_vec(), as_draft: false }).unwrap();
        }
        [1, 2].into_iter().all(|number| store.state(number) == pb::AlertState::Active)
    })
}

#[test]
fn a_lost_passport_and_its_holder_are_two_subjects() {
    let mut passport = bearer(2, "document-invalid", "ZX9812345");
    let document = passport.identities.take().unwrap().identities.remove(0).documents.remove(0);
    passport.core.as_mut().unwrap().subject_kind = pb::SubjectKind::Object as i32;
    let detail = Some(pb::object::Detail::Document(document));
    passport.objects = Some(pb::ObjectSection { objects: vec![pb::Object { detail, ..Default::default() }] });
    for category in ["arrest", "missing", "judicial-procedure", "locate", "discreet-check"] {
        assert!(stand_beside_each_other(&bearer(1, category, "ZX9812345"), &passport), "{category}");
    }
}

#[test]
fn strangers_whose_numbers_are_not_known_or_of_two_kinds_are_two_subjects() {
    for filler in ["UNKNOWN", "000000000"] {
        let [first, second] =
            [(1, "refusal-of-entry"), (2, "locate")].map(|(number, category)| bearer(number, category, filler));
        assert!(stand_beside_each_other(&first, &second), "{filler}");
    }
    let numbered = |number, category, kind| {
        let mut alert = person(number, category);
        alert.identities.as_mut().unwrap().identities[0].national_numbers.push(pb::NationalNumber {
            kind: code("national-number", kind),
            number: "123456782".into(),
            ..Default::default()
        });
        alert
    };
    let first = numbered(1, "refusal-of-entry", "us-ssn");
    assert!(stand_beside_each_other(&first, &numbered(2, "locate", "nl-bsn")));
    assert!(!stand_beside_each_other(&first, &numbered(2, "locate", "us-ssn")));
}

#[test]
fn whoever_misuses_an_identity_and_its_victim_are_two_subjects() {
    let mut offender = bearer(1, "refusal-of-entry", "ZX9812345");
    let victim = bearer(2, "locate", "ZX9812345");
    assert!(!stand_beside_each_other(&offender, &victim), "the passport is the offender's own");
    offender.identities.as_mut().unwrap().identities[0].kind = code("identity-kind", "misused");
    assert!(stand_beside_each_other(&offender, &victim));
}

#[test]
fn the_first_change_after_a_suspension_began_frees_who_waited() {
    let owner = sample::owner("GB", "met").encode_to_vec();
    for change in [extend(1), Command::TransferOwner { id: id(1), expected_version: 0, owner }] {
        let mut store = Store::new();
        for (number, category) in [(1, "arrest"), (2, "discreet-check")] {
            store.run(bear(number, category)).unwrap();
        }
        let restriction = pb::Restriction {
            kind: pb::RestrictionKind::Suspended as i32,
            from: Some(from_ms(START_MS + DAY_MS)),
            ..Default::default()
        };
        let restriction = restriction.encode_to_vec();
        store.run(Command::Restrict { id: id(1), expected_version: 0, restriction }).unwrap();
        assert_eq!(store.state(2), pb::AlertState::Waiting);
        // The change comes before the store's own command for what is due.
        store.now_ms += DAY_MS;
        store.run(change).unwrap();
        assert_eq!([1, 2].map(|number| store.state(number)), [pb::AlertState::Active; 2]);
    }
}
