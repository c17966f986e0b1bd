//! Adds the verdict to the JSON of search results, so that no caller has to derive it.

use alert_core::pb;
use alert_proto::Findings;
use prost::Message;
use serde_json::Value;

use crate::api::errors::{ApiError, ApiResult};

/// Whether search results have `verdict` and `reasons`. Strict clients of release 0.2.0 reject these fields.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdicts {
    Included,
    Omitted,
}

/// `protobuf` and `json` are the same message, of the type `name`. Any other than a search result stays as it is.
pub fn add(name: &str, protobuf: &[u8], json: Vec<u8>, verdicts: Verdicts) -> ApiResult<Vec<u8>> {
    if verdicts == Verdicts::Omitted || !matches!(name, "SearchResponse" | "SearchBatchResponse") {
        return Ok(json);
    }
    let mut value: Value = serde_json::from_slice(&json).map_err(ApiError::internal)?;
    if name == "SearchResponse" {
        let response = pb::SearchResponse::decode(protobuf).map_err(ApiError::internal)?;
        set(&mut value, Findings::of(&response.sources, response.answer.as_ref()));
    } else {
        let part = pb::SearchBatchResponse::decode(protobuf).map_err(ApiError::internal)?;
        for (result, answer) in value["answers"].as_array_mut().into_iter().flatten().zip(&part.answers) {
            set(result, Findings::of_batch(answer, part.answer.as_ref()));
        }
    }
    serde_json::to_vec(&value).map_err(ApiError::internal)
}

fn set(result: &mut Value, findings: Findings) {
    result["verdict"] = findings.verdict().into();
    result["reasons"] = findings.reasons.into();
}

#[cfg(test)]
mod tests {
    use super::{super::json, *};

    #[test]
    fn a_node_without_a_quorum_never_says_no_hit() {
        let encode = |name, bytes: Vec<u8>| -> Value {
            serde_json::from_slice(&json::encode(json::message(name), &bytes, Verdicts::Included).unwrap()).unwrap()
        };
        for (without_quorum, verdict) in [(false, "NO_HIT"), (true, "NOT_FULLY_SEARCHED")] {
            let answer = Some(pb::AnswerContext { without_quorum, ..Default::default() });
            let sources = vec![pb::SourceAnswer { status: pb::SourceStatus::Complete.into(), ..Default::default() }];
            let one = pb::SearchResponse { answer: answer.clone(), sources: sources.clone(), ..Default::default() };
            assert_eq!(encode("SearchResponse", one.encode_to_vec())["verdict"], verdict);
            let answers = vec![pb::KeyedAnswer { sources, ..Default::default() }, pb::KeyedAnswer::default()];
            let batch = encode("SearchBatchResponse", pb::SearchBatchResponse { answer, answers }.encode_to_vec());
            assert_eq!(batch["answers"][0]["verdict"], verdict);
            assert_eq!(batch["answers"][1]["reasons"][0], "no source was searched");
        }
    }
}
