//! List writes: imports, syncs, undos, reverts and restores. None of them overrules the bureau.

use std::collections::BTreeSet;

use super::{
    super::{
        content::{BUREAUX, Category, Content, Hour, Key, ListId, SOURCES},
        step::{Name, Outcome, StepId},
    },
    Alert, Entry, Limit, Model, Reference, State, Version,
};

/// What a run did to one alert.
#[derive(Clone)]
pub struct Change {
    before: Option<Version>,
    start_before: Hour,
    reference_before: Option<Reference>,
    after: Alert,
    orders: usize,
}

impl Model {
    pub fn runs(&self) -> impl Iterator<Item = StepId> {
        self.runs.keys().copied()
    }

    /// Creates, updates or revives an alert, under the bureau's decisions. `guesses` is set in a sync.
    fn write(&mut self, name: Name, version: Version, guesses: Option<&mut bool>) -> Outcome {
        // A live alert that is the entry already goes on: it is no return.
        let stays = self.alerts.get(&name).is_some_and(|it| it.is_live() && it.stays(&version.content));
        match if stays { None } else { self.hold_back(&version, guesses.is_some()) } {
            Some(is_guess) => {
                guesses.into_iter().for_each(|it| *it |= is_guess);
                Outcome::HeldBack
            }
            None => self.write_within_limits(name, version),
        }
    }

    fn write_within_limits(&mut self, name: Name, line: Version) -> Outcome {
        let stored = self.alerts.get(&name).cloned();
        let (mut limit, mut waiting) = (stored.as_ref().map(|it| it.limit).unwrap_or_default(), self.set_aside.clone());
        let is_live = stored.as_ref().is_some_and(Alert::is_live);
        let other_entry = stored.as_ref().filter(|it| !it.stays(&line.content));
        let mut replaced = other_entry.filter(|_| limit != Limit::default()).map(Alert::limited).unwrap_or_default();
        let mut set_aside = None;
        // A limit does not pass to a stranger under the same reference. It waits for its subject.
        if !replaced.is_empty() && replaced.iter().all(|it| !it.content.subject.is_same(line.content.subject)) {
            set_aside = Some((std::mem::take(&mut limit), std::mem::take(&mut replaced)));
        }
        let has_new_category = |it: &Alert| it.entries().iter().all(|it| it.content.category != line.content.category);
        let is_doubtful = limit.is_covert && other_entry.is_some_and(has_new_category);
        if !is_live || other_entry.is_some() {
            let reaches = |entries: &[Entry]| entries.iter().any(|it| it.is(&line));
            let donors = self.donors(name, &line.content, false).filter(|it| reaches(&it.limited()));
            let found = waiting.extract_if(.., |it| reaches(&it.1)).map(|it| it.0);
            limit = donors.map(|it| it.limit).chain(found).fold(limit, Limit::join);
        }
        let Some(content) = limit.narrow(line.content).filter(|it| self.is_valid(it)) else { return Outcome::Refused };
        let predecessors = if is_live { Vec::new() } else { self.predecessors(name, &line, false) };
        let outcome = self.store(name, Version { content, ..line }, limit, &predecessors);
        self.set_aside = waiting.into_iter().chain(set_aside).collect();
        let alert = self.alert(name);
        if other_entry.is_some() {
            (alert.edited, alert.replaced_entries) = (Vec::new(), replaced);
        }
        alert.edited.retain(|it| !it.is_like(&line.content));
        let listed = Entry { content: line.content, is_synced: line.synced.is_some() };
        alert.edited.extend((!listed.is_like(&content)).then_some(listed));
        if is_doubtful { Outcome::Restricted } else { outcome }
    }

