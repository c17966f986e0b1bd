//! Splits UN/EDIFACT text into segments. It skips teletype headers and mail footers, and ignores line breaks, which may
//! fall inside a tag.

use encoding_rs::Encoding;

use crate::limits::{SEGMENT_BYTES_MAX, SEGMENT_VALUES_MAX};

#[derive(Clone, Copy)]
struct Syntax {
    component: char,
    element: char,
    release: char,
    end: char,
}

const DEFAULT: Syntax = Syntax { component: ':', element: '+', release: '?', end: '\'' };

/// One segment. Element 0 is its tag.
pub(super) struct Segment {
    elements: Vec<Vec<String>>,
    /// False if the text ends within the segment, or if the segment exceeds a limit.
    pub is_whole: bool,
}

impl Segment {
    /// The components of an element.
    pub fn components(&self, element: usize) -> impl Iterator<Item = &str> {
        self.elements.get(element).into_iter().flatten().map(|text| text.trim())
    }

    /// One component, or "".
    pub fn text(&self, element: usize, component: usize) -> &str {
        self.components(element).nth(component).unwrap_or_default()
    }

    /// The first component of an element in capitals: a tag, a qualifier or a code.
    pub fn code(&self, element: usize) -> String {
        self.text(element, 0).to_uppercase()
    }

    /// True if a value ends in the tag of a name, date or document and a qualifier follows: a terminator is missing.
    pub fn hides_segment(&self) -> bool {
        (1..self.elements.len()).any(|element| {
            let value = self.components(element).last().unwrap_or_default().to_uppercase();
            let is_qualifier = (1..=3).contains(&self.text(element + 1, 0).len());
            is_qualifier && ["NAD", "DOC", "DTM"].iter().any(|tag| value.ends_with(tag))
        })
    }
}

/// The part of ISO 8859 that the first UNB segment declares.
pub(super) fn character_set(file: &[u8]) -> Option<&'static Encoding> {
    let header = file.windows(8).find(|bytes| bytes.starts_with(b"UNB") && bytes[4..].starts_with(b"UNO"))?;
    let (_, part) = b"CDEFGHIJK".iter().zip([1, 2, 5, 7, 3, 4, 6, 8, 9]).find(|(level, _)| **level == header[7])?;
    Encoding::for_label(format!("iso-8859-{part}").as_bytes())
}

/// The number of travellers' NAD segments anywhere in the text, also outside an interchange.
pub(super) fn count_travellers(text: &str) -> usize {
    let is_start = |bytes: &&[u8]| {
        let is_role = [b"FL", b"FM", b"DD"].iter().any(|role| bytes[5..7].eq_ignore_ascii_case(*role));
        let is_code = bytes[7] == bytes[4] || bytes[8] == bytes[4];
        !bytes[0].is_ascii_alphabetic()
            && bytes[1..4].eq_ignore_ascii_case(b"NAD")
            && bytes[4].is_ascii_punctuation()
            && is_role
            && is_code
    };
    text.as_bytes().windows(9).filter(is_start).count()
}

/// The segments of all interchanges in a text.
pub(super) struct Segments<'a> {
    rest: &'a str,
    /// `None` outside an interchange.
    syntax: Option<Syntax>,
}

/// Removes line breaks and the control characters of teletype.
pub(super) fn unwrapped(text: &str) -> String {
    text.chars().filter(|next| !next.is_control()).collect()
}

fn starts_with_tag(text: &str, tag: &str) -> bool {
    text.as_bytes().get(..tag.len()).is_some_and(|start| start.eq_ignore_ascii_case(tag.as_bytes()))
}

/// The syntax that a leading UNA declares, and the text after it. Its fifth character, a space, may have been dropped.
fn service_string(text: &str) -> Option<(Syntax, &str)> {
    let rest = text.get(3..).filter(|_| starts_with_tag(text, "UNA"))?;
    [6, 5].into_iter().find_map(|length| {
        let (marks, after) = rest.split_at_checked(length)?;
        let mark = |at: usize| char::from(marks.as_bytes()[at]);
        let syntax = Syntax { component: mark(0), element: mark(1), release: mark(3), end: mark(length - 1) };
        let is_header = |tag| starts_with_tag(after.trim_start(), &format!("{tag}{}", syntax.element));
        let is_valid = marks.is_ascii() && !marks.contains(char::is_alphanumeric);
        (is_valid && ["UNB", "UNG", "UNH"].into_iter().any(is_header)).then_some((syntax, after))
    })
}

/// The syntax and the first segment of an interchange that starts here.
fn start(text: &str) -> Option<(Syntax, &str)> {
    let is_plain = starts_with_tag(text, "UNB+") || starts_with_tag(text, "UNH+");
    service_string(text).or(is_plain.then_some((DEFAULT, text)))
}

impl<'a> Segments<'a> {
    /// `text` is [`unwrapped`].
    pub fn new(text: &'a str) -> Self {
        Self { rest: text, syntax: None }
    }
}

impl Iterator for Segments<'_> {
    type Item = Segment;

    fn next(&mut self) -> Option<Segment> {
        let text = self.rest.trim_start();
        let (syntax, text) = match self.syntax {
            Some(syntax) => service_string(text).unwrap_or((syntax, text)),
            None => text.match_indices(['U', 'u']).find_map(|(at, _)| start(&text[at..]))?,
        };
        if text.is_empty() {
            return None;
        }
        let mut segment = Segment { elements: vec![vec![String::new()]], is_whole: false };
        let (mut characters, mut values, mut is_released) = (text.char_indices(), 0, false);
        let mut end = text.len();
        for (at, next) in characters.by_ref() {
            let is_within_limits = at <= SEGMENT_BYTES_MAX && values <= SEGMENT_VALUES_MAX;
            let is_literal = std::mem::take(&mut is_released);
            if next == syntax.end && !is_literal {
                (segment.is_whole, end) = (is_within_limits, at + next.len_utf8());
                break;
            }
            // A new interchange follows one that was cut off within a segment.
            if at > 0 && matches!(next, 'U' | 'u') && service_string(&text[at..]).is_some() {
                end = at;
                break;
            }
            let Some(element) = segment.elements.last_mut().filter(|_| is_within_limits) else { continue };
            match next {
                _ if !is_literal && next == syntax.release && next != ' ' => is_released = true,
                _ if !is_literal && next == syntax.element => segment.elements.push(vec![String::new()]),
                _ if !is_literal && next == syntax.component => element.push(String::new()),
                _ => element.last_mut().into_iter().for_each(|component| component.push(next)),
            }
            values += usize::from(next == syntax.element || next == syntax.component);
        }
        self.rest = &text[end..];
        self.syntax = (segment.code(0) != "UNZ").then_some(syntax);
        Some(segment)
    }
}
