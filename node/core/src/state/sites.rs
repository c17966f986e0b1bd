//! The settings of sites, and the results of checking searches of older data again. They need feature version 5.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use serde::{Deserialize, Serialize};

use super::{
    Caches, View, ViewError, Write,
    command::Outcome,
    commands::hits,
    context::{Applied, Context},
    exchange::read,
    family::{Family, SITES, UNCHECKED_SEARCHES},
    writer::Writer,
};
use crate::{alert::AlertId, codec};

/// Older reports stay in the audit log.
const REPORTS_MAX: usize = 100;

/// See `Command::Site`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SiteCommand {
    /// See `pb::PutMaxAgeRequest`.
    PutMaxAge { site: String, max_age_s: u32 },
    /// See `pb::DrainSiteRequest`.
    Drain { site: String, undo: bool },
    /// Records that only an operator may give this member a vote again.
    Demote { node_id: u64 },
    /// Stores an encoded `pb::Hit` that a second check has found, for the caller of the search.
    ReportRecheck { id: AlertId, hit: Vec<u8>, was_shown: bool },
    /// Stores a report, unless it is there.
    ReportUnchecked(Unchecked),
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sites {
    /// By site. A site keeps its entry, with 0, after its limit is removed: its nodes may have searches to check.
    pub max_age_s: BTreeMap<String, u32>,
    pub drained: BTreeSet<String>,
    /// Raft ids.
    pub demoted: BTreeSet<u64>,
}

impl Sites {
    /// The limit that is in force.
    pub fn max_age(&self, site: &str) -> Option<Duration> {
        self.max_age_s.get(site).filter(|it| **it > 0).map(|it| Duration::from_secs((*it).into()))
    }

    pub fn has_had_max_age(&self, site: &str) -> bool {
        self.max_age_s.contains_key(site)
    }
}

/// See `pb::UncheckedSearches`. A time of 0 is not known.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unchecked {
    pub node: String,
    pub searches: u64,
    pub from_ms: u64,
    pub until_ms: u64,
    pub reason: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub at_ms: u64,
    pub unchecked: Unchecked,
}

pub fn read_sites(view: &dyn View) -> Result<Sites, ViewError> {
    Ok(read(view, Family::Rules, SITES)?.unwrap_or_default())
}

/// Oldest first.
pub fn read_reports(view: &dyn View) -> Result<Vec<Report>, ViewError> {
    Ok(read(view, Family::Rules, UNCHECKED_SEARCHES)?.unwrap_or_default())
}

pub(super) fn execute(step: &mut Context<'_, '_>, command: SiteCommand) -> Applied {
    let before = read_sites(step.writer.view())?;
    let mut sites = before.clone();
    match command {
        SiteCommand::PutMaxAge { site, max_age_s: 0 } if !sites.has_had_max_age(&site) => {}
        SiteCommand::PutMaxAge { site, max_age_s } => drop(sites.max_age_s.insert(site, max_age_s)),
        SiteCommand::Drain { site, undo: true } => drop(sites.drained.remove(&site)),
        SiteCommand::Drain { site, undo: false } => drop(sites.drained.insert(site)),
        SiteCommand::Demote { node_id } => drop(sites.demoted.insert(node_id)),
        SiteCommand::ReportRecheck { id, hit, was_shown } => return hits::report_recheck(step, id, &hit, was_shown),
        SiteCommand::ReportUnchecked(unchecked) => return report(step.writer, unchecked),
    }
    if sites == before {
        return Ok(step.writer.done_without_id(Outcome::Unchanged));
    }
    put(step.writer, SITES, &sites)
}

fn report(writer: &mut Writer<'_>, unchecked: Unchecked) -> Applied {
    let mut reports = read_reports(writer.view())?;
    if !add(&mut reports, Report { at_ms: writer.meta.time_ms, unchecked }) {
        return Ok(writer.done_without_id(Outcome::Unchanged));
    }
    put(writer, UNCHECKED_SEARCHES, &reports)
}

/// Returns false if the report is there already.
fn add(reports: &mut Vec<Report>, report: Report) -> bool {
    let is_new = reports.iter().all(|it| it.unchecked != report.unchecked);
    reports.extend(is_new.then_some(report));
    reports.drain(..reports.len().saturating_sub(REPORTS_MAX));
    is_new
}

/// The writes that report the members which a restore or recovery leaves behind at `at_ms`. Only a node itself checks
/// its searches again. `members` gives the name and the site of each.
pub fn report_left_behind<'a>(
    base: &dyn View,
    caches: &mut Caches,
    members: impl Iterator<Item = (&'a str, &'a str)>,
    at_ms: u64,
) -> Result<Vec<Write>, ViewError> {
    let (sites, mut reports, mut has_new) = (read_sites(base)?, read_reports(base)?, false);
    for (name, _) in members.filter(|(_, site)| sites.has_had_max_age(site)) {
        let reason = "a restore or recovery left the node behind, and it may have answered from older data".into();
        let unchecked = Unchecked { node: name.into(), searches: 0, from_ms: 0, until_ms: at_ms, reason };
        has_new |= add(&mut reports, Report { at_ms, unchecked });
    }
    if !has_new {
        return Ok(Vec::new());
    }
    let mut writer = Writer::new(base, caches)?;
    writer.set(Family::Rules, UNCHECKED_SEARCHES.to_vec(), Some(codec::encode(&reports)))?;
    Ok(writer.finish().0)
}

fn put(writer: &mut Writer<'_>, key: &[u8], value: &impl Serialize) -> Applied {
    writer.set(Family::Rules, key.to_vec(), Some(codec::encode(value)))?;
    writer.meta.revision += 1;
    Ok(writer.done_without_id(Outcome::Changed))
}
