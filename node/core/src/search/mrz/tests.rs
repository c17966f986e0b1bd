//! Tests with the ICAO 9303 specimens (Utopia), both intact and corrupted.

use super::*;

const YEAR: u32 = 2026;
const TD3: &str = "P<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<<<<<<<<<\nL898902C36UTO7408122F1204159ZE184226B<<<<<10";
const TD2: &str = "I<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<\nD231458907UTO7408122F1204159<<<<<<<6";
const TD1: &str = "I<UTOD231458907<<<<<<<<<<<<<<<\n7408122F1204159UTO<<<<<<<<<<<6\nERIKSSON<<ANNA<MARIA<<<<<<<<<<";
const MRV_A: &str = "V<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<<<<<<<<<\nL8988901C4XXX4009078F96121096ZE184226B<<<<<<";
const MRV_B: &str = "V<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<\nL8988901C4XXX4009078F9612109<<<<<<<<";
/// The specimen of the French identity card, without department and office.
const FRENCH: &str = "IDFRABERTHIER<<<<<<<<<<<<<<<<<<<<<<<\n8806923102858CORINNE<<<<<<<6512068F6";

fn date(year: u16, month: u8, day: u8) -> Date {
    Date { year, month, day }
}

#[test]
fn the_specimen_of_each_format_is_read_without_a_fault() {
    for (text, format, number) in [
        (TD3, Format::Td3, "L898902C3"),
        (TD2, Format::Td2, "D23145890"),
        (TD1, Format::Td1, "D23145890"),
        (MRV_A, Format::MrvA, "L8988901C"),
        (MRV_B, Format::MrvB, "L8988901C"),
    ] {
        let zone = parse(text, YEAR).unwrap();
        assert_eq!((zone.format, zone.document_number.as_str()), (format, number));
        assert_eq!((zone.primary, zone.secondary), (vec!["ERIKSSON".into()], vec!["ANNA".into(), "MARIA".into()]));
        assert_eq!(zone.issuing_country, "UTO");
        assert_eq!(zone.gender, b'F');
        assert_eq!(zone.failed_checks, [""; 0], "{format:?}");
        assert!(!zone.names_may_be_cut && zone.notes.is_empty());
        let visa = matches!(format, Format::MrvA | Format::MrvB);
        assert_eq!(zone.birth_date, if visa { date(1940, 9, 7) } else { date(1974, 8, 12) });
    }
}

#[test]
fn lines_that_run_on_and_small_letters_are_read_the_same() {
    for text in [TD3, TD2, TD1, MRV_A, MRV_B] {
        assert_eq!(parse(&text.replace('\n', ""), YEAR), parse(text, YEAR));
        assert_eq!(parse(&text.to_lowercase().replace('\n', " \r\n "), YEAR), parse(text, YEAR));
    }
}

#[test]
fn a_long_number_runs_into_the_optional_data() {
    // ICAO 9303 part 5 appendix: a number of twelve characters, check digit behind its last part.
    let td1 = "I<UTOD23145890<7349<<<<<<<<<<<\n3407127M9507122UTO<<<<<<<<<<<2\nSTEVENSON<<PETER<JOHN<<<<<<<<<";
    let zone = parse(td1, YEAR).unwrap();
    assert_eq!(zone.document_number, "D23145890734");
    assert_eq!(zone.failed_checks, [""; 0]);
    let td2 = "I<UTOSTEVENSON<<PETER<JOHN<<<<<<<<<<\nD23145890<UTO3407127M95071227349<<<8";
    let zone = parse(td2, YEAR).unwrap();
    assert_eq!(zone.document_number, "D23145890734");
    assert_eq!(zone.failed_checks, [""; 0]);
}

#[test]
fn a_french_identity_card_has_a_layout_of_its_own() {
    let zone = parse_query(FRENCH, YEAR).unwrap();
    assert_eq!((zone.format, zone.document_number.as_str()), (Format::French, "880692310285"));
    assert_eq!((zone.birth_date, zone.gender), (date(1965, 12, 6), b'F'));
    assert_eq!((zone.issuing_country.as_str(), zone.nationality.as_str()), ("FRA", "FRA"));
    assert!(zone.failed_checks.is_empty() && zone.notes.is_empty() && !zone.names_may_be_cut);
    assert_eq!((zone.primary, zone.secondary), (vec!["BERTHIER".into()], vec!["CORINNE".into()]));

    let full = "IDFRALE<GOFF<MARCHAND<<<<<<<<<075012\n1402753123453JEAN<LUC<<ALEX7408122M0";
    let zone = parse_query(full, YEAR).unwrap();
    assert_eq!((zone.primary.join(" "), zone.secondary.join(" ")), ("LE GOFF MARCHAND".into(), "JEAN LUC ALEX".into()));
    assert!(zone.failed_checks.is_empty() && zone.names_may_be_cut);
    let look_alikes = parse_query(&full.replace("IDFRA", "1OFRA"), YEAR).unwrap();
    assert_eq!((look_alikes.format, look_alikes.document_number.as_str()), (Format::French, "140275312345"));

    let [names, numbers] = [0, 1].map(|line| parse_query(full.lines().nth(line).unwrap(), YEAR).unwrap());
    assert_eq!((names.primary.len(), names.secondary.len(), names.birth_date), (3, 0, Date::UNKNOWN));
    assert_eq!((numbers.document_number.as_str(), numbers.birth_date), ("140275312345", date(1974, 8, 12)));
}

