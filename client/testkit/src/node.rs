//! Runs a one-node cluster on its own threads, so that it does not depend on the test's runtime or clock.

use std::{
    error::Error,
    net::{Ipv4Addr, SocketAddr},
    path::Path,
    sync::{Arc, mpsc},
    thread::{self, JoinHandle},
    time::Duration,
};

use alert_api::{ApiOptions, TokenSealer};
use alert_node::{
    assembly::{Assembly, Blueprint, Extras, read_tables},
    audit::AuditOptions,
};
use alert_raft::{RaftOptions, Timings};
use alert_runtime::{
    backend::AdminBackend,
    net::{Port, TcpConnector, TcpServer, Transport},
    seam::Host,
};
use alert_storage::{data_directory::DirectoryOptions, engine::memory::MemoryEngines, types::Node};
use tokio::{
    net::TcpListener,
    runtime,
    sync::{oneshot, watch},
    time::Instant,
};

use crate::faults::{Fault, FaultyStore};

/// Services build their tests without optimisation, which needs larger stacks.
const STACK_BYTES: usize = 32 << 20;
const START_TIMEOUT: Duration = Duration::from_secs(60);
const NAME: &str = "testkit";

type Failure = Box<dyn Error + Send + Sync>;

/// Dropping it stops the node and deletes its files.
pub(crate) struct RunningNode {
    pub address: SocketAddr,
    pub cluster_id: String,
    pub fault: watch::Sender<Option<Fault>>,
    running: Option<(oneshot::Sender<()>, JoinHandle<()>)>,
}

impl RunningNode {
    /// Blocks until the node serves.
    pub fn start() -> Result<Self, Failure> {
        let directory = tempfile::Builder::new().prefix("testkit-").tempdir()?;
        // Unique, so that a client of a stopped store refuses another store that gets the same port.
        let cluster_id = directory.path().file_name().unwrap_or_default().to_string_lossy().to_lowercase();
        let runtime = runtime::Builder::new_multi_thread()
            .worker_threads(2)
            .thread_stack_size(STACK_BYTES)
            .enable_all()
            .build()?;
        let ((started, address), (stop, stopped), id) = (mpsc::channel(), oneshot::channel(), cluster_id.clone());
        let (fault, injected) = watch::channel(None);
        let thread = thread::Builder::new().name(NAME.into()).stack_size(STACK_BYTES).spawn(move || {
            runtime.block_on(async {
                let (assembly, address) = match serve(directory.path(), id, injected).await {
                    Ok(serving) => serving,
                    Err(error) => return drop(started.send(Err(error))),
                };
                let _ = started.send(Ok(address));
                let _ = stopped.await;
                // A graceful stop would wait for the clients, whose runtime may be blocked by this very drop.
                assembly.node.stop().await;
                // The files are deleted next.
                let _ = assembly.storage.close().await;
            });
        })?;
        Ok(Self { address: address.recv()??, cluster_id, fault, running: Some((stop, thread)) })
    }
}

impl Drop for RunningNode {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.running.take() {
            drop(stop);
            // A panic of the thread has been printed.
            let _ = thread.join();
        }
    }
}

async fn serve(
    directory: &Path,
    cluster_id: String,
    fault: watch::Receiver<Option<Fault>>,
) -> Result<(Assembly, SocketAddr), Failure> {
    let (host, deadline) = (Host::real(), Instant::now() + START_TIMEOUT);
    let tables = tokio::spawn(read_tables(host.blocking.clone()));
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
    let address = listener.local_addr()?;
    let transport = Arc::new(Transport::Plaintext { line: String::new() });
    let node =
        Node { client_address: address.to_string(), name: NAME.into(), data_centre: NAME.into(), ..Node::default() };
    // A new node waits for calls from former peers before it bootstraps. This one never had any.
    let timings = Timings { connect: Duration::ZERO, ..Timings::for_election_timeout(Duration::from_secs(4)) };
    let blueprint = Blueprint {
        engines: Arc::new(MemoryEngines::new(host.files.clone())),
        directories: DirectoryOptions {
            log: directory.join("log"),
            state: directory.join("state"),
            cluster_id: cluster_id.clone(),
            node_id: 1,
        },
        audit: AuditOptions {
            directory: directory.join("audit"),
            cluster_id: cluster_id.clone(),
            node_name: NAME.into(),
            history_file: directory.join("audit-history.json"),
        },
        sealer: TokenSealer::new(transport.token_key(&cluster_id), host.random.clone()),
        raft: RaftOptions::new(cluster_id, 1, node, timings),
        connector: Arc::new(TcpConnector::new(transport.clone())),
        options: ApiOptions::default(),
        host,
    };
    let mut extras = Extras::default();
    extras.monitor.disk_reserve_mib = Some(0);
    extras.wrap_store = Some(Box::new(|real| Arc::new(FaultyStore { real, fault })));
    let assembly = Assembly::open(blueprint, extras).await?;
    let admin = &assembly.admin;
    admin.init(deadline).await?;
    admin.finalise_upgrade(deadline).await?;
    tables.await?;
    let port = Box::new(TcpServer::on(listener, transport, Port::Client));
    assembly.serve_callers(port);
    Ok((assembly, address))
}
