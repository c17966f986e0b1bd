//! Replaces the layout with a description. The leader then moves the membership towards it.

use std::collections::BTreeSet;

use alert_cluster_config::{
    host_and_port,
    identity::{REJOIN_ID_STEP, first_id},
    node::LiveSettings,
};
use alert_core::{
    pb,
    state::{
        command::Command,
        layout::{Layout, LayoutEdit, Machine, Role, Settings, Values},
    },
};
use alert_runtime::backend::{AdminError, Deadline};

use super::{Admin, layout};

const MACHINES_MAX: usize = 256;
const TEXT_BYTES_MAX: usize = 300;

fn require(holds: bool, otherwise: impl Into<String>) -> Result<(), String> {
    if holds { Ok(()) } else { Err(otherwise.into()) }
}

fn validate(asked: &pb::Layout, cluster_id: &str) -> Result<(), String> {
    require(
        asked.cluster_id == cluster_id,
        format!("it describes '{}', but this cluster is '{cluster_id}'", asked.cluster_id),
    )?;
    require(asked.machines.iter().any(|it| it.votes), "it needs a voter")?;
    require(asked.machines.len() <= MACHINES_MAX, format!("it has more than {MACHINES_MAX} machines"))?;
    LiveSettings::parse(&asked.settings)?;
    let mut seen = BTreeSet::new();
    for pb::Machine { node_id, name, site, raft_address, settings, .. } in &asked.machines {
        let is_plain = |text: &&String| text.len() <= TEXT_BYTES_MAX && text.chars().all(|it| it.is_ascii_graphic());
        require(
            [name, site, raft_address].iter().all(is_plain) && !name.is_empty(),
            "a name, site or address is not valid",
        )?;
        require(
            (1..REJOIN_ID_STEP).contains(node_id),
            format!("the id of {name} must be from 1 to {}", REJOIN_ID_STEP - 1),
        )?;
        host_and_port(raft_address).map_err(|error| format!("{name}: {error}"))?;
        for key in [("id", node_id.to_string()), ("name", name.clone()), ("address", raft_address.clone())] {
            require(seen.insert(key.clone()), format!("the {} {} is used twice", key.0, key.1))?;
        }
        require(settings.keys().all(|it| it.starts_with("limits.")), format!("{name}: only limits may differ"))?;
        LiveSettings::parse(settings).map_err(|error| format!("{name}: {error}"))?;
    }
    Ok(())
}

fn role_name(role: Role) -> &'static str {
    if role == Role::Voter { "voter" } else { "read replica" }
}

fn changes_of_machines(before: &Layout, after: &Layout) -> Vec<String> {
    let change = |now: &Machine| {
        let Machine { name, site, raft_address, role, .. } = now;
        Some(match before.machine(now.id, name).filter(|it| it.role != Role::Removed) {
            Some(was) if was == now => return None,
            Some(was) if *role == Role::Removed => format!("remove the {} {name}", role_name(was.role)),
            Some(was) if was.role != *role => format!("make {name} a {}", role_name(*role)),
            Some(_) => format!("expect {name} at {raft_address} {site}").trim_end().into(),
            None if *role == Role::Removed => return None,
            None => format!("add the {} {name} at {raft_address}", role_name(*role)),
        })
    };
    after.machines.iter().filter_map(change).collect()
}

/// `in_files` are the values that apply while no description has been applied.
fn changes_of_settings(before: Option<&Settings>, after: &Settings, in_files: Values) -> Result<Vec<String>, String> {
    let complete = |values: &Values| LiveSettings::parse(values).map(|it| it.values());
    let was = before.map_or(Ok(in_files), |it| complete(&it.shared))?;
    let differing = complete(&after.shared)?.into_iter().filter(|(name, value)| was[name] != *value);
    let mut changes =
        Vec::from_iter(differing.map(|(name, value)| format!("set {name} to {value}; it is {}", was[&name])));
    let (none, own_before) = (Values::new(), before.map(|it| it.own.clone()).unwrap_or_default());
    for machine in BTreeSet::from_iter(own_before.keys().chain(after.own.keys())) {
        let [was, now] = [&own_before, &after.own].map(|it| it.get(machine).unwrap_or(&none));
        for name in
            BTreeSet::from_iter(was.keys().chain(now.keys())).into_iter().filter(|it| was.get(*it) != now.get(*it))
        {
            changes.push(format!("set {name} on {machine} to {}", now.get(name).map_or("the shared value", |it| it)));
        }
    }
    changes.extend(
        before
            .is_none()
            .then(|| "take [limits] and [policy] from the description, and no longer from the nodes' files".into()),
    );
    Ok(changes)
}

