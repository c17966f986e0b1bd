//! The ops port: plain HTTP, `/livez`, `/readyz`, `/metrics`.

use std::{
    convert::Infallible,
    fmt::Write,
    io,
    net::SocketAddr,
    time::{Duration, SystemTime},
};

use alert_cluster_config::build_info;
use http::{Method, Request, Response, StatusCode, header};
use hyper::{body::Incoming, server::conn::http1, service::service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use metrics_exporter_prometheus::{Matcher, PrometheusBuilder, PrometheusHandle};
use tokio::{net::TcpListener, sync::Semaphore};

use super::{Health, metric};
use crate::health::{Phase, Readiness};

/// Latencies with this suffix are exported as histograms, and the others as summaries.
pub(super) const HISTOGRAM_SUFFIX: &str = "_duration_seconds";
/// Upper bounds of the histograms' buckets, in seconds.
const BUCKETS_S: [f64; 16] =
    [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0];

/// Installs the process-wide metrics recorder.
pub fn install_recorder() -> Result<PrometheusHandle, String> {
    let builder = PrometheusBuilder::new().set_buckets_for_metric(Matcher::Suffix(HISTOGRAM_SUFFIX.into()), &BUCKETS_S);
    let handle = builder.and_then(PrometheusBuilder::install_recorder).map_err(|error| format!("metrics: {error}"))?;
    metric::describe();
    metrics::gauge!(metric::BUILD_INFO, "version" => build_info::VERSION, "commit" => build_info::commit()).set(1.0);
    metrics::gauge!(metric::START_TIME).set(SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs() as f64);
    // These exist from the start, so that an alert rule sees their first change.
    metrics::gauge!(metric::READY).set(0.0);
    metrics::gauge!(metric::RELOAD_FAILED).set(0.0);
    metrics::counter!(metric::STDERR_DROPPED).increment(0);
    metrics::counter!(metric::STDERR_SUPPRESSED).increment(0);
    Ok(handle)
}

/// Serves the ops port.
pub struct OpsServer {
    listener: TcpListener,
    health: Health,
    metrics: PrometheusHandle,
}

impl OpsServer {
    /// Binds the port.
    pub async fn bind(address: SocketAddr, health: Health, metrics: PrometheusHandle) -> io::Result<Self> {
        Ok(Self { listener: TcpListener::bind(address).await?, health, metrics })
    }

    /// Serves until the process ends.
    pub async fn serve(self) {
        const CONNECTIONS_MAX: usize = 64;
        // Histograms keep each value until somebody reads them or this folds them: nobody may be reading.
        const UPKEEP_INTERVAL: Duration = Duration::from_secs(5);
        self.health.task("metrics upkeep", Phase::Exit).repeat(&self.metrics, |metrics: PrometheusHandle| async move {
            metrics.run_upkeep();
            Some(UPKEEP_INTERVAL)
        });
        let permits = std::sync::Arc::new(Semaphore::new(CONNECTIONS_MAX));
        loop {
            let Ok(permit) = std::sync::Arc::clone(&permits).acquire_owned().await else { return };
            let Ok((stream, _)) = self.listener.accept().await else {
                // Out of descriptors, most likely: give others the time to close some.
                tokio::time::sleep(Duration::from_millis(100)).await;
                continue;
            };
            let (health, metrics) = (self.health.clone(), self.metrics.clone());
            tokio::spawn(async move {
                let service = service_fn(move |request: Request<Incoming>| {
                    if request.uri().path() == "/readyz" {
                        health.note_poll();
                    }
                    let response = respond(&request, &health, &metrics);
                    async move { Ok::<_, Infallible>(response) }
                });
                let mut connection = http1::Builder::new();
                connection.timer(TokioTimer::new()).header_read_timeout(Duration::from_secs(10));
                if let Err(error) = connection.serve_connection(TokioIo::new(stream), service).await {
                    tracing::debug!(%error, "ops connection failed");
                }
                drop(permit);
            });
        }
    }
}

fn respond(request: &Request<Incoming>, health: &Health, metrics: &PrometheusHandle) -> Response<String> {
    let readiness = *health.readiness().borrow();
    let (status, body) = match (request.method(), request.uri().path()) {
        (&Method::GET | &Method::HEAD, "/livez") => checks(health.live()),
        (&Method::GET | &Method::HEAD, "/readyz") => {
            ready(health, readiness, request.uri().query().unwrap_or_default())
        }
        (&Method::GET, "/metrics") => (StatusCode::OK, metrics.render()),
        (&Method::GET, _) => (StatusCode::NOT_FOUND, "not found; use /livez, /readyz or /metrics\n".into()),
        _ => (StatusCode::METHOD_NOT_ALLOWED, "GET only\n".into()),
    };
    let mut response = Response::new(body);
    *response.status_mut() = status;
    let text = header::HeaderValue::from_static("text/plain; charset=utf-8");
    response.headers_mut().insert(header::CONTENT_TYPE, text);
    response.headers_mut().insert("alertstore-readiness", header::HeaderValue::from_static(readiness.name()));
    response
}

fn ready(health: &Health, readiness: Readiness, query: &str) -> (StatusCode, String) {
    let (is_ready, all) = health.ready();
    let passes = match query.split('&').find_map(|pair| pair.strip_prefix("accept=")) {
        None => is_ready,
        Some("fresh") => readiness == Readiness::Fresh,
        Some("stale") => readiness >= Readiness::Stale,
        Some(_) => return (StatusCode::BAD_REQUEST, "accept must be 'fresh' or 'stale'\n".into()),
    };
    let (status, body) = checks((passes, all));
    // HAProxy keeps a server's connections after a 404, and can close them after any other failure.
    (if !passes && query.split('&').any(|pair| pair == "unready=404") { StatusCode::NOT_FOUND } else { status }, body)
}

fn checks((ok, checks): (bool, Vec<alert_core::pb::Check>)) -> (StatusCode, String) {
    let mut body = super::check_lines(&checks);
    let _ = writeln!(body, "{}", if ok { "ok" } else { "not ok" });
    (if ok { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE }, body)
}
