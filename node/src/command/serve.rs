//! The server process: logging, runtime, signals.

use std::{env, fs::File, os::unix::process::CommandExt, path::Path, pin::pin, process::Command, time::Duration};

use alert_cluster_config::{ConfigError, NodeConfig, node::Environment};
use alert_runtime::{
    health::Condition,
    net::Transport,
    ops,
    ops::{metric, otlp::Exporter},
    seam::{Clock, RealFiles, SystemClock},
};
use futures::future::select;
use tokio::signal::unix::{Signal, SignalKind, signal};

use super::options_file;
use crate::{
    monitor::{
        trust::{WatchedFiles, check_crls},
        trust_warnings,
    },
    preflight,
    server::{Server, ServerError, StartOptions, disks},
};

/// A failed reload is repeated this often, because a certificate may not be valid yet.
const RELOAD_RETRY: Duration = Duration::from_secs(30);
/// After SIGTERM, a start has this long to finish, so that the node can stop in order.
const START_GRACE: Duration = Duration::from_secs(80);

/// This process's variables and memory limit.
pub fn environment() -> Environment {
    Environment::new(env::vars_os(), ops::resources::memory_limit_bytes().map(|bytes| bytes >> 20))
}

/// Reads the configuration. In the result, `node.id` is the Raft id, which differs once the node has rejoined.
pub fn load(path: &Path) -> Result<NodeConfig, ConfigError> {
    let mut config = environment().load(path)?;
    config.node.id = disks(&config).raft_id(&RealFiles);
    Ok(config)
}

/// What a configuration names is read as a start would read it: certificates, keys, the filter of the log. Prints
/// the warnings that a start would log.
///
/// # Errors
/// One sentence: why a node would not start with it, or would not take it over.
fn check_config(config: &NodeConfig) -> Result<(), String> {
    ops::log_filter(&config.log.filter)?;
    let backup = crate::maintenance::Settings::read(&config.backup)?;
    // All files that are missing at once, and not one for each try.
    let fault = |(field, path): (&str, &Path)| {
        File::open(path).err().map(|error| format!("tls.{field}: {}: {error}", path.display()))
    };
    let faults: Vec<String> = config.tls.files().filter_map(fault).collect();
    let transport = Transport::open(config);
    // If TLS loads without them, they are partners' files, and `check_partners` says so.
    if !faults.is_empty() && !transport.as_ref().is_ok_and(|it| it.tls().is_some()) {
        return Err(faults.join("; "));
    }
    let transport = transport.map_err(|error| error.to_string())?;
    transport
        .tls()
        .map(|tls| check_crls(tls, &config.storage.log_directory))
        .transpose()
        .map_err(|error| error.to_string())?;
    transport.check_partners().map_err(|error| error.to_string())?;
    let trust = transport.tls().map(|tls| {
        let (set, now_ms) = (tls.current(), SystemClock.wall_ms());
        let now_s = (now_ms / 1000) as i64;
        let soon = tls.expiries(now_s).into_iter().filter(|it| !it.breaks_trust(now_s)).filter_map(|it| it.warning);
        [set.warnings(), trust_warnings(&set.cas, now_ms), set.delta_warnings(), soon.collect()].concat()
    });
    ops::resources::raise_open_files_max();
    for warning in trust.into_iter().flatten().chain(preflight::limit_warnings(config)).chain(backup.warnings) {
        eprintln!("alertd: warning: {warning}");
    }
    Ok(())
}

/// Runs a node until it is told to stop (SIGTERM, SIGINT), or has to. It reads `log.filter`, the section `[tls]`
/// of `path` and its files again when they change, and on SIGHUP.
///
/// # Errors
/// One sentence: why it did not start, or why it had to stop.
pub fn run(config: NodeConfig, path: &Path, options: &StartOptions) -> Result<(), String> {
    ops::init_logging(config.log.format, &config.log.filter)?;
    ops::resources::raise_open_files_max();
    for warning in preflight::limit_warnings(&config) {
        tracing::warn!("{warning}");
    }
    let is_enabled = !env::var("OTEL_SDK_DISABLED").is_ok_and(|it| it.eq_ignore_ascii_case("true"));
    let endpoint = options.otlp_endpoint.as_ref().filter(|url| is_enabled && url.is_set());
    for name in ["OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"] {
        if is_enabled && env::var_os(name).is_some() {
            tracing::warn!("{name} is ignored: spans go only to ALERTD_OTLP_ENDPOINT");
        }
    }
    let _exporter = endpoint.map(|url| Exporter::start(url, &config.node)).transpose()?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let runtime = runtime.map_err(|error| format!("failed to start the async runtime: {error}"))?;
    let ended = runtime.block_on(serve(config, path, options));
    // A job's thread may hang on a mount.
    runtime.shutdown_timeout(Duration::from_secs(1));
    ended
}

