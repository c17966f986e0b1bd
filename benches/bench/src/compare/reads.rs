//! Exact searches by each way in, compared with etcd's gets.

use std::path::Path;

use alert_peers::Etcd;
use alert_proto::v1::{
    self as pb,
    ReadLevel::{Bounded, Linearizable},
};
use alert_synth::kinds::{Kind, Stored};

use super::{
    CompareOptions,
    etcd::{GatewayGets, Gets},
    headline::Headline,
    rounds::{Contender, Rounds},
};
use crate::{
    floor::{self, Floor},
    mix::{Searches, http_client},
    report::Report,
    target::{Records, Target},
};

const EMPTY_CALL: &str = "empty call";
const SERIALIZABLE: &str = "etcd get, serializable";
const LINEARIZABLE: &str = "etcd get, linearizable";
const GATEWAY: &str = "etcd get, JSON gateway";

/// Both sides read from a follower, because most nodes are.
pub(super) async fn follower(target: &Target) -> anyhow::Result<String> {
    let leader = target.leader().await?;
    Ok(target.addresses().iter().find(|address| **address != leader).unwrap_or(&leader).clone())
}

/// A follower of etcd, and the number of keys that it has been given to read.
pub(super) async fn filled_follower(etcd: &Etcd, options: &CompareOptions) -> anyhow::Result<(usize, u64)> {
    let keys = Gets::fill(etcd, options.objects.clamp(1000, 20_000)).await?;
    Ok(((etcd.leader().await? + 1) % etcd.members(), keys))
}

pub(super) fn is_exact(query: &pb::Query) -> bool {
    query.vehicle.is_some() || !query.any_number.is_empty()
}

pub(super) async fn compare(
    directory: &Path,
    target: &Target,
    etcd: Option<&Etcd>,
    records: &Records,
    options: &CompareOptions,
    report: &mut Report,
    headline: &mut Headline,
) -> anyhow::Result<()> {
    let (clients, connections, at) = (options.readers, options.connections, &follower(target).await?);
    let search = |level| Searches::for_strangers(target, records, level, connections, Some(at), is_exact);
    let stored = Kind::ObjectsNumber.queries(records.generator(), Stored { persons: 0, objects: options.objects });
    let matching = Searches::new(target, stored, Bounded, connections, Some(at))?.only_matching().await?;
    // Each with its peers.
    let ours: [(_, _, &[_]); 8] = [
        ("exact search, bounded", search(Bounded)?.work(), &[SERIALIZABLE]),
        ("exact search, linearizable", search(Linearizable)?.work(), &[LINEARIZABLE]),
        ("exact search, matching", matching.work(), &[SERIALIZABLE]),
        ("exact search, bounded, unary calls", search(Bounded)?.unary(target, at)?.work(), &[SERIALIZABLE]),
        ("exact search, plain stub", search(Bounded)?.through_stub(target, at).await?, &[SERIALIZABLE]),
        ("exact search, HTTP", search(Bounded)?.over_http(target, at)?, &[SERIALIZABLE, GATEWAY]),
        (EMPTY_CALL, floor::empty_calls(target, at, connections).await?, &[]),
        ("exact search, partner", search(Bounded)?.by_partner(target, at).await?.work(), &[SERIALIZABLE]),
    ];
    let mut contenders =
        Vec::from_iter(ours.iter().map(|(name, work, _)| Contender::new(*name, work.clone(), target.pids())));
    if let Some(etcd) = etcd {
        let (member, keys) = filled_follower(etcd, options).await?;
        for (name, serializable) in [(SERIALIZABLE, true), (LINEARIZABLE, false)] {
            let gets = Gets::of(etcd, member, connections, keys, serializable).await?;
            contenders.push(Contender::new(name, gets.work(), etcd.pids()));
        }
        contenders.push(Contender::new(
            GATEWAY,
            GatewayGets::work(http_client(target)?, etcd, member, keys),
            etcd.pids(),
        ));
    }
    let title = format!("Reads from one follower, {clients} concurrent calls over {connections} connections");
    let rounds = Rounds { clients, rounds: options.rounds, time: options.time };
    let (path, time) = (directory.to_path_buf(), options.time);
    let bare = tokio::task::spawn_blocking(move || floor::bare_gets_per_second(&path, 100_000, time)).await??;
    let below = Floor { name: "bare RocksDB get, one thread", per_second: bare };
    let results = rounds.run(contenders).await?;
    report.table(results.table(&title, results.position(EMPTY_CALL), below));
    for (position, (.., peers)) in ours.iter().enumerate() {
        peers.iter().for_each(|peer| headline.add(&results, position, results.position(peer).unwrap_or(usize::MAX)));
    }
    report.note("Searches have an audit record and mutual TLS. etcd's gRPC client is a plain stub.");
    Ok(())
}
