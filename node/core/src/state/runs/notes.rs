//! Facts about an alert that an undo needs and its history lacks. They are removed with that history.

use serde::{Deserialize, Serialize};

use crate::{
    alert::AlertId,
    codec,
    state::{
        RUNS_LEVEL, View, ViewError,
        commands::upsert::SourceEntry,
        exchange::read,
        family::{self, Family},
        read_command_level,
        writer::Writer,
    },
};

const LINES_MAX: usize = 16;

#[derive(Default, PartialEq, Serialize, Deserialize)]
pub(in crate::state) struct Notes {
    /// The ended or erased alert that had its reference before.
    pub predecessor: Option<SourceEntry>,
    /// Its end has removed the data of victims.
    pub has_lost_victims: bool,
    /// The latest versions that an import has overwritten, each with the line that its source had last sent.
    lines: Vec<(u64, u64)>,
}

fn key(id: AlertId) -> Vec<u8> {
    family::key(&[family::UNDO_NOTES, id.as_bytes()])
}

impl Notes {
    pub fn add_line(&mut self, version: u64, line_hash: u64) {
        self.lines.push((version, line_hash));
        self.lines.drain(..self.lines.len().saturating_sub(LINES_MAX));
    }

    /// The hash of the source's last line at `version`; `None` if no line has come since.
    pub fn line_at(&self, version: u64) -> Option<u64> {
        self.lines.iter().find(|it| it.0 >= version).map(|it| it.1)
    }

    pub fn read(view: &dyn View, id: AlertId) -> Result<Self, ViewError> {
        Ok(read(view, Family::Sources, &key(id))?.unwrap_or_default())
    }

    pub fn change(writer: &mut Writer<'_>, id: AlertId, change: impl FnOnce(&mut Self)) -> Result<(), ViewError> {
        if read_command_level(writer.view())? < RUNS_LEVEL {
            return Ok(());
        }
        let mut notes = Self::read(writer.view(), id)?;
        change(&mut notes);
        writer.set(Family::Sources, key(id), (notes != Self::default()).then(|| codec::encode(&notes)))
    }
}
