//! Attachments: stored in chunks, and returned according to the reader's rights.

use alert_api::AnswerStream;
use alert_core::{
    alert::{
        Caller, Role,
        attachment::{hash_of, hash_text},
    },
    limits::ATTACHMENT_CHUNK_BYTES,
    pb,
    state::command::Command,
};
use futures::StreamExt;
use prost::Message;
use tonic::Status;

use super::{
    World, agreement_with_photos, caller,
    calls::{call, stream},
    change, code, context, nca, partner, person, reference, refusal_code, under,
};

fn photo() -> Vec<u8> {
    (0..ATTACHMENT_CHUNK_BYTES * 2 + 100).map(|byte| (byte / 7) as u8).collect()
}

/// An alert whose record names the photo and a set of fingerprints.
fn with_attachments(world: &World) -> String {
    let attachments = vec![reference(&photo(), "photo"), reference(b"ridges", "fingerprints")];
    let alert = pb::Alert { attachments: Some(pb::AttachmentSection { attachments }), ..person(1, "arrest") };
    world.create_alert(1, alert)
}

/// The messages of an upload, cut at odd places.
fn upload(sequence: u64, id: &str, promised: &[u8], sent: &[u8]) -> Vec<pb::PutAttachmentRequest> {
    let head = pb::PutAttachmentRequest {
        context: change(sequence),
        alert_id: id.into(),
        reference: Some(reference(promised, "photo")),
        ..Default::default()
    };
    let chunks =
        sent.chunks(300_001).map(|chunk| pb::PutAttachmentRequest { chunk: chunk.into(), ..Default::default() });
    std::iter::once(head).chain(chunks).collect()
}

async fn fetch(
    client: &mut pb::alert_service_client::AlertServiceClient<tonic::transport::Channel>,
    context: Option<pb::CallContext>,
    id: &str,
    content: &[u8],
) -> Result<(pb::AttachmentReference, Vec<u8>), Status> {
    let content_hash = hash_text(&hash_of(content));
    let request = pb::GetAttachmentRequest { context, alert_id: id.into(), content_hash, ..Default::default() };
    let mut stream = client.get_attachment(request).await?.into_inner();
    let (mut found, mut content) = (pb::AttachmentReference::default(), Vec::new());
    while let Some(part) = stream.message().await? {
        found = part.reference.unwrap_or(found);
        content.extend(part.chunk);
    }
    Ok((found, content))
}

#[tokio::test]
async fn an_attachment_comes_back_as_it_went_and_each_fetch_is_logged_alone() {
    let world = World::new();
    let id = with_attachments(&world);
    let mut client = world.alerts(nca()).await;
    let missing = fetch(&mut client, context(), &id, &photo()).await.unwrap_err();
    assert_eq!(missing.code(), tonic::Code::NotFound, "named, and not there yet");
    let put = client.put_attachment(tokio_stream::iter(upload(1, &id, &photo(), &photo()))).await.unwrap().into_inner();
    assert!(!put.answer.unwrap().token.is_empty());
    let again = client.put_attachment(tokio_stream::iter(upload(1, &id, &photo(), &photo()))).await;
    again.expect("a retry of the whole has one effect");
    world.audit.entries.lock().clear();
    let (found, content) = fetch(&mut client, context(), &id, &photo()).await.unwrap();
    assert_eq!((found, content), (reference(&photo(), "photo"), photo()));
    let entries = world.audit.entries.lock();
    assert_eq!(entries.len(), 1);
    assert_eq!((entries[0].operation, entries[0].disclosed[0].what.as_str()), ("get-attachment", "attachment"));
}

#[tokio::test]
async fn an_upload_sent_to_a_follower_goes_through_the_leader() {
    let leader = World::new();
    let id = with_attachments(&leader);
    let follower = leader.follower();
    let mut client = follower.alerts(nca()).await;
    client.put_attachment(tokio_stream::iter(upload(1, &id, &photo(), &photo()))).await.unwrap();
    assert_eq!(fetch(&mut client, context(), &id, &photo()).await.unwrap().1, photo());
}

