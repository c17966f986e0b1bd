//! Number searches: documents, vehicles and other objects.

use std::collections::BTreeMap;

use alert_synth::Generator;

use super::store::*;
use crate::{
    pb,
    search::{Normaliser, explain, identifiers, normalise::number::NumberKind},
};

fn by_vin(vin: &str) -> pb::Query {
    pb::Query { vehicle: Some(pb::VehicleQuery { vin: vin.into(), ..Default::default() }), ..Default::default() }
}

fn by_plate(number: &str, country: &str) -> pb::Query {
    let plate =
        pb::NumberPlate { number: number.into(), country: Some(country).filter(|c| !c.is_empty()).and_then(party) };
    pb::Query { vehicle: Some(pb::VehicleQuery { plate: Some(plate), ..Default::default() }), ..Default::default() }
}

fn by_document(number: &str, country: &str) -> pb::Query {
    let document = pb::DocumentQuery {
        number: number.into(),
        r#type: code("document-type", "passport"),
        issuing_country: Some(country).filter(|c| !c.is_empty()).and_then(party),
    };
    pb::Query { document: Some(document), ..Default::default() }
}

fn by_zone(zone: &str) -> pb::Query {
    pb::Query { mrz: zone.into(), ..Default::default() }
}

fn bearer(number: &str, country: &str) -> pb::Alert {
    let mut alert = person("Anna Eriksson", None);
    let number = pb::NationalNumber { number: number.into(), country: party(country), ..Default::default() };
    alert.identities.as_mut().unwrap().identities[0].national_numbers.push(number);
    alert
}

/// The candidates that are not marked as being of another country.
fn of_country(store: &Store, query: &pb::Query) -> Vec<crate::alert::AlertId> {
    let mut found = store.search(&officer(), query).found;
    found.retain(|found| found.explanation.adjustments.iter().all(|taken| taken.what != explain::COUNTRY_DIFFERS));
    found.iter().map(|found| found.id).collect()
}

#[test]
fn a_document_is_found_by_number_with_or_without_its_country() {
    let mut store = Store::new();
    let gb = store.add(1, passport("533190426", "GBR"));
    let fr = store.add(2, passport("533190426", "FR"));
    assert_eq!(of_country(&store, &by_document("533 190 426", "GB")), [gb]);
    assert_eq!(store.ids(&by_document("533190426", "")), [gb, fr]);
    assert_eq!(store.ids(&by_document("533190427", "GB")), []);
    let answer = store.search(&officer(), &by_document("533190426", "GB"));
    let found = &answer.found[0];
    assert_eq!((found.score, found.by_number, found.title.as_str()), (10_000, true, "533190426"));
    assert_eq!(found.explanation.number_kind, "document");
    assert_eq!(found.explanation.number_how, explain::NUMBER_EXACT);
}

#[test]
fn at_most_two_look_alikes_may_differ_and_an_exact_number_ranks_first() {
    let mut store = Store::new();
    let exact = store.add(1, vehicle("", "BD51 SMR", "GB"));
    let alike = store.add(2, vehicle("", "8051 SMR", "GB"));
    let farther = store.add(3, vehicle("", "80S1 5MR", "GB"));
    assert_eq!(store.ids(&by_plate("bd51smr", "GB")), [exact, alike]);
    assert_eq!(store.ids(&by_plate("8051-smr", "")), [alike, exact, farther]);
    assert_eq!(of_country(&store, &by_plate("BD51 SMR", "FR")), []);
    let answer = store.search(&officer(), &by_plate("BD51SMR", "GB"));
    assert_eq!(answer.found[1].explanation.number_how, explain::NUMBER_LOOK_ALIKE);
}

#[test]
fn each_character_of_a_plate_is_found_as_each_of_its_look_alikes() {
    for class in ["0ODQ", "1I", "2Z", "5S", "8B", "6G"] {
        for known in class.chars() {
            let mut store = Store::new();
            let stolen = store.add(1, vehicle("", &format!("KX{known}4 MRT"), "GB"));
            for read in ('0'..='9').chain('A'..='Z') {
                let found = store.ids(&by_plate(&format!("KX{read}4 MRT"), ""));
                assert_eq!(found == [stolen], class.contains(read), "{known} read as {read}");
            }
        }
    }
}

/// With its first such character, but for the very first, taken for its like.
fn misread(number: &str) -> Option<String> {
    let alike = ["0O", "1I", "5S", "8B"].into_iter().flat_map(|pair| [pair.to_owned(), pair.chars().rev().collect()]);
    let alike: Vec<String> = alike.collect();
    let (at, twin) = number.char_indices().skip(1).find_map(|(at, read)| {
        let pair = alike.iter().find(|pair| pair.starts_with(read))?;
        Some((at, &pair[1..]))
    })?;
    Some(format!("{}{twin}{}", &number[..at], &number[at + 1..]))
}

