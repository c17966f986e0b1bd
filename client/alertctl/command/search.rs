//! `alertctl search`.

use std::time::Duration;

use alert_client::{json, pb, present};
use clap::{Args, Subcommand};
use uuid::Uuid;

use crate::{
    App,
    arguments::code_if,
    cli::Format,
    code_lists::CodeLists,
    countries,
    exit::{Exit, Failure},
    output::{Output, say},
};

/// Arguments of `search`.
#[derive(Args)]
pub struct Search {
    /// Maximum number of candidates; default: set by the search profile.
    #[arg(long, global = true, default_value_t = 0, hide_default_value = true)]
    max: u32,
    /// Sources to search: uk-alert-store or a live source; default: all that you may search.
    #[arg(long = "source", global = true)]
    sources: Vec<String>,
    /// Accept data up to this age, such as 30m, if no node has fresh data. The site's policy must allow it.
    #[arg(long, global = true, env = "ALERTCTL_ACCEPT_AGE", value_name = "AGE", value_parser = super::site::age_s)]
    accept_age: Option<u32>,
    /// The same as -o json.
    #[arg(long, global = true)]
    json: bool,
    #[command(subcommand)]
    what: What,
}

#[derive(Subcommand)]
enum What {
    /// By name, in any order and script, and date of birth.
    Person {
        /// Names; each argument holds one or more name parts.
        #[arg(required = true)]
        names: Vec<String>,
        /// Date of birth: 17/05/1990, 17 May 1990, 1990-05-17, May 1990, 1990, 17/??/1990.
        #[arg(long)]
        born: Option<pb::PartialDate>,
        /// A value of the code list "gender".
        #[arg(long)]
        gender: Option<String>,
        /// Nationality, by country code or name; may be given several times.
        #[arg(long = "nationality")]
        nationalities: Vec<String>,
        /// Treat gender and nationality as filters instead of score adjustments.
        #[arg(long)]
        strict: bool,
        /// Names may be truncated, as in an MRZ; match them as prefixes.
        #[arg(long)]
        cut: bool,
        /// Also show likely namesakes: partial matches on a common name, suppressed by default.
        #[arg(long)]
        with_coincidences: bool,
    },
    /// By the number of an identity document.
    Document {
        /// The number.
        number: String,
        /// A value of the code list "document-type".
        #[arg(long = "type")]
        kind: Option<String>,
        /// Issuing country, by code or name.
        #[arg(long)]
        country: Option<String>,
    },
    /// By machine-readable zone (MRZ); finds the document and its holder.
    Mrz {
        /// The MRZ lines, one per argument.
        #[arg(required = true, num_args = 1..=3)]
        lines: Vec<String>,
        /// Also show likely namesakes: partial matches on a common name, suppressed by default.
        #[arg(long)]
        with_coincidences: bool,
    },
    /// By vehicle identification number (full or last 8 characters), plate or engine number.
    Vehicle {
        /// Vehicle identification number.
        #[arg(long, required_unless_present_any = ["plate", "engine"])]
        vin: Option<String>,
        /// Number plate.
        #[arg(long)]
        plate: Option<String>,
        /// Country of the plate, by code or name.
        #[arg(long, requires = "plate")]
        country: Option<String>,
        /// Engine number.
        #[arg(long)]
        engine: Option<String>,
        /// Narrow the search by make.
        #[arg(long)]
        make: Option<String>,
        /// Narrow the search by model.
        #[arg(long)]
        model: Option<String>,
    },
    /// By the serial or other number of an object.
    Object {
        /// The number.
        number: String,
        /// A value of the code list "object-class".
        #[arg(long)]
        class: Option<String>,
        /// Narrow the search by make.
        #[arg(long)]
        make: Option<String>,
        /// Narrow the search by model.
        #[arg(long)]
        model: Option<String>,
        /// Calibre, for firearms; other calibres rank last.
        #[arg(long)]
        calibre: Option<String>,
        /// Currency (ISO 4217), for banknotes.
        #[arg(long)]
        currency: Option<String>,
        /// Denomination, for banknotes.
        #[arg(long)]
        denomination: Option<String>,
    },
    /// By any kind of number, across all alerts.
    Number {
        /// The number.
        number: String,
    },
}

