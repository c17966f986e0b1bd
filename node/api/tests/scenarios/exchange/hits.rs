//! Hits on foreign alerts, and their answers.

use alert_core::{
    alert::time::field_ms,
    state::{exchange::count_undelivered_hits, family::Family},
};

use super::{super::hit, *};

const DAY_MS: u64 = 24 * 3600 * 1000;

pub async fn report(states: &States, caller: Caller, alert_id: &str) -> pb::Hit {
    call(&states.gb, caller, pb::ReportHitRequest { context: None, hit: Some(hit(alert_id)) })
        .await
        .unwrap()
        .hit
        .unwrap()
}

pub async fn list(world: &World, caller: Caller) -> Vec<pb::Hit> {
    call(world, caller, pb::ListHitsRequest::default()).await.unwrap().hits
}

pub fn texts(hits: &[pb::Hit]) -> Vec<&str> {
    hits.iter().flat_map(|hit| &hit.conversation).map(|message| &*message.text).collect()
}

pub async fn delivery(states: &States, hit: &pb::Hit) -> pb::HitDelivery {
    let request = pb::GetHitDeliveriesRequest { hit_ids: vec![hit.id.clone()], ..Default::default() };
    call(&states.gb, nca(), request).await.unwrap().deliveries.remove(0)
}

#[tokio::test(start_paused = true)]
async fn a_hit_and_each_message_arrive_once_however_long_the_outage() {
    for (is_live, is_basic) in [(false, false), (true, false), (true, true)] {
        let mut states = States::new();
        states.connect(if is_basic { Release::Adapter } else { Release::Current });
        let id_there = states.create(1, |_| ());
        if is_live {
            states.ask_live()
        } else {
            states.follow().await
        }
        let alert_id = states.search(1).await.1.remove(0).alert_id;
        states.is_up.send_replace(false);
        let hit = report(&states, officer(), &alert_id).await;
        let say =
            pb::ConverseRequest { context: None, hit_id: hit.id.clone(), text: "held".into(), ..Default::default() };
        for _ in 0..2 {
            call(&states.gb, officer(), say.clone()).await.unwrap();
        }
        until("the first attempt", async || delivery(&states, &hit).await.problem == "it could not be reached").await;
        assert_eq!(count_undelivered_hits(&states.gb.store.view()).unwrap(), 1);
        states.cancel(&id_there);

        // The owner stores the report, but its response is lost, and it forgets the request id.
        *states.nl.store.hangs.lock() = true;
        states.is_up.send_replace(true);
        until("the report", async || !list(&states.nl, dutch(Role::Bureau)).await.is_empty()).await;
        states.fail_over();
        states.nl.clock.0.fetch_add(3 * DAY_MS, Ordering::Relaxed);
        *states.nl.store.hangs.lock() = false;
        until("the messages", async || delivery(&states, &hit).await.messages_waiting == 0).await;
        let there = list(&states.nl, dutch(Role::Bureau)).await;
        assert_eq!((there.len(), texts(&there), &there[0].alert_id), (1, vec!["held"; 2], &id_there));
        assert_eq!(there[0].reported_by, Some(pb::Party::new("GB")));

        for (count, text) in [(3, "warrant follows"), (4, "sent")] {
            let answer = pb::AnswerHitRequest { context: None, hit_id: there[0].id.clone(), text: text.into() };
            call(&states.nl, dutch(Role::Bureau), answer).await.unwrap();
            states.fail_over();
            until(text, async || texts(&list(&states.gb, officer()).await).len() == count).await;
        }
        let here = list(&states.gb, officer()).await;
        assert_eq!(
            (texts(&here), here[0].answered_at.is_some()),
            (vec!["held", "held", "warrant follows", "sent"], true)
        );
        assert_eq!(list(&states.gb, caller(Role::Search, "kent")).await, []);
        states.leader.abort();
    }
}

