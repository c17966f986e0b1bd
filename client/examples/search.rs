//! Searches for a person as a border officer does, then fetches the record of the best candidate before acting on it.
//!
//! Start the demo cluster, which prints its configuration directory. Then search:
//!
//! ```text
//! make demo KEEP=1 PERSONS=1000 OBJECTS=2000
//! cargo run --release -p alert-client --example search -- /tmp/alertstore-XXXX/client-search.toml
//! cargo run --release -p alert-client --example search -- /tmp/alertstore-XXXX/client-search.toml Wendlin Vostermann 1979-05-14
//! ```
//!
//! The search is a bounded read (at most a second stale), which any node can serve from its own disk. The get before an
//! action is linearizable, because the alert may have just been cancelled.

use std::{env, path::Path};

use alert_client::{AlertClient, ClientConfig, Config, pb, present, typed::Verdict};
use anyhow::Context;

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let mut arguments = env::args().skip(1);
    let config = arguments.next().context("usage: search CLIENT.toml [NAME... YYYY-MM-DD]")?;
    let mut words: Vec<String> = arguments.collect();
    if words.is_empty() {
        words = ["Tamsin", "Quenthorpe", "1987-11-23"].map(str::to_owned).to_vec();
    }
    let birth_date = words.last().and_then(|word| word.parse().ok());
    words.truncate(words.len() - usize::from(birth_date.is_some()));

    let client = AlertClient::builder().config(&ClientConfig::load(Path::new(&config))?).build()?;
    let person = pb::PersonQuery { names: words, birth_date, ..Default::default() };
    let query = pb::Query { person: Some(person), ..Default::default() };
    let result = client.check(query).await?;
    print!("{result}");

    anyhow::ensure!(
        result.verdict() != Verdict::NotFullySearched,
        "not fully searched: {}",
        result.reasons().join("; ")
    );
    let Some(&best) = result.candidates().first() else { return Ok(()) };
    match best.record().await {
        Ok(record) => print!("\n{}", present::record(&record)),
        Err(error) if error.has_gaps() => println!("\nThe store may have lost this alert: ask its owner."),
        Err(error) if error.is_not_found() => println!("\nEnded since the search: take no action."),
        Err(error) if error.retryable => println!("\nNo node can confirm the current state ({error}): try again."),
        Err(error) => return Err(error.into()),
    }
    Ok(())
}
