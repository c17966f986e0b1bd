//! Exact searches by each way in, compared with etcd's gets.

use std::path::Path;

use alert_cluster_config::identity::roles;
use alert_harness::demo::partner_name;
use alert_peers::Etcd;
use alert_proto::v1::{
    self as pb,
    ReadLevel::{Bounded, Linearizable},
};
use alert_synth::kinds::{Kind, Stored};
use clap::ValueEnum;

use super::{
    CompareOptions,
    clusters::Clusters,
    etcd::{self, GatewayGets, Get, Gets},
    headline::Headline,
    rounds::{Contender, Rounds},
};
use crate::{
    floor::{self, Floor},
    mix::{HttpClients, Searches},
    report::Report,
    target::Records,
};

/// One row of the read comparison. Rows are measured and shown in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Row {
    /// A partner's searches, multiplexed by the Rust client.
    Partner,
    /// A partner's unary searches through a generated stub.
    PartnerStub,
    /// A national caller's multiplexed searches.
    Bounded,
    /// The same at the linearizable read level.
    Linearizable,
    /// Multiplexed searches that each match an alert.
    Matching,
    /// Unary searches through the Rust client.
    Unary,
    /// Unary searches through a generated stub.
    Stub,
    /// Health checks, which are the baseline of a unary call.
    EmptyCall,
    /// Searches through the HTTP/JSON API.
    Http,
    /// Batches of numbers, one on each connection. --readers gives their length.
    Batch,
}

/// Rows that alternate with each other and with their peers, and share a table.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Group {
    Grpc,
    /// Apart, because a node would close its idle HTTP connections during the rounds of all other rows.
    Http,
    Batch,
}

impl Row {
    fn group(self) -> Group {
        match self {
            Self::Http => Group::Http,
            Self::Batch => Group::Batch,
            _ => Group::Grpc,
        }
    }

    fn peers(self) -> &'static [Peer] {
        match self {
            Self::Linearizable => &[Peer::Linearizable],
            Self::EmptyCall => &[],
            Self::Http => &[Peer::Gateway, Peer::Serializable],
            Self::Batch => &[Peer::Transactions],
            _ => &[Peer::Serializable],
        }
    }
}

/// A way to read from etcd.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Peer {
    Serializable,
    Linearizable,
    Gateway,
    Transactions,
}

impl Peer {
    fn name(self) -> &'static str {
        match self {
            Self::Serializable => "etcd get, serializable",
            Self::Linearizable => "etcd get, linearizable",
            Self::Gateway => "etcd get, JSON gateway",
            Self::Transactions => "etcd gets, in transactions",
        }
    }
}

/// Both clusters, ready to be read. Both are read from a follower, because most nodes are followers.
pub(super) struct Reads<'a> {
    clusters: &'a Clusters,
    records: &'a Records,
    options: &'a CompareOptions,
    follower: String,
    etcd_keys: u64,
}

impl<'a> Reads<'a> {
    pub async fn prepare(
        clusters: &'a Clusters,
        records: &'a Records,
        options: &'a CompareOptions,
    ) -> anyhow::Result<Self> {
        let leader = clusters.target.leader().await?;
        let follower =
            clusters.target.addresses().iter().find(|address| **address != leader).unwrap_or(&leader).clone();
        let etcd_keys = options.objects.clamp(1000, 20_000);
        if let Some(etcd) = &clusters.etcd {
            etcd::fill(etcd, etcd_keys).await?;
        }
        Ok(Self { clusters, records, options, follower, etcd_keys })
    }

