//! Counts searches by outcome. The alert rules page on the shares of "failed" and "incomplete".

use std::{any::Any, time::Duration};

use alert_core::{
    alert::{Caller, Role},
    operations::Operation,
    pb::{self, SourceStatus},
};
use alert_proto::OlderData;
use alert_runtime::ops::metric::{SEARCH_DURATION, SEARCHES};
use metrics::{Counter, Histogram, counter, histogram};
use tonic::Code;

use super::call::Call;
use crate::errors::{ApiError, ErrorCode};

/// A healthy store may miss a shorter deadline, so that is the caller's doing.
const DEADLINE_FAIR_MIN: Duration = Duration::from_millis(50);

/// How a search ended. An answer with several sources has the last outcome that applies.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    Complete,
    /// Complete as of an earlier time, which the caller accepted.
    Older,
    /// Not fully searched because of the request: it was too broad, or named a source that is closed to its caller.
    Truncated,
    /// Not fully searched because of the store or a source.
    Incomplete,
    /// No answer, because of the request or its caller's quota.
    Rejected,
    /// No answer, because this node is starting, stopping or out of service. Every rolling restart has these.
    Unready,
    /// No answer, because of the store.
    Failed,
}

/// In the order of [`Outcome`].
const LABELS: [&str; 7] = ["complete", "older", "truncated", "incomplete", "rejected", "unready", "failed"];

impl Outcome {
    fn of_answer(sources: &[pb::SourceAnswer], context: Option<&pb::AnswerContext>) -> Self {
        let freshness = match context.is_some_and(|context| context.without_quorum) {
            false => Self::Complete,
            true if OlderData::as_of(sources, context).is_some() => Self::Older,
            true => Self::Incomplete,
        };
        let of_source = |source: &pb::SourceAnswer| match source.status() {
            SourceStatus::Complete => Self::Complete,
            SourceStatus::Truncated | SourceStatus::NotEntitled => Self::Truncated,
            SourceStatus::Unavailable | SourceStatus::TimedOut | SourceStatus::Stale | SourceStatus::Unspecified => {
                Self::Incomplete
            }
        };
        sources.iter().map(of_source).fold(freshness, Self::max)
    }

    /// `allowed` is the time from the call's arrival to its deadline.
    fn of_error(code: ErrorCode, role: Role, allowed: Duration) -> Self {
        // A partner is refused once it has used its share, which is how the store protects the border from a flood.
        let is_overloaded = code == ErrorCode::Overloaded && role != Role::Partner;
        match code.row().grpc {
            _ if matches!(code, ErrorCode::NodeNotReady | ErrorCode::Stopping) => Self::Unready,
            Code::Unavailable | Code::DeadlineExceeded if allowed < DEADLINE_FAIR_MIN => Self::Rejected,
            Code::Unavailable | Code::DeadlineExceeded | Code::Internal => Self::Failed,
            _ if is_overloaded => Self::Failed,
            _ => Self::Rejected,
        }
    }
}

/// The series exist from the start, so that a rate includes the first failure. No search looks one up by its name.
pub(crate) struct SearchOutcomes {
    counts: [Counter; LABELS.len()],
    durations: Histogram,
}

impl SearchOutcomes {
    pub fn new() -> Self {
        Self {
            counts: LABELS.map(|label| counter!(SEARCHES, "outcome" => label)),
            durations: histogram!(SEARCH_DURATION),
        }
    }

    fn add(&self, outcome: Outcome, count: u32) {
        self.counts[outcome as usize].increment(count.into());
    }

    /// Counts the reply of a unary call, if it is that of a scoped search.
    pub fn answered_scoped(&self, reply: &dyn Any) {
        if let Some(reply) = reply.downcast_ref::<pb::ScopedSearchResponse>() {
            self.add(Outcome::of_answer(&reply.sources, reply.answer.as_ref()), 1);
        }
    }

    /// Counts a search that took this long.
    pub fn answered(&self, call: &Call, reply: &pb::SearchResponse, took: Duration) {
        self.add(Outcome::of_answer(&reply.sources, reply.answer.as_ref()), 1);
        // A partner that floods the node waits behind its own searches.
        if !call.is_partner() {
            self.durations.record(took);
        }
    }

    /// Counts each query. Only an invalid query has an error of its own.
    pub fn answered_batch(&self, reply: &pb::SearchBatchResponse) {
        for answer in &reply.answers {
            let outcome = match answer.error {
                Some(_) => Outcome::Rejected,
                None => Outcome::of_answer(&answer.sources, reply.answer.as_ref()),
            };
            self.add(outcome, 1);
        }
    }

    /// Counts a refused call, if it is a search. It counts once if the number of its queries is not known.
    pub fn refused(&self, operation: &Operation, caller: &Caller, error: &ApiError, queries: u32, allowed: Duration) {
        if operation.search {
            self.add(Outcome::of_error(error.code, caller.role, allowed), queries.max(1));
        }
    }
}

#[cfg(test)]
mod tests {
    use alert_proto::Findings;

    use super::*;

    #[test]
    fn only_an_error_that_the_caller_did_not_cause_is_a_failure() {
        use ErrorCode::*;
        let second = Duration::from_secs(1);
        assert_eq!(Outcome::of_error(DeadlineExceeded, Role::Search, second), Outcome::Failed);
        assert_eq!(Outcome::of_error(DeadlineExceeded, Role::Search, second / 1000), Outcome::Rejected);
        for code in [OfficerUnverifiable, NoQuorum, Behind, AuditUnavailable, Overloaded, Internal] {
            assert_eq!(Outcome::of_error(code, Role::Search, second), Outcome::Failed, "{code:?}");
        }
        for code in [OfficerUnverified, QueryInvalid, ContextInvalid, NotPermitted, QuotaExceeded, TokenEpoch] {
            assert_eq!(Outcome::of_error(code, Role::Search, second), Outcome::Rejected, "{code:?}");
        }
        assert_eq!(Outcome::of_error(NodeNotReady, Role::Search, second), Outcome::Unready);
        assert_eq!(Outcome::of_error(Overloaded, Role::Partner, second), Outcome::Rejected);
        assert_eq!(Outcome::of_error(NoQuorum, Role::Partner, second), Outcome::Failed);
    }

    #[test]
    fn the_outcome_of_an_answer_agrees_with_its_verdict() {
        let level = pb::ReadLevel::Bounded.into();
        for (without_quorum, reason) in [(false, ""), (true, ""), (true, OlderData::REASON)] {
            for status in (0..).map_while(|it| SourceStatus::try_from(it).ok()) {
                let (status, as_of) = (status.into(), Some(Default::default()));
                let sources = [pb::SourceAnswer { status, as_of, reason: reason.into(), ..Default::default() }];
                let context = pb::AnswerContext { without_quorum, level, ..Default::default() };
                let verdict = match Outcome::of_answer(&sources, Some(&context)) {
                    Outcome::Complete => "NO_HIT",
                    Outcome::Older => "NO_HIT_AS_OF",
                    _ => "NOT_FULLY_SEARCHED",
                };
                assert_eq!(verdict, Findings::of(&sources, Some(&context)).verdict(), "{sources:?} {context:?}");
            }
        }
    }
}
