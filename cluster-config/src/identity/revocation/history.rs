//! The stored history of a node's trust files, so that a lost or bad file readmits nobody.
//!
//! Two histories merge by keeping the later value of each key. Capital words are in Base64, except for the owner,
//! and for the scope of the first row, which is the only row that release 0.3.0 wrote.
//!
//! | Key | Value |
//! |---|---|
//! | `SCOPE` | the version of the latest CRL |
//! | `crl SCOPE NAME KEY` | that version, the revoked serial numbers, and those on hold if there are any |
//! | `supplied OWNER SCOPE` | the version of the latest CRL in that owner's files |
//! | `intermediate CERTIFICATE` | the countries of a partner whose file held it, or empty |
//! | `revoked CERTIFICATE` | a change count, and whether another entry revokes that trusted CA |
//! | `partner ENTRY` | a change count, and the CA certificates that were last in force |

use data_encoding::BASE64;
use rustls_pki_types::CertificateDer;

use super::{Crl, CrlVersions};

/// A key and its value.
pub(crate) type Record = (String, String);

/// Reads the records, and makes new ones.
#[derive(Clone, Copy)]
pub(crate) struct History<'a>(pub &'a CrlVersions);

fn encode(parts: &[impl AsRef<[u8]>]) -> String {
    Vec::from_iter(parts.iter().map(|it| BASE64.encode(it.as_ref()))).join(" ")
}

fn decode(text: &str) -> Vec<Vec<u8>> {
    text.split_whitespace().filter_map(|it| BASE64.decode(it.as_bytes()).ok()).collect()
}

impl<'a> History<'a> {
    fn with_prefix(self, prefix: String) -> impl Iterator<Item = (Vec<Vec<u8>>, &'a String)> {
        self.0.iter().filter_map(move |(key, value)| Some((decode(key.strip_prefix(&prefix)?), value)))
    }

    fn state(self, key: &str) -> (u64, &'a str) {
        let (count, state) = self.0.get(key).and_then(|it| it.split_once(' ')).unwrap_or_default();
        (count.parse().unwrap_or_default(), state)
    }

    fn change(self, key: String, state: &str) -> Option<Record> {
        let (count, before) = self.state(&key);
        (state != before).then(|| (key, format!("{:020} {state}", count + 1)))
    }

    /// The latest CRL of each scope.
    pub(super) fn crls(self) -> impl Iterator<Item = Crl> {
        self.with_prefix("crl ".into()).filter_map(|(parts, value)| {
            let ([scope, name, key], (version, serials)) = (parts.try_into().ok()?, value.split_once(" serials ")?);
            let (serials, held) = serials.split_once(" held ").unwrap_or((serials, ""));
            let [serials, held] = [serials, held].map(|it| it.split_terminator(',').map(Into::into).collect());
            Some(Crl {
                signer: (name, key),
                scope: String::from_utf8(scope).ok()?,
                version: version.into(),
                serials,
                held,
            })
        })
    }

    /// The latest version of each scope.
    pub(super) fn versions(self) -> impl Iterator<Item = Record> {
        self.0.iter().filter(|it| it.0.contains('#')).map(|(scope, version)| (scope.clone(), version.clone()))
    }

    /// The latest version of each scope in the files of `owner`.
    pub(super) fn versions_of(self, owner: &str) -> impl Iterator<Item = Record> {
        self.with_prefix(format!("supplied {owner} "))
            .filter_map(|(scope, version)| Some((String::from_utf8(scope.concat()).ok()?, version.clone())))
    }

    pub(super) fn record_crl(crl: &Crl, owners: &[String]) -> impl Iterator<Item = Record> {
        let Crl { signer: (name, key), scope, version, serials, held } = crl;
        let [serials, held] = [serials, held].map(|it| Vec::from_iter(it.iter().map(String::as_str)).join(","));
        let serials = if held.is_empty() { serials } else { format!("{serials} held {held}") };
        let content =
            (format!("crl {}", encode(&[scope.as_bytes(), name, key])), format!("{version} serials {serials}"));
        let supplied = owners.iter().map(move |owner| format!("supplied {owner} {}", encode(&[scope])));
        supplied.chain([scope.clone()]).map(|key| (key, version.clone())).chain([content])
    }

    pub(super) fn intermediates(self) -> impl Iterator<Item = CertificateDer<'static>> {
        self.with_prefix("intermediate ".into()).flat_map(|it| it.0).map(Into::into)
    }

    /// The CAs that were in a partner's file, with its countries.
    pub fn owned_cas(self) -> impl Iterator<Item = (CertificateDer<'static>, Vec<String>)> {
        let owned = self.with_prefix("intermediate ".into()).filter(|it| !it.1.is_empty());
        owned.map(|(ca, countries)| (ca.concat().into(), countries.split(',').map(Into::into).collect()))
    }

    pub fn record_intermediate(ca: &[u8], countries: &[String]) -> Record {
        (format!("intermediate {}", encode(&[ca])), countries.join(","))
    }

    pub(super) fn is_revoked(self, ca: &[u8]) -> bool {
        !self.state(&format!("revoked {}", encode(&[ca]))).1.is_empty()
    }

    pub(super) fn record_revoked(self, ca: &[u8], is_revoked: bool) -> Option<Record> {
        self.change(format!("revoked {}", encode(&[ca])), if is_revoked { "yes" } else { "" })
    }

    pub fn partners(self) -> impl Iterator<Item = String> {
        self.with_prefix("partner ".into()).filter_map(|it| String::from_utf8(it.0.concat()).ok())
    }

    pub fn partner_cas(self, entry: &str) -> Vec<CertificateDer<'static>> {
        decode(self.state(&format!("partner {}", encode(&[entry]))).1).into_iter().map(Into::into).collect()
    }

    pub fn record_partner_cas(self, entry: &str, cas: &[CertificateDer<'_>]) -> Option<Record> {
        self.change(format!("partner {}", encode(&[entry])), &encode(cas))
    }
}
