//! Validation errors (`Fault` in the API): their stable codes and their constructors.

use crate::pb::Fault;

/// Something that must be there is not.
pub const REQUIRED: &str = "REQUIRED";
/// A number or date outside its range.
pub const OUT_OF_RANGE: &str = "OUT_OF_RANGE";
/// A value that its code list does not hold.
pub const UNKNOWN_CODE: &str = "UNKNOWN_CODE";
/// A value that its code list keeps for old records only.
pub const WITHDRAWN_CODE: &str = "WITHDRAWN_CODE";
/// A code that names another list than its field takes.
pub const WRONG_LIST: &str = "WRONG_LIST";
/// A party code that is neither ISO 3166, ICAO 9303 nor an organisation's.
pub const UNKNOWN_PARTY: &str = "UNKNOWN_PARTY";
/// A text longer than its limit.
pub const TOO_LONG: &str = "TOO_LONG";
/// A list longer than its limit, or a record larger than its limit.
pub const TOO_MANY: &str = "TOO_MANY";
/// A record larger than its limit.
pub const TOO_LARGE: &str = "TOO_LARGE";
/// A text that is not of the form asked for.
pub const BAD_FORMAT: &str = "BAD_FORMAT";
/// Control or other characters that no text may hold.
pub const BAD_CHARACTER: &str = "BAD_CHARACTER";
/// Two fields that contradict each other.
pub const INCONSISTENT: &str = "INCONSISTENT";
/// The same thing twice.
pub const DUPLICATE: &str = "DUPLICATE";
/// A check digit that does not agree; always a warning.
pub const CHECK_DIGIT: &str = "CHECK_DIGIT";
/// Possible, but rarely right; always a warning.
pub const UNUSUAL: &str = "UNUSUAL";
/// UTF-8 that was read in another encoding and saved again; always a warning.
pub const DOUBLE_ENCODED: &str = "DOUBLE_ENCODED";
/// A name in which a conversion replaced letters with question marks or boxes; always a warning.
pub const LOST_CHARACTERS: &str = "LOST_CHARACTERS";
/// A number that a spreadsheet has reformatted, such as 5.33191E+08; always a warning.
pub const SPREADSHEET_NUMBER: &str = "SPREADSHEET_NUMBER";
/// As a warning: the alert is stored under a decision about another alert, subject or category. As an error: the
/// bureau has cancelled, erased or transferred the alert of this entry, so it is not stored.
pub const HELD_BACK: &str = "HELD_BACK";
/// As the error [`HELD_BACK`], but the entry has a new reference and no warrant, so it may be a new case.
pub const MAYBE_RENUMBERED: &str = "MAYBE_RENUMBERED";
/// The alert is stored with limits of its audience that the bureau has set, and its list lacks; always a warning.
pub const LIMITS_KEPT: &str = "LIMITS_KEPT";
/// A new restriction also applies to other stored alerts; always a warning.
pub const ALSO_RESTRICTED: &str = "ALSO_RESTRICTED";
/// It should, but cannot before feature version 6; always a warning.
pub const STILL_SHOWN: &str = "STILL_SHOWN";
/// A lifted restriction stays for the subject that the alert had before; always a warning.
pub const STILL_RESTRICTED: &str = "STILL_RESTRICTED";
/// The write has ended or changed an alert with open hits, whose reporters get a notice; always a warning.
pub const OPEN_HITS: &str = "OPEN_HITS";
/// The two-officer rule covers the write, so it must be drafted, submitted and approved.
pub const APPROVAL_REQUIRED: &str = "APPROVAL_REQUIRED";
/// A reverted alert lacks parts that its earlier version had; always a warning.
pub const NOT_RESTORED: &str = "NOT_RESTORED";
/// Short of the minimum fields of its category and source.
pub const MINIMUM_FIELD: &str = "MINIMUM_FIELD";
/// A change of rules that stored records or indexes could not follow.
pub const FORBIDDEN_CHANGE: &str = "FORBIDDEN_CHANGE";

/// Something that blocks. `message` quotes no personal data.
pub fn fault(path: impl Into<String>, code: &str, message: impl Into<String>) -> Fault {
    Fault { field_path: path.into(), code: code.into(), message: message.into(), warning: false }
}

/// Something worth a look that never blocks.
pub fn warning(path: impl Into<String>, code: &str, message: impl Into<String>) -> Fault {
    Fault { warning: true, ..fault(path, code, message) }
}

/// True when anything in the list blocks.
pub fn blocks(faults: &[Fault]) -> bool {
    faults.iter().any(|fault| !fault.warning)
}
