//! The names and numbers within the text of one field, such as "QK7730415 (FRA)" or "Brown (née Quenneby)".
//!
//! The node indexes and searches these readings beside the text as written. So a change of a rule needs a migration
//! that rebuilds the index.

mod name;
mod number;

pub use name::{is_link, is_title, names, untitled};
pub use number::{Number, craft_names, numbers};

/// The letters and digits, in capitals.
pub fn compact(text: &str) -> String {
    if text.is_ascii() {
        let mut compact = text.as_bytes().to_ascii_uppercase();
        compact.retain(u8::is_ascii_alphanumeric);
        return String::from_utf8(compact).expect("it is ASCII");
    }
    text.chars().filter(|next| next.is_alphanumeric()).flat_map(char::to_uppercase).collect()
}

/// True for a date that programs write when they have none, such as 1 January 1900.
pub fn is_placeholder_date(year: Option<u32>, month: Option<u32>, day: Option<u32>) -> bool {
    matches!(
        (year, month, day),
        (Some(1899), Some(12), Some(30 | 31)) | (Some(..=1901), None | Some(1), None | Some(1))
    )
}
