//! A statistical test, on RocksDB, of whether search latency reveals a covert alert.
//!
//! Two stores hold the same open alerts. Two groups of persons have no open alert. One store has covert alerts about
//! the first group, the other about the second. A caller without access to covert alerts searches for both groups in
//! both stores, in random order. Each name and each store occurs equally often on both sides, so only the covert alert
//! can make a difference.
//!
//! The test computes Welch's t between the latencies of searches that match a covert alert and the rest. |t| < 4.5
//! means that no leak was found (the threshold of test vector leakage assessment, ISO/IEC 17825). Otherwise the program
//! fails; for hidden open alerts it only reports the result.
//!
//! `cargo run --release -p alert-node --example hidden_timing -- [persons] [searches]`

use std::{
    collections::{BTreeMap, btree_map::Entry},
    process::ExitCode,
    sync::{Arc, Mutex},
    time::Instant,
};

use alert_core::{
    alert::{Agreement, AlertId, Caller, Label, LabelId, Role, Viewer},
    pb,
    search::{LabelSource, Normaliser, SearchLimits, query, run},
    state::{
        self, Caches, View, ViewError,
        command::{Batch, Command, Proposal},
        founding, read_label, read_rules,
    },
};
use alert_runtime::seam::Host;
use alert_storage::{
    engine::rocks::{RocksEngines, RocksSettings},
    state::StateStore,
};
use alert_synth::{Generator, query_for, rng::Rng};
use prost::Message;

/// From here on time tells that there is an alert.
const T_MAX: f64 = 4.5;
/// A category whose alerts are open, and outside the agreement.
const OPEN: &str = "missing";
/// Persons of each group.
const GROUP: u64 = 1_000;

/// In memory from the first use on, as in a node: there are few.
struct Labels<'a> {
    view: &'a dyn View,
    known: Mutex<BTreeMap<LabelId, Arc<Label>>>,
}

impl LabelSource for Labels<'_> {
    fn label(&self, id: LabelId) -> Result<Arc<Label>, ViewError> {
        match self.known.lock().expect("nobody panics with it").entry(id) {
            Entry::Occupied(known) => Ok(Arc::clone(known.get())),
            Entry::Vacant(unknown) => Ok(Arc::clone(unknown.insert(read_label(self.view, id)?))),
        }
    }
}

/// Open alerts about `open` persons, and hidden ones about the persons of `hidden`.
fn store(path: &std::path::Path, open: u64, hidden: std::ops::Range<u64>, category: &str) -> StateStore {
    let engines = RocksEngines::new(RocksSettings::default());
    let state = StateStore::open(&Host::real(), &engines, path).expect("a new directory");
    let generator = Generator::new(8);
    let mut caches = Caches::default();
    let mut apply = |commands: Vec<Command>| {
        let proposal = |command| Proposal { caller: None, request: None, rules_revision: 0, command };
        let proposals = commands.into_iter().map(proposal).collect();
        let batch = Batch { proposed_at_ms: 1_790_000_000_000, proposals };
        let view = state.read().expect("it is open");
        let effects = state::apply(&view, &mut caches, &[batch]).expect("synthetic alerts");
        assert!(effects.answers.iter().flatten().all(Result::is_ok));
        state.apply_batch(effects.writes, state.raft_meta()).expect("there is room");
    };
    apply(vec![founding()]);
    let numbers: Vec<u64> = (0..open).chain(hidden.clone()).collect();
    for chunk in numbers.chunks(200) {
        let created = chunk.iter().map(|number| {
            let mut alert = generator.person(*number);
            let id = AlertId::from_time_and_random(1_790_000_000_000 + number, [7; 10]);
            alert.id = id.to_string();
            let core = alert.core.as_mut().expect("every record has a core");
            let category = if hidden.contains(number) { category } else { "arrest" };
            core.category = Some(pb::Code { list: "category".into(), value: category.into() });
            Command::Create { id, alert: alert.encode_to_vec(), as_draft: false }
        });
        apply(created.collect());
    }
    state
}

/// Count, mean and variance, as they come (Welford).
#[derive(Default)]
struct Sample {
    count: f64,
    mean: f64,
    squares: f64,
}

