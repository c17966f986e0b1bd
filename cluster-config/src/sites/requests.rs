//! Private keys and certificate signing requests.

use std::path::{Path, PathBuf};

use rcgen::{CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, KeyPair, KeyUsagePurpose};

use super::{Result, plan::Plan, read, require};
use crate::dev_ca::private_directory;

/// RFC 5280's limit.
const COMMON_NAME_BYTES_MAX: usize = 64;

/// The extension of the file that marks a removed holder's certificate.
const REMOVED: &str = "removed";

/// The files of one node or caller in the output directory.
pub struct Credentials {
    pub key: PathBuf,
    pub certificate: PathBuf,
}

impl Credentials {
    pub fn of(out: &Path, name: &str) -> Self {
        Self { key: out.join(format!("keys/{name}.key")), certificate: out.join(format!("signed/{name}.pem")) }
    }

    /// Writes `STEM.pem` and `STEM.key`.
    pub fn copy_to(&self, stem: &Path) -> Result<()> {
        super::write(&stem.with_extension("pem"), read(&self.certificate)?)?;
        super::write(&stem.with_extension("key"), read(&self.key)?)
    }
}

/// Writes the request of each holder without a certificate, and returns their names.
pub fn write<'a>(plan: &'a Plan, out: &Path) -> Result<Vec<&'a str>> {
    private_directory(&out.join("signed"))?;
    let (sites, mut unsigned) = (&plan.sites, Vec::new());
    let service = plan.target.service().filter(|it| Some(it) != sites.load_balancer.as_ref());
    let nodes = plan.nodes.iter().map(|it| {
        let common_name = if it.host.len() <= COMMON_NAME_BYTES_MAX { &it.host } else { &it.name };
        let hosts = Vec::from_iter([&it.host].into_iter().chain(&sites.load_balancer).chain(&service).cloned());
        (&it.name, [&sites.country, &sites.authority, common_name].map(String::clone), hosts)
    });
    let callers = sites.callers.iter().filter(|it| it.subject.is_none());
    let callers =
        callers.map(|it| (&it.name, [it.country.clone(), it.authority.clone(), plan.common_name(it)], Vec::new()));
    for (name, subject, hosts) in nodes.chain(callers) {
        let Credentials { key, certificate } = Credentials::of(out, name);
        let mark = certificate.with_extension(REMOVED);
        if mark.exists() {
            let remedy = "For a new holder, choose another name. For the same holder, delete";
            return Err(format!(
                "{name} was removed, and its old certificate would work again. {remedy} {}",
                mark.display()
            )
            .into());
        }
        if certificate.exists() {
            continue;
        }
        let (csr, own_key) = (out.join(format!("requests/{name}.csr")), out.join(format!("callers/{name}/client.key")));
        require(
            csr.exists() || !own_key.exists(),
            format!("a new key would replace {}; move it away", own_key.display()),
        )?;
        if !key.exists() {
            super::write(&key, KeyPair::generate()?.serialize_pem())?;
        }
        let pair = KeyPair::from_pem(&String::from_utf8_lossy(&read(&key)?));
        let pair = pair.map_err(|error| format!("{}: {error}; it must be PKCS#8 in PEM form", key.display()))?;
        super::write(&csr, request(subject, hosts, &pair)?)?;
        unsigned.push(&**name);
    }
    Ok(unsigned)
}

/// Rules match a name, so a later holder of that name would share its rights with the removed one.
pub fn mark_removed(plan: &Plan, out: &Path) -> Result<()> {
    let names = plan.nodes.iter().map(|it| &it.name).chain(plan.sites.callers.iter().map(|it| &it.name));
    let used = Vec::from_iter(names.map(|name| Credentials::of(out, name).certificate));
    for entry in out.join("signed").read_dir()? {
        let path = entry?.path();
        if path.extension().is_some_and(|it| it == "pem") && !used.contains(&path) {
            super::write(&path.with_extension(REMOVED), "")?;
        }
    }
    Ok(())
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
