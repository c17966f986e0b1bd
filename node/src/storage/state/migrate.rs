//! Runs migrations. Start, restore and snapshot install all get here through [`Database::open`].

use std::sync::Arc;

use alert_core::{
    codec,
    state::{
        MigrationStep, View, ViewError,
        family::{FIRST_LAYOUT_VERSION, Family, is_hashed, sys},
        read_layout,
    },
};

use super::{Database, Release, StateError, families, store::put};
use crate::storage::engine::WriteBatch;

/// Greater than every key of an index family.
pub(super) const BEYOND_ALL_KEYS: [u8; 64] = [u8::MAX; 64];

/// Brings the database to the layout of `release`. After a crash it resumes at the last step that was written. Blocks.
pub(super) fn migrate(database: &Arc<Database>, release: Release) -> Result<(), StateError> {
    loop {
        let view = database.raw_view()?;
        let layout = read_layout(&view)?;
        let Some(migration) = release.migrations.get((layout - FIRST_LAYOUT_VERSION) as usize) else { return Ok(()) };
        let resume = view.get(Family::Sys, sys::MIGRATION)?;
        if resume.is_none() {
            tracing::info!(from = layout, to = layout + 1, migration = migration.name, "migrating the state");
        }
        let step = (migration.step)(&view, release.normalisers, resume.as_deref())?;
        let is_last = step.resume.is_none();
        database.engine().write(batch(step, layout + 1)?)?;
        if is_last {
            database.engine().flush_wal(true)?;
            tracing::info!(layout = layout + 1, "migrated the state");
        }
    }
}

fn batch(step: MigrationStep, next_layout: u32) -> Result<WriteBatch, ViewError> {
    let clears_hashed = step.clear.iter().any(|family| family.is_primary() || *family == Family::Sys);
    if clears_hashed || step.writes.iter().any(|(family, key, _)| is_hashed(*family, key)) {
        return Err(ViewError(format!("the migration to layout {next_layout} would change replicated data")));
    }
    let mut batch = WriteBatch::default();
    for family in step.clear {
        batch.delete_range(families::index(family), [], BEYOND_ALL_KEYS);
    }
    step.writes.into_iter().for_each(|write| put(&mut batch, write));
    if step.resume.is_none() {
        put(&mut batch, (Family::Sys, sys::LAYOUT.to_vec(), Some(codec::encode(&next_layout))));
    }
    put(&mut batch, (Family::Sys, sys::MIGRATION.to_vec(), step.resume));
    Ok(batch)
}
