//! The callers that operators add to the running cluster.
//!
//! Each is an identity rule for one CA. It applies only to a certificate to which the node's files give no identity, so
//! no added caller changes or locks out one of the files. The CA's entry bounds it like any other rule.

use std::{
    slice,
    sync::{Arc, PoisonError, RwLock},
};

use rustls_pki_types::{CertificateDer, UnixTime, pem::PemObject};
use x509_parser::certificate::X509Certificate;

use super::{Anchor, Anchors, Identity, IdentityError, IdentityRule, mapping, subject::parse};

/// One system or person, or a group of them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AddedCaller {
    /// The name of the CA among the trust anchors.
    pub ca: String,
    /// Public keys. A trust anchor that has one is that CA too.
    pub ca_keys: Vec<Vec<u8>>,
    /// It sets the country, the authority and the role. Only that of a group leaves the system unset.
    pub rule: IdentityRule,
    /// The subject must have no attribute that the rule lacks.
    pub is_whole_subject: bool,
    /// A certificate that became valid before this time, in seconds since 1970, may be a former holder's.
    pub valid_from_s: i64,
    /// When it was removed, in seconds since 1970. It then admits nobody, and keeps its earlier certificates out.
    pub removed_s: Option<i64>,
}

/// Clones share the list, so it outlasts a reload.
#[derive(Debug, Clone, Default)]
pub struct AddedCallers(Arc<RwLock<Arc<[AddedCaller]>>>);

impl AddedCallers {
    /// Replaces the list.
    pub fn set(&self, mut callers: Vec<AddedCaller>) {
        // The first match applies, and a group is the wider one.
        callers.sort_by_key(|it| it.rule.system.is_none());
        *self.0.write().unwrap_or_else(PoisonError::into_inner) = callers.into();
    }

