//! Reads: levels and their defaults, tokens, pages, history, links, and auditing before the response.

use std::{sync::atomic::Ordering, time::Duration};

use alert_api::ApiOptions;
use alert_core::{
    alert::{
        AlertId, Role, RuleSet,
        time::{add_months, from_ms},
    },
    limits::SEARCH_BYTES_MAX,
    pb,
    pb::audit_service_client::AuditServiceClient,
    state::command::{Command, Proposal},
};
use alert_runtime::{
    backend::{AuditEntry, Level},
    limits::ANSWER_BYTES_MAX,
};
use prost::Message;
use tonic::{Code, Response};

use super::{
    World, caller, code, context, nca, partner, person, refusal, refusal_code, search, under, world::START_MS,
};

fn get(id: &str) -> pb::GetRequest {
    pb::GetRequest { context: context(), alert_id: id.into(), ..Default::default() }
}

fn at(level: pb::ReadLevel, token: &[u8]) -> Option<pb::ReadOptions> {
    Some(pb::ReadOptions { level: level as i32, bound: None, token: token.to_vec() })
}

#[tokio::test]
async fn a_make_that_no_list_has_is_told() {
    let make = code("make", "Ceska Zbrojovka");
    let object = pb::ObjectQuery { number: "LGC170192".into(), make, ..Default::default() };
    let query = Some(pb::Query { object: Some(object), ..Default::default() });
    let asked = pb::SearchRequest { query, ..search(context()) };
    let answer = World::new().search(nca()).await.search(asked).await.unwrap().into_inner();
    assert_eq!(answer.warnings[0].field_path, "query.object.make");
}

#[tokio::test]
async fn a_search_reads_bounded_to_a_second_and_a_get_linearizable_unless_asked_otherwise() {
    let world = World::new();
    let id = world.create(1, "arrest");
    let mut alerts = world.alerts(nca()).await;
    let answer = alerts.get(get(&id)).await.unwrap().into_inner().answer.unwrap();
    assert_eq!(answer.level(), pb::ReadLevel::Linearizable);
    assert_eq!((answer.cluster.as_str(), answer.epoch, answer.revision), ("test-cluster", 1, 1));
    assert_eq!((answer.node.as_str(), answer.data_centre.as_str()), ("node-1", "dc-a"));
    world.search(nca()).await.search(search(context())).await.unwrap();
    alerts.get(pb::GetRequest { read: at(pb::ReadLevel::Session, &answer.token), ..get(&id) }).await.unwrap();
    let bound = Some(prost_types::Duration { seconds: 5, nanos: 0 });
    let read = Some(pb::ReadOptions { bound, ..at(pb::ReadLevel::Bounded, b"").unwrap() });
    alerts.get(pb::GetRequest { read, ..get(&id) }).await.unwrap();
    assert_eq!(
        *world.store.levels.lock(),
        [
            Level::Linearizable,
            Level::Bounded(Duration::from_secs(1)),
            Level::Session { revision: 1 },
            // What was cancelled is served by no bounded read a second later, however loose its bound.
            Level::Bounded(Duration::from_secs(1)),
        ]
    );
}

#[tokio::test]
async fn tokens_of_elsewhere_and_from_before_a_restore_are_refused() {
    let world = World::new();
    let id = world.create(1, "arrest");
    let mut alerts = world.alerts(nca()).await;
    let token = alerts.get(get(&id)).await.unwrap().into_inner().answer.unwrap().token;
    let read = at(pb::ReadLevel::Session, &token);
    alerts.get(pb::GetRequest { read: read.clone(), ..get(&id) }).await.unwrap();
    let nonsense = pb::GetRequest { read: at(pb::ReadLevel::Session, b"nonsense"), ..get(&id) };
    assert_eq!(refusal_code(alerts.get(nonsense).await), "TOKEN_INVALID");
    world.store.cluster.lock().epoch = 2;
    assert_eq!(refusal_code(alerts.get(pb::GetRequest { read: read.clone(), ..get(&id) }).await), "TOKEN_EPOCH");
    world.store.cluster.lock().cluster_id = "another".into();
    assert_eq!(refusal_code(alerts.get(pb::GetRequest { read, ..get(&id) }).await), "TOKEN_INVALID");
}

