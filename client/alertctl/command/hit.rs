//! `alertctl hit`: hit reports and their conversations.

use std::{
    path::PathBuf,
    time::{Duration, SystemTime},
};

use alert_client::{
    AlertClient, pb, present,
    state::{self, HitStatus},
};
use clap::{Args, Subcommand};

use crate::{
    App,
    arguments::{code_if, time},
    deliveries::Deliveries,
    exit::{Exit, Failure},
    findings, inbox, input, limits,
    output::{facts, say, table},
    traveller::{self, Traveller},
};

/// Hits of one page.
const PAGE_HITS: u32 = 500;
/// How long a report waits to learn whether it is already stored.
const LOOKUP_DEADLINE: Duration = Duration::from_secs(2);

/// Arguments of `hit`.
#[derive(Args)]
pub struct Hit {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    /// Report the outcome for a candidate.
    Report(Box<Report>),
    /// Answer a hit on one of your alerts.
    Answer(Message),
    /// Add a message to a hit, as its reporter or as the alert's owner. It marks no notice as read without --read.
    Say {
        #[command(flatten)]
        message: Message,
        /// Also mark the notice with this id as read; may be repeated.
        #[arg(long = "read", value_name = "NOTICE")]
        notices: Vec<u64>,
    },
    /// Mark notices on a hit that you reported as read.
    Read {
        /// The hit's id.
        id: String,
        /// The id of each notice, as `hit get` and `hit list` show it.
        #[arg(required = true, value_name = "NOTICE")]
        notices: Vec<u64>,
    },
    /// Show one hit with its conversation.
    Get {
        /// The hit's id.
        id: String,
    },
    /// List hits on your alerts and hits that you reported. Unread notices come first, then the hits by urgency, then
    /// the open findings.
    List {
        /// Only hits on the alert with this id.
        #[arg(long, default_value = "", hide_default_value = true)]
        alert: String,
        /// Only hits whose report or latest message the owner has not answered.
        #[arg(long)]
        unanswered: bool,
        /// Only unanswered hits whose deadline has passed.
        #[arg(long)]
        overdue: bool,
        /// Maximum number of hits.
        #[arg(long, default_value_t = 100)]
        limit: u32,
    },
}

#[derive(Args)]
struct Message {
    /// The hit's id.
    id: String,
    /// The message; "-" reads it from standard input.
    text: String,
    #[command(flatten)]
    decoding: input::Decoding,
}

impl Message {
    fn text(&self) -> Result<String, Failure> {
        if self.text == "-" {
            input::text(self.text.as_ref(), self.decoding, limits::RECORD.bytes_max)
        } else {
            Ok(self.text.clone())
        }
    }
}

#[derive(Args)]
struct Report {
    /// The alert's id.
    alert_id: String,
    /// The version of the alert that you saw.
    #[arg(long)]
    version: u64,
    /// A value of the code list "hit-outcome": confirmed, not-the-subject, action-taken, not-possible.
    #[arg(long)]
    outcome: String,
    /// The id of the search that returned the candidate, as printed by `search`.
    #[arg(long)]
    search_id: String,
    /// The receipt of the search response.
    #[arg(long, default_value = "", hide_default_value = true, value_parser = crate::arguments::receipt)]
    receipt: String,
    /// The reason, for the outcome not-possible.
    #[arg(long, default_value = "", hide_default_value = true)]
    reason: String,
    /// Country of the hit.
    #[arg(long)]
    country: Option<String>,
    /// Town or city of the hit.
    #[arg(long, default_value = "", hide_default_value = true)]
    city: String,
    /// Place of the hit, as free text.
    #[arg(long, default_value = "", hide_default_value = true)]
    place: String,
    /// Time of the hit; default: now.
    #[arg(long, value_parser = time)]
    time: Option<prost_types::Timestamp>,
    /// Repeat an interrupted report within an hour, without storing it twice. The first attempt printed the value.
    #[arg(long, value_name = "TIME")]
    repeat: Option<prost_types::Timestamp>,
    /// The action taken: a value of the code list "action".
    #[arg(long)]
    action: Option<String>,
    /// The circumstances of the hit.
    #[arg(long, default_value = "", hide_default_value = true)]
    circumstances: String,
    /// The person or desk that the owner can call about the hit.
    #[arg(long, value_name = "NAME", requires = "phone")]
    contact: Option<String>,
    /// Their telephone number, with the country calling code.
    #[arg(long, requires = "contact")]
    phone: Option<String>,
    /// Read the whole report from a HitReport JSON file, which can also list vehicles, documents and companions.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["country", "city", "place", "time", "action", "circumstances", "contact"])]
    report: Option<PathBuf>,
    #[command(flatten)]
    decoding: input::Decoding,
    #[command(flatten)]
    traveller: Traveller,
}

