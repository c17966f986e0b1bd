//! Signatures: the values of index entries. They let a search assess a posting without reading its record.

use crate::{
    alert::LabelId,
    search::normalise::{
        country::Country,
        date::{BirthDate, Date},
        name::{self, Role, Token},
        number::NumberKind,
        phonetic::fingerprint::Sketch,
    },
};

/// Most tokens of one name in a signature: each of a name's may have two classes.
pub const TOKENS_MAX: usize = 2 * name::TOKENS_MAX;
/// Most names in one signature.
pub const NAMES_MAX: usize = 8;
/// Most of them that are spelt: each may stand in the record in another order too.
const SPELT_NAMES_MAX: usize = 2 * NAMES_MAX;
/// Most dates of birth in one signature.
pub const DATES_MAX: usize = 7;

/// The value of a number's posting.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NumberSignature {
    /// Decides visibility.
    pub label: LabelId,
    /// `None` when the alert has the number in several kinds.
    pub kind: Option<NumberKind>,
    /// Unknown when the alert does not say, or has several.
    pub country: Country,
}

impl NumberSignature {
    /// Eight bytes: label, kind, country.
    pub fn encode(self) -> Vec<u8> {
        let mut bytes = self.label.to_be_bytes().to_vec();
        bytes.push(self.kind.map_or(0, |kind| kind as u8));
        bytes.extend_from_slice(&self.country.0);
        bytes
    }

    /// `None` for bytes that are no signature.
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let (label, rest) = bytes.split_first_chunk::<4>()?;
        let (kind, country) = rest.split_first()?;
        Some(Self {
            label: u32::from_be_bytes(*label),
            kind: NumberKind::from_byte(*kind),
            country: Country(country.try_into().ok()?),
        })
    }

    /// One posting for two numbers of the same alert under the same key.
    pub fn merge(&mut self, other: Self) {
        if self.kind != other.kind {
            self.kind = None;
        }
        if self.country != other.country {
            self.country = Country::UNKNOWN;
        }
    }
}

/// What a signature keeps of one token.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TokenSign {
    letter: u8,
    /// Two bytes of its class.
    pub class: u16,
    /// The word itself; no word where the class alone decides.
    pub word: Sketch,
}

/// What a posting says of a person's nationality.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Nationality {
    /// None is stated.
    None,
    /// This one, under each name.
    Only(Country),
    /// This one, and under another name none.
    OrNone(Country),
    /// More than one, any of which may be asked for.
    Several,
}

impl Nationality {
    /// Of a name with these.
    pub fn of(nationalities: &[Country]) -> Self {
        match nationalities {
            [] => Self::None,
            [only] => Self::Only(*only),
            _ => Self::Several,
        }
    }

    /// Whether it is one of those `asked` for, under the name that goes best with them; `None` where one side does not say.
    pub fn agrees(self, asked: &[Country]) -> Option<bool> {
        let is_asked = |known: Country| asked.iter().any(|asked| asked.is_one_with(known));
        match self {
            _ if asked.is_empty() => None,
            Self::None => None,
            Self::Only(known) => Some(is_asked(known)),
            Self::OrNone(known) => is_asked(known).then_some(true),
            Self::Several => Some(true),
        }
    }

    fn or(self, other: Self) -> Self {
        match (self, other) {
            (one, other) if one == other => one,
            (Self::None, Self::Only(known) | Self::OrNone(known))
            | (Self::Only(known) | Self::OrNone(known), Self::None) => Self::OrNone(known),
            (Self::Only(one), Self::OrNone(other)) | (Self::OrNone(one), Self::Only(other)) if one == other => {
                Self::OrNone(one)
            }
            _ => Self::Several,
        }
    }

    /// Its country, and whether some name has none.
    fn parts(self) -> (Country, bool) {
        match self {
            Self::None => (Country::UNKNOWN, true),
            Self::Only(known) => (known, false),
            Self::OrNone(known) => (known, true),
            Self::Several => (Country::UNKNOWN, false),
        }
    }