#[test]
fn a_name_that_fills_its_field_may_be_cut() {
    let line = "P<UTOPAPANDROPOULOUS<<JONATHON<ALEXANDROSTEV";
    assert_eq!(line.len(), 44);
    let zone = parse(&format!("{line}\n{}", TD3.lines().nth(1).unwrap()), YEAR).unwrap();
    assert!(zone.names_may_be_cut);
    let mononym = format!("P<UTOARKFREITH{}\n{}", "<".repeat(31), TD3.lines().nth(1).unwrap());
    let zone = parse(&mononym, YEAR).unwrap();
    assert_eq!((zone.primary.len(), zone.secondary.len()), (1, 0));
}

#[test]
fn unknown_date_parts_are_unknown_and_years_turn_at_the_pivot() {
    let birth = |digits: &str| {
        let line = format!("L898902C36UTO{digits}{}F1204159ZE184226B<<<<<10", check_digit(digits));
        parse(&format!("{}\n{line}", TD3.lines().next().unwrap()), YEAR).unwrap().birth_date
    };
    assert_eq!(birth("740000"), date(1974, 0, 0));
    assert_eq!(birth("74<<<<"), date(1974, 0, 0));
    assert_eq!(birth("<<0812"), date(0, 8, 12));
    assert_eq!(birth("000000"), Date::UNKNOWN);
    assert_eq!(birth("000101"), date(2000, 1, 1));
    assert_eq!(birth("260101"), date(2026, 1, 1));
    assert_eq!(birth("270101"), date(1927, 1, 1));
}

#[test]
fn damage_is_reported_and_never_fatal() {
    let wrong_digit = TD3.replace("7408122", "7408132");
    let zone = parse(&wrong_digit, YEAR).unwrap();
    assert_eq!(zone.failed_checks, ["birth_date", "composite"]);
    let look_alike = TD3.replace("7408122F", "74O8I22F");
    let zone = parse(&look_alike, YEAR).unwrap();
    assert_eq!(zone.birth_date, date(1974, 8, 12));
    assert!(zone.notes[0].contains("read as '740812'"), "{:?}", zone.notes);
    let misread_number = TD3.replace("L898902C36", "L8989O2C36");
    let zone = parse(&misread_number, YEAR).unwrap();
    assert!(zone.failed_checks.contains(&"document_number"));
    assert!(zone.notes[0].contains("L898902C3"), "{:?}", zone.notes);
    let short = TD3.replacen("<<<<<<<<<<<<<<<<<<<", "<<<<<<<<<<<<<<<<<", 1);
    let zone = parse(&short, YEAR).unwrap();
    assert_eq!(zone.document_number, "L898902C3");
    assert!(!zone.notes.is_empty());
    let short_below = TD3.replace("ZE184226B<<<<<10", "ZE184226B<<<10");
    assert_eq!(parse(&short_below, YEAR).unwrap().failed_checks, [""; 0], "missing fillers are put back");
}

#[test]
fn a_wrong_digit_in_any_field_with_a_check_digit_is_told_and_the_rest_is_read() {
    for text in [TD3, TD2, TD1, MRV_A, MRV_B, FRENCH] {
        let whole = parse_query(text, YEAR).unwrap();
        let layout = layout(whole.format);
        let is_digit = |at: &usize| text.as_bytes().get(*at).is_some_and(u8::is_ascii_digit);
        for (name, (line, from, to)) in
            [("document_number", layout.number), ("birth_date", layout.birth), ("expires", layout.expires)]
        {
            let start = line * (layout.line_chars + 1);
            for at in (start + from..=start + to).filter(is_digit) {
                for digit in ('0'..='9').filter(|digit| !text[at..].starts_with(*digit)) {
                    let zone = parse_query(&format!("{}{digit}{}", &text[..at], &text[at + 1..]), YEAR).unwrap();
                    assert!(zone.failed_checks.contains(&name), "{name} of {:?} at {at}: {digit}", whole.format);
                    assert_eq!((&zone.primary, &zone.secondary), (&whole.primary, &whole.secondary));
                    assert!(name == "document_number" || zone.document_number == whole.document_number);
                    assert!(name == "birth_date" || zone.birth_date == whole.birth_date);
                }
            }
        }
    }
}

