//! Notices on hits, as each caller reads them.

use pb::{
    AnswerDifference::{self, Gone, NewCandidate, OtherAction, OtherSubject, OtherWarning},
    HitTurn,
};

use super::{exchange::call, *};

pub(super) fn gate() -> Caller {
    caller(Role::Search, "border-force")
}

pub(super) fn desk() -> Caller {
    caller(Role::SearchOpen, "border-force")
}

pub(super) fn context_of(caller: &Caller) -> Option<pb::CallContext> {
    if caller.role == Role::Partner { under("fr") } else { context() }
}

pub(super) fn identity(alert: &mut pb::Alert) -> &mut pb::Identity {
    &mut alert.identities.as_mut().unwrap().identities[0]
}

pub(super) fn arm(alert: &mut pb::Alert) {
    let armed = pb::Marker { marker: code("warning-marker", "armed"), ..Default::default() };
    alert.identities.as_mut().unwrap().markers.push(armed);
}

pub(super) fn set_category(alert: &mut pb::Alert, category: &str) {
    alert.core.as_mut().unwrap().category = code("category", category);
}

pub(super) fn confirmed(alert_id: &str) -> pb::Hit {
    let (place, time) =
        (pb::Place { city: "Dover".into(), ..Default::default() }, alert_core::alert::time::from_ms(world::START_MS));
    let report = pb::HitReport { place: Some(place), time: Some(time), ..Default::default() };
    pb::Hit { outcome: code("hit-outcome", "confirmed"), report: Some(report), ..hit(alert_id) }
}

pub(super) async fn report(world: &World, caller: Caller, hit: pb::Hit) -> pb::Hit {
    let context = context_of(&caller);
    call(world, caller, pb::ReportHitRequest { context, hit: Some(hit) }).await.unwrap().hit.unwrap()
}

async fn notices(world: &World, caller: Caller, hit: &pb::Hit) -> Vec<pb::Notice> {
    let request = pb::GetHitRequest { context: context_of(&caller), hit_id: hit.id.clone(), read: None };
    call(world, caller, request)
        .await
        .unwrap()
        .hit
        .unwrap()
        .conversation
        .into_iter()
        .filter_map(|it| it.notice)
        .collect()
}

async fn told(world: &World, caller: Caller, hit: &pb::Hit) -> Vec<Vec<AnswerDifference>> {
    notices(world, caller, hit).await.iter().map(|it| it.differences().collect()).collect()
}

async fn read(world: &World, caller: Caller, hit: &pb::Hit, notice_ids: Vec<u64>) -> Result<(), String> {
    let request =
        pb::ConverseRequest { context: context_of(&caller), hit_id: hit.id.clone(), notice_ids, ..Default::default() };
    call(world, caller, request).await.map(drop)
}

async fn turns(world: &World, caller: Caller) -> Vec<HitTurn> {
    let request = pb::GetInboxRequest { context: context_of(&caller), ..Default::default() };
    call(world, caller, request).await.unwrap().entries.iter().map(pb::InboxEntry::turn).collect()
}

