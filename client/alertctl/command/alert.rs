//! `alertctl get`, `list` and `history`.

use alert_client::{json, pb, present};
use clap::{Args, ValueEnum};

use crate::{
    App,
    arguments::time,
    code_lists::CodeLists,
    countries,
    exit::{Exit, Failure},
    output::{say, shortened, table},
};

/// Records of one page.
pub const PAGE_RECORDS: u32 = 500;
/// Most characters of a subject in a list.
const SUBJECT_CHARACTERS_MAX: usize = 100;

/// Arguments of `get`.
#[derive(Args)]
pub struct Get {
    /// The alert's id; SOURCE:ID for a candidate of a live source.
    #[arg(required_unless_present = "reference", conflicts_with_all = ["reference", "source", "owner", "authority"])]
    id: Option<String>,
    /// Fetch the alert by its owner's reference instead of its id.
    #[arg(long)]
    reference: Option<String>,
    /// The source system, if several alerts have the reference.
    #[arg(long, requires = "reference")]
    source: Option<String>,
    /// The owner's country or organisation, if several alerts have the reference.
    #[arg(long, requires = "reference")]
    owner: Option<String>,
    /// The owner's authority, if several alerts have the reference.
    #[arg(long, requires = "reference")]
    authority: Option<String>,
    /// Also show the alert's links.
    #[arg(long)]
    links: bool,
}

pub async fn get(app: &App, arguments: Get) -> Result<Exit, Failure> {
    let Get { id, reference, source, owner, authority, links } = arguments;
    let reference = reference.map(|reference| pb::AlertReference {
        reference,
        system: source.unwrap_or_default(),
        owner: owner.map(pb::Party::new),
        authority: authority.unwrap_or_default(),
    });
    let request =
        pb::GetRequest { alert_id: id.unwrap_or_default(), reference, with_links: links, ..Default::default() };
    let mut answer = app.client.get(request).await.map_err(|error| {
        let is_about_id = error.faults.iter().any(|fault| fault.field_path == "alert_id");
        let mut failure = Failure::from(error);
        if is_about_id {
            failure.message.push_str("\nTo fetch an alert by its owner's reference, use: get --reference REFERENCE");
        }
        failure
    })?;
    let mut recipients = Vec::new();
    if !app.output.is_json() {
        CodeLists::default().instruct_record(&app.client, &mut answer.record).await;
        // Only the alert's bureau gets every section.
        if let Some(info) =
            answer.record.as_ref().filter(|it| it.sections_withheld.is_empty()).and_then(|it| it.info.as_ref())
        {
            recipients = super::sharing::recipients(app, &info.id).await;
        }
    }
    app.output.message(&answer, |answer| {
        let record = answer.record.iter().map(present::record);
        let recipients = recipients.iter().map(|line| format!("  partner     {line}\n"));
        record.chain(answer.links.iter().map(present::link)).chain(recipients).collect()
    })?;
    Ok(Exit::Ok)
}

/// Alert filters. An alert must match all that are given.
#[derive(Args, Clone, Default)]
pub struct Filter {
    /// Category; may be given several times.
    #[arg(long = "category")]
    categories: Vec<String>,
    /// Object class; may be given several times.
    #[arg(long = "class")]
    classes: Vec<String>,
    /// Owner's country or organisation, by code or name; may be given several times.
    #[arg(long = "owner")]
    owners: Vec<String>,
    /// State; may be given several times.
    #[arg(long = "state", value_enum, ignore_case = true)]
    states: Vec<State>,
    /// Source system; may be given several times.
    #[arg(long = "source")]
    sources: Vec<String>,
    /// Only alerts that expire before this time.
    #[arg(long, value_parser = time)]
    expires_before: Option<prost_types::Timestamp>,
}

/// A state by its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum State {
    Draft,
    PendingReview,
    Waiting,
    Scheduled,
    Active,
    Expired,
    Deleted,
}

impl Filter {
    /// Names the owners' countries on standard error.
    pub fn echo(&self) {
        self.owners.iter().filter_map(|owner| countries::echo("owner", owner)).for_each(say);
    }

