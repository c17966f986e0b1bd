//! Caches each caller's viewer and agreement until the rules or any agreement change.

use std::{collections::BTreeMap, sync::Arc};

use alert_core::{
    alert::{Agreement, RuleSet, Viewer},
    pb,
    state::read_agreement,
};
use parking_lot::RwLock;

use super::sights::Sights;
use crate::{
    api::{
        admission::CallerKey,
        errors::{ApiError, ApiResult, ErrorCode},
        request::call::Call,
    },
    backend::ReadHandle,
    limits::VIEWERS_CACHED_MAX,
};

/// A caller's rights. They do not depend on time or purpose: each call checks those itself.
#[derive(Clone)]
pub struct Rights {
    pub viewer: Arc<Viewer>,
    pub sights: Arc<Sights>,
    /// Present for partners.
    pub agreement: Option<Arc<pb::Agreement>>,
}

#[derive(Default)]
pub struct Viewers(RwLock<Cached>);

#[derive(Default)]
struct Cached {
    /// The epoch, and the revisions of the last changes to the rules and to any agreement.
    version: [u64; 3],
    /// By caller and agreement id.
    rights: BTreeMap<CallerKey, BTreeMap<String, Rights>>,
    count: usize,
}

impl Viewers {
    /// The caller's rights in the state of `handle`, whose rules are `rules`.
    ///
    /// # Errors
    /// `AGREEMENT_UNKNOWN` if a partner names an agreement that does not exist or belongs to another partner.
    pub fn rights(&self, call: &Call, epoch: u64, handle: &ReadHandle, rules: &RuleSet) -> ApiResult<Rights> {
        let version = [epoch, handle.meta.rules_revision, handle.meta.agreements_revision];
        let id = if call.is_partner() { call.context.message.agreement_id.as_str() } else { "" };
        {
            let cached = self.0.read();
            if cached.version == version
                && let Some(rights) = cached.rights.get(&call.caller_key()).and_then(|by_id| by_id.get(id))
                // The key is only a hash.
                && rights.viewer.caller() == call.caller()
            {
                return Ok(rights.clone());
            }
        }
        let stored = if call.is_partner() { read_agreement(&*handle.view, id)? } else { None };
        let viewer = Viewer::of_authority(call.caller().clone(), stored.as_ref().map(Agreement::new), rules);
        if call.is_partner() && viewer.agreement().is_none() {
            return Err(ApiError::plain(ErrorCode::AgreementUnknown));
        }
        let viewer = Arc::new(viewer);
        let rights = Rights { sights: Arc::new(Sights::new(viewer.clone())), viewer, agreement: stored.map(Arc::new) };
        let mut cached = self.0.write();
        if cached.version != version || cached.count >= VIEWERS_CACHED_MAX {
            *cached = Cached { version, ..Cached::default() };
        }
        cached.count += 1;
        cached.rights.entry(call.caller_key()).or_default().insert(id.to_owned(), rights.clone());
        Ok(rights)
    }
}