    /// `guesses` is set in a sync.
    fn write_line(&mut self, line: Content, guesses: Option<&mut bool>) -> Outcome {
        let (holder, is_synced) = (self.holder(line.key), guesses.is_some());
        let name = holder.map_or(Name { step: self.step, reference: line.key.reference }, |it| it.name);
        let (before, reference_before) = (holder.cloned(), self.references.get(&line.key).copied());
        // A sync revives an ended alert by creating one, which leaves the last imported line as it is.
        let is_revival = is_synced && before.is_none() && !self.is_decided(line.key);
        let revived = reference_before.filter(|it| is_revival && line.version <= it.version);
        let outcome = self.write(name, Version { content: line, synced: is_synced.then_some(line) }, guesses);
        if matches!(outcome, Outcome::Done | Outcome::Restricted) {
            self.set_line(name, revived.map_or(Some((line, is_synced)), |it| it.line));
            self.note_change(name, before.as_ref(), reference_before);
        }
        outcome
    }

    fn set_line(&mut self, name: Name, line: Option<(Content, bool)>) {
        let step = self.step;
        self.alert(name).lines.insert(step, line);
        self.references.entry(self.alerts[&name].content.key).and_modify(|it| it.line = line);
    }

    fn note_change(&mut self, name: Name, before: Option<&Alert>, reference_before: Option<Reference>) {
        let (before, start_before) = (before.map(Alert::version), before.map_or(0, |it| it.start));
        let change = Change {
            before,
            start_before,
            reference_before,
            after: self.alerts[&name].clone(),
            orders: self.orders.len(),
        };
        self.runs.entry(self.step).or_default().push(change);
    }

    fn is_decided(&self, key: Key) -> bool {
        self.ends.iter().any(|it| it.key == key)
    }

    /// True if the line's source version is too low to replace an expired, erased or transferred alert.
    fn is_outdated(&self, line: &Content) -> bool {
        let Some(known) = self.references.get(&line.key) else { return false };
        let alert = &self.alerts[&known.alert];
        if alert.content.key != line.key
            || !alert.is_stored()
            || alert.state == State::Expired && self.is_decided(line.key)
        {
            return line.version < known.version;
        }
        alert.state == State::Expired && line.version <= known.version
    }

    pub(super) fn import(&mut self, line: Content) -> Outcome {
        let Some(known) = self.references.get(&line.key).copied() else { return self.write_line(line, None) };
        let is_newer = match line.version.max(known.version) {
            0 => known.line != Some((line, false)),
            _ => line.version > known.version,
        };
        let is_held_back = self.holder(line.key).is_none()
            && self.hold_back(&Version { content: line, synced: None }, false).is_some();
        let (alert, is_decided) = (&self.alerts[&known.alert], self.is_decided(line.key));
        let is_other_case =
            self.holder(line.key).is_none() && is_decided && !is_held_back && line.version >= known.version;
        match alert.state {
            _ if is_other_case => self.write_line(line, None),
            State::Live | State::Dropped | State::Cancelled if !is_newer && alert.content.key == line.key => {
                Outcome::Unchanged
            }
            _ if !is_held_back && (self.is_outdated(&line)) => Outcome::Refused,
            _ => self.write_line(line, None),
        }
    }

