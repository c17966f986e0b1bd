//! Durable writes of alerts, compared with etcd's put of the record alone and with its transaction of six keys.

use super::{
    CompareOptions,
    clusters::Clusters,
    etcd::{Keys, Puts},
    headline::Headline,
    rounds::{Contender, Rounds},
};
use crate::{
    floor::{Floor, Floors},
    mix::{Subjects, Write},
    report::Report,
    target::Records,
};

const PEERS: [(&str, Keys); 2] = [("etcd put", Keys::Record), ("etcd transaction, six keys", Keys::Alert)];

/// Measures objects and persons apart, at each number of clients.
pub(super) async fn compare(
    clusters: &Clusters,
    records: &Records,
    options: &CompareOptions,
    floors: &Floors,
    report: &mut Report,
    headline: &mut Headline,
) -> anyhow::Result<()> {
    for &clients in &options.clients {
        let connections = options.connections.min(clients);
        for subjects in [Subjects::Objects, Subjects::Persons] {
            let (contenders, bytes) = contenders(clusters, records, subjects, connections).await?;
            let title =
                format!("Durable writes of {bytes} B, 3 nodes, {clients} clients over {connections} connections");
            let results = Rounds { clients, rounds: options.rounds, time: options.time }.run(contenders).await?;
            report.table(results.table(&title, results.position(PEERS[0].0), Floor::of_writes(floors, clients)));
            headline.add_beside(&results, 0, &PEERS.map(|(name, _)| name));
        }
    }
    Ok(())
}

/// Returns the store's writes followed by their peers, and the mean size of a record in bytes.
pub(super) async fn contenders(
    clusters: &Clusters,
    records: &Records,
    subjects: Subjects,
    connections: usize,
) -> anyhow::Result<(Vec<Contender>, usize)> {
    let name = match subjects {
        Subjects::Objects => "object alerts",
        Subjects::Persons => "person alerts",
    };
    let alerts = Write::new(&clusters.target, records, subjects, connections)?;
    let bytes = alerts.mean_bytes();
    let mut contenders = vec![Contender::new(name, alerts.work(), clusters.target.pids())];
    if let Some(etcd) = &clusters.etcd {
        for (name, keys) in PEERS {
            contenders.push(Contender::new(name, Puts::work(etcd, connections, keys, bytes).await?, etcd.pids()));
        }
    }
    Ok((contenders, bytes))
}
