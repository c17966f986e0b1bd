//! An import and its undo, while an officer searches for an older alert.

use std::time::{Duration, Instant};

use alert_client::{AlertClient, present::Verdict};
use alert_proto::v1 as pb;
use alert_synth::plain;
use anyhow::ensure;
use futures::{TryStreamExt, future::ready, stream};

use crate::{
    report::{Report, Table},
    row,
    target::{Records, Target},
};

const ALERTS: u64 = 100_000;
const SEARCH_PAUSE: Duration = Duration::from_millis(10);

pub async fn run() -> anyhow::Result<Report> {
    let (mut report, target) = (Report::begin("undo", "Undoing an import"), Target::start(3, None).await?);
    let (officer, (bureau, run_id)) = (target.client("search", 1)?, target.client("bureau", 1)?.with_new_run());
    target.import(stream::iter([plain::person(1, "OLDER".into())])).await?;
    let alerts = Records::new(1).mixed(0..ALERTS / 10, 0..ALERTS / 10 * 9);
    let lines = Vec::from_iter((1..).zip(alerts).map(|(line, alert)| pb::ImportLine { line, alert: Some(alert) }));
    let import = async {
        // A line or page that is sent again after a change of leader finds its work done.
        let is_stored = |status| matches!(status, pb::ImportStatus::Created | pb::ImportStatus::Unchanged);
        let count = |sum, it: pb::ImportOutcome| ready(Ok(sum + u64::from(is_stored(it.status()))));
        Ok(bureau.import(stream::iter(lines)).try_fold(0, count).await?)
    };
    let undo = async {
        let (mut request, mut sum) = (pb::UndoRequest { run_id, ..Default::default() }, 0);
        loop {
            let page = bureau.undo(request.clone()).await?;
            sum += page
                .outcomes
                .iter()
                .filter(|it| matches!(it.status(), pb::UndoStatus::Cancelled | pb::UndoStatus::AlreadyUndone))
                .count() as u64;
            request.page_token = page.next_page_token;
            if request.page_token.is_empty() {
                return Ok(sum);
            }
        }
    };
    let steps =
        [("import", beside_searches(&officer, import).await?), ("undo", beside_searches(&officer, undo).await?)];
    let mut table = Table::new(
        format!("{ALERTS} alerts on three nodes"),
        &["step", "s", "against the import", "searches", "failed"],
    );
    for (name, (seconds, [failed, found])) in steps {
        table.push(row![name, seconds, seconds / steps[0].1.0, (failed + found).to_string(), failed.to_string()]);
    }
    report.table(table);
    Ok(report)
}

/// Returns the seconds, and the searches that failed and that found the alert.
async fn beside_searches(
    officer: &AlertClient,
    work: impl Future<Output = anyhow::Result<u64>>,
) -> anyhow::Result<(f64, [u64; 2])> {
    let (began, mut searches) = (Instant::now(), [0; 2]);
    let searching = async {
        loop {
            let found = officer.search(pb::SearchRequest::new(pb::Query::document(plain::passport(1)))).await;
            searches
                [usize::from(found.map(|it| Verdict::from(&it)).is_ok_and(|it| it.is_complete() && it.count() > 0))] +=
                1;
            tokio::time::sleep(SEARCH_PAUSE).await;
        }
    };
    let changed = tokio::select! {
        changed = work => changed?,
        never = searching => never,
    };
    ensure!(changed == ALERTS, "{changed} alerts were changed");
    Ok((began.elapsed().as_secs_f64(), searches))
}
