//! Splits names into tokens: normalised words, each with its role in the name.

use std::{
    ops::Deref,
    sync::{Arc, OnceLock},
};

use compact_str::CompactString;
use unicode_normalization::{UnicodeNormalization, char::is_combining_mark};

use super::{
    phonetic::key,
    scripts::{self, Script, cjk, spoken, vietnamese, wade_giles},
    text, variants, written,
};

/// Most tokens of one name that are looked at.
pub const TOKENS_MAX: usize = 12;

/// The letters of [`Token::mask`]. No word has them.
const MASK: &str = "########";

/// What a token is good for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Identifies.
    Name,
    /// Al, bin, de, van...: left out or joined at will. Compared, but not looked up.
    Particle,
    /// One letter.
    Initial,
}

impl Role {
    /// From an index entry.
    pub fn from_byte(byte: u8) -> Option<Self> {
        [Self::Name, Self::Particle, Self::Initial].get(usize::from(byte)).copied()
    }
}

/// One word of a name, in the role that it has there. Copies share the word and all that is known of it.
#[derive(Debug, Clone)]
pub struct Token {
    /// What it is good for.
    pub role: Role,
    word: Arc<ReadWord>,
}

/// A word, wherever it stands.
#[derive(Debug)]
pub struct ReadWord {
    /// Upper case and composed, in its own script.
    pub original: CompactString,
    /// Romanised, marks dropped.
    pub base: String,
    /// The script it is written in.
    pub script: Script,
    /// Where they are others than `base`.
    expanded: Option<String>,
    letters: Option<String>,
    // Worked out when first asked for: most words of candidates are the query's own letters, or never looked at.
    spellings: OnceLock<Spellings>,
    groups: OnceLock<&'static [(u64, u32)]>,
    is_syllable: OnceLock<bool>,
    spoken: OnceLock<Option<Token>>,
}

impl Deref for Token {
    type Target = ReadWord;

    fn deref(&self) -> &ReadWord {
        &self.word
    }
}

/// What a token's letters can be read as.
#[derive(Debug, Clone)]
struct Spellings {
    loose: String,
    sounds: OnceLock<String>,
    skeleton: String,
    other_skeleton: Option<String>,
    wade_giles: Option<String>,
}

impl PartialEq for Token {
    /// All else follows from the word.
    fn eq(&self, other: &Self) -> bool {
        self.role == other.role && self.original == other.original
    }
}

impl Eq for Token {}

impl Token {
    /// From one word as [`text::words`] gives it.
    pub fn new(word: &str) -> Self {
        let scripts::Romanised { base, expanded, letters, script } = scripts::romanise(word);
        let is_syllabic = script.is_syllabic();
        let is_particle = [PARTICLES, TITLES].iter().any(|words| words.contains(&base.as_str()));
        let role = if is_particle && !is_syllabic {
            Role::Particle
        } else if is_initial(word, script) {
            Role::Initial
        } else {
            Role::Name
        };
        let [expanded, letters] = [expanded, letters].map(|other| Some(other).filter(|other| *other != base));
        let (original, (spellings, groups, is_syllable, spoken)) = (word.into(), Default::default());
        let word = ReadWord { original, base, script, expanded, letters, spellings, groups, is_syllable, spoken };
        Self { role, word: Arc::new(word) }
    }

    /// A name that matches nothing. It replaces unrelated words, so that JOHN PAUL SMITH and JOHN MARK SMITH need only
    /// one comparison with JOHN SMITH.
    pub fn mask() -> Self {
        let (expanded, letters, spellings, groups, is_syllable, spoken) = Default::default();
        let (original, base, script) = (MASK.into(), MASK.into(), Script::Latin);
        let word = ReadWord { original, base, script, expanded, letters, spellings, groups, is_syllable, spoken };
        Self { role: Role::Name, word: Arc::new(word) }
    }

    /// True for [`Token::mask`].
    pub fn is_mask(&self) -> bool {
        self.base == MASK
    }

