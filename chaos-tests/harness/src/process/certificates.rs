//! Writes a local cluster's certificates and identity rules, and adds callers to it.

use std::{path::PathBuf, time::Duration};

use alert_client::{ClientConfig, Gap};
use alert_cluster_config::{
    dev_ca::{DevCa, Holder},
    dev_cluster::{DevCluster, DevFiles, DevNode},
    signing_request::common_name,
    sites::rehearsal::{Options, Rehearsal},
};
use alert_proto::v1 as pb;
use anyhow::{Context, anyhow};

use super::{LocalCluster, State, wait_until};

/// The feature version that has added callers.
const CALLERS_VERSION: f64 = 5.0;
const WRITE_LIMIT: Duration = Duration::from_secs(30);

/// Whose certificates, rules and options a cluster has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SetUp {
    Generated,
    Advised,
    Development,
}

impl SetUp {
    fn rehearsal<'a>(self, plan: &'a DevCluster, home: &'a str) -> anyhow::Result<Rehearsal<'a>> {
        let options = if self == Self::Advised { Options::All } else { Options::CallerRoles };
        Rehearsal::new(plan, home, options).map_err(|error| anyhow!("{error}"))
    }

    pub fn write(self, plan: &DevCluster, home: &str) -> anyhow::Result<DevFiles> {
        match self {
            Self::Development => Ok(plan.write_for(home)?),
            _ => self.rehearsal(plan, home)?.write().map_err(|error| anyhow!("{error}")),
        }
    }

    pub fn write_node(self, plan: &DevCluster, home: &str, node: &DevNode) -> anyhow::Result<PathBuf> {
        match self {
            Self::Development => Ok(plan.write_node_for(home, node)?),
            _ => self.rehearsal(plan, home)?.write_node(node).map_err(|error| anyhow!("{error}")),
        }
    }
}

impl LocalCluster {
    /// The CA of the nodes and the national callers.
    pub fn ca(&self) -> anyhow::Result<DevCa> {
        Ok(DevCa::open_or_create(&self.directory.join("ca"), "cluster")?)
    }

    /// The holder of another certificate for the caller `name`.
    pub fn caller_holder(&self, name: &str) -> anyhow::Result<Holder> {
        let cluster_id = self.client_config("operator")?.cluster.cluster_id.unwrap_or_default();
        Ok(Holder::client("", "", "", &common_name(name, &cluster_id)))
    }

    /// The holder of another certificate for a node.
    pub fn node_holder(&self, id: u64) -> anyhow::Result<Holder> {
        let (name, ip) = (format!("node{id}.localhost"), self.node(id)?.config()?.listen.client.ip());
        Ok(Holder { hosts: vec![name.clone(), ip.to_string()], ..Holder::client("", "", "", &name) })
    }

    /// Adds a national caller, and issues its certificate as `tls/NAME.pem`. Returns once every running node admits it.
    pub async fn add_caller(&self, name: &str, role: &str, authority: &str) -> anyhow::Result<ClientConfig> {
        self.wait_for_added_callers().await?;
        let operator = self.client("operator")?.with_deadline(WRITE_LIMIT);
        let caller =
            pb::AddedCaller { name: name.into(), role: role.into(), authority: authority.into(), ..Default::default() };
        let edit = Some(pb::CallerEdit { caller: Some(caller), ..Default::default() });
        let added = operator.put_caller(pb::PutCallerRequest { edit, ..Default::default() }).await;
        let version = added.with_context(|| format!("adding the caller {name}"))?.version;
        for node in self.nodes().into_iter().filter(|node| node.state() == State::Running) {
            let at_node = operator.at_node(node.client_address()?);
            wait_until("the new caller", self.settings.ready_limit, || async {
                Ok(at_node.added_callers(Default::default()).await.ok().filter(|it| it.enforced_version >= version))
            })
            .await?;
        }

        let issued = self.ca()?.issue(&self.caller_holder(name)?)?;
        let (certificate, key) = issued.write(&self.directory.join("tls"), name)?;
        let mut config = self.client_config(role)?;
        (config.tls.certificate, config.tls.key) = (Some(certificate), Some(key));
        Ok(config)
    }

    /// Waits until every running node has the feature version that stores callers.
    pub async fn wait_for_added_callers(&self) -> anyhow::Result<()> {
        for node in self.nodes().into_iter().filter(|node| node.state() == State::Running) {
            wait_until("the feature version", self.settings.ready_limit, || async {
                let metrics = node.ops("/metrics").await.map(|it| it.body).unwrap_or_default();
                let version =
                    metrics.lines().find_map(|it| it.strip_prefix("alertstore_feature_version ")?.parse().ok());
                Ok(version.filter(|it: &f64| *it >= CALLERS_VERSION))
            })
            .await?;
        }
        Ok(())
    }

    /// Declares that the store has its alerts, as `alertctl sources loaded` does.
    pub async fn declare_loaded(&self) -> anyhow::Result<()> {
        let bureau = self.client("bureau")?.with_deadline(WRITE_LIMIT);
        let (source, sync, max_age) = (Gap::INITIAL_LOAD.into(), Some(Default::default()), Some(Default::default()));
        bureau.put_source(pb::PutSourceRequest { source, sync, max_age, ..Default::default() }).await?;
        Ok(())
    }
}
