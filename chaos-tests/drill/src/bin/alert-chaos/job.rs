//! Combines the arguments, the scenario and the cluster file into one job.

use std::path::PathBuf;

use alert_drill::{
    cluster::{
        existing::{ClusterFile, shell_line},
        local,
    },
    recording::Recording,
    scenario::{Kind, SOAK_KINDS, Scenario, Shape, Soak},
};
use rand::{Rng, SeedableRng, rngs::StdRng};

use crate::cli::{Place, SoakOptions};

/// A scenario, and the cluster to run it on.
pub struct Job {
    pub name: String,
    pub scenario: Scenario,
    /// `None`: a local cluster.
    pub file: Option<ClusterFile>,
    /// The arguments that repeat the job.
    arguments: Vec<String>,
}

/// Why a kind of fault cannot be injected, with a cluster file or else on this host.
pub fn missing(file: Option<&ClusterFile>, kind: Kind) -> Option<String> {
    file.map_or_else(|| local::missing(kind), |file| file.missing(kind))
}

impl Job {
    pub fn of_scenario(scenario: &str, place: &Place) -> anyhow::Result<Self> {
        let (name, loaded) = Scenario::load(scenario)?;
        let Some(random) = loaded.random else { return Self::new(&["run", scenario], (name, loaded), place) };
        let (duration_s, scenario) = (random.duration_s, Some(scenario.to_owned()));
        let options = SoakOptions { duration_s, seed: None, faults: Vec::new(), target: None, scenario };
        Ok(Self { name, ..Self::of_soak(options, place)? })
    }

    pub fn of_soak(options: SoakOptions, place: &Place) -> anyhow::Result<Self> {
        let mut job = Self::based_on("soak", options.scenario.as_deref(), options.duration_s, place)?;
        let mut kinds = options.faults;
        if kinds.is_empty() {
            kinds = SOAK_KINDS.into_iter().filter(|kind| missing(job.file.as_ref(), *kind).is_none()).collect();
        }
        let seed = options.seed.unwrap_or_else(random_number);
        job.add_flag("--seed", Some(seed));
        job.add_flag("--faults", Some(kinds.iter().map(Kind::to_string).collect::<Vec<_>>().join(",")));
        job.add_flag("--target", options.target.as_ref());
        let soak = Soak { seed, duration_s: options.duration_s.into(), kinds, target: options.target };
        Ok(Self { scenario: soak.scenario(job.scenario)?, ..job })
    }

    pub fn of_watch(cluster: PathBuf, scenario: Option<&str>, duration_s: u32) -> anyhow::Result<Self> {
        let mut job =
            Self::based_on("watch", scenario, duration_s, &Place { cluster: Some(cluster), round_trip_ms: None })?;
        job.scenario.faults.clear();
        job.scenario.description = "The drill only measured. Any fault was caused by someone else.".to_owned();
        Ok(job)
    }

    fn based_on(verb: &str, base: Option<&str>, duration_s: u32, place: &Place) -> anyhow::Result<Self> {
        let scenario = base.map(Scenario::load).transpose()?.unwrap_or_default().1;
        let mut job = Self::new(&[verb], (verb.to_owned(), scenario), place)?;
        job.add_flag("--scenario", base);
        job.add_flag("--duration-s", Some(duration_s));
        Ok(job)
    }

    fn new(words: &[&str], (name, mut scenario): (String, Scenario), place: &Place) -> anyhow::Result<Self> {
        scenario.cluster.round_trip_ms = place.round_trip_ms.unwrap_or(scenario.cluster.round_trip_ms);
        scenario.validate()?;
        let file = place.cluster.as_deref().map(ClusterFile::load).transpose()?;
        let mut job = Self { name, scenario, file, arguments: words.iter().map(|word| (*word).to_owned()).collect() };
        job.add_flag("--cluster", place.cluster.as_ref().map(|path| path.display()));
        job.add_flag("--round-trip-ms", place.round_trip_ms);
        Ok(job)
    }

    fn add_flag(&mut self, flag: &str, value: Option<impl ToString>) {
        self.arguments.extend(value.into_iter().flat_map(|value| [flag.to_owned(), value.to_string()]));
    }

    /// Describes the cluster.
    pub fn cluster(&self) -> String {
        let Shape { nodes, sites, read_replicas, round_trip_ms, .. } = &self.scenario.cluster;
        if let Some(file) = &self.file {
            return format!("the existing cluster {}", file.cluster_id);
        }
        let replicas = String::from_iter(read_replicas.iter().map(|site| format!(", a read replica in {site}")));
        let round_trip = if *round_trip_ms > 0 { format!(", round trip {round_trip_ms} ms") } else { String::new() };
        format!("a local cluster of {nodes} nodes in {}{replicas}{round_trip}", sites.join(", "))
    }

    /// A recording without observations.
    pub fn recording(&self) -> Recording {
        Recording {
            name: self.name.clone(),
            cluster: self.cluster(),
            repeat: format!("alert-chaos {}", shell_line(&self.arguments)),
            scenario: self.scenario.clone(),
            ..Recording::default()
        }
    }
}

/// A random number from the operating system's generator.
pub fn random_number() -> u64 {
    StdRng::from_os_rng().random::<u32>().into()
}
