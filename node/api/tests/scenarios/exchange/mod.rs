//! The United Kingdom's store and the Netherlands', each as itself. Time is virtual.

mod compare;
mod copies;
mod decisions;
mod following;
mod gaps;
mod hits;
mod identity;
mod live;
mod notices;
mod terms;

use std::{
    io,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use alert_api::{PublicRequest, Served, detail_of};
use alert_core::{
    alert::{Caller, Role},
    pb,
    state::{command::Command, read_agreement, read_rules},
};
use alert_proto::Findings;
use alert_runtime::{
    backend::BoxFuture,
    seam::{Io, SourceConnector, SourceTarget},
};
use futures::{StreamExt, stream};
use prost::Message;
use tokio::{
    io::{copy_bidirectional, duplex},
    sync::watch,
    task::JoinHandle,
    time::sleep,
};
use tonic::{Status, transport::Server};

use super::{World, agreement, caller, code, context, live_sources, nca, person, world};

const FOLLOWED: &str = "NL-ALERTS";
/// The United Kingdom's agreement, and the Netherlands'.
const OURS: &str = "with-nl";
const THEIRS: &str = "with-uk";
const TICK_MS: u64 = 20;

fn dutch(role: Role) -> Caller {
    Caller { country: "NL".into(), ..caller(role, "national-bureau") }
}

fn officer() -> Caller {
    caller(Role::Search, "met")
}

fn codes(list: &str, values: &[&str]) -> Vec<pb::Code> {
    values.iter().map(|value| pb::Code::new(list, *value)).collect()
}

/// One unary call, with a complete context unless it has one. An error is its code.
pub(super) async fn call<M: Served + PublicRequest>(
    world: &World,
    caller: Caller,
    mut message: M,
) -> Result<M::Response, String> {
    let request_id = Some(pb::RequestId { session: world.api.new_id().as_bytes().to_vec(), sequence: 1 });
    let context = message.take_context().or(context()).unwrap();
    message.set_context(pb::CallContext { request_id, ..context });
    let mut request = crate::calls::call(caller, message);
    request.set_timeout(Duration::from_secs(10));
    world.api.call(request).await.map(tonic::Response::into_inner).map_err(|status| detail_of(&status).unwrap().code)
}

pub(super) async fn until(what: &str, is_so: impl AsyncFn() -> bool) {
    for _ in 0..600 {
        if is_so().await {
            return;
        }
        sleep(Duration::from_millis(100)).await;
    }
    panic!("waited in vain for {what}");
}

async fn change_rules(world: &World, change: impl FnOnce(&mut pb::ExchangeRules)) -> Result<(), String> {
    let all = read_rules(&world.store.view()).unwrap().unwrap();
    let mut rules = all.exchange().clone();
    change(&mut rules);
    let policy = Caller { country: all.home().into(), ..caller(Role::Policy, "ministry") };
    call(world, policy, pb::PutExchangeRulesRequest { context: None, rules: Some(rules) }).await.map(drop)
}

/// Decides which services the Netherlands' node has.
#[derive(Clone, Copy, PartialEq)]
enum Release {
    /// It lacks the services of the exchange, like an adapter.
    Adapter,
    Current,
}

/// The link to the Netherlands' node.
struct Line {
    to: Arc<World>,
    is_up: watch::Receiver<bool>,
    release: Release,
}

impl SourceConnector for Line {
    fn connect(&self, _: SourceTarget) -> BoxFuture<'static, io::Result<Box<dyn Io>>> {
        let us = Caller { country: "GB".into(), ..caller(Role::Partner, "police") };
        let mut is_up = self.is_up.clone();
        let mut far = if self.release != Release::Current {
            let (client, server) = duplex(1 << 20);
            let to = self.to.clone();
            let adapter = |channel: tonic::transport::Channel| {
                tower::service_fn(move |request: http::Request<tonic::body::Body>| {
                    let channel = channel.clone();
                    async move {
                        if ["ExchangeService", "FollowService"].iter().any(|it| request.uri().path().contains(it)) {
                            return Ok(Status::unimplemented("").into_http());
                        }
                        tower::ServiceExt::oneshot(channel, request).await
                    }
                })
            };
            let incoming = stream::iter([Ok::<_, io::Error>(server)]).chain(stream::pending());
            tokio::spawn(async move {
                Server::builder().serve_with_incoming(adapter(to.channel(us).await), incoming).await
            });
            client
        } else {
            self.to.connection(us)
        };
        let (client, mut near) = duplex(1 << 20);
        tokio::spawn(async move {
            tokio::select! {
                biased;
                _ = is_up.wait_for(|is_up| !is_up) => {}
                _ = copy_bidirectional(&mut near, &mut far) => {}
            }
        });
        Box::pin(async { Ok(Box::new(client) as Box<dyn Io>) })
    }
}

