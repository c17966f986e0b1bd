//! Fills the `verdict` and `reasons` of search results as they are sent, so that they cannot contradict the rest.

use std::any::Any;

use prost::Message;

use crate::{Findings, v1 as pb};

/// Encodes a message as the services send it: each search result gets its verdict.
pub fn encode<M: Message + 'static>(mut message: M) -> Vec<u8> {
    fill_verdicts(&mut message);
    message.encode_to_vec()
}

/// Sets the verdicts that [`encode`] sets. Does nothing to a message without search results.
#[doc(hidden)]
pub fn fill_verdicts<M: 'static>(message: &mut M) {
    let (message, fields) = (message as &mut dyn Any, |it: Findings| (it.verdict().into(), it.reasons));
    if let Some(response) = message.downcast_mut::<pb::SearchResponse>() {
        (response.verdict, response.reasons) = fields(Findings::of(&response.sources, response.answer.as_ref()));
    } else if let Some(pb::SearchBatchResponse { answer, answers }) = message.downcast_mut() {
        for result in answers {
            (result.verdict, result.reasons) = fields(Findings::of_batch(result, answer.as_ref()));
        }
    } else if let Some(pb::WatchListResponse { answer, answers, .. }) = message.downcast_mut() {
        for result in answers.iter_mut().flat_map(|it| &mut it.result) {
            (result.verdict, result.reasons) = fields(Findings::of_batch(result, answer.as_ref()));
        }
    }
}
