//! Lets a client reach the nodes over the links of its own site.

use std::{io, sync::Arc};

use alert_client::{BoxFuture, ClientTls, Connector, Io, TlsConnector};

/// A connector that dials `route(address)` instead of each address for which there is one.
pub fn site_connector(
    tls: Arc<ClientTls>,
    route: impl Fn(&str) -> Option<String> + Send + Sync + 'static,
) -> Arc<dyn Connector> {
    Arc::new(SiteConnector { route, tls: TlsConnector::new(tls) })
}

struct SiteConnector<F> {
    route: F,
    tls: TlsConnector,
}

impl<F: Fn(&str) -> Option<String> + Send + Sync + 'static> Connector for SiteConnector<F> {
    fn connect(&self, address: &str) -> BoxFuture<io::Result<Box<dyn Io>>> {
        self.tls.connect((self.route)(address).as_deref().unwrap_or(address))
    }
}
