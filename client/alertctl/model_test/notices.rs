//! Checks that the reporter of a hit gets a notice of each difference that it can see, and of nothing else.
//!
//! Each reader reports one hit on each alert that it finds. An open desk of the officer's authority reads the officer's
//! hits too, and must learn nothing from a covert version.

use std::collections::BTreeMap;

use alert_core::pb;

use super::{
    content::{Category, Content, Reader},
    model::{
        Model,
        differences::{
            Difference::{self, Gone, NewCandidate},
            Differences, differences,
        },
    },
    product::{Product, hits::Notice, readers::Station},
    step::{Name, StepId},
};

/// A hit with this many notices may drop its oldest.
const NOTICES_MAX: usize = 8;

/// A caller that reads hits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Viewer {
    Reporter(Reader),
    OpenColleague,
}

impl Viewer {
    fn reporter(self) -> Reader {
        if let Self::Reporter(reader) = self { reader } else { Reader::Officer }
    }

    /// The stored version as it sees it. A start or an expiry counts once the store has applied it.
    fn shown(self, name: Name, model: &Model, product: &Product) -> Option<Content> {
        let is_shown = |it: &Content| self != Self::OpenColleague || it.category != Category::Covert;
        model.started(self.reporter(), name).filter(|it| is_shown(it) && !product.is_scheduled(name))
    }
}

/// One hit, as one viewer knew it after the last step.
struct Known {
    id: String,
    shown: Option<Content>,
    /// The alert's version in the store.
    version: u64,
    /// The ids of its notices, each with whether it is unread.
    notices: BTreeMap<u64, bool>,
    is_erased: bool,
}

impl Known {
    fn has_unread(&self) -> bool {
        self.notices.values().any(|is_unread| *is_unread)
    }

    /// `found` is `None` if the viewer does not get the hit.
    fn follow(&mut self, found: Option<Vec<Notice>>, shown: Option<Content>, version: u64) -> Result<(), String> {
        let notices = found.ok_or("UNTOLD: the hit is lost")?;
        if notices.len() >= NOTICES_MAX {
            self.notices.retain(|id, _| notices.iter().any(|it| it.id == *id));
        }
        if self.notices.keys().any(|id| notices.iter().all(|it| it.id != *id)) {
            return Err("UNTOLD: an earlier notice is lost".into());
        }
        let mut told = Vec::new();
        for Notice { id, differences, is_unread } in notices {
            told.extend((!self.notices.contains_key(&id)).then_some(differences));
            if *self.notices.entry(id).or_insert(true) != is_unread {
                return Err(format!("UNREAD: a notice has `is_unread` {is_unread}"));
            }
        }
        let (before, versions) = (self.shown, version.saturating_sub(self.version));
        (self.shown, self.version) = (shown, version);
        let expected = differences(before, shown);
        if told.len() as u64 <= versions.max(1) && tells(&told, before.is_some(), &expected) {
            return Ok(());
        }
        let kind = if expected.iter().all(|it| told.iter().any(|told| told.contains(it))) { "TOLD" } else { "UNTOLD" };
        Err(format!("{kind}: the new notices are {told:?}, and the model has {expected:?}"))
    }

    /// An erasure leaves one notice if the viewer has anything to read, and else no hit.
    fn follow_erasure(&mut self, found: Option<Vec<Notice>>) -> Result<(), String> {
        let must_stay = self.shown.take().is_some() || self.has_unread();
        let is_new = !std::mem::replace(&mut self.is_erased, true);
        match found.as_deref() {
            None if !must_stay => Ok(()),
            Some([Notice { id, differences, is_unread }])
                if *differences == [Gone].into() && *is_unread == must_stay && (must_stay || !is_new) =>
            {
                self.notices = [(*id, *is_unread)].into();
                Ok(())
            }
            _ => Err(format!("{}: the erasure leaves {found:?}", if must_stay { "UNTOLD" } else { "TOLD" })),
        }
    }
}

/// True if the notices of one step amount to `expected`. A step with several versions may give several notices.
fn tells(told: &[Differences], was_shown: bool, expected: &Differences) -> bool {
    match told {
        [] => return expected.is_empty(),
        [only] => return only == expected && !only.is_empty(),
        _ => {}
    }
    let mut is_shown = was_shown;
    for notice in told {
        if notice.contains(&NewCandidate) == is_shown {
            return false;
        }
        is_shown = !notice.contains(&Gone);
    }
    let all = Differences::from_iter(told.iter().flatten().copied());
    let has = |difference: Difference| expected.contains(&difference);
    match (was_shown, is_shown) {
        (false, false) => false,
        (false, true) => has(NewCandidate),
        (true, false) => has(Gone),
        // An alert that has returned is read again as a whole.
        (true, true) => !has(Gone) && (all.contains(&NewCandidate) || all == *expected),
    }
}

