//! Sealing loses nothing, and no damage makes an answer short.

use std::{
    fs, io,
    path::{Path, PathBuf},
    sync::atomic::{AtomicUsize, Ordering::Relaxed},
};

use alert_audit::{Directory, Disk, Filter, Indexes, LogFile, RealDisk, Selector};
use alert_core::{
    alert::time::from_ms,
    audit::{Chain, End, GroupEntry, Verifier, file_name},
    pb,
};
use prost::Message;
use tempfile::TempDir;

/// The specimen of ICAO Doc 9303.
const ZONE: &str = "P<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<<<<<<<<<\nL898902C36UTO7408122F1204159ZE184226B<<<<<10";
const RECORDS: u64 = 1000;

/// The records of a log. They must not change, because the fixtures are made from them.
fn records() -> Vec<pb::AuditRecord> {
    let record = |number: u64| {
        let zone = pb::Query { mrz: ZONE.into(), ..Default::default() };
        let queries = [pb::Query::person("Zo\u{eb} O'Hara"), zone]
            .map(|it| pb::KeyedQuery { key: String::new(), query: Some(it) })
            .into();
        let (operation, asked) = match number {
            700 => ("search-batch", pb::SearchBatchRequest { queries, ..Default::default() }.encode_to_vec()),
            _ => ("search", pb::SearchRequest::new(pb::Query::document(format!("X{number}"))).encode_to_vec()),
        };
        let (officer_ref, case_ref) = (format!("PC{}", number % 400), format!("C{}", number / 2));
        let context =
            Some(pb::CallContext { officer_ref, case_ref, justification: "j".repeat(500), ..Default::default() });
        let disclosed = Vec::from_iter(
            (number == 300).then(|| pb::AuditDisclosure { alert_id: "ABROAD:x".into(), ..Default::default() }),
        );
        pb::AuditRecord {
            at: Some(from_ms(number)),
            operation: operation.into(),
            asked,
            context,
            disclosed,
            ..Default::default()
        }
    };
    (1..=RECORDS).map(record).collect()
}

fn frames() -> Vec<Vec<u8>> {
    let mut chain = Chain::new("c", "n");
    let frame = |mut record| {
        let mut frame = Vec::new();
        chain.append(&mut record, &mut frame);
        frame
    };
    records().into_iter().map(frame).collect()
}

/// The same records in group frames of up to eight.
fn grouped() -> Vec<u8> {
    let (mut chain, mut bytes) = (Chain::new("c", "n"), Vec::new());
    for group in records().chunk_by(|one, next| one.operation == next.operation).flat_map(|run| run.chunks(8)) {
        let entries = Vec::from_iter(group.iter().cloned().map(|it| GroupEntry {
            context: it.context.unwrap().encode_to_vec(),
            asked: it.asked,
            disclosed: it.disclosed,
            ..Default::default()
        }));
        let mut common =
            pb::AuditRecord { at: group[0].at, operation: group[0].operation.clone(), ..Default::default() };
        chain.append_group(&mut common, &entries, &mut bytes);
    }
    bytes
}

fn only_file(directory: &Path) -> LogFile {
    let [file] = Directory::new(directory).list(&RealDisk).unwrap().try_into().unwrap();
    file
}

fn plain(bytes: &[u8]) -> (TempDir, LogFile) {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join(file_name(1)), bytes).unwrap();
    let file = only_file(directory.path());
    (directory, file)
}

fn seal(disk: &dyn Disk, file: &LogFile) -> io::Result<()> {
    Directory::new(file.path.parent().unwrap()).seal(disk, file)
}

fn filter(change: impl FnOnce(&mut pb::AuditFilter)) -> Filter {
    let mut terms = pb::AuditFilter::default();
    change(&mut terms);
    Filter::new(terms).unwrap()
}

/// The sequences found, and the number of blocks read.
fn find(indexes: &Indexes, file: &LogFile, filter: &Filter) -> io::Result<(Vec<u64>, usize)> {
    let mut reader = indexes.open(&RealDisk, file.clone(), filter, End::Whole)?;
    let (mut selector, mut found, mut blocks) =
        (Selector::new(filter.clone(), 0..u64::MAX), Vec::new(), reader.blocks());
    blocks.retain(|(block, has_terms)| selector.needs(block, *has_terms));
    for (block, _) in &blocks {
        found.extend(
            reader.records(&RealDisk, block)?.iter().filter(|it| selector.takes(it, true)).map(|it| it.sequence),
        );
    }
    Ok((found, blocks.len()))
}

fn faults(file: &LogFile) -> String {
    let mut verifier = Verifier::new("c", "n");
    file.verify_sealed(&RealDisk, "file", &mut verifier).unwrap();
    verifier.finish().faults.into_iter().map(|fault| fault.what).collect()
}

