//! The command-line definition.

use std::{path::PathBuf, time::Duration};

use alert_client::pb;
use alert_cluster_config::build_info;
use clap::{Args, Parser, Subcommand, ValueEnum};

use crate::{arguments, command, console, copy, sync};

const AFTER_HELP: &str = "\
Exit codes:
  0  success
  1  rejected or failed
  2  invalid usage, configuration or certificate
  3  not found
  4  unavailable, or the deadline passed: nothing was changed, try again
  5  partial success: rejected lines, not fully searched, or an unreachable or unhealthy node
  6  outcome unknown: the write may have been applied, check before you retry
  7  watch, copy: the agreement is not in force
  8  copy: the right to a copy has ended, and the copy is purged";

/// Command-line client of the alert store: alerts, searches, hits, agreements, rules, audit and cluster administration.
#[derive(Parser)]
#[command(name = "alertctl", version = build_info::version_and_commit(), after_help = AFTER_HELP)]
pub struct Cli {
    #[command(flatten)]
    pub global: Global,
    #[command(subcommand)]
    pub command: Command,
}

/// Options of every command.
#[derive(Args)]
pub struct Global {
    /// The client's configuration file.
    #[arg(long, global = true, env = "ALERTCTL_CONFIG", value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Output format.
    #[arg(short, long, global = true, value_enum, default_value_t = Format::Table)]
    pub output: Format,
    /// The officer or system that makes the call, as named in your own directory.
    #[arg(long, global = true, env = "ALERTCTL_OFFICER", help_heading = "Call context")]
    pub officer: Option<String>,
    /// A file with the officer's OpenID Connect token. It is read again for each call.
    #[arg(
        long,
        global = true,
        env = "ALERTCTL_OFFICER_TOKEN_FILE",
        value_name = "FILE",
        help_heading = "Call context"
    )]
    pub officer_token: Option<PathBuf>,
    /// The purpose of the call: a value of the code list "purpose".
    #[arg(long, global = true, env = "ALERTCTL_PURPOSE", help_heading = "Call context")]
    pub purpose: Option<String>,
    /// For partners: the agreement that the call is made under.
    #[arg(long, global = true, env = "ALERTCTL_AGREEMENT", help_heading = "Call context")]
    pub agreement: Option<String>,
    /// The authority or person that the call is made for.
    #[arg(long, global = true, help_heading = "Call context")]
    pub on_behalf_of: Option<String>,
    /// Your case reference.
    #[arg(long, global = true, help_heading = "Call context")]
    pub case: Option<String>,
    /// The justification for the call, as free text.
    #[arg(long, global = true, help_heading = "Call context")]
    pub justification: Option<String>,
    /// Send calls to this node only (host:port of its client port).
    #[arg(long, global = true, value_name = "ADDRESS", value_parser = arguments::address)]
    pub node: Option<String>,
    /// Read only from nodes in the configuration's data centre, even if they are busy or down.
    #[arg(long, global = true, conflicts_with = "node")]
    pub home_only: bool,
    /// How fresh reads must be; default: searches bounded to 1 s, everything else linearizable.
    #[arg(long, global = true, value_enum)]
    pub read_level: Option<Level>,
    /// Deadline of each call, for example 2s or 500ms.
    #[arg(long, global = true, value_parser = arguments::duration)]
    pub deadline: Option<Duration>,
    /// Skip confirmation prompts.
    #[arg(long, global = true)]
    pub yes: bool,
    /// Log the client's activity to standard error.
    #[arg(short, long, global = true)]
    pub verbose: bool,
}

/// The output format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// Human-readable text.
    Table,
    /// The API messages in protobuf's canonical JSON.
    Json,
    /// Comma-separated values; only for `screen`.
    Csv,
}

/// A read level by its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Level {
    /// Sees every write acknowledged before the call.
    Linearizable,
    /// Sees every write acknowledged more than a second ago.
    Bounded,
    /// Sees the node's local state, however stale; not for partners.
    Local,
}

impl From<Level> for pb::ReadLevel {
    fn from(level: Level) -> Self {
        match level {
            Level::Linearizable => pb::ReadLevel::Linearizable,
            Level::Bounded => pb::ReadLevel::Bounded,
            Level::Local => pb::ReadLevel::Local,
        }
    }
}

