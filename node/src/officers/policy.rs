//! The rules of one officer policy.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
    sync::Arc,
};

use alert_api::{ApiError, Verified};
use alert_cluster_config::{
    node::{ClientCa, TlsSection},
    officer_policy::{CERTIFICATE, CLAIMED, PolicyFile, PolicyRule},
};
use alert_core::{
    alert::{Caller, Role, party},
    pb,
};
use anyhow::{Context, Error};

use super::{callers::Callers, provider::Provider, token::Required};

struct Rule {
    callers: Callers,
    roles: Vec<Role>,
    /// [`CERTIFICATE`], [`CLAIMED`] or the name of a provider.
    officer: String,
    required: Required,
}

impl Rule {
    fn new(PolicyRule { callers, roles, officer, token_scope, token_role, .. }: PolicyRule) -> Result<Self, String> {
        let roles = roles.iter().map(|it| it.parse()).collect::<Result<_, String>>()?;
        Ok(Self {
            callers: callers.parse()?,
            roles,
            officer,
            required: Required { scope: token_scope, role: token_role },
        })
    }

    fn matches(&self, caller: &Caller) -> bool {
        self.roles.contains(&caller.role) && self.callers.contains(caller)
    }
}

pub struct Policy {
    rules: Vec<Rule>,
    pub(super) providers: BTreeMap<String, Arc<Provider>>,
    /// Comments and layout do not change it.
    pub fingerprint: String,
    /// See [`PolicyFile::warnings`].
    pub warnings: Vec<String>,
}

impl Policy {
    /// Contacts no provider.
    pub fn read(path: &Path) -> Result<Self, String> {
        let read_ca = |name: &Path| Ok(fs::read(path.with_file_name("").join(name))?);
        let read = || Self::parse(&fs::read_to_string(path)?, &read_ca);
        read().map_err(|error| format!("--officer-policy {}: {error:#}", path.display()))
    }

    /// Reads no file, and contacts no provider.
    pub(super) fn of_stored(policy: &pb::OfficerPolicy) -> Result<Self, String> {
        let read_ca = |name: &Path| {
            Ok(policy.ca_files.get(&*name.to_string_lossy()).context("it is not among ca_files")?.clone().into())
        };
        Self::parse(&policy.text, &read_ca).map_err(|error| format!("{error:#}"))
    }

    /// Fails if it could lock operators out, or change the keys on which the node's own policy relies.
    pub(super) fn check_storable(&self, of_file: Option<&Self>) -> Result<(), String> {
        if self.rules.iter().any(|it| it.roles.contains(&Role::Operator) && self.providers.contains_key(&it.officer)) {
            return Err("it requires a token of operators, whom an outage of the provider would then lock out".into());
        }
        for own in self.providers.values().map(|it| &it.settings) {
            let mut of_file = of_file.iter().flat_map(|it| it.providers.values()).map(|it| &it.settings);
            if of_file.any(|it| it.issuer == own.issuer && it.jwks_uri != own.jwks_uri) {
                return Err(format!("the node's own policy has another jwks_uri for the issuer {}", own.issuer));
            }
        }
        Ok(())
    }

    /// The patterns that match none of `callers`.
    pub(super) fn patterns_without(&self, callers: &BTreeSet<Caller>) -> BTreeSet<String> {
        let is_unused = |pattern: &String| {
            pattern.parse().is_ok_and(|it: Callers| !callers.iter().any(|caller| it.contains(caller)))
        };
        self.rules.iter().flat_map(|it| it.callers.patterns()).filter(is_unused).collect()
    }

    /// Names a pattern that no client CA can certify. If it is misspelt, its callers are not verified.
    pub fn unmatched(&self, tls: &TlsSection) -> Option<String> {
        let certifies = |ca: &ClientCa, pattern: &str| {
            let fits = |part, value: &str| {
                pattern.split('/').nth(part).is_some_and(|it| it == "*" || it.eq_ignore_ascii_case(value))
            };
            ca.countries.iter().any(|it| fits(0, &party::canonical(it)))
                && ca.authorities.as_ref().is_none_or(|all| all.iter().any(|it| fits(1, it)))
        };
        let rules = self.rules.iter().filter(|it| !tls.plaintext && !it.roles.contains(&Role::Operator));
        let pattern =
            rules.flat_map(|it| it.callers.patterns()).find(|it| !tls.client_cas.iter().any(|ca| certifies(ca, it)))?;
        Some(format!("the officer policy names {pattern}, which no client CA may certify; check its spelling"))
    }

    fn parse(text: &str, read_ca: &dyn Fn(&Path) -> anyhow::Result<Vec<u8>>) -> anyhow::Result<Self> {
        let (file, mut providers) = (PolicyFile::parse(text).map_err(Error::msg)?, BTreeMap::new());
        let warnings = file.warnings();
        for (name, settings) in file.providers {
            let ca = settings
                .ca
                .as_ref()
                .map(|it| read_ca(it).with_context(|| format!("providers.{name}: {}", it.display())));
            let provider =
                Provider::new(settings, ca.transpose()?.as_deref()).with_context(|| format!("providers.{name}"))?;
            providers.insert(name, Arc::new(provider));
        }
        let rules = file.rules.into_iter().map(Rule::new).collect::<Result<_, _>>().map_err(Error::msg)?;
        let fingerprint = format!("{:.16}", blake3::hash(text.parse::<toml::Table>()?.to_string().as_bytes()).to_hex());
        Ok(Self { rules, providers, fingerprint, warnings })
    }

