//! The home party, visibility across states, and the agreement on live queries.

use std::collections::BTreeSet;

use rand::{Rng, SeedableRng, rngs::StdRng, seq::IndexedRandom};

use super::*;

fn for_purpose(purpose: &str, request: pb::SearchRequest) -> pb::SearchRequest {
    pb::SearchRequest {
        context: Some(pb::CallContext { purpose: code("purpose", purpose), ..context().unwrap() }),
        ..request
    }
}

#[tokio::test(start_paused = true)]
async fn distribution_lists_name_each_state_by_its_own_code() {
    let (states, gb) = (States::new(), vec![pb::Party::new("GB")]);
    states.ask_live();
    states.create(1, |it| core(it).distribution = Some(pb::Distribution { deny: gb.clone(), ..Default::default() }));
    states.create(2, |it| core(it).distribution = Some(pb::Distribution { allow: gb, ..Default::default() }));
    assert_eq!([states.search(1).await.0, states.search(2).await.0], ["NO_HIT", "CANDIDATES"]);
    for number in [1, 2] {
        let own = call(&states.nl, dutch(Role::Search), by_passport(number)).await.unwrap().sources.remove(0);
        assert_eq!((&*own.source, &own.candidates[0].action), ("nl-alert-store", &code("action", "arrest")));
    }
    for (world, stranger) in [(&*states.nl, nca()), (&states.gb, dutch(Role::Bureau))] {
        assert_eq!(call(world, stranger, by_passport(2)).await.unwrap_err(), "NOT_PERMITTED");
    }
}

#[tokio::test(start_paused = true)]
async fn each_role_gets_the_same_answer_from_stored_and_remote_alerts() {
    let callers = [
        (Role::Search, "met"),
        (Role::Search, "ctp"),
        (Role::SearchOpen, "met"),
        (Role::SearchOpen, "ctp"),
        (Role::Bureau, "police-scotland"),
    ];
    let mut verdicts = BTreeSet::new();
    for seed in 0..16 {
        let (states, mut random) = (States::new(), StdRng::seed_from_u64(seed));
        let mut hidden = 0;
        for number in 1..=4 {
            states.create(number, |alert| {
                alert.identities.as_mut().unwrap().identities[0].names =
                    vec![pb::NameForm::new("Orsolya", "Vantreeck")];
                let mut some = |list, values: &[&str]| {
                    codes(list, values).into_iter().filter(|_| random.random_bool(0.3)).collect()
                };
                core(alert).handling = some("handling", &["counter-terrorism", "child"]);
                core(alert).purposes = some("purpose", &["border-control", "police-check", "immigration"]);
                core(alert).category =
                    code("category", ["arrest", "locate", "discreet-check"].choose(&mut random).unwrap());
                let deny = Vec::from_iter(random.random_bool(0.2).then(|| pb::Party::new("GB")));
                hidden += deny.len();
                core(alert).distribution = Some(pb::Distribution { deny, ..Default::default() });
            });
        }
        states.follow().await;
        states.leader.abort();
        states.ask_live();
        states.connect(if seed % 2 == 1 { Release::Adapter } else { Release::Current });
        let by_name = |year, max_candidates| {
            let mut query = pb::Query::person("Orsolya Vantreeck");
            query.person.as_mut().unwrap().birth_date =
                Some(if year == 1980 { pb::PartialDate::ymd(year, 2, 3) } else { pb::PartialDate::ymd(year, 9, 27) });
            pb::SearchRequest { max_candidates, ..pb::SearchRequest::new(query) }
        };
        for request in (1..=4).map(by_passport).chain([by_name(1980, 0), by_name(1980, 1), by_name(1951, 0)]) {
            for ((role, authority), purpose) in
                callers.into_iter().flat_map(|it| [(it, "border-control"), (it, "police-check")])
            {
                let response =
                    call(&states.gb, caller(role, authority), for_purpose(purpose, request.clone())).await.unwrap();
                let [stored, remote] = &response.sources[..] else { panic!("{response:?}") };
                let shown = |it: &pb::SourceAnswer| {
                    let actions: Vec<_> = it.candidates.iter().map(|it| it.action.clone()).collect();
                    (it.status(), actions, it.coincidences)
                };
                assert_eq!(shown(stored), shown(remote), "seed {seed}: {role:?} {authority} {purpose} {request:?}");
                assert!(stored.candidates.len() <= 4 - hidden);
                verdicts.insert(Findings::of(&response.sources, None).verdict());
            }
        }
    }
    assert_eq!(verdicts.len(), 4, "every verdict occurs: {verdicts:?}");
}

