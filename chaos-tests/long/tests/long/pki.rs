//! Real nodes with an organisation's PKI: intermediate CAs, identity rules, CRLs and deny lists.

use std::{
    fs,
    path::Path,
    time::{Duration, SystemTime},
};

use alert_client::{AlertClient, codes};
use alert_cluster_config::{
    dev_ca::{DevCa, Holder},
    identity::IdentityRule,
};
use alert_harness::{
    process::{LocalCluster, wait_until},
    traffic::create,
};
use alert_synth::known;

use crate::{
    probes::{bring_up, search, until_metric, until_readyz},
    stage::{LIMIT, bureau, searcher, three},
};

const DAY: Duration = Duration::from_secs(24 * 3600);

/// Writes a certificate with its issuer, as a PKI delivers it, and its key, as `tls/NAME`.
fn install(cluster: &LocalCluster, ca: &DevCa, holder: &Holder, name: &str) {
    let mut issued = ca.issue(holder).unwrap();
    issued.certificate_pem += ca.certificate_pem();
    issued.write(&cluster.directory().join("tls"), name).unwrap();
}

/// A client of node 1 with a new certificate.
pub fn client(cluster: &LocalCluster, ca: &DevCa, holder: &Holder, name: &str) -> AlertClient {
    install(cluster, ca, holder, name);
    let mut config = cluster.client_config("search").unwrap();
    let file = |extension: &str| Some(cluster.directory().join("tls").join(name).with_extension(extension));
    (config.tls.certificate, config.tls.key) = (file("pem"), file("key"));
    let client = AlertClient::builder().config(&config).build().unwrap();
    client.at_node(cluster.node(1).unwrap().client_address().unwrap())
}

fn rule(subject: &[&str], authority: &str) -> IdentityRule {
    let subject = subject.iter().map(|attribute| (*attribute).to_owned()).collect();
    IdentityRule { subject, authority: Some(authority.into()), ..IdentityRule::default() }
}

pub fn write_crl(path: &Path, ca: &DevCa, serials: &[u64]) {
    fs::write(path, ca.crl(serials, SystemTime::now() + DAY).unwrap()).unwrap();
}

