//! What a record can be found by. The index and the filter use the same functions, so they agree.
//!
//! A change to any term needs a new version in the index's magic bytes. So does a change to the romanisation of names.

use alert_core::{
    alert::spelling::{fold, words},
    pb,
    search::{
        mrz,
        normalise::{name::Token, text},
    },
};
use prost::Message;

/// Decides only the century of dates, which are not terms.
const REFERENCE_YEAR: u32 = 2030;
pub const KEY_BITS: u32 = 26;

#[derive(Clone, Copy)]
pub enum Field {
    Alert,
    Authority,
    Officer,
    Case,
    Agreement,
    Number,
    Name,
    Source,
}

/// The hash of a term, whatever its ASCII case; `None` for an empty one.
pub fn key(field: Field, text: &str) -> Option<u32> {
    // FNV-1a, then one round of mixing.
    let bytes = [field as u8].into_iter().chain(text.bytes().map(|byte| byte.to_ascii_lowercase()));
    let hash =
        bytes.fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3));
    (!text.is_empty()).then_some(((hash ^ hash >> 32).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (64 - KEY_BITS)) as u32)
}

const APOSTROPHES: [char; 5] = ['\'', '`', '\u{2018}', '\u{2019}', '\u{2bc}'];

/// Apostrophes are dropped, as in a machine-readable zone.
pub fn name_words(name: &str) -> Vec<String> {
    words(&name.replace(APOSTROPHES, ""))
}

/// The spellings that searches take for one word: "Müller" is also "MUELLER".
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Word(Vec<String>);

impl Word {
    /// The words of a name as text, with their diacritics.
    pub fn split(name: &str) -> Vec<String> {
        if name.is_ascii() { name_words(name) } else { text::words(&name.replace(APOSTROPHES, "").replace('.', "")) }
    }

    /// The words of a name.
    pub fn all(name: &str) -> Vec<Self> {
        if name.is_ascii() {
            return name_words(name).into_iter().map(|word| Self(vec![word])).collect();
        }
        let read = |word: &String| {
            let token = Token::new(word);
            let mut spellings = Vec::from([word.as_str(), &token.base, token.expanded()].map(fold));
            spellings.retain(|it| !it.is_empty());
            spellings.dedup();
            Self(spellings)
        };
        Self::split(name).iter().map(read).filter(|it| !it.0.is_empty()).collect()
    }

    /// The same, and the parts of a word with an apostrophe: "O'Hara" is also found as "O Hara".
    pub fn with_parts(name: &str) -> Vec<Self> {
        let mut words = Self::all(name);
        if name.contains(APOSTROPHES) {
            words.extend(Self::all(&name.replace(APOSTROPHES, " ")));
        }
        words
    }

    /// True if it shares a spelling with one of `words`.
    pub fn is_among(&self, words: &[Self]) -> bool {
        words.iter().any(|other| other.0.iter().any(|it| self.0.contains(it)))
    }
}

/// The folded numbers and name words of one query.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Subject {
    pub numbers: Vec<String>,
    /// As they were typed. Version 2 of the index has these.
    pub words: Vec<String>,
    pub spellings: Vec<Word>,
    /// A full date of birth: the year, the month and the day. An MRZ's year has two digits. It is not a term.
    pub born: Option<[u32; 3]>,
}

impl Subject {
    pub(crate) fn of(query: pb::Query) -> Self {
        let (person, vehicle) = (query.person.unwrap_or_default(), query.vehicle.unwrap_or_default());
        let mut names = person.names;
        let mut born = person.birth_date.and_then(|date| Some([date.year?, date.month?, date.day?]));
        let mut numbers = vec![
            query.any_number,
            query.document.unwrap_or_default().number,
            query.object.unwrap_or_default().number,
            person.national_number,
            vehicle.vin,
            vehicle.engine_number,
            vehicle.plate.unwrap_or_default().number,
        ];
        if !query.mrz.is_empty()
            && let Ok(zone) = mrz::parse_query(&query.mrz, REFERENCE_YEAR)
        {
            let date = zone.birth_date;
            born = born.or((date.year > 0 && date.month > 0 && date.day > 0)
                .then(|| [(date.year % 100).into(), date.month.into(), date.day.into()]));
            numbers.extend(zone.personal_numbers.into_iter().chain([zone.document_number]));
            names.extend(zone.primary.into_iter().chain(zone.secondary));
        }
        // "O'Hara" is also found as "O Hara".
        let split =
            |name: &str| if name.contains(APOSTROPHES) { words(&name.replace(APOSTROPHES, " ")) } else { Vec::new() };
        Self {
            born,
            numbers: numbers.iter().filter(|number| !number.is_empty()).map(|number| fold(number)).collect(),
            words: names.iter().flat_map(|name| name_words(name).into_iter().chain(split(name))).collect(),
            spellings: names.iter().flat_map(|name| Word::with_parts(name)).collect(),
        }
    }

    /// One for each query of a search.
    pub fn asked_in(record: &pb::AuditRecord) -> Vec<Self> {
        let asked = record.asked.as_slice();
        match record.operation.trim_start_matches("live-") {
            "search" => Vec::from_iter(pb::SearchRequest::decode(asked).unwrap_or_default().query.map(Self::of)),
            // Both requests have their queries in the same field.
            "search-batch" | "watch-list" => {
                let queries = pb::SearchBatchRequest::decode(asked).unwrap_or_default().queries;
                queries.into_iter().filter_map(|keyed| keyed.query).map(Self::of).collect()
            }
            _ => Vec::new(),
        }
    }

    /// False if the query has another full date of birth.
    pub fn may_be_born_on(&self, [year, month, day]: [u32; 3]) -> bool {
        self.born.is_none_or(|born| born == [year, month, day] || born == [year % 100, month, day])
    }

    pub fn contains(&self, other: &Self) -> bool {
        other.numbers.iter().all(|it| self.numbers.contains(it))
            && other.spellings.iter().all(|it| it.is_among(&self.spellings))
    }

    /// For each term, the keys of its spellings.
    pub(crate) fn keys(&self) -> impl Iterator<Item = Vec<u32>> {
        let numbers = self.numbers.iter().map(|number| Vec::from_iter(key(Field::Number, number)));
        numbers.chain(self.spellings.iter().map(|word| word.0.iter().filter_map(|it| key(Field::Name, it)).collect()))
    }
}

/// The live source of each remote alert that was disclosed.
pub fn sources(record: &pb::AuditRecord) -> impl Iterator<Item = &str> {
    record.disclosed.iter().filter_map(|it| Some(it.alert_id.split_once(':')?.0))
}

pub fn add_keys(record: &pb::AuditRecord, is_version_2: bool, keys: &mut Vec<u32>) {
    keys.extend(record.disclosed.iter().filter_map(|it| key(Field::Alert, &it.alert_id)));
    keys.extend(sources(record).filter_map(|source| key(Field::Source, source)));
    keys.extend(record.caller.as_ref().and_then(|it| key(Field::Authority, &it.authority)));
    if let Some(it) = &record.context {
        let terms =
            [(Field::Officer, &it.officer_ref), (Field::Case, &it.case_ref), (Field::Agreement, &it.agreement_id)];
        keys.extend(terms.into_iter().filter_map(|(field, text)| key(field, text)));
    }
    for mut subject in Subject::asked_in(record) {
        if is_version_2 {
            subject.spellings = vec![Word(subject.words.clone())];
        }
        keys.extend(subject.keys().flatten());
    }
}
