//! Consensus, from the crate `alert-raft`.

pub use alert_raft::*;

// The paths of release 0.3.0.
pub use crate::{
    cluster::admin,
    recovery::{readmit as rejoin, survivors},
};
