//! Headers beyond the known columns: those with a hint, those in another language, and those of the journey.

use alert_base::spelling;

use super::columns::{Meaning, exactly, is_name};
use crate::alerts::Column;

/// French, German and Spanish headers, as [`spelling::fold`] writes them. A bare "Nom" or "Nombre" is read like "Name".
const FOREIGN: [(Meaning, &str); 12] = [
    (
        Meaning::FullName,
        "nom nombre nomcomplet nometprenom nometprenoms nomprenom nombrecompleto nombreyapellidos \
        apellidosynombre vorundnachname nameundvorname",
    ),
    (
        Meaning::Surname,
        "nomdefamille nomdusage nachname familienname zuname apellido apellidos primerapellido \
        segundoapellido apellidopaterno apellidomaterno",
    ),
    (Meaning::Given, "prenom prenoms vorname vornamen nombres nombredepila"),
    (Meaning::OtherName, "nomdenaissance nomdejeunefille geburtsname madchenname apellidodesoltera"),
    (
        Meaning::Born,
        "datedenaissance datenaissance nele neele geburtsdatum gebdatum geburtstag geborenam \
        fechadenacimiento fechanacimiento fnacimiento fechanac",
    ),
    (Meaning::Sex, "sexe geschlecht"),
    (
        Meaning::Nationality,
        "nationalite staatsangehorigkeit staatsangehoerigkeit staatsburgerschaft nationalitat \
        nacionalidad",
    ),
    (
        Meaning::Number(Some("passport")),
        "passeport numerodepasseport numerodupasseport ndepasseport nodepasseport \
        npasseport reisepass passnummer passnr reisepassnummer reisepassnr pasaporte numerodepasaporte nodepasaporte \
        nopasaporte",
    ),
    (
        Meaning::Number(None),
        "numerodedocument numerodudocument ndedocument dokumentnummer dokumentennummer \
        ausweisnummer ausweisnr numerodedocumento nodedocumento documento dni",
    ),
    (Meaning::Seat, "siege sitzplatz sitz asiento"),
    (Meaning::Remark, "remarques observations commentaires bemerkung bemerkungen observaciones comentarios"),
    // Under "Sexo", M stands for masculino or for mujer.
    (
        Meaning::Descriptive,
        "sexo lieudenaissance geburtsort lugardenacimiento adresse anschrift direccion vol flug vuelo \
        datedexpiration gultigbis fechadecaducidad",
    ),
];
/// A hint of only these words says how to fill in a column, and not whose value it holds.
const HINT_WORDS: &str = "shown written printed stated it appears exactly the your passport travel document id or and \
    block capital capitals letters upper case latin english only all full if any required mandatory optional s im \
    pass reisepass sur le passeport en el pasaporte";
/// A hint without brackets begins with one of these.
const HINT_OPENERS: &str = "as in on per wie laut comme como segun";
const DAY_FIRST_FORMATS: &str = "ddmmyyyy ddmmaaaa jjmmaaaa ttmmjjjj";
/// A header with one of these words describes a contact or the booking.
const CONTACT_WORDS: &str = "address street postcode zip phone telephone tel mobile email mail contact kin ticket booking \
    reservation locator bag baggage flyer";
/// A header of only these words describes the journey.
const JOURNEY_WORDS: &str = "age airline airport arrival assistance berth birth boarding cabin carrier check city class \
    code country date deck departure destination disembarkation embarkation fare flight from in make meal model no \
    number of on or origin pick place point port position post rank rating residence sign special status time title to \
    town transit up vehicle voyage weight travel trip journey route return \
    d de du depart arrivee embarquement debarquement heure origine numero vol aeroport classe cabine \
    abflug abflughafen ankunft zielflughafen reisedatum flugnummer hafen ziel klasse kabine \
    origen destino fecha salida llegada puerto embarque desembarque aeropuerto vuelo viaje clase";

