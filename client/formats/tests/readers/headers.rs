//! The headers of passenger lists, and the text around them.

use std::io::Cursor;

use alert_formats::{
    Layout,
    manifest::{List, Reader, Traveller},
};
use alert_proto::v1 as pb;

use crate::{
    files::{assert_has, sheet, workbook},
    lists::TODAY,
};

const ROW: &str = "Penwarden,Isolde,14/02/1990";

fn read_with(mut reader: Reader, file: impl Into<Vec<u8>>) -> List {
    reader.read("file", Cursor::new(file.into()));
    reader.into_lists().remove(0)
}

fn read(file: impl Into<Vec<u8>>) -> List {
    read_with(Reader::new(TODAY), file)
}

#[track_caller]
fn assert_is_read(list: &List) {
    let [traveller] = &list.manifest.travellers[..] else { panic!("{list:?}") };
    assert_eq!(traveller.name(), "Isolde Penwarden", "{list:?}");
    assert_eq!(traveller.birth_date, Some(pb::PartialDate::ymd(1990, 2, 14)), "{list:?}");
    assert!(traveller.problems.is_empty() && list.manifest.problems.is_empty(), "{list:?}");
}

#[test]
fn headers_are_read_with_hints_and_in_other_languages() {
    for header in [
        "Surname,Forenames,Passenger DOB",
        "Surname (as in passport),Given names (as in passport),Date of birth (as in passport)",
        "Surname as shown on passport,First name(s),Date of birth [dd/mm/yyyy]",
        "Surname / Nom,Given names / Prénoms,Date of birth / Date de naissance",
        "Last name (family name),First name (BLOCK CAPITALS),DOB",
        "Name (last),Name (first),DOB",
        "Name,Vorname,Geburtsdatum (TT.MM.JJJJ)",
        "Nom,Prénom(s),Né(e) le",
        "Apellidos,Nombre,Fecha de nacimiento",
    ] {
        assert_is_read(&read(format!("{header}\n{ROW}\n")));
    }
    for (header, kind) in
        [("N° de passeport", Some("passport")), ("Ausweisnummer", None), ("Nº pasaporte", Some("passport"))]
    {
        let list = read(format!("Nom,Prénom,Date de naissance,{header}\n{ROW},QK7730415\n"));
        assert_eq!(Vec::from_iter(list.manifest.travellers[0].documents.iter().map(|it| it.kind)), [kind], "{header}");
    }
    assert_is_read(&read(format!("Surname,Forenames,DOB,Name (next of kin)\n{ROW},Maud Orlend\n")));
    for date in ["14 février 1990", "14. Februar 1990", "14 de febrero de 1990", "14-Feb-1990"] {
        assert_is_read(&read(format!("Nom,Prénom,Date de naissance\nPenwarden,Isolde,{date}\nExported: 2026-07-18\n")));
    }
    let month_first = read("Surname,Forenames,Date of birth (MM/DD/YYYY)\nPenwarden,Isolde,02/14/1990\n");
    assert_is_read(&month_first);
}

#[test]
fn a_column_that_may_hold_the_date_or_the_given_names_is_named() {
    let problems = |file: &str| read(file).manifest.travellers[0].problems.join("; ");
    for date in ["14/02/1990", "14/02/90", "1990-02-14", "14 Feb 1990"] {
        let list = format!("Surname,Forenames,Data urodzenia\nPenwarden,Isolde,{date}\n");
        assert_has(&problems(&list), "'Data urodzenia' is not recognised, and may hold the date of birth");
    }
    assert_has(&problems("Surname,Ticket holder\nPenwarden,Isolde\n"), "may hold the given names");
    assert_has(&problems("Name,Imię\nPenwarden,Isolde\n"), "'Imię' is not recognised, and may hold the given names");
    assert_eq!(problems(&format!("Surname,Forenames,Travelling\nPenwarden,Isolde,01/08/{}\n", TODAY.year)), "");

    let beside_a_birth = read(format!("Surname,Forenames,DOB,Member since\n{ROW},01/02/2003\n"));
    assert_is_read(&beside_a_birth);
    assert_has(&beside_a_birth.manifest.warnings[0], "'Member since'");
}

#[test]
fn a_date_of_birth_under_a_qualified_header_may_be_another_persons() {
    for header in [
        "Booking DOB",
        "Spouse date of birth",
        "Date of birth (guardian)",
        "Cardholder date of birth",
        "Date of birth of lead passenger",
        "PayerDateOfBirth",
    ] {
        let list = read(format!("Surname,Forenames,{header}\n{ROW}\n"));
        let Traveller { birth_date, uncertain_birth_date, warnings, .. } = &list.manifest.travellers[0];
        assert_eq!([*birth_date, *uncertain_birth_date], [None, Some(pb::PartialDate::ymd(1990, 2, 14))], "{header}");
        assert_has(&warnings[0], header);
    }
}

