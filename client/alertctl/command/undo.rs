//! `alertctl undo`.

use std::collections::HashMap;

use alert_client::{
    json,
    pb::{self, UndoStatus},
    present,
};
use clap::Args;
use indicatif::ProgressBar;

use super::{open_hits, revert};
use crate::{
    App,
    exit::{Exit, Failure},
    output::{facts, say, table},
    preview::{self, Total},
};

/// Arguments of `undo`.
#[derive(Args)]
pub struct Undo {
    /// The id that the import or sync has printed. Without it, the runs that can be undone are listed.
    run: Option<String>,
    /// Show what the undo would do; change nothing.
    #[arg(long, requires = "run")]
    dry_run: bool,
}

/// `None` if the run has changed no alert.
pub async fn find(app: &App, id: &str) -> Result<Option<pb::Run>, Failure> {
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Linearizable.into(), ..Default::default() });
    let request = pb::ListRunsRequest { run_id: id.into(), read, ..Default::default() };
    Ok(app.client.runs(request).await?.runs.pop())
}

/// Says how to undo a run that has ended. Returns the number of alerts whose subject it has changed.
pub async fn advise(app: &App, id: &str) -> u64 {
    let Ok(Some(run)) = find(app, id).await else { return 0 };
    let count = run.counts.unwrap_or_default().changed_subjects;
    if count > 0 {
        say(format_args!(
            "warning: the subject of {count} alerts has changed; to see them: alertctl undo {id} --dry-run"
        ));
    }
    say(format_args!("To undo this run: alertctl undo {id}"));
    count
}

fn runs_table(runs: &[pb::Run]) -> String {
    let row = |it: &pb::Run| {
        let pb::ChangeCounts { created, overwritten, cancelled, .. } = it.counts.unwrap_or_default();
        let [created, overwritten, cancelled, undone] =
            [created, overwritten, cancelled, it.undone].map(|it| it.to_string());
        let [started, kept] = [it.started_at, it.kept_until].map(|it| present::time(&it.unwrap_or_default()));
        [
            it.id.clone(),
            started,
            it.source.clone(),
            created,
            overwritten,
            cancelled,
            undone,
            kept,
            it.started_by.clone(),
        ]
    };
    table(
        ["RUN", "STARTED", "SOURCE", "CREATED", "OVERWRITTEN", "CANCELLED", "UNDONE", "KEPT UNTIL", "BY"],
        runs.iter().map(row),
    )
}

pub async fn run(app: &App, Undo { run, dry_run }: Undo) -> Result<Exit, Failure> {
    let all = app.client.collect_pages(pb::ListRunsRequest::default(), usize::MAX).await?;
    let Some(run_id) = run else {
        return app.output.message(&all, |all| runs_table(&all.runs)).map(|()| Exit::Ok);
    };
    let (runs, found) = (&all.runs, all.runs.iter().position(|it| it.id.eq_ignore_ascii_case(&run_id)));
    for later in
        found.iter().flat_map(|at| runs[..*at].iter().filter(|it| it.source == runs[*at].source && it.undone == 0))
    {
        say(format_args!(
            "warning: run {} came later. If its file repeats lines of this run, they are undone too: import or sync it again.",
            later.id
        ));
    }
    if found.is_some() {
        open_hits::describe_undo(app, &run_id).await.iter().for_each(say);
    }
    if let Some(run) = found.map(|at| all.runs[at].clone()).filter(|_| !dry_run) {
        app.confirm(&format!(
            "{}\nThis cancels the alerts that the run created, and returns the others to their earlier content.",
            runs_table(&[run])
        ))?;
    }
    let mut tally = Tally::default();
    loop {
        let before = tally.cancelled + tally.restored;
        tally.pass(app, &run_id, dry_run).await.map_err(|failure| match failure.exit {
            Exit::Unknown | Exit::Unavailable => Failure {
                exit: Exit::Unavailable,
                message: format!("{failure}\nThe undo was interrupted. Run it again: it resumes."),
            },
            _ => failure,
        })?;
        tally.already = tally.already.saturating_sub(before);
        // A child comes back only after its parent.
        if dry_run
            || before == tally.cancelled + tally.restored
            || tally.listed.iter().all(|it| it.status() != UndoStatus::Refused)
        {
            break;
        }
    }
    let ids = Vec::from_iter(tally.listed.iter().map(|it| it.alert_id.clone()));
    // The undo is done, so its result is shown in any case.
    let described = revert::before_run(app, &run_id, &ids).await.unwrap_or_else(|failure| {
        say(format_args!("warning: failed to fetch the references and subjects; run the undo again: {failure}"));
        Vec::new()
    });
    tally.print(app, &described)?;
    if dry_run {
        preview::show(tally.preview.take());
        say("Dry run: nothing was changed.");
    }
    Ok(if tally.listed.is_empty() { Exit::Ok } else { Exit::Partial })
}

