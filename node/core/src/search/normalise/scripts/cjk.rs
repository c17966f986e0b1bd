//! Chinese, Japanese and Korean names: one syllable per character, and often a full name without spaces.

use std::sync::LazyLock;

use foldhash::HashMap;
use pinyin::ToPinyin;

use super::Script;

/// Characters by their Cantonese reading, one reading a line; made by `examples/cantonese.rs`.
const CANTONESE: &str = include_str!("../../../../data/cantonese.txt");

static CANTONESE_READINGS: LazyLock<HashMap<char, &str>> = LazyLock::new(|| {
    let lines = CANTONESE.lines().filter_map(|line| line.split_once(' '));
    lines.flat_map(|(reading, characters)| characters.chars().map(move |character| (character, reading))).collect()
});

/// Pinyin without tones, character by character; the other reading is Cantonese, as Hong Kong writes names. What has no reading
/// stays.
pub(crate) fn han(word: &str) -> (String, String) {
    if let Some((_, mandarin, cantonese)) =
        HAN_SURNAMES.iter().find(|(surnames, ..)| surnames.split(' ').any(|surname| surname == word))
    {
        return ((*mandarin).to_owned(), (*cantonese).to_owned());
    }
    let (mut mandarin, mut cantonese) = (String::new(), String::new());
    for character in word.chars() {
        let before = mandarin.len();
        mandarin.push_str(&pinyin(character));
        cantonese.push_str(CANTONESE_READINGS.get(&character).copied().unwrap_or(&mandarin[before..]));
    }
    (mandarin, cantonese)
}

/// Without its tone; a character that has no reading stays.
pub(crate) fn pinyin(character: char) -> String {
    character.to_pinyin().map_or(character.into(), |reading| reading.plain().replace('ü', "u").to_ascii_uppercase())
}

/// Every syllable of pinyin, many times.
pub(crate) fn pinyin_syllables() -> impl Iterator<Item = String> {
    CANTONESE_READINGS.keys().map(|character| pinyin(*character))
}

/// Surnames that are read otherwise than the same character elsewhere, or that Hong Kong spells in a way of their own: in
/// Mandarin and in Cantonese.
const HAN_SURNAMES: &[(&str, &str, &str)] = &[
    ("单 單", "SHAN", "SIN"),
    ("曾", "ZENG", "TSANG"),
    ("仇", "QIU", "KAU"),
    ("解", "XIE", "HAI"),
    ("任", "REN", "YAM"),
    ("朴", "PIAO", "POK"),
    ("查", "ZHA", "CHA"),
    ("盖 蓋", "GE", "KOI"),
    ("区 區", "OU", "AU"),
    ("翟", "ZHAI", "CHAK"),
    ("覃", "QIN", "TAM"),
    ("乐 樂", "YUE", "LOK"),
    ("尉迟 尉遲", "YUCHI", "WAICHI"),
    ("长孙 長孫", "ZHANGSUN", "CHEUNGSUEN"),
    ("繁", "PO", "PO"),
    ("冼", "XIAN", "SIN"),
    ("李", "LI", "LEE"),
    ("罗 羅", "LUO", "LAW"),
    ("谢 謝", "XIE", "TSE"),
    ("徐", "XU", "TSUI"),
    ("崔", "CUI", "TSUI"),
    ("曹", "CAO", "TSO"),
    ("周", "ZHOU", "CHOW"),
    ("顾 顧", "GU", "KOO"),
    ("古", "GU", "KOO"),
];