#[tokio::test]
async fn without_a_quorum_national_callers_get_local_answers_if_policy_says_so() {
    for allowed in [false, true] {
        let world = World::with(ApiOptions { local_without_quorum: allowed, ..ApiOptions::default() });
        world.create(1, "arrest");
        *world.store.no_quorum.lock() = true;
        let mut client = world.search(caller(Role::Search, "met")).await;
        let answered = client.search(search(context())).await;
        if allowed {
            let answer = answered.unwrap().into_inner().answer.unwrap();
            assert!(answer.without_quorum && answer.staleness_bound.is_none());
            assert_eq!(answer.level(), pb::ReadLevel::Local);
        } else {
            assert_eq!(refusal_code(answered), "NO_QUORUM");
        }
        // Who asks for a level gets it or is refused.
        let asked = pb::SearchRequest { read: at(pb::ReadLevel::Linearizable, b""), ..search(context()) };
        assert_eq!(refusal_code(client.search(asked).await), "NO_QUORUM");
    }
}

#[tokio::test]
async fn no_answer_leaves_before_its_audit_record() {
    let world = World::new();
    let id = world.create(1, "arrest");
    let mut alerts = world.alerts(nca()).await;
    let answer = alerts.get(get(&id)).await.unwrap().into_inner().answer.unwrap();
    {
        let entries = world.audit.entries.lock();
        let entry = &entries[0];
        assert_eq!((entry.operation, entry.outcome, entry.revision), ("get", Code::Ok, 1));
        assert_eq!((answer.receipt.as_str(), entry.certificate_serial.as_str()), ("receipt-1-00000000", "0a"));
        assert_eq!(entry.caller, nca());
        assert_eq!(entry.disclosed[0].alert_id, id);
        let asked = pb::GetRequest::decode(entry.asked.as_slice()).unwrap();
        assert_eq!((asked.alert_id, asked.context), (id.clone(), None));
    }
    assert_eq!(refusal_code(alerts.get(get("0190b0a2-7c3d-7000-8000-00000000000a")).await), "NOT_FOUND");
    assert_eq!(world.audit.entries.lock()[1].outcome, Code::NotFound);
    *world.audit.broken.lock() = true;
    assert_eq!(refusal_code(alerts.get(get(&id)).await), "AUDIT_UNAVAILABLE");
    assert_eq!(refusal_code(world.search(nca()).await.search(search(context())).await), "AUDIT_UNAVAILABLE");
}

#[tokio::test]
async fn anchors_that_do_not_fit_into_a_message_come_node_by_node() {
    const OF_EACH: u64 = 14_000;
    let world = World::new();
    for sequence in 1..=OF_EACH {
        world.clock.0.fetch_add(1, Ordering::Relaxed);
        for node_id in [4, 7] {
            let command = Command::AnchorAudit { node_id, sequence, head: [7; 32] };
            world.store.apply(Proposal { caller: None, request: None, rules_revision: 0, command }).unwrap();
        }
    }
    let mut audit = AuditServiceClient::new(world.channel(caller(Role::Auditor, "x")).await);
    for (from_node_id, of_node, next_node_id) in [(0, 4, 7), (7, 7, 0)] {
        let request = pb::AuditAnchorsRequest { context: context(), from_node_id, ..Default::default() };
        let answer = audit.anchors(request).await.unwrap().into_inner();
        assert!(answer.encoded_len() < ANSWER_BYTES_MAX);
        assert_eq!((answer.anchors.len() as u64, answer.next_node_id), (OF_EACH, next_node_id));
        assert!(answer.anchors.iter().all(|anchor| anchor.node_id == of_node));
    }
}

