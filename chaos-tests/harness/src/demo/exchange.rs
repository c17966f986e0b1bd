//! An alert arrives from the Netherlands' cluster, a hit goes back, and the answer returns.

use std::time::Duration;

use alert_client::present;
use alert_proto::v1 as pb;

use super::{questions::searcher, stage::Stage};
use crate::{
    process::{LocalCluster, wait_until},
    stand_ins::PASSPORT,
    states,
};

const LIMIT: Duration = Duration::from_secs(60);
const SEARCH_ID: &str = "0190b0a2-7c3d-7000-8000-00000000d301";

pub(super) async fn with(gb: &LocalCluster, nl: &LocalCluster, stage: &mut Stage) -> anyhow::Result<()> {
    stage.heading("GB follows the feed of NL, and a hit goes back");
    states::agree(gb, "NL").await?;
    states::follow(gb, nl, states::addresses(nl)?).await?;
    let (officer, owner) = (searcher(gb, "search")?, nl.client("bureau")?);
    let context = Some(pb::CallContext { search_id: SEARCH_ID.into(), ..Default::default() });
    let search = pb::SearchRequest { context, ..pb::SearchRequest::new(pb::Query::document(PASSPORT)) };
    let find = || async { Ok(officer.search(search.clone()).await?.sources.remove(0).candidates.pop()) };
    let found = wait_until("the Dutch alert", LIMIT, find).await?;
    stage.block(&present::candidate(&found));

    let outcome = Some(pb::Code::new("hit-outcome", "not-the-subject"));
    let (alert_id, version_seen) = (found.alert_id, found.version);
    let hit = Some(pb::Hit { alert_id, version_seen, search_id: SEARCH_ID.into(), outcome, ..Default::default() });
    officer.report_hit(pb::ReportHitRequest { context: None, hit }).await?;
    let hit =
        wait_until("the hit in NL", LIMIT, || async { Ok(owner.hits(Default::default()).await?.hits.pop()) }).await?;
    stage.line(&format!("> the Dutch bureau has a hit from {}, and answers", hit.reported_by.unwrap_or_default().code));
    owner
        .answer_hit(pb::AnswerHitRequest { context: None, hit_id: hit.id.clone(), text: "No action is needed.".into() })
        .await?;
    let get = pb::GetHitRequest { hit_id: hit.id, ..Default::default() };
    let read = || async { Ok(officer.hit(get.clone()).await?.hit.unwrap_or_default().conversation.pop()) };
    stage.line(&format!("> the officer reads: {}", wait_until("the answer", LIMIT, read).await?.text));

    let (policy, agreement_id) = (gb.client("policy")?, states::agreement_with("NL"));
    policy.end_agreement(pb::EndAgreementRequest { agreement_id, ..Default::default() }).await?;
    let (theirs, agreement_id) = (nl.client("policy")?, states::agreement_with("GB"));
    let copies = pb::ListCopiesRequest { agreement_id, ..Default::default() };
    let proof = || async { Ok(theirs.copies(copies.clone()).await?.copies.pop().and_then(|copy| copy.proof)) };
    let stated_by = wait_until("the proof of purge", LIMIT, proof).await?.stated_by;
    stage.line(&format!("> GB ends the agreement: NL has the proof of purge from {stated_by}"));
    states::change_rules(gb, |rules| rules.followed.clear()).await?;
    gb.nodes().iter().try_for_each(|node| node.configure(|config| config.tls.live_sources = None))
}
