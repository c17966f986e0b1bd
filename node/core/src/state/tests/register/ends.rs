//! No list revives what the bureau has ended, and no end hides a new case.

use super::*;

fn transfer(number: u8) -> Command {
    Command::TransferOwner { id: id(number), expected_version: 0, owner: sample::owner("GB", "met").encode_to_vec() }
}

#[test]
fn an_ended_entry_is_held_back_and_a_new_case_is_not() {
    let first = || under_warrant(entry(1, 1), "W-1");
    for end in [cancel, erase, transfer] {
        let ended = || {
            let mut store = Store::current();
            store.load(&[(1, first())]);
            store.run(end(1)).unwrap();
            store
        };
        for same in [
            with(first(), |it| it.source.as_mut().unwrap().source_version = 2),
            with(first(), |it| it.urgency = code("urgency", "urgent")),
            in_source(first(), "UK-NEW"),
            under_warrant(entry(2, 1), "W-1"),
        ] {
            assert!(is_held_back(ended().run(line(2, &same))), "{:?}", same.core);
        }
        assert!(is_held_back(ended().run(create_alert(2, &synced(first())))));
        for other in
            [under_warrant(entry(1, 1), "W-2"), in_category(first(), "missing"), under_warrant(entry(1, 2), "W-1")]
        {
            assert_eq!(ended().run(line(2, &other)).unwrap().outcome, Outcome::Created, "{:?}", other.core);
        }

        let mut store = ended();
        store.run(create_alert(2, &first())).unwrap();
        store.load(&[(9, synced(first()))]);
        store.unlist(2).unwrap();
        // The bureau has taken it up again, but no list ever brings back what was erased.
        let is_erased = matches!(end(1), Command::Erase { .. });
        assert_eq!(is_held_back(store.run(create_alert(3, &synced(first())))), is_erased);
        assert_eq!(read_source(&store.view, &first()).unwrap(), (!is_erased).then(|| id(3)));
    }
}

#[test]
fn a_corrected_spelling_is_held_back_and_a_twin_is_not() {
    let named = |name: &str| {
        let mut alert = entry(1, 1);
        identity(&mut alert).documents.clear();
        identity(&mut alert).names[0].parts[0].text = name.into();
        alert
    };
    for end in [cancel, erase] {
        let mut store = Store::current();
        store.load(&[(1, named("Philippa"))]);
        store.run(end(1)).unwrap();
        assert!(is_held_back(store.run(line(2, &named("Filipa")))));
        assert_eq!(store.run(line(2, &named("Rosalind"))).unwrap().outcome, Outcome::Created);
    }
}

#[test]
fn without_a_warrant_only_a_number_that_replaces_the_cancelled_one_is_held_back() {
    let sync = |store: &mut Store, references: &[u8]| {
        store.begin_sync();
        // A sync tries a line again that was held back.
        for reference in references.iter().chain(references) {
            _ = store.run(line(10 + reference, &synced(entry(*reference, 1))));
        }
        store.end_sync();
        Vec::from_iter(references.iter().map(|it| read_source(&store.view, &entry(*it, 1)).unwrap().is_some()))
    };
    let cancelled = || {
        let mut store = Store::current();
        sync(&mut store, &[1]);
        store.run(cancel(11)).unwrap();
        store
    };
    let mut store = cancelled();
    assert_eq!([&[1][..], &[2], &[2], &[3], &[1]].map(|it| sync(&mut store, it)), [[false]; 5]);
    assert_eq!(sync(&mut cancelled(), &[2, 1]), [true, false]);
    assert_eq!([&[][..], &[2], &[1, 2]].map(|it| sync(&mut store, it)), [vec![], vec![true], vec![false, true]]);
    assert_eq!(cancelled().run(line(2, &entry(2, 1))).unwrap().outcome, Outcome::Created, "missing a second time");
}

#[test]
fn a_cancelled_duplicate_holds_back_only_its_own_reference() {
    let mut store = Store::current();
    store.load(&[(1, under_warrant(entry(1, 1), "W-1"))]);
    store
        .run(Command::Cancel { id: id(1), expected_version: 0, reason: "duplicate".into(), by: "desk".into() })
        .unwrap();
    store.load(&[(2, under_warrant(entry(2, 1), "W-1"))]);
    assert!(is_held_back(store.run(line(3, &synced(under_warrant(entry(1, 1), "W-1"))))));
}

#[test]
fn a_revert_takes_a_cancellation_back_only_on_request() {
    let mut store = Store::current();
    store.load(&[(1, entry(1, 1)), (2, synced(entry(2, 2)))]);
    store.run(cancel(1)).unwrap();
    store.unlist(2).unwrap();
    let revert = |it| Command::Revert { id: id(it), expected_version: 2, alert: entry(it, it).encode_to_vec() };
    assert!(matches!(store.run(revert(1)), Err(Rejection::Invalid { field_path, .. }) if field_path == "revive"));
    store.run(revert(2)).unwrap();
    store.run(Command::Revive { id: id(1), expected_version: 2, alert: entry(1, 1).encode_to_vec() }).unwrap();
    assert_eq!([1, 2].map(|it| store.state(it)), [pb::AlertState::Active; 2]);
    assert!(store.families_with("decisions about").is_empty());
}

#[test]
fn a_sync_cancels_no_alert_that_it_has_not_written() {
    let mut store = Store::current();
    store.load(&[(1, entry(1, 1)), (2, synced(entry(2, 2)))]);
    store.begin_sync();
    assert_eq!([1, 2].map(|it| store.unlist(it).is_ok()), [false, true]);
}

#[test]
fn a_resent_or_delayed_line_overwrites_no_newer_one() {
    let mut store = Store::current();
    let mut send = |sender, position, subject| {
        let command = line(1, &entry(1, subject)).into();
        store.run(Command::Ordered { position: LinePosition { sender, position }, command }).unwrap().outcome
    };
    assert_eq!([send(7, 1, 1), send(7, 2, 2), send(7, 1, 1)], [Outcome::Created, Outcome::Changed, Outcome::Unchanged]);
    assert_eq!([send(8, 1, 3), send(7, 2, 2), send(7, 3, 1)], [Outcome::Changed, Outcome::Unchanged, Outcome::Changed]);
}

#[test]
fn a_guessed_renumbering_is_reported_until_a_whole_sync_has_ended() {
    for end in [cancel(1), erase(1)] {
        let mut store = Store::current();
        store.load(&[(1, synced(entry(1, 1)))]);
        store.run(end).unwrap();
        for (is_guess, ends) in [(true, false), (true, true), (false, true)] {
            store.begin_sync();
            assert_eq!(store.run(line(2, &synced(entry(2, 1)))), Err(Rejection::HeldBack { is_guess }));
            if ends {
                store.end_sync();
            }
        }
    }
}

#[test]
fn a_transfer_has_no_effect_on_an_alert_that_was_issued_again() {
    let mut store = Store::current();
    store.load(&[(1, entry(1, 1))]);
    store.run(transfer(1)).unwrap();
    store.run(create_alert(2, &entry(1, 1))).unwrap();
    store.unlist(2).unwrap();
    assert_eq!(store.run(line(3, &entry(1, 1))).unwrap().outcome, Outcome::Unchanged, "the line is no other case");
}
