//! Regression tests for special cases of names and dates that cause false negatives, one test per case.

use super::store::*;
use crate::pb;

/// True when the alert of `name` answers to `asked`; both may have a date of birth.
fn finds(name: &str, born: Option<pb::PartialDate>, asked: &str, asked_born: Option<pb::PartialDate>) -> bool {
    let mut store = Store::new();
    let wanted = store.add(1, person(name, born));
    store.score(wanted, by_name(asked, asked_born)) > 0
}

/// Every pair finds both ways, with a date of birth.
fn same_person(pairs: &[(&str, &str)]) {
    let born = Some(date(1974, 8, 12));
    for (a, b) in pairs {
        assert!(finds(a, born, b, born), "{a} by {b}");
        assert!(finds(b, born, a, born), "{b} by {a}");
    }
}

#[test]
fn a_wrong_digit_anywhere_in_the_date_still_finds() {
    for born in [date(1974, 8, 12), date(2003, 11, 30), date(1989, 10, 9)] {
        let digits = format!("{:04}{:02}{:02}", born.year.unwrap(), born.month.unwrap(), born.day.unwrap());
        for place in 0..8 {
            for digit in '0'..='9' {
                let mut wrong: Vec<char> = digits.chars().collect();
                wrong[place] = digit;
                let wrong: String = wrong.into_iter().collect();
                // What no date can have, such as month 18, is searched as unknown.
                let asked =
                    date(wrong[..4].parse().unwrap(), wrong[4..6].parse().unwrap(), wrong[6..].parse().unwrap());
                assert!(finds("Anna Eriksson", Some(born), "Anna Eriksson", Some(asked)), "{born:?} by {asked:?}");
            }
        }
    }
}

#[test]
fn nicknames_are_the_name() {
    same_person(&[
        ("William Hartley", "Bill Hartley"),
        ("Margaret Hartley", "Peggy Hartley"),
        ("Elizabeth Hartley", "Betty Hartley"),
        ("Robert Hartley", "Bob Hartley"),
        ("Richard Hartley", "Dick Hartley"),
    ]);
    for (name, asked) in [("William Hartley", "Bill Hartley"), ("Bob Hartley", "Robert Hartley")] {
        assert!(finds(name, None, asked, None), "{name} by {asked} without a date");
    }
}

/// An article is taken neither from the name that it is joined with nor from the one that follows it.
#[test]
fn arabic_names_are_found_however_their_articles_are_written() {
    same_person(&[
        ("عبد الرحمن الزهراني", "Abdulrahman Al-Zahrani"),
        ("عبد الرحمن الزهراني", "Abdul Rahman Al Zahrani"),
        ("عبد الله الزهراني", "Abdullah Alzahrani"),
        ("عبد الرحمن عبد الله الدوسري", "Abdulrahman Abdullah Aldosari"),
        ("نصر الله الموسوي", "Nasrallah Almousawi"),
        ("عبد الرحيم خان", "Abdur Rahim Khan"),
        ("عبد السلام", "Abdus Salam"),
        ("اظہر شمس الرشید", "Azhar Shamsur Rashid"),
        ("منير محمد بن حفيظي", "Mounir Mohamed Benhafidi"),
        ("عبد الشكور", "Abdush Shakur"),
        ("محفوظ الظواهري", "Mahfoud Al-Zawahiri"),
        ("عبدالحمید خان", "Abd al-Hamid Khan"),
    ]);
    let year = pb::PartialDate { month: None, day: None, ..date(1974, 8, 12) };
    assert!(finds("أيمن الظواهري", Some(year), "Ayman al-Zawahiri", Some(date(1974, 8, 12))));
    assert!(finds("عبدالحمید خان", None, "Abd al-Hamid Khan", None));
}

#[test]
fn abdul_and_mohammed_are_found_as_documents_abbreviate_them() {
    same_person(&[
        ("Abdul Aziz", "Abd Aziz"),
        ("Abdulrahman Said", "Abd Rahman Said"),
        ("Mohammed Azlan", "Mhd Azlan"),
        ("Muhammad Khan", "MHD KHAN"),
    ]);
    for (a, b) in [("Abdul Rahman Said", "Abd al-Rahman Said"), ("Abdul Rahman Said", "Abd Rahman Said")] {
        assert!(finds(a, None, b, None) && finds(b, None, a, None), "{a} by {b} without a date");
    }
}