    fn rule_for(&self, caller: &Caller) -> Option<&Rule> {
        self.rules.iter().find(|it| it.matches(caller))
    }

    /// True if the policy in `text` verifies the officers of `caller`. It sets up no provider, and so is quick.
    pub(super) fn verifies(text: &str, caller: &Caller) -> Result<bool, String> {
        let rules = PolicyFile::parse(text)?.rules.into_iter().map(Rule::new).collect::<Result<Vec<_>, _>>()?;
        Ok(rules.iter().find(|it| it.matches(caller)).is_some_and(|it| it.officer != CLAIMED))
    }

    pub(super) fn covers(&self, caller: &Caller) -> bool {
        self.rule_for(caller).is_some()
    }

    /// How it verifies the officers of `caller`; `None` if no rule matches.
    pub(super) fn describe(&self, caller: &Caller) -> Option<String> {
        let Rule { officer, required: Required { scope, role }, .. } = self.rule_for(caller)?;
        let Some(provider) = self.providers.get(officer) else { return Some(officer.clone()) };
        let parts =
            [("scope", scope), ("role", role)].map(|(what, value)| value.as_ref().map(|it| format!(", {what} {it}")));
        let (issuer, audiences) = (provider.settings.namespace(), provider.settings.audiences.join(" or "));
        Some(format!("a token from {issuer} for {audiences}{}", String::from_iter(parts.into_iter().flatten())))
    }

    pub(super) async fn verify(&self, caller: &Caller, token: &str) -> Result<Option<Verified>, Box<ApiError>> {
        let Some(rule) = self.rule_for(caller) else { return Ok(None) };
        Ok(match rule.officer.as_str() {
            CLAIMED => None,
            CERTIFICATE => Some(Verified { name: caller.system.clone(), by: CERTIFICATE.into(), ..Default::default() }),
            provider => Some(self.providers[provider].verify(&rule.required, token).await?),
        })
    }

    pub(super) fn guards_reviews(&self) -> bool {
        self.rules.iter().any(|it| it.officer != CLAIMED && it.roles.contains(&Role::Bureau))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<Policy, String> {
        Policy::of_stored(&pb::OfficerPolicy { text: text.into(), ..Default::default() })
    }

    #[test]
    fn a_stored_policy_locks_out_no_operator_and_replaces_no_keys_of_the_file() {
        let policy = |settings, role| {
            parse(&format!(
                "providers.staff = {{ {settings} issuer = 'http://127.0.0.1:1', audiences = ['a'] }}
                 rules = [{{ callers = 'GB/*/*', roles = ['{role}'], officer = 'staff' }}]"
            ))
        };
        let check = |settings, role| policy(settings, role)?.check_storable(policy("", "bureau").ok().as_ref());
        assert_eq!(check("", "search"), Ok(()));
        assert!(check("", "operator").unwrap_err().contains("lock out"));
        assert!(check("jwks_uri = 'http://127.0.0.1:2',", "search").unwrap_err().contains("another jwks_uri"));
        assert!(check("ca = '/etc/hosts',", "search").unwrap_err().contains("not among ca_files"));
    }

    #[test]
    fn a_provider_that_may_confuse_reviewing_officers_gets_a_warning() {
        for (settings, role, count) in [
            ("", "bureau", 1),
            ("claim = 'email',", "bureau", 1),
            ("preset = 'okta', claim = 'sub',", "bureau", 1),
            ("preset = 'okta',", "bureau", 0),
            ("preset = 'keycloak',", "bureau", 0),
            ("", "search", 0),
        ] {
            let text = format!(
                "providers.staff = {{ {settings} issuer = 'http://127.0.0.1:1', audiences = ['a'] }}
                 rules = [{{ callers = 'GB/*/*', roles = ['{role}'], officer = 'staff' }}]"
            );
            assert_eq!(parse(&text).unwrap().warnings.len(), count, "{text}");
        }
    }

    #[test]
    fn a_mistake_is_an_error_and_never_a_weaker_policy() {
        let provider = "providers.staff = { issuer = 'http://127.0.0.1:1', audiences = ['a'] }\n";
        let valid = format!("{provider}rules = [{{ callers = 'GB/*/*', roles = ['bureau'], officer = 'staff' }}]");
        assert!(parse(&valid).unwrap().guards_reviews());
        for (from, to, expected) in [
            ("'staff'", "'stuff'", "rule 1: officer is 'stuff'"),
            ("'bureau'", "'buro'", "unknown role"),
            ("'bureau'", "", "matches nobody"),
            ("GB/*/*", "", "matches nobody"),
            ("GB/*/*", "GB/nca", "COUNTRY/AUTHORITY/SYSTEM"),
            ("rules", "rule", "unknown field"),
            ("'a'", "", "audiences"),
            ("127.0.0.1", "sign-in.example", "https"),
            ("rules", &format!("{}rules", provider.replace("staff", "other")), "two providers"),
            ("issuer", "preset = 'entra', issuer", "expected one of `entra-id`, `keycloak`, `okta`, `ad-fs`"),
            ("issuer", "jwks_uri = 'http://sign-in.example/keys', issuer", "https"),
            ("'staff'", "'certificate', token_role = 'approver'", "need a provider's token"),
            ("'staff'", "'staff', token_scope = 'read write'", "one scope"),
            ("'staff'", "'staff', token_role = ''", "token_role is empty"),
            (&valid, "", "missing field `rules`"),
        ] {
            let error = parse(&valid.replace(from, to)).err().unwrap();
            assert!(error.contains(expected), "{error}");
        }
    }
}
