//! Collects the comments, text boxes, page headers and footers of a workbook, which `calamine` does not read.

use quick_xml::{escape::resolve_xml_entity, events::Event};

#[derive(Default)]
pub(crate) struct Notes {
    pub all: Vec<String>,
    /// Pictures and embedded files are not read.
    pub has_pictures: bool,
    pub has_embedded_files: bool,
    open: Option<String>,
}

fn is_note(element: &str) -> bool {
    matches!(element, "comment" | "threadedComment" | "txBody" | "headerFooter")
}

impl Notes {
    pub fn follow(&mut self, event: &Event<'_>) {
        match (event, &mut self.open) {
            (Event::Start(tag) | Event::Empty(tag), None) if tag.local_name().as_ref() == "Relationship" => {
                let Ok(Some(kind)) = tag.try_get_attribute("Type") else { return };
                self.has_pictures |= kind.value.ends_with("/image");
                self.has_embedded_files |= kind.value.ends_with("/package") || kind.value.ends_with("/oleObject");
            }
            (Event::Start(tag), None) if is_note(tag.local_name().as_ref()) => self.open = Some(String::new()),
            (Event::Text(text), Some(note)) => note.push_str(text),
            (Event::CData(text), Some(note)) => note.push_str(text),
            (Event::GeneralRef(name), Some(note)) => {
                note.extend(name.resolve_char_ref().ok().flatten());
                note.extend(resolve_xml_entity(name));
            }
            (Event::End(tag), Some(note)) => match tag.local_name().as_ref() {
                "headerFooter" => self.all.extend(self.open.take().map(|note| without_codes(&note))),
                name if is_note(name) => self.all.extend(self.open.take()),
                name if matches!(name, "p" | "br") || name.ends_with("Header") || name.ends_with("Footer") => {
                    note.push(' ')
                }
                _ => {}
            },
            _ => {}
        }
    }
}

/// Removes the formatting codes of a header or footer: a font, a colour, a size, or one letter. A page number also
/// takes the word before it, as in "Page &P of &N".
fn without_codes(text: &str) -> String {
    let mut parts = text.split('&');
    let mut words = Vec::from_iter(parts.next().into_iter().flat_map(str::split_whitespace));
    for part in parts {
        words.pop_if(|word| part.starts_with(['P', 'N']) && ["page", "of"].contains(&&*word.to_lowercase()));
        let rest = match part.bytes().next() {
            Some(b'"') => part.splitn(3, '"').nth(2),
            Some(b'K') => part.get(7..),
            Some(b'0'..=b'9') => Some(part.trim_start_matches(|it: char| it.is_ascii_digit())),
            _ => part.get(1..),
        };
        words.extend(rest.unwrap_or(part).split_whitespace());
    }
    words.join(" ")
}
