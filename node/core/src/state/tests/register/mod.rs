//! The register of the bureau's decisions.

mod ends;
mod limits;
mod migration;
mod orders;

use super::{
    followed::core,
    restrictions::listed,
    runs::{erase, undo},
    *,
};
use crate::state::{
    REGISTER_LEVEL,
    command::{LinePosition, Rejection, SyncStep},
    read_label, read_source,
    register::effects,
};

/// The person `subject` under the reference `reference`, without a source version or a warrant.
fn entry(reference: u8, subject: u8) -> pb::Alert {
    let mut alert = listed(reference, subject, 0);
    core(&mut alert).decision = None;
    alert
}

fn with(mut alert: pb::Alert, change: impl FnOnce(&mut pb::Core)) -> pb::Alert {
    change(core(&mut alert));
    alert
}

fn identity(alert: &mut pb::Alert) -> &mut pb::Identity {
    &mut alert.identities.as_mut().unwrap().identities[0]
}

fn under_warrant(alert: pb::Alert, reference: &str) -> pb::Alert {
    with(alert, |it| it.decision = Some(pb::DecisionReference { reference: reference.into(), ..Default::default() }))
}

fn in_category(alert: pb::Alert, category: &str) -> pb::Alert {
    with(alert, |it| it.category = code("category", category))
}

fn in_source(alert: pb::Alert, system: &str) -> pb::Alert {
    with(alert, |it| it.source.as_mut().unwrap().system = system.into())
}

/// As a sync writes it.
fn synced(mut alert: pb::Alert) -> pb::Alert {
    let digest = format!("sync:{}", blake3::hash(&alert.encode_to_vec()));
    alert.internal.get_or_insert_default().keywords.push(digest);
    alert
}

fn line(number: u8, alert: &pb::Alert) -> Command {
    let alert = alert.encode_to_vec();
    let line_hash = u64::from_le_bytes(*blake3::hash(&alert).as_bytes().first_chunk().unwrap());
    Command::Import { id: id(number), alert, line_hash }
}

fn is_held_back(answer: Answer) -> bool {
    matches!(answer, Err(Rejection::HeldBack { .. }))
}

fn block() -> pb::Restriction {
    pb::Restriction { kind: pb::RestrictionKind::Blocked.into(), decision: "Order 17".into(), ..Default::default() }
}

impl Store {
    pub(super) fn current() -> Self {
        Self::following(REGISTER_LEVEL)
    }

    /// It has every key of the register, apart from those of its migration.
    pub(super) fn with_decisions() -> Self {
        let mut store = Self::current();
        let position = LinePosition { sender: 300, position: 2 };
        store.run(Command::Ordered { position, command: line(1, &entry(1, 1)).into() }).unwrap();
        store.load(&[(2, entry(2, 1)), (3, entry(3, 2))]);
        store.order(1, block());
        store.edit_core(3, |it| it.handling = Vec::from_iter(code("handling", "counter-terrorism")));
        store.run(cancel(3)).unwrap();
        store.begin_sync();
        store
    }

    fn load(&mut self, alerts: &[(u8, pb::Alert)]) {
        alerts.iter().for_each(|(number, alert)| _ = self.run(line(*number, alert)).unwrap());
    }

    fn edit_core(&mut self, number: u8, change: impl FnOnce(&mut pb::Core)) {
        let alert = with(pb::Alert { lifecycle: None, ..self.content(number) }, change).encode_to_vec();
        self.run(Command::Update { id: id(number), expected_version: 0, alert }).unwrap();
    }

    /// Restricts as the leader does.
    fn order(&mut self, number: u8, restriction: pb::Restriction) {
        let others = self.in_reach("nca", number, &restriction).into_iter().map(id).collect();
        let (restriction, as_of) = (restriction.encode_to_vec(), self.meta().revision);
        self.run(Command::RestrictAll { id: id(number), expected_version: 0, restriction, others, as_of }).unwrap();
    }

    fn lift(&mut self, number: u8) -> Answer {
        self.run(Command::LiftRestriction { id: id(number), expected_version: 0, number: 1, by: "desk".into() })
    }

    fn label(&self, number: u8) -> std::sync::Arc<crate::alert::Label> {
        read_label(&self.view, self.stored(number).unwrap().header.label).unwrap()
    }

    fn blocked<const N: usize>(&self, numbers: [u8; N]) -> [bool; N] {
        numbers.map(|it| self.label(it).blocked)
    }

    fn begin_sync(&mut self) {
        let step = SyncStep::Begin { pending: [None].into() };
        self.in_run(250, Command::NoteSync { system: "UK".into(), list_hash: 1, step }).unwrap();
    }

    fn end_sync(&mut self) {
        let step = SyncStep::End { is_whole: true, is_delta: false };
        self.in_run(250, Command::NoteSync { system: "UK".into(), list_hash: 1, step }).unwrap();
    }

    /// Cancels as a sync does.
    fn unlist(&mut self, number: u8) -> Answer {
        self.in_run(
            250,
            Command::Cancel { id: id(number), expected_version: 0, reason: "withdrawn".into(), by: "desk".into() },
        )
    }
}
