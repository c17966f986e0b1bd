//! The token of a list under watch: how far the feed is read, and the last result of each query.

use std::collections::{BTreeMap, BTreeSet};

use alert_core::{
    alert::AlertId,
    pb,
    search::difference::{Shown, compare},
    state::read_version,
};
use alert_proto::Findings;
use serde::{Deserialize, Serialize};

use super::list::{Changes, List};
use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{api::Api, read::Reading},
    request::tokens::TokenKind,
    services::feed::{Scope, is_compacted},
};

/// With the list and the results, a message then stays below its limit.
const TOKEN_BYTES_MAX: usize = 1536 * 1024;

/// All that decides a result, apart from the alerts. When it changes, the feed no longer tells everything.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Basis {
    epoch: u64,
    scope: Scope,
    /// Of the normaliser and the rules that a search reads.
    versions: [u64; 4],
}

impl Basis {
    pub fn of(api: &Api, reading: &Reading) -> Self {
        let (rules, normaliser) = (reading.rules.versions(), reading.normaliser.version().into());
        let versions = [normaliser, rules.search_profile, rules.code_lists, rules.compatibility];
        Self { epoch: api.store().cluster().epoch, scope: Scope::of(reading, None), versions }
    }
}

/// A result, as far as a later one is compared with it.
#[derive(Default, PartialEq, Serialize, Deserialize)]
struct Summary {
    /// Those of this store.
    candidates: BTreeMap<AlertId, Shown>,
    /// The candidates with a clearance.
    cleared: BTreeSet<AlertId>,
    /// The candidates that match by a number.
    by_number: BTreeSet<AlertId>,
    has_left_out: bool,
    /// The persons left out need no second look.
    are_namesakes: bool,
    is_incomplete: bool,
}

impl Summary {
    /// True if a candidate of both results has lost its clearance, or now matches by a number.
    fn is_firmer_than(&self, earlier: &Self, id: &AlertId) -> bool {
        earlier.cleared.contains(id) && !self.cleared.contains(id)
            || self.by_number.contains(id) && !earlier.by_number.contains(id)
    }
}

#[derive(Serialize, Deserialize)]
struct Entry {
    is_due: bool,
    /// `None` before the first search.
    last: Option<Summary>,
}

#[derive(Serialize, Deserialize)]
pub struct Position {
    /// Of the caller and its queries.
    hash: [u8; 32],
    pub started_ms: u64,
    basis: Basis,
    /// Each query is due, or has been compared with the changes up to here.
    pub revision: u64,
    /// Of any state that was read. No later search may read an older one.
    pub newest_revision: u64,
    /// One for each query.
    entries: Vec<Entry>,
}

impl Position {
    /// The position in `token`, or else that of a new watch. The queries that `list` has gained are due.
    pub fn open(api: &Api, token: &[u8], list: &List, max_candidates: u32, reading: &Reading) -> ApiResult<Self> {
        let hash = |count| {
            let (caller, mut hasher) = (reading.viewer.caller(), blake3::Hasher::new());
            hasher.update(
                format!("{} {} {} {max_candidates}", caller.country, caller.authority, caller.role.name()).as_bytes(),
            );
            list.hash(count, &mut hasher);
            *hasher.finalize().as_bytes()
        };
        let (revision, basis) = (reading.handle.meta.revision, Basis::of(api, reading));
        let mut position = match token {
            [] => {
                let (started_ms, entries) = (reading.now_ms, Vec::new());
                Self { hash: hash(0), started_ms, basis, revision, newest_revision: revision, entries }
            }
            token => api.sealer().open(TokenKind::ListWatch, &api.store().cluster(), token)?,
        };
        if position.hash != hash(position.entries.len()) {
            let message = "the token belongs to another list or caller; send the same queries in the same order, and add new ones last";
            return Err(ApiError::new(ErrorCode::TokenInvalid, message));
        }
        position.hash = hash(list.len());
        position.entries.resize_with(list.len(), || Entry { is_due: true, last: None });
        // The revisions of another epoch mean nothing here.
        if position.basis.epoch != basis.epoch {
            position.newest_revision = revision;
        }
        Ok(position)
    }

