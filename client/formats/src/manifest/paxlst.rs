//! Reads UN/EDIFACT PAXLST messages of releases 02B to 15B.

use alert_base::time::CivilDate;

use super::{
    Manifest, Role, Traveller,
    edifact::{Segment, Segments, count_travellers, unwrapped},
    list::FREE_TEXT,
    row::Account,
    too_many,
};
use crate::{Error, error::quoted, field, limits::TRAVELLERS_MAX, numbers};

/// One message: a whole list, or one part of it.
#[derive(Debug, Clone, Default)]
pub(super) struct Message {
    pub manifest: Manifest,
    /// The numbers and names of the means of transport.
    pub craft: Vec<String>,
    pub sender: String,
    pub common_reference: String,
    /// The document code of BGM: passengers, crew, and so on.
    pub kind: String,
    /// The part's number, from 1.
    pub part: Option<u32>,
    /// The part is marked as the first of several.
    pub is_continued: bool,
    pub is_final: bool,
    /// The counts of the whole flight.
    pub passengers: Option<u64>,
    pub crew: Option<u64>,
    /// UNT gives the true number of segments.
    pub has_all_segments: bool,
}

/// A message that has not ended.
struct Open {
    message: Message,
    traveller: Option<Traveller>,
    /// The issuer of a document that has not been named yet.
    issuer: Option<&'static str>,
    segments: u64,
}

/// The messages of a text; none if it is not EDIFACT.
pub(super) fn read(text: &str, file: &str, today: CivilDate) -> Result<Vec<Message>, Error> {
    let (mut messages, mut open): (Vec<Message>, Option<Open>) = (Vec::new(), None);
    let (mut sender, mut travellers) = (String::new(), 0);
    // The number of messages before the interchange that has not ended.
    let mut interchange: Option<usize> = None;
    let mut problem = None;
    let text = unwrapped(text);
    for segment in Segments::new(&text) {
        let tag = segment.code(0);
        if matches!(&*tag, "UNB" | "UNG" | "UNH" | "UNE" | "UNZ") {
            messages.extend(open.take().map(Open::cut_off));
        }
        travellers += usize::from(tag == "NAD" || tag == "UNH");
        if travellers > TRAVELLERS_MAX {
            return Err(too_many());
        }
        match (&*tag, &mut open) {
            ("UNB", _) => {
                sender = segment.code(2);
                if interchange.replace(messages.len()).is_some() {
                    problem = Some("an interchange is cut off: it has no UNZ segment".to_owned());
                }
            }
            ("UNH", _) => open = Some(Open::new(&segment, &sender, file)),
            ("UNT", Some(_)) => messages.extend(open.take().map(|open| open.end(&segment))),
            ("UNE" | "UNZ", _) => {
                let (declared, read) =
                    (segment.text(1, 0).parse().unwrap_or(0), messages.len() - interchange.unwrap_or(0));
                if declared > read {
                    problem = Some(format!("{tag} declares {declared} messages, but the file has {read}"));
                }
                interchange = interchange.filter(|_| tag == "UNE");
            }
            (_, Some(open)) => open.add(&tag, &segment, today),
            ("NAD" | "DOC", None) => problem = Some(format!("a {tag} segment is outside any message")),
            (_, None) => {}
        }
    }
    if let Some(open) = open {
        messages.push(open.cut_off());
    } else if interchange.is_some() {
        problem = Some("the file is cut off: it has no UNZ segment".to_owned());
    }
    let read: usize = messages.iter().map(|message| message.manifest.travellers.len()).sum();
    if problem.is_none() && count_travellers(&text) > read {
        problem = Some("a traveller is outside any message, or within another segment".to_owned());
    }
    match (messages.last_mut(), problem) {
        (Some(last), Some(problem)) => last.manifest.problems.push(problem),
        (None, Some(problem)) => return Err(Error::Invalid(problem)),
        (_, None) => {}
    }
    Ok(messages)
}

impl Open {
    fn new(header: &Segment, sender: &str, file: &str) -> Self {
        let mut message = Message {
            manifest: Manifest { files: vec![file.to_owned()], ..Manifest::default() },
            sender: sender.to_owned(),
            common_reference: header.code(3),
            part: header.text(4, 0).parse().ok(),
            is_continued: header.text(4, 1).eq_ignore_ascii_case("C"),
            is_final: header.text(4, 1).eq_ignore_ascii_case("F"),
            ..Message::default()
        };
        if header.code(2) != "PAXLST" {
            message.manifest.problems.push(format!("the message type is {}, not PAXLST", quoted(&header.code(2))));
        }
        Self { message, traveller: None, issuer: None, segments: 1 }
    }