#[tokio::test]
async fn a_list_goes_through_every_visible_alert_a_page_at_a_time() {
    let world = World::new();
    let ids: Vec<_> = (1..=7).map(|number| world.create(number, "arrest")).collect();
    world.create(8, "discreet-check");
    let mut alerts = world.alerts(caller(Role::SearchOpen, "met")).await;
    let mut request = pb::ListRequest { context: context(), page_size: 3, ..Default::default() };
    let mut seen = Vec::new();
    loop {
        let page = alerts.list(request.clone()).await.unwrap().into_inner();
        assert!(page.records.len() <= 3);
        seen.extend(page.records.iter().map(|record| record.info.as_ref().unwrap().id.clone()));
        if page.next_page_token.is_empty() {
            break;
        }
        request.page_token = page.next_page_token;
    }
    assert_eq!(seen, ids);

    let filter = pb::AlertFilter { categories: vec![code("category", "arrest").unwrap()], ..Default::default() };
    let other = pb::ListRequest { filter: Some(filter), ..request.clone() };
    assert_eq!(refusal_code(alerts.list(other).await), "TOKEN_INVALID", "a token is good for its own question only");
    let filter =
        pb::AlertFilter { categories: vec![code("category", "discreet-check").unwrap()], ..Default::default() };
    let covert = pb::ListRequest { context: context(), filter: Some(filter), ..Default::default() };
    assert!(alerts.list(covert.clone()).await.unwrap().into_inner().records.is_empty());
    assert_eq!(world.alerts(nca()).await.list(covert).await.unwrap().into_inner().records.len(), 1);
}

#[tokio::test]
async fn history_shows_the_versions_that_the_viewer_could_see() {
    let world = World::new();
    let id = world.create(1, "arrest");
    let alert_id: AlertId = id.parse().unwrap();
    let update = |category: &str, expected_version| Command::Update {
        id: alert_id,
        expected_version,
        alert: person(1, category).encode_to_vec(),
    };
    world.run(nca(), update("discreet-check", 1));
    world.run(nca(), update("arrest", 2));
    let request = pb::HistoryRequest { context: context(), alert_id: id.clone(), page_size: 2, ..Default::default() };
    let versions = |answer: &pb::HistoryResponse| -> Vec<u64> {
        answer.entries.iter().map(|entry| entry.record.as_ref().unwrap().info.as_ref().unwrap().version).collect()
    };
    let mut bureau = world.alerts(nca()).await;
    let first = bureau.history(request.clone()).await.unwrap().into_inner();
    assert_eq!(versions(&first), [1, 2]);
    assert_eq!(first.entries[0].change, "create");
    let next = pb::HistoryRequest { page_token: first.next_page_token, ..request.clone() };
    let second = bureau.history(next).await.unwrap().into_inner();
    assert_eq!((versions(&second), second.next_page_token.is_empty()), (vec![3], true));
    let mut open = world.alerts(caller(Role::SearchOpen, "met")).await;
    let seen = open.history(pb::HistoryRequest { page_size: 0, ..request }).await.unwrap().into_inner();
    assert_eq!(versions(&seen), [1, 3]);
    assert_eq!(seen.entries[0].changed_by, "GB/nca", "which system it was is the owner's business");
}

#[tokio::test]
async fn history_tells_the_owner_alone_that_an_alert_was_extended_with_its_parent() {
    let world = World::new();
    let ending_tomorrow = |number: u8, category| {
        let mut alert = person(number.into(), category);
        alert.core.as_mut().unwrap().requested_expiry = Some(from_ms(START_MS + 86_400_000));
        world.create_alert(number, alert)
    };
    let (parent, alone) = (ending_tomorrow(1, "discreet-check"), ending_tomorrow(3, "arrest"));
    let mut child = person(2, "arrest");
    child.core.as_mut().unwrap().parent_alert_id.clone_from(&parent);
    let child = world.create_alert(2, child);
    for id in [&parent, &alone] {
        let extend = Command::Extend {
            id: id.parse().unwrap(),
            expected_version: 0,
            until_ms: None,
            reviewed_by: "ann".into(),
            assessment: "still sought".into(),
        };
        world.run(nca(), extend);
    }
    // To others it looks as if it had been extended itself.
    let open = || caller(Role::SearchOpen, "met");
    for (viewer, alert_id, change, extensions) in [
        (nca(), &child, "parent-extended", 0),
        (nca(), &alone, "extend", 1),
        (open(), &child, "extend", 0),
        (open(), &alone, "extend", 0),
    ] {
        let request = pb::HistoryRequest { context: context(), alert_id: alert_id.clone(), ..Default::default() };
        let told = world.alerts(viewer).await.history(request).await.unwrap().into_inner().entries;
        assert_eq!(told.iter().map(|entry| entry.change.as_str()).collect::<Vec<_>>(), ["create", change]);
        let alert = told[1].record.as_ref().unwrap().alert.as_ref().unwrap();
        assert_eq!(alert.lifecycle.as_ref().unwrap().extensions.len(), extensions);
    }
}

