//! The sites of a fixture: a port whose read replica missed an alert in a search of older data, and was then removed.

use std::time::Duration;

use alert_client::pb;
use alert_synth::plain;
use anyhow::ensure;

use super::{Release, exchange::search, manager};
use crate::{
    process::{LocalCluster, wait_until},
    traffic::create,
};

/// No test puts a node there, so its settings hinder none.
const PORT: &str = "dover";
/// The synthetic person whose alert the port lacks.
const MISSED: u64 = 124;
const MAX_AGE_S: u32 = 600;
const LIMIT: Duration = Duration::from_secs(60);

/// Needs feature version 5, and causes every command about sites. Pauses the only voter for a few seconds.
pub(super) async fn fill(release: &Release, cluster: &LocalCluster) -> anyhow::Result<()> {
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
    let alert_id = create(&bureau, plain::person(MISSED, "MISSED".into())).await?.alert_id;
    voter.pause()?;
    replica.start()?;
    let officer = cluster.client("search")?.at_node(replica.client_address()?);
    let officer = officer.accepting_age(Duration::from_secs(MAX_AGE_S.into()));
    let older = wait_until("a search of older data", LIMIT, || async { Ok(officer.search(search(MISSED)).await.ok()) });
    let older = older.await;
    voter.resume()?;
    ensure!(older?.sources.iter().all(|it| it.candidates.is_empty()), "the replica has an alert that it should lack");
    wait_until("the second check to report a hit", LIMIT, || async {
        let hits = bureau.hits(pb::ListHitsRequest { alert_id: alert_id.clone(), ..Default::default() }).await;
        Ok(hits.ok().filter(|it| !it.hits.is_empty()))
    })
    .await?;

    // A removed node that does not answer is reported, because it may have had searches to check.
    cluster.discard_node(replica.id())?;
    cluster.remove(replica.id()).await
}
