//! Administrative calls.

use std::time::Duration;

use alert_api::detail_of;
use alert_core::{
    alert::Role,
    pb::{self, cluster_service_client::ClusterServiceClient},
};
use tonic::Request;

use super::{World, caller, context};

#[tokio::test(start_paused = true)]
async fn an_action_whose_audit_record_hangs_may_have_been_done() {
    let world = World::new();
    *world.audit.hangs.lock() = true;
    let mut cluster = ClusterServiceClient::new(world.channel(caller(Role::Operator, "ops")).await);
    let mut init = Request::new(pb::InitRequest { context: context() });
    init.set_timeout(Duration::from_millis(300));
    let detail = detail_of(&cluster.init(init).await.unwrap_err()).unwrap();
    assert_eq!((detail.code.as_str(), detail.maybe_applied), ("DEADLINE_EXCEEDED", true));
}
