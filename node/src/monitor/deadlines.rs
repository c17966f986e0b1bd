//! Metrics for missed deadlines: answers to hits, sharing timescales and proofs of purge.

use std::time::Duration;

use alert_core::state::{
    ViewError, count_late_copies, count_overdue_hits, exchange, purge_order, read_agreements, read_rules, scan_reviews,
};
use alert_raft::RaftNode;
use alert_runtime::{backend::ReadHandle, health::Round, ops::metric, seam::Lane};
use metrics::gauge;
use tokio::time::Instant;

const INTERVAL: Duration = Duration::from_secs(5);
/// The pause after a pass is at least this many times as long as the pass, so a large backlog costs little CPU time.
const PAUSE_FACTOR: u32 = 50;
const PAUSE_MAX: Duration = Duration::from_secs(300);

/// Keeps the metrics up to date.
pub async fn watch(node: RaftNode) -> Round {
    let Ok(handle) = node.served() else { return Some(INTERVAL) };
    let (started, now_ms) = (Instant::now(), handle.meta.time_ms.max(node.host().clock.wall_ms()));
    let measured = node.host().run(Lane::Read, move || measure(&handle, now_ms)).await;
    measured.inspect_err(|error| tracing::warn!(%error, "failed to count missed deadlines")).ok()?;
    Some((started.elapsed() * PAUSE_FACTOR).clamp(INTERVAL, PAUSE_MAX))
}

fn measure(handle: &ReadHandle, now_ms: u64) -> Result<(), ViewError> {
    let view = &*handle.view;
    let Some(rules) = read_rules(view)? else { return Ok(()) };
    // No label, so that the count reveals neither the owner nor the category of a covert alert.
    gauge!(metric::HITS_OVERDUE).set(count_overdue_hits(view, &rules, now_ms)? as f64);
    gauge!(metric::HITS_UNDELIVERED).set(exchange::count_undelivered_hits(view)? as f64);
    gauge!(metric::FOLLOWED_INCOMPLETE).set(exchange::shortfalls(view, &rules, now_ms)?.len() as f64);
    let dropped = rules.followed_names().iter().map(|name| Ok(exchange::Checks::read(view, name)?.dropped(now_ms)));
    gauge!(metric::FOLLOWED_DROPPED).set(dropped.sum::<Result<u64, ViewError>>()? as f64);
    let mut reviews = 0;
    scan_reviews(view, None, |_, _| {
        reviews += 1;
        Ok::<_, ViewError>(true)
    })?;
    gauge!(metric::DECISIONS_TO_REVIEW).set(reviews);
    for agreement in read_agreements(view)? {
        let labels = [("agreement", agreement.id.clone())];
        gauge!(metric::COPIES_LATE, &labels).set(count_late_copies(view, &rules, &agreement, now_ms)? as f64);
        let copies = exchange::read_copies(view, &agreement)?;
        let orders = copies.iter().filter_map(|copy| copy.to_proto(&agreement, &rules, now_ms).order);
        let is_overdue = orders.chain(purge_order(&agreement, now_ms)).any(|order| order.is_overdue);
        gauge!(metric::PURGE_OVERDUE, &labels).set(f64::from(u8::from(is_overdue)));
    }
    Ok(())
}
