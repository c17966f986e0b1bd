//! A followed alert under its owner's terms: purposes, codes, references and the owner's cluster.

use alert_core::state::read_rule_document;
use rand::{Rng, SeedableRng, rngs::StdRng, seq::IndexedRandom};

use super::{decisions::update, *};

pub fn add_code(world: &World, list: &str, value: &str, label: &str) {
    let mut rules = read_rule_document(&world.store.view(), pb::RuleKind::CodeLists).unwrap().unwrap();
    let Some(pb::rules::Rules::CodeLists(lists)) = &mut rules.rules else { unreachable!() };
    let labels = vec![pb::LocalisedText { language: "en".into(), text: label.into() }];
    let list = lists.lists.iter_mut().find(|it| it.name == list).unwrap();
    list.entries.push(pb::CodeEntry { value: value.into(), labels, ..Default::default() });
    world.run(nca(), Command::PutRules { rules: rules.encode_to_vec(), expected_version: rules.version });
}

async fn search_for(states: &States, caller: Caller, purpose: &str, number: u64) -> pb::SearchResponse {
    let context = context().map(|it| pb::CallContext { purpose: code("purpose", purpose), ..it });
    call(&states.gb, caller, pb::SearchRequest { context, ..by_passport(number) }).await.unwrap()
}

#[tokio::test(start_paused = true)]
async fn a_purpose_outside_the_owners_agreement_finds_nothing_and_names_the_source() {
    let states = States::new();
    states.create(1, |_| ());
    states.create(2, |it| core(it).purposes = codes("purpose", &["police-check", "immigration"]));
    states.follow().await;
    let found = async |purpose, number| {
        let response = search_for(&states, officer(), purpose, number).await;
        let is_named =
            response.warnings.iter().any(|it| it.code == Findings::NOT_ASKED && it.message.contains(FOLLOWED));
        (Findings::of(&response.sources, None).verdict(), is_named)
    };
    for number in [1, 2] {
        assert_eq!(found("police-check", number).await, ("CANDIDATES", false));
        assert_eq!(found("immigration", number).await, ("NO_HIT", true));
    }
    states.nl.change_agreement(THEIRS, |it| it.purposes = codes("purpose", &["border-control", "immigration"]));
    until("the new purpose", async || {
        let result = found("immigration", 2).await;
        assert_ne!(result, ("NO_HIT", false));
        result == ("CANDIDATES", false)
    })
    .await;
    assert_eq!(found("police-check", 1).await, ("NO_HIT", true));
    states.nl.change_agreement(THEIRS, |it| it.purposes = codes("purpose", &["immigration"]));
    until("the refusal", async || states.state().await.problem.contains("lacks the source's purpose")).await;
    assert_eq!(states.search(1).await, ("NOT_FULLY_SEARCHED", Vec::new()));
    states.leader.abort();
}

#[tokio::test(start_paused = true)]
async fn following_a_source_and_asking_it_live_disclose_the_same_alerts_once_each() {
    const PURPOSES: [&str; 3] = ["border-control", "police-check", "immigration"];
    let disclosed = async |is_live| {
        let (states, mut random, mut all) = (States::new(), StdRng::seed_from_u64(73), Vec::new());
        if is_live {
            states.ask_live()
        } else {
            states.follow().await
        }
        for number in 0..90 {
            let id = states.create(number % 30 + 1, |it| {
                let core = core(it);
                core.source.as_mut().unwrap().reference = format!("R-{number}");
                core.source.as_mut().unwrap().system = ["NL", "INTERPOL"][random.random_range(0..2)].into();
                core.category =
                    code("category", ["arrest", "locate", "discreet-check", "missing"].choose(&mut random).unwrap());
                let mut some = |values: &[&'static str]| {
                    Vec::from_iter(values.iter().copied().filter(|_| random.random_bool(0.2)))
                };
                core.purposes = codes("purpose", &some(&PURPOSES));
                core.handling = codes("handling", &some(&["counter-terrorism", "child"]));
                let deny = some(&["GB", "FR"]).into_iter().map(pb::Party::new).collect();
                core.distribution = Some(pb::Distribution { deny, ..Default::default() });
            });
            if random.random_bool(0.1) {
                states.cancel(&id);
            }
        }
        states.create(99, |_| ());
        states.until_verdict(99, "CANDIDATES").await;
        for caller in [officer(), caller(Role::SearchOpen, "met"), caller(Role::Search, "nca")] {
            for (purpose, number) in PURPOSES.into_iter().flat_map(|purpose| (1..=30).map(move |it| (purpose, it))) {
                sleep(Duration::from_millis(TICK_MS)).await;
                let sources = search_for(&states, caller.clone(), purpose, number).await.sources;
                assert_ne!(Findings::of(&sources, None).verdict(), "NOT_FULLY_SEARCHED");
                for candidate in sources.into_iter().flat_map(|it| it.candidates) {
                    let context = context().map(|it| pb::CallContext { purpose: code("purpose", purpose), ..it });
                    let get = pb::GetRequest { context, ..pb::GetRequest::new(&candidate.alert_id) };
                    let mut alert = call(&states.gb, caller.clone(), get).await.unwrap().record.unwrap().alert.unwrap();
                    let reference = core(&mut alert).source.take().unwrap().reference;
                    all.push(format!("{caller} {purpose} {number} {}", reference.split(' ').next().unwrap()));
                }
            }
        }
        states.leader.abort();
        all.sort();
        all
    };
    let (followed, live) = (disclosed(false).await, disclosed(true).await);
    assert!(live.len() > 50 && live.windows(2).all(|it| it[0] != it[1]), "{live:?}");
    assert_eq!(followed, live);
}

