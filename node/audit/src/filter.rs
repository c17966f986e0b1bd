//! Decides which blocks a query reads, and which of their records it returns.

use std::ops::Range;

use alert_core::{
    alert::{
        AlertId, party,
        spelling::fold,
        time::field_ms,
        validate::{is_live_source_name, split_remote_id},
    },
    audit::{PROPOSED, Selection, discloses, is_by},
    pb,
};

use crate::{
    Block,
    terms::{Field, Subject, Word, key, sources},
};

/// The outcome of an intent is sought for this long. An intent alone says that the write may have happened.
const OUTCOME_WITHIN_MS: u64 = 10 * 60 * 1000;

/// A checked `pb::AuditFilter`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Filter {
    terms: pb::AuditFilter,
    subject: Option<Subject>,
}

impl Filter {
    /// # Errors
    /// The field that could match no record, and why.
    pub fn new(mut terms: pb::AuditFilter) -> Result<Self, (&'static str, &'static str)> {
        if !terms.alert_id.is_empty() && split_remote_id(&terms.alert_id).is_none() {
            let id = terms.alert_id.parse::<AlertId>();
            terms.alert_id = id.map_err(|_| ("alert_id", "must be a hyphenated UUID, or SOURCE:ID"))?.to_string();
        }
        if !terms.source.is_empty() && !is_live_source_name(&terms.source) {
            return Err(("source", "must be the name of a live source"));
        }
        for (field, text) in [("number", &terms.number), ("name", &terms.name)] {
            if !text.is_empty() && (fold(text).is_empty() || field == "name" && Word::all(text).is_empty()) {
                return Err((field, "must have a letter or a digit"));
            }
        }
        if let Some(country) = terms.caller.as_mut().and_then(|caller| caller.country.as_mut())
            && let Some(code) = party::code_for(&country.code)
        {
            country.code = code;
        }
        let numbers = Vec::from_iter((!terms.number.is_empty()).then(|| fold(&terms.number)));
        let subject = Some(Subject { numbers, spellings: Word::all(&terms.name), ..Subject::default() })
            .filter(|it| *it != Subject::default());
        Ok(Self { terms, subject })
    }

    /// True if the record has every term.
    pub fn matches(&self, record: &pb::AuditRecord) -> bool {
        let (terms, none) = (&self.terms, pb::CallContext::default());
        let context = record.context.as_ref().unwrap_or(&none);
        let is = |wanted: &str, held: &str| wanted.is_empty() || wanted.eq_ignore_ascii_case(held);
        is(&terms.officer_ref, &context.officer_ref)
            && is(&terms.case_ref, &context.case_ref)
            && (terms.agreement_id.is_empty() || terms.agreement_id == context.agreement_id)
            && (terms.alert_id.is_empty() || discloses(record, &terms.alert_id))
            && (terms.source.is_empty() || sources(record).any(|source| is(&terms.source, source)))
            && terms.caller.as_ref().is_none_or(|it| {
                is_by(
                    record,
                    [it.country.as_ref().map_or("", |country| &country.code), &it.authority, &it.system, &it.role],
                )
            })
            && self.subject.as_ref().is_none_or(|wanted| Subject::asked_in(record).iter().any(|it| it.contains(wanted)))
    }

    /// Empty unless it is about one alert.
    pub fn alert_id(&self) -> &str {
        &self.terms.alert_id
    }

    /// True if the filter has a name or a number, and this query asks for them.
    pub fn seeks(&self, query: &pb::Query) -> bool {
        self.subject.as_ref().is_some_and(|wanted| Subject::of(query.clone()).contains(wanted))
    }

    pub(crate) fn has_name(&self) -> bool {
        !self.terms.name.is_empty()
    }

    /// Every matching record has one key of each list.
    pub(crate) fn keys(&self) -> Vec<Vec<u32>> {
        let it = &self.terms;
        let terms = [
            (Field::Authority, it.caller.as_ref().map_or("", |caller| &caller.authority)),
            (Field::Alert, &it.alert_id),
            (Field::Source, &it.source),
            (Field::Officer, &it.officer_ref),
            (Field::Case, &it.case_ref),
            (Field::Agreement, &it.agreement_id),
        ];
        terms
            .into_iter()
            .filter_map(|(field, text)| Some(vec![key(field, text)?]))
            .chain(self.subject.iter().flat_map(Subject::keys))
            .collect()
    }
}

/// One pass of a filter over one log, in order.
pub struct Selector {
    filter: Filter,
    period_ms: Range<u64>,
    selection: Selection,
    /// The time of the last selected intent.
    intent_ms: u64,
}

impl Selector {
    /// For the records of a period.
    pub fn new(filter: Filter, period_ms: Range<u64>) -> Self {
        Self { filter, period_ms, selection: Selection::default(), intent_ms: 0 }
    }

    /// Its filter.
    pub fn filter(&self) -> &Filter {
        &self.filter
    }

    /// True if a record of this time may be the outcome of a selected intent.
    pub fn awaits_outcome(&self, at_ms: u64) -> bool {
        self.selection.is_open() && at_ms.abs_diff(self.intent_ms) <= OUTCOME_WITHIN_MS
    }

    /// True if the block must be read. `has_terms` is what the index says of it.
    pub fn needs(&self, block: &Block, has_terms: bool) -> bool {
        has_terms && block.min_ms < self.period_ms.end && block.max_ms >= self.period_ms.start
            || self.awaits_outcome(block.first_ms)
    }

    /// True if the record `may_match` and does, or is the outcome of an intent that did.
    pub fn takes(&mut self, record: &pb::AuditRecord, may_match: bool) -> bool {
        let at_ms = field_ms(&record.at).unwrap_or(0);
        let matches = may_match && self.period_ms.contains(&at_ms) && self.filter.matches(record);
        if matches && record.outcome == PROPOSED {
            // An old intent without an outcome must not keep the blocks after this one needed.
            if !self.awaits_outcome(at_ms) {
                self.selection = Selection::default();
            }
            self.intent_ms = at_ms;
        }
        self.selection.takes(record, matches)
    }
}
