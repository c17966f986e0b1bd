//! Workloads of etcd puts and gets.

use std::sync::Arc;

use alert_peers::{Etcd, EtcdClient};
use futures::{
    StreamExt,
    future::{BoxFuture, try_join_all},
};

use crate::{
    load::{Done, Work},
    mix::HttpClients,
};

/// Puts under way while the keys are filled in.
const FILLING: usize = 64;
/// Bytes of a value that is read: those of an empty answer to a search are fewer, those of a hit more.
const VALUE_BYTES: usize = 512;
/// Assumed sizes of the values that accompany an alert's record: its id, a stored response and an audit record.
const ID_BYTES: usize = 16;
const RESPONSE_BYTES: usize = 64;
const AUDIT_BYTES: usize = 256;
/// Spreads consecutive numbers over the keys.
const SCATTER: u64 = 0x9e37_79b9_7f4a_7c15;

async fn clients(etcd: &Etcd, member: usize, connections: usize) -> anyhow::Result<Vec<EtcdClient>> {
    let mut clients = Vec::new();
    for _ in 0..connections {
        clients.push(etcd.client(member).await?);
    }
    Ok(clients)
}

/// What one write stores.
#[derive(Clone, Copy)]
pub(super) enum Keys {
    /// Only the record, with a put.
    Record,
    /// The six keys that an alert needs, in one transaction. It compares nothing, which is etcd's fastest form.
    Alert,
}

/// Writes of new keys to the leader.
pub(super) struct Puts {
    clients: Vec<EtcdClient>,
    keys: Keys,
    record_bytes: usize,
    /// Numbers begin anew in each comparison: the time keeps their keys apart.
    begun_ms: i64,
}

impl Puts {
    pub async fn work(
        etcd: &Etcd,
        connections: usize,
        keys: Keys,
        record_bytes: usize,
    ) -> anyhow::Result<Arc<dyn Work>> {
        let clients = clients(etcd, etcd.leader().await?, connections).await?;
        Ok(Arc::new(Self { clients, keys, record_bytes, begun_ms: jiff::Timestamp::now().as_millisecond() }))
    }

    /// A key in `table`, and a value of `bytes`. Keys ascend with `number`, as the ids of alerts do with time.
    fn entry(&self, table: &str, number: u64, bytes: usize) -> (Vec<u8>, Vec<u8>) {
        (format!("{table}/{:x}/{number:016x}", self.begun_ms).into_bytes(), vec![7; bytes])
    }
}

impl Work for Puts {
    fn once(&self, client: usize, number: u64) -> BoxFuture<'_, Result<Done, String>> {
        Box::pin(async move {
            let client = &self.clients[client % self.clients.len()];
            let (key, record) = self.entry("record", number, self.record_bytes);
            let written = match self.keys {
                Keys::Record => client.put(key, record).await,
                Keys::Alert => {
                    let entries = [
                        (key, record),
                        self.entry("source", number, ID_BYTES),
                        // Plates and document numbers arrive in no order.
                        self.entry("number", number.wrapping_mul(SCATTER), ID_BYTES),
                        self.entry("expiry", number, ID_BYTES),
                        self.entry("request", number, RESPONSE_BYTES),
                        self.entry("audit", number, AUDIT_BYTES),
                    ];
                    client.put_all(entries).await
                }
            };
            written.map(|()| Done::one("put")).map_err(|status| status.to_string())
        })
    }
}

/// Puts `keys` keys for reading.
pub(super) async fn fill(etcd: &Etcd, keys: u64) -> anyhow::Result<()> {
    let client = etcd.client(etcd.leader().await?).await?;
    let puts = futures::stream::iter(0..keys).map(|key| client.put(key_of(key), vec![7; VALUE_BYTES]));
    let mut puts = puts.buffer_unordered(FILLING);
    while let Some(put) = puts.next().await {
        put?;
    }
    Ok(())
}

async fn follower(etcd: &Etcd) -> anyhow::Result<usize> {
    Ok((etcd.leader().await? + 1) % etcd.members())
}

/// What one read asks for.
#[derive(Clone, Copy)]
pub(super) enum Get {
    Serializable,
    Linearizable,
    /// A list of this many keys, in concurrent serializable transactions of the largest size.
    List(u64),
}

/// Reads from a follower, of the keys that [`fill`] has put.
pub(super) struct Gets {
    clients: Vec<EtcdClient>,
    keys: u64,
    get: Get,
}

impl Gets {
    pub async fn work(etcd: &Etcd, connections: usize, keys: u64, get: Get) -> anyhow::Result<Arc<dyn Work>> {
        Ok(Arc::new(Self { clients: clients(etcd, follower(etcd).await?, connections).await?, keys, get }))
    }

    /// Returns how many keys it read.
    async fn read(&self, client: &EtcdClient, number: u64) -> anyhow::Result<u64> {
        let key = |number| read_key(number, self.keys);
        let (asked, found) = match self.get {
            Get::Serializable => (1, client.get(key(number), true).await?.into()),
            Get::Linearizable => (1, client.get(key(number), false).await?.into()),
            Get::List(length) => {
                let keys = Vec::from_iter((0..length).map(|position| key(number * length + position)));
                let parts = keys.chunks(EtcdClient::TRANSACTION_OPERATIONS_MAX);
                (length, try_join_all(parts.map(|part| client.get_all(part.to_vec()))).await?.iter().sum::<usize>())
            }
        };
        anyhow::ensure!(found as u64 == asked, "a written key is missing");
        Ok(asked)
    }
}

impl Work for Gets {
    fn once(&self, client: usize, number: u64) -> BoxFuture<'_, Result<Done, String>> {
        Box::pin(async move {
            let read = self.read(&self.clients[client % self.clients.len()], number).await;
            read.map(|units| Done { units, ..Done::one("get") }).map_err(|error| format!("{error:#}"))
        })
    }
}

/// Serializable gets through etcd's JSON gateway, over HTTP/1.1 with one connection for each concurrent call.
pub(super) struct GatewayGets {
    clients: HttpClients,
    url: reqwest::Url,
    keys: u64,
}

/// The part of a response that the benchmark checks.
#[derive(serde::Deserialize)]
struct Range {
    count: String,
}

impl GatewayGets {
    pub async fn work(clients: HttpClients, etcd: &Etcd, keys: u64) -> anyhow::Result<Arc<dyn Work>> {
        Ok(Arc::new(Self {
            clients,
            url: format!("{}/v3/kv/range", etcd.client_url(follower(etcd).await?)).parse()?,
            keys,
        }))
    }

    async fn get(&self, caller: usize, number: u64) -> anyhow::Result<()> {
        let key = data_encoding::BASE64.encode(&read_key(number, self.keys));
        let body = format!(r#"{{"key":"{key}","serializable":true}}"#);
        let Range { count } = self.clients.post(caller, &self.url, body).await?;
        anyhow::ensure!(count == "1", "a written key is missing");
        Ok(())
    }
}

impl Work for GatewayGets {
    fn once(&self, caller: usize, number: u64) -> BoxFuture<'_, Result<Done, String>> {
        Box::pin(async move {
            self.get(caller, number).await.map(|()| Done::one("get")).map_err(|error| format!("{error:#}"))
        })
    }
}

/// The one among `keys` keys that read `number` asks for.
fn read_key(number: u64, keys: u64) -> Vec<u8> {
    key_of(number.wrapping_mul(SCATTER) % keys)
}

fn key_of(number: u64) -> Vec<u8> {
    format!("read/{number:012}").into_bytes()
}
