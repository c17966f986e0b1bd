//! A followed alert stays its owner's record.

use super::*;
use crate::{
    alert::time::field_ms,
    state::{
        ViewError,
        catalogue::{read_aliased, scan_expiries},
        command::Rejection,
        exchange::{
            ExchangeCommand, Incoming, OwnerTerms, Phase, read_following, reference_of, shortfalls, unconfirm_sources,
        },
        full_hash,
    },
};

pub const SOURCE: &str = "NL-ALERTS";
/// Beyond every retention rule.
const EXPIRY_MS: u64 = START_MS + 9000 * DAY_MS;

pub fn core(alert: &mut pb::Alert) -> &mut pb::Core {
    alert.core.as_mut().unwrap()
}

/// Alert `number` has the id `100 + number` at its owner.
pub fn dutch(number: u8, category: &str, passport: &str) -> pb::Alert {
    let mut alert = pb::Alert { id: String::new(), ..bearer(number, category, passport) };
    let core = core(&mut alert);
    core.owner.as_mut().unwrap().party = sample::party("NL");
    core.source = Some(pb::Source::new(SOURCE, reference_of(&format!("R {number}"), id(100 + number))));
    core.distribution = Some(pb::Distribution { no_onward: true, ..Default::default() });
    core.requested_expiry = Some(from_ms(EXPIRY_MS));
    alert
}

impl Store {
    pub(super) fn following(level: u32) -> Self {
        let mut store = Self::new();
        store.run(Command::Enable { level }).unwrap();
        let followed = vec![pb::FollowedSource { name: SOURCE.into(), ..Default::default() }];
        let rules = pb::ExchangeRules { followed, ..Default::default() }.encode_to_vec();
        store.run(ExchangeCommand::PutRules { rules }.into()).unwrap();
        store
    }

    pub(super) fn receive_change(&mut self, number: u8, change: Incoming) {
        let mut state = read_following(&self.view, SOURCE).unwrap().unwrap();
        (state.progress.phase, state.progress.as_of_ms) = (Phase::Watch, self.now_ms);
        let (changes, progress) = (vec![(id(100 + number), change)], Some(state.progress));
        let command = ExchangeCommand::Receive { source: SOURCE.into(), sequence: state.sequence, changes, progress };
        self.apply(&[self.proposal(None, None, command.into())]).remove(0).remove(0).unwrap();
        assert_eq!(read_following(&self.view, SOURCE).unwrap().unwrap().rejection, "");
    }

    pub(super) fn receive(&mut self, number: u8, alert: &pb::Alert) {
        let new_id = id(number + if self.stored(number).is_some() { 50 } else { 0 });
        self.receive_change(number, Incoming::Alert { new_id, version: 1, content: alert.encode_to_vec() });
    }

    pub(super) fn content(&self, number: u8) -> pb::Alert {
        self.stored(number).unwrap().to_alert().unwrap()
    }

    pub(super) fn edit(&mut self, number: u8, change: impl FnOnce(&mut pb::Alert)) -> Answer {
        let mut alert = pb::Alert { lifecycle: None, ..self.content(number) };
        change(&mut alert);
        self.run(Command::Update { id: id(number), expected_version: 0, alert: alert.encode_to_vec() })
    }

    pub(super) fn note_purposes(&mut self, purposes: &[&str]) -> Command {
        let terms = OwnerTerms { purposes: purposes.iter().map(|it| (*it).into()).collect(), lineage: [7].into() };
        let sequence = read_following(&self.view, SOURCE).unwrap().unwrap().sequence;
        let command = Command::from(ExchangeCommand::NoteTerms { source: SOURCE.into(), sequence, terms });
        self.run(command.clone()).unwrap();
        command
    }
}