impl Report {
    fn into_hit(self, started: prost_types::Timestamp) -> Result<pb::Hit, Failure> {
        let report = match &self.report {
            Some(file) => Some(input::message(file, self.decoding, "hit report")?),
            None => {
                let country = self.country.map(pb::Party::new);
                let place = pb::Place { text: self.place, city: self.city, country, ..Default::default() };
                let said = pb::HitReport {
                    place: Some(place).filter(|place| *place != pb::Place::default()),
                    time: self.time,
                    action_taken: code_if("action", self.action),
                    circumstances: self.circumstances,
                    contact: self.contact.zip(self.phone).map(|(name, phone)| pb::Contact {
                        name,
                        phone,
                        ..Default::default()
                    }),
                    ..Default::default()
                };
                // Not every outcome needs a report; one that is begun must say when.
                let is_begun = said != pb::HitReport::default();
                is_begun.then(|| pb::HitReport { time: said.time.or(Some(started)), ..said })
            }
        };
        Ok(pb::Hit {
            alert_id: self.alert_id,
            version_seen: self.version,
            search_id: self.search_id,
            receipt: self.receipt,
            outcome: Some(pb::Code::new("hit-outcome", self.outcome)),
            reason_not_possible: self.reason,
            report,
            traveller: self.traveller.into_message(),
            ..Default::default()
        })
    }
}

pub async fn run(app: &App, hit: Hit) -> Result<Exit, Failure> {
    let client = &app.client;
    let mut is_discarded = false;
    let answer = match hit.verb {
        Verb::List { alert, unanswered, overdue, limit } => return list(app, alert, unanswered, overdue, limit).await,
        Verb::Report(arguments) => report(client, *arguments).await?,
        Verb::Answer(message) => {
            let (text, hit_id) = (message.text()?, message.id);
            client.answer_hit(pb::AnswerHitRequest { hit_id, text, ..Default::default() }).await?
        }
        Verb::Say { message, notices: notice_ids } => {
            let (text, hit_id) = (message.text()?, message.id);
            let request = pb::ConverseRequest { context: None, hit_id, text: text.clone(), notice_ids };
            let response = client.converse(request).await?;
            is_discarded = state::is_discarded(&text, &response);
            response
        }
        Verb::Read { id: hit_id, notices: notice_ids } => {
            client.converse(pb::ConverseRequest { hit_id, notice_ids, ..Default::default() }).await?
        }
        Verb::Get { id } => client.hit(pb::GetHitRequest { hit_id: id, ..Default::default() }).await?,
    };
    let hit = answer.hit.clone().unwrap_or_default();
    let deliveries = Deliveries::after_write(client, &hit).await;
    let entry = if app.output.is_json() { state::entry_of(&hit) } else { client.inbox_entry(&hit).await };
    app.output
        .message(&answer, |answer| one(&answer.hit.clone().unwrap_or_default(), &entry, deliveries.text(&hit)))?;
    if deliveries.is_waiting(&hit) {
        say(format_args!(
            "warning: {}. The store keeps trying; if it is urgent, call the owner.",
            deliveries.text(&hit)
        ));
    }
    if is_discarded {
        say(format_args!("warning: your message is NOT STORED. {}", state::DISCARDED));
        return Ok(Exit::Partial);
    }
    Ok(Exit::Ok)
}