async fn serve(config: NodeConfig, path: &Path, options: &StartOptions) -> Result<(), String> {
    let (mut terminate, mut interrupt, mut hangup) =
        (listen(SignalKind::terminate())?, listen(SignalKind::interrupt())?, listen(SignalKind::hangup())?);
    let mut terminate_start = listen(SignalKind::terminate())?;
    ops::signals::hand_over();
    let metrics = ops::install_recorder()?;
    let (mut files, disks, mut has_failed) = (watched(path, &config, options), disks(&config), false);
    let stored_options = options_file::read(path);
    let abandoned = async {
        terminate_start.recv().await;
        tokio::time::sleep(START_GRACE).await
    };
    let started = tokio::select! {
        started = Server::start(config, metrics, options) => started,
        () = abandoned => return Err(format!("the start had not finished {START_GRACE:?} after SIGTERM")),
    };
    let cannot_rejoin = |error| format!("failed to set the data aside for a rejoin: {error}");
    if let Err(ServerError::Damaged { damage, rejoin }) = started {
        // The wait may be longer than systemd allows for a start.
        ops::systemd::started();
        return tokio::select! {
            renewed = rejoin.renew(damage) => Err(renewed.map_or_else(cannot_rejoin, |()| restart())),
            _ = terminate.recv() => Ok(()),
            _ = interrupt.recv() => Ok(()),
        };
    }
    let server = started.map_err(|error| error.to_string())?;
    ops::systemd::started();
    let reloading = async {
        loop {
            tokio::select! {
                biased;
                _ = hangup.recv() => {}
                () = files.changed() => {}
                () = tokio::time::sleep(RELOAD_RETRY), if has_failed => {}
            }
            has_failed = !reload(&server, path, options, &mut files);
            let is_changed = options_file::read(path) != stored_options;
            server
                .health()
                .set(Condition::OptionsChanged, is_changed.then_some("the changed options file needs a restart"));
        }
    };
    let mut is_told_to_stop = false;
    let draining = async {
        select(pin!(terminate.recv()), pin!(interrupt.recv())).await;
        is_told_to_stop = true;
        ops::systemd::stopping();
        select(pin!(server.drain()), select(pin!(terminate.recv()), pin!(interrupt.recv()))).await;
    };
    let ended = tokio::select! {
        biased;
        failure = server.failed() => Err(failure),
        () = draining => Ok(()),
        never = reloading => never,
    };
    if let Err(reason) = &ended {
        tracing::error!(reason, "the node must exit");
    }
    tracing::info!("stopping");
    let rejoins = options.rejoin && ended.is_err() && disks.condemned(&RealFiles).is_some();
    if !rejoins && !is_told_to_stop {
        ops::systemd::stopping();
    }
    server.stop().await;
    is_told_to_stop |= futures::poll!(pin!(terminate.recv())).is_ready();
    if rejoins && !is_told_to_stop { Err(restart()) } else { ended }
}

/// Replaces this process with a new one of the same id, so that no supervisor is needed. Returns only an error.
fn restart() -> String {
    ops::finish_logging(None);
    let mut arguments = env::args_os();
    format!("failed to restart: {}", Command::new(arguments.next().unwrap_or_default()).args(arguments).exec())
}

fn watched(path: &Path, config: &NodeConfig, options: &StartOptions) -> WatchedFiles {
    WatchedFiles::of(path, config).and(&options.officer_policy).and(&Some(options_file::beside(path)))
}

/// Returns false if it failed.
fn reload(server: &Server, path: &Path, options: &StartOptions, files: &mut WatchedFiles) -> bool {
    let reloaded = load(path).map_err(|error| error.to_string()).and_then(|config| {
        *files = watched(path, &config, options);
        let refused = ops::change_log_filter(&config.log.filter).err();
        server.health().set(Condition::LogFilterInvalid, refused.map(|it| format!("the node would not restart: {it}")));
        server.reload(&config).map_err(|error| error.to_string())
    });
    metrics::gauge!(metric::RELOAD_FAILED).set(f64::from(u8::from(reloaded.is_err())));
    let failure = reloaded.as_ref().err().map(|error| error.replace('\n', " "));
    server.health().set(Condition::ReloadFailed, failure.map(|it| format!("the changed files are not in force: {it}")));
    reloaded.is_ok()
}

fn listen(kind: SignalKind) -> Result<Signal, String> {
    signal(kind).map_err(|error| format!("failed to install a signal handler: {error}"))
}

/// Fails if a node would not start with this configuration and these options.
pub fn check(config: &NodeConfig, options: &StartOptions) -> Result<(), String> {
    crate::monitor::home::configured(config, options.home_country.as_deref())?;
    let policy = options.checked_policy(config).map_err(|error| error.to_string())?;
    for warning in policy.into_iter().flat_map(|it| it.unmatched(&config.tls).into_iter().chain(it.warnings)) {
        eprintln!("alertd: warning: {warning}");
    }
    check_config(config)
}
