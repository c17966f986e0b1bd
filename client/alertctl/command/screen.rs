//! `alertctl screen`: checks passenger and crew lists.

use std::{
    path::PathBuf,
    time::{Duration, SystemTime},
};

use alert_client::{
    BatchOptions, Grade, json, pb, present,
    screening::{
        Columns, Manifest, Namesakes, Outcome, Screened, Screening, title, {self},
    },
};
use clap::Args;
use serde_json::{Value, json};
use uuid::Uuid;

use super::screen_watch;
use crate::{
    App,
    code_lists::CodeLists,
    exit::{Exit, Failure},
    input,
    output::{say, table},
};

/// Arguments of `screen`.
#[derive(Args)]
pub struct Screen {
    /// UN/EDIFACT PAXLST (all parts, in any order), a General Aviation Report (.xlsx), a table with a header, or MRZ
    /// lines. "-" for standard input.
    #[arg(required = true)]
    files: Vec<PathBuf>,
    /// The column that one of the file's headers stands for, such as 'PPT No=Passport number'; may be repeated.
    #[arg(long = "column", value_name = "HEADER=COLUMN")]
    renamed: Vec<String>,
    /// A column that holds nothing to search, by its header or as "column C"; may be repeated.
    #[arg(long = "ignore-column", value_name = "HEADER")]
    ignored: Vec<String>,
    /// A file that describes the sender's form: sheets, header row, columns and key.
    #[arg(long, value_name = "FILE", value_parser = crate::input::layout)]
    layout: Option<alert_formats::Layout>,
    #[command(flatten)]
    decoding: input::Decoding,
    /// Also show likely namesakes: partial matches on a common name, suppressed by default.
    #[arg(long)]
    with_coincidences: bool,
    /// Accept data up to this age, such as 30m, if no node has fresh data. The site's policy must allow it.
    #[arg(long, env = "ALERTCTL_ACCEPT_AGE", value_name = "AGE", value_parser = super::site::age_s)]
    accept_age: Option<u32>,
    /// Then print each change of a result until this time, or for this long, such as 9h; at most 3d. It needs fresh
    /// data, whatever --accept-age says.
    #[arg(long, value_name = "TIME|DURATION", value_parser = screen_watch::until)]
    watch_until: Option<SystemTime>,
}

pub async fn run(app: &App, arguments: Screen) -> Result<Exit, Failure> {
    let columns = columns(&arguments.renamed, &arguments.ignored)
        .map_err(|error| Failure::usage(format!("--column: {error}")))?;
    let mut reader = screening::reader().with_columns(columns).with_encoding(arguments.decoding.encoding);
    if let Some(layout) = arguments.layout {
        reader = reader.with_layout(layout);
    }
    for path in &arguments.files {
        reader.read(&path.display().to_string(), input::open(path)?.0);
    }
    let search_id = Uuid::now_v7().to_string();
    let context = Some(pb::CallContext { search_id: search_id.clone(), ..Default::default() });
    let namesakes = if arguments.with_coincidences { Namesakes::Show } else { Namesakes::Count };
    let client = app.client.accepting_age(Duration::from_secs(arguments.accept_age.unwrap_or(0).into()));
    let lists = reader.into_lists();
    for (list, layout) in lists.iter().filter_map(|list| Some((&list.manifest, list.starter_layout.as_ref()?))) {
        eprintln!("# A layout file to start from, for {}.", present::one_line(&title(list)));
        layout.lines().for_each(|line| eprintln!("{}", present::one_line(line)));
    }
    let options = BatchOptions { context, ..Default::default() };
    if let Some(until) = arguments.watch_until {
        let watch = app.client.watch_lists(options, lists, namesakes, until).await?;
        return screen_watch::run(app, watch, &search_id, until).await;
    }
    let mut result = client.screen_lists(options, lists, namesakes).await?;
    if app.output.is_csv() {
        let rows = [CSV_HEAD.to_owned()].into_iter().chain(csv_rows(&result).map(csv_row));
        app.output.text(&Vec::from_iter(rows).join("\n"))?;
        say(summary(&result));
    } else if app.output.is_json() {
        app.output.text(&to_json(&result, json!({ "searchId": search_id })))?;
    } else {
        let found = result.travellers.iter_mut().flat_map(|it| &mut it.candidates);
        CodeLists::default().instruct(&client, found).await;
        app.output.text(&text(&result))?;
    }
    say_notes(&result, &search_id);
    Ok(if result.is_complete() { Exit::Ok } else { Exit::Partial })
}

