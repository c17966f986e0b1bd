//! The MRZ of a Russian internal passport. It has one character for each Cyrillic letter, some of them digits, and the
//! fourth digit of the series in its optional data.

const START: &str = "PNRUS";
const LINE: usize = 44;
const WRITTEN: &str = "ABVGDE2JZIQKLMNOPRSTUFHC34WXY9678";
const CYRILLIC: &str = "АБВГДЕЁЖЗИЙКЛМНОПРСТУФХЦЧШЩЪЫЬЭЮЯ";

pub(super) struct InternalPassport {
    pub name: String,
    /// The series and the number; `None` if the second line is damaged.
    pub number: Option<String>,
}

/// `None` for any other document.
pub(super) fn read(mrz: &str) -> Option<InternalPassport> {
    let text = String::from_iter(mrz.chars().filter(char::is_ascii_graphic)).to_ascii_uppercase();
    let (first, second) = text.split_at(text.len().min(LINE));
    let letter = |written| WRITTEN.find(written).and_then(|at| CYRILLIC.chars().nth(at)).unwrap_or(' ');
    let name = first.strip_prefix(START)?.chars().map(letter).collect();
    let number = (second.len() == LINE).then(|| [&second[..3], &second[28..29], &second[3..9]].concat());
    Some(InternalPassport { name, number: number.filter(|it| it.bytes().all(|byte| byte.is_ascii_digit())) })
}
