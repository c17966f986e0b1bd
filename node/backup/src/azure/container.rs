//! Lists a container's deleted blobs, which `object_store` cannot do.

use object_store::{
    ClientOptions, Error,
    azure::{AzureAuthorizer, AzureCredentialProvider},
    client::{HttpConnector, HttpRequest, HttpRequestBody, ReqwestConnector},
    path::Path,
};
use reqwest::Url;
use serde::Deserialize;

pub(crate) struct Container {
    pub(super) url: Url,
    pub(super) account: String,
    pub(super) prefix: Path,
    pub(super) options: ClientOptions,
    pub(super) credentials: AzureCredentialProvider,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Listing {
    blobs: Blobs,
}

#[derive(Deserialize)]
struct Blobs {
    #[serde(default, rename = "Blob")]
    all: Vec<Blob>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Blob {
    name: String,
    properties: Option<Properties>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Properties {
    remaining_retention_days: Option<u64>,
}

fn failed(error: impl Into<Box<dyn std::error::Error + Send + Sync>>) -> Error {
    Error::Generic { store: "MicrosoftAzure", source: error.into() }
}

impl Container {
    /// `None` if nothing is left of a deleted blob. Otherwise the whole days for which a soft delete still keeps it.
    pub async fn days_kept(&self, name: &str, has_versions: bool) -> Result<Option<u64>, Error> {
        let name = Path::from_iter(self.prefix.parts().chain(Path::from(name).parts())).to_string();
        // An account with a hierarchical namespace has no versions, and refuses to list them.
        let include = if has_versions { "deleted,versions" } else { "deleted" };
        let mut url = self.url.clone();
        let query = [("restype", "container"), ("comp", "list"), ("include", include), ("prefix", &name)];
        url.query_pairs_mut().extend_pairs(query);
        let mut request = HttpRequest::new(HttpRequestBody::empty());
        *request.uri_mut() = url.as_str().parse().map_err(failed)?;
        AzureAuthorizer::new(&*self.credentials.get_credential().await?, &self.account).try_authorize(&mut request)?;
        let response = ReqwestConnector::default().connect(&self.options)?.execute(request).await.map_err(failed)?;
        if !response.status().is_success() {
            return Err(failed(format!("the status is {}", response.status())));
        }
        let body = response.into_body().bytes().await.map_err(failed)?;
        let listing: Listing = quick_xml::de::from_reader(&body[..]).map_err(failed)?;
        let days = |blob: Blob| blob.properties.and_then(|it| it.remaining_retention_days).unwrap_or(0);
        Ok(listing.blobs.all.into_iter().filter(|it| it.name == name).map(days).max())
    }
}
