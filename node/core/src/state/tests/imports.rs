//! Tests of importing a new source version over an alert that has local changes.

use prost::Message;

use super::{DAY_MS, START_MS, Store, cancel, code, create_draft, id, person};
use crate::{
    alert::{
        sample,
        time::{add_months, from_ms},
    },
    pb,
    state::{
        command::{Command, Outcome, Rejection},
        family::Family,
    },
};

/// A French alert as version `source_version` of its source has it.
fn foreign(source_version: u64) -> pb::Alert {
    let mut alert = person(1, "arrest");
    let core = alert.core.as_mut().unwrap();
    core.owner = Some(sample::owner("FR", "dcpj"));
    core.source.as_mut().unwrap().source_version = source_version;
    alert
}

fn import(alert: &pb::Alert) -> Command {
    Command::Import { id: id(1), alert: alert.encode_to_vec(), line_hash: 0 }
}

fn update(alert: &pb::Alert) -> Command {
    Command::Update { id: id(1), expected_version: 0, alert: alert.encode_to_vec() }
}

/// One who agreed at `given_ms` that the name is kept.
fn victim(name: &str, given_ms: u64) -> pb::Victim {
    let names = vec![pb::NameForm { full_text: name.into(), ..Default::default() }];
    let consent = pb::Consent {
        field_category: code("victim-field", "names"),
        given_at: Some(from_ms(given_ms)),
        evidence: "form".into(),
        withdrawn_at: None,
    };
    let identity = Some(pb::Identity { names, ..Default::default() });
    pb::Victim { identity, consents: vec![consent], ..Default::default() }
}

/// Alert 1 is for its owner's side alone from now on.
fn block() -> Command {
    let restriction = pb::Restriction { kind: pb::RestrictionKind::Blocked as i32, ..Default::default() };
    Command::Restrict { id: id(1), expected_version: 0, restriction: restriction.encode_to_vec() }
}

/// Of the first victim of alert 1.
fn withdraw() -> Command {
    Command::WithdrawConsent { id: id(1), expected_version: 0, victim_index: 0, field_categories: Vec::new() }
}

#[test]
fn a_new_version_from_abroad_leaves_the_local_effects_and_notes_of_the_gateway() {
    let mut store = Store::new();
    store.run(import(&foreign(1))).unwrap();
    let effect = pb::LocalEffect { certificate_reference: "s74A-1".into(), ..Default::default() };
    let internal = pb::InternalSection { note: "certified".into(), ..Default::default() };
    let mut certified = foreign(1);
    certified.action.as_mut().unwrap().local_effects.push(effect.clone());
    certified.internal = Some(internal.clone());
    store.run(Command::Update { id: id(1), expected_version: 1, alert: certified.encode_to_vec() }).unwrap();

    let mut newer = foreign(2);
    newer.action.as_mut().unwrap().texts.clear();
    assert_eq!(store.run(import(&newer)).unwrap().version, 3);
    let stored = store.stored(1).unwrap().to_alert().unwrap();
    let action = stored.action.unwrap();
    assert_eq!((action.local_effects, stored.internal), (vec![effect], Some(internal)));
    assert!(action.texts.is_empty(), "the rest is as the source says");
}

#[test]
fn a_new_version_brings_back_no_data_whose_consent_was_withdrawn() {
    let mut store = Store::new();
    let told = |source_version, given_ms| {
        let mut alert = person(1, "arrest");
        alert.core.as_mut().unwrap().source.as_mut().unwrap().source_version = source_version;
        alert.victims = Some(pb::VictimSection { victims: vec![victim("Bearersname", given_ms)] });
        alert
    };
    store.run(import(&told(1, START_MS - DAY_MS))).unwrap();
    store.run(withdraw()).unwrap();
    // Nor does an officer whose own copy still has them.
    for command in [import(&told(2, START_MS - DAY_MS)), update(&told(2, START_MS - DAY_MS))] {
        store.run(command).unwrap();
        assert_eq!(store.families_with("Bearersname"), [""; 0]);
    }
    let victim = store.stored(1).unwrap().to_alert().unwrap().victims.unwrap().victims.remove(0);
    assert_eq!(victim.consents[0].withdrawn_at, Some(from_ms(START_MS)));
    // The victim may agree again.
    store.now_ms += 2 * DAY_MS;
    store.run(update(&told(2, START_MS + DAY_MS))).unwrap();
    assert_eq!(store.families_with("Bearersname"), [Family::Alerts.name()]);
    store.run(import(&told(3, START_MS + DAY_MS))).unwrap();
    assert_eq!(store.families_with("Bearersname"), [Family::Alerts.name(), Family::History.name()]);
}

