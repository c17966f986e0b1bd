//! Turns a person query into sub-queries.

use alert_base::{
    doubts::{self, Doubt, Field},
    mangled,
    readings::is_placeholder_date,
};

use super::Parser;
use crate::{
    limits::{LIST_ITEMS_MAX, QUERY_TEXT_BYTES_MAX, QUERY_TOKENS_MAX},
    pb,
    search::{
        index::form,
        normalise::{date::Date, name::effective, number::NumberKind, retyped},
        query::{Gap, Leg, PersonQuery, typed},
    },
};

impl Parser {
    pub(super) fn person(&mut self, person: &pb::PersonQuery) {
        const PATH: &str = "query.person";
        if let Some(mut number) = self.number(Leg::Person, "query.person.national_number", &person.national_number) {
            number.kinds = vec![NumberKind::NationalNumber];
            number.national_kinds = person.national_number_kinds.iter().map(|kind| kind.value.clone()).collect();
            self.add_number(number, &person.national_number);
        }
        if let Some(date) = &person.birth_date {
            self.birth_date(date);
        }
        let bytes: usize = person.names.iter().map(String::len).sum();
        if bytes > QUERY_TEXT_BYTES_MAX {
            self.refuse(&format!("{PATH}.names"), "TOO_LONG", format!("are longer than {QUERY_TEXT_BYTES_MAX} bytes"));
            return;
        }
        if person.nationalities.len() > LIST_ITEMS_MAX {
            self.refuse(&format!("{PATH}.nationalities"), "TOO_MANY", format!("at most {LIST_ITEMS_MAX} are allowed"));
            return;
        }
        let written: Vec<&str> = person.names.iter().map(String::as_str).collect();
        let repaired = mangled::repaired_parts(&written);
        let names: Vec<&str> = repaired.as_ref().unwrap_or(&person.names).iter().map(String::as_str).collect();
        if names.iter().any(|name| typed::has_wildcard(name)) {
            let message = "have a wildcard or a lost character, which cannot be searched: give whole names, or leave it \
                out and mark the names as cut";
            return self.refuse(&format!("{PATH}.names"), "WILDCARD", message);
        }
        let mut tokens = self.parsed.normaliser.tokens(&names);
        if tokens.is_empty() {
            if person.names.iter().any(|name| !name.trim().is_empty()) {
                self.refuse(&format!("{PATH}.names"), "NO_CONTENT", "contain no searchable name");
            } else if person.national_number.is_empty() {
                self.refuse(&format!("{PATH}.names"), "REQUIRED", "a person search needs a name or a national number");
            }
            return;
        }
        if tokens.len() >= QUERY_TOKENS_MAX {
            self.warn(
                &format!("{PATH}.names"),
                "TOO_MANY",
                format!("only the first {QUERY_TOKENS_MAX} names are searched"),
            );
            tokens.truncate(QUERY_TOKENS_MAX);
        }
        let is_real = |date: &pb::PartialDate| {
            Date::from_partial(date).is_full() && !doubts::may_be_default_date(date, self.today)
        };
        let is_dated = person.birth_date.as_ref().is_some_and(is_real);
        if effective(&tokens).count() < 2 && !is_dated {
            let message = "a single name without a full date of birth finds only exact matches";
            self.warn(&format!("{PATH}.names"), "VAGUE", message);
        }
        if self.runs(Leg::Person) {
            let parties = person.nationalities.iter().enumerate();
            let nationalities =
                parties.map(|(at, party)| self.country(&format!("{PATH}.nationalities[{at}]"), &party.code));
            let nationalities = nationalities.filter(|country| country.is_known()).collect();
            let plain = PersonQuery {
                tokens,
                birth_date: person.birth_date.as_ref().map(Date::from_partial).unwrap_or_default(),
                other_birth_date: person.birth_date.map_or(Date::UNKNOWN, |date| self.meant_birth_date(date)),
                gender: person.gender.as_ref().map_or(0, |code| form::gender(&code.value)),
                nationalities,
                strict: person.strict,
                names_may_be_cut: person.names_may_be_cut,
                with_coincidences: person.with_coincidences,
                notes: Vec::new(),
            };
            if person.names_may_be_cut && !is_dated {
                self.parsed.gaps.push(Gap::unless_found("give one whole name, or the full date of birth"));
            }
            self.add_names(&plain, &names);
            if repaired.is_some() {
                self.warn(&format!("{PATH}.names"), "DOUBLE_ENCODED", "are double-encoded: also searched as repaired");
                self.add_reading(&plain, &written.join(" "));
            }
            if !plain.birth_date.is_known() {
                self.add_company_names(&plain, &names);
            }
            if person.birth_date.is_some_and(|date| doubts::may_be_default_date(&date, self.today)) {
                self.warn(
                    &format!("{PATH}.birth_date"),
                    "UNUSUAL",
                    "may stand for an unknown date: searched with and without it",
                );
                self.add_names(&PersonQuery { birth_date: Date::UNKNOWN, ..plain.clone() }, &names);
            }
            if let Some(text) = typed::without_numbers(&names) {
                self.warn(&format!("{PATH}.names"), "UNUSUAL", "have a number: searched with and without it");
                self.parsed.gaps.push(Gap::unless_found("give dates and numbers in their own fields, not in the name"));
                self.parsed.has_guessed_name |= self.add_reading(&plain, &text) > 0;
            }
            let doubt = names.iter().find_map(|name| doubts::of(Field::Name, name));
            let doubt = doubt.or((!doubts::identifies(&names.join(" "))).then_some(Doubt::Placeholder));
            self.parsed.gaps.extend(doubt.map(|it| Gap::unless_found(it.advice())));
        }
    }