    pub fn token(&self, api: &Api) -> ApiResult<Vec<u8>> {
        let token = api.sealer().seal(TokenKind::ListWatch, &api.store().cluster(), self);
        if token.len() > TOKEN_BYTES_MAX {
            let message = "the list has too many candidates to watch; split it, or give dates of birth";
            return Err(ApiError::new(ErrorCode::LimitReached, message));
        }
        Ok(token)
    }

    /// The positions of the due queries.
    pub fn due(&self) -> impl Iterator<Item = usize> {
        self.entries.iter().enumerate().filter(|(_, it)| it.is_due).map(|(position, _)| position)
    }

    /// Notes a state that was read. If the feed does not lead to it, every query is due.
    pub fn follow(&mut self, api: &Api, reading: &Reading) {
        let (revision, basis) = (reading.handle.meta.revision, Basis::of(api, reading));
        if basis != self.basis || is_compacted(reading, self.revision) {
            (self.basis, self.revision) = (basis, revision);
            self.entries.iter_mut().for_each(|it| it.is_due = true);
        }
        self.newest_revision = self.newest_revision.max(revision);
    }

    pub fn note_changes(&mut self, Changes { revision, alerts, alerts_with_hits, queries }: Changes) {
        for entry in &mut self.entries {
            let Some(last) = &entry.last else { continue };
            entry.is_due |=
                last.candidates.keys().any(|id| alerts.contains(id)) || !last.cleared.is_disjoint(&alerts_with_hits);
        }
        queries.into_iter().for_each(|position| self.entries[position].is_due = true);
        self.revision = revision;
    }

    /// Notes the result that a query has in `reading`. Returns it if the caller needs it.
    pub fn note_result(
        &mut self,
        position: usize,
        result: pb::KeyedAnswer,
        reading: &Reading,
    ) -> ApiResult<Option<pb::WatchedAnswer>> {
        let findings = Findings::of_batch(&result, None);
        let mut now = Summary {
            has_left_out: findings.coincidences > 0,
            are_namesakes: result.warnings.iter().any(|it| it.code == Findings::CHANCE_NAMESAKES),
            is_incomplete: !findings.reasons.is_empty(),
            ..Summary::default()
        };
        for candidate in result.sources.iter().flat_map(|it| &it.candidates) {
            // The id of a live source's alert is no UUID.
            let Ok(id) = candidate.alert_id.parse() else { continue };
            let stored = read_version(&*reading.handle.view, id, candidate.version)?
                .ok_or_else(|| ApiError::internal(format!("candidate {id} has vanished from a snapshot")))?;
            now.candidates
                .insert(id, Shown::of(&stored, &reading.viewer, &reading.rules, reading.handle.meta.time_ms)?);
            now.cleared.extend(candidate.clearance.as_ref().map(|_| id));
            now.by_number.extend(candidate.explanation.as_ref().filter(|it| !it.number_kind.is_empty()).map(|_| id));
        }
        self.newest_revision = self.newest_revision.max(reading.handle.meta.revision);
        let entry = &mut self.entries[position];
        let (is_first, last) = (entry.last.is_none(), entry.last.take().unwrap_or_default());
        let change = |id: &AlertId| {
            let mut differences = compare(last.candidates.get(id), now.candidates.get(id));
            if differences.is_empty() && now.is_firmer_than(&last, id) {
                differences.push(pb::AnswerDifference::Unspecified);
            }
            let differences = Vec::from_iter(differences.into_iter().map(i32::from));
            (!differences.is_empty()).then(|| pb::CandidateChange { alert_id: id.to_string(), differences })
        };
        let ids = BTreeSet::from_iter(last.candidates.keys().chain(now.candidates.keys()));
        let changes = Vec::from_iter(ids.into_iter().filter_map(change));
        let rest = |it: &Summary| (it.has_left_out, it.are_namesakes, it.is_incomplete);
        let is_news = is_first || !changes.is_empty() || rest(&last) != rest(&now);
        *entry = Entry { is_due: false, last: Some(now) };
        Ok(is_news.then_some(pb::WatchedAnswer { result: Some(result), changes, is_first }))
    }
}
