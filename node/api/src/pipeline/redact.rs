//! Outgoing records: loaded, checked by the single visibility function, and redacted to the viewer's rights.

use std::{collections::BTreeSet, sync::Arc};

use alert_core::{
    alert::{
        AlertId, Header, RecordError, RuleSet, Sight, StoredAlert,
        party::{self, PartyEntry},
        redact,
        rules::CodeStatus,
        shown_action,
        time::{from_ms, to_ms},
        validate::bad_character,
    },
    limits::{LONG_TEXT_BYTES_MAX, SHORT_TEXT_BYTES_MAX},
    pb,
    state::{Origin, exchange::read_mirrored_links, family::Family, read_links_of},
};
use prost::Message;

use super::{api::Api, caches::Labels, read::Reading};
use crate::errors::{ApiError, ApiResult, ErrorCode, fault};

impl From<RecordError> for Box<ApiError> {
    fn from(error: RecordError) -> Self {
        ApiError::internal(error)
    }
}

/// A record that a viewer sees.
pub struct Seen {
    pub id: AlertId,
    pub sight: Sight,
    pub stored: StoredAlert,
}

/// The id of an alert in a request.
pub fn parse_id(field: &str, text: &str) -> ApiResult<AlertId> {
    if text.is_empty() {
        return Err(ApiError::field(field, "REQUIRED", "the record id is required"));
    }
    text.parse().map_err(|_| ApiError::field(field, "MALFORMED", "must be a hyphenated UUID"))
}

/// A time of a request in milliseconds since 1970; `None` where it is left out.
pub fn time_ms(field: &str, time: &Option<prost_types::Timestamp>) -> ApiResult<Option<u64>> {
    let Some(time) = time else { return Ok(None) };
    let ms = to_ms(time)
        .ok_or_else(|| ApiError::field(field, "OUT_OF_RANGE", "must be a time between the years 1970 and 9999"))?;
    Ok(Some(ms))
}

/// A free text of a request, if a record could have it. Its lines may end as those of Windows do.
pub fn free_text(field: &str, text: &str) -> ApiResult<String> {
    checked_text(field, &text.replace("\r\n", "\n"), LONG_TEXT_BYTES_MAX, true)
}

/// A text of one line, likewise.
pub fn short_text(field: &str, text: &str) -> ApiResult<String> {
    checked_text(field, text, SHORT_TEXT_BYTES_MAX, false)
}

fn checked_text(field: &str, text: &str, bytes_max: usize, is_free: bool) -> ApiResult<String> {
    if text.len() > bytes_max {
        return Err(ApiError::field(field, "TOO_LONG", format!("must be at most {bytes_max} bytes")));
    }
    match bad_character(text, is_free) {
        Some(message) => Err(ApiError::field(field, "BAD_CHARACTER", message)),
        None => Ok(text.into()),
    }
}

/// The value of `list` that `text` means. Refuses a code that its list does not hold or holds for old records only.
pub fn known<'a>(field: &str, list: &str, text: &'a str, rules: &'a RuleSet) -> ApiResult<&'a str> {
    let value = rules.resolve(list, text);
    match rules.code(list, value) {
        CodeStatus::Known(_) | CodeStatus::Unknown { closed: false } => Ok(value),
        CodeStatus::Withdrawn(_) | CodeStatus::Unknown { closed: true } | CodeStatus::NoSuchList => {
            let allowed = rules.list(list).map(|list| format!("; {}", list.allowed(text))).unwrap_or_default();
            Err(unknown_code(field, format!("must be a current value of the list '{list}'{allowed}")))
        }
    }
}

/// The party that `text` names, by code or by name.
pub fn known_party(field: &str, text: &str) -> ApiResult<PartyEntry> {
    party::resolve(text).ok_or_else(|| unknown_code(field, party::unknown(text)))
}

/// The error for a value that is not among the allowed ones.
pub fn unknown_code(field: &str, message: String) -> Box<ApiError> {
    ApiError::faulty(ErrorCode::UnknownCode, vec![fault(field, "UNKNOWN_CODE", message)])
}