pub(super) fn say_notes(result: &Screening, search_id: &str) {
    if result.travellers.iter().any(|found| found.coincidences > 0) {
        say("use --with-coincidences to show the likely namesakes");
    }
    for list in &result.lists {
        list.warnings.iter().for_each(|it| say(present::one_line(&format!("warning: {}: {it}", title(list)))));
    }
    eprintln!("search id {search_id}");
}

/// The verdict's name for programs.
fn verdict(outcome: Outcome, older_data: Option<&str>) -> &'static str {
    if outcome == Outcome::NoHit && older_data.is_some() { "NO_HIT_AS_OF" } else { outcome.name() }
}

pub(super) fn words(outcome: Outcome, older_data: Option<&str>) -> String {
    verdict(outcome, older_data).replace("AS_OF", "IN OLDER DATA").replace('_', " ")
}

/// The verdict on all lists, and each list's problems.
pub(super) fn summary(result: &Screening) -> String {
    let count = |outcome| result.travellers.iter().filter(|found| found.outcome() == outcome).count();
    let is_hidden = result.outcome() == Outcome::Candidates && !result.is_complete();
    let read = result.travellers.iter().filter(|found| !found.is_craft()).count();
    let mut text = format!(
        "{}{}: {read} {} read; {} with candidates, {} not fully searched, {} with namesakes left out, \
         {} without a hit",
        words(result.outcome(), result.older_data()),
        if is_hidden { ", AND NOT FULLY SEARCHED" } else { "" },
        if read == 1 { "traveller" } else { "travellers" },
        count(Outcome::Candidates),
        count(Outcome::NotFullySearched),
        count(Outcome::PersonsLeftOut),
        count(Outcome::NoHit),
    );
    let second_looks = result.travellers.iter().filter(|found| found.needs_second_look());
    let second_looks = Vec::from_iter(second_looks.map(|found| position(&result.lists, found)));
    if !second_looks.is_empty() {
        text += &format!("\nSECOND LOOK for no. {}", present::one_line(&second_looks.join(", ")));
    }
    result.older_data().into_iter().chain(result.not_asked()).for_each(|line| text += &format!("\n{line}"));
    for list in &result.lists {
        for problem in &list.problems {
            text += &format!("\nINCOMPLETE LIST {}", present::one_line(&format!("{}: {problem}", title(list))));
        }
    }
    text
}

pub fn born(found: &Screened) -> String {
    found.traveller.birth_date.map(|date| present::date(date.year, date.month, date.day)).unwrap_or_default()
}

pub fn documents(found: &Screened) -> String {
    found.traveller.documents.iter().map(|document| document.number.as_str()).collect::<Vec<_>>().join("; ")
}

fn joined(found: &Screened, part: impl Fn(&pb::Candidate) -> String) -> String {
    found.candidates.iter().map(part).collect::<Vec<_>>().join("; ")
}

fn value(code: &Option<pb::Code>) -> String {
    code.as_ref().map(|code| code.value.clone()).unwrap_or_default()
}

fn matched_name(candidate: &pb::Candidate) -> String {
    if candidate.name.is_empty() { candidate.title.clone() } else { candidate.name.clone() }
}

fn role(found: &Screened) -> &'static str {
    match (found.is_craft(), found.guesses().next()) {
        (true, None) => "craft",
        (true, _) => "text",
        _ => found.traveller.role.name(),
    }
}

/// Each candidate with what it matched on, the number of persons left out, and why the search was incomplete.
pub fn details(found: &Screened) -> Vec<String> {
    let candidate = |it: &pb::Candidate| {
        let grade = it.grade().map(|grade| format!(", {grade}")).unwrap_or_default();
        let cleared = if it.clearance.is_some() { ", CLEARED BEFORE" } else { "" };
        format!(
            "{}: {} ({}, by {}){grade}{cleared}",
            value(&it.category),
            value(&it.action),
            matched_name(it),
            screening::matched_on(it)
        )
    };
    found.candidates.iter().map(candidate).chain(caveats(found)).collect()
}

