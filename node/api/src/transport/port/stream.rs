//! An accepted connection, with its peer's identity and its slot.

use std::sync::Arc;

use alert_runtime::seam::{Accepted, Ridden, Rider};

use crate::{admission::connections::Permit, request::peer::Peer};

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
