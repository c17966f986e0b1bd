//! Loads one CA: its certificates, CRLs and deny list. Also detects a CA file that trusts more than intended.

use rustls_pki_types::CertificateDer;
use x509_parser::{certificate::X509Certificate, extensions::GeneralName, public_key::PublicKey};

use super::{
    TlsError,
    files::{Files, Named},
};
use crate::identity::{Anchor, Binding, IdentityRule, Revocations, TrustEntry, parse_certificate};

/// The facts about a trusted CA that an operator must watch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CaStatus {
    /// `cluster`, or the name of a client CA's file without its extension.
    pub name: String,
    /// When the first certificate in its file expires, in seconds since 1970.
    pub expires_s: Option<i64>,
    /// When the earliest update of its CRLs is due, in seconds since 1970.
    pub crl_next_update_s: Option<i64>,
    /// If it uses CRLs: the names of the certificates in its file that have no complete one.
    pub without_crl: Vec<String>,
    /// Set if the file also trusts the siblings of the issuing CA: the warning, with the remedy.
    pub sibling_warning: Option<String>,
}

/// Where a CA is configured.
pub(super) struct CaSource<'a> {
    pub name: &'a str,
    pub file: Named<'a>,
    pub crl: Option<Named<'a>>,
    pub deny_serials: &'a [String],
    pub rules: &'a [IdentityRule],
}

/// A loaded CA.
#[derive(Debug, Clone)]
pub(super) struct Ca {
    pub certificates: Vec<CertificateDer<'static>>,
    pub status: CaStatus,
    pub revocations: Revocations,
    /// One sentence for each certificate in its file under which no holder can be admitted.
    pub unsupported: Vec<String>,
    rules: Vec<IdentityRule>,
    keys: Vec<Vec<u8>>,
}

impl Ca {
    /// CRLs are read from the CRL file and from the CA file itself.
    pub fn read(files: &mut Files, source: &CaSource<'_>) -> Result<Self, TlsError> {
        let CaSource { name, file, crl, deny_serials, rules } = *source;
        let (certificates, appended) = files.ca(file)?;
        let mut revocations = Revocations::default();
        revocations.add_crls(&appended, &certificates, &[]).map_err(|reason| file.fault(reason))?;
        if let Some(crl) = crl {
            let (intermediates, crls) = files.crls(crl)?;
            revocations.add_crls(&crls, &certificates, &intermediates).map_err(|reason| crl.fault(reason))?;
        }
        for entry in deny_serials {
            revocations.deny(entry, &certificates).map_err(|reason| file.fault(reason))?;
        }
        let parsed = certificates.iter().filter_map(|der| parse_certificate(der).ok());
        let keys = parsed.clone().map(|it| it.public_key().raw.to_vec()).collect();
        let unsupported = parsed.clone().filter_map(|it| Some(file.fault(unsupported(&it)?).to_string())).collect();
        let uses_crls = crl.is_some() || !appended.is_empty();
        let status = CaStatus {
            name: name.to_owned(),
            expires_s: parsed.map(|certificate| certificate.validity().not_after.timestamp()).min(),
            crl_next_update_s: revocations.next_update_s(),
            without_crl: if uses_crls { revocations.without_crl(&certificates) } else { Vec::new() },
            sibling_warning: chain_warning(file, &certificates),
        };
        Ok(Self { certificates, status, revocations, unsupported, rules: rules.to_vec(), keys })
    }

    pub fn has_key_of(&self, ca: &CertificateDer<'_>) -> bool {
        parse_certificate(ca).is_ok_and(|ca| self.keys.iter().any(|key| key == ca.public_key().raw))
    }

    pub fn shares_key_with(&self, other: &Self) -> bool {
        self.keys.iter().any(|key| other.keys.contains(key))
    }

    pub fn entry<'a>(&'a self, owners: &'a [String]) -> TrustEntry<'a> {
        TrustEntry { owners, roots: &self.certificates, revocations: &self.revocations }
    }

    /// The trust anchor for one port.
    pub fn anchor(&self, binding: Binding) -> Result<Anchor, TlsError> {
        let anchor = Anchor::new(&self.status.name, &self.certificates, binding).map_err(TlsError::Unfit)?;
        Ok(anchor.with_revocations(self.revocations.clone()).with_rules(self.rules.clone()))
    }

    /// Warns if `own` was issued by an intermediate CA that is not in the file. The file then holds a CA above the
    /// issuer, which has the same effect as a chain file.
    pub fn check_issues_directly(&mut self, file: Named<'_>, own: &CertificateDer<'_>) {
        let Ok(own) = parse_certificate(own) else { return };
        let mut parsed = self.certificates.iter().filter_map(|der| parse_certificate(der).ok());
        if self.status.sibling_warning.is_none() && !parsed.any(|ca| ca.subject().as_raw() == own.issuer().as_raw()) {
            let reason = format!(
                "holds a CA above '{}', which issued this node's certificate. Every other CA under it can also issue \
                 node and operator certificates. Replace the file's content with the certificate of the issuing CA, \
                 and reload (docs/certificates.md)",
                own.issuer()
            );
            self.status.sibling_warning = Some(file.fault(reason).to_string());
        }
    }
}

/// The limit of the verifier that this CA exceeds. It completes a sentence about the file.
fn unsupported(ca: &X509Certificate<'_>) -> Option<String> {
    let constraints = ca.name_constraints().ok().flatten().map(|it| it.value);
    let subtrees = constraints.into_iter().flat_map(|it| [&it.permitted_subtrees, &it.excluded_subtrees]).flatten();
    let limit = match ca.public_key().parsed() {
        _ if subtrees.flatten().any(|it| matches!(it.base, GeneralName::DirectoryName(_))) => {
            "a name constraint on directory names"
        }
        Ok(PublicKey::RSA(key)) if !(2040..=8192).contains(&key.key_size()) => "an RSA key of this length",
        Ok(PublicKey::EC(key)) if ![256, 384].contains(&key.key_size()) => "another curve than P-256 or P-384",
        _ => return None,
    };
    Some(format!(
        "holds the CA '{}' with {limit}, which is not supported, so all its holders are refused; use another issuing CA",
        ca.subject()
    ))
}

/// Warns if one certificate of the file issued another. Two unrelated CAs (a rotation) and a CA that renewed its key
/// under the same name are not chains.
fn chain_warning(file: Named<'_>, certificates: &[CertificateDer<'_>]) -> Option<String> {
    let parsed: Vec<_> = certificates.iter().filter_map(|der| parse_certificate(der).ok()).collect();
    let child = parsed.iter().find(|child| {
        let issuer = child.issuer().as_raw();
        issuer != child.subject().as_raw() && parsed.iter().any(|parent| parent.subject().as_raw() == issuer)
    })?;
    let (parent, child) = (child.issuer(), child.subject());
    let reason = format!(
        "is a chain file: '{parent}' issued '{child}'. Every certificate in the file is a trust root, so any other CA \
         under '{parent}' can issue certificates with the same rights, and its holders may not reach a later entry. \
         Keep only the issuing CA in the file, and reload (docs/certificates.md)"
    );
    Some(file.fault(reason).to_string())
}
