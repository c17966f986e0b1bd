//! Formats are detected from the content.

use std::io::{self, Cursor, Read};

use alert_formats::{Input, read_text};

use crate::files::{PERSONS, Rows, assert_has, encodings, gzip, open, records, zip};

#[test]
fn every_encoding_and_gzip_give_the_same_records() {
    let json = "{\"name\":\"Åsa 李\"}\r\n{\"name\":\"Nell\"}\r\n";
    for file in encodings(json) {
        let texts: Vec<_> = records(file.clone()).unwrap().into_iter().map(|record| record.text).collect();
        assert_eq!(texts, json.lines().collect::<Vec<_>>());
        assert_eq!(read_text(Cursor::new(file), None, 100).unwrap(), json);
    }
    for file in encodings(PERSONS) {
        let read = Rows::of(file);
        assert_eq!((read.alerts(), read.notes), (Rows::of(PERSONS).alerts(), Vec::new()));
    }
}

#[test]
fn another_format_is_named_in_one_line() {
    let archive = |name: &str| zip(&[(name.to_owned(), "text".to_owned())]);
    let tar = [&b"alerts.ndjson"[..], &[0; 244], b"ustar\x0000", &[0; 247], b"\n{\"core\":{}}\n"].concat();
    for (file, name) in [
        (b"%PDF-1.7\n1 0 obj\n".to_vec(), "PDF"),
        (b"{\\rtf1\\ansi alerts}".to_vec(), "RTF"),
        (b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1\0\0".to_vec(), ".xls"),
        (b"\xef\xbb\xbf<?xml version=\"1.0\"?><alerts/>".to_vec(), "XML"),
        (b"\n<!DOCTYPE html>\n<html>".to_vec(), "HTML"),
        (b"\xff\xfe\0\0{\0\0\0".to_vec(), "UTF-32"),
        (b"BZh91AY&SY".to_vec(), "bzip2"),
        (vec![0; 1000], "binary data"),
        (gzip(&tar), "tar archive"),
        (archive("alerts.csv"), "a zip archive"),
        (archive("content.xml"), "OpenDocument"),
        (archive("word/document.xml"), "Word"),
        (archive("xl/workbook.bin"), ".xlsb"),
    ] {
        let message = open(file).err().unwrap_or_else(|| panic!("{name} was accepted")).to_string();
        assert_has(&message, name);
        assert_eq!(message.lines().count(), 1);
    }
    assert_has(&Rows::refusal("Dear colleague,\nthe list follows.\n"), "neither JSON nor CSV");
}

#[test]
fn truncated_gzip_is_an_error_and_never_a_shorter_file() {
    let whole = gzip("{\"a\":1}\n".repeat(5000).as_bytes());
    for length in [whole.len() / 2, whole.len() - 1] {
        assert_has(&records(&whole[..length]).unwrap_err().to_string(), "gzip data is truncated");
    }
}

#[test]
fn a_json_record_is_returned_without_waiting_for_the_next() {
    struct Unread;
    impl Read for Unread {
        fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
            panic!("a pipe would block here")
        }
    }
    let Ok(Input::Json(mut records)) = Input::open(b"{\"first\":1}\n".chain(Unread), None) else { panic!("not JSON") };
    assert_eq!(records.next().unwrap().unwrap().text, "{\"first\":1}");
}

#[test]
fn a_single_document_is_refused_if_it_is_endless_empty_or_not_utf8() {
    let refusal = |reader: Box<dyn Read + Send>| read_text(reader, None, 1 << 20).unwrap_err().to_string();
    assert_has(&refusal(Box::new(io::repeat(b' '))), "limit of 1 MiB");
    assert_has(&refusal(Box::new(Cursor::new(gzip(&vec![b'x'; 2 << 20])))), "limit of 1 MiB");
    assert_has(&refusal(Box::new(&b" \n"[..])), "empty");
    assert_has(&refusal(Box::new(&b"{\n\"name\":\n\"Zo\xeb\"}"[..])), "line 3 is not UTF-8");
    assert_eq!(refusal(Box::new(&b"%PDF-1.7"[..])), "this is a PDF document: this command reads only text files");
}
