//! Tests of an alert's children, links and attachments, and of the data that remains after erasure.

use prost::Message;

use super::{Store, bureau, cancel, code, create, create_alert, id, person};
use crate::{
    alert::{AlertId, Viewer, attachment, sample},
    codec, limits, pb,
    state::{
        Change, FeedEntries, Hits, ViewError,
        command::{Command, Outcome, Rejection},
        family::{Family, sys},
        full_hash, read_attachment, read_attachment_chunk, scan_hits,
    },
};

#[test]
fn children_end_with_their_parent() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    let mut child = person(2, "arrest");
    child.core.as_mut().unwrap().parent_alert_id = id(1).to_string();
    store.run(create_alert(2, &child)).unwrap();
    store.run(cancel(1)).unwrap();
    assert_eq!(store.state(2), pb::AlertState::Deleted);
    assert_eq!(store.lifecycle(2).tombstone.unwrap().reason.unwrap().value, "parent-ended");
    child.core.as_mut().unwrap().source.as_mut().unwrap().reference = "REF-3".into();
    let orphan = store.run(create_alert(3, &child));
    assert!(matches!(orphan, Err(Rejection::Invalid { .. })), "{orphan:?}");
}

#[test]
fn an_erased_alert_is_gone_from_every_family_but_the_erasure_list() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    store.run(create(2)).unwrap();
    let link = pb::Link { alert_a: id(1).to_string(), alert_b: id(2).to_string(), ..Default::default() };
    store.run(Command::Link { id: id(9), link: link.encode_to_vec() }).unwrap();
    let update = Command::Update { id: id(1), expected_version: 1, alert: person(1, "missing").encode_to_vec() };
    store.run(update).unwrap();
    let hit = pb::Hit {
        alert_id: id(1).to_string(),
        version_seen: 1,
        report: Some(pb::HitReport { circumstances: "Synthetic1 was seen".into(), ..Default::default() }),
        ..Default::default()
    };
    store.run(Command::ReportHit { id: id(8), hit: hit.encode_to_vec() }).unwrap();
    store.run(Command::Erase { id: id(1), ground: "court order".into(), by: "desk".into() }).unwrap();
    assert!(store.stored(1).is_none());
    assert_eq!(store.view.entries(Family::Hits).count(), 0);
    let erased: Vec<_> = store
        .view
        .entries(Family::Sys)
        .filter(|(key, _)| key.starts_with(sys::ERASED))
        .map(|(_, value)| value.to_vec())
        .collect();
    let expected = (id(1), "court order", "desk", store.now_ms);
    assert_eq!(erased, [codec::encode(&expected)], "what a restore goes by");
    for text in ["Synthetic1", "REF-1"] {
        assert_eq!(store.families_with(text), [""; 0], "{text}");
    }
    assert_eq!(store.view.entries(Family::Links).count(), 0);
    assert_eq!(store.view.entries(Family::History).count(), 0);
}

/// A hit of the Border Force on an alert.
fn report(number: u8, alert: u8) -> Command {
    let hit = pb::Hit {
        alert_id: id(alert).to_string(),
        version_seen: 1,
        reported_by: sample::party("GB"),
        reporting_authority: code("authority", "border-force"),
        ..Default::default()
    };
    Command::ReportHit { id: id(number), hit: hit.encode_to_vec() }
}

fn found(store: &Store, hits: Hits<'_>, after: Option<AlertId>) -> Vec<AlertId> {
    let mut found = Vec::new();
    let visit = |id| {
        found.push(id);
        Ok::<_, ViewError>(true)
    };
    scan_hits(&store.view, hits, after, visit).unwrap();
    found
}

/// Those behind `after` that may be an authority's business.
fn unanswered_hits(store: &Store, authority: &str, after: Option<AlertId>) -> Vec<AlertId> {
    let viewer = Viewer::of_authority(bureau(authority), None, sample::rules());
    found(store, Hits::Unanswered(&viewer), after)
}

