//! Received data, the order to purge, and deadlines.

use std::sync::atomic::Ordering;

use alert_api::detail_of;
use alert_core::{
    alert::{AlertId, Caller, Role, time::from_ms},
    limits::{HIT_ANSWER_MS, SWEEP_REVISIONS_PER_COMMAND},
    pb::{
        self, AgreementState::*, feed_service_client::FeedServiceClient, hit_service_client::HitServiceClient,
        statistics_service_client::StatisticsServiceClient, watch_response::Item,
    },
    state::{
        Meta,
        command::{Answer, Command, Proposal, Rejection},
        count_late_copies, count_overdue_hits,
        family::Family,
        full_hash, next_due_ms, read_agreement, read_erasures, read_rules,
    },
};
use prost::Message;

use super::{
    World, agreement, caller, change, change_under, code, context, hit, nca, partner, person, refusal, refusal_code,
    search, under, world::START_MS,
};

const HOUR_MS: u64 = 3_600_000;

fn policy() -> Caller {
    caller(Role::Policy, "home-office")
}

fn officer() -> Caller {
    caller(Role::Search, "met")
}

fn hours(hours: i64) -> Option<prost_types::Duration> {
    Some(prost_types::Duration { seconds: hours * 3600, nanos: 0 })
}

fn receiving(id: &str, source: &str) -> pb::Agreement {
    pb::Agreement { received: Some(pb::ReceivedData { sources: vec![source.into()] }), ..agreement(id) }
}

fn of_source(number: u64, category: &str, source: &str, owner: &str) -> pb::Alert {
    let mut alert = person(number, category);
    let core = alert.core.as_mut().unwrap();
    core.source.as_mut().unwrap().system = source.into();
    core.owner.as_mut().unwrap().party = Some(pb::Party::new(owner));
    alert
}

fn french(number: u64) -> pb::Alert {
    of_source(number, "arrest", "FR-ALERTS", "FR")
}

fn id(number: u64) -> AlertId {
    AlertId::from_bytes(u128::from(number).to_be_bytes())
}

fn import(number: u64, alert: &pb::Alert) -> Command {
    Command::Import { id: id(number), alert: alert.encode_to_vec(), line_hash: 0 }
}

fn apply(world: &World, caller: Option<Caller>, command: Command) -> Answer {
    let rules_revision = Meta::read(&world.store.view()).unwrap().rules_revision;
    world.store.apply(Proposal { caller, request: None, rules_revision, command })
}

fn is_invalid(world: &World, command: Command, words: &str) -> bool {
    matches!(apply(world, Some(nca()), command), Err(Rejection::Invalid { message, .. }) if message.contains(words))
}

fn now_ms(world: &World) -> u64 {
    world.clock.0.load(Ordering::Relaxed)
}

fn pass(world: &World, ms: u64) {
    world.clock.0.fetch_add(ms, Ordering::Relaxed);
}

/// Proposes `Due` as the leader does. Returns the number of commands.
fn run_due(world: &World) -> usize {
    let mut commands = 0;
    while next_due_ms(&world.store.view()).unwrap().is_some_and(|at_ms| at_ms <= now_ms(world)) {
        apply(world, None, Command::Due).unwrap();
        commands += 1;
        assert!(commands < 100, "something stays due");
    }
    commands
}

fn stored(world: &World, id: &str) -> pb::Agreement {
    read_agreement(&world.store.view(), id).unwrap().unwrap()
}

async fn get(world: &World, id: &str) -> pb::AgreementResponse {
    let request = pb::GetAgreementRequest { context: context(), agreement_id: id.into(), read: None };
    world.agreements(policy()).await.get(request).await.unwrap().into_inner()
}

/// The number of candidates for the first person, and the sources that were not searched. A batch must agree.
async fn found(world: &World, caller: Caller, context: Option<pb::CallContext>) -> (usize, Vec<String>) {
    let request = search(context.clone());
    let queries = vec![pb::KeyedQuery { key: "1".into(), query: request.query.clone() }];
    let mut client = world.search(caller).await;
    let sources = client.search(request).await.unwrap().into_inner().sources;
    let batch = futures::stream::iter([pb::SearchBatchRequest { context, queries, ..Default::default() }]);
    let batch = client.search_batch(batch).await.unwrap().into_inner().message().await.unwrap().unwrap();
    assert_eq!(batch.answers[0].sources, sources);
    assert!(sources[1..].iter().all(|source| source.status() == pb::SourceStatus::Unavailable));
    (sources[0].candidates.len(), sources[1..].iter().map(|it| format!("{}: {}", it.source, it.reason)).collect())
}

