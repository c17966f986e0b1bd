//! Omits the verdict from the JSON of search results, for callers that cannot parse it.

use serde_json::Value;

use crate::api::errors::{ApiError, ApiResult};

pub const FIELDS: [&str; 2] = ["verdict", "reasons"];

/// Whether search results have `verdict` and `reasons`. Strict clients of release 0.2.0 reject these fields.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdicts {
    Included,
    Omitted,
}

/// `json` is a message of the type `name`.
pub fn filter(name: &str, json: Vec<u8>, verdicts: Verdicts) -> ApiResult<Vec<u8>> {
    if verdicts == Verdicts::Included || !matches!(name, "SearchResponse" | "SearchBatchResponse") {
        return Ok(json);
    }
    let mut value: Value = serde_json::from_slice(&json).map_err(ApiError::internal)?;
    omit(&mut value);
    value.get_mut("answers").and_then(Value::as_array_mut).into_iter().flatten().for_each(omit);
    serde_json::to_vec(&value).map_err(ApiError::internal)
}

fn omit(result: &mut Value) {
    if let Some(fields) = result.as_object_mut() {
        fields.retain(|name, _| !FIELDS.contains(&name.as_str()));
    }
}

#[cfg(test)]
mod tests {
    use alert_core::pb;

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
            assert_eq!(encode("SearchResponse", alert_proto::encode(&one))["verdict"], verdict);
            let answers = vec![pb::KeyedAnswer { sources, ..Default::default() }, pb::KeyedAnswer::default()];
            let batch =
                encode("SearchBatchResponse", alert_proto::encode(&pb::SearchBatchResponse { answer, answers }));
            assert_eq!(batch["answers"][0]["verdict"], verdict);
            assert_eq!(batch["answers"][1]["reasons"][0], "no source was searched");
        }
    }
}