#[test]
fn a_zone_is_read_wherever_its_lines_are_broken() {
    for text in [TD3, TD2, TD1, MRV_A, MRV_B, FRENCH] {
        let (whole, joined) = (parse_query(text, YEAR).unwrap(), text.replace('\n', ""));
        for at in 1..joined.len() {
            let (first, rest) = joined.split_at(at);
            let (middle, last) = rest.split_at(rest.len() / 2);
            for broken in [format!("{first}\n{rest}"), format!("{first}\n{middle}\n{last}")] {
                let zone = parse_query(&broken, YEAR).unwrap();
                assert_eq!(Mrz { notes: Vec::new(), ..zone }, whole, "{broken}");
            }
        }
    }
    let one_break_lost = parse_query(&TD1.replacen('\n', "", 1), YEAR).unwrap();
    assert_eq!(one_break_lost.notes, ["the MRZ line breaks were corrected"]);
    // Not where a character is missing: with its first letter misread, that one would pass for a card.
    let short = TD3.replacen('P', "4", 1).replace("L898902C3", "L89890C3");
    let zone = parse_query(&short, YEAR).unwrap();
    assert_eq!((zone.format, zone.birth_date), (Format::Td3, date(1974, 8, 12)));
}

#[test]
fn a_character_too_few_or_too_many_puts_no_other_date_in_place_of_the_date_of_birth() {
    for text in [TD3, TD2, MRV_A, MRV_B] {
        let whole = parse(text, YEAR).unwrap();
        let (line, from, to) = layout(whole.format).birth;
        let start = line * (layout(whole.format).line_chars + 1);
        let read = |damaged: &str| {
            let zone = parse_query(damaged, YEAR).unwrap();
            assert_eq!((&zone.primary, &zone.secondary), (&whole.primary, &whole.secondary), "{damaged}");
            assert_eq!(parse_query(&damaged.replace('\n', ""), YEAR).as_ref(), Ok(&zone), "{damaged} without a break");
            zone.birth_date
        };
        for at in start..start + from {
            let short = format!("{}{}", &text[..at], &text[at + 1..]);
            let long = format!("{}9{}", &text[..at], &text[at..]);
            assert_eq!((read(&short), read(&long)), (whole.birth_date, whole.birth_date), "{short} {long}");
        }
        for at in start + from..=start + to {
            let short = format!("{}{}", &text[..at], &text[at + 1..]);
            assert_eq!(read(&short), Date::UNKNOWN, "{short}: one of its own digits is missing");
        }
    }
}

#[test]
fn a_date_that_has_moved_is_put_back_also_where_its_check_digit_agrees_by_chance() {
    // A character too many: D74081 stands in the date's place, read as 074081, whose check digit is 0 as well.
    let dutch = TD3.replace("L898902C36UTO7408122", "L8989902C36NLD7408100");
    for text in [dutch.replace('\n', ""), dutch] {
        assert_eq!(parse_query(&text, YEAR).unwrap().birth_date, date(1974, 8, 10), "{text}");
    }
}

#[test]
fn lines_may_stand_the_other_way_round() {
    for text in [TD3, TD2, TD1, MRV_A, MRV_B, FRENCH] {
        let reversed = text.lines().rev().collect::<Vec<_>>().join("\n");
        let zone = parse_query(&reversed, YEAR).unwrap();
        assert_eq!(zone.notes.len(), 1, "{reversed}");
        assert_eq!(Mrz { notes: Vec::new(), ..zone }, parse_query(text, YEAR).unwrap());
    }
}

#[test]
fn one_line_of_two_is_read_as_far_as_it_goes() {
    for text in [TD3, TD2] {
        let whole = parse(text, YEAR).unwrap();
        let [names, numbers] = [0, 1].map(|line| parse_query(text.lines().nth(line).unwrap(), YEAR).unwrap());
        assert_eq!((names.primary, names.secondary), (whole.primary, whole.secondary));
        assert_eq!((names.document_number.as_str(), names.birth_date), ("", Date::UNKNOWN));
        assert_eq!((numbers.document_number, numbers.birth_date), (whole.document_number, whole.birth_date));
        assert!(numbers.primary.is_empty() && !names.notes.is_empty() && !numbers.notes.is_empty());
    }
}

#[test]
fn what_has_no_zones_shape_is_refused() {
    for text in ["", "HELLO", "A\nB\nC\nD", "P<UTO\nL8989", &"<".repeat(400), "\u{0}\u{1}é日本"] {
        assert!(parse(text, YEAR).is_err() && parse_query(text, YEAR).is_err(), "{text}");
    }
}

#[test]
fn no_text_makes_the_reader_panic() {
    // Every specimen with every character replaced by each of a few, with cuts and doublings.
    for text in [TD3, TD2, TD1, MRV_A, MRV_B, FRENCH] {
        for at in 0..text.len() {
            for with in ["", "<", "0", "Z", "\n", "é", "<<<<<<<<<<"] {
                let _ = parse_query(&format!("{}{with}{}", &text[..at], &text[at + 1..]), YEAR);
            }
            let _ = parse_query(&text[..at], YEAR);
        }
    }
}
