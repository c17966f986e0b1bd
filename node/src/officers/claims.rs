//! Reads the claims of a valid token. OpenID Connect leaves open how a token marks a machine or lists roles, so each
//! product has its own claims for that.

use alert_cluster_config::officer_policy::{Preset, ProviderSettings};
use alert_core::alert::validate::bad_character;
use serde_json::Value;

/// The limit that OpenID Connect sets for `sub`.
const NAME_BYTES_MAX: usize = 255;
/// The claims in which the products name the application that asked for the token.
const CLIENT_CLAIMS: [&str; 4] = ["client_id", "azp", "cid", "appid"];

pub struct Claims<'a> {
    pub provider: &'a ProviderSettings,
    pub values: Value,
}

/// The entries of a claim that is one string or a list of them.
fn strings(claim: &Value) -> impl Iterator<Item = &str> {
    claim.as_array().map_or(std::slice::from_ref(claim), Vec::as_slice).iter().filter_map(Value::as_str)
}

impl Claims<'_> {
    fn has(&self, claim: &str) -> bool {
        !self.values[claim].is_null()
    }

    fn text(&self, claim: &str) -> &str {
        self.values[claim].as_str().unwrap_or_default()
    }

    fn words(&self, claim: &str) -> impl Iterator<Item = &str> {
        strings(&self.values[claim]).flat_map(str::split_whitespace)
    }

    /// True if `sub` equals this claim.
    pub fn is_subject(&self, claim: &str) -> bool {
        self.has(claim) && self.values[claim] == self.values["sub"]
    }

    /// The preset, or else the product that the token's shape suggests.
    fn product(&self) -> Option<Preset> {
        let shapes = [
            (Preset::EntraId, self.has("oid") && self.has("tid")),
            (Preset::Okta, self.has("cid") && (self.has("ver") || self.has("uid"))),
            (Preset::Keycloak, matches!(self.text("typ"), "Bearer" | "ID")),
        ];
        self.provider.preset.or_else(|| shapes.into_iter().find_map(|(product, fits)| fits.then_some(product)))
    }

    /// `None` if the claim that names the officer is missing or invalid.
    pub fn name(&self) -> Option<&str> {
        let claim = match (self.provider.preset, self.provider.claim()) {
            // An ID token has the same user id in `sub`.
            (Some(Preset::Okta), "uid") if !self.has("cid") && !self.has("uid") => "sub",
            (_, claim) => claim,
        };
        self.valid_name(claim)
    }

    /// A name for people to read.
    pub fn readable_name(&self) -> Option<&str> {
        ["name", "preferred_username", "upn", "email"].into_iter().find_map(|claim| self.valid_name(claim))
    }

    fn valid_name(&self, claim: &str) -> Option<&str> {
        let name = self.text(claim).trim();
        ((1..=NAME_BYTES_MAX).contains(&name.len()) && bad_character(name, false).is_none()).then_some(name)
    }

    pub fn is_machine(&self) -> bool {
        let is_marked = CLIENT_CLAIMS.iter().any(|claim| self.is_subject(claim))
            || matches!(self.text("idtyp"), "app" | "device")
            || ["gty", "grant_type"].iter().any(|claim| self.text(claim).replace('-', "_") == "client_credentials")
            || self.text("preferred_username").starts_with("service-account-");
        is_marked
            || match self.product() {
                Some(Preset::EntraId) => {
                    let is_access_token = self.has("azp") || self.has("appid");
                    // These two facets are an agent and an agent's user account.
                    let is_agent = self.words("xms_sub_fct").any(|facet| matches!(facet, "11" | "13"));
                    self.is_subject("oid") || is_agent || is_access_token && self.words("scp").all(|scope| scope == "/")
                }
                Some(Preset::Okta) => self.has("cid") && !self.has("uid"),
                Some(Preset::Keycloak) => {
                    self.has("clientHost") || self.has("typ") && !self.has("sid") && !self.has("session_state")
                }
                // An application's token from AD FS has no mark. It is refused because it lacks `upn`.
                _ => false,
            }
    }

    /// The audience and client within which alone the name is one person's only name. It is empty if the name is the
    /// same in every application. `has_public_subjects` says that the provider promises this of `sub`.
    pub fn application(&self, has_public_subjects: bool) -> String {
        let is_same_everywhere = self.provider.claim() != "sub"
            || match self.product() {
                // A user id is a random UUID. The pairwise mapper replaces it with a name-based one, of version 3.
                Some(Preset::Keycloak) => self.text("sub").get(13..15) != Some("-3"),
                Some(_) => false,
                None => has_public_subjects,
            };
        if is_same_everywhere {
            return String::new();
        }
        // Further audiences can depend on the officer's roles.
        let is_named = |audience: &&String| strings(&self.values["aud"]).any(|it| it == *audience);
        let audiences = Vec::from_iter(self.provider.audiences.iter().filter(is_named));
        serde_json::json!([audiences, CLIENT_CLAIMS.map(|claim| self.text(claim))]).to_string()
    }

    pub fn has_scope(&self, scope: &str) -> bool {
        self.words("scope").chain(self.words("scp")).any(|it| it == scope)
    }

    pub fn has_role(&self, role: &str) -> bool {
        let lists = |claim: &Value| strings(claim).any(|it| it == role);
        let values = &self.values;
        match self.product() {
            // By default, any user can create a group.
            Some(Preset::EntraId) => lists(&values["roles"]),
            Some(Preset::Keycloak) => {
                let of_clients = self.provider.audiences.iter().map(|client| &values["resource_access"][client]);
                of_clients.chain([&values["realm_access"]]).any(|access| lists(&access["roles"]))
            }
            _ => ["roles", "role", "groups", "group"].iter().any(|claim| lists(&values[claim])),
        }
    }
}
