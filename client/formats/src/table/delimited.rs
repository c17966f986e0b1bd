//! CSV with any separator.

use std::io::{self, BufReader, Bytes, Read, Seek};

use csv::{ByteRecord, ReaderBuilder};
use tempfile::SpooledTempFile;

use super::{Cell, CellKind, Row};
use crate::{
    Error, Place,
    limits::{COLUMNS_MAX, HEAD_BYTES, ROW_BYTES_MAX},
};

/// In order of preference.
const SEPARATORS: &[u8] = b",;\t|:^~\x1f ";
const QUOTES: &[u8] = b"\"'";

pub(super) struct Delimited {
    copy: SpooledTempFile,
}

#[derive(Clone, Copy)]
struct Dialect {
    separator: u8,
    quote: u8,
}

impl Delimited {
    pub fn new(copy: SpooledTempFile) -> Self {
        Self { copy }
    }

    fn text(&mut self) -> io::Result<&mut SpooledTempFile> {
        self.copy.rewind()?;
        Ok(&mut self.copy)
    }

    pub fn rows(
        &mut self,
        is_column: &dyn Fn(&str) -> bool,
    ) -> Result<impl Iterator<Item = Result<Row, Error>>, Error> {
        let mut head = Vec::new();
        self.text()?.take(HEAD_BYTES as u64).read_to_end(&mut head)?;
        let declared = declared_separator(&head);
        let dialect = dialect(&head, declared.as_ref().map_or(SEPARATORS, std::slice::from_ref), is_column);
        let is_declaration = move |row: &Row| declared.is_some() && row.place.line == 1;
        Ok(Rows::new(self.text()?, dialect).filter(move |row| !row.as_ref().is_ok_and(is_declaration)))
    }
}

/// Excel's first line `sep=;`.
fn declared_separator(head: &[u8]) -> Option<u8> {
    let (name, rest) = head.strip_prefix(b"\"").unwrap_or(head).split_at_checked(4)?;
    rest.first()
        .copied()
        .filter(|byte| name.eq_ignore_ascii_case(b"sep=") && byte.is_ascii() && !b"\r\n".contains(byte))
}

/// The dialect with the most known column names in one row; on a tie, the first. Headers have spaces within them, so
/// any other separator that reveals two names beats the space. Without known names, it is the first that
/// divides most rows.
fn dialect(head: &[u8], separators: &[u8], is_column: &dyn Fn(&str) -> bool) -> Dialect {
    let score = |dialect: &Dialect| {
        let is_known = |cell: &&Cell| !cell.text.starts_with(['\'', '"']) && is_column(&cell.text);
        let rows = Vec::from_iter(Rows::new(head, *dialect).map_while(Result::ok));
        let known = rows.iter().map(|row| row.cells.iter().filter(is_known).count()).max();
        let divides_most = 2 * rows.iter().filter(|row| row.cells.len() > 1).count() > rows.len();
        let is_mark = dialect.separator != b' ';
        (is_mark && known > Some(1), known, is_mark && known == Some(0) && divides_most)
    };
    let all = QUOTES.iter().flat_map(|&quote| separators.iter().map(move |&separator| Dialect { separator, quote }));
    all.rev().max_by_key(score).expect("there is at least one separator and one quote")
}

struct Rows<R: Read> {
    reader: csv::Reader<Checked<R>>,
    record: ByteRecord,
}

impl<R: Read> Rows<R> {
    fn new(text: R, dialect: Dialect) -> Self {
        let mut builder = ReaderBuilder::new();
        builder.delimiter(dialect.separator).quote(dialect.quote).has_headers(false).flexible(true);
        Self { reader: builder.from_reader(Checked::new(text, dialect)), record: ByteRecord::new() }
    }
}

