//! The file of `alertd --officer-policy`. The node and the generator validate it alike.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
    path::PathBuf,
};

use serde::Deserialize;

use crate::identity::{caller_patterns, roles};

/// The officer is the holder of the caller's certificate.
pub const CERTIFICATE: &str = "certificate";
/// The officer is not verified.
pub const CLAIMED: &str = "claimed";

/// Says how each caller's officers are verified.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct PolicyFile {
    /// By name.
    #[serde(default)]
    pub providers: BTreeMap<String, ProviderSettings>,
    /// The first one that matches applies.
    pub rules: Vec<PolicyRule>,
}

/// An OpenID Connect provider.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProviderSettings {
    /// Its URL, as in the claim `iss`.
    pub issuer: String,
    /// A token must name one of them.
    pub audiences: Vec<String>,
    claim: Option<String>,
    /// The CAs of its server; by default the system's.
    pub ca: Option<PathBuf>,
}

/// One rule of a policy.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct PolicyRule {
    /// See [`caller_patterns`].
    pub callers: String,
    /// The callers' roles.
    pub roles: Vec<String>,
    /// [`CERTIFICATE`], [`CLAIMED`] or the name of a provider.
    pub officer: String,
}

/// True for HTTPS, and for HTTP to a loopback address.
pub fn is_secure_url(url: &str) -> bool {
    let is_loopback = |host: &str| host.trim_matches(['[', ']']).parse().is_ok_and(|it: IpAddr| it.is_loopback());
    let Ok(url) = url.parse::<http::Uri>() else { return false };
    url.scheme_str() == Some("https") || url.scheme_str() == Some("http") && url.host().is_some_and(is_loopback)
}

impl ProviderSettings {
    /// The claim that names the officer.
    pub fn claim(&self) -> &str {
        self.claim.as_deref().unwrap_or("sub")
    }

    /// Only within one namespace do two names mean two persons.
    pub fn namespace(&self) -> String {
        match self.claim() {
            "sub" => self.issuer.clone(),
            claim => format!("{}#{claim}", self.issuer),
        }
    }
}

impl PolicyFile {
    /// Parses and validates a policy. It reads no other file.
    pub fn parse(text: &str) -> Result<Self, String> {
        let (file, mut issuers) = (toml::from_str::<Self>(text).map_err(|it| it.to_string())?, BTreeSet::new());
        for (name, ProviderSettings { issuer, audiences, .. }) in &file.providers {
            if [CERTIFICATE, CLAIMED].contains(&&**name) {
                return Err(format!("a provider cannot have the name '{name}'"));
            } else if !issuers.insert(issuer) {
                return Err(format!("two providers have the issuer {issuer}; list both audiences in one"));
            } else if !is_secure_url(issuer) {
                return Err(format!("providers.{name}: {issuer:?} is not an https URL"));
            } else if audiences.is_empty() {
                return Err(format!("providers.{name}: audiences is empty; name the audience of the tokens"));
            }
        }
        for (rule, number) in file.rules.iter().zip(1..) {
            file.check(rule).map_err(|error| format!("rule {number}: {error}"))?;
        }
        Ok(file)
    }

    fn check(&self, PolicyRule { callers, roles, officer }: &PolicyRule) -> Result<(), String> {
        if caller_patterns(callers)?.is_empty() || roles.is_empty() {
            Err("it matches nobody; name its callers and roles".into())
        } else if let Some(role) = roles.iter().find(|it| !roles::KNOWN.contains(&it.as_str())) {
            Err(format!("unknown role '{role}'"))
        } else if ![CERTIFICATE, CLAIMED].contains(&&**officer) && !self.providers.contains_key(officer) {
            Err(format!("officer is '{officer}', but must be {CERTIFICATE}, {CLAIMED} or a provider's name"))
        } else {
            Ok(())
        }
    }
}
