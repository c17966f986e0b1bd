//! Thai, which does not write its letters in spoken order and omits its most common vowels.
//!
//! There are two readings: the Royal Thai General System of Transcription, and the spelling in most passports, which
//! distinguishes more letters. ณัฐพล is NATTHAPHON and NATTAPOL.

/// The letters of Thai, without its digits.
const LETTERS: std::ops::RangeInclusive<char> = 'ก'..='๎';
/// Silences the letter that it stands on.
const SILENT: char = '์';

/// The word in Latin capitals, and its other reading; `None` when a letter is not Thai.
pub(crate) fn romanise(word: &str) -> Option<(String, String)> {
    let letters = in_order(word)?;
    Some((spell(&letters, false), spell(&letters, true))).filter(|(latin, _)| !latin.is_empty())
}

fn is_consonant(letter: char) -> bool {
    letter <= 'ฮ'
}

/// The letters that are heard, each vowel behind its consonant, without tones.
fn in_order(word: &str) -> Option<Vec<char>> {
    let mut letters: Vec<char> = Vec::with_capacity(word.len());
    let mut vowel_before = None;
    for letter in word.chars() {
        match (letters.as_slice(), letter) {
            _ if !LETTERS.contains(&letter) => return None,
            (_, SILENT) => silence(&mut letters),
            (_, '็'..='๎') if letter != 'ํ' => {}
            (_, 'เ'..='ไ') => vowel_before = Some(letter),
            // KRIT.
            (_, 'ฤ') => letters.extend(['ร', 'ิ']),
            // WAN.
            ([.., 'ร'], 'ร') => *letters.last_mut()? = 'ั',
            // KHANITTHA, SOMMAI.
            ([.., 'ษ'], 'ฐ') | ([.., 'ห'], 'ง' | 'ญ' | 'น' | 'ม' | 'ย' | 'ร' | 'ล' | 'ว') => {
                *letters.last_mut()? = letter;
            }
            // THAI, THAWATCHAWIN, CHAT.
            ([.., 'ไ'], 'ย') | ([.., 'ช'], 'ช') | ([.., 'า' | 'โ', 'ต'], 'ิ' | 'ุ') => {}
            _ => letters.push(letter),
        }
        if is_consonant(letter) {
            letters.extend(vowel_before.take());
        }
    }
    // PHAT, BUT, YUT.
    if let [.., vowel, stop, last] = letters[..]
        && !is_consonant(vowel)
        && matches!((vowel, stop, last), ('ั', _, 'ร') | (_, 'ต' | 'ท' | 'ช', 'ร') | (_, 'ท', 'ธ'))
    {
        letters.pop();
    }
    let is_bare = |letters: &[char], at: usize| {
        letters.get(at).copied().is_some_and(is_consonant) && letters.get(at + 1).copied().is_none_or(is_consonant)
    };
    for at in 1..letters.len() {
        match letters[at] {
            // DUANG.
            'ว' if (at - 1..=at + 1).all(|at| is_bare(&letters, at)) => letters[at] = 'ู',
            // THONG.
            'อ' if is_consonant(letters[at - 1]) && is_bare(&letters, at) => letters[at] = 'โ',
            _ => {}
        }
    }
    Some(letters)
}

/// Takes off a silent letter with its vowel, and the one before it where the syllable has ended already: จันทร์ is CHAN.
fn silence(letters: &mut Vec<char>) {
    if letters.last().is_some_and(|last| !is_consonant(*last)) {
        letters.pop();
    }
    letters.pop();
    if let [.., vowel, end, last] = letters[..]
        && !is_consonant(vowel)
        && is_consonant(end)
        && is_consonant(last)
        && (vowel == 'ั' || matches!((end, last), (_, 'ต' | 'ท' | 'ษ') | ('ญ', 'จ')))
    {
        letters.pop();
    }
}

