//! Request logs and metrics. They contain no personal data.

use std::time::Duration;

use alert_core::operations::Operation;
use alert_runtime::ops::metric::{CALL_DURATION, CALL_SECONDS, CALLS, REFUSALS};
use tonic::{Code, Status};

use crate::errors::{ApiError, ErrorCode, grpc_name};

/// A unary call ended.
pub fn call(operation: &Operation, refused: Option<&Status>, took: Duration) {
    calls(operation, refused.map_or(Code::Ok, Status::code), took, 1);
}

/// `count` calls ended with the same code after the same time.
pub fn calls(operation: &Operation, code: Code, took: Duration, count: usize) {
    let code = grpc_name(code);
    metrics::counter!(CALLS, "method" => operation.name, "code" => code).increment(count as u64);
    metrics::histogram!(CALL_SECONDS, "method" => operation.name).record_many(took.as_secs_f64(), count);
    metrics::histogram!(CALL_DURATION, "method" => operation.name).record_many(took.as_secs_f64(), count);
    tracing::debug!(operation = operation.name, code, count, took_us = took.as_micros() as u64, "call ended");
}

/// A call was refused here.
pub fn refused(operation: &Operation, error: &ApiError) {
    let code = error.code.row().name;
    metrics::counter!(REFUSALS, "method" => operation.name, "code" => code).increment(1);
    // Messages may quote what the caller sent, so only the code is logged.
    match error.code {
        ErrorCode::Internal | ErrorCode::AuditUnavailable => tracing::error!(operation = operation.name, code),
        _ => tracing::info!(operation = operation.name, code, "refused"),
    }
}
