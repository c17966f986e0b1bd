//! Layout files, and the forms that are recognised without one.

use std::io::Cursor;

use alert_formats::{
    Error, Input, Layout, alerts,
    manifest::{List, Reader, Role},
};

use crate::{
    files::{assert_has, sheet, workbook},
    lists::TODAY,
    planted::{is_doubted, read, searched},
};

const PAGE: &str = include_str!("../../../../docs/layouts.md");

fn example(index: usize) -> &'static str {
    PAGE.split("```toml").nth(index + 1).unwrap().split("```").next().unwrap()
}

/// The reference and the document number of each row.
fn import(layout: &str, file: impl Into<Vec<u8>>) -> Result<Vec<[String; 2]>, Error> {
    let layout: Layout = layout.parse()?;
    let Input::Table(mut table) = Input::open(Cursor::new(file.into()), None)? else { panic!("not a table") };
    let (options, mut rows) =
        (alerts::Options { defaults: layout.defaults(), ..alerts::Options::new(TODAY) }, Vec::new());
    table.set_layout(layout);
    alerts::survey(&mut table, &options)?;
    alerts::read(&mut table, &options, |_, row| {
        assert!(row.alert.is_some(), "{row:?}");
        rows.push(
            ["Reference", "Passport number"].map(|name| row.cells.iter().find(|it| it.0 == name).unwrap().1.clone()),
        );
        Ok::<_, Error>(())
    })?;
    Ok(rows)
}

fn screen(layout: &str, file: &str) -> Vec<List> {
    let mut reader = Reader::new(TODAY).with_layout(layout.parse().unwrap());
    reader.read("file", Cursor::new(file.to_owned()));
    reader.into_lists()
}

#[test]
fn columns_are_joined_skipped_and_made_the_key_wherever_they_stand() {
    let rows = ["Lost passports", "Office|Number|Series", "Ely|604417|FX", "Series|Number|Office", "FX|604418|Ely"];
    let notes = ("Notes", sheet(&["Series|Number", "the letters|the digits"]));
    for file in [rows.join("\n").replace('|', ";").into(), workbook(&[notes, ("One", sheet(&rows))])] {
        assert_eq!(import(example(0), file).unwrap(), [["FX 604417"; 2], ["FX 604418"; 2]]);
    }
}

#[test]
fn a_file_without_a_header_is_read_by_letters() {
    let lists = screen(example(1), "Orlend,Maud,22/08/1951,Edda Harnwick\nVantrey,Pim,30/10/2011,\n");
    assert!(!is_doubted(&lists), "{lists:?}");
    assert_eq!(searched(&lists), ["MAUDORLEND", "", "PIMVANTREY", ""]);
    let hiding = "Orlend,Maud,22/08/1951,\"Edda\nVantrey,Pim,30/10/2011,Harnwick\"\n";
    assert!(is_doubted(&screen(example(1), hiding)), "a skipped column hides a row");
}

#[test]
fn a_wrong_layout_or_another_form_is_refused() {
    for (layout, cause) in [
        (example(0), "no header has the columns"),
        ("title = 'Stolen cars'", "lacks the title"),
        ("skip = []", "unknown field"),
        ("columns.Sirname = ['Nom']", "is not a column"),
        ("columns.Surname = []", "at least one"),
        ("list.craft = '5B'", "such as B5"),
    ] {
        assert_has(&import(layout, "Serial,Number\nFX,604417\n").unwrap_err().to_string(), cause);
    }
}

#[test]
fn a_layout_loses_no_sheet_row_or_column_silently() {
    let sheets = [("a", sheet(&["Series|Number", "FX|604417"])), ("b", sheet(&["Series|No.", "FX|604418"]))];
    assert_has(&import(example(0), workbook(&sheets)).unwrap_err().to_string(), "sheet 'b'");
    assert_has(
        &import(example(0), "FX,604418\nSeries,Number\nFX,604417\n").unwrap_err().to_string(),
        "above the header",
    );
    let file = "Agent,Passport #,Name,Passport?\nEly,FX604417,Maud Orlend,yes\nDriver: Edda Harnwick,,,\n";
    let all = searched(&screen("skip_columns = ['Agent', 'Passport?']", file));
    assert!(all.contains(&"FX604417".into()) && all.contains(&"EDDAHARNWICK".into()), "{all:?}");
}

#[test]
fn a_shipped_form_is_recognised_by_its_title() {
    let hints = "Write it as in the document|Write every one of them here|Put the day first, as in 25/01/1990";
    let fal = [
        "UK NMSW FAL 5: Crew details",
        "FAMILY NAME\nshort|FORENAMES\nshort|DATE OF BIRTH",
        hints,
        "Orlend|Maud|22/08/1951",
    ];
    let imo = ["CREW LIST", "|Last Name|First Name|Nationality (code)", "1|Orlend|Maud|FRA", "2"];
    for file in [
        workbook(&[("FAL 5", sheet(&fal)), ("LOCODES", sheet(&["Take each code from the public list"]))]),
        workbook(&[("README", sheet(&["I M O - M A R I T I M E  S I N G L E  W I N D O W"])), ("Crew", sheet(&imo))]),
    ] {
        let lists = read(file);
        assert!(!is_doubted(&lists), "{lists:?}");
        assert_eq!((lists[0].manifest.travellers[0].role, &*searched(&lists)[0]), (Role::Crew, "MAUDORLEND"));
        assert!(!searched(&lists).concat().contains("THE"), "guidance is searched");
    }
}
