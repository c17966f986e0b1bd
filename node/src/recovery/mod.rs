//! Guards against lost disks, restores and rollbacks.
//!
//! * [`rejoin`]: a node that lost its data asks for a new identity; [`readmit`]: the leader decides
//! * [`survivors`]: asks the members before a restore or recovery; `fork_guard`: decides who serves after one
//! * `witness`: compares the node with its backup store; `loss`: reports writes that may be lost
//! * `outages`: when this node did not serve

pub(crate) mod fork_guard;
pub(crate) mod loss;
pub(crate) mod outages;
pub mod readmit;
pub mod rejoin;
#[cfg(feature = "rocksdb")]
pub mod survivors;
#[cfg(feature = "backup")]
pub(crate) mod witness;
