//! Recognises formats that no reader handles, so that the error can name them.

use crate::Error;

pub(crate) const GZIP: &[u8] = b"\x1f\x8b";
pub(crate) const ZIP: &[u8] = b"PK\x03\x04";

pub(crate) const CONVERT: &str = "use JSON, CSV or an Excel workbook (.xlsx)";
pub(crate) const SAVE_AS_XLSX: &str = "save it as .xlsx or CSV";
pub(crate) const UNPACK: &str = "unpack it first";

/// Offset, signature, name and advice.
const BINARY: &[(usize, &[u8], &str, &str)] = &[
    (0, b"%PDF-", "a PDF document", CONVERT),
    (0, b"{\\rtf", "an RTF document", CONVERT),
    (
        0,
        b"\xd0\xcf\x11\xe0",
        "an old Office file (.xls, .doc) or a password-protected workbook",
        "save it as .xlsx or CSV, without a password",
    ),
    (0, b"\xff\xfe\0\0", "UTF-32 text", "save it as UTF-8"),
    (0, b"\0\0\xfe\xff", "UTF-32 text", "save it as UTF-8"),
    (0, GZIP, "a gzip file inside several others", UNPACK),
    (0, b"PK\x05\x06", "an empty zip archive", CONVERT),
    (0, b"7z\xbc\xaf", "a 7-Zip archive", UNPACK),
    (0, b"Rar!\x1a", "a RAR archive", UNPACK),
    (4, b"1AY&", "a bzip2 file", UNPACK),
    (0, b"\xfd7zXZ", "an xz file", UNPACK),
    (0, b"\x28\xb5\x2f\xfd", "a Zstandard file", UNPACK),
    (257, b"ustar\0", "a tar archive", UNPACK),
    (257, b"ustar  \0", "a tar archive", UNPACK),
    (0, b"\x89PNG", "a PNG image", CONVERT),
    (0, b"\xff\xd8\xff", "a JPEG image", CONVERT),
    (0, b"SQLite f", "an SQLite database", CONVERT),
    (0, b"PAR1\x15", "a Parquet file", CONVERT),
];

/// Prefix in lower case, name and advice.
const TEXT: &[(&str, &str, &str)] = &[
    ("<!doctype html", "an HTML page", CONVERT),
    ("<html", "an HTML page", CONVERT),
    ("<", "XML", CONVERT),
    ("una:", "a UN/EDIFACT message", CONVERT),
    ("unb+", "a UN/EDIFACT message", CONVERT),
    ("-----begin pgp", "a PGP message", "decrypt it first"),
];

pub(crate) fn unsupported(name: &str, advice: &str) -> Error {
    Error::Unsupported(format!("this is {name}: {advice}"))
}

pub(crate) fn refuse_binary(head: &[u8]) -> Result<(), Error> {
    let found = BINARY.iter().find(|(at, signature, ..)| head.get(*at..).is_some_and(|at| at.starts_with(signature)));
    found.map_or(Ok(()), |(_, _, name, advice)| Err(unsupported(name, advice)))
}

/// Refuses the start of a file that is not JSON and cannot be CSV.
pub(crate) fn refuse_other_text(head: &[u8]) -> Result<(), Error> {
    let start = head.trim_ascii_start().to_ascii_lowercase();
    if let Some((_, name, advice)) = TEXT.iter().find(|(prefix, ..)| start.starts_with(prefix.as_bytes())) {
        return Err(unsupported(name, advice));
    }
    let control_bytes = head.iter().filter(|byte| **byte < b'\t').count();
    if control_bytes * 100 > head.len() {
        return Err(unsupported("binary data of an unknown format", CONVERT));
    }
    Ok(())
}
