//! Queries as people, scanners and spreadsheets write them. None may give a silent "no hit".

use super::store::*;
use crate::{
    pb,
    search::{SearchAnswer, explain},
};

const LINE_1: &str = "P<GBRPELLOWAY<<IMOGEN<RUTH<<<<<<<<<<<<<<<<<<";
const LINE_2: &str = "5331904261GBR8711234F3001019<<<<<<<<<<<<<<00";

/// Searches a store that has only this alert.
fn search(alert: pb::Alert, query: pb::Query) -> SearchAnswer {
    let mut store = Store::new();
    store.add(1, alert);
    store.search(&officer(), &query)
}

fn named(person: pb::PersonQuery) -> pb::Query {
    pb::Query { person: Some(person), ..Default::default() }
}

fn zone(text: &str) -> pb::Query {
    pb::Query { mrz: text.into(), ..Default::default() }
}

fn vin(text: &str) -> pb::Query {
    pb::Query { vehicle: Some(pb::VehicleQuery { vin: text.into(), ..Default::default() }), ..Default::default() }
}

fn document(number: &str, country: &str) -> pb::Query {
    let document = pb::DocumentQuery { number: number.into(), issuing_country: party(country), ..Default::default() };
    pb::Query { document: Some(document), ..Default::default() }
}

fn is_incomplete(answer: &SearchAnswer) -> bool {
    answer.truncation.as_ref().is_some_and(|cut| cut.limit == explain::LIMIT_QUERY)
}

fn year(year: u32) -> Option<pb::PartialDate> {
    Some(pb::PartialDate { year: Some(year), ..Default::default() })
}

#[test]
fn names_are_found_both_ways_with_any_true_date_and_with_none() {
    let full = Some(date(1980, 2, 3));
    for (one, other) in [
        ("Moussa Tandrobi", "Musa Tandrobi"),
        ("Edwin Paul Harrowmere", "Edwin Harrowmere"),
        ("Oudaï Karim Nasser Al-Barqawi", "Uday Karim Nasser Al-Barqawi"),
        ("Imam Nurul Tawheed", "Imam Nurul Tauhid"),
        ("Farid Khawaja", "فريد خواجه"),
        ("Chanchira Boonmuang", "Chanjira Boonmuang"),
        ("Leonid Vladimirovich Mihajlenyuk", "Leonid Mikhaileniuk"),
        ("Vali Tavakolinejad", "Nejad, Vali Tavakoli"),
        ("Imogen Pelloway", "PellowayImogen"),
        ("Annemarie Pelloway", "Marieanne Pelloway"),
        ("Jean-Claude Verrier", "JC Verrier"),
        ("Alan James Pelloway", "AJ Pelloway"),
        ("Philippe Verrier", "PM Verrier"),
        ("John Ronald Reuel Pelloway", "Pelloway JRR"),
        ("Aboud Seif Rongo", "Sheikh Aboud Rongo"),
        ("Imogen Ruth Pelloway", "Colonel Imogen Pelloway"),
        ("Imogen Ruth Pelloway", "Imogen Pelloway female"),
        ("Imogen Ruth Pelloway", "passenger Pelloway Imogen"),
        ("Aleksey Vasilevich Naumak", "Алексей Васильевич HAУМАК"),
        ("Petr Sorokin", "Петр COPOKИH"),
        ("Олег Анатольевич Тимофейчев", "Oleg Anatoljevitj Timofejtjev"),
        ("Андрей Шушкевич", "Andrej Sjoesjkevitsj"),
        ("Inés Cañuela", "INES CANXXUELA"),
    ] {
        for (stored, asked) in [(one, other), (other, one)] {
            for (recorded, born) in [(full, full), (full, None), (full, year(1980)), (year(1980), full), (None, full)] {
                let answer = search(person(stored, recorded), named(by_name(asked, born)));
                assert_eq!(answer.found.len(), 1, "{stored} {recorded:?} by {asked} {born:?}");
            }
        }
    }
}

#[test]
fn another_surname_or_other_initials_are_another_person() {
    for (stored, asked) in [
        ("John Paul Pelloway", "John Paul Harrowmere"),
        ("Imogen Ruth Pelloway", "Dorian Ruth Pelloway"),
        ("Mohammed Ali Sheikh", "Mohammed Ali Khan"),
        ("Jean-Claude Verrier", "PM Verrier"),
        ("Nathan Verrier", "Ng Verrier"),
    ] {
        let answer = search(person(stored, None), named(by_name(asked, None)));
        assert_eq!((answer.found.len(), answer.coincidences), (0, 0), "{stored} by {asked}");
    }
}