pub async fn run(app: &App, search: Search) -> Result<Exit, Failure> {
    // Chosen here and not by the client, so that it can be told: a report of a hit names it.
    let search_id = Uuid::now_v7().to_string();
    let query = query(search.what);
    let echoes = country_echoes(&query);
    let request = pb::SearchRequest {
        context: Some(pb::CallContext { search_id: search_id.clone(), ..Default::default() }),
        query: Some(query),
        max_candidates: search.max,
        sources: search.sources,
        ..Default::default()
    };
    let client = app.client.accepting_age(Duration::from_secs(search.accept_age.unwrap_or(0).into()));
    let mut answer = client.search(request).await?;
    let verdict = present::Verdict::from(&answer);
    let mut value = json::to_value(&answer);
    value["searchId"] = search_id.as_str().into();
    value["verdict"] = alert_proto::Findings::of(&answer.sources, answer.answer.as_ref()).verdict().into();
    value["verdictText"] = verdict.to_string().into();
    let output = if search.json { Output::new(Format::Json) } else { app.output };
    if !output.is_json() {
        CodeLists::default().instruct(&client, answer.sources.iter_mut().flat_map(|it| &mut it.candidates)).await;
    }
    output.value(&value, || {
        let notes = echoes.iter().map(|echo| format!("Searched with: {echo}\n"));
        std::iter::once(present::search(&answer)).chain(notes).collect()
    })?;
    eprintln!("search id {search_id}");
    if output.is_json() {
        echoes.iter().for_each(say);
    }
    if verdict.coincidences() > 0 {
        eprintln!("use --with-coincidences to show the likely namesakes");
    }
    Ok(if verdict.is_complete() { Exit::Ok } else { Exit::Partial })
}

pub fn country_echoes(query: &pb::Query) -> Vec<String> {
    let nationalities = query.person.iter().flat_map(|person| &person.nationalities);
    let issuer = query.document.as_ref().and_then(|document| document.issuing_country.as_ref());
    let plate = query.vehicle.as_ref().and_then(|vehicle| vehicle.plate.as_ref()?.country.as_ref());
    let countries = issuer.into_iter().chain(plate).map(|party| ("country", party));
    let given = nationalities.map(|party| ("nationality", party)).chain(countries);
    given.filter_map(|(what, party)| countries::echo(what, &party.code)).collect()
}

fn query(what: What) -> pb::Query {
    match what {
        What::Person { names, born, gender, nationalities, strict, cut, with_coincidences } => pb::Query {
            person: Some(pb::PersonQuery {
                names,
                birth_date: born,
                gender: code_if("gender", gender),
                nationalities: nationalities.into_iter().map(pb::Party::new).collect(),
                strict,
                names_may_be_cut: cut,
                with_coincidences,
                ..Default::default()
            }),
            ..Default::default()
        },
        What::Document { number, kind, country } => pb::Query {
            document: Some(pb::DocumentQuery {
                number,
                r#type: code_if("document-type", kind),
                issuing_country: country.map(pb::Party::new),
            }),
            ..Default::default()
        },
        What::Mrz { lines, with_coincidences } => {
            pb::Query { mrz: lines.join("\n"), mrz_with_coincidences: with_coincidences, ..Default::default() }
        }
        What::Vehicle { vin, plate, country, engine, make, model } => pb::Query {
            vehicle: Some(pb::VehicleQuery {
                vin: vin.unwrap_or_default(),
                plate: plate.map(|number| pb::NumberPlate { number, country: country.map(pb::Party::new) }),
                engine_number: engine.unwrap_or_default(),
                make: code_if("vehicle-make", make),
                model: model.unwrap_or_default(),
            }),
            ..Default::default()
        },
        What::Object { number, class, make, model, calibre, currency, denomination } => pb::Query {
            object: Some(pb::ObjectQuery {
                class: code_if("object-class", class),
                number,
                make: code_if("make", make),
                model: model.unwrap_or_default(),
                calibre: code_if("calibre", calibre),
                currency: currency.unwrap_or_default(),
                denomination: denomination.unwrap_or_default(),
            }),
            ..Default::default()
        },
        What::Number { number } => pb::Query { any_number: number, ..Default::default() },
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;
    use crate::cli::{Cli, Command};

    fn asked(arguments: &[&str]) -> pb::Query {
        let cli = Cli::try_parse_from([&["alertctl", "search"][..], arguments].concat()).unwrap();
        let Command::Search(search) = cli.command else { panic!("another command than search") };
        query(search.what)
    }

    #[test]
    fn coincidences_are_asked_for_by_name_and_by_zone() {
        let person = |arguments: &[&str]| asked(arguments).person.unwrap().with_coincidences;
        assert!(!person(&["person", "Anna", "Berg"]));
        assert!(person(&["person", "Anna", "Berg", "--with-coincidences"]));
        assert!(!asked(&["mrz", "LINE1", "LINE2"]).mrz_with_coincidences);
        assert!(asked(&["mrz", "LINE1", "LINE2", "--with-coincidences"]).mrz_with_coincidences);
    }
}