/// The four hundred or so commonest surnames of China, the traditional forms of those that have another, and those of Korea.
const SURNAMES: &str = "\
    王李张刘陈杨黄赵吴周徐孙马朱胡郭何林高罗郑梁谢宋唐许邓韩冯曹彭曾肖萧田董潘袁蔡蒋余于杜叶程魏苏吕丁任卢姚沈钟姜崔谭陆范汪廖石金韦贾夏付傅方邹熊白孟秦\
    邱侯江尹薛闫阎段雷龙黎史陶贺毛郝顾龚邵万覃武钱戴严莫孔常汤赖康易乔文施洪辛柯庄向温樊兰殷牛葛伍倪俞章鲁聂齐邢安颜岳翟詹申欧耿关焦左柳甘祝包宁尚符舒阮\
    纪梅童凌毕单季裴霍涂成苗谷盛曲翁冉骆蓝路游靳管柴蒙鲍华喻祁蒲房滕屈饶解牟艾尤阳时穆农司卓古吉缪简车项连芦麦褚娄窦戚岑景党宫费卜冷晏席卫米柏宗瞿桂全佟\
    应臧闵苟邬边卞姬师和仇栾隋商刁沙荣巫寇桑郎甄丛仲虞敖巩明佘池查麻苑迟邝官封谈匡鞠惠荆乐冀郁胥南班储原栗燕楚鄢劳谌奚皮粟冼蔺楼盘满闻位厉伊仝区郜海阚花\
    权强帅屠豆朴盖练廉禹井祖漆巴丰支卿国狄平计索宣晋相初门云容敬来扈晁芮都普阙浦戈伏鹿薄邸雍辜羊乌母裘亓修邰赫杭况那宿鲜印逯隆茹诸战慕危玉银亢嵇公哈湛丘庞代\
    張劉陳楊黃趙吳孫馬羅鄭謝許鄧韓馮蕭蔣葉蘇呂盧鍾譚陸韋賈鄒閻龍賀顧龔萬錢嚴湯賴喬莊溫蘭魯聶齊顏歐關寧紀畢單駱藍鮑華饒陽時農繆簡車項連蘆麥婁竇黨宮費衛應\
    閔鄔邊師欒榮叢鞏遲鄺談荊樂儲勞諶藺樓盤滿聞厲區闞權強帥蓋練豐國計晉門雲來闕烏況鮮諸戰銀龐閆鐘塗遊\
    가간갈감강견경계고공곽구국권금기길김나남노단담당도돈동두라량려로류리림마맹명모목묵문민박반방배백범변복봉부빈빙사상서석선설성소손송순승시신심안양어엄여\
    연염예오옥온옹왕용우원위유육윤은음이인임장전정제조좌주지진차창채천최추탁태판팽편평표피하한함허현형호홍화황";

/// This one character or syllable is a surname that many bear.
pub fn is_surname(word: &str) -> bool {
    word.chars().count() == 1 && !word.is_ascii() && SURNAMES.contains(word)
}

/// Surnames of two characters.
const HAN_LONG_SURNAMES: &[&str] = &[
    "欧阳", "歐陽", "司马", "司馬", "上官", "诸葛", "諸葛", "司徒", "夏侯", "皇甫", "尉迟", "尉遲", "公孙", "公孫",
    "慕容", "令狐", "长孙", "長孫", "宇文", "司空", "东方", "東方", "南宫", "南宮", "端木", "百里", "呼延", "赫连",
    "赫連", "澹台", "申屠", "淳于", "闻人", "聞人", "钟离", "鍾離", "濮阳", "濮陽",
];

/// Of a whole Korean name.
const HANGUL_SYLLABLES_MAX: usize = 5;

/// Surname and given name of a whole name written as one word: two to four characters, or two to five Korean syllables.
pub(crate) fn parts(word: &str) -> Option<(&str, &str)> {
    let (long, most) = match Script::of(word) {
        Script::Hangul => (HANGUL_LONG_SURNAMES, HANGUL_SYLLABLES_MAX),
        Script::Han => (HAN_LONG_SURNAMES, 4),
        _ => return None,
    };
    if !(2..=most).contains(&word.chars().count()) {
        return None;
    }
    let surname = match long.iter().find(|surname| word.starts_with(**surname) && word != **surname) {
        Some(surname) => surname.len(),
        None => word.chars().next()?.len_utf8(),
    };
    Some(word.split_at(surname))
}