    pub(super) fn sync(&mut self, list: ListId, file: &[Content], is_partial: bool) -> Outcome {
        if file.iter().any(|line| self.holder(line.key).is_some_and(|it| line.version < it.content.version)) {
            return Outcome::Refused;
        }
        let lines = Vec::from_iter(file.iter().copied().filter(|line| !self.has_ended(line)));
        let is_gone = |it: &&Alert| {
            it.is_live()
                && it.synced.is_some_and(|line| !file.contains(&line))
                && it.content.key.list == list
                && lines.iter().all(|line| line.key != it.content.key)
        };
        let mut gone = Vec::from_iter(self.alerts.values().filter(|_| !is_partial).filter(is_gone).map(|it| it.name));
        let is_single = file.len() == 1;
        let is_new =
            |line: &&Content| !self.holder(line.key).is_some_and(|it| it.synced == Some(**line) || it.stays(line));
        self.find_ended(&Vec::from_iter(file.iter().filter(is_new).copied()));
        let (mut rejected, mut has_guessed, mut outcome) = (Vec::new(), false, Outcome::Done);
        let mut lines = file.to_vec();
        lines.sort_by_key(|line| self.holder(line.key).is_none());
        // The manual does not say whether an entry that returns is written before its new duplicate.
        let added = Vec::from_iter(file.iter().filter(|it| self.holder(it.key).is_none()));
        self.is_undecided |= added.iter().filter(|it| self.references.contains_key(&it.key)).any(|&&content| {
            let is_decided = |it: &Alert| it.limit != Limit::default() || !it.holds.is_empty();
            let entry = Entry { content, is_synced: true };
            added.iter().any(|it| it.key != content.key && entry.is_like(it)) && self.alerts.values().any(is_decided)
        });
        for line in lines {
            if self.holder(line.key).is_some_and(|it| it.synced == Some(line)) {
                continue;
            }
            let version = Version { content: line, synced: Some(line) };
            let is_outdated = self.is_outdated(&line) && self.clone().hold_back(&version, true).is_none();
            let written = if is_outdated { Outcome::Refused } else { self.write_line(line, Some(&mut has_guessed)) };
            if written == Outcome::Refused && self.has_ended(&line) {
                continue;
            }
            // The alert under this reference has lost its entry.
            let superseded =
                self.holder(line.key).filter(|it| written == Outcome::HeldBack && it.synced.is_some() && !is_partial);
            gone.extend(superseded.map(|it| it.name).filter(|it| !gone.contains(it)));
            rejected.extend((written == Outcome::Refused).then_some(line));
            if matches!(written, Outcome::Restricted | Outcome::Refused) {
                outcome = Outcome::Refused;
            }
        }
        for name in gone {
            self.alert(name).state = State::Dropped;
            let alert = self.alerts[&name].clone();
            self.note_change(name, Some(&alert), self.references.get(&alert.content.key).copied());
        }
        // One entry of several may be rejected.
        if !is_partial && rejected.len() <= usize::from(!is_single) {
            self.gaps.remove(&list);
        }
        self.whole_syncs.extend((!is_partial).then_some((list, self.step)));
        if is_partial || !rejected.is_empty() {
            self.gaps.insert(list, rejected);
        }
        if is_partial || has_guessed { Outcome::Refused } else { outcome }
    }

    pub(super) fn undo(&mut self, run: StepId, undone: &BTreeSet<Name>) -> Result<Outcome, String> {
        for Change { before, start_before, reference_before, after, orders } in
            self.runs[&run].clone().into_iter().rev()
        {
            let (name, key) = (after.name, after.content.key);
            let alert = self.alerts[&name].clone();
            let is_undone = undone.contains(&name);
            if self.reversed.contains(&(run, name)) {
                continue;
            }
            self.reversed.extend(is_undone.then_some((run, name)));
            let has_reference = self.references.get(&key).is_some_and(|it| it.alert == name);
            let is_untouched = alert == after && has_reference && orders == self.orders.len();
            let Some(before) = before else {
                if is_undone && alert.is_live() {
                    self.alert(name).state = State::Dropped;
                } else if is_untouched {
                    return Err(format!("SKIPPED: the undo skips {name}, which nobody has changed since"));
                }
                if is_undone && has_reference {
                    self.references.remove(&key);
                    self.references.extend(reference_before.map(|it| (key, it)));
                }
                continue;
            };
            if is_undone && (alert.content.key != key || matches!(alert.state, State::Cancelled | State::Erased)) {
                return Err(format!("LEAK: the undo changes {name}, which the bureau has ended or transferred"));
            }
            if is_undone {
                // If the bureau's decisions forbid it, the alert stays as it is, and the searches show the difference.
                self.write(name, before, None);
                self.alert(name).start = start_before;
                self.set_line(name, reference_before.and_then(|it| it.line));
            } else if is_untouched && matches!(self.write(name, before, None), Outcome::Done | Outcome::Restricted) {
                return Err(format!("SKIPPED: the undo skips {name}, which nobody has changed since"));
            }
        }
        if let Some(change) = self.runs[&run].first().filter(|_| !undone.is_empty()) {
            // The source's record goes back too, or is in doubt.
            self.gaps.insert(change.after.content.key.list, Vec::new());
        }
        Ok(Outcome::Done)
    }

