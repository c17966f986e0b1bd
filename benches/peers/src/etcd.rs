//! Runs three etcd members on loopback with fsync on. TLS is off, which is etcd's fastest configuration.

use std::{
    ffi::OsString,
    fs::File,
    net::Ipv4Addr,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

use alert_harness::process::{Links, signal, spawn};
use http::uri::PathAndQuery;
use tempfile::TempDir;
use tonic::{
    Status,
    client::Grpc,
    transport::{Channel, Endpoint},
};
use tonic_prost::ProstCodec;

use crate::{
    PeerError,
    etcd_messages::{
        PutRequest, PutResponse, RangeRequest, RangeResponse, RequestOp, ResponseOp, StatusRequest, StatusResponse,
        TxnRequest, TxnResponse,
    },
    programs,
};

const INSTALL: &str = "apt-get install etcd-server";
/// Members, as many as our nodes.
const MEMBERS: usize = 3;
/// A member that does not answer by then will not.
const START_LIMIT: Duration = Duration::from_secs(30);
/// Above what any comparison writes; the default of 2 GiB would end a long one with an alarm.
const BACKEND_BYTES_MAX: u64 = 8 << 30;

/// The command line and the log file of one member.
struct Launch {
    program: PathBuf,
    arguments: Vec<OsString>,
    log: PathBuf,
}

impl Launch {
    fn spawn(&self) -> Result<Child, PeerError> {
        let io = |error| PeerError::Io { path: self.log.clone(), error };
        let output = File::options().create(true).append(true).open(&self.log).map_err(io)?;
        let mut command = Command::new(&self.program);
        command.args(&self.arguments).stdin(Stdio::null()).stdout(output.try_clone().map_err(io)?).stderr(output);
        spawn(command, false).map_err(io)
    }
}

/// A running cluster; dropping it ends the members and removes their files.
pub struct Etcd {
    members: Vec<Child>,
    launches: Vec<Launch>,
    client_addresses: Vec<String>,
    directory: TempDir,
}

impl Etcd {
    /// Starts three members below `parent`, so that they use the disk that is compared on.
    ///
    /// # Errors
    /// See [`PeerError`].
    pub async fn start(parent: &Path) -> Result<Self, PeerError> {
        Self::start_with(parent, &[]).await
    }

    /// Like [`Etcd::start`], with more flags for every member.
    ///
    /// # Errors
    /// See [`PeerError`].
    pub async fn start_with(parent: &Path, flags: &[&str]) -> Result<Self, PeerError> {
        Self::launch(parent, flags, None).await
    }

    /// Like [`Etcd::start`], with the members' traffic going through `links`. There, member 0 is node 1.
    ///
    /// # Errors
    /// See [`PeerError`].
    pub async fn start_behind(parent: &Path, links: &mut Links) -> Result<Self, PeerError> {
        Self::launch(parent, &[], Some(links)).await
    }

    /// The first segment of a member's write-ahead log, which holds 64 MB.
    pub fn log_file(&self, member: usize) -> PathBuf {
        self.directory.path().join(format!("m{member}/member/wal/0000000000000000-0000000000000000.wal"))
    }

    async fn launch(parent: &Path, flags: &[&str], mut links: Option<&mut Links>) -> Result<Self, PeerError> {
        let program =
            programs::find("etcd", &[]).ok_or(PeerError::NotInstalled { program: "etcd", install: INSTALL })?;
        let io = |error| PeerError::Io { path: parent.to_path_buf(), error };
        let directory = tempfile::Builder::new().prefix("etcd-").tempdir_in(parent).map_err(io)?;
        let ports = programs::free_ports(2 * MEMBERS).map_err(io)?;
        let (client_ports, peer_ports) = ports.split_at(MEMBERS);
        let address = |port: u16| format!("http://127.0.0.1:{port}");
        let mut advertised = peer_ports.to_vec();
        if let Some(links) = &mut links {
            for (node, port) in (1..).zip(&mut advertised) {
                let at = |port| (Ipv4Addr::LOCALHOST, port).into();
                let proxy = links.listen(at(0), None, node, at(*port)).await;
                *port = proxy.map_err(|error| io(std::io::Error::other(error)))?.port();
            }
        }
        let cluster: Vec<String> =
            advertised.iter().enumerate().map(|(member, port)| format!("m{member}={}", address(*port))).collect();
        let mut launches = Vec::new();
        for member in 0..MEMBERS {
            let log = directory.path().join(format!("m{member}.log"));
            let mut command = Command::new(&program);
            command
                .args(["--name", &format!("m{member}")])
                .arg("--data-dir")
                .arg(directory.path().join(format!("m{member}")))
                .args(["--listen-client-urls", &address(client_ports[member])])
                .args(["--advertise-client-urls", &address(client_ports[member])])
                .args(["--listen-peer-urls", &address(peer_ports[member])])
                .args(["--initial-advertise-peer-urls", &address(advertised[member])])
                .args(["--initial-cluster", &cluster.join(",")])
                .args(["--initial-cluster-state", "new", "--log-level", "warn", "--logger", "zap"])
                .args(["--quota-backend-bytes", &BACKEND_BYTES_MAX.to_string()])
                .args(flags);
            let arguments = command.get_args().map(OsString::from).collect();
            launches.push(Launch { program: program.clone(), arguments, log });
        }
        let mut members = Vec::new();
        for (node, launch) in (1..).zip(&launches) {
            let member = launch.spawn()?;
            let pid = member.id();
            links.iter().for_each(|links| links.add_process(node, move || Some(pid)));
            members.push(member);
        }
        let client_addresses = client_ports.iter().map(|port| address(*port)).collect();
        let mut etcd = Self { members, launches, client_addresses, directory };
        etcd.wait_ready().await?;
        Ok(etcd)
    }

    /// Sends a signal to a member.
    ///
    /// # Errors
    /// The member has ended.
    pub fn signal(&self, member: usize, number: i32) -> Result<(), PeerError> {
        let io = |error| PeerError::Io { path: self.launches[member].program.clone(), error };
        signal(&self.members[member], number).map_err(io)
    }

    /// Kills a member if it still runs, starts it again, and waits until all members serve.
    ///
    /// # Errors
    /// See [`PeerError`].
    pub async fn restart(&mut self, member: usize) -> Result<(), PeerError> {
        // It may have ended already.
        let _ = self.members[member].kill();
        let _ = self.members[member].wait();
        self.members[member] = self.launches[member].spawn()?;
        self.wait_ready().await
    }

    async fn wait_ready(&mut self) -> Result<(), PeerError> {
        let end = Instant::now() + START_LIMIT;
        loop {
            let last = match self.try_put().await {
                Ok(()) => return Ok(()),
                Err(error) => error,
            };
            let ended = self.members.iter_mut().any(|member| matches!(member.try_wait(), Ok(Some(_))));
            if ended || Instant::now() >= end {
                let logs: Vec<String> = self.launches.iter().map(|launch| programs::tail(&launch.log)).collect();
                let reason = format!("{last}; the logs end:\n{}", logs.join("\n"));
                return Err(PeerError::NotStarted { program: "etcd", reason });
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    /// Ready when every member answers.
    async fn try_put(&self) -> Result<(), PeerError> {
        for member in 0..MEMBERS {
            let client = self.client(member).await?;
            client.put(b"ready".to_vec(), vec![member as u8]).await?;
        }
        self.leader().await.map(drop)
    }

    /// One connection to a member.
    ///
    /// # Errors
    /// It does not answer.
    pub async fn client(&self, member: usize) -> Result<EtcdClient, PeerError> {
        let endpoint = Endpoint::from_shared(self.client_addresses[member].clone())?.tcp_nodelay(true);
        Ok(EtcdClient { channel: endpoint.connect().await? })
    }

    /// The member that leads now: one that does not would have to send each write on.
    ///
    /// # Errors
    /// None says that it does.
    pub async fn leader(&self) -> Result<usize, PeerError> {
        for member in 0..MEMBERS {
            if self.client(member).await?.leads().await? {
                return Ok(member);
            }
        }
        Err(PeerError::NotStarted { program: "etcd", reason: "it has no leader".into() })
    }

    /// The URL at which a member serves gRPC and its JSON gateway.
    pub fn client_url(&self, member: usize) -> &str {
        &self.client_addresses[member]
    }

    /// The release that the members run.
    ///
    /// # Errors
    /// The first member does not answer.
    pub async fn version(&self) -> Result<String, PeerError> {
        Ok(self.client(0).await?.status().await?.version)
    }

    /// How many members there are.
    pub fn members(&self) -> usize {
        self.members.len()
    }

    /// Their processes.
    pub fn pids(&self) -> Vec<u32> {
        self.members.iter().map(Child::id).collect()
    }
}

impl Drop for Etcd {
    fn drop(&mut self) {
        for member in &mut self.members {
            // Ended already, or ends now; the files go in any case.
            let _ = member.kill();
            let _ = member.wait();
        }
    }
}

/// A connection to one member. Clones share it.
#[derive(Clone)]
pub struct EtcdClient {
    channel: Channel,
}

impl EtcdClient {
    /// The most operations in one transaction: the default of etcd's `--max-txn-ops`.
    pub const TRANSACTION_OPERATIONS_MAX: usize = 128;

    /// Writes a key.
    ///
    /// # Errors
    /// etcd's status.
    pub async fn put(&self, key: Vec<u8>, value: Vec<u8>) -> Result<(), Status> {
        let answer: PutResponse = self.unary("/etcdserverpb.KV/Put", PutRequest { key, value }).await?;
        answer.header.map(drop).ok_or_else(|| Status::internal("the response has no header"))
    }

    /// Reads a key: from this member alone (`serializable`), or as of now. Says whether it is there.
    ///
    /// # Errors
    /// etcd's status.
    pub async fn get(&self, key: Vec<u8>, serializable: bool) -> Result<bool, Status> {
        let answer: RangeResponse = self.unary("/etcdserverpb.KV/Range", RangeRequest { key, serializable }).await?;
        Ok(!answer.kvs.is_empty())
    }

    /// Writes keys with their values in one transaction.
    ///
    /// # Errors
    /// etcd's status.
    pub async fn put_all(&self, entries: impl IntoIterator<Item = (Vec<u8>, Vec<u8>)>) -> Result<(), Status> {
        let put = |(key, value)| RequestOp { range: None, put: Some(PutRequest { key, value }) };
        self.transaction(entries.into_iter().map(put).collect()).await.map(drop)
    }

    /// Reads keys in one transaction, from this member alone. Returns how many of them exist.
    ///
    /// # Errors
    /// etcd's status.
    pub async fn get_all(&self, keys: impl IntoIterator<Item = Vec<u8>>) -> Result<usize, Status> {
        let get = |key| RequestOp { range: Some(RangeRequest { key, serializable: true }), put: None };
        let responses = self.transaction(keys.into_iter().map(get).collect()).await?;
        Ok(responses.into_iter().filter_map(|response| response.range).map(|range| range.kvs.len()).sum())
    }

    async fn transaction(&self, success: Vec<RequestOp>) -> Result<Vec<ResponseOp>, Status> {
        let answer: TxnResponse = self.unary("/etcdserverpb.KV/Txn", TxnRequest { success }).await?;
        answer.succeeded.then_some(answer.responses).ok_or_else(|| Status::internal("the transaction did not succeed"))
    }

    async fn status(&self) -> Result<StatusResponse, Status> {
        self.unary("/etcdserverpb.Maintenance/Status", StatusRequest {}).await
    }

    async fn leads(&self) -> Result<bool, Status> {
        let status = self.status().await?;
        Ok(status.header.is_some_and(|header| header.member_id == status.leader))
    }

    async fn unary<Q, A>(&self, path: &'static str, request: Q) -> Result<A, Status>
    where
        Q: prost::Message + Send + Sync + 'static,
        A: prost::Message + Default + Send + Sync + 'static,
    {
        let mut grpc = Grpc::new(self.channel.clone());
        grpc.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
        let codec = ProstCodec::<Q, A>::default();
        let answer = grpc.unary(tonic::Request::new(request), PathAndQuery::from_static(path), codec).await?;
        Ok(answer.into_inner())
    }
}
