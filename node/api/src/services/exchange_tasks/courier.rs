//! What a task needs to act for the store itself: fresh state, calls to its source, proposals and audit records.

use std::{sync::Arc, time::Duration};

use alert_core::{
    alert::{Caller, Gate, Passage, Role, RuleSet, rules::lists},
    pb,
    state::{
        DIFFERENCES_LEVEL, View, ViewError,
        command::{Command, Proposal},
        read_command_level,
    },
};
use alert_runtime::{
    backend::{AuditEntry, Deadline, Level},
    limits::WORK_STALENESS_MAX,
    seam::Lane,
};

use crate::{
    errors::ApiError,
    outbound::{
        link::{Failure, Link},
        outgoing::Outgoing,
    },
    pipeline::api::Api,
};

/// Timeout of one call, read or proposal.
pub const TIMEOUT: Duration = Duration::from_secs(5);

/// Why a step failed. The text has no personal data and none of the source's words.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Problem {
    #[error("{0}")]
    Source(Failure),
    #[error("{0}")]
    Here(String),
}

impl From<Failure> for Problem {
    fn from(failure: Failure) -> Self {
        Self::Source(failure)
    }
}

impl From<ViewError> for Problem {
    fn from(error: ViewError) -> Self {
        local(error)
    }
}

fn local(error: impl Into<Box<ApiError>>) -> Problem {
    Problem::Here(error.into().message)
}

pub type Step<T = ()> = Result<T, Problem>;

/// A state that is less than a second old.
#[derive(Clone)]
pub struct Here {
    pub view: Arc<dyn View + Send + Sync>,
    pub rules: Arc<RuleSet>,
    pub revision: u64,
    pub now_ms: u64,
    /// False while an earlier feature version is held, whose release would drop `HitMessage.notice` from a command.
    pub keeps_notices: bool,
}

#[derive(Clone)]
pub struct Courier {
    pub api: Api,
    pub source: pb::LiveSource,
    gate: Arc<Gate>,
    /// Of the state that `gate` was made from.
    agreements_revision: u64,
}

impl Courier {
    pub fn new(api: Api, gate: Gate, source: pb::LiveSource, agreements_revision: u64) -> Self {
        Self { api, source, gate: gate.into(), agreements_revision }
    }

    /// Never returns once an agreement has changed, because the task is about to be replaced.
    pub async fn here(&self) -> Step<Here> {
        let read = self.api.store().read(Level::Bounded(WORK_STALENESS_MAX), Deadline::now() + TIMEOUT);
        let handle = read.await.map_err(local)?;
        if handle.meta.agreements_revision != self.agreements_revision {
            return std::future::pending().await;
        }
        let rules = self.api.caches().rules(&*handle.view, &handle.meta).map_err(local)?;
        let now_ms = handle.meta.time_ms.max(self.api.host().clock.wall_ms());
        let keeps_notices = read_command_level(&*handle.view)? >= DIFFERENCES_LEVEL;
        Ok(Here { view: handle.view, rules, revision: handle.meta.revision, now_ms, keeps_notices })
    }

    /// Runs `work` on a thread that may block.
    pub async fn work<T: Send + 'static>(
        &self,
        here: &Here,
        work: impl FnOnce(&Here) -> Result<T, ViewError> + Send + 'static,
    ) -> Step<T> {
        let here = here.clone();
        Ok(self.api.host().run(Lane::Read, move || work(&here)).await?)
    }

    pub fn passage(&self, here: &Here) -> Passage<'_> {
        self.gate.passage(here.now_ms)
    }

    /// Fails unless our own agreement allows the exchange of personal data.
    pub fn check_agreement(&self, here: &Here) -> Step {
        match self.passage(here) {
            Passage::Open => Ok(()),
            Passage::Closed(id) => Err(Problem::Here(format!("agreement {id} is not in force"))),
            Passage::Ended(id) => Err(Problem::Here(format!("agreement {id} has ended"))),
        }
    }

    pub fn link(&self, here: &Here) -> Arc<Link> {
        self.api.links_to_sources().to(&self.source, here.rules.connections())
    }

    pub fn context(&self, here: &Here) -> pb::CallContext {
        pb::CallContext {
            search_id: self.api.new_id().to_string(),
            officer_ref: here.rules.own_source().into(),
            purpose: self.source.purposes.first().map(|purpose| pb::Code::new(lists::PURPOSE, purpose)),
            agreement_id: self.source.agreement_id.clone(),
            relayed: true,
            keeps_notices: here.keeps_notices,
            ..Default::default()
        }
    }

    /// Sends a request without personal data. It gets [`Self::context`] unless it has one.
    pub async fn call<M: Outgoing>(&self, mut message: M) -> Step<M::Answer> {
        let here = self.here().await?;
        let context = message.take_context().unwrap_or_else(|| self.context(&here));
        message.set_context(context);
        Ok(self.link(&here).call(&message, Deadline::now() + TIMEOUT).await?)
    }

    /// Sends a request about a person, if our agreement allows it and once its audit record is durable.
    pub async fn disclose<M: Outgoing>(&self, context: pb::CallContext, mut message: M) -> Step<M::Answer> {
        self.check_agreement(&self.here().await?)?;
        let mut named = message.clone();
        named.name_source(&self.source.name);
        let asked = named.for_audit().unwrap_or_else(|| named.encoded());
        let to = pb::AuditDisclosure { alert_id: self.source.name.clone(), version: 0, what: "query".into() };
        let entry = self.entry(&self.here().await?, M::OPERATION, context.clone(), asked, vec![to]);
        self.api.audit_sink().record(entry).await.map_err(local)?;
        message.set_context(context);
        self.call(message).await
    }

    fn entry(
        &self,
        here: &Here,
        operation: &'static str,
        context: pb::CallContext,
        asked: Vec<u8>,
        disclosed: Vec<pb::AuditDisclosure>,
    ) -> AuditEntry {
        let (authority, system) = (self.api.store().cluster().cluster_id, self.api.store().node().name);
        AuditEntry {
            search_id: context.search_id.parse().unwrap_or_else(|_| self.api.new_id()),
            at_ms: self.api.host().clock.wall_ms(),
            caller: Caller { country: here.rules.home().into(), authority, system, role: Role::Node },
            certificate_serial: String::new(),
            context: pb::CallContext { on_behalf_of: self.source.name.clone(), ..context },
            operation,
            asked,
            disclosed,
            revision: here.revision,
            outcome: tonic::Code::Ok,
            officer_verified_by: String::new(),
            may_have_changed: false,
            members: Vec::new(),
        }
    }

    /// Proposes a command that stores the source's data about the `changed` alerts, with its audit record.
    pub async fn receive(&self, here: &Here, changed: Vec<pb::AuditDisclosure>, command: impl Into<Command>) -> Step {
        if changed.is_empty() {
            return self.propose(command).await;
        }
        let entry = self.entry(here, "receive", self.context(here), Vec::new(), changed);
        self.propose(self.api.with_own_record(entry, command.into())).await
    }

    /// Returns when the command is applied.
    pub async fn propose(&self, command: impl Into<Command>) -> Step {
        let proposal = Proposal { caller: None, request: None, rules_revision: 0, command: command.into() };
        let answer = self.api.store().propose(proposal, Deadline::now() + TIMEOUT).await.map_err(local)?;
        answer.map(drop).map_err(local)
    }
}
