//! A port that is cut off: searches of older data, and their second check.

use std::{collections::BTreeMap, time::Duration};

use alert_core::{
    alert::{Caller, Role, time::from_ms},
    pb::{
        self,
        AnswerDifference::{self, Gone, NewCandidate, OtherAction, OtherSubject, OtherWarning},
    },
};
use alert_proto::{Findings, Gap, OlderData};
use alert_runtime::{
    backend::{AdminBackend, Store},
    health::{Condition, Readiness},
};
use futures::TryStreamExt;
use tokio::time::sleep;
use tonic::{Request, Response, Status};

use super::{
    cluster::{call, messages},
    *,
};
use crate::raft::world::{World, soon};

const SECOND: Duration = Duration::from_secs(1);
const PORT: u64 = 4;
const MAX_AGE_S: u32 = 120;

/// Three voters, and a read replica at a port that has a maximum age.
struct Port {
    world: World,
    sequence: u64,
}

fn gate(role: Role) -> Caller {
    caller(role, "border-force")
}

fn by_number(number: u64) -> pb::Query {
    pb::Query { any_number: format!("5{number:08}"), ..Default::default() }
}

fn accepting<M>(mut request: Request<M>, age: &str) -> Request<M> {
    request.metadata_mut().insert(OlderData::HEADER, age.parse().unwrap());
    request
}

fn verdict(response: &Response<pb::SearchResponse>) -> &'static str {
    Findings::of(&response.get_ref().sources, response.get_ref().answer.as_ref()).verdict()
}

impl Port {
    async fn new() -> Self {
        let mut world = World::new();
        world.sites.insert(PORT, "dover");
        (1..=3).for_each(|id| world.pipes.shape(PORT, id, Duration::ZERO, None));
        let mut world = world.formed(3).await;
        world.start(PORT).await;
        world.join(1, PORT).await.unwrap();
        let mut port = Self { world, sequence: 0 };
        port.allow(MAX_AGE_S).await;
        port
    }

    fn next(&mut self) -> Option<pb::CallContext> {
        self.sequence += 1;
        change(self.sequence)
    }

    async fn allow(&mut self, max_age_s: u32) {
        let request = pb::PutMaxAgeRequest { context: self.next(), site: "dover".into(), max_age_s };
        self.world.api(1).call(call(caller(Role::Policy, "home-office"), request)).await.unwrap();
        sleep(6 * SECOND).await;
    }

    fn cut(&self) {
        (1..=3).for_each(|id| self.world.pipes.cut(PORT, id));
    }

    /// Returns when the port has checked its searches again.
    async fn heal(&self) {
        (1..=3).for_each(|id| self.world.pipes.heal(PORT, id));
        sleep(SECOND).await;
        self.world.until("the recheck", |world| !world.health(PORT).is_raised(Condition::RecheckPending)).await;
    }

    async fn restart(&mut self) {
        self.world.kill(PORT).await;
        sleep(10 * SECOND).await;
        self.world.start(PORT).await;
        sleep(SECOND).await;
    }

    async fn create(&mut self, number: u64, category: &str) -> String {
        self.put(person(number, category)).await
    }

    async fn cancel(&mut self, alert_id: &str) {
        let (alert_id, reason) = (alert_id.into(), code("deletion-reason", "located"));
        let request = pb::CancelRequest { context: self.next(), alert_id, reason, ..Default::default() };
        self.world.api(1).call(call(nca(), request)).await.unwrap();
    }

    async fn ask(&self, who: Caller, query: pb::Query, age: &str) -> Result<Response<pb::SearchResponse>, Status> {
        let context = if who.role == Role::Partner { under("fr") } else { context() };
        let request = pb::SearchRequest { query: Some(query), ..search(context) };
        self.world.api(PORT).call(accepting(call(who, request), age)).await
    }