#[test]
fn withdrawn_consents_are_known_again_in_another_order_and_after_a_version_without_victims() {
    let mut store = Store::new();
    let told = |source_version, names: &[&str]| {
        let mut alert = person(1, "arrest");
        alert.core.as_mut().unwrap().source.as_mut().unwrap().source_version = source_version;
        // All signed on the same day.
        let victims: Vec<_> = names.iter().map(|name| victim(name, START_MS - DAY_MS)).collect();
        alert.victims = Some(pb::VictimSection { victims }).filter(|section| !section.victims.is_empty());
        import(&alert)
    };
    store.run(told(1, &["Withdrawnname", "Keptname"])).unwrap();
    store.run(withdraw()).unwrap();
    store.run(told(2, &["Keptname", "Withdrawnname"])).unwrap();
    assert_eq!(store.families_with("Withdrawnname"), [""; 0]);
    assert!(!store.families_with("Keptname").is_empty());
    for (source_version, left) in [(3, vec!["Keptname"]), (5, vec![])] {
        store.run(told(source_version, &left)).unwrap();
        store.run(told(source_version + 1, &["Withdrawnname"])).unwrap();
        assert_eq!(store.families_with("Withdrawnname"), [""; 0]);
    }
}

#[test]
fn a_correction_erases_no_victim_who_agreed_on_the_same_day_as_one_who_withdrew() {
    let mut store = Store::new();
    let told = |names: [&str; 2]| {
        let victims = names.map(|name| victim(name, START_MS - DAY_MS)).into();
        pb::Alert { victims: Some(pb::VictimSection { victims }), ..person(1, "arrest") }
    };
    store.run(import(&told(["Withdrawnname", "Misspeltname"]))).unwrap();
    store.run(withdraw()).unwrap();
    store.run(update(&told(["Withdrawnname", "Keptname"]))).unwrap();
    assert_eq!(store.families_with("Withdrawnname"), [""; 0]);
    assert_eq!(store.families_with("Keptname"), [Family::Alerts.name()]);
    // Nor does it erase one who is added.
    let mut alert = store.stored(1).unwrap().to_alert().unwrap();
    alert.victims.as_mut().unwrap().victims.push(victim("Addedname", START_MS - DAY_MS));
    store.run(update(&alert)).unwrap();
    assert_eq!(store.families_with("Addedname"), [Family::Alerts.name()]);
}

#[test]
fn a_victim_who_is_corrected_and_moves_up_is_not_taken_for_one_who_withdrew() {
    let signed = |name: &str| victim(name, START_MS - DAY_MS);
    let born = |name: &str| {
        let birth = pb::BirthDate { year: Some(1980), month: Some(2), day: Some(3), ..Default::default() };
        let identity = pb::Identity { birth_dates: vec![birth], ..signed(name).identity.unwrap() };
        pb::Victim { identity: Some(identity), ..signed(name) }
    };
    let told = |victims| pb::Alert { victims: Some(pb::VictimSection { victims }), ..person(1, "arrest") };
    for [before, corrected] in [[signed("Keptnane"), signed("Keptname")], [born("Misspeltname"), born("Keptname")]] {
        let mut store = Store::new();
        store.run(import(&told(vec![signed("Withdrawnname"), before]))).unwrap();
        store.run(withdraw()).unwrap();
        store.run(update(&told(vec![corrected]))).unwrap();
        assert_eq!(store.families_with("Keptname"), [Family::Alerts.name()]);
        // Whoever stands there alone next time, and is like nobody, may be the one who withdrew.
        store.run(update(&told(vec![signed("Withdrawnname")]))).unwrap();
        assert_eq!(store.families_with("Withdrawnname"), [""; 0]);
    }
}

