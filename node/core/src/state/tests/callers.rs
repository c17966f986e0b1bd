//! Added callers and the stored officer policy.

use super::*;
use crate::state::{
    callers::{read_callers, read_officer_policy, read_version},
    command::Rejection,
    read_command_level,
};

/// No role removes it.
fn caller(name: &str, role: Option<&str>, expected_version: u64) -> Command {
    let caller = role.map(|role| pb::AddedCaller { name: name.into(), role: role.into(), ..Default::default() });
    Command::PutCaller { name: name.into(), caller: caller.map(|it| it.encode_to_vec()), expected_version }
}

fn policy(text: Option<&str>, expected_version: u64) -> Command {
    let policy = text.map(|text| pb::OfficerPolicy { text: text.into(), ..Default::default() }.encode_to_vec());
    Command::PutOfficerPolicy { policy, expected_version }
}

impl Store {
    /// At version 3.
    pub(super) fn with_callers() -> Self {
        let mut store = Self::new();
        for command in [
            Command::Enable { level: 5 },
            caller("desk", Some("bureau"), 0),
            caller("gate", Some("search"), 1),
            policy(Some("first"), 2),
        ] {
            store.run(command).unwrap();
        }
        store
    }

    fn callers(&self) -> Vec<String> {
        read_callers(&self.view).unwrap().into_values().map(|it| format!("{} {}", it.name, it.role)).collect()
    }

    fn policy_text(&self) -> Option<String> {
        read_officer_policy(&self.view).unwrap().map(|it| it.text)
    }
}

#[test]
fn a_change_needs_the_version_that_was_previewed() {
    let mut store = Store::with_callers();
    for stale in [caller("desk", None, 2), policy(None, 4)] {
        assert_eq!(store.run(stale), Err(Rejection::VersionConflict { current: 3 }));
    }
    assert_eq!(store.run(caller("desk", Some("bureau"), 3)).unwrap().outcome, Outcome::Unchanged);
    assert_eq!(store.run(caller("desk", None, 3)).unwrap().version, 4);
    assert_eq!((store.callers(), read_version(&store.view).unwrap()), (vec!["gate search".to_owned()], 4));
}

#[test]
fn a_restore_readmits_no_caller_and_weakens_no_policy() {
    let mut store = Store::with_callers();
    // The versions are those of a log with a hole. The cluster has rejected the last command.
    let later = vec![caller("new", Some("search"), 5), caller("desk", None, 9), caller("desk", Some("bureau"), 9)];
    assert_eq!(store.repeat_after_hole(None, later), [""; 0]);
    assert_eq!(store.callers(), ["gate search", "new search"]);

    store.go_back_over(vec![caller("gate", Some("search-open"), 5), policy(Some("second"), 6)]);
    assert_eq!((&store.callers()[0][..], store.policy_text()), ("gate search-open", Some("second".into())));

    // Each epoch counts from the same version.
    let rival = vec![caller("new", None, 7), caller("gate", Some("search"), 8)];
    store.restore_before(None, vec![vec![caller("gate", None, 7)], rival], &[]);
    assert_eq!(store.callers(), [""; 0]);
}

#[test]
fn a_state_from_before_the_upgrade_keeps_a_later_policy() {
    let mut store = Store::following(4);
    store.restore_before(None, vec![vec![Command::Enable { level: 5 }, policy(Some("first"), 0)]], &[]);
    assert_eq!((read_command_level(&store.view).unwrap(), store.policy_text()), (5, Some("first".into())));
}

#[test]
fn a_removed_caller_is_remembered_from_feature_version_6() {
    let mut store = Store::with_callers();
    store.run(caller("desk", None, 3)).unwrap();
    store.run(Command::Enable { level: 6 }).unwrap();
    store.run(caller("gate", None, 4)).unwrap();
    store.run(caller("gate", Some("bureau"), 5)).unwrap();
    let removed = crate::state::callers::read_removed_callers(&store.view).unwrap();
    assert_eq!(Vec::from_iter(removed.iter().map(|(at_ms, it)| (*at_ms, &*it.role))), [(store.now_ms, "search")]);
}

#[test]
fn an_officers_name_retires_with_the_audit_records_of_its_last_day() {
    let mut store = Store::with_callers();
    let call =
        |officer: &str| Command::NameOfficer { verified_by: "v".into(), officer: officer.into(), name: "N".into() };
    let names = |store: &Store| {
        ["undated", "left", "stays"]
            .map(|it| crate::state::audit_review::read_officer_name(&store.view, "v", it).unwrap().is_some())
    };
    for command in [call("undated"), Command::Enable { level: 6 }, call("left"), call("stays")] {
        store.run(command).unwrap();
    }
    let first_ms = store.now_ms;
    store.now_ms += 3 * DAY_MS;
    store.run(call("stays")).unwrap();
    store.run(Command::RetireAudit { before_ms: first_ms }).unwrap();
    assert_eq!(names(&store), [true; 3]);
    store.run(Command::RetireAudit { before_ms: first_ms + DAY_MS }).unwrap();
    assert_eq!(names(&store), [false, false, true]);
}
