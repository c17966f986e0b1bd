//! Tests that a restore applies the erasure list of a later state.

use super::{Store, create, id};
use crate::state::{Change, FeedEntries, Meta, command::Command, erase_again, full_hash, read_erasures};

fn erase(number: u8) -> Command {
    Command::Erase { id: id(number), ground: "court order".into(), by: "desk".into() }
}

#[test]
fn what_was_erased_after_a_backup_is_erased_again_and_only_that() {
    let mut store = Store::new();
    for number in 1..=3 {
        store.run(create(number)).unwrap();
    }
    store.run(erase(3)).unwrap();
    let mut restored = Store { view: store.view.clone(), ..Store::unfounded() };

    // One that the backup holds, and one that came and went after it.
    store.now_ms += 1000;
    store.run(erase(1)).unwrap();
    store.now_ms += 1000;
    store.run(create(4)).unwrap();
    store.run(erase(4)).unwrap();
    let list = read_erasures(&store.view).unwrap();
    assert_eq!(list.iter().map(|erasure| erasure.id).collect::<Vec<_>>(), [id(3), id(1), id(4)]);

    let before = restored.meta().revision;
    let writes = erase_again(&restored.view, &mut restored.caches, &list[1..]).unwrap();
    restored.view.write(writes);
    assert!(restored.stored(1).is_none() && restored.stored(2).is_some());
    for text in ["Synthetic1", "REF-1"] {
        assert_eq!(restored.families_with(text), [""; 0], "{text}");
    }
    assert_eq!(
        read_erasures(&restored.view).unwrap().iter().collect::<std::collections::BTreeSet<_>>(),
        list.iter().collect(),
        "with ground, author and time, for the next restore"
    );
    let meta: Meta = restored.meta();
    assert_eq!(meta.state_hash, full_hash(&restored.view).unwrap());
    assert_eq!(meta.revision, before + 1, "one change, which the feed tells");
    let mut changes = FeedEntries::after(&restored.view, before).unwrap();
    let (_, told) = changes.next_entry().unwrap().unwrap();
    assert!(matches!(told.change, Change::Alert { id: gone, .. } if gone == id(1)), "{:?}", told.change);
}