#[test]
fn abdul_is_one_name_with_the_next_however_both_are_written() {
    let pairs = [
        ("Abdul Rahman Karimi", "Abdurrahman Karimi"),
        ("Abdul Rahman Farah", "Abdirahman Farah"),
        ("Abdi Rahman Farah", "Abdulrahman Farah"),
        ("Abdus Samad Talukdar", "Abdulsamad Talukdar"),
        ("Abdulrahman Farah", "Cabdiraxmaan Farah"),
        ("Abdulrazak Farah", "Abdirizak Farah"),
    ];
    same_person(&pairs);
    for (a, b) in pairs {
        assert!(finds(a, None, b, None) && finds(b, None, a, None), "{a} by {b} without a date");
    }
    assert!(!finds("Abdullah Hassan", None, "Abdi Ali Hassan", None), "Abdi is a name of its own");
}

#[test]
fn the_second_half_of_a_joined_name_may_be_left_out() {
    let pairs = [
        ("PATEL/JIGNESHKUMAR RAMESHBHAI", "Jignesh Patel"),
        ("Asadullah Karimi", "Asad Karimi"),
        ("Kamaluddin Miah", "Kamal Miah"),
        ("Hansaben Patel", "Hansa Patel"),
        ("Sivakumar Rajan", "Siva Rajan"),
        ("Asadullah Karimi", "Asad Ullah Karimi"),
    ];
    same_person(&pairs);
    for (a, b) in pairs {
        assert!(finds(a, None, b, None) && finds(b, None, a, None), "{a} by {b} without a date");
    }
    same_person(&[("Najeebullah", "Najib Ullah")]);
    assert!(finds("Jigneshkumar Patel", None, "Jignesh Rameshbhai Patel", None));
    for (name, asked) in [("Amanullah Khan", "Amina Khan"), ("Saifuddin Khan", "Saifullah Khan")] {
        assert!(!finds(name, None, asked, None), "{name} by {asked}: more than a half is another");
    }
    let born = Some(date(1974, 8, 12));
    for (name, asked) in [("Najibullah Karimi", "Asadullah Karimi"), ("Najibullah Karimi", "Asad Ullah Karimi")] {
        assert!(!finds(name, born, asked, born), "{name} is not {asked}: the second half alone is the same");
    }
}

#[test]
fn a_particle_agrees_with_no_name() {
    assert!(finds("Rammohandas Gupta", Some(date(1974, 8, 12)), "Ram Mohan Das Gupta", Some(date(1974, 8, 12))));
    assert!(!finds("Piet van Dijk", Some(date(1974, 8, 12)), "Jan van Dijk", Some(date(1974, 8, 12))));
}

#[test]
fn names_whose_vowels_are_written_are_found_by_them() {
    same_person(&[("رویا رحیم‌یار", "Roya Rahimyar"), ("اعجاز جوکھیو", "Ijaz Jokhio")]);
}

#[test]
fn korean_names_are_found_as_passports_spell_them() {
    same_person(&[
        ("최 종광", "Choi Jong-kwang"),
        ("최 정영", "Choi Jung-young"),
        ("신 명섭", "Shin Myung-sup"),
        ("이정희", "Lee Chung-hee"),
    ]);
    let born = Some(date(1974, 8, 12));
    for (name, asked) in [("김정은", "Kim Chong-un"), ("김미란", "Kim Mi-lan")] {
        assert!(finds(name, born, asked, born), "{name} as the North spells it");
    }
}

#[test]
fn one_name_in_other_languages_is_one_name() {
    same_person(&[
        ("George Varga", "Georgios Varga"),
        ("Mary Varga", "Maria Varga"),
        ("Ivan Petrov", "John Petrov"),
        ("Alexander Petrov", "Sasha Petrov"),
    ]);
}

#[test]
fn the_ij_of_dutch_is_a_y() {
    same_person(&[
        ("Jan Meijer", "Jan Meyer"),
        ("Jan Meijer", "Jan Meier"),
        ("Piet van Dijk", "Piet van Dyk"),
        ("Piet van Dijk", "Piet van Dik"),
        ("Kees Kuijpers", "Kees Kuypers"),
        ("Martijn van Ooijen", "Martyn van Ooyen"),
        ("Dmitry Petrov", "Dmitrij Petrov"),
    ]);
    assert!(finds("Jan Meijer", None, "Jan Meyer", None) && finds("Jan Meyer", None, "Jan Meijer", None));
}

