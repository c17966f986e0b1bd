//! The reach of a restriction, and its end.

use super::*;

#[test]
fn a_restriction_reaches_its_category_in_any_source_and_in_either_order() {
    let others = [
        (2, under_warrant(entry(2, 1), "W-3")),
        (3, in_source(entry(1, 1), "UK-NEW")),
        (4, in_category(entry(4, 1), "missing")),
        (5, in_source(entry(1, 2), "UK-OTHER")),
    ];
    for (is_first, whole_person) in [(true, false), (false, false), (true, true), (false, true)] {
        let mut store = Store::current();
        store.load(&[(1, entry(1, 1))]);
        store.load(if is_first { &[] } else { &others });
        store.order(1, pb::Restriction { whole_person: whole_person.then_some(true), ..block() });
        store.load(if is_first { &others } else { &[] });
        assert_eq!(store.blocked([1, 2, 3, 4, 5]), [true, true, true, whole_person, false]);
        assert_eq!(effects(&store.view, id(2), 1).unwrap().is_held_back, is_first);
        assert_ne!(store.lifecycle(2).restrictions[0].decision, "Order 17");

        store.lift(2).unwrap();
        store.load(&[(9, under_warrant(entry(2, 1), "W-4"))]);
        assert_eq!(store.blocked([1, 2, 3]), [true, false, true], "a lifted copy frees that alert alone");
        store.lift(1).unwrap();
        assert_eq!(store.blocked([1, 2, 3, 4]), [false; 4]);
        assert_eq!([1, 2, 3, 4].map(|it| store.review_of(it)), [None; 4]);
        assert!(store.families_with("decision index").is_empty());
    }
}

#[test]
fn a_restriction_reaches_an_alert_that_was_written_after_the_leader_looked() {
    let mut store = Store::current();
    store.load(&[(1, entry(1, 1))]);
    let (restriction, as_of) = (block().encode_to_vec(), store.meta().revision);
    store.load(&[(2, entry(2, 1)), (3, entry(3, 2))]);
    store
        .run(Command::RestrictAll { id: id(1), expected_version: 0, restriction, others: vec![id(3)], as_of })
        .unwrap();
    assert_eq!(store.blocked([1, 2, 3]), [true, true, false]);
}

#[test]
fn freeing_the_wrong_person_keeps_the_order_about_the_right_one() {
    let mut store = Store::current();
    store.load(&[(1, entry(1, 1))]);
    store.order(1, block());
    store.load(&[(9, entry(1, 2))]);
    assert!(store.label(1).blocked && effects(&store.view, id(1), 3).unwrap().is_held_back);
    let done = store.lift(1).unwrap();
    assert!(!store.label(1).blocked && effects(&store.view, id(1), done.version).unwrap().has_detached_restriction);
    store.load(&[(2, entry(2, 1)), (3, entry(3, 2))]);
    assert_eq!(store.blocked([1, 2, 3]), [false, true, false]);
    store.load(&[(9, entry(1, 1))]);
    assert_eq!((store.label(1).blocked, store.review_of(1)), (true, None));

    store.load(&[(9, entry(1, 2))]);
    (0..2).for_each(|_| assert_eq!(store.lift(1).unwrap().outcome, Outcome::Changed));
    store.load(&[(9, entry(1, 1))]);
    assert_eq!(store.blocked([1, 2]), [false; 2]);
    assert_eq!(store.lift(1).unwrap().outcome, Outcome::Unchanged);
}

#[test]
fn swapped_rows_leave_no_copy_once_they_are_corrected_or_undone() {
    let entry = |reference, subject| synced(entry(reference, subject));
    for is_undone in [true, false] {
        let mut store = Store::current();
        store.load(&[(1, entry(1, 1)), (2, entry(2, 2))]);
        store.order(1, block());
        [1, 2].into_iter().for_each(|it| _ = store.in_run(200, line(9, &entry(it, 3 - it))).unwrap());
        assert_eq!(store.blocked([1, 2]), [true; 2]);
        for it in [2, 1] {
            store.run(if is_undone { undo(200, it) } else { line(9, &entry(it, it)) }).unwrap();
        }
        assert_eq!([1, 2].map(|it| (store.label(it).blocked, store.review_of(it))), [(true, None), (false, None)]);
    }
}

#[test]
fn an_entry_that_returns_takes_its_restriction_over() {
    for is_restricted_first in [true, false] {
        let mut store = Store::current();
        store.load(&[(1, synced(entry(1, 1)))]);
        store.order(1, pb::Restriction { until: (!is_restricted_first).then(|| from_ms(START_MS + 1)), ..block() });
        store.unlist(1).unwrap();
        store.pass_days(1);
        if !is_restricted_first {
            store.order(1, block());
        }
        store.run(create_alert(2, &synced(entry(1, 1)))).unwrap();
        assert_eq!((store.label(2).blocked, store.review_of(2)), (true, None));
        assert_eq!(store.lifecycle(2).restrictions[0].decision, "Order 17");
        store.lift(2).unwrap();
        store.load(&[(3, entry(3, 1))]);
        assert_eq!(store.blocked([2, 3]), [false; 2]);
    }
}

#[test]
fn only_hashes_outlast_an_erasure_and_only_those_of_references_outlast_the_history_period() {
    let mut store = Store::current();
    store.load(&[(1, entry(1, 1))]);
    store.order(1, block());
    store.run(erase(1)).unwrap();
    assert!(store.families_with("Order 17").is_empty() && store.families_with("Sampleton").is_empty());
    store.load(&[(2, under_warrant(entry(2, 1), "W-2"))]);
    store.pass_days(1200);
    store.load(&[(3, under_warrant(entry(3, 1), "W-3")), (4, under_warrant(entry(1, 1), "W-4"))]);
    assert_eq!(store.blocked([2, 3, 4]), [true, false, true]);
    let lift = Command::LiftRestriction { id: id(1), expected_version: 0, number: 1, by: "desk".into() };
    assert_eq!(store.run_as(bureau("met"), lift), Err(Rejection::NotFound));
    store.lift(1).unwrap();
    assert_eq!(store.blocked([2, 4]), [false; 2]);
}

#[test]
fn a_lift_that_meets_the_expiry_follows_it() {
    let mut store = Store::current();
    store.load(&[(1, with(entry(1, 1), |it| it.requested_expiry = Some(from_ms(START_MS + DAY_MS))))]);
    store.order(1, block());
    store.now_ms += DAY_MS;
    let lift = Command::LiftRestriction { id: id(1), expected_version: 2, number: 1, by: "desk".into() };
    assert_eq!(store.run(lift), Err(Rejection::VersionConflict { current: 3 }));
    assert_eq!(store.lift(1).unwrap().state, pb::AlertState::Expired as i32);
    store.load(&[(2, entry(2, 1))]);
    assert!(!store.label(2).blocked);
}
