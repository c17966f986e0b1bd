//! Accepted audit gaps, and the names that an auditor may look up.

use std::sync::Arc;

use alert_api::{ApiResult, OfficerPolicy, Verified};
use alert_audit::completeness::Gap;
use alert_runtime::backend::BoxFuture;

use super::{exchange::call, fake::FakeClock, world::START_MS, *};

fn current() -> World {
    World::of("GB", Arc::new(FakeClock(START_MS.into())))
}

fn auditor() -> Caller {
    caller(Role::Auditor, "nca")
}

#[tokio::test]
async fn only_an_auditor_accepts_a_gap_and_only_a_loss_that_has_ended() {
    let leader = current();
    let (world, lost) = (leader.follower(), || Gap::other_directory("a", 0, START_MS - 1));
    let accept = async |world, caller, gap: Gap, why: &str| {
        let context = context().map(|it| pb::CallContext { justification: why.into(), ..it });
        let request = pb::AcceptAuditGapRequest { context, gap: Some(gap.into()), has_read_archive: false };
        call(world, caller, request).await.map(|it| it.accepted.unwrap())
    };
    for role in [Role::Operator, Role::Policy, Role::Bureau, Role::SubjectAccess] {
        assert_eq!(accept(&world, caller(role, "nca"), lost(), "fire").await.unwrap_err(), "NOT_PERMITTED");
    }
    for (gap, why) in [
        (lost(), " "),
        (Gap::other_directory("a", 0, START_MS + 1), "fire"),
        (Gap::unreadable_log("a", "no end"), "fire"),
        (Gap::of_mark(alert_audit::NOT_COMPARED, b"1"), "fire"),
        (Gap::unreachable("node1", "refused"), "fire"),
    ] {
        assert_eq!(accept(&world, auditor(), gap.clone(), why).await.unwrap_err(), "REQUEST_INVALID", "{gap:?}");
    }
    let first = accept(&world, auditor(), lost(), "fire").await.unwrap();
    assert_eq!((&*first.justification, &first.officer_ref), ("fire", &context().unwrap().officer_ref));
    assert_eq!(accept(&world, auditor(), lost(), "flood").await.unwrap(), first);
    let described = call(&world, caller(Role::Policy, "nca"), pb::DescribeAuditRequest::default()).await;
    assert_eq!(described.unwrap().accepted_gaps, [first]);
}

#[tokio::test]
async fn only_an_auditor_gets_references_and_none_of_a_covert_alert() {
    let world = current();
    let ids = [(1, "arrest"), (2, "discreet-check"), (3, "discreet-check")].map(|it| world.create(it.0, it.1));
    world.cancel(&ids[2]);
    let alert_ids = [&ids[..], &[world.api.new_id().to_string(), "ABROAD:17".into()]].concat();
    let request = pb::DescribeAuditRequest { alert_ids, ..Default::default() };
    let alerts = call(&world, auditor(), request.clone()).await.unwrap().alerts;
    let known = Vec::from_iter(alerts.iter().map(|it| (it.created_at.is_some(), !it.reference.is_empty())));
    assert_eq!(known, [(true, true), (true, false), (true, false), (false, false), (false, false)]);
    for role in [Role::Policy, Role::SubjectAccess, Role::Operator, Role::SearchOpen] {
        assert_eq!(call(&world, caller(role, "nca"), request.clone()).await.unwrap_err(), "NOT_PERMITTED");
    }
}

#[tokio::test]
async fn a_follower_stores_the_readable_name_of_a_verified_officer() {
    struct Provider;
    impl OfficerPolicy for Provider {
        fn verify<'a>(&'a self, _: &'a Caller, _: &'a str) -> BoxFuture<'a, ApiResult<Option<Verified>>> {
            let (name, by, readable_name) = ("x7Qk".into(), "issuer".into(), "Ann Example".into());
            Box::pin(async { Ok(Some(Verified { name, by, readable_name, ..Default::default() })) })
        }

        fn guards_reviews(&self) -> bool {
            false
        }
    }
    let leader = current();
    let follower = leader.follower();
    follower.api.officer_policy().get_or_init(|| Arc::new(Provider));
    call(&follower, nca(), pb::ListRequest::default()).await.unwrap();
    let officer = |by: &str| pb::AuditOfficer { officer_ref: "x7Qk".into(), verified_by: by.into() };
    let request =
        pb::DescribeAuditRequest { officers: vec![officer("issuer"), officer("other")], ..Default::default() };
    let names = async || call(&leader, auditor(), request.clone()).await.unwrap().officer_names;
    exchange::until("the name", async || names().await == ["Ann Example", ""]).await;
}

#[tokio::test]
async fn a_reference_finds_an_alert_also_after_its_end_but_never_a_covert_one() {
    let world = current();
    for (number, category, is_found) in [(1, "arrest", true), (2, "discreet-check", false)] {
        let id = world.create(number, category);
        let record = call(&world, nca(), pb::GetRequest::new(&id)).await.unwrap().record.unwrap();
        let bare = record.reference().unwrap().to_owned();
        let find = async |who, reference: &str| {
            let request = pb::DescribeAuditRequest { reference: reference.into(), ..Default::default() };
            call(&world, who, request).await.map(|it| it.alerts_with_reference)
        };
        let expected = Vec::from_iter(is_found.then(|| id.clone()));
        assert_eq!(find(auditor(), &format!("uk {bare}")).await.unwrap(), expected);
        world.cancel(&id);
        assert_eq!(find(auditor(), &bare).await.unwrap(), expected);
        assert_eq!(find(caller(Role::Policy, "nca"), &bare).await.unwrap_err(), "NOT_PERMITTED");
    }
}