#[test]
fn han_without_spaces_meets_pinyin_and_its_own_parts() {
    same_person(&[
        ("王小明", "王 小明"),
        ("王小明", "Wang Xiaoming"),
        ("王小明", "Xiao Ming WANG"),
        ("王小明", "WANG XIAO MING"),
        ("歐陽修文", "Ouyang Xiuwen"),
        ("欧阳修文", "歐陽修文"),
        ("曾志伟", "Zeng Zhiwei"),
        ("张伟", "張偉"),
        ("王伟", "Wong Wei"),
        ("吕伟", "Lyu Wei"),
    ]);
}

#[test]
fn hangul_meets_the_spellings_of_passports() {
    same_person(&[
        ("김민준", "Kim Minjun"),
        ("김민준", "KIM MIN JUN"),
        ("김민준", "김 민준"),
        ("이서연", "Lee Seoyeon"),
        ("박지훈", "Park Ji-hoon"),
        ("최영희", "Choi Younghee"),
    ]);
}

#[test]
fn arabic_hebrew_greek_and_cyrillic_meet_latin() {
    same_person(&[
        ("محمد الحسن", "Mohammed Al-Hassan"),
        ("يوسف حداد", "Youssef Haddad"),
        ("عبد الرحمن سعيد", "Abdulrahman Saeed"),
        ("דוד כהן", "David Cohen"),
        ("יוסף לוי", "Yosef Levi"),
        ("Γεώργιος Παπαδόπουλος", "Giorgos Papadopoulos"),
        ("Ευάγγελος Χατζής", "Evangelos Chatzis"),
        ("Юрий Щербаков", "Yuriy Shcherbakov"),
        ("Дмитрий Журавлёв", "Dmitry Zhuravlev"),
        ("Юрій Гончаренко", "Yurii Honcharenko"),
    ]);
}

#[test]
fn mononyms_and_the_shortest_names_find_and_are_told_apart() {
    let born = Some(date(1990, 3, 4));
    for name in ["Li", "Lu", "Eo", "Ai", "O", "Ng", "Suharto", "王", "김", "Bin"] {
        assert!(finds(name, born, name, born), "{name}");
        assert!(finds(name, born, name, None), "{name} without a date");
        assert!(finds(name, None, name, born), "{name} without a recorded date");
    }
    for (a, b) in [("Li", "Lu"), ("Eo", "Ai"), ("Ng", "Li"), ("O", "E")] {
        assert!(!finds(a, born, b, born), "{a} is not {b}");
    }
    same_person(&[("Ai Eo", "Eo Ai"), ("Li Lu", "Lu Li"), ("Yu Ai", "Ai Yu")]);
}

#[test]
fn a_title_that_an_airline_wrote_onto_a_name_is_no_part_of_it() {
    let born = Some(date(1974, 8, 12));
    let asked_born = [born, None, Some(date(1974, 8, 13))];
    for (name, asked) in [
        ("John Smith", "SMITH/JOHNMR"),
        ("Mary Jones", "JONES/MARYMRS"),
        ("Ali Khan", "KHAN/ALIMSTR"),
        ("Ali Khan", "KHAN/ALIMR"),
        ("Ann Smith", "Smith Annmiss"),
        ("John Smith", "SMITH/JOHNDR"),
        ("Suharto", "SUHARTO/FNUMR"),
    ] {
        assert!(asked_born.iter().all(|asked_born| finds(name, born, asked, *asked_born)), "{name} by {asked}");
    }
    // No title, or taken for one and sought as one word too.
    for name in ["Hassan Omar", "Hassan Elnemr", "Hassan Benamr", "John Williams", "Michael Leandr", "Leandr"] {
        assert!(asked_born.iter().all(|asked_born| finds(name, born, name, *asked_born)), "{name}");
    }
    same_person(&[("Hassan Al-Badr", "HASSAN ALBADR"), ("Musa El-Sadr", "Musa Elsadr"), ("Ali Ben Amr", "Ali Benamr")]);
}

#[test]
fn a_single_name_may_stand_twice_in_forms_that_demand_two() {
    let born = Some(date(1990, 3, 4));
    for (known, asked) in [("Suharto", "SUHARTO/SUHARTO"), ("Suharto Suharto", "Suharto")] {
        for asked_born in [None, Some(date(1990, 3, 5))] {
            assert!(finds(known, born, asked, asked_born), "{known} by {asked}, {asked_born:?}");
        }
    }
    assert!(!finds("Mohamed Hassan", born, "Mohamed Mohamed", born), "another name contradicts");
    let mut store = Store::new();
    let (once, twice) = (store.add(1, person("Mohamed", None)), store.add(2, person("Mohamed Mohamed", None)));
    let query = pb::Query { person: Some(by_name("Mohamed Mohamed", None)), ..Default::default() };
    assert_eq!(store.ids(&query), [twice, once], "whoever is called so comes first");
}