async fn hits(world: &World, overdue: bool) -> usize {
    let request = pb::ListHitsRequest { context: context(), overdue, ..Default::default() };
    HitServiceClient::new(world.channel(nca()).await).list(request).await.unwrap().into_inner().hits.len()
}

fn overdue_hits(world: &World) -> u64 {
    let view = world.store.view();
    count_overdue_hits(&view, &read_rules(&view).unwrap().unwrap(), now_ms(world)).unwrap()
}

async fn first_of_feed(world: &World, caller: Caller, context: Option<pb::CallContext>, cursor: &[u8]) -> Item {
    let request = pb::WatchRequest { context, cursor: cursor.into(), filter: None };
    let mut feed = FeedServiceClient::new(world.channel(caller).await).watch(request).await.unwrap().into_inner();
    feed.message().await.unwrap().unwrap().item.unwrap()
}

async fn cursor(world: &World, caller: Caller, context: Option<pb::CallContext>) -> Vec<u8> {
    let Item::Progress(progress) = first_of_feed(world, caller, context, &[]).await else { panic!("no progress mark") };
    progress.cursor
}

async fn acknowledge(world: &World, caller: Caller, sequence: u64) {
    let cursor = cursor(world, caller.clone(), under("fr-1")).await;
    let request = pb::AcknowledgeRequest { context: change_under("fr-1", sequence), cursor };
    FeedServiceClient::new(world.channel(caller).await).acknowledge(request).await.unwrap();
}

/// What each read path gives the gateway bureau of the French alert 1, and what the policy role counts.
async fn traces(world: &World) -> [usize; 9] {
    let mut alerts = world.alerts(nca()).await;
    let get = |number| pb::GetRequest {
        context: context(),
        with_links: true,
        alert_id: id(number).to_string(),
        ..Default::default()
    };
    let history = pb::HistoryRequest { context: context(), alert_id: id(1).to_string(), ..Default::default() };
    let list = pb::ListRequest { context: context(), ..Default::default() };
    let export = pb::ExportRequest { context: context(), ..Default::default() };
    let duplicates = pb::CheckDuplicatesRequest { context: context(), alert: Some(person(1, "arrest")), read: None };
    let duplicates = alerts.check_duplicates(duplicates).await.unwrap().into_inner().sources;
    let duplicate = duplicates[0].candidates.iter().filter(|found| found.alert_id == id(1).to_string()).count();
    assert_eq!(duplicate + duplicates[1..].len(), 1, "either the duplicate or the notice");
    let count = async |caller| {
        let request = pb::StatisticsRequest { context: context(), ..Default::default() };
        let counts = StatisticsServiceClient::new(world.channel(caller).await).report(request).await.unwrap();
        counts.into_inner().rows.iter().map(|row| row.count as usize).sum::<usize>()
    };
    // Alert 2 is British, and always there.
    [
        alerts.get(get(1)).await.iter().count(),
        alerts.get(get(2)).await.unwrap().into_inner().links.len(),
        alerts.history(history).await.iter().count(),
        alerts.list(list).await.unwrap().into_inner().records.len() - 1,
        alerts.export(export).await.unwrap().into_inner().message().await.unwrap().unwrap().records.len() - 1,
        duplicate,
        hits(world, false).await,
        count(nca()).await - 1,
        count(policy()).await - 1,
    ]
}

