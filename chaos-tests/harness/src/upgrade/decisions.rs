//! A bureau's decisions in a fixture, and the alerts that priority or time holds back. Feature version 6 treats these
//! differently, so a later build must replay them as the release did, and must keep each hidden alert hidden.
//!
//! No agreement covers these sources, so the national copy has none of these alerts.

use std::fs;

use alert_client::{AlertClient, json, pb};
use alert_synth::plain;
use anyhow::{Context, ensure};

use super::{Release, exchange::search, fixture::Question, manager};
use crate::{process::LocalCluster, traffic::create};

const SOURCE: &str = "DECISIONS";
// The numbers of the synthetic persons.
/// Has two incompatible alerts.
pub const OUTRANKED: u64 = 130;
/// Has an alert that starts in the year 2100.
pub const SCHEDULED: u64 = 131;
/// Has a blocked alert, and a later one in another category.
pub const BLOCKED_TWICE: u64 = 132;
/// Has an alert that was cancelled, and then blocked.
const BLOCKED_AFTER_END: u64 = 133;
const REVERTED: u64 = 134;
/// The entries of a list: one is narrowed by an edit, one is cancelled, one is erased, and one is untouched.
pub const LISTED: [u64; 4] = [140, 141, 142, 143];
/// The same in a second list, which was synchronised again after the decisions.
const RELISTED: [u64; 4] = [150, 151, 152, 153];
const YEAR_2100_MS: u64 = 4_102_444_800_000;
/// The exit code of a sync that has rejected an entry or held one back.
const INCOMPLETE: i32 = 5;

/// Needs feature version 5. Returns a search for each person.
pub(super) async fn fill(release: &Release, cluster: &LocalCluster) -> anyhow::Result<Vec<Question>> {
    let bureau = manager(cluster, "bureau")?;
    create(&bureau, in_category(OUTRANKED, "refusal-of-entry", "refuse-entry")).await?;
    create(&bureau, in_category(OUTRANKED, "locate", "locate-and-report")).await?;

    let mut scheduled = person(SCHEDULED, SOURCE);
    scheduled.core.get_or_insert_default().valid_from = Some(alert_base::time::from_ms(YEAR_2100_MS));
    create(&bureau, scheduled).await?;

    block(&bureau, create(&bureau, person(BLOCKED_TWICE, SOURCE)).await?.alert_id).await?;
    create(&bureau, in_category(BLOCKED_TWICE, "locate", "locate-and-report")).await?;

    let ended = create(&bureau, person(BLOCKED_AFTER_END, SOURCE)).await?.alert_id;
    cancel(&bureau, ended.clone()).await?;
    block(&bureau, ended).await?;

    let alert_id = create(&bureau, person(REVERTED, SOURCE)).await?.alert_id;
    edit(&bureau, &alert_id, |core| core.offences[0].description = "a mistake".into()).await?;
    let revert = pb::RevertRequest { alert_id: alert_id.clone(), to_version: 1, ..Default::default() };
    bureau.revert(pb::RevertRequest { expected_version: 2, ..revert.clone() }).await?;
    if cluster.client("operator")?.admin().versions().await?.feature_version >= 6 {
        cancel(&bureau, alert_id).await?;
        bureau.revert(pb::RevertRequest { expected_version: 4, revive: true, ..revert }).await?;
    }

    fill_lists(release, cluster).await?;
    let persons = [OUTRANKED, SCHEDULED, BLOCKED_TWICE, BLOCKED_AFTER_END, REVERTED].into_iter();
    Ok(persons.chain(LISTED).chain(RELISTED).map(|it| Question::Search(json::to_value(&search(it)))).collect())
}

