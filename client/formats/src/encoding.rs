//! Decodes text: a byte order mark decides, else the encoding that the user names, else UTF-8.

use std::{
    io::{self, BufRead, BufReader, Cursor, Read},
    str::FromStr,
};

use encoding_rs::{Decoder, DecoderResult, UTF_8};

use crate::{
    Error,
    decode::{Source, Stream},
    error::quoted,
    limits::HEAD_BYTES,
};

/// An encoding, parsed from a label such as `windows-1251` or `utf-16le`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Encoding(&'static encoding_rs::Encoding);

impl FromStr for Encoding {
    type Err = String;

    fn from_str(label: &str) -> Result<Self, String> {
        let found = encoding_rs::Encoding::for_label_no_replacement(label.as_bytes());
        found.map(Self).ok_or_else(|| format!("{} is not an encoding; use a name such as windows-1252", quoted(label)))
    }
}

/// The text of `source` as UTF-8. Reading it fails at the first invalid byte or NUL character.
///
/// `named` is the user's choice. It overrides `declared`, the encoding that XML or EDIFACT states for itself.
pub(crate) fn decoded(
    source: Source,
    named: Option<Encoding>,
    declared: Option<&'static encoding_rs::Encoding>,
) -> Source {
    let encoding = named.map(|it| it.0).or(declared).unwrap_or(UTF_8);
    Source::new(Text {
        bytes: BufReader::new(source.into_stream()),
        decoder: encoding.new_decoder(),
        is_named: named.is_some(),
        may_be_utf8: encoding != UTF_8,
        ready: Cursor::default(),
        line_feeds: 0,
        returns: 0,
        state: State::Reading,
    })
}

/// True for valid UTF-8 that is not all ASCII, and has no byte order mark. `head` may end within a character.
fn is_unmarked_utf8(head: &[u8]) -> bool {
    let valid = match str::from_utf8(head) {
        Ok(_) => head,
        Err(error) if error.error_len().is_none() => &head[..error.valid_up_to()],
        Err(_) => return false,
    };
    !valid.is_ascii() && encoding_rs::Encoding::for_bom(head).is_none()
}

struct Text {
    bytes: BufReader<Stream>,
    decoder: Decoder,
    /// The user chose the encoding.
    is_named: bool,
    /// The encoding is another one, and only ASCII has been read.
    may_be_utf8: bool,
    /// Decoded, and not yet read.
    ready: Cursor<Vec<u8>>,
    /// A line ends with either or both, so the larger count is the number of complete lines.
    line_feeds: usize,
    returns: usize,
    state: State,
}

/// What follows the text that is ready.
enum State {
    Reading,
    Ended,
    Failed(String),
}

impl Text {
    /// Most legacy encodings accept any bytes, so they would garble the names of a UTF-8 file without an error. This
    /// looks ahead from the first byte that is not ASCII.
    fn rule_out_utf8(&mut self) -> io::Result<()> {
        let mut ahead = Vec::new();
        self.bytes.by_ref().take(HEAD_BYTES as u64).read_to_end(&mut ahead)?;
        if is_unmarked_utf8(&ahead) {
            if self.is_named {
                let name = self.decoder.encoding().name();
                self.state = State::Failed(format!("the file is UTF-8, not {name}: leave out --encoding"));
            }
            self.decoder = UTF_8.new_decoder();
        }
        let rest = std::mem::replace(&mut self.bytes, BufReader::new(Box::new(io::empty())));
        self.bytes = BufReader::new(Box::new(Cursor::new(ahead).chain(rest)));
        self.may_be_utf8 = false;
        Ok(())
    }

    fn decode_block(&mut self) -> io::Result<()> {
        let mut bytes = self.bytes.fill_buf()?;
        match self.may_be_utf8.then(|| bytes.iter().position(|byte| !byte.is_ascii())).flatten() {
            Some(0) => return self.rule_out_utf8(),
            Some(ascii) => bytes = &bytes[..ascii],
            None => {}
        }
        let is_last = bytes.is_empty();
        let room = self.decoder.max_utf8_buffer_length_without_replacement(bytes.len());
        let mut text = vec![0; room.expect("a block is too small to overflow")];
        let (result, read, written) = self.decoder.decode_to_utf8_without_replacement(bytes, &mut text, is_last);
        self.bytes.consume(read);
        // UTF-16 without a byte order mark is often valid UTF-8, with a NUL beside each letter.
        let nul = text[..written].iter().position(|byte| *byte == 0);
        text.truncate(nul.unwrap_or(written));
        self.line_feeds += text.iter().filter(|byte| **byte == b'\n').count();
        self.returns += text.iter().filter(|byte| **byte == b'\r').count();
        self.ready = Cursor::new(text);
        let line = 1 + self.line_feeds.max(self.returns);
        self.state = match result {
            _ if nul.is_some() => State::Failed(format!(
                "line {line} has a NUL character, as in binary data, padding or UTF-16 without a byte order mark: \
                 save the file as UTF-8 without NULs, or pass --encoding utf-16le or utf-16be"
            )),
            DecoderResult::Malformed(..) => State::Failed(format!(
                "line {line} is not {}: save the file as UTF-8, or pass --encoding with its encoding, such as \
                 windows-1252",
                self.decoder.encoding().name()
            )),
            DecoderResult::InputEmpty if is_last => State::Ended,
            DecoderResult::InputEmpty | DecoderResult::OutputFull => State::Reading,
        };
        Ok(())
    }
}

impl Read for Text {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.ready.fill_buf()?.is_empty() {
            match &self.state {
                State::Reading => self.decode_block()?,
                State::Ended => break,
                State::Failed(message) => return Err(Error::Invalid(message.clone()).into()),
            }
        }
        self.ready.read(buffer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_legacy_encoding_is_refused_for_utf8_however_late_the_first_accent() {
        let read = |ascii: usize, name: &[u8]| {
            let source = Source::new(Cursor::new([&b"a".repeat(ascii), name].concat()));
            io::read_to_string(decoded(source, "windows-1250".parse().ok(), None).into_stream())
        };
        for ascii in [0, 8191, HEAD_BYTES - 1, 3 * HEAD_BYTES] {
            assert!(read(ascii, "ří".as_bytes()).unwrap_err().to_string().contains("the file is UTF-8"), "{ascii}");
            assert_eq!(&read(ascii, b"\xf8\xed").unwrap()[ascii..], "ří");
        }
    }
}