impl Sample {
    fn add(&mut self, value: f64) {
        self.count += 1.0;
        let off = value - self.mean;
        self.mean += off / self.count;
        self.squares += off * (value - self.mean);
    }

    fn variance(&self) -> f64 {
        self.squares / (self.count - 1.0)
    }

    fn welch_t(&self, other: &Self) -> f64 {
        (self.mean - other.mean) / (self.variance() / self.count + other.variance() / other.count).sqrt()
    }
}

fn main() -> ExitCode {
    let mut tells = false;
    let mut arguments = std::env::args().skip(1).map(|text| text.parse::<u64>().expect("a number"));
    let (persons, searches) = (arguments.next().unwrap_or(20_000), arguments.next().unwrap_or(100_000));
    let caller = |role| Caller { country: "GB".into(), authority: "met".into(), system: "timing".into(), role };
    let agreement = pb::Agreement {
        partner: Some(pb::Party { code: "FR".into() }),
        categories: vec![pb::Code { list: "category".into(), value: "arrest".into() }],
        state: pb::AgreementState::Active as i32,
        ..Default::default()
    };
    let partner = Caller { country: "FR".into(), ..caller(Role::Partner) };
    for (what, category, viewer) in [
        ("covert, for an officer without access", "discreet-check", Viewer::new(caller(Role::SearchOpen), None)),
        ("covert, for a partner", "discreet-check", Viewer::new(partner.clone(), Some(Agreement::new(&agreement)))),
        ("open, of a category outside the agreement", OPEN, Viewer::new(partner, Some(Agreement::new(&agreement)))),
    ] {
        let told = measure(what, category, &viewer, persons, searches).abs() >= T_MAX;
        // Open alerts may tell here: answers to partners leave at whole steps (`partner_timing` of the crate `alert-harness`).
        tells |= told && category != OPEN;
    }
    if tells { ExitCode::FAILURE } else { ExitCode::SUCCESS }
}

/// Gives Welch's t.
fn measure(what: &str, category: &str, viewer: &Viewer, persons: u64, searches: u64) -> f64 {
    let directory = tempfile::tempdir().expect("a directory for temporary files");
    let groups = [persons..persons + GROUP, persons + GROUP..persons + 2 * GROUP];
    let stores: Vec<StateStore> = groups
        .iter()
        .enumerate()
        .map(|(number, group)| store(&directory.path().join(number.to_string()), persons, group.clone(), category))
        .collect();
    let views: Vec<_> = stores.iter().map(|store| store.read().expect("it is open")).collect();
    let labels: Vec<_> = views.iter().map(|view| Labels { view, known: Mutex::default() }).collect();
    let rules = read_rules(&views[0]).expect("it is open").expect("it is founded");
    let generator = Generator::new(8);
    let queries: Vec<Vec<_>> = groups
        .iter()
        .map(|group| {
            let asked = group.clone().filter_map(|number| query_for(&generator.person(number)));
            asked.filter_map(|query| query::parse(&query, 2026, Normaliser::default()).ok()).collect()
        })
        .collect();
    let mut rng = Rng::new(1, "order", searches);
    let mut samples = [Sample::default(), Sample::default()];
    let mut shown = 0;
    for round in 0..searches + searches / 10 {
        let (store, group) = (rng.below(2) as usize, rng.below(2) as usize);
        let query = &queries[group][rng.below(queries[group].len() as u64) as usize];
        let began = Instant::now();
        let answer = run(&views[store], query, viewer, &labels[store], rules.search_profile(), SearchLimits::default());
        let micros = began.elapsed().as_nanos() as f64 / 1000.0;
        shown += answer.expect("it is open").found.len();
        // The first tenth warms the caches. What the scheduler did is no property of the search.
        if round >= searches / 10 && micros < 10_000.0 {
            samples[usize::from(store == group)].add(micros);
        }
    }
    let [without, with] = &samples;
    println!(
        "{what}: {} + {} searches, {:.2} us without, {:.2} us with a hidden alert, t = {:.2} ({shown} candidates)",
        without.count,
        with.count,
        without.mean,
        with.mean,
        with.welch_t(without)
    );
    with.welch_t(without)
}
