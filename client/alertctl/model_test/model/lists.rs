//! List writes: imports, syncs, undos, reverts and restores. None of them overrules the bureau.

use std::collections::BTreeSet;

use super::{
    super::{
        content::{BUREAUX, Category, Content, Hour, ListId, SOURCES},
        step::{Name, Outcome, StepId},
    },
    Alert, Decision, Entry, Limit, Model, Reference, State, Version,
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

impl Decision {
    /// `file` has the lines of the same sync that no alert has yet.
    fn holds_back(&self, new: &Version, file: &[Content], is_listed_as_before: bool) -> bool {
        // A person can go missing twice. So only one line of a file can be the entry under a new number.
        let alike = Vec::from_iter(file.iter().filter(|it| self.entry.is_like(it)).map(|it| it.key));
        let is_renumbered = self.is_listed
            && alike.first().is_none_or(|first| *first == new.content.key)
            && !alike.contains(&self.listed_under);
        let is_synced =
            self.entry.is_synced && !is_listed_as_before && (is_renumbered || new.content.key == self.listed_under);
        Entry { is_synced, ..self.entry }.is(&new.content, new.synced.is_some())
    }
}

impl Model {
    pub fn runs(&self) -> impl Iterator<Item = StepId> {
        self.runs.keys().copied()
    }

    /// True if the bureau has ended this entry. A live alert that is the entry already goes on: it is no return.
    fn is_held_back(&self, stored: Option<&Alert>, new: &Version, file: &[Content]) -> bool {
        !stored.is_some_and(|it| it.is_entry(&new.content, false))
            && self.decisions.iter().any(|it| it.holds_back(new, file, self.is_listed_as_before(it, file)))
    }

    /// True if `file` has the ended alert under its own reference.
    fn is_listed_as_before(&self, decision: &Decision, file: &[Content]) -> bool {
        let mut entries = self.decisions.iter().filter(|it| it.alert == decision.alert).map(|it| it.entry);
        entries.any(|it| file.iter().any(|line| line.key == decision.entry.content.key && it.is_like(line)))
    }

    /// Creates, updates or revives an alert, under the bureau's decisions.
    fn write(&mut self, name: Name, version: Version, file: &[Content]) -> Outcome {
        let live = self.alerts.get(&name).filter(|it| it.is_live());
        if self.is_held_back(live, &version, file) {
            Outcome::HeldBack
        } else {
            self.write_within_limits(name, version)
        }
    }

    fn write_within_limits(&mut self, name: Name, mut version: Version) -> Outcome {
        let (stored, line, is_synced) = (self.alerts.get(&name), version.content, version.synced.is_some());
        let live = stored.filter(|it| it.is_live());

        let (mut own, mut limit_before) = stored.map(|it| (it.limit, it.limit_before)).unwrap_or_default();
        // A limit does not pass to a stranger under the same reference. It waits for its subject.
        let is_stranger = |alert: &&Alert| {
            alert.limit_for.iter().chain([&alert.entry()]).all(|it| !it.content.subject.is_same(line.subject))
        };
        let set_aside = live.filter(|it| it.limit != Limit::default()).filter(is_stranger).map(|it| {
            (own, limit_before) = Default::default();
            (it.limit, [&it.limit_for[..], &[it.entry()]].concat())
        });
        let is_found = |(_, entries): &(Limit, Vec<Entry>)| {
            entries.iter().any(|it| it.is(&line, is_synced) && !live.is_some_and(|live| live.was(it)))
        };
        let (found, waiting): (Vec<_>, Vec<_>) = self.set_aside.iter().cloned().partition(is_found);
        let returns = |it: &mut (Content, Limit)| it.0.category == line.category && it.0.subject.is_same(line.subject);
        let is_alike = live.is_some_and(|it| {
            (it.content.subject, it.content.category, it.synced.is_some()) == (line.subject, line.category, is_synced)
                && it.content.is_same_case(&line)
        });
        own = limit_before.take_if(|it| !is_alike && returns(it)).map_or(own, |it| it.1);
        // A list that shifts its numbers moves an entry to another alert.
        let gives_limit = |donor: &&Alert| match live {
            None => donor.limit_for.iter().chain([&donor.entry()]).any(|it| it.is(&line, is_synced)),
            Some(live) => donor.limit_for.iter().any(|it| it.is(&line, is_synced) && !live.was(it)),
        };
        let mut limit = self.donors(name, &line, false).filter(gives_limit).map(|it| it.limit).fold(own, Limit::join);
        limit = found.iter().map(|it| it.0).fold(limit, Limit::join);
        let has_gained = limit != own;
        // The manual does not say whether an alert that the bureau made covert was the entry of its duplicate before.
        let has_more = |it: &Alert| {
            limit.join(it.limit).barriers != limit.barriers && it.limit_for.iter().any(|it| it.is(&line, is_synced))
        };
        let is_undecided = live.is_some() && own.covert_for.is_some() && self.donors(name, &line, false).any(has_more);
        limit_before = limit_before.or(live.filter(|_| has_gained).map(|it| (it.as_listed(), own)));
        limit.covert_for =
            limit.covert_for.map(|it| if line.category == Category::Covert { it } else { line.category });
        let Some(content) = limit.narrow(line).filter(|it| self.is_valid(it)) else { return Outcome::Refused };
        let predecessors = if live.is_none() { self.predecessors(name, &version, false) } else { Vec::new() };
        version.content = content;
        self.is_undecided |= is_undecided;
        let outcome = self.store(name, version, limit, &predecessors);
        let is_set_aside = set_aside.is_some();
        self.set_aside = waiting.into_iter().chain(set_aside).collect();
        let alert = self.alert(name);
        alert.limit_for.retain(|_| !is_set_aside);
        alert.limit_for.extend(found.into_iter().flat_map(|it| it.1));
        alert.limit_before = limit_before;
        alert.limit_for.extend(has_gained.then_some(alert.entry()));
        outcome
    }

    /// `file` is `None` for an import.
    fn write_line(&mut self, line: Content, file: Option<&[Content]>) -> Outcome {
        let (holder, is_synced) = (self.holder(line.key), file.is_some());
        let name = holder.map_or(Name { step: self.step, reference: line.key.reference }, |it| it.name);
        let (before, reference_before) = (holder.cloned(), self.references.get(&line.key).copied());
        let outcome =
            self.write(name, Version { content: line, synced: is_synced.then_some(line) }, file.unwrap_or_default());
        if matches!(outcome, Outcome::Done | Outcome::Restricted) {
            self.references.entry(line.key).and_modify(|it| it.line = Some((line, is_synced)));
            let step = self.step;
            self.alert(name).lines.insert(step, (line, is_synced));
            self.note_change(name, before.as_ref(), reference_before);
        }
        outcome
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

    /// True if the line's source version is too low to replace an expired, erased or transferred alert.
    fn is_outdated(&self, line: &Content) -> bool {
        let Some(known) = self.references.get(&line.key) else { return false };
        let alert = &self.alerts[&known.alert];
        if alert.content.key != line.key || !alert.is_stored() {
            return line.version < known.version;
        }
        alert.state == State::Expired && line.version <= known.version
    }

    pub(super) fn import(&mut self, line: Content) -> Outcome {
        let Some(known) = self.references.get(&line.key) else { return self.write_line(line, None) };
        let is_newer = match line.version.max(known.version) {
            0 => known.line != Some((line, false)),
            _ => line.version > known.version,
        };
        let alert = &self.alerts[&known.alert];
        let is_held_back = self.is_held_back(None, &Version { content: line, synced: None }, &[]);
        let is_decided = self.decisions.iter().any(|it| it.entry.content.key == line.key);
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
        let is_new = |line: &&Content| {
            !self.holder(line.key).is_some_and(|it| it.synced == Some(**line) || it.is_entry(line, true))
        };
        let file = &Vec::from_iter(file.iter().filter(is_new).copied());
        // The manual does not say which of two new numbers is the entry that has had a third.
        self.is_undecided |= self.decisions.iter().any(|it| {
            let own = it.entry.content.key;
            let alike = Vec::from_iter(file.iter().filter(|line| it.entry.is_like(line)).map(|line| line.key));
            alike.len() > 1 && !alike.contains(&own) && it.listed_under != own
        });
        let (mut rejected, mut held_back, mut outcome) = (Vec::new(), Vec::new(), Outcome::Done);
        let mut lines = lines;
        // A line whose end has passed may still be the bureau's ended entry.
        lines.extend(file.iter().filter(|it| {
            self.has_ended(it)
                && self.is_held_back(self.holder(it.key), &Version { content: **it, synced: Some(**it) }, file)
        }));
        lines.sort_by_key(|line| self.holder(line.key).is_none());
        for &line in &lines {
            if self.holder(line.key).is_some_and(|it| it.synced == Some(line)) {
                continue;
            }
            let is_outdated = self.is_outdated(&line)
                && !self.is_held_back(None, &Version { content: line, synced: Some(line) }, file);
            let written = if is_outdated { Outcome::Refused } else { self.write_line(line, Some(file)) };
            // The alert under this reference has lost its entry.
            let superseded =
                self.holder(line.key).filter(|it| written == Outcome::HeldBack && it.synced.is_some() && !is_partial);
            gone.extend(superseded.map(|it| it.name).filter(|it| !gone.contains(it)));
            held_back.extend((written == Outcome::HeldBack).then_some(line));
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
        let as_before = Vec::from_iter(self.decisions.iter().map(|it| self.is_listed_as_before(it, file)));
        let decisions = self.decisions.iter_mut().zip(as_before);
        for (decision, as_before) in decisions.filter(|it| it.0.entry.content.key.list == list) {
            let line = held_back
                .iter()
                .rfind(|line| decision.holds_back(&Version { content: **line, synced: Some(**line) }, file, as_before));
            decision.listed_under = line.map_or(decision.listed_under, |it| it.key);
            decision.is_listed = line.is_some() || decision.is_listed && is_partial;
        }
        if is_partial || !rejected.is_empty() {
            self.gaps.insert(list, rejected);
        }
        if is_partial { Outcome::Refused } else { outcome }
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
                self.write(name, before, &[]);
                self.alert(name).start = start_before;
                self.references.entry(key).and_modify(|it| it.line = reference_before.and_then(|it| it.line));
            } else if is_untouched
                && matches!(self.clone().write(name, before, &[]), Outcome::Done | Outcome::Restricted)
            {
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
            || version.content.allowed_and_denied() != 0
            || self.references.get(&key).is_some_and(|it| it.alert != name)
        {
            return Outcome::Refused;
        }
        let decisions = self.decisions.clone();
        if revive && !alert.is_live() {
            self.decisions.retain(|it| !it.ends(&alert));
        }
        let is_decided = self.decisions.iter().any(|it| it.ends(&alert));
        let outcome = if is_decided { Outcome::Refused } else { self.write(name, version, &[]) };
        if matches!(outcome, Outcome::HeldBack | Outcome::Refused) {
            self.decisions = decisions;
            return Outcome::Refused;
        }
        self.follow_limit(name, alert.entry());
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
            content.subject = corrected.map_or(content.subject, |it| it.1);
            if latest.category == Category::Covert {
                content.category = Category::Covert;
            }
            // The latest content may stay if the earlier one could show the alert to someone new, sooner or longer.
            let may_stay = content.category != latest.category
                || content.start < latest.start
                || content.end.unwrap_or(Hour::MAX) > latest.end.unwrap_or(Hour::MAX)
                || corrected.is_some()
                || alert.revived_in >= Some(step);
            // Nor does it bring back a subject whose entry the bureau has ended since.
            if content.subject != latest.subject && self.is_held_back(None, &version, &[]) {
                continue;
            }
            if undone.contains(&name) {
                // Each category has its own period.
                if version.content.category != latest.category {
                    self.alert(name).start = *alert.starts.range(..step).next_back().expect("it was stored by then").1;
                }
                self.write_within_limits(name, version);
                self.references
                    .entry(latest.key)
                    .and_modify(|it| it.line = alert.lines.range(..step).next_back().map(|it| *it.1));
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
