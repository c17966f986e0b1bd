//! Partners: they need an agreement in force and a node with fresh state. They get encrypted tokens and no revisions.

use std::{sync::atomic::Ordering, time::Duration};

use alert_api::ApiOptions;
use alert_core::{
    alert::{Role, time::from_ms},
    pb::{self, hit_service_client::HitServiceClient},
    state::command::Command,
};
use alert_runtime::limits::ANSWER_STEP;
use tokio::time::Instant;
use tonic::Code;

use super::{
    World, agreement, caller, change, change_under, code, context, hit, nca, partner, person, refusal, refusal_code,
    search, under, world::START_MS,
};

fn get(agreement: &str, id: &str) -> pb::GetRequest {
    pb::GetRequest { context: under(agreement), alert_id: id.into(), ..Default::default() }
}

#[tokio::test]
async fn an_agreement_must_be_the_partners_own_in_force_and_for_the_purpose() {
    let world = World::new();
    let mut client = world.search(partner()).await;
    let missing = client.search(search(context())).await;
    assert_eq!(refusal_code(missing), "CONTEXT_INVALID");
    assert_eq!(refusal_code(client.search(search(under("fr-1"))).await), "AGREEMENT_UNKNOWN");

    world.agree("fr-1");
    client.search(search(under("fr-1"))).await.unwrap();
    let mut other = partner();
    other.country = "DE".into();
    assert_eq!(refusal_code(world.search(other).await.search(search(under("fr-1"))).await), "AGREEMENT_UNKNOWN");

    let mut wrong_purpose = search(under("fr-1"));
    wrong_purpose.context.as_mut().unwrap().purpose = code("purpose", "police-check");
    assert_eq!(refusal_code(client.search(wrong_purpose).await), "PURPOSE_NOT_ALLOWED");

    for (state, sentence) in [
        (pb::AgreementState::Suspended, "the agreement is suspended"),
        (pb::AgreementState::Ended, "the agreement has ended"),
    ] {
        world.set_agreement("fr-1", state);
        let refused = refusal(client.search(search(under("fr-1"))).await);
        assert_eq!(refused, (Code::PermissionDenied, "AGREEMENT_NOT_IN_FORCE".into(), sentence.into()));
    }
}

#[tokio::test]
async fn an_agreement_begins_for_all_nodes_together_whatever_the_clock_of_one_says() {
    let world = World::new();
    let begins_ms = START_MS + 86_400_000;
    let agreement = pb::Agreement { valid_from: Some(from_ms(begins_ms)), ..agreement("fr-1") };
    world.put_agreement(&agreement);
    world.clock.0.store(begins_ms, Ordering::Relaxed);
    let mut client = world.search(partner()).await;
    assert_eq!(refusal_code(client.search(search(under("fr-1"))).await), "AGREEMENT_NOT_IN_FORCE");
    // The log says that it is time.
    world.run(nca(), Command::Due);
    client.search(search(under("fr-1"))).await.unwrap();
}

#[tokio::test]
async fn a_node_that_cannot_prove_its_state_young_serves_no_partner_at_any_level() {
    let world = World::new();
    world.agree("fr-1");
    let id = world.create(1, "arrest");
    let mut client = world.alerts(partner()).await;
    let token = client.get(get("fr-1", &id)).await.unwrap().into_inner().answer.unwrap().token;
    for staleness in [None, Some(Duration::from_millis(1001))] {
        *world.store.staleness.lock() = staleness;
        for level in [pb::ReadLevel::Session, pb::ReadLevel::Bounded, pb::ReadLevel::Linearizable] {
            let read = pb::ReadOptions { level: level as i32, token: token.clone(), ..Default::default() };
            let refused = client.get(pb::GetRequest { read: Some(read), ..get("fr-1", &id) }).await;
            assert_eq!(refusal_code(refused), "NO_QUORUM", "{staleness:?} {level:?}");
        }
    }
    let mut national = world.alerts(caller(Role::Search, "met")).await;
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Local as i32, ..Default::default() });
    national.get(pb::GetRequest { context: context(), read, alert_id: id, ..Default::default() }).await.unwrap();
}

/// Time that stands still but for what is waited for: a search and its refusal cost none.
#[tokio::test(start_paused = true)]
async fn answers_and_refusals_to_partners_leave_at_whole_steps() {
    let world = World::new();
    world.agree("fr-1");
    let mut client = world.search(partner()).await;
    let began = Instant::now();
    client.search(search(under("fr-1"))).await.unwrap();
    let answered = began.elapsed();
    assert!((ANSWER_STEP..ANSWER_STEP * 2).contains(&answered), "{answered:?}");
    let began = Instant::now();
    client.search(search(under("fr-2"))).await.unwrap_err();
    let refused = began.elapsed();
    assert!((ANSWER_STEP..ANSWER_STEP * 2).contains(&refused), "{refused:?}");

    let mut national = world.search(caller(Role::Search, "met")).await;
    let began = Instant::now();
    national.search(search(context())).await.unwrap();
    assert!(began.elapsed() < ANSWER_STEP);
}

