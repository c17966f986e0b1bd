//! Opens connections. TLS is behind this seam, so that the simulator can supply its own transport.

use std::{
    future::Future,
    io,
    pin::Pin,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    task::{Context, Poll},
    time::Duration,
};

use alert_cluster_config::{
    plaintext, resolve,
    tls::{ClientTls, server_name},
};
use hyper_util::rt::TokioIo;
use parking_lot::Mutex;
use tokio::{
    io::{AsyncBufReadExt, AsyncRead, AsyncWrite, AsyncWriteExt, BufReader, ReadBuf},
    time::Instant,
};
use tokio_rustls::{TlsConnector as RustlsConnector, rustls::pki_types::ServerName};
use tonic::transport::Uri;

use crate::routing::progress::Progress;

/// After a connect times out, further connects of that channel fail at once for this long. tonic reports the failure to
/// one queued call and connects again for the next, so the calls would otherwise wait for one timeout each, in sequence.
const SHARE_TIMEOUT_FOR: Duration = Duration::from_millis(50);

/// A bidirectional byte stream.
pub trait Io: AsyncRead + AsyncWrite + Send + Unpin + 'static {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin + 'static> Io for T {}

/// A boxed future.
pub type BoxFuture<T> = Pin<Box<dyn Future<Output = T> + Send + 'static>>;

/// Opens connections to nodes.
pub trait Connector: Send + Sync + 'static {
    /// Connects to `address` (host:port) and authenticates the peer.
    ///
    /// # Errors
    /// Any error that prevented the connection. The client then tries another node.
    fn connect(&self, address: &str) -> BoxFuture<io::Result<Box<dyn Io>>>;
}

/// TCP without TLS, to loopback addresses only. For tests and local clusters. Each connection starts with a line that
/// names the caller, which the node accepts without verification.
#[derive(Debug, Clone)]
pub struct PlaintextLoopback {
    line: String,
}

impl PlaintextLoopback {
    /// Calls as `country/authority/system/role`, for example "FR/dgpn/desk/partner".
    ///
    /// # Errors
    /// A message that says why `text` is invalid.
    pub fn calling_as(text: &str) -> Result<Self, String> {
        Ok(Self { line: plaintext::client_line(text)? })
    }
}

impl Default for PlaintextLoopback {
    fn default() -> Self {
        Self::calling_as(plaintext::DEFAULT_CLIENT).expect("checked by a test of the configuration")
    }
}

impl Connector for PlaintextLoopback {
    fn connect(&self, address: &str) -> BoxFuture<io::Result<Box<dyn Io>>> {
        let (address, line) = (address.to_owned(), self.line.clone());
        Box::pin(async move {
            let mut stream = resolve::connect(&address).await?;
            if !stream.peer_addr()?.ip().is_loopback() {
                return Err(io::Error::new(
                    io::ErrorKind::PermissionDenied,
                    format!("plaintext is allowed for loopback addresses only; use TLS for {address}"),
                ));
            }
            stream.set_nodelay(true)?;
            stream.write_all(line.as_bytes()).await?;
            Ok(Box::new(stream) as Box<dyn Io>)
        })
    }
}

/// TCP with mutual TLS. The certificates can be reloaded while connections are open.
#[derive(Clone)]
pub struct TlsConnector {
    tls: Arc<ClientTls>,
    /// Expected in certificates instead of the host that is dialled.
    name: Option<ServerName<'static>>,
}

impl TlsConnector {
    /// Creates a connector. A node's certificate must be issued by the cluster CA and name the host part of its
    /// address.
    pub fn new(tls: Arc<ClientTls>) -> Self {
        Self { tls, name: None }
    }

    /// Expects `name`, if there is one, in every node's certificate.
    pub(crate) fn expecting(self, name: Option<String>) -> Result<Self, String> {
        let invalid = |name| format!("tls.server_name: '{name}' is not a valid host name");
        let name = name.map(|name| ServerName::try_from(name.clone()).map_err(|_| invalid(name))).transpose()?;
        Ok(Self { name, ..self })
    }
}

