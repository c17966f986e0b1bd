//! The intended state of the cluster: its machines with their roles, and their limits and policy. It needs feature
//! version 6. It names no Raft id, so it outlasts a lost disk, a recovery and a restore.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{
    View, ViewError,
    command::Outcome,
    context::Applied,
    exchange::read,
    family::{BARRED, Family, LAYOUT, SITES},
    sites::read_sites,
    writer::Writer,
};
use crate::codec;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    Voter,
    ReadReplica,
    /// A read replica that has joined by itself, although its configuration lists it as a voter.
    Undecided,
    /// Only an operator may add it again.
    Removed,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Machine {
    /// The id that it had before any rejoin.
    pub id: u64,
    /// Empty for a machine that was removed before feature version 6.
    pub name: String,
    pub site: String,
    pub raft_address: String,
    pub role: Role,
}

/// Values in TOML, by SECTION.KEY.
pub type Values = BTreeMap<String, String>;

/// The sections `limits` and `policy`, which replace those of the nodes' files.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settings {
    pub shared: Values,
    /// By the name of the machine.
    pub own: BTreeMap<String, Values>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Layout {
    pub machines: Vec<Machine>,
    /// `None` until a description is applied.
    pub settings: Option<Settings>,
}

/// See `Command::Layout`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LayoutEdit {
    /// Follows the members' sites and addresses, and adds those that the layout lacks. It changes no role, so it cannot
    /// undo a decision that its proposer had not seen.
    Adopt(Vec<Machine>),
    /// Adds a machine, or replaces its entry.
    Put(Machine),
    /// Replaces everything. The machines that it leaves out get the role [`Role::Removed`].
    Describe { machines: Vec<Machine>, settings: Settings },
}

impl Settings {
    pub fn of(&self, machine: &str) -> Values {
        self.shared.clone().into_iter().chain(self.own.get(machine).cloned().unwrap_or_default()).collect()
    }
}

impl Machine {
    /// Large ids can look like a rejoined small one, so the name counts too.
    pub fn is(&self, id: u64, name: &str) -> bool {
        self.id == id && (self.name == name || self.name.is_empty())
    }
}

impl Layout {
    pub fn machine(&self, id: u64, name: &str) -> Option<&Machine> {
        self.machines.iter().find(|it| it.is(id, name))
    }

    /// The machines that should be members.
    pub fn wanted(&self) -> impl Iterator<Item = &Machine> {
        self.machines.iter().filter(|it| it.role != Role::Removed)
    }

    pub fn edit(&mut self, edit: LayoutEdit) {
        match edit {
            LayoutEdit::Adopt(members) => {
                let mut new = Vec::new();
                for member in members {
                    match self.machines.iter_mut().find(|it| it.is(member.id, &member.name)) {
                        Some(known) => *known = Machine { role: known.role, ..member },
                        None => new.push(member),
                    }
                }
                new.into_iter().for_each(|it| self.put(it));
            }
            LayoutEdit::Put(machine) => self.put(machine),
            LayoutEdit::Describe { machines, settings } => {
                self.machines.iter_mut().for_each(|it| it.role = Role::Removed);
                machines.into_iter().for_each(|it| self.put(it));
                self.settings = Some(settings);
            }
        }
    }

    /// No two members can share a name or an address, so a machine takes the place of any that has its own.
    fn put(&mut self, machine: Machine) {
        self.machines.retain(|it| !it.is(machine.id, &machine.name));
        for other in self.machines.iter_mut().filter(|_| machine.role != Role::Removed) {
            if other.name == machine.name || other.raft_address == machine.raft_address {
                other.role = Role::Removed;
            }
        }
        self.machines.push(machine);
        self.machines.sort_by(|a, b| (a.id, &a.name).cmp(&(b.id, &b.name)));
    }
}

/// `None` until the leader has adopted the members.
pub fn read_layout(view: &dyn View) -> Result<Option<Layout>, ViewError> {
    read(view, Family::Rules, LAYOUT)
}

/// It takes no revision, because no read of alerts depends on it.
pub(super) fn edit(writer: &mut Writer<'_>, edit: LayoutEdit) -> Applied {
    let before = read_layout(writer.view())?;
    if before.is_none() {
        // The first edit has adopted the records of feature version 5.
        writer.set(Family::Rules, BARRED.to_vec(), None)?;
        let mut sites = read_sites(writer.view())?;
        if !std::mem::take(&mut sites.demoted).is_empty() {
            writer.set(Family::Rules, SITES.to_vec(), Some(codec::encode(&sites)))?;
        }
    }
    let mut layout = before.clone().unwrap_or_default();
    layout.edit(edit);
    if before.as_ref() == Some(&layout) {
        return Ok(writer.done_without_id(Outcome::Unchanged));
    }
    writer.set(Family::Rules, LAYOUT.to_vec(), Some(codec::encode(&layout)))?;
    Ok(writer.done_without_id(Outcome::Changed))
}

#[cfg(test)]
mod tests {
    use super::{LayoutEdit::*, Role::*, *};

    fn machine(id: u64, host: &str, role: Role) -> Machine {
        Machine { id, name: format!("node{id}"), site: "lon".into(), raft_address: format!("{host}:1"), role }
    }

    fn after(edits: impl IntoIterator<Item = LayoutEdit>) -> Vec<Machine> {
        let mut layout = Layout::default();
        layout.edit(Adopt(vec![machine(1, "a", Voter), machine(2, "b", ReadReplica)]));
        edits.into_iter().for_each(|it| layout.edit(it));
        layout.machines
    }

    #[test]
    fn adoption_follows_addresses_even_if_they_are_swapped_and_keeps_roles() {
        let adopted = after([Adopt(vec![machine(1, "b", ReadReplica), machine(2, "a", Voter)])]);
        assert_eq!(adopted, [machine(1, "b", Voter), machine(2, "a", ReadReplica)]);
    }

    #[test]
    fn a_new_machine_takes_the_place_of_one_at_its_address() {
        let expected = [machine(1, "a", Removed), machine(2, "b", ReadReplica), machine(3, "a", Voter)];
        assert_eq!(after([Put(machine(3, "a", Voter))]), expected);
        assert_eq!(after([Put(machine(3, "a", Voter)), Put(machine(1, "a", Removed))]), expected);
        let machines = vec![machine(3, "a", Voter), machine(2, "b", ReadReplica)];
        assert_eq!(after([Describe { machines, settings: Settings::default() }]), expected);
    }
}
