//! Person searches: names in any order, script and spelling, and partial or wrong dates of birth.

use super::store::*;
use crate::{
    pb,
    search::{Normaliser, explain},
};

fn year(year: u32) -> pb::PartialDate {
    pb::PartialDate { year: Some(year), ..Default::default() }
}

const TD3: &str = "P<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<<<<<<<<<\nL898902C36UTO7408122F1204159ZE184226B<<<<<10";

/// Finds the one alert by `asked` (with `born`), among some others that resemble nobody.
fn finds(name: &str, born: Option<pb::PartialDate>, asked: &str, asked_born: Option<pb::PartialDate>) -> bool {
    let mut store = Store::new();
    let wanted = store.add(1, person(name, born));
    for (at, other) in ["Grace Okafor", "Pieter Janssen", "Rosa Delgado", "Wang Fang", "Noor"].into_iter().enumerate() {
        store.add(at as u8 + 10, person(other, Some(date(1960 + at as u32, 5, 17))));
    }
    store.ids(&pb::Query { person: Some(by_name(asked, asked_born)), ..Default::default() }).first() == Some(&wanted)
}

#[test]
fn a_name_is_found_however_it_is_spelt() {
    let born = Some(date(1974, 8, 12));
    for (name, asked) in [
        ("Anna Maria Eriksson", "ERIKSSON, Anna Maria"),
        ("Anna Maria Eriksson", "Eriksson Anna"),
        ("Anna Maria Eriksson", "Anna Maria Erikson"),
        ("Anna Maria Eriksson", "Anan Maria Eriksson"),
        ("Anna Maria Eriksson", "Ana Mariah Ericksson"),
        ("Anna Maria Eriksson", "A M Eriksson"),
        ("Anna Maria Eriksson", "Annamaria Eriksson"),
        ("Jürgen Groß", "Juergen Gross"),
        ("Jürgen Groß", "Jurgen Gros"),
        ("Søren Ågård", "Soeren Aagaard"),
        ("Søren Ågård", "Soren Agard"),
        ("Łukasz Świątek", "Lukasz Swiatek"),
        ("Юрий Щербаков", "Iurii Shcherbakov"),
        ("Юрий Щербаков", "Yuri Scherbakow"),
        ("Iurii Shcherbakov", "Юрий Щербаков"),
        ("Γεώργιος Παπαδόπουλος", "Georgios Papadopoulos"),
        ("Mohamed al-Hassan", "محمد الحسن"),
        ("محمد الحسن", "Muhammad Al Hasan"),
        ("Abd al-Rahman Said", "Abdurrahman Saeed"),
        ("Seán O'Brien", "Sean OBrien"),
        ("Seán O'Brien", "O Brien Sean"),
        ("Jean-Luc Dupont", "Jean Luc Dupont"),
        ("Juan de la Cruz García", "Garcia Cruz Juan"),
        ("Maria van den Berg", "Vandenberg Maria"),
        ("Mohamed Ali", "Mohammad Aly"),
        ("Sergej Jovanović", "Sergey Jovanovich"),
        ("Yusuf Osman", "Yousef Othman"),
        ("Nguyễn Văn An", "Nguyen Van An"),
        ("김민준", "Kim Minjun"),
        ("王小明", "王小明"),
        ("דוד כהן", "David Cohen"),
        ("Mohammed Rahim", "RAHIM MD"),
        ("Josephine Smith", "Jo Smith"),
        ("Mohammad Azlan", "Mohd Azlan"),
        ("Muhammad Hussain Karimi", "Mohammadhossein Karimi"),
        ("Gurpreet Singh", "Gurpreet Sandhu"),
        ("Harjit Kaur Gill", "Harjit Gill"),
        ("Nasreen Begum", "Nasreen Bibi"),
        ("Halima Khatun", "Halima Akhtar"),
        ("Jamil Khalil", "Cemil Halil"),
    ] {
        assert!(finds(name, born, asked, born), "{name} by {asked} with a date");
    }
    for (name, asked) in [
        ("Anna Maria Eriksson", "Eriksson Anna Maria"),
        ("Anna Maria Eriksson", "Anna Eriksson"),
        ("Anna Eriksson", "Anna Erixson"),
        ("Anna Eriksson", "Ana Eriksson"),
        ("Anna Eriksson", "Hanna Eriksson"),
        ("Martin Keller", "Martin Kelelr"),
        ("Martin Keller", "Nartin Keller"),
        ("Martin Keller", "M Keller"),
        ("Martin Keller", "Martinkeller"),
        ("Annamaria Keller", "Anna Maria Keller"),
        ("Anna Maria Keller", "Annamaria Keller"),
        ("Abdul Rahman Said", "Abdulrahman Said"),
    ] {
        assert!(finds(name, born, asked, None), "{name} by {asked} without a date");
        assert!(finds(name, None, asked, born), "{name} by {asked}, date not recorded");
    }
}

