//! The read path: read level, agreement, viewer and response context.

use std::{sync::Arc, task::Poll, time::Duration};

use alert_core::{
    alert::{Agreement, Gate, Moment, Role, RuleSet, Viewer, canonicalise, rules::lists, time::iso_text},
    mutants::Mutant,
    operations::Kind,
    pb,
    search::Normaliser,
    state::{normaliser_in_force, read_command_level},
};
use alert_proto::{Gap, reflect::Reflect};
use alert_runtime::{
    backend::{
        AuditEntry, Leadership, Level, ReadHandle, Receipt,
        older::{AUDIT_MARK, Older},
    },
    limits::{BOUND_MAX, SERVED_STALENESS_MAX, WORK_STALENESS_MAX},
    ops::metric,
};
use futures::FutureExt;

use super::{api::Api, gaps::StateGap, redact::known, sights::Sights, terms, viewers::Rights};
use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode, duration},
    pipeline::{call::Call, extent::Interest, gaps::GapScope},
    request::tokens::TokenKind,
};

/// A state to answer from, and who looks at it.
#[derive(Clone)]
pub struct Reading {
    pub handle: ReadHandle,
    /// As it was served.
    pub level: pb::ReadLevel,
    /// Outside the promise of one second: for national callers who asked for whatever is here, or whom policy rather gives
    /// an old answer than none.
    may_be_old: bool,
    /// Set if the caller has accepted the age of this state.
    pub(crate) older: Option<Box<Older>>,
    pub viewer: Arc<Viewer>,
    pub(super) sights: Arc<Sights>,
    /// Present for partners.
    pub agreement: Option<Arc<pb::Agreement>>,
    pub(super) has_cluster_quota: bool,
    /// The caller is a store that cannot tell a covert notice from an open one.
    pub(crate) drops_notices: bool,
    pub rules: Arc<RuleSet>,
    /// See [`Rights::gates`].
    pub gates: Arc<[Gate]>,
    /// The one in force in this state: queries are read by it, and no other.
    pub normaliser: Normaliser,
    /// The later of the replicated time and this node's clock, milliseconds since 1970: for checks of what callers write. What is
    /// shown goes by the replicated time, which is the same on every node.
    pub now_ms: u64,
    /// From when the state is, milliseconds since 1970: the time of the newest proof, or where there is none the last
    /// replicated time.
    pub as_of_ms: u64,
    pub(crate) gaps: Vec<StateGap>,
}

impl Reading {
    pub(crate) fn has_level(&self, level: u32) -> ApiResult<bool> {
        Ok(read_command_level(&*self.handle.view)? >= level)
    }

    /// Rejects a call that needs a feature version above the one that the cluster holds.
    pub(crate) fn require_level(&self, level: u32) -> ApiResult<()> {
        if self.has_level(level)? {
            return Ok(());
        }
        let message = format!("this call needs feature version {level}; run 'alertctl cluster finalise-upgrade' first");
        Err(ApiError::new(ErrorCode::Unimplemented, message))
    }

    /// The time at which the age of a source is judged. An older state says nothing of later syncs.
    pub(super) fn sources_at_ms(&self) -> u64 {
        if self.older.is_some() { self.as_of_ms } else { self.now_ms }
    }

    /// The time by which alerts are in force.
    pub(crate) fn moment(&self) -> Moment {
        let moment = Moment::of(&self.handle.meta);
        if self.handle.without_quorum { moment.with_own_clock(self.now_ms) } else { moment }
    }

    /// For the audit record of a search of older data, which it also counts. The second check finds the search by it.
    pub(crate) fn older_mark(&self) -> Option<pb::AuditDisclosure> {
        let version = self.older.as_ref()?.at_ms;
        metrics::counter!(metric::OLDER_SEARCHES).increment(1);
        Some(pb::AuditDisclosure { alert_id: self.rules.own_source().into(), version, what: AUDIT_MARK.into() })
    }

    /// A copy of `message` with its codes and countries in their canonical spelling. The request itself stays as it
    /// was sent, for the audit log and the deduplication table.
    pub(crate) fn canonical<M: Reflect + Clone>(&self, message: &M) -> M {
        let mut message = message.clone();
        canonicalise(&mut message, &self.rules);
        message
    }
}

/// What a caller asks for.
#[derive(Debug, Clone, Copy)]
struct Asked {
    level: Level,
    /// It named a level that needs a quorum: it gets that or is refused.
    insists: bool,
}

