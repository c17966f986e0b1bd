//! Zero-based field offsets for each MRZ format (ICAO 9303 parts 4 to 7, and French identity cards).

use super::Format;

/// (line, first character, one past the last).
pub type Field = (usize, usize, usize);

/// The fields of one format.
#[derive(Debug)]
pub struct Layout {
    pub line_chars: usize,
    pub code: Field,
    pub issuer: Field,
    pub names: Field,
    /// Where they do not follow the surname.
    pub forenames: Option<Field>,
    /// Its check digit follows it, as after the dates.
    pub number: Field,
    pub nationality: Field,
    pub birth: Field,
    pub gender: Field,
    /// Empty where the format has none.
    pub expires: Field,
    /// The optional data that a long number runs into.
    pub optional: Field,
    pub long_numbers: bool,
    /// Where many states print the number that they give to a person.
    pub personal: &'static [Field],
    /// The parts under the composite check digit, and where that stands; visas have none.
    pub composite: Option<(&'static [Field], Field)>,
}

const TD1: Layout = Layout {
    line_chars: 30,
    code: (0, 0, 2),
    issuer: (0, 2, 5),
    names: (2, 0, 30),
    forenames: None,
    number: (0, 5, 14),
    nationality: (1, 15, 18),
    birth: (1, 0, 6),
    gender: (1, 7, 8),
    expires: (1, 8, 14),
    optional: (0, 15, 30),
    long_numbers: true,
    personal: &[(0, 15, 30), (1, 18, 29)],
    composite: Some((&[(0, 5, 30), (1, 0, 7), (1, 8, 15), (1, 18, 29)], (1, 29, 30))),
};

const TD2: Layout = Layout {
    line_chars: 36,
    code: (0, 0, 2),
    issuer: (0, 2, 5),
    names: (0, 5, 36),
    forenames: None,
    number: (1, 0, 9),
    nationality: (1, 10, 13),
    birth: (1, 13, 19),
    gender: (1, 20, 21),
    expires: (1, 21, 27),
    optional: (1, 28, 35),
    long_numbers: true,
    personal: &[(1, 28, 35)],
    composite: Some((&[(1, 0, 10), (1, 13, 20), (1, 21, 35)], (1, 35, 36))),
};

const TD3: Layout = Layout {
    line_chars: 44,
    names: (0, 5, 44),
    optional: (1, 28, 42),
    long_numbers: false,
    personal: &[(1, 28, 42)],
    composite: Some((&[(1, 0, 10), (1, 13, 20), (1, 21, 43)], (1, 43, 44))),
    ..TD2
};

const MRV_A: Layout = Layout { optional: (1, 28, 44), personal: &[], composite: None, ..TD3 };

const MRV_B: Layout = Layout { optional: (1, 28, 36), long_numbers: false, personal: &[], composite: None, ..TD2 };

/// The end of the first line says where the card was made.
const FRENCH: Layout = Layout {
    names: (0, 5, 30),
    forenames: Some((1, 13, 27)),
    number: (1, 0, 12),
    // Only citizens have one.
    nationality: (0, 2, 5),
    birth: (1, 27, 33),
    gender: (1, 34, 35),
    expires: (1, 36, 36),
    long_numbers: false,
    personal: &[],
    composite: Some((&[(0, 0, 36), (1, 0, 35)], (1, 35, 36))),
    ..TD2
};

/// The fields of `format`.
pub const fn layout(format: Format) -> &'static Layout {
    match format {
        Format::Td1 => &TD1,
        Format::Td2 => &TD2,
        Format::Td3 => &TD3,
        Format::MrvA => &MRV_A,
        Format::MrvB => &MRV_B,
        Format::French => &FRENCH,
    }
}
