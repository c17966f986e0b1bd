//! One timed fault of a scenario: its kind, target and parameters.

use std::{fmt, str::FromStr};

use anyhow::{bail, ensure};
use clap::ValueEnum;
use serde::{Deserialize, Serialize};

use super::{ALERTS_MAX, KBIT_PER_S, SECONDS_MAX, within};

/// A shorter fault could fall between the polls that confirm its effect.
const DURATION_MIN_S: f64 = 2.0;
/// The optional keys of the kind `link`.
const LINK_KEYS: [&str; 5] = ["both_ways", "delay_ms", "loss_percent", "kbit_per_s", "packet_bytes_max"];

/// The kinds of fault. `docs/drills.md` describes each.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    Kill,
    Stop,
    Pause,
    Isolate,
    PartitionOutbound,
    PartitionInbound,
    Slow,
    DiskFull,
    DiskStall,
    PowerLoss,
    ClockJump,
    Replace,
    Restore,
    Overload,
    SlowDisk,
    SlowAuditDisk,
    FallBehind,
    Wipe,
    DiskLow,
    StoreHang,
    CpuBusy,
    Flood,
    Link,
    SwitchMajority,
    SiteLoss,
    Surge,
}

impl Kind {
    /// True if the fault takes the key `delay_ms`.
    pub fn has_delay(self) -> bool {
        matches!(self, Self::Slow | Self::SlowDisk | Self::SlowAuditDisk)
    }

    /// False if the fault acts on no node in particular.
    pub fn has_target(self) -> bool {
        !matches!(self, Self::Overload | Self::Flood | Self::Surge | Self::StoreHang | Self::CpuBusy)
    }

    /// True if the drill itself causes the fault, with a partner's certificate.
    pub(crate) fn is_partner_load(self) -> bool {
        matches!(self, Self::Overload | Self::Flood)
    }

    /// True if the targets keep running and voting, so that another fault may act on them too.
    pub fn spares_targets(self) -> bool {
        matches!(self, Self::Link | Self::SwitchMajority)
    }

    /// True if healing starts a new epoch, which may lack the last writes.
    pub fn may_lose_writes(self) -> bool {
        matches!(self, Self::Restore | Self::SiteLoss)
    }

    /// True if the fault acts on links and not on the node itself.
    pub fn is_network(self) -> bool {
        matches!(self, Self::Isolate | Self::PartitionOutbound | Self::PartitionInbound | Self::Slow)
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.to_possible_value().expect("no kind is hidden").get_name())
    }
}

/// The nodes that a fault acts on. A role is resolved when the fault begins.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Target {
    Leader,
    Follower,
    /// All nodes in the leader's site.
    LeaderSite,
    Site(String),
    Node(u64),
    /// All nodes at once.
    All,
    /// All nodes, one after another.
    Each,
}

impl FromStr for Target {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let target = match text.split_once(':') {
            Some(("site", name)) if !name.is_empty() => Some(Self::Site(name.to_owned())),
            Some(("node", id)) => id.parse().ok().map(Self::Node),
            _ => [Self::Leader, Self::Follower, Self::LeaderSite, Self::All, Self::Each]
                .into_iter()
                .find(|target| target.to_string() == text),
        };
        target.ok_or_else(|| {
            format!("unknown target '{text}': use leader, follower, leader-site, site:NAME, node:ID, all or each")
        })
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Leader => f.write_str("leader"),
            Self::Follower => f.write_str("follower"),
            Self::LeaderSite => f.write_str("leader-site"),
            Self::Site(name) => write!(f, "site:{name}"),
            Self::Node(id) => write!(f, "node:{id}"),
            Self::All => f.write_str("all"),
            Self::Each => f.write_str("each"),
        }
    }
}

impl TryFrom<String> for Target {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl From<Target> for String {
    fn from(target: Target) -> Self {
        target.to_string()
    }
}

/// A `[[faults]]` table.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Fault {
    pub kind: Kind,
    /// See [`Kind::has_target`].
    pub target: Option<Target>,
    pub at_s: f64,
    pub for_s: f64,
    /// For `slow` and `link`: the added delay in each direction. For a slow disk: that of each fsync.
    pub delay_ms: Option<u32>,
    /// For `clock-jump`; negative sets the clock back.
    pub offset_s: Option<i64>,
    /// For `overload`.
    pub searches_per_s: Option<u32>,
    /// For `fall-behind`: the alerts that are imported while the node is down.
    pub alerts: Option<u32>,
    /// For `fall-behind`: the bandwidth of its links to other nodes from its restart on. Also for `link`.
    pub kbit_per_s: Option<u32>,
    /// For `cpu-busy`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub threads_per_core: Option<u32>,
    /// For `link`: the receivers. The target is the sender.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<Target>,
    /// For `link`: the way back has the same fault.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub both_ways: Option<bool>,
    /// For `link`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub loss_percent: Option<f64>,
    /// For `link`: larger packets are dropped.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub packet_bytes_max: Option<u32>,
}

