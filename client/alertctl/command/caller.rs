//! `alertctl caller`.

use std::{
    fs,
    path::{Path, PathBuf},
};

use alert_client::{ClientConfig, pb, present};
use alert_cluster_config::{
    Config,
    identity::Example,
    signing_request::{self, CALLER_FILES, Wanted},
};
use clap::{Args, Subcommand};

use super::rollout;
use crate::{
    App, arguments,
    exit::{Exit, Failure},
    input, limits,
    output::{say, table},
};

/// Arguments of `caller`.
#[derive(Args)]
pub struct Caller {
    #[command(subcommand)]
    verb: Verb,
    /// Show the change, and do not make it.
    #[arg(long, global = true)]
    dry_run: bool,
}

#[derive(Subcommand)]
enum Verb {
    /// Admit a system, a person or a group. Without a certificate or conditions, it requests a new certificate.
    #[command(mut_arg("role", |it| it.required(true)), mut_arg("authority", |it| it.required(true)))]
    Add {
        #[command(flatten)]
        settings: Settings,
        /// Write the caller's configuration to this new directory.
        #[arg(long, value_name = "DIRECTORY")]
        out: Option<PathBuf>,
        /// The addresses in that configuration, such as a load balancer's; default: those in yours.
        #[arg(long, value_name = "ADDRESS", value_delimiter = ',', value_parser = arguments::address, requires = "out")]
        seeds: Vec<String>,
    },
    /// Change an added caller. Settings that you leave out stay, and its conditions are replaced together.
    Change(Settings),
    /// Remove an added caller, and close its connections.
    Remove {
        /// The caller's name.
        name: String,
    },
    /// List the added callers. Those in the nodes' files are not among them.
    List,
}

#[derive(Args)]
struct Settings {
    /// The caller's name: lower-case letters, digits, hyphens and underscores.
    name: String,
    /// One of the nodes' --caller-roles.
    #[arg(long)]
    role: Option<String>,
    /// Its authority, such as border-force.
    #[arg(long)]
    authority: Option<String>,
    /// A partner's country.
    #[arg(long, value_name = "CODE")]
    country: Option<String>,
    /// One of its certificates. Without --subject or --uri, this one and later ones with its subject are admitted.
    #[arg(long, value_name = "FILE")]
    certificate: Option<PathBuf>,
    /// Condition: an attribute of the subject, such as 'OU=Control Room'. May be repeated.
    #[arg(long, value_name = "NAME=VALUE")]
    subject: Vec<String>,
    /// Condition: a URI among the subject alternative names.
    #[arg(long)]
    uri: Option<String>,
    /// The conditions match several holders, each of whom is named by its certificate.
    #[arg(long)]
    group: bool,
    /// The name of its CA on the nodes; needed only if several may certify it.
    #[arg(long, value_name = "NAME")]
    ca: Option<String>,
}

impl Settings {
    fn edit(self) -> Result<pb::CallerEdit, Failure> {
        // The file may also hold a private key, which must not be sent.
        let read = |path: PathBuf| {
            let example = Example::read(&input::bytes(&path, limits::SETTINGS_BYTES_MAX)?);
            example.map(|it| it.to_pem()).map_err(|why| Failure::usage(format!("{} {why}", path.display())))
        };
        let certificate = self.certificate.map(read).transpose()?.unwrap_or_default().into();
        let [role, authority, country, uri, ca] =
            [self.role, self.authority, self.country, self.uri, self.ca].map(Option::unwrap_or_default);
        let (name, subject, is_group) = (self.name, self.subject, self.group);
        let caller =
            pb::AddedCaller { name, role, country, authority, ca, subject, uri, is_group, ..Default::default() };
        Ok(pb::CallerEdit { caller: Some(caller), certificate, remove: false })
    }
}

pub async fn run(app: &App, Caller { verb, dry_run }: Caller) -> Result<Exit, Failure> {
    let (edit, is_new, out) = match verb {
        Verb::List => return list(app).await,
        Verb::Add { settings, out, seeds } => (settings.edit()?, true, out.map(|it| (it, seeds))),
        Verb::Change(settings) => (settings.edit()?, false, None),
        Verb::Remove { name } => {
            let caller = Some(pb::AddedCaller { name, ..Default::default() });
            (pb::CallerEdit { caller, remove: true, ..Default::default() }, false, None)
        }
    };
    let name = edit.caller.clone().unwrap_or_default().name;
    let stored = app.client.added_callers(Default::default()).await?;
    match (is_new, stored.callers.iter().any(|it| it.name == name)) {
        (true, true) => return Err(Failure::failed(format!("the caller '{name}' exists; use 'caller change'"))),
        (false, false) => {
            let message = format!("no added caller is named '{name}'; one in the nodes' files is changed there");
            return Err(Failure { exit: Exit::NotFound, message });
        }
        _ => {}
    }
    if let Some((directory, _)) = out.as_ref().filter(|it| it.0.exists()) {
        return Err(Failure::usage(format!("{} exists; choose another --out", directory.display())));
    }
    let preview =
        app.client.preview_caller(pb::PreviewCallerRequest { edit: Some(edit.clone()), ..Default::default() }).await?;
    if dry_run {
        return app.output.message(&preview, describe).map(|()| Exit::Ok);
    }
    let topology = app.client.admin().topology().await?;
    app.confirm(&describe(&present::escaped(&preview)))?;
    // First, so that a directory that cannot be written changes nothing.
    let next = match out.as_ref().zip(preview.after.as_ref()) {
        Some(((directory, seeds), caller)) => {
            Some(write_directory(app, directory, seeds, &topology.cluster_id, caller, &edit)?)
        }
        None => None,
    };
    let request =
        pb::PutCallerRequest { context: None, edit: Some(edit.clone()), expected_version: Some(stored.version) };
    let done = app.client.put_caller(request).await.inspect_err(|error| {
        if let Some((directory, _)) = out.as_ref().filter(|_| !error.maybe_applied) {
            let _ = fs::remove_dir_all(directory);
        }
    })?;
    let exit = rollout::of_version(app, &topology.nodes, done.version, Some(&name)).await;
    let verb = if edit.remove {
        "removed"
    } else if is_new {
        "added"
    } else {
        "changed"
    };
    let done = pb::CallerChange { answer: done.answer, version: done.version, ..preview };
    if done.is_still_admitted {
        app.output.message(&done, |_| format!("the added entry of '{name}' is removed"))?;
        say(format_args!(
            "'{name}' is STILL ADMITTED by the nodes' files. Remove it there and install them, or revoke its certificate."
        ));
        return Ok(Exit::Partial);
    }
    app.output.message(&done, |_| format!("the caller '{name}' is {verb}"))?;
    next.into_iter().for_each(say);
    Ok(exit)
}