#[test]
fn short_names_and_single_names_are_found_and_told_apart() {
    let born = Some(date(1990, 3, 4));
    for name in ["Li", "Lu", "Eo", "Ai", "Ng", "O", "Suharto", "Bin", "王", "LI WEI", "Ai Eo"] {
        assert!(finds(name, born, name, born), "{name} with a date");
        assert!(finds(name, born, name, None), "{name} without a date");
        assert!(finds(name, None, name, born), "{name} without a recorded date");
    }
    assert!(!finds("Li", born, "Lu", born));
    assert!(finds("Suharto", born, "Suharot", born), "a misspelt single name");
    assert!(finds("Suharto", born, "Soeharto", None), "another spelling of a single name");
    assert!(finds("Suharto", born, "FNU Suharto", born), "FNU is no name");
    assert!(finds("Suharto", born, "XXX Suharto", None));
    assert!(finds("Suharto", born, "Ahmad Suharto", born), "a second name that the alert does not have");
}

#[test]
fn a_date_may_be_swapped_one_digit_off_known_in_part_or_not_at_all() {
    let full = Some(date(1974, 8, 12));
    let year = Some(pb::PartialDate { year: Some(1974), ..Default::default() });
    for asked in [
        full,
        Some(date(1974, 12, 8)),
        Some(date(1974, 8, 13)),
        Some(date(1974, 9, 12)),
        Some(date(1984, 8, 12)),
        Some(date(1874, 8, 12)),
        Some(date(1973, 8, 12)),
        Some(date(1974, 1, 1)),
        year,
        Some(pb::PartialDate { year: Some(1975), ..Default::default() }),
        None,
    ] {
        assert!(finds("Anna Eriksson", full, "Anna Eriksson", asked), "{asked:?}");
        assert!(finds("Anna Eriksson", asked, "Anna Eriksson", full), "recorded {asked:?}");
    }
    assert!(!finds("Anna Eriksson", full, "Anna Eriksson", Some(date(1991, 2, 27))));
    assert!(finds("Anna Eriksson", full, "Anna", full), "a date with one name part");
    assert!(finds("Anna Eriksson", full, "Eriksson", None), "one name part alone");
}

#[test]
fn a_score_is_explained_token_by_token() {
    let mut store = Store::new();
    store.add(1, person("Anna Maria Eriksson", Some(date(1974, 8, 12))));
    let query = pb::Query { person: Some(by_name("Anna Ericksson", Some(date(1974, 12, 8)))), ..Default::default() };
    let answer = store.search(&officer(), &query);
    let explanation = &answer.found[0].explanation;
    let tokens: Vec<_> =
        explanation.tokens.iter().map(|t| (t.query.as_str(), t.matched.as_str(), t.how.as_str())).collect();
    assert_eq!(tokens[0], ("ANNA", "ANNA", explain::EXACT));
    assert_eq!((tokens[1].0, tokens[1].1), ("ERICKSSON", "ERIKSSON"));
    assert_eq!(explanation.date, explain::DATE_SWAPPED);
    assert!(explanation.adjustments.iter().any(|a| a.what == explain::MISSING_PART && a.points < 0));
    assert_eq!(answer.found[0].identity_kind, "confirmed");
    assert_eq!(answer.found[0].title, "ANNA MARIA ERIKSSON");
}

#[test]
fn gender_and_nationality_weigh_and_filter_only_when_asked() {
    let mut alert = person("Anna Eriksson", Some(date(1974, 8, 12)));
    let identity = &mut alert.identities.as_mut().unwrap().identities[0];
    identity.gender = code("gender", "female");
    identity.nationalities = vec![pb::Party { code: "SWE".into() }];
    let mut store = Store::new();
    let id = store.add(1, alert);
    let unknown = store.add(2, person("Anna Eriksson", Some(date(1974, 8, 12))));
    let query = |gender: &str, country: &str, strict| pb::PersonQuery {
        gender: code("gender", gender),
        nationalities: vec![pb::Party { code: country.into() }],
        strict,
        ..by_name("Anna Eriksson", Some(date(1974, 8, 12)))
    };
    assert!(store.score(id, query("female", "SE", false)) > store.score(id, query("male", "SE", false)));
    assert!(store.score(id, query("female", "SE", false)) > store.score(id, query("female", "NO", false)));
    assert!(store.score(id, query("male", "NO", false)) > 0, "they weigh");
    assert_eq!(store.score(id, query("male", "SE", true)), 0, "they filter");
    assert_eq!(store.score(id, query("female", "NO", true)), 0);
    assert!(store.score(unknown, query("male", "NO", true)) > 0, "unknown never excludes");
}

