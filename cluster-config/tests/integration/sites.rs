//! `alert-config generate`. A test of the operator's guide runs the generated cluster.

use std::{
    fs,
    path::PathBuf,
    sync::atomic::{AtomicU64, Ordering},
    time::{Duration, SystemTime},
};

use alert_cluster_config::{
    ClientConfig, Config, NodeConfig,
    dev_ca::{DevCa, Holder},
    dev_cluster::DevCluster,
    identity::{Issued, peer_identity},
    signing_request, sites,
    tls::NodeTls,
};
use rcgen::{CertificateSigningRequestParams, Issuer, KeyPair};
use rustls_pki_types::{CertificateDer, pem::PemObject};

const HOLDERS: &str = "node1, node2, node3, node4, operator, policy, auditor, bureau";
const BUREAU: &str = r#"{ name = "bureau", role = "bureau", authority = "nca" },"#;

struct Workspace(tempfile::TempDir);

impl Workspace {
    fn new() -> Self {
        let this = Self(tempfile::tempdir().unwrap());
        ["issuing-ca", "fr"].into_iter().for_each(|name| drop(DevCa::open_or_create(this.0.path(), name).unwrap()));
        fs::write(this.path("s3-credentials"), "secret").unwrap();
        this
    }

    /// The sample, generated.
    fn in_service() -> Self {
        let this = Self::new();
        this.generate("", "").unwrap();
        HOLDERS.split(", ").for_each(|name| this.sign(name, "issuing-ca"));
        this.generate("", "").unwrap();
        this
    }

    fn delete(&self, name: &str) {
        fs::remove_file(self.path("out").join(name)).unwrap();
    }

    /// Edits the record that `error` names.
    fn confirm(&self, error: &str, identity: &str) {
        assert!(error.contains(&format!("first line to 'Admitted as {identity}'")), "{error}");
        let file = error.split(' ').find(|it| it.contains("/issued/")).unwrap();
        fs::write(file, format!("Admitted as {identity}\r\n{}", self.read(file).split_once('\n').unwrap().1)).unwrap();
    }

    /// The role that the generated nodes give a certificate.
    fn role_of(&self, pem: &str) -> Option<String> {
        let config = NodeConfig::load(&self.path("out/nodes/node1/node.toml")).unwrap();
        let chain = [CertificateDer::from_pem_slice(pem.as_bytes()).unwrap()];
        peer_identity(&chain, &NodeTls::open(&config).unwrap().current().client_anchors).ok().map(|it| it.role)
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap()
    }

    /// Uses the sample with all its nodes and callers, and with one replacement.
    fn generate(&self, from: &str, to: &str) -> Result<String, String> {
        let text = sites::SAMPLE.replace("_recipients = []", "_recipients = ['age1b']").replace("# {", "{");
        let text = String::from_iter(
            text.split_inclusive('\n').filter(|line| !line.contains("dover") && !line.contains("hull")),
        );
        let text = text.replace("\nown_keys", "\n# own_keys");
        let text = text.replace("recipients = []", "recipients = ['age1a']");
        fs::write(self.path("sites.toml"), text.replacen(from, to, 1)).unwrap();
        sites::generate(&self.path("sites.toml"), &self.path("out")).map_err(|error| error.to_string())
    }

    fn sign(&self, name: &str, ca: &str) {
        static NEXT: AtomicU64 = AtomicU64::new(100);
        self.sign_as(name, ca, NEXT.fetch_add(1, Ordering::Relaxed));
    }

    fn issuer(&self, ca: &str) -> Issuer<'static, KeyPair> {
        let key = KeyPair::from_pem(&self.read(&format!("{ca}.key"))).unwrap();
        Issuer::from_ca_cert_pem(&self.read(&format!("{ca}.pem")), key).unwrap()
    }

    fn sign_as(&self, name: &str, ca: &str, serial: u64) {
        let issuer = self.issuer(ca);
        let mut request =
            CertificateSigningRequestParams::from_pem(&self.read(&format!("out/requests/{name}.csr"))).unwrap();
        request.params.serial_number = Some(serial.into());
        fs::write(self.path(&format!("out/signed/{name}.pem")), request.signed_by(&issuer).unwrap().pem()).unwrap();
    }
}