#[test]
fn the_date_of_a_file_is_no_traveller() {
    let with = |first: &str| read(format!("{first}\nSurname,Forenames,DOB\n{ROW}\n"));
    for first in ["Exported: 2021-07-18", "Generated on 18/07/2021", "As of,18/07/2021", "Stand: 18.07.2021"] {
        assert_is_read(&with(first));
    }
    for first in ["Orlend,Maud,18/07/2021", "Date of birth: 18/07/2021", "Date de naissance: 18/07/2021"] {
        assert_has(&with(first).manifest.problems[0], "may be a traveller");
    }
}

#[test]
fn a_sheet_of_guidance_hides_no_traveller_and_adds_none() {
    let guidance = [
        "How to fill in this form",
        "Surname|Family name",
        "Name|As in the passport",
        "Date of birth|For example 14/02/1990",
        "Write each date with the day first, as in 14/02/1990",
    ];
    let table = || ("Passengers", sheet(&["Surname|Forenames|DOB", &ROW.replace(',', "|")]));
    for sheets in [[("Read me", sheet(&guidance)), table()], [table(), ("Instructions", sheet(&guidance))]] {
        let list = read(workbook(&sheets));
        assert_is_read(&list);
        assert_eq!(list.text_outside_table(), None);
    }
    let with = |rows: &[&str]| read(workbook(&[table(), ("Read me", sheet(rows))]));
    for row in ["Orlend|Maud|04/03/1971", "Name|Maud Orlend|04/03/1971"] {
        assert_has(&with(&[row]).manifest.problems[0], "may be a traveller");
    }
    assert_eq!(with(&["Name|Passport number", "Maud Orlend|QK7730415"]).manifest.travellers.len(), 2);
    assert!(with(&["Maud Orlend|QK7730415"]).text_outside_table().is_some());
    let list = read(workbook(&[table(), ("Read me", sheet(&["Maud Orlend joins at the next port"]))]));
    assert!(crate::planted::searched(&[list]).contains(&"MAUDORLEND".to_owned()));
}

#[test]
fn a_refused_list_has_a_layout_that_reads_it_once_it_is_filled_in() {
    for file in [format!("Lista\nNazwisko,Imię,Data urodzenia\n{ROW}\n"), format!("{ROW}\n"), ROW.replace(',', ";")] {
        let starter = read(file.clone()).starter_layout.unwrap();
        let with =
            |text: &str| read_with(Reader::new(TODAY).with_layout(text.parse::<Layout>().unwrap()), file.clone());
        assert!(with(&starter).manifest.travellers.is_empty());
        let filled =
            ["A", "B", "C"].iter().fold(starter, |text, it| text.replacen("column ?", &format!("column {it}"), 1));
        assert_is_read(&with(&Vec::from_iter(filled.lines().filter(|line| !line.contains('?'))).join("\n")));
    }
}

#[test]
fn details_of_the_journey_identify_nobody() {
    let may_identify = |header: &str, cells: &str| {
        let list = read(format!("Surname,Forenames,DOB,{header}\n{ROW},{cells}\n"));
        list.extras.get(&0).is_some_and(|it| it.may_identify(&list.manifest.travellers[0]))
    };
    assert!(!may_identify("Port of embarkation,Flight,Cabin class,Remarks", "Calais,ZZ417,Economy,needs a wheelchair"));
    assert!(!may_identify("Travel date,Port d’embarquement,Flugnummer,Destino", "04/08/2026,Calais,ZZ417,Dover"));
    assert!(!may_identify("Passport,Ticket number,Remarks", "QK7730415,1254410982,change of booking 44109821"));
    assert!(
        may_identify("Remarks", "592012345678")
            && may_identify("Residence number", "592012345678")
            && may_identify("Pseudonim", "Maud Orlend")
    );
}

#[test]
fn two_whole_names_are_searched_apart() {
    let list = read("Name,Name (Latin)\nГлеб Орленд,Gleb Orlend\n");
    assert_eq!(list.extras[&0].other_names, ["Глеб Орленд", "Gleb Orlend"]);
}

#[test]
fn a_double_encoded_name_stays_as_written_unless_a_line_cannot_hold_it() {
    for (written, read_as) in [("MÃ¼ller", "MÃ¼ller"), ("Å\u{81}ukasik", "Łukasik"), ("Měšťan", "Měšťan")] {
        let list = read(format!("Surname,Forenames\n{written},Jan\n"));
        let Traveller { surname, problems, .. } = &list.manifest.travellers[0];
        assert_eq!((&**surname, problems.len()), (read_as, 0));
    }
}
