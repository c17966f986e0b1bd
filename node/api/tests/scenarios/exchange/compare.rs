//! The two stores find their differences, and repair or list them.

use alert_core::{
    alert::AlertId,
    state::{
        exchange::{Checks, read_earlier_records},
        family::Family,
    },
};

use super::{
    hits::{list, report},
    terms::add_code,
    *,
};

async fn comparison(world: &World, caller: Caller) -> pb::Comparison {
    call(world, caller, pb::ListComparisonsRequest::default()).await.unwrap().comparisons.pop().unwrap_or_default()
}

/// Starts a comparison, and waits until the owner has its result.
pub async fn compare_again(states: &mut States) -> pb::Comparison {
    let before = comparison(&states.gb, nca()).await.compared_at;
    states.fail_over();
    until("a comparison", async || {
        let (ours, theirs) = (comparison(&states.gb, nca()).await, comparison(&states.nl, dutch(Role::Bureau)).await);
        ours.compared_at.is_some()
            && ours.compared_at != before
            && (ours.compared_at, ours.differences) == (theirs.compared_at, theirs.differences)
    })
    .await;
    comparison(&states.gb, nca()).await
}

fn count_calls(states: &States, operation: &str) -> usize {
    states.nl.audit.entries.lock().iter().filter(|it| it.operation == operation).count()
}

#[tokio::test(start_paused = true)]
async fn changes_that_the_feed_never_carried_are_repaired() {
    let mut states = States::new();
    let cancelled = states.create(1, |_| ());
    states.create(3, |it| core(it).category = code("category", "missing"));
    states.follow().await;
    assert_eq!(compare_again(&mut states).await.differences, []);
    assert_eq!(count_calls(&states, "get-digest"), 0, "equal ranges send no entries");

    states.cancel(&cancelled);
    states.create(2, |_| ());
    states.nl.store.remove_all(Family::Changes);
    sleep(Duration::from_secs(5)).await;
    assert_eq!([states.search(1).await.0, states.search(2).await.0], ["CANDIDATES", "NO_HIT"]);
    assert_eq!(compare_again(&mut states).await.differences, []);
    assert_eq!([states.search(1).await.0, states.search(2).await.0], ["NO_HIT", "CANDIDATES"]);
}

#[tokio::test(start_paused = true)]
async fn a_difference_beyond_the_first_range_is_found() {
    let mut states = States::new();
    let ids = (1..20).map(|number| (states.create(number, |_| ()), number));
    let (last, number) = ids.max().unwrap();
    states.follow().await;
    compare_again(&mut states).await;
    assert_eq!((count_calls(&states, "get-digest"), states.search(number).await.0), (0, "CANDIDATES"));
    states.cancel(&last);
    states.nl.store.remove_all(Family::Changes);
    compare_again(&mut states).await;
    assert_eq!(states.search(number).await.0, "NO_HIT");
}

#[tokio::test(start_paused = true)]
async fn changes_in_flight_are_no_difference() {
    let mut states = States::new();
    states.follow().await;
    let (exports, mut last) = (count_calls(&states, "export"), states.create(1, |_| ()));
    *states.gb.store.delay.lock() = Duration::from_millis(300);
    states.fail_over();

    for number in 2..60 {
        states.cancel(&std::mem::replace(&mut last, states.create(number, |_| ())));
        sleep(Duration::from_millis(200)).await;
    }
    assert!(comparison(&states.gb, nca()).await.compared_at.is_some());
    assert!(count_calls(&states, "get-digest") > 0, "some digests differed");
    assert_eq!(count_calls(&states, "export"), exports);
}

#[tokio::test(start_paused = true)]
async fn both_sides_list_the_alerts_that_the_copy_lacks() {
    let mut states = States::new();
    add_code(&states.nl, "handling", "royal", "Royal");
    states.nl.change_agreement(THEIRS, |it| it.handling = codes("handling", &["royal"]));
    let erased = states.create(1, |it| core(it).category = code("category", "discreet-check"));
    states.follow().await;
    let id: AlertId = states.search(1).await.1[0].alert_id.parse().unwrap();
    states.gb.run(nca(), Command::Erase { id, ground: "court".into(), by: "desk".into() });
    let rejected = states.create(2, |it| core(it).handling = codes("handling", &["royal"]));
    let ids = |it: pb::Comparison| Vec::from_iter(it.differences.into_iter().map(|it| it.alert_id));
    assert_eq!(ids(compare_again(&mut states).await), [&*erased, &*rejected]);
    assert_eq!(ids(comparison(&states.nl, dutch(Role::Policy)).await), [&*rejected]);

    let unshared = states.create(3, |it| core(it).handling = codes("handling", &["child"]));
    for (alert_id, expected) in [
        (rejected, (true, "its store reports: add 'royal' to the code list 'handling'")),
        (unshared, (false, "the agreement lacks the handling code 'child'")),
        (states.create(4, |_| ()), (true, "")),
    ] {
        let found = call(&states.nl, dutch(Role::Bureau), pb::ListRecipientsRequest { alert_id, ..Default::default() })
            .await
            .unwrap()
            .recipients
            .remove(0);
        assert_eq!((found.is_shared, &*found.reason), expected);
    }
    add_code(&states.gb, "handling", "royal", "Royal");
    states.cancel(&erased);
    until("the report", async || comparison(&states.nl, dutch(Role::Bureau)).await.differences.is_empty()).await;
}

