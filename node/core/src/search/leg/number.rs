//! The number sub-query: exact matches, look-alikes, the last eight characters of a VIN, and number ranges.

use std::collections::BTreeMap;

use alert_proto::Grade;

use crate::{
    alert::AlertId,
    pb,
    search::{
        explain,
        identifier::{self, Identifier},
        index::{
            key::{self, NumberKey, Tail},
            range,
        },
        normalise::number::{self, LOOK_ALIKE_DIFFERENCES_MAX, NumberKind},
        query::{Leg, NumberQuery},
        score::{FULL, distance},
        session::Session,
    },
    state::ViewError,
};

/// What each look-alike takes.
const PER_LOOK_ALIKE: u32 = 700;
/// What the last eight characters of a chassis number are worth.
const LAST_8: u32 = 8_500;
/// What a number inside a range is worth.
const IN_RANGE: u32 = 9_800;
/// What a number of another kind than the one asked for takes.
const OTHER_KIND: u32 = 2_500;
/// A number shorter than this is no evidence when the alert has it as another kind.
const OTHER_KIND_CHARS_MIN: usize = 5;
/// What a country that the alert does not state takes.
const COUNTRY_UNKNOWN: u32 = 100;
/// What another country takes. Only the exact number matches then.
const COUNTRY_DIFFERS: u32 = 2_500;
/// What a series or a check digit takes that only one side has.
const PART_OF_NUMBER: u32 = 1_500;
/// What another type of document takes.
const DOCUMENT_TYPE: u32 = 500;
/// What another make of a vehicle takes, for plates are cloned; or another model of anything, or calibre.
const MAKE: u32 = 1_000;

/// How a number of an alert answers a query.
#[derive(Debug, Clone, PartialEq)]
pub struct NumberScore {
    /// 0 to 10000.
    pub score: u32,
    /// Why.
    pub explanation: pb::Explanation,
    /// Value of the list "identity-kind", or empty.
    pub identity_kind: String,
    /// The number that matched, as the alert has it.
    pub title: String,
}

impl NumberScore {
    /// One look-alike character or another make leaves a match strong. Another country or kind of number does not.
    pub fn grade(&self) -> Grade {
        if self.score >= FULL - MAKE - COUNTRY_UNKNOWN { Grade::Strong } else { Grade::Possible }
    }
}

/// Alerts whose postings answer `query`, most urgent first. Those of other countries come last.
pub fn gather(session: &mut Session<'_>, query: &NumberQuery) -> Result<Vec<Tail>, ViewError> {
    let mut found: BTreeMap<AlertId, (bool, Tail)> = BTreeMap::new();
    let hashes = hashes(query);
    for head in session.heads() {
        for hash in &hashes {
            session.scan(&head.number(*hash), |tail, signature| {
                let is_foreign = query.country.conflicts(signature.country);
                if signature.kind.is_none_or(|kind| query.may_be(kind)) && !(is_foreign && query.only_country) {
                    found.entry(tail.id).or_insert((is_foreign, tail)).0 &= is_foreign;
                }
            })?;
        }
    }
    let mut found: Vec<_> = found.into_values().collect();
    found.sort_by_key(|(is_foreign, tail)| (*is_foreign, tail.order()));
    Ok(found.into_iter().map(|(_, tail)| tail).collect())
}

/// The lists that can hold answers; each once.
pub fn hashes(query: &NumberQuery) -> Vec<[u8; 8]> {
    let mut hashes = Vec::with_capacity(16);
    let mut add = |what: NumberKey, number: &str| {
        let part = (matches!(what, NumberKey::Whole)).then_some(NumberKey::Part);
        for hash in [what].into_iter().chain(part).map(|what| key::number_hash(what, number)) {
            if !hashes.contains(&hash) {
                hashes.push(hash);
            }
        }
    };
    add(NumberKey::Whole, &query.number);
    query.with_other_zeros.iter().for_each(|number| add(NumberKey::Whole, number));
    let mut number = String::new();
    for (kind, _) in NumberKind::NAMES.into_iter().filter(|(kind, _)| query.may_be(*kind)) {
        number.clone_from(&query.number);
        number = query.normaliser.refine(kind, number);
        if number != query.number {
            add(NumberKey::Whole, &number);
        }
        if query.expects(kind) {
            for form in query.normaliser.number_forms(kind, &number, query.country) {
                add(NumberKey::Whole, &form);
            }
        }
    }
    if query.asks_for_vin() {
        if let Some(tail) = number::vin_tail(&query.number) {
            // An alert may hold no more than the last eight characters.
            add(NumberKey::Whole, &tail);
            // Or another character may be wrong before them.
            add(NumberKey::VinTail, &tail);
        } else {
            add(NumberKey::VinTail, &query.number);
        }
    }
    if query.may_be(NumberKind::Document) || query.may_be(NumberKind::Banknote) {
        for block in range::blocks_of(&query.number) {
            add(NumberKey::Block, &block);
        }
    }
    hashes
}