#[test]
fn a_wrong_description_is_explained_before_anything_is_written() {
    let workspace = Workspace::new();
    fs::write(workspace.path("both.pem"), workspace.read("issuing-ca.pem") + &workspace.read("issuing-ca.key"))
        .unwrap();
    fs::write(
        workspace.path("officers.toml"),
        "rules = [{ callers = 'GB/*/*', roles = ['bureau'], officer = 'staff' }]",
    )
    .unwrap();
    for (from, to, expected) in [
        ("issuing-ca.pem", "both.pem", "holds a private key"),
        ("# officer_policy", "officer_policy", "rule 1: officer is 'staff'"),
        ("role = \"bureau\"", "role = 'bureau', subject = ['OU=Control Room']", "also matches 'control-room'"),
        ("Room\"] },", "Room\", 'CN=a'] }, { name = 'b', role = 'operator', subject = ['CN=a'] },", "narrow it"),
        (BUREAU, "{ name = 'b', role = 'bureau', ca = 'fr.pem', crl = 'fr.crl' },", "the same crl"),
        (BUREAU, "{ name = 'b', role = 'bureau', deny_serials = ['1'] },", "cluster_deny_serials"),
        ("id = 2", "id = 1", "node id 1 is used twice"),
        ("alerts2", "ALERTS1", "is used twice"),
        ("alerts2.example", "alerts2.example:7100", "not a host name"),
        ("{ id = 2", "#", "three voters"),
        ("name = \"policy\"", "name = '../policy'", "needs a name"),
        ("role = \"policy\"", "role = 'police'", "police"),
        ("ca = \"fr.pem\",", "", "needs its own ca"),
        ("fr.pem", "absent.pem", "absent.pem"),
        ("'age1a'", "", "backup.recipients"),
        ("s3://alert", "alert", "absolute path"),
        ("# [chart]", "[chart]", "either"),
        ("# [chart]", "[settings.node]\nid = 1", "follows from the description"),
        ("# [chart]", "[settings.raft]\nround_trip = 1", "raft.round_trip"),
    ] {
        let error = workspace.generate(from, to).unwrap_err();
        assert!(error.contains(expected) && !workspace.path("out").exists(), "{to}: {error}");
    }
}

#[test]
fn only_fitting_certificates_give_files_and_no_key_is_replaced() {
    let workspace = Workspace::new();
    assert!(workspace.generate("", "").unwrap().contains(HOLDERS));
    let keys = ["token", "node1"].map(|it| workspace.read(&format!("out/keys/{it}.key")));
    HOLDERS.split(", ").for_each(|name| workspace.sign(name, "issuing-ca"));
    for name in ["node2", "bureau"] {
        workspace.sign(name, "fr");
        assert!(workspace.generate("", "").unwrap_err().contains(name));
        workspace.sign(name, "issuing-ca");
    }
    assert!(workspace.generate("# load_balancer", "load_balancer").unwrap_err().contains("alerts.example"));
    assert!(!workspace.path("out/nodes").exists());

    workspace.generate("", "").unwrap();
    assert_eq!(["token", "node"].map(|it| workspace.read(&format!("out/nodes/node1/tls/{it}.key"))), keys);
    assert!(workspace.read("out/nodes/node4/node.options").contains("--require-mounts=/var/lib/alertstore\n"));
    let tls =
        NodeTls::open(&NodeConfig::load(&workspace.path("out/nodes/node1/node.toml")).unwrap()).unwrap().current();
    let admits = |name| {
        let issued = DevCa::open_or_create(workspace.0.path(), "fr")
            .unwrap()
            .issue(&Holder::client("partner", "FR", "police", name));
        peer_identity(&[issued.unwrap().certificate()], &tls.client_anchors).is_ok()
    };
    assert_eq!(["gate", "other"].map(admits), [true, false]);
    fs::write(workspace.path("out/callers/france/client.key"), "its own").unwrap();
    assert!(workspace.generate("{ id = 4", "#").unwrap().contains("shut out node4"));
    assert_eq!(workspace.read("out/callers/france/client.key"), "its own");
    assert!(!workspace.read("out/callers/france/client.toml").contains("alerts4"));
    assert!(
        !workspace.path("out/nodes/node4").exists() && !workspace.read("out/nodes/node1/node.toml").contains("node:4")
    );

    workspace.confirm(&workspace.generate("", "").unwrap_err(), "GB/home-office/node4 (node)");
    workspace.generate("", "").unwrap();
    assert!(workspace.generate(", subject = [\"CN=gate\"]", "").unwrap_err().contains("france/client.key"));

    for (from, to) in [("uk-alerts", "other"), ("GB", "IE")] {
        assert!(workspace.generate(from, to).unwrap_err().contains("choose another --out"));
    }
    fs::remove_file(workspace.path("out/keys/token.key")).unwrap();
    assert!(workspace.generate("", "").unwrap_err().contains("token.key"));
}

