//! Puts the callers and the officer policy that the cluster stores into force on this node.
//!
//! * `callers`: checks an edit of a caller against the node's files

mod callers;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use alert_cluster_config::expiry::Expiry;
use alert_core::{
    alert::{Caller, time::from_ms},
    pb,
    state::{
        ViewError,
        callers::{read_callers, read_officer_policy, read_version},
    },
};
use parking_lot::Mutex;

use self::callers::Bounds;
use crate::{
    api::{
        Api,
        internal::{AccessBackend, Circumstances},
    },
    backend::AdminError,
    health::{Condition, Phase, Round},
    monitor::expiries,
    net::Transport,
    officers::{Officers, Policy},
    raft::RaftNode,
    seam::Lane,
};

const POLL: Duration = Duration::from_millis(100);
/// A reload of the files can put callers out of bounds.
const BOUNDS_INTERVAL: Duration = Duration::from_secs(1);

/// The part of the state that decides who may call.
#[derive(Default)]
struct Stored {
    version: u64,
    callers: Vec<pb::AddedCaller>,
    policy: Option<pb::OfficerPolicy>,
}

pub(crate) struct Access {
    node: RaftNode,
    transport: Arc<Transport>,
    /// See `--caller-roles`.
    roles: Vec<String>,
    officers: Arc<Officers>,
    enforced: Mutex<Stored>,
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
        let this = Arc::new(Self { node: node.clone(), transport, roles, officers, enforced: Mutex::default() });
        // A node that cannot read its state serves nothing from it either.
        this.clone().enforce(api.clone()).await;
        api.access().get_or_init(|| this.clone());
        let api = api.clone();
        node.health()
            .task("added callers", Phase::Jobs)
            .repeat(&this, move |this: Arc<Self>| this.enforce(api.clone()));
        node.health().job("bounds of callers").repeat(&this, Self::check_bounds);
    }

    /// `None` if the state has the version that is in force.
    fn read_change(&self) -> Result<Option<Stored>, ViewError> {
        let view = self.node.storage().state.read().map_err(|error| ViewError(error.to_string()))?;
        let version = read_version(&view)?;
        if version == self.enforced_version() {
            return Ok(None);
        }
        Ok(Some(Stored {
            version,
            callers: read_callers(&view)?.into_values().collect(),
            policy: read_officer_policy(&view)?,
        }))
    }

    /// While the state cannot be read, the last one stays in force.
    async fn enforce(self: Arc<Self>, api: Api) -> Round {
        let Some(stored) = self.read_change().ok()? else { return Some(POLL) };
        // First, so that no new caller gets in under an earlier policy.
        if stored.policy != self.enforced.lock().policy {
            self.officers.replace_stored(&api, stored.policy.as_ref()).await;
        }
        let allowed = stored.callers.iter().filter(|it| self.roles.contains(&it.role));
        let (transport, rules) = (self.transport.clone(), allowed.map(callers::rule).collect());
        self.node.host().run(Lane::Read, move || transport.admit(rules)).await;
        *self.enforced.lock() = stored;
        Some(POLL)
    }

    /// Callers may be persons, so the check only counts.
    async fn check_bounds(self: Arc<Self>) -> Round {
        let refused = self.enforced.lock().callers.iter().filter(|it| self.out_of_bounds(it).is_some()).count();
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
        let caller = |[country, authority, system, role]: [Option<String>; 4]| {
            Some(Caller { country: country?, authority: authority?, system: system?, role: role?.parse().ok()? })
        };
        let anchors = tls.current().client_anchors.clone();
        let rules = anchors.file_rules().cloned().chain(added.values().map(|it| callers::rule(it).rule));
        let named = rules.filter_map(|it| caller([it.country, it.authority, it.system, it.role]));
        let recent = tls
            .callers()
            .list((self.node.host().clock.wall_ms() / 1000) as i64)
            .into_iter()
            .filter_map(|it| it.identity);
        named.chain(recent.filter_map(|it| caller([it.country, it.authority, it.system, it.role].map(Some)))).collect()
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

    fn out_of_bounds(&self, caller: &pb::AddedCaller) -> Option<String> {
        self.bounds().and_then(|it| it.cas_for(caller)).err()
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
        self.enforced.lock().version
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
