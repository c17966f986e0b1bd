//! The stored decisions about one alert, the content that they reach, and their index.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::form::{Form, Key, Owner};
use crate::{
    alert::{AlertId, RuleSet, lifecycle::is_over, limits::Limits, rules::lists},
    codec,
    mutants::SightMutant,
    pb,
    search::subject_keys::SubjectKey,
    state::{
        View, ViewError,
        exchange::read,
        family::{self, Family},
        restrictions::entry::terms,
        writer::Writer,
    },
};

/// Bounds each of an entry's lists of earlier forms. The first one and the newest ones stay.
const FORMS_MAX: usize = 16;
/// Stands for every category in the list of an owner's decided categories.
const ANY_CATEGORY: &str = "*";

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Entry {
    pub owner: Owner,
    /// The stored content.
    pub latest: Form,
    /// The content that the bureau has changed. Its list may still have the entry like this.
    pub edited: Vec<Form>,
    /// The content that a list has replaced under the limits. Only they reach it, because the list may have moved it.
    pub replaced: Vec<Form>,
    /// Each `Form::reference` that the alert has had since its first decision.
    pub references: BTreeSet<Key>,
    pub restrictions: Vec<Held>,
    pub limits: Limits,
    /// It has no alert, and only keeps limits until a list has their subject again.
    pub is_set_aside: bool,
    pub end: Option<End>,
    /// The last versions that got content, a restriction from elsewhere or limits, and that lost a restriction which
    /// stays for another subject.
    pub written_in: Option<u64>,
    pub restricted_in: Option<u64>,
    pub limited_in: Option<u64>,
    pub detached_in: Option<u64>,
}

/// One restriction of the alert. A lifted copy stays, so that the alert does not get it again.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Held {
    #[serde(with = "protobuf")]
    pub restriction: pb::Restriction,
    /// The same in the original and its copies.
    pub order: Key,
    pub role: Role,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) enum Role {
    Original(Reach),
    /// With the content before the change that brought the alert into the order's reach.
    Copy(Option<Form>),
}

/// The alerts of the same owner that a restriction applies to.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Reach {
    pub category: String,
    pub subjects: BTreeSet<SubjectKey>,
    /// A restriction from feature version 5 reaches every category in these sources.
    pub whole_sources: BTreeSet<String>,
    /// When and by whom it was lifted from its alert, which had another subject.
    pub detached: Option<(u64, String)>,
}

/// The bureau has ended the alert for this owner.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct End {
    pub kind: EndKind,
    pub listed: Listed,
}

/// Where and when a list last had an ended entry.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Listed {
    pub source: String,
    pub bare_reference: Option<Key>,
    pub revision: u64,
    /// The first revision of the sync in which this reference replaced the former one; 0 for a certain reference.
    pub guessed_in: u64,
}

