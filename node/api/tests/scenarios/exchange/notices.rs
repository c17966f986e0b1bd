//! The notice of an alert's end reaches partners.

use super::{
    super::{hit, partner, under},
    hits::{list, texts},
    *,
};

async fn confirm(world: &World, caller: Caller, context: Option<pb::CallContext>, alert_id: &str) -> pb::Hit {
    let report = pb::HitReport {
        place: Some(pb::Place { city: "Dover".into(), ..Default::default() }),
        time: Some(alert_core::alert::time::from_ms(world::START_MS)),
        ..Default::default()
    };
    let hit = pb::Hit { outcome: code("hit-outcome", "confirmed"), report: Some(report), ..hit(alert_id) };
    call(world, caller, pb::ReportHitRequest { context, hit: Some(hit) }).await.unwrap().hit.unwrap()
}

async fn inbox(world: &World, caller: Caller, context: Option<pb::CallContext>) -> Vec<pb::InboxEntry> {
    call(world, caller, pb::GetInboxRequest { context, ..Default::default() }).await.unwrap().entries
}

#[tokio::test(start_paused = true)]
async fn the_end_of_an_alert_reaches_its_reporter_abroad_once() {
    for (is_live, is_erased) in [(false, false), (false, true), (true, false), (true, true)] {
        let (states, case) = (States::new(), format!("live: {is_live}, erased: {is_erased}"));
        let id_there = states.create(1, |it| core(it).category = code("category", "locate"));
        if is_live {
            states.ask_live()
        } else {
            states.follow().await
        }
        let hit_id = confirm(&states.gb, officer(), None, &states.search(1).await.1[0].alert_id).await.id;
        until("the report", async || list(&states.nl, dutch(Role::Bureau)).await.len() == 1).await;
        let answer = pb::AnswerHitRequest { context: None, hit_id: hit_id.clone(), text: "Keep him.".into() };
        call(&states.nl, dutch(Role::Bureau), answer).await.unwrap();
        until("the answer", async || inbox(&states.gb, officer(), None).await.is_empty()).await;

        if is_erased {
            let erase = pb::EraseRequest { context: None, alert_id: id_there, ground: "court".into() };
            call(&states.nl, dutch(Role::Bureau), erase).await.unwrap();
        } else {
            states.cancel(&id_there);
        }
        until(&case, async || !inbox(&states.gb, officer(), None).await.is_empty()).await;
        // Both the feed and the owner's own notice arrive meanwhile.
        sleep(Duration::from_secs(30)).await;
        let entry = inbox(&states.gb, officer(), None).await.remove(0);
        assert_eq!((entry.turn(), entry.is_urgent), (pb::HitTurn::Reporter, true), "{case}");
        assert_eq!(entry.subject.is_empty(), is_live || is_erased, "{case}");
        let here = list(&states.gb, officer()).await;
        let notices = texts(&here).into_iter().filter(|text| text.contains("has ended"));
        assert_eq!(notices.count(), 1, "{case}");

        let say = pb::ConverseRequest { hit_id: hit_id.clone(), text: "Released.".into(), ..Default::default() };
        call(&states.gb, officer(), say).await.unwrap();
        assert_eq!(inbox(&states.gb, officer(), None).await[0].turn(), pb::HitTurn::Reporter, "{case}");
        let notice_ids = entry.unread_notices.iter().flat_map(|it| &it.notice).map(|it| it.id).collect();
        call(&states.gb, officer(), pb::ConverseRequest { hit_id, notice_ids, ..Default::default() }).await.unwrap();
        assert!(inbox(&states.gb, officer(), None).await.iter().all(|it| it.turn() != pb::HitTurn::Reporter), "{case}");
        if is_erased {
            assert_eq!(list(&states.nl, dutch(Role::Bureau)).await, []);
        } else {
            until("the reply", async || texts(&list(&states.nl, dutch(Role::Bureau)).await).len() == 3).await;
            let turn = async || inbox(&states.nl, dutch(Role::Bureau), None).await[0].turn();
            until("the owner's notice to be read", async || turn().await == pb::HitTurn::Owner).await;
        }
        states.leader.abort();
    }
}

