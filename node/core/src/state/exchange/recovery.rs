//! Stores again a hit that our restore lost, from the copy of its owner.

use prost::Message;

use super::{Checks, Delivery, erasure::is_purge, outbox::HAS_WORK, read_delivered_hits, read_mirrored_records};
use crate::{
    alert::{AlertId, time::field_ms},
    codec, pb,
    state::{
        DAY_MS, Erasure, OWNERS_RECORD_LEVEL, View, ViewError, alerts,
        commands::{hit_notices, hit_status, hits},
        context::{Applied, Context, invalid, undecodable},
        family::{Family, sys},
        read_command_level, scan_prefix,
    },
};

/// Covers the difference between the owner's clock and ours. No retention rule removes a hit this soon.
const CLOCK_MARGIN_MS: u64 = DAY_MS;

/// `hit` is a `pb::Hit` with the owner's id and version of the alert. Its messages arrive with the next exchange.
pub(super) fn recover(step: &mut Context<'_, '_>, source: &str, id: AlertId, hit: &[u8]) -> Applied<()> {
    let mut hit = pb::Hit::decode(hit).map_err(undecodable)?;
    let remote: AlertId = hit.alert_id.parse().map_err(|_| invalid("hit.alert_id", "must be a UUID"))?;
    let records = read_mirrored_records(step.writer.view(), source, remote)?;
    let reported_ms = field_ms(&hit.reported_at).unwrap_or(0);
    let mut seen = None;
    if let Some(&local) = records.last()
        && let Some(loaded) = alerts::load(step.writer, local)?
    {
        alerts::scan_versions(step.writer.view(), local, loaded.stored, |stored| {
            if stored.to_alert()?.core.and_then(|it| it.source).is_some_and(|it| it.source_version == hit.version_seen)
            {
                seen.get_or_insert((local, stored.header.version));
            }
            Ok(())
        })?;
    }
    let view = step.writer.view();
    // The restored state has every hit from before its last comparison, unless it removed that hit itself.
    let compared_ms = Checks::read(view, source)?.compared.map_or(0, |(at_ms, _)| at_ms);
    if reported_ms + CLOCK_MARGIN_MS < compared_ms
        || hits::read_hit(view, id)?.is_some()
        || seen.is_none() && was_erased(view, &records, reported_ms)?
    {
        return Ok(());
    }
    let delivery = Delivery {
        source: source.into(),
        alert_id: remote.to_string(),
        version: hit.version_seen,
        is_covert: seen.is_none(),
        delivered: Some((id.to_string(), reported_ms)),
        ..Delivery::default()
    };
    match seen {
        Some((local, version)) => (hit.alert_id, hit.version_seen) = (local.to_string(), version),
        None => {
            hit.alert_id = unheld_id(source, remote);
            hit_status::schedule_removal(step, id, "", source)?;
        }
    }
    hits::add(step, id, &hit, None)?;
    delivery.store(step.writer, id, Some(HAS_WORK))?;
    // The alert may have ended while the hit was missing.
    let current = seen.map(|(local, _)| alerts::load(step.writer, local)).transpose()?.flatten();
    Ok(current.map_or(Ok(()), |current| hit_notices::open(step, id, Some(&current)))?)
}

/// True if one of the records was erased with its hits, after a hit's report. A purge keeps the hits.
fn was_erased(view: &dyn View, records: &[AlertId], reported_ms: u64) -> Result<bool, ViewError> {
    let mut is_erased = false;
    for &id in records {
        if view.get(Family::Alerts, id.as_bytes())?.is_none() {
            scan_prefix(view, Family::Sys, sys::ERASED, |_, value| {
                let it: Erasure = codec::decode(value)?;
                is_erased |= it.id == id && !is_purge(&it.ground, &it.by) && reported_ms < it.at_ms + CLOCK_MARGIN_MS;
                Ok(it.id != id)
            })?;
        }
    }
    Ok(is_erased)
}

/// `Hit.alert_id` of a recovered hit on a version that we do not have.
fn unheld_id(source: &str, remote: AlertId) -> String {
    format!("{source}:{remote}")
}

/// Removes such hits for the owner's erasure of their alert.
pub(super) fn erase(step: &mut Context<'_, '_>, source: &str, remote: AlertId) -> Result<(), ViewError> {
    if read_command_level(step.writer.view())? < OWNERS_RECORD_LEVEL {
        return Ok(());
    }
    hits::remove_of_alert(step.writer, hits::hit_subject(&unheld_id(source, remote)), None, false)
}

/// Ends the purge of a followed source: removes the owner's messages from the hits that had no record here.
pub(in crate::state) fn purge(step: &mut Context<'_, '_>, source: &str) -> Result<(), ViewError> {
    if read_command_level(step.writer.view())? < OWNERS_RECORD_LEVEL || step.rules.followed(source).is_none() {
        return Ok(());
    }
    for id in read_delivered_hits(step.writer.view(), source)? {
        if let Some(hit) = hits::read_stored_hit(step.writer.view(), id)?
            && Delivery::own_messages(&hit, step.rules.home()).len() < hit.conversation.len()
        {
            hit_status::remove_owners_messages(step, id, hit)?;
        }
    }
    Ok(())
}