impl Api {
    /// Labels as the reading's state knows them.
    pub fn labels<'a>(&'a self, reading: &'a Reading) -> Labels<'a> {
        self.caches().labels(self.store().cluster().epoch, &*reading.handle.view, &reading.sights)
    }

    /// The owners and source systems in use, whether or not the viewer sees their alerts.
    pub(crate) fn origins(&self, reading: &Reading) -> ApiResult<Arc<BTreeSet<Origin>>> {
        self.caches().origins(self.store().cluster().epoch, &*reading.handle.view, &reading.handle.meta)
    }

    /// The current version of an alert, if the viewer sees it. A hidden one answers as a missing one.
    pub(crate) fn find(&self, reading: &Reading, id: AlertId) -> ApiResult<Option<Seen>> {
        let Some(bytes) = reading.handle.view.get(Family::Alerts, id.as_bytes())? else { return Ok(None) };
        let header = StoredAlert::decode_header(&bytes)?;
        let label = self.labels(reading).get(header.label)?;
        let sight = match reading.viewer.sight(&label) {
            Sight::Hidden => reading.viewer.sight_once_started(&label),
            Sight::Owner => return Ok(Some(Seen { id, sight: Sight::Owner, stored: StoredAlert::decode(&bytes)? })),
            sight => sight,
        };
        if sight == Sight::Hidden {
            return Ok(None);
        }
        // It agrees with a search about a start or an expiry that no command has applied yet.
        let mut stored = StoredAlert::decode(&bytes)?;
        let is_in_force = reading.moment().is_in_force(&stored)?;
        stored.header.state = pb::AlertState::Active.into();
        Ok(is_in_force.then_some(Seen { id, sight, stored }))
    }

    /// The same, or the error that says neither which.
    pub(crate) fn find_or_refuse(&self, reading: &Reading, id: AlertId) -> ApiResult<Seen> {
        self.find(reading, id)?.ok_or_else(|| ApiError::not_found("alert"))
    }

    /// The viewer sees the alert with this id, as records name it.
    fn is_seen(&self, reading: &Reading, id: &str) -> ApiResult<bool> {
        Ok(match id.parse() {
            Ok(id) => self.find(reading, id)?.is_some(),
            Err(_) => false,
        })
    }

    /// What the viewer may see of a version with this header.
    pub(crate) fn sight(&self, reading: &Reading, header: &Header) -> ApiResult<Sight> {
        let label = self.labels(reading).get(header.label)?;
        Ok(reading.viewer.sight(&label))
    }

    /// The record as the viewer may have it.
    pub(crate) fn record(&self, reading: &Reading, seen: &Seen) -> ApiResult<pb::AlertRecord> {
        let Seen { id, sight, stored } = seen;
        let time_ms = reading.handle.meta.time_ms;
        let redacted = redact(&stored.alert, *sight, &reading.viewer, &reading.rules, time_ms)?
            .ok_or_else(|| ApiError::not_found("alert"))?;
        let mut alert = pb::Alert::decode(redacted.alert.as_slice())
            .map_err(|error| ApiError::internal(format!("record {id}: {error}")))?;
        alert.id = id.to_string();
        // An open alert may belong to one that this viewer is not to know of.
        if let Some(core) = &mut alert.core
            && *sight != Sight::Owner
            && !self.is_seen(reading, &core.parent_alert_id)?
        {
            core.parent_alert_id.clear();
        }
        // A later end without an extension of its own would tell of it too.
        if let Some(lifecycle) = &mut alert.lifecycle
            && *sight != Sight::Owner
        {
            lifecycle.extensions.clear();
        }
        let shown_action = match sight {
            // A partner's record holds no other action.
            Sight::Partner => alert.action.clone(),
            _ => shown_action(&alert, &reading.viewer, &reading.rules, time_ms),
        };
        Ok(pb::AlertRecord {
            info: Some(info(reading, *id, &stored.header)),
            alert: Some(alert),
            sections_withheld: redacted.withheld.into_iter().map(Into::into).collect(),
            shown_action,
        })
    }

