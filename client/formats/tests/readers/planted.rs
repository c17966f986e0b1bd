//! A wanted traveller is searched or the list is doubted, however the file is arranged. Ordinary files have no doubt.

use std::io::{Cursor, Read};

use alert_formats::{
    lists,
    manifest::{Columns, Guess, List, Manifest, Reader},
};
use proptest::{prelude::*, sample::Index, test_runner::RngSeed};

use crate::{
    files::{assert_has, sheet, workbook, workbook_parts, zip},
    lists::TODAY,
};

const NUMBER: &str = "ZX4410927";
const ROWS: [&str; 5] = [
    "Surname|Forenames|Date of birth|Passport number|Address",
    "Orlend|Maud|22/08/1951|AB1234567|4 Fen Row",
    "Щуровин|Глеб|15/06/1971|ZX4410927|2 Ash Way",
    "Vantrey|Pim|30/10/2011|AB7654321|9 Mill End",
    "Harnwick|Edda|15/12/1966|AB1122334|9 Mill End",
];
pub const PAXLST: &str = "\
    UNB+UNOA:4+ZZ+UK+260804:0800+1'\nUNH+1+PAXLST:D:05B:UN:IATA'\nBGM+745'\nNAD+FL+++ORLEND:MAUD'\n\
    DTM+329:510822'\nDOC+P+AB1234567'\nNAD+FL+++ЩУРОВИН:ГЛЕБ'\nDTM+329:710615'\nNAT+2+FRA'\nDOC+P+ZX4410927'\n\
    CNT+42:2'\nUNT+11+1'\nUNZ+1+1'";
pub const ZONES: &str = "P<SWEORLEND<<MAUD<<<<<<<<<<<<<<<<<<<<<<<<<<<\nAB12345670SWE5108220F3103080<<<<<<<<<<<<<<00\n\
    P<FRASHCHUROVIN<<GLEB<<<<<<<<<<<<<<<<<<<<<<<\nZX44109270FRA7106150M3103080<<<<<<<<<<<<<<00";

fn read_with(columns: Columns, file: impl Read + Send + 'static) -> Vec<List> {
    let mut reader = Reader::new(TODAY).with_columns(columns);
    reader.read("file", file);
    reader.into_lists()
}

pub fn read(file: impl Into<Vec<u8>>) -> Vec<List> {
    read_with(Columns::default(), Cursor::new(file.into()))
}

pub fn is_doubted(lists: &[List]) -> bool {
    let doubted =
        |list: &Manifest| !list.problems.is_empty() || list.travellers.iter().any(|it| !it.problems.is_empty());
    lists.iter().any(|list| doubted(&list.manifest))
}

/// Everything that is searched, in capitals and without spaces and punctuation.
pub fn searched(lists: &[List]) -> Vec<String> {
    let mut all = Vec::new();
    for list in lists {
        all.extend(list.craft_readings());
        for (index, traveller) in list.manifest.travellers.iter().enumerate() {
            let extras = list.extras.get(&index).cloned().unwrap_or_default();
            all.extend(traveller.name_readings(&extras.other_names).iter().map(|names| names.concat()));
            all.extend(traveller.documents.iter().map(|it| it.number.clone()).chain(extras.vehicles));
            all.push(traveller.mrz.clone());
        }
        all.extend(list.guesses().map(|(_, guess)| match guess {
            Guess::Number(text) | Guess::Name(text) | Guess::OwnName(text, _) => text,
            _ => unreachable!(),
        }));
    }
    all.iter().map(|text| text.to_uppercase().replace(|next: char| !next.is_alphanumeric(), "")).collect()
}

#[track_caller]
fn assert_searches(file: &str, value: &str) {
    let lists = read(file);
    assert!(!is_doubted(&lists) && searched(&lists).contains(&value.to_owned()), "{file}\n{lists:?}");
}