    async fn verdict(&self, number: u64) -> &'static str {
        verdict(&self.ask(gate(Role::Search), by_number(number), "1800").await.unwrap())
    }

    async fn refusal(&self, age: &str) -> String {
        refusal(self.ask(gate(Role::Search), by_number(1), age).await).2
    }

    /// The open findings that a caller sees.
    async fn findings_of(&self, who: Caller) -> Vec<pb::Finding> {
        let request = pb::ListFindingsRequest { context: context(), ..Default::default() };
        self.world.api(1).call(call(who, request)).await.unwrap().into_inner().findings
    }

    async fn findings(&self) -> Vec<pb::Finding> {
        self.findings_of(nca()).await
    }

    /// The bureau's, by alert.
    async fn differences(&self) -> BTreeMap<String, Vec<AnswerDifference>> {
        self.findings().await.iter().map(|it| (it.alert_id.clone(), it.differences().collect())).collect()
    }

    async fn close(
        &mut self,
        who: Caller,
        finding: &pb::Finding,
    ) -> Result<Response<pb::CloseFindingResponse>, Status> {
        let request =
            pb::CloseFindingRequest { context: self.next(), finding_id: finding.id.clone(), note: "traced".into() };
        self.world.api(1).call(call(who, request)).await
    }

    async fn put(&mut self, alert: pb::Alert) -> String {
        let request = pb::CreateRequest { context: self.next(), alert: Some(alert), as_draft: false };
        self.world.api(1).call(call(nca(), request)).await.unwrap().into_inner().alert_id
    }

    async fn update(&mut self, id: &str, alert: pb::Alert) {
        let alert = Some(pb::Alert { id: id.into(), ..alert });
        let request = pb::UpdateRequest { context: self.next(), alert, expected_version: 1 };
        self.world.api(1).call(call(nca(), request)).await.unwrap();
    }

    async fn restrict(&mut self, id: &str, restriction: pb::Restriction) {
        let restriction = Some(pb::Restriction { requested_by: "court".into(), decision: "D-1".into(), ..restriction });
        let request =
            pb::RestrictRequest { context: self.next(), alert_id: id.into(), restriction, ..Default::default() };
        self.world.api(1).call(call(nca(), request)).await.unwrap();
    }

    async fn erase(&mut self, alert_id: &str) {
        let erase = pb::EraseRequest { context: self.next(), alert_id: alert_id.into(), ground: "unlawful".into() };
        self.world.api(1).call(call(nca(), erase)).await.unwrap();
    }

    async fn unchecked(&self) -> Vec<pb::UncheckedSearches> {
        let request = pb::ListSitesRequest { context: context(), read: None };
        self.world.api(1).call(call(nca(), request)).await.unwrap().into_inner().unchecked
    }

    fn readiness(&self) -> Readiness {
        *self.world.health(PORT).readiness().borrow()
    }
}

#[tokio::test(start_paused = true)]
async fn only_a_national_caller_that_asks_gets_older_data_and_only_within_both_limits() {
    let mut port = Port::new().await;
    let request =
        pb::PutAgreementRequest { context: port.next(), agreement: Some(agreement("fr")), ..Default::default() };
    port.world.api(1).call(call(caller(Role::Policy, "home-office"), request)).await.unwrap();
    port.create(1, "arrest").await;
    sleep(2 * SECOND).await;
    assert_eq!((port.verdict(2).await, port.readiness()), ("NO_HIT", Readiness::Fresh));
    port.ask(partner(), by_number(2), "1800").await.unwrap();
    let cut_ms = port.world.host(1).clock.wall_ms();
    port.cut();
    sleep(30 * SECOND).await;

    let response = port.ask(gate(Role::Search), by_number(2), "1800").await.unwrap();
    assert_eq!((verdict(&response), port.verdict(1).await), ("NO_HIT_AS_OF", "CANDIDATES"));
    assert_eq!(Gap::from_metadata(response.metadata())[0].code, Gap::OLDER_DATA);
    let pb::SearchResponse { sources, answer, .. } = response.into_inner();
    let as_of_ms = alert_core::alert::time::field_ms(&sources[0].as_of).unwrap();
    assert!((cut_ms - 1000..=cut_ms).contains(&as_of_ms) && answer.unwrap().without_quorum, "{as_of_ms} {cut_ms}");
    assert_eq!(port.readiness(), Readiness::Stale);

    let api = port.world.api(PORT);
    assert_eq!(refusal_code(api.call(call(gate(Role::Search), search(context()))).await), "NO_QUORUM");
    assert_eq!(refusal_code(port.ask(partner(), by_number(2), "1800").await), "NO_QUORUM");
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Linearizable.into(), ..Default::default() });
    let strict = accepting(call(gate(Role::Search), pb::SearchRequest { read, ..search(context()) }), "1800");
    assert_eq!(refusal_code(api.call(strict).await), "NO_QUORUM");
    assert!(port.refusal("20").await.ends_with("s old, and the caller accepts 20 s"));
    for age in ["0", "30m", "86401"] {
        assert!(port.refusal(age).await.contains("seconds from 1 to 86400"));
    }
    sleep(100 * SECOND).await;
    assert!(port.refusal("1800").await.ends_with("s old, and its site allows 120 s"));
    assert_eq!(port.readiness(), Readiness::Unable);

    port.heal().await;
    port.allow(0).await;
    port.cut();
    sleep(5 * SECOND).await;
    assert!(port.refusal("1800").await.ends_with("the site dover has no maximum age"));
}