#[test]
fn a_distant_spelling_is_found_beside_a_name_that_thousands_have() {
    let mut store = Store::new();
    for number in 0..1_000 {
        let id = crate::alert::AlertId::from_time_and_random(number, [0; 10]);
        store.put(id, Some(open(person("Farid Lambert", Some(date(1961, 1 + number as u32 % 12, 2))))));
    }
    let wanted = store.add(u8::MAX, person("Farid Khawaja", year(1961)));
    let of_new_year = store.add(254, person("Farid Tandrobi", Some(date(1961, 1, 1))));
    let twice = store.add(253, person("Lambert Lambert", None));
    let with_initials = store.add(252, person("Alan James Lambert", None));
    for born in [None, Some(date(1961, 5, 17))] {
        for (asked, wanted) in [("فريد خواجه", wanted), ("Farid Tantrobi", of_new_year)] {
            assert_eq!(store.ids(&named(by_name(asked, born))), [wanted], "{asked} {born:?}");
        }
    }
    assert_eq!(store.ids(&named(by_name("AJ Lambert", None))), [with_initials]);
    for number in 200..220 {
        store.add(number, person("Lambert Lambert", None));
    }
    let asked = pb::PersonQuery { with_coincidences: true, ..by_name("Lambert Ash Lambert", None) };
    assert!(store.ids(&named(asked)).contains(&twice));
}

#[test]
fn a_rare_full_name_with_another_date_is_counted_and_shown_on_request() {
    let alert = || person("Quillon Ash Bartrevane", Some(date(1961, 4, 9)));
    for born in [Some(date(1964, 9, 18)), Some(date(1961, 11, 30)), year(1962), year(1990)] {
        for name in ["Quillon Ash Bartrevane", "Bartrevane Quillon"] {
            let answer = search(alert(), named(by_name(name, born)));
            assert_eq!(answer.found.len() + answer.coincidences as usize, 1, "{name} {born:?}");
            let all = search(alert(), named(pb::PersonQuery { with_coincidences: true, ..by_name(name, born) }));
            assert!(
                [explain::DATE_CONFLICT, explain::DATE_YEAR_NEAR].contains(&all.found[0].explanation.date.as_str())
            );
        }
    }
    let mut store = Store::new();
    for number in 0..12 {
        store.add(number, person("John Smith", Some(date(1940 + u32::from(number), 3, 20))));
    }
    let answer = store.search(&officer(), &named(by_name("John Smith", Some(date(1974, 8, 12)))));
    assert_eq!((answer.found.len(), answer.coincidences), (0, 0), "a common name says nothing without its date");
}

#[test]
fn an_extra_word_beside_names_that_others_have_too_is_counted() {
    let mut store = Store::new();
    store.add(0, person("Imogen Ruth Pelloway", None));
    for number in 1..=24 {
        store.add(number, person(["Imogen Keller", "Dorian Pelloway"][usize::from(number % 2)], None));
    }
    let answer = store.search(&officer(), &named(by_name("Imogen Pelloway female", None)));
    assert_eq!((answer.found.len(), answer.coincidences), (0, 1));
}

#[test]
fn a_number_in_a_name_hides_nobody() {
    let alert = || person("Imogen Ruth Pelloway", Some(date(1987, 11, 23)));
    for end in [" 23/11/1987", " 23 Nov 1987", " 23rd November 1987", " 19871123", "1987", " 2"] {
        assert_eq!(search(alert(), named(by_name(&format!("Imogen Pelloway{end}"), None))).found.len(), 1, "{end}");
    }
    assert!(is_incomplete(&search(alert(), named(by_name("Dorian Harrowmere 1984", None)))));
    assert!(!is_incomplete(&search(alert(), named(by_name("D0rian Harr0wmere", None)))), "misread letters");
}

#[test]
fn a_cut_name_is_found_without_a_date_or_the_search_is_incomplete() {
    let cut = |name| named(pb::PersonQuery { names_may_be_cut: true, ..by_name(name, None) });
    let alert = || person("Imogen Ruth Pelloway", Some(date(1987, 11, 23)));
    let answer = search(alert(), cut("Imogen Pello"));
    assert_eq!((answer.found.len(), answer.truncation), (1, None));
    assert!(is_incomplete(&search(alert(), cut("Imo Pello"))));
}

