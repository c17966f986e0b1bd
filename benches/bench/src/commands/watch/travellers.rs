//! The synthetic travellers under watch, and the alerts that are written meanwhile.

use alert_proto::v1 as pb;
use alert_synth::{Generator, plain, query::person_query};

use crate::target::Records;

/// The stored persons have the seed 1.
const TRAVELLERS_SEED: u64 = 2;
const STRANGERS_SEED: u64 = 3;
/// It shares no factor with the count of nine-digit numbers, so no two travellers have one passport.
const PASSPORT_STRIDE: u64 = 7_919_311;
/// A prime, which spreads the listed travellers over the flights.
const LISTED_STRIDE: u64 = 1_000_003;

pub(super) struct Travellers {
    /// Each has a name and a full date of birth.
    identities: Vec<pb::Identity>,
    strangers: Records,
}

/// A new alert.
pub(super) struct Write {
    pub alert: pb::Alert,
    /// The position of the traveller whom it is about.
    pub traveller: Option<usize>,
}

fn passport(position: usize) -> String {
    (100_000_000 + position as u64 * PASSPORT_STRIDE % 900_000_000).to_string()
}

impl Travellers {
    pub fn new(count: usize) -> Self {
        let generator = Generator::new(TRAVELLERS_SEED);
        let identity = |number| {
            let pb::Identity { mut names, mut birth_dates, .. } =
                generator.person(number).identities?.identities.into_iter().next()?;
            names.truncate(1);
            birth_dates.truncate(1);
            let is_complete = !names.is_empty() && birth_dates.first().is_some_and(|it| it.day.is_some());
            is_complete.then(|| pb::Identity { names, birth_dates, ..Default::default() })
        };
        Self { identities: (0..).filter_map(identity).take(count).collect(), strangers: Records::new(STRANGERS_SEED) }
    }

    /// One query for each traveller, with name, date of birth and passport. Its key is the traveller's position.
    pub fn queries(&self) -> Vec<pb::KeyedQuery> {
        let query = |(position, identity): (usize, _)| pb::KeyedQuery {
            key: position.to_string(),
            query: Some(pb::Query { person: person_query(identity), ..pb::Query::document(passport(position)) }),
        };
        self.identities.iter().enumerate().map(query).collect()
    }

    /// Of four alerts, one has a traveller's name and date of birth, one a traveller's passport, and two are on others.
    pub fn write(&self, number: u64) -> Write {
        if number % 2 == 1 {
            return Write { alert: self.strangers.person(number), traveller: None };
        }
        let position = (number / 2 * LISTED_STRIDE % self.identities.len() as u64) as usize;
        let mut alert = plain::person(number, format!("WATCHED-{number}"));
        let identity = &mut alert.identities.get_or_insert_default().identities[0];
        if number.is_multiple_of(4) {
            *identity = pb::Identity { kind: identity.kind.take(), ..self.identities[position].clone() };
        } else {
            identity.documents[0].number = passport(position);
        }
        Write { alert, traveller: Some(position) }
    }
}
