//! The words that people and programs write in place of a value. They have the shape of a name, so only a list can tell.

use std::{collections::HashSet, sync::LazyLock};

use crate::readings::{compact, is_title};

/// No name and no number, in [`compact`] form.
const PLACEHOLDERS: &str = "TBA TBC TBD TBN TOBEADVISED TOBECONFIRMED TOFOLLOW DITTO ASABOVE INFANT PASSENGER \
    UNKNOWN NOTKNOWN NONAME NODATA NOTAVAILABLE NOTAPPLICABLE NOTPROVIDED NOTSTATED NOTGIVEN NOTSPECIFIED UNSPECIFIED \
    UNAVAILABLE UNIDENTIFIED ANONYMOUS REDACTED WITHHELD UNREADABLE ILLEGIBLE NOREAD NOPLATE \
    UNDEFINED NULL OBJECTOBJECT PLACEHOLDER FIRSTNAME LASTNAME \
    UNBEKANNT KEINEANGABE ONBEKEND INCONNU INCONNUE DESCONOCIDO DESCONOCIDA DESCONHECIDO DESCONHECIDA SCONOSCIUTO \
    SCONOSCIUTA NIEZNANY NIEZNANA NIEZNANE NEZNÁMÝ NEZNAMY NEPOZNATO ISMERETLEN NECUNOSCUT UKJENT UKENDT OKÄND TUNTEMATON \
    BILINMIYOR BİLİNMİYOR ΆΓΝΩΣΤΟΣ ΑΓΝΩΣΤΟΣ НЕИЗВЕСТНО НЕИЗВЕСТЕН НЕИЗВЕСТНЫЙ НЕВІДОМО مجهول غيرمعروف 不明 不详 不詳 未知 미상";
/// No number either, but real names too, unless the person has no other.
const UNLIKELY_NAMES: &str = "PAX GUEST CHILD BABY CREW DRIVER NAME SURNAME FORENAME VORNAME NACHNAME NONE NIL NAN NN \
    TEST DUMMY BLANK EMPTY MISSING PENDING ERROR INVALID DEFAULT STRING TRUE FALSE";
/// As in TO BE ADVISED.
const WORDS_MAX: usize = 3;

fn is_listed(key: &str) -> bool {
    static WORDS: LazyLock<HashSet<&str, foldhash::fast::FixedState>> =
        LazyLock::new(|| PLACEHOLDERS.split(' ').collect());
    WORDS.contains(key) || key.len() > 1 && key.bytes().all(|byte| byte == b'X')
}

fn is_unlikely_name(key: &str) -> bool {
    static WORDS: LazyLock<HashSet<&str, foldhash::fast::FixedState>> =
        LazyLock::new(|| UNLIKELY_NAMES.split(' ').collect());
    WORDS.contains(key)
}

/// True if the whole text stands in for a value.
pub fn is_placeholder(text: &str) -> bool {
    stands_in(text, &compact(text))
}

fn stands_in(text: &str, key: &str) -> bool {
    let is_ditto =
        key.is_empty() && text.contains(['"', '\'', '〃', '”', '“', '^', '*']) || text.eq_ignore_ascii_case("-do-");
    // Null is a surname.
    is_ditto || matches!(text, "same" | "NaN") || is_listed(key) && text != "Null"
}

/// True if the text stands in for a number.
pub fn is_placeholder_number(text: &str) -> bool {
    let key = compact(text);
    // They may be counted: TBA1.
    is_listed(key.strip_suffix(char::is_numeric).unwrap_or(&key))
        || is_unlikely_name(&key)
        || key == "NA"
        || key.bytes().all(|byte| byte == b'0')
        || key.starts_with("XXX")
        || key.ends_with("XXXX")
}

fn letters(word: &str) -> impl Iterator<Item = char> {
    word.chars().filter(|it| it.is_alphabetic()).flat_map(char::to_uppercase)
}

/// True if a placeholder is among the words of a name.
pub(super) fn is_in_name(name: &str) -> bool {
    let (mut all, mut starts) = (String::with_capacity(name.len()), [0; WORDS_MAX]);
    super::words(name).any(|word| {
        starts.rotate_right(1);
        starts[0] = all.len();
        all.extend(letters(word));
        stands_in(word, &all[starts[0]..]) || starts[1..].iter().any(|start| is_listed(&all[*start..]))
    })
}

/// True if a whole name has a word that can identify somebody.
pub fn identifies(name: &str) -> bool {
    name.split([' ', '/'])
        .map(|word| String::from_iter(letters(word)))
        .any(|key| key.len() > 1 && !is_title(&key) && !is_listed(&key) && !is_unlikely_name(&key))
}
