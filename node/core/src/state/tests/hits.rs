//! Whose turn a hit is, and which hits outlast their alert.

use pb::HitTurn::{Nobody, Owner, Reporter};

use super::{
    followed::{SOURCE, dutch},
    *,
};
use crate::state::{
    Erasure, HitStatus, count_overdue_hits, erase_again,
    exchange::{Delivery, ExchangeCommand, HitSync, Incoming, count_undelivered_hits, digest::Held, read_delivery},
    read_hit,
};

fn message(from: &str, text: &str) -> Vec<u8> {
    pb::HitMessage { from: sample::party(from), text: text.into(), ..Default::default() }.encode_to_vec()
}

impl Store {
    /// Reports the hit `number` on alert 1.
    pub(super) fn report_hit(&mut self, number: u8) {
        let conversation = vec![pb::HitMessage { sent_by: "officer-7".into(), ..Default::default() }];
        let hit = pb::Hit {
            alert_id: id(1).to_string(),
            version_seen: 1,
            reported_by: sample::party("GB"),
            conversation,
            ..Default::default()
        };
        self.run_as(bureau("met"), Command::ReportHit { id: id(number), hit: hit.encode_to_vec() }).unwrap();
    }

    fn write_on_hit(&mut self, authority: &str, answers: bool) {
        self.run_as(bureau(authority), Command::HitMessage { id: id(9), message: message("GB", "ours"), answers })
            .unwrap();
    }

    fn fetch_answer(&mut self, text: &str, sent: usize) {
        let delivery = Delivery {
            delivered: Some((id(9).to_string(), 1)),
            sent,
            ..read_delivery(&self.view, id(9)).unwrap().unwrap()
        };
        let sync = HitSync { delivery, messages: vec![message("NL", text)], is_answered: true, is_finished: true };
        self.run(ExchangeCommand::SyncHit { id: id(9), sync }.into()).unwrap();
    }

    fn turn(&self) -> pb::HitTurn {
        HitStatus::read(&self.view, id(9)).unwrap().turn(&read_hit(&self.view, id(9)).unwrap().unwrap())
    }
}

#[test]
fn each_message_passes_the_turn_and_the_owners_turn_has_a_deadline() {
    let mut store = Store::following(4);
    store
        .run(Command::Create { id: id(1), alert: bearer(1, "arrest", "PY1000011").encode_to_vec(), as_draft: false })
        .unwrap();
    store.report_hit(9);
    // The last two numbers count the overdue hits at once, and a day later.
    for (index, (authority, answers, expected)) in [
        ("nca", false, (Reporter, [0, 1])),
        ("met", false, (Owner, [1, 1])),
        ("nca", true, (Nobody, [0, 0])),
        ("met", false, (Owner, [0, 1])),
        ("met", false, (Owner, [1, 1])),
        ("nca", false, (Nobody, [0, 0])),
        ("nca", true, (Reporter, [0, 0])),
    ]
    .into_iter()
    .enumerate()
    {
        store.write_on_hit(authority, answers);
        let overdue =
            [0, DAY_MS].map(|ms| count_overdue_hits(&store.view, sample::rules(), store.now_ms + ms).unwrap());
        assert_eq!((store.turn(), overdue), expected, "{index}");
        store.now_ms += DAY_MS;
    }
    store.run(Command::Erase { id: id(1), ground: "court".into(), by: "desk".into() }).unwrap();
    assert_eq!(store.view.entries(Family::Hits).count(), 0);
}

#[test]
fn an_answer_that_crosses_our_message_is_no_reply_to_it() {
    let mut store = Store::following(4);
    store.receive(1, &dutch(1, "arrest", "PY1000011"));
    store.report_hit(9);
    store.write_on_hit("nca", false);
    for (text, turn) in [("first", Owner), ("first", Owner), ("second", Nobody), ("third", Reporter)] {
        store.fetch_answer(text, 1);
        assert_eq!(store.turn(), turn, "{text}");
    }
}

