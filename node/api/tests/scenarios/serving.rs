//! The client port: health, reflection, connection slots and shutdown.

use std::time::Duration;

use alert_api::ApiOptions;
use alert_core::pb;
use alert_runtime::limits::CALLER_CONNECTIONS_MIN;
use tonic::Code;
use tonic_health::pb::{HealthCheckRequest, health_check_response::ServingStatus, health_client::HealthClient};
use tonic_reflection::pb::v1::{
    ServerReflectionRequest, server_reflection_client::ServerReflectionClient,
    server_reflection_request::MessageRequest, server_reflection_response::MessageResponse,
};

use super::{World, context, nca, partner};

#[tokio::test]
async fn health_follows_what_the_store_says_of_itself() {
    let world = World::new();
    let mut health = HealthClient::new(world.channel(nca()).await);
    let request = HealthCheckRequest { service: "alertstore.v1.SearchService".into() };
    assert_eq!(health.check(request.clone()).await.unwrap().into_inner().status(), ServingStatus::Serving);
    let mut watch = health.watch(request).await.unwrap().into_inner();
    assert_eq!(watch.message().await.unwrap().unwrap().status(), ServingStatus::Serving);
    world.store.ready.send_replace(false);
    assert_eq!(watch.message().await.unwrap().unwrap().status(), ServingStatus::NotServing);
    world.store.ready.send_replace(true);
    assert_eq!(watch.message().await.unwrap().unwrap().status(), ServingStatus::Serving);
}

#[tokio::test]
async fn reflection_names_the_services() {
    let world = World::new();
    let mut reflection = ServerReflectionClient::new(world.channel(nca()).await);
    let message_request = Some(MessageRequest::ListServices(String::new()));
    let request = ServerReflectionRequest { host: String::new(), message_request };
    let mut answers = reflection.server_reflection_info(tokio_stream::iter([request])).await.unwrap().into_inner();
    let answer = answers.message().await.unwrap().unwrap().message_response.unwrap();
    let MessageResponse::ListServicesResponse(services) = answer else { panic!("no list of services") };
    let names: Vec<_> = services.service.into_iter().map(|service| service.name).collect();
    for service in ["alertstore.v1.AlertService", "alertstore.v1.ClusterService", "grpc.health.v1.Health"] {
        assert!(names.contains(&service.to_owned()), "{names:?}");
    }
}

#[tokio::test]
async fn a_stopping_node_ends_its_watches() {
    let world = World::new();
    let mut feed = pb::feed_service_client::FeedServiceClient::new(world.channel(nca()).await);
    let request = pb::WatchRequest { context: context(), ..Default::default() };
    let mut watch = feed.watch(request).await.unwrap().into_inner();
    world.api.stop();
    let status = loop {
        // How far it is it may have said before.
        match watch.message().await {
            Ok(said) => assert!(said.is_some()),
            Err(status) => break status,
        }
    };
    assert_eq!((status.code(), alert_api::detail_of(&status).unwrap().code.as_str()), (Code::Unavailable, "STOPPING"));
}

#[tokio::test]
async fn a_caller_that_opens_one_connection_after_the_other_keeps_nobody_out() {
    let world = World::with(ApiOptions { connections_max: CALLER_CONNECTIONS_MIN + 8, ..ApiOptions::default() });
    let mut held = Vec::new();
    while let Some(connection) = world.idle_connection(nca()).await {
        held.push(connection);
    }
    assert_eq!(held.len(), CALLER_CONNECTIONS_MIN);
    world.idle_connection(partner()).await.expect("a place for who has none");
    held.pop();
    // The node hears of it over the connection.
    for _ in 0..1000 {
        if world.idle_connection(nca()).await.is_some() {
            return;
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    panic!("the connection that ended keeps its place");
}