#[test]
fn every_plausible_reading_is_searched() {
    for cell in [
        "Passport #",
        "# (FRA)",
        "FRA #",
        "FRA-#",
        "#/AB1234567",
        "AB1234567 #",
        "AB1234567 (old #)",
        "No. #",
        "# 01/02/2030",
    ] {
        assert_searches(&format!("Name,Passport\nMaud Orlend,{}\n", cell.replace('#', NUMBER)), NUMBER);
    }
    for (file, value) in [
        ("Name,Remarks\nMaud Orlend,also holds ZX4410927", NUMBER),
        ("Name,Remarks\nMaud Orlend,old ppt zx 441 0927", NUMBER),
        ("Name,Remarks\nMaud Orlend,drives ZZ19 QXV", "ZZ19QXV"),
        ("Name,Remarks\nMaud Orlend,aka marisol quenneby", "MARISOLQUENNEBY"),
        ("Name,Vehicle type\nMaud Orlend,Van ZZ19 QXV", "ZZ19QXV"),
        ("Name,Date and place of birth\nMaud Orlend,22 Aug 1951 Ely", "MAUDORLEND"),
        ("1.1 Name of ship,1.2 IMO number\nKeldra Bay,9074729\nSurname,Forenames\nOrlend,Maud", "KELDRABAY"),
        ("Surname,Forenames,Maiden name\nBrown,Marisol,Quenneby", "MARISOLQUENNEBY"),
        ("Name,Name at birth\nMarisol Brown,Quenneby", "MARISOLQUENNEBY"),
        ("Surname,Forenames\nBrown (née Quenneby),Marisol", "MARISOLQUENNEBY"),
        ("Surname,Forenames\nQuenneby,MRSMARISOL", "MARISOLQUENNEBY"),
        ("1. Family name,2. Given names,3. Type of travel document\nDrovnik,SAIFMR,Passport", "SAIFDROVNIK"),
        ("Name,Car registration\nMaud Orlend,Ford ZZ19 QXV (GB)", "ZZ19QXV"),
        ("Name,Trailer\nMaud Orlend,GB-ZZ19QXV\nPage 1 of 1", "ZZ19QXV"),
        ("Crew list M/V Keldra Bay (Panama)\nSurname,Forenames\nOrlend,Maud", "KELDRABAY"),
        ("Manifest ZZ-QXV\nSurname,Forenames\nOrlend,Maud", "ZZQXV"),
        (&PAXLST.replace("BGM+745", "TDT+20+V1+1+++++:::KELDRA BAY"), "KELDRABAY"),
        (&PAXLST.replace("NAT+2+FRA", "FTX+AAI+++PASSPORT QB2000005"), "QB2000005"),
        ("Name of ship,MV Keldra Bay\nSurname,Forenames\nOrlend,Maud", "KELDRABAY"),
    ] {
        assert_searches(file, value);
    }
}

#[test]
fn a_value_is_searched_under_any_label_and_among_any_words() {
    let values =
        [("Edda Harnwick", "EDDAHARNWICK"), ("zx4410927", NUMBER), ("ZZ19 QXV", "ZZ19QXV"), ("Z-ZQXV", "ZZQXV")];
    for (label, (value, key)) in
        ["Zwq", "Booking", "Address", "Remarks", "Make"].iter().flat_map(|it| values.map(|value| (it, value)))
    {
        for text in
            [value.to_owned(), format!("2026-01-02 {value}"), format!("AS AGREED WITH THE OFFICE {value} ON 2 MAY")]
        {
            for file in
                [format!("Name,{label}\nMaud Orlend,{text}"), format!("{label}:,{text}\nName,Sex\nMaud Orlend,F")]
            {
                assert_searches(&file, key);
            }
        }
    }
    assert_searches("Name,Geburtsnachname\nMaud Orlend,Harnwick", "MAUDHARNWICK");
    assert_searches("Name,Zwq,Qwz\nMaud Orlend,Edda,Harnwick", "EDDAHARNWICK");
    assert_searches("Name,Seria,Passport\nMaud Orlend,75,9104826", "759104826");
    assert_searches("Name,Zwq\nMaud Orlend,edda.harnwick83@example.org", "EDDAHARNWICK");
    assert_searches("Name,Zwq\nMaud Orlend,A1 XQ", "A1XQ");
    assert!(is_doubted(&read("Surname,Etunimi\nOrlend,Maud")));
}