    /// Measures the selected rows at each number of readers.
    pub async fn compare(&self, directory: &Path, report: &mut Report, headline: &mut Headline) -> anyhow::Result<()> {
        let CompareOptions { connections, rounds, time, .. } = *self.options;
        let path = directory.to_path_buf();
        let bare = tokio::task::spawn_blocking(move || floor::bare_gets_per_second(&path, 100_000, time)).await??;
        let below = Floor { name: "bare RocksDB get, one thread", per_second: bare };
        let mut selected = Row::value_variants().to_vec();
        selected.retain(|row| self.options.rows.is_empty() || self.options.rows.contains(row));
        for rows in selected.chunk_by(|one, next| one.group() == next.group()) {
            for &readers in &self.options.readers {
                let (clients, load) = match rows[0].group() {
                    Group::Grpc => (readers, format!("{readers} concurrent calls over {connections} connections")),
                    Group::Http => (readers, format!("{readers} concurrent calls, one per HTTP/1.1 connection")),
                    Group::Batch => (connections, format!("{connections} concurrent lists of {readers} numbers")),
                };
                let results = Rounds { clients, rounds, time }.run(self.contenders(rows, readers).await?).await?;
                let first_peer = Some(rows.len()).filter(|peer| *peer < results.rounds.len());
                report.table(results.table(&format!("Reads from one follower, {load}"), first_peer, below));
                for (position, row) in rows.iter().enumerate().filter(|(_, row)| **row != Row::EmptyCall) {
                    headline.add_beside(
                        &results,
                        position,
                        &Vec::from_iter(row.peers().iter().map(|peer| peer.name())),
                    );
                }
            }
        }
        report.note("Searches have an audit record and mutual TLS. Each call names another officer.");
        report.note("etcd's gRPC client is a plain stub.");
        Ok(())
    }

    /// One contender for each of `rows`, followed by each of their peers once.
    pub async fn contenders(&self, rows: &[Row], readers: usize) -> anyhow::Result<Vec<Contender>> {
        let mut contenders = Vec::new();
        for &row in rows {
            contenders.push(self.ours(row, readers).await?.waiting_until_idle());
        }
        let Some(etcd) = &self.clusters.etcd else { return Ok(contenders) };
        for &peer in rows.iter().flat_map(|row| row.peers()) {
            if contenders.iter().all(|contender| contender.name != peer.name()) {
                contenders.push(self.theirs(etcd, peer, readers).await?.waiting_until_idle());
            }
        }
        Ok(contenders)
    }

    async fn ours(&self, row: Row, readers: usize) -> anyhow::Result<Contender> {
        let (target, at, connections) = (&self.clusters.target, self.follower.as_str(), self.options.connections);
        let search = |level| Searches::for_strangers(target, self.records, level, connections, Some(at), is_exact);
        let batch = format!("batch of {readers} numbers");
        let (name, work) = match row {
            Row::Partner => ("partner search", search(Bounded)?.by_partner(target, at).await?.work()),
            Row::PartnerStub => {
                let searches = search(Bounded)?.by_partner(target, at).await?;
                ("partner search, plain stub", searches.through_stub(target, &partner_name(), at).await?)
            }
            Row::Bounded => ("exact search, bounded", search(Bounded)?.work()),
            Row::Linearizable => ("exact search, linearizable", search(Linearizable)?.work()),
            Row::Matching => {
                let stored = Stored { persons: 0, objects: self.options.objects };
                let queries = Kind::ObjectsNumber.queries(self.records.generator(), stored);
                let searches = Searches::new(target, queries, Bounded, connections, Some(at))?;
                ("exact search, matching", searches.only_matching().await?.work())
            }
            Row::Unary => ("exact search, bounded, unary calls", search(Bounded)?.unary(target, at)?.work()),
            Row::Stub => ("exact search, plain stub", search(Bounded)?.through_stub(target, roles::SEARCH, at).await?),
            Row::EmptyCall => ("empty call", floor::empty_calls(target, at, connections).await?),
            Row::Http => ("exact search, HTTP", search(Bounded)?.over_http(target, at)?),
            Row::Batch => (batch.as_str(), search(Bounded)?.in_batches(readers as u64)),
        };
        Ok(Contender::new(name, work, target.pids()))
    }

    async fn theirs(&self, etcd: &Etcd, peer: Peer, readers: usize) -> anyhow::Result<Contender> {
        let gets = |get| Gets::work(etcd, self.options.connections, self.etcd_keys, get);
        let work = match peer {
            Peer::Serializable => gets(Get::Serializable).await?,
            Peer::Linearizable => gets(Get::Linearizable).await?,
            Peer::Gateway => GatewayGets::work(HttpClients::new(&self.clusters.target)?, etcd, self.etcd_keys).await?,
            Peer::Transactions => gets(Get::List(readers as u64)).await?,
        };
        Ok(Contender::new(peer.name(), work, etcd.pids()))
    }
}

fn is_exact(query: &pb::Query) -> bool {
    query.vehicle.is_some() || !query.any_number.is_empty()
}
