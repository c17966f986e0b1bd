//! Keeps the CRLs of one PKI in force, whichever of its CAs a node trusts.
//!
//! A root admits the holders of all its intermediate CAs. So it needs their CRLs from other entries, and must stop
//! admitting the holders of one whose CRL was removed.

use std::collections::BTreeSet;

use data_encoding::BASE64;
use rustls_pki_types::CertificateDer;
use x509_parser::certificate::X509Certificate;

use super::{CrlVersions, Revocations, has_issued, is_listed, parse, serial_of, signers};

/// Starts a key of [`CrlVersions`] that records an intermediate CA with a CRL. An owner and a [`Chain`] follow.
const RECORD_PREFIX: &str = "intermediate ";

/// An intermediate CA and its known issuers, without the root.
pub(super) type Chain = Vec<CertificateDer<'static>>;

/// The cluster CA or a client CA.
#[derive(Clone, Copy)]
pub(crate) struct TrustEntry<'a> {
    /// Its countries, or the name of the cluster CA.
    pub owners: &'a [String],
    /// Also true for the cluster CA.
    pub is_national: bool,
    pub roots: &'a [CertificateDer<'static>],
    pub revocations: &'a Revocations,
}

pub(crate) fn records_intermediate(key: &str) -> bool {
    key.starts_with(RECORD_PREFIX)
}

fn record(owner: &str, chain: &Chain) -> String {
    chain.iter().fold(format!("{RECORD_PREFIX}{owner}"), |text, ca| text + " " + &BASE64.encode(ca))
}

fn recorded_chain(key: &str, owners: &[String]) -> Option<Chain> {
    let (owner, chain) = key.strip_prefix(RECORD_PREFIX)?.split_once(' ')?;
    owners.iter().find(|it| *it == owner)?;
    chain.split(' ').map(|it| Some(BASE64.decode(it.as_bytes()).ok()?.into())).collect()
}

/// `None` for a root.
pub(super) fn chain_of<'a>(ca: &X509Certificate<'a>, all: &[X509Certificate<'a>]) -> Option<Chain> {
    let chain = std::iter::successors(Some(ca), |child| all.iter().find(|it| has_issued(it, child)));
    // Cross-signed CAs form a cycle.
    let chain = chain.take(all.len()).take_while(|it| !has_issued(it, it));
    Some(Chain::from_iter(chain.map(|it| it.as_raw().to_vec().into()))).filter(|it| !it.is_empty())
}

fn key_of(ca: &CertificateDer<'_>) -> Vec<u8> {
    parse(ca).map(|it| it.public_key().raw.to_vec()).unwrap_or_default()
}

impl TrustEntry<'_> {
    /// Another country's CRL file is not trusted, because it could hold a CA of any name.
    fn has_country_of(&self, other: &Self) -> bool {
        self.is_national && other.is_national || self.owners.iter().any(|it| other.owners.contains(it))
    }

    /// True if the key of `ca` is certified under this entry by those `cas` that are usable.
    fn certifies(
        &self,
        ca: &CertificateDer<'_>,
        cas: &Chain,
        is_usable: impl Fn(&X509Certificate<'_>) -> bool,
    ) -> bool {
        let usable = Chain::from_iter(cas.iter().filter(|it| parse(it).is_ok_and(|it| is_usable(&it))).cloned());
        let key = key_of(ca);
        signers(self.roots, &usable).iter().any(|it| it.public_key().raw == key)
    }

    /// The certificates of all CAs that the entries of its country know.
    fn known_cas(&self, all: &[Self]) -> Chain {
        let entries = all.iter().filter(|it| self.has_country_of(it));
        entries.flat_map(|it| it.roots.iter().chain(&it.revocations.intermediates)).cloned().collect()
    }

    /// Its revocations, with the CRLs of the entries above and below it. Deny lists stay with their own entry.
    pub fn with_related_crls(&self, all: &[Self]) -> Revocations {
        let (mut merged, cas) = (self.revocations.clone(), self.known_cas(all));
        let is_below = |low: &Self, high: &Self| low.roots.iter().any(|it| high.certifies(it, &cas, |_| true));
        let others = all.iter().filter(|it| it.roots != self.roots);
        let related = others.clone().filter(|it| self.has_country_of(it) && (is_below(self, it) || is_below(it, self)));
        let related = Vec::from_iter(related);
        for (issuer, serials) in related.iter().flat_map(|it| &it.revocations.revoked) {
            merged.revoked.entry(issuer.clone()).or_default().extend(serials.clone());
        }
        for (root, parsed) in self.roots.iter().filter_map(|it| Some((it, parse(it).ok()?))) {
            let has_revoked_issuer = related.iter().any(|it| {
                it.certifies(root, &cas, |_| true) && !it.certifies(root, &cas, |ca| !is_listed(&merged.revoked, ca))
            });
            // Its own issuer may be another country's entry.
            let mut revoking = others.clone().filter(|it| is_listed(&it.revocations.revoked, &parsed));
            if has_revoked_issuer || revoking.any(|it| it.certifies(root, &vec![root.clone()], |_| true)) {
                merged.revoked_roots.push(root.clone());
            }
        }
        merged
    }

    /// Records its intermediate CAs in `merged`, and excludes those in `known` whose CRL is gone. Returns the name of
    /// one that a node without this record would accept. `denied` is the deny list for all CAs.
    pub fn exclude_unchecked(
        &self,
        merged: &mut Revocations,
        all: &[Self],
        known: &CrlVersions,
        denied: &[String],
    ) -> Option<String> {
        for chain in &self.revocations.crl_issuers {
            let name = parse(&chain[0]).map(|it| it.subject().to_string()).unwrap_or_default();
            merged.versions.extend(self.owners.iter().map(|owner| (record(owner, chain), name.clone())));
        }
        let issuers = all.iter().filter(|it| self.has_country_of(it)).flat_map(|it| &it.revocations.crl_issuers);
        let checked = BTreeSet::from_iter(issuers.map(|it| &it[0]).chain(self.roots).map(key_of));
        let recorded = known.iter().filter_map(|(key, name)| Some((recorded_chain(key, self.owners)?, name)));
        let lost = Vec::from_iter(recorded.filter(|it| !checked.contains(&key_of(&it.0[0]))));
        merged.unchecked_keys.extend(lost.iter().map(|it| key_of(&it.0[0])));

        let cas = self.known_cas(all).into_iter().chain(lost.iter().flat_map(|it| it.0.clone())).collect();
        let is_usable = |ca: &X509Certificate<'_>| {
            let is_denied = is_listed(&merged.denied, ca) || denied.contains(&serial_of(ca));
            ca.validity().is_valid() && !is_denied && !is_listed(&merged.revoked, ca)
        };
        lost.iter().find(|it| self.certifies(&it.0[0], &cas, is_usable)).map(|it| it.1.clone())
    }
}

impl Revocations {
    /// True if `ca` is an intermediate CA whose CRL was removed.
    pub(in crate::identity) fn is_unchecked(&self, ca: &CertificateDer<'_>) -> bool {
        !self.unchecked_keys.is_empty() && self.unchecked_keys.contains(&key_of(ca))
    }
}
