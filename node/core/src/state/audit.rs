//! Audit log anchors. An anchor is the sequence number and hash of a log's last record, replicated to every node.
//! Anchors reveal a truncated or completely rewritten log, which a hash chain alone cannot.

use serde::{Deserialize, Serialize};

use super::{
    View, ViewError,
    command::{Outcome, Rejection},
    context::Applied,
    family::{Family, PINNED_ANCHORS, sys},
    level::{AUDIT_REVIEW_LEVEL, read_command_level},
    scan_prefix,
    writer::Writer,
};
use crate::{alert::Caller, audit::Anchor, codec, limits};

const HOUR_MS: u64 = 60 * 60 * 1000;

fn newest_key(node_id: u64) -> Vec<u8> {
    [sys::AUDIT_ANCHOR, &node_id.to_be_bytes()].concat()
}

fn kept_prefix(node_id: u64) -> Vec<u8> {
    [sys::AUDIT_ANCHORS, &node_id.to_be_bytes()].concat()
}

fn kept_key(node_id: u64, at_ms: u64) -> Vec<u8> {
    [&kept_prefix(node_id), &at_ms.to_be_bytes()[..]].concat()
}

fn pin_key(node_id: u64, at_ms: u64) -> Vec<u8> {
    [PINNED_ANCHORS, &node_id.to_be_bytes(), &at_ms.to_be_bytes()].concat()
}

/// Keeps an anchor. A sequence below that of the anchor before it is kept too: a log that was begun anew is something
/// to find, not to hide.
pub(super) fn anchor(writer: &mut Writer<'_>, node_id: u64, sequence: u64, head: [u8; 32]) -> Applied {
    let at_ms = writer.meta.time_ms;
    let newest = newest_key(node_id);
    let before: Option<Anchor> = writer.get(Family::Sys, &newest)?.map(|bytes| codec::decode(&bytes)).transpose()?;
    if before.is_some_and(|before| (before.sequence, before.head) == (sequence, head)) {
        return Ok(writer.done_without_id(Outcome::Unchanged));
    }
    // Of all nodes: one that is away or gone brings no anchor itself.
    for (member, last) in newest_anchors(writer.view())? {
        thin(writer, member, last.at_ms, at_ms)?;
    }
    // A node's first anchor ends the log of its former id, and two that go back prove a loss. Thinning must keep both.
    if before.is_none_or(|before| sequence < before.sequence)
        && read_command_level(writer.view())? >= AUDIT_REVIEW_LEVEL
    {
        for pinned_ms in before.map(|before| before.at_ms).into_iter().chain([at_ms]) {
            writer.set(Family::Rules, pin_key(node_id, pinned_ms), Some(codec::encode(&())))?;
        }
    }
    let anchor = codec::encode(&Anchor { sequence, head, at_ms });
    writer.set(Family::Sys, newest, Some(anchor.clone()))?;
    writer.set(Family::Sys, kept_key(node_id, at_ms), Some(anchor))?;
    // A change like any other: who waits for the answer's revision has it in sight.
    writer.meta.revision += 1;
    Ok(writer.done_without_id(Outcome::Changed))
}

/// Of an hour that lies a day back, the last anchor is enough; of one that lies beyond what logs are kept, none.
/// `newest_ms`: when the node's newest anchor was made, which thinned all that lay a day back then.
fn thin(writer: &mut Writer<'_>, node_id: u64, newest_ms: u64, now_ms: u64) -> Result<(), ViewError> {
    let a_day_before = |ms: u64| (ms / HOUR_MS).saturating_sub(limits::AUDIT_ANCHORS_ALL_HOURS) * HOUR_MS;
    let all = between(writer, node_id, a_day_before(newest_ms), a_day_before(now_ms))?;
    let followed = all.windows(2).filter(|pair| pair[0] / HOUR_MS == pair[1] / HOUR_MS).map(|pair| pair[0]);
    let beyond = now_ms.saturating_sub(limits::AUDIT_ANCHORS_KEPT_MS);
    for at_ms in followed.chain(between(writer, node_id, 0, beyond)?) {
        if writer.get(Family::Rules, &pin_key(node_id, at_ms))?.is_none() {
            writer.set(Family::Sys, kept_key(node_id, at_ms), None)?;
        }
    }
    if newest_ms < beyond {
        writer.set(Family::Sys, newest_key(node_id), None)?;
    }
    Ok(())
}