/// The best answer among a record's numbers; `None` when a posting promised what the record does not hold.
pub fn score(
    query: &NumberQuery,
    identities: &pb::IdentitySection,
    objects: &pb::ObjectSection,
) -> Option<NumberScore> {
    let mut best: Option<NumberScore> = None;
    for mut identifier in identifier::of_sections(Some(identities), Some(objects), query.normaliser) {
        let whole = compare(query, &identifier, query.is_cut);
        let parts = std::mem::take(&mut identifier.parts).into_iter().filter(|part| !(part.is_cut && query.is_cut));
        let parts = parts.filter_map(|part| {
            let scored =
                compare(query, &Identifier { number: part.number, ..identifier.clone() }, part.is_cut || query.is_cut)?;
            Some(if part.is_cut { NumberScore { title: identifier.number.clone(), ..scored } } else { scored })
        });
        for scored in whole.into_iter().chain(parts) {
            if best.as_ref().is_none_or(|best| scored.score > best.score) {
                best = Some(scored);
            }
        }
    }
    best
}

fn compare(query: &NumberQuery, identifier: &Identifier, is_cut: bool) -> Option<NumberScore> {
    let is_foreign = query.country.conflicts(identifier.country);
    if !query.may_be(identifier.kind) || is_foreign && query.only_country {
        return None;
    }
    let (kinds, kind) = (&query.national_kinds, &identifier.type_code);
    let is_national = identifier.kind == NumberKind::NationalNumber;
    if is_national && !kinds.is_empty() && !kind.is_empty() && !kinds.contains(kind) {
        return None;
    }
    let asked = query.normaliser.refine(identifier.kind, query.number.clone());
    let (points, how) = agreement(query, &asked, identifier)?;
    let mut adjustments = Vec::new();
    let mut take = |what: &str, points: u32| {
        adjustments.push(pb::Adjustment { what: what.into(), points: -(points as i32) });
    };
    // Lists may have capitals; makes and calibres of records are compared without.
    let differs =
        |asked: &str, known: &str| !asked.is_empty() && !known.is_empty() && !asked.eq_ignore_ascii_case(known);
    let other_class = differs(&query.object_class, &identifier.object_class);
    if is_cut {
        // A guess leaves no room for a second difference.
        if asked != identifier.number || is_foreign || other_class || !query.expects(identifier.kind) {
            return None;
        }
        take(explain::PART_OF_NUMBER, PART_OF_NUMBER);
    }
    if !query.expects(identifier.kind) || other_class {
        if asked.chars().count() < OTHER_KIND_CHARS_MIN {
            return None;
        }
        take(explain::OTHER_KIND, OTHER_KIND);
    }
    if is_foreign {
        if asked != identifier.number && (points, how) != (IN_RANGE, explain::NUMBER_IN_RANGE) {
            return None;
        }
        take(explain::COUNTRY_DIFFERS, COUNTRY_DIFFERS);
    }
    if query.country.is_known() && !identifier.country.is_known() {
        take(explain::COUNTRY_UNKNOWN, COUNTRY_UNKNOWN);
    }
    if !is_national && differs(&query.document_type, &identifier.type_code) {
        take(explain::DOCUMENT_TYPE, DOCUMENT_TYPE);
    }
    let is_another = |asked: &str, known: &str| differs(asked, known) && query.is_listed(known);
    let is_narrowed = is_another(&query.make, &identifier.make)
        || differs(&query.currency, &identifier.currency)
        || amounts_differ(&query.denomination, &identifier.denomination);
    if is_narrowed && query.leg == Leg::Object {
        return None;
    }
    // One cartridge has several names: 7.62 x 51 mm is .308 Winchester.
    let is_less_likely =
        models_differ(&query.model, &identifier.model) || is_another(&query.calibre, &identifier.calibre);
    if is_narrowed || is_less_likely {
        take(explain::MAKE, MAKE);
    }
    let taken: i32 = adjustments.iter().map(|adjustment| adjustment.points).sum();
    Some(NumberScore {
        score: (points as i32 + taken).clamp(0, FULL as i32) as u32,
        explanation: pb::Explanation {
            date: explain::DATE_NOT_ASKED.into(),
            adjustments,
            number_kind: identifier.kind.name().into(),
            number_how: how.into(),
            notes: query.notes.clone(),
            ..Default::default()
        },
        identity_kind: identifier.identity_kind.clone(),
        title: identifier.number.clone(),
    })
}

