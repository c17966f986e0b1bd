//! Checks the search in one audit record, and words its findings as hits.

use std::collections::BTreeSet;

use alert_core::{
    alert::{
        AlertId, Caller, RuleSet, Viewer, canonicalise, party,
        rules::lists,
        time::{civil_date, from_ms},
    },
    pb,
    search::{
        Normalisers, query,
        recheck::{Kind, Past, TIME_MARGIN_MS, recheck},
    },
    state::{ViewError, normaliser_in_force, read_erasures_after, read_loss},
};
use alert_runtime::backend::{ReadHandle, older::AUDIT_MARK};
use prost::Message;

const MISSED: &str = "The search used older data, which lacked this alert, so the officer may not have seen it. \
    The store found this candidate afterwards, and nobody has confirmed it.";
const WITHDRAWN: &str = "The search used older data, and showed this alert after it had ended or been restricted. \
    Check whether any action was taken.";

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

pub struct Found {
    pub hit: pb::Hit,
    pub was_shown: bool,
    /// The label of `metric::RECHECKS`.
    pub result: &'static str,
}

pub struct Checked {
    pub search: Search,
    pub queries: u64,
    pub hits: Vec<Found>,
    /// Why the check is incomplete.
    pub doubts: BTreeSet<&'static str>,
}

/// Checks a search at `site` against `state`, with the rights that its caller has there.
pub fn check(
    state: &ReadHandle,
    rules: &RuleSet,
    normalisers: Normalisers,
    site: &str,
    search: Search,
) -> Result<Checked, ViewError> {
    let (view, record, mut hits, mut doubts) = (&*state.view, &search.record, Vec::new(), BTreeSet::new());
    let (Some(caller), Some(batch)) = (search.caller(), search.queries(rules)) else {
        return Ok(Checked { search, queries: 1, hits, doubts: ["the audit record does not have the query"].into() });
    };
    let shown = BTreeSet::from_iter(record.disclosed.iter().filter_map(|it| it.alert_id.parse::<AlertId>().ok()));
    for erasure in read_erasures_after(view, record.revision)? {
        if shown.contains(&erasure.id) && erasure.at_ms <= search.at_ms + TIME_MARGIN_MS {
            doubts.insert("an alert was shown after its erasure");
        } else if !shown.contains(&erasure.id) && erasure.at_ms + TIME_MARGIN_MS >= search.at_ms {
            doubts.insert("an alert was erased before these searches could be checked against it");
        }
    }
    if read_loss(view)?.is_some() {
        doubts.insert("a restore or recovery may have lost changes that these searches lacked");
    }
    let context = record.context.clone().unwrap_or_default();
    let purpose = context.purpose.unwrap_or_default().value;
    let viewer =
        Viewer::of_authority(caller.clone(), None, rules).for_purpose(Some(rules.resolve(lists::PURPOSE, &purpose)));
    let past = Past {
        viewer: &viewer,
        revision: record.revision,
        at_ms: search.at_ms,
        max_candidates: batch.max_candidates,
        shown: &shown,
    };
    let (normaliser, queries) = (normaliser_in_force(rules, normalisers)?, batch.queries.len() as u64);
    for pb::KeyedQuery { key, query } in batch.queries {
        let mut query = query.unwrap_or_default();
        canonicalise(&mut query, rules);
        // A query of a batch that is not valid was refused, so it cleared nobody.
        let Ok(mut parsed) = query::parse(&query, civil_date(search.at_ms).year, normaliser) else { continue };
        parsed.read_codes(rules);
        for finding in recheck(view, rules, &parsed, &past)? {
            let (result, what, reason) = match finding.kind {
                Kind::Missed => ("missed", "not shown", MISSED),
                Kind::Withdrawn => ("withdrawn", "wrongly shown", WITHDRAWN),
                Kind::Unclear => {
                    doubts.insert("an agreement or a rule now hides an alert that was shown, or may have been missed");
                    continue;
                }
            };
            let report = pb::HitReport {
                place: Some(pb::Place { text: format!("{site}: {what} (second check)"), ..Default::default() }),
                time: Some(from_ms(search.at_ms)),
                circumstances: describe(&key, &query),
                ..Default::default()
            };
            let hit = pb::Hit {
                alert_id: finding.id.to_string(),
                version_seen: finding.version,
                search_id: record.search_id.clone(),
                receipt: record.receipt.clone(),
                outcome: Some(pb::Code { list: "hit-outcome".into(), value: "not-possible".into() }),
                reason_not_possible: reason.into(),
                report: Some(report),
                reported_by: Some(pb::Party::new(party::canonical(&caller.country))),
                reporting_authority: Some(pb::Code { list: "authority".into(), value: caller.authority.clone() }),
                conversation: vec![pb::HitMessage { sent_by: context.officer_ref.clone(), ..Default::default() }],
                ..Default::default()
            };
            hits.push(Found { hit, was_shown: finding.kind == Kind::Withdrawn, result });
        }
    }
    Ok(Checked { search, queries, hits, doubts })
}

/// The query in words, so that the bureau can compare it with the alert.
fn describe(key: &str, query: &pb::Query) -> String {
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
        ("batch key", key.into()),
    ];
    let given = parts.into_iter().filter(|(_, value)| !value.is_empty()).map(|(what, value)| format!("{what} {value}"));
    format!("Searched for: {}", Vec::from_iter(given).join(", ")).replace(char::is_control, " ")
}
