//! Chooses random steps. Most lines are small changes of earlier ones, so that cases collide.

use std::collections::BTreeMap;

use rand::{Rng, SeedableRng, rngs::SmallRng, seq::IndexedRandom};

use super::{
    content::{BUREAUX, Category, Content, Key, ListId, Reader, SOURCES, Subject, Terms},
    model::{Alert, Model},
    step::{Edit, Kind, Step, StepId},
};

const REFERENCES: u8 = 5;
const LINES_MAX: usize = 3;
const SUBJECTS: [Subject; 5] = [
    Subject { name: 0, passport: Some(0) },
    Subject { name: 0, passport: Some(1) },
    Subject { name: 1, passport: Some(0) },
    Subject { name: 1, passport: Some(2) },
    Subject { name: 2, passport: None },
];

#[derive(Clone, Copy)]
enum Job {
    Put,
    Edit,
    Import,
    Sync,
    Undo,
    Revert,
    Restrict,
    Lift,
    Cancel,
    Erase,
    Transfer,
    Wait,
    Agree,
    Restore,
}

const WEIGHTS: [(Job, u32); 14] = [
    (Job::Put, 3),
    (Job::Edit, 8),
    (Job::Import, 8),
    (Job::Sync, 12),
    (Job::Undo, 4),
    (Job::Revert, 4),
    (Job::Restrict, 5),
    (Job::Lift, 4),
    (Job::Cancel, 3),
    (Job::Erase, 2),
    (Job::Transfer, 2),
    (Job::Wait, 4),
    (Job::Agree, 1),
    (Job::Restore, 2),
];

pub struct Generator {
    random: SmallRng,
    /// Each sequence omits some jobs, so that the others meet more often (swarm testing).
    weights: Vec<(Job, u32)>,
    has_versions: bool,
    /// The last file of each list.
    files: BTreeMap<ListId, Vec<Content>>,
    /// Every line so far.
    lines: Vec<Content>,
    list: ListId,
}

impl Generator {
    pub fn new(seed: u64) -> Self {
        let mut random = SmallRng::seed_from_u64(seed);
        let is_kept = |(job, _): &(Job, u32)| matches!(job, Job::Sync) || random.random_bool(0.65);
        let weights = WEIGHTS.into_iter().filter(is_kept).collect();
        let (has_versions, list) = (random.random_bool(0.25), ListId { owner: BUREAUX[0], source: SOURCES[0] });
        Self { random, weights, has_versions, files: BTreeMap::new(), lines: Vec::new(), list }
    }

    pub fn step(&mut self, model: &Model, id: StepId) -> Step {
        loop {
            let job = self.weights.choose_weighted(&mut self.random, |it| it.1).expect("sync has a weight").0;
            if let Some(step) = self.try_step(job, model, id).filter(|it| model.can_run(it)) {
                return step;
            }
        }
    }

    fn pick<T: Copy>(&mut self, values: &[T]) -> Option<T> {
        values.choose(&mut self.random).copied()
    }

    fn any<T: Copy, const N: usize>(&mut self, values: [T; N]) -> T {
        values[self.random.random_range(0..N)]
    }

    fn chance(&mut self, percent: u32) -> bool {
        self.random.random_ratio(percent, 100)
    }

