//! Recognises well-known sanctions lists that have no reader, so that the error can name them.

use crate::{Error, signature};

const CONVERTED: &str = "its format is not supported; sync its FollowTheMoney edition instead";
const REPLACED: &str = "its format is not supported; sync the UK Sanctions List, which replaced it";
/// The root element or the header is within so many characters.
const START_CHARACTERS: usize = 1500;

pub(super) fn refuse(head: &str) -> Result<(), Error> {
    let start = head.trim_start().chars().take(START_CHARACTERS).collect::<String>().to_lowercase();
    let mut tags = start.split('<').skip(1).filter(|tag| start.starts_with('<') && !tag.starts_with(['?', '!']));
    let root = tags.next().and_then(|tag| tag.split(|next: char| next == '>' || next.is_whitespace()).next());
    let cells: Vec<_> = start.lines().take(2).flat_map(|line| line.split([',', ';', '|'])).collect();
    let has = |name: &str| cells.iter().any(|cell| cell.trim_matches([' ', '"']) == name);
    let has_no_header = cells.first().is_some_and(|first| first.parse::<u32>().is_ok());
    let (name, advice) =
        if matches!(root, Some("sdnlist" | "sanctions" | "sanctionsdata")) || has_no_header && has("-0-") {
            ("an OFAC sanctions list", CONVERTED)
        } else if root == Some("export") && start.contains("europa.ec/fpi")
            || has("entity_logicalid")
            || has("entity_logical_id")
        {
            ("the EU financial sanctions list", CONVERTED)
        } else if root == Some("arrayoffinancialsanctionstarget") || has("name 6") && has("group type") {
            ("the OFSI Consolidated List", REPLACED)
        } else {
            return Ok(());
        };
    Err(signature::unsupported(name, advice))
}
