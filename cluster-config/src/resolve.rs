//! Name resolution for connections to nodes. A lookup has its own timeout, and the last good addresses of a name are
//! used while the resolver fails or is slow.

use std::{
    collections::BTreeMap,
    io,
    net::{SocketAddr, ToSocketAddrs},
    sync::{Arc, LazyLock, Mutex, PoisonError},
    thread,
    time::Duration,
};

use futures::{StreamExt, stream::FuturesUnordered};
use tokio::{
    net::{TcpSocket, TcpStream},
    sync::watch,
    time::timeout,
};

/// How long a connection waits for the first addresses of a name. It is below the default connection timeouts, so that
/// the error names the resolver. The lookup continues, and a later attempt uses its result.
const FIRST_LOOKUP_TIMEOUT: Duration = Duration::from_millis(800);
/// How long a connection waits for fresh addresses before it uses the last good ones.
const REFRESH_TIMEOUT: Duration = Duration::from_millis(200);

/// The attempts on all addresses of a name start within this time, evenly spaced.
const ATTEMPTS_WITHIN: Duration = Duration::from_millis(300);

type Lookup = dyn Fn(&str) -> io::Result<Vec<SocketAddr>> + Send + Sync;

static SYSTEM: LazyLock<Resolver> = LazyLock::new(|| Resolver::new(|address| Ok(address.to_socket_addrs()?.collect())));

/// Opens a TCP connection to host:port.
pub async fn connect(address: &str) -> io::Result<TcpStream> {
    connect_with(address, |stream| std::future::ready(Ok(stream))).await
}

/// [`connect`], with a maximum segment size. The handshake announces it, so it holds in both directions.
pub async fn connect_with_segments(address: &str, segment_bytes_max: u32) -> io::Result<TcpStream> {
    let open = |address: SocketAddr| async move {
        let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
        socket2::SockRef::from(&socket).set_tcp_mss(segment_bytes_max)?;
        Ok(Ok(socket.connect(address).await?))
    };
    race(SYSTEM.resolve(address).await?, open).await
}

/// Tries all addresses of host:port side by side, and returns the first connection that completes `handshake`.
pub async fn connect_with<T, F>(address: &str, handshake: impl Fn(TcpStream) -> F) -> io::Result<T>
where
    F: Future<Output = io::Result<T>>,
{
    race_handshakes(SYSTEM.resolve(address).await?, handshake).await
}

async fn race_handshakes<T, F>(addresses: Vec<SocketAddr>, handshake: impl Fn(TcpStream) -> F) -> io::Result<T>
where
    F: Future<Output = io::Result<T>>,
{
    let handshake = &handshake;
    race(addresses, |address| async move { Ok(handshake(TcpStream::connect(address).await?).await) }).await
}

/// An `attempt` gives the result of its connection around that of its handshake.
async fn race<T, F>(addresses: Vec<SocketAddr>, attempt: impl Fn(SocketAddr) -> F) -> io::Result<T>
where
    F: Future<Output = io::Result<io::Result<T>>>,
{
    let spacing = ATTEMPTS_WITHIN / addresses.len().max(1) as u32;
    let (mut waiting, mut attempts, mut failure) = (addresses.into_iter(), FuturesUnordered::new(), None);
    loop {
        attempts.extend(waiting.next().map(&attempt));
        match timeout(spacing, attempts.next()).await {
            Ok(Some(Ok(Ok(connection)))) => return Ok(connection),
            // A rejected certificate explains more than a closed port.
            Ok(Some(Ok(Err(error)))) => failure = Some(error),
            Ok(Some(Err(error))) => failure = failure.or(Some(error)),
            Ok(None) => return Err(failure.unwrap_or_else(|| io::ErrorKind::AddrNotAvailable.into())),
            Err(_) => {}
        }
    }
}

/// What is known about one name.
#[derive(Default)]
struct Name {
    last_good: Vec<SocketAddr>,
    last_error: String,
    /// At most one lookup per name is in flight, so a hung resolver holds one thread per name.
    in_flight: bool,
}

struct Resolver {
    lookup: Arc<Lookup>,
    names: Mutex<BTreeMap<String, watch::Sender<Name>>>,
}

impl Resolver {
    fn new(lookup: impl Fn(&str) -> io::Result<Vec<SocketAddr>> + Send + Sync + 'static) -> Self {
        Self { lookup: Arc::new(lookup), names: Mutex::default() }
    }

