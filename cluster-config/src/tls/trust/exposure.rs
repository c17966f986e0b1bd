//! Finds the partners' CAs that can issue certificates with the rights of another entry.
//!
//! A node only reports them, because release 0.3.0 accepted such a PKI, and it may have holders that rely on it.

use rustls_pki_types::CertificateDer;

use super::{Ca, ClientCas};
use crate::identity::{History, Record, is_above, parse_certificate};

impl ClientCas {
    /// The CAs in the partners' files, with their countries. A chain file's upper CAs may not be the partner's own.
    fn partners_own_cas(&self) -> impl Iterator<Item = (&CertificateDer<'static>, &[String])> {
        self.loaded.iter().filter(|it| !it.0.is_national()).flat_map(|(entry, Ca { certificates, .. })| {
            let lowest = certificates.iter().filter(|ca| !certificates.iter().any(|it| is_above(ca, it)));
            lowest.map(|ca| (ca, &entry.countries[..]))
        })
    }

    /// The records by which a CA is recognised after it has left its partner's file.
    pub(super) fn owner_records(&self) -> Vec<Record> {
        self.partners_own_cas().map(|(ca, countries)| History::record_intermediate(ca, countries)).collect()
    }

    /// One sentence for each present or former CA of a partner that has another entry's rights.
    pub(super) fn find_exposures(&self, cluster: &Ca, history: History<'_>) -> Vec<String> {
        let present = self.partners_own_cas().filter_map(|(ca, countries)| {
            let lender = self.lender(ca, countries, cluster)?;
            let remedy = match std::ptr::eq(lender, cluster) {
                true => "use an issuing CA that is not above it as the cluster CA",
                false => "list the partner's entry first",
            };
            Some(describe(ca, "a CA", countries, lender, remedy))
        });
        let is_former = |ca: &CertificateDer<'_>| self.is_free(ca, cluster) && !self.has_closed(ca);
        let former = history.owned_cas().filter(|it| is_former(&it.0)).filter_map(|(ca, countries)| {
            let remedy = "revoke or deny it, or give it an entry of its own";
            Some(describe(&ca, "a former CA", &countries, self.lender(&ca, &countries, cluster)?, remedy))
        });
        present.chain(former).collect()
    }

    fn has_closed(&self, ca: &CertificateDer<'_>) -> bool {
        self.dropped.iter().any(|it| it.1.iter().any(|closed| closed == ca))
    }

    /// The first entry that decides on some chain from `ca`, and has rights outside `countries`.
    fn lender<'a>(&'a self, ca: &CertificateDer<'_>, countries: &[String], cluster: &'a Ca) -> Option<&'a Ca> {
        if self.combined.last()?.revocations.trusts(ca) {
            return Some(cluster);
        }
        let mut earlier = Vec::<&CertificateDer<'_>>::new();
        for ((entry, above), combined) in
            self.loaded.iter().zip(&self.combined).filter(|it| it.1.revocations.trusts(ca))
        {
            let is_foreign = entry.is_national() || entry.countries.iter().any(|it| !countries.contains(it));
            // An earlier entry further down the chain decides instead.
            if is_foreign && !earlier.iter().any(|it| combined.revocations.trusts(it)) {
                return Some(above);
            }
            earlier.extend(&above.certificates);
        }
        None
    }
}

fn describe(ca: &CertificateDer<'_>, what: &str, countries: &[String], lender: &Ca, remedy: &str) -> String {
    let name = parse_certificate(ca).map(|it| format!("'{}' (serial {})", it.subject(), it.raw_serial_as_string()));
    format!(
        "{}, {what} of {}, can issue certificates with the rights of the CA '{}' above it; {remedy}",
        name.unwrap_or_default(),
        countries.join(", "),
        lender.status.name
    )
}
