//! The strict JSON reader and the JSON writer that `alertctl`, the client library and the HTTP API share.

mod plain;
mod read;
mod write;

use std::sync::LazyLock;

use prost_reflect::DescriptorPool;

pub use self::{
    read::transcode,
    write::{Defaults, Writer},
};

/// The descriptors of the API.
pub static CONTRACT: LazyLock<DescriptorPool> =
    LazyLock::new(|| DescriptorPool::decode(crate::DESCRIPTOR_SET).expect("the build made the descriptors"));

/// Whether an error may repeat the input's values, which can be personal data.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Values {
    /// For the user who wrote the input.
    Quoted,
    /// For errors that may be logged. An unknown key then appears only in the field path.
    Withheld,
}

/// The kind of an [`Invalid`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Cause {
    /// Invalid JSON, or a value of the wrong type or form.
    Malformed,
    /// A key that names no field.
    UnknownField,
    /// A repeated key, or two fields of one `oneof`.
    Duplicate,
    /// Too many list entries.
    TooMany,
}

impl Cause {
    /// The value for `Fault.code`.
    pub const fn code(self) -> &'static str {
        match self {
            Self::Malformed => "MALFORMED",
            Self::UnknownField => "UNKNOWN_FIELD",
            Self::Duplicate => "DUPLICATE",
            Self::TooMany => "TOO_MANY",
        }
    }
}

/// The text is not a valid message of the requested type.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Invalid {
    /// The kind of error.
    pub cause: Cause,
    /// The field, as in `Fault.field_path`; empty for the message as a whole.
    pub field_path: String,
    /// The error, without field and position.
    pub message: String,
    /// The line of the text, counted from 1.
    pub line: usize,
    /// The byte within that line, counted from 1.
    pub column: usize,
}
