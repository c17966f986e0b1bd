//! `alertctl import`. An invalid record does not stop it, and running it again adds nothing twice.
//!
//! A thread reads the file and sends the alerts to the cluster (`reader`). This task takes the records in the file's
//! order, waits for the outcome of each, and reports it (`tally`, `rejects`).

mod check;
mod envelope;
mod reader;
pub mod record;
mod rejects;
mod repeats;
mod resume;
pub mod tables;
mod tally;

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    sync::Arc,
};

use alert_client::{Error, codes, pb};
use clap::Args;
use futures::{StreamExt, stream::BoxStream};
use indicatif::{ProgressBar, ProgressStyle};

use tokio_stream::wrappers::ReceiverStream;

use self::{
    reader::{Reading, Stop},
    rejects::Rejects,
    resume::Resume,
    tally::Tally,
};
use crate::{
    App,
    command::undo,
    exit::{Exit, Failure},
    input,
    output::say,
    preview::Total,
};

/// Codes of rejections that depend on the caller or on the stored alerts. They do not show that the file is wrong.
/// `INVALID` comes from the state machine, for example for an alert that has ended.
const STATE_CODES: &[&str] = &[
    codes::NOT_OWNER,
    codes::DUPLICATE_SOURCE,
    codes::OLDER_SOURCE,
    codes::VERSION_CONFLICT,
    codes::WRONG_STATE,
    codes::ALREADY_EXISTS,
    codes::NOT_FOUND,
    codes::LIMIT_REACHED,
    alert_base::fault::HELD_BACK,
    alert_base::fault::MAYBE_RENUMBERED,
    "INVALID",
];

/// Arguments of `import`.
#[derive(Args)]
pub struct Import {
    /// JSON alerts (one per line, an array, or pretty-printed), CSV, an Excel workbook (.xlsx) or a corrected rejects
    /// file. It may be compressed with gzip. "-" for standard input.
    file: PathBuf,
    /// File for rejected records and their reasons; default: FILE.rejected.ndjson, or none with --check.
    #[arg(long, value_name = "FILE")]
    rejected: Option<PathBuf>,
    /// Print every error and warning, and what the import would change; store nothing.
    #[arg(long)]
    check: bool,
    /// Continue even if the first 100 records are all invalid.
    #[arg(long)]
    keep_going: bool,
    /// Let a record without a source version replace an earlier one of the file that has the same reference.
    #[arg(long)]
    last_wins: bool,
    #[command(flatten)]
    decoding: input::Decoding,
    #[command(flatten)]
    tables: tables::Tables,
}

pub async fn run(app: &App, arguments: Import) -> Result<Exit, Failure> {
    let name = arguments.file.display().to_string();
    let mut rejects = Rejects::new(&arguments.file, arguments.rejected, arguments.check)?;
    let (file, size) = input::open(&arguments.file)?;
    let progress = bar(size);
    let mut settings = reader::Settings {
        checkpoint: Default::default(),
        encoding: arguments.decoding.encoding,
        layout: arguments.tables.layout.clone().unwrap_or_default(),
        tables: arguments.tables.options(app).await?,
        last_wins: arguments.last_wins,
        stops_early: !arguments.keep_going,
    };
    let mut resume = None;
    if !arguments.check {
        let tables =
            alert_formats::alerts::Options { today: alert_base::time::civil_date(0), ..settings.tables.clone() };
        resume = Resume::open(
            app,
            &arguments.file,
            &format!("{:?}", (tables, &settings.layout, settings.encoding, settings.last_wins)),
        )
        .await;
        settings.checkpoint = resume.as_ref().map(|it| it.found.clone()).unwrap_or_default();
    }
    // A pipe cannot be read twice.
    if !arguments.check && !input::is_stdin(&arguments.file) && arguments.file.is_file() {
        app.guard_run(async |total| preview_file(app, &arguments.file, settings.clone(), total).await).await?;
        progress.reset();
    }
    let (client, run_id) = resume.as_mut().map_or_else(|| app.client.with_new_run(), |it| it.run(&app.client));
    let ((mut reading, alerts), total) = (Reading::start(file, settings, progress.clone()), Arc::<Total>::default());
    let stream = if arguments.check {
        check::outcomes(&app.client, alerts, total.clone())
    } else {
        client.import(ReceiverStream::new(alerts)).boxed()
    };
    let outcomes = Outcomes { stream, early: BTreeMap::new() };
    let mut tally = Tally::new(arguments.check, progress.clone());
    let followed = follow(&mut reading, outcomes, &mut tally, &mut rejects, &mut resume).await;
    let failure = match followed {
        Ok(()) => reading.finish().await.err().map(|stop| stopped(&name, &stop, tally.records())),
        Err(failure) if arguments.check => Some(failure),
        Err(failure) => Some(Failure {
            exit: if failure.exit == Exit::Unknown { Exit::Unavailable } else { failure.exit },
            message: format!("{failure}\nThe import was interrupted. Run it again: nothing is added twice."),
        }),
    };
    progress.finish_and_clear();
    let rejected_file = rejects.finish(failure.is_none())?;
    resume.filter(|_| failure.is_none()).into_iter().for_each(Resume::finish);
    if failure.is_none() && tally.records() == 0 {
        tally.note(&format!("{name}: the file is empty: it has no alerts"));
    }
    // A file that is refused as a whole gets one line. A program gets its JSON in any case.
    if failure.is_none() || tally.records() > 0 || app.output.is_json() {
        tally.report(app.output, rejected_file.as_deref())?;
    }
    let mut needs_review = !arguments.check && tally.has_held_back();
    if arguments.check && tally.has_accepted() {
        app.show_run(total.take()).await;
    } else if tally.has_accepted() && failure.as_ref().is_none_or(|it| it.exit != Exit::Unavailable) {
        // As a sync counts "too many". A file that reuses another's references replaces nearly every subject.
        let changed = undo::advise(app, &run_id).await;
        if changed > (tally.records() / 10).max(1) && !app.yes && !app.is_attended() {
            say("Searches no longer find those alerts' former subjects. Undo the run, or pass --yes if that is meant.");
            needs_review = true;
        }
    }
    match failure {
        Some(failure) => Err(failure),
        None if tally.has_rejected() || needs_review => Ok(Exit::Partial),
        None => Ok(Exit::Ok),
    }
}

