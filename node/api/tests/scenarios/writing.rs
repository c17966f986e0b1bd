//! Writes: deduplication by request id, typed responses and the caller's rights.

use std::{sync::atomic::Ordering, time::Duration};

use alert_api::detail_of;
use alert_core::{
    alert::{Role, time::from_ms},
    limits::{LONG_TEXT_BYTES_MAX, SHORT_TEXT_BYTES_MAX},
    pb::{self, hit_service_client::HitServiceClient},
    state::command::Command,
};
use alert_runtime::{
    backend::{Leadership, ProposeError},
    seam::Clock,
};
use prost::Message;
use tonic::{Code, Request};

use super::{
    World, caller, change, change_under, code, context, create, hit, nca, partner, person, refusal, refusal_code, under,
};

fn cancel(sequence: u64, id: &str) -> pb::CancelRequest {
    pb::CancelRequest {
        context: change(sequence),
        alert_id: id.into(),
        expected_version: 0,
        reason: code("deletion-reason", "executed"),
    }
}

#[tokio::test]
async fn an_alert_lives_from_creation_to_its_tombstone() {
    let world = World::new();
    let mut alerts = world.alerts(nca()).await;
    let created = alerts.create(create(1, 1)).await.unwrap().into_inner();
    assert_eq!((created.version, created.state()), (1, pb::AlertState::Active));
    let answer = created.answer.unwrap();
    assert_eq!((answer.revision, answer.level()), (1, pb::ReadLevel::Linearizable));

    let mut alert = person(1, "arrest");
    alert.id = created.alert_id.clone();
    alert.core.as_mut().unwrap().source.as_mut().unwrap().source_version = 2;
    let update = pb::UpdateRequest { context: change(2), alert: Some(alert), expected_version: 1 };
    assert_eq!(alerts.update(update.clone()).await.unwrap().into_inner().version, 2);
    let (grpc, code_name, message) = refusal(alerts.update(pb::UpdateRequest { context: change(3), ..update }).await);
    assert_eq!(
        (grpc, code_name.as_str(), message.as_str()),
        (
            Code::Aborted,
            "VERSION_CONFLICT",
            "version conflict: the current version is 2; get the record and update again"
        )
    );

    let restriction = pb::Restriction {
        kind: pb::RestrictionKind::Suspended as i32,
        territories: vec![pb::Party { code: "FR".into() }],
        requested_by: "desk".into(),
        decision: "court order 7".into(),
        ..Default::default()
    };
    let restrict = pb::RestrictRequest {
        context: change(4),
        alert_id: created.alert_id.clone(),
        expected_version: 0,
        restriction: Some(restriction),
    };
    assert_eq!(alerts.restrict(restrict).await.unwrap().into_inner().version, 3);
    let cancelled = alerts.cancel(cancel(5, &created.alert_id)).await.unwrap().into_inner();
    assert_eq!(cancelled.state(), pb::AlertState::Deleted);
    let get = pb::GetRequest { context: context(), alert_id: created.alert_id.clone(), ..Default::default() };
    let tombstone = alerts.get(get.clone()).await.unwrap().into_inner().record.unwrap();
    assert!(tombstone.alert.unwrap().identities.is_none());
    let mut search = world.alerts(caller(Role::Search, "met")).await;
    assert_eq!(refusal_code(search.get(get).await), "NOT_FOUND");
    assert_eq!(refusal_code(alerts.cancel(cancel(6, &created.alert_id)).await), "WRONG_STATE");
}

#[tokio::test]
async fn a_retry_has_one_effect_and_a_reused_id_is_refused() {
    let world = World::new();
    let mut alerts = world.alerts(nca()).await;
    let first = alerts.create(create(1, 1)).await.unwrap().into_inner();
    let again = alerts.create(create(1, 1)).await.unwrap().into_inner();
    assert_eq!((first.alert_id, first.repeated_request), (again.alert_id, false));
    assert!(again.repeated_request);
    assert_eq!(refusal_code(alerts.create(create(1, 2)).await), "REQUEST_ID_REUSED");
    assert_eq!(refusal_code(alerts.create(create(2, 1)).await), "DUPLICATE_SOURCE");
}