    /// Adds the plain reading of a name, and its retyped reading if there is one. Returns how many are new.
    pub(super) fn add_person(&mut self, plain: PersonQuery, texts: &[&str]) -> usize {
        let before = self.parsed.persons.len();
        let retyped = retyped::name(&plain.tokens, texts.iter().copied());
        let retyped = retyped.map(|tokens| PersonQuery { tokens, ..plain.clone() });
        for person in [plain].into_iter().chain(retyped).filter(|person| !person.tokens.is_empty()) {
            if !self.parsed.persons.contains(&person) {
                self.parsed.persons.push(person);
            }
        }
        self.parsed.persons.len() - before
    }

    /// For a date on which nobody was born, adds a gap and returns the date that is probably meant: that of a century
    /// earlier, or the one with the month first.
    fn meant_birth_date(&mut self, date: pb::PartialDate) -> Date {
        let [year, month, day] = [date.year, date.month, date.day].map(|part| part.filter(|part| *part > 0));
        let date = pb::PartialDate { year, month, day };
        if doubts::is_birth_date(&date, self.today) || is_placeholder_date(year, month, day) {
            return Date::UNKNOWN;
        }
        self.parsed.gaps.push(Gap::unless_found("correct the date of birth, on which nobody can have been born"));
        let earlier = year.map(|year| year.saturating_sub(100));
        let readings = [(year, day, month), (earlier, month, day), (earlier, day, month)];
        let readings = readings.into_iter().filter(|(_, read_month, _)| *read_month == month || month > Some(12));
        let mut readings = readings.map(|(year, month, day)| pb::PartialDate { year, month, day });
        let Some(meant) = readings.find(|date| doubts::is_birth_date(date, self.today)) else { return Date::UNKNOWN };
        let how = if meant.year == year { "with day and month swapped" } else { "a century earlier" };
        self.warn("query.person.birth_date", "UNUSUAL", format!("cannot be a date of birth: also searched {how}"));
        Date::from_partial(&meant)
    }

    /// Parts that no date has count as unknown, and are told.
    fn birth_date(&mut self, date: &pb::PartialDate) {
        const PATH: &str = "query.person.birth_date";
        let parsed = Date::from_partial(date);
        for (part, given, kept) in [
            ("year", date.year, u32::from(parsed.year)),
            ("month", date.month, u32::from(parsed.month)),
            ("day", date.day, u32::from(parsed.day)),
        ] {
            if given.is_some_and(|given| given != kept) {
                self.fault(
                    &format!("{PATH}.{part}"),
                    "OUT_OF_RANGE",
                    format!("is not a valid {part} for a date of birth"),
                );
            }
        }
    }
}