#[test]
fn an_alias_is_found_with_the_date_of_the_confirmed_identity_and_says_what_it_is() {
    let mut store = Store::new();
    let mut misused = identity("misused", "Grace Okafor", Some(date(1991, 2, 27)));
    misused.documents.clear();
    let id = store.add(
        1,
        person_alert(vec![
            identity("confirmed", "Anna Eriksson", Some(date(1974, 8, 12))),
            identity("alias-good", "Berit Lindqvist", None),
            misused,
        ]),
    );
    let find = |name: &str, born| {
        let query = pb::Query { person: Some(by_name(name, Some(born))), ..Default::default() };
        let answer = store.search(&officer(), &query);
        answer.found.first().map(|found| (found.id, found.identity_kind.clone(), found.score))
    };
    assert_eq!(find("Berit Lindqvist", date(1974, 8, 12)), Some((id, "alias-good".into(), 10_000)));
    assert_eq!(find("Grace Okafor", date(1991, 2, 27)), Some((id, "misused".into(), 10_000)));
    assert_eq!(find("Grace Okafor", date(1974, 8, 12)), None, "a misused identity keeps its own dates");
}

#[test]
fn an_unlisted_passport_of_a_wanted_holder_hits_by_the_person_leg() {
    let mut store = Store::new();
    let wanted = store.add(1, person("Anna Maria Eriksson", Some(date(1974, 8, 12))));
    let zone = pb::Query { mrz: TD3.into(), ..Default::default() };
    assert_eq!(store.ids(&zone), [wanted]);
    let stolen = store.add(2, passport("L898902C3", "UTO"));
    assert_eq!(store.ids(&zone), [stolen, wanted], "a number that matches ranks first and hides nobody");
    let damaged = pb::Query { mrz: TD3.replace("7408122", "7408132"), ..Default::default() };
    let answer = store.search(&officer(), &damaged);
    assert_eq!(answer.found.iter().map(|found| found.id).collect::<Vec<_>>(), [stolen, wanted]);
    assert!(answer.found[1].explanation.notes.iter().any(|note| note.contains("birth_date")));
}

#[test]
fn a_french_identity_card_of_the_old_layout_finds_its_holder_and_its_number() {
    let mut store = Store::new();
    let wanted = store.add(1, person("Corinne Berthier", Some(date(1965, 12, 6))));
    let stolen = store.add(2, passport("880692310285", "FR"));
    let zone = "IDFRABERTHIER<<<<<<<<<<<<<<<<<<<<<<<\n8806923102858CORINNE<<<<<<<6512068F6";
    assert_eq!(store.ids(&pb::Query { mrz: zone.into(), ..Default::default() }), [stolen, wanted]);
}

#[test]
fn a_name_cut_short_by_the_zone_is_matched_as_a_beginning() {
    let mut store = Store::new();
    let wanted = store.add(1, person("Jonathon Alexandros Stevenson Papandropoulous", Some(date(1974, 8, 12))));
    let zone = "P<UTOPAPANDROPOULOUS<<JONATHON<ALEXANDROSTEV\nL898902C36UTO7408122F1204159ZE184226B<<<<<10";
    let query = pb::Query { mrz: zone.replace("ROSTEV", "ROS<ST"), ..Default::default() };
    let answer = store.search(&officer(), &query);
    let [found] = answer.found.as_slice() else { panic!("one candidate") };
    assert_eq!(found.id, wanted);
    let cut = found.explanation.tokens.iter().find(|token| token.query == "ST").unwrap();
    assert_eq!((cut.matched.as_str(), cut.how.as_str()), ("STEVENSON", explain::PREFIX));
}

#[test]
fn an_alert_found_by_number_and_by_name_is_one_candidate_with_both_reasons() {
    let mut alert = person("Anna Maria Eriksson", Some(date(1974, 8, 12)));
    alert.identities.as_mut().unwrap().identities[0].documents.push(pb::IdentityDocument {
        number: "L898902C3".into(),
        issuing_country: party("UTO"),
        ..Default::default()
    });
    let mut store = Store::new();
    store.add(1, alert);
    let answer = store.search(&officer(), &pb::Query { mrz: TD3.into(), ..Default::default() });
    let [found] = answer.found.as_slice() else { panic!("one candidate") };
    assert!(found.by_number && found.score == 10_000);
    assert_eq!((found.explanation.number_how.as_str(), found.explanation.date.as_str()), ("exact", "exact"));
    assert_eq!(found.explanation.tokens.len(), 3);
}

