//! Characters that stored and printed text must not contain.

/// Control characters, which a terminal would obey, noncharacters, and the controls that reorder the text around them,
/// with which one name can be made to look like another. A free text may have line feeds and tabs. Zero-width joiners
/// stay: Persian and Indic scripts need them.
pub fn is_forbidden(character: char, is_free: bool) -> bool {
    match character {
        '\n' | '\t' => !is_free,
        '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => true,
        '\u{fdd0}'..='\u{fdef}' | '\u{fffd}' => true,
        _ => character.is_control() || (character as u32) & 0xfffe == 0xfffe,
    }
}
