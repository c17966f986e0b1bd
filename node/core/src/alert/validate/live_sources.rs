//! Validates the document that lists the live sources.

use std::net::Ipv6Addr;

use super::bad_character;
use crate::{
    alert::{
        Role, RuleSet,
        fault::{
            fault, warning, {self},
        },
        party,
        rules::{CodeStatus, lists},
    },
    limits::{LIST_ITEMS_MAX, SHORT_TEXT_BYTES_MAX},
    pb,
};

/// Most live sources. The results of all of them must fit into one response.
const SOURCES_MAX: usize = 8;
/// Longest name of a live source, in bytes.
const NAME_BYTES_MAX: usize = 32;
/// Most addresses of one live source.
const ADDRESSES_MAX: usize = 8;
/// Shortest and longest deadline of a live source, in milliseconds.
const DEADLINE_MS: std::ops::RangeInclusive<u32> = 10..=5000;
/// The client library gives a search five seconds, of which a source gets this many milliseconds.
const DEADLINE_USUAL_MAX_MS: u32 = 4700;
/// Longest id that a source may give an alert.
const REMOTE_ID_BYTES_MAX: usize = 512;

/// True if a live source could have this name.
pub fn is_live_source_name(name: &str) -> bool {
    (1..=NAME_BYTES_MAX).contains(&name.len())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
}

/// Splits "SOURCE:ID", the id of an alert or hit of a live source. `None` if either part is malformed.
pub fn split_remote_id(text: &str) -> Option<(&str, &str)> {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_./:+".contains(&byte);
    let is_id = |id: &str| (1..=REMOTE_ID_BYTES_MAX).contains(&id.len()) && id.bytes().all(is_plain);
    text.split_once(':').filter(|(source, id)| is_live_source_name(source) && is_id(id))
}

pub(super) fn faults(document: &pb::LiveSources, rules: &RuleSet) -> Vec<pb::Fault> {
    let sources = &document.sources;
    if sources.len() > SOURCES_MAX {
        let message = format!("{} sources; at most {SOURCES_MAX} are allowed", sources.len());
        return vec![fault("live_sources.sources", fault::TOO_MANY, message)];
    }
    let mut found = Vec::new();
    for (index, source) in sources.iter().enumerate() {
        let mut check = Check { path: format!("live_sources.sources[{index}]"), found: &mut found };
        check.name(&source.name, &sources[..index], rules);
        check.party(source.party.as_ref(), rules.home());
        check.connection(source);
        check.entitlement(source, rules);
    }
    found
}

pub(super) struct Check<'a> {
    pub path: String,
    pub found: &'a mut Vec<pb::Fault>,
}

