//! Quotas for the whole cluster.

use super::*;
use crate::state::{command::Rejection, family};

fn put(store: &mut Store, per_day: u64) -> Answer {
    store.run(Command::PutClusterQuota { agreement: "a".into(), per_day })
}

fn reserve(store: &mut Store, calls: u64) -> u64 {
    store.run(Command::ReserveQuota { agreement: "a".into(), calls }).unwrap().version
}

fn with_quota(per_day: u64) -> Store {
    let mut store = Store::new();
    assert_eq!(put(&mut store, per_day), Err(Rejection::NotFound));
    let agreement = pb::Agreement { id: "a".into(), ..Default::default() }.encode_to_vec();
    store.run(Command::PutAgreement { agreement, expected_version: 0 }).unwrap();
    put(&mut store, per_day).unwrap();
    store
}

#[test]
fn few_small_blocks_add_up_to_exactly_the_quota() {
    for (per_day, blocks_max) in [(1, 1), (20, 5), (1_000_000, 620)] {
        let mut store = with_quota(per_day);
        let blocks = Vec::from_iter(std::iter::repeat_with(|| reserve(&mut store, 1)).take_while(|it| *it > 0));
        assert_eq!(blocks.iter().sum::<u64>(), per_day);
        assert!(blocks.len() <= blocks_max && blocks.iter().all(|it| *it <= (per_day / 64).max(4)), "{blocks:?}");
    }
}

#[test]
fn only_a_new_day_resets_the_count() {
    let mut store = with_quota(20);
    assert_eq!(reserve(&mut store, 15), 15);
    for (per_day, granted) in [(10, 0), (0, 100), (30, 15)] {
        put(&mut store, per_day).unwrap();
        assert_eq!(reserve(&mut store, 100), granted);
    }
    store.now_ms = 30_000 * 86_400_000;
    assert_eq!(reserve(&mut store, 29), 29);
    let stored = store.view.get(Family::Rules, &family::cluster_quota("a")).unwrap();
    assert_eq!(stored.unwrap(), [1, 30, 29, 0xfb, 0x30, 0x75], "the stored format");
}
