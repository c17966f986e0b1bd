//! Detects the format of a file.

use std::io::Read;

use crate::{
    Encoding, Error,
    decode::{Content, Source, content},
    encoding::decoded,
    json::Records,
    limits::HEAD_BYTES,
    signature,
    table::Table,
};

const EXPECTED_TEXT: &str = "this command reads only text files";

/// A file of records, opened with the reader for its format.
pub enum Input {
    /// NDJSON, JSON arrays or pretty-printed JSON. An empty file has no records.
    Json(Records),
    /// CSV or an Excel workbook.
    Table(Table),
}

impl Input {
    /// Detects the format. JSON is then read as it arrives. A table is copied first, so that it can be read twice.
    /// `encoding` applies to text without a byte order mark; the default is UTF-8.
    ///
    /// # Errors
    /// The format is not supported, the text cannot be decoded, or the table is too large or corrupt.
    pub fn open(reader: impl Read + Send + 'static, encoding: Option<Encoding>) -> Result<Self, Error> {
        match content(reader)? {
            Content::Zip(source) => Table::workbook(source.into_stream()).map(Self::Table),
            Content::Text(source) => Self::from_text(decoded(source, encoding, None)),
        }
    }

    pub(crate) fn from_text(mut source: Source) -> Result<Self, Error> {
        if is_json(&mut source)? {
            return Ok(Self::Json(Records::new(source.into_stream())));
        }
        Table::delimited(source.into_stream()).map(Self::Table)
    }
}

fn is_json(source: &mut Source) -> Result<bool, Error> {
    if starts_json(source.head(1)?) {
        return Ok(true);
    }
    let head = source.head(HEAD_BYTES)?;
    signature::refuse_binary(head)?;
    let lines = || head.split(|byte| matches!(byte, b'\n' | b'\r')).filter(|line| !line.trim_ascii().is_empty());
    // The first lines may be damaged, or a comment.
    let starts_object = |line: &[u8]| {
        let line = line.strip_prefix(b"[").unwrap_or(line).trim_ascii();
        line.strip_prefix(b"{").is_some_and(|rest| matches!(rest.trim_ascii_start(), [] | [b'"', ..]))
    };
    if starts_json(head) || lines().any(starts_object) {
        return Ok(true);
    }
    signature::refuse_other_text(head)?;
    // A single line without a separator is no table. The JSON reader rejects it as a record.
    Ok(lines().nth(1).is_none() && !head.iter().any(|byte| b",;\t|".contains(byte)))
}

fn starts_json(head: &[u8]) -> bool {
    match head.trim_ascii_start() {
        [b'{', ..] => true,
        [b'[', rest @ ..] => matches!(rest.trim_ascii_start(), [b'{' | b'[' | b']', ..]),
        _ => false,
    }
}

/// Reads a file that holds one text, such as a JSON document, and decodes it as [`Input::open`] does.
///
/// # Errors
/// The file is empty or not text, or the text is longer than `bytes_max`.
pub fn read_text(
    reader: impl Read + Send + 'static,
    encoding: Option<Encoding>,
    bytes_max: usize,
) -> Result<String, Error> {
    let Content::Text(source) = content(reader).map_err(expecting_text)? else {
        return Err(signature::unsupported("an Excel workbook or another zip archive", EXPECTED_TEXT));
    };
    let mut bytes = Vec::new();
    decoded(source, encoding, None).into_stream().take(bytes_max as u64 + 1).read_to_end(&mut bytes)?;
    if bytes.len() > bytes_max {
        return Err(Error::TooLarge(format!("the file is larger than the limit of {} MiB", bytes_max >> 20)));
    }
    if bytes.trim_ascii().is_empty() {
        return Err(Error::Invalid("the file is empty".to_owned()));
    }
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Replaces advice that suits only files of records.
fn expecting_text(error: Error) -> Error {
    match error {
        Error::Unsupported(message) if message.ends_with(signature::CONVERT) || message.contains(".xlsx") => {
            let name = message.rsplit_once(": ").map_or(message.as_str(), |(name, _)| name);
            Error::Unsupported(format!("{name}: {EXPECTED_TEXT}"))
        }
        other => other,
    }
}
