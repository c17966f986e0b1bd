//! Certificate authorities for development, tests and the demo. Never use them in production: their private keys are
//! stored next to the certificates that they issue.

use std::{
    fs, io,
    io::Write,
    os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt},
    path::{Path, PathBuf},
    time::{Duration, SystemTime},
};

use data_encoding::HEXLOWER;
use rcgen::{
    BasicConstraints, CertificateParams, CertificateRevocationListParams, DnType, ExtendedKeyUsagePurpose, IsCa,
    Issuer, KeyIdMethod, KeyPair, KeyUsagePurpose, RevokedCertParams, SanType,
};
use rustls_pki_types::{CertificateDer, pem::PemObject};

use crate::{
    identity::{NODE_URI_PREFIX, roles},
    tls::provider,
};

/// How long a development CA is valid.
const AUTHORITY_DAYS: u64 = 10 * 365;
/// How long a certificate of ours is valid, unless it is said otherwise.
const CERTIFICATE_DAYS: u64 = 365;
/// Clocks of machines differ: what is issued now is valid since then.
const SLACK: Duration = Duration::from_secs(60 * 60);
const DAY: Duration = Duration::from_secs(24 * 60 * 60);

/// Why a certificate could not be made, written or read.
#[derive(Debug, thiserror::Error)]
pub enum DevCaError {
    /// The certificate could not be made.
    #[error("failed to create the certificate for '{holder}': {source}")]
    Certificate {
        /// Whose.
        holder: String,
        /// Why.
        source: rcgen::Error,
    },
    /// A file could not be written or read.
    #[error("{path}: {source}", path = path.display())]
    File {
        /// The file.
        path: PathBuf,
        /// Why.
        source: io::Error,
    },
}

/// A certificate authority with its key.
pub struct DevCa {
    name: String,
    certificate_pem: String,
    issuer: Issuer<'static, KeyPair>,
}

/// Whom a certificate is for. An empty text leaves its attribute out of the subject.
#[derive(Debug, Clone)]
pub struct Holder {
    /// OU: one of [`roles::KNOWN`]; what is not is issued all the same, for tests.
    pub role: String,
    /// C.
    pub country: String,
    /// O.
    pub authority: String,
    /// CN.
    pub system: String,
    /// The URI of a node, whatever the role.
    pub node_id: Option<u64>,
    /// Addresses and host names at which it answers.
    pub hosts: Vec<String>,
    /// Further URIs among its subject alternative names.
    pub uris: Vec<String>,
    /// Its serial number. If unset: a unique one.
    pub serial: Option<u64>,
    /// First moment of its validity.
    pub not_before: SystemTime,
    /// Last moment of its validity.
    pub not_after: SystemTime,
}

impl Holder {
    /// A client, valid for a year from an hour ago.
    pub fn client(role: &str, country: &str, authority: &str, system: &str) -> Self {
        let now = SystemTime::now();
        Self {
            role: role.to_owned(),
            country: country.to_owned(),
            authority: authority.to_owned(),
            system: system.to_owned(),
            node_id: None,
            hosts: Vec::new(),
            uris: Vec::new(),
            serial: None,
            not_before: now - SLACK,
            not_after: now + DAY * u32::try_from(CERTIFICATE_DAYS).expect("a year has few days"),
        }
    }

    /// A node, which answers at `hosts`.
    pub fn node(node_id: u64, name: &str, authority: &str, hosts: &[&str]) -> Self {
        Self {
            node_id: Some(node_id),
            hosts: hosts.iter().map(|host| (*host).to_owned()).collect(),
            ..Self::client(roles::NODE, roles::HOME_COUNTRY, authority, name)
        }
    }
}

/// A certificate with its key, both PEM.
pub struct Issued {
    /// The certificate.
    pub certificate_pem: String,
    /// Its private key, in PKCS #8.
    pub key_pem: String,
}

impl DevCa {
    /// A new CA, with a new key.
    pub fn new(name: &str) -> Result<Self, DevCaError> {
        Self::create(name, BasicConstraints::Constrained(0), None)
    }

