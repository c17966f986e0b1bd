//! Formats responses for an officer: the match, its explanation, the action and the contact. Search output always says
//! whether the search was complete.
//!
//! The functions return text and print nothing. Text is wrapped at [`WIDTH`] columns. Stored text is escaped
//! ([`one_line`]), so it cannot imitate another line.

mod candidate;
mod details;
mod escape;
mod hit;
mod record;
mod sheet;
mod verdict;
mod words;

use alert_proto::{Findings, OlderData, v1 as pb};

pub use self::{
    candidate::{candidate, candidate_sheet},
    details::summary,
    escape::{escaped, harmless, one_line},
    hit::{Compared, differences, traveller},
    record::{link, record, record_sheet, subject},
    sheet::{Row, Sheet},
    verdict::Verdict,
    words::{country, date, fault, fault_in_words, name, party, time, wrap},
};
use crate::BatchAnswer;

/// Width of the formatted text, in columns.
pub const WIDTH: usize = 100;

/// The end of a shortened [`receipt`].
pub const ELLIPSIS: &str = "...";
const RECEIPT_CHARACTERS_SHOWN: usize = 16;

/// The warning shown with every response that was served without a quorum.
pub const CAUTION: &str = "CAUTION: answered without a quorum; newer alerts and cancellations may be missing.";

/// Formats a search response: verdict, candidates, warnings and the responding node.
///
/// ```
/// use alert_client::{pb, present};
/// let answer = pb::SearchResponse {
///     sources: vec![pb::SourceAnswer {
///         source: "UK".into(),
///         status: pb::SourceStatus::Complete as i32,
///         ..Default::default()
///     }],
///     ..Default::default()
/// };
/// assert!(present::search(&answer).starts_with("NO HIT: fully searched (UK)"));
/// ```
pub fn search(response: &pb::SearchResponse) -> String {
    let response = escaped(response);
    answers(&response.sources, &response.warnings, response.answer.as_ref())
}

/// Formats one result of a batch search, headed by the caller's key.
pub fn keyed(found: &BatchAnswer) -> String {
    format!("[{}] {}", one_line(&found.answer.key), result(found))
}

pub(crate) fn result(found: &BatchAnswer) -> String {
    let BatchAnswer { answer, context } = found;
    let (answer, context) = (escaped(answer), context.as_deref().map(escaped));
    match &answer.error {
        Some(error) => format!("NOT SEARCHED because {}: {}\n", error.code, error.message),
        None => answers(&answer.sources, &answer.warnings, context.as_ref()),
    }
}

/// Formats the gaps of a read.
pub fn gaps(gaps: &[crate::Gap]) -> String {
    if gaps.is_empty() {
        return "the store reports no gaps".to_owned();
    }
    let lines = gaps.iter().map(|gap| format!("\n  - {}", one_line(&gap.to_string())));
    format!("INCOMPLETE: alerts or changes may be missing{}", String::from_iter(lines))
}

/// The start of each line of [`not_asked`].
pub(crate) const NOT_ASKED: &str = "NOT ASKED: ";

/// One line for each source or sub-query that a search left out. Show them beside the verdict.
pub fn not_asked(warnings: &[pb::Fault]) -> impl Iterator<Item = String> {
    warnings
        .iter()
        .filter(|it| it.code == Findings::NOT_ASKED)
        .map(|it| format!("{NOT_ASKED}{}", one_line(&it.message)))
}

/// The start of [`older_data`].
pub(crate) const OLDER_DATA: &str = "OLDER DATA: ";

/// Says that a search used older data. The lines sort by time.
pub(crate) fn older_data(as_of: &prost_types::Timestamp) -> String {
    format!("{OLDER_DATA}changes after {} are missing; the store will check again", time(as_of))
}

/// One line for each warning of a search, except those of [`not_asked`].
pub fn query_notes(warnings: &[pb::Fault]) -> impl Iterator<Item = String> {
    warnings.iter().filter(|it| it.code != Findings::NOT_ASKED).map(fault)
}

/// The candidates of all sources, each with its source. Possible matches come last; otherwise the order is kept.
pub fn strong_first(sources: &[pb::SourceAnswer]) -> Vec<(&pb::SourceAnswer, &pb::Candidate)> {
    let mut all =
        Vec::from_iter(sources.iter().flat_map(|source| source.candidates.iter().map(move |it| (source, it))));
    all.sort_by_key(|(_, found)| found.rank().0);
    all
}

fn answers(sources: &[pb::SourceAnswer], warnings: &[pb::Fault], context: Option<&pb::AnswerContext>) -> String {
    let mut text = format!("{}\n", verdict::of_response(sources, context));
    if let Some(as_of) = OlderData::as_of(sources, context) {
        text = text.replacen("NO HIT:", "NO HIT IN OLDER DATA:", 1) + &older_data(&as_of) + "\n";
    } else if context.is_some_and(|context| context.without_quorum) {
        text.push_str(&format!("{CAUTION}\n"));
    }
    not_asked(warnings).for_each(|line| text.push_str(&format!("{line}\n")));
    let many_sources = sources.len() > 1;
    let mut number = 0;
    for (source, found) in strong_first(sources) {
        number += 1;
        let from = if many_sources { format!(" [{}]", source.source) } else { String::new() };
        text.push_str(&format!("\n{number}.{from} {}", candidate(found)));
    }
    if number > 0 {
        text.push_str("\nA candidate is not a hit: confirm the identity before you act.\n");
    }
    for warning in query_notes(warnings) {
        text.push_str(&format!("Note on the query: {warning}\n"));
    }
    if let Some(context) = context {
        text.push_str(&provenance(context));
    }
    text
}

/// A receipt for display. A partner's sealed receipt is longer than a line, so only its start is shown, followed by
/// [`ELLIPSIS`]. Other receipts are shown in full.
pub fn receipt(receipt: &str) -> String {
    if receipt.len() <= WIDTH {
        return receipt.to_owned();
    }
    receipt.chars().take(RECEIPT_CHARACTERS_SHOWN).chain(ELLIPSIS.chars()).collect()
}

/// Formats the responding node, the staleness and the receipt as one line in brackets.
pub fn provenance(context: &pb::AnswerContext) -> String {
    let mut parts = Vec::new();
    if !context.node.is_empty() {
        let place = if context.data_centre.is_empty() { String::new() } else { format!(" in {}", context.data_centre) };
        parts.push(format!("answered by {}{place}", context.node));
    }
    match context.staleness_bound.and_then(|bound| std::time::Duration::try_from(bound).ok()) {
        Some(bound) if bound.is_zero() => parts.push("up to date".to_owned()),
        Some(bound) if bound.as_secs() > 1 => parts.push(format!("at most {} s old", bound.as_secs() + 1)),
        Some(bound) => parts.push(format!("at most {} ms old", bound.as_millis().max(1))),
        None => {}
    }
    if context.revision != 0 {
        parts.push(format!("revision {}", context.revision));
    }
    if !context.receipt.is_empty() {
        parts.push(format!("receipt {}", receipt(&context.receipt)));
    }
    if parts.is_empty() { String::new() } else { format!("({})\n", parts.join(", ")) }
}
