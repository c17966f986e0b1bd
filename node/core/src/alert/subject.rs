//! Chooses the name and dates of birth that a candidate shows, as the source entered them.

use super::{
    RuleSet,
    rules::{attributes, lists},
};
use crate::{
    pb,
    search::{Normaliser, identifier, score::name},
};

/// The name of an alert's subject, and the dates of birth recorded with it.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Subject {
    /// Never a generated form; empty if the identity has no other.
    pub name: String,
    pub birth_dates: Vec<pb::BirthDate>,
}

/// True if an identity of this kind belongs to the victim of a misuse.
pub(crate) fn is_misused(kind: &str, rules: &RuleSet) -> bool {
    rules.attribute(lists::IDENTITY_KIND, kind, attributes::MISUSED) == Some("true")
}

/// The identity of `kind` whose name or number is `title`. An empty `kind` means that an object matched. The result is
/// then the subject's own identity, a confirmed one if possible, and never a misused one.
pub(crate) fn matched(section: pb::IdentitySection, kind: &str, title: &str, rules: &RuleSet) -> Subject {
    let mut identities = one_by_one(section);
    if kind.is_empty() {
        identities.retain(|identity| !is_misused(identity.kind(), rules) && !identity.entered(title).is_empty());
        identities.sort_by_key(|identity| identity.kind() != "confirmed");
        identities.truncate(1);
    } else {
        identities.retain(|identity| identity.kind() == kind);
    }
    if identities.len() > 1 {
        let ranks: Vec<_> = identities.iter().map(|identity| identity.rank(title)).collect();
        let best = ranks.iter().max();
        let ranked = identities.into_iter().zip(&ranks);
        identities = ranked.filter(|(_, rank)| Some(*rank) == best).map(|(identity, _)| identity).collect();
    }
    let Some(first) = identities.first() else { return Subject::default() };
    let mut subject = Subject { name: first.entered(title), birth_dates: Vec::new() };
    // Aliases often differ in their date of birth alone, and any of them may have matched.
    let namesakes = identities.iter().filter(|identity| identity.entered(title) == subject.name);
    for date in namesakes.flat_map(|identity| &identity.0.identities).flat_map(|person| &person.birth_dates) {
        if !subject.birth_dates.contains(date) {
            subject.birth_dates.push(date.clone());
        }
    }
    subject
}

/// The subject's own name, or else the first number of its objects.
pub fn subject_name(alert: &pb::Alert, rules: &RuleSet) -> String {
    let name = matched(alert.identities.clone().unwrap_or_default(), "", "", rules).name;
    if !name.is_empty() {
        return name;
    }
    let numbers = identifier::of_sections(None, alert.objects.as_ref(), Normaliser::default());
    numbers.into_iter().next().map(|it| it.number).unwrap_or_default()
}

/// A section that holds one person's identity or one organisation.
struct Single(pb::IdentitySection);

fn one_by_one(section: pb::IdentitySection) -> Vec<Single> {
    let person = |one| pb::IdentitySection { identities: vec![one], ..Default::default() };
    let organisation = |one| pb::IdentitySection { organisations: vec![one], ..Default::default() };
    let persons = section.identities.into_iter().map(person);
    persons.chain(section.organisations.into_iter().map(organisation)).map(Single).collect()
}

impl Single {
    fn kind(&self) -> &str {
        let persons = self.0.identities.iter().map(|person| &person.kind);
        let kind = persons.chain(self.0.organisations.iter().map(|organisation| &organisation.kind)).flatten().next();
        kind.map_or("", |kind| &kind.value)
    }

    fn names(&self) -> impl DoubleEndedIterator<Item = &pb::NameForm> {
        let persons = self.0.identities.iter().flat_map(|person| &person.names);
        persons.chain(self.0.organisations.iter().flat_map(|organisation| &organisation.names))
    }

    /// Higher for the identity that `title` came from: it has that number, or else the closest name.
    fn rank(&self, title: &str) -> (bool, Option<(bool, usize)>) {
        let numbers = identifier::of_sections(Some(&self.0), None, Normaliser::default());
        if numbers
            .iter()
            .any(|identifier| identifier.number == title || identifier.parts.iter().any(|it| it.number == title))
        {
            return (true, None);
        }
        (false, self.names().map(|form| closeness(form, title)).max())
    }

    /// The source's name that is closest to `title`; the first of equals.
    fn entered(&self, title: &str) -> String {
        let forms: Vec<_> = self.names().rev().filter(|form| form.origin() != pb::NameOrigin::Generated).collect();
        let form = match forms.as_slice() {
            [only] => Some(*only),
            _ => forms.into_iter().max_by_key(|form| closeness(form, title)),
        };
        form.map(|form| parts(form).map(|(_, text)| text).collect::<Vec<_>>().join(" ")).unwrap_or_default()
    }
}

/// The kind and text of each part, in the source's order.
fn parts(form: &pb::NameForm) -> impl Iterator<Item = (&str, &str)> {
    let divided = form.parts.iter().map(|part| (part.kind.as_ref().map_or("", |kind| &kind.value), part.text.as_str()));
    divided.chain(form.parts.is_empty().then_some(("", form.full_text.as_str())))
}

/// Whether the normalised name is `title`, and how many of its words `title` has.
fn closeness(form: &pb::NameForm, title: &str) -> (bool, usize) {
    let searched: Vec<&str> = parts(form).filter(|(kind, _)| *kind != "title").map(|(_, text)| text).collect();
    let text = name::text(&Normaliser::default().tokens(&searched));
    (text == title, text.split(' ').filter(|word| title.split(' ').any(|other| other == *word)).count())
}
