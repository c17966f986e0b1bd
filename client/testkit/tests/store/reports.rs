//! Hit reports that are dropped, repeated and corrected.

use std::{fs, time::Duration};

use alert_client::{
    futures::future::join,
    pb,
    typed::{Outcome, Query},
};
use alert_testkit::{Fault, TestStore, samples};
use tokio::time::timeout;
use tracing_subscriber::util::SubscriberInitExt;

use crate::gate::{DEADLINE, NUMBER, hits};

#[tokio::test]
async fn a_dropped_and_repeated_report_is_stored_once() {
    let store = TestStore::start();
    store.create(samples::stolen_passport("PT", NUMBER)).await;
    let clients = [store.searcher(), store.partner(samples::agreement("FR")).await];
    for round in 0..20 {
        let result = clients[round % 2].check(Query::document(NUMBER)).await.unwrap();
        let report = || result.candidates()[0].report(Outcome::confirmed("Dover"));
        if timeout(Duration::from_micros(300 * round as u64), report()).await.is_err() {
            report().await.unwrap();
        }
    }
    assert_eq!(hits(&store).await, 20);
}

#[tokio::test]
async fn identical_reports_on_several_passengers_are_one_hit_each_however_they_fail() {
    let store = TestStore::start();
    store.create(samples::stolen_passport("PT", NUMBER)).await;
    let gate = store.searcher().with_deadline(DEADLINE);
    let results = gate.check_all(vec![Query::document(NUMBER); 3]).await.unwrap();
    let report = |index: usize| results[index].candidates()[0].report(Outcome::not_the_subject());
    let raw = pb::ReportHitRequest { context: None, hit: Some(report(0).await.unwrap()) };

    store.inject(Fault::UnknownOutcomeApplied);
    assert!(report(1).await.unwrap_err().maybe_applied);
    let request_id = gate.report_hit(raw.clone()).await.unwrap_err().request_id.clone();
    tokio::select! {
        result = gate.report_hit(raw.clone()) => panic!("{result:?}"),
        () = async { while hits(&store).await < 4 {} } => {}
    }
    store.heal();

    tokio::try_join!(report(2), report(1), gate.report_hit(raw.clone())).unwrap();
    assert_eq!(hits(&store).await, 5);
    gate.report_hit(raw.clone()).await.unwrap();
    let context = Some(pb::CallContext { request_id, ..Default::default() });
    gate.report_hit(pb::ReportHitRequest { context, ..raw }).await.unwrap();
    assert_eq!(hits(&store).await, 6);
}

#[tokio::test]
async fn a_report_that_is_never_repeated_hides_no_other_passenger_and_no_correction() {
    let store = TestStore::start();
    store.create(samples::stolen_passport("PT", NUMBER)).await;
    let gate = store.searcher();
    for (is_in_flight, is_raw) in [(false, false), (true, false), (false, true)] {
        let before = hits(&store).await;
        let results = gate.check_all(vec![Query::document(NUMBER); 2]).await.unwrap();
        let report = |index: usize, outcome| results[index].candidates()[0].report(outcome);
        let confirmed = || Outcome::confirmed("Dover");
        let mistaken = report(1, Outcome::not_the_subject()).await.unwrap();

        store.inject(Fault::UnknownOutcomeApplied);
        let mut first = Box::pin(report(0, confirmed()));
        tokio::select! {
            result = &mut first => panic!("{result:?}"),
            () = async { while hits(&store).await < before + 2 {} } => {}
        }
        let first = is_in_flight.then_some(first);
        store.heal();

        report(1, confirmed()).await.unwrap();
        assert_eq!(hits(&store).await, before + 3);
        if is_raw {
            let request_id = Some(pb::RequestId { session: vec![7; 16], sequence: 1 });
            let context = Some(pb::CallContext { request_id, ..Default::default() });
            gate.report_hit(pb::ReportHitRequest { context, hit: Some(mistaken) }).await.unwrap();
        } else {
            report(0, Outcome::not_the_subject()).await.unwrap();
        }
        drop(first);
        report(0, confirmed()).await.unwrap();
        assert_eq!(hits(&store).await, before + 5);
    }
}

/// Drops the call once it has stored `count` hits.
async fn drop_when_stored(store: &TestStore, count: usize, call: impl Future) {
    let expected = hits(store).await + count;
    store.inject(Fault::UnknownOutcomeApplied);
    tokio::select! {
        _ = call => panic!("the call has ended"),
        () = async { while hits(store).await < expected {} } => {}
    }
    store.heal();
}