    fn end_traveller(&mut self) {
        if let Some(traveller) = &mut self.traveller
            && self.issuer.is_some()
            && traveller.documents.iter().all(|it| it.country != self.issuer)
        {
            traveller.problem("an issuing country has no document: a DOC segment is missing".to_owned());
        }
        self.message.manifest.travellers.extend(self.traveller.take().map(Traveller::checked));
        self.issuer = None;
    }

    /// A problem of the current traveller, or else of the list.
    fn problem(&mut self, problem: String) {
        match &mut self.traveller {
            Some(traveller) => traveller.problem(problem),
            None if self.message.manifest.problems.is_empty() => self.message.manifest.problems.push(problem),
            None => {}
        }
    }

    fn cut_off(mut self) -> Message {
        self.traveller.iter_mut().for_each(|last| last.problem("the message is cut off here".to_owned()));
        self.end_traveller();
        self.message.manifest.problems.push("the message is cut off: it has no UNT segment".to_owned());
        self.message
    }

    fn end(mut self, trailer: &Segment) -> Message {
        self.end_traveller();
        let (declared, read) = (trailer.text(1, 0), self.segments + 1);
        self.message.has_all_segments = declared.parse() == Ok(read);
        if !self.message.has_all_segments {
            let manifest = &mut self.message.manifest;
            // Some senders put an unrelated number here. A message that had lost most of its segments would show it.
            let are_complete = manifest.travellers.iter().all(|it| it.birth_date.is_some() && !it.documents.is_empty());
            let is_loss = declared
                .parse()
                .map_or(!are_complete, |count: u64| count > read && (count <= 2 * read || !are_complete));
            let notes = if is_loss { &mut manifest.problems } else { &mut manifest.warnings };
            notes.push(format!("UNT declares {} segments, but the message has {read}", quoted(declared)));
        }
        self.message
    }

    fn add(&mut self, tag: &str, segment: &Segment, today: CivilDate) {
        self.segments += 1;
        if segment.is_whole && segment.hides_segment() {
            self.problem(format!("the segment {tag} has no terminator, and hides the next one"));
        }
        if let Account::Doubt(doubt) = self.read(tag, segment, today) {
            self.problem(doubt);
        }
    }