#[test]
fn likeness_to_alerts_in_the_store_is_found_by_names_and_numbers_and_leaves_out_itself() {
    let mut store = Store::new();
    let mut alert = person("Anna Maria Eriksson", Some(date(1974, 8, 12)));
    alert.objects = passport("533190426", "GB").objects;
    let own = store.add(1, alert.clone());
    let namesake = store.add(2, person("Ana Eriksson", Some(date(1974, 8, 12))));
    let same_passport = store.add(3, passport("533190426", "GB"));
    store.add(4, person("Grace Okafor", Some(date(1974, 8, 12))));
    alert.id = own.to_string();
    let profile = store.rules.search_profile();
    let answer =
        crate::search::duplicates(&store.view, &alert, Normaliser::default(), &officer(), &store, profile).unwrap();
    assert_eq!(answer.found.iter().map(|found| found.id).collect::<Vec<_>>(), [same_passport, namesake]);
}

#[test]
fn organisations_are_found_by_name() {
    let organisation = |name: &str| {
        let names = vec![pb::NameForm { full_text: name.into(), ..Default::default() }];
        let organisations = vec![pb::OrganisationIdentity { names, ..Default::default() }];
        pb::Alert {
            identities: Some(pb::IdentitySection { organisations, ..Default::default() }),
            ..Default::default()
        }
    };
    for (name, asked) in [("Nordwind Handels GmbH", "Nordwind Handels"), ("BT Group", "BT")] {
        let mut store = Store::new();
        let id = store.add(1, organisation(name));
        let query = pb::Query { person: Some(by_name(asked, None)), ..Default::default() };
        assert_eq!(store.ids(&query), [id], "{name} by {asked}");
    }
}

#[test]
fn a_name_that_is_merely_near_takes_no_other_names_place() {
    let born = Some(date(1974, 8, 12));
    for (name, asked) in [
        ("Mason", "Simon Mason"),
        ("Jones", "Jason Jones"),
        ("Rose", "Sara Rose"),
        ("JP Wistiewxki", "J P Maria Wisniewski"),
    ] {
        assert!(finds(name, born, asked, born), "{name} by {asked}");
    }
}

#[test]
fn every_spelling_of_a_name_may_be_misspelt() {
    let mut store = Store::new();
    let identities = ["Mohamed Keller", "Muhammad Keller"].map(|name| identity("main", name, Some(date(1974, 8, 12))));
    let wanted = store.add(1, person_alert(identities.to_vec()));
    for asked in ["Nuhammad Keller", "Nohamed Keller"] {
        // Day and month swapped: the list by surname and year alone leads there.
        let person = Some(by_name(asked, Some(date(1974, 12, 8))));
        assert_eq!(store.ids(&pb::Query { person, ..Default::default() }), [wanted], "{asked}");
    }
}

#[test]
fn who_has_the_same_letters_in_another_order_does_not_bear_the_name() {
    let mut store = Store::new();
    let wanted = store.add(1, person("Roman Garcia", None));
    store.add(2, person("Ramon Garcia", Some(date(1950, 3, 7))));
    let person = Some(by_name("Roman Garcia", Some(date(1974, 8, 12))));
    assert_eq!(store.ids(&pb::Query { person, ..Default::default() }), [wanted]);
}

#[test]
fn a_day_without_a_year_finds_who_was_born_on_it() {
    let day = pb::PartialDate { year: None, month: Some(8), day: Some(12) };
    assert!(finds("John Featherstonehaugh", Some(date(1974, 8, 12)), "J Featherstonehaugh", Some(day)));
}

#[test]
fn less_of_a_date_hides_nobody_whom_the_whole_date_would_find() {
    let (name, born) = ("Anna Maria Eriksson", Some(date(1974, 8, 12)));
    let month = |month| Some(pb::PartialDate { month: Some(month), ..year(1974) });
    for wrong in [month(9), month(12)] {
        assert!(finds(name, born, name, wrong), "{wrong:?}");
        assert!(finds(name, wrong, name, born), "recorded {wrong:?}");
    }
    assert!(!finds(name, born, name, month(11)));
}

#[test]
fn one_name_beside_initials_and_particles_is_found_without_a_whole_date() {
    let born = Some(date(1974, 8, 12));
    let year = Some(pb::PartialDate { year: Some(1974), month: None, day: None });
    for (known, asked) in [
        ("Das Amit", "Amit Das"),
        ("de la Cruz", "Dela Cruz"),
        ("J. Smith", "John Smith"),
        ("E. Smith", "Emma Smith"),
        ("Smith Y.", "Yusuf Smith"),
    ] {
        for when in [None, year] {
            assert!(finds(known, born, asked, when), "{known} by {asked}, {when:?}");
        }
    }
}

