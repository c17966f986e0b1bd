//! `alertctl`: the command-line tool for operators and bureaux.
//!
//! Data goes to standard output, as tables or with `-o json`. Messages and progress go to standard error. `command/`
//! has one file per group of commands. The three large commands, `console/`, `copy/` and `sync/`, and shared code are
//! next to this file.

mod arguments;
mod cli;
mod code_lists;
mod command;
mod confirm;
mod console;
mod copy;
mod countries;
mod deliveries;
mod exit;
mod files;
mod findings;
mod help;
mod inbox;
mod input;
mod limits;
#[cfg(test)]
mod model_test;
mod observation;
mod output;
mod preview;
mod sync;
mod traveller;
mod whoami;

use std::{io::IsTerminal, process::ExitCode};

use alert_client::{AlertClient, ClientConfig, Gaps, TraceContext, present};
use clap::FromArgMatches;
use tracing_subscriber::EnvFilter;

use crate::{
    cli::{Cli, Command, Global},
    exit::{Exit, Failure},
    output::{Output, say},
};

/// What every command gets.
#[derive(Clone)]
struct App {
    has_officer_token: bool,
    client: AlertClient,
    config: ClientConfig,
    output: Output,
    /// Dangerous verbs do not ask.
    yes: bool,
}

impl App {
    /// Names the nodes in a text about the cluster, as far as the client has learnt their names.
    fn with_names(&self, text: &str) -> String {
        observation::names(self.client.topology_view().topology().map_or(&[], |it| &it.nodes)).in_text(text)
    }

    /// The cluster's country.
    async fn home(&self) -> Result<String, Failure> {
        Ok(self.client.exchange(Default::default()).await?.home.unwrap_or_default().code)
    }
}

fn main() -> ExitCode {
    alert_cluster_config::record_commit!();
    alert_cluster_config::manual::write_if_asked::<Cli>("alertctl");
    let cli = Cli::from_arg_matches(&help::command().get_matches()).unwrap_or_else(|error| error.exit());
    let filter = if cli.global.verbose { "alert_client=debug" } else { "warn" };
    tracing_subscriber::fmt()
        .with_env_filter(EnvFilter::try_from_default_env().unwrap_or_else(|_| EnvFilter::new(filter)))
        .with_writer(std::io::stderr)
        .with_ansi(std::io::stderr().is_terminal())
        .init();
    let done = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(2)
        .enable_all()
        .build()
        .map_err(|error| Failure::failed(format!("failed to start the async runtime: {error}")))
        .and_then(|runtime| {
            let done = runtime.block_on(run(cli));
            // A thread that still waits for standard input must not hold the tool.
            runtime.shutdown_background();
            done
        });
    match done {
        Ok(exit) => exit.into(),
        Err(failure) => {
            say(format_args!("alertctl: {failure}"));
            failure.exit.into()
        }
    }
}

async fn run(cli: Cli) -> Result<Exit, Failure> {
    let output = Output::new(cli.global.output);
    if output.is_csv() && !matches!(cli.command, Command::Screen(_)) {
        return Err(Failure::usage("only `screen` writes CSV: use -o table or -o json"));
    }
    if let Command::Audit(audit) = &cli.command
        && let Some(done) = command::audit::offline(audit, &output).await
    {
        return done;
    }
    if let Command::Attachment(attachment) = &cli.command
        && let Some(done) = command::attachment::offline(attachment, &output)
    {
        return done;
    }
    if let Command::Backup(backup) = &cli.command
        && let Some(done) = command::backup::offline(backup, output).await
    {
        return done;
    }
    let (client, config) = connect(&cli.global)?;
    // These commands show alerts without a verdict. A record that was found is a result despite a gap.
    let exit_with_gaps = match cli.command {
        Command::List(_) | Command::Export(_) | Command::Due(_) | Command::Duplicates(_) | Command::Statistics(_) => {
            Some(Exit::Partial)
        }

        Command::Decisions(command::decisions::Decisions { verb: None })
        | Command::Restrictions
        | Command::Approvals => Some(Exit::Partial),
        Command::Get(_) | Command::History(_) | Command::Hit(_) => Some(Exit::Ok),
        _ => None,
    };
    let (client, gaps) = if exit_with_gaps.is_some() { client.with_gaps() } else { (client, Gaps::default()) };
    let has_officer_token = cli.global.officer_token.is_some();
    let is_about_nodes = matches!(cli.command, Command::Status(_) | Command::Cluster(_) | Command::Site(_));
    let app = App { client, config, output, yes: cli.global.yes, has_officer_token };
    let exit = dispatch(app.clone(), cli.command).await.map_err(|failure| match is_about_nodes {
        true => Failure { message: app.with_names(&failure.message), ..failure },
        false => failure,
    })?;
    let gaps = gaps.take();
    if gaps.is_empty() {
        return Ok(exit);
    }
    say(present::gaps(&gaps));
    Ok(exit_with_gaps.filter(|_| exit == Exit::Ok).unwrap_or(exit))
}

