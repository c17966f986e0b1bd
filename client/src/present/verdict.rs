//! The verdict of a search. It keeps "no hit" distinct from "not fully searched" and from "namesakes were left out".

use std::fmt;

use alert_proto::{Findings, v1 as pb};

use crate::BatchAnswer;

/// The overall result of a search.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Verdict {
    /// Every source was searched completely, and there are no candidates. Persons may have been left out, so matching on
    /// this variant is deprecated: use [`Verdict::is_clear`] or [`typed::Verdict`](crate::typed::Verdict).
    NoHit {
        /// The sources searched. With older data, the first one ends with "as of" and its time.
        sources: Vec<String>,
        /// See [`Verdict::coincidences`].
        coincidences: u64,
    },
    /// Every source was searched completely, and there are candidates.
    Candidates {
        /// The number of candidates.
        count: usize,
        /// The sources searched. With older data, the first one ends with "as of" and its time.
        sources: Vec<String>,
        /// See [`Verdict::coincidences`].
        coincidences: u64,
    },
    /// The search was incomplete, so the absence of a candidate proves nothing.
    NotFullySearched {
        /// The number of candidates found so far.
        count: usize,
        /// One reason for each incomplete source.
        reasons: Vec<String>,
        /// See [`Verdict::coincidences`].
        coincidences: u64,
    },
}

impl Verdict {
    /// True only for a negative result: everything was searched, nothing was found and nobody was left out.
    pub fn is_clear(&self) -> bool {
        matches!(self, Verdict::NoHit { coincidences: 0, .. })
    }

    /// True if every source was searched completely.
    pub fn is_complete(&self) -> bool {
        !matches!(self, Verdict::NotFullySearched { .. })
    }

    /// The number of candidates.
    pub fn count(&self) -> usize {
        match self {
            Verdict::NoHit { .. } => 0,
            Verdict::Candidates { count, .. } | Verdict::NotFullySearched { count, .. } => *count,
        }
    }

    /// The number of likely namesakes that were suppressed as chance matches (`SourceAnswer.coincidences`). One of them
    /// may be the person sought.
    pub fn coincidences(&self) -> u64 {
        match self {
            Verdict::NoHit { coincidences, .. }
            | Verdict::Candidates { coincidences, .. }
            | Verdict::NotFullySearched { coincidences, .. } => *coincidences,
        }
    }
}

impl From<&pb::SearchResponse> for Verdict {
    fn from(response: &pb::SearchResponse) -> Self {
        of_response(&response.sources, response.answer.as_ref())
    }
}

impl From<&BatchAnswer> for Verdict {
    fn from(BatchAnswer { answer, context }: &BatchAnswer) -> Self {
        with_sources(Findings::of_batch(answer, context.as_deref()), &answer.sources)
    }
}

pub(super) fn of_response(sources: &[pb::SourceAnswer], context: Option<&pb::AnswerContext>) -> Verdict {
    with_sources(Findings::of(sources, context), sources)
}

fn with_sources(findings: Findings, sources: &[pb::SourceAnswer]) -> Verdict {
    let Findings { count, coincidences, reasons, as_of, .. } = findings;
    let name = |(place, source): (usize, &pb::SourceAnswer)| match as_of.filter(|_| place == 0) {
        Some(as_of) => format!("{} as of {}", source.source, super::time(&as_of)),
        None => source.source.clone(),
    };
    let names = || sources.iter().enumerate().map(name).collect();
    match (reasons.is_empty(), count) {
        (false, _) => Verdict::NotFullySearched { count, reasons, coincidences },
        (true, 0) => Verdict::NoHit { sources: names(), coincidences },
        (true, _) => Verdict::Candidates { count, sources: names(), coincidences },
    }
}

fn candidates(count: usize) -> String {
    if count == 1 { "1 candidate".to_owned() } else { format!("{count} candidates") }
}