impl Api {
    /// Waits for the read level, then finds out who looks.
    pub async fn reading(&self, call: &Call, options: Option<&pb::ReadOptions>) -> ApiResult<Reading> {
        let asked = self.level(call, options)?;
        self.reading_or_old(call, asked.level, asked).await
    }

    /// The state for one more piece of an answer that comes in pieces: a new one each time, so that what was cancelled or
    /// suspended meanwhile is not given out.
    pub(crate) async fn reading_on(&self, call: &Call, options: Option<&pb::ReadOptions>) -> ApiResult<Reading> {
        let asked = self.level(call, options)?;
        let level = match asked.level {
            Level::Local => Level::Local,
            _ => Level::Bounded(WORK_STALENESS_MAX),
        };
        self.reading_or_old(call, level, asked).await
    }

    async fn reading_or_old(&self, call: &Call, level: Level, asked: Asked) -> ApiResult<Reading> {
        match self.reading_at(call, level).await {
            Err(error) if error.code == ErrorCode::NoQuorum && !asked.insists && self.old_is_allowed(call) => {
                let level = match asked.level {
                    Level::Session { .. } => asked.level,
                    _ => Level::Local,
                };
                let handle = ReadHandle { without_quorum: true, ..self.state(call, level).await? };
                Ok(Reading { may_be_old: true, ..self.look(call, handle, level)? })
            }
            Err(error) if level == Level::Local => self.local_after_restart(call, error),
            other => other,
        }
    }

    /// The same at a level that is given. Whatever the level, the state is proven young: for all but national callers who
    /// ask for the local one.
    pub async fn reading_at(&self, call: &Call, level: Level) -> ApiResult<Reading> {
        let level = match level {
            Level::Bounded(bound) => Level::Bounded(bound.min(SERVED_STALENESS_MAX)),
            level => level,
        };
        let mut handle = self.state(call, level).await?;
        if matches!(level, Level::Session { .. }) && !self.is_young(&handle) {
            handle = self.state(call, Level::Bounded(SERVED_STALENESS_MAX)).await?;
        }
        let mut reading = self.look(call, handle, level)?;
        self.charge(call, &mut reading).await?;
        Ok(reading)
    }

    /// A state at `level`. A read that has to wait for it counts among those that wait.
    async fn state(&self, call: &Call, level: Level) -> ApiResult<ReadHandle> {
        let mut read = self.store().read(level, call.deadline);
        match futures::poll!(&mut read) {
            Poll::Ready(read) => Ok(read?),
            Poll::Pending => {
                let _stage = call.trace.stage("wait for state");
                let _waits = self.admission().enter(Class::Linearizable, call.account())?;
                Ok(read.await?)
            }
        }
    }

    /// Proven young enough to be served under the promise of one second.
    pub(crate) fn is_young(&self, handle: &ReadHandle) -> bool {
        handle.age_at(self.host().clock.boot()).is_some_and(|age| age <= SERVED_STALENESS_MAX)
    }

    /// The newest state of this node in place of one that has grown too old to begin work on. Where there is none at once, or queries
    /// are read otherwise in it, the old one may yet be in time.
    pub(crate) fn renewed(&self, call: &Call, reading: Reading) -> ApiResult<Reading> {
        let age = reading.handle.age_at(self.host().clock.boot());
        if reading.may_be_old || age.is_some_and(|age| age <= WORK_STALENESS_MAX) {
            return Ok(reading);
        }
        let level = Level::Bounded(WORK_STALENESS_MAX);
        let Some(Ok(handle)) = self.store().read(level, call.deadline).now_or_never() else { return Ok(reading) };
        let newer = self.look(call, handle, level)?;
        let may_replace =
            newer.handle.meta.revision >= reading.handle.meta.revision && newer.normaliser == reading.normaliser;
        Ok(if may_replace { Reading { level: reading.level, ..newer } } else { reading })
    }

    /// Without a quorum, national callers may be given what is here, by policy.
    fn old_is_allowed(&self, call: &Call) -> bool {
        self.options().local_without_quorum && !call.is_partner()
    }

    pub(super) fn asked_level(&self, call: &Call, options: Option<&pb::ReadOptions>) -> ApiResult<Level> {
        Ok(self.level(call, options)?.level)
    }

