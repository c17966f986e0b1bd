//! Trust anchors, and what each may assert.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use rustls::{
    CertificateError, Error as TlsFault, RootCertStore,
    server::{WebPkiClientVerifier, danger::ClientCertVerifier},
};
use rustls_pki_types::{CertificateDer, UnixTime};
use x509_parser::certificate::X509Certificate;

use super::{
    AddedCaller, AddedCallers, Identity, IdentityError, IdentityRule, RecentCallers, Revocations, Subject, mapping,
    revocation::has_issued, roles, subject,
};

/// The verifier follows a holder's certificate and at most six intermediate CAs.
const CHAIN_MAX: usize = 7;

/// What an anchor may assert.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Binding {
    /// Roles it may give.
    pub roles: BTreeSet<String>,
    /// Countries it may speak for; `None` = any.
    pub countries: Option<BTreeSet<String>>,
    /// Authorities it may speak for; `None` = any.
    pub authorities: Option<BTreeSet<String>>,
}

impl Binding {
    /// The cluster CA at the clients' port: operators. Nodes have a port of their own.
    pub fn operators() -> Self {
        Self { roles: BTreeSet::from([roles::OPERATOR.to_owned()]), countries: None, authorities: None }
    }

    /// The cluster CA at the nodes' port.
    pub fn nodes() -> Self {
        Self { roles: BTreeSet::from([roles::NODE.to_owned()]), countries: None, authorities: None }
    }

    fn check(&self, anchor: &str, subject: &Subject) -> Result<(), IdentityError> {
        let list = |allowed: &BTreeSet<String>| allowed.iter().map(String::as_str).collect::<Vec<_>>().join(", ");
        let anchor = || anchor.to_owned();
        if !self.roles.contains(&subject.role) {
            let allowed = list(&self.roles);
            return Err(IdentityError::RoleNotAllowed { anchor: anchor(), role: subject.role.clone(), allowed });
        }
        if let Some(countries) = self.countries.as_ref().filter(|countries| !countries.contains(&subject.country)) {
            let (country, allowed) = (subject.country.clone(), list(countries));
            return Err(IdentityError::CountryNotAllowed { anchor: anchor(), country, allowed });
        }
        if let Some(names) = self.authorities.as_ref().filter(|names| !names.contains(&subject.authority)) {
            let (authority, allowed) = (subject.authority.clone(), list(names));
            return Err(IdentityError::AuthorityNotAllowed { anchor: anchor(), authority, allowed });
        }
        Ok(())
    }
}

/// A CA that is trusted, within its binding.
#[derive(Debug, Clone)]
pub struct Anchor {
    name: String,
    binding: Binding,
    verifier: Arc<dyn ClientCertVerifier>,
    /// Public keys of its certificates, to see that no two anchors share one.
    pub(super) keys: BTreeSet<Vec<u8>>,
    /// The public keys of the self-signed ones.
    root_keys: BTreeSet<Vec<u8>>,
    revocations: Revocations,
    pub(super) rules: Vec<IdentityRule>,
    /// It admits only certificates to which a rule gives a role.
    pub(crate) needs_rule: bool,
    /// It admits no certificate of a subordinate CA.
    pub(crate) is_direct: bool,
    /// It refuses all its holders, so that no later anchor admits them while its files are unusable.
    pub(crate) is_closed: bool,
    /// For a subject without a country.
    pub(crate) country: Option<String>,
}

