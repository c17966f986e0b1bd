//! `alertctl backup`: takes, lists and verifies encrypted backups, and fetches archived audit logs.

mod fetch;
mod inspect;
mod take;

use std::path::PathBuf;

use alert_backup::{Error, S3Options};
use clap::{Args, Subcommand};

pub use self::take::run;
use crate::{
    exit::{Exit, Failure},
    output::Output,
};

/// Arguments of `backup`.
#[derive(Args)]
#[command(subcommand_negates_reqs = true)]
pub struct Backup {
    #[command(subcommand)]
    verb: Option<Verb>,
    /// Take a backup into this store: a directory, s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX?OPTIONS.
    /// Expired backups there are deleted.
    #[arg(long, value_name = "STORE", required = true)]
    to: Option<String>,
    #[command(flatten)]
    s3: S3,
}

#[derive(Subcommand)]
enum Verb {
    /// List the backups in a store, oldest first.
    List {
        /// A directory, s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX?OPTIONS.
        store: String,
    },
    /// Read a whole backup and check its checksums.
    Verify {
        /// A directory, s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX?OPTIONS.
        store: String,
        /// The id of the backup; default: the newest.
        #[arg(long, value_name = "ID")]
        backup: Option<String>,
        /// Also decrypt and check every file, with the age secret key in this file. May be repeated.
        #[arg(long, value_name = "FILE")]
        identity: Vec<PathBuf>,
    },
    /// Decrypt the audit logs that nodes have copied to a store, for 'audit verify' and '--archive'.
    FetchAudit(fetch::Fetch),
    /// Generate an age key pair: write the secret key to a file, and print the recipient.
    Keygen {
        /// The file for the secret key. It must not exist.
        file: PathBuf,
    },
}

/// Options for a store in S3.
#[derive(Args)]
#[command(next_help_heading = "S3")]
pub struct S3 {
    /// The URL of the S3 service.
    #[arg(long, global = true, env = "ALERTCTL_S3_ENDPOINT", value_name = "URL")]
    s3_endpoint: Option<String>,
    /// The region; default: us-east-1.
    #[arg(long, global = true, env = "ALERTCTL_S3_REGION", value_name = "REGION")]
    s3_region: Option<String>,
    /// A file that sets aws_access_key_id and aws_secret_access_key.
    #[arg(long, global = true, env = "ALERTCTL_S3_CREDENTIALS_FILE", value_name = "FILE")]
    s3_credentials_file: Option<PathBuf>,
    /// Use the pod's identity, or else the machine's, instead of a file.
    #[arg(long, global = true)]
    s3_instance_credentials: bool,
    /// The CAs of the S3 service (PEM); default: those of the operating system.
    #[arg(long, global = true, env = "ALERTCTL_S3_CA_FILE", value_name = "FILE")]
    s3_ca_file: Option<PathBuf>,
}

impl S3 {
    pub fn options(&self) -> S3Options {
        S3Options {
            endpoint: self.s3_endpoint.clone(),
            region: self.s3_region.clone(),
            credentials_file: self.s3_credentials_file.clone(),
            instance_credentials: self.s3_instance_credentials,
            ca_file: self.s3_ca_file.clone(),
        }
    }
}

/// Runs a verb that needs no cluster. Returns `None` for taking a backup.
pub async fn offline(backup: &Backup, output: Output) -> Option<Result<Exit, Failure>> {
    let (verb, s3) = (backup.verb.as_ref()?, backup.s3.options());
    if backup.to.is_some() {
        return Some(Err(Failure::usage("'backup --to STORE' takes a backup, and cannot have a subcommand")));
    }
    Some(match verb {
        Verb::List { store } => inspect::list(output, store, &s3).await,
        Verb::Verify { store, backup, identity } => {
            inspect::verify(output, store, &s3, backup.as_deref(), identity).await
        }
        Verb::FetchAudit(fetch) => fetch.run(output, &s3).await,
        Verb::Keygen { file } => inspect::keygen(output, file),
    })
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        let exit = match error {
            Error::Invalid(_) => Exit::Usage,
            Error::NotFound(_) => Exit::NotFound,
            Error::Unavailable(_) => Exit::Unavailable,
            Error::Corrupt(_) | Error::Cold(_) | Error::Io(_) => Exit::Failed,
        };
        Self { exit, message: error.to_string() }
    }
}