    /// What the caller asks for.
    fn level(&self, call: &Call, options: Option<&pb::ReadOptions>) -> ApiResult<Asked> {
        let none = pb::ReadOptions::default();
        let options = options.unwrap_or(&none);
        let asked = pb::ReadLevel::try_from(options.level)
            .map_err(|_| ApiError::field("read.level", "OUT_OF_RANGE", "unknown read level"))?;
        let level = match asked {
            pb::ReadLevel::Unspecified => match call.operation.kind {
                Kind::BoundedRead => Level::Bounded(self.options().bounded_default),
                _ => Level::Linearizable,
            },
            pb::ReadLevel::Linearizable => Level::Linearizable,
            pb::ReadLevel::Session => {
                let revision = self.sealer().open(TokenKind::Session, &self.store().cluster(), &options.token)?;
                Level::Session { revision }
            }
            pb::ReadLevel::Bounded => Level::Bounded(match options.bound.as_ref() {
                None => self.options().bounded_default,
                Some(asked) => bound(asked)?,
            }),
            pb::ReadLevel::Local if call.is_partner() => {
                return Err(ApiError::new(ErrorCode::LevelNotAllowed, "partners may not use the local read level"));
            }
            pb::ReadLevel::Local => Level::Local,
        };
        let insists = matches!(asked, pb::ReadLevel::Linearizable | pb::ReadLevel::Bounded);
        Ok(Asked { level, insists })
    }

    /// Who looks at `handle`: for a partner, under which agreement, if it is in force.
    pub(crate) fn look(&self, call: &Call, handle: ReadHandle, level: Level) -> ApiResult<Reading> {
        self.look_at(call, handle, level, None)
    }

    /// [`Self::look`], also at an `older` state.
    pub(super) fn look_at(
        &self,
        call: &Call,
        handle: ReadHandle,
        level: Level,
        older: Option<Older>,
    ) -> ApiResult<Reading> {
        self.decide(call, handle, level, older).map(|reading| self.with_gaps_of(call, reading))
    }

    /// The searches of a group share the result. So `Search::fits` must compare all that this reads of `call`.
    fn decide(&self, call: &Call, handle: ReadHandle, level: Level, older: Option<Older>) -> ApiResult<Reading> {
        self.check_still_admitted(call, &handle)?;
        let meta = &handle.meta;
        let clock = &self.host().clock;
        let now_ms = meta.time_ms.max(clock.wall_ms());
        let age = handle.age_at(clock.boot());
        let as_of_ms = age.map_or(meta.time_ms, |age| now_ms.saturating_sub(age.as_millis() as u64));
        let as_of_ms = older.as_ref().map_or(as_of_ms, Older::as_of_ms);
        let rules = self.caches().rules(&*handle.view, meta)?;
        let normaliser = normaliser_in_force(&rules, self.store().normalisers())?;
        let purpose = rules.resolve(lists::PURPOSE, call.context.purpose());
        // Whoever keeps the lists must be able to mend them.
        if call.caller().role != Role::Policy {
            known("context.purpose", lists::PURPOSE, purpose, &rules)?;
        }
        // An agreement's suspension counts everywhere within a second of its acknowledgement.
        if call.is_partner() && !self.is_young(&handle) {
            let message =
                "this node cannot confirm that its state is fresh enough to serve a partner; retry on another node";
            return Err(ApiError::new(ErrorCode::NoQuorum, message));
        }
        let Rights { mut viewer, sights, agreement, has_cluster_quota, gates } =
            self.caches().viewers.rights(call, self.store().cluster().epoch, &handle, &rules, purpose)?;
        if let Some(stored) = agreement.as_deref()
            && !call.operation.outlives_agreement
        {
            terms::check_in_force(stored, viewer.agreement(), purpose, [meta.time_ms, now_ms])?;
        }
        if call.operation.bulk && !rules.allows_bulk_copy(call.caller()) {
            viewer = Arc::new(terms::without_bulk_right(call, &handle, &viewer, agreement.as_deref())?);
        }
        if let Some(scope) = call.scope.get() {
            viewer = Arc::new(Viewer::clone(&viewer).within(scope));
        }
        if Mutant::FilterSkippedOnFollower.is_planted()
            && !matches!(*self.store().leadership().borrow(), Leadership::Me { .. })
        {
            let mut caller = call.caller().clone();
            caller.role = Role::Search;
            viewer = Arc::new(Viewer::of_authority(caller, agreement.as_deref().map(Agreement::new), &rules));
        }
        let mut reading = Reading {
            handle,
            level: served(level),
            may_be_old: older.is_some() || agreement.is_none() && level == Level::Local,
            older: older.map(Box::new),
            viewer,
            sights,
            gates,
            agreement,
            has_cluster_quota,
            drops_notices: call.context.message.relayed && !call.context.message.keeps_notices,
            rules,
            normaliser,
            now_ms,
            as_of_ms,
            gaps: Vec::new(),
        };
        reading.gaps = self.gaps(GapScope::of(call.operation), &reading)?;
        // A released program that reads an older response takes it as incomplete.
        reading.handle.without_quorum |= reading.older.is_some();
        Ok(reading)
    }

