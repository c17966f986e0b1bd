//! Tests the properties that users of synthetic records rely on.

use std::collections::{BTreeMap, BTreeSet};

use alert_proto::v1 as pb;
use alert_synth::{Generator, Origin, checks, json::JsonWriter, known, query_for};
use pb::object::Detail;
use prost::Message;
use prost_reflect::{DescriptorPool, DynamicMessage};

const SEED: u64 = 20_260_101;

fn persons(count: u64) -> impl Iterator<Item = pb::Alert> {
    let generator = Generator::new(SEED);
    (0..count).map(move |number| generator.person(number))
}

fn objects(count: u64) -> impl Iterator<Item = pb::Alert> {
    let generator = Generator::new(SEED);
    (0..count).map(move |number| generator.object(number))
}

fn share<'a>(alerts: &'a [pb::Alert], of: impl Fn(&pb::Alert) -> bool + 'a) -> f64 {
    alerts.iter().filter(|alert| of(alert)).count() as f64 / alerts.len() as f64
}

fn hash(alerts: impl Iterator<Item = pb::Alert>) -> String {
    let mut hasher = blake3::Hasher::new();
    alerts.for_each(|alert| {
        hasher.update(&alert.encode_to_vec());
    });
    hasher.finalize().to_hex()[..16].to_owned()
}

/// Figures of other people stand on these records: a change of the generator is a change of every published result.
/// When it is meant, put the new hashes here and say so in the changelog.
#[test]
fn records_stay_what_they_are() {
    assert_eq!((hash(persons(500)).as_str(), hash(objects(500)).as_str()), ("af01ee77615aa3a6", "610ae832a9951fb6"));
}

#[test]
fn a_record_depends_on_its_number_alone() {
    let generator = Generator::new(SEED);
    let in_order: Vec<_> = persons(50).collect();
    for number in (0..50).rev() {
        assert_eq!(generator.person(number), in_order[number as usize]);
    }
    assert_ne!(Generator::new(SEED + 1).person(3).identities, in_order[3].identities);
}

#[test]
fn every_record_has_a_source_reference_of_its_own() {
    let other_seed = Generator::new(SEED + 1);
    let alerts = persons(3000).chain(objects(3000)).chain(known::records().into_iter().map(|known| known.alert));
    let alerts = alerts.chain((0..100).map(|number| other_seed.person(number)));
    let references: Vec<_> = alerts
        .map(|alert| alert.core.and_then(|core| core.source).expect("every record has a source"))
        .map(|source| (source.system, source.reference))
        .collect();
    assert_eq!(references.iter().collect::<BTreeSet<_>>().len(), references.len());
    assert!(references.iter().all(|(system, reference)| !system.is_empty() && !reference.is_empty()));
}

#[test]
fn check_digits_agree() {
    let mut seen = BTreeMap::<&str, u32>::new();
    let mut count = |what| *seen.entry(what).or_default() += 1;
    for object in persons(4000).chain(objects(8000)).flat_map(|alert| alert.objects.unwrap_or_default().objects) {
        match object.detail.expect("every object has a detail") {
            Detail::Vehicle(vehicle) if vehicle.vin.len() == 17 => {
                count("vin");
                assert!(!vehicle.vin.contains(['I', 'O', 'Q']), "{}", vehicle.vin);
                assert_eq!(vehicle.vin.chars().nth(8), Some(checks::vin(&vehicle.vin)), "{}", vehicle.vin);
            }
            Detail::Container(container) => {
                count("container");
                let (open, check) = container.number.split_at(10);
                assert_eq!(check, checks::container(open).to_string(), "{}", container.number);
            }
            Detail::PaymentMeans(card) if card.number.len() == 16 => {
                count("card");
                let (open, check) = card.number.split_at(15);
                assert_eq!(check, checks::luhn(open).to_string(), "{}", card.number);
            }
            _ => {}
        }
    }
    for document in
        persons(4000).flat_map(|alert| alert.identities.unwrap_or_default().identities).flat_map(|i| i.documents)
    {
        if document.mrz.is_empty() {
            continue;
        }
        count("zone");
        let lines: Vec<&str> = document.mrz.lines().collect();
        assert_eq!(lines.iter().map(|line| line.len()).collect::<Vec<_>>(), [44, 44], "{}", document.mrz);
        assert!(
            document.mrz.bytes().all(|byte| matches!(byte, b'A'..=b'Z' | b'0'..=b'9' | b'<' | b'\n')),
            "{}",
            document.mrz
        );
        let line = lines[1];
        for (from, to) in [(0, 9), (13, 19), (21, 27)] {
            assert_eq!(line.chars().nth(to), Some(checks::icao(&line[from..to])), "{line}");
        }
        let composite = [&line[..10], &line[13..20], &line[21..43]].concat();
        assert_eq!(line.chars().nth(43), Some(checks::icao(&composite)), "{line}");
        assert!(line.starts_with(&document.number), "{line}");
    }
    assert!(seen.len() == 4 && seen.values().all(|count| *count > 5), "{seen:?}");
}