#[test]
fn a_page_of_hits_goes_on_behind_the_one_before_it_also_in_both_lists_of_the_national_bureau() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    store.run(create(2)).unwrap();
    let owner = sample::owner("FR", "pjudiciaire").encode_to_vec();
    store.run(Command::TransferOwner { id: id(2), expected_version: 0, owner }).unwrap();
    for (number, alert) in [(6, 1), (7, 2), (8, 1), (9, 2)] {
        store.run(report(number, alert)).unwrap();
    }
    assert_eq!(unanswered_hits(&store, "nca", None), [6, 7, 8, 9].map(id));
    assert_eq!(unanswered_hits(&store, "nca", Some(id(6))), [7, 8, 9].map(id));
    assert!(unanswered_hits(&store, "nca", Some(id(9))).is_empty());
    assert_eq!(found(&store, Hits::Of(id(1)), Some(id(6))), [id(8)]);
    assert_eq!(found(&store, Hits::All, Some(id(6))), [7, 8, 9].map(id));
}

#[test]
fn a_hit_is_listed_with_its_reporter_and_whoever_owns_the_alert_until_it_is_answered() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    store.run(report(8, 1)).unwrap();
    let is_listed = |store: &Store| {
        ["border-force", "nca", "met"].map(|authority| unanswered_hits(store, authority, None) == [id(8)])
    };
    assert_eq!(is_listed(&store), [true, true, false]);
    let transfer =
        |owner: pb::Owner| Command::TransferOwner { id: id(1), expected_version: 0, owner: owner.encode_to_vec() };
    store.run(transfer(sample::owner("GB", "met"))).unwrap();
    assert_eq!(is_listed(&store), [true, false, true]);
    store.run_as(bureau("met"), transfer(sample::owner("FR", "pjudiciaire"))).unwrap();
    assert_eq!(is_listed(&store), [true, true, false], "the national bureau answers for owners abroad");
    let message = pb::HitMessage::default().encode_to_vec();
    store.run(Command::HitMessage { id: id(8), message, answers: true }).unwrap();
    assert_eq!(is_listed(&store), [false; 3]);
    assert_eq!(full_hash(&store.view).unwrap(), store.meta().state_hash);
}

#[test]
fn a_flood_of_hits_on_one_alert_ends_until_they_are_answered_and_shuts_out_no_other_country() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    let hit_id = |number| AlertId::from_time_and_random(number, [0; 10]);
    let mut number = 0;
    let mut report = |store: &mut Store, country: &str| {
        number += 1;
        let (alert_id, reported_by) = (id(1).to_string(), sample::party(country));
        let hit = pb::Hit { alert_id, version_seen: 1, reported_by, ..Default::default() };
        store.run(Command::ReportHit { id: hit_id(number), hit: hit.encode_to_vec() })
    };
    for country in ["FR", "GB"] {
        for _ in 0..limits::UNANSWERED_HITS_MAX {
            report(&mut store, country).unwrap();
        }
        assert!(matches!(report(&mut store, country), Err(Rejection::LimitReached { .. })), "{country}");
    }
    report(&mut store, "DE").expect("its first one");
    let message = pb::HitMessage::default().encode_to_vec();
    store.run(Command::HitMessage { id: hit_id(1), message, answers: true }).unwrap();
    report(&mut store, "FR").expect("in place of the one that was answered");
    assert!(matches!(report(&mut store, "FR"), Err(Rejection::LimitReached { .. })));
    assert_eq!(found(&store, Hits::Of(id(1)), None).len(), 2 * limits::UNANSWERED_HITS_MAX + 2);
    assert_eq!(full_hash(&store.view).unwrap(), store.meta().state_hash);
}