/// The places of a Korean syllable's initial, vowel and final among their like, in the order of Unicode.
fn jamo(character: char) -> Option<[usize; 3]> {
    let syllable = u32::from(character).checked_sub(0xac00)? as usize;
    (syllable < 19 * 21 * 28).then_some([syllable / (21 * 28), syllable / 28 % 21, syllable % 28])
}

/// How a syllable is heard to end.
const FINALS: [&str; 28] = [
    "", "K", "K", "K", "N", "N", "N", "T", "L", "K", "M", "L", "L", "L", "P", "L", "M", "P", "P", "T", "T", "NG", "T",
    "T", "K", "T", "P", "T",
];

/// `latin` is one of the ways to write `hangul`. Passports choose syllable by syllable, among the Revised Romanisation, that of McCune and Reischauer and
/// what looks English: SEOHYEON, SUHYUN and SEOHYUN.
pub fn is_spelling_of(hangul: &str, latin: &str) -> bool {
    const INITIALS: [&str; 19] = [
        "G K", "KK GG K", "N", "D T", "TT DD T", "R L", "M", "B P", "PP BB P", "S SH", "SS S", "", "J CH", "JJ TCH J",
        "CH", "K", "T", "P", "H",
    ];
    const VOWELS: [&str; 21] = [
        "A AH",
        "AE AI AY",
        "YA",
        "YAE",
        "EO U O OU UH",
        "E AE",
        "YEO YU YO YOU YUH",
        "YE AE",
        "O OH",
        "WA",
        "WAE",
        "OE OI",
        "YO",
        "U OO OU WOO WU",
        "WO WEO",
        "WE",
        "WI WEE",
        "YU YOO YOU",
        "EU U",
        "UI EUI EE I",
        "I EE YI",
    ];
    /// `latin` is one spelling of each of the letters.
    fn spells(mut letters: impl Iterator<Item = &'static str> + Clone, latin: &str) -> bool {
        let Some(spellings) = letters.next() else { return latin.is_empty() };
        spellings
            .split(' ')
            .filter_map(|spelling| latin.strip_prefix(spelling))
            .any(|rest| spells(letters.clone(), rest))
    }
    let letters = hangul.chars().filter_map(jamo);
    let letters = letters.flat_map(|[initial, vowel, last]| [INITIALS[initial], VOWELS[vowel], FINALS[last]]);
    let syllables = hangul.chars().try_fold(0, |count, character| jamo(character).map(|_| count + 1));
    syllables.is_some_and(|count| (1..=HANGUL_SYLLABLES_MAX).contains(&count)) && spells(letters, latin)
}

/// Revised Romanisation, syllable by syllable; the other reading spells given names as most passports do.
pub(crate) fn hangul(word: &str) -> (String, String) {
    const INITIALS: [&str; 19] =
        ["G", "KK", "N", "D", "TT", "R", "M", "B", "PP", "S", "SS", "", "J", "JJ", "CH", "K", "T", "P", "H"];
    const USUAL_INITIALS: [&str; 19] =
        ["K", "KK", "N", "D", "TT", "L", "M", "B", "PP", "S", "SS", "", "J", "JJ", "CH", "K", "T", "P", "H"];
    const VOWELS: [&str; 21] = [
        "A", "AE", "YA", "YAE", "EO", "E", "YEO", "YE", "O", "WA", "WAE", "OE", "YO", "U", "WO", "WE", "WI", "YU",
        "EU", "UI", "I",
    ];
    const USUAL_VOWELS: [&str; 21] = [
        "A", "AE", "YA", "YAE", "U", "E", "YU", "YE", "O", "WA", "WAE", "OI", "YO", "U", "WO", "WE", "WI", "YU", "EU",
        "EE", "I",
    ];
    let (mut base, mut expanded) = (String::new(), String::new());
    let usual = HANGUL_SURNAMES.iter().find(|(surname, _)| *surname == word).map(|(_, usual)| *usual);
    for character in word.chars() {
        match jamo(character) {
            Some([initial, vowel, last]) => {
                base.extend([INITIALS[initial], VOWELS[vowel], FINALS[last]]);
                let usual = if character == '우' { "WOO" } else { USUAL_VOWELS[vowel] };
                expanded.extend([USUAL_INITIALS[initial], usual, FINALS[last]]);
            }
            None => {
                base.push(character);
                expanded.push(character);
            }
        }
    }
    (base, usual.map_or(expanded, str::to_owned))
}