#[test]
fn the_chart_gets_the_name_of_its_service_and_restarts_its_pods_for_another_policy() {
    let workspace = Workspace::new();
    let generate = |voters, officer| {
        let policy = format!("rules = [{{ callers = 'GB/*/*', roles = ['bureau'], officer = '{officer}' }}]");
        fs::write(workspace.path("officers.toml"), policy).unwrap();
        let text = format!(
            "cluster_id = 'uk'\ncountry = 'GB'\nauthority = 'nca'\nca = 'issuing-ca.pem'\nchart.voters = {voters}
             officer_policy = 'officers.toml'
             callers = [{{ name = 'a', role = 'operator' }}, {{ name = 'b', role = 'bureau' }}]
             [settings.backup]\nstore = 's3://a/b'\nrecipients = ['age1a']
             s3_endpoint = 'https://s3.example'\ns3_credentials_file = 's3-credentials'"
        );
        fs::write(workspace.path("sites.toml"), text).unwrap();
        sites::generate(&workspace.path("sites.toml"), &workspace.path("out")).map_err(|error| error.to_string())
    };
    assert!(generate(4, "claimed").unwrap_err().contains("3, 5 or 7"));
    generate(3, "claimed").unwrap();
    let request = CertificateSigningRequestParams::from_pem(&workspace.read("out/requests/store-2.csr")).unwrap();
    let service = rcgen::SanType::DnsName("store.alerts.svc.cluster.local".try_into().unwrap());
    assert!(request.params.subject_alt_names.contains(&service));
    ["store-1", "store-2", "store-3", "a", "b"].into_iter().for_each(|name| workspace.sign(name, "issuing-ca"));
    let [first, same, changed] = ["claimed", "claimed", "certificate"].map(|officer| {
        generate(3, officer).unwrap();
        workspace.read("out/chart/values.json")
    });
    assert!(first == same && first != changed);
}

#[test]
fn no_description_gives_an_issued_certificate_another_identity() {
    let workspace = Workspace::in_service();
    let before = workspace.read("out/nodes/node1/node.toml");
    for (to, identity) in [
        ("{ name = 'bureau', role = 'operator', authority = 'nca' },", "GB/nca/bureau (operator)"),
        ("{ name = 'bureau', role = 'bureau', authority = 'met' },", "GB/met/bureau (bureau)"),
        ("{ name = 'all', role = 'search', subject = ['O=nca'] },", "GB/home-office/bureau.uk-alerts (search)"),
        ("{ name = 'all', role = 'search', subject = ['C=GB'] },", "GB/home-office/bureau.uk-alerts (search)"),
    ] {
        let error = workspace.generate(BUREAU, to).unwrap_err();
        assert!(error.contains(&format!("as GB/nca/bureau (bureau), and would become {identity}")), "{error}");
        assert_eq!(workspace.read("out/nodes/node1/node.toml"), before);
    }
    let operators = format!("{BUREAU} {{ name = 'all', role = 'operator', subject = ['O=nca'] }},");
    assert!(workspace.generate(BUREAU, &operators).unwrap_err().contains("narrow any operator's subject"));

    let demote = || workspace.generate("role = \"bureau\"", "role = 'search'");
    workspace.confirm(&demote().unwrap_err(), "GB/nca/bureau (search)");
    demote().unwrap();
    assert_eq!(workspace.role_of(&workspace.read("out/signed/bureau.pem")).unwrap(), "search");
}

