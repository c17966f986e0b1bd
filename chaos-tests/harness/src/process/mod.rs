//! Configures, starts, bootstraps, kills, pauses, wipes and inspects real `alertd` processes on this machine.
//!
//! * [`LocalCluster`], [`ClusterBuilder`]: nodes with their certificates and configuration in one directory
//! * [`NodeProcess`]: controls one node and reads its log and files
//! * [`LoopDisk`]: injects power loss (root only)
//! * [`SickDisk`]: makes fsync fail or stall (root only)
//! * [`FakeClock`]: makes one node's wall clock jump (needs libfaketime)
//! * [`Links`]: partitions and heals links in either direction, without root; [`site_connector`] puts a client on them
//! * [`not_run`]: reports a test that this machine cannot run
//! * [`wait_until`]: waits for a condition; [`block_on`] serves tests that are not async
//! * [`Standstill`]: measures scheduler delay, for timing assertions
//! * `administration`: bootstraps the cluster and adds nodes
//! * `certificates`: writes the cluster's files, and adds callers
//! * `binaries`, `ports`, `spawn`, `cleanup`, `http`: program lookup, port allocation, child processes, file cleanup
//!   and HTTP health checks
//!
//! ```no_run
//! # async fn example() -> anyhow::Result<()> {
//! use alert_harness::process::LocalCluster;
//!
//! let cluster = LocalCluster::builder().nodes(3).start().await?;
//! let client = cluster.client("search")?;
//! cluster.node(1)?.kill()?;
//! // ... searches go on ...
//! cluster.node(1)?.start()?;
//! cluster.node(1)?.wait_ready().await?;
//! # Ok(())
//! # }
//! ```
//!
//! All methods may be called concurrently. Methods that are not async block only on system calls. Dropping the cluster
//! kills its processes by process id and removes its directory.

mod administration;
mod balancer;
mod binaries;
mod builder;
mod certificates;
mod cleanup;
mod clock;
mod cluster;
mod disk;
mod faulty_disk;
mod http;
mod hung_store;
mod links;
mod node;
mod not_run;
mod ports;
mod scheduler_delay;
mod site_connector;
mod socket_inode;
mod spawn;
mod wait;

pub use balancer::Balancer;
pub use binaries::{Binaries, find, find_example};
pub use builder::{ClusterBuilder, Keep};
pub use clock::FakeClock;
pub use cluster::LocalCluster;
pub use disk::LoopDisk;
pub use faulty_disk::{Ailment, SickDisk};
pub use http::{Answer, get};
pub use hung_store::HungStore;
pub use links::{CLIENTS, Impaired, Impairment, Links};
pub use node::{FileFound, NodeProcess, State};
pub use not_run::not_run;
pub use scheduler_delay::{Standstill, Waited, processor_time};
pub use site_connector::site_connector;
pub use spawn::{kill_group, signal, spawn};
pub use wait::{block_on, wait_until};
