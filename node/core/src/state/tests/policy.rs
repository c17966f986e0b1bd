//! Rules, agreements, hits and anchors.

use prost::Message;

use super::{DAY_MS, START_MS, Store, bureau, cancel, code, create, create_alert, id, person};
use crate::{
    alert::{
        RuleSet,
        rules::URGENT_HIT_ANSWER_MS,
        sample,
        time::{
            from_ms, {self},
        },
    },
    limits, pb,
    state::{
        apply,
        command::{Command, Outcome, Rejection, RequestKey},
        founding, full_hash, is_founded, next_due_ms, read_agreement, read_anchored_nodes, read_audit_anchors,
        read_command_level, read_hit, read_rules,
    },
};

#[test]
fn a_store_without_rules_decides_nothing_and_keeps_no_such_answer() {
    let mut store = Store::unfounded();
    let request = Some(RequestKey { session: [7; 16], sequence: 1, content_hash: [1; 16] });
    let first = store.proposal(Some(bureau("nca")), request, create(1));
    assert_eq!(store.apply(std::slice::from_ref(&first)).remove(0).remove(0), Err(Rejection::NotFounded));
    assert!(!is_founded(&store.view).unwrap() && read_rules(&store.view).unwrap().is_none());
    let batch = store.proposal(None, None, founding());
    store.apply(&[batch]);
    assert!(is_founded(&store.view).unwrap());
    assert_eq!(store.apply(&[first]).remove(0).remove(0).unwrap().version, 1);
}

#[test]
fn a_cluster_lives_by_the_rules_that_its_log_brought_whatever_a_node_ships() {
    let mut store = Store::unfounded();
    let mut documents = RuleSet::default_rules();
    let Some(pb::rules::Rules::Retention(retention)) = &mut documents[1].rules else {
        panic!("retention comes second")
    };
    retention
        .rules
        .iter_mut()
        .for_each(|rule| (rule.period_months, rule.period_months_when_decision_lasts_longer) = (30, 0));
    let rules = documents.iter().map(Message::encode_to_vec).collect();
    let of_another_release = store.proposal(None, None, Command::Found { rules });
    store.apply(&[of_another_release]);
    // This node's own come too late.
    let batch = store.proposal(None, None, founding());
    assert_eq!(store.apply(&[batch]).remove(0).remove(0).unwrap().outcome, Outcome::Unchanged);
    store.run(create(1)).unwrap();
    let ends = time::add_months(START_MS, 30);
    assert_eq!(store.lifecycle(1).expires_at, Some(from_ms(ends)));
    assert_eq!(store.meta().revision, 1, "what a cluster begins with is revision 0");
    assert_eq!(full_hash(&store.view).unwrap(), store.meta().state_hash);
}

#[test]
fn a_node_that_finds_a_fault_in_the_rules_that_its_cluster_begins_with_stops() {
    let mut store = Store::unfounded();
    let rules = RuleSet::default_rules().iter().skip(1).map(Message::encode_to_vec).collect();
    let of_another_release = store.proposal(None, None, Command::Found { rules });
    assert!(apply(&store.view, &mut store.caches, &[of_another_release]).is_err(), "others may find none");
}

#[test]
fn what_was_validated_under_older_rules_goes_back_to_the_leader_and_no_such_answer_is_kept() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    let before = store.meta().rules_revision;
    let rules = RuleSet::default_rules().remove(0).encode_to_vec();
    store.run(Command::PutRules { rules: rules.clone(), expected_version: 1 }).unwrap();
    let newer = |source_version| {
        let mut alert = person(1, "arrest");
        alert.core.as_mut().unwrap().source.as_mut().unwrap().source_version = source_version;
        alert.encode_to_vec()
    };
    let commands = [
        create(2),
        Command::Update { id: id(1), expected_version: 1, alert: newer(2) },
        Command::Import { id: id(8), alert: newer(3), line_hash: 0 },
        Command::PutRules { rules, expected_version: 2 },
    ];
    for (command, sequence) in commands.into_iter().zip(1..) {
        let request = Some(RequestKey { session: [7; 16], sequence, content_hash: [1; 16] });
        let mut batch = store.proposal(Some(bureau("nca")), request, command);
        let now = std::mem::replace(&mut batch.proposals[0].rules_revision, before);
        let answer = store.apply(std::slice::from_ref(&batch)).remove(0).remove(0);
        assert_eq!(answer, Err(Rejection::RulesChanged), "{sequence}");
        batch.proposals[0].rules_revision = now;
        assert!(!store.apply(&[batch]).remove(0).remove(0).unwrap().repeated, "{sequence}");
    }
}

