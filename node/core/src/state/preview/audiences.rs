//! Compares who sees an alert in two states. The decision is that of every read, `Viewer::sight`.

use std::collections::{BTreeMap, BTreeSet};

use super::has_ended;
use crate::{
    alert::{Agreement, Caller, Label, Role, RuleSet, Sight, Viewer, rules::lists},
    pb,
    state::{View, ViewError, read_agreements},
};

/// One caller before and after; `None` while it has no access.
struct Member {
    /// The agreement's id; empty for national officers.
    audience: String,
    viewers: [Option<Viewer>; 2],
    /// Whether it loses, and whether it gains, fields or purposes for the alerts that it sees in both states.
    rights: [bool; 2],
}

pub(in crate::state) struct Audiences {
    members: Vec<Member>,
    /// An agreement with the right to covert alerts differs, or the rights of a national officer do.
    pub may_change_covert: bool,
}

impl Audiences {
    pub fn read(states: [(&dyn View, &RuleSet); 2], now_ms: u64) -> Result<Self, ViewError> {
        let (rules, mut members) = (states.map(|it| it.1), Vec::new());
        let caller = |country: &str, authority: &str, role| Caller {
            country: country.into(),
            authority: authority.into(),
            system: String::new(),
            role,
        };
        let authorities = rules.iter().flat_map(|it| it.list(lists::AUTHORITY)).flat_map(|list| list.entries());
        for authority in BTreeSet::from_iter(authorities.map(|(value, _)| value)) {
            for role in [Role::Search, Role::SearchOpen] {
                let viewers = rules.map(|it| Some(Viewer::of_authority(caller(it.home(), authority, role), None, it)));
                members.push(Member { audience: String::new(), viewers, rights: [false; 2] });
            }
        }
        let mut may_change_covert = members.iter().any(|it| it.viewers[0] != it.viewers[1]);
        let earlier = read_agreements(states[0].0)?;
        for new in read_agreements(states[1].0)? {
            let both = [earlier.iter().find(|it| it.id == new.id), Some(&new)];
            let is_changed = both[0] != both[1];
            may_change_covert |= is_changed && both.iter().flatten().any(|it| it.covert);
            let terms = both.map(|it| it.filter(|it| it.state() != pb::AgreementState::Ended).map(Agreement::new));
            let rights = match &terms {
                [Some(old), Some(new)] => [!new.has_fields_of(old), !old.has_fields_of(new)],
                _ => [false; 2],
            };
            for agreement in both.into_iter().flatten() {
                let country = agreement.partner.clone().unwrap_or_default().code;
                // New terms also count while they are suspended or not yet valid.
                for (authority, at_any_time) in agreement
                    .authorities
                    .iter()
                    .map(|it| it.value.as_str())
                    .chain([""])
                    .flat_map(|it| [(it, false), (it, is_changed)])
                {
                    let viewers = [0, 1].map(|side| {
                        let terms = terms[side].clone().filter(|it| at_any_time || it.in_force(now_ms))?;
                        Some(Viewer::of_authority(caller(&country, authority, Role::Partner), Some(terms), rules[side]))
                    });
                    members.push(Member { audience: new.id.clone(), viewers, rights });
                }
            }
        }
        Ok(Self { members, may_change_covert })
    }
}

/// The alerts that audiences lose and gain. See `pb::Preview`.
#[derive(Default)]
pub(in crate::state) struct Reach {
    pub withdrawn: u64,
    pub disclosed: u64,
    pub by_audience: BTreeMap<String, pb::AudienceChange>,
}

impl Reach {
    /// Adds `count` alerts that go from one label to another.
    pub fn add(&mut self, audiences: &Audiences, old: Option<&Label>, new: &Label, count: u64) {
        let mut changes = BTreeMap::<&str, (bool, bool)>::new();
        for Member { audience, viewers: [before, after], rights } in &audiences.members {
            let sees = |viewer: &Option<Viewer>, label| {
                viewer.as_ref().zip(label).is_some_and(|(it, label)| it.sight(label) != Sight::Hidden)
            };
            let (saw, sees, change) = (sees(before, old), sees(after, Some(new)), changes.entry(audience).or_default());
            change.0 |= saw && (!sees || rights[0]);
            change.1 |= sees && (!saw || rights[1]);
        }
        changes.retain(|_, change| change.0 || change.1);
        if old.is_some_and(|it| !has_ended(it.state)) && !has_ended(new.state) {
            self.withdrawn += count * u64::from(changes.values().any(|it| it.0));
            self.disclosed += count * u64::from(changes.values().any(|it| it.1));
        }
        for (audience, (loses, gains)) in changes {
            let row = self.by_audience.entry(audience.into()).or_default();
            audience.clone_into(&mut row.agreement_id);
            row.loses += count * u64::from(loses);
            row.gains += count * u64::from(gains);
        }
    }
}
