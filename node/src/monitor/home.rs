//! The home party in a node's settings, and the check that it is the cluster's.

use std::time::Duration;

use alert_cluster_config::NodeConfig;
use alert_core::{
    alert::rules::home_party,
    state::{is_founded, read_home},
};
use alert_raft::RaftNode;
use alert_runtime::health::Condition;

const INTERVAL: Duration = Duration::from_millis(200);

/// The country that the client CAs or `--home-country` name.
pub fn configured(config: &NodeConfig, option: Option<&str>) -> Result<Option<&'static str>, String> {
    let trusted = config.tls.home_country().map(home_party).transpose();
    let given = option.map(home_party).transpose().map_err(|error| format!("--home-country: {error}"))?;
    match (given, trusted.map_err(|error| format!("tls.client_cas: {error}"))?) {
        (Some(given), Some(trusted)) if given != trusted => {
            Err(format!("--home-country is {given}, but tls.client_cas gives national roles to {trusted}"))
        }
        (given, trusted) => Ok(given.or(trusted)),
    }
}

/// Makes the node unready if it is set up for another country than its cluster.
pub(super) async fn watch(node: RaftNode, configured: &'static str) {
    let home = loop {
        if let Ok(handle) = node.served()
            && let (Ok(true), Ok(home)) = (is_founded(&*handle.view), read_home(&*handle.view))
        {
            break home;
        }
        tokio::time::sleep(INTERVAL).await;
    };
    if configured != home {
        let problem = format!(
            "the cluster was formed for {home}, but this node is set up for {configured}; correct tls.client_cas or \
             --home-country, and restart it"
        );
        node.health().raise(Condition::OtherHome, problem);
    }
}
