//! Corrupt and partial input: every usable part is still searched.

use super::store::*;
use crate::pb;

const NAMES: &str = "P<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<<<<<<<<<";
const NUMBERS: &str = "L898902C36UTO7408122F1204159ZE184226B<<<<<10";

fn by_zone(zone: &str) -> pb::Query {
    pb::Query { mrz: zone.into(), ..Default::default() }
}

fn told(faults: &[pb::Fault]) -> Vec<String> {
    let kind = |fault: &pb::Fault| if fault.warning { "warning" } else { "fault" };
    faults.iter().map(|fault| format!("{}: {} {}", kind(fault), fault.field_path, fault.code)).collect()
}

#[test]
fn a_zone_of_each_format_finds_its_document_or_its_holder_whichever_character_is_misread() {
    let visa = "V<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<";
    for (format, zone, number) in [
        (
            "TD1",
            "I<UTOD231458907<<<<<<<<<<<<<<<\n7408122F1204159UTO<<<<<<<<<<<6\nERIKSSON<<ANNA<MARIA<<<<<<<<<<".to_owned(),
            "D23145890",
        ),
        ("TD2", "I<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<\nD231458907UTO7408122F1204159<<<<<<<6".to_owned(), "D23145890"),
        ("TD3", format!("{NAMES}\n{NUMBERS}"), "L898902C3"),
        ("MRV-A", format!("{visa}<<<<<<<<\nL8988901C4XXX7408122F96121096ZE184226B<<<<<<"), "L8988901C"),
        ("MRV-B", format!("{visa}\nL8988901C4XXX7408122F9612109<<<<<<<<"), "L8988901C"),
    ] {
        let mut store = Store::new();
        let holder = store.add(1, person("Anna Maria Eriksson", Some(date(1974, 8, 12))));
        let stolen = store.add(2, passport(number, "UTO"));
        assert_eq!(store.ids(&by_zone(&zone)), [stolen, holder], "{format}");
        assert_eq!(told(&parse(&by_zone(&zone)).unwrap().warnings), [""; 0], "{format}");
        let within =
            |part: &str, at: usize| zone.find(part).is_some_and(|from| (from..from + part.len()).contains(&at));
        for (at, printed) in zone.char_indices().filter(|(_, printed)| *printed != '\n') {
            let misread = if printed == '3' {
                "6"
            } else if printed.is_ascii_digit() {
                "3"
            } else {
                "K"
            };
            let mut read = zone.clone();
            read.replace_range(at..=at, misread);
            let found = store.ids(&by_zone(&read));
            assert!(
                found.contains(&stolen) || within(number, at) || within("UTO", at),
                "{format}: no document by\n{read}"
            );
            assert!(found.contains(&holder), "{format}: no holder by\n{read}");
            if within(number, at) || within("7408122", at) {
                let warnings = told(&parse(&by_zone(&read)).unwrap().warnings);
                assert!(
                    warnings.iter().any(|warning| warning.ends_with("CHECK_DIGIT")),
                    "{format}: {warnings:?} of\n{read}"
                );
            }
        }
    }
}

#[test]
fn a_chassis_number_whose_check_digit_fails_is_searched_and_reported() {
    let mut store = Store::new();
    let stolen = store.add(1, vehicle("1M8GDM9A3KP042788", "", ""));
    let vehicle = Some(pb::VehicleQuery { vin: "1M8GDM9A3KP042788".into(), ..Default::default() });
    let query = pb::Query { vehicle, ..Default::default() };
    assert_eq!(store.ids(&query), [stolen]);
    assert_eq!(told(&parse(&query).unwrap().warnings), ["warning: query.vehicle.vin CHECK_DIGIT"]);
}

#[test]
fn a_wrong_digit_anywhere_in_a_zones_date_of_birth_still_finds_the_holder() {
    // Another digit of the year can mean another century: 74 read as 04, and 04 as 74.
    for (born, printed) in [(date(1974, 8, 12), "7408122"), (date(2004, 8, 12), "0408123")] {
        let mut store = Store::new();
        let wanted = store.add(1, person("Anna Maria Eriksson", Some(born)));
        for place in 0..6 {
            for digit in '0'..='9' {
                let mut read = printed.to_owned();
                read.replace_range(place..=place, &digit.to_string());
                let zone = format!("{NAMES}\n{}", NUMBERS.replace("7408122", &read));
                assert_eq!(store.ids(&by_zone(&zone)), [wanted], "{printed} read as {read}");
            }
        }
    }
}