#[tokio::test(start_paused = true)]
async fn older_data_outlasts_a_restart_unless_the_clock_has_gone_back() {
    let mut port = Port::new().await;
    let alert_id = port.create(1, "arrest").await;
    sleep(6 * SECOND).await;
    port.cut();
    port.restart().await;
    assert_eq!((port.verdict(2).await, port.readiness()), ("NO_HIT_AS_OF", Readiness::Stale));
    assert!(port.refusal("10").await.contains("the caller accepts 10 s"), "the time of the restart counts");
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Local.into(), ..Default::default() });
    let rules = pb::GetRulesRequest { context: context(), read: read.clone(), kind: pb::RuleKind::CodeLists.into() };
    port.world.api(PORT).call(accepting(call(nca(), rules), "60")).await.unwrap();
    let get = pb::GetRequest { context: context(), read: read.clone(), ..pb::GetRequest::new(alert_id) };
    let response = port.world.api(PORT).call(call(gate(Role::Search), get)).await.unwrap().into_inner();
    assert!(response.record.is_some() && response.answer.unwrap().is_older_data);
    let local = call(gate(Role::Search), pb::SearchRequest { read, ..search(context()) });
    assert_eq!(refusal_code(port.world.api(PORT).call(local).await), "NODE_NOT_READY", "it would get no second check");
    port.world.set_skew(PORT, -20_000);
    port.restart().await;
    assert!(port.refusal("1800").await.ends_with("its clock is in doubt"));
}

#[tokio::test(start_paused = true)]
async fn a_long_or_thin_link_and_a_lost_quorum_fail_no_search() {
    for (round_trip, bits_per_second) in [(SECOND * 9 / 10, None), (3 * SECOND, None), (SECOND / 20, Some(16_000))] {
        let mut port = Port::new().await;
        (1..=3).for_each(|id| port.world.pipes.shape(PORT, id, round_trip, bits_per_second));
        let mut older = 0;
        for number in 1..=100 {
            port.create(number, "arrest").await;
            let began = tokio::time::Instant::now();
            older += u32::from(port.verdict(1000).await == "NO_HIT_AS_OF");
            assert!(began.elapsed() < SECOND / 2);
            sleep(SECOND / 5).await;
        }
        assert!(older > 0, "{round_trip:?}");
    }
    let mut port = Port::new().await;
    port.world.kill(1).await;
    port.world.kill(2).await;
    sleep(5 * SECOND).await;
    assert_eq!(port.verdict(1).await, "NO_HIT_AS_OF");
}

#[tokio::test(start_paused = true)]
async fn a_port_on_a_thin_link_stays_fresh_while_idle_and_catches_up_without_moving_leadership() {
    let mut port = Port::new().await;
    // Three of these, with the headers of TCP and TLS, are about 128 kbit/s.
    (1..=3).for_each(|id| port.world.pipes.shape(PORT, id, SECOND / 20, Some(16_000)));
    let term = port.world.node(1).metrics().current_term;
    for _ in 0..20 {
        sleep(SECOND).await;
        assert_eq!(port.verdict(1000).await, "NO_HIT");
    }
    port.cut();
    for number in 1..=15 {
        port.create(number, "arrest").await;
    }
    sleep(20 * SECOND).await;
    (1..=3).for_each(|id| port.world.pipes.heal(PORT, id));
    sleep(50 * SECOND).await;
    assert_eq!((port.verdict(15).await, port.readiness()), ("CANDIDATES", Readiness::Fresh));
    assert_eq!(port.world.node(1).metrics().current_term, term);
}

