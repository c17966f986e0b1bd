//! The findings of second checks. Each stays open until somebody closes it. They need feature version 6.
//!
//! A finding's id is a hash of its content, and each of its searches has a key of its own. So a repeated search adds to a
//! finding, and a repeated check changes nothing.

use prost::Message;

use super::{
    DAY_MS, View, ViewError,
    command::{Outcome, Rejection},
    context::{Applied, undecodable},
    family::{self, Due, Family},
    feed::Change,
    scan_prefix,
    view::read_ids,
    writer::Writer,
};
use crate::{
    alert::{
        AlertId,
        time::{field_ms, from_ms},
    },
    pb,
    search::subject_keys::hash,
};

const CLOSED_KEPT_MS: u64 = 90 * DAY_MS;

fn key(prefix: &[u8], id: AlertId) -> Vec<u8> {
    family::key(&[prefix, id.as_bytes()])
}

fn decode<M: Message + Default>(bytes: &[u8]) -> Result<M, ViewError> {
    M::decode(bytes).map_err(|error| ViewError(format!("a finding: {error}")))
}

/// One finding, without its searches.
pub fn read(view: &dyn View, id: AlertId) -> Result<Option<pb::Finding>, ViewError> {
    view.get(Family::Hits, &key(family::FINDINGS, id))?.as_deref().map(decode).transpose()
}

/// The ids of the open findings, or of all.
pub fn ids(view: &dyn View, with_closed: bool) -> Result<Vec<AlertId>, ViewError> {
    read_ids(view, Family::Hits, if with_closed { family::FINDINGS } else { family::OPEN_FINDINGS })
}

/// The ids of the open doubts.
pub fn open_doubts(view: &dyn View) -> Result<Vec<AlertId>, ViewError> {
    let mut ids = Vec::new();
    scan_prefix(view, Family::Hits, family::OPEN_FINDINGS, |key, value| {
        ids.extend(key.last_chunk().copied().map(AlertId::from_bytes).filter(|_| value == family::DOUBT));
        Ok(true)
    })?;
    Ok(ids)
}

/// One page of a finding's searches.
pub struct Searches {
    /// Oldest first.
    pub searches: Vec<pb::CheckedSearch>,
    /// The position of the next one; `None` after the last.
    pub next: Option<Vec<u8>>,
}

/// At most `most` searches of a finding, from the position `from`, which is empty for the first.
pub fn read_searches(view: &dyn View, id: AlertId, from: &[u8], most: usize) -> Result<Searches, ViewError> {
    let (prefix, mut cursor, mut searches) = (key(family::FINDING_SEARCHES, id), view.cursor(Family::Hits), Vec::new());
    cursor.seek(&family::key(&[&prefix, from]), &prefix)?;
    while let Some((_, value)) = cursor.entry().filter(|_| searches.len() < most) {
        searches.push(decode(value)?);
        cursor.next()?;
    }
    Ok(Searches { searches, next: cursor.entry().map(|(key, _)| key[prefix.len()..].to_vec()) })
}

/// Equal for the reports that become one finding. The doubts of one node, cause and day do.
pub fn id_of(finding: &pb::Finding) -> AlertId {
    let (from, until) = (finding.from, finding.until);
    let first_ms = finding.searches.first().and_then(|it| field_ms(&it.at));
    let day = first_ms.filter(|_| !finding.doubt.is_empty()).map(|it| it / DAY_MS);
    let period = first_ms.is_none().then(|| (field_ms(&from), field_ms(&until)));
    let pb::Finding { node, doubt, alert_id, version, differences, query, authority, is_covert, .. } = finding;
    let caller = (authority.as_ref().map(|it| &it.value), finding.is_of_open_searches);
    AlertId::from_bytes(hash((node, doubt, day, period, alert_id, version, differences, query, caller, is_covert)))
}

/// `finding` is a `pb::Finding` as a node reports it: with its searches, or else with its period.
pub(super) fn report(writer: &mut Writer<'_>, finding: &[u8]) -> Applied {
    let outcome = add(writer, pb::Finding::decode(finding).map_err(undecodable)?)?;
    Ok(writer.done_without_id(outcome))
}

