//! `alertctl copy`: keeps a durable national copy in SQLite. docs/reads.md explains why the copy is exact.

mod database;

use std::path::PathBuf;

use alert_client::copy::{CopyError, End, Event, NationalCopy};
use clap::Args;

use self::database::Database;
use crate::{
    App,
    exit::{Exit, Failure},
    output::say,
};

const BLOCKED: &str = "another program is reading the database, so the purge cannot finish; close that program";

/// Arguments of `copy`.
#[derive(Args)]
pub struct Copy {
    /// The SQLite database; it is created if it does not exist.
    database: PathBuf,
    /// Exit once the copy is up to date, or at the first error; default: follow the feed until stopped.
    #[arg(long)]
    once: bool,
}

pub async fn run(app: &App, arguments: Copy) -> Result<Exit, Failure> {
    let database = Database::open(&arguments.database, &app.client.defaults().agreement_id)?;
    let mut copy = NationalCopy::new(app.client.clone(), database).on_event(|event| match event {
        Event::ScrubBlocked => say(BLOCKED),
        event => say(event),
    });
    let end = if arguments.once { copy.catch_up().await } else { copy.follow().await };
    let end = end.map_err(|error| match error {
        CopyError::Call(error) => error.into(),
        CopyError::Storage(failure) => failure,
        CopyError::NotInForce(_) => Failure { exit: Exit::NotInForce, message: error.to_string() },
        CopyError::OtherCopy(_) => {
            Failure::usage(format!("{}: {error}; give another file", arguments.database.display()))
        }
        CopyError::ScrubBlocked => Failure::failed(format!("{BLOCKED}, then run this command again")),
        _ => Failure::failed(error.to_string()),
    })?;
    if let End::Purged(count) = end {
        say(format_args!("the agreement has ended: {count} alerts are purged, and the store has the proof"));
        return Ok(Exit::Purged);
    }
    say("the copy is up to date");
    Ok(Exit::Ok)
}
