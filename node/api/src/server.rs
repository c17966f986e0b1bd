//! The client port: serves all services, health and reflection over authenticated connections.

use std::io;

use alert_core::pb::{
    access_service_server::AccessServiceServer, agreement_service_server::AgreementServiceServer,
    alert_service_server::AlertServiceServer, audit_lookup_service_server::AuditLookupServiceServer,
    audit_query_service_server::AuditQueryServiceServer, audit_service_server::AuditServiceServer,
    change_service_server::ChangeServiceServer, cluster_service_server::ClusterServiceServer,
    decision_service_server::DecisionServiceServer, exchange_service_server::ExchangeServiceServer,
    feed_service_server::FeedServiceServer, follow_service_server::FollowServiceServer,
    hit_service_server::HitServiceServer, inbox_service_server::InboxServiceServer,
    maintenance_service_server::MaintenanceServiceServer, multiplex_service_server::MultiplexServiceServer,
    quota_service_server::QuotaServiceServer, recovery_service_server::RecoveryServiceServer,
    rule_service_server::RuleServiceServer, search_service_server::SearchServiceServer,
    sharing_service_server::SharingServiceServer, shutdown_service_server::ShutdownServiceServer,
    source_gap_service_server::SourceGapServiceServer, source_service_server::SourceServiceServer,
    statistics_service_server::StatisticsServiceServer, subject_access_service_server::SubjectAccessServiceServer,
    topology_service_server::TopologyServiceServer, trust_service_server::TrustServiceServer,
    upgrade_service_server::UpgradeServiceServer,
};
use alert_runtime::{
    limits::{CALL_FRAME_BYTES_MAX, MESSAGE_BYTES_MAX},
    seam::Listener,
};
use tokio::sync::watch;
use tonic::service::Routes;
use tonic_health::{ServingStatus, server::HealthReporter};

use super::{
    admission::request_memory::RequestMemory,
    error_format::ErrorFormat,
    pipeline::unary::Api,
    port::{self, Protocol},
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

fn services(api: &Api) -> Routes {
    services! { api:
        AlertServiceServer SearchServiceServer FeedServiceServer HitServiceServer AgreementServiceServer
        RuleServiceServer AuditServiceServer StatisticsServiceServer TopologyServiceServer ClusterServiceServer
        ChangeServiceServer
        SourceGapServiceServer QuotaServiceServer FollowServiceServer DecisionServiceServer InboxServiceServer
        SharingServiceServer
        SourceServiceServer MaintenanceServiceServer UpgradeServiceServer RecoveryServiceServer ExchangeServiceServer
        AuditLookupServiceServer AccessServiceServer
        AuditQueryServiceServer SubjectAccessServiceServer TrustServiceServer ShutdownServiceServer
    }
}

/// Serves until `shutdown`, then lets the calls under way end, for a limited time. The gRPC health service
/// follows `ready`.
pub async fn serve(
    api: Api,
    listener: Box<dyn Listener>,
    ready: watch::Receiver<bool>,
    shutdown: impl Future<Output = ()> + Send,
) -> io::Result<()> {
    let (reporter, health) = tonic_health::server::health_reporter();
    let ready_now = *ready.borrow();
    report_health(&reporter, ready_now).await;

    let routes = services(&api);
    let multiplex = MultiplexServiceServer::new(api.clone()).max_decoding_message_size(CALL_FRAME_BYTES_MAX);
    let routes = routes.add_service(multiplex);
    let routes = routes
        .add_service(health)
        .add_service(reflection().build_v1().expect(DESCRIPTORS_DECODE))
        .add_service(reflection().build_v1alpha().expect(DESCRIPTORS_DECODE));

    let service = ErrorFormat(RequestMemory(api.clone(), routes.prepare()));
    let stop = async {
        tokio::select! {
            biased;
            _ = api.stopping().run_until_cancelled(shutdown) => api.stop(),
            () = follow_health(reporter.clone(), ready) => {}
        }
        report_health(&reporter, false).await;
        Ok(())
    };
    tokio::try_join!(port::serve(&api, listener, Protocol::Grpc, |_| service.clone()), stop).map(drop)
}

/// Keeps the health service in step with `ready`.
async fn follow_health(reporter: HealthReporter, mut ready: watch::Receiver<bool>) {
    loop {
        let now = *ready.borrow_and_update();
        report_health(&reporter, now).await;
        if ready.changed().await.is_err() {
            report_health(&reporter, false).await;
            return std::future::pending().await;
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
