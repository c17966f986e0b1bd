//! The version and commit of the running program.
//!
//! The commit is compiled into each program's `main`, which records it here. A new commit therefore recompiles no
//! library.

use std::sync::{LazyLock, OnceLock};

#[cfg(feature = "manual")]
pub use git_version::git_version;

/// The release, such as "0.3.0".
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The commit of this program, which its `main` sets.
pub static COMMIT: OnceLock<&str> = OnceLock::new();

/// Records the commit of this build: the variable `ALERTSTORE_COMMIT` at compile time, or else git's `HEAD`. Call it
/// first in `main`.
#[cfg(feature = "manual")]
#[macro_export]
macro_rules! record_commit {
    () => {{
        let head = $crate::build_info::git_version!(args = ["--always", "--abbrev=7", "--exclude=*"], fallback = "");
        $crate::build_info::COMMIT.get_or_init(|| option_env!("ALERTSTORE_COMMIT").unwrap_or(head));
    }};
}

/// The abbreviated commit, or "unknown".
pub fn commit() -> &'static str {
    COMMIT.get().copied().filter(|commit| !commit.is_empty()).unwrap_or("unknown")
}

/// The text of `--version`, such as "0.3.0 (1a2b3c4)".
pub fn version_and_commit() -> &'static str {
    static TEXT: LazyLock<String> = LazyLock::new(|| format!("{VERSION} ({})", commit()));
    &TEXT
}
