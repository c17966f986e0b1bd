//! Logs: text for people, JSON for machines, to standard error.

use std::{sync::OnceLock, thread, time::Duration};

use alert_cluster_config::node::LogFormat;
use parking_lot::Mutex;
use tracing_subscriber::{
    EnvFilter, Registry, filter::LevelFilter, fmt, layer::SubscriberExt, reload, util::SubscriberInitExt,
};

use super::{
    recent_log::LogWriter,
    repeats::{self, Repeats},
    stderr,
};

/// How often suppressed and dropped lines are looked for.
const REPORT_INTERVAL: Duration = Duration::from_secs(1);

/// The process's filter, and the text that it was read from.
static FILTER: OnceLock<(reload::Handle<EnvFilter, Registry>, Mutex<String>)> = OnceLock::new();

/// Reads the filter of a configuration.
pub fn log_filter(filter: &str) -> Result<EnvFilter, String> {
    // A word that is no level would be taken for the name of a module, and all others would be silent.
    let is_no_level = |part: &&str| !part.contains('=') && part.parse::<LevelFilter>().is_err();
    if let Some(word) = filter.split(',').find(is_no_level) {
        return Err(format!(
            "log filter '{filter}': '{word}' is not a log level; use off, error, warn, info, debug or trace, or \
             alert_raft=debug for one crate"
        ));
    }
    EnvFilter::try_new(without_library_internals(filter)).map_err(|error| format!("log filter '{filter}': {error}"))
}

/// Up to `info`, a plain level leaves out openraft, whose every retry is a warning, and other libraries' progress. A
/// directive that names a library still applies, because the later one wins.
fn without_library_internals(filter: &str) -> String {
    match filter.rsplit(',').find_map(|part| part.parse::<LevelFilter>().ok()) {
        Some(level) if level <= LevelFilter::INFO => {
            let defaults = format!("{},openraft=off,alert={level},security={level}", level.min(LevelFilter::WARN));
            filter.split(',').filter(|part| part.contains('=')).fold(defaults, |all, part| all + "," + part)
        }
        _ => filter.into(),
    }
}

/// Starts logging for the process. `filter` is a directive such as `info` or `alert=debug,openraft=warn`.
pub fn init_logging(format: LogFormat, filter: &str) -> Result<(), String> {
    let (filter_layer, handle) = reload::Layer::new(log_filter(filter)?);
    FILTER.get_or_init(|| (handle, Mutex::new(filter.into())));
    let registry = tracing_subscriber::registry().with(filter_layer).with(Repeats);
    let layer = fmt::layer().with_writer(LogWriter { keeps_line: false });
    match format {
        LogFormat::Text => registry.with(layer.with_ansi(false)).try_init(),
        LogFormat::Json => registry.with(layer.json().flatten_event(true)).try_init(),
    }
    .map_err(|error| format!("failed to start logging: {error}"))?;
    let reporter = thread::Builder::new().name("alert-logging".into());
    let started = stderr::start().and_then(|()| reporter.spawn(report_omitted_lines));
    started.map(drop).map_err(|error| format!("failed to start logging: {error}"))
}

/// Replaces the filter of [`init_logging`].
pub fn change_log_filter(filter: &str) -> Result<(), String> {
    let Some((handle, current)) = FILTER.get().filter(|(_, current)| *current.lock() != filter) else { return Ok(()) };
    let parsed = log_filter(filter)?;
    // The line is written under whichever filter lets it through.
    let was_logged = tracing::enabled!(tracing::Level::INFO);
    let log = || tracing::info!(filter, "changed the log filter");
    was_logged.then(log);
    handle.reload(parsed).map_err(|error| format!("failed to change the log filter: {error}"))?;
    (!was_logged).then(log);
    *current.lock() = filter.into();
    Ok(())
}

/// Writes the lines that are still queued, and then `last_line`. Call it before the process exits. It returns within
/// seconds even if standard error is blocked.
pub fn finish_logging(last_line: Option<&str>) {
    repeats::summarise(true);
    stderr::close(last_line);
}

fn report_omitted_lines() {
    loop {
        thread::sleep(REPORT_INTERVAL);
        repeats::summarise(false);
        let count = stderr::take_dropped();
        if count > 0 {
            tracing::warn!(count, "dropped log lines because standard error was blocked");
        }
    }
}

#[cfg(test)]
mod tests {
    use tracing::{Level, enabled, subscriber::with_default};

    use super::*;

    #[test]
    fn a_filter_about_alert_covers_every_crate_of_the_node() {
        let debugged = |filter| {
            with_default(tracing_subscriber::registry().with(log_filter(filter).unwrap()), || {
                [
                    enabled!(target: "alert_node::jobs", Level::DEBUG),
                    enabled!(target: "alert_raft::read", Level::DEBUG),
                    enabled!(target: "alert_raft::propose", Level::DEBUG),
                    enabled!(target: "alert_runtime::net::accept", Level::DEBUG),
                    enabled!(target: "openraft", Level::DEBUG),
                ]
            })
        };
        assert_eq!(debugged("info,alert=debug"), [true, true, true, true, false]);
        assert_eq!(debugged("info,alert_raft::read=debug"), [false, true, false, false, false]);
    }

    #[test]
    fn library_internals_are_off_unless_they_are_asked_for() {
        let logged = |filter| {
            with_default(tracing_subscriber::registry().with(log_filter(filter).unwrap()), || {
                [
                    enabled!(target: "alert_raft::read", Level::INFO),
                    enabled!(target: "security", Level::INFO),
                    enabled!(target: "object_store", Level::WARN),
                    enabled!(target: "object_store", Level::INFO),
                    enabled!(target: "openraft::replication", Level::ERROR),
                ]
            })
        };
        assert_eq!(logged("info"), [true, true, true, false, false]);
        assert_eq!(logged("warn"), [false, false, true, false, false]);
        assert_eq!(logged("openraft=warn,info,security=off"), [true, false, true, false, true]);
        assert_eq!((logged("debug"), logged("off")), ([true; 5], [false; 5]));
    }

    #[test]
    fn a_mistyped_level_is_refused_and_not_taken_for_a_module() {
        for good in ["info", "WARN", "alert_node=debug,openraft=warn", "info,openraft=off"] {
            log_filter(good).unwrap();
        }
        for (filter, word) in [("inof", "inof"), ("openraft=warn,verbose", "verbose"), ("warn, info", " info")] {
            let refused = log_filter(filter).unwrap_err();
            assert!(refused.starts_with(&format!("log filter '{filter}': '{word}' is not a log level")), "{refused}");
        }
    }
}
