//! An audit answer says which nodes and periods it covers, and exits 5 when records are missing.

use std::{
    fs,
    path::{Path, PathBuf},
    time::SystemTime,
};

use alert_core::{
    alert::time::iso_text,
    audit::{LOG_ID_FILE, file_name, read_frame},
};
use alert_harness::{
    process::{LocalCluster, NodeProcess, wait_until},
    traffic::create,
};
use alert_proto::v1 as pb;
use alert_synth::known;

use crate::{
    desk::{Desk, Form, Ran},
    stage::{LIMIT, bureau, ours, searcher, three},
};

async fn create_van(cluster: &LocalCluster) -> String {
    create(&bureau(cluster), ours(known::stolen_van().alert, "van")).await.unwrap().alert_id
}

/// Finds the van on `node`, and returns the receipt.
async fn see_van(cluster: &LocalCluster, node: &NodeProcess) -> String {
    let client = searcher(cluster).at_node(node.client_address().unwrap()).with_read_level(pb::ReadLevel::Linearizable);
    client.search(pb::SearchRequest::new(known::stolen_van().query)).await.unwrap().answer.unwrap().receipt
}

/// Changes the audit directory while the node is stopped.
async fn while_stopped(node: &NodeProcess, change: impl FnOnce(&Path)) {
    node.terminate(LIMIT).await.unwrap();
    change(&node.config().unwrap().storage.audit_directory);
    node.start().unwrap();
    node.wait_ready().await.unwrap();
}

/// Puts each record of a young log into a file of its own, as if each had filled one.
pub fn split(directory: &Path) {
    let bytes = fs::read(directory.join(file_name(1))).unwrap();
    let mut rest = &bytes[..];
    while let Ok(frame) = read_frame(rest) {
        fs::write(directory.join(file_name(frame.first().sequence)), &rest[..frame.length]).unwrap();
        rest = &rest[frame.length..];
    }
}

fn file_of(receipt: &str) -> String {
    file_name(receipt.split('-').nth(1).unwrap().parse().unwrap())
}

/// A time after all records so far, and not after any later one. Times in arguments have whole seconds.
pub async fn next_second() -> String {
    let now_ms = || SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis() as u64;
    let next_ms = (now_ms() + 1).next_multiple_of(1000);
    wait_until("the next second", LIMIT, || async { Ok((now_ms() > next_ms).then_some(())) }).await.unwrap();
    iso_text(next_ms)
}

#[track_caller]
fn audit(desk: &Desk<'_>, arguments: &[&str], code: i32, talk: &str) -> Ran {
    let ran = desk.run("auditor", &[&["audit"], arguments].concat());
    assert!(ran.code == code && ran.talk.contains(talk), "{code} and '{talk}': {ran:?}");
    ran
}