#[tokio::test(start_paused = true)]
async fn a_promoted_port_gets_the_timeouts_of_a_voter() {
    let port = Port::new().await;
    port.world.admin(1).promote(PORT, soon(10)).await.unwrap();
    sleep(SECOND).await;
    [(1, PORT), (PORT, 1)].into_iter().for_each(|(from, to)| port.world.pipes.limit_packets(from, to, Some(0)));
    sleep(4 * SECOND).await;
    assert!(!port.world.node(1).peers().reachable(PORT) && !port.world.node(PORT).peers().reachable(1));
}

#[tokio::test(start_paused = true)]
async fn the_bureau_learns_once_of_each_missed_candidate_and_withdrawn_alert_despite_a_restart_and_a_wrong_clock() {
    let mut port = Port::new().await;
    port.world.set_skew(PORT, 40_000);
    let (withdrawn, cancelled_later) = (port.create(1, "arrest").await, port.create(2, "arrest").await);
    sleep(6 * SECOND).await;
    port.cut();
    port.cancel(&withdrawn).await;
    let (missed, ended_since) = (port.create(3, "arrest").await, port.create(4, "arrest").await);
    let (ended_before, covert) = (port.create(5, "arrest").await, port.create(6, "discreet-check").await);
    port.cancel(&ended_before).await;
    sleep(20 * SECOND).await;
    for number in [1, 2, 3, 3, 4, 5, 7] {
        assert_eq!(port.verdict(number).await, if number <= 2 { "CANDIDATES" } else { "NO_HIT_AS_OF" });
    }
    port.ask(gate(Role::SearchOpen), by_number(6), "1800").await.unwrap();
    sleep(20 * SECOND).await;
    port.cancel(&cancelled_later).await;
    port.cancel(&ended_since).await;
    port.create(7, "arrest").await;
    port.restart().await;
    port.heal().await;

    let expected = [(withdrawn, vec![Gone]), (missed.clone(), vec![NewCandidate]), (ended_since, vec![NewCandidate])];
    assert_eq!(port.differences().await, expected.into(), "an open desk may not see {covert}");
    let findings = port.findings().await;
    let finding = findings.iter().find(|it| it.alert_id == missed).unwrap();
    assert_eq!((&*finding.query, &*finding.site), ("number 500000003", "dover"));
    let search = &finding.searches[0];
    assert!(search.receipt.starts_with("node-4-") && search.authority.as_ref().unwrap().value == "border-force");
    assert_eq!(port.unchecked().await, []);

    port.world.kill(PORT).await;
    std::fs::write(port.world.disk(PORT).join("log/rechecked-until"), "damaged").unwrap();
    port.world.start(PORT).await;
    port.heal().await;
    assert_eq!(port.findings().await, findings, "checking the whole log again adds nothing");
}

#[tokio::test(start_paused = true)]
async fn a_batch_is_checked_query_by_query_also_by_name() {
    let mut port = Port::new().await;
    let shown = port.create(1, "arrest").await;
    sleep(SECOND).await;
    port.cut();
    // The alert that one traveller's search shows gets the other's passport.
    port.update(&shown, pb::Alert { identities: person(2, "arrest").identities, ..person(1, "arrest") }).await;
    let named = port.create(3, "arrest").await;
    sleep(10 * SECOND).await;
    let identity = person(3, "arrest").identities.unwrap().identities.remove(0);
    let names = Vec::from_iter(identity.names[0].parts.iter().map(|it| it.text.clone()));
    let person = Some(pb::PersonQuery { names, birth_date: "1980-02-03".parse().ok(), ..Default::default() });
    let queries = [("a", by_number(1)), ("b", by_number(2)), ("c", pb::Query { person, ..Default::default() })];
    let queries = queries.map(|(key, query)| pb::KeyedQuery { key: key.into(), query: Some(query) }).into();
    let batch =
        messages(gate(Role::Search), &[pb::SearchBatchRequest { context: context(), queries, ..Default::default() }]);
    let responses = port.world.api(PORT).call(accepting(batch, "1800")).await.unwrap().into_inner();
    let responses: Vec<_> = responses.try_collect().await.unwrap();
    let second = responses[0].answers.iter().find(|it| it.key == "b").unwrap();
    assert_eq!(Findings::of_batch(second, responses[0].answer.as_ref()).verdict(), "NO_HIT_AS_OF");
    port.heal().await;
    let findings = port.findings().await;
    let has = |id: &str, key, difference| {
        findings.iter().any(|it| it.alert_id == id && it.searches[0].key == key && it.differences().eq([difference]))
    };
    assert!(has(&shown, "a", Gone) && has(&shown, "b", NewCandidate) && has(&named, "c", NewCandidate), "{findings:?}");
}

