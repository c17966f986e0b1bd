//! The traffic with which two stores find that a copy equals its owner's alerts.

use std::time::{Duration, Instant};

use alert_harness::{
    process::{CLIENTS, Links, LocalCluster, wait_until},
    states,
};
use alert_proto::v1 as pb;
use alert_synth::plain;
use anyhow::ensure;
use futures::{TryStreamExt, stream};

use crate::{
    report::{Report, Table},
    row,
};

const LIMIT: Duration = Duration::from_secs(3600);

pub async fn run(alerts: u64) -> anyhow::Result<Report> {
    let mut report = Report::begin("reconcile", "Comparing a copy with its owner's store");
    let (gb, nl) = tokio::try_join!(LocalCluster::builder().nodes(1).start(), states::netherlands().nodes(1).start())?;
    tokio::try_join!(states::agree(&gb, "NL"), states::agree(&nl, "GB"))?;
    let mut links = Links::default();
    let address = links.add_client_link(CLIENTS, &*nl.node(1)?).await?;
    states::follow(&gb, &nl, vec![address.to_string()]).await?;

    let (began, bureau, officer) = (Instant::now(), nl.client("bureau")?, gb.client("search")?);
    for first in (0..alerts).step_by(10_000) {
        let lines = Vec::from_iter((first..alerts.min(first + 10_000)).map(|number| pb::ImportLine {
            line: number + 1,
            alert: Some(states::owned_by(&nl, plain::person(number, format!("R-{number}")))),
        }));
        for outcome in bureau.import(stream::iter(lines)).try_collect::<Vec<_>>().await? {
            ensure!(outcome.status() == pb::ImportStatus::Created, "{outcome:?}");
        }
    }
    let last = pb::SearchRequest::new(pb::Query::document(plain::passport(alerts - 1)));
    wait_until("the copy", LIMIT, || async {
        tokio::time::sleep(Duration::from_secs(2)).await;
        Ok(officer.search(last.clone()).await?.sources.iter().any(|it| !it.candidates.is_empty()).then_some(()))
    })
    .await?;
    let (mut table, copied) = (Table::new(format!("{alerts} alerts"), &["step", "s", "bytes"]), links.bytes_sent());
    table.push(row!["the import and its copy", began.elapsed().as_secs_f64(), copied.to_string()]);

    // A new leader compares.
    let policy = gb.client("policy")?;
    let comparison = async || anyhow::Ok(policy.comparisons(Default::default()).await?.comparisons.remove(0));
    let before = comparison().await?.compared_at;
    gb.kill_all()?;
    gb.start_all()?;
    let began = Instant::now();
    let found = wait_until("a comparison", LIMIT, || async {
        tokio::time::sleep(Duration::from_millis(500)).await;
        Ok(comparison().await.ok().filter(|it| it.compared_at.is_some() && it.compared_at != before))
    })
    .await?;
    ensure!(found.differences.is_empty(), "{found:?}");
    table.push(row![
        "a restart and a comparison",
        began.elapsed().as_secs_f64(),
        (links.bytes_sent() - copied).to_string()
    ]);
    report.table(table);
    Ok(report)
}
