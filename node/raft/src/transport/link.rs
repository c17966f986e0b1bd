//! Measures the link to one peer: its round trip, and whether a large message is still arriving.

use std::{
    collections::{BTreeSet, VecDeque},
    convert::Infallible,
    future::pending,
    pin::pin,
    sync::Arc,
    time::Duration,
};

use alert_core::pb::{self, peer_link_service_client::PeerLinkServiceClient};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep_until, timeout_at};
use tonic::Streaming;

use super::{channel::Channel, held::Held, loss::Loss, wire};

pub(super) const PING_INTERVAL: Duration = Duration::from_millis(500);
/// The round trip is the median of this many pings, so that one hiccup changes nothing.
const SAMPLES: usize = 3;
/// Fewer bytes between two reports may be only keep-alives.
pub(crate) const PROGRESS_BYTES_MIN: u64 = 1024;

/// The results of pinging one peer.
#[derive(Debug, Clone, Copy)]
#[non_exhaustive]
pub struct Measured {
    pub round_trip: Duration,
    /// See `PeerPong.leader_latency_us`.
    pub leader_latency: Option<Duration>,
    pub condition: Option<pb::PeerCondition>,
    pub offer: Option<Offer>,
    pub wants_to_stop: bool,
    /// It has searches of older data to check again.
    pub awaits_recheck: bool,
}

/// The members with which a node's link is broken.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Links {
    /// A connection is down, or pings get no answer.
    pub disconnected: BTreeSet<u64>,
    /// Entries or forwarded calls to them have stalled, and no large message has reached them since.
    pub starved: BTreeSet<u64>,
    /// Many packets are lost. It has a header of its own, which release 0.5.0 ignores.
    #[serde(skip)]
    pub lossy: BTreeSet<u64>,
}

/// A peer's latest answer to a ping.
pub(super) struct Heard {
    pub at: Instant,
    pub measured: Measured,
    /// `None` from a release before 0.5.0.
    pub links: Option<Links>,
}

/// The header of a pong that carries [`Links`].
pub(crate) const LINKS_HEADER: &str = "alertstore-links-bin";

/// The header of a pong that carries [`Links::lossy`].
pub(crate) const LOSSY_HEADER: &str = "alertstore-lossy-bin";

/// The header of a pong that carries `Measured::awaits_recheck`.
pub(crate) const RECHECK_HEADER: &str = "alertstore-recheck-bin";

/// The header of a pong that carries an [`Offer`].
pub(crate) const OFFER_HEADER: &str = "alertstore-offer-bin";

/// The header of a pong that says whether the node waits to stop.
pub(crate) const STOP_HEADER: &str = "alertstore-stop-bin";

/// What a node's conditions say about leading. Lower is better.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Fitness {
    Fit,
    Impaired,
    /// It refuses calls, but may have to lead for that to end.
    Refusing,
    Unfit,
}

/// How good a leader a node would be.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Offer {
    pub fitness: Fitness,
    /// Of a write under its leadership; `None` if it is not known.
    pub latency: Option<Duration>,
}

pub(super) async fn ping_once(client: &mut PeerLinkServiceClient<Channel>) -> Option<(pb::PeerPong, Heard)> {
    let sent_at = Instant::now();
    let (headers, pong, _) = client.ping(pb::PeerPing {}).await.ok()?.into_parts();
    let leader_latency = pong.leader_latency_us.map(Duration::from_micros);
    let measured = Measured {
        round_trip: sent_at.elapsed(),
        leader_latency,
        condition: pong.condition,
        offer: wire::header(&headers, OFFER_HEADER),
        wants_to_stop: wire::header(&headers, STOP_HEADER) == Some(true),
        awaits_recheck: wire::header(&headers, RECHECK_HEADER) == Some(true),
    };
    let lossy = wire::header(&headers, LOSSY_HEADER).unwrap_or_default();
    let links = wire::header(&headers, LINKS_HEADER).map(|links| Links { lossy, ..links });
    Some((pong, Heard { at: Instant::now(), measured, links }))
}

/// Pings the peer until dropped, and publishes the results in `heard` and `held`. `loss` gives the measurement
/// of loss, if this link has one.
pub(super) async fn ping<'a>(
    mut client: PeerLinkServiceClient<Channel>,
    heard: &Mutex<Option<Heard>>,
    held: &Held,
    loss: impl Fn() -> Option<&'a Mutex<Loss>>,
    interval: Duration,
) -> Infallible {
    let mut samples = VecDeque::new();
    loop {
        let loss = loss().inspect(|it| it.lock().note_ping());
        let answer = ping_once(&mut client).await;
        let pause = answer.as_ref().and_then(|_| loss?.lock().note_answer());
        *heard.lock() = answer.map(|(pong, mut now)| {
            held.merge(pong.held);
            samples.push_front(now.measured.round_trip);
            samples.truncate(SAMPLES);
            now.measured.round_trip = median(&samples);
            now
        });
        let due = Instant::now() + pause.unwrap_or(interval);
        sleep_until(due).await;
        loss.inspect(|it| it.lock().note_timer(due.elapsed()));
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

    /// Counts the bytes that the peer receives as progress, until dropped. `arrived_at` gets the time of the latest.
    pub(super) async fn follow(&self, reports: Reports, arrived_at: &Mutex<Option<Instant>>) -> Infallible {
        if let Some(mut reports) = reports {
            let mut before = 0;
            while let Ok(Some(pb::PeerReceived { bytes })) = reports.message().await {
                if bytes.saturating_sub(before) >= PROGRESS_BYTES_MIN {
                    self.note();
                    // The first report includes the handshake.
                    if before > 0 {
                        *arrived_at.lock() = Some(Instant::now());
                    }
                }
                before = bytes;
            }
        }
        pending().await
    }
}