#[test]
fn a_reused_name_needs_a_new_key_and_the_denial_of_every_earlier_certificate() {
    let workspace = Workspace::in_service();
    let certificate = || workspace.read("out/signed/bureau.pem");
    let reissue = || {
        workspace.delete("keys/bureau.key");
        workspace.generate("", "").unwrap();
        workspace.sign("bureau", "issuing-ca");
        workspace.generate("", "")
    };
    let first = certificate();
    workspace.delete("signed/bureau.pem");
    assert_eq!(reissue().unwrap().matches("is still valid").count(), 1);
    let old = [first, certificate()];
    assert!(old.iter().all(|it| workspace.role_of(it).is_some()), "a renewal locks nobody out");

    workspace.delete("signed/bureau.pem");
    workspace.generate(BUREAU, "").unwrap();
    assert!(workspace.generate("", "").unwrap_err().contains("delete keys/bureau.key"));
    let error = reissue().unwrap_err();
    let serials = Vec::from_iter(error.split('"').skip(1).step_by(2));
    assert!(serials.len() == 2 && error.contains("to settings.tls.cluster_deny_serials"), "{error}");
    let deny =
        |serials| workspace.generate("# [chart]", &format!("[settings.tls]\ncluster_deny_serials = {serials:?}"));
    assert!(deny(&serials[..1]).unwrap_err().contains(serials[1]));
    deny(&serials).unwrap();
    assert!(old.iter().all(|it| workspace.role_of(it).is_none()) && workspace.role_of(&certificate()).is_some());
    assert!(workspace.generate("", "").unwrap_err().contains("last admitted as nobody"));
}

#[test]
fn a_callers_own_key_and_a_damaged_record_stop_the_generator() {
    let workspace = Workspace::in_service();
    let own = KeyPair::generate().unwrap().serialize_pem();
    workspace.generate(BUREAU, "{ name = 'bureau', role = 'bureau', subject = ['CN=own'] },").unwrap();
    fs::write(workspace.path("out/callers/bureau/client.key"), &own).unwrap();
    assert!(workspace.generate("", "").unwrap_err().contains("bureau/client.key"));
    assert_eq!(workspace.read("out/callers/bureau/client.key"), own);

    let mut files = workspace.path("out/issued").read_dir().unwrap().map(|it| it.unwrap().path());
    let record = files.find(|it| it.extension().unwrap() == "pem").unwrap();
    let text = fs::read_to_string(&record).unwrap();
    Issued::read(text.as_bytes()).expect("it can be revoked");
    for damaged in ["", &text[1..], &text[..20], &text[..200]] {
        fs::write(&record, damaged).unwrap();
        assert!(workspace.generate(BUREAU, "").unwrap_err().contains("restore this record"), "{damaged}");
    }
    fs::remove_dir_all(workspace.path("out/issued")).unwrap();
    fs::create_dir(workspace.path("out/issued")).unwrap();
    assert!(workspace.generate(BUREAU, "").unwrap_err().contains("restore this record"));
}

