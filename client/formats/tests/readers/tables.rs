//! The layout of CSV files.

use alert_formats::{
    alerts::{Column, Options},
    limits::ROW_BYTES_MAX,
};

use crate::files::{PERSONS, Rows, assert_has, options};

fn separated(separator: &str) -> String {
    PERSONS.replace(", ", "\0").replace(',', separator).replace('\0', ", ")
}

#[test]
fn every_layout_gives_the_same_alerts() {
    let (header, rows) = PERSONS.split_once('\n').unwrap();
    let quoted = |line: &str| format!("'{}'\n", line.replace('"', "").replace(';', "';'"));
    for (file, first_line) in [
        (separated(";"), 2),
        (separated("\t"), 2),
        (separated("|"), 2),
        (separated(", "), 2),
        (separated(";").lines().map(quoted).collect(), 2),
        (format!("sep=!\n{}", separated("!")), 3),
        (PERSONS.replace('\n', "\r\n"), 2),
        (PERSONS.replace('\n', "\r"), 2),
        (PERSONS.trim_end().to_owned(), 2),
        (PERSONS.replace('\n', ",,\n"), 2),
        (PERSONS.lines().map(|line| format!(",{line}\n")).collect(), 2),
        (format!("Persons sought, June\n\n;;\n{}", separated(";")), 5),
        (format!("{header}\r\n\r\n,,,,,\r\n{header}\r\n{rows}\n\n"), 5),
        (format!(" REF. ,last_name,First Name(s),D.O.B. (dd/mm/yyyy),gender *,CATEGORY\n{rows}"), 2),
    ] {
        let read = Rows::of(file.clone());
        assert_eq!(read.alerts(), Rows::of(PERSONS).alerts(), "{file}");
        assert_eq!(read.places(), [format!("line {first_line}"), format!("line {}", first_line + 1)], "{file}");
        assert_eq!((read.notes.len(), read.faults(0), read.faults(1)), (0, String::new(), String::new()), "{file}");
    }
}

#[test]
fn a_column_with_values_is_known_renamed_or_ignored_by_name() {
    let file = PERSONS.replace("Date of birth", "Né le").replace("Sex", "");
    assert_has(&Rows::refusal(file.clone()), "unknown columns 'Né le', 'column E'");
    let options =
        Options {
            renamed: vec![("né LE".into(), Column::DateOfBirth)], ignored: vec!["column E".into()], ..options()
        };
    let without_sex = PERSONS.replace(",Sex", "").replace(",F,", ",");
    assert_eq!(Rows::read(file, &options).unwrap().alerts(), Rows::of(without_sex).alerts());
    assert_has(&Rows::refusal(PERSONS.replace("Forenames", "Last name")), "two columns stand for Surname");
    assert_has(&Rows::refusal(PERSONS.replace("of birth", "of birth (mm/dd/yyyy)")), "unknown columns");
    assert_has(&Rows::refusal(PERSONS.replace("Reference", "Id")), "line 1 has 'Id', 'Surname'");
    assert_has(&Rows::refusal(PERSONS.replace("Category", "Reason")), "--set Category=");
}

#[test]
fn a_misshapen_row_is_reported() {
    let read = Rows::of(format!("{PERSONS}R/3,Marsh,Ann,1990,F,locate,x\nR/4,Marsh,Ann,19\nTotal: 4\n"));
    assert_has(&read.faults(2), "error column G: 'x' is in no known column");
    assert_has(&read.faults(3), "only 4 of 6 cells");
    assert_has(&read.faults(4), "error : the row has no name");
    assert_has(&Rows::refusal(format!("{PERSONS}R/3,\"Marsh,Ann\nR/4,Marsh\n")), "line 4: a quote is never closed");
    let swallowing = "Reference,Surname,Category,Note\n1,Ash,locate,\"6ft\n2,Elm,locate,5ft\"\n3,Oak,locate,\n";
    assert_has(&Rows::of(swallowing).faults(0), "seems to contain other rows");
    assert_eq!(Rows::of(swallowing).places(), ["line 2", "line 4"]);
    assert_has(&Rows::of(format!("R/0,Marsh,Ann\n{PERSONS}")).notes[0], "line 1: skipped as a title");
    for filler in ["x", ","] {
        assert_has(&Rows::refusal(format!("{PERSONS}{}", filler.repeat(2 * ROW_BYTES_MAX))), "line 4: the row exceeds");
    }
}

#[test]
fn month_first_dates_make_the_ambiguous_ones_an_error() {
    let american = PERSONS.replace("23/11", "11/23");
    assert_has(&Rows::refusal(american.clone()), "'11/23/1975' (line 3) has the month first, so '03/02/1981' (line 2)");
    let one_slip = Rows::of(format!("{american}R/3,Ash,Ann,13/01/1990,F,locate\nR/4,Elm,Ann,14/01/1990,F,locate\n"));
    assert_eq!(one_slip.rows.iter().map(|(_, row)| row.alert.is_some()).collect::<Vec<_>>(), [true, false, true, true]);
}
