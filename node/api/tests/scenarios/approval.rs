//! The two-officer rule at the API. The state machine's tests cover each kind of write.

use std::sync::Arc;

use super::{exchange::call, fake::FakeClock, world::START_MS, *};

fn by(officer: &str) -> Option<pb::CallContext> {
    context().map(|context| pb::CallContext { officer_ref: officer.into(), ..context })
}

#[tokio::test]
async fn the_policy_sets_the_rule_and_a_drafted_change_passes_it() {
    let leader = World::of("GB", Arc::new(FakeClock(START_MS.into())));
    let (alert_id, world, policy) = (leader.create(1, "arrest"), leader.follower(), || caller(Role::Policy, "nca"));
    let put = async |world, caller, category: &str| {
        let request = pb::PutApprovalRuleRequest { context: None, categories: vec![category.into()] };
        call(world, caller, request).await.map(|it| it.categories)
    };
    assert_eq!(put(&world, nca(), "arrest").await.unwrap_err(), "NOT_PERMITTED");
    assert_eq!(put(&world, policy(), "arest").await.unwrap_err(), "UNKNOWN_CODE");
    assert_eq!(put(&world, policy(), "Arrest").await.unwrap(), ["arrest"]);
    assert_eq!(call(&world, nca(), pb::GetApprovalRuleRequest::default()).await.unwrap().categories, ["arrest"]);

    let get =
        async || call(&world, nca(), pb::GetRequest::new(&alert_id)).await.unwrap().record.unwrap().alert.unwrap();
    let mut alert = pb::Alert { id: alert_id.clone(), ..get().await };
    alert.identities = person(2, "arrest").identities;
    let update = pb::UpdateRequest { context: None, alert: Some(alert.clone()), expected_version: 1 };
    let creations = vec![pb::CreateRequest::new(person(3, "arrest"))];
    let preview = pb::PreviewAlertsRequest { creations, updates: vec![update], ..Default::default() };
    let outcomes = call(&world, nca(), preview).await.unwrap().outcomes;
    assert_eq!(Vec::from_iter(outcomes.iter().map(|it| &it.faults[0].code)), ["APPROVAL_REQUIRED"; 2]);

    let draft = pb::DraftChangeRequest { context: None, alert: Some(alert.clone()), expected_version: 1 };
    let draft = call(&world, nca(), draft).await.unwrap().alert_id;
    let submit = pb::SubmitRequest { context: by("ann"), alert_id: draft.clone(), ..Default::default() };
    call(&world, nca(), submit).await.unwrap();
    assert_ne!(get().await.identities, alert.identities);
    let approve = |officer| pb::ApproveRequest { context: by(officer), alert_id: draft.clone(), ..Default::default() };
    assert_eq!(call(&world, nca(), approve("ann")).await.unwrap_err(), "REQUEST_INVALID");
    let approved = call(&world, nca(), approve("bob")).await.unwrap();
    assert_eq!((&approved.alert_id, approved.version, get().await.identities), (&alert_id, 2, alert.identities));
}