#[tokio::test(start_paused = true)]
async fn a_missed_second_look_is_a_finding_and_one_that_the_port_asked_for_is_not() {
    let mut port = Port::new().await;
    port.create(1, "arrest").await;
    sleep(SECOND).await;
    port.cut();
    let missed = port.create(2, "arrest").await;
    sleep(10 * SECOND).await;
    for number in [1, 2] {
        let identity = person(number, "arrest").identities.unwrap().identities.remove(0);
        let name = Vec::from_iter(identity.names[0].parts.iter().map(|it| it.text.clone())).join(" ");
        let query = pb::Query::person(name).born(pb::PartialDate::ymd(1931, 11, 27));
        port.ask(gate(Role::Search), query, "1800").await.unwrap();
    }
    port.heal().await;
    assert_eq!(port.differences().await, [(missed, vec![AnswerDifference::SecondLook])].into());
}

#[tokio::test(start_paused = true)]
async fn every_difference_is_a_finding_for_the_bureau_and_for_the_callers_that_may_know_of_it() {
    let mut port = Port::new().await;
    let mut ids = Vec::new();
    for number in 0..6 {
        ids.push(port.create(number, "arrest").await);
    }
    sleep(SECOND).await;
    port.cut();
    let changed = |number, change: fn(&mut pb::IdentitySection)| {
        let mut alert = person(number, "arrest");
        change(alert.identities.as_mut().unwrap());
        alert
    };
    port.update(&ids[0], changed(0, |it| it.identities[0].birth_dates[0].year = Some(1975))).await;
    let armed = |it: &mut pb::IdentitySection| {
        it.markers.push(pb::Marker { marker: code("warning-marker", "armed"), ..Default::default() });
    };
    port.update(&ids[1], changed(1, armed)).await;
    let flag = pb::Restriction {
        kind: pb::RestrictionKind::Flagged.into(),
        territories: vec![pb::Party::new("GB")],
        substitute_action: code("action", "locate-and-report"),
        ..Default::default()
    };
    port.restrict(&ids[2], flag).await;
    port.erase(&ids[3]).await;
    port.update(&ids[4], pb::Alert { internal: None, ..person(4, "arrest") }).await;
    let covert = port.create(6, "discreet-check").await;
    sleep(10 * SECOND).await;
    for number in 0..=6 {
        port.verdict(number).await;
    }
    port.heal().await;
    let expected = ids.iter().chain([&covert]).cloned();
    let differences =
        [Some(OtherSubject), Some(OtherWarning), Some(OtherAction), Some(Gone), None, None, Some(NewCandidate)];
    let expected = BTreeMap::from_iter(expected.zip(differences).filter_map(|(id, it)| Some((id, vec![it?]))));
    assert_eq!((port.differences().await, port.unchecked().await), (expected, vec![]));

    let findings = port.findings().await;
    let erased = findings.iter().find(|it| it.alert_id == ids[3]).unwrap();
    assert!(erased.query.is_empty() && erased.searches[0].officer == context().unwrap().officer_ref, "{erased:?}");
    let others = [caller(Role::Search, "met"), caller(Role::Bureau, "met"), caller(Role::Operator, "border-force")];
    for (who, count) in
        [(gate(Role::Search), 5), (gate(Role::SearchOpen), 0)].into_iter().chain(others.map(|it| (it, 0)))
    {
        assert_eq!(port.findings_of(who.clone()).await.len(), count, "{who}");
    }
    assert_eq!(refusal_code(port.close(gate(Role::Bureau), erased).await), "NOT_OWNER");
    port.close(nca(), erased).await.unwrap();
    let inbox = pb::GetInboxRequest { context: context(), ..Default::default() };
    let inbox = port.world.api(1).call(call(nca(), inbox)).await.unwrap().into_inner();
    assert_eq!((inbox.open_findings, inbox.entries), (4, vec![]));
}

