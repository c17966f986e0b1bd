//! Checks which callers are rejected, and the messages that they and the operator see.

use std::time::{Duration, SystemTime};

use alert_client::{AlertClient, Error, codes};
use alert_cluster_config::{
    dev_ca::{DevCa, Holder},
    identity::roles,
};
use alert_harness::process::{ClusterBuilder, LocalCluster, NodeProcess, wait_until};
use alert_proto::v1 as pb;
use alert_synth::known;

use crate::stage::{bureau, searcher};

/// Nobody of these gets an answer, so none needs long.
const PATIENCE: Duration = Duration::from_secs(2);

/// One node, whose further nodes would be of another cluster.
fn one() -> ClusterBuilder {
    let other = |config: &mut alert_cluster_config::NodeConfig| {
        if config.node.id > 1 {
            config.node.cluster_id = "elsewhere".to_owned();
        }
    };
    LocalCluster::builder().nodes(1).partners(&["FR", "NO"]).configure(other)
}

/// A client with a certificate for `holder` from `authority`, at one port of the node.
fn impostor(cluster: &LocalCluster, authority: &DevCa, holder: &Holder, port: &str) -> AlertClient {
    let issued = authority.issue(holder).unwrap();
    let (certificate, key) = issued.write(&cluster.directory().join("tls"), "impostor").unwrap();
    let mut config = cluster.client_config("search").unwrap();
    (config.tls.certificate, config.tls.key) = (Some(certificate), Some(key));
    at(&AlertClient::builder().config(&config).build().unwrap(), port)
}

fn at(client: &AlertClient, port: &str) -> AlertClient {
    client.at_node(port).with_deadline(PATIENCE)
}

async fn refusal(client: &AlertClient) -> Error {
    client.search(pb::SearchRequest { query: Some(known::no_hit()), ..Default::default() }).await.unwrap_err()
}

