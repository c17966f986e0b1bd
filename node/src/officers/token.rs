//! Validates a JSON Web Token with a provider's keys. No error repeats a part of the token.

use alert_api::Verified;
use alert_cluster_config::officer_policy::{Preset, ProviderSettings, TOKEN_BYTES_MAX};
use jsonwebtoken::{AlgorithmFamily, DecodingKey, Validation, dangerous, errors::ErrorKind};
use serde_json::Value;

use super::{claims::Claims, signatures};

/// The clocks of a node and a provider may differ by this much.
const LEEWAY_S: u64 = 30;
/// The members of a discovery document that are added to its JWK set, so that they outlast an outage too.
pub const KEPT_METADATA: [&str; 2] = [ACCESS_TOKEN_ISSUER, SUBJECT_TYPES];
const ACCESS_TOKEN_ISSUER: &str = "access_token_issuer";
const SUBJECT_TYPES: &str = "subject_types_supported";

/// Completes the sentence "the officer's token ...".
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    #[error("is missing; send it in the header 'authorization: Bearer TOKEN', or with --officer-token")]
    Missing,
    #[error("is not a signed JSON Web Token")]
    Malformed,
    #[error("has an unsupported signature algorithm")]
    Algorithm,
    #[error("is not from the issuer {0}; a provider's second issuer needs its preset in the officer policy")]
    Issuer(String),
    #[error("is not signed by a current key of its issuer")]
    UnknownKey,
    #[error("is for another audience")]
    Audience,
    #[error("has expired; sign in again")]
    Expired,
    #[error("is not valid yet; check the clocks")]
    Early,
    #[error("names a client, not a person")]
    Client,
    #[error("lacks a valid claim '{0}'")]
    Claim(String),
    #[error("has {0} bytes, but at most {TOKEN_BYTES_MAX} are allowed; have the provider send fewer groups")]
    Size(usize),
    #[error("lacks the scope '{0}'; have the application request it")]
    Scope(String),
    #[error("lacks the role '{0}'; have it assigned at the provider, and sign in again")]
    Role(String),
}

/// What a rule of the policy requires of a token.
#[derive(Default)]
pub struct Required {
    pub scope: Option<String>,
    pub role: Option<String>,
}

/// A provider's keys and [`KEPT_METADATA`].
#[derive(Default)]
pub struct Keys {
    /// Public signature keys, each with its `kid`.
    keys: Vec<(Option<String>, DecodingKey)>,
    access_token_issuer: Option<String>,
    /// The provider gives a person the same `sub` in every application.
    has_public_subjects: bool,
}

/// Entra ID has one issuer for a tenant's tokens of version 1.0, and another for those of version 2.0.
fn other_entra_issuer(issuer: &str) -> Option<String> {
    Some(match issuer.strip_prefix("https://sts.windows.net/") {
        Some(tenant) => format!("https://login.microsoftonline.com/{}/v2.0", tenant.strip_suffix('/')?),
        None => format!("https://sts.windows.net/{}/", issuer.strip_suffix("/v2.0")?.rsplit('/').next()?),
    })
}

impl Keys {
    /// Skips the keys of a JWK set that have another type or use.
    pub fn of(set: &Value) -> Self {
        signatures::install();
        let read = |jwk: &Value| {
            let key = DecodingKey::from_jwk(&serde_json::from_value(jwk.clone()).ok()?).ok()?;
            let signs = jwk["use"] != "enc" && key.family() != AlgorithmFamily::Hmac;
            signs.then(|| (jwk["kid"].as_str().map(str::to_owned), key))
        };
        Self {
            keys: set["keys"].as_array().into_iter().flatten().filter_map(read).collect(),
            access_token_issuer: set[ACCESS_TOKEN_ISSUER].as_str().map(str::to_owned),
            has_public_subjects: set[SUBJECT_TYPES] == serde_json::json!(["public"]),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    pub fn validate(&self, provider: &ProviderSettings, required: &Required, token: &str) -> Result<Verified, Refusal> {
        let claims = Claims { provider, values: self.claims(provider, token)? };
        let is_machine = claims.is_machine();
        // Without a preset, only the mark of RFC 9068 refuses every call. Other machines may do all but review.
        if is_machine && (provider.preset.is_some() || claims.is_subject("client_id")) {
            return Err(Refusal::Client);
        }
        let name = claims.name().ok_or_else(|| Refusal::Claim(provider.claim().into()))?.to_owned();
        if let Some(scope) = required.scope.as_ref().filter(|scope| !claims.has_scope(scope)) {
            return Err(Refusal::Scope(scope.clone()));
        } else if let Some(role) = required.role.as_ref().filter(|role| !claims.has_role(role)) {
            return Err(Refusal::Role(role.clone()));
        }
        let application = claims.application(self.has_public_subjects);
        let readable_name = claims.readable_name().filter(|it| *it != name).unwrap_or_default().into();
        Ok(Verified { name, by: provider.namespace(), application, is_machine, readable_name })
    }

    fn issuers(&self, provider: &ProviderSettings) -> Vec<String> {
        let other = match provider.preset {
            Some(Preset::EntraId) => other_entra_issuer(&provider.issuer),
            Some(Preset::AdFs) => self.access_token_issuer.clone(),
            _ => None,
        };
        [provider.issuer.clone()].into_iter().chain(other).collect()
    }

    fn claims(&self, provider: &ProviderSettings, token: &str) -> Result<Value, Refusal> {
        if token.is_empty() {
            return Err(Refusal::Missing);
        } else if token.len() > TOKEN_BYTES_MAX {
            return Err(Refusal::Size(token.len()));
        }
        // The unverified content only selects the key and the error.
        let unverified = dangerous::insecure_decode::<Value>(token).map_err(|_| Refusal::Malformed)?;
        let (header, issuers) = (unverified.header, self.issuers(provider));
        let is_ad_fs = provider.preset == Some(Preset::AdFs);
        if is_ad_fs && self.is_empty() {
            // Its second issuer arrives with its keys.
            return Err(Refusal::UnknownKey);
        } else if !issuers.iter().any(|issuer| unverified.claims["iss"] == *issuer) {
            return Err(Refusal::Issuer(issuers.join(" or ")));
        } else if header.alg.family() == AlgorithmFamily::Hmac {
            return Err(Refusal::Algorithm);
        }
        let mut validation = Validation { leeway: LEEWAY_S, validate_nbf: true, ..Validation::new(header.alg) };
        validation.set_issuer(&issuers);
        validation.set_audience(&provider.audiences);
        // The access tokens of AD FS have no `sub`.
        validation.set_required_spec_claims(if is_ad_fs {
            &["iss", "aud", "exp"]
        } else {
            &["iss", "sub", "aud", "exp"]
        });
        let named = self.keys.iter().filter(|(id, _)| header.kid.is_none() || *id == header.kid);
        for (_, key) in named.filter(|(_, key)| key.family() == header.alg.family()) {
            return Err(match jsonwebtoken::decode(token, key, &validation).map_err(|it| it.into_kind()) {
                Ok(verified) => return Ok(verified.claims),
                Err(ErrorKind::InvalidSignature) => continue,
                Err(ErrorKind::ExpiredSignature) => Refusal::Expired,
                Err(ErrorKind::ImmatureSignature) => Refusal::Early,
                Err(ErrorKind::InvalidAudience) => Refusal::Audience,
                Err(ErrorKind::MissingRequiredClaim(claim)) => Refusal::Claim(claim),
                Err(_) => Refusal::Malformed,
            });
        }
        Err(Refusal::UnknownKey)
    }
}
