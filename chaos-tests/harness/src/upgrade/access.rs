//! The access records of a fixture: a verified officer's submission, and a machine that must not rejoin.

use std::{fs, time::Duration};

use alert_client::pb;
use alert_synth::plain;

use super::{fixture::Question, manager};
use crate::process::{LocalCluster, wait_until};

/// The id of the removed member.
pub const BARRED_NODE: u64 = 3;
const SUBMITTED: u64 = 106;
const LIMIT: Duration = Duration::from_secs(60);
const POLICY: &str = "rules = [{ callers = 'GB/nca/bureau', roles = ['bureau'], officer = 'certificate' }]";

/// Needs feature version 4, and restarts the only node twice. Returns the question about the submission.
pub(super) async fn fill(cluster: &LocalCluster) -> anyhow::Result<Question> {
    let (node, policy) = (cluster.node(1)?, cluster.directory().join("officers.toml"));
    fs::write(&policy, POLICY)?;
    node.set_environment("ALERTD_OFFICER_POLICY", &policy.to_string_lossy());
    node.set_environment("ALERTD_BAR_REMOVED", "true");
    node.set_environment("ALERTD_CALLER_ROLES", "search");
    node.restart()?;
    node.wait_ready().await?;
    wait_until("feature version 4", LIMIT, || async {
        let metrics = node.ops("/metrics").await?.body;
        let version =
            metrics.lines().find_map(|it| it.strip_prefix("alertstore_feature_version ")?.parse::<u32>().ok());
        Ok(version.filter(|version| *version >= 4))
    })
    .await?;

    let (bureau, alert) = (manager(cluster, "bureau")?, Some(plain::person(SUBMITTED, "SUBMITTED".into())));
    let alert_id = bureau.create(pb::CreateRequest { alert, as_draft: true, context: None }).await?.alert_id;
    bureau.submit(pb::SubmitRequest { alert_id: alert_id.clone(), ..Default::default() }).await?;

    // Tests restore the fixture as node 2.
    cluster.discard_node(cluster.write_node()?.id())?;
    let removed = cluster.add_node()?;
    removed.wait_live().await?;
    cluster.join_as_learner(&removed).await?;
    cluster.remove(BARRED_NODE).await?;
    cluster.discard_node(BARRED_NODE)?;

    node.unset_environment("ALERTD_OFFICER_POLICY");
    node.restart()?;
    node.wait_ready().await?;
    Ok(Question::ClaimedApproval(alert_id))
}
