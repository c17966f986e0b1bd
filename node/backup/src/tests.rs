use std::{
    fs,
    path::PathBuf,
    sync::atomic::{AtomicU32, Ordering},
    time::SystemTime,
};

use futures::future::BoxFuture;
use tempfile::TempDir;

use crate::{
    limits::{DAY_MS, PIECE_BYTES},
    *,
};

pub struct Fixture {
    directory: TempDir,
    pub store: Store,
    pub recipients: Recipients,
    pub identities: Identities,
}

pub struct Files {
    pub index: Index,
    content: Vec<Vec<u8>>,
    recipients: Recipients,
    /// The source fails after this many pieces.
    budget: AtomicU32,
}

impl Source for Files {
    fn piece(&self, file: u32, piece: u32) -> BoxFuture<'_, Result<Vec<u8>, Error>> {
        Box::pin(async move {
            if self.budget.load(Ordering::Relaxed) == 0 {
                return Err(Error::Unavailable("the node is gone".into()));
            }
            self.budget.fetch_sub(1, Ordering::Relaxed);
            let bytes = self.content[file as usize].chunks(PIECE_BYTES as usize).nth(piece as usize).unwrap();
            Ok(self.recipients.encrypt(bytes))
        })
    }
}

impl Fixture {
    pub fn new() -> Self {
        let directory = TempDir::new().unwrap();
        let store = Store::create(directory.path().join("store").to_str().unwrap(), &S3Options::default()).unwrap();
        let (identity, recipient) = generate_identity();
        let key = directory.path().join("key");
        fs::write(&key, identity).unwrap();
        let (recipients, identities) = (Recipients::parse(&[recipient]).unwrap(), Identities::read(&[key]).unwrap());
        Self { directory, store, recipients, identities }
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    /// A backup taken on `day`, with a retention of two days.
    pub fn files(&self, day: u64, content: &[&[u8]]) -> Files {
        let mut index = Index {
            format: Index::FORMAT,
            id: format!("day-{day}"),
            cluster_id: "test".into(),
            log_index: day,
            taken_ms: day * DAY_MS,
            state_ms: day * DAY_MS,
            retention_days: 2,
            recipients: self.recipients.texts(),
            ..Index::default()
        };
        for (position, bytes) in content.iter().enumerate() {
            let name = if position == 0 { ERASURES.into() } else { format!("state/{position}") };
            let id = index.file_id(blake3::hash(bytes).as_bytes());
            index.files.push(IndexFile { name, size_bytes: bytes.len() as u64, id });
        }
        let content = content.iter().map(|bytes| bytes.to_vec()).collect();
        Files { index, content, recipients: self.recipients.clone(), budget: AtomicU32::new(u32::MAX) }
    }

    pub async fn write(&self, day: u64, content: &[&[u8]]) -> (Index, u64) {
        let files = self.files(day, content);
        let written = self.store.write(&files.index, &files).await.unwrap();
        (files.index, written.pieces)
    }

    pub async fn problems(&self, index: &Index) -> Vec<String> {
        self.store.verify(index, Some(&self.identities)).await.unwrap()
    }
}

#[tokio::test]
async fn files_of_any_size_come_back_and_unchanged_ones_are_stored_once() {
    let fixture = Fixture::new();
    let large: Vec<u8> = (0..=PIECE_BYTES).map(|position| (position % 251) as u8).collect();
    assert_eq!(fixture.write(1, &[b"a", &large, b"", b"a"]).await.1, 3);
    let (index, written) = fixture.write(2, &[b"b", &large, b""]).await;
    assert_eq!(written, 1);
    assert_eq!(fixture.store.catalogue().await.unwrap().select(None).unwrap(), &index);
    fixture.store.extract(&index, &fixture.identities, &fixture.path("out"), |_| true).await.unwrap();
    for (name, content) in [("out/erasures", &b"b"[..]), ("out/state/1", &large), ("out/state/2", b"")] {
        assert!(fs::read(fixture.path(name)).unwrap() == content, "{name}");
    }
}

#[tokio::test]
async fn new_recipients_share_no_pieces_with_the_old_ones() {
    let (old, new) = (Fixture::new(), Fixture::new());
    old.write(1, &[b"a"]).await;
    let files = new.files(2, &[b"a"]);
    assert_eq!(old.store.write(&files.index, &files).await.unwrap().pieces, 1);
    assert_eq!(old.store.verify(&files.index, Some(&new.identities)).await.unwrap(), [""; 0]);
    assert!(matches!(old.store.verify(&files.index, Some(&old.identities)).await, Err(Error::Invalid(_))));
}

#[tokio::test]
async fn retention_deletes_only_what_no_kept_or_running_backup_needs() {
    let fixture = Fixture::new();
    fixture.write(1, &[b"erased", b"shared"]).await;
    let (kept, _) = fixture.write(3, &[b"three", b"shared"]).await;
    let (abandoned, running) = (fixture.files(2, &[b"abandoned", b"x"]), fixture.files(4, &[b"running", b"y"]));
    for files in [&abandoned, &running] {
        files.budget.store(0, Ordering::Relaxed);
        fixture.store.write(&files.index, files).await.unwrap_err();
        let encrypted = fixture.recipients.encrypt(&files.content[0]);
        fixture.store.put(&store::piece_name(&files.index.files[0].id, 0, &encrypted), encrypted).await.unwrap();
    }
    let (partial, foreign) = (fixture.path("store/pieces/a.age#1"), fixture.path("store/pieces/notes.txt"));
    for path in [&partial, &foreign] {
        fs::File::create(path).unwrap().set_modified(SystemTime::UNIX_EPOCH).unwrap();
    }
    let (newest, _) = fixture.write(5, &[b"five"]).await;

    let clock_ahead = Index { taken_ms: 900 * DAY_MS, ..newest.clone() };
    assert_eq!(fixture.store.prune(&clock_ahead).await.unwrap(), Pruned { backups: 1, pieces: 2 });
    assert_eq!((partial.exists(), foreign.exists()), (false, true));
    assert_eq!([fixture.problems(&kept).await, fixture.problems(&newest).await].concat(), [""; 0]);
    running.budget.store(1, Ordering::Relaxed);
    assert_eq!(fixture.store.write(&running.index, &running).await.unwrap().pieces, 1, "it resumes");
}

#[tokio::test]
async fn an_empty_cluster_with_the_same_id_does_not_expire_the_real_backups() {
    let fixture = Fixture::new();
    let (real, _) = fixture.write(5, &[b"real"]).await;
    let mut empty = fixture.files(20, &[b"empty"]);
    empty.index.log_index = 1;
    fixture.store.write(&empty.index, &empty).await.unwrap();
    let error = fixture.store.prune(&empty.index).await.unwrap_err().to_string();
    assert!(error.contains("day-5 is kept"), "{error}");
    assert_eq!(fixture.store.catalogue().await.unwrap().select(None).unwrap(), &real);
    assert_eq!(fixture.problems(&real).await, [""; 0]);
}

#[tokio::test]
async fn the_longest_current_retention_of_any_node_applies() {
    let fixture = Fixture::new();
    // Node 2 keeps 90 days, until it lowers its own setting.
    for (day, node_id, retention_days, expired) in [(1, 2, 90, 0), (10, 1, 2, 0), (11, 2, 2, 1)] {
        let mut files = fixture.files(day, &[b"a"]);
        (files.index.node_id, files.index.retention_days) = (node_id, retention_days);
        fixture.store.write(&files.index, &files).await.unwrap();
        assert_eq!(fixture.store.prune(&files.index).await.unwrap().backups, expired, "day {day}");
    }
}

#[tokio::test]
async fn an_unreadable_index_stops_retention_and_hides_no_backup() {
    let fixture = Fixture::new();
    fixture.write(1, &[b"old"]).await;
    fs::write(fixture.path("store/backups/day-1.json"), "{").unwrap();
    let (newest, _) = fixture.write(9, &[b"new"]).await;
    assert!(fixture.store.prune(&newest).await.unwrap_err().to_string().contains("day-1.json"));
    assert_eq!(fixture.store.pieces().await.unwrap().len(), 2);
    let catalogue = fixture.store.catalogue().await.unwrap();
    assert!(catalogue.select(None).is_err() && catalogue.select(Some("day-9")).is_ok());
}

#[tokio::test]
async fn verify_finds_corrupt_missing_and_substituted_pieces() {
    let fixture = Fixture::new();
    let (index, _) = fixture.write(1, &[b"corrupt", b"missing", b"substituted", b"intact"]).await;
    let pieces = fixture.store.pieces().await.unwrap();
    let name = |file: usize| pieces[&(index.files[file].id.clone(), 0)][0].clone();
    fixture.store.put(&name(0), b"noise".to_vec()).await.unwrap();
    fixture.store.delete(vec![name(1), name(2)]).await.unwrap();
    let other = fixture.recipients.encrypt(b"other");
    fixture.store.put(&store::piece_name(&index.files[2].id, 0, &other), other).await.unwrap();
    assert_eq!(fixture.store.verify(&index, None).await.unwrap().len(), 2);
    let problems = fixture.problems(&index).await;
    assert_eq!(problems.len(), 3);
    for (problem, expected) in problems.iter().zip(["is corrupt", "is missing", "differs"]) {
        assert!(problem.contains(expected), "{problem}");
    }
}

#[tokio::test]
async fn another_cluster_and_names_that_leave_the_directory_are_refused() {
    let fixture = Fixture::new();
    let (mut index, _) = fixture.write(1, &[b"a", b"b"]).await;
    let mut other = fixture.files(2, &[b"a"]);
    other.index.cluster_id = "other".into();
    assert!(matches!(fixture.store.write(&other.index, &other).await, Err(Error::Invalid(_))));
    for name in ["../a", "/a", "state/../../a", "", ERASURES] {
        index.files[1].name = name.into();
        assert!(Index::decode("index", &index.encode()).is_err(), "{name}");
    }
}

async fn audit_reader(store: &Store, keys: Identities) -> AuditReader {
    AuditReader::new(store.clone(), keys.into(), store.audit_logs().await.unwrap().remove(0))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sealed_audit_file_is_read_in_parts_and_replaces_its_ranges_only_while_it_is_intact() {
    let Fixture { store, recipients, identities, directory: _directory } = Fixture::new();
    let (plain, mut writer) = (alert_base::audit::file_name(1), AuditWriter::resume(&store, "1-log").await.unwrap());
    let ranges = async || store.list(&format!("audit/1-log/{plain}")).await.unwrap().len();
    for _ in 0..40 {
        writer.append(&store, &recipients, &plain, vec![7]).await.unwrap();
    }
    assert_eq!(writer.fragmented(&plain), Some(0..40));
    writer.put_verified(&store, &recipients, &plain, 0, &[7; 40]).await.unwrap();

    let (sealed, mut content) = (plain.replace(".log", ".sealed"), vec![0; 9 << 20]);
    blake3::Hasher::new().finalize_xof().fill(&mut content);
    let span = Span { last_sequence: 9, min_ms: 2, max_ms: 3, size_bytes: 40 };
    for is_intact in [false, true] {
        writer.put_closed(&store, &recipients, &[(sealed.clone(), content.clone())], span).await.unwrap();
        if !is_intact {
            store.put(&store.list(&format!("audit/1-log/{sealed}")).await.unwrap()[1], vec![0]).await.unwrap();
        }
        writer.delete_superseded(&store).await.unwrap();
        assert_eq!(
            (writer.is_intact(&store, &sealed, span).await.unwrap(), ranges().await),
            (is_intact, usize::from(!is_intact))
        );
    }

    // Damage in the middle shows which reads fetch the whole object.
    let first = store.list(&format!("audit/1-log/{sealed}")).await.unwrap().remove(0);
    let mut encrypted = store.get(&first).await.unwrap().unwrap();
    encrypted[4 << 20] ^= 1;
    store.put(&first, encrypted).await.unwrap();
    let mut reader = audit_reader(&store, identities).await;
    assert_eq!((reader.log().span(&plain), reader.log().files()), (Some(span), vec![plain.clone()]));
    tokio::task::block_in_place(|| {
        for start in [0, 1 << 16, (8 << 20) - 9, (9 << 20) - 5] {
            assert!(
                reader.read_at(&sealed, start as u64, 70_000).unwrap()
                    == content[start..content.len().min(start + 70_000)]
            );
        }
        assert!(matches!(reader.read_at(&sealed, 3 << 20, 2 << 20), Err(Error::Corrupt(_))));
    });
}

#[tokio::test]
async fn a_position_continues_that_of_an_earlier_release_in_few_objects() {
    let (fixture, mut writers) = (Fixture::new(), [Position::register(1), Position::register(1)]);
    let (store, at) = (&fixture.store, |last_index| Position { epoch: 1, last_index, ..Position::default() });
    store.put_json("positions/11.json", &Position { epoch: 11, ..at(0) }).await.unwrap();
    store.put_json("positions/1.json", &at(0)).await.unwrap();
    assert_eq!(store.list("positions").await.unwrap(), ["positions/1.json", "positions/11.json"]);
    for index in 0..96 {
        let writer = &mut writers[index as usize / 40 % 2];
        assert_eq!(writer.read(store).await.unwrap(), Some(at(index)));
        writer.write(store, &at(index + 1)).await.unwrap();
    }
    assert_eq!(Vec::from_iter(store.positions().await.unwrap().values().map(|it| it.last_index)), [96, 0]);
    assert_eq!(store.list("positions").await.unwrap().len(), 11);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_audit_archive_joins_overlapping_segments_and_reports_gaps() {
    let fixture = Fixture::new();
    let (store, to) = (&fixture.store, &fixture.recipients);
    let mut unconfirmed = AuditWriter::resume(store, "1-log").await.unwrap();
    let mut writer = AuditWriter::resume(store, "1-log").await.unwrap();
    unconfirmed.append(store, to, "a", b"ab".to_vec()).await.unwrap();
    for (file, bytes) in [("a", "abc"), ("a", "de"), ("b", "1"), ("b", "2"), ("b", "3")] {
        writer.append(store, to, file, bytes.into()).await.unwrap();
    }
    fs::remove_file(fixture.path("store/audit/1-log/b/000000000001-000000000002.age")).unwrap();
    let resumed = AuditWriter::resume(store, "1-log").await.unwrap();
    assert_eq!([resumed.log().stored_bytes("a"), resumed.log().stored_bytes("b")], [5, 1]);

    let reader = audit_reader(store, fixture.identities).await;
    let read = |file, start: &str| tokio::task::block_in_place(|| reader.read_plain(file, start.into()).unwrap());
    assert_eq!([read("a", "").0, read("a", "ABCD").0], [b"abcde", b"ABCDe"]);
    assert_eq!(read("b", "").1, ["1-log/b: bytes 1 to 2 are missing"]);
}

#[tokio::test]
async fn a_store_without_a_marker_is_adopted_only_by_a_cluster_that_has_come_as_far() {
    let fixture = Fixture::new();
    fixture.write(5, &[b"a"]).await;
    for (lineage, log_index, is_accepted) in
        [(vec![9], 4, false), (vec![1], 5, true), (vec![1, 2], 0, true), (vec![9], 99, false)]
    {
        let claimed = fixture.store.claim(&Owner { cluster_id: "test".into(), lineage }, (0, log_index)).await;
        assert_eq!(claimed.is_ok(), is_accepted, "{log_index}");
    }
}

#[tokio::test]
async fn the_last_backups_and_their_log_outlive_retention_unless_an_alert_was_erased() {
    for (day, erasure_day, kept) in [(13, 0, 2), (13, 11, 1), (13, 8, 1), (15, 0, 1)] {
        let fixture = Fixture::new();
        fixture.write(10, &[b"old"]).await;
        for indexes in [9..=10, 11..=12, 13..=20] {
            let keys = (fixture.recipients.clone(), SigningKey::derive(&[1; 32]));
            fixture.store.put_segment(0, indexes, Vec::new(), keys).await.unwrap();
        }
        let newest = Index { last_erasure_ms: Some(erasure_day * DAY_MS), ..fixture.write(day, &[b"new"]).await.0 };
        fixture.store.prune(&newest).await.unwrap();
        assert_eq!(fixture.store.catalogue().await.unwrap().backups.len(), kept, "{day} {erasure_day}");
        assert_eq!(fixture.store.segments(0, 0).await.unwrap().len(), kept);
    }
}

#[tokio::test]
async fn the_log_reaches_across_overlaps_but_not_holes_and_cannot_be_forged() {
    let Fixture { store, recipients, identities, directory: _directory } = Fixture::new();
    let [key, other] = [1, 2].map(|byte| SigningKey::derive(&[byte; 32]));
    for indexes in [1..=4, 3..=9, 5..=6, 11..=12] {
        store.put_segment(1, indexes, b"entries".into(), (recipients.clone(), key.clone())).await.unwrap();
    }
    assert_eq!([store.verify_log(1, 4).await.unwrap(), store.verify_log(1, 10).await.unwrap()], [9, 12]);
    let segment = store.segments(1, 4).await.unwrap().remove(0);
    assert_eq!(store.read_segment(&segment, &identities, Some(&key)).await.unwrap(), b"entries");
    store.read_segment(&segment, &identities, Some(&other)).await.unwrap_err();
    store.put(&segment.name, b"noise".into()).await.unwrap();
    assert_eq!(store.verify_log(1, 4).await.unwrap(), 6);
    let index = Index::default().signed(&key);
    assert!(
        index.is_signed_by(&key) && !index.is_signed_by(&other) && !Index { alerts: 1, ..index }.is_signed_by(&key)
    );
}
