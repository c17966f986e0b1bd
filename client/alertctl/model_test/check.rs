//! Runs a sequence on the product and on the model, and compares them after each step.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use alert_core::pb;
use futures::future::join_all;

use super::{
    content::{Content, Reader, barrier},
    generate::Generator,
    model::Model,
    notices::Hits,
    product::{Product, executor::block_on},
    step::{Name, Step, StepId},
    transcript,
    watches::Watch,
};

pub const STEPS_PER_SEQUENCE: StepId = 12;

pub type Steps = Vec<(StepId, Step)>;

/// The steps up to the first difference.
pub struct Failure {
    pub steps: Steps,
    /// Starts with its kind and a colon.
    pub difference: String,
    /// What the last step printed.
    output: String,
}

impl Failure {
    pub fn kind(&self) -> &str {
        self.difference.split(':').next().unwrap_or_default()
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.steps.iter().try_for_each(|(id, step)| writeln!(out, "{id:4}. {step}"))?;
        writeln!(out, "{}", self.difference)?;
        self.output.lines().filter(|it| !it.is_empty()).try_for_each(|line| writeln!(out, "    | {line}"))
    }
}

/// Returns the number of steps that were compared.
pub fn run_seed(seed: u64) -> Result<usize, Failure> {
    let (mut generator, mut ids) = (Generator::new(seed), 1..=STEPS_PER_SEQUENCE);
    run(|model| ids.next().map(|id| (id, generator.step(model, id))))
}

pub fn replay(steps: &[(StepId, Step)]) -> Result<usize, Failure> {
    let mut steps = steps.iter();
    run(|model| steps.find(|it| model.can_run(&it.1)).cloned())
}

fn run(mut next: impl FnMut(&Model) -> Option<(StepId, Step)>) -> Result<usize, Failure> {
    block_on(async {
        let (mut model, mut product, mut steps) = (Model::default(), Product::new(), Vec::new());
        let mut held = Held::default();
        while let Some((id, step)) = next(&model) {
            transcript::take();
            let result = run_step(&mut model, &mut product, &mut held, id, &step).await;
            steps.push((id, step));
            if let Err(difference) = result {
                return Err(Failure { steps, difference, output: transcript::take() });
            }
            if model.is_undecided {
                return Ok(steps.len() - 1);
            }
        }
        Ok(steps.len())
    })
}

/// What the readers hold from earlier steps.
#[derive(Default)]
struct Held {
    hits: Hits,
    watches: [Watch; Reader::ALL.len()],
}

async fn run_step(
    model: &mut Model,
    product: &mut Product,
    held: &mut Held,
    id: StepId,
    step: &Step,
) -> Result<(), String> {
    let outcome = product.run(id, step, model).await?;
    let expected = model.run(id, step, &product.undone)?;
    if model.is_undecided {
        return Ok(());
    }
    product.identify(model, id)?;
    for name in model.overdue().into_iter().filter(|name| product.has_expired(*name)) {
        model.expire(name);
    }
    let candidates = compare_searches(model, product).await?;
    compare_copies(model, product).await?;
    if !expected.contains(&outcome) {
        return Err(format!("OUTCOME: the store says {outcome:?}, and the model {expected:?}"));
    }
    held.hits.compare(model, product).await?;
    for (reader, watch) in Reader::ALL.into_iter().zip(&mut held.watches) {
        watch.compare(reader, model, product).await?;
    }
    held.hits.reply(id, product).await?;
    held.hits.report(id, &candidates, model, product).await
}

pub fn name(product: &Product, reader: Reader, id: &str) -> Result<Name, String> {
    product.name(id).ok_or_else(|| format!("LEAK: {reader:?} gets an alert that should not have been created"))
}

/// Returns the candidates that each reader has found.
async fn compare_searches(model: &Model, product: &Product) -> Result<BTreeMap<(Reader, Name), pb::Candidate>, String> {
    let mut candidates = BTreeMap::new();
    let asked =
        Vec::from_iter(Reader::ALL.into_iter().flat_map(|reader| model.queries.iter().map(move |it| (reader, *it))));
    let searches = asked.iter().map(|(reader, query)| product.stations[*reader as usize].search(&product.node, *query));
    for (&(reader, query), answer) in asked.iter().zip(join_all(searches).await) {
        let answer = answer.map_err(|status| format!("the search failed: {status}"))?;
        let mut found = BTreeSet::new();
        for candidate in answer.candidates {
            let name = name(product, reader, &candidate.alert_id)?;
            found.insert(name);
            candidates.insert((reader, name), candidate);
        }
        let expected = model.search(reader, query);
        if let Some(name) = found.difference(&expected).next() {
            return Err(format!("LEAK: {reader:?} searches for {query}, and finds {name}"));
        }
        if let Some(name) = expected.difference(&found).next() {
            return Err(format!("MISSED: {reader:?} searches for {query}, and does not find {name}"));
        }
        match answer.gap {
            Some(gap) if !model.may_have_gap() => {
                return Err(format!("GAP: {reader:?} searches for {query}, and is told: {gap}"));
            }
            None if model.must_have_gap(reader, query) => {
                return Err(format!("MISSED: {reader:?} searches for {query}, and a rejected entry is no gap"));
            }
            _ => {}
        }
    }
    Ok(candidates)
}

async fn compare_copies(model: &Model, product: &mut Product) -> Result<(), String> {
    for result in join_all(product.stations.iter_mut().map(|it| it.follow(&product.node))).await {
        result.map_err(|status| format!("the feed failed: {status}"))?;
    }
    for (reader, station) in Reader::ALL.into_iter().zip(&product.stations) {
        let mut expected = model.copy(reader);
        // Partners are not told who else gets an alert, nor the requested expiry.
        let distribution = barrier::DENY_FR | barrier::DENY_DE | barrier::ALLOW;
        let shown = |it: Content| match reader {
            Reader::Officer | Reader::Desk => it,
            Reader::France | Reader::Germany => Content { barriers: it.barriers & !distribution, end: None, ..it },
        };
        for (id, copied) in &station.copy {
            let name = name(product, reader, id)?;
            if expected.remove(&name).is_none() && !model.awaits_due(reader, name) {
                return Err(format!("LEAK: the feed of {reader:?} has {name}"));
            }
            let content = model.alerts[&name].content;
            if copied.map(shown) != Some(shown(content)) {
                let copied = copied.map_or("unreadable".into(), |it| it.to_string());
                return Err(format!(
                    "CONTENT: in the feed of {reader:?}, {name} is {copied}, and in the model {content}"
                ));
            }
        }
        if let Some(name) = expected.into_keys().find(|name| !model.awaits_due(reader, *name)) {
            return Err(format!("MISSED: the feed of {reader:?} lacks {name}"));
        }
    }
    Ok(())
}
