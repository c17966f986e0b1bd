//! Callers, contexts, requests and records for the scenarios of the API.

use alert_core::{
    alert::{
        Caller, Role,
        attachment::{hash_of, hash_text},
    },
    pb,
};
use alert_proto::status::error_detail;
pub use alert_synth::codes::some_code as code;
use alert_synth::plain;
use tonic::{Code, Response, Status};

/// A caller of a role, in the United Kingdom unless it is a partner.
pub fn caller(role: Role, authority: &str) -> Caller {
    let country = if role == Role::Partner { "FR" } else { "GB" };
    Caller { country: country.into(), authority: authority.into(), system: "desk".into(), role }
}

pub fn nca() -> Caller {
    caller(Role::Bureau, "nca")
}

pub fn partner() -> Caller {
    caller(Role::Partner, "pjudiciaire")
}

/// A complete context of a question.
pub fn context() -> Option<pb::CallContext> {
    Some(pb::CallContext {
        search_id: "0190b0a2-7c3d-7000-8000-000000000001".into(),
        officer_ref: "officer-7".into(),
        purpose: code("purpose", "border-control"),
        ..Default::default()
    })
}

/// The same for a change: request `sequence` of one session.
pub fn change(sequence: u64) -> Option<pb::CallContext> {
    let request_id = Some(pb::RequestId { session: vec![9; 16], sequence });
    Some(pb::CallContext { request_id, ..context().unwrap() })
}

/// The same for a partner.
pub fn under(agreement: &str) -> Option<pb::CallContext> {
    Some(pb::CallContext { agreement_id: agreement.into(), ..context().unwrap() })
}

/// The same for a change by a partner.
pub fn change_under(agreement: &str, sequence: u64) -> Option<pb::CallContext> {
    let request_id = change(sequence).unwrap().request_id;
    under(agreement).map(|context| pb::CallContext { request_id, ..context })
}

/// A search that finds the first [`person`].
pub fn search(context: Option<pb::CallContext>) -> pb::SearchRequest {
    let query = pb::Query { any_number: "500000001".into(), ..Default::default() };
    pb::SearchRequest { context, query: Some(query), ..Default::default() }
}

pub fn create(sequence: u64, number: u64) -> pb::CreateRequest {
    pb::CreateRequest { context: change(sequence), alert: Some(person(number, "arrest")), as_draft: false }
}

/// A report on the first version of an alert: it was somebody else.
pub fn hit(alert_id: &str) -> pb::Hit {
    pb::Hit {
        alert_id: alert_id.into(),
        version_seen: 1,
        search_id: context().unwrap().search_id,
        outcome: code("hit-outcome", "not-the-subject"),
        ..Default::default()
    }
}

/// A wanted person, kept by the National Crime Agency. Nobody in particular.
pub fn person(number: u64, category: &str) -> pb::Alert {
    let mut alert = plain::person(number, format!("REF-{number}"));
    alert.core.get_or_insert_default().category = code("category", category);
    alert.internal = Some(pb::InternalSection { note: "for the bureau alone".into(), ..Default::default() });
    alert
}

/// The gRPC code, the code of docs/errors.md and the sentence of a refusal.
pub fn refusal<T: std::fmt::Debug>(result: Result<Response<T>, Status>) -> (Code, String, String) {
    let status = result.expect_err("the call is refused");
    let detail = error_detail(&status).unwrap_or_else(|| panic!("a refusal carries a detail: {status:?}"));
    assert_eq!(detail.message, status.message());
    (status.code(), detail.code, detail.message)
}

/// The code alone.
pub fn refusal_code<T: std::fmt::Debug>(result: Result<Response<T>, Status>) -> String {
    refusal(result).1
}

/// An agreement with the partner.
pub fn agreement(id: &str) -> pb::Agreement {
    let rights =
        |fields: &[&str]| Some(pb::FieldRights { fields: fields.iter().map(|field| (*field).to_owned()).collect() });
    pb::Agreement {
        id: id.into(),
        partner: Some(pb::Party { code: partner().country }),
        categories: vec![code("category", "arrest").unwrap()],
        candidate_fields: rights(&["action", "title"]),
        record_fields: rights(&["identities", "action"]),
        purposes: vec![code("purpose", "border-control").unwrap()],
        legal_regime: "treaty".into(),
        transfer_basis: "adequacy".into(),
        ..Default::default()
    }
}

/// The same, which shows photos too.
pub fn agreement_with_photos(id: &str) -> pb::Agreement {
    let mut agreement = agreement(id);
    agreement.record_fields.get_or_insert_default().fields.push("attachments.photo".into());
    agreement
}

pub fn reference(content: &[u8], kind: &str) -> pb::AttachmentReference {
    pb::AttachmentReference {
        content_hash: hash_text(&hash_of(content)),
        kind: code("attachment-kind", kind),
        media_type: "image/jpeg".into(),
        size_bytes: content.len() as u64,
        ..Default::default()
    }
}