#[test]
fn numbers_of_every_kind_are_found_as_printed_and_with_one_character_misread() {
    let (generator, normaliser) = (Generator::new(5), Normaliser::default());
    let mut tried: BTreeMap<&str, u32> = NumberKind::NAMES.iter().map(|(_, name)| (*name, 0)).collect();
    let mut lost = Vec::new();
    let generated = (0..1_500).flat_map(|number| [generator.person(number), generator.object(number)]);
    for alert in generated.chain(of_rare_kinds()) {
        for known in identifiers(&alert, normaliser) {
            let tried = tried.get_mut(known.kind.name()).unwrap();
            let Some(misread) = misread(&known.number).filter(|_| *tried < 10) else { continue };
            *tried += 1;
            let mut store = Store::new();
            let id = store.add(1, alert.clone());
            for asked in [&known.number, &misread] {
                if store.ids(&any(asked)) != [id] {
                    lost.push(format!("{} {} as {asked}", known.kind.name(), known.number));
                }
            }
        }
    }
    assert!(lost.is_empty(), "{}", lost.join("\n"));
    tried.retain(|_, tried| *tried == 0);
    assert!(tried.is_empty(), "of these kinds there was none: {tried:?}");
}

/// Alerts with numbers of the kinds that the generator has none of.
fn of_rare_kinds() -> [pb::Alert; 4] {
    use pb::object::Detail;
    let boat = pb::Boat { imo_number: "9574829".into(), ..Default::default() };
    let aircraft = pb::Aircraft { serial_number: "28-7102".into(), ..Default::default() };
    let means = pb::PaymentMeans { number: "4000 1234 5678".into(), ..Default::default() };
    let mut company = person("Anna Eriksson", None);
    let number = pb::RegistrationNumber { number: "SC 581234".into(), ..Default::default() };
    let organisation = pb::OrganisationIdentity { registration_numbers: vec![number], ..Default::default() };
    company.identities.as_mut().unwrap().organisations.push(organisation);
    let things = [("boat", Detail::Boat(boat)), ("aircraft", Detail::Aircraft(aircraft))];
    let [boat, aircraft] = things.map(|(class, detail)| object_alert(class, detail));
    [boat, aircraft, object_alert("payment-means", Detail::PaymentMeans(means)), company]
}

#[test]
fn a_chassis_is_found_whole_by_its_last_eight_and_misread() {
    let mut store = Store::new();
    let whole = store.add(1, vehicle("1M8GDM9AXKP042788", "", ""));
    let tail = store.add(2, vehicle("KP042788", "", ""));
    let old = store.add(3, vehicle("OLD 1234-7", "", ""));
    assert_eq!(store.ids(&by_vin("1M8GDM9AXKP042788")), [whole, tail]);
    assert_eq!(store.ids(&by_vin("KP042788")), [tail, whole]);
    assert_eq!(store.ids(&by_vin("IM8GDM9AXKPO42788")), [whole, tail], "no chassis number has I, O or Q");
    assert_eq!(store.ids(&by_vin("old12347")), [old]);
    for read in ["1M8GDM9XKP042788", "1M8GDM9AAXKP042788"] {
        assert_eq!(store.ids(&by_vin(read)), [whole, tail], "one character was left out, or doubled: {read}");
        assert_eq!(store.ids(&any(read)), [whole, tail], "{read} as any number");
    }
    let answer = store.search(&officer(), &by_vin("KP042788"));
    assert_eq!(answer.found[1].explanation.number_how, explain::NUMBER_LAST_8);
}

#[test]
fn a_passport_finds_no_car_whose_chassis_number_ends_alike() {
    let mut store = Store::new();
    let car = store.add(1, vehicle("1M8GDM9AXKP042788", "", ""));
    let short = store.add(2, vehicle("B1234567", "", ""));
    let passport = store.add(3, passport("KP042788", "GB"));
    assert_eq!(store.ids(&by_document("KP042788", "GB")), [passport]);
    assert_eq!(store.ids(&any("KP042788")), [passport, car], "the kind of number is not known");
    assert_eq!(store.ids(&any("AB1234567")), []);
    assert_eq!(store.ids(&pb::Query { legs: vec![pb::Leg::Vehicle as i32], ..any("KP042788") }), [car]);
    let class = code("object-class", "vehicle");
    let object = pb::ObjectQuery { class, number: "KP042788".into(), ..Default::default() };
    assert_eq!(store.ids(&pb::Query { object: Some(object), ..Default::default() }), [passport, car]);
    assert_eq!(store.ids(&any("WVWZZZ1JZB1234567")), [short], "as long as a chassis number");
}

