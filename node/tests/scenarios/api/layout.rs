//! The layout, the settings in it, and maintenance leases.

use std::time::Duration;

use alert_core::pb;
use alert_runtime::backend::AdminBackend;
use tokio::time::sleep;

use super::{change, cluster::call, context, nca, procedures::Operator, refusal, refusal_code, search};
use crate::raft::world::soon;

const SECOND: Duration = Duration::from_secs(1);

fn lease(site: &str, node: &str) -> pb::DrainSiteRequest {
    pb::DrainSiteRequest {
        site: site.into(),
        node: node.into(),
        reason: "new racks".into(),
        duration_s: 60,
        ..Default::default()
    }
}

#[tokio::test(start_paused = true)]
async fn a_drained_survivor_admits_the_others_with_the_roles_of_the_planned_switch() {
    let mut it = Operator::start(1).await;
    it.drain(pb::DrainSiteRequest { duration_s: 0, ..lease("lon", "") }).await.unwrap();
    it.switch(4, 2).await;
    it.settle().await;
    for id in 2..=4 {
        it.lose_disk(id).await;
    }
    it.world.recover(1).await;
    it.world.start(1).await;
    let missing = it.check("layout").await;
    assert!(missing.contains("node-4 is missing") && missing.contains("'alertctl cluster remove node-2'"), "{missing}");
    for id in 2..=4 {
        it.world.start(id).await;
    }
    it.settle().await;
    assert!(it.check("drain").await.contains("lon is in maintenance"));
}

#[tokio::test(start_paused = true)]
async fn a_node_that_only_its_own_files_describe_as_a_voter_is_reported_and_a_lost_disk_changes_no_role() {
    let mut it = Operator::start(2).await;
    it.world.sites.insert(5, "edi");
    it.intended.insert(5, true);
    it.generate();
    for _ in 0..2 {
        it.world.start(5).await;
        for _ in 0..60 {
            sleep(SECOND / 4).await;
            it.world.supervise().await;
        }
        assert!(it.check("layout").await.starts_with("node-5 has joined as a read replica"));
        it.lose_disk(5).await;
    }
    it.world.start(5).await;
    assert_eq!(it.apply(it.description()).await[0], "make node-5 a voter");
    it.settle().await;
}

#[tokio::test(start_paused = true)]
async fn the_leader_names_a_machine_that_it_refuses_and_the_reason() {
    let mut it = Operator::start(3).await;
    let leader = it.world.leader().await;
    let [lost, stopped] = [leader % 3 + 1, (leader + 1) % 3 + 1];
    it.world.pipes.cut(leader, stopped);
    it.world.pipes.cut(lost, stopped);
    it.lose_disk(4).await;
    it.world.health(lost).pin(alert_runtime::health::Condition::FilesExhausted);
    sleep(SECOND).await;
    it.world.start(4).await;
    sleep(3 * SECOND).await;
    assert_eq!(it.check("layout").await, "node-4 waits to join: only 1 of 3 voters are healthy");
}

#[tokio::test(start_paused = true)]
async fn a_lease_on_voters_excludes_any_other_until_it_ends() {
    let mut it = Operator::start(4).await;
    let may_stop = async |it: &Operator, id| it.world.admin(3).may_stop(id).await.unwrap().reason;
    let holder = it.drain(lease("", "node-1")).await.unwrap().into_inner().leases.remove(0).holder;
    let refused = refusal(it.drain(lease("man", "")).await).2;
    assert!(
        refused.starts_with("node-1 is in maintenance from") && refused.contains(&format!("by {holder}: new racks"))
    );
    let colleague = change(900).map(|it| pb::CallContext { officer_ref: "colleague".into(), ..it });
    assert_eq!(
        refusal_code(it.drain(pb::DrainSiteRequest { context: colleague, ..lease("", "node-1") }).await),
        "ADMIN_REFUSED"
    );
    assert_eq!(it.drain(lease("", "node-4")).await.unwrap().into_inner().leases.len(), 2, "a read replica has no vote");
    assert!(may_stop(&it, 2).await.ends_with("node 1 is in maintenance") && may_stop(&it, 1).await.is_empty());
    sleep(4 * SECOND).await;
    let leader = it.world.leader().await;
    let refused = it.world.admin(leader).demote(5 - leader, soon(5)).await.unwrap_err().to_string();
    assert!(refused.ends_with("'alertctl cluster undrain node-1'"), "{refused}");
    it.world.kill(1).await;
    assert_eq!(it.world.admin(2).status().await.unwrap().leases[0].reason, "new racks");
    it.world.start(1).await;
    sleep(60 * SECOND).await;
    assert_eq!((may_stop(&it, 2).await, it.check("drain").await), Default::default());
    it.drain(lease("man", "")).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn applied_limits_need_no_restart_outlast_one_and_may_differ_on_a_node() {
    let mut it = Operator::start(5).await;
    let limits = |calls: &str| {
        ["limits.caller_calls_per_s", "limits.caller_burst_calls"].map(|it| (it.into(), calls.into())).into()
    };
    let mut layout = pb::Layout { settings: limits("2"), ..it.description() };
    layout.machines[3].settings = limits("4");
    let changes = it.apply(layout.clone()).await;
    assert_eq!(
        changes[1..3],
        ["set limits.caller_calls_per_s to 2; it is 2000", "set limits.caller_burst_calls on node-4 to 4"]
    );
    assert_eq!(it.apply(layout.clone()).await, [""; 0]);
    sleep(SECOND).await;
    it.world.kill(3).await;
    it.world.start(3).await;
    it.settle().await;
    for (id, expected) in [(1, 2), (3, 2), (4, 4)] {
        let api = it.world.api(id);
        let calls = futures::future::join_all((0..9).map(|_| api.call(call(nca(), search(context()))))).await;
        assert_eq!(calls.iter().flatten().count(), expected, "node {id}");
    }

    let admin = it.world.admin(it.world.leader().await);
    let stale = admin.apply_layout(it.description(), Some(changes), soon(5)).await.unwrap_err();
    assert!(stale.to_string().contains("has changed since the preview"));
    let invalid: [fn(&mut pb::Layout); 5] = [
        |it| it.cluster_id = "other".into(),
        |it| it.machines.retain(|it| !it.votes),
        |it| it.machines[1].raft_address = it.machines[0].raft_address.clone(),
        |it| it.machines[0].name = "renamed".into(),
        |it| it.machines[0].settings = [("policy.local_without_quorum".into(), "true".into())].into(),
    ];
    for change in invalid {
        let mut layout = layout.clone();
        change(&mut layout);
        assert!(admin.apply_layout(layout, None, soon(5)).await.is_err());
    }
}
