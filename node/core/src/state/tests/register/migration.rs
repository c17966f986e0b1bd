//! The decisions from before feature version 6.

use super::*;
use crate::state::full_hash;

#[test]
fn earlier_decisions_hold_from_the_first_moment_and_restrictions_keep_their_reach() {
    for (level, is_swept) in [(4, true), (5, true), (5, false)] {
        let mut store = Store::following(level);
        store.load(&[(1, entry(1, 0)), (2, synced(entry(2, 1))), (3, entry(3, 2)), (4, entry(4, 3))]);
        store.run(runs::block(1)).unwrap();
        store.edit_core(2, |it| it.handling = Vec::from_iter(code("handling", "counter-terrorism")));
        [cancel(3), erase(4), Command::Enable { level: REGISTER_LEVEL }]
            .into_iter()
            .for_each(|it| _ = store.run(it).unwrap());
        if is_swept {
            store.pass_days(0);
        }
        store.load(&[
            (5, in_category(entry(5, 0), "missing")),
            (6, in_source(entry(1, 0), "UK-NEW")),
            (9, entry(2, 1)),
        ]);
        assert_eq!(store.blocked([1, 5, 6]), [true; 3]);
        assert!(store.label(2).handling.contains("counter-terrorism"));
        assert!([synced(entry(3, 2)), synced(entry(4, 3))].iter().all(|it| is_held_back(store.run(line(7, it)))));

        store.lift(1).unwrap();
        store.pass_days(0);
        assert_eq!(store.blocked([1, 5, 6]), [false; 3]);
        for key in ["unregistered", "registered early", "restrictions of alerts", "restriction index"] {
            assert_eq!(store.families_with(key), [""; 0], "{key}");
        }
        assert_eq!(full_hash(&store.view).unwrap(), store.meta().state_hash);
    }
}

#[test]
fn an_alert_that_a_sync_cancelled_earlier_still_returns() {
    let mut store = Store::following(5);
    store.load(&[(1, synced(entry(1, 1)))]);
    store.unlist(1).unwrap();
    store.run(Command::Enable { level: REGISTER_LEVEL }).unwrap();
    store.pass_days(0);
    assert_eq!(store.run(create_alert(2, &synced(entry(1, 1)))).unwrap().outcome, Outcome::Created);
}

#[test]
fn the_limits_of_an_earlier_put_hold_and_those_of_an_earlier_import_are_its_lists() {
    let limited = |it| with(entry(it, it), |it| it.handling = Vec::from_iter(code("handling", "counter-terrorism")));
    let mut store = Store::following(5);
    store.run(create_alert(1, &limited(1))).unwrap();
    store.load(&[(2, limited(2))]);
    store.run(Command::Enable { level: REGISTER_LEVEL }).unwrap();
    store.pass_days(0);
    store.load(&[(9, entry(1, 1)), (9, entry(2, 2))]);
    assert_eq!([1, 2].map(|it| store.label(it).handling.contains("counter-terrorism")), [true, false]);
}