#[tokio::test]
async fn only_a_correction_makes_a_repetition_another_hit_and_each_choice_is_logged() {
    let log = tempfile::NamedTempFile::new().unwrap();
    let _subscriber = tracing_subscriber::fmt().with_writer(log.reopen().unwrap()).finish().set_default();
    let store = TestStore::start();
    store.create(samples::stolen_passport("PT", NUMBER)).await;
    let gate = store.searcher();
    let result = gate.check(Query::document(NUMBER)).await.unwrap();
    let typed = |outcome| result.candidates()[0].report(outcome);
    let raw = |hit: &pb::Hit| gate.report_hit(pb::ReportHitRequest { context: None, hit: Some(hit.clone()) });
    let dover = typed(Outcome::confirmed("Dover")).await.unwrap();
    let hull = typed(Outcome::confirmed("Hull")).await.unwrap();
    let mistaken = typed(Outcome::not_the_subject()).await.unwrap();
    // Further hits, logged repetitions and logged renewals.
    let counts = async || {
        let text = fs::read_to_string(log.path()).unwrap();
        (hits(&store).await - 3, text.matches("adds no second hit").count(), text.matches("a second time").count())
    };

    drop_when_stored(&store, 1, typed(Outcome::confirmed("Dover"))).await;
    typed(Outcome::new("no-such-outcome")).await.unwrap_err();
    raw(&pb::Hit { outcome: None, ..dover.clone() }).await.unwrap_err();
    raw(&hull).await.unwrap();
    typed(Outcome::confirmed("Dover")).await.unwrap();
    assert_eq!(counts().await, (2, 1, 0), "rejected reports and the same outcome correct nothing");

    drop_when_stored(&store, 2, join(raw(&dover), raw(&mistaken))).await;
    raw(&mistaken).await.unwrap();
    raw(&dover).await.unwrap();
    assert_eq!(counts().await, (4, 3, 0), "concurrent reports correct nothing");

    drop_when_stored(&store, 1, raw(&dover)).await;
    drop_when_stored(&store, 1, raw(&mistaken)).await;
    raw(&dover).await.unwrap();
    raw(&mistaken).await.unwrap();
    assert_eq!(counts().await, (6, 5, 0), "a queue is repeated in order");

    drop_when_stored(&store, 1, raw(&dover)).await;
    let (second, first) = (raw(&dover).await.unwrap(), raw(&dover).await.unwrap());
    assert_ne!(first.hit.unwrap().id, second.hit.unwrap().id);
    assert_eq!(counts().await, (8, 6, 0), "each acknowledged report has its own hit");

    drop_when_stored(&store, 1, raw(&dover)).await;
    raw(&mistaken).await.unwrap();
    raw(&dover).await.unwrap();
    assert_eq!(counts().await, (11, 6, 1), "another outcome may be a correction");

    drop_when_stored(&store, 1, typed(Outcome::confirmed("Dover"))).await;
    drop_when_stored(&store, 1, typed(Outcome::confirmed("Hull"))).await;
    typed(Outcome::confirmed("Dover")).await.unwrap();
    assert_eq!(counts().await, (14, 6, 2), "a correction on the same candidate needs no acknowledgement");
}

#[tokio::test]
async fn a_renewed_token_repeats_a_report_and_another_officers_token_does_not() {
    let store = TestStore::start();
    store.create(samples::stolen_passport("PT", NUMBER)).await;
    let gate = store.searcher();
    let result = gate.check(Query::document(NUMBER)).await.unwrap();
    let hit = Some(result.candidates()[0].report(Outcome::confirmed("Dover")).await.unwrap());
    let [first, renewed, other] = [
        "e30.eyJpc3MiOiJpIiwic3ViIjoiYSIsImV4cCI6MX0.", // sub a, exp 1
        "e30.eyJpc3MiOiJpIiwic3ViIjoiYSIsImV4cCI6Mn0.", // sub a, exp 2
        "e30.eyJpc3MiOiJpIiwic3ViIjoiYiIsImV4cCI6MX0.", // sub b, exp 1
    ]
    .map(|token| gate.with_officer_token(move || token.into()));
    let request = || pb::ReportHitRequest { context: None, hit: hit.clone() };

    drop_when_stored(&store, 1, first.report_hit(request())).await;
    for officer in [other, renewed] {
        officer.report_hit(request()).await.unwrap();
        assert_eq!(hits(&store).await, 3);
    }
}

#[tokio::test]
async fn a_report_names_the_traveller_of_its_query_and_clears_that_document() {
    let (store, born) = (TestStore::start(), pb::PartialDate::ymd(1980, 2, 3));
    store.create(samples::missing_person("Orla", "Penhallow", born)).await;
    let query =
        |number| Query { document: Query::document(number).document, ..Query::person("Orla Penhallow").born(born) };
    let gate = store.searcher();
    let check = async || gate.check_all(["700100200", "700100301"].map(query)).await.unwrap();
    let results = check().await;
    let hit = results[1].candidates()[0].report(Outcome::not_the_subject()).await.unwrap();
    let traveller = hit.traveller.unwrap();
    assert_eq!(
        [&traveller.position, &traveller.name, &traveller.documents[0].number],
        ["1", "Orla Penhallow", "700100301"]
    );
    let nobody = Outcome::not_the_subject().with_traveller(pb::Traveller::default());
    assert_eq!(results[0].candidates()[0].report(nobody).await.unwrap().traveller, None);
    let cleared =
        Vec::from_iter(check().await.iter().map(|it| it.candidates()[0].clearance.clone().map(|it| it.hit_id)));
    assert_eq!(cleared, [None, Some(hit.id)]);
}
