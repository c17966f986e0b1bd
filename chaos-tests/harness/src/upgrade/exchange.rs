//! The exchange state of a fixture: a followed source, and hits in both directions.

use std::time::Duration;

use alert_client::{json, pb};
use alert_synth::plain;
use anyhow::Context;

use super::{fixture::Question, manager};
use crate::{
    process::{LocalCluster, wait_until},
    states,
    traffic::create,
};

const LIMIT: Duration = Duration::from_secs(60);
/// The numbers of the synthetic persons that each state seeks.
const OURS: u64 = 101;
const THEIRS: u64 = 102;

/// Makes `home` and `partner` follow each other, and then stops the partner. One hit is received, one is delivered, and
/// one waits for delivery. Returns the questions about them.
pub(super) async fn fill(home: &LocalCluster, partner: &LocalCluster) -> anyhow::Result<Vec<Question>> {
    for (cluster, other, number) in [(home, partner, OURS), (partner, home, THEIRS)] {
        states::agree(cluster, other.home()).await?;
        let alert = states::owned_by(cluster, plain::person(number, format!("REF-{number}")));
        create(&manager(cluster, "bureau")?, alert).await?;
    }
    states::follow(home, partner, states::addresses(partner)?).await?;
    states::follow(partner, home, states::addresses(home)?).await?;

    let (delivered, received) = (report_hit(home, THEIRS).await?, report_hit(partner, OURS).await?);
    for (cluster, hit) in [(home, &delivered), (partner, &received)] {
        let bureau = manager(cluster, "bureau")?;
        wait_until("the delivery of a hit", LIMIT, || async {
            let request = pb::GetHitDeliveriesRequest { hit_ids: vec![hit.id.clone()], ..Default::default() };
            Ok(bureau.hit_deliveries(request).await?.deliveries.first().and_then(|delivery| delivery.delivered_at))
        })
        .await?;
    }
    partner.kill_all()?;
    // A later test may be using the partner's port.
    states::change_rules(home, |rules| rules.followed[0].addresses = vec!["127.0.0.1:1".into()]).await?;
    let waiting = report_hit(home, THEIRS).await?;

    let mut questions = vec![Question::Search(json::to_value(&search(THEIRS))), Question::Record(delivered.alert_id)];
    for id in [received.id, delivered.id, waiting.id] {
        questions.extend([Question::Hit(id.clone()), Question::Delivery(id)]);
    }
    Ok(questions)
}

fn search(number: u64) -> pb::SearchRequest {
    pb::SearchRequest::new(pb::Query::document(plain::passport(number)))
}

async fn report_hit(cluster: &LocalCluster, number: u64) -> anyhow::Result<pb::Hit> {
    let officer = cluster.client("search")?;
    let found = wait_until("a followed alert", LIMIT, || async {
        Ok(officer.search(search(number)).await?.sources.into_iter().flat_map(|source| source.candidates).next())
    })
    .await?;
    let hit = Some(pb::Hit {
        search_id: found.alert_id.clone(),
        alert_id: found.alert_id,
        version_seen: found.version,
        outcome: Some(pb::Code::new("hit-outcome", "not-the-subject")),
        ..Default::default()
    });
    officer.report_hit(pb::ReportHitRequest { hit, context: None }).await?.hit.context("the hit")
}