#[test]
fn an_attachment_is_there_once_all_of_it_is_and_goes_with_the_record_that_names_it() {
    let content: Vec<u8> = (0..limits::ATTACHMENT_CHUNK_BYTES + 7).map(|byte| byte as u8).collect();
    let hash = attachment::hash_of(&content);
    let mut alert = person(1, "arrest");
    let reference = pb::AttachmentReference {
        content_hash: attachment::hash_text(&hash),
        kind: code("attachment-kind", "photo"),
        media_type: "image/jpeg".into(),
        size_bytes: content.len() as u64,
        ..Default::default()
    };
    alert.attachments = Some(pb::AttachmentSection { attachments: vec![reference] });
    let create_with = |number: u8| {
        let mut alert = alert.clone();
        alert.id = id(number).to_string();
        alert.core.as_mut().unwrap().source.as_mut().unwrap().reference = format!("REF-{number}");
        create_alert(number, &alert)
    };
    let chunks: Vec<_> = content.chunks(limits::ATTACHMENT_CHUNK_BYTES).map(<[u8]>::to_vec).collect();
    let put = |number: u8, chunk: u32, bytes: &[u8]| Command::PutAttachmentChunk {
        id: id(number),
        hash,
        number: chunk,
        bytes: bytes.to_vec(),
    };
    let seal = |number: u8| Command::SealAttachment { id: id(number), hash };
    let mut store = Store::new();
    store.run(create_with(1)).unwrap();
    store.run(put(1, 0, &chunks[0])).unwrap();
    assert!(matches!(store.run(seal(1)), Err(Rejection::Invalid { .. })), "a chunk is missing");
    assert!(matches!(store.run(put(1, 1, &chunks[0])), Err(Rejection::Invalid { .. })), "longer than what is left");
    assert!(matches!(store.run(put(1, 2, &chunks[1])), Err(Rejection::Invalid { .. })), "beyond the end");
    assert_eq!(store.run_as(bureau("border-force"), put(1, 1, &chunks[1])), Err(Rejection::NotOwner));
    store.run(put(1, 1, &[0; 7])).unwrap();
    assert!(matches!(store.run(seal(1)), Err(Rejection::Invalid { .. })), "another content");
    assert_eq!(read_attachment(&store.view, id(1), &hash).unwrap(), None);
    store.run(put(1, 1, &chunks[1])).unwrap();
    let revision = store.meta().revision;
    assert_eq!(store.run(seal(1)).unwrap().revision, revision + 1);
    let told = FeedEntries::after(&store.view, revision).unwrap().next_entry().unwrap();
    assert_eq!(told.map(|(_, entry)| entry.change), Some(Change::Attachment { alert: id(1), hash }));
    assert_eq!(store.run(seal(1)).unwrap().outcome, Outcome::Unchanged);
    assert_eq!(store.run(put(1, 1, &[0; 7])).unwrap().outcome, Outcome::Unchanged, "what is sealed stays");
    assert_eq!(read_attachment(&store.view, id(1), &hash).unwrap(), Some(content.len() as u64));
    assert_eq!(read_attachment_chunk(&store.view, id(1), &hash, 1).unwrap(), Some(chunks[1].clone()));
    // Changes of its life leave it; new content that does not name it, a cancellation and an erasure do not.
    store
        .run(Command::Restrict {
            id: id(1),
            expected_version: 0,
            restriction: pb::Restriction::default().encode_to_vec(),
        })
        .unwrap();
    assert!(read_attachment(&store.view, id(1), &hash).unwrap().is_some());
    let version = store.stored(1).unwrap().header.version;
    let without = Command::Update { id: id(1), expected_version: version, alert: person(1, "arrest").encode_to_vec() };
    store.run(without).unwrap();
    assert_eq!(store.view.entries(Family::Attachments).count(), 0);
    for (number, end) in [(2, cancel(2)), (3, Command::Erase { id: id(3), ground: "order".into(), by: String::new() })]
    {
        store.run(create_with(number)).unwrap();
        store.run(put(number, 0, &chunks[0])).unwrap();
        store.run(put(number, 1, &chunks[1])).unwrap();
        store.run(seal(number)).unwrap();
        store.run(end).unwrap();
        assert_eq!(store.view.entries(Family::Attachments).count(), 0);
    }
    assert_eq!(full_hash(&store.view).unwrap(), store.meta().state_hash);
}
