//! Golden tests for the index keys of names and numbers. An unnoticed change, such as new tables in a dependency or a
//! careless edit, would make searches miss alerts.
//!
//! `golden_names.txt` lists names of every origin and script with their tokens in readable form. `golden_keys.txt` has
//! 5,000 names, each with a hash of all its index entries. `golden_numbers.txt` has numbers of every kind.
//!
//! Once a store is in use, an intended change needs a new normaliser version. Regenerate the files and review the diff:
//! `cargo test -p alert-core --lib -- --ignored rewrites_the_golden_keys`

use std::{
    collections::BTreeSet,
    fmt::Write,
    path::{Path, PathBuf},
};

use alert_synth::Generator;

use super::{numbers::one_of_each, store::*};
use crate::{
    alert::{AlertId, Partition},
    pb,
    search::{
        Normaliser, identifiers,
        index::{IndexInput, derive},
        normalise::number::NumberKind,
    },
};

const READABLE: &str = "golden_names.txt";
const HASHED: &str = "golden_keys.txt";
const NUMBERS: &str = "golden_numbers.txt";

/// Names in `golden_keys.txt`.
const HASHED_NAMES: usize = 5_000;

fn path(file: &str) -> PathBuf {
    Path::new("src/search/tests").join(file)
}

fn golden(file: &str) -> String {
    std::fs::read_to_string(path(file)).unwrap()
}

/// [`hash_of`] a person of this name, with a birthday and with the day that registries make up.
fn hash(text: &str) -> String {
    let dates = [date(1974, 8, 12), date(1975, 1, 1)];
    hash_of(&person_alert(dates.map(|born| identity("confirmed", text, Some(born))).into()))
}

/// A hash of all index entries of an alert.
fn hash_of(alert: &pb::Alert) -> String {
    let input = IndexInput {
        id: AlertId::from_bytes([7; 16]),
        partition: Partition::Open,
        label: 3,
        priority: 2,
        created_at_ms: 1_700_000_000_000,
        normaliser: Normaliser::default(),
        alert,
    };
    let mut hasher = blake3::Hasher::new();
    let mut entry = |family: &str, key: &[u8], value: &[u8]| {
        for part in [family.as_bytes(), key, value] {
            hasher.update(&(part.len() as u32).to_be_bytes());
            hasher.update(part);
        }
    };
    derive(&input, &mut |family, key, value| entry(family.name(), &key, &value));
    hasher.finalize().to_hex()[..16].to_owned()
}

/// One line a name: the name, its tokens as `base/skeleton`, the hash.
fn readable(text: &str) -> String {
    let mut line = text.to_owned();
    for token in Normaliser::default().tokens(&[text]) {
        write!(line, " | {}/{}", token.base, token.skeleton()).unwrap();
    }
    line + " | " + &hash(text)
}

/// One line a name: the hash, the name.
fn hashed(text: &str) -> String {
    format!("{} {text}", hash(text))
}

fn readable_now() -> String {
    let known = golden(READABLE);
    known.lines().filter_map(|known| known.split(" | ").next()).map(|name| readable(name) + "\n").collect()
}

fn hashed_names(known: &str) -> impl Iterator<Item = &str> {
    known.lines().filter_map(|known| known.split_once(' ')).map(|(_, name)| name)
}

fn hashed_now() -> String {
    hashed_names(&golden(HASHED)).map(|name| hashed(name) + "\n").collect()
}

/// The names that were chosen once, some of scripts that the generator lacks, and as many generated ones as are missing.
fn names_to_hash() -> BTreeSet<String> {
    let mut names: BTreeSet<String> = hashed_names(&golden(HASHED)).map(str::to_owned).collect();
    names.extend(["Hebrew", "Thai"].into_iter().flat_map(|language| listed(language).take(30)).map(|(name, _)| name));
    let generator = Generator::new(5_000);
    let mut number = 0;
    while names.len() < HASHED_NAMES {
        let identities = generator.person(number).identities.unwrap_or_default().identities;
        for form in identities.iter().flat_map(|identity| &identity.names) {
            let parts: Vec<&str> = form.parts.iter().map(|part| part.text.as_str()).collect();
            let name = if parts.is_empty() { form.full_text.clone() } else { parts.join(" ") };
            if names.len() < HASHED_NAMES && !name.trim().is_empty() {
                names.insert(name);
            }
        }
        number += 1;
    }
    names
}

