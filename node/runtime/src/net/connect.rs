//! Connections to other nodes.

use std::{io, pin::Pin, sync::Arc};

use futures::future::BoxFuture;

use super::Transport;
use crate::seam::{Connector, Io, PeerTarget};

/// Connects over TCP.
pub struct TcpConnector {
    transport: Arc<Transport>,
}

impl TcpConnector {
    /// Secured as `transport` says.
    pub fn new(transport: Arc<Transport>) -> Self {
        Self { transport }
    }
}

impl Connector for TcpConnector {
    fn connect(&self, target: PeerTarget) -> Pin<Box<dyn Future<Output = io::Result<Box<dyn Io>>> + Send>> {
        let transport = Arc::clone(&self.transport);
        Box::pin(async move { transport.connect(&target, None).await })
    }

    fn connect_with_segments(&self, target: PeerTarget, bytes_max: u32) -> BoxFuture<'static, io::Result<Box<dyn Io>>> {
        let transport = Arc::clone(&self.transport);
        Box::pin(async move { transport.connect(&target, Some(bytes_max)).await })
    }

    fn is_listening(&self, target: PeerTarget) -> Pin<Box<dyn Future<Output = bool> + Send>> {
        Box::pin(async move { alert_cluster_config::resolve::connect(&target.address).await.is_ok() })
    }
}