#[tokio::test(start_paused = true)]
async fn a_hit_waits_out_a_suspension_and_tells_an_open_desk_nothing_covert() {
    let (states, open) = (States::new(), caller(Role::SearchOpen, "met"));
    states.ask_live();
    let covert = states.create(1, |it| core(it).category = code("category", "discreet-check"));
    let ids = [states.create(2, |_| ()), covert, states.nl.api.new_id().to_string()];
    states.gb.set_agreement(OURS, pb::AgreementState::Suspended);
    let mut hits = Vec::new();
    for id in ids {
        hits.push(report(&states, open.clone(), &format!("ABROAD:{id}")).await);
    }
    until("the first attempt", async || delivery(&states, &hits[0]).await.problem.contains("not in force")).await;
    assert_eq!(states.nl.audit.entries.lock().len(), 0);
    states.gb.set_agreement(OURS, pb::AgreementState::Active);
    until("the delivery", async || count_undelivered_hits(&states.gb.store.view()).unwrap() == 1).await;
    until("the refusal", async || delivery(&states, &hits[2]).await.problem.contains("NOT_FOUND")).await;
    assert_eq!(list(&states.gb, open).await, hits[..1], "a covert alert is like a missing one");

    states.gb.clock.0.fetch_add(4 * 365 * DAY_MS, Ordering::Relaxed);
    states.gb.run(nca(), Command::Due);
    assert_eq!(states.gb.store.view().entries(Family::Hits).count(), 1, "only the source's cursor outlasts retention");
}