impl Fault {
    /// A fault without parameters.
    pub fn new(kind: Kind, target: Target, at_s: f64, for_s: f64) -> Self {
        Self {
            kind,
            target: kind.has_target().then_some(target),
            at_s,
            for_s,
            delay_ms: None,
            offset_s: None,
            searches_per_s: None,
            alerts: None,
            kbit_per_s: None,
            threads_per_core: None,
            to: None,
            both_ways: None,
            loss_percent: None,
            packet_bytes_max: None,
        }
    }

    pub fn end_s(&self) -> f64 {
        self.at_s + self.for_s
    }

    /// True for a `link` without any of its settings.
    pub fn is_cut(&self) -> bool {
        self.kind == Kind::Link
            && self.delay_ms.or(self.kbit_per_s).or(self.packet_bytes_max).is_none()
            && self.loss_percent.is_none()
    }

    pub(super) fn validate(&self) -> anyhow::Result<()> {
        within("at_s", self.at_s, 0.0..=SECONDS_MAX)?;
        within("for_s", self.for_s, DURATION_MIN_S..=SECONDS_MAX)?;
        let keys = [
            ("target", self.target.is_some(), self.kind.has_target()),
            ("delay_ms", self.delay_ms.is_some(), self.kind.has_delay()),
            ("offset_s", self.offset_s.is_some(), self.kind == Kind::ClockJump),
            ("searches_per_s", self.searches_per_s.is_some(), self.kind == Kind::Overload),
            ("threads_per_core", self.threads_per_core.is_some(), self.kind == Kind::CpuBusy),
            ("alerts", self.alerts.is_some(), self.kind == Kind::FallBehind),
            ("kbit_per_s", self.kbit_per_s.is_some(), self.kind == Kind::FallBehind),
            ("to", self.to.is_some(), self.kind == Kind::Link),
            ("both_ways", self.both_ways.is_some(), false),
            ("loss_percent", self.loss_percent.is_some(), false),
            ("packet_bytes_max", self.packet_bytes_max.is_some(), false),
        ];
        for (key, is_set, is_needed) in keys {
            match (is_set, is_needed) {
                (true, false) if self.kind == Kind::Link && LINK_KEYS.contains(&key) => {}
                (false, true) => bail!("the kind {} needs the key {key}", self.kind),
                (true, false) => bail!("the kind {} does not take the key {key}", self.kind),
                _ => {}
            }
        }
        self.delay_ms.map_or(Ok(()), |delay_ms| within("delay_ms", delay_ms, 10..=10_000))?;
        self.searches_per_s.map_or(Ok(()), |rate| within("searches_per_s", rate, 1..=100_000))?;
        self.threads_per_core.map_or(Ok(()), |threads| within("threads_per_core", threads, 1..=64))?;
        self.alerts.map_or(Ok(()), |alerts| within("alerts", alerts, 1..=ALERTS_MAX))?;
        self.kbit_per_s.map_or(Ok(()), |rate| within("kbit_per_s", rate, KBIT_PER_S))?;
        ensure!(
            self.offset_s.is_none_or(|offset_s| offset_s.unsigned_abs() >= 2),
            "offset_s must be 2 or more, ahead or back"
        );
        self.loss_percent.map_or(Ok(()), |percent| within("loss_percent", percent, 0.1..=50.0))?;
        self.packet_bytes_max.map_or(Ok(()), |bytes| within("packet_bytes_max", bytes, 576..=9000))?;
        let is_named = |to: &Target| matches!(to, Target::Site(_) | Target::Node(_) | Target::All);
        ensure!(self.to.as_ref().is_none_or(is_named), "the key to must be site:NAME, node:ID or all");
        ensure!(
            !matches!(self.kind, Kind::SwitchMajority | Kind::SiteLoss) || matches!(self.target, Some(Target::Site(_))),
            "the kind {} needs target = \"site:NAME\"",
            self.kind
        );
        ensure!(self.kind != Kind::Restore || self.target == Some(Target::All), "a restore needs target = \"all\"");
        Ok(())
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.kind)?;
        self.target.iter().try_for_each(|target| write!(f, " {target}"))?;
        let way = if self.both_ways == Some(true) { "to and from" } else { "to" };
        self.to.iter().try_for_each(|to| write!(f, " {way} {to}{}", if self.is_cut() { " cut" } else { "" }))?;
        self.loss_percent.iter().try_for_each(|percent| write!(f, " with {percent} % loss"))?;
        self.packet_bytes_max.iter().try_for_each(|bytes| write!(f, " up to {bytes} bytes"))?;
        self.delay_ms.iter().try_for_each(|delay_ms| write!(f, " by {delay_ms} ms"))?;
        self.offset_s.iter().try_for_each(|offset_s| write!(f, " by {offset_s:+} s"))?;
        self.alerts.iter().try_for_each(|alerts| write!(f, " by {alerts} alerts"))?;
        self.kbit_per_s.iter().try_for_each(|rate| write!(f, " at {rate} kbit/s"))?;
        self.searches_per_s.iter().try_for_each(|rate| write!(f, " with {rate} searches/s"))
    }
}
