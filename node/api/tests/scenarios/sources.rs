//! Source records, and the verdict of a search while a source is stale.

use std::sync::atomic::Ordering;

use alert_core::{
    alert::{Caller, Role},
    pb::{self, source_service_client::SourceServiceClient},
    state::command::Command,
};

use super::{World, caller, change, context, nca, partner, person, refusal_code, search, under};

const HOUR_MS: u64 = 3_600_000;

fn synced(sequence: u64, source: &str) -> pb::PutSourceRequest {
    pb::PutSourceRequest {
        context: change(sequence),
        source: source.into(),
        sync: Some(pb::SourceSync { entries: 2, ..Default::default() }),
        max_age: Some(prost_types::Duration { seconds: 3600, nanos: 0 }),
        forget: false,
    }
}

async fn put(world: &World, caller: Caller, request: pb::PutSourceRequest) {
    SourceServiceClient::new(world.channel(caller).await).put(request).await.unwrap();
}

async fn list(world: &World, caller: Caller) -> pb::ListSourcesResponse {
    let request = pb::ListSourcesRequest { context: context(), read: None };
    SourceServiceClient::new(world.channel(caller).await).list(request).await.unwrap().into_inner()
}

/// The stale sources of a search. A batch must name the same ones.
async fn stale(world: &World, caller: Caller) -> Vec<String> {
    let context = if caller.role == Role::Partner { under("fr-1") } else { context() };
    let request = search(context.clone());
    let queries = vec![pb::KeyedQuery { key: "1".into(), query: request.query.clone() }];
    let mut client = world.search(caller).await;
    let sources = client.search(request).await.unwrap().into_inner().sources;
    let batch = futures::stream::iter([pb::SearchBatchRequest { context, queries, ..Default::default() }]);
    let batch = client.search_batch(batch).await.unwrap().into_inner().message().await.unwrap().unwrap();
    assert_eq!(batch.answers[0].sources[1..], sources[1..]);
    assert_eq!(sources[0].status(), pb::SourceStatus::Complete);
    assert!(sources[1..].iter().all(|source| source.status() == pb::SourceStatus::Stale));
    sources[1..].iter().map(|source| source.source.clone()).collect()
}

fn world_with(alerts: &[(&str, &str)]) -> World {
    let world = World::new();
    for (number, (source, category)) in (1..).zip(alerts) {
        let mut alert = person(number.into(), category);
        alert.core.as_mut().unwrap().source.as_mut().unwrap().system = (*source).into();
        world.create_alert(number, alert);
    }
    world
}

#[tokio::test]
async fn a_stale_source_is_named_only_to_callers_that_may_see_its_alerts() {
    let world = world_with(&[("COVERT", "discreet-check"), ("MISSING", "missing"), ("WANTED", "arrest")]);
    world.agree("fr-1");
    for (sequence, source) in (1..).zip(["COVERT", "MISSING", "WANTED"]) {
        put(&world, nca(), synced(sequence, source)).await;
    }
    let (search, open) = (caller(Role::Search, "met"), caller(Role::SearchOpen, "met"));
    world.clock.0.fetch_add(HOUR_MS, Ordering::Relaxed);
    assert_eq!(stale(&world, search.clone()).await, [""; 0]);
    world.clock.0.fetch_add(1, Ordering::Relaxed);
    assert_eq!(stale(&world, search.clone()).await, ["COVERT", "MISSING", "WANTED"]);
    assert_eq!(stale(&world, open.clone()).await, ["MISSING", "WANTED"]);
    assert_eq!(stale(&world, partner()).await, ["WANTED"]);
    let listed = list(&world, open).await.sources;
    assert_eq!(
        Vec::from_iter(listed.iter().map(|it| (&*it.source, it.is_stale))),
        [("MISSING", true), ("WANTED", true)]
    );
    assert_eq!(list(&world, caller(Role::Operator, "x")).await.sources.len(), 3);

    put(&world, nca(), synced(4, "wanted")).await;
    put(&world, nca(), pb::PutSourceRequest { sync: None, max_age: None, forget: true, ..synced(5, "COVERT") }).await;
    assert_eq!(stale(&world, search.clone()).await, ["MISSING"]);
    let never = Some(prost_types::Duration::default());
    put(&world, nca(), pb::PutSourceRequest { sync: None, max_age: never, ..synced(6, "MISSING") }).await;
    assert_eq!(stale(&world, search).await, [""; 0]);
}

#[tokio::test]
async fn only_the_keeping_bureau_and_policy_learn_the_counts() {
    let world = world_with(&[("MIXED", "discreet-check"), ("MIXED", "missing")]);
    let sync = Some(pb::SourceSync { entries: 2, rejected: 1, ..Default::default() });
    put(&world, nca(), pb::PutSourceRequest { sync, ..synced(1, "MIXED") }).await;
    for (caller, counts) in [
        (nca(), (2, 1)),
        (caller(Role::Policy, "x"), (2, 1)),
        (caller(Role::Bureau, "met"), (0, 0)),
        (caller(Role::Search, "nca"), (0, 0)),
        (caller(Role::SearchOpen, "met"), (0, 0)),
        (caller(Role::Operator, "x"), (0, 0)),
    ] {
        let role = caller.role;
        let sync = list(&world, caller).await.sources[0].last_sync.unwrap();
        assert_eq!((sync.entries, sync.rejected), counts, "{role:?}");
    }
}

