//! Writes keys and signing requests.

use std::{
    error::Error,
    fs,
    os::unix::fs::{MetadataExt, PermissionsExt, chown},
    path::Path,
};

use rcgen::{CertificateParams, DistinguishedName, DnType, DnValue, ExtendedKeyUsagePurpose, KeyPair, KeyUsagePurpose};

use super::{FILE, Wanted};
use crate::dev_ca::{private_directory, write_private, write_public};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn read(path: &Path) -> Result<String> {
    Ok(fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))?)
}

/// Reads the key at `path`, or makes one there.
pub(crate) fn key_at(path: &Path) -> Result<KeyPair> {
    if !path.exists() {
        path.parent().into_iter().try_for_each(private_directory)?;
        write_private(path, KeyPair::generate()?.serialize_pem().as_bytes())?;
    }
    let pair = KeyPair::from_pem(&read(path)?);
    Ok(pair.map_err(|error| format!("{}: {error}; it must be PKCS#8 in PEM form", path.display()))?)
}

impl Wanted {
    pub(crate) fn params(&self) -> Result<CertificateParams> {
        let mut params = CertificateParams::new(self.hosts.clone())?;
        let mut name = DistinguishedName::new();
        name.push(DnType::CountryName, DnValue::PrintableString(self.country.clone().try_into()?));
        name.push(DnType::OrganizationName, &self.organisation);
        name.push(DnType::CommonName, &self.common_name);
        params.distinguished_name = name;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
        params.extended_key_usages.extend((!self.hosts.is_empty()).then_some(ExtendedKeyUsagePurpose::ServerAuth));
        Ok(params)
    }
}

/// Writes the signing request of the holder in `directory`, and a key if it has none. With `wants_new_key`, the key
/// is a second one, so that the first stays in use until its certificate is replaced. Returns the next step.
pub fn write(directory: &Path, wants_new_key: bool) -> Result<String> {
    let file = directory.join(FILE);
    let wanted: Wanted = toml::from_str(&read(&file)?).map_err(|error| format!("{}: {error}", file.display()))?;
    let (params, certificate, current) =
        (wanted.params()?, directory.join(&wanted.certificate), directory.join(&wanted.key));
    let (next, request) = (current.with_added_extension("new"), certificate.with_extension("csr"));
    // A repetition must not orphan the request that is with the CA.
    let key = if current.exists() && (wants_new_key || next.exists()) { &next } else { &current };
    let is_new = !key.exists();
    write_public(&request, params.serialize_request(&key_at(key)?)?.pem()?.as_bytes())?;
    if is_new {
        share_with_service(key).map_err(|error| format!("{}: {error}", key.display()))?;
    }
    let swap =
        if *key == next { format!(" Then move {} to {}.", next.display(), current.display()) } else { String::new() };
    Ok(format!("Have your CA sign {}, and save the certificate as {}.{swap}", request.display(), certificate.display()))
}

/// The package's directory of keys belongs to root, and to the group under which the node runs.
fn share_with_service(key: &Path) -> std::io::Result<()> {
    let (own, directory) = (key.metadata()?, key.parent().unwrap_or(key).metadata()?);
    if own.uid() != 0 || directory.mode() & 0o077 != 0o050 || directory.gid() == own.gid() {
        return Ok(());
    }
    chown(key, None, Some(directory.gid()))?;
    fs::set_permissions(key, fs::Permissions::from_mode(0o640))
}
