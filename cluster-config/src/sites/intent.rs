//! The part of a description that `alertctl cluster apply` compares with a running cluster.

use std::{collections::BTreeMap, path::Path};

use super::{Result, description::Target, plan::Plan};
use crate::{Config, NodeConfig, node::LiveSettings};

/// Values in TOML, by SECTION.KEY.
type Values = BTreeMap<String, String>;

/// What a description asks for.
pub struct Intent {
    /// The cluster that it describes.
    pub cluster_id: String,
    /// The members.
    pub nodes: Vec<IntendedNode>,
    /// The callers.
    pub callers: Vec<IntendedCaller>,
    /// The limits and the policy that it states.
    pub settings: Values,
    /// The other settings that should be equal on all nodes. Only the nodes' files can change them.
    pub file_settings: Values,
}

/// One member.
pub struct IntendedNode {
    /// As in its configuration.
    pub id: u64,
    /// Its name.
    pub name: String,
    /// Empty for a pod, whose site is its zone.
    pub site: String,
    /// Host and port.
    pub raft_address: String,
    /// False for a read replica.
    pub votes: bool,
    /// Its own limits.
    pub settings: Values,
}

/// One caller, or a group.
pub struct IntendedCaller {
    /// Its name in the description.
    pub name: String,
    /// Such as "search".
    pub role: String,
    /// Such as "GB".
    pub country: String,
    /// Such as "met".
    pub authority: String,
    /// The attributes of its certificates.
    pub subject: Vec<String>,
    /// Each holder is named by its certificate.
    pub is_group: bool,
}

impl Intent {
    /// Validates a description, as the generator does.
    pub fn read(description: &Path) -> Result<Self> {
        let plan = Plan::read(description)?;
        let nodes = plan.nodes.iter().map(|it| IntendedNode {
            id: it.id,
            name: it.name.clone(),
            site: if matches!(plan.target, Target::Package(_)) { it.site.clone() } else { String::new() },
            raft_address: plan.address(&it.host, 1),
            votes: !it.read_replica,
            settings: LiveSettings::values_in(&it.settings),
        });
        let callers = plan.sites.callers.iter().map(|it| IntendedCaller {
            name: it.name.clone(),
            role: it.role.clone(),
            country: it.country.clone(),
            authority: it.authority.clone(),
            subject: plan.subject(it),
            is_group: it.subject.is_some(),
        });
        let mut file_settings =
            NodeConfig::parse(&toml::to_string(&plan.node_config(&plan.nodes[0])?)?, "")?.shared_settings();
        file_settings.retain(|name, _| !LiveSettings::has(name));
        Ok(Self {
            cluster_id: plan.sites.cluster_id.clone(),
            nodes: nodes.collect(),
            callers: callers.collect(),
            settings: LiveSettings::values_in(&plan.shared),
            file_settings,
        })
    }
}