#[test]
fn an_agreement_is_suspended_at_once_and_keeps_its_versions() {
    let mut store = Store::new();
    let agreement = pb::Agreement {
        id: "FR-1".into(),
        partner: Some(pb::Party { code: "FR".into() }),
        categories: vec![code("category", "arrest").unwrap()],
        purposes: vec![code("purpose", "border-control").unwrap()],
        legal_regime: "dpa-2018-part-3".into(),
        transfer_basis: "adequacy".into(),
        ..Default::default()
    };
    let put = |expected_version| Command::PutAgreement { agreement: agreement.encode_to_vec(), expected_version };
    assert_eq!(store.run(put(0)).unwrap().version, 1);
    assert_eq!(store.run(put(0)), Err(Rejection::AlreadyExists));
    let set = |state: pb::AgreementState| Command::SetAgreementState {
        id: "FR-1".into(),
        state: state as i32,
        purge_proof: None,
    };
    assert_eq!(store.run(set(pb::AgreementState::Suspended)).unwrap().version, 2);
    // New terms do not lift a suspension.
    store.run(put(2)).unwrap();
    let held = read_agreement(&store.view, "FR-1").unwrap().unwrap();
    assert_eq!((held.state(), held.version), (pb::AgreementState::Suspended, 3));
    store.run(set(pb::AgreementState::Ended)).unwrap();
    assert!(matches!(store.run(set(pb::AgreementState::Active)), Err(Rejection::WrongState { state: 0 })));
}

#[test]
fn replicated_time_reaches_the_beginning_of_an_agreement_though_nothing_else_happens() {
    let mut store = Store::new();
    let begins_ms = START_MS + DAY_MS;
    let agreement = pb::Agreement { valid_from: Some(from_ms(begins_ms)), ..sample::agreement() };
    store.run(Command::PutAgreement { agreement: agreement.encode_to_vec(), expected_version: 0 }).unwrap();
    assert_eq!(next_due_ms(&store.view).unwrap(), Some(begins_ms));
    store.now_ms = begins_ms;
    assert_eq!(store.due(), Outcome::Unchanged);
    assert_eq!((store.meta().time_ms, next_due_ms(&store.view).unwrap()), (begins_ms, None));
}

#[test]
fn a_hit_on_an_urgent_alert_has_the_shorter_deadline() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    store.run(create_alert(2, &person(2, "discreet-check"))).unwrap();
    let due_after_ms = |store: &mut Store, number: u8| {
        let hit = pb::Hit { alert_id: id(number).to_string(), version_seen: 1, ..Default::default() };
        let id = id(100 + number);
        store.run(Command::ReportHit { id, hit: hit.encode_to_vec() }).unwrap();
        let hit = read_hit(&store.view, id).unwrap().unwrap();
        time::field_ms(&hit.answer_due_at).unwrap() - START_MS
    };
    assert_eq!(due_after_ms(&mut store, 1), URGENT_HIT_ANSWER_MS, "the category is urgent; the record need not say so");
    assert_eq!(due_after_ms(&mut store, 2), limits::HIT_ANSWER_MS);
}

#[test]
fn a_hit_is_as_urgent_as_the_version_that_it_is_about() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    let alert = person(1, "discreet-check").encode_to_vec();
    store.run(Command::Update { id: id(1), expected_version: 1, alert }).unwrap();
    store.run(cancel(1)).unwrap();
    for (number, version_seen, due_after_ms) in [(8, 1, URGENT_HIT_ANSWER_MS), (9, 2, limits::HIT_ANSWER_MS)] {
        let hit = pb::Hit { alert_id: id(1).to_string(), version_seen, ..Default::default() };
        store.run(Command::ReportHit { id: id(number), hit: hit.encode_to_vec() }).unwrap();
        let hit = read_hit(&store.view, id(number)).unwrap().unwrap();
        assert_eq!(time::field_ms(&hit.answer_due_at), Some(START_MS + due_after_ms), "version {version_seen}");
    }
}

#[test]
fn a_hit_is_answered_however_much_others_wrote_about_it_and_fits_into_an_answer() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    let hit = pb::Hit { alert_id: id(1).to_string(), version_seen: 1, ..Default::default() };
    for (number, text) in [(8, "x".to_owned()), (9, "x".repeat(limits::LONG_TEXT_BYTES_MAX))] {
        store.run(Command::ReportHit { id: id(number), hit: hit.encode_to_vec() }).unwrap();
        let message = pb::HitMessage { text, ..Default::default() }.encode_to_vec();
        let say = |answers| Command::HitMessage { id: id(number), message: message.clone(), answers };
        while store.run(say(false)).is_ok() {}
        store.run(say(true)).unwrap();
        assert!(read_hit(&store.view, id(number)).unwrap().unwrap().answered_at.is_some());
        assert!(matches!(store.run(say(false)), Err(Rejection::LimitReached { .. })));
        while store.run(say(true)).is_ok() {}
        let hit = read_hit(&store.view, id(number)).unwrap().unwrap();
        assert!(hit.conversation.len() <= limits::HIT_MESSAGES_MAX + limits::HIT_ANSWERS_RESERVED);
        assert!(hit.encoded_len() < limits::ENTRY_BYTES_MAX, "{}", hit.encoded_len());
    }
}

