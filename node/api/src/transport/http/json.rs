//! Reads requests and writes responses in the protobuf JSON mapping.

pub use alert_proto::json::CONTRACT;
use alert_proto::json::{Defaults, Values, Writer, transcode};
use alert_runtime::limits::JSON_ENTRIES_MAX;
use prost_reflect::MessageDescriptor;

use crate::errors::{ApiError, ApiResult};

const PUBLISHED: &str = "published messages are never removed";

/// The descriptor of a message of the package `alertstore.v1`.
pub fn message(name: &str) -> MessageDescriptor {
    CONTRACT.get_message_by_name(&format!("alertstore.v1.{name}")).expect(PUBLISHED)
}

/// Converts a request body to protobuf.
pub fn decode(descriptor: MessageDescriptor, json: &[u8]) -> ApiResult<Vec<u8>> {
    let mut entries_left = JSON_ENTRIES_MAX;
    transcode(&descriptor, json, &mut entries_left, Values::Withheld).map_err(|error| {
        let path = if error.field_path.is_empty() { "body" } else { &error.field_path };
        let message = format!("{} (line {}, column {})", error.message, error.line, error.column);
        ApiError::field(path, error.cause.code(), message)
    })
}

/// Converts the encoded message `name` to a response body, with its default values.
pub fn encode(name: &str, message: &[u8]) -> ApiResult<Vec<u8>> {
    let (writer, mut json) = (Writer::of(name).expect(PUBLISHED), Vec::with_capacity(512 + 2 * message.len()));
    serde_json::to_writer(&mut json, &writer.json(message, Defaults::Written)).map_err(ApiError::internal)?;
    Ok(json)
}

#[cfg(test)]
mod tests {
    use alert_core::pb;
    use alert_test_support::requests::person;
    use prost::Message;
    use prost_reflect::FieldDescriptor;

    use super::*;

    #[test]
    fn a_record_can_be_sent_back_as_it_was_received() {
        let protobuf = person(1, "arrest").encode_to_vec();
        let json = encode("Alert", &protobuf).unwrap();
        let returned = decode(message("Alert"), &json).unwrap();
        assert_eq!(pb::Alert::decode(returned.as_slice()).unwrap(), person(1, "arrest"));
    }

    #[test]
    fn a_node_without_a_quorum_never_says_no_hit() {
        let encode = |name, bytes: Vec<u8>| -> serde_json::Value {
            serde_json::from_slice(&encode(name, &bytes).unwrap()).unwrap()
        };
        for (without_quorum, verdict) in [(false, "NO_HIT"), (true, "NOT_FULLY_SEARCHED")] {
            let answer = Some(pb::AnswerContext { without_quorum, ..Default::default() });
            let sources = vec![pb::SourceAnswer { status: pb::SourceStatus::Complete.into(), ..Default::default() }];
            let one = pb::SearchResponse { answer: answer.clone(), sources: sources.clone(), ..Default::default() };
            assert_eq!(encode("SearchResponse", alert_proto::encode(one))["verdict"], verdict);
            let answers = vec![pb::KeyedAnswer { sources, ..Default::default() }, pb::KeyedAnswer::default()];
            let batch = encode("SearchBatchResponse", alert_proto::encode(pb::SearchBatchResponse { answer, answers }));
            assert_eq!(batch["answers"][0]["verdict"], verdict);
            assert_eq!(batch["answers"][1]["reasons"][0], "no source was searched");
        }
    }

