//! The stored entries of the register, and their index.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::{
    alert::{AlertId, RuleSet, Viewer, lifecycle::is_over},
    codec, pb,
    search::subject_keys::{SubjectKey, hash},
    state::{
        Origin, View, ViewError,
        exchange::{mirror, read},
        family::{self, Family},
        writer::Writer,
    },
};

/// A key of the index: the hash of a [`Scope`] with a reference or a subject key.
pub(in crate::state) type IndexKey = [u8; 16];

/// A restriction reaches only the alerts of one owner in one source.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(in crate::state) struct Scope {
    pub party: String,
    /// Empty for a foreign owner, because the gateway bureau keeps the alerts of all its authorities.
    pub authority: String,
    /// In upper case.
    pub source: String,
}

impl Scope {
    pub fn of(alert: &pb::Alert, rules: &RuleSet) -> Self {
        Self::of_origin(Origin::of(alert), rules)
    }

    pub fn of_origin(Origin { party, authority, system }: Origin, rules: &RuleSet) -> Self {
        let authority = if party == rules.home() { authority } else { String::new() };
        Self { party, authority, source: system.to_ascii_uppercase() }
    }

    fn key(&self) -> Vec<u8> {
        family::key(&[family::RESTRICTED_SCOPES, &codec::encode(self)])
    }

    /// False if no alert of the scope was ever restricted. Most writes need only this one read.
    pub fn is_used(&self, view: &dyn View) -> Result<bool, ViewError> {
        Ok(view.get(Family::Sources, &self.key())?.is_some())
    }

    pub fn subject_key(&self, subject: &SubjectKey) -> IndexKey {
        hash((self, "subject", subject))
    }

    pub fn reference_key(&self, alert: &pb::Alert, rules: &RuleSet) -> Option<IndexKey> {
        // The owner of a followed alert can change its reference, but not its id. The key must not depend on whether
        // the source is followed at the moment.
        if let Some((_, owners_id)) = mirror::origin(alert).filter(|_| self.party != rules.home()) {
            return Some(hash((self, "followed", owners_id)));
        }
        let reference = &alert.core.as_ref()?.source.as_ref()?.reference;
        (!reference.is_empty()).then(|| hash((self, "reference", Origin::of(alert).authority, reference)))
    }
}

/// The restrictions of one alert.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Entry {
    pub(in crate::state) scope: Scope,
    /// The scopes that the alert has left while the same bureau kept it. Its subject stays restricted there.
    pub(in crate::state) former_scopes: BTreeSet<Scope>,
    pub(in crate::state) category: String,
    /// The alert has ended or was erased, so only the entry says which of its restrictions hold.
    pub(in crate::state) has_ended: bool,
    #[serde(with = "protobuf")]
    pub(in crate::state) restrictions: Vec<pb::Restriction>,
    /// Every reference that the alert has had while it was restricted.
    pub(in crate::state) references: BTreeSet<IndexKey>,
    /// The subject that the bureau has restricted or confirmed.
    pub(in crate::state) subjects: BTreeSet<SubjectKey>,
    /// The latest subject that overlaps it. A mistaken number leaves this set with its correction.
    pub(in crate::state) latest_subjects: BTreeSet<SubjectKey>,
    /// The current subject, while it awaits a review. Only a new alert inherits from it, so that correcting swapped
    /// rows restricts nobody else.
    pub(in crate::state) doubtful_subjects: BTreeSet<SubjectKey>,
    /// The last version of the alert that got a restriction from another entry.
    pub(in crate::state) inherited_in: Option<u64>,
    /// It has taken over the entry of an ended alert, so it holds more than copies.
    pub(in crate::state) is_successor: bool,
}

fn entry_key(id: AlertId) -> Vec<u8> {
    family::key(&[family::RESTRICTIONS, id.as_bytes()])
}

fn index_key(key: &IndexKey) -> Vec<u8> {
    family::key(&[family::RESTRICTION_INDEX, key])
}

/// The alerts whose entries have this key.
pub(in crate::state) fn look_up(view: &dyn View, key: &IndexKey) -> Result<BTreeSet<AlertId>, ViewError> {
    Ok(read(view, Family::Sources, &index_key(key))?.unwrap_or_default())
}

impl Entry {
    pub fn source(&self) -> &str {
        &self.scope.source
    }

    pub fn is_kept_by(&self, viewer: &Viewer) -> bool {
        viewer.keeps(&self.scope.party, &self.scope.authority)
    }

    /// The restrictions that hold now or later.
    pub fn standing(&self, now_ms: u64) -> impl Iterator<Item = &pb::Restriction> {
        self.restrictions.iter().filter(move |it| !is_over(it, now_ms))
    }

