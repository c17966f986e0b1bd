//! The revocations of an intermediate CA stay in force while its root is trusted.

use std::{
    fs,
    time::{Duration, SystemTime},
};

use alert_cluster_config::{
    Config, NodeConfig,
    dev_ca::{DevCa, Holder},
    dev_cluster::DevCluster,
    identity::{CrlVersions, peer_identity},
    tls::NodeTls,
};

/// The issuing CA has the serial number 2, and has revoked 7.
struct Pki {
    directory: tempfile::TempDir,
    root: DevCa,
    issuing: DevCa,
}

fn role_in(country: &str) -> &'static str {
    if country == "GB" { "search" } else { "partner" }
}

fn crl(ca: &DevCa, serials: &[u64]) -> String {
    ca.crl(serials, SystemTime::now() + Duration::from_secs(3600)).unwrap()
}

fn admits(tls: &NodeTls, country: &str, serial: u64, issuer: &DevCa, sent: &[&DevCa]) -> bool {
    let holder = Holder { serial: Some(serial), ..Holder::client(role_in(country), country, "police", "desk") };
    let mut chain = vec![issuer.issue(&holder).unwrap().certificate()];
    chain.extend(sent.iter().map(|it| it.certificate()));
    peer_identity(&chain, &tls.current().client_anchors).is_ok()
}

impl Pki {
    fn new() -> Self {
        let (directory, root) = (tempfile::tempdir().unwrap(), DevCa::root("root").unwrap());
        DevCluster::on_loopback(directory.path(), 1, &["lon".into()], 7100).write().unwrap();
        let issuing = root.intermediate("issuing", 2).unwrap();
        let (of_root, of_issuing) = (crl(&root, &[]), crl(&issuing, &[7]));
        for (name, text) in [
            ("root.pem", root.certificate_pem()),
            ("issuing.pem", issuing.certificate_pem()),
            ("root.crl", &of_root),
            ("issuing.crl", &of_issuing),
            ("both.crl", &[&of_root, &of_issuing, issuing.certificate_pem()].concat()),
            ("retired.crl", &crl(&root, &[2])),
            ("later.crl", &crl(&root, &[9])),
        ] {
            fs::write(directory.path().join(name), text).unwrap();
        }
        Self { directory, root, issuing }
    }

    /// Each entry is a country, a CA and a CRL.
    fn config(&self, entries: &[[&str; 3]]) -> NodeConfig {
        let mut text = fs::read_to_string(self.directory.path().join("node1.toml")).unwrap();
        for [country, ca, crl] in entries {
            let keys = format!("countries = ['{country}']\nroles = ['{}']", role_in(country));
            text += &format!("\n[[tls.client_cas]]\npath = '{ca}.pem'\ncrl = '{crl}.crl'\n{keys}");
        }
        let path = self.directory.path().join("node.toml");
        fs::write(&path, text).unwrap();
        NodeConfig::load(&path).unwrap()
    }

    fn open(&self, entries: &[[&str; 3]]) -> NodeTls {
        NodeTls::open(&self.config(entries)).unwrap()
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.directory.path().join(name), text).unwrap();
    }

    /// For the serial numbers 7 and 8.
    fn admitted(&self, tls: &NodeTls, country: &str) -> [bool; 2] {
        [7, 8].map(|serial| admits(tls, country, serial, &self.issuing, &[&self.issuing, &self.root]))
    }
}

#[test]
fn a_root_cannot_drop_the_crl_of_its_issuing_ca() {
    let pki = Pki::new();
    for country in ["GB", "DE"] {
        for before in [[country, "root", "both"], [country, "issuing", "issuing"]] {
            let (running, after) = (pki.open(&[before]), pki.config(&[[country, "root", "root"]]));
            let (known, restarted) = (running.require_crls([].into()).unwrap(), NodeTls::open(&after).unwrap());
            let errors = [running.reload_with(&after.tls).err(), restarted.require_crls(known).err()];
            for (tls, error) in [&running, &restarted].into_iter().zip(errors) {
                assert_eq!(error.is_some(), country == "GB", "a partner affects only itself");
                assert!(error.is_some() || !pki.admitted(tls, country)[0]);
                let message = error.map_or(tls.current().faults().concat(), |it| it.to_string());
                assert!(message.contains("CN=issuing' is missing"), "{message}");
            }
            assert!(!pki.admitted(&running, country)[0]);
            running.reload_with(&pki.config(&[[country, "root", "both"]]).tls).unwrap();
            assert_eq!(pki.admitted(&running, country), [false, true]);
        }
    }
}

