//! Keeps the CRLs of one PKI in force, whichever of its CAs a node trusts.
//!
//! A CRL stays in force for every entry until its signer issues a later one, whichever file held it. An entry's files
//! are compared only with its owner's earlier files, so that no partner can make another's unusable.

use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    sync::Arc,
};

use rustls_pki_types::CertificateDer;
use x509_parser::certificate::X509Certificate;

use super::{
    Crl, NameAndKey, Revocations, descendants, has_issued,
    history::{History, Record},
    is_listed, name_and_key, parse, serial_of, signers,
};
use crate::identity::crl_order::{self, Version, Versions, keep_later};

/// The cluster CA or a client CA.
pub(crate) struct TrustEntry<'a> {
    /// A partner's countries, or one name for the cluster CA and all national CAs.
    pub owners: &'a [String],
    pub roots: &'a [CertificateDer<'static>],
    pub revocations: &'a Revocations,
}

/// The result for one entry.
#[derive(Debug)]
pub(crate) struct Combined {
    pub revocations: Revocations,
    /// Set if it has an earlier CRL than its owner had, or has lost that of a CA in its file. It is a sentence.
    pub set_back: Option<String>,
    /// The names of the CAs that it trusts, and whose latest CRL is only in the history.
    pub lost_crls: BTreeSet<String>,
    /// The names of the CAs in its file that another entry revokes.
    pub revoked_cas: Vec<String>,
    /// Its additions to the history.
    pub records: Vec<Record>,
}

