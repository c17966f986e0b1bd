//! Puts the callers and the officer policy that the cluster stores into force on this node.
//!
//! * `callers`: checks an edit of a caller against the node's files

mod callers;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_api::{AccessBackend, Api, Circumstances};
use alert_cluster_config::{
    expiry::Expiry,
    identity::{Identity, IdentityRule, roles},
};
use alert_core::{
    alert::{Caller, time::from_ms},
    pb,
    state::{
        View, ViewError,
        callers::{read_callers, read_officer_policy, read_removed_callers, read_version},
    },
};
use alert_raft::RaftNode;
use alert_runtime::{
    backend::AdminError,
    health::{Condition, Phase, Round},
    net::Transport,
    seam::Lane,
};
use arc_swap::ArcSwap;
use tokio::{sync::Notify, time::timeout};

use self::callers::Bounds;
use crate::{
    monitor::{caller_certificates::CallerCertificates, expiries},
    officers::{Officers, Policy},
};

const POLL: Duration = Duration::from_millis(100);
/// A reload of the files can put callers out of bounds.
const BOUNDS_INTERVAL: Duration = Duration::from_secs(1);

/// The part of the state that decides who may call.
#[derive(Default)]
struct Enforced {
    version: u64,
    callers: Vec<pb::AddedCaller>,
    /// After the time of their removal.
    removed: Vec<(u64, pb::AddedCaller)>,
    policy: Option<pb::OfficerPolicy>,
    /// The `Meta::rules_revision` at which this node first saw that policy.
    policy_revision: u64,
}

pub(crate) struct Access {
    node: RaftNode,
    transport: Arc<Transport>,
    /// See `--caller-roles`.
    roles: Vec<String>,
    officers: Arc<Officers>,
    enforced: ArcSwap<Enforced>,
    /// The `Meta::rules_revision` of the last state that had `enforced`.
    revision: AtomicU64,
    /// A call has met a newer state.
    is_outdated: Notify,
}

impl Access {
    /// Returns when this node's own state is in force. `policy` is that of its file.
    pub async fn start(
        node: &RaftNode,
        api: &Api,
        transport: Arc<Transport>,
        roles: Vec<String>,
        policy: Option<Policy>,
    ) {
        let officers = Officers::start(node, api, policy).await;
        let (enforced, revision, is_outdated) = Default::default();
        let this = Arc::new(Self { node: node.clone(), transport, roles, officers, enforced, revision, is_outdated });
        // A node that cannot read its state serves nothing from it either.
        let _ = this.enforce(api).await;
        api.access().get_or_init(|| this.clone());
        let api = api.clone();
        node.health().task("added callers", Phase::Jobs).repeat(&this, move |this: Arc<Self>| this.round(api.clone()));
        // Only now does this node know every caller that it admits.
        let certificates = CallerCertificates::new(this.transport.clone());
        node.health().job("callers' certificates").repeat(node, certificates);
        node.health().job("bounds of callers").repeat(&this, Self::check_bounds);
    }

    async fn round(self: Arc<Self>, api: Api) -> Round {
        let _ = timeout(POLL, self.is_outdated.notified()).await;
        self.enforce(&api).await.ok().map(|()| Duration::ZERO)
    }

    /// Also returns the state's `Meta::rules_revision`. `None` if the state has the version that is in force.
    fn read_change(&self, before: &Enforced) -> Result<(Option<Enforced>, u64), ViewError> {
        let view = self.node.storage().state.read().map_err(|error| ViewError(error.to_string()))?;
        let (version, revision) = (read_version(&view)?, view.meta().rules_revision);
        if version == before.version {
            return Ok((None, revision));
        }
        let (callers, policy) = (read_callers(&view)?.into_values().collect(), read_officer_policy(&view)?);
        let policy_revision = if policy == before.policy { before.policy_revision } else { revision };
        let removed = read_removed_callers(&view)?;
        Ok((Some(Enforced { version, callers, removed, policy, policy_revision }), revision))
    }

    /// While the state cannot be read, the last one stays in force.
    async fn enforce(&self, api: &Api) -> Result<(), ViewError> {
        let before = self.enforced.load_full();
        let (change, revision) = self.read_change(&before)?;
        if let Some(stored) = change {
            // First, so that no new caller gets in under an earlier policy.
            if stored.policy != before.policy {
                self.officers.replace_stored(api, stored.policy.as_ref()).await;
            }
            let allowed = stored.callers.iter().filter(|it| self.roles.contains(&it.role));
            let rules = allowed.map(callers::rule).chain(stored.removed.iter().map(callers::removed_rule));
            let (transport, rules) = (self.transport.clone(), rules.collect());
            self.node.host().run(Lane::Read, move || transport.admit(rules)).await;
            self.enforced.store(stored.into());
        }
        self.revision.store(revision, Ordering::Release);
        Ok(())
    }

    /// Callers may be persons, so the check only counts.
    async fn check_bounds(self: Arc<Self>) -> Round {
        let refused = self.enforced.load().callers.iter().filter(|it| self.out_of_bounds(it).is_some()).count();
        let problem =
            format!("added callers that this node's files do not allow: {refused}; see 'alertctl caller list'");
        self.node.health().set(Condition::CallersOutOfBounds, (refused > 0).then_some(problem));
        Some(BOUNDS_INTERVAL)
    }

