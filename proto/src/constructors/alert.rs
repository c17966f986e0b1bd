//! Alerts and their parts.

use crate::{
    v1::{
        ActionSection, Alert, Code, Contact, Core, CreateRequest, DecisionReference, Identity, IdentityDocument,
        IdentitySection, LocalisedText, Marker, NameForm, NamePart, NumberPlate, Object, ObjectSection, Offence,
        OrganisationIdentity, Owner, PartialDate, Source, SubjectKind, Vehicle, object::Detail,
    },
    values::{
        Action, Authority, Category, Country, DecisionKind, DocumentType, Forenames, Gender, IdentityKind,
        MissingPersonCase, ObjectClass, ObjectStatus, Phone, Reason, Reference, SourceSystem, Surname, Warning,
    },
};

impl Alert {
    /// An alert on a person.
    pub fn person(core: Core, identity: Identity, action: impl Into<Action>) -> Self {
        let identities = IdentitySection { identities: vec![identity], ..Default::default() };
        Self { identities: Some(identities), ..Self::about(SubjectKind::Person, core, action.into()) }
    }

    /// An alert on an organisation, under its confirmed name.
    pub fn organisation(core: Core, name: NameForm, action: impl Into<Action>) -> Self {
        let identity = OrganisationIdentity {
            kind: Some(IdentityKind::CONFIRMED.into()),
            names: vec![name],
            ..Default::default()
        };
        let identities = IdentitySection { organisations: vec![identity], ..Default::default() };
        Self { identities: Some(identities), ..Self::about(SubjectKind::Organisation, core, action.into()) }
    }

    /// An alert on an object.
    pub fn object(core: Core, object: Object, action: impl Into<Action>) -> Self {
        Self {
            objects: Some(ObjectSection { objects: vec![object] }),
            ..Self::about(SubjectKind::Object, core, action.into())
        }
    }

    /// Adds another identity, such as an alias, unless it is there.
    pub fn add_identity(&mut self, identity: Identity) {
        add_new(&mut self.identities.get_or_insert_default().identities, identity);
    }

    /// Adds an object, such as the person's car, unless it is there.
    pub fn add_object(&mut self, object: Object) {
        add_new(&mut self.objects.get_or_insert_default().objects, object);
    }

    /// Adds a warning marker to an alert on a person, unless it has it.
    pub fn add_warning(&mut self, warning: impl Into<Warning>) {
        let (markers, marker) = (&mut self.identities.get_or_insert_default().markers, Some(warning.into().into()));
        if markers.iter().all(|it| it.marker != marker) {
            markers.push(Marker { marker, ..Default::default() });
        }
    }

    /// Replaces the action. `text` has the instructions in English, or is empty. It replaces those of every language.
    pub fn set_action(&mut self, action: Action, text: &str) {
        let section = self.action.get_or_insert_default();
        section.action = Some(action.into());
        section.texts =
            Vec::from_iter((!text.is_empty()).then(|| LocalisedText { language: "en".into(), text: text.into() }));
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
        add_new(&mut identities[at].documents, document);
    }

    fn about(subject: SubjectKind, core: Core, action: Action) -> Self {
        Self {
            core: Some(Core { subject_kind: subject.into(), ..core }),
            action: Some(ActionSection { action: Some(action.into()), ..Default::default() }),
            ..Default::default()
        }
    }
}

fn add_new<T: PartialEq>(all: &mut Vec<T>, item: T) {
    if !all.contains(&item) {
        all.push(item);
    }
}

impl Core {
    /// What every alert states.
    pub fn new(owner: Owner, source: Source, category: impl Into<Category>, reason: impl Into<Reason>) -> Self {
        Self {
            owner: Some(owner),
            source: Some(source),
            category: Some(category.into().into()),
            reason: Some(reason.into().into()),
            ..Default::default()
        }
    }

    /// Sets the legal basis. `authority` is the court or body that decided.
    #[must_use]
    pub fn with_decision(
        self,
        kind: impl Into<DecisionKind>,
        reference: impl Into<Reference>,
        authority: impl Into<String>,
    ) -> Self {
        let (kind, reference, authority) = (Some(kind.into().into()), reference.into().to_string(), authority.into());
        Self { decision: Some(DecisionReference { kind, reference, authority, ..Default::default() }), ..self }
    }

