//! Service errors: the table of codes that docs/errors.md lists, and the error type that becomes a gRPC status with a
//! `pb::ErrorDetail` in its details.

mod rejections;

use std::time::Duration;

pub use alert_core::alert::fault::fault;
use alert_core::{
    alert::{fault, lifecycle::WrongState},
    pb,
    state::{ViewError, command::Rejection},
};
use alert_runtime::{
    backend::{AdminError, AuditError, ProposeError, ReadError},
    limits::REFUSAL_FAULTS_BYTES_MAX,
};
use prost::Message;
use tonic::{Code, Status};

/// One row of the table: what a code means and what a caller does about it.
#[derive(Debug, Clone, Copy)]
pub struct CodeRow {
    /// Stable and machine-readable.
    pub name: &'static str,
    pub grpc: Code,
    /// The same call may succeed later, or on another node.
    pub retryable: bool,
    /// The change may have taken effect: retry under the same request id only.
    pub maybe_applied: bool,
    pub meaning: &'static str,
    pub what_to_do: &'static str,
}

macro_rules! codes {
    ($($variant:ident = $name:literal, $grpc:ident, $retryable:ident, $maybe:ident, $meaning:literal, $todo:literal;)*) => {
        /// Why a call was not answered. docs/errors.md lists them all.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum ErrorCode { $(#[doc = $meaning] $variant,)* }

        impl ErrorCode {
            /// Every code.
            pub const ALL: &[ErrorCode] = &[$(ErrorCode::$variant,)*];

            /// Its row of the table.
            pub const fn row(self) -> CodeRow {
                #[allow(non_upper_case_globals)]
                const retry: bool = true;
                #[allow(non_upper_case_globals)]
                const final_: bool = false;
                #[allow(non_upper_case_globals)]
                const maybe: bool = true;
                #[allow(non_upper_case_globals)]
                const never: bool = false;
                match self {
                    $(ErrorCode::$variant => CodeRow {
                        name: $name,
                        grpc: Code::$grpc,
                        retryable: $retryable,
                        maybe_applied: $maybe,
                        meaning: $meaning,
                        what_to_do: $todo,
                    },)*
                }
            }
        }
    };
}