#[test]
fn a_cut_list_keeps_whoever_has_several_nationalities_of_which_one_was_asked_for() {
    let mut store = Store::new();
    let of = |countries: &[&str]| {
        let mut alert = person("John Peter Smith", None);
        let nationalities = countries.iter().filter_map(|country| party(country)).collect();
        alert.identities.as_mut().unwrap().identities[0].nationalities = nationalities;
        open(alert)
    };
    for number in 1..=9 {
        store.put(id(number), Some(of(&["GB"])));
    }
    let urgent = store.put(id(10), Some(Entry { priority: 1, ..of(&["GB", "IE"]) }));
    let asked = pb::PersonQuery { nationalities: party("GB").into_iter().collect(), ..by_name("John Smith", None) };
    let profile = pb::SearchProfile { max_candidates: 2, ..*store.rules.search_profile() };
    let query = pb::Query { person: Some(asked), ..Default::default() };
    let answer = store.search_within(&officer(), &query, &profile);
    assert_eq!((answer.found[0].id, answer.found.len()), (urgent, 2));
}

#[test]
fn a_date_from_another_calendar_is_one_like_any_other() {
    let mut store = Store::new();
    let mut alert = person("Mohammad Rezaei", Some(date(1980, 3, 1)));
    let born = &mut alert.identities.as_mut().unwrap().identities[0].birth_dates[0];
    (born.calendar, born.as_given) = (code("calendar", "persian"), "1358-12-11".into());
    let wanted = store.add(1, alert);
    for number in 0..3 {
        store.add(10 + number, person("Mohammad Rezaei", Some(date(1950 + u32::from(number), 5, 17))));
    }
    let asked = Some(by_name("Mohammad Rezaei", Some(date(1980, 3, 1))));
    assert_eq!(store.ids(&pb::Query { person: asked, ..Default::default() }), [wanted]);
}

#[test]
fn a_refugees_document_says_nothing_against_its_holder() {
    let mut store = Store::new();
    let mut alert = person("Ahmad Karimi", Some(pb::PartialDate { year: Some(1985), ..Default::default() }));
    alert.identities.as_mut().unwrap().identities[0].nationalities = party("AF").into_iter().collect();
    let wanted = store.add(1, alert);
    let nationalities = party("XXB").into_iter().collect();
    let asked = pb::PersonQuery { nationalities, ..by_name("Ahmad Karimi", Some(date(1985, 7, 12))) };
    assert_eq!(store.ids(&pb::Query { person: Some(asked), ..Default::default() }), [wanted]);
}

#[test]
fn a_name_in_another_script_or_joined_otherwise_is_no_doubt_beside_a_date_that_agrees_in_part() {
    for (name, asked) in [
        ("Hans Müller", "MUELLER HANS"),
        ("Seán O'Brien", "Sean O Brien"),
        ("محمد الحسن", "Mohammed Al Hassan"),
        ("Юрий Щербаков", "Yuri Shcherbakov"),
        ("Γεώργιος Παπαδόπουλος", "Georgios Papadopoulos"),
        ("Annemarie Smith", "Anne Marie Smith"),
    ] {
        for recorded in [date(1974, 8, 13), date(1974, 1, 1), year(1974), date(1984, 8, 12)] {
            assert!(finds(name, Some(recorded), asked, Some(date(1974, 8, 12))), "{name}, {recorded:?}, by {asked}");
        }
    }
}

#[test]
fn two_compounds_with_a_full_date_find_a_record_with_a_year_or_no_date() {
    for recorded in [Some(year(1964)), None] {
        assert!(finds("Nur Tashmir Gul Zarwani", recorded, "NURTASHMIR GULZARWANI", Some(date(1964, 5, 12))));
    }
}

#[test]
fn joined_names_are_found_by_a_wrong_digit_though_many_of_one_surname_were_born_that_year() {
    for (name, asked, other) in [
        ("Annemarie Smith", "Anne Marie Smith", "Smith"),
        ("Mary Jane Smith", "Maryjane Smith", "Smith"),
        ("김민준", "Kim Min Jun", "Kim"),
        ("王小明", "Wang Xiao Ming", "Wang"),
        ("Wang Xiao Ming", "王小明", "Wang"),
    ] {
        let mut store = Store::new();
        for number in 0..130 {
            let given = ["Peter", "Carol", "Gordon", "Violet", "Douglas"][usize::from(number) % 5];
            let born = date(1974, 1 + u32::from(number % 6), 14 + u32::from(number % 13));
            store.add(number + 2, person(&format!("{given} {other}"), Some(born)));
        }
        let wanted = store.put(id(1), Some(Entry { priority: 9, ..open(person(name, Some(date(1974, 8, 12)))) }));
        let query = pb::Query { person: Some(by_name(asked, Some(date(1974, 8, 13)))), ..Default::default() };
        assert_eq!(store.ids(&query), [wanted], "{name} by {asked}");
    }
}

