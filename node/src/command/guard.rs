//! The checks that `restore` and `recover` pass before they write anything.

use std::{fs, os::unix::fs::MetadataExt, sync::Arc};

use alert_cluster_config::NodeConfig;
use alert_core::state::Loss;
use alert_runtime::net::{TcpConnector, Transport};

use crate::recovery::survivors::Survivors;

/// The operator's word on the members.
#[derive(Debug, Clone, Default, clap::Args)]
pub struct Members {
    /// A former member's Raft address where something else now accepts connections, such as a proxy. May be repeated.
    #[arg(long, value_name = "ADDRESS")]
    ignore_address: Vec<String>,
}

impl Members {
    /// Asks at these Raft addresses, and at the configured members.
    pub(super) async fn ask(
        &self,
        config: &NodeConfig,
        addresses: impl Iterator<Item = String>,
    ) -> anyhow::Result<Survivors> {
        let connector = TcpConnector::new(Arc::new(Transport::open(config)?));
        let addresses = addresses.chain(config.cluster.addresses().cloned()).collect();
        Ok(Survivors::ask(&connector, &config.node.cluster_id, addresses, &self.ignore_address).await)
    }
}

/// The failed checks, so that the operator can fix them all before the next attempt.
#[derive(Default)]
pub(super) struct Problems(pub Vec<String>);

impl Problems {
    pub fn note<T>(&mut self, result: Result<T, impl ToString>) -> Option<T> {
        result
            .map_err(|error| error.to_string())
            .map_err(|text| {
                if !self.0.contains(&text) {
                    self.0.push(text)
                }
            })
            .ok()
    }

    pub fn finish(self) -> anyhow::Result<()> {
        match &self.0[..] {
            [] => Ok(()),
            [only] => anyhow::bail!("{only}"),
            all => anyhow::bail!(
                "{} problems; nothing changed\n- {}",
                all.len(),
                all.join("\n- ").replace("; nothing changed", "")
            ),
        }
    }
}

/// Refuses a user whose files the node could not change later.
#[allow(unsafe_code, reason = "the standard library cannot tell the user id")]
pub(super) fn check_user(config: &NodeConfig) -> anyhow::Result<()> {
    // SAFETY: `geteuid` has no preconditions.
    let (user, storage) = (unsafe { libc::geteuid() }, &config.storage);
    for directory in [&storage.log_directory, &storage.state_directory, &storage.audit_directory] {
        let identity = directory.join("identity.json");
        // A node's volume may belong to root, but its files belong to the node's user.
        if let Some((path, owner)) = identity.ancestors().find_map(|path| Some((path, fs::metadata(path).ok()?.uid())))
            && owner != user
            && (owner != 0 || path == identity)
        {
            anyhow::bail!(
                "{} belongs to user {owner}, but this command runs as user {user}: run it as the node's user, with \
                 \"sudo -u '#{owner}'\"; nothing changed",
                path.display()
            );
        }
    }
    Ok(())
}

/// The last lines that both commands print.
pub(super) fn loss_advice(loss: Loss) -> String {
    format!(
        "CAUTION: {loss}, so every search is \"not fully searched\".\nHave the owners resend them, and then run: \
         alertctl cluster accept-loss"
    )
}

/// Runs a command, and turns its error into one sentence.
pub(super) fn run<T>(command: impl Future<Output = anyhow::Result<T>>) -> Result<T, String> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let runtime = runtime.map_err(|error| format!("failed to start the async runtime: {error}"))?;
    runtime.block_on(command).map_err(|error| error.to_string())
}
