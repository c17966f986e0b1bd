//! The notes of a candidate that programs act on. Each has a field, and a sentence among `Explanation.notes` for people.
//!
//! Nodes, clients and partners of release 0.5.0 know only the sentences, so their wording is fixed.

use crate::{Findings, v1 as pb};

const SUSPENDED: &str = "SUSPENDED here, and visible only to the owner's side";
const BLOCKED: &str = "BLOCKED, and visible only to the owner's side";

/// A note with a field of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Note<'a> {
    /// The alert is suspended in the caller's territory.
    Suspended,
    /// The alert is blocked.
    Blocked,
    /// The owner's text, if another action replaces the owner's.
    OwnersText(&'a str),
    /// How to tell a victim from the person sought.
    TellApart(&'a str),
}

impl<'a> Note<'a> {
    /// The sentence for people.
    pub fn sentence(self) -> String {
        match self {
            Self::Suspended => SUSPENDED.into(),
            Self::Blocked => BLOCKED.into(),
            Self::OwnersText(text) => [Findings::OWNERS_TEXT, text].concat(),
            Self::TellApart(text) => [Findings::TELL_APART, text].concat(),
        }
    }

    fn of_sentence(sentence: &'a str) -> Option<Self> {
        match sentence {
            SUSPENDED => Some(Self::Suspended),
            BLOCKED => Some(Self::Blocked),
            _ => sentence
                .strip_prefix(Findings::OWNERS_TEXT)
                .map(Self::OwnersText)
                .or(sentence.strip_prefix(Findings::TELL_APART).map(Self::TellApart)),
        }
    }
}

impl pb::Explanation {
    /// Sets the note's field, and adds its sentence.
    pub fn add_note(&mut self, note: Note<'_>) {
        self.notes.push(note.sentence());
        match note {
            Note::Suspended => self.is_suspended = true,
            Note::Blocked => self.is_blocked = true,
            Note::OwnersText(text) => self.owners_text = text.into(),
            Note::TellApart(text) => self.tell_apart.push(text.into()),
        }
    }

    /// The notes in its fields, or those in its sentences if the sender has set no field.
    pub fn typed_notes(&self) -> Vec<Note<'_>> {
        let single = [
            self.is_suspended.then_some(Note::Suspended),
            self.is_blocked.then_some(Note::Blocked),
            (!self.owners_text.is_empty()).then_some(Note::OwnersText(&self.owners_text)),
        ];
        let notes =
            Vec::from_iter(single.into_iter().flatten().chain(self.tell_apart.iter().map(|it| Note::TellApart(it))));
        if notes.is_empty() { self.notes.iter().filter_map(|it| Note::of_sentence(it)).collect() } else { notes }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notes_are_read_from_their_fields_and_from_the_sentences_of_release_0_5_0() {
        let notes = [Note::Suspended, Note::Blocked, Note::OwnersText("armed"), Note::TellApart("taller")];
        let mut written = pb::Explanation::default();
        notes.into_iter().for_each(|note| written.add_note(note));
        let released = [
            "SUSPENDED here, and visible only to the owner's side",
            "BLOCKED, and visible only to the owner's side",
            "with its own request, the owner wrote: armed",
            "to tell the victim apart: taller",
        ];
        assert_eq!(std::mem::take(&mut written.notes), released);
        assert_eq!(written.typed_notes(), notes);
        assert_eq!(
            pb::Explanation { notes: released.map(Into::into).into(), ..Default::default() }.typed_notes(),
            notes
        );
    }
}
