//! The scenarios that are built into the program.

macro_rules! shipped {
    ($($name:literal),* $(,)?) => {
        &[$(($name, include_str!(concat!("../../scenarios/", $name, ".toml")))),*]
    };
}

/// Each scenario's name and TOML text.
pub const SHIPPED: &[(&str, &str)] = shipped![
    "leader-killed",
    "leader-paused",
    "data-centre-lost",
    "one-way-partition",
    "deaf-leader",
    "large-packets-dropped",
    "large-packets-to-leader",
    "lossy-link",
    "one-link-broken",
    "port-cut-off",
    "port-thin-link",
    "balanced-stale-node",
    "two-sites-switch",
    "two-sites-loss",
    "slow-follower",
    "slow-leader",
    "distant-sites",
    "distant-clients",
    "slow-follower-disks",
    "slow-leader-disk",
    "slow-audit-disk",
    "thin-catch-up",
    "two-faults",
    "disk-full",
    "disk-stall",
    "power-loss",
    "clock-jump",
    "rolling-restart",
    "node-replacement",
    "restore-from-backup",
    "partner-overload",
    "partner-flood",
    "national-surge",
    "rolling-replacement",
    "balanced-cut-off",
    "balanced-restart",
    "balanced-spread",
    "balanced-freeze",
    "backup-store-hangs",
    "unready-leader",
    "nearly-full-disk",
    "cpu-starved",
    "soak",
];
