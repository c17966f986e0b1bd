//! Lists under watch.

use std::{sync::atomic::Ordering::Relaxed, time::Duration};

use alert_core::{
    alert::time::from_ms,
    state::{DAY_MS, Meta, command::Command},
};
use futures::TryStreamExt;
use pb::AnswerDifference::{self, Gone, NewCandidate, OtherAction, OtherWarning};

use super::{
    notices::{arm, context_of, desk, gate, identity, set_category},
    world::START_MS,
    *,
};

/// A caller that polls, as over HTTP.
struct Watcher {
    caller: Caller,
    request: pb::WatchListRequest,
    last: pb::WatchListResponse,
}

/// The key of a query, and the differences of its result.
type News = Vec<(String, Vec<AnswerDifference>)>;

fn news(all: &[(&str, AnswerDifference)]) -> News {
    all.iter().map(|(key, difference)| ((*key).into(), vec![*difference])).collect()
}

fn by_number(number: u64) -> pb::KeyedQuery {
    pb::KeyedQuery { key: number.to_string(), query: Some(pb::Query::document(plain::passport(number))) }
}

impl Watcher {
    fn new(caller: Caller, queries: impl IntoIterator<Item = pb::KeyedQuery>) -> Self {
        let (context, queries, until) =
            (context_of(&caller), Vec::from_iter(queries), Some(from_ms(START_MS + DAY_MS)));
        Self {
            caller,
            request: pb::WatchListRequest { context, queries, until, ..Default::default() },
            last: Default::default(),
        }
    }

    async fn open(&self, world: &World) -> Result<alert_api::AnswerStream<pb::WatchListResponse>, String> {
        let opened = world.api.call(calls::stream(self.caller.clone(), self.request.clone())).await;
        opened.map(Response::into_inner).map_err(|status| detail_of(&status).unwrap().code)
    }

    /// All results until the watch has caught up.
    async fn poll(&mut self, world: &World) -> Result<Vec<pb::WatchedAnswer>, String> {
        let mut answers = Vec::new();
        loop {
            let response = self.open(world).await?.try_next().await;
            self.last = response.map_err(|status| detail_of(&status).unwrap().code)?.unwrap();
            self.request.token = self.last.token.clone();
            answers.append(&mut self.last.answers);
            if self.last.as_of.is_some() {
                return Ok(answers);
            }
        }
    }

    async fn news(&mut self, world: &World) -> News {
        let answers = self.poll(world).await.unwrap().into_iter().filter(|it| !it.changes.is_empty());
        answers
            .map(|it| (it.result.unwrap().key, it.changes.iter().flat_map(|it| it.differences()).collect()))
            .collect()
    }
}

fn searches(world: &World) -> usize {
    let asked = |bytes: &[u8]| <pb::WatchListRequest as prost::Message>::decode(bytes).unwrap().queries.len();
    world.audit.entries.lock().iter().filter(|it| it.operation == "watch-list").map(|it| asked(&it.asked)).sum()
}

#[tokio::test(start_paused = true)]
async fn each_change_is_told_once_by_any_node_and_only_its_queries_are_searched_again() {
    let world = World::current();
    let (other, first) = (world.second_node(), world.create(1, "arrest"));
    let name = Vec::from_iter(identity(&mut person(200, "arrest")).names[0].parts.iter().map(|it| it.text.clone()));
    let named = pb::Query::person(name.join(" ")).born(pb::PartialDate::ymd(1980, 2, 4));
    let named = pb::KeyedQuery { key: "name".into(), query: Some(named) };
    let invalid = pb::KeyedQuery { key: "invalid".into(), query: None };
    let mut watcher = Watcher::new(gate(), (1..=150).map(by_number).chain([named, invalid]));
    let answers = watcher.poll(&world).await.unwrap();
    assert!(answers.len() == 152 && answers.iter().all(|it| it.is_first) && searches(&world) == 152);
    assert!(answers[0].changes[0].alert_id == first && answers[151].result.as_ref().unwrap().error.is_some());

    let second = world.create(2, "arrest");
    world.edit(&first, arm);
    assert_eq!(watcher.news(&other).await, news(&[("1", OtherWarning), ("2", NewCandidate)]));
    world.create(200, "arrest");
    world.erase(&first);
    world.edit(&second, |it| identity(it).documents[0].number = plain::passport(3));
    let expected = [("1", Gone), ("2", Gone), ("3", NewCandidate), ("name", NewCandidate)];
    assert_eq!(watcher.news(&world).await, news(&expected));
    // One for each piece of news, and one for the name, which resembles those of the first two persons.
    assert_eq!((watcher.news(&world).await, searches(&world) + searches(&other)), (vec![], 152 + 7));

    // A late check-in.
    watcher.request.queries.push(by_number(200));
    assert!(matches!(&watcher.poll(&world).await.unwrap()[..], [it] if it.is_first && it.changes.len() == 1));
    watcher.request.queries.swap(0, 1);
    assert_eq!(watcher.poll(&world).await.unwrap_err(), "TOKEN_INVALID");
}