fn spell(letters: &[char], is_usual: bool) -> String {
    let mut latin = String::with_capacity(letters.len() * 2);
    let mut at = 0;
    while at < letters.len() {
        let run = letters[at..].iter().take_while(|letter| is_consonant(**letter)).count();
        if run == 0 {
            latin.push_str(vowel(letters[at]));
            at += 1;
            continue;
        }
        let is_end = at + run == letters.len();
        // Consonants without a vowel: one may end the syllable before them, two are one with an O, and what is left has an A.
        let (bare, own) = letters[at..at + run].split_at(run - usize::from(!is_end));
        let before = at.checked_sub(1).map(|before| letters[before]);
        let begins_another = run > 1 && bare.first().is_some_and(|first| "จชรลศษส".contains(*first));
        let ends_syllable = !bare.is_empty()
            && !begins_another
            && !matches!(before, None | Some('ะ' | 'ไ' | 'ใ'))
            && (before == Some('ั') || !is_end || bare.len() % 2 == 1);
        let (last, rest) = bare.split_at(usize::from(ends_syllable));
        last.iter().for_each(|letter| latin.push_str(end(*letter, is_usual)));
        let (open, closed) = rest.split_at(rest.len() % 2);
        for letter in open {
            latin.push_str(begin(*letter, is_usual));
            // CHALIDA, but PRIYA.
            if !(closed.is_empty() && matches!(own, ['ร' | 'ล']) && "กขคตปผพศ".contains(*letter)) {
                latin.push('A');
            }
        }
        for (count, pair) in closed.chunks(2).enumerate() {
            let is_last = is_end && count * 2 + 2 == closed.len();
            let ending = match pair[1] {
                // WORAWUT, but PORNTIP.
                'ร' if !is_last && !"กธพ".contains(pair[0]) => "RA",
                'ร' if is_usual => "RN",
                letter => end(letter, is_usual),
            };
            latin.extend([begin(pair[0], is_usual), "O", ending]);
        }
        // SI or SRI.
        if !(own == ['ร'] && open == ['ศ'] && !is_usual) {
            own.iter().for_each(|letter| latin.push_str(begin(*letter, is_usual)));
        }
        at += run;
    }
    latin
}

fn vowel(letter: char) -> &'static str {
    match letter {
        'ะ' | 'ั' | 'า' => "A",
        'ิ' | 'ี' => "I",
        'ึ' | 'ื' => "UE",
        'ุ' | 'ู' => "U",
        'เ' => "E",
        'แ' => "AE",
        'โ' => "O",
        'ใ' | 'ไ' => "AI",
        // With the A behind it, which is left as it is: DAMRONG.
        'ํ' => "AM",
        _ => "",
    }
}

/// A consonant at the front of a syllable.
fn begin(letter: char, is_usual: bool) -> &'static str {
    let either = |royal, usual| if is_usual { usual } else { royal };
    match letter {
        'ก' => "K",
        'ข'..='ฆ' => "KH",
        'ง' => "NG",
        'จ' => either("CH", "J"),
        'ฉ' | 'ช' | 'ฌ' => "CH",
        'ซ' | 'ศ'..='ส' => "S",
        'ญ' | 'ย' => "Y",
        'ฎ' | 'ด' => "D",
        'ฏ' | 'ต' => "T",
        'ฐ'..='ฒ' | 'ถ'..='ธ' => either("TH", "T"),
        'ณ' | 'น' => "N",
        'บ' => "B",
        'ป' => "P",
        'ผ' | 'พ' | 'ภ' => either("PH", "P"),
        'ฝ' | 'ฟ' => "F",
        'ม' => "M",
        'ร' => "R",
        'ล' | 'ฬ' => "L",
        'ว' => "W",
        'ห' | 'ฮ' => "H",
        _ => "",
    }
}

/// A consonant at the end of a syllable, where fewer are told apart.
fn end(letter: char, is_usual: bool) -> &'static str {
    let either = |royal, usual| if is_usual { usual } else { royal };
    match letter {
        'ก'..='ฆ' => "K",
        'ศ'..='ส' => either("T", "S"),
        'ด' => either("T", "D"),
        'จ'..='ฌ' | 'ฎ'..='ฒ' | 'ต'..='ธ' => "T",
        'ล' | 'ฬ' => either("N", "L"),
        'ญ' | 'ณ' | 'น' | 'ร' => "N",
        'บ' => either("P", "B"),
        'ป'..='ภ' => "P",
        'ย' => "I",
        'ว' => either("O", "W"),
        _ => begin(letter, is_usual),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_read_as_they_are_heard_and_as_they_are_written() {
        for (word, royal, usual) in [
            ("ณัฐพล", "NATPHON", "NATPOL"),
            ("สมชาย", "SOMCHAI", "SOMCHAI"),
            ("ธนากร", "THANAKON", "TANAKORN"),
            ("จันทร์", "CHAN", "JAN"),
            ("ศักดิ์", "SAK", "SAK"),
            ("วรรณ", "WAN", "WAN"),
            ("เทพ", "THEP", "TEP"),
            ("ทอง", "THONG", "TONG"),
            ("ดวง", "DUNG", "DUNG"),
            ("กฤษณา", "KRISANA", "KRISANA"),
        ] {
            assert_eq!(romanise(word), Some((royal.into(), usual.into())), "{word}");
        }
        assert_eq!(romanise("MARTIN"), None);
    }
}
