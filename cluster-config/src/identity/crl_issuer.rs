//! Notes an intermediate CA in the version of its CRL.
//!
//! Its root may be trusted without it. Once the CRL is gone, only this note shows that the root needs that CRL.

use std::collections::BTreeSet;

use data_encoding::BASE64;
use rustls_pki_types::CertificateDer;

use super::crl_order::field;

/// The cluster CA has no countries.
fn names(countries: Option<&BTreeSet<String>>) -> Vec<&str> {
    countries.map_or(vec!["cluster"], |it| it.iter().map(String::as_str).collect())
}

/// `chain` has the DER certificates from the CRL's issuer upwards, without the root.
pub(super) fn with_chain(version: String, chain: &[&[u8]]) -> String {
    let chain = Vec::from_iter(chain.iter().map(|it| BASE64.encode(it)));
    if chain.is_empty() { version } else { format!("{version} chain {}", chain.join(",")) }
}

pub(super) fn with_countries(version: &str, countries: Option<&BTreeSet<String>>) -> String {
    field(version, "chain").map_or(version.into(), |_| format!("{version} for {}", names(countries).join(",")))
}

/// The noted chain, if it was trusted for one of `countries`. A common root needs no CRL of another country's CA.
pub(super) fn chain_for(version: &str, countries: Option<&BTreeSet<String>>) -> Option<Vec<CertificateDer<'static>>> {
    field(version, "for")?.split(',').find(|it| names(countries).contains(it))?;
    field(version, "chain")?.split(',').map(|it| Some(BASE64.decode(it.as_bytes()).ok()?.into())).collect()
}