#[tokio::test(start_paused = true)]
async fn a_rare_name_with_another_date_of_birth_is_told_as_a_person_left_out() {
    let world = World::current();
    let name = Vec::from_iter(identity(&mut person(1, "arrest")).names[0].parts.iter().map(|it| it.text.clone()));
    let query = Some(pb::Query::person(name.join(" ")).born(pb::PartialDate::ymd(1931, 11, 27)));
    let mut watcher = Watcher::new(gate(), [pb::KeyedQuery { key: "name".into(), query }]);
    watcher.poll(&world).await.unwrap();
    world.create(1, "arrest");
    let [told] = &watcher.poll(&world).await.unwrap()[..] else { panic!("one result") };
    assert_eq!((told.changes.len(), told.result.as_ref().unwrap().sources[0].coincidences), (0, 1));
}

#[tokio::test(start_paused = true)]
async fn a_stream_gives_changes_as_they_come_and_ends_at_its_time() {
    let world = World::current();
    let mut stream = Watcher::new(gate(), [by_number(1)]).open(&world).await.unwrap();
    let mut next = async || stream.try_next().await.unwrap();
    assert!(next().await.unwrap().answers[0].is_first);
    let began = tokio::time::Instant::now();
    let id = world.create(1, "arrest");
    let answer = next().await.unwrap().answers.remove(0);
    assert!(began.elapsed() < Duration::from_secs(1));
    assert_eq!(answer.result.unwrap().sources[0].candidates[0].alert_id, id);
    assert!(next().await.is_some_and(|it| it.answers.is_empty() && it.as_of.is_some() && !it.has_ended));
    world.cancel(&id);
    world.clock.0.fetch_add(DAY_MS + 1000, Relaxed);
    assert!(next().await.is_some_and(|it| it.answers.len() == 1 && it.has_ended));
    assert_eq!(next().await, None);
}

#[tokio::test(start_paused = true)]
async fn a_hidden_alert_causes_neither_news_nor_a_search() {
    let world = World::current();
    let (mut open, mut cleared) = (Watcher::new(desk(), [by_number(1)]), Watcher::new(gate(), [by_number(1)]));
    open.poll(&world).await.unwrap();
    let id = world.create(1, "discreet-check");
    assert_eq!((open.poll(&world).await.unwrap(), searches(&world)), (vec![], 1));
    cleared.poll(&world).await.unwrap();
    world.cancel(&id);
    let id = world.create_alert(2, pb::Alert { identities: person(1, "arrest").identities, ..person(2, "arrest") });
    assert_eq!(cleared.news(&world).await[0].1, [Gone, NewCandidate]);
    assert_eq!(open.news(&world).await, news(&[("1", NewCandidate)]));
    world.edit(&id, |it| set_category(it, "discreet-check"));
    assert_eq!(cleared.news(&world).await, news(&[("1", OtherAction)]));
    assert_eq!(open.news(&world).await, news(&[("1", Gone)]));
}

#[tokio::test(start_paused = true)]
async fn a_partner_needs_the_right_pays_for_each_search_and_follows_its_terms() {
    let world = World::current();
    world.agree("fr");
    world.create(1, "locate");
    let mut watcher = Watcher::new(partner(), [1, 2].map(by_number));
    assert_eq!(watcher.poll(&world).await.unwrap_err(), "NOT_PERMITTED");
    world.change_agreement("fr", |it| it.may_watch_lists = true);
    assert_eq!(watcher.news(&world).await, []);
    world.change_agreement("fr", |it| it.categories.extend(code("category", "locate")));
    assert_eq!(watcher.news(&world).await, news(&[("1", NewCandidate)]));
    let mut stream = watcher.open(&world).await.unwrap();
    world.change_agreement("fr", |it| it.may_watch_lists = false);
    assert_eq!(detail_of(&stream.try_next().await.unwrap_err()).unwrap().code, "NOT_PERMITTED");

    let quota = Some(pb::Quota { per_day: 5, ..Default::default() });
    world.change_agreement("fr", |it| (it.may_watch_lists, it.quota) = (true, quota));
    assert_eq!(Watcher::new(partner(), (1..=6).map(by_number)).poll(&world).await.unwrap_err(), "QUOTA_EXCEEDED");
}

