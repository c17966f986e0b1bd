//! Splits JSON text into records, without parsing them: NDJSON, arrays, and pretty-printed or concatenated objects.
//!
//! A JSON parser cannot continue after a syntax error. This splitter tracks only brackets and strings, so a damaged
//! record does not cost the records after it. It resumes at the next line that starts an object and is indented no
//! further than the damaged record.

use std::{
    collections::VecDeque,
    io::{BufRead, BufReader, ErrorKind},
};

use crate::{
    Error, Place,
    decode::Stream,
    limits::{HEAD_BYTES, RECORD_BYTES_MAX, RECORD_EXCERPT_BYTES, RECORD_SKIP_BYTES_MAX, TRUNCATED_LINES_MAX},
};

/// The text of one record, which may be invalid JSON.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    /// Where it starts.
    pub place: Place,
    /// The text. With a defect it is incomplete, and must not be parsed.
    pub text: String,
    /// Why the text is incomplete.
    pub defect: Option<Defect>,
}

/// Why a record's text could not be read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Defect {
    /// It is longer than [`RECORD_BYTES_MAX`]. The text is its start.
    TooLong,
}

/// The records of a file. The iterator ends after the first error.
pub struct Records {
    input: BufReader<Stream>,
    line: u64,
    column: usize,
    previous_byte: u8,
    /// Where the latest record starts.
    latest: Place,
    array: Array,
    /// Records that have been split off but not yet returned.
    ready: VecDeque<Record>,
    has_ended: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Array {
    /// An array may start here: at the start of the file, or after another array.
    Allowed,
    Inside,
    /// The file is not an array, so a line that starts with '[' is a damaged record.
    Excluded,
}

/// The bytes of the record being read.
#[derive(Default)]
struct Text {
    /// At most [`RECORD_BYTES_MAX`].
    kept: Vec<u8>,
    length: usize,
    /// Offset and line of each nested object that would be a record of its own if the line before it was truncated.
    possible_starts: Vec<(usize, u64)>,
}

/// The open brackets and the open string of a record.
#[derive(Default)]
struct Nesting {
    depth: usize,
    /// One bit per open bracket, innermost last; set for '['.
    arrays: u64,
    in_string: bool,
    is_escaped: bool,
    /// The latest byte that is neither white space nor inside a string.
    latest: u8,
}

impl Nesting {
    fn follow(&mut self, byte: u8) {
        if self.in_string {
            // No string contains a line break, so a missing quote affects one line only.
            self.in_string = !is_line_break(byte) && (self.is_escaped || byte != b'"');
            self.is_escaped = self.in_string && !self.is_escaped && byte == b'\\';
            return;
        }
        match byte {
            b'"' => self.in_string = true,
            b'{' | b'[' => (self.depth, self.arrays) = (self.depth + 1, self.arrays << 1 | u64::from(byte == b'[')),
            b'}' | b']' => (self.depth, self.arrays) = (self.depth.saturating_sub(1), self.arrays >> 1),
            _ if byte.is_ascii_whitespace() => return,
            _ => {}
        }
        self.latest = byte;
    }

    fn expects_value(&self) -> bool {
        matches!(self.latest, b':' | b'[') || self.latest == b',' && self.arrays & 1 == 1
    }
}

fn is_line_break(byte: u8) -> bool {
    matches!(byte, b'\n' | b'\r')
}

/// Bytes between records: white space, commas, the bytes of a byte order mark, the record separator of RFC 7464, and
/// the end-of-file mark of DOS.
fn is_filler(byte: u8) -> bool {
    byte.is_ascii_whitespace() || matches!(byte, b',' | 0xef | 0xbb | 0xbf | 0x1e | 0x1a)
}

impl Records {
    pub(crate) fn new(input: Stream) -> Self {
        Self {
            input: BufReader::with_capacity(HEAD_BYTES, input),
            line: 1,
            column: 0,
            previous_byte: 0,
            latest: Place::default(),
            array: Array::Allowed,
            ready: VecDeque::new(),
            has_ended: false,
        }
    }

    fn peek(&mut self) -> Result<Option<u8>, Error> {
        loop {
            match self.input.fill_buf() {
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                buffer => return Ok(buffer?.first().copied()),
            }
        }
    }

    /// Consumes the byte that [`Self::peek`] returned.
    fn skip(&mut self, byte: u8) {
        self.input.consume(1);
        self.line += u64::from(byte == b'\r' || byte == b'\n' && self.previous_byte != b'\r');
        self.column = if is_line_break(byte) { 0 } else { self.column + 1 };
        self.previous_byte = byte;
    }

    fn keep(&mut self, byte: u8, text: &mut Text) -> Result<(), Error> {
        self.skip(byte);
        text.length += 1;
        if text.length <= RECORD_BYTES_MAX {
            text.kept.push(byte);
        } else if text.length > RECORD_SKIP_BYTES_MAX {
            let (place, limit) = (&self.latest, RECORD_BYTES_MAX >> 20);
            return Err(Error::TooLarge(format!("{place}: the record does not end; the limit is {limit} MiB")));
        }
        Ok(())
    }

