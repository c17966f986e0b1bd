//! Labels carry an alert's permitted purposes from feature version 3 on. Alerts from before then get a new version, in
//! bounded steps of the command `Due`.

use super::{
    EXCHANGE_LEVEL, View, ViewError, alerts,
    context::{Applied, Context},
    family::{self, Family},
    read_command_level, scan_from,
    writer::Writer,
};
use crate::{
    alert::{AlertId, Label, StoredAlert, sections},
    limits::{SWEEP_RECORDS_PER_COMMAND, SWEEP_REVISIONS_PER_COMMAND},
    pb,
};

/// The label as every member of the cluster would store it.
pub(super) fn as_enforced(view: &dyn View, mut label: Label) -> Result<Label, ViewError> {
    if !label.purposes.is_empty() && read_command_level(view)? < EXCHANGE_LEVEL {
        label.purposes.clear();
    }
    Ok(label)
}

pub(super) fn begin_relabelling(writer: &mut Writer<'_>) -> Result<(), ViewError> {
    writer.set(Family::Rules, family::RELABEL.to_vec(), (writer.meta.alerts() > 0).then(Vec::new))
}

pub(super) fn is_relabelling(view: &dyn View) -> Result<bool, ViewError> {
    Ok(view.get(Family::Rules, family::RELABEL)?.is_some())
}

/// Takes one step. Returns false if there is nothing to do.
pub(super) fn relabel(step: &mut Context<'_, '_>) -> Applied<bool> {
    let Some(from) = step.writer.get(Family::Rules, family::RELABEL)? else { return Ok(false) };
    let (mut found, mut next, mut examined) = (Vec::new(), None, 0);
    scan_from(step.writer.view(), Family::Alerts, &from, |key, value| {
        if examined == SWEEP_RECORDS_PER_COMMAND || found.len() as u64 == SWEEP_REVISIONS_PER_COMMAND {
            next = Some(key.to_vec());
            return Ok(false);
        }
        examined += 1;
        let core: pb::Core = StoredAlert::decode(value)?.section(sections::CORE)?;
        found.extend(AlertId::from_slice(key).filter(|_| !core.purposes.is_empty()));
        Ok(true)
    })?;
    for id in found {
        if let Some(loaded) = alerts::load(step.writer, id)?.filter(|loaded| loaded.label.purposes.is_empty()) {
            let state = loaded.state();
            step.change_life(id, loaded, None, state, "purposes-enforced")?;
            step.release_waiting(id)?;
        }
    }
    step.writer.set(Family::Rules, family::RELABEL.to_vec(), next)?;
    Ok(true)
}
