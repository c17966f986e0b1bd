//! Hands out turns for thread work: a few jobs run at a time, in the order of the [`Schedule`]. Cancelled jobs are
//! skipped. When the queue is full, the caller with the most waiting jobs loses its newest one.
//!
//! A search is refused as soon as it is unlikely to meet its deadline. Otherwise an overloaded node would spend its time
//! on searches that nobody waits for.

use std::{
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering::Relaxed},
    },
    time::Duration,
};

use alert_runtime::{backend::Deadline, limits::ANSWER_STEP, ops::metric};
use parking_lot::Mutex;
use tokio::{sync::oneshot, time::timeout_at};

use super::{
    Account, Class, overloaded,
    schedule::{Length, Running, Schedule},
};
use crate::errors::{ApiError, ApiResult, ErrorCode};

/// A turn on its way to a waiter. Empty if the waiter did not take it in time.
type Offer = Arc<Mutex<Option<Turn>>>;

/// A stream is polled only while its caller reads. One that has stalled loses its turn after this time.
const OFFER_TIME_MAX: Duration = Duration::from_millis(250);

/// A search needs this many times its expected time before its deadline, because costs vary.
const TIME_FACTOR: u32 = 2;

struct Job {
    turn: oneshot::Sender<Offer>,
    deadline: Deadline,
}

struct State {
    free: usize,
    schedule: Schedule<Job>,
    /// This queue's part of the gauge, which the queues of a class share.
    shown: usize,
}

/// The turns of one class.
#[derive(Clone)]
pub(crate) struct Turns {
    class: Class,
    threads: usize,
    waiting_max: Arc<AtomicUsize>,
    state: Arc<Mutex<State>>,
    gauge: metrics::Gauge,
}

/// A thread's worth of work, until it is dropped.
pub struct Turn {
    turns: Turns,
    running: Running,
    since: Deadline,
}

impl Turns {
    pub fn new(class: Class, threads: usize, waiting_max: usize) -> Self {
        let state = State { free: threads, schedule: Schedule::new(), shown: 0 };
        let gauge = metrics::gauge!(metric::WORK_WAITING, "class" => class.name());
        Self { class, threads, waiting_max: Arc::new(waiting_max.into()), gauge, state: Arc::new(Mutex::new(state)) }
    }

    pub fn set_limit(&self, waiting_max: usize) {
        self.waiting_max.store(waiting_max, Relaxed);
    }

    /// Waits for a turn.
    ///
    /// # Errors
    /// `OVERLOADED`, `DEADLINE_EXCEEDED`.
    pub(super) async fn wait(&self, caller: Account, length: Length, deadline: Deadline) -> ApiResult<Turn> {
        loop {
            if let Some(turn) = self.wait_once(caller, length, deadline).await? {
                return Ok(turn);
            }
        }
    }

    async fn wait_once(&self, caller: Account, length: Length, deadline: Deadline) -> ApiResult<Option<Turn>> {
        let receiver = {
            let mut state = self.state.lock();
            if state.free > 0 {
                state.free -= 1;
                return Ok(Some(self.turn(state.schedule.start(caller, length))));
            }
            let schedule = &mut state.schedule;
            if !self.admits(schedule, caller, length, deadline) {
                // The counts and the estimate include cancelled jobs.
                schedule.forget(|job| job.turn.is_closed());
                let is_admitted = self.admits(schedule, caller, length, deadline)
                    || self.has_time(schedule, caller, length, deadline)
                        && schedule.waiting() >= self.waiting_max.load(Relaxed)
                        && schedule.displace(caller);
                if !is_admitted {
                    return Err(overloaded(self.class, self.expected_time(schedule, caller, length)));
                }
            }
            let (turn, receiver) = oneshot::channel();
            schedule.push(caller, length, Job { turn, deadline });
            self.show(&mut state);
            receiver
        };
        match timeout_at(deadline, receiver).await {
            Ok(Ok(offer)) => Ok(offer.lock().take()),
            Ok(Err(_)) => Err(overloaded(self.class, self.expected_time(&self.state.lock().schedule, caller, length))),
            Err(_) => Err(ApiError::plain(ErrorCode::DeadlineExceeded)),
        }
    }

    /// A caller's long jobs leave half of the places to its short ones.
    fn admits(&self, schedule: &Schedule<Job>, caller: Account, length: Length, deadline: Deadline) -> bool {
        schedule.waiting() < self.waiting_max.load(Relaxed)
            && (length == Length::Short
                || schedule.waiting_of(caller, length) < self.waiting_max.load(Relaxed).div_ceil(2))
            && self.has_time(schedule, caller, length, deadline)
    }

