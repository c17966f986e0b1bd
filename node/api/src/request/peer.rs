//! What a connection tells its requests.

use std::sync::Arc;

use alert_runtime::seam::PeerIdentity;
use tokio_util::sync::CancellationToken;

/// Who is at the other end; rides in the extensions of every request.
#[derive(Debug, Clone)]
pub struct Peer(pub Arc<PeerIdentity>);

/// Cancelled when the connection reaches its maximum age. The request of a multiplexed stream has it.
#[derive(Clone, Default)]
pub(crate) struct Aged(pub CancellationToken);
