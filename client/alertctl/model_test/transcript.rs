//! Collects the output of `alertctl`, which is shown only with a failure.

use std::{cell::RefCell, fmt::Display};

thread_local! {
    static LINES: RefCell<Option<Vec<String>>> = const { RefCell::new(None) };
}

/// Returns the output since the last call. From the first call, this thread prints none.
pub fn take() -> String {
    LINES.replace(Some(Vec::new())).unwrap_or_default().join("\n")
}

/// Returns false on a thread that runs no model test.
pub fn capture(text: &dyn Display) -> bool {
    LINES.with_borrow_mut(|lines| lines.as_mut().map(|lines| lines.push(text.to_string())).is_some())
}
