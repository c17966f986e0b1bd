//! Builds the client of an S3-compatible store. Nothing is taken from the environment.

use std::{
    fs,
    path::{Path, PathBuf},
};

use object_store::{
    BackoffConfig, Certificate, ClientOptions, RetryConfig,
    aws::{AmazonS3, AmazonS3Builder, Checksum},
};

use crate::{Error, limits};

/// How to reach a store whose location starts with `s3://`.
#[derive(Debug, Clone, Default)]
pub struct S3Options {
    /// The URL of the service. Required.
    pub endpoint: Option<String>,
    /// Default: us-east-1.
    pub region: Option<String>,
    /// A file with `aws_access_key_id` and `aws_secret_access_key`.
    pub credentials_file: Option<PathBuf>,
    /// Takes credentials from the cloud's instance metadata service instead.
    pub instance_credentials: bool,
    /// The CAs to trust (PEM). Default: those of the system.
    pub ca_file: Option<PathBuf>,
}

/// Without keys, `object_store` contacts the instance metadata service. This type makes that an explicit choice.
enum Credentials {
    Keys { id: String, secret: String, token: Option<String> },
    Instance,
}

impl Credentials {
    fn of(options: &S3Options) -> Result<Self, Error> {
        match (&options.credentials_file, options.instance_credentials) {
            (Some(path), false) => Self::parse(&fs::read_to_string(path).map_err(|error| invalid(path, error))?)
                .map_err(|reason| invalid(path, reason)),
            (None, true) => Ok(Self::Instance),
            (Some(_), true) => {
                Err(Error::Invalid("choose either an S3 credentials file or instance credentials, not both".into()))
            }
            (None, false) => Err(Error::Invalid(
                "an S3 store needs credentials: pass --s3-credentials-file, or set backup.s3_credentials_file".into(),
            )),
        }
    }

    /// Reads an AWS credentials file with one profile, or the same keys as environment assignments.
    fn parse(text: &str) -> Result<Self, String> {
        let value = |key: &str| {
            let pairs = text.lines().filter_map(|line| line.split_once('='));
            let mut values = pairs.filter(|(name, _)| name.trim().eq_ignore_ascii_case(key));
            let first = values.next().map(|(_, value)| value.trim().trim_matches('"').to_owned());
            if values.next().is_some() {
                return Err(format!("{key} appears more than once; keep one profile in this file"));
            }
            if first.as_ref().is_some_and(|value| !value.bytes().all(|byte| byte.is_ascii_graphic())) {
                return Err(format!("{key} may contain only printable ASCII characters, without spaces"));
            }
            Ok(first.filter(|value| !value.is_empty()))
        };
        let required = |key: &str| value(key)?.ok_or_else(|| format!("the line '{key} = ...' is missing"));
        let (id, secret) = (required("aws_access_key_id")?, required("aws_secret_access_key")?);
        Ok(Self::Keys { id, secret, token: value("aws_session_token")? })
    }
}

fn invalid(path: &Path, reason: impl std::fmt::Display) -> Error {
    Error::Invalid(format!("{}: {reason}", path.display()))
}

pub(crate) fn endpoint(options: &S3Options) -> Result<reqwest::Url, Error> {
    let text = options.endpoint.as_deref().ok_or_else(|| {
        Error::Invalid("an S3 store needs an endpoint: pass --s3-endpoint, or set backup.s3_endpoint".into())
    })?;
    let is_valid = |url: &reqwest::Url| {
        matches!(url.scheme(), "http" | "https") && url.username().is_empty() && url.password().is_none()
    };
    let url = text.parse().ok().filter(is_valid);
    url.ok_or_else(|| Error::Invalid("the S3 endpoint must be an https:// or http:// URL without a user name".into()))
}

/// Validates the options and builds a client. It sends no request.
pub(crate) fn client(bucket: &str, options: &S3Options) -> Result<AmazonS3, Error> {
    let (endpoint, credentials) = (endpoint(options)?, Credentials::of(options)?);
    // reqwest uses the process's default provider. An error means that it is already installed.
    #[allow(deprecated, reason = "ring has no post-quantum key exchange; see docs/limits.md")]
    let _ = rustls::crypto::ring::default_provider().install_default();
    let is_http = endpoint.scheme() == "http";
    let mut http = ClientOptions::new().with_allow_http(is_http).with_timeout(limits::S3_TIMEOUT);
    http = http.with_no_system_certificates(is_http || options.ca_file.is_some());
    if let Some(path) = &options.ca_file {
        let pem = fs::read(path).map_err(|error| invalid(path, error))?;
        let certificates = Certificate::from_pem_bundle(&pem).ok().filter(|found| !found.is_empty());
        let certificates = certificates.ok_or_else(|| invalid(path, "expected CA certificates in PEM format"))?;
        http = certificates.into_iter().fold(http, ClientOptions::with_root_certificate);
    }
    let backoff = BackoffConfig { max_backoff: limits::S3_BACKOFF_MAX, ..Default::default() };
    let retry = RetryConfig { max_retries: usize::MAX, retry_timeout: limits::S3_RETRY_TIME, backoff };
    let mut builder = AmazonS3Builder::new()
        .with_bucket_name(bucket)
        .with_endpoint(endpoint)
        .with_region(options.region.as_deref().unwrap_or("us-east-1"))
        .with_client_options(http)
        // A bucket with Object Lock refuses an upload without a checksum.
        .with_checksum_algorithm(Checksum::SHA256)
        .with_retry(retry);
    if let Credentials::Keys { id, secret, token } = credentials {
        builder = builder.with_access_key_id(id).with_secret_access_key(secret);
        builder = token.into_iter().fold(builder, AmazonS3Builder::with_token);
    }
    builder.build().map_err(|error| Error::Invalid(format!("failed to set up the S3 client: {error}")))
}

// These tests build no client, so they cannot send a request.
#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn instance_credentials_are_used_only_on_request() {
        let error = Credentials::of(&S3Options::default()).err().unwrap().to_string();
        assert!(error.contains("needs credentials"), "{error}");
        let mut options = S3Options { instance_credentials: true, ..Default::default() };
        assert!(matches!(Credentials::of(&options), Ok(Credentials::Instance)));
        options.credentials_file = Some("keys".into());
        assert!(Credentials::of(&options).err().unwrap().to_string().contains("not both"));
    }

    #[test]
    fn a_credentials_file_needs_exactly_one_pair_of_keys() {
        let profile = "[default]\naws_access_key_id = id\naws_secret_access_key = a/b=\n";
        for text in [profile, "AWS_ACCESS_KEY_ID=id\r\nAWS_SECRET_ACCESS_KEY=\"a/b=\""] {
            let Ok(Credentials::Keys { id, secret, token: None }) = Credentials::parse(text) else { panic!("{text}") };
            assert_eq!((id.as_str(), secret.as_str()), ("id", "a/b="));
        }
        for text in ["", "aws_access_key_id = id", "aws_access_key_id =\naws_secret_access_key =", &profile.repeat(2)] {
            assert!(Credentials::parse(text).is_err(), "{text}");
        }
    }

    #[test]
    fn the_endpoint_has_no_default_and_must_be_a_url() {
        for text in [None, Some("127.0.0.1:1"), Some("ftp://127.0.0.1"), Some("http://id:secret@127.0.0.1")] {
            assert!(endpoint(&S3Options { endpoint: text.map(Into::into), ..Default::default() }).is_err(), "{text:?}");
        }
    }
}
