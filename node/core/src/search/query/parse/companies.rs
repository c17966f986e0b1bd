//! Adds the readings of a company's name with abbreviations. Those of single words, such as LTD, are in the table of
//! variants instead.

use super::Parser;
use crate::search::{
    normalise::{name::Role, text},
    query::PersonQuery,
};

/// Legal forms of several words. A form comes before those that it contains.
const LEGAL_FORMS: [(&str, &str); 11] = [
    ("PJSC", "PUBLIC JOINT STOCK COMPANY"),
    ("OJSC", "OPEN JOINT STOCK COMPANY"),
    ("CJSC", "CLOSED JOINT STOCK COMPANY"),
    ("JSC", "JOINT STOCK COMPANY"),
    ("LLC", "LIMITED LIABILITY COMPANY"),
    ("LLP", "LIMITED LIABILITY PARTNERSHIP"),
    ("PLC", "PUBLIC LIMITED COMPANY"),
    ("FZE", "FREE ZONE ESTABLISHMENT"),
    ("OOO", "OBSHCHESTVO S OGRANICHENNOY OTVETSTVENNOSTYU"),
    ("GMBH", "GESELLSCHAFT MIT BESCHRÄNKTER HAFTUNG"),
    ("SARL", "SOCIÉTÉ À RESPONSABILITÉ LIMITÉE"),
];

impl Parser {
    pub(super) fn add_company_names(&mut self, plain: &PersonQuery, texts: &[&str]) {
        let written = texts.join(" ");
        // A full stop marks a word as cut short: "Keldra Petrochem. Ind."
        let is_cut = |word: &str| {
            let tokens = word.strip_suffix('.').map(|word| self.parsed.normaliser.tokens(&[word, "Company"]));
            tokens.is_some_and(|tokens| tokens.len() == 2 && tokens[0].role == Role::Name)
        };
        let has_cut_word = written.split(' ').any(is_cut);
        let plain = PersonQuery { names_may_be_cut: plain.names_may_be_cut || has_cut_word, ..plain.clone() };
        if has_cut_word {
            self.parsed.has_guessed_name |= self.add_person(plain.clone(), texts) > 0;
        }
        let name = format!(" {} ", text::words(&written).join(" "));
        let mut forms = LEGAL_FORMS.iter().flat_map(|(short, long)| [(long, short), (short, long)]);
        if let Some((from, to)) = forms.find(|(from, _)| name.contains(*from) && name.contains(&format!(" {from} "))) {
            let other = name.replacen(&format!(" {from} "), &format!(" {to} "), 1);
            self.parsed.has_guessed_name |= self.add_reading(&plain, &other) > 0;
        }
    }
}
