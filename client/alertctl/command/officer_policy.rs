//! `alertctl officer-policy`.

use std::path::{Path, PathBuf};

use alert_client::{pb, present};
use alert_cluster_config::officer_policy::PolicyFile;
use clap::{Args, Subcommand};

use super::rollout;
use crate::{
    App,
    exit::{Exit, Failure},
    input, limits,
    output::{say, table},
};

/// Arguments of `officer-policy`.
#[derive(Args)]
pub struct OfficerPolicy {
    #[command(subcommand)]
    verb: Verb,
    /// Show the change, and do not make it.
    #[arg(long, global = true)]
    dry_run: bool,
}

#[derive(Subcommand)]
enum Verb {
    /// Print the stored policy. The rules in a node's own file come before it, and are not shown.
    Get,
    /// Replace the stored policy on every node.
    Put {
        /// The policy (TOML).
        file: PathBuf,
    },
    /// Remove the stored policy.
    Remove,
}

fn text_of(path: &Path) -> Result<String, Failure> {
    let text = String::from_utf8(input::bytes(path, limits::SETTINGS_BYTES_MAX)?);
    let text = text.map_err(|_| Failure::usage(format!("{} is not UTF-8 text", path.display())))?;
    // The policy is stored, and goes into the audit log.
    if text.contains("PRIVATE KEY") {
        return Err(Failure::usage(format!("{} holds a private key; use a copy without it", path.display())));
    }
    Ok(text.trim_start_matches('\u{feff}').into())
}

fn read(path: &Path) -> Result<pb::OfficerPolicy, Failure> {
    let mut policy = pb::OfficerPolicy { text: text_of(path)?, ..Default::default() };
    let file = PolicyFile::parse(&policy.text).map_err(|why| Failure::usage(format!("{}: {why}", path.display())))?;
    for name in file.providers.into_values().filter_map(|it| it.ca) {
        policy.ca_files.insert(name.to_string_lossy().into(), text_of(&path.with_file_name("").join(&name))?);
    }
    Ok(policy)
}

pub async fn run(app: &App, OfficerPolicy { verb, dry_run }: OfficerPolicy) -> Result<Exit, Failure> {
    let policy = match verb {
        Verb::Get => return get(app).await,
        Verb::Put { file } => Some(read(&file)?),
        Verb::Remove => None,
    };
    let remove = policy.is_none();
    let request = pb::PreviewOfficerPolicyRequest { policy: policy.clone(), remove, ..Default::default() };
    let preview = app.client.preview_officer_policy(request).await?;
    if dry_run {
        return app.output.message(&preview, describe).map(|()| Exit::Ok);
    }
    let nodes = app.client.admin().topology().await?.nodes;
    app.confirm(&describe(&present::escaped(&preview)))?;
    let request =
        pb::PutOfficerPolicyRequest { context: None, policy, remove, expected_version: Some(preview.version) };
    let done = app.client.put_officer_policy(request).await?;
    let exit = rollout::of_version(app, &nodes, done.version, None).await;
    let done = pb::OfficerPolicyChange { answer: done.answer, version: done.version, ..preview };
    app.output.message(&done, |_| format!("the officer policy is {}", if remove { "removed" } else { "stored" }))?;
    Ok(exit)
}

fn describe(change: &pb::OfficerPolicyChange) -> String {
    let row = |it: &pb::OfficerVerification| [it.caller.clone(), it.before.clone(), it.after.clone()];
    let changes = match change.changes.is_empty() {
        true => "Nothing changes for the callers that this node knows by name.".into(),
        false => table(["CALLER", "OFFICER NOW", "OFFICER THEN"], change.changes.iter().map(row)),
    };
    changes + &String::from_iter(change.warnings.iter().map(|it| format!("\nwarning: {it}")))
}

async fn get(app: &App) -> Result<Exit, Failure> {
    let stored = app.client.officer_policy(Default::default()).await?;
    match &stored.policy {
        _ if app.output.is_json() => app.output.message(&stored, |_| String::new())?,
        Some(policy) => app.output.text(&policy.text.replace("\r\n", "\n"))?,
        None => say("the cluster stores no officer policy"),
    }
    Ok(Exit::Ok)
}