impl Check<'_> {
    pub fn fault(&mut self, field: &str, code: &str, message: impl Into<String>) {
        self.found.push(fault(format!("{}.{field}", self.path), code, message));
    }

    /// Checks the length of a list, and then each item. `fault_of` returns a code and a message.
    pub fn list<T>(
        &mut self,
        field: &str,
        items: &[T],
        (least, most): (usize, usize),
        fault_of: impl Fn(&T) -> Option<(&'static str, String)>,
    ) {
        if items.len() < least {
            return self.fault(field, fault::REQUIRED, "at least one entry is required");
        }
        if items.len() > most {
            return self.fault(field, fault::TOO_MANY, format!("at most {most} entries are allowed"));
        }
        for (index, item) in items.iter().enumerate() {
            if let Some((code, message)) = fault_of(item) {
                self.fault(&format!("{field}[{index}]"), code, message);
            }
        }
    }

    fn name(&mut self, name: &str, earlier: &[pb::LiveSource], rules: &RuleSet) {
        let is_same = |other: &str| other.eq_ignore_ascii_case(name);
        let is_listed = rules.list(lists::SOURCE_SYSTEM).is_some_and(|list| list.resolve(name).is_some());
        let is_stored = is_listed || rules.sources().iter().any(|record| is_same(&record.system));
        // A stored source that takes the name later must not block changes to the live one.
        let is_new = !rules.live_sources().iter().any(|source| is_same(&source.name));
        if !is_live_source_name(name) {
            self.fault("name", fault::BAD_FORMAT, format!("must be 1 to {NAME_BYTES_MAX} letters, digits or - _ ."));
        } else if earlier.iter().any(|source| is_same(&source.name)) {
            self.fault("name", fault::DUPLICATE, "another live source has this name");
        } else if is_same(rules.own_source()) || rules.followed(name).is_some() || is_stored && is_new {
            self.fault("name", fault::DUPLICATE, "is the name of this store or of a stored source; choose another");
        }
    }

    fn party(&mut self, given: Option<&pb::Party>, home: &str) {
        match given.map(|given| (party::normalise(&given.code), &given.code)) {
            None => self.fault("party", fault::REQUIRED, "the country or organisation that runs it is required"),
            Some((None, code)) => self.fault("party", fault::UNKNOWN_PARTY, party::unknown(code)),
            Some((Some(code), _)) if code == home => {
                self.fault(
                    "party",
                    fault::INCONSISTENT,
                    "must not be this cluster's own country: its alerts count as foreign",
                );
            }
            Some(_) => {}
        }
    }

    pub fn connection(&mut self, source: &pb::LiveSource) {
        self.list("addresses", &source.addresses, (1, ADDRESSES_MAX), |address| {
            (!is_address(address)).then(|| (fault::BAD_FORMAT, "must be host:port, without a scheme".to_owned()))
        });
        if !source.server_name.is_empty() && !is_host(&source.server_name) {
            self.fault("server_name", fault::BAD_FORMAT, "must be a host name, without a port");
        }
        if let Some((code, message)) = text_fault(&source.agreement_id) {
            self.fault("agreement_id", code, message);
        }
        if source.deadline_ms != 0 && !DEADLINE_MS.contains(&source.deadline_ms) {
            let message = format!("must be from {} to {} milliseconds", DEADLINE_MS.start(), DEADLINE_MS.end());
            self.fault("deadline_ms", fault::OUT_OF_RANGE, message);
        } else if source.deadline_ms > DEADLINE_USUAL_MAX_MS {
            let message = format!("the client library's searches wait about {DEADLINE_USUAL_MAX_MS} ms at most");
            self.found.push(warning(format!("{}.deadline_ms", self.path), fault::UNUSUAL, message));
        }
    }

    fn entitlement(&mut self, source: &pb::LiveSource, rules: &RuleSet) {
        self.list("roles", &source.roles, (1, LIST_ITEMS_MAX), |role| {
            let is_national = matches!(role.parse(), Ok(Role::Bureau | Role::Search | Role::SearchOpen));
            (!is_national).then(|| (fault::UNKNOWN_CODE, "must be bureau, search or search-open".to_owned()))
        });
        // A misspelt authority would silently exclude its officers.
        for (field, values, list, least) in [
            ("authorities", &source.authorities, lists::AUTHORITY, 0),
            ("purposes", &source.purposes, lists::PURPOSE, 1),
        ] {
            self.list(field, values, (least, LIST_ITEMS_MAX), |value| {
                let is_known = matches!(rules.code(list, value), CodeStatus::Known(_));
                (!is_known).then(|| (fault::UNKNOWN_CODE, format!("must be a current value of the list '{list}'")))
            });
        }
        self.list("legs", &source.legs, (1, LIST_ITEMS_MAX), |leg| {
            let is_known = pb::Leg::try_from(*leg).is_ok_and(|leg| leg != pb::Leg::Unspecified);
            let message = "must be LEG_DOCUMENT, LEG_PERSON, LEG_VEHICLE or LEG_OBJECT";
            (!is_known).then(|| (fault::UNKNOWN_CODE, message.to_owned()))
        });
    }
}

fn text_fault(text: &str) -> Option<(&'static str, String)> {
    if text.len() > SHORT_TEXT_BYTES_MAX {
        return Some((fault::TOO_LONG, format!("must be at most {SHORT_TEXT_BYTES_MAX} bytes")));
    }
    bad_character(text, false).map(|message| (fault::BAD_CHARACTER, message.to_owned()))
}

fn is_address(address: &str) -> bool {
    let Some((host, port)) = address.rsplit_once(':') else { return false };
    let ipv6 = host.strip_prefix('[').and_then(|host| host.strip_suffix(']'));
    port.parse::<u16>().is_ok_and(|port| port != 0)
        && ipv6.map_or_else(|| is_host(host), |host| host.parse::<Ipv6Addr>().is_ok())
}

fn is_host(host: &str) -> bool {
    let is_label =
        |label: &str| !label.is_empty() && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    host.len() < SHORT_TEXT_BYTES_MAX && host.split('.').all(is_label)
}
