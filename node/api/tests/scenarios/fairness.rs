//! Partners' shares of a node, and their quota for the whole cluster.

use std::{
    sync::{Arc, atomic::Ordering::Relaxed},
    time::Duration,
};

use alert_api::{Account, Admission, AdmissionLimits, ApiOptions, Class};
use alert_runtime::{backend::Deadline, limits::BATCH_IDLE_TIMEOUT};
use futures::{FutureExt, StreamExt, future::join_all, stream};
use tonic::Streaming;

use super::{fake::FakeClock, world::START_MS, *};

fn with_batches(batches_open_max: usize) -> World {
    let world = World::with(ApiOptions {
        admission: AdmissionLimits { batches_open_max, caller_burst_calls: 100_000, ..Default::default() },
        ..Default::default()
    });
    ["fr-1", "fr-2"].into_iter().for_each(|id| world.agree(id));
    world
}

/// A batch that has had its first results, and stays open.
async fn open_batch(
    world: &World,
    caller: Caller,
    agreement: &str,
    count: u8,
) -> Result<Streaming<pb::SearchBatchResponse>, Status> {
    let queries = (0..count).map(|key| pb::KeyedQuery { key: key.to_string(), query: search(None).query }).collect();
    let first = pb::SearchBatchRequest { context: under(agreement), queries, ..Default::default() };
    let mut answers =
        world.search(caller).await.search_batch(stream::iter([first]).chain(stream::pending())).await?.into_inner();
    answers.message().await.map(|_| answers)
}

#[tokio::test(start_paused = true)]
async fn the_systems_under_an_agreement_share_one_account_and_their_idle_batches_expire() {
    let (world, mut held) = (with_batches(8), Vec::new());
    let mut modest = open_batch(&world, partner(), "fr-2", 1).await.unwrap();
    tokio::time::sleep(Duration::from_secs(3)).await;
    for system in 0..20 {
        held.extend(open_batch(&world, Caller { system: system.to_string(), ..partner() }, "fr-1", 1).await);
    }
    assert_eq!(held.len(), 8);
    let national = join_all((0..8).map(|_| open_batch(&world, nca(), "", 1))).await;
    assert!(national.iter().all(Result::is_ok));

    tokio::time::sleep(3 * BATCH_IDLE_TIMEOUT).await;
    assert!(modest.message().now_or_never().is_none(), "only the hoarder loses batches");
    let ended = held.iter_mut().filter_map(|batch| batch.message().now_or_never());
    assert_eq!(Vec::from_iter(ended.map(|it| detail_of(&it.unwrap_err()).unwrap().retryable)), [true; 2]);
    assert_eq!(world.api.admission().under_way(Class::Batch), 7 + 7, "idle batches only make room");
}

#[tokio::test(start_paused = true)]
async fn a_batch_whose_caller_stops_reading_gives_up_its_slot() {
    let world = with_batches(1);
    let queries = vec![pb::KeyedQuery { key: "a".repeat(1000), query: None }; 100];
    let messages = stream::repeat(pb::SearchBatchRequest { context: under("fr-1"), queries, ..Default::default() });
    let unread = world.search(partner()).await.search_batch(messages).await.unwrap().into_inner();
    assert!(open_batch(&world, partner(), "fr-1", 1).await.is_err());
    tokio::time::sleep(3 * BATCH_IDLE_TIMEOUT).await;
    open_batch(&world, partner(), "fr-1", 1).await.unwrap();
    let last = unread.collect::<Vec<_>>().await.pop().unwrap().unwrap_err();
    assert!(last.message().contains("idle"), "{last:?}");
}

#[test]
fn partners_fill_at_most_half_of_a_small_proposal_queue() {
    let admission = Admission::new(AdmissionLimits::default(), 64);
    let enter = |country| admission.enter_write(Account::Partner { country, agreement: 0 }, 0).ok();
    assert_eq!(Vec::from_iter((0..100).filter_map(enter)).len(), 32);
}

