//! Posting lists are not looked up more often than necessary.

use super::{counted::Counted, store::*};
use crate::{
    alert::AlertId,
    search::{
        Normaliser,
        normalise::name::{Class, effective},
        session::{ListKind, Session},
    },
    state::family::Family,
};

#[test]
fn years_that_follow_each_other_in_a_list_are_not_sought_anew() {
    let mut store = Store::new();
    for (number, year) in [(1, None), (2, Some(1950)), (3, Some(1979)), (4, Some(1980)), (5, Some(1990))] {
        store.add(number, person("Maria Silva", year.map(|year| date(year, 3, 4))));
    }
    let class = |name: &str| -> Class { effective(&Normaliser::default().tokens(&[name])).next().unwrap().class() };
    let (view, viewer) = (Counted::new(&store.view), officer());
    let profile = store.rules.search_profile();
    let mut session = Session::new(&view, Normaliser::default(), &viewer, &store, profile).unwrap();
    let head = session.heads().next().unwrap();
    for (name, years, found, seeks) in [
        ("Silva", 0..=0, vec![1], 1),
        ("Silva", 1979..=1981, vec![3, 4], 2),
        ("Silva", 1990..=1990, vec![5], 2),
        ("Silva", 1991..=2000, vec![], 2),
        ("Silva", 0..=0, vec![1], 3),
        ("Silva", 1960..=1970, vec![], 4),
        ("Silva", 1971..=1978, vec![], 4),
        ("Silva", 1979..=1979, vec![3], 4),
        ("Maria", 1980..=1980, vec![4], 5),
        ("Silva", 1980..=1980, vec![4], 6),
    ] {
        let mut ids: Vec<AlertId> = Vec::new();
        let prefix = head.name_one(class(name));
        let visit = &mut |tail: crate::search::index::key::Tail, _: &[u8]| {
            ids.push(tail.id);
            std::ops::ControlFlow::Continue(())
        };
        session.scan(Family::NameOne, &prefix, Some(years.clone()), ListKind::Planned, visit).unwrap();
        let found: Vec<AlertId> = found.into_iter().map(id).collect();
        assert_eq!((ids, view.seeks.get()), (found, seeks), "{name} {years:?}");
    }
}