#[tokio::test(start_paused = true)]
async fn purposes_are_enforced_and_reach_the_alerts_from_before_the_upgrade() {
    let world = World::below_floor();
    let create = |number: u8| {
        let mut alert = person(number.into(), "arrest");
        core(&mut alert).purposes = codes("purpose", &["missing-persons"]);
        world.create_alert(number, alert)
    };
    let ids: Vec<_> = (1..=200).map(create).collect();
    for level in [4, alert_core::state::FLOOR_LEVEL] {
        assert_eq!(call(&world, officer(), by_passport(1)).await.unwrap_err(), "NODE_NOT_READY");
        assert_eq!(call(&world, nca(), crate::create(1, 1)).await.unwrap_err(), "NODE_NOT_READY");
        world.run(nca(), Command::Enable { level });
    }
    while alert_core::state::next_due_ms(&world.store.view()).unwrap() == Some(0) {
        world.run(nca(), Command::Due);
    }
    for id in [ids[0].clone(), ids[199].clone(), create(201)] {
        assert_eq!(call(&world, officer(), pb::GetRequest::new(&id)).await.unwrap_err(), "NOT_FOUND");
        assert!(call(&world, nca(), pb::GetRequest::new(&id)).await.is_ok(), "its owner always sees it");
    }
    for (purpose, is_found) in [("vehicle-registration", false), ("missing-persons", true)] {
        let sources = call(&world, officer(), for_purpose(purpose, by_passport(1))).await.unwrap().sources;
        assert_eq!(!sources[0].candidates.is_empty(), is_found);
    }
}

#[tokio::test(start_paused = true)]
async fn no_query_leaves_unless_the_agreement_is_known_to_be_in_force() {
    let states = States::new();
    states.ask_live();
    let get = pb::GetRequest::new(format!("ABROAD:{}", states.create(1, |_| ())));
    states.gb.set_agreement(OURS, pb::AgreementState::Suspended);
    assert_eq!(states.search(1).await, ("NOT_FULLY_SEARCHED", Vec::new()));
    assert_eq!(call(&states.gb, officer(), get.clone()).await.unwrap_err(), "SOURCE_UNAVAILABLE");
    states.gb.set_agreement(OURS, pb::AgreementState::Active);
    (*states.gb.store.no_quorum.lock(), *states.gb.store.staleness.lock()) = (true, None);
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Local.into(), ..Default::default() });
    let cut_off = call(&states.gb, officer(), pb::SearchRequest { read, ..by_passport(1) }).await.unwrap();
    assert_eq!((cut_off.sources[1].status(), states.nl.audit.entries.lock().len()), (pb::SourceStatus::Unavailable, 0));
    (*states.gb.store.no_quorum.lock(), *states.gb.store.staleness.lock()) = (false, Some(Duration::ZERO));
    assert_eq!(states.search(1).await.0, "CANDIDATES");
    states.gb.set_agreement(OURS, pb::AgreementState::Ended);
    let ended = call(&states.gb, officer(), by_passport(1)).await.unwrap();
    assert_eq!((ended.sources.len(), &*ended.warnings[0].code), (1, Findings::NOT_ASKED));
    assert_eq!(call(&states.gb, officer(), get).await.unwrap_err(), "NOT_PERMITTED");
    assert_eq!(states.nl.audit.entries.lock().len(), 1);
}

#[tokio::test(start_paused = true)]
async fn batches_keep_to_the_partners_quota() {
    for (is_basic, per_second) in [(false, 2), (false, 50), (true, 10)] {
        let states = States::new();
        states.ask_live();
        states.connect(if is_basic { Release::Adapter } else { Release::Current });
        states.nl.change_agreement(THEIRS, |it| it.quota = Some(pb::Quota { per_second, ..Default::default() }));
        let flight = || live_sources::batch(&states.gb, (0..60).filter_map(|it| by_passport(it).query).collect());
        let meanwhile = async {
            sleep(Duration::from_secs(2)).await;
            assert!(is_basic || states.search(1).await.0 == "NO_HIT", "an officer's search still gets through");
        };
        let (flights, ()) = tokio::join!(futures::future::join_all([flight(), flight(), flight()]), meanwhile);
        let reasons: Vec<_> = flights.concat().iter().map(|it| Findings::of_batch(it, None).reasons).collect();
        assert_eq!((reasons.len(), reasons.concat()), (180, Vec::new()), "{per_second} a second");
    }
}

#[tokio::test(start_paused = true)]
async fn a_guessed_reading_is_reported_as_not_asked() {
    let states = States::new();
    states.ask_live();
    let name = |text: &str| pb::Query {
        person: Some(pb::PersonQuery { names: vec![text.into()], ..Default::default() }),
        ..Default::default()
    };
    let scan = "P<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<<<<<<<<<\nL898902C36UTO7408122F1204159ZE184226B<<<<<10";
    let mrz = |from, to| pb::Query { mrz: scan.replace(from, to), ..Default::default() };
    for (query, warnings) in [
        (pb::Query::document("FRAQK7730415"), 1),
        (pb::Query::document("75 9104826"), 1),
        (pb::Query::document("QK7730415"), 0),
        (name("ORLEND MEIMS"), 1),
        (name("ORLEND MEIMRS"), 0),
        (name("ORLEND MEI"), 0),
        (mrz("MARIA<<<<<", "MARIAKKKKK"), 1),
        (mrz("<<<<<<<<<\n", "\n"), 1),
        (mrz("", ""), 0),
    ] {
        let request = pb::SearchRequest::new(query.clone());
        let response = call(&states.gb, officer(), request).await.unwrap();
        assert_eq!(response.warnings.iter().filter(|it| it.code == Findings::NOT_ASKED).count(), warnings, "{query:?}");
    }
}
