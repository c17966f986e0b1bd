//! `alertctl subject-access`: the alerts on one person, who saw them, and the searches for that person.
//!
//! The report is built from allow-lists, and says nothing that depends on a restricted alert. All else goes to a second
//! file, which is written even if it is empty.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::DirBuilder,
    io::Write,
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
};

use alert_audit::{Subject, Word, completeness::GapKind};
use alert_base::{
    audit::Question,
    time::{field_ms, iso_text},
};
use alert_client::json::to_value;
use alert_proto::v1 as pb;
use clap::Args;
use futures::StreamExt;
use serde_json::{Value, json};

use super::audit::{
    copy::{Archives, LogCopy},
    coverage::Coverage,
    query::Query,
};
use crate::{
    App,
    exit::{Exit, Failure},
    files,
    output::{facts, say},
};

const NOT_SEARCHED: [&str; 6] = [
    "erased alerts, and ended alerts whose history has been purged",
    "alerts that are held only by a partner's live source",
    "mentions in free text, attachments and hit reports, except a traveller's document number",
    "the findings of a port's second check",
    "earlier versions with the same identities and objects as a later one",
    "searches that found no alert, under another spelling or date of birth, or by one forename",
];

/// Arguments of `subject-access`.
#[derive(Args)]
pub struct SubjectAccess {
    /// The person's full name, surname last; repeat it for other names and spellings.
    #[arg(long, requires = "born", required_unless_present = "number")]
    name: Vec<String>,
    /// The full date of birth.
    #[arg(long, requires = "name")]
    born: Option<pb::PartialDate>,
    /// A number of the person, such as that of a passport; may be repeated.
    #[arg(long)]
    number: Vec<String>,
    /// The directory for report.json and restricted.json.
    #[arg(long, value_name = "DIRECTORY")]
    to: PathBuf,

    /// Also list likely namesakes in restricted.json.
    #[arg(long)]
    with_coincidences: bool,
    #[command(flatten)]
    archives: Archives,
}

/// The lists of one file.
#[derive(Default)]
struct Part {
    alerts: Vec<Value>,
    accesses: Vec<Value>,
    searches: Vec<Value>,
    /// The hits in which the person is the traveller. Each names another person's alert, so all are restricted.
    hits: Option<Vec<Value>>,
}

struct Inquiry<'a> {
    app: &'a App,
    asked: &'a SubjectAccess,
    copies: Vec<LogCopy>,
    report: Part,
    restricted: Part,
    coverage: Coverage,
}

pub async fn run(app: &App, asked: SubjectAccess) -> Result<Exit, Failure> {
    if app.client.defaults().only_node.is_some() {
        return Err(Failure::usage("a subject access request needs the logs of all nodes; leave out --node"));
    }
    let paths = ["report.json", "restricted.json"].map(|name| asked.to.join(name));
    if let Some(path) = paths.iter().find(|path| path.exists()) {
        return Err(Failure::usage(format!("{} exists; choose another directory", path.display())));
    }
    DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(&asked.to)
        .map_err(|error| Failure::usage(format!("{}: {error}", asked.to.display())))?;
    let found = asked.scan(app).await?;
    let mut inquiry = Inquiry {
        app,
        asked: &asked,
        copies: asked.archives.open(Some(app)).await?,
        report: Part::default(),
        restricted: Part { hits: Some(found.hits.iter().map(to_value).collect()), ..Part::default() },
        coverage: Coverage::default(),
    };
    let mut alerts = BTreeMap::new();
    for held in &found.alerts {
        *alerts.entry(inquiry.add_alert(held)).or_default() |= held.restricted_because.is_empty();
    }
    for (alert_id, is_open) in alerts {
        inquiry.add_accesses(alert_id.clone(), is_open).await?;
        inquiry.add_hits(alert_id).await?;
    }
    inquiry.add_searches().await?;

    let Inquiry { report, restricted, coverage, .. } = inquiry;
    let assessment = coverage.assess();
    let is_complete = found.incomplete.is_empty() && assessment.is_complete();
    let subject = json!({ "names": asked.name, "born": asked.born.map(|date| format!("{:04}-{:02}-{:02}", date.year(), date.month(), date.day())), "numbers": asked.number });
    let mut stated = json!({ "complete": is_complete, "incomplete": found.incomplete, "notSearched": NOT_SEARCHED });
    coverage.add_to(&mut stated);
    // An earlier id belongs to a restricted alert, and an acceptance has an auditor's name and words.
    let open_gaps = assessment.gaps.iter().filter(|(gap, _)| gap.kind != GapKind::EarlierId);
    let mut stated_openly = stated.clone();
    stated_openly["missing"] = open_gaps.map(|(gap, _)| to_value(&pb::AuditGap::from(gap.clone()))).collect();
    stated_openly.as_object_mut().map(|keys| keys.remove("accepted"));
    let parts = [(&report, &stated_openly), (&restricted, &stated)];
    for (path, (Part { alerts, accesses, searches, hits }, stated)) in paths.iter().zip(parts).rev() {
        let mut content = json!({ "subject": subject, "alerts": alerts, "accesses": accesses, "searches": searches, "coverage": stated });
        if let Some(hits) = hits {
            content["hits"] = json!(hits);
        }
        write(path, &content)?;
    }
    let counts = |part: &Part| json!({ "alerts": part.alerts.len(), "accesses": part.accesses.len(), "searches": part.searches.len() });
    let line = |part: &Part, path: &Path| {
        format!(
            "{}: {} alerts, {} accesses, {} searches",
            path.display(),
            part.alerts.len(),
            part.accesses.len(),
            part.searches.len()
        )
    };
    let summary = json!({ "report": counts(&report), "restricted": counts(&restricted), "hitsAsTraveller": found.hits.len(), "scanned": found.scanned, "coincidences": found.coincidences, "coverage": stated });
    app.output.value(&summary, || {
        facts([
            ("report", line(&report, &paths[0])),
            ("needs a decision", line(&restricted, &paths[1])),
            ("hits as traveller", found.hits.len().to_string()),
            ("alerts read", found.scanned.to_string()),
            ("not searched", NOT_SEARCHED.join("; ")),
        ])
    })?;
    if found.coincidences > 0 {
        say(format_args!(
            "{} likely namesakes were left out; use --with-coincidences to list them",
            found.coincidences
        ));
    }
    found.incomplete.iter().for_each(|why| say(format_args!("MISSING: {why}")));
    let exit = coverage.report(app.output);
    Ok(if found.incomplete.is_empty() { exit } else { Exit::Partial })
}