#[tokio::test(start_paused = true)]
async fn the_deadline_of_an_urgent_hit_is_a_rule() {
    let states = States::new();
    let id = states.gb.create(1, "arrest");
    for seconds in [900, 60] {
        let hit = report(&states, officer(), &id).await;
        assert_eq!(field_ms(&hit.answer_due_at), field_ms(&hit.reported_at).map(|at_ms| at_ms + seconds * 1000));
        change_rules(&states.gb, |it| it.urgent_hit_deadline = Duration::from_secs(60).try_into().ok()).await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn after_its_restore_the_owner_has_each_hit_and_message_or_they_are_undelivered() {
    let states = States::new();
    states.create(1, |_| ());
    states.follow().await;
    let there = async || list(&states.nl, dutch(Role::Bureau)).await;
    let alert_id = states.search(1).await.1.remove(0).alert_id;
    let kept = report(&states, officer(), &alert_id).await;
    until("the first hit", async || there().await.len() == 1).await;
    let backup = states.nl.store.view();

    states.create(2, |_| ());
    states.until_verdict(2, "CANDIDATES").await;
    let orphan = report(&states, officer(), &states.search(2).await.1[0].alert_id).await;
    let answered = report(&states, officer(), &alert_id).await;
    call(
        &states.gb,
        officer(),
        pb::ConverseRequest { context: None, hit_id: kept.id, text: "held".into(), ..Default::default() },
    )
    .await
    .unwrap();
    until("all hits", async || there().await.len() == 3 && texts(&there().await) == ["held"]).await;
    let answer = pb::AnswerHitRequest { context: None, hit_id: answered.id, text: "noted".into() };
    call(&states.nl, dutch(Role::Bureau), answer).await.unwrap();
    until("the answer", async || texts(&list(&states.gb, officer()).await).len() == 2).await;

    states.nl.store.restore(backup);
    until("the repair", async || there().await.len() == 2 && texts(&there().await) == ["held"]).await;
    until("the report of the loss", async || delivery(&states, &orphan).await.delivered_at.is_none()).await;
    assert_eq!(count_undelivered_hits(&states.gb.store.view()).unwrap(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_hit_with_a_code_that_the_owner_lacks_is_delivered() {
    let states = States::new();
    let there = states.create(1, |_| ());
    states.follow().await;
    super::terms::add_code(&states.gb, "action", "escort", "Escort to the station");
    let report = Some(pb::HitReport {
        action_taken: code("action", "escort"),
        place: Some(pb::Place { text: "Dover".into(), ..Default::default() }),
        time: Some(alert_core::alert::time::from_ms(world::START_MS)),
        ..Default::default()
    });
    let request =
        |id: &str| pb::ReportHitRequest { context: None, hit: Some(pb::Hit { report: report.clone(), ..hit(id) }) };
    assert_eq!(call(&states.nl, dutch(Role::Search), request(&there)).await.unwrap_err(), "REQUEST_INVALID");
    call(&states.gb, officer(), request(&states.search(1).await.1[0].alert_id)).await.unwrap();
    until("the hit", async || list(&states.nl, dutch(Role::Bureau)).await.iter().any(|it| it.report == report)).await;
}

async fn inbox(world: &World, caller: Caller) -> Vec<pb::InboxEntry> {
    call(world, caller, pb::GetInboxRequest::default()).await.unwrap().entries
}

#[tokio::test(start_paused = true)]
async fn a_message_after_the_answer_is_first_in_the_owners_inbox() {
    let (states, owner) = (States::new(), || dutch(Role::Bureau));
    states.create(1, |_| ());
    states.follow().await;
    let found = states.search(1).await.1.remove(0);
    let routine = pb::Hit { outcome: code("hit-outcome", "not-the-subject"), ..hit(&found.alert_id) };
    call(&states.gb, officer(), pb::ReportHitRequest { context: None, hit: Some(routine) }).await.unwrap();
    let hit_id = report(&states, officer(), &found.alert_id).await.id;
    let counts = async || [inbox(&states.nl, owner()).await.len(), inbox(&states.gb, officer()).await.len()];
    for _ in 0..2 {
        until("both hits", async || counts().await == [2, 2]).await;
        call(&states.nl, owner(), pb::AnswerHitRequest { context: None, hit_id: hit_id.clone(), text: "noted".into() })
            .await
            .unwrap();
        until("the answer", async || counts().await == [1, 1]).await;
        call(
            &states.gb,
            officer(),
            pb::ConverseRequest {
                context: None,
                hit_id: hit_id.clone(),
                text: "We must release him.".into(),
                ..Default::default()
            },
        )
        .await
        .unwrap();
    }
    until("the message", async || counts().await == [2, 2]).await;
    for (world, caller, by) in [(&*states.nl, owner(), "uk-alert-store"), (&states.gb, officer(), "officer-7")] {
        let first = inbox(world, caller.clone()).await.remove(0);
        assert_eq!(
            (first.turn(), &first.subject, &first.category, &*first.officer),
            (pb::HitTurn::Owner, &found.name, &found.category, by)
        );
        assert_eq!(first.hit.unwrap().id, hit_id);
        let unanswered = pb::ListHitsRequest { unanswered_only: true, ..Default::default() };
        assert_eq!(call(world, caller, unanswered).await.unwrap().hits.len(), 2);
    }
}

#[tokio::test(start_paused = true)]
async fn a_purge_keeps_an_undelivered_hit_for_its_reporter_and_a_covert_one_stays_covert() {
    let states = States::new();
    states.create(1, |it| core(it).category = code("category", "discreet-check"));
    states.follow().await;
    states.is_up.send_replace(false);
    let hit = report(&states, officer(), &states.search(1).await.1[0].alert_id).await;
    states.gb.set_agreement(OURS, pb::AgreementState::Ended);
    states.gb.run(nca(), Command::Due);
    assert_eq!(states.gb.store.view().entries(Family::Alerts).count(), 0);
    until("the report", async || delivery(&states, &hit).await.problem.contains("has ended")).await;
    assert_eq!(count_undelivered_hits(&states.gb.store.view()).unwrap(), 1);
    assert_eq!(
        (list(&states.gb, officer()).await, inbox(&states.gb, caller(Role::SearchOpen, "met")).await),
        (vec![hit], Vec::new())
    );
}

#[tokio::test(start_paused = true)]
async fn an_answer_between_our_fetch_and_our_message_leaves_the_turn_with_the_owner() {
    let (states, owner) = (States::new(), || dutch(Role::Bureau));
    states.create(1, |_| ());
    states.follow().await;
    let hit_id = report(&states, officer(), &states.search(1).await.1[0].alert_id).await.id;
    until("the hit", async || !list(&states.nl, owner()).await.is_empty()).await;
    *states.nl.store.delay.lock() = Duration::from_millis(800);
    let answer = pb::AnswerHitRequest { context: None, hit_id: hit_id.clone(), text: "noted".into() };
    let say = pb::ConverseRequest { context: None, hit_id, text: "held".into(), ..Default::default() };
    tokio::try_join!(call(&states.nl, owner(), answer), call(&states.gb, officer(), say)).unwrap();
    until("the answer", async || list(&states.gb, officer()).await[0].answered_at.is_some()).await;
    sleep(Duration::from_secs(10)).await;
    assert_eq!(texts(&list(&states.nl, owner()).await), ["noted", "held"]);
    for (world, caller) in [(&*states.nl, owner()), (&states.gb, officer())] {
        assert_eq!(inbox(world, caller).await.first().map(|it| it.turn()), Some(pb::HitTurn::Owner));
    }
}