#[test]
fn the_mix_of_objects_is_that_of_the_schengen_information_system() {
    let alerts: Vec<_> = objects(6000).collect();
    let class = |alert: &pb::Alert| alert.objects.as_ref().unwrap().objects[0].class.as_ref().unwrap().value.clone();
    let documents = share(&alerts, |alert| class(alert) == "document-issued");
    assert!((0.71..0.79).contains(&documents), "{documents}");
    let classes = alerts.iter().map(class).collect::<BTreeSet<_>>().len();
    assert!(classes >= 17, "{classes}");
    let covert =
        share(&alerts, |alert| alert.core.as_ref().unwrap().category.as_ref().unwrap().value == "discreet-check");
    assert!(covert > 0.0 && covert < 0.01, "{covert}");
}

#[test]
fn names_come_from_everywhere_in_their_own_scripts() {
    let generator = Generator::new(SEED);
    let origins: BTreeSet<Origin> = (0..4000).map(|number| generator.origin(number)).collect();
    assert_eq!(origins.len(), 12);
    let scripts: BTreeSet<String> = persons(4000)
        .flat_map(|alert| alert.identities.unwrap_or_default().identities)
        .flat_map(|identity| identity.names)
        .map(|name| name.script)
        .collect();
    assert_eq!(scripts.into_iter().collect::<Vec<_>>(), ["Arab", "Cyrl", "Deva", "Grek", "Hang", "Hani", "Latn"]);
}

/// How many a search without a date finds depends on nothing else as much. Two persons of England and Wales have the same
/// surname with a probability of 0.00096 (marriages of 1975, Lasker 1983); of Korea 0.084 (census of 2000); of China 0.02 to 0.03
/// (the three commonest have 21 % together; Ministry of Public Security, 2007); of Viet Nam 0.11 at least (Nguyễn alone has a third).
/// Records spell one surname in several ways and scripts, which halves that.
#[test]
fn surnames_are_as_common_as_they_are() {
    let generator = Generator::new(SEED);
    let mut surnames = BTreeMap::<Origin, BTreeMap<String, u32>>::new();
    for number in 0..40_000 {
        let identity = generator.person(number).identities.unwrap_or_default().identities.into_iter().next();
        let parts = identity.unwrap_or_default().names.into_iter().next().unwrap_or_default().parts;
        let is_surname = |part: &pb::NamePart| part.kind.as_ref().is_some_and(|kind| kind.value == "surname");
        if let Some(surname) = parts.into_iter().find(is_surname) {
            *surnames.entry(generator.origin(number)).or_default().entry(surname.text).or_default() += 1;
        }
    }
    for (origin, expected) in [
        (Origin::British, 0.0007..0.002),
        (Origin::Korean, 0.03..0.12),
        (Origin::Chinese, 0.01..0.04),
        (Origin::Vietnamese, 0.05..0.18),
    ] {
        let counts = &surnames[&origin];
        let all = f64::from(counts.values().sum::<u32>());
        let pairs: f64 = counts.values().map(|count| f64::from(*count) * f64::from(count - 1)).sum();
        let same = pairs / (all * (all - 1.0));
        assert!(expected.contains(&same), "{origin:?}: {same}");
    }
}

#[test]
fn dates_of_birth_are_known_in_part_or_not_at_all_often_enough() {
    let alerts: Vec<_> = persons(5000).collect();
    let first = |alert: &pb::Alert| alert.identities.as_ref().unwrap().identities[0].birth_dates.first().cloned();
    let unknown = share(&alerts, |alert| first(alert).is_none());
    let in_part = share(&alerts, |alert| first(alert).is_some_and(|birth| birth.day.is_none()));
    let aliases = share(&alerts, |alert| alert.identities.as_ref().unwrap().identities.len() > 1);
    assert!((0.005..0.08).contains(&unknown), "{unknown}");
    assert!((0.03..0.12).contains(&in_part), "{in_part}");
    assert!((0.3..0.45).contains(&aliases), "{aliases}");
}

#[test]
fn the_json_mapping_gives_the_record_back() {
    let pool = DescriptorPool::decode(alert_proto::DESCRIPTOR_SET).unwrap();
    let descriptor = pool.get_message_by_name("alertstore.v1.Alert").unwrap();
    let writer = JsonWriter::new();
    for alert in persons(300).chain(objects(300)) {
        let mut line = Vec::new();
        writer.write(&alert, &mut line).unwrap();
        assert_eq!(line.iter().filter(|byte| **byte == b'\n').count(), 1);
        let mut json = serde_json::Deserializer::from_slice(&line);
        let message = DynamicMessage::deserialize(descriptor.clone(), &mut json).unwrap();
        assert_eq!(message.transcode_to::<pb::Alert>().unwrap(), alert);
    }
}

#[test]
fn almost_every_record_can_be_asked_for() {
    let alerts: Vec<_> = persons(1000).chain(objects(1000)).collect();
    let askable = share(&alerts, |alert| query_for(alert).is_some());
    assert!(askable > 0.99, "{askable}");
}