#[tokio::test]
async fn a_retry_is_answered_though_what_it_asks_for_would_be_refused_by_now() {
    let world = World::new();
    let mut alerts = world.alerts(nca()).await;
    let alert_id = alerts.create(create(1, 1)).await.unwrap().into_inner().alert_id;
    let restriction = pb::Restriction {
        kind: pb::RestrictionKind::Suspended as i32,
        territories: vec![pb::Party { code: "FR".into() }],
        requested_by: "desk".into(),
        decision: "court order 7".into(),
        until: Some(from_ms(world.clock.wall_ms() + 2_000)),
        ..Default::default()
    };
    let restrict = |sequence| pb::RestrictRequest {
        context: change(sequence),
        alert_id: alert_id.clone(),
        expected_version: 0,
        restriction: Some(restriction.clone()),
    };
    assert_eq!(alerts.restrict(restrict(2)).await.unwrap().into_inner().version, 2);
    world.clock.0.fetch_add(3_000, Ordering::Relaxed);
    assert_eq!(refusal_code(alerts.restrict(restrict(3)).await), "REQUEST_INVALID");
    let again = alerts.restrict(restrict(2)).await.unwrap().into_inner();
    assert_eq!((again.version, again.repeated_request), (2, true));
}

#[tokio::test]
async fn a_change_that_new_rules_overtake_is_judged_by_them() {
    let world = World::new();
    let mut alerts = world.alerts(nca()).await;
    let id = alerts.create(create(1, 1)).await.unwrap().into_inner().alert_id;
    world.withdraw_reason_meanwhile("warrant-first-instance");
    let alert = Some(pb::Alert { id, ..person(1, "arrest") });
    let update = pb::UpdateRequest { context: change(2), alert, expected_version: 1 };
    let updated = alerts.update(update).await.unwrap().into_inner();
    assert_eq!((updated.version, updated.repeated_request), (2, false), "an alert keeps the codes that it had");
}

#[tokio::test]
async fn an_answer_that_was_lost_is_fetched_under_the_same_request_id() {
    let world = World::new();
    *world.store.lose_answers.lock() = 1;
    let created = world.alerts(nca()).await.create(create(1, 1)).await.unwrap().into_inner();
    assert!(created.repeated_request, "the second attempt met the first one's answer");
    assert_eq!(world.store.proposals.load(Ordering::Relaxed), 2);
    let list = pb::ListRequest { context: context(), ..Default::default() };
    assert_eq!(world.alerts(nca()).await.list(list).await.unwrap().into_inner().records.len(), 1);
}

#[tokio::test]
async fn a_change_whose_caller_hung_up_is_on_record() {
    let world = World::new();
    *world.store.hangs.lock() = true;
    let mut alerts = world.alerts(nca()).await;
    let asking = tokio::spawn(async move { alerts.create(create(1, 1)).await });
    world.store.applied.subscribe().wait_for(|applied| applied.revision > 0).await.unwrap();
    asking.abort();
    let is_recorded = || {
        let entries = world.audit.entries.lock();
        let told = ("create", Code::Cancelled, true);
        entries.iter().any(|entry| (entry.operation, entry.outcome, entry.may_have_changed) == told)
    };
    tokio::time::timeout(Duration::from_secs(60), async {
        while !is_recorded() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    })
    .await
    .expect("nobody would know who made it");
}

