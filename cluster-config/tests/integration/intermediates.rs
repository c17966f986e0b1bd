//! The revocations of an intermediate CA stay in force while its root is trusted.

use std::{
    fs,
    path::Path,
    time::{Duration, SystemTime},
};

use alert_cluster_config::{
    Config, NodeConfig,
    dev_ca::{DevCa, Holder},
    dev_cluster::DevCluster,
    identity::{CrlVersions, peer_identity},
    tls::NodeTls,
};
use rustls_pki_types::{CertificateDer, UnixTime, pem::PemObject};

/// The issuing CA has the serial number 2, and has revoked 7.
pub(crate) struct Pki {
    pub directory: tempfile::TempDir,
    pub root: DevCa,
    pub issuing: DevCa,
}

fn role_in(country: &str) -> &'static str {
    if country == "GB" { "search" } else { "partner" }
}

pub(crate) fn crl(ca: &DevCa, serials: &[u64]) -> String {
    ca.crl(serials, SystemTime::now() + Duration::from_secs(3600)).unwrap()
}

pub(crate) fn admits(tls: &NodeTls, country: &str, serial: u64, issuer: &DevCa, sent: &[&DevCa]) -> bool {
    let holder = Holder { serial: Some(serial), ..Holder::client(role_in(country), country, "police", "desk") };
    let mut chain = vec![issuer.issue(&holder).unwrap().certificate()];
    chain.extend(sent.iter().map(|it| it.certificate()));
    peer_identity(&chain, &tls.current().client_anchors).is_ok()
}