    /// Computes all that is otherwise computed at first use. For a token that searches share, the time of that first
    /// use would reveal whether somebody has searched for it.
    pub fn precompute(&self) {
        self.sounds();
        self.variant_groups();
        self.is_vietnamese_syllable();
        self.spoken().into_iter().for_each(Self::precompute);
    }

    fn spellings(&self) -> &Spellings {
        self.spellings.get_or_init(|| {
            let base = &self.base;
            let skeleton = key::skeleton(base);
            let other_reading = self.expanded.as_deref().or_else(|| key::behind_article(base));
            let other_skeleton = other_reading.map(key::skeleton).filter(|other| *other != skeleton);
            let wade_giles = (self.script == Script::Han).then(|| wade_giles::of_han(&self.original));
            Spellings { loose: key::loose(base), sounds: OnceLock::new(), skeleton, other_skeleton, wade_giles }
        })
    }

    /// Romanised, marks spelt out.
    pub fn expanded(&self) -> &str {
        self.expanded.as_ref().unwrap_or(&self.base)
    }

    /// Chinese characters as Taiwan's passports write them.
    pub fn wade_giles(&self) -> Option<&str> {
        self.spellings().wade_giles.as_deref()
    }

    /// These Latin letters are another way to write it.
    pub fn is_also_read(&self, letters: &str) -> bool {
        self.expanded() == letters || self.wade_giles() == Some(letters)
    }

    /// The letters that somebody types; typing errors are counted in them.
    pub fn letters(&self) -> &str {
        self.letters.as_ref().unwrap_or(&self.base)
    }

    /// `base` with doubled letters and spelt-out marks reduced.
    pub fn loose(&self) -> &str {
        &self.spellings().loose
    }

    /// `base` as it sounds.
    pub fn sounds(&self) -> &str {
        self.spellings().sounds.get_or_init(|| key::sounds(&self.base))
    }

    /// The consonant skeleton of `base`.
    pub fn skeleton(&self) -> &str {
        &self.spellings().skeleton
    }

    /// The skeleton of the other spelling, where it is another: letters of other scripts that can be read in two ways.
    pub fn other_skeleton(&self) -> Option<&str> {
        self.spellings().other_skeleton.as_deref()
    }

    /// Its skeletons: one, or two where its letters can be read in two ways.
    pub fn skeletons(&self) -> impl Iterator<Item = &str> {
        std::iter::once(self.skeleton()).chain(self.other_skeleton())
    }

    /// The groups of `base` in the table of variants.
    pub fn variant_groups(&self) -> &'static [(u64, u32)] {
        self.groups.get_or_init(|| variants::groups(&self.base))
    }

    /// The word that has the letters which are spoken in this one, where these are others.
    pub fn spoken(&self) -> Option<&Token> {
        self.spoken.get_or_init(|| spoken::of(&self.original).map(|word| Token::new(&word))).as_ref()
    }

    /// It is in our letters, and spelt as a syllable of Vietnamese.
    pub fn is_vietnamese_syllable(&self) -> bool {
        self.script == Script::Latin && *self.is_syllable.get_or_init(|| vietnamese::is_syllable(&self.base))
    }

    /// One letter, which may stand for a name that begins with it: also the E of JOHN E SMITH, a particle like the Y of
    /// ORTEGA Y GASSET.
    pub fn may_be_initial(&self) -> bool {
        self.role == Role::Initial || self.role == Role::Particle && self.base.len() == 1
    }

    /// It stands beside a family name or instead of it.
    pub fn is_customary(&self) -> bool {
        CUSTOMARY.contains(&self.base.as_str())
    }

    /// The Arabic article.
    pub fn is_article(&self) -> bool {
        self.role == Role::Particle && matches!(self.base.as_str(), "AL" | "EL")
    }

    /// The first letter: a byte, 0 for letters outside A to Z.
    pub fn first_letter(&self) -> u8 {
        self.base.bytes().next().filter(u8::is_ascii_uppercase).unwrap_or(0)
    }
}