#[test]
fn what_is_a_particle_in_one_language_is_a_name_in_another() {
    let born = Some(date(1974, 8, 12));
    for (name, asked) in
        [("杜伟", "Du Wei"), ("Amit Das", "Das Amit"), ("Wang Bin", "Bin Wang"), ("Nguyễn Văn", "Van Nguyen")]
    {
        for asked_born in [None, born, Some(year(1974)), Some(date(1974, 8, 13))] {
            assert!(finds(name, born, asked, asked_born), "{name} by {asked}, {asked_born:?}");
        }
    }
}

#[test]
fn a_date_that_an_alias_gave_contradicts_nothing_of_who_has_none() {
    let mut store = Store::new();
    let orla = identity("confirmed", "Orla Featherstone", None);
    let alias = |born| identity("alias-good", "Berit Lind", born);
    let wanted = store.add(1, person_alert(vec![orla.clone(), alias(Some(date(1960, 3, 5)))]));
    let ids = |store: &Store, name, born| {
        store.ids(&pb::Query { person: Some(by_name(name, Some(born))), ..Default::default() })
    };
    for born in [date(1974, 8, 12), date(1960, 3, 5)] {
        assert_eq!(ids(&store, "Orla Featherstone", born), [wanted], "{born:?}");
    }
    assert_eq!(ids(&store, "Berit Lind", date(1974, 8, 12)), [], "the alias has its date");
    let dated = identity("confirmed", "Orla Featherstone", Some(date(1960, 3, 5)));
    store.add(1, person_alert(vec![dated, alias(None)]));
    assert_eq!(ids(&store, "Berit Lind", date(1974, 8, 12)), [], "the date of the subject holds for every alias");
}

#[test]
fn a_date_that_is_about_right_is_found_by_itself_among_many_of_the_name() {
    let mut store = Store::new();
    let mut wanted = person("John Smith", Some(date(1974, 8, 12)));
    wanted.identities.as_mut().unwrap().identities[0].birth_dates[0].qualifier = code("date-qualifier", "circa");
    let wanted = store.add(1, wanted);
    for number in 0..40 {
        store.add(number + 2, person("John Smith", Some(date(1940 + u32::from(number % 20), 2, 3))));
    }
    let query = |born| pb::Query { person: Some(by_name("John Smith", Some(born))), ..Default::default() };
    assert_eq!(store.ids(&query(date(1974, 8, 12))), [wanted]);
    assert_eq!(store.ids(&query(date(1975, 3, 5))), [id(1)], "a date inside its years");
}

#[test]
fn among_many_alerts_with_one_number_whoever_has_the_name_comes_first() {
    let mut store = Store::new();
    for number in 0..60 {
        store.add(number + 2, passport("L898902C3", "UTO"));
    }
    let mut wanted = person("Anna Maria Eriksson", Some(date(1974, 8, 12)));
    wanted.identities.as_mut().unwrap().identities[0].documents = vec![pb::IdentityDocument {
        r#type: code("document-type", "passport"),
        issuing_country: party("UTO"),
        number: "L898902C3".into(),
        ..Default::default()
    }];
    let wanted = store.put(id(1), Some(Entry { priority: 9, ..open(wanted) }));
    assert_eq!(store.ids(&pb::Query { mrz: TD3.into(), ..Default::default() })[0], wanted);
}

/// Of postings and of scores, each less than sixty alerts take.
fn small_budgets(store: &Store) -> [pb::SearchProfile; 2] {
    let shipped = *store.rules.search_profile();
    [pb::SearchProfile { budget_postings: 40, ..shipped }, pb::SearchProfile { budget_scores: 20, ..shipped }]
}

#[test]
fn a_number_that_stands_in_many_alerts_hides_no_holder() {
    let mut store = Store::new();
    let wanted = store.add(1, person("Anna Maria Eriksson", Some(date(1974, 8, 12))));
    for number in 0..60 {
        store.add(number + 2, passport("L898902C3", "UTO"));
    }
    let query = pb::Query { mrz: TD3.into(), ..Default::default() };
    let profile = pb::SearchProfile { max_candidates: 50, ..*store.rules.search_profile() };
    let answer = store.search_within(&officer(), &query, &profile);
    assert_eq!(answer.found.last().map(|found| found.id), Some(wanted));
    assert_eq!(answer.found.len(), 50);
    assert_eq!(answer.truncation.unwrap().limit, explain::LIMIT_CANDIDATES);
    for profile in small_budgets(&store) {
        let answer = store.search_within(&officer(), &query, &profile);
        assert_eq!(answer.found.last().map(|found| found.id), Some(wanted), "nor by what they cost");
    }
}

