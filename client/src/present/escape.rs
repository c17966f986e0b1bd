//! Escapes untrusted text, so that it can neither steer a terminal nor imitate another line of output.

use std::borrow::Cow;

use alert_base::text::is_forbidden;
use alert_proto::reflect::{Reflect, each_text};

/// A value on one line. A line feed becomes `\n`, a tab `\t`, and other control and text-direction characters become
/// escapes such as `\u001b`.
pub fn one_line(text: &str) -> Cow<'_, str> {
    escape(text, false)
}

/// Finished output with the same escapes as [`one_line`], except that line feeds and tabs stay. In JSON, each escape
/// decodes to the original character.
pub fn harmless(text: &str) -> Cow<'_, str> {
    escape(text, true)
}

/// A copy of `message` with [`one_line`] applied to every string in it. Whatever is formatted from the copy has only
/// the line breaks that its formatter adds.
pub fn escaped<M: Reflect + Clone>(message: &M) -> M {
    let mut message = message.clone();
    each_text(&mut message, &mut |text| {
        if let Cow::Owned(line) = one_line(text) {
            *text = line;
        }
    });
    message
}

fn escape(text: &str, keeps_layout: bool) -> Cow<'_, str> {
    // Records may hold Unicode's line and paragraph separators and its direction marks.
    let is_bad = |character| {
        is_forbidden(character, keeps_layout)
            || matches!(character, '\u{2028}' | '\u{2029}' | '\u{200e}' | '\u{200f}' | '\u{61c}')
    };
    if !text.contains(|character| !matches!(character, ' '..='~') && is_bad(character)) {
        return Cow::Borrowed(text);
    }
    let mut out = String::with_capacity(text.len() + 64);
    for character in text.chars() {
        match character {
            _ if !is_bad(character) => out.push(character),
            '\n' => out.push_str("\\n"),
            '\t' => out.push_str("\\t"),
            _ => character.encode_utf16(&mut [0; 2]).iter().for_each(|unit| out.push_str(&format!("\\u{unit:04x}"))),
        }
    }
    Cow::Owned(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_character_breaks_or_reorders_a_line() {
        let written = "a\nb\tc\r\u{b}\u{c}\u{85}\u{2028}\u{2029}\u{200f}\u{2067}";
        let shown = r"a\nb\tc\u000d\u000b\u000c\u0085\u2028\u2029\u200f\u2067";
        assert_eq!(one_line(written), shown);
        assert_eq!(one_line(shown), shown, "escaping twice changes nothing");
    }
}
