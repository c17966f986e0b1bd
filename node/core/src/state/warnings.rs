//! The warnings of health checks that operators have acknowledged. They need feature version 5.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{
    View, ViewError,
    command::Outcome,
    context::{Applied, Context},
    exchange::read,
    family::{ACKNOWLEDGED_WARNINGS, Family},
};
use crate::codec;

/// See `pb::AcknowledgeWarningsRequest`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Acknowledgement {
    pub texts: BTreeSet<String>,
    pub until_ms: u64,
    pub reason: String,
}

/// By the name of the check.
pub type Acknowledgements = BTreeMap<String, Acknowledgement>;

/// Includes those that have ended.
pub fn read_acknowledgements(view: &dyn View) -> Result<Acknowledgements, ViewError> {
    Ok(read(view, Family::Rules, ACKNOWLEDGED_WARNINGS)?.unwrap_or_default())
}

pub(super) fn acknowledge(step: &mut Context<'_, '_>, check: String, new: Option<Acknowledgement>) -> Applied {
    let mut all = read_acknowledgements(step.writer.view())?;
    if all.remove(&check) == new {
        return Ok(step.writer.done_without_id(Outcome::Unchanged));
    }
    all.extend(new.map(|new| (check, new)));
    step.writer.set(Family::Rules, ACKNOWLEDGED_WARNINGS.to_vec(), Some(codec::encode(&all)))?;
    step.writer.meta.revision += 1;
    Ok(step.writer.done_without_id(Outcome::Changed))
}
