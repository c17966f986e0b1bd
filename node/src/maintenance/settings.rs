//! Parses the section `[backup]`, so that a wrong key or a missing credentials file is found at the start.

use alert_backup::{Recipients, S3Options, Store};
use alert_cluster_config::node::BackupSection;

/// The keys that the node encrypts to.
pub struct Settings {
    pub(super) recipients: Option<Recipients>,
    pub(super) audit_recipients: Option<Recipients>,
}

impl Settings {
    /// Validates the keys and the stores. It contacts no store.
    ///
    /// # Errors
    /// One sentence that names the setting.
    pub fn read(section: &BackupSection) -> Result<Self, String> {
        for (field, location) in [("store", &section.store), ("audit_store", &section.audit_store)] {
            if let Some(location) = location {
                Store::check(location, &s3_options(section)).map_err(|error| format!("backup.{field}: {error}"))?;
            }
        }
        let parse = |field: &str, texts: &Option<Vec<String>>| {
            texts.as_deref().map(Recipients::parse).transpose().map_err(|error| format!("backup.{field}: {error}"))
        };
        let recipients = parse("recipients", &section.recipients)?;
        let audit_recipients = parse("audit_recipients", &section.audit_recipients)?.or_else(|| recipients.clone());
        Ok(Self { recipients, audit_recipients })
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

/// Opens a store on a blocking thread, because a network mount may stall. This reads the credentials again.
pub(super) async fn open_store(section: &BackupSection, location: &str) -> Result<Store, String> {
    let (location, options) = (location.to_owned(), s3_options(section));
    super::prepare::blocking(move || Store::create(&location, &options)).await
}
