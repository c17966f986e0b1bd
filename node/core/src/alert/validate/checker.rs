//! Walks a message, tracks the current field path, and collects validation errors.

use std::collections::BTreeSet;

use alert_base::{mangled, text::is_forbidden};
use prost_types::Timestamp;

use crate::{
    alert::{
        RuleSet,
        fault::{self, fault, warning},
        party::{self, PartyKind},
        rules::{CodeStatus, lists},
        time,
    },
    limits::{
        CODE_BYTES_MAX, FAULTS_MAX, FAULTS_WITH_SUGGESTIONS_MAX, LIST_ITEMS_MAX, LONG_TEXT_BYTES_MAX,
        SHORT_TEXT_BYTES_MAX,
    },
    pb,
};

/// Whether a field may be absent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Need {
    Required,
    Optional,
}

/// Collects faults with their paths.
pub(super) struct Checker<'a> {
    pub rules: &'a RuleSet,
    pub now_ms: u64,
    /// The record's source may fall short: what it lacks is a warning.
    pub is_lenient: bool,
    /// For a message from a partner's store: the lists in which it may have values that we lack. It may have any
    /// withdrawn value.
    pub foreign_lists: Vec<&'static str>,
    path: String,
    faults: Vec<pb::Fault>,
    /// How many errors have asked for suggestions.
    suggested: usize,
    /// (list, value) of withdrawn codes that the record had before: it may keep them.
    pub kept_codes: BTreeSet<(String, String)>,
    /// (list, value) of withdrawn codes met.
    pub withdrawn_codes: BTreeSet<(String, String)>,
}

impl<'a> Checker<'a> {
    pub fn new(rules: &'a RuleSet, now_ms: u64) -> Self {
        Self {
            rules,
            now_ms,
            is_lenient: false,
            foreign_lists: Vec::new(),
            path: String::new(),
            faults: Vec::new(),
            suggested: 0,
            kept_codes: BTreeSet::new(),
            withdrawn_codes: BTreeSet::new(),
        }
    }

    pub fn finish(self) -> Vec<pb::Fault> {
        self.faults
    }

    /// A fault where the walk is.
    pub fn fault(&mut self, code: &str, message: &str) {
        self.push(fault(self.path.clone(), code, message));
    }

    /// A warning where the walk is.
    pub fn warn(&mut self, code: &str, message: &str) {
        self.push(warning(self.path.clone(), code, message));
    }

    /// A fault of a field below.
    pub fn fault_at(&mut self, field: &str, code: &str, message: &str) {
        self.within(field, |check| check.fault(code, message));
    }

    /// A warning on a field below.
    pub fn warn_at(&mut self, field: &str, code: &str, message: &str) {
        self.within(field, |check| check.warn(code, message));
    }

    /// Something that the record lacks in a field below: a fault, or a warning where its source may fall short.
    pub fn shortfall_at(&mut self, field: &str, code: &str, message: &str) {
        if self.is_lenient { self.warn_at(field, code, message) } else { self.fault_at(field, code, message) }
    }

    fn push(&mut self, fault: pb::Fault) {
        // A fault that blocks is never lost behind warnings.
        if self.faults.len() < FAULTS_MAX {
            self.faults.push(fault);
        } else if !fault.warning
            && let Some(place) = self.faults.iter_mut().rev().find(|kept| kept.warning)
        {
            *place = fault;
        }
    }

    /// Goes down into a field.
    pub fn within<R>(&mut self, field: &str, walk: impl FnOnce(&mut Self) -> R) -> R {
        let length = self.path.len();
        if length > 0 && !field.starts_with('[') {
            self.path.push('.');
        }
        self.path.push_str(field);
        let result = walk(self);
        self.path.truncate(length);
        result
    }

    /// Goes down into each element of a list that may have up to `max`.
    pub fn each<T>(&mut self, field: &str, items: &[T], max: usize, mut walk: impl FnMut(&mut Self, &T)) {
        self.within(field, |check| {
            if items.len() > max {
                check.fault(fault::TOO_MANY, &format!("{} elements; at most {max} are allowed", items.len()));
            }
            for (index, item) in items.iter().enumerate().take(max) {
                check.within(&format!("[{index}]"), |check| walk(check, item));
            }
        });
    }

    /// A short text of one line.
    pub fn text(&mut self, field: &str, text: &str, need: Need) {
        self.any_text(field, text, need, SHORT_TEXT_BYTES_MAX, false);
    }

    /// A free text: line feeds and tabs allowed.
    pub fn long_text(&mut self, field: &str, text: &str, need: Need) {
        self.any_text(field, text, need, LONG_TEXT_BYTES_MAX, true);
    }

    /// Free texts in a list.
    pub fn texts(&mut self, field: &str, texts: &[String]) {
        self.each(field, texts, LIST_ITEMS_MAX, |check, text| check.long_text("", text, Need::Required));
    }

