//! `alertctl sync`: makes one source in the store equal to a published list.
//!
//! 1. `list` reads all files into a temporary file. A corrupt file stops the run before anything is written.
//! 2. `plan` compares the list with an export of the source. Each stored alert carries the digest of its entry.
//! 3. `apply` writes additions and updates first, and removals last.
//! 4. The source's record has the unwritten entries as a gap meanwhile, and then the complete sync.
//!
//! A run keeps no state of its own, so an interrupted one can be repeated.

mod apply;
mod list;
mod loss;
mod plan;
mod record;
mod repair;
mod report;
mod target;

use std::path::PathBuf;

use alert_client::pb;
use alert_formats::lists::Destination;
use clap::Args;

use self::{
    list::List,
    plan::Plan,
    record::{Missing, Record},
    report::Report,
    target::Target,
};
use crate::{
    App, arguments,
    command::{import::tables::Tables, sources, undo},
    exit::{Exit, Failure},
    output::say,
    preview::Total,
};

/// Clocks and time zones differ, so a list may be dated up to a day ahead.
const DATE_AHEAD_SECONDS_MAX: i64 = 86_400;

/// Up to this many writes are previewed, to find those that the store holds back.
const TRIAL_WRITES_MAX: usize = 256;

/// Arguments of `sync`.
#[derive(Args)]
pub struct Sync {
    /// The whole list: the UK Sanctions List, the UN Consolidated List, INTERPOL notices, FollowTheMoney, or files that
    /// `import` reads. Several files make one list. "-" for standard input.
    #[arg(required = true)]
    files: Vec<PathBuf>,
    /// The source system that the list replaces, such as UK-SANCTIONS, UN-SANCTIONS or INTERPOL-RED.
    #[arg(long, value_name = "NAME", value_parser = source_name)]
    source: String,
    /// Print the difference; change nothing.
    #[arg(long)]
    dry_run: bool,
    /// The files are only a part of the list: add and update, but remove nothing.
    #[arg(long)]
    partial: bool,
    /// The share of the source's alerts, documents or dates that may be removed without --yes. One always may.
    #[arg(long, value_name = "PERCENT", default_value_t = 10, value_parser = clap::value_parser!(u8).range(..=100))]
    max_removed: u8,
    /// The age at which searches report the source as out of date, such as 36h, or "never"; default: as before, or 7d.
    #[arg(long, value_name = "AGE", value_parser = sources::max_age)]
    max_age: Option<prost_types::Duration>,
    /// The list's date; default: the date in the file, if it has one.
    #[arg(long, value_name = "DATE", value_parser = arguments::time)]
    list_date: Option<prost_types::Timestamp>,
    /// Accept a list that is older than the one in the store.
    #[arg(long)]
    allow_older: bool,
    /// Make new alerts for entries whose alerts have expired.
    #[arg(long)]
    revive_expired: bool,
    #[command(flatten)]
    decoding: crate::input::Decoding,
    #[command(flatten)]
    tables: Tables,
}

fn source_name(text: &str) -> Result<String, String> {
    if text.eq_ignore_ascii_case(alert_client::Gap::INITIAL_LOAD) {
        return Err("this name is reserved for `sources loaded`".to_owned());
    }
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_./:+".contains(&byte);
    let is_valid = (1..=alert_base::limits::CODE_BYTES_MAX).contains(&text.len()) && text.bytes().all(is_plain);
    if is_valid { Ok(text.to_owned()) } else { Err("use 1 to 64 letters, digits or - _ . / : +".to_owned()) }
}

/// The list is refused as a whole.
fn refused(message: impl std::fmt::Display) -> Failure {
    Failure { exit: Exit::Partial, message: format!("{message}\nNothing was changed.") }
}