    fn from_parts(known: Country, or_none: bool) -> Self {
        match (known, or_none) {
            (Country::UNKNOWN, true) => Self::None,
            (Country::UNKNOWN, false) => Self::Several,
            (known, true) => Self::OrNone(known),
            (known, false) => Self::Only(known),
        }
    }
}

/// The value of a name's posting.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NameSignature {
    /// Decides visibility.
    pub label: LabelId,
    /// b'M', b'F', or 0 for unknown or several.
    pub gender: u8,
    /// Of the names that have the key.
    pub nationality: Nationality,
    /// Every date of birth that goes with the name, sorted.
    pub dates: Vec<BirthDate>,
    /// False when `dates` does not say all, or a date says nothing about the name: dates then kill nothing.
    pub date_decides: bool,
    /// The tokens of each name of the alert that has the key, sorted; none when there are too many names to keep, and then
    /// kills nothing.
    pub names: Vec<Vec<TokenSign>>,
    /// Each name as it is spelt, where the list keeps that: see [`spelt`]. None when there are too many.
    pub spelt: Vec<u8>,
}

impl NameSignature {
    /// Label, gender and whether some name has no nationality, whether dates decide and how many they are, nationality;
    /// dates of four bytes; each name as the number of its tokens and seven bytes for each; the names as they are spelt.
    pub fn encode(&self) -> Vec<u8> {
        let dates = if self.date_decides { self.dates.as_slice() } else { &[] };
        let names: usize = self.names.iter().map(|name| 1 + TOKEN_BYTES * name.len()).sum();
        let mut bytes = Vec::with_capacity(HEAD_BYTES + 4 * dates.len() + names + self.spelt.len());
        bytes.extend_from_slice(&self.label.to_be_bytes());
        let (nationality, or_none) = self.nationality.parts();
        bytes.push(self.gender | if or_none { OR_NONE } else { 0 });
        bytes.push(u8::from(self.date_decides) | (dates.len() as u8) << 1);
        bytes.extend_from_slice(&nationality.0);
        for date in dates {
            bytes.extend_from_slice(&date_to_bytes(*date));
        }
        for name in &self.names {
            bytes.push(name.len() as u8);
            for token in name {
                bytes.push(token.letter);
                bytes.extend_from_slice(&token.class.to_be_bytes());
                bytes.extend_from_slice(&token.word.to_bytes());
            }
        }
        bytes.extend_from_slice(&self.spelt);
        bytes
    }

    /// One posting for two names of the same alert under the same key: it kills only what both would kill.
    pub fn merge(&mut self, other: Self) {
        let unknown = self.names.is_empty() || other.names.is_empty();
        if self.spelt.is_empty() || other.spelt.is_empty() {
            self.spelt.clear();
        } else if !split_spelt(&self.spelt).any(|name| name == &other.spelt[1..]) {
            // Two names that differ in their order alone are one in `names`, and two here: either may be joined.
            self.spelt.extend(other.spelt);
        }
        self.names.extend(other.names);
        self.names.sort_unstable();
        self.names.dedup();
        if unknown || self.names.len() > NAMES_MAX {
            self.names.clear();
        }
        if self.names.is_empty() || split_spelt(&self.spelt).count() > SPELT_NAMES_MAX {
            self.spelt.clear();
        }
        if self.gender != other.gender {
            self.gender = 0;
        }
        self.nationality = self.nationality.or(other.nationality);
        // No date at all agrees with every query a little: that cannot be said beside dates.
        self.date_decides &= other.date_decides && self.dates.is_empty() == other.dates.is_empty();
        self.dates.extend(other.dates);
        self.dates.sort_unstable();
        self.dates.dedup();
        self.date_decides &= self.dates.len() <= DATES_MAX;
    }
}

/// Label, gender, flags, nationality.
const HEAD_BYTES: usize = 9;
/// Beside the gender, which is a letter: some name has no nationality.
const OR_NONE: u8 = 0x80;
/// First letter, class, word.
const TOKEN_BYTES: usize = 7;

/// Marks a span of years where a month would stand; its length in years follows.
const SPAN: u8 = 0xff;

