//! Formats small API values as text.

use std::mem::take;

use alert_proto::v1 as pb;

use super::{details::inline, one_line};

/// A coded value as words: "suicide-risk" becomes "suicide risk".
pub(super) fn code(code: &Option<pb::Code>) -> Option<String> {
    code.as_ref().filter(|code| !code.value.is_empty()).map(|code| code_words(&code.value))
}

pub(super) fn code_words(value: &str) -> String {
    value.replace(['-', '_'], " ")
}

/// The parts that are not empty, with `separator` between them.
pub(super) fn joined(parts: impl IntoIterator<Item = String>, separator: &str) -> String {
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(separator)
}

/// A coded value as shouted words.
pub(super) fn loud(value: &Option<pb::Code>) -> Option<String> {
    code(value).map(|words| words.to_uppercase())
}

/// Formats a country or organisation as its code.
pub fn party(party: &pb::Party) -> String {
    party.code.clone()
}

/// Formats a country or organisation as its code and name: "NI (Nicaragua)". An unknown code is shown alone.
pub fn country(party: &pb::Party) -> String {
    match alert_base::party::lookup(&party.code) {
        Some(entry) => format!("{} ({})", party.code, entry.name()),
        None => party.code.clone(),
    }
}

/// Formats a date of birth: "1990-05-17", "circa 1990", "1988 to 1992". Takes what it shows out of `born`.
pub(super) fn birth_date(born: &mut pb::BirthDate) -> String {
    let until = born.year_to.take().map(|year| format!("to {year}"));
    let qualifier =
        code(&born.qualifier.take()).filter(|word| word != "exact" && !(word == "range" && until.is_some()));
    let day = match (born.year.take(), born.month.take(), born.day.take()) {
        (None, None, None) if !born.as_given.is_empty() => take(&mut born.as_given),
        (year, month, day) => date(year, month, day),
    };
    joined([qualifier.unwrap_or_default(), day, until.unwrap_or_default()], " ")
}

/// Formats a partial date: "1990-05-17", "1990-05", "1990", "????-05-17".
pub fn date(year: Option<u32>, month: Option<u32>, day: Option<u32>) -> String {
    match (year, month, day) {
        (None, None, None) => "unknown".to_owned(),
        (Some(year), None, None) => format!("{year:04}"),
        (Some(year), Some(month), None) => format!("{year:04}-{month:02}"),
        (year, month, day) => {
            let part = |part: Option<u32>, width| part.map_or("?".repeat(width), |part| format!("{part:0width$}"));
            format!("{}-{}-{}", part(year, 4), part(month, 2), part(day, 2))
        }
    }
}

/// Formats a timestamp in UTC to the minute: "2026-03-04 05:06 UTC".
pub fn time(time: &prost_types::Timestamp) -> String {
    let nanos = time.nanos.clamp(0, 999_999_999);
    match jiff::Timestamp::new(time.seconds, nanos) {
        Ok(time) => time.strftime("%Y-%m-%d %H:%M UTC").to_string(),
        Err(_) => format!("{} s after 1970", time.seconds),
    }
}

/// Formats a name with its surnames in capitals: "Anna Maria BERG".
pub fn name(form: &pb::NameForm) -> String {
    if form.parts.is_empty() {
        return form.full_text.clone();
    }
    let is_surname = |part: &pb::NamePart| part.kind.as_ref().is_some_and(|kind| kind.value.ends_with("surname"));
    let (surnames, others): (Vec<_>, Vec<_>) = form.parts.iter().partition(|part| is_surname(part));
    let mut words: Vec<String> = others.iter().map(|part| part.text.clone()).collect();
    words.extend(surnames.iter().map(|part| part.text.to_uppercase()));
    words.join(" ")
}

/// Formats one validation error of a record or a query.
pub fn fault(fault: &pb::Fault) -> String {
    let place = if fault.field_path.is_empty() { String::new() } else { format!("{}: ", fault.field_path) };
    let text =
        if fault.message.is_empty() { fault.code.clone() } else { format!("{} ({})", fault.message, fault.code) };
    one_line(&format!("{place}{text}")).into_owned()
}