#[tokio::test(start_paused = true)]
async fn answers_to_national_callers_leave_at_whole_steps_where_the_policy_says_so() {
    let world = World::with(ApiOptions { national_answers_in_steps: true, ..ApiOptions::default() });
    let mut national = world.search(caller(Role::Search, "met")).await;
    let began = Instant::now();
    national.search(search(context())).await.unwrap();
    assert!((ANSWER_STEP..ANSWER_STEP * 2).contains(&began.elapsed()), "{:?}", began.elapsed());
}

#[tokio::test]
async fn partners_may_not_ask_for_the_local_level() {
    let world = World::new();
    world.agree("fr-1");
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Local as i32, ..Default::default() });
    let refused = world.search(partner()).await.search(pb::SearchRequest { read, ..search(under("fr-1")) }).await;
    assert_eq!(
        refusal(refused),
        (Code::PermissionDenied, "LEVEL_NOT_ALLOWED".into(), "partners may not use the local read level".into())
    );
}

#[tokio::test]
async fn a_partner_gets_the_fields_of_its_agreement_and_no_revisions() {
    let world = World::new();
    world.agree("fr-1");
    let id = world.create(1, "arrest");
    let mut client = world.alerts(partner()).await;
    let first = client.get(get("fr-1", &id)).await.unwrap().into_inner();
    let second = client.get(get("fr-1", &id)).await.unwrap().into_inner();
    let (answer, record) = (first.answer.unwrap(), first.record.unwrap());
    assert_eq!((answer.revision, record.info.as_ref().unwrap().revision), (0, 0));
    assert_ne!(answer.token, second.answer.unwrap().token, "a token does not tell whether anything happened");
    assert_eq!(answer.rules.unwrap().agreement, 1);
    let alert = record.alert.unwrap();
    assert_eq!(alert.id, id);
    assert!(alert.identities.is_some() && alert.internal.is_none());
    assert!(record.sections_withheld.contains(&"internal".to_owned()), "{:?}", record.sections_withheld);

    let found = world.search(partner()).await.search(search(under("fr-1"))).await.unwrap().into_inner();
    let source = &found.sources[0];
    assert_eq!((source.source.as_str(), source.status()), ("uk-alert-store", pb::SourceStatus::Complete));
    assert_eq!(source.candidates.len(), 1);
    assert!(source.candidates[0].owner.is_none(), "the agreement gives no right to the owner");
}

#[tokio::test]
async fn who_linked_two_alerts_and_why_is_for_the_owner_alone() {
    let world = World::new();
    world.agree("fr-1");
    let met = || caller(Role::Bureau, "met");
    let own = world.create(1, "arrest");
    let mut theirs = person(2, "arrest");
    theirs.core.as_mut().unwrap().owner.as_mut().unwrap().authority = code("authority", "met");
    let create = pb::CreateRequest { context: change(1), alert: Some(theirs), as_draft: false };
    let theirs = world.alerts(met()).await.create(create).await.unwrap().into_inner().alert_id;
    let request = pb::LinkRequest {
        context: change(1),
        alert_a: own.clone(),
        alert_b: theirs.clone(),
        kind: code("link-kind", "same-case"),
        note: "both at one address".into(),
    };
    let whole = world.alerts(nca()).await.link(request.clone()).await.unwrap().into_inner().link.unwrap();
    assert_eq!((whole.created_by.as_str(), whole.note.as_str()), ("officer-7", "both at one address"));

    let outline = pb::Link { created_by: String::new(), note: String::new(), owner: None, ..whole.clone() };
    let viewers = [(nca(), context(), &whole), (met(), context(), &outline), (partner(), under("fr-1"), &outline)];
    for (viewer, context, expected) in viewers {
        let get = pb::GetRequest { context, alert_id: own.clone(), with_links: true, ..Default::default() };
        let links = world.alerts(viewer.clone()).await.get(get).await.unwrap().into_inner().links;
        assert_eq!((links.len(), links.first()), (1, Some(expected)), "{viewer}");
    }
    // Linked again from the other side, they keep the link that there is.
    let again = pb::LinkRequest { context: change(2), alert_a: theirs, alert_b: own, ..request };
    assert_eq!(world.alerts(met()).await.link(again).await.unwrap().into_inner().link, Some(outline));
}

