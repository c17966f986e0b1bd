//! The register of restrictions, and the return to an earlier version.

use std::sync::Arc;

use super::{exchange::call, fake::FakeClock, world::START_MS, *};

fn current() -> World {
    World::of("GB", Arc::new(FakeClock(START_MS.into())))
}

#[tokio::test]
async fn only_its_bureau_learns_of_a_restriction_that_outlasts_an_alert() {
    let world = current();
    let alert_id = world.create(1, "arrest");
    let restriction = Some(pb::Restriction {
        kind: pb::RestrictionKind::Blocked.into(),
        requested_by: "court".into(),
        decision: "order".into(),
        ..Default::default()
    });
    let restrict = pb::RestrictRequest { alert_id: alert_id.clone(), restriction, ..Default::default() };
    call(&world, nca(), restrict).await.unwrap();
    world.cancel(&alert_id);
    let list = async |caller| call(&world, caller, pb::ListRestrictionsRequest::default()).await.unwrap().alerts;
    let listed = list(nca()).await.remove(0);
    assert!(listed.subject.contains("Synthetic") && listed.restrictions[0].decision == "order", "{listed:?}");
    assert_eq!(list(caller(Role::Bureau, "met")).await, []);

    call(&world, nca(), pb::EraseRequest { alert_id, ground: "court".into(), context: None }).await.unwrap();
    let listed = list(nca()).await.remove(0);
    assert_eq!([&listed.subject, &listed.reference, &listed.restrictions[0].decision], [""; 3]);

    let is_held = |warnings: &[pb::Fault]| warnings.iter().any(|it| it.code == "HELD_BACK" && it.warning);
    for (number, expected) in [(1, true), (2, false)] {
        let create = pb::CreateRequest::new(person(number, "arrest"));
        let preview = pb::PreviewAlertsRequest { creations: vec![create.clone()], ..Default::default() };
        assert_eq!(is_held(&call(&world, nca(), preview).await.unwrap().outcomes[0].faults), expected);
        assert_eq!(is_held(&call(&world.follower(), nca(), create).await.unwrap().warnings), expected);
    }
}

#[tokio::test]
async fn a_restriction_names_the_other_alerts_that_it_reaches() {
    let (leader, mut ids) = (current(), Vec::new());
    for (reference, category) in [("G/1", "arrest"), ("G/2", "arrest"), ("G/3", "locate")] {
        let mut alert = person(1, category);
        alert.core.as_mut().unwrap().source.as_mut().unwrap().reference = reference.into();
        ids.push(call(&leader, nca(), pb::CreateRequest::new(alert)).await.unwrap().alert_id);
    }
    leader.cancel(&ids[0]);
    let follower = leader.follower();
    let block = async |caller, alert_id: &String| {
        let (kind, decision) = (pb::RestrictionKind::Blocked.into(), "order".into());
        let restriction = Some(pb::Restriction { kind, decision, requested_by: "court".into(), ..Default::default() });
        let request = pb::RestrictRequest { alert_id: alert_id.clone(), restriction, ..Default::default() };
        call(&follower, caller, request).await.map(|it| it.warnings)
    };
    assert_eq!(block(caller(Role::Bureau, "met"), &ids[0]).await.unwrap_err(), "NOT_FOUND");
    let warnings = block(nca(), &ids[0]).await.unwrap();
    assert!(
        warnings[0].code == "ALSO_RESTRICTED" && warnings[0].message.ends_with(&format!(": {}", ids[1])),
        "{warnings:?}"
    );
    let restricted = call(&leader, nca(), pb::ListRestrictionsRequest::default()).await.unwrap().alerts;
    assert!(restricted.len() == 2 && restricted.iter().all(|it| it.alert_id != ids[2]), "{restricted:?}");
    assert_eq!(block(nca(), &ids[2]).await, Ok(Vec::new()));
}

#[tokio::test]
async fn a_revert_needs_the_owner_and_an_earlier_version() {
    let leader = current();
    let (alert_id, follower) = (leader.create(1, "arrest"), leader.follower());
    leader.cancel(&alert_id);
    let revert = async |world, caller, to_version, expected_version| {
        let request =
            pb::RevertRequest { context: None, alert_id: alert_id.clone(), to_version, expected_version, revive: true };
        call(world, caller, request).await.map(|it| it.state())
    };
    let other = || caller(Role::Bureau, "met");
    assert_eq!(revert(&follower, other(), 1, 2).await.unwrap_err(), "NOT_FOUND");
    assert_eq!(revert(&follower, nca(), 1, 2).await, Ok(pb::AlertState::Active));
    assert_eq!(revert(&follower, other(), 1, 3).await.unwrap_err(), "NOT_OWNER");
    assert_eq!(revert(&follower, nca(), 1, 1).await.unwrap_err(), "VERSION_CONFLICT");
    for (to_version, expected_version) in [(0, 3), (2, 3), (3, 3), (9, 3), (1, 0)] {
        assert_eq!(revert(&follower, nca(), to_version, expected_version).await.unwrap_err(), "REQUEST_INVALID");
    }
}
