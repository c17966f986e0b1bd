//! Tests of the backup guarantees, on every engine.

use std::{
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use alert_core::{
    search::{NORMALISER_VERSION, Normaliser, Normalisers, NumberRules, index::key},
    state::{View, family::Family, read_erasures, read_rules, scan_prefix},
};
use alert_runtime::seam::{Clock, FileSystem, Host, RealFiles, SystemClock};

use super::{
    BackupError, LogSegment, RestoreOptions, renew::change_normaliser, restore, take, take::with_newest, take_erasures,
};
use crate::{
    Storage,
    checkpoint::{Manifest, copy_checked},
    data_directory::DirectoryOptions,
    inspect,
    node_ids::read_used_node_ids,
    records::tests::membership,
    state::Release,
    testing::{Bench, alert_id, create, erase, kinds, on_every_engine},
    types::{EncodedBatch, Entry, Node, Payload, log_id},
};

/// The new node: nodes 1 to 3 are those of the backup.
const NEW_NODE: u64 = 4;

/// A node with ten alerts and a checkpoint of them.
async fn node(bench: &Bench) -> Storage {
    let storage = bench.storage("node").unwrap();
    fill(&storage).await;
    storage
}

async fn fill(storage: &Storage) {
    let member = Entry { log_id: log_id(1, 0), payload: Payload::Membership(membership()) };
    storage.state.apply(vec![member]).await.unwrap();
    storage.state.apply((1..=10).map(|index| create(1, index)).collect()).await.unwrap();
    storage.checkpoints.build().await.unwrap();
}

fn take_from(bench: &Bench, to: &Path) -> Result<super::Taken, BackupError> {
    take(&RealFiles, &*bench.engines, &bench.options("node"), to)
}

fn new_node(bench: &Bench) -> DirectoryOptions {
    DirectoryOptions { node_id: NEW_NODE, ..bench.options("new") }
}

fn options(bench: &Bench, from: &Path, erasures: &[PathBuf]) -> RestoreOptions {
    RestoreOptions {
        directories: new_node(bench),
        audit_directory: bench.path("new/audit"),
        node: Node { name: "new".into(), ..Node::default() },
        from: from.to_path_buf(),
        erasures: erasures.to_vec(),
        replay: Default::default(),
        is_drill: false,
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_becomes_a_cluster_of_its_own_without_what_was_erased_since() {
    on_every_engine(|bench| async move {
        let old = node(&bench).await;
        let (backup, list) = (bench.path("backups/monday"), bench.path("erasures"));
        let taken = take_from(&bench, &backup).unwrap();
        assert_eq!((taken.alerts, taken.log_index, taken.erasures), (10, 10, 0));
        old.state.apply(vec![erase(1, 11, 3), create(1, 12)]).await.unwrap();
        old.checkpoints.build().await.unwrap();
        let taken = take_erasures(&RealFiles, &*bench.engines, &bench.options("node"), &list).unwrap();
        assert_eq!(taken.erasures, 1);

        let restored = restore(&bench.host, &bench.engines, &options(&bench, &backup, &[list])).await.unwrap();
        assert_eq!((restored.alerts, restored.erased_again), (9, 1));
        let new = Storage::open(&bench.host, &bench.engines, &new_node(&bench)).unwrap();
        let wanted = inspect::verified_fingerprint(&new.state).unwrap();
        let view = new.state.read().unwrap();
        assert!(view.get(Family::Alerts, alert_id(3).as_bytes()).unwrap().is_none());
        assert_eq!(read_erasures(&view).unwrap(), read_erasures(&old.state.read().unwrap()).unwrap());

        // It is alone, in an epoch of its own, and knows whom it must not meet.
        let raft = new.state.raft_meta();
        let (id, member) = raft.membership.nodes().next().unwrap();
        assert_eq!((raft.membership.nodes().count(), *id), (1, NEW_NODE));
        assert_eq!(member.incarnation, new.directory.identity().incarnation);
        assert_eq!((old.state.epoch(), new.state.epoch()), (1, restored.epoch));
        assert!(restored.epoch > 1);
        assert!(read_used_node_ids(&view).unwrap().into_keys().eq(1..=NEW_NODE));

        // Log, state and checkpoint end at one entry, which no node of old has.
        assert_eq!(raft.last_applied, Some(log_id(2, 11)));
        assert_eq!(new.log.last_index(), 11);
        let checkpoint = new.checkpoints.newest().unwrap();
        assert_eq!(checkpoint.last_log_id(), raft.last_applied);
        assert_eq!(checkpoint.manifest().state_hash, wanted.state_hash);
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_log_after_a_hole_is_repeated_and_only_a_chosen_time_takes_content_back() {
    // Entry 12 is missing, and entry N has the time START_MS + N.
    const START_MS: u64 = 1_790_000_000_000;
    for (until_ms, cancelled) in [(None, &[][..]), (Some(START_MS + 13), &[14]), (Some(START_MS + 10), &[11, 13, 14])] {
        on_every_engine(|bench| async move {
            let (_old, backup) = (node(&bench).await, bench.path("backup"));
            take_from(&bench, &backup).unwrap();
            let mut options = options(&bench, &backup, &[]);
            options.replay.until_ms = until_ms;
            let unknown = Entry { log_id: log_id(1, 15), payload: Payload::Normal(EncodedBatch(vec![0xff].into())) };
            for entries in [vec![create(1, 11)], vec![create(1, 13), create(1, 14), unknown, erase(1, 16, 3)]] {
                let path = bench.path(&entries[0].log_id.index.to_string());
                std::fs::write(&path, LogSegment::of(&entries, Vec::new()).encode()).unwrap();
                options.replay.segments.push(path);
            }
            let (_, report) =
                super::restore_as(&bench.host, &bench.engines, &options, Release::default(), false).await.unwrap();
            assert!(report.contains("CAUTION") && report.contains("entry 15: it cannot be decoded"), "{report}");
            let new = Storage::open(&bench.host, &bench.engines, &new_node(&bench)).unwrap();
            inspect::verified_fingerprint(&new.state).unwrap();
            let view = new.state.read().unwrap();
            let version = |number| {
                let bytes = view.get(Family::Alerts, alert_id(number).as_bytes()).unwrap()?;
                Some(alert_core::alert::StoredAlert::decode_header(&bytes).unwrap().version)
            };
            assert_eq!([3, 12].map(version), [None; 2]);
            for number in [10, 11, 13, 14] {
                assert_eq!(version(number), Some(1 + u64::from(cancelled.contains(&number))));
                assert_eq!(report.contains(&alert_id(number).to_string()), cancelled.contains(&number));
            }
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_temporary_backup_shares_its_files_with_the_restored_node() {
    use std::os::unix::fs::MetadataExt;
    for is_temporary in [false, true] {
        on_every_engine(|bench| async move {
            let (_old, backup) = (node(&bench).await, bench.path("backup"));
            take_from(&bench, &backup).unwrap();
            let options = options(&bench, &backup, &[]);
            super::restore_as(&bench.host, &bench.engines, &options, Release::default(), is_temporary).await.unwrap();
            let mut files = std::fs::read_dir(backup.join("state")).unwrap().map(|it| it.unwrap().metadata().unwrap());
            assert_eq!(files.any(|file| file.nlink() > 1), is_temporary);
            std::fs::remove_dir_all(backup).unwrap();
            let new = Storage::open(&bench.host, &bench.engines, &new_node(&bench)).unwrap();
            assert_eq!(new.state.read().unwrap().meta().alerts(), 10);
        })
        .await;
    }
}

/// What a release had that this one no longer has, beside what both have.
const GONE: u32 = NORMALISER_VERSION + 1;
const OLDER_RELEASE: Release = Release::with(Normalisers::new(&[SHIPPED, DROPPED]));
const SHIPPED: Normaliser =
    Normaliser::new(NORMALISER_VERSION, |parts| Normaliser::default().tokens(parts), NumberRules::NEWEST);
const DROPPED: Normaliser = Normaliser::new(GONE, |parts| Normaliser::default().tokens(parts), NumberRules::NEWEST);

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_of_another_release_is_restored_with_an_index_that_this_one_can_keep_up() {
    on_every_engine(|bench| async move {
        let old = Storage::open_as(&bench.host, &bench.engines, &bench.options("node"), OLDER_RELEASE).unwrap();
        fill(&old).await;
        change_normaliser(&old.state, GONE).unwrap();
        old.checkpoints.build().await.unwrap();
        let backup = bench.path("backup");
        take_from(&bench, &backup).unwrap();

        let restored = restore(&bench.host, &bench.engines, &options(&bench, &backup, &[])).await.unwrap();
        assert_eq!((restored.alerts, restored.erased_again), (10, 0));
        let new = Storage::open(&bench.host, &bench.engines, &new_node(&bench)).unwrap();
        inspect::verified_fingerprint(&new.state).unwrap();
        let view = new.state.read().unwrap();
        assert_eq!(read_rules(&view).unwrap().unwrap().search_profile().normaliser_version, NORMALISER_VERSION);
        let keys_of = |storage: &Storage| {
            let mut keys = Vec::new();
            let add = |key: &[u8], _: &[u8]| {
                keys.push((key::version_of(key).unwrap(), key[2..].to_vec()));
                Ok(true)
            };
            scan_prefix(&storage.state.read().unwrap(), Family::Number, b"", add).unwrap();
            keys
        };
        let (before, after) = (keys_of(&old), keys_of(&new));
        assert!(!before.is_empty() && before.iter().all(|(version, _)| *version == GONE));
        let renewed: Vec<_> = before.into_iter().map(|(_, rest)| (NORMALISER_VERSION, rest)).collect();
        assert_eq!(after, renewed);
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_may_be_named_with_a_slash_at_its_end() {
    on_every_engine(|bench| async move {
        drop(node(&bench).await);
        let (backup, list) = (bench.path("monday/"), bench.path("erasures/"));
        take_from(&bench, &backup).unwrap();
        take_erasures(&RealFiles, &*bench.engines, &bench.options("node"), &list).unwrap();
        assert!(bench.path("monday/manifest").is_file() && bench.path("erasures").is_file());
    })
    .await;
}

/// A wall clock that stands at so many seconds.
struct StandingClock(u64);

impl Clock for StandingClock {
    fn wall_ms(&self) -> u64 {
        self.0 * 1000
    }

    fn boot(&self) -> Duration {
        SystemClock.boot()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn two_restores_of_one_backup_share_no_epoch() {
    let mut bench = Bench::new(kinds()[0].1);
    drop(node(&bench).await);
    let backup = bench.path("backup");
    take_from(&bench, &backup).unwrap();
    // A clock that was never set: the epoch grows all the same.
    for (now_s, epoch) in [(0, 2), (1_800_000_000, 1_800_000_000), (1_800_000_001, 1_800_000_001)] {
        bench.host = Host { clock: Arc::new(StandingClock(now_s)), ..bench.host.clone() };
        let restored = restore(&bench.host, &bench.engines, &options(&bench, &backup, &[])).await.unwrap();
        assert_eq!(restored.epoch, epoch);
        RealFiles.remove_directory(&bench.path("new")).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_goes_on_with_the_next_snapshot_when_the_node_removes_the_one_it_copies() {
    on_every_engine(|bench| async move {
        let node = node(&bench).await;
        node.state.apply(vec![create(1, 11)]).await.unwrap();
        let target = bench.path("copy");
        RealFiles.create_directories(&target).unwrap();
        let mut tried = Vec::new();
        let copied = with_newest(&RealFiles, &*bench.engines, &bench.options("node").state, |path, manifest| {
            if tried.is_empty() {
                let next = node.checkpoints.build();
                tokio::task::block_in_place(|| tokio::runtime::Handle::current().block_on(next)).unwrap();
                // The node's own lane removes it at any moment; this is that moment.
                RealFiles.remove_directory(path).unwrap();
            }
            tried.push(manifest.revision);
            Ok(manifest.files.iter().try_for_each(|file| copy_checked(&RealFiles, file, path, &target))?)
        });
        copied.unwrap();
        assert_eq!(tried, [10, 11]);
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_state_that_does_not_make_its_hash_gives_no_backup_and_is_not_restored() {
    on_every_engine(|bench| async move {
        let node = node(&bench).await;
        let backup = bench.path("backup");
        take_from(&bench, &backup).unwrap();
        // An alert vanishes, and position, membership and the kept hash know nothing of it.
        let lost = (Family::Alerts, alert_id(3).as_bytes().to_vec(), None);
        node.state.apply_batch(vec![lost], node.state.raft_meta()).unwrap();
        let unsound = node.checkpoints.build().await.unwrap();
        let told = "the snapshot does not match its manifest: the state hash recomputed from its entries";
        assert_eq!(take_from(&bench, &bench.path("next")).unwrap_err().to_string(), told);

        // As an earlier release took it all the same.
        let manifest = with_newest(&RealFiles, &*bench.engines, &bench.options("node").state, |path, manifest| {
            let state = backup.join("state");
            manifest.files.iter().try_for_each(|file| copy_checked(&RealFiles, file, path, &state))?;
            Ok(manifest.clone())
        });
        let manifest = manifest.unwrap();
        assert_eq!(&manifest, unsound.manifest());
        RealFiles.write(&backup.join("manifest"), &manifest.encode()).unwrap();
        let refused = restore(&bench.host, &bench.engines, &options(&bench, &backup, &[])).await.unwrap_err();
        assert_eq!(refused.to_string(), told);
    })
    .await;
}

#[cfg(feature = "rocksdb")]
#[tokio::test(flavor = "multi_thread")]
async fn no_backup_holds_a_table_that_was_damaged_before_its_first_checksum() {
    let (_, rocksdb) = kinds().pop().unwrap();
    let bench = Bench::new(rocksdb);
    drop(node(&bench).await);
    // Engines of their own each time: a cache would remember the sound table.
    let take_to = |name| take(&RealFiles, &*rocksdb(&bench.host), &bench.options("node"), &bench.path(name));
    let found = with_newest(&RealFiles, &*bench.engines, &bench.options("node").state, |path, manifest| {
        Ok((path.to_path_buf(), manifest.clone()))
    });
    let (checkpoint, sound) = found.unwrap();
    let tell = |manifest: &Manifest| {
        RealFiles.write(&checkpoint.with_extension("manifest"), &manifest.encode()).unwrap();
    };
    let mut tables = 0;
    for (number, file) in sound.files.iter().enumerate().filter(|(_, file)| file.name.ends_with(".sst")) {
        let path = checkpoint.join(&file.name);
        let whole = RealFiles.read(&path).unwrap();
        let mut damaged = whole.clone();
        // Within the first block of entries.
        damaged[5] ^= 1;
        RealFiles.write(&path, &damaged).unwrap();
        let mut manifest = sound.clone();
        manifest.files[number].checksum = *blake3::hash(&damaged).as_bytes();
        tell(&manifest);
        let refused = take_to("damaged").unwrap_err().to_string();
        assert!(refused.contains("corrupt data in "), "{}: {refused}", file.name);
        RealFiles.write(&path, &whole).unwrap();
        tables += 1;
    }
    assert!(tables > 5, "{tables}");
    tell(&sound);
    take_to("sound").unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_restored_from_a_bad_backup_or_over_what_is_there() {
    on_every_engine(|bench| async move {
        let none = take_from(&bench, &bench.path("early")).unwrap_err().to_string();
        assert!(none.contains("create one with 'alertctl cluster snapshot --node ADDRESS'"), "{none}");
        drop(node(&bench).await);
        let backup = bench.path("backup");
        take_from(&bench, &backup).unwrap();
        let twice = take_from(&bench, &backup).unwrap_err().to_string();
        assert!(twice.ends_with("already exists: choose a new name for each backup"), "{twice}");

        let refused = async |options: RestoreOptions| {
            let refused = restore(&bench.host, &bench.engines, &options).await.unwrap_err().to_string();
            assert!(!bench.path("new/state/identity.json").exists(), "no node starts after: {refused}");
            refused
        };
        let sound = options(&bench, &backup, &[]);
        let used = refused(RestoreOptions { directories: bench.options("new"), ..sound.clone() }).await;
        assert!(
            used.starts_with("node 1 was a member of this cluster before") && used.contains("to 1000001"),
            "{used}"
        );
        let elsewhere = DirectoryOptions { cluster_id: "fr".into(), ..new_node(&bench) };
        let cluster = refused(RestoreOptions { directories: elsewhere, ..sound.clone() }).await;
        assert_eq!(cluster, "the snapshot has cluster 'test', but this node has cluster 'fr'");
        let old = refused(options(&bench, &backup, std::slice::from_ref(&backup))).await;
        assert!(old.ends_with("a newer list is needed"), "{old}");

        let manifest = backup.join("manifest");
        let whole = RealFiles.read(&manifest).unwrap();
        let other = Manifest { layout_version: 99, ..Manifest::decode(&whole).unwrap() };
        RealFiles.write(&manifest, &other.encode()).unwrap();
        let layout = refused(sound.clone()).await;
        assert!(layout.starts_with("the snapshot has layout version 99, but this release supports up to"), "{layout}");
        RealFiles.remove_file(&manifest).unwrap();
        let half = refused(sound.clone()).await;
        assert!(half.ends_with("is not a complete backup: it has no manifest"), "{half}");
        RealFiles.write(&manifest, &whole).unwrap();

        let files = &Manifest::decode(&whole).unwrap().files;
        let largest = files.iter().max_by_key(|file| file.size_bytes).unwrap();
        let path = backup.join("state").join(&largest.name);
        let mut bytes = RealFiles.read(&path).unwrap();
        let middle = bytes.len() / 2;
        bytes[middle] ^= 1;
        RealFiles.write(&path, &bytes).unwrap();
        let damaged = refused(sound.clone()).await;
        assert_eq!(damaged, format!("file '{}' of the snapshot is corrupt", largest.name));
        // What is left of that attempt stops a node, but not the next attempt.
        let node = Storage::open(&bench.host, &bench.engines, &new_node(&bench)).err().unwrap().to_string();
        assert!(node.ends_with("or a restore into it was interrupted"), "{node}");
        bytes[middle] ^= 1;
        RealFiles.write(&path, &bytes).unwrap();
        assert_eq!(restore(&bench.host, &bench.engines, &sound).await.unwrap().alerts, 10);
        let left = restore(&bench.host, &bench.engines, &sound).await.unwrap_err().to_string();
        assert!(
            left.ends_with("is not empty: a restore needs empty directories; move its contents elsewhere"),
            "{left}"
        );
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn entries_that_a_snapshot_has_replaced_are_neither_shipped_nor_compared() {
    use openraft::storage::RaftLogStorageExt;

    on_every_engine(|bench| async move {
        let storage = node(&bench).await;
        let member = Entry { log_id: log_id(1, 0), payload: Payload::Membership(membership()) };
        let entries = Vec::from_iter([member].into_iter().chain((1..=11).map(|index| create(1, index))));
        storage.log.clone().blocking_append(entries).await.unwrap();
        let uses = async |index| {
            let view = storage.state.read().unwrap();
            let segment = super::LogSegment::read(&storage.log, &view, index - 1, 0).await.unwrap();
            (segment.is_some(), super::applied_checksum(&storage.log, &view, index).await.unwrap().is_some())
        };
        assert_eq!(uses(10).await, (true, true));
        // The state of a later leader's snapshot. The log's entry 11 was never committed.
        storage.state.apply(vec![create(2, 11), create(2, 12)]).await.unwrap();
        assert_eq!(uses(11).await, (false, false));
    })
    .await;
}
