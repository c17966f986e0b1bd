//! Identity rules, CRLs and per-issuer deny lists, without handshakes.

use std::{
    fs,
    time::{Duration, SystemTime},
};

use alert_cluster_config::{
    Config, NodeConfig,
    dev_ca::{DevCa, Holder},
    dev_cluster::DevCluster,
    identity::peer_identity,
    tls::NodeTls,
};
use rustls_pki_types::{CertificateRevocationListDer, pem::PemObject};

/// A node with one more client CA, in `ca.pem` and `ca.crl`.
struct Node(tempfile::TempDir, String);

impl Node {
    fn trusting(cas: &[&DevCa]) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let files = DevCluster::on_loopback(directory.path(), 1, &["lon".into()], 7100).write().unwrap();
        let certificates: String = cas.iter().map(|ca| ca.certificate_pem()).collect();
        fs::write(directory.path().join("ca.pem"), certificates).unwrap();
        Self(directory, fs::read_to_string(&files.nodes[0]).unwrap())
    }

    fn open(&self, keys: &str) -> Result<NodeTls, String> {
        let entry = "[[tls.client_cas]]\npath = 'ca.pem'\ncountries = ['GB']\nroles = ['bureau', 'search']";
        let path = self.0.path().join("node.toml");
        fs::write(&path, format!("{}\n{entry}\n{keys}", self.1)).unwrap();
        NodeTls::open(&NodeConfig::load(&path).map_err(|error| error.to_string())?).map_err(|error| error.to_string())
    }

    fn with_crl(&self, crl: impl AsRef<[u8]>) -> Result<NodeTls, String> {
        fs::write(self.0.path().join("ca.crl"), crl).unwrap();
        self.open("crl = 'ca.crl'")
    }
}

/// The identity as country/authority/system/role, or the reason for refusing it.
fn identify(tls: &NodeTls, ca: &DevCa, holder: &Holder, intermediates: &[&DevCa]) -> String {
    let mut chain = vec![ca.issue(holder).unwrap().certificate()];
    chain.extend(intermediates.iter().map(|ca| ca.certificate()));
    match peer_identity(&chain, &tls.current().client_anchors) {
        Ok(is) => [is.country, is.authority, is.system, is.role].join("/"),
        Err(error) => error.to_string(),
    }
}

fn numbered(serial: u64) -> Holder {
    Holder { serial: Some(serial), ..Holder::client("search", "GB", "nca", "desk") }
}

const ADMITTED: &str = "GB/nca/desk/search";

#[test]
fn the_first_matching_rule_applies_and_the_binding_still_holds() {
    let ca = DevCa::new("CA").unwrap();
    let rules = "
        [[tls.client_cas.identities]]
        subject = ['O=National Crime Agency', 'OU=Bureau, International']
        authority = 'nca'
        role = 'bureau'
        [[tls.client_cas.identities]]
        subject = ['O=National Crime Agency']
        authority = 'nca'
        [[tls.client_cas.identities]]
        uri = 'spiffe://border.example/gate/*'
        authority = 'border-force'
        role = 'search'
        [[tls.client_cas.identities]]
        uri = 'urn:example:desk'
        system = 'exact'";
    let tls = Node::trusting(&[&ca]).open(rules).unwrap();
    let nca = |unit, country| Holder::client(unit, country, "National Crime Agency", "desk");
    let with = |uris: &[&str]| Holder { uris: uris.iter().map(|uri| (*uri).to_owned()).collect(), ..numbered(1) };
    for (holder, expected) in [
        (nca("Bureau, International", "GB"), "GB/nca/desk/bureau"),
        (nca("search", "GB"), ADMITTED),
        (nca("Catering", "GB"), "that is not a known role"),
        (nca("auditor", "GB"), "may not grant the role 'auditor'"),
        (nca("search", "FR"), "may not assert the country 'FR'"),
        (Holder::client("search", "GB", "National Crime Agency Ltd", "desk"), "an organisation (O) that is not"),
        (with(&["urn:other", "spiffe://border.example/gate/7"]), "GB/border-force/7/search"),
        (with(&["spiffe://border.example/gate/7/x"]), "a URI whose end is not"),
        (with(&["spiffe://border.example/gate/7", "spiffe://border.example/gate/8"]), "more than one URI"),
        (with(&["spiffe://border.example/gate/"]), ADMITTED),
        (with(&["urn:example:desk"]), "GB/nca/exact/search"),
        (with(&["urn:example:desk2"]), ADMITTED),
    ] {
        let found = identify(&tls, &ca, &holder, &[]);
        assert!(found.contains(expected), "{holder:?}: {found}");
    }
}

