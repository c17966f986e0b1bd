//! The state that all services share: the store, the audit log, caches and limits.

use std::{
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
    time::Duration,
};

use alert_cluster_config::node::{LimitsSection, PolicySection};
use alert_core::state::exchange::digest::RANGE_ENTRIES_MAX;
use alert_runtime::{
    backend::{AdminBackend, AuditBackend, AuditSink, Store, gate::CallGate, older::OlderStates},
    health::{Health, Phase},
    seam::{Host, SourceConnector},
};
use tokio_util::sync::CancellationToken;

use super::{
    caches::Caches, cluster_quota::Reservations, officer_names::OfficerNames, outcome::SearchOutcomes,
    refusals::Refusals,
};
use crate::{
    admission::{Admission, AdmissionLimits, Now, connections::Places},
    outbound::link::Links,
    pipeline::{access::AccessBackend, call::Call, gathering::Gathering, officer::OfficerPolicy},
    request::tokens::TokenSealer,
};

/// Choices of the node's configuration that the services follow.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ApiOptions {
    /// National callers who named no read level are answered from the local state, marked as such, when no quorum can
    /// be reached: rather an old answer than a dead border.
    pub local_without_quorum: bool,
    /// Answers to national callers leave at whole steps, as those to partners do.
    pub national_answers_in_steps: bool,
    /// Bound of a search that names none.
    pub bounded_default: Duration,
    /// Longest deadline of a unary call; a longer one is cut to this.
    pub deadline_max: Duration,
    /// How much work is taken on.
    pub admission: AdmissionLimits,
    /// Connections at once.
    pub connections_max: usize,
    /// Calls under way at once on one connection.
    pub calls_per_connection_max: u32,
    /// After about this time, a caller behind a load balancer is asked to reconnect.
    pub connection_age: Option<Duration>,
    /// The node copies its audit log to a store.
    pub has_audit_archive: bool,
}

impl ApiOptions {
    /// As the configuration says.
    pub fn of(limits: &LimitsSection, policy: &PolicySection) -> Self {
        Self {
            local_without_quorum: policy.local_without_quorum,
            national_answers_in_steps: policy.national_answers_in_steps,
            bounded_default: Duration::from_millis(policy.bounded_default_ms),
            deadline_max: Duration::from_millis(limits.deadline_max_ms),
            admission: limits.into(),
            connections_max: limits.connections_max as usize,
            calls_per_connection_max: u32::try_from(limits.calls_per_connection_max).unwrap_or(u32::MAX),
            connection_age: None,
            has_audit_archive: false,
        }
    }
}

impl Default for ApiOptions {
    fn default() -> Self {
        Self::of(&LimitsSection::default(), &PolicySection::default())
    }
}

/// What the services are put together from.
pub struct ApiParts {
    pub store: Arc<dyn Store>,
    pub audit: Arc<dyn AuditSink>,
    pub audit_log: Arc<dyn AuditBackend>,
    pub admin: Arc<dyn AdminBackend>,
    pub host: Host,
    pub sealer: TokenSealer,
    pub options: ApiOptions,
}

/// Every service of the node. Cheap to clone.
#[derive(Clone)]
pub struct Api {
    inner: Arc<Inner>,
}

/// It stays empty in the test kit.
type MaintenanceSlot = OnceLock<Arc<dyn alert_runtime::backend::MaintenanceBackend>>;

struct Inner {
    parts: ApiParts,
    /// They start as those of `parts`.
    options: arc_swap::ArcSwap<ApiOptions>,
    caches: Caches,
    maintenance: MaintenanceSlot,
    officer_policy: OnceLock<Arc<dyn OfficerPolicy>>,
    access: OnceLock<Arc<dyn AccessBackend>>,
    older_states: OnceLock<Arc<dyn OlderStates>>,
    links_to_sources: Links,
    admission: Admission,
    reservations: Reservations,
    officer_names: OfficerNames,
    refusals: Refusals,
    searches: SearchOutcomes,
    gathering: Gathering,
    connections: Places,
    stopping: CancellationToken,
    awaits_load: AtomicBool,
    range_entries: AtomicUsize,
    health: Health,
}

impl Api {
    /// The services on top of `parts`.
    pub fn new(parts: ApiParts) -> Self {
        Self::with_health(parts, Health::default(), usize::MAX)
    }

    /// The services of a node with these conditions, and with a proposal queue of this size.
    pub fn with_health(parts: ApiParts, health: Health, writes_waiting_max: usize) -> Self {
        let admission = Admission::new(parts.options.admission, writes_waiting_max);
        let inner = Inner {
            connections: Places::new(parts.options.connections_max),
            options: arc_swap::ArcSwap::from_pointee(parts.options),
            parts,
            caches: Caches::default(),
            reservations: Reservations::default(),
            officer_names: OfficerNames::default(),
            refusals: Refusals::default(),
            searches: SearchOutcomes::new(),
            gathering: Gathering::default(),
            maintenance: MaintenanceSlot::new(),
            officer_policy: OnceLock::new(),
            access: OnceLock::new(),
            older_states: OnceLock::new(),
            links_to_sources: Links::default(),
            admission,
            stopping: health.stopping(Phase::Calls),
            awaits_load: AtomicBool::new(false),
            range_entries: AtomicUsize::new(RANGE_ENTRIES_MAX),
            health,
        };
        Self { inner: Arc::new(inner) }
    }