#[tokio::test]
async fn a_suspension_hides_received_alerts_from_every_read_path_until_it_is_lifted() {
    let world = World::new();
    world.put_agreement(&receiving("in", "fr-alerts"));
    world.agree("fr-1");
    world.put_agreement(&pb::Agreement { owners: vec![pb::Party::new("FR")], ..agreement("onward") });
    world.run(nca(), import(1, &french(1)));
    world.run(nca(), import(2, &person(2, "arrest")));
    let link = pb::Link { alert_a: id(2).to_string(), alert_b: id(1).to_string(), ..Default::default() };
    world.run(nca(), Command::Link { id: id(8), link: link.encode_to_vec() });
    world.run(nca(), Command::ReportHit { id: id(9), hit: hit(&id(1).to_string()).encode_to_vec() });
    world.clock.0.fetch_add(alert_core::alert::rules::URGENT_HIT_ANSWER_MS, Ordering::Relaxed);
    assert_eq!((traces(&world).await, overdue_hits(&world)), ([1; 9], 1));
    assert_eq!(found(&world, officer(), context()).await, (1, vec![]));
    assert_eq!(found(&world, partner(), under("onward")).await, (1, vec![]));
    let mut feeds = Vec::new();
    for (caller, context) in [(officer(), context()), (partner(), under("onward")), (partner(), under("fr-1"))] {
        feeds.push((cursor(&world, caller.clone(), context.clone()).await, caller, context));
    }

    world.set_agreement("in", Suspended);
    assert_eq!((traces(&world).await, overdue_hits(&world)), ([0; 9], 0));
    assert_eq!(found(&world, officer(), context()).await, (0, vec!["fr-alerts: agreement in is not in force".into()]));
    assert_eq!(found(&world, partner(), under("onward")).await, (0, vec!["fr-alerts: its alerts are withheld".into()]));
    assert_eq!(found(&world, partner(), under("fr-1")).await, (0, vec![]), "it never saw the source");
    let mut restarts = Vec::new();
    for (cursor, caller, context) in feeds {
        restarts.push(matches!(first_of_feed(&world, caller, context, &cursor).await, Item::Restart(_)));
    }
    assert_eq!(restarts, [true, true, false]);
    // The gateway keeps the source up to date meanwhile.
    world.run(nca(), import(3, &french(3)));
    world.run(nca(), Command::Erase { id: id(3), ground: "withdrawn".into(), by: "desk".into() });

    world.set_agreement("in", Active);
    assert_eq!(traces(&world).await, [1; 9]);
    assert_eq!(found(&world, officer(), context()).await, (1, vec![]));
}

#[tokio::test]
async fn a_withheld_covert_source_is_not_named_to_a_caller_without_covert_access() {
    let world = World::new();
    world.put_agreement(&receiving("in", "FR-COVERT"));
    world.run(nca(), import(1, &of_source(1, "discreet-check", "FR-COVERT", "FR")));
    world.set_agreement("in", Suspended);
    assert_eq!(found(&world, officer(), context()).await.1.len(), 1);
    assert_eq!(found(&world, caller(Role::SearchOpen, "met"), context()).await, (0, vec![]));
}