fn date_to_bytes(birth: BirthDate) -> [u8; 4] {
    let mut bytes = birth.date.to_bytes();
    if birth.is_span() {
        bytes[2] = SPAN;
        bytes[3] = (birth.year_to - birth.date.year).min(u16::from(u8::MAX)) as u8;
    }
    bytes
}

fn date_from_bytes(bytes: [u8; 4]) -> BirthDate {
    let date = Date::from_bytes(bytes);
    match date.month {
        SPAN => {
            let first = Date { month: 0, day: 0, ..date };
            BirthDate { date: first, year_to: first.year + u16::from(date.day) }
        }
        _ => BirthDate { date, year_to: date.year },
    }
}

impl TokenSign {
    /// Marks what does not count as a name: a particle, an initial, a second reading, a first half.
    const WEAK: u8 = 0x80;

    /// Marks a particle. Letters are of A to Z, which do not have this bit.
    const PARTICLE: u8 = 0x20;

    /// The signs of a token: one for each class, of which the first counts.
    pub fn of(token: &Token) -> impl Iterator<Item = Self> + '_ {
        let word = token.sketch();
        token.classes().enumerate().map(move |(at, class)| {
            let weak = if token.role == Role::Name && at == 0 { 0 } else { Self::WEAK };
            let particle = if token.role == Role::Particle { Self::PARTICLE } else { 0 };
            Self { letter: token.first_letter() | weak | particle, class: class.short(), word }
        })
    }

    /// The first letter; 0 for scripts without one.
    pub fn first_letter(self) -> u8 {
        self.letter & !(Self::WEAK | Self::PARTICLE)
    }

    /// It is left out at will: only the very word answers it.
    pub fn is_particle(self) -> bool {
        self.letter & Self::PARTICLE != 0
    }

    /// It identifies.
    pub fn identifies(self) -> bool {
        self.letter & Self::WEAK == 0
    }
}

/// Stands before a name that is spelt, where the number of another name's tokens would.
const SPELT: u8 = 0xff;

/// A name as it is spelt: a mark, then of each token its role, its length in bytes and its word. Nothing when a word is too
/// long for that.
pub fn spelt(tokens: &[Token]) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(1 + tokens.iter().map(|token| 2 + token.original.len()).sum::<usize>());
    bytes.push(SPELT);
    for token in tokens {
        let Ok(length) = u8::try_from(token.original.len()) else { return Vec::new() };
        bytes.extend_from_slice(&[token.role as u8, length]);
        bytes.extend_from_slice(token.original.as_bytes());
    }
    bytes
}

/// Names that are spelt one after the other, without their marks.
fn split_spelt(mut left: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::from_fn(move || {
        let name = left.split_first()?.1;
        let mut length = 0;
        while let [role, letters, ..] = &name[length..]
            && *role != SPELT
        {
            length = (length + 2 + usize::from(*letters)).min(name.len());
        }
        let (name, rest) = name.split_at(length);
        left = rest;
        Some(name)
    })
}

/// The tokens of a name that a posting spells, each word's made by `token`; `None` for bytes that are none.
pub fn tokens(mut spelt: &[u8], mut token: impl FnMut(&str) -> Token) -> Option<Vec<Token>> {
    let mut tokens = Vec::new();
    while let [role, length, rest @ ..] = spelt {
        let (word, rest) = rest.split_at_checked(usize::from(*length))?;
        let mut token = token(std::str::from_utf8(word).ok()?);
        token.role = Role::from_byte(*role)?;
        tokens.push(token);
        spelt = rest;
    }
    (tokens.len() <= TOKENS_MAX).then_some(tokens)
}

/// The value of a name's posting, read in place: a search looks at thousands.
#[derive(Debug, Clone, Copy)]
pub struct NameView<'a> {
    head: &'a [u8; HEAD_BYTES],
    dates: &'a [u8],
    names: &'a [u8],
    spelt: &'a [u8],
}

impl<'a> NameView<'a> {
    /// `None` for bytes that are no signature.
    pub fn new(bytes: &'a [u8]) -> Option<Self> {
        let (head, rest) = bytes.split_first_chunk::<HEAD_BYTES>()?;
        let (dates, names) = rest.split_at_checked(4 * usize::from(head[5] >> 1))?;
        let mut left = names;
        while !matches!(left, [] | [SPELT, ..]) {
            (_, left) = split_name(left)?;
        }
        let (names, spelt) = names.split_at(names.len() - left.len());
        Some(Self { head, dates, names, spelt })
    }

