//! The leader's tasks in the exchange with partners' stores. See docs/exchange.md.
//!
//! * `follow`: keeps a followed source equal to the partner's feed; `feed`: its streams; `incoming`: its records
//! * `compare`: checks that copy against the owner's store; `supplements`: fetches its links and attachments
//! * `deliver`: works through the outbox of hits; `hit`: takes one to its owner, and fetches the answer
//! * `courier`: the calls, proposals and audit records of one task
//!
//! All progress is replicated, so a task can be dropped at any point and started again on any leader.

mod compare;
mod courier;
mod deliver;
mod feed;
mod follow;
mod hit;
mod incoming;
mod supplements;
mod terms;

use std::time::Duration;

use alert_core::{alert::Gate, pb, state::read_agreements};
use alert_runtime::{
    backend::{Deadline, Leadership, Level},
    health::{Duty, Round},
};
use tokio::task::JoinHandle;
use tokio_util::task::AbortOnDropHandle;

use self::courier::Courier;
use crate::pipeline::api::Api;

const POLL: Duration = Duration::from_millis(200);

/// What the running tasks were started for. Any change restarts them.
#[derive(PartialEq)]
struct Plan {
    term: u64,
    agreements_revision: u64,
    connections: Vec<pb::LiveSource>,
    followed: Vec<String>,
}

impl Api {
    /// Runs the tasks whenever this node leads.
    pub fn start_exchange(&self) -> JoinHandle<()> {
        self.health().job("exchange").repeat(self, Running(None))
    }
}

struct Running(Option<(Plan, Vec<AbortOnDropHandle<()>>)>);

impl Duty<Api> for Running {
    async fn round(&mut self, api: &Api) -> Round {
        let running = self.0.take();
        let Leadership::Me { term } = api.store().leadership().borrow().clone() else { return Some(POLL) };
        let handle = api.store().read(Level::Local, Deadline::now() + POLL).await.ok()?;
        let rules = api.caches().rules(&*handle.view, &handle.meta).ok()?;
        let (connections, followed) = (rules.connections().to_vec(), rules.followed_names().to_vec());
        let plan = Plan { term, agreements_revision: handle.meta.agreements_revision, connections, followed };
        self.0 = running.filter(|(before, _)| *before == plan);
        if self.0.is_some() {
            return Some(POLL);
        }
        let agreements = read_agreements(&*handle.view).ok()?;
        let courier = |source: pb::LiveSource| {
            Courier::new(api.clone(), Gate::of(&source, &agreements), source, plan.agreements_revision)
        };
        // They never return. Their delays show as the age of the source and as undelivered hits.
        let job = |name| api.health().job(name).overdue_after(Duration::MAX);
        let mut tasks = Vec::new();
        for source in &plan.connections {
            tasks.push(job("hit delivery").repeat(&courier(source.clone()), deliver::run));
        }
        for name in &plan.followed {
            let source = plan.connections.iter().find(|source| source.name.eq_ignore_ascii_case(name)).cloned();
            let removed = || pb::LiveSource { name: name.clone(), ..Default::default() };
            tasks.push(job("following").repeat(&courier(source.unwrap_or_else(removed)), follow::run));
        }
        self.0 = Some((plan, tasks.into_iter().map(AbortOnDropHandle::new).collect()));
        Some(POLL)
    }
}