#[tokio::test]
async fn hits_on_covert_alerts_are_there_for_those_who_may_know_of_them() {
    let world = World::new();
    let covert = world.create(1, "discreet-check");
    let mut reporter = HitServiceClient::new(world.channel(caller(Role::Search, "met")).await);
    let report = pb::ReportHitRequest { context: change(1), hit: Some(hit(&covert)) };
    let hit_id = reporter.report(report).await.unwrap().into_inner().hit.unwrap().id;
    let mut open = HitServiceClient::new(world.channel(caller(Role::SearchOpen, "met")).await);
    let get = pb::GetHitRequest { context: context(), hit_id, ..Default::default() };
    let list = pb::ListHitsRequest { context: context(), ..Default::default() };
    reporter.get(get.clone()).await.unwrap();
    assert_eq!(reporter.list(list.clone()).await.unwrap().into_inner().hits.len(), 1);
    assert_eq!(refusal_code(open.get(get).await), "NOT_FOUND");
    assert!(open.list(list).await.unwrap().into_inner().hits.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_change_is_held_while_there_is_no_leader() {
    let world = World::new();
    world.store.leadership.send_replace(Leadership::Unknown);
    let mut alerts = world.alerts(nca()).await;
    let mut request = Request::new(create(1, 1));
    request.set_timeout(Duration::from_millis(400));
    let status = alerts.create(request).await.unwrap_err();
    let detail = detail_of(&status).unwrap();
    assert_eq!((status.code(), detail.code.as_str()), (Code::Unavailable, "NO_LEADER"));
    assert!(detail.retryable && !detail.maybe_applied);

    let held = tokio::spawn(async move { alerts.create(create(1, 1)).await });
    tokio::task::yield_now().await;
    world.store.next_proposals.lock().push_back(Some(ProposeError::NotLeader { hint: None }));
    world.store.leadership.send_replace(Leadership::Me { term: 2 });
    assert_eq!(held.await.unwrap().unwrap().into_inner().version, 1);
}

#[tokio::test(start_paused = true)]
async fn an_outcome_that_stays_unknown_says_so() {
    let world = World::new();
    world.store.next_proposals.lock().extend(std::iter::repeat_n(Some(ProposeError::MaybeApplied), 1000));
    let mut request = Request::new(create(1, 1));
    request.set_timeout(Duration::from_millis(300));
    let detail = detail_of(&world.alerts(nca()).await.create(request).await.unwrap_err()).unwrap();
    assert_eq!(detail.code, "MAYBE_APPLIED");
    assert!(detail.retryable && detail.maybe_applied);
}

#[tokio::test]
async fn a_full_queue_says_when_to_come_back() {
    let world = World::of("GB", World::new().clock.clone());
    let retry_after = Duration::from_millis(250);
    world.store.next_proposals.lock().push_back(Some(ProposeError::Overloaded { retry_after }));
    let status = world.alerts(nca()).await.create(create(1, 1)).await.unwrap_err();
    let detail = detail_of(&status).unwrap();
    assert_eq!((status.code(), detail.code.as_str()), (Code::ResourceExhausted, "OVERLOADED"));
    assert_eq!(detail.retry_after.unwrap().nanos, 250_000_000);
    assert_eq!(world.audit.outcomes(1).await, [Code::ResourceExhausted]);
    assert!(world.audit.intents.lock().is_empty());
}

#[tokio::test]
async fn a_write_commits_with_its_audit_record_and_does_not_wait_for_the_audit_disk() {
    let world = World::of("GB", World::new().clock.clone());
    let mut alerts = world.alerts(nca()).await;
    *world.audit.hangs.lock() = true;
    let created = alerts.create(create(1, 1)).await.unwrap().into_inner();
    assert!(created.answer.unwrap().receipt.starts_with("change-"));

    // A retry and a rejection change nothing, so only this node logs them.
    *world.audit.hangs.lock() = false;
    assert!(alerts.create(create(1, 1)).await.unwrap().into_inner().repeated_request);
    alerts.cancel(cancel(2, "0190b0a2-7c3d-7000-8000-00000000000a")).await.unwrap_err();
    assert_eq!((world.audit.entries.lock().len(), world.audit.intents.lock().len()), (2, 0));
    let [(record, changed)] = &world.store.committed()[..] else { panic!("one change") };
    assert_eq!((&*record.operation, &record.context, changed), ("create", &change(1), &vec![created.alert_id]));

    *world.audit.broken.lock() = true;
    let detail = detail_of(&alerts.create(create(1, 1)).await.unwrap_err()).unwrap();
    assert_eq!((detail.code.as_str(), detail.maybe_applied), ("AUDIT_UNAVAILABLE", true));
}

#[tokio::test]
async fn a_committed_record_names_the_children_that_a_cancellation_ends_and_both_ends_of_a_link() {
    let world = World::of("GB", World::new().clock.clone());
    let (mut alerts, mut child) = (world.alerts(nca()).await, create(1, 2));
    let (parent, other) = (world.create(1, "arrest"), world.create(3, "arrest"));
    child.alert.as_mut().unwrap().core.as_mut().unwrap().parent_alert_id = parent.clone();
    let child = alerts.create(child).await.unwrap().into_inner().alert_id;
    let link = pb::LinkRequest {
        context: change(2),
        alert_a: parent.clone(),
        alert_b: other.clone(),
        kind: code("link-kind", "same-case"),
        ..Default::default()
    };
    let link_id = alerts.link(link).await.unwrap().into_inner().link.unwrap().id;
    alerts.unlink(pb::UnlinkRequest { context: change(3), link_id }).await.unwrap();
    alerts.cancel(cancel(4, &parent)).await.unwrap();
    let committed = world.store.committed();
    for (record, _) in &committed[1..3] {
        assert!(record.disclosed.iter().map(|it| &it.alert_id).eq([&parent, &other]), "{record:?}");
    }
    assert_eq!(committed[3].1, [parent, child]);
}

#[tokio::test]
async fn the_audit_log_keeps_no_content_of_records() {
    let world = World::new();
    let created = world.alerts(nca()).await.create(create(1, 1)).await.unwrap().into_inner();
    let [(record, changed)] = world.store.committed().try_into().unwrap();
    let asked = pb::CreateRequest::decode(record.asked.as_slice()).unwrap().alert.unwrap();
    assert_eq!(asked.core.unwrap().source.unwrap().reference, "REF-1");
    assert!(asked.identities.is_none());
    assert_eq!((record.operation.as_str(), changed), ("create", vec![created.alert_id]));
}

#[tokio::test]
async fn only_the_owner_changes_an_alert_and_a_hidden_one_is_a_missing_one() {
    let world = World::new();
    let visible = world.create(1, "arrest");
    let mut other = world.alerts(caller(Role::Bureau, "met")).await;
    let refused = refusal(other.cancel(cancel(1, &visible)).await);
    assert_eq!((refused.0, refused.1.as_str()), (Code::PermissionDenied, "NOT_OWNER"));
    world.alerts(nca()).await.cancel(cancel(1, &visible)).await.unwrap();
    // A tombstone is the owner's alone.
    let hidden = refusal(other.cancel(cancel(2, &visible)).await);
    let missing = refusal(other.cancel(cancel(3, "0190b0a2-7c3d-7000-8000-00000000000a")).await);
    assert_eq!(hidden, missing);
}

#[tokio::test]
async fn whoever_submits_an_alert_does_not_approve_it() {
    let world = World::new();
    let mut alerts = world.alerts(nca()).await;
    let draft = alerts.create(pb::CreateRequest { as_draft: true, ..create(1, 1) }).await.unwrap().into_inner();
    let alert_id = draft.alert_id;
    let submit = pb::SubmitRequest { context: change(2), alert_id: alert_id.clone(), ..Default::default() };
    assert_eq!(alerts.submit(submit).await.unwrap().into_inner().state(), pb::AlertState::PendingReview);
    let approve =
        |sequence| pb::ApproveRequest { context: change(sequence), alert_id: alert_id.clone(), ..Default::default() };
    assert_eq!(refusal_code(alerts.approve(approve(3)).await), "REQUEST_INVALID");
    let mut second_officer = approve(4);
    second_officer.context.as_mut().unwrap().officer_ref = "officer-8".into();
    assert_eq!(alerts.approve(second_officer).await.unwrap().into_inner().state(), pb::AlertState::Active);
}

#[tokio::test]
async fn neither_a_machine_nor_a_name_from_another_application_is_a_second_officer() {
    use std::sync::Arc;

    use alert_api::{ApiResult, OfficerPolicy, Verified};
    /// Accepts the token `NAME@APPLICATION`.
    struct Pairwise;
    impl OfficerPolicy for Pairwise {
        fn verify<'a>(
            &'a self,
            _: &'a super::Caller,
            token: &'a str,
        ) -> alert_runtime::backend::BoxFuture<'a, ApiResult<Option<Verified>>> {
            let verified = token.split_once('@').map(|(name, application)| Verified {
                name: name.into(),
                by: "issuer".into(),
                application: application.into(),
                is_machine: name == "machine",
                ..Default::default()
            });
            Box::pin(async { Ok(verified) })
        }

        fn guards_reviews(&self) -> bool {
            true
        }
    }
    fn signed<M>(token: &str, message: M) -> tonic::Request<M> {
        let mut request = tonic::Request::new(message);
        request.metadata_mut().insert("authorization", format!("Bearer {token}").parse().unwrap());
        request
    }
    let leader = World::of("GB", Arc::new(super::fake::FakeClock(super::world::START_MS.into())));
    let follower = leader.follower();
    follower.api.officer_policy().get_or_init(|| Arc::new(Pairwise));
    let mut alerts = follower.alerts(nca()).await;
    let create = pb::CreateRequest { as_draft: true, ..create(1, 1) };
    let id = alerts.create(signed("machine@desk", create)).await.unwrap().into_inner().alert_id;
    let submit = pb::SubmitRequest { context: change(2), alert_id: id.clone(), ..Default::default() };
    assert_eq!(refusal_code(alerts.submit(signed("machine@desk", submit.clone())).await), "OFFICER_UNVERIFIED");
    alerts.submit(signed("x@desk", submit)).await.unwrap();
    let mut approve = async |sequence, token| {
        let request = pb::ApproveRequest { context: change(sequence), alert_id: id.clone(), ..Default::default() };
        alerts.approve(signed(token, request)).await
    };
    assert_eq!(refusal_code(approve(3, "machine@desk").await), "OFFICER_UNVERIFIED");
    let refusal = alert_api::detail_of(&approve(4, "y@cases").await.unwrap_err()).unwrap();
    assert!(refusal.faults[0].message.contains("may be one person"), "{refusal:?}");
    assert_eq!(approve(5, "y@desk").await.unwrap().into_inner().state(), pb::AlertState::Active);
}

