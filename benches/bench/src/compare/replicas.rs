//! Measures how the search rate grows with the number of serving replicas.
//!
//! All nodes run on one machine, so each gets the same small CPU quota. A replica then adds capacity, as another
//! machine would.

use std::{path::Path, sync::Arc};

use alert_harness::demo::partner_name;
use alert_proto::v1 as pb;
use alert_synth::Questions;
use futures::future::BoxFuture;

use super::{CompareOptions, Contender, Rounds};
use crate::{
    cpu::Groups,
    floor::{Floor, Floors},
    load::{Done, Work},
    mix::{SEARCHES_PER_WRITE, Write, ask},
    report::Report,
    target::{Records, Target},
};

const NODES: usize = 3;
/// Cores for each node. On two cores, this leaves the clients enough.
const QUOTA_CORES: f64 = 0.35;
/// Enough concurrent calls to keep every replica busy although responses are padded.
const CLIENTS: usize = 96;

pub(super) async fn compare(
    directory: &Path,
    records: &Records,
    options: &CompareOptions,
    floors: &Floors,
    report: &mut Report,
) -> anyhow::Result<()> {
    let target = Target::start(NODES as u64, Some(directory)).await?;
    let (persons, objects) = (options.objects, options.objects);
    target.import(futures::stream::iter(records.mixed(0..persons, 0..objects))).await?;
    target.agree().await?;
    let Some(_quotas) = Groups::with_quota(&target.pids(), QUOTA_CORES) else {
        report.note("Replicas skipped: CPU quotas need permission to create control groups.");
        return Ok(());
    };
    // Followers first, as the client chooses them.
    let leader = target.leader().await?;
    let mut addresses = target.addresses().to_vec();
    addresses.sort_by_key(|address| *address == leader);
    let partner = target.client(&partner_name(), 1)?;
    let writes = Arc::new(Write::few(&target, records, 1)?);
    let contenders = (1..=NODES).map(|serving| {
        let work = PartnerMix {
            questions: Questions::new(records.generator(), persons, 11),
            replicas: addresses[..serving].iter().map(|address| partner.at_node(address)).collect(),
            writes: writes.clone(),
        };
        Contender::new(format!("{serving} of {NODES} replicas serving"), Arc::new(work), target.pids())
    });
    let title = format!("Border mix as a partner, {QUOTA_CORES} cores for each node, {CLIENTS} concurrent calls");
    let rounds = Rounds { clients: CLIENTS, rounds: options.rounds, time: options.time };
    let results = rounds.run(contenders.collect()).await?;
    report.table(results.table(&title, Some(0), Floor::of_calls(floors)));
    Ok(())
}

/// The border mix, with every search from the partner. Each caller keeps to one replica.
struct PartnerMix {
    questions: Questions,
    replicas: Vec<alert_client::AlertClient>,
    writes: Arc<Write>,
}

impl Work for PartnerMix {
    fn once(&self, client: usize, number: u64) -> BoxFuture<'_, Result<Done, String>> {
        Box::pin(async move {
            if number % (SEARCHES_PER_WRITE + 1) == SEARCHES_PER_WRITE {
                return self.writes.once(client, number).await;
            }
            let replica = &self.replicas[client % self.replicas.len()];
            let node = ask(replica, self.questions.at(number), pb::ReadLevel::Bounded).await?;
            Ok(Done { kind: "partner search", node, units: 1 })
        })
    }
}
