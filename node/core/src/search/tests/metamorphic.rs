//! Metamorphic tests: changes to a query that must have no effect, or only a bounded one.

use alert_synth::{
    Generator,
    names::{FullName, Gender, Spelling, script::without_diacritics},
    perturb::{Fault, Perturb},
    rng::Rng,
};

use super::store::*;
use crate::{pb, search::score::person::score};

const NAMES: [&str; 10] = [
    "Anna Maria Eriksson",
    "Jürgen Groß-Müller",
    "Seán O'Brien",
    "Mohamed al-Hassan",
    "Juan de la Cruz",
    "Юрий Щербаков",
    "Γεώργιος Παπαδόπουλος",
    "Nguyễn Thị Mai",
    "Li Wei",
    "Suharto",
];
/// Generated names, of every culture by its share.
const GENERATED: u64 = 150;
const SEED: u64 = 21;

/// The most points out of 10,000 that each kind of change may take from the true record.
const LOST_BY_ORDER: u32 = 0;
const LOST_BY_DIACRITICS: u32 = 700;
const LOST_BY_HYPHEN: u32 = 700;
const LOST_BY_APOSTROPHE: u32 = 700;
const LOST_BY_SCRIPT: u32 = 1_700;
const LOST_BY_DIGITS: u32 = 1_500;

fn generated(count: u64) -> Vec<FullName> {
    println!("seed {SEED}");
    let generator = Generator::new(SEED);
    (0..count)
        .map(|number| {
            let mut rng = Rng::new(SEED, "metamorphic", number);
            let culture = generator.names().draw_culture(&mut rng);
            let gender = if number % 2 == 0 { Gender::Female } else { Gender::Male };
            generator.names().draw_name(culture, gender, &mut rng)
        })
        .collect()
}

fn spelt(name: &FullName, spelling: Spelling) -> String {
    name.spelt(spelling).map(|(_, text)| text).collect::<Vec<_>>().join(" ")
}

fn names() -> Vec<String> {
    let own = NAMES.iter().map(|name| (*name).to_owned());
    let both = generated(GENERATED)
        .into_iter()
        .flat_map(|name| [spelt(&name, Spelling::Usual), spelt(&name, Spelling::Native)]);
    let mut names: Vec<String> = own.chain(both).collect();
    names.dedup();
    names
}

/// A store with one person, and what it scores for questions about it.
struct One {
    store: Store,
    wanted: crate::alert::AlertId,
}

const BORN: Option<pb::PartialDate> = Some(pb::PartialDate { year: Some(1974), month: Some(8), day: Some(12) });

impl One {
    fn new(name: &str) -> Self {
        let mut store = Store::new();
        let wanted = store.add(1, person(name, BORN));
        Self { store, wanted }
    }

    fn score(&self, asked: &str, dated: bool) -> u32 {
        self.store.score(self.wanted, by_name(asked, BORN.filter(|_| dated)))
    }
}

/// Asks for each of `names` as `change` makes it, with and without the date; none may lose more than `most` points, and
/// each stays above the threshold.
fn loses_at_most(most: u32, names: &[String], change: impl Fn(&str) -> Option<String>) {
    let mut tried = 0;
    let mut failed = Vec::new();
    for name in names {
        let Some(asked) = change(name).filter(|asked| asked != name) else { continue };
        let one = One::new(name);
        for dated in [true, false] {
            tried += 1;
            let points = one.score(&asked, dated);
            if points + most < 10_000 || points < one.store.rules.search_profile().threshold {
                failed.push(format!("{name} as {asked}{}: {points}", if dated { ", dated" } else { "" }));
            }
        }
    }
    println!("{tried} tried");
    assert!(tried > 0);
    assert!(failed.is_empty(), "{} of {tried} lose more than {most} points:\n{}", failed.len(), failed.join("\n"));
}

#[test]
fn case_invisible_characters_and_spacing_change_no_score() {
    for name in names() {
        let one = One::new(&name);
        let between = |mark: char| name.chars().flat_map(|letter| [letter, mark]).collect::<String>();
        for dated in [true, false] {
            assert_eq!(one.score(&name, dated), 10_000, "{name}");
            for asked in [
                name.to_uppercase(),
                name.to_lowercase(),
                between('\u{200b}'),
                between('\u{feff}'),
                format!("\u{200e}{name}\u{200f}"),
                format!("\t {}  ", name.replace(' ', " \u{a0} ")),
                name.replace(' ', "\u{3000}"),
            ] {
                assert_eq!(one.score(&asked, dated), 10_000, "{name} as {asked:?}");
            }
        }
    }
}

