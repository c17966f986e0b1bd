//! Search, the first of two steps: returns ranked candidates. The response gives the outcome for each source, so that
//! "no hit" is never confused with "not fully searched".

use alert_core::{
    alert::{
        fault::{TOO_LARGE, TOO_LONG, TOO_MANY},
        time::{CivilDate, civil_date, from_ms},
        validate::validate,
    },
    limits, pb, search,
    search::{SearchAnswer, candidate, candidate::CandidateScope, query, query::ParsedQuery},
};
use alert_proto::{Findings, OlderData};
use prost::Message as _;

use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode, fault},
    pipeline::{api::Api, call::Call, extent::Interest, read::Reading, unary::Operate},
    services::live,
};

/// `bytes` is the size of the encoded request without its context.
pub(super) fn check_size(bytes: usize, request: &pb::SearchRequest) -> ApiResult<()> {
    // Of a question that is long enough the audit log would keep a hash, and nobody could tell who was sought.
    let most = limits::SEARCH_BYTES_MAX;
    if bytes > most {
        let message = format!("{bytes} bytes; at most {most} are allowed");
        return Err(ApiError::faulty(ErrorCode::QueryInvalid, vec![fault("request", TOO_LARGE, message)]));
    }
    let most = limits::LIST_ITEMS_MAX;
    if request.sources.len() > most {
        return Err(ApiError::field("sources", "TOO_MANY", format!("at most {most} sources are allowed")));
    }
    Ok(())
}

impl Operate for pb::CheckDuplicatesRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let alert =
            self.alert.as_ref().ok_or_else(|| ApiError::field("alert", "REQUIRED", "the record is required"))?;
        let reading = api.reading(call, self.read.as_ref()).await?;
        // One beyond the limits of records could be compared for hours.
        let mut faults = validate(alert, &reading.rules, reading.now_ms);
        // Behind a list full of faults that block there may be others: then all of them count.
        if faults.len() < limits::FAULTS_MAX || faults.iter().any(|fault| fault.warning) {
            faults.retain(|fault| [TOO_LARGE, TOO_LONG, TOO_MANY].contains(&fault.code.as_str()));
        }
        ApiError::unless_valid(ErrorCode::RecordInvalid, "alert", faults)?;
        let (asker, alert) = (api.clone(), reading.canonical(alert));
        let (reading, (sources, disclosed)) = api
            .work_on(call, Class::Search, reading, move |state, gone| {
                let found = gone.watch(&*state.handle.view, |view| {
                    search::duplicates(
                        view,
                        &alert,
                        state.normaliser,
                        &state.viewer,
                        &asker.labels(state),
                        state.rules.search_profile(),
                    )
                })?;
                let mut disclosed = Vec::new();
                Ok((source_answers(state, found, None, &mut disclosed)?, disclosed))
            })
            .await?;

        let answer = api.disclose(call, &reading, disclosed).await?;
        Ok(pb::CheckDuplicatesResponse { answer: Some(answer), sources })
    }
}

/// The pivot of two-digit years is replicated time, so that every node reads a zone in the same way.
pub(crate) fn parsed(reading: &Reading, query: Option<&pb::Query>) -> ApiResult<ParsedQuery> {
    let query = query.ok_or_else(|| ApiError::field("query", "REQUIRED", "the query is required"))?;
    // An oversized query is left for the parser to refuse.
    let canonical = (query.encoded_len() <= limits::QUERY_BYTES_MAX).then(|| reading.canonical(query));
    let query = canonical.as_ref().unwrap_or(query);
    let mut parsed =
        query::parse_on(query, civil_date(reading.handle.meta.time_ms).year, today(reading), reading.normaliser)
            .map_err(|faults| ApiError::faulty(ErrorCode::QueryInvalid, faults))?;
    parsed.read_codes(&reading.rules);
    parsed.warnings.extend(live::not_asked::by_query(reading, query));
    parsed.warnings.extend(live::not_asked::by_purpose(reading));
    Ok(parsed)
}

/// The latest date on earth: east of Greenwich, it may be tomorrow.
pub(crate) fn today(reading: &Reading) -> CivilDate {
    civil_date(reading.now_ms + 14 * 3_600_000)
}

/// Says whether the persons that were left out are worth a second look.
pub(crate) fn left_out_warning(needs_second_look: bool) -> pb::Fault {
    let (code, message) = match needs_second_look {
        true => (Findings::SECOND_LOOK, "a person who was left out is worth a second look"),
        false => {
            (Findings::CHANCE_NAMESAKES, "many persons match as well as those left out, but none of them is ruled out")
        }
    };
    pb::Fault { warning: true, ..fault("", code, message) }
}

/// This store's result, and one for each gap. The candidates are noted for the audit log. `interest` narrows the
/// gaps for one query of several.
pub(crate) fn source_answers(
    reading: &Reading,
    found: SearchAnswer,
    interest: Option<&Interest>,
    disclosed: &mut Vec<pb::AuditDisclosure>,
) -> ApiResult<Vec<pb::SourceAnswer>> {
    let agreement = reading.viewer.agreement();
    // The category is no field to have a right to: an agreement names the categories that it covers.
    let may_have =
        |field: &str| field == "category" || agreement.is_none_or(|agreement| agreement.candidate_field(field));
    let now_ms = reading.handle.meta.time_ms;
    let scope = CandidateScope { viewer: &reading.viewer, rules: &reading.rules, now_ms, may_have: &may_have };
    let mut candidates = Vec::with_capacity(found.found.len());
    for found in &found.found {
        let candidate = candidate::to_proto(found, &scope)?;
        disclosed.push(pb::AuditDisclosure {
            alert_id: candidate.alert_id.clone(),
            version: candidate.version,
            what: "candidate".into(),
        });
        candidates.push(candidate);
    }
    let status = match found.truncation {
        None => pb::SourceStatus::Complete,
        Some(_) => pb::SourceStatus::Truncated,
    };
    let own = pb::SourceAnswer {
        source: reading.rules.own_source().into(),
        as_of: Some(from_ms(reading.as_of_ms)),
        status: status as i32,
        truncation: found.truncation,
        candidates,
        reason: if reading.older.is_some() { OlderData::REASON.into() } else { String::new() },
        coincidences: found.coincidences,
    };
    let gaps = reading.gaps.iter().filter(|gap| gap.concerns(interest, &reading.rules));
    Ok([own].into_iter().chain(gaps.map(|gap| gap.to_source())).collect())
}