fn identity(it: &pb::AddedCaller) -> String {
    format!("{}/{}/{} ({})", it.country, it.authority, if it.is_group { "*" } else { &it.name }, it.role)
}

fn conditions(it: &pb::AddedCaller) -> String {
    let uri = Some(format!("URI {}", it.uri)).filter(|_| !it.uri.is_empty());
    let since = it.valid_from.as_ref().map(|time| format!("valid from {} or later", present::time(time)));
    let whole = it.is_whole_subject.then(|| "no other attribute".into());
    Vec::from_iter(it.subject.iter().cloned().chain(whole).chain(uri).chain(since)).join(", ")
}

fn describe(change: &pb::CallerChange) -> String {
    let line = |what, it: &pb::AddedCaller| {
        format!("{what} {}: certificates from the CA '{}' with {}", identity(it), it.ca, conditions(it))
    };
    let lost = if change.is_still_admitted { "STILL ADMITTED by the nodes' files as" } else { "No longer admitted as" };
    let before = change.before.iter().map(|it| line(lost, it));
    let after = change.after.iter().map(|it| line("Admitted as", it));
    Vec::from_iter(before.chain(after).chain(change.warnings.iter().map(|it| format!("warning: {it}")))).join("\n")
}

/// Returns the caller's next step.
fn write_directory(
    app: &App,
    directory: &Path,
    seeds: &[String],
    cluster_id: &str,
    caller: &pb::AddedCaller,
    edit: &pb::CallerEdit,
) -> Result<String, Failure> {
    let seeds = if seeds.is_empty() { app.config.cluster.seeds.clone() } else { seeds.into() };
    let mut config = ClientConfig::of_caller(cluster_id, seeds, &caller.name, &caller.role, &caller.country);
    config.tls.deny_serials.clone_from(&app.config.tls.deny_serials);
    config.tls.server_name.clone_from(&app.config.tls.server_name);
    let ca =
        app.config.tls.cluster_ca.as_ref().ok_or_else(|| Failure::usage("your configuration has no tls.cluster_ca"))?;
    let (ca, [certificate, key, cluster_ca]) = (input::bytes(ca, limits::SETTINGS_BYTES_MAX)?, CALLER_FILES);
    if String::from_utf8_lossy(&ca).contains("PRIVATE KEY") {
        return Err(Failure::usage("your tls.cluster_ca holds a private key, so it cannot be handed on"));
    }
    let mut files = vec![("client.toml", config.to_toml().into_bytes()), (cluster_ca, ca)];
    let name = signing_request::common_name(&caller.name, cluster_id);
    let next = if !edit.certificate.is_empty() && !caller.is_group {
        files.push((certificate, edit.certificate.clone()));
        format!("It adds its key as {key}.")
    } else if caller.subject == [format!("CN={name}")] {
        files.push((
            signing_request::FILE,
            Wanted::of_caller(&caller.country, &caller.authority, name).to_toml().into(),
        ));
        "It runs 'alert-config request' on that directory, and has the request signed.".into()
    } else {
        format!("It adds its certificate and key as {certificate} and {key}.")
    };
    let write = |()| files.iter().try_for_each(|(name, content)| fs::write(directory.join(name), content));
    fs::create_dir_all(directory)
        .and_then(write)
        .map_err(|error| Failure::failed(format!("{}: {error}", directory.display())))?;
    Ok(format!("Give {} to the caller. {next}", directory.display()))
}

async fn list(app: &App) -> Result<Exit, Failure> {
    let list = app.client.added_callers(Default::default()).await?;
    app.output.message(&list, |list| {
        let row = |it: &pb::AddedCaller| [it.name.clone(), identity(it), it.ca.clone(), conditions(it)];
        table(["NAME", "IDENTITY", "CA", "CERTIFICATES"], list.callers.iter().map(row))
    })?;
    let node = list.answer.unwrap_or_default().node;
    list.out_of_bounds.iter().for_each(|(name, why)| say(format_args!("{node} refuses '{name}': {why}")));
    Ok(if list.out_of_bounds.is_empty() { Exit::Ok } else { Exit::Partial })
}
