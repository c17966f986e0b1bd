//! Codes and countries in any case or by name, unknown values in filters, and alerts fetched by reference.

use alert_core::{
    alert::{Caller, Role},
    pb::{self, feed_service_client::FeedServiceClient, hit_service_client::HitServiceClient},
};
use tonic::{Response, Status};

use super::{
    World, agreement, caller, change, code, context, hit,
    import_export::{import, line},
    nca, partner, person, refusal, refusal_code, search, under,
};

fn core(alert: &mut pb::Alert) -> &mut pb::Core {
    alert.core.as_mut().unwrap()
}

fn from_system(number: u64, system: &str, source_version: u64) -> pb::Alert {
    let mut alert = person(number, "arrest");
    let source = core(&mut alert).source.as_mut().unwrap();
    (source.system, source.source_version) = (system.into(), source_version);
    alert
}

async fn stored(world: &World, id: &str) -> pb::Alert {
    let request = pb::GetRequest { context: context(), ..pb::GetRequest::new(id) };
    world.alerts(nca()).await.get(request).await.unwrap().into_inner().record.unwrap().alert.unwrap()
}

async fn list(world: &World, filter: pb::AlertFilter) -> Result<Response<pb::ListResponse>, Status> {
    let request = pb::ListRequest { context: context(), filter: Some(filter), ..Default::default() };
    world.alerts(nca()).await.list(request).await
}

fn category(value: &str) -> pb::AlertFilter {
    pb::AlertFilter { categories: vec![pb::Code::new("category", value)], ..Default::default() }
}

fn source(system: &str) -> pb::AlertFilter {
    pb::AlertFilter { sources: vec![system.into()], ..Default::default() }
}

fn owner(party: &str) -> pb::AlertFilter {
    pb::AlertFilter { owners: vec![pb::Party::new(party)], ..Default::default() }
}

#[tokio::test]
async fn a_record_is_stored_with_canonical_codes_by_create_update_and_import() {
    let world = World::new();
    let typed = |number| {
        let mut alert = from_system(number, "uk", 1);
        core(&mut alert).category = code("category", "ARREST");
        let owner = core(&mut alert).owner.as_mut().unwrap();
        (owner.party, owner.authority) = (Some(pb::Party::new("united kingdom")), code("authority", "NCA"));
        alert
    };
    let mut alerts = world.alerts(nca()).await;
    let create = pb::CreateRequest { context: change(1), alert: Some(typed(1)), as_draft: false };
    let created = alerts.create(create).await.unwrap().into_inner().alert_id;
    let updated = world.create(2, "arrest");
    let alert = Some(pb::Alert { id: updated.clone(), ..typed(2) });
    alerts.update(pb::UpdateRequest { context: change(2), alert, expected_version: 1 }).await.unwrap();
    let imported = import(&world, vec![vec![line(1, typed(3))]]).await[&1].alert_id.clone();
    for (number, id) in (1..).zip([created, updated, imported]) {
        assert_eq!(stored(&world, &id).await.core, person(number, "arrest").core);
    }
}

#[tokio::test]
async fn a_record_stored_in_another_spelling_keeps_its_identity_and_reaches_partners() {
    let world = World::new();
    let id = world.create_alert(1, from_system(1, "uk", 1));
    for (version, system) in [(2, "uk"), (3, "UK"), (4, "Uk")] {
        let outcome = import(&world, vec![vec![line(1, from_system(1, system, version))]]).await.remove(&1).unwrap();
        assert_eq!((outcome.status(), &outcome.alert_id), (pb::ImportStatus::Updated, &id), "{system}");
    }
    let mut alerts = world.alerts(nca()).await;
    let again = pb::CreateRequest { context: change(1), alert: Some(from_system(1, "UK", 5)), as_draft: false };
    assert_eq!(refusal_code(alerts.create(again).await), "DUPLICATE_SOURCE");
    let alert = Some(stored(&world, &id).await);
    alerts.update(pb::UpdateRequest { context: change(2), alert, expected_version: 4 }).await.unwrap();
    assert_eq!(core(&mut stored(&world, &id).await).source.as_ref().unwrap().system, "uk");

    world.put_agreement(&pb::Agreement { sources: vec!["UK".into()], ..agreement("fr-1") });
    let found = world.search(partner()).await.search(search(under("fr-1"))).await.unwrap().into_inner();
    assert_eq!(found.sources[0].candidates[0].alert_id, id);

    // An old file must not revive it under the canonical spelling.
    world.cancel(&id);
    let outcomes = import(&world, vec![vec![line(1, from_system(1, "uk", 4))]]).await;
    assert_eq!(outcomes[&1].status(), pb::ImportStatus::Unchanged);
}

