//! Decides which of two CRLs is the later one.

use std::collections::BTreeSet;

use data_encoding::HEXLOWER;
use x509_parser::revocation_list::CertificateRevocationList;

use super::CrlVersions;

/// The hexadecimal length of the shortest public key, Ed25519. That much of a scope tells two keys apart.
const KEY_DIGITS: usize = 88;

/// Release 0.3.0 stored the time only for a CRL without a number.
pub(super) fn version_of(crl: &CertificateRevocationList<'_>) -> String {
    let number = crl.crl_number().map(|number| format!("number {number:050} ")).unwrap_or_default();
    format!("{number}issued {:020}", crl.last_update().timestamp())
}

fn both<'a>(name: &str, versions: [&'a str; 2]) -> Option<(&'a str, &'a str)> {
    let [one, other] = versions.map(|it| it.split(' ').skip_while(|word| *word != name).nth(1));
    one.zip(other)
}

/// Different numbers decide, and otherwise the times of issue do.
pub(super) fn is_earlier(one: &str, other: &str) -> bool {
    let numbers = both("number", [one, other]).filter(|(one, other)| one != other);
    let (one, other) = numbers.or(both("issued", [one, other])).unwrap_or((one, other));
    one < other
}

pub(super) fn is_issued_before(one: &str, other: &str) -> bool {
    both("issued", [one, other]).is_some_and(|(one, other)| one < other)
}

/// Keeps the later version of each scope.
pub(crate) fn keep_later_crls(known: &mut CrlVersions, more: impl IntoIterator<Item = (String, String)>) {
    for (scope, version) in more {
        if known.get(&scope).is_none_or(|it| is_earlier(it, &version)) {
            known.insert(scope, version);
        }
    }
}

/// `loaded` and `keys` are those of one CA, and `known` those of all.
pub(super) fn check(loaded: &CrlVersions, known: &CrlVersions, keys: &BTreeSet<Vec<u8>>) -> Result<(), String> {
    for (scope, version) in known {
        let (issuer, digits) = scope.rsplit_once('#').unwrap_or_default();
        let signer = format!("#{digits:.KEY_DIGITS$}");
        let others = Vec::from_iter(loaded.iter().filter(|(it, _)| it.contains(&signer)).map(|(_, it)| it));
        let is_set_back = match loaded.get(scope) {
            Some(now) => is_earlier(now, version),
            None if others.is_empty() => keys.iter().any(|key| digits.contains(&HEXLOWER.encode(key))),
            // Each scope has its own numbers.
            None => others.iter().all(|now| is_issued_before(now, version)),
        };
        if is_set_back {
            return Err(format!(
                "the CRL from '{issuer}' is older than one that was in force, or is missing; install the current one"
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_later_crl_wins_whatever_else_differs() {
        for (earlier, later) in [
            ("number 1 issued 9", "number 2 issued 5"),
            ("number 1 issued 4", "number 1 issued 5"),
            ("number 9 issued 4", "issued 5"),
            ("issued 4", "number 1 issued 5"),
            ("number 1", "number 1 issued 5"),
        ] {
            assert!(
                is_earlier(earlier, later) && !is_earlier(later, earlier) && !is_earlier(later, later),
                "{earlier}"
            );
        }
        let crl = |scope: &str, version: &str| {
            CrlVersions::from([(format!("CA#{}{scope}", "a".repeat(KEY_DIGITS)), version.into())])
        };
        let (earlier, later) = (crl("01", "number 9 issued 4"), crl("", "number 1 issued 5"));
        assert!(check(&earlier, &later, &[].into()).is_err() && check(&later, &earlier, &[].into()).is_ok());
    }
}
