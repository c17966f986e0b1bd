//! The reach of a restriction.

use super::{
    super::{
        content::{Category, Content, Key, Subject},
        step::{Kind, Name, Outcome},
    },
    Model,
};

/// One restriction as the bureau gave it.
#[derive(Debug, Clone)]
pub struct Order {
    pub kind: Kind,
    owner: &'static str,
    /// The references of the alerts that have had the original.
    keys: Vec<Key>,
    subjects: Vec<Subject>,
    /// `None` for the whole person.
    category: Option<Category>,
    is_dormant: bool,
    is_lifted: bool,
}

impl Order {
    fn reaches(&self, content: &Content) -> bool {
        !self.is_lifted
            && self.owner == content.key.list.owner
            && self.category.is_none_or(|category| category == content.category)
            && (self.is_about(content.subject) || !self.is_dormant && self.keys.contains(&content.key))
    }

    fn is_about(&self, subject: Subject) -> bool {
        self.subjects.iter().any(|it| it.is_same(subject))
    }
}

/// An order on one alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Hold {
    /// An index into [`Model::orders`].
    pub order: usize,
    role: Role,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Role {
    Original,
    /// The original, lifted while its alert has another subject.
    Dormant,
    /// If a change of content caused it, it goes when the alert returns to this subject and category.
    Copy {
        until: Option<(Subject, Category)>,
    },
}

impl Hold {
    const fn copy(order: usize) -> Self {
        Self { order, role: Role::Copy { until: None } }
    }

    pub(super) fn is_in_effect(self) -> bool {
        self.role != Role::Dormant
    }

    fn is_copy(self) -> bool {
        matches!(self.role, Role::Copy { .. })
    }
}

impl Model {
    pub(super) fn restrict(&mut self, name: Name, kind: Kind, whole_person: bool) -> Outcome {
        let Content { key, subject, category, .. } = self.alerts[&name].content;
        // The bureau has looked at the alert, so its other restrictions are meant for this subject too.
        for hold in &mut self.alerts.get_mut(&name).expect("steps name known alerts").holds {
            match hold.role {
                Role::Original => self.orders[hold.order].subjects.push(subject),
                Role::Dormant => {}
                Role::Copy { .. } => *hold = Hold::copy(hold.order),
            }
        }
        let (owner, category) = (key.list.owner, (!whole_person).then_some(category));
        let order = Order {
            kind,
            owner,
            keys: vec![key],
            subjects: vec![subject],
            category,
            is_dormant: false,
            is_lifted: false,
        };
        let index = self.orders.len();
        self.orders.push(order.clone());
        for alert in self.alerts.values_mut() {
            if alert.name == name {
                alert.holds.push(Hold { order: index, role: Role::Original });
            } else if alert.is_live() && order.reaches(&alert.content) {
                alert.holds.push(Hold::copy(index));
            }
        }
        Outcome::Done
    }

    pub(super) fn lift(&mut self, name: Name, kind: Kind) -> Outcome {
        let Content { subject, key, .. } = self.alerts[&name].content;
        let is_live = self.alerts[&name].is_live() && !self.has_ended(&self.alerts[&name].content);
        for (at, hold) in self.alerts[&name].holds.clone().into_iter().enumerate().rev() {
            let order = &self.orders[hold.order];
            if order.kind != kind {
                continue;
            }
            if hold.is_copy() {
                self.alert(name).holds.remove(at);
                self.alert(name).exempt.insert(hold.order);
            } else if hold.role == Role::Original && is_live && !order.is_about(subject) {
                self.orders[hold.order].is_dormant = true;
                self.alert(name).holds[at].role = Role::Dormant;
            } else {
                self.orders[hold.order].is_lifted = true;
                // Another bureau decides about the copies of its own alerts.
                self.alerts
                    .values_mut()
                    .filter(|it| it.content.key.list.owner == key.list.owner)
                    .for_each(|it| it.holds.retain(|other| other.order != hold.order));
            }
        }
        Outcome::Done
    }

