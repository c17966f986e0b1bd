//! The registry and the supervisor. `node/tests/scenarios/api/conditions.rs` tests each row on a cluster.

use std::{
    future::pending,
    sync::{
        Arc,
        atomic::{AtomicU32, Ordering::Relaxed},
    },
    time::Duration,
};

use tokio::time::{Instant, sleep};

use super::{Condition, Effect, Health, Phase, Round, supervisor::Task};

const SECOND: Duration = Duration::from_secs(1);

/// Repeats `round` with its number, and returns the count of rounds.
fn counted<R: Future<Output = Round> + Send>(task: Task, round: impl Fn(u32) -> R + Send + 'static) -> Arc<AtomicU32> {
    let count = Arc::default();
    task.repeat(&count, move |count: Arc<AtomicU32>| round(count.fetch_add(1, Relaxed)));
    count
}

#[test]
fn conditions_share_their_check_and_the_worst_result_counts() {
    let health = Health::default();
    assert!(health.live().0 && !health.ready().0, "nothing was checked yet");
    let lines = || super::check_lines(&health.ready().1);
    health.report(Condition::BackupFailed, false, "working");
    assert_eq!(lines(), "[ok] backups: working\n");
    health.raise(Condition::NoBackups, "none");
    assert_eq!(lines(), "[WARNING] backups: none\n");
    assert!(health.raise(Condition::BackupFailed, "slow") && !health.raise(Condition::BackupFailed, "full"));
    assert!(health.ready().0);
    health.raise(Condition::DiskSlow, "slow");
    health.raise(Condition::DiskStalled, "stalled");
    assert_eq!(lines(), "[FAILED] disks: stalled; slow\n[FAILED] backups: full\n");
    assert!(health.live().0 && !health.ready().0);
}

#[tokio::test(start_paused = true)]
async fn a_panic_restarts_a_job_with_a_back_off_and_ends_the_node_in_any_other_task() {
    let health = Health::default();
    let rounds =
        counted(health.job("expiry"), async |round| if round < 3 { panic!("a bug") } else { Some(100 * SECOND) });
    sleep(6 * SECOND).await;
    assert_eq!((rounds.load(Relaxed), health.successes().len()), (3, 0), "after 0, 1 and 3 s");
    sleep(2 * SECOND).await;
    assert_eq!(health.successes()[0].0, "expiry");
    assert!(health.reason(Condition::TaskRestarted).unwrap().contains("'expiry'") && !health.has(Effect::Exit));
    counted(health.task("disk space", Phase::Jobs), async |_| panic!("a bug"));
    assert_eq!(health.wait_for(Effect::Exit).await, "the task 'disk space' panicked");
}

#[tokio::test(start_paused = true)]
async fn a_task_that_hangs_or_keeps_failing_is_overdue_until_it_succeeds() {
    let (health, mended) = (Health::default(), Instant::now() + 600 * SECOND);
    let hung = counted(health.job("hangs"), move |_| async move {
        tokio::time::sleep_until(mended).await;
        Some(SECOND)
    });
    counted(health.job("fails"), move |_| async move { (Instant::now() >= mended).then_some(SECOND) });
    counted(health.job("rests"), async |_| Some(3600 * SECOND));
    sleep(59 * SECOND).await;
    assert_eq!(health.reason(Condition::TaskOverdue), None);
    sleep(500 * SECOND).await;
    assert_eq!(health.reason(Condition::TaskOverdue).unwrap(), "overdue: fails, hangs");
    assert_eq!(hung.load(Relaxed), 1, "a second round would take a second thread");
    sleep(45 * SECOND).await;
    assert_eq!(health.reason(Condition::TaskOverdue), None);
}

#[tokio::test(start_paused = true)]
async fn a_task_of_the_leader_neither_runs_nor_is_overdue_on_a_follower() {
    let health = Health::default();
    let rounds = counted(health.job("expiry").while_leading(), async |_| None);
    for leads in [false, true, false] {
        health.set_leading(leads);
        sleep(100 * SECOND).await;
        assert_eq!((rounds.swap(0, Relaxed) > 0, health.is_raised(Condition::TaskOverdue)), (leads, leads));
    }
}

#[tokio::test(start_paused = true)]
async fn a_shutdown_gives_a_last_round_and_waits_no_longer_than_the_grace_period() {
    let health = Health::default();
    let shipping = |name| health.job(name).finishing(Phase::Shipping, 5 * SECOND);
    let rounds = counted(shipping("works"), async |_| Some(100 * SECOND));
    counted(shipping("hangs"), |_| pending());
    counted(health.job("hangs too"), |_| pending());
    sleep(SECOND).await;
    let began = Instant::now();
    health.stop_tasks(Phase::Jobs).await;
    assert_eq!((began.elapsed(), rounds.load(Relaxed)), (Duration::ZERO, 1));
    health.stop_tasks(Phase::Shipping).await;
    assert_eq!((began.elapsed(), rounds.load(Relaxed)), (5 * SECOND, 2));
}

#[tokio::test(start_paused = true)]
async fn saved_events_come_first_with_their_own_times_and_make_room_for_new_ones() {
    use alert_core::{alert::time::from_ms, pb};
    let asked = pb::ObservationRequest { events_max: 2000, ..Default::default() };
    let record = |health: &Health, summary: &str| health.record(pb::NodeEventKind::Leader, summary, "");
    let (before, after) = (Health::default(), Health::default());
    record(&before, "first");
    tokio::time::advance(std::time::Duration::from_secs(1)).await;
    record(&before, "second");
    let (count, saved) = before.save_events(5_000, 0).unwrap();
    assert!(before.save_events(6_000, count).is_none());

    record(&after, "third");
    after.load_events(saved);
    let seen = after.observation(9_000, &asked);
    let events = Vec::from_iter(seen.events.iter().map(|it| (&*it.summary, it.time.unwrap())));
    assert_eq!(events, [("first", 4_000), ("second", 5_000), ("third", 9_000)].map(|(it, ms)| (it, from_ms(ms))));
    assert_eq!(seen.events_since, Some(from_ms(4_000)));

    (0..999).for_each(|_| record(&after, "later"));
    let seen = after.observation(9_000, &asked);
    assert_eq!((seen.events.len(), &*seen.events[0].summary, seen.events_since), (1000, "third", Some(from_ms(5_000))));
}
