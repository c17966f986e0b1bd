//! Exports spans by OTLP over HTTP. The exporter has its own thread and a bounded queue, so a slow or absent collector
//! loses spans and never delays a call.

use std::{env, ffi::OsString, str::FromStr, time::Duration};

use alert_cluster_config::{build_info, node::NodeSection};
use opentelemetry::{KeyValue, global::BoxedTracer, trace::TracerProvider};
use opentelemetry_otlp::{SpanExporter, WithExportConfig, WithHttpConfig};
use opentelemetry_sdk::{Resource, trace::SdkTracerProvider};
use reqwest::{Url, blocking::Client};

use super::{
    https::{install_tls_provider, read_cas},
    trace::TRACER,
};

/// How long a stopping node waits for the collector.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);
/// The default of the OTLP specification.
const EXPORT_TIMEOUT: Duration = Duration::from_secs(10);
const CA_VARIABLE: &str = "OTEL_EXPORTER_OTLP_CERTIFICATE";

/// The URL that receives spans. Without a path it gets the standard one, `/v1/traces`. Empty means no export.
#[derive(Debug, Clone)]
pub struct Endpoint(String);

impl FromStr for Endpoint {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if text.is_empty() {
            return Ok(Self(String::new()));
        }
        let url = text.parse::<Url>().ok().filter(|url| matches!(url.scheme(), "http" | "https"));
        let url = url.ok_or("give the URL of an OTLP/HTTP collector, such as http://127.0.0.1:4318")?;
        let is_base = url.path() == "/" && url.query().is_none();
        Ok(Self(if is_base { format!("{url}v1/traces") } else { url.to_string() }))
    }
}

impl Endpoint {
    pub fn is_set(&self) -> bool {
        !self.0.is_empty()
    }

    /// Trusts the CAs in `ca_file`, or else the system's. Plain HTTP needs neither.
    fn client(&self, ca_file: Option<OsString>) -> Result<Client, String> {
        let mut builder = Client::builder().timeout(EXPORT_TIMEOUT);
        if self.0.starts_with("http:") {
            builder = builder.tls_certs_only([]);
        } else if let Some(path) = ca_file.filter(|path| !path.is_empty()) {
            let cas = read_cas(path.as_ref()).map_err(|error| format!("{CA_VARIABLE}: {error}"))?;
            builder = builder.tls_certs_only(cas);
        }
        builder.build().map_err(|error| {
            format!(
                "failed to set up TLS for the OTLP collector ({error}); install CA certificates or set {CA_VARIABLE}"
            )
        })
    }
}

/// Sends the queued spans when it is dropped.
pub struct Exporter(SdkTracerProvider);

impl Exporter {
    /// Starts the export for this process. Call it outside the async runtime.
    pub fn start(endpoint: &Endpoint, node: &NodeSection) -> Result<Self, String> {
        install_tls_provider();
        let client = endpoint.client(env::var_os(CA_VARIABLE))?;
        let exporter = SpanExporter::builder().with_http().with_http_client(client).with_endpoint(&endpoint.0).build();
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_are_checked_before_the_export_starts() {
        assert!(!"".parse::<Endpoint>().unwrap().is_set());
        assert!("http://127.0.0.1:99999".parse::<Endpoint>().is_err());
        let endpoint: Endpoint = "https://127.0.0.1:4318".parse().unwrap();
        assert!(endpoint.client(Some("/dev/null".into())).unwrap_err().ends_with("holds no PEM certificate"));
    }
}
