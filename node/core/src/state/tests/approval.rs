//! The two-officer rule, and draft changes.

use pb::AlertState::{Active, Deleted};

use super::{
    followed::{core, dutch},
    restrictions::{import, listed},
    runs::{block, erase},
    *,
};
use crate::state::{
    approval::{is_refusal, read_rule},
    command::Rejection,
    read_source,
};

type Edit = fn(&mut pb::Alert);

fn identity(alert: &mut pb::Alert) -> &mut pb::Identity {
    &mut alert.identities.as_mut().unwrap().identities[0]
}

fn rename(alert: &mut pb::Alert) {
    identity(alert).names[0].parts[1].text = "Otherperson".into();
}

fn needs_approval(answer: Answer) -> bool {
    matches!(answer, Err(Rejection::Invalid { message, .. }) if is_refusal(&message))
}

impl Store {
    /// Alert 1 is in force, and its category needs two officers.
    pub(super) fn with_rule() -> Self {
        let mut store = Self::following(5);
        store.run(import(1, &listed(1, 1, 1))).unwrap();
        store.run(Command::PutApprovalRule { categories: ["arrest".into()].into() }).unwrap();
        store
    }

    /// Drafts a change of alert 1.
    pub(super) fn draft_change(&mut self, number: u8, change: Edit) -> Answer {
        let mut alert = pb::Alert { lifecycle: None, ..self.content(1) };
        change(&mut alert);
        let expected_version = self.stored(1).unwrap().header.version;
        self.run(Command::DraftChange { id: id(number), of: id(1), expected_version, alert: alert.encode_to_vec() })
    }

    fn pass_review(&mut self, number: u8) -> Answer {
        let (id, note) = (id(number), String::new);
        self.run(Command::Submit { id, expected_version: 0, by: "ann".into(), note: note() })?;
        self.run(Command::Approve { id, expected_version: 0, by: "bob".into(), note: note() })
    }
}

#[test]
fn no_write_of_one_officer_puts_an_alert_in_force_or_changes_its_subject_or_action() {
    let mut store = Store::with_rule();
    let edits: [Edit; 7] = [
        rename,
        |it| identity(it).birth_dates.clear(),
        |it| identity(it).documents[0].number = "PY1".into(),
        |it| {
            let origin = pb::NameOrigin::Generated.into();
            identity(it).names.push(pb::NameForm { full_text: "An Alias".into(), origin, ..Default::default() });
        },
        |it| it.objects = sample::vehicle().objects,
        |it| it.action.get_or_insert_default().action = code("action", "refuse-entry"),
        |it| core(it).category = code("category", "locate"),
    ];
    for (index, edit) in edits.into_iter().enumerate() {
        let mut line = listed(1, 1, 2);
        edit(&mut line);
        assert!(needs_approval(store.edit(1, edit)) && needs_approval(store.run(import(2, &line))), "{index}");
    }
    assert!(needs_approval(store.run(create(2))) && needs_approval(store.run(import(2, &listed(2, 2, 1)))));
    let flag = |action| {
        let kind = pb::RestrictionKind::Flagged.into();
        let flag = pb::Restriction { kind, substitute_action: code("action", action), ..Default::default() };
        Command::Restrict { id: id(1), expected_version: 0, restriction: flag.encode_to_vec() }
    };
    assert!(needs_approval(store.run(flag("arrest-local"))));
    assert_eq!(store.stored(1).unwrap().header.version, 1);

    // Neither another category nor another country is a way around it.
    store.run(create_alert(3, &person(3, "locate"))).unwrap();
    assert!(needs_approval(store.edit(3, |it| core(it).category = code("category", "arrest"))));
    let mut foreign = person(4, "arrest");
    core(&mut foreign).owner = Some(sample::owner("FR", "police"));
    store.run(create_alert(4, &foreign)).unwrap();
    let owner = sample::owner("GB", "nca").encode_to_vec();
    assert!(needs_approval(store.run(Command::TransferOwner { id: id(4), expected_version: 0, owner })));

    store.run(flag("locate-and-report")).unwrap();
    store.edit(1, |it| identity(it).description = "has a beard".into()).unwrap();
    store.receive(5, &dutch(5, "arrest", "PY1000055"));
    store.run(cancel(1)).unwrap();
    let (expected_version, alert) = (store.stored(1).unwrap().header.version, listed(1, 1, 1).encode_to_vec());
    assert!(needs_approval(store.run(Command::Revert { id: id(1), expected_version, alert })));
    store.run(create_draft(6, &listed(1, 1, 2))).unwrap();
    assert_eq!(store.pass_review(6).unwrap().state, Active as i32);
}

