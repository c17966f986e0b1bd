//! The client port: serves all services, health and reflection over authenticated connections.

use std::{io, sync::LazyLock};

use alert_core::pb::multiplex_service_server::MultiplexServiceServer;
use alert_runtime::{backend::BoxFuture, health::Readiness, limits::CALL_FRAME_BYTES_MAX, seam::Listener};
use tokio::sync::watch;
use tonic::service::Routes;
use tonic_health::{ServingStatus, server::HealthReporter};

use super::{direct_search::DirectSearch, grpc::Methods, port, port::Protocol, request_memory::RequestMemory};
use crate::pipeline::api::Api;

/// Services whose health is reported by name, beside the node's own (the empty name).
const REPORTED: [&str; 2] = ["alertstore.v1.SearchService", "alertstore.v1.AlertService"];

/// Serves until `shutdown`, then lets the calls under way end, for a limited time. The gRPC health service
/// follows `ready`.
pub async fn serve(
    api: Api,
    listener: Box<dyn Listener>,
    ready: watch::Receiver<bool>,
    shutdown: impl Future<Output = ()> + Send,
) -> io::Result<()> {
    boxed(api, listener, ready, Box::pin(shutdown)).await
}

/// The crate that polls an unboxed future compiles it, and all that it calls.
fn boxed<'a>(
    api: Api,
    listener: Box<dyn Listener>,
    ready: watch::Receiver<bool>,
    shutdown: BoxFuture<'a, ()>,
) -> BoxFuture<'a, io::Result<()>> {
    Box::pin(run(api, listener, ready, shutdown))
}

async fn run(
    api: Api,
    listener: Box<dyn Listener>,
    ready: watch::Receiver<bool>,
    shutdown: BoxFuture<'_, ()>,
) -> io::Result<()> {
    let (reporter, health) = tonic_health::server::health_reporter();
    let ready_now = *ready.borrow();
    report_health(&reporter, ready_now).await;
    let readiness = api.health().readiness();
    let readiness_now = *readiness.borrow();
    report_readiness(&reporter, readiness_now).await;

    let multiplex = MultiplexServiceServer::new(api.clone()).max_decoding_message_size(CALL_FRAME_BYTES_MAX);
    let others = REFLECTION.clone().add_service(multiplex).add_service(health);

    let methods = Methods { api: api.clone(), others: others.prepare() };
    let service = DirectSearch(api.clone(), RequestMemory(api.clone(), methods));
    let stop = async {
        tokio::select! {
            biased;
            _ = api.stopping().run_until_cancelled(shutdown) => api.stop(),
            () = follow_health(reporter.clone(), ready) => {}
            () = follow_readiness(&reporter, readiness) => {}
        }
        report_readiness(&reporter, Readiness::Unable).await;
        report_health(&reporter, false).await;
        Ok(())
    };
    tokio::try_join!(port::serve(&api, listener, Protocol::Grpc, service), stop).map(drop)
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

async fn follow_readiness(reporter: &HealthReporter, mut readiness: watch::Receiver<Readiness>) {
    loop {
        let now = *readiness.borrow_and_update();
        report_readiness(reporter, now).await;
        readiness.changed().await.expect("the services hold the sender");
    }
}

/// The health names `fresh` and `stale` are `/readyz?accept=`.
async fn report_readiness(reporter: &HealthReporter, readiness: Readiness) {
    for least in [Readiness::Fresh, Readiness::Stale] {
        let status = if readiness >= least { ServingStatus::Serving } else { ServingStatus::NotServing };
        reporter.set_service_status(least.name(), status).await;
    }
}

async fn report_health(reporter: &HealthReporter, ready: bool) {
    let status = if ready { ServingStatus::Serving } else { ServingStatus::NotServing };
    for service in REPORTED.into_iter().chain([""]) {
        reporter.set_service_status(service, status).await;
    }
}

/// Built once, because it takes 10 ms, and tests start thousands of ports.
static REFLECTION: LazyLock<Routes> = LazyLock::new(|| {
    Routes::new(reflection().build_v1().expect(DESCRIPTORS_DECODE))
        .add_service(reflection().build_v1alpha().expect(DESCRIPTORS_DECODE))
});

fn reflection() -> tonic_reflection::server::Builder<'static> {
    tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(alert_proto::DESCRIPTOR_SET)
        .register_encoded_file_descriptor_set(alert_proto::status::DESCRIPTOR_SET)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
}

const DESCRIPTORS_DECODE: &str = "the descriptor sets were made by the build and decode";