/// The hits of one sequence.
#[derive(Default)]
pub struct Hits {
    known: BTreeMap<Viewer, BTreeMap<Name, Known>>,
    /// The sequence number of the last write.
    writes: u64,
}

impl Hits {
    pub async fn compare(&mut self, model: &Model, product: &Product) -> Result<(), String> {
        for (&viewer, hits) in &mut self.known {
            let station = if let Viewer::Reporter(it) = viewer { Station::new(it) } else { Station::open_colleague() };
            let mut found = station.notices(&product.node).await.map_err(|it| format!("the list failed: {it}"))?;
            for (&name, hit) in hits {
                let found = found.remove(&hit.id);
                let result = if model.alerts[&name].is_stored() {
                    hit.follow(found, viewer.shown(name, model, product), product.version(name))
                } else {
                    hit.follow_erasure(found)
                };
                result.map_err(|what| format!("{what}, as {viewer:?} reads its hit on {name}"))?;
            }
            if !found.is_empty() {
                return Err(format!("LEAK: {viewer:?} reads {} hits that it must not know of", found.len()));
            }
        }
        Ok(())
    }

    /// Reports a hit on each candidate that has none of its reader yet.
    pub async fn report(
        &mut self,
        step: StepId,
        candidates: &BTreeMap<(Reader, Name), pb::Candidate>,
        model: &Model,
        product: &Product,
    ) -> Result<(), String> {
        for (&(reader, name), candidate) in candidates {
            let is_reported = self.known.get(&Viewer::Reporter(reader)).is_some_and(|it| it.contains_key(&name));
            // A report applies a start that waits for `Due`. The other steps must meet such alerts too.
            if is_reported || product.is_scheduled(name) && !step.is_multiple_of(3) {
                continue;
            }
            self.writes += 1;
            let id = product.stations[reader as usize].report(&product.node, self.writes, candidate).await;
            let id = id.map_err(|status| format!("the report failed: {status}"))?;
            let colleague = (reader == Reader::Officer).then_some(Viewer::OpenColleague);
            for viewer in colleague.into_iter().chain([Viewer::Reporter(reader)]) {
                let (shown, version) = (viewer.shown(name, model, product), product.version(name));
                let hit = Known { id: id.clone(), shown, version, notices: BTreeMap::new(), is_erased: false };
                let hits = self.known.entry(viewer).or_default();
                hits.extend((shown.is_some() || viewer != Viewer::OpenColleague).then_some((name, hit)));
            }
        }
        Ok(())
    }

    /// After some steps the reporters mark their notices as read. After others they send a message, which marks none.
    pub async fn reply(&mut self, step: StepId, product: &Product) -> Result<(), String> {
        let marks_as_read = match step % 6 {
            0 | 3 => true,
            4 => false,
            _ => return Ok(()),
        };
        for reader in Reader::ALL {
            let hits = self.known.get(&Viewer::Reporter(reader)).into_iter().flat_map(BTreeMap::values);
            for hit in hits.filter(|it| it.has_unread()) {
                self.writes += 1;
                let ids = hit.notices.keys().copied().filter(|_| marks_as_read).collect();
                let sent = product.stations[reader as usize].converse(&product.node, self.writes, &hit.id, ids).await;
                sent.map_err(|status| format!("the reply failed: {reader:?}: {status}"))?;
            }
        }
        let notices = self.known.values_mut().flat_map(BTreeMap::values_mut).flat_map(|it| it.notices.values_mut());
        notices.for_each(|is_unread| *is_unread &= !marks_as_read);
        Ok(())
    }
}

#[test]
fn several_notices_of_one_step_must_amount_to_its_difference() {
    use Difference::{OtherAction, OtherSubject};
    let check = |told: &[Difference], was_shown, expected: &[Difference]| {
        tells(&Vec::from_iter(told.iter().map(|it| [*it].into())), was_shown, &expected.iter().copied().collect())
    };
    assert!(check(&[OtherSubject, Gone], true, &[Gone]));
    assert!(check(&[Gone, NewCandidate], true, &[OtherAction]));
    assert!(!check(&[OtherSubject, OtherSubject], true, &[OtherSubject, OtherAction]), "a difference is untold");
    assert!(!check(&[Gone, NewCandidate], true, &[Gone]), "the last notice is wrong");
    assert!(!check(&[Gone, OtherAction], true, &[Gone]), "it tells of a hidden version");
    assert!(!check(&[NewCandidate, Gone], false, &[]), "the reporter saw neither version");
}
