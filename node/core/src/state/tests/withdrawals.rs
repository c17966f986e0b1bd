//! Going back in time reopens nothing.

use pb::AgreementState::{Active, Ended, Suspended};

use super::{
    followed::{SOURCE, core, dutch},
    preview::{set_state, update},
    runs::{block, line},
    *,
};
use crate::state::{
    Erasure, erase_again,
    exchange::{ExchangeCommand, Incoming, Right, read_following},
    full_hash, read_agreement, read_revoked,
    withdrawals::{LaterLog, Upgrade, keep},
};

fn store() -> Store {
    let mut store = Store::following(4);
    [store.terms(|_| ()), line(1, 1)].into_iter().for_each(|it| drop(store.run(it)));
    store
}

impl Store {
    /// Drops these later commands, and returns the kinds of what stays.
    pub(super) fn drop_later(&mut self, caller: Option<Caller>, commands: Vec<Command>) -> Vec<&'static str> {
        self.drop_epochs(caller, vec![commands], &[])
    }

    pub(super) fn drop_epochs(
        &mut self,
        caller: Option<Caller>,
        epochs: Vec<Vec<Command>>,
        erasures: &[Erasure],
    ) -> Vec<&'static str> {
        self.now_ms += DAY_MS;
        let (mut upgrade, mut kept) = (Upgrade::default(), Vec::new());
        for commands in epochs {
            let mut log = LaterLog::new(&self.view, Default::default());
            upgrade.begin(&mut log).unwrap();
            commands.into_iter().for_each(|it| log.add(self.proposal(caller.clone(), None, it)).unwrap());
            kept.extend(log.withdrawals().unwrap());
            upgrade.note(&log, erasures).unwrap();
        }
        if let Some(proposal) = upgrade.needed_by(&kept) {
            self.run(proposal.command).unwrap();
        }
        self.view.write(keep(&self.view, &mut self.caches, &kept).unwrap());
        self.view.write(erase_again(&self.view, &mut self.caches, erasures).unwrap());
        assert_eq!(full_hash(&self.view).unwrap(), self.meta().state_hash);
        kept.iter().map(|it| if it.is_mixed { "mixed" } else { it.kind() }).collect()
    }
}

fn revoke(undo: bool) -> Command {
    Command::RevokeCertificate { serial: "a1".into(), issuer: Vec::new(), undo }
}

#[test]
fn every_kind_of_withdrawal_stays_and_the_mistake_goes() {
    let (mut store, mut denied) = (store(), person(5, "arrest"));
    (2..=5).for_each(|it| drop(store.run(line(it, it))));
    core(&mut denied).distribution = Some(pb::Distribution { deny: sample::parties(&["DE"]), ..Default::default() });
    let (first, covert) = (store.content(1), person(4, "discreet-check"));
    let rules =
        pb::ExchangeRules { version: 1, bulk_copies: Some(Default::default()), ..Default::default() }.encode_to_vec();
    let narrower = store.terms(|it| it.categories.truncate(1));
    let later = vec![
        line(1, 11),
        line(9, 9),
        block(2),
        cancel(3),
        update(4, &covert),
        update(5, &denied),
        narrower,
        set_state(Ended),
        revoke(false),
        ExchangeCommand::PutRules { rules }.into(),
    ];
    let kept = store.drop_later(Some(bureau("nca")), later);
    assert_eq!(kept, ["rules", "restrictions", "cancellations", "updates", "updates", "agreements", "revocations"]);
    assert_eq!((store.content(1), store.stored(9), store.state(3)), (first, None, pb::AlertState::Deleted));
    assert!(crate::state::read_label(&store.view, store.stored(2).unwrap().header.label).unwrap().blocked);
    assert_eq!([4, 5].map(|it| store.content(it).core), [covert.core, denied.core]);
    let agreement = read_agreement(&store.view, "FR-1").unwrap().unwrap();
    assert_eq!(
        (agreement.state(), agreement.categories.len(), read_revoked(&store.view).unwrap().len()),
        (Ended, 1, 1)
    );
}

