//! How two answers about one alert differ for one reader.

use std::collections::BTreeSet;

use super::super::content::Content;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Difference {
    NewCandidate,
    Gone,
    OtherSubject,
    OtherAction,
    OtherWarning,
}

pub type Differences = BTreeSet<Difference>;

/// `None` is an answer without the alert. Both partners' agreements give every field that is compared.
pub fn differences(before: Option<Content>, after: Option<Content>) -> Differences {
    let (old, new) = match (before, after) {
        (None, None) => return Differences::new(),
        (None, Some(_)) => return [Difference::NewCandidate].into(),
        (Some(_), None) => return [Difference::Gone].into(),
        (Some(old), Some(new)) => (old, new),
    };
    let has_lost_number = old.subject.passport.is_some() && !old.subject.shares_number(new.subject);
    let all = [
        (Difference::OtherSubject, old.subject.name != new.subject.name || has_lost_number),
        (Difference::OtherAction, (old.category, old.warrant) != (new.category, new.warrant)),
        (Difference::OtherWarning, old.is_armed != new.is_armed),
    ];
    all.into_iter().filter_map(|(difference, applies)| applies.then_some(difference)).collect()
}
