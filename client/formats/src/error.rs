//! Errors that end the reading of a file.

use std::io;

use crate::limits::QUOTED_CHARACTERS_MAX;

/// The file, or the rest of it, cannot be read. The message is one line that names the cause.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Reading failed.
    #[error(transparent)]
    Io(io::Error),
    /// The file has a format that no reader handles.
    #[error("{0}")]
    Unsupported(String),
    /// The file exceeds one of the [`limits`](crate::limits).
    #[error("{0}")]
    TooLarge(String),
    /// The file is truncated or corrupt, or its layout is wrong.
    #[error("{0}")]
    Invalid(String),
}

/// Unwraps an [`Error`] that has passed through an [`io::Read`].
impl From<io::Error> for Error {
    fn from(error: io::Error) -> Self {
        error.downcast().unwrap_or_else(Self::Io)
    }
}

impl From<Error> for io::Error {
    fn from(error: Error) -> Self {
        Self::other(error)
    }
}

/// A value from the file for a message: in quotes, on one line, and shortened if it is long.
pub(crate) fn quoted(text: &str) -> String {
    let mut characters = text.chars().map(|character| if character.is_control() { ' ' } else { character });
    let start: String = characters.by_ref().take(QUOTED_CHARACTERS_MAX).collect();
    format!("'{start}{}'", if characters.next().is_some() { "..." } else { "" })
}
