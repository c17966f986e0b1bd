//! Builds the client of Azure Blob Storage. The location names the source of the credentials, and holds no secret.

mod container;

use std::{fs, path::PathBuf};

use object_store::{
    ClientOptions,
    azure::{AzureConfigKey as Key, MicrosoftAzure, MicrosoftAzureBuilder},
    path::Path,
};
use reqwest::Url;

pub(crate) use self::container::Container;
use crate::{
    Error,
    http::{self, Variables},
    index::is_plain,
};

pub(crate) const SCHEME: &str = "azure://";
const FORM: &str = "azure://ACCOUNT/CONTAINER/PREFIX with ?credentials=/FILE, ?identity=workload or ?identity=managed, \
                    and optionally &endpoint=URL";

type Settings = Vec<(Key, String)>;

enum Credentials {
    /// It holds a connection string.
    File(PathBuf),
    /// That of an AKS pod.
    Workload,
    /// That of a virtual machine.
    Managed,
}

pub(crate) struct Location {
    account: String,
    container: String,
    pub prefix: Path,
    endpoint: Url,
    credentials: Credentials,
}

impl Location {
    pub fn parse(text: &str) -> Result<Self, Error> {
        // The message omits the text, in which a user may have put a signature.
        Self::parts(text).ok_or_else(|| Error::Invalid(format!("an Azure store must be {FORM}")))
    }

    fn parts(text: &str) -> Option<Self> {
        let (path, query) = text.strip_prefix(SCHEME)?.split_once('?')?;
        let mut path = path.splitn(3, '/');
        let account = path.next().filter(|it| !it.is_empty() && it.bytes().all(|byte| byte.is_ascii_alphanumeric()))?;
        let (container, prefix) =
            (path.next().filter(|it| is_plain(it))?, Path::parse(path.next().unwrap_or("")).ok()?);
        let (mut credentials, mut endpoint) = (Vec::new(), format!("https://{account}.blob.core.windows.net"));
        for setting in query.split('&') {
            match setting.split_once('=')? {
                ("credentials", file) if file.starts_with('/') => credentials.push(Credentials::File(file.into())),
                ("identity", "workload") => credentials.push(Credentials::Workload),
                ("identity", "managed") => credentials.push(Credentials::Managed),
                ("endpoint", url) => endpoint = url.into(),
                _ => return None,
            }
        }
        let credentials = credentials.pop().filter(|_| credentials.is_empty())?;
        let endpoint = http::endpoint(&endpoint).filter(|it| it.query().is_none())?;
        Some(Self { account: account.into(), container: container.into(), prefix, endpoint, credentials })
    }

    pub fn has_identity(&self) -> bool {
        !matches!(self.credentials, Credentials::File(_))
    }

    /// Reads the credentials and builds a client. It sends no request.
    pub fn client(&self, variables: &Variables) -> Result<MicrosoftAzure, Error> {
        let builder = MicrosoftAzureBuilder::new()
            .with_account(&self.account)
            .with_container_name(&self.container)
            .with_endpoint(self.endpoint.as_str().trim_end_matches('/').into())
            .with_client_options(self.options(variables))
            .with_retry(http::retries());
        let settings = self.credential_settings(variables).map_err(Error::Invalid)?;
        let builder = settings.into_iter().fold(builder, |builder, (key, value)| builder.with_config(key, value));
        builder.build().map_err(|error| Error::Invalid(format!("failed to set up the Azure client: {error}")))
    }

    fn options(&self, variables: &Variables) -> ClientOptions {
        http::options(&self.endpoint, variables).with_no_system_certificates(self.endpoint.scheme() == "http")
    }

    pub fn container(&self, client: &MicrosoftAzure, variables: &Variables) -> Container {
        let mut url = self.endpoint.clone();
        url.path_segments_mut().expect("an HTTP URL has a path").pop_if_empty().push(&self.container);
        let (account, prefix, options) = (self.account.clone(), self.prefix.clone(), self.options(variables));
        Container { url, account, prefix, options, credentials: client.credentials().clone() }
    }

