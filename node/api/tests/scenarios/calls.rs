//! Requests that are passed to a service directly, without a connection. The scenarios of `alert-node` use them too.

use std::{sync::Arc, time::Duration};

use alert_api::Peer;
use alert_core::alert::Caller;
use alert_runtime::seam::PeerIdentity;
use tonic::Request;

/// A call of `caller`, patient for five seconds.
pub(super) fn call<M>(caller: Caller, message: M) -> Request<M> {
    request(caller, message, Some(Duration::from_secs(5)))
}

/// A stream of `caller`, for as long as it likes.
pub(super) fn stream<M>(caller: Caller, message: M) -> Request<M> {
    request(caller, message, None)
}

fn request<M>(caller: Caller, message: M, patience: Option<Duration>) -> Request<M> {
    let mut request = Request::new(message);
    if let Some(patience) = patience {
        request.set_timeout(patience);
    }
    let peer = PeerIdentity { caller, node_id: None, certificate_serial: "0a".into() };
    request.extensions_mut().insert(Peer(Arc::new(peer)));
    request
}