#[tokio::test]
async fn a_link_shows_only_to_who_sees_both_sides() {
    let world = World::new();
    let (open, covert) = (world.create(1, "arrest"), world.create(2, "discreet-check"));
    let link =
        pb::Link { alert_a: open.clone(), alert_b: covert, kind: code("link-kind", "same-case"), ..Default::default() };
    world.run(nca(), Command::Link { id: AlertId::from_bytes([9; 16]), link: link.encode_to_vec() });
    let request = pb::GetRequest { with_links: true, ..get(&open) };
    let links = |role| {
        let request = request.clone();
        let world = &world;
        async move { world.alerts(caller(role, "met")).await.get(request).await.unwrap().into_inner().links.len() }
    };
    assert_eq!(links(Role::Search).await, 1);
    assert_eq!(links(Role::SearchOpen).await, 0);
}

/// Id, version and kind of all that an answer told of.
fn disclosed(entry: &AuditEntry) -> Vec<(&str, u64, &str)> {
    entry.disclosed.iter().map(|one| (one.alert_id.as_str(), one.version, one.what.as_str())).collect()
}

#[tokio::test]
async fn a_link_is_logged_as_telling_of_the_alert_at_its_other_end() {
    let world = World::new();
    let (open, covert) = (world.create(0xaa, "arrest"), world.create(0xbb, "discreet-check"));
    // Ids may come in capitals: they are the same alerts.
    let link = pb::Link {
        alert_a: open.to_uppercase(),
        alert_b: covert.to_uppercase(),
        kind: code("link-kind", "same-case"),
        ..Default::default()
    };
    world.run(nca(), Command::Link { id: AlertId::from_bytes([9; 16]), link: link.encode_to_vec() });
    let (record, other) = ((open.as_str(), 1, "record"), (covert.as_str(), 0, "link"));
    for (role, expected) in [(Role::Search, vec![record, other]), (Role::SearchOpen, vec![record])] {
        world.audit.entries.lock().clear();
        let request = pb::GetRequest { with_links: true, ..get(&open) };
        let links = world.alerts(caller(role, "met")).await.get(request).await.unwrap().into_inner().links;
        assert_eq!(links.len(), expected.len() - 1);
        assert_eq!(disclosed(&world.audit.entries.lock()[0]), expected, "{role:?}");
    }
}

#[tokio::test]
async fn a_record_is_logged_as_telling_of_the_parent_that_it_names() {
    let world = World::new();
    let covert = world.create(1, "discreet-check");
    let mut child = person(2, "arrest");
    child.core.as_mut().unwrap().parent_alert_id.clone_from(&covert);
    let open = world.create_alert(2, child);
    let (record, parent) = ((open.as_str(), 1, "record"), (covert.as_str(), 0, "link"));
    for (role, expected) in [(Role::Search, vec![record, parent]), (Role::SearchOpen, vec![record])] {
        world.audit.entries.lock().clear();
        world.alerts(caller(role, "met")).await.get(get(&open)).await.unwrap();
        assert_eq!(disclosed(&world.audit.entries.lock()[0]), expected, "{role:?}");
    }
}

#[tokio::test]
async fn the_owners_own_section_stays_with_the_owner() {
    let world = World::new();
    let id = world.create(1, "arrest");
    let alert = |answer: pb::GetResponse| answer.record.unwrap().alert.unwrap();
    let owner = alert(world.alerts(nca()).await.get(get(&id)).await.unwrap().into_inner());
    assert!(owner.internal.is_some());
    let national = alert(world.alerts(caller(Role::Search, "met")).await.get(get(&id)).await.unwrap().into_inner());
    assert!(national.internal.is_none() && national.identities.is_some());
}

