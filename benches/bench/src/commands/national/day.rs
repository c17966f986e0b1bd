//! The part of the state that a day's changes rewrite, and that the next backup must therefore upload.

use alert_harness::process::FakeClock;
use alert_proto::v1 as pb;
use futures::{StreamExt, TryStreamExt, stream};

use super::{
    Figures,
    store::{LIMIT, MIB, Store, state_files},
};

/// New alerts, and as many cancellations.
const CHANGES: u64 = 65_000 / 2;
/// A little more than the age at which RocksDB compacts a change.
const DAY_S: i64 = 25 * 3600;

/// Restarts the nodes twice: to flush them, and then with later clocks.
async fn begin_day(store: &Store, day: i64) -> anyhow::Result<()> {
    for day in [day - 1, day] {
        for node in store.cluster().nodes().iter().filter(|node| node.pid().is_some()) {
            node.terminate(LIMIT).await?;
            FakeClock::of(node)?.set_offset(day * DAY_S)?;
            node.start()?;
            node.wait_live().await?;
        }
    }
    store.settle().await
}

pub async fn run(store: &Store) -> anyhow::Result<Figures> {
    let (node, mut figures) = (store.cluster().node(1)?, Figures::new());
    begin_day(store, 1).await?;
    for (day, name) in [(2, "a day without changes"), (3, "a day of 65,000 changes")] {
        let before = state_files(&node)?;
        if day == 3 {
            change(store).await?;
        }
        begin_day(store, day).await?;
        let (kept, new): (Vec<_>, Vec<_>) = state_files(&node)?.into_iter().partition(|file| before.contains(file));
        for (what, files) in [("new", new), ("unchanged", kept)] {
            figures.push((format!("{name}: {what} files, MiB"), files.iter().map(|it| it.1).sum::<u64>() as f64 / MIB));
        }
    }
    Ok(figures)
}

/// One change in 50 concerns a person. The cancellations are spread over the whole store, which is the worst case.
async fn change(store: &Store) -> anyhow::Result<()> {
    let (stored, persons, client) = (store.stored(), CHANGES / 50, &store.target.client("bureau", 1)?);
    let new = store
        .records
        .mixed(stored.persons..stored.persons + persons, stored.objects..stored.objects + CHANGES - persons);
    store.target.import(stream::iter(new)).await?;
    let spread = |all: u64, count: u64| (0..count.min(all)).map(move |number| number * all / count.min(all));
    let old = spread(stored.persons, persons)
        .map(|it| store.records.person(it))
        .chain(spread(stored.objects, CHANGES - persons).map(|it| store.records.object(it)));
    let cancel = |alert: pb::Alert| async move {
        let pb::Core { owner, source, .. } = alert.core.unwrap_or_default();
        let pb::Source { system, reference, .. } = source.unwrap_or_default();
        let reference =
            Some(pb::AlertReference { owner: owner.and_then(|it| it.party), system, reference, ..Default::default() });
        let record = client.get(pb::GetRequest { reference, ..Default::default() }).await?.record;
        let (alert_id, reason) =
            (record.and_then(|it| it.info).unwrap_or_default().id, Some(pb::Code::new("deletion-reason", "withdrawn")));
        client.cancel(pb::CancelRequest { alert_id, reason, ..Default::default() }).await.map(drop)
    };
    Ok(stream::iter(old).map(cancel).buffer_unordered(128).try_collect().await?)
}
