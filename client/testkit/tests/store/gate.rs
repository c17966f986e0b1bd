//! A gate on the typed API, and the faults that it must handle.

use std::time::Duration;

use alert_client::{
    BatchOptions, codes, futures, pb,
    typed::{Event, Feed, Grade, Outcome, Query, Verdict},
};
use alert_testkit::{Fault, TestStore, samples};
use tokio::runtime::Runtime;

pub const NUMBER: &str = "QB5100022";
pub const DEADLINE: Duration = Duration::from_secs(2);

async fn next_change(feed: &mut Feed) -> String {
    loop {
        match feed.next().await.unwrap() {
            Event::Changed(id, _) => return id,
            Event::Removed(id) => return format!("removed {id}"),
            _ => {}
        }
    }
}

pub async fn hits(store: &TestStore) -> usize {
    store.bureau().hits(pb::ListHitsRequest::default()).await.unwrap().hits.len()
}

#[tokio::test]
async fn a_feed_has_every_change_after_it_was_awaited_and_resumes_at_its_cursor() {
    let store = TestStore::start();
    let mut feed = store.bureau().feed().await.unwrap();
    let (start, id) = (feed.cursor().to_vec(), store.create(samples::stolen_passport("PT", NUMBER)).await);
    assert_eq!(next_change(&mut feed).await, id);
    assert_eq!(next_change(&mut store.bureau().feed().after(start).await.unwrap()).await, id);
    store
        .bureau()
        .erase(pb::EraseRequest { alert_id: id.clone(), ground: "test".into(), context: None })
        .await
        .unwrap();
    assert_eq!(
        next_change(&mut store.bureau().feed().after(feed.cursor()).await.unwrap()).await,
        format!("removed {id}")
    );
    assert_eq!(store.searcher().feed().after(feed.cursor()).await.err().unwrap().code, codes::TOKEN_INVALID);
}

#[tokio::test]
async fn only_a_complete_search_that_left_nobody_out_is_clear() {
    let store = TestStore::start();
    let born = pb::PartialDate::ymd(1974, 8, 12);
    store.create(samples::missing_person("Odile", "Varnquist", born)).await;
    let [exact, other] = [born, pb::PartialDate::ymd(1969, 3, 27)].map(|it| Query::person("Odile Varnquist").born(it));
    let queries = [exact, other, Query::document(NUMBER), Query::default()];
    let results = store.searcher().check_all(queries.into_iter().cycle().take(40)).await.unwrap();
    let expected = [Verdict::Candidates, Verdict::PersonsLeftOut, Verdict::Clear, Verdict::NotFullySearched];
    assert_eq!(Vec::from_iter(results.iter().map(|it| it.verdict())), expected.repeat(10));
    let candidate = results[0].candidates()[0];
    assert_eq!(candidate.grade(), Some(Grade::Strong));
    assert_eq!(candidate.record().await.unwrap().info.unwrap().id, candidate.alert_id);
    for outcome in
        [Outcome::not_the_subject(), Outcome::action_taken("Dover", "protect"), Outcome::not_possible("Dover", "left")]
    {
        assert_eq!(candidate.report(outcome).await.unwrap().search_id, results[0].id());
    }
    assert_eq!(hits(&store).await, 3);
}

#[tokio::test]
async fn a_list_that_exhausts_a_quota_keeps_its_results_and_clears_nobody_else() {
    let store = TestStore::start();
    store.create(samples::stolen_passport("PT", NUMBER)).await;
    let quota = Some(pb::Quota { per_day: 600, ..Default::default() });
    let partner = store.partner(pb::Agreement { quota, ..samples::agreement("FR") }).await.with_deadline(DEADLINE);
    let results = partner.check_all(vec![Query::document(NUMBER); 1500]).await.unwrap();
    let count = |verdict| results.iter().filter(|it| it.verdict() == verdict).count();
    assert!((1..=600).contains(&count(Verdict::Candidates)));
    assert_eq!(count(Verdict::Candidates) + count(Verdict::NotFullySearched), 1500);
}

#[tokio::test]
async fn a_stale_source_and_a_lost_quorum_are_never_clear() {
    let store = TestStore::start();
    let (gate, query) = (store.searcher(), || Query::document(NUMBER));
    store.make_stale("UK").await;
    for client in [&gate, &store.partner(samples::agreement("FR")).await] {
        assert_eq!(client.check(query()).await.unwrap().verdict(), Verdict::NotFullySearched);
    }
    let by_name = pb::PersonQuery { names: vec!["Maud Orlend".into()], ..Default::default() };
    let query_by_name = Query { person: Some(by_name), ..Default::default() };
    assert_eq!(gate.check(query_by_name).await.unwrap().verdict(), Verdict::NotFullySearched);
    assert!(matches!(gate.feed().await.unwrap().next().await.unwrap(), Event::Incomplete(_)));
    store.make_fresh("UK").await;

    store.inject(Fault::LostQuorum);
    let error = gate.with_deadline(DEADLINE).check(query()).await.unwrap_err();
    assert!(error.is_unavailable() && error.message.contains("no quorum"), "{error:?}");
    let local = gate.with_read_level(pb::ReadLevel::Local).check(query()).await.unwrap();
    assert_eq!(local.verdict(), Verdict::NotFullySearched);
    store.heal();
    assert_eq!(gate.check(query()).await.unwrap().verdict(), Verdict::Clear);
}

#[tokio::test]
async fn a_write_with_an_unknown_outcome_is_applied_once_after_its_retry() {
    let store = TestStore::start();
    for (fault, was_applied) in [(Fault::UnknownOutcomeApplied, true), (Fault::UnknownOutcomeLost, false)] {
        let (bureau, mut create) = (store.bureau(), pb::CreateRequest::new(samples::stolen_passport("PT", NUMBER)));
        store.inject(fault);
        let error = bureau.with_deadline(DEADLINE).create(create.clone()).await.unwrap_err();
        assert!(error.maybe_applied, "{error:?}");
        store.heal();
        create.context.get_or_insert_default().request_id = error.request_id.clone();
        assert_eq!(bureau.create(create).await.unwrap().repeated_request, was_applied);
    }
}

#[tokio::test]
async fn unread_feeds_stall_no_other() {
    let store = TestStore::start();
    let bureau = store.bureau();
    let mut feeds = futures::future::try_join_all((0..11).map(|_| bureau.feed().into_future())).await.unwrap();
    for number in 0..300 {
        let mut alert = samples::stolen_plate("GB", &format!("KX{number}TRM"));
        alert.internal.get_or_insert_default().note = "x".repeat(4000);
        let id = bureau.create(pb::CreateRequest::new(alert)).await.unwrap().alert_id;
        assert_eq!(next_change(&mut feeds[0]).await, id);
    }
}

#[test]
fn a_client_that_outlives_its_runtime_says_so() {
    let store = TestStore::start();
    let (client, mut batch) = Runtime::new().unwrap().block_on(async {
        let client = store.searcher();
        assert_eq!(client.check(Query::document(NUMBER)).await.unwrap().verdict(), Verdict::Clear);
        (client.clone(), client.search_batch(BatchOptions::default(), futures::stream::pending()))
    });
    Runtime::new().unwrap().block_on(async {
        let search = client.check(Query::document(NUMBER)).await.err();
        for error in [search, client.feed().await.err(), batch.next().await.unwrap().err()] {
            assert!(error.unwrap().message.contains("runtime"));
        }
    });
}
