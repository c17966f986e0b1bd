//! Exports spans by OTLP over HTTP. The exporter has its own thread and a bounded queue, so a slow or absent collector
//! loses spans and never delays a call.

use std::{str::FromStr, time::Duration};

use alert_cluster_config::{build_info, node::NodeSection};
use http::Uri;
use opentelemetry::{KeyValue, global::BoxedTracer, trace::TracerProvider};
use opentelemetry_otlp::{SpanExporter, WithExportConfig};
use opentelemetry_sdk::{Resource, trace::SdkTracerProvider};

use super::trace::TRACER;

/// How long a stopping node waits for the collector.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);

/// The URL that receives spans. Without a path it gets the standard one, `/v1/traces`.
#[derive(Debug, Clone)]
pub struct Endpoint(String);

impl FromStr for Endpoint {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let url = text.parse::<Uri>().ok().filter(|url| matches!(url.scheme_str(), Some("http" | "https")));
        let url = url.ok_or("give the URL of an OTLP/HTTP collector, such as http://127.0.0.1:4318")?;
        let is_base = url.path() == "/" && url.query().is_none();
        Ok(Self(if is_base { format!("{url}v1/traces") } else { url.to_string() }))
    }
}

/// Sends the queued spans when it is dropped.
pub struct Exporter(SdkTracerProvider);

impl Exporter {
    /// Starts the export for this process. Call it outside the async runtime.
    pub fn start(endpoint: &Endpoint, node: &NodeSection) -> Result<Self, String> {
        // reqwest uses the process's default provider. An error means that it is already installed.
        let _ = tokio_rustls::rustls::crypto::ring::default_provider().install_default();
        let exporter = SpanExporter::builder().with_http().with_endpoint(&endpoint.0).build();
        let exporter = exporter.map_err(|error| format!("failed to start the OTLP exporter: {error}"))?;
        let resource = Resource::builder().with_service_name("alertd").with_attributes([
            KeyValue::new("service.namespace", node.cluster_id.clone()),
            KeyValue::new("service.instance.id", node.name.clone()),
            KeyValue::new("service.version", build_info::VERSION),
        ]);
        let provider =
            SdkTracerProvider::builder().with_resource(resource.build()).with_batch_exporter(exporter).build();
        TRACER.get_or_init(|| BoxedTracer::new(Box::new(provider.tracer("alertd"))));
        tracing::info!("exporting spans by OTLP");
        Ok(Self(provider))
    }
}

impl Drop for Exporter {
    fn drop(&mut self) {
        if let Err(error) = self.0.shutdown_with_timeout(FLUSH_TIMEOUT) {
            tracing::warn!(%error, "failed to export the last spans");
        }
    }
}
