//! The trust history of a fixture: a root CA whose issuing CA has revoked a certificate.
//!
//! The directory `trust/` holds the root, its CRLs and two clients' certificates. The issuing CA's CRL is only in the
//! node's `crl-versions.json`.

use std::{
    fs,
    path::Path,
    time::{Duration, SystemTime},
};

use alert_client::AlertClient;
use alert_cluster_config::dev_ca::{DevCa, Holder};

use crate::process::{LocalCluster, NodeProcess, wait_until};

/// The root's CRL that was last in force.
pub const LATEST_CRL: &str = "root.crl";
/// The root's CRL before that one.
pub const EARLIER_CRL: &str = "earlier.crl";
/// The client whose certificate the issuing CA has revoked.
pub const REVOKED: &str = "revoked";
/// Another client of the issuing CA.
pub const VALID: &str = "valid";
const ROOT: &str = "root.pem";
const REVOKED_SERIAL: u64 = 7;
/// As long as a development CA is valid.
const VALIDITY: Duration = Duration::from_secs(10 * 365 * 24 * 3600);
const LIMIT: Duration = Duration::from_secs(60);

/// Writes `directory`, and returns when the running `node` has stored both CAs' CRLs in its history.
pub(super) async fn fill(cluster: &LocalCluster, node: &NodeProcess, directory: &Path) -> anyhow::Result<()> {
    let (root, not_after) = (DevCa::root("Fixture Root")?, SystemTime::now() + VALIDITY);
    let issuing = root.intermediate("Fixture Issuing CA", 2)?;
    fs::create_dir(directory)?;
    for (name, serial) in [(REVOKED, REVOKED_SERIAL), (VALID, REVOKED_SERIAL + 1)] {
        let holder = Holder { serial: Some(serial), not_after, ..Holder::client("search", "GB", "border-force", name) };
        let mut issued = issuing.issue(&holder)?;
        issued.certificate_pem += issuing.certificate_pem();
        issued.write(directory, name)?;
    }
    // A development CRL's number grows with its list.
    let (earlier, latest) = (root.crl(&[], not_after)?, root.crl(&[3], not_after)?);
    fs::write(directory.join(ROOT), root.certificate_pem())?;
    fs::write(directory.join(EARLIER_CRL), earlier)?;
    fs::write(directory.join(LATEST_CRL), &latest)?;
    let both = cluster.directory().join("both.crl");
    fs::write(&both, latest + &issuing.crl(&[REVOKED_SERIAL], not_after)? + issuing.certificate_pem())?;

    configure(node, directory, &both)?;
    node.reload()?;
    let history = node.config()?.storage.log_directory.join("crl-versions.json");
    wait_until("both CRLs in the trust history", LIMIT, || async {
        Ok((fs::read_to_string(&history)?.matches(" serials ").count() == 2).then_some(()))
    })
    .await
}

/// Makes `node` trust the root in `directory` as a national CA, with the CRL file `crl`.
pub fn configure(node: &NodeProcess, directory: &Path, crl: &Path) -> anyhow::Result<()> {
    node.configure(|config| {
        let mut ca = config.tls.client_cas[0].clone();
        (ca.path, ca.crl, ca.identities) = (directory.join(ROOT), Some(crl.to_owned()), None);
        config.tls.client_cas.retain(|it| it.path != ca.path);
        config.tls.client_cas.push(ca);
    })
}

/// A client of `node` with the certificate [`REVOKED`] or [`VALID`].
pub fn client(cluster: &LocalCluster, node: &NodeProcess, directory: &Path, name: &str) -> anyhow::Result<AlertClient> {
    let mut config = cluster.client_config("search")?;
    let file = |extension: &str| Some(directory.join(name).with_extension(extension));
    (config.tls.certificate, config.tls.key) = (file("pem"), file("key"));
    Ok(AlertClient::builder().config(&config).build()?.at_node(node.client_address()?))
}
