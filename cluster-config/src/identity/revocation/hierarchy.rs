//! Keeps the CRLs of one PKI in force, whichever of its CAs a node trusts.
//!
//! A CRL applies to every entry that trusts its signer, whichever file holds it. A root stops admitting the holders of
//! an intermediate CA whose CRL was removed.

use std::collections::{BTreeSet, HashSet};

use data_encoding::BASE64;
use rustls_pki_types::CertificateDer;
use x509_parser::certificate::X509Certificate;

use super::{CrlVersions, NameAndKey, Revocations, descendants, has_issued, is_listed, name_and_key, parse, serial_of};
use crate::identity::crl_order;

/// Starts a key of [`CrlVersions`] that records an intermediate CA with a CRL. An owner and a [`Chain`] follow.
const RECORD_PREFIX: &str = "intermediate ";

/// An intermediate CA and its known issuers, without the root.
pub(super) type Chain = Vec<CertificateDer<'static>>;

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
    /// Set if it has an earlier CRL than a known one, or has lost that of a CA in its file. It is a sentence.
    pub set_back: Option<String>,
    /// The name of an excluded intermediate CA that a node without the record would accept.
    pub lost_crl: Option<String>,
    /// The names of the CAs in its file that another entry revokes.
    pub revoked_cas: Vec<String>,
}

struct Record<'a> {
    owner: &'a str,
    name: &'a str,
    ca: NameAndKey,
    chain: Chain,
}

impl<'a> Record<'a> {
    fn key(owner: &str, chain: &Chain) -> String {
        chain.iter().fold(format!("{RECORD_PREFIX}{owner}"), |text, ca| text + " " + &BASE64.encode(ca))
    }

    fn parse(key: &'a str, name: &'a str) -> Option<Self> {
        let (owner, chain) = key.strip_prefix(RECORD_PREFIX)?.split_once(' ')?;
        let chain: Chain =
            chain.split(' ').map(|it| Some(BASE64.decode(it.as_bytes()).ok()?.into())).collect::<Option<_>>()?;
        let ca = name_and_key(&parse(&chain[0]).ok()?);
        Some(Self { owner, name, ca, chain })
    }
}

pub(in crate::identity) fn records_intermediate(key: &str) -> bool {
    key.starts_with(RECORD_PREFIX)
}

/// Empty for a root.
pub(super) fn chain_of<'a>(ca: &X509Certificate<'a>, all: &[X509Certificate<'a>]) -> Chain {
    let chain = std::iter::successors(Some(ca), |child| all.iter().find(|it| has_issued(it, child)));
    // Cross-signed CAs form a cycle.
    chain.take(all.len()).take_while(|it| !has_issued(it, it)).map(|it| it.as_raw().to_vec().into()).collect()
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

    fn own_records(&self) -> impl Iterator<Item = (String, String)> {
        self.revocations.crls.iter().flat_map(|crl| {
            let name = crl.chain.first().and_then(|it| Some(parse(it).ok()?.subject().to_string()));
            self.owners.iter().filter_map(move |owner| Some((Record::key(owner, &crl.chain), name.clone()?)))
        })
    }

    /// Only its owner's records count, so that no partner's file can exclude another's CA.
    fn lost<'a>(&self, all: &[Self], records: &'a [Record<'a>]) -> Vec<&'a Record<'a>> {
        let crls = all.iter().filter(|it| self.has_owner_of(it)).flat_map(|it| &it.revocations.crls);
        let checked = BTreeSet::from_iter(crls.map(|it| &it.signer));
        records.iter().filter(|it| self.owners.iter().any(|own| own == it.owner) && !checked.contains(&it.ca)).collect()
    }
}

/// Returns the revocations in force for each of `entries`. `denied` is the deny list for all CAs.
pub(crate) fn combine(entries: &[TrustEntry<'_>], known: &CrlVersions, denied: &[String]) -> Vec<Combined> {
    let records = Vec::from_iter(known.iter().filter_map(|(key, name)| Record::parse(key, name)));
    let files = entries.iter().flat_map(|it| it.roots.iter().chain(&it.revocations.intermediates));
    let distinct: HashSet<_> = files.chain(records.iter().flat_map(|it| &it.chain)).collect();
    let cas = Vec::from_iter(distinct.into_iter().filter_map(|it| parse(it).ok()));

    let (mut results, mut revoked_under) = (Vec::new(), Vec::new());
    for entry in entries {
        let (mut revocations, trusted) = (entry.revocations.clone(), entry.trusted(&cas, |_| true));
        let crls = entries.iter().flat_map(|it| &it.revocations.crls);
        crls.filter(|it| trusted.contains(&it.signer)).for_each(|it| revocations.apply(it));
        revocations.versions.extend(entry.own_records());
        revoked_under.push(&trusted - &entry.trusted(&cas, |ca| !is_listed(&revocations.revoked, ca)));

        let lost = entry.lost(entries, &records);
        revocations.unchecked.extend(lost.iter().map(|it| it.ca.clone()));
        let usable = entry.trusted(&cas, |ca| {
            let is_denied = is_listed(&revocations.denied, ca) || denied.contains(&serial_of(ca));
            ca.validity().is_valid() && !is_denied && !is_listed(&revocations.revoked, ca)
        });
        let lost_crl = lost.iter().find(|it| usable.contains(&it.ca)).map(|it| it.name.into());
        let keys = entry.parsed_roots().map(|it| it.public_key().raw.to_vec()).collect();
        let set_back = crl_order::check(&revocations.versions, known, &keys).err();
        results.push(Combined { revocations, set_back, lost_crl, revoked_cas: Vec::new() });
    }
    for (entry, result) in entries.iter().zip(&mut results) {
        for root in entry.parsed_roots() {
            // Anyone can certify a CA and then revoke that certificate, so another owner must be its own issuer.
            let may_revoke =
                |it: &TrustEntry<'_>| entry.has_owner_of(it) || it.parsed_roots().any(|it| has_issued(&it, &root));
            let ca = name_and_key(&root);
            if entries.iter().zip(&revoked_under).any(|(other, revoked)| revoked.contains(&ca) && may_revoke(other)) {
                result.revocations.revoked_roots.push(root.as_raw().to_vec().into());
                result.revoked_cas.push(root.subject().to_string());
            }
        }
    }
    results
}

impl Revocations {
    /// True if `ca` is an intermediate CA whose CRL was removed.
    pub(in crate::identity) fn is_unchecked(&self, ca: &CertificateDer<'_>) -> bool {
        !self.unchecked.is_empty() && parse(ca).is_ok_and(|it| self.unchecked.contains(&name_and_key(&it)))
    }
}
