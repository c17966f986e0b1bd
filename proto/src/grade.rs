//! The grade of a candidate. It travels as an adjustment of zero points, so that `Candidate` keeps its fields.

use std::{cmp::Reverse, fmt};

use crate::v1::{Adjustment, Candidate};

/// How unlikely it is that a candidate matches by chance. Strong sorts first. Neither grade confirms an identity, and
/// neither may be ignored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Grade {
    /// Few other persons or objects would match this well.
    Strong,
    /// The match may well be chance, for example a common name without a full date of birth.
    Possible,
}

impl Grade {
    /// "strong" or "possible".
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Strong => "strong",
            Self::Possible => "possible",
        }
    }

    /// The entry of `Explanation.adjustments` that carries this grade.
    pub fn to_adjustment(self) -> Adjustment {
        Adjustment { what: ["grade-", self.as_str()].concat(), points: 0 }
    }
}

impl fmt::Display for Grade {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

impl Adjustment {
    /// The grade that this entry carries, if any.
    pub fn grade(&self) -> Option<Grade> {
        let word = self.what.strip_prefix("grade-")?;
        [Grade::Strong, Grade::Possible].into_iter().find(|grade| grade.as_str() == word)
    }
}

impl Candidate {
    /// `None` from a live source that does not grade.
    pub fn grade(&self) -> Option<Grade> {
        self.explanation.as_ref()?.adjustments.iter().find_map(Adjustment::grade)
    }

    /// A sort key that puts the best candidate first. One without a grade ranks with the strong ones.
    pub fn rank(&self) -> (Grade, Reverse<u32>) {
        (self.grade().unwrap_or(Grade::Strong), Reverse(self.score))
    }
}