#[test]
fn wildcards_and_rounded_numbers_are_refused_with_the_cause() {
    for (query, code) in [
        (named(by_name("Imogen Pello*", None)), "WILDCARD"),
        (named(by_name("Zo? M?ller", None)), "WILDCARD"),
        (any("AB12 CD?"), "WILDCARD"),
        (vin("%123456"), "WILDCARD"),
        (document("5331904...", ""), "WILDCARD"),
        (document("5.33191E+08", ""), "BAD_FORMAT"),
        (any("5,33E8"), "BAD_FORMAT"),
        (any("5E+11"), "BAD_FORMAT"),
        (any("#VALUE!"), "BAD_FORMAT"),
    ] {
        assert_eq!(parse(&query).unwrap_err()[0].code, code, "{query:?}");
    }
    for number in ["1E5", "12E3456", "*WF0AXXGCD6A123456*"] {
        assert!(parse(&any(number)).is_ok(), "{number}");
    }
    let beside = pb::Query { any_number: "AB12 CD?".into(), ..named(by_name("Imogen Pelloway", None)) };
    assert!(is_incomplete(&search(person("Imogen Pelloway", None), beside)), "the number was not searched");
}

#[test]
fn zeros_that_a_spreadsheet_dropped_or_added_hide_no_number() {
    for (stored, asked) in
        [("012345678", "12345678"), ("12345678", "0012345678"), ("012345678", "12,345,678.00"), ("1234", "1234.0")]
    {
        let answer = search(passport(stored, "GB"), document(asked, "GB"));
        assert_eq!(answer.found[0].explanation.number_how, explain::NUMBER_APART_FROM_ZEROS, "{stored} by {asked}");
    }
    assert!(search(passport("0123", "GB"), document("123", "GB")).found.is_empty());
}

#[test]
fn part_of_a_vin_finds_the_vehicle_or_the_search_is_incomplete() {
    let car = || vehicle("WF0AXXGCD6A123456", "", "");
    for query in [vin("6A123456"), vin("GCD6A123456"), any("6A123456"), any("GCD6A123456")] {
        let answer = search(car(), query);
        assert_eq!(
            (answer.found[0].explanation.number_how.as_str(), &answer.truncation),
            (explain::NUMBER_LAST_8, &None)
        );
    }
    assert!(is_incomplete(&search(car(), vin("123456"))) && is_incomplete(&search(car(), vin("WF0AXXGCD6A"))));
    assert_eq!(search(vehicle("123456", "", ""), vin("123456")).truncation, None, "an old chassis number");
}

#[test]
fn an_exact_number_of_another_country_is_shown_and_marked() {
    let mut store = Store::new();
    let (other, same) = (store.add(1, passport("533190426", "FR")), store.add(2, passport("533190426", "GB")));
    store.add(3, passport("S33190426", "FR"));
    let answer = store.search(&officer(), &document("533190426", "GB"));
    assert_eq!(answer.found.iter().map(|found| found.id).collect::<Vec<_>>(), [same, other]);
    assert_eq!(answer.found[1].explanation.adjustments[0].what, explain::COUNTRY_DIFFERS);
}

/// The ways in which people type the lines of an MRZ.
fn typed_zones(lines: &[impl AsRef<str>]) -> Vec<String> {
    let typings: [fn(&str) -> String; 5] = [
        |line| line.to_owned(),
        |line| line.replace('<', " "),
        |line| line.trim_end_matches('<').to_owned(),
        |line| {
            line.split('<').filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ").replacen("IGBR", "I GBR", 1)
        },
        |line| line.trim_end_matches('<').to_lowercase(),
    ];
    let typed = typings.map(|typing| lines.iter().map(|line| typing(line.as_ref())).collect::<Vec<_>>());
    typed.iter().flat_map(|lines| ["\n", " ", ""].map(|between| lines.join(between))).collect()
}

#[test]
fn a_wrong_digit_in_the_number_of_an_mrz_is_reported_however_it_was_typed() {
    let mut store = Store::new();
    let holder = store.add(1, person("Bob Zork", Some(date(1974, 8, 12))));
    let mut faults = Vec::new();
    for number in ["533190426", "L898902C3", "QB7730415"] {
        let check = crate::alert::check_digit::icao_9303(number).unwrap();
        let mut digits = number.char_indices().filter(|(_, right)| right.is_ascii_digit());
        let digits = [digits.clone().next(), digits.next_back()].into_iter().flatten();
        let errors = digits.flat_map(|(at, right)| ('0'..='9').filter(move |it| *it != right).map(move |it| (at, it)));
        for ((at, digit), born) in errors.flat_map(|error| ["7408122", "7408132"].map(|born| (error, born))) {
            let wrong = format!("{}{digit}{}{check}", &number[..at], &number[at + 1..]);
            let passport = [format!("{:<<44}", "P<GBRZORK<<BOB"), format!("{wrong}GBR{born}F1204159ZE184226B<<<<<10")];
            let card = [format!("I<GBR{wrong}"), format!("{born}F1204159GBR<<<<<<<<<<<6"), "ZORK<<BOB".into()];
            for text in [typed_zones(&passport), typed_zones(&card.map(|line| format!("{line:<<30}")))].concat() {
                let answer = store.search(&officer(), &zone(&text));
                let is_missed = born == "7408122" && answer.found.iter().all(|found| found.id != holder);
                if is_missed || !is_incomplete(&answer) {
                    faults.push((text, is_missed));
                }
            }
        }
    }
    assert!(faults.is_empty(), "{} faults, such as {:?}", faults.len(), &faults[..faults.len().min(12)]);
}