/// The connection is refused: the node's log says why in `sentence`, and the caller, who may be anybody, gets no answer
/// and learns in one sentence that it was the certificate, at once and not at its deadline.
async fn is_refused(node: &NodeProcess, client: &AlertClient, sentence: &str) {
    let error = refusal(client).await;
    println!("{sentence} <- {error}");
    assert_eq!(error.code, codes::CERTIFICATE, "{error}");
    let told = "the node refuses this client's certificate: ";
    assert!(error.message.starts_with(told) && !error.retryable && !error.maybe_applied, "{error}");
    node.wait_for_log(sentence).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn development_certificates_open_only_what_their_authority_may_vouch_for() {
    let cluster = one().development().start().await.unwrap();
    let node = cluster.node(1).unwrap();
    let config = node.config().unwrap();
    let (clients, nodes) = (config.client_address(), config.raft_address());
    let authority = |name: &str| DevCa::open_or_create(&cluster.directory().join("ca"), name).unwrap();
    let (ours, france, uk) = (authority("cluster"), authority("partner-fr"), authority("uk-clients"));
    let refused = async |authority: &DevCa, holder: Holder, port: &str, sentence: &str| {
        is_refused(&node, &impostor(&cluster, authority, &holder, port), sentence).await;
    };
    let search = || Holder::client(roles::SEARCH, "GB", "border-force", "gate-7");
    let partner = |country: &str| Holder::client(roles::PARTNER, country, "police", "desk");
    let hosts = ["127.0.0.1"];
    let a_node = || Holder::node(2, "node2", "home-office", &hosts);

    // A wrong certificate: of nobody that we know, and of yesterday.
    let stranger = DevCa::new("stranger").unwrap();
    let unknown = "was issued by a CA that this port does not trust";
    refused(&stranger, search(), &clients, unknown).await;
    let yesterday = SystemTime::now() - Duration::from_secs(24 * 60 * 60);
    refused(&uk, Holder { not_before: yesterday, not_after: yesterday, ..search() }, &clients, "has expired").await;

    // A partner's authority that claims to vouch for a node, another country, or one of ours.
    let no_node = "the CA 'partner-fr' may not grant the role 'node' here, only partner";
    refused(&france, a_node(), &clients, no_node).await;
    let not_norway = "the CA 'partner-fr' may not assert the country 'NO', only FR";
    refused(&france, partner("NO"), &clients, not_norway).await;
    let not_ours = "the CA 'partner-fr' may not grant the role 'search' here, only partner";
    refused(&france, search(), &clients, not_ours).await;

    // The Raft port is for nodes.
    refused(&uk, search(), &nodes, unknown).await;
    refused(&france, a_node(), &nodes, unknown).await;
    let operator = Holder::client(roles::OPERATOR, "GB", "home-office", "desk");
    let only_nodes = "the CA 'cluster' may not grant the role 'operator' here, only node";
    refused(&ours, operator, &nodes, only_nodes).await;

    // And a node's certificate opens nothing else.
    let only_operators = "the CA 'cluster' may not grant the role 'node' here, only operator";
    refused(&ours, a_node(), &clients, only_operators).await;

    // What opens it.
    let let_in = impostor(&cluster, &uk, &search(), &clients);
    let_in.search(pb::SearchRequest { query: Some(known::no_hit()), ..Default::default() }).await.unwrap();
}

/// Searches until the node has received a call on a multiplexed stream.
async fn search_until_multiplexed(node: &NodeProcess, client: &AlertClient) {
    let multiplexed = wait_until("a call on the multiplexed stream", Duration::from_secs(60), || async {
        client.search(pb::SearchRequest { query: Some(known::no_hit()), ..Default::default() }).await.unwrap();
        let metrics = node.ops("/metrics").await?.body;
        let mut counts = metrics.lines().filter_map(|line| line.strip_prefix("alertstore_multiplexed_calls_total "));
        Ok(counts.any(|count| count != "0").then_some(()))
    });
    multiplexed.await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_certificate_that_is_denied_loses_the_connection_that_it_has() {
    let cluster = one().start().await.unwrap();
    let node = cluster.node(1).unwrap();
    let port = node.client_address().unwrap();
    let client = impostor(&cluster, &cluster.ca().unwrap(), &cluster.caller_holder("search").unwrap(), &port);
    let no_hit = || pb::SearchRequest { query: Some(known::no_hit()), ..Default::default() };
    search_until_multiplexed(&node, &client).await;
    let other = at(&searcher(&cluster), &port);
    other.search(no_hit()).await.unwrap();

    let serial = client.who_am_i(Default::default()).await.unwrap().certificate_serial;
    node.configure(|config| config.tls.deny_serials.push(serial.clone())).unwrap();
    node.reload().unwrap();
    node.wait_for_log("closed a connection whose certificate is no longer valid").await.unwrap();
    is_refused(&node, &client, &format!("certificate {serial} is on the deny list")).await;
    other.search(no_hit()).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_token_key_counts_from_a_reload_on() {
    let cluster = one().start().await.unwrap();
    let node = cluster.node(1).unwrap();
    let client = searcher(&cluster).with_read_level(pb::ReadLevel::Session);
    let search = async || client.search(pb::SearchRequest { query: Some(known::no_hit()), ..Default::default() }).await;
    search().await.unwrap();
    search().await.unwrap();
    std::fs::write(cluster.directory().join("tls/token.key"), "5a".repeat(32)).unwrap();
    node.reload().unwrap();
    node.wait_for_log("the token key changed").await.unwrap();
    assert_eq!(search().await.unwrap_err().code, codes::TOKEN_INVALID, "the token of the last answer");
    search().await.unwrap();
    search().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_operator_reads_no_alert_and_another_cluster_gets_no_answer() {
    let cluster = one().start().await.unwrap();
    let port = cluster.node(1).unwrap().client_address().unwrap();
    let written = alert_harness::traffic::create(&bureau(&cluster), known::numbered("refused", 1)).await.unwrap();

    // Roles are separate: who runs the nodes reads no alert, and who reads alerts runs no node.
    let operator = at(&cluster.client("operator").unwrap(), &port);
    let get = || pb::GetRequest { alert_id: written.alert_id.clone(), ..Default::default() };
    for error in [operator.get(get()).await.unwrap_err(), refusal(&operator).await] {
        assert_eq!(error.code, "NOT_PERMITTED");
        assert!(error.message.contains("operator"), "{error}");
    }
    let reader = searcher(&cluster);
    assert_eq!(reader.get(get()).await.unwrap().record.unwrap().info.unwrap().id, written.alert_id);
    assert_eq!(reader.admin().at(port.as_str()).status().await.unwrap_err().code, "NOT_PERMITTED");

    // A client of another cluster.
    let mut config = cluster.client_config("search").unwrap();
    config.cluster.cluster_id = Some("elsewhere".to_owned());
    let astray = AlertClient::builder().config(&config).build().unwrap();
    let error = refusal(&at(&astray, &port)).await;
    assert_eq!(error.code, "OTHER_CLUSTER", "{error}");
    assert!(error.message.contains("elsewhere") && error.message.contains("dev"), "{error}");

    // A node of another cluster, with a certificate of the same authority.
    let other = cluster.add_node().unwrap();
    other.wait_for_log("node started").await.unwrap();
    let admin = operator.admin().at(port.as_str());
    let error = admin.add_learner(cluster.as_learner(&other).unwrap()).await.unwrap_err();
    let sentence = "node 1 belongs to cluster 'dev', but this node belongs to 'elsewhere'";
    assert!(error.message.contains(sentence), "{error}");
    other.wait_for_log(sentence).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_expiry_of_a_callers_latest_certificate_is_known_on_every_node_and_after_a_restart() {
    let cluster = LocalCluster::builder().nodes(2).development().start().await.unwrap();
    let ([first, second], operator) = ([1, 2].map(|id| cluster.node(id).unwrap()), cluster.client("operator").unwrap());
    let uk = DevCa::open_or_create(&cluster.directory().join("ca"), "uk-clients").unwrap();
    let call = async |node: &NodeProcess, age_days: u32, days_left: u32| {
        let (now, day) = (SystemTime::now(), Duration::from_secs(24 * 60 * 60));
        let holder = Holder {
            not_before: now - age_days * day,
            not_after: now + days_left * day,
            ..Holder::client(roles::SEARCH, "GB", "border-force", "gate-7")
        };
        impostor(&cluster, &uk, &holder, &node.client_address().unwrap()).admin().topology().await.unwrap();
    };
    let until_warns = async |node: &NodeProcess, warns: bool| {
        let client = operator.at_node(node.client_address().unwrap());
        let has_result = || async {
            let all = client.expiries(Default::default()).await.unwrap_or_default().expiries;
            Ok(all.iter().any(|it| it.name.ends_with("gate-7") && it.warning.is_empty() != warns).then_some(()))
        };
        wait_until("the caller's expiry", Duration::from_secs(60), has_result).await.unwrap();
    };
    call(&first, 3, 300).await;
    call(&second, 2, 3).await;
    until_warns(&first, true).await;
    second.restart().unwrap();
    until_warns(&second, true).await;
    call(&first, 1, 300).await;
    until_warns(&second, false).await;
}