#[test]
fn only_its_owner_changes_a_followed_alert() {
    let (mut store, mut alert) = (Store::following(4), dutch(1, "discreet-check", "PY1000011"));
    store.receive(1, &alert);
    (core(&mut alert).distribution, core(&mut alert).source.as_mut().unwrap().source_version) = (None, 9);
    let (reviewed_by, assessment) = ("desk".into(), "needed".into());
    for answer in [
        store.edit(1, |it| core(it).distribution = None),
        store.edit(1, |it| core(it).category = code("category", "locate")),
        store.edit(1, |it| core(it).requested_expiry = None),
        store.edit(1, |it| it.action.get_or_insert_default().action = code("action", "no-action")),
        store.run(Command::Import { id: id(2), alert: alert.encode_to_vec(), line_hash: 0 }),
        store.run(Command::Extend { id: id(1), expected_version: 0, until_ms: None, reviewed_by, assessment }),
        store.run(cancel(1)),
    ] {
        assert!(
            matches!(&answer, Err(Rejection::Invalid { message, .. }) if message.contains("only its owner")),
            "{answer:?}"
        );
    }
    let noted = store.edit(1, |it| it.internal.get_or_insert_default().case_reference = "C-1".into());
    assert_eq!((noted.unwrap().version, field_ms(&store.lifecycle(1).expires_at)), (2, Some(EXPIRY_MS)));
}

#[test]
fn an_alert_that_returns_keeps_its_id_and_history() {
    let (mut store, alert) = (Store::following(4), dutch(1, "arrest", "PY1000011"));
    let aliased =
        |store: &Store| ["R 1", &id(101).to_string()].map(|it| read_aliased(&store.view, it).unwrap()).concat();
    store.receive(1, &alert);
    // The second absence outlasts the history.
    for (absent_days, versions) in [(1, 2), (2000, 1)] {
        store.receive_change(1, Incoming::Removed);
        assert_eq!((store.index_entries(), aliased(&store)), (0, Vec::new()));
        store.now_ms += absent_days * DAY_MS;
        store.due();
        store.receive(1, &alert);
        store.now_ms += 2000 * DAY_MS;
        store.due();
        assert_eq!(
            (store.state(1), store.meta().alerts(), aliased(&store)),
            (pb::AlertState::Active, 1, vec![id(1); 2])
        );
        assert!(store.index_entries() > 0 && store.lifecycle(1).tombstone.is_none());
        assert_eq!(store.view.entries(Family::History).count(), versions);
    }
    store.receive_change(1, Incoming::Erased);
    for family in [Family::Alerts, Family::History, Family::Catalogue, Family::Number, Family::Names, Family::Expiry] {
        assert_eq!(store.view.entries(family).count(), 0, "{family:?}");
    }
    assert_eq!(full_hash(&store.view).unwrap(), store.meta().state_hash);
}

#[test]
fn the_first_export_at_feature_version_4_undoes_local_retention_compatibility_and_edits() {
    let mut store = Store::following(3);
    let mut alerts = [
        (1, "missing", "PY1000011"),
        (2, "arrest", "PY2000022"),
        (3, "discreet-check", "PY2000022"),
        (4, "arrest", "PY4000044"),
        (5, "arrest", "PY5000055"),
    ]
    .map(|(number, category, passport)| (number, dutch(number, category, passport)));
    store.receive(1, &alerts[0].1);
    store.now_ms = field_ms(&store.lifecycle(1).expires_at).unwrap();
    store.due();
    alerts.iter().for_each(|(number, alert)| store.receive(*number, alert));
    store.edit(4, |it| core(it).distribution = None).unwrap();
    store.run(Command::Erase { id: id(5), ground: "court".into(), by: "desk".into() }).unwrap();
    assert_eq!([1, 3].map(|it| store.state(it)), [pb::AlertState::Expired, pb::AlertState::Waiting]);

    store.run(Command::Enable { level: 4 }).unwrap();
    assert_eq!(store.note_purposes(&["border-control"]).level(), 4);
    assert_eq!(read_following(&store.view, SOURCE).unwrap().unwrap().progress.phase, Phase::Export);
    core(&mut alerts[4].1).purposes.extend(code("purpose", "border-control"));
    let revisions = [(); 2].map(|()| {
        alerts.iter().for_each(|(number, alert)| store.receive(*number, alert));
        store.meta().revision
    });
    assert_eq!((revisions[0], store.meta().alerts()), (revisions[1], 4));
    for (number, alert) in &alerts[..4] {
        assert_eq!((store.state(*number), &store.content(*number).core), (pb::AlertState::Active, &alert.core));
        assert_eq!(field_ms(&store.lifecycle(*number).expires_at), Some(EXPIRY_MS));
    }
}