#[test]
fn an_mrz_is_read_with_spaces_cut_fillers_or_on_one_line() {
    let card = ["I<GBR5331904261<<<<<<<<<<<<<<<", "8711234F3001019GBR<<<<<<<<<<<0", "PELLOWAY<<IMOGEN<RUTH<<<<<<<<<"];
    let mut store = Store::new();
    let wanted = [
        store.add(1, passport("533190426", "GB")),
        store.add(2, person("Imogen Ruth Pelloway", Some(date(1987, 11, 23)))),
    ];
    for lines in [&[LINE_1, LINE_2][..], &[LINE_1, &LINE_2[..28]], &card] {
        for text in typed_zones(lines) {
            let answer = store.search(&officer(), &zone(&text));
            assert_eq!(answer.found.iter().map(|found| found.id).collect::<Vec<_>>(), wanted, "{text}");
            assert_eq!((answer.found[1].score, answer.truncation), (10_000, None), "{text}");
        }
    }
}

#[test]
fn the_x_spellings_of_an_mrz_are_read() {
    for (stored, names) in
        [("Inés Cañón", "CANXXON<<INES"), ("Jürg Müller", "MUXXLLER<<JUXXRG"), ("محمد الشيخ", "ALXSHYXKH<<MXHMD")]
    {
        let text = format!("P<GBR{names:<<39}\n{LINE_2}");
        assert_eq!(search(person(stored, Some(date(1987, 11, 23))), zone(&text)).found.len(), 1, "{names}");
    }
}

#[test]
fn an_mrz_that_was_not_understood_is_not_fully_searched() {
    let whole = format!("{LINE_1}\n{LINE_2}");
    let answer = |text: &str| search(passport("1", "GB"), zone(text));
    for text in [
        LINE_1,
        LINE_2,
        &whole.replace("533190426", "53319426"),
        &whole.replace("P<GBR", "GBR"),
        &whole.replace("OW", "??"),
    ] {
        assert!(is_incomplete(&answer(text)), "{text}");
    }
    for text in [whole.clone(), whole.replace("533190426", "53319O426"), whole.replace("871123", "871128")] {
        assert_eq!(answer(&text).truncation, None, "{text}");
    }
}

#[test]
fn a_number_is_found_within_the_text_of_a_query_or_a_record() {
    let check_digit = crate::alert::check_digit::icao_9303("QK7730415").unwrap();
    let texts = "# (FRA)|Passport #|ppt #|FRA#|#FRA|PASSPORT#|TR5520871/#|TR5520871 #|# exp 01/02/2030|#%|#%FRA|#-%|\
        #FRANCE|#GB|护照#|QK: 7730415 FR|7730415 series QK|\
        QK No. 7730415|series QK, number 7730415|7730415 or #|TR5520871 (old: #)";
    for text in texts.replace('#', "QK7730415").replace('%', &check_digit.to_string()).split('|') {
        for (stored, asked) in [(text, "QK7730415"), ("QK7730415", text), (text, "QK7730415 (lost)")] {
            for query in [document(asked, "FR"), any(asked)] {
                assert_eq!(search(passport(stored, "FR"), query).found.len(), 1, "{stored} by {asked}");
            }
        }
    }
    for stored in ["QX11 AAB / QX22 BBC", "QX11 AAB QX22 BBC", "Ford QX22 BBC (GB)", "GB-QX22BBC"] {
        assert_eq!(search(vehicle("", stored, ""), any("QX22BBC")).found.len(), 1, "{stored}");
    }
}

