//! Stores the readable name from an officer's token in the cluster, because audit records hold only the provider's
//! subject. No call waits for this.

use std::collections::HashSet;

use alert_core::{
    operations::{CALLERS, Declared, Kind, Operation},
    pb,
    state::{
        DAY_MS,
        audit_review::read_officer_name,
        command::{Command, Proposal},
    },
};
use alert_runtime::{
    backend::{Deadline, ForwardedCaller, Level},
    limits::CALL_DEADLINE_DEFAULT,
};
use parking_lot::Mutex;

use super::{api::Api, officer::Officer, unary::Operate};
use crate::{errors::ApiResult, pipeline::call::Call, request::public::public_request};

const REMEMBERED_MAX: usize = 100_000;

/// The hashes of the officers and names that are stored, or in flight.
#[derive(Default)]
pub(super) struct OfficerNames(Mutex<HashSet<blake3::Hash>>);

impl Api {
    /// If it fails, the officer's next call tries again.
    pub(crate) fn note_officer_name(
        &self,
        peer: &ForwardedCaller,
        officer: &Officer,
        context: &pb::CallContext,
        name: String,
    ) {
        if name.is_empty() {
            return;
        }
        // A name retires with the audit records of its last day.
        let today = self.host().clock.wall_ms() / DAY_MS;
        let parts = [&*officer.verified_by, &context.officer_ref, &name, &today.to_string()];
        let hash = blake3::hash(parts.join("\0").as_bytes());
        let mut known = self.officer_names().0.lock();
        if known.len() >= REMEMBERED_MAX {
            known.clear();
        }
        if !known.insert(hash) {
            return;
        }
        let (peer, officer) = (peer.clone(), officer.clone());
        let (api, mut request) = (self.clone(), NameOfficer { context: Some(context.clone()), name });
        tokio::spawn(async move {
            let store = async {
                let mut call =
                    Call::enter(NameOfficer::OPERATION, peer, Deadline::now() + CALL_DEADLINE_DEFAULT, &mut request)
                        .ok()?;
                call.officer = officer;
                let view = api.store().read(Level::Local, call.deadline).await.ok()?.view;
                let stored = read_officer_name(&*view, &call.officer.verified_by, &call.context.message.officer_ref);
                drop(view);
                if stored.ok()?.is_none_or(|it| it.name != request.name || it.day.is_some_and(|day| day < today)) {
                    api.through_leader(&call, &request).await.ok()?;
                }
                Some(())
            };
            if store.await.is_none() {
                api.officer_names().0.lock().remove(&hash);
            }
        });
    }
}

/// A node's request to the leader. No port for callers serves it.
#[derive(Clone, prost::Message)]
pub(crate) struct NameOfficer {
    #[prost(message, optional, tag = "1")]
    context: Option<pb::CallContext>,
    #[prost(string, tag = "2")]
    name: String,
}

public_request!(NameOfficer);

impl Declared for NameOfficer {
    const OPERATION: &'static Operation = &Operation::new("NameOfficer", "name-officer", Kind::KeyedWrite, CALLERS);
    type Reply = ();
}

impl Operate for NameOfficer {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<()> {
        // It is no request of the officer's, so it gets no audit record.
        call.begin_audit();
        let (verified_by, officer) = (call.officer.verified_by.clone(), call.context.message.officer_ref.clone());
        let command = Command::NameOfficer { verified_by, officer, name: self.name.clone() };
        let proposal = Proposal { caller: None, request: None, rules_revision: 0, command };
        api.store().propose(proposal, call.deadline).await??;
        Ok(())
    }
}
