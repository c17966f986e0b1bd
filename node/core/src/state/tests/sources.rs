//! Source records.

use super::*;
use crate::{
    alert::{MissingEntry, RuleSet, SourceSync},
    state::commands::sources::read_source_records,
};

pub(super) fn missing(category: &str) -> MissingEntry {
    let core = pb::Core { category: Some(pb::Code::new("category", category)), ..Default::default() };
    MissingEntry::of(pb::Alert { core: Some(core), ..Default::default() }, &RuleSet::defaults())
}

#[test]
fn only_a_whole_list_ends_the_report_of_a_missing_entry() {
    let sync = |rejected| Some(SourceSync { list_date_ms: None, entries: 9, rejected });
    let plain = |sync| Command::PutSource { system: "LIST".into(), sync, max_age_ms: Some(DAY_MS) };
    let gap = |category: Option<&str>, replaces, sync| Command::PutSourceGap {
        system: "LIST".into(),
        missing: category.is_some().into(),
        entries: category.iter().map(|it| Some(missing(it))).collect(),
        replaces,
        sync,
    };
    let (covert, mut store) = (Some("discreet-check"), Store::new());
    store.run(Command::Enable { level: 4 }).unwrap();
    let (start, latest) = (store.meta().revision, Some(u64::MAX));
    for (command, rejected, categories, is_synced) in [
        (gap(covert, Some(start), sync(0)), 1, &[covert][..], true),
        (plain(None), 1, &[covert], false),
        (gap(None, None, sync(0)), 1, &[covert], true),
        (gap(None, Some(start), sync(0)), 1, &[covert], true),
        (plain(sync(0)), 1, &[covert], true),
        (plain(sync(1)), 1, &[None, covert], true),
        (gap(None, Some(start + 1), sync(0)), 1, &[None, covert], true),
        (gap(None, latest, sync(0)), 0, &[], true),
        (plain(sync(1)), 1, &[], true),
        (plain(sync(0)), 1, &[], true),
        (gap(None, None, sync(0)), 1, &[None], true),
        (gap(None, latest, sync(0)), 0, &[], true),
        (plain(sync(1)), 1, &[], true),
        (gap(covert, None, None), 1, &[None, covert], false),
    ] {
        store.now_ms += 1;
        store.run(command.clone()).unwrap();
        let record = read_source_records(&store.view).unwrap().remove(0);
        assert_eq!(record.missing, categories.iter().map(|it| it.map(missing)).collect(), "{command:?}");
        assert_eq!(
            (Some(record.sync), record.synced_at_ms == store.now_ms),
            (sync(rejected), is_synced),
            "{command:?}"
        );
    }
}

#[test]
fn a_first_sync_closes_its_own_gap_but_not_that_of_an_overlapping_sync() {
    let gap = |missing, replaces, sync| Command::PutSourceGap {
        system: "LIST".into(),
        missing,
        entries: Default::default(),
        replaces,
        sync,
    };
    for other_at in [None, Some(0), Some(1)] {
        let mut store = Store::new();
        store.run(Command::Enable { level: 4 }).unwrap();
        let (read_at, done) = (Some(store.meta().revision), SourceSync { list_date_ms: None, entries: 9, rejected: 0 });
        let mut commands = vec![gap(9, read_at, None), gap(0, read_at, Some(done))];
        if let Some(position) = other_at {
            commands.insert(position, gap(1, None, None));
        }
        for command in commands {
            store.run(command).unwrap();
        }
        let has_gap = read_source_records(&store.view).unwrap()[0].sync.rejected > 0;
        assert_eq!(has_gap, other_at.is_some(), "{other_at:?}");
    }
}
