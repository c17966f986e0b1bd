//! Checks the search in one audit record.

use std::collections::{BTreeMap, BTreeSet};

use alert_api::may_match;
use alert_core::{
    alert::{
        Caller, RuleSet, Viewer, canonicalise,
        rules::lists,
        time::{civil_date, from_ms},
    },
    pb,
    search::{
        Normalisers, query,
        recheck::{Erased, Past, Rechecked, recheck},
    },
    state::{View, ViewError, normaliser_in_force, read_loss},
};
use alert_runtime::backend::older::AUDIT_MARK;
use prost::Message;

/// A search that was answered from older data.
pub struct Search {
    pub record: pb::AuditRecord,
    /// In replicated time.
    pub at_ms: u64,
}

impl Search {
    pub fn of(record: pb::AuditRecord) -> Option<Self> {
        let at_ms = record.disclosed.iter().find(|it| it.what == AUDIT_MARK)?.version;
        Some(Self { record, at_ms })
    }

    pub fn caller(&self) -> Option<Caller> {
        let pb::AuditCaller { country, authority, system, role, .. } = self.record.caller.clone()?;
        Some(Caller { country: country?.code, authority, system, role: role.parse().ok()? })
    }

    /// As a finding names it. `key` is that of one query of a batch.
    pub fn named(&self, key: &str) -> pb::CheckedSearch {
        pb::CheckedSearch {
            search_id: self.record.search_id.clone(),
            receipt: self.record.receipt.clone(),
            at: Some(from_ms(self.at_ms)),
            authority: self.record.caller.as_ref().map(|it| pb::Code::new(lists::AUTHORITY, &it.authority)),
            officer: self.record.context.clone().unwrap_or_default().officer_ref,
            key: key.replace(char::is_control, " "),
        }
    }

    /// The queries to this store, as a batch; `None` if the record does not have them.
    fn queries(&self, rules: &RuleSet) -> Option<pb::SearchBatchRequest> {
        let asked = self.record.asked_hash.is_empty().then_some(&self.record.asked[..])?;
        if self.record.operation == "search-batch" {
            return pb::SearchBatchRequest::decode(asked).ok();
        }
        let pb::SearchRequest { query, sources, max_candidates, .. } = Message::decode(asked).ok()?;
        let is_asked = sources.is_empty() || sources.iter().any(|it| it.eq_ignore_ascii_case(rules.own_source()));
        let queries = Vec::from_iter(is_asked.then_some(pb::KeyedQuery { key: String::new(), query }));
        Some(pb::SearchBatchRequest { queries, max_candidates, ..Default::default() })
    }
}

pub struct Checked {
    pub search: Search,
    pub queries: u64,
    /// Each names this search alone, and has no node or site yet.
    pub findings: Vec<pb::Finding>,
    /// Why the check is incomplete.
    pub doubts: BTreeSet<&'static str>,
}

impl Checked {
    fn add(&mut self, Rechecked { findings, doubt }: Rechecked, key: &str, query: Option<&pb::Query>) {
        self.doubts.extend(doubt);
        for finding in findings {
            let (search, query) = (self.search.named(key), query.map(describe).unwrap_or_default());
            self.findings.push(pb::Finding {
                query,
                authority: search.authority.clone(),
                searches: vec![search],
                is_of_open_searches: self.search.caller().is_some_and(|it| !it.role.sees_covert()),
                ..finding
            });
        }
    }
}

/// Checks a search against `view`, with the rights that its caller has there.
pub fn check(
    view: &dyn View,
    rules: &RuleSet,
    normalisers: Normalisers,
    erased: &Erased,
    search: Search,
) -> Result<Checked, ViewError> {
    let mut checked = Checked { search, queries: 1, findings: Vec::new(), doubts: BTreeSet::new() };
    let Search { record, at_ms } = &checked.search;
    let (Some(caller), Some(batch)) = (checked.search.caller(), checked.search.queries(rules)) else {
        return Ok(Checked { doubts: ["the audit record does not have the query"].into(), ..checked });
    };
    let shown =
        BTreeMap::from_iter(record.disclosed.iter().filter_map(|it| Some((it.alert_id.parse().ok()?, it.version))));
    let purpose = record.context.clone().unwrap_or_default().purpose.unwrap_or_default().value;
    let viewer = Viewer::of_authority(caller, None, rules).for_purpose(Some(rules.resolve(lists::PURPOSE, &purpose)));
    let past = Past {
        viewer: &viewer,
        revision: record.revision,
        at_ms: *at_ms,
        max_candidates: batch.max_candidates,
        shown: &shown,
    };
    if read_loss(view)?.is_some() {
        checked.doubts.insert("a restore or recovery may have lost changes that these searches lacked");
    }
    let may_match = |label: &_| batch.queries.iter().any(|it| may_match(it.query.as_ref(), label, rules));
    checked.add(erased.recheck(view, &past, may_match)?, "", None);
    checked.queries = batch.queries.len() as u64;
    let normaliser = normaliser_in_force(rules, normalisers)?;
    for pb::KeyedQuery { key, query } in batch.queries {
        let mut query = query.unwrap_or_default();
        canonicalise(&mut query, rules);
        // A query of a batch that is not valid was refused, so it cleared nobody.
        let Ok(mut parsed) = query::parse(&query, civil_date(past.at_ms).year, normaliser) else { continue };
        parsed.read_codes(rules);
        checked.add(recheck(view, rules, &parsed, &past)?, &key, Some(&query));
    }
    Ok(checked)
}

/// The query in words, so that the bureau can compare it with the alert.
fn describe(query: &pb::Query) -> String {
    let pb::Query { document, mrz, person, vehicle, object, any_number, .. } = query.clone();
    let (document, person, vehicle) =
        (document.unwrap_or_default(), person.unwrap_or_default(), vehicle.unwrap_or_default());
    let born = person.birth_date.map(|date| {
        let part = |part: Option<u32>| part.map_or("??".into(), |it| format!("{it:02}"));
        [date.year, date.month, date.day].map(part).join("-")
    });
    let parts = [
        ("name", person.names.join(" / ")),
        ("born", born.unwrap_or_default()),
        ("nationality", Vec::from_iter(person.nationalities.into_iter().map(|it| it.code)).join(" / ")),
        ("national number", person.national_number),
        ("document", document.number),
        ("issued by", document.issuing_country.unwrap_or_default().code),
        ("MRZ", mrz),
        ("plate", vehicle.plate.unwrap_or_default().number),
        ("VIN", vehicle.vin),
        ("engine", vehicle.engine_number),
        ("object", object.unwrap_or_default().number),
        ("number", any_number),
    ];
    let given = parts.into_iter().filter(|(_, value)| !value.is_empty()).map(|(what, value)| format!("{what} {value}"));
    Vec::from_iter(given).join(", ").replace(char::is_control, " ")
}