/// Waits until the node refuses the client's certificate. That needs its open connection to be closed.
pub async fn until_refused(client: &AlertClient) {
    let is_refused = || async { Ok(search(client).await.err().filter(|error| error.code == codes::CERTIFICATE)) };
    wait_until("the certificate to be refused", LIMIT, is_refused).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_client_ca_has_its_own_identity_rules_crl_and_deny_list() {
    let cluster = LocalCluster::builder().nodes(1).write().unwrap();
    let node = cluster.node(1).unwrap();
    let (ca_file, crl_file) = (cluster.directory().join("ca/police.pem"), cluster.directory().join("ca/police.crl"));
    let police = DevCa::root("Police Root").unwrap().intermediate("Police Issuing CA", 3).unwrap();
    fs::write(&ca_file, police.certificate_pem()).unwrap();
    write_crl(&crl_file, &police, &[]);
    node.configure(|config| {
        let mut ca = config.tls.client_cas[0].clone();
        let bureau = rule(&["O=National Crime Agency", "OU=International Bureau"], "nca");
        let gates = IdentityRule { uri: Some("spiffe://border.example/gate/*".into()), ..rule(&[], "border-force") };
        ca.identities = Some(vec![
            IdentityRule { role: Some("bureau".into()), system: Some("cases".into()), ..bureau },
            IdentityRule { role: Some("search".into()), country: Some("GB".into()), ..gates },
        ]);
        (ca.path, ca.crl) = (ca_file, Some(crl_file.clone()));
        config.tls.client_cas.push(ca);
    })
    .unwrap();
    bring_up(&cluster).await;

    // By subject: only the bureau of the NCA may write these records.
    let nca = |unit| Holder { serial: Some(2), ..Holder::client(unit, "GB", "National Crime Agency", "Case System") };
    let cases = client(&cluster, &police, &nca("International Bureau"), "cases");
    create(&cases, known::numbered("mapped", 1)).await.unwrap();
    until_refused(&client(&cluster, &police, &nca("Catering"), "catering")).await;
    // By URI, without any subject.
    let gate = |number: u64| {
        let uris = vec![format!("spiffe://border.example/gate/gate-{number}")];
        let holder = Holder { uris, serial: Some(number), ..Holder::client("", "", "", "") };
        client(&cluster, &police, &holder, &format!("gate{number}"))
    };
    let (gate3, gate4, gate5) = (gate(3), gate(4), gate(5));
    assert_eq!(create(&gate3, known::numbered("mapped", 2)).await.unwrap_err().code, "NOT_PERMITTED");
    search(&gate3).await.unwrap();
    let [.., audit] = node.directories().unwrap();
    let audited = node.files().unwrap().into_iter().filter(|file| file.path.starts_with(&audit));
    let audited: Vec<u8> = audited.flat_map(|file| fs::read(file.path).unwrap()).collect();
    assert!(String::from_utf8_lossy(&audited).contains("gate-3"), "the audit log names the mapped system");
    let uk = cluster.ca().unwrap();
    let other = |serial| {
        let holder = Holder { serial: Some(serial), ..cluster.caller_holder("search").unwrap() };
        client(&cluster, &uk, &holder, &format!("other{serial}"))
    };
    let (other3, other4) = (other(3), other(4));
    for client in [&gate3, &gate4, &gate5, &other3, &other4] {
        search(client).await.unwrap();
    }

    // Both ways of revoking end open connections. The same serial of another issuer is not affected: that of the other
    // CA's clients, and that of the issuing CA itself, which is in every chain.
    node.configure(|config| config.tls.client_cas[2].deny_serials = Some(vec!["03".into()])).unwrap();
    write_crl(&crl_file, &police, &[4]);
    node.reload().unwrap();
    until_refused(&gate3).await;
    until_refused(&gate4).await;
    node.wait_for_log("certificate 3 is on the deny list").await.unwrap();
    node.wait_for_log("certificate 4 has been revoked by its CA").await.unwrap();
    for client in [&gate5, &other3, &other4, &cases] {
        search(client).await.unwrap();
    }

    // A CRL with the right name and another key is refused, and the old one stays in force.
    write_crl(&crl_file, &DevCa::new("Police Issuing CA").unwrap(), &[5]);
    let checked = node.run_verb(&["--check"]).unwrap();
    assert!(String::from_utf8_lossy(&checked.stderr).contains("signature cannot be verified"), "{checked:?}");
    node.reload().unwrap();
    until_metric(&node, "alertstore_reload_failed", |failed| failed == 1.0).await;
    until_refused(&gate4).await;
    search(&gate5).await.unwrap();

    // An overdue CRL is reported and stops nobody else. A changed rule applies to open connections.
    fs::write(&crl_file, police.crl(&[4, 99], SystemTime::now() - DAY).unwrap()).unwrap();
    node.configure(|config| config.tls.client_cas[2].identities.as_mut().unwrap()[0].role = Some("search".into()))
        .unwrap();
    node.reload().unwrap();
    until_metric(&node, "alertstore_reload_failed", |failed| failed == 0.0).await;
    until_readyz(&node, 200, "[FAILED] trust: the CRL of the CA 'police' was due for an update").await;
    let now_s = SystemTime::UNIX_EPOCH.elapsed().unwrap().as_secs_f64();
    until_metric(&node, "alertstore_crl_next_update_seconds{ca=\"police\"}", |due_s| due_s < now_s).await;
    until_refused(&gate4).await;
    search(&gate5).await.unwrap();
    assert_eq!(create(&cases, known::numbered("mapped", 3)).await.unwrap_err().code, "NOT_PERMITTED");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_chain_file_is_reported_and_can_be_fixed_and_a_revoked_node_is_cut_off() {
    let cluster = three().write().unwrap();
    let (ca_file, crl_file) = (cluster.directory().join("ca/cluster.pem"), cluster.directory().join("ca/cluster.crl"));
    let national_ca = cluster.directory().join("ca/national.pem");
    fs::copy(&ca_file, &national_ca).unwrap();
    let root = DevCa::root("Root").unwrap();
    let (ours, sibling) = (root.intermediate("Cluster CA", 11).unwrap(), root.intermediate("Printers", 12).unwrap());
    fs::write(&ca_file, [ours.certificate_pem(), root.certificate_pem()].concat()).unwrap();
    write_crl(&crl_file, &ours, &[]);
    let operator = Holder::client("operator", "GB", "Home Office", "desk");
    install(&cluster, &ours, &operator, "operator");
    for node in cluster.nodes() {
        let (id, name) = (node.id(), format!("node{}", node.id()));
        let holder = Holder::node(id, &name, "Home Office", &[&format!("127.0.0.{id}")]);
        install(&cluster, &ours, &Holder { serial: Some(id), ..holder }, &name);
        node.configure(|config| {
            config.tls.client_cas[0].path.clone_from(&national_ca);
            config.tls.cluster_crl = Some(crl_file.clone());
            config.tls.cluster_identities = Some(vec![rule(&["O=Home Office"], "home-office")]);
        })
        .unwrap();
    }

    // The cluster works, and says what is wrong in every place.
    let first = cluster.node(1).unwrap();
    let checked = first.run_verb(&["--check"]).unwrap();
    let said = String::from_utf8_lossy(&checked.stderr);
    assert!(checked.status.success() && said.contains("warning: tls.cluster_ca: "), "{said}");
    assert!(said.contains("is a chain file") && said.contains("Keep only the issuing CA"), "{said}");
    bring_up(&cluster).await;
    first.wait_for_log("is a chain file").await.unwrap();
    until_readyz(&first, 200, "[FAILED] trust: tls.cluster_ca").await;
    until_metric(&first, "alertstore_ca_trusts_siblings{ca=\"cluster\"}", |trusts| trusts == 1.0).await;
    let stranger = client(&cluster, &sibling, &operator, "stranger");
    assert_eq!(search(&stranger).await.unwrap_err().code, "NOT_PERMITTED", "it is admitted as an operator");

    // The root alone is no better. The issuing CA alone is the fix.
    fs::write(&ca_file, root.certificate_pem()).unwrap();
    fs::write(&crl_file, fs::read_to_string(&crl_file).unwrap() + ours.certificate_pem()).unwrap();
    first.reload().unwrap();
    until_readyz(&first, 200, "holds a CA above").await;
    fs::write(&ca_file, ours.certificate_pem()).unwrap();
    for node in cluster.nodes() {
        node.reload().unwrap();
        until_readyz(&node, 200, "[ok] trust").await;
    }
    until_metric(&first, "alertstore_ca_trusts_siblings{ca=\"cluster\"}", |trusts| trusts == 0.0).await;
    until_refused(&stranger).await;

    // Node 3 loses its open connections to the others, and a client with the CRL refuses it.
    let third = cluster.node(3).unwrap();
    write_crl(&crl_file, &ours, &[3]);
    for id in [1, 2] {
        cluster.node(id).unwrap().reload().unwrap();
    }
    until_readyz(&third, 503, "[FAILED] quorum").await;
    fs::write(&ca_file, ours.certificate_pem().to_owned() + &fs::read_to_string(&crl_file).unwrap()).unwrap();
    create(&bureau(&cluster), known::numbered("revoked", 1)).await.unwrap();
    let at_third = searcher(&cluster).at_node(third.client_address().unwrap()).with_deadline(Duration::from_secs(5));
    let error = search(&at_third).await.unwrap_err();
    assert!(error.code == codes::CERTIFICATE && error.message.to_lowercase().contains("revoked"), "{error}");
}

#[tokio::test]
async fn the_check_says_that_a_partners_missing_file_affects_only_partners() {
    let cluster = three().write().unwrap();
    let node = cluster.node(1).unwrap();
    for role in ["partner", "bureau"] {
        node.configure(|config| {
            let entry = config.tls.client_cas.iter_mut().find(|it| it.roles.iter().any(|it| it == role));
            entry.unwrap().crl = Some(cluster.directory().join("absent.crl"));
        })
        .unwrap();
        let checked = node.run_verb(&["--check"]).unwrap();
        let error = String::from_utf8_lossy(&checked.stderr);
        assert!(!checked.status.success() && error.contains("absent.crl"), "{error}");
        assert_eq!(error.contains("only partners are affected"), role == "partner", "{error}");
    }
}