async fn fill_lists(release: &Release, cluster: &LocalCluster) -> anyhow::Result<()> {
    let (bureau, officer) = (manager(cluster, "bureau")?, cluster.client("search")?);
    for (source, persons) in [("LISTED", LISTED), ("RELISTED", RELISTED)] {
        sync(release, cluster, source, &persons, "+44 20 7946 0001", &[0]).await?;
        let mut ids = Vec::new();
        for number in persons {
            let read = Some(pb::ReadOptions { level: pb::ReadLevel::Linearizable.into(), ..Default::default() });
            let found = officer.search(pb::SearchRequest { read, ..search(number) }).await?.sources;
            ids.push(found.into_iter().flat_map(|it| it.candidates).next().context("a listed alert")?.alert_id);
        }
        edit(&bureau, &ids[0], |core| {
            core.purposes = vec![pb::Code::new("purpose", "immigration")];
            core.distribution.get_or_insert_default().deny = vec![pb::Party::new("FR")];
        })
        .await?;
        cancel(&bureau, ids[1].clone()).await?;
        bureau
            .erase(pb::EraseRequest { alert_id: ids[2].clone(), ground: "court order".into(), context: None })
            .await?;
    }
    // Feature version 5 widens the first entry, revives the second and rejects the third. Later ones hold them back.
    sync(release, cluster, "RELISTED", &RELISTED, "+44 20 7946 0002", &[0, INCOMPLETE]).await?;
    // A rejected entry is a gap in every search, until the list no longer has it.
    let [narrowed, cancelled, _, untouched] = RELISTED;
    sync(release, cluster, "RELISTED", &[narrowed, cancelled, untouched], "+44 20 7946 0002", &[0]).await
}

/// Synchronises a list whose entries have the contact number `phone`. It must exit with one of `codes`.
async fn sync(
    release: &Release,
    cluster: &LocalCluster,
    source: &str,
    persons: &[u64],
    phone: &str,
    codes: &[i32],
) -> anyhow::Result<()> {
    let line = |number: &u64| {
        let mut alert = person(*number, source);
        let core = alert.core.get_or_insert_default();
        core.owner.get_or_insert_default().contact.get_or_insert_default().phone = phone.into();
        // Like most published lists, it has no versions.
        core.source.get_or_insert_default().source_version = 0;
        json::to_string(&alert) + "\n"
    };
    fs::write(cluster.directory().join("list.ndjson"), String::from_iter(persons.iter().map(line)))?;
    let arguments = ["sync", "--source", source, "list.ndjson", "--max-age", "never", "--yes"];
    let output = release.alertctl(cluster, "bureau", &arguments).await?;
    ensure!(output.status.code().is_some_and(|it| codes.contains(&it)), "the sync of {source} failed: {output:?}");
    Ok(())
}

fn person(number: u64, source: &str) -> pb::Alert {
    let mut alert = plain::person(number, format!("ENTRY-{number}"));
    alert.core.get_or_insert_default().source.get_or_insert_default().system = source.into();
    alert
}

/// A person's alert with a reference of its own.
fn in_category(number: u64, category: &str, action: &str) -> pb::Alert {
    let mut alert = person(number, SOURCE);
    let core = alert.core.get_or_insert_default();
    core.category = Some(pb::Code::new("category", category));
    core.source.get_or_insert_default().reference = format!("ENTRY-{number}-{category}");
    alert.action.get_or_insert_default().action = Some(pb::Code::new("action", action));
    alert
}

pub(super) async fn edit(
    bureau: &AlertClient,
    alert_id: &str,
    change: impl FnOnce(&mut pb::Core),
) -> anyhow::Result<()> {
    let record = bureau.get(pb::GetRequest::new(alert_id)).await?.record.context("the alert to edit")?;
    let (mut alert, expected_version) = (record.alert.unwrap_or_default(), record.info.unwrap_or_default().version);
    change(alert.core.get_or_insert_default());
    bureau.update(pb::UpdateRequest { alert: Some(alert), expected_version, context: None }).await?;
    Ok(())
}

async fn cancel(bureau: &AlertClient, alert_id: String) -> anyhow::Result<()> {
    let reason = Some(pb::Code::new("deletion-reason", "located"));
    bureau.cancel(pb::CancelRequest { alert_id, reason, ..Default::default() }).await?;
    Ok(())
}

pub(super) async fn block(bureau: &AlertClient, alert_id: String) -> anyhow::Result<()> {
    let kind = pb::RestrictionKind::Blocked.into();
    let restriction = Some(pb::Restriction { kind, decision: "Order 17".into(), ..Default::default() });
    bureau.restrict(pb::RestrictRequest { alert_id, restriction, ..Default::default() }).await?;
    Ok(())
}