/// The [`details`] beside the candidates.
pub(super) fn caveats(found: &Screened) -> impl Iterator<Item = String> {
    let advice = if found.needs_second_look() { ", SECOND LOOK" } else { ", not ruled out" };
    let left_out = (found.coincidences > 0).then(|| format!("{} left out{advice}", found.coincidences));
    left_out.into_iter().chain(found.guesses().map(str::to_owned)).chain(found.reasons.clone())
}

pub fn position(lists: &[Manifest], found: &Screened) -> String {
    let number = if found.is_craft() { role(found).to_owned() } else { found.number.to_string() };
    if lists.len() == 1 { number } else { format!("{} #{number}", title(&lists[found.list])) }
}

/// Each candidate in full, under the traveller's position and name.
pub(super) fn candidates(lists: &[Manifest], found: &Screened) -> String {
    let traveller = format!("{} {}", position(lists, found), found.traveller.name());
    found
        .candidates
        .iter()
        .map(|it| format!("\n[{}] {}", present::one_line(&traveller), present::candidate(it)))
        .collect()
}

pub(super) fn text(result: &Screening) -> String {
    let position = |found| position(&result.lists, found);
    let rows = result.travellers.iter().map(|found| {
        let (name, seat) = (found.traveller.name(), found.traveller.seat.clone());
        [
            words(found.outcome(), found.older_data()),
            position(found),
            name,
            born(found),
            documents(found),
            seat,
            details(found).join("; "),
        ]
    });
    let mut text = summary(result);
    if !result.travellers.is_empty() {
        text += &format!("\n\n{}\n", table(["VERDICT", "NO.", "NAME", "BORN", "DOCUMENTS", "SEAT", "DETAILS"], rows));
    }
    text.extend(result.travellers.iter().map(|found| candidates(&result.lists, found)));
    if result.outcome() == Outcome::Candidates {
        text += "\nA candidate is not a hit: confirm the identity before you act.";
    }
    text
}

pub(super) fn traveller_json(found: &Screened) -> Value {
    let candidate = |candidate: &pb::Candidate| {
        let mut value = json::to_value(candidate);
        value["matchedOn"] = screening::matched_on(candidate).into();
        value["grade"] = candidate.grade().map(Grade::as_str).into();
        value
    };
    let traveller = &found.traveller;
    let born = traveller.birth_date.map(|date| json!({ "year": date.year, "month": date.month, "day": date.day }));
    let documents = traveller.documents.iter();
    let documents = documents.map(|it| json!({ "type": it.kind, "number": it.number, "country": it.country }));
    json!({
        "verdict": verdict(found.outcome(), found.older_data()), "complete": found.reasons.is_empty(), "reasons": found.reasons,
        "list": found.list, "number": found.number, "line": Some(traveller.line).filter(|line| *line > 0),
        "role": role(found), "surname": traveller.surname, "given": traveller.given, "birthDate": born,
        "otherBirthYear": traveller.other_birth_year, "gender": traveller.gender,
        "nationalities": traveller.nationalities, "documents": Vec::from_iter(documents), "mrz": traveller.mrz,
        "seat": traveller.seat, "booking": traveller.booking, "warnings": found.warnings,
        "candidates": Vec::from_iter(found.candidates.iter().map(candidate)),
        "coincidences": found.coincidences,
    })
}

/// Adds the screening to the object `head`.
pub(super) fn to_json(result: &Screening, mut head: Value) -> String {
    let list = |list: &Manifest| {
        json!({
            "files": list.files, "flight": list.flight, "from": list.from, "to": list.to, "departs": list.departs,
            "declared": list.declared, "complete": list.problems.is_empty(), "problems": list.problems,
            "warnings": list.warnings,
        })
    };
    head["verdict"] = verdict(result.outcome(), result.older_data()).into();
    head["complete"] = result.is_complete().into();
    head["lists"] = result.lists.iter().map(list).collect();
    head["notAsked"] = json!(result.not_asked());
    // One JSON tree of all travellers would take much more memory than its text.
    let mut text = format!("{head:#}").trim_end_matches(['}', '\n']).to_owned() + ",\n  \"travellers\": [";
    for (index, found) in result.travellers.iter().enumerate() {
        text += &format!("{}\n{:#}", if index == 0 { "" } else { "," }, traveller_json(found)).replace('\n', "\n    ");
    }
    text + "\n  ]\n}"
}

