//! Every gap, crossed with every read.

use alert_core::{alert::SourceSync, pb::feed_service_client::FeedServiceClient, state::Loss};
use alert_proto::Gap;
use tonic::Response;

use super::*;
use crate::{partner, under};

const LOSS: Loss = Loss { from_ms: world::START_MS - 5_000, to_ms: world::START_MS };
const ABSENT: &str = "0190b0a2-7c3d-7000-8000-00000000dead";

fn record(world: &World, bureau: Caller, system: &str, rejected: u64, max_age_ms: u64) {
    let sync = Some(SourceSync { list_date_ms: None, entries: 9, rejected });
    world.run(bureau, Command::PutSource { system: system.into(), sync, max_age_ms: Some(max_age_ms) });
}

/// Replaces the list's gap.
fn put_gap(world: &World, bureau: Caller, system: &str, entry: Option<pb::Alert>) {
    use alert_core::alert::{MissingEntry, RuleSet};
    let (missing, replaces) = (entry.is_some().into(), Some(u64::MAX));
    let entries = entry.into_iter().map(|it| Some(MissingEntry::of(it, &RuleSet::defaults()))).collect();
    world.run(bureau, Command::PutSourceGap { system: system.into(), missing, entries, replaces, sync: None });
}

/// Opens or closes a gap of a store whose list `system` is kept by `bureau`.
fn set(world: &World, bureau: Caller, system: &str, gap: &str, is_open: bool) {
    match (gap, is_open) {
        (Gap::POSSIBLE_LOSS, true) => drop(world.run(bureau, Command::ReportLoss { loss: LOSS })),
        (Gap::POSSIBLE_LOSS, false) => drop(world.run(bureau, Command::AcceptLoss { loss: LOSS })),
        (Gap::NOT_LOADED, true) => world.api.await_load(),
        (Gap::NOT_LOADED, false) => record(world, bureau, Gap::INITIAL_LOAD, 0, 0),
        (Gap::LIST_STALE, _) => record(world, bureau, system, 0, is_open.into()),
        (Gap::ENTRIES_REJECTED, _) => {
            put_gap(world, bureau.clone(), system, None);
            record(world, bureau, system, is_open.into(), 0);
        }
        _ => unreachable!("{gap}"),
    }
}

const OF_ONE_STORE: [&str; 4] = [Gap::POSSIBLE_LOSS, Gap::NOT_LOADED, Gap::LIST_STALE, Gap::ENTRIES_REJECTED];

fn named<T>(response: &Response<T>) -> Vec<String> {
    Gap::from_metadata(response.metadata()).into_iter().map(|gap| gap.code).collect()
}

fn listed(world: &World, number: u8, category: &str) -> String {
    let mut alert = person(number.into(), category);
    core(&mut alert).source.as_mut().unwrap().system = "LIST".into();
    world.create_alert(number, alert)
}

async fn assert_every_read_has(world: &World, id: &str, expected: &[&str]) {
    let (mut alerts, mut searches) = (world.alerts(nca()).await, world.search(nca()).await);
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Local.into(), ..Default::default() });
    let check = |what, sources: &[_], answer: &Option<_>| {
        assert_eq!(Findings::of(sources, answer.as_ref()).reasons.len(), expected.len(), "{what} {expected:?}");
    };
    let request = pb::SearchRequest { context: context(), read: read.clone(), ..by_passport(0) };
    let queries = vec![pb::KeyedQuery { key: "1".into(), query: request.query.clone() }];
    let found = searches.search(request).await.unwrap().into_inner();
    check("search", &found.sources, &found.answer);
    let batch = pb::SearchBatchRequest { context: context(), read: read.clone(), queries, ..Default::default() };
    let mut parts = searches.search_batch(stream::iter([batch])).await.unwrap().into_inner();
    let part = parts.message().await.unwrap().unwrap();
    check("batch", &part.answers[0].sources, &part.answer);
    let request =
        pb::CheckDuplicatesRequest { context: context(), read: read.clone(), alert: Some(person(77, "arrest")) };
    let found = alerts.check_duplicates(request).await.unwrap().into_inner();
    check("duplicates", &found.sources, &found.answer);

    let get = |id| pb::GetRequest { context: context(), read: read.clone(), ..pb::GetRequest::new(id) };
    assert_eq!(named(&alerts.get(get(id)).await.unwrap()), expected, "get");
    let faults = detail_of(&alerts.get(get(ABSENT)).await.unwrap_err()).unwrap().faults;
    assert_eq!(faults.iter().filter(|it| it.code == Gap::FAULT).count(), expected.len(), "not found {expected:?}");
    let list = pb::ListRequest { context: context(), read: read.clone(), ..Default::default() };
    assert_eq!(named(&alerts.list(list).await.unwrap()), expected, "list");

    let export = alerts.export(pb::ExportRequest { context: context(), read, ..Default::default() }).await.unwrap();
    let feed = watch_as(world, nca()).await;
    if expected == [Gap::NO_QUORUM] {
        assert!(export.into_inner().message().await.unwrap().unwrap().answer.unwrap().without_quorum);
        assert_eq!(detail_of(&feed.unwrap_err()).unwrap().code, "NO_QUORUM");
    } else {
        assert_eq!([named(&export), named(&feed.unwrap())], [expected; 2], "export and feed");
    }
}