codes! {
    Unauthenticated = "UNAUTHENTICATED", Unauthenticated, final_, never,
        "The connection has no client certificate that the node trusts.",
        "Connect with a certificate issued by a CA that is configured for clients.";
    OfficerUnverified = "OFFICER_UNVERIFIED", Unauthenticated, final_, never,
        "The call needs a verified officer, and has no valid token.",
        "Send a current token (docs/officers.md).";
    OfficerUnverifiable = "OFFICER_UNVERIFIABLE", Unavailable, retry, never,
        "The node lacks the token's key, and cannot reach its provider.",
        "Retry on another node.";
    ContextInvalid = "CONTEXT_INVALID", InvalidArgument, final_, never,
        "The call context is missing or incomplete; `faults` lists every invalid field.",
        "Fill in the listed fields and retry.";
    RequestInvalid = "REQUEST_INVALID", InvalidArgument, final_, never,
        "A request field is missing or invalid; `faults` lists every invalid field.",
        "Fix the listed fields and retry.";
    RecordInvalid = "RECORD_INVALID", InvalidArgument, final_, never,
        "The record violates the current rules; `faults` lists every invalid field.",
        "Fix the record. `Validate` reports all validation errors without writing anything.";
    QueryInvalid = "QUERY_INVALID", InvalidArgument, final_, never,
        "The query is invalid; `faults` lists every invalid field.",
        "Fix the query and search again.";
    UnknownCode = "UNKNOWN_CODE", InvalidArgument, final_, never,
        "A code is not in the current code lists, or was withdrawn.",
        "Use a value from the current list (`RuleService.Get`).";
    NotPermitted = "NOT_PERMITTED", PermissionDenied, final_, never,
        "The role in the caller's certificate does not permit this call.",
        "Use a certificate with a role that permits it.";
    AgreementUnknown = "AGREEMENT_UNKNOWN", PermissionDenied, final_, never,
        "No agreement with that id covers this caller.",
        "Use the agreement of the caller's own country and authority.";
    AgreementNotInForce = "AGREEMENT_NOT_IN_FORCE", PermissionDenied, final_, never,
        "The agreement is suspended, has ended, is outside its validity period, or no longer covers the caller.",
        "Stop using it. If `faults` holds `PURGE_ORDERED`, purge your copies (docs/agreements.md).";
    PurposeNotAllowed = "PURPOSE_NOT_ALLOWED", PermissionDenied, final_, never,
        "The agreement does not allow the purpose of this call.",
        "Use a purpose that the agreement lists.";
    LevelNotAllowed = "LEVEL_NOT_ALLOWED", PermissionDenied, final_, never,
        "The caller may not use this read level.",
        "Omit the level, or request linearizable, session or bounded.";
    NotOwner = "NOT_OWNER", PermissionDenied, final_, never,
        "The caller can see the alert but does not own it.",
        "Contact the owner; the alert has the contact details.";
    NotFound = "NOT_FOUND", NotFound, final_, never,
        "The record does not exist, or is not visible to the caller.",
        "Check the id. Both cases deliberately return the same error.";
    AlreadyExists = "ALREADY_EXISTS", AlreadyExists, final_, never,
        "The id is already in use.",
        "Read the existing record.";
    DuplicateSource = "DUPLICATE_SOURCE", AlreadyExists, final_, never,
        "The source system and reference belong to another alert of that owner, or to one that was transferred to \
         another owner.",
        "Update that alert, or use another reference.";
    VersionConflict = "VERSION_CONFLICT", Aborted, final_, never,
        "The current version is not the expected version.",
        "Get the record, review what changed, and update again.";
    OlderSource = "OLDER_SOURCE", FailedPrecondition, final_, never,
        "The store holds a newer version from the same source.",
        "Send the current source version, or skip the record.";
    WrongState = "WRONG_STATE", FailedPrecondition, final_, never,
        "The record's state does not allow this operation.",
        "Get the record and check its state.";
    LimitReached = "LIMIT_REACHED", FailedPrecondition, final_, never,
        "A limit on the record, or on its unanswered hits, has been reached.",
        "Remove what is no longer needed from the record. For hits, wait until the owner has answered some.";
    RequestIdReused = "REQUEST_ID_REUSED", FailedPrecondition, final_, never,
        "The request id was already used for a different request.",
        "Use a new sequence number for each new request.";
    RequestExpired = "REQUEST_EXPIRED", FailedPrecondition, final_, maybe,
        "The request id is outside the deduplication window, so an earlier attempt may have been applied.",
        "Read the record to check, then use a new request id if the write is still needed.";
    TokenInvalid = "TOKEN_INVALID", InvalidArgument, final_, never,
        "A token or cursor was not issued by this cluster for this use, or was altered.",
        "Start again without it.";
    TokenEpoch = "TOKEN_EPOCH", FailedPrecondition, final_, never,
        "The token was issued before the store was restored from a backup.",
        "Start again without it. Data read before the restore may be gone.";
    TokenFromFuture = "TOKEN_FROM_FUTURE", FailedPrecondition, final_, never,
        "The token refers to a revision that the cluster has not reached.",
        "Start again without it.";
    NoLeader = "NO_LEADER", Unavailable, retry, never,
        "No leader was found in time. Nothing was written. If this persists, there is no quorum; see \
         docs/operating.md#lost-quorum.",
        "Retry on any node.";
    NotLeader = "NOT_LEADER", Unavailable, retry, never,
        "This node is not the leader and could not forward the request. Nothing was written.",
        "Retry on the node in `leader`.";
    RulesChanged = "RULES_CHANGED", Unavailable, retry, never,
        "The rules changed while the write was in flight, and the deadline left no time to retry. Nothing was written.",
        "Retry.";
    MaybeApplied = "MAYBE_APPLIED", Unavailable, retry, maybe,
        "The outcome of the write is unknown.",
        "Retry with the same request id; the write is applied at most once.";
    DeadlineExceeded = "DEADLINE_EXCEEDED", DeadlineExceeded, retry, never,
        "The deadline passed before the response was ready. A write may have been applied if `maybe_applied` is set.",
        "Retry with a longer deadline or on another node. Retry a write with the same request id.";
    Overloaded = "OVERLOADED", ResourceExhausted, retry, never,
        "A queue on the node is full. Nothing was written.",
        "Wait for `retry_after`, then retry.";
    QuotaExceeded = "QUOTA_EXCEEDED", ResourceExhausted, retry, never,
        "The quota of the caller or the agreement is exhausted. Nothing was written.",
        "Wait for `retry_after`. Do not switch nodes to avoid the quota.";
    DiskFull = "DISK_FULL", ResourceExhausted, final_, never,
        "A disk of the cluster is nearly full, so new alerts, imports and attachments are refused.",
        "Tell the operator, and repeat the write once space is free. Searches and other writes still work.";
    NodeNotReady = "NODE_NOT_READY", Unavailable, retry, never,
        "The node is not ready: no quorum has confirmed its state since it started, it is installing a snapshot, or it \
         is not in a cluster.",
        "Retry on another node.";
    Behind = "BEHIND", Unavailable, retry, never,
        "The node is too far behind for the requested freshness.",
        "Retry on another node.";
    NoQuorum = "NO_QUORUM", Unavailable, retry, never,
        "The requested freshness cannot be confirmed because no quorum is reachable.",
        "Retry on another node. National callers may request the local level.";
    Stopping = "STOPPING", Unavailable, retry, never,
        "The node is stopping. Nothing was written.",
        "Retry on another node.";
    AuditUnavailable = "AUDIT_UNAVAILABLE", Unavailable, retry, never,
        "The audit record could not be made durable, so the response was withheld. A write may have been applied if \
         `maybe_applied` is set.",
        "Retry on another node. Retry a write with the same request id.";
    SourceUnavailable = "SOURCE_UNAVAILABLE", Unavailable, final_, never,
        "The live source that holds the alert gave no usable response. A hit report or message may have reached it if \
         `maybe_applied` is set.",
        "Try again later; another node would not help. Repeat a write with the same request id.";
    SourceRefused = "SOURCE_REFUSED", FailedPrecondition, final_, never,
        "The live source that holds the alert refused the call, or does not support it.",
        "Read the message, and contact the alert's owner directly.";
    AdminRefused = "ADMIN_REFUSED", FailedPrecondition, final_, never,
        "The cluster's state does not allow this administrative action.",
        "Read the message and check the cluster status.";
    Unimplemented = "UNIMPLEMENTED", Unimplemented, final_, never,
        "The leader's release, or the cluster's feature version, does not support this call.",
        "Avoid the call until the upgrade is finalised.";
    Internal = "INTERNAL", Internal, final_, never,
        "The node had an internal error.",
        "Report it with the search id. The node's log has the details.";
}

