//! One OpenID Connect provider. A call waits for it only if no known key has signed the token.

use std::time::Duration;

use alert_api::{ApiError, ErrorCode, Verified};
use alert_cluster_config::officer_policy::{ProviderSettings, is_secure_url};
use alert_runtime::ops::{https, metric};
use anyhow::{Context, ensure};
use arc_swap::ArcSwap;
use reqwest::{Client, Url, redirect};
use serde_json::Value;
use tokio::{
    sync::{Notify, watch},
    time::{Instant, timeout},
};

use super::token::{KEPT_METADATA, Keys, Refusal, Required};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a call waits for a new key.
const KEY_TIMEOUT: Duration = Duration::from_secs(2);
/// Calls wait for a key before admission control counts them.
const WAITING_CALLS_MAX: usize = 64;
const DOCUMENT_BYTES_MAX: usize = 1 << 20;

/// The last attempt to fetch the keys.
pub struct Fetch {
    pub began: Instant,
    pub error: Option<String>,
}

pub struct Provider {
    pub settings: ProviderSettings,
    client: Client,
    pub keys: ArcSwap<Keys>,
    /// A token has an unknown key.
    pub wanted: Notify,
    pub fetched: watch::Sender<Option<Fetch>>,
}

fn secure_url(text: &str) -> anyhow::Result<Url> {
    Url::parse(text)
        .ok()
        .filter(|it| is_secure_url(it.as_str()))
        .with_context(|| format!("{text:?} is not an https URL"))
}

impl Provider {
    /// `ca` is the content of the file that the settings name.
    pub fn new(settings: ProviderSettings, ca: Option<&[u8]>) -> anyhow::Result<Self> {
        https::install_tls_provider();
        let mut builder = Client::builder().timeout(REQUEST_TIMEOUT).redirect(redirect::Policy::none());
        if secure_url(&settings.issuer)?.scheme() == "http" {
            builder = builder.tls_certs_only([]).no_proxy();
        } else if let Some(pem) = ca {
            builder = builder.tls_certs_only(https::parse_cas(pem).context("its ca holds no PEM certificate")?);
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

    /// Returns the current JWK set, with [`KEPT_METADATA`].
    pub async fn fetch(&self) -> anyhow::Result<Value> {
        let issuer = &self.settings.issuer;
        let metadata = self.get(&format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'))).await?;
        ensure!(metadata["issuer"] == **issuer, "the provider's issuer is {}", metadata["issuer"]);
        let address = self.settings.jwks_uri.as_deref().or(metadata["jwks_uri"].as_str());
        let mut set = self.get(address.context("the provider names no jwks_uri")?).await?;
        ensure!(set["keys"].is_array(), "its jwks_uri has no key set");
        for member in KEPT_METADATA {
            set[member] = metadata[member].clone();
        }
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
        if self.fetched.receiver_count() > WAITING_CALLS_MAX {
            return false;
        }
        let next = timeout(KEY_TIMEOUT, fetched.wait_for(|it| it.as_ref().is_some_and(|it| it.began >= asked))).await;
        matches!(next, Ok(Ok(fetch)) if fetch.iter().all(|it| it.error.is_none()))
    }

    pub async fn verify(&self, required: &Required, token: &str) -> Result<Verified, Box<ApiError>> {
        let validate = || self.keys.load().validate(&self.settings, required, token);
        let (mut result, mut is_current) = (validate(), true);
        if result == Err(Refusal::UnknownKey) {
            is_current = self.refresh().await;
            result = validate();
        }
        match result {
            Ok(verified) => {
                metrics::counter!(metric::TOKENS_VERIFIED).increment(1);
                Ok(verified)
            }
            Err(Refusal::UnknownKey) if !is_current => Err(ApiError::plain(ErrorCode::OfficerUnverifiable)),
            Err(refusal) => Err(ApiError::new(ErrorCode::OfficerUnverified, format!("the officer's token {refusal}"))),
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::{FutureExt, future::join_all};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn only_a_bounded_number_of_calls_wait_for_a_key() {
        let settings = toml::from_str("issuer = 'http://127.0.0.1:1'\naudiences = ['a']").unwrap();
        let provider = Provider::new(settings, None).unwrap();
        let mut waiting = Vec::from_iter((0..WAITING_CALLS_MAX).map(|_| Box::pin(provider.refresh())));
        assert!(waiting.iter_mut().all(|it| it.now_or_never().is_none()));
        assert_eq!(provider.refresh().now_or_never(), Some(false));
        provider.fetched.send_replace(Some(Fetch { began: Instant::now(), error: None }));
        assert_eq!(join_all(waiting).await, [true; WAITING_CALLS_MAX]);
        assert!(provider.refresh().await);
    }
}
