//! The model: what the manual says that each job does. It shares no code with the product.
//!
//! * `bureau`: the bureau's own writes; `lists`: imports, syncs, undos, reverts and restores
//! * `restrictions` and `ends`: the reach of each decision; `sight`: what each reader finds
//! * `differences`: what a reader must be told about two answers

mod bureau;
pub mod differences;
mod ends;
mod lists;
mod restrictions;
mod sight;

use std::collections::{BTreeMap, BTreeSet};

use self::{
    ends::End,
    restrictions::{Hold, Order},
};
use super::{
    content::{Barriers, Category, Content, Hour, Key, ListId, Query, Subject, Terms, barrier},
    step::{Name, Outcome, Step, StepId},
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum State {
    /// Scheduled or active. It stays so after its end, until the store expires it.
    Live,
    Expired,
    /// Cancelled by a sync, an undo or a restore.
    Dropped,
    /// Cancelled by the bureau.
    Cancelled,
    Erased,
}

/// The audience that the bureau has narrowed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Limit {
    barriers: Barriers,
    is_covert: bool,
}

impl Limit {
    /// Records the barriers that a write adds, and forgets those that it removes.
    fn follow(&mut self, before: &Content, after: &Content) {
        let added = after.barriers & !before.barriers;
        // An allow list that the bureau narrows, or changes again, is its own as a whole.
        let is_own =
            (added | self.barriers) & barrier::ALLOW != 0 && (before.barriers ^ after.barriers) & barrier::ALLOW != 0;
        let allow = if is_own { barrier::ALLOW } else { 0 };
        self.barriers = (self.barriers | added | allow) & after.barriers;
        if before.category != after.category {
            self.is_covert = after.category == Category::Covert;
        }
    }

    fn join(self, other: Self) -> Self {
        Self { barriers: self.barriers | other.barriers, is_covert: self.is_covert || other.is_covert }
    }

    /// `None` if the purposes have nothing in common.
    fn narrow(self, line: Content) -> Option<Content> {
        let category = if self.is_covert { Category::Covert } else { line.category };
        let barriers = line.barriers | self.barriers;
        let barriers = barriers | Content { barriers, ..line }.allowed_and_denied();
        (barriers & barrier::PURPOSES != barrier::PURPOSES).then_some(Content { category, barriers, ..line })
    }
}

/// One content of an alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Version {
    content: Content,
    /// The list's line, if a sync wrote it.
    synced: Option<Content>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Alert {
    pub name: Name,
    pub state: State,
    pub content: Content,
    synced: Option<Content>,
    /// The hour from which it is in force. Once that has passed, new content does not move it.
    start: Hour,
    limit: Limit,
    pub holds: Vec<Hold>,
    /// The orders whose copies the bureau has lifted.
    exempt: BTreeSet<usize>,
    /// The earlier entries that the bureau has changed, and that its list may still have.
    edited: Vec<Entry>,
    /// The entries that a list has replaced under the limit.
    replaced_entries: Vec<Entry>,
    history: BTreeMap<StepId, Version>,
    /// The last subject that the bureau's own edit gave it.
    corrected: Option<(StepId, Subject)>,
    revived_in: Option<StepId>,
    /// Its `start` after each step that wrote it.
    starts: BTreeMap<StepId, Hour>,
    /// What its reference led to before it.
    replaced: Option<Reference>,
    /// See [`Reference::line`].
    lines: BTreeMap<StepId, Option<(Content, bool)>>,
}

impl Alert {
    pub fn is_live(&self) -> bool {
        self.state == State::Live
    }

    pub fn is_stored(&self) -> bool {
        self.state != State::Erased
    }

    /// The steps whose content a revert can return to.
    pub fn earlier_steps(&self) -> impl Iterator<Item = StepId> {
        self.history.keys().rev().skip(self.is_live().into()).copied()
    }

    fn version(&self) -> Version {
        Version { content: self.content, synced: self.synced }
    }

    fn entry(&self) -> Entry {
        Entry { content: self.content, is_synced: self.synced.is_some() }
    }

    /// Each way in which its list may have it.
    fn entries(&self) -> Vec<Entry> {
        [&self.edited[..], &[self.entry()]].concat()
    }

    /// True if `line` under its own reference leaves it the entry that it is.
    fn stays(&self, line: &Content) -> bool {
        self.entries().iter().any(|it| it.is_like(line))
    }

    /// The entries that its limit reaches.
    fn limited(&self) -> Vec<Entry> {
        [&self.entries()[..], &self.replaced_entries].concat()
    }
}

/// What identifies an alert in a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Entry {
    content: Content,
    is_synced: bool,
}

