//! A source that follows the partner's feed.

use alert_core::state::{Meta, command::Proposal, exchange::read_copies, read_rule_document};
use rand::{Rng, SeedableRng, rngs::StdRng};

use super::*;

fn active(world: &World) -> u64 {
    Meta::read(&world.store.view()).unwrap().alerts_by_state.get(&(pb::AlertState::Active as i32)).copied().unwrap_or(0)
}

pub async fn until_proven(states: &States) {
    until("the proof of purge", async || {
        states
            .gb
            .store
            .apply(Proposal { caller: None, request: None, rules_revision: 0, command: Command::Due })
            .unwrap();
        let view = states.nl.store.view();
        let copies = read_copies(&view, &read_agreement(&view, THEIRS).unwrap().unwrap()).unwrap();
        matches!(&copies[..], [copy] if !copy.is_held_by(&copy.holder))
    })
    .await;
    assert_eq!(Meta::read(&states.gb.store.view()).unwrap().alerts(), 0);
}

#[tokio::test(start_paused = true)]
async fn the_copy_converges_through_outages_failovers_and_new_exports() {
    for seed in 0..4 {
        let (mut states, mut random) = (States::new(), StdRng::seed_from_u64(seed));
        let mut held: Vec<_> =
            (1..if seed == 0 { 300 } else { 40 }).map(|number| states.create(number, |_| ())).collect();
        states.begin_following().await;
        assert_eq!(states.search(0).await.0, "NOT_FULLY_SEARCHED");
        for number in 1000..1080 {
            match random.random_range(0..10) {
                0..3 => held.push(states.create(number, |_| ())),
                3..6 => states.cancel(&held.swap_remove(random.random_range(0..held.len()))),
                6 => states.is_up.send_modify(|is_up| *is_up = !*is_up),
                7 => states.fail_over(),
                8 => *states.gb.store.lose_answers.lock() = 1,
                _ => states.nl.change_agreement(THEIRS, |_| ()),
            }
            sleep(Duration::from_millis(random.random_range(0..400))).await;
        }
        states.is_up.send_replace(true);
        held.sort();
        until("an exact copy", async || {
            let list = pb::ListRequest { page_size: 1000, ..Default::default() };
            let records = call(&states.gb, officer(), list).await.unwrap().records;
            assert!(records.iter().all(|it| it.info.as_ref().unwrap().version == 1), "a repeat changes nothing");
            let references = records.into_iter().filter_map(|it| Some(it.alert?.core?.source?.reference));
            let mut ids: Vec<_> = references.map(|it| it.split_once(' ').unwrap().1.to_owned()).collect();
            ids.sort();
            ids == held
        })
        .await;
        states.until_verdict(0, "NO_HIT").await;
        states.leader.abort();
    }
}

#[tokio::test(start_paused = true)]
async fn a_source_goes_stale_while_the_link_is_down_but_not_while_it_is_busy() {
    let states = States::new();
    states.follow().await;
    for number in 1..40 {
        states.create(number, |_| ());
        sleep(Duration::from_secs(1)).await;
        assert_eq!(states.search(number).await.0, "CANDIDATES");
    }
    states.is_up.send_replace(false);
    states.until_verdict(1, "NOT_FULLY_SEARCHED").await;
    assert_eq!(states.search(1).await.1[0].action, code("action", "locate-and-report"));
    assert_eq!(states.state().await.problem, "it could not be reached");
    states.is_up.send_replace(true);
    states.until_verdict(1, "CANDIDATES").await;
    change_rules(&states.gb, |rules| rules.followed.clear()).await.unwrap();
    states.until_verdict(1, "NO_HIT").await;
    assert_eq!(active(&states.gb), 0);
}

#[tokio::test(start_paused = true)]
async fn the_partners_suspension_hides_its_alerts_and_its_end_erases_them() {
    let states = States::new();
    let [cancelled, _] = [1, 2].map(|number| states.create(number, |_| ()));
    states.follow().await;
    states.nl.set_agreement(THEIRS, pb::AgreementState::Suspended);
    until("the suspension", async || states.search(1).await == ("NOT_FULLY_SEARCHED", Vec::new())).await;
    states.cancel(&cancelled);
    states.nl.set_agreement(THEIRS, pb::AgreementState::Active);
    until("the resumption", async || {
        assert_eq!(states.search(1).await.1, []);
        states.search(2).await.0 == "CANDIDATES"
    })
    .await;
    states.nl.change_agreement(THEIRS, |it| it.authorities = codes("authority", &["customs"]));
    until_proven(&states).await;
    assert_eq!(states.search(2).await.0, "NOT_FULLY_SEARCHED");
    states.nl.change_agreement(THEIRS, |it| it.authorities.clear());
    states.until_verdict(2, "CANDIDATES").await;
    states.gb.set_agreement(OURS, pb::AgreementState::Ended);
    until_proven(&states).await;
    assert_eq!(states.search(2).await.0, "NO_HIT");
}

#[tokio::test(start_paused = true)]
async fn an_alert_that_would_lose_its_cover_is_rejected_until_the_code_lists_agree() {
    let make_covert = |world: &World| {
        let mut rules = read_rule_document(&world.store.view(), pb::RuleKind::CodeLists).unwrap().unwrap();
        let Some(pb::rules::Rules::CodeLists(lists)) = &mut rules.rules else { unreachable!() };
        let categories = &mut lists.lists.iter_mut().find(|list| list.name == "category").unwrap().entries;
        categories
            .iter_mut()
            .find(|it| it.value == "locate")
            .unwrap()
            .attributes
            .insert("covert".into(), "true".into());
        world.run(nca(), Command::PutRules { rules: rules.encode_to_vec(), expected_version: rules.version });
    };
    let states = States::new();
    states.follow().await;
    make_covert(&states.nl);
    states.create(1, |it| core(it).category = code("category", "locate"));
    states.until_verdict(1, "NOT_FULLY_SEARCHED").await;
    assert!(active(&states.gb) == 0 && states.state().await.rejection.contains("'locate' is covert"));
    make_covert(&states.gb);
    states.until_verdict(1, "CANDIDATES").await;
}

#[tokio::test(start_paused = true)]
async fn followed_alerts_come_only_from_the_partner_and_go_no_further() {
    let states = States::new();
    states.create(1, |_| ());
    states.gb.change_agreement(OURS, |it| it.partner = Some(pb::Party::new("BE")));
    states.begin_following().await;
    until("the refusal", async || states.state().await.problem.starts_with("it is a store of NL")).await;
    states.gb.change_agreement(OURS, |it| it.partner = Some(pb::Party::new("NL")));
    states.until_verdict(1, "CANDIDATES").await;
    states.gb.put_agreement(&pb::Agreement { owners: vec![pb::Party::new("NL")], ..agreement("fr") });
    let search = pb::SearchRequest { context: super::super::under("fr"), ..by_passport(1) };
    assert_eq!(call(&states.gb, super::super::partner(), search).await.unwrap().sources[0].candidates, []);
    let unknown = change_rules(&states.gb, |rules| rules.followed[0].name = "OTHER".into()).await;
    assert_eq!(unknown.unwrap_err(), "RECORD_INVALID");
}
