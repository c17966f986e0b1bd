//! The bureau's own writes.

use super::{
    super::{
        content::{BUREAUX, Category, Content, Key, ListId},
        step::{Edit, Name, Outcome},
    },
    Decision, Entry, Limit, Model, State, Version,
};

impl Model {
    pub(super) fn put(&mut self, content: Content) -> Outcome {
        if self.holder(content.key).is_some() || !self.is_valid(&content) {
            return Outcome::Refused;
        }
        let (name, version) =
            (Name { step: self.step, reference: content.key.reference }, Version { content, synced: None });
        let predecessors = self.predecessors(name, &version, true);
        let is_ended =
            |it: &&Decision| it.entry.content.key.reference == content.key.reference && it.entry.is_like(&content);
        let ended = Vec::from_iter(self.decisions.iter().filter(is_ended).map(|it| it.alert));
        self.decisions.retain(|Decision { entry, alert, .. }| {
            entry.is_erased || entry.content.key.list.owner != content.key.list.owner || !ended.contains(alert)
        });
        let covert_for = Some(content.category).filter(|it| *it == Category::Covert);
        let limit = Limit { barriers: content.barriers, covert_for };
        let outcome = self.store(name, version, limit, &predecessors);
        let alert = self.alert(name);
        alert.limit_for.extend((limit != Limit::default()).then_some(alert.entry()));
        outcome
    }

    pub(super) fn edit(&mut self, name: Name, edit: Edit) -> Outcome {
        let alert = &self.alerts[&name];
        let (before, synced, limit) = (alert.entry(), alert.synced, alert.limit);
        let content = edit.apply(before.content);
        if !self.is_valid(&content) {
            return Outcome::Refused;
        }
        if content.subject != before.content.subject {
            self.alert(name).corrected = Some((self.step, content.subject));
        }
        let outcome = self.store(name, Version { content, synced }, limit, &[]);
        self.follow_limit(name, before);
        outcome
    }

    fn decide(&mut self, alert: Name, by_reference_only: bool) {
        let is_erased = !self.alerts[&alert].is_stored();
        for entry in self.alerts[&alert].entries() {
            let entry = Entry { by_reference_only, is_erased, ..entry };
            self.decisions.push(Decision { alert, entry, is_listed: true, listed_under: entry.content.key });
        }
    }

    pub(super) fn cancel(&mut self, name: Name, reason: &str) -> Outcome {
        self.alert(name).state = State::Cancelled;
        self.decide(name, ["error", "duplicate"].contains(&reason));
        Outcome::Done
    }

    pub(super) fn erase(&mut self, name: Name) -> Outcome {
        self.alert(name).state = State::Erased;
        self.decide(name, false);
        Outcome::Done
    }

    pub(super) fn transfer(&mut self, name: Name) -> Outcome {
        let alert = &self.alerts[&name];
        let (mut version, limit, old) = (alert.version(), alert.limit, alert.content.key);
        let owner = BUREAUX[usize::from(old.list.owner == BUREAUX[0])];
        let key = Key { list: ListId { owner, ..old.list }, ..old };
        if self.references.get(&key).is_some_and(|it| it.alert != name) {
            return Outcome::Refused;
        }
        self.decisions.retain(|it| it.alert != name);
        self.decide(name, false);
        version.content.key = key;
        self.alert(name).limit_for.iter_mut().for_each(|it| it.content.key = key);
        self.move_orders(name, key);
        self.store(name, version, limit, &self.predecessors(name, &version, false));
        Outcome::Done
    }
}
