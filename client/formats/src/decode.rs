//! Removes the layers around a file's content: gzip, UTF-16 and byte order marks.

use std::io::{self, Cursor, ErrorKind, Read};

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};
use encoding_rs_io::DecodeReaderBytesBuilder;
use flate2::read::MultiGzDecoder;

use crate::{
    Error,
    limits::{GZIP_LAYERS_MAX, HEAD_BYTES},
    signature,
};

pub(crate) type Stream = Box<dyn Read + Send>;

/// A stream whose start can be inspected before it is read.
pub(crate) struct Source {
    head: Vec<u8>,
    rest: Stream,
}

impl Source {
    fn new(rest: impl Read + Send + 'static) -> Self {
        Self { head: Vec::new(), rest: Box::new(rest) }
    }

    /// At least `bytes` bytes from the start, unless the stream is shorter. It waits for no more than that, because
    /// the stream may be a slow pipe.
    pub fn head(&mut self, bytes: usize) -> Result<&[u8], Error> {
        let mut chunk = [0; 8192];
        while self.head.len() < bytes.min(HEAD_BYTES) {
            match self.rest.read(&mut chunk) {
                Ok(0) => break,
                Ok(length) => self.head.extend(&chunk[..length]),
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(&self.head)
    }

    pub fn into_stream(self) -> Stream {
        Box::new(Cursor::new(self.head).chain(self.rest))
    }
}

/// A file's content.
pub(crate) enum Content {
    /// A zip archive, which may be a workbook.
    Zip(Source),
    /// Text without a byte order mark. `is_unicode` is false if its encoding is undeclared: UTF-8 or a legacy one.
    Text { source: Source, is_unicode: bool },
}

pub(crate) fn content(reader: impl Read + Send + 'static) -> Result<Content, Error> {
    let mut source = Source::new(reader);
    for _ in 0..GZIP_LAYERS_MAX {
        if source.head(2)?.starts_with(signature::GZIP) {
            source = Source::new(Gzip(MultiGzDecoder::new(source.into_stream())));
        }
    }
    let head = source.head(8)?;
    if head.starts_with(signature::ZIP) {
        return Ok(Content::Zip(source));
    }
    signature::refuse_binary(head)?;
    match Encoding::for_bom(head).or_else(|| Some((unmarked_utf16(head)?, 0))) {
        None => Ok(Content::Text { source, is_unicode: false }),
        Some((encoding, mark_bytes)) => {
            source.head.drain(..mark_bytes);
            if encoding != UTF_8 {
                source = Source::new(transcoded(source.into_stream(), encoding));
            }
            Ok(Content::Text { source, is_unicode: true })
        }
    }
}

/// The text as UTF-8. Invalid bytes become U+FFFD.
pub(crate) fn transcoded<R: Read>(reader: R, encoding: &'static Encoding) -> impl Read + use<R> {
    DecodeReaderBytesBuilder::new().encoding(Some(encoding)).bom_sniffing(false).build(reader)
}

/// In UTF-16, every second byte of ASCII characters is zero. Separators, digits and JSON syntax are ASCII.
fn unmarked_utf16(head: &[u8]) -> Option<&'static Encoding> {
    let units = head.as_chunks::<2>().0;
    let count =
        |low: usize| units.iter().filter(|unit| unit[low].is_ascii() && unit[low] != 0 && unit[1 - low] == 0).count();
    [(UTF_16LE, count(0)), (UTF_16BE, count(1))]
        .into_iter()
        .find_map(|(encoding, ascii)| (ascii * 3 > units.len()).then_some(encoding))
}

/// Names gzip in the decoder's errors.
struct Gzip(MultiGzDecoder<Stream>);

impl Read for Gzip {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read(buffer).map_err(|error| match error.kind() {
            ErrorKind::UnexpectedEof | ErrorKind::InvalidInput | ErrorKind::InvalidData => {
                Error::Invalid(format!("the gzip data is truncated or corrupt ({error}): get an intact copy")).into()
            }
            _ => error,
        })
    }
}
