//! The file of `alertd --officer-policy`.

use std::{collections::BTreeMap, fs, path::Path, sync::Arc};

use alert_cluster_config::node::{ClientCa, TlsSection};
use alert_core::alert::{Caller, Role, party};
use anyhow::{Context, Error, ensure};
use serde::Deserialize;

use super::provider::{self, Provider};
use crate::{
    api::{ApiError, Callers, OfficerPolicy, Verified},
    backend::BoxFuture,
};

const CERTIFICATE: &str = "certificate";
const CLAIMED: &str = "claimed";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(default)]
    providers: BTreeMap<String, provider::Settings>,
    rules: Vec<WrittenRule>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenRule {
    callers: String,
    roles: Vec<String>,
    officer: String,
}

struct Rule {
    callers: Callers,
    roles: Vec<Role>,
    /// [`CERTIFICATE`], [`CLAIMED`] or the name of a provider.
    officer: String,
}

pub struct Policy {
    rules: Vec<Rule>,
    pub(super) providers: BTreeMap<String, Arc<Provider>>,
    /// Comments and layout do not change it.
    pub fingerprint: String,
}

impl Policy {
    /// Contacts no provider.
    pub fn read(path: &Path) -> Result<Self, String> {
        let read = || Self::parse(&fs::read_to_string(path)?, path.parent().unwrap_or(path));
        read().map_err(|error| format!("--officer-policy {}: {error:#}", path.display()))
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

    fn parse(text: &str, directory: &Path) -> anyhow::Result<Self> {
        let (file, mut providers) = (toml::from_str::<File>(text)?, BTreeMap::<_, Arc<Provider>>::new());
        for (name, settings) in file.providers {
            ensure!(![CERTIFICATE, CLAIMED].contains(&&*name), "a provider cannot have the name '{name}'");
            // With two claims, one person would have two names.
            let is_new = providers.values().all(|it| it.settings.issuer != settings.issuer);
            ensure!(is_new, "two providers have the issuer {}; list both audiences in one", settings.issuer);
            let provider = Provider::new(settings, directory).with_context(|| format!("providers.{name}"))?;
            providers.insert(name, Arc::new(provider));
        }
        let rule = |WrittenRule { callers, roles, officer }| {
            ensure!(callers.contains('/') && !roles.is_empty(), "it matches nobody; name its callers and roles");
            let is_known = [CERTIFICATE, CLAIMED].contains(&&*officer) || providers.contains_key(&officer);
            ensure!(is_known, "officer is '{officer}', but must be {CERTIFICATE}, {CLAIMED} or a provider's name");
            let roles = roles.iter().map(|it| it.parse()).collect::<Result<_, String>>().map_err(Error::msg)?;
            Ok(Rule { callers: callers.parse().map_err(Error::msg)?, roles, officer })
        };
        let rules = file.rules.into_iter().zip(1..).map(|(it, number)| rule(it).context(format!("rule {number}")));
        let rules = rules.collect::<Result<_, _>>()?;
        let fingerprint = format!("{:.16}", blake3::hash(text.parse::<toml::Table>()?.to_string().as_bytes()).to_hex());
        Ok(Self { rules, providers, fingerprint })
    }
}

impl OfficerPolicy for Policy {
    fn verify<'a>(
        &'a self,
        caller: &'a Caller,
        token: &'a str,
    ) -> BoxFuture<'a, Result<Option<Verified>, Box<ApiError>>> {
        let rule = self.rules.iter().find(|it| it.roles.contains(&caller.role) && it.callers.contains(caller));
        Box::pin(async move {
            Ok(match rule.map_or(CLAIMED, |it| &it.officer) {
                CLAIMED => None,
                CERTIFICATE => Some(Verified { name: caller.system.clone(), by: CERTIFICATE.into() }),
                provider => Some(self.providers[provider].verify(token).await?),
            })
        })
    }

    fn guards_reviews(&self) -> bool {
        self.rules.iter().any(|it| it.officer != CLAIMED && it.roles.contains(&Role::Bureau))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_is_an_error_and_never_a_weaker_policy() {
        let provider = "providers.staff = { issuer = 'http://127.0.0.1:1', audiences = ['a'] }\n";
        let valid = format!("{provider}rules = [{{ callers = 'GB/*/*', roles = ['bureau'], officer = 'staff' }}]");
        assert!(Policy::parse(&valid, Path::new("")).unwrap().guards_reviews());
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
            (&valid, "", "missing field `rules`"),
        ] {
            let error = format!("{:#}", Policy::parse(&valid.replace(from, to), Path::new("")).err().unwrap());
            assert!(error.contains(expected), "{error}");
        }
    }
}
