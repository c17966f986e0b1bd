//! Identity rules: they map the subject or a SAN URI of a certificate to a country, authority, system and role.

use serde::{Deserialize, Serialize};
use x509_parser::{
    certificate::X509Certificate,
    objects::{oid_registry, oid2abbrev},
    oid_registry::OID_DOMAIN_COMPONENT,
};

use super::{
    is_country, is_name, roles,
    subject::{hosts, uris},
};

/// Subject attributes that a rule can match. DNS is a host among the subject alternative names.
const ATTRIBUTES: [&str; 8] = ["C", "ST", "L", "O", "OU", "CN", "DC", "DNS"];
/// Attributes that a subject may repeat. Any other attribute is ambiguous when repeated, and then matches nothing.
const REPEATABLE: [&str; 2] = ["OU", "DC"];

/// One identity rule of a CA. It matches a certificate that meets all of its conditions.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct IdentityRule {
    /// Condition: attributes that the subject must have, each written like `O=National Crime Agency`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub subject: Vec<String>,
    /// Condition: a URI among the subject alternative names. A final `*` matches any rest.
    pub uri: Option<String>,
    /// The holder's country. If unset: C.
    pub country: Option<String>,
    /// The holder's authority. If unset: O.
    pub authority: Option<String>,
    /// The holder's system. If unset: the text that `*` matched, or else CN.
    pub system: Option<String>,
    /// The holder's role, or `node:ID`. If unset: OU.
    pub role: Option<String>,
}

/// The parts of an identity that a rule has set. The others come from the subject.
#[derive(Debug, Default)]
pub(super) struct Mapped {
    pub country: Option<String>,
    pub authority: Option<String>,
    pub system: Option<String>,
    pub role: Option<String>,
    pub node_id: Option<u64>,
}