/// Surnames with the Latin spelling that passports usually carry, which is seldom the Revised Romanisation.
const HANGUL_SURNAMES: &[(&str, &str)] = &[
    ("김", "KIM"),
    ("이", "LEE"),
    ("리", "LEE"),
    ("박", "PARK"),
    ("최", "CHOI"),
    ("정", "JUNG"),
    ("강", "KANG"),
    ("조", "CHO"),
    ("윤", "YOON"),
    ("임", "LIM"),
    ("오", "OH"),
    ("신", "SHIN"),
    ("권", "KWON"),
    ("안", "AHN"),
    ("유", "YOO"),
    ("류", "RYU"),
    ("전", "JUN"),
    ("고", "KO"),
    ("문", "MOON"),
    ("백", "PAIK"),
    ("허", "HUR"),
    ("심", "SHIM"),
    ("노", "ROH"),
    ("곽", "KWAK"),
    ("성", "SUNG"),
    ("주", "JOO"),
    ("우", "WOO"),
    ("구", "KU"),
    ("장", "CHANG"),
    ("어", "UH"),
    ("서", "SUH"),
    ("나", "RA"),
];

/// Surnames of two syllables.
const HANGUL_LONG_SURNAMES: &[&str] = &["남궁", "황보", "제갈", "사공", "선우", "서문", "독고"];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn han_is_read_in_mandarin_and_in_cantonese() {
        for (word, mandarin, cantonese) in [
            ("王", "WANG", "WONG"),
            ("吕", "LU", "LUI"),
            ("吳", "WU", "NG"),
            ("曾", "ZENG", "TSANG"),
            ("乐", "YUE", "LOK"),
            ("乐怡", "LEYI", "LOKYEE"),
            ("孫", "SUN", "SUEN"),
            ("小明", "XIAOMING", "SIUMING"),
            ("大文", "DAWEN", "TAIMAN"),
            ("嘉欣", "JIAXIN", "KAYAN"),
            ("子軒", "ZIXUAN", "TSZHIN"),
            ("志強", "ZHIQIANG", "CHIKEUNG"),
            ("欧阳", "OUYANG", "AUYEUNG"),
        ] {
            assert_eq!(han(word), (mandarin.into(), cantonese.into()), "{word}");
        }
    }

    #[test]
    fn hangul_has_many_spellings_and_other_names_are_none() {
        for latin in ["SEOHYEON", "SUHYUN", "SEOHYUN", "SOHYON"] {
            assert!(is_spelling_of("서현", latin), "{latin}");
        }
        for (hangul, latin) in [("서현", "SAHYUN"), ("서현", "SEOHYUNG"), ("서현", "SEO"), ("서X", "SEO"), ("", "")]
        {
            assert!(!is_spelling_of(hangul, latin), "{hangul} {latin}");
        }
    }

    #[test]
    fn a_whole_name_is_divided_after_the_surname() {
        assert_eq!(parts("王小明"), Some(("王", "小明")));
        assert_eq!(parts("申屠敏"), Some(("申屠", "敏")));
        assert_eq!(parts("欧阳修"), Some(("欧阳", "修")));
        assert_eq!(parts("김민준"), Some(("김", "민준")));
        assert_eq!(parts("남궁민수"), Some(("남궁", "민수")));
        assert_eq!(parts("王"), None);
        assert_eq!(parts("WANG"), None);
    }
}