/// A header of a date of birth with only these words, and those of a hint, is about the traveller.
const OWN_BIRTH_WORDS: &str = "date dates of birth dob d o b born birthday birthdate dateofbirth place town city country \
    passenger passengers traveller travellers traveler travelers pax guest crew member person dd mm mmm mon yy yyyy day month \
    year format e g eg iso";

/// True if the header of a date of birth has a further word, which may name another person.
pub(super) fn is_qualified(header: &str) -> bool {
    // The words may be run together, as in "PaxDOB".
    let mut known =
        Vec::from_iter([OWN_BIRTH_WORDS, HINT_WORDS, HINT_OPENERS].into_iter().flat_map(|it| it.split(' ')));
    known.sort_by_key(|it| std::cmp::Reverse(it.len()));
    spelling::words(header).iter().any(|word| {
        let mut rest = word.trim_matches(char::is_numeric);
        while let Some(next) =
            known.iter().filter(|it| it.len() > 1 || **it == rest).find_map(|it| rest.strip_prefix(it))
        {
            rest = next;
        }
        !rest.is_empty()
    })
}

fn is_among(words: &str, word: &str) -> bool {
    words.split(' ').any(|it| it == word)
}

/// Forms add a hint or a translation after the name of a column.
pub(super) fn hinted(header: &str) -> Option<Meaning> {
    header.match_indices(['(', '[', '\n', '/', ' ']).find_map(|(at, mark)| {
        let (start, words) = (listed(&header[..at])?, spelling::words(&header[at..]));
        // "Name (last)".
        if start == Meaning::FullName && mark == "(" && words.len() <= 2 {
            let part = exactly(&words.join(" ")).filter(|it| matches!(it, Meaning::Surname | Meaning::Given));
            if part.is_some() {
                return part;
            }
        }
        let is_opened = mark != " " || words.first().is_some_and(|word| is_among(HINT_OPENERS, word));
        let is_hint = is_opened && words.iter().all(|word| is_among(HINT_WORDS, word) || is_among(HINT_OPENERS, word))
            || is_among(DAY_FIRST_FORMATS, &words.concat());
        let is_translation = |other: &str| {
            listed(other).is_some_and(|other| other == start || is_name(start) && other == Meaning::FullName)
        };
        (is_hint || mark != " " && header[at + 1..].split('/').all(is_translation)).then_some(start)
    })
}

/// True for a cell that only explains a column, such as "As in the passport".
pub(super) fn is_hint(text: &str) -> bool {
    let words = spelling::words(text);
    words.len() > 6 || words.first().is_some_and(|word| is_among(HINT_OPENERS, word))
}

/// The meaning of a header that is in a list, and not merely like one.
fn listed(header: &str) -> Option<Meaning> {
    let key = spelling::fold(header.trim_start_matches(|first: char| !first.is_alphabetic()));
    foreign(&key).or_else(|| Column::find(&key).and_then(|_| exactly(&key)))
}

pub(super) fn foreign(header: &str) -> Option<Meaning> {
    let key = spelling::fold(header);
    FOREIGN.iter().find(|(_, keys)| is_among(keys, &key)).map(|(meaning, _)| *meaning)
}

pub(super) fn describes(header: &str) -> Option<Meaning> {
    let words = spelling::words(&header.replace(['\'', '’'], " "));
    let has = |wanted: &str| words.iter().any(|word| is_among(wanted, word));
    // "Ticket holder" and "Booking DOB" are the traveller's own.
    let is_personal = has("name dob birth born holder")
        || words.last().is_some_and(|word| is_among("passenger traveller traveler pax guest", word));
    let is_contact = has(CONTACT_WORDS) && (!is_personal || has("contact kin"));
    // A bare "Date" may be that of birth, and a bare "Number" that of a document.
    let is_journey = words.iter().all(|word| is_among(JOURNEY_WORDS, word))
        && !words.iter().all(|word| is_among("birth code date no number of residence d de du fecha numero", word));
    ((is_contact || is_journey) && !has("passport document visa id")).then_some(Meaning::Descriptive)
}