/// Applies the first rule that matches. The error completes the sentence "the certificate has ...".
pub(super) fn apply(rules: &[IdentityRule], certificate: &X509Certificate<'_>) -> Result<Mapped, &'static str> {
    for rule in rules.iter().filter(|rule| rule.subject.iter().all(|wanted| has_attribute(certificate, wanted))) {
        let mut system = rule.system.clone();
        if let Some(pattern) = &rule.uri {
            let prefix = pattern.strip_suffix('*');
            let rests: Vec<&str> = uris(certificate)
                .filter_map(|uri| uri.strip_prefix(prefix.unwrap_or(pattern)))
                .filter(|rest| rest.is_empty() == prefix.is_none())
                .collect();
            match rests[..] {
                [] => continue,
                _ if prefix.is_none() || system.is_some() => {}
                [rest] if is_name(rest) => system = Some(rest.to_owned()),
                [_] => return Err("a URI whose end is not 1 to 64 letters, digits, dots, hyphens and underscores"),
                _ => return Err("more than one URI that names a system"),
            }
        }
        let IdentityRule { country, authority, role, .. } = rule.clone();
        let node_id = rule.node_id();
        let role = node_id.map(|_| roles::NODE.to_owned()).or(role);
        let system = system.or_else(|| role.as_ref().and(common_name(certificate)).map(system_name));
        return Ok(Mapped { country, authority, system, role, node_id });
    }
    Ok(Mapped::default())
}

/// The only CN, or the last one of a directory name such as DC=example, CN=Users, CN=tmarrack.
fn common_name<'a>(certificate: &'a X509Certificate<'_>) -> Option<&'a str> {
    let subject = certificate.subject();
    let is_directory = *subject.iter_attributes().next()?.attr_type() == OID_DOMAIN_COMPONENT;
    subject.iter_common_name().last().filter(|_| is_directory || subject.iter_common_name().count() == 1)?.as_str().ok()
}

/// Spaces become underscores. A name that loses more than that gets a checksum (FNV-1a), so that it stays distinct.
fn system_name(common_name: &str) -> String {
    let name = common_name.replace(' ', "_");
    if is_name(&name) || name.is_empty() {
        return name;
    }
    let sum =
        name.bytes().fold(0xcbf2_9ce4_8422_2325, |sum: u64, it| (sum ^ u64::from(it)).wrapping_mul(0x100_0000_01b3));
    format!("{:.47}.{sum:016x}", name.replace(|it: char| !it.is_ascii_alphanumeric(), "_"))
}

/// The whole subject as conditions. Fails if a rule would ignore a part of it, which may be all that tells two holders
/// apart.
pub(super) fn conditions_of(certificate: &X509Certificate<'_>) -> Result<Vec<String>, String> {
    let mut conditions = Vec::new();
    for attribute in certificate.subject().iter_attributes() {
        let name =
            oid2abbrev(attribute.attr_type(), oid_registry()).map_or(attribute.attr_type().to_id_string(), Into::into);
        let condition = format!("{name}={}", attribute.as_str().unwrap_or_default());
        if ATTRIBUTES.contains(&&*name) && has_attribute(certificate, &condition) {
            conditions.push(condition);
        } else if name != "CN" || common_name(certificate).is_none() {
            return Err(format!(
                "no rule can match the attribute {name} of its subject; state the subject or a URI yourself"
            ));
        }
    }
    conditions
        .extend(hosts(certificate).next().filter(|_| common_name(certificate).is_none()).map(|it| format!("DNS={it}")));
    Ok(conditions)
}

fn has_attribute(certificate: &X509Certificate<'_>, wanted: &str) -> bool {
    let Some((name, value)) = wanted.split_once('=') else { return false };
    match name {
        "DNS" => return hosts(certificate).any(|host| host.eq_ignore_ascii_case(value)),
        "CN" => return common_name(certificate) == Some(value),
        _ => {}
    }
    let found: Vec<_> = certificate
        .subject()
        .iter_attributes()
        .filter(|attribute| oid2abbrev(attribute.attr_type(), oid_registry()).is_ok_and(|found| found == name))
        .collect();
    (found.len() == 1 || REPEATABLE.contains(&name))
        && found.iter().any(|attribute| attribute.as_str().is_ok_and(|found| found == value))
}

impl IdentityRule {
    /// The id in the role `node:ID`.
    pub(crate) fn node_id(&self) -> Option<u64> {
        self.role.as_ref()?.strip_prefix("node:")?.parse().ok().filter(|id| *id > 0)
    }

    /// True if a condition names one machine or person.
    pub(super) fn names_one(&self) -> bool {
        self.subject.iter().any(|it| (it.starts_with("DNS=") || it.starts_with("CN=")) && !it.contains('*'))
            || self.uri.as_ref().is_some_and(|it| !it.ends_with('*'))
    }

    /// The validation errors of this rule alone, each with its key. The caller checks the role against the CA.
    pub(crate) fn faults(&self) -> Vec<(&'static str, String)> {
        let mut faults = Vec::new();
        if self.subject.is_empty() && self.uri.is_none() {
            faults.push(("subject", "the rule would match every certificate; set subject, uri or both".to_owned()));
        }
        if self.node_id().is_some() && !self.names_one() {
            faults.push(("subject", "a node's rule must name one machine; add DNS=HOST".to_owned()));
        }
        for wanted in &self.subject {
            if !wanted.split_once('=').is_some_and(|(name, value)| ATTRIBUTES.contains(&name) && !value.is_empty()) {
                let message = format!("'{wanted}' is not NAME=VALUE with one of the names {}", ATTRIBUTES.join(", "));
                faults.push(("subject", message));
            }
        }
        if let Some(uri) = &self.uri {
            // After a separator only, so that "spiffe://nca*" cannot match "spiffe://nca-other".
            let fixed = uri.strip_suffix('*').filter(|prefix| prefix.ends_with(['/', ':'])).unwrap_or(uri);
            if !fixed.contains(':') || fixed.contains('*') {
                faults.push(("uri", format!("'{uri}' is not a URI; '*' is allowed only at the end, after '/' or ':'")));
            }
        }
        if let Some(country) = self.country.as_ref().filter(|country| !is_country(country)) {
            faults.push(("country", format!("'{country}' is not a code of 1 to 3 capital letters")));
        }
        for (key, name) in [("authority", &self.authority), ("system", &self.system)] {
            if let Some(name) = name.as_ref().filter(|name| !is_name(name)) {
                faults.push((key, format!("'{name}' is not 1 to 64 letters, digits, dots, hyphens and underscores")));
            }
        }
        faults
    }
}
