//! The cluster file: the nodes of an existing cluster, the client configurations and the operator's commands.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, ensure};
use serde::Deserialize;

use super::command::{Command, Template, check_value, is_name};
use crate::{
    plan::Member,
    scenario::{Fault, Kind},
};

/// The placeholders that the drill fills in for every fault.
const BUILT_IN: [&str; 4] = ["id", "name", "site", "for_s"];
/// The placeholders of one kind of fault.
const OF_KIND: [(Kind, &str); 4] = [
    (Kind::Slow, "delay_ms"),
    (Kind::SlowDisk, "delay_ms"),
    (Kind::SlowAuditDisk, "delay_ms"),
    (Kind::ClockJump, "offset_s"),
];

/// The content of a cluster file. Relative paths start at the file's directory.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClusterFile {
    /// No call goes to a cluster with another id.
    pub cluster_id: String,
    /// The authority in the bureau's certificate.
    pub authority: String,
    /// Default: the cluster file's path, with the extension `journal`.
    journal: Option<PathBuf>,
    command_timeout_s: Option<u32>,
    pub clients: ClientFiles,
    pub nodes: Vec<Node>,
    #[serde(default)]
    faults: BTreeMap<Kind, Commands>,
    /// Absolute.
    #[serde(skip)]
    pub path: PathBuf,
}

/// Paths of client configurations, as `alertctl` reads them.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClientFiles {
    pub operator: PathBuf,
    pub bureau: PathBuf,
    pub search: PathBuf,
    pub partner: Option<PathBuf>,
}

/// A `[[nodes]]` table.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Node {
    pub id: u64,
    /// Its `listen.ops`, as `HOST:PORT`.
    pub ops: Option<String>,
    /// The operator's own placeholders.
    #[serde(default)]
    values: BTreeMap<String, String>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Commands {
    inject: Template,
    heal: Template,
}

impl ClusterFile {
    pub fn load(path: &Path) -> anyhow::Result<Self> {
        let text =
            fs::read_to_string(path).with_context(|| format!("failed to read the cluster file {}", path.display()))?;
        let file = Self::parse(&text).with_context(|| format!("invalid cluster file {}", path.display()))?;
        Ok(Self { path: fs::canonicalize(path)?, ..file })
    }

    fn parse(text: &str) -> anyhow::Result<Self> {
        let file: Self = toml::from_str(text)?;
        ensure!(file.command_timeout_s != Some(0), "command_timeout_s must be at least 1");
        ensure!(!file.nodes.is_empty(), "it names no [[nodes]]");
        let mut ids = BTreeSet::new();
        for node in &file.nodes {
            ensure!(ids.insert(node.id), "it names node {} twice", node.id);
            file.validate_for(node).with_context(|| format!("node {}", node.id))?;
        }
        let ops = BTreeSet::from_iter(file.nodes.iter().filter_map(|node| node.ops.as_ref()));
        ensure!(ops.is_empty() || ops.len() == ids.len(), "give every node its own ops address, or none");
        Ok(file)
    }

    fn validate_for(&self, node: &Node) -> anyhow::Result<()> {
        for (name, value) in &node.values {
            let is_reserved = BUILT_IN.contains(&name.as_str()) || OF_KIND.iter().any(|(_, own)| own == name);
            ensure!(!is_reserved, "the value '{name}' has the name of a built-in placeholder: rename it");
            ensure!(is_name(name), "the name '{name}' is not allowed: use letters, digits and underscores");
            check_value(name, value)?;
        }
        if let Some(ops) = &node.ops {
            let is_host = |host: &str| host.chars().all(|it| it.is_ascii_alphanumeric() || ".-_:[]".contains(it));
            let is_valid =
                ops.rsplit_once(':').is_some_and(|(host, port)| is_host(host) && port.parse::<u16>().is_ok());
            ensure!(is_valid, "ops must be HOST:PORT, not '{ops}'");
        }
        for (kind, commands) in &self.faults {
            ensure!(!kind.is_partner_load(), "faults.{kind} takes no commands: set clients.partner instead");
            ensure!(kind.has_target(), "faults.{kind} works only on a local cluster");
            let of_kind = OF_KIND.iter().filter(|(of, _)| of == kind).map(|(_, name)| *name);
            let names: Vec<&str> = node.values.keys().map(String::as_str).chain(BUILT_IN).chain(of_kind).collect();
            commands.inject.validate(&names).with_context(|| format!("faults.{kind}.inject"))?;
            commands.heal.validate(&names).with_context(|| format!("faults.{kind}.heal"))?;
        }
        Ok(())
    }

