//! Live sources: other services that a national caller's search asks beside this store. See docs/live-sources.md.
//!
//! * `search`: asks the entitled sources; `query`: the part of a query that a source gets
//! * `not_asked`: names the sources and sub-queries that a search left out
//! * `record`: `Get` and hits on the alert of a live source
//! * `relay`: one outgoing call, with its audit record, context and deadline
//! * `ask`: one source's result; `access`: the visibility of its alerts
//! * `untrusted`: turns a source's response into what a caller may be shown

mod access;
mod ask;
pub(super) mod not_asked;
mod query;
mod record;
mod relay;
mod search;
pub(super) mod untrusted;

pub(super) use access::Access;
use alert_core::{
    alert::{Gate, Passage, rules::lists, validate::split_remote_id},
    pb,
};

use crate::pipeline::{call::Call, read::Reading};

/// The id of an alert or hit of a live source, written "SOURCE:ID". No local id has this form.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RemoteId<'a> {
    source: &'a str,
    id: &'a str,
}

impl<'a> RemoteId<'a> {
    pub fn parse(text: &'a str) -> Option<Self> {
        split_remote_id(text).map(|(source, id)| Self { source, id })
    }

    /// The same for a caller that reaches live sources. For any other caller such an id is malformed.
    pub fn of_call(call: &Call, text: &'a str) -> Option<Self> {
        Self::parse(text).filter(|_| may_leave(call))
    }

    /// The id that callers get for a source's own id; `None` if that is not a valid id.
    fn qualify(source: &pb::LiveSource, id: &str) -> Option<String> {
        Some(format!("{}:{id}", source.name)).filter(|text| RemoteId::parse(text).is_some())
    }
}

/// Partners never reach other sources, and a call that another store relayed goes no further.
fn may_leave(call: &Call) -> bool {
    !call.is_partner() && !call.context.message.relayed
}

/// True if this search may have live sources to ask. It is the only cost of a search without any.
pub(super) fn applies(call: &Call, reading: &Reading) -> bool {
    !reading.rules.live_sources().is_empty() && may_leave(call)
}

/// The call's purpose as the code list spells it.
fn purpose<'a>(call: &'a Call, reading: &'a Reading) -> &'a str {
    reading.rules.resolve(lists::PURPOSE, call.context.purpose())
}

fn has(values: &[String], wanted: &str) -> bool {
    values.iter().any(|value| value.eq_ignore_ascii_case(wanted))
}

/// The sources that this caller may ask for some purpose. No response names any other.
fn known<'a>(call: &'a Call, reading: &'a Reading) -> impl Iterator<Item = &'a pb::LiveSource> {
    reading.rules.live_sources().iter().filter(|source| {
        may_leave(call)
            && has(&source.roles, call.caller().role.name())
            && (source.authorities.is_empty() || has(&source.authorities, &call.caller().authority))
    })
}

fn admits_purpose(call: &Call, reading: &Reading, source: &pb::LiveSource) -> bool {
    has(&source.purposes, purpose(call, reading))
}

fn gate<'a>(reading: &'a Reading, source: &pb::LiveSource) -> Option<&'a Gate> {
    reading.gates.get(reading.rules.live_sources().iter().position(|it| it.name == source.name)?)
}

/// What our agreements allow. A source that the rules no longer name is closed.
fn passage<'a>(reading: &'a Reading, source: &pb::LiveSource) -> Passage<'a> {
    gate(reading, source).map_or(Passage::Closed(""), |gate| gate.passage(reading.now_ms))
}

fn has_ended(reading: &Reading, source: &pb::LiveSource) -> bool {
    matches!(passage(reading, source), Passage::Ended(_))
}

/// The sources that this caller may ask for this purpose.
fn entitled<'a>(call: &'a Call, reading: &'a Reading) -> Vec<&'a pb::LiveSource> {
    known(call, reading).filter(|source| admits_purpose(call, reading, source) && !has_ended(reading, source)).collect()
}

/// The names of those sources.
pub(super) fn entitled_names(call: &Call, reading: &Reading) -> Vec<String> {
    entitled(call, reading).into_iter().map(|source| source.name.clone()).collect()
}