    fn read(&mut self, tag: &str, segment: &Segment, today: CivilDate) -> Account {
        let damaged = || Account::Doubt(format!("the segment {} is damaged", quoted(tag)));
        if !segment.is_whole {
            return damaged();
        }
        let free_text = || Vec::from_iter(segment.components(4)).join(" ");
        let qualifier = segment.code(1);
        // The value follows the qualifier as a component, or as the next element: "CNT+42:8" or "CNT+42+8".
        let value = Some(segment.text(1, 1)).filter(|text| !text.is_empty()).unwrap_or_else(|| segment.text(2, 0));
        let manifest = &mut self.message.manifest;
        let set_once = |field: &mut String, text: String| *field = if field.is_empty() { text } else { field.clone() };
        match (tag, &*qualifier, &mut self.traveller) {
            ("BGM", ..) => {
                if matches!(&*segment.code(2), "CP" | "XR" | "RP" | "XF" | "CLNB") {
                    manifest.warnings.push(format!("the message reports a change ({})", segment.code(2)));
                }
                self.message.kind = qualifier;
            }
            ("TDT", ..) => {
                set_once(&mut manifest.flight, segment.code(2));
                self.message.craft.extend([0, 3].map(|component| segment.text(8, component).to_owned()));
            }
            ("LOC", "125", _) => set_once(&mut manifest.from, segment.code(2)),
            ("LOC", "87", _) => manifest.to = segment.code(2),
            ("DTM", "189", _) => set_once(&mut manifest.departs, time(value)),
            ("CNT", "42", _) => self.message.passengers = value.parse().ok(),
            ("CNT", "41", _) => self.message.crew = value.parse().ok(),
            ("NAD", "MS", _) => self.end_traveller(),
            ("NAD", ..) => self.start_traveller(&qualifier, segment),
            ("ATT", "2", Some(traveller)) => {
                traveller.gender = field::gender(segment.text(3, 0)).or(field::gender(segment.text(2, 0)));
            }
            ("DTM", "329", Some(traveller)) => traveller.born(value, today),
            ("NAT", _, Some(traveller)) => traveller.nationality(value),
            ("RFF", "AVF", Some(traveller)) => traveller.booking = value.to_owned(),
            ("RFF", "SEA", Some(traveller)) => traveller.seat = value.to_owned(),
            ("RFF", _, Some(traveller)) if qualifier != "ABO" => {
                traveller.warnings.push(format!("{FREE_TEXT}{value}"));
            }
            ("FTX", _, Some(traveller)) if qualifier != "BAG" => {
                numbers::passports(&free_text()).iter().for_each(|number| traveller.document(None, number, ""));
                traveller.warnings.push(format!("{FREE_TEXT}{}", free_text()));
            }
            ("DOC", _, Some(traveller)) => {
                let count = traveller.documents.len();
                let lacks_type = segment.text(2, 0).is_empty() && qualifier.len() > 3;
                let number = segment.text(if lacks_type { 1 } else { 2 }, 0);
                traveller.document(document_kind(&qualifier), number, "");
                segment.components(2).skip(1).for_each(|text| {
                    traveller.documents_among(text);
                });
                let is_listed = traveller.documents.iter().any(|known| known.number == number);
                match traveller.documents.get_mut(count) {
                    Some(document) => document.country = self.issuer.take(),
                    None if is_listed => {}
                    None => traveller.problem("a document has no number".to_owned()),
                }
            }
            ("LOC", "91", Some(traveller)) => {
                let issuer = traveller.country(segment.text(2, 0));
                match traveller.documents.last_mut() {
                    Some(document) if document.country.is_none() => document.country = issuer,
                    _ => self.issuer = issuer,
                }
            }
            ("DOC" | "NAT", _, None) | ("DTM", "329", None) => {
                return Account::Doubt(format!("a {tag} segment belongs to no traveller"));
            }
            ("FTX", _, None) if !numbers::passports(&free_text()).is_empty() => {
                return Account::Doubt("a passport in an FTX segment belongs to no traveller".to_owned());
            }
            ("FTX", _, None) => self.message.manifest.warnings.push(format!("{FREE_TEXT}{}", free_text())),
            // These describe the journey, contacts and baggage.
            ("ATT" | "AUT" | "CNT" | "COM" | "CPI" | "CTA" | "DTM" | "EMP" | "FTX" | "GEI" | "GID" | "GIS", ..)
            | ("LOC" | "MEA" | "QTY" | "RFF", ..) => return Account::Harmless,
            // PAXLST has no other segment, so this may have been a document.
            _ => return damaged(),
        }
        Account::Searched
    }

    fn start_traveller(&mut self, role: &str, segment: &Segment) {
        self.end_traveller();
        let role = match role {
            "FM" => Role::Crew,
            "DDT" => Role::TransitCrew,
            "DDU" => Role::TransitPassenger,
            _ => Role::Passenger,
        };
        let mut traveller = Traveller { role, ..Traveller::default() };
        let has_text = |element: &usize| segment.components(*element).any(|text| !text.is_empty());
        let element = [4, 3, 2].into_iter().find(has_text).unwrap_or(4);
        if element == 4 && has_text(&3) {
            traveller.problem("its NAD segment has two names".to_owned());
        }
        // The sixth component is a format code.
        traveller.named(segment.text(element, 0), segment.components(element).skip(1).take(4));
        self.traveller = Some(traveller);
    }
}

fn document_kind(code: &str) -> Option<&'static str> {
    match code {
        "P" | "39" => Some("passport"),
        "V" => Some("visa"),
        "I" | "A" | "C" => Some("identity-card"),
        "IP" => Some("passport-card"),
        "AC" => Some("crew-card"),
        _ => None,
    }
}

/// YYMMDDHHMM as ISO text; any other form as it is.
fn time(text: &str) -> String {
    if text.len() != 10 || !text.bytes().all(|byte| byte.is_ascii_digit()) {
        return text.to_owned();
    }
    format!("20{}-{}-{}T{}:{}", &text[..2], &text[2..4], &text[4..6], &text[6..8], &text[8..])
}
