//! The health of a cluster, from its nodes' statuses.

use alert_proto::NodeNames;

use crate::pb;

/// The state of a cluster in one word.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Health {
    /// All nodes are ready, and no check fails.
    Healthy,
    /// Some node is ready, but there is a reason to act.
    Degraded,
    /// No node is ready.
    Down,
    /// The nodes belong to separate clusters.
    Split,
    /// No node gave its status.
    Unknown,
}

/// The health of a cluster, with its reasons.
#[derive(Debug, Clone)]
pub struct ClusterVerdict {
    /// The health.
    pub health: Health,
    /// Why it is not healthy; empty if it is.
    pub reasons: Vec<String>,
}

/// What the nodes reported.
#[derive(Default)]
pub struct Evidence<'a> {
    /// The statuses that arrived.
    pub statuses: Vec<&'a pb::StatusResponse>,
    /// The ids of the members that gave no status.
    pub silent: Vec<u64>,
    /// The addresses of the nodes that belong to another cluster.
    pub separate: &'a [String],
    /// The settings that differ between nodes, or could not be compared.
    pub differences: &'a [String],
}

impl ClusterVerdict {
    /// With `strict`, warnings and differing settings are reasons too.
    pub fn of(
        Evidence { statuses, silent, separate, differences }: Evidence<'_>,
        strict: bool,
        names: &NodeNames,
    ) -> Self {
        let mut reasons = Vec::from_iter(separate.iter().map(|it| format!("{it} belongs to a separate cluster")));
        reasons.extend(silent.iter().map(|id| format!("there is no status from {}", names.of(*id))));
        for status in &statuses {
            let node = names.of(status.node_id);
            reasons.extend((!status.ready).then(|| format!("{node} is not ready")));
            for check in &status.checks {
                let (state, detail) = match check.warning() {
                    _ if !check.ok => ("fails", &*check.detail),
                    Some(risk) if strict => ("warns", risk),
                    _ => continue,
                };
                reasons.push(names.in_text(&format!("the check {} {state} on {node}: {detail}", check.name)));
            }
        }
        reasons.extend(differences.iter().filter(|_| strict).map(|it| format!("settings: {it}")));
        let health = match () {
            () if !separate.is_empty() => Health::Split,
            () if statuses.is_empty() => Health::Unknown,
            () if !statuses.iter().any(|it| it.ready) => Health::Down,
            () if !reasons.is_empty() => Health::Degraded,
            () => Health::Healthy,
        };
        Self { health, reasons }
    }

    /// The word that `alertctl status` prints.
    pub fn name(&self) -> &'static str {
        match self.health {
            Health::Healthy => "HEALTHY",
            Health::Degraded => "DEGRADED",
            Health::Down => "DOWN",
            Health::Split => "SPLIT",
            Health::Unknown => "UNKNOWN",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_verdict_has_its_reason() {
        let names: NodeNames = [(1, "lon-1")].into_iter().collect();
        let judge = |evidence, strict| {
            let verdict = ClusterVerdict::of(evidence, strict, &names);
            (verdict.name(), verdict.reasons.join("; "))
        };
        let [ready, unready] =
            [true, false].map(|ready| pb::StatusResponse { node_id: 1, ready, ..Default::default() });
        let of = |status| Evidence { statuses: vec![status], ..Evidence::default() };
        let (separate, differences) = (["b:1".to_owned()], ["raft differs".to_owned()]);
        let differing = || Evidence { differences: &differences, ..of(&ready) };
        assert_eq!(judge(differing(), false), ("HEALTHY", String::new()));
        assert_eq!(judge(differing(), true), ("DEGRADED", "settings: raft differs".into()));
        assert_eq!(judge(of(&unready), false), ("DOWN", "lon-1 is not ready".into()));
        let silent = Evidence { silent: vec![1], ..Evidence::default() };
        assert_eq!(judge(silent, false), ("UNKNOWN", "there is no status from lon-1".into()));
        let split = Evidence { separate: &separate, ..of(&ready) };
        assert_eq!(judge(split, false), ("SPLIT", "b:1 belongs to a separate cluster".into()));
    }
}