#[tokio::test]
async fn a_record_tells_the_action_that_holds_where_the_caller_stands() {
    let world = World::new();
    let mut notice = person(1, "arrest");
    notice.core.as_mut().unwrap().owner.as_mut().unwrap().party = Some(pb::Party { code: "XPO".into() });
    let id = world.create_alert(1, notice);
    let mut alerts = world.alerts(caller(Role::Search, "met")).await;
    let record = alerts.get(get(&id)).await.unwrap().into_inner().record.unwrap();
    assert_eq!(record.shown_action.unwrap().action, code("action", "locate-and-report"));
    assert_eq!(record.alert.unwrap().action.unwrap().action, code("action", "arrest"), "what its owner asks for");
}

#[tokio::test]
async fn a_clock_that_is_ahead_ends_no_flag() {
    const DAY_MS: u64 = 86_400_000;
    let world = World::new();
    let id = world.create(1, "arrest");
    let substitute = code("action", "locate-and-report");
    let flag = pb::Restriction {
        kind: pb::RestrictionKind::Flagged as i32,
        substitute_action: substitute.clone(),
        until: Some(from_ms(START_MS + DAY_MS)),
        ..Default::default()
    };
    let restriction = flag.encode_to_vec();
    world.run(nca(), Command::Restrict { id: id.parse().unwrap(), expected_version: 0, restriction });
    world.clock.0.store(START_MS + 2 * DAY_MS, Ordering::Relaxed);
    let officer = || caller(Role::Search, "met");
    let found = world.search(officer()).await.search(search(context())).await.unwrap().into_inner();
    assert_eq!(found.sources[0].candidates[0].action, substitute);
    let record = world.alerts(officer()).await.get(get(&id)).await.unwrap().into_inner().record.unwrap();
    assert_eq!(record.shown_action.unwrap().action, substitute);
}

#[tokio::test]
async fn a_bureau_is_told_of_its_alerts_that_end_soon() {
    let world = World::new();
    let id = world.create(1, "arrest");
    world.create(2, "discreet-check");
    let mut alerts = world.alerts(nca()).await;
    let record = alerts.get(get(&id)).await.unwrap().into_inner().record.unwrap();
    let expires = record.alert.unwrap().lifecycle.unwrap().expires_at.unwrap();
    let due = pb::DueForReviewRequest { context: context(), ..Default::default() };
    assert!(alerts.due_for_review(due.clone()).await.unwrap().into_inner().records.is_empty());

    let before = Some(prost_types::Timestamp { seconds: expires.seconds + 1, ..expires });
    let all = pb::DueForReviewRequest { before, page_size: 1, ..due.clone() };
    let first = alerts.due_for_review(all.clone()).await.unwrap().into_inner();
    assert_eq!(first.records.len(), 1);
    let second = pb::DueForReviewRequest { page_token: first.next_page_token, ..all.clone() };
    let second = alerts.due_for_review(second).await.unwrap().into_inner();
    assert_eq!(second.records[0].info.as_ref().unwrap().id, id, "in the order of their ends");

    let month_ms = 30 * 86_400_000;
    let soon = expires.seconds as u64 * 1000 - month_ms;
    world.clock.0.store(soon, std::sync::atomic::Ordering::Relaxed);
    assert!(!alerts.due_for_review(due.clone()).await.unwrap().into_inner().records.is_empty());
    let mut other = world.alerts(caller(Role::Bureau, "met")).await;
    assert!(
        other.due_for_review(pb::DueForReviewRequest { before, ..due }).await.unwrap().into_inner().records.is_empty()
    );
}

#[tokio::test]
async fn a_bureau_is_told_of_an_end_as_early_as_the_rules_ask_for() {
    let world = World::new();
    let mut rules = RuleSet::default_rules().remove(1);
    let Some(pb::rules::Rules::Retention(retention)) = &mut rules.rules else { panic!("retention comes second") };
    retention.rules.iter_mut().for_each(|rule| rule.warn_months_before = rule.period_months - 1);
    world.run(nca(), Command::PutRules { rules: rules.encode_to_vec(), expected_version: rules.version });
    world.create(1, "arrest");
    let mut alerts = world.alerts(nca()).await;
    for (months, told) in [(0, 0), (1, 1)] {
        world.clock.0.store(add_months(START_MS, months), Ordering::Relaxed);
        let due = pb::DueForReviewRequest { context: context(), ..Default::default() };
        assert_eq!(alerts.due_for_review(due).await.unwrap().into_inner().records.len(), told, "{months}");
    }
}