    /// A transferred alert takes copies along. Returns the originals, which stay with the former owner.
    pub(super) fn leave_originals(&mut self, name: Name) -> Vec<Hold> {
        let holds = std::mem::take(&mut self.alert(name).holds);
        self.alert(name).holds = holds.iter().filter(|it| it.is_in_effect()).map(|it| Hold::copy(it.order)).collect();
        holds.into_iter().filter(|it| !it.is_copy()).collect()
    }

    /// Gives a live alert the originals that a transfer has left.
    pub(super) fn take_over(&mut self, name: Name, mut originals: Vec<Hold>) -> Outcome {
        originals.retain(|it| !self.orders[it.order].is_lifted);
        let alert = self.alert(name);
        alert.holds.retain(|own| originals.iter().all(|it| it.order != own.order));
        alert.exempt.retain(|order| originals.iter().all(|it| it.order != *order));
        alert.holds.extend(&originals);
        self.wake(name);
        if self.alerts[&name].holds.iter().any(|it| it.is_in_effect()) { Outcome::Restricted } else { Outcome::Done }
    }

    /// A dormant original holds again once its alert has the subject. Each original reaches the alert's reference.
    fn wake(&mut self, name: Name) {
        let alert = self.alerts.get_mut(&name).expect("steps name known alerts");
        for hold in &mut alert.holds {
            let order = &mut self.orders[hold.order];
            if hold.role == Role::Dormant && order.is_about(alert.content.subject) {
                (hold.role, order.is_dormant) = (Role::Original, false);
            }
            order.keys.extend((!hold.is_copy()).then_some(alert.content.key));
        }
    }

    /// Gives a written alert its restrictions. `before` is its former content.
    pub(super) fn inherit(&mut self, name: Name, before: Option<Content>, predecessors: &[Name]) -> Outcome {
        let alert = &self.alerts[&name];
        let (content, had, mut exempt) = (alert.content, alert.holds.clone(), alert.exempt.clone());
        let is_corrected = |hold: &Hold| match hold.role {
            Role::Copy { until: Some((subject, category)) } => {
                subject.is_same(content.subject)
                    && category == content.category
                    && !self.orders[hold.order].reaches(&content)
            }
            _ => false,
        };
        let mut holds = Vec::from_iter(had.iter().copied().filter(|it| !is_corrected(it)));
        let mut offered = Vec::new();
        for &earlier in predecessors.iter().filter(|it| **it != name) {
            let earlier = self.alert(earlier);
            let has_reference = earlier.content.key.reference == content.key.reference;
            if has_reference || content.warrant.is_some() {
                exempt.extend(&earlier.exempt);
            }
            // Under another reference it may be another case, so it gets only copies.
            if has_reference && !earlier.is_live() {
                offered.append(&mut earlier.holds);
                (earlier.exempt, earlier.limit, earlier.edited, earlier.replaced_entries) = Default::default();
            }
            offered.extend(earlier.holds.iter().filter(|it| it.is_in_effect()).map(|it| Hold::copy(it.order)));
        }
        let until = before.map(|it| (it.subject, it.category));
        let reaching = (0..self.orders.len()).filter(|order| {
            let order = &self.orders[*order];
            order.reaches(&content) && before.is_none_or(|it| !order.reaches(&it))
        });
        offered.extend(reaching.map(|order| Hold { order, role: Role::Copy { until } }));
        for hold in offered {
            match holds.iter_mut().find(|it| it.order == hold.order) {
                Some(held) if !hold.is_copy() => *held = hold,
                None => holds.push(hold),
                _ => {}
            }
        }
        holds.retain(|it| !it.is_copy() || !exempt.contains(&it.order));
        (self.alert(name).holds, self.alert(name).exempt) = (holds, exempt);
        self.wake(name);
        let holds = &self.alerts[&name].holds;
        let is_new =
            |it: &Hold| it.is_in_effect() && !had.iter().any(|old| old.order == it.order && old.is_in_effect());
        let outcome = if holds.iter().any(is_new) { Outcome::Restricted } else { Outcome::Done };
        self.may_warn |= holds.iter().any(|it| it.is_in_effect());
        outcome
    }
}
