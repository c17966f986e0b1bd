//! The hits of a fixture that need feature version 6: one with a read and an unread notice, and a cleared namesake.

use alert_client::pb;
use alert_synth::plain;
use anyhow::{Context, ensure};

use super::{decisions::edit, fixture::Question, manager};
use crate::{process::LocalCluster, traffic::create};

// The numbers of the synthetic persons.
const SUBJECT: u64 = 126;
const NAMESAKE: u64 = 127;

/// Returns a question about each hit.
pub(super) async fn fill(cluster: &LocalCluster) -> anyhow::Result<[Question; 2]> {
    let (bureau, officer) = (manager(cluster, "bureau")?, cluster.client("search")?);
    let alert_id = create(&bureau, plain::person(SUBJECT, "NOTICES".into())).await?.alert_id;
    let report = async |person: u64, outcome: &str, reason: &str| {
        let traveller = pb::Traveller {
            list: "ZZ100 2026-01-01".into(),
            position: person.to_string(),
            name: "Example Traveller".into(),
            documents: pb::Query::document(plain::passport(person)).document.into_iter().collect(),
            ..Default::default()
        };
        let hit = Some(pb::Hit {
            alert_id: alert_id.clone(),
            version_seen: 1,
            search_id: alert_id.clone(),
            outcome: Some(pb::Code::new("hit-outcome", outcome)),
            reason_not_possible: reason.into(),
            traveller: Some(traveller),
            ..Default::default()
        });
        officer.report_hit(pb::ReportHitRequest { hit, context: None }).await?.hit.map(|it| it.id).context("the hit")
    };
    let cleared = report(NAMESAKE, "not-the-subject", "").await?;
    let hit_id = report(SUBJECT, "not-possible", "the subject had left").await?;
    for warrant in ["W-SECOND", "W-THIRD"] {
        edit(&bureau, &alert_id, |core| core.decision.get_or_insert_default().reference = warrant.into()).await?;
    }

    let notices = |it: pb::HitResponse| {
        Vec::from_iter(it.hit.into_iter().flat_map(|it| it.conversation).flat_map(|it| it.notice))
    };
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Linearizable.into(), ..Default::default() });
    let hit = officer.hit(pb::GetHitRequest { hit_id: hit_id.clone(), read, context: None }).await?;
    let notice_ids = vec![notices(hit).first().context("the first notice")?.id];
    let hit =
        officer.converse(pb::ConverseRequest { hit_id: hit_id.clone(), notice_ids, ..Default::default() }).await?;
    let notices = notices(hit);
    ensure!(notices.iter().map(|it| it.is_unread).eq([false, true]), "the hit has the notices {notices:?}");
    Ok([cleared, hit_id].map(Question::Hit))
}
