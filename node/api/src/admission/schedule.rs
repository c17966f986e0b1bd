//! Decides which waiting job runs next, and which cannot finish in time. It has no clock and no threads.
//!
//! Callers share work time by start-time fair queueing: the one that has been served least goes next. Within one
//! caller, short jobs go before long ones, and otherwise in order of arrival.

use std::{
    collections::{BTreeMap, VecDeque},
    time::Duration,
};

use super::Account;

/// A job's charge before its caller has a measured one, so that such callers alternate.
const CHARGE_MIN_S: f64 = 1e-6;

/// How much work a job is expected to be, compared with the other jobs of its class.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Length {
    Short,
    Long,
}

/// A job that has started.
#[derive(Debug, Clone, Copy)]
pub(super) struct Running {
    caller: Account,
    length: Length,
    /// The estimate that its caller has paid so far, in seconds.
    charged_s: f64,
}

struct Queue<J> {
    /// By [`Length`].
    jobs: [VecDeque<J>; 2],
    /// How long this caller's jobs take, smoothed, in seconds. By [`Length`]; 0 until one has ended.
    work_s: [f64; 2],
    /// This caller's position on the schedule's virtual clock.
    served_s: f64,
    running: usize,
}

impl<J> Queue<J> {
    fn waiting(&self) -> usize {
        self.jobs.iter().map(VecDeque::len).sum()
    }

    /// The work that goes before a new job of this `length`, in seconds.
    fn ahead_of_s(&self, length: Length) -> f64 {
        (0..=length as usize).map(|it| self.jobs[it].len() as f64 * self.work_s[it]).sum()
    }
}

/// The waiting jobs `J` of one class.
pub(super) struct Schedule<J> {
    queues: BTreeMap<Account, Queue<J>>,
    /// The position of the caller whose job started last. A caller that was idle begins here, with no credit.
    clock_s: f64,
    waiting: usize,
}

impl<J> Schedule<J> {
    pub fn new() -> Self {
        Self { queues: BTreeMap::new(), clock_s: 0.0, waiting: 0 }
    }

    pub fn waiting(&self) -> usize {
        self.waiting
    }

    pub fn waiting_of(&self, caller: Account, length: Length) -> usize {
        self.queues.get(&caller).map_or(0, |queue| queue.jobs[length as usize].len())
    }

    /// How long one thread would take to reach a new job, and to finish it. Until then, every other caller gets at most
    /// as much time as this one.
    pub fn expected_time(&self, caller: Account, length: Length) -> Duration {
        let Some(own) = self.queues.get(&caller) else { return Duration::ZERO };
        let own_s = own.ahead_of_s(length) + own.work_s[length as usize];
        let others = self.queues.iter().filter(|(other, _)| **other != caller);
        let others_s: f64 = others.map(|(_, queue)| queue.ahead_of_s(Length::Long).min(own_s)).sum();
        Duration::from_secs_f64(own_s + others_s)
    }

    fn queue(&mut self, caller: Account) -> &mut Queue<J> {
        let new = || Queue { jobs: Default::default(), work_s: [0.0; 2], served_s: 0.0, running: 0 };
        let queue = self.queues.entry(caller).or_insert_with(new);
        if queue.waiting() == 0 {
            queue.served_s = queue.served_s.max(self.clock_s);
        }
        queue
    }

    pub fn push(&mut self, caller: Account, length: Length, job: J) {
        self.queue(caller).jobs[length as usize].push_back(job);
        self.waiting += 1;
    }

    /// Charges `caller` for a job that starts now.
    pub fn start(&mut self, caller: Account, length: Length) -> Running {
        let queue = self.queue(caller);
        let (start_s, charged_s) = (queue.served_s, queue.work_s[length as usize].max(CHARGE_MIN_S));
        (queue.served_s, queue.running) = (start_s + charged_s, queue.running + 1);
        self.clock_s = self.clock_s.max(start_s);
        Running { caller, length, charged_s }
    }

