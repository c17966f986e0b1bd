//! Collects what support needs from one node. Nothing here reads the state, the Raft log, the audit log or a key.

use std::fs;

use alert_cluster_config::{Config, NodeConfig};
use alert_core::pb;
use alert_runtime::ops::Health;

/// The kernel's files that describe the machine and this process.
const MACHINE_FILES: [&str; 7] = [
    "/proc/version",
    "/proc/uptime",
    "/proc/loadavg",
    "/proc/meminfo",
    "/proc/self/limits",
    "/proc/self/status",
    "/sys/devices/system/clocksource/clocksource0/current_clocksource",
];

pub fn collect(config: &NodeConfig, health: &Health, metrics: String) -> pb::DiagnosticsResponse {
    let section = |path| format!("# {path}\n{}\n", fs::read_to_string(path).unwrap_or_else(|error| error.to_string()));
    let processors = std::thread::available_parallelism().map_or(0, usize::from);
    pb::DiagnosticsResponse {
        configuration: without_identity_rules(config).to_toml(),
        health: alert_runtime::ops::check_lines(&health.ready().1),
        metrics,
        machine: format!("# processors\n{processors}\n\n{}", MACHINE_FILES.map(section).concat()),
        log: alert_runtime::ops::recent_log(),
        answer: None,
    }
}

/// Identity rules quote certificate subjects, which may name persons.
fn without_identity_rules(config: &NodeConfig) -> NodeConfig {
    let mut config = config.clone();
    config.tls.cluster_identities = None;
    for ca in &mut config.tls.client_cas {
        ca.identities = None;
    }
    config
}
