//! Runs migrations. Start, restore and snapshot install all get here through [`Database::open`].

use std::sync::Arc;

use alert_core::{
    codec,
    limits::INDEX_BUILD_ALERTS,
    state::{
        Meta, MigrationStep, View, ViewError,
        family::{FIRST_LAYOUT_VERSION, Family, is_hashed, sys},
        read_layout,
    },
};
use alert_runtime::ops::resources::memory_bytes_max;

use super::{Database, Release, StateError, families, require_memory_to_migrate, store::put};
use crate::engine::WriteBatch;

const STEPS_PER_LOG_LINE: u64 = 31_250;
/// Greater than every key of an index family.
pub(super) const BEYOND_ALL_KEYS: [u8; 64] = [u8::MAX; 64];

/// Brings the database to the layout of `release`. After a crash it resumes at the last step that was written. Blocks.
pub(super) fn migrate(database: &Arc<Database>, release: Release) -> Result<(), StateError> {
    let mut steps = 0_u64;
    loop {
        let view = database.raw_view()?;
        let layout = read_layout(&view)?;
        let Some((migration, later)) = release.migrations[(layout - FIRST_LAYOUT_VERSION) as usize..].split_first()
        else {
            return Ok(());
        };
        if later.first().is_some_and(|next| next.name == migration.name) {
            database.engine().write(batch(MigrationStep::default(), layout + 1)?)?;
            continue;
        }
        let resume = view.get(Family::Sys, sys::MIGRATION)?;
        steps += 1;
        if steps.is_multiple_of(STEPS_PER_LOG_LINE) {
            let (done, alerts) = (steps * INDEX_BUILD_ALERTS as u64, Meta::read(&view)?.alerts());
            tracing::info!(done, alerts, "still migrating the state");
        }
        if resume.is_none() {
            require_memory_to_migrate(database, memory_bytes_max())?;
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
