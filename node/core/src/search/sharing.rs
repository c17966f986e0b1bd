//! Finds alerts about the same subject. The rules on compatible categories apply to these alerts.

use std::collections::BTreeSet;

use super::{
    Normaliser,
    identifier::{self, Identifier},
    index::{
        form::MISUSED,
        key::{self, Head, NumberKey, Tail},
    },
    normalise::number::NumberKind,
};
use crate::{
    alert::{AlertId, Partition, StoredAlert},
    pb,
    state::{View, ViewError, family::Family},
};

/// Numbers shorter than this are shared by chance.
const CHARS_MIN: usize = 5;
/// Most alerts that are compared for one number; the highest priority and newest first.
const SHARING_MAX: usize = 64;

/// Active alerts, whoever may see them, that whose subject shares a strong identifier with `alert`'s: a document, a national number, the
/// chassis of a vehicle, the serial number of a thing. `normaliser` is the one in force. Sorted by id; `alert` itself may be among them.
pub fn sharing_an_identifier(
    view: &dyn View,
    normaliser: Normaliser,
    alert: &pb::Alert,
) -> Result<Vec<AlertId>, ViewError> {
    let is_object = is_about_an_object(alert);
    let mut sharing = BTreeSet::new();
    let mut cursor = None;
    for identifier in of_subject(alert, normaliser).iter().filter(|identifier| is_strong(identifier)) {
        for partition in [Partition::Open, Partition::Covert] {
            let head = Head { normaliser: normaliser.version(), partition };
            let prefix = head.number(key::number_hash(NumberKey::Whole, &identifier.number));
            let mut listed = Vec::new();
            let cursor = cursor.get_or_insert_with(|| view.cursor(Family::Number));
            cursor.seek(&prefix, &prefix)?;
            while let Some((key, _)) = cursor.entry().filter(|_| listed.len() < SHARING_MAX) {
                listed.extend(Tail::of_key(key).map(|tail| tail.id));
                cursor.next()?;
            }
            for id in listed {
                if !sharing.contains(&id) && has(view, id, is_object, identifier, normaliser)? {
                    sharing.insert(id);
                }
            }
        }
    }
    Ok(sharing.into_iter().collect())
}

pub(super) fn is_about_an_object(alert: &pb::Alert) -> bool {
    alert.core.as_ref().is_some_and(|core| core.subject_kind == pb::SubjectKind::Object as i32)
}

/// The numbers of the alert's own subject: a car attached to a person's alert is not that alert's subject, nor is the victim whose
/// identity the person misuses.
pub(super) fn of_subject(alert: &pb::Alert, normaliser: Normaliser) -> Vec<Identifier> {
    if is_about_an_object(alert) {
        return identifier::of_sections(None, alert.objects.as_ref(), normaliser);
    }
    let mut numbers = identifier::of_sections(alert.identities.as_ref(), None, normaliser);
    numbers.retain(|number| number.identity_kind != MISUSED);
    numbers
}

/// A plate goes from car to car, a registration and a payment account from hand to hand. Without a digit, or of one character alone, it is
/// what forms write for a number that is not known.
pub(super) fn is_strong(identifier: &Identifier) -> bool {
    let weak = matches!(
        identifier.kind,
        NumberKind::Plate | NumberKind::Registration | NumberKind::PaymentMeans | NumberKind::Other
    );
    let number = &identifier.number;
    let is_filler = !number.contains(|character: char| character.is_ascii_digit())
        || number.chars().all(|character| number.starts_with(character));
    !weak && !is_filler && number.chars().count() >= CHARS_MIN
}

/// A passport that is sought itself is not its holder, whose number is the same.
fn has(
    view: &dyn View,
    id: AlertId,
    is_object: bool,
    wanted: &Identifier,
    normaliser: Normaliser,
) -> Result<bool, ViewError> {
    let Some(bytes) = view.get(Family::Alerts, id.as_bytes())? else { return Ok(false) };
    let other = StoredAlert::decode(&bytes)?.to_alert()?;
    if is_about_an_object(&other) != is_object {
        return Ok(false);
    }
    Ok(of_subject(&other, normaliser).iter().any(|known| is_same_number(known, wanted)))
}

pub(super) fn is_same_number(known: &Identifier, wanted: &Identifier) -> bool {
    let makes_differ = |a: &str, b: &str| !a.is_empty() && !b.is_empty() && a != b;
    known.kind == wanted.kind
            && known.number == wanted.number
            // A registration certificate bears the number of its car, and is another thing.
            && known.object_class == wanted.object_class
            // Authorities of several countries number persons alike.
            && (known.kind != NumberKind::NationalNumber || known.type_code == wanted.type_code)
            && !known.country.is_apart_from(wanted.country)
            && !makes_differ(&known.make, &wanted.make)
}
