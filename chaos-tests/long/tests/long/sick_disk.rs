//! Disk fault injection. A failed fsync may have lost any data, so the node stops and the disk is not trusted again. A
//! stalled disk has lost nothing, so leadership moves to another node.

use std::time::Instant;

use alert_harness::{
    process::{Ailment, SickDisk, not_run, wait_until},
    traffic,
};

use crate::stage::{LIMIT, SOME, WRITE_EVERY, bureau, three};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_whose_fsync_fails_stops_and_its_disk_is_not_believed_again() {
    if let Some(reason) = SickDisk::missing() {
        return not_run("a failing fsync", &reason);
    }
    let cluster = three().start().await.unwrap();
    let writes = traffic::writes(bureau(&cluster), "eio", WRITE_EVERY);
    writes.more(SOME, LIMIT).await.unwrap();
    let leader = cluster.wait_leader().await.unwrap();
    let node = cluster.node(leader).unwrap();
    let failing = SickDisk::inject(node.pid().unwrap(), &node.raft_log_file().unwrap(), Ailment::Fails).await.unwrap();
    let ended = node.wait_ended(LIMIT).await.unwrap();
    let said = node.log_tail(1);
    assert_eq!(ended.code(), Some(1), "{said}");
    assert!(said.starts_with("alertd: ") && said.contains("Input/output error"), "{said}");
    drop(failing);
    writes.more(SOME, LIMIT).await.unwrap();

    // The disk works again, and what it holds is anybody's guess: nothing retries an fsync.
    for _ in 0..2 {
        node.start().unwrap();
        assert_eq!(node.wait_ended(LIMIT).await.unwrap().code(), Some(1));
        let said = node.log_tail(1);
        assert!(said.contains("is suspect") && said.contains("Input/output error"), "{said}");
        assert!(said.ends_with("under a new id"), "the way out: {said}");
    }
    writes.more(SOME, LIMIT).await.unwrap();
    let writes = writes.stop().await.unwrap();
    assert_eq!(writes.failed, Vec::<String>::new(), "two nodes were well at any time");
    let held = traffic::held_by_every_node(&cluster, &bureau(&cluster), &writes.acknowledged).await.unwrap();
    let count = writes.acknowledged.len() as u64;
    assert_eq!(held.iter().map(|(_, held)| *held).collect::<Vec<_>>(), [count, count], "nothing acknowledged is lost");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_whose_disk_stands_still_keeps_nobody_waiting() {
    if let Some(reason) = SickDisk::missing() {
        return not_run("a disk that stands still", &reason);
    }
    let cluster = three().start().await.unwrap();
    let writes = traffic::writes(bureau(&cluster), "still", WRITE_EVERY);
    writes.more(SOME, LIMIT).await.unwrap();
    let stuck = cluster.wait_leader().await.unwrap();
    let node = cluster.node(stuck).unwrap();
    let disk =
        SickDisk::inject(node.pid().unwrap(), &node.raft_log_file().unwrap(), Ailment::StandsStill).await.unwrap();
    writes.answered_after(Instant::now(), LIMIT).await.unwrap();
    writes.more(SOME, LIMIT).await.unwrap();
    // Gauges follow a moment later.
    wait_until("the old leader to say that it leads no more", LIMIT, || async {
        let metrics = node.ops("/metrics").await?;
        Ok((!metrics.body.contains("alertstore_is_leader 1")).then_some(()))
    })
    .await
    .unwrap();

    // It answers again: nothing was lost, so the node goes on where it was.
    drop(disk);
    node.wait_ready().await.unwrap();
    let writes = writes.stop().await.unwrap();
    assert_eq!(writes.failed, Vec::<String>::new(), "two nodes were well at any time");
    let held = traffic::held_by_every_node(&cluster, &bureau(&cluster), &writes.acknowledged).await.unwrap();
    assert_eq!(held.iter().map(|(_, held)| *held).collect::<Vec<_>>(), [writes.acknowledged.len() as u64; 3]);
}