    /// The type is always set. Otherwise `object_store` would fall back on the instance metadata service.
    fn credential_settings(&self, variables: &Variables) -> Result<Settings, String> {
        let optional = |key, name| variables.get(name).map(|value| (key, value.to_owned()));
        let required = |key, name| {
            optional(key, name)
                .ok_or_else(|| format!("the pod has no workload identity: the variable {name} is not set"))
        };
        let (kind, mut settings) = match &self.credentials {
            Credentials::File(path) => {
                let text = fs::read_to_string(path).map_err(|error| error.to_string());
                text.and_then(|it| self.secret(&it)).map_err(|error| format!("{}: {error}", path.display()))?
            }
            Credentials::Workload => {
                let mut settings = vec![
                    required(Key::ClientId, "AZURE_CLIENT_ID")?,
                    required(Key::AuthorityId, "AZURE_TENANT_ID")?,
                    required(Key::FederatedTokenFile, "AZURE_FEDERATED_TOKEN_FILE")?,
                ];
                let host = variables.get("AZURE_AUTHORITY_HOST").map(|it| it.trim_end_matches('/').to_owned());
                settings.extend(host.map(|host| (Key::AuthorityHost, host)));
                ("workload_identity", settings)
            }
            Credentials::Managed => ("managed_identity", Vec::from_iter(optional(Key::ClientId, "AZURE_CLIENT_ID"))),
        };
        settings.push((Key::CredentialType, kind.into()));
        Ok(settings)
    }

    /// Reads a connection string. Its endpoints are ignored, so that a location always names the same place.
    fn secret(&self, text: &str) -> Result<(&'static str, Settings), String> {
        let value = |wanted: &str| {
            let mut pairs = text.trim_start_matches('\u{feff}').split([';', '\n']).filter_map(|it| it.split_once('='));
            let found = pairs.find(|(name, _)| name.trim().eq_ignore_ascii_case(wanted));
            found.map(|(_, value)| value.trim().to_owned()).filter(|value| !value.is_empty())
        };
        if let Some(other) = value("AccountName").filter(|it| *it != self.account) {
            return Err(format!("it is for the account '{other}', not '{}'", self.account));
        }
        match (value("AccountKey"), value("SharedAccessSignature")) {
            (Some(key), None) => Ok(("access_key", vec![(Key::AccessKey, key)])),
            (None, Some(signature)) => Ok(("sas_token", vec![(Key::SasKey, signature)])),
            _ => Err("expected a connection string with either AccountKey or SharedAccessSignature".into()),
        }
    }
}

// These tests build no client, so they cannot send a request.
#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_location_names_exactly_one_source_of_credentials() {
        let location = Location::parse("azure://police/backups/uk/alerts?identity=workload").unwrap();
        assert_eq!(location.endpoint.as_str(), "https://police.blob.core.windows.net/");
        assert_eq!((&*location.container, location.prefix.as_ref()), ("backups", "uk/alerts"));
        let error = location.credential_settings(&Variables::default()).unwrap_err();
        assert!(error.contains("AZURE_CLIENT_ID is not set"), "{error}");
        for wrong in [
            "police/backups",
            "police?identity=managed",
            "police/backups?identity=cli",
            "police/backups?credentials=relative",
            "police/backups?credentials=/a&identity=managed",
            "police/backups?identity=managed&endpoint=ftp://127.0.0.1",
            "police/backups?sv=2022&sig=secret",
        ] {
            let error = Location::parse(&format!("{SCHEME}{wrong}")).err().expect(wrong).to_string();
            assert!(!error.contains("secret"), "{error}");
        }
    }

    #[test]
    fn a_connection_string_needs_one_secret_of_the_same_account() {
        let location = Location::parse("azure://police/backups?credentials=/a").unwrap();
        let kind = |text| location.secret(text).map(|(kind, mut settings)| format!("{kind} {}", settings.remove(0).1));
        assert_eq!(kind("AccountName=police;AccountKey=a2V5==;EndpointSuffix=x\r\n").unwrap(), "access_key a2V5==");
        assert_eq!(kind("SharedAccessSignature=sv=1&sig=a").unwrap(), "sas_token sv=1&sig=a");
        for wrong in ["", "AccountKey=", "AccountName=other;AccountKey=a2V5", "AccountKey=a;SharedAccessSignature=b"] {
            assert!(kind(wrong).is_err(), "{wrong}");
        }
    }
}
