//! Certificates and keys in PEM or DER files.

use std::{
    fmt, fs,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use data_encoding::HEXLOWER_PERMISSIVE;
use rustls::sign::CertifiedKey;
use rustls_pki_types::{CertificateDer, CertificateRevocationListDer, PrivateKeyDer, pem::PemObject};

use super::{TlsError, forms::conversion, provider};
use crate::identity::parse_certificate;

/// File mode bits that let strangers read, write or run.
const OTHERS: u32 = 0o007;
/// The first byte of a DER file.
const DER_SEQUENCE: u8 = 0x30;

/// The certificates and the CRLs of one file.
type Contents = (Vec<CertificateDer<'static>>, Vec<CertificateRevocationListDer<'static>>);

/// The files read so far, to tell whether a later reading found anything new.
#[derive(Default, PartialEq, Eq)]
pub(super) struct Files {
    read: Vec<(PathBuf, Vec<u8>)>,
}

/// Leaves out the contents, which include private keys.
impl fmt::Debug for Files {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_list().entries(self.read.iter().map(|(path, _)| path)).finish()
    }
}

impl Files {
    /// Certificates of a file, in its order; at least one.
    pub fn certificates(&mut self, file: Named<'_>) -> Result<Vec<CertificateDer<'static>>, TlsError> {
        Ok(self.ca(file)?.0)
    }

    /// A file with at least one certificate, and any number of CRLs.
    pub fn ca(&mut self, file: Named<'_>) -> Result<Contents, TlsError> {
        let bytes = self.bytes(file)?;
        if parse_certificate(&bytes.into()).is_ok() {
            return Ok((vec![bytes.to_vec().into()], Vec::new()));
        }
        let contents =
            sections(bytes).map_err(|error| file.fault(format!("is not a PEM certificate file: {error}")))?;
        if contents.0.is_empty() {
            return Err(file.fault(conversion(bytes).unwrap_or("holds no certificate")));
        }
        Ok(contents)
    }

    /// A file with CRLs in DER form, or with at least one CRL and any number of certificates in PEM form.
    pub fn crls(&mut self, file: Named<'_>) -> Result<Contents, TlsError> {
        let bytes = self.bytes(file)?;
        if bytes.first() == Some(&DER_SEQUENCE) {
            return Ok((Vec::new(), vec![bytes.to_vec().into()]));
        }
        // Every DER CRL has the tag of an object identifier, which no text has.
        if bytes.contains(&0x06) {
            return Err(file.fault("mixes PEM and DER; convert all its CRLs to one form"));
        }
        let contents = sections(bytes).map_err(|error| file.fault(format!("is not a PEM file: {error}")))?;
        if contents.1.is_empty() {
            return Err(file.fault("holds no CRL"));
        }
        Ok(contents)
    }

    /// A certificate chain with its private key.
    pub fn certified_key(&mut self, chain: Named<'_>, key: Named<'_>) -> Result<CertifiedKey, TlsError> {
        let mut certificates = self.certificates(chain)?;
        // Some bundles start with the root.
        certificates.sort_by_key(|it| parse_certificate(it).is_ok_and(|it| it.is_ca() || it.issuer() == it.subject()));
        check_private(key)?;
        let bytes = self.bytes(key)?;
        let unusable = |reason: String| key.fault(conversion(bytes).map_or(reason, Into::into));
        let private = PrivateKeyDer::from_pem_slice(bytes)
            .or_else(|error| PrivateKeyDer::try_from(bytes.to_vec()).map_err(|_| error))
            .map_err(|error| unusable(format!("is not a PEM private key file: {error}")))?;
        provider()
            .key_provider
            .load_private_key(private.clone_key())
            .map_err(|_| unusable("is not an RSA (2048 to 4096 bits), P-256, P-384 or Ed25519 key".into()))?;
        CertifiedKey::from_der(certificates, private, &provider())
            .map_err(|error| key.fault(format!("does not match {}: {error}", chain.path.display())))
    }

    /// One or more secrets of 32 bytes, each written as 64 hexadecimal digits on a line of its own.
    pub fn secrets(&mut self, file: Named<'_>) -> Result<Vec<[u8; 32]>, TlsError> {
        check_private(file)?;
        let text = String::from_utf8_lossy(self.bytes(file)?).into_owned();
        let parse = |line: &str| HEXLOWER_PERMISSIVE.decode(line.as_bytes()).ok()?.try_into().ok();
        let secrets: Option<Vec<_>> = text.split_whitespace().map(parse).collect();
        secrets
            .filter(|it| !it.is_empty())
            .ok_or_else(|| file.fault("does not hold 64 hexadecimal digits on each line"))
    }

    fn bytes(&mut self, file: Named<'_>) -> Result<&[u8], TlsError> {
        let bytes = match file.content {
            Some(content) => content.to_vec(),
            None => fs::read(file.path).map_err(|error| file.fault(format!("cannot be read: {error}")))?,
        };
        // Joined files may have a byte order mark each.
        let bytes = String::from_utf8(bytes).map_or_else(|it| it.into_bytes(), |it| it.replace('\u{feff}', "").into());
        self.read.push((file.path.to_owned(), bytes));
        Ok(self.read.last().map(|(_, bytes)| bytes.as_slice()).unwrap_or_default())
    }
}

/// The keys in a token key file. There is at least one, and the first one signs.
///
/// # Errors
/// The file is unreadable, not private, or has no keys.
pub fn read_token_keys(path: &Path) -> Result<Vec<[u8; 32]>, TlsError> {
    Files::default().secrets(Named::given(path, "token_key"))
}

fn sections(bytes: &[u8]) -> Result<Contents, rustls_pki_types::pem::Error> {
    let certificates = CertificateDer::pem_slice_iter(bytes).collect::<Result<_, _>>()?;
    Ok((certificates, CertificateRevocationListDer::pem_slice_iter(bytes).collect::<Result<_, _>>()?))
}

fn check_private(key: Named<'_>) -> Result<(), TlsError> {
    if key.content.is_some() {
        return Ok(());
    }
    let facts = fs::metadata(key.path).map_err(|error| key.fault(format!("cannot be read: {error}")))?;
    let mode = facts.permissions().mode();
    if mode & OTHERS != 0 {
        let remedy = "run chmod 600, or mount a secret with defaultMode 0440 and fsGroup";
        return Err(key.fault(format!("is accessible to all users (mode {:04o}); {remedy}", mode & 0o7777)));
    }
    Ok(())
}

/// A file, and the key of the configuration that names it.
#[derive(Debug, Clone, Copy)]
pub(super) struct Named<'a> {
    field: &'static str,
    path: &'a Path,
    /// Set if it is in memory instead of a file.
    content: Option<&'a [u8]>,
}

impl<'a> Named<'a> {
    /// A file that the configuration must name.
    pub fn required(path: &'a Option<PathBuf>, field: &'static str) -> Result<Self, TlsError> {
        path.as_deref().map(|path| Self::given(path, field)).ok_or(TlsError::Missing { field })
    }

    /// A file that the configuration does name.
    pub fn given(path: &'a Path, field: &'static str) -> Self {
        Self { field, path, content: None }
    }

    /// PEM text in place of a file.
    pub fn in_memory(content: &'a [u8], field: &'static str) -> Self {
        Self { field, path: Path::new("(in memory)"), content: Some(content) }
    }

    /// An error about this file.
    pub fn fault(self, reason: impl Into<String>) -> TlsError {
        TlsError::File { field: self.field, path: self.path.to_owned(), reason: reason.into() }
    }
}