#[tokio::test(start_paused = true)]
async fn alerts_that_a_narrower_agreement_drops_are_counted_for_the_alarm() {
    let states = States::new();
    let ids = [1, 2, 3].map(|number| states.create(number, |_| ()));
    states.follow().await;
    states.cancel(&ids[0]);
    states.until_verdict(1, "NO_HIT").await;
    states.nl.change_agreement(THEIRS, |it| it.categories = codes("category", &["locate"]));
    states.until_verdict(3, "NO_HIT").await;
    let checks = Checks::read(&states.gb.store.view(), FOLLOWED).unwrap();
    assert_eq!([0, 25].map(|hours| checks.dropped(world::START_MS + hours * 3_600_000)), [2, 0]);
}

#[tokio::test(start_paused = true)]
async fn after_our_restore_the_lost_hits_and_messages_come_back_once() {
    let mut states = States::new();
    states.create(1, |_| ());
    states.follow().await;
    let alert_id = states.search(1).await.1.remove(0).alert_id;
    let kept = report(&states, officer(), &alert_id).await;
    compare_again(&mut states).await;
    let backup = states.gb.store.view();

    let cancelled = states.create(2, |_| ());
    states.until_verdict(2, "CANDIDATES").await;
    let lost = report(&states, officer(), &alert_id).await;
    // Hits are listed by their time.
    sleep(Duration::from_millis(5 * TICK_MS)).await;
    report(&states, officer(), &states.search(2).await.1[0].alert_id).await;
    call(
        &states.gb,
        officer(),
        pb::ConverseRequest { context: None, hit_id: kept.id.clone(), text: "held".into(), ..Default::default() },
    )
    .await
    .unwrap();
    let lengths =
        async |world, caller| Vec::from_iter(list(world, caller).await.iter().map(|it| it.conversation.len()));
    until("the delivery", async || lengths(&states.nl, dutch(Role::Bureau)).await == [1, 0, 0]).await;
    states.cancel(&cancelled);
    states.leader.abort();
    states.gb.store.restore(backup);
    assert_eq!(comparison(&states.gb, nca()).await.compared_at, None);
    call(
        &states.nl,
        dutch(Role::Bureau),
        pb::AnswerHitRequest { context: None, hit_id: lost.id, text: "noted".into() },
    )
    .await
    .unwrap();

    call(
        &states.gb,
        officer(),
        pb::ConverseRequest { context: None, hit_id: kept.id, text: "released".into(), ..Default::default() },
    )
    .await
    .unwrap();
    for _ in 0..2 {
        assert_eq!(compare_again(&mut states).await.differences, []);
    }
    let summary = |hits: Vec<pb::Hit>| {
        Vec::from_iter(hits.into_iter().map(|it| (it.id, it.conversation.len(), it.answered_at.is_some())))
    };
    let here = list(&states.gb, nca()).await;
    assert_eq!(
        Vec::from_iter(here.iter().map(|it| (it.conversation.len(), it.alert_id == alert_id))),
        [(2, true), (1, true), (0, false)]
    );
    assert_eq!(summary(here), summary(list(&states.nl, dutch(Role::Bureau)).await));
}

#[tokio::test(start_paused = true)]
async fn an_alert_that_returns_after_a_purge_leads_to_its_earlier_id_and_hits() {
    let mut states = States::new();
    states.create(1, |_| ());
    states.follow().await;
    let before = states.search(1).await.1.remove(0).alert_id;
    let hit_id = report(&states, officer(), &before).await.id;
    compare_again(&mut states).await;
    call(&states.nl, dutch(Role::Bureau), pb::AnswerHitRequest { context: None, hit_id, text: "noted".into() })
        .await
        .unwrap();
    until("the answer", async || list(&states.gb, officer()).await[0].answered_at.is_some()).await;

    change_rules(&states.nl, |it| it.bulk_copies = Some(Default::default())).await.unwrap();
    until("the proof of purge", async || {
        states.gb.run(nca(), Command::Due);
        comparison(&states.nl, dutch(Role::Bureau)).await.holder.is_empty()
    })
    .await;
    change_rules(&states.nl, |it| it.bulk_copies = None).await.unwrap();
    states.until_verdict(1, "CANDIDATES").await;
    assert_eq!(compare_again(&mut states).await.differences, []);

    let alert_id = states.search(1).await.1.remove(0).alert_id;
    let hits = call(&states.gb, officer(), pb::ListHitsRequest { alert_id: alert_id.clone(), ..Default::default() })
        .await
        .unwrap()
        .hits;
    assert_eq!((hits.len(), hits[0].conversation.len()), (1, 0));
    assert_eq!(
        read_earlier_records(&states.gb.store.view(), alert_id.parse().unwrap()).unwrap(),
        [before.parse().unwrap()]
    );
}
