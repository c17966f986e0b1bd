//! The few values from which the test makes alerts, and the callers that read them.

use std::fmt;

/// The owning authorities.
pub const BUREAUX: [&str; 2] = ["nca", "btp"];
pub const SOURCES: [&str; 2] = ["UK", "BILATERAL"];
/// Surnames with their years of birth.
pub const NAMES: [(&str, u32); 3] = [("Aldersyde", 1961), ("Wexlowe", 1974), ("Tarnwick", 1988)];
pub const PASSPORTS: [&str; 3] = ["622334455", "907654321", "513792468"];

/// Hours since the start of a sequence.
pub type Hour = u64;

/// The place of an alert among its owner's references.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Key {
    pub list: ListId,
    pub reference: u8,
}

/// One source of one owner.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ListId {
    pub owner: &'static str,
    pub source: &'static str,
}

/// Indexes into [`NAMES`] and [`PASSPORTS`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Subject {
    pub name: usize,
    pub passport: Option<usize>,
}

impl Subject {
    pub fn shares_number(self, other: Self) -> bool {
        self.passport.is_some() && self.passport == other.passport
    }

    /// Not transitive.
    pub fn is_same(self, other: Self) -> bool {
        self.name == other.name || self.shares_number(other)
    }
}

/// In the order of the default rules' priority.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Category {
    Arrest,
    Refusal,
    Missing,
    Covert,
    Locate,
}

impl Category {
    pub const ALL: [Self; 5] = [Self::Arrest, Self::Refusal, Self::Missing, Self::Covert, Self::Locate];

    pub fn code(self) -> &'static str {
        ["arrest", "refusal-of-entry", "missing", "discreet-check", "locate"][self as usize]
    }

    /// True if it has the higher priority, and the default rules do not let the two coexist.
    pub fn outranks(self, other: Self) -> bool {
        self < other
            && (self == Self::Covert || other == Self::Covert || (self, other) == (Self::Refusal, Self::Locate))
    }
}

/// A set of [`barrier`]s.
pub type Barriers = u8;

/// The fields that narrow an alert's audience.
pub mod barrier {
    use super::Barriers;

    pub const DENY_FR: Barriers = 1;
    pub const DENY_DE: Barriers = 2;
    /// The allow list omits the country.
    pub const OMIT_FR: Barriers = 4;
    pub const OMIT_DE: Barriers = 8;
    /// Handling codes.
    pub const LAW_ENFORCEMENT: Barriers = 16;
    pub const COUNTER_TERRORISM: Barriers = 32;
    /// The purposes omit border control.
    pub const POLICE_ONLY: Barriers = 64;
    /// The purposes omit police checks.
    pub const BORDER_ONLY: Barriers = 128;

    pub const ALLOW: Barriers = OMIT_FR | OMIT_DE;
    /// No alert has both.
    pub const PURPOSES: Barriers = POLICE_ONLY | BORDER_ONLY;

    pub fn names(barriers: Barriers) -> String {
        let all = [
            "deny-FR",
            "deny-DE",
            "omit-FR",
            "omit-DE",
            "law-enforcement",
            "counter-terrorism",
            "police-only",
            "border-only",
        ];
        (0..8).filter(|bit| barriers >> bit & 1 == 1).map(|bit| format!(" {}", all[bit])).collect()
    }
}

/// A line of a list, or the content of an alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Content {
    pub key: Key,
    pub subject: Subject,
    pub category: Category,
    pub warrant: Option<u8>,
    pub barriers: Barriers,
    /// It has that warning marker.
    pub is_armed: bool,
    /// The last digit of the owner's telephone number, which decides nothing.
    pub phone: u8,
    pub start: Option<Hour>,
    pub end: Option<Hour>,
    /// The source version; 0 in a source without versions.
    pub version: u64,
}

impl Content {
    /// The barrier that takes a denied country off the allow list, or 0. No record may be written with it in both.
    pub fn allowed_and_denied(&self) -> Barriers {
        use barrier::*;
        match self.barriers & ALLOW {
            OMIT_DE if self.barriers & DENY_FR != 0 => OMIT_FR,
            OMIT_FR if self.barriers & DENY_DE != 0 => OMIT_DE,
            _ => 0,
        }
    }

    pub fn is_same_case(&self, other: &Self) -> bool {
        self.warrant == other.warrant && (self.warrant.is_some() || self.start == other.start)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reader {
    /// The role `search`, for police checks.
    Officer,
    /// The role `search-open`, for border control.
    Desk,
    /// A partner, for border control.
    France,
    /// A partner, for police checks.
    Germany,
}

impl Reader {
    pub const ALL: [Self; 4] = [Self::Officer, Self::Desk, Self::France, Self::Germany];
}

/// The variable part of a partner's agreement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Terms {
    pub excluded: Option<Category>,
    pub covert: bool,
    /// It covers the handling code `law-enforcement-only`.
    pub law_enforcement: bool,
}

impl Terms {
    pub const FRANCE: Self = Self { excluded: None, covert: false, law_enforcement: false };
    pub const GERMANY: Self = Self { excluded: Some(Category::Refusal), covert: true, law_enforcement: true };
}

/// A search for one name with its date of birth, or for one passport.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Query {
    Name(usize),
    Passport(usize),
}

impl Query {
    pub fn all_for(subject: Subject) -> impl Iterator<Item = Self> {
        [Self::Name(subject.name)].into_iter().chain(subject.passport.map(Self::Passport))
    }

    pub fn matches(self, subject: Subject) -> bool {
        match self {
            Self::Name(name) => subject.name == name,
            Self::Passport(passport) => subject.passport == Some(passport),
        }
    }
}

impl fmt::Display for Query {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Name(name) => out.write_str(NAMES[name].0),
            Self::Passport(passport) => write!(out, "P{passport}"),
        }
    }
}

impl fmt::Display for ListId {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}/{}", self.owner, self.source)
    }
}

impl fmt::Display for Content {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}/{}", self.key.list, self.key.reference)?;
        Query::all_for(self.subject).try_for_each(|it| write!(out, " {it}"))?;
        write!(out, " {}{}", self.category.code(), barrier::names(self.barriers))?;
        out.write_str(if self.is_armed { " armed" } else { "" })?;
        let numbers = [
            ("warrant", self.warrant.map(u64::from)),
            ("phone", Some(self.phone.into())),
            ("start", self.start),
            ("end", self.end),
            ("version", Some(self.version)),
        ];
        numbers.into_iter().try_for_each(|(name, value)| match value {
            Some(value @ 1..) => write!(out, " {name}={value}"),
            _ => Ok(()),
        })
    }
}
