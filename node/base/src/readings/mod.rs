//! The names and numbers within the text of one field, such as "QK7730415 (FRA)" or "Brown (née Quenneby)".
//!
//! The node indexes and searches these readings beside the text as written. So a change of a rule needs a migration
//! that rebuilds the index.

mod name;
mod number;

pub use name::{is_link, is_title, names, untitled};
pub use number::{Number, craft_names, numbers};

/// True if the text has only ASCII letters and digits, as most numbers do.
pub fn is_plain(text: &str) -> bool {
    // Without an early exit it has no branches, which a mix of letters and digits would mispredict.
    text.bytes().fold(true, |all, byte| all & byte.is_ascii_alphanumeric())
}

/// The letters and digits, in capitals.
pub fn compact(text: &str) -> String {
    if is_plain(text) {
        return text.to_ascii_uppercase();
    }
    if text.is_ascii() {
        let mut compact = String::with_capacity(text.len());
        compact.extend(text.split(|next: char| !next.is_ascii_alphanumeric()));
        compact.make_ascii_uppercase();
        return compact;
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
