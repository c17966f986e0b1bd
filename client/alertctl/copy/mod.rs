//! `alertctl copy`: keeps a durable national copy in SQLite. docs/reads.md explains why the copy is exact.

mod database;
mod writer;

use std::path::PathBuf;

use alert_client::copy::{CopyError, End, Event, NationalCopy};
use clap::Args;

use self::{database::Database, writer::Writer};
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
    /// The copy reads as "stale" once it has not been refreshed for this long, such as 90s or 2h. The file keeps the
    /// value; a new one starts with 15m.
    #[arg(long, value_parser = max_age_s, value_name = "AGE")]
    max_age: Option<i64>,
    /// Give the copy up: delete its alerts and send the proof of purge.
    #[arg(long, conflicts_with_all = ["once", "max_age"])]
    purge: bool,
}

fn max_age_s(text: &str) -> Result<i64, &'static str> {
    let seconds = crate::command::sources::max_age(text).map_or(0, |age| age.seconds);
    if seconds >= 5 { Ok(seconds) } else { Err("give an age of at least 5s, such as 90s or 2h") }
}

pub async fn run(app: &App, arguments: Copy) -> Result<Exit, Failure> {
    if arguments.purge {
        let path = arguments.database.display();
        arguments.database.metadata().map_err(|error| Failure::usage(format!("{path}: {error}")))?;
        app.confirm(&format!("This deletes every alert in {path}. The file cannot be used again."))?;
    }
    let database = Database::open(&arguments.database, &app.client.defaults().agreement_id)?;
    arguments.max_age.map(|seconds| database.set_max_age(seconds)).transpose()?;
    let mut copy = NationalCopy::new(app.client.clone(), Writer::start(database)?).on_event(|event| match event {
        Event::ScrubBlocked => say(BLOCKED),
        event => say(event),
    });
    let end = if arguments.purge {
        copy.purge().await
    } else if arguments.once {
        copy.catch_up().await
    } else {
        copy.follow().await
    };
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
        say(format_args!("the copy has ended: {count} alerts are purged. The proof covers this file only"));
        return Ok(if arguments.purge { Exit::Ok } else { Exit::Purged });
    }
    if end == End::Incomplete {
        say("the copy has every change, but is not current while the store has gaps");
        return Ok(Exit::Partial);
    }
    say("the copy is up to date");
    Ok(Exit::Ok)
}