    pub fn to_pb(&self) -> pb::AlertFilter {
        let codes = |list: &str, values: &[String]| values.iter().map(|value| pb::Code::new(list, value)).collect();
        let state = |state: &State| match state {
            State::Draft => pb::AlertState::Draft,
            State::PendingReview => pb::AlertState::PendingReview,
            State::Waiting => pb::AlertState::Waiting,
            State::Scheduled => pb::AlertState::Scheduled,
            State::Active => pb::AlertState::Active,
            State::Expired => pb::AlertState::Expired,
            State::Deleted => pb::AlertState::Deleted,
        };
        pb::AlertFilter {
            categories: codes("category", &self.categories),
            object_classes: codes("object-class", &self.classes),
            owners: self.owners.iter().map(pb::Party::new).collect(),
            states: self.states.iter().map(|given| state(given) as i32).collect(),
            sources: self.sources.clone(),
            expires_before: self.expires_before,
        }
    }
}

/// Arguments of `list`.
#[derive(Args)]
pub struct List {
    #[command(flatten)]
    filter: Filter,
    /// Maximum number of alerts.
    #[arg(long, default_value_t = 100)]
    limit: u32,
}

pub async fn list(app: &App, arguments: List) -> Result<Exit, Failure> {
    arguments.filter.echo();
    let request =
        pb::ListRequest { filter: Some(arguments.filter.to_pb()), page_size: PAGE_RECORDS, ..Default::default() };
    alerts(app, app.client.collect_pages(request, arguments.limit as usize).await?)
}

/// Shows a list of alerts.
pub fn alerts(app: &App, answer: pb::ListResponse) -> Result<Exit, Failure> {
    app.output.message(&answer, |answer| {
        // Scripts read columns by position, so new ones go last.
        let head = ["ID", "VERSION", "STATE", "CATEGORY", "OWNER", "SOURCE", "EXPIRES", "AUTHORITY", "SUBJECT"];
        table(head, answer.records.iter().map(row))
    })?;
    if !answer.next_page_token.is_empty() {
        eprintln!("More results exist: raise --limit or add a filter.");
    }
    Ok(Exit::Ok)
}

fn row(record: &pb::AlertRecord) -> [String; 9] {
    let info = record.info.clone().unwrap_or_default();
    let alert = record.alert.clone().unwrap_or_default();
    let subject = shortened(&present::subject(&alert), SUBJECT_CHARACTERS_MAX);
    let core = alert.core.unwrap_or_default();
    let owner = core.owner.unwrap_or_default();
    let source = core.source.unwrap_or_default();
    let expires = alert.lifecycle.and_then(|life| life.expires_at);
    [
        info.id.clone(),
        info.version.to_string(),
        state_name(info.state()),
        core.category.map(|category| category.value).unwrap_or_default(),
        owner.party.unwrap_or_default().code,
        format!("{} {}", source.system, source.reference).trim().to_owned(),
        expires.as_ref().map(present::time).unwrap_or_default(),
        owner.authority.unwrap_or_default().value,
        subject,
    ]
}

/// "pending review" for `ALERT_STATE_PENDING_REVIEW`.
pub fn state_name(state: pb::AlertState) -> String {
    state.as_str_name().trim_start_matches("ALERT_STATE_").replace('_', " ").to_lowercase()
}

/// Arguments of `history`.
#[derive(Args)]
pub struct History {
    /// The alert's id.
    id: String,
    /// Show every version in full instead of one line each.
    #[arg(long)]
    full: bool,
}

pub async fn history(app: &App, arguments: History) -> Result<Exit, Failure> {
    let request = pb::HistoryRequest { alert_id: arguments.id, page_size: PAGE_RECORDS, ..Default::default() };
    let whole = app.client.collect_pages(request, usize::MAX).await?;
    if arguments.full && !app.output.is_json() {
        for entry in &present::escaped(&whole).entries {
            let record = entry.record.as_ref().map(present::record).unwrap_or_default();
            app.output.text(&format!("{} by {}\n{record}", entry.change, entry.changed_by))?;
        }
        return Ok(Exit::Ok);
    }
    app.output.message(&whole, |whole| {
        let rows = whole.entries.iter().map(|entry| {
            let info = entry.record.as_ref().and_then(|record| record.info.clone()).unwrap_or_default();
            [
                info.version.to_string(),
                info.changed_at.as_ref().map(present::time).unwrap_or_default(),
                entry.change.clone(),
                state_name(info.state()),
                entry.changed_by.clone(),
            ]
        });
        table(["VERSION", "CHANGED", "CHANGE", "STATE", "BY"], rows)
    })?;
    Ok(Exit::Ok)
}

/// One alert as a line of an export, which `import` takes back.
pub fn line(record: &pb::AlertRecord) -> Option<String> {
    record.alert.as_ref().map(json::to_string)
}
