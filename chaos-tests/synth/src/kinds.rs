//! The kinds of search and the store sizes used in speed benchmarks.

use std::{cmp::Reverse, collections::BTreeMap, str::FromStr};

use alert_proto::v1 as pb;

use crate::{Generator, Questions, query_for};

/// How many alerts of each kind are stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Stored {
    /// Alerts on persons.
    pub persons: u64,
    /// Alerts on objects.
    pub objects: u64,
}

impl FromStr for Stored {
    type Err = String;

    /// `PERSONS+OBJECTS`, or persons alone.
    fn from_str(text: &str) -> Result<Self, String> {
        let number =
            |part: &str| part.parse().map_err(|error| format!("'{part}' is not a valid number of alerts: {error}"));
        let (persons, objects) = text.split_once('+').unwrap_or((text, "0"));
        Ok(Self { persons: number(persons)?, objects: number(objects)? })
    }
}

/// One kind of search. Strangers are subjects that no alert is about: nearly every search is for one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// A plate, a VIN or another number that is in no alert.
    StrangersNumber,
    /// The machine-readable zone of a passport: its number and its holder.
    StrangersZone,
    /// The same zones, to be asked 300 at a time.
    PassengerList,
    /// Name, date of birth, gender and nationality.
    StrangersNameAndDate,
    /// The same without the date.
    StrangersName,
    /// One of the hundred commonest names without a date: the worst that can be asked.
    CommonestName,
    /// The best number of an object in the store.
    ObjectsNumber,
    /// Name, date of birth, gender and nationality of a person in the store.
    PersonsNameAndDate,
    /// The same without the date.
    PersonsName,
}

/// Different queries of each kind, at most.
const ASKED: u64 = 4096;
/// So many names are the commonest.
const COMMONEST: usize = 100;
/// Persons whose names are counted to tell which these are.
pub const COUNTED: u64 = 100_000;

impl Kind {
    /// In the order of tables.
    pub const ALL: [Self; 9] = [
        Self::StrangersNumber,
        Self::StrangersZone,
        Self::PassengerList,
        Self::StrangersNameAndDate,
        Self::StrangersName,
        Self::CommonestName,
        Self::ObjectsNumber,
        Self::PersonsNameAndDate,
        Self::PersonsName,
    ];

    /// For tables.
    pub fn name(self) -> &'static str {
        match self {
            Self::StrangersNumber => "nobody's plate, VIN or other number",
            Self::StrangersZone => "a stranger's passport zone",
            Self::PassengerList => "300 such zones in one batch",
            Self::StrangersNameAndDate => "a stranger's name and date",
            Self::StrangersName => "a stranger's name alone",
            Self::CommonestName => "one of the commonest names alone",
            Self::ObjectsNumber => "an object's number",
            Self::PersonsNameAndDate => "a person's name and date",
            Self::PersonsName => "a person's name alone",
        }
    }

    /// Its queries for a store that has the first `stored` alerts of `generator`; none where that has nothing to ask for.
    pub fn queries(self, generator: &Generator, stored: Stored) -> Vec<pb::Query> {
        let of_border =
            |is_asked: fn(&pb::Query) -> bool| Questions::new(generator, 0, 11).only(is_asked).into_strangers();
        let strangers = |numbers| persons(&Generator::new(0x57a6), numbers);
        match self {
            Self::StrangersNumber => of_border(|query| query.person.is_none() && query.mrz.is_empty()),
            Self::StrangersZone | Self::PassengerList => of_border(|query| !query.mrz.is_empty()),
            Self::StrangersNameAndDate => strangers(0..ASKED),
            Self::StrangersName => undated(strangers(0..ASKED)),
            Self::CommonestName => {
                let names = |query: &pb::Query| query.person.as_ref().map(|person| person.names.join(" "));
                undated(commonest(strangers(0..COUNTED), names))
            }
            Self::ObjectsNumber => spread(stored.objects).filter_map(|at| query_for(&generator.object(at))).collect(),
            Self::PersonsNameAndDate => persons(generator, spread(stored.persons)),
            Self::PersonsName => undated(persons(generator, spread(stored.persons))),
        }
    }
}

/// The first of `all` for each of the hundred names that most of them have, the commonest first.
pub fn commonest<T, Name: Ord>(all: impl IntoIterator<Item = T>, name: impl Fn(&T) -> Name) -> Vec<T> {
    let mut bearers: BTreeMap<Name, (u64, T)> = BTreeMap::new();
    for one in all {
        bearers.entry(name(&one)).or_insert((0, one)).0 += 1;
    }
    let mut names: Vec<(u64, T)> = bearers.into_values().collect();
    names.sort_by_key(|(bearers, _)| Reverse(*bearers));
    names.into_iter().take(COMMONEST).map(|(_, first)| first).collect()
}

/// At most [`ASKED`] numbers below `count`, evenly apart.
fn spread(count: u64) -> impl Iterator<Item = u64> {
    (0..count).step_by(count.div_ceil(ASKED).max(1) as usize)
}

/// Those of these persons who have a name and a whole date: by these, gender and nationality.
fn persons(generator: &Generator, numbers: impl Iterator<Item = u64>) -> Vec<pb::Query> {
    let is_dated = |query: &pb::Query| {
        query.person.as_ref().is_some_and(|person| person.birth_date.is_some_and(|date| date.day.is_some()))
    };
    numbers.filter_map(|number| query_for(&generator.person(number))).filter(is_dated).collect()
}

fn undated(mut queries: Vec<pb::Query>) -> Vec<pb::Query> {
    queries.iter_mut().filter_map(|query| query.person.as_mut()).for_each(|person| person.birth_date = None);
    queries
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_size_is_persons_and_objects() {
        assert_eq!("20+100".parse(), Ok(Stored { persons: 20, objects: 100 }));
        assert_eq!("20".parse(), Ok(Stored { persons: 20, objects: 0 }));
        assert!("20+x".parse::<Stored>().unwrap_err().contains("'x' is not a valid number of alerts"));
    }

    #[test]
    fn every_kind_is_asked_and_names_alone_have_no_date() {
        let generator = Generator::new(1);
        for kind in Kind::ALL {
            let queries = kind.queries(&generator, Stored { persons: 50, objects: 50 });
            assert!(queries.len() > 20, "{kind:?}: {}", queries.len());
            let is_alone = kind.name().ends_with("alone");
            let mut persons = queries.iter().filter_map(|query| query.person.as_ref());
            assert!(persons.all(|person| person.birth_date.is_none() == is_alone), "{kind:?}");
        }
    }

    #[test]
    fn a_passenger_list_is_of_the_zones_that_are_asked_for_one_by_one() {
        let queries = |kind: Kind| kind.queries(&Generator::new(1), Stored { persons: 0, objects: 0 });
        let list = queries(Kind::PassengerList);
        assert_eq!(list, queries(Kind::StrangersZone));
        assert!(list.iter().all(|query| !query.mrz.is_empty()));
    }

    #[test]
    fn the_commonest_come_first_each_by_its_first_bearer() {
        assert_eq!(commonest(["a1", "b1", "b2", "c1", "b3", "c2"], |one| one.as_bytes()[0]), ["b1", "c1", "a1"]);
    }
}