#[tokio::test]
async fn what_is_written_about_the_life_of_an_alert_has_its_limits() {
    let world = World::new();
    let alert_id = world.create(1, "arrest");
    let mut alerts = world.alerts(nca()).await;
    let (short, long) = ("x".repeat(SHORT_TEXT_BYTES_MAX + 1), "x".repeat(LONG_TEXT_BYTES_MAX + 1));
    let submit =
        pb::SubmitRequest { context: change(1), alert_id: alert_id.clone(), note: long.clone(), ..Default::default() };
    let approve =
        pb::ApproveRequest { context: change(2), alert_id: alert_id.clone(), note: long.clone(), ..Default::default() };
    let reject =
        pb::RejectRequest { context: change(3), alert_id: alert_id.clone(), note: long.clone(), ..Default::default() };
    let extend = |sequence, reviewed_by: &str, assessment: &str| pb::ExtendRequest {
        context: change(sequence),
        alert_id: alert_id.clone(),
        reviewed_by: reviewed_by.into(),
        assessment: assessment.into(),
        ..Default::default()
    };
    let erase = pb::EraseRequest { context: change(6), alert_id: alert_id.clone(), ground: long.clone() };
    let refused = [
        alerts.submit(submit).await,
        alerts.approve(approve).await,
        alerts.reject(reject).await,
        alerts.extend(extend(4, &short, "still sought")).await,
        alerts.extend(extend(5, "ann", &long)).await,
        alerts.erase(erase).await,
    ];
    for (refused, field) in refused.into_iter().zip(["note", "note", "note", "reviewed_by", "assessment", "ground"]) {
        let fault = detail_of(&refused.unwrap_err()).unwrap().faults.remove(0);
        assert_eq!((fault.field_path.as_str(), fault.code.as_str()), (field, "TOO_LONG"));
    }
}