#[tokio::test(start_paused = true)]
async fn a_reporter_is_told_each_difference_that_it_may_see() {
    type Change = fn(&mut pb::Alert);
    let cases: [(Change, &[AnswerDifference], &[AnswerDifference]); 7] = [
        (arm, &[OtherWarning], &[]),
        (|it| identity(it).kind = code("identity-kind", "unconfirmed"), &[OtherSubject], &[]),
        (|it| identity(it).birth_dates[0].year = Some(1975), &[OtherSubject], &[OtherSubject]),
        (
            |it| it.core.as_mut().unwrap().decision.as_mut().unwrap().reference = "W-99".into(),
            &[OtherAction],
            &[OtherAction],
        ),
        (|it| it.action.as_mut().unwrap().action = code("action", "locate-and-report"), &[OtherAction], &[]),
        (|it| it.internal = None, &[], &[]),
        (
            |it| {
                let alias =
                    pb::Identity { kind: code("identity-kind", "alias"), ..identity(&mut person(2, "arrest")).clone() };
                it.identities.as_mut().unwrap().identities.push(alias);
            },
            &[],
            &[],
        ),
    ];
    for (index, (change, for_officer, for_partner)) in cases.into_iter().enumerate() {
        let world = World::current();
        // The partner has no right to any field beside the core.
        world.put_agreement(&pb::Agreement { candidate_fields: None, record_fields: None, ..agreement("fr") });
        let id = world.create(1, "arrest");
        let hits = [report(&world, gate(), confirmed(&id)).await, report(&world, partner(), confirmed(&id)).await];
        world.edit(&id, change);
        assert_eq!(told(&world, gate(), &hits[0]).await.concat(), for_officer, "{index}");
        assert_eq!(told(&world, partner(), &hits[1]).await.concat(), for_partner, "{index}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_notice_stays_unread_until_its_reporter_names_it() {
    let world = World::current();
    let id = world.create(1, "arrest");
    let hit = report(&world, gate(), confirmed(&id)).await;
    world.edit(&id, arm);
    let first = notices(&world, gate(), &hit).await[0].id;
    world.cancel(&id);
    let say = pb::ConverseRequest { hit_id: hit.id.clone(), text: "He is in the cells.".into(), ..Default::default() };
    call(&world, gate(), say).await.unwrap();
    assert_eq!(read(&world, nca(), &hit, vec![first]).await.unwrap_err(), "REQUEST_INVALID");
    assert_eq!(read(&world, gate(), &hit, vec![7]).await.unwrap_err(), "REQUEST_INVALID");
    read(&world, gate(), &hit, vec![first]).await.unwrap();
    let [armed, ended] = &notices(&world, gate(), &hit).await[..] else { panic!("two notices") };
    assert_eq!((armed.is_unread, ended.is_unread, turns(&world, gate()).await), (false, true, vec![HitTurn::Reporter]));
    read(&world, gate(), &hit, vec![ended.id]).await.unwrap();
    assert_eq!(turns(&world, gate()).await, [HitTurn::Owner]);
}

#[tokio::test(start_paused = true)]
async fn a_dropped_notice_leaves_its_unread_differences_to_the_next() {
    let world = World::current();
    let id = world.create(1, "arrest");
    let hit = report(&world, gate(), confirmed(&id)).await;
    world.edit(&id, arm);
    (1970..1980).for_each(|year| world.edit(&id, |it| identity(it).birth_dates[0].year = Some(year)));
    let all = told(&world, gate(), &hit).await;
    assert_eq!((all.len(), &all[0][..]), (8, &[OtherSubject, OtherWarning][..]));
}

#[tokio::test(start_paused = true)]
async fn an_open_desk_reads_a_covert_alert_as_a_cancelled_one_while_its_reporter_is_told_everything() {
    let world = World::current();
    let id = world.create(1, "arrest");
    let hit = report(&world, gate(), confirmed(&id)).await;
    call(&world, nca(), pb::AnswerHitRequest { context: None, hit_id: hit.id.clone(), text: "Noted.".into() })
        .await
        .unwrap();
    world.edit(&id, |it| set_category(it, "discreet-check"));
    let first = notices(&world, desk(), &hit).await.remove(0);
    read(&world, desk(), &hit, vec![first.id]).await.unwrap();
    let unread = Vec::from_iter(notices(&world, gate(), &hit).await.into_iter().filter(|it| it.is_unread));
    assert!(matches!(&unread[..], [it] if it.differences().eq([OtherAction])), "the desk has read only 'gone'");
    let get = || call(&world, desk(), pb::GetHitRequest { hit_id: hit.id.clone(), ..Default::default() });
    let changes = |cursor| call(&world, desk(), pb::ListHitChangesRequest { cursor, ..Default::default() });
    let (before, cursor) = (get().await.unwrap().hit, changes(Vec::new()).await.unwrap().cursor);

    (1960..1980).for_each(|year| world.edit(&id, |it| identity(it).birth_dates[0].year = Some(year)));
    world.cancel(&id);
    let all = notices(&world, gate(), &hit).await;
    assert_eq!(Vec::from_iter(all.last().unwrap().differences()), [Gone]);
    assert_eq!(Vec::from_iter(all[0].differences()), [OtherAction]);
    assert_eq!(read(&world, desk(), &hit, vec![all[1].id]).await.unwrap_err(), "REQUEST_INVALID");
    read(&world, gate(), &hit, vec![all[1].id]).await.unwrap();
    assert_eq!((turns(&world, gate()).await, turns(&world, desk()).await), (vec![HitTurn::Reporter], vec![]));
    assert_eq!((get().await.unwrap().hit, told(&world, desk(), &hit).await), (before, vec![vec![Gone]]));
    assert!(changes(cursor).await.unwrap().hit_ids.is_empty());

    world.erase(&id);
    assert_eq!((told(&world, gate(), &hit).await, get().await.unwrap_err()), (vec![vec![Gone]], "NOT_FOUND".into()));
}

#[tokio::test(start_paused = true)]
async fn a_partner_keeps_its_hit_under_a_narrowed_agreement_and_learns_no_more() {
    let world = World::current();
    world.agree("fr");
    let id = world.create(1, "arrest");
    let hit = report(&world, partner(), confirmed(&id)).await;
    let narrowed = pb::Agreement { categories: Vec::from_iter(code("category", "missing")), ..agreement("fr") };
    let put = pb::PutAgreementRequest { context: None, agreement: Some(narrowed), expected_version: 1 };
    let (policy, change) =
        (|| caller(Role::Policy, "home-office"), pb::preview_policy_request::Change::Agreement(put.clone()));
    let preview = call(&world, policy(), pb::PreviewPolicyRequest { change: Some(change), ..Default::default() }).await;
    assert!(
        matches!(&preview.unwrap().preview.unwrap().open_hits[..], [it] if it.id == hit.id && it.alert_id.is_empty())
    );
    call(&world, policy(), put).await.unwrap();
    world.edit(&id, arm);
    assert_eq!(
        (told(&world, partner(), &hit).await, turns(&world, partner()).await),
        (vec![vec![Gone]], vec![HitTurn::Reporter])
    );
    world.change_agreement("fr", |it| it.categories.extend(code("category", "arrest")));
    world.cancel(&id);
    assert_eq!(told(&world, partner(), &hit).await, [[Gone], [NewCandidate], [Gone]]);
}

#[tokio::test(start_paused = true)]
async fn a_notice_from_before_feature_version_6_is_named_like_any_other() {
    let world = World::new();
    let id = world.create(1, "arrest");
    let traveller = Some(pb::Traveller { name: "Example Traveller".into(), ..Default::default() });
    let hit = report(&world, gate(), pb::Hit { traveller, ..confirmed(&id) }).await;
    assert_eq!((&hit.traveller, &hit.purpose), (&None, &None), "release 0.5.0 would drop them");
    world.cancel(&id);
    let ids = Vec::from_iter(notices(&world, gate(), &hit).await.iter().filter(|it| it.is_unread).map(|it| it.id));
    assert_eq!(read(&world, gate(), &hit, ids.clone()).await.unwrap_err(), "UNIMPLEMENTED");
    world.run(nca(), alert_core::state::command::Command::Enable { level: 6 });
    assert_eq!(turns(&world, gate()).await, [HitTurn::Reporter]);
    read(&world, gate(), &hit, ids).await.unwrap();
    assert_eq!(
        (told(&world, gate(), &hit).await, turns(&world, gate()).await),
        (vec![vec![Gone]], vec![HitTurn::Owner])
    );
}

#[tokio::test(start_paused = true)]
async fn a_second_agreement_without_covert_alerts_marks_no_covert_difference_as_read() {
    let world = World::current();
    let categories = ["arrest", "discreet-check"].into_iter().flat_map(|it| code("category", it)).collect();
    world.put_agreement(&pb::Agreement { categories, covert: true, ..agreement("fr") });
    world.agree("open");
    let id = world.create(1, "arrest");
    let hit = report(&world, partner(), confirmed(&id)).await;
    world.edit(&id, |it| set_category(it, "discreet-check"));
    let notice_ids = vec![notices(&world, partner(), &hit).await[0].id];
    let request =
        pb::ConverseRequest { context: under("open"), hit_id: hit.id.clone(), notice_ids, ..Default::default() };
    call(&world, partner(), request).await.unwrap();
    let unread = Vec::from_iter(notices(&world, partner(), &hit).await.into_iter().filter(|it| it.is_unread));
    assert!(matches!(&unread[..], [it] if it.differences().eq([OtherAction])), "{unread:?}");
}

#[tokio::test(start_paused = true)]
async fn a_partner_keeps_a_clearance_from_before_feature_version_6_under_a_narrowed_agreement() {
    let world = World::new();
    world.agree("fr");
    let cleared = pb::Hit { outcome: code("hit-outcome", "not-the-subject"), ..confirmed(&world.create(1, "arrest")) };
    let hit = report(&world, partner(), cleared).await;
    world.run(nca(), alert_core::state::command::Command::Enable { level: 6 });
    world.change_agreement("fr", |it| it.categories = Vec::from_iter(code("category", "missing")));
    assert!(told(&world, partner(), &hit).await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_corrected_plate_is_another_subject_even_if_a_stronger_number_stays() {
    fn car(alert: &mut pb::Alert) -> &mut pb::Vehicle {
        match &mut alert.objects.as_mut().unwrap().objects[0].detail {
            Some(pb::object::Detail::Vehicle(it)) => it,
            _ => panic!("a vehicle"),
        }
    }
    let mut stolen = super::watching::vehicle(1);
    car(&mut stolen).vin = "1M8GDM9AXKP042788".into();
    for alert in [pb::Alert { objects: stolen.objects.clone(), ..person(1, "arrest") }, stolen] {
        let world = World::current();
        let id = world.create_alert(1, alert);
        let hit = report(&world, gate(), confirmed(&id)).await;
        world.edit(&id, |it| car(it).plate.as_mut().unwrap().number = "AB01CDF".into());
        assert_eq!(told(&world, gate(), &hit).await, [[OtherSubject]]);
    }
}
