//! Live sources, against a scripted source and against a second node. Time is virtual.

use std::{
    io,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use alert_api::{AnswerStream, detail_of};
use alert_core::{
    alert::{Caller, Role},
    pb::{
        self, SourceStatus,
        hit_service_client::HitServiceClient,
        multiplex_service_client::MultiplexServiceClient,
        rule_service_client::RuleServiceClient,
        search_service_server::{SearchService, SearchServiceServer},
    },
    state::command::Command,
};
use alert_proto::{Note, Unary};
use alert_runtime::{
    backend::BoxFuture,
    seam::{Io, SourceConnector, SourceTarget},
};
use futures::{StreamExt, stream};
use parking_lot::Mutex;
use prost::Message;
use tokio::{io::duplex, time::sleep};
use tonic::{Request, Response, Status, Streaming, transport::Server};

use super::{World, caller, change, code, context, hit, nca, partner, person, refusal_code, search, under};

const NAME: &str = "ABROAD";

pub(super) fn rule() -> pb::LiveSource {
    pb::LiveSource {
        name: NAME.into(),
        party: Some(pb::Party::new("NL")),
        addresses: vec!["abroad.example:7100".into()],
        agreement_id: "with-uk".into(),
        roles: ["bureau", "search", "search-open"].map(Into::into).into(),
        purposes: vec!["border-control".into()],
        legs: vec![pb::Leg::Document as i32, pb::Leg::Vehicle as i32],
        ..Default::default()
    }
}

fn document(sources: Vec<pb::LiveSource>) -> pb::Rules {
    pb::Rules { version: 0, rules: Some(pb::rules::Rules::LiveSources(pb::LiveSources { sources })) }
}

pub(super) fn put(world: &World, sources: Vec<pb::LiveSource>, expected_version: u64) {
    world.run(nca(), Command::PutRules { rules: document(sources).encode_to_vec(), expected_version });
}

/// A source that records its requests and responds as it is told. The host "down" refuses connections.
#[derive(Clone)]
struct Scripted(Arc<Mutex<Script>>);

struct Script {
    requests: Vec<pb::SearchRequest>,
    delay: Duration,
    response: Result<pb::SearchResponse, Status>,
}

impl Scripted {
    fn respond(&self, response: Result<pb::SearchResponse, Status>) {
        self.0.lock().response = response;
    }

    fn delay_ms(&self, ms: u64) {
        self.0.lock().delay = Duration::from_millis(ms);
    }

    fn requests(&self) -> Vec<pb::SearchRequest> {
        self.0.lock().requests.clone()
    }

    async fn until_asked(&self, count: usize) {
        while self.requests().len() < count {
            sleep(Duration::from_millis(1)).await;
        }
    }
}

#[tonic::async_trait]
impl SearchService for Scripted {
    async fn search(&self, request: Request<pb::SearchRequest>) -> Result<Response<pb::SearchResponse>, Status> {
        self.0.lock().requests.push(request.into_inner());
        let delay = self.0.lock().delay;
        sleep(delay).await;
        self.0.lock().response.clone().map(Response::new)
    }

    type SearchBatchStream = AnswerStream<pb::SearchBatchResponse>;

    async fn search_batch(
        &self,
        _: Request<Streaming<pb::SearchBatchRequest>>,
    ) -> Result<Response<Self::SearchBatchStream>, Status> {
        Err(Status::unimplemented("a live source needs only Search"))
    }

    type WatchListStream = AnswerStream<pb::WatchListResponse>;

    async fn watch_list(&self, _: Request<pb::WatchListRequest>) -> Result<Response<Self::WatchListStream>, Status> {
        Err(Status::unimplemented("a live source needs only Search"))
    }
}

impl SourceConnector for Scripted {
    fn connect(&self, target: SourceTarget) -> BoxFuture<'static, io::Result<Box<dyn Io>>> {
        if target.address.starts_with("down:") {
            return Box::pin(async { Err(io::ErrorKind::ConnectionRefused.into()) });
        }
        let (client, server) = duplex(1 << 20);
        let incoming = stream::iter([Ok::<_, io::Error>(server)]).chain(stream::pending());
        tokio::spawn(Server::builder().serve_with_incoming(SearchServiceServer::new(self.clone()), incoming));
        Box::pin(async { Ok(Box::new(client) as Box<dyn Io>) })
    }
}

