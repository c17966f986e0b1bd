//! Unary searches that arrive together. Time is virtual, and one thread runs all tasks, so each caller's form one
//! group.

use std::{
    collections::BTreeSet,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use alert_api::{ApiError, ApiResult, Class, ErrorCode, OfficerPolicy, Verified};
use alert_proto::{Gap, OlderData};
use alert_runtime::backend::{BoxFuture, Level};
use futures::future::join_all;
use tokio::time::{Instant, sleep, timeout};
use tonic::Request;

use super::*;

type Answer = Result<Response<pb::SearchResponse>, Status>;

/// Sends the searches at once, each over its own connection.
async fn together(world: &World, searches: Vec<(Caller, Request<pb::SearchRequest>)>) -> Vec<Answer> {
    let mut ready = Vec::new();
    for (caller, request) in searches {
        ready.push((world.search(caller).await, request));
    }
    sleep(Duration::from_millis(100)).await;
    world.store.levels.lock().clear();
    join_all(ready.into_iter().map(|(mut client, request)| async move { client.search(request).await })).await
}

fn by(caller: Caller) -> (Caller, Request<pb::SearchRequest>) {
    (caller, Request::new(search(context())))
}

/// The number of candidates, or the error code.
fn found(answer: &Answer) -> String {
    match answer {
        Ok(response) => response.get_ref().sources[0].candidates.len().to_string(),
        Err(status) => detail_of(status).unwrap().code,
    }
}

#[tokio::test(start_paused = true)]
async fn searches_share_a_snapshot_and_each_keeps_its_rights_result_and_audit_record() {
    let world = World::new();
    world.run(nca(), alert_core::state::command::Command::Enable { level: alert_core::state::COMMAND_LEVEL });
    let mut alert = person(1, "discreet-check");
    alert.core.as_mut().unwrap().purposes = Vec::from_iter(code("purpose", "missing-persons"));
    world.create_alert(1, alert);
    let open = || caller(Role::Search, "met");
    let purpose = code("purpose", "no-such-purpose");
    let unknown = Request::new(search(context().map(|it| pb::CallContext { purpose, ..it })));
    let operator = by(caller(Role::Operator, "nca"));
    let answers =
        together(&world, vec![by(nca()), by(open()), (nca(), unknown), operator, by(nca()), by(open())]).await;
    let found = Vec::from_iter(answers.iter().map(found));
    assert_eq!(found, ["1", "0", "UNKNOWN_CODE", "NOT_PERMITTED", "1", "0"]);
    assert_eq!(
        *world.store.levels.lock(),
        [Level::Bounded(Duration::from_secs(1)); 3],
        "one for each caller and purpose"
    );
    world.audit.outcomes(answers.len()).await;
    let entries = world.audit.entries.lock().clone();
    let served = entries.iter().filter(|it| it.outcome == tonic::Code::Ok);
    let disclosed = Vec::from_iter(served.map(|it| (it.caller.role, it.disclosed.len())));
    assert_eq!(disclosed, [(Role::Bureau, 1), (Role::Bureau, 1), (Role::Search, 0), (Role::Search, 0)]);
}

#[tokio::test(start_paused = true)]
async fn gaps_are_read_once_for_a_group_and_every_response_names_them() {
    let world = World::new();
    world.api.await_load();
    let mut reads = Vec::new();
    // The first search fills the caches.
    for count in [1, 1, 8] {
        world.store.reads.store(0, Ordering::Relaxed);
        for answer in together(&world, (0..count).map(|_| by(nca())).collect()).await {
            let response = answer.unwrap();
            assert_eq!(response.metadata().get_all(Gap::HEADER).iter().count(), 1);
            assert_eq!(response.get_ref().sources[1].status(), pb::SourceStatus::Unavailable);
        }
        reads.push(world.store.reads.load(Ordering::Relaxed));
    }
    assert!(reads[2] <= 8 * reads[1] - 7, "{reads:?}");
}

#[tokio::test(start_paused = true)]
async fn a_partner_shares_nothing_with_other_callers() {
    let world = World::new();
    world.agree("fr-1");
    let abroad = (partner(), Request::new(search(under("fr-1"))));
    let answers = together(&world, vec![by(nca()), abroad, by(nca())]).await;
    let tokens = Vec::from_iter(answers.into_iter().map(|it| it.unwrap().into_inner().answer.unwrap().token));
    assert!(tokens[0] == tokens[2] && tokens[0] != tokens[1]);
    assert_eq!(world.store.levels.lock().len(), 2);
}

#[tokio::test(start_paused = true)]
async fn searches_of_a_partner_or_for_older_data_form_groups_with_one_audit_frame() {
    let world = World::new();
    world.run(nca(), alert_core::state::command::Command::Enable { level: alert_core::state::COMMAND_LEVEL });
    world.agree("fr-1");
    let abroad = || (partner(), Request::new(search(under("fr-1"))));
    let older = || {
        let (caller, mut request) = by(nca());
        request.metadata_mut().insert(OlderData::HEADER, 60.into());
        (caller, request)
    };
    let answers = together(&world, vec![abroad(), older(), abroad(), older(), abroad()]).await;
    let receipts = BTreeSet::from_iter(answers.into_iter().map(|it| it.unwrap().into_inner().answer.unwrap().receipt));
    assert_eq!(receipts.len(), 5);
    assert_eq!(*world.audit.groups.lock(), [2, 3], "the partner's waits for its padding");
}

#[tokio::test(start_paused = true)]
async fn officers_with_tokens_share_a_group_and_a_slow_or_bad_token_affects_only_its_search() {
    struct ByName;
    impl OfficerPolicy for ByName {
        fn verify<'a>(&'a self, _: &'a Caller, token: &'a str) -> BoxFuture<'a, ApiResult<Option<Verified>>> {
            Box::pin(async move {
                match token {
                    "bad" => return Err(ApiError::plain(ErrorCode::OfficerUnverified)),
                    "slow" => sleep(Duration::from_secs(1)).await,
                    _ => {}
                }
                Ok(Some(Verified { name: token.into(), by: format!("issuer-of-{token}"), ..Default::default() }))
            })
        }

        fn guards_reviews(&self) -> bool {
            false
        }
    }
    let world = World::new();
    world.run(nca(), alert_core::state::command::Command::Enable { level: alert_core::state::COMMAND_LEVEL });
    world.api.officer_policy().get_or_init(|| Arc::new(ByName));
    let signed = ["slow", "a", "bad", "b"].map(|token| {
        let (caller, mut request) = by(nca());
        request.metadata_mut().insert("authorization", format!("Bearer {token}").parse().unwrap());
        (caller, request)
    });
    let answers = together(&world, signed.into()).await;
    assert_eq!(Vec::from_iter(answers.iter().map(found)), ["0", "0", "OFFICER_UNVERIFIED", "0"]);
    assert_eq!(*world.audit.groups.lock(), [2, 1]);
    let entries = world.audit.entries.lock().clone();
    let served = Vec::from_iter(entries.iter().filter(|it| it.outcome == tonic::Code::Ok));
    assert!(served.iter().map(|it| &it.officer_verified_by).eq(["issuer-of-a", "issuer-of-b", "issuer-of-slow"]));
    assert_ne!(served[0].context.officer_ref, served[1].context.officer_ref);
}

