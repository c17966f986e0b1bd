//! Two states of three nodes each, joined by a slow link: screening against both, and how soon changes arrive.

use std::time::{Duration, Instant};

use alert_client::{AlertClient, BatchOptions, present};
use alert_harness::{
    process::{Links, LocalCluster},
    states,
};
use alert_proto::v1 as pb;
use alert_synth::plain;
use anyhow::ensure;
use futures::{StreamExt, TryStreamExt, stream};

use crate::{
    report::{Report, Table},
    row,
    target::Records,
};

const ROUND_TRIP: Duration = Duration::from_millis(100);
/// The other state's number on the links.
const ABROAD: u64 = 100;
const PERSONS: u64 = 10_000;
const PASSENGERS: u64 = 300;
const FLIGHTS: u64 = 20;
const CHANGES: u64 = 200;
const ARRIVAL_LIMIT: Duration = Duration::from_secs(30);

pub async fn run() -> anyhow::Result<Report> {
    let mut report = Report::begin("exchange", "The exchange between two states");
    let (gb, nl) = tokio::try_join!(LocalCluster::builder().start(), states::netherlands().start())?;
    tokio::try_join!(states::agree(&gb, "NL"), states::agree(&nl, "GB"), fill(&gb, 1), fill(&nl, 2))?;
    let (mut links, mut addresses) = (Links::default(), Vec::new());
    for node in nl.nodes() {
        addresses.push(links.add_client_link(ABROAD, &node).await?.to_string());
        links.delay(ABROAD, node.id(), ROUND_TRIP / 2);
        links.delay(node.id(), ABROAD, ROUND_TRIP / 2);
    }
    let officer = gb.client("search")?;
    states::trust(&gb, vec![states::certificates(&gb, &nl, "NL-LIVE")?]).await?;
    states::put_live_sources(&gb, vec![states::live_source("NL-LIVE", "NL", addresses.clone())]).await?;
    let live = flights(&officer).await?;
    states::put_live_sources(&gb, Vec::new()).await?;
    let began = Instant::now();
    states::follow(&gb, &nl, addresses).await?;
    let first_copy = vec![began.elapsed()];
    let (created, cancelled) = changes(&nl, &officer).await?;

    let title = format!("{PERSONS} persons in each state, a round trip of {ROUND_TRIP:?}");
    let mut table = Table::new(title, &["step", "samples", "p50 ms", "p99 ms", "max ms", "p50 / round trip"]);
    for (name, mut times) in [
        ("a flight of 300, the partner asked live", live),
        ("a flight of 300, the partner followed", flights(&officer).await?),
        ("a new alert is found abroad", created),
        ("a cancelled alert is gone abroad", cancelled),
        ("the first copy", first_copy),
    ] {
        times.sort();
        let at = |percent: usize| times[(times.len() * percent).div_ceil(100) - 1];
        let ms = |percent| at(percent).as_secs_f64() * 1e3;
        table.push(row![name, times.len().to_string(), ms(50), ms(99), ms(100), at(50).div_duration_f64(ROUND_TRIP)]);
    }
    report.table(table);
    Ok(report)
}

async fn fill(cluster: &LocalCluster, seed: u64) -> anyhow::Result<()> {
    let (bureau, records) = (cluster.client("bureau")?, Records::new(seed));
    let create = |number| {
        let mut alert = states::owned_by(cluster, plain::person(number, format!("R-{number}")));
        let names = records.person(number).identities.unwrap_or_default().identities.into_iter().next();
        if let Some(person) = names.filter(|person| !person.names.is_empty() && !person.birth_dates.is_empty()) {
            let own = &mut alert.identities.get_or_insert_default().identities[0];
            (own.names, own.birth_dates) = (person.names, person.birth_dates);
        }
        bureau.create(pb::CreateRequest::new(alert))
    };
    stream::iter(0..PERSONS).map(create).buffer_unordered(64).try_collect::<Vec<_>>().await?;
    Ok(())
}

/// Each passenger has a name, a date of birth and a passport. The first flight also opens the connections.
async fn flights(officer: &AlertClient) -> anyhow::Result<Vec<Duration>> {
    let (records, mut times) = (Records::new(3), Vec::new());
    let mut names = (0..).filter_map(|number| {
        Some(present::name(records.person(number).identities?.identities.first()?.names.first()?))
    });
    for _ in 0..FLIGHTS {
        let query = |(number, name): (u64, String)| {
            let mut query = pb::Query {
                document: pb::Query::document(format!("X{number:08}")).document,
                ..pb::Query::person(name)
            };
            query.person.get_or_insert_default().birth_date =
                Some(pb::PartialDate::ymd(1950 + number as u32 % 50, 5, 17));
            pb::KeyedQuery { key: number.to_string(), query: Some(query) }
        };
        let (queries, began): (Vec<_>, _) = ((0..PASSENGERS).zip(&mut names).map(query).collect(), Instant::now());
        let answers: Vec<_> =
            officer.search_batch(BatchOptions::default(), stream::iter(queries)).try_collect().await?;
        times.push(began.elapsed());
        for verdict in answers.iter().map(present::Verdict::from) {
            ensure!(verdict.is_complete(), "{verdict}");
        }
    }
    Ok(times)
}

/// The times from the start of a write until an officer's search abroad shows its effect.
async fn changes(owner: &LocalCluster, officer: &AlertClient) -> anyhow::Result<(Vec<Duration>, Vec<Duration>)> {
    let (bureau, mut created, mut cancelled) = (owner.client("bureau")?, Vec::new(), Vec::new());
    for number in PERSONS..PERSONS + CHANGES {
        let search = pb::SearchRequest::new(pb::Query::document(plain::passport(number)));
        let is_it = |it: &pb::Candidate| it.source.as_ref().is_some_and(|it| it.reference.starts_with("NEW-"));
        let until = async |began: Instant, is_there| {
            while officer.search(search.clone()).await?.sources[0].candidates.iter().any(is_it) != is_there {
                ensure!(began.elapsed() < ARRIVAL_LIMIT, "a change did not arrive");
                tokio::time::sleep(Duration::from_millis(2)).await;
            }
            Ok(began.elapsed())
        };
        let (alert, began) = (states::owned_by(owner, plain::person(number, format!("NEW-{number}"))), Instant::now());
        let alert_id = bureau.create(pb::CreateRequest::new(alert)).await?.alert_id;
        created.push(until(began, true).await?);
        let (reason, began) = (Some(pb::Code::new("deletion-reason", "located")), Instant::now());
        bureau.cancel(pb::CancelRequest { alert_id, reason, ..Default::default() }).await?;
        cancelled.push(until(began, false).await?);
    }
    Ok((created, cancelled))
}