fn write(path: &Path, value: &Value) -> Result<(), Failure> {
    let written = files::private().write(true).create_new(true).open(path).and_then(|mut file| {
        file.write_all(format!("{value:#}\n").as_bytes())?;
        file.sync_all()
    });
    written.map_err(|error| Failure::failed(format!("{}: {error}", path.display())))
}

impl SubjectAccess {
    /// The sum of all pages.
    async fn scan(&self, app: &App) -> Result<pb::SubjectAccessResponse, Failure> {
        let person = |name: &String| pb::PersonQuery {
            names: vec![name.clone()],
            birth_date: self.born,
            with_coincidences: self.with_coincidences,
            ..Default::default()
        };
        let persons = self.name.iter().map(|name| pb::Query { person: Some(person(name)), ..Default::default() });
        let numbers = self.number.iter().map(|number| pb::Query { any_number: number.clone(), ..Default::default() });
        let request = pb::SubjectAccessRequest { queries: persons.chain(numbers).collect(), ..Default::default() };
        let (mut pages, mut all) = (app.client.pages(request), pb::SubjectAccessResponse::default());
        while let Some(page) = pages.next().await.transpose()? {
            all.alerts.extend(page.alerts);
            all.hits.extend(page.hits);
            all.scanned += page.scanned;
            all.coincidences += page.coincidences;
            all.incomplete.extend(page.incomplete);
            all.incomplete.extend(
                page.answer.filter(|it| it.without_quorum).map(|_| "the alerts were read without a quorum".into()),
            );
        }
        all.incomplete.sort();
        all.incomplete.dedup();
        Ok(all)
    }

    /// Each pair of words of each name, and its last word alone, because a search may leave out the others.
    fn word_sets(&self) -> BTreeSet<Vec<String>> {
        let mut sets = BTreeSet::new();
        for words in self.name.iter().map(|name| Word::split(name)) {
            for (place, first) in words.iter().enumerate() {
                sets.extend(words[place + 1..].iter().map(|second| vec![first.clone(), second.clone()]));
            }
            sets.extend(words.last().map(|last| vec![last.clone()]));
        }
        sets
    }
}

