//! Echoes the countries on a command line by name, so that a mistaken code is noticed.

use alert_base::party;
use alert_client::present::one_line;

/// "country NI is Nicaragua". `None` for an unknown country, which the node reports.
pub fn echo(what: &str, typed: &str) -> Option<String> {
    if let Some(caution) = party::caution(typed) {
        return Some(format!("{what} {caution}"));
    }
    let entry = party::resolve(typed)?;
    let is_name = entry.name().eq_ignore_ascii_case(typed.trim());
    Some(format!("{what} {} is {}", one_line(typed.trim()), if is_name { entry.code } else { entry.name() }))
}

/// "FR (France)" for any code or name of a country; an unknown one as it was typed.
pub fn named(typed: &str) -> String {
    party::resolve(typed).map_or_else(|| typed.to_owned(), |entry| format!("{} ({})", entry.code, entry.name()))
}
