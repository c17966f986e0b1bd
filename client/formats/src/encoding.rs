//! Legacy character encodings: named by the user, or guessed.

use std::{
    io::{self, Read},
    str::FromStr,
};

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};

use crate::{
    Error,
    decode::{Content, content, transcoded},
    error::quoted,
    limits::HEAD_BYTES,
};

/// An encoding, parsed from a label such as `windows-1251` or `iso-8859-2`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Encoding(&'static encoding_rs::Encoding);

impl FromStr for Encoding {
    type Err = String;

    fn from_str(label: &str) -> Result<Self, String> {
        let found = encoding_rs::Encoding::for_label_no_replacement(label.as_bytes());
        found.map(Self).ok_or_else(|| format!("{} is not an encoding; use a name such as windows-1252", quoted(label)))
    }
}

impl Encoding {
    /// Converts a text file to Unicode for any reader. A workbook, or text that is evidently Unicode, keeps its content.
    ///
    /// # Errors
    /// The file cannot be read, or has an unsupported binary format.
    pub fn decode(self, file: impl Read + Send + 'static) -> Result<Box<dyn Read + Send>, Error> {
        let (mut source, is_unicode) = match content(file)? {
            Content::Zip(source) => return Ok(source.into_stream()),
            Content::Text { source, is_unicode } => (source, is_unicode),
        };
        let head = source.head(HEAD_BYTES)?;
        let is_utf8 = match str::from_utf8(head) {
            Ok(text) => !text.is_ascii(),
            // The head may end within a character.
            Err(error) => error.error_len().is_none() && !head[..error.valid_up_to()].is_ascii(),
        };
        let encoding = if is_unicode || is_utf8 { encoding_rs::UTF_8 } else { self.0 };
        Ok(Box::new("\u{feff}".as_bytes().chain(transcoded(source.into_stream(), encoding))))
    }
}

/// The likeliest legacy encoding. `None` for ASCII, and for text with any character in UTF-8: in a mixture, a legacy
/// encoding would garble the UTF-8 rows unnoticed.
pub(crate) fn guess(mut text: impl Read) -> io::Result<Option<&'static encoding_rs::Encoding>> {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    let (mut block, mut is_ascii) = (Vec::new(), true);
    loop {
        let kept = block.len();
        let is_last = text.by_ref().take(HEAD_BYTES as u64).read_to_end(&mut block)? == 0;
        if block.utf8_chunks().any(|chunk| !chunk.valid().is_ascii()) {
            return Ok(None);
        }
        is_ascii &= !detector.feed(&block[kept..], is_last);
        if is_last {
            // The hint favours Windows-1252, in which Excel saves CSV in the United Kingdom.
            return Ok((!is_ascii).then(|| detector.guess(Some(b"uk"), Utf8Detection::Deny)));
        }
        // The block may end within a character.
        block = block.utf8_chunks().last().map(|chunk| chunk.invalid().to_vec()).unwrap_or_default();
    }
}
