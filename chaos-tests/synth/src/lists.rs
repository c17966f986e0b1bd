//! An invented sanctions list in the XML of the UK Sanctions List, and an invented flight in PAXLST.

use std::io::{self, Write};

use alert_proto::v1 as pb;
use serde_json::json;

use crate::{Generator, query::name_parts, rng::Rng};

/// The first numbers of the listed persons and of the other passengers. No other use of the generator reaches them.
const FIRST_LISTED: u64 = 1 << 40;
const FIRST_UNLISTED: u64 = 1 << 41;
/// One passenger in so many is on the list.
pub const LISTED_PASSENGER_EVERY: u64 = 100;

struct Person {
    given: String,
    surname: String,
    /// Year, month and day.
    born: (u32, u32, u32),
    is_female: bool,
    nationality: String,
    passport: String,
}

fn person(generator: &Generator, number: u64) -> Person {
    // The generator also makes unidentified persons, whom no list has.
    let identity = |attempt: u64| generator.person(number + (attempt << 32)).identities?.identities.into_iter().next();
    let identity = (0..).filter_map(identity).find(|identity| !identity.names.is_empty()).unwrap_or_default();
    let is_latin = |form: &&pb::NameForm| matches!(form.script.as_str(), "" | "Latn");
    let mut parts = identity.names.iter().find(is_latin).or(identity.names.first()).map(name_parts).unwrap_or_default();
    let surname = parts.pop().unwrap_or_else(|| "Unnamed".to_owned());
    let born = identity.birth_dates.first().cloned().unwrap_or_default();
    let (series, first) = if number < FIRST_UNLISTED { ("ZL", FIRST_LISTED) } else { ("ZP", FIRST_UNLISTED) };
    Person {
        given: parts.join(" "),
        surname,
        born: (born.year.unwrap_or(1980), born.month.unwrap_or(1), born.day.unwrap_or(1).min(28)),
        is_female: identity.gender.is_some_and(|gender| gender.value == "female"),
        nationality: identity.nationalities.first().map_or("XXA".to_owned(), |party| party.code.clone()),
        passport: format!("{series}{:07}", number - first + 1),
    }
}

/// Writes the entries with these numbers. Every entry has an asset freeze, and those with even numbers a travel ban.
///
/// # Errors
/// The error of `out`.
pub fn write_list(generator: &Generator, numbers: std::ops::Range<u64>, out: &mut impl Write) -> io::Result<()> {
    let escaped = |text: &str| text.replace('&', "&amp;").replace('<', "&lt;");
    writeln!(
        out,
        "<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<Designations><DateGenerated>02/01/2026</DateGenerated>"
    )?;
    for number in numbers {
        let Person { given, surname, born: (year, month, day), is_female, nationality, passport } =
            person(generator, FIRST_LISTED + number);
        let (given, surname) = (escaped(&given), escaped(&surname));
        let (gender, is_banned) = (if is_female { "Female" } else { "Male" }, number % 2 == 0);
        let measures = if is_banned { "Asset freeze|Travel Ban" } else { "Asset freeze" };
        writeln!(
            out,
            "<Designation><DateDesignated>05/03/2022</DateDesignated><UniqueID>SYN{number:07}</UniqueID>\
             <Names><Name><Name1>{given}</Name1><Name6>{surname}</Name6>\
             <NameType>Primary name</NameType></Name></Names>\
             <RegimeName>The Invented (Sanctions) Regulations</RegimeName>\
             <IndividualEntityShip>Individual</IndividualEntityShip><SanctionsImposed>{measures}</SanctionsImposed>\
             <SanctionsImposedIndicators><TravelBan>{is_banned}</TravelBan></SanctionsImposedIndicators>\
             <IndividualDetails><Individual><DOBs><DOB>{day:02}/{month:02}/{year}</DOB></DOBs>\
             <PassportDetails><Passport><PassportNumber>{passport}</PassportNumber></Passport></PassportDetails>\
             <Nationalities><Nationality>{nationality}</Nationality></Nationalities>\
             <Genders><Gender>{gender}</Gender></Genders></Individual></IndividualDetails></Designation>"
        )?;
    }
    writeln!(out, "</Designations>")
}

