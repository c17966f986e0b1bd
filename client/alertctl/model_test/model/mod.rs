//! The model: what the manual says that each job does. It shares no code with the product.
//!
//! * `bureau`: the bureau's own writes; `lists`: imports, syncs, undos, reverts and restores
//! * `restrictions`: the reach of a restriction; `sight`: what each reader finds

mod bureau;
mod lists;
mod restrictions;
mod sight;

use std::collections::{BTreeMap, BTreeSet};

use self::restrictions::{Hold, Order};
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
    /// Set if the bureau made the alert covert: the category that it has in its list.
    covert_for: Option<Category>,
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
            self.covert_for = self.covert_for.or(Some(before.category)).filter(|_| after.category == Category::Covert);
        }
    }

    fn join(self, other: Self) -> Self {
        Self { barriers: self.barriers | other.barriers, covert_for: self.covert_for.or(other.covert_for) }
    }

    /// `None` if the purposes have nothing in common.
    fn narrow(self, line: Content) -> Option<Content> {
        let category = if self.covert_for.is_some() { Category::Covert } else { line.category };
        let barriers = line.barriers | self.barriers;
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
    /// The entries that the limit was set for. A list may have moved them to other references since.
    limit_for: Vec<Entry>,
    /// Its content and limit before a list's change brought it the limit of another alert.
    limit_before: Option<(Content, Limit)>,
    history: BTreeMap<StepId, Version>,
    /// The last subject that the bureau's own edit gave it.
    corrected: Option<(StepId, Subject)>,
    revived_in: Option<StepId>,
    /// Its `start` after each step that wrote it.
    starts: BTreeMap<StepId, Hour>,
    /// What its reference led to before it.
    replaced: Option<Reference>,
    /// See [`Reference::line`].
    lines: BTreeMap<StepId, (Content, bool)>,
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

    /// The content with the category that its list gives it.
    fn as_listed(&self) -> Content {
        Content { category: self.limit.covert_for.unwrap_or(self.content.category), ..self.content }
    }

    /// True if it is that entry already, under either of its categories.
    fn was(&self, entry: &Entry) -> bool {
        [self.as_listed(), self.content].iter().any(|it| entry.is(it, self.synced.is_some()))
    }

    /// Its latest entry, and the earlier ones on the same subject that its limit was set for.
    fn entries(&self) -> Vec<Entry> {
        let earlier = self.limit_for.iter().filter(|it| it.content.subject.is_same(self.content.subject));
        earlier.copied().chain([self.entry()]).collect()
    }

    fn is_entry(&self, new: &Content, is_synced: bool) -> bool {
        self.entries().iter().any(|it| it.is(new, is_synced))
    }

    fn entry(&self) -> Entry {
        Entry {
            content: self.content,
            listed_as: self.limit.covert_for,
            is_synced: self.synced.is_some(),
            is_erased: self.state == State::Erased,
            by_reference_only: false,
        }
    }
}

/// What identifies an earlier alert in a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Entry {
    content: Content,
    listed_as: Option<Category>,
    is_synced: bool,
    is_erased: bool,
    /// It was cancelled as an error or a duplicate.
    by_reference_only: bool,
}

impl Entry {
    /// True if a new alert is the *same entry*.
    fn is(&self, new: &Content, is_synced: bool) -> bool {
        let old = &self.content;
        let is_renumbered = old.key.list == new.key.list && (self.is_erased || self.is_synced && is_synced);
        self.is_like(new)
            && (old.key.reference == new.key.reference
                || !self.by_reference_only && (old.warrant.is_some() || is_renumbered))
    }

    /// True for the same owner, subject, category and case.
    fn is_like(&self, new: &Content) -> bool {
        let old = &self.content;
        old.key.list.owner == new.key.list.owner
            && old.subject.is_same(new.subject)
            && (old.category == new.category || self.listed_as == Some(new.category))
            && old.is_same_case(new)
    }
}

/// The bureau's cancellation, erasure or transfer of an alert.
#[derive(Debug, Clone, Copy)]
struct Decision {
    alert: Name,
    entry: Entry,
    /// The last complete sync had the entry, or came before the decision.
    is_listed: bool,
    /// The reference under which a list last had it.
    listed_under: Key,
}

impl Decision {
    /// False for a transfer, after which the alert goes on.
    fn ends(&self, alert: &Alert) -> bool {
        self.alert == alert.name && self.entry.content.key == alert.content.key && !alert.is_live()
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
    /// This step has written a restricted alert. It must say so only if the restriction is new.
    may_warn: bool,
    /// The model cannot say what this step does, so the sequence ends without a comparison.
    pub is_undecided: bool,
    pub alerts: BTreeMap<Name, Alert>,
    pub orders: Vec<Order>,
    decisions: Vec<Decision>,
    /// The limits of subjects that a list has replaced by others, with the entries that they were set for.
    set_aside: Vec<(Limit, Vec<Entry>)>,
    references: BTreeMap<Key, Reference>,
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
            let is_decided = self.decisions.iter().any(|decision| decision.ends(it));
            it.name != name && (!is_decided || is_put && it.content.key.reference == new.key.reference)
        })
    }

    /// The earlier alerts that a new one is the same entry as.
    fn predecessors(&self, name: Name, new: &Version, is_put: bool) -> Vec<Name> {
        let is_same = |it: &&Alert| it.is_entry(&new.content, new.synced.is_some());
        self.donors(name, &new.content, is_put).filter(is_same).map(|it| it.name).collect()
    }

    /// After a write of the bureau has changed the content from `before`.
    fn follow_limit(&mut self, name: Name, before: Entry) {
        let alert = self.alert(name);
        let limit = alert.limit;
        alert.limit.follow(&before.content, &alert.content);
        if alert.limit == Limit::default() {
            alert.limit_for.clear();
        } else if alert.limit != limit {
            alert.limit_for.push(before);
        }
        alert.limit_before.take_if(|_| alert.limit != limit);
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
            limit_for: Vec::new(),
            limit_before: None,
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
        (alert.state, alert.content, alert.synced, alert.limit) = (State::Live, content, synced, limit);

        if alert.start > hour {
            alert.start = content.start.unwrap_or(0);
        }
        alert.starts.insert(step, alert.start);
        alert.history.insert(step, Version { content, synced });
        let line = self.references.get(&content.key).and_then(|it| it.line);
        self.references.insert(content.key, Reference { alert: name, version: content.version, line });
        self.inherit(name, before, predecessors)
    }
}
