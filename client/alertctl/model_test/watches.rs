//! Checks that a list under watch has the model's candidates, and reports each difference and nothing else.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    check::name,
    content::{Content, Query, Reader},
    model::{
        Model,
        differences::{Differences, differences},
    },
    product::{Product, watch::News},
    step::Name,
};

type Candidates = BTreeMap<Name, Content>;

/// What one reader holds. It outlasts a restore.
#[derive(Default)]
pub struct Watch {
    /// In the order in which they were added.
    queries: Vec<Query>,
    token: Vec<u8>,
    results: BTreeMap<Query, LastResult>,
}

struct LastResult {
    candidates: Candidates,
    is_complete: bool,
}

impl Watch {
    pub async fn compare(&mut self, reader: Reader, model: &Model, product: &Product) -> Result<(), String> {
        self.queries.extend(model.queries.iter().filter(|it| !self.results.contains_key(it)));
        if self.queries.is_empty() {
            return Ok(());
        }
        let polled = product.stations[reader as usize].poll(&product.node, &self.queries, &mut self.token).await;
        let (news, gaps) = polled.map_err(|status| format!("the watch failed: {status}"))?;
        if !gaps.is_empty() && !model.may_have_gap() {
            return Err(format!("GAP: the watch of {reader:?} is told: {gaps:?}"));
        }
        for &query in &self.queries {
            let (last, watched) = (self.results.remove(&query), Watched { reader, query, model, product });
            let result = match Vec::from_iter(news.iter().filter(|it| it.query == query))[..] {
                _ if gaps.is_empty() && model.must_have_gap(reader, query) => Err("UNTOLD: it has no gap".into()),
                [] => watched.check_silence(last),
                [news] => watched.check_news(last, news),
                ref all => Err(format!("TOLD: it has {} results", all.len())),
            };
            self.results.insert(query, result.map_err(|what| format!("{what}, as {reader:?} watches {query}"))?);
        }
        Ok(())
    }
}

/// One query of one reader, after a step.
struct Watched<'a> {
    reader: Reader,
    query: Query,
    model: &'a Model,
    product: &'a Product,
}

impl Watched<'_> {
    fn contents(&self, names: BTreeSet<Name>) -> Candidates {
        names.into_iter().map(|name| (name, self.model.alerts[&name].content)).collect()
    }

    /// A watch follows the feed, so it may lack a start or an expiry until the store has applied it.
    fn may_lag(&self) -> bool {
        let Self { reader, query, model, product } = self;
        let mut matching = model.alerts.values().filter(|it| query.matches(it.content.subject)).map(|it| it.name);
        let is_pending = |name| product.is_scheduled(name) || model.overdue().contains(&name);
        matching.any(|name| model.awaits_due(*reader, name) && is_pending(name))
    }

    fn check_silence(&self, last: Option<LastResult>) -> Result<LastResult, String> {
        let last = last.ok_or("UNTOLD: it has no first result")?;
        let now = self.model.search(self.reader, self.query);
        let earlier = self.may_lag().then(|| self.model.searches_before_due(self.reader, self.query));
        let mut allowed = [now.clone()].into_iter().chain(earlier.into_iter().flatten()).map(|it| self.contents(it));
        match allowed.find(|it| changes(&last.candidates, it).is_empty()) {
            Some(candidates) => Ok(LastResult { candidates, ..last }),
            None => Err(format!("UNTOLD: the model has {:?}", changes(&last.candidates, &self.contents(now)))),
        }
    }

    fn check_news(&self, last: Option<LastResult>, news: &News) -> Result<LastResult, String> {
        let name = |id: &String| name(self.product, self.reader, id);
        let (found, expected) = (
            news.ids.iter().map(name).collect::<Result<BTreeSet<_>, _>>()?,
            self.model.search(self.reader, self.query),
        );
        if found != expected || news.is_first != last.is_none() {
            return Err(format!(
                "WATCH: it has {found:?} with `is_first` {}, and the model {expected:?}",
                news.is_first
            ));
        }
        let now = LastResult { candidates: self.contents(found), is_complete: news.is_complete };
        let Some(last) = last else { return Ok(now) };
        let told = news.changes.iter().map(|(id, differences)| Ok((name(id)?, differences.clone())));
        let (told, expected) =
            (told.collect::<Result<BTreeMap<_, _>, String>>()?, changes(&last.candidates, &now.candidates));
        if told != expected {
            return Err(format!("WATCH: the changes are {told:?}, and the model has {expected:?}"));
        }
        if told.is_empty() && last.is_complete == now.is_complete {
            return Err("TOLD: it repeats its last result".into());
        }
        Ok(now)
    }
}

fn changes(before: &Candidates, after: &Candidates) -> BTreeMap<Name, Differences> {
    let of = |name: &Name| (*name, differences(before.get(name).copied(), after.get(name).copied()));
    before.keys().chain(after.keys()).map(of).filter(|(_, differences)| !differences.is_empty()).collect()
}