impl Entry {
    /// True if another alert is the *same entry*.
    fn is(&self, new: &Version) -> bool {
        let (old, key) = (&self.content, new.content.key);
        let is_renumbered = old.key.list == key.list && self.is_synced && new.synced.is_some();
        self.is_like(&new.content) && (old.key.reference == key.reference || old.warrant.is_some() || is_renumbered)
    }

    /// True for the same owner, subject, category and case.
    fn is_like(&self, new: &Content) -> bool {
        let old = &self.content;
        old.key.list.owner == new.key.list.owner
            && old.subject.is_same(new.subject)
            && old.category == new.category
            && old.is_same_case(new)
    }
}

/// What a reference leads to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Reference {
    alert: Name,
    version: u64,
    /// The last line that an import or sync stored, and whether it was a sync.
    line: Option<(Content, bool)>,
}

#[derive(Clone, Default)]
pub struct Model {
    pub hour: Hour,
    step: StepId,
    /// This step has written an alert under a decision. It must say so only if the decision is new to that content.
    may_warn: bool,
    /// The model cannot say what this step does, so the sequence ends without a comparison.
    pub is_undecided: bool,
    pub alerts: BTreeMap<Name, Alert>,
    pub orders: Vec<Order>,
    ends: Vec<End>,
    /// The limits of subjects that a list has replaced by others, with the entries that they were set for.
    set_aside: Vec<(Limit, Vec<Entry>)>,
    references: BTreeMap<Key, Reference>,
    /// The last sync of each whole list.
    whole_syncs: BTreeMap<ListId, StepId>,
    runs: BTreeMap<StepId, Vec<lists::Change>>,
    /// The changes of runs that were undone.
    reversed: BTreeSet<(StepId, Name)>,
    /// The agreements that differ from the first ones, by reader.
    terms: BTreeMap<usize, Terms>,
    /// The lists that may be reported as gaps, each with the rejected entries that must be.
    gaps: BTreeMap<ListId, Vec<Content>>,
    /// The last hour in which `Due` was applied.
    due_hour: Hour,
    /// The names and numbers of all alerts and lines so far.
    pub queries: BTreeSet<Query>,
}

impl Model {
    /// False for a step that the test cannot judge, or that names something which shrinking has removed.
    pub fn can_run(&self, step: &Step) -> bool {
        let alert = step.target().map(|name| self.alerts.get(&name));
        match (step, alert) {
            (_, Some(None)) => false,
            (Step::Sync { list, lines, is_partial }, _) if lines.iter().any(|it| it.end > Some(self.hour)) => {
                // A sync judges the end of a rejected line by the real clock, which is ahead of the test's.
                let mut trial = Self { step: StepId::MAX, ..self.clone() };
                trial.sync(*list, lines, *is_partial);
                trial.gaps.get(list).is_none_or(|rejected| rejected.iter().all(|it| it.end.is_none()))
            }
            (Step::Undo(run), _) => self.runs.contains_key(run),
            (Step::Lift(_, kind), Some(Some(alert))) => {
                alert.holds.iter().any(|it| self.orders[it.order].kind == *kind)
            }
            (Step::Revert { to, .. }, Some(Some(alert))) => {
                alert.is_stored() && alert.earlier_steps().any(|it| it == *to)
            }
            (Step::Restrict { .. } | Step::Erase(_), Some(Some(alert))) => alert.is_stored(),
            (_, Some(Some(alert))) => alert.is_live(),
            (_, None) => true,
        }
    }

    /// Returns the outcomes that are right. `undone` has the alerts that the store says an undo or restore has changed. The manual lets both skip some.
    pub fn run(&mut self, id: StepId, step: &Step, undone: &BTreeSet<Name>) -> Result<Vec<Outcome>, String> {
        (self.step, self.may_warn) = (id, false);
        let outcome = match *step {
            Step::Put(content) => self.put(content),
            Step::Edit(alert, edit) => self.edit(alert, edit),
            Step::Import(line) => self.import(line),
            Step::Sync { list, ref lines, is_partial } => self.sync(list, lines, is_partial),
            Step::Undo(run) => self.undo(run, undone)?,
            Step::Revert { alert, to, revive } => self.revert(alert, to, revive),
            Step::Restrict { alert, kind, whole_person } => self.restrict(alert, kind, whole_person),
            Step::Lift(alert, kind) => self.lift(alert, kind),
            Step::Cancel(alert, reason) => self.cancel(alert, reason),
            Step::Erase(alert) => self.erase(alert),
            Step::Transfer(alert) => self.transfer(alert),
            Step::Wait { due } => self.wait(due),
            Step::Agree(partner, terms) => {
                self.terms.insert(partner as usize, terms);
                Outcome::Done
            }
            Step::Restore(step) => self.restore(step, undone)?,
        };
        let contents = self.alerts.values().map(|it| &it.content).chain(self.gaps.values().flatten());
        self.queries.extend(contents.flat_map(|it| Query::all_for(it.subject)));
        let warning = if matches!(step, Step::Sync { .. }) { Outcome::Refused } else { Outcome::Restricted };
        Ok([outcome].into_iter().chain((self.may_warn && outcome == Outcome::Done).then_some(warning)).collect())
    }

