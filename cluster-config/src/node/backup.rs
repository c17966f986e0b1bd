//! The section `[backup]` of a node's configuration.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use crate::{
    fault::Fault,
    settings::{Section, settings},
};

/// The value of a store that says that there is none.
pub const NO_STORE: &str = "none";
const AUDIT_INTERVAL: Duration = Duration::from_millis(1500);

settings! {
    /// Encrypted backups and the audit archive; see docs/backup.md. A store is a directory, s3://BUCKET/PREFIX or
    /// azure://ACCOUNT/CONTAINER/PREFIX?OPTIONS. Changes take effect at the next start.
    optional BackupSection {
        /// The age public keys that backups are encrypted to. Any one of their secret keys decrypts a backup, so keep
        /// those away from operators. If unset: the node takes no encrypted backups, also not for `alertctl backup`.
        recipients: Option<Vec<String>> = None, example "[\"age1...\"]";
        /// The store for scheduled backups. Several nodes of one cluster may share it. With "none" or if unset: no
        /// schedule, and the loss of all disks loses every alert.
        store: Option<String> = None, example "\"s3://alert-backups/uk-alerts\"";
        /// Time between scheduled backups, in seconds. If unset: 3600.
        interval_s: Option<u64> = None, 1 to 604_800, example "3600";
        /// Each backup deletes those in its store that are more than this many days older. If unset: 7.
        retention_days: Option<u64> = None, 1 to 3_650, example "7";
        /// The store that the audit log is copied to. With "none", a lost disk loses the records of its searches. If
        /// unset: the store for backups.
        audit_store: Option<String> = None, example "\"s3://alert-audit/uk-alerts\"";
        /// The age public keys that the audit log is encrypted to. If unset: the recipients of backups.
        audit_recipients: Option<Vec<String>> = None, example "[\"age1...\"]";
        /// Time between copies of new audit records, in seconds. A lost disk loses the records of this time. If unset: 1.5.
        audit_interval_s: Option<u64> = None, 1 to 3_600, example "2";
        /// The URL of the S3 service. Required for an S3 store.
        s3_endpoint: Option<String> = None, example "\"https://s3.alerts.example\"";
        /// The S3 region. If unset: us-east-1.
        s3_region: Option<String> = None, example "\"eu-west-2\"";
        /// A file that sets aws_access_key_id and aws_secret_access_key. It is read again every 10 s.
        s3_credentials_file: Option<PathBuf> = None, example "\"/etc/alertstore/s3-credentials\"";
        /// Use the pod's identity, or else the machine's, instead of a file. If unset: false.
        s3_instance_credentials: Option<bool> = None, example "false";
        /// The CAs of the S3 service (PEM). If unset: those of the operating system.
        s3_ca_file: Option<PathBuf> = None, example "\"/etc/alertstore/tls/s3-ca.pem\"";
    }
}

impl BackupSection {
    /// The store for scheduled backups.
    pub fn store(&self) -> Option<&String> {
        self.store.as_ref().filter(|it| *it != NO_STORE)
    }

    /// The store for the audit archive.
    pub fn audit_store(&self) -> Option<&String> {
        self.audit_store.as_ref().or(self.store.as_ref()).filter(|it| *it != NO_STORE)
    }

    /// Time between scheduled backups.
    pub fn interval(&self) -> Duration {
        Duration::from_secs(self.interval_s.unwrap_or(3600))
    }

    /// Days for which backups are kept.
    pub fn days_kept(&self) -> u64 {
        self.retention_days.unwrap_or(7)
    }

    /// Time between copies of the audit log.
    pub fn audit_interval(&self) -> Duration {
        self.audit_interval_s.map_or(AUDIT_INTERVAL, Duration::from_secs)
    }

    /// An unused section is not written, so that older releases can read the file.
    pub(super) fn is_unused(&self) -> bool {
        *self == Self::default()
    }

