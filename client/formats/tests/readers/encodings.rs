//! A byte order mark decides, else the option, else UTF-8. Text that cannot be decoded is an error in every reader.

use std::io::{self, Cursor, Read};

use alert_formats::{
    Encoding, Error, Input,
    limits::HEAD_BYTES,
    lists,
    manifest::{self, List},
    read_text,
};

use crate::{
    files::{PERSONS, assert_has, encodings, gzip},
    lists::{TODAY, sample},
    planted::{PAXLST, ZONES, is_doubted, searched},
};

const TRAVELLERS: &str = "Surname,Forenames,Date of birth\nOrlend,Maud,22/08/1951\nЩуровин,Глеб,15/06/1971\n";
const WANTED: &str = "ГЛЕБЩУРОВИН";

fn named(label: &str) -> Option<Encoding> {
    (!label.is_empty()).then(|| label.parse().unwrap())
}

/// Without a byte order mark.
fn encoded(text: &str, label: &str) -> Vec<u8> {
    match label {
        "utf-16le" => text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        "utf-16be" => text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        _ => encoding_rs::Encoding::for_label(label.as_bytes()).unwrap().encode(text).0.into_owned(),
    }
}

fn text(file: impl Into<Vec<u8>>, label: &str) -> Result<String, String> {
    read_text(Cursor::new(file.into()), named(label), 1 << 20).map_err(|error| error.to_string())
}

fn travellers(file: Vec<u8>, label: &str) -> Vec<List> {
    let mut reader = manifest::Reader::new(TODAY).with_encoding(named(label));
    reader.read("file", Cursor::new(file));
    reader.into_lists()
}

fn items(file: Vec<u8>, label: &str) -> Result<Vec<lists::Item>, Error> {
    let (mut reader, mut items) = (lists::Reader::new(TODAY).with_encoding(named(label)), Vec::new());
    let mut visit = |item| {
        items.push(item);
        Ok(())
    };
    reader.read(Cursor::new(file), &mut visit)?;
    reader.finish(&mut visit)?;
    Ok(items)
}

/// The errors of the readers of documents, alerts, watch lists and passenger lists.
fn refusals(file: &[u8], label: &str) -> [String; 4] {
    let alerts = Input::open(Cursor::new(file.to_vec()), named(label)).and_then(|input| match input {
        Input::Json(mut records) => records.try_for_each(|record| record.map(drop)),
        Input::Table(_) => Ok(()),
    });
    let [list] = travellers(file.to_vec(), label).try_into().unwrap();
    let watch_list = items(file.to_vec(), label).unwrap_err().to_string();
    [text(file, label).unwrap_err(), alerts.unwrap_err().to_string(), watch_list, list.manifest.problems.concat()]
}

#[test]
fn the_option_names_the_encoding_of_text_without_a_mark() {
    for label in ["utf-8", "windows-1251", "koi8-r", "gb18030", "utf-16le", "utf-16be"] {
        let file = encoded(TRAVELLERS, label);
        assert_eq!(text(gzip(&file), label).unwrap(), TRAVELLERS);
        let lists = travellers(file, label);
        assert!(!is_doubted(&lists) && searched(&lists).contains(&WANTED.to_owned()), "{label}: {lists:?}");
    }
}

#[test]
fn a_byte_order_mark_overrides_the_option() {
    for file in encodings(TRAVELLERS).into_iter().take(3) {
        assert_eq!(text(file, "windows-1252").unwrap(), TRAVELLERS);
    }
}

#[test]
fn a_character_may_span_two_reads() {
    struct Slow(Cursor<Vec<u8>>);
    impl Read for Slow {
        fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
            self.0.by_ref().take(1).read(buffer)
        }
    }
    for file in encodings("李 𠮷 Åsa") {
        assert_eq!(read_text(Slow(Cursor::new(file)), None, 100).unwrap(), "李 𠮷 Åsa");
    }
}

