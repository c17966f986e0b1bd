//! `alert-config generate`. A test of the operator's guide runs the generated cluster.

use std::{fs, path::PathBuf};

use alert_cluster_config::{
    Config, NodeConfig,
    dev_ca::{DevCa, Holder},
    identity::peer_identity,
    sites,
    tls::NodeTls,
};
use rcgen::{CertificateSigningRequestParams, Issuer, KeyPair};

struct Workspace(tempfile::TempDir);

impl Workspace {
    fn new() -> Self {
        let this = Self(tempfile::tempdir().unwrap());
        ["issuing-ca", "fr"].into_iter().for_each(|name| drop(DevCa::open_or_create(this.0.path(), name).unwrap()));
        fs::write(this.path("s3-credentials"), "secret").unwrap();
        this
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap()
    }

    /// Uses the sample with all its nodes and callers, and with one replacement.
    fn generate(&self, from: &str, to: &str) -> Result<String, String> {
        let text = sites::SAMPLE.replace("recipients = []", "recipients = ['age1a']").replace("# {", "{");
        fs::write(self.path("sites.toml"), text.replacen(from, to, 1)).unwrap();
        sites::generate(&self.path("sites.toml"), &self.path("out")).map_err(|error| error.to_string())
    }

    fn sign(&self, name: &str, ca: &str) {
        let key = KeyPair::from_pem(&self.read(&format!("{ca}.key"))).unwrap();
        let issuer = Issuer::from_ca_cert_pem(&self.read(&format!("{ca}.pem")), key).unwrap();
        let request =
            CertificateSigningRequestParams::from_pem(&self.read(&format!("out/requests/{name}.csr"))).unwrap();
        fs::write(self.path(&format!("out/signed/{name}.pem")), request.signed_by(&issuer).unwrap().pem()).unwrap();
    }
}

#[test]
fn a_wrong_description_is_explained_before_anything_is_written() {
    let workspace = Workspace::new();
    for (from, to, expected) in [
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
    let names = "node1, node2, node3, node4, operator, policy, auditor, bureau";
    assert!(workspace.generate("", "").unwrap().contains(names));
    let keys = ["token", "node1"].map(|it| workspace.read(&format!("out/keys/{it}.key")));
    names.split(", ").for_each(|name| workspace.sign(name, "issuing-ca"));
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
    workspace.generate("{ id = 4", "#").unwrap();
    assert_eq!(workspace.read("out/callers/france/client.key"), "its own");
    assert!(!workspace.read("out/callers/france/client.toml").contains("alerts4"));
    assert!(
        !workspace.path("out/nodes/node4").exists() && !workspace.read("out/nodes/node1/node.toml").contains("node:4")
    );

    for (from, to) in [("uk-alerts", "other"), ("GB", "IE")] {
        assert!(workspace.generate(from, to).unwrap_err().contains("choose another --out"));
    }
    fs::remove_file(workspace.path("out/keys/token.key")).unwrap();
    assert!(workspace.generate("", "").unwrap_err().contains("token.key"));
}