    fn has_time(&self, schedule: &Schedule<Job>, caller: Account, length: Length, deadline: Deadline) -> bool {
        self.fits(self.expected_time(schedule, caller, length), deadline)
    }

    /// Other classes wait instead: their streams are throttled, not refused.
    fn fits(&self, time: Duration, deadline: Deadline) -> bool {
        self.class != Class::Search || Deadline::now() + time * TIME_FACTOR <= deadline
    }

    fn expected_time(&self, schedule: &Schedule<Job>, caller: Account, length: Length) -> Duration {
        in_steps(schedule.expected_time(caller, length) / self.threads.max(1) as u32)
    }

    /// A turn at once, if more than `reserved` threads are free.
    pub fn take_unless(&self, caller: Account, reserved: usize) -> Option<Turn> {
        let mut state = self.state.lock();
        (state.free > reserved).then(|| {
            state.free -= 1;
            self.turn(state.schedule.start(caller, Length::Short))
        })
    }

    fn turn(&self, running: Running) -> Turn {
        Turn { turns: self.clone(), running, since: Deadline::now() }
    }

    fn show(&self, state: &mut State) {
        let waiting = state.schedule.waiting();
        self.gauge.increment(waiting as f64 - std::mem::replace(&mut state.shown, waiting) as f64);
    }

    fn give_back(&self, running: Running, worked: Duration) {
        let next = {
            let mut state = self.state.lock();
            state.schedule.finish(running, worked);
            let next =
                state.schedule.next(|job, work| !job.turn.is_closed() && self.fits(in_steps(work), job.deadline));
            if next.is_none() {
                state.free += 1;
            }
            self.show(&mut state);
            next
        };
        // One that has gone meanwhile gives its turn back by itself.
        if let Some((job, running)) = next {
            let offer = Arc::new(Mutex::new(Some(self.turn(running))));
            if self.class != Class::Search
                && let Ok(runtime) = tokio::runtime::Handle::try_current()
            {
                let offer = Arc::downgrade(&offer);
                runtime.spawn(async move {
                    tokio::time::sleep(OFFER_TIME_MAX).await;
                    drop(offer.upgrade().and_then(|offer| offer.lock().take()));
                });
            }
            drop(job.turn.send(offer));
        }
    }
}

/// Rounds up like response times. A refusal must not reveal more of how long a caller's searches took.
fn in_steps(time: Duration) -> Duration {
    ANSWER_STEP * time.as_nanos().div_ceil(ANSWER_STEP.as_nanos()) as u32
}