    /// Each name as the record spells it, for [`tokens`]; all or none.
    pub fn spelt(&self) -> impl Iterator<Item = &'a [u8]> + use<'a> {
        split_spelt(self.spelt)
    }

    /// b'M', b'F', or 0 for unknown or several.
    pub fn gender(&self) -> u8 {
        self.head[4] & !OR_NONE
    }

    /// Of its names.
    pub fn nationality(&self) -> Nationality {
        let known = Country([self.head[6], self.head[7], self.head[8]]);
        Nationality::from_parts(known, self.head[4] & OR_NONE != 0)
    }

    /// Every date of birth, where they decide; none when the person has none.
    pub fn dates(&self) -> Option<impl Iterator<Item = BirthDate> + use<'a>> {
        let dates = self.dates.as_chunks::<4>().0;
        (self.head[5] & 1 == 1).then(|| dates.iter().map(|date| date_from_bytes(*date)))
    }

    /// The tokens of each name; none when there were too many names to keep.
    pub fn names(&self) -> impl Iterator<Item = NameTokens<'a>> + use<'a> {
        let mut left = self.names;
        std::iter::from_fn(move || {
            let (name, rest) = split_name(left)?;
            left = rest;
            Some(NameTokens(name))
        })
    }
}

/// The tokens of one name, read in place: [`TOKENS_MAX`] at most.
#[derive(Debug, Clone, Copy)]
pub struct NameTokens<'a>(&'a [[u8; TOKEN_BYTES]]);

impl<'a> NameTokens<'a> {
    /// In order.
    pub fn iter(self) -> impl Iterator<Item = TokenSign> + use<'a> {
        self.0.iter().map(|[letter, a, b, word @ ..]| TokenSign {
            letter: *letter,
            class: u16::from_be_bytes([*a, *b]),
            word: Sketch::from_bytes(*word),
        })
    }
}

/// The first name, and what follows it.
fn split_name(names: &[u8]) -> Option<(&[[u8; TOKEN_BYTES]], &[u8])> {
    let (count, rest) = names.split_first().filter(|(count, _)| usize::from(**count) <= TOKENS_MAX)?;
    let (name, rest) = rest.split_at_checked(TOKEN_BYTES * usize::from(*count))?;
    Some((name.as_chunks::<TOKEN_BYTES>().0, rest))
}

