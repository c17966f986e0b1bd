//! Caches each caller's viewer and agreement until the rules or any agreement change.

use std::{collections::BTreeMap, sync::Arc};

use alert_core::{
    alert::{Agreement, Gate, Role, RuleSet, Viewer, party},
    pb,
    state::{ClusterQuota, exchange::read_copies, read_agreement, read_agreements},
};
use alert_runtime::{backend::ReadHandle, limits::VIEWERS_CACHED_MAX};
use parking_lot::RwLock;

use super::sights::Sights;
use crate::{
    admission::CallerKey,
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::call::Call,
};

/// A caller's rights. They do not depend on time: each call checks that itself.
#[derive(Clone)]
pub struct Rights {
    pub viewer: Arc<Viewer>,
    pub sights: Arc<Sights>,
    /// Present for partners.
    pub agreement: Option<Arc<pb::Agreement>>,
    pub has_cluster_quota: bool,
    /// One for each live source, in the order of the rules. Empty for partners.
    pub gates: Arc<[Gate]>,
}

#[derive(Default)]
pub struct Viewers(RwLock<Cached>);

#[derive(Default)]
struct Cached {
    /// The epoch, and the revisions of the last changes to the rules and to any agreement.
    version: [u64; 3],
    /// By caller: one for each agreement and purpose.
    rights: BTreeMap<CallerKey, Vec<Rights>>,
    count: usize,
}

impl Viewers {
    /// The caller's rights in the state of `handle`, whose rules are `rules`.
    ///
    /// # Errors
    /// `AGREEMENT_UNKNOWN` if a partner names an agreement that does not exist or belongs to another partner.
    pub fn rights(
        &self,
        call: &Call,
        epoch: u64,
        handle: &ReadHandle,
        rules: &RuleSet,
        purpose: &str,
    ) -> ApiResult<Rights> {
        let version = [epoch, handle.meta.rules_revision, handle.meta.agreements_revision];
        let id = if call.is_partner() { call.context.message.agreement_id.as_str() } else { "" };
        let spans_purposes = call.is_partner() && call.context.message.relayed && call.operation.any_purpose;
        let purpose = (!spans_purposes).then_some(purpose);
        let fits = |it: &&Rights| it.viewer.purpose() == purpose && it.agreement.as_ref().is_none_or(|it| it.id == id);
        {
            let cached = self.0.read();
            if cached.version == version
                && let Some(rights) = cached.rights.get(&call.caller_key()).and_then(|all| all.iter().find(fits))
                // The key is only a hash.
                && rights.viewer.caller() == call.caller()
            {
                return Ok(rights.clone());
            }
        }
        let (caller, home) = (call.caller(), rules.home());
        if !matches!(caller.role, Role::Partner | Role::Operator) && party::canonical(&caller.country) != home {
            let message = format!("a caller outside {home} needs a certificate with the partner role and an agreement");
            return Err(ApiError::new(ErrorCode::NotPermitted, message));
        }
        let stored = if call.is_partner() { read_agreement(&*handle.view, id)? } else { None };
        let viewer = Viewer::of_authority(call.caller().clone(), stored.as_ref().map(Agreement::new), rules);
        // A system that was removed from the agreement sees no alert, but must get its order to purge.
        if call.is_partner() && viewer.agreement().is_none() && !has_copied(call, handle, stored.as_ref())? {
            return Err(ApiError::plain(ErrorCode::AgreementUnknown));
        }
        let sources = if call.is_partner() { &[] } else { rules.live_sources() };
        let agreements = if sources.is_empty() { Vec::new() } else { read_agreements(&*handle.view)? };
        let gates = sources.iter().map(|source| Gate::of(source, &agreements)).collect();
        let viewer = Arc::new(viewer.for_purpose(purpose));
        let has_cluster_quota = call.is_partner() && ClusterQuota::read(&*handle.view, id, 0)?.per_day > 0;
        let rights = Rights {
            has_cluster_quota,
            sights: Arc::new(Sights::new(viewer.clone())),
            viewer,
            gates,
            agreement: stored.map(Arc::new),
        };
        let mut cached = self.0.write();
        if cached.version != version || cached.count >= VIEWERS_CACHED_MAX {
            *cached = Cached { version, ..Cached::default() };
        }
        cached.count += 1;
        cached.rights.entry(call.caller_key()).or_default().push(rights.clone());
        Ok(rights)
    }
}

/// True if the caller holds or held a copy under the agreement.
pub fn has_copied(call: &Call, handle: &ReadHandle, agreement: Option<&pb::Agreement>) -> ApiResult<bool> {
    let Some(agreement) = agreement else { return Ok(false) };
    Ok(read_copies(&*handle.view, agreement)?.iter().any(|copy| copy.holder == *call.caller()))
}
