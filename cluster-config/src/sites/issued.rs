//! Records every generated certificate, so that a later description cannot give it another identity.
//!
//! Identity rules match names. Without this record, a reused name or a broad `subject` would admit a former holder.

use std::path::{Path, PathBuf};

use data_encoding::{BASE64, HEXLOWER};
use rustls_pki_types::{CertificateDer, pem::PemObject};

use super::{Result, read, require, write};
use crate::{
    identity::{Identity, IdentityError, parse_certificate, peer_identity},
    tls::NodeTlsSet,
};

/// It has one PEM file for each certificate. The first line has the identity that the nodes were last told to give it.
pub const DIRECTORY: &str = "issued";
const PREFIX: &str = "Admitted as ";
const NOBODY: &str = "nobody";

pub type Chain = Vec<CertificateDer<'static>>;

struct Entry {
    path: PathBuf,
    identity: String,
    chain: Chain,
    public_key: Vec<u8>,
}

pub struct IssuedCertificates(Vec<Entry>);

pub fn identity(country: &str, authority: &str, system: &str, role: &str) -> String {
    format!("{country}/{authority}/{system} ({role})")
}

fn identity_of(it: &Identity) -> String {
    identity(&it.country, &it.authority, &it.system, &it.role)
}

/// Tries both ports.
fn identify(chain: &Chain, tls: &NodeTlsSet) -> std::result::Result<Identity, IdentityError> {
    peer_identity(chain, &tls.raft_anchors).or_else(|_| peer_identity(chain, &tls.client_anchors))
}

/// In DER form.
fn public_key(chain: &Chain) -> Result<Vec<u8>> {
    Ok(parse_certificate(chain.first().ok_or("it holds no certificate")?)?.public_key().raw.to_vec())
}

impl Entry {
    fn parse(path: &Path, bytes: &[u8]) -> Result<Self> {
        let line = str::from_utf8(bytes)?.trim_start_matches('\u{feff}').lines().next().unwrap_or_default();
        let identity = line.strip_prefix(PREFIX).ok_or(format!("its first line must start with '{PREFIX}'"))?;
        let chain = CertificateDer::pem_slice_iter(bytes).collect::<std::result::Result<_, _>>()?;
        Ok(Self { path: path.into(), identity: identity.trim().into(), public_key: public_key(&chain)?, chain })
    }

    fn text(&self) -> String {
        let mut text = format!("{PREFIX}{}\n", self.identity);
        for certificate in &self.chain {
            let lines = String::from_iter(certificate.chunks(48).map(|it| BASE64.encode(it) + "\n"));
            text += &format!("-----BEGIN CERTIFICATE-----\n{lines}-----END CERTIFICATE-----\n");
        }
        text
    }

    fn conflict(&self, identity: &str, remedy: &str) -> String {
        format!(
            "the holder of {} was last admitted as {}, and would become {identity}.\n  \
             If you intend that, change that file's first line to '{PREFIX}{identity}'.\n  Otherwise, {remedy}.",
            self.path.display(),
            self.identity
        )
    }
}

impl IssuedCertificates {
    pub fn read(out: &Path) -> Result<Self> {
        let explain = |path: &Path, error: &dyn std::fmt::Display| {
            format!("{}: {error}; restore this record of issued certificates from your copy", path.display())
        };
        let (directory, mut entries) = (out.join(DIRECTORY), Vec::new());
        for file in directory.read_dir().map_err(|error| explain(&directory, &error))? {
            let path = file?.path();
            if path.extension().is_some_and(|it| it == "pem") {
                entries.push(Entry::parse(&path, &read(&path)?).map_err(|error| explain(&path, &error))?);
            }
        }
        entries.sort_by(|one, other| one.path.cmp(&other.path));
        Ok(Self(entries))
    }

    pub fn contains(&self, chain: &Chain) -> bool {
        self.0.iter().any(|it| it.chain.first() == chain.first())
    }

    /// Certificates are public, so the former holder of a key could use any new certificate for it.
    pub fn check_key(&self, name: &str, identity: &str, public_key: &[u8]) -> Result<()> {
        let mut earlier = self.0.iter().filter(|it| it.public_key == public_key);
        let Some(first) = earlier.clone().next() else { return Ok(()) };
        let remedy = format!("choose another name, or delete keys/{name}.key and signed/{name}.pem for a new key");
        require(earlier.any(|it| it.identity == identity), first.conflict(identity, &remedy))
    }

    /// Adds a current holder's certificate, if `tls` gives it the intended identity.
    pub fn add(&mut self, name: &str, identity: &str, chain: Chain, tls: &NodeTlsSet) -> Result<()> {
        let found = identity_of(&identify(&chain, tls)?);
        let remedy = "keep the request's CN, and narrow any operator's subject that matches it";
        require(found == identity, format!("it identifies {found}, not {identity}; {remedy}"))?;
        let public_key = public_key(&chain)?;
        self.check_key(name, identity, &public_key)?;
        if let Some(known) = self.0.iter_mut().find(|it| it.chain[0] == chain[0]) {
            known.chain = chain;
            return Ok(());
        }
        // Unlike a serial number, the end of the signature also differs between CAs.
        let tag = HEXLOWER.encode(&chain[0][chain[0].len() - 8..]);
        let path = Path::new(DIRECTORY).join(format!("{name}-{tag}.pem"));
        self.0.push(Entry { path, identity: found, chain, public_key });
        Ok(())
    }

    /// Fails unless `tls` rejects each certificate or keeps its identity. A rejected one must then stay rejected.
    pub fn update(&mut self, tls: &NodeTlsSet) -> Result<()> {
        let mut conflicts = Vec::new();
        for entry in &mut self.0 {
            match identify(&entry.chain, tls) {
                Err(_) => entry.identity = NOBODY.into(),
                Ok(found) if identity_of(&found) == entry.identity => {}
                Ok(found) => {
                    // The cluster's CA is the anchor `cluster` for nodes and operators, and `cluster-ca` for the rest.
                    let list =
                        if found.anchor.starts_with("cluster") { "cluster_deny_serials" } else { "deny_serials" };
                    let remedy =
                        format!("supply a crl that revokes it, or add \"{}\" to settings.tls.{list}", found.serial);
                    conflicts.push(entry.conflict(&identity_of(&found), &remedy));
                }
            }
        }
        require(conflicts.is_empty(), conflicts.join("\n"))
    }

    pub fn write(&self, directory: &Path) -> Result<()> {
        self.0.iter().try_for_each(|it| write(&directory.join(it.path.file_name().unwrap_or_default()), it.text()))
    }
}