    /// Keeps the gaps that concern the call, and notes them for its response.
    fn with_gaps_of(&self, call: &Call, mut reading: Reading) -> Reading {
        reading.gaps.retain(|gap| gap.concerns(call.interest(), &reading.rules));
        self.gaps_for(call, &reading, None).into_iter().for_each(|gap| call.note_gap(gap));
        reading
    }

    /// The gaps that the headers of a response from `reading` name, each once.
    pub(crate) fn gaps_for(&self, call: &Call, reading: &Reading, interest: Option<&Interest>) -> Vec<Gap> {
        let mut gaps = Vec::new();
        if reading.older.is_some() {
            let reason = format!("the data is as of {}", iso_text(reading.as_of_ms));
            gaps.push(Gap::new(Gap::OLDER_DATA, &self.store().node().name, &reason));
        } else if reading.handle.without_quorum && GapScope::of(call.operation) != GapScope::None {
            gaps.push(Gap::no_quorum(&self.store().node().name));
        }
        for found in reading.gaps.iter().filter(|it| it.concerns(interest, &reading.rules)) {
            if !gaps.iter().any(|known| known.is_same(&found.gap)) {
                gaps.push(found.gap.clone());
            }
        }
        gaps
    }

    /// The one-second promise, kept to the last step: however long the work and the audit record took, an answer from a
    /// state that may be older by now does not leave.
    pub(crate) fn check_leaves(&self, reading: &Reading) -> ApiResult<()> {
        let may_leave = match &reading.older {
            Some(older) => self.host().clock.boot() <= older.expires_at,
            None => reading.may_be_old || self.is_young(&reading.handle),
        };
        if !may_leave {
            let message = "the state became stale while the response was being prepared; retry";
            return Err(ApiError::new(ErrorCode::Behind, message));
        }
        Ok(())
    }

    /// Makes the audit record durable and gives the context of the answer, which may leave now.
    pub(crate) async fn disclose(
        &self,
        call: &Call,
        reading: &Reading,
        mut disclosed: Vec<pb::AuditDisclosure>,
    ) -> ApiResult<pb::AnswerContext> {
        disclosed.extend(call.operation.search.then(|| reading.older_mark()).flatten());
        // Counts and settings say nothing of an alert, and may take their time.
        let shows = call.is_partner() || !disclosed.is_empty();
        let valid_in = shows.then(|| self.valid_in(call, reading, &disclosed)).transpose()?;
        // What it took so far may tell; how long the audit log takes does not.
        self.keep_step(call).await;
        let receipt = self.audit(call, disclosed, reading.handle.meta.revision, tonic::Code::Ok).await?;
        if let Some(until) = valid_in.map(|it| self.fresh_until(&it)).transpose()?.flatten() {
            call.fresh_until.get_or_init(|| until);
        }
        Ok(self.context_of(call, reading, receipt))
    }