    /// A new root CA, which may have intermediate CAs.
    pub fn root(name: &str) -> Result<Self, DevCaError> {
        Self::create(name, BasicConstraints::Unconstrained, None)
    }

    /// A new issuing CA under this one, with the given serial number.
    pub fn intermediate(&self, name: &str, serial: u64) -> Result<Self, DevCaError> {
        Self::create(name, BasicConstraints::Constrained(0), Some((self, serial)))
    }

    /// A CRL in PEM form that revokes `serials`, and whose next update is due at `next_update`.
    pub fn crl(&self, serials: &[u64], next_update: SystemTime) -> Result<String, DevCaError> {
        let this_update = (next_update.min(SystemTime::now()) - SLACK).into();
        let revoked = |serial: &u64| RevokedCertParams {
            serial_number: (*serial).into(),
            revocation_time: this_update,
            reason_code: None,
            invalidity_date: None,
        };
        let params = CertificateRevocationListParams {
            this_update,
            next_update: next_update.into(),
            crl_number: (serials.len() as u64 + 1).into(),
            issuing_distribution_point: None,
            revoked_certs: serials.iter().map(revoked).collect(),
            key_identifier_method: KeyIdMethod::Sha256,
        };
        let pem = params.signed_by(&self.issuer).and_then(|crl| crl.pem());
        pem.map_err(|source| DevCaError::Certificate { holder: self.name.clone(), source })
    }

    fn create(name: &str, constraints: BasicConstraints, parent: Option<(&Self, u64)>) -> Result<Self, DevCaError> {
        let fault = |source| DevCaError::Certificate { holder: name.to_owned(), source };
        let key = KeyPair::generate().map_err(fault)?;
        let now = SystemTime::now();
        let mut params = CertificateParams::default();
        params.distinguished_name = rcgen::DistinguishedName::new();
        params.distinguished_name.push(DnType::OrganizationName, "development only");
        params.distinguished_name.push(DnType::CommonName, name);
        params.is_ca = IsCa::Ca(constraints);
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        params.not_before = (now - SLACK).into();
        params.not_after = (now + DAY * u32::try_from(AUTHORITY_DAYS).expect("ten years have few days")).into();
        params.serial_number = parent.map(|(_, serial)| serial.into());
        let certificate = match parent {
            Some((parent, _)) => params.signed_by(&key, &parent.issuer),
            None => params.self_signed(&key),
        };
        let certificate_pem = certificate.map_err(fault)?.pem();
        Ok(Self { name: name.to_owned(), certificate_pem, issuer: Issuer::new(params, key) })
    }

    /// The CA stored in `directory` (`name.pem`, `name.key`); a new one, and the directory, where
    /// there is none.
    pub fn open_or_create(directory: &Path, name: &str) -> Result<Self, DevCaError> {
        let (certificate, key) = files(directory, name);
        if !certificate.exists() {
            let authority = Self::new(name)?;
            private_directory(directory)?;
            write_private(&key, authority.issuer.key().serialize_pem().as_bytes())?;
            write_public(&certificate, authority.certificate_pem.as_bytes())?;
            return Ok(authority);
        }
        let read =
            |path: &Path| fs::read_to_string(path).map_err(|source| DevCaError::File { path: path.to_owned(), source });
        let fault = |source| DevCaError::Certificate { holder: name.to_owned(), source };
        let certificate_pem = read(&certificate)?;
        let key = KeyPair::from_pem(&read(&key)?).map_err(fault)?;
        let issuer = Issuer::from_ca_cert_pem(&certificate_pem, key).map_err(fault)?;
        Ok(Self { name: name.to_owned(), certificate_pem, issuer })
    }

    /// Its name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Its certificate, PEM.
    pub fn certificate_pem(&self) -> &str {
        &self.certificate_pem
    }