    pub(super) fn get(&self) -> Arc<[AddedCaller]> {
        self.0.read().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

impl AddedCaller {
    /// The first mistake in its rule.
    pub fn fault(&self) -> Option<String> {
        self.rule.faults().into_iter().next().map(|(key, message)| format!("{key}: {message}"))
    }

    /// True if its conditions can tell one holder from all others.
    pub fn names_one_holder(&self) -> bool {
        self.rule.names_one()
    }

    /// True if every certificate that meets its conditions also meets those of `other`.
    pub fn is_within(&self, other: &Self) -> bool {
        let has_uri = |wanted: &String| match wanted.strip_suffix('*') {
            Some(prefix) => self.rule.uri.as_ref().is_some_and(|own| own.starts_with(prefix)),
            None => self.rule.uri.as_ref() == Some(wanted),
        };
        let has_attribute = |wanted: &String| self.rule.subject.iter().any(|own| own.eq_ignore_ascii_case(wanted));
        self.has_ca_of(other)
            && other.rule.subject.iter().all(has_attribute)
            && other.rule.uri.iter().all(has_uri)
            && (!other.is_whole_subject || self.rule.subject.len() == other.rule.subject.len())
    }

    /// False if their CAs, the values of an attribute or their URIs tell the holders of the two apart.
    pub fn may_overlap(&self, other: &Self) -> bool {
        let name = |condition: &'_ str| condition.split('=').next().map(str::to_owned);
        let contradicts = |own: &Self, other: &Self| {
            let differs = |it: &String| other.rule.subject.iter().any(|theirs| name(theirs) == name(it));
            let is_outside = |it: &String| own.is_whole_subject && !own.rule.subject.contains(it);
            own.rule.subject.iter().any(|it| !other.rule.subject.contains(it) && differs(it))
                || other.rule.subject.iter().any(is_outside)
        };
        let covers = |wide: &str, uri: &str| wide.strip_suffix('*').map_or(wide == uri, |it| uri.starts_with(it));
        let uris = self.rule.uri.as_ref().zip(other.rule.uri.as_ref());
        self.has_ca_of(other)
            && !(contradicts(self, other) && (contradicts(other, self) || self.is_whole_subject))
            && uris.is_none_or(|(own, other)| covers(own, other) || covers(other, own))
    }

    fn has_ca_of(&self, other: &Self) -> bool {
        self.ca == other.ca || self.ca_keys.iter().any(|it| other.ca_keys.contains(it))
    }

    fn has_ca(&self, anchor: &Anchor) -> bool {
        self.ca == anchor.name() || self.ca_keys.iter().any(|it| anchor.keys.contains(it))
    }

    fn is_under(&self, anchor: &Anchor) -> bool {
        self.has_ca(anchor) && anchor.allows(&self.rule)
    }

    /// Its rule, if that is for `anchor` and matches `certificate`.
    pub(super) fn rule_for(&self, anchor: &Anchor, certificate: &X509Certificate<'_>) -> Option<&[IdentityRule]> {
        (self.removed_s.is_none() && self.matches(anchor, certificate)).then_some(slice::from_ref(&self.rule))
    }

    /// True if `certificate` was this caller's when it was removed.
    fn keeps_out(&self, anchor: &Anchor, certificate: &X509Certificate<'_>) -> bool {
        self.removed_s >= Some(certificate.validity().not_before.timestamp()) && self.matches(anchor, certificate)
    }

    fn matches(&self, anchor: &Anchor, certificate: &X509Certificate<'_>) -> bool {
        self.has_ca(anchor)
            && (self.removed_s.is_some() || anchor.allows(&self.rule))
            && certificate.validity().not_before.timestamp() >= self.valid_from_s
            && mapping::apply(slice::from_ref(&self.rule), certificate).is_ok_and(|it| it.role.is_some())
            && (!self.is_whole_subject
                || mapping::conditions_of(certificate)
                    .is_ok_and(|all| all.iter().all(|it| self.rule.subject.contains(it))))
    }
}

/// A certificate of a caller that is to be added.
pub struct Example(Vec<CertificateDer<'static>>);

impl Example {
    /// Reads a certificate in DER form, or in PEM form with its intermediate CAs. The error completes a sentence about
    /// the file.
    pub fn read(file: &[u8]) -> Result<Self, String> {
        let pem = CertificateDer::pem_slice_iter(file.strip_prefix(b"\xef\xbb\xbf").unwrap_or(file));
        let chain = pem.collect::<Result<Vec<_>, _>>().ok().filter(|it| !it.is_empty());
        let chain = chain.unwrap_or_else(|| vec![file.to_vec().into()]);
        match chain.iter().map(parse).collect::<Result<Vec<_>, _>>() {
            Ok(parsed) if parsed[0].is_ca() => Err("starts with the certificate of a CA, not with the caller's".into()),
            Ok(_) => Ok(Self(chain)),
            Err(_) => Err("is not a certificate in PEM or DER form".into()),
        }
    }

    /// The certificates alone, without any private key of their file.
    pub fn to_pem(&self) -> String {
        crate::tls::to_pem(&self.0)
    }

    fn holder(&self) -> X509Certificate<'_> {
        parse(&self.0[0]).expect("it was parsed when it was read")
    }

    /// The conditions that its renewals meet too. The error is a sentence.
    pub fn subject(&self) -> Result<Vec<String>, String> {
        mapping::conditions_of(&self.holder())
    }

    /// In seconds since 1970.
    pub fn valid_from_s(&self) -> i64 {
        self.holder().validity().not_before.timestamp()
    }
}

impl Anchors {
    /// `caller` under each CA that may certify it. If it names a CA, only that one counts.
    pub fn choices_for(&self, caller: &AddedCaller) -> Vec<AddedCaller> {
        let fits = |it: &&Anchor| if caller.ca.is_empty() { it.allows(&caller.rule) } else { caller.is_under(it) };
        let under = |it: &Anchor| AddedCaller {
            ca: it.name().into(),
            ca_keys: it.keys.iter().cloned().collect(),
            ..caller.clone()
        };
        self.list().iter().filter(fits).map(under).collect()
    }

    /// The rules in the node's files.
    pub fn file_rules(&self) -> impl Iterator<Item = &IdentityRule> {
        self.list().iter().flat_map(|it| &it.rules)
    }

    /// True if the files give a role to every certificate that meets the conditions of `caller`.
    pub fn shadows(&self, caller: &AddedCaller) -> bool {
        let Some(own) = self.list().iter().find(|it| caller.has_ca(it)) else { return false };
        let mut rules = self.list().iter().filter(|it| !it.keys.is_disjoint(&own.keys)).flat_map(|it| &it.rules);
        rules.any(|rule| {
            rule.role.is_some()
                && caller.is_within(&AddedCaller { rule: rule.clone(), is_whole_subject: false, ..caller.clone() })
        })
    }

    /// Refuses an identity from `added` if two callers claim the certificate, if it takes another caller's name, or if
    /// the certificate is that of a removed caller.
    pub(super) fn check_added(
        &self,
        identity: Identity,
        certificate: &CertificateDer<'_>,
        added: &[AddedCaller],
    ) -> Result<Identity, IdentityError> {
        let (parsed, anchors) = (parse(certificate)?, || self.list().iter().filter(|it| it.name() == identity.anchor));
        let matching = added.iter().filter(|it| anchors().any(|anchor| it.rule_for(anchor, &parsed).is_some()));
        let (named, groups): (Vec<_>, Vec<_>) = matching.partition(|it| it.rule.system.is_some());
        // An operator who has added a caller by its certificate means that very one.
        if !named.iter().any(|it| it.is_whole_subject)
            && added.iter().any(|it| anchors().any(|anchor| it.keeps_out(anchor, &parsed)))
        {
            return Err(IdentityError::OfRemovedCaller { serial: identity.serial });
        }
        let present = added.iter().filter(|it| it.removed_s.is_none());
        let has_name = |rule: &IdentityRule| {
            [
                (&rule.country, &identity.country),
                (&rule.authority, &identity.authority),
                (&rule.system, &identity.system),
            ]
            .iter()
            .all(|(stated, own)| stated.as_ref().is_none_or(|it| it.eq_ignore_ascii_case(own)))
                && rule.system.is_some()
        };
        let what = match (named.len(), groups.len()) {
            (1, _) => return Ok(identity),
            (0, 1) if !self.file_rules().chain(present.map(|it| &it.rule)).any(has_name) => return Ok(identity),
            (0, 1) => "the name of another caller",
            _ => "the conditions of several added callers",
        };
        Err(IdentityError::Subject { serial: identity.serial, what: what.into() })
    }

    /// The identity that `example` would have if `added` were the list. It is not noted as a recent caller.
    pub fn preview(&self, example: &Example, added: &[AddedCaller]) -> Result<Identity, IdentityError> {
        self.identify_with(&example.0, UnixTime::now(), added)
    }
}