/// The same without its code, and with only the name of its field.
pub fn fault_in_words(fault: &pb::Fault) -> String {
    let field = fault.field_path.rsplit('.').next().and_then(|it| it.split('[').next()).unwrap_or_default();
    let text = if fault.message.is_empty() { &fault.code } else { &fault.message };
    one_line(&joined([field.replace('_', " "), text.clone()], ": ")).into_owned()
}

/// The text in English where there is one, or else the first.
pub(super) fn text(texts: &[pb::LocalisedText]) -> Option<&str> {
    let english = texts.iter().find(|text| text.language == "en" || text.language.starts_with("en-"));
    english.or(texts.first()).map(|text| text.text.as_str()).filter(|text| !text.is_empty())
}

/// The owner and how to reach it.
pub(super) fn owner(mut owner: pb::Owner) -> String {
    let party = owner.party.take().unwrap_or_default();
    // Most owners are British, and the room on the line is needed for the contact.
    let party = if party.code == "GB" { party.code } else { country(&party) };
    let who = joined([party, code(&owner.authority.take()).unwrap_or_default()], " ");
    let mut contact = owner.contact.take().unwrap_or_default();
    let hours = if take(&mut contact.available_24h) { "24 hours" } else { "" };
    let ways = [take(&mut contact.name), take(&mut contact.phone), take(&mut contact.email), hours.to_owned()];
    let ways = joined(ways.into_iter().chain([inline(&mut contact)]), ", ");
    joined([who, ways, inline(&mut owner)], "; ")
}

/// Lines of "label: text", the text wrapped under itself.
pub(super) fn field(label: &str, text: &str, indent: usize) -> String {
    const LABEL: usize = 11;
    // A long label needs a wider gap to stand apart from its text.
    let gap = if label.len() > LABEL { "  " } else { " " };
    let head = format!("{:indent$}{label:<LABEL$}{gap}", "");
    let hang = head.chars().count();
    let mut out = String::new();
    for (number, line) in wrap(text, super::WIDTH.saturating_sub(hang).max(20)).iter().enumerate() {
        if number == 0 {
            out.push_str(&head);
        } else {
            out.push_str(&" ".repeat(hang));
        }
        out.push_str(line);
        out.push('\n');
    }
    out
}

/// Breaks the text into lines between words.
pub fn wrap(text: &str, width: usize) -> Vec<String> {
    let mut lines = vec![String::new()];
    for word in text.split_whitespace() {
        let last = lines.last_mut().expect("there is always a line to write on");
        if last.is_empty() {
            last.push_str(word);
        } else if last.chars().count() + 1 + word.chars().count() <= width {
            last.push(' ');
            last.push_str(word);
        } else {
            lines.push(word.to_owned());
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unknown_part_of_a_date_is_never_a_zero() {
        assert_eq!(date(Some(1990), Some(5), Some(17)), "1990-05-17");
        assert_eq!(date(Some(1990), None, None), "1990");
        assert_eq!(date(Some(1990), None, Some(7)), "1990-??-07");
        assert_eq!(date(None, Some(5), Some(17)), "????-05-17");
        assert_eq!(date(None, None, None), "unknown");
    }

    #[test]
    fn a_name_is_written_with_its_surname_in_capitals() {
        let part = |kind: &str, text: &str| pb::NamePart {
            kind: Some(pb::Code { list: "name-part".into(), value: kind.into() }),
            text: text.into(),
        };
        let form = pb::NameForm {
            parts: vec![part("surname", "Müller"), part("forename", "Eva")],
            ..pb::NameForm::default()
        };
        assert_eq!(name(&form), "Eva MÜLLER");
        assert_eq!(name(&pb::NameForm { full_text: "Suharto".into(), ..pb::NameForm::default() }), "Suharto");
    }
}