    /// Its certificate.
    pub fn certificate(&self) -> CertificateDer<'static> {
        CertificateDer::from_pem_slice(self.certificate_pem.as_bytes()).expect("we wrote this PEM ourselves")
    }

    /// A certificate with a new key. Holders with hosts may be servers as well as clients.
    pub fn issue(&self, holder: &Holder) -> Result<Issued, DevCaError> {
        let fault = |source| DevCaError::Certificate { holder: holder.system.clone(), source };
        let mut params = CertificateParams::new(holder.hosts.clone()).map_err(fault)?;
        params.distinguished_name = rcgen::DistinguishedName::new();
        for (kind, value) in [
            (DnType::CountryName, &holder.country),
            (DnType::OrganizationName, &holder.authority),
            (DnType::OrganizationalUnitName, &holder.role),
            (DnType::CommonName, &holder.system),
        ] {
            if !value.is_empty() {
                params.distinguished_name.push(kind, value.as_str());
            }
        }
        let node_uri = holder.node_id.map(|node_id| format!("{NODE_URI_PREFIX}{node_id}"));
        for uri in node_uri.into_iter().chain(holder.uris.iter().cloned()) {
            params.subject_alt_names.push(SanType::URI(uri.try_into().map_err(fault)?));
        }
        params.serial_number = holder.serial.map(Into::into);
        params.is_ca = IsCa::ExplicitNoCa;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
        if !holder.hosts.is_empty() {
            params.extended_key_usages.push(ExtendedKeyUsagePurpose::ServerAuth);
        }
        params.use_authority_key_identifier_extension = true;
        params.not_before = holder.not_before.into();
        params.not_after = holder.not_after.into();
        self.sign(params).map_err(fault)
    }

    /// Signs any certificate, with a new key.
    pub fn sign(&self, params: CertificateParams) -> Result<Issued, rcgen::Error> {
        let key = KeyPair::generate()?;
        let certificate = params.signed_by(&key, &self.issuer)?;
        Ok(Issued { certificate_pem: certificate.pem(), key_pem: key.serialize_pem() })
    }
}

impl Issued {
    /// Writes `stem.pem` and `stem.key` (mode 0600) and tells their paths.
    pub fn write(&self, directory: &Path, stem: &str) -> Result<(PathBuf, PathBuf), DevCaError> {
        let (certificate, key) = files(directory, stem);
        write_private(&key, self.key_pem.as_bytes())?;
        write_public(&certificate, self.certificate_pem.as_bytes())?;
        Ok((certificate, key))
    }

    /// The certificate.
    pub fn certificate(&self) -> CertificateDer<'static> {
        CertificateDer::from_pem_slice(self.certificate_pem.as_bytes()).expect("we wrote this PEM ourselves")
    }
}

/// Makes a directory that only this user may enter, and those around it.
pub(crate) fn private_directory(path: &Path) -> Result<(), DevCaError> {
    fs::DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(path)
        .map_err(|source| DevCaError::File { path: path.to_owned(), source })
}

/// Writes a file that everybody may read.
pub(crate) fn write_public(path: &Path, bytes: &[u8]) -> Result<(), DevCaError> {
    write(path, bytes, 0o644)
}

/// A fresh token key, unless there is one: tokens outlive a cluster's files being written again.
pub(crate) fn write_token_key(path: &Path) -> Result<(), DevCaError> {
    if path.exists() {
        return Ok(());
    }
    let mut key = [0; 32];
    provider().secure_random.fill(&mut key).map_err(|_| DevCaError::File {
        path: path.to_owned(),
        source: std::io::Error::other("failed to get random bytes from the operating system"),
    })?;
    let digits = HEXLOWER.encode(&key);
    write_private(path, format!("{digits}\n").as_bytes())
}

pub(crate) fn write_private(path: &Path, bytes: &[u8]) -> Result<(), DevCaError> {
    write(path, bytes, 0o600)
}

pub(crate) fn write(path: &Path, bytes: &[u8], mode: u32) -> Result<(), DevCaError> {
    let all = || {
        let mut file = fs::OpenOptions::new().write(true).create(true).truncate(true).mode(mode).open(path)?;
        // A file that was there before keeps its mode otherwise, and it must be right before the bytes are in it.
        file.set_permissions(fs::Permissions::from_mode(mode))?;
        file.write_all(bytes)
    };
    all().map_err(|source| DevCaError::File { path: path.to_owned(), source })
}

fn files(directory: &Path, stem: &str) -> (PathBuf, PathBuf) {
    (directory.join(format!("{stem}.pem")), directory.join(format!("{stem}.key")))
}