#[test]
fn fnu_lnu_and_xxx_are_no_names() {
    let born = Some(date(1990, 3, 4));
    for asked in ["FNU Suharto", "Suharto LNU", "XXX Suharto", "Suharto XXXX", "UNKNOWN Suharto"] {
        assert!(finds("Suharto", born, asked, born), "{asked}");
        assert!(finds(asked, born, "Suharto", born), "recorded as {asked}");
    }
    assert!(!finds("FNU Suharto", born, "FNU Keller", born), "a filler alone is no agreement");
    for asked in ["Suharto NXX", "Suharto, no given name", "SUHARTO/NOGIVENNAME", "XXXXXXXX Suharto"] {
        assert!(finds("Suharto", None, asked, None), "{asked}");
        assert!(finds(asked, None, "Suharto", None), "recorded as {asked}");
    }
}

#[test]
fn one_word_may_be_three() {
    same_person(&[
        ("Nour El Din Said", "Noureldin Said"),
        ("Abd El Rahman Hassan", "Abdelrahman Hassan"),
        ("Lee Min Ho", "Leeminho"),
        ("Juan de la Cruz", "Juan Delacruz"),
    ]);
}

#[test]
fn all_names_of_somebody_may_be_one_word_and_all_but_the_surname() {
    same_person(&[
        ("Abdul Rahman Mohammed Ali", "ABDULRAHMANMOHAMMEDALI"),
        ("John Paul George Ringo Starr", "STARR/JOHNPAULGEORGERINGO"),
        ("Mohammad Reza Ali Hassan Karimi", "Mohammadrezaalihassan Karimi"),
        ("Maria Jose de la Cruz Santos", "Mariajosedelacruzsantos"),
    ]);
    assert!(finds("John Paul George Ringo Starr", None, "STARR/JOHNPAULGEORGERINGO", None));
}

#[test]
fn particles_and_patronymics_may_come_and_go() {
    same_person(&[
        ("Mohamed al-Hassan", "Mohamed Hassan"),
        ("Khalid bin Walid", "Khalid Walid"),
        ("Khalid ibn Walid", "Khalid bin Walid"),
        ("Maria van der Berg", "Maria Berg"),
        ("Maria van der Berg", "Maria Vanderberg"),
        ("Juan de la Cruz", "Juan Delacruz"),
        ("Иван Петрович Сидоров", "Ivan Sidorov"),
        ("Ivan Petrovich Sidorov", "Sidorov Ivan"),
        ("Anna Maria Eriksson", "Anna Eriksson"),
    ]);
}

#[test]
fn signs_for_the_son_or_daughter_of_somebody_are_no_names() {
    let born = Some(date(1974, 8, 12));
    for (a, b) in [
        ("Siti binti Ahmad", "SITI BTE AHMAD"),
        ("Siti binti Ahmad", "Siti Bt Ahmad"),
        ("Siti binti Ahmad", "Siti Ahmad"),
        ("Muthu A/L Rajan", "Muthu Rajan"),
        ("Muthu a/l Rajan", "MUTHU A L RAJAN"),
        ("Anita A/P Kumar", "Anita Kumar"),
        ("Gopal S/O Raju", "Raju Gopal"),
        ("Mala D/O Raju", "MALA RAJU"),
    ] {
        for asked in [None, Some(date(1974, 8, 13))] {
            assert!(finds(a, born, b, asked) && finds(b, born, a, asked), "{a} by {b}, {asked:?}");
        }
    }
    assert!(finds("Robert Arthur Lee Smith", born, "Robert A L Smith", None), "without a stroke they are initials");
    assert!(!finds("John Brian Charles Smith", born, "John A P Smith", None), "and those of others contradict");
    assert!(!finds("John Smith", born, "BT Smith", None), "nor is BT a sign where no name stands before it");
}

#[test]
fn a_name_is_found_without_a_date_whose_skeleton_is_another_in_its_own_script() {
    for (known, asked) in [("תמר חדד", "Tamar Hadad"), ("Tamar Hadad", "תמר חדד"), ("Song Soo-hoo", "송 수후")]
    {
        let mut store = Store::new();
        let wanted = store.add(1, person(known, None));
        assert!(store.score(wanted, by_name(asked, None)) > 0, "{known} as {asked}");
    }
}

