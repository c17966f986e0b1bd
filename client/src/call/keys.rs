//! The metric keys that every successful call records. They are constants, because `counter!` would allocate and hash
//! their labels for each call, even without a recorder. Handles are not cached, because the recorder can change.

use std::time::Duration;

use metrics::{Key, Label, Level, Metadata, counter, with_recorder};

use super::{Call, attempt::Cause};
use crate::{error::Error, metric};

static METADATA: Metadata<'static> = Metadata::new(module_path!(), Level::INFO, Some(module_path!()));

/// The outcome of a call without an error.
const OK: &str = "ok";

/// The label `outcome` of a call: "ok", or the error's code.
pub(crate) fn outcome(error: Option<&Error>) -> &str {
    error.map_or(OK, |error| &error.code)
}

/// The keys of one method.
pub(crate) struct MetricKeys {
    method: &'static str,
    first_attempts: Key,
    successes: Key,
    seconds: Key,
}

impl MetricKeys {
    pub(super) const fn of<C: Call>() -> Self {
        const fn label(name: &'static str, value: &'static str) -> Label {
            Label::from_static_parts(name, value)
        }
        let first = const { &[label("method", C::METHOD), label("cause", Cause::First.name())] };
        let success = const { &[label("method", C::METHOD), label("outcome", OK)] };
        Self {
            method: C::METHOD,
            first_attempts: Key::from_static_parts(metric::ATTEMPTS, first),
            successes: Key::from_static_parts(metric::CALLS, success),
            seconds: Key::from_static_parts(metric::CALL_SECONDS, const { &[label("method", C::METHOD)] }),
        }
    }

    pub(super) fn record_attempt(&self, cause: Cause) {
        let attempts = match cause {
            Cause::First => with_recorder(|recorder| recorder.register_counter(&self.first_attempts, &METADATA)),
            _ => counter!(metric::ATTEMPTS, "method" => self.method, "cause" => cause.name()),
        };
        attempts.increment(1);
    }

    pub fn record_call(&self, error: Option<&Error>, duration: Duration) {
        let calls = match error {
            None => with_recorder(|recorder| recorder.register_counter(&self.successes, &METADATA)),
            Some(error) => counter!(metric::CALLS, "method" => self.method, "outcome" => error.code.clone()),
        };
        calls.increment(1);
        with_recorder(|recorder| recorder.register_histogram(&self.seconds, &METADATA)).record(duration.as_secs_f64());
    }
}
