//! Countries in the three-byte form that index values store.
//!
//! Alerts, queries and MRZs name countries by alpha-2, alpha-3 or the special codes of ICAO 9303. A search compares
//! states: a British passport of any class counts as British.

use crate::alert::party;

/// A country or organisation in its one form: up to three characters, padded with zero bytes; all zero = unknown.
/// Longer codes are kept as three bytes of their hash, which no code of letters and digits can equal; codes that name no
/// state of today as a one and two bytes of theirs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, serde::Serialize, serde::Deserialize)]
pub struct Country(pub [u8; 3]);

/// The first byte of a code that nobody knows, and of one of a state that has split.
const NO_STATE: u8 = 1;

impl Country {
    /// Not stated.
    pub const UNKNOWN: Country = Country([0; 3]);

    /// From a code in any of the known forms. One that names no state of today contradicts none.
    pub fn new(code: &str) -> Self {
        let Some(entry) = party::lookup(code) else { return Self::no_state(code) };
        // What a state that split has issued, and its people, are of others now.
        if entry.kind == party::PartyKind::Withdrawn && entry.state == entry.code {
            return Self::no_state(entry.code);
        }
        // ICAO 9303: stateless persons, refugees, and persons of unspecified nationality.
        if matches!(entry.code, "XXA" | "XXB" | "XXC" | "XXX") {
            return Self::UNKNOWN;
        }
        let code = entry.state;
        if code.len() <= 3 {
            let mut bytes = [0; 3];
            bytes[..code.len()].copy_from_slice(code.as_bytes());
            return Self(bytes);
        }
        let hash = blake3::hash(code.as_bytes());
        let bytes = hash.as_bytes();
        Self([bytes[0] | 0x80, bytes[1], bytes[2]])
    }

    fn no_state(code: &str) -> Self {
        let code = code.trim_matches([' ', '<']).to_ascii_uppercase();
        if code.is_empty() {
            return Self::UNKNOWN;
        }
        let [first, second, ..] = *blake3::hash(code.as_bytes()).as_bytes();
        Self([NO_STATE, first, second])
    }

    /// From an optional party.
    pub fn of(party: Option<&crate::pb::Party>) -> Self {
        party.map_or(Self::UNKNOWN, |party| Self::new(&party.code))
    }

    /// It names a state or organisation of today.
    pub fn is_known(self) -> bool {
        self.0[0] > NO_STATE
    }

    /// Both known, and different.
    pub fn conflicts(self, other: Self) -> bool {
        self.is_known() && other.is_known() && !self.is_one_with(other)
    }

    /// Both stated, and different, whether they name states of today or not: a passport of Yugoslavia is none of another
    /// state with the same number.
    pub fn is_apart_from(self, other: Self) -> bool {
        self != Self::UNKNOWN && other != Self::UNKNOWN && !self.is_one_with(other)
    }

    /// The same, or told apart by some papers and not by others: passports of Bermuda may say `GBD`, those of Hong Kong
    /// say `CHN`.
    pub fn is_one_with(self, other: Self) -> bool {
        self == other || self.issuer() == other.issuer()
    }

    /// Whose code the papers of a territory may have.
    fn issuer(self) -> Self {
        match &self.0 {
            b"AI\0" | b"BM\0" | b"FK\0" | b"GI\0" | b"GS\0" | b"IO\0" | b"KY\0" | b"MS\0" | b"PN\0" | b"SH\0"
            | b"TC\0" | b"VG\0" | b"GG\0" | b"IM\0" | b"JE\0" => Self(*b"GB\0"),
            b"HK\0" | b"MO\0" => Self(*b"CN\0"),
            _ => self,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn territories_whose_papers_are_british_are_those_of_the_table() {
        use party::PartyKind::{CrownDependency, OverseasTerritory};
        let letters = || (b'A'..=b'Z').map(char::from);
        for code in letters().flat_map(|first| letters().map(move |second| format!("{first}{second}"))) {
            let Some(entry) = party::lookup(&code).filter(|entry| entry.state != "GB") else { continue };
            let is_british = matches!(entry.kind, CrownDependency | OverseasTerritory);
            assert_eq!(Country::new(&code).is_one_with(Country::new("GB")), is_british, "{code}");
        }
    }

    #[test]
    fn the_forms_of_one_country_are_equal() {
        assert_eq!(Country::new("DEU"), Country::new("de"));
        assert_eq!(Country::new("D"), Country::new("DE"));
        assert_eq!(Country::new("D<<"), Country::new("DE"));
        assert_eq!(Country::new("GBR"), Country::new("GBD"));
        assert_eq!(Country::new("UTO"), Country(*b"UTO"));
        assert_ne!(Country::new("AUT"), Country::new("AUS"));
        assert!(!Country::new("XXX").is_known() && !Country::new("XXB").is_known());
        for (territory, printed) in [("BM", "GBD"), ("JE", "GBR"), ("HK", "CHN")] {
            assert!(!Country::new(territory).conflicts(Country::new(printed)), "{territory}");
        }
        assert!(Country::new("BM").conflicts(Country::new("CN")));
        assert!(Country::new("EUROPOL").is_known() && Country::new("EUROPOL") != Country::new("EU"));
        for nowhere in ["NO-SUCH-PARTY", "ZZZ", "SUN", "YU"] {
            assert!(!Country::new(nowhere).is_known(), "{nowhere}");
        }
        assert!(!Country::new("").conflicts(Country::new("FR")) && Country::new("IT").conflicts(Country::new("FR")));
        for (one, other, are_apart) in
            [("YUG", "GB", true), ("ZZZ", "GB", true), ("YUG", "yu", false), ("", "GB", false), ("<<<", "YU", false)]
        {
            assert_eq!(Country::new(one).is_apart_from(Country::new(other)), are_apart, "{one} {other}");
            assert!(!Country::new(one).conflicts(Country::new(other)), "{one} {other}");
        }
    }
}