/// Reads the file once without reporting on its records, which the import then does.
async fn preview_file(
    app: &App,
    path: &Path,
    settings: reader::Settings,
    total: Arc<Total>,
) -> Result<Option<pb::Preview>, Failure> {
    let (file, size) = input::open(path)?;
    let progress = bar(size).with_message("preview");
    let (mut reading, alerts) =
        Reading::start(file, reader::Settings { stops_early: false, ..settings }, progress.clone());
    let mut outcomes = Outcomes { stream: check::outcomes(&app.client, alerts, total.clone()), early: BTreeMap::new() };
    while let Some(event) = reading.next().await {
        if let reader::Event::Record(pending) = event
            && let Some(number) = pending.sent_as
        {
            outcomes.take(number).await?;
        }
    }
    progress.finish_and_clear();
    Ok(total.take())
}

async fn follow(
    reading: &mut Reading,
    mut outcomes: Outcomes,
    tally: &mut Tally,
    rejects: &mut Rejects,
    resume: &mut Option<Resume>,
) -> Result<(), Failure> {
    while let Some(event) = reading.next().await {
        let mut pending = match event {
            reader::Event::Note(note) => {
                tally.note(&note);
                continue;
            }
            reader::Event::Record(pending) => pending,
        };
        let outcome = match pending.sent_as {
            Some(number) => outcomes.take(number).await?,
            None if pending.is_stored => {
                pb::ImportOutcome { status: pb::ImportStatus::Unchanged.into(), ..Default::default() }
            }
            None => pb::ImportOutcome { status: pb::ImportStatus::Rejected.into(), ..Default::default() },
        };
        resume.iter_mut().for_each(|resume| resume.note(&outcome));
        let is_accepted = tally.add(&mut pending.record, outcome)?;
        if !is_accepted {
            rejects.add(&pending.record)?;
        }
        reading.settle(is_accepted || pending.record.faults.iter().any(|fault| STATE_CODES.contains(&&*fault.code)));
    }
    // Lets the stream end normally.
    outcomes.stream.next().await.transpose()?;
    Ok(())
}

fn stopped(name: &str, stop: &Stop, records: u64) -> Failure {
    let exit = match stop {
        Stop::Unreadable(alert_formats::Error::Io(_)) | Stop::Abandoned => Exit::Failed,
        // Scripts get one code for wrong content, whether single records or the whole file are rejected.
        Stop::Unreadable(_) | Stop::AllRejected => Exit::Partial,
        Stop::SetOnJson(_) => Exit::Usage,
    };
    let message = match stop {
        Stop::Unreadable(error) if records == 0 => format!("{name}: {error}"),
        Stop::Unreadable(error) => format!("{name}: {error}\nOnly the {records} records before this point were read."),
        Stop::AllRejected => format!(
            "{name}: stopped, because the first {records} records were all rejected: correct the file, or pass \
             --keep-going"
        ),
        Stop::Abandoned => format!("{name}: the cluster ended the import before the end of the file"),
        Stop::SetOnJson(place) => format!(
            "{name}: stopped at {place}, because --set cannot change an alert in JSON: put the value in the alert, and \
             leave out --set"
        ),
    };
    Failure { exit, message }
}

/// The cluster's outcomes, which arrive in any order.
struct Outcomes {
    stream: BoxStream<'static, Result<pb::ImportOutcome, Error>>,
    early: BTreeMap<u64, pb::ImportOutcome>,
}

impl Outcomes {
    async fn take(&mut self, number: u64) -> Result<pb::ImportOutcome, Failure> {
        loop {
            if let Some(outcome) = self.early.remove(&number) {
                return Ok(outcome);
            }
            let outcome =
                self.stream.next().await.ok_or_else(|| Failure::failed("the cluster ended the import early"))??;
            self.early.insert(outcome.line, outcome);
        }
    }
}

fn bar(size: u64) -> ProgressBar {
    let template = if size == 0 {
        "{spinner} {bytes} {msg}"
    } else {
        "{bar:30} {percent:>3} % {bytes}/{total_bytes} {eta:>4} {msg}"
    };
    let style = ProgressStyle::with_template(template).unwrap_or_else(|_| ProgressStyle::default_bar());
    ProgressBar::new(size).with_style(style)
}
