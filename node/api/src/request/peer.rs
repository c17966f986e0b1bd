//! Adapts a connection for tonic: a byte stream with its peer's identity.

use std::sync::Arc;

use alert_runtime::seam::{Accepted, PeerIdentity, Ridden, Rider};
use tokio_util::sync::CancellationToken;

use crate::admission::connections::Permit;

/// Who is at the other end; rides in the extensions of every request.
#[derive(Debug, Clone)]
pub struct Peer(pub Arc<PeerIdentity>);

/// Cancelled when the connection reaches its maximum age. The request of a multiplexed stream has it.
#[derive(Clone, Default)]
pub(crate) struct Aged(pub CancellationToken);

/// What an accepted connection carries along.
pub struct Place {
    pub peer: Peer,
    /// Among the connections that there may be.
    _permit: Permit,
}

impl Rider for Place {}

/// An accepted connection.
pub type PeerStream = Ridden<Place>;

/// An accepted connection in its place.
pub fn peer_stream(accepted: Accepted, permit: Permit) -> PeerStream {
    Ridden::new(accepted.stream, Place { peer: Peer(Arc::new(accepted.peer)), _permit: permit })
}