/// One letter of an alphabet; one ideograph or one syllable is a name.
fn is_initial(word: &str, script: Script) -> bool {
    let syllabic = |letter: char| matches!(u32::from(letter), 0x3040..=0x31ff | 0xa000..=0xa4cf);
    if word.is_ascii() {
        return word.len() == 1;
    }
    let mut letters = word.nfd().filter(|letter| !is_combining_mark(*letter));
    match (letters.next(), letters.next()) {
        (Some(letter), None) => !script.is_syllabic() && !syllabic(letter),
        _ => false,
    }
}

/// Written or left out at will; not counted as names unless there is nothing else.
const PARTICLES: &[&str] = &[
    "AL", "EL", "BIN", "IBN", "BINT", "BINTI", "BINTE", "BTE", "BTI", "DE", "DEL", "DELLA", "DI", "DA", "DAS", "DOS",
    "DU", "DES", "LA", "LAS", "LOS", "VAN", "VON", "DER", "DEN", "TEN", "TER", "ZU", "ZUM", "ZUR", "AF", "AV",
];

/// Particles too, also where they stand last: passenger lists have SMITH EMMA MISS.
const TITLES: &[&str] = &["JR", "SR", "II", "III", "MR", "MRS", "MS", "MISS", "MSTR", "MX", "DR", "PROF"];

/// Particles between two names, as in ORTEGA Y GASSET; elsewhere initials, or a name: BT GROUP. Letters for the son or daughter of
/// somebody are particles only where they are written with a stroke: MUTHU A/L RAJAN, but JOHN A P SMITH.
const BETWEEN_NAMES: &[&[&str]] = &[&["Y"], &["E"], &["BT"], &["A", "L"], &["A", "P"], &["S", "O"], &["D", "O"]];

/// Sikhs, and women of Pakistan and Bengal, bear one of them beside a family name or instead of it: none contradicts another name.
pub const CUSTOMARY: [&str; 6] = ["SINGH", "KAUR", "BEGUM", "BIBI", "KHATUN", "KHATOON"];

/// The tokens of one name. What stands for a name that is not known is left out; when nothing but particles and initials is
/// there, they are the name.
pub fn tokens<'a>(texts: impl IntoIterator<Item = &'a str>) -> Vec<Token> {
    let texts: Vec<&str> = texts.into_iter().collect();
    tokens_of(&texts)
}

/// [`tokens`] of a slice.
pub fn tokens_of(texts: &[&str]) -> Vec<Token> {
    let mut words: Vec<String> = texts.iter().flat_map(|text| text::words(text)).take(TOKENS_MAX).collect();
    written::leave_out_placeholders(&mut words);
    let mut tokens: Vec<Token> = Vec::new();
    for word in &words {
        if let Some(rest) = article(word) {
            tokens.extend(["AL", rest].map(Token::new));
        } else if let Some((surname, given)) = cjk::parts(word).filter(|_| is_alone(word, &words)) {
            tokens.extend([surname, given].map(Token::new));
        } else {
            tokens.push(Token::new(word));
        }
    }
    tokens.truncate(TOKENS_MAX);
    // What nothing follows introduces nothing: DAS and VAN are names of Bengal and Vietnam.
    if let Some(last) =
        tokens.last_mut().filter(|last| last.role == Role::Particle && !TITLES.contains(&last.base.as_str()))
    {
        last.role = Role::Name;
    }
    let has_stroke = |letters: &[&str]| {
        let sign = letters.join("/");
        texts.iter().flat_map(|text| text.split_whitespace()).any(|word| word.eq_ignore_ascii_case(&sign))
    };
    for letters in BETWEEN_NAMES {
        for at in 1..tokens.len().saturating_sub(letters.len()) {
            let run = at..at + letters.len();
            let is_between_names = [at - 1, run.end].iter().all(|beside| tokens[*beside].role == Role::Name);
            if is_between_names
                && tokens[run.clone()].iter().map(|token| &*token.original).eq(letters.iter().copied())
                && (letters.len() == 1 || has_stroke(letters))
            {
                tokens[run].iter_mut().for_each(|letter| letter.role = Role::Particle);
            }
        }
    }
    if !tokens.iter().any(|token| token.role == Role::Name) {
        for token in &mut tokens {
            token.role = Role::Name;
        }
    }
    tokens
}

