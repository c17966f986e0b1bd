//! The catalogue and the held partition against a plain scan, under random commands.

use std::collections::BTreeMap;

use super::{DAY_MS, START_MS, Store, random::random_batches};
use crate::{
    alert::{AlertId, StoredAlert},
    pb,
    search::Normalisers,
    state::{
        MemoryView, Migration, ViewError,
        alerts::ends_ms,
        catalogue::{self, AlertEvent, Selection},
        family::Family,
    },
};

fn each_state(check: impl Fn(&Store, Vec<(AlertId, StoredAlert)>)) {
    for seed in 1..=8 {
        let mut store = Store::new();
        for batches in random_batches(seed).chunks(8) {
            store.apply(batches);
            let decode = |(key, value)| (AlertId::from_slice(key).unwrap(), StoredAlert::decode(value).unwrap());
            check(&store, store.view.entries(Family::Alerts).map(decode).collect());
        }
    }
}

fn rebuilt(mut view: MemoryView) -> MemoryView {
    let mut resume = None;
    loop {
        let step = (Migration::REBUILD_INDEX.step)(&view, Normalisers::default(), resume.as_deref()).unwrap();
        for family in step.clear {
            view.write(Vec::from_iter(view.entries(family).map(|(key, _)| (family, key.to_vec(), None))));
        }
        view.write(step.writes);
        resume = step.resume;
        if resume.is_none() {
            return view;
        }
    }
}

#[test]
fn a_migration_derives_exactly_what_the_commands_wrote() {
    each_state(|store, _| {
        let rebuilt = rebuilt(store.view.clone());
        for family in Family::ALL {
            assert!(rebuilt.entries(*family).eq(store.view.entries(*family)), "{family:?}");
        }
    });
}

#[test]
fn a_selection_gives_the_alerts_of_a_plain_scan() {
    each_state(|store, all| {
        let soon = Some(store.meta().time_ms + 1500 * DAY_MS);
        for (every, before_ms) in [(1, None), (3, None), (7, None), (2, soon), (7, soon)] {
            let selection =
                Selection::new((0..store.meta().next_label).filter(|it| it % every == 0).collect(), before_ms);
            let expires = |it: &StoredAlert| {
                before_ms.is_none() || ends_ms(&it.to_alert().unwrap()).is_some_and(|at_ms| Some(at_ms) < before_ms)
            };
            let expected =
                Vec::from_iter(all.iter().filter(|(_, it)| it.header.label % every == 0 && expires(it)).cloned());
            for skipped in 0..=expected.len() {
                let mut found = expected[..skipped].to_vec();
                catalogue::scan_alerts(&store.view, &selection, found.last().map(|it| it.0), |id, stored| {
                    found.extend(stored.map(|stored| (id, stored)));
                    Ok::<_, ViewError>(true)
                })
                .unwrap();
                assert_eq!(found, expected);
            }
        }
    });
}

#[test]
fn counts_are_exact_to_the_millisecond() {
    each_state(|store, all| {
        let (mut by_label, mut events) = (BTreeMap::new(), Vec::new());
        for (_, StoredAlert { header, .. }) in all {
            *by_label.entry(header.label).or_default() += 1;
            events.push((AlertEvent::Created, header.label, header.created_at_ms));
            let has_ended = [pb::AlertState::Expired as i32, pb::AlertState::Deleted as i32].contains(&header.state);
            events.extend(has_ended.then_some((AlertEvent::Ended, header.label, header.changed_at_ms)));
        }
        let labels = Vec::from_iter(by_label.keys().copied().skip(1));
        assert_eq!(catalogue::count_alerts(&store.view).unwrap(), Vec::from_iter(by_label));
        events.sort();
        for period in events.iter().flat_map(|&(.., at)| [START_MS..at, at..at + 1, at + 1..u64::MAX]) {
            let (mut found, mut next) = (Vec::new(), Some(Vec::new()));
            while let Some(from) = next {
                next = catalogue::count_events(&store.view, &labels, &period, &from, |event, label, count| {
                    found.extend((0..count).map(|_| (event, label)));
                    Ok::<_, ViewError>(false)
                })
                .unwrap();
            }
            found.sort();
            let expected = events.iter().filter(|(_, label, at)| labels.contains(label) && period.contains(at));
            assert_eq!(found, Vec::from_iter(expected.map(|it| (it.0, it.1))), "{period:?}");
        }
    });
}

#[test]
fn a_purge_of_names_waits_until_the_store_no_longer_holds_them() {
    use crate::{
        search::names::NameIndex,
        state::{apply, command::Command},
    };
    let mut store = Store::new();
    (1..=60).for_each(|number| assert!(store.run(super::create(number)).is_ok()));
    let mut names = std::sync::Arc::new(NameIndex::load(&store.view).unwrap());
    let erase = Command::Erase { id: super::id(1), ground: "order".into(), by: String::new() };
    for (command, merges) in [(super::cancel(1), 0), (erase, 2)] {
        let batch = store.proposal(Some(super::bureau("nca")), None, command);
        let writes = apply(&store.view, &mut store.caches, &[batch]).unwrap().writes;
        names = names.after(&writes).unwrap();
        store.view.write(writes);
        assert_eq!(names.merges(true).len(), merges);
    }
}

#[test]
fn an_item_that_is_due_before_those_already_handled_is_found() {
    let mut store = Store::new();
    for (number, now_ms) in [(2, START_MS + 9 * DAY_MS), (1, START_MS)] {
        store.now_ms = now_ms;
        store.run(crate::state::command::Command::SetTime { to_ms: now_ms }).unwrap();
        store.run(super::create(number)).unwrap();
        store.now_ms = ends_ms(&store.stored(number).unwrap().to_alert().unwrap()).unwrap();
        assert_eq!(crate::state::next_due_ms(&store.view).unwrap(), Some(store.now_ms));
        store.due();
        assert_eq!(store.state(number), pb::AlertState::Expired);
    }
}
