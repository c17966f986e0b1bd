//! Alerts and their parts.

use crate::v1::{
    ActionSection, Alert, Code, Contact, Core, CreateRequest, DecisionReference, Identity, IdentityDocument,
    IdentitySection, NameForm, NamePart, Object, ObjectSection, Offence, Owner, PartialDate, Party, Source,
    SubjectKind, object::Detail,
};

impl Alert {
    /// An alert on a person. `action` is a value of the code list "action".
    pub fn person(core: Core, identity: Identity, action: &str) -> Self {
        let identities = IdentitySection { identities: vec![identity], ..Default::default() };
        Self { identities: Some(identities), ..Self::about(SubjectKind::Person, core, action) }
    }

    /// An alert on an object. `action` is a value of the code list "action".
    pub fn object(core: Core, object: Object, action: &str) -> Self {
        Self {
            objects: Some(ObjectSection { objects: vec![object] }),
            ..Self::about(SubjectKind::Object, core, action)
        }
    }

    /// Adds a document to the person's first confirmed identity, or else to the first that is not misused, unless it is
    /// there. The store rejects an alert that has a document and no name.
    pub fn add_document(&mut self, document: IdentityDocument) {
        let identities = &mut self.identities.get_or_insert_default().identities;
        let is =
            |identity: &Identity, kind| identity.kind.as_ref().is_some_and(|it| it.value.eq_ignore_ascii_case(kind));
        let confirmed = identities.iter().position(|it| is(it, "confirmed"));
        let at = confirmed.or_else(|| identities.iter().position(|it| !is(it, "misused"))).unwrap_or(identities.len());
        if at == identities.len() {
            identities.push(Identity::default());
        }
        if !identities[at].documents.contains(&document) {
            identities[at].documents.push(document);
        }
    }

    fn about(subject: SubjectKind, core: Core, action: &str) -> Self {
        Self {
            core: Some(Core { subject_kind: subject.into(), ..core }),
            action: Some(ActionSection { action: Some(Code::new("action", action)), ..Default::default() }),
            ..Default::default()
        }
    }
}

impl Core {
    /// `category` and `reason` are values of the code lists with those names.
    pub fn new(owner: Owner, source: Source, category: &str, reason: &str) -> Self {
        Self {
            owner: Some(owner),
            source: Some(source),
            category: Some(Code::new("category", category)),
            reason: Some(Code::new("reason", reason)),
            ..Default::default()
        }
    }

    /// Sets the legal basis. `kind` is a value of the code list "decision-kind", such as "warrant", and `authority` is
    /// the court or body that decided.
    #[must_use]
    pub fn with_decision(self, kind: &str, reference: impl Into<String>, authority: impl Into<String>) -> Self {
        let (kind, reference, authority) = (Some(Code::new("decision-kind", kind)), reference.into(), authority.into());
        Self { decision: Some(DecisionReference { kind, reference, authority, ..Default::default() }), ..self }
    }

    /// Adds an offence, a value of the code list "offence".
    #[must_use]
    pub fn with_offence(mut self, offence: &str) -> Self {
        self.offences.push(Offence { offence: Some(Code::new("offence", offence)), ..Default::default() });
        self
    }
}

impl Owner {
    /// `authority` is a value of the code list "authority".
    pub fn new(country: &str, authority: &str, contact: Contact) -> Self {
        Self {
            party: Some(Party::new(country)),
            authority: Some(Code::new("authority", authority)),
            contact: Some(contact),
        }
    }
}

impl Contact {
    /// A desk that answers this phone number day and night.
    pub fn staffed_24h(name: impl Into<String>, phone: impl Into<String>) -> Self {
        Self { name: name.into(), phone: phone.into(), available_24h: true, ..Default::default() }
    }
}

impl Source {
    /// The record `reference` of the source system `system`.
    pub fn new(system: impl Into<String>, reference: impl Into<String>) -> Self {
        Self { system: system.into(), reference: reference.into(), ..Default::default() }
    }
}

impl Identity {
    /// `kind` is a value of the code list "identity-kind", such as "confirmed".
    pub fn new(kind: &str, name: NameForm) -> Self {
        Self { kind: Some(Code::new("identity-kind", kind)), names: vec![name], ..Default::default() }
    }

    /// Adds a date of birth.
    #[must_use]
    pub fn born(mut self, date: PartialDate) -> Self {
        self.birth_dates.push(date.into());
        self
    }

    /// Sets the gender, a value of the code list "gender".
    #[must_use]
    pub fn with_gender(self, gender: &str) -> Self {
        Self { gender: Some(Code::new("gender", gender)), ..self }
    }
}

impl NameForm {
    /// A name with known parts. An empty part is left out.
    pub fn new(forenames: &str, surname: &str) -> Self {
        let parts = [("forename", forenames), ("surname", surname)].into_iter().filter(|(_, text)| !text.is_empty());
        let part =
            |(kind, text): (&str, &str)| NamePart { kind: Some(Code::new("name-part", kind)), text: text.into() };
        Self { parts: parts.map(part).collect(), ..Default::default() }
    }

    /// A name whose parts are not known.
    pub fn full(text: impl Into<String>) -> Self {
        Self { full_text: text.into(), ..Default::default() }
    }
}

impl IdentityDocument {
    /// `kind` is a value of the code list "document-type", such as "passport".
    pub fn new(kind: &str, issuing_country: &str, number: impl Into<String>) -> Self {
        Self {
            r#type: Some(Code::new("document-type", kind)),
            issuing_country: Some(Party::new(issuing_country)),
            number: number.into(),
            ..Default::default()
        }
    }
}

impl Object {
    /// `class` and `status` are values of the code lists "object-class" and "object-status".
    pub fn new(class: &str, status: &str, detail: Detail) -> Self {
        Self {
            class: Some(Code::new("object-class", class)),
            status: Some(Code::new("object-status", status)),
            detail: Some(detail),
            ..Default::default()
        }
    }
}

impl CreateRequest {
    /// A request with the client's default context.
    pub fn new(alert: Alert) -> Self {
        Self { alert: Some(alert), ..Default::default() }
    }
}
