//! The visibility of a live source's alert. It gets a label, and the function for stored alerts decides.

use alert_core::{
    alert::{Label, Partition, RuleSet, Sight, Viewer, party, rules::lists},
    pb,
};

/// What a caller may learn of a remote alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    Shown,
    /// It leaves no trace in the response.
    Hidden,
    /// It is withheld because our code lists lack its category or handling, and the search is incomplete.
    UnknownCode,
    /// It is withheld because its limits could not be read, and the search is incomplete.
    Unchecked,
}

impl Access {
    /// `is_covert` is the owner's word. An alert is covert if either side says so.
    pub(super) fn of(viewer: &Viewer, rules: &RuleSet, mut label: Label, is_covert: bool) -> Self {
        let is_known = |list, value: &String| rules.list(list).is_some_and(|list| list.entry(value).is_some());
        let has_known_category = is_known(lists::CATEGORY, &label.category);
        if is_covert {
            label.partition = Partition::Covert;
        } else if !has_known_category {
            label.partition = Partition::Open;
        }
        match viewer.sight(&label) {
            Sight::Hidden => Self::Hidden,
            Sight::Owner => Self::Shown,
            _ if !has_known_category && !viewer.caller().role.sees_covert() => Self::UnknownCode,
            _ if !label.handling.iter().all(|value| is_known(lists::HANDLING, value)) => Self::UnknownCode,
            _ => Self::Shown,
        }
    }

    pub(super) fn of_candidate(
        viewer: &Viewer,
        rules: &RuleSet,
        source: &pb::LiveSource,
        candidate: &pb::Candidate,
        limits: &pb::CandidateLimits,
    ) -> Self {
        let code = |list, value: &String| pb::Code::new(list, rules.resolve(list, value));
        let party = source.party.as_ref().map(|party| pb::Party::new(party::canonical(&party.code)));
        let core = pb::Core {
            owner: Some(pb::Owner { party, ..Default::default() }),
            category: candidate.category.as_ref().map(|category| code(lists::CATEGORY, &category.value)),
            handling: limits.handling.iter().map(|value| code(lists::HANDLING, value)).collect(),
            purposes: limits.purposes.iter().map(|value| code(lists::PURPOSE, value)).collect(),
            ..Default::default()
        };
        let alert = pb::Alert { core: Some(core), ..Default::default() };
        Self::of(viewer, rules, Label::of(&alert, pb::AlertState::Active, rules, 0), limits.is_covert)
    }
}