#[test]
fn a_name_is_heard_in_another_spelling_beside_a_date_in_the_other_century() {
    let mut store = Store::new();
    let wanted = store.add(1, person("Xhevdet Krasniqi", Some(date(1924, 8, 12))));
    let names = NAMES.replace("ERIKSSON<<ANNA<MARIA", "KRASNIQI<<JEVDET<<<<");
    assert_eq!(store.ids(&by_zone(&format!("{names}\n{}", NUMBERS.replace("7408122", "2408120")))), [wanted]);
}

#[test]
fn a_character_left_out_or_doubled_in_a_zones_line_of_numbers_hides_no_holder() {
    let mut store = Store::new();
    let wanted = store.add(1, person("Anna Maria Eriksson", Some(date(1974, 8, 12))));
    for (printed, typed) in [("L898902C3", "L89890C3"), ("L898902C3", "L8989902C3"), ("7408122", "740122")] {
        let zone = format!("{NAMES}\n{}", NUMBERS.replace(printed, typed));
        assert_eq!(store.ids(&by_zone(&zone)), [wanted], "{printed} typed as {typed}");
    }
}

#[test]
fn a_zone_in_other_lines_or_with_one_line_missing_is_searched() {
    let mut store = Store::new();
    let wanted = store.add(1, person("Anna Maria Eriksson", Some(date(1974, 8, 12))));
    let stolen = store.add(2, passport("L898902C3", "UTO"));
    let (start, end) = NUMBERS.split_at(9);
    assert_eq!(store.ids(&by_zone(&format!("{NAMES}{start}\n{end}"))), [stolen, wanted]);
    assert_eq!(store.ids(&by_zone(NUMBERS)), [stolen]);
    assert_eq!(store.ids(&by_zone(NAMES)), [wanted]);
}

#[test]
fn who_is_a_hundred_is_not_taken_for_a_child_and_a_misread_issuer_contradicts_nothing() {
    let mut store = Store::new();
    let old = store.add(1, person("Anna Maria Eriksson", Some(date(1924, 5, 5))));
    let stolen = store.add(2, passport("L898902C3", "GB"));
    let zone = format!("{}\n{}", NAMES.replace("UTO", "G8R"), NUMBERS.replace("7408122", "2405056"));
    assert_eq!(store.ids(&by_zone(&zone)), [stolen, old]);
    let warnings = told(&parse(&by_zone(&zone)).unwrap().warnings);
    assert!(warnings.contains(&"warning: query.mrz.issuing_country UNKNOWN_CODE".to_owned()), "{warnings:?}");
}

#[test]
fn what_cannot_be_searched_keeps_nothing_else_from_being_searched() {
    let mut store = Store::new();
    let stolen = store.add(1, passport("533190426", "GB"));
    let wanted = store.add(2, person("Anna Eriksson", Some(date(1974, 8, 12))));
    let document = Some(pb::DocumentQuery { number: "533190426".into(), ..Default::default() });

    let nobody = pb::Query { person: Some(by_name("FNU LNU", None)), ..Default::default() };
    assert_eq!(told(&parse(&nobody).unwrap_err()), ["fault: query.person.names NO_CONTENT"]);
    let passport_too = pb::Query { document: document.clone(), ..nobody };
    assert_eq!(store.ids(&passport_too), [stolen]);
    assert_eq!(told(&parse(&passport_too).unwrap().warnings), ["warning: query.person.names NO_CONTENT"]);

    let no_month = Some(by_name("Anna Eriksson", Some(date(1974, 18, 12))));
    let query = pb::Query { document, person: no_month, ..Default::default() };
    assert_eq!(store.ids(&query), [stolen, wanted], "the rest of the date is searched");
    let warnings = ["warning: query.person.birth_date UNUSUAL", "warning: query.person.birth_date.month OUT_OF_RANGE"];
    assert_eq!(told(&parse(&query).unwrap().warnings), warnings);

    let no_day = Some(by_name("Anna Eriksson", Some(date(1974, 9, 31))));
    let query = pb::Query { person: no_day, ..Default::default() };
    assert_eq!(store.ids(&query), [wanted], "so is the rest of one whose month has no such day");
    assert_eq!(told(&parse(&query).unwrap().warnings), ["warning: query.person.birth_date.day OUT_OF_RANGE"]);
}