#[tokio::test]
async fn another_content_than_was_promised_is_never_given_out() {
    let world = World::new();
    let id = with_attachments(&world);
    let mut client = world.alerts(nca()).await;
    let mut other = photo();
    *other.last_mut().unwrap() ^= 1;
    let longer = [photo(), vec![0]].concat();
    for (sequence, sent) in [(1, &other[..]), (2, &photo()[..100]), (3, &longer[..])] {
        let refused = client.put_attachment(tokio_stream::iter(upload(sequence, &id, &photo(), sent))).await;
        assert_eq!(refusal_code(refused), "REQUEST_INVALID");
    }
    let unnamed = client.put_attachment(tokio_stream::iter(upload(4, &id, b"unnamed", b"unnamed"))).await;
    assert_eq!(refusal_code(unnamed), "REQUEST_INVALID", "the record names no such attachment");
    let stranger = super::caller(Role::Bureau, "border-force");
    let mut strangers = world.alerts(stranger).await;
    let refused = strangers.put_attachment(tokio_stream::iter(upload(5, &id, &photo(), &photo()))).await;
    assert_eq!(refusal_code(refused), "NOT_OWNER");
    assert!(fetch(&mut client, context(), &id, &photo()).await.is_err());
    // What is left over from these does not spoil the right one.
    client.put_attachment(tokio_stream::iter(upload(6, &id, &photo(), &photo()))).await.unwrap();
    assert_eq!(fetch(&mut client, context(), &id, &photo()).await.unwrap().1, photo());
}

#[tokio::test]
async fn a_partner_fetches_what_its_agreement_gives_and_nothing_else_is_there() {
    let world = World::new();
    let id = with_attachments(&world);
    world.put_agreement(&agreement_with_photos("fr-1"));
    let mut bureau = world.alerts(nca()).await;
    bureau.put_attachment(tokio_stream::iter(upload(1, &id, &photo(), &photo()))).await.unwrap();
    let mut prints = upload(2, &id, b"ridges", b"ridges");
    prints[0].reference.as_mut().unwrap().kind = code("attachment-kind", "fingerprints");
    bureau.put_attachment(tokio_stream::iter(prints)).await.unwrap();
    assert!(fetch(&mut bureau, context(), &id, b"ridges").await.is_ok());

    let mut partner = world.alerts(partner()).await;
    assert_eq!(fetch(&mut partner, under("fr-1"), &id, &photo()).await.unwrap().1, photo());
    let withheld = fetch(&mut partner, under("fr-1"), &id, b"ridges").await.unwrap_err();
    let absent = fetch(&mut partner, under("fr-1"), &id, b"never there").await.unwrap_err();
    assert_eq!((withheld.code(), withheld.message()), (absent.code(), absent.message()));
    // A covert alert's attachments are as missing as the alert.
    let mut open_search = world.alerts(caller(Role::SearchOpen, "met")).await;
    world.cancel(&id);
    assert!(fetch(&mut open_search, context(), &id, &photo()).await.is_err(), "gone with the alert");
}

#[tokio::test]
async fn content_stops_flowing_once_its_alert_is_cancelled_or_the_agreement_suspended() {
    for (cancelled, code) in [(true, "NOT_FOUND"), (false, "AGREEMENT_NOT_IN_FORCE")] {
        let world = World::new();
        let id = with_attachments(&world);
        world.put_agreement(&agreement_with_photos("fr-1"));
        let mut bureau = world.alerts(nca()).await;
        bureau.put_attachment(tokio_stream::iter(upload(1, &id, &photo(), &photo()))).await.unwrap();
        let content_hash = hash_text(&hash_of(&photo()));
        let request = pb::GetAttachmentRequest {
            context: under("fr-1"),
            alert_id: id.clone(),
            content_hash,
            ..Default::default()
        };
        let mut parts = world.api.call(call(partner(), request)).await.unwrap().into_inner();
        assert!(parts.next().await.unwrap().unwrap().reference.is_some());
        assert_eq!(parts.next().await.unwrap().unwrap().chunk.len(), ATTACHMENT_CHUNK_BYTES);
        if cancelled {
            world.cancel(&id);
        } else {
            world.set_agreement("fr-1", pb::AgreementState::Suspended);
        }
        assert_eq!(refusal_code(parts.next().await.unwrap().map(tonic::Response::new)), code);
        assert!(parts.next().await.is_none());
    }
}

