//! A cluster is initialised, grows, shrinks, and rejects nodes that do not belong to it.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use alert_core::{
    pb::{
        raft_service_client::RaftServiceClient,
        {self},
    },
    state::{is_founded, read_audit_anchors},
};
use alert_raft::{
    limits::RAFT_MESSAGE_BYTES_MAX,
    transport::{channel::Channel, wire::WIRE_VERSION},
};
use alert_runtime::{
    backend::{AdminBackend, AdminError, AuditEntry, AuditSink, Level, Store},
    health::Condition,
    seam::{Lane, PeerTarget},
};
use alert_storage::types::{Membership, NodeId, Payload};
use tokio::{task::AbortHandle, time::sleep};
use tonic::Code;

use super::world::{World, soon};

fn refusal(error: AdminError) -> String {
    match error {
        AdminError::Refused(reason) => reason,
        other => panic!("refused, not {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn a_cluster_is_formed_once_and_forming_it_again_does_nothing() {
    let mut world = World::of(1).await;
    world.write(1, 7, 1).await.unwrap().unwrap();
    let again = world.admin(1).init(soon(5)).await.unwrap();
    assert!(!again.formed_now);
    assert_eq!(again.cluster_id, "test");
    world.kill(1).await;
    world.start(1).await;
    assert!(!world.admin(1).init(soon(5)).await.unwrap().formed_now);
    assert_eq!(world.leader().await, 1);
    // It serves once a quorum, here itself, has confirmed its state.
    world.node(1).ready().wait_for(|ready| *ready).await.unwrap();
    assert_eq!(world.read(1, Level::Linearizable, 7).await, Ok(Some(1)));
}

#[tokio::test(start_paused = true)]
async fn three_nodes_form_a_cluster_and_each_serves_what_was_acknowledged() {
    let world = World::of(3).await;
    for value in 1..=20 {
        world.write(1, 7, value).await.unwrap().unwrap();
        for id in 1..=3 {
            assert_eq!(world.read(id, Level::Linearizable, 7).await, Ok(Some(value)), "node {id}");
        }
    }
    let status = world.admin(2).status().await.unwrap();
    assert_eq!((status.leader_id, status.role.as_str(), status.members.len()), (1, "follower", 3));
    assert!(status.members.iter().all(|member| member.kind == "voter"));
    let hashes: Vec<_> = futures::future::join_all((1..=3).map(|id| {
        let admin = world.admin(id);
        async move { admin.status().await.unwrap().state_hash }
    }))
    .await;
    assert!(hashes.windows(2).all(|pair| pair[0] == pair[1]), "{hashes:?}");
}

#[tokio::test(start_paused = true)]
async fn a_learner_joins_by_snapshot_once_the_log_is_cut() {
    let mut world = World::new();
    world.log.keep_entries = 0;
    world.log.keep_bytes = 0;
    world.log.snapshot_after_bytes = 1 << 40;
    world.start(1).await;
    world.admin(1).init(soon(10)).await.unwrap();
    for value in 1..=1500 {
        world.write(1, value % 10, value).await.unwrap().unwrap();
    }
    let built = world.admin(1).trigger_snapshot(soon(10)).await.unwrap();
    assert!(built.snapshot_index >= 1500);
    world.until_status(1, "the log is cut", |status| status.purged_index >= 1500).await;
    world.start(2).await;
    world.join(1, 2).await.unwrap();
    world.admin(1).promote(2, soon(60)).await.unwrap();
    let status = world.admin(2).status().await.unwrap();
    assert!(status.snapshot_index >= 1500, "{status:?}");
    assert_eq!(world.read(2, Level::Linearizable, 9).await, Ok(Some(1499)));
    world.write(1, 9, 2000).await.unwrap().unwrap();
    assert_eq!(world.read(2, Level::Linearizable, 9).await, Ok(Some(2000)));
    // What came by snapshot survives a restart.
    world.kill(2).await;
    world.start(2).await;
    world.until_ready(2).await;
    assert_eq!(world.read(2, Level::Linearizable, 9).await, Ok(Some(2000)));
}

#[tokio::test(start_paused = true)]
async fn a_wiped_node_is_refused_under_its_old_id_and_cannot_vote() {
    let mut world = World::of(3).await;
    world.write(1, 7, 1).await.unwrap().unwrap();
    world.kill(3).await;
    world.wipe(3);
    world.start(3).await;
    sleep(Duration::from_secs(3)).await;
    let status = world.admin(1).status().await.unwrap();
    let check = status.checks.iter().find(|check| check.name == "node 3").unwrap();
    assert!(!check.ok && check.detail.contains("wiped or replaced"), "{check:?}");
    // With node 2 gone as well, the wiped one makes no quorum, and no leader.
    world.kill(2).await;
    assert!(world.write(1, 7, 2).await.is_err());
    world.kill(1).await;
    world.start(1).await;
    sleep(Duration::from_secs(10)).await;
    assert!(!world.node(1).ready().borrow().to_owned());
    // The rightful node 2 does.
    world.start(2).await;
    world.leader().await;
    world.until_ready(1).await;
    assert_eq!(world.read(1, Level::Linearizable, 7).await.map(|value| value.is_some()), Ok(true));
}

#[tokio::test(start_paused = true)]
async fn a_node_that_lost_its_disk_forms_no_second_cluster() {
    let mut world = World::of(3).await;
    world.kill(1).await;
    world.wipe(1);
    world.start(1).await;
    let refused = refusal(world.admin(1).init(soon(10)).await.unwrap_err());
    assert!(refused.contains("its disk was wiped or replaced"), "{refused}");
    assert!(world.admin(1).status().await.unwrap().members.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_cluster_is_set_up_anew_under_the_same_ids_once_the_old_members_are_gone() {
    let mut world = World::of(3).await;
    for id in 1..=3 {
        world.kill(id).await;
        world.wipe(id);
        world.start(id).await;
        if id == 1 {
            world
                .until("an old member has called it", |world| world.health(1).reason(Condition::UnknownDisk).is_some())
                .await;
        }
    }
    world.until("no old member calls any more", |world| world.health(1).reason(Condition::UnknownDisk).is_none()).await;
    assert!(world.admin(1).init(soon(10)).await.unwrap().formed_now);
}

#[tokio::test(start_paused = true)]
async fn empty_initial_members_form_no_cluster_until_the_member_that_lists_them_is_gone() {
    let mut world = World::of(1).await;
    world.kill(1).await;
    world.initial_members = vec!["node-2:1".into(), "node-3:1".into()];
    for id in 1..=3 {
        world.start(id).await;
    }
    sleep(Duration::from_secs(20)).await;
    let reason = world.admin(2).report().await.cannot_form_because;
    assert!(reason.contains("a member of an existing cluster lists it"), "{reason}");
    world.kill(1).await;
    world.until_status(3, "they form a cluster", |status| status.members.len() == 2).await;
}

#[tokio::test(start_paused = true)]
async fn a_node_reports_its_last_term_and_is_unfit_to_lead_without_its_audit_log() {
    let world = World::of(1).await;
    let (admin, health) = (world.admin(1), world.health(1));
    world.until("it is ready", |_| health.ready().0).await;
    let report = admin.report().await;
    assert!(report.fit_to_lead);
    assert_eq!(report.last_log_term, admin.status().await.unwrap().term);
    health.raise(Condition::DiskLow, "the audit disk is nearly full");
    assert!(!admin.report().await.fit_to_lead);
    health.clear(Condition::DiskLow);
    health.raise(Condition::AuditUnwritable, "no space left on device");
    assert!(!admin.report().await.fit_to_lead);
}

#[tokio::test(start_paused = true)]
async fn an_id_is_never_used_twice_and_a_node_joins_empty() {
    let mut world = World::of(3).await;
    world.admin(1).remove(3, soon(10)).await.unwrap();
    world.kill(3).await;
    // The same node again, and an empty one under its id.
    world.start(3).await;
    assert!(refusal(world.join(1, 3).await.unwrap_err()).contains("never reused"));
    world.kill(3).await;
    world.wipe(3);
    world.start(3).await;
    assert!(refusal(world.join(1, 3).await.unwrap_err()).contains("never reused"));
    // A node that holds another cluster's data.
    world.start(4).await;
    world.admin(4).init(soon(10)).await.unwrap();
    assert!(
        refusal(world.join(1, 4).await.unwrap_err())
            .contains("already holds cluster data; a node must join with empty")
    );
    // A member, once more.
    assert!(refusal(world.join(1, 2).await.unwrap_err()).contains("already"));
    world.start(5).await;
    world.join(1, 5).await.unwrap();
    let members = world.admin(1).status().await.unwrap().members;
    assert_eq!(members.iter().map(|member| member.node_id).collect::<Vec<_>>(), [1, 2, 5]);
}

#[tokio::test(start_paused = true)]
async fn a_removed_node_is_refused_by_those_that_stay() {
    let mut world = World::of(3).await;
    world.admin(1).remove(3, soon(10)).await.unwrap();
    // Restarted, it still believes itself a member, and asks for votes.
    world.kill(3).await;
    world.start(3).await;
    world
        .until_status(3, "it hears why", |status| {
            status.checks.iter().any(|check| check.name == "node 1" && check.detail.contains("was removed"))
        })
        .await;
    let term = world.admin(1).status().await.unwrap().term;
    sleep(Duration::from_secs(10)).await;
    assert!(world.node(3).read(alert_runtime::backend::Level::Local, soon(1)).await.is_err(), "no erasure reaches it");
    assert_eq!(world.admin(1).status().await.unwrap().term, term, "nobody was disturbed");
    assert!(!*world.node(3).ready().borrow());
    world.write(1, 7, 1).await.unwrap().unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_cluster_has_its_rules_in_the_log_before_it_counts_as_formed() {
    let mut world = World::new();
    world.form().await;
    let handle = world.node(1).read(Level::Local, soon(1)).await.unwrap();
    assert!(is_founded(&*handle.view).unwrap());
    let status = world.admin(1).status().await.unwrap();
    world.start(2).await;
    world.join(1, 2).await.unwrap();
    world.until_ready(2).await;
    let there = world.node(2).read(Level::Linearizable, soon(5)).await.unwrap();
    assert!(is_founded(&*there.view).unwrap());
    // A leader that finds rules proposes none.
    world.kill(1).await;
    world.start(1).await;
    world.until_ready(1).await;
    sleep(Duration::from_secs(2)).await;
    assert_eq!(world.admin(1).status().await.unwrap().revision, status.revision);
}

#[tokio::test(start_paused = true)]
async fn the_head_of_every_node_s_audit_log_is_anchored_and_checked_on_each() {
    let world = World::of(3).await;
    for id in 1..=3 {
        let entry = AuditEntry {
            search_id: alert_test_support::proposals::alert_id(id as _),
            at_ms: 1,
            caller: super::world::caller(),
            certificate_serial: String::new(),
            context: Default::default(),
            operation: "search",
            asked: Vec::new(),
            disclosed: Vec::new(),
            revision: 0,
            outcome: Code::Ok,
            officer_verified_by: String::new(),
            may_have_changed: false,
            members: Vec::new(),
        };
        world.assembly(id).audit.record_all(vec![entry; id as usize * 10]).await.unwrap();
    }
    let anchored = |world: &World, at: u64, of: u64| {
        let handle = futures::FutureExt::now_or_never(world.node(at).read(Level::Local, soon(1)));
        let view = handle.and_then(Result::ok).map(|handle| handle.view);
        view.map(|view| read_audit_anchors(&*view, of).unwrap()).unwrap_or_default()
    };
    for (at, of) in [(1, 2), (2, 3), (3, 1), (3, 3)] {
        world.until("the head is anchored", |world| !anchored(world, at, of).is_empty()).await;
        let anchors = anchored(&world, at, of);
        assert_eq!((anchors[0].sequence, anchors[0].head), (of * 10, world.assembly(of).audit.head().borrow().1));
        assert_eq!(anchors.len(), 1, "a head that does not move is anchored once");
    }
}

#[tokio::test(start_paused = true)]
async fn a_learner_that_does_not_keep_up_is_not_promoted() {
    let mut world = World::of(1).await;
    world.start(2).await;
    world.join(1, 2).await.unwrap();
    world.kill(2).await;
    let refused = refusal(world.admin(1).promote(2, soon(5)).await.unwrap_err());
    assert!(refused.contains("has not caught up"), "{refused}");
    world.start(2).await;
    world.admin(1).promote(2, soon(30)).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn the_membership_changes_one_change_at_a_time() {
    let mut world = World::of(1).await;
    for id in [2, 3] {
        world.start(id).await;
        world.join(1, id).await.unwrap();
    }
    let admin = world.admin(1);
    let (first, second) = tokio::join!(admin.promote(2, soon(30)), admin.promote(3, soon(30)));
    first.unwrap();
    assert!(refusal(second.unwrap_err()).contains("another membership change is in progress"));
    let kinds = |status: pb::StatusResponse| status.members.into_iter().map(|one| one.kind).collect::<Vec<_>>();
    assert_eq!(kinds(admin.status().await.unwrap()), ["voter", "voter", "learner"]);
    admin.promote(3, soon(30)).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_change_whose_leader_fell_in_the_middle_is_finished_by_the_next_one() {
    let mut world = World::of(3).await;
    world.start(4).await;
    world.join(1, 4).await.unwrap();
    // What a promotion leaves behind whose leader makes the first of its two entries and no more.
    let raft = &world.node(1).consensus().clone();
    let before = world.node(1).view().membership().membership().clone();
    let voters = [BTreeSet::from([1, 2, 3]), BTreeSet::from([1, 2, 3, 4])];
    let nodes: BTreeMap<_, _> = before.nodes().map(|(id, node)| (*id, node.clone())).collect();
    let halfway = Membership::new(voters.into(), nodes).unwrap();
    raft.append_membership(halfway, Payload::Blank, []).await.unwrap();
    world.kill(1).await;
    let leader = world.leader().await;
    let voters = |world: &World| world.node(leader).view().membership().membership().get_joint_config().clone();
    world.until("it is finished", |world| voters(world) == [BTreeSet::from([1, 2, 3, 4])]).await;
    let is_free = |world: &World| world.node(leader).is_turn_free();
    world.until("another change may begin", is_free).await;
    world.admin(leader).remove(1, soon(10)).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_voter_is_not_removed_when_no_quorum_would_be_left() {
    let mut world = World::of(3).await;
    world.kill(3).await;
    sleep(Duration::from_millis(100)).await;
    let refused = refusal(world.admin(1).remove(2, soon(5)).await.unwrap_err());
    assert!(refused.contains("no quorum would be left"), "{refused}");
    assert!(refusal(world.admin(1).remove(1, soon(5)).await.unwrap_err()).contains("transfer"));
    assert_eq!(world.admin(1).remove(9, soon(5)).await, Err(AdminError::UnknownNode(9)));
    assert!(matches!(
        world.admin(2).remove(3, soon(5)).await,
        Err(AdminError::NotLeader { hint: Some(hint) }) if hint.node_id == 1
    ));
    world.admin(1).remove(3, soon(10)).await.unwrap();
    world.write(1, 7, 1).await.unwrap().unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_voter_that_has_not_caught_up_is_no_part_of_the_quorum_that_stays() {
    let world = World::of(3).await;
    let removal = || async { world.admin(1).remove(2, soon(10)).await };
    let has_all =
        |world: &World| world.node(3).applied().borrow().revision == world.node(1).applied().borrow().revision;
    // Node 3 comes back, and what it lacks is no longer in the log: few entries, and a whole snapshot.
    [1, 2].into_iter().for_each(|other| world.pipes.cut(3, other));
    for value in 1..=50 {
        world.write(1, 7, value).await.unwrap().unwrap();
    }
    let built = world.admin(1).trigger_snapshot(soon(10)).await.unwrap();
    world.cut_log(1, built.snapshot_index).await;
    world.hold(3, Lane::Snapshot);
    [1, 2].into_iter().for_each(|other| world.pipes.heal(3, other));
    world.until("node 3 is connected", |world| world.node(1).peers().reachable(3)).await;
    let refused = refusal(removal().await.unwrap_err());
    assert!(refused.contains("1 of 2 voters are reachable and caught up"), "{refused}");
    world.release(3, Lane::Snapshot);
    world.until("node 3 has all", has_all).await;

    // All of it is in the log, and the disk of node 3 is slow.
    world.hold(3, Lane::Log);
    for value in 1..=250 {
        world.write(1, 7, value).await.unwrap().unwrap();
    }
    let refused = refusal(removal().await.unwrap_err());
    assert!(refused.contains("no quorum would be left"), "{refused}");
    world.release(3, Lane::Log);
    world.until("node 3 has all", has_all).await;
    removal().await.unwrap();
    world.write(1, 7, 1).await.unwrap().unwrap();
}

/// A connection to node 1 with the certificate of `node`, before any hello.
async fn stranger(world: &World, node: NodeId) -> (RaftServiceClient<Channel>, AbortHandle) {
    let target = PeerTarget { node_id: 1, address: "node-1:1".into() };
    let stream = world.pipes.connector(node).connect(target).await.unwrap();
    let (channel, driver) = Channel::open(stream, Duration::from_secs(5)).await.unwrap();
    let client = RaftServiceClient::with_origin(channel, "http://node-1".parse().unwrap());
    (client.max_encoding_message_size(2 * RAFT_MESSAGE_BYTES_MAX), driver)
}

#[tokio::test(start_paused = true)]
async fn a_node_is_told_to_form_the_cluster_by_itself_and_by_no_other() {
    let mut world = World::new();
    world.start(1).await;
    let (mut other, _driver) = stranger(&world, 2).await;
    assert_eq!(other.form(pb::InitRequest::default()).await.unwrap_err().code(), Code::PermissionDenied);
    let (mut itself, _driver) = stranger(&world, 1).await;
    for formed_now in [true, false] {
        let answer = itself.form(pb::InitRequest::default()).await.unwrap().into_inner();
        assert_eq!(answer, pb::InitResponse { cluster_id: "test".into(), formed_now, answer: None });
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_that_was_just_started_forms_a_cluster_however_far_apart_its_voters_will_be() {
    let mut world = World::new();
    world.election_max = Duration::from_secs(20);
    world.start(1).await;
    let (mut itself, _driver) = stranger(&world, 1).await;
    assert!(itself.form(pb::InitRequest::default()).await.unwrap().into_inner().formed_now);
}

#[tokio::test(start_paused = true)]
async fn messages_between_nodes_may_be_larger_than_tonic_allows_by_default() {
    let world = World::of(1).await;
    let (client, _driver) = stranger(&world, 2).await;
    let refusal = async |bytes: usize| {
        let frame = pb::RaftFrame { payload: vec![0; bytes].into() };
        client.clone().heartbeat(frame).await.unwrap_err().code()
    };
    // It arrived, and was refused for want of a hello.
    assert_eq!(refusal(RAFT_MESSAGE_BYTES_MAX - 1024).await, Code::FailedPrecondition);
    assert_eq!(refusal(RAFT_MESSAGE_BYTES_MAX + 1024).await, Code::OutOfRange);
}

/// A connection to node 1 after the hello of node 2, which is no member.
pub async fn greeted(world: &World) -> (RaftServiceClient<Channel>, AbortHandle) {
    let incarnation = world.storage(1).directory.identity().incarnation.clone();
    let (mut client, driver) = stranger(world, 2).await;
    let hello = pb::RaftHello {
        cluster_id: "test".into(),
        node_id: 2,
        incarnation: "fresh".into(),
        protocol_version: WIRE_VERSION,
        to_node_id: 1,
        to_incarnation: incarnation,
        ..Default::default()
    };
    client.hello(hello).await.unwrap();
    (client, driver)
}

#[tokio::test(start_paused = true)]
async fn only_a_member_speaks_for_callers_and_for_its_own_audit_log() {
    let world = World::of(1).await;
    let (mut client, _driver) = greeted(&world).await;
    let refused = client.forward(pb::ForwardRequest::default()).await.unwrap_err();
    assert_eq!((refused.code(), refused.message()), (Code::PermissionDenied, "node 2 is not a member of this cluster"));
    let refused = client.anchor_audit(pb::RaftFrame::default()).await.unwrap_err();
    assert_eq!((refused.code(), refused.message()), (Code::PermissionDenied, "node 2 is not a member of this cluster"));
}