/// No other word is written in its script: it is then a whole name without spaces, and not a part of one.
fn is_alone(word: &str, words: &[String]) -> bool {
    let script = Script::of(word);
    words.iter().filter(|other| Script::of(other) == script).count() == 1
}

/// What follows the Arabic article when it is written as one word with its name.
fn article(word: &str) -> Option<&str> {
    word.strip_prefix("ال").filter(|rest| rest.chars().count() >= 3 && !rest.starts_with("له"))
}

/// Tokens that identify, in order.
pub fn effective(tokens: &[Token]) -> impl Iterator<Item = &Token> {
    tokens.iter().filter(|token| token.role == Role::Name)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn roles(name: &str) -> Vec<(String, Role)> {
        tokens([name]).into_iter().map(|token| (token.base.clone(), token.role)).collect()
    }

    #[test]
    fn tokens_know_their_roles() {
        assert_eq!(
            roles("J. van der Berg"),
            [
                ("J".into(), Role::Initial),
                ("VAN".into(), Role::Particle),
                ("DER".into(), Role::Particle),
                ("BERG".into(), Role::Name)
            ]
        );
        assert_eq!(roles("Amit Das")[1], ("DAS".into(), Role::Name));
        assert_eq!(roles("Tran Thi Van")[2], ("VAN".into(), Role::Name));
        assert_eq!(roles("Martin Jr")[1], ("JR".into(), Role::Particle));
        assert_eq!(roles("Smith Emma Miss")[2], ("MISS".into(), Role::Particle));
        assert_eq!(roles("Jose Ortega y Gasset")[2], ("Y".into(), Role::Particle));
        for (name, at) in [("Muthu A/L Rajan", 1), ("Muthu A/L Rajan", 2), ("Siti Bte Ahmad", 1), ("Siti Bt Ahmad", 1)]
        {
            assert_eq!(roles(name)[at].1, Role::Particle, "{name}");
        }
        assert_eq!(roles("BT Group")[0].1, Role::Name);
        for (name, at) in
            [("E. Smith", 0), ("Smith Y.", 1), ("J. E. Smith", 1), ("Ana E. de la Cruz", 1), ("John A P Smith", 1)]
        {
            assert_eq!(roles(name)[at].1, Role::Initial, "{name}");
        }
        assert_eq!(roles("FNU MUSTERMANN"), [("MUSTERMANN".into(), Role::Name)]);
        assert_eq!(roles("Bin"), [("BIN".into(), Role::Name)], "a particle alone is the name");
        assert_eq!(roles("E"), [("E".into(), Role::Name)]);
        assert_eq!(roles("Li Eo"), [("LI".into(), Role::Name), ("EO".into(), Role::Name)]);
        assert!(roles("FNU LNU").is_empty());
    }

    #[test]
    fn a_name_meets_itself_across_scripts_in_its_class() {
        for (latin, other) in [
            ("Mohamed", "محمد"),
            ("Hassan", "حسن"),
            ("Shcherbakov", "Щербаков"),
            ("Papadopoulos", "Παπαδόπουλος"),
            ("Walid", "وليد"),
            ("Shalom", "שלום"),
        ] {
            let (a, b) = (Token::new(&latin.to_uppercase()), Token::new(&text::words(other)[0]));
            assert_eq!(a.skeleton(), b.skeleton(), "{latin} {} and {other} {}", a.skeleton(), b.skeleton());
        }
        let article = tokens(["الحسن"]);
        assert_eq!(article.len(), 2);
        assert_eq!(article[1].skeleton(), Token::new("HASSAN").skeleton());
    }

    #[test]
    fn a_very_long_name_is_cut() {
        assert_eq!(tokens(["a b c d e f g h i j k l m n o"]).len(), TOKENS_MAX);
    }
}
