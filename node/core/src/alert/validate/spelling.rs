//! Names whose Latin spelling the search cannot derive.

use crate::{pb, search::normalise::scripts::cjk};

/// Japanese and Korean read Han characters in their own ways.
const OTHER_READERS: [&str; 3] = ["JP", "KR", "KP"];
const CHINESE_READERS: [&str; 6] = ["CN", "TW", "HK", "MO", "SG", "MY"];
const CHINESE_CHARACTERS_MAX: usize = 3;

/// True if the person has only such names.
pub(super) fn lacks_latin_form(section: &pb::IdentitySection) -> bool {
    let mut names = section.identities.iter().flat_map(|it| it.names.iter().map(move |name| (it, name))).peekable();
    names.peek().is_some() && names.all(|(identity, name)| is_unpredictable(identity, name))
}

fn is_unpredictable(identity: &pb::Identity, name: &pb::NameForm) -> bool {
    let texts = || name.parts.iter().map(|it| &it.text).chain(name.parts.is_empty().then_some(&name.full_text));
    let letters = || texts().flat_map(|it| it.chars()).filter(|it| it.is_alphabetic());
    let is_of = |countries: &[&str]| identity.nationalities.iter().any(|it| countries.contains(&it.code.as_str()));
    let looks_chinese = || {
        letters().count() <= CHINESE_CHARACTERS_MAX && letters().any(|it| cjk::is_surname(it.encode_utf8(&mut [0; 4])))
    };
    if letters().any(|it| it.is_ascii()) {
        return false;
    }
    // Armenian, Tamil, Thai and Burmese.
    if letters().any(|it| matches!(it, '\u{530}'..='\u{58f}' | '\u{b80}'..='\u{bff}' | '\u{e00}'..='\u{e7f}' | '\u{1000}'..='\u{109f}')) {
        return true;
    }
    letters().any(|it| matches!(it, '\u{3400}'..='\u{9fff}'))
        && (is_of(&OTHER_READERS)
            || name.language.starts_with("ja")
            || !(is_of(&CHINESE_READERS) || name.language.starts_with("zh") || looks_chinese()))
}