#[test]
fn anchors_of_an_audit_log_are_kept_and_thinned() {
    const MINUTE_MS: u64 = 60_000;
    let mut store = Store::unfounded();
    let anchor = |store: &mut Store, sequence: u64| {
        let command = Command::AnchorAudit { node_id: 3, sequence, head: [sequence as u8; 32] };
        let batch = store.proposal(None, None, command);
        store.apply(&[batch]).remove(0).remove(0).unwrap().outcome
    };
    assert_eq!(anchor(&mut store, 1), Outcome::Changed);
    assert_eq!(anchor(&mut store, 1), Outcome::Unchanged, "the log has not moved");
    for minute in 1..=30 * 60 {
        store.now_ms = START_MS + minute * MINUTE_MS;
        anchor(&mut store, 1 + minute);
    }
    let anchors = read_audit_anchors(&store.view, 3).unwrap();
    assert!(anchors.is_sorted_by_key(|anchor| (anchor.at_ms, anchor.sequence)));
    let day_old = store.now_ms - 25 * 60 * MINUTE_MS;
    let old = anchors.iter().filter(|anchor| anchor.at_ms < day_old).count();
    assert!((5..=6).contains(&old), "one of each hour: {old}");
    assert!(anchors.len() - old > 24 * 60, "all of the last day: {}", anchors.len());
    assert_eq!(anchors.last().unwrap().sequence, 30 * 60 + 1);
    assert_eq!(read_audit_anchors(&store.view, 4).unwrap(), []);
}

#[test]
fn anchors_are_thinned_though_their_node_is_away_or_gone() {
    const DAY_MINUTES: u64 = 24 * 60;
    let mut store = Store::unfounded();
    let anchor = |store: &mut Store, node_id: u64, minute: u64| {
        store.now_ms = START_MS + minute * 60_000;
        let batch = store.proposal(None, None, Command::AnchorAudit { node_id, sequence: 1 + minute, head: [7; 32] });
        store.apply(&[batch]);
    };
    let kept = |store: &Store| [3, 4].map(|node_id| read_audit_anchors(&store.view, node_id).unwrap().len());
    // START_MS lies within an hour: these are parts of four.
    for minute in 0..180 {
        anchor(&mut store, 3, minute);
        anchor(&mut store, 4, minute);
    }
    assert_eq!(kept(&store), [180, 180]);
    anchor(&mut store, 3, 3 * DAY_MINUTES);
    assert_eq!(kept(&store), [4 + 1, 4], "one of each hour, and the new one");
    anchor(&mut store, 3, 5 * 365 * DAY_MINUTES);
    assert_eq!(kept(&store), [1, 0], "logs are not kept so long");
    assert_eq!(read_anchored_nodes(&store.view).unwrap(), [3]);
    assert_eq!(full_hash(&store.view).unwrap(), store.meta().state_hash);
}

#[test]
fn from_feature_version_5_a_first_anchor_and_two_that_go_back_are_kept() {
    for (level, kept) in [(4, vec![30]), (5, vec![1, 9, 4, 30])] {
        let mut store = Store::new();
        store.run(Command::Enable { level }).unwrap();
        for (sequence, minute) in [(1, 0), (2, 1), (9, 2), (4, 3), (10, 4), (20, 3 * 24 * 60), (30, 5 * 365 * 24 * 60)]
        {
            store.now_ms = START_MS + minute * 60_000;
            store.run(Command::AnchorAudit { node_id: 3, sequence, head: [7; 32] }).unwrap();
        }
        assert_eq!(Vec::from_iter(read_audit_anchors(&store.view, 3).unwrap().iter().map(|it| it.sequence)), kept);
    }
}

#[test]
fn the_level_of_commands_rises_and_never_falls() {
    let mut store = Store::new();
    for (level, outcome, in_use) in [(2, Outcome::Changed, 2), (1, Outcome::Unchanged, 2), (3, Outcome::Changed, 3)] {
        assert_eq!(store.run(Command::Enable { level }).unwrap().outcome, outcome);
        assert_eq!(read_command_level(&store.view).unwrap(), in_use);
    }
}

#[test]
fn a_store_keeps_its_first_id() {
    let mut store = Store::following(4);
    for (location, id) in [("/a", "1"), ("/a/", "2"), ("/b", "3")] {
        store.run(Command::NoteStore { location: location.into(), id: id.into() }).unwrap();
    }
    let ids = ["/a", "/b/", "/c"].map(|it| crate::state::read_store_id(&store.view, it).unwrap());
    assert_eq!(ids, [Some("1".into()), Some("3".into()), None]);
}
