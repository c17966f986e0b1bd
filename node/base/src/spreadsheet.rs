//! Detects numbers that a spreadsheet has reformatted. No search finds such a number.

/// What spreadsheets put in a cell that they cannot compute or display.
const CELL_ERRORS: [&str; 7] = ["#N/A", "#NAME?", "#VALUE!", "#REF!", "#NUM!", "#DIV/0!", "#NULL!"];
/// Shorter numbers that end in ".0" may be real, such as a part's revision.
const FLOAT_DIGITS_MIN: usize = 5;

/// True if a spreadsheet has reformatted the number: it [`is_rounded`], has a decimal ending ("533190426.0"), or is an
/// error value ("#VALUE!").
pub fn is_spreadsheet_number(text: &str) -> bool {
    let text = text.trim();
    let has_decimal_ending = text.split_once(['.', ',']).is_some_and(|(whole, fraction)| {
        whole.len() >= FLOAT_DIGITS_MIN && is_digits(whole) && matches!(fraction, "0" | "00")
    });
    is_rounded(text) || has_decimal_ending || CELL_ERRORS.contains(&text)
}

/// True if `text` has a number in scientific notation ("5.33191E+08"), whose last digits are lost.
pub fn is_rounded(text: &str) -> bool {
    if text.as_bytes().windows(4).any(|part| matches!(part, [b'0'..=b'9' | b'.', b'E' | b'e', b'+', b'0'..=b'9'])) {
        return true;
    }
    // Without the plus sign only a whole text with decimals counts: "12E345" and "AB1.2E3" may be serial numbers.
    let Some((mantissa, exponent)) = text.trim().split_once(['E', 'e']) else { return false };
    is_digits(exponent.strip_prefix('-').unwrap_or(exponent))
        && mantissa
            .split_once(['.', ','])
            .is_some_and(|(whole, fraction)| whole.len() == 1 && is_digits(whole) && is_digits(fraction))
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rounded_number_is_found_among_words() {
        assert!(["passport 5.33e+08 (expired)", "SWE-533.19E+06", "5.E+08"].into_iter().all(is_rounded));
        assert!(!["FRANCE+SPAIN 12AB34567", "712345678.0"].into_iter().any(is_rounded));
    }

    #[test]
    fn reformatted_numbers_are_told_from_serial_numbers() {
        for mangled in ["7.12345E+08", "7,12345e+08", " 7E+11 ", "7.1E11", "1.2E-05", "712345678.0", "#VALUE!"] {
            assert!(is_spreadsheet_number(mangled), "{mangled}");
        }
        for real in ["712345678", "12E345", "1E-5", "E+08", "AB1.2E3", "712.345.000", "712,345,000", "12.0", "#12", ""]
        {
            assert!(!is_spreadsheet_number(real), "{real}");
        }
    }
}
