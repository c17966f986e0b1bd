//! Revalidates open connections, and closes those whose certificate has since been revoked, has expired or maps to
//! another identity.

use std::{
    collections::HashMap,
    future::Future,
    io,
    pin::Pin,
    sync::{Arc, Mutex, OnceLock, PoisonError, Weak},
    task::{Context, Poll},
};

use alert_cluster_config::identity::{self, Anchors, Identity};
use rustls_pki_types::CertificateDer;
use tokio_util::sync::{CancellationToken, WaitForCancellationFutureOwned};

use crate::seam::{Io, Ridden, Rider};

/// The connections of one port that are open.
#[derive(Default)]
pub struct HeldConnections(Mutex<Vec<Weak<Held>>>);

/// What a connection was let in by.
struct Held {
    chain: Vec<CertificateDer<'static>>,
    /// The identity that its calls have; set right after the connection is registered.
    identity: OnceLock<Identity>,
    remote: String,
    revoked: CancellationToken,
}

impl HeldConnections {
    /// Identifies the peer, and returns `stream`, which ends once [`Self::check`] finds that `chain` no longer opens the
    /// port. `anchors` is called after the connection is registered, so a reload during the handshake cannot miss it.
    pub fn hold(
        &self,
        chain: Vec<CertificateDer<'static>>,
        remote: String,
        stream: Box<dyn Io>,
        anchors: impl FnOnce() -> Arc<Anchors>,
    ) -> io::Result<(Box<dyn Io>, Identity)> {
        let held = Arc::new(Held { chain, identity: OnceLock::new(), remote, revoked: CancellationToken::new() });
        {
            let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            // What has ended is taken out whenever the list would have to grow.
            if all.len() == all.capacity() {
                all.retain(|held| held.strong_count() > 0);
            }
            all.push(Arc::downgrade(&held));
        }
        let identity = held.confirm(held.identify(&anchors())).map_err(io::Error::other)?;
        let revoked = Box::pin(held.revoked.clone().cancelled_owned());
        Ok((Box::new(Ridden::new(stream, Revocable { revoked, held })), identity))
    }

    /// Ends those whose certificates `anchors` do not let in now.
    pub fn check(&self, anchors: &Anchors) {
        let all: Vec<_> = {
            let all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            all.iter().filter_map(Weak::upgrade).collect()
        };
        // A pool of connections shares its chain, whose verification takes milliseconds.
        let mut verified = HashMap::new();
        for held in &all {
            let now = verified.entry(&held.chain).or_insert_with(|| held.identify(anchors));
            if let Err(reason) = held.confirm(now.clone()) {
                held.revoked.cancel();
                tracing::warn!(
                    remote = held.remote,
                    reason,
                    "closed a connection whose certificate is no longer valid"
                );
            }
        }
    }
}

impl Held {
    fn identify(&self, anchors: &Anchors) -> Result<Identity, String> {
        identity::peer_identity(&self.chain, anchors).map_err(|error| error.to_string())
    }

    /// The peer's identity must be the same every time.
    fn confirm(&self, now: Result<Identity, String>) -> Result<Identity, String> {
        let now = now?;
        let first = self.identity.get_or_init(|| now.clone());
        // The CA's file may have been renamed.
        if *first == (Identity { anchor: first.anchor.clone(), ..now.clone() }) {
            Ok(now)
        } else {
            Err(format!("certificate {} now maps to another identity", now.serial))
        }
    }
}

/// Ends a stream when its certificate is no longer good.
struct Revocable {
    revoked: Pin<Box<WaitForCancellationFutureOwned>>,
    held: Arc<Held>,
}

impl Rider for Revocable {
    fn before_read(&mut self, context: &mut Context<'_>) -> io::Result<()> {
        match self.revoked.as_mut().poll(context) {
            Poll::Ready(()) => Err(io::Error::other("the peer's certificate is no longer valid")),
            Poll::Pending => Ok(()),
        }
    }

    /// Registers no waker, to keep writes cheap. Every connection reads first, and that read has registered one.
    fn before_write(&mut self, context: &mut Context<'_>) -> io::Result<()> {
        if self.held.revoked.is_cancelled() { self.before_read(context) } else { Ok(()) }
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncWriteExt, duplex};

    use super::*;

    #[tokio::test]
    async fn nothing_is_written_to_a_revoked_peer() {
        let token = CancellationToken::new();
        let held = Held { chain: Vec::new(), identity: OnceLock::new(), remote: String::new(), revoked: token.clone() };
        let rider = Revocable { revoked: Box::pin(token.clone().cancelled_owned()), held: Arc::new(held) };
        let (stream, _peer) = duplex(64);
        let mut stream = Ridden::new(Box::new(stream), rider);
        stream.write_all(b"before").await.unwrap();
        token.cancel();
        assert!(stream.write_all(b"after").await.is_err());
    }
}
