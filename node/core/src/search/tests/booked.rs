//! Names and dates as booking systems, registries and company records write them.

use alert_synth::Generator;

use super::store::*;
use crate::{
    pb,
    search::{Normaliser, normalise::name::Role},
};

fn named(name: &str, born: Option<pb::PartialDate>) -> pb::Query {
    pb::Query { person: Some(by_name(name, born)), ..Default::default() }
}

#[test]
fn a_name_that_is_run_together_and_cut_needs_the_exact_date() {
    let (mut store, born) = (Store::new(), Some(date(1975, 8, 19)));
    let ids = [("Marcelo Ignacio Valderrano Quistes", 1), ("Jürgen Matthäus de la Orlend-Harnwick", 2)]
        .map(|(name, number)| store.add(number, person(name, born)));
    for (name, wanted) in [
        ("VALDERRANOQUISTES/MARCELOIGN", 0),
        ("VALDERRANOQUISTES/M", 0),
        ("VALDERRANOQU/MARCELOIGN MR", 0),
        ("VALDERRANOQUISTESMARCELOIG", 0),
        ("VALDERRANOQUISTES/MARCELOIGNACIOM", 0),
        ("DELAORLENDHARNW/JUERGENMATTH", 1),
        ("ORLENDHARNWICKDELA/JURGENMATTHAUS", 1),
        ("HARNWICK/JUER", 1),
        ("HARNWICK/JUERMR", 1),
    ] {
        assert_eq!(store.ids(&named(name, born)), [ids[wanted]], "{name}");
    }
    assert_eq!(store.ids(&named("VALDERRANOQU/MARCELOIGN", Some(date(1975, 8, 18)))), []);
    for other in ["VALDERRANOPERES/MARCELOJULIO", "VALDERR/MARC"] {
        assert_eq!(store.ids(&named(other, born)), [], "{other}");
    }
}

#[test]
fn generated_names_are_found_wherever_a_booking_cuts_them() {
    let (generator, born, mut asked) = (Generator::new(11), Some(date(1975, 8, 19)), 0);
    for section in (0..300).filter_map(|number| generator.person(number).identities) {
        let Some(pb::NameForm { parts, .. }) = section.identities[0].names.first() else { continue };
        let field = |is_given: bool| {
            let of_kind =
                parts.iter().filter(|it| it.kind.as_ref().is_some_and(|it| it.value.ends_with("surname")) != is_given);
            let tokens = Normaliser::default().tokens(&Vec::from_iter(of_kind.map(|it| &*it.text)));
            tokens.iter().filter(|it| it.role != Role::Particle).map(|it| &*it.base).collect::<String>()
        };
        let (surname, given, mut store) = (field(false), field(true), Store::new());
        let name = Vec::from_iter(parts.iter().map(|it| &*it.text)).join(" ");
        let wanted = store.add(1, person(&name, born));
        let whole = format!("{surname}/{given}");
        for end in (20.max(surname.len() + 2)..whole.len()).filter(|_| whole.is_ascii()) {
            assert_eq!(store.ids(&named(&whole[..end], born)), [wanted], "{name} by {}", &whole[..end]);
            asked += 1;
        }
    }
    assert!(asked > 100, "{asked}");
}

#[test]
fn a_name_that_is_run_together_is_found_beside_a_second_difference() {
    let born = Some(date(1975, 8, 19));
    for (stored, asked, needs_date) in [
        ("Babatunde Oyewarun", "OYEWARUN/OLUWASEUNBABATUNDE", false),
        ("Lorenzo Quintarelle", "QUINTARELLEDORIA/LORENZOMARIA", false),
        ("Mohammed Tarnwick", "TARNWICK/TARIQMUHAMMAD", false),
        ("Ali Hassan Omar Khalid Yusuf Wexlowe", "WEXLOWE/ALIHASSANOMARKHALIDYUSUF", false),
        ("Aurelio Stenmarrow", "STENMARROW/AMR", true),
        ("Aurelio Harnwick", "HARNWICKAUR", true),
        ("Aurelio Tollmarrow", "TOLLMARROVAURELIO", false),
        ("Константин Аркадьевич Вышнегорский", "VYSHNEGORSKIY/KONSTANTINARKA", true),
    ] {
        let mut store = Store::new();
        let wanted = store.add(1, person(stored, born));
        for born in [born, born.filter(|_| needs_date)] {
            assert_eq!(store.ids(&named(asked, born)), [wanted], "{asked} {born:?}");
        }
    }
}

