//! `alertctl cluster apply`.

use std::path::PathBuf;

use alert_client::{Error, pb, present};
use alert_cluster_config::sites::intent::{IntendedCaller, Intent};
use clap::Args;
use serde_json::json;

use super::{cluster::leader_status, rollout};
use crate::{
    App,
    exit::{Exit, Failure},
    output::say,
};

/// Arguments of `cluster apply`.
#[derive(Args)]
pub struct Apply {
    /// The description that 'alert-config generate' takes.
    description: PathBuf,
    /// Show the difference, and change nothing. Exits with 5 if there is one.
    #[arg(long)]
    dry_run: bool,
}

const NOT_COMPARED: &str =
    "Not compared: CAs, CRLs, deny lists, added_callers, the officer policy, paths, storage and backups.";

/// The difference in callers.
#[derive(Default)]
struct Callers {
    edits: Vec<pb::CallerEdit>,
    changes: Vec<String>,
    needs_install: Vec<String>,
}

pub async fn run(app: &App, Apply { description, dry_run }: Apply) -> Result<Exit, Failure> {
    let intent = Intent::read(&description).map_err(|error| Failure::usage(error.to_string()))?;
    let (admin, layout) = (app.client.admin(), layout(&intent));
    let leader = leader_status(app).await?;
    let preview = admin.preview_layout(layout.clone()).await?;
    let Callers { edits, changes, needs_install } = compare_callers(app, &intent.callers).await?;
    let changes = [preview.changes.clone(), changes].concat();
    let nodes = admin.topology().await?.nodes;
    let mut needs_install = [preview.needs_install.clone(), needs_install].concat();
    if let Some(node) = nodes.iter().find(|it| it.node_id == leader.node_id) {
        for it in admin.access_of(node, false).await?.settings {
            let differs = intent.file_settings.get(&it.name).is_some_and(|described| *described != it.value);
            needs_install.extend(differs.then(|| format!("{} is not as described", it.name)));
        }
    }
    let list = |title: &str, lines: &[String]| {
        let lines = String::from_iter(lines.iter().map(|it| format!("\n  {}", present::one_line(it))));
        (!lines.is_empty()).then(|| format!("{title}:{lines}"))
    };
    let mut exit = Exit::Ok;
    if let Some(text) = list("This will", &changes).filter(|_| !dry_run) {
        app.confirm(&text)?;
        admin.apply_layout(layout, &preview).await?;
        let mut version = None;
        for edit in edits {
            let request = pb::PutCallerRequest { edit: Some(edit), ..Default::default() };
            version = Some(app.client.put_caller(request).await.map_err(unfinished)?.version);
        }
        if let Some(version) = version {
            exit = rollout::of_version(app, &nodes, version, None).await;
        }
    }
    let value = json!({ "changes": changes, "needsInstall": needs_install, "applied": !dry_run });
    app.output.value(&value, || match list("This would", &changes) {
        None => "nothing to apply".into(),
        Some(text) if dry_run => text,
        Some(_) => "applied; 'alertctl status' shows what the leader still has to change".into(),
    })?;
    list("These need the nodes' files; generate and install them", &needs_install).into_iter().for_each(say);
    say(NOT_COMPARED);
    Ok(if needs_install.is_empty() && (changes.is_empty() || !dry_run) { exit } else { Exit::Partial })
}

fn unfinished(error: Error) -> Failure {
    let Failure { message, .. } = error.into();
    Failure { exit: Exit::Partial, message: format!("{message}\nNot every caller was changed; run the command again.") }
}

fn layout(intent: &Intent) -> pb::Layout {
    let machines = intent.nodes.iter().map(|it| pb::Machine {
        node_id: it.id,
        name: it.name.clone(),
        site: it.site.clone(),
        raft_address: it.raft_address.clone(),
        votes: it.votes,
        settings: it.settings.clone(),
    });
    pb::Layout {
        cluster_id: intent.cluster_id.clone(),
        machines: machines.collect(),
        settings: intent.settings.clone(),
    }
}

/// A described caller that the nodes' files lack becomes an added caller, within the bounds of those files.
async fn compare_callers(app: &App, described: &[IntendedCaller]) -> Result<Callers, Failure> {
    let stored = app.client.added_callers(Default::default()).await?;
    let described = Vec::from_iter(described.iter().map(|it| pb::AddedCaller {
        name: it.name.clone(),
        role: it.role.clone(),
        country: it.country.clone(),
        authority: it.authority.clone(),
        subject: it.subject.clone(),
        is_group: it.is_group,
        is_described: true,
        ..Default::default()
    }));
    let identity = |it: &pb::AddedCaller| format!("{}/{} ({})", it.country, it.authority, it.role);
    let is_same = |a: &pb::AddedCaller, b: &pb::AddedCaller| {
        a.subject == b.subject && a.is_group == b.is_group && identity(a).eq_ignore_ascii_case(&identity(b))
    };
    let mut all = Callers::default();
    for it in stored.in_files.iter().filter(|it| described.iter().all(|other| other.subject != it.subject)) {
        let name = if it.is_group { it.subject.join(", ") } else { it.name.clone() };
        all.needs_install
            .push(format!("the caller '{name}' is not described, but is STILL ADMITTED as {}", identity(it)));
    }
    for it in stored.callers.iter().filter(|it| it.is_described && described.iter().all(|other| other.name != it.name))
    {
        all.changes.push(format!("remove the caller '{}'", it.name));
        all.edits.push(pb::CallerEdit { caller: Some(it.clone()), remove: true, ..Default::default() });
    }
    for caller in described {
        let (name, wanted) = (caller.name.clone(), identity(&caller));
        let added = stored.callers.iter().find(|it| it.name == name);
        if let Some(it) = stored.in_files.iter().find(|it| it.subject == caller.subject) {
            let differs = !is_same(it, &caller);
            all.needs_install.extend(differs.then(|| format!("the caller '{name}' is {}, not {wanted}", identity(it))));
        } else if !added.is_some_and(|it| it.is_described && is_same(it, &caller)) {
            // A former holder of the name stays out: the node admits a new caller's certificates only from now on.
            let subject = if added.is_none() && !caller.is_group { Vec::new() } else { caller.subject.clone() };
            let caller = Some(pb::AddedCaller { subject, valid_from: added.and_then(|it| it.valid_from), ..caller });
            let edit = pb::CallerEdit { caller, ..Default::default() };
            match app
                .client
                .preview_caller(pb::PreviewCallerRequest { edit: Some(edit.clone()), ..Default::default() })
                .await
            {
                Ok(preview) => {
                    let warnings = String::from_iter(preview.warnings.iter().map(|it| format!("; warning: {it}")));
                    let since = preview.after.and_then(|it| it.valid_from);
                    let since = since.map(|it| format!(", if its certificate is from {} or later", present::time(&it)));
                    all.changes
                        .push(format!("admit the caller '{name}' as {wanted}{}{warnings}", since.unwrap_or_default()));
                    all.edits.push(edit);
                }
                Err(error) => match error.faults.first() {
                    Some(fault) => all.needs_install.push(format!("the caller '{name}': {}", fault.message)),
                    None => return Err(error.into()),
                },
            }
        }
    }
    Ok(all)
}