#[test]
fn a_root_needs_no_crl_of_a_retired_or_foreign_ca() {
    let pki = Pki::new();
    let mut denied = pki.config(&[["GB", "root", "root"]]);
    let mut denied_anywhere = denied.clone();
    denied_anywhere.tls.deny_serials = vec!["02".into()];
    denied.tls.client_cas.last_mut().unwrap().deny_serials = Some(vec!["2@root".into()]);
    for (before, after) in [
        (["GB", "root", "both"], pki.config(&[["GB", "root", "retired"]])),
        (["GB", "root", "both"], denied),
        (["GB", "root", "both"], denied_anywhere),
        (["GB", "root", "both"], pki.config(&[])),
        (["DE", "issuing", "issuing"], pki.config(&[["GB", "root", "root"]])),
    ] {
        let tls = pki.open(&[before]);
        tls.reload_with(&after.tls).unwrap();
        assert_eq!(pki.admitted(&tls, before[0]), [false; 2]);
    }
}

#[test]
fn a_holder_cannot_avoid_its_cas_entry_through_that_of_the_root() {
    let pki = Pki::new();
    for country in ["GB", "DE"] {
        let (root, issuing) = ([country, "root", "root"], [country, "issuing", "issuing"]);
        let tls = pki.open(&[]);
        for entries in [[root, issuing], [issuing, root]] {
            tls.reload_with(&pki.config(&entries).tls).unwrap();
            assert_eq!((pki.admitted(&tls, country), tls.current().faults()), ([false, true], &[][..]));
            let mut config = pki.config(&entries);
            let own = config.tls.client_cas.iter_mut().find(|it| it.path.ends_with("issuing.pem"));
            own.unwrap().deny_serials = Some(vec!["8".into()]);
            tls.reload_with(&config.tls).unwrap();
            assert_eq!(pki.admitted(&tls, country), [false; 2]);
        }
    }
}

#[test]
fn the_crl_versions_of_release_0_3_0_get_their_issuers() {
    let pki = Pki::new();
    let start = |crl, stored| pki.open(&[["GB", "root", crl]]).require_crls(stored);
    let versions = start("both", [].into()).unwrap().into_iter();
    let released: CrlVersions =
        versions.filter_map(|(scope, it)| Some((scope, it.split_once(" issued")?.0.into()))).collect();
    start("root", released.clone()).expect("an upgrade stops no node");
    assert!(start("root", start("both", released).unwrap()).is_err());
}

#[test]
fn a_partners_lost_or_bad_crl_holds_back_no_other_revocation() {
    let (root, issuing) = (["DE", "root", "later"], ["DE", "issuing", "issuing"]);
    for (after, admitted) in [(&[root][..], [false; 2]), (&[root, issuing], [false, true])] {
        let pki = Pki::new();
        let tls = pki.open(&[["DE", "root", "root"], issuing]);
        pki.write("issuing.crl", "<html>");
        tls.reload_with(&pki.config(after).tls).unwrap();
        assert_eq!([9, 10].map(|serial| admits(&tls, "DE", serial, &pki.root, &[])), [false, true]);
        assert_eq!((pki.admitted(&tls, "DE"), tls.current().faults().len()), (admitted, 1));
        let restarted = pki.open(after);
        restarted.require_crls(tls.require_crls([].into()).unwrap()).unwrap();
        assert_eq!((pki.admitted(&restarted, "DE"), restarted.current().faults().len()), ([false; 2], 1));
    }
}

#[test]
fn only_the_true_issuer_revokes_a_ca_that_has_its_own_entry() {
    let (pki, namesake) = (Pki::new(), DevCa::root("root").unwrap());
    pki.write("namesake.pem", namesake.certificate_pem());
    pki.write("namesake.crl", &crl(&namesake, &[2]));
    for country in ["GB", "DE"] {
        for (ca, crl, expected) in [("root", "root", true), ("root", "retired", false), ("namesake", "namesake", true)]
        {
            let tls = pki.open(&[["GB", "issuing", "issuing"], [country, ca, crl]]);
            assert_eq!(admits(&tls, "GB", 8, &pki.issuing, &[]), expected, "{country} {crl}");
            assert_eq!(tls.current().revoked_cas().is_empty(), expected);
        }
    }
}

#[test]
fn an_issuing_cas_entry_gets_its_crl_from_that_of_the_root() {
    let pki = Pki::new();
    let mut config = pki.config(&[["GB", "root", "both"], ["GB", "issuing", "issuing"]]);
    config.tls.client_cas.last_mut().unwrap().crl = None;
    let tls = NodeTls::open(&config).unwrap();
    tls.require_crls(pki.open(&[["GB", "root", "both"]]).require_crls([].into()).unwrap()).unwrap();
    assert_eq!([7, 8].map(|serial| admits(&tls, "GB", serial, &pki.issuing, &[])), [false, true]);
}

