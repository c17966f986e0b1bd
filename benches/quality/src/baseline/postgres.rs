//! PostgreSQL baselines, with the extensions `pg_trgm` and `fuzzystrmatch`.

use std::{collections::BTreeSet, path::Path, pin::pin, time::Instant};

use alert_peers::{Postgres, PostgresSettings};
use alert_synth::query::sorted_words;
use anyhow::Result;
use tokio_postgres::{Client, SimpleQueryMessage, binary_copy::BinaryCopyInWriter, types::Type};

use super::{Kind, born, rows};
use crate::{
    evaluate::{Outcome, Task},
    population::Population,
};

/// Most searches of each series: an undated one takes a second and more.
const SEARCHES_EACH_MAX: usize = 200;

/// Returns `None`, with a note on standard error, if PostgreSQL is not installed.
#[tokio::main(flavor = "current_thread")]
pub async fn run(kind: Kind, population: &Population, tasks: &[Task]) -> Result<Option<Outcome>> {
    let more = vec![
        ("max_parallel_workers_per_gather".into(), "0".into()),
        ("pg_trgm.similarity_threshold".into(), SIMILAR_MIN.to_string()),
    ];
    let settings = PostgresSettings { shared_buffers_mib: 1024, more, ..Default::default() };
    let server = match Postgres::start(Path::new("/var/tmp"), &settings).await {
        Err(error) if error.is_not_installed() => {
            eprintln!("the baseline '{}' is skipped: {error}", kind.name());
            return Ok(None);
        }
        started => started?,
    };
    let client = server.connect().await?;
    load(&client, kind, population).await?;
    let tasks = tasks
        .chunk_by(|a, b| a.series == b.series)
        .flat_map(|series| series.iter().take(SEARCHES_EACH_MAX))
        .filter(|task| !words(task).is_empty());
    let mut outcome = Outcome::default();
    for task in tasks {
        let (statement, started) = (select(kind, task), Instant::now());
        let messages = client.simple_query(&statement).await?;
        let took = started.elapsed();
        let (mut ids, mut seen) = (Vec::new(), BTreeSet::new());
        for message in messages {
            if let SimpleQueryMessage::Row(row) = message {
                ids.push(row.get(0).unwrap_or_default().parse::<u64>()?);
            }
        }
        ids.retain(|id| seen.insert(*id));
        outcome.file(task, |tally| tally.add_ids(&ids, task.wanted, took));
    }
    Ok(Some(outcome))
}

fn words(task: &Task) -> String {
    sorted_words(&task.asked.names).replace('\'', "''").replace('\\', "")
}

/// Similarity from which a trigram match counts; the extension's own 0.3 shows hundreds.
const SIMILAR_MIN: f64 = 0.5;

fn select(kind: Kind, task: &Task) -> String {
    let name = words(task);
    let (year, ..) = born(&task.asked);
    let years = if year == 0 { String::new() } else { format!("AND year BETWEEN {} AND {}", year - 1, year + 1) };
    match kind {
        Kind::PgTrgm => format!(
            "SELECT number FROM person WHERE name % '{name}' {years} ORDER BY similarity(name, '{name}') DESC LIMIT 50"
        ),
        _ => {
            let words: Vec<&str> = name.split(' ').take(6).collect();
            let mut pairs = Vec::new();
            for (at, a) in words.iter().enumerate() {
                for b in &words[at + 1..] {
                    let (a, b) = (format!("dmetaphone('{a}')"), format!("dmetaphone('{b}')"));
                    pairs.push(format!("(a = least({a}, {b}) AND b = greatest({a}, {b}))"));
                }
            }
            if pairs.is_empty() {
                pairs.push(format!("(a = '' AND b = dmetaphone('{name}'))"));
            }
            format!("SELECT number FROM pair WHERE ({}) {years} LIMIT 200", pairs.join(" OR "))
        }
    }
}

async fn load(client: &Client, kind: Kind, population: &Population) -> Result<()> {
    let table = "CREATE EXTENSION pg_trgm; CREATE EXTENSION fuzzystrmatch;
                 CREATE UNLOGGED TABLE person (number integer, name text, year integer);";
    client.batch_execute(table).await?;
    let sink = client.copy_in("COPY person FROM STDIN BINARY").await?;
    let mut writer = pin!(BinaryCopyInWriter::new(sink, &[Type::INT4, Type::TEXT, Type::INT4]));
    for row in rows(population) {
        writer
            .as_mut()
            .write(&[&i32::try_from(row.number)?, &row.name.replace('\\', ""), &i32::from(row.year)])
            .await?;
    }
    writer.finish().await?;
    let indexes = match kind {
        Kind::PgTrgm => {
            "CREATE INDEX ON person USING gin (name gin_trgm_ops); CREATE INDEX ON person (year); ANALYZE person;"
        }
        _ => {
            "CREATE UNLOGGED TABLE pair AS
               SELECT DISTINCT number, least(x.code, y.code) AS a, greatest(x.code, y.code) AS b, year
               FROM (SELECT number, year, array_agg(dmetaphone(word)) AS codes
                     FROM (SELECT ctid AS row, number, year, regexp_split_to_table(name, ' ') AS word FROM person) AS words
                     GROUP BY row, number, year) AS coded,
                    unnest(codes) WITH ORDINALITY AS x(code, i), unnest(codes || ''::text) WITH ORDINALITY AS y(code, j)
               WHERE i < j;
             CREATE INDEX ON pair (a, b, year); ANALYZE pair;"
        }
    };
    Ok(client.batch_execute(indexes).await?)
}