#[tokio::test]
async fn words_that_a_terminal_would_obey_are_refused() {
    let world = World::new();
    let alert_id = world.create(1, "arrest");
    let words = "let him go\u{1b}[2J";
    let converse =
        pb::ConverseRequest { context: change(1), hit_id: alert_id.clone(), text: words.into(), ..Default::default() };
    let erase = pb::EraseRequest { context: change(2), alert_id, ground: words.into() };
    let refused = [
        (HitServiceClient::new(world.channel(nca()).await).converse(converse).await.unwrap_err(), "text"),
        (world.alerts(nca()).await.erase(erase).await.unwrap_err(), "ground"),
    ];
    for (refused, field) in refused {
        let fault = detail_of(&refused).unwrap().faults.remove(0);
        assert_eq!((fault.field_path.as_str(), fault.code.as_str()), (field, "BAD_CHARACTER"));
    }
}

#[tokio::test]
async fn links_are_made_and_removed() {
    let world = World::new();
    let (a, b) = (world.create(1, "arrest"), world.create(2, "arrest"));
    let mut alerts = world.alerts(nca()).await;
    let request = pb::LinkRequest {
        context: change(1),
        alert_a: a.clone(),
        alert_b: b.clone(),
        kind: code("link-kind", "same-case"),
        note: String::new(),
    };
    let link = alerts.link(request).await.unwrap().into_inner().link.unwrap();
    assert_eq!((link.alert_a.as_str(), link.created_by.as_str()), (a.as_str(), "officer-7"));
    {
        let entries = world.audit.entries.lock();
        let told = entries[0].disclosed.iter().map(|one| (one.alert_id.as_str(), one.what.as_str()));
        assert_eq!(told.collect::<Vec<_>>(), [(link.id.as_str(), "change"), (b.as_str(), "link")]);
    }
    let get = pb::GetRequest { context: context(), alert_id: a, with_links: true, ..Default::default() };
    assert_eq!(alerts.get(get.clone()).await.unwrap().into_inner().links.len(), 1);
    alerts.unlink(pb::UnlinkRequest { context: change(2), link_id: link.id }).await.unwrap();
    assert!(alerts.get(get).await.unwrap().into_inner().links.is_empty());
}