#[test]
fn the_later_of_two_copies_of_a_crl_applies_and_cannot_be_withdrawn() {
    for (above, below) in [("GB", "GB"), ("DE", "DE"), ("DE", "NL"), ("GB", "DE")] {
        let (pki, entries) = (Pki::new(), [[above, "root", "both"], [below, "issuing", "issuing"]]);
        let running = pki.open(&entries);
        pki.write("issuing.crl", &crl(&pki.issuing, &[7, 8]));
        running.reload().unwrap();
        let restarted = pki.open(&entries);
        restarted.require_crls(running.require_crls([].into()).unwrap()).unwrap();
        for tls in [running, restarted] {
            assert_eq!([8, 9].map(|serial| admits(&tls, above, serial, &pki.issuing, &[&pki.issuing])), [false, true]);
            assert!(tls.current().faults().is_empty());
            assert_eq!(tls.reload_with(&pki.config(&entries[..1]).tls).is_err(), above == "GB");
            assert_eq!(pki.admitted(&tls, above), [false; 2]);
        }
    }
}

#[test]
fn a_national_entrys_crl_also_guards_the_raft_port() {
    let pki = Pki::new();
    let cluster_ca = fs::read_to_string(pki.directory.path().join("ca/cluster.pem")).unwrap();
    pki.write("ca/cluster.pem", &(cluster_ca + pki.root.certificate_pem()));
    let tls = pki.open(&[["GB", "issuing", "issuing"]]);
    assert!(tls.reload_with(&pki.config(&[]).tls).unwrap_err().to_string().contains("CN=issuing' is missing"));
    let is_node = |serial| {
        let holder = Holder { serial: Some(serial), ..Holder::node(2, "node2", "met", &["127.0.0.1"]) };
        let chain = [pki.issuing.issue(&holder).unwrap().certificate(), pki.issuing.certificate()];
        peer_identity(&chain, &tls.current().raft_anchors).is_ok()
    };
    assert_eq!([7, 8].map(is_node), [false, true]);
}

#[test]
fn a_revoked_ca_stays_revoked_without_its_root_until_a_later_crl_releases_it() {
    let (pki, issuing) = (Pki::new(), ["DE", "issuing", "issuing"]);
    let mut stored = CrlVersions::new();
    for (text, expected) in
        [(crl(&pki.root, &[2]), false), (crl(&pki.root, &[3, 4]), true), (crl(&pki.root, &[2, 3, 4]), false)]
    {
        for text in [&text, "<html>", &crl(&pki.root, &[])] {
            pki.write("root.crl", text);
            let tls = pki.open(&[["DE", "root", "root"], issuing]);
            stored = tls.require_crls(stored).unwrap();
            assert_eq!(admits(&tls, "DE", 8, &pki.issuing, &[]), expected);
            tls.reload_with(&pki.config(&[issuing]).tls).unwrap();
            assert_eq!(admits(&tls, "DE", 8, &pki.issuing, &[]), expected);
        }
    }
}

#[test]
fn other_certificates_for_a_cas_key_do_not_change_its_state() {
    let (pki, key) = (Pki::new(), rcgen::KeyPair::generate().unwrap());
    let above = DevCa::open_or_create(pki.directory.path(), "above").unwrap();
    let signer = rcgen::KeyPair::from_pem(&fs::read_to_string(pki.directory.path().join("above.key")).unwrap());
    let issuer = rcgen::Issuer::from_ca_cert_pem(above.certificate_pem(), signer.unwrap()).unwrap();
    let mut params = rcgen::CertificateParams::default();
    params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    let self_signed = params.self_signed(&key).unwrap().pem();
    let [expired, revoked] = [(1_u64, 2000), (2, 4000)].map(|(serial, year)| {
        (params.serial_number, params.not_after) = (Some(serial.into()), rcgen::date_time_ymd(year, 1, 1));
        params.signed_by(&key, &issuer).unwrap().pem()
    });
    pki.write("above.crl", &(crl(&above, &[2]) + &expired + &revoked));
    for (trusted, count) in [(revoked, 1), (self_signed, 0)] {
        pki.write("below.pem", &trusted);
        let mut config = pki.config(&[["GB", "above", "above"], ["GB", "below", "none"]]);
        config.tls.client_cas.last_mut().unwrap().crl = None;
        assert_eq!(NodeTls::open(&config).unwrap().current().revoked_cas().len(), count);
    }
}