    fn bounds(&self) -> Result<Bounds<'_>, String> {
        let tls = self.transport.tls().ok_or("this node runs without TLS, and so has no CA")?;
        Ok(Bounds { anchors: tls.current().client_anchors.clone(), roles: &self.roles })
    }

    /// Those of the files, the added ones, and those that have called this node lately.
    fn known_callers(&self, added: &BTreeMap<String, pb::AddedCaller>) -> BTreeSet<Caller> {
        let Some(tls) = self.transport.tls() else { return BTreeSet::new() };
        let anchors = tls.current().client_anchors.clone();
        let rules = anchors.file_rules().cloned().chain(added.values().map(|it| callers::rule(it).rule));
        let named = rules.filter_map(callers::identity);
        let recent = tls
            .callers()
            .list((self.node.host().clock.wall_ms() / 1000) as i64)
            .into_iter()
            .filter_map(|it| it.identity);
        let caller = |Identity { country, authority, system, role, .. }| {
            Some(Caller { country, authority, system, role: role.parse().ok()? })
        };
        named.chain(recent.filter_map(caller)).collect()
    }
}

impl AccessBackend for Access {
    fn check_caller(
        &self,
        edit: &pb::CallerEdit,
        given: &Circumstances<'_>,
    ) -> Result<Option<pb::AddedCaller>, String> {
        self.bounds()?.check(edit, given)
    }

    fn side_effects(
        &self,
        change: &pb::CallerChange,
        policy: Option<&pb::OfficerPolicy>,
        given: &Circumstances<'_>,
    ) -> Vec<String> {
        let (before, after) = match (&change.before, &change.after) {
            (Some(before), Some(after)) => (before, after),
            (Some(removed), None) => return callers::groups_around(removed, given),
            (None, added) => return added.iter().filter_map(|it| callers::earlier_removal(it, given)).collect(),
        };
        let [before, after] = [before, after].map(|it| callers::identity(callers::rule(it).rule));
        before
            .zip(after)
            .and_then(|(before, after)| self.officers.compare(policy, &before, &after))
            .into_iter()
            .collect()
    }

    fn is_shadowed(&self, caller: &pb::AddedCaller) -> bool {
        self.bounds().is_ok_and(|it| it.anchors.shadows(&callers::rule(caller)))
    }

    fn out_of_bounds(&self, caller: &pb::AddedCaller) -> Option<String> {
        self.bounds().and_then(|it| it.cas_for(caller)).err()
    }

    fn in_files(&self) -> Vec<pb::AddedCaller> {
        let Ok(Bounds { anchors, .. }) = self.bounds() else { return Vec::new() };
        let caller = |rule: &IdentityRule| {
            let IdentityRule { subject, uri, country, authority, system, role } = rule.clone();
            let (role, is_group) = (role.filter(|it| !it.starts_with(roles::NODE))?, system.is_none());
            let [name, country, authority, uri] = [system, country, authority, uri].map(Option::unwrap_or_default);
            Some(pb::AddedCaller { name, role, country, authority, subject, uri, is_group, ..Default::default() })
        };
        anchors.file_rules().filter_map(caller).collect()
    }

    fn check_officer_policy(
        &self,
        before: Option<&pb::OfficerPolicy>,
        after: Option<&pb::OfficerPolicy>,
        callers: &BTreeMap<String, pb::AddedCaller>,
    ) -> Result<pb::OfficerPolicyChange, String> {
        self.officers.preview(before, after, &self.known_callers(callers))
    }

    fn enforced_version(&self) -> u64 {
        self.enforced.load().version
    }

    fn enforced_revision(&self) -> u64 {
        self.revision.load(Ordering::Acquire)
    }

    fn still_admits(&self, view: &dyn View, caller: &Caller, revision: u64) -> Result<bool, ViewError> {
        let enforced = self.enforced.load();
        let verifies = |policy: &Option<_>| self.officers.stored_verifies(policy.as_ref(), caller);
        if revision < enforced.policy_revision && verifies(&enforced.policy) {
            return Ok(false);
        }
        if read_version(view)? <= enforced.version {
            return Ok(true);
        }
        self.is_outdated.notify_one();
        let (added, policy) = (read_callers(view)?, read_officer_policy(view)?);
        let mut own = enforced.callers.iter().filter(|it| callers::may_be(it, caller));
        Ok(own.all(|it| added.get(&it.name) == Some(it)) && (policy == enforced.policy || !verifies(&policy)))
    }

    fn expiries(&self) -> Result<Vec<pb::Expiry>, AdminError> {
        let all = expiries::list(&self.node, &self.transport).map_err(|error| AdminError::NotReady(error.0))?;
        let entry = |it: Expiry| pb::Expiry {
            kind: it.kind.name().into(),
            name: it.name,
            expires_at: Some(from_ms(u64::try_from(it.expires_s).unwrap_or(0) * 1000)),
            warning: it.warning.unwrap_or_default(),
        };
        Ok(all.into_iter().map(entry).collect())
    }
}
