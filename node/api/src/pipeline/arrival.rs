//! Response-time padding of calls that arrived together.

use std::sync::Arc;

use alert_runtime::{backend::Deadline, limits::ANSWER_STEP};
use parking_lot::Mutex;
use tokio::time::sleep_until;

/// The arrival of a frame, or of unary searches that were gathered. Padding counts from here, because the start of a
/// call would reveal how long the calls before it took.
#[derive(Debug)]
pub struct Arrival {
    pub at: Deadline,
    /// The latest step that one of the calls waits for.
    step: Mutex<Deadline>,
}

impl Arrival {
    pub fn new(at: Deadline) -> Arc<Self> {
        Arc::new(Self { at, step: Mutex::new(at) })
    }

    /// Waits for the next step. If another of the calls has kept the thread past that step, this one waits for the other's
    /// step too. Otherwise its delay would reveal when the other ended.
    pub async fn pad(&self) {
        let mut step = next_step(self.at);
        loop {
            step = {
                let mut latest = self.step.lock();
                *latest = step.max(*latest);
                *latest
            };
            sleep_until(step).await;
            if *self.step.lock() == step {
                return;
            }
        }
    }
}

/// The end of the current [`ANSWER_STEP`], counted from `arrived`.
pub fn next_step(arrived: Deadline) -> Deadline {
    let steps = arrived.elapsed().as_micros() / ANSWER_STEP.as_micros() + 1;
    arrived + ANSWER_STEP * steps as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_call_that_starts_late_leaves_at_the_step_of_its_frame() {
        let arrival = Arrival::new(Deadline::now());
        tokio::time::sleep(ANSWER_STEP / 2).await;
        arrival.pad().await;
        assert_eq!(arrival.at.elapsed(), ANSWER_STEP);
    }
}
