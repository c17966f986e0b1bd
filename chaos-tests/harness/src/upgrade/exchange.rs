//! The exchange state of a fixture: a followed source, our decisions about its alerts, and hits in both directions.

use std::time::Duration;

use alert_client::{AlertClient, json, pb};
use alert_synth::plain;
use anyhow::Context;

use super::{
    fixture::{Question, attach_photo},
    manager,
};
use crate::{
    process::{LocalCluster, wait_until},
    states,
    traffic::create,
};

const LIMIT: Duration = Duration::from_secs(60);
// The numbers of the synthetic persons that each state seeks.
const OURS: u64 = 101;
/// A followed alert without a decision.
pub const THEIRS: u64 = 102;
/// A followed alert that our bureau has blocked. The block has caught the owner's second alert on this person.
pub const BLOCKED: u64 = 103;
const ERASED: u64 = 104;
const IN_RUN: u64 = 105;
/// A followed alert that our bureau has certified for arrest.
pub const CERTIFIED: u64 = 107;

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
    let mut questions = Vec::new();
    if manager(home, "bureau")?.inbox(Default::default()).await.is_ok() {
        questions = fill_feature_version_4(home, partner, &delivered).await?;
    }
    partner.kill_all()?;
    // A later test may be using the partner's port.
    states::change_rules(home, |rules| rules.followed[0].addresses = vec!["127.0.0.1:1".into()]).await?;
    let waiting = report_hit(home, THEIRS).await?;

    questions.extend([Question::Search(json::to_value(&search(THEIRS))), Question::Record(delivered.alert_id)]);
    for id in [received.id, delivered.id, waiting.id] {
        questions.extend([Question::Hit(id.clone()), Question::Delivery(id)]);
    }
    Ok(questions)
}

/// Adds the owner's photo and link, a block that has caught a second alert, a missing alert, comparisons, a certificate
/// and a run.
async fn fill_feature_version_4(
    home: &LocalCluster,
    partner: &LocalCluster,
    hit: &pb::Hit,
) -> anyhow::Result<Vec<Question>> {
    let (bureau, owner, policy) = (manager(home, "bureau")?, manager(partner, "bureau")?, manager(partner, "policy")?);
    let agreement_id = states::agreement_with(home.home());
    let mut agreement =
        policy.agreement(pb::GetAgreementRequest { agreement_id, ..Default::default() }).await?.agreement;
    let terms = agreement.get_or_insert_default();
    terms.record_fields.get_or_insert_default().fields.push("attachments".into());
    policy.put_agreement(pb::PutAgreementRequest { expected_version: terms.version, agreement, context: None }).await?;
    let issue = async |number, reference: &str| {
        anyhow::Ok(create(&owner, states::owned_by(partner, plain::person(number, reference.into()))).await?.alert_id)
    };
    let (alert_a, alert_b) = (find(partner, THEIRS).await?.alert_id, issue(BLOCKED, "FIRST").await?);
    let Question::Attachment { content_hash, .. } = attach_photo(&owner, &alert_a).await? else { unreachable!() };
    let kind = Some(pb::Code::new("link-kind", "same-case"));
    owner.link(pb::LinkRequest { alert_a, alert_b, kind, ..Default::default() }).await?;

    let restriction = Some(pb::Restriction {
        kind: pb::RestrictionKind::Blocked.into(),
        requested_by: "court".into(),
        decision: "order".into(),
        ..Default::default()
    });
    let alert_id = find(home, BLOCKED).await?.alert_id;
    bureau.restrict(pb::RestrictRequest { alert_id, restriction, ..Default::default() }).await?;
    issue(BLOCKED, "AGAIN").await?;
    issue(ERASED, "ERASED").await?;
    let alert_id = find(home, ERASED).await?.alert_id;
    bureau.erase(pb::EraseRequest { alert_id, ground: "court order".into(), ..Default::default() }).await?;

    let photo = pb::GetAttachmentRequest { alert_id: hit.alert_id.clone(), content_hash, ..Default::default() };
    wait_until("the photo, the link and the comparisons", LIMIT, || async {
        let comparisons = bureau.comparisons(Default::default()).await?.comparisons;
        let links = bureau.get(pb::GetRequest { with_links: true, ..pb::GetRequest::new(&hit.alert_id) }).await?.links;
        let is_complete = comparisons.iter().filter(|it| it.compared_at.is_some()).count() == 2 && !links.is_empty();
        Ok(bureau.get_attachment(photo.clone()).await.ok().filter(|_| is_complete))
    })
    .await?;
    let photo = Question::Attachment { alert_id: photo.alert_id, content_hash: photo.content_hash };
    issue(CERTIFIED, "CERTIFIED").await?;
    certify(&bureau, &find(home, CERTIFIED).await?.alert_id).await?;
    create(&bureau.with_new_run().0, states::owned_by(home, plain::person(IN_RUN, "IN-RUN".into()))).await?;
    let [blocked, certified] = [BLOCKED, CERTIFIED].map(|number| Question::Search(json::to_value(&search(number))));
    Ok(vec![photo, blocked, certified, Question::Turns, Question::MissingAlerts, Question::DecisionReviews])
}

/// Makes a foreign request for arrest a power of arrest here.
async fn certify(bureau: &AlertClient, alert_id: &str) -> anyhow::Result<()> {
    let record = bureau.get(pb::GetRequest::new(alert_id)).await?.record.context("the followed alert")?;
    let (mut alert, info) = (record.alert.unwrap_or_default(), record.info.unwrap_or_default());
    alert.action.get_or_insert_default().local_effects.push(pb::LocalEffect {
        jurisdiction: Some(pb::Code::new("jurisdiction", "uk-wide")),
        action: Some(pb::Code::new("action", "arrest")),
        legal_basis: "s.74A".into(),
        certified_by: "desk".into(),
        certified_at: info.created_at,
        ..Default::default()
    });
    bureau.update(pb::UpdateRequest { alert: Some(alert), expected_version: info.version, context: None }).await?;
    Ok(())
}

/// The search for the passport of a synthetic person.
pub fn search(number: u64) -> pb::SearchRequest {
    pb::SearchRequest::new(pb::Query::document(plain::passport(number)))
}

async fn find(cluster: &LocalCluster, number: u64) -> anyhow::Result<pb::Candidate> {
    let officer = cluster.client("search")?;
    wait_until("a followed alert", LIMIT, || async {
        Ok(officer.search(search(number)).await?.sources.into_iter().flat_map(|source| source.candidates).next())
    })
    .await
}

async fn report_hit(cluster: &LocalCluster, number: u64) -> anyhow::Result<pb::Hit> {
    let (officer, found) = (cluster.client("search")?, find(cluster, number).await?);
    let hit = Some(pb::Hit {
        search_id: found.alert_id.clone(),
        alert_id: found.alert_id,
        version_seen: found.version,
        outcome: Some(pb::Code::new("hit-outcome", "not-the-subject")),
        ..Default::default()
    });
    officer.report_hit(pb::ReportHitRequest { hit, context: None }).await?.hit.context("the hit")
}