#[test]
fn a_wrong_first_letter_still_finds() {
    same_person(&[
        ("Martin Keller", "Nartin Keller"),
        ("Martin Keller", "Martin Jeller"),
        ("Anna Eriksson", "Hanna Eriksson"),
        ("Omar Haddad", "Imar Haddad"),
    ]);
}

#[test]
fn joined_split_and_initial_parts_find() {
    same_person(&[
        ("Jean Pierre Moreau", "Jeanpierre Moreau"),
        ("Jean-Pierre Moreau", "Jean Moreau"),
        ("Abdul Rahman Said", "Abdulrahman Said"),
        ("Martin Keller", "Martinkeller"),
        ("Martin Keller", "M Keller"),
        ("Anna Maria Keller", "A. M. Keller"),
        ("Seán O'Brien", "Sean O Brien"),
    ]);
}

#[test]
fn names_without_a_date_and_dates_with_one_name_find() {
    let born = Some(date(1974, 8, 12));
    let year = Some(pb::PartialDate { year: Some(1974), ..Default::default() });
    for (recorded, asked) in [(born, None), (None, born), (None, None), (born, year), (year, born), (year, year)] {
        assert!(finds("Anna Eriksson", recorded, "Anna Eriksson", asked), "{recorded:?} {asked:?}");
    }
    assert!(finds("Anna Eriksson", born, "Anna", born));
    assert!(finds("Anna Eriksson", born, "Eriksson", born));
    assert!(finds("Eriksson", born, "Anna Eriksson", born));
}

#[test]
fn a_name_whose_nicknames_sound_like_its_neighbour_finds_itself() {
    let born = Some(date(1985, 11, 24));
    for name in ["Robert Bell", "Zheng Jianguo", "Bell Robert"] {
        assert!(finds(name, born, name, born), "{name}");
        assert!(finds(name, born, name, None), "{name} without a date");
    }
}

#[test]
fn a_given_name_of_two_signs_finds_without_its_surname() {
    let born = Some(date(1989, 2, 24));
    for (name, asked) in [("曹 勇伟", "勇伟"), ("王 杰鹏", "杰鹏"), ("양 동호", "동호")] {
        assert!(finds(name, born, asked, born), "{name} by {asked}");
    }
}

#[test]
fn letters_that_persian_and_urdu_sound_otherwise_meet_their_latin_spellings() {
    same_person(&[
        ("ثاقب خان", "Saqib Khan"),
        ("ثمینہ ملک", "Samina Malik"),
        ("محمدرضا موسوی", "Mohammad Reza Mousavi"),
        ("سعدیہ الدین", "Sadia Uddin"),
        ("صائمہ فضل‌الدین", "Saima Fazluddin"),
        ("آصف حفیظ‌الرحمٰن", "Asif Hafizur-Rahman"),
    ]);
}

#[test]
fn a_letter_of_another_script_is_one_letter() {
    let born = Some(date(1970, 3, 20));
    for (recorded, asked) in [("वेंकटेश कौर", "वेंकठटेश कौर"), ("राहुल अय्यर", "राहुल अरय्यर"), ("سعيد سعيدي", "شسعيد سعيدي")]
    {
        assert!(finds(recorded, born, asked, born), "{asked} for {recorded}");
    }
    assert!(!finds("미희", born, "미나", born), "another syllable is another name");
}

#[test]
fn a_surname_is_heard_in_the_spelling_of_another_language() {
    same_person(&[
        ("Khaled Al-Shami", "Khaled Elshamy"),
        ("Rachid Hijazi", "Rasheed Hegazy"),
        ("Nabil Shaheen", "Nabil Chahine"),
        ("Saleh Najjar", "Saleh Naggar"),
        ("Hesham Darwich", "هشام درويش"),
        ("Tariq Awadh", "طارق عوض"),
        ("Nadav Haddad", "נדב חדד"),
        ("Nir Weizman", "Nir Vaitzman"),
        ("Хвойне Колев", "Hvoyne Kolev"),
        ("Цветко Илић", "Cvetko Ilic"),
        ("Herman Havryliuk", "Герман Гаврилюк"),
        ("林志賢", "Lin Chih-hsien"),
        ("Ali Jama", "Cali Jaamac"),
        ("Siobhán Ní Dhomhnaill", "Siobhan O'Donnell"),
        ("Anna Nováková", "Anna Novak"),
        ("Rasa Kazlauskienė", "Rasa Kazlauskas"),
        ("Kim Yoo Jin", "Kim Yujin"),
        ("Hassan Diop", "Assane Diop"),
        ("Usef Karimi", "Yusuf Karimi"),
        ("Abraham Nir Vaitzman", "A. Nir Weizman"),
        ("Asaduzzaman Khan", "اسد الزمان خان"),
        ("Lirie Hoxha", "Lirie Hodja"),
    ]);
}