/// An error on its way to the caller. Its message is one sentence without personal data.
#[derive(Debug, Clone, PartialEq)]
pub struct ApiError {
    pub code: ErrorCode,
    pub message: String,
    pub maybe_applied: bool,
    pub retry_after: Option<Duration>,
    pub leader: Option<pb::LeaderHint>,
    pub faults: Vec<pb::Fault>,
}

/// The result of the services' own functions. Boxed: the error path is rare and the success path hot.
pub type ApiResult<T> = Result<T, Box<ApiError>>;

impl ApiError {
    /// An error with its sentence.
    pub fn new(code: ErrorCode, message: impl Into<String>) -> Box<Self> {
        Box::new(Self {
            code,
            message: message.into(),
            maybe_applied: code.row().maybe_applied,
            retry_after: None,
            leader: None,
            faults: Vec::new(),
        })
    }

    /// An error with the sentence of its table row.
    pub fn plain(code: ErrorCode) -> Box<Self> {
        Self::new(code, code.row().meaning)
    }

    /// Faults of the request, all at once.
    pub fn faulty(code: ErrorCode, faults: Vec<pb::Fault>) -> Box<Self> {
        let blocking: Vec<&pb::Fault> = faults.iter().filter(|fault| !fault.warning).collect();
        let first =
            blocking.first().map_or_else(String::new, |fault| format!("{}: {}", fault.field_path, fault.message));
        let message = match blocking.len() {
            0 | 1 => first,
            more => format!("{first} (and {} more)", more - 1),
        };
        Box::new(Self { faults, ..*Self::new(code, message) })
    }

