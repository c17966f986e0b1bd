//! Simulates whole clusters in one thread on virtual time. The real node code, from the key-value engine up, runs on
//! simulated disks, clocks and network. The seed determines the entire run.

mod backups;
pub mod broken_links;
mod bucket;
mod client_hosts;
pub mod disk;
mod exchange;
mod handover;
pub mod lasting;
mod load;
pub mod machine;
mod minority;
pub mod mistake;
pub mod net;
mod observer;
pub mod panics;
mod process;
mod reboot;
pub mod rejoin;
mod restores;
mod run;
#[path = "../../../node/tests/scenarios/raft/shaping.rs"]
mod shaping;
mod time;
mod world;

pub use observer::{NodeSeen, Observer};
pub use process::{CLUSTER, TOKEN_KEY};
pub use run::{Run, run};
pub use time::{SimTime, here_us};
pub use world::{Message, Standing, World};
