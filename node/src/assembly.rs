//! Assembles a node from its seams: storage, audit log, consensus and services. The caller supplies the listeners and
//! connections: TLS over TCP in [`crate::server`], a simulated network in the simulator.

use std::sync::Arc;

use alert_core::{
    pb,
    search::normalise::{scripts::wade_giles, variants},
};
use thiserror::Error;

use crate::{
    api::{Api, ApiOptions, ApiParts, TokenSealer},
    audit::{
        AuditLog, AuditOptions, {self},
    },
    backend::BoxFuture,
    limits,
    raft::{ForwardHandler, RaftNode, RaftOptions, StartError},
    seam::{Blocking, Connector, Host, Lane, run},
    storage::{OpenError, Storage, data_directory::DirectoryOptions, engine::Engines},
};

/// What a node is made of.
pub struct Blueprint {
    pub host: Host,
    pub engines: Arc<dyn Engines>,
    pub directories: DirectoryOptions,
    pub audit: AuditOptions,
    pub raft: RaftOptions,
    pub connector: Arc<dyn Connector>,
    pub sealer: TokenSealer,
    pub options: ApiOptions,
}

/// A node that is open and takes part in consensus; it serves what its owner hands it ports for.
#[derive(Clone)]
pub struct Assembly {
    pub node: RaftNode,
    pub api: Api,
    pub storage: Storage,
    pub audit: Arc<AuditLog>,
}

/// Why a node does not open. Each is one sentence that an operator can act on.
#[derive(Debug, Error)]
pub enum AssemblyError {
    #[error(transparent)]
    Storage(#[from] OpenError),
    #[error(transparent)]
    Audit(#[from] audit::OpenError),
    #[error(transparent)]
    Raft(#[from] StartError),
}

impl Assembly {
    /// Opens the directories and starts consensus and services on them.
    ///
    /// # Errors
    /// [`AssemblyError`]: directories that are refused, storage that cannot be read, options that contradict each other.
    pub async fn open(blueprint: Blueprint) -> Result<Self, AssemblyError> {
        let Blueprint { host, engines, directories, audit, raft, connector, sealer, options } = blueprint;
        let storage = {
            let (host, audit) = (host.clone(), audit.directory.clone());
            run(&*host.blocking.clone(), Lane::Snapshot, move || {
                let storage = Storage::open(&host, &engines, &directories)?;
                storage.directory.claim_audit(&*host.files, &audit)?;
                Ok::<_, OpenError>(storage)
            })
            .await?
        };
        let audit = Arc::new(AuditLog::open(host.clone(), audit).await?);
        let has_audit_store = raft.has_audit_store;
        let node = RaftNode::start(raft, host.clone(), storage.clone(), connector).await?;
        let (log, state, audit_work) = (storage.log.disk_work(), storage.state.disk_work(), audit.disk_work());
        node.watch_disks(vec![("log", log), ("state", state), ("audit", audit_work)]);
        node.copy_audit_outbox(Arc::clone(&audit) as _, audit.copied());
        node.watch_audit(audit.failure());
        node.anchor_audit(audit.head(), limits::AUDIT_ANCHOR_INTERVAL);
        if !has_audit_store {
            node.retire_audit_files(Arc::clone(&audit) as _);
        }
        let api = Api::new(ApiParts {
            store: Arc::new(node.clone()),
            audit: Arc::clone(&audit) as _,
            audit_log: Arc::clone(&audit) as _,
            admin: Arc::new(node.admin()),
            host,
            sealer,
            options,
        });
        node.set_forward_handler(Arc::new(Forwarded(api.clone())));
        Ok(Self { node, api, storage, audit })
    }
}

/// Reads what searches keep for the life of the process, which takes longer than a caller may wait.
pub async fn read_tables(blocking: Arc<dyn Blocking>) {
    let read = || {
        variants::groups("");
        wade_giles::in_pinyin([""]);
    };
    run(&*blocking, Lane::Read, read).await;
}

/// Calls that other nodes send on, answered by the services.
struct Forwarded(Api);

impl ForwardHandler for Forwarded {
    fn forwarded(&self, request: pb::ForwardRequest) -> BoxFuture<'_, pb::ForwardResponse> {
        Box::pin(self.0.handle_forwarded(request))
    }
}
