//! A cluster whose nodes, operators and callers all have ordinary certificates from one CA.

use std::{fs, process::Command};

use alert_cluster_config::identity::IdentityRule;
use alert_harness::process::{LocalCluster, not_run, wait_until};

use crate::{
    desk::Desk,
    probes::{bring_up, until_metric},
    stage::{LIMIT, three},
};

const FORCE: &str = "/C=GB/O=Example Constabulary";
const NEW: &str = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc";

fn openssl(desk: &Desk<'_>, arguments: &str) {
    let output = Command::new("sh")
        .args(["-c", &format!("umask 077; openssl {arguments}")])
        .current_dir(desk.path(""))
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
}

/// Issues `NAME.pem` and `NAME.key`.
fn issue(desk: &Desk<'_>, name: &str, subject: &str, more: &str) {
    let leaf = "-CA ca.pem -CAkey ca.key -addext basicConstraints=critical,CA:FALSE";
    openssl(desk, &format!("{NEW} {leaf} -out {name}.pem -keyout {name}.key -subj '{subject}' {more}"));
}

/// Makes the client `search` or `operator` use the certificate `name`.
fn hand_out(desk: &Desk<'_>, client: &str, name: &str) {
    let tls = desk.cluster.client_config(client).unwrap().tls;
    for (from, to) in
        [(format!("{name}.pem"), tls.certificate), (format!("{name}.key"), tls.key), ("ca.pem".into(), tls.cluster_ca)]
    {
        fs::copy(desk.path(&from), to.unwrap()).unwrap();
    }
}

fn rule(subject: &[&str], role: &str) -> IdentityRule {
    let subject = subject.iter().map(|it| it.to_string()).collect();
    IdentityRule { subject, authority: Some("met".into()), role: Some(role.into()), ..Default::default() }
}

fn set_up(cluster: &LocalCluster) -> Option<Desk<'_>> {
    if Command::new("openssl").arg("version").output().is_err() {
        not_run("ordinary certificates", "it needs openssl");
        return None;
    }
    let desk = Desk::new(cluster);
    openssl(&desk, &format!("{NEW} -out ca.pem -keyout ca.key -subj '{FORCE}/CN=Issuing CA'"));
    let mut rules =
        Vec::from_iter((1..=3).map(|id| rule(&[&format!("DNS=alerts{id}.example")], &format!("node:{id}"))));
    rules.push(rule(&["DC=example", "CN=admin1"], "operator"));
    for node in cluster.nodes() {
        let (name, ip) = (format!("alerts{}.example", node.id()), node.config().unwrap().listen.client.ip());
        issue(
            &desk,
            &name,
            &format!("{FORCE}/OU=Control Room/CN={name}"),
            &format!("-addext subjectAltName=DNS:{name},IP:{ip}"),
        );
        node.configure(|config| {
            let tls = &mut config.tls;
            [tls.certificate, tls.key] = ["pem", "key"].map(|it| Some(desk.path(&format!("{name}.{it}"))));
            (tls.cluster_ca, tls.cluster_identities) = (Some(desk.path("ca.pem")), Some(rules.clone()));
            tls.cluster_deny_serials = Some(vec!["7".into()]);
            let ca = &mut tls.client_cas[0];
            (ca.path, ca.identities, ca.deny_serials) =
                (desk.path("ca.pem"), Some(vec![rule(&["OU=Control Room"], "search")]), Some(vec!["8".into()]));
        })
        .unwrap();
    }
    issue(&desk, "admin", "/DC=example/CN=Users/CN=admin1", "");
    hand_out(&desk, "operator", "admin");
    Some(desk)
}

