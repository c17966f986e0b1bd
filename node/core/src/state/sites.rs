//! The settings of sites, and the results of checking searches of older data again. They need feature version 5.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use serde::{Deserialize, Serialize};

use super::{
    Caches, FINDINGS_LEVEL, LAYOUT_LEVEL, View, ViewError, Write,
    command::{Outcome, Rejection},
    commands::hits,
    context::{Applied, Context},
    exchange::read,
    family::{Family, SITES, UNCHECKED_SEARCHES},
    findings, read_command_level,
    writer::Writer,
};
use crate::{
    alert::{AlertId, time::from_ms},
    codec, pb,
};

/// Older reports stay in the audit log.
pub const REPORTS_MAX: usize = 100;

/// See `Command::Site`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SiteCommand {
    /// See `pb::PutMaxAgeRequest`.
    PutMaxAge { site: String, max_age_s: u32 },
    /// See `pb::DrainSiteRequest`. Only for feature version 5.
    Drain { site: String, undo: bool },
    /// Records that only an operator may give this member a vote again. Only for feature version 5.
    Demote { node_id: u64 },
    /// Stores an encoded `pb::Hit` that a second check has found, for the caller of the search. Only for feature version 5.
    ReportRecheck { id: AlertId, hit: Vec<u8>, was_shown: bool },
    /// Stores a report, unless it is there. From feature version 6 it becomes a finding.
    ReportUnchecked(Unchecked),
    /// Stores an encoded `pb::Finding`, or adds its searches to an equal one. Feature version 6.
    ReportFinding { finding: Vec<u8> },
    /// Closes a finding. Feature version 6.
    CloseFinding { id: AlertId, by: String, note: String },
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sites {
    /// By site. A site keeps its entry, with 0, after its limit is removed: its nodes may have searches to check.
    pub max_age_s: BTreeMap<String, u32>,
    /// Like the next field, it is empty from feature version 6.
    pub(super) drained: BTreeSet<String>,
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

/// The reports from before feature version 6, oldest first.
pub fn read_reports(view: &dyn View) -> Result<Vec<Report>, ViewError> {
    Ok(read(view, Family::Rules, UNCHECKED_SEARCHES)?.unwrap_or_default())
}

pub(super) fn execute(step: &mut Context<'_, '_>, command: SiteCommand) -> Applied {
    let before = read_sites(step.writer.view())?;
    let mut sites = before.clone();
    match command {
        SiteCommand::PutMaxAge { site, max_age_s: 0 } if !sites.has_had_max_age(&site) => {}
        SiteCommand::PutMaxAge { site, max_age_s } => drop(sites.max_age_s.insert(site, max_age_s)),
        // The upgrade was finalised meanwhile, so the leader must ask for a lease.
        SiteCommand::Drain { .. } if read_command_level(step.writer.view())? >= LAYOUT_LEVEL => {
            return Err(Rejection::RulesChanged.into());
        }
        SiteCommand::Drain { site, undo: true } => drop(sites.drained.remove(&site)),
        SiteCommand::Drain { site, undo: false } => drop(sites.drained.insert(site)),
        SiteCommand::Demote { node_id } => drop(sites.demoted.insert(node_id)),
        SiteCommand::ReportRecheck { id, hit, was_shown } => return hits::report_recheck(step, id, &hit, was_shown),
        SiteCommand::ReportUnchecked(unchecked) => {
            let outcome = report(step.writer, Report { at_ms: step.now_ms(), unchecked })?;
            return Ok(step.writer.done_without_id(outcome));
        }
        SiteCommand::ReportFinding { finding } => return findings::report(step.writer, &finding),
        SiteCommand::CloseFinding { id, by, note } => return findings::close(step.writer, id, by, note),
    }
    if sites == before {
        return Ok(step.writer.done_without_id(Outcome::Unchanged));
    }
    put(step.writer, SITES, &sites)?;
    Ok(step.writer.done_without_id(Outcome::Changed))
}

fn report(writer: &mut Writer<'_>, report: Report) -> Result<Outcome, ViewError> {
    if read_command_level(writer.view())? >= FINDINGS_LEVEL {
        let Unchecked { node, from_ms: first_ms, until_ms, reason: doubt, .. } = report.unchecked;
        let (from, until) = ((first_ms > 0).then(|| from_ms(first_ms)), Some(from_ms(until_ms)));
        return findings::add(writer, pb::Finding { node, doubt, from, until, ..Default::default() });
    }
    let mut reports = read_reports(writer.view())?;
    if reports.iter().any(|it| it.unchecked == report.unchecked) {
        return Ok(Outcome::Unchanged);
    }
    reports.push(report);
    reports.drain(..reports.len().saturating_sub(REPORTS_MAX));
    put(writer, UNCHECKED_SEARCHES, &reports).map(|()| Outcome::Changed)
}

/// The writes that report the members which a restore or recovery leaves behind at `at_ms`. Only a node itself checks
/// its searches again. `members` gives the name and the site of each.
pub fn report_left_behind<'a>(
    base: &dyn View,
    caches: &mut Caches,
    members: impl Iterator<Item = (&'a str, &'a str)>,
    at_ms: u64,
) -> Result<Vec<Write>, ViewError> {
    let sites = read_sites(base)?;
    let names = Vec::from_iter(members.filter(|(_, site)| sites.has_had_max_age(site)).map(|(name, _)| name));
    if names.is_empty() {
        return Ok(Vec::new());
    }
    let mut writer = Writer::new(base, caches)?;
    for name in names {
        let reason = "a restore or recovery left the node behind, and it may have answered from older data".into();
        let unchecked = Unchecked { node: name.into(), searches: 0, from_ms: 0, until_ms: at_ms, reason };
        report(&mut writer, Report { at_ms, unchecked })?;
    }
    Ok(writer.finish().0)
}

fn put(writer: &mut Writer<'_>, key: &[u8], value: &impl Serialize) -> Result<(), ViewError> {
    writer.meta.revision += 1;
    writer.set(Family::Rules, key.to_vec(), Some(codec::encode(value)))
}
