//! The stored form of the trust history: a map of texts. Capital words are in Base64, except for the owner, and for the
//! scope of the first row.
//!
//! | Record | Key | Value |
//! |---|---|---|
//! | `Latest` | `SCOPE` | the version |
//! | `Crl` | `crl SCOPE NAME KEY` | the version, the revoked serial numbers, and those on hold if there are any |
//! | `Supplied` | `supplied OWNER SCOPE` | the version |
//! | `Ca` | `intermediate CERTIFICATE` | the countries, or empty |
//! | `Revoked` | `revoked CERTIFICATE` | the change count, and `yes` or nothing |
//! | `Partner` | `partner ENTRY` | the change count, and the CA certificates |

use std::{collections::BTreeSet, sync::Arc};

use data_encoding::BASE64;
use rustls_pki_types::CertificateDer;

use super::{
    Crl, CrlVersions,
    history::{History, Record},
    normal_serial, parse,
};
use crate::identity::{crl_order::Version, is_country};

impl History {
    /// Fails for any record that cannot be read, because it may be the only trace of a revocation.
    pub fn decode(stored: &CrlVersions) -> Result<Self, String> {
        let mut history = Self::default();
        for (key, value) in stored {
            let unreadable = || format!("the trust history has an unreadable record, which starts with '{key:.40}'");
            history.extend([decode(key, value).ok_or_else(unreadable)?]);
        }
        Ok(history)
    }

    pub fn encode(&self) -> CrlVersions {
        self.records().map(encode).collect()
    }
}

fn encode(record: &Record) -> (String, String) {
    let base64 = |bytes: &[u8]| BASE64.encode(bytes);
    let list = |serials: &BTreeSet<String>| Vec::from_iter(serials.iter().map(String::as_str)).join(",");
    match record {
        Record::Latest { scope, version } => (scope.clone(), version.to_string()),
        Record::Crl(crl) => {
            let Crl { signer: (name, key), scope, version, serials, held } = &**crl;
            let held = if held.is_empty() { String::new() } else { format!(" held {}", list(held)) };
            let names = [scope.as_bytes(), name, key].map(base64).join(" ");
            (format!("crl {names}"), format!("{version} serials {}{held}", list(serials)))
        }
        Record::Supplied { owner, scope, version } => {
            (format!("supplied {owner} {}", base64(scope.as_bytes())), version.to_string())
        }
        Record::Ca { certificate, countries } => (format!("intermediate {}", base64(certificate)), countries.join(",")),
        Record::Revoked { ca, change, is_revoked } => {
            (format!("revoked {}", base64(ca)), format!("{change:020} {}", if *is_revoked { "yes" } else { "" }))
        }
        Record::Partner { entry, change, cas } => {
            let cas = Vec::from_iter(cas.iter().map(|it| base64(it))).join(" ");
            (format!("partner {}", base64(entry.as_bytes())), format!("{change:020} {cas}"))
        }
    }
}

fn decode(key: &str, value: &str) -> Option<Record> {
    let bytes = |word: &str| BASE64.decode(word.as_bytes()).ok();
    let text = |word: &str| String::from_utf8(bytes(word)?).ok();
    let scope_in = |word: &str| text(word).filter(|it| it.contains('#'));
    let certificate = |word: &str| bytes(word).map(CertificateDer::from).filter(|it| parse(it).is_ok());
    let serials = |list: &str| list.split_terminator(',').map(normal_serial).collect::<Option<_>>();
    let change = || value.split_once(' ').and_then(|(count, state)| Some((count.parse().ok()?, state)));
    Some(match key.split(' ').collect::<Vec<_>>()[..] {
        _ if key.contains('#') => Record::Latest { scope: key.into(), version: Version::parse(value)? },
        ["crl", scope, name, key] => {
            let (version, revoked) = value.split_once(" serials ")?;
            let (revoked, held) = revoked.split_once(" held ").unwrap_or((revoked, ""));
            Record::Crl(Arc::new(Crl {
                signer: (bytes(name)?, bytes(key)?),
                scope: scope_in(scope)?,
                version: Version::parse(version)?,
                serials: serials(revoked)?,
                held: serials(held)?,
            }))
        }
        ["supplied", owner, scope] => {
            Record::Supplied { owner: owner.into(), scope: scope_in(scope)?, version: Version::parse(value)? }
        }
        ["intermediate", ca] => {
            let countries = value.split_terminator(',').map(|it| is_country(it).then(|| it.into()));
            Record::Ca { certificate: certificate(ca)?, countries: countries.collect::<Option<_>>()? }
        }
        ["revoked", ca] => {
            let (change, state) = change().filter(|(_, state)| ["yes", ""].contains(state))?;
            Record::Revoked { ca: certificate(ca)?, change, is_revoked: state == "yes" }
        }
        ["partner", entry] => {
            let (change, cas) = change()?;
            let cas = cas.split_terminator(' ').map(certificate).collect::<Option<_>>()?;
            Record::Partner { entry: text(entry)?, change, cas }
        }
        _ => return None,
    })
}
