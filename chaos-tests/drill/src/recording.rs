//! The observations of one drill, and their files. All times are microseconds on the drill's clock.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{BufReader, BufWriter, Write},
    path::Path,
};

use alert_history::History;
use anyhow::{Context, ensure};
use serde::{Deserialize, Serialize};

use crate::{
    plan::Member,
    progress::seconds,
    rules::Metrics,
    scenario::{Fault, Scenario},
};

const RECORDING_FILE: &str = "recording.json";
const HISTORY_FILE: &str = "history.ndjson";

/// Everything that the verdict is based on.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Recording {
    pub name: String,
    /// The wall-clock time of the start, in RFC 3339 format.
    pub started_at: String,
    /// Describes the cluster, for people.
    pub cluster: String,
    /// The command that repeats the drill.
    pub repeat: String,
    pub scenario: Scenario,
    /// True if someone else caused the faults.
    pub watched: bool,
    /// Every node that was a member at some time.
    pub members: Vec<Member>,
    pub sites: Vec<String>,
    /// How many of the last sites are ports.
    #[serde(default)]
    pub ports: usize,
    /// Objectives are measured from the end of the warm-up to the end of the load.
    pub measured_from_us: u64,
    pub measured_until_us: u64,
    /// Reads from this time on are the final reads of every alert at every node.
    pub final_reads_from_us: u64,
    pub faults: Vec<Injection>,
    pub calls: Vec<CallRecord>,
    /// Ordered by the time of the answer.
    pub polls: Vec<Poll>,
    /// Searches that returned a drill alert.
    pub leaks: u64,
    /// `None` on an existing cluster, where the drill writes no active alerts.
    pub sightings: Option<Vec<Sighting>>,
    #[serde(default)]
    pub listings: Vec<Listing>,
    pub alerts_removed: u64,
    /// Searches that were answered but incomplete, by their reason.
    #[serde(default)]
    pub incomplete: BTreeMap<String, u64>,
    /// Of the nodes that a local cluster started with.
    #[serde(default)]
    pub usage: Vec<Usage>,
    /// `None` if the nodes' ops ports are not known.
    #[serde(default)]
    pub metrics: Option<Metrics>,
    /// Why the drill ended early.
    pub aborted: Option<String>,
    /// Why the cluster counted as unhealthy when the wait for its recovery ran out.
    pub not_recovered: Option<String>,
    /// Failures of the drill itself. Each makes the verdict inconclusive.
    pub problems: Vec<String>,
    /// Writes and reads of drill alerts. Stored in a file of its own, one call on each line.
    #[serde(skip)]
    pub history: History,
}

/// A fault that the drill injected.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Injection {
    pub fault: Fault,
    pub targets: Vec<Member>,
    pub started_us: u64,
    /// When the fault was in place.
    pub injected_us: u64,
    /// When healing began.
    pub healing_us: u64,
    /// When the cluster was healthy again.
    pub recovered_us: Option<u64>,
    /// For an overload: the partner's searches that admission control rejected.
    pub rejected: u64,
    /// For a link: the bytes that the fault delayed or held back.
    #[serde(default)]
    pub affected_bytes: u64,
    /// True if injecting or healing it returned an error.
    pub failed: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub surge: Option<SurgeRecord>,
}

/// The searches of one surge.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SurgeRecord {
    /// The closed loop before the surge.
    pub usual: Tally,
    pub undated: Tally,
    /// The latency of each dated search that had a complete answer.
    pub dated_us: Vec<u64>,
    /// The error of each other dated search.
    pub dated_errors: Vec<String>,
}

/// Counts the searches of one period.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub struct Tally {
    pub duration_us: u64,
    pub sent: u64,
    pub answered: u64,
    pub failed: u64,
    /// The failed searches whose last attempt admission control rejected.
    pub refused: u64,
    /// Includes retries and hedges.
    pub attempts_of_failed: u64,
}

impl Tally {
    pub fn per_s(&self, count: u64) -> f64 {
        count as f64 / seconds(self.duration_us.max(1))
    }

    pub fn answers_per_s(&self) -> f64 {
        self.per_s(self.answered)
    }
}