impl Pki {
    pub fn new() -> Self {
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
    pub fn config(&self, entries: &[[&str; 3]]) -> NodeConfig {
        let mut text = fs::read_to_string(self.directory.path().join("node1.toml")).unwrap();
        for [country, ca, crl] in entries {
            let keys = format!("countries = ['{country}']\nroles = ['{}']", role_in(country));
            text += &format!("\n[[tls.client_cas]]\npath = '{ca}.pem'\ncrl = '{crl}.crl'\n{keys}");
        }
        let path = self.directory.path().join("node.toml");
        fs::write(&path, text).unwrap();
        NodeConfig::load(&path).unwrap()
    }

    pub fn open(&self, entries: &[[&str; 3]]) -> NodeTls {
        NodeTls::open(&self.config(entries)).unwrap()
    }

    pub fn restart(&self, running: &NodeTls, entries: &[[&str; 3]]) -> NodeTls {
        let restarted = self.open(entries);
        restarted.require_crls(running.require_crls([].into()).unwrap()).unwrap();
        restarted
    }

    pub fn write(&self, name: &str, text: &str) {
        fs::write(self.directory.path().join(name), text).unwrap();
    }

    /// For the serial numbers 7 and 8.
    pub fn admitted(&self, tls: &NodeTls, country: &str) -> [bool; 2] {
        [7, 8].map(|serial| admits(tls, country, serial, &self.issuing, &[&self.issuing, &self.root]))
    }
}

#[test]
fn a_dropped_crl_of_an_issuing_ca_stays_in_force_and_is_reported() {
    let pki = Pki::new();
    for country in ["GB", "DE"] {
        for before in [[country, "root", "both"], [country, "issuing", "issuing"], ["NL", "issuing", "issuing"]] {
            let (running, after) = (pki.open(&[before]), [[country, "root", "root"]]);
            running.reload_with(&pki.config(&after).tls).unwrap();
            for tls in [pki.restart(&running, &after), running] {
                assert_eq!(pki.admitted(&tls, country), [false, true]);
                assert!(tls.current().warnings().concat().contains("CN=issuing' is missing"));
                tls.reload_with(&pki.config(&[[country, "root", "both"]]).tls).unwrap();
                assert_eq!(pki.admitted(&tls, country), [false, true]);
                let warnings = tls.current().warnings();
                assert_eq!(warnings.len(), usize::from(before[0] == "NL"));
                assert!(warnings.iter().all(|it| it.contains("a former CA of NL")), "{warnings:?}");
            }
        }
    }
}

#[test]
fn a_stored_crl_does_not_apply_to_the_successor_of_a_retired_ca() {
    let pki = Pki::new();
    let tls = pki.restart(&pki.open(&[["GB", "root", "both"]]), &[["GB", "root", "retired"]]);
    let successor = pki.root.intermediate("issuing", 3).unwrap();
    assert!(admits(&tls, "GB", 7, &successor, &[&successor]));
}

#[test]
fn a_root_needs_no_crl_of_a_retired_ca() {
    let pki = Pki::new();
    let mut denied = pki.config(&[["GB", "root", "root"]]);
    let mut denied_anywhere = denied.clone();
    denied_anywhere.tls.deny_serials = vec!["02".into()];
    denied.tls.client_cas.last_mut().unwrap().deny_serials = Some(vec!["2@root".into()]);
    for after in [pki.config(&[["GB", "root", "retired"]]), denied, denied_anywhere, pki.config(&[])] {
        let tls = pki.open(&[["GB", "root", "both"]]);
        tls.reload_with(&after.tls).unwrap();
        assert_eq!((pki.admitted(&tls, "GB"), tls.current().warnings()), ([false; 2], vec![]));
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
fn the_crl_versions_of_release_0_3_0_get_their_content() {
    let pki = Pki::new();
    let start = |crl, stored| pki.open(&[["GB", "root", crl]]).require_crls(stored);
    let versions = start("both", [].into()).unwrap().into_iter().filter(|it| it.0.contains('#'));
    let released: CrlVersions =
        versions.filter_map(|(scope, it)| Some((scope, it.split_once(" issued")?.0.into()))).collect();
    start("root", released.clone()).expect("an upgrade stops no node");
    pki.write("earlier.crl", &(crl(&pki.root, &[]) + &crl(&pki.issuing, &[]) + pki.issuing.certificate_pem()));
    assert!(start("earlier", released.clone()).is_err());
    let tls = pki.open(&[["GB", "root", "root"]]);
    tls.require_crls(start("both", released).unwrap()).unwrap();
    assert_eq!(pki.admitted(&tls, "GB"), [false, true]);
}

#[test]
fn a_partners_lost_or_bad_crl_holds_back_no_other_revocation() {
    let (root, issuing) = (["DE", "root", "later"], ["DE", "issuing", "issuing"]);
    for (after, faults) in [(&[root][..], 0), (&[root, issuing], 1)] {
        let pki = Pki::new();
        let tls = pki.open(&[["DE", "root", "root"], issuing]);
        pki.write("issuing.crl", "<html>");
        tls.reload_with(&pki.config(after).tls).unwrap();
        assert_eq!([9, 10].map(|serial| admits(&tls, "DE", serial, &pki.root, &[])), [false, true]);
        assert_eq!((pki.admitted(&tls, "DE"), tls.current().faults().len()), ([false, true], faults));
        let restarted = pki.restart(&tls, after);
        assert_eq!(
            (pki.admitted(&restarted, "DE"), restarted.current().faults().len()),
            ([false, faults == 0], faults)
        );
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
            assert_eq!(tls.current().warnings().is_empty(), expected);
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
        for tls in [pki.restart(&running, &entries), running] {
            assert_eq!([8, 9].map(|serial| admits(&tls, above, serial, &pki.issuing, &[&pki.issuing])), [false, true]);
            assert!(tls.current().faults().is_empty());
            assert_eq!(tls.reload_with(&pki.config(&entries[..1]).tls).is_err(), below == "GB");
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
    tls.reload_with(&pki.config(&[]).tls).unwrap();
    assert!(tls.current().warnings().concat().contains("CN=issuing' is missing"));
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
        assert_eq!(NodeTls::open(&config).unwrap().current().warnings().len(), count);
    }
}

/// A node wrote the fixture with the entries GB `root`, DE `issuing` and NL `retired`. The root revokes `retired`.
#[test]
fn a_stored_history_opens_whole() {
    let (pki, fixture) = (Pki::new(), Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/crl-history"));
    let read = |name: &str| fs::read_to_string(fixture.join(name)).unwrap();
    for name in ["root.pem", "root.crl", "earlier.crl", "retired.pem", "retired.crl"] {
        pki.write(name, &read(name));
    }
    pki.write("issuing.pem", "<html>");
    let start = |entries: &[[&str; 3]]| {
        let tls = pki.open(entries);
        tls.require_crls(serde_json::from_str(&read("crl-versions.json")).unwrap()).map(|_| tls.current())
    };
    let admitted = |entries| {
        ["revoked.pem", "good.pem"].map(|name| {
            let chain = Vec::from_iter(CertificateDer::pem_slice_iter(read(name).as_bytes()).map(Result::unwrap));
            // In the year 2033.
            let now = UnixTime::since_unix_epoch(Duration::from_secs(2_000_000_000));
            start(entries).unwrap().client_anchors.identify(&chain, now).is_ok()
        })
    };
    let entries = [["DE", "issuing", "issuing"], ["GB", "root", "root"]];
    assert_eq!([admitted(&entries), admitted(&entries[1..])], [[false; 2], [false, true]]);
    assert!(start(&entries[1..]).unwrap().warnings().concat().contains("CN=issuing', a former CA of DE"));
    assert!(start(&[["GB", "root", "earlier"]]).is_err());
    assert!(start(&[["NL", "retired", "retired"]]).unwrap().warnings().concat().contains("is revoked"));
}

#[test]
fn an_unreadable_record_of_the_history_fails_the_start_and_readable_ones_are_kept_unchanged() {
    let stored: CrlVersions = serde_json::from_str(include_str!("../crl-history/crl-versions.json")).unwrap();
    let pki = Pki::new();
    let start = |history| pki.open(&[]).require_crls(history).map_err(|error| error.to_string());
    let kept = start(stored.clone()).unwrap();
    // The CA of the entry "FR partner-fr" is new in each run.
    let changed = stored.iter().filter(|(key, value)| kept.get(*key) != Some(value)).map(|it| it.0);
    assert_eq!(Vec::from_iter(changed), ["partner RlIgcGFydG5lci1mcg=="]);
    for (key, value) in stored.keys().map(|key| (key.as_str(), "?")).chain([("unknown kind", "")]) {
        let mut damaged = stored.clone();
        damaged.insert(key.into(), value.into());
        assert!(start(damaged).unwrap_err().contains("unreadable record"), "{key}");
    }
}

#[test]
fn a_crl_of_another_scope_releases_nobody_and_hides_no_loss() {
    use rcgen::RevocationReason::{CertificateHold, KeyCompromise};
    let pki = Pki::new();
    let [top, middle, _] = crate::crl_model::three_tiers(pki.directory.path());
    let key = rcgen::KeyPair::from_pem(&fs::read_to_string(pki.directory.path().join("middle.key")).unwrap());
    let issuer = rcgen::Issuer::from_ca_cert_pem(middle.certificate_pem(), key.unwrap()).unwrap();
    pki.write("top.crl", &(crl(&top, &[]) + &crl(&middle, &[]) + middle.certificate_pem()));
    for (year, reason, warnings) in [(2000, KeyCompromise, 0), (2000, CertificateHold, 1), (3000, KeyCompromise, 1)] {
        let issued = rcgen::date_time_ymd(year, 1, 1);
        let distribution_point = rcgen::CrlDistributionPoint { uris: vec!["http://ca.example/1.crl".into()] };
        let partition = rcgen::CertificateRevocationListParams {
            this_update: issued,
            next_update: rcgen::date_time_ymd(4000, 1, 1),
            crl_number: 1.into(),
            issuing_distribution_point: Some(rcgen::CrlIssuingDistributionPoint { distribution_point, scope: None }),
            revoked_certs: vec![rcgen::RevokedCertParams {
                serial_number: 7.into(),
                revocation_time: issued,
                reason_code: Some(reason),
                invalidity_date: None,
            }],
            key_identifier_method: rcgen::KeyIdMethod::Sha256,
        };
        pki.write("middle.crl", &partition.signed_by(&issuer).unwrap().pem().unwrap());
        let tls = pki.restart(&pki.open(&[["DE", "middle", "middle"]]), &[["GB", "top", "top"]]);
        assert_eq!([7, 8].map(|serial| admits(&tls, "GB", serial, &middle, &[&middle])), [false, true]);
        let others = tls.current().warnings().into_iter().filter(|it| !it.contains("a former CA of DE"));
        assert_eq!(others.count(), warnings, "{year} {reason:?}");
    }
}
