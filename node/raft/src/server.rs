//! The Raft port: accepts and serves connections from other nodes.

use std::{
    io,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_core::pb::{peer_link_service_server::PeerLinkServiceServer, raft_service_server::RaftServiceServer};
use alert_runtime::seam::{Accepted, Listener, PeerIdentity, Ridden, Rider};
use alert_storage::types::NodeId;
use futures::stream;
use tokio_util::sync::CancellationToken;
use tonic::transport::Server;

use super::{
    limits::{
        CONNECTION_STREAMS_MAX, CONNECTION_WINDOW_BYTES, FRAME_BYTES_MAX, RAFT_MESSAGE_BYTES_MAX, STREAM_WINDOW_BYTES,
    },
    service::RaftRpc,
};

/// What a peer said in its hello on one connection.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SaidHello {
    pub node_id: NodeId,
    pub incarnation: String,
    /// It named this node's incarnation. Without that, only questions of identity are answered.
    pub knows_us: bool,
    /// The newest wire version that both ends speak.
    pub wire_version: u32,
}

/// One connection, as calls on it see it.
#[derive(Debug, Clone)]
pub struct ConnectionInfo {
    pub peer: PeerIdentity,
    pub remote_address: String,
    pub(super) hello: Arc<OnceLock<SaidHello>>,
    pub(super) received_bytes: Arc<AtomicU64>,
}

impl Rider for ConnectionInfo {
    fn after_read(&mut self, bytes: usize) {
        self.received_bytes.fetch_add(bytes as u64, Ordering::Relaxed);
    }
}

/// Serves the Raft port until `stopping`. A peer silent for `no_progress` is given up.
///
/// # Errors
/// The server could not be set up.
pub async fn serve(
    listener: Box<dyn Listener>,
    service: RaftRpc,
    no_progress: Duration,
    stopping: CancellationToken,
) -> Result<(), tonic::transport::Error> {
    let incoming = stream::unfold(listener, |mut listener| async move {
        let Accepted { stream, peer, remote_address } = listener.accept().await.ok()?;
        let info = ConnectionInfo { peer, remote_address, hello: Arc::default(), received_bytes: Arc::default() };
        Some((Ok::<_, io::Error>(Ridden::new(stream, info)), listener))
    });
    let link = PeerLinkServiceServer::new(service.clone());
    let service = RaftServiceServer::new(service)
        .max_decoding_message_size(RAFT_MESSAGE_BYTES_MAX)
        .max_encoding_message_size(RAFT_MESSAGE_BYTES_MAX);
    // The caller may be a port. A voter notices a silent peer on its own connections.
    let no_progress = no_progress * crate::transport::ports::PATIENCE;
    Server::builder()
        .initial_stream_window_size(STREAM_WINDOW_BYTES)
        .initial_connection_window_size(CONNECTION_WINDOW_BYTES)
        .max_concurrent_streams(CONNECTION_STREAMS_MAX)
        .max_frame_size(FRAME_BYTES_MAX)
        .http2_keepalive_interval(Some(no_progress / 2))
        .http2_keepalive_timeout(Some(no_progress / 2))
        .add_service(service)
        .add_service(link)
        .serve_with_incoming_shutdown(incoming, stopping.cancelled_owned())
        .await
}