    /// The links of an alert of which the viewer sees both sides (Regulation (EU) 2018/1862 Art. 63).
    pub(crate) fn links(&self, reading: &Reading, id: AlertId, stored: &StoredAlert) -> ApiResult<Vec<pb::Link>> {
        let (mut seen, mut links) = (Vec::new(), read_links_of(&*reading.handle.view, id)?);
        // Followed alerts are never passed on.
        if reading.agreement.is_none() {
            links.extend(read_mirrored_links(&*reading.handle.view, id, &stored.to_alert()?)?);
        }
        for link in links {
            if let Some(other) = other_end(&link, id)
                && self.find(reading, other)?.is_some()
            {
                seen.push(self.shown_link(reading, link)?);
            }
        }
        Ok(seen)
    }

    /// A link as the viewer may have it. Who made it and the note are for the owner of `alert_a`, from which it was made.
    pub(crate) fn shown_link(&self, reading: &Reading, link: pb::Link) -> ApiResult<pb::Link> {
        let from = match link.alert_a.parse() {
            Ok(alert) => self.find(reading, alert)?,
            Err(_) => None,
        };
        if from.is_some_and(|from| from.sight == Sight::Owner) {
            return Ok(link);
        }
        let pb::Link { id, alert_a, alert_b, kind, created_at, .. } = link;
        Ok(pb::Link { id, alert_a, alert_b, kind, created_at, ..Default::default() })
    }
}

pub fn info(reading: &Reading, id: AlertId, header: &Header) -> pb::RecordInfo {
    pb::RecordInfo {
        id: id.to_string(),
        state: header.state,
        version: header.version,
        // Gaps would tell a partner of changes that it may not see.
        revision: if reading.agreement.is_some() { 0 } else { header.revision },
        created_at: Some(from_ms(header.created_at_ms)),
        changed_at: Some(from_ms(header.changed_at_ms)),
    }
}

/// A record that was given out, for the audit log.
pub fn given(id: AlertId, version: u64) -> pb::AuditDisclosure {
    pb::AuditDisclosure { alert_id: id.to_string(), version, what: "record".into() }
}

/// The same from the record itself, which tells that there is its parent too.
pub fn given_record(id: AlertId, record: &pb::AlertRecord) -> impl Iterator<Item = pb::AuditDisclosure> {
    let version = record.info.as_ref().map_or(0, |info| info.version);
    let core = record.alert.as_ref().and_then(|alert| alert.core.as_ref());
    let parent = core.and_then(|core| core.parent_alert_id.parse::<AlertId>().ok());
    std::iter::once(given(id, version)).chain(parent.map(told_of))
}

/// The same for a link of the alert `id`: it tells that there is the one at its other end.
pub fn given_link(link: &pb::Link, id: AlertId) -> Option<pb::AuditDisclosure> {
    other_end(link, id).map(told_of)
}

/// An alert of which nothing was given but that it is there.
pub fn told_of(id: AlertId) -> pb::AuditDisclosure {
    pb::AuditDisclosure { alert_id: id.to_string(), version: 0, what: "link".into() }
}

/// The alert that a link joins with the alert `id`. Whoever made the link may have written their ids in capitals.
fn other_end(link: &pb::Link, id: AlertId) -> Option<AlertId> {
    let [a, b] = [&link.alert_a, &link.alert_b].map(|end| end.parse::<AlertId>().ok());
    if a == Some(id) { b } else { a }
}

/// Encoded size of a record, to keep answers below the message limit.
pub fn size(record: &pb::AlertRecord) -> usize {
    record.encoded_len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_of_a_free_text_may_end_as_those_of_windows_do() {
        assert_eq!(free_text("note", "stopped at gate 4,\r\nno papers").unwrap(), "stopped at gate 4,\nno papers");
        assert!(free_text("note", "let him go\rhold him").is_err());
    }
}
