//! Finds names in text: several aliases in one field, and an alias that a remark introduces.

/// These introduce a name of the subject anywhere in a remark.
const LABELS: [&str; 5] = ["original script", "in arabic", "under name", "under the name", "under the name of"];
/// Within a sentence, these often follow the name of somebody else. So they count only at its start.
const OPENING_LABELS: [&str; 14] = [
    "aka",
    "a.k.a",
    "f.k.a",
    "also known as",
    "formerly known as",
    "previously known as",
    "previously listed as",
    "previous name",
    "previous name(s",
    "former name",
    "birth name",
    "maiden name",
    "nom de guerre",
    "also spelt",
];
const LABEL_WORDS_MAX: usize = 4;
const NAME_WORDS_MAX: usize = 10;
const PARTICLES: [&str; 12] = ["al", "el", "ul", "bin", "ben", "ibn", "de", "da", "van", "von", "der", "of"];

/// The names in "A; B", "a) A b) B" or "A B, C D". A comma may belong to a name, so that text also counts as a whole.
pub(super) fn listed(text: &str) -> Vec<String> {
    let is_enumerator = |word: &&str| matches!(word.trim_start_matches('(').as_bytes(), [b'a'..=b'z', b')']);
    let mut names = Vec::new();
    for part in text.split([';', '|', '\n']) {
        let words: Vec<_> = part.split_whitespace().collect();
        for name in words.split(is_enumerator).map(|words| words.join(" ")) {
            let name = name.trim_end_matches(',');
            let pieces = name.split(", ").filter(|piece| piece.contains(' ') && piece.len() < name.len());
            names.extend([name].into_iter().chain(pieces).map(str::to_owned));
        }
    }
    names
}

/// The names that follow a label such as "original script:" or "issued under name".
pub(super) fn in_remark(text: &str) -> Vec<String> {
    let words: Vec<_> = text.split_whitespace().collect();
    let lower: Vec<_> =
        words.iter().map(|word| word.trim_matches(|next: char| !next.is_alphanumeric()).to_lowercase()).collect();
    let mut names = Vec::new();
    for start in 0..words.len() {
        let is_opening = start == 0 || words[start - 1].ends_with(['.', ';']);
        let labels = LABELS.iter().chain(OPENING_LABELS.iter().filter(|_| is_opening));
        let found = labels.filter_map(|label| {
            let mut rest = lower[start..].iter().take(LABEL_WORDS_MAX);
            label.split(' ').try_fold(0, |count, word| (rest.next()? == word).then_some(count + 1))
        });
        names.extend(found.max().map(|count| leading_name(&words[start + count..])));
    }
    names
}

/// A name ends at punctuation, at a word in lower case, or where the next sentence starts.
fn leading_name(words: &[&str]) -> String {
    let mut name = Vec::new();
    for word in words.iter().take(NAME_WORDS_MAX) {
        let is_particle = PARTICLES.contains(&word.split('-').next().unwrap_or_default());
        let is_next_sentence = !name.is_empty() && (*word == "The" || word.starts_with(['(', '[']));
        if word.starts_with(char::is_lowercase) && !is_particle || is_next_sentence {
            break;
        }
        name.push(word.trim_matches(['.', ',', ';', ':', '(', ')', '"', '“', '”']));
        let is_initial = word.chars().count() == 2;
        if word.ends_with([',', ';', ')', '،']) || word.ends_with('.') && !is_initial {
            break;
        }
    }
    name.join(" ")
}