#[tokio::test]
async fn the_end_erases_in_batches_closes_the_source_and_frees_it_for_a_successor() {
    const MANY: u64 = 2 * SWEEP_REVISIONS_PER_COMMAND + 3;
    let world = World::new();
    world.put_agreement(&receiving("fr", "FR-ALERTS"));
    world.put_agreement(&receiving("de", "DE-ALERTS"));
    world.run(nca(), import(1, &of_source(1, "arrest", "DE-ALERTS", "DE")));
    for number in 2..=MANY {
        world.run(nca(), import(number, &french(number)));
    }
    world.cancel(&id(2).to_string());
    world.run(nca(), import(1001, &of_source(1001, "arrest", "FR-ALERTS", "GB")));
    world.run(nca(), import(1002, &of_source(1002, "arrest", "OTHER", "FR")));

    world.set_agreement("fr", Ended);
    assert!(get(&world, "fr").await.is_erasing);
    assert_eq!(found(&world, officer(), context()).await, (1, vec![]));
    let list = pb::ListRequest { context: context(), ..Default::default() };
    assert_eq!(world.alerts(nca()).await.list(list).await.unwrap().into_inner().records.len(), 3);
    assert!(is_invalid(&world, import(2000, &french(2000)), "agreement fr has ended"));
    assert!(is_invalid(&world, import(2000, &french(MANY)), "agreement fr has ended"), "an unchanged line too");
    let successor =
        || Command::PutAgreement { agreement: receiving("fr-2", "FR-ALERTS").encode_to_vec(), expected_version: 0 };
    assert!(is_invalid(&world, successor(), "still being erased"));
    apply(&world, None, Command::Due).unwrap();
    assert_eq!(read_erasures(&world.store.view()).unwrap().len() as u64, SWEEP_REVISIONS_PER_COMMAND);

    // The sweep has already passed the German alert.
    world.set_agreement("de", Ended);
    assert_eq!(run_due(&world), 2);
    let view = world.store.view();
    let left: Vec<_> = view.entries(Family::Alerts).map(|(key, _)| AlertId::from_slice(key).unwrap()).collect();
    assert_eq!((left, view.entries(Family::History).count()), (vec![id(1001), id(1002)], 0));
    assert_eq!(read_erasures(&view).unwrap().len() as u64, MANY);
    assert_eq!(full_hash(&view).unwrap(), Meta::read(&view).unwrap().state_hash);
    assert!(!get(&world, "fr").await.is_erasing);
    let create = Command::Create { id: id(2000), alert: french(2000).encode_to_vec(), as_draft: true };
    assert!(is_invalid(&world, create, "agreement fr has ended"));

    world.run(nca(), successor());
    for number in [2, 3] {
        assert_eq!(world.run(nca(), import(3000 + number, &french(number))).id, id(3000 + number));
    }
    assert_eq!(run_due(&world), 0);
}

#[tokio::test]
async fn the_validity_period_opens_a_source_and_then_ends_it() {
    let world = World::new();
    let (valid_from, valid_until) = (Some(from_ms(START_MS + HOUR_MS)), Some(from_ms(START_MS + 2 * HOUR_MS)));
    world.put_agreement(&pb::Agreement { valid_from, valid_until, ..receiving("in", "FR-ALERTS") });
    world.run(nca(), import(1, &french(1)));
    assert_eq!(found(&world, officer(), context()).await.0, 0);
    pass(&world, HOUR_MS);
    // Another entry moves the replicated time past the start first.
    world.run(nca(), Command::Tick);
    run_due(&world);
    assert_eq!(found(&world, officer(), context()).await, (1, vec![]));
    pass(&world, HOUR_MS + 5);
    run_due(&world);
    assert_eq!(found(&world, officer(), context()).await.0, 0);
    // It can be renewed until its purge deadline.
    assert_eq!(stored(&world, "in").state(), Active);
    pass(&world, 366 * 24 * HOUR_MS);
    run_due(&world);
    assert_eq!(stored(&world, "in").state(), Ended);
    assert_eq!(world.store.view().entries(Family::Alerts).count(), 0);
}

#[tokio::test]
async fn a_lapsed_agreement_without_received_sources_can_be_renewed() {
    let world = World::new();
    let until = |at_ms| pb::Agreement { valid_until: Some(from_ms(at_ms)), ..agreement("fr-1") };
    world.put_agreement(&until(START_MS + HOUR_MS));
    pass(&world, 2 * HOUR_MS);
    apply(&world, None, Command::Due).unwrap();
    // It has no field that an older client does not know.
    assert_eq!(stored(&world, "fr-1"), pb::Agreement { state: Active as i32, version: 1, ..until(START_MS + HOUR_MS) });
    assert_eq!(get(&world, "fr-1").await.purge_order, None);

    let agreement = until(START_MS + 3 * HOUR_MS).encode_to_vec();
    world.run(nca(), Command::PutAgreement { agreement, expected_version: 1 });
    assert_eq!(found(&world, partner(), under("fr-1")).await, (0, vec![]));
}