async fn watch_as(world: &World, caller: Caller) -> Result<Response<tonic::Streaming<pb::WatchResponse>>, Status> {
    let context = if caller.role == Role::Partner { under("fr-1") } else { context() };
    FeedServiceClient::new(world.channel(caller).await).watch(pb::WatchRequest { context, ..Default::default() }).await
}

#[tokio::test(start_paused = true)]
async fn every_read_reports_every_gap_until_it_closes() {
    let states = States::new();
    let (world, id) = (&states.gb, listed(&states.gb, 1, "arrest"));
    states.create(2, |_| ());
    states.follow().await;
    for gap in OF_ONE_STORE.into_iter().chain([Gap::SOURCE_BEHIND, Gap::SOURCE_WITHHELD, Gap::NO_QUORUM]) {
        for is_open in [true, false] {
            let state = if is_open { pb::AgreementState::Suspended } else { pb::AgreementState::Active };
            match gap {
                Gap::SOURCE_BEHIND => drop(states.is_up.send_replace(!is_open)),
                Gap::SOURCE_WITHHELD => world.set_agreement(OURS, state),
                Gap::NO_QUORUM => *world.store.no_quorum.lock() = is_open,
                _ => set(world, nca(), "LIST", gap, is_open),
            }
            if gap != Gap::NO_QUORUM {
                states.until_verdict(0, if is_open { "NOT_FULLY_SEARCHED" } else { "NO_HIT" }).await;
            }
            assert_every_read_has(world, &id, is_open.then_some(gap).as_slice()).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_followed_source_has_the_gaps_of_its_store_and_still_gets_new_alerts() {
    let states = States::new();
    states.create(1, |_| ());
    states.follow().await;
    for (number, gap) in (2..).zip(OF_ONE_STORE) {
        set(&states.nl, dutch(Role::Bureau), "NL", gap, true);
        states.until_verdict(0, "NOT_FULLY_SEARCHED").await;
        states.create(number, |_| ());
        until(gap, async || states.search(number).await.1.len() == 1).await;
        sleep(Duration::from_secs(10)).await;
        assert_eq!(states.search(0).await.0, "NOT_FULLY_SEARCHED", "{gap}");
        set(&states.nl, dutch(Role::Bureau), "NL", gap, false);
        states.until_verdict(0, "NO_HIT").await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_gap_of_a_covert_list_reaches_only_the_feeds_that_may_see_the_list() {
    let world = States::new().gb;
    listed(&world, 1, "discreet-check");
    world.agree("fr-1");
    for (caller, sees) in [(nca(), true), (partner(), false), (caller(Role::SearchOpen, "met"), false)] {
        set(&world, nca(), "LIST", Gap::ENTRIES_REJECTED, false);
        let feed = watch_as(&world, caller.clone()).await.unwrap().into_inner();
        put_gap(&world, nca(), "LIST", Some(person(2, "discreet-check")));
        let errors = feed.take(4).filter_map(async |it| detail_of(&it.err()?));
        assert_eq!(errors.map(|it| it.retryable).collect::<Vec<_>>().await, sees.then_some(true).as_slice());
        assert_eq!(named(&watch_as(&world, caller).await.unwrap()).len(), usize::from(sees));
    }
}

#[tokio::test(start_paused = true)]
async fn a_sync_that_may_be_a_delta_keeps_the_gap_of_every_read() {
    let world = States::new().gb;
    let id = listed(&world, 1, "arrest");
    for (rejected, has_gap) in [(Some(1), true), (Some(0), true), (None, false), (Some(0), false)] {
        let sync = rejected.map(|rejected| pb::SourceSync { list_date: None, entries: 9, rejected });
        let (source, forget) = ("LIST".into(), sync.is_none());
        let request = pb::PutSourceRequest { context: context(), source, sync, forget, max_age: None };
        call(&world, nca(), request).await.unwrap();
        assert_every_read_has(&world, &id, has_gap.then_some(Gap::ENTRIES_REJECTED).as_slice()).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_missing_entry_is_a_gap_for_those_who_could_see_it() {
    let world = States::new().gb;
    world.agree("fr-1");
    for (number, stored) in [(1, "discreet-check"), (2, "arrest")] {
        listed(&world, number, stored);
        for (category, handling, allowed, gaps) in [
            ("arrest", None, None, [1, 1]),
            ("discreet-check", None, None, [0, 0]),
            ("misspelt", None, None, [1, 1]),
            ("misspelt", Some("counter-terrorism"), None, [0, 0]),
            ("arrest", Some("domestic-only"), None, [0, 1]),
            ("arrest", Some("misspelt"), None, [1, 1]),
            ("arrest", None, Some("DE"), [0, 1]),
            ("arrest", None, Some("misspelt"), [1, 1]),
        ] {
            let mut entry = person(3, "arrest");
            let (core, allow) = (core(&mut entry), Vec::from_iter(allowed.map(pb::Party::new)));
            core.category = Some(pb::Code::new("category", category));
            core.handling = Vec::from_iter(handling.map(|it| pb::Code::new("handling", it)));
            core.distribution = Some(pb::Distribution { allow, ..Default::default() });
            put_gap(&world, nca(), "LIST", Some(entry));
            for (caller, expected) in [partner(), caller(Role::SearchOpen, "kent")].into_iter().zip(gaps) {
                let found = Gap::from_metadata(watch_as(&world, caller).await.unwrap().metadata());
                assert_eq!(found.len(), expected, "{category} {handling:?} {allowed:?}");
                assert!(found.iter().all(|gap| (gap.source == "LIST") == (stored == "arrest")), "{found:?}");
            }
        }
    }
    set(&world, nca(), "LIST", Gap::ENTRIES_REJECTED, false);
    assert!(named(&watch_as(&world, partner()).await.unwrap()).is_empty());
    set(&world, nca(), "LIST", Gap::ENTRIES_REJECTED, true);
    assert_eq!(named(&watch_as(&world, partner()).await.unwrap()).len(), 1, "no category was recorded");
}

#[tokio::test(start_paused = true)]
async fn a_progress_mark_does_not_vouch_for_writes_that_may_be_lost() {
    let world = States::new().gb;
    set(&world, nca(), "", Gap::POSSIBLE_LOSS, true);
    let first = watch_as(&world, nca()).await.unwrap().into_inner().message().await.unwrap().unwrap();
    let Some(pb::watch_response::Item::Progress(mark)) = first.item else { panic!("{first:?}") };
    assert_eq!(mark.as_of, Some(alert_core::alert::time::from_ms(LOSS.from_ms)));
}

#[tokio::test(start_paused = true)]
async fn an_alert_whose_expiry_is_overdue_is_no_candidate() {
    let (world, mut alert) = (States::new().gb, person(1, "arrest"));
    core(&mut alert).requested_expiry = Some(alert_core::alert::time::from_ms(world::START_MS + 60_000));
    world.create_alert(1, alert);
    for (number, expected) in [(2, 1), (3, 0)] {
        world.create(number, "arrest");
        let found = call(&world, nca(), by_passport(1)).await.unwrap();
        assert_eq!(found.sources[0].candidates.len(), expected);
        sleep(Duration::from_secs(61)).await;
    }
}