impl Listed {
    pub fn certainly(form: &Form, revision: u64) -> Self {
        Self { source: form.source.clone(), bare_reference: form.bare_reference, revision, guessed_in: 0 }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum EndKind {
    /// Cancelled or transferred.
    Closed,
    /// Cancelled as an error or a duplicate, so the case may go on in another record.
    Discarded,
    Erased,
}

impl Held {
    pub fn reach(&self) -> Option<&Reach> {
        if let Role::Original(reach) = &self.role { Some(reach) } else { None }
    }

    pub fn is_exemption(&self) -> bool {
        self.reach().is_none() && self.restriction.lifted_at.is_some()
    }

    pub fn is_detached(&self) -> bool {
        self.reach().is_some_and(|it| it.detached.is_some())
    }

    /// True if it is an original that applies to `form`. `references` are those of its alert.
    pub fn reaches(&self, form: &Form, references: &BTreeSet<Key>) -> bool {
        let Some(reach) = self.reach() else { return false };
        let has_reference = reach.detached.is_none() && form.reference.is_some_and(|it| references.contains(&it));
        (has_reference || form.has_subject(&reach.subjects)) && self.has_category_of(form)
    }

    /// True if it is an original that is meant for the category of `form`.
    pub fn has_category_of(&self, form: &Form) -> bool {
        let Some(reach) = self.reach() else { return false };
        // A flag's substitute action was chosen for one category. On a covert alert it could warn the subject.
        let spans_categories = self.restriction.kind() != pb::RestrictionKind::Flagged
            && (self.restriction.whole_person()
                || reach.whole_sources.contains(&form.source)
                || SightMutant::BlockSpansCategories.is_planted());
        spans_categories || reach.category == form.category
    }
}

fn entry_key(id: AlertId) -> Vec<u8> {
    family::key(&[family::DECISIONS, id.as_bytes()])
}

fn restricted_key(id: AlertId) -> Vec<u8> {
    family::key(&[family::RESTRICTED_ALERTS, id.as_bytes()])
}

fn index_key(key: &Key) -> Vec<u8> {
    family::key(&[family::DECISION_INDEX, key])
}

fn categories_key(owner: &Owner) -> Vec<u8> {
    family::key(&[family::DECIDED_CATEGORIES, &codec::encode(owner)])
}

fn read_categories(view: &dyn View, owner: &Owner) -> Result<BTreeSet<String>, ViewError> {
    Ok(read(view, Family::Sources, &categories_key(owner))?.unwrap_or_default())
}

/// False if no decision ever concerned this owner and category. Most writes need only this one read.
pub(super) fn may_reach(view: &dyn View, owner: &Owner, category: &str, rules: &RuleSet) -> Result<bool, ViewError> {
    let categories = read_categories(view, owner)?;
    Ok(categories.contains(ANY_CATEGORY) || categories.contains(rules.resolve(lists::CATEGORY, category)))
}

/// The alerts whose entries have one of these keys.
pub(super) fn look_up(view: &dyn View, keys: impl IntoIterator<Item = Key>) -> Result<BTreeSet<AlertId>, ViewError> {
    let mut ids = BTreeSet::new();
    for key in keys {
        ids.extend(read::<Vec<AlertId>>(view, Family::Sources, &index_key(&key))?.unwrap_or_default());
    }
    Ok(ids)
}

/// The entries that have one of these keys.
pub(super) fn find(view: &dyn View, keys: impl IntoIterator<Item = Key>) -> Result<Vec<(AlertId, Entry)>, ViewError> {
    look_up(view, keys)?.into_iter().map(|id| Ok((id, Entry::require(view, id)?))).collect()
}

/// Visits the entries with restrictions after an alert id, until `visit` returns false.
pub(super) fn scan_restricted<E: From<ViewError>>(
    view: &dyn View,
    after: Option<AlertId>,
    mut visit: impl FnMut(AlertId, Entry) -> Result<bool, E>,
) -> Result<(), E> {
    let (mut cursor, prefix) = (view.cursor(Family::Sources), family::RESTRICTED_ALERTS);
    cursor.seek(&after.map_or(prefix.to_vec(), |id| family::key(&[&restricted_key(id), &[0]])), prefix)?;
    while let Some(id) = cursor.entry().and_then(|(key, _)| AlertId::from_slice(&key[prefix.len()..]))
        && visit(id, Entry::require(view, id)?)?
    {
        cursor.next()?;
    }
    Ok(())
}

fn push_bounded(forms: &mut Vec<Form>, form: Form) {
    if !forms.contains(&form) {
        if forms.len() == FORMS_MAX {
            forms.remove(1);
        }
        forms.push(form);
    }
}

impl Entry {
    pub fn new(alert: &pb::Alert, rules: &RuleSet) -> Self {
        Self::of(Owner::of(alert, rules), Form::of(alert, rules))
    }

    pub fn of(owner: Owner, latest: Form) -> Self {
        Self { owner, references: latest.reference.into_iter().collect(), latest, ..Self::default() }
    }

    /// The same entry gets new content. It stays known by each earlier form that the new one is not like.
    pub fn follow(&mut self, new: Form) {
        self.references.extend(new.reference);
        push_bounded(&mut self.edited, std::mem::replace(&mut self.latest, new));
        self.edited.retain(|it| !it.is_like(&self.latest, true));
    }

    /// A list makes the alert another entry.
    pub fn replace(&mut self, new: Form) {
        let former = [std::mem::replace(&mut self.latest, new)];
        for form in std::mem::take(&mut self.edited).into_iter().chain(former).filter(|_| !self.limits.is_empty()) {
            push_bounded(&mut self.replaced, form);
        }
    }

    fn has_decision(&self) -> bool {
        !self.restrictions.is_empty() || !self.limits.is_empty() || self.end.is_some()
    }

    pub fn is_erased(&self) -> bool {
        self.end.as_ref().is_some_and(|it| it.kind == EndKind::Erased)
    }

    /// The restrictions that hold now or later.
    pub fn standing(&self, now_ms: u64) -> impl Iterator<Item = &Held> {
        self.restrictions.iter().filter(move |it| !is_over(&it.restriction, now_ms))
    }

    /// True if `new` is the `known` form of this entry, under its reference or one that may replace it.
    fn continues(&self, known: &Form, new: &Form) -> bool {
        let listed = self.end.as_ref().map(|it| &it.listed);
        let has_source = known.source == new.source || listed.is_some_and(|it| it.source == new.source);
        let is_renumbered = match self.end.as_ref().map(|it| it.kind) {
            Some(EndKind::Discarded) => false,
            _ if known.has_warrant || listed.is_some_and(|it| it.bare_reference == new.bare_reference) => true,
            Some(EndKind::Erased) => has_source,
            Some(EndKind::Closed) | None => has_source && known.is_synchronised && new.is_synchronised,
        };
        known.is_like(new, new.reference.is_some_and(|it| self.references.contains(&it)))
            && (self.has_reference_of(new) || is_renumbered)
    }

    /// In any source.
    pub fn has_reference_of(&self, new: &Form) -> bool {
        new.reference.is_some_and(|it| self.references.contains(&it))
            || new.bare_reference.is_some_and(|it| self.forms().any(|known| known.bare_reference == Some(it)))
    }

    pub fn forms(&self) -> impl Iterator<Item = &Form> {
        [&self.latest].into_iter().chain(&self.edited)
    }

    pub fn all_forms(&self) -> impl Iterator<Item = &Form> {
        self.forms().chain(&self.replaced)
    }

    /// True if `new`, the content of another alert, is the same list entry.
    pub fn is_entry_of(&self, new: &Form) -> bool {
        self.forms().any(|known| self.continues(known, new))
    }

    /// True if its limits apply to `new`, the content of another alert.
    pub fn limits_reach(&self, new: &Form) -> bool {
        self.all_forms().any(|known| self.continues(known, new))
    }

    /// Takes its limits out, for a list that has put another subject under its reference.
    pub fn set_limits_aside(&mut self) -> Self {
        let (limits, replaced) = (std::mem::take(&mut self.limits), std::mem::take(&mut self.replaced));
        let Self { owner, latest, edited, .. } = self.clone();
        Self { owner, latest, edited, replaced, limits, is_set_aside: true, ..Self::default() }
    }

    /// Removes the free texts, which can name a person or a case.
    pub fn forget_texts(&mut self) {
        self.restrictions.iter_mut().for_each(|it| it.restriction = terms(&it.restriction));
    }

    /// Removes the hashes of the subject. The decisions then reach the alert's references alone.
    pub fn forget_subjects(&mut self) {
        for form in self.edited.iter_mut().chain(&mut self.replaced).chain([&mut self.latest]) {
            (form.subjects, form.sounds) = Default::default();
        }
        self.restrictions.retain(|it| !it.is_detached());
        for held in &mut self.restrictions {
            match &mut held.role {
                Role::Original(reach) => reach.subjects.clear(),
                Role::Copy(former) => *former = None,
            }
        }
        if self.references.is_empty() || !self.has_decision() {
            *self = Self::default();
        }
    }

    fn index_keys(&self) -> BTreeSet<Key> {
        let reaches = self.restrictions.iter().filter_map(Held::reach).map(|it| &it.subjects);
        let subjects = self.all_forms().map(|it| &it.subjects).chain(reaches).flatten();
        let of_owner = subjects.chain(self.restrictions.iter().map(|it| &it.order)).map(|it| self.owner.key(it));
        of_owner.chain(self.references.iter().copied()).collect()
    }

    fn categories(&self) -> impl Iterator<Item = &str> {
        let of_reach =
            |(held, reach): (&Held, &'_ Reach)| held.restriction.whole_person() || !reach.whole_sources.is_empty();
        let reaches = || self.restrictions.iter().filter_map(|held| Some((held, held.reach()?)));
        let named = self.all_forms().map(|it| &it.category).chain(reaches().map(|it| &it.1.category));
        named.map(String::as_str).chain(reaches().any(of_reach).then_some(ANY_CATEGORY))
    }

    pub fn read(view: &dyn View, id: AlertId) -> Result<Option<Self>, ViewError> {
        read(view, Family::Sources, &entry_key(id))
    }

    fn require(view: &dyn View, id: AlertId) -> Result<Self, ViewError> {
        Self::read(view, id)?.ok_or_else(|| ViewError(format!("the decisions about alert {id} are missing")))
    }

    /// Replaces the entry of an alert, and updates the index. An entry without a decision or an edit is deleted.
    pub fn store(mut self, writer: &mut Writer<'_>, id: AlertId) -> Result<(), ViewError> {
        self.restrictions.retain(|it| !is_over(&it.restriction, writer.meta.time_ms) || it.is_exemption());
        if self.limits.is_empty() {
            self.replaced.clear();
        }
        let new = Some(self).filter(|it| it.has_decision() || !it.edited.is_empty() && !it.references.is_empty());
        let old = Self::read(writer.view(), id)?;
        if old == new {
            return Ok(());
        }
        let [old_keys, keys] = [&old, &new].map(|it| it.as_ref().map(Self::index_keys).unwrap_or_default());
        for key in old_keys.symmetric_difference(&keys) {
            let mut ids = look_up(writer.view(), [*key])?;
            ids.remove(&id);
            ids.extend(keys.contains(key).then_some(id));
            writer.set(Family::Sources, index_key(key), (!ids.is_empty()).then(|| codec::encode(&ids)))?;
        }
        if let Some(entry) = &new {
            let mut categories = read_categories(writer.view(), &entry.owner)?;
            categories.extend(entry.categories().map(str::to_owned));
            writer.set(Family::Sources, categories_key(&entry.owner), Some(codec::encode(&categories)))?;
        }
        let is_restricted = new.as_ref().is_some_and(|it| !it.restrictions.is_empty());
        writer.set(Family::Sources, restricted_key(id), is_restricted.then(Vec::new))?;
        writer.set(Family::Sources, entry_key(id), new.as_ref().map(codec::encode))
    }
}

/// Stores a restriction in its protobuf encoding.
mod protobuf {
    use prost::Message;
    use serde::{Deserializer, Serializer, de::Error};

    use crate::pb;

    pub fn serialize<S: Serializer>(restriction: &pb::Restriction, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(&restriction.encode_to_vec())
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<pb::Restriction, D::Error> {
        pb::Restriction::decode(serde_bytes::deserialize::<Vec<u8>, _>(deserializer)?.as_slice())
            .map_err(D::Error::custom)
    }
}
