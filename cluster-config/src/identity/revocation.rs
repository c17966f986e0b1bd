//! The revoked certificates of one CA: its certificate revocation lists (CRLs) and its denied serial numbers.
//!
//! A CRL's signature is verified once, when it is loaded. So a wrong file fails the start or the reload, and not every
//! later handshake. A CRL stays in force after its next update is due: refusing every caller would be an outage.

pub(super) mod hierarchy;
pub(super) mod history;
mod stored;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use rustls_pki_types::{CertificateDer, CertificateRevocationListDer};
use x509_parser::{
    certificate::X509Certificate,
    error::X509Error,
    objects::{oid_registry, oid2sn},
    oid_registry::OID_X509_EXT_DELTA_CRL_INDICATOR,
    prelude::{FromDer, ParsedExtension, ReasonCode, SubjectPublicKeyInfo},
    revocation_list::CertificateRevocationList,
};

use super::{
    IdentityError,
    crl_order::Version,
    normal_serial,
    subject::{parse, serial_of, serial_text},
};

/// The extension that says where the delta CRLs are (RFC 5280, 5.2.6).
const FRESHEST_CRL: &str = "2.5.29.46";

/// Serial numbers by the DER name of their issuer.
type ByIssuer = BTreeMap<Vec<u8>, BTreeSet<String>>;

/// The trust history in its stored form: the latest CRLs that a node has had in force, and the CAs that it has seen.
pub type CrlVersions = BTreeMap<String, String>;

/// A CA's DER name and public key. They stay the same when its certificate is reissued.
type NameAndKey = (Vec<u8>, Vec<u8>);

/// A CRL whose signature is verified.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Crl {
    signer: NameAndKey,
    scope: String,
    version: Version,
    serials: BTreeSet<String>,
    /// Those of `serials` that are only on hold.
    held: BTreeSet<String>,
}

impl Crl {
    fn lists(&self, certificate: &X509Certificate<'_>) -> bool {
        self.signer.0 == certificate.issuer().as_raw() && has_serial(&self.serials, certificate)
    }

    fn is_from_issuer_of(&self, certificate: &X509Certificate<'_>) -> bool {
        SubjectPublicKeyInfo::from_der(&self.signer.1)
            .is_ok_and(|(_, key)| certificate.verify_signature(Some(&key)).is_ok())
    }
}

/// The certificates that a CA has issued and that are no longer accepted.
#[derive(Debug, Clone, Default)]
pub struct Revocations {
    denied: ByIssuer,
    /// Holders' certificates that are denied under every issuer of this CA. Never an intermediate CA: its serial
    /// number comes from another issuer, and may equal a holder's.
    denied_holders: BTreeSet<String>,
    /// Certificates of the CA file that a CRL revokes. A peer need not present them, so its chain cannot show this.
    revoked_roots: Vec<CertificateDer<'static>>,
    /// The DER name and public key of each CA that signed a complete CRL.
    covered: BTreeSet<(Vec<u8>, Vec<u8>)>,
    next_update_s: Option<i64>,
    /// The names of the issuers whose CRL points to delta CRLs.
    pub(crate) with_deltas: BTreeSet<String>,
    /// The certificates in the CRL file.
    intermediates: Vec<CertificateDer<'static>>,
    /// Those in its own files.
    crls: Vec<Arc<Crl>>,
    /// The latest of all entries and of the history, in place of `crls`.
    /// One applies if its signer is in `trusted` or in the peer's chain.
    shared: Vec<Arc<Crl>>,
    /// Its own CAs, and the known CAs below them that are still in use.
    trusted: BTreeSet<NameAndKey>,
}