#[derive(Default)]
struct Tally {
    cancelled: u64,
    restored: u64,
    already: u64,
    /// The alerts that are not as they were before the run.
    listed: Vec<pb::UndoOutcome>,
    preview: Total,
}

impl Tally {
    async fn pass(&mut self, app: &App, run_id: &str, is_dry_run: bool) -> Result<(), Failure> {
        let (mut page_token, progress) = (Vec::new(), ProgressBar::new_spinner());
        (self.already, self.listed) = Default::default();
        loop {
            let run_id = run_id.to_owned();
            let page = match is_dry_run {
                true => {
                    app.client.preview_undo(pb::PreviewUndoRequest { run_id, page_token, ..Default::default() }).await?
                }
                false => app.client.undo(pb::UndoRequest { context: None, run_id, page_token }).await?,
            };
            self.preview.add(page.preview);
            progress.inc(page.outcomes.len() as u64);
            progress.set_message(format!("{} alerts", progress.position()));
            for outcome in page.outcomes {
                match outcome.status() {
                    UndoStatus::Cancelled => self.cancelled += 1,
                    UndoStatus::Restored => self.restored += 1,
                    UndoStatus::AlreadyUndone => self.already += 1,
                    _ => {}
                }
                self.listed.extend(problem(&outcome).map(|_| outcome));
            }
            page_token = page.next_page_token;
            if page_token.is_empty() {
                return Ok(());
            }
        }
    }

    fn print(&self, app: &App, described: &[pb::AlertBeforeRun]) -> Result<(), Failure> {
        let Self { cancelled, restored, already, listed, .. } = self;
        let described: HashMap<_, _> = described.iter().map(|it| (&it.alert_id, it)).collect();
        let remedy = |outcome: &pb::UndoOutcome| {
            revert::remedy(described.get(&outcome.alert_id).filter(|_| outcome.status() == UndoStatus::ChangedSince)?)
        };
        let to_check = Vec::from_iter(listed.iter().map(|outcome| {
            let mut value = json::to_value(outcome);
            if let Some(alert) = described.get(&outcome.alert_id) {
                value["reference"] = alert.reference.as_str().into();
                value["subject"] = alert.subject.as_str().into();
                value["subjectBefore"] = alert.subject_before.as_str().into();
                value["command"] = remedy(outcome).into();
            }
            value
        }));
        let value = serde_json::json!({ "cancelled": cancelled, "restored": restored, "alreadyUndone": already, "toCheck": to_check });
        app.output.value(&value, || {
            let counts = [
                ("cancelled", *cancelled),
                ("restored", *restored),
                ("already undone", *already),
                ("to check", listed.len() as u64),
            ];
            let paragraph = |outcome: &pb::UndoOutcome| {
                let problem = problem(outcome).unwrap_or_default();
                let mut lines = vec![format!("{}  {}", outcome.alert_id, present::one_line(&problem))];
                lines.extend(described.get(&outcome.alert_id).map(|alert| revert::describe(alert)));
                let is_cancelled =
                    described.get(&outcome.alert_id).is_some_and(|it| it.state() == pb::AlertState::Deleted);
                let purpose =
                    if is_cancelled { "it was CANCELLED since; to revive it" } else { "to undo the later changes too" };
                lines.extend(remedy(outcome).map(|command| format!("{purpose}: {command}")));
                lines.join("\n    ")
            };
            let details = Vec::from_iter(listed.iter().map(paragraph)).join("\n");
            format!("{}\n\n{details}", facts(counts.map(|(what, count)| (what, count.to_string()))))
        })
    }
}

fn problem(outcome: &pb::UndoOutcome) -> Option<String> {
    match outcome.status() {
        UndoStatus::ChangedSince => Some("not undone: it was changed since".into()),
        UndoStatus::Erased => Some("not undone: it or its history was erased".into()),
        UndoStatus::Refused | UndoStatus::Unspecified => Some(format!("not undone: {}", outcome.problem)),
        _ => (!outcome.problem.is_empty()).then(|| format!("restored, but {}", outcome.problem)),
    }
}
