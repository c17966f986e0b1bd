//! The one rule for the verdict of a search. The client, `alertctl`, the console and the HTTP API all use it.

use crate::v1 as pb;

/// The facts of a response that decide its verdict.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Findings {
    /// The number of candidates.
    pub count: usize,
    /// The number of likely namesakes that were left out.
    pub coincidences: u64,
    /// Why the search was incomplete; empty if it was complete.
    pub reasons: Vec<String>,
    /// The time of the data, if the caller accepted older data and got it.
    pub as_of: Option<prost_types::Timestamp>,
}

impl Findings {
    /// The code of a warning that names a source or a sub-query that was not asked. Show it beside the verdict.
    pub const NOT_ASKED: &'static str = "NOT_ASKED";
    /// The `field_path` of that warning for a source that the call's purpose excludes.
    pub const PURPOSE_FIELD: &'static str = "context.purpose";

    /// Starts a candidate's note with the owner's text, if another action replaces the owner's.
    pub const OWNERS_TEXT: &'static str = "with its own request, the owner wrote: ";
    /// Starts a note on a candidate whose misused identity matched.
    pub const TELL_APART: &'static str = "to tell the victim apart: ";

    /// The code of a warning: some of the persons left out are worth a second look.
    pub const SECOND_LOOK: &'static str = "SECOND_LOOK";
    /// The code of a warning: many persons match as well as those left out. The person sought may be among them.
    pub const CHANCE_NAMESAKES: &'static str = "CHANCE_NAMESAKES";

    /// The findings of one search.
    pub fn of(sources: &[pb::SourceAnswer], context: Option<&pb::AnswerContext>) -> Self {
        let count = sources.iter().map(|source| source.candidates.len()).sum();
        let coincidences = sources.iter().map(|source| u64::from(source.coincidences)).sum();
        let mut reasons: Vec<String> = sources.iter().filter_map(shortfall).collect();
        if sources.is_empty() {
            reasons.push("no source was searched".to_owned());
        }
        let as_of = crate::OlderData::as_of(sources, context);
        if as_of.is_none() && context.is_some_and(|context| context.without_quorum) {
            reasons.push(crate::Gap::no_quorum("").reason);
        }
        Self { count, coincidences, reasons, as_of }
    }

    /// The findings of one query of a batch, which may have been rejected alone.
    pub fn of_batch(answer: &pb::KeyedAnswer, context: Option<&pb::AnswerContext>) -> Self {
        let Some(error) = &answer.error else { return Self::of(&answer.sources, context) };
        Self {
            count: 0,
            coincidences: 0,
            reasons: vec![format!("a search was rejected: {}", error.message)],
            as_of: None,
        }
    }

    /// The verdict's name for programs. Only `NO_HIT` is a negative result, and `NO_HIT_AS_OF` one for [`Self::as_of`].
    pub fn verdict(&self) -> &'static str {
        match (self.reasons.is_empty(), self.count, self.coincidences) {
            (false, _, _) => "NOT_FULLY_SEARCHED",
            (true, 0, 0) if self.as_of.is_some() => "NO_HIT_AS_OF",
            (true, 0, 0) => "NO_HIT",
            (true, 0, _) => "PERSONS_LEFT_OUT",
            (true, _, _) => "CANDIDATES",
        }
    }
}

/// Why a source was not searched to the end; `None` when it was.
fn shortfall(source: &pb::SourceAnswer) -> Option<String> {
    let name = &source.source;
    let because = |text: &str| {
        let reason = if source.reason.is_empty() { String::new() } else { format!(" ({})", source.reason) };
        Some(format!("{name} {text}{reason}"))
    };
    match source.status() {
        pb::SourceStatus::Complete => None,
        pb::SourceStatus::Truncated => {
            let cut = source.truncation.clone().unwrap_or_default();
            let limit = match (cut.limit.as_str(), cut.limit_value) {
                ("query", _) => return Some(format!("{name} could not search all of the query: {}", cut.narrow_by)),
                ("", _) => String::new(),
                ("candidates", 1) => " after 1 candidate".to_owned(),
                ("candidates", value) => format!(" after {value} candidates"),
                (limit, value) => format!(" at its limit of {value} {limit}"),
            };
            let narrow =
                if cut.narrow_by.is_empty() { String::new() } else { format!("; to narrow it: {}", cut.narrow_by) };
            Some(format!("{name} was truncated{limit}{narrow}"))
        }
        pb::SourceStatus::Unavailable => because("is unavailable"),
        pb::SourceStatus::TimedOut => because("did not answer in time"),
        pb::SourceStatus::NotEntitled => because("may not be searched by this caller"),
        pb::SourceStatus::Stale => because("is out of date"),
        pb::SourceStatus::Unspecified => because("did not say whether it was searched"),
    }
}
