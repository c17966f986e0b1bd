//! Puts the limits and the policy of the layout into force on this node.

use std::time::Duration;

use alert_api::Api;
use alert_cluster_config::node::LiveSettings;
use alert_core::state::layout::read_layout;
use alert_raft::RaftNode;
use alert_runtime::health::{Condition, Duty, Round};

const INTERVAL: Duration = Duration::from_millis(250);

/// This node's settings in its own state; `None` until a description is applied.
pub fn applied(node: &RaftNode) -> Result<Option<LiveSettings>, String> {
    let view = node.storage().state.read().map_err(|error| error.to_string())?;
    let settings = read_layout(&view).map_err(|error| error.to_string())?.and_then(|it| it.settings);
    settings.map(|it| LiveSettings::parse(&it.of(&node.options().node.name))).transpose()
}

/// The first round must end before the node serves.
pub struct Enforcer {
    pub api: Api,
    pub in_force: Option<LiveSettings>,
}

impl Duty<RaftNode> for Enforcer {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let applied = applied(node);
        let unreadable = |why| format!("the cluster's limits and policy cannot be read, so the last ones stay: {why}");
        node.health().set(Condition::SettingsInvalid, applied.as_ref().err().map(unreadable));
        if let Some(settings) = applied.ok().flatten().filter(|it| Some(it) != self.in_force.as_ref()) {
            node.set_settings(&settings);
            self.api.set_settings(&settings.limits, &settings.policy);
            tracing::info!(
                "the limits and the policy of the applied description are in force, and not those of the file"
            );
            self.in_force = Some(settings);
        }
        Some(INTERVAL)
    }
}