/// The commands.
#[derive(Subcommand)]
pub enum Command {
    /// Import alerts from JSON, CSV or an Excel workbook.
    Import(command::import::Import),
    /// Make one source equal to a published list: add, update, renew and cancel its alerts.
    Sync(sync::Sync),
    /// Undo one import or sync, or list those that can be undone.
    Undo(command::undo::Undo),
    /// Return one alert to an earlier version.
    Revert(command::revert::Revert),
    /// Show how old the synchronised sources are.
    Sources(command::sources::Sources),
    /// Export the alerts visible to you, one JSON alert per line.
    Export(command::export::Export),
    /// Print changes to the alerts visible to you as they happen.
    Watch(command::watch::Watch),
    /// Keep a copy of the alerts visible to you in an SQLite database.
    Copy(copy::Copy),
    /// Search for a person, document, vehicle, object or any number.
    Search(command::search::Search),
    /// Check every traveller of a passenger or crew list, and keep it under watch.
    Screen(command::screen::Screen),
    /// Serve a web console on this computer that acts with your certificate.
    Console(console::Arguments),
    /// Show one alert in full.
    Get(command::alert::Get),
    /// List alerts.
    List(command::alert::List),
    /// Show every version of an alert.
    History(command::alert::History),
    /// Create an alert from JSON, or update it if the JSON has an id.
    Put(command::change::Put),
    /// Find existing alerts that may be about the same subject as a new one.
    Duplicates(command::relations::Duplicates),
    /// Submit a draft for review.
    Submit(command::review::Step),
    /// Approve an alert under review; the approver must not be the submitter.
    Approve(command::review::Step),
    /// Send an alert under review back to its drafter.
    Reject(command::review::Step),
    /// List the new alerts and the changes that await approval, with each changed field.
    Approvals,
    /// List alerts that expire soon unless they are extended.
    Due(command::review::Due),
    /// Extend an alert after a review.
    Extend(command::change::Extend),
    /// Suspend, block or flag an alert.
    Restrict(command::change::Restrict),
    /// List your restrictions, including those whose alert has ended or was erased.
    Restrictions,
    /// Lift a restriction.
    Lift(command::change::Lift),
    /// Give a foreign alert's action effect in this country.
    Certify(command::certify::Certify),
    /// Withdraw a foreign alert's effect in this country.
    Withdraw(command::certify::Withdraw),
    /// List the alerts whose certificates or restrictions need a review.
    Decisions(command::decisions::Decisions),
    /// End alerts, leaving a tombstone without personal data.
    Cancel(command::change::Cancel),
    /// Remove alerts and their history permanently.
    Erase(command::change::Erase),
    /// Link one of your alerts to another alert.
    Link(command::relations::Link),
    /// Remove a link.
    Unlink(command::relations::Unlink),
    /// Transfer an alert to another owner.
    TransferOwner(command::relations::TransferOwner),
    /// Remove data that a victim of identity misuse had consented to store.
    WithdrawConsent(command::relations::WithdrawConsent),
    /// Store and fetch an alert's photos and documents.
    Attachment(command::attachment::Attachment),
    /// Report, answer and discuss hits.
    Hit(command::hit::Hit),
    /// List and close the findings of second checks of older data.
    Finding(command::finding::Finding),
    /// Count alerts and hits by category.
    Statistics(command::statistics::Statistics),
    /// Show the nodes of the cluster and their health.
    Status(command::status::Status),
    /// Show the cluster's events and links, bootstrap it, and change its membership.
    Cluster(command::cluster::Cluster),
    /// Show the sites, set their maximum age of data, and take one out of leadership.
    Site(command::site::Site),
    /// Show the identity that the nodes give your certificate.
    Whoami,
    /// Add, change and remove callers on the running cluster.
    Caller(command::caller::Caller),
    /// Show or replace the cluster's policy for verifying officers.
    OfficerPolicy(command::officer_policy::OfficerPolicy),
    /// Take, list and verify encrypted backups.
    Backup(command::backup::Backup),
    /// Pack the status, configuration and metrics of every node for support, without personal data.
    Diag(command::diag::Diag),
    /// Manage agreements with partners.
    Agreement(command::agreement::Agreement),
    /// Manage rules: code lists, retention, compatibility, minimum fields, search profile.
    Rules(command::rules::Rules),
    /// Show the sources that follow a partner's feed, and manage the exchange rules.
    Exchange(command::exchange::Exchange),
    /// Verify and query the audit log.
    Audit(command::audit::Audit),
    /// Report the alerts on one person, who saw them, and the searches for that person.
    SubjectAccess(command::subject_access::SubjectAccess),
}
