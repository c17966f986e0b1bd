//! The wording of the state machine's rejections.
//!
//! A rejection is stored in the deduplication table, which counts in the state hash. Its text must therefore be the same
//! in every release. Callers get a clearer text from this table.

use alert_core::{
    alert::fault::{APPROVAL_REQUIRED, HELD_BACK, MAYBE_RENUMBERED, fault},
    pb,
    state::approval,
};

/// The stored text and the text for callers.
const WORDING: &[(&str, &str)] = &[
    (
        "later than the latest end that the rules allow",
        "the new expiry is later than the latest expiry that the rules allow",
    ),
    ("the alert ends no later than it does already", "the new expiry must be later than the current expiry"),
    ("whoever submitted an alert does not approve it", "the officer who submitted an alert cannot approve it"),
    (
        "both officers must be verified in the same way; reject the alert, and submit it again",
        "both officers must be verified in the same way, or they may be one person: approve it through the same \
         provider and application as the submission, or reject it and submit it again. With a preset in the officer \
         policy, only the provider must be the same",
    ),
    ("the alert's record names no such attachment", "the alert does not refer to this attachment"),
    ("not all of the attachment has arrived", "the upload is incomplete: some chunks are missing"),
    ("the content has another hash", "the uploaded content does not match the hash"),
    ("an alert is not linked to itself", "an alert cannot be linked to itself"),
    ("no such alert in force", "the parent alert does not exist, has ended, or belongs to another owner"),
    (
        "its alert has ended here: a higher source version begins a new one, or whoever creates it anew",
        "the alert with this source reference has ended: import a higher source version, or create the alert again",
    ),
    (
        "the alert would have ended already, by its decision, its parent, its period or its owner's wish",
        "the alert would already have expired, because of its decision, its parent, its retention period or its requested expiry",
    ),
];

/// The text that callers get for the stored text of a `Rejection::Invalid`.
pub(super) fn wording(stored: String) -> String {
    WORDING.iter().find(|(text, _)| *text == stored).map_or(stored, |(_, wording)| (*wording).to_owned())
}

/// The code of its fault.
pub(super) fn code(stored: &str) -> &'static str {
    if approval::is_refusal(stored) { APPROVAL_REQUIRED } else { "INVALID" }
}

pub(super) fn held_back(is_guess: bool) -> pb::Fault {
    let (code, cause) = if is_guess {
        (MAYBE_RENUMBERED, "it replaces an entry that the bureau has ended, with the same subject, category and dates")
    } else {
        (HELD_BACK, "the bureau has cancelled, erased or transferred the alert of this entry")
    };
    let remedy = "to issue it, put it as a new alert, without any 'sync:' keyword";
    fault("core.source", code, format!("{cause}, so no list stores it; {remedy}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_state_machine_still_stores_these_texts() {
        let source = [
            include_str!("../../../core/src/alert/retention.rs"),
            include_str!("../../../core/src/state/commands/amend.rs"),
            include_str!("../../../core/src/state/commands/attachments.rs"),
            include_str!("../../../core/src/state/commands/links.rs"),
            include_str!("../../../core/src/state/commands/upsert.rs"),
        ]
        .concat();
        for (stored, shown) in WORDING {
            assert!(source.contains(&format!("\"{stored}\"")), "nodes of two releases would diverge: {stored}");
            assert_eq!(wording((*stored).to_owned()), *shown);
        }
    }
}
