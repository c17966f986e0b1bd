//! `alertctl export`.

use std::{
    io::{self, Write},
    path::PathBuf,
};

use alert_client::pb;
use clap::Args;
use futures::StreamExt;
use indicatif::{ProgressBar, ProgressStyle};
use tokio::task::spawn_blocking;

use super::alert::{Filter, line};
use crate::{
    App,
    exit::{Exit, Failure},
    files::Replacement,
    output::{broken_pipe, harmless},
};

/// Pages that are formatted on other threads while the next one is received.
const PAGES_IN_FLIGHT: usize = 3;

/// Arguments of `export`.
#[derive(Args)]
pub struct Export {
    #[command(flatten)]
    filter: Filter,
    /// Write to FILE.part, then replace FILE when the export is complete; default: standard output.
    #[arg(long, value_name = "FILE")]
    to: Option<PathBuf>,
    /// Export full records with version, state and times, including alerts not in force; `import` cannot read them.
    #[arg(long)]
    records: bool,
}

pub async fn run(app: &App, arguments: Export) -> Result<Exit, Failure> {
    let name = arguments.to.as_ref().map_or("standard output".to_owned(), |path| path.display().to_string());
    let wrong = |error: io::Error| Failure::failed(format!("{name}: {error}"));
    let replacement = arguments.to.as_deref().map(Replacement::of).transpose().map_err(wrong)?;
    let style = ProgressStyle::with_template("{spinner} {human_pos} alerts, {per_sec}")
        .unwrap_or_else(|_| ProgressStyle::default_spinner());
    let progress = ProgressBar::new_spinner().with_style(style);

    arguments.filter.echo();
    let request = pb::ExportRequest { filter: Some(arguments.filter.to_pb()), ..Default::default() };
    let mut pages = app.client.export(request).fuse();
    // Opening may truncate the file, so it waits until the node has accepted the request.
    let first = pages.next().await.transpose()?;
    let format = async |page: Result<pb::ExportResponse, alert_client::Error>| {
        let (page, is_full) = (page?, arguments.records);
        spawn_blocking(move || Lines::of(page.records, is_full))
            .await
            .map_err(|error| Failure::failed(error.to_string()))
    };
    let mut pages = futures::stream::iter(first.map(Ok)).chain(pages).map(format).buffered(PAGES_IN_FLIGHT);
    let mut out: Box<dyn Write> = match &replacement {
        Some(replacement) => Box::new(replacement.writer().map_err(wrong)?),
        None => Box::new(io::stdout()),
    };
    let mut left_out = 0_u64;
    while let Some(page) = pages.next().await {
        let lines: Lines = page?;
        out.write_all(lines.text.as_bytes()).or_else(broken_pipe).map_err(wrong)?;
        progress.inc(lines.count);
        left_out += lines.left_out;
    }
    out.flush().or_else(broken_pipe).map_err(wrong)?;
    if let Some(replacement) = replacement {
        replacement.take_place().map_err(wrong)?;
    }
    progress.finish_and_clear();
    eprintln!("{} alerts written to {name}", progress.position());
    if left_out > 0 {
        eprintln!("{left_out} left out: drafts, under review, or ended (--records writes them too)");
    }
    Ok(Exit::Ok)
}

/// The output for one page.
#[derive(Default)]
struct Lines {
    text: String,
    count: u64,
    left_out: u64,
}

impl Lines {
    fn of(records: Vec<pb::AlertRecord>, is_full: bool) -> Self {
        let mut lines = Self::default();
        for record in records {
            if !is_full && !is_in_force(&record) {
                lines.left_out += 1;
            } else if let Some(text) =
                if is_full { Some(alert_client::json::to_string(&record)) } else { line(&record) }
            {
                lines.text.extend([&harmless(&text), "\n"]);
                lines.count += 1;
            }
        }
        lines
    }
}

/// In force, or it will be by itself.
fn is_in_force(record: &pb::AlertRecord) -> bool {
    use pb::AlertState::{Deleted, Draft, Expired, PendingReview};
    let state = record.info.as_ref().map(pb::RecordInfo::state);
    !matches!(state, Some(Draft | PendingReview | Expired | Deleted))
}
