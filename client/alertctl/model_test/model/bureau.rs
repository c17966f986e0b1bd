//! The bureau's own writes.

use super::{
    super::{
        content::{BUREAUX, Category, Content, Key, ListId},
        step::{Edit, Name, Outcome},
    },
    Entry, Limit, Model, State, Version,
    ends::{End, EndKind},
};

impl Model {
    pub(super) fn put(&mut self, content: Content) -> Outcome {
        if self.holder(content.key).is_some() || !self.is_valid(&content) {
            return Outcome::Refused;
        }
        let (name, version) =
            (Name { step: self.step, reference: content.key.reference }, Version { content, synced: None });
        let predecessors = self.predecessors(name, &version, true);
        let is_taken_up = |it: &End| it.key.reference == content.key.reference && it.is_like(&content);
        let originals = self.ends.iter().filter(|it| is_taken_up(it)).flat_map(|it| it.originals.clone()).collect();
        self.ends.retain(|it| it.kind == EndKind::Erased || !is_taken_up(it));
        let is_it = |it: &Entry| it.content.key.reference == content.key.reference && it.is_like(&content);
        self.set_aside.retain(|(_, entries)| !entries.iter().any(is_it));
        let limit = Limit { barriers: content.barriers, is_covert: content.category == Category::Covert };
        let outcome = self.store(name, version, limit, &predecessors);
        self.take_over(name, originals).max(outcome)
    }

    pub(super) fn edit(&mut self, name: Name, edit: Edit) -> Outcome {
        let alert = &self.alerts[&name];
        let (before, synced, limit) = (alert.content, alert.synced, alert.limit);
        let content = edit.apply(before);
        if !self.is_valid(&content) {
            return Outcome::Refused;
        }
        if content.subject != before.subject {
            self.alert(name).corrected = Some((self.step, content.subject));
        }
        let outcome = self.store(name, Version { content, synced }, limit, &[]);
        self.follow_limit(name, &before);
        outcome
    }

    pub(super) fn cancel(&mut self, name: Name, reason: &str) -> Outcome {
        self.alert(name).state = State::Cancelled;
        let kind = if ["error", "duplicate"].contains(&reason) { EndKind::Discarded } else { EndKind::Closed };
        self.end(name, kind, Vec::new());
        Outcome::Done
    }

    pub(super) fn erase(&mut self, name: Name) -> Outcome {
        self.alert(name).state = State::Erased;
        self.end(name, EndKind::Erased, Vec::new());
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
        let returned = self.ends.extract_if(.., |it| it.alert == name).flat_map(|it| it.originals).collect();
        let originals = self.leave_originals(name);
        self.end(name, EndKind::Closed, originals);
        version.content.key = key;
        let alert = self.alert(name);
        alert.content.key = key;
        alert.edited.iter_mut().chain(&mut alert.replaced_entries).for_each(|it| it.content.key = key);
        // It meets the new owner's decisions as a new alert does.
        alert.state = State::Dropped;
        let revived_in = alert.revived_in;
        self.store(name, version, limit, &self.predecessors(name, &version, false));
        self.alert(name).revived_in = revived_in;
        self.take_over(name, returned);
        Outcome::Done
    }
}
