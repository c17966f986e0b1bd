//! A listener that yields each connection with its peer's identity.

use std::{
    collections::VecDeque,
    io,
    net::SocketAddr,
    sync::{Arc, LazyLock},
    time::Duration,
};

use tokio::{
    net::TcpListener,
    runtime::{Builder, Handle, Runtime},
    sync::mpsc,
    task::{AbortHandle, JoinSet},
    time::{Instant, timeout_at},
};

use super::{Port, Transport};
use crate::{
    ops::metric,
    seam::{Accepted, Listener},
};

/// Handshakes under way at a time.
const HANDSHAKES_MAX: usize = 256;
/// Time that each has in any case: callers who do their part need less, also when all come at once.
const HANDSHAKE_TIME_MIN: Duration = Duration::from_millis(500);
/// While handshakes finish at least this often, the others are waiting for a core and not for their peers.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(100);
/// How often it is looked at whether certificates of open connections have run out.
const HELD_LOOK: Duration = Duration::from_secs(60);
/// Connections that are accepted and not yet taken.
const BACKLOG: usize = 64;

/// A TLS handshake computes for milliseconds. On the main runtime, a burst of connections would stall calls and consensus.
static CALLER_HANDSHAKES: LazyLock<Runtime> = LazyLock::new(|| {
    Builder::new_multi_thread().thread_name("alert-tls").enable_time().build().expect("a thread can be started")
});

/// A listener on a TCP port.
pub struct TcpServer {
    accepted: mpsc::Receiver<Accepted>,
}

impl TcpServer {
    /// Binds `address` and begins to accept.
    pub async fn bind(address: SocketAddr, transport: Arc<Transport>, port: Port) -> io::Result<Self> {
        Ok(Self::on(TcpListener::bind(address).await?, transport, port))
    }

    /// Begins to accept on a bound socket.
    pub fn on(listener: TcpListener, transport: Arc<Transport>, port: Port) -> Self {
        let (sender, accepted) = mpsc::channel(BACKLOG);
        tokio::spawn(accept_loop(listener, transport, port, sender));
        Self { accepted }
    }
}

impl Listener for TcpServer {
    fn accept(&mut self) -> std::pin::Pin<Box<dyn Future<Output = io::Result<Accepted>> + Send + '_>> {
        Box::pin(async move { self.accepted.recv().await.ok_or_else(|| io::Error::other("the listener is closed")) })
    }
}

async fn accept_loop(listener: TcpListener, transport: Arc<Transport>, port: Port, accepted: mpsc::Sender<Accepted>) {
    let mut handshakes = Handshakes::default();
    let is_apart = port != Port::Raft && transport.tls().is_some();
    let runtime = if is_apart { CALLER_HANDSHAKES.handle().clone() } else { Handle::current() };
    let failures = metrics::counter!(metric::HANDSHAKE_FAILURES, "port" => format!("{port:?}").to_lowercase());
    let mut looks = tokio::time::interval(HELD_LOOK);
    while !accepted.is_closed() {
        let connection = tokio::select! {
            connection = listener.accept() => connection,
            _ = looks.tick() => {
                let transport = Arc::clone(&transport);
                // As much work as that many handshakes: not among the tasks of calls.
                tokio::task::spawn_blocking(move || transport.check_held(port));
                continue;
            }
        };
        let (stream, remote) = match connection {
            Ok(connection) => connection,
            // A TCP health check that has already reset its connection.
            Err(error) if error.kind() == io::ErrorKind::ConnectionAborted => continue,
            Err(error) => {
                tracing::warn!(%error, "failed to accept a connection");
                tokio::time::sleep(Duration::from_millis(100)).await;
                continue;
            }
        };
        handshakes.make_room().await;
        let (transport, accepted, failures) = (Arc::clone(&transport), accepted.clone(), failures.clone());
        handshakes.begin(&runtime, remote, async move {
            match transport.accept(stream, port).await {
                Ok(None) => {}
                Ok(Some((stream, peer))) => {
                    let remote_address = remote.to_string();
                    // The server has stopped when nobody takes it.
                    let _ = accepted.send(Accepted { stream, peer, remote_address }).await;
                }
                Err(error) => {
                    failures.increment(1);
                    let reason = alert_cluster_config::tls::explain(&error);
                    tracing::warn!(%remote, ?port, reason, "connection refused");
                }
            }
        });
    }
}

/// A handshake that is under way.
struct Handshake {
    remote: SocketAddr,
    began: Instant,
    task: AbortHandle,
}

