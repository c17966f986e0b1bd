//! No list widens an audience that the bureau has narrowed.

use super::*;

type Edit = fn(&mut pb::Core);

const NARROWING: [Edit; 6] = [
    |it| it.distribution = Some(pb::Distribution { deny: sample::parties(&["FR"]), ..Default::default() }),
    |it| it.distribution = Some(pb::Distribution { allow: sample::parties(&["DE"]), ..Default::default() }),
    |it| it.handling = Vec::from_iter(code("handling", "counter-terrorism")),
    |it| it.purposes = Vec::from_iter(code("purpose", "border-control")),
    |it| it.jurisdictions = Vec::from_iter(code("jurisdiction", "scotland")),
    |it| it.category = code("category", "discreet-check"),
];

fn open(reference: u8) -> pb::Alert {
    with(entry(reference, 1), |it| (it.distribution, it.handling, it.jurisdictions, it.purposes) = Default::default())
}

fn changed(alert: pb::Alert) -> pb::Alert {
    with(alert, |it| it.urgency = code("urgency", "urgent"))
}

#[test]
fn a_limit_outlasts_every_write_of_a_list_until_the_bureau_removes_it() {
    for narrow in NARROWING {
        let mut store = Store::current();
        store.load(&[(1, synced(open(1)))]);
        let wide = store.label(1);
        store.edit_core(1, narrow);
        let narrowed = store.label(1);
        assert_ne!(wide, narrowed);

        let done = store.in_run(200, line(9, &synced(changed(open(1))))).unwrap();
        assert!(store.label(1) == narrowed && effects(&store.view, id(1), done.version).unwrap().has_kept_limits);
        store.run(undo(200, 1)).unwrap();
        store.run(Command::Revert { id: id(1), expected_version: 4, alert: open(1).encode_to_vec() }).unwrap();
        store.run(Command::Update { id: id(1), expected_version: 0, alert: synced(open(1)).encode_to_vec() }).unwrap();
        assert_eq!(store.label(1), narrowed);

        // Renumbered, a new case, and listed again.
        store.load(&[(2, synced(open(2))), (3, synced(under_warrant(open(3), "W-2")))]);
        [1, 2].into_iter().for_each(|it| _ = store.unlist(it).unwrap());
        assert_eq!(store.label(3), wide);
        store.run(create_alert(4, &synced(open(2)))).unwrap();
        assert_eq!(store.label(4), narrowed);

        store.edit_core(4, |it| *it = open(2).core.unwrap());
        store.load(&[(9, synced(changed(open(2))))]);
        assert_eq!(store.label(4), wide);
    }
}

#[test]
fn a_list_widens_only_what_it_has_narrowed_itself() {
    for narrow in NARROWING {
        let mut store = Store::current();
        store.load(&[(1, with(open(1), narrow)), (2, open(2))]);
        store.run(create_alert(3, &with(open(3), narrow))).unwrap();
        let narrowed = store.label(3);
        store.edit_core(1, |it| it.urgency = code("urgency", "urgent"));
        store.load(&[(9, open(1)), (9, open(3))]);
        assert_eq!([store.label(1), store.label(3)], [store.label(2), narrowed]);
    }
}

#[test]
fn a_limit_follows_its_subject_when_the_list_shifts_its_numbers() {
    let mut store = Store::current();
    let other = |reference| {
        let mut alert = with(entry(reference, 2), |it| *it = open(reference).core.unwrap());
        identity(&mut alert).birth_dates[0].year = Some(1951);
        synced(alert)
    };
    store.load(&[(1, synced(open(1))), (2, other(2))]);
    store.edit_core(1, NARROWING[0]);
    store.load(&[(9, other(1)), (9, synced(open(2)))]);
    assert_eq!([1, 2].map(|it| store.label(it).deny.contains("FR")), [false, true]);
    store.load(&[(9, other(2)), (9, synced(open(1)))]);
    assert_eq!([1, 2].map(|it| store.label(it).deny.contains("FR")), [true, false]);
}

#[test]
fn a_limit_stays_through_a_new_name_and_number() {
    let mut store = Store::current();
    store.load(&[(1, open(1))]);
    store.edit_core(1, NARROWING[0]);
    store.load(&[(9, with(entry(1, 2), |it| *it = open(1).core.unwrap()))]);
    assert!(store.label(1).deny.contains("FR"));
}

#[test]
fn a_list_that_shares_no_purpose_with_the_bureau_is_rejected() {
    let mut store = Store::current();
    store.load(&[(1, open(1))]);
    store.edit_core(1, NARROWING[3]);
    let other = with(open(1), |it| it.purposes = Vec::from_iter(code("purpose", "immigration")));
    assert!(
        matches!(store.run(line(9, &other)), Err(Rejection::Invalid { field_path, .. }) if field_path == "core.purposes")
    );
}

#[test]
fn a_kept_deny_leaves_the_lists_allow_list() {
    let allow = |all: &[&str]| {
        with(open(1), |it| {
            it.distribution = Some(pb::Distribution { allow: sample::parties(all), ..Default::default() })
        })
    };
    for (listed, stored) in [(&["DE", "FR"][..], "DE"), (&["FR"], "GB")] {
        let mut store = Store::current();
        store.load(&[(1, open(1))]);
        store.edit_core(1, NARROWING[0]);
        store.load(&[(9, allow(listed))]);
        assert_eq!(store.content(1).core.unwrap().distribution.unwrap().allow, sample::parties(&[stored]));
    }
}

#[test]
fn a_lists_new_category_under_a_covert_limit_or_a_block_awaits_a_review() {
    for is_covert in [true, false] {
        let mut store = Store::current();
        store.load(&[(1, open(1))]);
        if is_covert {
            store.edit_core(1, NARROWING[5])
        } else {
            store.order(1, block())
        }
        let is_held_back = [changed(open(1)), in_category(open(1), "missing")].map(|alert| {
            let done = store.run(line(9, &alert)).unwrap();
            effects(&store.view, id(1), done.version).unwrap().is_held_back
        });
        assert_eq!(is_held_back, [false, true]);
        assert!(store.review_of(1).is_some_and(|it| it.has_changed_subject));
    }
}