impl TrustEntry<'_> {
    fn has_owner_of(&self, other: &Self) -> bool {
        self.owners.iter().any(|it| other.owners.contains(it))
    }

    fn parsed_roots(&self) -> impl Iterator<Item = X509Certificate<'_>> {
        self.roots.iter().filter_map(|it| parse(it).ok())
    }

    /// Its own CAs, and those that they certify through the usable ones of `cas`.
    fn trusted(
        &self,
        cas: &[X509Certificate<'_>],
        is_usable: impl Fn(&X509Certificate<'_>) -> bool,
    ) -> BTreeSet<NameAndKey> {
        descendants(self.parsed_roots().collect(), cas.iter().filter(|it| is_usable(it)))
            .iter()
            .map(name_and_key)
            .collect()
    }

    fn records(&self) -> Vec<Record> {
        let Revocations { crls, intermediates, .. } = self.revocations;
        let cas = signers(self.roots, intermediates).into_iter().filter(|it| !crls.is_empty() && !has_issued(it, it));
        let cas = cas.filter_map(|it| Record::of_ca(it.as_raw(), &[]));
        crls.iter().flat_map(|it| Record::of_crl(it, self.owners)).chain(cas).collect()
    }

    /// Compares its owner's CRLs with that owner's earlier ones, and with the versions in `required`.
    fn set_back(&self, all: &[Self], history: &History, mut required: Versions) -> Option<String> {
        let keys = BTreeSet::from_iter(self.parsed_roots().map(|it| it.public_key().raw.to_vec()));
        let is_own =
            |crl: &Crl| keys.contains(&crl.signer.1) || self.revocations.crls.iter().any(|it| it.signer == crl.signer);
        let crls = all.iter().filter(|it| self.has_owner_of(it)).flat_map(|it| &it.revocations.crls);
        let mut loaded = Versions::new();
        keep_later(&mut loaded, crls.filter(|it| is_own(it)).map(|it| (it.scope.clone(), it.version.clone())));
        keep_later(&mut required, self.owners.iter().flat_map(|it| history.versions(Some(it))));
        crl_order::check(&loaded, &required, &keys).err()
    }
}

fn has_version(crls: &[Arc<Crl>], scope: &str, version: &Version) -> bool {
    crls.iter().any(|it| it.scope == scope && !it.version.is_before(version))
}

/// Leaves out an entry's CRLs of a scope if a later one is known, because that may release a hold.
fn latest_in_files(entries: &[TrustEntry<'_>], stored: &[Arc<Crl>]) -> Vec<Arc<Crl>> {
    let (files, mut latest) = (entries.iter().map(|it| &it.revocations.crls), Versions::new());
    keep_later(&mut latest, files.clone().flatten().chain(stored).map(|it| (it.scope.clone(), it.version.clone())));
    files.flat_map(|crls| crls.iter().filter(|it| has_version(crls, &it.scope, &latest[&it.scope]))).cloned().collect()
}

/// True if `upper` certifies `lower`, other than to roll over its own key.
pub(crate) fn is_above(upper: &CertificateDer<'_>, lower: &CertificateDer<'_>) -> bool {
    let both = parse(upper).ok().zip(parse(lower).ok());
    both.is_some_and(|(upper, lower)| upper.subject() != lower.subject() && has_issued(&upper, &lower))
}

/// Returns the revocations in force for each of `entries`. `denied` is the deny list for all CAs.
pub(crate) fn combine(entries: &[TrustEntry<'_>], history: &History, denied: &[String]) -> Vec<Combined> {
    let files = entries.iter().flat_map(|it| it.roots.iter().chain(&it.revocations.intermediates));
    let distinct: HashSet<_> = files.cloned().chain(history.cas().map(|it| it.0.clone())).collect();
    let cas = Vec::from_iter(distinct.iter().filter_map(|it| parse(it).ok()));

    let mut kept = Vec::from_iter(history.crls());
    let loaded = latest_in_files(entries, &kept);
    kept.retain(|it| !has_version(&loaded, &it.scope, &it.version));
    let all = [&loaded[..], &kept].concat();
    // Release 0.3.0 stored neither the owner of a CRL nor its content.
    let required =
        Versions::from_iter(history.versions(None).into_iter().filter(|it| !has_version(&all, &it.0, &it.1)));
    // A CA can change the scopes of its CRLs. A hold that then disappears is either released or in a missing partition.
    let is_lost = |crl: &Crl| {
        let current = Vec::from_iter(loaded.iter().filter(|it| it.signer == crl.signer));
        current.iter().all(|it| it.version.is_issued_before(&crl.version))
            || crl.held.iter().any(|serial| current.iter().all(|it| !it.serials.contains(serial)))
            || entries.iter().flat_map(|it| &it.revocations.crls).any(|it| it.scope == crl.scope)
    };

    let (mut results, mut subordinates) = (Vec::new(), Vec::new());
    for entry in entries {
        let trusted = entry.trusted(&cas, |_| true);
        let mut revocations = Revocations { shared: all.clone(), trusted, ..entry.revocations.clone() };
        // A CRL need not list a CA's expired certificates.
        let valid = entry.trusted(&cas, |ca| ca.validity().is_valid());
        let is_good = |ca: &X509Certificate<'_>| ca.validity().is_valid() && !revocations.is_revoked(ca, &[]);
        let (own, good) = (entry.trusted(&[], |_| true), entry.trusted(&cas, is_good));
        subordinates.push(valid.difference(&own).map(|it| (it.clone(), !good.contains(it))).collect());

        // A retired CA's successor may reuse its name and its serial numbers.
        revocations.trusted = entry
            .trusted(&cas, |ca| is_good(ca) && !is_listed(&revocations.denied, ca) && !denied.contains(&serial_of(ca)));
        let lost = kept.iter().filter(|it| revocations.trusted.contains(&it.signer) && is_lost(it));
        results.push(Combined {
            lost_crls: lost.filter_map(|it| Some(it.scope.rsplit_once('#')?.0.into())).collect(),
            revocations,
            set_back: entry.set_back(entries, history, required.clone()),
            revoked_cas: Vec::new(),
            records: entry.records(),
        });
    }
    revoke_roots(entries, &subordinates, history, &mut results);
    results
}

/// `subordinates` has the CAs below each entry, and whether it revokes them. A CA on which no entry may decide keeps
/// its last state, unless its issuer's CRL lists it.
fn revoke_roots(
    entries: &[TrustEntry<'_>],
    subordinates: &[BTreeMap<NameAndKey, bool>],
    history: &History,
    results: &mut [Combined],
) {
    for (entry, result) in entries.iter().zip(results) {
        // A self-signed CA outlasts the revocation of a cross-certificate.
        for root in entry.parsed_roots().filter(|it| !has_issued(it, it)) {
            let (ca, der) = (name_and_key(&root), CertificateDer::from(root.as_raw()));
            let verdicts = entries.iter().zip(subordinates).filter_map(|(other, below)| {
                let is_revoked = *below.get(&ca)?;
                // Anyone can certify a CA and then revoke that certificate, so another owner must be its own issuer.
                let may_decide = entry.has_owner_of(other) || other.parsed_roots().any(|it| has_issued(&it, &root));
                let may_release = || !other.roots.iter().any(|it| history.is_revoked(it));
                (may_decide && (is_revoked || may_release())).then_some(is_revoked)
            });
            let verdict = verdicts.max();
            result.records.extend(verdict.and_then(|it| history.record_revoked(&der, it)));
            let Revocations { shared, revoked_roots, .. } = &mut result.revocations;
            let is_listed = || shared.iter().any(|it| it.lists(&root) && it.is_from_issuer_of(&root));
            if verdict.unwrap_or_else(|| history.is_revoked(&der) || is_listed()) && !revoked_roots.contains(&der) {
                revoked_roots.push(der.into_owned());
                result.revoked_cas.push(root.subject().to_string());
            }
        }
    }
}

impl Revocations {
    /// True if `ca` is one of its entry's CAs, or is known to be below one.
    pub(crate) fn trusts(&self, ca: &CertificateDer<'_>) -> bool {
        parse(ca).is_ok_and(|it| self.trusted.contains(&name_and_key(&it)))
    }

    /// True if both entries trust one CA.
    pub(in crate::identity) fn overlaps(&self, other: &Self) -> bool {
        !self.trusted.is_disjoint(&other.trusted)
    }
}