#[test]
fn an_alert_from_abroad_lives_on_with_each_newer_version_of_its_source() {
    let mut store = Store::new();
    let mut own = person(2, "arrest");
    store.run(import(&foreign(1))).unwrap();
    store.run(Command::Import { id: id(2), alert: own.encode_to_vec(), line_hash: 0 }).unwrap();
    store.now_ms = add_months(START_MS, 60) - DAY_MS;
    store.run(import(&foreign(2))).unwrap();
    own.core.as_mut().unwrap().source.as_mut().unwrap().source_version = 2;
    store.run(import(&own)).unwrap();
    assert_eq!(store.lifecycle(1).expires_at, Some(from_ms(add_months(store.now_ms, 60))));
    assert_eq!(store.lifecycle(2).expires_at, Some(from_ms(add_months(START_MS, 60))), "our own are reviewed here");
}

#[test]
fn an_alert_that_has_ended_here_is_told_to_its_source_and_begins_anew_with_what_was_decided_about_it() {
    let mut store = Store::new();
    let told = |source_version| {
        let mut alert = foreign(source_version);
        alert.victims = Some(pb::VictimSection { victims: vec![victim("Bearersname", START_MS - DAY_MS)] });
        alert
    };
    let mut ending = told(1);
    ending.core.as_mut().unwrap().requested_expiry = Some(from_ms(START_MS + DAY_MS));
    ending.internal = Some(pb::InternalSection { note: "certified".into(), ..Default::default() });
    store.run(import(&ending)).unwrap();
    store.run(withdraw()).unwrap();
    store.run(block()).unwrap();
    store.now_ms += DAY_MS;
    store.due();
    assert_eq!(store.state(1), pb::AlertState::Expired);

    let line =
        |source_version| Command::Import { id: id(2), alert: told(source_version).encode_to_vec(), line_hash: 0 };
    assert!(matches!(store.run(line(1)), Err(Rejection::Invalid { .. })));
    let anew = store.run(line(2)).unwrap();
    assert_eq!((anew.id, anew.outcome, store.state(2)), (id(2), Outcome::Created, pb::AlertState::Active));
    let alert = store.stored(2).unwrap().to_alert().unwrap();
    assert_eq!(alert.internal, ending.internal);
    let restrictions = alert.lifecycle.unwrap().restrictions;
    assert_eq!(
        restrictions.iter().map(|one| (one.number, one.kind())).collect::<Vec<_>>(),
        [(1, pb::RestrictionKind::Blocked)]
    );
    assert_eq!(store.families_with("Bearersname"), [""; 0]);
}

#[test]
fn who_is_sought_again_after_a_cancellation_is_found_though_the_old_alert_was_blocked() {
    let mut store = Store::new();
    store.run(import(&foreign(1))).unwrap();
    store.run(block()).unwrap();
    store.run(cancel(1)).unwrap();
    store.run(Command::Import { id: id(2), alert: foreign(2).encode_to_vec(), line_hash: 0 }).unwrap();
    assert_eq!(store.state(2), pb::AlertState::Active);
    assert!(store.lifecycle(2).restrictions.is_empty());
}

#[test]
fn a_line_about_a_draft_is_refused_and_the_draft_stays_as_it_is() {
    let mut store = Store::new();
    store.run(create_draft(1, &person(1, "arrest"))).unwrap();
    for source_version in [1, 2] {
        let mut alert = person(1, "missing");
        alert.core.as_mut().unwrap().source.as_mut().unwrap().source_version = source_version;
        assert_eq!(store.run(import(&alert)), Err(Rejection::WrongState { state: pb::AlertState::Draft as i32 }));
    }
    assert_eq!(store.stored(1).unwrap().header.version, 1);
}
