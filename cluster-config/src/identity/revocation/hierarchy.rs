//! Keeps the CRLs of one PKI in force, whichever of its CAs a node trusts.
//!
//! A CRL applies to every entry that trusts its signer, whichever file holds it. A root stops admitting the holders of
//! an intermediate CA whose CRL was removed.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use data_encoding::BASE64;
use rustls_pki_types::CertificateDer;
use x509_parser::certificate::X509Certificate;

use super::{CrlVersions, NameAndKey, Revocations, descendants, has_issued, is_listed, name_and_key, parse, serial_of};
use crate::identity::crl_order;

/// Starts a key of [`CrlVersions`] that records an intermediate CA with a CRL. An owner and a [`Chain`] follow.
const RECORD_PREFIX: &str = "intermediate ";

/// Starts a key of [`CrlVersions`] for a certificate in a CA file that another entry has revoked. The value counts its
/// revocations and reinstatements, so an odd one means revoked.
const REVOKED_PREFIX: &str = "revoked ";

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
    [RECORD_PREFIX, REVOKED_PREFIX].iter().any(|it| key.starts_with(it))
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

    let (mut results, mut subordinates) = (Vec::new(), Vec::new());
    for entry in entries {
        let (mut revocations, trusted) = (entry.revocations.clone(), entry.trusted(&cas, |_| true));
        let crls = entries.iter().flat_map(|it| &it.revocations.crls);
        crls.filter(|it| trusted.contains(&it.signer)).for_each(|it| revocations.apply(it));
        revocations.versions.extend(entry.own_records());
        // A CRL need not list a CA's expired certificates.
        let valid = entry.trusted(&cas, |ca| ca.validity().is_valid());
        let unrevoked = entry.trusted(&cas, |ca| ca.validity().is_valid() && !is_listed(&revocations.revoked, ca));
        let own = BTreeSet::from_iter(entry.parsed_roots().map(|it| name_and_key(&it)));
        subordinates.push(valid.difference(&own).map(|it| (it.clone(), !unrevoked.contains(it))).collect());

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
    revoke_roots(entries, &subordinates, known, &mut results);
    results
}

/// `subordinates` has the CAs below each entry, and whether it revokes them. A CA that is no longer below any entry
/// keeps its last state.
fn revoke_roots(
    entries: &[TrustEntry<'_>],
    subordinates: &[BTreeMap<NameAndKey, bool>],
    known: &CrlVersions,
    results: &mut [Combined],
) {
    let key_of = |root: &[u8]| format!("{REVOKED_PREFIX}{}", BASE64.encode(root));
    let changes_of = |root: &[u8]| known.get(&key_of(root)).map_or(0, |it| it.parse().unwrap_or(1_u64));
    let was_revoked = |root: &[u8]| changes_of(root) % 2 == 1;
    for (entry, result) in entries.iter().zip(results) {
        // A self-signed CA outlasts the revocation of a cross-certificate.
        for root in entry.parsed_roots().filter(|it| !has_issued(it, it)) {
            let (ca, der) = (name_and_key(&root), root.as_raw());
            let verdicts = entries.iter().zip(subordinates).filter_map(|(other, below)| {
                let is_revoked = *below.get(&ca)?;
                // Anyone can certify a CA and then revoke that certificate, so another owner must be its own issuer.
                let may_decide = entry.has_owner_of(other) || other.parsed_roots().any(|it| has_issued(&it, &root));
                (may_decide && (is_revoked || !other.roots.iter().any(|it| was_revoked(it)))).then_some(is_revoked)
            });
            let is_revoked = verdicts.max().unwrap_or(was_revoked(der));
            if is_revoked != was_revoked(der) {
                result.revocations.versions.insert(key_of(der), format!("{:020}", changes_of(der) + 1));
            }
            if is_revoked {
                result.revocations.revoked_roots.push(der.to_vec().into());
                result.revoked_cas.push(root.subject().to_string());
            }
        }
    }
}

impl Revocations {
    /// True if `ca` is an intermediate CA whose CRL was removed.
    pub(in crate::identity) fn is_unchecked(&self, ca: &CertificateDer<'_>) -> bool {
        !self.unchecked.is_empty() && parse(ca).is_ok_and(|it| self.unchecked.contains(&name_and_key(&it)))
    }
}