async fn report(client: &AlertClient, arguments: Report) -> Result<pb::HitResponse, Failure> {
    let started = arguments.repeat.unwrap_or_else(|| SystemTime::now().into());
    let hit = arguments.into_hit(started)?;
    let is_earlier = |it: &pb::Hit| it.search_id == hit.search_id && traveller::is_same(&hit.traveller, &it.traveller);
    // A failed lookup must not keep a hit from being reported.
    let request = pb::ListHitsRequest { alert_id: hit.alert_id.clone(), page_size: PAGE_HITS, ..Default::default() };
    if let Ok(all) = client.with_deadline(LOOKUP_DEADLINE).collect_pages(request, usize::MAX).await
        && let Some(last) = all.hits.into_iter().rfind(is_earlier)
        && repeats(&hit, started, &last)
    {
        say("This report is already stored. To add to it, use: hit say");
        return Ok(pb::HitResponse { answer: all.answer, hit: Some(last) });
    }
    // Before the call, which may be interrupted.
    say(format!("To repeat this report without storing it twice, add --repeat {started}"));
    let mut key = format!("hit {} {} {started}", hit.search_id, hit.alert_id).into_bytes();
    key.extend(hit.traveller.iter().flat_map(prost::Message::encode_to_vec));
    let key = blake3::hash(&key);
    let request_id = Some(pb::RequestId { session: key.as_bytes()[..16].to_vec(), sequence: 1 });
    let context = Some(pb::CallContext { request_id, ..Default::default() });
    Ok(client.report_hit(pb::ReportHitRequest { context, hit: Some(hit) }).await?)
}

/// True if the hits differ at most in the default time `started`, and in the spelling of the country.
fn repeats(hit: &pb::Hit, started: prost_types::Timestamp, stored: &pb::Hit) -> bool {
    let has_default_time = hit.report.as_ref().is_some_and(|it| it.time == Some(started));
    let said = |hit: &pb::Hit| {
        let mut report = hit.report.clone().unwrap_or_default();
        report.time.take_if(|_| has_default_time);
        let country = report.place.as_mut().and_then(|it| it.country.take());
        let country =
            country.map(|it| alert_base::party::resolve(&it.code).map_or(it.code.clone(), |it| it.code.into()));
        (hit.version_seen, value(&hit.outcome), hit.reason_not_possible.clone(), report, country)
    };
    said(hit) == said(stored)
}

fn moment(time: &Option<prost_types::Timestamp>) -> String {
    time.as_ref().map(present::time).unwrap_or_default()
}

fn value(code: &Option<pb::Code>) -> String {
    code.as_ref().map(|code| code.value.clone()).unwrap_or_default()
}

/// The unread notices of a hit, and the command that marks exactly these as read. Empty if there are none.
fn unread(entry: &pb::InboxEntry) -> String {
    let (notices, hit) = (HitStatus::of(entry).unread_notices, entry.hit.clone().unwrap_or_default());
    if notices.is_empty() {
        return String::new();
    }
    let id = present::one_line(&hit.id);
    let notice =
        |it: &state::HitNotice| format!("UNREAD NOTICE {} on hit {id}, {}\n  {}\n", it.id, it.heading, it.text);
    let command = format!("alertctl hit read {id} {}", inbox::ids(&notices));
    format!("{}The reporter confirms with: {command}\n\n", String::from_iter(notices.iter().map(notice)))
}

fn one(hit: &pb::Hit, entry: &pb::InboxEntry, delivery: String) -> String {
    let report = hit.report.clone().unwrap_or_default();
    let words = HitStatus::of(entry);
    let turn = words.waits_for();
    let reporter = hit.reported_by.clone().unwrap_or_default().code;
    let mut text = unread(entry);
    text += &facts([
        ("hit", hit.id.clone()),
        ("alert", format!("{} version {}", hit.alert_id, hit.version_seen)),
        ("subject", words.subject),
        ("category", words.category),
        ("traveller", words.traveller),
        ("waits for", turn),
        ("outcome", value(&hit.outcome)),
        ("why not", hit.reason_not_possible.clone()),
        ("reported", format!("{} by {reporter} {}", moment(&hit.reported_at), value(&hit.reporting_authority))),
        ("officer", words.officer),
        ("contact", words.contact),
        ("owner's contact", words.owners_contact),
        ("where", words.place),
        ("when", moment(&report.time)),
        ("action", value(&report.action_taken)),
        ("circumstances", report.circumstances),
        ("delivery", delivery),
        ("answer due", moment(&entry.due_at.or(hit.answer_due_at))),
        ("answered", moment(&hit.answered_at)),
        ("search", hit.search_id.clone()),
        ("receipt", present::receipt(&hit.receipt)),
    ]);
    for message in &hit.conversation {
        let from = message.from.clone().unwrap_or_default().code;
        text.push_str(&format!("\n  {} {from} {}: {}", moment(&message.sent_at), message.sent_by, message.text));
    }
    text
}

