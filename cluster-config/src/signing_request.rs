//! A node or caller makes its own key and signing request, from the file `request.toml` in its directory.

#[cfg(feature = "cli")]
mod writing;

use std::path::PathBuf;

use serde::{Deserialize, Serialize};
#[cfg(feature = "cli")]
pub(crate) use writing::key_at;
#[cfg(feature = "cli")]
pub use writing::write;

/// The name of the file.
pub const FILE: &str = "request.toml";
/// RFC 5280's limit.
pub const COMMON_NAME_BYTES_MAX: usize = 64;
/// A caller's certificate, key and cluster CA, in its directory.
pub const CALLER_FILES: [&str; 3] = ["client.pem", "client.key", "cluster-ca.pem"];

/// The certificate that a holder needs.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Wanted {
    /// Where the holder's configuration expects it, relative to the file.
    pub certificate: PathBuf,
    /// The same for its key.
    pub key: PathBuf,
    /// C.
    pub country: String,
    /// O.
    pub organisation: String,
    /// CN.
    pub common_name: String,
    /// The host names and addresses of a node.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hosts: Vec<String>,
}

/// A caller's CN has the cluster's id, because the CA may also issue for other purposes.
pub fn common_name(caller: &str, cluster_id: &str) -> String {
    format!("{caller}.{cluster_id}")
}

impl Wanted {
    /// That of a caller.
    pub fn of_caller(country: &str, authority: &str, common_name: String) -> Self {
        let [certificate, key, _] = CALLER_FILES.map(PathBuf::from);
        Self {
            certificate,
            key,
            country: country.into(),
            organisation: authority.into(),
            common_name,
            hosts: Vec::new(),
        }
    }

    /// The content of the file.
    pub fn to_toml(&self) -> String {
        let text = toml::to_string(self).expect("it has only texts");
        format!("# `alert-config request DIRECTORY` makes a key and a signing request from this file.\n{text}")
    }
}