#[tokio::test]
async fn a_receipt_tells_a_partner_nothing_and_comes_back_as_the_place_it_stands_for() {
    let world = World::new();
    world.agree("fr-1");
    let id = world.create(1, "arrest");
    let mut client = world.alerts(partner()).await;
    let mut receipts = Vec::new();
    for _ in 0..12 {
        receipts.push(client.get(get("fr-1", &id)).await.unwrap().into_inner().answer.unwrap().receipt);
    }
    assert!(
        receipts.iter().all(|receipt| receipt.len() == receipts[0].len()),
        "the twelfth is no longer than the first"
    );
    assert!(receipts.iter().all(|receipt| !receipt.contains("receipt-")), "{receipts:?}");
    let mut hits = HitServiceClient::new(world.channel(partner()).await);
    let request = |sequence: u64, receipt: &str| pb::ReportHitRequest {
        context: change_under("fr-1", sequence),
        hit: Some(pb::Hit { receipt: receipt.into(), ..hit(&id) }),
    };
    let reported = hits.report(request(1, &receipts[2])).await.unwrap().into_inner().hit.unwrap();
    assert_eq!(reported.receipt.len(), receipts[2].len(), "the partner gets it sealed again");
    let place = "receipt-3-00000000";
    assert_eq!(refusal_code(hits.report(request(2, place)).await), "REQUEST_INVALID", "no guessing of places");
    assert_eq!(refusal_code(hits.report(request(3, "abcd")).await), "REQUEST_INVALID");
    let mut bureau = HitServiceClient::new(world.channel(nca()).await);
    let get = pb::GetHitRequest { context: context(), hit_id: reported.id, ..Default::default() };
    assert_eq!(bureau.get(get).await.unwrap().into_inner().hit.unwrap().receipt, place, "the place in the log");
}

#[tokio::test]
async fn a_covert_alert_is_a_missing_one_everywhere() {
    let world = World::new();
    world.agree("fr-1");
    let open = world.create(1, "arrest");
    let covert = world.create(2, "discreet-check");
    let missing = "0190b0a2-7c3d-7000-8000-00000000000a";
    let mut client = world.alerts(partner()).await;
    let hidden = refusal(client.get(get("fr-1", &covert)).await);
    assert_eq!(hidden, refusal(client.get(get("fr-1", missing)).await));
    let list = pb::ListRequest { context: under("fr-1"), ..Default::default() };
    let listed = client.list(list).await.unwrap().into_inner();
    let ids: Vec<_> = listed.records.iter().map(|record| record.info.as_ref().unwrap().id.clone()).collect();
    assert_eq!(ids, [open]);
    let query = Some(pb::Query { any_number: "500000002".into(), ..Default::default() });
    let searched = pb::SearchRequest { query, ..search(under("fr-1")) };
    let found = world.search(partner()).await.search(searched.clone()).await.unwrap().into_inner();
    assert!(found.sources[0].candidates.is_empty());

    // The open search role is in the same position, the national one is not.
    let context = context();
    let request = |id: &str| pb::GetRequest { context: context.clone(), alert_id: id.into(), ..Default::default() };
    let mut open_search = world.alerts(caller(Role::SearchOpen, "met")).await;
    assert_eq!(refusal(open_search.get(request(&covert)).await), refusal(open_search.get(request(missing)).await));
    let history = |id: &str| pb::HistoryRequest { context: context.clone(), alert_id: id.into(), ..Default::default() };
    assert_eq!(refusal(open_search.history(history(&covert)).await), hidden);
    let mut national = world.alerts(caller(Role::Search, "met")).await;
    national.get(request(&covert)).await.unwrap();
    let searched = pb::SearchRequest { context: context.clone(), ..searched };
    let found = world.search(caller(Role::Search, "met")).await.search(searched).await.unwrap().into_inner();
    assert_eq!(found.sources[0].candidates.len(), 1);
}

#[tokio::test]
async fn a_source_that_the_store_does_not_hold_is_named_and_not_silently_left_out() {
    let world = World::new();
    world.agree("fr-1");
    let asked =
        pb::SearchRequest { sources: vec!["uk-alert-store".into(), "elsewhere".into()], ..search(under("fr-1")) };
    let found = world.search(partner()).await.search(asked).await.unwrap().into_inner();
    let statuses: Vec<_> = found.sources.iter().map(|source| (source.source.as_str(), source.status())).collect();
    assert_eq!(
        statuses,
        [("uk-alert-store", pb::SourceStatus::Complete), ("elsewhere", pb::SourceStatus::NotEntitled)]
    );
}