#[test]
fn revocations_stay_in_force_and_affect_only_their_own_ca() {
    let workspace = Workspace::in_service();
    let generate = |more: &str| workspace.generate(", subject = [\"CN=gate\"]", more);
    let reissue = |serial| {
        ["keys/france.key", "signed/france.pem"].into_iter().for_each(|it| workspace.delete(it));
        generate("").unwrap();
        workspace.sign_as("france", "fr", serial);
    };
    generate("").unwrap();
    workspace.sign_as("node1", "issuing-ca", 1);
    workspace.sign_as("france", "fr", 1);
    generate("").unwrap();
    let removed = workspace.read("out/signed/france.pem");
    workspace.generate("", "").unwrap();
    reissue(2);
    let error = generate("").unwrap_err();
    assert!(error.contains("add \"1@") && error.contains("the deny_serials of the caller 'france'"), "{error}");
    let denied = format!(", deny_serials = [{:?}]", error.split('"').nth(1).unwrap());
    generate(&denied).unwrap();
    assert_eq!(workspace.role_of(&removed), None);

    let ca = DevCa::open_or_create(workspace.0.path(), "fr").unwrap();
    fs::write(workspace.path("fr.crl"), ca.crl(&[1, 2], SystemTime::now() + Duration::from_secs(3600)).unwrap())
        .unwrap();
    workspace.sign_as("france", "fr", 3);
    assert!(generate(&denied).unwrap().contains("replace the key and revoke both"));
    assert!(generate(", crl = 'fr.crl'").unwrap_err().contains("the key of a revoked certificate"));
    reissue(4);
    generate(", crl = 'fr.crl'").unwrap();
    assert!(generate(", deny_serials = ['1', '2']").unwrap_err().contains("or is missing"));
}

#[test]
fn a_change_from_the_issuing_ca_to_its_root_readmits_nobody() {
    let workspace = Workspace::in_service();
    let (key, mut params) = (KeyPair::generate().unwrap(), rcgen::CertificateParams::default());
    params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    let issuing = params.signed_by(&key, &workspace.issuer("fr")).unwrap().pem();
    fs::write(workspace.path("sub.pem"), &issuing).unwrap();
    fs::write(workspace.path("sub.key"), key.serialize_pem()).unwrap();
    let generate = |ca| workspace.generate("\"fr.pem\", subject = [\"CN=gate\"]", ca);
    generate("'sub.pem'").unwrap();
    workspace.sign("france", "sub");
    generate("'sub.pem'").unwrap();
    workspace.generate("", "").unwrap();
    assert!(generate("'fr.pem', subject = ['O=police']").unwrap_err().contains("last admitted as nobody"));

    ["keys/france.key", "signed/france.pem"].into_iter().for_each(|it| workspace.delete(it));
    generate("'fr.pem'").unwrap();
    workspace.sign("france", "sub");
    fs::write(workspace.path("out/signed/france.pem"), workspace.read("out/signed/france.pem") + &issuing).unwrap();
    let error = generate("'fr.pem'").unwrap_err();
    assert!(error.contains("last admitted as nobody"), "{error}");
    let denied = format!("'fr.pem', deny_serials = [{:?}]", error.split('"').nth(1).unwrap());
    generate(&denied).unwrap();
}

#[test]
fn callers_get_pem_files_that_start_with_their_own_certificate() {
    let workspace = Workspace::in_service();
    let [ca, bureau, policy] =
        ["issuing-ca.pem", "out/signed/bureau.pem", "out/signed/policy.pem"].map(|it| workspace.read(it));
    let der = |pem: &str| CertificateDer::from_pem_slice(pem.as_bytes()).unwrap();
    fs::write(workspace.path("ca.cer"), der(&ca)).unwrap();
    fs::write(workspace.path("out/signed/bureau.pem"), der(&bureau)).unwrap();
    fs::write(workspace.path("out/signed/policy.pem"), ca.clone() + &policy).unwrap();
    workspace.generate("issuing-ca.pem", "ca.cer").unwrap();
    let written = ["bureau/client", "policy/client", "france/cluster-ca"]
        .map(|it| workspace.read(&format!("out/callers/{it}.pem")));
    assert_eq!(written, [bureau, policy + &ca, ca]);
}

#[test]
fn a_ca_file_that_trusts_sibling_cas_is_refused() {
    let (workspace, root) = (Workspace::in_service(), DevCa::root("root").unwrap());
    let chain = [root.intermediate("issuing", 2).unwrap().certificate_pem(), root.certificate_pem()].concat();
    fs::write(workspace.path("chain.pem"), chain).unwrap();
    assert!(!workspace.generate("", "").unwrap().contains("Warning"));
    assert_eq!(workspace.generate("fr.pem", "chain.pem").unwrap_err().matches("chain.pem: is a chain file").count(), 1);
}

