//! `alertctl sources`: the ages of the synchronised sources.

use std::time::Duration;

use alert_client::{Gap, pb, present, state::Freshness};
use clap::{Args, Subcommand};
use jiff::{Span, SpanRelativeTo, Timestamp};

use crate::{
    App,
    exit::{Exit, Failure},
    output::table,
};

/// Arguments of `sources`.
#[derive(Args)]
pub struct Sources {
    #[command(subcommand)]
    change: Option<Change>,
}

#[derive(Subcommand)]
enum Change {
    /// Change the maximum age of a source that your bureau synchronises.
    Set {
        /// The source's name.
        source: String,
        /// For example 36h or 7d, or "never".
        #[arg(long, value_parser = max_age, value_name = "AGE")]
        max_age: prost_types::Duration,
    },
    /// Declare that the store has its alerts. Until then, a new store gives no negative result.
    Loaded {
        /// Also if you can see no alert, as in a store that only asks live sources.
        #[arg(long)]
        allow_empty: bool,
    },
    /// Stop tracking the age of a source that your bureau synchronises. Its alerts stay.
    Forget {
        /// The source's name.
        source: String,
    },
}

/// "36h", "7d", or "never", which is zero.
pub fn max_age(text: &str) -> Result<prost_types::Duration, String> {
    if text.eq_ignore_ascii_case("never") {
        return Ok(prost_types::Duration::default());
    }
    let age = text.parse::<Span>().and_then(|span| span.to_duration(SpanRelativeTo::days_are_24_hours()));
    let age = age.ok().and_then(|age| Duration::try_from(age).ok()).filter(|age| !age.is_zero());
    age.and_then(|age| age.try_into().ok()).ok_or_else(|| "give an age such as 90m, 36h or 7d, or 'never'".to_owned())
}

pub async fn run(app: &App, arguments: Sources) -> Result<Exit, Failure> {
    let is_change = arguments.change.is_some();
    if let Some(change) = arguments.change {
        let request = match change {
            Change::Set { source, max_age } => {
                pb::PutSourceRequest { source, max_age: Some(max_age), ..Default::default() }
            }
            Change::Loaded { allow_empty } => {
                let rows = app.client.statistics(Default::default()).await?.rows;
                let count: u64 = rows.iter().filter(|it| it.state() == pb::AlertState::Active).map(|it| it.count).sum();
                if count == 0 && !allow_empty {
                    return Err(Failure::failed(
                        "the store has no active alert that you can see, so every search would report \"no hit\"; import \
                         the alerts first, or pass --allow-empty",
                    ));
                }
                app.confirm(&format!(
                    "Active alerts that you can see: {count}.\nSearches will report \"no hit\" for everything that the \
                     store does not hold."
                ))?;
                let (sync, max_age) = (Some(Default::default()), Some(Default::default()));
                pb::PutSourceRequest { source: Gap::INITIAL_LOAD.into(), sync, max_age, ..Default::default() }
            }
            Change::Forget { source } => {
                app.confirm(&match source.eq_ignore_ascii_case(Gap::INITIAL_LOAD) {
                    true => "The store will give no negative result until it is declared loaded again.".to_owned(),
                    false => format!("Searches will no longer report that {source} is out of date or incomplete."),
                })?;
                pb::PutSourceRequest { source, forget: true, ..Default::default() }
            }
        };
        app.client.put_source(request).await?;
    }
    let (client, gaps) = app.client.with_gaps();
    let answer = client.sources(pb::ListSourcesRequest::default()).await?;
    let head =
        ["SOURCE", "AUTHORITY", "STATE", "LIST DATE", "LAST COMPLETE SYNC", "AGE", "MAX AGE", "ENTRIES", "REJECTED"];
    // Most callers get no count of rejections.
    let gaps = Vec::from_iter(gaps.take().into_iter().filter(|gap| gap.code == Gap::ENTRIES_REJECTED));
    app.output.message(&answer, |answer| table(head, answer.sources.iter().map(|it| row(it, &gaps))))?;
    if !gaps.is_empty() {
        crate::output::say(present::gaps(&gaps));
    }
    let is_whole =
        gaps.is_empty() && answer.sources.iter().all(|source| Freshness::of(source, &gaps) == Freshness::Fresh);
    Ok(if is_change || is_whole { Exit::Ok } else { Exit::Partial })
}

/// The day of a time in UTC.
pub fn day(time: &prost_types::Timestamp) -> String {
    time.to_string().split('T').next().unwrap_or_default().to_owned()
}

pub fn row(record: &pb::SourceRecord, gaps: &[Gap]) -> [String; 9] {
    let (sync, synced_at) = (record.last_sync.unwrap_or_default(), record.synced_at);
    // The store sends zeros to a caller that may not see the counts.
    let count = |count: u64| if sync.entries == 0 && count == 0 { "-".to_owned() } else { count.to_string() };
    [
        record.source.clone(),
        record.authority.clone(),
        match Freshness::of(record, gaps) {
            Freshness::Fresh => "fresh",
            Freshness::Stale => "STALE",
            Freshness::Incomplete => "INCOMPLETE",
        }
        .to_owned(),
        sync.list_date.as_ref().map_or("-".to_owned(), day),
        synced_at.as_ref().map_or("never".to_owned(), present::time),
        synced_at.map_or("-".to_owned(), |at| age(Timestamp::now().as_second().saturating_sub(at.seconds))),
        record.max_age.map_or("never".to_owned(), |max| age(max.seconds)),
        count(sync.entries),
        count(sync.rejected),
    ]
}

pub fn age(seconds: i64) -> String {
    match seconds.max(0) {
        seconds @ ..120 => format!("{seconds} s"),
        seconds @ ..7200 => format!("{} min", seconds / 60),
        seconds @ ..259_200 => format!("{} h", seconds / 3600),
        seconds => format!("{} d", seconds / 86_400),
    }
}
