//! Short constructors for the messages that callers write most. They validate nothing: the node does.

mod alert;
mod date;
mod date_text;
mod query;

pub use date_text::InvalidDate;
pub use query::QueriesOverlap;

use crate::v1::{Code, Party};

impl Code {
    /// The value `value` of the code list `list`.
    pub fn new(list: impl Into<String>, value: impl Into<String>) -> Self {
        Self { list: list.into(), value: value.into() }
    }
}

impl Party {
    /// A country or organisation, such as "GB".
    pub fn new(code: impl Into<String>) -> Self {
        Self { code: code.into() }
    }
}
