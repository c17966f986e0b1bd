//! Keeps a node's trust current: changed files, replicated revocations, and the newest CRLs that it has seen.

use std::{
    fs,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use alert_cluster_config::{
    NodeConfig,
    identity::CrlVersions,
    tls::{NodeTls, TlsError},
};
use alert_core::state::read_revoked;
use alert_runtime::{
    health::{Duty, Round},
    net::Transport,
    seam::{Host, Lane, RealFiles},
};
use alert_storage::data_directory::{CRL_VERSIONS, replace_file};
use tokio::{task::spawn_blocking, time::sleep};

use crate::{audit::own, cluster::Admin};

const FILE_POLL: Duration = Duration::from_millis(500);
const REVOCATION_POLL: Duration = Duration::from_millis(100);

/// The inode, size and change time of the file that a path leads to. It follows links, so it sees them swapped.
type Stamp = Option<(u64, u64, i64, i64)>;

/// The configuration file and its TLS files, as they were when they were last read.
pub struct WatchedFiles {
    paths: Vec<PathBuf>,
    read: Vec<Stamp>,
}

fn stamps(paths: &[PathBuf]) -> Vec<Stamp> {
    paths
        .iter()
        .map(|path| fs::metadata(path).ok().map(|it| (it.ino(), it.len(), it.ctime(), it.ctime_nsec())))
        .collect()
}

impl WatchedFiles {
    /// Call it before the files are read.
    pub fn of(path: &Path, config: &NodeConfig) -> Self {
        // A pipe cannot be read twice.
        let paths = Vec::from_iter(
            config.tls.files().map(|(_, path)| path).chain(path.is_file().then_some(path)).map(Path::to_owned),
        );
        Self { read: stamps(&paths), paths }
    }

    /// Also watches `path`.
    #[cfg(feature = "rocksdb")]
    pub(crate) fn and(mut self, path: &Option<PathBuf>) -> Self {
        self.read.extend(stamps(path.as_slice()));
        self.paths.extend(path.clone());
        self
    }

    /// Returns when a file has changed, and all have then stayed the same for a moment.
    pub async fn changed(&mut self) {
        let mut before = self.read.clone();
        loop {
            sleep(FILE_POLL).await;
            let paths = self.paths.clone();
            // A hung mount must not keep the caller from its signals.
            let now = spawn_blocking(move || stamps(&paths)).await.unwrap_or_default();
            if now != self.read && now == before {
                self.read = now;
                return;
            }
            before = now;
        }
    }
}

/// Fails for a CRL that is older than one that this node has had in force. Returns the versions if they are new. Blocks.
pub fn check_crls(tls: &NodeTls, log_directory: &Path) -> Result<Option<CrlVersions>, TlsError> {
    let path = log_directory.join(CRL_VERSIONS);
    let failed = |error: &dyn std::fmt::Display| {
        TlsError::Unfit(format!("{error} (delete {} to accept any CRL, and to forget the stored ones)", path.display()))
    };
    let stored: CrlVersions = match path.exists() {
        true => {
            serde_json::from_slice(&fs::read(&path).map_err(|error| failed(&error))?).map_err(|error| failed(&error))?
        }
        false => CrlVersions::new(),
    };
    let newest = tls.require_crls(stored.clone()).map_err(|error| failed(&error))?;
    Ok((newest != stored).then_some(newest))
}

/// [`check_crls`], and stores the versions for the next start.
pub fn remember_crls(tls: &NodeTls, log_directory: &Path) -> Result<(), TlsError> {
    let (Some(newest), path) = (check_crls(tls, log_directory)?, log_directory.join(CRL_VERSIONS)) else {
        return Ok(());
    };
    replace_file(&RealFiles, &path, &serde_json::to_vec_pretty(&newest).expect("it has only strings"))
        .map_err(|error| TlsError::Unfit(format!("{}: {error}", path.display())))
}

/// Leaves an audit record if the trust settings differ from the last recorded ones, also across a restart. Blocks.
pub fn record_change(
    host: &Host,
    config: &NodeConfig,
    tls: &NodeTls,
    officer_policy: Option<&str>,
) -> std::io::Result<()> {
    let (tls, path) = (tls.current(), config.storage.log_directory.join("recorded-trust"));
    let fingerprint = |bytes: &[u8]| {
        format!("{:.16}", blake3::Hash::from(blake3::derive_key("alertstore trust record", bytes)).to_hex())
    };
    let keys = Vec::from_iter([&tls.token_key].into_iter().chain(tls.other_token_keys()).map(|key| fingerprint(key)));
    let now = format!(
        "callers' CAs and rules {}, cluster CA {}, token keys {}, own certificate {}{}",
        fingerprint(tls.trust_summary().as_bytes()),
        fingerprint(&config.tls.cluster_ca.as_ref().map(fs::read).transpose()?.unwrap_or_default()),
        keys.join(" "),
        tls.issued().map(|it| it.serial).unwrap_or_default(),
        officer_policy.map(|it| format!(", officer policy {it}")).unwrap_or_default()
    );
    match fs::read_to_string(&path) {
        Ok(before) if before == now => return Ok(()),
        Ok(before) => own::leave(
            &RealFiles,
            &config.storage.audit_directory,
            own::entry(host, config, "change-trust", format!("now {now}; before {before}")),
            "Ok",
        )?,
        Err(_) => {}
    }
    replace_file(&RealFiles, &path, now.as_bytes())
}

/// Puts the replicated revocations into force.
/// While the state cannot be read, the last list stays in force.
pub(super) struct Enforcer(pub Arc<Transport>);

impl Duty<Admin> for Enforcer {
    async fn round(&mut self, admin: &Admin) -> Round {
        let revoked = read_revoked(&admin.node.storage().state.read().ok()?).ok()?;
        if revoked != *admin.checks.revoked.lock() {
            let (transport, list) = (self.0.clone(), revoked.clone());
            admin.node.host().run(Lane::Read, move || transport.deny(list)).await;
            *admin.checks.revoked.lock() = revoked;
        }
        Some(REVOCATION_POLL)
    }
}
