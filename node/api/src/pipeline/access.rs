//! The node's checks of stored callers and of the officer policy.

use std::collections::BTreeMap;

use alert_core::{
    alert::Caller,
    pb,
    state::{View, ViewError},
};
use alert_runtime::backend::AdminError;

/// What an edit of a caller is checked against.
pub struct Circumstances<'a> {
    /// By name.
    pub callers: &'a BTreeMap<String, pb::AddedCaller>,
    /// After the time of their removal.
    pub removed: &'a [(u64, pb::AddedCaller)],
    pub operator: &'a Caller,
    pub home: &'a str,
    pub cluster_id: &'a str,
    pub now_ms: u64,
}

/// The node's CAs and options, which bound what operators may store. Errors are sentences.
pub trait AccessBackend: Send + Sync {
    /// The caller as it would be stored; `None` for a removal.
    fn check_caller(&self, edit: &pb::CallerEdit, given: &Circumstances<'_>)
    -> Result<Option<pb::AddedCaller>, String>;

    /// Warnings about a change, under the stored `policy`.
    fn side_effects(
        &self,
        change: &pb::CallerChange,
        policy: Option<&pb::OfficerPolicy>,
        given: &Circumstances<'_>,
    ) -> Vec<String>;

    /// True if this node's files admit the certificates of this caller, so that its entry has no effect.
    fn is_shadowed(&self, caller: &pb::AddedCaller) -> bool;

    /// Why this node admits nobody as this caller.
    fn out_of_bounds(&self, caller: &pb::AddedCaller) -> Option<String>;

    /// See `pb::AddedCallers::in_files`.
    fn in_files(&self) -> Vec<pb::AddedCaller>;

    /// The effect of replacing the stored policy `before`.
    fn check_officer_policy(
        &self,
        before: Option<&pb::OfficerPolicy>,
        after: Option<&pb::OfficerPolicy>,
        callers: &BTreeMap<String, pb::AddedCaller>,
    ) -> Result<pb::OfficerPolicyChange, String>;

    /// The version of the callers and the policy that are in force here.
    fn enforced_version(&self) -> u64;

    /// The `Meta::rules_revision` of the state whose callers and policy are in force here.
    fn enforced_revision(&self) -> u64;

    /// False if `view` has changed the entry or the officer rule of a caller that was admitted at `revision`.
    fn still_admits(&self, view: &dyn View, caller: &Caller, revision: u64) -> Result<bool, ViewError>;

    fn expiries(&self) -> Result<Vec<pb::Expiry>, AdminError>;
}
