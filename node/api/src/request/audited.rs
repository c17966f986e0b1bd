//! The parts of requests that the audit log leaves out: the content of records, messages and notes. Otherwise they
//! would outlast an erasure.

use std::any::{Any, TypeId};

use alert_cluster_config::identity::Example;
use alert_core::{pb, search::duplicates::compared_by};
use prost::Message;

macro_rules! kept {
    ($($request:ident = |$asked:pat_param| $kept:expr;)*) => {
        /// The encoded part of `request` that the audit log keeps. `None` if it keeps all.
        pub fn kept(request: &dyn Any) -> Option<Vec<u8>> {
            let id = request.type_id();
            $(if id == TypeId::of::<pb::$request>() {
                return request.downcast_ref::<pb::$request>().map(|$asked| $kept.encode_to_vec());
            })*
            None
        }
    };
}

kept! {
    ValidateRequest = |asked| pb::ValidateRequest { alert: strip(&asked.alert), ..Default::default() };
    CheckDuplicatesRequest = |asked| pb::CheckDuplicatesRequest { alert: compared(&asked.alert), ..Default::default() };
    CreateRequest = |asked| {
        pb::CreateRequest { alert: strip(&asked.alert), as_draft: asked.as_draft, ..Default::default() }
    };
    UpdateRequest = |asked| {
        let expected_version = asked.expected_version;
        pb::UpdateRequest { alert: strip(&asked.alert), expected_version, ..Default::default() }
    };
    SubmitRequest = |asked| pb::SubmitRequest { note: String::new(), ..asked.clone() };
    ApproveRequest = |asked| pb::ApproveRequest { note: String::new(), ..asked.clone() };
    RejectRequest = |asked| pb::RejectRequest { note: String::new(), ..asked.clone() };
    ExtendRequest = |asked| pb::ExtendRequest { assessment: String::new(), ..asked.clone() };
    RestrictRequest = |asked| {
        let restriction = asked.restriction.clone();
        let restriction = restriction.map(|whole| pb::Restriction { decision: String::new(), ..whole });
        pb::RestrictRequest { restriction, ..asked.clone() }
    };
    LinkRequest = |asked| pb::LinkRequest { note: String::new(), ..asked.clone() };
    ImportRequest = |asked| {
        let line = |line: &pb::ImportLine| pb::ImportLine { line: line.line, alert: strip(&line.alert) };
        pb::ImportRequest { lines: asked.lines.iter().map(line).collect(), ..Default::default() }
    };
    PutAttachmentRequest = |asked| pb::PutAttachmentRequest { chunk: Vec::new(), ..asked.clone() };
    ReportHitRequest = |asked| {
        let hit = asked.hit.clone().map(|hit| pb::Hit {
            reason_not_possible: String::new(),
            report: None,
            traveller: None,
            conversation: Vec::new(),
            ..hit
        });
        pb::ReportHitRequest { hit, ..Default::default() }
    };
    AnswerHitRequest = |asked| pb::AnswerHitRequest { hit_id: asked.hit_id.clone(), ..Default::default() };
    ConverseRequest = |asked| pb::ConverseRequest { text: String::new(), ..asked.clone() };
    CloseFindingRequest = |asked| pb::CloseFindingRequest { note: String::new(), ..asked.clone() };
    // Each search of a watch has a record with its query.
    WatchListRequest = |asked| pb::WatchListRequest { until: asked.until, ..Default::default() };
    AwaitBackupRequest = |_| ();
    ReadBackupRequest = |asked| pb::ReadBackupRequest { session: String::new(), ..asked.clone() };
    EndBackupRequest = |asked| pb::EndBackupRequest { session: String::new(), ..asked.clone() };
    PreviewCallerRequest = |asked| pb::PreviewCallerRequest { edit: without_key(&asked.edit), ..asked.clone() };
    PutCallerRequest = |asked| pb::PutCallerRequest { edit: without_key(&asked.edit), ..asked.clone() };
    PreviewOfficerPolicyRequest = |asked| {
        pb::PreviewOfficerPolicyRequest { remove: asked.remove, ..Default::default() }
    };
    ReportComparisonRequest = |_| ();
    PreviewAlertsRequest = |_| ();
    UndoRequest = |asked| pb::UndoRequest { run_id: asked.run_id.clone(), ..Default::default() };
    DraftChangeRequest = |asked| {
        let expected_version = asked.expected_version;
        pb::DraftChangeRequest { alert: strip(&asked.alert), expected_version, ..Default::default() }
    };
    ScopedSearchRequest = |asked| pb::SearchRequest { context: None, ..asked.search.clone().unwrap_or_default() };
}

/// The file of a certificate may also hold its private key.
fn without_key(edit: &Option<pb::CallerEdit>) -> Option<pb::CallerEdit> {
    let edit = edit.clone()?;
    let certificate = Example::read(&edit.certificate).map(|it| it.to_pem()).unwrap_or_default().into();
    Some(pb::CallerEdit { certificate, ..edit })
}

/// Of a record only which one it is.
fn strip(alert: &Option<pb::Alert>) -> Option<pb::Alert> {
    let alert = alert.as_ref()?;
    let source = alert.core.as_ref().and_then(|core| core.source.clone());
    let core = source.map(|source| pb::Core { source: Some(source), ..Default::default() });
    Some(pb::Alert { id: alert.id.clone(), core, ..Default::default() })
}

/// Of a record that others are compared with: which one it is, and what they are searched by.
fn compared(alert: &Option<pb::Alert>) -> Option<pb::Alert> {
    let pb::Alert { identities, objects, .. } = compared_by(alert.as_ref()?);
    Some(pb::Alert { identities, objects, ..strip(alert)? })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::request::public::PublicRequest;

    #[test]
    fn the_audit_log_keeps_no_words_about_an_alert() {
        const WORDS: &str = "words about the subject";
        let words = || WORDS.to_owned();
        let victim = pb::Victim { how_to_tell_apart: words(), ..Default::default() };
        let identity = pb::Identity { description: words(), ..Default::default() };
        let alert = pb::Alert {
            identities: Some(pb::IdentitySection { identities: vec![identity], ..Default::default() }),
            victims: Some(pb::VictimSection { victims: vec![victim] }),
            internal: Some(pb::InternalSection { note: words(), ..Default::default() }),
            ..Default::default()
        };
        let restriction = pb::Restriction { decision: words(), ..Default::default() };
        let hit = pb::Hit {
            reason_not_possible: words(),
            traveller: Some(pb::Traveller { name: words(), ..Default::default() }),
            conversation: vec![pb::HitMessage { text: words(), ..Default::default() }],
            ..Default::default()
        };
        let kept = [
            pb::CheckDuplicatesRequest { alert: Some(alert), ..Default::default() }.for_audit(),
            pb::SubmitRequest { note: words(), ..Default::default() }.for_audit(),
            pb::ApproveRequest { note: words(), ..Default::default() }.for_audit(),
            pb::RejectRequest { note: words(), ..Default::default() }.for_audit(),
            pb::ExtendRequest { assessment: words(), ..Default::default() }.for_audit(),
            pb::RestrictRequest { restriction: Some(restriction), ..Default::default() }.for_audit(),
            pb::LinkRequest { note: words(), ..Default::default() }.for_audit(),
            pb::ReportHitRequest { hit: Some(hit), ..Default::default() }.for_audit(),
        ];
        for (position, kept) in kept.into_iter().enumerate() {
            let kept = kept.unwrap_or_else(|| panic!("request {position} is kept whole"));
            assert!(!kept.windows(WORDS.len()).any(|bytes| bytes == WORDS.as_bytes()), "request {position}");
        }
    }
}