#[tokio::test]
async fn statistics_count_what_the_caller_may_know_of() {
    use alert_core::pb::statistics_service_client::StatisticsServiceClient;
    let world = World::new();
    world.create(1, "arrest");
    world.create(2, "arrest");
    world.create(3, "discreet-check");
    let request = pb::StatisticsRequest { context: context(), ..Default::default() };
    for (role, expected) in [(Role::Bureau, 3), (Role::Policy, 2)] {
        let mut statistics = StatisticsServiceClient::new(world.channel(caller(role, "met")).await);
        let rows = statistics.report(request.clone()).await.unwrap().into_inner().rows;
        assert_eq!(rows.iter().map(|row| row.count).sum::<u64>(), expected, "{role:?}");
    }
}

#[tokio::test]
async fn statistics_over_a_stretch_of_time_tell_what_happened_then() {
    use alert_core::{pb::statistics_service_client::StatisticsServiceClient, state::command::Command};
    let world = World::new();
    let cancelled = world.create(1, "arrest");
    world.create(2, "missing");
    world.clock.0.fetch_add(10_000, std::sync::atomic::Ordering::Relaxed);
    world.create(3, "discreet-check");
    world.cancel(&cancelled);
    let hit = pb::Hit { alert_id: AlertId::from_bytes([2; 16]).to_string(), version_seen: 1, ..Default::default() };
    world.run(nca(), Command::ReportHit { id: AlertId::from_bytes([9; 16]), hit: hit.encode_to_vec() });
    let at = |ms: u64| Some(alert_core::alert::time::from_ms(super::world::START_MS + ms));
    let rows = async |role, from, until| {
        let mut statistics = StatisticsServiceClient::new(world.channel(caller(role, "nca")).await);
        let request = pb::StatisticsRequest { context: context(), from, until, ..Default::default() };
        let rows = statistics.report(request).await.unwrap().into_inner().rows;
        let row = |row: pb::StatisticsRow| format!("{} {} {}", row.measure, row.category.unwrap().value, row.count);
        rows.into_iter().map(row).collect::<Vec<_>>()
    };
    let created = ["alerts-created arrest 1", "alerts-created missing 1"];
    assert_eq!(rows(Role::Bureau, at(0), at(10_000)).await, created);
    let later = ["alerts-created discreet-check 1", "alerts-ended arrest 1", "hits-reported missing 1"];
    assert_eq!(rows(Role::Bureau, at(10_000), None).await, later);
    // The policy role counts no covert alert.
    assert_eq!(rows(Role::Policy, at(10_000), None).await, later[1..]);
}

#[tokio::test]
async fn a_batch_answers_each_query_under_its_key_and_refuses_one_alone() {
    let world = World::new();
    world.create(1, "arrest");
    let query = |number: &str| Some(pb::Query { any_number: number.into(), ..Default::default() });
    let keyed = |key: &str, query| pb::KeyedQuery { key: key.into(), query };
    let messages = vec![
        pb::SearchBatchRequest {
            context: context(),
            queries: vec![keyed("a", query("500000001")), keyed("b", None)],
            ..Default::default()
        },
        pb::SearchBatchRequest { queries: vec![keyed("c", query("no-such-number"))], ..Default::default() },
    ];
    let mut client = world.search(caller(Role::Search, "met")).await;
    let mut answers = client.search_batch(tokio_stream::iter(messages)).await.unwrap().into_inner();
    let mut found = std::collections::BTreeMap::new();
    while let Some(message) = answers.message().await.unwrap() {
        assert!(message.answer.is_some());
        for answer in message.answers {
            let candidates = answer.sources.iter().map(|source| source.candidates.len()).sum::<usize>();
            found.insert(answer.key, (candidates, answer.error.map(|error| error.code)));
        }
    }
    let expected = [("a", 1, None), ("b", 0, Some("REQUEST_INVALID".to_owned())), ("c", 0, None)];
    assert_eq!(found, expected.map(|(key, count, error)| (key.to_owned(), (count, error))).into());
    assert_eq!(world.audit.entries.lock().len(), 2, "one attempt for each message");
}