struct States {
    gb: World,
    nl: Arc<World>,
    is_up: watch::Sender<bool>,
    leader: JoinHandle<()>,
}

impl States {
    /// Both have an agreement. Nothing is followed or asked live yet.
    fn new() -> Self {
        Self::with(World::current())
    }

    fn with(gb: World) -> Self {
        let clock = gb.clock.clone();
        let nl = Arc::new(World::of("NL", clock.clone()));
        tokio::spawn(async move {
            loop {
                sleep(Duration::from_millis(TICK_MS)).await;
                clock.0.fetch_add(TICK_MS, Ordering::Relaxed);
            }
        });
        let received = Some(pb::ReceivedData { sources: vec![FOLLOWED.into()] });
        gb.put_agreement(&pb::Agreement { partner: Some(pb::Party::new("NL")), received, ..agreement(OURS) });
        nl.put_agreement(&pb::Agreement {
            partner: Some(pb::Party::new("GB")),
            categories: codes("category", &["arrest", "locate", "discreet-check"]),
            handling: codes("handling", &["counter-terrorism", "child"]),
            purposes: codes("purpose", &["border-control", "police-check"]),
            covert: true,
            ..agreement(THEIRS)
        });
        let leader = gb.api.start_exchange();
        let states = Self { gb, nl, is_up: watch::Sender::new(true), leader };
        states.connect(Release::Current);
        states
    }

    fn connect(&self, release: Release) {
        self.gb.api.connect_live_sources(Arc::new(Line {
            to: self.nl.clone(),
            is_up: self.is_up.subscribe(),
            release,
        }));
    }

    /// The tasks stop wherever they are, and start again from the replicated state.
    fn fail_over(&mut self) {
        self.leader.abort();
        self.leader = self.gb.api.start_exchange();
    }

    fn ask_live(&self) {
        let legs = [pb::Leg::Document, pb::Leg::Person].map(Into::into).into();
        let purposes = vec!["border-control".into(), "police-check".into()];
        live_sources::put(&self.gb, vec![pb::LiveSource { legs, purposes, ..live_sources::rule() }], 0);
    }

    async fn begin_following(&self) {
        let (name, addresses, agreement_id) = (FOLLOWED.into(), vec!["nl.example:7100".into()], THEIRS.into());
        let source = pb::FollowedSource {
            name,
            addresses,
            agreement_id,
            purpose: "border-control".into(),
            ..Default::default()
        };
        change_rules(&self.gb, |rules| rules.followed = vec![source]).await.unwrap();
    }

    async fn follow(&self) {
        self.begin_following().await;
        self.until_verdict(0, "NO_HIT").await;
    }

    async fn state(&self) -> pb::FollowedState {
        call(&self.gb, nca(), pb::GetExchangeRequest::default()).await.unwrap().followed.remove(0)
    }

    /// Creates a Dutch alert, and returns its id there.
    fn create(&self, number: u64, change: impl FnOnce(&mut pb::Alert)) -> String {
        let mut alert = person(number, "arrest");
        let core = alert.core.as_mut().unwrap();
        let owner = core.owner.as_mut().unwrap();
        (owner.party, owner.authority) = (Some(pb::Party::new("NL")), code("authority", "national-bureau"));
        core.source.as_mut().unwrap().system = "NL".into();
        change(&mut alert);
        let command = Command::Create { id: self.nl.api.new_id(), alert: alert.encode_to_vec(), as_draft: false };
        self.nl.run(dutch(Role::Bureau), command).id.to_string()
    }

    fn cancel(&self, id: &str) {
        let (id, reason, by) = (id.parse().unwrap(), "executed".into(), "desk".into());
        self.nl.run(dutch(Role::Bureau), Command::Cancel { id, expected_version: 0, reason, by });
    }

    /// The verdict and the candidates of a UK officer's search for the passport of person `number`.
    async fn search(&self, number: u64) -> (&'static str, Vec<pb::Candidate>) {
        let sources = call(&self.gb, officer(), by_passport(number)).await.unwrap().sources;
        (Findings::of(&sources, None).verdict(), sources.into_iter().flat_map(|source| source.candidates).collect())
    }

    async fn until_verdict(&self, number: u64, verdict: &str) {
        until(&format!("{verdict} for {number}"), async || self.search(number).await.0 == verdict).await;
    }
}

fn by_passport(number: u64) -> pb::SearchRequest {
    pb::SearchRequest::new(pb::Query::document(alert_synth::plain::passport(number)))
}

fn core(alert: &mut pb::Alert) -> &mut pb::Core {
    alert.core.as_mut().unwrap()
}