    fn alert<'a>(&mut self, model: &'a Model, is_wanted: impl Fn(&Alert) -> bool) -> Option<&'a Alert> {
        self.pick(&Vec::from_iter(model.alerts.values().filter(|it| is_wanted(it))))
    }

    fn try_step(&mut self, job: Job, model: &Model, id: StepId) -> Option<Step> {
        Some(match job {
            Job::Put => Step::Put(self.line(model, id)),
            Job::Import => Step::Import(self.line(model, id)),
            Job::Sync => self.sync(model, id),
            Job::Edit => {
                let alert = self.alert(model, Alert::is_live)?;
                Step::Edit(alert.name, self.edit(model, &alert.content, 55))
            }
            Job::Undo => {
                let runs = Vec::from_iter(model.runs());
                Step::Undo(if self.chance(60) { *runs.last()? } else { self.pick(&runs)? })
            }
            Job::Revert => {
                let alert = self.alert(model, |it| it.is_stored() && it.earlier_steps().next().is_some())?;
                let to = self.pick(&Vec::from_iter(alert.earlier_steps()))?;
                Step::Revert { alert: alert.name, to, revive: self.chance(40) }
            }
            Job::Restrict => Step::Restrict {
                alert: self.alert(model, Alert::is_stored)?.name,
                kind: self.any([Kind::Blocked, Kind::Blocked, Kind::SuspendedInFrance]),
                whole_person: self.chance(20),
            },
            Job::Lift => {
                let held = model.alerts.values().flat_map(|it| it.holds.iter().map(|hold| (it.name, hold.order)));
                let (alert, order) = self.pick(&Vec::from_iter(held))?;
                Step::Lift(alert, model.orders[order].kind)
            }
            Job::Cancel => Step::Cancel(
                self.alert(model, Alert::is_live)?.name,
                self.any(["revoked", "revoked", "withdrawn", "error", "duplicate"]),
            ),
            Job::Erase => Step::Erase(self.alert(model, Alert::is_stored)?.name),
            Job::Transfer => Step::Transfer(self.alert(model, Alert::is_live)?.name),
            Job::Wait => {
                self.alert(model, |it| it.content.start.or(it.content.end).is_some())?;
                Step::Wait { due: self.chance(50) }
            }
            Job::Agree => {
                let excluded = Some(self.any(Category::ALL)).filter(|_| self.chance(70));
                let terms = Terms { excluded, covert: self.chance(50), law_enforcement: self.chance(50) };
                Step::Agree(self.any([Reader::France, Reader::Germany]), terms)
            }
            Job::Restore if id < 3 => return None,
            Job::Restore => Step::Restore(self.random.random_range(2..id)),
        })
    }

    /// `audience_percent` is the chance of a change of the audience.
    fn edit(&mut self, model: &Model, content: &Content, audience_percent: u32) -> Edit {
        if self.chance(audience_percent) {
            let present = Vec::from_iter((0..8).map(|bit| 1 << bit).filter(|bit| content.barriers & bit != 0));
            return match self.pick(&present) {
                Some(barrier) if self.chance(50) => Edit::Widen(barrier),
                _ if self.chance(20) => Edit::Category(Category::Covert),
                _ => Edit::Narrow(1 << self.random.random_range(0..8)),
            };
        }
        match self.random.random_range(0..10) {
            0..2 => Edit::Phone((content.phone + 1) % 10),
            2 => Edit::Armed(!content.is_armed),
            3..6 => Edit::Subject(self.any(SUBJECTS)),
            6..8 => Edit::Category(self.any(Category::ALL)),
            8 => Edit::Warrant(self.any([None, Some(1), Some(2)])),
            _ => Edit::End(self.any([None, Some(model.hour + 1), Some(model.hour + 2)])),
        }
    }

    fn other_list(&mut self) -> ListId {
        let owner = BUREAUX[usize::from(self.chance(25))];
        ListId { owner, source: self.any(SOURCES) }
    }

    fn reference(&mut self) -> u8 {
        self.random.random_range(1..=REFERENCES)
    }

    fn fresh(&mut self, model: &Model, list: ListId) -> Content {
        Content {
            key: Key { list, reference: self.reference() },
            subject: self.any(SUBJECTS),
            category: if self.chance(40) { Category::Locate } else { self.any(Category::ALL) },
            warrant: self.any([None, None, Some(1), Some(2)]),
            barriers: if self.chance(15) { 1 << self.random.random_range(0..8) } else { 0 },
            is_armed: false,
            phone: 0,
            start: self.chance(12).then_some(model.hour + 1),
            end: self.chance(20).then_some(model.hour + self.any([1, 2])),
            version: self.has_versions.into(),
        }
        .with_start_before_end()
    }

    fn changed(&mut self, model: &Model, line: Content, id: StepId) -> Content {
        let version = if self.has_versions && self.chance(85) { id as u64 + 1 } else { line.version };
        Content { version, ..self.edit(model, &line, 20).apply(line) }.with_start_before_end()
    }

    /// A new line, or an earlier one: as it was, changed, renumbered, or in another source.
    fn line(&mut self, model: &Model, id: StepId) -> Content {
        let earlier = self.lines.choose(&mut self.random).copied();
        let line = match (earlier, self.random.random_range(0..10)) {
            (Some(line), 0..2) => line,
            (Some(line), 2..5) => self.changed(model, line, id),
            (Some(line), 5) => Content { key: Key { reference: self.reference(), ..line.key }, ..line },
            (Some(line), 6) => Content { key: Key { list: self.other_list(), ..line.key }, ..line },
            _ => self.fresh(model, self.list),
        };
        self.lines.push(line);
        line
    }

    fn sync(&mut self, model: &Model, id: StepId) -> Step {
        let mut lines = self.files.get(&self.list).cloned().unwrap_or_default();
        if self.chance(15) {
            // A renamed source, or a return to another list.
            self.list = self.other_list();
            lines = self.files.get(&self.list).cloned().filter(|_| self.chance(60)).unwrap_or(lines);
        }
        for _ in 0..if lines.is_empty() { 2 } else { self.any([0, 1, 1, 1, 2]) } {
            let at = self.random.random_range(0..lines.len().max(1));
            match self.random.random_range(0..10) {
                0..4 if !lines.is_empty() => lines[at] = self.changed(model, lines[at], id),
                4..6 if !lines.is_empty() => lines[at].key.reference = self.reference(),
                6..8 if lines.len() > 1 => drop(lines.remove(at)),
                _ => lines.insert(0, self.line(model, id)),
            }
        }
        lines.iter_mut().for_each(|line| line.key.list = self.list);
        lines.truncate(LINES_MAX);
        lines.sort_by_key(|line| line.key);
        lines.dedup_by_key(|line| line.key);
        self.lines.extend(&lines);
        self.files.insert(self.list, lines.clone());
        Step::Sync { list: self.list, lines, is_partial: self.chance(8) }
    }
}

impl Content {
    fn with_start_before_end(self) -> Self {
        Self { end: self.end.map(|end| end.max(self.start.map_or(0, |start| start + 1))), ..self }
    }
}
