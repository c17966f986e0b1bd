//! Decisions about a followed alert, here and at its owner.

use alert_core::state::{Meta, family::Family};

use super::{
    super::{hit, under},
    following::until_proven,
    *,
};

/// Follows one alert. Returns its ids there and here.
async fn followed() -> (States, String, String) {
    let states = States::new();
    let there = states.create(1, |_| ());
    states.follow().await;
    let here = states.search(1).await.1.remove(0).alert_id;
    (states, there, here)
}

pub async fn update(
    world: &World,
    caller: Caller,
    id: &str,
    change: impl FnOnce(&mut pb::Alert),
) -> Result<(), String> {
    let record = call(world, caller.clone(), pb::GetRequest::new(id)).await?.record.unwrap();
    let (mut alert, expected_version) = (record.alert, record.info.unwrap().version);
    change(alert.as_mut().unwrap());
    call(world, caller, pb::UpdateRequest { alert, expected_version, context: None }).await.map(drop)
}

async fn restrict(
    world: &World,
    caller: Caller,
    id: &str,
    kind: pb::RestrictionKind,
    territory: &str,
) -> Result<(), String> {
    let restriction = Some(pb::Restriction {
        kind: kind.into(),
        territories: vec![pb::Party::new(territory)],
        requested_by: "court".into(),
        decision: "order".into(),
        substitute_action: code("action", "locate-and-report").filter(|_| kind == pb::RestrictionKind::Flagged),
        ..Default::default()
    });
    call(world, caller, pb::RestrictRequest { alert_id: id.into(), restriction, ..Default::default() }).await.map(drop)
}

#[tokio::test(start_paused = true)]
async fn a_certificate_lapses_when_the_owner_no_longer_asks_for_the_action() {
    let (states, there, here) = followed().await;
    let effect = pb::LocalEffect {
        jurisdiction: code("jurisdiction", "uk-wide"),
        action: code("action", "arrest"),
        legal_basis: "s.74A".into(),
        certified_by: "desk".into(),
        certified_at: Some(alert_core::alert::time::from_ms(world::START_MS)),
        ..Default::default()
    };
    update(&states.gb, nca(), &here, |it| it.action.as_mut().unwrap().local_effects.push(effect)).await.unwrap();
    for (version, territory, action) in [(3, "FR", "arrest"), (4, "GB", "locate-and-report")] {
        restrict(&states.nl, dutch(Role::Bureau), &there, pb::RestrictionKind::Flagged, territory).await.unwrap();
        until("the new version", async || states.search(1).await.1[0].version == version).await;
        assert_eq!(states.search(1).await.1[0].action, code("action", action));
    }
    let reviews =
        async |caller| call(&states.gb, caller, pb::ListDecisionReviewsRequest::default()).await.unwrap().reviews;
    assert!(matches!(&reviews(nca()).await[..], [review] if review.has_lapsed_certificate));
    assert_eq!(reviews(caller(Role::Bureau, "met")).await, []);
    let close =
        |expected_version| pb::CloseDecisionReviewRequest { context: None, alert_id: here.clone(), expected_version };
    assert_eq!(call(&states.gb, nca(), close(3)).await.unwrap_err(), "VERSION_CONFLICT");
    call(&states.gb, nca(), close(4)).await.unwrap();
    assert_eq!(reviews(nca()).await, []);
}

#[tokio::test(start_paused = true)]
async fn the_owners_erasure_removes_every_record_here_and_tells_nothing_of_hidden_alerts() {
    let (mut states, there, _) = followed().await;
    let deny = |codes: &[&str]| {
        Some(pb::Distribution { deny: codes.iter().map(|it| pb::Party::new(*it)).collect(), ..Default::default() })
    };
    let hidden = states.create(2, |it| core(it).distribution = deny(&["GB"]));
    for (denied, verdict) in [(&["GB"][..], "NO_HIT"), (&[], "CANDIDATES"), (&["GB"], "NO_HIT")] {
        update(&states.nl, dutch(Role::Bureau), &there, |it| core(it).distribution = deny(denied)).await.unwrap();
        states.until_verdict(1, verdict).await;
    }
    assert_eq!(Meta::read(&states.gb.store.view()).unwrap().alerts(), 1);
    states.fail_over();
    for id in [&hidden, &there] {
        let (id, ground, by) = (id.parse().unwrap(), "unlawful".into(), "desk".into());
        states.nl.run(dutch(Role::Bureau), Command::Erase { id, ground, by });
    }
    until("the erasure", async || Meta::read(&states.gb.store.view()).unwrap().alerts() == 0).await;
    assert_eq!(states.gb.store.view().entries(Family::History).count(), 0);
    let us = Caller { country: "GB".into(), ..caller(Role::Partner, "police") };
    let request = pb::ListErasuresRequest { context: under(THEIRS), ..Default::default() };
    assert_eq!(call(&states.nl, us, request).await.unwrap().alert_ids, [there]);
}

#[tokio::test(start_paused = true)]
async fn our_block_outlasts_a_purge_of_the_source() {
    let (states, _, here) = followed().await;
    restrict(&states.gb, nca(), &here, pb::RestrictionKind::Blocked, "GB").await.unwrap();
    change_rules(&states.nl, |it| it.bulk_copies = Some(Default::default())).await.unwrap();
    until_proven(&states).await;
    change_rules(&states.nl, |it| it.bulk_copies = None).await.unwrap();
    states.until_verdict(0, "NO_HIT").await;
    assert_eq!((Meta::read(&states.gb.store.view()).unwrap().alerts(), states.search(1).await.0), (1, "NO_HIT"));
    assert_eq!(call(&states.gb, nca(), pb::ListDecisionReviewsRequest::default()).await.unwrap().reviews.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_change_that_the_other_side_would_not_learn_of_is_refused() {
    let (states, there, here) = followed().await;
    let in_scotland = restrict(&states.nl, dutch(Role::Bureau), &there, pb::RestrictionKind::Suspended, "GB-SCT").await;
    let other_person = update(&states.gb, nca(), &here, |it| it.identities = person(2, "arrest").identities).await;
    let cancel =
        pb::CancelRequest { alert_id: here, reason: code("deletion-reason", "executed"), ..Default::default() };
    for refusal in [in_scotland, other_person, call(&states.gb, nca(), cancel).await.map(drop)] {
        assert!(refusal.as_ref().is_err_and(|code| code.ends_with("_INVALID")), "{refusal:?}");
    }
    assert_eq!(states.search(1).await.1[0].version, 1);
}

#[tokio::test(start_paused = true)]
async fn a_hit_is_kept_if_the_partner_suspends_between_the_search_and_the_report() {
    let (states, _, here) = followed().await;
    states.nl.set_agreement(THEIRS, pb::AgreementState::Suspended);
    until("the suspension", async || states.search(1).await.1.is_empty()).await;
    let report = pb::ReportHitRequest { context: None, hit: Some(hit(&here)) };
    let hit_id = call(&states.gb, officer(), report).await.unwrap().hit.unwrap().id;
    states.nl.set_agreement(THEIRS, pb::AgreementState::Active);
    let get = pb::GetHitRequest { hit_id, ..Default::default() };
    until("the delivery", async || call(&states.nl, dutch(Role::Bureau), get.clone()).await.is_ok()).await;
}