#[tokio::test]
async fn what_is_too_large_is_not_searched_and_a_batch_goes_on_without_it() {
    let world = World::new();
    let mut client = world.search(nca()).await;
    let query = Some(pb::Query { any_number: "7".repeat(1024 * 1024), ..Default::default() });
    let asked = pb::SearchRequest { query: query.clone(), ..search(context()) };
    assert_eq!(refusal_code(client.search(asked).await), "QUERY_INVALID");

    let queries =
        vec![pb::KeyedQuery { key: "a".into(), query }, pb::KeyedQuery { key: "b".into(), query: search(None).query }];
    let message = pb::SearchBatchRequest { context: context(), queries, ..Default::default() };
    let mut answers = client.search_batch(tokio_stream::iter([message])).await.unwrap().into_inner();
    let answers = answers.message().await.unwrap().unwrap().answers;
    let error = answers[0].error.as_ref().unwrap();
    assert_eq!((error.code.as_str(), error.faults[0].code.as_str()), ("QUERY_INVALID", "TOO_LARGE"));
    assert_eq!((answers[1].key.as_str(), answers[1].error.as_ref()), ("b", None));
    assert!(world.audit.entries.lock().last().unwrap().asked.len() < 100, "it is not in the log of those answered");

    let mut long = person(1, "arrest");
    long.identities.get_or_insert_default().identities[0].names[0].full_text = "x".repeat(64 * 1024);
    // More faults than are told come before the one that counts.
    let objects = Some(pb::ObjectSection { objects: vec![pb::Object::default(); 200] });
    let internal = Some(pb::InternalSection { note: "x".repeat(64 * 1024), ..Default::default() });
    let faulty = pb::Alert { objects, internal, ..person(1, "arrest") };
    for alert in [long, faulty] {
        let alike = pb::CheckDuplicatesRequest { context: context(), alert: Some(alert), ..Default::default() };
        assert_eq!(refusal_code(world.alerts(nca()).await.check_duplicates(alike).await), "RECORD_INVALID");
    }
}

#[tokio::test]
async fn nobody_hides_a_search_from_the_audit_log_by_making_it_long() {
    let world = World::new();
    let mut client = world.search(nca()).await;
    let long = "x".repeat(SEARCH_BYTES_MAX);
    for asked in [
        pb::SearchRequest { sources: vec![long.clone()], ..search(context()) },
        pb::SearchRequest { read: at(pb::ReadLevel::Bounded, long.as_bytes()), ..search(context()) },
    ] {
        assert_eq!(refusal_code(client.search(asked).await), "QUERY_INVALID");
    }
    let queries = vec![pb::KeyedQuery { key: long.clone(), query: search(None).query }];
    let message = pb::SearchBatchRequest { context: context(), queries, ..Default::default() };
    let mut answers = client.search_batch(tokio_stream::iter([message])).await.unwrap().into_inner();
    assert_eq!(refusal_code(answers.message().await.map(Response::new)), "REQUEST_INVALID");
    let filter = Some(pb::AlertFilter { sources: vec![long], ..Default::default() });
    let list = pb::ListRequest { context: context(), filter, ..Default::default() };
    assert_eq!(refusal_code(world.alerts(nca()).await.list(list).await), "REQUEST_INVALID");
}

