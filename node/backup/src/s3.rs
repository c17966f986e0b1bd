//! Builds the client of an S3-compatible store. Only a proxy and a pod's identity come from the environment.

use std::{
    fs,
    path::{Path, PathBuf},
};

use object_store::{
    Certificate, ClientOptions,
    aws::{AmazonS3, AmazonS3Builder, AmazonS3ConfigKey as Key, Checksum},
};

use crate::{
    Error,
    http::{self, Variables},
};

/// The variables that give a pod or task its own role: for a service account (IRSA), EKS Pod Identity, and ECS.
const POD_IDENTITIES: [&[(&str, Key)]; 3] = [
    &[("AWS_ROLE_ARN", Key::RoleArn), ("AWS_WEB_IDENTITY_TOKEN_FILE", Key::WebIdentityTokenFile)],
    &[
        ("AWS_CONTAINER_CREDENTIALS_FULL_URI", Key::ContainerCredentialsFullUri),
        ("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", Key::ContainerAuthorizationTokenFile),
    ],
    &[("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", Key::ContainerCredentialsRelativeUri)],
];
const OPTIONAL: [(&str, Key); 2] =
    [("AWS_ROLE_SESSION_NAME", Key::RoleSessionName), ("AWS_ENDPOINT_URL_STS", Key::StsEndpoint)];

/// How to reach a store whose location starts with `s3://`.
#[derive(Debug, Clone, Default)]
pub struct S3Options {
    /// The URL of the service. Required.
    pub endpoint: Option<String>,
    /// Default: us-east-1.
    pub region: Option<String>,
    /// A file with `aws_access_key_id` and `aws_secret_access_key`.
    pub credentials_file: Option<PathBuf>,
    /// Uses the pod's identity instead, or else the machine's.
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
    let url = http::endpoint(text);
    url.ok_or_else(|| Error::Invalid("the S3 endpoint must be an https:// or http:// URL without a user name".into()))
}

/// The settings of the pod's identity; none if the process has only the machine's. Half an identity is an error,
/// because the machine's role would be used instead.
fn pod_identity(variables: &Variables) -> Result<Vec<(Key, &str)>, Error> {
    let is_set = |(name, _): &(&str, Key)| variables.get(name).is_some();
    let Some(needed) = POD_IDENTITIES.into_iter().find(|it| it.iter().any(is_set)) else { return Ok(Vec::new()) };
    if let Some((name, _)) = needed.iter().find(|it| !is_set(it)) {
        return Err(Error::Invalid(format!("the pod's identity is incomplete: the variable {name} is not set")));
    }
    Ok(needed.iter().chain(&OPTIONAL).filter_map(|(name, key)| Some((*key, variables.get(name)?))).collect())
}

/// Validates the options and builds a client. It sends no request.
pub(crate) fn client(bucket: &str, options: &S3Options, variables: &Variables) -> Result<AmazonS3, Error> {
    let (endpoint, credentials) = (endpoint(options)?, Credentials::of(options)?);
    let needs_no_ca = endpoint.scheme() == "http" && !options.instance_credentials;
    let mut http =
        http::options(&endpoint, variables).with_no_system_certificates(needs_no_ca || options.ca_file.is_some());
    if let Some(path) = &options.ca_file {
        let pem = fs::read(path).map_err(|error| invalid(path, error))?;
        let certificates = Certificate::from_pem_bundle(&pem).ok().filter(|found| !found.is_empty());
        let certificates = certificates.ok_or_else(|| invalid(path, "expected CA certificates in PEM format"))?;
        http = certificates.into_iter().fold(http, ClientOptions::with_root_certificate);
    }
    let mut builder = AmazonS3Builder::new()
        .with_bucket_name(bucket)
        .with_endpoint(endpoint)
        .with_region(options.region.as_deref().unwrap_or("us-east-1"))
        .with_client_options(http)
        // A bucket with Object Lock refuses an upload without a checksum.
        .with_checksum_algorithm(Checksum::SHA256)
        .with_retry(http::retries());
    builder = match credentials {
        Credentials::Keys { id, secret, token } => token
            .into_iter()
            .fold(builder.with_access_key_id(id).with_secret_access_key(secret), AmazonS3Builder::with_token),
        Credentials::Instance => {
            pod_identity(variables)?.into_iter().fold(builder, |builder, (key, value)| builder.with_config(key, value))
        }
    };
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
    fn half_of_a_pods_identity_is_not_replaced_by_the_machines() {
        let variables = Variables([("AWS_ROLE_ARN".into(), "arn".into())].into());
        assert!(pod_identity(&variables).unwrap_err().to_string().contains("AWS_WEB_IDENTITY_TOKEN_FILE is not set"));
        assert!(pod_identity(&Variables::default()).unwrap().is_empty());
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