/// Alerts with numbers of every kind and zones of every format, among them what only the rules of a kind make alike.
fn numbered() -> Vec<pb::Alert> {
    use pb::object::Detail;
    let zone = |mrz: &str| {
        let document = pb::IdentityDocument { mrz: mrz.into(), ..Default::default() };
        object_alert("document-issued", Detail::Document(document))
    };
    let mut blanks = passport("A0001200", "GB");
    blanks.objects.as_mut().unwrap().objects[0].number_range_to = "A0002999".into();
    let register = pb::RegistrationNumber { number: "HRB 12345".into(), country: party("DE"), kind: None };
    let organisation = pb::OrganisationIdentity { registration_numbers: vec![register], ..Default::default() };
    let organisations = pb::IdentitySection { organisations: vec![organisation], ..Default::default() };
    let firearm = pb::Firearm { serial_number: "AB-12345".into(), ..Default::default() };
    let mut alerts: Vec<_> = one_of_each().into_iter().map(|(alert, _)| alert).collect();
    alerts.extend([
        blanks,
        passport("MORGA 753116 SM9IJ 35", "GB"),
        passport("45 10 № 123456", "RU"),
        vehicle("IM8GDM9AXKPO42788", "А123ВС77", "RU"),
        vehicle("OLD-CHASSIS-IOQ", "WÜ-AB 123", "DE"),
        object_alert("firearm", Detail::Firearm(firearm)),
        pb::Alert { identities: Some(organisations), ..Default::default() },
        zone("P<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<<<<<<<<<\nL898902C36UTO7408122F1204159ZE184226B<<<<<10"),
        zone("I<UTOSTEVENSON<<PETER<JOHN<<<<<<<<<<\nD23145890<UTO3407127M95071227349<<<8"),
        zone("I<UTOD23145890<7349<<<<<<<<<<<\n3407127M9507122UTO<<<<<<<<<<<2\nSTEVENSON<<PETER<JOHN<<<<<<<<<"),
        zone("V<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<<<<<<<<<\nL8988901C4XXX4009078F96121096ZE184226B<<<<<<"),
        zone("V<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<\nL8988901C4XXX4009078F9612109<<<<<<<<"),
        zone("IDFRABERTHIER<<<<<<<<<<<<<<<<<<<<<<<\n8806923102858CORINNE<<<<<<<6512068F6"),
    ]);
    alerts
}

/// One line an alert: its numbers by kind, the hash.
fn numbers_now() -> String {
    let line = |alert: &pb::Alert| {
        let numbers = identifiers(alert, Normaliser::default()).into_iter();
        let numbers = numbers.map(|known| format!("{} {} | ", known.kind.name(), known.number));
        numbers.collect::<String>() + &hash_of(alert) + "\n"
    };
    numbered().iter().map(line).collect()
}

#[test]
fn the_golden_numbers_leave_out_no_kind() {
    let alerts = numbered();
    let numbers = alerts.iter().flat_map(|alert| identifiers(alert, Normaliser::default()));
    let kinds: BTreeSet<_> = numbers.map(|known| known.kind).collect();
    assert_eq!(kinds.len(), NumberKind::NAMES.len());
}

#[test]
#[ignore = "rewrites the golden keys"]
fn rewrites_the_golden_keys() {
    let hashed: String = names_to_hash().iter().map(|name| hashed(name) + "\n").collect();
    for (file, lines) in [(READABLE, readable_now()), (HASHED, hashed), (NUMBERS, numbers_now())] {
        std::fs::write(path(file), lines).unwrap();
    }
}

#[test]
fn index_keys_of_five_thousand_names_and_of_every_kind_of_number_do_not_change() {
    for (file, now, least) in
        [(READABLE, readable_now(), 60), (HASHED, hashed_now(), HASHED_NAMES), (NUMBERS, numbers_now(), 20)]
    {
        let golden = golden(file);
        assert!(now.lines().count() >= least);
        let changed: Vec<_> = now.lines().zip(golden.lines()).filter(|(now, golden)| now != golden).collect();
        let shown: String = changed.iter().take(30).map(|(now, golden)| format!("- {golden}\n+ {now}\n")).collect();
        let changed = changed.len();
        assert!(now == golden, "{file}: {changed} lines changed. If it is meant, NORMALISER_VERSION goes up.\n{shown}");
    }
}
