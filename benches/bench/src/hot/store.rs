//! The state machine on an in-memory map.

use std::sync::Arc;

use alert_core::{
    alert::{AlertId, Caller, Label, LabelId, Moment, Role, RuleSet, Viewer},
    search::{
        LabelSource, Normaliser, SearchLimits,
        index::form::NameForm,
        query::ParsedQuery,
        score::person::{Scorer, score},
        {self},
    },
    state::{
        COMMAND_LEVEL, Caches, MemoryView, Meta, View, ViewError,
        command::{Batch, Command, Proposal, RequestKey},
        founding,
        prepared::Shortcut,
        read_label, {self},
    },
};
use alert_proto::v1 as pb;
use prost::Message;

/// Any moment after those of the synthetic records.
const NOW_MS: u64 = 1_790_000_000_000;

/// A store without a disk.
pub struct MemoryStore {
    view: MemoryView,
    caches: Caches,
    rules: RuleSet,
    viewer: Viewer,
    moment: Moment,
    next: u64,
}

impl Default for MemoryStore {
    fn default() -> Self {
        let rules = RuleSet::defaults();
        let viewer = Viewer::of_authority(caller(Role::Search), None, &rules);
        let meta = Meta { time_ms: NOW_MS, ..Meta::default() };
        let (view, caches, moment) = (MemoryView::default(), Caches::default(), Moment::of(&meta));
        let mut store = Self { view, caches, rules, viewer, moment, next: 1 };
        for command in [founding(), Command::Enable { level: COMMAND_LEVEL }] {
            store.apply(&Self::batch(Proposal { caller: None, request: None, rules_revision: 0, command }));
        }
        store
    }
}

fn caller(role: Role) -> Caller {
    Caller { country: "GB".into(), authority: "nca".into(), system: "bench".into(), role }
}

/// Labels out of the state, as the node's services read them (behind a cache of their own).
struct Labels<'a>(&'a MemoryView);

impl LabelSource for Labels<'_> {
    fn label(&self, id: LabelId) -> Result<Arc<Label>, ViewError> {
        read_label(self.0, id)
    }
}

impl MemoryStore {
    /// A command that creates this alert, with a request id of its own.
    pub fn proposal(&mut self, alert: &pb::Alert) -> Proposal {
        let number = self.next;
        self.next += 1;
        let id = AlertId::from_time_and_random(NOW_MS + number, [7; 10]);
        let alert = pb::Alert { id: String::new(), lifecycle: None, ..alert.clone() };
        let prepared = Shortcut::of(&self.view, &alert, (&self.rules, Normaliser::default()), true)
            .expect("a state in memory can be read");
        Proposal {
            caller: Some(caller(Role::Bureau)),
            request: Some(RequestKey { session: [1; 16], sequence: number, content_hash: [2; 16] }),
            rules_revision: 0,
            command: Shortcut::around(prepared, Command::Create { id, alert: alert.encode_to_vec(), as_draft: false }),
        }
    }

    /// A log entry's content with one proposal.
    pub fn batch(proposal: Proposal) -> Batch {
        Batch { proposed_at_ms: NOW_MS, proposals: vec![proposal] }
    }

    /// Creates an alert, and returns the proposal.
    ///
    /// # Panics
    /// It is refused.
    pub fn create(&mut self, alert: &pb::Alert) -> Proposal {
        let proposal = self.proposal(alert);
        self.apply(&Self::batch(proposal.clone()));
        proposal
    }

    /// Applies an entry; gives back how many keys it wrote.
    ///
    /// # Panics
    /// A command of it is refused.
    pub fn apply(&mut self, batch: &Batch) -> usize {
        let effects = state::apply(&self.view, &mut self.caches, std::slice::from_ref(batch)).expect("memory reads");
        for answer in effects.answers.iter().flatten() {
            assert!(answer.is_ok(), "a synthetic record was refused: {answer:?}");
        }
        let keys = effects.writes.len();
        self.view.write(effects.writes);
        keys
    }

    /// Searches; gives back how many were found.
    ///
    /// # Panics
    /// Memory does not read: never.
    pub fn search(&self, query: &ParsedQuery) -> usize {
        let labels = Labels(&self.view);
        let profile = self.rules.search_profile();
        let batch = search::Batch::new(&self.view, query.normaliser, &self.viewer, &labels, profile);
        let found = batch.and_then(|it| it.in_force(&self.rules, self.moment).search(query, SearchLimits::default()));
        found.expect("memory reads").found.len()
    }

    pub(super) fn build_name_index(&self) {
        self.view.names().expect("memory reads");
    }

    /// Prepares each person sub-query, and returns their number.
    pub fn plan(&self, query: &ParsedQuery) -> usize {
        for person in &query.persons {
            std::hint::black_box(search::Plan::new(&Scorer::new(person, self.rules.search_profile())));
        }
        query.persons.len()
    }

    /// Scores an alert's names against a query; gives back the best score, 0 below the threshold.
    pub fn score(&self, query: &ParsedQuery, names: &[NameForm]) -> usize {
        let profile = self.rules.search_profile();
        let scores = query.persons.iter().filter_map(|person| score(person, names, profile));
        scores.max().unwrap_or_default() as usize
    }
}