#[test]
fn a_country_that_nobody_knows_or_that_has_split_contradicts_none() {
    let mut store = Store::new();
    let british = store.add(1, passport("533190426", "GB"));
    let others =
        [(2, "ZZZ"), (3, "XXX"), (4, "YUG")].map(|(at, country)| store.add(at, passport("533190426", country)));
    let all = [&[british][..], &others].concat();
    for country in ["GB", "ZZZ", "XXX", "YUG"] {
        assert_eq!(store.ids(&by_document("533190426", country)), all, "{country}");
    }
    assert_eq!(of_country(&store, &by_document("533190426", "FR")), others);
}

#[test]
fn any_number_finds_every_kind_and_explicit_legs_restrict() {
    let mut store = Store::new();
    let gun = store.add(
        1,
        object_alert(
            "firearm",
            pb::object::Detail::Firearm(pb::Firearm { serial_number: "AB-12345".into(), ..Default::default() }),
        ),
    );
    let document = store.add(2, passport("AB12345", "GB"));
    let plate = store.add(3, vehicle("", "AB 12345", "GB"));
    assert_eq!(store.ids(&any("ab12345")).len(), 3);
    assert_eq!(store.ids(&by_plate("AB12345", "")), [plate, gun, document], "another kind is found too, for less");
    let only = pb::Query { legs: vec![pb::Leg::Vehicle as i32], ..by_plate("AB12345", "") };
    assert_eq!(store.ids(&only), [plate]);
    let only = pb::Query { legs: vec![pb::Leg::Document as i32], ..any("AB12345") };
    assert_eq!(store.ids(&only), [document]);
    let object =
        pb::ObjectQuery { class: code("object-class", "firearm"), number: "AB12345".into(), ..Default::default() };
    assert_eq!(store.ids(&pb::Query { object: Some(object), ..Default::default() })[0], gun);
}

/// An alert for each place of a record that holds a number, and the number as it is compared.
pub(super) fn one_of_each() -> Vec<(pb::Alert, &'static str)> {
    use pb::object::Detail;
    let numbers = |kind: &str, number: &str| pb::ObjectNumber {
        kind: code("number-kind", kind),
        number: number.into(),
        country: None,
    };
    let cases = [
        (Detail::Vehicle(pb::Vehicle { engine_number: "EN-1001".into(), ..Default::default() }), "EN1001"),
        (Detail::Boat(pb::Boat { hull_number: "GB-ABC12345D404".into(), ..Default::default() }), "ABC12345D404"),
        (Detail::Boat(pb::Boat { imo_number: "IMO 9074729".into(), ..Default::default() }), "9074729"),
        (Detail::Boat(pb::Boat { registration: "SSR 123456".into(), ..Default::default() }), "SSR123456"),
        (Detail::Aircraft(pb::Aircraft { registration: "G-ABCD".into(), ..Default::default() }), "GABCD"),
        (Detail::Aircraft(pb::Aircraft { serial_number: "28-7102".into(), ..Default::default() }), "287102"),
        (Detail::Engine(pb::Engine { serial_number: "OB 77123".into(), ..Default::default() }), "OB77123"),
        (Detail::Container(pb::Container { number: "CSQU 305438".into(), ..Default::default() }), "CSQU305438"),
        (Detail::Equipment(pb::Equipment { serial_number: "SN:99-1".into(), ..Default::default() }), "SN991"),
        (
            Detail::RegistrationCertificate(pb::RegistrationCertificate {
                number: "V5C 1".into(),
                ..Default::default()
            }),
            "V5C1",
        ),
        (Detail::NumberPlate(pb::NumberPlate { number: "X 77 YZ".into(), country: None }), "X77YZ"),
        (Detail::Banknote(pb::Banknote { serial_number: "HB 21 1".into(), ..Default::default() }), "HB211"),
        (Detail::PaymentMeans(pb::PaymentMeans { number: "4000 1".into(), ..Default::default() }), "40001"),
        (Detail::Other(pb::OtherObject { serial_number: "Q-7".into(), ..Default::default() }), "Q7"),
    ];
    let mut alerts: Vec<_> =
        cases.into_iter().map(|(detail, number)| (object_alert("other", detail), number)).collect();
    let mut further = object_alert("other", Detail::Other(pb::OtherObject::default()));
    further.objects.as_mut().unwrap().objects[0].numbers.push(numbers("serial", "F 5555"));
    alerts.push((further, "F5555"));
    let mut holder = person("Anna Eriksson", None);
    holder.identities.as_mut().unwrap().identities[0].national_numbers.push(pb::NationalNumber {
        kind: code("national-number", "gb-nino"),
        country: party("GB"),
        number: "QQ 12 34 56 C".into(),
    });
    alerts.push((holder, "QQ123456C"));
    alerts
}

