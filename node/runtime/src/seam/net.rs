//! The network seam: a listener that yields {stream, peer identity}, and a connector. TLS is behind the seam, so the
//! simulator can supply identities without it.

use std::{
    io,
    pin::Pin,
    task::{Context, Poll},
};

use alert_core::alert::Caller;
use futures::future::BoxFuture;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tonic::transport::server::Connected;

/// A byte stream in both directions.
pub trait Io: AsyncRead + AsyncWrite + Send + Unpin + 'static {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin + 'static> Io for T {}

/// What a stream carries along: who is at its other end, its place among others, what may end it.
pub trait Rider: Send + Unpin + 'static {
    /// Asked before each read: an error is the end of the stream. A connection reads all its life, so this is where it
    /// can be ended; whoever answers "go on" has `context` woken when the answer changes.
    ///
    /// # Errors
    /// Why the stream ends.
    fn before_read(&mut self, _context: &mut Context<'_>) -> io::Result<()> {
        Ok(())
    }

    /// Called with the size of each read.
    fn after_read(&mut self, _bytes: usize) {}

    /// [`Rider::before_read`] for each write. HTTP/1.1 does not read while it has pipelined requests to serve.
    ///
    /// # Errors
    /// Why the stream ends.
    fn before_write(&mut self, _context: &mut Context<'_>) -> io::Result<()> {
        Ok(())
    }
}

/// A stream with its rider.
pub struct Ridden<R> {
    stream: Box<dyn Io>,
    rider: R,
}

impl<R> Ridden<R> {
    pub fn new(stream: Box<dyn Io>, rider: R) -> Self {
        Self { stream, rider }
    }

    pub fn rider(&self) -> &R {
        &self.rider
    }
}

/// tonic gives each request of the connection a copy of the rider.
impl<R: Rider + Clone + Sync> Connected for Ridden<R> {
    type ConnectInfo = R;

    fn connect_info(&self) -> R {
        self.rider.clone()
    }
}

impl<R: Rider> AsyncRead for Ridden<R> {
    fn poll_read(mut self: Pin<&mut Self>, context: &mut Context<'_>, into: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.rider.before_read(context)?;
        let before = into.filled().len();
        let read = Pin::new(&mut self.stream).poll_read(context, into);
        self.rider.after_read(into.filled().len() - before);
        read
    }
}

// No vectored writes: TLS copies in any case, and where there are none HTTP/2 puts more frames into one write.
impl<R: Rider> AsyncWrite for Ridden<R> {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.rider.before_write(context)?;
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

/// Who is at the other end, as its certificate says, after the checks of trust anchors and deny list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeerIdentity {
    pub caller: Caller,
    /// Set for nodes only.
    pub node_id: Option<u64>,
    /// Hexadecimal serial of the certificate, for the audit log.
    pub certificate_serial: String,
}

/// An accepted connection.
pub struct Accepted {
    pub stream: Box<dyn Io>,
    pub peer: PeerIdentity,
    /// For logs.
    pub remote_address: String,
}

/// Accepts connections whose peer is known. Handshakes that fail are logged inside, and never end the listener.
pub trait Listener: Send + 'static {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<Accepted>>;
}

/// Whom a connection is meant for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeerTarget {
    /// 0 = any node.
    pub node_id: u64,
    /// host:port.
    pub address: String,
}

impl PeerTarget {
    /// Whichever node listens at `address`.
    pub fn any_at(address: &str) -> Self {
        Self { node_id: 0, address: address.to_owned() }
    }
}

/// Opens connections to other nodes.
pub trait Connector: Send + Sync + 'static {
    /// Connects and checks that the other end's certificate is that of `target.node_id`.
    fn connect(&self, target: PeerTarget) -> BoxFuture<'static, io::Result<Box<dyn Io>>>;

    /// [`Self::connect`], with TCP segments of at most this size in both directions, for a path that drops larger ones.
    fn connect_with_segments(
        &self,
        target: PeerTarget,
        _bytes_max: u32,
    ) -> BoxFuture<'static, io::Result<Box<dyn Io>>> {
        self.connect(target)
    }

    /// True if anything accepts a connection there, even if it then refuses this node.
    fn is_listening(&self, target: PeerTarget) -> Pin<Box<dyn Future<Output = bool> + Send>> {
        let connection = self.connect(target);
        Box::pin(async { connection.await.is_ok() })
    }
}

/// One address of a live source.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SourceTarget {
    /// The source's name, which selects our client identity and the CA to trust.
    pub source: String,
    /// host:port.
    pub address: String,
    /// The name to expect in the server's certificate; `None` = the host.
    pub server_name: Option<String>,
}

/// Opens mutually authenticated connections to live sources.
pub trait SourceConnector: Send + Sync + 'static {
    fn connect(&self, target: SourceTarget) -> BoxFuture<'static, io::Result<Box<dyn Io>>>;
}