    fn any_text(&mut self, field: &str, text: &str, need: Need, max_bytes: usize, is_free: bool) {
        if text.is_empty() && need == Need::Optional {
            return;
        }
        let walk = |check: &mut Self| {
            if text.trim().is_empty() {
                check.fault(fault::REQUIRED, "must not be empty");
            }
            if text.len() > max_bytes {
                check.fault(fault::TOO_LONG, &format!("{} bytes; at most {max_bytes} are allowed", text.len()));
            }
            if let Some(message) = bad_character(text, is_free) {
                check.fault(fault::BAD_CHARACTER, message);
            }
            if text.len() <= max_bytes && mangled::is_double_encoded(text) {
                let message =
                    "looks double-encoded: UTF-8 was read in another encoding; export the data again as UTF-8";
                check.warn(fault::DOUBLE_ENCODED, message);
            }
        };
        if field.is_empty() { walk(self) } else { self.within(field, walk) }
    }

    /// A text that machines compare: letters, digits and `-_./:+` without spaces.
    pub fn token(&mut self, field: &str, text: &str, need: Need) {
        self.text(field, text, need);
        let plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_./:+".contains(&byte);
        if !text.is_empty() && !text.bytes().all(plain) {
            self.fault_at(field, fault::BAD_FORMAT, "only letters, digits and - _ . / : + are allowed");
        }
    }

