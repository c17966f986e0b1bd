//! Private keys and certificate signing requests.

use std::{
    fs,
    path::{Path, PathBuf},
    time::{Duration, SystemTime},
};

use rcgen::{CertificateParams, IsCa, Issuer, KeyPair, PublicKeyData};
use rustls_pki_types::CertificateDer;

use super::{
    Result,
    issued::{Chain, IssuedCertificates, identity},
    plan::Plan,
    read, require,
};
use crate::{
    dev_ca::private_directory,
    identity::{parse_certificate, roles},
    signing_request::{COMMON_NAME_BYTES_MAX, Wanted, key_at},
    tls::{provider, read_certificates, read_chain, to_pem},
};

/// How long a certificate is valid that the generator signs.
const VALIDITY: Duration = Duration::from_secs(365 * 24 * 3600);
/// It is valid from this long ago, because clocks differ.
const BACKDATING: Duration = Duration::from_secs(3600);

/// The files of one node or caller in the output directory.
pub struct Credentials {
    pub key: PathBuf,
    pub certificate: PathBuf,
}

impl Credentials {
    pub fn of(out: &Path, name: &str) -> Self {
        Self { key: out.join(format!("keys/{name}.key")), certificate: out.join(format!("signed/{name}.pem")) }
    }

    pub fn chain(&self) -> Result<Chain> {
        Ok(read_chain(&self.certificate, &self.key)?)
    }

    /// Writes `STEM.pem` and `STEM.key`. Other TLS libraries need PEM form, with the holder's certificate first.
    pub fn copy_to(&self, stem: &Path) -> Result<()> {
        super::write(&stem.with_extension("pem"), to_pem(&self.chain()?))?;
        super::write(&stem.with_extension("key"), read(&self.key)?)
    }
}

/// A node or caller whose certificate is requested for this cluster.
pub struct Holder<'a> {
    pub name: &'a str,
    pub identity: String,
    pub wanted: Wanted,
    /// The file of the CA that must sign.
    pub ca: PathBuf,
}

impl Holder<'_> {
    pub fn is_node(&self) -> bool {
        !self.wanted.hosts.is_empty()
    }

    /// Its directory, relative to the output.
    pub fn directory(&self) -> PathBuf {
        Path::new(if self.is_node() { "nodes" } else { "callers" }).join(self.name)
    }

    /// Its certificate, before it is signed.
    pub fn to_sign(&self) -> Result<CertificateParams> {
        let (mut params, now, mut serial) = (self.wanted.params()?, SystemTime::now(), [0; 16]);
        provider().secure_random.fill(&mut serial).map_err(|_| "failed to get random bytes")?;
        (params.not_before, params.not_after) = ((now - BACKDATING).into(), (now + VALIDITY).into());
        (params.serial_number, params.is_ca) = (Some(serial.to_vec().into()), IsCa::ExplicitNoCa);
        params.use_authority_key_identifier_extension = true;
        Ok(params)
    }
}

pub fn holders(plan: &Plan) -> Vec<Holder<'_>> {
    let sites = &plan.sites;
    let service = plan.target.service().filter(|it| Some(it) != sites.load_balancer.as_ref());
    let nodes = plan.nodes.iter().map(|it| Holder {
        name: &it.name,
        identity: identity(&sites.country, &sites.authority, &it.name, roles::NODE),
        wanted: Wanted {
            certificate: "tls/node.pem".into(),
            key: "tls/node.key".into(),
            country: sites.country.clone(),
            organisation: sites.authority.clone(),
            common_name: if it.host.len() <= COMMON_NAME_BYTES_MAX { &it.host } else { &it.name }.clone(),
            hosts: [&it.host].into_iter().chain(&sites.load_balancer).chain(&service).cloned().collect(),
        },
        ca: plan.directory.join(&sites.ca),
    });
    let callers = sites.callers.iter().filter(|it| it.subject.is_none()).map(|it| Holder {
        name: &it.name,
        identity: identity(&it.country, &it.authority, &it.name, &it.role),
        wanted: Wanted::of_caller(&it.country, &it.authority, plan.common_name(it)),
        ca: plan.directory.join(it.ca.as_ref().unwrap_or(&sites.ca)),
    });
    nodes.chain(callers).collect()
}

/// A CA whose key the operator has given.
pub struct Signer {
    certificate: CertificateDer<'static>,
    issuer: Issuer<'static, KeyPair>,
}

impl Signer {
    /// Finds the CA of the key in `path` among those of the holders.
    pub fn read(plan: &Plan, path: &Path) -> Result<Self> {
        require(
            !plan.sites.own_keys,
            "--sign-with needs the requests, which own_keys leaves on the holders' machines",
        )?;
        fs::metadata(path).map_err(|error| format!("{}: {error}", path.display()))?;
        let key = key_at(path)?;
        let has_key = |ca: &CertificateDer<'_>| {
            parse_certificate(ca).is_ok_and(|it| it.public_key().raw == key.subject_public_key_info())
        };
        let found = holders(plan).iter().flat_map(|it| cas_in(&it.ca)).find(has_key);
        let certificate = found.ok_or(format!("{} is not the key of a CA that must sign a request", path.display()))?;
        Ok(Self { issuer: Issuer::from_ca_cert_der(&certificate, key)?, certificate })
    }
}

fn cas_in(path: &Path) -> Vec<CertificateDer<'static>> {
    read(path).ok().and_then(|it| read_certificates(&it).ok()).unwrap_or_default()
}

/// Writes the request of each holder without a certificate. Returns the names of those that none of `signers` signs.
pub fn write<'a>(plan: &'a Plan, out: &Path, issued: &IssuedCertificates, signers: &[Signer]) -> Result<Vec<&'a str>> {
    private_directory(&out.join("signed"))?;
    let mut unsigned = Vec::new();
    for holder in holders(plan) {
        let (name, Credentials { key, certificate }) = (holder.name, Credentials::of(out, holder.name));
        check_replaceable(&out.join(format!("callers/{name}/client.key")), &key, issued)?;
        if certificate.exists() {
            continue;
        }
        let pair = key_at(&key)?;
        issued.check_key(name, &holder.identity, &pair.subject_public_key_info())?;
        let request = holder.wanted.params()?.serialize_request(&pair)?.pem()?;
        super::write(&out.join(format!("requests/{name}.csr")), request)?;
        match signers.iter().find(|it| cas_in(&holder.ca).contains(&it.certificate)) {
            Some(signer) => super::write(&certificate, holder.to_sign()?.signed_by(&pair, &signer.issuer)?.pem())?,
            None => unsigned.push(name),
        }
    }
    Ok(unsigned)
}

/// A caller that once had a `subject` may have put its own key in its directory.
fn check_replaceable(old_key: &Path, new_key: &Path, issued: &IssuedCertificates) -> Result<()> {
    if !old_key.exists() || Some(read(old_key)?) == read(new_key).ok() {
        return Ok(());
    }
    let is_generated = read_chain(&old_key.with_extension("pem"), old_key).is_ok_and(|it| issued.contains(&it));
    require(is_generated, format!("a generated key would replace {}; move it away", old_key.display()))
}
