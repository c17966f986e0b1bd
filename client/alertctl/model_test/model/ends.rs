//! The reach of a cancellation, an erasure or a transfer.

use super::{
    super::{
        content::{Content, Key},
        step::{Name, StepId},
    },
    Alert, Entry, Hold, Model, Version,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EndKind {
    Closed,
    /// Cancelled as an error or a duplicate.
    Discarded,
    Erased,
}

#[derive(Debug, Clone)]
pub struct End {
    pub alert: Name,
    pub kind: EndKind,
    pub key: Key,
    pub entries: Vec<Entry>,
    /// The originals that a transfer has left with the former owner.
    pub originals: Vec<Hold>,
    /// Where and when a list last had the entry.
    listed: (Key, StepId),
    /// The step in which that reference replaced the former one, unless it is certain.
    guessed_in: Option<StepId>,
}

impl End {
    /// False for a transfer, after which the alert goes on.
    pub fn is_of(&self, alert: &Alert) -> bool {
        self.alert == alert.name && self.key == alert.content.key && !alert.is_live()
    }

    pub fn is_like(&self, line: &Content) -> bool {
        self.entries.iter().any(|it| it.is_like(line))
    }

    fn has_source(&self, line: &Content) -> bool {
        [self.key.list, self.listed.0.list].contains(&line.key.list)
    }

    fn is_certain(&self, line: &Content) -> bool {
        let has_number = self.key.reference == line.key.reference;
        self.is_like(line) && (has_number || self.kind != EndKind::Discarded && line.warrant.is_some())
    }
}

impl Model {
    pub(super) fn end(&mut self, name: Name, kind: EndKind, originals: Vec<Hold>) {
        let alert = &self.alerts[&name];
        let (key, entries) = (alert.content.key, alert.entries());
        self.ends.retain(|it| !it.is_of(alert));
        self.ends.push(End { alert: name, kind, key, entries, originals, listed: (key, self.step), guessed_in: None });
    }

    /// Before a sync writes `lines`. An entry that is still listed has not been renumbered.
    pub(super) fn find_ended(&mut self, lines: &[Content]) {
        for end in self.ends.iter_mut().filter(|it| it.kind != EndKind::Discarded) {
            // An erasure reaches new numbers in its own source alone.
            let is_it = |it: &&Content| end.is_certain(it) && (end.kind == EndKind::Closed || end.has_source(it));
            if let Some(line) = lines.iter().rfind(is_it) {
                (end.listed, end.guessed_in) = ((line.key, self.step), None);
            } else if end.kind == EndKind::Closed {
                // The manual does not say which of two new numbers is the entry that has had a third.
                let alike = lines.iter().filter(|it| end.is_like(it)).count();
                self.is_undecided |= alike > 1 && end.listed.0 != end.key;
            }
        }
    }

    /// Set if the bureau has ended this entry: true if that is a guess which no whole sync has reported yet.
    pub(super) fn hold_back(&mut self, Version { content: line, synced }: &Version, is_sync: bool) -> Option<bool> {
        let (step, last_whole) = (self.step, self.whole_syncs.get(&line.key.list).copied().unwrap_or(0));
        let mut guesses = Vec::new();
        for end in self.ends.iter_mut().filter(|it| it.is_like(line)) {
            let is_synced = synced.is_some() && end.entries.iter().any(|it| it.is_synced && it.is_like(line));
            let is_recent = end.listed.1 >= last_whole && !(is_sync && end.listed.1 == step);
            if end.is_certain(line) {
                end.guessed_in = None;
            } else if end.kind == EndKind::Discarded {
                continue;
            } else if end.listed.0.reference != line.key.reference {
                if !(end.has_source(line) && (end.kind == EndKind::Erased || is_synced && is_recent)) {
                    continue;
                }
                end.guessed_in = Some(step);
            }
            end.listed = (line.key, step);
            guesses.push(end.guessed_in > Some(last_whole));
        }
        // The manual does not say whether a new guess is reported if another end has guessed the same earlier.
        self.may_warn |= guesses.contains(&true) && !self.ends.iter().any(|it| it.is_certain(line));
        guesses.into_iter().min()
    }
}
