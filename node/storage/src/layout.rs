//! Which storage layouts a release can open.

use alert_core::state::family::FIRST_LAYOUT_VERSION;
use thiserror::Error;

/// Data with a storage layout that this release cannot open or migrate.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum LayoutError {
    #[error(
        "has layout version {found}, but this release supports up to {newest}: a newer release wrote it; run that \
         release or a later one"
    )]
    Newer { found: u32, newest: u32 },
    #[error(
        "has layout version {found}, which is older than release 0.1.0: export the alerts with the build that wrote it, \
         and import them"
    )]
    Older { found: u32 },
}

/// Checks that a release whose own layout is `newest` can open layout `found`.
pub fn check_layout(found: u32, newest: u32) -> Result<(), LayoutError> {
    match found {
        _ if found > newest => Err(LayoutError::Newer { found, newest }),
        ..FIRST_LAYOUT_VERSION => Err(LayoutError::Older { found }),
        _ => Ok(()),
    }
}