impl<R: Read> Iterator for Rows<R> {
    type Item = Result<Row, Error>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            match self.reader.read_byte_record(&mut self.record).map_err(csv::Error::into_kind) {
                Ok(true) => {}
                Ok(false) => return None,
                Err(csv::ErrorKind::Io(error)) => return Some(Err(error.into())),
                Err(other) => return Some(Err(Error::Invalid(format!("failed to read the CSV: {other:?}")))),
            }
            let cell = |(column, bytes)| Cell::new(column, &String::from_utf8_lossy(bytes), CellKind::Text);
            let cells: Vec<_> = self.record.iter().enumerate().filter_map(cell).collect();
            if !cells.is_empty() {
                // The record's own position is before the blank lines that precede it, so count back from its end.
                let lines = 1 + self.record.as_slice().iter().filter(|byte| **byte == b'\n').count() as u64;
                let place = Place::line(self.reader.position().line().saturating_sub(lines));
                return Some(Ok(Row { place, cells, width: Some(self.record.len()) }));
            }
        }
    }
}

/// Prepares text for the `csv` crate, which has no limits and accepts a quote that is never closed. It also ends every
/// line with one line feed, and drops the spaces that would hide a cell's opening quote.
struct Checked<R> {
    bytes: Bytes<BufReader<R>>,
    dialect: Dialect,
    state: State,
    previous: u8,
    line: u64,
    /// The line, length and separators of the current row.
    row: (u64, usize, usize),
    /// An error to return once the bytes before it have been read.
    failure: Option<io::Error>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    CellStart,
    Unquoted,
    Quoted,
    /// After a quote within quotes: it ends them, unless it is doubled.
    AfterQuote,
}

impl<R: Read> Checked<R> {
    fn new(text: R, dialect: Dialect) -> Self {
        let bytes = BufReader::new(text).bytes();
        Self { bytes, dialect, state: State::CellStart, previous: b'\n', line: 1, row: (1, 0, 0), failure: None }
    }

    fn next_byte(&mut self) -> io::Result<Option<u8>> {
        loop {
            let (row_line, length, _) = self.row;
            let byte = match self.bytes.next().transpose()? {
                Some(byte) => byte,
                None if self.state == State::Quoted => {
                    let lines = self.line - row_line + u64::from(!matches!(self.previous, b'\n' | b'\r'));
                    let message = format!(
                        "line {row_line}: a quote is never closed, so the file is truncated or damaged; lines that were \
                         not read: {lines}"
                    );
                    return Err(Error::Invalid(message).into());
                }
                None if length > 0 => b'\n',
                None => return Ok(None),
            };
            let follows_return = std::mem::replace(&mut self.previous, byte) == b'\r';
            let is_padding = byte == b' ' && self.state == State::CellStart && self.dialect.separator != b' ';
            if !(is_padding || byte == b'\n' && follows_return) {
                let byte = if byte == b'\r' { b'\n' } else { byte };
                self.follow(byte)?;
                return Ok(Some(byte));
            }
        }
    }

    fn follow(&mut self, byte: u8) -> Result<(), Error> {
        let Dialect { separator, quote } = self.dialect;
        self.state = match self.state {
            State::Quoted if byte == quote => State::AfterQuote,
            State::Quoted => State::Quoted,
            State::CellStart | State::AfterQuote if byte == quote => State::Quoted,
            _ if byte == separator || byte == b'\n' => State::CellStart,
            _ => State::Unquoted,
        };
        self.line += u64::from(byte == b'\n');
        let (line, length, separators) = self.row;
        self.row = match (self.state, byte) {
            (State::CellStart, b'\n') => (self.line, 0, 0),
            (state, _) => (line, length + 1, separators + usize::from(state == State::CellStart)),
        };
        if length > ROW_BYTES_MAX || separators >= COLUMNS_MAX {
            let limit = format!("{} MiB or {COLUMNS_MAX} columns", ROW_BYTES_MAX >> 20);
            return Err(Error::TooLarge(format!("line {line}: the row exceeds {limit}; is a quote not closed?")));
        }
        Ok(())
    }
}

impl<R: Read> Read for Checked<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let mut length = 0;
        while self.failure.is_none() && length < buffer.len() {
            match self.next_byte() {
                Ok(Some(byte)) => (buffer[length], length) = (byte, length + 1),
                Ok(None) => break,
                Err(error) => self.failure = Some(error),
            }
        }
        self.failure.take_if(|_| length == 0).map_or(Ok(length), Err)
    }
}