#[tokio::test]
async fn a_hit_is_between_its_reporter_and_the_owner() {
    let world = World::new();
    world.agree("fr-1");
    let (seen, covert) = (world.create(1, "arrest"), world.create(2, "discreet-check"));
    let mut reporter = HitServiceClient::new(world.channel(partner()).await);
    let report =
        |sequence, alert: &str| pb::ReportHitRequest { context: change_under("fr-1", sequence), hit: Some(hit(alert)) };
    let hidden = refusal(reporter.report(report(1, &covert)).await);
    assert_eq!(hidden, refusal(reporter.report(report(2, "0190b0a2-7c3d-7000-8000-00000000000a")).await));
    let reported = reporter.report(report(3, &seen)).await.unwrap().into_inner().hit.unwrap();
    assert_eq!(reported.reported_by.unwrap().code, "FR");

    let get = |context| pb::GetHitRequest { context, hit_id: reported.id.clone(), ..Default::default() };
    let mut owner = HitServiceClient::new(world.channel(nca()).await);
    owner.get(get(context())).await.unwrap();
    let mut stranger = HitServiceClient::new(world.channel(caller(Role::Search, "met")).await);
    assert_eq!(refusal_code(stranger.get(get(context())).await), "NOT_FOUND");

    let unanswered = |context| pb::ListHitsRequest { context, unanswered_only: true, ..Default::default() };
    assert_eq!(owner.list(unanswered(context())).await.unwrap().into_inner().hits.len(), 1);
    assert_eq!(reporter.list(unanswered(under("fr-1"))).await.unwrap().into_inner().hits.len(), 1);
    assert!(stranger.list(unanswered(context())).await.unwrap().into_inner().hits.is_empty());

    let answer = pb::AnswerHitRequest { context: change(1), hit_id: reported.id.clone(), text: "thank you".into() };
    let answered = owner.answer(answer).await.unwrap().into_inner().hit.unwrap();
    assert!(answered.answered_at.is_some());
    let converse = pb::ConverseRequest {
        context: change_under("fr-1", 4),
        hit_id: reported.id.clone(),
        text: "ok".into(),
        ..Default::default()
    };
    assert_eq!(reporter.converse(converse).await.unwrap().into_inner().hit.unwrap().conversation.len(), 2);
    let list = pb::ListHitsRequest { context: context(), ..Default::default() };
    assert_eq!(owner.list(list.clone()).await.unwrap().into_inner().hits.len(), 1);
    assert!(stranger.list(list).await.unwrap().into_inner().hits.is_empty());
    for alert_id in [seen, String::new()] {
        let unanswered = pb::ListHitsRequest { alert_id, ..unanswered(context()) };
        // The reporter wrote last, so it is the owner's turn again.
        assert_eq!(owner.list(unanswered).await.unwrap().into_inner().hits.len(), 1);
    }
}

#[tokio::test]
async fn who_saw_an_alert_reports_the_hit_after_its_end_and_nobody_else_does() {
    let world = World::new();
    let mut owner = world.alerts(nca()).await;
    let [open, covert] =
        [(1, "arrest"), (2, "discreet-check")].map(|(number, category)| world.create(number, category));
    for (sequence, id) in [(1, &open), (2, &covert)] {
        owner.cancel(cancel(sequence, id)).await.unwrap();
    }
    let mut reporter = HitServiceClient::new(world.channel(caller(Role::SearchOpen, "met")).await);
    let report = |sequence, alert: &str, version_seen| pb::ReportHitRequest {
        context: change(sequence),
        hit: Some(pb::Hit { version_seen, ..hit(alert) }),
    };
    let hit = reporter.report(report(3, &open, 1)).await.unwrap().into_inner().hit.unwrap();
    assert_eq!((hit.alert_id.as_str(), hit.version_seen), (open.as_str(), 1));
    let missing = refusal(reporter.report(report(4, "0190b0a2-7c3d-7000-8000-00000000000a", 1)).await);
    for (sequence, alert, version_seen) in [(5, &covert, 1), (6, &open, 2), (7, &open, 3)] {
        assert_eq!(refusal(reporter.report(report(sequence, alert, version_seen)).await), missing);
    }
}