async fn until_status(desk: &Desk<'_>, text: &str) {
    let has_it = || async {
        let ran = desk.run("operator", &["status"]);
        Ok((ran.data + &ran.talk).contains(text).then_some(()))
    };
    wait_until(text, LIMIT, has_it).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_named_holders_are_admitted_and_an_operator_sees_the_others() {
    let cluster = three().write().unwrap();
    let Some(desk) = set_up(&cluster) else { return };
    let first = cluster.node(1).unwrap();
    first.configure(|it| it.policy.downtime_max_days = 9).unwrap();
    bring_up(&cluster).await;
    let search = |name| {
        hand_out(&desk, "search", name);
        desk.run("search", &["search", "number", "X1234567"])
    };
    let officer = format!("{FORCE}/OU=Control Room/CN=Duty Officer");
    issue(&desk, "caller", &officer, "-days 1");
    search("caller").shows(&["NO HIT"]);
    until_status(&desk, "that expire within 14 days: 1").await;
    assert!(search("alerts2.example").talk.contains("CERTIFICATE"));
    for (subject, more) in [
        ("/C=GB/O=nca/OU=search/CN=desk", ""),
        ("/C=GB/O=nca/OU=operator/CN=desk", ""),
        ("/DC=example/CN=admin1/CN=other", ""),
        (&officer, "-set_serial 7"),
        ("/DC=example/CN=Users/CN=admin1", "-set_serial 8"),
    ] {
        issue(&desk, "caller", subject, more);
        assert!(search("caller").talk.contains("CERTIFICATE"), "{subject}");
    }
    until_status(&desk, "certificates refused lately: 4").await;
    until_metric(&first, "alertstore_handshake_failures_total{port=\"client\"}", |it| it > 0.0).await;
    let listed = [
        "GB/met/Duty_Officer/search",
        "GB/met/admin1/operator",
        "EXPIRING",
        "REFUSED",
        "no identity rule",
        "CN=Issuing CA",
    ];
    assert_eq!(desk.run("operator", &["cluster", "callers"]).shows(&listed).code, 0);

    until_status(&desk, "policy.downtime_max_days differs: 45 on node2, node3; 9 on node1").await;
    first.configure(|it| it.policy.downtime_max_days = 45).unwrap();
    until_status(&desk, "need a restart: policy.downtime_max_days\n").await;
    first.kill().unwrap();
    assert_eq!(desk.run("operator", &["cluster", "callers"]).code, 5);
}

#[tokio::test]
async fn a_usual_file_loads_or_its_conversion_does() {
    let cluster = three().write().unwrap();
    let Some(desk) = set_up(&cluster) else { return };
    let (node, pem, key) = (cluster.node(1).unwrap(), "alerts1.example.pem", "alerts1.example.key");
    let check = |certificate: &str, key: &str| {
        node.configure(|it| (it.tls.certificate, it.tls.key) = (Some(desk.path(certificate)), Some(desk.path(key))))
            .unwrap();
        let output = node.run_verb(&["--check"]).unwrap();
        (!output.status.success()).then(|| String::from_utf8(output.stderr).unwrap())
    };
    desk.file(
        "marked",
        ["ca.pem", pem].map(|it| format!("\u{feff}{}", fs::read_to_string(desk.path(it)).unwrap())).concat(),
    );
    assert_eq!(check("marked", key), None);
    for (make, is_key, form) in [
        (format!("x509 -in {pem} -outform DER"), false, ""),
        (format!("pkey -in {key} -outform DER"), true, ""),
        (format!("x509 -in {pem} -trustout"), false, "trusted form"),
        (format!("crl2pkcs7 -nocrl -certfile {pem}"), false, "PKCS#7"),
        (format!("crl2pkcs7 -nocrl -certfile {pem} -outform DER"), false, "PKCS#7"),
        (format!("pkcs12 -export -in {pem} -inkey {key} -passout pass:test"), true, "PKCS#12"),
        (format!("pkcs8 -topk8 -in {key} -passout pass:test"), true, "encrypted"),
        (format!("pkcs8 -topk8 -in {key} -passout pass:test -outform DER"), true, "encrypted"),
        (format!("ec -in {key} -aes128 -passout pass:test"), true, "encrypted"),
    ] {
        let load = |name| if is_key { check(pem, name) } else { check(name, key) };
        openssl(&desk, &format!("{make} >FILE"));
        let error = load("FILE").unwrap_or_default();
        assert!(error.contains(form) && error.is_empty() == form.is_empty(), "{make}: {error}");
        if let Some((_, conversion)) = error.trim().split_once("convert it: openssl") {
            openssl(&desk, &format!("{conversion} {} >converted", if is_key { "-passin pass:test" } else { "" }));
            assert_eq!(load("converted"), None, "{make}");
        }
    }

    desk.file("index", "");
    desk.file(
        "ca.cnf",
        "[ca]\ndefault_ca=own\n[own]\ndatabase=index\n[odd]\n1.2.3.4=critical,ASN1:NULL
         [base]\nfreshestCRL=URI:http://ca.example/delta.crl
         [bound]\nbasicConstraints=critical,CA:TRUE\nnameConstraints=permitted;dirName:france\n[france]\nC=FR\n",
    );
    node.configure(|it| it.tls.cluster_crl = Some(desk.path("crl"))).unwrap();
    for (options, problem) in
        [("-md sha512", "ecdsa-with-SHA512"), ("-md sha256 -crlexts odd", "critical extension 1.2.3.4")]
    {
        openssl(&desk, &format!("ca -config ca.cnf -cert ca.pem -keyfile ca.key -gencrl -crldays 1 {options} >crl"));
        assert!(check(pem, key).unwrap().contains(problem), "{options}");
    }

    // These two load, and `--check` names the limit.
    let warnings = || String::from_utf8(node.run_verb(&["--check"]).unwrap().stderr).unwrap();
    openssl(&desk, "ca -config ca.cnf -cert ca.pem -keyfile ca.key -gencrl -crldays 1 -md sha256 -crlexts base >crl");
    assert!(check(pem, key).is_none() && warnings().contains("points to delta CRLs"), "{}", warnings());
    openssl(&desk, &format!("{NEW} -config ca.cnf -extensions bound -subj /C=FR/CN=CA -keyout fr.key -out fr.pem"));
    node.configure(|it| it.tls.client_cas[1].path = desk.path("fr.pem")).unwrap();
    assert!(warnings().contains("a name constraint on directory names, which is not supported"), "{}", warnings());
}