#[tokio::test(start_paused = true)]
async fn a_timed_change_counts_from_when_it_was_due() {
    let mut port = Port::new().await;
    let due = Some(from_ms(port.world.host(1).clock.wall_ms() + 8_000));
    let (blocked_until, flagged_from) = (port.create(1, "arrest").await, port.create(2, "arrest").await);
    let block = pb::Restriction { kind: pb::RestrictionKind::Blocked.into(), ..Default::default() };
    port.restrict(&blocked_until, pb::Restriction { until: due, ..block.clone() }).await;
    port.restrict(&flagged_from, pb::Restriction { from: due, ..block }).await;
    let mut scheduled = person(3, "arrest");
    scheduled.core.as_mut().unwrap().valid_from = due;
    port.put(scheduled).await;
    sleep(SECOND).await;
    // Without a quorum, nothing is applied.
    let links = [(1, 2), (1, 3), (2, 3)];
    links.into_iter().for_each(|(one, other)| port.world.pipes.cut(one, other));
    port.cut();
    sleep(20 * SECOND).await;
    let verdicts = [port.verdict(1).await, port.verdict(2).await, port.verdict(3).await];
    assert_eq!(verdicts, ["NO_HIT_AS_OF", "CANDIDATES", "CANDIDATES"]);
    sleep(20 * SECOND).await;
    links.into_iter().for_each(|(one, other)| port.world.pipes.heal(one, other));
    port.heal().await;
    assert_eq!(port.differences().await, [(blocked_until, vec![NewCandidate]), (flagged_from, vec![Gone])].into());
}

