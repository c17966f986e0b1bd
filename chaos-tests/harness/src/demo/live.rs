//! One search that also reaches two live sources. Both are stand-ins.

use std::time::Duration;

use alert_client::present;
use alert_proto::v1 as pb;
use alert_synth::known;
use anyhow::ensure;

use super::{questions::searcher, stage::Stage};
use crate::{
    process::{LocalCluster, wait_until},
    stand_ins::{CSV, PARTNER, PASSPORT, StandIns},
};

/// On a busy machine the first searches time out while the connections open.
const LIMIT: Duration = Duration::from_secs(60);

pub(super) async fn search_abroad(cluster: &LocalCluster, stage: &mut Stage) -> anyhow::Result<()> {
    stage.heading("One search reaches two live sources (stand-ins, not INTERPOL or a real partner)");
    let mut stand_ins = StandIns::start().await?;
    stand_ins.connect(cluster).await?;
    stage.line(&format!("{CSV} is the example adapter with a CSV file. {PARTNER} is a cluster of NL."));
    let officer = searcher(cluster, "search")?;

    stage.line(&format!("> the United Kingdom searches: document number {PASSPORT}"));
    let answer = wait_until("a complete search of both sources", LIMIT, || async {
        let answer = officer.search(pb::SearchRequest::new(pb::Query::document(PASSPORT))).await?;
        Ok(present::Verdict::from(&answer).is_complete().then_some(answer))
    })
    .await?;
    stage.block(&present::search(&answer));
    let found = answer.sources.iter().flat_map(|source| &source.candidates);
    let actions: Vec<_> = found.filter_map(|candidate| Some(candidate.action.as_ref()?.value.as_str())).collect();
    ensure!(actions == ["locate-and-report"; 2], "expected two candidates without a power of arrest: {actions:?}");
    stage.gap();

    stand_ins.kill_adapter();
    stage.line("> the adapter is killed, and the United Kingdom searches for a person with no alert");
    let answer = officer.search(pb::SearchRequest::new(known::no_hit())).await?;
    stage.block(&present::search(&answer));
    ensure!(!present::Verdict::from(&answer).is_complete(), "a source was down, but the search counts as complete");
    stand_ins.disconnect(cluster).await?;
    super::exchange::with(cluster, &stand_ins.partner, stage).await
}