    pub fn directory(&self) -> &Path {
        self.path.parent().unwrap_or(Path::new("."))
    }

    pub fn journal_path(&self) -> PathBuf {
        self.journal.as_ref().map_or_else(|| self.path.with_extension("journal"), |path| self.directory().join(path))
    }

    pub fn command_timeout(&self) -> Duration {
        Duration::from_secs(self.command_timeout_s.unwrap_or(60).into())
    }

    /// Why this file cannot inject a kind of fault; `None` if it can.
    pub fn missing(&self, kind: Kind) -> Option<String> {
        match self.faults.get(&kind) {
            _ if matches!(kind, Kind::Link | Kind::SwitchMajority | Kind::SiteLoss) => {
                Some("it needs a local cluster; cause it yourself during `alert-chaos watch`".to_owned())
            }
            _ if matches!(kind, Kind::FallBehind | Kind::Surge) => {
                Some("it imports active alerts, so it needs a local cluster".to_owned())
            }
            None if kind.is_partner_load() => {
                self.clients.partner.is_none().then(|| "the cluster file has no clients.partner".to_owned())
            }
            None => Some(format!("the cluster file has no [faults.{kind}]")),
            Some(Commands { inject, heal }) => {
                inject.missing(self.directory()).or_else(|| heal.missing(self.directory()))
            }
        }
    }

    /// The commands that inject and heal a fault on one node.
    pub fn commands(&self, fault: &Fault, member: &Member) -> anyhow::Result<(Command, Command)> {
        let commands = self.faults.get(&fault.kind).with_context(|| format!("there is no [faults.{}]", fault.kind))?;
        // A node that has rejoined keeps its entry.
        let node = self
            .nodes
            .iter()
            .filter(|node| alert_cluster_config::identity::certifies(node.id, member.id))
            .max_by_key(|node| node.id);
        let node = node.with_context(|| format!("the cluster file has no node {}", member.id))?;
        let mut values = node.values.clone();
        let built_in = [node.id.to_string(), member.name.clone(), member.site.clone(), fault.for_s.ceil().to_string()];
        values.extend(BUILT_IN.map(str::to_owned).into_iter().zip(built_in));
        values.extend(fault.delay_ms.map(|delay_ms| ("delay_ms".to_owned(), delay_ms.to_string())));
        values.extend(fault.offset_s.map(|offset_s| ("offset_s".to_owned(), offset_s.to_string())));
        Ok((commands.inject.fill(&values, self.directory())?, commands.heal.fill(&values, self.directory())?))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        plan::Topology,
        scenario::{Shape, Target},
    };

    const EXAMPLE: &str = include_str!("../../../cluster.example.toml");

    #[test]
    fn the_example_gives_commands_with_the_values_of_the_node() {
        let file = ClusterFile::parse(EXAMPLE).unwrap();
        let fault = Fault { delay_ms: Some(80), ..Fault::new(Kind::Slow, Target::Leader, 0.0, 4.5) };
        let (inject, heal) = file.commands(&fault, &Topology::of_shape(&Shape::default()).members[1]).unwrap();
        assert_eq!(inject.to_string(), "ssh node2.alerts.example sudo /usr/local/sbin/drill-delay on 80 5");
        assert_eq!(heal.to_string(), "ssh node2.alerts.example sudo /usr/local/sbin/drill-delay off");
        assert_eq!(file.missing(Kind::Restore).unwrap(), "the cluster file has no [faults.restore]");
        assert!(file.missing(Kind::Surge).unwrap().contains("needs a local cluster"));
    }

    #[test]
    fn bad_input_is_refused_with_its_place() {
        for (from, to, expected) in [
            ("id = 2", "id = 1", "names node 1 twice"),
            ("host = \"node3", "hots = \"node3", "node 3: faults.kill.inject: unknown placeholder {host}"),
            ("node2.alerts.example", "node2; true", "node 2: the value \"node2; true\" of host is not allowed"),
            ("host = \"node3", "site = \"node3", "name of a built-in placeholder"),
            ("example:7102", "example", "node 1: ops must be HOST:PORT"),
            ("ops = \"node3", "# ", "give every node its own ops address"),
            ("[faults.pause]", "[faults.freeze]", "unknown variant `freeze`"),
            ("[faults.pause]", "[faults.overload]", "set clients.partner"),
            ("[faults.slow]", "[faults.isolate]", "unknown placeholder {delay_ms}"),
            ("\nheal =", "\n#heal =", "missing field `heal`"),
        ] {
            let error = format!("{:#}", ClusterFile::parse(&EXAMPLE.replace(from, to)).unwrap_err());
            assert!(error.contains(expected), "{to}: {error}");
        }
    }
}
