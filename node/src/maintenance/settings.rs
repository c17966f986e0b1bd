//! Parses the section `[backup]`, so that a wrong key or a missing credentials file is found at the start.

use alert_backup::{Recipients, S3Options, Store};
use alert_cluster_config::node::BackupSection;

/// The keys that the node encrypts to.
pub struct Settings {
    pub(super) recipients: Option<Recipients>,
    pub(super) audit_recipients: Option<Recipients>,
    /// Problems with the S3 credentials or CA file. They do not stop the node: each upload reads the files again.
    pub warnings: Vec<String>,
}

impl Settings {
    /// Validates the keys and the stores. It contacts no store.
    ///
    /// # Errors
    /// One sentence that names the setting.
    pub fn read(section: &BackupSection) -> Result<Self, String> {
        let (options, mut warnings) = (s3_options(section), Vec::new());
        for (field, location) in [
            ("store", section.store()),
            ("audit_store", section.audit_store().filter(|it| Some(*it) != section.store())),
        ] {
            if let Some(location) = location {
                Store::check_location(location, &options).map_err(|error| format!("backup.{field}: {error}"))?;
                if let Err(error) = Store::check(location, &options) {
                    warnings.push(format!("backup.{field}: {error}; uploads fail until this is fixed"));
                }
            }
        }
        let parse = |field: &str, texts: &Option<Vec<String>>| {
            texts.as_deref().map(Recipients::parse).transpose().map_err(|error| format!("backup.{field}: {error}"))
        };
        let recipients = parse("recipients", &section.recipients)?;
        let audit_recipients = parse("audit_recipients", &section.audit_recipients)?.or_else(|| recipients.clone());
        Ok(Self { recipients, audit_recipients, warnings })
    }
}

/// The S3 settings of the section.
pub fn s3_options(section: &BackupSection) -> S3Options {
    S3Options {
        endpoint: section.s3_endpoint.clone(),
        region: section.s3_region.clone(),
        credentials_file: section.s3_credentials_file.clone(),
        instance_credentials: section.s3_instance_credentials == Some(true),
        ca_file: section.s3_ca_file.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_credentials_file_is_a_warning_and_a_wrong_endpoint_is_an_error() {
        let directory = tempfile::tempdir().unwrap();
        let mut section = BackupSection {
            store: Some("s3://bucket/prefix".into()),
            s3_endpoint: Some("http://127.0.0.1:1".into()),
            s3_credentials_file: Some(directory.path().join("missing-keys")),
            ..Default::default()
        };
        let warnings = Settings::read(&section).unwrap().warnings;
        assert!(warnings.len() == 1 && warnings[0].contains("missing-keys"), "{warnings:?}");
        section.s3_endpoint = Some("no URL".into());
        assert!(Settings::read(&section).is_err());
    }
}