#[test]
fn a_revoked_ca_is_still_reported_after_its_root_is_removed() {
    let (workspace, root) = (Workspace::in_service(), DevCa::root("root").unwrap());
    let crl = root.crl(&[2], SystemTime::now() + Duration::from_secs(3600)).unwrap();
    fs::write(workspace.path("root.pem"), root.certificate_pem().to_owned() + &crl).unwrap();
    fs::write(workspace.path("fr.pem"), root.intermediate("issuing", 2).unwrap().certificate_pem()).unwrap();
    for more in ["{ name = 'a', role = 'partner', country = 'FR', ca = 'root.pem', subject = ['CN=a'] },", ""] {
        let report = workspace.generate(BUREAU, &format!("{BUREAU} {more}")).unwrap();
        assert!(report.contains("or one above it is revoked"), "{report}");
    }
}

#[test]
fn a_partners_ca_gets_no_rights_from_the_national_ca_above_it() {
    let workspace = Workspace::in_service();
    let [_, national, partner] = crate::crl_model::three_tiers(workspace.0.path());
    fs::rename(workspace.path("bottom.pem"), workspace.path("partner.pem")).unwrap();
    let callers = "{ name = 'gb', role = 'search', ca = 'middle.pem', subject = ['CN=desk'] },
        { name = 'de', role = 'partner', country = 'DE', authority = 'bka', ca = 'partner.pem', subject = ['CN=de'] },";
    workspace.generate(BUREAU, &[BUREAU, callers].concat()).unwrap();
    let tls = NodeTls::open(&NodeConfig::load(&workspace.path("out/nodes/node1/node.toml")).unwrap()).unwrap();
    assert_eq!([&national, &partner].map(|ca| crate::intermediates::admits(&tls, "GB", 1, ca, &[ca])), [true, false]);
}

#[test]
fn a_partners_ca_under_the_cluster_ca_or_left_under_a_root_is_refused() {
    let (workspace, root) = (Workspace::in_service(), DevCa::root("root").unwrap());
    let mut params = rcgen::CertificateParams::default();
    params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    let below = params.signed_by(&KeyPair::generate().unwrap(), &workspace.issuer("issuing-ca")).unwrap();
    fs::write(workspace.path("below.pem"), below.pem()).unwrap();
    assert!(workspace.generate("fr.pem", "below.pem").unwrap_err().contains("the rights of the CA 'cluster'"));

    fs::write(workspace.path("root.pem"), root.certificate_pem()).unwrap();
    fs::write(workspace.path("de.pem"), root.intermediate("issuing", 2).unwrap().certificate_pem()).unwrap();
    let generate = |denied: &str, partner: &str| {
        let national = format!("{{ name = 'gb', role = 'search', ca = 'root.pem', subject = ['CN=gb']{denied} }},");
        workspace.generate(BUREAU, &[BUREAU, &national, partner].concat())
    };
    generate("", "{ name = 'de', role = 'partner', country = 'DE', ca = 'de.pem', subject = ['CN=de'] },").unwrap();
    let error = generate("", "").unwrap_err();
    assert!(error.contains("a former CA of DE") && error.contains("\"02@root\"") && !error.contains("{}"), "{error}");
    assert!(!generate(", deny_serials = ['02@root']", "").unwrap().contains("Warning"));
}