#[test]
fn placeholders_and_damaged_values_are_doubts() {
    for row in [
        "TBA,TBA,",
        "Orlend,t.b.c.,",
        "Guest,2,",
        "-do-,Maud,",
        "Orlend,Ãëåá,",
        "Orlend,Maud,XXXXX0927",
        ",Maud,",
        "??czy??k,Jan,",
        "MÃ¼llÃ,Jan,",
        "Orlend,Maud,0",
        "Orlend,Maud,to follow",
        "Orlend,Maud,FRAZX4410927",
    ] {
        assert!(is_doubted(&read(format!("Surname,Forenames,Passport\n{row}\n"))), "{row}");
    }
    assert_searches("Surname,Forenames\nMÃ¼ller,Jan", "JANMÜLLER");
    assert!(!is_doubted(&read(ZONES)) && is_doubted(&read(format!("{ZONES} QB2000005"))));
    assert!(is_doubted(&read(PAXLST.replace("BGM+745", "FTX+AAI+++PASSPORT QB2000005"))));
    let mut parts = workbook_parts(&[("One", sheet(&["Name|Alias", "Maud Orlend|<c><f>Z1</f><v>0</v></c>"]))]);
    for (_, xml) in &mut parts {
        *xml = xml.replace("</sheets>", r#"</sheets><calcPr fullCalcOnLoad="1"/>"#);
    }
    assert_has(&read(zip(&parts))[0].manifest.travellers[0].problems[0], "UNCALCULATED");
}

#[test]
fn a_row_between_stray_quotes_is_a_doubt_wherever_a_line_breaks() {
    let hidden = "AB1234567, 4 Fen Row\nЩуровин, Глеб, 15/06/1971, ";
    for (at, _) in hidden.match_indices([',', ' ', '\n']) {
        let (header, (before, after)) = (ROWS[0].replace('|', ", "), hidden.split_at(at));
        let file = format!("{header}\nOrlend, Maud, 22/08/1951, \"{before}\n{after}\"{NUMBER}, 2 Ash Way\n");
        assert!(is_doubted(&read(file.as_str())), "{file}");
    }
}

#[test]
fn an_ordinary_table_has_no_doubt() {
    let file = "Passenger list\nFlight,ZZ1417,Date,04/08/2026\n\
        No.,Title,Surname,Forenames,DOB,Seat,Home address,Booking reference,Mobile phone,Passport expiry,Checked in\n\
        1,Mrs,Orlend,Maud,22/08/1951,12A,\"The Old Rectory,\nFen Row, Ely\",8841207,07700 900123,01/02/2030,yes\n\
        2,,,,,,,,,,\nTotal,1\n";
    assert_searches(file, "MAUDORLEND");
    assert_eq!(read(file)[0].manifest.travellers.len(), 1);
    assert!(is_doubted(&read(file.replace("Total,1", "Total,2"))));
}

fn report(rows: &[&str], second_sheet: &[&str]) -> Vec<u8> {
    let top = ["||GENERAL AVIATION REPORT", "", "", "", "|ZZ-AAA", "", "TOTAL CREW", "PASSENGERS"];
    workbook(&[("GAR", sheet(&[&top, rows, &["TOTAL PASSENGERS"]].concat())), ("Two", sheet(second_sheet))])
}

#[test]
fn the_other_sheets_of_a_report_are_searched_too() {
    let guidance = ["Field|How to fill it in", "SURNAME|The family name|DEU|Germany"];
    let lists = read(report(&ROWS, &guidance));
    assert!(!is_doubted(&lists), "{lists:?}");
    for rows in [&["Surname|Forenames", "Edda|Brennoc"][..], &["Brennoc|Edda"]] {
        assert!(searched(&read(report(&ROWS, rows))).contains(&"BRENNOCEDDA".to_owned()), "{rows:?}");
    }
    assert!(is_doubted(&read(report(&ROWS, &[guidance[0], guidance[1], ROWS[2]]))));
}

#[test]
fn the_user_settles_columns() {
    let text = "Nom,PPT,Agent\nГлеб Щуровин,ZX4410927,Edda\n";
    let mut columns = Columns::default();
    columns.rename("Nom", "Full name").unwrap();
    columns.rename("column B", "Passport number").unwrap();
    columns.ignore("agent");
    let lists = read_with(columns, text.as_bytes());
    assert!(!is_doubted(&lists));
    assert_eq!(searched(&lists)[..2], ["ГЛЕБЩУРОВИН", NUMBER]);
}

#[test]
fn an_unsupported_sanctions_list_is_refused_by_name() {
    for (file, name) in [
        ("<?xml version=\"1.0\"?>\n<sdnList xmlns=\"x\"></sdnList>", "OFAC"),
        ("9001,\"ORLEND, Maud\",-0- ,-0- \n", "OFAC"),
        ("<export xmlns=\"http://eu.europa.ec/fpi/fsd/export\"/>", "EU"),
        ("fileGenerationDate;Entity_LogicalId\n", "EU"),
        ("<ArrayOfFinancialSanctionsTarget>", "OFSI"),
        ("Last Updated,04/08/2025\nName 6,Name 1,Group Type,Group ID\n", "OFSI"),
    ] {
        assert_has(&lists::Reader::new(TODAY).read(file.as_bytes(), |_| Ok(())).err().unwrap().to_string(), name);
    }
}

type Change = (u8, Index, Index);

/// Changes the structure of a table. No value of a traveller is deleted.
fn rearranged(changes: &[Change]) -> Vec<String> {
    let mut rows: Vec<Vec<String>> = ROWS.iter().map(|row| row.split('|').map(str::to_owned).collect()).collect();
    for (kind, row, column) in changes {
        let (row, column) = (row.index(rows.len()), column.index(5));
        match kind {
            0 if rows[0].contains(&"Address".to_owned()) => {
                rows[0][column] = ["", "PPT No", "Passeport", "Number", "Ref"][row].into()
            }
            1 => rows.iter_mut().for_each(|cells| cells.swap(0, column)),
            2 => rows.swap(0, row),
            3 => rows[row].insert(column, String::new()),
            4 => rows[row][column].insert(0, '"'),
            5 => rows[row][column].push('"'),
            6 => [1, 2 + row % 3].into_iter().for_each(|row| rows[row][column].insert(0, '"')),
            _ => rows[row][column].push('\n'),
        }
    }
    rows.iter().map(|cells| cells.join("|")).collect()
}

/// Loses, joins, swaps or repeats one line.
fn relined(text: &str, (kind, line, other): &Change) -> String {
    let mut lines: Vec<_> = text.lines().map(|line| format!("{line}\n")).collect();
    let (line, other) = (line.index(lines.len()), other.index(lines.len()));
    match kind % 4 {
        0 => lines[line].clear(),
        1 => lines[line] = lines[line].trim_end_matches(['\n', '\'']).to_owned(),
        2 => lines.swap(line, other),
        _ => lines[line] = lines[line].repeat(2),
    }
    lines.concat()
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 1500,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_list_with_a_wanted_traveller_is_never_cleared(
        changes in prop::collection::vec((0..8_u8, any::<Index>(), any::<Index>()), 1..4),
        separator in prop::sample::select(vec![",", ";", "\t", ", "]),
        encoding in prop::sample::select(vec!["utf-8", "utf-8", "utf-8", "windows-1251", "koi8-r", "ibm866"]),
    ) {
        let encode = |text: &str| encoding_rs::Encoding::for_label(encoding.as_bytes()).unwrap().encode(text).0.into_owned();
        let rows = rearranged(&changes);
        let rows = Vec::from_iter(rows.iter().map(String::as_str));
        let csv = encode(&rows.join("\n").replace('|', separator));
        let files = [csv, workbook(&[("One", sheet(&rows))]), report(&rows, &[]), encode(&relined(PAXLST, &changes[0]))];
        for (format, lists) in files.into_iter().map(read).enumerate() {
            let values = searched(&lists);
            let has_name = values.iter().any(|it| it == "ГЛЕБЩУРОВИН" || it == "ЩУРОВИНГЛЕБ");
            prop_assert!(is_doubted(&lists) || has_name && values.contains(&NUMBER.to_owned()), "{format}: {changes:?} {rows:?} {values:?}");
        }
        let lists = read(relined(ZONES, &changes[0]));
        let values = searched(&lists).concat();
        prop_assert!(is_doubted(&lists) || values.contains(NUMBER) && values.contains("SHCHUROVINGLEB"), "{lists:?}");
    }
}
