//! Parses a certificate's subject. Ambiguous subjects are rejected: if a subject had two roles, two parsers could each
//! pick a different one.

use data_encoding::HEXLOWER;
use rustls_pki_types::{CertificateDer, ServerName};
use x509_parser::{
    certificate::X509Certificate,
    extensions::GeneralName,
    prelude::{FromDer, ParsedExtension},
    x509::AttributeTypeAndValue,
};

use super::{IdentityError, IdentityRule, NODE_URI_PREFIX, mapping, roles};

/// Most characters of a country's code: ISO 3166-1 has two, ICAO 9303 part 3 one to three.
const COUNTRY_LETTERS_MAX: usize = 3;
/// Most characters of an authority's or system's name (X.520's own bound for both).
const NAME_LETTERS_MAX: usize = 64;

/// What a certificate says, well formed, not yet believed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Subject {
    /// C.
    pub country: String,
    /// O.
    pub authority: String,
    /// CN.
    pub system: String,
    /// OU: one of [`roles::KNOWN`].
    pub role: String,
    /// Set exactly when the role is `node`.
    pub node_id: Option<u64>,
    /// Small hexadecimal digits without leading zeros.
    pub serial: String,
}

impl Subject {
    /// Reads a certificate.
    pub fn of(certificate: &CertificateDer<'_>) -> Result<Self, IdentityError> {
        Self::mapped(certificate, &[])
    }

    /// Reads a certificate through its CA's identity rules. The subject supplies the parts that no rule sets.
    pub fn mapped(certificate: &CertificateDer<'_>, rules: &[IdentityRule]) -> Result<Self, IdentityError> {
        Self::mapped_in(certificate, rules, None)
    }

    /// `country` is for a subject without one, if a rule gives it a role.
    pub(super) fn mapped_in(
        certificate: &CertificateDer<'_>,
        rules: &[IdentityRule],
        country: Option<&str>,
    ) -> Result<Self, IdentityError> {
        let parsed = parse(certificate)?;
        let serial = serial_of(&parsed);
        let wrong = |what: &str| IdentityError::Subject { serial: serial.clone(), what: what.to_owned() };
        let mapped = mapping::apply(rules, &parsed).map_err(wrong)?;
        let name = parsed.subject();
        let default = country.filter(|_| mapped.role.is_some() && name.iter_country().next().is_none());
        let country = mapped
            .country
            .or(default.map(Into::into))
            .map_or_else(|| one(name.iter_country(), "country (C)", &serial), Ok)?;
        let authority =
            mapped.authority.map_or_else(|| one(name.iter_organization(), "organisation (O)", &serial), Ok)?;
        let system = mapped.system.map_or_else(|| one(name.iter_common_name(), "common name (CN)", &serial), Ok)?;
        let role = mapped.role.map_or_else(|| role_of(&parsed, &serial), Ok)?;

        if !is_country(&country) {
            return Err(wrong("a country (C) that is not 1 to 3 capital letters"));
        }
        if !is_name(&authority) {
            return Err(wrong(
                "an organisation (O) that is not 1 to 64 letters, digits, dots, hyphens and underscores",
            ));
        }
        if !is_name(&system) {
            return Err(wrong("a common name (CN) that is not 1 to 64 letters, digits, dots, hyphens and underscores"));
        }
        let node_id = if mapped.node_id.is_some() { mapped.node_id } else { node_number(&parsed, &role, &serial)? };
        Ok(Self { country, authority, system, role, node_id, serial })
    }
}

/// The id in a node's certificate. Reads only the role and the id, so that clients need no identity rules.
pub(super) fn node_id(certificate: &CertificateDer<'_>) -> Result<u64, IdentityError> {
    let parsed = parse(certificate)?;
    let serial = serial_of(&parsed);
    let role = role_of(&parsed, &serial)?;
    node_number(&parsed, &role, &serial)?.ok_or(IdentityError::NotANode { role })
}

/// True for a certificate that claims no role, and names `server` without a wildcard.
pub(crate) fn is_ordinary_server(certificate: &CertificateDer<'_>, server: &ServerName<'_>) -> bool {
    parse(certificate).is_ok_and(|parsed| {
        let mut units = parsed.subject().iter_organizational_unit().filter_map(|it| it.as_str().ok());
        !units.any(|it| roles::KNOWN.contains(&it))
            && (matches!(server, ServerName::IpAddress(_))
                || hosts(&parsed).any(|it| it.eq_ignore_ascii_case(server.to_str().trim_end_matches('.'))))
    })
}

fn role_of(certificate: &X509Certificate<'_>, serial: &str) -> Result<String, IdentityError> {
    let role = one(certificate.subject().iter_organizational_unit(), "organisational unit (OU)", serial)?;
    if roles::KNOWN.contains(&role.as_str()) {
        return Ok(role);
    }
    let what = "an organisational unit (OU) that is not a known role".to_owned();
    Err(IdentityError::Subject { serial: serial.to_owned(), what })
}

/// A code of 1 to 3 capital letters.
pub fn is_country(text: &str) -> bool {
    (1..=COUNTRY_LETTERS_MAX).contains(&text.len()) && text.bytes().all(|letter| letter.is_ascii_uppercase())
}