impl Connector for TlsConnector {
    fn connect(&self, address: &str) -> BoxFuture<io::Result<Box<dyn Io>>> {
        let name = self.name.clone().map_or_else(|| server_name(address), Ok);
        let address = address.to_owned();
        let rustls = RustlsConnector::from(self.tls.config());
        Box::pin(async move {
            let name = name.map_err(|error| io::Error::new(io::ErrorKind::InvalidInput, error))?;
            let (name, rustls) = (&name, &rustls);
            resolve::connect_with(&address, |stream| async move {
                stream.set_nodelay(true)?;
                // Our side of the handshake is over before the node has looked at our certificate, and a refusal that crosses
                // with a request is lost in a reset connection. So nothing is sent before the node has: it begins HTTP/2 with
                // its settings once it has let us in.
                let mut stream = BufReader::new(rustls.connect(name.clone(), stream).await?);
                if stream.fill_buf().await?.is_empty() {
                    return Err(io::Error::new(
                        io::ErrorKind::UnexpectedEof,
                        "the node closed the connection after the TLS handshake",
                    ));
                }
                Ok(Box::new(stream) as Box<dyn Io>)
            })
            .await
        })
    }
}

/// A connector as tonic wants it, bound to one address.
#[derive(Clone)]
pub(crate) struct ConnectService {
    pub(crate) connector: Arc<dyn Connector>,
    pub(crate) address: Arc<str>,
    /// Kept here and not by tonic, so that it counts as "no connection, nothing was sent".
    pub(crate) timeout: Duration,
    pub(crate) received: Progress,
    pub(crate) timed_out_at: Arc<Mutex<Option<Instant>>>,
}

impl tower::Service<Uri> for ConnectService {
    type Response = TokioIo<PlainWrites>;
    type Error = io::Error;
    type Future = BoxFuture<io::Result<TokioIo<PlainWrites>>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, _: Uri) -> Self::Future {
        let (timeout, received, timed_out_at) = (self.timeout, self.received.clone(), self.timed_out_at.clone());
        let timed_out = move || io::Error::new(io::ErrorKind::TimedOut, format!("no connection within {timeout:?}"));
        if timed_out_at.lock().is_some_and(|at| at.elapsed() < SHARE_TIMEOUT_FOR) {
            return Box::pin(std::future::ready(Err(timed_out())));
        }
        let connection = self.connector.connect(&self.address);
        Box::pin(async move {
            match tokio::time::timeout(timeout, connection).await {
                Ok(connection) => connection.map(|stream| TokioIo::new(PlainWrites(stream, received))),
                Err(_) => {
                    *timed_out_at.lock() = Some(Instant::now());
                    Err(timed_out())
                }
            }
        })
    }
}

/// A stream that takes no vectored writes. HTTP/2 puts more frames into one write then, and TLS copies them in any case.
pub(crate) struct PlainWrites(Box<dyn Io>, Progress);

impl AsyncRead for PlainWrites {
    fn poll_read(mut self: Pin<&mut Self>, context: &mut Context<'_>, into: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let before = into.filled().len();
        Pin::new(&mut self.0).poll_read(context, into).map_ok(|()| self.1.add(into.filled().len() - before))
    }
}

impl AsyncWrite for PlainWrites {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0).poll_write(context, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_shutdown(context)
    }
}

/// Counts the connections opened to one node. A channel reconnects without telling its user.
pub(crate) struct CountingConnector {
    inner: Arc<dyn Connector>,
    count: AtomicU64,
}

impl CountingConnector {
    pub fn new(inner: Arc<dyn Connector>) -> Self {
        Self { inner, count: AtomicU64::new(0) }
    }

    pub fn count(&self) -> u64 {
        self.count.load(Ordering::Relaxed)
    }
}

impl Connector for CountingConnector {
    fn connect(&self, address: &str) -> BoxFuture<io::Result<Box<dyn Io>>> {
        self.count.fetch_add(1, Ordering::Relaxed);
        self.inner.connect(address)
    }
}