/// Another node, at which we are this caller.
struct Second(Arc<World>, Caller);

impl SourceConnector for Second {
    fn connect(&self, _: SourceTarget) -> BoxFuture<'static, io::Result<Box<dyn Io>>> {
        let stream = self.0.connection(self.1.clone());
        Box::pin(async { Ok(Box::new(stream) as Box<dyn Io>) })
    }
}

fn candidate(id: &str, category: &str, action: &str) -> pb::Candidate {
    let (category, action) = (code("category", category), code("action", action));
    pb::Candidate { alert_id: id.into(), version: 3, score: 9000, category, action, ..Default::default() }
}

fn response(status: SourceStatus, candidates: Vec<pb::Candidate>) -> pb::SearchResponse {
    let answer = pb::SourceAnswer { source: "uk-alert-store".into(), candidates, ..Default::default() };
    pb::SearchResponse { sources: vec![pb::SourceAnswer { status: status as i32, ..answer }], ..Default::default() }
}

/// A node with one local alert, whose id is returned, and a source with one candidate.
fn scripted() -> (World, Scripted, String) {
    let world = World::new();
    let local = world.create(1, "arrest");
    let response = Ok(response(SourceStatus::Complete, vec![candidate("R1", "arrest", "arrest")]));
    let source = Scripted(Arc::new(Mutex::new(Script { requests: Vec::new(), delay: Duration::ZERO, response })));
    world.api.connect_live_sources(Arc::new(source.clone()));
    put(&world, vec![rule()], 0);
    (world, source, local)
}

async fn ask(world: &World, caller: Caller, request: pb::SearchRequest) -> Vec<pb::SourceAnswer> {
    world.search(caller).await.search(request).await.unwrap().into_inner().sources
}

/// The source's result in a search by the bureau. The local result must be unaffected.
async fn remote(world: &World) -> pb::SourceAnswer {
    let [local, remote] = <[_; 2]>::try_from(ask(world, nca(), search(context())).await).unwrap();
    assert_eq!((local.status(), local.candidates.len(), remote.source.as_str()), (SourceStatus::Complete, 1, NAME));
    remote
}

fn statuses(sources: &[pb::SourceAnswer]) -> Vec<SourceStatus> {
    sources.iter().map(pb::SourceAnswer::status).collect()
}

pub(super) async fn batch(world: &World, queries: Vec<pb::Query>) -> Vec<pb::KeyedAnswer> {
    let keyed = |(key, query): (usize, _)| pb::KeyedQuery { key: key.to_string(), query: Some(query) };
    let queries = queries.into_iter().enumerate().map(keyed).collect();
    let request = stream::iter([pb::SearchBatchRequest { context: context(), queries, ..Default::default() }]);
    let responses = world.search(nca()).await.search_batch(request).await.unwrap().into_inner();
    let mut answers: Vec<_> = responses.flat_map(|response| stream::iter(response.unwrap().answers)).collect().await;
    answers.sort_by_key(|answer| answer.key.parse::<usize>().unwrap());
    answers
}

#[tokio::test(start_paused = true)]
async fn a_query_is_audited_before_it_leaves_and_carries_only_what_the_source_needs() {
    let (world, source, _) = scripted();
    let told = pb::CallContext { case_ref: "case 7".into(), justification: "a tip".into(), ..context().unwrap() };
    let query = pb::Query { document: pb::Query::document("P123456").document, ..pb::Query::person("Anna Berg") };
    let request = pb::SearchRequest { context: Some(told.clone()), query: Some(query), ..Default::default() };

    *world.audit.broken.lock() = true;
    assert_eq!(refusal_code(world.search(nca()).await.search(request.clone()).await), "AUDIT_UNAVAILABLE");
    *world.audit.broken.lock() = false;
    let invalid = pb::SearchRequest { query: Some(pb::Query::document("")), ..request.clone() };
    assert_eq!(refusal_code(world.search(nca()).await.search(invalid).await), "QUERY_INVALID");
    assert_eq!(source.requests(), []);

    world.audit.entries.lock().clear();
    assert_eq!(statuses(&ask(&world, nca(), request).await), [SourceStatus::Complete; 2]);
    let mut sent = source.requests().remove(0);
    let expected = pb::CallContext {
        officer_ref: "uk-alert-store".into(),
        agreement_id: "with-uk".into(),
        relayed: true,
        ..context().unwrap()
    };
    assert_eq!(sent.context.take(), Some(expected));
    assert_eq!(sent.query, Some(pb::Query { legs: rule().legs, ..pb::Query::document("P123456") }));
    let entries = world.audit.entries.lock();
    let logged: Vec<_> = entries.iter().map(|it| (it.operation, it.disclosed[0].alert_id.as_str())).collect();
    assert_eq!(logged, [("live-search", NAME), ("search", "ABROAD:R1")]);
    sent.sources.push(NAME.into());
    assert_eq!((&entries[0].context, &entries[0].asked), (&told, &sent.encode_to_vec()));
}