/// Splits a comma-separated list of `COUNTRY/AUTHORITY/SYSTEM`. A part is `*`, or one that a certificate can have.
pub fn caller_patterns(list: &str) -> Result<Vec<[&str; 3]>, String> {
    let is_valid = |&[country, authority, system]: &[&str; 3]| {
        (country == "*" || is_country(&country.to_ascii_uppercase()))
            && [authority, system].iter().all(|name| *name == "*" || is_name(name))
    };
    let patterns = list.split(',').map(str::trim).filter(|text| !text.is_empty()).map(|text| {
        Vec::from_iter(text.split('/')).try_into().ok().filter(is_valid).ok_or_else(|| {
            format!("'{text}' is not COUNTRY/AUTHORITY/SYSTEM; write it like GB/border-force/gate-1 or FR/*/*")
        })
    });
    patterns.collect()
}

/// 1 to 64 letters, digits, dots, hyphens and underscores: what may stand in a log line without quotes.
pub fn is_name(text: &str) -> bool {
    (1..=NAME_LETTERS_MAX).contains(&text.len())
        && text.bytes().all(|letter| letter.is_ascii_alphanumeric() || matches!(letter, b'.' | b'-' | b'_'))
}

/// A serial number in the one form that is compared: small hexadecimal digits, no colons, no leading zeros.
pub fn normal_serial(text: &str) -> Option<String> {
    let digits: String =
        text.chars().filter(|letter| *letter != ':').map(|letter| letter.to_ascii_lowercase()).collect();
    if digits.is_empty() || !digits.bytes().all(|digit| digit.is_ascii_hexdigit()) {
        return None;
    }
    let digits = digits.trim_start_matches('0');
    Some(if digits.is_empty() { "0".to_owned() } else { digits.to_owned() })
}

/// The serial number of any certificate, ours or not.
pub(super) fn serial_number(certificate: &CertificateDer<'_>) -> Result<String, IdentityError> {
    Ok(serial_of(&parse(certificate)?))
}

/// When it runs out, in seconds since 1970.
pub(super) fn expires_s(certificate: &CertificateDer<'_>) -> Result<i64, IdentityError> {
    Ok(parse(certificate)?.validity().not_after.timestamp())
}

pub(crate) fn parse<'a>(certificate: &'a CertificateDer<'_>) -> Result<X509Certificate<'a>, IdentityError> {
    let unreadable = |reason: String| IdentityError::Unreadable { reason };
    let (rest, parsed) = X509Certificate::from_der(certificate).map_err(|error| unreadable(error.to_string()))?;
    if rest.is_empty() { Ok(parsed) } else { Err(unreadable("trailing bytes after the certificate".to_owned())) }
}

pub(super) fn serial_of(certificate: &X509Certificate<'_>) -> String {
    serial_text(certificate.raw_serial())
}

pub(super) fn serial_text(raw: &[u8]) -> String {
    normal_serial(&HEXLOWER.encode(raw)).unwrap_or_else(|| "0".to_owned())
}

fn alternative_names<'a>(certificate: &'a X509Certificate<'a>) -> impl Iterator<Item = &'a GeneralName<'a>> {
    let names = certificate.extensions().iter().filter_map(|extension| match extension.parsed_extension() {
        ParsedExtension::SubjectAlternativeName(names) => Some(&names.general_names),
        _ => None,
    });
    names.flatten()
}

/// The host names among the subject alternative names.
pub(super) fn hosts<'a>(certificate: &'a X509Certificate<'a>) -> impl Iterator<Item = &'a str> {
    alternative_names(certificate)
        .filter_map(|name| if let GeneralName::DNSName(host) = name { Some(*host) } else { None })
}

/// The URIs among the subject alternative names.
pub(super) fn uris<'a>(certificate: &'a X509Certificate<'a>) -> impl Iterator<Item = &'a str> {
    alternative_names(certificate).filter_map(|name| match name {
        GeneralName::URI(uri) => Some(*uri),
        _ => None,
    })
}

fn one<'a>(
    mut values: impl Iterator<Item = &'a AttributeTypeAndValue<'a>>,
    what: &str,
    serial: &str,
) -> Result<String, IdentityError> {
    let wrong = |what: String| IdentityError::Subject { serial: serial.to_owned(), what };
    let value = values.next().ok_or_else(|| wrong(format!("no {what}")))?;
    if values.next().is_some() {
        return Err(wrong(format!("more than one {what}")));
    }
    value.as_str().map(str::to_owned).map_err(|_| wrong(format!("a {what} that is not a text string")))
}

fn node_number(certificate: &X509Certificate<'_>, role: &str, serial: &str) -> Result<Option<u64>, IdentityError> {
    let wrong = |what| IdentityError::NodeNumber { serial: serial.to_owned(), what };
    let mut numbers = uris(certificate).filter_map(|uri| uri.strip_prefix(NODE_URI_PREFIX));
    match (role == roles::NODE, numbers.next(), numbers.next()) {
        (_, Some(_), Some(_)) => Err(wrong("more than one node id")),
        (true, None, _) => Err(wrong("the role 'node' but no node id")),
        (false, Some(_), _) => Err(wrong("a node id without the role 'node'")),
        (false, None, _) => Ok(None),
        (true, Some(number), None) => match number.parse::<u64>() {
            Ok(id) if id > 0 && id.to_string() == number => Ok(Some(id)),
            _ => Err(wrong("a node id that is not a positive integer in canonical form")),
        },
    }
}
