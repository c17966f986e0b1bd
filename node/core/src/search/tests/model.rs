//! Random writes and searches, compared with a search that scans every alert.

use std::collections::BTreeMap;

use super::store::*;
use crate::{
    alert::{AlertId, Partition},
    pb,
    state::family::Family,
};

/// A small repeatable source of numbers (xorshift).
struct Random(u64);

impl Random {
    fn below(&mut self, limit: u64) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        self.0 % limit
    }

    fn pick<'a, T: ?Sized>(&mut self, from: &[&'a T]) -> &'a T {
        from[self.below(from.len() as u64) as usize]
    }
}

const FORENAMES: [&str; 12] =
    ["Anna", "Ana", "Maria", "Mohamed", "Muhammad", "Юрий", "Li", "Jean-Luc", "Søren", "Martin", "Marten", "J"];
const SURNAMES: [&str; 12] = [
    "Eriksson",
    "Ericson",
    "al-Hassan",
    "Keller",
    "Kelelr",
    "Wei",
    "Müller",
    "Mueller",
    "van den Berg",
    "O'Brien",
    "Silva",
    "Costa",
];

fn name(random: &mut Random) -> String {
    match random.below(6) {
        0 => random.pick(&SURNAMES).to_owned(),
        1 => format!("{} {} {}", random.pick(&FORENAMES), random.pick(&FORENAMES), random.pick(&SURNAMES)),
        2 => format!("{} {}", random.pick(&SURNAMES), random.pick(&FORENAMES)),
        _ => format!("{} {}", random.pick(&FORENAMES), random.pick(&SURNAMES)),
    }
}

fn born(random: &mut Random) -> Option<pb::PartialDate> {
    let year = 1970 + random.below(4) as u32;
    match random.below(6) {
        0 => None,
        1 => Some(pb::PartialDate { year: Some(year), ..Default::default() }),
        _ => Some(date(year, 1 + random.below(12) as u32, 1 + random.below(28) as u32)),
    }
}

fn number(random: &mut Random) -> String {
    let letters = ["A", "B", "8", "0", "O", "D", "1", "I", "S", "5"];
    (0..5).map(|_| random.pick(&letters)).collect()
}

fn alert(random: &mut Random) -> pb::Alert {
    let country = random.pick(&["GB", "FR", ""]);
    let mut alert = match random.below(4) {
        0 => passport(&number(random), country),
        1 => vehicle(&format!("WVWZZZ1J{}{}", "ZXW0", number(random)), &number(random), country),
        _ => person_alert(
            (0..1 + random.below(2))
                .map(|at| identity(if at == 0 { "confirmed" } else { "alias-good" }, &name(random), born(random)))
                .collect(),
        ),
    };
    alert.core = Some(pb::Core { category: code("category", "arrest"), ..Default::default() });
    alert
}

fn question(random: &mut Random) -> pb::Query {
    match random.below(4) {
        0 => any(&number(random)),
        1 => pb::Query {
            vehicle: Some(pb::VehicleQuery {
                vin: format!("ZXW0{}", number(random)).chars().skip(1).collect(),
                ..Default::default()
            }),
            ..Default::default()
        },
        _ => pb::Query { person: Some(by_name(&name(random), born(random))), ..Default::default() },
    }
}

/// Random changes in all, over the stories.
const CHANGES: usize = 100_000;
/// Stories told side by side; each has a seed of its own.
const STORIES: usize = 8;
/// Changes between two searches.
const CHANGES_PER_SEARCH: usize = 10;

/// Whoever scores so much above the threshold is never missed.
const SEVERAL_MISTAKES: u32 = 250;

/// What the searches of one story came to.
#[derive(Default)]
struct Told {
    by_index: usize,
    by_reading: usize,
    missed: Vec<String>,
}

/// Adds, updates and deletes at random, with a search now and then; and ends with an empty store.
fn story(seed: u64) -> Told {
    let mut random = Random(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));
    let mut store = Store::new();
    let mut told = Told::default();
    let mut profile = *store.rules.search_profile();
    profile.max_candidates = 500;
    // A few names for many alerts: every one would be a coincidence.
    profile.coincidence_ppm_max = 0;
    for step in 0..CHANGES / STORIES {
        let id = id(random.below(80) as u8);
        let entry = (random.below(5) != 0).then(|| Entry {
            partition: if random.below(5) == 0 { Partition::Covert } else { Partition::Open },
            priority: random.below(3) as u8,
            created_at_ms: random.below(5),
            ..open(alert(&mut random))
        });
        store.put(id, entry);
        if step % CHANGES_PER_SEARCH != 0 {
            continue;
        }
        let asked = question(&mut random);
        let parsed = parse(&asked).unwrap();
        let answer = store.search_within(&officer(), &asked, &profile);
        let found: BTreeMap<AlertId, u32> = answer.found.iter().map(|found| (found.id, found.score)).collect();
        let (expected, if_rare) = (store.scan(&parsed, false), store.scan(&parsed, true));
        for (id, score) in &found {
            assert_eq!(
                expected.get(id).or(if_rare.get(id)),
                Some(score),
                "seed {seed}, step {step}: {asked:?} found {id}"
            );
        }
        if parsed.persons.is_empty() {
            assert_eq!(found, expected, "seed {seed}, step {step}: {asked:?}");
        }
        for (id, score) in expected.iter().filter(|(id, _)| !found.contains_key(id)) {
            let person = asked.person.clone().unwrap_or_default();
            let forms = store.forms(*id);
            let known: Vec<_> = forms
                .iter()
                .map(|form| (form.tokens.iter().map(|token| &*token.original).collect::<Vec<_>>(), &form.dates))
                .collect();
            let missed =
                format!("seed {seed}, step {step}: {score} {:?} {:?} is {known:?}", person.names, person.birth_date);
            // Lists by name are sought for one mistake at a time; reading all forgives several, just above the threshold.
            assert!(*score < profile.threshold + SEVERAL_MISTAKES, "{missed}");
            told.missed.push(missed);
        }
        told.by_index += found.keys().filter(|id| expected.contains_key(id)).count();
        told.by_reading += expected.len();
    }
    for id in store.alerts.keys().copied().collect::<Vec<_>>() {
        store.put(id, None);
    }
    for family in Family::ALL {
        assert_eq!(store.view.entries(*family).count(), 0, "seed {seed}: {} is not empty", family.name());
    }
    told
}

#[test]
fn after_100_000_random_changes_searches_find_what_reading_every_alert_finds() {
    let told: Vec<Told> = std::thread::scope(|scope| {
        let stories: Vec<_> = (1..=STORIES as u64).map(|seed| scope.spawn(move || story(seed))).collect();
        stories.into_iter().map(|story| story.join().unwrap()).collect()
    });
    let (by_index, by_reading) = told.iter().fold((0, 0), |sum, told| (sum.0 + told.by_index, sum.1 + told.by_reading));
    println!("seeds 1 to {STORIES}, {CHANGES} changes: {by_index} of {by_reading} found");
    let missed: Vec<_> = told.iter().flat_map(|told| &told.missed).take(40).collect();
    assert!(by_reading > 1_500 && by_index * 1_000 >= by_reading * 999, "{by_index} of {by_reading}: {missed:#?}");
}