    /// Replaces the job's estimate with the time that it took.
    pub fn finish(&mut self, Running { caller, length, charged_s }: Running, took: Duration) {
        let queue = self.queues.get_mut(&caller).expect("a queue stays while its job runs");
        let (took_s, work_s) = (took.as_secs_f64().max(CHARGE_MIN_S), &mut queue.work_s[length as usize]);
        *work_s = if *work_s == 0.0 { took_s } else { *work_s + (took_s - *work_s) / 16.0 };
        (queue.served_s, queue.running) = (queue.served_s + took_s - charged_s, queue.running - 1);
        // A debt matters only while somebody waits.
        let (clock_s, is_contended) = (self.clock_s, self.waiting > 0);
        self.queues.retain(|_, it| it.running > 0 || it.waiting() > 0 || is_contended && it.served_s > clock_s);
    }

    /// Starts the next job that `may_start`, given its expected work. The jobs before it are dropped.
    pub fn next(&mut self, may_start: impl Fn(&J, Duration) -> bool) -> Option<(J, Running)> {
        loop {
            let waiting = self.queues.iter_mut().filter(|(_, queue)| queue.waiting() > 0);
            let (&caller, queue) = waiting.min_by(|(_, one), (_, other)| one.served_s.total_cmp(&other.served_s))?;
            let length = if queue.jobs[Length::Short as usize].is_empty() { Length::Long } else { Length::Short };
            let job = queue.jobs[length as usize].pop_front().expect("the queue has a job");
            self.waiting -= 1;
            if may_start(&job, Duration::from_secs_f64(queue.work_s[length as usize])) {
                return Some((job, self.start(caller, length)));
            }
        }
    }

    /// Drops the jobs that `are_gone`.
    pub fn forget(&mut self, are_gone: impl Fn(&J) -> bool) {
        self.queues.values_mut().flat_map(|queue| &mut queue.jobs).for_each(|jobs| jobs.retain(|job| !are_gone(job)));
        self.waiting = self.queues.values().map(Queue::waiting).sum();
    }

    /// Drops the last job of the caller with the most. False if that would be `newcomer`.
    pub fn displace(&mut self, newcomer: Account) -> bool {
        let own = self.queues.get(&newcomer).map_or(0, Queue::waiting);
        let longest = self.queues.values_mut().max_by_key(|queue| queue.waiting());
        let Some(Queue { jobs: [short, long], .. }) = longest.filter(|queue| queue.waiting() > own + 1) else {
            return false;
        };
        drop(long.pop_back().or_else(|| short.pop_back()));
        self.waiting -= 1;
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: Account = Account::National(1);
    const OTHER: Account = Account::National(2);

    /// Runs `count` jobs on one thread. A job is its time in milliseconds.
    fn run(schedule: &mut Schedule<u64>, count: usize) -> Vec<u64> {
        let next = |_| {
            let (job, running) = schedule.next(|_, _| true).unwrap();
            schedule.finish(running, Duration::from_millis(job));
            job
        };
        (0..count).map(next).collect()
    }

    #[test]
    fn callers_share_time_and_not_turns() {
        let mut schedule = Schedule::new();
        for _ in 0..200 {
            schedule.push(ONE, Length::Short, 20);
            schedule.push(OTHER, Length::Short, 1);
        }
        let done = run(&mut schedule, 105);
        let time_of = |job| done.iter().filter(|it| **it == job).sum::<u64>();
        assert!(time_of(20).abs_diff(time_of(1)) <= 20, "{} ms and {} ms", time_of(20), time_of(1));
    }

    #[test]
    fn a_caller_gets_no_credit_for_idle_time() {
        let mut schedule = Schedule::new();
        (0..100).for_each(|_| schedule.push(ONE, Length::Short, 2));
        run(&mut schedule, 50);
        (0..50).for_each(|_| schedule.push(OTHER, Length::Short, 3));
        assert!(run(&mut schedule, 3).contains(&2));
    }

    #[test]
    fn a_short_job_passes_its_callers_long_ones_and_does_not_expect_to_wait_for_them() {
        let mut schedule = Schedule::new();
        (0..11).for_each(|_| schedule.push(ONE, Length::Long, 50));
        run(&mut schedule, 1);
        let expected = [Length::Short, Length::Long].map(|it| schedule.expected_time(ONE, it).as_millis());
        assert_eq!(expected, [0, 550]);
        schedule.push(ONE, Length::Short, 1);
        assert_eq!(run(&mut schedule, 2), [1, 50]);
    }
}
