//! RocksDB with lost files, with a hole in its write-ahead log, and with a busy neighbour.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use rand::{RngCore, SeedableRng, rngs::SmallRng};

use super::{RocksEngines, RocksSettings};
use crate::{
    engine::{Access, Engine, EngineError, EngineSpec, Engines, WriteBatch},
    log, state,
    testing::{copy_tree, until},
};

fn open(path: &Path, spec: &EngineSpec) -> Result<Arc<dyn Engine>, EngineError> {
    RocksEngines::new(RocksSettings::default()).open(path, spec, Access::ReadWrite)
}

fn put(engine: &dyn Engine, family: usize, key: u32, value: &[u8]) {
    let mut batch = WriteBatch::default();
    batch.put(family, key.to_be_bytes(), value);
    engine.write(batch).unwrap();
}

fn wal_files(path: &Path) -> Vec<PathBuf> {
    let files = fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path());
    let mut files: Vec<_> = files.filter(|file| file.extension().is_some_and(|found| found == "log")).collect();
    files.sort();
    files
}

#[test]
fn a_deleted_or_emptied_write_ahead_log_is_refused() {
    for spec in [log::spec(), state::spec()] {
        let root = tempfile::tempdir().unwrap();
        let path = root.path().join("db");
        let engine = open(&path, &spec).unwrap();
        put(&*engine, 0, 1, b"acknowledged");
        engine.flush_wal(true).unwrap();
        drop(engine);
        let wal = wal_files(&path).pop().unwrap();
        let (aside, emptied) = (root.path().join("aside"), root.path().join("emptied"));
        copy_tree(&path, &emptied);

        fs::rename(&wal, &aside).unwrap();
        let refused = open(&path, &spec).map(drop).unwrap_err().to_string();
        assert!(refused.contains("(*.log) are missing"), "{refused}");
        fs::rename(&aside, &wal).unwrap();
        assert!(open(&path, &spec).unwrap().get(0, &1_u32.to_be_bytes()).unwrap().is_some(), "putting it back helps");

        fs::write(wal_files(&emptied).pop().unwrap(), b"").unwrap();
        for _ in 0..2 {
            let refused = open(&emptied, &spec).map(drop).unwrap_err().to_string();
            assert!(refused.contains("deleted, truncated or replaced"), "{refused}");
        }
    }
}

#[test]
fn the_state_never_recovers_writes_from_behind_a_hole() {
    let root = tempfile::tempdir().unwrap();
    let (path, after_power_cut) = (root.path().join("db"), root.path().join("after"));
    let engine = open(&path, &state::spec()).unwrap();
    put(&*engine, 0, 1, b"kept");
    // The disk has the first WAL file up to here.
    copy_tree(&path, &after_power_cut);
    put(&*engine, 0, 2, b"lost");
    put(&*engine, 1, 2, b"lost");
    // A flush of one family starts the second WAL file. The kernel writes that one back first.
    engine.compact(1, None, None).unwrap();
    put(&*engine, 0, 3, b"behind the hole");
    let second = wal_files(&path).pop().unwrap();
    fs::copy(&second, after_power_cut.join(second.file_name().unwrap())).unwrap();
    assert_eq!(wal_files(&after_power_cut).len(), 2);

    // The second time, after more writes, shows that the hole does not come back.
    let mut expected = [true, false, false, false];
    for _ in 0..2 {
        let recovered = open(&after_power_cut, &state::spec()).unwrap();
        assert_eq!([1_u32, 2, 3, 4].map(|key| recovered.get(0, &key.to_be_bytes()).unwrap().is_some()), expected);
        put(&*recovered, 0, 4, b"applied again");
        expected[3] = true;
    }
}

#[tokio::test]
async fn the_log_flushes_while_a_flush_of_the_state_is_stuck() {
    const KIB: usize = 1024;
    // At this rate the state's flush holds its thread for 15 seconds.
    let settings = RocksSettings {
        write_buffer_bytes: 8192 * KIB,
        background_bytes_per_second: 64 * KIB as u64,
        ..RocksSettings::default()
    };
    let (engines, root) = (RocksEngines::new(settings), tempfile::tempdir().unwrap());
    let mut random = SmallRng::seed_from_u64(1);
    let mut fill = |name: &str, spec: EngineSpec, kib: u32| {
        let engine = engines.open(&root.path().join(name), &spec, Access::ReadWrite).unwrap();
        for key in 0..kib {
            let mut value = [0; KIB];
            random.fill_bytes(&mut value);
            put(&*engine, 0, key, &value);
        }
        engine
    };
    let state = fill("state", state::spec(), 1200);
    // Several times the log's write buffers: these writes return only if its flushes run.
    let log = fill("log", log::spec(), 6000);
    until("the log has flushed", || log.figures().disk_bytes > 0).await;
    assert_eq!(state.figures().disk_bytes, 0, "the log waited for the state's flush");
}

#[test]
fn a_record_type_on_which_rocksdb_would_loop_is_refused() {
    for spec in [log::spec(), state::spec()] {
        let root = tempfile::tempdir().unwrap();
        let engine = open(root.path(), &spec).unwrap();
        (0..3).for_each(|key| put(&*engine, 0, key, b"value"));
        engine.flush_wal(true).unwrap();
        drop(engine);
        let manifest = root.path().join(fs::read_to_string(root.path().join("CURRENT")).unwrap().trim_end());
        for file in [manifest, wal_files(root.path()).pop().unwrap()] {
            let healthy = fs::read(&file).unwrap();
            let second_record = 7 + usize::from(u16::from_le_bytes([healthy[4], healthy[5]]));
            let mut flipped = healthy.clone();
            flipped[second_record + 6] ^= 4;
            fs::write(&file, flipped).unwrap();
            for access in [Access::ReadOnly, Access::ReadWrite] {
                let opened = RocksEngines::new(RocksSettings::default()).open(root.path(), &spec, access);
                let refused = opened.map(drop).unwrap_err().to_string();
                assert!(refused.contains(&format!("unknown type at byte {second_record}")), "{refused}");
            }
            fs::write(&file, healthy).unwrap();
        }
        open(root.path(), &spec).unwrap();
    }
}