impl Anchor {
    /// An anchor from a CA's certificates: one, or several while it is being replaced. The error is a
    /// sentence.
    pub fn new(name: impl Into<String>, certificates: &[CertificateDer<'_>], binding: Binding) -> Result<Self, String> {
        let name = name.into();
        let mut roots = RootCertStore::empty();
        let mut keys = BTreeSet::new();
        for certificate in certificates {
            roots
                .add(certificate.clone().into_owned())
                .map_err(|error| format!("the CA '{name}' has an unusable certificate: {error}"))?;
            keys.extend(roots.roots.last().map(|root| root.subject_public_key_info.to_vec()));
        }
        let verifier = WebPkiClientVerifier::builder_with_provider(Arc::new(roots), crate::tls::provider())
            .build()
            .map_err(|error| format!("the CA '{name}' has no usable certificate: {error}"))?;
        let parsed = certificates.iter().filter_map(|it| subject::parse(it).ok());
        Ok(Self {
            name,
            binding,
            verifier,
            keys,
            root_keys: parsed.filter(|it| has_issued(it, it)).map(|it| it.public_key().raw.to_vec()).collect(),
            revocations: Revocations::default(),
            rules: Vec::new(),
            needs_rule: false,
            is_direct: false,
            is_closed: false,
            country: None,
        })
    }

    /// Refuses these certificates of the CA.
    #[must_use]
    pub fn with_revocations(self, revocations: Revocations) -> Self {
        Self { revocations, ..self }
    }

    /// Maps the CA's certificates to identities. The binding applies to the result.
    #[must_use]
    pub fn with_rules(self, rules: Vec<IdentityRule>) -> Self {
        Self { rules, ..self }
    }

    /// Its name in logs and in [`Identity::anchor`].
    pub fn name(&self) -> &str {
        &self.name
    }

    /// True if `rule` sets a role, a country and an authority, and the binding allows all three.
    pub(super) fn allows(&self, rule: &IdentityRule) -> bool {
        let Binding { roles, countries, authorities } = &self.binding;
        [(&rule.role, Some(roles)), (&rule.country, countries.as_ref()), (&rule.authority, authorities.as_ref())]
            .iter()
            .all(|(value, allowed)| value.as_ref().is_some_and(|it| allowed.is_none_or(|all| all.contains(it))))
    }
}

/// The identity rules that one decision uses.
#[derive(Clone, Copy)]
enum Rules<'a> {
    OfFiles,
    Added(&'a [AddedCaller]),
}

impl<'a> Rules<'a> {
    fn of(self, anchor: &'a Anchor, certificate: &X509Certificate<'_>) -> &'a [IdentityRule] {
        match self {
            Self::OfFiles => &anchor.rules,
            Self::Added(callers) => callers.iter().find_map(|it| it.rule_for(anchor, certificate)).unwrap_or_default(),
        }
    }
}

/// The anchors of one port, and the certificates that are denied whichever CA issued them.
#[derive(Debug, Clone)]
pub struct Anchors {
    anchors: Vec<Anchor>,
    denied: BTreeSet<String>,
    shared: super::DenyList,
    pub(crate) added: AddedCallers,
    /// Gets the result of each identification.
    pub(crate) callers: Option<Arc<RecentCallers>>,
}

