//! The officer policies in force: the rules in the node's file, and then those that the cluster stores.

use std::{collections::BTreeSet, sync::Arc};

use alert_api::{Api, ApiError, ErrorCode, OfficerPolicy, Verified};
use alert_cluster_config::officer_policy::CLAIMED;
use alert_core::{
    alert::{Caller, Role},
    pb,
};
use alert_raft::RaftNode;
use alert_runtime::backend::BoxFuture;
use arc_swap::ArcSwap;

use super::{Policy, refresh::Refresher};

/// The stored policy, as this node has read it.
enum Stored {
    None,
    Usable(Policy),
    /// This node cannot tell which callers it covers.
    Unusable,
}

pub struct Officers {
    of_file: Option<Policy>,
    stored: ArcSwap<Stored>,
    refresher: Arc<Refresher>,
}

impl Stored {
    fn policy(&self) -> Option<&Policy> {
        if let Self::Usable(policy) = self { Some(policy) } else { None }
    }
}

impl Officers {
    pub async fn start(node: &RaftNode, api: &Api, of_file: Option<Policy>) -> Arc<Self> {
        let refresher = Refresher::new(node, of_file.as_ref()).await;
        let this = Arc::new(Self { of_file, stored: ArcSwap::from_pointee(Stored::None), refresher });
        this.replace_stored(api, None).await;
        this
    }

    pub async fn replace_stored(self: &Arc<Self>, api: &Api, policy: Option<&pb::OfficerPolicy>) {
        let read = policy.map(Policy::of_stored).transpose();
        let problem =
            read.as_ref().err().map(|error| format!("this node cannot use the stored officer policy: {error}"));
        let stored = read.map_or(Stored::Unusable, |policy| policy.map_or(Stored::None, Stored::Usable));
        // A new provider gets its stored keys before a call needs them.
        self.refresher.keep_current(self.of_file.iter().chain(stored.policy()).collect(), problem).await;
        self.stored.store(stored.into());
        // Until there is a policy, no call pays for a look at one.
        if self.of_file.is_some() || policy.is_some() {
            api.officer_policy().get_or_init(|| self.clone());
        }
    }

    /// True unless `caller` may claim its officer under `stored`, or the node's file decides.
    pub fn stored_verifies(&self, stored: Option<&pb::OfficerPolicy>, caller: &Caller) -> bool {
        !self.of_file.as_ref().is_some_and(|it| it.covers(caller))
            && stored.is_some_and(|it| Policy::verifies(&it.text, caller).unwrap_or(caller.role != Role::Operator))
    }

    /// A warning if the officers of a caller are verified in another way once its identity has changed.
    pub fn compare(&self, stored: Option<&pb::OfficerPolicy>, before: &Caller, after: &Caller) -> Option<String> {
        let stored = stored.and_then(|it| Policy::of_stored(it).ok());
        let [before, after] = [before, after].map(|caller| {
            self.of_file.iter().chain(&stored).find_map(|it| it.describe(caller)).unwrap_or(CLAIMED.into())
        });
        (before != after).then(|| format!("under the officer policy, its officer changes from '{before}' to '{after}'"))
    }

    /// Checks a policy that is to be stored, and compares it with the one `before`.
    pub fn preview(
        &self,
        before: Option<&pb::OfficerPolicy>,
        after: Option<&pb::OfficerPolicy>,
        callers: &BTreeSet<Caller>,
    ) -> Result<pb::OfficerPolicyChange, String> {
        let (before, after) =
            (before.and_then(|it| Policy::of_stored(it).ok()), after.map(Policy::of_stored).transpose()?);
        let mut warnings = Vec::new();
        if let Some(after) = &after {
            after.check_storable(self.of_file.as_ref())?;
            warnings.extend(after.warnings.clone());
            let unused = after.patterns_without(callers).into_iter();
            warnings
                .extend(unused.map(|it| format!("{it} matches no caller that this node knows; check its spelling")));
        }
        let mut changes = Vec::new();
        for caller in callers {
            let [of_file, old, new] = [&self.of_file, &before, &after].map(|it| it.as_ref()?.describe(caller));
            match of_file {
                Some(kept) if new.as_ref().is_some_and(|new| *new != kept) => {
                    warnings.push(format!("{caller} keeps '{kept}', because the rules in the node's file come first"));
                }
                Some(_) => {}
                None => {
                    let [before, after] = [old, new].map(|it| it.unwrap_or(CLAIMED.into()));
                    changes.extend((before != after).then(|| pb::OfficerVerification {
                        caller: caller.to_string(),
                        before,
                        after,
                    }));
                }
            }
        }
        Ok(pb::OfficerPolicyChange { changes, warnings, ..Default::default() })
    }
}

impl OfficerPolicy for Officers {
    fn verify<'a>(
        &'a self,
        caller: &'a Caller,
        token: &'a str,
    ) -> BoxFuture<'a, Result<Option<Verified>, Box<ApiError>>> {
        Box::pin(async move {
            if let Some(policy) = self.of_file.as_ref().filter(|it| it.covers(caller)) {
                return policy.verify(caller, token).await;
            }
            match &*self.stored.load_full() {
                Stored::Usable(policy) => policy.verify(caller, token).await,
                // An operator must be able to replace it.
                Stored::Unusable if caller.role != Role::Operator => {
                    Err(ApiError::plain(ErrorCode::OfficerUnverifiable))
                }
                Stored::Unusable | Stored::None => Ok(None),
            }
        })
    }

    fn guards_reviews(&self) -> bool {
        self.of_file.iter().chain(self.stored.load().policy()).any(Policy::guards_reviews)
    }
}
