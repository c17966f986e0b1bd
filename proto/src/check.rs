//! The three states of a health check.

use crate::v1::Check;

const WARNING: &str = "warning: ";

impl Check {
    /// A check that passes, but names a risk in the cluster's setup.
    pub fn warn(name: &str, risk: &str) -> Self {
        Self { name: name.into(), ok: true, detail: format!("{WARNING}{risk}") }
    }

    /// The risk that a passing check names.
    pub fn warning(&self) -> Option<&str> {
        self.detail.strip_prefix(WARNING).filter(|_| self.ok)
    }
}
