//! Generates synthetic alerts for the demo, tests and benchmarks. No record describes a real person.
//!
//! The output is seeded and identical on every machine. It has realistic distributions of name frequencies, scripts,
//! origins, aliases and partial dates of birth, and the object mix of the Schengen Information System.
//!
//! The n-th record depends only on (seed, kind, n). A large set can therefore be generated in shards, in any order, and
//! a smaller set is a prefix of a larger one.
//!
//! ```
//! let generator = alert_synth::Generator::new(1);
//! assert_eq!(generator.person(7), alert_synth::Generator::new(1).person(7));
//! ```
//!
//! * `names`: naming cultures, full names and transliteration
//! * `person`, `birth`, `numbers`: person alerts
//! * `object`, `vehicle`: object alerts
//! * `case`: reason, owner, source and action to take
//! * `plain`: minimal numbered person alerts for tests
//! * `known`: fixed records that the demo and tests search for
//! * `query`, `perturb`: queries that match a record, and realistic errors in them
//! * `questions`, `kinds`: the border query mix, and the kinds of search used in speed benchmarks
//! * `lists`: a sanctions list and a flight, in their published formats
//! * `json`: the protobuf JSON mapping, one record per line

mod birth;
mod case;
pub mod checks;
pub mod codes;
pub mod json;
pub mod kinds;
pub mod known;
pub mod lists;
pub mod names;
mod numbers;
mod object;
mod person;
pub mod perturb;
pub mod plain;
pub mod query;
mod questions;
pub mod rng;
mod vehicle;

use alert_proto::v1 as pb;

pub use names::Origin;
pub use numbers::Zone;
pub use query::query_for;
pub use questions::Questions;

use names::NameBook;
use rng::Rng;

/// Makes records by number.
#[derive(Debug, Clone)]
pub struct Generator {
    seed: u64,
    names: NameBook,
}

impl Generator {
    /// A set of records. Two seeds give two sets whose references never clash.
    pub fn new(seed: u64) -> Self {
        Self { seed, names: NameBook::new() }
    }

    /// The n-th person alert. Without an id: the store gives it.
    pub fn person(&self, number: u64) -> pb::Alert {
        person::alert(&self.names, &self.stream("person", number), self.reference('P', number))
    }

    /// The n-th object alert. Without an id: the store gives it.
    pub fn object(&self, number: u64) -> pb::Alert {
        object::alert(&self.stream("object", number), self.reference('O', number))
    }

    /// The group of origin that the n-th person's name comes from.
    pub fn origin(&self, number: u64) -> Origin {
        self.names.origin(person::culture(&self.names, &self.stream("person", number)))
    }

    /// The naming culture of the n-th person, finer than the origin; for tables.
    pub fn culture(&self, number: u64) -> &'static str {
        self.names.culture_name(person::culture(&self.names, &self.stream("person", number)))
    }

    /// The names that records are made of.
    pub fn names(&self) -> &NameBook {
        &self.names
    }

    fn stream(&self, kind: &str, number: u64) -> Rng {
        Rng::new(self.seed, kind, number)
    }

    fn reference(&self, kind: char, number: u64) -> String {
        format!("SYN{}-{kind}{number:08}", self.seed)
    }
}

/// The seed of a random test: `TEST_SEED`, which `make` and `.ci/cargo` derive from the commit, or else 1. Prints it.
///
/// # Panics
/// If the variable is not a number.
pub fn test_seed() -> u64 {
    let seed = std::env::var("TEST_SEED").map_or(1, |text| text.parse().expect("TEST_SEED must be a whole number"));
    eprintln!("TEST_SEED={seed}");
    seed
}