/// All that are under way. Whoever connects and says nothing keeps nobody out.
#[derive(Default)]
struct Handshakes {
    tasks: JoinSet<()>,
    /// The oldest first.
    order: VecDeque<Handshake>,
    finished_at: Option<Instant>,
}

impl Handshakes {
    fn begin(&mut self, runtime: &Handle, remote: SocketAddr, handshake: impl Future<Output = ()> + Send + 'static) {
        let task = self.tasks.spawn_on(handshake, runtime);
        self.order.push_back(Handshake { remote, began: Instant::now(), task });
    }

    /// Comes back when there is a place for one more: when one ends by itself, or else ends the oldest.
    async fn make_room(&mut self) {
        while let Some(ended) = self.tasks.try_join_next() {
            self.finished_at = ended.ok().map(|()| Instant::now()).or(self.finished_at);
        }
        self.order.retain(|handshake| !handshake.task.is_finished());
        if self.order.len() < HANDSHAKES_MAX {
            return;
        }
        let due = self.order[0].began + HANDSHAKE_TIME_MIN;
        let due = self.finished_at.map_or(due, |at| due.max(at + PROGRESS_INTERVAL));
        let finished = async { while let Some(Err(_)) = self.tasks.join_next().await {} };
        if timeout_at(due, finished).await.is_ok() {
            self.finished_at = Some(Instant::now());
        } else if let Some(oldest) = self.order.pop_front() {
            tracing::warn!(
                remote = %oldest.remote,
                "closed a connection with an unfinished handshake because others are waiting"
            );
            oldest.task.abort();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::task::{Context, Wake};

    use alert_cluster_config::{ClientConfig, Config, NodeConfig, dev_cluster::DevCluster, plaintext, tls::ClientTls};
    use tokio::{io::AsyncWriteExt, net::TcpStream, time::timeout};

    use super::*;
    use crate::net::transport::HANDSHAKE_TIMEOUT;

    struct WokenOn(mpsc::UnboundedSender<Option<String>>);

    impl Wake for WokenOn {
        fn wake(self: Arc<Self>) {
            let _ = self.0.send(std::thread::current().name().map(Into::into));
        }
    }

    #[tokio::test]
    async fn a_callers_tls_handshake_takes_no_thread_of_the_calls() {
        let directory = tempfile::tempdir().unwrap();
        let files = DevCluster::on_loopback(directory.path(), 1, &["london".into()], 7000).write().unwrap();
        let transport = Transport::open(&NodeConfig::load(&files.nodes[0]).unwrap()).unwrap();
        let listener = TcpListener::bind(("127.0.0.1", 0)).await.unwrap();
        let stream = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        let mut server = TcpServer::on(listener, Arc::new(transport), Port::Client);
        let (sender, mut threads) = mpsc::unbounded_channel();
        assert!(server.accepted.poll_recv(&mut Context::from_waker(&Arc::new(WokenOn(sender)).into())).is_pending());

        let tls = ClientTls::open(&ClientConfig::load(files.client("bureau").unwrap()).unwrap().tls).unwrap();
        let _open = tokio_rustls::TlsConnector::from(tls.config())
            .connect("localhost".try_into().unwrap(), stream)
            .await
            .unwrap();
        assert_eq!(threads.recv().await.flatten().as_deref(), Some("alert-tls"));
    }

    #[tokio::test]
    async fn who_connects_and_says_nothing_keeps_nobody_out() {
        let listener = TcpListener::bind(("127.0.0.1", 0)).await.unwrap();
        let address = listener.local_addr().unwrap();
        let line = plaintext::line("GB", "nca", "desk", "bureau", None);
        let transport = Arc::new(Transport::Plaintext { line: line.clone() });
        let (sender, mut accepted) = mpsc::channel(BACKLOG);
        tokio::spawn(accept_loop(listener, transport, Port::Client, sender));
        let mut silent = Vec::new();
        for _ in 0..HANDSHAKES_MAX {
            silent.push(TcpStream::connect(address).await.unwrap());
        }
        let mut caller = TcpStream::connect(address).await.unwrap();
        caller.write_all(line.as_bytes()).await.unwrap();
        // Half of the time after which the silent ones end by themselves.
        let taken = timeout(HANDSHAKE_TIMEOUT / 2, accepted.recv()).await.expect("a place for who speaks").unwrap();
        assert_eq!(taken.remote_address, caller.local_addr().unwrap().to_string());
    }
}