async fn dispatch(app: App, command: Command) -> Result<Exit, Failure> {
    match command {
        Command::Import(arguments) => command::import::run(&app, arguments).await,
        Command::Sync(arguments) => sync::run(&app, arguments).await,
        Command::Undo(arguments) => command::undo::run(&app, arguments).await,
        Command::Sources(arguments) => command::sources::run(&app, arguments).await,
        Command::Screen(arguments) => command::screen::run(&app, arguments).await,
        Command::Console(arguments) => console::run(&app, arguments).await,
        Command::Export(arguments) => command::export::run(&app, arguments).await,
        Command::Watch(arguments) => command::watch::run(&app, arguments).await,
        Command::Copy(arguments) => copy::run(&app, arguments).await,
        Command::Search(arguments) => command::search::run(&app, arguments).await,
        Command::Get(arguments) => command::alert::get(&app, arguments).await,
        Command::List(arguments) => command::alert::list(&app, arguments).await,
        Command::History(arguments) => command::alert::history(&app, arguments).await,
        Command::Put(arguments) => command::change::put(&app, arguments).await,
        Command::Duplicates(arguments) => command::relations::duplicates(&app, arguments).await,
        Command::Submit(step) => command::review::submit(&app, step).await,
        Command::Approve(step) => command::review::approve(&app, step).await,
        Command::Reject(step) => command::review::reject(&app, step).await,
        Command::Approvals => command::approvals::run(&app).await,
        Command::Due(arguments) => command::review::due(&app, arguments).await,
        Command::Link(arguments) => command::relations::link(&app, arguments).await,
        Command::Unlink(arguments) => command::relations::unlink(&app, arguments).await,
        Command::TransferOwner(arguments) => command::relations::transfer_owner(&app, arguments).await,
        Command::WithdrawConsent(arguments) => command::relations::withdraw_consent(&app, arguments).await,
        Command::Attachment(arguments) => command::attachment::run(&app, arguments).await,
        Command::Hit(arguments) => command::hit::run(&app, arguments).await,
        Command::Finding(arguments) => command::finding::run(&app, arguments).await,
        Command::Statistics(arguments) => command::statistics::run(&app, arguments).await,
        Command::Extend(arguments) => command::change::extend(&app, arguments).await,
        Command::Restrict(arguments) => command::change::restrict(&app, arguments).await,
        Command::Restrictions => command::restrictions::run(&app).await,
        Command::Revert(arguments) => command::revert::run(&app, arguments).await,
        Command::Lift(arguments) => command::change::lift(&app, arguments).await,
        Command::Certify(arguments) => command::certify::certify(&app, arguments).await,
        Command::Withdraw(arguments) => command::certify::withdraw(&app, arguments).await,
        Command::Decisions(arguments) => command::decisions::run(&app, arguments).await,
        Command::Cancel(arguments) => command::change::cancel(&app, arguments).await,
        Command::Erase(arguments) => command::change::erase(&app, arguments).await,
        Command::Status(arguments) => command::status::run(&app, arguments).await,
        Command::Cluster(arguments) => command::cluster::run(&app, arguments).await,
        Command::Site(arguments) => command::site::run(&app, arguments).await,
        Command::Whoami => whoami::run(&app).await,
        Command::Caller(arguments) => command::caller::run(&app, arguments).await,
        Command::OfficerPolicy(arguments) => command::officer_policy::run(&app, arguments).await,
        Command::Backup(arguments) => command::backup::run(&app, arguments).await,
        Command::Diag(arguments) => command::diag::run(&app, arguments).await,
        Command::Agreement(arguments) => command::agreement::run(&app, arguments).await,
        Command::Rules(arguments) => command::rules::run(&app, arguments).await,
        Command::Exchange(arguments) => command::exchange::run(&app, arguments).await,
        Command::SubjectAccess(arguments) => command::subject_access::run(&app, arguments).await,
        Command::Audit(arguments) => command::audit::run(&app, arguments).await,
    }
}

/// Configuration file first, then what the command line says.
fn connect(global: &Global) -> Result<(AlertClient, ClientConfig), Failure> {
    let Some(path) = &global.config else {
        return Err(Failure::usage("no configuration: give --config client.toml, or set ALERTCTL_CONFIG"));
    };
    let config = input::config(path)?;
    let trace = std::env::var("TRACEPARENT").ok().and_then(|text| TraceContext::parse(&text));
    let builder = AlertClient::builder().config(&config);
    let builder = if global.home_only { builder.reads_only_at_home() } else { builder };
    let mut client = builder.build()?.with_trace_context(move || trace);
    if let Some(path) = global.officer_token.clone() {
        let is_file = path.is_file();
        let read = move || {
            input::bytes(&path, limits::SETTINGS_BYTES_MAX)
                .map(|it| String::from_utf8_lossy(&it).replace('\u{feff}', ""))
        };
        // The error omits the argument, which may be the token itself.
        let first = read().map_err(|_| Failure::usage("--officer-token must name a readable file"))?;
        client = client.with_officer_token(move || if is_file { read().unwrap_or_default() } else { first.clone() });
    }
    let client = client.with_defaults(|defaults| {
        let set = |field: &mut String, given: &Option<String>| {
            if let Some(given) = given {
                field.clone_from(given);
            }
        };
        set(&mut defaults.officer_ref, &global.officer);
        set(&mut defaults.purpose, &global.purpose);
        set(&mut defaults.agreement_id, &global.agreement);
        set(&mut defaults.on_behalf_of, &global.on_behalf_of);
        set(&mut defaults.case_ref, &global.case);
        set(&mut defaults.justification, &global.justification);
        defaults.read_level = global.read_level.map(Into::into);
        defaults.deadline = global.deadline;
        defaults.only_node.clone_from(&global.node);
    });
    let said = client.defaults();
    for (what, value) in [("officer", &said.officer_ref), ("purpose", &said.purpose)] {
        if value.is_empty() {
            let message = format!("the {what} is required: pass --{what}, or set caller.{what} in {}", path.display());
            return Err(Failure::usage(message));
        }
    }
    Ok((client, config))
}