#[test]
fn wrong_rules_and_deny_lists_are_reported_with_their_key() {
    let node = Node::trusting(&[&DevCa::new("CA").unwrap()]);
    for (keys, expected) in [
        ("identities = [{ role = 'search' }]", "identities[0].subject: the rule would match every certificate"),
        ("identities = [{ subject = ['Org=NCA'] }]", "'Org=NCA' is not NAME=VALUE"),
        ("identities = [{ uri = 'spiffe://nca*' }]", "identities[0].uri: "),
        ("identities = [{ uri = 'a:b', role = 'operator' }]", "may not set 'operator', only bureau, search"),
        ("identities = [{ uri = 'a:b', country = 'FR' }]", "may not set 'FR', only GB"),
        ("identities = [{ uri = 'a:b', system = 'two words' }]", "identities[0].system: "),
        ("identities = [{ uri = 'a:b', rol = 'search' }]", "unknown field `rol`"),
        ("deny_serials = ['xyz']", "deny_serials[0]: 'xyz' is not SERIAL"),
        ("deny_serials = ['02@Typo']", "holds no CA with the common name 'Typo'"),
        ("crl = 'missing.crl'", "missing.crl: cannot be read"),
        ("crl = 'ca.pem'", "holds no CRL"),
    ] {
        let error = node.open(keys).unwrap_err();
        assert!(error.contains(expected), "{keys}: {error}");
    }
}

#[test]
fn during_a_rotation_each_issuer_has_its_own_serials() {
    let (old, new) = (DevCa::new("Old").unwrap(), DevCa::new("New").unwrap());
    let node = Node::trusting(&[&old, &new]);
    let pem = old.crl(&[2], SystemTime::now() + Duration::from_secs(60)).unwrap();
    let der = CertificateRevocationListDer::from_pem_slice(pem.as_bytes()).unwrap();
    assert!(node.with_crl(&der[..der.len() - 9]).unwrap_err().contains("is not a CRL"));
    for tls in [node.open("deny_serials = ['02@Old']"), node.with_crl(&pem), node.with_crl(&der)] {
        let tls = tls.unwrap();
        assert!(identify(&tls, &old, &numbered(2), &[]).starts_with("certificate 2 "));
        assert_eq!(identify(&tls, &old, &numbered(3), &[]), ADMITTED);
        assert_eq!(identify(&tls, &new, &numbered(2), &[]), ADMITTED);
        assert!(tls.current().cas.iter().all(|ca| ca.sibling_warning.is_none()), "a rotation is no chain");
    }
}

