//! Signatures: the values of number postings. They let a search assess a posting without reading its record.

use crate::{
    alert::LabelId,
    search::normalise::{country::Country, number::NumberKind},
};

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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn signatures_come_back_from_their_bytes() {
        let number = NumberSignature { label: 70_000, kind: Some(NumberKind::Vin), country: Country(*b"GB\0") };
        assert_eq!(number.encode(), [0, 1, 17, 112, 4, b'G', b'B', 0]);
        assert_eq!(NumberSignature::decode(&number.encode()), Some(number));
        assert_eq!(NumberSignature::decode(&[0; 7]), None);
    }
}