/// The label of a posting's value, of numbers and names alike: visibility is decided before anything else is looked at.
pub fn label(bytes: &[u8]) -> Option<LabelId> {
    bytes.first_chunk::<4>().map(|label| u32::from_be_bytes(*label))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn signatures_come_back_from_their_bytes() {
        let number = NumberSignature { label: 70_000, kind: Some(NumberKind::Vin), country: Country(*b"GB\0") };
        assert_eq!(number.encode(), [0, 1, 17, 112, 4, b'G', b'B', 0]);
        assert_eq!(NumberSignature::decode(&number.encode()), Some(number));
        let date = Date { year: 1974, month: 8, day: 12 };
        let span = BirthDate { date: Date { year: 1970, month: 0, day: 0 }, year_to: 1975 };
        let name = NameSignature {
            label: 3,
            gender: b'F',
            nationality: Nationality::OrNone(Country(*b"GB\0")),
            dates: vec![span, BirthDate { date, year_to: 1974 }],
            date_decides: true,
            names: vec![
                vec![TokenSign { letter: b'A', class: 5, word: Sketch::of("ANNA") }],
                vec![
                    TokenSign { letter: b'A', class: 5, word: Sketch::of("ANNA") },
                    TokenSign { letter: b'E', class: 600, word: Sketch::NONE },
                ],
            ],
            spelt: Vec::new(),
        };
        let bytes = name.encode();
        assert_eq!(bytes[..17], [0, 0, 0, 3, b'F' | 0x80, 0b101, b'G', b'B', 0, 7, 178, 255, 5, 7, 182, 8, 12]);
        let view = NameView::new(&bytes).unwrap();
        assert_eq!((view.gender(), view.nationality()), (b'F', name.nationality));
        assert_eq!(view.dates().unwrap().collect::<Vec<_>>(), name.dates);
        assert_eq!(view.names().map(|name| name.iter().collect::<Vec<_>>()).collect::<Vec<_>>(), name.names);
        assert_eq!(label(&bytes), Some(3));
        assert_eq!(view.spelt().count(), 0);
        let names = ["Anna van der Berg", "J. Михайлов", "王小明"].map(|text| name::tokens([text]));
        let bytes = NameSignature { spelt: names.iter().flat_map(|name| spelt(name)).collect(), ..name }.encode();
        let view = NameView::new(&bytes).unwrap();
        assert_eq!(view.names().count(), 2);
        assert!(view.spelt().map(|name| tokens(name, Token::new)).eq(names.map(Some)));
        assert!(NameView::new(&bytes[..18]).is_none() && NameView::new(&bytes[..12]).is_none());
        assert_eq!(NumberSignature::decode(&[0; 7]), None);
    }

    #[test]
    fn two_names_under_one_key_kill_only_what_both_would_kill() {
        let birth = |year| BirthDate { date: Date { year, month: 8, day: 12 }, year_to: year };
        let name = |dates: &[BirthDate], nationality: &[u8; 3]| NameSignature {
            label: 3,
            gender: b'F',
            nationality: Nationality::Only(Country(*nationality)),
            dates: dates.to_vec(),
            date_decides: true,
            names: vec![vec![TokenSign { letter: b'A', class: 5, word: Sketch::of("ANNA") }]],
            spelt: Vec::new(),
        };
        let merged = |mut first: NameSignature, second| {
            first.merge(second);
            first
        };
        let two = merged(name(&[birth(1980)], b"GB\0"), name(&[birth(1970)], b"FR\0"));
        assert_eq!((two.dates.as_slice(), two.date_decides), ([birth(1970), birth(1980)].as_slice(), true));
        assert_eq!((two.nationality, two.names.len()), (Nationality::Several, 1));
        assert!(!merged(name(&[birth(1980)], b"GB\0"), name(&[], b"GB\0")).date_decides, "no date agrees with any");
        let gb = Country(*b"GB\0");
        let stateless = || NameSignature { nationality: Nationality::None, ..name(&[], b"GB\0") };
        let or_none = merged(name(&[], b"GB\0"), stateless()).nationality;
        assert_eq!(or_none, Nationality::OrNone(gb));
        assert_eq!(merged(stateless(), name(&[], b"GB\0")).nationality, or_none);
        let fr = Country(*b"FR\0");
        assert_eq!([or_none.agrees(&[gb]), or_none.agrees(&[fr]), or_none.agrees(&[])], [Some(true), None, None]);
        assert_eq!(Nationality::Only(gb).agrees(&[fr]), Some(false));
        assert_eq!([Nationality::None, Nationality::Several].map(|own| own.agrees(&[fr])), [None, Some(true)]);
        let many: Vec<BirthDate> = (1960..1967).map(birth).collect();
        assert!(!merged(name(&many, b"GB\0"), name(&[birth(1970)], b"GB\0")).date_decides, "too many to keep");

        let spelt = |word: &str| {
            let token = TokenSign { letter: b'M', class: 5, word: Sketch::of(word) };
            NameSignature { names: vec![vec![token]], ..name(&[birth(1980)], b"GB\0") }
        };
        let names = |words: &[&str]| {
            let spelt = words.iter().map(|word| spelt(word));
            spelt.reduce(merged).unwrap().names
        };
        assert_eq!(names(&["MOHAMED", "MUHAMMAD", "MOHAMED"]).len(), 2, "each name once");
        let many: Vec<String> = (0..=NAMES_MAX).map(|number| "A".repeat(number + 1)).collect();
        let many: Vec<&str> = many.iter().map(String::as_str).collect();
        assert_eq!(names(&many[1..]).len(), NAMES_MAX);
        assert_eq!(names(&many).len(), 0, "too many to keep");
    }
}
