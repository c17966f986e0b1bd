//! The sites of a fixture: a port whose read replica missed alerts in searches of older data, and was then removed.

use std::time::Duration;

use alert_client::{AlertClient, pb};
use alert_synth::plain;
use anyhow::ensure;

use super::{Release, exchange::search, fixture::Question, manager};
use crate::{
    process::{LocalCluster, wait_until},
    traffic::create,
};

/// No test puts a node there, so its settings hinder none.
const PORT: &str = "dover";
/// The synthetic persons whose alerts the port lacks.
const MISSED: [u64; 2] = [124, 125];
const MAX_AGE_S: u32 = 600;
const LIMIT: Duration = Duration::from_secs(60);

/// Needs feature version 5, and causes every command about sites. Pauses the only voter for a few seconds.
///
/// `has_findings` is true from feature version 6. It then returns the question about the finding that stays open.
pub(super) async fn fill(
    release: &Release,
    cluster: &LocalCluster,
    has_findings: bool,
) -> anyhow::Result<Option<Question>> {
    let (voter, replica) = (cluster.node(1)?, cluster.write_node()?);
    replica.configure(|config| config.node.data_centre = PORT.into())?;
    release.restrict_config(&replica)?;
    replica.start()?;
    replica.wait_live().await?;
    cluster.join_as_learner(&replica).await?;

    let (operator, bureau) = (cluster.client("operator")?, manager(cluster, "bureau")?);
    operator.admin().demote(replica.id()).await?;
    operator.drain_site(pb::DrainSiteRequest { site: PORT.into(), ..Default::default() }).await?;
    let max_age = pb::PutMaxAgeRequest { context: None, site: PORT.into(), max_age_s: MAX_AGE_S };
    manager(cluster, "policy")?.put_max_age(max_age).await?;
    let directory = replica.config()?.storage.log_directory;
    wait_until("the replica to save the age of its state", LIMIT, || async {
        Ok(["confirmed-at", "rechecked-until"].iter().all(|it| directory.join(it).exists()).then_some(()))
    })
    .await?;

    replica.terminate(LIMIT).await?;
    let mut alert_ids = Vec::new();
    for person in MISSED {
        alert_ids.push(create(&bureau, plain::person(person, format!("MISSED-{person}"))).await?.alert_id);
    }
    voter.pause()?;
    replica.start()?;
    let officer = cluster.client("search")?.at_node(replica.client_address()?);
    let searched = miss(&officer.accepting_age(Duration::from_secs(MAX_AGE_S.into()))).await;
    voter.resume()?;
    searched?;
    let question = if has_findings {
        let (closed, open) = (finding(&bureau, &alert_ids[0]).await?, finding(&bureau, &alert_ids[1]).await?);
        let note = "the port was told".into();
        bureau.close_finding(pb::CloseFindingRequest { context: None, finding_id: closed, note }).await?;
        // A closed finding is kept only for 90 days.
        Some(Question::Finding(open))
    } else {
        for alert_id in &alert_ids {
            wait_until("the second check to report a hit", LIMIT, || async {
                let hits = bureau.hits(pb::ListHitsRequest { alert_id: alert_id.clone(), ..Default::default() }).await;
                Ok(hits.ok().filter(|it| !it.hits.is_empty()))
            })
            .await?;
        }
        None
    };

    // A removed node that does not answer is reported, because it may have had searches to check.
    cluster.discard_node(replica.id())?;
    cluster.remove(replica.id()).await?;
    if has_findings {
        describe(&operator).await?;
    }
    Ok(question)
}

/// Applies the layout that the cluster has, with a limit, and ends the lease of the port.
async fn describe(operator: &AlertClient) -> anyhow::Result<()> {
    let pb::StatusResponse { cluster_id, layout: machines, .. } = operator.admin().status().await?;
    let layout = pb::Layout { cluster_id, machines, settings: [("limits.feeds_open_max".into(), "300".into())].into() };
    let preview = operator.admin().preview_layout(layout.clone()).await?;
    operator.admin().apply_layout(layout, &preview).await?;
    operator.drain_site(pb::DrainSiteRequest { site: PORT.into(), undo: true, ..Default::default() }).await?;
    Ok(())
}

async fn miss(officer: &AlertClient) -> anyhow::Result<()> {
    for person in MISSED {
        let search = || async { Ok(officer.search(search(person)).await.ok()) };
        let older = wait_until("a search of older data", LIMIT, search).await?;
        ensure!(
            older.sources.iter().all(|it| it.candidates.is_empty()),
            "the replica has an alert that it should lack"
        );
    }
    Ok(())
}

/// Waits for the finding about an alert, and returns its id.
async fn finding(bureau: &AlertClient, alert_id: &str) -> anyhow::Result<String> {
    wait_until("the second check to report a finding", LIMIT, || async {
        let findings = bureau.findings(Default::default()).await.map(|it| it.findings).unwrap_or_default();
        Ok(findings.into_iter().find(|it| it.alert_id == alert_id).map(|it| it.id))
    })
    .await
}
