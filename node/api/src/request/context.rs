//! Validates the context of every public request and reports all validation errors at once.

use alert_core::{
    alert::{
        AlertId, Caller, Role,
        rules::lists,
        validate::{bad_character, is_forbidden},
    },
    operations::Operation,
    pb,
};
use alert_runtime::limits::CONTEXT_TEXT_BYTES_MAX;

use crate::errors::{ApiError, ApiResult, ErrorCode, fault};

/// A context that was found complete.
#[derive(Debug, Clone, PartialEq)]
pub struct Context {
    /// The same over retries and hedges of one question.
    pub search_id: AlertId,
    /// (session, sequence), where the call carries one.
    pub request: Option<([u8; 16], u64)>,
    /// As the caller sent it, with who asks on one line.
    pub message: pb::CallContext,
}

impl Context {
    /// Without `keeps_notices`, which describes the caller's release and is no part of the audit format.
    pub fn for_audit(&self) -> std::borrow::Cow<'_, pb::CallContext> {
        let mut message = std::borrow::Cow::Borrowed(&self.message);
        if message.keeps_notices {
            message.to_mut().keeps_notices = false;
        }
        message
    }

    /// Checks `context` for `caller` and `operation`, and takes it if it is valid.
    pub fn check(operation: &Operation, caller: &Caller, context: &mut Option<pb::CallContext>) -> ApiResult<Self> {
        let Some(message) = context else {
            let missing = fault(
                "context",
                "REQUIRED",
                "every request needs a context that identifies the officer and the purpose",
            );
            return Err(ApiError::faulty(ErrorCode::ContextInvalid, vec![missing]));
        };
        // These stand beside others' words in lists. No search fails for a character that got into them.
        let is_bad = |character: char| is_forbidden(character, false);
        for text in [&mut message.on_behalf_of, &mut message.officer_ref, &mut message.case_ref] {
            if text.contains(is_bad) {
                *text = text.replace(is_bad, " ");
            }
        }
        let mut faults = Vec::new();
        let mut required = |field: &str, what: &str| {
            faults.push(fault(format!("context.{field}"), "REQUIRED", what));
        };

        let search_id = message.search_id.parse::<AlertId>();
        if message.search_id.is_empty() {
            required("search_id", "a UUID chosen by the caller is required; keep it the same when retrying a request");
        }
        if message.officer_ref.trim().is_empty() {
            required("officer_ref", "the officer or system making the request is required");
        }
        let purpose = message.purpose.clone().unwrap_or_default();
        if purpose.value.is_empty() {
            required("purpose", "a code from the list 'purpose' is required");
        }
        if caller.role == Role::Partner && message.agreement_id.is_empty() {
            required("agreement_id", "partners must specify an agreement");
        }
        if operation.needs_request_id() && message.request_id.is_none() {
            required("request_id", "a write needs a request id, so that a retry is applied at most once");
        }

        if !message.search_id.is_empty() && search_id.is_err() {
            faults.push(fault("context.search_id", "MALFORMED", "must be a hyphenated UUID"));
        }
        if !purpose.value.is_empty() && !purpose.list.is_empty() && !purpose.list.eq_ignore_ascii_case(lists::PURPOSE) {
            faults.push(fault("context.purpose.list", "WRONG_LIST", "the purpose must come from the list 'purpose'"));
        }
        let request = message.request_id.as_ref().map(|id| (<[u8; 16]>::try_from(id.session.as_slice()), id.sequence));
        if let Some((session, sequence)) = &request {
            if session.is_err() {
                faults.push(fault("context.request_id.session", "MALFORMED", "must be 16 random bytes"));
            }
            if *sequence == 0 {
                faults.push(fault("context.request_id.sequence", "OUT_OF_RANGE", "must be at least 1"));
            }
        }
        for (field, text) in [
            ("on_behalf_of", &message.on_behalf_of),
            ("officer_ref", &message.officer_ref),
            ("purpose.value", &purpose.value),
            ("case_ref", &message.case_ref),
            ("justification", &message.justification),
            ("agreement_id", &message.agreement_id),
        ] {
            if text.len() > CONTEXT_TEXT_BYTES_MAX {
                let limit = format!("must be at most {CONTEXT_TEXT_BYTES_MAX} bytes");
                faults.push(fault(format!("context.{field}"), "TOO_LONG", limit));
            }
            // The justification is for the audit log alone, in the officer's words: no search fails for a character of it.
            if field != "justification"
                && let Some(message) = bad_character(text, false)
            {
                faults.push(fault(format!("context.{field}"), "BAD_CHARACTER", message));
            }
        }

        match (search_id, faults.is_empty()) {
            (Ok(search_id), true) => {
                let request = request.and_then(|(session, sequence)| Some((session.ok()?, sequence)));
                Ok(Self { search_id, request, message: std::mem::take(message) })
            }
            _ => Err(ApiError::faulty(ErrorCode::ContextInvalid, faults)),
        }
    }

    /// Why the caller asks.
    pub fn purpose(&self) -> &str {
        self.message.purpose.as_ref().map_or("", |purpose| &purpose.value)
    }
}