pub(super) fn add(writer: &mut Writer<'_>, mut reported: pb::Finding) -> Result<Outcome, ViewError> {
    let (mut id, mut searches) = (id_of(&reported), std::mem::take(&mut reported.searches));
    let mut stored = read(writer.view(), id)?;
    // A closed finding stays as it is. Further searches go to its successor.
    while stored.as_ref().is_some_and(|it| it.closed_at.is_some()) {
        searches = lacked_by(writer.view(), id, searches)?;
        if searches.is_empty() {
            return Ok(Outcome::Unchanged);
        }
        id = AlertId::from_bytes(hash(id));
        stored = read(writer.view(), id)?;
    }
    let (count_before, reported_at) = (stored.as_ref().map(|it| it.search_count), Some(from_ms(writer.meta.time_ms)));
    let mut finding = stored.unwrap_or(pb::Finding { id: id.to_string(), search_count: 0, reported_at, ..reported });
    for search in searches {
        let (key, at_ms) = (search_key(id, &search), field_ms(&search.at).unwrap_or(0));
        if writer.get(Family::Hits, &key)?.is_none() {
            writer.insert(Family::Hits, key, search.encode_to_vec());
            finding.search_count += 1;
            finding.from = Some(from_ms(field_ms(&finding.from).map_or(at_ms, |it| it.min(at_ms))));
            finding.until = Some(from_ms(field_ms(&finding.until).map_or(at_ms, |it| it.max(at_ms))));
        }
    }
    if count_before == Some(finding.search_count) {
        return Ok(Outcome::Unchanged);
    }
    if let Ok(alert) = finding.alert_id.parse::<AlertId>() {
        // The alert may have been erased while the report was on its way.
        match writer.get(Family::Alerts, alert.as_bytes())? {
            Some(_) => writer.set(Family::Hits, of_alert(alert, id), Some(Vec::new()))?,
            None => finding.query.clear(),
        }
    }
    store(writer, id, &finding).map(|()| Outcome::Changed)
}

fn search_key(id: AlertId, search: &pb::CheckedSearch) -> Vec<u8> {
    let (at_ms, name) = (field_ms(&search.at).unwrap_or(0), hash((&search.search_id, &search.receipt, &search.key)));
    family::key(&[family::FINDING_SEARCHES, id.as_bytes(), &at_ms.to_be_bytes(), &name])
}

fn lacked_by(
    view: &dyn View,
    id: AlertId,
    searches: Vec<pb::CheckedSearch>,
) -> Result<Vec<pb::CheckedSearch>, ViewError> {
    let lacked = |it| Ok(view.get(Family::Hits, &search_key(id, &it))?.is_none().then_some(it));
    searches.into_iter().map(lacked).filter_map(Result::transpose).collect()
}

fn of_alert(alert: AlertId, id: AlertId) -> Vec<u8> {
    family::key(&[family::FINDINGS_OF_ALERT, alert.as_bytes(), id.as_bytes()])
}

fn store(writer: &mut Writer<'_>, id: AlertId, finding: &pb::Finding) -> Result<(), ViewError> {
    writer.meta.revision += 1;
    writer.tell(Change::Finding { id });
    let kind = if finding.doubt.is_empty() { &[] } else { family::DOUBT };
    writer.set(Family::Hits, key(family::OPEN_FINDINGS, id), finding.closed_at.is_none().then(|| kind.to_vec()))?;
    writer.set(Family::Hits, key(family::FINDINGS, id), Some(finding.encode_to_vec()))
}

/// The leader has checked that the caller may close it. A closed finding keeps its first note.
pub(super) fn close(writer: &mut Writer<'_>, id: AlertId, closed_by: String, closing_note: String) -> Applied {
    let finding = read(writer.view(), id)?.ok_or(Rejection::NotFound)?;
    if finding.closed_at.is_some() {
        return Ok(writer.done_without_id(Outcome::Unchanged));
    }
    let now_ms = writer.meta.time_ms;
    store(writer, id, &pb::Finding { closed_at: Some(from_ms(now_ms)), closed_by, closing_note, ..finding })?;
    writer.set(Family::Expiry, family::due(now_ms + CLOSED_KEPT_MS, Due::PurgeFinding, id), Some(Vec::new()))?;
    Ok(writer.done_without_id(Outcome::Changed))
}

/// Removes a finding that has been closed for long enough.
pub(super) fn purge(writer: &mut Writer<'_>, id: AlertId) -> Result<(), ViewError> {
    let is_due =
        |it: &pb::Finding| field_ms(&it.closed_at).is_some_and(|it| it + CLOSED_KEPT_MS <= writer.meta.time_ms);
    let Some(finding) = read(writer.view(), id)?.filter(is_due) else { return Ok(()) };
    let mut keys = vec![key(family::FINDINGS, id)];
    keys.extend(finding.alert_id.parse().map(|alert| of_alert(alert, id)));
    scan_prefix(writer.view(), Family::Hits, &key(family::FINDING_SEARCHES, id), |key, _| {
        keys.push(key.to_vec());
        Ok(true)
    })?;
    keys.into_iter().try_for_each(|key| writer.set(Family::Hits, key, None))
}

/// Removes the texts that may name the subject of an erased or purged alert. Its findings still say which search it was.
pub(super) fn forget_subject(writer: &mut Writer<'_>, alert: AlertId) -> Result<(), ViewError> {
    for id in read_ids(writer.view(), Family::Hits, &key(family::FINDINGS_OF_ALERT, alert))? {
        let bare =
            read(writer.view(), id)?.map(|it| pb::Finding { query: String::new(), closing_note: String::new(), ..it });
        writer.set(Family::Hits, key(family::FINDINGS, id), bare.map(|it| it.encode_to_vec()))?;
        writer.set(Family::Hits, of_alert(alert, id), None)?;
    }
    Ok(())
}