/// 100 and 100.00 are one amount.
fn amounts_differ(asked: &str, known: &str) -> bool {
    matches!((asked.parse::<f64>(), known.parse::<f64>()), (Ok(asked), Ok(known)) if asked != known)
}

/// Makers, officers and sources each have their own words for a model: 17, and 17 Gen5.
fn models_differ(asked: &str, known: &str) -> bool {
    let (asked, known) = (number::plain(asked), number::plain(known));
    !asked.contains(&known) && !known.contains(&asked)
}

fn agreement(query: &NumberQuery, asked: &str, identifier: &Identifier) -> Option<(u32, &'static str)> {
    let known = identifier.number.as_str();
    if asked == known {
        return Some((FULL, explain::NUMBER_EXACT));
    }
    let alike = |a: &str, b: &str| {
        number::look_alike_differences(a, b).filter(|differences| *differences <= LOOK_ALIKE_DIFFERENCES_MAX)
    };
    if let Some(differences) = alike(asked, known) {
        return Some((FULL - PER_LOOK_ALIKE * differences as u32, explain::NUMBER_LOOK_ALIKE));
    }
    // One country's spellings are another one's other numbers.
    let country = if identifier.country.is_known() { identifier.country } else { query.country };
    if query.normaliser.number_forms(identifier.kind, asked, country).iter().any(|form| form == known) {
        // Another district's plate may be meant.
        if identifier.kind == NumberKind::Plate {
            return Some((FULL - PER_LOOK_ALIKE, explain::NUMBER_LOOK_ALIKE));
        }
        return Some((FULL, explain::NUMBER_EXACT));
    }
    if query.with_other_zeros.iter().any(|number| number == known) {
        return Some((FULL - PER_LOOK_ALIKE, explain::NUMBER_APART_FROM_ZEROS));
    }
    if identifier.kind == NumberKind::Vin && query.asks_for_vin() {
        let tail = number::vin_tail(asked);
        let is_same = known.ends_with(asked) || asked.ends_with(known) || distance::within_one(asked, known);
        if tail.is_some() && tail == number::vin_tail(known) && is_same {
            return Some((LAST_8, explain::NUMBER_LAST_8));
        }
        let tails =
            [(Some(asked.to_owned()), number::vin_tail(known)), (number::vin_tail(asked), Some(known.to_owned()))];
        for pair in tails {
            if let (Some(a), Some(b)) = pair
                && let Some(differences) = alike(&a, &b)
            {
                return Some((LAST_8 - PER_LOOK_ALIKE * differences as u32, explain::NUMBER_LAST_8));
            }
        }
    }
    let to = identifier.range_to.as_deref()?;
    // Of a range that crosses a letter nothing but its ends is known.
    let look_alikes = range::look_alikes_within(known, to, asked).or_else(|| alike(asked, to));
    let look_alikes = look_alikes.filter(|look_alikes| *look_alikes <= LOOK_ALIKE_DIFFERENCES_MAX)?;
    Some((IN_RANGE - PER_LOOK_ALIKE * look_alikes as u32, explain::NUMBER_IN_RANGE))
}
