//! Source records.

use super::*;
use crate::{alert::SourceSync, state::commands::sources::read_source_records};

#[test]
fn the_categories_of_a_gap_cover_every_missing_entry() {
    let sync = |rejected| Some(SourceSync { list_date_ms: None, entries: 9, rejected });
    let plain = |sync| Command::PutSource { system: "LIST".into(), sync, max_age_ms: Some(DAY_MS) };
    let gap = |category: Option<&str>, replace, sync| Command::PutSourceGap {
        system: "LIST".into(),
        missing: category.is_some().into(),
        categories: category.iter().map(|it| Some(it.to_string())).collect(),
        replace,
        sync,
    };
    let (covert, mut store) = (Some("discreet-check"), Store::new());
    for (command, rejected, categories, is_synced) in [
        (gap(covert, true, sync(0)), 1, &[covert][..], true),
        (plain(None), 1, &[covert], false),
        (gap(None, false, sync(0)), 1, &[covert], true),
        (plain(sync(0)), 1, &[covert], true),
        (plain(sync(1)), 1, &[None, covert], true),
        (gap(None, true, sync(0)), 0, &[], true),
        (plain(sync(1)), 1, &[], true),
        (plain(sync(0)), 0, &[], true),
        (plain(sync(1)), 1, &[], true),
        (gap(covert, false, None), 1, &[None, covert], false),
    ] {
        store.now_ms += 1;
        store.run(command.clone()).unwrap();
        let record = read_source_records(&store.view).unwrap().remove(0);
        assert_eq!(Vec::from_iter(record.missing.iter().map(Option::as_deref)), categories, "{command:?}");
        assert_eq!(
            (Some(record.sync), record.synced_at_ms == store.now_ms),
            (sync(rejected), is_synced),
            "{command:?}"
        );
    }
}