    /// The state whose age decides whether a response from `reading` may disclose these alerts.
    pub(crate) fn valid_in<'a>(
        &self,
        call: &Call,
        reading: &Reading,
        disclosed: impl IntoIterator<Item = &'a pb::AuditDisclosure>,
    ) -> ApiResult<Box<Reading>> {
        let valid_in = self.revalidated(call, reading, disclosed)?.unwrap_or_else(|| reading.clone());
        self.check_leaves(&valid_in).map(|()| Box::new(valid_in))
    }

    /// The last check of that state, once the audit record is durable. Returns [`Call::fresh_until`].
    pub(crate) fn fresh_until(&self, valid_in: &Reading) -> ApiResult<Option<Duration>> {
        self.check_leaves(valid_in)?;
        Ok(valid_in.handle.proven_at.filter(|_| !valid_in.may_be_old).map(|at| at + SERVED_STALENESS_MAX))
    }

    /// The whole context of an answer from `reading`.
    pub(crate) fn context_of(&self, call: &Call, reading: &Reading, receipt: Receipt) -> pb::AnswerContext {
        let versions = reading.rules.versions();
        let revision = reading.handle.meta.revision;
        pb::AnswerContext {
            level: reading.level as i32,
            staleness_bound: match (&reading.older, reading.level) {
                (Some(older), _) => Some(duration(older.age)),
                (_, pb::ReadLevel::Local) => None,
                _ => reading.handle.age_at(self.host().clock.boot()).map(duration),
            },
            rules: Some(pb::RuleVersions {
                search_profile: versions.search_profile,
                normaliser: reading.normaliser.version().into(),
                agreement: reading.agreement.as_ref().map_or(0, |agreement| agreement.version),
                code_lists: versions.code_lists,
            }),
            without_quorum: reading.handle.without_quorum,
            is_older_data: reading.older.is_some(),
            ..self.answer_context(call, revision, receipt)
        }
    }

    /// The part of the context that every answer has.
    pub(crate) fn answer_context(&self, call: &Call, revision: u64, receipt: Receipt) -> pb::AnswerContext {
        let (cluster, node) = (self.store().cluster(), self.store().node());
        pb::AnswerContext {
            token: self.sealer().seal(TokenKind::Session, &cluster, revision),
            cluster: cluster.cluster_id,
            epoch: cluster.epoch,
            lineage: self.store().lineage(),
            // Gaps would tell a partner of changes that it may not see.
            revision: if call.is_partner() { 0 } else { revision },
            node: node.name,
            data_centre: node.data_centre,
            receipt: self.receipt_for(call, &receipt),
            ..Default::default()
        }
    }

    /// One attempt in the audit log.
    pub(crate) async fn audit(
        &self,
        call: &Call,
        disclosed: Vec<pb::AuditDisclosure>,
        revision: u64,
        outcome: tonic::Code,
    ) -> ApiResult<Receipt> {
        let _stage = call.trace.stage("audit");
        call.begin_audit();
        Ok(self.audit_sink().record(self.audit_entry(call, disclosed, revision, outcome)).await?)
    }

    /// What the audit log is told of a call.
    pub(crate) fn audit_entry(
        &self,
        call: &Call,
        disclosed: Vec<pb::AuditDisclosure>,
        revision: u64,
        outcome: tonic::Code,
    ) -> AuditEntry {
        AuditEntry {
            search_id: call.context.search_id,
            at_ms: self.host().clock.wall_ms(),
            caller: call.caller().clone(),
            certificate_serial: call.peer.certificate_serial.clone(),
            context: call.context.for_audit().into_owned(),
            operation: call.operation.name,
            asked: call.asked_for_audit.as_ref().unwrap_or(&call.asked).clone(),
            disclosed,
            revision,
            outcome,
            officer_verified_by: call.officer.verified_by.clone(),
            may_have_changed: call.operation.may_have_changed(),
            members: Vec::new(),
        }
    }

    /// A refused attempt. Nothing is disclosed, so a log that cannot be written keeps no error back.
    pub(crate) async fn audit_refusal(&self, call: &Call, error: &ApiError) {
        if call.begin_audit()
            && let Err(error) = self.audit(call, Vec::new(), 0, error.code.row().grpc).await
        {
            tracing::error!(code = error.code.row().name, "failed to write the audit record of a rejected request");
        }
    }
}

fn served(level: Level) -> pb::ReadLevel {
    match level {
        Level::Linearizable => pb::ReadLevel::Linearizable,
        Level::Session { .. } => pb::ReadLevel::Session,
        Level::Bounded(_) => pb::ReadLevel::Bounded,
        Level::Local => pb::ReadLevel::Local,
    }
}

fn bound(bound: &prost_types::Duration) -> ApiResult<Duration> {
    Duration::try_from(*bound)
        .ok()
        .filter(|bound| !bound.is_zero() && *bound <= BOUND_MAX)
        .ok_or_else(|| ApiError::field("read.bound", "OUT_OF_RANGE", "must be above zero and at most one hour"))
}