#[test]
fn invalid_bytes_are_an_error_with_their_line_and_the_option() {
    for (padding, line_end) in [(0, "\n"), (0, "\r\n"), (0, "\r"), (2 * HEAD_BYTES, "\n")] {
        let file = PERSONS.replace("R/2", &format!("{}R/2", "\n".repeat(padding))).replace('\n', line_end);
        for message in refusals(&encoded(&file, "windows-1252"), "") {
            assert_has(&message, &format!("line {} is not UTF-8", padding + 3));
            assert_has(&message, "--encoding");
        }
    }
    let marked = encodings(PERSONS).swap_remove(0);
    for (file, label, cause) in [
        (&b"{\"a\":1}\n{\"a\":\"Zo\xeb\"}\n"[..], "", "line 2 is not UTF-8"),
        (&[PERSONS.as_bytes(), b"R/3,Marsh,Zo\xeb,1990,F,locate\n"].concat(), "", "line 4 is not UTF-8"),
        (b"Surname,Forenames\nMarsh,Zo\xc3", "", "line 2 is not UTF-8"),
        (b"Surname,Forenames\nMarsh,\x81\n", "shift_jis", "line 2 is not Shift_JIS"),
        (&marked[..marked.len() - 1], "", "line 3 is not UTF-16LE"),
    ] {
        refusals(file, label).iter().for_each(|message| assert_has(message, cause));
    }
}

#[test]
fn utf16_without_a_mark_is_an_error_that_names_it() {
    for text in [TRAVELLERS, PAXLST, ZONES, "{\"name\":\"Nell\"}\n"] {
        for (label, option) in [("utf-16le", ""), ("utf-16be", ""), ("utf-16le", "windows-1252")] {
            for message in refusals(&encoded(text, label), option) {
                assert_has(&message, "line 1 has a NUL character");
                assert_has(&message, "--encoding utf-16le");
            }
        }
    }
    let appended = [TRAVELLERS.as_bytes(), &encoded("Vantrey,Pim,30/10/2011\n", "utf-16le")].concat();
    refusals(&appended, "").iter().for_each(|message| assert_has(message, "line 4 has a NUL character"));
}

#[test]
fn the_option_never_garbles_utf8() {
    for message in refusals(TRAVELLERS.as_bytes(), "windows-1251") {
        assert_eq!(message, "the file is UTF-8, not windows-1251: leave out --encoding");
    }
}

#[test]
fn edifact_keeps_its_declared_encoding() {
    let late = format!("{}{PAXLST}", "\n".repeat(2 * HEAD_BYTES));
    for (text, level, label, option) in [
        (PAXLST, "UNOE", "iso-8859-5", ""),
        (PAXLST, "UNOC", "windows-1251", "windows-1251"),
        (PAXLST, "UNOC", "utf-8", ""),
        (&late, "UNOC", "utf-8", ""),
    ] {
        let lists = travellers(encoded(&text.replace("UNOA", level), label), option);
        assert!(searched(&lists).contains(&WANTED.to_owned()), "{level} in {label}: {lists:?}");
    }
    assert_has(&travellers(encoded(PAXLST, "iso-8859-5"), "")[0].manifest.problems[0], "line 7 is not UTF-8");
}

#[test]
fn xml_keeps_its_declared_encoding() {
    let xml = String::from_utf8(sample("uk-sanctions/day1.xml")).unwrap();
    let expected = items(xml.clone().into(), "").unwrap();
    assert!(!xml.is_ascii());
    assert_eq!(items(encoded(&xml.replace("utf-8", "gb18030"), "gb18030"), "").unwrap(), expected);
    assert_eq!(items(encoded(&xml, "gb18030"), "gb18030").unwrap(), expected);
    let late = xml.replacen("?>", &format!("?>{}", "\n".repeat(2 * HEAD_BYTES)), 1);
    let message = items(encoded(&late, "gb18030"), "").unwrap_err().to_string();
    assert!(message.starts_with("line ") && message.contains("--encoding"), "{message}");
}