    /// Refuses when any of the faults blocks; gives back the warnings. `path` is where in the request they are.
    pub(crate) fn unless_valid(code: ErrorCode, path: &str, faults: Vec<pb::Fault>) -> ApiResult<Vec<pb::Fault>> {
        let inside = |fault: pb::Fault| {
            let field_path = [path, &fault.field_path].into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>();
            pb::Fault { field_path: field_path.join("."), ..fault }
        };
        let faults: Vec<_> = faults.into_iter().map(inside).collect();
        if fault::blocks(&faults) { Err(Self::faulty(code, faults)) } else { Ok(faults) }
    }

    /// One fault of the request.
    pub fn field(field_path: &str, code: &str, message: impl Into<String>) -> Box<Self> {
        Self::faulty(ErrorCode::RequestInvalid, vec![fault(field_path, code, message)])
    }

    /// The record is not there, or not for this caller: the two answer alike.
    pub fn not_found(what: &str) -> Box<Self> {
        Self::new(ErrorCode::NotFound, format!("there is no such {what}"))
    }

    /// The cluster is being formed.
    pub(crate) fn not_founded() -> Box<Self> {
        Self::new(ErrorCode::NodeNotReady, "the cluster is still being initialised and has no rules yet; retry shortly")
    }

    /// A broken rule of the node's own. The details go to the log, not to the caller.
    pub fn internal(detail: impl std::fmt::Display) -> Box<Self> {
        tracing::error!(%detail, "internal error");
        Self::plain(ErrorCode::Internal)
    }

    /// What rides in the status details, or in an answer.
    pub fn detail(&self) -> pb::ErrorDetail {
        let row = self.code.row();
        pb::ErrorDetail {
            code: row.name.into(),
            message: self.message.clone(),
            retryable: row.retryable,
            maybe_applied: self.maybe_applied,
            retry_after: self.retry_after.map(duration),
            leader: self.leader.clone(),
            faults: self.faults.clone(),
        }
    }
}

/// As the contract's duration.
pub fn duration(duration: Duration) -> prost_types::Duration {
    prost_types::Duration {
        seconds: duration.as_secs().min(i64::MAX as u64) as i64,
        nanos: duration.subsec_nanos() as i32,
    }
}

impl From<Box<ApiError>> for Status {
    fn from(error: Box<ApiError>) -> Self {
        let mut detail = error.detail();
        detail.faults = fitting(detail.faults);
        alert_proto::status::with_detail(error.code.row().grpc, error.message, &detail)
    }
}

/// As many faults as headers have room for, those that block first. The last one says how many were left out.
fn fitting(mut faults: Vec<pb::Fault>) -> Vec<pb::Fault> {
    faults.sort_by_key(|fault| fault.warning);
    let mut bytes = 0;
    let kept = faults
        .iter()
        .take_while(|fault| {
            bytes += fault.encoded_len();
            bytes <= REFUSAL_FAULTS_BYTES_MAX
        })
        .count();
    let left_out = faults.len() - kept;
    if left_out > 0 {
        faults.truncate(kept);
        let message = format!("{left_out} more; call Validate to list all validation errors of a record");
        faults.push(fault::warning("", "MORE_FAULTS", message));
    }
    faults
}

/// The detail inside a status, for those who pass errors on.
pub fn detail_of(status: &Status) -> Option<pb::ErrorDetail> {
    alert_proto::status::error_detail(status)
}

impl From<ViewError> for Box<ApiError> {
    fn from(error: ViewError) -> Self {
        ApiError::internal(error)
    }
}

impl From<ReadError> for Box<ApiError> {
    fn from(error: ReadError) -> Self {
        let code = match error {
            ReadError::NotReady { .. } => ErrorCode::NodeNotReady,
            // By how much would tell partners how much changes.
            ReadError::Behind { .. } => return ApiError::plain(ErrorCode::Behind),
            ReadError::TokenFromFuture => ErrorCode::TokenFromFuture,
            ReadError::NoQuorum => ErrorCode::NoQuorum,
            ReadError::DeadlineExceeded => ErrorCode::DeadlineExceeded,
            ReadError::Stopped => ErrorCode::Stopping,
        };
        ApiError::new(code, error.to_string())
    }
}