#[test]
fn a_letter_left_out_of_a_short_name_is_forgiven_beside_a_whole_date_alone() {
    same_person(&[("Iva Tichá", "Iv Ticha"), ("Luc Hervé", "Uc Herve"), ("Orçun Can", "Orçun Ca")]);
    assert!(!finds("Iva Tichá", None, "Iv Ticha", None));
    let born = Some(date(1974, 8, 12));
    for (known, asked) in [("Li Wei", "Lu Wei"), ("Li Wei", "Lin Wei"), ("Ali Khan", "Li Khan")] {
        assert!(!finds(known, born, asked, born), "{known} is not {asked}");
    }
}

#[test]
fn a_word_that_is_another_name_does_not_hide_its_like_in_another_script() {
    // 唐 is TANG letter by letter, and only the latter is compared with what 邓 is in Cantonese.
    let query = pb::Query { person: Some(by_name("邓 明", None)), ..Default::default() };
    // Whichever of them is met first, and whichever has its turn first.
    for (number, year) in [(1, 1960), (1, 1990), (3, 1960), (3, 1990)] {
        let mut store = Store::new();
        store.add(2, person("Tang Ming", Some(date(1975, 3, 20))));
        assert_eq!(store.ids(&query), [id(2)]);
        store.add(number, person("唐 明", Some(date(year, 3, 20))));
        assert_eq!(store.ids(&query), [id(2)], "the other has number {number}, and was born in {year}");
    }
}

/// No pair finds, either way, with a date of birth or without.
fn other_persons(pairs: &[(&str, &str)]) {
    for born in [Some(date(1974, 8, 12)), None] {
        for (a, b) in pairs {
            assert!(!finds(a, born, b, born), "{a} by {b}, born {born:?}");
            assert!(!finds(b, born, a, born), "{b} by {a}, born {born:?}");
        }
    }
}

#[test]
fn syllables_are_told_apart_by_their_vowels() {
    other_persons(&[
        ("王 金凯", "Wang Kim"),
        ("王 珍华", "Wang Sun"),
        ("王 建梓", "Wang Jones"),
        ("孙 明", "Saini Ming"),
        ("조 훈회", "Cho Hye Eun"),
        ("박 정경", "박 영용"),
    ]);
    same_person(&[
        ("孙 志明", "Soon Chee Ming"),
        ("陳 嘉欣", "Chan Ka Yan"),
        ("박 성영", "Park Seong Young"),
        ("김서연", "Kim Seoyun"),
        ("정 현우", "Chung Hyun Woo"),
        ("이 민준", "리 민준"),
    ]);
}

#[test]
fn a_chinese_character_has_its_own_spellings_and_not_those_of_all_that_are_read_like_it() {
    same_person(&[
        ("陈 志明", "Tan Zhiming"),
        ("鄭偉明", "Tay Wei Ming"),
        ("苏 志明", "Soh Zhiming"),
        ("梁 志明", "Neo Zhiming"),
        ("Donna Lee", "Donna Yi"),
        ("黄 志明", "Ng Zhiming"),
        ("张 志明", "Teo Zhiming"),
    ]);
    other_persons(&[("谈 志明", "Chen Zhiming"), ("佟 志明", "Li Zhiming"), ("张 志明", "陈 志明")]);
}

#[test]
fn vietnamese_has_no_spellings_but_its_own_and_what_is_written_by_ear() {
    other_persons(&[("Nguyễn Tuấn", "Nguyễn Thành"), ("Nguyễn Thị Anh", "Nguyễn Văn Tuấn"), ("Lê Tiến", "Lê Trưởng")]);
    same_person(&[
        ("Nguyễn Văn Tuấn", "Nguyen Van Twan"),
        ("Phạm Văn Tuấn", "Fam Van Tuan"),
        ("Hoàng Văn Tuấn", "Huỳnh Văn Tuấn"),
        ("Vũ Thị Hằng", "Vo Thi Hang"),
        ("Nguyễn Văn Tuấn", "Nguyen Vantuan"),
        ("Nguyễn Hải Yến", "NGUYEN HAIYEN"),
        ("Lê Thị Anh", "Lê ThịAnh"),
        ("Nguyễn Văn Tuấn", "Nguyễn Văn Toàn"),
    ]);
}

