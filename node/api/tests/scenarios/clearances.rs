//! A namesake who was cleared is remembered.

use super::{
    exchange::call,
    notices::{arm, confirmed, context_of, gate, identity, report},
    *,
};

pub(super) const PASSPORT: &str = "L898902C3";
/// The specimen of ICAO Doc 9303, which has that number.
const MRZ: &str = "P<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<<<<<<<<<\nL898902C36UTO7408122F1204159ZE184226B<<<<<10";

/// The name and date of the first person, with a document.
pub(super) fn query(number: &str) -> pb::Query {
    let names = Vec::from_iter(identity(&mut person(1, "arrest")).names[0].parts.iter().map(|it| it.text.clone()));
    let named = pb::Query::person(names.join(" ")).born(pb::PartialDate::ymd(1980, 2, 3));
    pb::Query { person: named.person, ..pb::Query::document(number) }
}

async fn clearance(world: &World, caller: Caller, number: &str) -> Option<pb::Clearance> {
    let request = pb::SearchRequest { context: context_of(&caller), ..query(number).into() };
    let mut response = call(world, caller, request).await.unwrap();
    assert_eq!(response.sources[0].candidates.len(), 1, "the candidate is never hidden");
    response.sources[0].candidates.remove(0).clearance
}

pub(super) async fn cleared(number: &str) -> (World, String, pb::Hit) {
    let world = World::current();
    let id = world.create(1, "arrest");
    let hit = report(&world, gate(), pb::Hit { traveller: query(number).traveller(), ..hit(&id) }).await;
    (world, id, hit)
}

#[tokio::test(start_paused = true)]
async fn only_callers_that_may_see_the_hit_get_it_and_only_for_that_document() {
    let (world, _, hit) = cleared("l8989-02c3").await;
    world.agree("fr");
    let found = clearance(&world, gate(), PASSPORT).await.unwrap();
    assert_eq!(
        (&found.hit_id, found.cleared_at, &found.authority),
        (&hit.id, hit.reported_at, &hit.reporting_authority)
    );
    assert_eq!(found.officer, context().unwrap().officer_ref);
    assert_eq!(clearance(&world, nca(), PASSPORT).await, Some(found));
    for (caller, number) in [(gate(), "L898902C4"), (caller(Role::Search, "met"), PASSPORT), (partner(), PASSPORT)] {
        assert_eq!(clearance(&world, caller, number).await, None);
    }
    let (world, ..) = cleared(&plain::passport(1)).await;
    assert_eq!(clearance(&world, gate(), &plain::passport(1)).await, None, "the document is the alert's own");
}

#[tokio::test(start_paused = true)]
async fn it_lapses_with_any_change_of_the_subject_and_with_a_later_confirmation() {
    let (world, id, _) = cleared(PASSPORT).await;
    world.edit(&id, arm);
    assert!(clearance(&world, gate(), PASSPORT).await.is_some());
    world.edit(&id, |it| identity(it).names.extend(identity(&mut person(2, "arrest")).names.clone()));
    assert_eq!(clearance(&world, gate(), PASSPORT).await, None);

    let (world, id, _) = cleared(PASSPORT).await;
    world.clock.0.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
    let traveller = Some(pb::Traveller { mrz: MRZ.into(), ..Default::default() });
    let later = pb::Hit { traveller, ..confirmed(&id) };
    let unseen = report(&world, caller(Role::Search, "met"), later.clone()).await;
    assert_eq!(unseen.traveller.unwrap().name, "ANNA MARIA ERIKSSON");
    assert_eq!(clearance(&world, nca(), PASSPORT).await, None);
    assert!(clearance(&world, gate(), PASSPORT).await.is_some(), "a lapse would reveal the other authority's hit");
    report(&world, gate(), later).await;
    assert_eq!(clearance(&world, gate(), PASSPORT).await, None);
}

#[tokio::test(start_paused = true)]
async fn a_subject_access_finds_it_by_the_document_until_the_alert_is_erased() {
    let (world, id, hit) = cleared(PASSPORT).await;
    let held = async || {
        let request = pb::SubjectAccessRequest { queries: vec![pb::Query::any_number(PASSPORT)], ..Default::default() };
        call(&world, caller(Role::SubjectAccess, "nca"), request).await.unwrap().hits
    };
    assert!(matches!(&held().await[..], [it] if it.id == hit.id && it.traveller == hit.traveller));
    world.erase(&id);
    assert_eq!(held().await, []);
    assert_eq!(world.store.view().entries(alert_core::state::family::Family::Hits).count(), 0);
}