    /// Skips to the first byte of the next record.
    fn next_start(&mut self) -> Result<Option<u8>, Error> {
        while let Some(byte) = self.peek()? {
            match (byte, self.array) {
                (b'[', Array::Allowed) => self.array = Array::Inside,
                (b']', Array::Inside) => self.array = Array::Allowed,
                _ if is_filler(byte) => {}
                (b'{', Array::Allowed) => {
                    self.array = Array::Excluded;
                    return Ok(Some(byte));
                }
                _ => return Ok(Some(byte)),
            }
            self.skip(byte);
        }
        if self.array == Array::Inside {
            return Err(Error::Invalid(
                "the JSON array has no closing ']': the file is truncated or damaged".to_owned(),
            ));
        }
        Ok(None)
    }

    fn read_record(&mut self) -> Result<(), Error> {
        let Some(first) = self.next_start()? else { return Ok(()) };
        let earlier_on_line = if self.latest.line == self.line { self.latest.earlier_on_line + 1 } else { 0 };
        self.latest = Place { earlier_on_line, ..Place::line(self.line) };
        let mut text = Text::default();
        if first == b'{' {
            self.read_object(&mut text)?;
        } else {
            self.read_line(&mut text)?;
        }
        if text.length > RECORD_BYTES_MAX {
            let text = String::from_utf8_lossy(&text.kept[..RECORD_EXCERPT_BYTES]).into_owned();
            self.ready.push_back(Record { place: self.latest.clone(), text, defect: Some(Defect::TooLong) });
            return Ok(());
        }
        for (offset, line) in text.possible_starts.into_iter().rev() {
            self.ready.push_front(record(Place::line(line), text.kept.split_off(offset)));
        }
        self.ready.push_front(record(self.latest.clone(), text.kept));
        Ok(())
    }

    /// Reads to the end of the line, or of the array's element.
    fn read_line(&mut self, text: &mut Text) -> Result<(), Error> {
        let mut nesting = Nesting::default();
        while let Some(byte) = self.peek()? {
            let ends_element = nesting.depth == 0 && !nesting.in_string && matches!(byte, b',' | b']');
            if is_line_break(byte) || self.array == Array::Inside && ends_element {
                break;
            }
            nesting.follow(byte);
            self.keep(byte, text)?;
        }
        Ok(())
    }

    fn read_object(&mut self, text: &mut Text) -> Result<(), Error> {
        let indent = self.column;
        let mut nesting = Nesting::default();
        let mut starts_line = false;
        let mut has_closed_early = false;
        while let Some(byte) = self.peek()? {
            if starts_line && byte == b'{' && self.column <= indent {
                if has_closed_early || !nesting.expects_value() {
                    break;
                }
                if text.possible_starts.len() < TRUNCATED_LINES_MAX {
                    text.possible_starts.push((text.length, self.line));
                }
            }
            starts_line = is_line_break(byte) || starts_line && is_filler(byte);
            nesting.follow(byte);
            self.keep(byte, text)?;
            if nesting.depth == 0 && !has_closed_early {
                text.possible_starts.clear();
                let is_one_line = self.line == self.latest.line;
                if self.ends_cleanly(text, is_one_line)? {
                    break;
                }
                if is_one_line {
                    return self.read_line(text);
                }
                has_closed_early = true;
            }
            if !starts_line {
                self.keep_within_line(&mut nesting, text);
            }
        }
        Ok(())
    }

    /// Takes the buffered bytes up to a line break or the record's last bracket at once.
    fn keep_within_line(&mut self, nesting: &mut Nesting, text: &mut Text) {
        let (buffer, mut count) = (self.input.buffer(), 0);
        for &byte in buffer.iter().take(RECORD_BYTES_MAX.saturating_sub(text.length)) {
            if is_line_break(byte) || nesting.depth <= 1 && matches!(byte, b'}' | b']') {
                break;
            }
            nesting.follow(byte);
            count += 1;
        }
        text.kept.extend_from_slice(&buffer[..count]);
        self.previous_byte = buffer[..count].last().copied().unwrap_or(self.previous_byte);
        text.length += count;
        self.column += count;
        self.input.consume(count);
    }

    /// False if the object is followed by more of its fields. A surplus bracket has then closed it early, and its first
    /// part must not pass for a complete record.
    fn ends_cleanly(&mut self, text: &mut Text, is_one_line: bool) -> Result<bool, Error> {
        let (line, length) = (self.line, text.length);
        let is_clean = loop {
            match self.peek()? {
                None | Some(b'{' | b'[') => break true,
                Some(byte) if is_line_break(byte) && is_one_line => break true,
                Some(byte) if is_filler(byte) => self.keep(byte, text)?,
                Some(b']') => break self.array == Array::Inside,
                Some(b'"' | b'}') => break false,
                Some(_) => break self.line != line || self.array == Array::Inside,
            }
        };
        if is_clean {
            text.kept.truncate(length);
            text.length = length;
        }
        Ok(is_clean)
    }
}

fn record(place: Place, bytes: Vec<u8>) -> Record {
    // The input is UTF-8, but a filler may have taken the first byte of a character.
    let mut text = String::from_utf8(bytes).unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into());
    text.truncate(text.trim_end_matches([' ', '\t', '\r', '\n', ',']).len());
    Record { place, text, defect: None }
}

impl Iterator for Records {
    type Item = Result<Record, Error>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.ready.is_empty() && !self.has_ended {
            let read = self.read_record();
            self.has_ended = self.ready.is_empty();
            if let Err(error) = read {
                return Some(Err(error));
            }
        }
        self.ready.pop_front().map(Ok)
    }
}