pub async fn run(app: &App, arguments: Sync) -> Result<Exit, Failure> {
    let (client, run_id) = app.client.with_new_run();
    let app = &App { client, ..app.clone() };
    let (encoding, layout) = (arguments.decoding.encoding, arguments.tables.layout.clone().unwrap_or_default());
    let options = arguments.tables.options(app).await?;
    let (_, authority) = options.owner.clone().ok_or_else(|| Failure::usage("sync needs a bureau's certificate"))?;
    let destination = destination(app, &arguments.source, authority, options.today).await?;
    let record = Record::read(app, &destination).await?;
    let mut report = Report::new(&destination.source, arguments.dry_run);
    let read = || List::read(&arguments.files, encoding, &destination, options, &layout, &mut report);
    let mut list = tokio::task::block_in_place(read)?;
    list.date = arguments.list_date.or(list.date);
    if arguments.partial {
        list.is_excerpt = true;
        list.partial = Some("--partial was given".to_owned());
    }
    let latest_seconds = jiff::Timestamp::now().as_second() + DATE_AHEAD_SECONDS_MAX;
    if let Some(date) = list.date.filter(|date| date.seconds > latest_seconds) {
        return Err(refused(format!("the list is dated {}, in the future: pass --list-date", sources::day(&date))));
    }

    let mut plan = Plan::new(app, &destination, &mut list).await?;
    let before = record.before.as_ref();
    let recorded_date = before.and_then(|record| record.last_sync?.list_date);
    if let Some(cause) = plan.older(&list, recorded_date).filter(|_| !arguments.allow_older) {
        return Err(refused(format!("{cause}: get the current list, or pass --allow-older")));
    }
    if let Some(loss) = plan.loss.beyond(arguments.max_removed).filter(|_| !app.yes) {
        return Err(refused(format!("{loss}: check the file, then pass --yes")));
    }
    let allowed = |count: usize| (count * usize::from(arguments.max_removed) / 100).max(1).min(count.saturating_sub(1));
    let (gone, held) = (plan.gone.len(), plan.held.len() - plan.of_others.len());
    let is_too_many = gone > allowed(held) && arguments.max_removed < 100 && !app.yes;
    let too_many = || format!("{gone} of {held} alerts would be removed: check the file, then pass --yes");
    // A replayed delta would remove entries that have been listed again since.
    let is_undated = list.is_delta && list.date.is_none() && gone > 0 && !app.yes;
    let undated = || "the delta has no date, so it may be an old one: pass --list-date or --yes".to_owned();
    report.incomplete =
        list.partial.clone().or_else(|| is_too_many.then(too_many)).or_else(|| is_undated.then(undated));
    report.describe(&list, &plan);
    if report.incomplete.is_some() {
        report.kept =
            std::mem::take(&mut plan.gone).into_iter().map(|held| plan.held[held].key.reference.clone()).collect();
    }
    report.kept.extend(plan.of_others.iter().map(|held| plan.held[*held].key.reference.clone()));
    report.of_others = plan.of_others.len();

    let is_idle = plan.writes.is_empty() && plan.gone.is_empty();
    let apply = async |preview: Option<&Total>, report: &mut Report| {
        let target = Target { client: &app.client, preview };
        apply::apply(target, &destination, &list, &plan, arguments.revive_expired, report).await?;
        Ok::<_, Failure>(preview.and_then(Total::take).or_else(|| is_idle.then(Default::default)))
    };
    if !arguments.dry_run {
        app.guard_run(async |total| apply(Some(&total), &mut Report::quiet()).await).await?;
    }

    // Until a first sync is complete, its entries count as not stored.
    let is_whole = !list.is_delta && !list.is_excerpt;
    let is_first = is_whole && record.is_new();
    if is_first && !arguments.dry_run && !list.entries.is_empty() {
        let mut all = Missing::default();
        list.entries.iter().for_each(|entry| all.add(entry.slot.read(&list.file).ok()));
        record.put_gap(&all, true, None).await?;
    }
    let step = pb::SyncStep { list_hash: list.hash(), ..Default::default() };
    if record.records_steps && !arguments.dry_run {
        // Entries that are held back come up at every sync, and must not open a gap each time.
        let mut trial = Report::quiet();
        if !is_first && plan.writes.len() <= TRIAL_WRITES_MAX && plan.writes.iter().any(|it| it.held.is_none()) {
            apply(Some(&Total::default()), &mut trial).await?;
        }
        let mut pending = Missing::default();
        let entries = plan.writes.iter().map(|write| &list.entries[write.entry]);
        for entry in entries.filter(|it| !is_first && !trial.ended.contains(&it.reference)) {
            pending.add(entry.slot.read(&list.file).ok());
        }
        record.put_step(step, &pending).await?;
    }
    if arguments.dry_run {
        app.show_run(apply(Some(&Total::default()), &mut report).await?).await;
    } else if let Err(failure) = apply(None, &mut report).await {
        let exit = if failure.exit == Exit::Unknown { Exit::Unavailable } else { failure.exit };
        return Err(Failure {
            exit,
            message: format!("{failure}\nThe sync was interrupted. It is safe to run it again. Its run is {run_id}."),
        });
    }
    let entries = if list.is_delta { held + report.count(report::Change::Added) } else { report.entries };
    if report.incomplete.is_none() && report.rejected > allowed(entries) {
        report.incomplete = Some(format!("{} of {entries} entries were rejected", report.rejected));
    }
    // A delta keeps a source current, but cannot show that it was ever complete.
    let is_complete =
        report.incomplete.is_none() && (!list.is_delta || before.is_some_and(|it| it.synced_at.is_some()));
    if list.hides_rows || is_first && !is_complete && (list.entries.is_empty() || list.is_truncated) {
        report.missing.add(None);
    }
    if !arguments.dry_run {
        let missing = report.missing.count;
        let mut sync =
            is_complete.then_some(pb::SourceSync { list_date: list.date, entries: entries as u64, rejected: missing });
        if let Some(sync) = sync.as_mut().filter(|_| list.is_delta) {
            sync.entries -= report.count(report::Change::Cancelled) as u64;
            sync.list_date = sync.list_date.or(recorded_date);
        }
        // Only a whole list can show that the earlier rejections are fixed.
        let replace = is_whole && list.partial.is_none() && (is_complete || is_first);
        if missing > 0 || is_complete {
            record.put_gap(&report.missing, replace, sync).await?;
        }
        report.is_recorded = is_complete;
        let (is_whole, is_delta) = (is_whole && list.partial.is_none(), list.is_delta && report.incomplete.is_none());
        record.put_step(pb::SyncStep { has_ended: true, is_whole, is_delta, ..step }, &Missing::default()).await?;
        if before.is_none() && !is_first && missing == 0 && !record.records_steps {
            say(format_args!(
                "warning: searches will NOT report that {} is out of date, because it has had no complete sync: \
                 sync the whole list, or finalise the upgrade",
                destination.source
            ));
        } else if let Some(max_age) = arguments.max_age {
            record.put_max_age(max_age).await?;
        }
    }
    report.print(app.output)?;
    if !arguments.dry_run {
        undo::advise(app, &run_id).await;
    }
    let needs_review = !report.hidden.is_empty() || !report.maybe_renumbered.is_empty();
    Ok(if report.incomplete.is_some() || report.rejected > 0 || needs_review { Exit::Partial } else { Exit::Ok })
}

async fn destination(
    app: &App,
    source: &str,
    authority: String,
    today: alert_base::time::CivilDate,
) -> Result<Destination, Failure> {
    let (code_lists, minimum_fields) = Default::default();
    let mut destination = Destination { source: source.to_owned(), authority, code_lists, minimum_fields, today };
    for kind in [pb::RuleKind::CodeLists, pb::RuleKind::MinimumFields] {
        let response = app.client.rules(pb::GetRulesRequest { kind: kind.into(), ..Default::default() }).await?;
        match response.rules.and_then(|document| document.rules) {
            Some(pb::rules::Rules::CodeLists(lists)) => destination.code_lists = lists,
            Some(pb::rules::Rules::MinimumFields(rules)) => destination.minimum_fields = rules,
            _ => {}
        }
    }
    match destination.code("source-system", source) {
        Some(known) => destination.source = known.value.clone(),
        None => {
            say(format_args!("warning: the code list \"source-system\" does not have {source}; check the spelling"))
        }
    }
    Ok(destination)
}