#[test]
fn every_kind_of_identifier_is_found() {
    let mut store = Store::new();
    let added: Vec<_> = (1..).zip(one_of_each()).map(|(at, (alert, number))| (store.add(at, alert), number)).collect();
    for (id, number) in added {
        assert_eq!(store.ids(&any(number)), [id], "{number}");
    }
}

#[test]
fn a_dutch_identity_card_finds_whoever_bears_the_personal_number_in_its_zone() {
    let mut store = Store::new();
    let wanted = store.add(1, bearer("999999990", "NL"));
    store.add(2, bearer("999999990", "BE"));
    let zone = "I<NLDSPECI20142999999990<<<<<8\n6503101F2403096NLD<<<<<<<<<<<8\nDE<BRUIJN<<WILLEKE<LISELOTTE<<";
    assert_eq!(store.ids(&by_zone(zone)), [wanted]);
}

#[test]
fn a_spanish_identity_card_is_found_by_its_holders_number() {
    let mut store = Store::new();
    let stolen = store.add(1, passport("99999999R", "ES"));
    let zone = "IDESPBAA000589599999999R<<<<<<\n8001014F3106028ESP<<<<<<<<<<<9\nESPANOLA<ESPANOLA<<CARMEN<<<<<";
    assert_eq!(store.ids(&by_zone(zone)), [stolen]);
    let legs = vec![pb::Leg::Document as i32];
    assert_eq!(store.ids(&pb::Query { legs, ..by_zone(zone) }), [stolen]);
}

#[test]
fn a_british_driving_licence_is_found_with_and_without_its_issue_number() {
    let written = ["MORGA 753116 SM9IJ", "MORGA 753116 SM9IJ 35", "MORGA753116SM9IJ36"];
    for known in written {
        let mut store = Store::new();
        let licence = store.add(1, passport(known, "GB"));
        for asked in written {
            assert_eq!(store.ids(&by_document(asked, "GB")), [licence], "{known} by {asked}");
            assert_eq!(store.ids(&any(asked)), [licence], "{known} by {asked}");
        }
    }
}

#[test]
fn a_misread_driving_licence_is_found_with_its_issue_number_behind_it() {
    let mut store = Store::new();
    let licence = store.add(1, passport("MORGA 753116 SM9IJ", "GB"));
    for read in ["M0RGA753116SM9IJ35", "MORGA7531I6SM9IJ35", "MORGA753116SM9IJ3S"] {
        assert_eq!(store.ids(&by_document(read, "GB")), [licence], "{read}");
        assert_eq!(store.ids(&any(read)), [licence], "{read}");
    }
}

#[test]
fn a_container_is_found_misread_and_whatever_its_check_digit_was_taken_for() {
    let mut store = Store::new();
    let mut container = |at, number: &str| {
        let container = pb::Container { number: number.into(), country: None };
        store.add(at, object_alert("container", pb::object::Detail::Container(container)))
    };
    let known = [container(1, "CSQU 305438 3"), container(2, "CSQU 305438"), container(3, "CSQU 305438 8")];
    let class = || code("object-class", "container");
    let by = |number: &str| {
        let object = pb::ObjectQuery { class: class(), number: number.into(), ..Default::default() };
        pb::Query { object: Some(object), ..Default::default() }
    };
    for read in ["CSQU3054383", "CSQU3054384", "CSQU305438", "C5QU305438", "CSQU3O54383", "C5QU3O54384"] {
        assert_eq!(store.ids(&by(read)), known, "{read}");
        assert_eq!(store.ids(&any(read)), known, "{read}");
    }
    let warnings = |number: &str| parse(&by(number)).unwrap().warnings.len();
    assert_eq!((warnings("CSQU3054383"), warnings("CSQU3054384")), (0, 1));
}

#[test]
fn a_hull_is_found_with_and_without_the_country_of_its_builder() {
    let mut store = Store::new();
    let written = ["GB-ABC12345D707", "ABC12345D707"];
    let mut boat = |at, number: &str| {
        let boat = pb::Boat { hull_number: number.into(), ..Default::default() };
        store.add(at, object_alert("boat", pb::object::Detail::Boat(boat)))
    };
    let boats = [boat(1, written[0]), boat(2, written[1])];
    for asked in written {
        let object = pb::ObjectQuery { number: asked.into(), ..Default::default() };
        assert_eq!(store.ids(&pb::Query { object: Some(object), ..Default::default() }), boats, "{asked}");
        assert_eq!(store.ids(&any(asked)), boats, "{asked}");
    }
}

