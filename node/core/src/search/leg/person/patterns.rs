//! Groups the names that are worth scoring by pattern: the name with its unrelated words masked. All names of one
//! pattern have the same name score, so a thousand records like JOHN * SMITH cost one comparison.

use foldhash::{HashMap, fast::RandomState};
use indexmap::IndexMap;
use smallvec::SmallVec;

use super::{
    Plan,
    scan::{Dated, Scan, Survivor},
};
use crate::{
    alert::Sight,
    search::{
        names::{
            segment::{Alert, Name, Segment},
            word::Word,
        },
        score::{person::Scorer, weight::RARE_ALERTS_MAX},
        session::Session,
    },
    state::ViewError,
};

/// For each word of a pattern, a value, or `None` if the word is masked.
type Masked<T> = SmallVec<[Option<T>; 4]>;

/// A name in the index.
#[derive(Clone, Copy)]
pub struct Indexed<'s> {
    pub segment: &'s Segment,
    pub position: u32,
}

impl<'s> Indexed<'s> {
    pub fn name(self) -> &'s Name {
        &self.segment.names[self.position as usize]
    }

    pub fn alert(self) -> &'s Alert {
        &self.segment.alerts[self.name().alert as usize]
    }
}

/// The visible names of one pattern.
pub struct Pattern<'s> {
    pub words: Masked<&'s Word>,
    pub names: SmallVec<[Indexed<'s>; 2]>,
    distance: u32,
}

/// The patterns of one query that fit its budget.
pub fn gather<'s>(session: &mut Session<'s>, plan: &Plan, scorer: &Scorer<'_>) -> Result<Vec<Pattern<'s>>, ViewError> {
    let index = session.names()?;
    let mut patterns = IndexMap::<Masked<&str>, Pattern<'s>, RandomState>::default();
    for layer in session.heads().flat_map(|head| index.layers(head)) {
        let segment = &*layer.segment;
        let is_rare = |session: &mut Session<'_>, word: u32| {
            session.alerts_with(segment.words[word as usize].frequency_key).map(|count| count <= RARE_ALERTS_MAX)
        };
        let (mut known, mut last) = (HashMap::<Masked<u32>, usize>::default(), None);
        for Survivor { row, dated, unrelated, distance } in
            Scan::new(segment, plan, scorer).run(|word| is_rare(session, word))?
        {
            let indexed = Indexed { segment, position: row.name };
            if last == Some(row.name)
                || !layer.has(indexed.name().alert)
                || session.sight(indexed.alert().label)? == Sight::Hidden
                || matches!(dated, Dated::Any(word) if !is_rare(session, word)?)
            {
                continue;
            }
            last = Some(row.name);
            session.counters.names += 1;
            let masked = row.words.iter().enumerate().map(|(at, word)| (!unrelated.has(at)).then_some(*word));
            let at = *known.entry(masked.collect()).or_insert_with_key(|masked| {
                let words: Masked<_> =
                    masked.iter().map(|word| word.map(|word| &*segment.words[word as usize])).collect();
                let entry = patterns.entry(words.iter().map(|word| word.map(|word| word.text.as_str())).collect());
                let at = entry.index();
                entry.or_insert(Pattern { words, names: SmallVec::new(), distance });
                at
            });
            patterns[at].distance = patterns[at].distance.min(distance);
            patterns[at].names.push(indexed);
        }
    }
    let granted = session.grant_patterns(patterns.len());
    if granted < patterns.len() {
        let most_urgent = |pattern: &Pattern<'_>| pattern.names.iter().map(|name| name.alert().tail.order()).min();
        patterns.sort_by_cached_key(|words, pattern| (pattern.distance, most_urgent(pattern), words.clone()));
    }
    Ok(patterns.into_values().take(granted).collect())
}
