//! Finds the partners' CAs that can issue certificates with the rights of another entry.
//!
//! A node only reports them, because release 0.3.0 accepted such a PKI, and it may have holders that rely on it.

use rustls_pki_types::CertificateDer;
use x509_parser::certificate::X509Certificate;

use super::{Ca, ClientCas};
use crate::identity::{History, Record, is_above, parse_certificate};

impl ClientCas {
    /// The CAs in the partners' files, with their countries.
    fn partners_cas(&self) -> impl Iterator<Item = (&CertificateDer<'static>, &[String])> {
        let partners = self.loaded.iter().filter(|it| !it.0.is_national());
        partners.flat_map(|(entry, ca)| ca.certificates.iter().map(|it| (it, &entry.countries[..])))
    }

    /// The records by which a CA is recognised after it has left its partner's file.
    pub(super) fn owner_records(&self) -> Vec<Record> {
        self.partners_cas().filter_map(|(ca, countries)| Record::of_ca(ca, countries)).collect()
    }

    /// One sentence for each present or former CA of a partner that has another entry's rights.
    pub(super) fn find_exposures(&self, cluster: &Ca, history: &History) -> Vec<String> {
        let present = self.partners_cas().filter_map(|(ca, countries)| {
            let upper = self.foreign_entry_above(ca, countries, cluster)?;
            let remedy = match std::ptr::eq(upper, cluster) {
                true => "use an issuing CA that is not above it as the cluster CA",
                false => "list the partner's entry first",
            };
            Some(describe(&parse_certificate(ca).ok()?, "a CA", countries, upper, remedy))
        });
        let former = history.cas().filter(|it| !it.1.is_empty()).filter_map(|(der, countries)| {
            let upper = self.foreign_entry_above(der, countries, cluster)?;
            let ca = parse_certificate(der).ok().filter(|it| !self.is_listed(it, cluster))?;
            let deny = how_to_deny(&ca, upper);
            let remedy = format!("if it belongs to that partner, revoke it or {deny}; if not, give it its own entry");
            Some(describe(&ca, "a former CA", countries, upper, &remedy))
        });
        present.chain(former).collect()
    }

    /// True if an entry, usable or not, has a certificate with the name and key of `ca`.
    fn is_listed(&self, ca: &X509Certificate<'_>, cluster: &Ca) -> bool {
        let in_force = self.loaded.iter().map(|it| &it.1).chain([cluster]).flat_map(|it| &it.certificates);
        let mut all = in_force.chain(self.dropped.iter().flat_map(|it| &it.1)).flat_map(|it| parse_certificate(it));
        all.any(|it| it.subject().as_raw() == ca.subject().as_raw() && it.public_key().raw == ca.public_key().raw)
    }

    /// The first entry that decides on some chain from `ca`, and has rights outside `countries`.
    fn foreign_entry_above<'a>(
        &'a self,
        ca: &CertificateDer<'_>,
        countries: &[String],
        cluster: &'a Ca,
    ) -> Option<&'a Ca> {
        if self.combined.last()?.revocations.trusts(ca) {
            return Some(cluster);
        }
        let mut earlier = Vec::<&CertificateDer<'_>>::new();
        let entries = self.loaded.iter().zip(self.combined.iter().map(|it| &it.revocations));
        for ((entry, upper), revocations) in entries.filter(|it| it.1.trusts(ca)) {
            let is_foreign = entry.is_national() || entry.countries.iter().any(|it| !countries.contains(it));
            // An earlier entry further down the chain decides instead.
            if is_foreign && !earlier.iter().any(|it| revocations.trusts(it)) {
                return Some(upper);
            }
            earlier.extend(&upper.certificates);
        }
        None
    }
}

/// An entry's deny list takes a CA only with the name of an issuer in that entry's file.
fn how_to_deny(ca: &X509Certificate<'_>, upper: &Ca) -> String {
    let is_direct = upper.certificates.iter().any(|it| is_above(it, &ca.as_raw().into()));
    let (serial, issuer) = (ca.raw_serial_as_string(), ca.issuer().iter_common_name().last());
    match issuer.and_then(|it| it.as_str().ok()).filter(|_| is_direct) {
        Some(issuer) => format!("add \"{serial}@{issuer}\" to the deny list of the CA '{}'", upper.status.name),
        None => format!("add \"{serial}\" to tls.deny_serials"),
    }
}

fn describe(ca: &X509Certificate<'_>, what: &str, countries: &[String], upper: &Ca, remedy: &str) -> String {
    format!(
        "'{}', {what} of {}, can issue certificates with the rights of the CA '{}' above it; {remedy}",
        ca.subject(),
        countries.join(", "),
        upper.status.name
    )
}
