//! Records the calls that are refused before any work: for their role, their context, a quota or an overload.
//!
//! Such calls cost their sender nothing, so only the first ones of each window get a record. The rest are counted.

use std::{collections::BTreeMap, time::Duration};

use alert_core::{operations::Operation, pb};
use alert_runtime::backend::{AuditEntry, ForwardedCaller};
use parking_lot::Mutex;

use super::api::Api;
use crate::{
    errors::ApiError,
    pipeline::officer::Officer,
    request::{observe, public::PublicRequest},
};

const WINDOW: Duration = Duration::from_secs(10);
/// In one window, for one caller and error code.
const RECORDS_PER_CALLER: u64 = 10;
/// Further callers in one window share one count.
const CALLERS_MAX: usize = 256;
const TEXT_BYTES_MAX: usize = 256;

type Key = Option<(String, &'static str)>;

/// The refusals of the current window by caller and code: their number, and the first one.
#[derive(Default)]
pub struct Refusals(Mutex<BTreeMap<Key, (u64, AuditEntry)>>);

/// The context may be invalid, so only short texts without control characters are kept.
fn sanitised(context: &pb::CallContext) -> pb::CallContext {
    let text = |text: &str| {
        text[..text.floor_char_boundary(TEXT_BYTES_MAX)]
            .replace(|it| alert_core::alert::validate::is_forbidden(it, false), " ")
    };
    pb::CallContext {
        officer_ref: text(&context.officer_ref),
        on_behalf_of: text(&context.on_behalf_of),
        case_ref: text(&context.case_ref),
        justification: text(&context.justification),
        agreement_id: text(&context.agreement_id),
        purpose: context.purpose.as_ref().map(|it| pb::Code::new("purpose", text(&it.value))),
        ..Default::default()
    }
}

impl Api {
    /// Counts and records the refusal of a request that still has its context.
    pub(crate) fn refuse_entry(
        &self,
        operation: &'static Operation,
        peer: &ForwardedCaller,
        officer: &Officer,
        message: &mut dyn PublicRequest,
        error: &ApiError,
    ) {
        observe::refused(operation, error);
        self.searches().refused(operation, &peer.caller, error, 1, Duration::MAX);
        let context = message.take_context().unwrap_or_default();
        self.note_refusal(
            operation,
            peer,
            officer,
            &context,
            || message.for_audit().unwrap_or_else(|| message.encoded()),
            error,
        );
    }

    /// The response does not wait for the record.
    pub(crate) fn note_refusal(
        &self,
        operation: &'static Operation,
        peer: &ForwardedCaller,
        officer: &Officer,
        context: &pb::CallContext,
        asked: impl FnOnce() -> Vec<u8>,
        error: &ApiError,
    ) {
        let entry = |context: &pb::CallContext, asked| AuditEntry {
            search_id: context.search_id.parse().unwrap_or_else(|_| self.new_id()),
            at_ms: self.host().clock.wall_ms(),
            caller: peer.caller.clone(),
            certificate_serial: peer.certificate_serial.clone(),
            context: sanitised(context),
            operation: operation.name,
            asked,
            disclosed: Vec::new(),
            revision: 0,
            outcome: error.code.row().grpc,
            officer_verified_by: if context.officer_ref.is_empty() {
                String::new()
            } else {
                officer.verified_by.clone()
            },
            may_have_changed: false,
            members: Vec::new(),
        };
        let (mut window, key) = (self.refusals().0.lock(), Some((peer.caller.to_string(), error.code.row().name)));
        if window.is_empty() {
            tokio::spawn(self.clone().end_window());
        }
        let key = if window.len() < CALLERS_MAX || window.contains_key(&key) { key } else { None };
        let (count, _) = window.entry(key).or_insert_with(|| (0, entry(&Default::default(), Vec::new())));
        *count += 1;
        if *count <= RECORDS_PER_CALLER {
            drop(window);
            tokio::spawn(self.clone().record_refusals(vec![entry(context, asked())]));
        }
    }

    async fn end_window(self) {
        self.stopping().run_until_cancelled(tokio::time::sleep(WINDOW)).await;
        let (window, mut entries) = (std::mem::take(&mut *self.refusals().0.lock()), Vec::new());
        for (key, (count, mut entry)) in window.into_iter().filter(|(_, (count, _))| *count > RECORDS_PER_CALLER) {
            let which = key.map_or("of this and other callers".into(), |(_, code)| format!("with {code}"));
            entry.context.justification = format!("{} more refusals {which} in {WINDOW:?}", count - RECORDS_PER_CALLER);
            entries.push(AuditEntry { operation: "more-refusals", at_ms: self.host().clock.wall_ms(), ..entry });
        }
        self.record_refusals(entries).await;
    }

    async fn record_refusals(self, entries: Vec<AuditEntry>) {
        if let Err(error) = self.audit_sink().record_all(entries).await {
            tracing::error!(%error, "failed to write the audit record of a rejected request");
        }
    }
}
