//! Previews, and the lapse of an agreement.

use super::{
    followed::{SOURCE, dutch},
    runs::line,
    *,
};
use crate::{
    alert::{ReceivedState, Viewer, lapse},
    state::{next_due_ms, preview::preview, read_agreement, read_received_sources},
};

impl Store {
    /// The next version of the sample agreement.
    pub(super) fn terms(&self, change: impl FnOnce(&mut pb::Agreement)) -> Command {
        let mut agreement = read_agreement(&self.view, "FR-1").unwrap().unwrap_or_else(sample::agreement);
        change(&mut agreement);
        Command::PutAgreement { expected_version: agreement.version, agreement: agreement.encode_to_vec() }
    }

    fn preview(&self, role: Role, commands: Vec<Command>) -> pb::Preview {
        let viewer = Viewer::of_authority(Caller { role, ..bureau("nca") }, None, sample::rules());
        preview(&self.view, Default::default(), &viewer, self.now_ms, commands).unwrap().effect
    }
}

pub fn set_state(state: pb::AgreementState) -> Command {
    Command::SetAgreementState { id: "FR-1".into(), state: state.into(), purge_proof: None }
}

pub fn update(number: u8, alert: &pb::Alert) -> Command {
    Command::Update { id: id(number), expected_version: 0, alert: alert.encode_to_vec() }
}

#[test]
fn a_preview_of_writes_names_the_replaced_subject_and_counts_a_covert_alert_that_becomes_open() {
    let mut store = Store::following(4);
    for command in
        [store.terms(|_| ()), line(1, 1), line(2, 2), line(3, 3), create_alert(4, &person(4, "discreet-check"))]
    {
        store.run(command).unwrap();
    }
    let found = store.preview(
        Role::Bureau,
        vec![line(1, 11), line(2, 2), cancel(3), update(4, &bearer(4, "arrest", "PY1000011")), line(5, 5)],
    );
    assert_eq!(found.counts, Some(pb::ChangeCounts { created: 1, overwritten: 2, cancelled: 1, changed_subjects: 1 }));
    assert_eq!((found.withdrawn, found.disclosed), (0, 1));
    assert_eq!(found.audiences[1], pb::AudienceChange { agreement_id: "FR-1".into(), loses: 1, gains: 2 });
    assert!(found.subjects[0].before.ends_with("Synthetic1") && found.subjects[0].after.ends_with("Synthetic11"));
}

#[test]
fn a_preview_of_terms_counts_no_covert_alert_and_looks_through_a_suspension() {
    let mut store = Store::following(4);
    store.run(store.terms(|_| ())).unwrap();
    for (number, category) in (1..).zip(["arrest", "arrest", "missing", "discreet-check"]) {
        store.run(create_alert(number, &person(number, category))).unwrap();
    }
    for _ in 0..2 {
        let effect = |change: fn(&mut pb::Agreement)| {
            let found = store.preview(Role::Policy, vec![store.terms(change)]);
            (found.withdrawn, found.disclosed, found.omits_covert)
        };
        assert_eq!(effect(|it| it.legal_regime = "other".into()), (0, 0, false));
        assert_eq!(effect(|it| it.partner = sample::party("DE")), (2, 2, false));
        assert_eq!(effect(|it| it.record_fields = None), (2, 0, false));
        assert_eq!(
            effect(|it| (it.covert, it.categories) = (true, sample::codes("category", &["missing", "discreet-check"]))),
            (2, 1, true)
        );
        store.run(set_state(pb::AgreementState::Suspended)).unwrap();
    }
}

#[test]
fn a_lapsed_agreement_hides_its_alerts_and_can_be_renewed_until_its_purge_deadline() {
    let (mut store, day) = (Store::following(4), |days: u64| START_MS + days * DAY_MS);
    let received = Some(pb::ReceivedData { sources: vec![SOURCE.into()] });
    store
        .run(store.terms(|it| {
            (it.partner, it.received, it.valid_until) = (sample::party("NL"), received, Some(from_ms(day(40))))
        }))
        .unwrap();
    store.receive(1, &dutch(1, "arrest", "PY1000011"));
    let agreement = read_agreement(&store.view, "FR-1").unwrap().unwrap();
    assert_eq!([9, 10, 69].map(|it| lapse::warning(&agreement, day(it)).is_some()), [false, true, true]);
    let next = |store: &mut Store| {
        store.now_ms = next_due_ms(&store.view).unwrap().unwrap();
        store.due();
        (store.now_ms, read_received_sources(&store.view).unwrap()[0].state, store.stored(1).is_some())
    };
    store.due();
    assert_eq!(next(&mut store), (day(40), ReceivedState::Withheld, true));
    assert!(store.run(store.terms(|it| it.received = Some(Default::default()))).is_err());
    store.now_ms = day(69);
    store.run(store.terms(|it| it.valid_until = Some(from_ms(day(100))))).unwrap();
    assert_eq!(read_received_sources(&store.view).unwrap()[0].state, ReceivedState::Open);
    assert_eq!(next(&mut store), (day(100), ReceivedState::Withheld, true));
    assert_eq!(next(&mut store), (day(130), ReceivedState::Erased, false));
}