#[test]
fn a_plate_with_an_umlaut_or_in_arabic_is_found_in_its_other_writing() {
    for (one, other, country) in [
        ("MÜ-AB 123", "MUE AB123", "DE"),
        ("MÜ-AB 123", "MU AB123", "DE"),
        ("MU AB123", "MUE AB123", "DE"),
        ("ا ب هـ ١٢٣٤", "1234 HBA", "SA"),
        ("أ ب ه 1234", "ABH 1234", "SA"),
        ("س ل م ٨٣٤", "SLM 834", "EG"),
    ] {
        for (known, asked) in [(one, other), (other, one)] {
            let mut store = Store::new();
            let car = store.add(1, vehicle("", known, country));
            for country in [country, ""] {
                assert_eq!(store.ids(&by_plate(asked, country)), [car], "{known} by {asked} of {country:?}");
            }
            assert_eq!(of_country(&store, &by_plate(asked, "GB")), [], "{known} by {asked}");
        }
    }
}

#[test]
fn the_plate_itself_ranks_before_one_that_an_umlaut_may_make_of_it() {
    let mut store = Store::new();
    let coesfeld = store.add(1, vehicle("", "COE-AB 123", "DE"));
    let coburg = store.add(2, vehicle("", "CO-AB 123", "DE"));
    assert_eq!(store.ids(&by_plate("CO AB123", "DE")), [coburg, coesfeld]);
    assert_eq!(store.ids(&by_plate("COE AB123", "DE")), [coesfeld, coburg]);
}

#[test]
fn a_spanish_number_is_found_with_and_without_the_zeros_before_it() {
    for [one, other] in [["01234567L", "1234567L"], ["X0123456L", "X123456L"], ["X-01234567-L", "X1234567L"]] {
        for (known, asked) in [(one, other), (other, one)] {
            let mut store = Store::new();
            let wanted = store.add(1, bearer(known, "ES"));
            let card = store.add(2, passport(known, "ES"));
            let person = pb::PersonQuery { national_number: asked.into(), ..Default::default() };
            let query = pb::Query { person: Some(person), ..Default::default() };
            assert_eq!(store.ids(&query), [wanted, card], "{known} by {asked}");
            assert_eq!(store.ids(&by_document(asked, "ES")), [card, wanted], "{known} by {asked}");
            assert_eq!(store.ids(&any(asked)), [wanted, card], "{known} by {asked}");
        }
    }
}

#[test]
fn a_number_of_one_country_is_not_sought_as_another_country_spells_it() {
    let mut store = Store::new();
    store.add(1, vehicle("", "AEB 123", "GB"));
    store.add(2, passport("12345A", "GB"));
    let german = store.add(3, vehicle("", "AEB 123", "DE"));
    let spanish = store.add(4, passport("12345A", "ES"));
    assert_eq!(store.ids(&by_plate("AB 123", "")), [german], "an umlaut is German");
    assert_eq!(store.ids(&any("0012345A")), [spanish], "zeros that come and go are Spanish");
}

#[test]
fn a_police_a_criminal_record_and_an_insurance_number_are_found_in_their_other_spelling() {
    for [one, other] in [
        ["2003/0062845E", "03/62845E"],
        ["064072/62X", "64072/62X"],
        ["SF39/000083X", "SF 39 83X"],
        ["QQ 12 34 56 C", "QQ 12 34 56"],
    ] {
        for (known, asked) in [(one, other), (other, one)] {
            let mut store = Store::new();
            let wanted = store.add(1, bearer(known, "GB"));
            let person = pb::PersonQuery { national_number: asked.into(), ..Default::default() };
            let query = pb::Query { person: Some(person), ..Default::default() };
            assert_eq!(store.ids(&query), [wanted], "{known} by {asked}");
            assert_eq!(store.ids(&any(asked)), [wanted], "{known} by {asked}");
        }
    }
}

#[test]
fn a_handset_is_found_with_and_without_check_digit_and_version() {
    use pb::object::Detail;
    let mut store = Store::new();
    let phone = pb::Equipment { serial_number: "49-015420-323751".into(), ..Default::default() };
    let short = store.add(1, object_alert("it-equipment", Detail::Equipment(phone)));
    let mut phone = object_alert("it-equipment", Detail::Equipment(pb::Equipment::default()));
    phone.objects.as_mut().unwrap().objects[0].numbers.push(pb::ObjectNumber {
        kind: code("number-kind", "imei"),
        number: "49-015420-323751-8".into(),
        country: None,
    });
    let whole = store.add(2, phone);
    // As networks send it.
    let phone = pb::Equipment { serial_number: "490154203237510".into(), ..Default::default() };
    let sent = store.add(3, object_alert("it-equipment", Detail::Equipment(phone)));
    let phones = [short, whole, sent];
    for number in ["49015420323751", "490154203237518", "490154203237510", "4901542032375101"] {
        assert_eq!(store.ids(&any(number)), phones, "{number}");
        let object = pb::ObjectQuery { number: number.into(), ..Default::default() };
        assert_eq!(store.ids(&pb::Query { object: Some(object), ..Default::default() }), phones, "{number}");
    }
    assert_eq!(store.ids(&any("49015420323752")), [], "another handset");
}

