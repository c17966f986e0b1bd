//! `alertctl screen --watch-until`: prints the screening, and then each change as it comes.

use std::time::SystemTime;

use alert_client::{
    StreamExt, json,
    present::{self, Compared, one_line},
    screening::{Manifest, News, Outcome, Update, Watch},
};
use serde_json::{Value, json};

use super::{
    screen::{self, CSV_COLUMNS, CSV_HEAD, CSV_REASONS, csv_row},
    sources::max_age,
};
use crate::{
    App, arguments,
    code_lists::CodeLists,
    exit::{Exit, Failure},
    output::say,
};

/// Parses a time, or a duration from now.
pub fn until(text: &str) -> Result<SystemTime, String> {
    let (now, duration) = (SystemTime::now(), max_age(text).ok().and_then(|it| std::time::Duration::try_from(it).ok()));
    let until = match duration {
        Some(duration) => now.checked_add(duration),
        None => {
            let time = arguments::time(text).map_err(|error| format!("{error}; or give a duration, such as 9h"))?;
            SystemTime::try_from(time).ok()
        }
    };
    until
        .filter(|until| *until > now)
        .ok_or_else(|| "give a time in the future, at most three days from now".to_owned())
}

pub async fn run(app: &App, watch: Watch, search_id: &str, until: SystemTime) -> Result<Exit, Failure> {
    let Watch { mut screening, not_watched, mut news, .. } = watch;
    let code_lists = CodeLists::default();
    if app.output.is_csv() {
        let rows = screen::csv_rows(&screening).map(|row| csv_row(row.into_iter().chain(csv_end("screened", "", ""))));
        let head = format!("{CSV_HEAD},event,changes,receipt");
        app.output.event(&Vec::from_iter([head].into_iter().chain(rows)).join("\n"))?;
        say(screen::summary(&screening));
    } else if app.output.is_json() {
        let head = json!({ "event": "screened", "searchId": search_id, "notWatched": not_watched });
        // A line break within a JSON string is escaped.
        app.output.event(&String::from_iter(screen::to_json(&screening, head).lines().map(str::trim_start)))?;
    } else {
        code_lists.instruct(&app.client, screening.travellers.iter_mut().flat_map(|it| &mut it.candidates)).await;
        app.output.event(&screen::text(&screening))?;
    }
    screen::say_notes(&screening, search_id);
    if !not_watched.is_empty() {
        say(one_line(&format!("NOT WATCHED: changes in the live sources {}", not_watched.join(", "))));
    }
    say(format_args!("watching until {}", present::time(&until.into())));
    let (is_screened, lists) = (screening.is_complete(), screening.lists);
    loop {
        match news.next().await {
            Some(Ok(News::Changed(mut update))) if app.output.is_csv() => {
                let changes = update.changes.iter().map(|it| format!("{}: {}", it.alert_id, words(&it.differences)));
                let end = csv_end("changed", &Vec::from_iter(changes).join("; "), &std::mem::take(&mut update.receipt));
                app.output.event(&csv_row(screen::csv_cells(&lists, &update.screened).into_iter().chain(end)))?;
            }
            Some(Ok(News::Changed(update))) if app.output.is_json() => {
                app.output.event(&to_json(&update).to_string())?
            }
            Some(Ok(News::Changed(mut update))) => {
                code_lists.instruct(&app.client, update.screened.candidates.iter_mut()).await;
                app.output.event(&text(&lists, &update))?;
            }
            Some(Ok(News::Gaps(gaps))) if gaps.is_empty() => state(app, "gaps", "GAPS CLOSED", &gaps)?,
            Some(Ok(News::Gaps(gaps))) => state(app, "gaps", "NOT FULLY WATCHED", &gaps)?,
            Some(Ok(News::Ended { is_complete: true })) if is_screened => {
                return state(app, "ended", "WATCH ENDED", &[]).map(|()| Exit::Ok);
            }
            Some(Ok(News::Ended { .. })) => {
                let reason = "a gap is open, or a list or a traveller was not fully searched".to_owned();
                return state(app, "ended", "WATCH ENDED, BUT INCOMPLETE", &[reason]).map(|()| Exit::Partial);
            }
            Some(Err(error)) => return fail(app, error.into()),
            Some(Ok(_)) | None => return fail(app, Failure::failed("the watch ended unexpectedly")),
        }
    }
}

/// Standard output gets the failure too, so that a file of it never looks like a quiet watch.
fn fail(app: &App, failure: Failure) -> Result<Exit, Failure> {
    state(app, "failed", "WATCH FAILED, SCREEN THE LIST AGAIN", std::slice::from_ref(&failure.message))?;
    Err(failure)
}

/// Prints an event of the whole watch. It is complete if there are no `reasons`.
fn state(app: &App, event: &str, heading: &str, reasons: &[String]) -> Result<(), Failure> {
    app.output.event(&if app.output.is_csv() {
        let mut cells: [String; CSV_COLUMNS] = Default::default();
        if !reasons.is_empty() {
            (cells[0], cells[CSV_REASONS]) = (Outcome::NotFullySearched.name().to_owned(), reasons.join("; "));
        }
        csv_row(cells.into_iter().chain(csv_end(event, "", "")))
    } else if app.output.is_json() {
        json!({ "event": event, "complete": reasons.is_empty(), "reasons": reasons }).to_string()
    } else {
        format!(
            "\n{} {heading}{}",
            now(),
            String::from_iter(reasons.iter().map(|it| format!("\n  - {}", one_line(it))))
        )
    })
}

fn csv_end(event: &str, changes: &str, receipt: &str) -> [String; 3] {
    [event, changes, receipt].map(str::to_owned)
}

fn now() -> String {
    present::time(&SystemTime::now().into())
}

fn words(differences: &[i32]) -> String {
    present::differences(differences, Compared::Watch)
}

fn to_json(update: &Update) -> Value {
    let changes = Vec::from_iter(update.changes.iter().map(json::to_value));
    let traveller = screen::traveller_json(&update.screened);
    json!({ "event": "changed", "changes": changes, "traveller": traveller, "receipt": update.receipt })
}

/// The traveller's verdict, each change, and the present candidates.
fn text(lists: &[Manifest], update: &Update) -> String {
    let found = &update.screened;
    let (verdict, position) = (screen::words(found.outcome(), None), screen::position(lists, found));
    let mut lines = vec![format!("{} CHANGED [{position} {}]: {verdict}", now(), found.traveller.name())];
    lines.extend(update.changes.iter().map(|it| format!("  {}: alert {}", words(&it.differences), it.alert_id)));
    lines.extend(screen::caveats(found).map(|it| format!("  {it}")));
    lines.push(format!("  receipt {}", present::receipt(&update.receipt)));
    let lines = String::from_iter(lines.iter().map(|it| format!("\n{}", one_line(it))));
    format!("{lines}\n{}", screen::candidates(lists, found))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_end_is_a_future_time_or_a_duration() {
        let hours = |text| until(text).unwrap().duration_since(SystemTime::now()).unwrap().as_secs_f64() / 3600.0;
        assert_eq!([hours("9h").round(), hours("2d").round()], [9.0, 48.0]);
        assert!(until("2999-01-01T10:00:00Z").is_ok());
        for (text, cause) in [("2001-01-01", "future"), ("never", "future"), ("soon", "duration"), ("-1h", "duration")]
        {
            assert!(until(text).unwrap_err().contains(cause), "{text}");
        }
    }
}
