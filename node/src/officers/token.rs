//! Validates a JSON Web Token with a provider's keys. No error repeats a part of the token.

use alert_cluster_config::officer_policy::ProviderSettings;
use alert_core::alert::validate::bad_character;
use jsonwebtoken::{AlgorithmFamily, DecodingKey, Validation, dangerous, errors::ErrorKind};
use serde_json::Value;

use super::signatures;

/// The clocks of a node and a provider may differ by this much.
const LEEWAY_S: u64 = 30;
/// The limit that OpenID Connect sets for `sub`.
const NAME_BYTES_MAX: usize = 255;

/// Completes the sentence "the officer's token ...".
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    #[error("is missing; send it in the header 'authorization: Bearer TOKEN', or with --officer-token")]
    Missing,
    #[error("is not a signed JSON Web Token")]
    Malformed,
    #[error("has an unsupported signature algorithm")]
    Algorithm,
    #[error("is not from the issuer {0}")]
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
}

/// Public signature keys, each with its `kid`.
#[derive(Default)]
pub struct Keys(Vec<(Option<String>, DecodingKey)>);

impl Keys {
    /// Skips the keys of a JWK set that have another type or use.
    pub fn of(set: &Value) -> Self {
        signatures::install();
        let read = |jwk: &Value| {
            let key = DecodingKey::from_jwk(&serde_json::from_value(jwk.clone()).ok()?).ok()?;
            let signs = jwk["use"] != "enc" && key.family() != AlgorithmFamily::Hmac;
            signs.then(|| (jwk["kid"].as_str().map(str::to_owned), key))
        };
        Self(set["keys"].as_array().into_iter().flatten().filter_map(read).collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the officer's name.
    pub fn validate(&self, provider: &ProviderSettings, token: &str) -> Result<String, Refusal> {
        let claims = self.claims(provider, token)?;
        // RFC 9068 marks a token of the client credentials grant in this way.
        if claims["sub"] == claims["client_id"] {
            return Err(Refusal::Client);
        }
        let claim = provider.claim();
        let is_name = |it: &&str| (1..=NAME_BYTES_MAX).contains(&it.len()) && bad_character(it, false).is_none();
        claims[claim].as_str().map(str::trim).filter(is_name).map(str::to_owned).ok_or(Refusal::Claim(claim.into()))
    }

    fn claims(&self, provider: &ProviderSettings, token: &str) -> Result<Value, Refusal> {
        if token.is_empty() {
            return Err(Refusal::Missing);
        }
        // The unverified content only selects the key and the error.
        let unverified = dangerous::insecure_decode::<Value>(token).map_err(|_| Refusal::Malformed)?;
        let header = unverified.header;
        if unverified.claims["iss"] != *provider.issuer {
            return Err(Refusal::Issuer(provider.issuer.clone()));
        } else if header.alg.family() == AlgorithmFamily::Hmac {
            return Err(Refusal::Algorithm);
        }
        let mut validation = Validation { leeway: LEEWAY_S, validate_nbf: true, ..Validation::new(header.alg) };
        validation.set_issuer(&[&provider.issuer]);
        validation.set_audience(&provider.audiences);
        validation.set_required_spec_claims(&["iss", "sub", "aud", "exp"]);
        let named = self.0.iter().filter(|(id, _)| header.kid.is_none() || *id == header.kid);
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
