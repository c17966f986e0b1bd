//! The import runs of a fixture: a correct one, and a mistaken one that can be undone.

use alert_client::{AlertClient, pb};
use alert_synth::plain;
use anyhow::{bail, ensure};

use super::{fixture::Question, manager};
use crate::process::LocalCluster;

/// The synthetic person that the first run imports.
pub const OVERWRITTEN: u64 = 110;
/// The synthetic persons of the second run. One replaces [`OVERWRITTEN`], and the other is new.
pub const MISTAKEN: [u64; 2] = [111, 112];
/// The most that the rules allow. A run expires with the feed, and a fixture is opened years later.
const FEED_DAYS: u32 = 3660;

/// Needs feature version 4. Returns the question about the runs.
pub(super) async fn fill(cluster: &LocalCluster) -> anyhow::Result<Question> {
    let (bureau, policy) = (manager(cluster, "bureau")?, manager(cluster, "policy")?);
    let request = pb::GetRulesRequest { kind: pb::RuleKind::Retention.into(), ..Default::default() };
    let mut rules = policy.rules(request).await?.rules.unwrap_or_default();
    let Some(pb::rules::Rules::Retention(retention)) = &mut rules.rules else { bail!("there are no retention rules") };
    retention.feed_days = FEED_DAYS;
    let expected_version = std::mem::take(&mut rules.version);
    policy.put_rules(pb::PutRulesRequest { expected_version, rules: Some(rules), context: None }).await?;

    import(&bureau, vec![plain::person(OVERWRITTEN, "RUN-1".into())]).await?;
    let mut replacement = plain::person(MISTAKEN[0], "RUN-1".into());
    replacement.core.get_or_insert_default().source.get_or_insert_default().source_version = 2;
    import(&bureau, vec![replacement, plain::person(MISTAKEN[1], "RUN-2".into())]).await?;
    Ok(Question::Runs)
}

/// Imports `alerts` as one run.
async fn import(bureau: &AlertClient, alerts: Vec<pb::Alert>) -> anyhow::Result<()> {
    let lines = (1..).zip(alerts).map(|(line, alert)| pb::ImportLine { line, alert: Some(alert) });
    let mut outcomes = bureau.with_new_run().0.import(futures::stream::iter(lines));
    while let Some(outcome) = outcomes.next().await.transpose()? {
        ensure!(!outcome.alert_id.is_empty(), "the import rejected a line: {outcome:?}");
    }
    Ok(())
}
