//! The scenario file: cluster, load, timed faults, objectives and abort conditions.

mod fault;
mod shipped;
mod soak;

use std::{collections::BTreeSet, fmt::Display, fs, ops::RangeInclusive, path::Path};

use anyhow::{Context, ensure};
use serde::{Deserialize, Serialize};

pub use fault::{Fault, Kind, Target};
pub use shipped::SHIPPED;
pub use soak::{Random, SOAK_KINDS, Soak};

/// The longest time that a scenario may name: one day.
pub const SECONDS_MAX: f64 = 86_400.0;
/// The deadline of each search of a surge.
pub(crate) const SURGE_DEADLINE_MS: u32 = 700;
const ALERTS_MAX: u32 = 1_000_000;
const KBIT_PER_S: RangeInclusive<u32> = 64..=1_000_000;

/// A drill's description.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Scenario {
    pub description: String,
    /// Allows faults that leave fewer than a majority of the voters untouched.
    pub loses_quorum: bool,
    pub cluster: Shape,
    pub load: Load,
    pub faults: Vec<Fault>,
    /// Generates the faults, as a soak does.
    pub random: Option<Random>,
    pub objectives: Objectives,
    pub abort: Abort,
}

/// The local cluster to start. Ignored for an existing cluster.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Shape {
    pub nodes: u64,
    /// The nodes are spread over the sites in turn.
    pub sites: Vec<String>,
    /// The site of each further node, which has no vote. A site with only such nodes is a port, and sends no writes.
    pub read_replicas: Vec<String>,
    /// Sets `policy.local_without_quorum`.
    pub local_without_quorum: bool,
    /// Between any two sites.
    pub round_trip_ms: u32,
    /// Added between the sites' clients and every node.
    pub client_round_trip_ms: u32,
    /// The bandwidth between one site's clients and one node.
    pub client_kbit_per_s: Option<u32>,
    /// Imported before the drill. A client exports them under the load.
    pub alerts: u32,
    /// The sites' writes and searches go through HAProxy.
    pub balancer: bool,
    /// The block cache, the write buffers and the log between two snapshots of each node, if not the defaults.
    pub cache_mib: Option<u64>,
}

impl Default for Shape {
    fn default() -> Self {
        Self {
            nodes: 3,
            sites: ["lon", "man", "edi"].map(str::to_owned).to_vec(),
            read_replicas: Vec::new(),
            local_without_quorum: false,
            round_trip_ms: 0,
            client_round_trip_ms: 0,
            client_kbit_per_s: None,
            alerts: 0,
            balancer: false,
            cache_mib: None,
        }
    }
}

/// The calls that each site's clients send.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Load {
    pub writes_per_s: u32,
    pub searches_per_s: u32,
    /// Reads of drill alerts, for the checkers.
    pub reads_per_s: u32,
    /// A call that takes longer, retries included, has failed.
    pub deadline_ms: u32,
    /// How long the load continues after the last recovery.
    pub settle_s: f64,
    /// Searches accept data up to this age. A local cluster allows the same at every site.
    pub accept_age_s: u32,
    /// In each cut of a port, a person is listed and then searched for at the port. A finding must follow.
    pub list_during_cut: bool,
}

impl Default for Load {
    fn default() -> Self {
        Self {
            writes_per_s: 10,
            searches_per_s: 10,
            reads_per_s: 5,
            deadline_ms: 1000,
            settle_s: 3.0,
            accept_age_s: 0,
            list_during_cut: false,
        }
    }
}

/// Service levels that every site must meet. The gaps have a default; any other absent one is not checked.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Objectives {
    pub write_gap_max_ms: Option<u32>,
    pub search_gap_max_ms: Option<u32>,
    pub write_p99_max_ms: Option<u32>,
    pub search_p99_max_ms: Option<u32>,
    pub write_availability_min_percent: Option<f64>,
    pub search_availability_min_percent: Option<f64>,
    /// Answers that are not "not fully searched", of all searches.
    pub search_complete_min_percent: Option<f64>,
    /// Complete answers from fresh data, of all searches.
    pub search_fresh_min_percent: Option<f64>,
    /// The longest time for which any node was silent or unready.
    pub node_outage_max_s: Option<u32>,
    /// The share of a site's searches that one node answers.
    pub search_share_max_percent: Option<u32>,
    /// The rate of answers during a surge, against the usual rate.
    pub surge_answers_min_percent: Option<f64>,
    /// Of the dated searches that the caller of a surge sends beside it.
    pub surge_dated_p99_max_ms: Option<u32>,
    pub recovery_max_s: Option<u32>,
    pub leader_changes_max: Option<u32>,
    pub leader_changes_min: Option<u32>,
}