impl From<ProposeError> for Box<ApiError> {
    fn from(error: ProposeError) -> Self {
        let message = error.to_string();
        let (code, leader, retry_after) = match error {
            ProposeError::NoLeader => (ErrorCode::NoLeader, None, None),
            ProposeError::NotLeader { hint } => (ErrorCode::NotLeader, hint, None),
            ProposeError::MaybeApplied => (ErrorCode::MaybeApplied, None, None),
            ProposeError::Overloaded { retry_after } => (ErrorCode::Overloaded, None, Some(retry_after)),
            ProposeError::DeadlineExceeded => (ErrorCode::DeadlineExceeded, None, None),
            ProposeError::Stopped => (ErrorCode::Stopping, None, None),
        };
        Box::new(ApiError { leader, retry_after, ..*ApiError::new(code, message) })
    }
}

impl From<AuditError> for Box<ApiError> {
    fn from(error: AuditError) -> Self {
        match error {
            AuditError::Overloaded => ApiError::new(ErrorCode::Overloaded, error.to_string()),
            AuditError::Unwritable(_) | AuditError::Unreadable(_) => {
                tracing::error!(%error, "the audit log is unavailable");
                ApiError::plain(ErrorCode::AuditUnavailable)
            }
        }
    }
}

impl From<AdminError> for Box<ApiError> {
    fn from(error: AdminError) -> Self {
        let message = error.to_string();
        match error {
            AdminError::NotLeader { hint } => {
                Box::new(ApiError { leader: hint, ..*ApiError::new(ErrorCode::NotLeader, message) })
            }
            AdminError::Refused(_) => ApiError::new(ErrorCode::AdminRefused, message),
            AdminError::UnknownNode(_) => ApiError::new(ErrorCode::NotFound, message),
            AdminError::Invalid(_) => ApiError::new(ErrorCode::RequestInvalid, message),
            AdminError::DeadlineExceeded => {
                Box::new(ApiError { maybe_applied: true, ..*ApiError::new(ErrorCode::DeadlineExceeded, message) })
            }
            AdminError::Unsettled => {
                Box::new(ApiError { maybe_applied: true, ..*ApiError::new(ErrorCode::MaybeApplied, message) })
            }
            AdminError::NotReady(_) => ApiError::new(ErrorCode::NodeNotReady, message),
            AdminError::Failed(_) => {
                tracing::error!(%message, "administrative action failed");
                ApiError::new(ErrorCode::Internal, message)
            }
        }
    }
}

/// What the state machine refused, as the caller is told. `NotOwner` needs to know whether the caller sees the record
/// and is mapped by the writer, after asking the visibility function.
impl From<Rejection> for Box<ApiError> {
    fn from(rejection: Rejection) -> Self {
        match rejection {
            Rejection::NotFound => ApiError::not_found("record"),
            Rejection::AlreadyExists => ApiError::plain(ErrorCode::AlreadyExists),
            Rejection::VersionConflict { current } => ApiError::new(
                ErrorCode::VersionConflict,
                format!("version conflict: the current version is {current}; get the record and update again"),
            ),
            Rejection::DuplicateSource => ApiError::plain(ErrorCode::DuplicateSource),
            Rejection::OlderSource { current } => ApiError::new(
                ErrorCode::OlderSource,
                format!("the source version is too old: the store holds source version {current}"),
            ),
            Rejection::WrongState { state } => ApiError::new(
                ErrorCode::WrongState,
                match pb::AlertState::try_from(state) {
                    Ok(pb::AlertState::Unspecified) | Err(_) => {
                        "the record's current state does not allow this operation".into()
                    }
                    Ok(state) => WrongState { state }.to_string(),
                },
            ),
            Rejection::NotOwner => ApiError::plain(ErrorCode::NotOwner),
            Rejection::UnknownCode { field_path, list, value } => ApiError::faulty(
                ErrorCode::UnknownCode,
                vec![fault(&field_path, "UNKNOWN_CODE", format!("'{value}' is not in the list '{list}'"))],
            ),
            Rejection::LimitReached { what } => {
                ApiError::new(ErrorCode::LimitReached, format!("limit reached: {what}"))
            }
            Rejection::Invalid { field_path, message } => {
                let code = rejections::code(&message);
                ApiError::faulty(
                    ErrorCode::RequestInvalid,
                    vec![fault(&field_path, code, rejections::wording(message))],
                )
            }
            Rejection::HeldBack { is_guess } => {
                ApiError::faulty(ErrorCode::RequestInvalid, vec![rejections::held_back(is_guess)])
            }
            Rejection::RequestIdReused => ApiError::plain(ErrorCode::RequestIdReused),
            Rejection::RequestExpired => ApiError::plain(ErrorCode::RequestExpired),
            Rejection::NotFounded => ApiError::not_founded(),
            Rejection::RulesChanged => ApiError::plain(ErrorCode::RulesChanged),
        }
    }
}