/// Writes the persons of [`write_list`] as FollowTheMoney entities, each with a passport and three sanctions.
///
/// # Errors
/// The error of `out`.
pub fn write_entities(generator: &Generator, numbers: std::ops::Range<u64>, out: &mut impl Write) -> io::Result<()> {
    let reason = "An invented statement of reasons. ".repeat(20);
    for number in numbers {
        let Person { given, surname, born: (year, month, day), passport, .. } =
            person(generator, FIRST_LISTED + number);
        let (id, name, born) =
            (format!("syn-{number}"), format!("{given} {surname}"), format!("{year}-{month:02}-{day:02}"));
        let mut entity = |suffix: &str, schema: &str, properties| {
            let (id, target) = (format!("{id}{suffix}"), suffix.is_empty());
            writeln!(out, "{}", json!({ "id": id, "schema": schema, "target": target, "properties": properties }))
        };
        entity("", "Person", json!({ "name": [name], "birthDate": [born], "topics": ["sanction"] }))?;
        entity("-passport", "Passport", json!({ "holder": [id], "number": [passport] }))?;
        for program in ["-a", "-b", "-c"] {
            entity(program, "Sanction", json!({ "entity": [id], "program": [program], "reason": [reason] }))?;
        }
    }
    Ok(())
}

/// Writes one flight. Its passengers 1, 101, 201 and so on are the list's entries 0, 1, 2 and so on.
///
/// # Errors
/// The error of `out`.
pub fn write_flight(generator: &Generator, passengers: u64, out: &mut impl Write) -> io::Result<()> {
    let escaped = |text: &str| {
        ["?", "'", "+", ":"].iter().fold(text.to_uppercase(), |text, mark| text.replace(mark, &format!("?{mark}")))
    };
    writeln!(out, "UNA:+.? '\nUNB+UNOY:4+INVENTEDAIR+BORDER+260102:0715+1'\nUNH+1+PAXLST:D:05B:UN:IATA'\nBGM+745'")?;
    writeln!(out, "TDT+20+ZZ417'\nLOC+125+ARN'\nDTM+189:2601020730:201'\nLOC+87+MAN'")?;
    for index in 0..passengers {
        let is_listed = index % LISTED_PASSENGER_EVERY == 0;
        let number = if is_listed { FIRST_LISTED + index / LISTED_PASSENGER_EVERY } else { FIRST_UNLISTED + index };
        let Person { given, surname, born: (year, month, day), is_female, nationality, passport } =
            person(generator, number);
        let (row, seat) = (index / 6 + 1, char::from(b'A' + (index % 6) as u8));
        writeln!(
            out,
            "NAD+FL+++{}:{}'\nATT+2++{}'",
            escaped(&surname),
            escaped(&given),
            if is_female { 'F' } else { 'M' }
        )?;
        writeln!(out, "DTM+329:{:02}{month:02}{day:02}'\nNAT+2+{nationality}'", year % 100)?;
        writeln!(out, "RFF+SEA:{row}{seat}'\nDOC+P+{passport}'")?;
    }
    writeln!(out, "CNT+42:{passengers}'\nUNT+{}+1'\nUNZ+1+1'", 8 + 6 * passengers)
}

/// Writes unlisted passengers as CSV, with nine columns that screening can only guess at.
///
/// # Errors
/// The error of `out`.
pub fn write_table(generator: &Generator, passengers: u64, out: &mut impl Write) -> io::Result<()> {
    const LETTERS: &str = "ABCDEFGHJKLMNPRSTUWXYZ";
    writeln!(out, "Surname,Forenames,DOB,Passport,Title,Booking,Ticket,Phone,Address,Port,Job,Meal,Remarks")?;
    for index in 0..passengers {
        let Person { given, surname, born: (year, month, day), is_female, passport, .. } =
            person(generator, FIRST_UNLISTED + index);
        let (mut rng, title) = (Rng::new(0, "table", index), if is_female { "Ms" } else { "Mr" });
        write!(out, "\"{surname}\",\"{given}\",{day}/{month}/{year},{passport},{title},")?;
        write!(
            out,
            "{},{},07700 900{},",
            rng.text("ABCDEFGHJKLMNPRSTUWXYZ23456789", 6),
            rng.digits(13),
            rng.digits(3)
        )?;
        // Many streets and towns are also names.
        let street = person(generator, FIRST_UNLISTED + passengers + index).surname;
        let kind = rng.pick(&["Road", "Street", "Lane", "Hill", "Park", "Close", "Avenue", "Green"]);
        let [town, port] =
            [(); 2].map(|()| rng.pick(&["Dover", "Hull", "Preston", "Hamilton", "Milton Keynes", "Poole"]));
        let postcode =
            format!("{}{} {}{}", rng.text(LETTERS, 2), rng.between(1, 29), rng.digits(1), rng.text(LETTERS, 2));
        write!(out, "\"{} {street} {kind}, {town} {postcode}\",{port},", rng.between(1, 200))?;
        let job = rng.pick(&["Cook", "Teacher", "Student", "Chief engineer", "Baker", "Retired", "Nurse"]);
        let remark = rng.pick(&["", "", "Needs a wheelchair at the gate", "Will join in May", "GOLD CARD HOLDER"]);
        writeln!(out, "{job},{},{remark}", rng.pick(&["Standard", "Vegetarian", "Halal", "Gluten free"]))?;
    }
    Ok(())
}