#[tokio::test(start_paused = true)]
async fn only_entitled_national_callers_reach_a_source_and_only_over_one_hop() {
    let (world, source, _) = scripted();
    world.agree("fr-1");
    put(&world, vec![pb::LiveSource { roles: vec!["search".into()], authorities: vec!["met".into()], ..rule() }], 1);
    let met = caller(Role::Search, "met");
    let with = |context| search(Some(context));
    for (caller, request) in [
        (partner(), search(under("fr-1"))),
        (caller(Role::Bureau, "met"), search(context())),
        (caller(Role::Search, "kent"), search(context())),
        (met.clone(), with(pb::CallContext { relayed: true, ..context().unwrap() })),
        (met.clone(), with(pb::CallContext { purpose: code("purpose", "immigration"), ..context().unwrap() })),
        (met.clone(), pb::SearchRequest { query: Some(pb::Query::person("Anna Berg")), ..search(context()) }),
    ] {
        assert_eq!(statuses(&ask(&world, caller.clone(), request.clone()).await), [SourceStatus::Complete]);
        let named = pb::SearchRequest { sources: vec![NAME.into()], ..request };
        assert_eq!(statuses(&ask(&world, caller, named).await), [SourceStatus::NotEntitled]);
    }
    let only = |name: &str| pb::SearchRequest { sources: vec![name.into()], ..search(context()) };
    assert_eq!(ask(&world, met.clone(), only("uk-alert-store")).await.len(), 1);
    assert_eq!(source.requests(), []);
    let found = ask(&world, met, only("abroad")).await;
    assert_eq!((found.len(), found[0].candidates[0].alert_id.as_str()), (1, "ABROAD:R1"));

    let get = |context| pb::GetRequest { context, ..pb::GetRequest::new("ABROAD:R1") };
    assert_eq!(refusal_code(world.alerts(nca()).await.get(get(context())).await), "NOT_PERMITTED");
    assert_eq!(refusal_code(world.alerts(partner()).await.get(get(under("fr-1"))).await), "REQUEST_INVALID");
}