#[tokio::test(start_paused = true)]
async fn a_partner_hears_of_the_end_keeps_the_name_and_the_owner_is_warned() {
    let gb = States::new().gb;
    gb.agree("fr");
    let alert_id = gb.create(1, "arrest");
    confirm(&gb, partner(), under("fr"), &alert_id).await;
    let reason = code("deletion-reason", "revoked");
    let cancel = pb::CancelRequest { alert_id: alert_id.clone(), reason, ..Default::default() };
    let preview = pb::PreviewAlertsRequest { cancellations: vec![cancel.clone()], ..Default::default() };
    assert_eq!(call(&gb, nca(), preview).await.unwrap().outcomes[0].faults[0].code, "OPEN_HITS");
    assert_eq!(inbox(&gb, partner(), under("fr")).await[0].turn(), pb::HitTurn::Owner);
    assert_eq!(call(&gb, nca(), cancel).await.unwrap().warnings[0].code, "OPEN_HITS");
    let entry = inbox(&gb, partner(), under("fr")).await.remove(0);
    assert!(entry.turn() == pb::HitTurn::Reporter && entry.subject.contains("Synthetic"), "{entry:?}");

    call(&gb, nca(), pb::EraseRequest { context: None, alert_id, ground: "court".into() }).await.unwrap();
    let entry = inbox(&gb, partner(), under("fr")).await.remove(0);
    assert_eq!((entry.turn(), &*entry.subject, entry.hit.unwrap().report), (pb::HitTurn::Reporter, "", None));
    assert_eq!(inbox(&gb, nca(), None).await, []);
}

#[tokio::test(start_paused = true)]
async fn an_open_desk_learns_only_that_a_live_sources_alert_is_gone_when_it_becomes_covert() {
    for gb in [World::new(), World::current()] {
        let (states, desk) = (States::with(gb), caller(Role::SearchOpen, "met"));
        let id = states.create(1, |it| core(it).category = code("category", "locate"));
        states.ask_live();
        confirm(&states.gb, desk.clone(), None, &states.search(1).await.1[0].alert_id).await;
        until("the report", async || list(&states.nl, dutch(Role::Bureau)).await.len() == 1).await;
        states.nl.edit_as(dutch(Role::Bureau), &id, |it| core(it).category = code("category", "discreet-check"));
        until("the notice", async || !texts(&list(&states.gb, desk.clone()).await).is_empty()).await;
        let changes =
            |cursor| call(&states.gb, desk.clone(), pb::ListHitChangesRequest { cursor, ..Default::default() });
        let cursor = changes(Vec::new()).await.unwrap().cursor;
        states.cancel(&id);
        sleep(Duration::from_secs(30)).await;
        let hits = list(&states.gb, desk.clone()).await;
        assert!(matches!(&texts(&hits)[..], [it] if it.contains("has ended")), "{hits:?}");
        assert!(changes(cursor).await.unwrap().hit_ids.is_empty());

        // The next exchange after finalising brings the notice in full.
        states.gb.run(nca(), alert_core::state::command::Command::Enable { level: alert_core::state::COMMAND_LEVEL });
        let say = pb::ConverseRequest { hit_id: hits[0].id.clone(), text: "Released.".into(), ..Default::default() };
        call(&states.gb, desk.clone(), say).await.unwrap();
        sleep(Duration::from_secs(30)).await;
        assert_eq!(texts(&list(&states.gb, desk.clone()).await).len(), 2);
        states.leader.abort();
    }
}

#[tokio::test(start_paused = true)]
async fn a_store_that_drops_the_notice_field_gets_no_covert_notice() {
    let gb = World::current();
    let categories = ["locate", "discreet-check"].into_iter().flat_map(|it| code("category", it)).collect();
    gb.put_agreement(&pb::Agreement { covert: true, categories, ..alert_test_support::requests::agreement("fr") });
    let id = gb.create(1, "locate");
    let hit_id = confirm(&gb, partner(), under("fr"), &id).await.id;
    gb.edit(&id, |it| core(it).category = code("category", "discreet-check"));
    for (relayed, keeps_notices, expected) in
        [(false, false, "changed"), (true, true, "changed"), (true, false, "ended")]
    {
        let context = under("fr").map(|it| pb::CallContext { relayed, keeps_notices, ..it });
        let request = pb::GetHitRequest { context, hit_id: hit_id.clone(), read: None };
        let hit = call(&gb, partner(), request).await.unwrap().hit.unwrap();
        assert!(matches!(&texts(std::slice::from_ref(&hit))[..], [it] if it.contains(expected)), "{hit:?}");
    }
}
