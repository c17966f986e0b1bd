//! The leader's tasks in the exchange with partners' stores. See docs/exchange.md.
//!
//! * `follow`: keeps a followed source equal to the partner's feed; `feed`: its streams; `incoming`: its records
//! * `deliver`: works through the outbox of hits; `hit`: takes one to its owner, and fetches the answer
//! * `courier`: the calls, proposals and audit records of one task
//!
//! All progress is replicated, so a task can be dropped at any point and started again on any leader.

mod courier;
mod deliver;
mod feed;
mod follow;
mod hit;
mod incoming;

use std::time::Duration;

use alert_core::{alert::Gate, pb, state::read_agreements};
use tokio::{task::JoinSet, time::sleep};

use self::courier::Courier;
use super::{errors::ApiResult, pipeline::unary::Api};
use crate::backend::{Deadline, Leadership, Level};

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
    /// Runs the tasks whenever this node leads. Never returns.
    pub async fn run_exchange(self) {
        let mut running = None;
        loop {
            running = self.supervise(running).await.unwrap_or_default();
            sleep(POLL).await;
        }
    }

    async fn supervise(&self, running: Option<(Plan, JoinSet<()>)>) -> ApiResult<Option<(Plan, JoinSet<()>)>> {
        let Leadership::Me { term } = self.store().leadership().borrow().clone() else { return Ok(None) };
        let handle = self.store().read(Level::Local, Deadline::now() + POLL).await?;
        let rules = self.caches().rules(&*handle.view, &handle.meta)?;
        let (connections, followed) = (rules.connections().to_vec(), rules.followed_names().to_vec());
        let plan = Plan { term, agreements_revision: handle.meta.agreements_revision, connections, followed };
        // A task ends only by a panic.
        if let Some((before, mut tasks)) = running
            && before == plan
            && tasks.try_join_next().is_none()
        {
            return Ok(Some((plan, tasks)));
        }
        let agreements = read_agreements(&*handle.view)?;
        let courier = |source: pb::LiveSource| {
            Courier::new(self.clone(), Gate::of(&source, &agreements), source, plan.agreements_revision)
        };
        let mut tasks = JoinSet::new();
        for source in &plan.connections {
            tasks.spawn(deliver::run(courier(source.clone())));
        }
        for name in &plan.followed {
            let source = plan.connections.iter().find(|source| source.name.eq_ignore_ascii_case(name)).cloned();
            let removed = || pb::LiveSource { name: name.clone(), ..Default::default() };
            tasks.spawn(follow::run(courier(source.unwrap_or_else(removed))));
        }
        Ok(Some((plan, tasks)))
    }
}