fn check_terms(file: &LogFile) {
    for (filter, sequences, blocks) in [
        (filter(|it| it.officer_ref = "pc7".into()), vec![7, 407, 807], 3),
        (filter(|it| it.case_ref = "C1".into()), vec![2, 3], 1),
        (filter(|it| it.alert_id = "abroad:x".into()), vec![300], 1),
        (filter(|it| it.source = "abroad".into()), vec![300], 1),
        (filter(|it| it.source = "abroa".into()), vec![], 0),
        (filter(|it| it.number = "x-1000".into()), vec![1000], 1),
        (filter(|it| it.number = "L898902C3".into()), vec![700], 1),
        (filter(|it| it.name = "Eriksson, Anna".into()), vec![700], 1),
        (filter(|it| it.name = "o hara".into()), vec![700], 1),
        (filter(|it| it.name = "OHARA ZOE".into()), vec![700], 1),
        (filter(|it| it.name = "Anna O'Hara".into()), vec![], 1),
        (filter(|it| (it.officer_ref, it.number) = ("PC7".into(), "X1000".into())), vec![], 0),
    ] {
        assert_eq!(find(&Indexes::default(), file, &filter).unwrap(), (sequences, blocks), "{filter:?}");
    }
}

#[test]
fn a_query_reads_only_the_blocks_with_its_terms() {
    let (_directory, file) = plain(&frames().concat());
    check_terms(&file);
    seal(&RealDisk, &file).unwrap();
    check_terms(&file);
}