/// Times of a node's anchors in `[from_ms, until_ms)`.
fn between(writer: &Writer<'_>, node_id: u64, from_ms: u64, until_ms: u64) -> Result<Vec<u64>, ViewError> {
    let mut times = Vec::new();
    let (from, until) = (kept_key(node_id, from_ms), kept_key(node_id, until_ms));
    let mut cursor = writer.view().cursor(Family::Sys);
    cursor.seek(&from, &kept_prefix(node_id))?;
    while let Some((_, value)) = cursor.entry().filter(|(key, _)| *key < until.as_slice()) {
        times.push(codec::decode::<Anchor>(value)?.at_ms);
        cursor.next()?;
    }
    Ok(times)
}

/// The anchors of one node's log that are kept, oldest first: all of the last day, and the last of each hour before.
pub fn read_audit_anchors(view: &dyn View, node_id: u64) -> Result<Vec<Anchor>, ViewError> {
    let mut anchors = Vec::new();
    scan_prefix(view, Family::Sys, &kept_prefix(node_id), |_, value| {
        anchors.push(codec::decode(value)?);
        Ok(true)
    })?;
    Ok(anchors)
}

/// The oldest of [`read_audit_anchors`].
pub fn read_first_audit_anchor(view: &dyn View, node_id: u64) -> Result<Option<Anchor>, ViewError> {
    let mut first = None;
    scan_prefix(view, Family::Sys, &kept_prefix(node_id), |_, value| {
        first = Some(codec::decode(value)?);
        Ok(false)
    })?;
    Ok(first)
}

/// The decision that audit records from before some time need not be kept.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Retirement {
    pub before_ms: u64,
    /// When it was decided, in replicated time.
    pub at_ms: u64,
    /// `None` if the configured retention time caused it.
    pub by: Option<Caller>,
}

/// The newest retirement.
pub fn read_retirement(view: &dyn View) -> Result<Option<Retirement>, ViewError> {
    Ok(view.get(Family::Sys, sys::AUDIT_RETIRED)?.map(|bytes| codec::decode(&bytes)).transpose()?)
}

/// The time only moves forward, because files may have been deleted already.
pub(super) fn retire(writer: &mut Writer<'_>, by: Option<&Caller>, before_ms: u64) -> Applied {
    let at_ms = writer.meta.time_ms;
    if before_ms > at_ms {
        return Err(Rejection::Invalid { field_path: "before".into(), message: "must be in the past".into() }.into());
    }
    if read_retirement(writer.view())?.is_some_and(|last| last.before_ms >= before_ms) {
        return Ok(writer.done_without_id(Outcome::Unchanged));
    }
    let retirement = Retirement { before_ms, at_ms, by: by.cloned() };
    writer.set(Family::Sys, sys::AUDIT_RETIRED.to_vec(), Some(codec::encode(&retirement)))?;
    super::audit_review::retire_names(writer, before_ms)?;
    writer.meta.revision += 1;
    Ok(writer.done_without_id(Outcome::Changed))
}

/// Nodes of whose logs anchors are kept.
pub fn read_anchored_nodes(view: &dyn View) -> Result<Vec<u64>, ViewError> {
    Ok(newest_anchors(view)?.into_iter().map(|(node_id, _)| node_id).collect())
}

/// The newest anchor of each node.
fn newest_anchors(view: &dyn View) -> Result<Vec<(u64, Anchor)>, ViewError> {
    let mut newest = Vec::new();
    scan_prefix(view, Family::Sys, sys::AUDIT_ANCHOR, |key, value| {
        let node_id = key[sys::AUDIT_ANCHOR.len()..].try_into().map(u64::from_be_bytes);
        newest.push((
            node_id.map_err(|_| ViewError("an audit anchor key has no valid node id".into()))?,
            codec::decode(value)?,
        ));
        Ok(true)
    })?;
    Ok(newest)
}