#[test]
fn a_number_inside_a_range_of_blank_documents_is_found() {
    let mut store = Store::new();
    let mut blanks = passport("A0001200", "GB");
    blanks.objects.as_mut().unwrap().objects[0].number_range_to = "A0002999".into();
    let blanks = store.add(1, blanks);
    for number in ["A0001200", "A0001201", "A0002500", "A0002999", "A0O02500", "A00025O0", "A000250O"] {
        assert_eq!(store.ids(&by_document(number, "GB")), [blanks], "{number}");
    }
    for number in ["A0001199", "A0003000", "B0001500"] {
        assert_eq!(store.ids(&by_document(number, "GB")), [], "{number}");
    }
    let answer = store.search(&officer(), &by_document("A0002500", "GB"));
    assert_eq!(answer.found[0].explanation.number_how, explain::NUMBER_IN_RANGE);

    let mut italian = passport("CA00100AA", "IT");
    italian.objects.as_mut().unwrap().objects[0].number_range_to = "CA00199AA".into();
    let italian = store.add(2, italian);
    for number in ["CA00150AA", "CAO0150AA", "CA0015OAA"] {
        assert_eq!(store.ids(&by_document(number, "IT")), [italian], "{number}");
    }
    assert_eq!(store.ids(&by_document("CA00150AB", "IT")), []);
}

#[test]
fn both_ends_of_a_foreign_series_that_crosses_a_letter_are_found() {
    let mut store = Store::new();
    let mut blanks = passport("08AK99990", "FR");
    blanks.objects.as_mut().unwrap().objects[0].number_range_to = "08AL00010".into();
    let blanks = store.add(1, blanks);
    for number in ["08AK99990", "08AL00010", "08ALO0010"] {
        assert_eq!(store.ids(&by_document(number, "FR")), [blanks], "{number}");
    }
    assert_eq!(store.ids(&by_document("08AL00011", "FR")), []);
}

#[test]
fn a_vehicle_is_found_by_a_plate_that_was_entered_as_its_registration_mark() {
    let mut store = Store::new();
    let mut car = vehicle("1M8GDM9AXKP042788", "", "");
    car.objects.as_mut().unwrap().objects[0].numbers.push(pb::ObjectNumber {
        kind: code("number-kind", "registration"),
        number: "M 12".into(),
        country: party("GB"),
    });
    let car = store.add(1, car);
    assert_eq!(store.ids(&by_plate("M12", "GB")), [car]);
}

#[test]
fn papers_and_plates_are_found_whatever_code_stands_for_their_country() {
    let mut store = Store::new();
    let bermudan = store.add(1, passport("123456789", "BM"));
    let hong_kong = store.add(2, passport("K12345678", "HK"));
    assert_eq!(store.ids(&by_document("123456789", "GBD")), [bermudan]);
    assert_eq!(store.ids(&by_document("K12345678", "CHN")), [hong_kong]);
    let french = store.add(3, vehicle("", "AA-229-AA", "FR"));
    assert_eq!(store.ids(&by_plate("AA229AA", "F")), [french], "the sign on a car is no code, and contradicts nothing");
    assert_eq!(of_country(&store, &by_plate("AA229AA", "DE")), []);
    let german = store.add(4, vehicle("", "WÜ-AB 123", "DE"));
    assert_eq!(store.ids(&by_plate("WUAB123", "DE")), [german], "as a camera reads it");
}

#[test]
fn a_stolen_plate_is_found_as_an_object_and_a_boat_by_its_name() {
    use pb::object::Detail;
    let mut store = Store::new();
    let plate = |number: &str| Detail::NumberPlate(pb::NumberPlate { number: number.into(), country: party("GB") });
    let short = store.add(1, object_alert("number-plate", plate("M 12")));
    let query = |number: &str, legs: &[pb::Leg]| pb::Query {
        object: Some(pb::ObjectQuery {
            class: code("object-class", "number-plate"),
            number: number.into(),
            ..Default::default()
        }),
        legs: legs.iter().map(|leg| *leg as i32).collect(),
        ..Default::default()
    };
    assert_eq!(store.ids(&query("M12", &[])), [short]);
    assert_eq!(store.ids(&query("M12", &[pb::Leg::Object])), [short]);
    let boat = pb::Boat { name: "Northern Star".into(), ..Default::default() };
    let boat = store.add(2, object_alert("boat", Detail::Boat(boat)));
    assert_eq!(store.ids(&any("northern star")), [boat]);
}