#[test]
fn a_purge_that_a_restore_repeats_keeps_our_hits_until_retention_or_the_owners_erasure() {
    for is_erased in [false, true] {
        let mut store = Store::following(4);
        store.receive(1, &dutch(1, "arrest", "PY1000011"));
        [8, 9].into_iter().for_each(|number| store.report_hit(number));
        store.write_on_hit("met", false);
        store.fetch_answer("the owner's words", 1);
        let purge =
            Erasure { id: id(1), ground: "end of agreement with-nl".into(), by: String::new(), at_ms: store.now_ms };
        store.view.write(erase_again(&store.view, &mut Default::default(), &[purge]).unwrap());

        assert!(store.families_with("the owner's words").is_empty() && store.families_with("PY1000011").is_empty());
        assert_eq!(read_hit(&store.view, id(9)).unwrap().unwrap().conversation[0].text, "ours");
        assert_eq!(HitStatus::read(&store.view, id(9)).unwrap().officer, "officer-7");
        assert_eq!(Held::hits(&store.view, SOURCE, (None, None)).unwrap().entries[&id(9)].version, 2);
        assert_eq!(count_undelivered_hits(&store.view).unwrap(), 1);
        assert!(Held::alerts(&store.view, SOURCE, (None, None), store.now_ms).unwrap().entries.is_empty());
        if is_erased {
            store.receive_change(1, Incoming::Erased);
        } else {
            store.now_ms += 2000 * DAY_MS;
            store.due();
        }
        assert_eq!(store.view.entries(Family::Hits).count(), 0);
    }
}

#[test]
fn an_undelivered_hit_outlasts_the_history_of_its_alert() {
    let mut store = Store::following(4);
    store.receive(1, &dutch(1, "arrest", "PY1000011"));
    [8, 9].into_iter().for_each(|number| store.report_hit(number));
    store.fetch_answer("noted", 0);
    store.receive_change(1, Incoming::Removed);
    store.now_ms += 2000 * DAY_MS;
    store.due();
    assert_eq!([8, 9].map(|it| read_hit(&store.view, id(it)).unwrap().is_some()), [true, false]);
}

#[test]
fn a_message_after_the_answer_from_feature_version_3_waits_after_the_upgrade() {
    for (has_message, expected) in [(true, (Owner, 1)), (false, (Nobody, 0))] {
        let mut store = Store::following(3);
        store.receive(1, &dutch(1, "arrest", "PY1000011"));
        store.report_hit(9);
        store.fetch_answer("noted", 0);
        store.now_ms += 1000;
        if has_message {
            store.write_on_hit("met", false);
        }
        store.run(Command::Enable { level: 4 }).unwrap();
        assert_eq!(
            (store.turn(), count_overdue_hits(&store.view, sample::rules(), store.now_ms + DAY_MS).unwrap()),
            expected
        );
    }
}

#[test]
fn a_lost_hit_is_recovered_at_any_age_unless_this_store_removed_it() {
    for (ground, by, is_before_comparison, is_recovered) in [
        ("end of agreement with-nl", "", false, true),
        ("end of agreement with-nl", "", true, false),
        ("court", "desk", false, false),
    ] {
        let mut store = Store::following(4);
        store.receive(1, &dutch(1, "arrest", "PY1000011"));
        store.now_ms += 40 * DAY_MS;
        store.run(ExchangeCommand::NoteComparison { source: SOURCE.into(), epoch: 1 }.into()).unwrap();
        let reported_at = Some(from_ms(if is_before_comparison { START_MS } else { store.now_ms }));
        store.now_ms += 40 * DAY_MS;
        let erasure = Erasure { id: id(1), ground: ground.into(), by: by.into(), at_ms: store.now_ms };
        store.view.write(erase_again(&store.view, &mut Default::default(), &[erasure]).unwrap());

        let hit = pb::Hit { alert_id: id(101).to_string(), reported_at, ..Default::default() }.encode_to_vec();
        store.run(ExchangeCommand::RecoverHit { source: SOURCE.into(), id: id(9), hit }.into()).unwrap();
        assert_eq!(read_hit(&store.view, id(9)).unwrap().is_some(), is_recovered, "{ground}");
    }
}