#[tokio::test]
async fn content_stops_flowing_at_a_node_that_cannot_prove_its_state_young() {
    let world = World::new();
    let id = with_attachments(&world);
    let mut bureau = world.alerts(nca()).await;
    bureau.put_attachment(tokio_stream::iter(upload(1, &id, &photo(), &photo()))).await.unwrap();
    let content_hash = hash_text(&hash_of(&photo()));
    let request = pb::GetAttachmentRequest { context: context(), alert_id: id, content_hash, ..Default::default() };
    let mut parts = world.api.call(call(nca(), request)).await.unwrap().into_inner();
    parts.next().await.unwrap().unwrap();
    parts.next().await.unwrap().unwrap();
    *world.store.staleness.lock() = Some(std::time::Duration::from_millis(1100));
    assert_eq!(refusal_code(parts.next().await.unwrap().map(tonic::Response::new)), "BEHIND");
}

/// The feed of `viewer` behind `cursor`; without one from now on.
async fn follow(
    world: &World,
    viewer: Caller,
    context: Option<pb::CallContext>,
    cursor: Vec<u8>,
) -> AnswerStream<pb::WatchResponse> {
    let watch = pb::WatchRequest { context, cursor, ..Default::default() };
    world.api.call(stream(viewer, watch)).await.unwrap().into_inner()
}

/// Alert and version of the next upserts.
async fn upserts(feed: &mut AnswerStream<pb::WatchResponse>, count: usize) -> Vec<(String, u64)> {
    let mut told = Vec::new();
    while told.len() < count {
        let message = feed.next().await.unwrap().expect("the feed goes on");
        let Some(pb::watch_response::Item::Events(events)) = message.item else { continue };
        for event in events.events {
            let Some(pb::feed_event::Change::Upsert(record)) = event.change else { panic!("a removal") };
            told.push((event.alert_id, record.info.unwrap().version));
        }
    }
    told
}

#[tokio::test]
async fn an_attachment_that_comes_after_its_alert_is_told_to_whoever_sees_the_alert() {
    let world = World::new();
    let mut owners = follow(&world, nca(), context(), Vec::new()).await;
    let mut open_desks = follow(&world, caller(Role::SearchOpen, "met"), context(), Vec::new()).await;
    let said = owners.next().await.unwrap().unwrap().item;
    let Some(pb::watch_response::Item::Progress(start)) = said else { panic!("no progress mark") };
    let open = with_attachments(&world);
    let attachments = vec![reference(&photo(), "photo")];
    let covert = pb::Alert { attachments: Some(pb::AttachmentSection { attachments }), ..person(2, "discreet-check") };
    let covert = world.create_alert(2, covert);
    let mut bureau = world.alerts(nca()).await;
    for (sequence, id) in [(1, &open), (2, &covert)] {
        bureau.put_attachment(tokio_stream::iter(upload(sequence, id, &photo(), &photo()))).await.unwrap();
    }
    let next = world.create(3, "arrest");
    let first = |id: &String| (id.clone(), 1u64);
    assert_eq!(upserts(&mut owners, 5).await, [&open, &covert, &open, &covert, &next].map(first));
    assert_eq!(upserts(&mut open_desks, 3).await, [&open, &open, &next].map(first));

    // Who comes after a later change hears of the attachment with that one.
    let alert = person(1, "arrest").encode_to_vec();
    world.run(nca(), Command::Update { id: open.parse().unwrap(), expected_version: 1, alert });
    let mut late = follow(&world, nca(), context(), start.cursor).await;
    let told = [first(&open), first(&covert), first(&covert), first(&next), (open, 2)];
    assert_eq!(upserts(&mut late, 5).await, told);
}

#[tokio::test]
async fn a_partner_is_not_told_of_an_attachment_that_is_withheld_from_it() {
    let world = World::new();
    world.put_agreement(&agreement_with_photos("fr-1"));
    let mut feed = follow(&world, partner(), under("fr-1"), Vec::new()).await;
    let id = with_attachments(&world);
    let mut bureau = world.alerts(nca()).await;
    for (sequence, content) in [(1, &b"ridges"[..]), (2, &photo()[..])] {
        bureau.put_attachment(tokio_stream::iter(upload(sequence, &id, content, content))).await.unwrap();
    }
    let next = world.create(2, "arrest");
    let told = [&id, &id, &next].map(|id| (id.clone(), 1u64));
    assert_eq!(upserts(&mut feed, 3).await, told, "the alert, its photo, and no fingerprints");
}