    /// Takes all but the subject from a version of the alert.
    pub(in crate::state) fn follow(&mut self, alert: &pb::Alert, rules: &RuleSet) {
        let former = std::mem::replace(&mut self.scope, Scope::of(alert, rules));
        if former.authority != self.scope.authority {
            // Another bureau must not inherit this one's decisions.
            (self.former_scopes, self.references) = Default::default();
        } else if former != self.scope {
            self.former_scopes.insert(former);
        }
        self.has_ended = false;
        category_of(alert).clone_into(&mut self.category);
        self.restrictions = alert.lifecycle.iter().flat_map(|it| it.restrictions.clone()).collect();
        self.references.extend(self.scope.reference_key(alert, rules));
    }

    /// What stays once the alert's content is gone; `None` if it could restrict nothing.
    pub(in crate::state) fn without_texts(self, now_ms: u64) -> Option<Self> {
        let (restrictions, has_keys) =
            (Vec::from_iter(self.standing(now_ms).map(terms)), !self.index_keys().is_empty());
        (has_keys && !restrictions.is_empty()).then_some(Self { restrictions, has_ended: true, ..self })
    }

    pub(in crate::state) fn all_subjects(&self) -> BTreeSet<SubjectKey> {
        &self.subjects | &self.latest_subjects
    }

    fn index_keys(&self) -> BTreeSet<IndexKey> {
        let (scopes, subjects) =
            (self.former_scopes.iter().chain([&self.scope]), &self.all_subjects() | &self.doubtful_subjects);
        let of_subjects = scopes.flat_map(|scope| subjects.iter().map(|it| scope.subject_key(it)));
        of_subjects.chain(self.references.iter().copied()).collect()
    }

    pub(in crate::state) fn read(view: &dyn View, id: AlertId) -> Result<Option<Self>, ViewError> {
        read(view, Family::Sources, &entry_key(id))
    }

    /// Replaces or deletes the entry of an alert, and updates the index.
    pub(in crate::state) fn store(writer: &mut Writer<'_>, id: AlertId, entry: Option<&Self>) -> Result<(), ViewError> {
        let stored = Self::read(writer.view(), id)?;
        let [old, new] = [stored.as_ref(), entry].map(|it| it.map(Self::index_keys).unwrap_or_default());
        for key in old.symmetric_difference(&new) {
            let mut ids = look_up(writer.view(), key)?;
            ids.remove(&id);
            ids.extend(new.contains(key).then_some(id));
            writer.set(Family::Sources, index_key(key), (!ids.is_empty()).then(|| codec::encode(&ids)))?;
        }
        if let Some(entry) = entry {
            writer.set(Family::Sources, entry.scope.key(), Some(Vec::new()))?;
        }
        writer.set(Family::Sources, entry_key(id), entry.map(codec::encode))
    }
}

pub(in crate::state) fn category_of(alert: &pb::Alert) -> &str {
    alert.core.as_ref().and_then(|core| core.category.as_ref()).map_or("", |code| &code.value)
}

/// The restriction without its free texts, which can name a person or a case.
pub(in crate::state) fn terms(restriction: &pb::Restriction) -> pb::Restriction {
    let (requested_by, decision, lifted_by) = Default::default();
    pb::Restriction { requested_by, decision, lifted_by, ..restriction.clone() }
}

/// True if `own` is the same decision as `other`, and lasts as long unless `may_be_lifted`.
pub(in crate::state) fn repeats(own: &pb::Restriction, other: &pb::Restriction, may_be_lifted: bool) -> bool {
    let lifted_at = if may_be_lifted { other.lifted_at } else { own.lifted_at };
    pb::Restriction { number: other.number, lifted_at, ..terms(own) } == terms(other)
}

/// Visits the entries after an alert id, until `visit` returns false.
pub fn scan_entries<E: From<ViewError>>(
    view: &dyn View,
    after: Option<AlertId>,
    mut visit: impl FnMut(AlertId, Entry) -> Result<bool, E>,
) -> Result<(), E> {
    let (mut cursor, prefix) = (view.cursor(Family::Sources), family::RESTRICTIONS);
    cursor.seek(&after.map_or(prefix.to_vec(), |id| family::key(&[&entry_key(id), &[0]])), prefix)?;
    while let Some((key, value)) = cursor.entry() {
        let id =
            AlertId::from_slice(&key[prefix.len()..]).ok_or_else(|| ViewError("a restriction has no id".into()))?;
        if !visit(id, codec::decode(value).map_err(ViewError::from)?)? {
            break;
        }
        cursor.next()?;
    }
    Ok(())
}

/// Stores restrictions as an encoded `pb::Lifecycle`.
mod protobuf {
    use prost::Message;
    use serde::{Deserializer, Serializer, de::Error};

    use crate::pb;

    pub fn serialize<S: Serializer>(all: &[pb::Restriction], serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(&pb::Lifecycle { restrictions: all.to_vec(), ..Default::default() }.encode_to_vec())
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<pb::Restriction>, D::Error> {
        let bytes: Vec<u8> = serde_bytes::deserialize(deserializer)?;
        Ok(pb::Lifecycle::decode(bytes.as_slice()).map_err(D::Error::custom)?.restrictions)
    }
}
