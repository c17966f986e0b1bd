//! Opens the ops port, whose host may be a name.

use std::{io, net::SocketAddr, time::Duration};

use alert_runtime::{
    health::{Condition, Health, Phase},
    ops::OpsServer,
};
use metrics_exporter_prometheus::PrometheusHandle;
use tokio::{net::lookup_host, time::sleep};

use crate::preflight::Obstacle;

const LOOKUP_PAUSE: Duration = Duration::from_secs(2);

/// A failure of DNS only delays the port, because a node that is cut off must still start.
pub(crate) async fn open(address: String, health: &Health, metrics: PrometheusHandle) -> Result<(), Obstacle> {
    let (task, health) = (health.task("ops port", Phase::Exit), health.clone());
    match resolve(&address).await {
        Ok(found) => task.spawn(bind(&found, &health, &metrics).await?.serve()),
        Err(error) => task.spawn(async move {
            health.raise(Condition::OpsPortClosed, format!("failed to resolve {address} (listen.ops): {error}"));
            loop {
                sleep(LOOKUP_PAUSE).await;
                let Ok(found) = resolve(&address).await else { continue };
                match bind(&found, &health, &metrics).await {
                    Ok(server) => {
                        health.clear(Condition::OpsPortClosed);
                        return server.serve().await;
                    }
                    Err(error) => _ = health.raise(Condition::OpsPortClosed, error.to_string()),
                }
            }
        }),
    };
    Ok(())
}

/// At least one address. Those of IPv4 come first, because most balancers and scrapers prefer them.
async fn resolve(address: &str) -> io::Result<Vec<SocketAddr>> {
    let mut found = Vec::from_iter(lookup_host(address).await?);
    found.sort_by_key(|it| (it.ip().is_loopback(), it.is_ipv6()));
    let first = found.first().ok_or(io::ErrorKind::NotFound)?;
    if first.ip().is_loopback() && address.parse::<SocketAddr>().is_err() {
        tracing::warn!(address, %first, "listen.ops resolves to a loopback address, which no other machine reaches");
    }
    Ok(found)
}

/// Binds the first address that is this machine's.
async fn bind(addresses: &[SocketAddr], health: &Health, metrics: &PrometheusHandle) -> Result<OpsServer, Obstacle> {
    let (&address, others) = addresses.split_first().expect("a lookup has a result");
    match OpsServer::bind(address, health.clone(), metrics.clone()).await {
        Err(error) if error.kind() == io::ErrorKind::AddrNotAvailable && !others.is_empty() => {
            Box::pin(bind(others, health, metrics)).await
        }
        bound => bound.map_err(|error| Obstacle::Listen { field: "ops", address, error }),
    }
}