#[test]
fn a_revoked_intermediate_takes_its_certificates_with_it() {
    let root = DevCa::root("Root").unwrap();
    let (revoked, good) = (root.intermediate("Revoked", 7).unwrap(), root.intermediate("Good", 8).unwrap());
    let due = SystemTime::now() + Duration::from_secs(60);
    let (root_crl, good_crl) = (root.crl(&[7], due).unwrap(), good.crl(&[2], due).unwrap());
    let refusal = |serial: u64| format!("certificate {serial} has been revoked by its CA");

    let node = Node::trusting(&[&root]);
    assert!(node.with_crl(&good_crl).unwrap_err().contains("add its certificate to this file"));
    let stranger = DevCa::new("Stranger").unwrap();
    assert!(node.with_crl(stranger.crl(&[], due).unwrap() + stranger.certificate_pem()).is_err());
    let tls = node.with_crl([&root_crl, &good_crl, good.certificate_pem()].concat()).unwrap();
    assert_eq!(identify(&tls, &revoked, &numbered(1), &[&revoked]), refusal(7));
    assert_eq!(identify(&tls, &good, &numbered(2), &[&good]), refusal(2));
    assert_eq!(identify(&tls, &good, &numbered(7), &[&good]), ADMITTED);

    // In a chain file the intermediate is a trust root, and its holders need not present it.
    let tls = Node::trusting(&[&revoked, &root]).with_crl(&root_crl).unwrap();
    assert_eq!(identify(&tls, &revoked, &numbered(1), &[]), refusal(7));
    assert!(tls.current().cas.last().unwrap().sibling_warning.as_ref().unwrap().contains("is a chain file"));
}

#[test]
fn a_root_does_not_admit_the_holders_of_a_partner_ca_whose_crl_is_unreadable() {
    let root = DevCa::root("Root").unwrap();
    let (issuing, node) = (root.intermediate("Issuing", 7).unwrap(), Node::trusting(&[&DevCa::new("CA").unwrap()]));
    for (name, text) in [("root", root.certificate_pem()), ("issuing", issuing.certificate_pem()), ("crl", "<html>")] {
        fs::write(node.0.path().join(name), text).unwrap();
    }
    let entry = "[[tls.client_cas]]\ncountries = ['NL']\nroles = ['partner']";
    let tls = node.open(&format!("{entry}\npath = 'issuing'\ncrl = 'crl'\n{entry}\npath = 'root'")).unwrap();
    let holder = Holder::client("partner", "NL", "police", "desk");
    assert_eq!(identify(&tls, &root, &holder, &[]), "NL/police/desk/partner");
    assert!(identify(&tls, &issuing, &holder, &[&issuing]).contains("are unusable on this node"));
}

#[test]
fn a_key_rollover_certificate_can_be_revoked() {
    let root = DevCa::root("Root").unwrap();
    let (revoked, good) = (root.intermediate("Root", 7).unwrap(), root.intermediate("Root", 8).unwrap());
    let crl = root.crl(&[7], SystemTime::now() + Duration::from_secs(60)).unwrap();
    let tls = Node::trusting(&[&root]).with_crl(crl).unwrap();
    assert_eq!(identify(&tls, &revoked, &numbered(1), &[&revoked]), "certificate 7 has been revoked by its CA");
    assert_eq!(identify(&tls, &good, &numbered(1), &[&good]), ADMITTED);
}

#[test]
fn a_ca_certificate_without_a_crl_is_reported_if_crls_are_used() {
    let without_crl = |tls: Result<NodeTls, String>| tls.unwrap().current().cas.last().unwrap().without_crl.clone();
    let due = SystemTime::now() + Duration::from_secs(60);
    // The second CA has a new name, or only a new key.
    for name in ["New", "Old"] {
        let (old, new) = (DevCa::new("Old").unwrap(), DevCa::new(name).unwrap());
        let node = Node::trusting(&[&old, &new]);
        let (old_crl, new_crl) = (old.crl(&[], due).unwrap(), new.crl(&[], due).unwrap());
        assert!(without_crl(node.open("")).is_empty());
        let missing = without_crl(node.with_crl(&old_crl));
        assert!(missing.len() == 1 && missing[0].contains(name), "{missing:?}");
        assert!(without_crl(node.with_crl([old_crl, new_crl].concat())).is_empty());
    }
}

/// The documented CRL update relies on this check before it renames a download into place.
#[test]
fn a_failed_crl_download_is_refused() {
    let node = Node::trusting(&[&DevCa::new("CA").unwrap()]);
    for download in ["", "<html>Service Unavailable</html>"] {
        assert!(node.with_crl(download).unwrap_err().contains("holds no CRL"), "{download}");
    }
}
