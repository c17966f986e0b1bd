//! Signed tokens in the shapes that each product documents. All values are invented.

use alert_api::Verified;
use data_encoding::BASE64URL_NOPAD;
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::{Value, json};

use super::token::{Keys, Refusal, Required};

const ISSUER: &str = "https://sign-in.example/tenant/v2.0";
const TRUST: &str = "http://sign-in.example/adfs/services/trust";
const USER_ID: &str = "00000000-0000-4000-8000-000000000001";

#[derive(Default)]
struct Setup {
    preset: Option<&'static str>,
    has_public_subjects: bool,
    required: Required,
}

fn preset(name: &'static str) -> Setup {
    Setup { preset: Some(name), ..Setup::default() }
}

impl Setup {
    fn verify(&self, claims: &Value) -> Result<Verified, Refusal> {
        let key = Ed25519KeyPair::from_seed_unchecked(&[7; 32]).unwrap();
        let keys = Keys::of(&json!({
            "keys": [{"kty": "OKP", "crv": "Ed25519", "x": BASE64URL_NOPAD.encode(key.public_key().as_ref())}],
            "subject_types_supported": [if self.has_public_subjects { "public" } else { "pairwise" }],
            "access_token_issuer": TRUST,
        }));
        let mut payload = json!({"iss": ISSUER, "aud": "desk", "exp": 1_u64 << 33});
        payload.as_object_mut().unwrap().extend(claims.as_object().unwrap().clone());
        let message =
            [json!({"alg": "EdDSA"}), payload].map(|it| BASE64URL_NOPAD.encode(it.to_string().as_bytes())).join(".");
        let token = format!("{message}.{}", BASE64URL_NOPAD.encode(key.sign(message.as_bytes()).as_ref()));
        let provider = json!({"issuer": ISSUER, "audiences": ["desk", "cases"], "preset": self.preset});
        keys.validate(&serde_json::from_value(provider).unwrap(), &self.required, &token)
    }

    /// The condition under which one token approves the other's submission.
    fn are_two_persons(&self, first: &Value, second: &Value) -> bool {
        let [first, second] = [first, second].map(|claims| self.verify(claims).unwrap());
        assert!(!first.is_machine && !second.is_machine);
        first.name != second.name && (first.by, first.application) == (second.by, second.application)
    }
}

#[test]
fn one_person_is_never_two_and_a_preset_tells_two_apart_in_any_application() {
    let entra = |oid, sub| json!({"aud": "cases", "tid": "T", "oid": oid, "sub": sub, "azp": "app", "scp": "alerts"});
    let okta = |uid, sub| json!({"aud": "cases", "ver": 1, "cid": "app", "uid": uid, "sub": sub, "scp": ["alerts"]});
    let keycloak = |sub| json!({"aud": ["cases", "account"], "typ": "Bearer", "azp": "app", "sid": "2", "sub": sub});
    let ad_fs = |upn, sub| json!({"aud": "cases", "upn": upn, "sub": sub});
    let pairwise = "00000000-0000-3000-8000-000000000002";
    for (name, id_token, same, other) in [
        ("entra-id", json!({"tid": "T", "oid": "A", "sub": "x"}), entra("A", "y"), entra("B", "z")),
        ("okta", json!({"ver": 1, "sub": "00uA"}), okta("00uA", "a@force.example"), okta("00uB", "b@force.example")),
        ("keycloak", json!({"typ": "ID", "sid": "1", "sub": USER_ID}), keycloak(pairwise), keycloak("f:ldap:b")),
        ("ad-fs", json!({"upn": "a@force", "sub": "x"}), ad_fs("a@force", "y"), ad_fs("b@force", "z")),
    ] {
        let without = Setup { has_public_subjects: name == "okta", ..Setup::default() };
        assert!(!without.are_two_persons(&id_token, &same), "{name}");
        assert!(!preset(name).are_two_persons(&id_token, &same), "{name}");
        assert!(preset(name).are_two_persons(&id_token, &other), "{name}");
    }
}

#[test]
fn without_a_preset_two_subjects_are_two_persons_in_one_application_or_if_subjects_are_public() {
    let (first, public) = (json!({"sub": "x", "azp": "app"}), Setup { has_public_subjects: true, ..Setup::default() });
    assert!(Setup::default().are_two_persons(&first, &json!({"sub": "y", "azp": "app", "aud": ["mail", "desk"]})));
    for second in [json!({"sub": "y", "azp": "other"}), json!({"sub": "y", "azp": "app", "aud": "cases"})] {
        assert!(!Setup::default().are_two_persons(&first, &second));
        assert!(public.are_two_persons(&first, &second));
    }
}