#[test]
fn numbers_attached_to_a_person_find_the_persons_alert() {
    let mut store = Store::new();
    let mut alert = person("Anna Eriksson", Some(date(1974, 8, 12)));
    alert.objects = vehicle("", "BD51 SMR", "GB").objects;
    let alert = store.add(1, alert);
    assert_eq!(store.ids(&by_plate("BD51SMR", "GB")), [alert]);
}

#[test]
fn a_make_that_differs_leaves_out_a_serial_number_but_not_a_plate() {
    let mut store = Store::new();
    let mut gun =
        pb::Firearm { serial_number: "77123".into(), make: code("firearm-make", "glock"), ..Default::default() };
    let glock = store.add(1, object_alert("firearm", pb::object::Detail::Firearm(gun.clone())));
    gun.make = code("firearm-make", "beretta");
    let beretta = store.add(2, object_alert("firearm", pb::object::Detail::Firearm(gun)));
    let query = |make: &str| pb::Query {
        object: Some(pb::ObjectQuery {
            class: code("object-class", "firearm"),
            number: "77123".into(),
            make: code("firearm-make", make).filter(|_| !make.is_empty()),
            ..Default::default()
        }),
        ..Default::default()
    };
    assert_eq!(store.ids(&query("glock")), [glock]);
    assert_eq!(store.ids(&query("")), [glock, beretta]);
}

#[test]
fn a_firearm_of_a_make_that_the_list_lacks_is_found_whatever_make_is_asked_for() {
    let mut store = Store::new();
    let gun = |make: &str| {
        let make = code("firearm-make", make);
        let gun = pb::Firearm { serial_number: "77123".into(), make, ..Default::default() };
        object_alert("firearm", pb::object::Detail::Firearm(gun))
    };
    let other = store.add(1, gun("other"));
    store.add(2, gun("beretta"));
    let make = code("firearm-make", "glock");
    let object = pb::ObjectQuery { number: "77123".into(), make, ..Default::default() };
    assert_eq!(store.ids(&pb::Query { object: Some(object), ..Default::default() }), [other]);
    let sharing = crate::search::sharing_an_identifier(&store.view, Normaliser::default(), &gun("glock")).unwrap();
    assert_eq!(sharing, [other], "they may be one firearm");
}

#[test]
fn a_car_and_its_registration_certificate_are_two_subjects() {
    let mut store = Store::new();
    let vin = "1M8GDM9AXKP042788";
    let certificate = pb::RegistrationCertificate { vin: vin.into(), ..Default::default() };
    let certificate =
        object_alert("registration-certificate", pb::object::Detail::RegistrationCertificate(certificate));
    let stolen = store.add(1, certificate.clone());
    let car = store.add(2, vehicle(vin, "", ""));
    let sharing = |alert| crate::search::sharing_an_identifier(&store.view, Normaliser::default(), &alert).unwrap();
    assert_eq!((sharing(vehicle(vin, "", "")), sharing(certificate)), (vec![car], vec![stolen]));
}

#[test]
fn a_model_in_other_words_hides_no_serial_number() {
    let mut store = Store::new();
    let gun = pb::Firearm { serial_number: "77123".into(), model: "17 Gen5".into(), ..Default::default() };
    let gun = store.add(1, object_alert("firearm", pb::object::Detail::Firearm(gun)));
    let score = |model: &str| {
        let object = pb::ObjectQuery { number: "77123".into(), model: model.into(), ..Default::default() };
        let answer = store.search(&officer(), &pb::Query { object: Some(object), ..Default::default() });
        assert_eq!(answer.found.iter().map(|found| found.id).collect::<Vec<_>>(), [gun], "{model}");
        answer.found[0].score
    };
    assert_eq!((score("17"), score("17 gen 5"), score("19")), (10_000, 10_000, 9_000));
}

#[test]
fn a_firearm_is_found_whatever_its_cartridge_is_called() {
    let mut store = Store::new();
    let mut gun = |number, calibre: Option<pb::Code>| {
        let firearm = pb::Firearm { serial_number: "77123".into(), calibre, ..Default::default() };
        store.add(number, object_alert("firearm", pb::object::Detail::Firearm(firearm)))
    };
    let (nato, winchester, unknown) =
        (gun(1, code("calibre", "7-62x51")), gun(2, code("calibre", "308-win")), gun(3, None));
    let object = pb::ObjectQuery { number: "77123".into(), calibre: code("calibre", "308-win"), ..Default::default() };
    let answer = store.search(&officer(), &pb::Query { object: Some(object), ..Default::default() });
    let found: Vec<_> = answer.found.iter().map(|found| (found.id, found.score)).collect();
    assert_eq!(found, [(winchester, 10_000), (unknown, 10_000), (nato, 9_000)]);
}