#[test]
fn the_order_of_the_parts_costs_nothing() {
    loses_at_most(LOST_BY_ORDER, &names(), |name| {
        let parts: Vec<&str> = name.split(' ').rev().collect();
        Some(parts.join(" "))
    });
}

#[test]
fn diacritics_left_out_or_written_apart_cost_little() {
    loses_at_most(LOST_BY_DIACRITICS, &names(), |name| Some(without_diacritics(name)));
    loses_at_most(0, &names(), |name| {
        use unicode_normalization::UnicodeNormalization;
        Some(name.nfd().collect())
    });
}

#[test]
fn hyphens_and_apostrophes_cost_little() {
    for replacement in [" ", "", "\u{2010}", "\u{2013}"] {
        loses_at_most(LOST_BY_HYPHEN, &names(), |name| name.contains('-').then(|| name.replace('-', replacement)));
    }
    for replacement in ["’", "`", "ʼ", " ", ""] {
        loses_at_most(LOST_BY_APOSTROPHE, &names(), |name| {
            name.contains('\'').then(|| name.replace('\'', replacement))
        });
    }
}

/// Least share of names, in per cent, that keep the true record above the threshold when they are asked for in the other
/// script. Below 100 is what is not yet good enough.
const OTHER_SCRIPT_SHARES: [(&str, usize); 6] =
    [("Cyrl", 100), ("Grek", 100), ("Hang", 100), ("Arab", 97), ("Hani", 100), ("Hebr", 96)];

/// Forty names in a script, each with its usual Latin spelling.
fn in_both(script: &str) -> Vec<(String, String)> {
    if script == "Hebr" {
        return listed("Hebrew").take(40).collect();
    }
    let names = generated(4_000).into_iter().filter(|name| name.script == script && name.has_native()).take(40);
    names.map(|name| (spelt(&name, Spelling::Native), spelt(&name, Spelling::Usual))).collect()
}

#[test]
fn the_same_name_in_another_script_keeps_the_record_in_sight() {
    let mut too_few = Vec::new();
    for (script, least) in OTHER_SCRIPT_SHARES {
        let names = in_both(script);
        let mut lost = Vec::new();
        for (native, latin) in &names {
            for (known, asked) in [(native, latin), (latin, native)] {
                let one = One::new(known);
                let points = [true, false].map(|dated| one.score(asked, dated));
                if points.iter().any(|points| points + LOST_BY_SCRIPT < 10_000) {
                    lost.push(format!("{known} as {asked}: {points:?}"));
                }
            }
        }
        let (asked, kept) = (2 * names.len(), 2 * names.len() - lost.len());
        println!("{script}: {kept} of {asked} lose at most {LOST_BY_SCRIPT} points");
        assert!(asked >= 40, "{script}: {asked}");
        if kept * 100 < asked * least {
            too_few.push(format!("{script}: {kept} of {asked}:\n{}", lost.join("\n")));
        }
    }
    assert!(too_few.is_empty(), "{}", too_few.join("\n"));
}

/// The name with the `twins` of its letters `ours`, but for the last letter of each word that is no I: by it the word is Latin.
fn in_twins(name: &str, ours: &str, twins: &str) -> String {
    let swap = |word: &str| {
        let last = word.rfind(|letter: char| letter.is_alphabetic() && !"Ii".contains(letter));
        let twin = |(at, letter): (usize, char)| {
            let twin =
                ours.chars().zip(twins.chars()).find(|(own, _)| *own == letter && last.is_some_and(|last| last != at));
            twin.map_or(letter, |(_, twin)| twin)
        };
        word.char_indices().map(twin).collect::<String>()
    };
    name.split_inclusive(|letter: char| !letter.is_alphabetic()).map(swap).collect()
}

