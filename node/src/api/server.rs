//! The client port: serves all services, health and reflection over authenticated connections.

use std::io;

use alert_core::pb::{
    agreement_service_server::AgreementServiceServer, alert_service_server::AlertServiceServer,
    audit_query_service_server::AuditQueryServiceServer, audit_service_server::AuditServiceServer,
    cluster_service_server::ClusterServiceServer, exchange_service_server::ExchangeServiceServer,
    feed_service_server::FeedServiceServer, hit_service_server::HitServiceServer,
    maintenance_service_server::MaintenanceServiceServer, multiplex_service_server::MultiplexServiceServer,
    recovery_service_server::RecoveryServiceServer, rule_service_server::RuleServiceServer,
    search_service_server::SearchServiceServer, source_service_server::SourceServiceServer,
    statistics_service_server::StatisticsServiceServer, subject_access_service_server::SubjectAccessServiceServer,
    topology_service_server::TopologyServiceServer, trust_service_server::TrustServiceServer,
    upgrade_service_server::UpgradeServiceServer,
};
use futures::stream;
use tokio::sync::watch;
use tonic::{service::Routes, transport::Server};
use tonic_health::{ServingStatus, server::HealthReporter};

use super::{
    admission::{CallerKey, request_memory::RequestMemory},
    error_format::ErrorFormat,
    pipeline::unary::Api,
    request::peer::{PeerStream, peer_stream},
};
use crate::{
    limits::{
        CALL_FRAME_BYTES_MAX, CONNECTION_WINDOW_BYTES, KEEPALIVE_INTERVAL, KEEPALIVE_TIMEOUT, MESSAGE_BYTES_MAX,
        SHUTDOWN_GRACE, STREAM_WINDOW_BYTES,
    },
    ops::metric,
    seam::Listener,
};

/// Services whose health is reported by name, beside the node's own (the empty name).
const REPORTED: [&str; 2] = ["alertstore.v1.SearchService", "alertstore.v1.AlertService"];

macro_rules! services {
    ($api:ident: $($server:ident)*) => {
        Routes::default()$(
            .add_service(
                $server::new($api.clone())
                    .max_decoding_message_size(MESSAGE_BYTES_MAX)
                    .max_encoding_message_size(MESSAGE_BYTES_MAX),
            )
        )*
    };
}

/// The services that the client port and the HTTP port share.
pub(super) fn services(api: &Api) -> Routes {
    services! { api:
        AlertServiceServer SearchServiceServer FeedServiceServer HitServiceServer AgreementServiceServer
        RuleServiceServer AuditServiceServer StatisticsServiceServer TopologyServiceServer ClusterServiceServer
        SourceServiceServer MaintenanceServiceServer UpgradeServiceServer RecoveryServiceServer ExchangeServiceServer
        AuditQueryServiceServer SubjectAccessServiceServer TrustServiceServer
    }
}

/// Accepts the next connection that gets a slot.
pub(super) async fn accept(api: &Api, listener: &mut dyn Listener) -> io::Result<PeerStream> {
    loop {
        let accepted = listener.accept().await?;
        match api.connections().take(CallerKey::from(&accepted.peer.caller)) {
            Ok(permit) => return Ok(peer_stream(accepted, permit)),
            // Closed at once: the caller goes to another node.
            Err(why) => {
                metrics::counter!(metric::OVERLOADS, "class" => why.class()).increment(1);
                tracing::warn!(remote = accepted.remote_address, caller = %accepted.peer.caller, "{why}");
            }
        }
    }
}

/// Serves until `shutdown`, then lets the calls under way end, for [`SHUTDOWN_GRACE`] at most. The gRPC health service
/// follows `ready`.
pub async fn serve(
    api: Api,
    listener: Box<dyn Listener>,
    ready: watch::Receiver<bool>,
    shutdown: impl Future<Output = ()> + Send,
) -> Result<(), tonic::transport::Error> {
    let (reporter, health) = tonic_health::server::health_reporter();
    let ready_now = *ready.borrow();
    report_health(&reporter, ready_now).await;
    let following = tokio::spawn(follow_health(reporter.clone(), ready));

    let routes = services(&api);
    let multiplex = MultiplexServiceServer::new(api.clone()).max_decoding_message_size(CALL_FRAME_BYTES_MAX);
    let routes = routes.add_service(multiplex);
    let routes = routes.add_service(health).add_service(reflection_v1()).add_service(reflection_v1alpha());

    let incoming = Box::pin(stream::unfold((api.clone(), listener), |(api, mut listener)| async {
        let accepted = accept(&api, &mut *listener).await;
        Some((accepted, (api, listener)))
    }));
    let stopping = api.stopping().clone();
    let stop = async {
        shutdown.await;
        api.stop();
        report_health(&reporter, false).await;
    };
    // The multiplexed stream never ends, so it must not take the slot of a call.
    let streams_max = api.options().calls_per_connection_max.saturating_add(1);
    let serving = Server::builder()
        .max_concurrent_streams(streams_max)
        // Whoever gives up all its calls at once is no attacker.
        .http2_max_pending_accept_reset_streams(Some(streams_max as usize))
        .initial_connection_window_size(CONNECTION_WINDOW_BYTES)
        .initial_stream_window_size(STREAM_WINDOW_BYTES)
        .http2_keepalive_interval(Some(KEEPALIVE_INTERVAL))
        .http2_keepalive_timeout(Some(KEEPALIVE_TIMEOUT))
        .serve_with_incoming_shutdown(ErrorFormat(RequestMemory(api.clone(), routes.prepare())), incoming, stop);
    let grace = async {
        stopping.cancelled().await;
        tokio::time::sleep(SHUTDOWN_GRACE).await;
    };
    let result = tokio::select! {
        biased;
        result = serving => result,
        () = grace => Ok(()),
    };
    following.abort();
    result
}

/// Keeps the health service in step with `ready`.
async fn follow_health(reporter: HealthReporter, mut ready: watch::Receiver<bool>) {
    loop {
        let now = *ready.borrow_and_update();
        report_health(&reporter, now).await;
        if ready.changed().await.is_err() {
            report_health(&reporter, false).await;
            return;
        }
    }
}

async fn report_health(reporter: &HealthReporter, ready: bool) {
    let status = if ready { ServingStatus::Serving } else { ServingStatus::NotServing };
    for service in REPORTED.into_iter().chain([""]) {
        reporter.set_service_status(service, status).await;
    }
}

fn reflection() -> tonic_reflection::server::Builder<'static> {
    tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(alert_proto::DESCRIPTOR_SET)
        .register_encoded_file_descriptor_set(alert_proto::status::DESCRIPTOR_SET)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
}

const DESCRIPTORS_DECODE: &str = "the descriptor sets were made by the build and decode";

fn reflection_v1()
-> tonic_reflection::server::v1::ServerReflectionServer<impl tonic_reflection::server::v1::ServerReflection> {
    reflection().build_v1().expect(DESCRIPTORS_DECODE)
}

fn reflection_v1alpha()
-> tonic_reflection::server::v1alpha::ServerReflectionServer<impl tonic_reflection::server::v1alpha::ServerReflection> {
    reflection().build_v1alpha().expect(DESCRIPTORS_DECODE)
}