    fn wait(&mut self, due: bool) -> Outcome {
        self.hour += 1;
        if due {
            self.due_hour = self.hour;
            self.overdue().into_iter().for_each(|name| self.expire(name));
        }
        Outcome::Done
    }

    /// The alerts that the store may expire at any moment.
    pub fn overdue(&self) -> Vec<Name> {
        self.alerts.values().filter(|it| it.is_live() && self.has_ended(&it.content)).map(|it| it.name).collect()
    }

    pub fn expire(&mut self, name: Name) {
        self.alert(name).state = State::Expired;
    }

    fn has_ended(&self, content: &Content) -> bool {
        content.end.is_some_and(|end| end <= self.hour)
    }

    /// False if the alert would never be in force.
    fn is_valid(&self, content: &Content) -> bool {
        content.end.is_none_or(|end| end > self.hour.max(content.start.unwrap_or(0)))
    }

    fn alert(&mut self, name: Name) -> &mut Alert {
        self.alerts.get_mut(&name).expect("steps name known alerts")
    }

    /// The live alert that has this reference.
    fn holder(&self, key: Key) -> Option<&Alert> {
        self.references.get(&key).map(|it| &self.alerts[&it.alert]).filter(|it| it.is_live() && it.content.key == key)
    }

    /// The other alerts whose decisions a new one can get. One that the bureau has ended gives none, except to the
    /// bureau's own alert with its reference.
    fn donors(&self, name: Name, new: &Content, is_put: bool) -> impl Iterator<Item = &Alert> {
        self.alerts.values().filter(move |it| {
            let is_decided = self.ends.iter().any(|end| end.is_of(it));
            it.name != name && (!is_decided || is_put && it.content.key.reference == new.key.reference)
        })
    }

    /// The earlier alerts that a new one is the same entry as.
    fn predecessors(&self, name: Name, new: &Version, is_put: bool) -> Vec<Name> {
        let is_same = |it: &&Alert| it.entries().iter().any(|entry| entry.is(new));
        self.donors(name, &new.content, is_put).filter(is_same).map(|it| it.name).collect()
    }

    /// After a write of the bureau has changed the content from `before`.
    fn follow_limit(&mut self, name: Name, before: &Content) {
        let alert = self.alert(name);
        alert.limit.follow(before, &alert.content);
        alert.replaced_entries.retain(|_| alert.limit != Limit::default());
    }

    /// Stores a content of a new, live or revived alert.
    fn store(
        &mut self,
        name: Name,
        Version { content, synced }: Version,
        limit: Limit,
        predecessors: &[Name],
    ) -> Outcome {
        let (hour, step) = (self.hour, self.step);
        let before =
            self.alerts.get(&name).filter(|it| it.is_live() && it.content.key == content.key).map(|it| it.content);
        let alert = self.alerts.entry(name).or_insert_with(|| Alert {
            name,
            state: State::Live,
            content,
            synced,
            start: Hour::MAX,
            limit,
            holds: Vec::new(),
            exempt: BTreeSet::new(),
            edited: Vec::new(),
            replaced_entries: Vec::new(),
            history: BTreeMap::new(),
            corrected: None,
            revived_in: None,
            starts: BTreeMap::new(),
            replaced: self.references.get(&content.key).copied(),
            lines: BTreeMap::new(),
        });
        if !alert.is_live() {
            alert.revived_in = Some(step);
        }
        alert.edited.push(alert.entry());
        alert.edited.retain(|it| !it.is_like(&content));
        (alert.state, alert.content, alert.synced, alert.limit) = (State::Live, content, synced, limit);

        if alert.start > hour {
            alert.start = content.start.unwrap_or(0);
        }
        alert.starts.insert(step, alert.start);
        alert.history.insert(step, Version { content, synced });
        let line = self.references.get(&content.key).and_then(|it| it.line);
        self.references.insert(content.key, Reference { alert: name, version: content.version, line });
        self.may_warn |= limit.is_covert;
        self.inherit(name, before, predecessors)
    }
}
