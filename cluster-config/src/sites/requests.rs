//! Private keys and certificate signing requests.

use std::path::{Path, PathBuf};

use rcgen::{
    CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, KeyPair, KeyUsagePurpose, PublicKeyData,
};

use super::{
    Result,
    issued::{Chain, IssuedCertificates, identity},
    plan::Plan,
    read, require,
};
use crate::{dev_ca::private_directory, identity::roles, tls::read_chain};

/// RFC 5280's limit.
const COMMON_NAME_BYTES_MAX: usize = 64;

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
        super::write(&stem.with_extension("pem"), super::pem(&self.chain()?))?;
        super::write(&stem.with_extension("key"), read(&self.key)?)
    }
}

/// A node or caller whose key is generated.
pub struct Holder<'a> {
    pub name: &'a str,
    pub identity: String,
    subject: [String; 3],
    hosts: Vec<String>,
}

pub fn holders(plan: &Plan) -> Vec<Holder<'_>> {
    let sites = &plan.sites;
    let service = plan.target.service().filter(|it| Some(it) != sites.load_balancer.as_ref());
    let nodes = plan.nodes.iter().map(|it| {
        let common_name = if it.host.len() <= COMMON_NAME_BYTES_MAX { &it.host } else { &it.name };
        Holder {
            name: &it.name,
            identity: identity(&sites.country, &sites.authority, &it.name, roles::NODE),
            subject: [&sites.country, &sites.authority, common_name].map(String::clone),
            hosts: [&it.host].into_iter().chain(&sites.load_balancer).chain(&service).cloned().collect(),
        }
    });
    let callers = sites.callers.iter().filter(|it| it.subject.is_none()).map(|it| Holder {
        name: &it.name,
        identity: identity(&it.country, &it.authority, &it.name, &it.role),
        subject: [it.country.clone(), it.authority.clone(), plan.common_name(it)],
        hosts: Vec::new(),
    });
    nodes.chain(callers).collect()
}

/// Writes the request of each holder without a certificate, and returns their names.
pub fn write<'a>(plan: &'a Plan, out: &Path, issued: &IssuedCertificates) -> Result<Vec<&'a str>> {
    private_directory(&out.join("signed"))?;
    let mut unsigned = Vec::new();
    for Holder { name, identity, subject, hosts } in holders(plan) {
        let Credentials { key, certificate } = Credentials::of(out, name);
        check_replaceable(&out.join(format!("callers/{name}/client.key")), &key, issued)?;
        if certificate.exists() {
            continue;
        }
        if !key.exists() {
            super::write(&key, KeyPair::generate()?.serialize_pem())?;
        }
        let pair = KeyPair::from_pem(&String::from_utf8_lossy(&read(&key)?));
        let pair = pair.map_err(|error| format!("{}: {error}; it must be PKCS#8 in PEM form", key.display()))?;
        issued.check_key(name, &identity, &pair.subject_public_key_info())?;
        super::write(&out.join(format!("requests/{name}.csr")), request(subject, hosts, &pair)?)?;
        unsigned.push(name);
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

/// `subject` is C, O and CN.
fn request(subject: [String; 3], hosts: Vec<String>, key: &KeyPair) -> Result<String> {
    let ([country, authority, name], is_server) = (subject, !hosts.is_empty());
    let mut params = CertificateParams::new(hosts)?;
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::CountryName, rcgen::DnValue::PrintableString(country.try_into()?));
    params.distinguished_name.push(DnType::OrganizationName, authority);
    params.distinguished_name.push(DnType::CommonName, name);
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
    params.extended_key_usages.extend(is_server.then_some(ExtendedKeyUsagePurpose::ServerAuth));
    Ok(params.serialize_request(key)?.pem()?)
}
