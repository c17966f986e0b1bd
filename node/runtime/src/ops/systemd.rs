//! Tells systemd about the state of the process (`Type=notify`). Without `NOTIFY_SOCKET`, nothing is sent.

use sd_notify::NotifyState;

/// The data directories are open and the ports are bound. This does not wait for a quorum, which may need nodes that
/// are started after this one.
pub fn started() {
    notify(NotifyState::Ready);
}

/// The graceful shutdown has begun.
pub fn stopping() {
    notify(NotifyState::Stopping);
}

fn notify(state: NotifyState) {
    if let Err(error) = sd_notify::notify(&[state]) {
        tracing::warn!(%error, "failed to notify systemd");
    }
}
