//! The daily quota of an agreement for the whole cluster. Nodes reserve calls in blocks before they answer them.

use serde::{Deserialize, Serialize};

use super::{
    DAY_MS, View, ViewError,
    command::{Done, Outcome, Rejection},
    context::Applied,
    family::{self, Family},
    read_agreement,
    writer::Writer,
};
use crate::codec;

const BLOCK_CALLS_MIN: u64 = 4;
/// A block is this fraction of the calls reserved or left, whichever is less. So an unused block wastes little.
const BLOCK_DIVISOR: u64 = 32;

/// A quota and its use.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterQuota {
    /// 0 = no limit.
    pub per_day: u64,
    /// The calls reserved on `day`.
    pub reserved: u64,
    day: u64,
}

impl ClusterQuota {
    /// The quota on the day of the replicated time `now_ms`.
    pub fn read(view: &dyn View, agreement: &str, now_ms: u64) -> Result<Self, ViewError> {
        let bytes = view.get(Family::Rules, &family::cluster_quota(agreement))?;
        let stored: Self = bytes.map(|bytes| codec::decode(&bytes)).transpose()?.unwrap_or_default();
        let day = now_ms / DAY_MS;
        Ok(if stored.day == day { stored } else { Self { day, reserved: 0, ..stored } })
    }

    /// The calls that no node has reserved.
    pub fn left(self) -> u64 {
        self.per_day.saturating_sub(self.reserved)
    }

    fn store(self, writer: &mut Writer<'_>, agreement: &str) -> Applied {
        writer.set(Family::Rules, family::cluster_quota(agreement), Some(codec::encode(&self)))?;
        Ok(writer.done_without_id(Outcome::Changed))
    }
}

pub(super) fn put(writer: &mut Writer<'_>, agreement: &str, per_day: u64) -> Applied {
    read_agreement(writer.view(), agreement)?.ok_or(Rejection::NotFound)?;
    let quota = ClusterQuota::read(writer.view(), agreement, writer.meta.time_ms)?;
    if quota.per_day == per_day {
        return Ok(writer.done_without_id(Outcome::Unchanged));
    }
    writer.meta.revision += 1;
    writer.meta.agreements_revision = writer.meta.revision;
    ClusterQuota { per_day, ..quota }.store(writer, agreement)
}

/// The response's `version` is the number of calls granted. It is less than `calls` only if the quota is exhausted.
pub(super) fn reserve(writer: &mut Writer<'_>, agreement: &str, calls: u64) -> Applied {
    let mut quota = ClusterQuota::read(writer.view(), agreement, writer.meta.time_ms)?;
    if quota.per_day == 0 {
        return Ok(Done { version: calls, ..writer.done_without_id(Outcome::Unchanged) });
    }
    let block = (quota.reserved.min(quota.left()) / BLOCK_DIVISOR).max(BLOCK_CALLS_MIN);
    let granted = block.max(calls).min(quota.left());
    quota.reserved += granted;
    Ok(Done { version: granted, ..quota.store(writer, agreement)? })
}
