//! Spans of calls, for distributed tracing.
//!
//! Names and attributes are `&'static str`, so a span cannot hold anything from a request or a record. For the same
//! reason these spans are separate from those of `tracing`, which carry log fields and events.

use std::sync::{
    Arc, OnceLock,
    atomic::{AtomicBool, Ordering::Relaxed},
};

use alert_proto::TraceContext;
use opentelemetry::{
    Context, KeyValue,
    global::{BoxedSpan, BoxedTracer},
    trace::{
        Span as _, SpanContext, SpanId, SpanKind, Status, TraceContextExt, TraceFlags, TraceId, TraceState, Tracer,
    },
};
use parking_lot::Mutex;

/// Set if this process exports spans.
pub(super) static TRACER: OnceLock<BoxedTracer> = OnceLock::new();
static IS_STOPPED: AtomicBool = AtomicBool::new(false);

/// No span is recorded from now on.
pub fn stop_export() {
    IS_STOPPED.store(true, Relaxed);
}

/// A span, which ends when its last clone is dropped. Without an exporter it only passes the caller's context on.
#[derive(Debug, Clone, Default)]
pub struct Trace {
    context: Option<TraceContext>,
    span: Option<Arc<Mutex<BoxedSpan>>>,
}

impl Trace {
    /// Starts the span of a call to the gRPC method with this path.
    pub fn call(path: &'static str, role: &'static str, parent: Option<TraceContext>) -> Self {
        let method = path.trim_start_matches('/');
        let trace = Self::start(method, SpanKind::Server, parent);
        if let Some(span) = &trace.span {
            let attributes = [("rpc.system", "grpc"), ("rpc.method", method), ("alertstore.role", role)];
            span.lock().set_attributes(attributes.map(|(key, value)| KeyValue::new(key, value)));
        }
        trace
    }

    /// Starts the span of one stage of the call.
    pub fn stage(&self, name: &'static str) -> Self {
        if self.span.is_some() { Self::start(name, SpanKind::Internal, self.context) } else { self.clone() }
    }

    /// Marks the span as failed.
    pub fn fail(&self, code: &'static str) {
        if let Some(span) = &self.span {
            span.lock().set_status(Status::error(code));
        }
    }

    /// True if the span is exported.
    pub fn is_recording(&self) -> bool {
        self.span.is_some()
    }

    /// The parent for work on another node.
    pub fn context(&self) -> Option<TraceContext> {
        self.context
    }

    fn start(name: &'static str, kind: SpanKind, parent: Option<TraceContext>) -> Self {
        let Some(tracer) = TRACER.get().filter(|_| !IS_STOPPED.load(Relaxed)) else {
            return Self { context: parent, span: None };
        };
        let parent = parent.map_or_else(Context::new, |parent| {
            Context::new().with_remote_span_context(SpanContext::new(
                TraceId::from_bytes(parent.trace_id),
                SpanId::from_bytes(parent.span_id),
                TraceFlags::default().with_sampled(parent.is_sampled),
                kind == SpanKind::Server,
                TraceState::NONE,
            ))
        });
        let span = tracer.span_builder(name).with_kind(kind).start_with_context(tracer, &parent);
        let ids = span.span_context();
        Self {
            context: TraceContext::new(ids.trace_id().to_bytes(), ids.span_id().to_bytes(), ids.is_sampled()),
            span: span.is_recording().then(|| Arc::new(Mutex::new(span))),
        }
    }
}
