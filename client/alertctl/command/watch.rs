//! `alertctl watch`: prints the change feed.

use alert_client::{
    codes, json,
    pb::{self, feed_event::Change, watch_response::Item},
    present,
};
use clap::Args;
use data_encoding::BASE64;
use futures::StreamExt;

use super::alert::{Filter, state_name};
use crate::{
    App,
    exit::{Exit, Failure},
    output::say,
};

/// Arguments of `watch`.
#[derive(Args)]
pub struct Watch {
    #[command(flatten)]
    filter: Filter,
    /// Continue after this cursor, with the same filter as before; default: start now.
    #[arg(long)]
    cursor: Option<String>,
    /// Stop after this many changes; default: run until interrupted.
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..))]
    limit: Option<u64>,
}

pub async fn run(app: &App, arguments: Watch) -> Result<Exit, Failure> {
    if arguments.cursor.as_ref().is_some_and(|it| it.trim().is_empty()) {
        return Err(Failure::usage(
            "--cursor is empty; omit it to start now, or use 'alertctl copy' for the stored alerts",
        ));
    }
    let mut cursor = BASE64
        .decode(arguments.cursor.as_deref().unwrap_or_default().as_bytes())
        .map_err(|_| Failure::usage("--cursor is not valid Base64; copy it from the output of an earlier watch"))?;
    arguments.filter.echo();
    let done = tokio::select! {
        done = print(app, &arguments, &mut cursor) => done,
        _ = tokio::signal::ctrl_c() => Ok(Exit::Ok),
    };
    if !cursor.is_empty() {
        say(format_args!("continue with --cursor {}", BASE64.encode(&cursor)));
    }
    done
}

/// Prints one line per change. `cursor` follows what has been printed.
async fn print(app: &App, arguments: &Watch, cursor: &mut Vec<u8>) -> Result<Exit, Failure> {
    let request = pb::WatchRequest { cursor: cursor.clone(), filter: Some(arguments.filter.to_pb()), context: None };
    let (client, gaps) = app.client.with_gaps();
    let (mut feed, mut reported) = (client.watch(request), Vec::new());
    let (mut printed, mut has_begun) = (0, false);
    while let Some(message) = feed.next().await {
        let message = message.map_err(|error| match error.code.as_str() {
            codes::AGREEMENT_NOT_IN_FORCE => Failure { exit: Exit::NotInForce, ..error.into() },
            _ => error.into(),
        })?;
        if !std::mem::replace(&mut has_begun, true) {
            say("watching for changes; press Ctrl-C to stop");
        }
        let gaps = gaps.take();
        if gaps != reported {
            say(present::gaps(&gaps));
            reported = gaps;
        }
        match message.item {
            Some(Item::Events(events)) => {
                for event in events.events {
                    app.output.text(&if app.output.is_json() { json::to_string(&event) } else { line(&event) })?;
                    *cursor = event.cursor;
                    printed += 1;
                    if Some(printed) == arguments.limit {
                        return Ok(Exit::Ok);
                    }
                }
            }
            Some(Item::Progress(progress)) => *cursor = progress.cursor,
            Some(Item::Restart(restart)) => {
                cursor.clear();
                return Err(Failure::failed(format!("{}: {}", restart.code, restart.how)));
            }
            None => {}
        }
    }
    Err(Failure::failed("the feed ended unexpectedly"))
}

fn line(event: &pb::FeedEvent) -> String {
    let Some(Change::Upsert(record)) = &event.change else { return format!("removal  {}", event.alert_id) };
    let (info, alert) = (record.info.clone().unwrap_or_default(), record.alert.clone().unwrap_or_default());
    let subject = present::subject(&alert);
    let category = alert.core.and_then(|core| core.category).unwrap_or_default().value;
    let (id, version, state) = (&event.alert_id, info.version, state_name(info.state()));
    present::one_line(&format!("upsert   {id}  version {version}  {state}  {category}  {subject}")).into_owned()
}
