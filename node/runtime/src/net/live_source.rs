//! Connections to live sources.

use std::{io, sync::Arc};

use alert_cluster_config::{resolve, tls::server_name};
use futures::future::BoxFuture;
use rustls_pki_types::ServerName;
use tokio_rustls::TlsConnector;

use super::Transport;
use crate::seam::{Io, SourceConnector, SourceTarget};

/// Connects with mutual TLS, using the certificates that `tls.live_sources` has for the source.
pub struct TlsSourceConnector(pub Arc<Transport>);

impl SourceConnector for TlsSourceConnector {
    fn connect(&self, target: SourceTarget) -> BoxFuture<'static, io::Result<Box<dyn Io>>> {
        let SourceTarget { source, address, server_name: expected } = target;
        let config = self.0.tls().and_then(|tls| tls.current().live_sources.get(&source.to_ascii_lowercase()).cloned());
        Box::pin(async move {
            let missing = || io::Error::other(format!("tls.live_sources has no entry '{source}'; add it and reload"));
            let connector = TlsConnector::from(config.ok_or_else(missing)?);
            let name = match expected {
                Some(name) => ServerName::try_from(name).map_err(io::Error::other)?,
                None => server_name(&address).map_err(io::Error::other)?,
            };
            let (connector, name) = (&connector, &name);
            resolve::connect_with(&address, |stream| async move {
                stream.set_nodelay(true)?;
                Ok(Box::new(connector.connect(name.clone(), stream).await?) as Box<dyn Io>)
            })
            .await
        })
    }
}