#[test]
fn the_vowels_that_arabic_writes_are_in_every_spelling() {
    other_persons(&[("سعيد بن مجيد", "Said Benhamedi"), ("آصف علي", "يوسف علي"), ("میاں حسن", "بن حسن")]);
    same_person(&[("إبراهيم حجازي", "Brahim Hegazy"), ("حديجه علي", "خديجة علي")]);
}

#[test]
fn a_korean_name_is_the_very_name_however_each_of_its_vowels_is_spelt() {
    for (known, asked) in [("김서현", "Kim Seohyun"), ("김서영", "Kim Seoyoung")] {
        assert!(finds(known, Some(date(1974, 8, 12)), asked, Some(date(1974, 8, 13))), "{known} by {asked}");
    }
}

#[test]
fn two_names_that_agree_are_not_taken_for_one_that_has_the_consonants_of_both() {
    assert!(finds("Micheal Lee", None, "James Michael Lee", None));
    assert!(finds("Micheal James Lee", Some(date(1974, 8, 12)), "Michael Lee", Some(date(1974, 12, 8))));
}

#[test]
fn a_name_in_two_is_found_by_the_day_however_its_second_half_is_spelt() {
    same_person(&[("Abdel Magid El Sayed", "Abdelmajid El Sayed"), ("Abdel Magid Sayed", "Abdelmajid Sayed")]);
}

#[test]
fn a_word_that_stands_twice_is_not_taken_from_its_join() {
    let pairs = [
        ("Ivan Georgiev Georgiev", "IvanGeorgiev Georgiev"),
        ("Иван Георгиев Георгиев", "IvanGeorgiev Georgiev"),
        ("Bùi Long Long", "BùiLong Long"),
        ("أحمد حسن حسن", "أحمدحسن حسن"),
    ];
    same_person(&pairs);
    same_person(&[("王 宁旺", "宁旺")]);
    let year = Some(pb::PartialDate { month: None, day: None, ..date(1974, 8, 12) });
    assert!(finds("王 宁旺", year, "宁旺", year), "all that was asked for counts more than a syllable that lacks");
    assert!(finds(pairs[0].0, None, pairs[0].1, None));
}

#[test]
fn a_space_may_be_lacking_or_stand_elsewhere_whatever_that_makes_of_the_letters_beside_it() {
    same_person(&[("Μάρκος Μποτσάρης", "ΜάρκοςΜποτσάρης"), ("Lê Thị Oanh", "LêT hị Oanh")]);
    assert!(!finds("陈刚", Some(date(1974, 8, 12)), "程昂", Some(date(1974, 8, 13))), "these are not the very name");
    assert!(finds("Nguyễn Thị Ánh", None, "Nguyễn ThịÁnh", None));
}

#[test]
fn a_mistyped_syllable_is_forgiven_beside_a_whole_date_alone() {
    let pairs = [
        ("项倩蕾", "项蕾倩"),
        ("김현경", "김경현"),
        ("汪珊诗", "汪珊诘"),
        ("张景雨", "张景"),
        ("周馨璐", "周馩馨璐"),
        ("刘俭嘉", "则刘俭嘉"),
        ("정진희", "정정진희"),
        ("황보 순애", "황 순애"),
    ];
    same_person(&pairs);
    for (known, asked) in [("项倩蕾", "项蕾倩"), ("汪珊诗", "汪珊诘")] {
        assert!(!finds(known, None, asked, None), "{known} by {asked} without a date");
        assert!(!finds(known, Some(date(1974, 8, 12)), asked, Some(date(1974, 12, 8))), "{known} by {asked}");
    }
    other_persons(&[("张景", "张德"), ("项倩蕾", "项德福")]);
}

#[test]
fn a_mistyped_letter_that_is_two_of_ours_is_one_mistake() {
    same_person(&[("عدنان علی", "عدنان غلی"), ("شريف خلاف", "شريف لاف"), ("عباس فتحی", "غعباس فتحی")]);
}

#[test]
fn an_initial_is_that_of_its_word_however_the_letter_is_read_there() {
    same_person(&[("ثمینہ بیگم", "ث بیگم"), ("ذیشان باجوہ", "ذ باجوہ")]);
}

