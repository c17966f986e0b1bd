//! Partners whose CAs are related to a national one.

use std::fs;

use alert_cluster_config::{dev_ca::DevCa, tls::NodeTls};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};

use crate::{
    crl_model::three_tiers,
    intermediates::{Pki, admits, crl},
};

const ROOT: [&str; 3] = ["GB", "root", "root"];
const PARTNER: [&str; 3] = ["DE", "issuing", "issuing"];

#[test]
fn a_partners_bad_file_gives_its_ca_no_rights_under_the_national_root() {
    for (bad, has_history) in [("issuing.crl", true), ("issuing.pem", true), ("issuing.crl", false)] {
        for entries in [[ROOT, PARTNER], [PARTNER, ROOT]] {
            let pki = Pki::new();
            let mut config = pki.config(&entries);
            let own = config.tls.client_cas.iter_mut().find(|it| it.path.ends_with("issuing.pem"));
            own.unwrap().deny_serials = Some(vec!["8".into()]);
            let running = NodeTls::open(&config).unwrap();
            pki.write(bad, "<html>");
            let restarted = NodeTls::open(&config).unwrap();
            if has_history {
                restarted.require_crls(running.require_crls([].into()).unwrap()).unwrap();
            }
            for tls in [running, restarted] {
                let admitted = [8, 9].map(|serial| admits(&tls, "GB", serial, &pki.issuing, &[&pki.issuing]));
                assert_eq!(admitted, [false, entries[0] == ROOT], "{bad} {entries:?}");
            }
        }
    }
}

#[test]
fn a_mistyped_path_or_a_failed_rotation_gives_a_partners_ca_no_rights() {
    let pki = Pki::new();
    let (running, next) = (pki.open(&[PARTNER, ROOT]), pki.root.intermediate("next", 3).unwrap());
    assert_eq!(pki.admitted(&pki.restart(&running, &[["DE", "typo", "issuing"], ROOT]), "GB"), [false; 2]);
    pki.write("issuing.pem", &[pki.issuing.certificate_pem(), next.certificate_pem()].concat());
    pki.write("issuing.crl", "<html>");
    assert!(!admits(&pki.restart(&running, &[PARTNER, ROOT]), "GB", 8, &next, &[&next]));
}

#[test]
fn a_partners_new_chain_file_locks_out_no_sibling_ca() {
    let pki = Pki::new();
    let [top, middle, bottom] = three_tiers(pki.directory.path());
    let (sibling, entries) =
        (middle.intermediate("sibling", 2).unwrap(), [["DE", "bottom", "bottom"], ["GB", "top", "top"]]);
    pki.write("top.crl", &crl(&top, &[]));
    pki.write("bottom.crl", &crl(&bottom, &[]));
    let running = pki.open(&entries);
    for file in [&[&bottom, &middle][..], &[&bottom, &middle, &top], &[&sibling, &middle, &top]] {
        pki.write("bottom.pem", &String::from_iter(file.iter().map(|it| it.certificate_pem())));
        running.reload().unwrap();
        for tls in [&running, &pki.restart(&running, &entries)] {
            assert_eq!([&sibling, &bottom].map(|ca| admits(tls, "GB", 8, ca, &[ca, &middle])), [true, false]);
            assert_eq!(tls.current().faults().len(), 1);
        }
    }
}

#[test]
fn the_summary_shows_an_order_that_matters_and_a_crl_that_is_only_stored() {
    let (pki, other) = (Pki::new(), DevCa::new("other").unwrap());
    pki.write("other.pem", other.certificate_pem());
    pki.write("other.crl", &crl(&other, &[]));
    let (summary, other) = (|entries: &[_]| pki.open(entries).current().trust_summary(), ["NL", "other", "other"]);
    assert_eq!(summary(&[other, PARTNER, ROOT]), summary(&[PARTNER, ROOT, other]));
    assert_ne!(summary(&[PARTNER, ROOT]), summary(&[ROOT, PARTNER]));
    assert_ne!(summary(&[ROOT]), pki.restart(&pki.open(&[PARTNER]), &[ROOT]).current().trust_summary());
}

