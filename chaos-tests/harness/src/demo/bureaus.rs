//! One client for each authority that owns alerts. Each bureau manages its own alerts. The National Crime Agency, as
//! the gateway, manages alerts from abroad.

use std::collections::BTreeMap;

use alert_client::AlertClient;
use alert_cluster_config::identity::roles;
use alert_proto::v1 as pb;
use tokio::sync::Mutex;

use crate::process::LocalCluster;

/// Keeps the alerts of foreign owners.
pub(super) const GATEWAY: &str = "nca";
/// Value of the code list "purpose" for whoever keeps alerts.
const PURPOSE: &str = "alert-management";

/// Adds a caller for each authority, when it is first needed.
pub(super) struct Bureaus<'a> {
    cluster: &'a LocalCluster,
    clients: Mutex<BTreeMap<String, AlertClient>>,
}

impl<'a> Bureaus<'a> {
    pub(super) fn new(cluster: &'a LocalCluster) -> Self {
        Self { cluster, clients: Mutex::default() }
    }

    /// The client of the authority's bureau.
    pub(super) async fn of(&self, authority: &str) -> anyhow::Result<AlertClient> {
        let mut clients = self.clients.lock().await;
        if let Some(client) = clients.get(authority) {
            return Ok(client.clone());
        }
        let mut config = self.cluster.add_caller(&format!("bureau-{authority}"), roles::BUREAU, authority).await?;
        config.caller.officer = Some(format!("{authority}-desk"));
        config.caller.purpose = Some(PURPOSE.to_owned());
        let client = AlertClient::builder().config(&config).build()?;
        clients.insert(authority.to_owned(), client.clone());
        Ok(client)
    }

    /// The authority whose bureau keeps this alert.
    pub(super) fn keeper(alert: &pb::Alert) -> &str {
        let owner = alert.core.as_ref().and_then(|core| core.owner.as_ref());
        let is_ours =
            owner.and_then(|owner| owner.party.as_ref()).is_some_and(|party| party.code == roles::HOME_COUNTRY);
        match owner.and_then(|owner| owner.authority.as_ref()) {
            Some(authority) if is_ours => &authority.value,
            _ => GATEWAY,
        }
    }
}