    #[test]
    fn the_short_forms_of_alertctl_are_accepted() {
        let json = r#"{"context": {"purpose": "border-control"},
            "query": {"legs": ["person"], "person": {"birthDate": "23/11/1987", "nationalities": "SE"}}}"#;
        let bytes = decode(message("SearchRequest"), format!("\u{feff}{json}").as_bytes()).unwrap();
        let request = pb::SearchRequest::decode(bytes.as_slice()).unwrap();
        assert_eq!(request.context.unwrap().purpose, Some(pb::Code::new("purpose", "border-control")));
        let query = request.query.unwrap();
        assert_eq!(query.legs, [pb::Leg::Person as i32]);
        let person = query.person.unwrap();
        assert_eq!(person.birth_date, Some(pb::PartialDate::ymd(1987, 11, 23)));
        assert_eq!(person.nationalities, [pb::Party::new("SE")]);
    }

    /// The path and code of the validation error. Its text must not quote a value.
    fn fault(name: &str, json: &str) -> String {
        let error = decode(message(name), json.as_bytes()).unwrap_err();
        assert!(!["SECRET", "500000001"].iter().any(|value| format!("{error:?}").contains(value)), "{error:?}");
        format!("{} {}", error.faults[0].field_path, error.faults[0].code)
    }

    #[test]
    fn an_error_names_the_field_and_never_the_value() {
        for (json, expected) in [
            ("", "body MALFORMED"),
            ("null", "body MALFORMED"),
            (r#""SECRET""#, "body MALFORMED"),
            ("500000001", "body MALFORMED"),
            (r#"{"query": {"person": {"birthDate": "SECRET"}}}"#, "query.person.birth_date MALFORMED"),
            (r#"{"query": {"person": {"birthDate": 500000001}}}"#, "query.person.birth_date MALFORMED"),
            ("{} {}", "body MALFORMED"),
            (r#"{"query": {"mrz": "SECRET"#, "query.mrz MALFORMED"),
            (r#"{"query": {"person": {"name": "SECRET"}}}"#, "query.person.name UNKNOWN_FIELD"),
            (r#"{"query": {"person": {"names": "SECRET"}}}"#, "query.person.names MALFORMED"),
            (r#"{"query": {"person": {"names": ["SECRET", null]}}}"#, "query.person.names[1] MALFORMED"),
            (r#"{"query": {"person": {"birthDate": {"day": "SECRET"}}}}"#, "query.person.birth_date.day MALFORMED"),
            (r#"{"query": {"anyNumber": 500000001}}"#, "query.any_number MALFORMED"),
            (r#"{"query": {"legs": ["SECRET"]}}"#, "query.legs[0] MALFORMED"),
            (r#"{"query": {"mrz": "SECRET", "mrz": ""}}"#, "query.mrz DUPLICATE"),
            (r#"{"query": {"anyNumber": "SECRET", "any_number": null}}"#, "query.any_number DUPLICATE"),
            (r#"{"maxCandidates": -1}"#, "max_candidates MALFORMED"),
            (r#"{"read": {"bound": "SECRET"}}"#, "read.bound MALFORMED"),
            (r#"{"read": {"token": "SECRET!"}}"#, "read.token MALFORMED"),
        ] {
            assert_eq!(fault("SearchRequest", json), expected, "{json}");
        }
    }

    #[test]
    fn both_spellings_nulls_and_quoted_numbers_are_accepted() {
        let json = r#"{"max_candidates": "5", "read": null, "query": {"anyNumber": "1", "legs": [1, "LEG_PERSON"]}}"#;
        decode(message("SearchRequest"), json.as_bytes()).unwrap();
    }

    #[test]
    fn a_oneof_takes_one_field_and_a_map_each_key_once() {
        assert_eq!(fault("Object", r#"{"vehicle": {}, "numberPlate": {}}"#), "number_plate DUPLICATE");
        decode(message("Object"), br#"{"vehicle": null, "numberPlate": {}}"#).unwrap();
        let map = CONTRACT.all_messages().find_map(|message| message.fields().find(FieldDescriptor::is_map)).unwrap();
        let (parent, name) = (map.parent_message(), map.name());
        decode(parent.clone(), format!(r#"{{"{name}": {{"a": "", "b": ""}}}}"#).as_bytes()).unwrap();
        let twice = format!(r#"{{"{name}": {{"SECRET": "", "SECRET": ""}}}}"#);
        assert_eq!(fault(parent.name(), &twice), format!("{name} DUPLICATE"));
    }

    #[test]
    fn depth_and_number_of_values_are_bounded() {
        assert_eq!(fault("SearchRequest", &format!(r#"{{"sources": {}"#, "[".repeat(100_000))), "sources[0] MALFORMED");
        let queries = |count| format!(r#"{{"queries": [{}]}}"#, vec!["{}"; count].join(","));
        decode(message("SearchBatchRequest"), queries(JSON_ENTRIES_MAX).as_bytes()).unwrap();
        assert!(fault("SearchBatchRequest", &queries(JSON_ENTRIES_MAX + 1)).ends_with("TOO_MANY"));
    }
}
