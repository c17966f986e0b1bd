//! A restore to an earlier time, as the storage does it: the whole log applies, and then the content goes back.

use std::{
    collections::BTreeSet,
    sync::{Arc, atomic::Ordering},
};

use alert_core::{
    alert::AlertId,
    state::{
        MemoryView,
        command::Command,
        rewind::{Rewind, Rewound},
    },
};

use super::store::{MemoryStore, State};

/// Returns the store of the next epoch, and the alerts that the restore has changed.
pub fn restore(store: &MemoryStore, earlier: &MemoryView) -> (MemoryStore, Vec<AlertId>) {
    store.run(None, Command::Tick);
    let State { view, caches, .. } = &mut *store.state.lock();
    let mut rewind = Rewind::new(&**view, earlier, &BTreeSet::new()).unwrap();
    while let Some(writes) = rewind.next_writes(&**view, caches).unwrap() {
        Arc::make_mut(view).write(writes);
    }
    let changed = rewind.outcomes.into_iter().filter(|it| it.1 != Rewound::Kept).map(|it| it.0).collect();
    (MemoryStore::new(view.clone(), store.clock.0.load(Ordering::Relaxed), store.epoch + 1), changed)
}
