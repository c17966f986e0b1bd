//! The result of a check. A property that was undecided or untested never counts as held.

use std::fmt;

use serde::Serialize;

/// A promise that was broken, and where.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Violation {
    /// The promise: "linearizable", "session", "exactly once".
    pub promise: &'static str,
    /// What was seen, in a sentence.
    pub what: String,
    /// When it was seen, in microseconds of the history's clock.
    pub at_us: u64,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at {:.6} s: {}", self.promise, self.at_us as f64 / 1e6, self.what)
    }
}

/// What came of a check, or of many.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Findings {
    pub violations: Vec<Violation>,
    /// Why something could not be judged.
    pub inconclusive: Vec<String>,
    /// Operations and observations that were judged.
    pub checked: u64,
}

/// One word for it, and the exit code of a tool that ends with it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    Held = 0,
    Violated = 1,
    /// Too little load, a fault that never took effect, a checker that gave up: not a pass.
    Inconclusive = 2,
}

impl Verdict {
    /// Of what [`Findings`] have.
    pub fn of<V>(violations: &[V], inconclusive: &[String], checked: u64) -> Self {
        if !violations.is_empty() {
            Self::Violated
        } else if !inconclusive.is_empty() || checked == 0 {
            Self::Inconclusive
        } else {
            Self::Held
        }
    }
}

impl Findings {
    pub fn verdict(&self) -> Verdict {
        Verdict::of(&self.violations, &self.inconclusive, self.checked)
    }

    /// Both together.
    pub fn merge(&mut self, other: Self) {
        self.violations.extend(other.violations);
        self.inconclusive.extend(other.inconclusive);
        self.checked += other.checked;
    }

    pub fn violation(&mut self, promise: &'static str, at_us: u64, what: impl Into<String>) {
        self.violations.push(Violation { promise, what: what.into(), at_us });
    }
}
