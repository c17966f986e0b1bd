//! The HTTP settings that the clients of S3 and Azure share: timeouts, retries and the proxy.

use std::{collections::BTreeMap, env};

use object_store::{BackoffConfig, ClientOptions, RetryConfig};

use crate::limits;

/// The link-local addresses at which clouds hand out credentials. A proxy must not see those.
const CREDENTIAL_SERVICES: &str = "169.254.0.0/16,fd00:ec2::/32";
const EVERY_HOST: &str = "*,0.0.0.0/0,::/0";

/// Environment variables. An empty one counts as unset.
#[derive(Default)]
pub(crate) struct Variables(pub BTreeMap<String, String>);

impl Variables {
    pub fn of_process() -> Self {
        let text = |(name, value): (std::ffi::OsString, std::ffi::OsString)| {
            name.into_string().ok().zip(value.into_string().ok())
        };
        Self(env::vars_os().filter_map(text).collect())
    }

    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str).filter(|value| !value.is_empty())
    }

    fn in_either_case(&self, name: &str) -> Option<&str> {
        self.get(name).or_else(|| self.get(&name.to_lowercase()))
    }
}

/// The options for a store at `endpoint`. Its scheme selects the proxy variable.
pub(crate) fn options(endpoint: &reqwest::Url, variables: &Variables) -> ClientOptions {
    // reqwest uses the process's default provider. An error means that it is already installed.
    #[allow(deprecated, reason = "ring has no post-quantum key exchange; see docs/limits.md")]
    let _ = rustls::crypto::ring::default_provider().install_default();
    let is_http = endpoint.scheme() == "http";
    let options = ClientOptions::new().with_allow_http(is_http).with_timeout(limits::S3_TIMEOUT);
    let names = [if is_http { "HTTP_PROXY" } else { "HTTPS_PROXY" }, "ALL_PROXY"];
    match names.iter().find_map(|name| variables.in_either_case(name)) {
        Some(proxy) => {
            let direct = match variables.in_either_case("NO_PROXY").unwrap_or_default().trim() {
                "*" => EVERY_HOST,
                hosts => hosts,
            };
            options.with_proxy_url(proxy).with_proxy_excludes(format!("{CREDENTIAL_SERVICES},{direct}"))
        }
        // Only a proxy of our own stops reqwest from sending the requests for credentials through HTTP_PROXY.
        None => options.with_proxy_url("http://127.0.0.1:1").with_proxy_excludes(EVERY_HOST),
    }
}

pub(crate) fn retries() -> RetryConfig {
    let backoff = BackoffConfig { max_backoff: limits::S3_BACKOFF_MAX, ..Default::default() };
    RetryConfig { max_retries: usize::MAX, retry_timeout: limits::S3_RETRY_TIME, backoff }
}

/// An `https://` or `http://` URL without credentials.
pub(crate) fn endpoint(text: &str) -> Option<reqwest::Url> {
    let is_valid = |url: &reqwest::Url| {
        matches!(url.scheme(), "http" | "https") && url.username().is_empty() && url.password().is_none()
    };
    text.parse().ok().filter(is_valid)
}
