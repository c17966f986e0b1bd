//! Converts API messages to and from protobuf's canonical JSON: lowerCamelCase names, enum names, RFC 3339 times and
//! base64 bytes.

use alert_proto::{
    json::{CONTRACT, Cause, Defaults, Invalid, Values, Writer, transcode},
    v1 as pb,
};
use prost::Message;
use prost_reflect::MessageDescriptor;
use thiserror::Error;

/// The text is not a valid message of the requested type.
#[derive(Debug, Clone, Error, PartialEq, Eq)]
#[error("{field_path}{}{message} at line {line} column {column}", if field_path.is_empty() { "" } else { ": " })]
#[non_exhaustive]
pub struct JsonError {
    /// The field, as in [`pb::Fault::field_path`]; empty for the message as a whole.
    pub field_path: String,
    /// The cause, without field and position.
    pub message: String,
    /// The line of the text, counted from 1.
    pub line: usize,
    /// The byte within that line, counted from 1.
    pub column: usize,
    /// True if the limit of [`from_str_within`] was exceeded.
    pub is_too_large: bool,
}

/// A message that this module can convert.
pub trait JsonMessage: Message + Default {
    /// The message's name within its protobuf package.
    const NAME: &'static str;
}

macro_rules! json_messages {
    ($($name:ident),* $(,)?) => { $( impl JsonMessage for pb::$name { const NAME: &'static str = stringify!($name); } )* };
}

json_messages!(
    Agreement,
    AgreementResponse,
    CopiesResponse,
    ClusterQuotaResponse,
    DecisionReviews,
    RestrictedAlerts,
    ApprovalRule,
    ChangeLimit,
    Preview,
    Runs,
    UndoOutcome,
    Comparisons,
    Inbox,
    Recipients,
    ExchangeResponse,
    ExchangeRules,
    HitDeliveries,
    FeedEvent,
    Alert,
    AlertRecord,
    Candidate,
    ErrorDetail,
    Fault,
    GetResponse,
    HistoryEntry,
    HistoryResponse,
    InitResponse,
    JoinResponse,
    ListAgreementsResponse,
    ListResponse,
    ListSourcesResponse,
    MembershipResponse,
    Rules,
    RulesResponse,
    SearchRequest,
    SearchResponse,
    SetTimeResponse,
    LayoutChanges,
    StatusResponse,
    Topology,
    TransferLeaderResponse,
    TriggerSnapshotResponse,
    VerifyAuditResponse,
    WriteResponse,
    AuditCoverage,
    AuditGap,
    AcceptedAuditGap,
    AcceptAuditGapResponse,
    AuditRecord,
    AuditRecords,
    RetireAuditResponse,
    LinkResponse,
    ValidateResponse,
    AttachmentReference,
    AuditAnchorsResponse,
    CheckDuplicatesResponse,
    HitReport,
    HitResponse,
    ListHitsResponse,
    PutAttachmentResponse,
    StatisticsResponse,
    Versions,
    FinaliseUpgradeResponse,
    AcceptLossResponse,
    MayStopResponse,
    AccessReport,
    RevokedCertificates,
    CallerIdentity,
    AddedCallers,
    CallerChange,
    StoredOfficerPolicy,
    OfficerPolicyChange,
    Expiries,
    Sites,
    Finding,
    ListFindingsResponse,
    Hit,
    CandidateChange,
    WatchListResponse,
    MayStopTogetherResponse,
    Observation,
    AcknowledgedWarnings,
);

fn descriptor<M: JsonMessage>() -> MessageDescriptor {
    let name = format!("alertstore.v1.{}", M::NAME);
    CONTRACT.get_message_by_name(&name).expect("every message named here is one of the contracts")
}

/// Parses one message. Unknown fields and repeated keys are errors, so that no value is lost silently.
///
/// Beyond the canonical form, a plain string can stand for a code (`"category": "missing"`), a country (`"GB"`), a date
/// (`"23/11/1987"`, see [`pb::PartialDate`]), a time at midnight UTC, or an enum value (`"person"`).
///
/// # Errors
/// [`JsonError`] with the field and position, if the text is not JSON or does not match the message type.
pub fn from_str<M: JsonMessage>(text: &str) -> Result<M, JsonError> {
    let mut entries_left = usize::MAX;
    from_str_within(text, &mut entries_left)
}

/// [`from_str`] for untrusted text. An empty list entry takes three bytes in JSON and up to a kilobyte in memory, so
/// the text's length does not bound the message's size. Each list entry is subtracted from `entries_left`.
///
/// # Errors
/// As [`from_str`], or the lists have more than `entries_left` entries in total.
pub fn from_str_within<M: JsonMessage>(text: &str, entries_left: &mut usize) -> Result<M, JsonError> {
    let bytes = transcode(&descriptor::<M>(), text.as_bytes(), entries_left, Values::Quoted);
    let bytes = bytes.map_err(|Invalid { cause, field_path, message, line, column, .. }| JsonError {
        field_path,
        message,
        line,
        column,
        is_too_large: cause == Cause::TooMany,
    })?;
    M::decode(bytes.as_slice()).map_err(|error| JsonError {
        field_path: String::new(),
        message: error.to_string(),
        line: 1,
        column: 1,
        is_too_large: false,
    })
}

fn writer<M: JsonMessage>() -> &'static Writer {
    Writer::of(M::NAME).expect("every message named here is one of the contracts")
}

const WELL_FORMED: &str = "a message matches its own descriptor";

/// Serialises the message on one line, omitting fields with default values.
pub fn to_string<M: JsonMessage>(message: &M) -> String {
    serde_json::to_string(&writer::<M>().json(&message.encode_to_vec(), Defaults::Omitted)).expect(WELL_FORMED)
}

/// Converts the message to a JSON value, for embedding in a larger one.
pub fn to_value<M: JsonMessage>(message: &M) -> serde_json::Value {
    serde_json::to_value(writer::<M>().json(&message.encode_to_vec(), Defaults::Omitted)).expect(WELL_FORMED)
}

/// Serialises the message as indented JSON.
pub fn to_string_pretty<M: JsonMessage>(message: &M) -> String {
    serde_json::to_string_pretty(&writer::<M>().json(&message.encode_to_vec(), Defaults::Omitted)).expect(WELL_FORMED)
}

/// Returns the request stored in an audit record, as JSON. `None` if the record holds only a hash, or if this build
/// does not know the request type.
pub fn asked(record: &pb::AuditRecord) -> Option<serde_json::Value> {
    if record.asked.is_empty() && !record.asked_hash.is_empty() {
        return None;
    }
    let name = alert_base::operations::audited_request(record)?;
    serde_json::to_value(Writer::of(name)?.json(&record.asked, Defaults::Omitted)).ok()
}

#[cfg(test)]
mod tests {
    use prost_reflect::DynamicMessage;

    use super::*;

    #[test]
    fn an_alert_comes_back_from_its_json_unchanged() {
        let alert = pb::Alert {
            id: "0190a7c8-0000-7000-8000-000000000001".into(),
            core: Some(pb::Core {
                source: Some(pb::Source { system: "UK".into(), source_version: 7, ..Default::default() }),
                subject_kind: pb::SubjectKind::Person as i32,
                valid_from: Some(prost_types::Timestamp { seconds: 1_700_000_000, nanos: 0 }),
                ..Default::default()
            }),
            ..Default::default()
        };
        let text = to_string(&alert);
        assert!(text.contains(r#""subjectKind":"SUBJECT_KIND_PERSON""#), "{text}");
        assert!(text.contains(r#""validFrom":"2023-11-14T22:13:20Z""#), "{text}");
        assert_eq!(from_str::<pb::Alert>(&text).unwrap(), alert);
        assert_eq!(from_str::<pb::Alert>(&to_string_pretty(&alert)).unwrap(), alert);
    }

    fn shown(operation: &str, asked: Vec<u8>) -> Option<serde_json::Value> {
        super::asked(&pb::AuditRecord { operation: operation.into(), asked, ..Default::default() })
    }

    /// A message with a value in every field but its context, which the audit log keeps apart.
    fn filled(message: MessageDescriptor) -> DynamicMessage {
        use prost_reflect::{Kind, Value};
        let mut filled = DynamicMessage::new(message.clone());
        for field in message.fields().filter(|field| field.name() != "context" && !field.is_map()) {
            let value = match field.kind() {
                Kind::String => Value::String(field.name().into()),
                Kind::Bytes => Value::Bytes(vec![7].into()),
                Kind::Bool => Value::Bool(true),
                Kind::Uint32 => Value::U32(7),
                Kind::Uint64 | Kind::Fixed64 => Value::U64(7),
                Kind::Enum(_) => Value::EnumNumber(1),
                other => Value::default_value(&other),
            };
            filled.set_field(&field, if field.is_list() { Value::List(vec![value]) } else { value });
        }
        filled
    }

    #[test]
    fn the_request_of_every_operation_is_shown_as_it_was_sent() {
        for operation in alert_base::operations::ALL {
            // A scoped search is audited as the search that it carries.
            let name = operation.request.trim_start_matches("Scoped");
            let request = filled(CONTRACT.get_message_by_name(&format!("alertstore.v1.{name}")).unwrap());
            let sent = Some(serde_json::to_value(&request).unwrap());
            assert_eq!(shown(operation.name, request.encode_to_vec()), sent, "{}", operation.method);
            assert_eq!(shown(&format!("live-{}", operation.name), request.encode_to_vec()), sent);
        }
        assert_eq!(shown("scheduled-backup", Vec::new()), None);
    }

    #[test]
    fn a_stored_put_source_record_is_told_apart_by_its_fields() {
        use serde_json::json;
        let (source, sync) = (String::from("UK"), Some(pb::SourceSync::default()));
        let gap = pb::PutSourceGapRequest { source: source.clone(), ..Default::default() };
        let clean = pb::PutSourceGapRequest { replaces: Some(9), sync, ..gap.clone() };
        let missing = pb::PutSourceGapRequest { missing: 2, ..gap };
        let put = pb::PutSourceRequest { source, ..Default::default() };
        let max_age = Some(prost_types::Duration::default());
        for (asked, expected) in [
            (clean.encode_to_vec(), json!({"source": "UK", "replaces": "9", "sync": {}})),
            (missing.encode_to_vec(), json!({"source": "UK", "missing": "2"})),
            (
                pb::PutSourceRequest { forget: true, ..put.clone() }.encode_to_vec(),
                json!({"source": "UK", "forget": true}),
            ),
            (pb::PutSourceRequest { max_age, ..put.clone() }.encode_to_vec(), json!({"source": "UK", "maxAge": "0s"})),
            (pb::PutSourceRequest { sync, ..put }.encode_to_vec(), json!({"source": "UK", "sync": {}})),
        ] {
            assert_eq!(shown("put-source", asked), Some(expected));
        }
    }

    #[test]
    fn a_misspelt_field_is_named() {
        let error = from_str::<pb::Alert>(r#"{"core":{"subjectKint":1}}"#).unwrap_err();
        assert!(error.to_string().contains("subjectKint"), "{error}");
        assert!(from_str::<pb::Alert>("{} {}").is_err());
    }
}
