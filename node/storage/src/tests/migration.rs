//! A later release with another index format opens, installs and restores the data of this one.

use std::sync::atomic::{AtomicUsize, Ordering};

use alert_core::state::{
    MIGRATIONS, Migration, MigrationStep, ViewError, Write,
    family::{Family, LAYOUT_VERSION},
    index_families, read_layout, scan_prefix,
};

use crate::{
    OpenError, Storage, backup,
    backup::RestoreOptions,
    checkpoint::{CheckpointError, Manifest},
    data_directory::DirectoryOptions,
    inspect,
    layout::LayoutError,
    records,
    state::Release,
    testing::{Bench, create, on_every_engine, vote},
    types::Node,
};

/// More than three steps of a rebuild.
const ALERTS: u64 = 110;

fn later(migration: Migration) -> Release {
    Release { migrations: [MIGRATIONS, &[migration]].concat().leak(), ..Release::default() }
}

fn open(bench: &Bench, name: &str, release: Release) -> Result<Storage, OpenError> {
    Storage::open_as(&bench.host, &bench.engines, &bench.options(name), release)
}

fn index(storage: &Storage) -> Vec<Write> {
    let (view, mut entries) = (storage.state.read().unwrap(), Vec::new());
    for family in index_families() {
        let note = |key: &[u8], value: &[u8]| {
            entries.push((family, key.to_vec(), Some(value.to_vec())));
            Ok(true)
        };
        scan_prefix(&view, family, b"", note).unwrap();
    }
    entries
}

/// A node of this release whose index has another format. Returns it with the index that its records give.
async fn old_node(bench: &Bench) -> (Storage, Vec<Write>) {
    let storage = bench.storage("old").unwrap();
    vote(&storage).await;
    storage.state.apply((1..=ALERTS).map(|index| create(1, index)).collect()).await.unwrap();
    let expected = index(&storage);
    assert!(expected.len() > ALERTS as usize);
    let moved = expected.iter().flat_map(|(family, key, value)| {
        // The old node must still be able to parse its name entries.
        let mut old = key.clone();
        old.iter_mut().rev().take(8).for_each(|byte| *byte = !*byte);
        [(*family, key.clone(), None), (*family, old, value.clone())]
    });
    storage.state.apply_batch(moved.collect(), storage.state.raft_meta()).unwrap();
    (storage, expected)
}

fn assert_migrated(storage: &Storage, expected: &[Write]) {
    assert!(index(storage) == expected, "the index is the one that the records give");
    assert_eq!(read_layout(&storage.state.read().unwrap()).unwrap(), LAYOUT_VERSION + 1);
    inspect::verified_fingerprint(&storage.state).unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_start_migrates_resumes_after_a_crash_and_locks_the_older_release_out() {
    static STEPS: AtomicUsize = AtomicUsize::new(0);
    let crashing = Migration {
        name: "fails at every other step",
        step: |view, normalisers, resume| match STEPS.fetch_add(1, Ordering::Relaxed) % 2 {
            0 => (Migration::REBUILD_INDEX.step)(view, normalisers, resume),
            _ => Err(ViewError("crashed".into())),
        },
    };
    on_every_engine(|bench| async move {
        STEPS.store(0, Ordering::Relaxed);
        let (old, expected) = old_node(&bench).await;
        let before = inspect::verified_fingerprint(&old.state).unwrap();
        old.close().await.unwrap();
        drop(old);
        let mut crashes = 0;
        let new = loop {
            match open(&bench, "old", later(crashing)) {
                Ok(storage) => break storage,
                Err(error) if error.to_string().contains("crashed") => crashes += 1,
                // The log of the failed attempt is still closing.
                Err(error) if error.to_string().contains("in use") => tokio::task::yield_now().await,
                Err(error) => panic!("{error}"),
            }
            let refused = bench.storage("old").map(drop).unwrap_err().to_string();
            assert!(refused.contains("a newer release wrote it"), "{refused}");
            assert!(crashes < 10, "each attempt starts from the beginning");
        };
        assert_eq!(crashes, 5);
        assert_migrated(&new, &expected);
        assert_eq!(inspect::verified_fingerprint(&new.state).unwrap(), before);
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_older_snapshot_is_migrated_and_a_newer_one_is_refused() {
    on_every_engine(|bench| async move {
        let (old, expected) = old_node(&bench).await;
        let new = open(&bench, "new", later(Migration::REBUILD_INDEX)).unwrap();
        new.checkpoints.install(old.checkpoints.build().await.unwrap(), &new.log).await.unwrap();
        assert_migrated(&new, &expected);

        let newer = new.checkpoints.build().await.unwrap();
        let refused = old.checkpoints.receive(newer.manifest().clone()).await.map(drop);
        assert!(matches!(refused, Err(CheckpointError::Layout(LayoutError::Newer { .. }))), "{refused:?}");
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_older_backup_is_migrated() {
    on_every_engine(|bench| async move {
        let (old, expected) = old_node(&bench).await;
        old.checkpoints.build().await.unwrap();
        backup::take(&*bench.host.files, &*bench.engines, &bench.options("old"), &bench.path("backup")).unwrap();
        let options = RestoreOptions {
            directories: DirectoryOptions { node_id: 9, ..bench.options("new") },
            audit_directory: bench.path("audit"),
            node: Node::default(),
            from: bench.path("backup"),
            erasures: Vec::new(),
            replay: Default::default(),
            is_drill: false,
        };
        let release = later(Migration::REBUILD_INDEX);
        backup::restore_as(&bench.host, &bench.engines, &options, release, false).await.unwrap();
        assert_migrated(
            &Storage::open_as(&bench.host, &bench.engines, &options.directories, release).unwrap(),
            &expected,
        );
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_migration_cannot_change_replicated_data() {
    let step = |_: &dyn alert_core::state::View, _, _: Option<&[u8]>| {
        Ok(MigrationStep { writes: vec![(Family::Alerts, b"id".to_vec(), None)], ..MigrationStep::default() })
    };
    on_every_engine(|bench| async move {
        let refused = open(&bench, "node", later(Migration { name: "wrong", step })).map(drop).unwrap_err();
        assert!(refused.to_string().contains("would change replicated data"), "{refused}");
    })
    .await;
}

#[test]
fn a_newer_manifest_is_refused_by_its_version_whatever_follows() {
    let refused = Manifest::decode(&records::seal(&(LAYOUT_VERSION + 1, [true; 3]))).unwrap_err();
    assert!(matches!(refused, CheckpointError::Layout(LayoutError::Newer { .. })), "{refused}");
}