impl Anchors {
    /// At least one anchor; no two may share a key, or it would be unclear which of them vouched. `deny_serials` are
    /// hexadecimal. The error is a sentence.
    pub fn new<'a>(anchors: Vec<Anchor>, deny_serials: impl IntoIterator<Item = &'a str>) -> Result<Self, String> {
        if anchors.is_empty() {
            return Err("a port needs at least one trusted CA".to_owned());
        }
        let mut owners: BTreeMap<&[u8], &str> = BTreeMap::new();
        for anchor in anchors.iter().filter(|it| !it.is_closed) {
            for key in &anchor.keys {
                if let Some(other) = owners.insert(key, &anchor.name)
                    && !(anchor.needs_rule && other == anchors[0].name)
                {
                    return Err(format!("the CAs '{other}' and '{}' have the same key", anchor.name));
                }
            }
        }
        let denied = deny_serials
            .into_iter()
            .map(|serial| subject::normal_serial(serial).ok_or_else(|| format!("'{serial}' is not a serial number")))
            .collect::<Result<_, _>>()?;
        Ok(Self { anchors, denied, shared: super::DenyList::default(), added: AddedCallers::default(), callers: None })
    }

    pub(crate) fn with_deny_list(self, shared: super::DenyList) -> Self {
        Self { shared, ..self }
    }

    /// One line for each fact that decides who is admitted, and as whom. Names do not count, and the order counts
    /// only for client CAs that overlap.
    pub(crate) fn summary(&self) -> BTreeSet<String> {
        let mut lines = BTreeSet::from_iter(self.denied.iter().map(|serial| format!("deny {serial}")));
        let keys_of =
            |anchor: &Anchor| BTreeSet::from_iter(anchor.keys.iter().map(|key| data_encoding::HEXLOWER.encode(key)));
        for (position, anchor) in self.anchors.iter().enumerate().filter(|it| !it.1.is_closed) {
            let keys = keys_of(anchor);
            let earlier =
                self.anchors[..position].iter().skip(1).filter(|it| it.revocations.overlaps(&anchor.revocations));
            lines.extend(earlier.map(|it| format!("{:?} before {keys:?}", keys_of(it))));
            let Binding { roles, countries, authorities } = &anchor.binding;
            let rules = crate::settings::shown(&anchor.rules).unwrap_or_default();
            lines.insert(format!(
                "{keys:?} {roles:?} {countries:?} {authorities:?} {rules} {}",
                anchor.revocations.summary()
            ));
        }
        lines
    }

    /// Who presented `chain` (its own certificate first) at `now`.
    pub fn identify(&self, chain: &[CertificateDer<'_>], now: UnixTime) -> Result<Identity, IdentityError> {
        let result = self.identify_with(chain, now, &self.added.get());
        self.callers.iter().for_each(|callers| callers.note(chain, &result, now));
        result
    }

    /// Lists these chains among the recent callers, as far as they would be admitted at `now_s`. Says which would be.
    pub fn recall(&self, chains: &[&[Vec<u8>]], now_s: u64) -> Vec<bool> {
        let now = UnixTime::since_unix_epoch(std::time::Duration::from_secs(now_s));
        let chains = Vec::from_iter(chains.iter().map(|it| Vec::from_iter(it.iter().map(|der| der[..].into()))));
        let added = self.added.get();
        let found = Vec::from_iter(chains.iter().map(|it| self.identify_with(it, now, &added).ok()));
        if let Some(callers) = &self.callers {
            callers.recall(chains.iter().zip(&found).filter_map(|(chain, it)| Some((&chain[..], it.clone()?))));
        }
        found.iter().map(Option::is_some).collect()
    }

    /// The files decide first. `added` decides only on a valid certificate to which they give no identity.
    pub(super) fn identify_with(
        &self,
        chain: &[CertificateDer<'_>],
        now: UnixTime,
        added: &[AddedCaller],
    ) -> Result<Identity, IdentityError> {
        let decide = |rules| {
            self.decide(chain, now, rules).or_else(|error| self.decide_on_part(chain, now, rules, &error).ok_or(error))
        };
        match decide(Rules::OfFiles) {
            Err(IdentityError::Subject { .. }) if !added.is_empty() => {
                self.check_added(decide(Rules::Added(added))?, &chain[0], added)
            }
            decided => decided,
        }
    }

    /// A chain may lead past the holder's own anchor to another. The holder could have sent less of it.
    fn decide_on_part(
        &self,
        chain: &[CertificateDer<'_>],
        now: UnixTime,
        rules: Rules<'_>,
        error: &IdentityError,
    ) -> Option<Identity> {
        let may_cut = |at: &usize| match error {
            IdentityError::UntrustedIssuer { .. } | IdentityError::Denied { .. } => false,
            // A self-signed CA outlasts the revocation of a cross-certificate.
            IdentityError::Revoked { .. } => subject::parse(&chain[*at])
                .is_ok_and(|ca| self.anchors.iter().any(|it| it.root_keys.contains(ca.public_key().raw))),
            _ => true,
        };
        (1..chain.len().min(CHAIN_MAX)).rev().filter(may_cut).find_map(|at| self.decide(&chain[..at], now, rules).ok())
    }

    fn decide(&self, chain: &[CertificateDer<'_>], now: UnixTime, rules: Rules<'_>) -> Result<Identity, IdentityError> {
        let (certificate, intermediates) = chain.split_first().ok_or(IdentityError::NoCertificate)?;
        let (serial, mut left) = (subject::serial_number(certificate)?, self.anchors.iter());
        let (parsed, mut anchor) =
            (subject::parse(certificate)?, Self::voucher(&mut left, certificate, intermediates, now, &serial)?);
        // After the anchor, so that a stranger learns nothing of the list. An intermediate on it takes all that it
        // issued with it: without it in the chain, the chain would not have held.
        self.check_denied_anywhere(chain)?;
        anchor.revocations.check(chain)?;
        // A later entry may be that of the issuing CA. Its holders must not avoid its revocations by sending a chain.
        if !intermediates.is_empty() && anchor.verifier.verify_client_cert(certificate, &[], now).is_err() {
            let mut later = left.clone();
            while let Ok(other) = Self::voucher(&mut later, certificate, intermediates, now, &serial) {
                other.revocations.check(chain)?;
            }
        }
        let needs_rule = anchor.needs_rule || matches!(rules, Rules::Added(_));
        while needs_rule
            && !anchor.is_closed
            && mapping::apply(rules.of(anchor, &parsed), &parsed).is_ok_and(|it| it.role.is_none())
        {
            let unnamed = || IdentityError::Subject {
                serial: serial.clone(),
                what: "no identity rule that gives it a role".into(),
            };
            // A partner's CA gets no rights from a later entry.
            if anchor.binding.roles.iter().eq([roles::PARTNER]) {
                return Err(unnamed());
            }
            anchor = Self::voucher(&mut left, certificate, intermediates, now, &serial).map_err(|_| unnamed())?;
            anchor.revocations.check(chain)?;
        }
        if anchor.is_closed || anchor.is_direct && anchor.verifier.verify_client_cert(certificate, &[], now).is_err() {
            let reason = format!("files of the partner with the CA '{}' are unusable on this node", anchor.name);
            return Err(IdentityError::Invalid { serial, reason });
        }
        let subject = Subject::mapped_in(certificate, rules.of(anchor, &parsed), anchor.country.as_deref())?;
        anchor.binding.check(&anchor.name, &subject)?;
        let Subject { country, authority, system, role, node_id, serial } = subject;
        Ok(Identity { country, authority, system, role, node_id, serial, anchor: anchor.name.clone() })
    }

    /// Refuses a chain with a certificate that any of the anchors has denied or revoked.
    pub fn check_denied(&self, chain: &[CertificateDer<'_>]) -> Result<(), IdentityError> {
        self.check_denied_anywhere(chain)?;
        self.anchors.iter().try_for_each(|anchor| anchor.revocations.check(chain))
    }

    fn check_denied_anywhere(&self, chain: &[CertificateDer<'_>]) -> Result<(), IdentityError> {
        chain.iter().take(1).try_for_each(|holder| self.shared.check(holder))?;
        for certificate in chain {
            let serial = subject::serial_number(certificate)?;
            if self.denied.contains(&serial) {
                return Err(IdentityError::Denied { serial });
            }
        }
        Ok(())
    }

    /// The anchor that the chain leads to. The most telling failure is kept: "expired" under one anchor says more than
    /// "unknown" under the others.
    fn voucher<'a>(
        anchors: impl Iterator<Item = &'a Anchor>,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
        serial: &str,
    ) -> Result<&'a Anchor, IdentityError> {
        let mut failure = IdentityError::UntrustedIssuer { serial: serial.to_owned() };
        for anchor in anchors {
            match anchor.verifier.verify_client_cert(certificate, intermediates, now) {
                Ok(_) => return Ok(anchor),
                // A bad signature: an authority of the same name with another key.
                Err(TlsFault::InvalidCertificate(CertificateError::UnknownIssuer | CertificateError::BadSignature)) => {
                }
                Err(error) => failure = chain_failure(error, serial.to_owned()),
            }
        }
        Err(failure)
    }

    pub(crate) fn list(&self) -> &[Anchor] {
        &self.anchors
    }
}

impl Anchor {
    pub(crate) fn verifier(&self) -> &dyn ClientCertVerifier {
        &*self.verifier
    }
}

fn chain_failure(error: TlsFault, serial: String) -> IdentityError {
    use CertificateError as E;
    match error {
        TlsFault::InvalidCertificate(E::Expired | E::ExpiredContext { .. }) => IdentityError::Expired { serial },
        TlsFault::InvalidCertificate(E::NotValidYet | E::NotValidYetContext { .. }) => {
            IdentityError::NotValidYet { serial }
        }
        TlsFault::InvalidCertificate(E::InvalidPurpose | E::InvalidPurposeContext { .. }) => {
            IdentityError::NotForClients { serial }
        }
        other if other.to_string().contains("NameConstraintViolation") => {
            let reason = "it breaks a name constraint of a CA, or that constraint is on directory names, which are not supported";
            IdentityError::Invalid { serial, reason: reason.into() }
        }
        other => IdentityError::Invalid { serial, reason: other.to_string() },
    }
}