#[test]
fn a_national_number_is_sought_among_the_kinds_that_are_asked_for() {
    let mut store = Store::new();
    let mut alert = person("Anna Eriksson", None);
    alert.identities.as_mut().unwrap().identities[0].national_numbers = vec![pb::NationalNumber {
        kind: code("national-number", "se-personnummer"),
        number: "19740812-1234".into(),
        ..Default::default()
    }];
    let wanted = store.add(1, alert);
    let by_number = |kinds: &[&str]| pb::Query {
        person: Some(pb::PersonQuery {
            national_number: "197408121234".into(),
            national_number_kinds: kinds.iter().filter_map(|kind| code("national-number", kind)).collect(),
            ..Default::default()
        }),
        ..Default::default()
    };
    assert_eq!(store.ids(&by_number(&[])), [wanted]);
    assert_eq!(store.ids(&by_number(&["gb-nino", "se-personnummer"])), [wanted]);
    assert_eq!(store.ids(&by_number(&["gb-nino"])), []);
}

#[test]
fn two_digits_of_a_date_may_have_changed_places_and_a_calendar_may_be_a_day_off() {
    let name = "Orla Featherstone";
    for (born, asked) in [
        (date(1968, 5, 21), date(1986, 5, 21)),
        (date(1968, 5, 21), date(1968, 5, 12)),
        (date(1980, 3, 1), date(1980, 2, 29)),
        (date(1980, 6, 19), date(1980, 6, 20)),
    ] {
        assert!(finds(name, Some(born), name, Some(asked)), "{born:?} by {asked:?}");
    }
}

#[test]
fn another_nationality_hides_nobody_whose_date_is_known_in_part() {
    let mut store = Store::new();
    let mut alert = person("Ahmed Jaff", Some(date(1975, 1, 1)));
    alert.identities.as_mut().unwrap().identities[0].nationalities = party("IQ").into_iter().collect();
    let wanted = store.add(1, alert);
    let query = |strict| {
        let nationalities = party("SE").into_iter().collect();
        let person = pb::PersonQuery { nationalities, strict, ..by_name("Ahmed Jaff", Some(date(1975, 3, 12))) };
        pb::Query { person: Some(person), ..Default::default() }
    };
    assert_eq!(store.ids(&query(false)), [wanted]);
    assert_eq!(store.ids(&query(true)), []);
}

#[test]
fn the_personal_number_in_a_zone_finds_who_has_another_name_by_now() {
    let mut store = Store::new();
    let mut alert = person("Petra Svobodova", Some(date(1985, 5, 5)));
    alert.identities.as_mut().unwrap().identities[0].national_numbers.push(pb::NationalNumber {
        number: "855505/1234".into(),
        kind: code("national-number", "cz-rc"),
        ..Default::default()
    });
    let wanted = store.add(1, alert);
    let zone = "P<CZEMARKOVA<<PETRA<<<<<<<<<<<<<<<<<<<<<<<<<\n99009054<4CZE8505057F1204159855505<1234<<<76";
    let query = pb::Query { mrz: zone.into(), ..Default::default() };
    assert_eq!(store.ids(&query), [wanted]);
    for number in 0..60 {
        store.add(number + 2, passport("99009054", "CZE"));
    }
    for profile in small_budgets(&store) {
        let answer = store.search_within(&officer(), &query, &profile);
        assert!(answer.found.iter().any(|found| found.id == wanted), "the passport's own number stands in many alerts");
    }
}

#[test]
fn whoever_has_all_that_was_asked_for_is_shown_however_little_that_is() {
    let born = Some(date(1987, 11, 3));
    let month = pb::PartialDate { month: Some(11), ..year(1987) };
    for asked in ["Quenthorpe", "Tamsin", "Loveday"] {
        for asked_born in [None, Some(year(1987)), Some(month), born] {
            assert!(finds("Tamsin Loveday Quenthorpe", born, asked, asked_born), "{asked}, {asked_born:?}");
        }
        assert!(!finds("Tamsin Loveday Quenthorpe", born, asked, Some(year(1991))), "{asked} of another year");
    }
    for (name, asked) in [("James Macdonald", "Mac Donald"), ("Jan Vanderberg", "van der Berg")] {
        assert!(finds(name, born, asked, None) && finds(name, born, asked, Some(year(1987))), "{name} by {asked}");
    }
    let vague = parse(&pb::Query { person: Some(by_name("Quenthorpe", None)), ..Default::default() }).unwrap();
    assert_eq!(vague.warnings[0].code, "VAGUE", "a misspelt one would not be found");
}