    async fn resolve(&self, address: &str) -> io::Result<Vec<SocketAddr>> {
        if let Ok(literal) = address.parse() {
            return Ok(vec![literal]);
        }
        let mut name = self.refresh(address)?;
        let limit = if name.borrow().last_good.is_empty() { FIRST_LOOKUP_TIMEOUT } else { REFRESH_TIMEOUT };
        let timed_out = timeout(limit, name.wait_for(|name| !name.in_flight)).await.is_err();
        let name = name.borrow();
        if !name.last_good.is_empty() {
            Ok(name.last_good.clone())
        } else if timed_out {
            let message = format!("name resolution of {address} took longer than {limit:?}; check DNS");
            Err(io::Error::new(io::ErrorKind::TimedOut, message))
        } else {
            Err(io::Error::other(format!("name resolution of {address} failed: {}", name.last_error)))
        }
    }

    /// Starts a lookup unless one is in flight. It runs on its own thread, because it cannot be cancelled and would
    /// delay the shutdown of a runtime.
    fn refresh(&self, address: &str) -> io::Result<watch::Receiver<Name>> {
        let mut names = self.names.lock().unwrap_or_else(PoisonError::into_inner);
        let name = names.entry(address.to_owned()).or_default();
        if name.send_if_modified(|name| !std::mem::replace(&mut name.in_flight, true)) {
            let (lookup, address, result) = (Arc::clone(&self.lookup), address.to_owned(), name.clone());
            let work = move || {
                let found = lookup(&address);
                result.send_modify(|name| {
                    name.in_flight = false;
                    match found {
                        Ok(found) if found.is_empty() => name.last_error = "the name has no address".into(),
                        Ok(found) => name.last_good = found,
                        Err(error) => name.last_error = error.to_string(),
                    }
                });
            };
            let started = thread::Builder::new().name("resolve".into()).spawn(work);
            started.inspect_err(|_| name.send_modify(|name| name.in_flight = false))?;
        }
        Ok(name.subscribe())
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use super::*;

    const NAME: &str = "node1.example:7100";

    #[tokio::test]
    async fn neither_a_silent_nor_a_closed_address_hides_a_working_one() {
        let listeners = [(); 3].map(|()| std::net::TcpListener::bind("127.0.0.1:0").unwrap());
        let [silent, rejecting, working] = listeners.each_ref().map(|it| it.local_addr().unwrap());
        let closed = SocketAddr::from(([127, 0, 0, 2], working.port()));
        let handshake = |stream: TcpStream| async move {
            match stream.peer_addr()? {
                peer if peer == silent => std::future::pending().await,
                peer if peer == rejecting => Err(io::Error::other("rejected")),
                peer => Ok(peer),
            }
        };
        assert_eq!(race_handshakes(vec![silent, closed, rejecting, working], handshake).await.unwrap(), working);
        assert_eq!(
            race_handshakes(vec![closed, rejecting, closed], handshake).await.unwrap_err().to_string(),
            "rejected"
        );
    }

    #[tokio::test]
    async fn the_last_good_addresses_outlast_a_failing_or_hung_resolver() {
        // Each lookup hangs until the test supplies its result.
        let (supply, results) = mpsc::channel();
        let results = Mutex::new(results);
        let resolver = Resolver::new(move |_| results.lock().unwrap().recv().unwrap_or(Ok(Vec::new())));
        let finish = async |result| {
            let mut name = resolver.refresh(NAME).unwrap();
            supply.send(result).unwrap();
            name.wait_for(|name| !name.in_flight).await.map(drop).unwrap();
        };
        let at = |host: u8| vec![SocketAddr::from(([127, 0, 0, host], 7100))];

        assert_eq!(resolver.resolve("127.0.0.9:7100").await.unwrap(), at(9));
        let error = resolver.resolve(NAME).await.unwrap_err().to_string();
        assert!(error.starts_with("name resolution of node1.example:7100 took longer"), "{error}");
        finish(Ok(at(1))).await;
        assert_eq!(resolver.resolve(NAME).await.unwrap(), at(1), "the late result is used while the next one hangs");
        finish(Err(io::Error::other("server failure"))).await;
        assert_eq!(resolver.resolve(NAME).await.unwrap(), at(1));
        finish(Ok(at(2))).await;
        assert_eq!(resolver.resolve(NAME).await.unwrap(), at(2));
    }
}