/// The kinds of call that objectives apply to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Service {
    Write,
    Search,
}

/// One write or search.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct CallRecord {
    pub service: Service,
    /// An index into [`Recording::sites`].
    pub site: usize,
    pub called_us: u64,
    pub returned_us: u64,
    /// The error code; `None` for success.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// The name of the node that answered a search.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    #[serde(default, skip_serializing_if = "Quality::is_fresh")]
    pub quality: Quality,
}

/// What the answer to a search is worth. Later is better.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Quality {
    /// It is "not fully searched".
    Incomplete,
    /// It is complete as of an earlier time, which the caller accepted.
    Older,
    #[default]
    Fresh,
}

impl Quality {
    fn is_fresh(&self) -> bool {
        *self == Self::Fresh
    }
}

/// Whether an alert was served, more than a second after its creation or cancellation was acknowledged.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Sighting {
    pub alert: String,
    /// False if it was cancelled.
    pub is_active: bool,
    /// Before that write was sent.
    pub written_us: u64,
    pub seen_us: u64,
    /// The node that was searched; `None` = the feed.
    pub node: Option<u64>,
    pub found: bool,
}

/// An alert that was created while a port was cut off, and that a search of older data missed there.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Listing {
    pub alert: String,
    pub search_id: String,
    pub searched_us: u64,
    /// Whether the second check has reported that search. `None` if the drill ended before it could tell.
    pub has_finding: Option<bool>,
}

/// The resources that one node used at one time.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Usage {
    pub node: u64,
    pub at_us: u64,
    pub memory_mib: u64,
    pub threads: u64,
    pub disk_mib: u64,
}

/// One status request to one node.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Poll {
    pub node: u64,
    pub called_us: u64,
    pub returned_us: u64,
    /// `None`: the node did not answer.
    pub status: Option<Status>,
}

impl Poll {
    pub fn is_ready(&self) -> bool {
        self.status.as_ref().is_some_and(|status| status.ready)
    }
}

/// The part of a node's status that the drill uses.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Status {
    pub ready: bool,
    pub leads: bool,
    #[serde(default)]
    pub is_learner: bool,
    pub epoch: u64,
    pub term: u64,
    pub applied_index: u64,
    pub state_hash: String,
    pub members: Vec<u64>,
    /// The names of the failing health checks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub failing: Vec<String>,
}

impl Status {
    /// Orders leaderships. Terms are comparable only within one epoch.
    pub fn era(&self) -> (u64, u64) {
        (self.epoch, self.term)
    }
}

impl Recording {
    /// The answered polls, each with its status.
    pub fn statuses(&self) -> impl DoubleEndedIterator<Item = (&Poll, &Status)> + Clone {
        self.polls.iter().filter_map(|poll| Some((poll, poll.status.as_ref()?)))
    }

    pub fn save(&self, directory: &Path) -> anyhow::Result<()> {
        let write = || -> anyhow::Result<()> {
            fs::write(directory.join(RECORDING_FILE), serde_json::to_vec(self)?)?;
            fs::write(directory.join("scenario.toml"), toml::to_string(&self.scenario)?)?;
            let mut history = BufWriter::new(File::create(directory.join(HISTORY_FILE))?);
            self.history.write(&mut history)?;
            Ok(history.flush()?)
        };
        write().with_context(|| format!("failed to save the drill in {}", directory.display()))
    }

    pub fn load(directory: &Path) -> anyhow::Result<Self> {
        let read = || -> anyhow::Result<Self> {
            let bytes = fs::read(directory.join(RECORDING_FILE)).context(RECORDING_FILE)?;
            let recording: Self = serde_json::from_slice(&bytes).context(RECORDING_FILE)?;
            let history = File::open(directory.join(HISTORY_FILE)).context(HISTORY_FILE)?;
            let history = History::read(BufReader::new(history)).context(HISTORY_FILE)?;
            ensure!(recording.measured_from_us <= recording.measured_until_us, "the load ends before it begins");
            Ok(Self { history, ..recording })
        };
        read().with_context(|| format!("failed to read a saved drill from the directory {}", directory.display()))
    }
}