#[test]
fn an_earlier_copy_does_not_renew_a_hold() {
    let pki = Pki::new();
    pki.write("issuing.crl", &crl(&pki.issuing, &[8, 9]));
    let tls = pki.open(&[["GB", "root", "both"], PARTNER]);
    assert_eq!(["GB", "DE"].map(|it| pki.admitted(&tls, it)), [[true, false]; 2]);
}

#[test]
fn a_revoked_cross_certificate_locks_out_no_holder_of_a_trusted_root() {
    let pki = Pki::new();
    let directory = pki.directory.path();
    let ([top, ..], bridge) = (three_tiers(directory), DevCa::open_or_create(directory, "bridge").unwrap());
    let key = |name| KeyPair::from_pem(&fs::read_to_string(directory.join(name)).unwrap()).unwrap();
    let mut params = CertificateParams::default();
    (params.is_ca, params.serial_number) = (IsCa::Ca(BasicConstraints::Unconstrained), Some(5.into()));
    params.distinguished_name.push(DnType::CommonName, "top");
    let issuer = Issuer::from_ca_cert_pem(bridge.certificate_pem(), key("bridge.key")).unwrap();
    pki.write("cross.pem", &params.signed_by(&key("top.key"), &issuer).unwrap().pem());
    pki.write("cross.key", &key("top.key").serialize_pem());
    pki.write("bridge.crl", &crl(&bridge, &[5]));
    pki.write("top.crl", &crl(&top, &[7]));
    let tls = pki.open(&[["DE", "bridge", "bridge"], ["GB", "top", "top"]]);
    let cross = DevCa::open_or_create(directory, "cross").unwrap();
    let admitted =
        [("GB", 7), ("GB", 8), ("DE", 8)].map(|(country, serial)| admits(&tls, country, serial, &top, &[&cross]));
    assert_eq!(admitted, [false, true, false]);
}

#[test]
fn a_partners_bad_file_gives_the_cas_below_its_other_entry_no_rights() {
    let pki = Pki::new();
    let [top, middle, bottom] = three_tiers(pki.directory.path());
    pki.write("top.crl", &crl(&top, &[]));
    pki.write("middle.crl", &crl(&middle, &[]));
    let tls = pki.open(&[["DE", "middle", "middle"], ["DE", "missing", "missing"], ["GB", "top", "top"]]);
    assert_eq!(["GB", "DE"].map(|it| admits(&tls, it, 8, &bottom, &[&bottom, &middle])), [false; 2]);
    assert!(admits(&tls, "DE", 8, &middle, &[&middle]));
}

/// The warnings about CAs with another entry's rights.
fn exposures(tls: &NodeTls) -> Vec<String> {
    tls.current().warnings().into_iter().filter(|it| it.contains("can issue certificates with the rights")).collect()
}

#[test]
fn a_partners_ca_with_the_rights_of_an_earlier_entry_is_reported() {
    let pki = Pki::new();
    for (above, is_foreign) in [("GB", true), ("NL", true), ("DE", false)] {
        let root = [above, "root", "root"];
        assert_eq!(exposures(&pki.open(&[PARTNER, root])), [""; 0]);
        let found = exposures(&pki.open(&[root, PARTNER]));
        let expected = "'O=development only, CN=issuing', a CA of DE, can issue certificates with the rights \
                        of the CA 'root' above it; list the partner's entry first";
        assert_eq!(found, Vec::from_iter(is_foreign.then_some(expected)));
    }
    let cluster_ca = fs::read_to_string(pki.directory.path().join("ca/cluster.pem")).unwrap();
    pki.write("ca/cluster.pem", &(cluster_ca + pki.root.certificate_pem()));
    assert!(exposures(&pki.open(&[PARTNER])).concat().contains("the rights of the CA 'cluster'"));
}