    /// Adds an offence, a value of the code list "offence".
    #[must_use]
    pub fn with_offence(mut self, offence: &str) -> Self {
        self.offences.push(Offence { offence: Some(Code::new("offence", offence)), ..Default::default() });
        self
    }

    /// Sets the kind of case, which an alert on a missing person needs.
    #[must_use]
    pub fn with_missing_person_case(self, case: impl Into<MissingPersonCase>) -> Self {
        Self { missing_person_case: Some(case.into().into()), ..self }
    }
}

impl Owner {
    /// The body that is responsible for an alert.
    pub fn new(country: impl Into<Country>, authority: impl Into<Authority>, contact: Contact) -> Self {
        Self { party: Some(country.into().into()), authority: Some(authority.into().into()), contact: Some(contact) }
    }
}

impl Contact {
    /// A desk that answers this phone number day and night.
    pub fn staffed_24h(name: impl Into<String>, phone: impl Into<Phone>) -> Self {
        Self { name: name.into(), phone: phone.into().to_string(), available_24h: true, ..Default::default() }
    }
}

impl Source {
    /// The record `reference` of the source system `system`.
    pub fn new(system: impl Into<SourceSystem>, reference: impl Into<Reference>) -> Self {
        Self { system: system.into().to_string(), reference: reference.into().to_string(), ..Default::default() }
    }
}

impl Identity {
    /// An identity with one name.
    pub fn new(kind: impl Into<IdentityKind>, name: NameForm) -> Self {
        Self { kind: Some(kind.into().into()), names: vec![name], ..Default::default() }
    }

    /// Adds a date of birth.
    #[must_use]
    pub fn born(mut self, date: PartialDate) -> Self {
        self.birth_dates.push(date.into());
        self
    }

    /// Sets the gender.
    #[must_use]
    pub fn with_gender(self, gender: impl Into<Gender>) -> Self {
        Self { gender: Some(gender.into().into()), ..self }
    }

    /// Adds a nationality.
    #[must_use]
    pub fn with_nationality(mut self, country: impl Into<Country>) -> Self {
        self.nationalities.push(country.into().into());
        self
    }
}

impl NameForm {
    /// A name with known parts. An empty part is left out.
    pub fn new(forenames: impl Into<Forenames>, surname: impl Into<Surname>) -> Self {
        let parts = [("forename", forenames.into().to_string()), ("surname", surname.into().to_string())];
        let part = |(kind, text): (&str, String)| NamePart { kind: Some(Code::new("name-part", kind)), text };
        Self { parts: parts.into_iter().filter(|(_, text)| !text.is_empty()).map(part).collect(), ..Default::default() }
    }

    /// A name whose parts are not known.
    pub fn full(text: impl Into<String>) -> Self {
        Self { full_text: text.into(), ..Default::default() }
    }
}

impl IdentityDocument {
    /// A document by its number.
    pub fn new(kind: impl Into<DocumentType>, issuing_country: impl Into<Country>, number: impl Into<String>) -> Self {
        Self {
            r#type: Some(kind.into().into()),
            issuing_country: Some(issuing_country.into().into()),
            number: number.into(),
            ..Default::default()
        }
    }
}

impl NumberPlate {
    /// A registration mark.
    pub fn new(country: Country, number: impl Into<String>) -> Self {
        Self { number: number.into(), country: Some(country.into()) }
    }
}

impl Vehicle {
    /// A vehicle by its plate, its VIN, or both. An empty VIN is not known.
    pub fn new(plate: Option<NumberPlate>, vin: impl Into<String>) -> Self {
        Self { plate, vin: vin.into(), ..Default::default() }
    }
}

impl Object {
    /// `detail` has the numbers of that class.
    pub fn new(class: impl Into<ObjectClass>, status: impl Into<ObjectStatus>, detail: Detail) -> Self {
        Self {
            class: Some(class.into().into()),
            status: Some(status.into().into()),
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