impl Admin {
    /// See `AdminBackend::apply_layout`.
    pub(super) async fn apply(
        &self,
        asked: pb::Layout,
        expected_changes: Option<Vec<String>>,
        deadline: Deadline,
    ) -> Result<pb::LayoutChanges, AdminError> {
        let node = &self.node;
        validate(&asked, &node.options().cluster_id)
            .map_err(|why| AdminError::Invalid(format!("the layout is not valid: {why}")))?;
        // The preview too, because the leader's file is part of the comparison.
        node.changes().check_leads()?;
        // Nobody else edits the layout between the comparison and the change.
        let _turn = if expected_changes.is_some() { Some(node.changes().turn().await?) } else { None };
        let (before, membership) = (layout::confirmed(node, deadline).await?, node.view().membership());
        let (mut machines, mut needs_install) = (Vec::new(), Vec::new());
        let mut settings = Settings { shared: asked.settings, ..Settings::default() };
        for pb::Machine { node_id: id, name, site, raft_address, votes, settings: own } in asked.machines {
            settings.own.extend((!own.is_empty()).then(|| (name.clone(), own)));
            let role = if votes { Role::Voter } else { Role::ReadReplica };
            let known_site = || before.machine(id, &name).map(|it| it.site.clone()).unwrap_or_default();
            let described =
                Machine { id, site: if site.is_empty() { known_site() } else { site }, name, raft_address, role };
            let member = membership.nodes().find(|(raft_id, _)| first_id(**raft_id) == id);
            let running = member.map(|(raft_id, entry)| layout::machine(*raft_id, entry, role));
            match &running {
                Some(it) if it.name != described.name => {
                    let message = format!("the member with the id {id} is named {}, and a name cannot change", it.name);
                    return Err(AdminError::Refused(message));
                }
                // Only the node itself can move.
                Some(it) if *it != described => needs_install.push(format!(
                    "{} runs at {} in {}, but is described at {} in {}",
                    it.name, it.raft_address, it.site, described.raft_address, described.site
                )),
                _ => {}
            }
            machines.push(running.unwrap_or(described));
        }
        let (edit, mut after) =
            (LayoutEdit::Describe { machines: machines.clone(), settings: settings.clone() }, before.clone());
        after.edit(edit.clone());
        if let Some(lost) = machines.iter().find(|it| !after.machines.contains(it)) {
            let message =
                format!("{} and another machine would share {}; move the member first", lost.name, lost.raft_address);
            return Err(AdminError::Refused(message));
        }
        let mut changes = changes_of_machines(&before, &after);
        changes.extend(
            changes_of_settings(before.settings.as_ref(), &settings, self.configured.values())
                .map_err(AdminError::Failed)?,
        );
        match expected_changes {
            Some(expected) if expected != changes => {
                return Err(AdminError::Refused(
                    "the cluster has changed since the preview; run the command again".into(),
                ));
            }
            Some(_) if !layout::adopt(node, deadline).await? => {
                let message = "this needs feature version 6; run 'alertctl cluster finalise-upgrade' first";
                return Err(AdminError::Refused(message.into()));
            }
            Some(_) => {
                layout::propose(node, Command::Layout(edit.into()), deadline).await?;
                changes.iter().for_each(|it| {
                    node.health().record(pb::NodeEventKind::Membership, "an operator applied the description", it)
                });
            }
            None => {}
        }
        Ok(pb::LayoutChanges { answer: None, changes, needs_install })
    }
}
