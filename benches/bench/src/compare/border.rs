//! The border mix on three nodes. No other system serves it, so it has no peer.

use std::path::Path;

use alert_proto::v1 as pb;

use super::{CompareOptions, Contender, Headline, Rounds, part};
use crate::{
    floor::{Floor, Floors},
    mix::Border,
    report::Report,
    target::{Records, Target},
};

/// Enough to keep the nodes busy although a partner's responses are padded.
const CLIENTS: usize = 64;

pub(super) async fn measure(
    directory: &Path,
    records: &Records,
    options: &CompareOptions,
    floors: &Floors,
    report: &mut Report,
    headline: &mut Headline,
) -> anyhow::Result<()> {
    let (target, stored) = (Target::start(3, Some(directory)).await?, options.persons);
    target.import(futures::stream::iter(records.mixed(0..stored, 0..stored))).await?;
    let _sides = part("Border mix", &target.pids(), report);
    let mix = Border::new(&target, records, stored, pb::ReadLevel::Bounded, options.connections).await?;
    let rounds = Rounds { clients: CLIENTS, rounds: options.rounds, time: options.time };
    let results = rounds.run(vec![Contender::new("border mix", mix.work(), target.pids())]).await?;
    let title = format!("Border mix, 3 nodes, {stored} persons and as many objects, {CLIENTS} concurrent calls");
    report.table(results.table(&title, None, Floor::of_calls(floors)));
    headline.add(&results, 0, 1);
    Ok(())
}