#[test]
fn a_removed_member_stays_barred() {
    let mut store = store();
    assert_eq!(store.drop_later(None, vec![Command::BarRejoin { node_id: 3 }]), ["revocations"]);
    assert_eq!(crate::state::read_barred(&store.view).unwrap(), [3].into());
    assert_eq!(store.view.get(Family::Rules, b"barred members").unwrap().unwrap(), [1, 1, 3], "the stored form");
}

#[test]
fn a_rejected_or_reversed_withdrawal_and_a_grant_leave_nothing() {
    let mut store = store();
    let stale = Command::Cancel { id: id(1), expected_version: 1, reason: "error".into(), by: "desk".into() };
    let lift = Command::LiftRestriction { id: id(1), expected_version: 0, number: 1, by: "desk".into() };
    let in_run = Command::InRun { run: id(9), command: Box::new(cancel(1)) };
    let undo = Command::Undo { run: id(9), id: id(1), by: "desk".into() };
    let later = vec![
        store.terms(|it| it.covert = true),
        set_state(Suspended),
        set_state(Active),
        block(1),
        lift,
        in_run,
        undo,
        stale,
        revoke(false),
        revoke(true),
    ];
    assert_eq!(store.drop_later(Some(bureau("nca")), later), [""; 0]);
    assert_eq!(store.drop_later(Some(bureau("met")), vec![cancel(1)]), [""; 0]);
}

#[test]
fn a_withdrawal_beyond_a_hole_and_those_of_a_partner_stay() {
    let mut store = store();
    store.receive(2, &dutch(2, "arrest", "PY1000011"));
    let mut progress = read_following(&store.view, SOURCE).unwrap().unwrap().progress;
    progress.right = Right::Suspended;
    let receive = ExchangeCommand::Receive {
        source: SOURCE.into(),
        sequence: 70,
        changes: vec![(id(102), Incoming::Removed)],
        progress: Some(progress),
    };
    let later = vec![
        Command::Cancel { id: id(1), expected_version: 7, reason: "error".into(), by: "desk".into() },
        receive.into(),
    ];
    assert_eq!(store.drop_later(None, later), ["cancellations", "cancellations", "agreements"]);
    assert_eq!(read_following(&store.view, SOURCE).unwrap().unwrap().progress.right, Right::Suspended);
}

#[test]
fn a_change_that_withdraws_and_grants_or_replaces_the_subject_or_is_issued_again_is_mixed() {
    let mut other = person(11, "discreet-check");
    core(&mut other).source = person(1, "arrest").core.unwrap().source;
    let terms = store().terms(|it| (it.covert, it.record_fields) = (true, None));
    for later in [
        vec![update(1, &other)],
        vec![line(1, 11), cancel(1)],
        vec![cancel(1), create_alert(2, &person(1, "arrest"))],
        vec![terms],
    ] {
        assert_eq!(store().drop_later(Some(bureau("nca")), later), ["mixed"]);
    }
}

#[test]
fn the_second_of_two_writes_on_one_skipped_version_is_a_conflict() {
    let update =
        |category| Command::Update { id: id(1), expected_version: 2, alert: person(1, category).encode_to_vec() };
    assert_eq!(store().drop_later(Some(bureau("nca")), vec![update("discreet-check"), update("arrest")]), ["updates"]);
}

#[test]
fn another_name_on_the_same_passport_is_mixed_and_a_kept_removal_from_a_list_is_a_gap() {
    let mut store = store();
    [create_alert(2, &bearer(2, "arrest", "PY1000011")), super::runs::sync()]
        .into_iter()
        .for_each(|it| drop(store.run(it)));
    let removal = Command::Cancel { id: id(1), expected_version: 0, reason: "withdrawn".into(), by: "desk".into() };
    let later = vec![removal, update(2, &bearer(12, "discreet-check", "PY1000011"))];
    assert_eq!(store.drop_later(Some(bureau("nca")), later), ["cancellations", "mixed"]);
    assert_eq!(crate::state::read_source_records(&store.view).unwrap()[0].sync.rejected, 1);
}
