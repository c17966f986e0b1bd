//! One OpenID Connect provider. A call waits for it only if no known key has signed the token.

use std::{
    fs,
    net::IpAddr,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, ensure};
use arc_swap::ArcSwap;
use reqwest::{Certificate, Client, Url, redirect};
use serde::Deserialize;
use serde_json::Value;
use tokio::{
    sync::{Notify, watch},
    time::{Instant, timeout},
};

use super::token::{Keys, Refusal};
use crate::api::{ApiError, ErrorCode, Verified};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a call waits for a new key.
const KEY_TIMEOUT: Duration = Duration::from_secs(2);
const DOCUMENT_BYTES_MAX: usize = 1 << 20;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Settings {
    pub issuer: String,
    pub audiences: Vec<String>,
    /// The claim that names the officer; by default `sub`.
    pub claim: Option<String>,
    /// The CAs of the provider's server; by default the system's.
    ca: Option<PathBuf>,
}

/// The last attempt to fetch the keys.
pub struct Fetch {
    pub began: Instant,
    pub error: Option<String>,
}

pub struct Provider {
    pub settings: Settings,
    client: Client,
    pub keys: ArcSwap<Keys>,
    /// A token has an unknown key.
    pub wanted: Notify,
    pub fetched: watch::Sender<Option<Fetch>>,
}

fn secure_url(text: &str) -> anyhow::Result<Url> {
    let is_loopback = |host: &str| host.trim_matches(['[', ']']).parse().is_ok_and(|it: IpAddr| it.is_loopback());
    let is_secure =
        |it: &Url| it.scheme() == "https" || it.scheme() == "http" && it.host_str().is_some_and(is_loopback);
    Url::parse(text).ok().filter(is_secure).with_context(|| format!("{text:?} is not an https URL"))
}

impl Provider {
    /// A relative `ca` starts at `directory`.
    pub fn new(settings: Settings, directory: &Path) -> anyhow::Result<Self> {
        ensure!(!settings.audiences.is_empty(), "audiences is empty; name the audience of the tokens");
        crate::ops::otlp::install_tls_provider();
        let mut builder = Client::builder().timeout(REQUEST_TIMEOUT).redirect(redirect::Policy::none());
        if secure_url(&settings.issuer)?.scheme() == "http" {
            builder = builder.tls_certs_only([]).no_proxy();
        } else if let Some(path) = settings.ca.as_ref().map(|it| directory.join(it)) {
            let pem = fs::read(&path).with_context(|| path.display().to_string())?;
            let cas = Certificate::from_pem_bundle(&pem).ok().filter(|it| !it.is_empty());
            builder =
                builder.tls_certs_only(cas.with_context(|| format!("{} holds no PEM certificate", path.display()))?);
        }
        let client = builder.build().context("failed to set up TLS; set ca, or install the system's CAs")?;
        Ok(Self {
            settings,
            client,
            keys: ArcSwap::default(),
            wanted: Notify::new(),
            fetched: watch::Sender::new(None),
        })
    }

    /// Returns the current JWK set.
    pub async fn fetch(&self) -> anyhow::Result<Value> {
        let issuer = &self.settings.issuer;
        let metadata = self.get(&format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'))).await?;
        ensure!(metadata["issuer"] == **issuer, "the provider's issuer is {}", metadata["issuer"]);
        let set = self.get(metadata["jwks_uri"].as_str().context("the provider names no jwks_uri")?).await?;
        ensure!(set["keys"].is_array(), "its jwks_uri has no key set");
        Ok(set)
    }

    async fn get(&self, url: &str) -> anyhow::Result<Value> {
        let (mut response, mut body) = (self.client.get(secure_url(url)?).send().await?, Vec::new());
        ensure!(response.status().is_success(), "{url:?} answers {}", response.status());
        while let Some(chunk) = response.chunk().await? {
            body.extend(chunk);
            ensure!(body.len() <= DOCUMENT_BYTES_MAX, "{url:?} has more than {DOCUMENT_BYTES_MAX} bytes");
        }
        serde_json::from_slice(&body).with_context(|| format!("{url:?} is not JSON"))
    }

    /// Returns true once a fetch that began after this call has succeeded.
    async fn refresh(&self) -> bool {
        let (asked, mut fetched) = (Instant::now(), self.fetched.subscribe());
        self.wanted.notify_one();
        let next = timeout(KEY_TIMEOUT, fetched.wait_for(|it| it.as_ref().is_some_and(|it| it.began >= asked))).await;
        matches!(next, Ok(Ok(fetch)) if fetch.iter().all(|it| it.error.is_none()))
    }

    pub async fn verify(&self, token: &str) -> Result<Verified, Box<ApiError>> {
        let validate = || self.keys.load().validate(&self.settings, token);
        let (mut result, mut is_current) = (validate(), true);
        if result == Err(Refusal::UnknownKey) {
            is_current = self.refresh().await;
            result = validate();
        }
        match result {
            Ok(name) => Ok(Verified { name, by: self.settings.issuer.clone() }),
            Err(Refusal::UnknownKey) if !is_current => Err(ApiError::plain(ErrorCode::OfficerUnverifiable)),
            Err(refusal) => Err(ApiError::new(ErrorCode::OfficerUnverified, format!("the officer's token {refusal}"))),
        }
    }
}