#[tokio::test]
async fn long_answers_of_a_batch_come_in_several_messages() {
    const TEXT_BYTES: usize = 16_000;
    let world = World::new();
    let mut alert = person(1, "arrest");
    let text = |letter: char| pb::LocalisedText { language: format!("x{letter}"), text: "a".repeat(TEXT_BYTES) };
    alert.action.get_or_insert_default().texts = ('a'..='m').map(text).collect();
    let answer_bytes_max = 2 * alert.encoded_len();
    world.create_alert(1, alert);
    let query = Some(pb::Query { any_number: "500000001".into(), ..Default::default() });
    let queries = (0..16).map(|key| pb::KeyedQuery { key: format!("{key}"), query: query.clone() }).collect();
    let message = pb::SearchBatchRequest { context: context(), queries, ..Default::default() };
    let mut client = world.search(caller(Role::Search, "met")).await;
    let mut messages = client.search_batch(tokio_stream::iter([message])).await.unwrap().into_inner();
    let mut answers = 0;
    while let Some(message) = messages.message().await.unwrap() {
        assert!(message.encoded_len() <= ANSWER_BYTES_MAX + answer_bytes_max);
        assert!(message.answers.iter().all(|answer| answer.encoded_len() > TEXT_BYTES));
        answers += message.answers.len();
    }
    assert_eq!(answers, 16);
}

#[tokio::test]
async fn a_deadline_is_kept_to_the_last_step() {
    let world = World::new();
    let id = world.create(1, "arrest");
    // The read waits, and the call gives up before its caller does.
    let mut request = tonic::Request::new(pb::GetRequest { read: world.ahead(), ..get(&id) });
    request.set_timeout(Duration::from_millis(300));
    let refused = world.alerts(nca()).await.get(request).await;
    assert_eq!(refusal(refused).0, Code::DeadlineExceeded);
}

#[tokio::test(start_paused = true)]
async fn a_deadline_is_kept_while_the_audit_log_hangs_whether_the_call_is_answered_or_refused() {
    let world = World::new();
    let id = world.create(1, "arrest");
    *world.audit.hangs.lock() = true;
    // A read whose record does not become durable; one that is refused at its deadline; one that is refused at once.
    let (answered, late) = (get(&id), pb::GetRequest { read: world.ahead(), ..get(&id) });
    let missing = get("0190b0a2-7c3d-7000-8000-00000000000a");
    let expected = ["DEADLINE_EXCEEDED", "DEADLINE_EXCEEDED", "NOT_FOUND"];
    for (request, expected) in [answered, late, missing].into_iter().zip(expected) {
        let mut request = super::calls::call(nca(), request);
        request.set_timeout(Duration::from_millis(300));
        let asked = tokio::time::Instant::now();
        assert_eq!(refusal_code(world.api.call(request).await), expected);
        assert!(asked.elapsed() <= Duration::from_millis(300), "{expected}: {:?}", asked.elapsed());
    }
}

#[tokio::test]
async fn an_answer_that_grew_old_on_its_way_does_not_leave() {
    let world = World::new();
    world.agree("fr-1");
    let id = world.create(1, "arrest");
    let get = |context| pb::GetRequest { context, alert_id: id.clone(), ..Default::default() };
    let mut national = world.alerts(caller(Role::Search, "met")).await;
    let mut foreign = world.alerts(partner()).await;
    let token = national.get(get(context())).await.unwrap().into_inner().answer.unwrap().token;
    // The audit log takes so long that a change acknowledged meanwhile would have to show.
    *world.audit.takes.lock() = Some((world.clock.clone(), 1200));
    assert_eq!(refusal_code(national.get(get(context())).await), "BEHIND");
    assert_eq!(refusal_code(foreign.get(get(under("fr-1"))).await), "BEHIND");
    // Nor to who asked for no more than what it has seen before; to who asked for whatever is here it does.
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Session as i32, token, ..Default::default() });
    assert_eq!(refusal_code(national.get(pb::GetRequest { read, ..get(context()) }).await), "BEHIND");
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Local as i32, ..Default::default() });
    national.get(pb::GetRequest { read, ..get(context()) }).await.unwrap();
    *world.audit.takes.lock() = Some((world.clock.clone(), 900));
    national.get(get(context())).await.unwrap();
    foreign.get(get(under("fr-1"))).await.unwrap();
    // The same, had the state been a while old before.
    *world.store.staleness.lock() = Some(Duration::from_millis(200));
    assert_eq!(refusal_code(foreign.get(get(under("fr-1"))).await), "BEHIND");
}
