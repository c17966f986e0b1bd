//! Drill alerts: their content, and their removal.
//!
//! A drill alert is a draft and is never submitted. Only active alerts are searchable, so no search returns it.

use std::time::Duration;

use alert_client::{AlertClient, pb};
use alert_synth::{codes, known};
use anyhow::Context;
use futures::{StreamExt, TryStreamExt, stream};

/// The source system of every drill alert. Its reference starts with the same word.
pub const SOURCE_SYSTEM: &str = "DRILL";
/// The serial number of the fictitious object in every drill alert.
const NUMBER: &str = "DRILL0NOT0REAL0";
const ERASURES_IN_FLIGHT: usize = 8;
/// For each call. Removal may begin while the cluster is still recovering.
const REMOVAL_DEADLINE: Duration = Duration::from_secs(60);

/// The source reference of alert `serial` of a run.
pub fn reference(run: &str, serial: usize) -> String {
    format!("{SOURCE_SYSTEM}-{run}-{serial}")
}

/// A drill alert. `value` identifies the write in the history, and must grow with each write.
pub fn alert(authority: &str, reference: &str, id: &str, value: u64) -> pb::Alert {
    let mut alert = known::numbered("drill", 0);
    alert.id = id.to_owned();
    let core = alert.core.get_or_insert_default();
    core.owner.get_or_insert_default().authority = codes::some_code("authority", authority);
    let (system, reference) = (SOURCE_SYSTEM.to_owned(), reference.to_owned());
    core.source = Some(pb::Source { system, reference, source_version: value, ..Default::default() });
    for object in &mut alert.objects.get_or_insert_default().objects {
        object.description = "DRILL: synthetic record written by alert-chaos. Take no action.".to_owned();
        let plate = pb::NumberPlate { number: NUMBER.to_owned(), country: codes::party("GB") };
        object.detail = Some(pb::object::Detail::NumberPlate(plate));
    }
    alert
}

/// The value that [`alert`] was given.
pub fn value_of(alert: &pb::Alert) -> u64 {
    source_of(alert).map_or(0, |source| source.source_version)
}

fn source_of(alert: &pb::Alert) -> Option<&pb::Source> {
    alert.core.as_ref()?.source.as_ref()
}

/// Alternates between the number in the drill alerts and a fictitious name. Neither must find a drill alert.
pub fn search_request(number: u64) -> pb::SearchRequest {
    let by_number = pb::Query { any_number: NUMBER.to_owned(), ..Default::default() };
    pb::SearchRequest::new(if number.is_multiple_of(2) { by_number } else { known::no_hit() })
}

pub fn shows_a_drill_alert(response: &pb::SearchResponse) -> bool {
    let mut candidates = response.sources.iter().flat_map(|source| &source.candidates);
    candidates.any(|candidate| candidate.source.as_ref().is_some_and(|source| source.system == SOURCE_SYSTEM))
}

/// The ids of the bureau's drill alerts, of one run or of all. A record must have all three marks: it is a draft, and
/// both its source system and its reference say DRILL.
pub async fn drill_alerts(bureau: &AlertClient, run: Option<&str>) -> anyhow::Result<Vec<String>> {
    let prefix = run.map_or_else(|| format!("{SOURCE_SYSTEM}-"), |run| format!("{SOURCE_SYSTEM}-{run}-"));
    let is_marked = |record: &pb::AlertRecord| {
        let source = record.alert.as_ref().and_then(source_of);
        source.is_some_and(|source| source.system == SOURCE_SYSTEM && source.reference.starts_with(&prefix))
    };
    let (states, sources) = (vec![pb::AlertState::Draft as i32], vec![SOURCE_SYSTEM.to_owned()]);
    let filter = Some(pb::AlertFilter { states, sources, ..Default::default() });
    let (mut ids, mut page_token) = (Vec::new(), Vec::new());
    loop {
        let request = pb::ListRequest { filter: filter.clone(), page_token, ..Default::default() };
        let page =
            bureau.with_deadline(REMOVAL_DEADLINE).list(request).await.context("failed to list the drill alerts")?;
        ids.extend(page.records.into_iter().filter(is_marked).filter_map(|record| Some(record.info?.id)));
        page_token = page.next_page_token;
        if page_token.is_empty() {
            return Ok(ids);
        }
    }
}

/// Finds and erases the drill alerts of one run or of all. Returns their number.
pub async fn remove_drill_alerts(bureau: &AlertClient, run: Option<&str>) -> anyhow::Result<u64> {
    erase(bureau, drill_alerts(bureau, run).await?).await
}

/// Erases alerts, and returns how many of them still existed.
pub async fn erase(bureau: &AlertClient, ids: Vec<String>) -> anyhow::Result<u64> {
    let bureau = &bureau.with_deadline(REMOVAL_DEADLINE);
    let erasures = stream::iter(ids).map(|alert_id| async move {
        match bureau.erase(pb::EraseRequest { alert_id, ground: "end of a drill".to_owned(), context: None }).await {
            Ok(_) => Ok(1),
            Err(error) if error.is_not_found() => Ok(0),
            Err(error) => Err(error).context("failed to erase a drill alert"),
        }
    });
    erasures.buffer_unordered(ERASURES_IN_FLIGHT).try_fold(0, async |sum, count| Ok(sum + count)).await
}