#[test]
fn partners_are_ordered_by_ancestry_whatever_their_files_are_called() {
    let workspace = Workspace::in_service();
    let tiers = crate::crl_model::three_tiers(workspace.0.path());
    let other_root = DevCa::root("other").unwrap();
    for (name, ca) in ["a", "b", "c"].iter().zip(&tiers) {
        // The last partner is rotating from a root of its own.
        let former = if *name == "c" { other_root.certificate_pem() } else { "" };
        fs::write(workspace.path(&format!("{name}.pem")), [former, ca.certificate_pem()].concat()).unwrap();
    }
    let callers = [("a", "NL"), ("b", "BE"), ("c", "LU")].map(|(name, country)| {
        format!(
            "{{ name = '{name}', role = 'partner', country = '{country}', ca = '{name}.pem', subject = ['CN=a'] }},"
        )
    });
    workspace.generate(BUREAU, &[BUREAU, &callers.concat()].concat()).unwrap();
    let config = NodeConfig::load(&workspace.path("out/nodes/node1/node.toml")).unwrap();
    let countries = config.tls.client_cas.iter().map(|it| it.countries.concat());
    assert_eq!(Vec::from_iter(countries.filter(|it| it != "FR")), ["LU", "BE", "NL", "GB"]);
}

#[test]
fn with_the_key_of_the_ca_one_run_writes_everything() {
    let workspace = Workspace::new();
    workspace.generate("# proxy", "proxy").unwrap();
    let sign_with =
        |key| sites::generate_and_sign(&workspace.path("sites.toml"), &workspace.path("out"), &[workspace.path(key)]);
    assert!(sign_with("fr.key").unwrap_err().to_string().contains("not the key of a CA that must sign"));
    assert!(!sign_with("issuing-ca.key").unwrap().contains("Warning"));
    assert_eq!(workspace.role_of(&workspace.read("out/callers/bureau/client.pem")).unwrap(), "bureau");
    assert!(workspace.read("out/nodes/node1/sites.conf").contains("Environment=HTTPS_PROXY=http://proxy.example:3128"));
    assert!(workspace.read("out/nodes/node1/node.options").contains("--caller-roles=search,search-open,partner\n"));
    assert!(workspace.generate("'age1b'", "'age1a'").unwrap().contains("a key that also opens the backups"));
}

#[test]
fn holders_make_their_own_keys_and_renew_with_the_same_command() {
    let workspace = Workspace::new();
    workspace.generate("# own_keys", "own_keys").unwrap();
    let keys = std::process::Command::new("grep").args(["-rl", "PRIVATE KEY"]).arg(workspace.path("out")).output();
    assert_eq!(keys.unwrap().stdout, b"");
    let sign = |directory: &str, stem: &str, wants_new_key| {
        signing_request::write(&workspace.path(directory), wants_new_key).unwrap();
        let request = CertificateSigningRequestParams::from_pem(&workspace.read(&format!("{directory}/{stem}.csr")));
        let pem = request.unwrap().signed_by(&workspace.issuer("issuing-ca")).unwrap().pem();
        fs::write(workspace.path(&format!("{directory}/{stem}.pem")), &pem).unwrap();
        pem
    };
    sign("out/nodes/node1", "tls/node", false);
    let (bureau, key) = ("out/callers/bureau", || workspace.read("out/callers/bureau/client.key"));
    assert_eq!(workspace.role_of(&sign(bureau, "client", false)).unwrap(), "bureau");
    let first_key = key();
    for wants_new_key in [false, true] {
        assert_eq!(workspace.role_of(&sign(bureau, "client", wants_new_key)).unwrap(), "bureau");
        assert_eq!((key(), workspace.path(bureau).join("client.key.new").exists()), (first_key.clone(), wants_new_key));
    }

    assert!(workspace.generate("# own_keys", "own_keys").unwrap_err().contains("node.key would be deleted"));
    fs::remove_dir_all(workspace.path("out/nodes")).unwrap();
    let text = workspace.read("sites.toml").replace("role = \"bureau\"", "role = 'search'");
    fs::write(workspace.path("sites.toml"), text).unwrap();
    let error = sites::generate(&workspace.path("sites.toml"), &workspace.path("out")).unwrap_err().to_string();
    assert!(error.contains("every certificate of that name would become GB/nca/bureau (search)"), "{error}");
}