    pub(super) fn revert(&mut self, name: Name, to: StepId, revive: bool) -> Outcome {
        let alert = self.alerts[&name].clone();
        let (version, key) = (alert.history[&to], alert.content.key);
        if alert.state == State::Expired
            || version.content.key != key
            || self.references.get(&key).is_some_and(|it| it.alert != name)
        {
            return Outcome::Refused;
        }
        let own = self.ends.iter().position(|it| it.is_of(&alert));
        if own.is_some() && !revive {
            return Outcome::Refused;
        }
        let own = own.map(|at| self.ends.remove(at));
        let outcome = self.write(name, version, None);
        if matches!(outcome, Outcome::HeldBack | Outcome::Refused) {
            self.ends.extend(own);
            return Outcome::Refused;
        }
        self.follow_limit(name, &alert.content);
        outcome
    }

    pub(super) fn restore(&mut self, step: StepId, undone: &BTreeSet<Name>) -> Result<Outcome, String> {
        for alert in Vec::from_iter(self.alerts.values().filter(|it| it.is_live()).rev().cloned()) {
            let (name, latest) = (alert.name, alert.content);
            let Some((_, &(mut version))) = alert.history.range(..step).next_back() else {
                self.alert(name).state = State::Dropped;
                self.references.remove(&latest.key);
                self.references.extend(alert.replaced.map(|it| (latest.key, it)));
                continue;
            };
            let (content, corrected) = (&mut version.content, alert.corrected.filter(|it| it.0 >= step));
            // The owner's contact stays with the owner.
            (content.key, content.phone) = (latest.key, latest.phone);
            content.barriers |= latest.barriers;
            content.barriers |= content.allowed_and_denied();
            content.subject = corrected.map_or(content.subject, |it| it.1);
            if latest.category == Category::Covert {
                content.category = Category::Covert;
            }
            // The latest content may stay if the earlier one could show the alert to someone new, sooner or longer.
            let has_covert_limit = |it: &(Limit, Vec<Entry>)| it.0.is_covert;
            let may_stay = content.category != latest.category
                || content.subject != latest.subject && self.set_aside.iter().any(has_covert_limit)
                || content.start < latest.start
                || content.end.unwrap_or(Hour::MAX) > latest.end.unwrap_or(Hour::MAX)
                || corrected.is_some()
                || alert.revived_in >= Some(step);
            // Nor does it bring back a subject whose entry the bureau has ended since.
            if content.subject != latest.subject
                && self.clone().hold_back(&Version { synced: None, ..version }, false).is_some()
            {
                continue;
            }
            if undone.contains(&name) {
                // Each category has its own period.
                if version.content.category != latest.category {
                    self.alert(name).start = *alert.starts.range(..step).next_back().expect("it was stored by then").1;
                }
                self.write_within_limits(name, version);
                self.set_line(name, alert.lines.range(..step).next_back().and_then(|it| *it.1));
            } else if version != alert.version()
                && !may_stay
                && self.clone().write_within_limits(name, version) != Outcome::Refused
            {
                return Err(format!("SKIPPED: the restore leaves {name} as it is"));
            }
        }
        let lists = BUREAUX.into_iter().flat_map(|owner| SOURCES.map(|source| ListId { owner, source }));
        lists.for_each(|list| _ = self.gaps.entry(list).or_default());
        Ok(Outcome::Done)
    }
}
