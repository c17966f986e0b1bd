//! HAProxy in front of a local cluster. It passes TCP through, and checks `/readyz`.

use std::{
    fs::{self, File},
    io,
    net::SocketAddr,
    process::{Child, Command},
    sync::Arc,
    time::Duration,
};

use alert_client::{AlertClientBuilder, BoxFuture, ClientConfig, ClientTls, Connector, Io, TlsConnector};
use alert_cluster_config::haproxy::{self, Ports, Server};
use anyhow::Context;
use tokio::net::TcpStream;

use super::{LocalCluster, spawn, wait_until};

const DEFAULTS: &str = "defaults
    mode tcp
    balance roundrobin
    timeout connect 5s
    timeout client 50s
    timeout server 50s
    option httpchk GET /readyz
";
/// Debian installs it outside an ordinary user's `PATH`.
const PROGRAMS: [&str; 2] = ["haproxy", "/usr/sbin/haproxy"];

/// Runs until it is dropped.
#[derive(Debug)]
pub struct Balancer {
    /// In front of the client ports.
    pub grpc: SocketAddr,
    /// In front of the HTTP ports, if the nodes have them.
    pub http: SocketAddr,
    process: Child,
}

fn program() -> anyhow::Result<&'static str> {
    PROGRAMS.into_iter().find(|it| Command::new(it).arg("-v").output().is_ok()).context("haproxy is not installed")
}

impl Balancer {
    /// Why this machine cannot run it; `None` where it can.
    pub fn missing() -> Option<String> {
        program().err().map(|error| error.to_string())
    }

    /// Balances over the present nodes, with HAProxy's default timing.
    pub async fn start(cluster: &LocalCluster) -> anyhow::Result<Self> {
        Self::with(cluster, |_| None, |front, servers| DEFAULTS.to_owned() + &haproxy::listeners(front, servers)).await
    }

    /// The same with the file that `alert-config` generates.
    pub async fn start_shipped(cluster: &LocalCluster) -> anyhow::Result<Self> {
        Self::with(cluster, |_| None, haproxy::config).await
    }

    /// [`Self::start_shipped`], which reaches a node's client port at the address that `proxy_of` gives for its id.
    pub async fn start_through(
        cluster: &LocalCluster,
        proxy_of: impl Fn(u64) -> Option<SocketAddr>,
    ) -> anyhow::Result<Self> {
        Self::with(cluster, proxy_of, haproxy::config).await
    }

    async fn with(
        cluster: &LocalCluster,
        proxy_of: impl Fn(u64) -> Option<SocketAddr>,
        config: fn(&Ports, &[Server]) -> String,
    ) -> anyhow::Result<Self> {
        // The last ports of the cluster's block are free.
        let [grpc, http] = [97, 98].map(|offset| SocketAddr::from(([127, 0, 0, 1], cluster.ports.first + offset)));
        let mut servers = Vec::new();
        for node in cluster.nodes() {
            let listen = node.config()?.listen;
            let client = proxy_of(node.id()).unwrap_or(listen.client);
            let ports = Ports { grpc: client.to_string(), http: listen.http.map(|it| it.to_string()) };
            servers.push(Server { name: format!("node{}", node.id()), ports, ops: listen.ops });
        }
        let front = Ports { grpc: grpc.to_string(), http: Some(http.to_string()) };
        let text = format!("global\n    maxconn 400\n{}", config(&front, &servers));
        let (file, mut command) = (cluster.directory().join("haproxy.cfg"), Command::new(program()?));
        fs::write(&file, text)?;
        command.arg("-db").arg("-f").arg(file).stderr(File::create(cluster.directory().join("logs/haproxy.log"))?);
        let balancer = Self { grpc, http, process: spawn(command, false).context("starting haproxy")? };
        wait_until("haproxy to listen", Duration::from_secs(30), || async { Ok(TcpStream::connect(grpc).await.ok()) })
            .await?;
        Ok(balancer)
    }

    /// Reaches the balancer, and no node at its own address.
    pub fn connector(&self, config: &ClientConfig) -> anyhow::Result<Arc<dyn Connector>> {
        Ok(Arc::new(Behind {
            front: self.grpc.to_string(),
            tls: TlsConnector::new(Arc::new(ClientTls::open(&config.tls)?)),
        }))
    }

    /// A client that can reach only the balancer.
    pub fn client(&self, mut config: ClientConfig) -> anyhow::Result<AlertClientBuilder> {
        config.cluster.seeds = vec![self.grpc.to_string()];
        Ok(alert_client::AlertClient::builder().config(&config).connector(self.connector(&config)?))
    }
}

impl Drop for Balancer {
    fn drop(&mut self) {
        // The kernel kills it with this process at the latest.
        let _ = self.process.kill().and_then(|()| self.process.wait());
    }
}

struct Behind {
    front: String,
    tls: TlsConnector,
}

impl Connector for Behind {
    fn connect(&self, address: &str) -> BoxFuture<io::Result<Box<dyn Io>>> {
        if address == self.front {
            // The certificate of every local node has this name.
            self.tls.connect(&address.replace("127.0.0.1", "localhost"))
        } else {
            Box::pin(async { Err(io::ErrorKind::HostUnreachable.into()) })
        }
    }
}