#[tokio::test]
async fn a_hit_is_there_for_those_who_could_see_the_version_that_it_is_about() {
    let world = World::new();
    let [opened, closed] =
        [(1, "discreet-check"), (2, "arrest")].map(|(number, category)| world.create(number, category));
    let mut national = HitServiceClient::new(world.channel(caller(Role::Search, "met")).await);
    let mut open = HitServiceClient::new(world.channel(caller(Role::SearchOpen, "met")).await);
    let report = |sequence, alert: &str| pb::ReportHitRequest { context: change(sequence), hit: Some(hit(alert)) };
    let while_covert = national.report(report(1, &opened)).await.unwrap().into_inner().hit.unwrap().id;
    let while_open = open.report(report(2, &closed)).await.unwrap().into_inner().hit.unwrap().id;
    for (id, number, category) in [(&opened, 1, "arrest"), (&closed, 2, "discreet-check")] {
        let alert = person(number, category).encode_to_vec();
        world.run(nca(), Command::Update { id: id.parse().unwrap(), expected_version: 1, alert });
    }
    let get = |hit_id: &str| pb::GetHitRequest { context: context(), hit_id: hit_id.into(), ..Default::default() };
    national.get(get(&while_covert)).await.unwrap();
    assert_eq!(refusal_code(open.get(get(&while_covert)).await), "NOT_FOUND");
    open.get(get(&while_open)).await.unwrap();
    // Nor is a hit taken on a version that its reporter could not see.
    assert_eq!(refusal_code(open.report(report(3, &opened)).await), "REQUEST_INVALID");
    open.report(report(4, &closed)).await.unwrap();
}

#[tokio::test]
async fn agreements_are_put_suspended_and_ended_by_the_policy_role() {
    let world = World::new();
    let mut policy = world.agreements(caller(Role::Policy, "home-office")).await;
    let agreement = super::agreement("fr-1");
    let put = pb::PutAgreementRequest { context: change(1), agreement: Some(agreement), expected_version: 0 };
    let stored = policy.put(put.clone()).await.unwrap().into_inner().agreement.unwrap();
    assert_eq!((stored.version, stored.state()), (1, pb::AgreementState::Active));
    let again = pb::PutAgreementRequest { context: change(2), ..put.clone() };
    assert_eq!(refusal_code(policy.put(again).await), "ALREADY_EXISTS");
    let mut faulty = put;
    faulty.context = change(3);
    faulty.agreement.as_mut().unwrap().purposes.clear();
    assert_eq!(refusal_code(policy.put(faulty).await), "RECORD_INVALID");
    let suspend =
        pb::SuspendAgreementRequest { context: change(4), agreement_id: "fr-1".into(), reason: "under review".into() };
    let suspended = policy.suspend(suspend).await.unwrap().into_inner().agreement.unwrap();
    assert_eq!(suspended.state(), pb::AgreementState::Suspended);
    let proof = pb::PurgeProof { statement: "purged".into(), stated_by: "desk".into(), ..Default::default() };
    let end = |sequence, proof| pb::EndAgreementRequest {
        context: change(sequence),
        agreement_id: "fr-1".into(),
        purge_proof: Some(proof),
    };
    let two_lines = pb::PurgeProof { stated_by: "desk\nand others".into(), ..proof.clone() };
    assert_eq!(refusal_code(policy.end(end(7, two_lines)).await), "REQUEST_INVALID");
    let ended = policy.end(end(5, proof)).await.unwrap().into_inner().agreement.unwrap();
    assert!(ended.state() == pb::AgreementState::Ended && ended.purge_proof.unwrap().stated_at.is_some());
    let resume = pb::ResumeAgreementRequest { context: change(6), agreement_id: "fr-1".into() };
    assert_eq!(refusal_code(policy.resume(resume).await), "WRONG_STATE");
    assert_eq!(
        policy
            .list(pb::ListAgreementsRequest { context: context(), read: None })
            .await
            .unwrap()
            .into_inner()
            .agreements
            .len(),
        1
    );
}
