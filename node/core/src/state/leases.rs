//! Maintenance leases. The state machine grants them, so two teams cannot both get one for voters.

use serde::{Deserialize, Serialize};

use super::{
    DAY_MS, View, ViewError,
    command::{Outcome, Rejection},
    context::Applied,
    exchange::read,
    family::{Family, LEASES, SITES},
    sites::read_sites,
    writer::Writer,
};
use crate::{alert::time::from_ms, codec, pb};

/// The length of a lease that states none.
pub const DEFAULT_MS: u64 = DAY_MS;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Target {
    Site(String),
    /// By its name.
    Node(String),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lease {
    pub target: Target,
    /// It covered a voter when it was taken. Only one such lease is open at a time.
    pub has_voters: bool,
    /// Empty for a drain from before feature version 6.
    pub holder: String,
    pub reason: String,
    pub since_ms: u64,
    pub until_ms: u64,
}

impl Target {
    pub fn name(&self) -> &str {
        let (Self::Site(name) | Self::Node(name)) = self;
        name
    }

    pub fn covers(&self, name: &str, site: &str) -> bool {
        self.name() == if matches!(self, Self::Site(_)) { site } else { name }
    }
}

impl Lease {
    fn of_drain(site: String, until_ms: u64) -> Self {
        let (holder, reason) = Default::default();
        Self { target: Target::Site(site), has_voters: true, holder, reason, since_ms: 0, until_ms }
    }

    /// True if this open lease forbids `asked`. Its own holder may renew it.
    pub fn excludes(&self, asked: &Self) -> bool {
        match self.target == asked.target {
            true => !self.holder.is_empty() && self.holder != asked.holder,
            false => self.has_voters && asked.has_voters,
        }
    }

    pub fn to_proto(&self) -> pb::Lease {
        let (site, node) = match self.target.clone() {
            Target::Site(site) => (site, String::new()),
            Target::Node(node) => (String::new(), node),
        };
        let time = |ms| (0 < ms && ms < u64::MAX).then(|| from_ms(ms));
        let (holder, reason) = (self.holder.clone(), self.reason.clone());
        pb::Lease { site, node, holder, reason, since: time(self.since_ms), until: time(self.until_ms) }
    }
}

/// The leases that are open at the replicated time `now_ms`. While feature version 5 is held, they are its drains.
pub fn read_leases(view: &dyn View, now_ms: u64) -> Result<Vec<Lease>, ViewError> {
    let mut leases: Vec<Lease> = read(view, Family::Rules, LEASES)?.unwrap_or_default();
    leases.retain(|it| now_ms < it.until_ms);
    leases.extend(read_sites(view)?.drained.into_iter().map(|site| Lease::of_drain(site, u64::MAX)));
    Ok(leases)
}

/// Turns the drains of feature version 5 into leases.
pub(super) fn migrate(writer: &mut Writer<'_>) -> Result<(), ViewError> {
    let (mut sites, until_ms) = (read_sites(writer.view())?, writer.meta.time_ms + DEFAULT_MS);
    let leases = Vec::from_iter(std::mem::take(&mut sites.drained).into_iter().map(|it| Lease::of_drain(it, until_ms)));
    if !leases.is_empty() {
        writer.set(Family::Rules, SITES.to_vec(), Some(codec::encode(&sites)))?;
        writer.set(Family::Rules, LEASES.to_vec(), Some(codec::encode(&leases)))?;
    }
    Ok(())
}

pub(super) fn take(writer: &mut Writer<'_>, mut asked: Lease) -> Applied {
    let mut leases = read_leases(writer.view(), writer.meta.time_ms)?;
    if leases.iter().any(|it| it.excludes(&asked)) {
        let message = "other maintenance is open; see 'alertctl status'".into();
        return Err(Rejection::Invalid { field_path: "site".into(), message }.into());
    }
    if let Some(renewed) = leases.extract_if(.., |it| it.target == asked.target).find(|it| it.since_ms > 0) {
        asked.since_ms = renewed.since_ms;
    }
    leases.push(asked);
    store(writer, &leases)
}

pub(super) fn end(writer: &mut Writer<'_>, target: &Target) -> Applied {
    let mut leases = read_leases(writer.view(), writer.meta.time_ms)?;
    match leases.extract_if(.., |it| it.target == *target).count() {
        0 => Ok(writer.done_without_id(Outcome::Unchanged)),
        _ => store(writer, &leases),
    }
}

fn store(writer: &mut Writer<'_>, leases: &Vec<Lease>) -> Applied {
    writer.meta.revision += 1;
    writer.set(Family::Rules, LEASES.to_vec(), Some(codec::encode(leases)))?;
    Ok(writer.done_without_id(Outcome::Changed))
}
