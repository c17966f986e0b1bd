//! Measures the link to one peer: its round trip, and whether a large message is still arriving.

use std::{collections::VecDeque, convert::Infallible, future::pending, pin::pin, sync::Arc, time::Duration};

use alert_core::pb::{self, peer_link_service_client::PeerLinkServiceClient};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep, timeout_at};
use tonic::{Code, Streaming};

use super::{channel::Channel, held::Held};

const PING_INTERVAL: Duration = Duration::from_millis(500);
/// The round trip is the median of this many pings, so that one hiccup changes nothing.
const SAMPLES: usize = 3;
/// Fewer bytes between two reports may be only keep-alives.
const PROGRESS_BYTES_MIN: u64 = 1024;

/// The results of pinging one peer.
#[derive(Debug, Clone, Copy)]
pub struct Measured {
    pub round_trip: Duration,
    /// See `PeerPong.leader_latency_us`.
    pub leader_latency: Option<Duration>,
    /// `None` from a release before 0.3.0.
    pub condition: Option<pb::PeerCondition>,
}

/// Pings the peer until dropped, and publishes the results in `measured` and `held`.
pub(super) async fn ping(
    mut client: PeerLinkServiceClient<Channel>,
    measured: &Mutex<Option<Measured>>,
    held: &Held,
) -> Infallible {
    let mut samples = VecDeque::new();
    loop {
        let sent_at = Instant::now();
        let pong = match client.ping(pb::PeerPing {}).await {
            Ok(pong) => Some(pong.into_inner()),
            // The refusal of an older release takes one round trip too.
            Err(status) => (status.code() == Code::Unimplemented).then(pb::PeerPong::default),
        };
        *measured.lock() = pong.map(|pong| {
            held.merge(pong.held);
            samples.push_front(sent_at.elapsed());
            samples.truncate(SAMPLES);
            Measured {
                condition: pong.condition,
                round_trip: median(&samples),
                leader_latency: pong.leader_latency_us.map(Duration::from_micros),
            }
        });
        sleep(PING_INTERVAL).await;
    }
}

/// The lower median; zero without samples.
pub fn median(samples: &VecDeque<Duration>) -> Duration {
    let mut sorted = Vec::from(samples.clone());
    sorted.sort();
    sorted.get(sorted.len().saturating_sub(1) / 2).copied().unwrap_or_default()
}

/// A peer's reports of the bytes that it has received on one connection. An older release sends none.
pub(super) type Reports = Option<Streaming<pb::PeerReceived>>;

/// Call this before the connection carries data, or the request could wait behind a large message.
pub(super) async fn request_reports(mut client: PeerLinkServiceClient<Channel>) -> Reports {
    client.received(pb::PeerReceivedRequest {}).await.ok().map(tonic::Response::into_inner)
}

/// When a connection last made progress. Clones share it.
#[derive(Clone)]
pub struct Progress(Arc<Mutex<Instant>>);

impl Default for Progress {
    fn default() -> Self {
        Self(Arc::new(Mutex::new(Instant::now())))
    }
}

impl Progress {
    /// Records progress now.
    pub fn note(&self) {
        *self.0.lock() = Instant::now();
    }

    /// Waits for `work`, however long it takes. Returns `None` after `limit` without progress.
    pub async fn unless_stalled<T>(&self, limit: Duration, work: impl Future<Output = T>) -> Option<T> {
        let mut work = pin!(work);
        loop {
            let since = *self.0.lock();
            match timeout_at(since + limit, &mut work).await {
                Ok(done) => return Some(done),
                Err(_) if *self.0.lock() == since => return None,
                Err(_) => {}
            }
        }
    }

    /// Counts the bytes that the peer receives as progress, until dropped.
    pub(super) async fn follow(&self, reports: Reports) -> Infallible {
        if let Some(mut reports) = reports {
            let mut before = 0;
            while let Ok(Some(pb::PeerReceived { bytes })) = reports.message().await {
                if bytes.saturating_sub(before) >= PROGRESS_BYTES_MIN {
                    self.note();
                }
                before = bytes;
            }
        }
        pending().await
    }
}