impl Inquiry<'_> {
    async fn find(&mut self, filter: pb::AuditFilter, mut visit: impl FnMut(pb::AuditRecord)) -> Result<(), Failure> {
        let request = pb::FindAuditRequest { filter: Some(filter), ..Default::default() };
        let query = Query {
            request,
            archives: self.copies.clone(),
            skipped: self.coverage.unreachable.clone(),
            receipt: None,
            is_part: true,
        };
        self.coverage.merge(
            query
                .run(Some(self.app), |record| {
                    visit(record);
                    Ok(())
                })
                .await?,
        );
        Ok(())
    }

    /// Returns its id.
    fn add_alert(&mut self, held: &pb::HeldAlert) -> String {
        let (record, is_open) =
            (to_value(&held.record.clone().unwrap_or_default()), held.restricted_because.is_empty());
        let (info, alert, core) = (&record["info"], &record["alert"], &record["alert"]["core"]);
        let alert_id = info["id"].as_str().unwrap_or_default().to_owned();
        if is_open {
            self.report.alerts.push(json!({
                "id": alert_id,
                "state": info["state"],
                "createdAt": info["createdAt"],
                "changedAt": info["changedAt"],
                "owner": core["owner"]["authority"]["value"],
                "category": core["category"]["value"],
                "reason": core["reason"]["value"],
                "identities": alert["identities"]["identities"],
                "objects": alert["objects"]["objects"],
            }));
        }
        // The rest of an open alert has notes and instructions for officers.
        let because = if is_open { json!(["full-record"]) } else { json!(held.restricted_because) };
        self.restricted
            .alerts
            .push(json!({ "id": alert_id, "because": because, "version": held.matched_version, "record": record }));
        alert_id
    }

    /// Hit reports name other persons, so they are restricted.
    async fn add_hits(&mut self, alert_id: String) -> Result<(), Failure> {
        let request = pb::SubjectHitsRequest { alert_id: alert_id.clone(), ..Default::default() };
        let (mut pages, mut hits) = (self.app.client.pages(request), Vec::new());
        while let Some(page) = pages.next().await {
            hits.extend(to_value(&page?)["hits"].as_array().into_iter().flatten().cloned());
        }
        if let Some(alert) = self.restricted.alerts.iter_mut().find(|it| it["id"] == alert_id && !hits.is_empty()) {
            alert["hits"] = hits.into();
        }
        Ok(())
    }

    async fn add_accesses(&mut self, alert_id: String, is_open: bool) -> Result<(), Failure> {
        let mut accesses = Vec::new();
        self.find(pb::AuditFilter { alert_id: alert_id.clone(), ..Default::default() }, |record| {
            // Both tell of another alert, which may be covert.
            let is_direct = record.operation != "check-duplicates"
                && record.disclosed.iter().any(|it| it.alert_id == alert_id && it.what != "link");
            let mut row = row(&record);
            row["alertId"] = alert_id.as_str().into();
            accesses.push((is_open && is_direct, row));
        })
        .await?;
        accesses.into_iter().for_each(|(is_open, row)| self.part(is_open).accesses.push(row));
        Ok(())
    }

    /// A search by name without a full date of birth may have been for a namesake, so it is restricted.
    async fn add_searches(&mut self) -> Result<(), Failure> {
        let mut searches = BTreeMap::new();
        let mut add = |record: &pb::AuditRecord, is_certain: bool| {
            searches.entry((field_ms(&record.at), Question::of(record))).or_insert_with(|| (false, row(record))).0 |=
                is_certain;
        };
        for number in &self.asked.number {
            self.find(pb::AuditFilter { number: number.clone(), ..Default::default() }, |record| add(&record, true))
                .await?;
        }
        let born = self.asked.born.and_then(|date| Some([date.year?, date.month?, date.day?])).unwrap_or_default();
        let own_words = Vec::from_iter(self.asked.name.iter().flat_map(|name| Word::with_parts(name)));
        for words in self.asked.word_sets() {
            let (filter, wanted) = (
                pb::AuditFilter { name: words.join(" "), ..Default::default() },
                Subject { spellings: Word::all(&words.join(" ")), ..Subject::default() },
            );
            self.find(filter, |record| {
                for query in
                    Subject::asked_in(&record).iter().filter(|it| it.contains(&wanted) && it.may_be_born_on(born))
                {
                    // A twin shares the date and some of the names.
                    let is_own = query.spellings.iter().all(|word| word.is_among(&own_words));
                    if is_own || query.born.is_some() || words.len() > 1 {
                        add(&record, is_own && query.born.is_some() && query.words.len() > 1);
                    }
                }
            })
            .await?;
        }
        searches.into_values().for_each(|(is_certain, row)| self.part(is_certain).searches.push(row));
        Ok(())
    }

    fn part(&mut self, is_open: bool) -> &mut Part {
        if is_open { &mut self.report } else { &mut self.restricted }
    }
}

/// Who called, when and for what purpose. It has no results, no free text and no other person's query.
fn row(record: &pb::AuditRecord) -> Value {
    let (caller, context) = (record.caller.clone().unwrap_or_default(), record.context.clone().unwrap_or_default());
    let mut row = json!({
        "at": field_ms(&record.at).map(iso_text),
        "country": caller.country.unwrap_or_default().code,
        "authority": caller.authority,
        "officer": context.officer_ref,
        "purpose": context.purpose.unwrap_or_default().value,
        "operation": record.operation,
        "outcome": record.outcome,
    });
    if !record.officer_verified_by.is_empty() {
        row["officerVerifiedBy"] = record.officer_verified_by.clone().into();
    }
    row
}
