//! The errors of this crate.

use std::{io, path::Path};

/// Why an operation on a store failed. Each message is one sentence for the operator.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A setting or an argument is wrong. A retry fails in the same way.
    #[error("{0}")]
    Invalid(String),
    /// The store has no such backup.
    #[error("{0}")]
    NotFound(String),
    /// The store or the node failed to respond, or refused. A retry may succeed.
    #[error("{0}")]
    Unavailable(String),
    /// An object is missing or has the wrong content.
    #[error("{0}")]
    Corrupt(String),
    /// An object is in cold storage.
    #[error("{0}")]
    Cold(String),
    /// A local file cannot be read or written.
    #[error("{0}")]
    Io(String),
}

impl Error {
    /// The error for an object whose signature is missing or wrong.
    pub fn unverified(what: &str) -> Self {
        Self::Invalid(format!(
            "{what} is not signed with this node's token key, so it may be forged: list the cluster's present and \
             earlier keys in the file tls.token_key, one per line, or pass '--signatures ignore' if that key is lost \
             or the backup is of release 0.2.0"
        ))
    }

    /// Converts a failure of the local file `path`.
    pub fn io(path: &Path) -> impl FnOnce(io::Error) -> Self + use<> {
        let path = path.display().to_string();
        move |error| Self::Io(format!("{path}: {error}"))
    }
}
