//! Searches all that the store holds about a person: ended alerts, drafts, earlier versions and victims too.
//!
//! All partitions of the index give the candidates. The versions of each candidate are then indexed in memory, and the
//! ordinary search runs there. It bypasses visibility, and is for the role `subject-access` alone.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use prost::Message;

use super::{
    LabelSource, Normaliser, SearchLimits,
    index::{self, IndexInput},
    leg,
    query::ParsedQuery,
    run,
    score::person::Scorer,
    session::Session,
};
use crate::{
    alert::{AlertId, Header, Label, LabelId, Partition, RuleSet, Sight, StoredAlert, Viewer},
    limits::SEARCH_CANDIDATES_MAX,
    pb,
    state::{MemoryView, View, ViewError, Write, family::Family, read_label, read_version, scan_versions},
};

/// A step ends once it has read this many alerts or bytes.
const STEP_ALERTS: u64 = 512;
const STEP_BYTES: usize = 512 * 1024;
const EXACT_SCORE: u32 = 10_000;

/// A version that matches, or a victim in it.
pub struct Held {
    pub id: AlertId,
    pub current: Header,
    /// The version, with no victim but the matching one.
    pub alert: pb::Alert,
    pub version: u64,
    /// See `pb::HeldAlert`.
    pub restricted_because: Vec<&'static str>,
}

/// The result of one step of a scan.
#[derive(Default)]
pub struct Step {
    pub held: Vec<Held>,
    pub scanned: u64,
    pub coincidences: u32,
    pub truncation: Option<pb::Truncation>,
    /// The key at which the next step starts; `None` at the end.
    pub next: Option<Vec<u8>>,
}

/// The subject of a version, or one of its victims. Of equal parts, only the newest is indexed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Part {
    id: AlertId,
    version: u64,
    victim: Option<usize>,
}

/// How the queries matched one part.
#[derive(Default)]
struct Match {
    is_exact: bool,
    /// An identity matched, and not only an object.
    is_identity: bool,
    /// A name was given, and it did not match.
    has_other_name: bool,
    /// The identity is one that the alert's subject misuses.
    is_misused: bool,
}

/// The index of one alert. The id of each part is its position in `parts`.
#[derive(Default)]
struct Scratch {
    parts: Vec<Part>,
    writes: Vec<Write>,
}

pub(super) struct SeesAll<'a>(pub &'a dyn View);

impl LabelSource for SeesAll<'_> {
    fn label(&self, id: LabelId) -> Result<Arc<Label>, ViewError> {
        read_label(self.0, id)
    }

    fn sight(&self, _: &Viewer, _: LabelId) -> Result<Sight, ViewError> {
        Ok(Sight::Owner)
    }
}

/// The sections that name an alert's subject.
pub(crate) fn subject(alert: &pb::Alert) -> pb::Alert {
    pb::Alert {
        identities: Some(alert.identities.clone().unwrap_or_default()),
        objects: Some(alert.objects.clone().unwrap_or_default()),
        ..Default::default()
    }
}

/// Each victim as the subject of an alert.
pub(crate) fn victims(alert: &pb::Alert) -> impl Iterator<Item = pb::Alert> {
    alert.victims.iter().flat_map(|section| &section.victims).map(|victim| {
        let identities =
            Some(pb::IdentitySection { identities: Vec::from_iter(victim.identity.clone()), ..Default::default() });
        pb::Alert { identities, ..Default::default() }
    })
}

/// The alerts of which some version may match. No budget applies, so none is left out.
pub(super) fn candidates(
    view: &dyn View,
    queries: &[ParsedQuery],
    viewer: &Viewer,
    rules: &RuleSet,
) -> Result<BTreeSet<AlertId>, ViewError> {
    let profile = pb::SearchProfile {
        budget_seeks: u32::MAX,
        budget_postings: u32::MAX,
        budget_scores: u32::MAX,
        ..*rules.search_profile()
    };
    let (labels, mut ids) = (SeesAll(view), BTreeSet::new());
    for query in queries {
        let mut session = Session::new(view, query.normaliser, viewer, &labels, &profile)?;
        session.partitions = &[Partition::Open, Partition::Covert, Partition::Held];
        for number in &query.numbers {
            ids.extend(leg::number::gather(&mut session, number)?.iter().map(|tail| tail.id));
        }
        for person in &query.persons {
            ids.extend(leg::person::search(&mut session, &Scorer::new(person, &profile))?.iter().map(|it| it.tail.id));
        }
    }
    Ok(ids)
}

impl Scratch {
    /// Indexes each distinct subject and victim of an alert once. Returns a bound on the bytes of their versions.
    fn add(
        &mut self,
        view: &dyn View,
        id: AlertId,
        current: StoredAlert,
        normaliser: Normaliser,
    ) -> Result<usize, ViewError> {
        let (header, mut distinct, mut bytes) = (current.header.clone(), BTreeMap::new(), 0);
        scan_versions(view, id, current, |stored| {
            bytes = bytes.max(stored.alert.len());
            let whole = stored.to_alert()?;
            for (place, alert) in [subject(&whole)].into_iter().chain(victims(&whole)).enumerate() {
                let part = Part { id, version: stored.header.version, victim: place.checked_sub(1) };
                distinct.insert(alert.encode_to_vec(), (part, alert));
            }
            Ok(())
        })?;
        bytes *= distinct.len();
        for (encoded, (part, alert)) in distinct {
            let id = AlertId::from_bytes((self.parts.len() as u128).to_be_bytes());
            let stored = StoredAlert { header: header.clone(), alert: encoded };
            self.writes.extend(indexed(id, &stored, &alert, normaliser));
            self.parts.push(part);
        }
        Ok(bytes)
    }
}

