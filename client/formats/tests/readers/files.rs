//! Writes files for the tests, and reads them back.

use std::io::{Cursor, Write};

use alert_base::time::CivilDate;
use alert_formats::{
    Error, Input, Place,
    alerts::{self, Converted, Options},
    json::Record,
};
use alert_proto::v1 as pb;
use flate2::{Compression, write::GzEncoder};
use zip::{ZipWriter, write::SimpleFileOptions};

pub const PERSONS: &str = "Reference,Surname,Forenames,Date of birth,Sex,Category\n\
                           R/1,Ashgrove,\"Nell, Ivy\",03/02/1981,F,locate\n\
                           R/2,Lindqvist,Åsa,23/11/1975,F,locate\n";

pub fn open(bytes: impl Into<Vec<u8>>) -> Result<Input, Error> {
    Input::open(Cursor::new(bytes.into()), None)
}

pub fn records(bytes: impl Into<Vec<u8>>) -> Result<Vec<Record>, Error> {
    let Input::Json(records) = open(bytes)? else { panic!("detected a table") };
    records.collect()
}

pub fn options() -> Options {
    Options { owner: Some(("GB".into(), "kent".into())), ..Options::new(CivilDate { year: 2026, month: 6, day: 15 }) }
}

#[derive(Debug)]
pub struct Rows {
    pub notes: Vec<String>,
    pub rows: Vec<(Place, Converted)>,
}

impl Rows {
    pub fn read(bytes: impl Into<Vec<u8>>, options: &Options) -> Result<Self, Error> {
        let Input::Table(mut table) = open(bytes)? else { panic!("detected JSON") };
        let notes = alerts::survey(&mut table, options)?;
        let mut rows = Vec::new();
        alerts::read(&mut table, options, |place, row| {
            rows.push((place, row));
            Ok::<_, Error>(())
        })?;
        Ok(Self { notes, rows })
    }

    pub fn of(bytes: impl Into<Vec<u8>>) -> Self {
        Self::read(bytes, &options()).unwrap()
    }

    pub fn refusal(bytes: impl Into<Vec<u8>>) -> String {
        Self::read(bytes, &options()).unwrap_err().to_string()
    }

    /// Panics if a row is rejected.
    pub fn alerts(&self) -> Vec<pb::Alert> {
        self.rows.iter().map(|(place, row)| row.alert.clone().unwrap_or_else(|| panic!("{place}: {row:?}"))).collect()
    }

    pub fn places(&self) -> Vec<String> {
        self.rows.iter().map(|(place, _)| place.to_string()).collect()
    }

    /// The errors and warnings of one row, without assumed values.
    pub fn faults(&self, row: usize) -> String {
        let faults = self.rows[row].1.faults.iter().filter(|fault| fault.code != alerts::ASSUMED);
        let text = |fault: &pb::Fault| {
            format!("{} {}: {}\n", if fault.warning { "warning" } else { "error" }, fault.field_path, fault.message)
        };
        faults.map(text).collect()
    }
}

#[track_caller]
pub fn assert_has(text: &str, part: &str) {
    assert!(text.contains(part), "expected {part:?} in {text:?}");
}

pub fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

/// The text in each wrapping, and each encoding that needs no option.
pub fn encodings(text: &str) -> Vec<Vec<u8>> {
    let marked = format!("\u{feff}{text}");
    let files = vec![
        marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        marked.into_bytes(),
        text.as_bytes().to_vec(),
    ];
    let packed: Vec<_> = files.iter().map(|file| gzip(file)).collect();
    let (start, end) = text.as_bytes().split_at(text.len() / 2);
    [files, packed, vec![[gzip(start), gzip(end)].concat(), gzip(&gzip(text.as_bytes()))]].concat()
}

pub fn zip(parts: &[(String, String)]) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in parts {
        zip.start_file(name, SimpleFileOptions::default().compression_level(Some(1))).unwrap();
        zip.write_all(content.as_bytes()).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

/// The XML of a sheet's rows. Cells are separated by '|'; one that starts with '<' is XML already.
pub fn sheet(rows: &[&str]) -> String {
    let cell = |text: &str| match text.as_bytes() {
        [] => "<c/>".to_owned(),
        [b'<', ..] => text.to_owned(),
        _ => format!("<c t=\"inlineStr\"><is><t>{text}</t></is></c>"),
    };
    let rows: String =
        rows.iter().map(|row| format!("<row>{}</row>", row.split('|').map(cell).collect::<String>())).collect();
    format!("<sheetData>{rows}</sheetData>")
}

/// The parts of a workbook. Style 1 is a date. A sheet named "Hidden" is hidden.
pub fn workbook_parts(sheets: &[(&str, String)]) -> Vec<(String, String)> {
    const TYPES: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    let (mut names, mut targets, mut parts) = (String::new(), String::new(), Vec::new());
    for (index, (name, content)) in sheets.iter().enumerate() {
        let state = if *name == "Hidden" { "hidden" } else { "visible" };
        names += &format!(r#"<sheet name="{name}" sheetId="{index}" state="{state}" r:id="s{index}"/>"#);
        targets +=
            &format!(r#"<Relationship Id="s{index}" Type="{TYPES}/worksheet" Target="worksheets/{index}.xml"/>"#);
        parts.push((format!("xl/worksheets/{index}.xml"), format!("<worksheet>{content}</worksheet>")));
    }
    let root = format!(r#"<Relationship Id="w" Type="{TYPES}/officeDocument" Target="xl/workbook.xml"/>"#);
    let styles = r#"<styleSheet><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/></cellXfs></styleSheet>"#;
    let fixed = [
        ("_rels/.rels", format!("<Relationships>{root}</Relationships>")),
        ("xl/workbook.xml", format!(r#"<workbook xmlns:r="{TYPES}"><sheets>{names}</sheets></workbook>"#)),
        ("xl/_rels/workbook.xml.rels", format!("<Relationships>{targets}</Relationships>")),
        ("xl/styles.xml", styles.to_owned()),
        ("xl/sharedStrings.xml", "<sst><si><t>Lindqvist</t></si></sst>".to_owned()),
    ];
    parts.extend(fixed.map(|(name, content)| (name.to_owned(), content)));
    parts
}

pub fn workbook(sheets: &[(&str, String)]) -> Vec<u8> {
    zip(&workbook_parts(sheets))
}