#[test]
fn a_short_or_grouped_number_or_a_ship_is_found_among_words() {
    let boat = pb::object::Detail::Boat(pb::Boat { name: "Morvane Dawn".into(), ..Default::default() });
    for (alert, texts) in [
        (passport("648201937", "GB"), "648 201 937 exp 2031|No648201937|P648201937|648 201 937 561 203 948"),
        (vehicle("", "A1 XQ", ""), "A1 XQ/AB12 CDE|A1 XQ and AB12 CDE|A1 XQ GB|BMW A1 XQ"),
        (object_alert("boat", boat), "Tanker Morvane Dawn V.123|Morvane Dawn (IMO 1234567)"),
    ] {
        texts.split('|').for_each(|text| assert_eq!(search(alert.clone(), any(text)).found.len(), 1, "{text}"));
    }
}

#[test]
fn any_attached_letters_are_forgiven_beside_the_exact_date() {
    let born = Some(date(1983, 4, 21));
    for text in ["DREVIK JANADT", "DREVIK/JANMONSIEUR", "PANJAN DREVIK"] {
        for (stored, asked) in [(text, "Jan Drevik"), ("Jan Drevik", text), ("Jan Olof Drevik", text)] {
            assert_eq!(search(person(stored, born), named(by_name(asked, born))).found.len(), 1, "{stored} by {asked}");
        }
    }
}

#[test]
fn a_missing_series_gives_a_possible_match_and_another_series_none() {
    let found = |asked| search(passport("75 9104826", "RU"), document(asked, "RU")).found;
    assert_eq!(found("9104826")[0].grade, crate::search::Grade::Possible);
    assert_eq!([found("76 9104826"), found("9I04826")], [[], []]);
}

#[test]
fn a_name_is_found_within_the_text_of_a_query_or_a_record() {
    let is_found = |stored, asked| {
        let born = Some(date(1992, 8, 17));
        [born, None]
            .iter()
            .all(|asked_date| search(person(stored, born), named(by_name(asked, *asked_date))).found.len() == 1)
    };
    for (text, name) in [
        ("Edita Solvaska (née Brenkova)", "Edita Jolana Brenkova"),
        ("Nerys Wilbrook formerly Tayleur", "Nerys Louise Tayleur"),
        ("Pim Orlend; Edda Harnwick", "Edda Ruth Harnwick"),
        ("TZOU MEIMDM", "Mei Tzou"),
    ] {
        assert!(is_found(text, name) && is_found(name, text), "{text}");
    }
    for asked in ["TZOU/MEIMS", "MEIDR TZOU", "MRSMEI TZOU", "TZOU MEISGT"] {
        assert!(is_found("Mei Tzou", asked), "{asked}");
    }
}

#[test]
fn a_placeholder_clears_nobody() {
    let (real, none) = (Some(date(1987, 11, 23)), Some(date(1900, 1, 1)));
    for (recorded, born) in [(real, none), (none, real)] {
        assert_eq!(search(person("Imogen Pelloway", recorded), named(by_name("Imogen Pelloway", born))).found.len(), 1);
    }
    for query in [
        document("see attached", ""),
        document("see page 2", ""),
        pb::Query { any_number: "AB1234567".into(), ..document("", "") },
        document("XXXXX0426", ""),
        any("000000000"),
        named(by_name("Harrowmere TBA", real)),
        named(by_name("Aa Bb Cc Dd Ee Ff Gg Hh Ii Jj Kk Ll Imogen Pelloway", real)),
        pb::Query { any_number: "AB1234567".into(), ..named(by_name("FNU LNU", real)) },
    ] {
        assert!(is_incomplete(&search(person("Imogen Pelloway", real), query.clone())), "{query:?}");
    }
}

#[test]
fn fillers_that_were_read_as_letters_hide_no_name() {
    for (stored, names) in [
        ("Imogen Pelloway", format!("{:K<39}", "PELLOWAY<<IMOGEN")),
        ("Imogen Pelloway", format!("{:C<39}", "PELLOWAY<<IMOGEN")),
        ("Imogen Pelloway", format!("{:<<39}", "PELLOWAYKKIMOGEN")),
        ("Imogen Ruth Pelloway", format!("{:<<39}", "PELLOWAY<<IMOGENK<KLK<<KKC")),
        ("Imogen Ruth Pelloway", format!("{:K<39}", "PELLOWAYKKIMOGENKRUTH")),
        ("Annik Pelloway", format!("{:K<39}", "PELLOWAY<<ANNIK")),
    ] {
        let answer = search(person(stored, Some(date(1987, 11, 23))), zone(&format!("P<GBR{names}\n{LINE_2}")));
        assert_eq!(answer.found.len(), 1, "{names}");
    }
}