#[test]
fn a_machine_is_refused_under_a_preset_and_marked_without_one() {
    for (name, claims) in [
        ("entra-id", json!({"idtyp": "app", "azp": "B", "oid": "C", "sub": "C"})),
        ("entra-id", json!({"tid": "T", "oid": "C", "sub": "C"})),
        ("entra-id", json!({"tid": "T", "oid": "C", "sub": "D", "appid": "B", "roles": ["approver"]})),
        ("entra-id", json!({"tid": "T", "oid": "C", "sub": "D", "azp": "B", "scp": "/"})),
        ("entra-id", json!({"tid": "T", "oid": "C", "sub": "D", "azp": "B", "scp": "a", "xms_sub_fct": "1 13"})),
        ("okta", json!({"ver": 1, "cid": "app", "sub": "app"})),
        ("okta", json!({"azp": "app", "sub": "app@clients", "gty": "client-credentials"})),
        ("okta", json!({"ver": 1, "cid": "app", "sub": "nightly job"})),
        ("keycloak", json!({"typ": "Bearer", "sub": USER_ID, "azp": "app"})),
        ("keycloak", json!({"typ": "ID", "sub": USER_ID, "sid": "1", "preferred_username": "service-account-app"})),
        ("keycloak", json!({"typ": "Bearer", "sub": USER_ID, "sid": "1", "clientHost": "127.0.0.1"})),
    ] {
        assert_eq!(preset(name).verify(&claims), Err(Refusal::Client), "{claims}");
        assert!(Setup::default().verify(&claims).unwrap().is_machine, "{claims}");
    }
    assert_eq!(preset("ad-fs").verify(&json!({"iss": TRUST, "appid": "app"})), Err(Refusal::Claim("upn".into())));
}

#[test]
fn only_its_own_preset_accepts_a_second_issuer() {
    let entra = |tenant| json!({"iss": format!("https://sts.windows.net/{tenant}/"), "oid": "A", "sub": "x"});
    for (name, claims) in [("entra-id", entra("tenant")), ("ad-fs", json!({"iss": TRUST, "upn": "A", "appid": "app"}))]
    {
        let verified = preset(name).verify(&claims).unwrap();
        assert!(verified.name == "A" && verified.by.starts_with(ISSUER), "{verified:?}");
        assert_eq!(Setup::default().verify(&claims), Err(Refusal::Issuer(ISSUER.into())));
        assert!(matches!(preset(name).verify(&entra("another")), Err(Refusal::Issuer(_))));
    }
}

#[test]
fn a_rule_requires_exactly_its_scope_and_role() {
    let by_client = json!({"desk": {"roles": ["duty officer"]}, "payroll": {"roles": ["duty"]}});
    for (name, claims) in [
        ("entra-id", json!({"sub": "x", "oid": "A", "scp": "a alerts", "roles": ["duty officer"], "groups": ["duty"]})),
        ("okta", json!({"sub": "x", "cid": "app", "uid": "A", "scp": ["a", "alerts"], "groups": ["duty officer"]})),
        ("keycloak", json!({"sub": "x", "scope": "alerts a", "realm_access": {"roles": ["duty officer"]}})),
        ("keycloak", json!({"sub": "x", "scope": "alerts", "resource_access": by_client})),
        ("ad-fs", json!({"upn": "A", "scp": "alerts", "role": "duty officer"})),
    ] {
        let refusal = |scope: &str, role: &str| {
            let required = Required { scope: Some(scope.into()), role: Some(role.into()) };
            Setup { required, ..preset(name) }.verify(&claims).err()
        };
        assert_eq!(refusal("alerts", "duty officer"), None, "{claims}");
        assert_eq!(refusal("alert", "duty officer"), Some(Refusal::Scope("alert".into())), "{claims}");
        assert_eq!(refusal("alerts", "duty"), Some(Refusal::Role("duty".into())), "{claims}");
    }
}

#[test]
fn a_readable_name_is_the_first_valid_claim_unless_that_is_the_subject() {
    let name = |claims: Value| Setup::default().verify(&claims).unwrap().readable_name;
    assert_eq!(name(json!({"sub": "x7", "name": "Ann Example", "preferred_username": "ann"})), "Ann Example");
    assert_eq!(name(json!({"sub": "x7", "name": "two\nlines", "preferred_username": "ann"})), "ann");
    assert_eq!(name(json!({"sub": "ann", "preferred_username": "ann"})), "");
}
