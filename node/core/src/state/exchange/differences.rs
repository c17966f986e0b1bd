//! The known differences between a copy and its owner's store, as either side lists them.

use prost::Message;
use serde::{Deserialize, Serialize};

use super::{read, read_delivery, read_open_deliveries};
use crate::{
    alert::{AlertId, time::from_ms},
    codec,
    limits::{LIST_ITEMS_MAX, PAGE_RECORDS_MAX, SHORT_TEXT_BYTES_MAX},
    pb,
    state::{
        DAY_MS, View, ViewError,
        command::Rejection,
        context::{Applied, undecodable},
        family::{self, Family},
        read_home, scan_prefix,
        writer::Writer,
    },
};

/// The results of the checks on one followed source.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Checks {
    /// When the last comparison ended, and our cluster's epoch at that time.
    pub compared: Option<(u64, u64)>,
    /// `Progress::generation` at that time.
    generation: u64,
    dropped: u64,
    dropped_at_ms: u64,
}

impl Checks {
    pub fn read(view: &dyn View, source: &str) -> Result<Self, ViewError> {
        Ok(read(view, Family::Rules, &family::of_source(family::CHECKS, source))?.unwrap_or_default())
    }

    pub(super) fn change(
        writer: &mut Writer<'_>,
        source: &str,
        change: impl FnOnce(&mut Self, u64),
    ) -> Result<(), ViewError> {
        let mut checks = Self::read(writer.view(), source)?;
        change(&mut checks, writer.meta.time_ms);
        let key = family::of_source(family::CHECKS, source);
        writer.set(Family::Rules, key, (checks != Self::default()).then(|| codec::encode(&checks)))
    }

    /// The alerts that a new export no longer had. The count lasts for a day after the latest of them.
    pub fn dropped(&self, now_ms: u64) -> u64 {
        if now_ms < self.dropped_at_ms + DAY_MS { self.dropped } else { 0 }
    }
}

fn generation(view: &dyn View, source: &str) -> Result<u64, ViewError> {
    Ok(super::read_following(view, source)?.unwrap_or_default().progress.generation)
}

pub(super) fn note_comparison(writer: &mut Writer<'_>, source: &str, epoch: u64) -> Applied<()> {
    let generation = generation(writer.view(), source)?;
    Ok(Checks::change(writer, source, |it, now_ms| (it.compared, it.generation) = (Some((now_ms, epoch)), generation))?)
}

pub(super) fn note_dropped(writer: &mut Writer<'_>, source: &str) -> Result<(), ViewError> {
    Checks::change(writer, source, |it, now_ms| (it.dropped, it.dropped_at_ms) = (it.dropped(now_ms) + 1, now_ms))
}

/// No `reason` means that the alert is not missing.
pub(super) fn note_missing(
    writer: &mut Writer<'_>,
    source: &str,
    remote: AlertId,
    reason: Option<&str>,
) -> Result<(), ViewError> {
    let key = family::key(&[&family::of_source(family::MISSING, source), remote.as_bytes()]);
    writer.set(Family::Sources, key, reason.map(Vec::from))
}

/// The hits that the owner of a followed source lacks after an attempt, and the alerts that we lack. A comparison
/// counts only if it is of our current `epoch` and of the latest export.
pub fn read_comparison(view: &dyn View, source: &str, epoch: u64) -> Result<pb::Comparison, ViewError> {
    let (home, mut differences) = (read_home(view)?, Vec::new());
    let short = |text: &str| text[..text.floor_char_boundary(SHORT_TEXT_BYTES_MAX)].to_owned();
    for (id, _) in read_open_deliveries(view, source)?.into_iter().filter(|(_, has_work)| *has_work) {
        if let Some(delivery) = read_delivery(view, id)?.filter(|it| !it.problem.is_empty())
            && delivery.is_outstanding(view, id, home)?
        {
            let reason = short(&format!("not delivered to the owner: {}", delivery.problem));
            differences.push(pb::Difference { alert_id: delivery.alert_id, hit_id: id.to_string(), reason });
        }
    }
    scan_prefix(view, Family::Sources, &family::of_source(family::MISSING, source), |key, value| {
        let alert_id = key.last_chunk().map(|id| AlertId::from_bytes(*id).to_string()).unwrap_or_default();
        differences.push(pb::Difference {
            alert_id,
            hit_id: String::new(),
            reason: short(&String::from_utf8_lossy(value)),
        });
        Ok(differences.len() <= PAGE_RECORDS_MAX)
    })?;
    let is_truncated = differences.len() > PAGE_RECORDS_MAX;
    differences.truncate(PAGE_RECORDS_MAX);
    let (checks, generation) = (Checks::read(view, source)?, generation(view, source)?);
    let compared_at =
        checks.compared.filter(|it| (it.1, checks.generation) == (epoch, generation)).map(|(at_ms, _)| from_ms(at_ms));
    Ok(pb::Comparison { source: source.into(), compared_at, differences, is_truncated, ..Default::default() })
}

fn reports_of(agreement: &str) -> Vec<u8> {
    family::key(&[family::COMPARISONS, &family::text(agreement)])
}

/// The last report of each store that follows us under an agreement. One of another `epoch` counts as not compared.
pub fn read_reported_comparisons(
    view: &dyn View,
    agreement: &str,
    epoch: u64,
) -> Result<Vec<pb::Comparison>, ViewError> {
    let mut all = Vec::new();
    scan_prefix(view, Family::Rules, &reports_of(agreement), |_, value| {
        let (stored_in, bytes): (u64, Vec<u8>) = codec::decode(value)?;
        let mut report = pb::Comparison::decode(bytes.as_slice())
            .map_err(|error| ViewError(format!("a report under {agreement}: {error}")))?;
        report.compared_at.take_if(|_| stored_in != epoch);
        all.push(report);
        Ok(true)
    })?;
    Ok(all)
}

pub(super) fn store_report(writer: &mut Writer<'_>, report: &[u8], epoch: u64) -> Applied<()> {
    let pb::Comparison { agreement_id, holder, .. } = Message::decode(report).map_err(undecodable)?;
    let key = family::key(&[&reports_of(&agreement_id), holder.as_bytes()]);
    if writer.get(Family::Rules, &key)?.is_none()
        && read_reported_comparisons(writer.view(), &agreement_id, epoch)?.len() >= LIST_ITEMS_MAX
    {
        return Err(Rejection::LimitReached { what: "stores that report under one agreement".into() }.into());
    }
    Ok(writer.set(Family::Rules, key, Some(codec::encode(&(epoch, report))))?)
}