/// Conditions that end the drill early and heal its faults.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Abort {
    /// No site had a write acknowledged for this long.
    pub write_gap_s: f64,
    /// No site had a search answered for this long.
    pub search_gap_s: f64,
    /// A node that no fault targets has not answered for this long.
    pub other_node_down_s: f64,
    /// The cluster is not healthy this long after a fault was healed.
    pub recovery_s: f64,
}

impl Default for Abort {
    fn default() -> Self {
        Self { write_gap_s: 20.0, search_gap_s: 20.0, other_node_down_s: 10.0, recovery_s: 60.0 }
    }
}

impl Scenario {
    /// Loads a shipped scenario by its name, or else a file. Returns the scenario's name too.
    pub fn load(name_or_path: &str) -> anyhow::Result<(String, Self)> {
        let text = match SHIPPED.iter().find(|(name, _)| *name == name_or_path) {
            Some((_, text)) => (*text).to_owned(),
            None => fs::read_to_string(name_or_path).with_context(|| {
                format!("'{name_or_path}' is neither a shipped scenario (see `alert-chaos list`) nor a readable file")
            })?,
        };
        let scenario = Self::parse(&text).with_context(|| format!("invalid scenario {name_or_path}"))?;
        Ok((Path::new(name_or_path).file_stem().unwrap_or_default().to_string_lossy().into_owned(), scenario))
    }

    pub fn parse(text: &str) -> anyhow::Result<Self> {
        let scenario: Self = toml::from_str(text)?;
        scenario.validate()?;
        Ok(scenario)
    }

    pub fn validate(&self) -> anyhow::Result<()> {
        let Self { cluster, load, objectives, abort, .. } = self;
        within("cluster.nodes", cluster.nodes, 1..=7)?;
        within("the number of cluster.sites", cluster.sites.len() as u64, 1..=cluster.nodes)?;
        ensure!(BTreeSet::from_iter(&cluster.sites).len() == cluster.sites.len(), "cluster.sites names a site twice");
        within("the number of cluster.read_replicas", cluster.read_replicas.len(), 0..=2)?;
        within("load.accept_age_s", load.accept_age_s.into(), 0.0..=SECONDS_MAX)?;
        ensure!(
            !load.list_during_cut || load.accept_age_s > 0 && self.faults.iter().any(|it| self.cuts_port(it)),
            "load.list_during_cut needs load.accept_age_s, and a fault that cuts the links of a port to all, both ways"
        );
        within("cluster.round_trip_ms", cluster.round_trip_ms, 0..=400)?;
        within("cluster.client_round_trip_ms", cluster.client_round_trip_ms, 0..=2000)?;
        cluster.client_kbit_per_s.map_or(Ok(()), |rate| within("cluster.client_kbit_per_s", rate, KBIT_PER_S))?;
        within("cluster.alerts", cluster.alerts, 0..=ALERTS_MAX)?;
        if let Some(random) = self.random {
            ensure!(self.faults.is_empty(), "a scenario has either [random] or [[faults]]: remove one");
            within("random.duration_s", random.duration_s.into(), 15.0..=SECONDS_MAX)?;
            within("random.at_once", random.at_once, 1..=3)?;
        }
        within("load.writes_per_s", load.writes_per_s, 1..=1000)?;
        within("load.searches_per_s", load.searches_per_s, 1..=1000)?;
        within("load.reads_per_s", load.reads_per_s, 1..=1000)?;
        within("load.deadline_ms", load.deadline_ms, 10..=60_000)?;
        within("load.settle_s", load.settle_s, 0.0..=SECONDS_MAX)?;
        for (key, percent) in [
            ("objectives.write_availability_min_percent", objectives.write_availability_min_percent),
            ("objectives.search_availability_min_percent", objectives.search_availability_min_percent),
            ("objectives.search_complete_min_percent", objectives.search_complete_min_percent),
            ("objectives.search_fresh_min_percent", objectives.search_fresh_min_percent),
            ("objectives.surge_answers_min_percent", objectives.surge_answers_min_percent),
        ] {
            within(key, percent.unwrap_or_default(), 0.0..=100.0)?;
        }
        within("objectives.search_share_max_percent", objectives.search_share_max_percent.unwrap_or(1), 1..=100)?;
        let dated_p99_max_ms = objectives.surge_dated_p99_max_ms.unwrap_or(1);
        within("objectives.surge_dated_p99_max_ms", dated_p99_max_ms, 1..=SURGE_DEADLINE_MS - 1)?;
        for limit_ms in [objectives.write_p99_max_ms, objectives.search_p99_max_ms].into_iter().flatten() {
            ensure!(
                limit_ms < load.deadline_ms,
                "a p99 objective of {limit_ms} ms cannot fail: raise load.deadline_ms"
            );
        }
        for (key, seconds) in [
            ("abort.write_gap_s", abort.write_gap_s),
            ("abort.search_gap_s", abort.search_gap_s),
            ("abort.other_node_down_s", abort.other_node_down_s),
            ("abort.recovery_s", abort.recovery_s),
        ] {
            within(key, seconds, 1.0..=SECONDS_MAX)?;
        }
        for (index, fault) in self.faults.iter().enumerate() {
            fault.validate().with_context(|| format!("fault {}", index + 1))?;
        }
        Ok(())
    }

