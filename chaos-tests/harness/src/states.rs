//! Connects the clusters of two states, each under its own country code.

use std::time::Duration;

use alert_client::AlertClient;
use alert_cluster_config::{identity::roles, node::LiveSourceTls};
use alert_proto::v1 as pb;
use anyhow::Context;

use crate::{
    demo::open_agreement,
    process::{ClusterBuilder, LocalCluster, wait_until},
};

const LIMIT: Duration = Duration::from_secs(60);

/// A cluster of the Netherlands, which admits the United Kingdom's certificates.
pub fn netherlands() -> ClusterBuilder {
    LocalCluster::builder().home("NL").partners(&["GB"])
}

/// The id of the agreement with `partner`, in any other cluster.
pub fn agreement_with(partner: &str) -> String {
    format!("agreement-{}", partner.to_lowercase())
}

/// The source under which other clusters store the alerts of `partner`.
pub fn source_of(partner: &str) -> String {
    format!("{partner}-ALERTS")
}

/// The alert as one of the cluster's own bureau.
pub fn owned_by(cluster: &LocalCluster, mut alert: pb::Alert) -> pb::Alert {
    let (home, core) = (cluster.home(), alert.core.get_or_insert_default());
    let (authority, system) = if home == "GB" { ("nca", "UK") } else { ("national-bureau", home) };
    core.owner = Some(pb::Owner::new(home, authority, pb::Contact::staffed_24h("Stand-in desk", "+44 20 7946 0100")));
    core.source.get_or_insert_default().system = system.into();
    core.jurisdictions.clear();
    alert
}

/// The policy officer's client, once the cluster has the feature version of the exchange.
async fn policy(cluster: &LocalCluster) -> anyhow::Result<AlertClient> {
    let policy = cluster.client("policy")?;
    let is_enabled = || async { Ok(policy.exchange(Default::default()).await?.is_enabled.then_some(())) };
    wait_until("the cluster feature version", LIMIT, is_enabled).await?;
    Ok(policy)
}

/// Stores the cluster's agreement with `partner`: it shares its open alerts, and receives the partner's.
pub async fn agree(cluster: &LocalCluster, partner: &str) -> anyhow::Result<()> {
    let agreement = Some(pb::Agreement {
        partner: Some(pb::Party::new(partner)),
        sources: Vec::new(),
        received: Some(pb::ReceivedData { sources: vec![source_of(partner)] }),
        ..open_agreement(agreement_with(partner))
    });
    policy(cluster).await?.put_agreement(pb::PutAgreementRequest { agreement, ..Default::default() }).await?;
    Ok(())
}

/// The certificates with which `home` calls `partner` as the source `name`.
pub fn certificates(home: &LocalCluster, partner: &LocalCluster, name: &str) -> anyhow::Result<LiveSourceTls> {
    let tls = partner.client_config(&format!("partner-{}", home.home().to_lowercase()))?.tls;
    let files = tls.certificate.zip(tls.key).zip(tls.cluster_ca);
    let ((certificate, key), ca) = files.context("the partner's client has no certificates")?;
    Ok(LiveSourceTls { name: name.into(), certificate, key, ca })
}

/// Replaces the certificates for sources on the running nodes.
pub async fn trust(cluster: &LocalCluster, sources: Vec<LiveSourceTls>) -> anyhow::Result<()> {
    for node in cluster.nodes() {
        node.configure(|config| config.tls.live_sources = Some(sources.clone()))?;
        node.reload()?;
        node.wait_for_log("certificates reloaded").await?;
    }
    Ok(())
}

/// The client ports of all nodes.
pub fn addresses(cluster: &LocalCluster) -> anyhow::Result<Vec<String>> {
    cluster.nodes().iter().map(|node| node.client_address()).collect()
}

/// Changes the exchange rules.
pub async fn change_rules(cluster: &LocalCluster, change: impl FnOnce(&mut pb::ExchangeRules)) -> anyhow::Result<()> {
    let policy = policy(cluster).await?;
    let mut rules = policy.exchange(Default::default()).await?.rules;
    change(rules.get_or_insert_default());
    policy.put_exchange_rules(pb::PutExchangeRulesRequest { context: None, rules }).await?;
    Ok(())
}

/// Makes `home` follow the feed of `partner` at `addresses`. Returns when its copy is complete.
pub async fn follow(home: &LocalCluster, partner: &LocalCluster, addresses: Vec<String>) -> anyhow::Result<()> {
    let (name, agreement_id) = (source_of(partner.home()), agreement_with(home.home()));
    trust(home, vec![certificates(home, partner, &name)?]).await?;
    let source =
        pb::FollowedSource { name, addresses, agreement_id, purpose: "border-control".into(), ..Default::default() };
    change_rules(home, |rules| rules.followed = vec![source]).await?;
    let policy = policy(home).await?;
    wait_until("the first copy", 10 * LIMIT, || async {
        Ok(policy.exchange(Default::default()).await?.followed.iter().all(|it| it.shortfall.is_empty()).then_some(()))
    })
    .await
}

/// The rule by which the United Kingdom's officers ask a source for everything.
pub fn live_source(name: &str, party: &str, addresses: Vec<String>) -> pb::LiveSource {
    pb::LiveSource {
        name: name.into(),
        party: Some(pb::Party::new(party)),
        addresses,
        agreement_id: agreement_with("GB"),
        roles: [roles::BUREAU, roles::SEARCH, roles::SEARCH_OPEN].map(Into::into).into(),
        purposes: vec!["border-control".into(), "police-check".into()],
        legs: [pb::Leg::Document, pb::Leg::Person, pb::Leg::Vehicle, pb::Leg::Object].map(Into::into).into(),
        deadline_ms: 2000,
        ..Default::default()
    }
}

/// Returns when every node has the new rules.
pub async fn put_live_sources(home: &LocalCluster, sources: Vec<pb::LiveSource>) -> anyhow::Result<()> {
    let policy = policy(home).await?;
    let current = policy.rules(pb::GetRulesRequest { kind: pb::RuleKind::LiveSources as i32, ..Default::default() });
    let expected_version = current.await?.rules.unwrap_or_default().version;
    let rules = pb::Rules { version: 0, rules: Some(pb::rules::Rules::LiveSources(pb::LiveSources { sources })) };
    policy.put_rules(pb::PutRulesRequest { context: None, rules: Some(rules), expected_version }).await?;
    home.wait_same_state().await.map(drop)
}
