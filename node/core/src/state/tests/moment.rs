//! The search decides priority, starts and expiries.

use std::sync::Arc;

use super::{followed::core, *};
use crate::{
    alert::{Label, LabelId, Moment, Viewer},
    search::{Batch, LabelSource, Normaliser, SearchLimits, query},
    state::{REGISTER_LEVEL, ViewError, read_label},
};

const PASSPORT: &str = "ZX9812345";

impl LabelSource for Store {
    fn label(&self, id: LabelId) -> Result<Arc<Label>, ViewError> {
        read_label(&self.view, id)
    }
}

impl Store {
    fn find_at(&self, moment: Moment, role: Role, passport: &str) -> Vec<u8> {
        let document = pb::DocumentQuery { number: passport.into(), ..Default::default() };
        let query = pb::Query { document: Some(document), ..Default::default() };
        let query = query::parse(&query, 2026, Normaliser::default()).unwrap();
        let rules = sample::rules();
        let viewer = Viewer::of_authority(Caller { role, ..bureau("nca") }, None, rules);
        let batch = Batch::new(&self.view, query.normaliser, &viewer, self, rules.search_profile()).unwrap();
        let answer = batch.in_force(rules, moment).search(&query, SearchLimits::default()).unwrap();
        answer.found.iter().map(|it| it.id.as_bytes()[0]).collect()
    }

    fn find(&self, role: Role, passport: &str) -> Vec<u8> {
        self.find_at(Moment::of(&self.meta()), role, passport)
    }
}

#[test]
fn priority_drops_a_candidate_only_for_another_of_the_same_answer() {
    for level in [5, REGISTER_LEVEL] {
        let (mut store, mut lower) = (Store::following(level), bearer(1, "locate", PASSPORT));
        let own = bearer(1, "locate", "PY1000011").identities.unwrap().identities.remove(0).documents;
        lower.identities.as_mut().unwrap().identities[0].documents.extend(own);
        store.run(create_alert(1, &lower)).unwrap();
        store.run(create_alert(2, &bearer(2, "refusal-of-entry", PASSPORT))).unwrap();
        assert_eq!(store.state(1) == pb::AlertState::Waiting, level == 5);
        store.run(Command::Enable { level: REGISTER_LEVEL }).unwrap();
        store.pass_days(0);
        assert_eq!([PASSPORT, "PY1000011"].map(|it| store.find(Role::Search, it)), [[2], [1]]);

        store.run(create_alert(3, &bearer(3, "discreet-check", PASSPORT))).unwrap();
        store.run(runs::block(2)).unwrap();
        assert_eq!([Role::Search, Role::SearchOpen].map(|it| store.find(it, PASSPORT)), [[3], [1]]);
        assert_eq!(store.find(Role::Bureau, PASSPORT), [2, 3]);
    }
}

#[test]
fn an_alert_is_found_from_its_start_until_its_expiry_while_their_commands_wait() {
    for level in [5, REGISTER_LEVEL] {
        let (mut store, mut alert) = (Store::following(level), bearer(1, "arrest", PASSPORT));
        core(&mut alert).valid_from = Some(from_ms(START_MS + DAY_MS));
        core(&mut alert).requested_expiry = Some(from_ms(START_MS + 2 * DAY_MS));
        store.run(create_alert(1, &alert)).unwrap();
        store.run(Command::Enable { level: REGISTER_LEVEL }).unwrap();
        store.pass_days(0);
        let cut_off = Moment::of(&store.meta()).with_own_clock(START_MS + 9 * DAY_MS);
        assert_eq!(store.find_at(cut_off, Role::Search, PASSPORT), [1], "its own clock starts an alert, and ends none");
        for (at_ms, count) in [(DAY_MS - 1, 0), (DAY_MS, 1), (2 * DAY_MS - 1, 1), (2 * DAY_MS, 0)] {
            store.now_ms = START_MS + at_ms;
            store.run(Command::Tick).unwrap();
            assert_eq!([Role::Search, Role::Bureau].map(|it| store.find(it, PASSPORT).len()), [count; 2], "{at_ms}");
        }
        store.pass_days(0);
        assert_eq!(store.index_entries(), 0);
    }
}