#[tokio::test]
async fn a_bureau_cannot_make_the_source_of_another_fresh_or_stale() {
    let world = world_with(&[("A", "arrest"), ("B", "arrest")]);
    let met = || caller(Role::Bureau, "met");
    put(&world, nca(), synced(1, "A")).await;
    put(&world, met(), synced(1, "B")).await;
    world.clock.0.fetch_add(2 * HOUR_MS, Ordering::Relaxed);
    put(&world, met(), synced(2, "A")).await;
    assert_eq!(stale(&world, caller(Role::Search, "met")).await, ["A"]);
}

#[tokio::test]
async fn invalid_changes_are_rejected() {
    let world = World::new();
    let mut sources = SourceServiceClient::new(world.channel(nca()).await);
    let negative = Some(prost_types::Duration { seconds: -1, nanos: 0 });
    for (request, code) in [
        (synced(1, "two words"), "REQUEST_INVALID"),
        (pb::PutSourceRequest { forget: true, ..synced(2, "A") }, "REQUEST_INVALID"),
        (pb::PutSourceRequest { max_age: negative, ..synced(3, "A") }, "REQUEST_INVALID"),
        (pb::PutSourceRequest { sync: None, ..synced(4, "A") }, "NOT_FOUND"),
    ] {
        assert_eq!(refusal_code(sources.put(request).await), code);
    }
}

#[tokio::test]
async fn a_gap_lasts_until_a_sync_replaces_it() {
    let world = world_with(&[]);
    put(&world, nca(), synced(1, "LIST")).await;
    let mut client = pb::source_gap_service_client::SourceGapServiceClient::new(world.channel(nca()).await);
    for (sequence, missing, entries, replace, expected) in
        [(2, 3, None, false, (2, 3)), (3, 0, Some(5), false, (5, 3)), (4, 1, Some(6), true, (6, 1))]
    {
        let sync = entries.map(|entries| pb::SourceSync { list_date: None, entries, rejected: missing });
        let request = pb::PutSourceGapRequest {
            step: None,
            context: change(sequence),
            source: "list".into(),
            missing,
            entries: Vec::new(),
            replaces: replace.then_some(u64::MAX),
            sync,
        };
        client.put(request).await.unwrap();
        let last = list(&world, nca()).await.sources[0].last_sync.unwrap();
        assert_eq!((last.entries, last.rejected), expected, "request {sequence}");
    }
    let sync = Some(pb::SourceSync::default());
    put(&world, nca(), pb::PutSourceRequest { sync, ..synced(5, "LIST") }).await;
    assert_eq!(list(&world, nca()).await.sources[0].last_sync.unwrap().rejected, 1);
}

/// Announces a step of a sync of `LIST`, which has `pending` entries to write.
async fn announce(world: &World, sequence: u64, pending: u64, step: pb::SyncStep) {
    let request = pb::PutSourceGapRequest {
        context: change(sequence),
        source: "LIST".into(),
        missing: pending,
        step: Some(step),
        ..Default::default()
    };
    pb::source_gap_service_client::SourceGapServiceClient::new(world.channel(nca()).await).put(request).await.unwrap();
}

async fn has_gap(world: &World) -> bool {
    let response = world.search(caller(Role::Search, "met")).await.search(search(context())).await.unwrap();
    response.into_inner().sources.iter().any(|it| it.status() != pb::SourceStatus::Complete)
}

#[tokio::test]
async fn an_interrupted_sync_is_a_gap_until_its_list_or_a_whole_one_is_stored() {
    let world = world_with(&[("LIST", "arrest")]);
    world.run(nca(), Command::Enable { level: alert_core::state::REGISTER_LEVEL });
    put(&world, nca(), synced(1, "LIST")).await;
    let begin = |list_hash| pb::SyncStep { list_hash, ..Default::default() };
    let end = |list_hash| pb::SyncStep { list_hash, has_ended: true, is_delta: true, ..Default::default() };

    announce(&world, 2, 0, begin(1)).await;
    assert!(!has_gap(&world).await, "a sync without writes");
    announce(&world, 3, 2, begin(2)).await;
    assert!(has_gap(&world).await && list(&world, nca()).await.sources[0].is_unfinished);
    announce(&world, 4, 1, begin(2)).await;
    announce(&world, 5, 0, end(2)).await;
    assert!(!has_gap(&world).await, "the same list was repeated");

    announce(&world, 6, 2, begin(3)).await;
    announce(&world, 7, 1, begin(4)).await;
    announce(&world, 8, 0, end(4)).await;
    assert!(has_gap(&world).await, "another delta has ended");
    let sync = Some(pb::SourceSync { entries: 2, ..Default::default() });
    let (context, source, replaces) = (change(9), "LIST".into(), Some(u64::MAX));
    let whole = pb::PutSourceGapRequest { context, source, replaces, sync, ..Default::default() };
    pb::source_gap_service_client::SourceGapServiceClient::new(world.channel(nca()).await).put(whole).await.unwrap();
    assert!(!has_gap(&world).await);
}

#[tokio::test]
async fn a_source_without_a_complete_sync_ages_from_its_first_load_or_its_last_delta() {
    for is_delta in [false, true] {
        let world = world_with(&[("LIST", "arrest")]);
        world.run(nca(), Command::Enable { level: alert_core::state::REGISTER_LEVEL });
        let end = pb::SyncStep { has_ended: true, is_delta, ..Default::default() };
        let stale_after = async |days: u64| {
            world.clock.0.fetch_add(days * 24 * HOUR_MS, Ordering::Relaxed);
            stale(&world, caller(Role::Search, "met")).await.len() == 1
        };
        announce(&world, 1, 0, end).await;
        assert!(!stale_after(5).await);
        announce(&world, 2, 0, end).await;
        assert_eq!(stale_after(5).await, !is_delta);
        assert!(stale_after(5).await);
    }
}
