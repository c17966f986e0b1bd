//! Streams an XML document one entry at a time. A document type declaration is refused, so no entity is ever expanded.

use std::io::{BufReader, Read, Take};

use encoding_rs::{Encoding, UTF_8};
use quick_xml::{
    escape::resolve_xml_entity,
    events::{BytesStart, Event},
};

use super::{Item, Unknown, Visit, element::Element, visit_unknown};
use crate::{
    Error,
    decode::Stream,
    error::quoted,
    limits::{LIST_BYTES_MAX, RECORD_BYTES_MAX, XML_DEPTH_MAX, XML_ENTRY_ELEMENTS_MAX},
    signature,
};

/// Names lose their namespace prefix. Attributes become children, except for XML's own.
fn element(tag: &BytesStart<'_>) -> Element {
    let mut element = Element::new(tag.local_name().as_ref(), "");
    for attribute in tag.attributes().with_checks(false).flatten().take(XML_ENTRY_ELEMENTS_MAX) {
        let name: &str = attribute.key.as_ref();
        if !name.starts_with("xml") && !name.starts_with("xsi:") {
            element.children.push(Element::new(name, &attribute.value));
        }
    }
    element
}

pub(super) struct Document {
    pub root: String,
    /// The root's attribute `dateGenerated`.
    pub generated: String,
    reader: quick_xml::Reader<Take<BufReader<Stream>>>,
    buffer: Vec<u8>,
    /// The names of the open elements, starting with the root.
    open: Vec<String>,
}

enum Token {
    Start(Element),
    Text(String),
    End,
    EndOfFile,
}

impl Document {
    /// Reads up to the root's start tag.
    pub fn open(text: Stream) -> Result<Self, Error> {
        let mut reader = quick_xml::Reader::from_reader(BufReader::new(text).take(RECORD_BYTES_MAX as u64));
        reader.config_mut().expand_empty_elements = true;
        let mut document =
            Self { root: String::new(), generated: String::new(), reader, buffer: Vec::new(), open: Vec::new() };
        while document.root.is_empty() {
            match document.token()? {
                Token::Start(root) => {
                    (document.generated, document.root) = (root.first("dateGenerated").to_owned(), root.name)
                }
                Token::EndOfFile => return Err(document.damaged("it has no root element")),
                Token::Text(_) | Token::End => {}
            }
        }
        Ok(document)
    }

    fn damaged(&self, cause: impl std::fmt::Display) -> Error {
        let cause: String = cause.to_string().chars().filter(|next| !next.is_control()).take(200).collect();
        let at = self.reader.buffer_position();
        Error::Invalid(format!("the XML is truncated or corrupt at byte {at} ({cause}): get an intact copy"))
    }

    /// An error of the decoders below the parser names its own cause and remedy.
    fn unreadable(&self, error: quick_xml::Error) -> Error {
        match error {
            quick_xml::Error::Io(error) if error.get_ref().is_some_and(|it| it.is::<Error>()) => {
                Error::Invalid(error.to_string())
            }
            error => self.damaged(error),
        }
    }

    fn token(&mut self) -> Result<Token, Error> {
        let mut buffer = std::mem::take(&mut self.buffer);
        buffer.clear();
        let event = self.reader.read_event_into(&mut buffer);
        if self.reader.get_ref().limit() == 0 {
            return Err(Error::TooLarge(format!("an XML entry is larger than {} MiB", RECORD_BYTES_MAX >> 20)));
        }
        let token = match event.map_err(|error| self.unreadable(error))? {
            Event::Start(tag) => {
                let element = element(&tag);
                self.open.push(element.name.clone());
                Token::Start(element)
            }
            Event::End(_) => {
                self.open.pop();
                Token::End
            }
            Event::Text(text) => Token::Text(text.into_inner().into_owned()),
            Event::CData(text) => Token::Text(text.into_inner().into_owned()),
            Event::GeneralRef(name) => Token::Text(match (name.resolve_char_ref(), resolve_xml_entity(&name)) {
                (Ok(Some(character)), _) => character.into(),
                (Err(_), _) => char::REPLACEMENT_CHARACTER.into(),
                (_, Some(text)) => text.into(),
                _ => return Err(self.damaged(format_args!("the entity {} is not defined", quoted(&name)))),
            }),
            Event::DocType(name) if name.trim_start().to_lowercase().starts_with("html") => {
                return Err(signature::unsupported("an HTML page", "the download may have been refused"));
            }
            Event::DocType(_) => {
                return Err(signature::unsupported("XML with a DOCTYPE", "it can define entities, so it is refused"));
            }
            Event::Eof => Token::EndOfFile,
            _ => Token::Text(String::new()),
        };
        self.buffer = buffer;
        if self.open.len() > XML_DEPTH_MAX {
            return Err(Error::TooLarge(format!("the XML is nested more than {XML_DEPTH_MAX} levels deep")));
        }
        Ok(token)
    }

    /// The next element with one of these names, at any depth. `None` after the end of an intact document.
    /// Any value outside these elements goes to `visit` as an unknown field.
    pub fn next(&mut self, names: &[&str], visit: Visit) -> Result<Option<Element>, Error> {
        loop {
            if self.reader.buffer_position() > LIST_BYTES_MAX {
                return Err(super::values::too_large());
            }
            self.reader.get_mut().set_limit(RECORD_BYTES_MAX as u64);
            match self.token()? {
                Token::Start(_) if self.open.len() == 1 => {
                    return Err(self.damaged("a second document follows the first"));
                }
                Token::Start(element) if names.contains(&element.name.as_str()) => return self.read(element).map(Some),
                Token::Start(element) => visit_unknown(&element, visit)?,
                Token::Text(text) if !text.trim().is_empty() && !self.open.is_empty() => {
                    visit(Item::Unknown(Unknown::field(&self.open.join("/"), &text)))?;
                }
                Token::EndOfFile if self.open.is_empty() => return Ok(None),
                Token::EndOfFile => return Err(self.damaged("the list does not end")),
                _ => {}
            }
        }
    }

    fn read(&mut self, mut element: Element) -> Result<Element, Error> {
        let (mut parents, mut count) = (Vec::new(), 0);
        loop {
            match self.token()? {
                Token::Start(_) if count >= XML_ENTRY_ELEMENTS_MAX => {
                    return Err(Error::TooLarge(format!(
                        "an XML entry has more than {XML_ENTRY_ELEMENTS_MAX} elements"
                    )));
                }
                Token::Start(child) => {
                    count += 1 + child.children.len();
                    parents.push(std::mem::replace(&mut element, child));
                }
                Token::Text(text) => element.text.push_str(&text),
                Token::End => {
                    let Some(parent) = parents.pop() else { return Ok(element) };
                    let child = std::mem::replace(&mut element, parent);
                    element.children.push(child);
                }
                Token::EndOfFile => return Err(self.damaged("an entry does not end")),
            }
        }
    }
}

/// A legacy encoding that the XML declaration names. Text that still claims UTF-16 has been converted to UTF-8.
pub(super) fn declared_encoding(head: &[u8]) -> Option<&'static Encoding> {
    let head = String::from_utf8_lossy(head);
    let (declaration, _) = head.trim_start().strip_prefix("<?xml")?.split_once("?>")?;
    let label = declaration.split_once("encoding")?.1.split(['"', '\'']).nth(1)?;
    Encoding::for_label(label.as_bytes()).filter(|encoding| encoding.output_encoding() != UTF_8)
}