    /// True if the fault cuts a site without voters off from every other site.
    pub fn cuts_port(&self, fault: &Fault) -> bool {
        let is_port = |site| self.cluster.read_replicas.contains(site) && !self.cluster.sites.contains(site);
        matches!(&fault.target, Some(Target::Site(site)) if is_port(site))
            && fault.is_cut()
            && (&fault.to, fault.both_ways) == (&Some(Target::All), Some(true))
    }

    /// True if any fault is of a kind that passes the test.
    pub fn uses(&self, test: impl Fn(Kind) -> bool) -> bool {
        self.faults.iter().any(|fault| test(fault.kind))
    }
}

/// Fails with the key's name and range if `value` is outside the range. NaN is outside every range.
fn within<T: PartialOrd + Display>(key: &str, value: T, range: RangeInclusive<T>) -> anyhow::Result<()> {
    ensure!(range.contains(&value), "{key} must be from {} to {}, not {value}", range.start(), range.end());
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bad_input_is_refused_with_the_key_and_the_value() {
        let fault = |rest: &str| format!("[[faults]]\nat_s = 1\nfor_s = 5\n{rest}");
        for (text, expected) in [
            ("[load]\nwrite_per_s = 1".to_owned(), "unknown field `write_per_s`"),
            ("[load]\nwrites_per_s = 0".to_owned(), "load.writes_per_s must be from 1 to 1000, not 0"),
            ("[abort]\nrecovery_s = nan".to_owned(), "abort.recovery_s must be from 1 to 86400, not NaN"),
            ("[cluster]\nnodes = 2".to_owned(), "cluster.sites must be from 1 to 2, not 3"),
            ("[cluster]\nsites = ['a', 'a']".to_owned(), "names a site twice"),
            ("[objectives]\nsurge_dated_p99_max_ms = 700".to_owned(), "must be from 1 to 699, not 700"),
            ("[load]\naccept_age_s = 60\nlist_during_cut = true".to_owned(), "a fault that cuts the links of a port"),
            (fault("kind = 'melt'"), "unknown variant `melt`"),
            (fault("kind = 'kill'"), "fault 1: the kind kill needs the key target"),
            (fault("kind = 'kill'\ntarget = 'node:one'"), "unknown target 'node:one'"),
            (fault("kind = 'kill'\ntarget = 'all'\ndelay_ms = 50"), "does not take the key delay_ms"),
            (fault("kind = 'slow'\ntarget = 'all'"), "needs the key delay_ms"),
            (fault("kind = 'restore'\ntarget = 'leader'"), "a restore needs target"),
            (fault("kind = 'link'\ntarget = 'site:lon'"), "the kind link needs the key to"),
            (fault("kind = 'link'\ntarget = 'all'\nto = 'leader'"), "must be site:NAME, node:ID or all"),
            (fault("kind = 'slow'\ntarget = 'all'\ndelay_ms = 50\nloss_percent = 1"), "does not take the key loss"),
        ] {
            let error = format!("{:#}", Scenario::parse(&text).unwrap_err());
            assert!(error.contains(expected), "{text}: {error}");
        }
    }

    #[test]
    fn every_scenario_file_is_shipped_and_survives_being_saved() {
        let files = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios")).unwrap();
        assert_eq!(files.count(), SHIPPED.len());
        for (name, _) in SHIPPED {
            let (_, scenario) = Scenario::load(name).unwrap();
            assert_eq!(Scenario::parse(&toml::to_string(&scenario).unwrap()).unwrap(), scenario, "{name}");
        }
    }
}