    /// Gives every read a gap until a bureau declares the store loaded, even if the state does not ask for that.
    pub fn await_load(&self) {
        self.inner.awaits_load.store(true, Ordering::Relaxed);
    }

    pub(crate) fn awaits_load(&self) -> bool {
        self.inner.awaits_load.load(Ordering::Relaxed)
    }

    /// The most entries that one digest covers.
    pub(crate) fn range_entries(&self) -> usize {
        self.inner.range_entries.load(Ordering::Relaxed)
    }

    /// Gives the small store of a test several digest ranges.
    #[cfg(debug_assertions)]
    pub fn set_range_entries(&self, entries: usize) {
        self.inner.range_entries.store(entries, Ordering::Relaxed);
    }

    pub fn health(&self) -> &Health {
        &self.inner.health
    }

    pub fn store(&self) -> &dyn Store {
        &*self.inner.parts.store
    }

    pub(crate) fn audit_sink(&self) -> &dyn AuditSink {
        &*self.inner.parts.audit
    }

    pub(crate) fn audit_log(&self) -> &dyn AuditBackend {
        &*self.inner.parts.audit_log
    }

    pub(crate) fn admin(&self) -> &dyn AdminBackend {
        &*self.inner.parts.admin
    }

    pub fn maintenance(&self) -> &MaintenanceSlot {
        &self.inner.maintenance
    }

    pub fn officer_policy(&self) -> &OnceLock<Arc<dyn OfficerPolicy>> {
        &self.inner.officer_policy
    }

    pub fn access(&self) -> &OnceLock<Arc<dyn AccessBackend>> {
        &self.inner.access
    }

    /// See [`Call::access_revision`]. Read it before the officer is verified.
    pub(crate) fn access_revision(&self) -> u64 {
        self.access().get().map_or(u64::MAX, |it| it.enforced_revision())
    }

    pub fn older_states(&self) -> &OnceLock<Arc<dyn OlderStates>> {
        &self.inner.older_states
    }

    /// Calls live sources through `connector` from now on. Until the first call, they are all unreachable.
    pub fn connect_live_sources(&self, connector: Arc<dyn SourceConnector>) {
        self.inner.links_to_sources.connect_with(connector);
    }

    pub fn set_gate(&self, gate: Box<dyn CallGate>) {
        self.inner.links_to_sources.set_gate(gate);
    }

    pub(crate) fn links_to_sources(&self) -> &Links {
        &self.inner.links_to_sources
    }

    pub(crate) fn host(&self) -> &Host {
        &self.inner.parts.host
    }

    pub fn sealer(&self) -> &TokenSealer {
        &self.inner.parts.sealer
    }

    pub(crate) fn options(&self) -> ApiOptions {
        **self.inner.options.load()
    }

    /// Puts other limits and another policy into force. An open connection keeps its limit of calls.
    pub fn set_settings(&self, limits: &LimitsSection, policy: &PolicySection) {
        let ApiOptions { connection_age, has_audit_archive, .. } = self.options();
        let options = ApiOptions { connection_age, has_audit_archive, ..ApiOptions::of(limits, policy) };
        self.inner.admission.set_limits(options.admission, limits.writes_waiting_max as usize);
        self.inner.connections.set_limit(options.connections_max);
        self.inner.options.store(options.into());
    }

    pub fn admission(&self) -> &Admission {
        &self.inner.admission
    }

    pub(super) fn refusals(&self) -> &Refusals {
        &self.inner.refusals
    }

    pub(crate) fn searches(&self) -> &SearchOutcomes {
        &self.inner.searches
    }

    pub(crate) fn gathering(&self) -> &Gathering {
        &self.inner.gathering
    }

    pub(super) fn reservations(&self) -> &Reservations {
        &self.inner.reservations
    }

    pub(super) fn officer_names(&self) -> &OfficerNames {
        &self.inner.officer_names
    }

    /// The connection slots, which the client port and the HTTP port share.
    pub(crate) fn connections(&self) -> &Places {
        &self.inner.connections
    }

    /// Now, on this node's clocks.
    pub(crate) fn now(&self) -> Now {
        Now { boot: self.host().clock.boot(), wall_ms: self.host().clock.wall_ms() }
    }

    /// The time at which `call` is charged to its quotas. The calls of a frame share one, or `retry_after` would reveal
    /// how long the earlier calls took.
    pub(crate) fn quota_time(&self, call: &Call) -> Now {
        call.quota_time.unwrap_or_else(|| self.now())
    }

    pub(crate) fn caches(&self) -> &Caches {
        &self.inner.caches
    }

    /// Ends the streams that never end of themselves; part of stopping the node.
    pub fn stop(&self) {
        self.inner.stopping.cancel();
    }

    pub(crate) fn stopping(&self) -> &CancellationToken {
        &self.inner.stopping
    }
}
