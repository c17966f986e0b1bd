//! `alertctl screen`: checks passenger and crew lists.

use std::path::PathBuf;

use alert_client::{
    BatchOptions, json, pb, present,
    screening::{self, Manifest, Outcome, Screened, Screening},
};
use clap::Args;
use serde_json::{Value, json};
use uuid::Uuid;

use crate::{
    App,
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
}

pub async fn run(app: &App, arguments: Screen) -> Result<Exit, Failure> {
    let mut reader = screening::reader();
    for path in &arguments.files {
        reader.read(&path.display().to_string(), input::open(path)?.0);
    }
    let search_id = Uuid::now_v7().to_string();
    let context = Some(pb::CallContext { search_id: search_id.clone(), ..Default::default() });
    let result = app.client.screen(BatchOptions { context, ..Default::default() }, reader.finish()).await?;
    if app.output.is_csv() {
        app.output.text(&csv(&result))?;
        say(summary(&result));
    } else {
        app.output.value(&to_json(&result, &search_id), || text(&result))?;
    }
    for list in &result.lists {
        list.warnings.iter().for_each(|it| say(present::one_line(&format!("warning: {}: {it}", title(list)))));
    }
    eprintln!("search id {search_id}");
    Ok(if result.is_complete() { Exit::Ok } else { Exit::Partial })
}

pub fn title(list: &Manifest) -> String {
    let flight = format!("{} {}", list.flight, list.departs);
    if list.flight.is_empty() { list.files.join(", ") } else { flight.trim().to_owned() }
}

fn words(outcome: Outcome) -> String {
    outcome.name().replace('_', " ")
}

/// The verdict on all lists, and each list's problems.
fn summary(result: &Screening) -> String {
    let count = |outcome| result.travellers.iter().filter(|found| found.outcome() == outcome).count();
    let is_hidden = result.outcome() == Outcome::Candidates && !result.is_complete();
    let mut text = format!(
        "{}{}: {} travellers read; {} with candidates, {} not fully searched, {} with namesakes left out, \
         {} without a hit",
        words(result.outcome()),
        if is_hidden { ", AND NOT FULLY SEARCHED" } else { "" },
        result.travellers.len(),
        count(Outcome::Candidates),
        count(Outcome::NotFullySearched),
        count(Outcome::PersonsLeftOut),
        count(Outcome::NoHit),
    );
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

fn text(result: &Screening) -> String {
    let position = |found: &Screened| match result.lists.len() {
        1 => found.number.to_string(),
        _ => format!("{} #{}", title(&result.lists[found.list]), found.number),
    };
    let rows = result.travellers.iter().map(|found| {
        let alerts = joined(found, |it| format!("{}: {}", value(&it.category), value(&it.action)));
        let details: Vec<_> = [alerts].into_iter().chain(found.reasons.clone()).filter(|it| !it.is_empty()).collect();
        let (name, seat) = (found.traveller.name(), found.traveller.seat.clone());
        [words(found.outcome()), position(found), name, born(found), documents(found), seat, details.join("; ")]
    });
    let mut text = summary(result);
    if !result.travellers.is_empty() {
        text += &format!("\n\n{}\n", table(["VERDICT", "NO.", "NAME", "BORN", "DOCUMENTS", "SEAT", "DETAILS"], rows));
    }
    for found in &result.travellers {
        for candidate in &found.candidates {
            let traveller = format!("{} {}", position(found), found.traveller.name());
            text += &format!("\n[{}] {}", present::one_line(&traveller), present::candidate(candidate));
        }
    }
    if result.outcome() == Outcome::Candidates {
        text += "\nA candidate is not a hit: confirm the identity before you act.";
    }
    text
}

fn to_json(result: &Screening, search_id: &str) -> Value {
    let list = |list: &Manifest| {
        json!({
            "files": list.files, "flight": list.flight, "from": list.from, "to": list.to, "departs": list.departs,
            "declared": list.declared, "complete": list.problems.is_empty(), "problems": list.problems,
            "warnings": list.warnings,
        })
    };
    let traveller = |found: &Screened| {
        let traveller = &found.traveller;
        let born = traveller.birth_date.map(|date| json!({ "year": date.year, "month": date.month, "day": date.day }));
        let documents = traveller.documents.iter();
        let documents = documents.map(|it| json!({ "type": it.kind, "number": it.number, "country": it.country }));
        json!({
            "verdict": found.outcome().name(), "complete": found.reasons.is_empty(), "reasons": found.reasons,
            "list": found.list, "number": found.number, "line": Some(traveller.line).filter(|line| *line > 0),
            "role": traveller.role.name(), "surname": traveller.surname, "given": traveller.given, "birthDate": born,
            "otherBirthYear": traveller.other_birth_year, "gender": traveller.gender,
            "nationalities": traveller.nationalities, "documents": Vec::from_iter(documents), "mrz": traveller.mrz,
            "seat": traveller.seat, "booking": traveller.booking, "warnings": found.warnings,
            "candidates": Vec::from_iter(found.candidates.iter().map(json::to_value)),
            "coincidences": found.coincidences,
        })
    };
    json!({
        "searchId": search_id, "verdict": result.outcome().name(), "complete": result.is_complete(),
        "lists": Vec::from_iter(result.lists.iter().map(list)),
        "travellers": Vec::from_iter(result.travellers.iter().map(traveller)),
    })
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

/// One row for each traveller, and one for each incomplete list, so that the file alone never looks clear.
fn csv(result: &Screening) -> String {
    let row = |cells: [String; 14]| cells.map(|text| cell(&text)).join(",");
    let traveller = |found: &Screened| {
        row([
            found.outcome().name().to_owned(),
            title(&result.lists[found.list]),
            found.number.to_string(),
            found.traveller.role.name().to_owned(),
            found.traveller.surname.clone(),
            found.traveller.given.join(" "),
            born(found),
            documents(found),
            found.traveller.seat.clone(),
            joined(found, |it| it.alert_id.clone()),
            joined(found, |it| value(&it.category)),
            joined(found, |it| value(&it.action)),
            joined(found, |it| it.score.to_string()),
            found.reasons.join("; "),
        ])
    };
    let list = |list: &Manifest| {
        let mut cells: [String; 14] = Default::default();
        (cells[0], cells[1]) = (Outcome::NotFullySearched.name().to_owned(), title(list));
        cells[13] = list.problems.join("; ");
        row(cells)
    };
    let head = "verdict,list,number,role,surname,given,born,documents,seat,alerts,categories,actions,scores,reasons";
    let (hits, others) = result.travellers.split_at(result.travellers.partition_point(|it| !it.candidates.is_empty()));
    let incomplete = result.lists.iter().filter(|list| !list.problems.is_empty()).map(list);
    let rows = hits.iter().map(traveller).chain(incomplete).chain(others.iter().map(traveller));
    [head.to_owned()].into_iter().chain(rows).collect::<Vec<_>>().join("\n")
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
