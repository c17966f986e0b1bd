//! Blocking work: disk writes, fsyncs and reads. It runs on threads here, and on simulated time in the simulator.

use std::{
    collections::HashMap,
    panic::{AssertUnwindSafe, catch_unwind},
    sync::{LazyLock, Mutex, mpsc},
    thread,
};

use tokio::{
    runtime::{Builder, Handle, Runtime, RuntimeFlavor},
    sync::oneshot,
};

/// Which queue a piece of blocking work goes through. Work of one lane runs in order, on one thread.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Lane {
    /// Writes and fsyncs of the Raft log.
    Log,
    /// Applying entries to the state.
    Apply,
    /// Checkpoints: build, verify, install.
    Snapshot,
    /// The audit log's writes and fsyncs.
    Audit,
    /// Reads and searches: no order, as many at once as there are cores.
    Read,
    /// Work that can wait for a free core: sealing audit files.
    Idle,
}

/// Runs blocking work apart from the async runtime.
pub trait Blocking: Send + Sync + 'static {
    /// Queues `work` on its lane.
    fn submit(&self, lane: Lane, work: Box<dyn FnOnce() + Send>);

    /// Like [`Lane::Read`], but with a smaller share of a busy core.
    fn submit_low_priority(&self, work: Box<dyn FnOnce() + Send>) {
        self.submit(Lane::Read, work);
    }
}

/// Runs `work` on `lane` and gives back its result. A panic of the work is a panic of the caller.
pub async fn run<T: Send + 'static>(
    blocking: &dyn Blocking,
    lane: Lane,
    work: impl FnOnce() -> T + Send + 'static,
) -> T {
    result_of(work, |work| blocking.submit(lane, work)).await
}

pub(super) async fn result_of<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
    submit: impl FnOnce(Work),
) -> T {
    let (sender, receiver) = oneshot::channel();
    submit(Box::new(move || drop(sender.send(work()))));
    receiver.await.expect("blocking work ended without a result: it panicked")
}

type Work = Box<dyn FnOnce() + Send>;

/// Gives this thread, and those that it starts, a third of a normal thread's weight. Only Linux has a priority for each
/// thread.
pub fn lower_priority() {
    const NICE: i32 = 5;
    use rustix::process::{getpid, getpriority_process, setpriority_process};
    if cfg!(target_os = "linux") {
        let _ = getpriority_process(Some(getpid())).and_then(|main| setpriority_process(None, main + NICE));
    }
}

/// A runtime whose tasks and blocking work have a lower priority, and so never queue ahead of the main runtime's.
/// A single-threaded caller keeps its own runtime, which may have a simulated clock.
pub fn low_priority_runtime() -> Handle {
    /// The test kit is built without optimisation. Unused stack takes no memory.
    const STACK_BYTES: usize = 32 << 20;
    static RUNTIME: LazyLock<Runtime> = LazyLock::new(|| {
        let mut builder = Builder::new_multi_thread();
        builder.thread_name("alert-low").thread_stack_size(STACK_BYTES).on_thread_start(lower_priority);
        builder.enable_all().build().expect("a thread can be started")
    });
    let current = Handle::current();
    if current.runtime_flavor() == RuntimeFlavor::CurrentThread { current } else { RUNTIME.handle().clone() }
}

/// A thread for each ordered lane, made at first use; tokio's blocking pool for the rest.
pub struct Threads {
    lanes: Mutex<HashMap<Lane, mpsc::Sender<Work>>>,
}

impl Threads {
    /// No threads yet.
    pub fn new() -> Self {
        Self { lanes: Mutex::new(HashMap::new()) }
    }
}

impl Default for Threads {
    fn default() -> Self {
        Self::new()
    }
}

impl Blocking for Threads {
    fn submit_low_priority(&self, work: Work) {
        let lowered = || {
            lower_priority();
            work();
        };
        // A pooled thread could not raise its priority again. The pool waits for this one at shutdown.
        tokio::task::spawn_blocking(move || thread::spawn(lowered).join());
    }

    fn submit(&self, lane: Lane, work: Work) {
        if lane == Lane::Read {
            tokio::task::spawn_blocking(work);
            return;
        }
        let mut lanes = self.lanes.lock().expect("no lane thread holds this lock");
        let queue = lanes.entry(lane).or_insert_with(|| {
            let (sender, receiver) = mpsc::channel::<Work>();
            thread::Builder::new()
                .name(format!("alert-{lane:?}").to_lowercase())
                .spawn(move || {
                    // Only Linux has a priority for each thread. The work is as correct without it.
                    if lane == Lane::Idle && cfg!(target_os = "linux") {
                        let _ = rustix::process::setpriority_process(None, 19);
                    }
                    // The panic reaches the caller, whose supervisor decides. The lane has other users.
                    receiver.into_iter().for_each(|work| drop(catch_unwind(AssertUnwindSafe(work))));
                })
                .expect("a thread can be started");
            sender
        });
        queue.send(work).expect("a lane's thread lives as long as its queue");
    }
}

#[cfg(all(test, target_os = "linux"))]
#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn low_priority_work_leaves_other_reads_at_their_priority() {
    let (host, nice) = (super::Host::real(), || rustix::process::getpriority_process(None).unwrap());
    assert_eq!(host.run_low_priority(nice).await, (nice() + 5).min(19));
    assert_eq!(host.run(Lane::Read, nice).await, nice());
    let from_task = low_priority_runtime().spawn(async move { [nice(), host.run(Lane::Read, nice).await] });
    assert_eq!(from_task.await.unwrap(), [(nice() + 5).min(19); 2]);
}
