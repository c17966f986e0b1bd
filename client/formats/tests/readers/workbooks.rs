//! Excel workbooks.

use alert_formats::{alerts::Options, limits::ROW_BYTES_MAX};

use crate::files::{PERSONS, Rows, assert_has, options, sheet, workbook, workbook_parts, zip};

const HEADER: &str = "Reference|Surname|Forenames|Date of birth|Sex|Category";
const NELL: &str = r#"R/1|Ashgrove|Nell, Ivy|<c s="1"><v>29620</v></c>|F|locate"#;
const ASA: &str = r#"R/2|<c t="s"><v>0</v></c>|Åsa|<c s="1"><v>27721</v></c>|F|locate"#;

pub fn persons() -> String {
    sheet(&["Persons sought", "", HEADER, NELL, "||", ASA])
}

#[test]
fn date_cells_and_shared_strings_give_the_same_alerts_as_csv() {
    let read = Rows::of(workbook(&[("Persons", persons())]));
    assert_eq!(read.alerts(), Rows::of(PERSONS).alerts());
    assert_eq!(read.places(), ["sheet 'Persons', row 4", "sheet 'Persons', row 6"]);
    assert_eq!(read.notes, [""; 0]);
}

#[test]
fn every_sheet_is_read_or_named() {
    let sheets = [
        ("Cover", sheet(&["For Kent"])),
        ("A", sheet(&[HEADER, NELL])),
        ("Empty", sheet(&[])),
        ("Hidden", sheet(&[HEADER, ASA])),
    ];
    let read = Rows::of(workbook(&sheets));
    assert_eq!(read.alerts(), Rows::of(PERSONS).alerts());
    assert_has(&read.notes[0], "sheet 'Hidden' is hidden");
    assert_has(&read.notes[1], "sheet 'Cover' is skipped");
    let only = |name: &str| Rows::read(workbook(&sheets), &Options { sheets: vec![name.into()], ..options() });
    assert_eq!(only("a").unwrap().places(), ["sheet 'A', row 2"]);
    assert_has(&only("B").unwrap_err().to_string(), "there is no sheet 'B'");
    let without_reference = [("A", persons()), ("B", sheet(&["Surname|Forenames", "Ash|Ann"]))];
    assert_has(&Rows::refusal(workbook(&without_reference)), "sheet 'B', row 1 has 'Surname'");
}