#[tokio::test]
async fn an_agreement_cannot_claim_or_release_what_is_not_its_own() {
    let world = World::new();
    world.put_agreement(&receiving("fr", "FR-ALERTS"));
    world.run(nca(), import(1, &french(1)));
    world.run(nca(), import(2, &of_source(2, "arrest", "PNC", "GB")));
    world.run(nca(), import(3, &of_source(3, "arrest", "POOL", "FR")));
    world.run(nca(), import(4, &of_source(4, "arrest", "POOL", "DE")));
    world.set_agreement("fr", Suspended);
    let mut client = world.agreements(policy()).await;
    let past = Some(from_ms(START_MS - 1));
    for (sequence, (agreement, expected_version, words)) in (1..).zip([
        (receiving("x", "uk"), 0, "source of this cluster's own country"),
        (receiving("x", "UK-SANCTIONS"), 0, "source of this cluster's own country"),
        (receiving("x", "pnc"), 0, "only alerts of the United Kingdom"),
        (receiving("x", "bilateral"), 0, "shared with other partners"),
        (receiving("x", "INTERPOL-SLTD"), 0, "shared with other partners"),
        (receiving("x", "pool"), 0, "shared with other owners"),
        (receiving("x", "fr-alerts"), 0, "received under agreement fr"),
        (receiving("x", ""), 0, "received.sources[0]"),
        (receiving("fr", "OTHER"), 2, "while the agreement is suspended"),
        (pb::Agreement { valid_until: past, ..agreement("fr") }, 2, "is in the past"),
        (pb::Agreement { purge_within: hours(-1), ..agreement("x") }, 0, "purge_within"),
    ]) {
        let request =
            pb::PutAgreementRequest { context: change(sequence), agreement: Some(agreement), expected_version };
        let (.., message) = refusal(client.put(request).await);
        assert!(message.contains(words), "{message}");
    }
    world.put_agreement(&pb::Agreement { partner: Some(pb::Party::new("EU")), ..receiving("eu", "POOL") });
    // A client that does not know the field leaves it as it is.
    world.run(nca(), Command::PutAgreement { agreement: agreement("fr").encode_to_vec(), expected_version: 2 });
    assert_eq!(stored(&world, "fr").received, receiving("fr", "FR-ALERTS").received);

    let alert = of_source(1, "arrest", "OTHER", "FR").encode_to_vec();
    assert!(is_invalid(&world, Command::Update { id: id(1), expected_version: 1, alert }, "must keep"));
    let owner = person(1, "arrest").core.unwrap().owner.unwrap().encode_to_vec();
    assert!(is_invalid(&world, Command::TransferOwner { id: id(1), expected_version: 1, owner }, "must keep"));
}

#[tokio::test]
async fn only_an_end_orders_a_purge_and_every_copy_must_prove_it() {
    let world = World::new();
    world.put_agreement(&pb::Agreement { purge_within: hours(1), ..agreement("fr-1") });
    let second = Caller { system: "second".into(), ..partner() };
    acknowledge(&world, partner(), 1).await;
    acknowledge(&world, second.clone(), 1).await;
    let confirm = async |caller, sequence, statement: &str| {
        let proof = pb::PurgeProof { statement: statement.into(), stated_by: "desk".into(), ..Default::default() };
        let request = pb::ConfirmPurgeRequest { context: change_under("fr-1", sequence), proof: Some(proof) };
        world.follower().agreements(caller).await.confirm_purge(request).await
    };
    for (state, is_ordered) in [(Suspended, false), (Ended, true)] {
        assert_eq!(refusal_code(confirm(partner(), 2, "purged").await), "WRONG_STATE");
        world.set_agreement("fr-1", state);
        let error = detail_of(&world.search(partner()).await.search(search(under("fr-1"))).await.unwrap_err()).unwrap();
        assert_eq!(error.code, "AGREEMENT_NOT_IN_FORCE");
        assert_eq!(error.faults.iter().any(|fault| fault.code == "PURGE_ORDERED"), is_ordered);
        let request = pb::GetPurgeOrderRequest { context: under("fr-1") };
        let response = world.agreements(partner()).await.get_purge_order(request).await.unwrap().into_inner();
        assert_eq!((response.state(), response.order.is_some()), (state, is_ordered));
    }
    let german = Caller { country: "DE".into(), ..partner() };
    assert_eq!(refusal_code(confirm(german, 3, "purged").await), "AGREEMENT_UNKNOWN");
    assert_eq!(refusal_code(confirm(partner(), 4, " ").await), "REQUEST_INVALID");

    let is_overdue = async || get(&world, "fr-1").await.purge_order.unwrap().is_overdue;
    confirm(partner(), 5, "purged").await.unwrap();
    confirm(partner(), 6, "purged again").await.unwrap();
    pass(&world, HOUR_MS - 1);
    assert!(!is_overdue().await);
    pass(&world, 1);
    assert!(is_overdue().await, "the second copy has sent no proof");
    confirm(second, 7, "purged").await.unwrap();
    assert!(!is_overdue().await);
    let proofs = stored(&world, "fr-1").purged_copies;
    assert_eq!(Vec::from_iter(proofs.into_iter().map(|copy| copy.proof.unwrap().statement)), ["purged", "purged"]);
}