#[tokio::test(start_paused = true)]
async fn a_camera_makes_one_finding_and_an_erasure_doubts_only_the_searches_that_it_could_answer() {
    let mut port = Port::new().await;
    let before = port.create(2, "arrest").await;
    sleep(SECOND).await;
    port.cut();
    port.create(1, "arrest").await;
    let mut car = alert_synth::known::stolen_car().alert;
    car.core.as_mut().unwrap().owner = person(1, "arrest").core.unwrap().owner;
    let car = port.put(car).await;
    sleep(10 * SECOND).await;
    for _ in 0..3 {
        let context = context().map(|it| pb::CallContext { search_id: port.world.api(1).new_id().to_string(), ..it });
        let name = pb::Query::person("Example Nobody").born(pb::PartialDate::ymd(1950, 6, 7));
        for query in [pb::Query::document("500000001"), name] {
            let request = pb::SearchRequest { query: Some(query), ..search(context.clone()) };
            port.world.api(PORT).call(accepting(call(gate(Role::SearchOpen), request), "1800")).await.unwrap();
        }
    }
    sleep(10 * SECOND).await;
    port.erase(&car).await;
    port.erase(&before).await;
    port.heal().await;
    assert!(matches!(&port.findings().await[..], [it] if it.search_count == 3 && it.searches.len() == 3));
    assert_eq!(port.findings_of(gate(Role::SearchOpen)).await.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn searches_whose_time_no_process_could_check_stay_in_doubt_until_somebody_closes_it() {
    let mut port = Port::new().await;
    sleep(20 * SECOND).await;
    port.cut();
    sleep(5 * SECOND).await;
    port.verdict(1).await;
    port.restart().await;
    port.verdict(2).await;
    port.restart().await;
    port.heal().await;
    let [doubt] = &port.findings().await[..] else { panic!("{:?}", port.findings().await) };
    assert!(doubt.doubt.contains("its clock") && doubt.searches.len() == 1, "{doubt:?}");
    assert_eq!(port.findings_of(gate(Role::Search)).await, []);
    sleep(SECOND).await;
    assert!(port.world.health(2).is_raised(Condition::SearchesUnchecked));
    port.close(caller(Role::Operator, "operations"), doubt).await.unwrap();
    port.restart().await;
    port.heal().await;
    assert!(port.findings().await.is_empty() && !port.world.health(2).is_raised(Condition::SearchesUnchecked));
}

#[tokio::test(start_paused = true)]
async fn what_cannot_be_checked_is_reported() {
    let mut port = Port::new().await;
    let reasons = async |port: &Port| Vec::from_iter(port.unchecked().await.into_iter().map(|it| it.reason));
    port.cut();
    let alert_id = port.create(1, "arrest").await;
    sleep(10 * SECOND).await;
    port.verdict(1).await;
    port.erase(&alert_id).await;
    port.heal().await;
    assert!(matches!(&reasons(&port).await[..], [reason] if reason.contains("erased")));
    sleep(SECOND).await;
    assert!(port.world.health(2).is_raised(Condition::SearchesUnchecked));

    port.cut();
    sleep(5 * SECOND).await;
    port.verdict(2).await;
    port.world.kill(PORT).await;
    std::fs::remove_dir_all(port.world.disk(PORT).join("audit")).unwrap();
    port.world.start(PORT).await;
    port.heal().await;
    assert!(matches!(&reasons(&port).await[..], [_, reason] if reason.contains("audit log was replaced")));

    port.cut();
    port.allow(0).await;
    port.world.admin(1).remove(PORT, soon(10)).await.unwrap();
    assert!(matches!(&reasons(&port).await[..], [_, _, reason] if reason.contains("removed")));
    let request = call(gate(Role::SearchOpen), pb::ListSitesRequest { context: context(), read: None });
    assert_eq!(port.world.api(1).call(request).await.unwrap().into_inner().unchecked, []);
}

#[tokio::test(start_paused = true)]
async fn a_recovery_reports_the_port_that_it_leaves_behind() {
    let mut port = Port::new().await;
    port.cut();
    port.world.kill(2).await;
    port.world.kill(3).await;
    port.world.recover(1).await;
    port.world.start(1).await;
    port.world.until_ready(1).await;
    assert!(matches!(&port.unchecked().await[..], [it] if it.node == "node-4" && it.reason.contains("left the node")));
}

#[tokio::test(start_paused = true)]
async fn a_quorum_proves_no_age_until_the_backup_store_is_checked() {
    let port = Port::new().await;
    port.world.health(PORT).raise(Condition::StoreUnchecked, "it has not yet checked its backup store");
    assert!(port.refusal("1800").await.ends_with("no older data: it has not yet checked its backup store"));
    sleep(SECOND).await;
    assert_eq!(port.readiness(), Readiness::Unable);
}

#[tokio::test(start_paused = true)]
async fn an_alert_that_a_suspended_agreement_hides_is_not_taken_as_clear() {
    let mut port = Port::new().await;
    let policy = || caller(Role::Policy, "home-office");
    let received = Some(pb::ReceivedData { sources: vec!["FR-ALERTS".into()] });
    let agreement = Some(pb::Agreement { received, ..agreement("in") });
    let request = pb::PutAgreementRequest { context: port.next(), agreement, ..Default::default() };
    port.world.api(1).call(call(policy(), request)).await.unwrap();
    sleep(SECOND).await;
    port.cut();
    let mut alert = person(1, "arrest");
    let core = alert.core.as_mut().unwrap();
    core.source.as_mut().unwrap().system = "FR-ALERTS".into();
    core.owner.as_mut().unwrap().party = Some(pb::Party::new("FR"));
    port.put(alert).await;
    sleep(10 * SECOND).await;
    assert_eq!(port.verdict(1).await, "NO_HIT_AS_OF");
    let request =
        pb::SuspendAgreementRequest { context: port.next(), agreement_id: "in".into(), reason: "review".into() };
    port.world.api(1).call(call(policy(), request)).await.unwrap();
    port.heal().await;
    assert!(matches!(&port.unchecked().await[..], [it] if it.searches == 1 && it.reason.contains("now hides")));
}

#[tokio::test(start_paused = true)]
async fn the_removal_of_a_port_with_nothing_to_check_reports_nothing() {
    let port = Port::new().await;
    port.world.admin(1).remove(PORT, soon(10)).await.unwrap();
    assert_eq!(port.unchecked().await, []);
}

#[tokio::test(start_paused = true)]
async fn a_node_that_answers_without_a_quorum_stays_ready_but_is_not_fresh() {
    let mut world = World::new();
    world.api.local_without_quorum = true;
    let world = world.formed(3).await;
    [1, 2].into_iter().for_each(|id| world.pipes.cut(3, id));
    sleep(5 * SECOND).await;
    assert!(world.health(3).ready().0 && *world.node(3).ready().borrow());
    assert_eq!([2, 3].map(|id| *world.health(id).readiness().borrow()), [Readiness::Fresh, Readiness::Stale]);
}