#[tokio::test(start_paused = true)]
async fn a_compacted_feed_loses_no_change_and_a_gap_is_told_while_it_lasts() {
    let world = World::current();
    let mut watcher = Watcher::new(gate(), [by_number(1)]);
    watcher.poll(&world).await.unwrap();
    world.create(1, "arrest");
    world.run(nca(), Command::CompactFeed { before_revision: Meta::read(&world.store.view()).unwrap().revision + 1 });
    assert_eq!((watcher.news(&world).await, watcher.last.reasons.len()), (news(&[("1", NewCandidate)]), 0));
    let loss = alert_core::state::Loss { from_ms: START_MS - 1, to_ms: START_MS };
    for (command, gaps) in [(Command::ReportLoss { loss }, 1), (Command::AcceptLoss { loss }, 0)] {
        world.run(nca(), command);
        assert_eq!((watcher.news(&world).await, watcher.last.reasons.len()), (vec![], gaps));
    }
}

#[tokio::test(start_paused = true)]
async fn a_watch_is_bounded_in_size_and_time() {
    let world = World::current();
    let refusal = async |world: &World, change: fn(&mut pb::WatchListRequest)| {
        let mut watcher = Watcher::new(gate(), [by_number(1)]);
        change(&mut watcher.request);
        watcher.poll(world).await.unwrap_err()
    };
    let invalid: [fn(&mut pb::WatchListRequest); 6] = [
        |it| it.until = None,
        |it| it.until = Some(from_ms(START_MS - 1)),
        |it| it.until = Some(from_ms(START_MS + 3 * DAY_MS + 1)),
        |it| it.queries.clear(),
        |it| it.queries.push(by_number(1)),
        |it| it.queries = (0..=2000).map(by_number).collect(),
    ];
    for change in invalid {
        assert_eq!(refusal(&world, change).await, "REQUEST_INVALID");
    }
    assert_eq!(refusal(&World::new(), |_| ()).await, "UNIMPLEMENTED", "feature version 5 is held");

    let mut watcher = Watcher::new(gate(), [by_number(1)]);
    watcher.poll(&world).await.unwrap();
    world.clock.0.fetch_add(2 * DAY_MS, Relaxed);
    watcher.request.until = Some(from_ms(START_MS + 3 * DAY_MS + 1));
    assert_eq!(watcher.poll(&world).await.unwrap_err(), "REQUEST_INVALID");
    watcher.request.until = Some(from_ms(START_MS + 3 * DAY_MS));
    assert!(watcher.poll(&world).await.is_ok() && !watcher.last.has_ended);
    world.clock.0.fetch_add(2 * DAY_MS, Relaxed);
    assert_eq!(watcher.poll(&world).await.unwrap_err(), "TOKEN_INVALID");
}

#[tokio::test(start_paused = true)]
async fn a_lapsed_clearance_and_a_new_match_by_number_are_told() {
    use super::{
        clearances::{PASSPORT, cleared, query},
        notices::{confirmed, report},
    };
    let (world, id, hit) = cleared(PASSPORT).await;
    let mut watcher = Watcher::new(gate(), [pb::KeyedQuery { key: "a".into(), query: Some(query(PASSPORT)) }]);
    watcher.poll(&world).await.unwrap();
    world.clock.0.fetch_add(1, Relaxed);
    let later = pb::Hit { traveller: hit.traveller, ..confirmed(&id) };
    report(&world, caller(Role::Search, "met"), later.clone()).await;
    let after_unseen_hit = (watcher.poll(&world).await.unwrap(), searches(&world));
    assert_eq!(after_unseen_hit, (vec![], 1), "another authority's hit causes neither news nor a search");
    report(&world, gate(), later).await;
    assert_eq!(watcher.news(&world).await, news(&[("a", AnswerDifference::Unspecified)]));
    world.edit(&id, |it| {
        let documents = &mut identity(it).documents;
        documents.push(documents[0].clone());
        documents[1].number = PASSPORT.into();
    });
    assert_eq!(watcher.news(&world).await, news(&[("a", AnswerDifference::Unspecified)]));
}