#[test]
fn a_number_that_the_spreadsheet_may_have_changed_is_reported() {
    let read = |cell: &str| {
        let rows = ["Reference|Category|Passport number", &format!("<c><v>7</v></c>|document-invalid|{cell}")];
        Rows::of(workbook(&[("A", sheet(&rows))]))
    };
    let exact = read("<c><v>5.33190426E8</v></c>");
    assert_eq!(exact.alerts(), Rows::of("Reference,Category,Passport number\n7,document-invalid,533190426").alerts());
    assert_eq!(exact.faults(0), "");
    for (cell, fault) in [
        ("<c><v>12345678</v></c>", "warning Passport number: '12345678' is stored as a number"),
        ("<c><v>12345678901234500</v></c>", "error Passport number: '1.23456789012345E+16' was rounded"),
        (r#"<c s="1"><v>29620</v></c>"#, "error Passport number: '1981-02-03' was turned into a date"),
        (r#"<c t="e"><v>#REF!</v></c>"#, "error Passport number: '#REF!' is a spreadsheet error"),
        ("01-Mar", "warning Passport number: '01-Mar' looks like a date"),
        ("<c><f>A1</f><v/></c>", "a formula without a saved result"),
    ] {
        assert_has(&read(cell).faults(0), fault);
    }
}

#[test]
fn a_merged_cell_belongs_to_each_of_its_rows() {
    let rows = sheet(&["Reference|Surname|Forenames|Category", "1|Ash|Ann|locate", "2||Ben|locate", "3||Cai|locate"]);
    let read = Rows::of(workbook(&[("A", rows + r#"<mergeCells><mergeCell ref="B2:B3"/></mergeCells>"#)]));
    let csv = "Reference,Surname,Forenames,Category\n1,Ash,Ann,locate\n2,Ash,Ben,locate\n3,,Cai,locate";
    assert_eq!(read.alerts(), Rows::of(csv).alerts());
}

#[test]
fn dates_that_were_converted_only_up_to_the_twelfth_are_suspect() {
    let read = Rows::of(workbook(&[("A", sheet(&[HEADER, NELL, "R/2|Ash|Ann|23/11/1975|F|locate"]))]));
    assert_has(&read.notes[0], "swapped day and month");
}

#[test]
fn a_far_away_cell_costs_one_row() {
    let far = r#"<row r="1048576"><c r="XFD1048576"><v>1</v></c></row></sheetData>"#;
    let read = Rows::of(workbook(&[("A", persons().replace("</sheetData>", far))]));
    assert_eq!(read.places()[2..], ["sheet 'A', row 1048576"]);
    assert_has(&read.faults(2), "error column XFD");
}

#[test]
fn a_workbook_that_would_fill_the_memory_is_refused() {
    let long = "x".repeat(ROW_BYTES_MAX / 2);
    for (name, content, cause) in [
        ("xl/sharedStrings.xml", format!("<sst>{}</sst>", "<si/>".repeat(1_100_000)), "texts and styles need more"),
        ("xl/styles.xml", format!("<row>{}</row>", "<xf/>".repeat(40_000)), "texts and styles need more"),
        ("xl/worksheets/0.xml", sheet(&[&long.repeat(5)]), "a row or text exceeds"),
        ("xl/worksheets/0.xml", "<a>".repeat(100), "nested"),
        ("xl/sharedStrings.xml", format!("<sst><si><t>{long}</t></si></sst>"), "the row exceeds"),
    ] {
        let mut parts = workbook_parts(&[("A", sheet(&[&[r#"<c t="s"><v>0</v></c>"#; 1000].join("|")]))]);
        parts.iter_mut().find(|(part, _)| part == name).unwrap().1 = content;
        assert_has(&Rows::refusal(zip(&parts)), cause);
    }
}

#[test]
fn a_name_in_a_comment_a_text_box_or_a_footer_is_text_to_search() {
    for (xml, expected) in [
        ("<comment><text><r><t>Ida Quor</t></r><r><t>vane</t></r></text></comment>", Some("Ida Quorvane")),
        ("<xdr:txBody><a:p><a:t>Ida</a:t></a:p><a:p><a:t>Quorvane</a:t></a:p></xdr:txBody>", Some("Ida Quorvane")),
        (
            r#"<headerFooter><oddFooter>&amp;C&amp;"Arial"&amp;12Ida Quorvane</oddFooter></headerFooter>"#,
            Some("Ida Quorvane"),
        ),
        ("<headerFooter><oddFooter>&amp;CPage &amp;P of &amp;N</oddFooter></headerFooter>", None),
    ] {
        let mut parts = workbook_parts(&[("Sheet1", sheet(&["Surname|Forenames", "Ash|Ann"]))]);
        parts.push(("xl/notes.xml".into(), xml.into()));
        let mut reader = alert_formats::manifest::Reader::new(options().today);
        reader.read("list", std::io::Cursor::new(zip(&parts)));
        assert_eq!(reader.into_lists()[0].text_outside_table(), expected);
    }
}

#[test]
fn a_list_reports_the_pictures_and_embedded_files_that_are_not_read() {
    for (kind, expected) in [("image", (1, 0)), ("package", (0, 1)), ("oleObject", (0, 1)), ("hyperlink", (0, 0))] {
        let mut parts = workbook_parts(&[("Sheet1", sheet(&["Surname|Forenames", "Ash|Ann"]))]);
        let xml = format!(r#"<Relationship Id="rId1" Type="relationships/{kind}" Target="part"/>"#);
        parts.push(("xl/drawings/_rels/drawing1.xml.rels".into(), xml));
        let mut reader = alert_formats::manifest::Reader::new(options().today);
        reader.read("list", std::io::Cursor::new(zip(&parts)));
        let manifest = reader.into_lists().remove(0).manifest;
        assert_eq!((manifest.warnings.len(), manifest.problems.len()), expected, "{kind}");
    }
}
