//! Decides which of two CRLs is the later one.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use data_encoding::HEXLOWER;
use x509_parser::revocation_list::CertificateRevocationList;

/// The hexadecimal length of the shortest public key, Ed25519. That much of a scope tells two keys apart.
const KEY_DIGITS: usize = 88;

/// The place of a CRL among those of its scope. Release 0.3.0 stored the time only for a CRL without a number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Version {
    /// Decimal, and padded so that it sorts as text.
    number: Option<String>,
    issued_s: Option<i64>,
}

/// By scope: the issuer's name, `#`, and then its key and the CRL's distribution point in hexadecimal.
pub(crate) type Versions = BTreeMap<String, Version>;

impl Version {
    pub fn of(crl: &CertificateRevocationList<'_>) -> Self {
        Self { number: crl.crl_number().map(|it| format!("{it:050}")), issued_s: Some(crl.last_update().timestamp()) }
    }

    /// Reads what `Display` writes.
    pub fn parse(text: &str) -> Option<Self> {
        let (number, issued) = match text.split(' ').collect::<Vec<_>>()[..] {
            ["number", number, "issued", issued] => (Some(number), Some(issued)),
            ["number", number] => (Some(number), None),
            ["issued", issued] => (None, Some(issued)),
            _ => return None,
        };
        let is_number = |it: &str| !it.is_empty() && it.bytes().all(|digit| digit.is_ascii_digit());
        let issued_s = issued.map(str::parse).transpose().ok()?;
        number.is_none_or(is_number).then(|| Self { number: number.map(Into::into), issued_s })
    }

    /// Different numbers decide, and otherwise the times of issue do.
    pub fn is_before(&self, other: &Self) -> bool {
        match (self.number.as_ref().zip(other.number.as_ref()), self.issued_s.zip(other.issued_s)) {
            (Some((own, others)), _) if own != others => own < others,
            (_, Some((own, others))) => own < others,
            _ => (&self.number, self.issued_s) < (&other.number, other.issued_s),
        }
    }

    pub fn is_issued_before(&self, other: &Self) -> bool {
        self.issued_s.zip(other.issued_s).is_some_and(|(own, others)| own < others)
    }
}

impl fmt::Display for Version {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts =
            [self.number.as_ref().map(|it| format!("number {it}")), self.issued_s.map(|it| format!("issued {it:020}"))];
        formatter.write_str(&Vec::from_iter(parts.into_iter().flatten()).join(" "))
    }
}

/// Keeps the later version of each scope.
pub(super) fn keep_later(known: &mut Versions, more: impl IntoIterator<Item = (String, Version)>) {
    for (scope, version) in more {
        if known.get(&scope).is_none_or(|it| it.is_before(&version)) {
            known.insert(scope, version);
        }
    }
}

/// `loaded` and `keys` are those of one CA, and `known` those of all.
pub(super) fn check(loaded: &Versions, known: &Versions, keys: &BTreeSet<Vec<u8>>) -> Result<(), String> {
    for (scope, version) in known {
        let (issuer, digits) = scope.rsplit_once('#').unwrap_or_default();
        let signer = format!("#{digits:.KEY_DIGITS$}");
        let others = Vec::from_iter(loaded.iter().filter(|(it, _)| it.contains(&signer)).map(|(_, it)| it));
        let is_set_back = match loaded.get(scope) {
            Some(now) => now.is_before(version),
            None if others.is_empty() => keys.iter().any(|key| digits.contains(&HEXLOWER.encode(key))),
            // Each scope has its own numbers.
            None => others.iter().all(|now| now.is_issued_before(version)),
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
        let version = |text: &str| Version::parse(text).unwrap();
        for pair in [
            ["number 1 issued 9", "number 2 issued 5"],
            ["number 1 issued 4", "number 1 issued 5"],
            ["number 9 issued 4", "issued 5"],
            ["issued 4", "number 1 issued 5"],
            ["number 1", "number 1 issued 5"],
        ] {
            let [earlier, later] = pair.map(version);
            assert!(earlier.is_before(&later) && !later.is_before(&earlier) && !later.is_before(&later), "{earlier}");
        }
        let crl = |scope: &str, text: &str| {
            Versions::from([(format!("CA#{}{scope}", "a".repeat(KEY_DIGITS)), version(text))])
        };
        let (earlier, later) = (crl("01", "number 9 issued 4"), crl("", "number 1 issued 5"));
        assert!(check(&earlier, &later, &[].into()).is_err() && check(&later, &earlier, &[].into()).is_ok());
    }
}
