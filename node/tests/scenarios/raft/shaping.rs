//! Delay, loss, limited bandwidth and a size limit for the in-memory network.

use std::{sync::Arc, time::Duration};

use parking_lot::Mutex;
use rand::{Rng, rngs::SmallRng};
use tokio::{
    io::{self, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, DuplexStream},
    sync::mpsc,
    time::{Instant, sleep, sleep_until},
};

const PACKET_BYTES: usize = 4096;
const RETRANSMISSION: Duration = Duration::from_millis(200);
/// As large as a socket's buffer, so that a sender cannot tell from its writes what has arrived.
const BUFFER_BYTES: usize = 4 << 20;

/// One direction between two nodes. All their connections share its bandwidth.
#[derive(Default)]
pub struct Shape {
    pub delay: Duration,
    pub bits_per_second: Option<u32>,
    /// A larger packet holds back its connection for as long as this is set, as TCP would send it again in vain.
    pub packet_bytes_max: Option<usize>,
    /// The percentage of lost packets, and what picks them. A lost packet holds back its connection until it is sent
    /// again. That wait doubles with each further loss.
    pub loss: Option<(u32, SmallRng)>,
    free_at: Option<Instant>,
}

impl Shape {
    fn loses_packet(&mut self) -> bool {
        self.loss.as_mut().is_some_and(|(percent, chance)| chance.random_ratio(*percent, 100))
    }
}

/// The two ends of a connection with these directions, and perhaps with a maximum segment size.
pub fn connection(
    there: Arc<Mutex<Shape>>,
    back: Arc<Mutex<Shape>>,
    segment_bytes: Option<u32>,
) -> (DuplexStream, DuplexStream) {
    let bytes = segment_bytes.map_or(PACKET_BYTES, |it| it as usize);
    let ((ours, near), (theirs, far)) = (io::duplex(BUFFER_BYTES), io::duplex(BUFFER_BYTES));
    let (near, far) = (io::split(near), io::split(far));
    tokio::spawn(
        async move { tokio::try_join!(carry(near.0, far.1, &there, bytes), carry(far.0, near.1, &back, bytes)) },
    );
    (ours, theirs)
}

async fn carry(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    shape: &Mutex<Shape>,
    packet_bytes: usize,
) -> io::Result<()> {
    let (packets, mut in_flight) = mpsc::unbounded_channel();
    let send = async move {
        let mut buffer = vec![0; packet_bytes];
        while let length @ 1.. = from.read(&mut buffer).await? {
            while shape.lock().packet_bytes_max.is_some_and(|most| length > most) {
                sleep(RETRANSMISSION).await;
            }
            let mut wait = RETRANSMISSION;
            while shape.lock().loses_packet() {
                sleep(wait).await;
                wait *= 2;
            }
            let (sent_at, delay) = {
                let (mut shape, now) = (shape.lock(), Instant::now());
                let takes = shape.bits_per_second.map(|rate| Duration::from_secs(8 * length as u64) / rate);
                let sent_at = shape.free_at.unwrap_or(now).max(now) + takes.unwrap_or_default();
                (*shape.free_at.insert(sent_at), shape.delay)
            };
            sleep_until(sent_at).await;
            let _ = packets.send((sent_at + delay, buffer[..length].to_vec()));
        }
        Ok(())
    };
    let deliver = async {
        while let Some((due, packet)) = in_flight.recv().await {
            sleep_until(due).await;
            to.write_all(&packet).await?;
        }
        to.shutdown().await
    };
    tokio::try_join!(send, deliver).map(drop)
}