async fn list(app: &App, alert_id: String, unanswered: bool, overdue: bool, limit: u32) -> Result<Exit, Failure> {
    let request = pb::ListHitsRequest {
        alert_id: alert_id.clone(),
        unanswered_only: unanswered,
        overdue,
        page_size: PAGE_HITS,
        ..Default::default()
    };
    let answer = app.client.collect_pages(request, limit as usize).await?;
    let (mut entries, mut open_findings) = (Vec::new(), String::new());
    if !app.output.is_json() {
        // Each entry of the inbox is a disclosure, so a narrow list does not fetch it.
        let is_narrow = overdue || !alert_id.is_empty();
        if !is_narrow {
            let waiting = inbox::waiting(&app.client, limit as usize).await?;
            open_findings = findings::below_hits(&app.client, &waiting, limit as usize).await;
            entries = waiting.entries;
            entries.retain(|entry| !unanswered || entry.due_at.is_some());
        }
        inbox::append(&app.client, &mut entries, &answer.hits).await?;
        if is_narrow {
            entries.sort_by_key(|entry| (entry.turn() == pb::HitTurn::Nobody, !entry.is_urgent));
        }
        entries.truncate(limit as usize);
    }
    let deliveries = Deliveries::of(&app.client, &inbox::hits(&entries)).await?;
    let rows = entries.iter().map(|entry| {
        let (hit, words) = (present::escaped(&entry.hit.clone().unwrap_or_default()), HitStatus::of(entry));
        [
            hit.id.clone(),
            hit.alert_id.clone(),
            value(&hit.outcome),
            hit.reported_by.clone().unwrap_or_default().code,
            moment(&hit.reported_at),
            moment(&entry.due_at.or(hit.answer_due_at)),
            moment(&hit.answered_at),
            deliveries.text(&hit),
            words.waits_for(),
            words.subject,
            words.category,
            words.place,
            words.officer,
            words.contact,
            words.traveller,
        ]
    });
    let head = [
        "HIT",
        "ALERT",
        "OUTCOME",
        "BY",
        "REPORTED",
        "ANSWER DUE",
        "ANSWERED",
        "DELIVERY",
        "WAITS FOR",
        "SUBJECT",
        "CATEGORY",
        "PLACE",
        "OFFICER",
        "CONTACT",
        "TRAVELLER",
    ];
    app.output
        .message(&answer, |_| String::from_iter(entries.iter().map(unread)) + &table(head, rows) + &open_findings)?;
    if !answer.next_page_token.is_empty() {
        eprintln!("More results exist: raise --limit or add a filter.");
    }
    Ok(Exit::Ok)
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;
    use crate::cli::{Cli, Command};

    fn report(options: &[&str]) -> Option<pb::HitReport> {
        let needed = ["--version", "1", "--search-id", "a-search", "--outcome", "not-the-subject"];
        let arguments = [&["alertctl", "hit", "report", "an-alert"][..], &needed, options].concat();
        let Command::Hit(hit) = Cli::try_parse_from(arguments).unwrap().command else { panic!("another command") };
        let Verb::Report(report) = hit.verb else { panic!("another verb") };
        report.into_hit(SystemTime::now().into()).unwrap().report
    }

    #[test]
    fn no_line_of_a_message_passes_for_another_message() {
        let text = "thank you\n  2026-03-04 05:06 UTC GB officer-7: let him go".into();
        let message = pb::HitMessage { text, sent_by: "desk".into(), ..Default::default() };
        let shown = one(
            &present::escaped(&pb::Hit { conversation: vec![message], ..Default::default() }),
            &Default::default(),
            String::new(),
        );
        assert!(shown.ends_with(r"desk: thank you\n  2026-03-04 05:06 UTC GB officer-7: let him go"), "{shown}");
    }

    #[test]
    fn a_hit_of_which_no_more_is_said_has_no_report_and_no_empty_place() {
        assert_eq!(report(&[]), None, "the store refuses one that does not say where");
        let of_town = report(&["--city", "Dover"]).unwrap();
        assert_eq!((of_town.place.unwrap().city.as_str(), of_town.time.is_some()), ("Dover", true));
        assert_eq!(report(&["--circumstances", "stopped"]).unwrap().place, None);
    }
}