#[tokio::test(start_paused = true)]
async fn an_unknown_marker_keeps_its_owners_label_and_the_owners_reference_finds_the_alert() {
    let states = States::new();
    states.follow().await;
    let add_marker = |world| add_code(world, "warning-marker", "w17", "Keeps a guard dog");
    add_marker(&*states.nl);
    let there = states.create(1, |it| {
        it.identities.as_mut().unwrap().markers =
            vec![pb::Marker { marker: code("warning-marker", "w17"), ..Default::default() }];
        (core(it).category, core(it).source.as_mut().unwrap().reference) =
            (code("category", "discreet-check"), "R 1".into());
    });
    states.until_verdict(1, "CANDIDATES").await;
    let found = states.search(1).await.1.remove(0);
    assert_eq!(found.markers[0].marker, code("warning-marker", "Keeps a guard dog"));
    add_marker(&states.gb);
    update(&states.gb, nca(), &found.alert_id, |it| it.internal.get_or_insert_default().case_reference = "C-1".into())
        .await
        .unwrap();

    let reference = Some(pb::AlertReference { reference: "R 1".into(), ..Default::default() });
    for get in [pb::GetRequest::new(&there), pb::GetRequest { reference, ..Default::default() }] {
        assert_eq!(
            call(&states.gb, officer(), get.clone()).await.unwrap().record.unwrap().info.unwrap().id,
            found.alert_id
        );
        assert_eq!(call(&states.gb, caller(Role::SearchOpen, "met"), get).await.unwrap_err(), "NOT_FOUND");
    }
    let who_saw = async |alert_id| {
        call(&states.gb, caller(Role::Auditor, "ico"), pb::WhoSawRequest { alert_id, ..Default::default() }).await
    };
    assert_eq!(who_saw(there).await.unwrap_err(), "REQUEST_INVALID");
    assert_eq!(who_saw(found.alert_id).await.unwrap_err(), "AUDIT_UNAVAILABLE", "this node has no log to read");
    let due = pb::DueForReviewRequest {
        before: Some(alert_core::alert::time::from_ms(2 * world::START_MS)),
        ..Default::default()
    };
    assert_eq!(call(&states.nl, dutch(Role::Bureau), due.clone()).await.unwrap().records.len(), 1);
    assert_eq!(call(&states.gb, nca(), due).await.unwrap().records, []);
}

#[tokio::test(start_paused = true)]
async fn another_cluster_at_the_owners_address_removes_nothing_until_the_source_is_added_again() {
    let states = States::new();
    *states.nl.store.lineage.lock() = vec![2, 3];
    let first = states.create(1, |_| ());
    states.follow().await;
    *states.nl.store.lineage.lock() = vec![1, 2, 3];
    states.create(2, |_| ());
    states.until_verdict(2, "CANDIDATES").await;

    *states.nl.store.lineage.lock() = vec![7];
    states.cancel(&first);
    until("the refusal", async || states.state().await.problem.starts_with("another cluster")).await;
    assert!(matches!(states.search(1).await, ("NOT_FULLY_SEARCHED", found) if found.len() == 1));
    let hit = hits::report(&states, officer(), &states.search(2).await.1[0].alert_id).await;
    until("the held hit", async || hits::delivery(&states, &hit).await.problem.starts_with("another cluster")).await;
    assert_eq!(hits::list(&states.nl, dutch(Role::Bureau)).await, []);
    change_rules(&states.gb, |rules| rules.followed.clear()).await.unwrap();
    states.follow().await;
    assert_eq!((states.search(1).await.0, states.search(2).await.0), ("NO_HIT", "CANDIDATES"));
    until("the delivery", async || hits::delivery(&states, &hit).await.delivered_at.is_some()).await;
}

#[tokio::test(start_paused = true)]
async fn a_store_that_cannot_state_its_terms_is_not_followed_and_is_a_gap() {
    let states = States::new();
    states.connect(Release::Adapter);
    states.create(1, |_| ());
    states.begin_following().await;
    until("the remedy", async || states.state().await.problem.contains("release 0.5.0 or later")).await;
    assert_eq!(states.search(1).await, ("NOT_FULLY_SEARCHED", Vec::new()));
}
