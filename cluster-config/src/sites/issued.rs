//! Records every generated certificate, so that a later description cannot give it another identity.
//!
//! Identity rules match names. Without this record, a reused name or a broad `subject` would admit a former holder.

use std::{
    collections::HashSet,
    path::{Path, PathBuf},
    time::Duration,
};

use data_encoding::HEXLOWER;
use rustls_pki_types::{CertificateDer, UnixTime, pem::PemObject};

use super::{Result, plan::CALLER_CA_PREFIX, read, require, write};
use crate::{
    identity::{History, Identity, IdentityError, expires_s, parse_certificate, peer_identity},
    node::TlsSection,
    tls::{Trust, read_certificates, to_pem},
};

/// It has one PEM file for each certificate. The first line has the identity that the nodes were last told to give it.
pub const DIRECTORY: &str = "issued";
/// Unlike the running nodes, one with an empty disk would accept an earlier CRL, or none.
const CRL_VERSIONS: &str = "crl-versions.json";
pub const PREFIX: &str = "Admitted as ";
pub const NOBODY: &str = "nobody";

pub type Chain = Vec<CertificateDer<'static>>;

struct Entry {
    path: PathBuf,
    identity: String,
    chain: Chain,
    public_key: Vec<u8>,
    is_current: bool,
}

#[derive(Default)]
pub struct IssuedCertificates {
    entries: Vec<Entry>,
    history: History,
}

pub fn identity(country: &str, authority: &str, system: &str, role: &str) -> String {
    format!("{country}/{authority}/{system} ({role})")
}

fn identity_of(it: &Identity) -> String {
    identity(&it.country, &it.authority, &it.system, &it.role)
}

/// Tries both ports.
fn identify(chain: &[CertificateDer<'_>], tls: &Trust) -> std::result::Result<Identity, IdentityError> {
    peer_identity(chain, &tls.raft_anchors).or_else(|_| peer_identity(chain, &tls.client_anchors))
}

/// In DER form.
fn public_key(chain: &Chain) -> Result<Vec<u8>> {
    Ok(parse_certificate(chain.first().ok_or("it holds no certificate")?)?.public_key().raw.to_vec())
}

/// Appends the CA among `files` that signed the end of `chain`. It is needed if its root is trusted later.
pub fn with_issuer<'a>(mut chain: Chain, files: impl Iterator<Item = &'a Vec<u8>>) -> Result<Chain> {
    let last = parse_certificate(chain.last().ok_or("it holds no certificate")?)?;
    let mut cas = files.flat_map(|it| read_certificates(it).unwrap_or_default());
    let issuer = cas.find(|ca| {
        !chain.contains(ca)
            && parse_certificate(ca)
                .is_ok_and(|ca| ca.issuer() != ca.subject() && last.verify_signature(Some(ca.public_key())).is_ok())
    });
    chain.extend(issuer);
    Ok(chain)
}

impl Entry {
    fn parse(path: &Path, bytes: &[u8]) -> Result<Self> {
        let line = str::from_utf8(bytes)?.trim_start_matches('\u{feff}').lines().next().unwrap_or_default();
        let identity = line.strip_prefix(PREFIX).ok_or(format!("its first line must start with '{PREFIX}'"))?;
        let chain = CertificateDer::pem_slice_iter(bytes).collect::<std::result::Result<_, _>>()?;
        Ok(Self {
            path: path.into(),
            identity: identity.trim().into(),
            public_key: public_key(&chain)?,
            chain,
            is_current: false,
        })
    }

    fn text(&self) -> String {
        format!("{PREFIX}{}\n{}", self.identity, to_pem(&self.chain))
    }

    /// Checks at the time of expiry, because a node does not look up an expired certificate.
    fn is_revoked(&self, tls: &Trust) -> bool {
        let last = UnixTime::since_unix_epoch(Duration::from_secs(expires_s(&self.chain).unwrap_or(0) as u64));
        let found = tls.client_anchors.identify(&self.chain, last);
        matches!(found, Err(IdentityError::Revoked { .. } | IdentityError::Denied { .. }))
    }

