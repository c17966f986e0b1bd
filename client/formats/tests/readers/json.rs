//! Splitting JSON into records.

use alert_formats::{json::Defect, limits::RECORD_BYTES_MAX};

use crate::files::{assert_has, records};

const ONE: &str = r#"{"a":[{"b":"}\"{"}],"c":1}"#;
const TWO: &str = r#"{"a":"\\"}"#;
const PRETTY: &str = "{\n  \"a\": [\n    {\n      \"b\": 1\n    }\n  ],\n  \"c\": 2\n}";

fn split(text: &str) -> Vec<(u64, String)> {
    records(text).unwrap().into_iter().map(|record| (record.place.line, record.text)).collect()
}

#[test]
fn every_layout_gives_the_same_records() {
    for (file, lines) in [
        (format!("{ONE}\n{TWO}"), [1, 2]),
        (format!("\r\n{ONE}\r\n\r\n  {TWO}\r\n\u{1a}"), [2, 4]),
        (format!("{ONE}\r{TWO}\r"), [1, 2]),
        (format!("{ONE}{TWO}"), [1, 1]),
        (format!("{ONE},\n\u{feff}{TWO},\n"), [1, 2]),
        (format!("[{ONE},{TWO}]"), [1, 1]),
        (format!("[\n  {ONE},\n  {TWO}\n]\n"), [2, 3]),
        (format!("[{ONE}]\n[]\n[{TWO}]"), [1, 3]),
    ] {
        assert_eq!(split(&file), [(lines[0], ONE.to_owned()), (lines[1], TWO.to_owned())], "{file}");
    }
    let unindented = PRETTY.replace(' ', "");
    assert_eq!(
        split(&format!("{PRETTY}\n{ONE}\n{unindented}")),
        [(1, PRETTY.to_owned()), (9, ONE.to_owned()), (10, unindented)]
    );
    assert_eq!(records(format!("[{ONE},{TWO}]")).unwrap()[1].place.to_string(), "line 1, record 2");
    for empty in ["", " \n", "\u{feff}", "[]", "[\n]\n"] {
        assert_eq!(split(empty), []);
    }
}

#[test]
fn a_line_that_is_truncated_anywhere_costs_no_other_line() {
    for length in 1..ONE.len() {
        let cut = &ONE[..length];
        let expected = [cut, TWO, cut, cut, TWO].map(|line| line.trim_end_matches(',').to_owned());
        let file = [cut, TWO, cut, cut, TWO].join("\n");
        assert_eq!(split(&file), (1..).zip(expected).collect::<Vec<_>>(), "{cut}");
    }
}

#[test]
fn a_damaged_record_stays_whole_and_the_next_one_is_read() {
    for damaged in [
        PRETTY.replace("  ],", "  ]},"),
        PRETTY.replace("    }\n", ""),
        PRETTY.replace("\"b\"", "\"b"),
        r#"{"a":{"b":1}},"c":2}"#.to_owned(),
        "[INFO] export started".to_owned(),
    ] {
        let texts: Vec<_> = split(&format!("{ONE}\n{damaged}\n{PRETTY}\n")).into_iter().map(|(_, text)| text).collect();
        assert_eq!(texts, [ONE, &damaged, PRETTY]);
    }
    assert_eq!(
        split(&format!("// a comment\n[\n{PRETTY}\n]")),
        [(1, "// a comment".to_owned()), (3, PRETTY.to_owned())]
    );
    let texts: Vec<_> = split(&format!("[{ONE},null,\"a,b\",{TWO}]")).into_iter().map(|(_, text)| text).collect();
    assert_eq!(texts, [ONE, "null", "\"a,b\"", TWO]);
    let closed_early = r#"{"a":{}},"c":2}"#;
    assert_eq!(split(&format!("[{closed_early},{TWO}]")), [(1, closed_early.to_owned()), (1, TWO.to_owned())]);
}

#[test]
fn a_truncated_array_is_an_error() {
    assert_has(&records(format!("[{ONE},{TWO}")).unwrap_err().to_string(), "truncated");
}

#[test]
fn a_record_that_is_too_long_is_marked() {
    let long = format!("{{\"a\":\"{}\"}}\n", "x".repeat(RECORD_BYTES_MAX));
    let read = records(long + TWO).unwrap();
    let defects: Vec<_> = read.iter().map(|record| record.defect).collect();
    assert_eq!(defects, [Some(Defect::TooLong), None]);
    assert!(read[0].text.len() < 2000);
}