#[test]
fn names_of_few_letters_have_other_spellings_too() {
    same_person(&[("Wu Yanlan", "Ng Yanlan"), ("He Minggen", "Ho Minggen"), ("Ilie Creteanu", "Ily Creteanu")]);
    other_persons(&[("Wu Yanlan", "Xu Yanlan"), ("Hồ Thảo", "Hà Thảo")]);
}
#[test]
fn letters_are_read_as_they_are_spoken_too() {
    same_person(&[
        ("عنبرین رانا", "Ambreen Rana"),
        ("حسن کھوسہ", "Hasan Khosa"),
        ("हरीश लकड़ा", "Harish Lakra"),
        ("संदीप राठौड़", "Sandip Rathor"),
        ("缪 平林", "Miao Pinglin"),
        ("이 성웅", "Lee Sung-woong"),
    ]);
}

#[test]
fn an_article_may_be_written_with_either_neighbour_or_be_none() {
    same_person(&[
        ("شمس الحق احمد", "Shamsul Haque Ahmed"),
        ("ممتاز ضیاء الہدیٰ", "Mumtaz Ziaul Huda"),
        ("علی فضل الزماں", "Ali Fazluzzaman"),
        ("فاروق الیاس", "Farooq Ilyas"),
    ]);
}

#[test]
fn neither_a_join_nor_a_single_word_keeps_the_other_from_its_name() {
    same_person(&[
        ("عبد العزيز عمر العبيدي", "Abdelaziz Omar Al-Obaidi"),
        ("محمدحسین حسن حسینی", "Mohammad Hossein Hassan Hosseini"),
        ("يحيى شريف", "Yahia Cherif"),
        ("عبدالمجید بھٹی", "Abdul Majid Bhatti"),
    ]);
}

/// Word by word these are too much: the word is short, or one character is several of our letters.
#[test]
fn one_typing_error_in_a_whole_name_is_forgiven_in_every_script_beside_a_whole_date() {
    let pairs = [
        ("Guo Kunshi", "Kunshi Gu"),
        ("Nguyễn Văn Duy", "Nguyen Van Du"),
        ("Ali Ghanbaryar", "Li Ghanbaryar"),
        ("Άρτεμις Κατσαρού", "qΆρτεμις Κατσαρού"),
        ("ثاقب خان", "ثاقب ان"),
        ("أحمد الزعبي", "أحمد لازعبي"),
        ("अजय शर्मा", "अय शर्मा"),
        ("贾兴进", "兴贾进"),
        ("刘春立", "则春立"),
        ("欧阳明", "欧阳华"),
        ("정린재", "젖린재"),
    ];
    same_person(&[("Abubakari Kwame", "Abubakari Kwamr")]);
    same_person(&pairs);
    let (born, wrong) = (Some(date(1974, 8, 12)), Some(date(1974, 8, 13)));
    for (known, asked) in pairs {
        assert!(!finds(known, born, asked, None) && !finds(known, born, asked, wrong), "{known} by {asked}");
    }
    for (known, asked) in [
        ("J Smithson", "K Smithson"),
        ("김민준", "이민준"),
        ("張志明", "陳志明"),
        ("佐藤太郎", "加藤太郎"),
        ("Ву Сяомин", "Су Сяомин"),
    ] {
        assert!(!finds(known, born, asked, born), "{known} is not {asked}");
    }
}

#[test]
fn a_mistyped_mononym_is_found_in_a_script_of_consonants() {
    same_person(&[("شبانہ", "بشانہ"), ("واجد", "ىواجد")]);
}

#[test]
fn each_korean_syllable_may_be_spelt_in_a_way_of_its_own() {
    same_person(&[
        ("김 렬희", "Kim Ryul-hee"),
        ("김 이경", "Kim Yi-kyung"),
        ("김 주애", "Kim Joo-ae"),
        ("홍 나이", "Hong Nayi"),
        ("Lee Bum-chun", "I Bumchun"),
    ]);
}

#[test]
fn two_names_may_have_one_short_form() {
    same_person(&[
        ("Juan José García", "Juanjo Garcia"),
        ("María Teresa García", "Maite Garcia"),
        ("José Manuel García", "Josema Garcia"),
    ]);
}

#[test]
fn a_surname_alone_is_not_taken_for_a_given_name_that_sounds_like_it() {
    let born = Some(date(1974, 8, 12));
    for (known, asked) in [("Kang Chang-ok", "Kang"), ("Jeon Jin-eun", "Jeon"), ("Mohammad Mohammadi", "Mohammadi")] {
        assert!(finds(known, born, asked, born), "{known} by {asked}");
    }
}

#[test]
fn a_name_is_heard_beside_a_whole_date_and_another_that_is_mistyped() {
    same_person(&[("Xhevdet Krasniqi", "Jevdet Krasmiqi")]);
}