    fn how_to_deny(&self, found: &Identity, tls: &Trust) -> Result<String> {
        // A deny list can name the issuer only if that is in the CA's file.
        let certificate = parse_certificate(&self.chain[0])?;
        let issuer = certificate.issuer().iter_common_name().last().filter(|_| identify(&self.chain[..1], tls).is_ok());
        let entry =
            found.serial.clone() + &String::from_iter(issuer.and_then(|it| Some(format!("@{}", it.as_str().ok()?))));
        let list = match found.anchor.strip_prefix(CALLER_CA_PREFIX) {
            Some(caller) => format!("the deny_serials of the caller '{caller}'"),
            None => "settings.tls.cluster_deny_serials".into(),
        };
        Ok(format!("supply a crl that revokes it, or add {entry:?} to {list}"))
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
            format!("{}: {error}; restore this record of issued certificates from your latest copy", path.display())
        };
        let (directory, mut entries) = (out.join(DIRECTORY), Vec::new());
        for file in directory.read_dir().map_err(|error| explain(&directory, &error))? {
            let path = file?.path();
            if path.extension().is_some_and(|it| it == "pem") {
                entries.push(Entry::parse(&path, &read(&path)?).map_err(|error| explain(&path, &error))?);
            }
        }
        entries.sort_by(|one, other| one.path.cmp(&other.path));
        let path = directory.join(CRL_VERSIONS);
        let crls = std::fs::read(&path).map_err(|error| explain(&path, &error))?;
        let crls = serde_json::from_slice(&crls).map_err(|error| explain(&path, &error))?;
        Ok(Self { entries, history: History::decode(&crls).map_err(|error| explain(&path, &error))? })
    }

    pub fn contains(&self, chain: &Chain) -> bool {
        self.entries.iter().any(|it| it.chain.first() == chain.first())
    }

    /// Certificates are public, so the former holder of a key could use any new certificate for it.
    pub fn check_key(&self, name: &str, identity: &str, public_key: &[u8]) -> Result<()> {
        let mut earlier = self.entries.iter().filter(|it| it.public_key == public_key);
        let Some(first) = earlier.clone().next() else { return Ok(()) };
        let remedy = format!("delete keys/{name}.key and signed/{name}.pem, and deny the old certificate");
        require(earlier.any(|it| it.identity == identity), first.conflict(identity, &remedy))
    }

    /// Adds a current holder's certificate, if `tls` gives it the intended identity.
    pub fn add(&mut self, name: &str, identity: &str, chain: Chain, tls: &Trust) -> Result<()> {
        let found = identity_of(&identify(&chain, tls)?);
        let remedy = "keep the request's CN, and narrow any operator's subject that matches it";
        require(found == identity, format!("it identifies {found}, not {identity}; {remedy}"))?;
        let public_key = public_key(&chain)?;
        self.check_key(name, identity, &public_key)?;
        let has_revoked_key = self.entries.iter().any(|it| it.public_key == public_key && it.is_revoked(tls));
        require(!has_revoked_key, "it has the key of a revoked certificate")?;
        if let Some(known) = self.entries.iter_mut().find(|it| it.chain[0] == chain[0]) {
            (known.chain, known.is_current) = (chain, true);
            return Ok(());
        }
        // Unlike a serial number, the end of the signature also differs between CAs.
        let tag = HEXLOWER.encode(&chain[0][chain[0].len() - 8..]);
        let path = Path::new(DIRECTORY).join(format!("{name}-{tag}.pem"));
        self.entries.push(Entry { path, identity: found, chain, public_key, is_current: true });
        Ok(())
    }

    /// Fails for an earlier or missing CRL, because a new node would know only the generated files.
    /// Returns the trust of a node that knows the revocations of earlier runs.
    pub fn advance_crls(&mut self, section: &TlsSection) -> Result<Trust> {
        let explain = |error| format!("{error}. To go back on purpose, put {{}} in {DIRECTORY}/{CRL_VERSIONS}.");
        let trust = Trust::open(section, &self.history).map_err(|error| explain(error.to_string()))?;
        trust.faults().iter().chain(trust.lost_crls()).try_for_each(|fault| Err(explain(fault.clone())))?;
        self.history = trust.advance(std::mem::take(&mut self.history));
        Ok(trust)
    }

    /// Fails unless `tls` rejects each certificate or keeps its identity. A rejected one must then stay rejected.
    pub fn update(&mut self, tls: &Trust) -> Result<()> {
        let mut conflicts = Vec::new();
        // A holder can present the intermediate CAs of any other.
        let intermediates: HashSet<_> =
            self.entries.iter().map(|it| it.chain[1..].to_vec()).chain([Vec::new()]).collect();
        for entry in &mut self.entries {
            let admitted = intermediates.iter().filter_map(|it| identify(&[&entry.chain[..1], it].concat(), tls).ok());
            match admitted.max_by_key(|found| identity_of(found) != entry.identity) {
                None => entry.identity = NOBODY.into(),
                Some(found) if identity_of(&found) == entry.identity => {}
                Some(found) => conflicts.push(entry.conflict(&identity_of(&found), &entry.how_to_deny(&found, tls)?)),
            }
        }
        require(conflicts.is_empty(), conflicts.join("\n"))
    }

    /// One line for each replaced certificate that the nodes still admit.
    pub fn reminders(&self) -> String {
        let replaced = self.entries.iter().filter(|it| !it.is_current && it.identity != NOBODY);
        let remind = |old: &Entry| {
            let advice = match self.entries.iter().any(|it| it.is_current && it.public_key == old.public_key) {
                true => "It has the current one's key. If its holder has left, replace the key and revoke both",
                false => "Revoke it if its holder has left",
            };
            format!("The replaced certificate {} is still valid. {advice}.\n", old.path.display())
        };
        replaced.map(remind).collect()
    }

    pub fn write(&self, directory: &Path) -> Result<()> {
        write(&directory.join(CRL_VERSIONS), serde_json::to_vec_pretty(&self.history.encode())?)?;
        self.entries
            .iter()
            .try_for_each(|it| write(&directory.join(it.path.file_name().unwrap_or_default()), it.text()))
    }
}