#[test]
fn the_ops_port_is_on_the_nodes_own_address_unless_it_names_another() {
    let workspace = Workspace::in_service();
    let own = r#"host = "alerts2.example", ops_host = "10.2.0.2", settings.storage.block_cache_mib = 64"#;
    workspace.generate(r#"host = "alerts2.example""#, own).unwrap();
    let [first, second] =
        [1, 2].map(|id| NodeConfig::load(&workspace.path(&format!("out/nodes/node{id}/node.toml"))).unwrap());
    assert_eq!([first.listen.ops, second.listen.ops], ["alerts1.example:7102", "10.2.0.2:7102"]);
    assert_eq!([first.storage.block_cache_mib, second.storage.block_cache_mib], [512, 64]);
    let error = workspace.generate(r#"host = "alerts2.example""#, &own.replace("storage", "raft")).unwrap_err();
    assert!(error.contains("a node's own settings take only"), "{error}");
}

#[test]
fn the_load_balancers_file_has_every_node_but_a_replica_at_a_site_of_its_own() {
    let workspace = Workspace::new();
    workspace.generate("# load_balancer", "load_balancer").unwrap();
    HOLDERS.split(", ").for_each(|name| workspace.sign(name, "issuing-ca"));
    assert!(workspace.generate("# load_balancer", "load_balancer").unwrap().contains("haproxy.cfg"));
    let file = workspace.read("out/haproxy.cfg");
    for node in 1..=4 {
        let config = NodeConfig::load(&workspace.path(&format!("out/nodes/node{node}/node.toml"))).unwrap();
        let line = format!(
            "server node{node} {} check port {}",
            config.client_address(),
            config.listen.ops.rsplit_once(':').unwrap().1
        );
        assert!(file.contains(&line), "{line}\n{file}");
    }
    let moved = workspace.read("sites.toml").replace(r#"id = 4, site = "lon""#, r#"id = 4, site = "dover""#);
    let generate = |site: &str| {
        let text = moved.replace(r#"role = "bureau","#, &format!("role = 'bureau', site = '{site}',"));
        fs::write(workspace.path("sites.toml"), text).unwrap();
        sites::generate(&workspace.path("sites.toml"), &workspace.path("out"))
    };
    assert!(generate("calais").unwrap_err().to_string().contains("has the site 'calais', which has no node"));
    generate("dover").unwrap();
    let file = workspace.read("out/haproxy.cfg");
    assert!(file.contains("bind *:7105") && !file.contains("node4"), "{file}");
    let cluster = ClientConfig::load(&workspace.path("out/callers/bureau/client.toml")).unwrap().cluster;
    assert_eq!((cluster.data_centre.as_deref(), cluster.seeds.len()), (Some("dover"), 2));
    assert_eq!(cluster.seeds[0], "alerts4.example:7100");
}

#[test]
fn the_load_balancers_file_needs_no_name_to_resolve() {
    let workspace = Workspace::new();
    workspace.generate("# load_balancer", "load_balancer").unwrap();
    HOLDERS.split(", ").for_each(|name| workspace.sign(name, "issuing-ca"));
    workspace.generate("# load_balancer", "load_balancer").unwrap();
    assert!(workspace.read("out/haproxy.cfg").contains("default-server init-addr libc,none"));
    let named = r#"host = "alerts2.example", ops_host = "ops2.example""#;
    let text = workspace.read("sites.toml").replace(r#"host = "alerts2.example""#, named);
    fs::write(workspace.path("sites.toml"), text).unwrap();
    let error = sites::generate(&workspace.path("sites.toml"), &workspace.path("out")).unwrap_err();
    assert!(error.to_string().contains("each ops_host must be an IP address"), "{error}");
}

#[test]
fn the_shipped_load_balancer_file_is_that_of_a_development_cluster() {
    let (workspace, sites) = (Workspace::new(), ["lon", "man", "edi"].map(String::from));
    DevCluster { http: true, ..DevCluster::on_loopback(&workspace.path("dev"), 3, &sites, 7100) }.write().unwrap();
    assert_eq!(workspace.read("dev/haproxy.cfg"), include_str!("../../deploy/haproxy.cfg"));
}