#[test]
fn an_index_of_version_1_hides_no_source() {
    let file = only_file(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/format-1"));
    assert_eq!(faults(&file), "");
    check_terms(&file);
}

#[test]
fn the_files_of_formats_2_and_3_are_still_read() {
    ["tests/format-2", "tests/format-3"].into_iter().for_each(|name| check_fixture(name, &frames().concat()));
}

#[test]
fn the_group_frames_of_format_4_are_read_as_one_record_for_each_search() {
    check_fixture("tests/format-4", &grouped());
    check_terms(&plain(&grouped()).1);
}

fn check_fixture(name: &str, frames: &[u8]) {
    let fixture = Path::new(env!("CARGO_MANIFEST_DIR")).join(name);
    if std::env::var_os("WRITE_AUDIT_FIXTURE").is_some() && !fixture.exists() {
        fs::create_dir(&fixture).unwrap();
        fs::write(fixture.join(file_name(1)), frames).unwrap();
        seal(&RealDisk, &only_file(&fixture)).unwrap();
    }
    let file = only_file(&fixture);
    assert!(file.read(&RealDisk, 0..file.size_bytes).unwrap() == frames);
    assert_eq!(faults(&file), "", "other terms need a new version of the index");
    let reader = Indexes::default().open(&RealDisk, file.clone(), &Filter::default(), End::Whole).unwrap();
    assert!(reader.index_error.is_none());
    check_terms(&file);
}

#[test]
fn any_range_comes_back_unchanged_and_so_does_a_broken_chain() {
    let mut frames = frames();
    frames.drain(120..130);
    let bytes = frames.concat();
    let (_directory, file) = plain(&bytes);
    seal(&RealDisk, &file).unwrap();
    for start in (0..bytes.len()).step_by(50_021) {
        let read = file.read(&RealDisk, start as u64..start as u64 + 70_000).unwrap();
        assert!(read == bytes[start..bytes.len().min(start + 70_000)], "{start}");
    }
    assert_eq!(faults(&file), "records 121 to 130 are missing");
}

#[test]
fn a_damaged_index_gives_the_whole_answer_and_a_damaged_file_never_a_short_one() {
    let (bytes, filter) = (frames().concat(), filter(|it| it.officer_ref = "PC7".into()));
    let (_directory, file) = plain(&bytes);
    seal(&RealDisk, &file).unwrap();
    for (path, is_index) in [(file.index_path(), true), (file.sealed_path(), false)] {
        let whole = fs::read(&path).unwrap();
        for at in (0..70).chain((70..whole.len()).step_by(211)) {
            let (mut flipped, mut zeroed) = (whole.clone(), whole.clone());
            flipped[at] ^= 1;
            zeroed[at..].fill(0);
            for damaged in [flipped, zeroed, whole[..at].to_vec()] {
                fs::write(&path, damaged).unwrap();
                match find(&Indexes::default(), &file, &filter) {
                    Ok((found, _)) => assert_eq!(found, [7, 407, 807], "{path:?} {at}"),
                    Err(error) => assert!(!is_index, "{at}: {error}"),
                }
                assert!(
                    is_index || !faults(&file).is_empty() || file.read(&RealDisk, 0..file.size_bytes).unwrap() == bytes,
                    "{at}"
                );
            }
        }
        fs::write(&path, whole).unwrap();
    }
}

#[test]
fn verification_finds_an_index_that_was_rewritten_with_its_checksum() {
    let (_directory, file) = plain(&frames().concat());
    seal(&RealDisk, &file).unwrap();
    let mut index = fs::read(file.index_path()).unwrap();
    let end = 20 + u32::from_le_bytes(index[8..12].try_into().unwrap()) as usize;
    index[end - 1] ^= 1;
    let checksum = blake3::hash(&index[20..end]);
    index[12..20].copy_from_slice(&checksum.as_bytes()[..8]);
    fs::write(file.index_path(), index).unwrap();
    assert!(faults(&file).contains("was rewritten"));
    seal(&RealDisk, &file).unwrap();
    assert_eq!(faults(&file), "");
}

/// Fails after so many changes.
struct Failing(AtomicUsize);

impl Failing {
    fn change(&self) -> io::Result<()> {
        if self.0.fetch_sub(1, Relaxed) == 0 { Err(io::ErrorKind::StorageFull.into()) } else { Ok(()) }
    }
}

impl Disk for Failing {
    fn list(&self, directory: &Path) -> io::Result<Vec<(PathBuf, u64)>> {
        RealDisk.list(directory)
    }

    fn read_at(&self, path: &Path, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        RealDisk.read_at(path, offset, length)
    }

    fn replace(&self, path: &Path, bytes: &[u8]) -> io::Result<()> {
        self.change().and_then(|()| RealDisk.replace(path, bytes))
    }

    fn remove(&self, path: &Path) -> io::Result<()> {
        self.change().and_then(|()| RealDisk.remove(path))
    }
}

#[test]
fn sealing_can_stop_at_any_step_and_never_replaces_a_longer_file() {
    let frames = frames();
    for changes in 0..3 {
        let (directory, file) = plain(&frames.concat());
        seal(&Failing(changes.into()), &file).unwrap_err();
        assert_eq!(only_file(directory.path()), file);
        seal(&RealDisk, &file).unwrap();
        assert_eq!(only_file(directory.path()), LogFile { is_indexed: true, ..file.clone() });
        fs::write(&file.path, frames[..500].concat()).unwrap();
        assert!(seal(&RealDisk, &only_file(directory.path())).unwrap_err().to_string().contains("differs"));
        fs::remove_file(&file.path).unwrap();
        check_terms(&file);
    }
}

#[test]
fn a_file_may_grow_between_queries_and_be_sealed_during_one() {
    let (frames, indexes, filter) = (frames(), Indexes::default(), filter(|it| it.officer_ref = "PC7".into()));
    let (directory, file) = plain(b"");
    for (range, expected) in
        [(0..406, &[7][..]), (0..407, &[7, 407]), (10..1000, &[407, 807]), (0..1000, &[7, 407, 807])]
    {
        fs::write(&file.path, frames[range].concat()).unwrap();
        assert_eq!(find(&indexes, &only_file(directory.path()), &filter).unwrap().0, expected);
    }
    let file = only_file(directory.path());
    let mut reader = indexes.open(&RealDisk, file.clone(), &filter, End::Whole).unwrap();
    seal(&RealDisk, &file).unwrap();
    assert_eq!(
        reader.blocks().iter().flat_map(|(block, _)| reader.records(&RealDisk, block).unwrap()).count() as u64,
        RECORDS
    );
}

#[test]
fn a_name_is_found_in_the_spellings_that_searches_accept() {
    for pair in [
        ["Änne Weißbröck", "AENNE WEISSBROECK"],
        ["Änne Weißbröck", "anne weissbrock"],
        ["Søren Łakomy", "SOEREN LAKOMY"],
        ["Иван Петров", "Ivan Petrov"],
    ] {
        for [logged, asked] in [pair, [pair[1], pair[0]]] {
            let (request, mut bytes) = (pb::SearchRequest::new(pb::Query::person(logged)), Vec::new());
            let mut record =
                pb::AuditRecord { operation: "search".into(), asked: request.encode_to_vec(), ..Default::default() };
            Chain::new("c", "n").append(&mut record, &mut bytes);
            let (_directory, file) = plain(&bytes);
            seal(&RealDisk, &file).unwrap();
            let found = |name: &str| find(&Indexes::default(), &file, &filter(|it| it.name = name.into())).unwrap().0;
            assert_eq!((found(asked), found("Änne Petrov")), (vec![1], vec![]), "{logged} as {asked}");
        }
    }
}

#[test]
fn a_torn_log_is_closed_once_and_stays_one_chain() {
    let frames = frames();
    let (directory, _) = plain(&[&frames[0], &frames[1], &frames[2][..9]].concat());
    let mut verifier = Verifier::new("c", "n");
    assert_eq!([5, 6].map(|at_ms| alert_audit::close(&RealDisk, directory.path(), "x", at_ms).unwrap()), [3, 3]);
    for file in Directory::new(directory.path()).list_archive(&RealDisk).unwrap() {
        verifier.file("file", &fs::read(file.path).unwrap(), End::Whole);
    }
    let report = verifier.finish();
    assert_eq!((report.records, report.last_ms, report.faults.len()), (3, 5, 0));
}