/// The writes that make one record searchable in an empty state.
pub(super) fn indexed(id: AlertId, stored: &StoredAlert, alert: &pb::Alert, normaliser: Normaliser) -> Vec<Write> {
    let Header { label, priority, created_at_ms, .. } = stored.header;
    let input = IndexInput { id, partition: Partition::Open, label, priority, created_at_ms, normaliser, alert };
    let mut writes = vec![(Family::Alerts, id.as_bytes().to_vec(), Some(stored.encode()))];
    index::derive(&input, &mut |family, key, value| writes.push((family, key, Some(value))));
    writes
}

/// Searches the next few candidates, from the key `from`.
pub fn step(
    view: &dyn View,
    from: &[u8],
    queries: &[ParsedQuery],
    viewer: &Viewer,
    rules: &RuleSet,
) -> Result<Step, ViewError> {
    let (mut step, mut bytes) = (Step::default(), 0);
    for id in candidates(view, queries, viewer, rules)?.into_iter().filter(|id| &id.as_bytes()[..] >= from) {
        if step.scanned == STEP_ALERTS || bytes >= STEP_BYTES {
            step.next = Some(id.as_bytes().to_vec());
            break;
        }
        let mut scratch = Scratch::default();
        bytes += scratch.add(view, id, current(view, id)?, queries[0].normaliser)?;
        step.scanned += 1;
        search(view, scratch, queries, viewer, rules, &mut step)?;
    }
    Ok(step)
}

pub(super) fn current(view: &dyn View, id: AlertId) -> Result<StoredAlert, ViewError> {
    let absent = || ViewError(format!("the index refers to alert {id}, which does not exist"));
    Ok(StoredAlert::decode(&view.get(Family::Alerts, id.as_bytes())?.ok_or_else(absent)?)?)
}

/// Searches one alert by itself, so that its namesakes do not lower its weight.
fn search(
    view: &dyn View,
    scratch: Scratch,
    queries: &[ParsedQuery],
    viewer: &Viewer,
    rules: &RuleSet,
    step: &mut Step,
) -> Result<(), ViewError> {
    let (mut index, mut matches) = (MemoryView::default(), BTreeMap::new());
    index.write(scratch.writes);
    for query in queries {
        let limits = SearchLimits { max_candidates: SEARCH_CANDIDATES_MAX, except: None };
        let answer = run(&index, query, viewer, &SeesAll(view), rules.search_profile(), limits)?;
        step.coincidences += answer.coincidences;
        step.truncation = step.truncation.take().or(answer.truncation);
        for found in answer.found {
            let part = scratch.parts[u128::from_be_bytes(*found.id.as_bytes()) as usize];
            let known = matches.entry(part).or_insert(Match {
                has_other_name: queries.iter().any(|it| !it.persons.is_empty()),
                ..Match::default()
            });
            known.is_exact |= found.score >= EXACT_SCORE;
            known.is_identity |= !found.by_number || !found.identity_kind.is_empty();
            known.has_other_name &= query.persons.is_empty();
            known.is_misused |= found.identity_kind == "misused";
        }
    }
    matches.into_iter().try_for_each(|(part, how)| describe(view, part, &how, rules).map(|it| step.held.push(it)))
}

fn describe(
    view: &dyn View,
    Part { id, version, victim }: Part,
    how: &Match,
    rules: &RuleSet,
) -> Result<Held, ViewError> {
    let gone = || ViewError(format!("alert {id} has vanished from a snapshot"));
    let current = current(view, id)?;
    let mut alert = pb::Alert { id: id.to_string(), ..read_version(view, id, version)?.ok_or_else(gone)?.to_alert()? };
    let victims = alert.victims.take().zip(victim);
    alert.victims =
        victims.map(|(all, victim)| pb::VictimSection { victims: Vec::from_iter(all.victims.into_iter().nth(victim)) });
    let (header, mut labels, mut is_superseded) = (current.header.clone(), Vec::new(), false);
    scan_versions(view, id, current, |stored| {
        let is_tombstone =
            [pb::AlertState::Expired as i32, pb::AlertState::Deleted as i32].contains(&stored.header.state);
        is_superseded |= stored.header.version > version && !is_tombstone;
        read_label(view, stored.header.label).map(|label| labels.push(label))
    })?;
    let identities = alert.identities.as_ref().map_or(0, |it| it.identities.len());
    let reasons = [
        ("covert", labels.iter().any(|it| [it.partition, rules.partition(&it.category)].contains(&Partition::Covert))),
        ("handling-code", labels.iter().any(|it| !it.handling.is_empty())),
        ("foreign-owner", labels.iter().any(|it| it.owner_party != rules.home())),
        ("has-parent", alert.core.as_ref().is_some_and(|core| !core.parent_alert_id.is_empty())),
        ("never-active", labels.iter().all(|it| it.state != pb::AlertState::Active as i32)),
        ("blocked", labels.iter().any(|it| it.blocked)),
        // An alias may be another person's identity, and a stolen passport may be listed with its thief.
        ("other-identities", identities > usize::from(how.is_identity)),
        ("inexact-match", !how.is_exact),
        ("other-name", how.has_other_name && identities > 0),
        ("victim", victim.is_some() || how.is_misused),
        ("earlier-version", is_superseded),
    ];
    let restricted_because = reasons.into_iter().filter_map(|(reason, applies)| applies.then_some(reason)).collect();
    Ok(Held { id, current: header, alert, version, restricted_because })
}