    /// A code of one list; gives its value where it may be used.
    pub fn code<'c>(&mut self, field: &str, code: &'c Option<pb::Code>, list: &str, need: Need) -> Option<&'c str> {
        match code {
            None if need == Need::Required => {
                self.fault_at(field, fault::REQUIRED, &format!("a value of list \"{list}\" is required"));
                None
            }
            None => None,
            Some(code) => self.within(field, |check| check.code_value(code, list)),
        }
    }

    /// Codes of one list, each at most once.
    pub fn codes(&mut self, field: &str, codes: &[pb::Code], list: &str) {
        let mut seen = BTreeSet::new();
        self.each(field, codes, LIST_ITEMS_MAX, |check, code| {
            check.code_value(code, list);
            if !seen.insert(code.value.clone()) {
                check.warn(fault::DUPLICATE, "duplicate value");
            }
        });
    }

    fn code_value<'c>(&mut self, code: &'c pb::Code, list: &str) -> Option<&'c str> {
        if code.list != list {
            self.fault_at("list", fault::WRONG_LIST, &format!("this field takes values of list \"{list}\""));
            return None;
        }
        if code.value.is_empty() {
            self.fault_at("value", fault::REQUIRED, &format!("a value of list \"{list}\" is required"));
            return None;
        }
        if code.value.len() > CODE_BYTES_MAX || code.value.chars().any(|character| is_forbidden(character, false)) {
            self.fault_at(
                "value",
                fault::BAD_FORMAT,
                &format!("must be at most {CODE_BYTES_MAX} bytes, without control or text-direction characters"),
            );
            return None;
        }
        match self.rules.code(list, &code.value) {
            CodeStatus::Known(_) => {}
            CodeStatus::Withdrawn(_) if !self.foreign_lists.is_empty() => {}
            _ if self.foreign_lists.contains(&list) => {}
            CodeStatus::Withdrawn(_) => {
                let key = (list.to_owned(), code.value.clone());
                let message = format!("this value of list \"{list}\" is withdrawn: new alerts cannot use it");
                if self.kept_codes.contains(&key) {
                    self.warn_at("value", fault::WITHDRAWN_CODE, &message);
                } else {
                    self.fault_at("value", fault::WITHDRAWN_CODE, &message);
                }
                self.withdrawn_codes.insert(key);
            }
            CodeStatus::Unknown { closed: true } | CodeStatus::NoSuchList => {
                let message = format!("list \"{list}\" has no such value{}", self.allowed(list, &code.value));
                self.fault_at("value", fault::UNKNOWN_CODE, &message);
                return None;
            }
            CodeStatus::Unknown { closed: false } => {
                // Most unlisted authorities are foreign. Finding the nearest national one is slow, and no help.
                let allowed = if list == lists::AUTHORITY { String::new() } else { self.allowed(list, &code.value) };
                let message = format!("this value is not in list \"{list}\"{allowed}");
                self.warn_at("value", fault::UNKNOWN_CODE, &message);
            }
        }
        Some(&code.value)
    }

    /// Warns if the source system, where the walk is, is not in its list.
    pub fn source_system(&mut self, system: &str) {
        let list = lists::SOURCE_SYSTEM;
        if self.rules.list(list).is_some_and(|list| list.entry(system).is_none()) {
            let message = format!("this system is not in list \"{list}\"{}", self.allowed(list, system));
            self.warn(fault::UNKNOWN_CODE, &message);
        }
    }

    /// The allowed values, to append to an error about `value`.
    fn allowed(&mut self, list: &str, value: &str) -> String {
        let list = self.rules.list(list).filter(|_| self.may_suggest());
        list.map(|list| format!("; {}", list.allowed(value))).unwrap_or_default()
    }

    fn may_suggest(&mut self) -> bool {
        self.suggested += 1;
        self.suggested <= FAULTS_WITH_SUGGESTIONS_MAX
    }

    /// Warns if the party, where the walk is, looks like a part of the United Kingdom and is another country.
    pub fn misleading_party(&mut self, party: &pb::Party) {
        if let Some(caution) = party::caution(&party.code) {
            self.warn(fault::UNUSUAL, &caution);
        }
    }

    /// A party; gives what it is where it is known.
    pub fn party(&mut self, field: &str, party: &Option<pb::Party>, need: Need) -> Option<party::PartyEntry> {
        match party {
            None if need == Need::Required => {
                self.fault_at(field, fault::REQUIRED, "a party code is required");
                None
            }
            None => None,
            Some(party) => self.within(field, |check| check.party_code(party)),
        }
    }

    /// A party that is a state, territory or organisation: one that owns, issues or receives.
    pub fn acting_party(&mut self, field: &str, party: &Option<pb::Party>, need: Need) -> Option<party::PartyEntry> {
        let entry = self.party(field, party, need)?;
        if matches!(entry.kind, PartyKind::Jurisdiction | PartyKind::Special | PartyKind::Withdrawn) {
            self.fault_at(
                field,
                fault::INCONSISTENT,
                "must be a current state, territory or organisation, not a jurisdiction or a special or withdrawn code",
            );
            return None;
        }
        Some(entry)
    }

    /// Parties, each at most once; gives their canonical codes.
    pub fn parties(&mut self, field: &str, parties: &[pb::Party]) -> BTreeSet<&'static str> {
        let mut seen = BTreeSet::new();
        self.each(field, parties, LIST_ITEMS_MAX, |check, party| {
            if let Some(entry) = check.party_code(party)
                && !seen.insert(entry.code)
            {
                check.warn(fault::DUPLICATE, "duplicate party");
            }
        });
        seen
    }

    fn party_code(&mut self, party: &pb::Party) -> Option<party::PartyEntry> {
        if party.code.is_empty() {
            self.fault_at("code", fault::REQUIRED, "a party code is required");
            return None;
        }
        let entry = party::lookup(&party.code);
        if entry.is_none() {
            let message = if self.may_suggest() { party::unknown(&party.code) } else { party::UNKNOWN.into() };
            self.fault_at("code", fault::UNKNOWN_PARTY, &message);
        }
        entry
    }

    /// A time; gives it in milliseconds since 1970.
    pub fn time(&mut self, field: &str, time: &Option<Timestamp>) -> Option<u64> {
        let given = time.as_ref()?;
        let ms = time::to_ms(given);
        if ms.is_none() {
            self.fault_at(field, fault::OUT_OF_RANGE, "must be a time between 1970 and 9999");
        }
        ms
    }

    /// The latest time that somebody may take for now. Clocks of sources differ, and east of Greenwich it is tomorrow earlier: up to
    /// a day passes.
    pub fn latest_now_ms(&self) -> u64 {
        const TOLERANCE_MS: u64 = 24 * 60 * 60 * 1000;
        self.now_ms.saturating_add(TOLERANCE_MS)
    }

    /// A time that cannot lie ahead.
    pub fn past_time(&mut self, field: &str, time: &Option<Timestamp>) -> Option<u64> {
        let ms = self.time(field, time)?;
        if ms > self.latest_now_ms() {
            self.fault_at(field, fault::OUT_OF_RANGE, "must not be in the future");
        }
        Some(ms)
    }

    /// A value of a protobuf enum: known, and not "unspecified" where it is needed.
    pub fn enumeration<E: TryFrom<i32> + Into<i32> + Copy>(
        &mut self,
        field: &str,
        value: i32,
        need: Need,
    ) -> Option<E> {
        match E::try_from(value) {
            Ok(_) if value == 0 && need == Need::Required => {
                self.fault_at(field, fault::REQUIRED, "is required");
                None
            }
            Ok(known) => Some(known),
            Err(_) => {
                self.fault_at(field, fault::OUT_OF_RANGE, "this version does not know this enum value");
                None
            }
        }
    }

    /// A BCP 47 language tag, by form only.
    pub fn language(&mut self, field: &str, tag: &str, need: Need) {
        self.text(field, tag, need);
        let mut parts = tag.split('-');
        let first = parts.next().unwrap_or_default();
        let fine = (2..=8).contains(&first.len())
            && first.bytes().all(|byte| byte.is_ascii_alphabetic())
            && parts.all(|part| (1..=8).contains(&part.len()) && part.bytes().all(|byte| byte.is_ascii_alphanumeric()));
        if !tag.is_empty() && !fine {
            self.fault_at(field, fault::BAD_FORMAT, "must be a BCP 47 language tag, such as \"en\" or \"sr-Latn\"");
        }
    }
}

/// The sentence of a fault [`fault::BAD_CHARACTER`], where a text holds a character that is forbidden.
pub fn bad_character(text: &str, is_free: bool) -> Option<&'static str> {
    if text.contains(char::REPLACEMENT_CHARACTER) {
        return Some("contains the replacement character U+FFFD: letters were lost; export the data again as UTF-8");
    }
    let is_bad = text.chars().any(|character| is_forbidden(character, is_free));
    is_bad.then_some("contains a control character or a text-direction character")
}