#[test]
fn the_owners_erasure_removes_every_record_that_feature_version_3_made() {
    let (mut store, alert) = (Store::following(3), dutch(1, "arrest", "PY1000011"));
    let mut renamed = alert.clone();
    core(&mut renamed).source.as_mut().unwrap().reference = reference_of("R 2", id(101));
    for alert in [&alert, &renamed] {
        store.receive(1, alert);
        store.receive_change(1, Incoming::Removed);
    }
    store.run(Command::Enable { level: 4 }).unwrap();
    store.receive(1, &alert);
    assert_eq!([1, 51].map(|it| store.state(it)), [pb::AlertState::Deleted, pb::AlertState::Active]);
    store.receive_change(1, Incoming::Erased);
    assert_eq!((store.meta().alerts(), store.view.entries(Family::History).count()), (0, 0));
}

pub fn attach(alert: &mut pb::Alert, digit: &str) {
    let reference = pb::AttachmentReference { content_hash: digit.repeat(64), size_bytes: 1, ..Default::default() };
    alert.attachments.get_or_insert_default().attachments.push(reference);
}

#[test]
fn our_attachments_outlast_the_upgrade_and_the_owners_changes() {
    let (mut store, mut alert) = (Store::following(3), dutch(1, "arrest", "PY1000011"));
    let attached = |store: &Store| {
        String::from_iter(store.content(1).attachments.unwrap().attachments.iter().map(|it| &it.content_hash[..1]))
    };
    store.receive(1, &alert);
    store.edit(1, |it| attach(it, "a")).unwrap();
    store.run(Command::Enable { level: 4 }).unwrap();
    attach(&mut alert, "1");
    store.receive(1, &alert);
    store.edit(1, |it| attach(it, "b")).unwrap();
    assert_eq!(attached(&store), "1ab");
    store.edit(1, |it| it.attachments = None).unwrap_err();
    store.receive(1, &dutch(1, "arrest", "PY1000011"));
    assert_eq!(attached(&store), "ab");
    assert_eq!(store.review_of(1), None);
    store.receive_change(1, Incoming::Removed);
    store.receive(1, &alert);
    assert!(store.review_of(1).unwrap().has_lost_attachments);
}

#[test]
fn the_list_of_expiries_has_followed_alerts_only_on_request() {
    let mut store = Store::following(4);
    store.receive(1, &dutch(1, "arrest", "PY1000011"));
    // Two imports that look followed. The feed takes over the last one.
    for number in [2, 3] {
        let mut alert = dutch(number, "arrest", &format!("PY{number}000011"));
        core(&mut alert).requested_expiry = None;
        store.run(Command::Create { id: id(number), alert: alert.encode_to_vec(), as_draft: false }).unwrap();
    }
    store.receive(3, &dutch(3, "arrest", "PY3000011"));
    let labels = [store.stored(1).unwrap().header.label];
    for (mirrored, expected) in [(&labels[..], 3), (&[], 1)] {
        let mut count = 0;
        scan_expiries(&store.view, &labels, mirrored, None, |_, _| {
            count += 1;
            Ok::<_, ViewError>(true)
        })
        .unwrap();
        assert_eq!(count, expected);
    }
}

#[test]
fn a_restored_copy_is_incomplete_until_its_owner_confirms_it() {
    let (mut store, alert) = (Store::following(4), dutch(1, "arrest", "PY1000011"));
    let rules = crate::state::read_rules(&store.view).unwrap().unwrap();
    let gaps = |store: &Store| shortfalls(&store.view, &rules, store.now_ms).unwrap().len();
    store.receive(1, &alert);
    assert_eq!(gaps(&store), 0);
    store.view.write(unconfirm_sources(&store.view, &mut Default::default()).unwrap());
    assert_eq!((gaps(&store), store.state(1)), (1, pb::AlertState::Active));
    assert_eq!(full_hash(&store.view).unwrap(), store.meta().state_hash);
    store.receive(1, &alert);
    assert_eq!(gaps(&store), 0);
}