#[test]
fn the_approved_version_stays_in_force_until_its_change_is_approved() {
    let mut store = Store::with_rule();
    let (before, entries) = (store.content(1), store.index_entries());
    store.draft_change(2, rename).unwrap();
    assert_eq!((store.content(1), store.index_entries()), (before.clone(), entries));
    assert!(store.edit(2, |_| ()).is_err());
    store.run(block(1)).unwrap();

    let done = store.pass_review(2).unwrap();
    assert_eq!((done.id, store.state(1), store.state(2)), (id(1), Active, Deleted));
    let (mut expected, after) = (before, store.content(1));
    rename(&mut expected);
    assert_eq!((&after.core, &after.identities), (&expected.core, &expected.identities));
    assert_eq!(read_source(&store.view, &after).unwrap(), Some(id(1)));
    assert!(store.is_blocked(1) && store.lifecycle(1).review.unwrap().reviewed_by == "bob");
}

#[test]
fn a_draft_undoes_no_later_change_and_ends_with_its_alert() {
    let mut store = Store::with_rule();
    assert!(store.draft_change(2, |it| core(it).source.as_mut().unwrap().reference = "other".into()).is_err());
    store.draft_change(2, rename).unwrap();
    store.edit(1, |it| core(it).handling = sample::codes("handling", &["medical"])).unwrap();
    assert!(
        matches!(store.pass_review(2), Err(Rejection::Invalid { message, .. }) if message.contains("changed after"))
    );
    store.run(cancel(1)).unwrap();
    assert_eq!(store.state(2), Deleted);
    store.run(erase(1)).unwrap();
    assert!(store.stored(2).is_none() && store.families_with("Otherperson").is_empty());
}

#[test]
fn a_restore_keeps_the_later_rule_and_an_approved_change_that_withdraws_access() {
    let mut store = Store::with_rule();
    let mut alert = listed(1, 1, 1);
    core(&mut alert).category = code("category", "discreet-check");
    let (id, note) = (id(2), String::new);
    let later = vec![
        Command::DraftChange { id, of: super::id(1), expected_version: 1, alert: alert.encode_to_vec() },
        Command::Submit { id, expected_version: 1, by: "ann".into(), note: note() },
        Command::Approve { id, expected_version: 2, by: "bob".into(), note: note() },
        Command::PutApprovalRule { categories: ["arrest".into(), "missing".into()].into() },
    ];
    store.go_back_over(later);
    assert_eq!(Vec::from_iter(read_rule(&store.view).unwrap()), ["arrest", "missing"]);
    assert_eq!(store.content(1).core.unwrap().category, code("category", "discreet-check"));
}

#[test]
fn a_covered_alert_inherits_no_coercive_flag_from_another_category() {
    let mut store = Store::with_rule();
    store.run(create_alert(2, &person(2, "locate"))).unwrap();
    let kind = pb::RestrictionKind::Flagged.into();
    let flag = pb::Restriction { kind, substitute_action: code("action", "arrest-local"), ..Default::default() };
    store.run(Command::Restrict { id: id(2), expected_version: 0, restriction: flag.encode_to_vec() }).unwrap();
    store.run(cancel(2)).unwrap();
    store.run(create_draft(3, &person(2, "arrest"))).unwrap();
    store.pass_review(3).unwrap();
    assert_eq!(store.lifecycle(3).restrictions, []);
}

#[test]
fn a_coercive_action_needs_two_officers_wherever_the_rule_covers_its_usual_category() {
    let asking = |number, action| {
        let mut alert = person(number, "locate");
        alert.action.get_or_insert_default().action = code("action", action);
        alert
    };
    let mut store = Store::current();
    store.run(Command::PutApprovalRule { categories: ["arrest".into()].into() }).unwrap();
    let mut needs_two = |command| matches!(store.run(command), Err(Rejection::Invalid { message, .. }) if crate::state::approval::is_refusal(&message));
    for (number, action, expected) in
        [(1, "protect", false), (2, "refuse-entry", false), (3, "arrest", true), (3, "arrest-local", true)]
    {
        assert_eq!(needs_two(create_alert(number, &asking(number, action))), expected, "{action}");
    }
    let mut certified = asking(1, "protect");
    let effect = pb::LocalEffect { action: code("action", "arrest"), ..Default::default() };
    certified.action.as_mut().unwrap().local_effects.push(effect);
    for alert in [asking(1, "arrest"), certified] {
        assert!(needs_two(Command::Update { id: id(1), expected_version: 0, alert: alert.encode_to_vec() }));
    }
    let (kind, substitute_action) = (pb::RestrictionKind::Flagged.into(), code("action", "arrest"));
    let restriction = pb::Restriction { kind, substitute_action, ..Default::default() }.encode_to_vec();
    assert!(needs_two(Command::Restrict { id: id(1), expected_version: 0, restriction }));
}