#[tokio::test]
async fn missed_deadlines_are_listed_counted_and_reported() {
    let world = World::new();
    let categories = ["judicial-procedure", "discreet-check"].map(|name| code("category", name).unwrap()).into();
    let actions_expected = ["arrest", "seize"].map(|name| code("action", name).unwrap()).into();
    let terms = pb::Agreement { categories, actions_expected, covert: true, ..receiving("fr-1", "FR-ALERTS") };
    world.put_agreement(&pb::Agreement { sharing_timescale: hours(1), ..terms });
    acknowledge(&world, partner(), 1).await;
    let late_copies = || {
        let view = world.store.view();
        count_late_copies(&view, &read_rules(&view).unwrap().unwrap(), &stored(&world, "fr-1"), now_ms(&world)).unwrap()
    };
    world.run(nca(), import(4, &of_source(4, "judicial-procedure", "FR-ALERTS", "FR")));
    pass(&world, 2 * HOUR_MS);
    assert_eq!(late_copies(), 0, "the partner may not see that change");
    for (number, category) in [(1, "judicial-procedure"), (2, "judicial-procedure"), (3, "discreet-check")] {
        world.run(nca(), import(number, &person(number, category)));
    }
    for (number, (alert, by, outcome, taken)) in (10..).zip([
        (1, "FR", "action-taken", Some("arrest")),
        (1, "FR", "action-taken", Some("protect")),
        (2, "FR", "not-possible", None),
        (2, "FR", "not-the-subject", None),
        (3, "FR", "action-taken", Some("arrest")),
        (1, "DE", "action-taken", Some("arrest")),
        (4, "GB", "confirmed", None),
    ]) {
        let hit = pb::Hit {
            reported_by: Some(pb::Party::new(by)),
            outcome: code("hit-outcome", outcome),
            report: Some(pb::HitReport { action_taken: taken.and_then(|it| code("action", it)), ..Default::default() }),
            ..hit(&id(alert).to_string())
        };
        world.run(nca(), Command::ReportHit { id: id(number), hit: hit.encode_to_vec() });
    }
    world.run(nca(), Command::HitMessage { id: id(10), message: Vec::new(), answers: true });
    assert_eq!(late_copies(), 0);
    pass(&world, HIT_ANSWER_MS - 1);
    assert_eq!((hits(&world, true).await, overdue_hits(&world), late_copies()), (0, 0, 1));
    pass(&world, 1);
    assert_eq!((hits(&world, true).await, overdue_hits(&world)), (6, 6));
    world.run(nca(), import(5, &person(5, "judicial-procedure")));
    acknowledge(&world, partner(), 2).await;
    assert_eq!(late_copies(), 0);

    let mut client = world.agreements(policy()).await;
    let request = pb::AgreementReportRequest { context: context(), agreement_id: "fr-1".into(), ..Default::default() };
    let report = client.report(request.clone()).await.unwrap().into_inner();
    assert_eq!([report.hits, report.hits_answered_late, report.hits_on_received, report.late_changes], [4, 3, 1, 2]);
    let rows: Vec<_> = report.actions.iter().map(|row| [row.expected, row.taken, row.other_taken]).collect();
    assert_eq!(rows, [[3, 1, 1], [0, 0, 0]]);
    let earlier = pb::AgreementReportRequest { until: Some(from_ms(START_MS + HOUR_MS)), ..request };
    let earlier = client.report(earlier).await.unwrap().into_inner();
    assert_eq!([earlier.hits, earlier.late_changes], [0, 0]);
}