#[test]
fn generated_names_are_found_without_spaces_whenever_they_are_found_with_them() {
    let (generator, born) = (Generator::new(12), Some(date(1975, 8, 19)));
    let words = |number| {
        let parts = generator.person(number).identities?.identities.first()?.names.first()?.parts.clone();
        let tokens = Normaliser::default().tokens(&Vec::from_iter(parts.iter().map(|it| &*it.text)));
        Some(Vec::from_iter(tokens.iter().map(|it| it.base.clone())))
            .filter(|it| it.len() > 1 && it.concat().is_ascii())
    };
    // With the exact date, and with a record that has none.
    let (mut asked, mut missed) = ([0; 2], [Vec::new(), Vec::new()]);
    for (number, stored, other) in (0..600).filter_map(|it| Some((it as usize, words(it)?, words(it + 1000)?))) {
        let (surname, mut given) = stored.split_last().map(|(last, rest)| (last, rest.to_vec())).unwrap();
        // Every third passport has the names of its record. The others have one more, at any place.
        if number % 3 > 0 {
            given.insert(number / 3 % (given.len() + 1), other[0].clone());
        }
        let [spaced, joined] = [" ", ""].map(|space| format!("{surname}/{}", given.join(space)));
        for (at, stored_born) in [born, None].into_iter().enumerate() {
            let mut store = Store::new();
            store.add(1, person(&stored.join(" "), stored_born));
            let is_found = |name: &str| {
                let answer = store.search(&officer(), &named(name, born));
                answer.found.len() + answer.coincidences as usize > 0
            };
            if is_found(&spaced) {
                asked[at] += 1;
                missed[at].extend((!is_found(&joined)).then(|| format!("{joined} for {}", stored.join(" "))));
            }
        }
    }
    assert!(
        asked[1] > 400 && missed[0].len() * 100 <= asked[0] && missed[1].len() * 100 <= asked[1] * 2,
        "{asked:?} {missed:#?}"
    );
}

#[test]
fn one_name_with_the_exact_date_forgives_one_error() {
    let (mut store, born) = (Store::new(), Some(date(1981, 3, 14)));
    let wanted = store.add(1, person("Aurelio Stenmarrow", born));
    for name in ["Stenmarrov", "Stanmarrow", "Stenmarow", "Stenmarrwo", "Aurelia"] {
        assert_eq!(store.ids(&named(name, born)), [wanted], "{name}");
        assert_eq!(store.ids(&named(name, Some(date(1981, 3, 15)))), [], "{name}");
    }
    assert_eq!(store.ids(&named("Pim Stenmarrov", born)), []);
    let marked = store.add(2, person("Jörg Müllerschön", born));
    assert_eq!(["Muellerschoem", "Nuellerschoen"].map(|it| store.ids(&named(it, born))), [[marked]; 2]);
}

#[test]
fn the_exact_date_forgives_another_spelling_beside_a_join_or_a_typo() {
    let born = Some(date(1981, 3, 14));
    for (stored, asked) in [
        ("Aleksandr Vorlanov", "VORLANOV/ALEXANDERSERGEYEVICH"),
        ("Petr Tarvenik", "TARVENIK/PYOTRDAVID"),
        ("Aleksey Orlendo", "ORLENDO/MARIAALEXEI"),
        ("Gulnara Tarvenik", "TARVENIK/MARIAGOULNORAISLAMOVNA"),
        ("كريم نبيل منصور", "Mamsour"),
        ("كريم نبيل منصور", "Karim Nabil Mamsour"),
        ("Константин Аркадьевич Вышнегорский", "Konstantin Arkadyevich Vyshnegorsly"),
        ("Tariq Muntasir", "Tariq Montaker"),
    ] {
        let mut store = Store::new();
        let wanted = store.add(1, person(stored, born));
        assert_eq!(store.ids(&named(asked, born)), [wanted], "{asked}");
        assert_eq!(store.ids(&named(asked, Some(date(1962, 8, 27)))), [], "{asked}");
    }
}

#[test]
fn every_assigned_date_stands_for_its_year_on_either_side() {
    let real = Some(date(1958, 3, 14));
    for assigned in [(1, 1), (7, 1), (12, 31)].map(|(month, day)| Some(date(1958, month, day))) {
        for (stored, asked) in [(real, assigned), (assigned, real)] {
            let mut store = Store::new();
            // Both names are common.
            (0..30).for_each(|number| _ = store.add(number, person("Martin Fenwold", Some(date(1930, 5, 20)))));
            store.add(99, person("Martin Fenwold", stored));
            let answer = store.search(&officer(), &named("Martin Fenwold", asked));
            assert_eq!(answer.found.len() + answer.coincidences as usize, 1, "{stored:?} by {asked:?}");
        }
    }
}

fn company(name: &str) -> pb::Alert {
    let names = vec![pb::NameForm { full_text: name.into(), ..Default::default() }];
    let organisations = vec![pb::OrganisationIdentity { names, ..Default::default() }];
    pb::Alert { identities: Some(pb::IdentitySection { organisations, ..Default::default() }), ..person_alert(vec![]) }
}

#[test]
fn a_company_is_found_by_its_abbreviated_name_and_the_reverse() {
    let finds = |stored: &str, asked: &str| {
        let mut store = Store::new();
        store.add(1, company(stored));
        store.ids(&named(asked, None)).len() == 1
    };
    for (long, short) in [
        ("Keldra Limited", "Keldra Ltd"),
        ("Keldra Company", "Keldra Co."),
        ("Keldra International Trading Company Limited", "Keldra Intl Trdg Co Ltd"),
        ("Keldra Intl Manufacturing Corporation", "Keldra International Mfg Corp"),
        ("Orlend Brothers Shipping Incorporated", "Orlend Bros. Shipping Inc."),
        ("Public Joint Stock Company Keldra Steel", "PJSC Keldra Steel"),
        ("Keldra Limited Liability Company", "Keldra LLC"),
    ] {
        assert!(finds(long, short) && finds(short, long), "{long} and {short}");
    }
    assert!(finds("Keldra Petrochemical Refining", "Keldra Petroch. Refin."));
    assert!(!finds("Keldra Trading Limited", "Orlend Trdg Ltd") && !finds("Keldra Limited", "Orlend Ltd"));
    assert!(finds("KÃ¤sbÃ¼hl Stahl", "Kaesbuehl Stahl"));
}