#[tokio::test]
async fn filters_ignore_case_and_read_countries_by_name() {
    let world = World::new();
    world.create_alert(1, from_system(1, "uk", 1));
    world.create_alert(2, from_system(2, "Unlisted", 1));
    world.create(3, "discreet-check");
    for (filter, count) in [
        (category("ARREST"), 2),
        (category("Discreet check"), 1),
        (source("Uk"), 2),
        (source("UNLISTED"), 1),
        (source("interpol-sltd"), 0),
        (owner("United Kingdom"), 3),
        (owner("france"), 0),
    ] {
        assert_eq!(list(&world, filter.clone()).await.unwrap().into_inner().records.len(), count, "{filter:?}");
    }
}

#[tokio::test]
async fn an_unknown_value_in_a_filter_is_refused_with_the_allowed_values() {
    let world = World::new();
    let class = pb::AlertFilter { object_classes: vec![pb::Code::new("object-class", "car")], ..Default::default() };
    for (filter, hint) in [
        (category("wanted"), "arrest, "),
        (class, "vehicle"),
        (source("PNC"), "INTERPOL-SLTD"),
        (owner("Frnace"), "FR (France)"),
        (owner("Scotland"), "GB"),
        (pb::AlertFilter { states: vec![99], ..Default::default() }, "ALERT_STATE_ACTIVE"),
    ] {
        let (_, code, message) = refusal(list(&world, filter.clone()).await);
        assert!(code == "UNKNOWN_CODE" && message.contains(hint), "{code}: {message}");

        let export = pb::ExportRequest { context: context(), filter: Some(filter.clone()), ..Default::default() };
        let first = async { world.alerts(nca()).await.export(export).await?.into_inner().message().await };
        assert_eq!(refusal_code(first.await.map(Response::new)), "UNKNOWN_CODE");

        let watch = pb::WatchRequest { context: context(), filter: Some(filter), ..Default::default() };
        let mut feed = FeedServiceClient::new(world.channel(nca()).await);
        let first = async { feed.watch(watch).await?.into_inner().message().await };
        assert_eq!(refusal_code(first.await.map(Response::new)), "UNKNOWN_CODE");
    }
}

#[tokio::test]
async fn a_refused_filter_tells_a_partner_nothing_of_hidden_alerts() {
    let world = World::new();
    world.agree("fr-1");
    let mut alerts = world.alerts(partner()).await;
    let request = |filter| pb::ListRequest { context: under("fr-1"), filter: Some(filter), ..Default::default() };
    let before = refusal(alerts.list(request(source("COVERT-UNIT"))).await);
    let mut covert = from_system(1, "COVERT-UNIT", 1);
    core(&mut covert).category = code("category", "discreet-check");
    world.create_alert(1, covert);
    assert_eq!(refusal(alerts.list(request(source("COVERT-UNIT"))).await), before);
    let (_, _, message) = refusal(alerts.list(request(category("wanted"))).await);
    assert!(message.ends_with("allowed values: arrest"), "{message}");
}

#[tokio::test]
async fn restrictions_hits_agreements_purposes_and_reasons_are_read_in_any_case() {
    let world = World::new();
    let id = world.create(1, "arrest");
    let mut alerts = world.alerts(nca()).await;
    let restriction = pb::Restriction {
        kind: pb::RestrictionKind::Flagged as i32,
        territories: vec![pb::Party::new("northern ireland")],
        substitute_action: code("action", "NO-ACTION"),
        decision: "order".into(),
        ..Default::default()
    };
    let restriction = Some(restriction);
    let restrict = pb::RestrictRequest { context: change(1), alert_id: id.clone(), restriction, expected_version: 0 };
    alerts.restrict(restrict).await.unwrap();
    let kept = stored(&world, &id).await.lifecycle.unwrap().restrictions.remove(0);
    assert_eq!(
        (kept.territories, kept.substitute_action),
        (vec![pb::Party::new("GB-NIR")], code("action", "no-action"))
    );

    let hit = Some(pb::Hit { outcome: code("hit-outcome", "Not the subject"), ..hit(&id) });
    let mut hits = HitServiceClient::new(world.channel(nca()).await);
    let reported = hits.report(pb::ReportHitRequest { context: change(2), hit }).await.unwrap().into_inner();
    assert_eq!(reported.hit.unwrap().outcome, code("hit-outcome", "not-the-subject"));

    let typed = pb::Agreement {
        partner: Some(pb::Party::new("France")),
        categories: vec![pb::Code::new("category", "Arrest")],
        ..agreement("fr-1")
    };
    let put = pb::PutAgreementRequest { context: change(3), agreement: Some(typed), expected_version: 0 };
    world.agreements(caller(Role::Policy, "home-office")).await.put(put).await.unwrap();
    let shouted = under("fr-1").map(|context| pb::CallContext { purpose: code("", "BORDER-CONTROL"), ..context });
    let found = world.search(partner()).await.search(search(shouted)).await.unwrap().into_inner();
    assert_eq!(found.sources[0].candidates[0].name, "Example Syntheticb");

    let reason = code("deletion-reason", "LOCATED");
    let cancel = pb::CancelRequest { context: change(4), alert_id: id.clone(), reason, expected_version: 0 };
    alerts.cancel(cancel).await.unwrap();
    let tombstone = stored(&world, &id).await.lifecycle.unwrap().tombstone.unwrap();
    assert_eq!(tombstone.reason, code("deletion-reason", "located"));
}