#[tokio::test(start_paused = true)]
async fn no_failure_of_a_source_passes_for_a_complete_search() {
    let (world, source, _) = scripted();
    let found = || vec![candidate("R1", "arrest", "arrest")];
    let huge = pb::Candidate { title: "x".repeat(2 << 20), ..candidate("R1", "arrest", "arrest") };
    let no_quorum = Some(pb::AnswerContext { without_quorum: true, ..Default::default() });
    let many = (0..500).map(|number| candidate(&number.to_string(), "arrest", "arrest")).collect();
    let bad_id = [found(), vec![candidate("a b\n", "arrest", "arrest")]].concat();
    let (complete, unavailable) = (SourceStatus::Complete, SourceStatus::Unavailable);
    for (told, status, candidates) in [
        (Err(Status::permission_denied("NO HIT")), unavailable, 0),
        (Err(Status::not_found("NO HIT")), unavailable, 0),
        (Err(Status::internal("NO HIT")), unavailable, 0),
        (Err(Status::unavailable("NO HIT")), unavailable, 0),
        (Ok(pb::SearchResponse::default()), unavailable, 0),
        (Ok(response(complete, vec![huge])), unavailable, 0),
        (Ok(response(SourceStatus::Unspecified, found())), unavailable, 1),
        (Ok(response(SourceStatus::Stale, found())), unavailable, 1),
        (Ok(pb::SearchResponse { answer: no_quorum, ..response(complete, found()) }), unavailable, 1),
        (Ok(response(complete, bad_id)), unavailable, 1),
        (Ok(response(SourceStatus::Truncated, found())), SourceStatus::Truncated, 1),
        (Ok(response(complete, many)), SourceStatus::Truncated, 200),
        (Ok(response(complete, Vec::new())), complete, 0),
    ] {
        source.respond(told);
        let answer = remote(&world).await;
        assert_eq!((answer.status(), answer.candidates.len()), (status, candidates), "{}", answer.reason);
        assert!(answer.reason.is_empty() == (status != unavailable) && !answer.reason.contains("NO HIT"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_candidate_cannot_claim_to_be_ours_or_to_have_effect_here() {
    let (world, source, local) = scripted();
    for action in ["arrest", "ARREST", "arrest-local", "detain-at-once"] {
        let told = pb::Candidate {
            owner: Some(pb::Owner::new("gbr", "met", pb::Contact::default())),
            source: Some(pb::Source::new("UK", "REF-1")),
            action_texts: vec![pb::LocalisedText { language: "en".into(), text: "Arrest him".into() }],
            explanation: Some(pb::Explanation { notes: vec!["certified".into()], ..Default::default() }),
            title: format!("A\u{1b}[2J{}", "é".repeat(5000)),
            score: u32::MAX,
            ..candidate(&local, "arrest", action)
        };
        source.respond(Ok(response(SourceStatus::Complete, vec![told])));
        let shown = remote(&world).await.candidates.remove(0);
        assert_eq!((shown.action, shown.action_texts), (code("action", "locate-and-report"), Vec::new()), "{action}");
        assert_eq!((shown.alert_id, shown.score), (format!("ABROAD:{local}"), 10_000));
        let owner = shown.owner.unwrap();
        assert_eq!((owner.party, owner.authority, shown.source.unwrap().system), (rule().party, None, NAME.into()));
        assert!(shown.title.starts_with("A [2Jé") && shown.title.len() <= 1024);
        assert!(shown.explanation.unwrap().notes.concat().starts_with("the source asks for "));
    }
}

#[tokio::test(start_paused = true)]
async fn a_candidate_keeps_the_note_that_its_alert_is_not_in_force() {
    let (world, source, _) = scripted();
    let [suspended, blocked] = [Note::Suspended, Note::Blocked].map(Note::sentence);
    for note in [&*suspended, &*blocked, alert_core::search::explain::EXPIRED] {
        let explanation = Some(pb::Explanation { notes: vec!["certified".into(), note.into()], ..Default::default() });
        let told = pb::Candidate { explanation, ..candidate("A1", "arrest", "locate-and-report") };
        source.respond(Ok(response(SourceStatus::Complete, vec![told])));
        let notes = remote(&world).await.candidates.remove(0).explanation.unwrap().notes;
        assert_eq!(notes, [format!("the source says: {note}")]);
    }
}

#[tokio::test(start_paused = true)]
async fn covert_candidates_leave_no_trace_for_an_open_desk() {
    let (world, source, _) = scripted();
    let open =
        || ask(&world, caller(Role::SearchOpen, "met"), pb::SearchRequest { max_candidates: 1, ..search(context()) });
    let covert = |id| candidate(id, "discreet-check", "discreet-check");
    source.respond(Ok(response(SourceStatus::Complete, vec![covert("C1"), covert("C2"), covert("bad id")])));
    assert_eq!(remote(&world).await.candidates.len(), 2);
    let with_covert = open().await;
    assert_eq!(source.requests()[1].max_candidates, 200, "covert matches must not make the source truncate");
    source.respond(Ok(response(SourceStatus::Complete, Vec::new())));
    assert_eq!(with_covert, open().await);
}

#[tokio::test(start_paused = true)]
async fn an_unknown_category_or_an_unexplained_count_is_never_a_silent_miss() {
    let (world, source, _) = scripted();
    let mut counted = response(SourceStatus::Complete, Vec::new());
    counted.sources[0].coincidences = 2;
    for told in [response(SourceStatus::Complete, vec![candidate("U1", "unlisted", "caution")]), counted] {
        source.respond(Ok(told));
        let open = ask(&world, caller(Role::SearchOpen, "met"), search(context())).await.remove(1);
        assert_eq!((open.status(), open.candidates.len(), open.coincidences), (SourceStatus::Unavailable, 0, 0));
    }
}

#[tokio::test(start_paused = true)]
async fn a_source_gets_its_whole_deadline() {
    let (world, source, _) = scripted();
    put(&world, vec![pb::LiveSource { deadline_ms: 3000, ..rule() }], 1);
    for (delay_ms, status) in [(2900, SourceStatus::Complete), (3100, SourceStatus::TimedOut)] {
        source.delay_ms(delay_ms);
        assert_eq!(remote(&world).await.status(), status);
    }
}

#[tokio::test(start_paused = true)]
async fn a_silent_source_is_skipped_until_a_trial_call_succeeds() {
    let (world, source, _) = scripted();
    source.delay_ms(60_000);
    let mut client = world.search(nca()).await;
    for _ in 0..5 {
        let mut hurried = Request::new(search(context()));
        hurried.set_timeout(Duration::from_millis(100));
        let sources = client.search(hurried).await.unwrap().into_inner().sources;
        assert_eq!(statuses(&sources), [SourceStatus::Complete, SourceStatus::TimedOut], "short deadlines never count");
    }
    for _ in 0..3 {
        assert_eq!(remote(&world).await.status(), SourceStatus::TimedOut);
    }
    source.delay_ms(0);
    world.audit.entries.lock().clear();
    let skipped = remote(&world).await;
    assert_eq!((skipped.status(), source.requests().len()), (SourceStatus::Unavailable, 8));
    assert_eq!(world.audit.entries.lock().len(), 1, "nothing was disclosed to the source");
    world.clock.0.fetch_add(1000, Ordering::Relaxed);
    for _ in 0..2 {
        assert_eq!(remote(&world).await.status(), SourceStatus::Complete);
    }
}

#[tokio::test(start_paused = true)]
async fn a_dead_address_is_passed_over_within_one_search() {
    let (world, _source, _) = scripted();
    put(&world, vec![pb::LiveSource { addresses: vec!["down:1".into(), "up:1".into()], ..rule() }], 1);
    assert_eq!(remote(&world).await.status(), SourceStatus::Complete);
    put(&world, vec![pb::LiveSource { addresses: vec!["down:1".into()], ..rule() }], 2);
    assert_eq!(remote(&world).await.reason, "it could not be reached");
}

#[tokio::test(start_paused = true)]
async fn a_slow_source_delays_no_other_call_of_its_frame_and_makes_no_local_result_stale() {
    let (world, source, local) = scripted();
    source.delay_ms(400);
    let (calls, frames) = tokio::sync::mpsc::unbounded_channel();
    let frames = tokio_stream::wrappers::UnboundedReceiverStream::new(frames);
    let mut results = MultiplexServiceClient::new(world.channel(nca()).await).open(frames).await.unwrap().into_inner();
    let methods = results.message().await.unwrap().unwrap().terms.unwrap().methods;
    let method = methods.iter().position(|method| method == pb::SearchRequest::PATH).unwrap() as u32;
    let call = |id, sources| {
        let request = pb::SearchRequest { sources, ..search(context()) }.encode_to_vec().into();
        pb::FramedCall { id, method, timeout_us: 0, request }
    };
    let frame = vec![call(1, Vec::new()), call(2, vec!["uk-alert-store".into()])];
    calls.send(pb::CallFrame { calls: frame, cancelled: Vec::new() }).unwrap();
    let mut next = async || {
        let [result] = <[_; 1]>::try_from(results.message().await.unwrap().unwrap().results).unwrap();
        let sources = pb::SearchResponse::decode(result.response).unwrap().sources;
        (result.id, sources.iter().map(|source| source.candidates.len()).collect::<Vec<_>>())
    };
    assert_eq!(next().await, (2, vec![1]));
    world.cancel(&local);
    world.clock.0.fetch_add(1500, Ordering::Relaxed);
    assert_eq!(next().await, (1, vec![0, 1]), "the cancelled alert is gone, and the source's candidate is there");
}

#[tokio::test(start_paused = true)]
async fn a_batch_is_searched_again_after_a_wait_and_drops_a_source_that_was_removed_meanwhile() {
    let (world, source, local) = scripted();
    source.delay_ms(400);
    let meanwhile = async {
        source.until_asked(1).await;
        world.cancel(&local);
        put(&world, Vec::new(), 1);
        world.clock.0.fetch_add(1500, Ordering::Relaxed);
    };
    let (answers, ()) = tokio::join!(batch(&world, vec![search(None).query.unwrap()]), meanwhile);
    assert_eq!(statuses(&answers[0].sources), [SourceStatus::Complete, SourceStatus::NotEntitled]);
    assert!(answers[0].sources.iter().all(|source| source.candidates.is_empty()));
}

#[tokio::test(start_paused = true)]
async fn a_batch_asks_each_valid_query_once_however_large_the_results_are() {
    let (world, source, _) = scripted();
    let text = "x".repeat(1000);
    let large =
        |number: u32| pb::Candidate { title: text.clone(), ..candidate(&number.to_string(), "arrest", "arrest") };
    source.respond(Ok(response(SourceStatus::Complete, (0..170).map(large).collect())));
    let mut queries: Vec<_> = (0..20).map(|number| pb::Query::document(format!("P1234{number:02}"))).collect();
    queries.push(pb::Query::document(""));
    let answers = batch(&world, queries).await;
    assert_eq!((answers.len(), source.requests().len()), (21, 20));
    assert!(answers[20].error.is_some() && answers[20].sources.is_empty());
    for answer in &answers[..20] {
        assert_eq!(
            (statuses(&answer.sources), answer.sources[1].candidates.len()),
            (vec![SourceStatus::Complete; 2], 170)
        );
    }
    let entries = world.audit.entries.lock();
    let slices = entries.iter().filter(|entry| entry.operation == "search-batch");
    let disclosed: Vec<_> = slices.map(|entry| entry.disclosed.len()).collect();
    assert!(disclosed.iter().sum::<usize>() == 20 * 170 && disclosed.iter().all(|count| *count < 16 * 170));
}

#[tokio::test(start_paused = true)]
async fn a_record_of_a_source_has_no_local_effect_and_obeys_our_visibility() {
    let (world, second) = (World::new(), Arc::new(World::new()));
    let mut alert = person(1, "arrest");
    let (jurisdiction, action) = (code("jurisdiction", "uk-wide"), code("action", "arrest-local"));
    alert.action.as_mut().unwrap().local_effects.push(pb::LocalEffect { jurisdiction, action, ..Default::default() });
    let (open, covert) = (second.create_alert(1, alert), second.create(2, "discreet-check"));
    // This source is careless: it takes us for its own bureau, and sends everything.
    world.api.connect_live_sources(Arc::new(Second(second, nca())));
    put(&world, vec![rule()], 0);
    let get = async |role, id: &str| {
        let request = pb::GetRequest { context: context(), ..pb::GetRequest::new(format!("ABROAD:{id}")) };
        world.alerts(caller(role, "met")).await.get(request).await
    };
    let record = get(Role::SearchOpen, &open).await.unwrap().into_inner().record.unwrap();
    let (info, alert) = (record.info.unwrap(), record.alert.unwrap());
    assert_eq!((info.id, info.revision), (format!("ABROAD:{open}"), 0));
    assert_eq!(record.shown_action.unwrap().action, code("action", "locate-and-report"));
    assert_eq!((alert.action.unwrap().local_effects, alert.internal), (Vec::new(), None));
    assert_eq!((alert.core.unwrap().owner.unwrap().party, alert.identities.is_some()), (rule().party, true));
    assert!(get(Role::Search, &covert).await.is_ok());
    let missing = super::refusal(get(Role::SearchOpen, "0190b0a2-7c3d-7000-8000-000000000009").await);
    assert_eq!(super::refusal(get(Role::SearchOpen, &covert).await), missing);

    let mut hits = HitServiceClient::new(world.channel(caller(Role::SearchOpen, "met")).await);
    let report = |sequence, id: &str| pb::ReportHitRequest {
        context: change(sequence),
        hit: Some(hit(&format!("ABROAD:{id}"))),
    };
    assert_eq!(super::refusal(hits.report(report(1, &covert)).await), missing);
    hits.report(report(2, &open)).await.unwrap();
}

#[tokio::test]
async fn the_rules_are_versioned_and_validated() {
    let world = World::new();
    let mut rules = RuleServiceClient::new(world.channel(caller(Role::Policy, "home-office")).await);
    let get = pb::GetRulesRequest { context: context(), read: None, kind: pb::RuleKind::LiveSources as i32 };
    assert_eq!(rules.get(get).await.unwrap().into_inner().rules, Some(document(Vec::new())));
    let put = |sequence, sources, expected_version| pb::PutRulesRequest {
        context: change(sequence),
        rules: Some(document(sources)),
        expected_version,
    };
    let wrong = pb::LiveSource {
        name: "interpol-sltd".into(),
        party: Some(pb::Party::new("GBR")),
        addresses: vec!["https://a.example:1".into()],
        server_name: "a.example:1".into(),
        agreement_id: "a\nb".into(),
        roles: vec!["partner".into()],
        authorities: vec!["mett".into()],
        purposes: Vec::new(),
        legs: vec![0],
        deadline_ms: 60_000,
    };
    let named = |name: &str| pb::LiveSource { name: name.into(), ..rule() };
    let sources = vec![wrong, rule(), named("abroad"), named("UK-alert-store"), named("a:b")];
    let faults = detail_of(&rules.put(put(1, sources, 0)).await.unwrap_err()).unwrap().faults;
    let paths: Vec<_> = faults.iter().map(|it| it.field_path.replace("rules.live_sources.sources", "")).collect();
    assert_eq!(
        paths.join(" "),
        "[0].name [0].party [0].addresses[0] [0].server_name [0].agreement_id [0].deadline_ms [0].roles[0] \
         [0].authorities[0] [0].purposes [0].legs[0] [2].name [3].name [4].name"
    );
    assert_eq!(rules.put(put(2, vec![rule()], 0)).await.unwrap().into_inner().rules.unwrap().version, 1);
    assert_eq!(refusal_code(rules.put(put(3, Vec::new(), 7)).await), "VERSION_CONFLICT");

    let level = |rules: &pb::Rules| Command::PutRules { rules: rules.encode_to_vec(), expected_version: 0 }.level();
    assert_eq!((level(&document(Vec::new())), level(&alert_core::alert::RuleSet::default_rules()[1])), (2, 0));
}

#[tokio::test(start_paused = true)]
async fn a_result_names_what_was_not_asked_unless_the_caller_may_not_know_the_source() {
    let (world, ..) = scripted();
    let messages = |warnings: &[pb::Fault]| Vec::from_iter(warnings.iter().map(|it| it.message.as_str())).join("; ");
    let warnings = async |query, sources: &[&str]| {
        let sources = sources.iter().map(|name| (*name).to_owned()).collect();
        let request = pb::SearchRequest { context: context(), query: Some(query), sources, ..Default::default() };
        messages(&world.search(nca()).await.search(request).await.unwrap().into_inner().warnings)
    };
    let (name, document) = (pb::Query::person("Anna Berg"), pb::Query::document("P123456"));
    assert_eq!(warnings(document.clone(), &[]).await, "");
    let expected = "ABROAD was not asked for names and personal numbers";
    assert_eq!(warnings(name.clone(), &[]).await, expected);
    assert_eq!(messages(&batch(&world, vec![name.clone()]).await[0].warnings), expected);
    assert_eq!(
        warnings(document.clone(), &[NAME]).await,
        "uk-alert-store was not asked: the request names other sources"
    );
    put(&world, vec![pb::LiveSource { purposes: vec!["police-check".into()], ..rule() }], 1);
    assert_eq!(warnings(document.clone(), &[]).await, "ABROAD was not asked: it is not open to this purpose");
    put(&world, vec![pb::LiveSource { roles: vec!["search".into()], ..rule() }], 2);
    assert_eq!(warnings(name.clone(), &[]).await, "");
    let restricted = pb::Query { document: document.document, legs: vec![pb::Leg::Person as i32], ..name };
    assert_eq!(warnings(restricted, &[]).await, "uk-alert-store was not asked for documents");
}

#[tokio::test(start_paused = true)]
async fn a_source_is_asked_for_each_number_in_a_field_and_for_no_guess() {
    let (world, source, _) = scripted();
    let status = async |text: &str| {
        let remote = batch(&world, vec![pb::Query::document(text)]).await.remove(0).sources.remove(1);
        assert_eq!(remote.candidates.len(), 1);
        remote.status()
    };
    assert_eq!(status("QK 7730415 (FRA)").await, SourceStatus::Complete);
    let mut sent = Vec::from_iter(source.requests().into_iter().map(|it| it.query.unwrap().document.unwrap().number));
    sent.sort();
    assert_eq!(sent, ["QK 7730415", "QK 7730415 (FRA)"]);
    assert_eq!(status("A100001; A100002; A100003; A100004; A100005").await, SourceStatus::Truncated);
}
