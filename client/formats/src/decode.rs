//! Unpacks gzip, and tells text from zip archives and other binary files.

use std::io::{self, Cursor, ErrorKind, Read};

use flate2::read::MultiGzDecoder;

use crate::{Error, limits::GZIP_LAYERS_MAX, signature};

pub(crate) type Stream = Box<dyn Read + Send>;

/// A stream whose start can be inspected before it is read.
pub(crate) struct Source {
    head: Vec<u8>,
    rest: Stream,
}

impl Source {
    pub fn new(rest: impl Read + Send + 'static) -> Self {
        Self { head: Vec::new(), rest: Box::new(rest) }
    }

    /// At least `bytes` bytes from the start, unless the stream is shorter. It waits for no more than that, because
    /// the stream may be a slow pipe.
    pub fn head(&mut self, bytes: usize) -> Result<&[u8], Error> {
        let mut chunk = [0; 8192];
        while self.head.len() < bytes {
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
    /// Text that is not yet [decoded](crate::encoding::decoded).
    Text(Source),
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
    Ok(Content::Text(source))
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
