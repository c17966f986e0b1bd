//! The certificates that were revoked for the whole cluster, and not in a node's files.

use std::{
    collections::BTreeSet,
    sync::{Arc, PoisonError, RwLock},
};

use rustls_pki_types::{CertificateDer, pem::PemObject};

use super::{
    IdentityError,
    subject::{parse, serial_of},
};

/// Identifies a holder's certificate.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Issued {
    /// As [`super::normal_serial`] spells it.
    pub serial: String,
    /// The issuer's name in DER form; empty = any issuer.
    pub issuer: Vec<u8>,
}

impl Issued {
    /// Reads the first certificate of a PEM or DER file, and also returns its subject. The error completes a sentence
    /// about the file.
    pub fn read(file: &[u8]) -> Result<(Self, String), String> {
        let mut chain = CertificateDer::pem_slice_iter(file.strip_prefix(b"\xef\xbb\xbf").unwrap_or(file));
        let der = chain.next().and_then(Result::ok).unwrap_or_else(|| file.to_vec().into());
        let certificate = parse(&der).map_err(|_| "is not a certificate in PEM or DER form")?;
        if certificate.is_ca() {
            return Err("starts with the certificate of a CA; for a CA, use a CRL or a deny list on every node".into());
        }
        let is_chain = chain.all(|next| next.is_ok_and(|der| parse(&der).is_ok_and(|it| it.is_ca())));
        if !is_chain || certificate.as_raw().len() != der.len() {
            return Err("holds more than one certificate and its CAs; revoke one at a time".into());
        }
        Ok((
            Self { serial: serial_of(&certificate), issuer: certificate.issuer().as_raw().to_vec() },
            certificate.subject().to_string(),
        ))
    }
}

/// Clones share the list, so a change applies to all trust anchors at once.
#[derive(Debug, Clone, Default)]
pub struct DenyList(Arc<RwLock<BTreeSet<Issued>>>);

impl DenyList {
    /// Replaces the list.
    pub fn set(&self, denied: BTreeSet<Issued>) {
        *self.0.write().unwrap_or_else(PoisonError::into_inner) = denied;
    }

    pub(super) fn check(&self, holder: &CertificateDer<'_>) -> Result<(), IdentityError> {
        let (holder, denied) = (parse(holder)?, self.0.read().unwrap_or_else(PoisonError::into_inner));
        let serial = serial_of(&holder);
        let is_listed = |issuer: &[u8]| denied.contains(&Issued { serial: serial.clone(), issuer: issuer.to_vec() });
        if is_listed(&[]) || is_listed(holder.issuer().as_raw()) {
            Err(IdentityError::Denied { serial })
        } else {
            Ok(())
        }
    }
}
