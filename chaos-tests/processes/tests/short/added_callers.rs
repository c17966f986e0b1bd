//! Callers and the officer policy are changed on the running cluster.

use std::{fs, process::Command};

use alert_client::{AlertClient, ClientConfig, codes, pb};
use alert_cluster_config::{
    Config,
    dev_ca::{DevCa, Holder},
    identity::IdentityRule,
};
use alert_harness::process::{LocalCluster, find, wait_until};
use serde_json::json;

use crate::{
    curl::{curl, is_missing, start},
    desk::{Desk, Form, Ran, until_shown},
    probes::{search, until_readyz},
    stage::{LIMIT, three},
};

fn words(command: &str) -> Vec<&str> {
    command.split(' ').collect()
}

fn operate(desk: &Desk<'_>, command: &str) -> Ran {
    desk.done("operator", Form::Table, &words(command))
}

fn at(cluster: &LocalCluster, config: &ClientConfig, id: u64) -> AlertClient {
    AlertClient::builder().config(config).build().unwrap().at_node(cluster.node(id).unwrap().client_address().unwrap())
}

async fn until_refused(client: &AlertClient) {
    let is_refused = || async { Ok(search(client).await.err().filter(|error| error.code == codes::CERTIFICATE)) };
    wait_until("the certificate to be refused", LIMIT, is_refused).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_makes_its_own_key_and_is_added_changed_and_removed() {
    if is_missing("openssl") || is_missing("curl") {
        return;
    }
    let cluster = start(three()).await;
    cluster.wait_for_added_callers().await.unwrap();
    let (desk, add) = (Desk::new(&cluster), "caller add gate --role search --authority border-force --out gate");
    operate(&desk, &format!("{add} --dry-run")).shows(&["GB/border-force/gate (search)", "CN=gate.dev"]);
    assert!(!desk.path("gate").exists() && !operate(&desk, "caller list").data.contains("gate"));
    desk.refused("bureau", &words(&format!("{add} --yes")), 1, "NOT_PERMITTED");
    operate(&desk, &format!("{add} --yes"));

    let run =
        |command: &mut Command| assert!(command.current_dir(desk.path("gate")).output().unwrap().status.success());
    run(Command::new(find("alert-config", "alert-cluster-config").unwrap()).args(["request", "."]));
    let ca = cluster.directory().join("ca/cluster");
    let mut sign = Command::new("openssl");
    sign.args(words("x509 -req -in client.csr -copy_extensions copy -days 2 -out client.pem -set_serial 9"));
    run(sign.arg("-CA").arg(ca.with_extension("pem")).arg("-CAkey").arg(ca.with_extension("key")));
    let config = ClientConfig::load(&desk.path("gate/client.toml")).unwrap();
    let [first, third] = [1, 3].map(|id| at(&cluster, &config, id));
    search(&first).await.unwrap();
    search(&third).await.unwrap();
    until_shown(&desk, "operator", "cluster expiries", "the caller 'GB/border-force/gate' expires").await;

    // A change applies to open connections, and to the HTTP API.
    operate(&desk, "caller change gate --role search-open --yes");
    wait_until("the new role", LIMIT, || async {
        Ok(first.who_am_i(Default::default()).await.ok().filter(|it| it.role == "search-open"))
    })
    .await
    .unwrap();
    for extension in ["pem", "key"] {
        let copy = cluster.directory().join("tls/gate").with_extension(extension);
        fs::copy(desk.path("gate/client").with_extension(extension), copy).unwrap();
    }
    let over_http = || String::from_utf8(curl(&cluster, "gate", &[], "/v1/callers/whoami", json!({})).stdout).unwrap();
    assert!(over_http().contains(r#""role":"search-open""#), "{}", over_http());

    // A node that was down applies the removal when it is back.
    let node = cluster.node(3).unwrap();
    node.kill().unwrap();
    cluster.wait_leader().await.unwrap();
    let removed = desk.run("operator", &words("caller remove gate --yes"));
    assert!(removed.code == 5 && removed.talk.contains("node3 has not confirmed it"), "{removed:?}");
    search(&first).await.unwrap_err();
    assert_eq!(over_http(), "");
    node.start().unwrap();
    until_refused(&third).await;
    let asked = "audit asked --country GB --authority home-office";
    until_shown(&desk, "auditor", asked, "put-caller").await;

    // Its certificate stays out when the name is used again, until an operator admits that very one.
    operate(&desk, "caller add gate --role search --authority met --dry-run").shows(&["stay out"]);
    operate(&desk, "caller add gate --role search --authority met --yes");
    let fresh = || at(&cluster, &config, 1);
    assert_eq!(search(&fresh()).await.unwrap_err().code, codes::CERTIFICATE);
    operate(&desk, "caller change gate --certificate gate/client.pem --yes");
    assert_eq!(fresh().who_am_i(Default::default()).await.unwrap().authority, "met");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_files_bound_added_callers_and_keep_their_operator() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let (desk, node) = (Desk::new(&cluster), cluster.node(1).unwrap());
    let config = cluster.add_caller("second", "operator", "home-office").await.unwrap();
    let second = desk.file("second.toml", config.to_toml());
    let file = |name| cluster.directory().join(format!("tls/{name}.pem")).display().to_string();
    let stranger = DevCa::new("cluster").unwrap().issue(&Holder::client("", "", "", "desk")).unwrap();
    desk.file("stranger.pem", stranger.certificate_pem);
    for (command, code, why) in [
        ("remove operator".into(), 3, "one in the nodes' files is changed there"),
        (format!("remove second --config {second}"), 1, "your own entry"),
        ("add second --role search --authority met".into(), 1, "exists"),
        ("add bureau --role search --authority met".into(), 1, "the nodes' files have a caller of this name"),
        ("add a --role node --authority met".into(), 1, "node"),
        ("add a --role partner --authority police --country DE".into(), 1, "no CA in this node's files may certify"),
        ("add a --role search --authority police --country FR".into(), 1, "the role partner and another country"),
        ("add a --role search --authority met --subject O=Met".into(), 1, "may match several holders"),
        ("add a --role operator --authority met --subject O=Met --group".into(), 1, "not as a group"),
        ("add a --role search --authority met --subject CN=operator.dev".into(), 1, "decides first"),
        ("add a --role search --authority met --certificate stranger.pem".into(), 1, "certificate"),
        (format!("add a --role search --authority met --certificate {}", file("policy")), 1, "already admit"),
    ] {
        let command: String = command;
        desk.refused("operator", &words(&format!("caller {command} --yes")), code, why);
    }

    // The callers of a CA outlast a new name of its file.
    let gate = cluster.add_caller("gate", "search", "met").await.unwrap();
    let installed = cluster.add_caller("installed", "search", "met").await.unwrap();
    node.configure(|config| {
        let entry = &mut config.tls.client_cas[0];
        let rules = entry.identities.as_mut().unwrap();
        let like = rules.iter().find(|it| it.role.as_deref() == Some("search")).unwrap().clone();
        rules.push(IdentityRule { subject: vec!["CN=installed.dev".into()], system: Some("installed".into()), ..like });
        fs::copy(&entry.path, desk.path("renamed.pem")).unwrap();
        entry.path = desk.path("renamed.pem");
    })
    .unwrap();
    node.restart().unwrap();
    node.wait_ready().await.unwrap();
    search(&at(&cluster, &gate, 1)).await.unwrap();

    // The removal of a caller that is now in the files too claims no lock-out.
    assert!(!operate(&desk, "caller remove installed --dry-run").data.contains("No longer admitted"));
    let removed = desk.run("operator", &words("caller remove installed --yes"));
    assert!(removed.code == 5 && removed.talk.contains("'installed' is STILL ADMITTED"), "{removed:?}");
    search(&at(&cluster, &installed, 1)).await.unwrap();
    operate(&desk, "caller remove gate --dry-run").shows(&["No longer admitted"]);

    // A node whose options no longer allow the role refuses the caller, and says so.
    at(&cluster, &config, 1).admin().status().await.unwrap();
    fs::write(node.config_path().with_extension("options"), "--caller-roles=search").unwrap();
    node.restart().unwrap();
    until_readyz(&node, 200, "added callers that this node's files do not allow: 1").await;
    until_refused(&at(&cluster, &config, 1)).await;
    assert_eq!(desk.run("operator", &["caller", "list"]).code, 5);
    desk.refused("operator", &words("caller add a --role bureau --authority nca --yes"), 1, "allows search");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_certificate_gets_a_doubtful_identity_and_a_change_names_its_side_effects() {
    if is_missing("openssl") {
        return;
    }
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    cluster.wait_for_added_callers().await.unwrap();
    let (desk, ca) = (Desk::new(&cluster), cluster.directory().join("ca/cluster"));
    let holder = |name: &str, subject: &str| {
        let [certificate, key] = ["pem", "key"].map(|it| desk.path(name).with_extension(it));
        let mut issue = Command::new("openssl");
        issue.args(words(
            "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -addext basicConstraints=CA:FALSE",
        ));
        issue.args(["-subj", subject]).arg("-out").arg(&certificate).arg("-keyout").arg(&key);
        issue.arg("-CA").arg(ca.with_extension("pem")).arg("-CAkey").arg(ca.with_extension("key"));
        assert!(issue.output().unwrap().status.success());
        let mut config = cluster.client_config("search").unwrap();
        (config.tls.certificate, config.tls.key) = (Some(certificate), Some(key));
        at(&cluster, &config, 1)
    };
    let name_of = async |client: &AlertClient| client.who_am_i(Default::default()).await.unwrap().system;
    let (john, namesake) = (holder("john", "/O=Met/CN=John"), holder("namesake", "/O=Met/L=Leeds/CN=John"));
    operate(&desk, "caller add john --role search --authority met --certificate john.pem --yes");
    assert_eq!(name_of(&john).await, "john");
    until_refused(&namesake).await;

    let group =
        |name, subject| format!("caller add {name} --role search --authority met --subject {subject} --group --yes");
    operate(&desk, &group("room", "OU=Room"));
    operate(&desk, &group("port", "OU=Port"));
    desk.refused("operator", &words(&group("kent", "L=Kent")), 1, "could also be in the group");
    assert_eq!(name_of(&holder("member", "/OU=Room/CN=Desk")).await, "Desk");
    until_refused(&holder("both", "/OU=Room/OU=Port/CN=Desk")).await;
    until_refused(&holder("impostor", "/OU=Room/CN=john")).await;

    operate(&desk, "caller add desk --role search --authority met --subject CN=Desk --yes");
    operate(&desk, "caller remove desk --dry-run").shows(&["the group 'room' may still admit it"]);
    assert!(!operate(&desk, "caller remove john --dry-run").data.contains("warning"));
    desk.file("policy.toml", "rules = [{ callers = 'GB/met/*', roles = ['search'], officer = 'certificate' }]");
    operate(&desk, "officer-policy put policy.toml --dry-run").shows(&["GB/met/* (search)"]);
    operate(&desk, "officer-policy put policy.toml --yes");
    operate(&desk, "caller change room --role search-open --dry-run").shows(&["from 'certificate' to 'claimed'"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stored_officer_policy_applies_at_once_and_after_a_restart() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    cluster.wait_for_added_callers().await.unwrap();
    let (desk, node) = (Desk::new(&cluster), cluster.node(1).unwrap());
    // No token is sent, and nothing listens at this address.
    let issuer = format!("http://127.0.0.1:{}", node.config().unwrap().listen.client.port() + 9);
    let write = |role| {
        let rules = format!("rules = [{{ callers = 'GB/*/*', roles = ['{role}'], officer = 'staff' }}]");
        desk.file("policy.toml", format!("providers.staff = {{ issuer = '{issuer}', audiences = ['a'] }}\n{rules}"))
    };
    desk.refused("operator", &["officer-policy", "put", &write("operator"), "--yes"], 1, "operator");
    write("search");
    let client = cluster.client("search").unwrap();
    operate(&desk, "officer-policy put policy.toml --dry-run").shows(&["GB/border-force/search", "claimed"]);
    search(&client).await.unwrap();
    let (queries, source) = futures::channel::mpsc::unbounded();
    let mut batch = client.search_batch(Default::default(), source);
    let query = alert_synth::query_for(&alert_synth::known::numbered("callers", 1));
    let mut ask = async |key: &str| {
        queries.unbounded_send(pb::KeyedQuery { key: key.into(), query: query.clone() }).unwrap();
        batch.next().await.unwrap()
    };
    ask("before").await.unwrap();
    operate(&desk, "officer-policy put policy.toml --yes");
    assert_eq!(ask("after").await.unwrap_err().code, codes::OFFICER_UNVERIFIED);
    assert_eq!(search(&client).await.unwrap_err().code, codes::OFFICER_UNVERIFIED);
    node.restart().unwrap();
    node.wait_ready().await.unwrap();
    assert_eq!(search(&client).await.unwrap_err().code, codes::OFFICER_UNVERIFIED);
    operate(&desk, "officer-policy get").shows(&[&issuer]);
    operate(&desk, "officer-policy remove --yes");
    search(&client).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_with_an_old_ca_file_and_a_node_certificate_near_its_end_are_reported() {
    let cluster = LocalCluster::builder().nodes(1).write().unwrap();
    let (desk, node) = (Desk::new(&cluster), cluster.node(1).unwrap());
    let not_after = std::time::SystemTime::now() + std::time::Duration::from_secs(2 * 86_400);
    let issued = cluster.ca().unwrap().issue(&Holder { not_after, ..cluster.node_holder(1).unwrap() }).unwrap();
    issued.write(&cluster.directory().join("tls"), "node1").unwrap();
    let soon = "the certificate of the node 'node1' expires";
    let checked = Ran::new(&[], &node.run_verb(&["--check"]).unwrap());
    assert!(checked.code == 0 && checked.talk.contains(soon), "{checked:?}");
    cluster.bring_up().await.unwrap();
    until_shown(&desk, "operator", "status", soon).await;

    let mut config = cluster.client_config("partner-fr").unwrap();
    config.tls.cluster_ca = Some(desk.file("old.pem", DevCa::new("former").unwrap().certificate_pem()).into());
    search(&at(&cluster, &config, 1)).await.unwrap_err();
    until_shown(&desk, "operator", "status", "certificates refused lately: 1").await;
    operate(&desk, "cluster callers").shows(&["a caller at 127.0.0.1", "does not trust this node's certificate"]);
}
