//! A backlog of due items.

use super::*;
use crate::{
    limits::DUE_ITEMS_PER_COMMAND,
    state::{
        family::{self, Due},
        full_hash, read_label, urgent_items,
    },
};

#[test]
fn a_start_and_a_suspension_overtake_a_backlog_of_expiries() {
    let (mut store, at_ms) = (Store::new(), START_MS + DAY_MS);
    for number in 0..2 * DUE_ITEMS_PER_COMMAND as u128 {
        let mut alert = person(9, "arrest");
        let core = alert.core.as_mut().unwrap();
        (core.requested_expiry, core.source) = (Some(from_ms(at_ms)), None);
        let id = AlertId::from_bytes((number + 1).to_be_bytes());
        store.run(Command::Create { id, alert: alert.encode_to_vec(), as_draft: false }).unwrap();
    }
    for number in [1, 2] {
        let mut alert = person(number, "arrest");
        alert.core.as_mut().unwrap().valid_from = Some(from_ms(at_ms + u64::from(number)));
        store.run(create_alert(number, &alert)).unwrap();
    }
    store.run(create(3)).unwrap();
    let restriction = pb::Restriction {
        kind: pb::RestrictionKind::Suspended as i32,
        territories: vec![pb::Party { code: "FR".into() }],
        from: Some(from_ms(at_ms + 1)),
        ..Default::default()
    };
    store.run(Command::Restrict { id: id(3), expected_version: 1, restriction: restriction.encode_to_vec() }).unwrap();

    store.now_ms = at_ms + 1;
    store.due();
    assert!(urgent_items(&store.view, Vec::new()).unwrap().0.is_empty(), "older nodes cannot read the command");
    store.run(Command::Enable { level: 4 }).unwrap();
    let (mut keys, next) = urgent_items(&store.view, Vec::new()).unwrap();
    keys.extend([family::due(at_ms + 2, Due::Activate, id(2)), b"unknown".to_vec()]);
    for outcome in [Outcome::Changed, Outcome::Unchanged] {
        assert_eq!(store.run(Command::DueFirst { keys: keys.clone() }).unwrap().outcome, outcome);
    }
    assert_eq!([store.state(1), store.state(2)], [pb::AlertState::Active, pb::AlertState::Scheduled]);
    assert_eq!(read_label(&store.view, store.stored(3).unwrap().header.label).unwrap().suspended_in.len(), 1);

    store.now_ms += 1;
    store.due();
    assert_eq!(store.meta().alerts_by_state[&(pb::AlertState::Expired as i32)], 2 * DUE_ITEMS_PER_COMMAND as u64);
    assert_eq!(urgent_items(&store.view, next).unwrap().0, [family::due(at_ms + 2, Due::Activate, id(2))]);
    assert_eq!(full_hash(&store.view).unwrap(), store.meta().state_hash);
}

#[test]
fn an_overdue_alert_is_not_disclosed_by_a_lapsed_restriction_and_keeps_no_other_waiting() {
    use pb::AlertState::{Active, Expired};
    let (mut store, at_ms) = (Store::new(), START_MS + DAY_MS);
    store.run(Command::Enable { level: 4 }).unwrap();
    let passport = |number: u8| format!("ZX981234{number}");
    for number in 1..=6 {
        let mut alert = bearer(number, "arrest", &passport(number));
        alert.core.as_mut().unwrap().requested_expiry = Some(from_ms(at_ms));
        store.run(create_alert(number, &alert)).unwrap();
    }
    let restriction = pb::Restriction {
        kind: pb::RestrictionKind::Suspended as i32,
        until: Some(from_ms(at_ms + 1)),
        ..Default::default()
    };
    store.run(Command::Restrict { id: id(1), expected_version: 1, restriction: restriction.encode_to_vec() }).unwrap();
    store.run(Command::Restrict { id: id(6), expected_version: 1, restriction: restriction.encode_to_vec() }).unwrap();
    let behind = |number: u8, from: Option<u64>| {
        let mut alert = bearer(10 + number, "discreet-check", &passport(number));
        alert.core.as_mut().unwrap().valid_from = from.map(from_ms);
        create_alert(10 + number, &alert)
    };
    store.run(behind(2, None)).unwrap();
    store.run(behind(3, Some(at_ms + 1))).unwrap();

    store.now_ms = at_ms + 1;
    let lift = Command::LiftRestriction { id: id(6), expected_version: 2, number: 1, by: "officer".into() };
    assert_eq!((store.run(lift).unwrap().version, store.state(6)), (3, Expired));
    assert_eq!(store.run(behind(4, None)).unwrap().state, Active as i32);
    let (keys, _) = urgent_items(&store.view, Vec::new()).unwrap();
    store.run(Command::DueFirst { keys }).unwrap();
    assert_eq!([1, 2, 3, 4].map(|number| store.state(number)), [Expired; 4]);
    assert_eq!([5, 12, 13, 14].map(|number| store.state(number)), [Active; 4]);
}
