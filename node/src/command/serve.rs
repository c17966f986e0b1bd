//! The server process: logging, runtime, signals.

use std::{fs::File, path::Path};

use alert_cluster_config::{Config, NodeConfig};
use tokio::signal::unix::{Signal, SignalKind, signal};

use crate::{
    monitor::trust_warnings,
    net::Transport,
    ops::{self, metric, otlp::Exporter},
    preflight,
    seam::{Clock, SystemClock},
    server::{Server, StartOptions},
};

/// What a configuration names is read as a start would read it: certificates, keys, the filter of the log. Prints
/// the warnings that a start would log.
///
/// # Errors
/// One sentence: why a node would not start with it, or would not take it over.
pub fn check(config: &NodeConfig) -> Result<(), String> {
    ops::log_filter(&config.log.filter)?;
    let backup = crate::maintenance::Settings::read(&config.backup)?;
    // All files that are missing at once, and not one for each try.
    let fault = |(field, path): (&str, &Path)| {
        File::open(path).err().map(|error| format!("tls.{field}: {}: {error}", path.display()))
    };
    let faults: Vec<String> = config.tls.files().filter_map(fault).collect();
    if !faults.is_empty() {
        return Err(faults.join("; "));
    }
    let transport = Transport::open(config).map_err(|error| error.to_string())?;
    let trust = transport.tls().map(|tls| trust_warnings(&tls.current().cas, SystemClock.wall_ms()));
    ops::resources::raise_open_files_max();
    for warning in trust.into_iter().flatten().chain(preflight::limit_warnings(config)).chain(backup.warnings) {
        eprintln!("alertd: warning: {warning}");
    }
    Ok(())
}

/// Runs a node until it is told to stop (SIGTERM, SIGINT), or has to. SIGHUP reads the section `[tls]` of `path`
/// and its files again.
///
/// # Errors
/// One sentence: why it did not start, or why it had to stop.
pub fn run(config: NodeConfig, path: &Path) -> Result<(), String> {
    run_with(config, path, &StartOptions::default())
}

/// [`run`] with options.
pub fn run_with(config: NodeConfig, path: &Path, options: &StartOptions) -> Result<(), String> {
    ops::init_logging(config.log.format, &config.log.filter)?;
    ops::resources::raise_open_files_max();
    for warning in preflight::limit_warnings(&config) {
        tracing::warn!("{warning}");
    }
    let endpoint = options.otlp_endpoint.as_ref().filter(|url| url.is_set());
    let _exporter = endpoint.map(|url| Exporter::start(url, &config.node)).transpose()?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    runtime
        .map_err(|error| format!("failed to start the async runtime: {error}"))?
        .block_on(serve(config, path, options))
}

async fn serve(config: NodeConfig, path: &Path, options: &StartOptions) -> Result<(), String> {
    let (mut terminate, mut interrupt, mut hangup) =
        (listen(SignalKind::terminate())?, listen(SignalKind::interrupt())?, listen(SignalKind::hangup())?);
    ops::signals::hand_over();
    let metrics = ops::install_recorder()?;
    let server = Server::start_with(config, metrics, options).await.map_err(|error| error.to_string())?;
    ops::systemd::started();
    let ended = loop {
        tokio::select! {
            biased;
            failure = server.failed() => break Err(failure),
            _ = terminate.recv() => break Ok(()),
            _ = interrupt.recv() => break Ok(()),
            _ = hangup.recv() => reload(&server, path),
        }
    };
    tracing::info!("stopping");
    ops::systemd::stopping();
    server.stop().await;
    ended
}

fn reload(server: &Server, path: &Path) {
    let reloaded = match NodeConfig::load(path) {
        Ok(config) => server.reload(&config).map_err(|error| ("certificates", error.to_string())),
        Err(error) => Err(("configuration", error.to_string())),
    };
    metrics::gauge!(metric::RELOAD_FAILED).set(f64::from(u8::from(reloaded.is_err())));
    if let Err((what, error)) = reloaded {
        tracing::error!(%error, "failed to reload the {what}: the current certificates and revocations stay in use");
    }
}

fn listen(kind: SignalKind) -> Result<Signal, String> {
    signal(kind).map_err(|error| format!("failed to install a signal handler: {error}"))
}

/// [`check`], for a node that would start with these options.
pub fn check_with(config: &NodeConfig, options: &StartOptions) -> Result<(), String> {
    crate::monitor::home::configured(config, options.home_country.as_deref())?;
    check(config)
}