    pub(super) fn resolve_paths(&mut self, directory: &Path) {
        for path in [&mut self.s3_credentials_file, &mut self.s3_ca_file].into_iter().flatten() {
            *path = directory.join(&*path);
        }
        for store in [&mut self.store, &mut self.audit_store].into_iter().flatten() {
            if !store.is_empty() && store != NO_STORE && !store.contains("://") {
                *store = directory.join(&*store).display().to_string();
            }
        }
    }

    pub(super) fn validate(&self, faults: &mut Vec<Fault>) {
        self.check_bounds("backup", faults);
        let mut require = |holds: bool, field: &str, message: &str| {
            if !holds {
                faults.push(Fault::at(format!("backup.{field}"), message));
            }
        };
        for (field, keys) in [("recipients", &self.recipients), ("audit_recipients", &self.audit_recipients)] {
            let is_valid = |keys: &Vec<String>| !keys.is_empty() && keys.iter().all(|key| key.starts_with("age1"));
            require(keys.as_ref().is_none_or(is_valid), field, "must list age public keys, which start with age1");
        }
        let has_keys = self.recipients.is_some();
        require(self.store().is_none() || has_keys, "store", "needs backup.recipients: backups are always encrypted");
        let has_keys = has_keys || self.audit_recipients.is_some();
        require(
            self.audit_store.as_ref().is_none_or(|it| it == NO_STORE) || has_keys,
            "audit_store",
            "needs backup.audit_recipients",
        );
        for (field, store) in [("store", &self.store), ("audit_store", &self.audit_store)] {
            let Some(store) = store else { continue };
            if store.starts_with("s3://") {
                require(self.s3_endpoint.is_some(), field, "is in S3 and needs backup.s3_endpoint");
                let has_one = self.s3_credentials_file.is_some() != (self.s3_instance_credentials == Some(true));
                let message = "is in S3 and needs either backup.s3_credentials_file or s3_instance_credentials = true";
                require(has_one, field, message);
            } else if !store.starts_with("azure://") {
                require(
                    !store.is_empty() && !store.contains("://"),
                    field,
                    "must be a directory or s3://BUCKET/PREFIX, or start with azure://",
                );
            }
        }
        let has_password = self.s3_endpoint.as_ref().is_some_and(|url| url.contains('@'));
        require(!has_password, "s3_endpoint", "must not contain credentials; use backup.s3_credentials_file");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn faults(text: &str) -> String {
        let mut faults = Vec::new();
        toml::from_str::<BackupSection>(text).unwrap().validate(&mut faults);
        faults.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn the_audit_log_goes_to_the_store_of_the_backups_unless_another_or_none_is_named() {
        for (text, expected) in [
            ("store = '/a'", [Some("/a"), Some("/a")]),
            ("store = '/a'\naudit_store = 'none'", [Some("/a"), None]),
            ("store = 'none'\naudit_store = '/b'", [None, Some("/b")]),
            ("store = 'none'", [None, None]),
        ] {
            let mut section: BackupSection = toml::from_str(text).unwrap();
            section.resolve_paths(Path::new("/etc"));
            assert_eq!([section.store(), section.audit_store()].map(|it| it.map(String::as_str)), expected, "{text}");
        }
        assert_eq!(faults("store = 'none'"), "");
    }

    #[test]
    fn a_store_needs_recipients_and_s3_needs_explicit_credentials() {
        assert_eq!(faults("recipients = ['age1a']\nstore = '/a'\naudit_store = '/a'"), "");
        for (text, expected) in [
            ("store = '/a'", "needs backup.recipients"),
            ("audit_store = '/a'", "needs backup.audit_recipients"),
            ("recipients = []", "must list age public keys"),
            ("store = 'gs://a'", "must be a directory or s3://"),
            ("store = 's3://a'", "needs backup.s3_endpoint"),
            ("store = 's3://a'\ns3_instance_credentials = false", "needs either backup.s3_credentials_file"),
        ] {
            assert!(faults(text).contains(expected), "{text}: {}", faults(text));
        }
        assert!(!faults("recipients = ['AGE-SECRET-KEY-1A']").contains("SECRET"));
    }
}