#[tokio::test]
async fn a_query_names_its_country_in_words() {
    let world = World::new();
    world.create(1, "arrest");
    let mut client = world.search(nca()).await;
    let mut ask = async |country: &str| {
        let issuing_country = Some(pb::Party::new(country));
        let document = pb::DocumentQuery { number: "500000001".into(), r#type: code("", "PASSPORT"), issuing_country };
        let query = pb::Query { document: Some(document), ..Default::default() };
        let answer = client.search(pb::SearchRequest { context: context(), ..pb::SearchRequest::new(query) }).await;
        let answer = answer.unwrap().into_inner();
        (answer.sources[0].candidates[0].score, answer.warnings.len())
    };
    assert_eq!(ask("united kingdom").await, (10_000, 0));
    assert_eq!(ask("Narnia").await.1, 1, "an unknown country is left for the search to warn about");
}

#[tokio::test]
async fn an_alert_is_fetched_by_reference_with_the_visibility_and_audit_of_a_get_by_id() {
    let world = World::new();
    world.agree("fr-1");
    let (open, covert) = (world.create(1, "arrest"), world.create(2, "discreet-check"));
    let get = async |who: Caller, request: pb::GetRequest| {
        let context = if who == partner() { under("fr-1") } else { context() };
        world.alerts(who).await.get(pb::GetRequest { context, ..request }).await
    };
    let disclosed = || world.audit.entries.lock().last().map(|entry| (entry.operation, entry.disclosed.clone()));
    for who in [nca(), caller(Role::SearchOpen, "met"), partner()] {
        let by_id = get(who.clone(), pb::GetRequest::new(&open)).await.unwrap().into_inner().record;
        let logged = disclosed();
        let by_reference = get(who, pb::GetRequest::by_reference("REF-1")).await.unwrap().into_inner().record;
        assert_eq!((by_reference, disclosed()), (by_id, logged));
    }
    let hidden = refusal(get(partner(), pb::GetRequest::by_reference("REF-2")).await);
    assert_eq!(hidden, refusal(get(partner(), pb::GetRequest::by_reference("REF-9")).await));
    assert_eq!(hidden, refusal(get(partner(), pb::GetRequest::new(&covert)).await));

    // A second alert with the reference makes it ambiguous only for callers that see both.
    let mut twin = from_system(1, "BILATERAL", 1);
    core(&mut twin).category = code("category", "discreet-check");
    let twin = world.create_alert(3, twin);
    get(partner(), pb::GetRequest::by_reference("REF-1")).await.unwrap();
    assert_eq!(refusal_code(get(nca(), pb::GetRequest::by_reference("REF-1")).await), "REQUEST_INVALID");
    let mut narrowed = pb::GetRequest::by_reference("REF-1");
    narrowed.reference.as_mut().unwrap().system = "bilateral".into();
    assert_eq!(get(nca(), narrowed.clone()).await.unwrap().into_inner().record.unwrap().info.unwrap().id, twin);

    let both = pb::GetRequest { alert_id: open, ..narrowed.clone() };
    assert_eq!(refusal_code(get(nca(), both).await), "REQUEST_INVALID");
    world.cancel(&twin);
    assert_eq!(refusal_code(get(nca(), narrowed).await), "NOT_FOUND", "a tombstone has no reference");
}