#[test]
fn a_currency_or_a_denomination_narrows_and_an_unknown_one_excludes_nothing() {
    use pb::object::Detail;
    let mut store = Store::new();
    let mut note = |number, currency: &str, denomination: &str| {
        let (currency, denomination) = (currency.into(), denomination.into());
        let note = pb::Banknote { serial_number: "HB211".into(), currency, denomination };
        store.add(number, object_alert("banknote", Detail::Banknote(note)))
    };
    let (twenty, ten, euros) = (note(4, "GBP", "20"), note(5, "GBP", "10"), note(6, "EUR", "20"));
    let ids = |object| store.ids(&pb::Query { object: Some(object), ..Default::default() });
    let note = pb::ObjectQuery { number: "HB211".into(), ..Default::default() };
    assert_eq!(ids(note.clone()), [twenty, ten, euros]);
    assert_eq!(ids(pb::ObjectQuery { currency: "GBP".into(), ..note.clone() }), [twenty, ten]);
    assert_eq!(ids(pb::ObjectQuery { currency: "pounds".into(), ..note.clone() }), [twenty, ten, euros]);
    for amount in ["20", "20.00"] {
        assert_eq!(ids(pb::ObjectQuery { denomination: amount.into(), ..note.clone() }), [twenty, euros], "{amount}");
    }
}

#[test]
fn own_words_for_a_make_or_calibre_hide_no_firearm_whether_an_officers_or_a_sources() {
    let mut store = Store::new();
    let mut gun = |number, make: &str, calibre: &str| {
        let (make, calibre) = (code("firearm-make", make), code("calibre", calibre));
        let gun = pb::Firearm { serial_number: "LGC170192".into(), make, calibre, ..Default::default() };
        store.add(number, object_alert("firearm", pb::object::Detail::Firearm(gun)))
    };
    let (gun, unlisted) = (gun(1, "cz", "9-parabellum"), gun(2, "ceska-zbrojovka", "9mm-luger"));
    let search = |make: &str, calibre: &str| {
        let (make, calibre) = (code("make", make), code("calibre", calibre));
        let object = pb::ObjectQuery { number: "LGC170192".into(), make, calibre, ..Default::default() };
        let mut query = parse(&pb::Query { object: Some(object), ..Default::default() }).unwrap();
        query.read_codes(&store.rules);
        let answer = store.search_parsed(&officer(), &query, store.rules.search_profile());
        let told: Vec<String> = query.warnings.into_iter().map(|warning| warning.field_path).collect();
        (answer.found.iter().map(|found| found.id).collect::<Vec<_>>(), told.join(" "))
    };
    let unknown = "query.object.make query.object.calibre";
    for (make, calibre, found, told) in [
        ("CZ", "9 x 19 mm Parabellum", vec![gun, unlisted], ""),
        ("Ceska Zbrojovka", "9mm", vec![gun, unlisted], unknown),
        ("Glock", "", vec![unlisted], ""),
    ] {
        assert_eq!(search(make, calibre), (found, told.to_owned()), "{make} {calibre}");
    }
}

#[test]
fn alerts_on_one_subject_are_told_by_their_strong_identifiers() {
    let mut store = Store::new();
    let a = store.add(1, passport("533190426", "GB"));
    let hidden = store.add_covert(2, passport("533190426", "GB"));
    store.add(3, passport("533190426", "FR"));
    store.add(4, vehicle("", "533190426", "GB"));
    let sharing = |alert| crate::search::sharing_an_identifier(&store.view, Normaliser::default(), &alert).unwrap();
    assert_eq!(sharing(passport("533 190 426", "GBR")), [a, hidden]);
    assert_eq!(sharing(vehicle("", "533190426", "GB")), [], "plates go from car to car");
}

#[test]
fn a_passport_of_a_state_that_split_is_not_another_states_with_the_same_number() {
    let mut store = Store::new();
    let [unstated, british, yugoslav] =
        [(1, ""), (2, "GB"), (3, "YUG")].map(|(at, country)| store.add(at, passport("533190426", country)));
    let sharing = |country| {
        let alert = passport("533190426", country);
        crate::search::sharing_an_identifier(&store.view, Normaliser::default(), &alert).unwrap()
    };
    assert_eq!(sharing("GBR"), [unstated, british]);
    assert_eq!(sharing("YU"), [unstated, yugoslav]);
    assert_eq!(sharing(""), [unstated, british, yugoslav]);
}