#[tokio::test(start_paused = true)]
async fn a_slow_audit_log_fails_only_the_searches_of_a_group_that_show_an_alert() {
    let world = World::new();
    world.create(1, "arrest");
    *world.audit.takes.lock() = Some((world.clock.clone(), 1200));
    let stranger = pb::SearchRequest { query: Some(pb::Query::document("ZZ7654321")), ..search(context()) };
    let answers = together(&world, vec![by(nca()), (nca(), Request::new(stranger))]).await;
    assert_eq!(Vec::from_iter(answers.iter().map(found)), ["BEHIND", "0"]);
    assert_eq!(world.store.levels.lock().len(), 1, "they shared a state");
}

#[tokio::test(start_paused = true)]
async fn no_group_frame_is_written_while_the_feature_version_is_held() {
    let world = World::new();
    together(&world, vec![by(nca()), by(nca())]).await.into_iter().for_each(|answer| drop(answer.unwrap()));
    assert_eq!((world.audit.entries.lock().len(), world.audit.groups.lock().len()), (2, 0));
}

#[tokio::test(start_paused = true)]
async fn an_open_desk_is_padded_and_shares_nothing_either() {
    let world = World::new();
    let mut desk = world.search(caller(Role::SearchOpen, "met")).await;
    let began = Instant::now();
    desk.search(search(context())).await.unwrap();
    assert!(began.elapsed() >= Duration::from_millis(5));
    together(&world, vec![by(nca()), by(caller(Role::SearchOpen, "met")), by(nca())]).await;
    assert_eq!(world.store.levels.lock().len(), 2);
}

#[tokio::test(start_paused = true)]
async fn a_waiting_search_delays_no_other_and_frees_its_slot_when_its_caller_leaves() {
    let world = World::new();
    let (mut slow, mut quick) = (world.search(nca()).await, world.search(nca()).await);
    let (began, waiting) = (Instant::now(), pb::SearchRequest { read: world.ahead(), ..search(context()) });
    let answered = async {
        quick.search(search(context())).await.unwrap();
        assert_eq!(world.api.admission().under_way(Class::Search), 1);
        began.elapsed()
    };
    let (left, took) = tokio::join!(timeout(Duration::from_secs(1), slow.search(waiting)), answered);
    assert!(left.is_err() && took < Duration::from_millis(100), "{took:?}");
    sleep(Duration::from_millis(100)).await;
    assert_eq!(world.api.admission().under_way(Class::Search), 0);
}