#[test]
fn a_partners_former_ca_is_reported_until_it_is_revoked_denied_or_listed() {
    let pki = Pki::new();
    let without_crls = |entries: &[_]| {
        let mut config = pki.config(entries);
        config.tls.client_cas.iter_mut().for_each(|it| it.crl = None);
        config
    };
    let mut denied = without_crls(&[ROOT]);
    denied.tls.client_cas.last_mut().unwrap().deny_serials = Some(vec!["02@root".into()]);
    let settled = [pki.config(&[["GB", "root", "retired"]]), denied, without_crls(&[ROOT, ["GB", "issuing", ""]])];
    let next = pki.root.intermediate("next", 3).unwrap();
    // The partner is removed, or rotates its CA.
    for (after, file) in [(&[ROOT][..], &pki.issuing), (&[PARTNER, ROOT], &next)] {
        for settled in &settled {
            pki.write("issuing.pem", pki.issuing.certificate_pem());
            let running = NodeTls::open(&without_crls(&[PARTNER, ROOT])).unwrap();
            pki.write("issuing.pem", file.certificate_pem());
            running.reload_with(&without_crls(after).tls).unwrap();
            let restarted = NodeTls::open(&without_crls(after)).unwrap();
            restarted.require_crls(running.require_crls([].into()).unwrap()).unwrap();
            pki.write("issuing.pem", pki.issuing.certificate_pem());
            for tls in [running, restarted] {
                assert!(exposures(&tls).concat().contains("CN=issuing', a former CA of DE"));
                tls.reload_with(&settled.tls).unwrap();
                assert!(!exposures(&tls).concat().contains("CN=issuing"));
            }
        }
    }
}

#[test]
fn a_former_ca_is_reported_after_a_renaming_and_with_its_whole_chain() {
    let pki = Pki::new();
    let [top, middle, bottom] = three_tiers(pki.directory.path());
    pki.write("top.crl", &crl(&top, &[]));
    let config = |entries: &[_]| {
        let mut config = pki.config(entries);
        config.tls.client_cas.iter_mut().filter(|it| it.path.ends_with("de.pem")).for_each(|it| it.crl = None);
        config
    };
    let entries = [["DE", "de", ""], ["GB", "top", "top"]];
    let key = |name| KeyPair::from_pem(&fs::read_to_string(pki.directory.path().join(name)).unwrap()).unwrap();
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let issuer = Issuer::from_ca_cert_pem(top.certificate_pem(), key("top.key")).unwrap();
    let renamed = params.signed_by(&key("middle.key"), &issuer).unwrap().pem();
    let chain = [bottom.certificate_pem(), middle.certificate_pem()].concat();
    for (before, after, count) in [(middle.certificate_pem(), &entries[..], 1), (&chain, &entries[1..], 2)] {
        pki.write("de.pem", before);
        let (tls, mut after) = (NodeTls::open(&config(&entries)).unwrap(), config(after));
        pki.write("de.pem", &renamed);
        tls.reload_with(&after.tls).unwrap();
        let found = exposures(&tls);
        assert_eq!(found.len(), count, "{found:?}");
        let advised = found.iter().find(|it| it.contains("CN=middle', a former CA")).unwrap().split('"').nth(1);
        after.tls.client_cas.last_mut().unwrap().deny_serials = Some(vec![advised.unwrap().into()]);
        tls.reload_with(&after.tls).unwrap();
        assert_eq!(exposures(&tls), [""; 0]);
        assert!(!admits(&tls, "GB", 8, &middle, &[&middle]));
    }
}

#[test]
fn a_bad_file_makes_no_former_ca() {
    let (pki, entries) = (Pki::new(), [PARTNER, ROOT]);
    let running = pki.open(&entries);
    pki.write("issuing.pem", "<html>");
    running.reload().unwrap();
    assert_eq!([exposures(&running), exposures(&pki.restart(&running, &entries))].concat(), [""; 0]);
}