#[test]
fn look_alike_characters_keep_the_record_in_sight() {
    let latin: Vec<String> = names().into_iter().filter(|name| name.is_ascii()).collect();
    for (ours, twins) in
        [("ABEKMHOPCTYXIJSaeopcyxijs", "АВЕКМНОРСТУХІЈЅаеорсухіјѕ"), ("ABEZHIKMNOPTYXo", "ΑΒΕΖΗΙΚΜΝΟΡΤΥΧο")]
    {
        loses_at_most(0, &latin, |name| Some(in_twins(name, ours, twins)));
    }
    // Digits for letters, as scanners read them.
    let digits = [('o', '0'), ('O', '0'), ('l', '1'), ('I', '1')];
    loses_at_most(LOST_BY_DIGITS, &latin, |name| {
        // One letter of a name, not its first. Two letters are too few to tell what the third sign was.
        let from = name.split(' ').next().filter(|word| word.len() > 2).map(|_| 1)?;
        let (at, letter) = name.char_indices().skip(from).find_map(|(at, letter)| {
            let (_, alike) = digits.iter().find(|(from, _)| *from == letter)?;
            Some((at, *alike))
        })?;
        let mut asked = name.to_owned();
        asked.replace_range(at..=at, &letter.to_string());
        Some(asked)
    });
}

#[test]
fn an_added_alias_never_lowers_a_score() {
    let aliases = ["Berit Lindqvist", "Li", "Anna", "Юрий Щербаков", "J Smith", "Maria Anna Cruz de la Silva"];
    let (perturb, mut in_doubt) = (Perturb::new(SEED), 0);
    for (number, name) in (0..).zip(NAMES) {
        let names = name.split(' ').map(str::to_owned).collect();
        let right = pb::PersonQuery { names, gender: code("gender", "female"), ..by_name("", BORN) };
        let wrong = Fault::ALL.into_iter().filter_map(|fault| perturb.apply(fault, number, &right));
        // A mononym has no part to spare.
        for asked in wrong
            .filter(|asked| parse(&pb::Query { person: Some(asked.clone()), ..Default::default() }).is_ok())
            .chain([right.clone()])
        {
            let score = |alias: Option<&str>| {
                let alias = alias.map(|alias| pb::Identity {
                    gender: code("gender", "male"),
                    ..identity("alias-low", alias, Some(date(1960, 1, 1)))
                });
                let mut store = Store::new();
                let id =
                    store.add(1, person_alert([identity("confirmed", name, BORN)].into_iter().chain(alias).collect()));
                store.score(id, asked.clone())
            };
            let before = score(None);
            in_doubt += usize::from((1..10_000).contains(&before));
            // Aliases that share keys with the name change its postings.
            let (first, longer) = (name.split(' ').next().unwrap(), format!("{name} Lindqvist"));
            for alias in aliases.into_iter().chain([name, first, &longer, &asked.names.join(" ")]) {
                assert!(score(Some(alias)) >= before, "{name} alias {alias} by {asked:?}");
            }
        }
    }
    assert!(in_doubt >= 40, "{in_doubt} scores were neither whole nor nothing");
}

/// Not every name of an alert is compared: see `Scorer::best`.
#[test]
fn an_alert_has_the_score_of_its_best_name() {
    let (generator, mut store) = (Generator::new(5), Store::new());
    let profile = &{ *store.rules.search_profile() };
    let mut with_a_longer_name = 0;
    for alert in (0..3_000).map(|number| generator.person(number)) {
        let Some(asked) = alert_synth::query_for(&alert).and_then(|query| query.person) else { continue };
        store.add(1, alert);
        let forms = store.forms(id(1));
        for form in &forms {
            // A particle more: the name agrees, and not in full.
            let words = form.tokens.iter().map(|token| token.original.as_str()).chain(["Mr"]);
            for names in [words.clone().take(form.tokens.len()).collect::<Vec<_>>(), words.collect()] {
                let person = pb::PersonQuery { names: vec![names.join(" ")], birth_date: None, ..asked.clone() };
                let Ok(parsed) = parse(&pb::Query { person: Some(person), ..Default::default() }) else { continue };
                let query = &parsed.persons[0];
                let found = store.search_parsed(&officer(), &parsed, profile).found;
                assert_eq!(found.first().map(|found| found.score), score(query, &forms, profile), "{names:?}");
                with_a_longer_name += u32::from(forms.iter().any(|other| other.tokens.len() > query.tokens.len()));
            }
        }
    }
    assert!(with_a_longer_name > 500, "{with_a_longer_name}");
}
