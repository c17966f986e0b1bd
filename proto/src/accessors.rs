//! Reads records and candidates without their optional sections.
//!
//! A result is empty also if the caller may not read its section: see `AlertRecord::sections_withheld`.

use std::time::SystemTime;

use crate::{
    v1::{
        AlertRecord, AlertState, Candidate, Code, Core, Identity, IdentityDocument, IdentitySection, Marker, NameForm,
        Object, Owner, object::Detail,
    },
    values::{Action, Category, IdentityKind, Warning},
};

fn value<T: From<String>>(code: &Option<Code>) -> Option<T> {
    code.as_ref().map(|it| it.value.clone().into())
}

fn warnings(markers: &[Marker]) -> Vec<Warning> {
    markers.iter().filter_map(|it| value(&it.marker)).collect()
}

impl AlertRecord {
    fn core(&self) -> Option<&Core> {
        self.alert.as_ref()?.core.as_ref()
    }

    fn subject(&self) -> Option<&IdentitySection> {
        self.alert.as_ref()?.identities.as_ref()
    }

    /// The alert's id.
    pub fn id(&self) -> &str {
        self.info.as_ref().map_or("", |it| &it.id)
    }

    /// Each change increases it.
    pub fn version(&self) -> u64 {
        self.info.as_ref().map_or(0, |it| it.version)
    }

    /// Only an `Active` alert is in force.
    pub fn state(&self) -> AlertState {
        self.info.as_ref().map(|it| it.state()).unwrap_or_default()
    }

    /// The owner's own reference.
    pub fn reference(&self) -> Option<&str> {
        Some(&self.core()?.source.as_ref()?.reference)
    }

    /// The responsible body and its contact.
    pub fn owner(&self) -> Option<&Owner> {
        self.core()?.owner.as_ref()
    }

    /// Why the subject is sought.
    pub fn category(&self) -> Option<Category> {
        value(&self.core()?.category)
    }

    /// The action for this caller. A flag or a local effect may have replaced the owner's.
    pub fn action(&self) -> Option<Action> {
        value(&self.shown_action.as_ref()?.action)
    }

    /// When it expires, unless it is extended.
    pub fn expires_at(&self) -> Option<SystemTime> {
        self.alert.as_ref()?.lifecycle.as_ref()?.expires_at?.try_into().ok()
    }

    /// The warning markers. None does not mean that there is no risk.
    pub fn warnings(&self) -> Vec<Warning> {
        self.subject().map(|it| warnings(&it.markers)).unwrap_or_default()
    }

    /// The person's identities. One of the [kind](Identity::kind) `MISUSED` names a victim.
    pub fn identities(&self) -> &[Identity] {
        self.subject().map_or(&[], |it| &it.identities)
    }

    /// The objects that are sought, or that belong to the person.
    pub fn objects(&self) -> &[Object] {
        self.alert.as_ref().and_then(|it| it.objects.as_ref()).map_or(&[], |it| &it.objects)
    }

    /// The documents of all identities, and the objects that are documents.
    pub fn documents(&self) -> impl Iterator<Item = &IdentityDocument> {
        let sought = self.objects().iter().filter_map(|object| match &object.detail {
            Some(Detail::Document(document)) => Some(document),
            _ => None,
        });
        self.identities().iter().flat_map(|it| &it.documents).chain(sought)
    }
}

impl Identity {
    /// How sure it is.
    pub fn kind(&self) -> Option<IdentityKind> {
        value(&self.kind)
    }
}

impl NameForm {
    /// The whole name.
    pub fn text(&self) -> String {
        match self.full_text.as_str() {
            "" => Vec::from_iter(self.parts.iter().map(|it| it.text.as_str())).join(" "),
            text => text.to_owned(),
        }
    }
}

impl Candidate {
    /// Why the subject is sought.
    pub fn category(&self) -> Option<Category> {
        value(&self.category)
    }

    /// The action for this caller. Show `action_texts` with it.
    pub fn action(&self) -> Option<Action> {
        value(&self.action)
    }

    /// The warning markers. None does not mean that there is no risk.
    pub fn warnings(&self) -> Vec<Warning> {
        warnings(&self.markers)
    }

    /// The kind of the identity that matched. With `MISUSED`, the person met may be its victim.
    pub fn identity_kind(&self) -> Option<IdentityKind> {
        value(&self.identity_kind)
    }
}