impl Revocations {
    /// Adds CRLs. Each must be signed by one of `roots`, or by one of `intermediates` that leads to them. The error
    /// completes a sentence about the file.
    pub fn add_crls(
        &mut self,
        crls: &[CertificateRevocationListDer<'_>],
        roots: &[CertificateDer<'_>],
        intermediates: &[CertificateDer<'_>],
    ) -> Result<(), String> {
        let signers = signers(roots, intermediates);
        self.intermediates.extend(intermediates.iter().map(|it| it.clone().into_owned()));
        for crl in parse_crls(crls)? {
            let signer = check_crl(&crl, &signers)?;
            if is_complete(&crl) {
                self.covered.insert(name_and_key(signer));
            }
            if crl.extensions().iter().any(|it| it.oid.to_id_string() == FRESHEST_CRL) {
                self.with_deltas.insert(crl.issuer().to_string());
            }
            let held = crl
                .iter_revoked_certificates()
                .filter(|it| it.reason_code().is_some_and(|it| it.1 == ReasonCode::CertificateHold));
            let loaded = Crl {
                signer: name_and_key(signer),
                scope: scope_of(&crl, signer.public_key().raw),
                version: Version::of(&crl),
                serials: crl.iter_revoked_certificates().map(|entry| serial_text(entry.raw_serial())).collect(),
                held: held.map(|entry| serial_text(entry.raw_serial())).collect(),
            };
            self.crls.push(Arc::new(loaded));
            let due_s = crl.next_update().map(|time| time.timestamp());
            self.next_update_s = self.next_update_s.into_iter().chain(due_s).min();
        }
        let is_revoked = |root: &&CertificateDer<'_>| parse(root).is_ok_and(|root| self.is_revoked(&root, &[]));
        self.revoked_roots = roots.iter().filter(is_revoked).map(|root| root.clone().into_owned()).collect();
        Ok(())
    }

    fn is_revoked(&self, certificate: &X509Certificate<'_>, chain: &[X509Certificate<'_>]) -> bool {
        let applies = |signer| self.trusted.contains(signer) || chain.iter().any(|it| name_and_key(it) == *signer);
        if self.shared.is_empty() {
            return self.crls.iter().any(|it| it.lists(certificate));
        }
        self.shared.iter().any(|it| it.lists(certificate) && applies(&it.signer))
    }

    /// Denies `SERIAL`, or `SERIAL@ISSUER` where the issuer is the common name of one of `roots`. The error is a
    /// sentence.
    pub fn deny(&mut self, entry: &str, roots: &[CertificateDer<'_>]) -> Result<(), String> {
        let (serial, issuer) = split_denied(entry).ok_or_else(|| format!("'{entry}' is not a serial number"))?;
        let Some(issuer) = issuer else {
            self.denied_holders.insert(serial);
            return Ok(());
        };
        let is_named = |root: &X509Certificate<'_>| {
            root.subject().iter_common_name().any(|name| name.as_str().is_ok_and(|name| name == issuer))
        };
        let named: Vec<_> = roots.iter().filter_map(|root| parse(root).ok()).filter(is_named).collect();
        if named.is_empty() {
            return Err(format!(
                "holds no CA with the common name '{issuer}', which the denied serial '{entry}' names"
            ));
        }
        for root in named {
            self.denied.entry(root.subject().as_raw().to_vec()).or_default().insert(serial.clone());
        }
        Ok(())
    }

    /// Adds those of another entry for the same CA.
    pub(crate) fn include(&mut self, other: &Self) {
        for (issuer, serials) in &other.denied {
            self.denied.entry(issuer.clone()).or_default().extend(serials.clone());
        }
        self.denied_holders.extend(other.denied_holders.clone());
        self.revoked_roots.extend(other.revoked_roots.clone());
        self.crls.extend(other.crls.clone());
        self.trusted.extend(other.trusted.clone());
    }

    pub(super) fn summary(&self) -> String {
        let mut revoked = BTreeMap::<_, BTreeSet<&String>>::new();
        self.crls.iter().for_each(|it| revoked.entry(&it.signer.0).or_default().extend(&it.serials));
        format!("{revoked:?} {:?} {:?}", self.denied, self.denied_holders)
    }

    /// When the earliest update of a CRL is due, in seconds since 1970.
    pub fn next_update_s(&self) -> Option<i64> {
        self.next_update_s
    }

    /// The names of those `roots` that have signed no complete CRL.
    pub fn without_crl(&self, roots: &[CertificateDer<'_>]) -> Vec<String> {
        let roots = roots.iter().filter_map(|root| parse(root).ok());
        roots
            .filter(|root| !self.covered.contains(&name_and_key(root)))
            .map(|root| root.subject().to_string())
            .collect()
    }

    /// Refuses a chain that holds a revoked or denied certificate, or that a revoked CA has issued.
    pub(super) fn check(&self, chain: &[CertificateDer<'_>]) -> Result<(), IdentityError> {
        let chain = chain.iter().map(|it| parse(it)).collect::<Result<Vec<_>, _>>()?;
        for (position, certificate) in chain.iter().enumerate() {
            let serial = serial_of(certificate);
            if (position == 0 && self.denied_holders.contains(&serial)) || is_listed(&self.denied, certificate) {
                return Err(IdentityError::Denied { serial });
            }
            if self.is_revoked(certificate, &chain) {
                return Err(IdentityError::Revoked { serial });
            }
            for root in &self.revoked_roots {
                let root = parse(root)?;
                if has_issued(&root, certificate) {
                    return Err(IdentityError::Revoked { serial: serial_of(&root) });
                }
            }
        }
        Ok(())
    }
}

/// A DER file may hold several CRLs, one after the other.
fn parse_crls<'a>(files: &'a [CertificateRevocationListDer<'_>]) -> Result<Vec<CertificateRevocationList<'a>>, String> {
    let mut crls = Vec::new();
    for mut rest in files.iter().map(AsRef::as_ref) {
        loop {
            let (after, crl) = CertificateRevocationList::from_der(rest)
                .map_err(|error| format!("is not a CRL in PEM or DER form: {error}"))?;
            crls.push(crl);
            rest = after.trim_ascii_start();
            if rest.is_empty() {
                break;
            }
        }
    }
    Ok(crls)
}

fn scope_of(crl: &CertificateRevocationList<'_>, key: &[u8]) -> String {
    let scope = crl
        .extensions()
        .iter()
        .find(|it| matches!(it.parsed_extension(), ParsedExtension::IssuingDistributionPoint(_)));
    format!("{}#{}", crl.issuer(), data_encoding::HEXLOWER.encode(&[key, scope.map_or(&[], |it| it.value)].concat()))
}

/// Splits an entry of a CA's deny list into its serial number and its optional issuer.
pub(crate) fn split_denied(entry: &str) -> Option<(String, Option<&str>)> {
    let (serial, issuer) = entry.split_once('@').map_or((entry, None), |(serial, issuer)| (serial, Some(issuer)));
    Some((normal_serial(serial)?, issuer))
}

fn is_listed(list: &ByIssuer, certificate: &X509Certificate<'_>) -> bool {
    list.get(certificate.issuer().as_raw()).is_some_and(|serials| has_serial(serials, certificate))
}

fn has_serial(serials: &BTreeSet<String>, certificate: &X509Certificate<'_>) -> bool {
    // A root assigns its own serial number, and may have given the same one to a holder. A key-rollover certificate
    // also names itself as its issuer, but another key signed it, and it can be revoked.
    let is_root = || certificate.is_ca() && has_issued(certificate, certificate);
    serials.contains(&serial_of(certificate)) && !is_root()
}

fn name_and_key(ca: &X509Certificate<'_>) -> (Vec<u8>, Vec<u8>) {
    (ca.subject().as_raw().to_vec(), ca.public_key().raw.to_vec())
}

/// False if the CRL's scope leaves out holders' certificates or some reasons for revocation.
fn is_complete(crl: &CertificateRevocationList<'_>) -> bool {
    !crl.extensions().iter().any(|extension| match extension.parsed_extension() {
        ParsedExtension::IssuingDistributionPoint(scope) => {
            scope.only_contains_ca_certs || scope.only_contains_attribute_certs || scope.only_some_reasons.is_some()
        }
        _ => false,
    })
}

pub(super) fn has_issued(issuer: &X509Certificate<'_>, certificate: &X509Certificate<'_>) -> bool {
    certificate.issuer().as_raw() == issuer.subject().as_raw()
        && certificate.verify_signature(Some(issuer.public_key())).is_ok()
}

/// The roots, and the intermediate CAs that lead to them.
fn signers<'a>(roots: &'a [CertificateDer<'_>], intermediates: &'a [CertificateDer<'_>]) -> Vec<X509Certificate<'a>> {
    let [roots, intermediates] =
        [roots, intermediates].map(|all| Vec::from_iter(all.iter().filter_map(|it| parse(it).ok())));
    descendants(roots, intermediates.iter())
}

fn descendants<'a: 'b, 'b>(
    mut signers: Vec<X509Certificate<'a>>,
    cas: impl Iterator<Item = &'b X509Certificate<'a>>,
) -> Vec<X509Certificate<'a>> {
    let mut rest: Vec<_> = cas.filter(|ca| ca.is_ca()).collect();
    while let Some(at) = rest.iter().position(|ca| signers.iter().any(|signer| has_issued(signer, ca))) {
        signers.push(rest.swap_remove(at).clone());
    }
    signers
}

/// Returns the CA that signed the CRL.
fn check_crl<'a>(
    crl: &CertificateRevocationList<'_>,
    signers: &'a [X509Certificate<'a>],
) -> Result<&'a X509Certificate<'a>, String> {
    let issuer = crl.issuer();
    let named: Vec<_> = signers.iter().filter(|signer| signer.subject().as_raw() == issuer.as_raw()).collect();
    if named.is_empty() {
        return Err(format!(
            "holds a CRL from '{issuer}', which is not this CA; if it is an intermediate CA, add its certificate to \
             this file"
        ));
    }
    if named.iter().all(|it| crl.verify_signature(it.public_key()) == Err(X509Error::SignatureUnsupportedAlgorithm)) {
        let oid = &crl.signature_algorithm.algorithm;
        let name = oid2sn(oid, oid_registry()).map_or_else(|_| oid.to_string(), Into::into);
        return Err(format!(
            "holds a CRL signed with {name}, which is not supported for this key; have it signed with SHA-256 or SHA-384"
        ));
    }
    let Some(signer) = named.into_iter().find(|signer| crl.verify_signature(signer.public_key()).is_ok()) else {
        return Err(format!("holds a CRL whose signature cannot be verified with the key of '{issuer}'"));
    };
    for extension in crl.extensions() {
        let is_indirect =
            matches!(extension.parsed_extension(), ParsedExtension::IssuingDistributionPoint(at) if at.indirect_crl);
        if is_indirect || extension.oid == OID_X509_EXT_DELTA_CRL_INDICATOR {
            return Err(format!("holds a delta or indirect CRL from '{issuer}'; use that CA's own complete CRL"));
        }
    }
    let mut extensions = crl.extensions().iter().chain(crl.iter_revoked_certificates().flat_map(|it| it.extensions()));
    match extensions
        .find(|it| it.critical && (it.parsed_extension().unsupported() || it.parsed_extension().error().is_some()))
    {
        Some(it) => Err(format!("holds a CRL with the unknown critical extension {}, so it must not be used", it.oid)),
        None => Ok(signer),
    }
}