#[test]
fn a_search_that_was_cut_is_narrowed_by_what_it_did_not_say() {
    let swede = |strict| {
        let (gender, nationalities) = (code("gender", "female"), party("SE").into_iter().collect());
        let born = Some(date(1974, 8, 12));
        let person = pb::PersonQuery { gender, nationalities, strict, ..by_name("Anna Eriksson", born) };
        pb::Query { person: Some(person), ..Default::default() }
    };
    let zone = pb::Query { mrz: TD3.into(), ..Default::default() };
    let strictly = "a strict search by name, gender and nationality";
    for (query, advice) in [(swede(false), strictly), (swede(true), "another name"), (zone, strictly)] {
        assert_eq!(parse(&query).unwrap().narrow_by(), advice);
    }
}

#[test]
fn a_name_that_stands_in_two_orders_is_found_joined_as_either() {
    let mut store = Store::new();
    let orders = ["Rahman Abdul Said", "Abdul Rahman Said"].map(|name| identity("confirmed", name, None));
    let wanted = store.add(1, person_alert(orders.into()));
    assert_eq!(
        store.ids(&pb::Query { person: Some(by_name("Abdulrahman Said", None)), ..Default::default() }),
        [wanted]
    );
}

#[test]
fn a_candidate_says_which_word_met_which_and_what_the_date_and_the_rest_added_or_took() {
    let mut alert = person("William Jürgen Peter Eriksson Lind", Some(date(1974, 8, 12)));
    let identity = &mut alert.identities.as_mut().unwrap().identities[0];
    (identity.gender, identity.nationalities) = (code("gender", "male"), party("SE").into_iter().collect());
    let mut store = Store::new();
    store.add(1, alert);
    let found = |name: &str, born, gender: &str, country: &str| {
        let (gender, nationalities) = (code("gender", gender), party(country).into_iter().collect());
        let person = Some(pb::PersonQuery { gender, nationalities, ..by_name(name, Some(born)) });
        store.search(&officer(), &pb::Query { person, ..Default::default() }).found.remove(0)
    };
    let adjustments = |explanation: &pb::Explanation| {
        explanation.adjustments.iter().map(|it| format!("{} {}", it.what, it.points)).collect::<Vec<_>>()
    };

    let misspelt = found("Bill Juergen P Erikssob Lind", date(1974, 8, 12), "female", "SE");
    let tokens = misspelt.explanation.tokens.iter();
    assert_eq!(
        tokens.map(|token| (&*token.query, &*token.matched, &*token.how, token.points)).collect::<Vec<_>>(),
        [
            ("BILL", "WILLIAM", explain::VARIANT, 9_000),
            ("JUERGEN", "JÜRGEN", explain::TRANSLITERATION, 9_700),
            ("P", "PETER", explain::INITIAL, 7_500),
            ("ERIKSSOB", "ERIKSSON", explain::TYPING_ERROR, 8_800),
            ("LIND", "LIND", explain::EXACT, 10_000),
        ]
    );
    assert_eq!((&*misspelt.explanation.date, misspelt.explanation.date_points), (explain::DATE_EXACT, 300));
    assert_eq!(adjustments(&misspelt.explanation), ["gender -800", "nationality 200"]);
    assert_eq!(misspelt.score, 45_000 / 5 + 300 - 800 + 200);

    let shorter = found("William Jürgen Eriksson Lind", date(1974, 12, 8), "male", "NO");
    assert_eq!((&*shorter.explanation.date, shorter.explanation.date_points), (explain::DATE_SWAPPED, -1_050));
    assert_eq!(adjustments(&shorter.explanation), ["missing-part -500", "nationality -300"]);
    assert_eq!(shorter.score, 10_000 - 500 - 1_050 - 300);
}

#[test]
fn a_year_that_is_asked_for_takes_nothing_from_an_organisation() {
    let name = pb::NameForm { full_text: "Northern Star Shipping Trading".into(), ..Default::default() };
    let organisations = vec![pb::OrganisationIdentity { names: vec![name], ..Default::default() }];
    let identities = Some(pb::IdentitySection { organisations, ..Default::default() });
    let mut store = Store::new();
    let wanted = store.add(1, pb::Alert { identities, ..Default::default() });
    let score = |born| store.score(wanted, by_name("Northern Star Shipping Holdings", born));
    assert_eq!([score(None), score(Some(year(1990))), score(Some(date(1990, 3, 4)))], [7_500; 3]);
}
