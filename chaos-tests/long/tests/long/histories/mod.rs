//! Checks histories of concurrent clients against real processes, under leader, network, disk and clock faults. The
//! calls on each alert must be linearizable, and each read must meet the guarantee of its level.
//!
//! * `workload`: concurrent writers and readers that contend for the same alerts
//! * `stage`: a cluster fixture with partitionable links, and conditions to wait for
//! * `planted`: anomalies injected into each accepted history, which the checker must reject
//! * `faults`: leader faults under load
//! * `levels`: session and bounded reads with a wrong clock
//! * `losses`: the application's view of a lost or partitioned node
//!
//! All times come from the test's monotonic clock. Each alert has at most five clients and 300 calls, so that the
//! checker finishes; an inconclusive result fails the test. Each run prints its seed. Set `TEST_SEED` to reuse it.

mod faults;
mod levels;
mod losses;
mod planted;
mod stage;
mod workload;