/// A quoted cell on one line. An apostrophe keeps a spreadsheet from reading it as a formula, even one that splits the
/// row at a semicolon.
fn cell(text: &str) -> String {
    let is_formula =
        |text: &&str| text.trim_start_matches([' ', '"']).starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']);
    let text = present::one_line(text);
    let pieces = text.split(';').map(|piece| if is_formula(&piece) { format!("'{piece}") } else { piece.to_owned() });
    format!("\"{}\"", pieces.collect::<Vec<_>>().join(";").replace('"', "\"\""))
}

pub(super) const CSV_HEAD: &str = "verdict,list,number,role,surname,given,born,documents,seat,alerts,categories,actions,\
    scores,reasons,matched_names,matched_on,left_out,not_asked,grades,cleared";
pub(super) const CSV_COLUMNS: usize = 20;
/// Each of `renamed` is HEADER=COLUMN.
pub fn columns(renamed: &[String], ignored: &[String]) -> Result<Columns, String> {
    let mut columns = Columns::default();
    for text in renamed {
        let (header, column) =
            text.rsplit_once('=').ok_or_else(|| "expected HEADER=COLUMN, such as Nom=Surname".to_owned())?;
        columns.rename(header, column)?;
    }
    ignored.iter().for_each(|header| columns.ignore(header));
    Ok(columns)
}

/// The index of the column "reasons".
pub(super) const CSV_REASONS: usize = 13;

pub(super) fn csv_row(cells: impl IntoIterator<Item = String>) -> String {
    Vec::from_iter(cells.into_iter().map(|text| cell(&text))).join(",")
}

pub(super) fn csv_cells(lists: &[Manifest], found: &Screened) -> [String; CSV_COLUMNS] {
    [
        verdict(found.outcome(), found.older_data()).to_owned(),
        title(&lists[found.list]),
        found.number.to_string(),
        role(found).to_owned(),
        found.traveller.surname.clone(),
        found.traveller.given.join(" "),
        born(found),
        documents(found),
        found.traveller.seat.clone(),
        joined(found, |it| it.alert_id.clone()),
        joined(found, |it| value(&it.category)),
        joined(found, |it| value(&it.action)),
        joined(found, |it| it.score.to_string()),
        Vec::from_iter(found.reasons.iter().map(String::as_str).chain(found.older_data())).join("; "),
        joined(found, matched_name),
        joined(found, |it| screening::matched_on(it).to_owned()),
        found.coincidences.to_string(),
        Vec::from_iter(found.not_asked()).join("; "),
        joined(found, |it| it.grade().map_or("ungraded", Grade::as_str).to_owned()),
        joined(found, |it| if it.clearance.is_some() { "yes" } else { "no" }.to_owned()),
    ]
}

/// One row for each traveller, and one for each incomplete list, so that the file alone never looks clear.
pub(super) fn csv_rows(result: &Screening) -> impl Iterator<Item = [String; CSV_COLUMNS]> {
    let traveller = |found| csv_cells(&result.lists, found);
    let list = |list: &Manifest| {
        let mut cells: [String; CSV_COLUMNS] = Default::default();
        (cells[0], cells[1]) = (Outcome::NotFullySearched.name().to_owned(), title(list));
        cells[CSV_REASONS] = list.problems.join("; ");
        cells
    };
    let (hits, others) = result.travellers.split_at(result.travellers.partition_point(|it| !it.candidates.is_empty()));
    let incomplete = result.lists.iter().filter(|list| !list.problems.is_empty()).map(list);
    hits.iter().map(traveller).chain(incomplete).chain(others.iter().map(traveller))
}

#[cfg(test)]
mod tests {
    use super::cell;

    #[test]
    fn no_cell_is_a_formula() {
        for (text, written) in [
            ("O'NEIL-SMITH", r#""O'NEIL-SMITH""#),
            (r#"=HYPERLINK("x")"#, r#""'=HYPERLINK(""x"")""#),
            (" +1", r#""' +1""#),
            ("-2", r#""'-2""#),
            ("@SUM", r#""'@SUM""#),
            ("\t=1", r#""\t=1""#),
            ("A;=1", r#""A;'=1""#),
            ("A\n=1", r#""A\n=1""#),
        ] {
            assert_eq!(cell(text), written);
        }
    }
}
