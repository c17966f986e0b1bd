//! Validates the deny list and the identity rules of each CA.

use super::TlsSection;
use crate::{
    fault::Fault,
    identity::{IdentityRule, roles, split_denied},
};

/// The values that a CA may assert; `None` = any.
struct Allowed<'a> {
    countries: Option<&'a [String]>,
    authorities: Option<&'a [String]>,
    roles: &'a [String],
}

pub(super) fn check(tls: &TlsSection, faults: &mut Vec<Fault>) {
    deny_list("tls.cluster_deny_serials", tls.cluster_deny_serials.as_deref(), faults);
    let nodes =
        tls.cluster_identities.iter().flatten().filter_map(IdentityRule::node_id).map(|id| format!("node:{id}"));
    let roles = Vec::from_iter([roles::OPERATOR.to_owned()].into_iter().chain(nodes));
    let allowed = Allowed { countries: None, authorities: None, roles: &roles };
    rules("tls.cluster_identities", tls.cluster_identities.as_deref(), &allowed, faults);
    for (index, ca) in tls.client_cas.iter().enumerate() {
        deny_list(&format!("tls.client_cas[{index}].deny_serials"), ca.deny_serials.as_deref(), faults);
        let allowed =
            Allowed { countries: Some(&ca.countries), authorities: ca.authorities.as_deref(), roles: &ca.roles };
        rules(&format!("tls.client_cas[{index}].identities"), ca.identities.as_deref(), &allowed, faults);
    }
}

fn deny_list(path: &str, entries: Option<&[String]>, faults: &mut Vec<Fault>) {
    for (index, entry) in entries.unwrap_or_default().iter().enumerate() {
        if split_denied(entry).is_none() {
            let message = format!("'{entry}' is not SERIAL or SERIAL@ISSUER, with the serial in hexadecimal digits");
            faults.push(Fault::at(format!("{path}[{index}]"), message));
        }
    }
}

fn rules(path: &str, rules: Option<&[IdentityRule]>, allowed: &Allowed<'_>, faults: &mut Vec<Fault>) {
    for (index, rule) in rules.unwrap_or_default().iter().enumerate() {
        let mut found = rule.faults();
        for (key, value, allowed) in [
            ("country", &rule.country, allowed.countries),
            ("authority", &rule.authority, allowed.authorities),
            ("role", &rule.role, Some(allowed.roles)),
        ] {
            if let (Some(value), Some(allowed)) = (value, allowed)
                && !allowed.contains(value)
            {
                found.push((key, format!("a rule of this CA may not set '{value}', only {}", allowed.join(", "))));
            }
        }
        faults.extend(found.into_iter().map(|(key, message)| Fault::at(format!("{path}[{index}].{key}"), message)));
    }
}