#[cfg(test)]
mod tests {
    use alert_core::operations::Declared;

    use super::*;

    fn caller(role: Role) -> Caller {
        Caller { country: "GB".into(), authority: "met".into(), system: "s".into(), role }
    }

    fn complete() -> pb::CallContext {
        pb::CallContext {
            search_id: "0190b0a2-7c3d-7000-8000-000000000001".into(),
            officer_ref: "PC 1".into(),
            purpose: Some(pb::Code { list: "purpose".into(), value: "border-control".into() }),
            ..Default::default()
        }
    }

    fn paths(result: ApiResult<Context>) -> Vec<String> {
        result.unwrap_err().faults.into_iter().map(|fault| fault.field_path).collect()
    }

    #[test]
    fn a_missing_context_is_refused() {
        assert_eq!(paths(Context::check(pb::SearchRequest::OPERATION, &caller(Role::Search), &mut None)), ["context"]);
    }

    #[test]
    fn all_faults_of_a_context_come_at_once() {
        let mut empty = Some(pb::CallContext::default());
        assert_eq!(
            paths(Context::check(pb::ReportHitRequest::OPERATION, &caller(Role::Partner), &mut empty)),
            [
                "context.search_id",
                "context.officer_ref",
                "context.purpose",
                "context.agreement_id",
                "context.request_id"
            ]
        );
    }

    #[test]
    fn a_request_id_is_sixteen_bytes_and_a_number_above_zero() {
        let mut context = complete();
        context.request_id = Some(pb::RequestId { session: vec![1; 15], sequence: 0 });
        assert_eq!(
            paths(Context::check(pb::CreateRequest::OPERATION, &caller(Role::Bureau), &mut Some(context.clone()))),
            ["context.request_id.session", "context.request_id.sequence"]
        );
        context.request_id = Some(pb::RequestId { session: vec![1; 16], sequence: 1 });
        let checked = Context::check(pb::CreateRequest::OPERATION, &caller(Role::Bureau), &mut Some(context)).unwrap();
        assert_eq!(checked.request, Some(([1; 16], 1)));
    }

    #[test]
    fn who_asks_is_named_on_one_line_and_why_in_any_words() {
        let mut context = complete();
        context.justification = "stopped at gate 4,\r\nno papers".into();
        context.officer_ref = "PC 1\u{1b}[2J".into();
        context.case_ref = "7\n8".into();
        let kept = Context::check(pb::SearchRequest::OPERATION, &caller(Role::Search), &mut Some(context.clone()))
            .unwrap()
            .message;
        assert_eq!((kept.officer_ref.as_str(), kept.case_ref.as_str()), ("PC 1 [2J", "7 8"));
        assert_eq!(kept.justification, context.justification);
        context.officer_ref = "\u{1b}".into();
        let refused = Context::check(pb::SearchRequest::OPERATION, &caller(Role::Search), &mut Some(context));
        assert_eq!(paths(refused), ["context.officer_ref"], "nobody is named");
    }

    #[test]
    fn a_read_needs_no_request_id() {
        assert!(Context::check(pb::SearchRequest::OPERATION, &caller(Role::Search), &mut Some(complete())).is_ok());
    }
}