impl Drop for Turn {
    fn drop(&mut self) {
        self.turns.give_back(self.running, self.since.elapsed());
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    fn soon() -> Deadline {
        Deadline::now() + Duration::from_secs(5)
    }

    #[tokio::test(start_paused = true)]
    async fn the_next_turn_is_another_callers() {
        let turns = Turns::new(Class::Search, 1, 100);
        let at_work = turns.wait(Account::National(1), Length::Short, soon()).await.unwrap();
        let order = Arc::new(Mutex::new(Vec::new()));
        let mut waiting = Vec::new();
        // Three of one caller were there first, and one of another came last.
        for (caller, name) in [(1, "1a"), (1, "1b"), (1, "1c"), (2, "2a")] {
            let (turns, order) = (turns.clone(), order.clone());
            let mut turn = Box::pin(async move {
                let turn = turns.wait(Account::National(caller), Length::Short, soon()).await.unwrap();
                order.lock().push(name);
                tokio::task::yield_now().await;
                drop(turn);
            });
            assert!(turn.as_mut().now_or_never().is_none());
            waiting.push(turn);
        }
        drop(at_work);
        futures::future::join_all(waiting).await;
        assert_eq!(*order.lock(), ["2a", "1a", "1b", "1c"]);
        assert_eq!(turns.state.lock().free, 1);
    }

    /// A search of `work_ms` with a deadline of 700 ms. Returns how it ended, and when.
    async fn search(turns: Turns, length: Length, work_ms: u64) -> (Result<(), ErrorCode>, Duration) {
        let (began, deadline) = (Deadline::now(), Deadline::now() + Duration::from_millis(700));
        let result = match turns.wait(Account::National(1), length, deadline).await {
            Ok(_turn) => timeout_at(deadline, tokio::time::sleep(Duration::from_millis(work_ms)))
                .await
                .map_err(|_| ErrorCode::DeadlineExceeded),
            Err(error) => Err(error.code),
        };
        (result, began.elapsed())
    }

    #[tokio::test(start_paused = true)]
    async fn at_four_times_its_capacity_it_stays_productive_and_refuses_the_rest_at_once() {
        // Two threads finish 100 searches of 20 ms a second.
        let (turns, mut searches, mut scans) = (Turns::new(Class::Search, 2, 1024), Vec::new(), Vec::new());
        for number in 0..4000 {
            searches.push(tokio::spawn(search(turns.clone(), Length::Long, 5 + number * 7 % 31)));
            scans.extend((number % 100 == 0).then(|| tokio::spawn(search(turns.clone(), Length::Short, 1))));
            tokio::time::sleep(Duration::from_millis(2 + number % 2)).await;
        }
        let ended = futures::future::try_join_all(searches).await.unwrap();
        let answered = ended.iter().filter(|(result, _)| result.is_ok()).count();
        let refused = ended.iter().filter(|it| **it == (Err(ErrorCode::Overloaded), Duration::ZERO)).count();
        assert!(answered >= 950 && answered + refused >= 3900, "{answered} answered, {refused} refused at once");
        for (result, took) in futures::future::try_join_all(scans).await.unwrap() {
            assert!(result.is_ok() && took <= Duration::from_millis(40), "{result:?} after {took:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_burst_that_fits_its_deadline_is_answered_in_full() {
        let turns = Turns::new(Class::Search, 2, 1024);
        let burst = (0..60).map(|_| tokio::spawn(search(turns.clone(), Length::Long, 20)));
        assert!(futures::future::try_join_all(burst).await.unwrap().iter().all(|(result, _)| result.is_ok()));
    }

    #[tokio::test(start_paused = true)]
    async fn work_whose_caller_has_gone_is_never_begun() {
        let turns = Turns::new(Class::Batch, 1, 100);
        let at_work = turns.wait(Account::National(1), Length::Short, soon()).await.unwrap();
        let gone = async { turns.wait(Account::National(1), Length::Short, soon()).await };
        assert!(tokio::time::timeout(Duration::from_millis(10), gone).await.is_err());
        let late = turns.wait(Account::National(2), Length::Short, Deadline::now() + Duration::from_millis(10)).await;
        assert_eq!(late.err().unwrap().code, ErrorCode::DeadlineExceeded);
        drop(at_work);
        let state = turns.state.lock();
        assert_eq!((state.free, state.schedule.waiting()), (1, 0));
    }

    #[tokio::test(start_paused = true)]
    async fn a_waiter_that_is_not_polled_loses_its_turn_and_waits_again() {
        let turns = Turns::new(Class::Batch, 1, 100);
        let at_work = turns.wait(Account::National(1), Length::Short, soon()).await.unwrap();
        let mut stalled = Box::pin(turns.wait(Account::National(1), Length::Short, soon()));
        assert!(stalled.as_mut().now_or_never().is_none());
        drop(at_work);
        let other = turns.wait(Account::National(2), Length::Short, soon()).await.unwrap();
        assert!(stalled.as_mut().now_or_never().is_none());
        drop(other);
        stalled.await.unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn when_too_much_waits_the_one_with_the_most_loses_its_latest() {
        let turns = Turns::new(Class::Search, 1, 3);
        let at_work = turns.wait(Account::National(1), Length::Short, soon()).await.unwrap();
        let mut greedy: Vec<_> =
            (0..3).map(|_| Box::pin(turns.wait(Account::National(1), Length::Short, soon()))).collect();
        for waiting in &mut greedy {
            assert!(waiting.as_mut().now_or_never().is_none());
        }
        let refused = turns.wait(Account::National(1), Length::Short, soon()).await.err().unwrap();
        assert_eq!(refused.code, ErrorCode::Overloaded);
        let mut modest = Box::pin(turns.wait(Account::National(2), Length::Short, soon()));
        assert!(modest.as_mut().now_or_never().is_none());
        let displaced = greedy.pop().unwrap().await.err().unwrap();
        assert_eq!(displaced.code, ErrorCode::Overloaded);
        assert!(displaced.retry_after.is_some());
        drop(at_work);
        drop(modest.await.unwrap());
        drop(greedy.remove(0).await.unwrap());
        drop(greedy);
        assert_eq!(turns.state.lock().free, 1);
    }
}
