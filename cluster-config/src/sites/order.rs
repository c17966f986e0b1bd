//! Orders the client CAs. The first entry that a chain leads to decides, so each CA precedes those above it.

use rustls_pki_types::CertificateDer;

use crate::{
    identity::{is_above, parse_certificate},
    node::ClientCa,
};

type Cas = Vec<CertificateDer<'static>>;

/// Each entry comes with its CAs. `known` has the certificates of all files.
pub fn order(mut entries: Vec<(ClientCa, Cas)>, known: &Cas) -> Vec<ClientCa> {
    // The CAs between two entries may be unknown, so partners come first and roots last.
    let is_root = |ca: &CertificateDer<'_>| parse_certificate(ca).is_ok_and(|it| it.issuer() == it.subject());
    entries.sort_by_cached_key(|(entry, own)| (entry.is_national(), own.iter().any(is_root)));
    let mut left = Vec::from_iter(entries.into_iter().map(|(entry, own)| (entry, below(&own, known), own)));
    let mut ordered = Vec::new();
    while !left.is_empty() {
        let is_lowest = |(entry, below, _): &(ClientCa, Cas, Cas)| {
            let mut others = left.iter().filter(|it| it.0.is_national() == entry.is_national());
            !others.any(|it| it.2.iter().any(|ca| below.contains(ca)))
        };
        // No order suits files that are above each other. The generator then refuses them.
        ordered.push(left.remove(left.iter().position(is_lowest).unwrap_or(0)).0);
    }
    ordered
}

/// Those of `known` that `own` certifies, directly or through others.
fn below(own: &Cas, known: &Cas) -> Cas {
    let (mut found, mut rest) = (Cas::new(), Vec::from_iter(known.iter().filter(|it| !own.contains(it))));
    while let Some(at) = rest.iter().position(|ca| own.iter().chain(&found).any(|it| is_above(it, ca))) {
        found.push(rest.swap_remove(at).clone());
    }
    found
}