fn text(path: &Path) -> &str {
    path.to_str().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deleted_files_are_missing_until_an_archive_has_them_or_they_are_retired() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let (node, desk, van) = (cluster.node(1).unwrap(), Desk::new(&cluster), create_van(&cluster).await);
    // The record of the create must precede those of the searches.
    audit(&desk, &["who-saw", &van], 0, "covered");
    let mut receipts = Vec::new();
    for _ in 0..4 {
        receipts.push(see_van(&cluster, &node).await);
    }
    let later = next_second().await;
    see_van(&cluster, &node).await;
    while_stopped(&node, split).await;
    audit(&desk, &["who-saw", &van], 0, "covered: node1 from ").shows(&[&receipts[1]]);

    let (directory, archive): (PathBuf, _) = (node.config().unwrap().storage.audit_directory, desk.path("archive"));
    fs::create_dir(&archive).unwrap();
    fs::copy(directory.join(LOG_ID_FILE), archive.join(LOG_ID_FILE)).unwrap();
    let move_away = |name: String| {
        fs::copy(directory.join(&name), archive.join(&name)).and_then(|_| fs::remove_file(directory.join(name)))
    };
    // One file from the middle, first emptied and then gone, and then all before it.
    let middle = directory.join(file_of(&receipts[1]));
    let content = fs::read(&middle).unwrap();
    fs::write(&middle, b"").unwrap();
    audit(&desk, &["who-saw", &van], 5, "were deleted or moved");
    fs::write(&middle, content).unwrap();
    move_away(file_of(&receipts[1])).unwrap();
    assert!(!audit(&desk, &["who-saw", &van], 5, "were deleted or moved").data.contains(&receipts[1]));
    (1..).map(file_name).take_while(|name| *name != file_of(&receipts[1])).for_each(|name| move_away(name).unwrap());
    audit(&desk, &["verify"], 5, "MISSING: node1 from its start to ").shows(&["INCOMPLETE"]);
    audit(&desk, &["verify", text(&directory)], 5, "").shows(&["INCOMPLETE"]);
    let answer = audit(&desk, &["asked", "--country", "GB", "--authority", "nca", "-o", "json"], 5, "").json();
    assert_eq!((&answer["covered"][0]["node"], &answer["missing"][0]["firstSequence"]), (&"node1".into(), &"1".into()));

    audit(&desk, &["who-saw", &van, "--from", &later], 0, "covered");
    audit(&desk, &["who-saw", &van, "--archive", text(&archive)], 0, "node1 (archive)")
        .shows(&[&receipts[1], &receipts[3]]);
    audit(&desk, &["who-saw", &van, "--archive", text(&archive), "--offline"], 0, "covered").shows(&[&receipts[0]]);
    audit(&desk, &["who-saw", &van, "--archive", text(&archive), "--offline", "--until", &later], 5, "archive ends");

    desk.refused("auditor", &["audit", "retire", "--before", &later, "--yes"], 1, "NOT_PERMITTED");
    desk.refused("policy", &["audit", "retire", "--before", "2999-01-01", "--yes"], 1, "must be in the past");
    desk.done("policy", Form::Table, &["audit", "retire", "--before", &later, "--yes"]);
    let deleted = || async { Ok((!directory.join(file_of(&receipts[2])).exists()).then_some(())) };
    wait_until("a retired file to be deleted", LIMIT, deleted).await.unwrap();
    assert!(directory.join(file_of(&receipts[3])).exists(), "the file that reaches up to that time stays");
    audit(&desk, &["verify"], 0, "are retired").shows(&["intact"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_period_without_the_audit_mount_is_missing() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let (node, desk, van) = (cluster.node(1).unwrap(), Desk::new(&cluster), create_van(&cluster).await);
    let [volume, mount_point] = ["volume", "mount-point"].map(|name| cluster.directory().join(name));
    let before = see_van(&cluster, &node).await;
    while_stopped(&node, |directory| fs::rename(directory, &volume).unwrap()).await;
    let unmounted = see_van(&cluster, &node).await;
    assert!(!audit(&desk, &["who-saw", &van], 5, "another audit directory").data.contains(&before));
    while_stopped(&node, |directory| {
        fs::rename(directory, &mount_point).unwrap();
        fs::rename(&volume, directory).unwrap();
    })
    .await;

    // If the other log was anchored, the chain check fails too.
    let verified = desk.run("auditor", &["audit", "verify"]);
    assert!([1, 5].contains(&verified.code) && verified.talk.contains("another audit directory"), "{verified:?}");
    assert!(!audit(&desk, &["who-saw", &van], 5, "another audit directory").data.contains(&unmounted));
    audit(&desk, &["close", text(&mount_point), "--by", "tester"], 0, "");
    audit(&desk, &["who-saw", &van, "--archive", text(&mount_point)], 0, "covered").shows(&[&before, &unmounted]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_log_of_a_removed_node_is_missing_without_its_archive() {
    let cluster = three().start().await.unwrap();
    let (node, desk, van) = (cluster.node(3).unwrap(), Desk::new(&cluster), create_van(&cluster).await);
    let receipt = see_van(&cluster, &node).await;
    audit(&desk, &["who-saw", &van], 0, "covered: node3").shows(&[&receipt]);
    audit(&desk, &["who-saw", &format!("UK-alert-store:{van}")], 1, "is this store");
    audit(&desk, &["who-saw", alert_harness::audit_log::ALERT], 3, "the store has no alert");
    audit(&desk, &["who-saw", &van, "--until", "2020-01-01"], 0, "covered");
    audit(&desk, &["who-saw", &format!("elsewhere:{van}")], 1, "not a live source");
    audit(&desk, &["who-saw", "x"], 1, "no alert with this reference was found");
    for malformed in [":", "ABROAD:", "ABROAD: 17", " ABROAD:17"] {
        audit(&desk, &["who-saw", malformed], 1, "must be a hyphenated UUID, or SOURCE:ID");
    }
    audit(&desk, &["close", text(&node.directories().unwrap()[2]), "--by", "tester"], 2, "a node is writing");
    node.pause().unwrap();
    audit(&desk, &["who-saw", &van], 5, "within 5");
    node.resume().unwrap();
    cluster.wait_same_state().await.unwrap();
    cluster.client("operator").unwrap().admin().remove(3).await.unwrap();
    node.kill().unwrap();
    cluster.wait_same_state().await.unwrap();

    assert!(
        !audit(&desk, &["who-saw", &van], 5, "MISSING: the former node 3 from its start to now")
            .data
            .contains(&receipt)
    );
    audit(&desk, &["verify"], 5, "removed from the cluster");
    let archive = node.config().unwrap().storage.audit_directory;
    audit(&desk, &["who-saw", &van, "--archive", text(&archive)], 5, "without a closing record");
    audit(&desk, &["close", text(&archive), "--by", "tester"], 0, "");
    audit(&desk, &["who-saw", &van, "--archive", text(&archive)], 0, "node3 (archive)").shows(&[&receipt]);
    for (id, code, message) in [
        (format!("uk-alert-store:{van}").as_str(), 2, "is a stored alert"),
        ("ABROAD: 17", 2, "SOURCE:ID"),
        ("ABROAD:17", 0, "cannot be checked"),
    ] {
        audit(&desk, &["who-saw", id, "--archive", text(&archive), "--offline"], code, message);
    }
}
