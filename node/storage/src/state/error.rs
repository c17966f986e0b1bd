//! State store errors.

use std::{io, path::PathBuf};

use alert_core::{codec::CodecError, state::ViewError};
use thiserror::Error;

use crate::{data_directory::WAY_OUT, engine::EngineError, layout::LayoutError};

/// Why the state cannot be read or changed. None of them is an answer to a caller: the node stops, or never starts.
#[derive(Debug, Error)]
pub enum StateError {
    /// The engine failed.
    #[error(transparent)]
    Engine(#[from] EngineError),
    /// The state machine cannot read the state, or a command is of a newer version.
    #[error(transparent)]
    View(#[from] ViewError),
    /// What consensus keeps in the state, or a batch in an entry, does not decode.
    #[error("{what}: {error}")]
    Undecodable {
        /// Which bytes.
        what: String,
        /// Why not.
        error: CodecError,
    },
    /// This release cannot open the database's layout.
    #[error("{} {error}", path.display())]
    Layout {
        /// The database.
        path: PathBuf,
        /// The versions.
        error: LayoutError,
    },
    /// The database does not open.
    #[error("the state is corrupt: {what} ({place}). To recover, {WAY_OUT}")]
    Corrupt {
        /// What the engine found.
        what: String,
        /// Where.
        place: String,
    },
    /// An older release cannot read what follows.
    #[error(
        "the cluster uses feature version {level}, but this release supports only up to {known}: start this node with \
         the release that the other nodes run"
    )]
    NewerCommands {
        /// In use.
        level: u32,
        /// The highest that this release knows.
        known: u32,
    },
    /// This release lacks the normaliser that the index is kept by.
    #[error(transparent)]
    OtherNormaliser(ViewError),
    /// The name index does not fit in memory.
    #[error(
        "the filters and the name index of {alerts} alerts need about {needed_mib} MiB of memory, but the process can \
         get only {max_mib} MiB: give it that much in addition to storage.block_cache_mib and storage.write_buffer_mib"
    )]
    Memory { alerts: u64, needed_mib: u64, max_mib: u64 },
    /// An entry came twice, or out of order.
    #[error("entry {index} cannot be applied: the state already holds entry {applied}")]
    NotNext {
        /// Index of the entry.
        index: u64,
        /// Index up to which the state is.
        applied: u64,
    },
    /// The pointer to the database in use is damaged.
    #[error("failed to parse the pointer to the state database: {0}")]
    Pointer(String),
}

impl From<StateError> for io::Error {
    fn from(error: StateError) -> Self {
        match error {
            StateError::Engine(error) => error.into(),
            other => io::Error::other(other),
        }
    }
}