impl fmt::Display for Verdict {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Verdict::NoHit { sources, coincidences } => {
                let but = if *coincidences > 0 { ", BUT PERSONS LEFT OUT" } else { "" };
                write!(formatter, "NO HIT{but}: fully searched ({})", sources.join(", "))?;
            }
            Verdict::Candidates { count, sources, .. } => {
                write!(formatter, "{}: fully searched ({})", candidates(*count).to_uppercase(), sources.join(", "))?;
            }
            Verdict::NotFullySearched { count, reasons, .. } => {
                write!(formatter, "NOT FULLY SEARCHED because")?;
                match reasons.as_slice() {
                    [only] => write!(formatter, " {only}")?,
                    several => several.iter().try_for_each(|reason| write!(formatter, "\n  - {reason}"))?,
                }
                if *count > 0 {
                    write!(formatter, "\n{} found so far", candidates(*count))?;
                }
            }
        }
        let persons = match self.coincidences() {
            0 => return Ok(()),
            1 => "1 person".to_owned(),
            several => format!("{several} persons"),
        };
        write!(
            formatter,
            "\nLeft out as likely namesakes: {persons} with only a partial match, or with another date of birth.\n\
             To see them, search again with coincidences."
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn verdict(sources: &[pb::SourceAnswer]) -> Verdict {
        of_response(sources, None)
    }

    fn source(name: &str, status: pb::SourceStatus, candidates: usize) -> pb::SourceAnswer {
        pb::SourceAnswer {
            source: name.into(),
            status: status as i32,
            candidates: vec![pb::Candidate::default(); candidates],
            ..Default::default()
        }
    }

    #[test]
    fn no_hit_is_said_only_when_every_source_was_searched_to_the_end() {
        let complete = source("UK", pb::SourceStatus::Complete, 0);
        assert_eq!(verdict(std::slice::from_ref(&complete)).to_string(), "NO HIT: fully searched (UK)");

        for status in [
            pb::SourceStatus::Unspecified,
            pb::SourceStatus::Truncated,
            pb::SourceStatus::Unavailable,
            pb::SourceStatus::TimedOut,
            pb::SourceStatus::NotEntitled,
            pb::SourceStatus::Stale,
        ] {
            let verdict = verdict(&[complete.clone(), source("INTERPOL", status, 0)]);
            assert!(!verdict.is_complete());
            assert!(verdict.to_string().starts_with("NOT FULLY SEARCHED because INTERPOL "), "{verdict}");
        }
        assert!(!verdict(&[]).is_complete());
    }

    #[test]
    fn persons_left_out_are_told_with_every_verdict_and_how_to_see_them() {
        let said = |status, candidates, coincidences| {
            verdict(&[pb::SourceAnswer { coincidences, ..source("UK", status, candidates) }])
        };
        let nobody = said(pb::SourceStatus::Complete, 0, 2);
        assert!(nobody.is_complete());
        assert_eq!(
            nobody.to_string(),
            "NO HIT, BUT PERSONS LEFT OUT: fully searched (UK)\n\
             Left out as likely namesakes: 2 persons with only a partial match, or with another date of birth.\n\
             To see them, search again with coincidences."
        );
        for status in [pb::SourceStatus::Complete, pb::SourceStatus::Truncated] {
            let verdict = said(status, 1, 1).to_string();
            assert!(verdict.contains("\nLeft out as likely namesakes: 1 person with "), "{verdict}");
        }
    }

    #[test]
    fn a_query_that_was_not_understood_says_what_to_do() {
        let truncation =
            Some(pb::Truncation { limit: "query".into(), limit_value: 0, narrow_by: "check the MRZ".into() });
        assert_eq!(
            verdict(&[pb::SourceAnswer { truncation, ..source("UK", pb::SourceStatus::Truncated, 0) }]).to_string(),
            "NOT FULLY SEARCHED because UK could not search all of the query: check the MRZ"
        );
    }

    #[test]
    fn a_cut_list_says_which_limit_and_what_would_narrow_it() {
        let mut cut = source("UK", pb::SourceStatus::Truncated, 1);
        cut.truncation = Some(pb::Truncation {
            limit: "postings".into(),
            limit_value: 5000,
            narrow_by: "give a date of birth".into(),
        });
        assert_eq!(
            verdict(&[cut]).to_string(),
            "NOT FULLY SEARCHED because UK was truncated at its limit of 5000 postings; to narrow it: give a date of \
             birth\n1 candidate found so far"
        );
    }
}