#[tokio::test]
async fn a_partner_that_holds_all_its_workers_and_writes_blocks_no_national_call() {
    let (world, soon) = (with_batches(8), Deadline::now() + Duration::from_secs(60));
    let (alert, admission, account) =
        (world.create(1, "arrest"), world.api.admission(), Account::new(&partner(), "fr-1"));
    let _turns = [Class::Search, Class::Batch]
        .map(|class| Vec::from_iter(std::iter::from_fn(|| admission.turn(class, account, soon).now_or_never())));
    let _writes = Vec::from_iter(std::iter::from_fn(|| admission.enter_write(account, 0).ok()));

    open_batch(&world, nca(), "", 1).await.unwrap();
    let by_name = pb::SearchRequest { context: context(), ..pb::Query::person("Example Syntheticb").into() };
    world.search(nca()).await.search(by_name).await.unwrap();
    world.alerts(nca()).await.create(create(1, 2)).await.unwrap();
    for node in [&world, &world.follower()] {
        let mut hits = pb::hit_service_client::HitServiceClient::new(node.channel(partner()).await);
        let report = |agreement| pb::ReportHitRequest { context: change_under(agreement, 1), hit: Some(hit(&alert)) };
        assert_eq!(refusal_code(hits.report(report("fr-1")).await), "OVERLOADED");
        hits.report(report("fr-2")).await.unwrap();
    }
}

async fn put_quota(world: &World, per_day: u64) -> Result<Response<pb::ClusterQuotaResponse>, Status> {
    let mut client =
        pb::quota_service_client::QuotaServiceClient::new(world.channel(caller(Role::Policy, "home-office")).await);
    client
        .put(pb::PutClusterQuotaRequest { context: change(100 - per_day), agreement_id: "fr-1".into(), per_day })
        .await
}

/// How many of so many concurrent searches are answered.
async fn answered(node: &World, count: usize) -> usize {
    let client = node.search(partner()).await;
    let results = join_all((0..count).map(async |_| client.clone().search(search(under("fr-1"))).await)).await;
    let refused = Vec::from_iter(results.into_iter().filter(Result::is_err).map(refusal_code));
    assert!(refused.iter().all(|code| code == "QUOTA_EXCEEDED"), "{refused:?}");
    count - refused.len()
}

#[tokio::test]
async fn the_nodes_share_a_daily_quota_that_no_restart_resets() {
    let leader = World::of("GB", Arc::new(FakeClock(START_MS.into())));
    let follower = leader.follower();
    assert_eq!(refusal_code(put_quota(&follower, 20).await), "NOT_FOUND");
    leader.agree("fr-1");
    assert_eq!(answered(&follower, 30).await, 30);
    put_quota(&follower, 20).await.unwrap();

    let proposals = leader.store.proposals.load(Relaxed);
    open_batch(&follower, partner(), "fr-1", 6).await.unwrap();
    let (here, there) = tokio::join!(answered(&leader, 25), answered(&follower, 25));
    assert_eq!((here + there, answered(&leader.follower(), 25).await), (14, 0));
    assert!(leader.store.proposals.load(Relaxed) - proposals <= 7);

    leader.clock.0.fetch_add(86_400_000, Relaxed);
    assert_eq!(answered(&follower, 25).await, 20);
    put_quota(&leader, 0).await.unwrap();
    assert_eq!(answered(&follower, 25).await, 25);
}

#[tokio::test]
async fn a_batch_gets_the_results_that_it_has_paid_for_before_its_refusal() {
    let world = World::of("GB", Arc::new(FakeClock(START_MS.into())));
    world.agree("fr-1");
    put_quota(&world, 38).await.unwrap();
    let queries = vec![pb::KeyedQuery { key: "a".into(), query: search(None).query }; 16];
    let messages = vec![pb::SearchBatchRequest { context: under("fr-1"), queries, ..Default::default() }; 9];
    let mut client = world.search(partner()).await;
    let mut answers = client.search_batch(stream::iter(messages).chain(stream::pending())).await.unwrap().into_inner();
    for _ in 0..2 {
        assert_eq!(answers.message().await.unwrap().unwrap().answers.len(), 16);
    }
    assert_eq!(detail_of(&answers.message().await.unwrap_err()).unwrap().code, "QUOTA_EXCEEDED");
    assert_eq!(answered(&world, 10).await, 6);
}
