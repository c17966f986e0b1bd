//! Sockets and TLS behind the seam's [`Listener`](crate::seam::Listener) and [`Connector`](crate::seam::Connector).

mod accept;
mod connect;
mod held;
mod live_source;
mod transport;

pub use accept::TcpServer;
pub use connect::TcpConnector;
pub use live_source::TlsSourceConnector;
pub use transport::{Port, Transport};