/// The table of docs/errors.md, as Markdown.
#[cfg(test)]
fn table() -> String {
    let mut text = String::from(
        "| code | gRPC code | retry | may have been applied | meaning | what to do |\n|---|---|---|---|---|---|\n",
    );
    for code in ErrorCode::ALL {
        let row = code.row();
        let yes_no = |yes: bool| if yes { "yes" } else { "no" };
        text += &format!(
            "| `{}` | {} | {} | {} | {} | {} |\n",
            row.name,
            grpc_name(row.grpc),
            yes_no(row.retryable),
            yes_no(row.maybe_applied),
            row.meaning,
            row.what_to_do
        );
    }
    text
}

/// A gRPC code as the specification writes it.
pub fn grpc_name(code: Code) -> &'static str {
    match code {
        Code::Ok => "OK",
        Code::Cancelled => "CANCELLED",
        Code::Unknown => "UNKNOWN",
        Code::InvalidArgument => "INVALID_ARGUMENT",
        Code::DeadlineExceeded => "DEADLINE_EXCEEDED",
        Code::NotFound => "NOT_FOUND",
        Code::AlreadyExists => "ALREADY_EXISTS",
        Code::PermissionDenied => "PERMISSION_DENIED",
        Code::ResourceExhausted => "RESOURCE_EXHAUSTED",
        Code::FailedPrecondition => "FAILED_PRECONDITION",
        Code::Aborted => "ABORTED",
        Code::OutOfRange => "OUT_OF_RANGE",
        Code::Unimplemented => "UNIMPLEMENTED",
        Code::Internal => "INTERNAL",
        Code::Unavailable => "UNAVAILABLE",
        Code::DataLoss => "DATA_LOSS",
        Code::Unauthenticated => "UNAUTHENTICATED",
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn the_documentation_lists_every_code_as_the_node_answers_it() {
        let document = include_str!("../../../../docs/errors.md");
        assert!(document.contains(&table()), "docs/errors.md needs this table:\n{}", table());
    }

    #[test]
    fn codes_have_names_of_their_own() {
        let names: BTreeSet<_> = ErrorCode::ALL.iter().map(|code| code.row().name).collect();
        assert_eq!(names.len(), ErrorCode::ALL.len());
    }

    #[test]
    fn an_error_survives_the_wire() {
        let error = ApiError {
            leader: Some(pb::LeaderHint { node_id: 2, address: "b:1".into(), term: 7 }),
            retry_after: Some(Duration::from_millis(1500)),
            ..*ApiError::plain(ErrorCode::NotLeader)
        };
        let expected = error.detail();
        let status = Status::from(Box::new(error));
        assert_eq!(status.code(), Code::Unavailable);
        assert_eq!(detail_of(&status), Some(expected));
    }

    #[test]
    fn no_fault_that_blocks_is_left_out_for_warnings() {
        let mut faults = vec![fault::warning("core.reason", "UNUSUAL", "rarely right"); 1000];
        faults.push(fault("core.owner", "REQUIRED", "who answers for it"));
        let told = detail_of(&ApiError::faulty(ErrorCode::RecordInvalid, faults).into()).unwrap().faults;
        assert_eq!(told[0].field_path, "core.owner");
        let last = told.last().unwrap();
        assert!(last.message.starts_with(&format!("{} more", 1001 - (told.len() - 1))), "{last:?}");
    }
}
