//! Migrations between storage layouts.
//!
//! A migration changes only data that is local to a node, such as the search index. It must not change anything that counts
//! in the state hash, because nodes of two releases run side by side. Replicated data changes through the log, after the
//! cluster feature version allows it (see `level`).
//!
//! To change the index format, append [`Migration::REBUILD_INDEX`] to [`MIGRATIONS`]. That raises the layout version, so
//! older releases refuse the result. Then add a fixture of the new layout to `chaos-tests/fixtures`.

use super::{
    IndexBuild, View, ViewError, Write,
    family::{FIRST_LAYOUT_VERSION, Family, sys},
    index_families, indexing, read_rules,
};
use crate::{codec, search::Normalisers};

/// Entry `n` migrates layout `FIRST_LAYOUT_VERSION + n` to the next one. Only ever append to this list.
pub const MIGRATIONS: &[Migration] = &[Migration::REBUILD_INDEX, Migration::REBUILD_INDEX];

/// The change from one layout to the next, in steps of bounded size.
#[derive(Debug, Clone, Copy)]
pub struct Migration {
    /// For the log.
    pub name: &'static str,
    pub step: NextStep,
}

/// Computes the next step. The last argument is [`MigrationStep::resume`] of the previous step, or `None` at the start.
pub type NextStep = fn(&dyn View, Normalisers, Option<&[u8]>) -> Result<MigrationStep, ViewError>;

/// One step. It is written in one batch together with the progress, so a migration can resume after a crash.
#[derive(Debug, Default)]
pub struct MigrationStep {
    /// Column families to empty before `writes`.
    pub clear: Vec<Family>,
    pub writes: Vec<Write>,
    /// Where the next step continues; `None` in the last step.
    pub resume: Option<Vec<u8>>,
}

impl Migration {
    /// Drops the search index and derives it again from the records.
    pub const REBUILD_INDEX: Self = Self { name: "rebuild the search index", step: rebuild_index };
}

/// The storage layout of `view`.
pub fn read_layout(view: &dyn View) -> Result<u32, ViewError> {
    let bytes = view.get(Family::Sys, sys::LAYOUT)?;
    Ok(bytes.map(|bytes| codec::decode(&bytes)).transpose()?.unwrap_or(FIRST_LAYOUT_VERSION))
}

fn rebuild_index(view: &dyn View, normalisers: Normalisers, resume: Option<&[u8]>) -> Result<MigrationStep, ViewError> {
    let Some(resume) = resume else {
        let in_force = read_rules(view)?.map(|rules| rules.search_profile().normaliser_version);
        // Only a restore gets here without the normaliser in force, and it builds the index of another one.
        let version = in_force.filter(|version| normalisers.get(*version).is_some());
        return Ok(MigrationStep {
            clear: index_families().collect(),
            // The index of the next normaliser is dropped too. Its background build starts again.
            writes: vec![(Family::Sys, sys::INDEX_BUILD.to_vec(), None)],
            resume: version.map(|version| codec::encode(&IndexBuild::of(version))),
        });
    };
    let build: IndexBuild = codec::decode(resume)?;
    let normaliser = normalisers.require(build.normaliser).map_err(|error| ViewError(error.to_string()))?;
    let (writes, build) = indexing::step(view, normaliser, build)?;
    Ok(MigrationStep { clear: Vec::new(), writes, resume: (!build.complete).then(|| codec::encode(&build)) })
}
